package main

import (
	"fmt"
	"strconv"
	"strings"

	"malote.dev/bench/payments/must"
)

// scenario is a case of the benchmark, such as 64, hot64 or large64.
type scenario struct {
	kind    string
	clients int
}

func parseScenario(name string) scenario {
	kind := strings.TrimRight(name, "0123456789")
	return scenario{kind, must.Get(strconv.Atoi(name[len(kind):]))}
}

func (c scenario) name() string { return fmt.Sprint(c.kind, c.clients) }

func (c scenario) title() string {
	return fmt.Sprint(c.clients) + map[string]string{"hot": ", one pair of accounts", "large": ", large tables"}[c.kind]
}

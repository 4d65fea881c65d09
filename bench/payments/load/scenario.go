package main

import (
	"fmt"
	"strconv"
	"strings"

	"malote.dev/bench/payments/must"
)

// scenario is a case of the benchmark, such as 64, hot64, large64, delay16 or rate100.
type scenario struct {
	kind string
	size int // clients or, in an open loop, payments a second
}

func parseScenario(name string) scenario {
	kind := strings.TrimRight(name, "0123456789")
	return scenario{kind, must.Get(strconv.Atoi(name[len(kind):]))}
}

func (c scenario) name() string { return fmt.Sprint(c.kind, c.size) }

func (c scenario) isOpenLoop() bool { return c.kind == "rate" }

func (c scenario) title() string {
	return fmt.Sprint(c.size) + map[string]string{
		"delay": ", 1 ms delay",
		"hot":   ", one pair of accounts",
		"large": ", large tables",
		"rate":  " arrivals a second",
	}[c.kind]
}

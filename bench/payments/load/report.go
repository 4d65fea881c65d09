package main

import (
	"fmt"
	"slices"
	"strings"
)

const absent = "–"

func report(all results) {
	printRates(all)
	fmt.Println()
	printCosts(all)
}

func printRates(all results) {
	fmt.Print("Payments a second, and p50/p99 from the POST to the final state. Medians of the rounds.\n\n")
	builds := all.withRole("malote").contestants()
	header := append([]string{"clients"}, all.contestants()...)
	for _, build := range builds {
		header = append(header, build+" ÷ fastest peer")
	}
	printHeader(header...)
	for _, name := range casesInOrder(all) {
		row := []string{parseScenario(name).title()}
		for _, contestant := range all.contestants() {
			row = append(row, rateAndLatency(all.rounds(contestant, name)))
		}
		for _, build := range builds {
			row = append(row, ratio(all, build, name))
		}
		printRow(row...)
	}
}

func printCosts(all results) {
	fmt.Print("Statements, commits and CPU per payment; memory and notices not yet sent at the end of the case.\n\n")
	printHeader("clients", "contestant", "lowest–highest rate", "statements", "commits", "CPU ms",
		"CPU ms: services/PostgreSQL/broker", "MB: services/PostgreSQL/broker", "pending notices", "failed requests")
	for _, name := range casesInOrder(all) {
		for _, contestant := range all.contestants() {
			rounds := all.rounds(contestant, name)
			if len(rounds) == 0 {
				continue
			}
			rates := rounds.sorted("rate")
			printRow(parseScenario(name).title(), contestant, fmt.Sprintf("%.0f–%.0f", rates[0], rates[len(rates)-1]),
				medians(rounds, "statements"), medians(rounds, "commits"), medians(rounds, "cpu"),
				medians(rounds, "cpu.services", "cpu.postgres", "cpu.broker"), medians(rounds, "mb.services", "mb.postgres", "mb.broker"),
				fmt.Sprintf("%.0f", rounds.median("pending_notices")), fmt.Sprintf("%.0f", rounds.median("failed_requests")))
		}
	}
}

// casesInOrder sorts by kind (plain, hot, large) and then by clients.
func casesInOrder(all results) []string {
	return slices.SortedFunc(slices.Values(all.cases()), func(first, second string) int {
		a, b := parseScenario(first), parseScenario(second)
		if a.kind != b.kind {
			return strings.Compare(a.kind, b.kind)
		}
		return a.clients - b.clients
	})
}

func rateAndLatency(rounds results) string {
	if len(rounds) == 0 {
		return absent
	}
	return fmt.Sprintf("**%.0f**, %s ms", rounds.median("rate"), medians(rounds, "p50", "p99"))
}

// ratio compares a build of malote with the fastest peer or, on large tables, with itself on empty ones.
func ratio(all results, build, caseName string) string {
	rate := all.rounds(build, caseName).median("rate")
	best, against := 0.0, ""
	if c := parseScenario(caseName); c.kind == "large" {
		best, against = all.rounds(build, scenario{clients: c.clients}.name()).median("rate"), "itself, empty tables"
	}
	for _, peer := range all.withRole("peer").contestants() {
		if peerRate := all.rounds(peer, caseName).median("rate"); peerRate > best {
			best, against = peerRate, peer
		}
	}
	if rate == 0 || best == 0 {
		return absent
	}
	return fmt.Sprintf("**%.2f** (%s)", rate/best, against)
}

// medians joins those of the keys with slashes.
func medians(rounds results, keys ...string) string {
	var parts []string
	for _, key := range keys {
		switch value := rounds.median(key); {
		case len(rounds.sorted(key)) == 0:
			parts = append(parts, absent)
		case value >= 100:
			parts = append(parts, fmt.Sprintf("%.0f", value))
		case value >= 1:
			parts = append(parts, fmt.Sprintf("%.1f", value))
		default:
			parts = append(parts, fmt.Sprintf("%.2f", value))
		}
	}
	return strings.Join(parts, "/")
}

func printHeader(cells ...string) {
	printRow(cells...)
	fmt.Println("|" + strings.Repeat("---|", len(cells)))
}

func printRow(cells ...string) { fmt.Println("| " + strings.Join(cells, " | ") + " |") }

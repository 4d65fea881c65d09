package main

import (
	"fmt"
	"slices"
	"strings"

	"malote.dev/bench/payments/business"
)

const absent = "–"

func report(all results) {
	fmt.Print("Payments a second, and p50/p99 from the POST to the final state. Medians of the rounds.\n" +
		"A ratio is the median of the rounds' ratios, with their range: of rates or, at a fixed rate, of p50, where lower is better.\n\n")
	printComparison("One message at a time", all.where(func(r result) bool { return !r.Batches }))
	printComparison("Batches", all.where(func(r result) bool { return r.Batches }))
	printCosts(all)
}

// printComparison prints contestants that run the same business SQL, and malote's ratios to the others.
func printComparison(title string, all results) {
	if len(all) == 0 {
		return
	}
	fmt.Printf("## %s\n\n", title)
	cases := casesInOrder(all)
	cells := func(label string, cell func(caseName string) string) []string {
		return append([]string{label}, business.Column(cases, cell)...)
	}
	printHeader(cells("clients", func(name string) string { return parseScenario(name).title() })...)
	for _, contestant := range all.contestants() {
		printRow(cells(contestant, func(name string) string { return rateAndLatency(all.rounds(contestant, name)) })...)
	}
	for _, role := range []string{"peer", "variant", "release"} {
		peers := all.withRole(role).contestants()
		if len(peers) == 0 {
			continue
		}
		against := strings.Join(peers, ", ")
		if len(peers) > 1 {
			against = "fastest of " + against
		}
		for _, build := range all.withRole("malote").contestants() {
			printRow(cells(build+" ÷ "+against, func(name string) string { return ratio(all, build, peers, name) })...)
		}
	}
	fmt.Println()
}

func printCosts(all results) {
	fmt.Print("## Costs\n\nStatements, commits and CPU per payment; memory and notices not yet sent at the end of the case.\n\n")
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

// casesInOrder sorts by kind and then by size.
func casesInOrder(all results) []string {
	return slices.SortedFunc(slices.Values(all.cases()), func(first, second string) int {
		a, b := parseScenario(first), parseScenario(second)
		if a.kind != b.kind {
			return strings.Compare(a.kind, b.kind)
		}
		return a.size - b.size
	})
}

func rateAndLatency(rounds results) string {
	if len(rounds) == 0 {
		return absent
	}
	return fmt.Sprintf("**%.0f**, %s ms", rounds.median("rate"), medians(rounds, "p50", "p99"))
}

// ratio compares a build of malote with the fastest of peers or, on large tables, with itself on empty ones.
func ratio(all results, build string, peers []string, caseName string) string {
	c, own := parseScenario(caseName), all.rounds(build, caseName)
	key, prefix, sign := "rate", "", 1.0
	if c.isOpenLoop() {
		key, prefix, sign = "p50", "p50 ", -1.0
	}
	var best results
	var against string
	if c.kind == "large" {
		best, against = all.rounds(build, scenario{size: c.size}.name()), "itself, empty tables"
	}
	for _, peer := range peers {
		rounds := all.rounds(peer, caseName)
		if len(rounds) > 0 && (len(best) == 0 || sign*rounds.median(key) > sign*best.median(key)) {
			best, against = rounds, peer
		}
	}
	ratios := own.ratios(best, key)
	if len(ratios) == 0 {
		return absent
	}
	cell := fmt.Sprintf("%s**%.2f** (%.2f–%.2f), p99 %s against %s ms",
		prefix, middle(ratios), ratios[0], ratios[len(ratios)-1], medians(own, "p99"), medians(best, "p99"))
	if !slices.Equal(peers, []string{against}) {
		cell += " (" + against + ")"
	}
	return cell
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

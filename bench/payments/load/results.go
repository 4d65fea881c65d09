package main

import (
	"encoding/json"
	"os"
	"slices"
	"strings"

	"malote.dev/bench/payments/must"
)

// result is one contestant's measurement of one case in one round, and a line of results.jsonl.
type result struct {
	Contestant string             `json:"contestant"`
	Role       string             `json:"role"`
	Batches    bool               `json:"batches"`
	Case       string             `json:"case"`
	Round      int                `json:"round"`
	Values     map[string]float64 `json:"values"`
}

type results []result

func appendResults(path string, all results) {
	file := must.Get(os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644))
	for _, r := range all {
		must.Do(json.NewEncoder(file).Encode(r))
	}
	must.Do(file.Close())
}

func readResults(path string) (all results) {
	for line := range strings.Lines(string(must.Get(os.ReadFile(path)))) {
		var r result
		must.Do(json.Unmarshal([]byte(line), &r))
		all = append(all, r)
	}
	return all
}

func (all results) where(keep func(result) bool) results {
	return slices.DeleteFunc(slices.Clone(all), func(r result) bool { return !keep(r) })
}

func (all results) withRole(role string) results {
	return all.where(func(r result) bool { return r.Role == role })
}

// rounds returns the results of one contestant in one case.
func (all results) rounds(contestant, caseName string) results {
	return all.where(func(r result) bool { return r.Contestant == contestant && r.Case == caseName })
}

func (all results) contestants() []string {
	return all.distinct(func(r result) string { return r.Contestant })
}

func (all results) cases() []string {
	return all.distinct(func(r result) string { return r.Case })
}

// distinct keeps the order of first appearance.
func (all results) distinct(field func(result) string) (found []string) {
	for _, r := range all {
		if !slices.Contains(found, field(r)) {
			found = append(found, field(r))
		}
	}
	return found
}

// sorted returns the values of a key, the lowest first.
func (all results) sorted(key string) (values []float64) {
	for _, r := range all {
		if value, found := r.Values[key]; found {
			values = append(values, value)
		}
	}
	slices.Sort(values)
	return values
}

// median is 0 where there are no values.
func (all results) median(key string) float64 { return middle(all.sorted(key)) }

// ratios divides a key's values by those of the others in the same round, and returns the lowest ratio first.
func (all results) ratios(others results, key string) (values []float64) {
	for _, r := range all {
		for _, other := range others {
			if other.Round == r.Round {
				values = append(values, r.Values[key]/other.Values[key])
			}
		}
	}
	slices.Sort(values)
	return values
}

// middle returns the median of sorted values.
func middle(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

package main

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malote.dev/bench/payments/must"
)

// processes has pids by kind: services, postgres, broker, redis.
type processes map[string][]string

func parseProcesses(text string) processes {
	all := processes{}
	for _, entry := range strings.Fields(text) {
		kind, pids, _ := strings.Cut(entry, "=")
		all[kind] = strings.Split(pids, ",")
	}
	return all
}

// withBackends adds the current children of PostgreSQL's main process.
func (p processes) withBackends() processes {
	all := maps.Clone(p)
	all["postgres"] = slices.Clone(p["postgres"])
	for _, path := range must.Get(filepath.Glob("/proc/[0-9]*")) {
		if fields := stat(filepath.Base(path)); fields != nil && fields[1] == p["postgres"][0] {
			all["postgres"] = append(all["postgres"], filepath.Base(path))
		}
	}
	return all
}

// stat returns the fields of /proc/PID/stat after the name, or nil if the process has ended.
func stat(pid string) []string {
	text, _ := os.ReadFile("/proc/" + pid + "/stat")
	if _, fields, found := strings.Cut(string(text), ") "); found {
		return strings.Fields(fields)
	}
	return nil
}

// sumTicks adds hundredths of a second, and returns milliseconds.
func sumTicks(fields []string) (sum float64) {
	for _, field := range fields {
		sum += 10 * must.Get(strconv.ParseFloat(field, 64))
	}
	return sum
}

// cpu returns the milliseconds that the processes have used, and their children that have ended.
func cpu(pids ...string) (sum float64) {
	for _, pid := range pids {
		if fields := stat(pid); fields != nil {
			sum += sumTicks(fields[11:15])
		}
	}
	return sum
}

// megabytes sums one field of smaps_rollup, such as Rss.
func megabytes(field string, pids []string) (sum float64) {
	size := regexp.MustCompile(field + `: +(\d+)`)
	for _, pid := range pids {
		text, _ := os.ReadFile("/proc/" + pid + "/smaps_rollup")
		if found := size.FindSubmatch(text); found != nil {
			sum += must.Get(strconv.ParseFloat(string(found[1]), 64)) / 1024
		}
	}
	return sum
}

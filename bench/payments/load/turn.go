package main

import (
	"flag"
	"fmt"
	"io/fs"
	"log"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"malote.dev/bench/payments/must"
)

// The clients of a case work at least this long before they are measured.
const leadIn = 500 * time.Millisecond

// turn is one contestant's run through the cases.
type turn struct {
	contestant, role, url, out string
	batches                    bool
	round                      int
	warmUp, length             time.Duration
	processes                  processes
	cases                      []scenario
	watcher                    *watcher
	paid                       totals
}

// totals is what the clients have paid.
type totals struct{ payments, amount int64 }

func parseTurn(args []string) *turn {
	t := &turn{}
	flags := flag.NewFlagSet("turn", flag.ExitOnError)
	flags.StringVar(&t.contestant, "contestant", "", "its name in the results")
	flags.StringVar(&t.role, "role", "", "malote, release, peer, variant or floor")
	flags.BoolVar(&t.batches, "batches", false, "whether it handles messages in batches")
	flags.StringVar(&t.url, "url", "", "where payments are posted")
	flags.StringVar(&t.out, "out", "", "the folder of the results")
	flags.IntVar(&t.round, "round", 1, "the number of the round")
	flags.DurationVar(&t.warmUp, "warm-up", 0, "the length of the load before the first case")
	flags.DurationVar(&t.length, "length", 0, "the length of each case")
	pids := flags.String("pids", "", "the processes by kind, such as 'services=1,2 postgres=3'")
	must.Do(flags.Parse(args))
	t.processes = parseProcesses(*pids)
	for _, name := range flags.Args() {
		t.cases = append(t.cases, parseScenario(name))
	}
	return t
}

// run keeps the results only if the check has passed.
func (t *turn) run() {
	t.watcher = startWatcher()
	t.warm()
	var results []result
	for _, c := range t.cases {
		r := t.measure(c)
		log.Printf("  %s: %.0f/s", c.name(), r.Values["rate"])
		results = append(results, r)
	}
	check(t.paid)
	appendResults(filepath.Join(t.out, "results.jsonl"), results)
}

// warm begins to count its time when payments end, that is, when the consumers have their partitions.
func (t *turn) warm() {
	most := slices.MaxFunc(t.cases, func(a, b scenario) int { return a.size - b.size })
	l := startLoad(t.url, scenario{size: min(16, most.size)}, t.watcher)
	<-l.underWay
	l.runFor(t.warmUp)
	t.finish(l)
}

func (t *turn) measure(c scenario) result {
	server := connect("postgres")
	defer server.Close(ctx)
	l := startLoad(t.url, c, t.watcher)
	l.runFor(leadIn)
	<-l.underWay

	resetStatements(server)
	before, from := t.counters(server), time.Now()
	l.runFor(t.length)
	after, until := t.counters(server), time.Now()
	statements := listStatements(server)
	if c.isOpenLoop() {
		l.stop() // reading the gauges would delay the last payments
	}
	values := t.gauges(server)

	all := t.finish(l)
	isOutside := func(at time.Time) bool { return at.Before(from) || at.After(until) }
	measured := slices.DeleteFunc(slices.Clone(all), func(p *payment) bool { return isOutside(p.ended) })
	if len(measured) == 0 {
		log.Fatalf("%s: no payment ended within %s; raise LENGTH", c.name(), t.length)
	}
	payments := float64(len(measured))
	values["payments"], values["rate"] = payments, payments/until.Sub(from).Seconds()
	values["failed_requests"] = float64(l.client.failures.Load())
	values["statements"] = statements.calls() / payments
	for key := range after {
		values[key] = (after[key] - before[key]) / payments
	}
	if c.isOpenLoop() {
		// selecting by the end would omit the slowest payments
		measured = slices.DeleteFunc(all, func(p *payment) bool { return isOutside(p.sent) })
		if len(measured) == 0 {
			log.Fatalf("%s: the contestant is too far behind; lower the rate", c.name())
		}
	}
	maps.Copy(values, latencies(measured))
	file := fmt.Sprintf("%s-%s-round%d.tsv", url.PathEscape(t.contestant), c.name(), t.round)
	statements.write(filepath.Join(t.out, "statements", file), payments)
	return result{t.contestant, t.role, t.batches, c.name(), t.round, values}
}

// finish stops a load and waits until the contestant is idle.
func (t *turn) finish(l *load) []*payment {
	ended := l.stop()
	for _, p := range ended {
		t.paid.payments++
		t.paid.amount += p.amount
	}
	awaitNotices()
	removeNotices()
	return ended
}

// removeNotices frees the memory that their files take.
func removeNotices() {
	must.Do(filepath.WalkDir(os.Getenv("NOTICES"), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		return os.Remove(path)
	}))
}

package main

import (
	"bytes"
	"io"
	"net"
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sys/unix"

	"malote.dev/bench/payments/must"
)

// delay is added to each round trip. Only the server's data is delayed, which halves the proxy's timer wake-ups.
const delay = time.Millisecond

// runDelayProxy forwards connections to server until the process is killed. Unlike netem, it needs no kernel module.
func runDelayProxy(address, server string) {
	runtime.GOMAXPROCS(1) // further threads would spin on the contestants' processors
	listener := must.Get(net.Listen("tcp", address))
	for {
		client := must.Get(listener.Accept())
		backend := must.Get(net.Dial("tcp", server))
		go func() {
			defer backend.Close()
			io.Copy(backend, client) // an error ends the connection, as it would without the proxy
		}()
		go func() {
			defer client.Close()
			copyDelayed(client, backend)
		}()
	}
}

// copyDelayed keeps reading while it waits, so the delays of consecutive chunks do not add up.
func copyDelayed(to io.Writer, from io.Reader) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	chunks := make(chan chunk, 64)
	go func() {
		defer close(chunks)
		buffer := make([]byte, 64<<10)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			chunks <- chunk{bytes.Clone(buffer[:n]), time.Now().Add(delay)}
		}
	}()

	// Go's own timers round waits up to whole milliseconds.
	descriptor := must.Get(unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK))
	timer, expirations := os.NewFile(uintptr(descriptor), "timer"), make([]byte, 8)
	defer timer.Close()
	for c := range chunks {
		if wait := time.Until(c.due); wait > 0 {
			must.Do(unix.TimerfdSettime(descriptor, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(wait.Nanoseconds())}, nil))
			must.Get(timer.Read(expirations))
		}
		to.Write(c.data) // the other direction notices a closed client
	}
}

// medianRoundTrip returns the milliseconds that an empty statement takes.
func medianRoundTrip(url string) float64 {
	db := must.Get(pgx.Connect(ctx, url))
	defer db.Close(ctx)
	times := make([]time.Duration, 301)
	for i := range times {
		start := time.Now()
		must.Do(db.Ping(ctx))
		times[i] = time.Since(start)
	}
	slices.Sort(times)
	return times[len(times)/2].Seconds() * 1e3
}

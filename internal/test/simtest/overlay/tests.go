package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
)

// testTimeout ends a test that hangs. The exact runtime does not preempt by time, so the test binary's
// own timeout cannot end a goroutine that only computes.
const testTimeout = 20 * time.Minute

// longTests start first, so that no processor is idle at the end.
var longTests = []string{"TestSim", "TestDays", "TestPorts", "TestRegressions"}

// passedVariables reach the tests from the caller's environment.
var passedVariables = []string{"SELFWARE_SEEDS", "SELFWARE_DAYS"}

// summaryLine finds the line in which a test of many seeds says what it simulated.
var summaryLine = regexp.MustCompile(`(?m)\w+: \d+ seeds: .* simulated .*\n`)

// runTests runs the tests that match o.tests, one on each processor at a time.
func (o options) runTests(binary string, log io.Writer) (all tally, err error) {
	names, err := listTests(binary, o.tests)
	if err != nil {
		return all, err
	}
	var mu sync.Mutex
	var running sync.WaitGroup
	slots := make(chan struct{}, runtime.NumCPU())
	for _, name := range names {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			var first result
			for number := 1; number <= o.runs; number++ {
				began := time.Now()
				r, output := o.runTest(binary, name)
				if number == 1 {
					first = r
				}
				mu.Lock()
				fmt.Fprintf(log, "%s: schedule %s (%v)%s\n", name, r.schedule, time.Since(began).Round(time.Millisecond), all.add(r, first))
				if r.failed {
					fmt.Fprintf(log, "%s\nrepeat it exactly with: make replay PACKAGE=%s ONLY='^%s$'\n", output, o.folder, name)
				} else {
					fmt.Fprintf(log, "%s", summaryLine.Find(output))
				}
				mu.Unlock()
			}
		})
	}
	running.Wait()
	return all, nil
}

// listTests returns the names of the tests that match a pattern, the long ones first.
func listTests(binary, pattern string) ([]string, error) {
	output, err := exec.Command(binary, "-test.list", pattern).CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("cannot list the tests: %v: %s", err, output)
	}
	var long, others []string
	for name := range strings.FieldsSeq(string(output)) {
		switch {
		case slices.Contains(longTests, name):
			long = append(long, name)
		case !strings.HasPrefix(name, "Benchmark") && name != "TestReplay":
			others = append(others, name)
		}
	}
	if len(long)+len(others) == 0 {
		return nil, fmt.Errorf("no test matches %q", pattern)
	}
	return append(long, others...), nil
}

// runTest runs one test in a process of its own, and returns its result and output.
func (o options) runTest(binary, name string) (result, []byte) {
	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, binary)
	cmd.Args = []string{"simtest.test", "-test.v", "-test.run=^" + name + "$"}
	cmd.Dir = o.folder
	// Shrinking a failed plan waits for other processes, which would block the only thread.
	cmd.Env = append(exactEnv(o.first), "SELFWARE_SHRINK=0")
	for _, variable := range passedVariables {
		cmd.Env = append(cmd.Env, variable+"="+os.Getenv(variable))
	}
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	r, ended := readResult(nil, stderr.Bytes())
	r.failed = err != nil || !ended
	return r, append(passedLine.ReplaceAll(stdout.Bytes(), nil), stderr.Bytes()...)
}

// passedLine finds the lines of "go test -v" that say nothing about a failure.
var passedLine = regexp.MustCompile(`(?m)^ *(=== |--- PASS|--- SKIP).*\n`)

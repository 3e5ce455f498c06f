package main

import (
	"flag"
	"fmt"
	"io"
	"time"
)

// jobDuration is how long a job takes. A worker prints one line for every jobsPerReport jobs.
const (
	jobDuration   = 250 * time.Millisecond
	jobsPerReport = 20
)

func runWorker(flags *flag.FlagSet, args []string, out io.Writer) error {
	at := flags.String("api", apiAddr, "address of the api")
	if err := parseFlags(flags, args); err != nil {
		return err
	}
	printStartLine(out, "worker", "taking jobs from "+*at)
	seen := time.Now()
	for jobs := 1; ; {
		s, err := processJob("http://" + *at)
		switch {
		case err == nil:
			seen = time.Now()
			if jobs%jobsPerReport == 0 {
				fmt.Fprintf(out, "%s: %d jobs by me, %d by all\n", childName("worker"), jobs, s.Done)
			}
			jobs++
		case time.Since(seen) > dependencyTimeout:
			return fmt.Errorf("cannot go on without the api: %w", err)
		default:
			time.Sleep(jobDuration)
		}
	}
}

// processJob takes a job from the api, does it, and reports it as done.
func processJob(apiURL string) (stats, error) {
	if s, err := requestStats("POST", apiURL+"/jobs/take"); err != nil {
		return s, err
	}
	time.Sleep(jobDuration)
	return requestStats("POST", apiURL+"/jobs/done")
}

func runTick(flags *flag.FlagSet, args []string, out io.Writer) error {
	every := flags.Duration("every", 5*time.Second, "time between two lines")
	if err := parseFlags(flags, args); err != nil {
		return err
	}
	if *every <= 0 {
		return fmt.Errorf("--every %v: give a time above 0: %w", *every, errUsage)
	}
	printStartLine(out, "tick", "a line every "+every.String())
	for i := 1; ; i++ {
		time.Sleep(*every)
		if _, err := fmt.Fprintf(out, "%s: %d\n", childName("tick"), i); err != nil {
			return fmt.Errorf("cannot write: %w", err)
		}
	}
}

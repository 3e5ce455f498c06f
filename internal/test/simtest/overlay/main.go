package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

func main() {
	var o options
	flag.Uint64Var(&o.first, "seed", 1, "the first seed: of its plan, and of all chance")
	flag.Uint64Var(&o.seeds, "seeds", 1, "how many seeds")
	flag.IntVar(&o.runs, "runs", 2, "how often each is run")
	flag.BoolVar(&o.days, "days", false, "plans with quiet hours between the faults")
	flag.StringVar(&o.plan, "plan", "", "a file with a plan, instead of the seed's")
	flag.StringVar(&o.steps, "steps", "", "a directory for a file per run, of every step of every goroutine")
	flag.StringVar(&o.tests, "tests", "", "run the tests that match this pattern, instead of seeds")
	flag.StringVar(&o.folder, "package", simulationDir, "the folder of the package in which -tests looks")
	flag.Parse()
	all, err := replay(o, os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	fmt.Printf("exact replay: %d runs, %d differences, %d failed\n", all.runs, all.differences, all.failed)
	if all.differences+all.failed > 0 {
		os.Exit(1)
	}
}

// options say what is run.
type options struct {
	first, seeds uint64
	runs         int
	days         bool
	plan, steps  string
	tests        string
	folder       string // of the package whose tests run
}

// tally counts runs, those that were not like the first of their seed, and those whose
// simulation failed.
type tally struct{ runs, differences, failed int }

// replay runs all seeds.
func replay(o options, log io.Writer) (all tally, err error) {
	dir, err := os.MkdirTemp("", "selfware-overlay-")
	if err != nil {
		return all, err
	}
	defer os.RemoveAll(dir)
	binary, err := buildTests(o.folder, dir)
	if err != nil {
		return all, err
	}
	if o.tests != "" {
		return o.runTests(binary, log)
	}
	for seed := o.first; seed < o.first+o.seeds; seed++ {
		if err := o.again(binary, seed, &all, log); err != nil {
			return all, fmt.Errorf("seed %d: %w", seed, err)
		}
	}
	return all, nil
}

// buildTests compiles the tests of a package on the changed runtime.
func buildTests(packageDir, outputDir string) (binary string, err error) {
	overlay, err := writeOverlay(outputDir)
	if err != nil {
		return "", err
	}
	binary = filepath.Join(outputDir, "simtest.test")
	cmd := exec.Command("go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", binary, "./"+packageDir)
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("cannot build the tests of %s on the changed runtime: %w", packageDir, err)
	}
	return binary, nil
}

// again runs one seed so often.
func (o options) again(binary string, seed uint64, all *tally, log io.Writer) error {
	var first result
	for number := 1; number <= o.runs; number++ {
		began := time.Now()
		r, said, err := o.run(binary, seed, number)
		if err != nil {
			return err
		}
		if number == 1 {
			first = r
		}
		fmt.Fprintf(log, "seed %d, run %d: %v (%v)%s\n", seed, number, r, time.Since(began).Round(time.Millisecond), all.add(r, first))
		if r.failed && number == 1 {
			fmt.Fprintf(log, "%s", said)
		}
	}
	return nil
}

// add counts a run, and gives a note on it.
func (t *tally) add(r, first result) (note string) {
	t.runs++
	if r.failed {
		t.failed++
		note = " FAILED"
	}
	if r != first {
		t.differences++
		note += " DIFFERS"
	}
	return note
}

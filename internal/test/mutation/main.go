package main

import (
	"flag"
	"fmt"
	"os"
	"time"
)

// core are the folders of the packages that are mutated.
var core = []string{"tree", "supervisor/core"}

const (
	// leastShare is the share of the mutants that the tests must catch, in percent.
	leastShare = 90
	// leastJudged is the smallest number of mutants whose share can fail a run. Some mutants change nothing that a test can
	// see, and among a few mutants they would decide the result.
	leastJudged = 100
)

func main() {
	o := options{folders: core}
	flag.IntVar(&o.sample, "n", 0, "how many mutants, at random; 0: all")
	flag.Uint64Var(&o.seed, "seed", 0, "chooses which; 0: draws one")
	flag.IntVar(&o.workers, "p", 2, "how many are tried at a time")
	flag.StringVar(&o.only, "only", "", "those of these functions and files alone, with commas between them")
	flag.StringVar(&o.since, "since", "", "those of the files that differ from this commit")
	flag.Parse()
	sum, err := check(o)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	fmt.Println(sum)
	if !sum.passes() {
		fmt.Printf("The tests must catch %d %% of the mutants. Write tests for the survivors above.\n", leastShare)
		os.Exit(1)
	}
}

type options struct {
	folders []string
	sample  int
	seed    uint64
	workers int
	only    string
	since   string
}

// tally counts mutants by their fate.
type tally map[fate]int

func (t tally) counts() (all, caught int) {
	for what, n := range t { // order-free: sums
		if all += n; what.caught() {
			caught += n
		}
	}
	return all, caught
}

func (t tally) share() float64 {
	all, caught := t.counts()
	return 100 * float64(caught) / float64(max(all, 1))
}

func (t tally) passes() bool {
	all, _ := t.counts()
	return all < leastJudged || t.share() >= leastShare
}

func (t tally) String() string {
	all, caught := t.counts()
	return fmt.Sprintf("%d mutants, %d caught, %.1f %%", all, caught, t.share())
}

// check makes the mutants, tries them, and prints the survivors.
func check(o options) (tally, error) {
	sum := make(tally)
	dir, err := os.MkdirTemp("", "selfware-mutants-")
	if err != nil {
		return sum, err
	}
	defer os.RemoveAll(dir)
	mutants, overlay, err := instrument(o.folders, dir)
	if err != nil {
		return sum, err
	}
	chosen, err := o.chooseMutants(mutants)
	if err != nil || len(chosen) == 0 {
		return sum, err
	}
	l, err := newLab(o.folders, dir, overlay)
	if err != nil {
		return sum, err
	}
	if err := l.survey(o.workers); err != nil {
		return sum, err
	}
	fates := make([]fate, len(chosen))
	began := time.Now()
	each(o.workers, len(chosen), func(i int) {
		m := &chosen[i]
		fates[i] = l.tryMutant(m)
		if !fates[i].caught() {
			fmt.Printf("%v: %s\n%s\n", m.pos, fates[i], m.describe())
		}
	})
	for _, f := range fates {
		sum[f]++
	}
	fmt.Printf("%d %s, %d %s, %d %s; %d %s, %d %s; %v\n", sum[failed], failed, sum[panicked], panicked,
		sum[hung], hung, sum[survived], survived, sum[unreached], unreached, time.Since(began).Round(time.Second))
	return sum, nil
}

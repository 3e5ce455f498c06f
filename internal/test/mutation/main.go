package main

import (
	"flag"
	"fmt"
	"os"
	"time"
)

// core are the folders of the packages that are mutated.
var core = []string{"tree", "supervisor/core"}

// least is the share of all mutants that must be caught, in percent.
const least = 90

func main() {
	o := options{folders: core}
	flag.IntVar(&o.sample, "n", 0, "how many mutants, at random; 0: all")
	flag.Uint64Var(&o.seed, "seed", 0, "chooses which; 0: draws one")
	flag.IntVar(&o.workers, "p", 2, "how many are tried at a time")
	flag.StringVar(&o.only, "only", "", "those of these functions and files alone, with commas between them")
	flag.StringVar(&o.since, "since", "", "those of the files that differ from this commit")
	flag.Func("part", "K/N: the Kth of N equal parts", o.setPart)
	flag.StringVar(&o.survivors, "survivors", "internal/test/mutation/survivors.txt", "the list of those that may survive")
	flag.Parse()
	sum, err := check(o)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	fmt.Println(sum)
	if sum.unknown > 0 || o.coversCore() && sum.share() < least {
		os.Exit(1)
	}
}

type options struct {
	folders   []string
	survivors string
	sample    int
	seed      uint64
	workers   int
	only      string
	since     string
	// part counts from 1. If parts is 0, the mutants are not divided.
	part, parts int
}

// coversCore reports whether the mutants come from the whole core. Those of a part do, because it takes every Nth mutant.
func (o *options) coversCore() bool { return o.sample == 0 && o.only == "" && o.since == "" }

// tally counts mutants by their fate; unknown are survivors that are not listed.
type tally struct {
	by      map[fate]int
	unknown int
}

func (t tally) counts() (all, caught int) {
	for what, n := range t.by { // order-free: sums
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

func (t tally) String() string {
	all, caught := t.counts()
	return fmt.Sprintf("%d mutants, %d caught, %.1f %%", all, caught, t.share())
}

// check makes the mutants, tries them, and tells of the survivors.
func check(o options) (tally, error) {
	sum := tally{by: make(map[fate]int)}
	known, err := readSurvivors(o.survivors)
	if err != nil {
		return sum, err
	}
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
		if known[m.key()] && o.only == "" {
			fates[i] = survived // it would go through every test that reaches it
			return
		}
		fates[i] = l.tryMutant(m)
		if !fates[i].caught() && !known[m.key()] {
			fmt.Printf("%v: %s\n%s\n", m.pos, fates[i], m.key())
		}
	})
	for i, m := range chosen {
		sum.add(&m, fates[i], known[m.key()])
	}
	if o.coversCore() {
		for _, m := range mutants {
			delete(known, m.key())
		}
		for key := range known {
			fmt.Println("listed as a survivor, and there is no such mutant:", key)
		}
	}
	sum.print(o.survivors, time.Since(began))
	return sum, nil
}

// add counts a mutant. listed: it may survive.
func (t *tally) add(m *mutant, f fate, listed bool) {
	t.by[f]++
	switch {
	case !f.caught() && !listed:
		t.unknown++
	case f.caught() && listed:
		fmt.Printf("%v: listed as a survivor, and caught: %s\n", m.pos, m.key())
	}
}

// print prints how many mutants had which fate.
func (t *tally) print(survivors string, took time.Duration) {
	fmt.Printf("%d %s, %d %s, %d %s; %d %s, %d %s; %d of the survivors are not in %s; %v\n", t.by[failed], failed, t.by[panicked], panicked,
		t.by[hung], hung, t.by[survived], survived, t.by[unreached], unreached, t.unknown, survivors, took.Round(time.Second))
}

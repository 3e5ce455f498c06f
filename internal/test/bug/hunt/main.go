package main

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"time"
)

func main() {
	n := flag.Int("n", 0, "how many, at random; 0: all")
	seed := flag.Uint64("seed", 0, "chooses which; 0: draws one")
	seeds := flag.Int("seeds", 0, "seeds of the simulation for each bug as well")
	machines := flag.Bool("machines", false, "hunt the bugs that only show on machines with systemd; as root")
	flag.Parse()
	if *machines {
		chosen, err := named(onMachines, flag.Args())
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(2)
		}
		os.Exit(verdict(huntOnMachines(chosen)))
	}
	if *seed == 0 {
		*seed = uint64(time.Now().UnixNano()) % 1e6
	}
	chosen, err := choose(*n, *seed, flag.Args())
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	if *n > 0 {
		fmt.Printf("%d of %d seeded bugs; the same again: make bugs N=%d SEED=%d\n", len(chosen), len(bugs), *n, *seed)
	}
	lab, err := newLab()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	lab.seeds = *seeds
	results := lab.huntAll(chosen)
	lab.close()
	os.Exit(verdict(results))
}

// named gives the named bugs of a list, or all.
func named(list []bug, names []string) (chosen []bug, err error) {
	for _, name := range names {
		i := slices.IndexFunc(list, func(b bug) bool { return b.name == name })
		if i < 0 {
			return nil, fmt.Errorf("cannot hunt %s: there is no such bug", name)
		}
		chosen = append(chosen, list[i])
	}
	if len(names) == 0 {
		return list, nil
	}
	return chosen, nil
}

// choose gives the named bugs, or n at random, or all.
func choose(n int, seed uint64, names []string) ([]bug, error) {
	chosen, err := named(bugs, names)
	switch {
	case len(names) > 0:
		return chosen, err
	case n <= 0 || n >= len(bugs):
		return bugs, nil
	}
	chosen = nil
	for _, i := range rand.New(rand.NewPCG(seed, 0)).Perm(len(bugs))[:n] {
		chosen = append(chosen, bugs[i])
	}
	slices.SortFunc(chosen, func(a, b bug) int { return cmp.Compare(a.pkg, b.pkg) })
	return chosen, nil
}

// verdict sums up, and gives the exit status.
func verdict(results []result) int {
	var escaped, broken []string
	for _, r := range results {
		switch {
		case r.err != nil:
			broken = append(broken, r.bug.name)
		case !r.caught:
			escaped = append(escaped, r.bug.name)
		}
	}
	fmt.Printf("%d of %d caught\n", len(results)-len(escaped)-len(broken), len(results))
	switch {
	case len(escaped) > 0:
		fmt.Println("not caught:", strings.Join(escaped, ", "))
		return 1
	case len(broken) > 0:
		fmt.Println("could not hunt:", strings.Join(broken, ", "))
		return 2
	}
	return 0
}

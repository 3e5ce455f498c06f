package main

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"

	"github.com/selfware/selfware/internal/base/release"
)

// rulesLevel is the level of the cluster's rules that the trees follow.
var rulesLevel = release.Level

func main() {
	flag.IntVar(&rulesLevel, "level", rulesLevel, "the level of the cluster's rules")
	deep := flag.Bool("deep", false, "the larger scopes, too")
	list := flag.Bool("list", false, "list the scopes and explore none")
	limit := flag.Int("limit", 0, "states to visit in each scope at most; 0: as the scope says")
	walks := flag.Int("walks", 0, "go so many random ways through each scope, instead of visiting all states")
	seed := flag.Uint64("seed", 1, "of the random ways")
	quiet := flag.Bool("quiet", false, "tell of violations and the sum only")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "usage: explore [-deep] [-level N] [-list] [-quiet] [-limit N] [-walks N [-seed N]] [part of a scope's name]...")
	}
	flag.Parse()
	chosen := scopes(*deep, flag.Args())
	if len(chosen) == 0 {
		fmt.Fprintln(os.Stderr, "cannot explore: there is no such scope; -list names them")
		os.Exit(2)
	}
	if *list {
		for _, sc := range chosen {
			fmt.Println(sc.name)
		}
		return
	}
	visit := func(sc *scope) report { return sc.search(bound(sc, *limit)) }
	if *walks > 0 {
		visit = func(sc *scope) report { return sc.wander(*walks, *seed) }
	}
	sum := summary{quiet: *quiet}
	explore(chosen, visit, sum.add)
	fmt.Printf("%d states, %d transitions, %d violations\n", sum.states, sum.steps, sum.violations)
	if len(sum.idle) > 0 {
		fmt.Fprintf(os.Stderr, "these scopes prove nothing, because they had no transition: %q\n", sum.idle)
	}
	if sum.violations > 0 || len(sum.idle) > 0 {
		os.Exit(1)
	}
}

// summary prints reports and adds them up.
type summary struct {
	quiet                     bool // print only violations
	states, steps, violations int
	idle                      []string // the scopes without a transition
}

func (s *summary) add(r report) {
	if !s.quiet || r.broken != nil {
		fmt.Println(r.String())
	}
	s.states, s.steps = s.states+r.states, s.steps+r.steps
	if r.broken == nil {
		if r.steps == 0 {
			s.idle = append(s.idle, r.name)
		}
		return
	}
	if s.violations++; s.violations <= 3 {
		fmt.Printf("%v\n%s\n", r.broken, strings.Join(append(r.story, "----"), "\n"))
	}
}

// bound is how many states of a scope to visit; 0: all.
func bound(sc *scope, limit int) int {
	if limit > 0 {
		return limit
	}
	return sc.limit
}

// explore explores the scopes, as many at a time as there are processors, and tells of
// each, in their order.
func explore(chosen []*scope, visit func(sc *scope) report, tell func(r report)) {
	results := make([]chan report, len(chosen))
	for i := range results {
		results[i] = make(chan report, 1)
	}
	next := make(chan int, len(chosen))
	for i := range chosen {
		next <- i
	}
	close(next)
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for i := range next {
				chosen[i].prepare()
				results[i] <- visit(chosen[i])
			}
		})
	}
	for i := range results {
		tell(<-results[i])
	}
	workers.Wait()
}

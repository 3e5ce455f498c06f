package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/test/faults"
	"github.com/selfware/selfware/jepsen-lite/check"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/jepsen-lite/nemesis"
	"github.com/selfware/selfware/jepsen-lite/workload"
)

// errHelp means that help was requested and printed.
var errHelp = flag.ErrHelp

// options holds the options of the run command.
type options struct {
	program string // of the witnesses

	work          workload.Workload
	nemeses       []nemesisChoice
	nodes         int
	length        time.Duration
	seed          uint64
	backend       string
	profile       string
	binary        string
	tags          string
	project       string
	dir           string
	keep          bool
	checkProblems bool
	repeat        int           // how often each nemesis is used; with 0, length decides
	hold          time.Duration // how long each fault lasts; with 0, the profile decides
	loadPercent   int
}

// nemesisChoice is what one word of --nemesis selects: one nemesis, all nemeses with that prefix, or the
// possible combinations of several such words. Each fault is picked at random from choices.
type nemesisChoice struct {
	name    string
	choices []nemesis.Nemesis
	target  nemesis.Target
}

// requiredCaps returns the capabilities that a lab needs for all choices.
func (s nemesisChoice) requiredCaps() (needs lab.Caps) {
	for _, n := range s.choices {
		needs |= n.Needs()
	}
	return needs
}

func parseRunOptions(args []string) (options, error) {
	var o options
	var work, nemeses string
	flags := flag.NewFlagSet("jepsen-lite run", flag.ContinueOnError)
	flags.StringVar(&work, "workload", "", "`NAME` of what the cluster shall do")
	flags.StringVar(&nemeses, "nemesis", "", "`NAMES` of faults, with commas between; NAME:TARGET strikes one, leader, follower, minority, majority, all or server;\nthe beginning of names, such as partition, stands for any of them; A+B lets two overlap; none does no faults")
	flags.IntVar(&o.nodes, "nodes", 0, "number of nodes (default 5; 3 for compose)")
	flags.DurationVar(&o.length, "time", 60*time.Second, "how long faults may come")
	flags.IntVar(&o.repeat, "repeat", 0, "inject each fault `N` times, however long that takes, in place of --time")
	flags.DurationVar(&o.hold, "hold", 0, "how long each fault lasts (default: longer than a lease of the profile)")
	flags.IntVar(&o.loadPercent, "load-percent", 100, "size of the loads, in `PERCENT` of the sizes that the command list shows")
	flags.Uint64Var(&o.seed, "seed", 0, "seed of faults and operations (default: drawn from the time)")
	flags.StringVar(&o.backend, "backend", "netns", "netns, loopback or compose")
	flags.StringVar(&o.profile, "profile", "lan", "profile of the nodes: lan, patient, cloud, fast or wan")
	flags.StringVar(&o.binary, "binary", "", "`PATH` of the selfware-node to test (default: it is built; for clock-* always, from the module one stands in)")
	flags.StringVar(&o.program, "witness", "/proc/self/exe", "`PATH` of the children's program; the workload large needs a build of jepsen-lite/smallwitness")
	flags.StringVar(&o.tags, "tags", "", "build `TAGS` for a binary that is built")
	flags.StringVar(&o.project, "project", "", "compose `PROJECT` that runs already (default: one of its own)")
	flags.StringVar(&o.dir, "dir", "", "`FOLDER` for what is found")
	flags.BoolVar(&o.keep, "keep", false, "keep the nodes' disks of a valid run too")
	flags.BoolVar(&o.checkProblems, "problems", false, "also check the list of problems, and wait until it is empty")
	flags.SetOutput(io.Discard)
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		flags.SetOutput(os.Stdout)
		flags.PrintDefaults()
		return o, errHelp
	case err != nil:
		return o, err
	case flags.NArg() > 0:
		return o, fmt.Errorf("%q is no flag", flags.Arg(0))
	}
	if o.seed == 0 {
		o.seed = uint64(time.Now().UnixNano())
	}
	return o, o.resolveAndValidate(work, nemeses)
}

// resolveAndValidate looks up the workload and the nemeses by name, and validates the other options.
func (o *options) resolveAndValidate(work, nemeses string) error {
	var ok bool
	o.work, ok = workload.Find(work)
	if !ok {
		return fmt.Errorf("there is no workload %q%s", work, formatSuggestion(work, workloadNames()))
	}
	if o.dir == "" {
		return errors.New("say with --dir where to put what is found")
	}
	for _, p := range [][]string{{"backend", o.backend, "netns", "loopback", "compose"}, {"profile", o.profile, "lan", "fast", "wan", "cloud", "patient"}} {
		if !slices.Contains(p[2:], p[1]) {
			return fmt.Errorf("there is no %s %q%s", p[0], p[1], formatSuggestion(p[1], p[2:]))
		}
	}
	if o.length < 10*time.Second {
		return fmt.Errorf("%v is too short to see anything; 10s is the least", o.length)
	}
	if o.repeat < 0 || o.hold < 0 {
		return errors.New("--repeat and --hold must not be negative")
	}
	if nemeses == "" {
		return errors.New(`say with --nemesis which faults to do; "none" does none`)
	}
	for name := range strings.SplitSeq(nemeses, ",") {
		s, err := parseNemesisChoice(strings.TrimSpace(name))
		if err != nil {
			return err
		}
		if needsPorts(name) && !o.work.HasPorts() {
			return fmt.Errorf("%s needs a child with a port: use --workload ports", name)
		}
		if hangsChild(s.name) && !hasWatchedChildren(o.work) {
			return fmt.Errorf("%s needs a child with a liveness check: use --workload health", name)
		}
		o.checkProblems = o.checkProblems || hangsChild(s.name) // no other checker notices that fault
		if losesVolumes(s.name) && o.work.HasVolumes() {
			return fmt.Errorf("%s gives up nodes with their volumes: use a workload other than %s", name, work)
		}
		o.nemeses = append(o.nemeses, s)
	}
	if least := o.faultTiming().minRunLength(len(o.nemeses)); o.repeat == 0 && o.length < least {
		return fmt.Errorf("%v is too short for %d kinds of faults in profile %s: %v is the least", o.length, len(o.nemeses), o.profile, least)
	}
	return o.validateLoads()
}

// needsPorts reports whether a word of --nemesis has a fault or a target that needs a child with a port.
func needsPorts(word string) bool {
	return slices.ContainsFunc(strings.Split(strings.TrimSpace(word), "+"), func(part string) bool {
		name, target, _ := strings.Cut(part, ":")
		return nemesis.NeedsPorts(name) || nemesis.Target(target) == nemesis.Server
	})
}

// hangsChild reports whether the name of a nemesis, or its beginning, stands for the fault that hangs a child.
func hangsChild(name string) bool { return strings.HasPrefix(faults.HangChild+"-", name+"-") }

// hasWatchedChildren reports whether a workload has children with a liveness check.
func hasWatchedChildren(w workload.Workload) bool {
	return slices.ContainsFunc(w.Expect(), func(c history.Child) bool { return c.Watched })
}

// losesVolumes reports whether a nemesis replaces nodes, so that their volumes are lost.
func losesVolumes(name string) bool { return name == "recover" }

// parseNemesisChoice parses one word of --nemesis.
func parseNemesisChoice(word string) (nemesisChoice, error) {
	parts := strings.Split(word, "+")
	if len(parts) == 1 {
		return parseSingleNemesis(word)
	}
	var names []string
	var targets []nemesis.Target
	combined := [][]nemesis.Nemesis{nil}
	for _, part := range parts {
		one, err := parseSingleNemesis(part)
		if err != nil {
			return one, err
		}
		names, targets = append(names, one.name), append(targets, one.target)
		var longer [][]nemesis.Nemesis
		for _, c := range combined {
			for _, n := range one.choices {
				longer = append(longer, append(slices.Clone(c), n))
			}
		}
		combined = longer
	}
	return keepCompatibleCombinations(strings.Join(names, "+"), combined, targets)
}

// keepCompatibleCombinations returns a choice of the combinations whose faults can overlap. If there is
// none, it returns the error of the first combination.
func keepCompatibleCombinations(name string, combined [][]nemesis.Nemesis, targets []nemesis.Target) (nemesisChoice, error) {
	s := nemesisChoice{name: name}
	var why error
	for _, c := range combined {
		if n, err := nemesis.Together(c, targets); err == nil {
			s.choices = append(s.choices, n)
		} else if why == nil {
			why = err
		}
	}
	if len(s.choices) == 0 {
		return s, why
	}
	return s, nil
}

// parseSingleNemesis parses a word of --nemesis that has no "+".
func parseSingleNemesis(word string) (nemesisChoice, error) {
	name, target, _ := strings.Cut(word, ":")
	targets := []string{"", "one", "leader", "follower", "minority", "majority", "all", "server"}
	if !slices.Contains(targets, target) {
		return nemesisChoice{}, fmt.Errorf("there is no target %q%s", target, formatSuggestion(target, targets[1:]))
	}
	s := nemesisChoice{name: name, target: nemesis.Target(target)}
	for _, n := range nemesis.List() {
		if n.Name() == name {
			s.choices = []nemesis.Nemesis{n}
			return s, nil
		}
		if strings.HasPrefix(n.Name(), name+"-") && !nemesis.NeedsPorts(n.Name()) && !nemesis.IsLoad(n.Name()) {
			s.choices = append(s.choices, n)
		}
	}
	if len(s.choices) == 0 {
		return s, fmt.Errorf("there is no nemesis %q%s", name, formatSuggestion(name, nemesisNames()))
	}
	return s, nil
}

// labConfig returns the configuration of the lab that the options need.
func (o options) labConfig() lab.Config {
	needs := lab.Caps(0)
	for _, n := range o.nemeses {
		needs |= n.requiredCaps()
	}
	return lab.Config{
		Backend: o.backend, Nodes: o.nodes, Profile: o.profile, Binary: o.binary, Tags: o.tags, Dir: o.dir, Seed: o.seed,
		Clocks: needs.Has(lab.CanClock), PowerCuts: needs.Has(lab.CanPowerCut), Project: o.project,
		HungDisks: needs.Has(lab.CanDiskHang), Stores: o.work.HasVolumes(), RealDisk: needs.Has(lab.CanDiskFlood),
	}
}

// checkClockBuildPossible returns an error if the faults need nodes with skewable clocks and these
// cannot be built here.
func (o options) checkClockBuildPossible() error {
	if !o.labConfig().Clocks {
		return nil
	}
	return lab.Clocks()
}

func workloadNames() (names []string) {
	for _, w := range workload.Workloads() {
		names = append(names, w.Name)
	}
	return names
}

func nemesisNames() (names []string) {
	for _, n := range nemesis.List() {
		names = append(names, n.Name())
	}
	return names
}

// printCatalog prints all workloads, nemeses and checkers.
func printCatalog(w io.Writer) {
	fmt.Fprintln(w, "Workloads:")
	for _, x := range workload.Workloads() {
		fmt.Fprintf(w, "  %-22s %s\n", x.Name, x.Line)
	}
	fmt.Fprintln(w, "\nNemeses (NAME:TARGET strikes one, leader, follower, minority, majority, all or server):")
	for _, n := range nemesis.List() {
		fmt.Fprintf(w, "  %-22s %s\n", n.Name(), n.Line())
	}
	fmt.Fprint(w, pairsHelp)
	fmt.Fprintln(w, "\nCheckers:")
	for _, c := range check.Checkers() {
		line := c.Line
		if c.Promise != "" {
			line += " (" + c.Promise + ")"
		}
		fmt.Fprintf(w, "  %-22s %s\n", c.Name, line)
	}
}

const pairsHelp = `
Two at once: A+B, such as partition-one+pause-agent, kill-node+clock-rate, disk-stall:leader+partition-halves or
partition+kill. The second comes up to a second after the first; which heals first is drawn. Two that would undo each
other's work are refused: of each group below at most one.
  links                  partition-*, slow-*
  processes begun, ended kill-*, restart-*, upgrade-*, power-cut*
  processes stopped      pause-*, freeze-*, disk-* but disk-full (strace stops them), restart-*, upgrade-*
  disks                  disk-*, power-cut*
  clocks                 clock-*
clone, swap, move, move-child, recover, hang-child and hung-disk come alone. Loads come alone too, and share a run only with loads.
`

// formatSuggestion returns the end of an error message for a mistyped word: the nearest name, or all
// names if none is near.
func formatSuggestion(word string, names []string) string {
	best, least := "", 1+len(word)/2
	for _, name := range names {
		if d := levenshteinDistance(word, name); d < least {
			best, least = name, d
		}
	}
	if best == "" {
		return "; there are: " + strings.Join(names, ", ")
	}
	return fmt.Sprintf("; do you mean %q?", best)
}

// levenshteinDistance returns how many bytes must be added, removed or replaced to turn a into b. Unlike
// textutil.EditDistance, it counts a swap of neighbours as two changes.
func levenshteinDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := diagonal
			if a[i] != b[j] {
				cost = 1 + min(diagonal, row[j], row[j+1])
			}
			diagonal, row[j+1] = row[j+1], cost
		}
	}
	return row[len(b)]
}

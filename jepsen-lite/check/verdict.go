package check

import "fmt"

// Verdict is what a checker found.
type Verdict struct {
	Checker  string   `json:"checker"`
	Promise  string   `json:"promise"`
	Valid    bool     `json:"valid"`
	Counts   []Count  `json:"counts"`
	Findings []string `json:"findings,omitempty"`
	// More is the number of findings that were left out.
	More int `json:"more,omitempty"`
}

// Count is a figure that a verdict rests on, or that is worth knowing.
type Count struct {
	Name string `json:"name"`
	N    int64  `json:"n"`
}

// maxFindings is how many findings a verdict lists.
const maxFindings = 20

// addCount adds a figure to the verdict.
func (v *Verdict) addCount(name string, n int) {
	v.Counts = append(v.Counts, Count{name, int64(n)})
}

// addFinding records a violation, which makes the verdict invalid.
func (v *Verdict) addFinding(format string, args ...any) {
	if len(v.Findings) == maxFindings {
		v.More++
		return
	}
	v.Findings = append(v.Findings, fmt.Sprintf(format, args...))
}

// requireCoverage fails the verdict as vacuous unless covered is true, since the run then did not
// exercise what the checker checks.
func (v *Verdict) requireCoverage(covered bool, format string, args ...any) {
	if !covered {
		v.addFinding("vacuous: "+format, args...)
	}
}

// Get returns the figure with the given name, or 0 if there is none.
func (v *Verdict) Get(name string) int64 {
	for _, c := range v.Counts {
		if c.Name == name {
			return c.N
		}
	}
	return 0
}

// Checker checks one promise.
type Checker struct {
	Name, Promise, Line string
	check               func(*Input, *Verdict)
}

// Check runs the checker on a run.
func (c Checker) Check(in *Input) Verdict {
	v := Verdict{Checker: c.Name, Promise: c.Promise}
	c.check(in, &v)
	v.Valid = len(v.Findings) == 0
	return v
}

// Checkers returns all checkers, in the order in which they are listed.
func Checkers() []Checker {
	return []Checker{
		{"evidence", "", "every fault left a trace, every nemesis struck, operations succeeded", checkEvidence},
		{"linearizable", "P6", "registers answer as one copy would (porcupine)", checkLinearizable},
		{"durability", "P2", "what was acknowledged is in the log and in every later list", checkDurability},
		{"overlap", "P13", "no two lives of an exclusive child at once", checkOverlap},
		{"fence", "P13", "a register that checks epochs takes none that is older than one before", checkFencing},
		{"connections", "P18", "a planned move costs no new connection to a port, and after the faults every node serves it", checkConnections},
		{"succession", "P19", "nobody hears an older process after a later one, and the register behind the port answers as one copy would", checkSuccession},
		{"volumes", "P23", "no run starts on an empty or older volume, and no acknowledged value is lost", checkVolumes},
		{"files", "P22", "each run finds exactly the shipped files of its revision", checkShippedFiles},
		{"intensity", "P3 P10", "no window holds more restarts than allowed, and each escalation was due", checkIntensity},
		{"order", "P4", "groups stop in reverse and start in order", checkGroupOrder},
		{"liveness", "P5", "what shall run does so again within the bound, after each fault and at the end", checkLiveness},
		{"once", "P1 P7", "an end leads to one decision at most, and epochs only grow", checkDecidedOnce},
		{"equality", "P9", "equal logs, equal states, one leader a term", checkReplicasEqual},
		{"watch", "X", "the event stream is ordered, without repeat, without gap", checkEventStream},
		{"stopped", "P11", "what an operator stopped does not start", checkStopped},
		{"paused", "P11", "what an operator paused begins nothing until the resume", checkPaused},
		{"minority", "P12", "a node that reaches no majority acknowledges nothing", checkMinority},
		{"outsiders", "", "copies of nodes, and nodes that a recovery left behind, end with exit code 44", checkOutsiders},
		{"nofalsedeath", "P16", "faults that kill nothing move nothing", checkNoFalseDeath},
		{"restarts", "P16 P35", "pauses, stalls and outages that the profile tolerates stop no child and reset no connection", checkNeedlessStops},
		{"undisturbed", "P26", "load from children causes no election, and stops no agent and no healthy child", checkUndisturbed},
		{"availability", "P15", "requests are answered again once all is well", checkAvailability},
		{"refusals", "P15", "beyond its limits the cluster refuses, clearly, and takes nothing of it", checkRefusals},
		{"health", "", "what nodes say of their health is so: cut off they are not ready, left alone they are", checkReadiness},
		{"problems", "", "the list of problems names the faults, and is empty after the cure (with --problems)", checkProblemList},
		{"resources", "P15", "descriptors, threads and memory go back to what they were", checkResources},
		{"logs", "", "no node's log tells of a panic, a data race or diverging states", checkNodeLogs},
	}
}

// Find returns the checker with the given name.
func Find(name string) (Checker, bool) {
	for _, c := range Checkers() {
		if c.Name == name {
			return c, true
		}
	}
	return Checker{}, false
}

// All runs the checkers that in.Run names.
func All(in *Input) ([]Verdict, error) {
	var all []Verdict
	for _, name := range in.Run.Checkers {
		c, ok := Find(name)
		if !ok {
			return nil, fmt.Errorf("cannot judge: no checker is called %q", name)
		}
		all = append(all, c.Check(in))
	}
	return all, nil
}

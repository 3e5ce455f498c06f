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

// Checker checks one promise. Line explains it in one sentence, for the reports.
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
		{"evidence", "", "The run tested something: each kind of fault was used, each fault took effect, and requests succeeded.", checkEvidence},
		{"linearizable", "P6", "Reads and writes through any node behave as if there were only one copy of the data.", checkLinearizable},
		{"durability", "P2", "No acknowledged command is lost, and no refused command takes effect.", checkDurability},
		{"overlap", "P13", "An exclusive child never has two lives at the same time.", checkOverlap},
		{"fence", "P13", "A resource that checks epochs accepts no write from an older life after a write from a newer life.", checkFencing},
		{"connections", "P18", "No new connection to a port fails during a planned move, and every node serves the port after the faults.", checkConnections},
		{"succession", "P19", "Once a new process has answered at an exclusive child's port, no older process answers there.", checkSuccession},
		{"volumes", "P23", "No child starts on an empty or older copy of its volume, and no acknowledged value is lost.", checkVolumes},
		{"files", "P22", "Each child finds exactly the shipped files of its revision.", checkShippedFiles},
		{"names", "P37", "No acknowledged change of a named pool is lost or half done, and in the end exactly its names run, each once.", checkNames},
		{"intensity", "P3 P10", "No child restarts more often than its restart limit allows, or escalates before it has reached that limit.", checkIntensity},
		{"order", "P4", "Children that restart together stop in reverse order, and then start in order.", checkGroupOrder},
		{"liveness", "P5", "Each child that should run is running again in time, after each fault and at the end.", checkLiveness},
		{"once", "P1 P7", "Each exit (end) causes at most one decision, so a repeated or outdated report of it leads to nothing.", checkDecidedOnce},
		{"equality", "P9", "All nodes have the same log and the same state, and each term has at most one leader.", checkReplicasEqual},
		{"watch", "X", "Each subscriber receives all events, in order and only once.", checkEventStream},
		{"stopped", "P11", "A child that an operator has stopped does not start until an operator starts it.", checkStopped},
		{"paused", "P11", "A paused child is not restarted until an operator resumes it.", checkPaused},
		{"minority", "P12", "A node that cannot reach a majority acknowledges no request.", checkMinority},
		{"outsiders", "", "A copy of a node, or a node that a recovery has left behind, notices that and exits for good.", checkOutsiders},
		{"returns", "", "After all nodes have stopped in order and started together, each child runs on the node that it had.", checkReturns},
		{"nofalsedeath", "P16", "A harmless fault makes no node count as lost, and moves no child.", checkNoFalseDeath},
		{"restarts", "P16 P35", "Pauses, stalls and outages that the profile tolerates stop no child and reset no connection.", checkNeedlessStops},
		{"stand-ins", "P38", "A site whose node is silent soon serves from a stand-in. No other child gets one, and none is left at the end.", checkStandIns},
		{"undisturbed", "P26", "Load from children causes no election, and stops no agent and no healthy child.", checkUndisturbed},
		{"availability", "P15", "Requests succeed again after the faults have ended.", checkAvailability},
		{"refusals", "P15", "A request beyond a limit of the cluster gets a clear refusal, and never an internal error.", checkRefusals},
		{"health", "", "A node reports that it is not ready while it is cut off, and that it is ready while there is no fault.", checkReadiness},
		{"problems", "P25", "With --problems, the list of problems names each lasting fault and each child that hangs or is missing, and is empty at the end.", checkProblemList},
		{"resources", "P15", "Each agent's open files, threads and memory return to about what they were before the faults.", checkResources},
		{"logs", "", "No node logs a panic, a data race or diverging states.", checkNodeLogs},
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

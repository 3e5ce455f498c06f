package check

import "github.com/selfware/selfware/jepsen-lite/history"

// The exit codes of a copy that has found its original, and of a node that is no longer in its cluster.
const exitAlreadyRuns, exitNotMember = 1, 44

// checkOutsiders checks that nodes that must not run beside the cluster detect that and exit
// permanently.
func checkOutsiders(in *Input, v *Verdict) {
	ended, met := 0, 0
	for _, f := range in.Faults {
		for _, e := range f.Exits {
			switch {
			case e.Code == exitNotMember:
				ended++
			case e.Code == exitAlreadyRuns && e.Met:
				met++
			case e.Code == history.Endless:
				v.addFinding("%s went on (%s)", e.Node, f.What)
			default:
				v.addFinding("%s ended with exit code %d, not %d (%s)", e.Node, e.Code, exitNotMember, f.What)
			}
		}
	}
	v.requireCoverage(ended+met > 0, "nothing was refused")
	v.addCount("ended with 44", ended)
	v.addCount("copies that found their original", met)
}

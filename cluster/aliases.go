package cluster

import (
	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/placement"
)

// These names moved to package decide. They stay here for programs that use them.
type (
	Decider = decide.Decider
	Delays  = decide.Delays
	Fault   = decide.Fault
	Gap     = decide.Gap
	Seen    = decide.Seen
	Term    = decide.Term
	Times   = decide.Times
)

// Constants of package decide.
const (
	AgentKilled = decide.AgentKilled
	DiskHangs   = decide.DiskHangs
	LeaderLost  = decide.LeaderLost
	NodeLost    = decide.NodeLost
	Partition   = decide.Partition
)

// Faults is an alias for decide.Faults.
var Faults = decide.Faults

// DelaysOf calls decide.DelaysOf.
func DelaysOf(p gossip.Profile, typical bool) Delays { return decide.DelaysOf(p, typical) }

// Explain calls decide.Explain.
func Explain(v fsm.View, path string) (r placement.Result, ok bool) { return decide.Explain(v, path) }

// GapsOf calls decide.GapsOf.
func GapsOf(profile string, exclusive bool) ([]Gap, error) { return decide.GapsOf(profile, exclusive) }

// NewDecider calls decide.NewDecider.
func NewDecider(t Times) *Decider { return decide.NewDecider(t) }

// Paced calls decide.Paced.
func Paced(v fsm.View) string { return decide.Paced(v) }

// TimesOf calls decide.TimesOf.
func TimesOf(p gossip.Profile) Times { return decide.TimesOf(p) }

// VotersOf calls decide.VotersOf.
func VotersOf(nodes int) int { return decide.VotersOf(nodes) }

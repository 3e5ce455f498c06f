package function

import (
	"context"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/supervisor"
)

// Func is a function that runs as a child. It is called once for each run of the child, and never before
// the previous call for the same child on this node has returned. Returning nil is a normal exit,
// returning an error is an abnormal exit, and a panic is a crash.
//
// The function must return soon after ctx is done, since a goroutine cannot be killed;
// context.Cause(ctx) has the reason. If it does not return within the child's grace period, the node
// logs that and keeps waiting. If an exclusive function has not returned when the lease of its node
// expires, the whole program must exit: see node.Embed.Fatal.
type Func func(ctx context.Context, life Life) error

// Life is one run of a child, as its function sees it.
type Life struct {
	// Path is the path of the child. Node is the name of the node that it runs on.
	Path, Node string
	// Fence is the fencing token of this run. A later run of the same child has a greater token, so
	// resources that compare tokens can refuse an outdated run (see package fence).
	Fence fence.Token
	// Reason is why this run started, as in SELFWARE_START_REASON: for example initial, crash, group, move, update,
	// operator, autonomy or failover:ID. ID is the id of the node that was lost or stopped, such as n2-ee7747b3,
	// and not its name. Attempt is the number of restarts in a row before this run.
	Reason  string
	Attempt int
	// Env has the variables that a process would get in addition to its node's environment: env from the
	// tree file, and SELFWARE_*. An instance of a named pool finds its name in Env["SELFWARE_INSTANCE"].
	Env map[string]string

	signs supervisor.Signs
}

// NewLife returns l with Ready and Heartbeat connected to the callbacks in s. It is for packages that
// call a Func.
func NewLife(l Life, s supervisor.Signs) Life {
	l.signs = s
	return l
}

// Ready reports that the child has started. A child with probe: {notify: true} must call it
// once. supervisor.Ready does the same with the function's context.
func (l Life) Ready() {
	if l.signs.Ready != nil {
		l.signs.Ready()
	}
}

// Heartbeat reports that the child is healthy. A child with liveness: {heartbeat: …} must call
// it at least that often. supervisor.Beat does the same with the function's context.
func (l Life) Heartbeat() {
	if l.signs.Beat != nil {
		l.signs.Beat()
	}
}

// Epoch returns the number of this run. It is unique, and greater than the epoch of every earlier run of
// the child that has the same Generation.
func (l Life) Epoch() uint64 { return l.Fence.Epoch }

// Generation returns the first part of the fencing token. It never falls, and increases with each restore and forced recovery.
func (l Life) Generation() uint64 { return l.Fence.Generation }

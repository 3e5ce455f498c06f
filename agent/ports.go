package agent

import (
	"time"

	"github.com/selfware/selfware/fence"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/relay/sockets"
	"github.com/selfware/selfware/tree"
)

// Ports is what gives the children of this node their ports, and lets them reach others; package
// relay/control implements it. Its methods return at once.
type Ports interface {
	// Learn takes each message of the leader. Tell returns what the leader does not know yet, nil if nothing;
	// with hello, it knows nothing.
	Learn(*link.Down)
	Tell(hello bool) *link.PortsUp
	// Changed has a value when Tell or MayStart may answer otherwise.
	Changed() <-chan struct{}
	// MayStart is false while addresses are not served that the program may need.
	MayStart(*tree.Program) bool
	// Open returns the values of Program.Variables for a new process, and Launch.Listens and Launch.Memo. token is
	// zero unless it is exclusive. An error is the fault of this node.
	Open(ref tree.Ref, p *tree.Program, token fence.Token) (v tree.Variables, listens []sockets.Port, memo string, err error)
	// Up and Close: the process is up, or has ended.
	Up(tree.Ref)
	Close(tree.Ref)
	// Shut lets no more connections in, and calls stop, from any goroutine, when that loses none.
	Shut(ref tree.Ref, stop func())
	// Hold is as in Processes.
	Hold(until time.Duration)
}

// noPorts is Ports for a node without a relay.
type noPorts struct{}

func (noPorts) Learn(*link.Down)             {}
func (noPorts) Tell(bool) *link.PortsUp      { return nil }
func (noPorts) Changed() <-chan struct{}     { return nil }
func (noPorts) MayStart(*tree.Program) bool  { return true }
func (noPorts) Up(tree.Ref)                  {}
func (noPorts) Close(tree.Ref)               {}
func (noPorts) Shut(_ tree.Ref, stop func()) { stop() }
func (noPorts) Hold(time.Duration)           {}

func (noPorts) Open(tree.Ref, *tree.Program, fence.Token) (tree.Variables, []sockets.Port, string, error) {
	return nil, nil, "", nil
}

// awaitsPorts tells whether an order cannot start yet. It is planned again when that may have changed.
func (a *Agent) awaitsPorts(o *order) bool {
	waits := o.program != nil && !a.cfg.Ports.MayStart(o.program)
	a.portsAwaited = a.portsAwaited || waits
	return waits
}

func (a *Agent) onPortsChanged() {
	if a.portsAwaited {
		a.portsAwaited = false
		a.table.touchAll()
	}
}

// openPorts gives a process its ports, and the addresses that it uses. If it returns false, the life has ended.
func (a *Agent) openPorts(e *entry, l *life, o *order, how *Launch) bool {
	if len(o.program.Ports)+len(o.program.Uses) == 0 {
		return true
	}
	var token fence.Token
	if o.exclusive {
		token = fence.Token{Generation: o.generation, Epoch: uint64(how.Epoch)}
	}
	values, listens, memo, err := a.cfg.Ports.Open(how.Ref, o.program, token)
	if err != nil {
		exit := refused(how.Ref, "cannot start: "+err.Error())
		exit.Unfit = true
		a.end(e, l, exit)
		return false
	}
	filled := *o
	filled.program = o.program.With(values)
	how.Program, how.Env = filled.program, environment(a.cfg.Env, a.cfg.Node.Name, how.Ref, &filled)
	how.Listens, how.Memo, l.confirm = listens, memo, l.confirm || len(listens) > 0
	return true
}

// stop stops a life once no connection is on its way to it. One whose lease runs out has no time for that.
func (a *Agent) stop(ref tree.Ref, act action) {
	stop := func() { a.cfg.Runner.Stop(ref, act.why) }
	if act.verb == doFence {
		stop()
		stop = func() {}
	}
	a.cfg.Ports.Shut(ref, stop)
}

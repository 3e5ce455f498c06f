package web

import (
	"context"
	"errors"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/preview"
	"github.com/selfware/selfware/internal/problems"
	"github.com/selfware/selfware/internal/server/usagehistory"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/view"
)

// Source is what the pages show. No method is called within a View, and each gets the context of
// the viewer's request.
type Source interface {
	Moment() Moment
	Overview(ctx context.Context, rights access.Rights) view.Overview
	// Usage returns the usage by node id. If children is true, it includes all children. It always says which are asleep.
	Usage(ctx context.Context, children bool) map[string]nodereport.Sample
	Log(ctx context.Context, q LogQuery) ([]LogLine, error)
	DryRun(ctx context.Context, rights access.Rights, a view.Action) (view.Preview, error)
	// Do carries out an action, and says what was done.
	Do(ctx context.Context, o Order) (string, error)

	// UsageHistory returns the last hour of a worker or, if path is empty, of a node.
	UsageHistory(ctx context.Context, path, node string) ([]usagehistory.NodeHistory, error)
	// Traffic returns the requests for the URLs of a tree, or of all trees if treeName is empty.
	Traffic(ctx context.Context, treeName string, history bool) ([]site.Traffic, error)
	// WhyStarting returns what the node of a worker says about its hooks and health checks.
	WhyStarting(ctx context.Context, path string) (string, error)
	// EachVolume visits what the nodes report about each volume: its size, and why it is faulty.
	EachVolume(ctx context.Context, visit func(name string, bytes int64, fault string)) error
}

// Moment is a state at a cluster time.
type Moment struct {
	Machine *fsm.Machine
	Now     time.Duration
	Reports problems.Reports
	// Label, if set, replaces "live" in the top line.
	Label string
}

// LogQuery asks for the last lines of a worker.
type LogQuery struct {
	Path    string
	Lines   int
	LastRun bool
	Text    string // only lines that contain this text
}

// LogLine is a line of output or, as an Event, the start or the end of a run.
type LogLine struct {
	Time  time.Time
	Text  string
	Event bool
}

// Order is an action that a viewer has confirmed. It is carried out once for each Key.
type Order struct {
	view.Action
	Key string
	// Confirmation accepts the risks that the dialog has shown.
	Confirmation string
}

// Viewer is the user who requests a page.
type Viewer struct {
	Rights access.Rights
	// LooksOnly is why actions are off, whatever the rights; empty if they are not.
	LooksOnly string
	// Unchanged reports whether the viewer still has these rights. If it is nil, they never change.
	Unchanged func() bool
}

// Offline is the Source of a state without nodes. It has neither logs nor usage.
type Offline struct {
	State func() Moment
	// Submit applies a command. If it is nil, the state is read-only.
	Submit func(fsm.Command) error
}

// Moment implements Source.
func (o Offline) Moment() Moment { return o.State() }

// Overview implements Source.
func (o Offline) Overview(_ context.Context, rights access.Rights) (list view.Overview) {
	m := o.State()
	m.Reports.Tree = rights.Tree
	m.Machine.View(func(v fsm.View) { list = problems.Summarize(v, m.Reports, m.Now) })
	return list
}

// Usage implements Source.
func (Offline) Usage(context.Context, bool) map[string]nodereport.Sample { return nil }

// errNotMeasured is the error of a Source that has no history of usage at all.
var errNotMeasured = errors.New("only running nodes measure the use of processor and memory")

// UsageHistory implements Source.
func (Offline) UsageHistory(context.Context, string, string) ([]usagehistory.NodeHistory, error) {
	return nil, errNotMeasured
}

// Traffic implements Source. Without nodes there are no requests.
func (Offline) Traffic(context.Context, string, bool) ([]site.Traffic, error) { return nil, nil }

// WhyStarting implements Source. Without nodes no reason is known.
func (Offline) WhyStarting(context.Context, string) (string, error) { return "", nil }

// EachVolume implements Source. Without nodes there are no reports to visit.
func (Offline) EachVolume(context.Context, func(name string, bytes int64, fault string)) error {
	return nil
}

// Log implements Source.
func (Offline) Log(context.Context, LogQuery) ([]LogLine, error) {
	return nil, errors.New("only a running node has the output of programs")
}

// DryRun implements Source.
func (o Offline) DryRun(_ context.Context, rights access.Rights, a view.Action) (view.Preview, error) {
	m := o.State()
	return preview.DryRun(m.Machine, a, rights.Tree, m.Now)
}

// Do implements Source.
func (o Offline) Do(_ context.Context, order Order) (_ string, err error) {
	if o.Submit == nil {
		return "", errors.New("this state cannot be changed")
	}
	var cmd fsm.Command
	o.State().Machine.View(func(v fsm.View) { cmd, err = preview.Command(v, order.Action) })
	if err != nil {
		return "", err
	}
	cmd.Request, cmd.By = order.Key+" "+order.CommandLine(), order.By("")
	return order.Operation + " of " + order.Target + " is accepted", o.Submit(cmd)
}

// By returns the text that is recorded as the author of the order. name is the name that the caller claims, and may be empty.
func (o Order) By(name string) string {
	by := "dashboard"
	if name != "" {
		by = name + ", dashboard"
	}
	return action.Find(o.Operation).Author(by, o.Why)
}

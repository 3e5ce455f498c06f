package api_test

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/storage/mirror/steps"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/execstream"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/tree"
)

// setup is what the server of a member is made from. An option replaces the parts that its test cares about.
type setup struct {
	api.Config
	member   *member
	Shipping *leader.Coordinator

	// These fields answer for api.Cluster.
	Port          net.Listener // for other nodes
	Keys          api.Keys
	Levels        api.Levels
	Now           func() time.Duration
	Unheard       []string
	Ages          func() (entry, leader time.Duration)
	SetSecret     func(context.Context, fsm.Command, string, []byte) (fsm.Result, error)
	SetSecrets    func(context.Context, fsm.Command, map[string][]byte) (fsm.Result, error)
	EncryptValues func(context.Context, *tree.Spec) ([]fsm.SecretChange, error)

	// These fields answer for api.LocalNode.
	Peers        func() []api.RaftServer
	Suspects     func() map[string]string
	LastKnown    func() api.LastKnown
	MoreHosts    func() []string
	Certificate  func() *tls.Certificate
	HasKeys      func() bool
	Live         func() []runner.Process
	Reload       func(context.Context, string) (string, error)
	Exec         func(context.Context, tree.Ref, execstream.Command) (execstream.Process, error)
	Usage        func() *nodereport.Sample
	Disks        func() diskreport.NodeDisks
	Notices      []notice.Notice
	MirrorReport func(node string, mirrorID uint64) (steps.Report, bool)
	RepairMirror func(context.Context, string) (string, error)
}

type option func(*setup)

var (
	errNoKeys      = &apitype.Problem{Status: http.StatusConflict, Code: apitype.CodeRefused, Detail: "this node has no keys"}
	errNoProcesses = errors.New("its node runs no processes")
	errNoMirrors   = errors.New("its node keeps no mirrors")
)

func zero[T any]() (value T) { return value }

// newServer returns a server for a member. Without options, the node is idle, has no keys, and receives no requests from
// other nodes.
func (m *member) newServer(opts ...option) (*api.Server, error) {
	s := &setup{
		Config: api.Config{Self: m.self}, member: m, Shipping: leader.New(leader.Config{}),
		Port: newPipes(), Keys: noKeys{}, Levels: &levels{}, Now: zero[time.Duration],
		Ages:      func() (entry, leader time.Duration) { return 0, 0 },
		SetSecret: func(context.Context, fsm.Command, string, []byte) (fsm.Result, error) { return fsm.Result{}, errNoKeys },
		SetSecrets: func(context.Context, fsm.Command, map[string][]byte) (fsm.Result, error) {
			return fsm.Result{}, errNoKeys
		},
		EncryptValues: func(context.Context, *tree.Spec) ([]fsm.SecretChange, error) { return nil, errNoKeys },

		Peers: m.w.peers, Suspects: zero[map[string]string], MoreHosts: zero[[]string], Certificate: zero[*tls.Certificate],
		HasKeys: zero[bool], Live: zero[[]runner.Process], Disks: zero[diskreport.NodeDisks],
		LastKnown: func() api.LastKnown { return api.LastKnown{Machine: m.machine} },
		Reload:    func(context.Context, string) (string, error) { return "", errNoProcesses },
		Exec: func(context.Context, tree.Ref, execstream.Command) (execstream.Process, error) {
			return nil, errNoProcesses
		},
		Usage:        func() *nodereport.Sample { return new(nodereport.Sample) },
		MirrorReport: func(string, uint64) (steps.Report, bool) { return steps.Report{}, false },
		RepairMirror: func(context.Context, string) (string, error) { return "", errNoMirrors },
	}
	for _, change := range opts {
		change(s)
	}
	return api.New(fakeCluster{m, s.Keys, s.Levels, s}, fakeNode{&m.logs, s}, s.Shipping, s.Config)
}

// noKeys is an api.Keys that refuses every change.
type noKeys struct{}

func (noKeys) Rotate(context.Context, string) error                    { return errNoKeys }
func (noKeys) SetRecovery(context.Context, []byte, bool, string) error { return errNoKeys }
func (noKeys) SetLock(context.Context, bool, string) error             { return errNoKeys }
func (noKeys) Unlock(context.Context, string) error                    { return errNoKeys }

// fakeCluster makes a member an api.Cluster. It stores values without encrypting them.
type fakeCluster struct {
	*member
	api.Keys
	api.Levels
	setup *setup
}

func (c fakeCluster) HTTP() net.Listener                   { return c.setup.Port }
func (c fakeCluster) Now() time.Duration                   { return c.setup.Now() }
func (c fakeCluster) Ages() (entry, leader time.Duration)  { return c.setup.Ages() }
func (fakeCluster) Left() <-chan struct{}                  { return nil }
func (fakeCluster) Members() []gossip.Member               { return nil }
func (c fakeCluster) Unheard() []string                    { return c.setup.Unheard }
func (fakeCluster) WentBack() []string                     { return nil }
func (fakeCluster) Differed() map[string]string            { return nil }
func (fakeCluster) NoMajority() error                      { return nil }
func (fakeCluster) ClusterID() string                      { return "test" }
func (fakeCluster) PassedOn() net.Listener                 { return newPipes() }
func (fakeCluster) OpenValue(v fsm.Sealed) ([]byte, error) { return v.Data, nil }

func (fakeCluster) SealValue(_ string, value []byte) (fsm.Sealed, error) {
	return fsm.Sealed{Key: 1, Data: value}, nil
}

func (fakeCluster) Enroll(context.Context, []byte, string, []byte) (*link.Keys, error) {
	return nil, errNoKeys
}

func (fakeCluster) LeaveAndLose(context.Context, string, string, []string) error {
	return errors.New("this node cannot give up volumes")
}

func (fakeCluster) RestoreWithSecrets(context.Context, []byte, map[string][]byte) error {
	return errNoKeys
}

func (c fakeCluster) SetSecret(ctx context.Context, cmd fsm.Command, name string, value []byte) (fsm.Result, error) {
	return c.setup.SetSecret(ctx, cmd, name, value)
}

func (c fakeCluster) SetSecrets(ctx context.Context, cmd fsm.Command, values map[string][]byte) (fsm.Result, error) {
	return c.setup.SetSecrets(ctx, cmd, values)
}

func (c fakeCluster) EncryptValues(ctx context.Context, file *tree.Spec) ([]fsm.SecretChange, error) {
	return c.setup.EncryptValues(ctx, file)
}

func (c fakeCluster) SetNotify(ctx context.Context, cmd fsm.Command, setting fsm.Notify, url string) (fsm.Result, error) {
	setting.URL = fsm.Sealed{Key: 1, Data: []byte(url)}
	cmd.Type, cmd.Notify = fsm.TypeNotify, &fsm.NotifyChange{Set: &setting}
	return c.Submit(ctx, cmd)
}

func (c fakeCluster) SetHeartbeat(ctx context.Context, cmd fsm.Command, url string) (fsm.Result, error) {
	cmd.Type, cmd.Notify = fsm.TypeNotify, &fsm.NotifyChange{Heartbeat: &fsm.Sealed{Key: 1, Data: []byte(url)}}
	return c.Submit(ctx, cmd)
}

// NotifyURL never returns a URL, so that no test makes a node post anything.
func (fakeCluster) NotifyURL(*fsm.Machine, fsm.Sealed) (string, error) { return "", nil }

// fakeNode is an api.LocalNode that answers from a setup.
type fakeNode struct {
	*fakeLogs
	setup *setup
}

func (n fakeNode) Peers() []api.RaftServer       { return n.setup.Peers() }
func (n fakeNode) Suspects() map[string]string   { return n.setup.Suspects() }
func (n fakeNode) LastKnown() api.LastKnown      { return n.setup.LastKnown() }
func (n fakeNode) MoreHosts() []string           { return n.setup.MoreHosts() }
func (n fakeNode) Certificate() *tls.Certificate { return n.setup.Certificate() }
func (n fakeNode) HasKeys() bool                 { return n.setup.HasKeys() }
func (n fakeNode) Live() []runner.Process        { return n.setup.Live() }
func (n fakeNode) Usage() *nodereport.Sample     { return n.setup.Usage() }
func (n fakeNode) Disks() diskreport.NodeDisks   { return n.setup.Disks() }

func (fakeNode) LogNames(context.Context, string) ([]string, error) { return nil, nil }
func (fakeNode) Network() netmap.Faults                             { return netmap.Faults{} }
func (n fakeNode) Notices() []notice.Notice                         { return n.setup.Notices }
func (fakeNode) WriteMetrics(*metrics.Writer)                       {}
func (fakeNode) MirrorImages(string) []steps.Report                 { return nil }
func (fakeNode) CheckRepair(string) error                           { return errNoMirrors }
func (fakeNode) Examine(context.Context) doctor.Report              { return doctor.Report{} }
func (fakeNode) Details(context.Context) doctor.NodeDetails         { return doctor.NodeDetails{} }
func (fakeNode) TryContainer(context.Context) doctor.Report         { return doctor.Report{} }
func (fakeNode) ExamineOutside() doctor.Report                      { return doctor.Report{} }

func (n fakeNode) Reload(ctx context.Context, path string) (string, error) {
	return n.setup.Reload(ctx, path)
}

func (n fakeNode) Exec(ctx context.Context, worker tree.Ref, command execstream.Command) (execstream.Process, error) {
	return n.setup.Exec(ctx, worker, command)
}

func (n fakeNode) MirrorReport(node string, mirrorID uint64) (steps.Report, bool) {
	return n.setup.MirrorReport(node, mirrorID)
}

func (n fakeNode) RepairMirror(ctx context.Context, volume string) (string, error) {
	return n.setup.RepairMirror(ctx, volume)
}

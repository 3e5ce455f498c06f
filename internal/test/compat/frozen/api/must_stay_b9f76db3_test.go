package api

// This file uses all that release b9f76db3 exports. Where it does not compile, a name that users
// have is gone or has another type, and must come back: fix the library, never this file.
// Command gen wrote it.

import (
	context "context"
	crypto "crypto"
	tls "crypto/tls"
	x509 "crypto/x509"
	embed "embed"
	porcupine "github.com/anishathalye/porcupine"
	go_hclog "github.com/hashicorp/go-hclog"
	memberlist "github.com/hashicorp/memberlist"
	raft "github.com/hashicorp/raft"
	access "github.com/selfware/selfware/access"
	agent "github.com/selfware/selfware/agent"
	api "github.com/selfware/selfware/api"
	api_apitype "github.com/selfware/selfware/api/apitype"
	api_client "github.com/selfware/selfware/api/client"
	api_peer "github.com/selfware/selfware/api/peer"
	api_web "github.com/selfware/selfware/api/web"
	bench "github.com/selfware/selfware/bench"
	cluster "github.com/selfware/selfware/cluster"
	cluster_decide "github.com/selfware/selfware/cluster/decide"
	cluster_mux "github.com/selfware/selfware/cluster/mux"
	cluster_raftnet "github.com/selfware/selfware/cluster/raftnet"
	cluster_raftstore "github.com/selfware/selfware/cluster/raftstore"
	cmd_selfware_node_bundle "github.com/selfware/selfware/cmd/selfware-node/bundle"
	cmd_selfware_node_dev "github.com/selfware/selfware/cmd/selfware-node/dev"
	cmd_selfware_node_importer "github.com/selfware/selfware/cmd/selfware-node/importer"
	cmd_selfware_node_knock "github.com/selfware/selfware/cmd/selfware-node/knock"
	cmd_selfware_node_progress "github.com/selfware/selfware/cmd/selfware-node/progress"
	cmd_selfware_node_recovery "github.com/selfware/selfware/cmd/selfware-node/recovery"
	cmd_selfware_node_replay "github.com/selfware/selfware/cmd/selfware-node/replay"
	cmd_selfware_node_show "github.com/selfware/selfware/cmd/selfware-node/show"
	cmd_selfware_node_top "github.com/selfware/selfware/cmd/selfware-node/top"
	deploy "github.com/selfware/selfware/deploy"
	doctor "github.com/selfware/selfware/doctor"
	fence "github.com/selfware/selfware/fence"
	fsm "github.com/selfware/selfware/fsm"
	function "github.com/selfware/selfware/function"
	function_table "github.com/selfware/selfware/function/table"
	gossip "github.com/selfware/selfware/gossip"
	jepsen_lite_check "github.com/selfware/selfware/jepsen-lite/check"
	jepsen_lite_clock "github.com/selfware/selfware/jepsen-lite/clock"
	jepsen_lite_history "github.com/selfware/selfware/jepsen-lite/history"
	jepsen_lite_lab "github.com/selfware/selfware/jepsen-lite/lab"
	jepsen_lite_nemesis "github.com/selfware/selfware/jepsen-lite/nemesis"
	jepsen_lite_offline "github.com/selfware/selfware/jepsen-lite/offline"
	jepsen_lite_report "github.com/selfware/selfware/jepsen-lite/report"
	jepsen_lite_vswitch "github.com/selfware/selfware/jepsen-lite/vswitch"
	jepsen_lite_witness "github.com/selfware/selfware/jepsen-lite/witness"
	jepsen_lite_workload "github.com/selfware/selfware/jepsen-lite/workload"
	journal "github.com/selfware/selfware/journal"
	keeper "github.com/selfware/selfware/keeper"
	keeper_leftover "github.com/selfware/selfware/keeper/leftover"
	keeper_watcher "github.com/selfware/selfware/keeper/watcher"
	keeper_wire "github.com/selfware/selfware/keeper/wire"
	keys "github.com/selfware/selfware/keys"
	link "github.com/selfware/selfware/link"
	link_lineage "github.com/selfware/selfware/link/lineage"
	metrics "github.com/selfware/selfware/metrics"
	node "github.com/selfware/selfware/node"
	notify "github.com/selfware/selfware/notify"
	placement "github.com/selfware/selfware/placement"
	relay "github.com/selfware/selfware/relay"
	relay_control "github.com/selfware/selfware/relay/control"
	relay_route "github.com/selfware/selfware/relay/route"
	relay_sockets "github.com/selfware/selfware/relay/sockets"
	relay_system "github.com/selfware/selfware/relay/system"
	runner "github.com/selfware/selfware/runner"
	runner_logs "github.com/selfware/selfware/runner/logs"
	schedule "github.com/selfware/selfware/schedule"
	simulate "github.com/selfware/selfware/simulate"
	spec "github.com/selfware/selfware/spec"
	supervisor "github.com/selfware/selfware/supervisor"
	supervisor_breaker "github.com/selfware/selfware/supervisor/breaker"
	supervisor_health "github.com/selfware/selfware/supervisor/health"
	tree "github.com/selfware/selfware/tree"
	tree_message "github.com/selfware/selfware/tree/message"
	tree_rtsignal "github.com/selfware/selfware/tree/rtsignal"
	usage "github.com/selfware/selfware/usage"
	view "github.com/selfware/selfware/view"
	unix "golang.org/x/sys/unix"
	template "html/template"
	io "io"
	iter "iter"
	slog "log/slog"
	v2 "math/rand/v2"
	net "net"
	http "net/http"
	netip "net/netip"
	url "net/url"
	os "os"
	regexp "regexp"
	atomic "sync/atomic"
	syscall "syscall"
	time "time"
)

// Package access.
var _ = func(x *access.Caller) *access.Caller {
	var _ *string = &x.Account
	var _ *bool = &x.Root
	var _ *netip.Addr = &x.Address
	var _ *bool = &x.Passed
	var _ *bool = &x.Clear
	var _ *[]byte = &x.Credential
	return &access.Caller{Account: x.Account, Root: x.Root, Address: x.Address, Passed: x.Passed, Clear: x.Clear, Credential: x.Credential}
}
var _ func([]byte) string = access.Credential
var _ *error = &access.ErrClear
var _ *error = &access.ErrUnknown
var _ = func(x *access.Grant) *access.Grant {
	var _ *string = &x.Name
	var _ *access.Role = &x.Role
	var _ *string = &x.Tree
	var _ *string = &x.As
	var _ *[]byte = &x.Hash
	var _ *[]byte = &x.Invitation
	var _ *time.Duration = &x.Invited
	var _ *bool = &x.Local
	var _ *string = &x.From
	var _ *time.Duration = &x.Until
	var _ *time.Duration = &x.Idle
	var _ *time.Duration = &x.Used
	var _ *string = &x.By
	var _ *[]string = &x.Hosts
	return &access.Grant{Name: x.Name, Role: x.Role, Tree: x.Tree, As: x.As, Hash: x.Hash, Invitation: x.Invitation, Invited: x.Invited, Local: x.Local, From: x.From, Until: x.Until, Idle: x.Idle, Used: x.Used, By: x.By, Hosts: x.Hosts}
}
var _ func(*access.Grant, netip.Addr) bool = (*access.Grant).Covers
var _ func(*access.Grant) time.Duration = (*access.Grant).End
var _ func(*access.Grant, time.Duration) bool = (*access.Grant).Ended
var _ func(*access.Grant) error = (*access.Grant).Validate
var _ func(string) []byte = access.Hash
var _ func(string) bool = access.IsWorkerToken
var _ = func(x *access.Login) *access.Login {
	var _ *[]string = &x.Addresses
	var _ *[32]byte = &x.CA
	var _ *[32]byte = &x.Invitation
	return &access.Login{Addresses: x.Addresses, CA: x.CA, Invitation: x.Invitation}
}
var _ func(access.Login) string = (access.Login).Encode
var _ func(access.Login) string = (access.Login).InvitationText
var _ func(access.Login) string = (access.Login).String
var _ func([]string, string, string) (access.Login, error) = access.NewLogin
var _ func([]access.Grant, access.Caller, time.Duration) (access.Rights, error) = access.Of
var _ func(string) (access.Login, error) = access.ParseLogin
var _ func(string) (access.Role, error) = access.ParseRole
var _ func(string) (access.WorkerToken, error) = access.ParseWorkerToken
var _ = isComparable[access.Rights]
var _ = func(x *access.Rights) *access.Rights {
	var _ *access.Role = &x.Role
	var _ *string = &x.Tree
	var _ *string = &x.As
	var _ *string = &x.Name
	var _ *bool = &x.Granted
	var _ *bool = &x.Open
	return &access.Rights{Role: x.Role, Tree: x.Tree, As: x.As, Name: x.Name, Granted: x.Granted, Open: x.Open}
}
var _ func(access.Rights, string) string = (access.Rights).Record
var _ = isComparable[access.Role]
var _ = isUint8[access.Role]
var _ func(access.Role) ([]byte, error) = (access.Role).MarshalText
var _ func(access.Role) string = (access.Role).String
var _ func(*access.Role, []byte) error = (*access.Role).UnmarshalText
var _ func([]byte, []byte) bool = access.Same
var _ = isComparable[access.WorkerToken]
var _ = func(x *access.WorkerToken) *access.WorkerToken {
	var _ *string = &x.Cluster
	var _ *[32]byte = &x.CA
	var _ *[32]byte = &x.Secret
	return &access.WorkerToken{Cluster: x.Cluster, CA: x.CA, Secret: x.Secret}
}
var _ func(access.WorkerToken) string = (access.WorkerToken).Encode
var _ func(access.WorkerToken) string = (access.WorkerToken).String

// Package agent.
var _ func(*runner.Runner) agent.Processes = agent.Adapter
var _ agent.Agent
var _ func(*agent.Agent) bool = (*agent.Agent).AllReported
var _ func(*agent.Agent) = (*agent.Agent).Introduce
var _ func(*agent.Agent) (time.Duration, bool) = (*agent.Agent).LeaseAge
var _ func(*agent.Agent) = (*agent.Agent).PrepareDowngrade
var _ func(*agent.Agent) = (*agent.Agent).Return
var _ func(*agent.Agent, context.Context) error = (*agent.Agent).Run
var _ func(*agent.Agent, context.Context, tree.Ref) (runner.Spec, error) = (*agent.Agent).RunningSpec
var _ func(*agent.Agent, context.Context, tree.Order, []link.Secret) (runner.Spec, error) = (*agent.Agent).SpecOfOrder
var _ = agent.CheckProgram
var _ = func(x *agent.Config) *agent.Config {
	var _ *link.Node = &x.Node
	var _ *func() map[string]string = &x.Labels
	var _ *agent.Processes = &x.Runner
	var _ *agent.Ports = &x.Ports
	var _ *func(string) bool = &x.Placed
	var _ *func(context.Context) (link.Link, error) = &x.Dial
	var _ *time.Duration = &x.Redial
	var _ *time.Duration = &x.DialTimeout
	var _ *time.Duration = &x.SendTimeout
	var _ *time.Duration = &x.Silence
	var _ *time.Duration = &x.Alone
	var _ *[]string = &x.Reported
	var _ *[]string = &x.WaitingStarts
	var _ *uint64 = &x.Seed
	var _ *func() = &x.End
	var _ *agent.Lease = &x.Lease
	var _ *func() time.Duration = &x.Clock
	var _ *<-chan link.Health = &x.Health
	var _ *map[string]string = &x.Env
	var _ **slog.Logger = &x.Logger
	return &agent.Config{Node: x.Node, Labels: x.Labels, Runner: x.Runner, Ports: x.Ports, Folders: x.Folders, Placed: x.Placed, Dial: x.Dial, Redial: x.Redial, DialTimeout: x.DialTimeout, SendTimeout: x.SendTimeout, Silence: x.Silence, Alone: x.Alone, Reported: x.Reported, WaitingStarts: x.WaitingStarts, Seed: x.Seed, End: x.End, Lease: x.Lease, Clock: x.Clock, Health: x.Health, Env: x.Env, Logger: x.Logger}
}
var _ func(*agent.Config) error = (*agent.Config).Validate
var _ *runner.Event = (*agent.Event)(nil)
var _ interface {
	Hurry(tree.Ref, time.Duration)
	ReloadFiles(tree.Ref)
} = agent.HookRunner(nil)
var _ func(tree.Ref) string = agent.Key
var _ = func(x *agent.Launch) *agent.Launch {
	var _ *tree.Ref = &x.Ref
	var _ **tree.Program = &x.Program
	var _ *bool = &x.Exclusive
	var _ *bool = &x.LeaseOnly
	var _ *bool = &x.Tail
	var _ *int = &x.Restarts
	var _ *[]string = &x.Env
	var _ *runner.Secrets = &x.Secrets
	var _ *[]relay_sockets.Port = &x.Listens
	var _ *string = &x.Memo
	var _ *string = &x.Hostname
	var _ *string = &x.Hosts
	return &agent.Launch{Ref: x.Ref, Program: x.Program, Exclusive: x.Exclusive, LeaseOnly: x.LeaseOnly, Tail: x.Tail, Restarts: x.Restarts, Env: x.Env, Secrets: x.Secrets, Listens: x.Listens, Memo: x.Memo, Folders: x.Folders, Hostname: x.Hostname, Hosts: x.Hosts}
}
var _ = isComparable[agent.Lease]
var _ = func(x *agent.Lease) *agent.Lease {
	var _ *time.Duration = &x.Renew
	var _ *time.Duration = &x.Soft
	var _ *time.Duration = &x.Fence
	return &agent.Lease{Renew: x.Renew, Soft: x.Soft, Fence: x.Fence}
}
var _ func(agent.Config) (*agent.Agent, error) = agent.New
var _ func(string) (tree.Ref, bool) = agent.ParseKey
var _ interface {
	Changed() <-chan struct{}
	Close(tree.Ref)
	Hold(time.Duration)
	Learn(*link.Down)
	MayStart(*tree.Program) bool
	Open(tree.Ref, *tree.Program, fence.Token) (tree.Variables, []relay_sockets.Port, string, error)
	Shut(tree.Ref, func())
	Tell(bool) *link.PortsUp
	Up(tree.Ref)
} = agent.Ports(nil)
var _ interface {
	Events() <-chan agent.Event
	Hold(time.Duration)
	Live() []link.Life
	Settle(tree.Ref)
	Start(agent.Launch) error
	Stop(tree.Ref, string)
} = agent.Processes(nil)
var _ interface{ Renew(agent.Launch) } = agent.Renewer(nil)
var _ interface{ Retain(func(path string) bool) } = agent.Retainer(nil)
var _ interface{ SetStop(tree.Ref, *tree.Program) } = agent.StopSetter(nil)

// Package api.
var _ *api_apitype.Ask = (*api.Ask)(nil)
var _ = isComparable[api.Asked]
var _ = func(x *api.Asked) *api.Asked {
	var _ *bool = &x.Stale
	return &api.Asked{Stale: x.Stale}
}
var _ *api_apitype.Awaited = (*api.Awaited)(nil)
var _ *api_apitype.Blocker = (*api.Blocker)(nil)
var _ func(*http.Request) = api.ByNode
var _ *api_apitype.Changes = (*api.Changes)(nil)
var _ *api_apitype.Checksum = (*api.Checksum)(nil)
var _ *api_apitype.ChildPage = (*api.ChildPage)(nil)
var _ *api_apitype.ChildQuery = (*api.ChildQuery)(nil)
var _ *api_apitype.ChildRow = (*api.ChildRow)(nil)
var _ *api_apitype.ChildStatus = (*api.ChildStatus)(nil)
var _ *api_apitype.ClientWaits = (*api.ClientWaits)(nil)
var _ interface {
	DialHTTP(context.Context, string, string) (net.Conn, error)
	HTTP() net.Listener
	Leader() (string, string)
	Leads() bool
	Leave(context.Context, string, string) error
	Machine() *fsm.Machine
	RestoreSnapshot(context.Context, []byte) error
	SaveSnapshot(context.Context) ([]byte, error)
	Submit(context.Context, fsm.Command) (fsm.Result, error)
	Term() uint64
	Transfer(context.Context, string) error
	Verify(context.Context) error
	Watch() <-chan struct{}
} = api.Cluster(nil)
var _ *api_apitype.ClusterStatus = (*api.ClusterStatus)(nil)
var _ = func(x *api.Config) *api.Config {
	var _ *api.Cluster = &x.Cluster
	var _ *api.LogReader = &x.Logs
	var _ *func() []runner.Process = &x.Live
	var _ *func(context.Context, string) (string, error) = &x.Reload
	var _ *api.Monitoring = &x.Monitoring
	var _ *api.Relay = &x.Relay
	var _ **api.Doctor = &x.Doctor
	var _ *link.Node = &x.Self
	var _ *func() []api.RaftServer = &x.Peers
	var _ *func() map[string]string = &x.Suspects
	var _ *func() api.LastKnown = &x.LastKnown
	var _ *func() time.Duration = &x.Now
	var _ *func() []string = &x.Unheard
	var _ *func() (time.Duration, time.Duration) = &x.Ages
	var _ *func(context.Context, fsm.Command, string, []byte) (fsm.Result, error) = &x.SetSecret
	var _ *func(context.Context, fsm.Command, map[string][]byte) (fsm.Result, error) = &x.SetSecrets
	var _ *func(context.Context, []byte, map[string][]byte, string) error = &x.RestoreWithSecrets
	var _ *api.Levels = &x.Levels
	var _ *api.Keys = &x.Keys
	var _ *api.Workers = &x.Workers
	var _ *bool = &x.Worker
	var _ *func() map[string]string = &x.Differed
	var _ *func() []string = &x.WentBack
	var _ *func() error = &x.NoMajority
	var _ *string = &x.Version
	var _ *[]string = &x.Hosts
	var _ *func() []string = &x.MoreHosts
	var _ *func() *tls.Certificate = &x.Certificate
	var _ *func() bool = &x.HasKeys
	var _ *time.Duration = &x.HoldFor
	var _ *int = &x.MaxStreams
	var _ **slog.Logger = &x.Logger
	return &api.Config{Cluster: x.Cluster, Logs: x.Logs, Live: x.Live, Reload: x.Reload, Exec: x.Exec, Monitoring: x.Monitoring, Shipping: x.Shipping, MirrorReport: x.MirrorReport, Relay: x.Relay, Doctor: x.Doctor, Self: x.Self, Peers: x.Peers, Suspects: x.Suspects, LastKnown: x.LastKnown, Now: x.Now, Unheard: x.Unheard, Ages: x.Ages, SetSecret: x.SetSecret, SetSecrets: x.SetSecrets, RestoreWithSecrets: x.RestoreWithSecrets, Levels: x.Levels, Keys: x.Keys, Workers: x.Workers, Worker: x.Worker, Differed: x.Differed, WentBack: x.WentBack, NoMajority: x.NoMajority, Version: x.Version, Hosts: x.Hosts, MoreHosts: x.MoreHosts, Certificate: x.Certificate, HasKeys: x.HasKeys, HoldFor: x.HoldFor, MaxStreams: x.MaxStreams, Logger: x.Logger}
}
var _ func(api.Config) error = (api.Config).Validate
var _ *api_apitype.Copy = (*api.Copy)(nil)
var _ func([]byte) (api.Saved, error) = api.DescribeSnapshot
var _ = func(x *api.Doctor) *api.Doctor {
	var _ *func(context.Context) doctor.Report = &x.Examine
	var _ *func(context.Context) doctor.NodeDetails = &x.Details
	var _ *func(context.Context) doctor.Report = &x.TryContainer
	return &api.Doctor{Examine: x.Examine, Details: x.Details, TryContainer: x.TryContainer}
}
var _ *api_apitype.Done = (*api.Done)(nil)
var _ *api_apitype.Drain = (*api.Drain)(nil)
var _ *api_apitype.Enrolled = (*api.Enrolled)(nil)
var _ *api_apitype.Enrollment = (*api.Enrollment)(nil)
var _ *api_apitype.Epoch = (*api.Epoch)(nil)
var _ *api_apitype.Event = (*api.Event)(nil)
var _ *api_apitype.Exec = (*api.Exec)(nil)
var _ *api_apitype.ExecTarget = (*api.ExecTarget)(nil)
var _ *api_apitype.ExecTerminal = (*api.ExecTerminal)(nil)
var _ = isComparable[api.Expected]
var _ = func(x *api.Expected) *api.Expected {
	var _ *string = &x.IfMatch
	var _ *string = &x.IfNoneMatch
	return &api.Expected{IfMatch: x.IfMatch, IfNoneMatch: x.IfNoneMatch}
}
var _ func(string, tree.Spec, string) (api.Explanation, error) = api.Explain
var _ *api_apitype.Explained = (*api.Explained)(nil)
var _ *api_apitype.Explanation = (*api.Explanation)(nil)
var _ = func(x *api.File) *api.File {
	var _ *[]byte = &x.RawBody
	return &api.File{RawBody: x.RawBody}
}
var _ *api_apitype.FileVersion = (*api.FileVersion)(nil)
var _ *api_apitype.Gap = (*api.Gap)(nil)
var _ *api_apitype.GapTerm = (*api.GapTerm)(nil)
var _ *api_apitype.Grant = (*api.Grant)(nil)
var _ *api_apitype.GrantStatus = (*api.GrantStatus)(nil)
var _ *api_apitype.Granted = (*api.Granted)(nil)
var _ *api_apitype.Grants = (*api.Grants)(nil)
var _ *api_apitype.Hash = (*api.Hash)(nil)
var _ *api_apitype.Health = (*api.Health)(nil)
var _ *api_apitype.JobAttempt = (*api.JobAttempt)(nil)
var _ *api_apitype.JobRun = (*api.JobRun)(nil)
var _ *api_apitype.JobStatus = (*api.JobStatus)(nil)
var _ interface {
	Rotate(context.Context, string) error
	Secure(context.Context) error
	SetLock(context.Context, bool, string) error
	SetRecovery(context.Context, []byte, string) error
	Unlock(context.Context, string) error
} = api.Keys(nil)
var _ *api_apitype.Lack = (*api.Lack)(nil)
var _ = func(x *api.LastKnown) *api.LastKnown {
	var _ **fsm.Machine = &x.Machine
	var _ *time.Time = &x.AsOf
	var _ *map[string]bool = &x.Alive
	return &api.LastKnown{Machine: x.Machine, AsOf: x.AsOf, Alive: x.Alive}
}
var _ *api_apitype.Leave = (*api.Leave)(nil)
var _ *api_apitype.Leaving = (*api.Leaving)(nil)
var _ interface {
	FinishUpgrade(context.Context, string) (int, error)
	Upgrade() (cluster.Upgrade, bool)
} = api.Levels(nil)
var _ *api_apitype.LogLine = (*api.LogLine)(nil)
var _ interface {
	Logs(context.Context, string, runner_logs.Options, func(runner_logs.Line) error) error
} = api.LogReader(nil)
var _ *api_apitype.LoggedIn = (*api.LoggedIn)(nil)
var _ *api_apitype.Login = (*api.Login)(nil)
var _ *api_apitype.Mistake = (*api.Mistake)(nil)
var _ = func(x *api.Monitoring) *api.Monitoring {
	var _ *func() *usage.Sample = &x.Usage
	var _ *func(*metrics.Writer) = &x.Metrics
	var _ *api.NotifyKeys = &x.NotifyKeys
	return &api.Monitoring{Usage: x.Usage, Disks: x.Disks, Network: x.Network, Notices: x.Notices, Metrics: x.Metrics, NotifyKeys: x.NotifyKeys}
}
var _ *api_apitype.Move = (*api.Move)(nil)
var _ func(fsm.View, string) string = api.Named
var _ func(api.Config) (*api.Server, error) = api.New
var _ func(io.Reader, io.WriteCloser) *api.Tunnel = api.NewTunnel
var _ *api_apitype.NodeStatus = (*api.NodeStatus)(nil)
var _ *api_apitype.NodeUsage = (*api.NodeUsage)(nil)
var _ *api_apitype.Notify = (*api.Notify)(nil)
var _ interface {
	NotifyURL(*fsm.Machine, fsm.Sealed) (string, error)
	SetNotify(context.Context, fsm.Command, fsm.Notify, string) (fsm.Result, error)
} = api.NotifyKeys(nil)
var _ *api_apitype.NotifyStatus = (*api.NotifyStatus)(nil)
var _ = isComparable[api.OfNode]
var _ = func(x *api.OfNode) *api.OfNode {
	var _ *api.Asked = &x.Asked
	var _ *string = &x.Node
	return &api.OfNode{Asked: x.Asked, Node: x.Node}
}
var _ func([]byte) ([]byte, error) = api.OpenSnapshot
var _ = isComparable[api.PathInput]
var _ = func(x *api.PathInput) *api.PathInput {
	var _ *api.Asked = &x.Asked
	var _ *string = &x.Path
	return &api.PathInput{Asked: x.Asked, Path: x.Path}
}
var _ *api_apitype.PauseNode = (*api.PauseNode)(nil)
var _ *api_apitype.Paused = (*api.Paused)(nil)
var _ *api_apitype.Peer = (*api.Peer)(nil)
var _ *api_apitype.Plan = (*api.Plan)(nil)
var _ *api_apitype.Port = (*api.Port)(nil)
var _ *api_apitype.PortAddress = (*api.PortAddress)(nil)
var _ *api_apitype.PortBackend = (*api.PortBackend)(nil)
var _ *api_apitype.PortClients = (*api.PortClients)(nil)
var _ = isComparable[api.PortInput]
var _ = func(x *api.PortInput) *api.PortInput {
	var _ *string = &x.Path
	return &api.PortInput{Path: x.Path}
}
var _ *api_apitype.Problem = (*api.Problem)(nil)
var _ = isComparable[api.RaftServer]
var _ = func(x *api.RaftServer) *api.RaftServer {
	var _ *string = &x.ID
	var _ *string = &x.Address
	var _ *bool = &x.Voter
	var _ **cluster.Progress = &x.Progress
	return &api.RaftServer{ID: x.ID, Address: x.Address, Voter: x.Voter, Progress: x.Progress}
}
var _ *api_apitype.Rebalance = (*api.Rebalance)(nil)
var _ *api_apitype.Rebalanced = (*api.Rebalanced)(nil)
var _ *api_apitype.Refusal = (*api.Refusal)(nil)
var _ interface {
	Addresses() []link.Address
	Ask(context.Context, relay.Request) (map[string]relay.Usage, error)
	Labels(map[string]string) map[string]string
} = api.Relay(nil)
var _ *api_apitype.Reload = (*api.Reload)(nil)
var _ *api_apitype.Reloadable = (*api.Reloadable)(nil)
var _ *api_apitype.Restore = (*api.Restore)(nil)
var _ *api_apitype.ResumeNode = (*api.ResumeNode)(nil)
var _ *api_apitype.RevisionDiff = (*api.RevisionDiff)(nil)
var _ *api_apitype.Rollout = (*api.Rollout)(nil)
var _ *api_apitype.RunJob = (*api.RunJob)(nil)
var _ *fsm.Saved = (*api.Saved)(nil)
var _ func([]byte, string) (string, error) = api.SavedNotifyURL
var _ func([]byte, string) (map[string][]byte, error) = api.SavedSecrets
var _ *api_apitype.Says = (*api.Says)(nil)
var _ *api_apitype.Scale = (*api.Scale)(nil)
var _ = func(x *api.ScrapeTarget) *api.ScrapeTarget {
	var _ *[]string = &x.Targets
	var _ *map[string]string = &x.Labels
	return &api.ScrapeTarget{Targets: x.Targets, Labels: x.Labels}
}
var _ = isComparable[api.Scraped]
var _ = func(x *api.Scraped) *api.Scraped {
	var _ *string = &x.Accept
	return &api.Scraped{Accept: x.Accept}
}
var _ func([]byte) []byte = api.SealSnapshot
var _ *api_apitype.Secret = (*api.Secret)(nil)
var _ = isComparable[api.SecretNamed]
var _ = func(x *api.SecretNamed) *api.SecretNamed {
	var _ *api.Written = &x.Written
	var _ *string = &x.Name
	return &api.SecretNamed{Written: x.Written, Name: x.Name}
}
var _ *api_apitype.SecretValues = (*api.SecretValues)(nil)
var _ api.Server
var _ func(*api.Server) time.Duration = (*api.Server).ClusterTime
var _ func(*api.Server, context.Context, access.Rights, view.Action) (view.Preview, error) = (*api.Server).DryRun
var _ func(*api.Server) http.Handler = (*api.Server).Handler
var _ func(*api.Server, context.Context, access.Rights) view.Overview = (*api.Server).Overview
var _ func(*api.Server, context.Context, ...net.Listener) error = (*api.Server).Run
var _ func(*api.Server, context.Context, *notify.Outbox) error = (*api.Server).RunNotifier
var _ func(*api.Server, context.Context, bool, time.Duration) []api.NodeUsage = (*api.Server).Usage
var _ *api_apitype.Status = (*api.Status)(nil)
var _ = isComparable[api.Stored]
var _ = func(x *api.Stored) *api.Stored {
	var _ **fsm.Machine = &x.Machine
	return &api.Stored{Machine: x.Machine}
}
var _ func(api.Stored, context.Context, string, int) ([]api.Event, error) = (api.Stored).Events
var _ func(api.Stored, context.Context) (view.Overview, error) = (api.Stored).Problems
var _ func(api.Stored, context.Context, string) (string, error) = (api.Stored).Spec
var _ func(api.Stored, context.Context) (api.Status, error) = (api.Stored).Status
var _ func(api.Stored, context.Context, string) (api.Why, error) = (api.Stored).Why
var _ *api_apitype.Stranger = (*api.Stranger)(nil)
var _ = func(x *api.Target) *api.Target {
	var _ *[]string = &x.Targets
	var _ *map[string]string = &x.Labels
	return &api.Target{Targets: x.Targets, Labels: x.Labels}
}
var _ *api_apitype.Transfer = (*api.Transfer)(nil)
var _ *api_apitype.TreeStatus = (*api.TreeStatus)(nil)
var _ *api_apitype.Tunnel = (*api.Tunnel)(nil)
var _ *api_apitype.Upgrade = (*api.Upgrade)(nil)
var _ *api_apitype.Version = (*api.Version)(nil)
var _ *api_apitype.Volume = (*api.Volume)(nil)
var _ *api_apitype.VolumeFailure = (*api.VolumeFailure)(nil)
var _ *api_apitype.VolumeTransfer = (*api.VolumeTransfer)(nil)
var _ *api_apitype.Waiting = (*api.Waiting)(nil)
var _ *api_apitype.Why = (*api.Why)(nil)
var _ *api_apitype.WorkerTerms = (*api.WorkerTerms)(nil)
var _ *api_apitype.WorkerToken = (*api.WorkerToken)(nil)
var _ interface {
	ClusterID() string
	Enroll(context.Context, []byte, string, []byte) (*link.Keys, error)
	PassedOn() net.Listener
} = api.Workers(nil)
var _ = isComparable[api.Written]
var _ = func(x *api.Written) *api.Written {
	var _ *string = &x.Key
	var _ *string = &x.By
	return &api.Written{Key: x.Key, By: x.By}
}

// Package api/apitype.
var _ = isComparable[api_apitype.Ask]
var _ = func(x *api_apitype.Ask) *api_apitype.Ask {
	var _ *string = &x.Path
	var _ *string = &x.To
	var _ *string = &x.Why
	var _ *int = &x.Version
	var _ *bool = &x.Group
	var _ *bool = &x.Rolling
	var _ *bool = &x.AtOnce
	return &api_apitype.Ask{Path: x.Path, To: x.To, Why: x.Why, Version: x.Version, Group: x.Group, Rolling: x.Rolling, AtOnce: x.AtOnce}
}
var _ = isComparable[api_apitype.Awaited]
var _ = func(x *api_apitype.Awaited) *api_apitype.Awaited {
	var _ *string = &x.Path
	var _ *string = &x.Why
	var _ *bool = &x.Missing
	return &api_apitype.Awaited{Path: x.Path, Why: x.Why, Missing: x.Missing}
}
var _ = func(x *api_apitype.Backup) *api_apitype.Backup {
	var _ *string = &x.Name
	var _ *string = &x.Volume
	var _ *time.Time = &x.At
	var _ *[]string = &x.With
	var _ *int64 = &x.Bytes
	var _ *string = &x.Node
	var _ *time.Duration = &x.Paused
	var _ *bool = &x.Earlier
	var _ *string = &x.Fault
	return &api_apitype.Backup{Name: x.Name, Volume: x.Volume, At: x.At, With: x.With, Bytes: x.Bytes, Node: x.Node, Paused: x.Paused, Earlier: x.Earlier, Fault: x.Fault}
}
var _ = func(x *api_apitype.BackupJob) *api_apitype.BackupJob {
	var _ *string = &x.Path
	var _ *[]string = &x.Volumes
	var _ *api_apitype.JobStatus = &x.JobStatus
	return &api_apitype.BackupJob{Path: x.Path, Volumes: x.Volumes, JobStatus: x.JobStatus}
}
var _ = func(x *api_apitype.Backups) *api_apitype.Backups {
	var _ *[]api_apitype.Backup = &x.Backups
	var _ *[]api_apitype.BackupJob = &x.Jobs
	var _ *[]string = &x.Faults
	return &api_apitype.Backups{Backups: x.Backups, Jobs: x.Jobs, Faults: x.Faults}
}
var _ = isComparable[api_apitype.Blocker]
var _ = func(x *api_apitype.Blocker) *api_apitype.Blocker {
	var _ *string = &x.Node
	var _ *string = &x.Why
	return &api_apitype.Blocker{Node: x.Node, Why: x.Why}
}
var _ = isComparable[api_apitype.Certificate]
var _ = func(x *api_apitype.Certificate) *api_apitype.Certificate {
	var _ *string = &x.Secret
	var _ *string = &x.Issuer
	var _ *time.Time = &x.Expires
	var _ *time.Time = &x.RenewAt
	var _ *string = &x.Error
	var _ *time.Time = &x.NextAttempt
	return &api_apitype.Certificate{Secret: x.Secret, Issuer: x.Issuer, Expires: x.Expires, RenewAt: x.RenewAt, Error: x.Error, NextAttempt: x.NextAttempt}
}
var _ = func(x *api_apitype.Changes) *api_apitype.Changes {
	var _ *[]string = &x.Apply
	var _ *[]string = &x.Delete
	var _ *string = &x.Message
	return &api_apitype.Changes{Apply: x.Apply, Delete: x.Delete, Message: x.Message}
}
var _ = isComparable[api_apitype.Checksum]
var _ = func(x *api_apitype.Checksum) *api_apitype.Checksum {
	var _ *uint64 = &x.Index
	var _ *uint64 = &x.Agreed
	var _ *string = &x.Verdict
	return &api_apitype.Checksum{Index: x.Index, Agreed: x.Agreed, Verdict: x.Verdict}
}
var _ = func(x *api_apitype.ChildPage) *api_apitype.ChildPage {
	var _ *int = &x.Total
	var _ *[]api_apitype.ChildRow = &x.Rows
	var _ **api_apitype.ChildRow = &x.Of
	return &api_apitype.ChildPage{Total: x.Total, Rows: x.Rows, Of: x.Of}
}
var _ = isComparable[api_apitype.ChildQuery]
var _ = func(x *api_apitype.ChildQuery) *api_apitype.ChildQuery {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.Filter
	var _ *bool = &x.Supervisors
	var _ *string = &x.Sort
	var _ *int = &x.Offset
	var _ *int = &x.Limit
	return &api_apitype.ChildQuery{Path: x.Path, Node: x.Node, Filter: x.Filter, Supervisors: x.Supervisors, Sort: x.Sort, Offset: x.Offset, Limit: x.Limit}
}
var _ = isComparable[api_apitype.ChildRow]
var _ = func(x *api_apitype.ChildRow) *api_apitype.ChildRow {
	var _ *api_apitype.ChildStatus = &x.Child
	var _ *view.Severity = &x.Severity
	var _ *int = &x.Running
	var _ *int = &x.Wanted
	var _ *float64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *int64 = &x.MemoryLimit
	var _ *int = &x.Restarts
	var _ *bool = &x.Pool
	var _ *string = &x.Rollout
	return &api_apitype.ChildRow{Child: x.Child, Severity: x.Severity, Running: x.Running, Wanted: x.Wanted, CPU: x.CPU, Memory: x.Memory, MemoryLimit: x.MemoryLimit, Restarts: x.Restarts, Pool: x.Pool, Rollout: x.Rollout}
}
var _ = isComparable[api_apitype.ChildStatus]
var _ = func(x *api_apitype.ChildStatus) *api_apitype.ChildStatus {
	var _ *string = &x.Path
	var _ *bool = &x.Supervisor
	var _ *bool = &x.Exclusive
	var _ *string = &x.Strategy
	var _ *string = &x.Status
	var _ *string = &x.Node
	var _ *uint64 = &x.Epoch
	var _ *int = &x.PID
	var _ *int = &x.Restarts
	var _ *int = &x.Moves
	var _ *time.Time = &x.Since
	var _ *string = &x.Reason
	var _ *tree.Budget = &x.Budget
	var _ **[]api_apitype.PortAddress = &x.Ports
	var _ **api_apitype.JobStatus = &x.Job
	var _ *bool = &x.Nowhere
	var _ *string = &x.Turn
	var _ *int = &x.Revision
	var _ *string = &x.Image
	var _ *string = &x.NotReady
	var _ *bool = &x.Extra
	var _ *string = &x.Planned
	var _ *string = &x.WaitsFor
	var _ *string = &x.RestartFailed
	var _ **api_apitype.Says = &x.Says
	var _ **api_apitype.Paused = &x.Paused
	return &api_apitype.ChildStatus{Path: x.Path, Supervisor: x.Supervisor, Exclusive: x.Exclusive, Strategy: x.Strategy, Status: x.Status, Node: x.Node, Epoch: x.Epoch, PID: x.PID, Restarts: x.Restarts, Moves: x.Moves, Since: x.Since, Reason: x.Reason, Budget: x.Budget, Ports: x.Ports, Job: x.Job, Nowhere: x.Nowhere, Turn: x.Turn, Revision: x.Revision, Image: x.Image, NotReady: x.NotReady, Extra: x.Extra, Planned: x.Planned, WaitsFor: x.WaitsFor, RestartFailed: x.RestartFailed, Says: x.Says, Paused: x.Paused}
}
var _ = func(x *api_apitype.ClientWaits) *api_apitype.ClientWaits {
	var _ *string = &x.Port
	var _ *string = &x.Of
	var _ *time.Duration = &x.Hold
	var _ *[]api_apitype.Gap = &x.Waits
	var _ *string = &x.Warning
	return &api_apitype.ClientWaits{Port: x.Port, Of: x.Of, Hold: x.Hold, Waits: x.Waits, Warning: x.Warning}
}
var _ = isComparable[api_apitype.ClusterStatus]
var _ = func(x *api_apitype.ClusterStatus) *api_apitype.ClusterStatus {
	var _ *string = &x.ID
	var _ *string = &x.Leader
	var _ *uint64 = &x.Term
	var _ *uint64 = &x.Index
	var _ *uint64 = &x.Generation
	var _ *api_apitype.Checksum = &x.Checksum
	var _ *string = &x.Paced
	var _ *int = &x.Level
	var _ **api_apitype.Upgrade = &x.Upgrade
	var _ *string = &x.Undecided
	var _ *time.Time = &x.AsOf
	var _ *bool = &x.Open
	var _ *string = &x.Lock
	return &api_apitype.ClusterStatus{ID: x.ID, Leader: x.Leader, Term: x.Term, Index: x.Index, Generation: x.Generation, Checksum: x.Checksum, Paced: x.Paced, Level: x.Level, Upgrade: x.Upgrade, Undecided: x.Undecided, AsOf: x.AsOf, Open: x.Open, Lock: x.Lock}
}
var _ = isComparable[api_apitype.Copy]
var _ = func(x *api_apitype.Copy) *api_apitype.Copy {
	var _ **uint64 = &x.Lacks
	var _ *time.Duration = &x.Silent
	return &api_apitype.Copy{Lacks: x.Lacks, Silent: x.Silent}
}
var _ func([]byte) (api_apitype.Saved, error) = api_apitype.DescribeSnapshot
var _ = func(x *api_apitype.Done) *api_apitype.Done {
	var _ *uint64 = &x.Index
	var _ *string = &x.Message
	var _ *int = &x.Revision
	var _ *[]string = &x.Siblings
	var _ *[]string = &x.Unchanged
	return &api_apitype.Done{Index: x.Index, Message: x.Message, Revision: x.Revision, Siblings: x.Siblings, Unchanged: x.Unchanged}
}
var _ = isComparable[api_apitype.Drain]
var _ = func(x *api_apitype.Drain) *api_apitype.Drain {
	var _ *bool = &x.Force
	return &api_apitype.Drain{Force: x.Force}
}
var _ = func(x *api_apitype.Enrolled) *api_apitype.Enrolled {
	var _ *string = &x.Cluster
	var _ *string = &x.Profile
	var _ *link.Keys = &x.Keys
	return &api_apitype.Enrolled{Cluster: x.Cluster, Profile: x.Profile, Keys: x.Keys}
}
var _ = func(x *api_apitype.Enrollment) *api_apitype.Enrollment {
	var _ *[]byte = &x.Secret
	var _ *string = &x.Name
	var _ *[]byte = &x.Public
	return &api_apitype.Enrollment{Secret: x.Secret, Name: x.Name, Public: x.Public}
}
var _ = isComparable[api_apitype.Epoch]
var _ = func(x *api_apitype.Epoch) *api_apitype.Epoch {
	var _ *string = &x.Path
	var _ *uint64 = &x.Epoch
	var _ *uint64 = &x.Generation
	var _ *string = &x.Fence
	var _ *string = &x.Node
	var _ *string = &x.Status
	var _ *bool = &x.Exclusive
	return &api_apitype.Epoch{Path: x.Path, Epoch: x.Epoch, Generation: x.Generation, Fence: x.Fence, Node: x.Node, Status: x.Status, Exclusive: x.Exclusive}
}
var _ = isComparable[api_apitype.Event]
var _ = func(x *api_apitype.Event) *api_apitype.Event {
	var _ *uint64 = &x.Index
	var _ *int = &x.N
	var _ *time.Time = &x.At
	var _ *string = &x.Kind
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.Verdict
	var _ *string = &x.Sentence
	var _ **tree.Decision = &x.Decision
	var _ *string = &x.Tree
	return &api_apitype.Event{Index: x.Index, N: x.N, At: x.At, Kind: x.Kind, Path: x.Path, Node: x.Node, Verdict: x.Verdict, Sentence: x.Sentence, Decision: x.Decision, Tree: x.Tree}
}
var _ func(api_apitype.Event, string) bool = (api_apitype.Event).About
var _ = func(x *api_apitype.Exec) *api_apitype.Exec {
	var _ *string = &x.Path
	var _ *uint64 = &x.Epoch
	var _ *[]string = &x.Command
	var _ **api_apitype.ExecTerminal = &x.Terminal
	var _ *string = &x.User
	var _ *bool = &x.NewContainer
	return &api_apitype.Exec{Path: x.Path, Epoch: x.Epoch, Command: x.Command, Terminal: x.Terminal, User: x.User, NewContainer: x.NewContainer}
}
var _ = isComparable[api_apitype.ExecTarget]
var _ = func(x *api_apitype.ExecTarget) *api_apitype.ExecTarget {
	var _ *string = &x.Path
	var _ *uint64 = &x.Epoch
	var _ *string = &x.Node
	var _ *bool = &x.Ready
	return &api_apitype.ExecTarget{Path: x.Path, Epoch: x.Epoch, Node: x.Node, Ready: x.Ready}
}
var _ = isComparable[api_apitype.ExecTerminal]
var _ = func(x *api_apitype.ExecTerminal) *api_apitype.ExecTerminal {
	var _ *string = &x.Type
	var _ *uint16 = &x.Columns
	var _ *uint16 = &x.Rows
	return &api_apitype.ExecTerminal{Type: x.Type, Columns: x.Columns, Rows: x.Rows}
}
var _ = func(x *api_apitype.Explained) *api_apitype.Explained {
	var _ *string = &x.Path
	var _ *bool = &x.Exclusive
	var _ *string = &x.By
	var _ *string = &x.Note
	var _ *[]api_apitype.Gap = &x.Gaps
	var _ *[]api_apitype.ClientWaits = &x.Clients
	return &api_apitype.Explained{Path: x.Path, Exclusive: x.Exclusive, By: x.By, Note: x.Note, Gaps: x.Gaps, Clients: x.Clients}
}
var _ = func(x *api_apitype.Explanation) *api_apitype.Explanation {
	var _ *string = &x.Profile
	var _ *[]api_apitype.Explained = &x.Children
	return &api_apitype.Explanation{Profile: x.Profile, Children: x.Children}
}
var _ = func(x *api_apitype.FileVersion) *api_apitype.FileVersion {
	var _ *int = &x.Number
	var _ **time.Time = &x.Until
	var _ *string = &x.By
	var _ *int = &x.Changes
	var _ *[]string = &x.Changed
	var _ *[]string = &x.Details
	var _ *time.Time = &x.AppliedAt
	var _ *string = &x.AppliedBy
	var _ *string = &x.Message
	var _ *bool = &x.Rollback
	var _ *int = &x.Restores
	var _ *string = &x.Reason
	var _ *bool = &x.Unfinished
	return &api_apitype.FileVersion{Number: x.Number, Until: x.Until, By: x.By, Changes: x.Changes, Changed: x.Changed, Details: x.Details, AppliedAt: x.AppliedAt, AppliedBy: x.AppliedBy, Message: x.Message, Rollback: x.Rollback, Restores: x.Restores, Reason: x.Reason, Unfinished: x.Unfinished}
}
var _ = func(x *api_apitype.Gap) *api_apitype.Gap {
	var _ *string = &x.Fault
	var _ *time.Duration = &x.Longest
	var _ *[]api_apitype.GapTerm = &x.Terms
	var _ *string = &x.Note
	return &api_apitype.Gap{Fault: x.Fault, Longest: x.Longest, Terms: x.Terms, Note: x.Note}
}
var _ = isComparable[api_apitype.GapTerm]
var _ = func(x *api_apitype.GapTerm) *api_apitype.GapTerm {
	var _ *time.Duration = &x.Time
	var _ *string = &x.What
	return &api_apitype.GapTerm{Time: x.Time, What: x.What}
}
var _ = isComparable[api_apitype.Grant]
var _ = func(x *api_apitype.Grant) *api_apitype.Grant {
	var _ *string = &x.Role
	var _ *string = &x.Tree
	var _ *string = &x.As
	var _ *string = &x.Hosts
	var _ *bool = &x.Local
	var _ *string = &x.From
	var _ *string = &x.For
	var _ *bool = &x.Print
	return &api_apitype.Grant{Role: x.Role, Tree: x.Tree, As: x.As, Hosts: x.Hosts, Local: x.Local, From: x.From, For: x.For, Print: x.Print}
}
var _ = isComparable[api_apitype.GrantStatus]
var _ = func(x *api_apitype.GrantStatus) *api_apitype.GrantStatus {
	var _ *string = &x.Name
	var _ *string = &x.Role
	var _ *string = &x.Tree
	var _ *string = &x.As
	var _ *string = &x.Hosts
	var _ *bool = &x.Local
	var _ *string = &x.From
	var _ *string = &x.By
	var _ *bool = &x.Invited
	var _ *time.Time = &x.Until
	var _ *time.Time = &x.Used
	return &api_apitype.GrantStatus{Name: x.Name, Role: x.Role, Tree: x.Tree, As: x.As, Hosts: x.Hosts, Local: x.Local, From: x.From, By: x.By, Invited: x.Invited, Until: x.Until, Used: x.Used}
}
var _ = func(x *api_apitype.Granted) *api_apitype.Granted {
	var _ *string = &x.Name
	var _ *string = &x.Message
	var _ *string = &x.Cluster
	var _ *string = &x.Invitation
	var _ *string = &x.Within
	var _ *string = &x.Credential
	var _ *string = &x.CA
	var _ *[]string = &x.Addresses
	return &api_apitype.Granted{Name: x.Name, Message: x.Message, Cluster: x.Cluster, Invitation: x.Invitation, Within: x.Within, Credential: x.Credential, CA: x.CA, Addresses: x.Addresses}
}
var _ = func(x *api_apitype.Grants) *api_apitype.Grants {
	var _ *bool = &x.Closed
	var _ *string = &x.CA
	var _ *[]string = &x.Addresses
	var _ *[]api_apitype.GrantStatus = &x.Grants
	var _ *[]api_apitype.Stranger = &x.Strangers
	return &api_apitype.Grants{Closed: x.Closed, CA: x.CA, Addresses: x.Addresses, Grants: x.Grants, Strangers: x.Strangers}
}
var _ = isComparable[api_apitype.Hash]
var _ = func(x *api_apitype.Hash) *api_apitype.Hash {
	var _ *uint64 = &x.Index
	var _ *string = &x.Hash
	return &api_apitype.Hash{Index: x.Index, Hash: x.Hash}
}
var _ = isComparable[api_apitype.Health]
var _ = func(x *api_apitype.Health) *api_apitype.Health {
	var _ *string = &x.Status
	var _ *string = &x.Node
	var _ *string = &x.Leader
	var _ *bool = &x.Leads
	var _ *uint64 = &x.Index
	return &api_apitype.Health{Status: x.Status, Node: x.Node, Leader: x.Leader, Leads: x.Leads, Index: x.Index}
}
var _ = isComparable[api_apitype.JobAttempt]
var _ = func(x *api_apitype.JobAttempt) *api_apitype.JobAttempt {
	var _ *int = &x.Number
	var _ *string = &x.Node
	var _ *uint64 = &x.Epoch
	return &api_apitype.JobAttempt{Number: x.Number, Node: x.Node, Epoch: x.Epoch}
}
var _ = func(x *api_apitype.JobRun) *api_apitype.JobRun {
	var _ *int = &x.Number
	var _ *string = &x.Status
	var _ *time.Time = &x.Due
	var _ *string = &x.By
	var _ *[]string = &x.Args
	var _ *time.Time = &x.Started
	var _ *time.Time = &x.Ended
	var _ **int = &x.ExitCode
	var _ *string = &x.Signal
	var _ *string = &x.Reason
	var _ *[]api_apitype.JobAttempt = &x.Attempts
	var _ *[]string = &x.Volumes
	return &api_apitype.JobRun{Number: x.Number, Status: x.Status, Due: x.Due, By: x.By, Args: x.Args, Started: x.Started, Ended: x.Ended, ExitCode: x.ExitCode, Signal: x.Signal, Reason: x.Reason, Attempts: x.Attempts, Volumes: x.Volumes}
}
var _ = func(x *api_apitype.JobStatus) *api_apitype.JobStatus {
	var _ *string = &x.Schedule
	var _ *string = &x.TimeZone
	var _ *time.Time = &x.NextRun
	var _ *string = &x.Problem
	var _ *int = &x.Skipped
	var _ *[]api_apitype.JobRun = &x.Runs
	return &api_apitype.JobStatus{Schedule: x.Schedule, TimeZone: x.TimeZone, NextRun: x.NextRun, Problem: x.Problem, Skipped: x.Skipped, Runs: x.Runs}
}
var _ = isComparable[api_apitype.Lack]
var _ = func(x *api_apitype.Lack) *api_apitype.Lack {
	var _ *string = &x.Path
	var _ *string = &x.Why
	return &api_apitype.Lack{Path: x.Path, Why: x.Why}
}
var _ = func(x *api_apitype.Leave) *api_apitype.Leave {
	var _ *[]string = &x.Lose
	return &api_apitype.Leave{Lose: x.Lose}
}
var _ = isComparable[api_apitype.Leaving]
var _ = func(x *api_apitype.Leaving) *api_apitype.Leaving {
	var _ *string = &x.Path
	var _ *string = &x.Nowhere
	var _ *bool = &x.Stays
	var _ *bool = &x.Pinned
	var _ *bool = &x.HasVolumes
	return &api_apitype.Leaving{Path: x.Path, Nowhere: x.Nowhere, Stays: x.Stays, Pinned: x.Pinned, HasVolumes: x.HasVolumes}
}
var _ = isComparable[api_apitype.LogLine]
var _ = func(x *api_apitype.LogLine) *api_apitype.LogLine {
	var _ *string = &x.Stream
	var _ *string = &x.Text
	var _ *time.Time = &x.Time
	var _ *string = &x.Source
	var _ *int = &x.Run
	var _ *uint64 = &x.Epoch
	var _ *string = &x.Event
	var _ *bool = &x.Partial
	return &api_apitype.LogLine{Stream: x.Stream, Text: x.Text, Time: x.Time, Source: x.Source, Run: x.Run, Epoch: x.Epoch, Event: x.Event, Partial: x.Partial}
}
var _ = func(x *api_apitype.LoggedIn) *api_apitype.LoggedIn {
	var _ *string = &x.Name
	var _ *string = &x.Role
	var _ *string = &x.Tree
	var _ *string = &x.Cluster
	var _ *[]string = &x.Addresses
	return &api_apitype.LoggedIn{Name: x.Name, Role: x.Role, Tree: x.Tree, Cluster: x.Cluster, Addresses: x.Addresses}
}
var _ = isComparable[api_apitype.Login]
var _ = func(x *api_apitype.Login) *api_apitype.Login {
	var _ *string = &x.Invitation
	var _ *string = &x.Hash
	return &api_apitype.Login{Invitation: x.Invitation, Hash: x.Hash}
}
var _ = isComparable[api_apitype.Mistake]
var _ = func(x *api_apitype.Mistake) *api_apitype.Mistake {
	var _ *string = &x.Message
	var _ *string = &x.Location
	var _ *int = &x.Line
	var _ *int = &x.Column
	var _ *string = &x.Text
	var _ *string = &x.Hint
	var _ *string = &x.Path
	return &api_apitype.Mistake{Message: x.Message, Location: x.Location, Line: x.Line, Column: x.Column, Text: x.Text, Hint: x.Hint, Path: x.Path}
}
var _ = isComparable[api_apitype.Move]
var _ = func(x *api_apitype.Move) *api_apitype.Move {
	var _ *string = &x.Path
	var _ *string = &x.From
	var _ *string = &x.To
	return &api_apitype.Move{Path: x.Path, From: x.From, To: x.To}
}
var _ = func(x *api_apitype.Network) *api_apitype.Network {
	var _ *string = &x.Range
	var _ *int = &x.MaxNodes
	var _ *[]api_apitype.NodeBlock = &x.Nodes
	return &api_apitype.Network{Range: x.Range, MaxNodes: x.MaxNodes, Nodes: x.Nodes}
}
var _ = isComparable[api_apitype.NetworkRange]
var _ = func(x *api_apitype.NetworkRange) *api_apitype.NetworkRange {
	var _ *string = &x.Range
	return &api_apitype.NetworkRange{Range: x.Range}
}
var _ func(io.Reader, io.WriteCloser) *api_apitype.Tunnel = api_apitype.NewTunnel
var _ = isComparable[api_apitype.NodeBlock]
var _ = func(x *api_apitype.NodeBlock) *api_apitype.NodeBlock {
	var _ *string = &x.Node
	var _ *string = &x.Block
	return &api_apitype.NodeBlock{Node: x.Node, Block: x.Block}
}
var _ = func(x *api_apitype.NodeStatus) *api_apitype.NodeStatus {
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *string = &x.Address
	var _ *string = &x.Status
	var _ *bool = &x.Voter
	var _ *bool = &x.Leader
	var _ *bool = &x.Worker
	var _ *string = &x.Health
	var _ *string = &x.Circuit
	var _ *int = &x.Children
	var _ *map[string]string = &x.Labels
	var _ *string = &x.Reason
	var _ *string = &x.Version
	var _ *string = &x.API
	var _ *string = &x.Replica
	var _ **api_apitype.Paused = &x.Paused
	var _ *uint64 = &x.Behind
	var _ **api_apitype.Copy = &x.Copy
	var _ *string = &x.Upgrade
	var _ *[]api_apitype.Lack = &x.Lacks
	return &api_apitype.NodeStatus{ID: x.ID, Name: x.Name, Address: x.Address, Status: x.Status, Voter: x.Voter, Leader: x.Leader, Worker: x.Worker, Health: x.Health, Circuit: x.Circuit, Children: x.Children, Labels: x.Labels, Reason: x.Reason, Version: x.Version, API: x.API, Replica: x.Replica, Paused: x.Paused, Behind: x.Behind, Copy: x.Copy, Upgrade: x.Upgrade, Lacks: x.Lacks}
}
var _ = func(x *api_apitype.NodeUsage) *api_apitype.NodeUsage {
	var _ *string = &x.ID
	var _ *string = &x.Node
	var _ *string = &x.Error
	var _ **view.StoreReport = &x.Stores
	var _ *usage.Sample = &x.Sample
	return &api_apitype.NodeUsage{ID: x.ID, Node: x.Node, Error: x.Error, Stores: x.Stores, Disks: x.Disks, Network: x.Network, Notices: x.Notices, Traffic: x.Traffic, Sample: x.Sample}
}
var _ = isComparable[api_apitype.Notify]
var _ = func(x *api_apitype.Notify) *api_apitype.Notify {
	var _ *string = &x.URL
	var _ *string = &x.Format
	var _ *string = &x.Dashboard
	return &api_apitype.Notify{URL: x.URL, Format: x.Format, Dashboard: x.Dashboard}
}
var _ = isComparable[api_apitype.NotifyStatus]
var _ = func(x *api_apitype.NotifyStatus) *api_apitype.NotifyStatus {
	var _ *string = &x.Format
	var _ *string = &x.Origin
	var _ *string = &x.Dashboard
	var _ *int = &x.Waiting
	var _ *string = &x.Error
	return &api_apitype.NotifyStatus{Format: x.Format, Origin: x.Origin, Dashboard: x.Dashboard, Waiting: x.Waiting, Error: x.Error}
}
var _ func([]byte) ([]byte, error) = api_apitype.OpenSnapshot
var _ = isComparable[api_apitype.PauseNode]
var _ = func(x *api_apitype.PauseNode) *api_apitype.PauseNode {
	var _ *string = &x.For
	var _ *string = &x.Why
	return &api_apitype.PauseNode{For: x.For, Why: x.Why}
}
var _ = isComparable[api_apitype.Paused]
var _ = func(x *api_apitype.Paused) *api_apitype.Paused {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *time.Time = &x.Since
	var _ **time.Time = &x.Until
	return &api_apitype.Paused{Path: x.Path, Node: x.Node, By: x.By, Why: x.Why, Since: x.Since, Until: x.Until}
}
var _ = isComparable[api_apitype.Peer]
var _ = func(x *api_apitype.Peer) *api_apitype.Peer {
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *string = &x.Address
	var _ *bool = &x.Voter
	var _ *bool = &x.Leader
	var _ *uint64 = &x.Behind
	return &api_apitype.Peer{ID: x.ID, Name: x.Name, Address: x.Address, Voter: x.Voter, Leader: x.Leader, Behind: x.Behind}
}
var _ = func(x *api_apitype.Plan) *api_apitype.Plan {
	var _ *string = &x.Tree
	var _ *bool = &x.New
	var _ *string = &x.Tag
	var _ *[]spec.Change = &x.Changes
	var _ *[]string = &x.Notes
	var _ *string = &x.Refusal
	return &api_apitype.Plan{Tree: x.Tree, New: x.New, Tag: x.Tag, Changes: x.Changes, Notes: x.Notes, Refusal: x.Refusal}
}
var _ = func(x *api_apitype.Port) *api_apitype.Port {
	var _ *string = &x.Path
	var _ *api_apitype.PortAddress = &x.PortAddress
	var _ *string = &x.Status
	var _ *[]api_apitype.PortBackend = &x.Backends
	var _ *[]api_apitype.Refusal = &x.Faults
	var _ *time.Duration = &x.Age
	var _ **api_apitype.PortClients = &x.Clients
	return &api_apitype.Port{Path: x.Path, PortAddress: x.PortAddress, Status: x.Status, Backends: x.Backends, Faults: x.Faults, Age: x.Age, Clients: x.Clients}
}
var _ = isComparable[api_apitype.PortAddress]
var _ = func(x *api_apitype.PortAddress) *api_apitype.PortAddress {
	var _ *string = &x.Name
	var _ *string = &x.Address
	var _ *int = &x.Publish
	var _ *string = &x.Protocol
	return &api_apitype.PortAddress{Name: x.Name, Address: x.Address, Publish: x.Publish, Protocol: x.Protocol}
}
var _ = isComparable[api_apitype.PortBackend]
var _ = func(x *api_apitype.PortBackend) *api_apitype.PortBackend {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.Status
	return &api_apitype.PortBackend{Path: x.Path, Node: x.Node, Status: x.Status}
}
var _ = isComparable[api_apitype.PortClients]
var _ = func(x *api_apitype.PortClients) *api_apitype.PortClients {
	var _ *int = &x.Open
	var _ *int = &x.Held
	return &api_apitype.PortClients{Open: x.Open, Held: x.Held}
}
var _ = func(x *api_apitype.Problem) *api_apitype.Problem {
	var _ *string = &x.Title
	var _ *int = &x.Status
	var _ *string = &x.Code
	var _ *string = &x.Detail
	var _ *[]api_apitype.Mistake = &x.Errors
	return &api_apitype.Problem{Title: x.Title, Status: x.Status, Code: x.Code, Detail: x.Detail, Errors: x.Errors}
}
var _ func(*api_apitype.Problem, string) string = (*api_apitype.Problem).ContentType
var _ func(*api_apitype.Problem) string = (*api_apitype.Problem).Error
var _ func(*api_apitype.Problem) http.Header = (*api_apitype.Problem).GetHeaders
var _ func(*api_apitype.Problem) int = (*api_apitype.Problem).GetStatus
var _ func(*api_apitype.Problem) bool = (*api_apitype.Problem).Settles
var _ = isComparable[api_apitype.Rebalance]
var _ = func(x *api_apitype.Rebalance) *api_apitype.Rebalance {
	var _ *string = &x.Path
	var _ *bool = &x.DryRun
	return &api_apitype.Rebalance{Path: x.Path, DryRun: x.DryRun}
}
var _ = func(x *api_apitype.Rebalanced) *api_apitype.Rebalanced {
	var _ *api_apitype.Done = &x.Done
	var _ *[]api_apitype.Move = &x.Moves
	return &api_apitype.Rebalanced{Done: x.Done, Moves: x.Moves}
}
var _ = isComparable[api_apitype.Refusal]
var _ = func(x *api_apitype.Refusal) *api_apitype.Refusal {
	var _ *string = &x.Node
	var _ *string = &x.Reason
	return &api_apitype.Refusal{Node: x.Node, Reason: x.Reason}
}
var _ = isComparable[api_apitype.Reload]
var _ = func(x *api_apitype.Reload) *api_apitype.Reload {
	var _ *string = &x.Path
	return &api_apitype.Reload{Path: x.Path}
}
var _ = isComparable[api_apitype.Reloadable]
var _ = func(x *api_apitype.Reloadable) *api_apitype.Reloadable {
	var _ *string = &x.Path
	var _ *bool = &x.Runs
	return &api_apitype.Reloadable{Path: x.Path, Runs: x.Runs}
}
var _ = func(x *api_apitype.Restore) *api_apitype.Restore {
	var _ *[]byte = &x.Snapshot
	var _ *bool = &x.Replace
	var _ *map[string][]byte = &x.Secrets
	var _ *string = &x.NotifyURL
	return &api_apitype.Restore{Snapshot: x.Snapshot, Replace: x.Replace, Secrets: x.Secrets, NotifyURL: x.NotifyURL}
}
var _ = isComparable[api_apitype.ResumeNode]
var _ = func(x *api_apitype.ResumeNode) *api_apitype.ResumeNode {
	var _ *string = &x.Why
	return &api_apitype.ResumeNode{Why: x.Why}
}
var _ = func(x *api_apitype.RevisionDiff) *api_apitype.RevisionDiff {
	var _ *string = &x.Tree
	var _ *int = &x.From
	var _ *int = &x.To
	var _ *[]spec.Change = &x.Changes
	return &api_apitype.RevisionDiff{Tree: x.Tree, From: x.From, To: x.To, Changes: x.Changes}
}
var _ = func(x *api_apitype.Rollout) *api_apitype.Rollout {
	var _ *string = &x.Status
	var _ *int = &x.Done
	var _ *int = &x.Total
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *[]string = &x.Trying
	var _ **time.Time = &x.Until
	var _ *bool = &x.Paused
	var _ *bool = &x.Canary
	var _ *bool = &x.OnlySecrets
	var _ *time.Time = &x.RevertedAt
	return &api_apitype.Rollout{Status: x.Status, Done: x.Done, Total: x.Total, By: x.By, Why: x.Why, Trying: x.Trying, Until: x.Until, Paused: x.Paused, Canary: x.Canary, OnlySecrets: x.OnlySecrets, RevertedAt: x.RevertedAt}
}
var _ = func(x *api_apitype.RunJob) *api_apitype.RunJob {
	var _ *string = &x.Path
	var _ *[]string = &x.Args
	return &api_apitype.RunJob{Path: x.Path, Args: x.Args}
}
var _ *fsm.Saved = (*api_apitype.Saved)(nil)
var _ = isComparable[api_apitype.Says]
var _ = func(x *api_apitype.Says) *api_apitype.Says {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *int = &x.PID
	var _ *string = &x.Status
	var _ *string = &x.NotReady
	var _ *string = &x.NotEnforced
	var _ *string = &x.Health
	var _ *string = &x.Severity
	var _ *string = &x.Reason
	var _ *string = &x.Hooks
	var _ *string = &x.Waiting
	return &api_apitype.Says{Path: x.Path, Node: x.Node, PID: x.PID, Status: x.Status, NotReady: x.NotReady, NotEnforced: x.NotEnforced, Health: x.Health, Severity: x.Severity, Reason: x.Reason, Hooks: x.Hooks, Waiting: x.Waiting}
}
var _ = isComparable[api_apitype.Scale]
var _ = func(x *api_apitype.Scale) *api_apitype.Scale {
	var _ *string = &x.Path
	var _ *int = &x.Size
	return &api_apitype.Scale{Path: x.Path, Size: x.Size}
}
var _ func([]byte) []byte = api_apitype.SealSnapshot
var _ = func(x *api_apitype.Secret) *api_apitype.Secret {
	var _ *string = &x.Name
	var _ *uint64 = &x.Version
	var _ *[]string = &x.Users
	return &api_apitype.Secret{Name: x.Name, Version: x.Version, Users: x.Users}
}
var _ = func(x *api_apitype.SecretValues) *api_apitype.SecretValues {
	var _ *map[string][]byte = &x.Values
	return &api_apitype.SecretValues{Values: x.Values}
}
var _ = func(x *api_apitype.Status) *api_apitype.Status {
	var _ *api_apitype.ClusterStatus = &x.Cluster
	var _ *[]api_apitype.NodeStatus = &x.Nodes
	var _ *[]api_apitype.TreeStatus = &x.Trees
	return &api_apitype.Status{Cluster: x.Cluster, Nodes: x.Nodes, Trees: x.Trees}
}
var _ = isComparable[api_apitype.Stranger]
var _ = func(x *api_apitype.Stranger) *api_apitype.Stranger {
	var _ *string = &x.From
	var _ *time.Time = &x.Last
	var _ *string = &x.Changed
	return &api_apitype.Stranger{From: x.From, Last: x.Last, Changed: x.Changed}
}
var _ = isComparable[api_apitype.Transfer]
var _ = func(x *api_apitype.Transfer) *api_apitype.Transfer {
	var _ *string = &x.To
	return &api_apitype.Transfer{To: x.To}
}
var _ = func(x *api_apitype.TreeStatus) *api_apitype.TreeStatus {
	var _ *string = &x.Name
	var _ *string = &x.Status
	var _ *[]api_apitype.ChildStatus = &x.Children
	var _ *int = &x.Revision
	var _ **api_apitype.Paused = &x.Paused
	var _ **api_apitype.Rollout = &x.Rollout
	var _ *[]string = &x.After
	var _ *[]api_apitype.Awaited = &x.WaitsFor
	return &api_apitype.TreeStatus{Name: x.Name, Status: x.Status, Children: x.Children, Revision: x.Revision, Paused: x.Paused, Rollout: x.Rollout, After: x.After, WaitsFor: x.WaitsFor}
}
var _ = isComparable[api_apitype.Tunnel]
var _ = func(x *api_apitype.Tunnel) *api_apitype.Tunnel {
	var _ *io.Reader = &x.Reader
	var _ *io.Closer = &x.Closer
	return &api_apitype.Tunnel{Reader: x.Reader, Closer: x.Closer}
}
var _ func(*api_apitype.Tunnel) error = (*api_apitype.Tunnel).Close
var _ func(*api_apitype.Tunnel) error = (*api_apitype.Tunnel).CloseWrite
var _ func(*api_apitype.Tunnel, context.Context, *net.TCPConn) error = (*api_apitype.Tunnel).Join
var _ func(*api_apitype.Tunnel, []byte) (int, error) = (*api_apitype.Tunnel).Read
var _ func(*api_apitype.Tunnel, []byte) (int, error) = (*api_apitype.Tunnel).Write
var _ = isComparable[api_apitype.URL]
var _ = func(x *api_apitype.URL) *api_apitype.URL {
	var _ *string = &x.URL
	var _ *string = &x.Link
	var _ *string = &x.Path
	var _ *string = &x.Port
	var _ *string = &x.RedirectTo
	var _ **api_apitype.Certificate = &x.Certificate
	var _ *bool = &x.Down
	var _ *int64 = &x.Requests
	var _ *int64 = &x.Errors
	var _ *time.Duration = &x.P95
	return &api_apitype.URL{URL: x.URL, Link: x.Link, Path: x.Path, Port: x.Port, RedirectTo: x.RedirectTo, Certificate: x.Certificate, Down: x.Down, Requests: x.Requests, Errors: x.Errors, P95: x.P95}
}
var _ = func(x *api_apitype.URLs) *api_apitype.URLs {
	var _ *string = &x.PrivateCA
	var _ *[]api_apitype.URL = &x.URLs
	return &api_apitype.URLs{Settings: x.Settings, PrivateCA: x.PrivateCA, URLs: x.URLs}
}
var _ = func(x *api_apitype.Upgrade) *api_apitype.Upgrade {
	var _ *int = &x.Level
	var _ *string = &x.In
	var _ *[]api_apitype.Blocker = &x.Blocked
	var _ *[]api_apitype.Blocker = &x.Held
	return &api_apitype.Upgrade{Level: x.Level, In: x.In, Blocked: x.Blocked, Held: x.Held}
}
var _ = isComparable[api_apitype.Version]
var _ = func(x *api_apitype.Version) *api_apitype.Version {
	var _ *string = &x.Version
	var _ *string = &x.Go
	var _ *int = &x.Schema
	var _ *int = &x.Level
	return &api_apitype.Version{Version: x.Version, Go: x.Go, Schema: x.Schema, Level: x.Level}
}
var _ = isComparable[api_apitype.Volume]
var _ = func(x *api_apitype.Volume) *api_apitype.Volume {
	var _ *string = &x.Name
	var _ *string = &x.Node
	var _ *string = &x.Status
	var _ *string = &x.User
	var _ *bool = &x.EachNode
	var _ *int64 = &x.Bytes
	var _ *string = &x.Path
	var _ *time.Time = &x.Since
	var _ *string = &x.Fault
	var _ *string = &x.Stays
	var _ *bool = &x.AwaitsRetry
	var _ **api_apitype.VolumeGroup = &x.Group
	var _ **api_apitype.Backup = &x.Backup
	var _ **api_apitype.VolumeTransfer = &x.Transfer
	var _ **api_apitype.VolumeFailure = &x.Failure
	var _ **api_apitype.VolumeMirror = &x.Mirror
	return &api_apitype.Volume{Name: x.Name, Node: x.Node, Status: x.Status, User: x.User, EachNode: x.EachNode, Bytes: x.Bytes, Path: x.Path, Since: x.Since, Fault: x.Fault, Stays: x.Stays, AwaitsRetry: x.AwaitsRetry, Group: x.Group, Backup: x.Backup, Transfer: x.Transfer, Failure: x.Failure, Mirror: x.Mirror}
}
var _ func(api_apitype.Volume) []string = (api_apitype.Volume).MovesWith
var _ func(api_apitype.Volume) []string = (api_apitype.Volume).SharedBy
var _ = isComparable[api_apitype.VolumeFailure]
var _ = func(x *api_apitype.VolumeFailure) *api_apitype.VolumeFailure {
	var _ *string = &x.Why
	var _ *string = &x.To
	var _ *time.Time = &x.At
	var _ *int = &x.Count
	return &api_apitype.VolumeFailure{Why: x.Why, To: x.To, At: x.At, Count: x.Count}
}
var _ = func(x *api_apitype.VolumeGroup) *api_apitype.VolumeGroup {
	var _ *[]string = &x.Children
	var _ *[]string = &x.SharedBy
	return &api_apitype.VolumeGroup{Children: x.Children, SharedBy: x.SharedBy}
}
var _ = isComparable[api_apitype.VolumeMirror]
var _ = func(x *api_apitype.VolumeMirror) *api_apitype.VolumeMirror {
	var _ *string = &x.State
	var _ *int64 = &x.Size
	var _ *string = &x.Standby
	var _ *int = &x.Percent
	var _ *string = &x.Why
	var _ *string = &x.FailedOverFrom
	var _ *string = &x.ConversionError
	return &api_apitype.VolumeMirror{State: x.State, Size: x.Size, Standby: x.Standby, Percent: x.Percent, Why: x.Why, FailedOverFrom: x.FailedOverFrom, ConversionError: x.ConversionError}
}
var _ = func(x *api_apitype.VolumeRestore) *api_apitype.VolumeRestore {
	var _ *uint64 = &x.ID
	var _ *[]string = &x.Volumes
	var _ *time.Time = &x.At
	var _ *string = &x.Node
	var _ *string = &x.Status
	var _ *string = &x.Failure
	var _ *[]string = &x.Down
	return &api_apitype.VolumeRestore{ID: x.ID, Volumes: x.Volumes, At: x.At, Node: x.Node, Status: x.Status, Failure: x.Failure, Down: x.Down}
}
var _ = isComparable[api_apitype.VolumeTransfer]
var _ = func(x *api_apitype.VolumeTransfer) *api_apitype.VolumeTransfer {
	var _ *uint64 = &x.ID
	var _ *string = &x.To
	var _ *string = &x.Phase
	var _ *int = &x.Pass
	var _ *int64 = &x.Done
	var _ *int64 = &x.Total
	var _ *time.Duration = &x.Estimate
	var _ *time.Duration = &x.Hold
	var _ *string = &x.Job
	return &api_apitype.VolumeTransfer{ID: x.ID, To: x.To, Phase: x.Phase, Pass: x.Pass, Done: x.Done, Total: x.Total, Estimate: x.Estimate, Hold: x.Hold, Job: x.Job}
}
var _ = func(x *api_apitype.Waiting) *api_apitype.Waiting {
	var _ *string = &x.Why
	var _ *[]api_apitype.Refusal = &x.Refusals
	return &api_apitype.Waiting{Why: x.Why, Refusals: x.Refusals}
}
var _ = func(x *api_apitype.Why) *api_apitype.Why {
	var _ *api_apitype.ChildStatus = &x.Child
	var _ *tree.Budget = &x.Budget
	var _ *[]tree.Decision = &x.Decisions
	var _ *[]string = &x.Command
	var _ *string = &x.Dir
	var _ *[]time.Time = &x.DecidedAt
	var _ *[]time.Time = &x.FirstAt
	var _ *[]api_apitype.Port = &x.Ports
	var _ *[]api_apitype.Volume = &x.Mirrors
	var _ **api_apitype.Waiting = &x.Waiting
	var _ *[]api_apitype.Awaited = &x.WaitsFor
	var _ *[]string = &x.HeldUpBy
	return &api_apitype.Why{Child: x.Child, Budget: x.Budget, Decisions: x.Decisions, Command: x.Command, Dir: x.Dir, DecidedAt: x.DecidedAt, FirstAt: x.FirstAt, Ports: x.Ports, Mirrors: x.Mirrors, Waiting: x.Waiting, WaitsFor: x.WaitsFor, HeldUpBy: x.HeldUpBy}
}
var _ = func(x *api_apitype.WorkerTerms) *api_apitype.WorkerTerms {
	var _ *map[string]string = &x.Labels
	var _ *string = &x.For
	var _ *bool = &x.Once
	return &api_apitype.WorkerTerms{Labels: x.Labels, For: x.For, Once: x.Once}
}
var _ = isComparable[api_apitype.WorkerToken]
var _ = func(x *api_apitype.WorkerToken) *api_apitype.WorkerToken {
	var _ *string = &x.Token
	return &api_apitype.WorkerToken{Token: x.Token}
}

// Package api/client.
var _ = func(x *api_client.Account) *api_client.Account {
	var _ *string = &x.Cluster
	var _ *[]string = &x.Addresses
	var _ *string = &x.CA
	var _ *string = &x.Credential
	var _ *string = &x.Name
	var _ *string = &x.Role
	var _ *string = &x.Tree
	return &api_client.Account{Cluster: x.Cluster, Addresses: x.Addresses, CA: x.CA, Credential: x.Credential, Name: x.Name, Role: x.Role, Tree: x.Tree}
}
var _ func(api_client.Account) api_client.Config = (api_client.Account).Config
var _ api_client.Client
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).AcceptVolume
var _ func(*api_client.Client, context.Context) (api_apitype.Grants, error) = (*api_client.Client).Access
var _ func(*api_client.Client, context.Context, string, string, string) (api_apitype.Done, error) = (*api_client.Client).Apply
var _ func(*api_client.Client, context.Context, []string) (api_apitype.Done, error) = (*api_client.Client).ApplyAll
var _ func(*api_client.Client, string) *api_client.Client = (*api_client.Client).As
var _ func(*api_client.Client, context.Context, string, api_apitype.JobAttempt, func(api_apitype.LogLine) error) error = (*api_client.Client).AttemptLog
var _ func(*api_client.Client, context.Context, string, bool) (api_apitype.Backups, error) = (*api_client.Client).Backups
var _ func(*api_client.Client, context.Context, api_apitype.VolumeRestore) (api_apitype.Done, error) = (*api_client.Client).CancelRestore
var _ func(*api_client.Client, context.Context, string) (api_apitype.PortAddress, error) = (*api_client.Client).CheckConnect
var _ func(*api_client.Client, context.Context, api_apitype.ChildQuery) (api_apitype.ChildPage, error) = (*api_client.Client).Children
var _ func(*api_client.Client) = (*api_client.Client).Close
var _ func(*api_client.Client, context.Context, string) (*api_apitype.Tunnel, error) = (*api_client.Client).Connect
var _ func(*api_client.Client, context.Context) (map[string]api_apitype.PortClients, error) = (*api_client.Client).Connections
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Delete
var _ func(*api_client.Client, context.Context, []string) (api_apitype.Done, error) = (*api_client.Client).DeleteAll
var _ func(*api_client.Client, context.Context, string, bool) (doctor.NodeDetails, error) = (*api_client.Client).Details
var _ func(*api_client.Client, context.Context, string, int, int) (api_apitype.RevisionDiff, error) = (*api_client.Client).Diff
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Drain
var _ func(*api_client.Client, context.Context, view.Action) (view.Preview, error) = (*api_client.Client).DryRun
var _ func(*api_client.Client, context.Context, string) (api_apitype.Epoch, error) = (*api_client.Client).Epoch
var _ func(*api_client.Client, context.Context, string, int) ([]api_apitype.Event, error) = (*api_client.Client).Events
var _ func(*api_client.Client, context.Context, string, string, int) ([]api_apitype.Event, error) = (*api_client.Client).EventsOf
var _ func(*api_client.Client, context.Context, string) (doctor.Report, error) = (*api_client.Client).Examine
var _ func(*api_client.Client, context.Context, api_apitype.Exec) (io.ReadWriteCloser, error) = (*api_client.Client).Exec
var _ func(*api_client.Client, context.Context, string) (api_apitype.ExecTarget, error) = (*api_client.Client).ExecTarget
var _ func(*api_client.Client, context.Context, string) (api_apitype.Explanation, error) = (*api_client.Client).Explain
var _ func(*api_client.Client, context.Context, string, io.Writer) error = (*api_client.Client).ExportVolume
var _ func(*api_client.Client, context.Context) (api_apitype.Done, error) = (*api_client.Client).FinishUpgrade
var _ func(*api_client.Client, context.Context, string, func(api_apitype.Event) error) error = (*api_client.Client).Follow
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).ForceDrain
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Forget
var _ func(*api_client.Client, context.Context, string, api_apitype.Grant) (api_apitype.Granted, error) = (*api_client.Client).Grant
var _ func(*api_client.Client, context.Context) (api_apitype.Hash, error) = (*api_client.Client).Hash
var _ func(*api_client.Client, context.Context) (api_apitype.Health, error) = (*api_client.Client).Health
var _ func(*api_client.Client, string) *api_client.Client = (*api_client.Client).If
var _ func(*api_client.Client, context.Context, string, io.Reader, api_client.ImportOptions) (api_apitype.Done, error) = (*api_client.Client).ImportVolume
var _ func(*api_client.Client, context.Context, string, int) (api_apitype.JobRun, error) = (*api_client.Client).JobRun
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Leave
var _ func(*api_client.Client, context.Context, string, []string) (api_apitype.Done, error) = (*api_client.Client).LeaveAndLose
var _ func(*api_client.Client, context.Context, string) ([]api_apitype.Leaving, error) = (*api_client.Client).Leaving
var _ func(*api_client.Client, context.Context, string, api_client.LogOptions, func(api_apitype.LogLine) error) error = (*api_client.Client).Logs
var _ func(*api_client.Client, context.Context) ([]api_apitype.NodeUsage, error) = (*api_client.Client).MachineUsage
var _ func(*api_client.Client, context.Context) (api_apitype.Network, error) = (*api_client.Client).Network
var _ func(*api_client.Client, context.Context) ([]api_apitype.NodeStatus, error) = (*api_client.Client).Nodes
var _ func(*api_client.Client, context.Context) (api_apitype.NotifyStatus, error) = (*api_client.Client).Notify
var _ func(*api_client.Client, string) *api_client.Client = (*api_client.Client).Once
var _ func(*api_client.Client, *http.Request) (*http.Response, error) = (*api_client.Client).Page
var _ func(*api_client.Client, context.Context, string, string) (api_apitype.Done, error) = (*api_client.Client).Pause
var _ func(*api_client.Client, context.Context, string, time.Duration, string) (api_apitype.Done, error) = (*api_client.Client).PauseNode
var _ func(*api_client.Client, context.Context) ([]api_apitype.Peer, error) = (*api_client.Client).Peers
var _ func(*api_client.Client, context.Context, string) (api_apitype.Plan, error) = (*api_client.Client).Plan
var _ func(*api_client.Client, context.Context, []string) ([]api_apitype.Plan, error) = (*api_client.Client).PlanAll
var _ func(*api_client.Client, context.Context) ([]api_apitype.Port, error) = (*api_client.Client).Ports
var _ func(*api_client.Client, context.Context) (view.Overview, error) = (*api_client.Client).Problems
var _ func(*api_client.Client, context.Context, string, string) (api_apitype.Done, error) = (*api_client.Client).PromoteVolume
var _ func(*api_client.Client, context.Context, api_apitype.Rebalance) (api_apitype.Rebalanced, error) = (*api_client.Client).Rebalance
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Reload
var _ func(*api_client.Client, context.Context, string) ([]api_apitype.Reloadable, error) = (*api_client.Client).Reloadable
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).RemoveBackup
var _ func(*api_client.Client, context.Context) (api_apitype.Done, error) = (*api_client.Client).RemoveNotify
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).RemoveSecret
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).RemoveVolume
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).RenewCertificate
var _ func(*api_client.Client, context.Context, io.Reader) (api_apitype.Done, error) = (*api_client.Client).ReplaceSnapshot
var _ = (*api_client.Client).Requests
var _ func(*api_client.Client, context.Context, string, string) (api_apitype.Done, error) = (*api_client.Client).Reset
var _ func(*api_client.Client, context.Context, api_apitype.Ask) (api_apitype.Done, error) = (*api_client.Client).Restart
var _ func(*api_client.Client, context.Context, string) (api_apitype.VolumeRestore, error) = (*api_client.Client).RestoreBackup
var _ func(*api_client.Client, context.Context, io.Reader) (api_apitype.Done, error) = (*api_client.Client).RestoreSnapshot
var _ func(*api_client.Client, context.Context, api_apitype.Restore) (api_apitype.Done, error) = (*api_client.Client).RestoreWithSecrets
var _ func(*api_client.Client, context.Context, string, string) (api_apitype.Done, error) = (*api_client.Client).Resume
var _ func(*api_client.Client, context.Context, string, string) (api_apitype.Done, error) = (*api_client.Client).ResumeNode
var _ func(*api_client.Client, context.Context, string, int) (api_apitype.Done, error) = (*api_client.Client).RevertTo
var _ func(*api_client.Client, context.Context, tree.RolloutVerb, string) (api_apitype.Done, error) = (*api_client.Client).Rollout
var _ func(*api_client.Client, context.Context) (api_apitype.Done, error) = (*api_client.Client).Rotate
var _ func(*api_client.Client, context.Context, string, ...string) (api_apitype.JobRun, error) = (*api_client.Client).RunJob
var _ func(*api_client.Client, context.Context, io.Writer) error = (*api_client.Client).SaveSnapshot
var _ func(*api_client.Client, context.Context, string, string) ([]api_apitype.Says, error) = (*api_client.Client).Says
var _ func(*api_client.Client, context.Context, string, int) (api_apitype.Done, error) = (*api_client.Client).Scale
var _ func(*api_client.Client, context.Context) ([]api_apitype.Secret, error) = (*api_client.Client).Secrets
var _ func(*api_client.Client, context.Context, bool) (api_apitype.Done, error) = (*api_client.Client).Secure
var _ func(*api_client.Client, context.Context, bool) (api_apitype.Done, error) = (*api_client.Client).SetLock
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).SetNetworkRange
var _ func(*api_client.Client, context.Context, api_apitype.Notify) (api_apitype.Done, error) = (*api_client.Client).SetNotify
var _ func(*api_client.Client, context.Context, []byte) (api_apitype.Done, error) = (*api_client.Client).SetRecovery
var _ func(*api_client.Client, context.Context, string, []byte) (api_apitype.Done, error) = (*api_client.Client).SetSecret
var _ func(*api_client.Client, context.Context, map[string][]byte) (api_apitype.Done, error) = (*api_client.Client).SetSecrets
var _ = (*api_client.Client).SetURLSettings
var _ func(*api_client.Client, context.Context, string) (string, error) = (*api_client.Client).Spec
var _ func(*api_client.Client) *api_client.Client = (*api_client.Client).Stale
var _ func(*api_client.Client, context.Context) (api_apitype.Status, error) = (*api_client.Client).Status
var _ func(*api_client.Client, context.Context, string, string, url.Values, string, io.Reader) (io.ReadCloser, error) = (*api_client.Client).Stream
var _ func(*api_client.Client, context.Context) (api_apitype.Done, error) = (*api_client.Client).TestNotify
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Transfer
var _ func(*api_client.Client, context.Context, string) (api_apitype.TreeStatus, error) = (*api_client.Client).Tree
var _ func(*api_client.Client, context.Context) ([]api_apitype.TreeStatus, error) = (*api_client.Client).Trees
var _ func(*api_client.Client, context.Context, string) (doctor.Report, error) = (*api_client.Client).TryContainer
var _ func(*api_client.Client, context.Context) (api_apitype.URLs, error) = (*api_client.Client).URLs
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Undrain
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Ungrant
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Unlock
var _ func(*api_client.Client, context.Context, string) ([]api_apitype.NodeUsage, error) = (*api_client.Client).Usage
var _ func(*api_client.Client, context.Context, string, string, string) (api_apitype.Done, error) = (*api_client.Client).Verb
var _ func(*api_client.Client, context.Context, string, string, string) (api_apitype.Done, error) = (*api_client.Client).VerbGroup
var _ func(*api_client.Client, context.Context) (api_apitype.Version, error) = (*api_client.Client).Version
var _ func(*api_client.Client, context.Context, string) ([]api_apitype.FileVersion, error) = (*api_client.Client).Versions
var _ func(*api_client.Client, context.Context, api_apitype.VolumeRestore) (api_apitype.VolumeRestore, error) = (*api_client.Client).VolumeRestore
var _ func(*api_client.Client, context.Context) ([]api_apitype.Volume, error) = (*api_client.Client).Volumes
var _ func(*api_client.Client, context.Context, string) (api_apitype.Why, error) = (*api_client.Client).Why
var _ func(*api_client.Client, string) *api_client.Client = (*api_client.Client).WithMessage
var _ func(*api_client.Client, context.Context, api_apitype.WorkerTerms) (api_apitype.WorkerToken, error) = (*api_client.Client).WorkerToken
var _ = func(x *api_client.Config) *api_client.Config {
	var _ *string = &x.API
	var _ *[]string = &x.Addresses
	var _ *[]byte = &x.CA
	var _ *func([]byte) = &x.NewCA
	var _ *string = &x.Credential
	var _ *string = &x.Socket
	var _ *time.Duration = &x.Timeout
	var _ **http.Client = &x.HTTP
	var _ *string = &x.By
	var _ **supervisor_breaker.CircuitBreaker = &x.Breaker
	return &api_client.Config{API: x.API, Addresses: x.Addresses, CA: x.CA, NewCA: x.NewCA, Credential: x.Credential, Socket: x.Socket, Timeout: x.Timeout, HTTP: x.HTTP, By: x.By, Breaker: x.Breaker}
}
var _ func(api_client.Config) error = (api_client.Config).Validate
var _ func(context.Context, string, access.WorkerToken, string, []byte) (api_apitype.Enrolled, error) = api_client.Enroll
var _ *error = &api_client.ErrForeign
var _ = isComparable[api_client.ImportOptions]
var _ = func(x *api_client.ImportOptions) *api_client.ImportOptions {
	var _ *string = &x.Node
	var _ *bool = &x.Replace
	return &api_client.ImportOptions{Node: x.Node, Replace: x.Replace}
}
var _ = isComparable[api_client.LogOptions]
var _ = func(x *api_client.LogOptions) *api_client.LogOptions {
	var _ *bool = &x.Follow
	var _ *int = &x.Tail
	var _ *string = &x.Stream
	var _ *string = &x.Node
	var _ *int = &x.Last
	var _ *bool = &x.All
	var _ *time.Time = &x.Since
	var _ *int = &x.Run
	var _ *uint64 = &x.Epoch
	var _ *string = &x.Grep
	var _ *bool = &x.Details
	return &api_client.LogOptions{Follow: x.Follow, Tail: x.Tail, Stream: x.Stream, Node: x.Node, Last: x.Last, All: x.All, Since: x.Since, Run: x.Run, Epoch: x.Epoch, Grep: x.Grep, Details: x.Details}
}
var _ func(context.Context, access.Login) (api_client.Account, error) = api_client.Login
var _ func(api_client.Config) (*api_client.Client, error) = api_client.New
var _ func(error) bool = api_client.Uncertain

// Package api/peer.
var _ func(net.Conn) (int, bool) = api_peer.LoginUID
var _ func(net.Conn) (int, error) = api_peer.UID

// Package api/web.
var _ func(*http.Request) bool = api_web.CrossSite
var _ api_web.Dashboard
var _ func(*api_web.Dashboard, api_web.Viewer) http.Handler = (*api_web.Dashboard).For
var _ func(*api_web.Dashboard, http.ResponseWriter, *http.Request, api_web.Viewer) = (*api_web.Dashboard).Serve
var _ = isComparable[api_web.LogLine]
var _ = func(x *api_web.LogLine) *api_web.LogLine {
	var _ *time.Time = &x.Time
	var _ *string = &x.Text
	var _ *bool = &x.Event
	return &api_web.LogLine{Time: x.Time, Text: x.Text, Event: x.Event}
}
var _ = isComparable[api_web.LogQuery]
var _ = func(x *api_web.LogQuery) *api_web.LogQuery {
	var _ *string = &x.Path
	var _ *int = &x.Lines
	var _ *bool = &x.LastRun
	var _ *string = &x.Text
	return &api_web.LogQuery{Path: x.Path, Lines: x.Lines, LastRun: x.LastRun, Text: x.Text}
}
var _ = func(x *api_web.Moment) *api_web.Moment {
	var _ **fsm.Machine = &x.Machine
	var _ *time.Duration = &x.Now
	var _ *view.Reports = &x.Reports
	var _ *string = &x.Label
	return &api_web.Moment{Machine: x.Machine, Now: x.Now, Reports: x.Reports, Label: x.Label}
}
var _ func(api_web.Source) *api_web.Dashboard = api_web.New
var _ = func(x *api_web.Offline) *api_web.Offline {
	var _ *func() api_web.Moment = &x.State
	var _ *func(fsm.Command) error = &x.Submit
	return &api_web.Offline{State: x.State, Submit: x.Submit}
}
var _ func(api_web.Offline, context.Context, api_web.Order) (string, error) = (api_web.Offline).Do
var _ func(api_web.Offline, context.Context, access.Rights, view.Action) (view.Preview, error) = (api_web.Offline).DryRun
var _ func(api_web.Offline, context.Context, api_web.LogQuery) ([]api_web.LogLine, error) = (api_web.Offline).Log
var _ func(api_web.Offline) api_web.Moment = (api_web.Offline).Moment
var _ func(api_web.Offline, context.Context, access.Rights) view.Overview = (api_web.Offline).Overview
var _ func(api_web.Offline, context.Context, bool) map[string]usage.Sample = (api_web.Offline).Usage
var _ = isComparable[api_web.Order]
var _ = func(x *api_web.Order) *api_web.Order {
	var _ *view.Action = &x.Action
	var _ *string = &x.Key
	var _ *string = &x.Why
	return &api_web.Order{Action: x.Action, Key: x.Key, Why: x.Why}
}
var _ func(api_web.Order, string) string = (api_web.Order).By
var _ func(*api_web.Order, fsm.View) (fsm.Command, error) = (*api_web.Order).Command
var _ func(*api_web.Order) string = (*api_web.Order).CommandLine
var _ func(*api_web.Order) bool = (*api_web.Order).OnNode
var _ func(func(*http.Request) (*http.Response, error)) http.Handler = api_web.Proxy
var _ = func(x *api_web.Refusal) *api_web.Refusal {
	var _ *int = &x.Status
	var _ *string = &x.Headline
	var _ *string = &x.Text
	var _ *[]api_web.Step = &x.Steps
	var _ *bool = &x.Login
	var _ *string = &x.Again
	return &api_web.Refusal{Status: x.Status, Headline: x.Headline, Text: x.Text, Steps: x.Steps, Login: x.Login, Again: x.Again}
}
var _ func(http.ResponseWriter, *http.Request, api_web.Refusal) = api_web.Refuse
var _ func(context.Context, net.Listener, http.Handler) error = api_web.ServeLocal
var _ func(http.ResponseWriter, *http.Request) bool = api_web.ServeStatic
var _ interface {
	Do(context.Context, api_web.Order) (string, error)
	DryRun(context.Context, access.Rights, view.Action) (view.Preview, error)
	Log(context.Context, api_web.LogQuery) ([]api_web.LogLine, error)
	Moment() api_web.Moment
	Overview(context.Context, access.Rights) view.Overview
	Usage(context.Context, bool) map[string]usage.Sample
} = api_web.Source(nil)
var _ api_web.Source = (interface {
	Do(context.Context, api_web.Order) (string, error)
	DryRun(context.Context, access.Rights, view.Action) (view.Preview, error)
	Log(context.Context, api_web.LogQuery) ([]api_web.LogLine, error)
	Moment() api_web.Moment
	Overview(context.Context, access.Rights) view.Overview
	Usage(context.Context, bool) map[string]usage.Sample
})(nil) // users implement it: no method may come
var _ = isComparable[api_web.Step]
var _ = func(x *api_web.Step) *api_web.Step {
	var _ *string = &x.Text
	var _ *string = &x.Command
	return &api_web.Step{Text: x.Text, Command: x.Command}
}
var _ = func(x *api_web.Update) *api_web.Update {
	var _ *string = &x.Page
	var _ *uint64 = &x.Index
	var _ *string = &x.Now
	var _ *string = &x.Title
	var _ *[]string = &x.Order
	var _ *map[string]template.HTML = &x.Blocks
	return &api_web.Update{Page: x.Page, Index: x.Index, Now: x.Now, Title: x.Title, Order: x.Order, Blocks: x.Blocks}
}
var _ = func(x *api_web.Viewer) *api_web.Viewer {
	var _ *access.Rights = &x.Rights
	var _ *string = &x.LooksOnly
	var _ *func() bool = &x.Unchanged
	return &api_web.Viewer{Rights: x.Rights, LooksOnly: x.LooksOnly, Unchanged: x.Unchanged}
}
var _ func(*http.Request) bool = api_web.Wants

// Package bench.
var _ = func(x *bench.Config) *bench.Config {
	var _ *string = &x.Self
	var _ *[]string = &x.Rows
	var _ *string = &x.Child
	var _ *int = &x.Percent
	var _ *string = &x.Logs
	var _ *io.Writer = &x.Progress
	return &bench.Config{Self: x.Self, Rows: x.Rows, Child: x.Child, Percent: x.Percent, Logs: x.Logs, Progress: x.Progress}
}
var _ func(bench.Config) error = (bench.Config).Validate
var _ *error = &bench.ErrRow
var _ func(io.Writer) error = bench.List
var _ = isComparable[bench.Machine]
var _ = func(x *bench.Machine) *bench.Machine {
	var _ *string = &x.CPU
	var _ *int = &x.Cores
	var _ *string = &x.Kernel
	var _ *string = &x.Go
	var _ *string = &x.Date
	var _ *string = &x.Load
	return &bench.Machine{CPU: x.CPU, Cores: x.Cores, Kernel: x.Kernel, Go: x.Go, Date: x.Date, Load: x.Load}
}
var _ = isComparable[bench.Other]
var _ = func(x *bench.Other) *bench.Other {
	var _ *string = &x.Name
	var _ **bench.Summary = &x.Summary
	return &bench.Other{Name: x.Name, Summary: x.Summary}
}
var _ func([]string) error = bench.Part
var _ = func(x *bench.Report) *bench.Report {
	var _ *bench.Machine = &x.Machine
	var _ *[]bench.Result = &x.Results
	return &bench.Report{Machine: x.Machine, Results: x.Results}
}
var _ func(*bench.Report, io.Writer) error = (*bench.Report).JSON
var _ func(*bench.Report) int = (*bench.Report).Missed
var _ func(*bench.Report, io.Writer) error = (*bench.Report).Text
var _ func(*bench.Report, string) error = (*bench.Report).WriteMarkdown
var _ = func(x *bench.Result) *bench.Result {
	var _ *string = &x.Row
	var _ *string = &x.What
	var _ *string = &x.Unit
	var _ *string = &x.Floor
	var _ **bench.Summary = &x.Bare
	var _ **bench.Summary = &x.Ours
	var _ *string = &x.Goal
	var _ **bool = &x.Met
	var _ *[]bench.Other = &x.Others
	return &bench.Result{Row: x.Row, What: x.What, Unit: x.Unit, Floor: x.Floor, Bare: x.Bare, Ours: x.Ours, Goal: x.Goal, Met: x.Met, Others: x.Others}
}
var _ func(context.Context, bench.Config) (*bench.Report, error) = bench.Run
var _ = func(x *bench.Summary) *bench.Summary {
	var _ *int = &x.N
	var _ *float64 = &x.Median
	var _ *float64 = &x.P99
	var _ *float64 = &x.Min
	var _ *float64 = &x.Max
	var _ *[]float64 = &x.All
	return &bench.Summary{N: x.N, Median: x.Median, P99: x.P99, Min: x.Min, Max: x.Max, All: x.All}
}

// Package cluster.
var _ = isComparable[cluster.Blocker]
var _ = func(x *cluster.Blocker) *cluster.Blocker {
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *string = &x.Why
	return &cluster.Blocker{ID: x.ID, Name: x.Name, Why: x.Why}
}
var _ func(cluster.Blocker) string = (cluster.Blocker).String
var _ = func(x *cluster.Config) *cluster.Config {
	var _ *link.Node = &x.Self
	var _ *string = &x.ClusterID
	var _ *[]byte = &x.Key
	var _ *gossip.Profile = &x.Profile
	var _ *bool = &x.Bootstrap
	var _ *link_lineage.Lineage = &x.Lineage
	var _ *func() = &x.Accepted
	var _ *cluster.Keyring = &x.Keys
	var _ *string = &x.RecoveryCode
	var _ *func() []string = &x.Known
	var _ *func(map[string]string) = &x.NoteServers
	var _ *cluster_mux.Probe = &x.Probe
	var _ **cluster_raftstore.Store = &x.Store
	var _ *net.Listener = &x.Listener
	var _ *func(context.Context, string) (net.Conn, error) = &x.Dial
	var _ **cluster_mux.TLS = &x.TLS
	var _ *cluster.Gossip = &x.Gossip
	var _ *func(context.Context, string, string) ([]byte, error) = &x.State
	var _ **function.Registry = &x.Functions
	var _ *uint64 = &x.SnapshotEvery
	var _ *uint64 = &x.ChecksumEvery
	var _ *func(uint64, uint64, []byte) = &x.Applied
	var _ **int = &x.Level
	var _ *time.Duration = &x.RaiseAfter
	var _ *int = &x.Hold
	var _ *func() time.Duration = &x.Clock
	var _ *func(error) = &x.Fatal
	var _ **slog.Logger = &x.Logger
	return &cluster.Config{Self: x.Self, ClusterID: x.ClusterID, Key: x.Key, Profile: x.Profile, Bootstrap: x.Bootstrap, Lineage: x.Lineage, Accepted: x.Accepted, Keys: x.Keys, RecoveryCode: x.RecoveryCode, Known: x.Known, NoteServers: x.NoteServers, Probe: x.Probe, Store: x.Store, Listener: x.Listener, Dial: x.Dial, TLS: x.TLS, Gossip: x.Gossip, State: x.State, Functions: x.Functions, SnapshotEvery: x.SnapshotEvery, ChecksumEvery: x.ChecksumEvery, Applied: x.Applied, Level: x.Level, RaiseAfter: x.RaiseAfter, Hold: x.Hold, Clock: x.Clock, Fatal: x.Fatal, Logger: x.Logger}
}
var _ func(cluster.Config) error = (cluster.Config).Validate
var _ *cluster_decide.Decider = (*cluster.Decider)(nil)
var _ *cluster_decide.Delays = (*cluster.Delays)(nil)
var _ func(gossip.Profile, bool) cluster.Delays = cluster.DelaysOf
var _ = isComparable[cluster.Departure]
var _ = func(x *cluster.Departure) *cluster.Departure {
	var _ *string = &x.Why
	var _ *bool = &x.Copy
	var _ *string = &x.Through
	return &cluster.Departure{Why: x.Why, Copy: x.Copy, Through: x.Through}
}
var _ *error = &cluster.ErrBusy
var _ *error = &cluster.ErrLocked
var _ *error = &cluster.ErrNoMajority
var _ *error = &cluster.ErrNotLeader
var _ *error = &cluster.ErrStopping
var _ *error = &cluster.ErrTooLarge
var _ *error = &cluster.ErrUncertain
var _ func(fsm.View, string) (placement.Result, bool) = cluster.Explain
var _ *cluster_decide.Fault = (*cluster.Fault)(nil)
var _ *[]cluster_decide.Fault = &cluster.Faults
var _ *function.Func = (*cluster.Func)(nil)
var _ *cluster_decide.Gap = (*cluster.Gap)(nil)
var _ func(string, bool) ([]cluster.Gap, error) = cluster.GapsOf
var _ interface {
	Changed() <-chan struct{}
	Members() []gossip.Member
} = cluster.Gossip(nil)
var _ interface {
	Own() *keys.NodeKey
	Take(link.Keys) error
	Token() string
	Version() uint64
} = cluster.Keyring(nil)
var _ *function.Life = (*cluster.Life)(nil)
var _ func(cluster.Config) (*cluster.Node, error) = cluster.New
var _ func(cluster.Times) *cluster.Decider = cluster.NewDecider
var _ cluster.Node
var _ func(*cluster.Node) (time.Duration, time.Duration) = (*cluster.Node).Ages
var _ func(*cluster.Node) string = (*cluster.Node).ClusterID
var _ func(*cluster.Node) *metrics.Histogram = (*cluster.Node).CommitTimes
var _ func(*cluster.Node) error = (*cluster.Node).Compact
var _ func(*cluster.Node, context.Context) (link.Link, error) = (*cluster.Node).Connect
var _ func(*cluster.Node) cluster.Departure = (*cluster.Node).Departure
var _ func(*cluster.Node, context.Context, string, string) (net.Conn, error) = (*cluster.Node).DialHTTP
var _ func(*cluster.Node, context.Context, string, string) (net.Conn, error) = (*cluster.Node).DialMirror
var _ func(*cluster.Node, context.Context, string, string) (net.Conn, error) = (*cluster.Node).DialStore
var _ func(*cluster.Node) map[string]string = (*cluster.Node).Differed
var _ func(*cluster.Node, context.Context, []byte, string, []byte) (*link.Keys, error) = (*cluster.Node).Enroll
var _ func(*cluster.Node, context.Context, string) (int, error) = (*cluster.Node).FinishUpgrade
var _ func(*cluster.Node) net.Listener = (*cluster.Node).HTTP
var _ func(*cluster.Node) (*fsm.Machine, time.Time) = (*cluster.Node).LastKnown
var _ func(*cluster.Node) (string, string) = (*cluster.Node).Leader
var _ func(*cluster.Node) bool = (*cluster.Node).Leads
var _ func(*cluster.Node, context.Context, string, string) error = (*cluster.Node).Leave
var _ func(*cluster.Node, context.Context, string, string, []string) error = (*cluster.Node).LeaveAndLose
var _ func(*cluster.Node) <-chan struct{} = (*cluster.Node).Left
var _ func(*cluster.Node) (uint64, uint64) = (*cluster.Node).LogWritten
var _ func(*cluster.Node) *fsm.Machine = (*cluster.Node).Machine
var _ func(*cluster.Node) []gossip.Member = (*cluster.Node).Members
var _ func(*cluster.Node) net.Listener = (*cluster.Node).MirrorListener
var _ func(*cluster.Node) error = (*cluster.Node).NoMajority
var _ func(*cluster.Node, *fsm.Machine, fsm.Sealed) (string, error) = (*cluster.Node).NotifyURL
var _ func(*cluster.Node) time.Duration = (*cluster.Node).Now
var _ func(*cluster.Node, func(took time.Duration)) = (*cluster.Node).ObserveLogWrites
var _ func(*cluster.Node, fsm.Sealed) ([]byte, error) = (*cluster.Node).OpenValue
var _ func(*cluster.Node, string) (tree.Order, []link.Secret, error) = (*cluster.Node).OrderForCommand
var _ func(*cluster.Node) net.Listener = (*cluster.Node).PassedOn
var _ func(*cluster.Node) map[string]cluster.Progress = (*cluster.Node).Progress
var _ func(*cluster.Node, string, cluster.Func) error = (*cluster.Node).Register
var _ func(*cluster.Node, context.Context, []byte) error = (*cluster.Node).RestoreSnapshot
var _ func(*cluster.Node, context.Context, []byte, map[string][]byte, string) error = (*cluster.Node).RestoreWithSecrets
var _ func(*cluster.Node, context.Context, string) error = (*cluster.Node).Rotate
var _ func(*cluster.Node, context.Context) error = (*cluster.Node).Run
var _ func(*cluster.Node, context.Context) ([]byte, error) = (*cluster.Node).SaveSnapshot
var _ func(*cluster.Node, string, []byte) (fsm.Sealed, error) = (*cluster.Node).SealValue
var _ func(*cluster.Node, context.Context) error = (*cluster.Node).Secure
var _ func(*cluster.Node) []raft.Server = (*cluster.Node).Servers
var _ func(*cluster.Node) (uint64, bool) = (*cluster.Node).Serves
var _ func(*cluster.Node, context.Context, bool, string) error = (*cluster.Node).SetLock
var _ func(*cluster.Node, context.Context, fsm.Command, fsm.Notify, string) (fsm.Result, error) = (*cluster.Node).SetNotify
var _ func(*cluster.Node, context.Context, []byte, string) error = (*cluster.Node).SetRecovery
var _ func(*cluster.Node, context.Context, fsm.Command, string, []byte) (fsm.Result, error) = (*cluster.Node).SetSecret
var _ func(*cluster.Node, context.Context, fsm.Command, map[string][]byte) (fsm.Result, error) = (*cluster.Node).SetSecrets
var _ = (*cluster.Node).SetShipping
var _ func(*cluster.Node) map[string]string = (*cluster.Node).Stats
var _ func(*cluster.Node) net.Listener = (*cluster.Node).StoreListener
var _ func(*cluster.Node, context.Context, fsm.Command) (fsm.Result, error) = (*cluster.Node).Submit
var _ func(*cluster.Node) uint64 = (*cluster.Node).Term
var _ func(*cluster.Node, context.Context, string) error = (*cluster.Node).Transfer
var _ func(*cluster.Node) []string = (*cluster.Node).Unheard
var _ func(*cluster.Node, context.Context, string) error = (*cluster.Node).Unlock
var _ func(*cluster.Node, []fsm.Sealed) ([]link.Secret, error) = (*cluster.Node).UnsealSecrets
var _ func(*cluster.Node) (cluster.Upgrade, bool) = (*cluster.Node).Upgrade
var _ func(*cluster.Node, context.Context) error = (*cluster.Node).Verify
var _ func(*cluster.Node) <-chan struct{} = (*cluster.Node).Watch
var _ func(*cluster.Node) []string = (*cluster.Node).WentBack
var _ func([]byte, string) (map[string][]byte, error) = cluster.OpenSaved
var _ func([]byte, string) (string, error) = cluster.OpenSavedNotifyURL
var _ func(fsm.View) string = cluster.Paced
var _ = isComparable[cluster.Progress]
var _ = func(x *cluster.Progress) *cluster.Progress {
	var _ *uint64 = &x.Behind
	var _ *bool = &x.Known
	var _ *time.Duration = &x.Silent
	return &cluster.Progress{Behind: x.Behind, Known: x.Known, Silent: x.Silent}
}
var _ func(*cluster_raftstore.Store, *fsm.Machine, uint64, func(index uint64, data []byte) error) error = cluster.ReadLog
var _ func(*cluster_raftstore.Store, string, string) error = cluster.Recover
var _ func(*cluster_raftstore.Store) (*fsm.Machine, error) = cluster.Replay
var _ func(*cluster_raftstore.Store, uint64) (*fsm.Machine, error) = cluster.ReplayTo
var _ *cluster_decide.Seen = (*cluster.Seen)(nil)
var _ *cluster_decide.Term = (*cluster.Term)(nil)
var _ *cluster_decide.Times = (*cluster.Times)(nil)
var _ func(gossip.Profile) cluster.Times = cluster.TimesOf
var _ = func(x *cluster.Upgrade) *cluster.Upgrade {
	var _ *int = &x.Level
	var _ *int = &x.Next
	var _ *[]cluster.Blocker = &x.Blocked
	var _ *[]cluster.Blocker = &x.Held
	var _ *bool = &x.Ready
	var _ *time.Duration = &x.In
	return &cluster.Upgrade{Level: x.Level, Next: x.Next, Blocked: x.Blocked, Held: x.Held, Ready: x.Ready, In: x.In}
}
var _ func(int) int = cluster.VotersOf
var _ func(context.Context, string) context.Context = cluster.WithCaller

// Package cluster/decide.
var _ = isComparable[cluster_decide.Candidate]
var _ = func(x *cluster_decide.Candidate) *cluster_decide.Candidate {
	var _ *string = &x.ID
	var _ *string = &x.Addr
	var _ *bool = &x.Healthy
	var _ *bool = &x.Left
	var _ *bool = &x.Leaves
	var _ *bool = &x.Known
	var _ *bool = &x.Server
	var _ *bool = &x.Voter
	var _ *bool = &x.Caught
	var _ *bool = &x.Moved
	var _ *bool = &x.Self
	var _ *bool = &x.Campaigns
	var _ *bool = &x.Tried
	return &cluster_decide.Candidate{ID: x.ID, Addr: x.Addr, Healthy: x.Healthy, Left: x.Left, Leaves: x.Leaves, Known: x.Known, Server: x.Server, Voter: x.Voter, Caught: x.Caught, Moved: x.Moved, Self: x.Self, Campaigns: x.Campaigns, Tried: x.Tried}
}
var _ = isComparable[cluster_decide.Change]
var _ = func(x *cluster_decide.Change) *cluster_decide.Change {
	var _ *string = &x.Verb
	var _ *string = &x.ID
	var _ *string = &x.Addr
	var _ *string = &x.Why
	return &cluster_decide.Change{Verb: x.Verb, ID: x.ID, Addr: x.Addr, Why: x.Why}
}
var _ func(cluster_decide.Change) string = (cluster_decide.Change).String
var _ func(fsm.View, time.Duration, fsm.Volume) placement.Result = cluster_decide.ChooseStandby
var _ = isComparable[cluster_decide.Decider]
var _ cluster_decide.Decider
var _ func(*cluster_decide.Decider, fsm.View, time.Duration, map[string]cluster_decide.Seen) []fsm.Command = (*cluster_decide.Decider).Next
var _ func(*cluster_decide.Decider, fsm.View, time.Duration, map[string]cluster_decide.Seen) []fsm.Command = (*cluster_decide.Decider).NextOfTrees
var _ func(*cluster_decide.Decider, cluster_decide.FileIndex) = (*cluster_decide.Decider).SetFileIndex
var _ = isComparable[cluster_decide.Delays]
var _ = func(x *cluster_decide.Delays) *cluster_decide.Delays {
	var _ *time.Duration = &x.Detect
	var _ *time.Duration = &x.Trip
	var _ *time.Duration = &x.Election
	var _ *time.Duration = &x.Asked
	var _ *time.Duration = &x.Heard
	var _ *time.Duration = &x.Dial
	return &cluster_decide.Delays{Detect: x.Detect, Trip: x.Trip, Election: x.Election, Asked: x.Asked, Heard: x.Heard, Dial: x.Dial}
}
var _ func(gossip.Profile, bool) cluster_decide.Delays = cluster_decide.DelaysOf
var _ func(fsm.View, string) (placement.Result, bool) = cluster_decide.Explain
var _ = isComparable[cluster_decide.Fault]
var _ = isString[cluster_decide.Fault]
var _ *[]cluster_decide.Fault = &cluster_decide.Faults
var _ interface {
	HasFiles(string, string, []tree.Files) bool
} = cluster_decide.FileIndex(nil)
var _ cluster_decide.FileIndex = (interface {
	HasFiles(string, string, []tree.Files) bool
})(nil) // users implement it: no method may come
var _ = func(x *cluster_decide.Gap) *cluster_decide.Gap {
	var _ *cluster_decide.Fault = &x.Fault
	var _ *[]cluster_decide.Term = &x.Terms
	var _ *string = &x.Note
	return &cluster_decide.Gap{Fault: x.Fault, Terms: x.Terms, Note: x.Note}
}
var _ func(cluster_decide.Gap) time.Duration = (cluster_decide.Gap).Length
var _ func(string, bool) ([]cluster_decide.Gap, error) = cluster_decide.GapsOf
var _ func(fsm.View, string) []cluster_decide.Leaving = cluster_decide.Leavers
var _ = isComparable[cluster_decide.Leaving]
var _ = func(x *cluster_decide.Leaving) *cluster_decide.Leaving {
	var _ *string = &x.Path
	var _ *string = &x.Nowhere
	var _ *bool = &x.Stays
	return &cluster_decide.Leaving{Path: x.Path, Nowhere: x.Nowhere, Stays: x.Stays}
}
var _ func(fsm.View, string) []cluster_decide.Rebalance = cluster_decide.ListRebalances
var _ func(fsm.View) []cluster_decide.Unfit = cluster_decide.ListUnfit
var _ func(cluster_decide.Times) *cluster_decide.Decider = cluster_decide.NewDecider
var _ func(fsm.View, string) (string, string) = cluster_decide.NodeForImport
var _ func(fsm.View) string = cluster_decide.Paced
var _ = isComparable[cluster_decide.Rebalance]
var _ = func(x *cluster_decide.Rebalance) *cluster_decide.Rebalance {
	var _ *tree.Ref = &x.Ref
	var _ *string = &x.Child
	var _ *string = &x.From
	var _ *string = &x.To
	var _ *int = &x.Sharing
	var _ *bool = &x.Automatic
	var _ *time.Duration = &x.HeldUntil
	return &cluster_decide.Rebalance{Ref: x.Ref, Child: x.Child, From: x.From, To: x.To, Sharing: x.Sharing, Automatic: x.Automatic, HeldUntil: x.HeldUntil}
}
var _ func(cluster_decide.Rebalance) fsm.Command = (cluster_decide.Rebalance).Command
var _ func(fsm.View, fsm.Volume) string = cluster_decide.RequiredStandby
var _ cluster_decide.Scheduler
var _ func(*cluster_decide.Scheduler, fsm.View, time.Duration, time.Time) []fsm.Command = (*cluster_decide.Scheduler).Due
var _ = isComparable[cluster_decide.Seen]
var _ = func(x *cluster_decide.Seen) *cluster_decide.Seen {
	var _ *bool = &x.Session
	var _ *time.Duration = &x.Silent
	var _ *time.Duration = &x.Apart
	var _ *bool = &x.Dead
	var _ *bool = &x.Left
	var _ *time.Duration = &x.DeadFor
	var _ *time.Duration = &x.Gone
	var _ *bool = &x.Stayed
	var _ *bool = &x.Refused
	var _ *bool = &x.Bye
	var _ *bool = &x.Empty
	var _ *bool = &x.Returns
	var _ *bool = &x.Stopping
	var _ *bool = &x.Leased
	var _ *bool = &x.Overdue
	var _ *bool = &x.Worker
	return &cluster_decide.Seen{Session: x.Session, Silent: x.Silent, Apart: x.Apart, Dead: x.Dead, Left: x.Left, DeadFor: x.DeadFor, Gone: x.Gone, Stayed: x.Stayed, Refused: x.Refused, Bye: x.Bye, Empty: x.Empty, Returns: x.Returns, Stopping: x.Stopping, Leased: x.Leased, Overdue: x.Overdue, Worker: x.Worker}
}
var _ = isComparable[cluster_decide.Term]
var _ = func(x *cluster_decide.Term) *cluster_decide.Term {
	var _ *time.Duration = &x.Time
	var _ *string = &x.What
	return &cluster_decide.Term{Time: x.Time, What: x.What}
}
var _ = isComparable[cluster_decide.Times]
var _ = func(x *cluster_decide.Times) *cluster_decide.Times {
	var _ *time.Duration = &x.Heartbeat
	var _ *time.Duration = &x.Election
	var _ *time.Duration = &x.Lease
	var _ *time.Duration = &x.Commit
	var _ *time.Duration = &x.Tick
	var _ *time.Duration = &x.Ping
	var _ *time.Duration = &x.Grace
	var _ *time.Duration = &x.Return
	var _ *time.Duration = &x.Silence
	var _ *time.Duration = &x.Unreachable
	var _ *time.Duration = &x.Alone
	var _ *time.Duration = &x.Stall
	var _ *time.Duration = &x.Steward
	var _ *time.Duration = &x.Stable
	var _ *time.Duration = &x.Renew
	var _ *time.Duration = &x.Soft
	var _ *time.Duration = &x.Fence
	var _ *time.Duration = &x.Kill
	var _ *time.Duration = &x.Slack
	return &cluster_decide.Times{Heartbeat: x.Heartbeat, Election: x.Election, Lease: x.Lease, Commit: x.Commit, Tick: x.Tick, Ping: x.Ping, Grace: x.Grace, Return: x.Return, Silence: x.Silence, Unreachable: x.Unreachable, Alone: x.Alone, Stall: x.Stall, Steward: x.Steward, Stable: x.Stable, Renew: x.Renew, Soft: x.Soft, Fence: x.Fence, Kill: x.Kill, Slack: x.Slack}
}
var _ func(cluster_decide.Times) time.Duration = (cluster_decide.Times).Hush
var _ func(cluster_decide.Times) time.Duration = (cluster_decide.Times).W
var _ func(cluster_decide.Times) time.Duration = (cluster_decide.Times).WorkerSilence
var _ func(gossip.Profile) cluster_decide.Times = cluster_decide.TimesOf
var _ = isComparable[cluster_decide.Unfit]
var _ = func(x *cluster_decide.Unfit) *cluster_decide.Unfit {
	var _ *tree.Ref = &x.Ref
	var _ *string = &x.Node
	var _ *string = &x.Why
	var _ *string = &x.Stays
	return &cluster_decide.Unfit{Ref: x.Ref, Node: x.Node, Why: x.Why, Stays: x.Stays}
}
var _ func([]cluster_decide.Candidate) (cluster_decide.Change, bool) = cluster_decide.Voters
var _ func(int) int = cluster_decide.VotersOf
var _ func(fsm.View, string) string = cluster_decide.WhyVolumeStays
var _ func(string) string = cluster_decide.WorkerNote
var _ func(fsm.View, time.Duration, fsm.BackupSet) bool = cluster_decide.WouldReplaceBackup

// Package cluster/mux.
var _ func(net.Conn, string) (string, error) = cluster_mux.AskDialBack
var _ func(net.Conn) (string, error) = cluster_mux.AskNodes
var _ func(net.Conn, uint16) (string, error) = cluster_mux.AskProbe
var _ = isComparable[cluster_mux.ClusterError]
var _ = func(x *cluster_mux.ClusterError) *cluster_mux.ClusterError {
	var _ *string = &x.Ours
	var _ *string = &x.Theirs
	return &cluster_mux.ClusterError{Ours: x.Ours, Theirs: x.Theirs}
}
var _ func(*cluster_mux.ClusterError) string = (*cluster_mux.ClusterError).Error
var _ func(*cluster_mux.ClusterError, error) bool = (*cluster_mux.ClusterError).Is
var _ = func(x *cluster_mux.Config) *cluster_mux.Config {
	var _ *net.Listener = &x.Listener
	var _ *cluster_mux.Identity = &x.Self
	var _ *time.Duration = &x.HandshakeTimeout
	var _ *int = &x.MaxPending
	var _ *int = &x.MaxPerIP
	var _ *int = &x.Backlog
	var _ *int = &x.MaxPerPeer
	var _ *int = &x.MaxConns
	var _ *cluster_mux.Starts = &x.Starts
	var _ **cluster_mux.TLS = &x.TLS
	var _ **slog.Logger = &x.Logger
	return &cluster_mux.Config{Listener: x.Listener, Self: x.Self, HandshakeTimeout: x.HandshakeTimeout, MaxPending: x.MaxPending, MaxPerIP: x.MaxPerIP, Backlog: x.Backlog, MaxPerPeer: x.MaxPerPeer, MaxConns: x.MaxConns, Starts: x.Starts, TLS: x.TLS, Logger: x.Logger}
}
var _ func(cluster_mux.Config) error = (cluster_mux.Config).Validate
var _ = func(x *cluster_mux.Conn) *cluster_mux.Conn {
	var _ *net.Conn = &x.Conn
	return &cluster_mux.Conn{Conn: x.Conn}
}
var _ func(*cluster_mux.Conn) bool = (*cluster_mux.Conn).ByToken
var _ func(*cluster_mux.Conn) error = (*cluster_mux.Conn).Close
var _ func(*cluster_mux.Conn) bool = (*cluster_mux.Conn).Encrypted
var _ func(*cluster_mux.Conn) []byte = (*cluster_mux.Conn).Key
var _ func(*cluster_mux.Conn) net.Addr = (*cluster_mux.Conn).LocalAddr
var _ func(*cluster_mux.Conn) net.Conn = (*cluster_mux.Conn).NetConn
var _ func(*cluster_mux.Conn) string = (*cluster_mux.Conn).Peer
var _ func(*cluster_mux.Conn) cluster_mux.Purpose = (*cluster_mux.Conn).Purpose
var _ func(*cluster_mux.Conn, []byte) (int, error) = (*cluster_mux.Conn).Read
var _ func(*cluster_mux.Conn) net.Addr = (*cluster_mux.Conn).RemoteAddr
var _ func(*cluster_mux.Conn, time.Time) error = (*cluster_mux.Conn).SetDeadline
var _ func(*cluster_mux.Conn, time.Time) error = (*cluster_mux.Conn).SetReadDeadline
var _ func(*cluster_mux.Conn, time.Time) error = (*cluster_mux.Conn).SetWriteDeadline
var _ func(*cluster_mux.Conn) cluster_mux.Start = (*cluster_mux.Conn).Start
var _ func(*cluster_mux.Conn, []byte) (int, error) = (*cluster_mux.Conn).Write
var _ = func(x *cluster_mux.Dialer) *cluster_mux.Dialer {
	var _ *func(context.Context, string) (net.Conn, error) = &x.Dial
	var _ *cluster_mux.Identity = &x.Self
	var _ *cluster_mux.Starts = &x.Starts
	var _ **cluster_mux.TLS = &x.TLS
	var _ *time.Duration = &x.HandshakeTimeout
	var _ *cluster_mux.Probe = &x.Probe
	var _ *func(context.Context, string, string) string = &x.Answer
	return &cluster_mux.Dialer{Dial: x.Dial, Self: x.Self, Starts: x.Starts, TLS: x.TLS, HandshakeTimeout: x.HandshakeTimeout, Probe: x.Probe, Answer: x.Answer}
}
var _ func(*cluster_mux.Dialer, context.Context, string, string, string) (string, error) = (*cluster_mux.Dialer).Ask
var _ func(*cluster_mux.Dialer, context.Context, net.Conn, string, func() string) = (*cluster_mux.Dialer).DialBack
var _ func(*cluster_mux.Dialer, context.Context, string, string, cluster_mux.Purpose) (net.Conn, error) = (*cluster_mux.Dialer).DialNode
var _ func(*cluster_mux.Dialer, context.Context, string, cluster_mux.Purpose) (net.Conn, error) = (*cluster_mux.Dialer).DialPurpose
var _ *error = &cluster_mux.ErrHungUp
var _ *error = &cluster_mux.ErrMalformed
var _ *error = &cluster_mux.ErrNoDialBack
var _ *error = &cluster_mux.ErrNoService
var _ *error = &cluster_mux.ErrNotSelfware
var _ *error = &cluster_mux.ErrRefused
var _ *error = &cluster_mux.ErrStale
var _ *error = &cluster_mux.ErrVersion
var _ *error = &cluster_mux.ErrWrongCluster
var _ *error = &cluster_mux.ErrWrongKey
var _ *error = &cluster_mux.ErrWrongNode
var _ func(string) string = cluster_mux.FirstID
var _ = func(x *cluster_mux.Identity) *cluster_mux.Identity {
	var _ *string = &x.ClusterID
	var _ *string = &x.NodeID
	var _ *[]byte = &x.Key
	var _ *cluster_mux.Start = &x.Start
	return &cluster_mux.Identity{ClusterID: x.ClusterID, NodeID: x.NodeID, Key: x.Key, Start: x.Start}
}
var _ func(cluster_mux.Identity) slog.Value = (cluster_mux.Identity).LogValue
var _ func(cluster_mux.Identity) string = (cluster_mux.Identity).String
var _ func(cluster_mux.Identity) error = (cluster_mux.Identity).Validate
var _ = func(x *cluster_mux.Keys) *cluster_mux.Keys {
	var _ **keys.NodeKey = &x.Node
	var _ *[]byte = &x.Certificate
	var _ *[][]byte = &x.CA
	var _ *[]byte = &x.Token
	return &cluster_mux.Keys{Node: x.Node, Certificate: x.Certificate, CA: x.CA, Token: x.Token}
}
var _ cluster_mux.Known = *new(func(string) ([]byte, bool, bool))
var _ cluster_mux.Mux
var _ func(*cluster_mux.Mux, string) = (*cluster_mux.Mux).CloseNode
var _ func(*cluster_mux.Mux, cluster_mux.Purpose) net.Listener = (*cluster_mux.Mux).Listener
var _ func(*cluster_mux.Mux, context.Context) error = (*cluster_mux.Mux).Run
var _ func(*cluster_mux.Mux) cluster_mux.Stats = (*cluster_mux.Mux).Stats
var _ func(cluster_mux.Config) (*cluster_mux.Mux, error) = cluster_mux.New
var _ func() []byte = cluster_mux.NewKey
var _ func(string) (cluster_mux.Token, error) = cluster_mux.ParseToken
var _ cluster_mux.Probe = *new(func(context.Context, netip.AddrPort) string)
var _ = isComparable[cluster_mux.Purpose]
var _ = isUint8[cluster_mux.Purpose]
var _ func(cluster_mux.Purpose) string = (cluster_mux.Purpose).String
var _ func(string) string = cluster_mux.RecoveredID
var _ = isComparable[cluster_mux.Start]
var _ = func(x *cluster_mux.Start) *cluster_mux.Start {
	var _ *uint64 = &x.Seq
	var _ *uint64 = &x.Boot
	var _ *uint64 = &x.Term
	var _ *uint64 = &x.Reach
	return &cluster_mux.Start{Seq: x.Seq, Boot: x.Boot, Term: x.Term, Reach: x.Reach}
}
var _ interface {
	Check(string, cluster_mux.Start) error
	Note(string, cluster_mux.Start)
} = cluster_mux.Starts(nil)
var _ = isComparable[cluster_mux.Stats]
var _ = func(x *cluster_mux.Stats) *cluster_mux.Stats {
	var _ *int = &x.Pending
	var _ *int = &x.Open
	var _ *uint64 = &x.Accepted
	var _ *uint64 = &x.Refused
	var _ *uint64 = &x.Evicted
	return &cluster_mux.Stats{Pending: x.Pending, Open: x.Open, Accepted: x.Accepted, Refused: x.Refused, Evicted: x.Evicted}
}
var _ func(string, string) bool = cluster_mux.Supersedes
var _ cluster_mux.TLS
var _ func(*cluster_mux.TLS) cluster_mux.Keys = (*cluster_mux.TLS).Keys
var _ func(*cluster_mux.TLS, cluster_mux.Keys) error = (*cluster_mux.TLS).SetKeys
var _ func(*cluster_mux.TLS, cluster_mux.Known) = (*cluster_mux.TLS).SetKnown
var _ = func(x *cluster_mux.Token) *cluster_mux.Token {
	var _ *string = &x.ClusterID
	var _ *[]byte = &x.Key
	return &cluster_mux.Token{ClusterID: x.ClusterID, Key: x.Key}
}
var _ func(cluster_mux.Token) string = (cluster_mux.Token).Encode
var _ func(cluster_mux.Token) slog.Value = (cluster_mux.Token).LogValue
var _ func(cluster_mux.Token) string = (cluster_mux.Token).String
var _ = isComparable[cluster_mux.UnreachableError]
var _ = func(x *cluster_mux.UnreachableError) *cluster_mux.UnreachableError {
	var _ *string = &x.Addr
	var _ *string = &x.Why
	return &cluster_mux.UnreachableError{Addr: x.Addr, Why: x.Why}
}
var _ func(*cluster_mux.UnreachableError) string = (*cluster_mux.UnreachableError).Error

// Package cluster/raftnet.
var _ = isComparable[cluster_raftnet.Config]
var _ = func(x *cluster_raftnet.Config) *cluster_raftnet.Config {
	var _ *raft.StreamLayer = &x.Layer
	var _ *time.Duration = &x.Timeout
	var _ *raft.ServerAddressProvider = &x.Provider
	var _ **slog.Logger = &x.Logger
	return &cluster_raftnet.Config{Layer: x.Layer, Timeout: x.Timeout, Provider: x.Provider, Logger: x.Logger}
}
var _ func(cluster_raftnet.Config) error = (cluster_raftnet.Config).Validate
var _ = isComparable[cluster_raftnet.Follower]
var _ = func(x *cluster_raftnet.Follower) *cluster_raftnet.Follower {
	var _ *time.Time = &x.Heard
	var _ *uint64 = &x.Term
	var _ *time.Time = &x.Followed
	var _ *uint64 = &x.Match
	return &cluster_raftnet.Follower{Heard: x.Heard, Term: x.Term, Followed: x.Followed, Match: x.Match}
}
var _ cluster_raftnet.Layer
var _ func(*cluster_raftnet.Layer) (net.Conn, error) = (*cluster_raftnet.Layer).Accept
var _ func(*cluster_raftnet.Layer) net.Addr = (*cluster_raftnet.Layer).Addr
var _ func(*cluster_raftnet.Layer, func(net.Conn) error) = (*cluster_raftnet.Layer).CheckAll
var _ func(*cluster_raftnet.Layer) error = (*cluster_raftnet.Layer).Close
var _ func(*cluster_raftnet.Layer, raft.ServerAddress, time.Duration) (net.Conn, error) = (*cluster_raftnet.Layer).Dial
var _ func(*cluster_raftnet.Layer) = (*cluster_raftnet.Layer).HangUp
var _ func(*cluster_raftnet.Layer, func(net.Conn) bool) bool = (*cluster_raftnet.Layer).HasAccepted
var _ = func(x *cluster_raftnet.LayerConfig) *cluster_raftnet.LayerConfig {
	var _ *net.Listener = &x.Listener
	var _ *func(context.Context, string, string) (net.Conn, error) = &x.Dial
	var _ *func(net.Conn) error = &x.Check
	var _ *func() = &x.Closed
	var _ *string = &x.Advertise
	return &cluster_raftnet.LayerConfig{Listener: x.Listener, Dial: x.Dial, Check: x.Check, Closed: x.Closed, Advertise: x.Advertise}
}
var _ func(*slog.Logger) go_hclog.Logger = cluster_raftnet.Logger
var _ func(cluster_raftnet.Config) *cluster_raftnet.Transport = cluster_raftnet.New
var _ func(cluster_raftnet.LayerConfig) *cluster_raftnet.Layer = cluster_raftnet.NewLayer
var _ = func(x *cluster_raftnet.Transport) *cluster_raftnet.Transport {
	var _ **raft.NetworkTransport = &x.NetworkTransport
	return &cluster_raftnet.Transport{NetworkTransport: x.NetworkTransport}
}
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress, *raft.AppendEntriesRequest, *raft.AppendEntriesResponse) error = (*cluster_raftnet.Transport).AppendEntries
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) = (*cluster_raftnet.Transport).AppendEntriesPipeline
var _ func(*cluster_raftnet.Transport) error = (*cluster_raftnet.Transport).Close
var _ func(*cluster_raftnet.Transport) = (*cluster_raftnet.Transport).CloseStreams
var _ func(*cluster_raftnet.Transport) <-chan raft.RPC = (*cluster_raftnet.Transport).Consumer
var _ func(*cluster_raftnet.Transport, []byte) raft.ServerAddress = (*cluster_raftnet.Transport).DecodePeer
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress) []byte = (*cluster_raftnet.Transport).EncodePeer
var _ func(*cluster_raftnet.Transport, raft.ServerID, uint64, time.Time) bool = (*cluster_raftnet.Transport).FollowedSince
var _ func(*cluster_raftnet.Transport, raft.ServerID) cluster_raftnet.Follower = (*cluster_raftnet.Transport).Follower
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress, *raft.InstallSnapshotRequest, *raft.InstallSnapshotResponse, io.Reader) error = (*cluster_raftnet.Transport).InstallSnapshot
var _ func(*cluster_raftnet.Transport) bool = (*cluster_raftnet.Transport).IsShutdown
var _ func(*cluster_raftnet.Transport) raft.ServerAddress = (*cluster_raftnet.Transport).LocalAddr
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress, *raft.RequestPreVoteRequest, *raft.RequestPreVoteResponse) error = (*cluster_raftnet.Transport).RequestPreVote
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress, *raft.RequestVoteRequest, *raft.RequestVoteResponse) error = (*cluster_raftnet.Transport).RequestVote
var _ func(*cluster_raftnet.Transport, *raft.Raft) = (*cluster_raftnet.Transport).Serve
var _ func(*cluster_raftnet.Transport, func(raft.RPC)) = (*cluster_raftnet.Transport).SetHeartbeatHandler
var _ func(*cluster_raftnet.Transport, *raft.Raft) error = (*cluster_raftnet.Transport).Shutdown
var _ func(*cluster_raftnet.Transport, context.Context) bool = (*cluster_raftnet.Transport).StartElection
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest, *raft.TimeoutNowResponse) error = (*cluster_raftnet.Transport).TimeoutNow
var _ func(*cluster_raftnet.Transport) time.Duration = (*cluster_raftnet.Transport).VoteTook

// Package cluster/raftstore.
var _ = func(x *cluster_raftstore.Config) *cluster_raftstore.Config {
	var _ *string = &x.Dir
	var _ *time.Duration = &x.Deadline
	var _ *func(error) = &x.Fatal
	var _ **slog.Logger = &x.Logger
	return &cluster_raftstore.Config{Dir: x.Dir, Deadline: x.Deadline, Fatal: x.Fatal, Logger: x.Logger}
}
var _ func(cluster_raftstore.Config) error = (cluster_raftstore.Config).Validate
var _ func(string, string) error = cluster_raftstore.Copy
var _ *error = &cluster_raftstore.ErrInUse
var _ *error = &cluster_raftstore.ErrMoveAgain
var _ = func(x *cluster_raftstore.Info) *cluster_raftstore.Info {
	var _ *uint64 = &x.FirstIndex
	var _ *uint64 = &x.LastIndex
	var _ *uint64 = &x.LastTerm
	var _ *uint64 = &x.CurrentTerm
	var _ **raft.SnapshotMeta = &x.Snapshot
	var _ *raft.Configuration = &x.Configuration
	var _ *uint64 = &x.ConfigurationIndex
	return &cluster_raftstore.Info{FirstIndex: x.FirstIndex, LastIndex: x.LastIndex, LastTerm: x.LastTerm, CurrentTerm: x.CurrentTerm, Snapshot: x.Snapshot, Configuration: x.Configuration, ConfigurationIndex: x.ConfigurationIndex}
}
var _ func(cluster_raftstore.Info) uint64 = (cluster_raftstore.Info).Reach
var _ func(string) (cluster_raftstore.Info, error) = cluster_raftstore.Inspect
var _ func(string) (*cluster_raftstore.Store, error) = cluster_raftstore.Load
var _ cluster_raftstore.Mem
var _ func(*cluster_raftstore.Mem) *cluster_raftstore.Mem = (*cluster_raftstore.Mem).Copy
var _ func(*cluster_raftstore.Mem) = (*cluster_raftstore.Mem).Crash
var _ func(*cluster_raftstore.Mem, uint64) bool = (*cluster_raftstore.Mem).Holds
var _ func(*cluster_raftstore.Mem, func(logs []*raft.Log)) = (*cluster_raftstore.Mem).OnStore
var _ func(*cluster_raftstore.Mem, func(entries int) int) = (*cluster_raftstore.Mem).OnTear
var _ func(*cluster_raftstore.Mem, func(what string) error) = (*cluster_raftstore.Mem).OnWrite
var _ func(*cluster_raftstore.Mem, cluster_raftstore.Config) (*cluster_raftstore.Store, error) = (*cluster_raftstore.Mem).Open
var _ func() *cluster_raftstore.Mem = cluster_raftstore.NewMem
var _ func(cluster_raftstore.Config) (*cluster_raftstore.Store, error) = cluster_raftstore.Open
var _ = func(x *cluster_raftstore.Store) *cluster_raftstore.Store {
	var _ *raft.LogStore = &x.LogStore
	var _ *raft.StableStore = &x.StableStore
	return &cluster_raftstore.Store{LogStore: x.LogStore, StableStore: x.StableStore}
}
var _ func(*cluster_raftstore.Store, uint64, uint64) int = (*cluster_raftstore.Store).Bytes
var _ func(*cluster_raftstore.Store) bool = (*cluster_raftstore.Store).CanMoveLog
var _ func(*cluster_raftstore.Store) error = (*cluster_raftstore.Store).Close
var _ func(*cluster_raftstore.Store) uint64 = (*cluster_raftstore.Store).Committed
var _ func(*cluster_raftstore.Store, uint64, uint64) error = (*cluster_raftstore.Store).DeleteRange
var _ func(*cluster_raftstore.Store) error = (*cluster_raftstore.Store).Err
var _ func(*cluster_raftstore.Store) (uint64, error) = (*cluster_raftstore.Store).FirstIndex
var _ func(*cluster_raftstore.Store, int) uint64 = (*cluster_raftstore.Store).Fit
var _ func(*cluster_raftstore.Store, []byte) ([]byte, error) = (*cluster_raftstore.Store).Get
var _ func(*cluster_raftstore.Store, uint64, *raft.Log) error = (*cluster_raftstore.Store).GetLog
var _ func(*cluster_raftstore.Store, []byte) (uint64, error) = (*cluster_raftstore.Store).GetUint64
var _ func(*cluster_raftstore.Store) (uint64, uint64, error) = (*cluster_raftstore.Store).Holds
var _ func(*cluster_raftstore.Store) (uint64, error) = (*cluster_raftstore.Store).LastIndex
var _ func(*cluster_raftstore.Store, context.Context) error = (*cluster_raftstore.Store).MoveLog
var _ func(*cluster_raftstore.Store, uint64) = (*cluster_raftstore.Store).NoteCommitted
var _ func(*cluster_raftstore.Store, func(took time.Duration)) = (*cluster_raftstore.Store).ObserveWrites
var _ func(*cluster_raftstore.Store, uint64) = (*cluster_raftstore.Store).Restoring
var _ func(*cluster_raftstore.Store, []byte, []byte) error = (*cluster_raftstore.Store).Set
var _ func(*cluster_raftstore.Store, []byte, uint64) error = (*cluster_raftstore.Store).SetUint64
var _ func(*cluster_raftstore.Store) raft.SnapshotStore = (*cluster_raftstore.Store).Snapshots
var _ func(*cluster_raftstore.Store, *raft.Log) error = (*cluster_raftstore.Store).StoreLog
var _ func(*cluster_raftstore.Store, []*raft.Log) error = (*cluster_raftstore.Store).StoreLogs
var _ func(*cluster_raftstore.Store) (uint64, uint64) = (*cluster_raftstore.Store).Written
var _ func(raft.Server) bool = cluster_raftstore.Votes

// Package cmd/selfware-node/bundle.
var _ cmd_selfware_node_bundle.Bundle
var _ func(*cmd_selfware_node_bundle.Bundle) []string = (*cmd_selfware_node_bundle.Bundle).Missing
var _ func(*cmd_selfware_node_bundle.Bundle) string = (*cmd_selfware_node_bundle.Bundle).Name
var _ func(*cmd_selfware_node_bundle.Bundle, io.Writer) error = (*cmd_selfware_node_bundle.Bundle).Pack
var _ func(context.Context, cmd_selfware_node_bundle.Config) *cmd_selfware_node_bundle.Bundle = cmd_selfware_node_bundle.Collect
var _ = func(x *cmd_selfware_node_bundle.Config) *cmd_selfware_node_bundle.Config {
	var _ *string = &x.Origin
	var _ *[]string = &x.Names
	var _ *func() (cmd_selfware_node_bundle.State, error) = &x.State
	var _ *[]string = &x.Nodes
	var _ *func(context.Context, string, bool) (doctor.NodeDetails, error) = &x.Details
	var _ *func(context.Context) []doctor.Finding = &x.Doctor
	var _ *[]string = &x.Children
	var _ *func(context.Context, string, func(api_apitype.LogLine) error) error = &x.Logs
	var _ *io.Writer = &x.Progress
	return &cmd_selfware_node_bundle.Config{Origin: x.Origin, Names: x.Names, State: x.State, Nodes: x.Nodes, Details: x.Details, Doctor: x.Doctor, Children: x.Children, Logs: x.Logs, Progress: x.Progress}
}
var _ interface {
	Events(context.Context, string, int) ([]api_apitype.Event, error)
	Problems(context.Context) (view.Overview, error)
	Spec(context.Context, string) (string, error)
	Status(context.Context) (api_apitype.Status, error)
	Why(context.Context, string) (api_apitype.Why, error)
} = cmd_selfware_node_bundle.State(nil)
var _ cmd_selfware_node_bundle.State = (interface {
	Events(context.Context, string, int) ([]api_apitype.Event, error)
	Problems(context.Context) (view.Overview, error)
	Spec(context.Context, string) (string, error)
	Status(context.Context) (api_apitype.Status, error)
	Why(context.Context, string) (api_apitype.Why, error)
})(nil) // users implement it: no method may come

// Package cmd/selfware-node/dev.
var _ = isComparable[cmd_selfware_node_dev.Config]
var _ = func(x *cmd_selfware_node_dev.Config) *cmd_selfware_node_dev.Config {
	var _ *string = &x.Binary
	var _ *string = &x.Called
	var _ *int = &x.Nodes
	var _ *string = &x.Profile
	var _ *string = &x.Data
	var _ *string = &x.TreePath
	var _ *string = &x.Tree
	var _ *string = &x.TreeName
	var _ *bool = &x.NoRestart
	var _ *string = &x.LogLevel
	var _ *io.Writer = &x.Out
	var _ *bool = &x.Color
	var _ *<-chan struct{} = &x.AtOnce
	return &cmd_selfware_node_dev.Config{Binary: x.Binary, Called: x.Called, Nodes: x.Nodes, Profile: x.Profile, Data: x.Data, TreePath: x.TreePath, Tree: x.Tree, TreeName: x.TreeName, NoRestart: x.NoRestart, LogLevel: x.LogLevel, Out: x.Out, Color: x.Color, AtOnce: x.AtOnce}
}
var _ func(*cmd_selfware_node_dev.Config) error = (*cmd_selfware_node_dev.Config).Validate
var _ func(string) (string, error) = cmd_selfware_node_dev.Living
var _ func(context.Context, cmd_selfware_node_dev.Config) error = cmd_selfware_node_dev.Run

// Package cmd/selfware-node/importer.
var _ func() []string = cmd_selfware_node_importer.Formats
var _ func(string, []byte, cmd_selfware_node_importer.Options) (cmd_selfware_node_importer.Result, error) = cmd_selfware_node_importer.Import
var _ func(string) string = cmd_selfware_node_importer.Locate
var _ = isComparable[cmd_selfware_node_importer.Options]
var _ = func(x *cmd_selfware_node_importer.Options) *cmd_selfware_node_importer.Options {
	var _ *string = &x.Format
	var _ *string = &x.Name
	var _ *string = &x.Instance
	var _ *string = &x.Env
	var _ *int = &x.Edition
	return &cmd_selfware_node_importer.Options{Format: x.Format, Name: x.Name, Instance: x.Instance, Env: x.Env, Edition: x.Edition}
}
var _ = isComparable[cmd_selfware_node_importer.Result]
var _ = func(x *cmd_selfware_node_importer.Result) *cmd_selfware_node_importer.Result {
	var _ *string = &x.Text
	var _ *int = &x.Skipped
	var _ *string = &x.Warnings
	return &cmd_selfware_node_importer.Result{Text: x.Text, Skipped: x.Skipped, Warnings: x.Warnings, Data: x.Data}
}

// Package cmd/selfware-node/knock.
var _ = isComparable[cmd_selfware_node_knock.Candidate]
var _ = func(x *cmd_selfware_node_knock.Candidate) *cmd_selfware_node_knock.Candidate {
	var _ *doctor.Machine = &x.Machine
	var _ *string = &x.Version
	var _ *netip.Addr = &x.Bind
	var _ *uint16 = &x.Port
	var _ *string = &x.Token
	var _ *bool = &x.Worker
	return &cmd_selfware_node_knock.Candidate{Machine: x.Machine, Version: x.Version, Bind: x.Bind, Port: x.Port, Token: x.Token, Worker: x.Worker}
}
var _ func(context.Context, cmd_selfware_node_knock.Candidate, string) ([]doctor.Finding, error) = cmd_selfware_node_knock.Examine
var _ func(context.Context, string, string, time.Duration, func(string)) (string, error) = cmd_selfware_node_knock.Knock
var _ func(context.Context, cmd_selfware_node_knock.Newcomer, string, string, time.Duration, func(string)) (string, error) = cmd_selfware_node_knock.Meet
var _ = isComparable[cmd_selfware_node_knock.Newcomer]
var _ = func(x *cmd_selfware_node_knock.Newcomer) *cmd_selfware_node_knock.Newcomer {
	var _ *string = &x.Name
	var _ *string = &x.Bind
	var _ *string = &x.Address
	return &cmd_selfware_node_knock.Newcomer{Name: x.Name, Bind: x.Bind, Address: x.Address}
}

// Package cmd/selfware-node/progress.
var _ func(context.Context, string) *cmd_selfware_node_progress.Wait = cmd_selfware_node_progress.Begin
var _ = isComparable[cmd_selfware_node_progress.Display]
var _ = func(x *cmd_selfware_node_progress.Display) *cmd_selfware_node_progress.Display {
	var _ *io.Writer = &x.W
	var _ *bool = &x.Terminal
	return &cmd_selfware_node_progress.Display{W: x.W, Terminal: x.Terminal}
}
var _ func(*cmd_selfware_node_progress.Display, io.Writer) io.Writer = (*cmd_selfware_node_progress.Display).Beside
var _ func(*cmd_selfware_node_progress.Display, context.Context) context.Context = (*cmd_selfware_node_progress.Display).In
var _ func([]string, int, string) string = cmd_selfware_node_progress.Left
var _ = isComparable[cmd_selfware_node_progress.Wait]
var _ cmd_selfware_node_progress.Wait
var _ func(*cmd_selfware_node_progress.Wait) = (*cmd_selfware_node_progress.Wait).End
var _ func(*cmd_selfware_node_progress.Wait, string) = (*cmd_selfware_node_progress.Wait).For

// Package cmd/selfware-node/recovery.
var _ = func(x *cmd_selfware_node_recovery.Dir) *cmd_selfware_node_recovery.Dir {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.ID
	var _ *string = &x.Cluster
	var _ *uint64 = &x.Index
	var _ *uint64 = &x.Term
	var _ *[]cmd_selfware_node_recovery.Voter = &x.Voters
	var _ *bool = &x.Copy
	var _ *string = &x.Error
	return &cmd_selfware_node_recovery.Dir{Path: x.Path, Node: x.Node, ID: x.ID, Cluster: x.Cluster, Index: x.Index, Term: x.Term, Voters: x.Voters, Copy: x.Copy, Error: x.Error}
}
var _ func([]string) (cmd_selfware_node_recovery.Report, error) = cmd_selfware_node_recovery.Read
var _ = func(x *cmd_selfware_node_recovery.Report) *cmd_selfware_node_recovery.Report {
	var _ *[]cmd_selfware_node_recovery.Dir = &x.Dirs
	var _ *string = &x.Furthest
	var _ *[]cmd_selfware_node_recovery.Voter = &x.Missing
	var _ *cmd_selfware_node_recovery.State = &x.State
	return &cmd_selfware_node_recovery.Report{Dirs: x.Dirs, Furthest: x.Furthest, Missing: x.Missing, State: x.State}
}
var _ func(cmd_selfware_node_recovery.Report) error = (cmd_selfware_node_recovery.Report).Check
var _ func(cmd_selfware_node_recovery.Report, context.Context) error = (cmd_selfware_node_recovery.Report).CheckLost
var _ func(cmd_selfware_node_recovery.Report, io.Writer) = (cmd_selfware_node_recovery.Report).Print
var _ func(cmd_selfware_node_recovery.Report) error = (cmd_selfware_node_recovery.Report).Write
var _ = func(x *cmd_selfware_node_recovery.State) *cmd_selfware_node_recovery.State {
	var _ *uint64 = &x.Generation
	var _ *[]string = &x.Nodes
	var _ *[]cmd_selfware_node_recovery.TreeSize = &x.Trees
	var _ *time.Time = &x.Wall
	return &cmd_selfware_node_recovery.State{Generation: x.Generation, Nodes: x.Nodes, Trees: x.Trees, Wall: x.Wall}
}
var _ = isComparable[cmd_selfware_node_recovery.TreeSize]
var _ = func(x *cmd_selfware_node_recovery.TreeSize) *cmd_selfware_node_recovery.TreeSize {
	var _ *string = &x.Name
	var _ *int = &x.Children
	return &cmd_selfware_node_recovery.TreeSize{Name: x.Name, Children: x.Children}
}
var _ = isComparable[cmd_selfware_node_recovery.Voter]
var _ = func(x *cmd_selfware_node_recovery.Voter) *cmd_selfware_node_recovery.Voter {
	var _ *string = &x.ID
	var _ *string = &x.Address
	return &cmd_selfware_node_recovery.Voter{ID: x.ID, Address: x.Address}
}

// Package cmd/selfware-node/replay.
var _ = isComparable[cmd_selfware_node_replay.Config]
var _ = func(x *cmd_selfware_node_replay.Config) *cmd_selfware_node_replay.Config {
	var _ *string = &x.Dir
	var _ *string = &x.Log
	var _ **tree.Spec = &x.Policy
	return &cmd_selfware_node_replay.Config{Dir: x.Dir, Log: x.Log, Policy: x.Policy}
}
var _ = isComparable[cmd_selfware_node_replay.Departure]
var _ = func(x *cmd_selfware_node_replay.Departure) *cmd_selfware_node_replay.Departure {
	var _ *string = &x.Path
	var _ *uint64 = &x.Index
	return &cmd_selfware_node_replay.Departure{Path: x.Path, Index: x.Index}
}
var _ = func(x *cmd_selfware_node_replay.Kept) *cmd_selfware_node_replay.Kept {
	var _ *string = &x.Path
	var _ *[]string = &x.What
	return &cmd_selfware_node_replay.Kept{Path: x.Path, What: x.What}
}
var _ func(string) (*fsm.Machine, error) = cmd_selfware_node_replay.LastState
var _ = isComparable[cmd_selfware_node_replay.Line]
var _ = func(x *cmd_selfware_node_replay.Line) *cmd_selfware_node_replay.Line {
	var _ *cmd_selfware_node_replay.Mark = &x.Mark
	var _ *uint64 = &x.Index
	var _ *time.Duration = &x.Time
	var _ *int64 = &x.Wall
	var _ *tree.Verdict = &x.Verdict
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.Sentence
	return &cmd_selfware_node_replay.Line{Mark: x.Mark, Index: x.Index, Time: x.Time, Wall: x.Wall, Verdict: x.Verdict, Path: x.Path, Node: x.Node, Sentence: x.Sentence}
}
var _ = isComparable[cmd_selfware_node_replay.Mark]
var _ = isString[cmd_selfware_node_replay.Mark]
var _ func(string, *time.Location) (cmd_selfware_node_replay.Point, error) = cmd_selfware_node_replay.ParsePoint
var _ = isComparable[cmd_selfware_node_replay.Point]
var _ cmd_selfware_node_replay.Point
var _ func(cmd_selfware_node_replay.Config) (cmd_selfware_node_replay.Report, error) = cmd_selfware_node_replay.Read
var _ = func(x *cmd_selfware_node_replay.Report) *cmd_selfware_node_replay.Report {
	var _ *uint64 = &x.Snapshot
	var _ *uint64 = &x.Last
	var _ *int = &x.Entries
	var _ *[]cmd_selfware_node_replay.Line = &x.Lines
	var _ *string = &x.Tree
	var _ *[]cmd_selfware_node_replay.Departure = &x.Departures
	var _ *[]cmd_selfware_node_replay.Kept = &x.Kept
	return &cmd_selfware_node_replay.Report{Snapshot: x.Snapshot, Last: x.Last, Entries: x.Entries, Lines: x.Lines, Tree: x.Tree, Departures: x.Departures, Kept: x.Kept}
}
var _ func(cmd_selfware_node_replay.Config, cmd_selfware_node_replay.Point) (*fsm.Machine, time.Duration, error) = cmd_selfware_node_replay.StateAt

// Package cmd/selfware-node/show.
var _ func(io.Writer, api_apitype.Grants, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Access
var _ func(io.Writer, api_apitype.Backups, bool, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Backups
var _ func(string) string = cmd_selfware_node_show.Clean
var _ = isComparable[cmd_selfware_node_show.Dates]
var _ = isInt[cmd_selfware_node_show.Dates]
var _ func(io.Writer, io.Writer, []api_apitype.URL, time.Time) = cmd_selfware_node_show.DeployedURLs
var _ func(*api_apitype.VolumeMirror) string = cmd_selfware_node_show.DescribeProtection
var _ func([]api_apitype.NodeStatus, []api_apitype.TreeStatus) = cmd_selfware_node_show.Doubt
var _ func(io.Writer, api_apitype.Event, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Event
var _ func(io.Writer, api_apitype.Explanation, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Explanation
var _ func(io.Writer, []doctor.Finding) = cmd_selfware_node_show.Findings
var _ func(io.Writer, time.Time, cmd_selfware_node_show.Style) = cmd_selfware_node_show.LastKnown
var _ = func(x *cmd_selfware_node_show.Logs) *cmd_selfware_node_show.Logs {
	var _ *io.Writer = &x.W
	var _ *cmd_selfware_node_show.Style = &x.Style
	var _ *bool = &x.Timestamps
	var _ *int = &x.PathWidth
	return &cmd_selfware_node_show.Logs{W: x.W, Style: x.Style, Timestamps: x.Timestamps, PathWidth: x.PathWidth}
}
var _ func(*cmd_selfware_node_show.Logs, string, api_apitype.LogLine) error = (*cmd_selfware_node_show.Logs).Print
var _ func([]api_apitype.NodeStatus) string = cmd_selfware_node_show.NoMajority
var _ func(io.Writer, []api_apitype.NodeStatus, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Nodes
var _ func(io.Writer, []api_apitype.Peer, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Peers
var _ func(io.Writer, api_apitype.Plan, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Plan
var _ = cmd_selfware_node_show.PlanWithFiles
var _ func(io.Writer, []api_apitype.Port, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Ports
var _ func(io.Writer, view.Preview, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Preview
var _ func(io.Writer, view.Overview, int, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Problems
var _ func(io.Writer, cmd_selfware_node_replay.Report, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Replay
var _ = cmd_selfware_node_show.Request
var _ func(io.Writer, api_apitype.Backup, []api_apitype.Backup, []api_apitype.Volume, cmd_selfware_node_show.Style) = cmd_selfware_node_show.RestorePlan
var _ func(io.Writer, api_apitype.RevisionDiff, cmd_selfware_node_show.Style) = cmd_selfware_node_show.RevisionDiff
var _ func(time.Duration) string = cmd_selfware_node_show.RoughDuration
var _ func(api_apitype.JobRun) string = cmd_selfware_node_show.RunEnd
var _ func(io.Writer, []simulate.Schedule, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Schedules
var _ func(io.Writer, simulate.Report, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Simulation
var _ func(io.Writer, api_apitype.Status, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Status
var _ func(io.Writer, api_apitype.Status, view.Overview, cmd_selfware_node_show.Style) = cmd_selfware_node_show.StatusWith
var _ = isComparable[cmd_selfware_node_show.Style]
var _ = func(x *cmd_selfware_node_show.Style) *cmd_selfware_node_show.Style {
	var _ *bool = &x.Color
	var _ *time.Time = &x.Now
	var _ *bool = &x.Person
	var _ *cmd_selfware_node_show.Dates = &x.Dates
	return &cmd_selfware_node_show.Style{Color: x.Color, Now: x.Now, Person: x.Person, Dates: x.Dates}
}
var _ func(io.Writer, api_apitype.TreeStatus, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Tree
var _ func(io.Writer, []api_apitype.TreeStatus, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Trees
var _ func(io.Writer, api_apitype.URLs, time.Time, cmd_selfware_node_show.Style) = cmd_selfware_node_show.URLs
var _ func(api_apitype.TreeStatus) string = cmd_selfware_node_show.Unsettled
var _ func(io.Writer, []api_apitype.FileVersion, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Versions
var _ func(api_apitype.Volume) string = cmd_selfware_node_show.VolumeProgress
var _ func(io.Writer, []api_apitype.Volume, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Volumes
var _ = func(x *cmd_selfware_node_show.Wait) *cmd_selfware_node_show.Wait {
	var _ *io.Writer = &x.W
	var _ *cmd_selfware_node_show.Style = &x.Style
	var _ *uint64 = &x.Index
	var _ *time.Duration = &x.Stable
	var _ *func(context.Context, string) (api_apitype.TreeStatus, error) = &x.Tree
	var _ *func(context.Context) ([]api_apitype.Event, error) = &x.Events
	var _ *func(string, string) []string = &x.LastLines
	var _ *func(string, string, uint64) []string = &x.LastLinesOfRun
	var _ *func() error = &x.Confirm
	return &cmd_selfware_node_show.Wait{W: x.W, Style: x.Style, Index: x.Index, Stable: x.Stable, Tree: x.Tree, Events: x.Events, LastLines: x.LastLines, LastLinesOfRun: x.LastLinesOfRun, Confirm: x.Confirm}
}
var _ func(*cmd_selfware_node_show.Wait, context.Context, ...string) error = (*cmd_selfware_node_show.Wait).Settle
var _ func(io.Writer, api_apitype.Why, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Why

// Package cmd/selfware-node/top.
var _ = isComparable[cmd_selfware_node_top.Config]
var _ = func(x *cmd_selfware_node_top.Config) *cmd_selfware_node_top.Config {
	var _ **api_client.Client = &x.Client
	var _ *string = &x.By
	var _ *bool = &x.ReadOnly
	var _ *bool = &x.Color
	var _ **os.File = &x.In
	var _ **os.File = &x.Out
	return &cmd_selfware_node_top.Config{Client: x.Client, By: x.By, ReadOnly: x.ReadOnly, Color: x.Color, In: x.In, Out: x.Out}
}
var _ func(context.Context, cmd_selfware_node_top.Config, io.Writer) error = cmd_selfware_node_top.Once
var _ func(context.Context, cmd_selfware_node_top.Config) error = cmd_selfware_node_top.Run

// Package deploy.
var _ *embed.FS = &deploy.Units

// Package doctor.
var _ = func(x *doctor.Callback) *doctor.Callback {
	var _ *doctor.Report = &x.Report
	var _ *[]byte = &x.Small
	var _ *[]byte = &x.Large
	var _ *[]byte = &x.Greeting
	return &doctor.Callback{Report: x.Report, Small: x.Small, Large: x.Large, Greeting: x.Greeting}
}
var _ func(doctor.Callback, net.IP) doctor.Prober = (doctor.Callback).Prober
var _ func(context.Context, []string, func(ctx context.Context, node string) (doctor.Report, error)) ([]doctor.Report, []doctor.Finding) = doctor.Collect
var _ func([]doctor.Report) []doctor.Finding = doctor.Compare
var _ *error = &doctor.ErrTooOld
var _ = isComparable[doctor.Finding]
var _ = func(x *doctor.Finding) *doctor.Finding {
	var _ *doctor.Level = &x.Level
	var _ *string = &x.Check
	var _ *string = &x.Node
	var _ *string = &x.Text
	var _ *string = &x.Remedy
	return &doctor.Finding{Level: x.Level, Check: x.Check, Node: x.Node, Text: x.Text, Remedy: x.Remedy}
}
var _ func(doctor.Finding, string, ...any) doctor.Finding = (doctor.Finding).Mend
var _ func(doctor.Finding, string) doctor.Finding = (doctor.Finding).On
var _ func(doctor.Level, string, string, ...any) doctor.Finding = doctor.Found
var _ func() string = doctor.Goroutines
var _ = isComparable[doctor.Level]
var _ = isString[doctor.Level]
var _ func(netip.AddrPort) (*doctor.StandIn, error) = doctor.Listen
var _ = isComparable[doctor.Machine]
var _ = func(x *doctor.Machine) *doctor.Machine {
	var _ *string = &x.Root
	var _ *string = &x.Dir
	var _ *string = &x.Cgroup
	var _ *bool = &x.Delegated
	var _ *bool = &x.InNode
	return &doctor.Machine{Root: x.Root, Dir: x.Dir, Cgroup: x.Cgroup, Delegated: x.Delegated, InNode: x.InNode}
}
var _ func(doctor.Machine) doctor.Report = (doctor.Machine).Begin
var _ func(doctor.Machine, context.Context, doctor.Prober, []doctor.Peer) doctor.Report = (doctor.Machine).Examine
var _ func(doctor.Machine) string = (doctor.Machine).System
var _ func(doctor.Machine) string = (doctor.Machine).Unit
var _ = isComparable[doctor.NodeDetails]
var _ = func(x *doctor.NodeDetails) *doctor.NodeDetails {
	var _ *string = &x.Log
	var _ *string = &x.LogError
	var _ *string = &x.Goroutines
	var _ *string = &x.System
	var _ *string = &x.Metrics
	return &doctor.NodeDetails{Log: x.Log, LogError: x.LogError, Goroutines: x.Goroutines, System: x.System, Metrics: x.Metrics}
}
var _ = isComparable[doctor.Peer]
var _ = func(x *doctor.Peer) *doctor.Peer {
	var _ *string = &x.Name
	var _ *netip.AddrPort = &x.Cluster
	var _ *bool = &x.NoGossip
	return &doctor.Peer{Name: x.Name, Cluster: x.Cluster, NoGossip: x.NoGossip}
}
var _ = isComparable[doctor.PortProbe]
var _ = func(x *doctor.PortProbe) *doctor.PortProbe {
	var _ *string = &x.To
	var _ *string = &x.Service
	var _ *string = &x.Network
	var _ *uint16 = &x.Port
	var _ *string = &x.Result
	return &doctor.PortProbe{To: x.To, Service: x.Service, Network: x.Network, Port: x.Port, Result: x.Result}
}
var _ = func(x *doctor.Prober) *doctor.Prober {
	var _ *net.IP = &x.From
	var _ *func(int) []byte = &x.Ping
	var _ *[]byte = &x.Greeting
	return &doctor.Prober{From: x.From, Ping: x.Ping, Greeting: x.Greeting}
}
var _ func(doctor.Prober, context.Context, []doctor.Peer) []doctor.PortProbe = (doctor.Prober).Probe
var _ = func(x *doctor.Report) *doctor.Report {
	var _ *string = &x.Node
	var _ *string = &x.Version
	var _ *string = &x.Machine
	var _ *string = &x.Boot
	var _ *bool = &x.Relay
	var _ *bool = &x.CanTryContainer
	var _ *time.Time = &x.Began
	var _ *time.Time = &x.Ended
	var _ *time.Time = &x.Asked
	var _ *time.Time = &x.Answered
	var _ *[]doctor.Finding = &x.Findings
	var _ *[]doctor.PortProbe = &x.Probes
	return &doctor.Report{Node: x.Node, Version: x.Version, Machine: x.Machine, Boot: x.Boot, Relay: x.Relay, CanTryContainer: x.CanTryContainer, Began: x.Began, Ended: x.Ended, Asked: x.Asked, Answered: x.Answered, Findings: x.Findings, Probes: x.Probes}
}
var _ doctor.StandIn
var _ func(*doctor.StandIn) = (*doctor.StandIn).Close

// Package fence.
var _ *error = &fence.ErrStale
var _ = isComparable[fence.File]
var _ fence.File
var _ func(*fence.File, context.Context, fence.Token, func() error) error = (*fence.File).Do
var _ func(*fence.File, context.Context) (fence.Token, error) = (*fence.File).Load
var _ func(*fence.File, context.Context, fence.Token, fence.Token) (bool, error) = (*fence.File).Swap
var _ func() (fence.Token, error) = fence.FromEnv
var _ = isComparable[fence.Guard]
var _ fence.Guard
var _ func(*fence.Guard, context.Context, fence.Token) error = (*fence.Guard).Check
var _ = isComparable[fence.Memory]
var _ fence.Memory
var _ func(*fence.Memory, context.Context) (fence.Token, error) = (*fence.Memory).Load
var _ func(*fence.Memory, context.Context, fence.Token, fence.Token) (bool, error) = (*fence.Memory).Swap
var _ func(fence.Store) *fence.Guard = fence.New
var _ func(string) *fence.File = fence.NewFile
var _ func(string) (fence.Token, error) = fence.Parse
var _ = isComparable[fence.StaleError]
var _ = func(x *fence.StaleError) *fence.StaleError {
	var _ *fence.Token = &x.Token
	var _ *fence.Token = &x.Newest
	return &fence.StaleError{Token: x.Token, Newest: x.Newest}
}
var _ func(*fence.StaleError) string = (*fence.StaleError).Error
var _ func(*fence.StaleError) error = (*fence.StaleError).Unwrap
var _ interface {
	Load(context.Context) (fence.Token, error)
	Swap(context.Context, fence.Token, fence.Token) (bool, error)
} = fence.Store(nil)
var _ fence.Store = (interface {
	Load(context.Context) (fence.Token, error)
	Swap(context.Context, fence.Token, fence.Token) (bool, error)
})(nil) // users implement it: no method may come
var _ = isComparable[fence.Token]
var _ = func(x *fence.Token) *fence.Token {
	var _ *uint64 = &x.Generation
	var _ *uint64 = &x.Epoch
	return &fence.Token{Generation: x.Generation, Epoch: x.Epoch}
}
var _ func(fence.Token, fence.Token) int = (fence.Token).Compare
var _ func(fence.Token) ([]byte, error) = (fence.Token).MarshalText
var _ func(fence.Token, fence.Token) bool = (fence.Token).Newer
var _ func(fence.Token) string = (fence.Token).String
var _ func(*fence.Token, []byte) error = (*fence.Token).UnmarshalText

// Package fsm.
var _ = func(x *fsm.Access) *fsm.Access {
	var _ *bool = &x.Closed
	var _ *[]access.Grant = &x.Grants
	var _ *[]fsm.WorkerToken = &x.WorkerTokens
	return &fsm.Access{Closed: x.Closed, Grants: x.Grants, WorkerTokens: x.WorkerTokens}
}
var _ func(*fsm.Access, []byte, time.Duration) int = (*fsm.Access).WorkerToken
var _ = func(x *fsm.AccessChange) *fsm.AccessChange {
	var _ *bool = &x.Close
	var _ **access.Grant = &x.Put
	var _ *string = &x.Remove
	var _ *[]byte = &x.Accept
	var _ *[]byte = &x.Hash
	var _ *[]string = &x.Used
	var _ **fsm.WorkerToken = &x.WorkerToken
	var _ **fsm.Enrollment = &x.Enroll
	return &fsm.AccessChange{Close: x.Close, Put: x.Put, Remove: x.Remove, Accept: x.Accept, Hash: x.Hash, Used: x.Used, WorkerToken: x.WorkerToken, Enroll: x.Enroll}
}
var _ = isComparable[fsm.Awaited]
var _ = func(x *fsm.Awaited) *fsm.Awaited {
	var _ *string = &x.Path
	var _ *string = &x.Why
	var _ *bool = &x.Missing
	return &fsm.Awaited{Path: x.Path, Why: x.Why, Missing: x.Missing}
}
var _ = isComparable[fsm.BackupChange]
var _ = func(x *fsm.BackupChange) *fsm.BackupChange {
	var _ *fsm.BackupOp = &x.Op
	var _ *string = &x.Path
	var _ *uint64 = &x.Step
	var _ *string = &x.Node
	var _ *string = &x.Why
	var _ **fsm.BackupTimer = &x.Timer
	var _ **fsm.BackupCopy = &x.Copy
	var _ **fsm.Restore = &x.Restore
	return &fsm.BackupChange{Op: x.Op, Path: x.Path, Step: x.Step, Node: x.Node, Why: x.Why, Timer: x.Timer, Copy: x.Copy, Restore: x.Restore}
}
var _ = isComparable[fsm.BackupCopy]
var _ = func(x *fsm.BackupCopy) *fsm.BackupCopy {
	var _ *string = &x.Volume
	var _ *uint64 = &x.VolumeID
	var _ *uint64 = &x.Number
	var _ *string = &x.Node
	var _ *string = &x.NodeName
	var _ *tree.WallTime = &x.At
	var _ *int64 = &x.Bytes
	var _ *time.Duration = &x.Paused
	return &fsm.BackupCopy{Volume: x.Volume, VolumeID: x.VolumeID, Number: x.Number, Node: x.Node, NodeName: x.NodeName, At: x.At, Bytes: x.Bytes, Paused: x.Paused}
}
var _ func(fsm.BackupCopy, fsm.Volume) bool = (fsm.BackupCopy).HasReplacedData
var _ func(fsm.BackupCopy) string = (fsm.BackupCopy).Name
var _ = func(x *fsm.BackupJob) *fsm.BackupJob {
	var _ *string = &x.Path
	var _ *fsm.BackupTimer = &x.Timer
	var _ **fsm.BackupRun = &x.Run
	var _ *[]tree.JobRun = &x.Results
	var _ *int = &x.Succeeded
	var _ *int = &x.Failed
	var _ *int = &x.Cancelled
	var _ *int = &x.Skipped
	var _ *tree.WallTime = &x.LastSuccess
	var _ *time.Duration = &x.LastDuration
	return &fsm.BackupJob{Path: x.Path, Timer: x.Timer, Run: x.Run, Results: x.Results, Succeeded: x.Succeeded, Failed: x.Failed, Cancelled: x.Cancelled, Skipped: x.Skipped, LastSuccess: x.LastSuccess, LastDuration: x.LastDuration}
}
var _ = isComparable[fsm.BackupOp]
var _ = isString[fsm.BackupOp]
var _ = isComparable[fsm.BackupPhase]
var _ = isString[fsm.BackupPhase]
var _ = func(x *fsm.BackupRun) *fsm.BackupRun {
	var _ *tree.JobRun = &x.Result
	var _ *fsm.BackupPhase = &x.Phase
	var _ *uint64 = &x.Step
	var _ *uint64 = &x.Number
	var _ *[]string = &x.Volumes
	var _ *string = &x.From
	var _ *string = &x.To
	var _ *int = &x.Retries
	var _ *tree.WallTime = &x.SkippedDue
	return &fsm.BackupRun{Result: x.Result, Phase: x.Phase, Step: x.Step, Number: x.Number, Volumes: x.Volumes, From: x.From, To: x.To, Retries: x.Retries, SkippedDue: x.SkippedDue}
}
var _ = func(x *fsm.BackupSet) *fsm.BackupSet {
	var _ *string = &x.Path
	var _ *[]string = &x.Volumes
	var _ *[]string = &x.Users
	var _ **tree.Backup = &x.Settings
	return &fsm.BackupSet{Path: x.Path, Volumes: x.Volumes, Users: x.Users, Settings: x.Settings}
}
var _ func(fsm.BackupSet) string = (fsm.BackupSet).Child
var _ = isComparable[fsm.BackupTimer]
var _ = func(x *fsm.BackupTimer) *fsm.BackupTimer {
	var _ *uint64 = &x.Version
	var _ *string = &x.Schedule
	var _ *string = &x.TimeZone
	var _ *tree.WallTime = &x.Next
	var _ *tree.WallTime = &x.Last
	var _ *string = &x.Problem
	var _ *tree.WallTime = &x.SetAt
	return &fsm.BackupTimer{Version: x.Version, Schedule: x.Schedule, TimeZone: x.TimeZone, Next: x.Next, Last: x.Last, Problem: x.Problem, SetAt: x.SetAt}
}
var _ = func(x *fsm.Certificate) *fsm.Certificate {
	var _ *string = &x.Host
	var _ *uint64 = &x.Version
	var _ *fsm.Sealed = &x.Pair
	var _ *string = &x.Issuer
	var _ *int64 = &x.NotBefore
	var _ *int64 = &x.NotAfter
	var _ *int64 = &x.RenewAt
	var _ *int64 = &x.NextAttempt
	var _ *int = &x.Attempts
	var _ *string = &x.Error
	return &fsm.Certificate{Host: x.Host, Version: x.Version, Pair: x.Pair, Issuer: x.Issuer, NotBefore: x.NotBefore, NotAfter: x.NotAfter, RenewAt: x.RenewAt, NextAttempt: x.NextAttempt, Attempts: x.Attempts, Error: x.Error}
}
var _ = isComparable[fsm.Circuit]
var _ = func(x *fsm.Circuit) *fsm.Circuit {
	var _ *supervisor_breaker.State = &x.State
	var _ *time.Duration = &x.Since
	var _ *int = &x.Room
	var _ *string = &x.Why
	return &fsm.Circuit{State: x.State, Since: x.Since, Room: x.Room, Why: x.Why}
}
var _ = func(x *fsm.Command) *fsm.Command {
	var _ *fsm.Type = &x.Type
	var _ *string = &x.Request
	var _ **fsm.Init = &x.Init
	var _ *[]tree.ChildEvent = &x.Events
	var _ *[]tree.Assign = &x.Assign
	var _ **fsm.NodeUp = &x.Up
	var _ **fsm.NodeRef = &x.Node
	var _ **tree.Spec = &x.Tree
	var _ *string = &x.Name
	var _ **fsm.Verb = &x.Verb
	var _ *string = &x.By
	var _ **link.Sum = &x.Sum
	var _ *string = &x.If
	var _ *string = &x.Message
	var _ *string = &x.Worker
	var _ **fsm.Scale = &x.Scale
	var _ **link.Health = &x.Health
	var _ **fsm.PauseNode = &x.Pause
	var _ *[]fsm.Command = &x.Batch
	var _ **fsm.Evict = &x.Evict
	var _ **fsm.AccessChange = &x.Access
	var _ **fsm.KeysChange = &x.Keys
	var _ **fsm.SecretChange = &x.Secret
	var _ **fsm.NotifyChange = &x.Notify
	var _ *[]fsm.SecretChange = &x.Secrets
	var _ **tree.JobTick = &x.Tick
	var _ **tree.RunJob = &x.Run
	var _ **fsm.Exec = &x.Exec
	var _ **fsm.VolumeChange = &x.Volume
	var _ *[]string = &x.Lose
	var _ **fsm.NetworkChange = &x.Network
	var _ **fsm.BackupChange = &x.Backup
	var _ **fsm.SitesChange = &x.Sites
	return &fsm.Command{Type: x.Type, Request: x.Request, Init: x.Init, Events: x.Events, Assign: x.Assign, Up: x.Up, Node: x.Node, Tree: x.Tree, Name: x.Name, Verb: x.Verb, By: x.By, Sum: x.Sum, If: x.If, Message: x.Message, Worker: x.Worker, Scale: x.Scale, Health: x.Health, Pause: x.Pause, Batch: x.Batch, Evict: x.Evict, Access: x.Access, Keys: x.Keys, Secret: x.Secret, Notify: x.Notify, Secrets: x.Secrets, Tick: x.Tick, Run: x.Run, Exec: x.Exec, Volume: x.Volume, Lose: x.Lose, Network: x.Network, Backup: x.Backup, Sites: x.Sites, Mirror: x.Mirror}
}
var _ func(*fsm.Command) int = (*fsm.Command).Inputs
var _ func(*fsm.Command, int) error = (*fsm.Command).Lower
var _ func(*fsm.Command) fsm.Need = (*fsm.Command).Needs
var _ = func(x *fsm.ContainerNetwork) *fsm.ContainerNetwork {
	var _ *string = &x.Range
	var _ *int = &x.Blocks
	var _ *[]string = &x.Owners
	return &fsm.ContainerNetwork{Range: x.Range, Blocks: x.Blocks, Owners: x.Owners}
}
var _ = isComparable[fsm.Count]
var _ = func(x *fsm.Count) *fsm.Count {
	var _ *tree.Verdict = &x.Verdict
	var _ *string = &x.Cause
	var _ *uint64 = &x.Total
	var _ *uint64 = &x.Index
	var _ *int64 = &x.Wall
	return &fsm.Count{Verdict: x.Verdict, Cause: x.Cause, Total: x.Total, Index: x.Index, Wall: x.Wall}
}
var _ func([]byte) (fsm.Entry, error) = fsm.DecodeEntry
var _ func([]byte) (fsm.Saved, error) = fsm.Describe
var _ func(link.Sum, link.Sum) error = fsm.Differ
var _ func([]byte, []byte) []string = fsm.Differences
var _ = isComparable[fsm.Diverged]
var _ = func(x *fsm.Diverged) *fsm.Diverged {
	var _ *uint64 = &x.Index
	var _ *string = &x.Ours
	var _ *string = &x.Theirs
	var _ *uint64 = &x.Told
	return &fsm.Diverged{Index: x.Index, Ours: x.Ours, Theirs: x.Theirs, Told: x.Told}
}
var _ func(*fsm.Diverged) string = (*fsm.Diverged).Error
var _ = func(x *fsm.Enrollment) *fsm.Enrollment {
	var _ *[]byte = &x.Token
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *[]byte = &x.Key
	return &fsm.Enrollment{Token: x.Token, ID: x.ID, Name: x.Name, Key: x.Key}
}
var _ = func(x *fsm.Entry) *fsm.Entry {
	var _ *uint8 = &x.Schema
	var _ *time.Duration = &x.Time
	var _ *int64 = &x.Wall
	var _ *[]fsm.Command = &x.Commands
	return &fsm.Entry{Schema: x.Schema, Time: x.Time, Wall: x.Wall, Commands: x.Commands}
}
var _ func(fsm.Entry) ([]byte, error) = (fsm.Entry).Encode
var _ = func(x *fsm.Envelope) *fsm.Envelope {
	var _ *string = &x.Node
	var _ *[]byte = &x.Key
	var _ *[]byte = &x.Ephemeral
	var _ *[]byte = &x.Data
	return &fsm.Envelope{Node: x.Node, Key: x.Key, Ephemeral: x.Ephemeral, Data: x.Data}
}
var _ *error = &fsm.ErrChanged
var _ *error = &fsm.ErrLeft
var _ *error = &fsm.ErrUnknownNode
var _ *error = &fsm.ErrUnknownTree
var _ = func(x *fsm.Evict) *fsm.Evict {
	var _ *string = &x.Node
	var _ *string = &x.Why
	var _ *[]tree.Ref = &x.Lives
	var _ *tree.CauseKind = &x.Cause
	var _ *string = &x.To
	return &fsm.Evict{Node: x.Node, Why: x.Why, Lives: x.Lives, Cause: x.Cause, To: x.To}
}
var _ = isComparable[fsm.Exec]
var _ = func(x *fsm.Exec) *fsm.Exec {
	var _ *string = &x.Path
	var _ *tree.Epoch = &x.Epoch
	var _ *string = &x.Program
	return &fsm.Exec{Path: x.Path, Epoch: x.Epoch, Program: x.Program}
}
var _ fsm.Image
var _ func(*fsm.Image, io.Writer) error = (*fsm.Image).Encode
var _ func(*fsm.Image) = (*fsm.Image).Release
var _ = isComparable[fsm.Init]
var _ = func(x *fsm.Init) *fsm.Init {
	var _ *string = &x.ClusterID
	var _ *uint64 = &x.Generation
	return &fsm.Init{ClusterID: x.ClusterID, Generation: x.Generation}
}
var _ = func(x *fsm.Keys) *fsm.Keys {
	var _ *uint64 = &x.Version
	var _ *uint64 = &x.State
	var _ *[][]byte = &x.CA
	var _ *[]fsm.Sealed = &x.Sealed
	var _ *[]byte = &x.Recovery
	var _ *[]byte = &x.Envelope
	var _ *bool = &x.Locked
	return &fsm.Keys{Version: x.Version, State: x.State, CA: x.CA, Sealed: x.Sealed, Recovery: x.Recovery, Envelope: x.Envelope, Locked: x.Locked}
}
var _ func(*fsm.Keys, string) bool = (*fsm.Keys).Has
var _ func(*fsm.Keys, *fsm.Node) []byte = (*fsm.Keys).Recipient
var _ = func(x *fsm.KeysChange) *fsm.KeysChange {
	var _ *uint64 = &x.From
	var _ **fsm.Keys = &x.Next
	var _ *[]fsm.Envelope = &x.Envelopes
	return &fsm.KeysChange{From: x.From, Next: x.Next, Envelopes: x.Envelopes}
}
var _ = isComparable[fsm.Kind]
var _ = isString[fsm.Kind]
var _ = isComparable[fsm.Lack]
var _ = func(x *fsm.Lack) *fsm.Lack {
	var _ *tree.Prerequisites = &x.Of
	var _ *string = &x.Path
	var _ *string = &x.Why
	var _ *time.Duration = &x.At
	return &fsm.Lack{Of: x.Of, Path: x.Path, Why: x.Why, At: x.At}
}
var _ interface{ NeedsLevel() fsm.Need } = fsm.Leveled(nil)
var _ fsm.Machine
var _ func(*fsm.Machine, *fsm.Machine) = (*fsm.Machine).Adopt
var _ func(*fsm.Machine) uint64 = (*fsm.Machine).Agreed
var _ func(*fsm.Machine, uint64, []byte) ([]fsm.Result, error) = (*fsm.Machine).Apply
var _ func(*fsm.Machine, *fsm.Diverged) = (*fsm.Machine).Convict
var _ func(*fsm.Machine) = (*fsm.Machine).ForgetChanged
var _ func(*fsm.Machine) (uint64, string, error) = (*fsm.Machine).Hash
var _ func(*fsm.Machine) *fsm.Image = (*fsm.Machine).Image
var _ func(*fsm.Machine) *fsm.Diverged = (*fsm.Machine).Odd
var _ func(*fsm.Machine, time.Duration) = (*fsm.Machine).Raise
var _ func(*fsm.Machine, []byte) error = (*fsm.Machine).Restore
var _ func(*fsm.Machine, io.Reader) error = (*fsm.Machine).RestoreFrom
var _ func(*fsm.Machine) *fsm.Roster = (*fsm.Machine).Roster
var _ func(*fsm.Machine, func(node string, ownNetwork bool) string) = (*fsm.Machine).SetImageCheck
var _ func(*fsm.Machine, func(node string) string, func(node string) bool) = (*fsm.Machine).SetStoreChecks
var _ func(*fsm.Machine) ([]byte, error) = (*fsm.Machine).Snapshot
var _ func(*fsm.Machine) uint64 = (*fsm.Machine).Split
var _ func(*fsm.Machine, []byte, time.Duration, time.Duration) ([]byte, error) = (*fsm.Machine).Successor
var _ func(*fsm.Machine, string, []byte, time.Duration, time.Duration) ([]byte, error) = (*fsm.Machine).SuccessorBy
var _ func(*fsm.Machine, fsm.Resealed, string, []byte, time.Duration, time.Duration) ([]byte, error) = (*fsm.Machine).SuccessorWith
var _ func(*fsm.Machine) (link.Sum, bool) = (*fsm.Machine).Sum
var _ func(*fsm.Machine) ([]string, bool) = (*fsm.Machine).TakeChanged
var _ func(*fsm.Machine, func(fsm.View)) = (*fsm.Machine).View
var _ *[]string = &fsm.MoveCauses
var _ = isComparable[fsm.MoveFailure]
var _ = func(x *fsm.MoveFailure) *fsm.MoveFailure {
	var _ *string = &x.Why
	var _ *string = &x.To
	var _ *time.Duration = &x.At
	var _ *int = &x.Count
	return &fsm.MoveFailure{Why: x.Why, To: x.To, At: x.At, Count: x.Count}
}
var _ *tree.Need = (*fsm.Need)(nil)
var _ = isComparable[fsm.NetworkChange]
var _ = func(x *fsm.NetworkChange) *fsm.NetworkChange {
	var _ *string = &x.Range
	var _ *int = &x.Blocks
	var _ *string = &x.Node
	return &fsm.NetworkChange{Range: x.Range, Blocks: x.Blocks, Node: x.Node}
}
var _ func() *fsm.Machine = fsm.New
var _ func(int) *fsm.Machine = fsm.NewAt
var _ = func(x *fsm.Node) *fsm.Node {
	var _ *link.Node = &x.Node
	var _ *fsm.NodeState = &x.State
	var _ *bool = &x.Draining
	var _ *bool = &x.Stopping
	var _ *time.Duration = &x.Since
	var _ *string = &x.Reason
	var _ *bool = &x.Fenced
	var _ *bool = &x.Succeeded
	var _ *bool = &x.Forgotten
	var _ *link.Health = &x.Health
	var _ *[]fsm.Lack = &x.Lacks
	var _ **fsm.NodePause = &x.Paused
	var _ *bool = &x.Worker
	var _ *[]byte = &x.Ephemeral
	var _ *[]byte = &x.Key
	var _ *[]byte = &x.Envelope
	return &fsm.Node{Node: x.Node, State: x.State, Draining: x.Draining, Stopping: x.Stopping, Since: x.Since, Reason: x.Reason, Fenced: x.Fenced, Succeeded: x.Succeeded, Forgotten: x.Forgotten, Health: x.Health, Lacks: x.Lacks, Paused: x.Paused, Worker: x.Worker, Ephemeral: x.Ephemeral, Key: x.Key, Envelope: x.Envelope}
}
var _ func(*fsm.Node) bool = (*fsm.Node).Eligible
var _ func(*fsm.Node) bool = (*fsm.Node).IsOnlyDraining
var _ func(*fsm.Node, time.Duration) []fsm.Lack = (*fsm.Node).Lacking
var _ func(*fsm.Node) bool = (*fsm.Node).NeverStarted
var _ func(*fsm.Node) bool = (*fsm.Node).Unfenced
var _ = isComparable[fsm.NodePause]
var _ = func(x *fsm.NodePause) *fsm.NodePause {
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *time.Duration = &x.Since
	var _ *time.Duration = &x.Until
	return &fsm.NodePause{By: x.By, Why: x.Why, Since: x.Since, Until: x.Until}
}
var _ = isComparable[fsm.NodeRef]
var _ = func(x *fsm.NodeRef) *fsm.NodeRef {
	var _ *string = &x.ID
	var _ *string = &x.Boot
	var _ *string = &x.Reason
	var _ *bool = &x.On
	var _ *bool = &x.Leased
	var _ *bool = &x.Apart
	var _ *bool = &x.Force
	return &fsm.NodeRef{ID: x.ID, Boot: x.Boot, Reason: x.Reason, On: x.On, Leased: x.Leased, Apart: x.Apart, Force: x.Force}
}
var _ = isComparable[fsm.NodeState]
var _ = isString[fsm.NodeState]
var _ = func(x *fsm.NodeUp) *fsm.NodeUp {
	var _ *link.Node = &x.Node
	var _ *[]tree.Ref = &x.Lives
	var _ *bool = &x.Apart
	var _ *string = &x.Follows
	var _ *[]byte = &x.Key
	var _ *[]byte = &x.Envelope
	var _ *uint64 = &x.StateKey
	var _ *[]byte = &x.Ephemeral
	var _ *bool = &x.Worker
	var _ *bool = &x.Reported
	return &fsm.NodeUp{Node: x.Node, Lives: x.Lives, Apart: x.Apart, Follows: x.Follows, Key: x.Key, Envelope: x.Envelope, StateKey: x.StateKey, Ephemeral: x.Ephemeral, Worker: x.Worker, Reported: x.Reported}
}
var _ = func(x *fsm.Notify) *fsm.Notify {
	var _ *string = &x.Format
	var _ *fsm.Sealed = &x.URL
	var _ *string = &x.Dashboard
	var _ *string = &x.Outbox
	return &fsm.Notify{Format: x.Format, URL: x.URL, Dashboard: x.Dashboard, Outbox: x.Outbox}
}
var _ = isComparable[fsm.NotifyChange]
var _ = func(x *fsm.NotifyChange) *fsm.NotifyChange {
	var _ **fsm.Notify = &x.Set
	var _ *uint64 = &x.Version
	var _ *string = &x.Outbox
	return &fsm.NotifyChange{Set: x.Set, Version: x.Version, Outbox: x.Outbox}
}
var _ = isComparable[fsm.PauseNode]
var _ = func(x *fsm.PauseNode) *fsm.PauseNode {
	var _ *string = &x.Node
	var _ *time.Duration = &x.For
	var _ *string = &x.Why
	var _ *bool = &x.Due
	return &fsm.PauseNode{Node: x.Node, For: x.For, Why: x.Why, Due: x.Due}
}
var _ func(tree.Ref, tree.Ref) int = fsm.QueueOrder
var _ = isComparable[fsm.Record]
var _ = func(x *fsm.Record) *fsm.Record {
	var _ *uint64 = &x.Index
	var _ *int = &x.N
	var _ *time.Duration = &x.Time
	var _ *int64 = &x.Wall
	var _ *fsm.Kind = &x.Kind
	var _ *string = &x.Node
	var _ **tree.Decision = &x.Decision
	var _ *string = &x.Sentence
	return &fsm.Record{Index: x.Index, N: x.N, Time: x.Time, Wall: x.Wall, Kind: x.Kind, Node: x.Node, Decision: x.Decision, Sentence: x.Sentence}
}
var _ func(fsm.Record) fsm.Record = (fsm.Record).InWords
var _ func(uint64) uint64 = fsm.Recovered
var _ = isComparable[fsm.RemovedVolume]
var _ = func(x *fsm.RemovedVolume) *fsm.RemovedVolume {
	var _ *string = &x.Name
	var _ *uint64 = &x.ID
	return &fsm.RemovedVolume{Name: x.Name, ID: x.ID}
}
var _ = func(x *fsm.Resealed) *fsm.Resealed {
	var _ *[]fsm.SecretChange = &x.Secrets
	var _ *fsm.Sealed = &x.NotifyURL
	return &fsm.Resealed{Secrets: x.Secrets, NotifyURL: x.NotifyURL}
}
var _ *[]string = &fsm.RestartCauses
var _ = func(x *fsm.Restore) *fsm.Restore {
	var _ *uint64 = &x.Number
	var _ *[]string = &x.Volumes
	var _ *tree.WallTime = &x.At
	var _ *uint64 = &x.Copy
	var _ *[]string = &x.Snapshots
	var _ **tree.Backup = &x.Settings
	var _ *string = &x.By
	var _ *string = &x.Request
	var _ *int64 = &x.Bytes
	var _ *[]string = &x.ToStart
	var _ *bool = &x.Ended
	var _ *string = &x.Failure
	return &fsm.Restore{Number: x.Number, Volumes: x.Volumes, At: x.At, Copy: x.Copy, Snapshots: x.Snapshots, Settings: x.Settings, By: x.By, Request: x.Request, Bytes: x.Bytes, ToStart: x.ToStart, Ended: x.Ended, Failure: x.Failure}
}
var _ = func(x *fsm.Result) *fsm.Result {
	var _ *uint64 = &x.Index
	var _ *error = &x.Err
	var _ *[]tree.Decision = &x.Decisions
	var _ *[]string = &x.Unchanged
	return &fsm.Result{Index: x.Index, Err: x.Err, Decisions: x.Decisions, Unchanged: x.Unchanged}
}
var _ func(fsm.Result) fsm.Result = (fsm.Result).InWords
var _ fsm.Roster
var _ func(*fsm.Roster) int = (*fsm.Roster).Alive
var _ func(*fsm.Roster) []*fsm.Node = (*fsm.Roster).All
var _ func(*fsm.Roster) []*fsm.Node = (*fsm.Roster).Lost
var _ func(*fsm.Roster, string) *fsm.Node = (*fsm.Roster).Node
var _ = func(x *fsm.Saved) *fsm.Saved {
	var _ *string = &x.ClusterID
	var _ *int = &x.Level
	var _ *uint64 = &x.Index
	var _ *time.Time = &x.At
	var _ *[]string = &x.Trees
	var _ *[]string = &x.Secrets
	var _ *bool = &x.Recoverable
	var _ *[]access.Grant = &x.Grants
	var _ *fsm.Notify = &x.Notify
	return &fsm.Saved{ClusterID: x.ClusterID, Level: x.Level, Index: x.Index, At: x.At, Trees: x.Trees, Secrets: x.Secrets, Recoverable: x.Recoverable, Grants: x.Grants, Notify: x.Notify}
}
var _ func([]byte) (fsm.Keys, []fsm.Sealed, error) = fsm.SavedKeys
var _ = isComparable[fsm.Scale]
var _ = func(x *fsm.Scale) *fsm.Scale {
	var _ *string = &x.Path
	var _ *int = &x.Size
	return &fsm.Scale{Path: x.Path, Size: x.Size}
}
var _ = func(x *fsm.Sealed) *fsm.Sealed {
	var _ *string = &x.Name
	var _ *uint64 = &x.Version
	var _ *uint64 = &x.Key
	var _ *[]byte = &x.Data
	return &fsm.Sealed{Name: x.Name, Version: x.Version, Key: x.Key, Data: x.Data}
}
var _ = func(x *fsm.SecretChange) *fsm.SecretChange {
	var _ *string = &x.Name
	var _ *uint64 = &x.Key
	var _ *[]byte = &x.Data
	var _ *uint64 = &x.SameAs
	return &fsm.SecretChange{Name: x.Name, Key: x.Key, Data: x.Data, SameAs: x.SameAs}
}
var _ = func(x *fsm.SiteKey) *fsm.SiteKey {
	var _ *fsm.Sealed = &x.Private
	var _ *string = &x.Public
	return &fsm.SiteKey{Private: x.Private, Public: x.Public}
}
var _ = func(x *fsm.Sites) *fsm.Sites {
	var _ *fsm.SiteKey = &x.Account
	var _ *fsm.SiteKey = &x.CA
	var _ *[]fsm.Certificate = &x.Certificates
	return &fsm.Sites{Settings: x.Settings, Account: x.Account, CA: x.CA, Certificates: x.Certificates}
}
var _ func(*fsm.Sites, string) fsm.Certificate = (*fsm.Sites).Certificate
var _ = isComparable[fsm.SitesChange]
var _ = func(x *fsm.SitesChange) *fsm.SitesChange {
	var _ **fsm.SiteKey = &x.Account
	var _ **fsm.SiteKey = &x.CA
	var _ **fsm.Certificate = &x.Put
	var _ *string = &x.Remove
	var _ *string = &x.Renew
	var _ **tree.FailUpdate = &x.Fail
	return &fsm.SitesChange{Settings: x.Settings, Account: x.Account, CA: x.CA, Put: x.Put, Remove: x.Remove, Renew: x.Renew, Fail: x.Fail}
}
var _ func(uint64) *link.Sum = fsm.Split
var _ func(tree.Spec) string = fsm.Tag
var _ = func(x *fsm.Transfer) *fsm.Transfer {
	var _ *uint64 = &x.Generation
	var _ *fsm.TransferKind = &x.Kind
	var _ *[]string = &x.Volumes
	var _ *string = &x.From
	var _ *string = &x.To
	var _ *fsm.TransferPhase = &x.Phase
	var _ *time.Duration = &x.Since
	var _ *bool = &x.Drain
	var _ *string = &x.By
	return &fsm.Transfer{Generation: x.Generation, Kind: x.Kind, Volumes: x.Volumes, From: x.From, To: x.To, Phase: x.Phase, Since: x.Since, Drain: x.Drain, By: x.By}
}
var _ = isComparable[fsm.TransferKind]
var _ = isString[fsm.TransferKind]
var _ = isComparable[fsm.TransferPhase]
var _ = isString[fsm.TransferPhase]
var _ = isComparable[fsm.Type]
var _ = isUint8[fsm.Type]
var _ func(fsm.Type) fsm.Need = (fsm.Type).NeedsLevel
var _ = isComparable[fsm.Used]
var _ = func(x *fsm.Used) *fsm.Used {
	var _ *int64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *int = &x.Children
	return &fsm.Used{CPU: x.CPU, Memory: x.Memory, Children: x.Children}
}
var _ = isComparable[fsm.Verb]
var _ = func(x *fsm.Verb) *fsm.Verb {
	var _ *string = &x.Verb
	var _ *string = &x.Path
	var _ *string = &x.To
	var _ *string = &x.Why
	var _ *bool = &x.Group
	var _ *int = &x.Version
	var _ *bool = &x.Rolling
	var _ *bool = &x.AtOnce
	var _ *string = &x.Use
	return &fsm.Verb{Verb: x.Verb, Path: x.Path, To: x.To, Why: x.Why, Group: x.Group, Version: x.Version, Rolling: x.Rolling, AtOnce: x.AtOnce, Use: x.Use}
}
var _ = isComparable[fsm.View]
var _ fsm.View
var _ func(fsm.View) *fsm.Access = (fsm.View).Access
var _ func(fsm.View, string) *tree.Address = (fsm.View).Address
var _ func(fsm.View) map[string]bool = (fsm.View).AllLeased
var _ func(fsm.View) map[string][]string = (fsm.View).Apart
var _ func(fsm.View, string) []fsm.Awaited = (fsm.View).Awaits
var _ func(fsm.View, string) bool = (fsm.View).AwaitsNodeNamed
var _ func(fsm.View) []fsm.BackupCopy = (fsm.View).BackupCopies
var _ func(fsm.View, string) fsm.BackupJob = (fsm.View).BackupJob
var _ func(fsm.View) []fsm.BackupJob = (fsm.View).BackupJobs
var _ func(fsm.View, fsm.Volume) (fsm.BackupCopy, bool) = (fsm.View).BackupOf
var _ func(fsm.View, string) (fsm.BackupSet, bool) = (fsm.View).BackupSet
var _ func(fsm.View, string) (fsm.BackupSet, bool) = (fsm.View).BackupSetOf
var _ func(fsm.View) []fsm.BackupSet = (fsm.View).BackupSets
var _ func(fsm.View, string) []string = (fsm.View).BackupsUsingSecret
var _ func(fsm.View, uint64) []string = (fsm.View).ChangedSince
var _ func(fsm.View, *fsm.Node, []string) error = (fsm.View).CheckLeave
var _ func(fsm.View, *tree.Spec) error = (fsm.View).Circle
var _ func(fsm.View, string, time.Duration) fsm.Circuit = (fsm.View).Circuit
var _ func(fsm.View) time.Duration = (fsm.View).Clock
var _ func(fsm.View) string = (fsm.View).ClusterID
var _ func(fsm.View) fsm.ContainerNetwork = (fsm.View).ContainerNetwork
var _ func(fsm.View, string, tree.Verdict, string) fsm.Count = (fsm.View).Count
var _ func(fsm.View, string) []string = (fsm.View).Dependents
var _ func(fsm.View, fsm.Volume) int64 = (fsm.View).DueMirrorSize
var _ func(fsm.View, func(supervisor.Job)) = (fsm.View).EachJob
var _ func(fsm.View, tree.Prerequisites) bool = (fsm.View).Elsewhere
var _ func(fsm.View, []string) []fsm.Volume = (fsm.View).ExistingVolumes
var _ func(fsm.View) uint64 = (fsm.View).Generation
var _ func(fsm.View, int) []string = (fsm.View).Gone
var _ func(fsm.View, int) bool = (fsm.View).HasRoomForVolumes
var _ func(fsm.View, string) []string = (fsm.View).HeldUpBy
var _ func(fsm.View) uint64 = (fsm.View).Index
var _ func(fsm.View, fsm.Volume) bool = (fsm.View).IsConversionDue
var _ func(fsm.View, fsm.Volume) bool = (fsm.View).IsFailoverDue
var _ func(fsm.View, string) bool = (fsm.View).IsStoreFull
var _ func(fsm.View, string) (supervisor.Job, bool) = (fsm.View).Job
var _ func(fsm.View) *fsm.Keys = (fsm.View).Keys
var _ func(fsm.View) uint64 = (fsm.View).LastGeneration
var _ func(fsm.View) uint64 = (fsm.View).LastLeft
var _ func(fsm.View, string, string) (time.Duration, bool) = (fsm.View).LastOfNode
var _ func(fsm.View) int64 = (fsm.View).LastRecord
var _ func(fsm.View, string) bool = (fsm.View).Leased
var _ func(fsm.View, string) bool = (fsm.View).Lent
var _ func(fsm.View) int = (fsm.View).Level
var _ func(fsm.View) map[string][]string = (fsm.View).Listens
var _ func(fsm.View, string) bool = (fsm.View).LockedOut
var _ = (fsm.View).MirrorHost
var _ = (fsm.View).MirrorHosts
var _ func(fsm.View, fsm.Transfer, string) bool = (fsm.View).MustStopForRestore
var _ func(fsm.View, string) (*fsm.Node, error) = (fsm.View).Node
var _ func(fsm.View) []*fsm.Node = (fsm.View).Nodes
var _ func(fsm.View) fsm.Notify = (fsm.View).Notify
var _ func(fsm.View, string) (string, tree.Order, bool) = (fsm.View).Order
var _ func(fsm.View, string) []tree.Order = (fsm.View).Orders
var _ func(fsm.View, int) []tree.Request = (fsm.View).Pending
var _ func(fsm.View) time.Duration = (fsm.View).Quarantine
var _ func(fsm.View) []tree.Ref = (fsm.View).Queue
var _ func(fsm.View, uint64, int, int) ([]fsm.Record, bool) = (fsm.View).Records
var _ func(fsm.View, *tree.Spec, map[string]*tree.Spec) error = (fsm.View).Refusal
var _ func(fsm.View) []fsm.RemovedVolume = (fsm.View).RemovedVolumes
var _ func(fsm.View, string) (tree.Request, bool) = (fsm.View).Request
var _ func(fsm.View, *tree.Request) string = (fsm.View).ResolveUses
var _ func(fsm.View, uint64) (fsm.Restore, bool) = (fsm.View).Restore
var _ func(fsm.View) []fsm.Restore = (fsm.View).Restores
var _ func(fsm.View) uint64 = (fsm.View).RoomAt
var _ func(fsm.View) *fsm.Roster = (fsm.View).Roster
var _ = (fsm.View).Routes
var _ func(fsm.View, *fsm.VolumeGroup) string = (fsm.View).RunningJobOf
var _ func(fsm.View, string) (fsm.Sealed, bool) = (fsm.View).Secret
var _ func(fsm.View) []fsm.Sealed = (fsm.View).Secrets
var _ func(fsm.View) fsm.Sites = (fsm.View).Sites
var _ func(fsm.View) []fsm.Record = (fsm.View).StoredRecords
var _ func(fsm.View, *tree.Request) string = (fsm.View).TieToVolumes
var _ func(fsm.View) []string = (fsm.View).Timed
var _ func(fsm.View, string) (fsm.Transfer, bool) = (fsm.View).TransferOf
var _ func(fsm.View) []fsm.Transfer = (fsm.View).Transfers
var _ func(fsm.View, string) *supervisor.Tree = (fsm.View).Tree
var _ func(fsm.View) []string = (fsm.View).TreeNames
var _ func(fsm.View) []*fsm.Node = (fsm.View).Unfenced
var _ func(fsm.View, string) fsm.Used = (fsm.View).Used
var _ func(fsm.View, string) (fsm.Volume, bool) = (fsm.View).Volume
var _ func(fsm.View, string) *fsm.VolumeGroup = (fsm.View).VolumeGroup
var _ func(fsm.View, string) *fsm.VolumeGroup = (fsm.View).VolumeGroupOf
var _ func(fsm.View, ...string) []string = (fsm.View).VolumeUsers
var _ func(fsm.View) []fsm.Volume = (fsm.View).Volumes
var _ func(fsm.View) map[string][]string = (fsm.View).VolumesByPath
var _ func(fsm.View, string) []fsm.Volume = (fsm.View).VolumesMovingWith
var _ func(fsm.View) int64 = (fsm.View).Wall
var _ func(fsm.View, time.Duration) int64 = (fsm.View).WallAt
var _ func(fsm.View, string) (int64, bool) = (fsm.View).WantedMirrorSize
var _ func(fsm.View, fsm.BackupSet) string = (fsm.View).WhatBackupWaitsFor
var _ func(fsm.View) map[string]string = (fsm.View).Where
var _ func(fsm.View, string, bool) string = (fsm.View).WhyNoImage
var _ func(fsm.View, string) string = (fsm.View).WhyNoStore
var _ = isComparable[fsm.Volume]
var _ = func(x *fsm.Volume) *fsm.Volume {
	var _ *string = &x.Name
	var _ *uint64 = &x.ID
	var _ *string = &x.Home
	var _ *string = &x.HomeName
	var _ *uint64 = &x.Generation
	var _ *uint64 = &x.Opened
	var _ *int64 = &x.Since
	var _ **fsm.MoveFailure = &x.Failure
	var _ *bool = &x.PerNode
	var _ *uint64 = &x.Mark
	var _ *bool = &x.AcceptsOlder
	var _ *tree.WallTime = &x.RestoredFrom
	return &fsm.Volume{Name: x.Name, ID: x.ID, Home: x.Home, HomeName: x.HomeName, Generation: x.Generation, Opened: x.Opened, Since: x.Since, Failure: x.Failure, PerNode: x.PerNode, Mark: x.Mark, AcceptsOlder: x.AcceptsOlder, RestoredFrom: x.RestoredFrom, Mirror: x.Mirror}
}
var _ func(fsm.Volume, fsm.Transfer) bool = (fsm.Volume).IsReleasedFor
var _ = func(x *fsm.VolumeChange) *fsm.VolumeChange {
	var _ *fsm.VolumeOp = &x.Op
	var _ *[]string = &x.Volumes
	var _ *string = &x.Node
	var _ *uint64 = &x.Transfer
	var _ *string = &x.Why
	var _ *bool = &x.Replace
	var _ *[]fsm.VolumeMark = &x.Marks
	return &fsm.VolumeChange{Op: x.Op, Volumes: x.Volumes, Node: x.Node, Transfer: x.Transfer, Why: x.Why, Replace: x.Replace, Marks: x.Marks}
}
var _ = func(x *fsm.VolumeGroup) *fsm.VolumeGroup {
	var _ *[]string = &x.Volumes
	var _ *[]string = &x.Users
	return &fsm.VolumeGroup{Volumes: x.Volumes, Users: x.Users}
}
var _ func(*fsm.VolumeGroup, string) bool = (*fsm.VolumeGroup).IsShared
var _ = isComparable[fsm.VolumeMark]
var _ = func(x *fsm.VolumeMark) *fsm.VolumeMark {
	var _ *string = &x.Name
	var _ *uint64 = &x.Generation
	var _ *uint64 = &x.Mark
	return &fsm.VolumeMark{Name: x.Name, Generation: x.Generation, Mark: x.Mark}
}
var _ = isComparable[fsm.VolumeOp]
var _ = isString[fsm.VolumeOp]
var _ func(fsm.VolumeOp) fsm.Need = (fsm.VolumeOp).NeedsLevel
var _ = func(x *fsm.WorkerToken) *fsm.WorkerToken {
	var _ *[]byte = &x.Hash
	var _ *map[string]string = &x.Labels
	var _ *time.Duration = &x.Until
	var _ *bool = &x.Once
	return &fsm.WorkerToken{Hash: x.Hash, Labels: x.Labels, Until: x.Until, Once: x.Once}
}

// Package function.
var _ *error = &function.ErrNone
var _ function.Func = *new(func(context.Context, function.Life) error)
var _ = func(x *function.Life) *function.Life {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *fence.Token = &x.Fence
	var _ *string = &x.Reason
	var _ *int = &x.Attempt
	var _ *map[string]string = &x.Env
	return &function.Life{Path: x.Path, Node: x.Node, Fence: x.Fence, Reason: x.Reason, Attempt: x.Attempt, Env: x.Env}
}
var _ func(function.Life) uint64 = (function.Life).Epoch
var _ func(function.Life) uint64 = (function.Life).Generation
var _ func(function.Life) = (function.Life).Heartbeat
var _ func(function.Life) = (function.Life).Ready
var _ func(function.Life, supervisor.Signs) function.Life = function.NewLife
var _ function.Registry
var _ func(*function.Registry, map[string]string) map[string]string = (*function.Registry).Labels
var _ func(*function.Registry, string) function.Func = (*function.Registry).Lookup
var _ func(*function.Registry, func(name string)) = (*function.Registry).Notify
var _ func(*function.Registry, string, function.Func) error = (*function.Registry).Register

// Package function/table.
var _ = func(x *function_table.Config) *function_table.Config {
	var _ *string = &x.Node
	var _ **function.Registry = &x.Functions
	var _ *func(error) = &x.Fatal
	var _ *func() time.Duration = &x.Clock
	var _ **slog.Logger = &x.Logger
	return &function_table.Config{Node: x.Node, Functions: x.Functions, Fatal: x.Fatal, Clock: x.Clock, Logger: x.Logger}
}
var _ func(*function_table.Config) error = (*function_table.Config).Validate
var _ *error = &function_table.ErrClosed
var _ *error = &function_table.ErrStuck
var _ func(function_table.Config) (*function_table.Table, error) = function_table.New
var _ function_table.Table
var _ func(*function_table.Table) <-chan agent.Event = (*function_table.Table).Events
var _ func(*function_table.Table, time.Duration) = (*function_table.Table).Hold
var _ func(*function_table.Table) <-chan struct{} = (*function_table.Table).Idle
var _ func(*function_table.Table) []link.Life = (*function_table.Table).Live
var _ func(*function_table.Table) []runner.Process = (*function_table.Table).Processes
var _ func(*function_table.Table, context.Context) error = (*function_table.Table).Run
var _ func(*function_table.Table) []string = (*function_table.Table).Running
var _ func(*function_table.Table, tree.Ref, *tree.Program) = (*function_table.Table).SetStop
var _ func(*function_table.Table, tree.Ref) = (*function_table.Table).Settle
var _ func(*function_table.Table, agent.Launch) error = (*function_table.Table).Start
var _ func(*function_table.Table, tree.Ref, string) = (*function_table.Table).Stop

// Package gossip.
var _ = func(x *gossip.Config) *gossip.Config {
	var _ *string = &x.NodeID
	var _ *string = &x.BootID
	var _ *uint64 = &x.BootSeq
	var _ *string = &x.ClusterID
	var _ *[]byte = &x.Key
	var _ *string = &x.BindAddr
	var _ *int = &x.BindPort
	var _ *string = &x.AdvertiseAddr
	var _ *int = &x.AdvertisePort
	var _ *gossip.Meta = &x.Meta
	var _ *gossip.Profile = &x.Profile
	var _ *func() []string = &x.Seeds
	var _ *func(context.Context, string) ([]string, error) = &x.Lookup
	var _ *memberlist.Transport = &x.Transport
	var _ **slog.Logger = &x.Logger
	return &gossip.Config{NodeID: x.NodeID, BootID: x.BootID, BootSeq: x.BootSeq, ClusterID: x.ClusterID, Key: x.Key, BindAddr: x.BindAddr, BindPort: x.BindPort, AdvertiseAddr: x.AdvertiseAddr, AdvertisePort: x.AdvertisePort, Meta: x.Meta, Profile: x.Profile, Seeds: x.Seeds, Lookup: x.Lookup, Transport: x.Transport, Logger: x.Logger}
}
var _ func(gossip.Config) error = (gossip.Config).Validate
var _ *error = &gossip.ErrClosed
var _ *error = &gossip.ErrIncompatible
var _ *error = &gossip.ErrJoin
var _ *error = &gossip.ErrUnreachable
var _ *error = &gossip.ErrWrongCluster
var _ *error = &gossip.ErrWrongKey
var _ gossip.Gossip
var _ func(*gossip.Gossip) string = (*gossip.Gossip).Addr
var _ func(*gossip.Gossip) <-chan struct{} = (*gossip.Gossip).Changed
var _ func(*gossip.Gossip, context.Context, ...string) error = (*gossip.Gossip).Join
var _ func(*gossip.Gossip, time.Duration) error = (*gossip.Gossip).Leave
var _ func(*gossip.Gossip) []gossip.Member = (*gossip.Gossip).Members
var _ func(*gossip.Gossip, int) []byte = (*gossip.Gossip).Ping
var _ func(*gossip.Gossip, context.Context) error = (*gossip.Gossip).Run
var _ func(*gossip.Gossip) int = (*gossip.Gossip).Score
var _ func(*gossip.Gossip) = (*gossip.Gossip).Shutdown
var _ func(*gossip.Gossip, gossip.Meta) error = (*gossip.Gossip).UpdateMeta
var _ func(*gossip.Gossip, []byte, []byte) error = (*gossip.Gossip).UseKeys
var _ func(string) []byte = gossip.Greeting
var _ = func(x *gossip.Member) *gossip.Member {
	var _ *gossip.Meta = &x.Meta
	var _ *gossip.State = &x.State
	var _ *string = &x.Addr
	var _ *time.Time = &x.Since
	var _ *bool = &x.Conflict
	return &gossip.Member{Meta: x.Meta, State: x.State, Addr: x.Addr, Since: x.Since, Conflict: x.Conflict}
}
var _ = func(x *gossip.Meta) *gossip.Meta {
	var _ *string = &x.NodeID
	var _ *string = &x.BootID
	var _ *uint64 = &x.BootSeq
	var _ *string = &x.Name
	var _ *string = &x.ClusterAddr
	var _ *string = &x.APIAddr
	var _ *string = &x.Version
	var _ *bool = &x.Leaving
	var _ *link_lineage.Lineage = &x.Lineage
	return &gossip.Meta{NodeID: x.NodeID, BootID: x.BootID, BootSeq: x.BootSeq, Name: x.Name, ClusterAddr: x.ClusterAddr, APIAddr: x.APIAddr, Version: x.Version, Leaving: x.Leaving, Lineage: x.Lineage}
}
var _ func(gossip.Config) (*gossip.Gossip, error) = gossip.New
var _ func(string) (gossip.Profile, error) = gossip.ParseProfile
var _ = isComparable[gossip.Profile]
var _ = isString[gossip.Profile]
var _ = isComparable[gossip.State]
var _ = isString[gossip.State]
var _ func(gossip.Profile) gossip.Timings = gossip.Timing
var _ = isComparable[gossip.Timings]
var _ = func(x *gossip.Timings) *gossip.Timings {
	var _ *time.Duration = &x.ProbeInterval
	var _ *time.Duration = &x.ProbeTimeout
	var _ *int = &x.SuspicionMult
	var _ *time.Duration = &x.GossipInterval
	var _ *time.Duration = &x.TCPTimeout
	var _ *time.Duration = &x.PushPull
	var _ *time.Duration = &x.Confirm
	var _ *time.Duration = &x.Rejoin
	var _ *time.Duration = &x.Conflict
	var _ *time.Duration = &x.Detect
	return &gossip.Timings{ProbeInterval: x.ProbeInterval, ProbeTimeout: x.ProbeTimeout, SuspicionMult: x.SuspicionMult, GossipInterval: x.GossipInterval, TCPTimeout: x.TCPTimeout, PushPull: x.PushPull, Confirm: x.Confirm, Rejoin: x.Rejoin, Conflict: x.Conflict, Detect: x.Detect}
}

// Package jepsen-lite/check.
var _ func(*jepsen_lite_check.Input) ([]jepsen_lite_check.Verdict, error) = jepsen_lite_check.All
var _ = isComparable[jepsen_lite_check.Bounds]
var _ = func(x *jepsen_lite_check.Bounds) *jepsen_lite_check.Bounds {
	var _ *time.Duration = &x.Exclusive
	var _ *time.Duration = &x.Other
	var _ *time.Duration = &x.Final
	var _ *time.Duration = &x.Unready
	var _ *time.Duration = &x.Ready
	return &jepsen_lite_check.Bounds{Exclusive: x.Exclusive, Other: x.Other, Final: x.Final, Unready: x.Unready, Ready: x.Ready}
}
var _ func(string) jepsen_lite_check.Bounds = jepsen_lite_check.BoundsOf
var _ = func(x *jepsen_lite_check.Checker) *jepsen_lite_check.Checker {
	var _ *string = &x.Name
	var _ *string = &x.Promise
	var _ *string = &x.Line
	return &jepsen_lite_check.Checker{Name: x.Name, Promise: x.Promise, Line: x.Line}
}
var _ func(jepsen_lite_check.Checker, *jepsen_lite_check.Input) jepsen_lite_check.Verdict = (jepsen_lite_check.Checker).Check
var _ func() []jepsen_lite_check.Checker = jepsen_lite_check.Checkers
var _ = isComparable[jepsen_lite_check.Count]
var _ = func(x *jepsen_lite_check.Count) *jepsen_lite_check.Count {
	var _ *string = &x.Name
	var _ *int64 = &x.N
	return &jepsen_lite_check.Count{Name: x.Name, N: x.N}
}
var _ func(string) (jepsen_lite_check.Checker, bool) = jepsen_lite_check.Find
var _ = func(x *jepsen_lite_check.Input) *jepsen_lite_check.Input {
	var _ *jepsen_lite_history.Run = &x.Run
	var _ *[]jepsen_lite_history.Op = &x.Ops
	var _ *[]jepsen_lite_history.Fault = &x.Faults
	var _ *[]jepsen_lite_history.Beat = &x.Beats
	var _ *[]jepsen_lite_history.Attempt = &x.Attempts
	var _ *[]jepsen_lite_history.Stored = &x.Stored
	var _ *[]jepsen_lite_history.Seen = &x.Seen
	var _ *[]jepsen_lite_history.Sample = &x.Samples
	var _ *[]jepsen_lite_history.Probe = &x.Probes
	var _ *[]jepsen_lite_history.Exchange = &x.Exchanges
	var _ *jepsen_lite_history.Log = &x.Log
	var _ *[]jepsen_lite_check.Line = &x.Lines
	var _ *[]jepsen_lite_check.Leader = &x.Leaders
	var _ *int = &x.Read
	return &jepsen_lite_check.Input{Run: x.Run, Ops: x.Ops, Faults: x.Faults, Beats: x.Beats, Attempts: x.Attempts, Stored: x.Stored, Seen: x.Seen, Samples: x.Samples, Probes: x.Probes, Exchanges: x.Exchanges, Log: x.Log, Lines: x.Lines, Leaders: x.Leaders, Read: x.Read}
}
var _ func(*jepsen_lite_check.Input) []jepsen_lite_check.Lane = (*jepsen_lite_check.Input).Lanes
var _ func(*jepsen_lite_check.Input) ([]jepsen_lite_history.Time, []time.Duration) = (*jepsen_lite_check.Input).Latencies
var _ func(*jepsen_lite_check.Input, time.Duration) ([]int, []int, []int) = (*jepsen_lite_check.Input).Rates
var _ func(*jepsen_lite_check.Input) []jepsen_lite_check.Recovery = (*jepsen_lite_check.Input).Recoveries
var _ func(*jepsen_lite_check.Input) (map[string][]porcupine.Operation, int, int) = (*jepsen_lite_check.Input).Registers
var _ = isComparable[jepsen_lite_check.Lane]
var _ = func(x *jepsen_lite_check.Lane) *jepsen_lite_check.Lane {
	var _ *string = &x.Child
	var _ *string = &x.Node
	var _ *uint64 = &x.Epoch
	var _ *jepsen_lite_history.Time = &x.From
	var _ *jepsen_lite_history.Time = &x.To
	return &jepsen_lite_check.Lane{Child: x.Child, Node: x.Node, Epoch: x.Epoch, From: x.From, To: x.To}
}
var _ = isComparable[jepsen_lite_check.Leader]
var _ = func(x *jepsen_lite_check.Leader) *jepsen_lite_check.Leader {
	var _ *string = &x.Node
	var _ *uint64 = &x.Term
	return &jepsen_lite_check.Leader{Node: x.Node, Term: x.Term}
}
var _ = isComparable[jepsen_lite_check.Line]
var _ = func(x *jepsen_lite_check.Line) *jepsen_lite_check.Line {
	var _ *string = &x.Node
	var _ *string = &x.Text
	return &jepsen_lite_check.Line{Node: x.Node, Text: x.Text}
}
var _ func(string) (*jepsen_lite_check.Input, error) = jepsen_lite_check.Load
var _ func() porcupine.Model = jepsen_lite_check.Model
var _ = isComparable[jepsen_lite_check.Recovery]
var _ = func(x *jepsen_lite_check.Recovery) *jepsen_lite_check.Recovery {
	var _ *string = &x.Nemesis
	var _ *bool = &x.Exclusive
	var _ *int = &x.N
	var _ *time.Duration = &x.Median
	var _ *time.Duration = &x.Max
	return &jepsen_lite_check.Recovery{Nemesis: x.Nemesis, Exclusive: x.Exclusive, N: x.N, Median: x.Median, Max: x.Max}
}
var _ = func(x *jepsen_lite_check.Verdict) *jepsen_lite_check.Verdict {
	var _ *string = &x.Checker
	var _ *string = &x.Promise
	var _ *bool = &x.Valid
	var _ *[]jepsen_lite_check.Count = &x.Counts
	var _ *[]string = &x.Findings
	var _ *int = &x.More
	return &jepsen_lite_check.Verdict{Checker: x.Checker, Promise: x.Promise, Valid: x.Valid, Counts: x.Counts, Findings: x.Findings, More: x.More}
}
var _ func(*jepsen_lite_check.Verdict, string) int64 = (*jepsen_lite_check.Verdict).Get

// Package jepsen-lite/clock.
var _ = isComparable[jepsen_lite_clock.Fault]
var _ = func(x *jepsen_lite_clock.Fault) *jepsen_lite_clock.Fault {
	var _ *time.Duration = &x.Wall
	var _ *time.Duration = &x.Mono
	var _ *int64 = &x.Rate
	return &jepsen_lite_clock.Fault{Wall: x.Wall, Mono: x.Mono, Rate: x.Rate}
}
var _ func(string) (*jepsen_lite_clock.Page, error) = jepsen_lite_clock.Open
var _ func(string, string) (string, error) = jepsen_lite_clock.Overlay
var _ jepsen_lite_clock.Page
var _ func(*jepsen_lite_clock.Page) time.Duration = (*jepsen_lite_clock.Page).Ahead
var _ func(*jepsen_lite_clock.Page) error = (*jepsen_lite_clock.Page).Close
var _ func(*jepsen_lite_clock.Page) uint64 = (*jepsen_lite_clock.Page).Reads
var _ func(*jepsen_lite_clock.Page, jepsen_lite_clock.Fault) = (*jepsen_lite_clock.Page).Set

// Package jepsen-lite/history.
var _ func(time.Time) jepsen_lite_history.Time = jepsen_lite_history.At
var _ = isComparable[jepsen_lite_history.Attempt]
var _ = func(x *jepsen_lite_history.Attempt) *jepsen_lite_history.Attempt {
	var _ *jepsen_lite_history.Time = &x.Time
	var _ *int = &x.Life
	var _ *string = &x.Child
	var _ *uint64 = &x.Generation
	var _ *uint64 = &x.Epoch
	var _ *bool = &x.Accepted
	var _ *uint64 = &x.Value
	return &jepsen_lite_history.Attempt{Time: x.Time, Life: x.Life, Child: x.Child, Generation: x.Generation, Epoch: x.Epoch, Accepted: x.Accepted, Value: x.Value}
}
var _ = isComparable[jepsen_lite_history.Beat]
var _ = func(x *jepsen_lite_history.Beat) *jepsen_lite_history.Beat {
	var _ *jepsen_lite_history.Time = &x.Time
	var _ *jepsen_lite_history.BeatType = &x.Type
	var _ *int = &x.Life
	var _ *string = &x.Child
	var _ *uint64 = &x.Generation
	var _ *uint64 = &x.Epoch
	var _ *string = &x.Node
	var _ *string = &x.Boot
	var _ *int = &x.PID
	var _ *string = &x.Reason
	var _ *time.Duration = &x.Every
	var _ *time.Duration = &x.SinceFork
	return &jepsen_lite_history.Beat{Time: x.Time, Type: x.Type, Life: x.Life, Child: x.Child, Generation: x.Generation, Epoch: x.Epoch, Node: x.Node, Boot: x.Boot, PID: x.PID, Reason: x.Reason, Every: x.Every, SinceFork: x.SinceFork}
}
var _ = isComparable[jepsen_lite_history.BeatType]
var _ = isString[jepsen_lite_history.BeatType]
var _ = isComparable[jepsen_lite_history.Child]
var _ = func(x *jepsen_lite_history.Child) *jepsen_lite_history.Child {
	var _ *string = &x.Path
	var _ *bool = &x.Exclusive
	var _ *bool = &x.Permanent
	var _ *string = &x.Group
	var _ *int = &x.Place
	var _ *int = &x.Restarts
	var _ *time.Duration = &x.Period
	return &jepsen_lite_history.Child{Path: x.Path, Exclusive: x.Exclusive, Permanent: x.Permanent, Group: x.Group, Place: x.Place, Restarts: x.Restarts, Period: x.Period}
}
var _ = isComparable[jepsen_lite_history.Command]
var _ = func(x *jepsen_lite_history.Command) *jepsen_lite_history.Command {
	var _ *uint64 = &x.Index
	var _ *string = &x.Type
	var _ *string = &x.By
	var _ *string = &x.Request
	var _ *string = &x.Error
	return &jepsen_lite_history.Command{Index: x.Index, Type: x.Type, By: x.By, Request: x.Request, Error: x.Error}
}
var _ func(string, string) (*jepsen_lite_history.Stream[string], error) = jepsen_lite_history.Create[string]
var _ = func(x *jepsen_lite_history.Disk) *jepsen_lite_history.Disk {
	var _ *string = &x.Node
	var _ *uint64 = &x.First
	var _ *uint64 = &x.Last
	var _ *[]jepsen_lite_history.Entry = &x.Entries
	var _ *string = &x.State
	var _ *string = &x.Error
	return &jepsen_lite_history.Disk{Node: x.Node, First: x.First, Last: x.Last, Entries: x.Entries, State: x.State, Error: x.Error}
}
var _ = func(x *jepsen_lite_history.Effect) *jepsen_lite_history.Effect {
	var _ *jepsen_lite_history.EffectKind = &x.Kind
	var _ *[]string = &x.Nodes
	var _ *jepsen_lite_history.Time = &x.From
	var _ *jepsen_lite_history.Time = &x.To
	var _ *uint64 = &x.Index
	return &jepsen_lite_history.Effect{Kind: x.Kind, Nodes: x.Nodes, From: x.From, To: x.To, Index: x.Index}
}
var _ = isComparable[jepsen_lite_history.EffectKind]
var _ = isString[jepsen_lite_history.EffectKind]
var _ = isComparable[jepsen_lite_history.End]
var _ = func(x *jepsen_lite_history.End) *jepsen_lite_history.End {
	var _ *uint64 = &x.Index
	var _ *string = &x.Path
	var _ *tree.Epoch = &x.Epoch
	var _ *string = &x.Type
	var _ *bool = &x.Decided
	return &jepsen_lite_history.End{Index: x.Index, Path: x.Path, Epoch: x.Epoch, Type: x.Type, Decided: x.Decided}
}
var _ = isComparable[jepsen_lite_history.Entry]
var _ = func(x *jepsen_lite_history.Entry) *jepsen_lite_history.Entry {
	var _ *uint64 = &x.Index
	var _ *uint64 = &x.Term
	var _ *string = &x.Hash
	return &jepsen_lite_history.Entry{Index: x.Index, Term: x.Term, Hash: x.Hash}
}
var _ = isComparable[jepsen_lite_history.Exchange]
var _ = func(x *jepsen_lite_history.Exchange) *jepsen_lite_history.Exchange {
	var _ *jepsen_lite_history.Request = &x.Request
	var _ *string = &x.Node
	var _ *jepsen_lite_history.Time = &x.Began
	var _ *jepsen_lite_history.Time = &x.Ended
	var _ *bool = &x.Fresh
	var _ *jepsen_lite_history.Reply = &x.Reply
	var _ *string = &x.Error
	return &jepsen_lite_history.Exchange{Request: x.Request, Node: x.Node, Began: x.Began, Ended: x.Ended, Fresh: x.Fresh, Reply: x.Reply, Error: x.Error}
}
var _ = isComparable[jepsen_lite_history.Exit]
var _ = func(x *jepsen_lite_history.Exit) *jepsen_lite_history.Exit {
	var _ *string = &x.Node
	var _ *int = &x.Code
	var _ *bool = &x.Met
	return &jepsen_lite_history.Exit{Node: x.Node, Code: x.Code, Met: x.Met}
}
var _ = func(x *jepsen_lite_history.Fault) *jepsen_lite_history.Fault {
	var _ *string = &x.Nemesis
	var _ *string = &x.With
	var _ *string = &x.What
	var _ *[]string = &x.Nodes
	var _ *jepsen_lite_history.Time = &x.Start
	var _ *jepsen_lite_history.Time = &x.End
	var _ *map[string]uint64 = &x.Evidence
	var _ *bool = &x.Benign
	var _ *bool = &x.Clock
	var _ *bool = &x.Quorum
	var _ *bool = &x.Down
	var _ *bool = &x.Planned
	var _ *bool = &x.Load
	var _ *int = &x.NotStarted
	var _ *[]jepsen_lite_history.Effect = &x.Effects
	var _ *[]jepsen_lite_history.Exit = &x.Exits
	return &jepsen_lite_history.Fault{Nemesis: x.Nemesis, With: x.With, What: x.What, Nodes: x.Nodes, Start: x.Start, End: x.End, Evidence: x.Evidence, Benign: x.Benign, Clock: x.Clock, Quorum: x.Quorum, Down: x.Down, Planned: x.Planned, Load: x.Load, NotStarted: x.NotStarted, Effects: x.Effects, Exits: x.Exits}
}
var _ func(jepsen_lite_history.Fault) string = (jepsen_lite_history.Fault).Name
var _ func(jepsen_lite_history.Fault) bool = (jepsen_lite_history.Fault).Real
var _ = isComparable[jepsen_lite_history.Kind]
var _ = isString[jepsen_lite_history.Kind]
var _ *map[string]bool = &jepsen_lite_history.Limits
var _ = isComparable[jepsen_lite_history.Listed]
var _ = func(x *jepsen_lite_history.Listed) *jepsen_lite_history.Listed {
	var _ *string = &x.By
	var _ *string = &x.Kind
	var _ *string = &x.Node
	var _ *jepsen_lite_history.Time = &x.From
	var _ *jepsen_lite_history.Time = &x.To
	return &jepsen_lite_history.Listed{By: x.By, Kind: x.Kind, Node: x.Node, From: x.From, To: x.To}
}
var _ func(string, string) ([]string, error) = jepsen_lite_history.Load[string]
var _ func(string, string) (string, error) = jepsen_lite_history.LoadOne[string]
var _ = func(x *jepsen_lite_history.Log) *jepsen_lite_history.Log {
	var _ *[]jepsen_lite_history.Disk = &x.Disks
	var _ *uint64 = &x.Common
	var _ *map[string]string = &x.Names
	var _ *[]jepsen_lite_history.Command = &x.Commands
	var _ *[]jepsen_lite_history.End = &x.Ends
	var _ *[]tree.Decision = &x.Decisions
	var _ *[]jepsen_lite_history.Record = &x.Records
	var _ *bool = &x.Complete
	return &jepsen_lite_history.Log{Disks: x.Disks, Common: x.Common, Names: x.Names, Commands: x.Commands, Ends: x.Ends, Decisions: x.Decisions, Records: x.Records, Complete: x.Complete}
}
var _ func() jepsen_lite_history.Time = jepsen_lite_history.Now
var _ = func(x *jepsen_lite_history.Op) *jepsen_lite_history.Op {
	var _ *jepsen_lite_history.Time = &x.Time
	var _ *jepsen_lite_history.OpType = &x.Type
	var _ *int = &x.Process
	var _ *string = &x.ID
	var _ *string = &x.Node
	var _ *jepsen_lite_history.Kind = &x.Kind
	var _ *string = &x.Key
	var _ *string = &x.Value
	var _ *string = &x.Expect
	var _ *[]string = &x.Values
	var _ *uint64 = &x.Index
	var _ *string = &x.Error
	var _ *bool = &x.Final
	return &jepsen_lite_history.Op{Time: x.Time, Type: x.Type, Process: x.Process, ID: x.ID, Node: x.Node, Kind: x.Kind, Key: x.Key, Value: x.Value, Expect: x.Expect, Values: x.Values, Index: x.Index, Error: x.Error, Final: x.Final}
}
var _ = isComparable[jepsen_lite_history.OpType]
var _ = isString[jepsen_lite_history.OpType]
var _ = isComparable[jepsen_lite_history.Probe]
var _ = func(x *jepsen_lite_history.Probe) *jepsen_lite_history.Probe {
	var _ *jepsen_lite_history.Time = &x.Time
	var _ *jepsen_lite_history.Time = &x.Answered
	var _ *string = &x.Node
	var _ *int = &x.Status
	var _ *string = &x.Says
	var _ *string = &x.Leader
	return &jepsen_lite_history.Probe{Time: x.Time, Answered: x.Answered, Node: x.Node, Status: x.Status, Says: x.Says, Leader: x.Leader}
}
var _ func(jepsen_lite_history.Probe) bool = (jepsen_lite_history.Probe).Ready
var _ = isComparable[jepsen_lite_history.Record]
var _ = func(x *jepsen_lite_history.Record) *jepsen_lite_history.Record {
	var _ *uint64 = &x.Index
	var _ *int = &x.N
	var _ *string = &x.Sentence
	return &jepsen_lite_history.Record{Index: x.Index, N: x.N, Sentence: x.Sentence}
}
var _ = isComparable[jepsen_lite_history.Reply]
var _ = func(x *jepsen_lite_history.Reply) *jepsen_lite_history.Reply {
	var _ *string = &x.Value
	var _ *uint64 = &x.Generation
	var _ *uint64 = &x.Epoch
	var _ *jepsen_lite_history.Time = &x.Said
	return &jepsen_lite_history.Reply{Value: x.Value, Generation: x.Generation, Epoch: x.Epoch, Said: x.Said}
}
var _ func(jepsen_lite_history.Reply, jepsen_lite_history.Reply) bool = (jepsen_lite_history.Reply).Before
var _ = isComparable[jepsen_lite_history.Request]
var _ = func(x *jepsen_lite_history.Request) *jepsen_lite_history.Request {
	var _ *jepsen_lite_history.Kind = &x.Kind
	var _ *string = &x.Value
	return &jepsen_lite_history.Request{Kind: x.Kind, Value: x.Value}
}
var _ = func(x *jepsen_lite_history.Run) *jepsen_lite_history.Run {
	var _ *string = &x.Workload
	var _ *[]string = &x.Nemeses
	var _ *string = &x.Backend
	var _ *string = &x.Profile
	var _ *uint64 = &x.Seed
	var _ *time.Duration = &x.Length
	var _ *string = &x.Binary
	var _ *[]string = &x.Nodes
	var _ *[]string = &x.Checkers
	var _ *[]jepsen_lite_history.Child = &x.Children
	var _ *jepsen_lite_history.Time = &x.Began
	var _ *jepsen_lite_history.Time = &x.Faults
	var _ *jepsen_lite_history.Time = &x.Healed
	var _ *jepsen_lite_history.Time = &x.Ended
	var _ *jepsen_lite_history.Time = &x.Killed
	var _ *jepsen_lite_history.Time = &x.Settled
	var _ *uint64 = &x.Term
	var _ *uint64 = &x.Index
	var _ *[]jepsen_lite_history.Listed = &x.Listed
	var _ *[]string = &x.Uncured
	return &jepsen_lite_history.Run{Workload: x.Workload, Nemeses: x.Nemeses, Backend: x.Backend, Profile: x.Profile, Seed: x.Seed, Length: x.Length, Binary: x.Binary, Nodes: x.Nodes, Checkers: x.Checkers, Children: x.Children, Began: x.Began, Faults: x.Faults, Healed: x.Healed, Ended: x.Ended, Killed: x.Killed, Settled: x.Settled, Term: x.Term, Index: x.Index, Listed: x.Listed, Uncured: x.Uncured}
}
var _ = isComparable[jepsen_lite_history.Sample]
var _ = func(x *jepsen_lite_history.Sample) *jepsen_lite_history.Sample {
	var _ *jepsen_lite_history.Time = &x.Time
	var _ *string = &x.Node
	var _ *int = &x.PID
	var _ *int = &x.Files
	var _ *int = &x.Threads
	var _ *int64 = &x.Memory
	var _ *time.Duration = &x.Waited
	var _ *int = &x.Children
	return &jepsen_lite_history.Sample{Time: x.Time, Node: x.Node, PID: x.PID, Files: x.Files, Threads: x.Threads, Memory: x.Memory, Waited: x.Waited, Children: x.Children}
}
var _ func(string, string, any) error = jepsen_lite_history.Save
var _ = isComparable[jepsen_lite_history.Seen]
var _ = func(x *jepsen_lite_history.Seen) *jepsen_lite_history.Seen {
	var _ *jepsen_lite_history.Time = &x.Time
	var _ *int = &x.Subscriber
	var _ *string = &x.Node
	var _ *uint64 = &x.Index
	var _ *int = &x.N
	var _ *string = &x.Kind
	var _ *string = &x.Path
	var _ *string = &x.Verdict
	var _ *string = &x.Sentence
	return &jepsen_lite_history.Seen{Time: x.Time, Subscriber: x.Subscriber, Node: x.Node, Index: x.Index, N: x.N, Kind: x.Kind, Path: x.Path, Verdict: x.Verdict, Sentence: x.Sentence}
}
var _ = isComparable[jepsen_lite_history.Stored]
var _ = func(x *jepsen_lite_history.Stored) *jepsen_lite_history.Stored {
	var _ *jepsen_lite_history.Time = &x.Time
	var _ *jepsen_lite_history.StoredType = &x.Type
	var _ *int = &x.Life
	var _ *string = &x.Child
	var _ *string = &x.Node
	var _ *uint64 = &x.Value
	var _ *int = &x.Gaps
	var _ *uint64 = &x.Mapped
	var _ *string = &x.Fault
	return &jepsen_lite_history.Stored{Time: x.Time, Type: x.Type, Life: x.Life, Child: x.Child, Node: x.Node, Value: x.Value, Gaps: x.Gaps, Mapped: x.Mapped, Fault: x.Fault}
}
var _ = isComparable[jepsen_lite_history.StoredType]
var _ = isString[jepsen_lite_history.StoredType]
var _ = isComparable[jepsen_lite_history.Stream[string]]
var _ jepsen_lite_history.Stream[string]
var _ func(*jepsen_lite_history.Stream[string]) error = (*jepsen_lite_history.Stream[string]).Close
var _ func(*jepsen_lite_history.Stream[string]) int = (*jepsen_lite_history.Stream[string]).Len
var _ func(*jepsen_lite_history.Stream[string], string) = (*jepsen_lite_history.Stream[string]).Put
var _ = isComparable[jepsen_lite_history.Time]
var _ = isInt64[jepsen_lite_history.Time]
var _ func(jepsen_lite_history.Time, time.Duration) jepsen_lite_history.Time = (jepsen_lite_history.Time).Add
var _ func(jepsen_lite_history.Time, jepsen_lite_history.Time) time.Duration = (jepsen_lite_history.Time).Sub

// Package jepsen-lite/lab.
var _ func(context.Context, jepsen_lite_lab.Node, string, any) error = jepsen_lite_lab.Ask
var _ func(jepsen_lite_lab.Proc, string, time.Duration) error = jepsen_lite_lab.Await
var _ func(context.Context, string, string, ...string) error = jepsen_lite_lab.Build
var _ func(context.Context, string, string) error = jepsen_lite_lab.BuildClocks
var _ = isComparable[jepsen_lite_lab.Caps]
var _ = isUint32[jepsen_lite_lab.Caps]
var _ func(jepsen_lite_lab.Caps, jepsen_lite_lab.Caps) bool = (jepsen_lite_lab.Caps).Has
var _ func(jepsen_lite_lab.Caps) string = (jepsen_lite_lab.Caps).String
var _ interface {
	Reads() (uint64, error)
	Set(jepsen_lite_lab.ClockFault) error
} = jepsen_lite_lab.Clock(nil)
var _ jepsen_lite_lab.Clock = (interface {
	Reads() (uint64, error)
	Set(jepsen_lite_lab.ClockFault) error
})(nil) // users implement it: no method may come
var _ = isComparable[jepsen_lite_lab.ClockFault]
var _ = func(x *jepsen_lite_lab.ClockFault) *jepsen_lite_lab.ClockFault {
	var _ *time.Duration = &x.Wall
	var _ *time.Duration = &x.Mono
	var _ *int64 = &x.Rate
	return &jepsen_lite_lab.ClockFault{Wall: x.Wall, Mono: x.Mono, Rate: x.Rate}
}
var _ func() error = jepsen_lite_lab.Clocks
var _ = isComparable[jepsen_lite_lab.Config]
var _ = func(x *jepsen_lite_lab.Config) *jepsen_lite_lab.Config {
	var _ *string = &x.Backend
	var _ *int = &x.Nodes
	var _ *string = &x.Profile
	var _ *string = &x.Binary
	var _ *string = &x.Dir
	var _ *uint64 = &x.Seed
	var _ *bool = &x.Clocks
	var _ *bool = &x.PowerCuts
	var _ *string = &x.Tags
	var _ *string = &x.LogLevel
	var _ *string = &x.Project
	var _ *bool = &x.HungDisks
	var _ *bool = &x.Stores
	var _ *bool = &x.RealDisk
	return &jepsen_lite_lab.Config{Backend: x.Backend, Nodes: x.Nodes, Profile: x.Profile, Binary: x.Binary, Dir: x.Dir, Seed: x.Seed, Clocks: x.Clocks, PowerCuts: x.PowerCuts, Tags: x.Tags, LogLevel: x.LogLevel, Project: x.Project, HungDisks: x.HungDisks, Stores: x.Stores, RealDisk: x.RealDisk}
}
var _ func(*jepsen_lite_lab.Config) error = (*jepsen_lite_lab.Config).Validate
var _ func(jepsen_lite_lab.Node, string) (net.Conn, error) = jepsen_lite_lab.Dial
var _ interface {
	Fill() (int64, error)
	Free() error
} = jepsen_lite_lab.Disk(nil)
var _ jepsen_lite_lab.Disk = (interface {
	Fill() (int64, error)
	Free() error
})(nil) // users implement it: no method may come
var _ func(jepsen_lite_lab.Node) (uint64, error) = jepsen_lite_lab.HangDisk
var _ func(jepsen_lite_lab.Lab) []jepsen_lite_lab.Node = jepsen_lite_lab.Here
var _ func() error = jepsen_lite_lab.HungDisks
var _ interface {
	Backend() string
	Can() jepsen_lite_lab.Caps
	Close() error
	Join(context.Context) (jepsen_lite_lab.Node, error)
	Leave(context.Context, jepsen_lite_lab.Node) error
	Machines() jepsen_lite_lab.Machines
	Network() jepsen_lite_lab.Network
	Nodes() []jepsen_lite_lab.Node
	PowerCut(context.Context, ...jepsen_lite_lab.Node) (jepsen_lite_lab.Lost, error)
	Start(context.Context) error
	Upgrade(context.Context, jepsen_lite_lab.Node) error
	Witness() jepsen_lite_lab.Place
} = jepsen_lite_lab.Lab(nil)
var _ jepsen_lite_lab.Lab = (interface {
	Backend() string
	Can() jepsen_lite_lab.Caps
	Close() error
	Join(context.Context) (jepsen_lite_lab.Node, error)
	Leave(context.Context, jepsen_lite_lab.Node) error
	Machines() jepsen_lite_lab.Machines
	Network() jepsen_lite_lab.Network
	Nodes() []jepsen_lite_lab.Node
	PowerCut(context.Context, ...jepsen_lite_lab.Node) (jepsen_lite_lab.Lost, error)
	Start(context.Context) error
	Upgrade(context.Context, jepsen_lite_lab.Node) error
	Witness() jepsen_lite_lab.Place
})(nil) // users implement it: no method may come
var _ func(context.Context, jepsen_lite_lab.Lab) (jepsen_lite_lab.Node, error) = jepsen_lite_lab.Leader
var _ = isComparable[jepsen_lite_lab.Lost]
var _ = func(x *jepsen_lite_lab.Lost) *jepsen_lite_lab.Lost {
	var _ *uint64 = &x.Kept
	var _ *uint64 = &x.Gone
	return &jepsen_lite_lab.Lost{Kept: x.Kept, Gone: x.Gone}
}
var _ interface {
	Copy(jepsen_lite_lab.Node) (jepsen_lite_lab.Node, error)
	Earlier() []string
	Exit(jepsen_lite_lab.Node, time.Duration) (int, error)
	Move(jepsen_lite_lab.Node) error
	Passed(jepsen_lite_lab.Node, jepsen_lite_lab.Node) bool
	Recover(context.Context, []jepsen_lite_lab.Node) (jepsen_lite_lab.Node, uint64, error)
	Renew(context.Context, jepsen_lite_lab.Node, jepsen_lite_lab.Node) error
	Swap(jepsen_lite_lab.Node, jepsen_lite_lab.Node) error
	Through(context.Context, jepsen_lite_lab.Node, jepsen_lite_lab.Node) error
} = jepsen_lite_lab.Machines(nil)
var _ jepsen_lite_lab.Machines = (interface {
	Copy(jepsen_lite_lab.Node) (jepsen_lite_lab.Node, error)
	Earlier() []string
	Exit(jepsen_lite_lab.Node, time.Duration) (int, error)
	Move(jepsen_lite_lab.Node) error
	Passed(jepsen_lite_lab.Node, jepsen_lite_lab.Node) bool
	Recover(context.Context, []jepsen_lite_lab.Node) (jepsen_lite_lab.Node, uint64, error)
	Renew(context.Context, jepsen_lite_lab.Node, jepsen_lite_lab.Node) error
	Swap(jepsen_lite_lab.Node, jepsen_lite_lab.Node) error
	Through(context.Context, jepsen_lite_lab.Node, jepsen_lite_lab.Node) error
})(nil) // users implement it: no method may come
var _ func() (string, error) = jepsen_lite_lab.Module
var _ interface {
	Heal() error
	Set(string, string, jepsen_lite_lab.Ports, jepsen_lite_lab.Rule) error
	Traffic(string, string) (jepsen_lite_lab.Traffic, error)
} = jepsen_lite_lab.Network(nil)
var _ jepsen_lite_lab.Network = (interface {
	Heal() error
	Set(string, string, jepsen_lite_lab.Ports, jepsen_lite_lab.Rule) error
	Traffic(string, string) (jepsen_lite_lab.Traffic, error)
})(nil) // users implement it: no method may come
var _ func(jepsen_lite_lab.Config) (jepsen_lite_lab.Lab, error) = jepsen_lite_lab.New
var _ interface {
	Agent() (jepsen_lite_lab.Proc, error)
	Boot() int
	Children() ([]jepsen_lite_lab.Proc, error)
	Clock() jepsen_lite_lab.Clock
	DataDir() string
	Disk() jepsen_lite_lab.Disk
	Freeze() error
	HTTP() *http.Client
	IP() string
	Keeper() (jepsen_lite_lab.Proc, error)
	Kill() error
	Left() bool
	Log() string
	Name() string
	Start(context.Context) error
	Stop(context.Context) error
	Thaw() error
} = jepsen_lite_lab.Node(nil)
var _ jepsen_lite_lab.Node = (interface {
	Agent() (jepsen_lite_lab.Proc, error)
	Boot() int
	Children() ([]jepsen_lite_lab.Proc, error)
	Clock() jepsen_lite_lab.Clock
	DataDir() string
	Disk() jepsen_lite_lab.Disk
	Freeze() error
	HTTP() *http.Client
	IP() string
	Keeper() (jepsen_lite_lab.Proc, error)
	Kill() error
	Left() bool
	Log() string
	Name() string
	Start(context.Context) error
	Stop(context.Context) error
	Thaw() error
})(nil) // users implement it: no method may come
var _ = isComparable[jepsen_lite_lab.Place]
var _ = func(x *jepsen_lite_lab.Place) *jepsen_lite_lab.Place {
	var _ *string = &x.Here
	var _ *string = &x.There
	return &jepsen_lite_lab.Place{Here: x.Here, There: x.There}
}
var _ = isComparable[jepsen_lite_lab.Ports]
var _ = isUint8[jepsen_lite_lab.Ports]
var _ func(jepsen_lite_lab.Ports) string = (jepsen_lite_lab.Ports).String
var _ = isComparable[jepsen_lite_lab.Proc]
var _ = func(x *jepsen_lite_lab.Proc) *jepsen_lite_lab.Proc {
	var _ *int = &x.PID
	var _ *uint64 = &x.Start
	return &jepsen_lite_lab.Proc{PID: x.PID, Start: x.Start}
}
var _ func() (func(), error) = jepsen_lite_lab.RaisePriority
var _ *v2.Rand = (*jepsen_lite_lab.Random)(nil)
var _ func(jepsen_lite_lab.Node) (jepsen_lite_lab.Proc, error) = jepsen_lite_lab.Relay
var _ func(jepsen_lite_lab.Node) error = jepsen_lite_lab.ResumeDisk
var _ = isComparable[jepsen_lite_lab.Rule]
var _ = func(x *jepsen_lite_lab.Rule) *jepsen_lite_lab.Rule {
	var _ *bool = &x.Cut
	var _ *time.Duration = &x.Delay
	var _ *time.Duration = &x.Jitter
	var _ *float64 = &x.Loss
	var _ *float64 = &x.Duplicate
	var _ *float64 = &x.Reorder
	var _ *int64 = &x.Rate
	return &jepsen_lite_lab.Rule{Cut: x.Cut, Delay: x.Delay, Jitter: x.Jitter, Loss: x.Loss, Duplicate: x.Duplicate, Reorder: x.Reorder, Rate: x.Rate}
}
var _ func(context.Context, jepsen_lite_lab.Lab) (string, jepsen_lite_lab.Node, error) = jepsen_lite_lab.Server
var _ func(context.Context, jepsen_lite_lab.Lab, time.Duration) error = jepsen_lite_lab.Settle
var _ func(jepsen_lite_lab.Proc, syscall.Signal) error = jepsen_lite_lab.Signal
var _ func(jepsen_lite_lab.Proc) (byte, error) = jepsen_lite_lab.State
var _ func(context.Context, jepsen_lite_lab.Lab) (api.Status, error) = jepsen_lite_lab.Status
var _ = isComparable[jepsen_lite_lab.Traffic]
var _ = func(x *jepsen_lite_lab.Traffic) *jepsen_lite_lab.Traffic {
	var _ *uint64 = &x.Passed
	var _ *uint64 = &x.Cut
	var _ *uint64 = &x.Lost
	var _ *uint64 = &x.Delayed
	var _ *uint64 = &x.Duplicated
	var _ *uint64 = &x.Reordered
	return &jepsen_lite_lab.Traffic{Passed: x.Passed, Cut: x.Cut, Lost: x.Lost, Delayed: x.Delayed, Duplicated: x.Duplicated, Reordered: x.Reordered}
}
var _ func(jepsen_lite_lab.Node) string = jepsen_lite_lab.URL
var _ = isComparable[jepsen_lite_lab.Unable]
var _ = func(x *jepsen_lite_lab.Unable) *jepsen_lite_lab.Unable {
	var _ *string = &x.Why
	return &jepsen_lite_lab.Unable{Why: x.Why}
}
var _ func(*jepsen_lite_lab.Unable) string = (*jepsen_lite_lab.Unable).Error
var _ func(int) int = jepsen_lite_lab.Voters
var _ func([]jepsen_lite_lab.Node) string = jepsen_lite_lab.WithoutAgent

// Package jepsen-lite/nemesis.
var _ = func(x *jepsen_lite_nemesis.Effect) *jepsen_lite_nemesis.Effect {
	var _ *jepsen_lite_history.EffectKind = &x.Kind
	var _ *[]string = &x.Nodes
	var _ *time.Time = &x.From
	var _ *time.Time = &x.To
	var _ *uint64 = &x.Index
	return &jepsen_lite_nemesis.Effect{Kind: x.Kind, Nodes: x.Nodes, From: x.From, To: x.To, Index: x.Index}
}
var _ jepsen_lite_nemesis.Evidence = *new(map[string]uint64)
var _ func(jepsen_lite_nemesis.Evidence) bool = (jepsen_lite_nemesis.Evidence).Real
var _ interface {
	Evidence() jepsen_lite_nemesis.Evidence
	Heal(context.Context) error
	Record() jepsen_lite_nemesis.Record
} = jepsen_lite_nemesis.Fault(nil)
var _ jepsen_lite_nemesis.Fault = (interface {
	Evidence() jepsen_lite_nemesis.Evidence
	Heal(context.Context) error
	Record() jepsen_lite_nemesis.Record
})(nil) // users implement it: no method may come
var _ func(string) (jepsen_lite_nemesis.Nemesis, error) = jepsen_lite_nemesis.Find
var _ func(string) bool = jepsen_lite_nemesis.IsLoad
var _ func() []jepsen_lite_nemesis.Nemesis = jepsen_lite_nemesis.List
var _ = isComparable[jepsen_lite_nemesis.LoadOptions]
var _ = func(x *jepsen_lite_nemesis.LoadOptions) *jepsen_lite_nemesis.LoadOptions {
	var _ *string = &x.Program
	var _ *int = &x.Percent
	var _ *time.Duration = &x.Hold
	return &jepsen_lite_nemesis.LoadOptions{Program: x.Program, Percent: x.Percent, Hold: x.Hold}
}
var _ func(string) bool = jepsen_lite_nemesis.NeedsPorts
var _ interface {
	Inject(context.Context, jepsen_lite_lab.Lab, *v2.Rand, jepsen_lite_nemesis.Target) (jepsen_lite_nemesis.Fault, error)
	Line() string
	Name() string
	Needs() jepsen_lite_lab.Caps
} = jepsen_lite_nemesis.Nemesis(nil)
var _ jepsen_lite_nemesis.Nemesis = (interface {
	Inject(context.Context, jepsen_lite_lab.Lab, *v2.Rand, jepsen_lite_nemesis.Target) (jepsen_lite_nemesis.Fault, error)
	Line() string
	Name() string
	Needs() jepsen_lite_lab.Caps
})(nil) // users implement it: no method may come
var _ = func(x *jepsen_lite_nemesis.Part) *jepsen_lite_nemesis.Part {
	var _ *jepsen_lite_nemesis.Record = &x.Record
	var _ *jepsen_lite_nemesis.Evidence = &x.Evidence
	return &jepsen_lite_nemesis.Part{Record: x.Record, Evidence: x.Evidence}
}
var _ func(jepsen_lite_nemesis.Fault, int) []jepsen_lite_nemesis.Part = jepsen_lite_nemesis.Parts
var _ = func(x *jepsen_lite_nemesis.Record) *jepsen_lite_nemesis.Record {
	var _ *string = &x.Nemesis
	var _ *string = &x.What
	var _ *[]string = &x.Nodes
	var _ *time.Time = &x.Start
	var _ *time.Time = &x.End
	var _ *jepsen_lite_nemesis.Traits = &x.Traits
	var _ *[]jepsen_lite_nemesis.Effect = &x.Effects
	var _ *[]jepsen_lite_history.Exit = &x.Exits
	var _ *int = &x.NotStarted
	return &jepsen_lite_nemesis.Record{Nemesis: x.Nemesis, What: x.What, Nodes: x.Nodes, Start: x.Start, End: x.End, Traits: x.Traits, Effects: x.Effects, Exits: x.Exits, NotStarted: x.NotStarted}
}
var _ func(context.Context, jepsen_lite_lab.Lab) ([]string, error) = jepsen_lite_nemesis.Restore
var _ = isComparable[jepsen_lite_nemesis.Target]
var _ = isString[jepsen_lite_nemesis.Target]
var _ func([]jepsen_lite_nemesis.Nemesis, []jepsen_lite_nemesis.Target) (jepsen_lite_nemesis.Nemesis, error) = jepsen_lite_nemesis.Together
var _ = isComparable[jepsen_lite_nemesis.Traits]
var _ = func(x *jepsen_lite_nemesis.Traits) *jepsen_lite_nemesis.Traits {
	var _ *bool = &x.Benign
	var _ *bool = &x.Clock
	var _ *bool = &x.Quorum
	var _ *bool = &x.Down
	var _ *bool = &x.Planned
	var _ *bool = &x.Load
	return &jepsen_lite_nemesis.Traits{Benign: x.Benign, Clock: x.Clock, Quorum: x.Quorum, Down: x.Down, Planned: x.Planned, Load: x.Load}
}
var _ func(jepsen_lite_nemesis.Nemesis, jepsen_lite_nemesis.LoadOptions) jepsen_lite_nemesis.Nemesis = jepsen_lite_nemesis.WithLoadOptions

// Package jepsen-lite/offline.
var _ func(map[string]string, ...string) (jepsen_lite_history.Log, error) = jepsen_lite_offline.Read

// Package jepsen-lite/report.
var _ func(*jepsen_lite_check.Input) []byte = jepsen_lite_report.Plot
var _ func(string, *jepsen_lite_check.Input, []jepsen_lite_check.Verdict) error = jepsen_lite_report.Write

// Package jepsen-lite/vswitch.
var _ = func(x *jepsen_lite_vswitch.Config) *jepsen_lite_vswitch.Config {
	var _ *uint64 = &x.Seed
	var _ *map[uint16]uint8 = &x.Ports
	var _ *uint8 = &x.Other
	return &jepsen_lite_vswitch.Config{Seed: x.Seed, Ports: x.Ports, Other: x.Other}
}
var _ interface {
	Close() error
	Read([]byte) (int, error)
	Write([]byte) (int, error)
} = jepsen_lite_vswitch.Device(nil)
var _ jepsen_lite_vswitch.Device = (interface {
	Close() error
	Read([]byte) (int, error)
	Write([]byte) (int, error)
})(nil) // users implement it: no method may come
var _ = isComparable[jepsen_lite_vswitch.Namespace]
var _ jepsen_lite_vswitch.Namespace
var _ func(*jepsen_lite_vswitch.Namespace) error = (*jepsen_lite_vswitch.Namespace).Close
var _ func(*jepsen_lite_vswitch.Namespace, func() error) error = (*jepsen_lite_vswitch.Namespace).Do
var _ func(*jepsen_lite_vswitch.Namespace) error = (*jepsen_lite_vswitch.Namespace).Enter
var _ func(*jepsen_lite_vswitch.Namespace, netip.Prefix, int) error = (*jepsen_lite_vswitch.Namespace).SetAddress
var _ func(*jepsen_lite_vswitch.Namespace, netip.Prefix, int) (jepsen_lite_vswitch.Device, error) = (*jepsen_lite_vswitch.Namespace).Tun
var _ func(jepsen_lite_vswitch.Config) *jepsen_lite_vswitch.Switch = jepsen_lite_vswitch.New
var _ func() (*jepsen_lite_vswitch.Namespace, error) = jepsen_lite_vswitch.NewNamespace
var _ func(int) (*jepsen_lite_vswitch.Namespace, error) = jepsen_lite_vswitch.OpenNamespace
var _ = isComparable[jepsen_lite_vswitch.Rule]
var _ = func(x *jepsen_lite_vswitch.Rule) *jepsen_lite_vswitch.Rule {
	var _ *bool = &x.Cut
	var _ *time.Duration = &x.Delay
	var _ *time.Duration = &x.Jitter
	var _ *float64 = &x.Loss
	var _ *float64 = &x.Duplicate
	var _ *float64 = &x.Reorder
	var _ *int64 = &x.Rate
	return &jepsen_lite_vswitch.Rule{Cut: x.Cut, Delay: x.Delay, Jitter: x.Jitter, Loss: x.Loss, Duplicate: x.Duplicate, Reorder: x.Reorder, Rate: x.Rate}
}
var _ jepsen_lite_vswitch.Switch
var _ func(*jepsen_lite_vswitch.Switch, string, netip.Addr, jepsen_lite_vswitch.Device) error = (*jepsen_lite_vswitch.Switch).Attach
var _ func(*jepsen_lite_vswitch.Switch) = (*jepsen_lite_vswitch.Switch).Close
var _ func(*jepsen_lite_vswitch.Switch) = (*jepsen_lite_vswitch.Switch).Heal
var _ func(*jepsen_lite_vswitch.Switch, map[string]netip.Addr) error = (*jepsen_lite_vswitch.Switch).Readdress
var _ func(*jepsen_lite_vswitch.Switch, string, string, uint8, jepsen_lite_vswitch.Rule) error = (*jepsen_lite_vswitch.Switch).Set
var _ func(*jepsen_lite_vswitch.Switch, string, string) (jepsen_lite_vswitch.Traffic, error) = (*jepsen_lite_vswitch.Switch).Traffic
var _ = isComparable[jepsen_lite_vswitch.Traffic]
var _ = func(x *jepsen_lite_vswitch.Traffic) *jepsen_lite_vswitch.Traffic {
	var _ *uint64 = &x.Passed
	var _ *uint64 = &x.Cut
	var _ *uint64 = &x.Lost
	var _ *uint64 = &x.Delayed
	var _ *uint64 = &x.Duplicated
	var _ *uint64 = &x.Reordered
	return &jepsen_lite_vswitch.Traffic{Passed: x.Passed, Cut: x.Cut, Lost: x.Lost, Delayed: x.Delayed, Duplicated: x.Duplicated, Reordered: x.Reordered}
}

// Package jepsen-lite/witness.
var _ func(string, string, string) (*jepsen_lite_witness.Collector, error) = jepsen_lite_witness.Collect
var _ jepsen_lite_witness.Collector
var _ func(*jepsen_lite_witness.Collector) = (*jepsen_lite_witness.Collector).Calm
var _ func(*jepsen_lite_witness.Collector) error = (*jepsen_lite_witness.Collector).Close
var _ func(*jepsen_lite_witness.Collector) int = (*jepsen_lite_witness.Collector).Lives
var _ func(*jepsen_lite_witness.Collector, string) int = (*jepsen_lite_witness.Collector).On
var _ func(*jepsen_lite_witness.Collector) map[string]int = (*jepsen_lite_witness.Collector).Running
var _ = isComparable[jepsen_lite_witness.Load]
var _ = func(x *jepsen_lite_witness.Load) *jepsen_lite_witness.Load {
	var _ *jepsen_lite_witness.LoadKind = &x.Kind
	var _ *int = &x.Size
	var _ *string = &x.Dir
	var _ *string = &x.Marker
	var _ *jepsen_lite_history.Time = &x.Until
	return &jepsen_lite_witness.Load{Kind: x.Kind, Size: x.Size, Dir: x.Dir, Marker: x.Marker, Until: x.Until}
}
var _ func(jepsen_lite_witness.Load) []string = (jepsen_lite_witness.Load).Args
var _ func(string) bool = jepsen_lite_witness.LoadHasEnded
var _ = isComparable[jepsen_lite_witness.LoadKind]
var _ = isString[jepsen_lite_witness.LoadKind]
var _ func([]string) int = jepsen_lite_witness.Main
var _ func([]byte) string = jepsen_lite_witness.PayloadChecksum
var _ = isComparable[jepsen_lite_witness.Script]
var _ = func(x *jepsen_lite_witness.Script) *jepsen_lite_witness.Script {
	var _ *string = &x.Socket
	var _ *time.Duration = &x.Crash
	var _ *int = &x.Exit
	var _ *bool = &x.Deaf
	var _ *time.Duration = &x.Linger
	var _ *time.Duration = &x.Count
	var _ *bool = &x.Serve
	var _ *time.Duration = &x.Save
	var _ *string = &x.Payload
	var _ *time.Duration = &x.Every
	var _ *bool = &x.Sleeper
	return &jepsen_lite_witness.Script{Socket: x.Socket, Crash: x.Crash, Exit: x.Exit, Deaf: x.Deaf, Linger: x.Linger, Count: x.Count, Serve: x.Serve, Save: x.Save, Payload: x.Payload, Every: x.Every, Sleeper: x.Sleeper}
}
var _ func(jepsen_lite_witness.Script) []string = (jepsen_lite_witness.Script).Args
var _ func(jepsen_lite_witness.Script, string) []string = (jepsen_lite_witness.Script).Command

// Package jepsen-lite/workload.
var _ jepsen_lite_workload.Clients
var _ func(*jepsen_lite_workload.Clients, context.Context) error = (*jepsen_lite_workload.Clients).Awaken
var _ func(*jepsen_lite_workload.Clients, context.Context) uint64 = (*jepsen_lite_workload.Clients).Crowd
var _ func(*jepsen_lite_workload.Clients, context.Context) error = (*jepsen_lite_workload.Clients).Final
var _ func(*jepsen_lite_workload.Clients, context.Context) string = (*jepsen_lite_workload.Clients).MoveVolumes
var _ func(*jepsen_lite_workload.Clients, context.Context, jepsen_lite_workload.Deployer) int = (*jepsen_lite_workload.Clients).Redeploy
var _ func(*jepsen_lite_workload.Clients, context.Context) = (*jepsen_lite_workload.Clients).Run
var _ func(*jepsen_lite_workload.Clients, context.Context, string) error = (*jepsen_lite_workload.Clients).Undrain
var _ func(*jepsen_lite_workload.Clients, context.Context, *jepsen_lite_history.Stream[jepsen_lite_history.Exchange]) = (*jepsen_lite_workload.Clients).UsePorts
var _ = isComparable[jepsen_lite_workload.Deployer]
var _ = func(x *jepsen_lite_workload.Deployer) *jepsen_lite_workload.Deployer {
	var _ *string = &x.Witness
	var _ *string = &x.Program
	var _ *string = &x.Socket
	return &jepsen_lite_workload.Deployer{Witness: x.Witness, Program: x.Program, Socket: x.Socket}
}
var _ func(jepsen_lite_workload.Deployer, context.Context, jepsen_lite_lab.Node, jepsen_lite_workload.Tree, *v2.Rand) error = (jepsen_lite_workload.Deployer).Apply
var _ func(string) (jepsen_lite_workload.Workload, bool) = jepsen_lite_workload.Find
var _ = isComparable[jepsen_lite_workload.Member]
var _ = func(x *jepsen_lite_workload.Member) *jepsen_lite_workload.Member {
	var _ *string = &x.ID
	var _ *jepsen_lite_witness.Script = &x.Script
	return &jepsen_lite_workload.Member{ID: x.ID, Script: x.Script}
}
var _ func(jepsen_lite_workload.Workload, jepsen_lite_lab.Lab, uint64, *jepsen_lite_history.Stream[jepsen_lite_history.Op]) *jepsen_lite_workload.Clients = jepsen_lite_workload.NewClients
var _ = isComparable[jepsen_lite_workload.Shipment]
var _ = isInt[jepsen_lite_workload.Shipment]
var _ func(context.Context, int, jepsen_lite_lab.Lab, *jepsen_lite_history.Stream[jepsen_lite_history.Seen]) = jepsen_lite_workload.Subscribe
var _ = func(x *jepsen_lite_workload.Tree) *jepsen_lite_workload.Tree {
	var _ *string = &x.Name
	var _ *string = &x.Strategy
	var _ *string = &x.Policy
	var _ *time.Duration = &x.Retry
	var _ *bool = &x.Exclusive
	var _ *time.Duration = &x.MinUptime
	var _ *bool = &x.Toggled
	var _ *bool = &x.Held
	var _ *[]jepsen_lite_workload.Member = &x.Children
	var _ *int = &x.Restarts
	var _ *time.Duration = &x.Period
	var _ *jepsen_lite_workload.Shipment = &x.Ships
	return &jepsen_lite_workload.Tree{Name: x.Name, Strategy: x.Strategy, Policy: x.Policy, Retry: x.Retry, Exclusive: x.Exclusive, MinUptime: x.MinUptime, Toggled: x.Toggled, Held: x.Held, Children: x.Children, Restarts: x.Restarts, Period: x.Period, Ships: x.Ships}
}
var _ func(jepsen_lite_workload.Tree, string, string) string = (jepsen_lite_workload.Tree).File
var _ = func(x *jepsen_lite_workload.Workload) *jepsen_lite_workload.Workload {
	var _ *string = &x.Name
	var _ *string = &x.Line
	var _ *[]string = &x.Checkers
	var _ *[]jepsen_lite_workload.Tree = &x.Trees
	var _ *map[jepsen_lite_history.Kind]int = &x.Mix
	var _ *int = &x.Clients
	var _ *time.Duration = &x.Pace
	var _ *int = &x.Subscribers
	var _ *bool = &x.Churn
	var _ *int = &x.Crowd
	var _ *bool = &x.Restless
	return &jepsen_lite_workload.Workload{Name: x.Name, Line: x.Line, Checkers: x.Checkers, Trees: x.Trees, Mix: x.Mix, Clients: x.Clients, Pace: x.Pace, Subscribers: x.Subscribers, Churn: x.Churn, Crowd: x.Crowd, Restless: x.Restless}
}
var _ func(jepsen_lite_workload.Workload) []string = (jepsen_lite_workload.Workload).AllCheckers
var _ func(jepsen_lite_workload.Workload) []jepsen_lite_history.Child = (jepsen_lite_workload.Workload).Expect
var _ func(jepsen_lite_workload.Workload) bool = (jepsen_lite_workload.Workload).HasPorts
var _ func(jepsen_lite_workload.Workload) bool = (jepsen_lite_workload.Workload).HasVolumes
var _ func() []jepsen_lite_workload.Workload = jepsen_lite_workload.Workloads

// Package journal.
var _ func() bool = journal.Connected
var _ func(string) bool = journal.IsAbsence
var _ func(slog.Leveler) slog.Handler = journal.NewHandler
var _ func(context.Context, string) (string, error) = journal.OfUnit
var _ func(context.Context, string) (string, error) = journal.Tail
var _ func(slog.Level, string) string = journal.Text

// Package keeper.
var _ = func(x *keeper.Config) *keeper.Config {
	var _ *string = &x.Dir
	var _ *[]string = &x.Agent
	var _ *[]int = &x.Conns
	var _ *string = &x.Version
	var _ *[]string = &x.Words
	var _ *time.Duration = &x.StopTime
	var _ *bool = &x.GroupsOnly
	var _ *string = &x.BootID
	var _ **slog.Logger = &x.Logger
	return &keeper.Config{Dir: x.Dir, Agent: x.Agent, Conns: x.Conns, Version: x.Version, Words: x.Words, StopTime: x.StopTime, GroupsOnly: x.GroupsOnly, BootID: x.BootID, Logger: x.Logger}
}
var _ func(*keeper.Config) error = (*keeper.Config).Validate
var _ func() (int, bool) = keeper.Connection
var _ func() bool = keeper.HasTerminal
var _ func() (string, bool) = keeper.Home
var _ func() ([]string, bool, error) = keeper.Inherited
var _ keeper.Keeper
var _ func(string, string) []string = keeper.ListRestartsByUpgrade
var _ func() = keeper.MaybeAnswer
var _ func(context.Context, keeper.Config) (int, error) = keeper.Run
var _ func(string) = keeper.ShowStatus
var _ func(string) string = keeper.Socket
var _ func(string, string) error = keeper.Upgrade

// Package keeper/leftover.
var _ func() ([]int, error) = keeper_leftover.AllPIDs
var _ func() (string, error) = keeper_leftover.BootID
var _ func(int) []int = keeper_leftover.Children
var _ = isComparable[keeper_leftover.Family]
var _ = func(x *keeper_leftover.Family) *keeper_leftover.Family {
	var _ *int = &x.Keeper
	var _ *int = &x.First
	var _ *int = &x.PID
	var _ *string = &x.Cgroup
	var _ *uint64 = &x.Mark
	return &keeper_leftover.Family{Keeper: x.Keeper, First: x.First, PID: x.PID, Cgroup: x.Cgroup, Mark: x.Mark}
}
var _ func(keeper_leftover.Family) int = (keeper_leftover.Family).Group
var _ func(keeper_leftover.Family, int) bool = (keeper_leftover.Family).Has
var _ func(keeper_leftover.Family, func() []int) []int = (keeper_leftover.Family).Members
var _ func(keeper_leftover.Family, int) int = (keeper_leftover.Family).Root
var _ func(keeper_leftover.Family, int, unix.Signal) bool = (keeper_leftover.Family).Signal
var _ = isComparable[keeper_leftover.Head]
var _ = func(x *keeper_leftover.Head) *keeper_leftover.Head {
	var _ *string = &x.Boot
	var _ *string = &x.Token
	var _ *int = &x.Session
	var _ *string = &x.Cgroup
	return &keeper_leftover.Head{Boot: x.Boot, Token: x.Token, Session: x.Session, Cgroup: x.Cgroup}
}
var _ func(keeper_leftover.Head, string, *slog.Logger) = (keeper_leftover.Head).KillAll
var _ func(keeper_leftover.Head) string = (keeper_leftover.Head).Marker
var _ func(int, uint64) bool = keeper_leftover.KillGroup
var _ func(uint64) func() = keeper_leftover.MarkForks
var _ func(string, string) uint64 = keeper_leftover.MarkOf
var _ func(string, string, *slog.Logger) (*keeper_leftover.Record, error) = keeper_leftover.Open
var _ func(int) (keeper_leftover.Stat, error) = keeper_leftover.ReadStat
var _ keeper_leftover.Record
var _ func(*keeper_leftover.Record, int, uint64) = (*keeper_leftover.Record).Born
var _ func(*keeper_leftover.Record) = (*keeper_leftover.Record).Close
var _ func(*keeper_leftover.Record, int) = (*keeper_leftover.Record).Died
var _ func(*keeper_leftover.Record) keeper_leftover.Head = (*keeper_leftover.Record).Head
var _ func(*keeper_leftover.Record) = (*keeper_leftover.Record).KillRest
var _ func(*keeper_leftover.Record) int = (*keeper_leftover.Record).Lock
var _ func(*keeper_leftover.Record) = (*keeper_leftover.Record).Mark
var _ func(*keeper_leftover.Record) (int, error) = (*keeper_leftover.Record).Sweep
var _ func(*keeper_leftover.Record, string) = (*keeper_leftover.Record).Use
var _ func(string) error = keeper_leftover.RemoveCgroup
var _ func(string, int, keeper_leftover.Head, map[int]uint64, *slog.Logger) (*keeper_leftover.Record, error) = keeper_leftover.Reopen
var _ func(int, uint64) bool = keeper_leftover.Runs
var _ func(string) (string, error) = keeper_leftover.SecretsDir
var _ func(int, uint64, unix.Signal) error = keeper_leftover.Signal
var _ = isComparable[keeper_leftover.Stat]
var _ = func(x *keeper_leftover.Stat) *keeper_leftover.Stat {
	var _ *byte = &x.State
	var _ *int = &x.Parent
	var _ *int = &x.Group
	var _ *int = &x.Session
	var _ *uint64 = &x.Start
	return &keeper_leftover.Stat{State: x.State, Parent: x.Parent, Group: x.Group, Session: x.Session, Start: x.Start}
}
var _ func(string, *slog.Logger) error = keeper_leftover.Sweep

// Package keeper/watcher.
var _ *chan os.Signal = &keeper_watcher.Early
var _ func() = keeper_watcher.GiveBack
var _ func() = keeper_watcher.HideMemory
var _ func() = keeper_watcher.TakeName

// Package keeper/wire.
var _ func() time.Duration = keeper_wire.BootTime
var _ keeper_wire.Conn
var _ func(*keeper_wire.Conn) = (*keeper_wire.Conn).Close
var _ func(*keeper_wire.Conn) (*keeper_wire.Message, error) = (*keeper_wire.Conn).Recv
var _ func(*keeper_wire.Conn, *keeper_wire.Message) error = (*keeper_wire.Conn).Send
var _ func(*keeper_wire.Conn) = (*keeper_wire.Conn).Shut
var _ = isComparable[keeper_wire.Ending]
var _ = func(x *keeper_wire.Ending) *keeper_wire.Ending {
	var _ *string = &x.Name
	var _ *syscall.Signal = &x.StopSig
	var _ *time.Duration = &x.Grace
	var _ *time.Duration = &x.StopAt
	var _ *time.Duration = &x.HookUntil
	return &keeper_wire.Ending{Name: x.Name, StopSig: x.StopSig, Grace: x.Grace, StopAt: x.StopAt, HookUntil: x.HookUntil}
}
var _ *error = &keeper_wire.ErrClosed
var _ = isComparable[keeper_wire.Limits]
var _ = func(x *keeper_wire.Limits) *keeper_wire.Limits {
	var _ *int64 = &x.Memory
	var _ *int64 = &x.MemoryHigh
	var _ *int64 = &x.Processes
	var _ *int64 = &x.CPU
	var _ *int64 = &x.CPUWeight
	var _ *int64 = &x.IOWeight
	var _ *bool = &x.Required
	var _ *bool = &x.Helper
	var _ *bool = &x.Join
	return &keeper_wire.Limits{Memory: x.Memory, MemoryHigh: x.MemoryHigh, Processes: x.Processes, CPU: x.CPU, CPUWeight: x.CPUWeight, IOWeight: x.IOWeight, Required: x.Required, Helper: x.Helper, Join: x.Join}
}
var _ = func(x *keeper_wire.Message) *keeper_wire.Message {
	var _ *keeper_wire.Op = &x.Op
	var _ *bool = &x.Exclusive
	var _ *bool = &x.Fenced
	var _ *string = &x.Key
	var _ *int = &x.PID
	var _ *uint64 = &x.Start
	var _ *int64 = &x.Number
	var _ *[]byte = &x.Note
	var _ **keeper_wire.Spec = &x.Spec
	var _ **keeper_wire.OOM = &x.OOM
	var _ *string = &x.Cgroup
	var _ *bool = &x.Follows
	var _ *bool = &x.EndsWithAgent
	var _ *bool = &x.Terminal
	var _ *[]int = &x.FDs
	var _ *bool = &x.Lent
	var _ *func() = &x.Sent
	var _ *bool = &x.Short
	return &keeper_wire.Message{Op: x.Op, Exclusive: x.Exclusive, Fenced: x.Fenced, Key: x.Key, PID: x.PID, Start: x.Start, Number: x.Number, Note: x.Note, Spec: x.Spec, OOM: x.OOM, Cgroup: x.Cgroup, Follows: x.Follows, EndsWithAgent: x.EndsWithAgent, Terminal: x.Terminal, FDs: x.FDs, Lent: x.Lent, Sent: x.Sent, Short: x.Short}
}
var _ func(*keeper_wire.Message) bool = (*keeper_wire.Message).Check
var _ func(int) *keeper_wire.Conn = keeper_wire.NewConn
var _ = isComparable[keeper_wire.OOM]
var _ = func(x *keeper_wire.OOM) *keeper_wire.OOM {
	var _ *int64 = &x.Limit
	var _ *int64 = &x.Peak
	return &keeper_wire.OOM{Limit: x.Limit, Peak: x.Peak}
}
var _ = isComparable[keeper_wire.Op]
var _ = isUint8[keeper_wire.Op]
var _ func() (int, int, error) = keeper_wire.Pair
var _ func([]byte) ([]int, error) = keeper_wire.Rights
var _ func(unix.Signal) string = keeper_wire.SignalName
var _ func(string) unix.Signal = keeper_wire.SignalNumber
var _ = func(x *keeper_wire.Spec) *keeper_wire.Spec {
	var _ *string = &x.Path
	var _ *string = &x.Dir
	var _ *[]string = &x.Argv
	var _ *[]string = &x.Env
	var _ *int = &x.Umask
	var _ **syscall.Credential = &x.Cred
	var _ **keeper_wire.Limits = &x.Limits
	var _ *[]int = &x.Files
	var _ *int = &x.Keep
	var _ *string = &x.Cgroup
	var _ *bool = &x.Detaches
	return &keeper_wire.Spec{Path: x.Path, Dir: x.Dir, Argv: x.Argv, Env: x.Env, Umask: x.Umask, Cred: x.Cred, Limits: x.Limits, Files: x.Files, Keep: x.Keep, Cgroup: x.Cgroup, Detaches: x.Detaches}
}

// Package keys.
var _ = isComparable[keys.CA]
var _ keys.CA
var _ func(*keys.CA) []byte = (*keys.CA).Certificate
var _ func(*keys.CA, *keys.CA) ([]byte, error) = (*keys.CA).Follow
var _ func(*keys.CA, []byte, []string, []netip.Addr, time.Time) ([]byte, error) = (*keys.CA).ForAPI
var _ func(*keys.CA, []byte, string) ([]byte, error) = (*keys.CA).ForNode
var _ func(*keys.CA) ([]byte, error) = (*keys.CA).Private
var _ func(string) bool = keys.IsWorker
var _ func(string) (*keys.CA, error) = keys.NewCA
var _ func() (*keys.NodeKey, error) = keys.NewNodeKey
var _ func() (string, []byte) = keys.NewRecovery
var _ func() keys.StateKey = keys.NewStateKey
var _ keys.NodeKey
var _ func(*keys.NodeKey, []byte) (keys.StateKey, error) = (*keys.NodeKey).Open
var _ func(*keys.NodeKey) ([]byte, error) = (*keys.NodeKey).PEM
var _ func(*keys.NodeKey) []byte = (*keys.NodeKey).Public
var _ func(*keys.NodeKey) crypto.Signer = (*keys.NodeKey).Signer
var _ func([]*x509.Certificate, [][]byte) (string, error) = keys.NodeOf
var _ func(string, []byte) (keys.StateKey, error) = keys.OpenRecovery
var _ func([]byte, []byte) (*keys.CA, error) = keys.ParseCA
var _ func([]byte) (*keys.NodeKey, error) = keys.ParseNodeKey
var _ keys.StateKey = *new([]byte)
var _ func(keys.StateKey, []byte) ([]byte, error) = (keys.StateKey).EnvelopeFor
var _ func(keys.StateKey) slog.Value = (keys.StateKey).LogValue
var _ func(keys.StateKey, string, []byte) ([]byte, error) = (keys.StateKey).Seal
var _ func(keys.StateKey) string = (keys.StateKey).String
var _ func(keys.StateKey, string, []byte) ([]byte, error) = (keys.StateKey).Unseal
var _ func([]byte) string = keys.WorkerID

// Package link.
var _ = func(x *link.Absent) *link.Absent {
	var _ *[]string = &x.Lost
	var _ *[]string = &x.Gone
	var _ *[]string = &x.Draining
	return &link.Absent{Lost: x.Lost, Gone: x.Gone, Draining: x.Draining}
}
var _ = isComparable[link.Address]
var _ = func(x *link.Address) *link.Address {
	var _ *tree.Address = &x.Address
	var _ *bool = &x.Wanted
	var _ *bool = &x.Lingering
	var _ *bool = &x.UnhealthyWhenDrained
	var _ *bool = &x.WasReady
	var _ *time.Duration = &x.DefaultDrain
	var _ *bool = &x.HasURL
	return &link.Address{Address: x.Address, Wanted: x.Wanted, Lingering: x.Lingering, UnhealthyWhenDrained: x.UnhealthyWhenDrained, WasReady: x.WasReady, DefaultDrain: x.DefaultDrain, HasURL: x.HasURL}
}
var _ func(*link.Address) string = (*link.Address).HostPort
var _ func(*link.Address) string = (*link.Address).ID
var _ func(*link.Address, string) bool = (*link.Address).Is
var _ func(*link.Address) tree.Need = (*link.Address).NeedsLevel
var _ func(*link.Address, string) bool = (*link.Address).Serves
var _ func(*link.Address) int = (*link.Address).ServicePort
var _ func(*link.Address) string = (*link.Address).Variable
var _ = func(x *link.Addresses) *link.Addresses {
	var _ *string = &x.Sum
	var _ *[]link.Address = &x.List
	var _ *[]string = &x.Containers
	return &link.Addresses{Sum: x.Sum, List: x.List, Containers: x.Containers}
}
var _ = isComparable[link.Backend]
var _ = func(x *link.Backend) *link.Backend {
	var _ *tree.Backend = &x.Backend
	var _ *string = &x.Gate
	var _ *bool = &x.Outdated
	return &link.Backend{Backend: x.Backend, Gate: x.Gate, Outdated: x.Outdated}
}
var _ = func(x *link.Down) *link.Down {
	var _ *uint64 = &x.Term
	var _ *uint64 = &x.Index
	var _ *bool = &x.Full
	var _ *[]link.Order = &x.Orders
	var _ *[]tree.Ref = &x.Drop
	var _ *[]uint64 = &x.Kept
	var _ *[]link.Secret = &x.Secrets
	var _ **link.PortsDown = &x.Ports
	var _ *uint64 = &x.Ack
	var _ *uint64 = &x.Ping
	var _ *int64 = &x.Grant
	var _ *bool = &x.Redirect
	var _ *string = &x.Leader
	var _ *string = &x.Refused
	var _ *bool = &x.Left
	var _ *bool = &x.Copy
	var _ **link.Keys = &x.Keys
	var _ *[]string = &x.Gone
	var _ *map[string]string = &x.Servers
	return &link.Down{Term: x.Term, Index: x.Index, Full: x.Full, Orders: x.Orders, Drop: x.Drop, Kept: x.Kept, Secrets: x.Secrets, Ports: x.Ports, Ack: x.Ack, Ping: x.Ping, Grant: x.Grant, Redirect: x.Redirect, Leader: x.Leader, Refused: x.Refused, Left: x.Left, Copy: x.Copy, Keys: x.Keys, Gone: x.Gone, Servers: x.Servers}
}
var _ func(*link.Down, []uint64) = (*link.Down).Abridge
var _ = isComparable[link.Health]
var _ = func(x *link.Health) *link.Health {
	var _ *link.HealthLevel = &x.Level
	var _ *string = &x.Reason
	return &link.Health{Level: x.Level, Reason: x.Reason}
}
var _ = isComparable[link.HealthLevel]
var _ = isUint8[link.HealthLevel]
var _ func(link.HealthLevel) string = (link.HealthLevel).String
var _ = func(x *link.Hello) *link.Hello {
	var _ *link.Node = &x.Node
	var _ *[]link.Life = &x.Lives
	var _ *[]uint64 = &x.Held
	var _ *int = &x.Level
	var _ *int = &x.Hold
	var _ *link_lineage.Lineage = &x.Lineage
	var _ *[]string = &x.Reported
	var _ *[]byte = &x.Key
	var _ *[]byte = &x.Ephemeral
	return &link.Hello{Node: x.Node, Lives: x.Lives, Held: x.Held, Level: x.Level, Hold: x.Hold, Lineage: x.Lineage, Reported: x.Reported, Key: x.Key, Ephemeral: x.Ephemeral}
}
var _ = func(x *link.Keys) *link.Keys {
	var _ *uint64 = &x.Version
	var _ *[]string = &x.Tokens
	var _ *[][]byte = &x.CA
	var _ *[]byte = &x.Cert
	var _ *[]byte = &x.API
	return &link.Keys{Version: x.Version, Tokens: x.Tokens, CA: x.CA, Cert: x.Cert, API: x.API}
}
var _ = isComparable[link.Life]
var _ = func(x *link.Life) *link.Life {
	var _ *tree.Ref = &x.Ref
	var _ *int = &x.PID
	var _ *bool = &x.Up
	var _ *string = &x.NotReady
	return &link.Life{Ref: x.Ref, PID: x.PID, Up: x.Up, NotReady: x.NotReady}
}
var _ interface {
	Close() error
	Recv() (link.Down, error)
	Send(link.Up) error
} = link.Link(nil)
var _ func(io.ReadWriteCloser) *link.Stream = link.NewStream
var _ = func(x *link.Node) *link.Node {
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *string = &x.Boot
	var _ *uint64 = &x.BootSeq
	var _ *string = &x.Address
	var _ *string = &x.API
	var _ *string = &x.Gossip
	var _ *map[string]string = &x.Labels
	var _ *int64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *string = &x.Profile
	var _ *string = &x.Version
	return &link.Node{ID: x.ID, Name: x.Name, Boot: x.Boot, BootSeq: x.BootSeq, Address: x.Address, API: x.API, Gossip: x.Gossip, Labels: x.Labels, CPU: x.CPU, Memory: x.Memory, Profile: x.Profile, Version: x.Version}
}
var _ = isComparable[link.Order]
var _ = func(x *link.Order) *link.Order {
	var _ *tree.Order = &x.Order
	var _ *time.Duration = &x.Delay
	var _ *uint64 = &x.Digest
	return &link.Order{Order: x.Order, Delay: x.Delay, Digest: x.Digest}
}
var _ = func(x *link.PortsDown) *link.PortsDown {
	var _ **link.Addresses = &x.Addresses
	var _ *map[string][]link.Backend = &x.Routes
	var _ **link.Absent = &x.Absent
	return &link.PortsDown{Addresses: x.Addresses, Routes: x.Routes, Absent: x.Absent, Network: x.Network, Sites: x.Sites, Certificates: x.Certificates}
}
var _ func(*link.PortsDown, link.PortsDown) = (*link.PortsDown).Merge
var _ = func(x *link.PortsUp) *link.PortsUp {
	var _ *uint64 = &x.Seq
	var _ *string = &x.Sum
	var _ *string = &x.Gate
	var _ *[]string = &x.Follow
	return &link.PortsUp{Seq: x.Seq, Sum: x.Sum, Gate: x.Gate, Follow: x.Follow, Network: x.Network}
}
var _ = isComparable[link.Replica]
var _ = func(x *link.Replica) *link.Replica {
	var _ *bool = &x.Odd
	var _ *string = &x.Says
	return &link.Replica{Odd: x.Odd, Says: x.Says}
}
var _ = func(x *link.Secret) *link.Secret {
	var _ *string = &x.Name
	var _ *[]byte = &x.Value
	return &link.Secret{Name: x.Name, Value: x.Value}
}
var _ link.Stream
var _ func(*link.Stream) error = (*link.Stream).Close
var _ func(*link.Stream, any) error = (*link.Stream).Read
var _ func(*link.Stream, any) error = (*link.Stream).Write
var _ = isComparable[link.Sum]
var _ = func(x *link.Sum) *link.Sum {
	var _ *uint64 = &x.Index
	var _ *string = &x.Hash
	var _ *string = &x.Form
	return &link.Sum{Index: x.Index, Hash: x.Hash, Form: x.Form}
}
var _ = func(x *link.Up) *link.Up {
	var _ **link.Hello = &x.Hello
	var _ *uint64 = &x.Seq
	var _ *[]tree.ChildEvent = &x.Events
	var _ *bool = &x.Obeyed
	var _ **link.PortsUp = &x.Ports
	var _ *uint64 = &x.Pong
	var _ *uint64 = &x.Applied
	var _ *bool = &x.Campaigns
	var _ *bool = &x.Stops
	var _ *bool = &x.Bye
	var _ *bool = &x.Holds
	var _ *bool = &x.Returns
	var _ *int64 = &x.Renew
	var _ **link.Sum = &x.Sum
	var _ **link.Health = &x.Health
	var _ **link.Replica = &x.Replica
	var _ *uint64 = &x.Keys
	var _ *[]byte = &x.Envelope
	return &link.Up{Hello: x.Hello, Seq: x.Seq, Events: x.Events, Obeyed: x.Obeyed, Ports: x.Ports, Pong: x.Pong, Applied: x.Applied, Campaigns: x.Campaigns, Stops: x.Stops, Bye: x.Bye, Holds: x.Holds, Returns: x.Returns, Renew: x.Renew, Sum: x.Sum, Health: x.Health, Replica: x.Replica, Keys: x.Keys, Envelope: x.Envelope}
}

// Package link/lineage.
var _ = func(x *link_lineage.Lineage) *link_lineage.Lineage {
	var _ *uint64 = &x.First
	var _ *uint64 = &x.Last
	var _ *[]string = &x.Boots
	return &link_lineage.Lineage{First: x.First, Last: x.Last, Boots: x.Boots}
}
var _ func(link_lineage.Lineage, uint64, string) bool = (link_lineage.Lineage).Has
var _ func(link_lineage.Lineage, uint64, string) bool = (link_lineage.Lineage).Lacks
var _ func(link_lineage.Lineage, uint64, string) link_lineage.Lineage = (link_lineage.Lineage).Next
var _ func(link_lineage.Lineage, int) link_lineage.Lineage = (link_lineage.Lineage).Short

// Package metrics.
var _ **metrics.Family = &metrics.APIRequest
var _ func() []*metrics.Family = metrics.All
var _ **metrics.Family = &metrics.BudgetUsed
var _ **metrics.Family = &metrics.BuildInfo
var _ **metrics.Family = &metrics.CertificateExpiry
var _ **metrics.Family = &metrics.ChildCPU
var _ **metrics.Family = &metrics.ChildMemory
var _ **metrics.Family = &metrics.ChildMemoryLimit
var _ **metrics.Family = &metrics.ChildProcesses
var _ **metrics.Family = &metrics.ChildStart
var _ **metrics.Family = &metrics.ChildThrottled
var _ **metrics.Family = &metrics.CircuitOpen
var _ **metrics.Family = &metrics.ClusterInfo
var _ **metrics.Family = &metrics.Commit
var _ **metrics.Family = &metrics.DiskWrite
var _ **metrics.Family = &metrics.Escalations
var _ **metrics.Family = &metrics.FailoverRoom
var _ = func(x *metrics.Family) *metrics.Family {
	var _ *metrics.Page = &x.Page
	var _ *metrics.Type = &x.Type
	var _ *string = &x.Name
	var _ *string = &x.Help
	var _ *[]string = &x.Labels
	return &metrics.Family{Page: x.Page, Type: x.Type, Name: x.Name, Help: x.Help, Labels: x.Labels}
}
var _ **metrics.Family = &metrics.GossipScore
var _ **metrics.Family = &metrics.HTTPLatency
var _ **metrics.Family = &metrics.HTTPRequests
var _ = isComparable[metrics.Histogram]
var _ metrics.Histogram
var _ func(*metrics.Histogram, time.Duration) = (*metrics.Histogram).Observe
var _ **metrics.Family = &metrics.JobLastDue
var _ **metrics.Family = &metrics.JobLastDuration
var _ **metrics.Family = &metrics.JobLastSuccess
var _ **metrics.Family = &metrics.JobNextDue
var _ **metrics.Family = &metrics.JobRunning
var _ **metrics.Family = &metrics.JobRuns
var _ **metrics.Family = &metrics.JobSkipped
var _ **metrics.Family = &metrics.KeeperResident
var _ **metrics.Family = &metrics.LeaderKnown
var _ **metrics.Family = &metrics.Leads
var _ = isComparable[metrics.Limit]
var _ = func(x *metrics.Limit) *metrics.Limit {
	var _ *string = &x.Name
	var _ *string = &x.Row
	return &metrics.Limit{Name: x.Name, Row: x.Row}
}
var _ func(*metrics.Limit) = (*metrics.Limit).Reached
var _ func(*metrics.Limit) uint64 = (*metrics.Limit).Times
var _ **metrics.Limit = &metrics.LimitAPIConns
var _ **metrics.Limit = &metrics.LimitBodies
var _ **metrics.Limit = &metrics.LimitBody
var _ **metrics.Limit = &metrics.LimitChildren
var _ **metrics.Limit = &metrics.LimitContacts
var _ **metrics.Limit = &metrics.LimitCredentials
var _ **metrics.Limit = &metrics.LimitEachNode
var _ **metrics.Limit = &metrics.LimitEntry
var _ **metrics.Limit = &metrics.LimitExecs
var _ **metrics.Limit = &metrics.LimitFollowers
var _ **metrics.Limit = &metrics.LimitGrants
var _ **metrics.Limit = &metrics.LimitHandshakes
var _ **metrics.Limit = &metrics.LimitLeaderWait
var _ **metrics.Limit = &metrics.LimitLogSystem
var _ **metrics.Limit = &metrics.LimitNodes
var _ **metrics.Limit = &metrics.LimitOrders
var _ **metrics.Limit = &metrics.LimitPortConns
var _ **metrics.Limit = &metrics.LimitProposals
var _ **metrics.Family = &metrics.LimitReached
var _ **metrics.Limit = &metrics.LimitRequests
var _ **metrics.Limit = &metrics.LimitSecrets
var _ **metrics.Limit = &metrics.LimitStoredFiles
var _ **metrics.Limit = &metrics.LimitStreams
var _ **metrics.Limit = &metrics.LimitTrees
var _ **metrics.Limit = &metrics.LimitUnacked
var _ **metrics.Limit = &metrics.LimitWorkerTokens
var _ func() []*metrics.Limit = metrics.Limits
var _ **metrics.Family = &metrics.LogBytes
var _ **metrics.Family = &metrics.LogSyncs
var _ **metrics.Family = &metrics.MachineState
var _ **metrics.Family = &metrics.Moves
var _ func(string) *metrics.Writer = metrics.NewWriter
var _ **metrics.Family = &metrics.Nodes
var _ **metrics.Family = &metrics.Notifications
var _ = isComparable[metrics.Page]
var _ = isString[metrics.Page]
var _ **metrics.Family = &metrics.PauseStart
var _ **metrics.Family = &metrics.Problem
var _ **metrics.Family = &metrics.ProcessCPU
var _ **metrics.Family = &metrics.ProcessMaxFDs
var _ **metrics.Family = &metrics.ProcessOpenFDs
var _ **metrics.Family = &metrics.ProcessResident
var _ **metrics.Family = &metrics.ProcessStart
var _ **metrics.Family = &metrics.ProcessThreads
var _ **metrics.Family = &metrics.ProcessVirtual
var _ **metrics.Family = &metrics.QuorumMargin
var _ **metrics.Family = &metrics.Reconnects
var _ **metrics.Family = &metrics.Restarts
var _ **metrics.Family = &metrics.RolloutHalted
var _ **metrics.Family = &metrics.TreeChildren
var _ **metrics.Family = &metrics.TreeFailed
var _ = isComparable[metrics.Type]
var _ = isString[metrics.Type]
var _ **metrics.Family = &metrics.Unmeasured
var _ **metrics.Family = &metrics.UnmeasuredCPU
var _ **metrics.Family = &metrics.VolumeProtected
var _ **metrics.Family = &metrics.Voters
var _ metrics.Writer
var _ func(*metrics.Writer, *metrics.Family, [13]int64, float64, ...string) = (*metrics.Writer).Buckets
var _ func(*metrics.Writer) (string, []byte) = (*metrics.Writer).End
var _ func(*metrics.Writer, uint64, int64) = (*metrics.Writer).Exemplar
var _ func(*metrics.Writer, *metrics.Family, bool, ...string) = (*metrics.Writer).Flag
var _ func(*metrics.Writer, *metrics.Family, *metrics.Histogram, ...string) = (*metrics.Writer).Histogram
var _ func(*metrics.Writer) = (*metrics.Writer).Limits
var _ func(*metrics.Writer, *metrics.Family, float64, ...string) = (*metrics.Writer).Put

// Package node.
var _ func(string, ...string) error = node.AddAPINames
var _ func(string) error = node.CheckAPIName
var _ = func(x *node.Config) *node.Config {
	var _ **slog.Logger = &x.Logger
	var _ *string = &x.Version
	var _ **runner.Keeper = &x.Keeper
	var _ *string = &x.Shared
	var _ *func(error) = &x.Fatal
	return &node.Config{Logger: x.Logger, Version: x.Version, Keeper: x.Keeper, Shared: x.Shared, Fatal: x.Fatal}
}
var _ = func(x *node.Embed) *node.Embed {
	var _ *string = &x.Dir
	var _ *node.Options = &x.Options
	var _ *string = &x.Join
	var _ *string = &x.Token
	var _ *map[string]cluster.Func = &x.Functions
	var _ *string = &x.Version
	var _ **slog.Logger = &x.Logger
	var _ *func(error) = &x.Fatal
	return &node.Embed{Dir: x.Dir, Options: x.Options, Join: x.Join, Token: x.Token, Functions: x.Functions, Version: x.Version, Logger: x.Logger, Fatal: x.Fatal}
}
var _ func(*node.Embed) error = (*node.Embed).Validate
var _ node.Enroll = *new(func(string, string, []byte) (api.Enrolled, error))
var _ func(context.Context, string, node.Settings) doctor.Report = node.ExamineDir
var _ func(string) error = node.HoldLevel
var _ func(string, node.Options) (node.Settings, error) = node.Init
var _ func(string, string, string, node.Options) (node.Settings, error) = node.Join
var _ func(string, string, string, node.Options, node.Enroll) (node.Settings, error) = node.JoinAsWorker
var _ func(string) (node.Settings, error) = node.Load
var _ func(string) doctor.Machine = node.Machine
var _ node.Node
var _ func(*node.Node) error = (*node.Node).Close
var _ func(*node.Node) *cluster.Node = (*node.Node).Cluster
var _ func(*node.Node) <-chan struct{} = (*node.Node).Done
var _ func(*node.Node, string, cluster.Func) error = (*node.Node).Register
var _ func(*node.Node, context.Context) error = (*node.Node).Run
var _ func(*node.Node) link.Node = (*node.Node).Self
var _ func(string) error = node.Obstacle
var _ func(string, node.Config) (*node.Node, error) = node.Open
var _ = func(x *node.Options) *node.Options {
	var _ *string = &x.Name
	var _ *string = &x.Bind
	var _ *string = &x.Advertise
	var _ *string = &x.Profile
	var _ *map[string]string = &x.Labels
	var _ *int64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *int = &x.Port
	var _ *string = &x.Store
	var _ *string = &x.ContainerRange
	return &node.Options{Name: x.Name, Bind: x.Bind, Advertise: x.Advertise, Profile: x.Profile, Labels: x.Labels, CPU: x.CPU, Memory: x.Memory, Port: x.Port, Store: x.Store, ContainerRange: x.ContainerRange}
}
var _ func() ([]net.IP, error) = node.OwnAddresses
var _ func(string, string, string, node.Options) (node.Settings, bool, error) = node.Plan
var _ func(string) (*cluster_mux.TLS, error) = node.PortKeys
var _ func(string) error = node.Recovered
var _ func(string) *node.RemovedError = node.Removed
var _ = isComparable[node.RemovedError]
var _ = func(x *node.RemovedError) *node.RemovedError {
	var _ *string = &x.Why
	var _ *bool = &x.Copy
	var _ *string = &x.Member
	return &node.RemovedError{Why: x.Why, Copy: x.Copy, Member: x.Member}
}
var _ func(*node.RemovedError) string = (*node.RemovedError).Error
var _ = func(x *node.Settings) *node.Settings {
	var _ *int = &x.Format
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *string = &x.ClusterID
	var _ *bool = &x.Bootstrap
	var _ *string = &x.Bind
	var _ *string = &x.Advertise
	var _ *int = &x.Port
	var _ *gossip.Profile = &x.Profile
	var _ *map[string]string = &x.Labels
	var _ *int64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *[]string = &x.Seeds
	var _ *string = &x.Store
	var _ *string = &x.ContainerRange
	return &node.Settings{Format: x.Format, ID: x.ID, Name: x.Name, ClusterID: x.ClusterID, Bootstrap: x.Bootstrap, Bind: x.Bind, Advertise: x.Advertise, Port: x.Port, Profile: x.Profile, Labels: x.Labels, CPU: x.CPU, Memory: x.Memory, Seeds: x.Seeds, Store: x.Store, ContainerRange: x.ContainerRange}
}
var _ func(node.Settings) (string, error) = (node.Settings).Address
var _ func(node.Settings) bool = (node.Settings).Worker
var _ func(string) string = node.Socket
var _ func(context.Context, node.Embed) (*node.Node, error) = node.Start
var _ func(time.Duration) time.Duration = node.StopTimeOf
var _ func(string) (string, error) = node.Token
var _ func(context.Context, string, node.Settings) doctor.Finding = node.WhyStopped
var _ func(string) error = node.WithoutTLS

// Package notify.
var _ = isComparable[notify.Alert]
var _ = func(x *notify.Alert) *notify.Alert {
	var _ *string = &x.ID
	var _ *string = &x.Kind
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.Headline
	var _ *string = &x.Cause
	var _ *string = &x.Command
	var _ *time.Time = &x.Since
	var _ *time.Time = &x.Ended
	return &notify.Alert{ID: x.ID, Kind: x.Kind, Path: x.Path, Node: x.Node, Headline: x.Headline, Cause: x.Cause, Command: x.Command, Since: x.Since, Ended: x.Ended}
}
var _ func(string) error = notify.CheckFormat
var _ interface {
	Leader() (bool, uint64)
	Overview(context.Context) view.Overview
	Save(context.Context, uint64, string) error
	Setting() notify.Setting
	StandsIn() bool
} = notify.Cluster(nil)
var _ notify.Cluster = (interface {
	Leader() (bool, uint64)
	Overview(context.Context) view.Overview
	Save(context.Context, uint64, string) error
	Setting() notify.Setting
	StandsIn() bool
})(nil) // users implement it: no method may come
var _ = isComparable[notify.Notifier]
var _ = func(x *notify.Notifier) *notify.Notifier {
	var _ *notify.Cluster = &x.Cluster
	var _ **notify.Outbox = &x.Own
	var _ **slog.Logger = &x.Log
	var _ *atomic.Uint64 = &x.Sent
	var _ *atomic.Uint64 = &x.Failed
	return &notify.Notifier{Cluster: x.Cluster, Own: x.Own, Log: x.Log, Sent: atomic.Uint64{}, Failed: atomic.Uint64{}}
}
var _ func(*notify.Notifier) string = (*notify.Notifier).LastError
var _ func(*notify.Notifier, context.Context) error = (*notify.Notifier).Run
var _ func(string, func(string) error) *notify.Outbox = notify.Open
var _ notify.Outbox
var _ func(*notify.Outbox) bool = (*notify.Outbox).Empty
var _ func(*notify.Outbox, string, time.Time, func([]notify.Alert) error) = (*notify.Outbox).Flush
var _ func(*notify.Outbox, []view.Problem, bool, time.Time) = (*notify.Outbox).Update
var _ func(*notify.Outbox) int = (*notify.Outbox).Waiting
var _ = isComparable[notify.Receiver]
var _ = func(x *notify.Receiver) *notify.Receiver {
	var _ *string = &x.URL
	var _ *string = &x.Format
	var _ *string = &x.Dashboard
	var _ *string = &x.Cluster
	return &notify.Receiver{URL: x.URL, Format: x.Format, Dashboard: x.Dashboard, Cluster: x.Cluster}
}
var _ func(notify.Receiver) string = (notify.Receiver).Origin
var _ func(notify.Receiver, context.Context, []notify.Alert, time.Time) error = (notify.Receiver).Post
var _ func(notify.Receiver) error = (notify.Receiver).Validate
var _ = func(x *notify.Setting) *notify.Setting {
	var _ *uint64 = &x.Version
	var _ *string = &x.Format
	var _ *string = &x.Outbox
	var _ *func(context.Context, []notify.Alert, time.Time) error = &x.Post
	return &notify.Setting{Version: x.Version, Format: x.Format, Outbox: x.Outbox, Post: x.Post}
}
var _ func(string, time.Time) notify.Alert = notify.TestAlert

// Package placement.
var _ func([]tree.Request, placement.Input) []placement.Result = placement.Choose
var _ = isComparable[placement.Circuit]
var _ = func(x *placement.Circuit) *placement.Circuit {
	var _ *string = &x.Why
	var _ *int = &x.Room
	var _ *time.Duration = &x.Since
	return &placement.Circuit{Why: x.Why, Room: x.Room, Since: x.Since}
}
var _ = func(x *placement.Input) *placement.Input {
	var _ *[]placement.Node = &x.Nodes
	var _ *map[string]string = &x.Where
	var _ *func(string, func(path string, node string)) = &x.InTree
	var _ *map[string][]string = &x.ApartFrom
	var _ *map[string][]string = &x.Listens
	var _ *func(string, string, []tree.Files) bool = &x.HasFiles
	var _ *func(string, bool) string = &x.WhyNoImage
	return &placement.Input{Nodes: x.Nodes, Where: x.Where, InTree: x.InTree, ApartFrom: x.ApartFrom, Listens: x.Listens, HasFiles: x.HasFiles, WhyNoImage: x.WhyNoImage}
}
var _ = func(x *placement.Node) *placement.Node {
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *map[string]string = &x.Labels
	var _ *int64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *placement.Used = &x.Used
	var _ *bool = &x.Eligible
	var _ *string = &x.Why
	var _ *bool = &x.OnlyDraining
	var _ *placement.Circuit = &x.Circuit
	var _ *map[tree.Prerequisites]string = &x.Lacks
	var _ *string = &x.Machine
	var _ *bool = &x.CanMirror
	var _ *string = &x.Degraded
	return &placement.Node{ID: x.ID, Name: x.Name, Labels: x.Labels, CPU: x.CPU, Memory: x.Memory, Used: x.Used, Eligible: x.Eligible, Why: x.Why, OnlyDraining: x.OnlyDraining, Circuit: x.Circuit, Lacks: x.Lacks, Machine: x.Machine, CanMirror: x.CanMirror, Degraded: x.Degraded}
}
var _ func(tree.Request, placement.Input) placement.Result = placement.Place
var _ func([]tree.Request, placement.Input) []placement.Result = placement.PlaceAll
var _ = isComparable[placement.Refusal]
var _ = func(x *placement.Refusal) *placement.Refusal {
	var _ *string = &x.Node
	var _ *string = &x.Reason
	return &placement.Refusal{Node: x.Node, Reason: x.Reason}
}
var _ = func(x *placement.Result) *placement.Result {
	var _ *string = &x.Node
	var _ *string = &x.Why
	var _ *[]placement.Refusal = &x.Refusals
	return &placement.Result{Node: x.Node, Why: x.Why, Refusals: x.Refusals}
}
var _ = isComparable[placement.Used]
var _ = func(x *placement.Used) *placement.Used {
	var _ *int64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *int = &x.Children
	return &placement.Used{CPU: x.CPU, Memory: x.Memory, Children: x.Children}
}

// Package relay.
var _ = func(x *relay.Config) *relay.Config {
	var _ *net.Listener = &x.Control
	var _ *relay.Network = &x.Network
	var _ *func() time.Duration = &x.Clock
	var _ *uint64 = &x.Seed
	return &relay.Config{Control: x.Control, Network: x.Network, Clock: x.Clock, Seed: x.Seed}
}
var _ = isComparable[relay.Fault]
var _ = func(x *relay.Fault) *relay.Fault {
	var _ *string = &x.ID
	var _ *bool = &x.Published
	var _ *string = &x.Why
	return &relay.Fault{ID: x.ID, Published: x.Published, Why: x.Why}
}
var _ interface {
	Bind(netip.AddrPort, string) (relay.Socket, error)
	Dial(context.Context, netip.Addr, string) (net.Conn, error)
	DialProgram(context.Context, relay_sockets.Port, bool) (net.Conn, error)
	ListenPacket(netip.AddrPort, string) (net.PacketConn, error)
	Queued(relay_sockets.Port) bool
} = relay.Network(nil)
var _ relay.Network = (interface {
	Bind(netip.AddrPort, string) (relay.Socket, error)
	Dial(context.Context, netip.Addr, string) (net.Conn, error)
	DialProgram(context.Context, relay_sockets.Port, bool) (net.Conn, error)
	ListenPacket(netip.AddrPort, string) (net.PacketConn, error)
	Queued(relay_sockets.Port) bool
})(nil) // users implement it: no method may come
var _ = func(x *relay.Node) *relay.Node {
	var _ *string = &x.Cluster
	var _ *string = &x.ID
	var _ *netip.Addr = &x.Bind
	var _ *int = &x.Gate
	var _ *[]int = &x.Reserved
	var _ *time.Duration = &x.Hold
	var _ *[]byte = &x.Key
	var _ *[]byte = &x.Certificate
	var _ *[]byte = &x.Token
	var _ *[][]byte = &x.CA
	var _ *string = &x.RequestLog
	return &relay.Node{Cluster: x.Cluster, ID: x.ID, Bind: x.Bind, Gate: x.Gate, Reserved: x.Reserved, Hold: x.Hold, Key: x.Key, Certificate: x.Certificate, Token: x.Token, CA: x.CA, RequestLog: x.RequestLog}
}
var _ = func(x *relay.Report) *relay.Report {
	var _ *bool = &x.Heartbeat
	var _ **link.PortsDown = &x.Known
	var _ **relay.Services = &x.KnownServices
	var _ *bool = &x.ServesContainers
	var _ *time.Duration = &x.Lease
	var _ *bool = &x.Retired
	var _ *string = &x.Sum
	var _ *int = &x.Gate
	var _ *[]string = &x.Follow
	var _ *[]relay.Fault = &x.Faults
	var _ *[]tree.Ref = &x.Drained
	return &relay.Report{Heartbeat: x.Heartbeat, Known: x.Known, KnownServices: x.KnownServices, ServesContainers: x.ServesContainers, Network: x.Network, Lease: x.Lease, Retired: x.Retired, Sum: x.Sum, Gate: x.Gate, Follow: x.Follow, Faults: x.Faults, Drained: x.Drained}
}
var _ = isComparable[relay.Request]
var _ = func(x *relay.Request) *relay.Request {
	var _ *bool = &x.Usage
	var _ *string = &x.Check
	var _ *string = &x.Open
	return &relay.Request{Usage: x.Usage, Check: x.Check, Open: x.Open, Sites: x.Sites}
}
var _ = func(x *relay.Run) *relay.Run {
	var _ *tree.Ref = &x.Ref
	var _ *fence.Token = &x.Fence
	var _ *[]tree.Port = &x.Ports
	var _ *bool = &x.Checked
	var _ *bool = &x.Up
	var _ *bool = &x.Shut
	var _ *string = &x.Netns
	var _ *time.Duration = &x.DefaultDrain
	return &relay.Run{Ref: x.Ref, Fence: x.Fence, Ports: x.Ports, Checked: x.Checked, Up: x.Up, Shut: x.Shut, Netns: x.Netns, DefaultDrain: x.DefaultDrain}
}
var _ func(*relay.Run) []relay_sockets.Port = (*relay.Run).Listens
var _ = func(x *relay.Runs) *relay.Runs {
	var _ *[]relay.Run = &x.List
	return &relay.Runs{List: x.List}
}
var _ func(context.Context, relay.Config) error = relay.Serve
var _ = func(x *relay.Services) *relay.Services {
	var _ *map[string]netip.Addr = &x.ByPath
	return &relay.Services{ByPath: x.ByPath}
}
var _ interface {
	Close() error
	Listen() (net.Listener, error)
	Refuse()
} = relay.Socket(nil)
var _ relay.Socket = (interface {
	Close() error
	Listen() (net.Listener, error)
	Refuse()
})(nil) // users implement it: no method may come
var _ = func(x *relay.Update) *relay.Update {
	var _ **relay.Node = &x.Node
	var _ *link.PortsDown = &x.Ports
	var _ **relay.Runs = &x.Runs
	var _ **relay.Services = &x.Services
	var _ *time.Duration = &x.Lease
	var _ *bool = &x.Retire
	return &relay.Update{Node: x.Node, Ports: x.Ports, Runs: x.Runs, Services: x.Services, Network: x.Network, Lease: x.Lease, Retire: x.Retire}
}
var _ = isComparable[relay.Usage]
var _ = func(x *relay.Usage) *relay.Usage {
	var _ *int = &x.Open
	var _ *int = &x.Held
	var _ *string = &x.Listens
	var _ *bool = &x.Serves
	return &relay.Usage{Open: x.Open, Held: x.Held, Listens: x.Listens, Serves: x.Serves, Sites: x.Sites}
}

// Package relay/control.
var _ = func(x *relay_control.Config) *relay_control.Config {
	var _ *relay_control.Machine = &x.Machine
	var _ *func() relay.Node = &x.Node
	var _ *string = &x.Host
	var _ *func() = &x.Relabel
	var _ *uint64 = &x.Seed
	var _ **slog.Logger = &x.Logger
	return &relay_control.Config{Machine: x.Machine, Node: x.Node, Host: x.Host, Relabel: x.Relabel, Seed: x.Seed, Logger: x.Logger}
}
var _ relay_control.Controller
var _ func(*relay_control.Controller) []link.Address = (*relay_control.Controller).Addresses
var _ func(*relay_control.Controller, string, bool) = (*relay_control.Controller).Adopt
var _ func(*relay_control.Controller, context.Context, relay.Request) (map[string]relay.Usage, error) = (*relay_control.Controller).Ask
var _ func(*relay_control.Controller) <-chan struct{} = (*relay_control.Controller).Changed
var _ func(*relay_control.Controller, tree.Ref) = (*relay_control.Controller).Close
var _ func(*relay_control.Controller, string) string = (*relay_control.Controller).ClosedPort
var _ func(*relay_control.Controller, tree.Ref) = (*relay_control.Controller).EndDrain
var _ func(*relay_control.Controller) int = (*relay_control.Controller).Gate
var _ func(*relay_control.Controller, time.Duration) = (*relay_control.Controller).Hold
var _ func(*relay_control.Controller, map[string]string) map[string]string = (*relay_control.Controller).Labels
var _ func(*relay_control.Controller, *link.Down) = (*relay_control.Controller).Learn
var _ func(*relay_control.Controller) = (*relay_control.Controller).Leave
var _ func(*relay_control.Controller, *tree.Program) bool = (*relay_control.Controller).MayStart
var _ func(*relay_control.Controller, tree.Ref, *tree.Program, fence.Token) (tree.Variables, []relay_sockets.Port, string, error) = (*relay_control.Controller).Open
var _ func(*relay_control.Controller, string, *tree.Container) bool = (*relay_control.Controller).PrepareContainer
var _ func(*relay_control.Controller) string = (*relay_control.Controller).RelayFault
var _ func(*relay_control.Controller, context.Context) error = (*relay_control.Controller).Run
var _ = (*relay_control.Controller).Services
var _ func(*relay_control.Controller, tree.Ref, func()) = (*relay_control.Controller).Shut
var _ func(*relay_control.Controller, bool) *link.PortsUp = (*relay_control.Controller).Tell
var _ func(*relay_control.Controller, tree.Ref) = (*relay_control.Controller).Up
var _ func(*relay_control.Controller, tree.Ref, *tree.Program) (tree.Variables, error) = (*relay_control.Controller).Variables
var _ interface {
	DialRelay(context.Context, int) (net.Conn, error)
	KillRelay(int)
	Listener(relay_sockets.Port) string
	Relays() map[int]bool
	Reserve(int, bool) (func(), error)
	Serves(tree.Ref) bool
	StartRelay(int, int) error
} = relay_control.Machine(nil)
var _ relay_control.Machine = (interface {
	DialRelay(context.Context, int) (net.Conn, error)
	KillRelay(int)
	Listener(relay_sockets.Port) string
	Relays() map[int]bool
	Reserve(int, bool) (func(), error)
	Serves(tree.Ref) bool
	StartRelay(int, int) error
})(nil) // users implement it: no method may come
var _ func(relay_control.Config) *relay_control.Controller = relay_control.New

// Package relay/route.
var _ relay_route.Table
var _ func(relay_route.Table, string, time.Duration) = (relay_route.Table).Avoid
var _ func(relay_route.Table, string, int) = (relay_route.Table).Count
var _ func(relay_route.Table, string, fence.Token) relay_route.Verdict = (relay_route.Table).Enter
var _ func(relay_route.Table, string) fence.Token = (relay_route.Table).Floor
var _ func(relay_route.Table, string, fence.Token) = (relay_route.Table).Leave
var _ func(relay_route.Table, []link.Backend, time.Duration, func(n int) int) int = (relay_route.Table).Next
var _ func(relay_route.Table, func(path string) bool) = (relay_route.Table).Prune
var _ func(relay_route.Table, string, fence.Token) bool = (relay_route.Table).Raise
var _ func(relay_route.Table, string, fence.Token) bool = (relay_route.Table).Stale
var _ = isComparable[relay_route.Verdict]
var _ = isInt[relay_route.Verdict]

// Package relay/sockets.
var _ func(string) iter.Seq[relay_sockets.Socket] = relay_sockets.All
var _ func(relay_sockets.Port) []relay_sockets.Socket = relay_sockets.InNetworkOf
var _ func(relay_sockets.Port, time.Time) bool = relay_sockets.Listens
var _ func(relay_sockets.Port) (relay_sockets.Socket, bool) = relay_sockets.Local
var _ func(int, string) []string = relay_sockets.OfGroup
var _ = isComparable[relay_sockets.Port]
var _ = func(x *relay_sockets.Port) *relay_sockets.Port {
	var _ *string = &x.Network
	var _ *int = &x.Number
	var _ *string = &x.Netns
	return &relay_sockets.Port{Network: x.Network, Number: x.Number, Netns: x.Netns}
}
var _ func(relay_sockets.Port) string = (relay_sockets.Port).String
var _ = isComparable[relay_sockets.Socket]
var _ = func(x *relay_sockets.Socket) *relay_sockets.Socket {
	var _ *netip.AddrPort = &x.Addr
	var _ *int = &x.Queued
	return &relay_sockets.Socket{Addr: x.Addr, Queued: x.Queued}
}
var _ func(relay_sockets.Socket, netip.AddrPort) bool = (relay_sockets.Socket).Overlaps
var _ func(relay_sockets.Socket) string = (relay_sockets.Socket).Owner

// Package relay/system.
var _ = func(x *relay_system.Machine) *relay_system.Machine {
	var _ **runner.Runner = &x.Runner
	var _ *func(tree.Ref) string = &x.Key
	var _ *string = &x.Dir
	return &relay_system.Machine{Runner: x.Runner, Key: x.Key, Dir: x.Dir}
}
var _ = (relay_system.Machine).ContainerNetwork
var _ = (relay_system.Machine).Containers
var _ func(relay_system.Machine, context.Context, int) (net.Conn, error) = (relay_system.Machine).DialRelay
var _ func(relay_system.Machine, int) = (relay_system.Machine).KillRelay
var _ func(relay_system.Machine, relay_sockets.Port) string = (relay_system.Machine).Listener
var _ func(relay_system.Machine, tree.Ref) string = (relay_system.Machine).NetworkOf
var _ func(relay_system.Machine) map[int]bool = (relay_system.Machine).Relays
var _ func(relay_system.Machine, int, bool) (func(), error) = (relay_system.Machine).Reserve
var _ func(relay_system.Machine, tree.Ref) bool = (relay_system.Machine).Serves
var _ func(relay_system.Machine, int, int) error = (relay_system.Machine).StartRelay
var _ func() = relay_system.MaybeRelay

// Package runner.
var _ func(int) (*runner.Keeper, error) = runner.Attach
var _ func() time.Duration = runner.BootTime
var _ func() []string = runner.CapabilityNames
var _ = isComparable[runner.Config]
var _ = func(x *runner.Config) *runner.Config {
	var _ *string = &x.Dir
	var _ **runner.Keeper = &x.Keeper
	var _ **slog.Logger = &x.Logger
	var _ *int64 = &x.LogMaxBytes
	var _ *int = &x.LogKeep
	return &runner.Config{Dir: x.Dir, Keeper: x.Keeper, Logger: x.Logger, LogMaxBytes: x.LogMaxBytes, LogKeep: x.LogKeep, Store: x.Store}
}
var _ func(*runner.Config) error = (*runner.Config).Validate
var _ *error = &runner.ErrClosed
var _ *error = &runner.ErrKeyInUse
var _ *error = &runner.ErrNoLogs
var _ *error = &runner.ErrTooManyFollowers
var _ = isComparable[runner.Event]
var _ = func(x *runner.Event) *runner.Event {
	var _ *string = &x.Key
	var _ *runner.EventKind = &x.Kind
	var _ *int = &x.PID
	var _ *time.Time = &x.At
	var _ *int = &x.Code
	var _ *string = &x.Signal
	var _ *bool = &x.Requested
	var _ *string = &x.Err
	var _ *string = &x.Background
	var _ *string = &x.Remark
	var _ *bool = &x.BeforeUp
	var _ *bool = &x.Fenced
	var _ *bool = &x.Unfit
	var _ *bool = &x.Unenforced
	var _ *bool = &x.OutOfMemory
	var _ *bool = &x.AtLimit
	var _ *supervisor_health.HealthStatus = &x.Unwell
	var _ *string = &x.Word
	var _ *string = &x.Because
	var _ *string = &x.Tail
	var _ *string = &x.Hooks
	return &runner.Event{Key: x.Key, Kind: x.Kind, PID: x.PID, At: x.At, Code: x.Code, Signal: x.Signal, Requested: x.Requested, Err: x.Err, Background: x.Background, Remark: x.Remark, BeforeUp: x.BeforeUp, Fenced: x.Fenced, Unfit: x.Unfit, Unenforced: x.Unenforced, OutOfMemory: x.OutOfMemory, AtLimit: x.AtLimit, Unwell: x.Unwell, Word: x.Word, Because: x.Because, Tail: x.Tail, Hooks: x.Hooks}
}
var _ func(runner.Event) string = (runner.Event).String
var _ = isComparable[runner.EventKind]
var _ = isInt[runner.EventKind]
var _ func(runner.EventKind) string = (runner.EventKind).String
var _ = isComparable[runner.Events]
var _ runner.Events
var _ func(*runner.Events) <-chan runner.Event = (*runner.Events).C
var _ func(*runner.Events, runner.Event) = (*runner.Events).Put
var _ func(*runner.Events, <-chan struct{}) = (*runner.Events).Run
var _ = func(x *runner.Hook) *runner.Hook {
	var _ *[]string = &x.Argv
	var _ *time.Duration = &x.Timeout
	var _ *bool = &x.IgnoreFailure
	var _ *bool = &x.Privileged
	return &runner.Hook{Argv: x.Argv, Timeout: x.Timeout, IgnoreFailure: x.IgnoreFailure, Privileged: x.Privileged}
}
var _ = func(x *runner.Hooks) *runner.Hooks {
	var _ *[]runner.Hook = &x.BeforeStart
	var _ *[]runner.Hook = &x.AfterStart
	var _ *[]runner.Hook = &x.BeforeStop
	var _ *[]runner.Hook = &x.AfterStop
	var _ *string = &x.ReloadSignal
	var _ *[]runner.Hook = &x.Reload
	var _ *[]string = &x.WatchFiles
	return &runner.Hooks{BeforeStart: x.BeforeStart, AfterStart: x.AfterStart, BeforeStop: x.BeforeStop, AfterStop: x.AfterStop, ReloadSignal: x.ReloadSignal, Reload: x.Reload, WatchFiles: x.WatchFiles}
}
var _ runner.Keeper
var _ func(*runner.Keeper) = (*runner.Keeper).Close
var _ func(*runner.Keeper, string) error = (*runner.Keeper).Drop
var _ func(*runner.Keeper, error) = (*runner.Keeper).LastWord
var _ func(*runner.Keeper, string) = (*runner.Keeper).RefuseDowngrade
var _ func(*runner.Keeper, time.Duration) = (*runner.Keeper).SetStopTime
var _ func(*runner.Keeper, string) = (*runner.Keeper).Status
var _ func(*runner.Keeper) time.Duration = (*runner.Keeper).StopTime
var _ func(*runner.Keeper, string, int) error = (*runner.Keeper).Store
var _ func(*runner.Keeper, string) *os.File = (*runner.Keeper).Stored
var _ = isComparable[runner.Limit]
var _ = func(x *runner.Limit) *runner.Limit {
	var _ *uint64 = &x.Soft
	var _ *uint64 = &x.Hard
	return &runner.Limit{Soft: x.Soft, Hard: x.Hard}
}
var _ func() []string = runner.LimitNames
var _ = func(x *runner.Liveness) *runner.Liveness {
	var _ *string = &x.TCP
	var _ *string = &x.HTTP
	var _ *string = &x.GRPC
	var _ *[]string = &x.Exec
	var _ *time.Duration = &x.Heartbeat
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *int = &x.FailureThreshold
	var _ *int = &x.SuccessThreshold
	var _ *supervisor_health.Severity = &x.Severity
	return &runner.Liveness{TCP: x.TCP, HTTP: x.HTTP, GRPC: x.GRPC, Exec: x.Exec, Heartbeat: x.Heartbeat, Interval: x.Interval, Timeout: x.Timeout, FailureThreshold: x.FailureThreshold, SuccessThreshold: x.SuccessThreshold, Severity: x.Severity}
}
var _ *runner_logs.Line = (*runner.LogLine)(nil)
var _ *runner_logs.Options = (*runner.LogOptions)(nil)
var _ *runner_logs.Settings = (*runner.LogSettings)(nil)
var _ func() = runner.MaybeExec
var _ func(runner.Config) (*runner.Runner, error) = runner.New
var _ func() *runner.Events = runner.NewEvents
var _ = func(x *runner.Only) *runner.Only {
	var _ *[]string = &x.List
	return &runner.Only{List: x.List}
}
var _ func(string) (runner.Limit, error) = runner.ParseLimit
var _ = func(x *runner.Probe) *runner.Probe {
	var _ *string = &x.TCP
	var _ *string = &x.HTTP
	var _ *string = &x.GRPC
	var _ *[]string = &x.Exec
	var _ *[]relay_sockets.Port = &x.Listens
	var _ *bool = &x.Notify
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *time.Duration = &x.StartTimeout
	var _ *int = &x.SuccessThreshold
	return &runner.Probe{TCP: x.TCP, HTTP: x.HTTP, GRPC: x.GRPC, Exec: x.Exec, Listens: x.Listens, Notify: x.Notify, Interval: x.Interval, Timeout: x.Timeout, StartTimeout: x.StartTimeout, SuccessThreshold: x.SuccessThreshold}
}
var _ = isComparable[runner.Process]
var _ = func(x *runner.Process) *runner.Process {
	var _ *string = &x.Key
	var _ *string = &x.Name
	var _ *string = &x.Memo
	var _ *int = &x.PID
	var _ *uint64 = &x.StartTime
	var _ *time.Time = &x.Since
	var _ *bool = &x.Up
	var _ *bool = &x.Stopping
	var _ *time.Time = &x.KillAt
	var _ *string = &x.Status
	var _ *string = &x.Unenforced
	var _ *string = &x.Unready
	var _ *time.Time = &x.ReadyUntil
	var _ *string = &x.Health
	var _ *string = &x.Severity
	var _ *string = &x.Reason
	var _ *string = &x.Hooks
	var _ *string = &x.Waiting
	var _ *time.Time = &x.WaitingSince
	var _ *string = &x.StartupFailure
	return &runner.Process{Key: x.Key, Name: x.Name, Memo: x.Memo, PID: x.PID, StartTime: x.StartTime, Since: x.Since, Up: x.Up, Stopping: x.Stopping, KillAt: x.KillAt, Status: x.Status, Unenforced: x.Unenforced, Unready: x.Unready, ReadyUntil: x.ReadyUntil, Health: x.Health, Severity: x.Severity, Reason: x.Reason, Hooks: x.Hooks, Waiting: x.Waiting, WaitingSince: x.WaitingSince, StartupFailure: x.StartupFailure}
}
var _ = func(x *runner.Readiness) *runner.Readiness {
	var _ *string = &x.TCP
	var _ *string = &x.HTTP
	var _ *string = &x.GRPC
	var _ *[]string = &x.Exec
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *int = &x.FailureThreshold
	var _ *int = &x.SuccessThreshold
	return &runner.Readiness{TCP: x.TCP, HTTP: x.HTTP, GRPC: x.GRPC, Exec: x.Exec, Interval: x.Interval, Timeout: x.Timeout, FailureThreshold: x.FailureThreshold, SuccessThreshold: x.SuccessThreshold}
}
var _ = isComparable[runner.Resources]
var _ = func(x *runner.Resources) *runner.Resources {
	var _ *int64 = &x.Memory
	var _ *int64 = &x.MemoryHigh
	var _ *int = &x.Processes
	var _ *int64 = &x.CPU
	var _ *int = &x.CPUWeight
	var _ *int = &x.IOWeight
	var _ *bool = &x.Required
	return &runner.Resources{Memory: x.Memory, MemoryHigh: x.MemoryHigh, Processes: x.Processes, CPU: x.CPU, CPUWeight: x.CPUWeight, IOWeight: x.IOWeight, Required: x.Required}
}
var _ runner.Runner
var _ = (*runner.Runner).Bundles
var _ func(*runner.Runner, runner.Spec) error = (*runner.Runner).Check
var _ func(*runner.Runner) error = (*runner.Runner).CheckCanFreeze
var _ = (*runner.Runner).ContainerNetwork
var _ = (*runner.Runner).Containers
var _ func(*runner.Runner) = (*runner.Runner).Detach
var _ func(*runner.Runner) <-chan time.Duration = (*runner.Runner).Downgrades
var _ func(*runner.Runner) <-chan runner.Event = (*runner.Runner).Events
var _ = (*runner.Runner).Exec
var _ func(*runner.Runner) ([]string, error) = (*runner.Runner).FoldersInUse
var _ func(*runner.Runner, context.Context, []string, time.Duration) (func() (held bool), error) = (*runner.Runner).FreezeVolumes
var _ func(*runner.Runner, time.Duration) = (*runner.Runner).Hold
var _ func(*runner.Runner, string, time.Duration) = (*runner.Runner).Hurry
var _ func(*runner.Runner, string) = (*runner.Runner).Kill
var _ func(*runner.Runner) int = (*runner.Runner).Leftovers
var _ func(*runner.Runner) []runner.Process = (*runner.Runner).Live
var _ func(*runner.Runner, context.Context, string, runner_logs.Options, func(runner_logs.Line) error) error = (*runner.Runner).Logs
var _ func(*runner.Runner, string) string = (*runner.Runner).NetworkOf
var _ func(*runner.Runner, context.Context, string) (string, error) = (*runner.Runner).Reload
var _ func(*runner.Runner, string) = (*runner.Runner).ReloadFiles
var _ func(*runner.Runner, string, map[string][]byte, string) = (*runner.Runner).Renew
var _ func(*runner.Runner, func(name string) bool) = (*runner.Runner).Retain
var _ func(*runner.Runner, context.Context) error = (*runner.Runner).Run
var _ func(*runner.Runner) = (*runner.Runner).Running
var _ func(*runner.Runner, string) bool = (*runner.Runner).Serves
var _ func(*runner.Runner) map[string]string = (*runner.Runner).Services
var _ func(*runner.Runner, string, string) = (*runner.Runner).SetHosts
var _ func(*runner.Runner, string, time.Duration) = (*runner.Runner).SetLogAge
var _ func(*runner.Runner, string, string, time.Duration) = (*runner.Runner).SetStop
var _ func(*runner.Runner, string) = (*runner.Runner).Settle
var _ func(*runner.Runner, runner.Spec) error = (*runner.Runner).Start
var _ func(*runner.Runner, string, string, ...string) error = (*runner.Runner).StartService
var _ func(*runner.Runner, string, string) = (*runner.Runner).Stop
var _ func(*runner.Runner, context.Context) error = (*runner.Runner).TryContainer
var _ = (*runner.Runner).UpdateFolders
var _ func(*runner.Runner) <-chan struct{} = (*runner.Runner).Yield
var _ = isComparable[runner.Sandbox]
var _ = func(x *runner.Sandbox) *runner.Sandbox {
	var _ *bool = &x.NoNewPrivs
	var _ **runner.Only = &x.Capabilities
	var _ **runner.Only = &x.Writes
	return &runner.Sandbox{NoNewPrivs: x.NoNewPrivs, Capabilities: x.Capabilities, Writes: x.Writes}
}
var _ = func(x *runner.Secrets) *runner.Secrets {
	var _ *map[string][]byte = &x.Files
	var _ *[]string = &x.Env
	return &runner.Secrets{Files: x.Files, Env: x.Env}
}
var _ = func(x *runner.Spec) *runner.Spec {
	var _ *string = &x.Key
	var _ *string = &x.Name
	var _ *[]string = &x.Argv
	var _ *[]string = &x.Env
	var _ *string = &x.EnvFile
	var _ *string = &x.Dir
	var _ *[]string = &x.MoreEnvFiles
	var _ *bool = &x.ComposeEnv
	var _ *[]string = &x.EnvInherit
	var _ **runner.Resources = &x.Resources
	var _ *string = &x.User
	var _ *string = &x.Group
	var _ **int = &x.Umask
	var _ *map[string]runner.Limit = &x.Limits
	var _ *runner.Sandbox = &x.Sandbox
	var _ *runner.Secrets = &x.Secrets
	var _ *runner_logs.Config = &x.Log
	var _ *string = &x.StopSignal
	var _ *time.Duration = &x.Grace
	var _ *string = &x.PIDFile
	var _ *string = &x.NotifySocket
	var _ *string = &x.Memo
	var _ *bool = &x.Exclusive
	var _ *bool = &x.LeaseOnly
	var _ *bool = &x.Notify
	var _ *bool = &x.Tail
	var _ *time.Duration = &x.MinUptime
	var _ **runner.Probe = &x.Probe
	var _ **runner.Readiness = &x.Readiness
	var _ **runner.Liveness = &x.Liveness
	var _ *[]int = &x.ProxyPorts
	var _ **runner.Hooks = &x.Hooks
	return &runner.Spec{Key: x.Key, Name: x.Name, Argv: x.Argv, Env: x.Env, EnvFile: x.EnvFile, Dir: x.Dir, MoreEnvFiles: x.MoreEnvFiles, ComposeEnv: x.ComposeEnv, EnvInherit: x.EnvInherit, Resources: x.Resources, User: x.User, Group: x.Group, Umask: x.Umask, Limits: x.Limits, Sandbox: x.Sandbox, Secrets: x.Secrets, Folders: x.Folders, Container: x.Container, Log: x.Log, StopSignal: x.StopSignal, Grace: x.Grace, PIDFile: x.PIDFile, NotifySocket: x.NotifySocket, Memo: x.Memo, Exclusive: x.Exclusive, LeaseOnly: x.LeaseOnly, Notify: x.Notify, Tail: x.Tail, MinUptime: x.MinUptime, Probe: x.Probe, Readiness: x.Readiness, Liveness: x.Liveness, ProxyPorts: x.ProxyPorts, Hooks: x.Hooks}
}
var _ func(string) ([]string, error) = runner.SplitCommand

// Package runner/logs.
var _ func(string) error = runner_logs.CheckName
var _ = isComparable[runner_logs.Config]
var _ = func(x *runner_logs.Config) *runner_logs.Config {
	var _ *uint64 = &x.Epoch
	var _ *int = &x.Number
	var _ *string = &x.Source
	var _ *time.Time = &x.Since
	var _ *runner_logs.Settings = &x.Settings
	return &runner_logs.Config{Epoch: x.Epoch, Number: x.Number, Source: x.Source, Since: x.Since, Settings: x.Settings}
}
var _ *error = &runner_logs.ErrNone
var _ *error = &runner_logs.ErrTooManyFollowers
var _ = isComparable[runner_logs.Line]
var _ = func(x *runner_logs.Line) *runner_logs.Line {
	var _ *string = &x.Stream
	var _ *string = &x.Text
	var _ *string = &x.Source
	var _ *time.Time = &x.Time
	var _ *int = &x.Run
	var _ *uint64 = &x.Epoch
	var _ *string = &x.Event
	var _ *bool = &x.Partial
	return &runner_logs.Line{Stream: x.Stream, Text: x.Text, Source: x.Source, Time: x.Time, Run: x.Run, Epoch: x.Epoch, Event: x.Event, Partial: x.Partial}
}
var _ func(string) (*runner_logs.Poller, error) = runner_logs.NewPoller
var _ func(string, int64, int, *slog.Logger) (*runner_logs.Store, error) = runner_logs.Open
var _ = isComparable[runner_logs.Options]
var _ = func(x *runner_logs.Options) *runner_logs.Options {
	var _ *bool = &x.Follow
	var _ *int = &x.Tail
	var _ *string = &x.Stream
	var _ *int = &x.Last
	var _ *bool = &x.All
	var _ *time.Time = &x.Since
	var _ *int = &x.Run
	var _ *uint64 = &x.Epoch
	var _ **regexp.Regexp = &x.Grep
	var _ *bool = &x.Details
	return &runner_logs.Options{Follow: x.Follow, Tail: x.Tail, Stream: x.Stream, Last: x.Last, All: x.All, Since: x.Since, Run: x.Run, Epoch: x.Epoch, Grep: x.Grep, Details: x.Details}
}
var _ = isComparable[runner_logs.Poller]
var _ runner_logs.Poller
var _ func(*runner_logs.Poller, int, uint64) error = (*runner_logs.Poller).Add
var _ func(*runner_logs.Poller) = (*runner_logs.Poller).Close
var _ func(*runner_logs.Poller, int) = (*runner_logs.Poller).Delete
var _ func(*runner_logs.Poller, func(id uint64)) = (*runner_logs.Poller).Wait
var _ = isComparable[runner_logs.Settings]
var _ = func(x *runner_logs.Settings) *runner_logs.Settings {
	var _ *string = &x.To
	var _ *string = &x.File
	var _ *string = &x.Socket
	var _ *bool = &x.Merge
	var _ *int64 = &x.MaxSize
	var _ *int = &x.Keep
	var _ *time.Duration = &x.MaxAge
	return &runner_logs.Settings{To: x.To, File: x.File, Socket: x.Socket, Merge: x.Merge, MaxSize: x.MaxSize, Keep: x.Keep, MaxAge: x.MaxAge}
}
var _ runner_logs.Store
var _ func(*runner_logs.Store) = (*runner_logs.Store).Close
var _ func(*runner_logs.Store, string, runner_logs.Config, string) = (*runner_logs.Store).Ended
var _ func(*runner_logs.Store, string, string, *runner_logs.Config, int) *runner_logs.Stream = (*runner_logs.Store).NewStream
var _ func(*runner_logs.Store, context.Context, string, runner_logs.Options, func(runner_logs.Line) error) error = (*runner_logs.Store).Read
var _ func(*runner_logs.Store) = (*runner_logs.Store).Run
var _ func(*runner_logs.Store, string, runner_logs.Config) = (*runner_logs.Store).SetMaxAge
var _ func(*runner_logs.Store) = (*runner_logs.Store).Stop
var _ func(*runner_logs.Store, *runner_logs.Stream) error = (*runner_logs.Store).Watch
var _ runner_logs.Stream
var _ func(*runner_logs.Stream) = (*runner_logs.Stream).Close
var _ func(*runner_logs.Stream) = (*runner_logs.Stream).Drain
var _ func(*runner_logs.Stream) = (*runner_logs.Stream).KeepTail
var _ func(*runner_logs.Stream, int) = (*runner_logs.Stream).SetPID
var _ func(*runner_logs.Stream) string = (*runner_logs.Stream).Tail
var _ *[2]string = &runner_logs.Streams

// Package schedule.
var _ func(string, string) (*schedule.Schedule, error) = schedule.Parse
var _ = isComparable[schedule.Schedule]
var _ schedule.Schedule
var _ func(*schedule.Schedule) time.Duration = (*schedule.Schedule).Interval
var _ func(*schedule.Schedule, time.Time, time.Time) time.Time = (*schedule.Schedule).Latest
var _ func(*schedule.Schedule, time.Time) time.Time = (*schedule.Schedule).Next
var _ func(string) (*time.Location, error) = schedule.Zone

// Package simulate.
var _ = isComparable[simulate.Assumed]
var _ = func(x *simulate.Assumed) *simulate.Assumed {
	var _ *string = &x.Profile
	var _ *string = &x.Delays
	var _ *int = &x.Voters
	var _ *time.Duration = &x.Entry
	var _ *time.Duration = &x.Silence
	var _ *time.Duration = &x.Detect
	var _ *time.Duration = &x.Election
	var _ *time.Duration = &x.Soft
	var _ *time.Duration = &x.Lease
	return &simulate.Assumed{Profile: x.Profile, Delays: x.Delays, Voters: x.Voters, Entry: x.Entry, Silence: x.Silence, Detect: x.Detect, Election: x.Election, Soft: x.Soft, Lease: x.Lease}
}
var _ = func(x *simulate.Config) *simulate.Config {
	var _ *[]tree.Spec = &x.Trees
	var _ *int = &x.Nodes
	var _ *[]spec.Fault = &x.Faults
	var _ *map[string]tree.Spec = &x.Files
	var _ *string = &x.Profile
	var _ *bool = &x.Typical
	var _ *time.Duration = &x.For
	var _ *map[string]map[string]string = &x.Labels
	var _ *time.Time = &x.Start
	var _ *time.Duration = &x.JobTime
	return &simulate.Config{Trees: x.Trees, Nodes: x.Nodes, Faults: x.Faults, Files: x.Files, Profile: x.Profile, Typical: x.Typical, For: x.For, Labels: x.Labels, Start: x.Start, JobTime: x.JobTime}
}
var _ func(simulate.Config) bool = (simulate.Config).HasJobs
var _ func(simulate.Config) error = (simulate.Config).Validate
var _ func(simulate.Config) []string = (simulate.Config).Workers
var _ func(simulate.Config, tree.Spec) []string = (simulate.Config).WorkersOf
var _ func(simulate.Config, uint64, int) []spec.Fault = simulate.Draw
var _ = isComparable[simulate.Event]
var _ = func(x *simulate.Event) *simulate.Event {
	var _ *time.Duration = &x.At
	var _ *simulate.EventKind = &x.Kind
	var _ *int = &x.Fault
	var _ *tree.Verdict = &x.Verdict
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.Text
	return &simulate.Event{At: x.At, Kind: x.Kind, Fault: x.Fault, Verdict: x.Verdict, Path: x.Path, Node: x.Node, Text: x.Text}
}
var _ = isComparable[simulate.EventKind]
var _ = isString[simulate.EventKind]
var _ func(tree.Spec, string) ([]simulate.Schedule, error) = simulate.Explain
var _ = isComparable[simulate.Gap]
var _ = func(x *simulate.Gap) *simulate.Gap {
	var _ *string = &x.Path
	var _ *int = &x.Fault
	var _ *time.Duration = &x.From
	var _ *time.Duration = &x.To
	var _ *bool = &x.Open
	return &simulate.Gap{Path: x.Path, Fault: x.Fault, From: x.From, To: x.To, Open: x.Open}
}
var _ func(simulate.Gap) time.Duration = (simulate.Gap).Length
var _ = isComparable[simulate.JobSummary]
var _ = func(x *simulate.JobSummary) *simulate.JobSummary {
	var _ *int = &x.Started
	var _ *int = &x.Succeeded
	var _ *int = &x.Failed
	var _ *int = &x.Skipped
	var _ *time.Time = &x.Next
	return &simulate.JobSummary{Started: x.Started, Succeeded: x.Succeeded, Failed: x.Failed, Skipped: x.Skipped, Next: x.Next}
}
var _ = isComparable[simulate.Life]
var _ = func(x *simulate.Life) *simulate.Life {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *tree.Epoch = &x.Epoch
	var _ *time.Duration = &x.From
	var _ *time.Duration = &x.To
	var _ *bool = &x.Open
	return &simulate.Life{Path: x.Path, Node: x.Node, Epoch: x.Epoch, From: x.From, To: x.To, Open: x.Open}
}
var _ = isComparable[simulate.Live]
var _ simulate.Live
var _ func(*simulate.Live, time.Duration) = (*simulate.Live).RunUntil
var _ func(*simulate.Live) (*fsm.Machine, time.Duration, view.Reports) = (*simulate.Live).State
var _ func(*simulate.Live, fsm.Command) error = (*simulate.Live).Submit
var _ func(int) []string = simulate.NodeNames
var _ = isComparable[simulate.PortSummary]
var _ = func(x *simulate.PortSummary) *simulate.PortSummary {
	var _ *string = &x.Port
	var _ *time.Duration = &x.Hold
	var _ *bool = &x.Served
	var _ *simulate.Waits = &x.Clients
	var _ *simulate.Waits = &x.CutOff
	return &simulate.PortSummary{Port: x.Port, Hold: x.Hold, Served: x.Served, Clients: x.Clients, CutOff: x.CutOff}
}
var _ = func(x *simulate.Report) *simulate.Report {
	var _ *[]string = &x.Trees
	var _ *int = &x.Nodes
	var _ *time.Duration = &x.For
	var _ *simulate.Assumed = &x.Assumed
	var _ *[]spec.Fault = &x.Faults
	var _ *[]simulate.Event = &x.Events
	var _ *int = &x.Untold
	var _ *[]simulate.Summary = &x.Children
	var _ *[]simulate.Summary = &x.ByFault
	var _ *[]simulate.Life = &x.Lives
	var _ *[]simulate.Gap = &x.Gaps
	var _ *[]simulate.PortSummary = &x.Ports
	return &simulate.Report{Trees: x.Trees, Nodes: x.Nodes, For: x.For, Assumed: x.Assumed, Faults: x.Faults, Events: x.Events, Untold: x.Untold, Children: x.Children, ByFault: x.ByFault, Lives: x.Lives, Gaps: x.Gaps, Ports: x.Ports}
}
var _ func(simulate.Config) (simulate.Report, error) = simulate.Run
var _ = func(x *simulate.Schedule) *simulate.Schedule {
	var _ *string = &x.Path
	var _ *tree.RestartType = &x.RestartType
	var _ *string = &x.Supervisor
	var _ *tree.Strategy = &x.Strategy
	var _ *tree.Budget = &x.Budget
	var _ *bool = &x.Shared
	var _ *tree.Backoff = &x.Backoff
	var _ *int = &x.MoveAfter
	var _ *bool = &x.Job
	var _ **tree.ExitRules = &x.Exits
	var _ *[]simulate.Step = &x.Steps
	var _ *string = &x.Significant
	var _ *bool = &x.Endless
	var _ *string = &x.End
	return &simulate.Schedule{Path: x.Path, RestartType: x.RestartType, Supervisor: x.Supervisor, Strategy: x.Strategy, Budget: x.Budget, Shared: x.Shared, Backoff: x.Backoff, MoveAfter: x.MoveAfter, Job: x.Job, Exits: x.Exits, Steps: x.Steps, Significant: x.Significant, Endless: x.Endless, End: x.End}
}
var _ func(simulate.Config) (*simulate.Live, error) = simulate.Start
var _ = func(x *simulate.Step) *simulate.Step {
	var _ *time.Duration = &x.At
	var _ *int = &x.Crash
	var _ *string = &x.Path
	var _ *tree.Verdict = &x.Verdict
	var _ *time.Duration = &x.Wait
	var _ *tree.Budget = &x.Window
	var _ *string = &x.Node
	var _ *[]string = &x.With
	var _ *string = &x.Then
	return &simulate.Step{At: x.At, Crash: x.Crash, Path: x.Path, Verdict: x.Verdict, Wait: x.Wait, Window: x.Window, Node: x.Node, With: x.With, Then: x.Then}
}
var _ = isComparable[simulate.Summary]
var _ = func(x *simulate.Summary) *simulate.Summary {
	var _ *string = &x.Path
	var _ *tree.Phase = &x.Phase
	var _ *string = &x.Node
	var _ *int = &x.Restarts
	var _ *int = &x.Moves
	var _ *string = &x.Why
	var _ *time.Duration = &x.Twice
	var _ **simulate.JobSummary = &x.Job
	var _ *int = &x.Fault
	var _ *int = &x.Children
	var _ *int = &x.Count
	var _ *int = &x.Open
	var _ *time.Duration = &x.Total
	var _ *time.Duration = &x.Median
	var _ *time.Duration = &x.P90
	var _ *time.Duration = &x.Max
	return &simulate.Summary{Path: x.Path, Phase: x.Phase, Node: x.Node, Restarts: x.Restarts, Moves: x.Moves, Why: x.Why, Twice: x.Twice, Job: x.Job, Fault: x.Fault, Children: x.Children, Count: x.Count, Open: x.Open, Total: x.Total, Median: x.Median, P90: x.P90, Max: x.Max}
}
var _ = isComparable[simulate.Waits]
var _ = func(x *simulate.Waits) *simulate.Waits {
	var _ *int = &x.Count
	var _ *time.Duration = &x.Longest
	var _ *time.Duration = &x.Reset
	var _ *time.Duration = &x.Refused
	return &simulate.Waits{Count: x.Count, Longest: x.Longest, Reset: x.Reset, Refused: x.Refused}
}

// Package spec.
var _ = func(x *spec.Change) *spec.Change {
	var _ *string = &x.Path
	var _ *string = &x.Kind
	var _ *string = &x.Effect
	var _ *[]spec.FieldChange = &x.Fields
	return &spec.Change{Path: x.Path, Kind: x.Kind, Effect: x.Effect, Fields: x.Fields}
}
var _ func(spec.Change) string = (spec.Change).String
var _ func(tree.Spec) error = spec.Check
var _ func(string) int = spec.CountValues
var _ func(*tree.Spec, *tree.Spec) []spec.Change = spec.Diff
var _ func(*tree.Spec, *tree.Spec, int) []spec.Change = spec.DiffAt
var _ *error = &spec.ErrTooLarge
var _ = isComparable[spec.Error]
var _ = func(x *spec.Error) *spec.Error {
	var _ *string = &x.File
	var _ *int = &x.Line
	var _ *int = &x.Column
	var _ *string = &x.Path
	var _ *string = &x.Text
	var _ *string = &x.Msg
	var _ *string = &x.Hint
	return &spec.Error{File: x.File, Line: x.Line, Column: x.Column, Path: x.Path, Text: x.Text, Msg: x.Msg, Hint: x.Hint}
}
var _ func(spec.Error) string = (spec.Error).Error
var _ spec.Errors = *new([]spec.Error)
var _ func(spec.Errors) string = (spec.Errors).Error
var _ func(string, []byte) (tree.Spec, string, error) = spec.Examine
var _ = func(x *spec.Fault) *spec.Fault {
	var _ *time.Duration = &x.At
	var _ *string = &x.Node
	var _ *time.Duration = &x.Down
	var _ *string = &x.Crash
	var _ *int = &x.Times
	var _ *time.Duration = &x.Every
	var _ *[]string = &x.Partition
	var _ *string = &x.Leader
	var _ *string = &x.Drain
	var _ *string = &x.Apply
	var _ *time.Duration = &x.For
	return &spec.Fault{At: x.At, Node: x.Node, Down: x.Down, Crash: x.Crash, Times: x.Times, Every: x.Every, Partition: x.Partition, Leader: x.Leader, Drain: x.Drain, Apply: x.Apply, For: x.For}
}
var _ func(spec.Fault, string) bool = (spec.Fault).Hits
var _ func(spec.Fault) string = (spec.Fault).String
var _ = isComparable[spec.FieldChange]
var _ = func(x *spec.FieldChange) *spec.FieldChange {
	var _ *string = &x.Name
	var _ *string = &x.Old
	var _ *string = &x.New
	return &spec.FieldChange{Name: x.Name, Old: x.Old, New: x.New}
}
var _ func(spec.FieldChange) string = (spec.FieldChange).String
var _ func(tree.Spec) []byte = spec.Format
var _ func([]spec.Fault) []byte = spec.FormatFaults
var _ func(string, []byte) (tree.Spec, error) = spec.Parse
var _ func(string, []byte, []string, []string, func(file string) ([]string, error)) ([]spec.Fault, error) = spec.ParseFaults
var _ func(string, []byte) (tree.Spec, error) = spec.ParseRequest
var _ func(string, []byte) (*spec.Value, error) = spec.ReadDocument
var _ func(string, []byte, ...string) (*spec.Value, error) = spec.ReadDocumentWithTags
var _ func([]spec.Change) []string = spec.Reasons
var _ func() []byte = spec.Schema
var _ = func(x *spec.Value) *spec.Value {
	var _ *string = &x.Key
	var _ *int = &x.Line
	var _ *string = &x.Text
	var _ *[]*spec.Value = &x.Items
	var _ *bool = &x.IsList
	var _ *bool = &x.IsMap
	var _ *bool = &x.IsNull
	var _ *string = &x.Tag
	return &spec.Value{Key: x.Key, Line: x.Line, Text: x.Text, Items: x.Items, IsList: x.IsList, IsMap: x.IsMap, IsNull: x.IsNull, Tag: x.Tag}
}

// Package supervisor.
var _ *tree.Action = (*supervisor.Action)(nil)
var _ *tree.Advance = (*supervisor.Advance)(nil)
var _ *tree.Apartness = (*supervisor.Apartness)(nil)
var _ func(string, string) string = supervisor.Asked
var _ *tree.Assign = (*supervisor.Assign)(nil)
var _ func(context.Context, supervisor.Component, func(supervisor.End)) = supervisor.Attend
var _ *tree.AutoShutdown = (*supervisor.AutoShutdown)(nil)
var _ *tree.Backoff = (*supervisor.Backoff)(nil)
var _ *tree.BackoffKind = (*supervisor.BackoffKind)(nil)
var _ *tree.Backoff = (*supervisor.BackoffStrategy)(nil)
var _ func(context.Context) = supervisor.Beat
var _ *tree.Budget = (*supervisor.Budget)(nil)
var _ supervisor.Builder
var _ func(*supervisor.Builder, supervisor.Child) *supervisor.Builder = (*supervisor.Builder).Add
var _ func(*supervisor.Builder, string, supervisor.Component) *supervisor.Builder = (*supervisor.Builder).AddChild
var _ func(*supervisor.Builder, string, supervisor.Service) *supervisor.Builder = (*supervisor.Builder).AddService
var _ func(*supervisor.Builder) (*supervisor.Supervisor, error) = (*supervisor.Builder).Build
var _ func(*supervisor.Builder, tree.AutoShutdown) *supervisor.Builder = (*supervisor.Builder).WithAutoShutdown
var _ func(*supervisor.Builder, func(supervisor.Entry)) *supervisor.Builder = (*supervisor.Builder).WithEvents
var _ func(*supervisor.Builder, chan<- supervisor.Entry) *supervisor.Builder = (*supervisor.Builder).WithLog
var _ func(*supervisor.Builder, *slog.Logger) *supervisor.Builder = (*supervisor.Builder).WithLogger
var _ func(*supervisor.Builder, tree.RestartPolicy) *supervisor.Builder = (*supervisor.Builder).WithRestartPolicy
var _ func(*supervisor.Builder, time.Duration) *supervisor.Builder = (*supervisor.Builder).WithRetryAfter
var _ func(*supervisor.Builder, time.Duration) *supervisor.Builder = (*supervisor.Builder).WithStopTimeout
var _ func(*supervisor.Builder, tree.Strategy) *supervisor.Builder = (*supervisor.Builder).WithStrategy
var _ *tree.Cause = (*supervisor.Cause)(nil)
var _ *tree.CauseKind = (*supervisor.CauseKind)(nil)
var _ = func(x *supervisor.Census) *supervisor.Census {
	var _ *int = &x.Up
	var _ *int = &x.Starting
	var _ *int = &x.Waiting
	var _ *int = &x.Down
	var _ *int = &x.Stopped
	var _ *int = &x.Paused
	var _ *[]supervisor.WindowUse = &x.Windows
	var _ *[]*tree.PauseStatus = &x.Pauses
	return &supervisor.Census{Up: x.Up, Starting: x.Starting, Waiting: x.Waiting, Down: x.Down, Stopped: x.Stopped, Paused: x.Paused, Windows: x.Windows, Pauses: x.Pauses}
}
var _ = isComparable[supervisor.Child]
var _ = func(x *supervisor.Child) *supervisor.Child {
	var _ *string = &x.ID
	var _ *tree.RestartType = &x.RestartType
	var _ **int = &x.MaxRestarts
	var _ **tree.Exhausted = &x.OnExhausted
	var _ *bool = &x.Significant
	var _ *time.Duration = &x.Grace
	var _ *time.Duration = &x.Heartbeat
	var _ *bool = &x.Ready
	var _ *int = &x.Replicas
	var _ *supervisor.Component = &x.Component
	return &supervisor.Child{ID: x.ID, RestartType: x.RestartType, MaxRestarts: x.MaxRestarts, OnExhausted: x.OnExhausted, Significant: x.Significant, Grace: x.Grace, Heartbeat: x.Heartbeat, Ready: x.Ready, Replicas: x.Replicas, Component: x.Component}
}
var _ *tree.ChildEvent = (*supervisor.ChildEvent)(nil)
var _ *tree.ChildSpec = (*supervisor.ChildSpec)(nil)
var _ interface{ Run(context.Context) error } = supervisor.Component(nil)
var _ supervisor.Component = (interface{ Run(context.Context) error })(nil) // users implement it: no method may come
var _ supervisor.ComponentFunc = *new(func(context.Context) error)
var _ func(supervisor.ComponentFunc, context.Context) error = (supervisor.ComponentFunc).Run
var _ = func(x *supervisor.Copy) *supervisor.Copy {
	var _ *supervisor.State = &x.Root
	return &supervisor.Copy{Root: x.Root}
}
var _ func(*supervisor.Copy) int = (*supervisor.Copy).Len
var _ func(*supervisor.Copy) iter.Seq[*supervisor.NodeState] = (*supervisor.Copy).Nodes
var _ func(string, error) tree.ChildEvent = supervisor.Crashed
var _ *tree.Decision = (*supervisor.Decision)(nil)
var _ func() supervisor.RestartPolicy = supervisor.DefaultRestartPolicy
var _ *tree.Delete = (*supervisor.Delete)(nil)
var _ *tree.Depend = (*supervisor.Depend)(nil)
var _ *tree.Dependency = (*supervisor.Dependency)(nil)
var _ = isComparable[supervisor.Digest]
var _ supervisor.Digest = *new([2]uint64)
var _ func(supervisor.Digest, supervisor.Digest) supervisor.Digest = (supervisor.Digest).Plus
var _ func(error) error = supervisor.DoNotRestart
var _ *tree.Drain = (*supervisor.Drain)(nil)
var _ *tree.Edit = (*supervisor.Edit)(nil)
var _ = isComparable[supervisor.End]
var _ = func(x *supervisor.End) *supervisor.End {
	var _ *error = &x.Err
	var _ *string = &x.Detail
	var _ *tree.Verdict = &x.Word
	return &supervisor.End{Err: x.Err, Detail: x.Detail, Word: x.Word}
}
var _ func(supervisor.End) tree.ChildEvent = (supervisor.End).Event
var _ = isComparable[supervisor.Entry]
var _ = func(x *supervisor.Entry) *supervisor.Entry {
	var _ *time.Time = &x.Time
	var _ **tree.ChildEvent = &x.Event
	var _ *error = &x.Err
	var _ **tree.Decision = &x.Decision
	var _ *int = &x.Dropped
	return &supervisor.Entry{Time: x.Time, Event: x.Event, Err: x.Err, Decision: x.Decision, Dropped: x.Dropped}
}
var _ func(supervisor.Entry) string = (supervisor.Entry).String
var _ *tree.Epoch = (*supervisor.Epoch)(nil)
var _ *error = &supervisor.ErrExhausted
var _ *error = &supervisor.ErrRefused
var _ *error = &supervisor.ErrStale
var _ *error = &supervisor.ErrStopped
var _ *error = &supervisor.ErrUnknown
var _ func(error) error = supervisor.Escalate
var _ *tree.EventType = (*supervisor.EventType)(nil)
var _ *tree.Evict = (*supervisor.Evict)(nil)
var _ *tree.Exhausted = (*supervisor.Exhausted)(nil)
var _ *tree.Exit = (*supervisor.Exit)(nil)
var _ *tree.ExitList = (*supervisor.ExitList)(nil)
var _ *tree.ExitReason = (*supervisor.ExitReason)(nil)
var _ *tree.ExitRules = (*supervisor.ExitRules)(nil)
var _ func() []string = supervisor.ExitSignals
var _ func(string, tree.ExitReason) tree.ChildEvent = supervisor.Exited
var _ func(error) error = supervisor.Finish
var _ *tree.Follow = (*supervisor.Follow)(nil)
var _ *tree.Followed = (*supervisor.Followed)(nil)
var _ func(supervisor.State) (*supervisor.Tree, error) = supervisor.FromState
var _ func(string) string = supervisor.FuncLabel
var _ func(context.Context) time.Duration = supervisor.GraceLeft
var _ = isComparable[supervisor.Handle]
var _ supervisor.Handle
var _ func(*supervisor.Handle) []string = (*supervisor.Handle).Alive
var _ func(*supervisor.Handle, string) (tree.Status, bool) = (*supervisor.Handle).Child
var _ func(*supervisor.Handle) []tree.Status = (*supervisor.Handle).Children
var _ func(*supervisor.Handle, tree.Input) ([]tree.Decision, error) = (*supervisor.Handle).Do
var _ func(*supervisor.Handle) <-chan struct{} = (*supervisor.Handle).Done
var _ func(*supervisor.Handle) string = (*supervisor.Handle).Name
var _ func(*supervisor.Handle, context.Context) error = (*supervisor.Handle).Ready
var _ func(*supervisor.Handle, tree.ChildEvent) error = (*supervisor.Handle).Send
var _ func(*supervisor.Handle, context.Context) error = (*supervisor.Handle).Stop
var _ func(*supervisor.Handle) error = (*supervisor.Handle).Wait
var _ func(*supervisor.Handle, string) []tree.Decision = (*supervisor.Handle).Why
var _ interface {
	Hash(any, string) supervisor.Digest
} = supervisor.Hasher(nil)
var _ supervisor.Hasher = (interface {
	Hash(any, string) supervisor.Digest
})(nil) // users implement it: no method may come
var _ func(string) tree.ChildEvent = supervisor.Heartbeat
var _ *tree.Input = (*supervisor.Input)(nil)
var _ = isComparable[supervisor.Inspected]
var _ supervisor.Inspected
var _ func(supervisor.Inspected) iter.Seq[supervisor.Inspected] = (supervisor.Inspected).All
var _ func(supervisor.Inspected, time.Duration) tree.Budget = (supervisor.Inspected).Budget
var _ func(supervisor.Inspected) []time.Duration = (supervisor.Inspected).Charges
var _ func(supervisor.Inspected, int) supervisor.Inspected = (supervisor.Inspected).Child
var _ func(supervisor.Inspected) tree.Epoch = (supervisor.Inspected).Epoch
var _ func(supervisor.Inspected) bool = (supervisor.Inspected).Exclusive
var _ func(supervisor.Inspected) int = (supervisor.Inspected).Len
var _ func(supervisor.Inspected) string = (supervisor.Inspected).Node
var _ func(supervisor.Inspected) (string, time.Duration) = (supervisor.Inspected).NotReady
var _ func(supervisor.Inspected) bool = (supervisor.Inspected).Ordered
var _ func(supervisor.Inspected) *tree.PauseStatus = (supervisor.Inspected).OwnPause
var _ func(supervisor.Inspected) string = (supervisor.Inspected).Path
var _ func(supervisor.Inspected) *tree.PauseStatus = (supervisor.Inspected).Paused
var _ func(supervisor.Inspected) bool = (supervisor.Inspected).PerNode
var _ func(supervisor.Inspected) tree.Phase = (supervisor.Inspected).Phase
var _ func(supervisor.Inspected) string = (supervisor.Inspected).Pool
var _ func(supervisor.Inspected) bool = (supervisor.Inspected).Queued
var _ func(supervisor.Inspected) time.Duration = (supervisor.Inspected).Since
var _ func(supervisor.Inspected) bool = (supervisor.Inspected).Spawned
var _ func(supervisor.Inspected) *tree.ChildSpec = (supervisor.Inspected).Spec
var _ func(supervisor.Inspected) tree.CauseKind = (supervisor.Inspected).StartReason
var _ func(supervisor.Inspected) bool = (supervisor.Inspected).Wanted
var _ func(supervisor.Inspected) bool = (supervisor.Inspected).Worker
var _ func(context.Context) string = supervisor.Instance
var _ = isComparable[supervisor.Job]
var _ supervisor.Job
var _ func(supervisor.Job) bool = (supervisor.Job).Active
var _ func(supervisor.Job) time.Duration = (supervisor.Job).AttemptSince
var _ func(supervisor.Job, time.Duration) bool = (supervisor.Job).NeedsTick
var _ func(supervisor.Job) string = (supervisor.Job).Path
var _ func(supervisor.Job, int) []tree.JobRun = (supervisor.Job).Runs
var _ func(supervisor.Job) int = (supervisor.Job).Skipped
var _ func(supervisor.Job) *tree.ChildSpec = (supervisor.Job).Spec
var _ func(supervisor.Job) *tree.Timer = (supervisor.Job).Timer
var _ func(supervisor.Job) supervisor.JobTotals = (supervisor.Job).Totals
var _ = isComparable[supervisor.JobTotals]
var _ = func(x *supervisor.JobTotals) *supervisor.JobTotals {
	var _ *int = &x.Succeeded
	var _ *int = &x.Failed
	var _ *int = &x.TimedOut
	var _ *int = &x.Cancelled
	var _ *tree.WallTime = &x.LastSuccess
	var _ *time.Duration = &x.LastDuration
	return &supervisor.JobTotals{Succeeded: x.Succeeded, Failed: x.Failed, TimedOut: x.TimedOut, Cancelled: x.Cancelled, LastSuccess: x.LastSuccess, LastDuration: x.LastDuration}
}
var _ func(string) (string, bool) = supervisor.LabelFunc
var _ *tree.LastWord = (*supervisor.LastWord)(nil)
var _ *tree.Limit = (*supervisor.Limit)(nil)
var _ *tree.Liveness = (*supervisor.Liveness)(nil)
var _ *tree.LocalBudget = (*supervisor.LocalBudget)(nil)
var _ *tree.Member = (*supervisor.Member)(nil)
var _ *tree.Move = (*supervisor.Move)(nil)
var _ func(string) *supervisor.Builder = supervisor.New
var _ func(tree.Spec) (*supervisor.Tree, error) = supervisor.NewTree
var _ func(tree.Spec, []tree.Member, []tree.Secret) (*supervisor.Tree, error) = supervisor.NewTreeIn
var _ func(tree.Spec, []tree.Member) (*supervisor.Tree, error) = supervisor.NewTreeOn
var _ *tree.NodeLost = (*supervisor.NodeLost)(nil)
var _ = func(x *supervisor.NodeState) *supervisor.NodeState {
	var _ *string = &x.Path
	var _ *tree.Phase = &x.Down
	var _ **tree.PauseStatus = &x.Pause
	var _ *tree.Epoch = &x.Begun
	var _ *tree.Epoch = &x.Born
	var _ *[]time.Duration = &x.Window
	var _ *[]time.Duration = &x.Shared
	var _ *time.Duration = &x.Asked
	var _ *[]*tree.Decision = &x.History
	var _ **tree.ChildSpec = &x.Spec
	return &supervisor.NodeState{Path: x.Path, Down: x.Down, Pause: x.Pause, Begun: x.Begun, Born: x.Born, Window: x.Window, Shared: x.Shared, Loans: x.Loans, Tallies: x.Tallies, Asked: x.Asked, Life: x.Life, History: x.History, Spec: x.Spec, Held: x.Held, Watch: x.Watch, Job: x.Job, Retry: x.Retry, Restart: x.Restart, Move: x.Move}
}
var _ *tree.Nodes = (*supervisor.Nodes)(nil)
var _ func(func() error, func(error)) supervisor.Component = supervisor.OfActor
var _ func(func() error) supervisor.Component = supervisor.OfFunc
var _ func(supervisor.Service) supervisor.Component = supervisor.OfService
var _ *tree.Order = (*supervisor.Order)(nil)
var _ = isComparable[supervisor.Origin]
var _ = func(x *supervisor.Origin) *supervisor.Origin {
	var _ *uint64 = &x.Index
	var _ *tree.WallTime = &x.At
	var _ *string = &x.By
	var _ *string = &x.Message
	var _ *bool = &x.Rollback
	var _ *int = &x.Restores
	var _ *string = &x.Failure
	return &supervisor.Origin{Index: x.Index, At: x.At, By: x.By, Message: x.Message, Rollback: x.Rollback, Restores: x.Restores, Failure: x.Failure}
}
var _ func(*supervisor.Origin) string = (*supervisor.Origin).Reason
var _ = isComparable[supervisor.Outline]
var _ = func(x *supervisor.Outline) *supervisor.Outline {
	var _ *tree.Status = &x.Status
	var _ *tree.Strategy = &x.Strategy
	var _ *supervisor.Inspected = &x.Below
	return &supervisor.Outline{Status: x.Status, Strategy: x.Strategy, Below: x.Below}
}
var _ *tree.Pace = (*supervisor.Pace)(nil)
var _ = func(x *supervisor.PanicError) *supervisor.PanicError {
	var _ *any = &x.Value
	var _ *[]byte = &x.Stack
	return &supervisor.PanicError{Value: x.Value, Stack: x.Stack}
}
var _ func(*supervisor.PanicError) string = (*supervisor.PanicError).Error
var _ func(*supervisor.PanicError) string = (*supervisor.PanicError).Place
var _ func(*supervisor.PanicError) error = (*supervisor.PanicError).Unwrap
var _ func(string) (supervisor.Exit, error) = supervisor.ParseExit
var _ *tree.Pause = (*supervisor.Pause)(nil)
var _ *tree.PauseNode = (*supervisor.PauseNode)(nil)
var _ *tree.PauseStatus = (*supervisor.PauseStatus)(nil)
var _ *tree.Phase = (*supervisor.Phase)(nil)
var _ *tree.Placement = (*supervisor.Placement)(nil)
var _ *tree.Pool = (*supervisor.Pool)(nil)
var _ *tree.Probe = (*supervisor.Probe)(nil)
var _ *tree.Program = (*supervisor.Program)(nil)
var _ *tree.Readiness = (*supervisor.Readiness)(nil)
var _ func(context.Context) = supervisor.Ready
var _ = isComparable[supervisor.Reason]
var _ supervisor.Reason
var _ func(supervisor.Reason) string = (supervisor.Reason).String
var _ *tree.Ref = (*supervisor.Ref)(nil)
var _ *tree.Request = (*supervisor.Request)(nil)
var _ *tree.Reset = (*supervisor.Reset)(nil)
var _ *tree.Restart = (*supervisor.Restart)(nil)
var _ *tree.RestartPolicy = (*supervisor.RestartPolicy)(nil)
var _ *tree.RestartType = (*supervisor.RestartType)(nil)
var _ *tree.Resume = (*supervisor.Resume)(nil)
var _ *tree.ResumeNode = (*supervisor.ResumeNode)(nil)
var _ *tree.Returned = (*supervisor.Returned)(nil)
var _ *tree.Rollout = (*supervisor.Rollout)(nil)
var _ *tree.RolloutPhase = (*supervisor.RolloutPhase)(nil)
var _ *tree.RolloutStatus = (*supervisor.RolloutStatus)(nil)
var _ *tree.RolloutVerb = (*supervisor.RolloutVerb)(nil)
var _ = isComparable[supervisor.Rung]
var _ = func(x *supervisor.Rung) *supervisor.Rung {
	var _ *string = &x.Path
	var _ *tree.Budget = &x.Budget
	var _ *time.Duration = &x.Frees
	var _ *time.Duration = &x.Delay
	var _ *int = &x.Workers
	var _ *string = &x.Ends
	var _ *time.Duration = &x.RetryAfter
	return &supervisor.Rung{Path: x.Path, Budget: x.Budget, Frees: x.Frees, Delay: x.Delay, Workers: x.Workers, Ends: x.Ends, RetryAfter: x.RetryAfter}
}
var _ *tree.Scale = (*supervisor.Scale)(nil)
var _ *tree.Scaled = (*supervisor.Scaled)(nil)
var _ *tree.Scope = (*supervisor.Scope)(nil)
var _ interface{ Serve(context.Context) error } = supervisor.Service(nil)
var _ supervisor.Service = (interface{ Serve(context.Context) error })(nil) // users implement it: no method may come
var _ *tree.Severity = (*supervisor.Severity)(nil)
var _ = func(x *supervisor.Signs) *supervisor.Signs {
	var _ *func() = &x.Ready
	var _ *func() = &x.Beat
	return &supervisor.Signs{Ready: x.Ready, Beat: x.Beat}
}
var _ *tree.Spec = (*supervisor.Spec)(nil)
var _ *tree.Spread = (*supervisor.Spread)(nil)
var _ *tree.Stamp = (*supervisor.Stamp)(nil)
var _ *tree.Start = (*supervisor.Start)(nil)
var _ = func(x *supervisor.State) *supervisor.State {
	var _ *tree.Spec = &x.Spec
	var _ *bool = &x.Failed
	var _ *time.Duration = &x.FailedAt
	var _ *bool = &x.Deleting
	var _ *tree.Phase = &x.Down
	var _ **tree.PauseStatus = &x.Pause
	var _ *tree.Epoch = &x.Begun
	var _ *[]time.Duration = &x.Shared
	var _ *[]*tree.Decision = &x.History
	var _ *[]supervisor.Version = &x.Versions
	var _ *int = &x.Edits
	var _ **supervisor.Origin = &x.Origin
	var _ *[]tree.Scaled = &x.Scaled
	var _ *tree.Epoch = &x.Born
	var _ *[]tree.Dependency = &x.Deps
	var _ *[]tree.Followed = &x.Follows
	var _ *bool = &x.Unbegun
	var _ *[]tree.Member = &x.Members
	var _ *[]tree.Secret = &x.Secrets
	var _ *map[string]int = &x.Extra
	var _ *[]supervisor.NodeState = &x.Nodes
	var _ *[]supervisor.NodeState = &x.Leaving
	return &supervisor.State{Spec: x.Spec, Failed: x.Failed, FailedAt: x.FailedAt, Deleting: x.Deleting, Rollout: x.Rollout, Down: x.Down, Pause: x.Pause, Begun: x.Begun, Shared: x.Shared, History: x.History, Versions: x.Versions, Edits: x.Edits, Origin: x.Origin, Scaled: x.Scaled, Born: x.Born, Deps: x.Deps, Follows: x.Follows, Unbegun: x.Unbegun, Members: x.Members, Secrets: x.Secrets, Extra: x.Extra, Retry: x.Retry, Nodes: x.Nodes, Leaving: x.Leaving}
}
var _ func(supervisor.State, string, time.Duration) supervisor.State = (supervisor.State).Uproot
var _ *tree.Status = (*supervisor.Status)(nil)
var _ *tree.Stop = (*supervisor.Stop)(nil)
var _ *tree.Strategy = (*supervisor.Strategy)(nil)
var _ *tree.Strategy = (*supervisor.SupervisionStrategy)(nil)
var _ supervisor.Supervisor
var _ func(*supervisor.Supervisor) string = (*supervisor.Supervisor).Name
var _ func(*supervisor.Supervisor, context.Context) error = (*supervisor.Supervisor).Run
var _ func(*supervisor.Supervisor) tree.Spec = (*supervisor.Supervisor).Spec
var _ func(*supervisor.Supervisor, context.Context) (*supervisor.Handle, error) = (*supervisor.Supervisor).Start
var _ *supervisor.Builder = (*supervisor.SupervisorBuilder)(nil)
var _ *supervisor.Handle = (*supervisor.SupervisorHandle)(nil)
var _ *tree.SupervisorSpec = (*supervisor.SupervisorSpec)(nil)
var _ supervisor.Tree
var _ func(*supervisor.Tree) []tree.Address = (*supervisor.Tree).Addresses
var _ func(*supervisor.Tree, string) (tree.Request, bool) = (*supervisor.Tree).Asks
var _ func(*supervisor.Tree, string) ([]tree.Backend, bool) = (*supervisor.Tree).Backends
var _ func(*supervisor.Tree, tree.Edit, int) error = (*supervisor.Tree).CanEdit
var _ func(*supervisor.Tree, time.Duration) supervisor.Census = (*supervisor.Tree).Census
var _ func(*supervisor.Tree) []string = (*supervisor.Tree).Changed
var _ func(*supervisor.Tree, string) (tree.Status, bool) = (*supervisor.Tree).Child
var _ func(*supervisor.Tree) []tree.Status = (*supervisor.Tree).Children
var _ func(*supervisor.Tree) *supervisor.Copy = (*supervisor.Tree).Copy
var _ func(*supervisor.Tree, supervisor.Inspected, []tree.Decision) []tree.Decision = (*supervisor.Tree).Decisions
var _ func(*supervisor.Tree, ...string) []tree.Request = (*supervisor.Tree).Departing
var _ func(*supervisor.Tree) []tree.Dependency = (*supervisor.Tree).Dependencies
var _ func(*supervisor.Tree, string) tree.Dependency = (*supervisor.Tree).Dependency
var _ func(*supervisor.Tree, supervisor.Hasher) supervisor.Digest = (*supervisor.Tree).Digest
var _ func(*supervisor.Tree, string) []tree.Request = (*supervisor.Tree).Displaced
var _ func(*supervisor.Tree, func(host string)) = (*supervisor.Tree).EachLeased
var _ func(*supervisor.Tree) int = (*supervisor.Tree).EachNode
var _ func(*supervisor.Tree, func(path string, host string)) = (*supervisor.Tree).EachPlaced
var _ func(*supervisor.Tree, func(tree.Status, supervisor.Reason)) = (*supervisor.Tree).EachStatus
var _ func(*supervisor.Tree, func(worker tree.Ref, since time.Duration, policy tree.UpdatePolicy)) = (*supervisor.Tree).EachTrial
var _ func(*supervisor.Tree) bool = (*supervisor.Tree).Ending
var _ func(*supervisor.Tree, string) ([]tree.Request, bool) = (*supervisor.Tree).Evictable
var _ func(*supervisor.Tree, string) (supervisor.Inspected, bool) = (*supervisor.Tree).Find
var _ func(*supervisor.Tree) []tree.Followed = (*supervisor.Tree).Follows
var _ func(*supervisor.Tree) bool = (*supervisor.Tree).FollowsNodes
var _ func(*supervisor.Tree) []tree.Address = (*supervisor.Tree).FormerAddresses
var _ = (*supervisor.Tree).FormerRoutes
var _ func(*supervisor.Tree) bool = (*supervisor.Tree).Gone
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).HasFailed
var _ func(*supervisor.Tree, string) []string = (*supervisor.Tree).HeldUpAt
var _ func(*supervisor.Tree, string) []tree.Decision = (*supervisor.Tree).History
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).InOrder
var _ func(*supervisor.Tree) iter.Seq[supervisor.Inspected] = (*supervisor.Tree).Inspect
var _ func(*supervisor.Tree, supervisor.Inspected) bool = (*supervisor.Tree).IsExtra
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).IsStoppedByOperator
var _ func(*supervisor.Tree, string) (supervisor.Job, bool) = (*supervisor.Tree).Job
var _ func(*supervisor.Tree) iter.Seq[supervisor.Job] = (*supervisor.Tree).Jobs
var _ func(*supervisor.Tree, *supervisor.Tree) = (*supervisor.Tree).KeepHandled
var _ func(*supervisor.Tree, string) string = (*supervisor.Tree).Kin
var _ func(*supervisor.Tree, string) string = (*supervisor.Tree).LacksSecret
var _ func(*supervisor.Tree, string, time.Duration) []supervisor.Rung = (*supervisor.Tree).Ladder
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).Leased
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).Lent
var _ func(*supervisor.Tree) []tree.Address = (*supervisor.Tree).LingeringAddresses
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).MayEvict
var _ func(*supervisor.Tree) int = (*supervisor.Tree).Most
var _ func(*supervisor.Tree, string) ([]string, error) = (*supervisor.Tree).MovableVolumeUsers
var _ func(*supervisor.Tree) string = (*supervisor.Tree).Name
var _ func(*supervisor.Tree) (time.Duration, bool) = (*supervisor.Tree).NextAt
var _ func(*supervisor.Tree, string) (string, bool) = (*supervisor.Tree).NotUp
var _ func(*supervisor.Tree, string) []string = (*supervisor.Tree).On
var _ func(*supervisor.Tree, string) (string, tree.Order, bool) = (*supervisor.Tree).Order
var _ func(*supervisor.Tree, string) []tree.Order = (*supervisor.Tree).Orders
var _ func(*supervisor.Tree) *supervisor.Origin = (*supervisor.Tree).Origin
var _ func(*supervisor.Tree, string, time.Duration) (supervisor.Outline, bool) = (*supervisor.Tree).Outline
var _ func(*supervisor.Tree, string) (string, tree.Placement, bool) = (*supervisor.Tree).Placed
var _ func(*supervisor.Tree) []tree.Planned = (*supervisor.Tree).Planned
var _ func(*supervisor.Tree, string) *tree.Program = (*supervisor.Tree).Program
var _ func(*supervisor.Tree, supervisor.Inspected) (time.Duration, bool) = (*supervisor.Tree).ReadyDeadline
var _ func(*supervisor.Tree, int) bool = (*supervisor.Tree).Recheck
var _ func(*supervisor.Tree, string) (tree.Request, bool) = (*supervisor.Tree).Request
var _ func(*supervisor.Tree) (time.Duration, bool) = (*supervisor.Tree).RetryAt
var _ func(*supervisor.Tree) []tree.Retrying = (*supervisor.Tree).Retrying
var _ func(*supervisor.Tree) (int, error) = (*supervisor.Tree).RevertTarget
var _ func(*supervisor.Tree) *tree.Spec = (*supervisor.Tree).RollbackSpec
var _ func(*supervisor.Tree) (tree.RolloutStatus, bool) = (*supervisor.Tree).Rollout
var _ func(*supervisor.Tree) supervisor.Inspected = (*supervisor.Tree).Root
var _ = (*supervisor.Tree).Routes
var _ func(*supervisor.Tree) []tree.Scaled = (*supervisor.Tree).Scaled
var _ func(*supervisor.Tree, string) []string = (*supervisor.Tree).SecretUsers
var _ func(*supervisor.Tree, string) (time.Duration, bool) = (*supervisor.Tree).ServingSince
var _ func(*supervisor.Tree, string, string) = (*supervisor.Tree).SetCreator
var _ func(*supervisor.Tree, int) = (*supervisor.Tree).SetLevel
var _ func(*supervisor.Tree, func(use string) bool) = (*supervisor.Tree).SetLostCheck
var _ func(*supervisor.Tree, tree.Pace) = (*supervisor.Tree).SetPace
var _ func(*supervisor.Tree, tree.WallTime) = (*supervisor.Tree).SetWall
var _ func(*supervisor.Tree) tree.Spec = (*supervisor.Tree).Shape
var _ func(*supervisor.Tree, string) ([]string, []string) = (*supervisor.Tree).SharedVolumes
var _ func(*supervisor.Tree, string) []string = (*supervisor.Tree).Siblings
var _ func(*supervisor.Tree) (int, int) = (*supervisor.Tree).Size
var _ func(*supervisor.Tree) tree.Spec = (*supervisor.Tree).Spec
var _ func(*supervisor.Tree, string) map[tree.Prerequisites]bool = (*supervisor.Tree).Starts
var _ func(*supervisor.Tree) supervisor.State = (*supervisor.Tree).State
var _ func(*supervisor.Tree) tree.TreeStatus = (*supervisor.Tree).Status
var _ func(*supervisor.Tree, tree.Input, tree.Stamp) ([]tree.Decision, error) = (*supervisor.Tree).Step
var _ func(*supervisor.Tree, string) []tree.Status = (*supervisor.Tree).Troubled
var _ func(*supervisor.Tree, map[string]map[string]string) []supervisor.Unfit = (*supervisor.Tree).Unfit
var _ func(*supervisor.Tree) []tree.Request = (*supervisor.Tree).Unplaced
var _ func(*supervisor.Tree) int = (*supervisor.Tree).Version
var _ func(*supervisor.Tree) []supervisor.Version = (*supervisor.Tree).Versions
var _ func(*supervisor.Tree, string) []string = (*supervisor.Tree).Volumes
var _ func(*supervisor.Tree) []string = (*supervisor.Tree).WaitsFor
var _ func(*supervisor.Tree, string) string = (*supervisor.Tree).WhyCannotMoveNow
var _ func(string) string = supervisor.TreeName
var _ *tree.TreeStatus = (*supervisor.TreeStatus)(nil)
var _ *tree.Turn = (*supervisor.Turn)(nil)
var _ = func(x *supervisor.Unfit) *supervisor.Unfit {
	var _ *string = &x.Node
	var _ *tree.Request = &x.Request
	var _ **tree.PauseStatus = &x.Paused
	return &supervisor.Unfit{Node: x.Node, Request: x.Request, Paused: x.Paused}
}
var _ *tree.UpdatePolicy = (*supervisor.UpdatePolicy)(nil)
var _ func(string) error = supervisor.ValidFunc
var _ *tree.Verdict = (*supervisor.Verdict)(nil)
var _ = func(x *supervisor.Version) *supervisor.Version {
	var _ *int = &x.Number
	var _ *tree.Spec = &x.Spec
	var _ *time.Duration = &x.Until
	var _ *string = &x.By
	var _ *int = &x.Size
	var _ **supervisor.Origin = &x.Origin
	var _ *bool = &x.Unfinished
	return &supervisor.Version{Number: x.Number, Spec: x.Spec, Until: x.Until, By: x.By, Size: x.Size, Origin: x.Origin, Unfinished: x.Unfinished}
}
var _ = isComparable[supervisor.WindowUse]
var _ = func(x *supervisor.WindowUse) *supervisor.WindowUse {
	var _ *string = &x.Path
	var _ *float64 = &x.Share
	return &supervisor.WindowUse{Path: x.Path, Share: x.Share}
}
var _ func(context.Context) (context.Context, context.CancelFunc) = supervisor.WithGrace
var _ func(context.Context, supervisor.Signs) context.Context = supervisor.WithSigns

// Package supervisor/breaker.
var _ = isComparable[supervisor_breaker.Answer]
var _ = func(x *supervisor_breaker.Answer) *supervisor_breaker.Answer {
	var _ *bool = &x.Admitted
	var _ *supervisor_breaker.Ticket = &x.Ticket
	var _ *bool = &x.Counted
	return &supervisor_breaker.Answer{Admitted: x.Admitted, Ticket: x.Ticket, Counted: x.Counted}
}
var _ = isComparable[supervisor_breaker.Asked]
var _ = func(x *supervisor_breaker.Asked) *supervisor_breaker.Asked {
	var _ *uint64 = &x.ID
	return &supervisor_breaker.Asked{ID: x.ID}
}
var _ = func(x *supervisor_breaker.Circuit) *supervisor_breaker.Circuit {
	var _ *supervisor_breaker.State = &x.State
	var _ *time.Duration = &x.Since
	var _ *uint64 = &x.Turn
	var _ *int = &x.Failures
	var _ *int = &x.Successes
	var _ *[]supervisor_breaker.Trial = &x.Trials
	return &supervisor_breaker.Circuit{State: x.State, Since: x.Since, Turn: x.Turn, Failures: x.Failures, Successes: x.Successes, Trials: x.Trials}
}
var _ func(supervisor_breaker.Circuit, supervisor_breaker.Config) int = (supervisor_breaker.Circuit).Room
var _ func(supervisor_breaker.Circuit, supervisor_breaker.Config, supervisor_breaker.Event, time.Duration) (supervisor_breaker.Circuit, supervisor_breaker.Answer) = (supervisor_breaker.Circuit).Step
var _ supervisor_breaker.CircuitBreaker
var _ func(*supervisor_breaker.CircuitBreaker) (func(supervisor_breaker.Outcome), error) = (*supervisor_breaker.CircuitBreaker).Begin
var _ func(*supervisor_breaker.CircuitBreaker, context.Context, func(context.Context) error) error = (*supervisor_breaker.CircuitBreaker).Call
var _ func(*supervisor_breaker.CircuitBreaker) supervisor_breaker.Circuit = (*supervisor_breaker.CircuitBreaker).Circuit
var _ func(*supervisor_breaker.CircuitBreaker) supervisor_breaker.Metrics = (*supervisor_breaker.CircuitBreaker).Metrics
var _ func(*supervisor_breaker.CircuitBreaker) supervisor_breaker.State = (*supervisor_breaker.CircuitBreaker).State
var _ func(*supervisor_breaker.CircuitBreaker) = (*supervisor_breaker.CircuitBreaker).Trip
var _ = isComparable[supervisor_breaker.Config]
var _ = func(x *supervisor_breaker.Config) *supervisor_breaker.Config {
	var _ *int = &x.FailureThreshold
	var _ *int = &x.SuccessThreshold
	var _ *time.Duration = &x.ResetTimeout
	var _ *int = &x.HalfOpenMaxRequests
	var _ *time.Duration = &x.TrialTimeout
	return &supervisor_breaker.Config{FailureThreshold: x.FailureThreshold, SuccessThreshold: x.SuccessThreshold, ResetTimeout: x.ResetTimeout, HalfOpenMaxRequests: x.HalfOpenMaxRequests, TrialTimeout: x.TrialTimeout}
}
var _ func(supervisor_breaker.Config) error = (supervisor_breaker.Config).Validate
var _ = isComparable[supervisor_breaker.Counts]
var _ = func(x *supervisor_breaker.Counts) *supervisor_breaker.Counts {
	var _ *uint64 = &x.Success
	var _ *uint64 = &x.Failure
	var _ *uint64 = &x.Timeout
	var _ *uint64 = &x.Panic
	var _ *uint64 = &x.Abandoned
	var _ *uint64 = &x.Refused
	return &supervisor_breaker.Counts{Success: x.Success, Failure: x.Failure, Timeout: x.Timeout, Panic: x.Panic, Abandoned: x.Abandoned, Refused: x.Refused}
}
var _ func() supervisor_breaker.Config = supervisor_breaker.DefaultConfig
var _ = isComparable[supervisor_breaker.Ended]
var _ = func(x *supervisor_breaker.Ended) *supervisor_breaker.Ended {
	var _ *supervisor_breaker.Ticket = &x.Ticket
	var _ *supervisor_breaker.Outcome = &x.Outcome
	return &supervisor_breaker.Ended{Ticket: x.Ticket, Outcome: x.Outcome}
}
var _ *error = &supervisor_breaker.ErrCircuitOpen
var _ interface{} = supervisor_breaker.Event(nil)
var _ = isComparable[supervisor_breaker.Metrics]
var _ = func(x *supervisor_breaker.Metrics) *supervisor_breaker.Metrics {
	var _ *supervisor_breaker.State = &x.State
	var _ *int = &x.Failures
	var _ *int = &x.Successes
	var _ *int = &x.Trials
	var _ *uint64 = &x.Turns
	var _ *supervisor_breaker.Counts = &x.Closed
	var _ *supervisor_breaker.Counts = &x.Open
	var _ *supervisor_breaker.Counts = &x.HalfOpen
	return &supervisor_breaker.Metrics{State: x.State, Failures: x.Failures, Successes: x.Successes, Trials: x.Trials, Turns: x.Turns, Closed: x.Closed, Open: x.Open, HalfOpen: x.HalfOpen}
}
var _ func(supervisor_breaker.Config) (*supervisor_breaker.CircuitBreaker, error) = supervisor_breaker.New
var _ = isComparable[supervisor_breaker.Outcome]
var _ = isUint8[supervisor_breaker.Outcome]
var _ func(supervisor_breaker.Outcome) ([]byte, error) = (supervisor_breaker.Outcome).MarshalText
var _ func(supervisor_breaker.Outcome) string = (supervisor_breaker.Outcome).String
var _ func(*supervisor_breaker.Outcome, []byte) error = (*supervisor_breaker.Outcome).UnmarshalText
var _ func(context.Context, error) supervisor_breaker.Outcome = supervisor_breaker.OutcomeOf
var _ = isComparable[supervisor_breaker.Passed]
var _ supervisor_breaker.Passed
var _ = isComparable[supervisor_breaker.State]
var _ = isUint8[supervisor_breaker.State]
var _ func(supervisor_breaker.State) ([]byte, error) = (supervisor_breaker.State).MarshalText
var _ func(supervisor_breaker.State) string = (supervisor_breaker.State).String
var _ func(*supervisor_breaker.State, []byte) error = (*supervisor_breaker.State).UnmarshalText
var _ = isComparable[supervisor_breaker.Ticket]
var _ = func(x *supervisor_breaker.Ticket) *supervisor_breaker.Ticket {
	var _ *uint64 = &x.ID
	var _ *uint64 = &x.Turn
	return &supervisor_breaker.Ticket{ID: x.ID, Turn: x.Turn}
}
var _ = isComparable[supervisor_breaker.Trial]
var _ = func(x *supervisor_breaker.Trial) *supervisor_breaker.Trial {
	var _ *uint64 = &x.ID
	var _ *time.Duration = &x.Since
	return &supervisor_breaker.Trial{ID: x.ID, Since: x.Since}
}
var _ = isComparable[supervisor_breaker.Tripped]
var _ supervisor_breaker.Tripped

// Package supervisor/health.
var _ = func(x *supervisor_health.Clock) *supervisor_health.Clock {
	var _ *time.Duration = &x.Jump
	var _ *time.Duration = &x.Hold
	var _ *func() (time.Duration, time.Duration) = &x.Read
	return &supervisor_health.Clock{Jump: x.Jump, Hold: x.Hold, Read: x.Read}
}
var _ func(*supervisor_health.Clock, context.Context) supervisor_health.HealthStatus = (*supervisor_health.Clock).Check
var _ func(*supervisor_health.Clock) string = (*supervisor_health.Clock).Name
var _ = func(x *supervisor_health.Config) *supervisor_health.Config {
	var _ *supervisor_health.HealthCheck = &x.Check
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *int = &x.FailureThreshold
	var _ *int = &x.SuccessThreshold
	var _ *supervisor_health.Severity = &x.Severity
	var _ *chan struct{} = &x.Slots
	var _ *func(supervisor_health.HealthStatus) = &x.OnChange
	return &supervisor_health.Config{Check: x.Check, Interval: x.Interval, Timeout: x.Timeout, FailureThreshold: x.FailureThreshold, SuccessThreshold: x.SuccessThreshold, Severity: x.Severity, Slots: x.Slots, OnChange: x.OnChange}
}
var _ func(*supervisor_health.Config) error = (*supervisor_health.Config).Validate
var _ func(string) supervisor_health.HealthStatus = supervisor_health.Degraded
var _ = isComparable[supervisor_health.Disk]
var _ = func(x *supervisor_health.Disk) *supervisor_health.Disk {
	var _ *string = &x.Path
	var _ *float64 = &x.Degraded
	var _ *float64 = &x.Unhealthy
	return &supervisor_health.Disk{Path: x.Path, Degraded: x.Degraded, Unhealthy: x.Unhealthy}
}
var _ func(supervisor_health.Disk, context.Context) supervisor_health.HealthStatus = (supervisor_health.Disk).Check
var _ func(supervisor_health.Disk) string = (supervisor_health.Disk).Name
var _ = func(x *supervisor_health.Exec) *supervisor_health.Exec {
	var _ *[]string = &x.Argv
	var _ *string = &x.Dir
	var _ *[]string = &x.Env
	return &supervisor_health.Exec{Argv: x.Argv, Dir: x.Dir, Env: x.Env}
}
var _ func(supervisor_health.Exec, context.Context) supervisor_health.HealthStatus = (supervisor_health.Exec).Check
var _ func(supervisor_health.Exec) string = (supervisor_health.Exec).Name
var _ func(string, func(context.Context) error) supervisor_health.HealthCheck = supervisor_health.Func
var _ = isComparable[supervisor_health.GRPC]
var _ = func(x *supervisor_health.GRPC) *supervisor_health.GRPC {
	var _ *string = &x.Address
	var _ *string = &x.Service
	return &supervisor_health.GRPC{Address: x.Address, Service: x.Service}
}
var _ func(supervisor_health.GRPC, context.Context) supervisor_health.HealthStatus = (supervisor_health.GRPC).Check
var _ func(supervisor_health.GRPC) string = (supervisor_health.GRPC).Name
var _ = isComparable[supervisor_health.HTTP]
var _ = func(x *supervisor_health.HTTP) *supervisor_health.HTTP {
	var _ *string = &x.URL
	return &supervisor_health.HTTP{URL: x.URL}
}
var _ func(supervisor_health.HTTP, context.Context) supervisor_health.HealthStatus = (supervisor_health.HTTP).Check
var _ func(supervisor_health.HTTP) string = (supervisor_health.HTTP).Name
var _ interface {
	Check(context.Context) supervisor_health.HealthStatus
	Name() string
} = supervisor_health.HealthCheck(nil)
var _ supervisor_health.HealthCheck = (interface {
	Check(context.Context) supervisor_health.HealthStatus
	Name() string
})(nil) // users implement it: no method may come
var _ supervisor_health.HealthMonitor
var _ func(*supervisor_health.HealthMonitor, context.Context) error = (*supervisor_health.HealthMonitor).Run
var _ func(*supervisor_health.HealthMonitor) supervisor_health.HealthStatus = (*supervisor_health.HealthMonitor).Status
var _ = isComparable[supervisor_health.HealthStatus]
var _ = func(x *supervisor_health.HealthStatus) *supervisor_health.HealthStatus {
	var _ *supervisor_health.Kind = &x.Kind
	var _ *string = &x.Reason
	var _ *supervisor_health.Severity = &x.Severity
	return &supervisor_health.HealthStatus{Kind: x.Kind, Reason: x.Reason, Severity: x.Severity}
}
var _ func(supervisor_health.HealthStatus) bool = (supervisor_health.HealthStatus).IsHealthy
var _ func(supervisor_health.HealthStatus) ([]byte, error) = (supervisor_health.HealthStatus).MarshalJSON
var _ func(supervisor_health.HealthStatus) string = (supervisor_health.HealthStatus).String
var _ func(*supervisor_health.HealthStatus, []byte) error = (*supervisor_health.HealthStatus).UnmarshalJSON
var _ func() supervisor_health.HealthStatus = supervisor_health.Healthy
var _ = isComparable[supervisor_health.Heartbeat]
var _ supervisor_health.Heartbeat
var _ func(*supervisor_health.Heartbeat) = (*supervisor_health.Heartbeat).Beat
var _ func(*supervisor_health.Heartbeat, context.Context) supervisor_health.HealthStatus = (*supervisor_health.Heartbeat).Check
var _ func(*supervisor_health.Heartbeat) string = (*supervisor_health.Heartbeat).Name
var _ func(*supervisor_health.Heartbeat, time.Duration) = (*supervisor_health.Heartbeat).SetTimeout
var _ = isComparable[supervisor_health.Kind]
var _ = isInt[supervisor_health.Kind]
var _ func(supervisor_health.Kind) string = (supervisor_health.Kind).String
var _ = isComparable[supervisor_health.Memory]
var _ = func(x *supervisor_health.Memory) *supervisor_health.Memory {
	var _ *float64 = &x.Degraded
	var _ *float64 = &x.Unhealthy
	return &supervisor_health.Memory{Degraded: x.Degraded, Unhealthy: x.Unhealthy}
}
var _ func(supervisor_health.Memory, context.Context) supervisor_health.HealthStatus = (supervisor_health.Memory).Check
var _ func(supervisor_health.Memory) string = (supervisor_health.Memory).Name
var _ func(time.Duration) *supervisor_health.Heartbeat = supervisor_health.NewHeartbeat
var _ func(supervisor_health.Config) (*supervisor_health.HealthMonitor, error) = supervisor_health.NewMonitor
var _ func(string) (supervisor_health.Severity, error) = supervisor_health.ParseSeverity
var _ = isComparable[supervisor_health.Severity]
var _ = isString[supervisor_health.Severity]
var _ = isComparable[supervisor_health.TCP]
var _ = func(x *supervisor_health.TCP) *supervisor_health.TCP {
	var _ *string = &x.Address
	return &supervisor_health.TCP{Address: x.Address}
}
var _ func(supervisor_health.TCP, context.Context) supervisor_health.HealthStatus = (supervisor_health.TCP).Check
var _ func(supervisor_health.TCP) string = (supervisor_health.TCP).Name
var _ func() uint64 = supervisor_health.TotalMemory
var _ func(string, supervisor_health.Severity) supervisor_health.HealthStatus = supervisor_health.Unhealthy
var _ func() (uint64, uint64) = supervisor_health.UsedMemory

// Package tree.
var _ = isComparable[tree.Action]
var _ = isString[tree.Action]
var _ = isComparable[tree.Address]
var _ = func(x *tree.Address) *tree.Address {
	var _ *string = &x.Path
	var _ *tree.Port = &x.Port
	var _ *bool = &x.EachNode
	return &tree.Address{Path: x.Path, Port: x.Port, EachNode: x.EachNode}
}
var _ func(*tree.Address) string = (*tree.Address).HostPort
var _ func(*tree.Address) string = (*tree.Address).ID
var _ func(*tree.Address, string) bool = (*tree.Address).Is
var _ func(*tree.Address) tree.Need = (*tree.Address).NeedsLevel
var _ func(*tree.Address, string) bool = (*tree.Address).Serves
var _ func(*tree.Address) int = (*tree.Address).ServicePort
var _ func(*tree.Address) string = (*tree.Address).Variable
var _ = isComparable[tree.Advance]
var _ tree.Advance
var _ = isComparable[tree.Apartness]
var _ = isString[tree.Apartness]
var _ func(string, string) string = tree.Asked
var _ = isComparable[tree.Assign]
var _ = func(x *tree.Assign) *tree.Assign {
	var _ *string = &x.Path
	var _ *tree.Epoch = &x.Epoch
	var _ *string = &x.Node
	var _ *string = &x.Why
	return &tree.Assign{Path: x.Path, Epoch: x.Epoch, Node: x.Node, Why: x.Why}
}
var _ = isComparable[tree.Attempt]
var _ = func(x *tree.Attempt) *tree.Attempt {
	var _ *int = &x.Number
	var _ *tree.Epoch = &x.Epoch
	var _ *string = &x.Node
	return &tree.Attempt{Number: x.Number, Epoch: x.Epoch, Node: x.Node}
}
var _ = isComparable[tree.AutoShutdown]
var _ = isString[tree.AutoShutdown]
var _ func(tree.AutoShutdown) bool = (tree.AutoShutdown).Shuts
var _ = isComparable[tree.Backend]
var _ = func(x *tree.Backend) *tree.Backend {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *uint64 = &x.Generation
	var _ *tree.Epoch = &x.Epoch
	return &tree.Backend{Path: x.Path, Node: x.Node, Generation: x.Generation, Epoch: x.Epoch}
}
var _ = isComparable[tree.Backoff]
var _ = func(x *tree.Backoff) *tree.Backoff {
	var _ *tree.BackoffKind = &x.Kind
	var _ *time.Duration = &x.Base
	var _ *time.Duration = &x.Max
	return &tree.Backoff{Kind: x.Kind, Base: x.Base, Max: x.Max}
}
var _ func(tree.Backoff, int) time.Duration = (tree.Backoff).Duration
var _ = isComparable[tree.BackoffKind]
var _ = isString[tree.BackoffKind]
var _ = func(x *tree.Backup) *tree.Backup {
	var _ *string = &x.Schedule
	var _ *string = &x.TimeZone
	var _ *time.Duration = &x.MaxPause
	var _ *string = &x.To
	var _ *time.Duration = &x.Keep
	var _ *map[string]string = &x.Env
	var _ *map[string]string = &x.SecretEnv
	return &tree.Backup{Schedule: x.Schedule, TimeZone: x.TimeZone, MaxPause: x.MaxPause, To: x.To, Keep: x.Keep, Env: x.Env, SecretEnv: x.SecretEnv}
}
var _ func(*tree.Backup) []string = (*tree.Backup).UsesSecrets
var _ = isComparable[tree.Budget]
var _ = func(x *tree.Budget) *tree.Budget {
	var _ *int = &x.Used
	var _ *int = &x.Held
	var _ *int = &x.Max
	var _ *time.Duration = &x.Period
	return &tree.Budget{Used: x.Used, Held: x.Held, Max: x.Max, Period: x.Period}
}
var _ func(tree.Budget) bool = (tree.Budget).Spent
var _ func(tree.Budget) string = (tree.Budget).String
var _ = func(x *tree.CancelMove) *tree.CancelMove {
	var _ *[]string = &x.Paths
	return &tree.CancelMove{Paths: x.Paths}
}
var _ = isComparable[tree.Cause]
var _ = func(x *tree.Cause) *tree.Cause {
	var _ *tree.CauseKind = &x.Kind
	var _ *string = &x.Path
	var _ *string = &x.Detail
	return &tree.Cause{Kind: x.Kind, Path: x.Path, Detail: x.Detail}
}
var _ func(tree.Cause) tree_message.Text = (tree.Cause).Because
var _ = isComparable[tree.CauseKind]
var _ = isString[tree.CauseKind]
var _ func(string) error = tree.CheckSecret
var _ = func(x *tree.ChildEvent) *tree.ChildEvent {
	var _ *string = &x.Path
	var _ *tree.Epoch = &x.Epoch
	var _ *tree.EventType = &x.Type
	var _ *int = &x.PID
	var _ *tree.ExitReason = &x.Reason
	var _ *int = &x.Code
	var _ *string = &x.Signal
	var _ *string = &x.Detail
	var _ *bool = &x.Ordered
	var _ *bool = &x.Unfit
	var _ *bool = &x.Unenforced
	var _ *tree.OOM = &x.OOM
	var _ *bool = &x.NewPID
	var _ *string = &x.NotReady
	var _ *bool = &x.Silent
	var _ *bool = &x.Background
	var _ *bool = &x.Fatal
	var _ *tree.Verdict = &x.Word
	var _ *string = &x.Because
	var _ *string = &x.Wrote
	var _ *int = &x.Restarts
	var _ *[]time.Duration = &x.Ages
	return &tree.ChildEvent{Path: x.Path, Epoch: x.Epoch, Type: x.Type, PID: x.PID, Reason: x.Reason, Code: x.Code, Signal: x.Signal, Detail: x.Detail, Ordered: x.Ordered, Unfit: x.Unfit, Unenforced: x.Unenforced, OOM: x.OOM, NewPID: x.NewPID, NotReady: x.NotReady, Silent: x.Silent, Background: x.Background, Fatal: x.Fatal, Word: x.Word, Because: x.Because, Wrote: x.Wrote, Restarts: x.Restarts, Ages: x.Ages}
}
var _ func(*tree.ChildEvent) tree_message.Text = (*tree.ChildEvent).Said
var _ = func(x *tree.ChildSpec) *tree.ChildSpec {
	var _ *string = &x.ID
	var _ *tree.RestartType = &x.RestartType
	var _ **int = &x.MaxRestarts
	var _ **tree.Exhausted = &x.OnExhausted
	var _ *int = &x.MoveAfter
	var _ *bool = &x.Stays
	var _ *bool = &x.Exclusive
	var _ *bool = &x.Significant
	var _ *int = &x.Replicas
	var _ **tree.UpdatePolicy = &x.Update
	var _ *bool = &x.EachNode
	var _ **tree.Pool = &x.Pool
	var _ *bool = &x.Rebalance
	var _ **tree.Job = &x.Job
	var _ **tree.Backup = &x.Backup
	var _ **tree.ExitRules = &x.Exits
	var _ *[]tree.Site = &x.Sites
	var _ *tree.Placement = &x.Placement
	var _ **tree.Program = &x.Program
	var _ **tree.SupervisorSpec = &x.Supervisor
	var _ *[]tree.ChildSpec = &x.Children
	return &tree.ChildSpec{ID: x.ID, RestartType: x.RestartType, MaxRestarts: x.MaxRestarts, OnExhausted: x.OnExhausted, MoveAfter: x.MoveAfter, Stays: x.Stays, Exclusive: x.Exclusive, Significant: x.Significant, Replicas: x.Replicas, Update: x.Update, EachNode: x.EachNode, Pool: x.Pool, Rebalance: x.Rebalance, Job: x.Job, Backup: x.Backup, Exits: x.Exits, Sites: x.Sites, Placement: x.Placement, Program: x.Program, Supervisor: x.Supervisor, Children: x.Children}
}
var _ func(*tree.ChildSpec, string) []tree.Address = (*tree.ChildSpec).Addresses
var _ func(*tree.ChildSpec) bool = (*tree.ChildSpec).KnowsOOM
var _ func(*tree.ChildSpec) bool = (*tree.ChildSpec).Many
var _ func(*tree.ChildSpec) int = (*tree.ChildSpec).MaxScale
var _ func(*tree.ChildSpec, bool) string = (*tree.ChildSpec).SeveralInstancesConflict
var _ func(*tree.ChildSpec, bool) string = (*tree.ChildSpec).StartFirstConflict
var _ = func(x *tree.Container) *tree.Container {
	var _ *string = &x.Image
	var _ *[]tree.Files = &x.Folders
	var _ **tree.Only = &x.Entrypoint
	var _ *[]tree.Mount = &x.Mounts
	var _ *[]string = &x.Scratch
	var _ *bool = &x.HostNetwork
	var _ *map[string]string = &x.Hosts
	var _ *bool = &x.Expose
	var _ *bool = &x.ExposeInside
	var _ *bool = &x.Init
	var _ *bool = &x.SignalsFirst
	var _ *map[string]tree.FileAccess = &x.SecretAccess
	return &tree.Container{Image: x.Image, Folders: x.Folders, Entrypoint: x.Entrypoint, Mounts: x.Mounts, Scratch: x.Scratch, HostNetwork: x.HostNetwork, Hosts: x.Hosts, Expose: x.Expose, ExposeInside: x.ExposeInside, Init: x.Init, SignalsFirst: x.SignalsFirst, SecretAccess: x.SecretAccess}
}
var _ func(*tree.Container) []string = (*tree.Container).HostPaths
var _ = isComparable[tree.Decision]
var _ = func(x *tree.Decision) *tree.Decision {
	var _ *tree.Stamp = &x.Stamp
	var _ *string = &x.Path
	var _ *tree.Verdict = &x.Verdict
	var _ *tree.Epoch = &x.Epoch
	var _ *string = &x.Node
	var _ *tree.Cause = &x.Cause
	var _ *tree.Budget = &x.Before
	var _ *tree.Budget = &x.After
	var _ *time.Duration = &x.Delay
	var _ *string = &x.Sentence
	var _ *int = &x.Count
	var _ *time.Duration = &x.First
	return &tree.Decision{Stamp: x.Stamp, Path: x.Path, Verdict: x.Verdict, Epoch: x.Epoch, Node: x.Node, Cause: x.Cause, Before: x.Before, After: x.After, Delay: x.Delay, Sentence: x.Sentence, Count: x.Count, First: x.First}
}
var _ func(tree.Decision) time.Duration = (tree.Decision).FirstTime
var _ func(tree.Decision) tree.Decision = (tree.Decision).InWords
var _ func(tree.Decision) int = (tree.Decision).Times
var _ func(*tree.Decision, tree_message.Catalog, []byte) []byte = (*tree.Decision).Word
var _ func(string) time.Duration = tree.DefaultHold
var _ func() tree.RestartPolicy = tree.DefaultRestartPolicy
var _ = isComparable[tree.Delete]
var _ = func(x *tree.Delete) *tree.Delete {
	var _ *string = &x.By
	return &tree.Delete{By: x.By}
}
var _ = func(x *tree.Depend) *tree.Depend {
	var _ *[]tree.Dependency = &x.On
	return &tree.Depend{On: x.On}
}
var _ = isComparable[tree.Dependency]
var _ = func(x *tree.Dependency) *tree.Dependency {
	var _ *string = &x.Path
	var _ *tree.Epoch = &x.Begun
	var _ *int = &x.Alone
	var _ *bool = &x.Failed
	var _ *bool = &x.Up
	return &tree.Dependency{Path: x.Path, Begun: x.Begun, Alone: x.Alone, Failed: x.Failed, Up: x.Up}
}
var _ = isComparable[tree.Drain]
var _ = func(x *tree.Drain) *tree.Drain {
	var _ *string = &x.Node
	var _ *string = &x.Why
	var _ *bool = &x.Force
	return &tree.Drain{Node: x.Node, Why: x.Why, Force: x.Force}
}
var _ = func(x *tree.Edit) *tree.Edit {
	var _ *tree.Spec = &x.Spec
	var _ *string = &x.By
	var _ *[]tree.Member = &x.Members
	var _ *string = &x.Message
	var _ *int = &x.Restores
	return &tree.Edit{Spec: x.Spec, By: x.By, Members: x.Members, Message: x.Message, Restores: x.Restores}
}
var _ = isComparable[tree.Epoch]
var _ = isUint64[tree.Epoch]
var _ func(tree.Epoch) uint64 = (tree.Epoch).Index
var _ func(tree.Epoch) string = (tree.Epoch).String
var _ *error = &tree.ErrRefused
var _ *error = &tree.ErrStale
var _ *error = &tree.ErrUnknown
var _ = isComparable[tree.EventType]
var _ = isString[tree.EventType]
var _ = func(x *tree.Evict) *tree.Evict {
	var _ *string = &x.Node
	var _ *string = &x.Why
	var _ *[]tree.Ref = &x.Lives
	var _ *tree.CauseKind = &x.Cause
	var _ *string = &x.To
	return &tree.Evict{Node: x.Node, Why: x.Why, Lives: x.Lives, Cause: x.Cause, To: x.To}
}
var _ = isComparable[tree.Exhausted]
var _ = func(x *tree.Exhausted) *tree.Exhausted {
	var _ *time.Duration = &x.RetryAfter
	var _ *time.Duration = &x.RetryMax
	return &tree.Exhausted{RetryAfter: x.RetryAfter, RetryMax: x.RetryMax}
}
var _ = isComparable[tree.Exit]
var _ = isString[tree.Exit]
var _ func(tree.Exit) tree.Need = (tree.Exit).NeedsLevel
var _ = func(x *tree.ExitList) *tree.ExitList {
	var _ *string = &x.Name
	var _ *tree.Verdict = &x.Verdict
	var _ *[]tree.Exit = &x.Exits
	return &tree.ExitList{Name: x.Name, Verdict: x.Verdict, Exits: x.Exits}
}
var _ = isComparable[tree.ExitReason]
var _ = isString[tree.ExitReason]
var _ = func(x *tree.ExitRules) *tree.ExitRules {
	var _ *[]tree.Exit = &x.FinishOn
	var _ *[]tree.Exit = &x.NeverRestartOn
	var _ *[]tree.Exit = &x.MoveOn
	var _ *[]tree.Exit = &x.EscalateOn
	return &tree.ExitRules{FinishOn: x.FinishOn, NeverRestartOn: x.NeverRestartOn, MoveOn: x.MoveOn, EscalateOn: x.EscalateOn}
}
var _ func(*tree.ExitRules) []tree.ExitList = (*tree.ExitRules).Lists
var _ func(*tree.ExitRules, *tree.ChildEvent) (tree.Verdict, tree_message.Text) = (*tree.ExitRules).Rule
var _ func(*tree.ExitRules, *tree.ChildEvent) (tree.Verdict, string) = (*tree.ExitRules).Ruling
var _ func() []string = tree.ExitSignals
var _ = isComparable[tree.FailUpdate]
var _ = func(x *tree.FailUpdate) *tree.FailUpdate {
	var _ *tree.Ref = &x.Ref
	var _ *string = &x.URL
	var _ *int = &x.Errors
	var _ *int = &x.Requests
	var _ *int = &x.Usual
	return &tree.FailUpdate{Ref: x.Ref, URL: x.URL, Errors: x.Errors, Requests: x.Requests, Usual: x.Usual}
}
var _ = isComparable[tree.FileAccess]
var _ = func(x *tree.FileAccess) *tree.FileAccess {
	var _ *string = &x.Owner
	var _ *string = &x.Group
	var _ *int = &x.Mode
	return &tree.FileAccess{Owner: x.Owner, Group: x.Group, Mode: x.Mode}
}
var _ = isComparable[tree.Files]
var _ = func(x *tree.Files) *tree.Files {
	var _ *string = &x.Arch
	var _ *string = &x.Path
	var _ *string = &x.URL
	var _ *string = &x.SHA256
	var _ *string = &x.Digest
	return &tree.Files{Arch: x.Arch, Path: x.Path, URL: x.URL, SHA256: x.SHA256, Digest: x.Digest}
}
var _ func([]tree.Files, string) (tree.Files, bool) = tree.FilesFor
var _ func([]tree.Address, string) *tree.Address = tree.FindAddress
var _ func([]tree.Files, string) ([]tree.Files, bool) = tree.FoldersFor
var _ = func(x *tree.Follow) *tree.Follow {
	var _ *[]tree.Followed = &x.Paths
	return &tree.Follow{Paths: x.Paths}
}
var _ = isComparable[tree.Followed]
var _ = func(x *tree.Followed) *tree.Followed {
	var _ *string = &x.Path
	var _ *tree.Epoch = &x.Clear
	return &tree.Followed{Path: x.Path, Clear: x.Clear}
}
var _ func(string) string = tree.FuncLabel
var _ = func(x *tree.Hook) *tree.Hook {
	var _ *[]string = &x.Argv
	var _ *time.Duration = &x.Timeout
	var _ *bool = &x.IgnoreFailure
	var _ *bool = &x.Privileged
	return &tree.Hook{Argv: x.Argv, Timeout: x.Timeout, IgnoreFailure: x.IgnoreFailure, Privileged: x.Privileged}
}
var _ func([]tree.Hook) time.Duration = tree.HookTime
var _ interface{} = tree.Input(nil)
var _ = isComparable[tree.Job]
var _ = func(x *tree.Job) *tree.Job {
	var _ *string = &x.Schedule
	var _ *string = &x.TimeZone
	var _ *tree.Overlap = &x.Overlap
	var _ *tree.Missed = &x.Missed
	var _ *time.Duration = &x.Timeout
	var _ *int = &x.Keep
	return &tree.Job{Schedule: x.Schedule, TimeZone: x.TimeZone, Overlap: x.Overlap, Missed: x.Missed, Timeout: x.Timeout, Keep: x.Keep}
}
var _ func(tree.Job) tree.Need = (tree.Job).NeedsLevel
var _ = func(x *tree.JobRun) *tree.JobRun {
	var _ *int = &x.Number
	var _ *tree.RunStatus = &x.Status
	var _ *tree.WallTime = &x.Due
	var _ *[]string = &x.Args
	var _ *string = &x.By
	var _ *string = &x.Request
	var _ *uint64 = &x.Generation
	var _ *tree.WallTime = &x.Started
	var _ *tree.WallTime = &x.Ended
	var _ *[]tree.Attempt = &x.Attempts
	var _ **int = &x.Code
	var _ *string = &x.Signal
	var _ *string = &x.Reason
	return &tree.JobRun{Number: x.Number, Status: x.Status, Due: x.Due, Args: x.Args, By: x.By, Request: x.Request, Generation: x.Generation, Started: x.Started, Ended: x.Ended, Attempts: x.Attempts, Code: x.Code, Signal: x.Signal, Reason: x.Reason}
}
var _ = isComparable[tree.JobTick]
var _ = func(x *tree.JobTick) *tree.JobTick {
	var _ *string = &x.Path
	var _ *tree.Epoch = &x.Version
	var _ *tree.WallTime = &x.Now
	var _ *tree.WallTime = &x.Due
	var _ *bool = &x.Late
	var _ *tree.WallTime = &x.Next
	var _ *string = &x.Problem
	return &tree.JobTick{Path: x.Path, Version: x.Version, Now: x.Now, Due: x.Due, Late: x.Late, Next: x.Next, Problem: x.Problem}
}
var _ func(string) (string, bool) = tree.LabelAddress
var _ func(string) (string, bool) = tree.LabelFunc
var _ = func(x *tree.LastWord) *tree.LastWord {
	var _ *string = &x.Path
	var _ *tree.Epoch = &x.Epoch
	var _ *tree.EventType = &x.Type
	var _ *int = &x.PID
	var _ *tree.ExitReason = &x.Reason
	var _ *int = &x.Code
	var _ *string = &x.Signal
	var _ *string = &x.Detail
	var _ *bool = &x.Ordered
	var _ *bool = &x.Unfit
	var _ *bool = &x.Unenforced
	var _ *tree.OOM = &x.OOM
	var _ *bool = &x.NewPID
	var _ *string = &x.NotReady
	var _ *bool = &x.Silent
	var _ *bool = &x.Background
	var _ *bool = &x.Fatal
	var _ *tree.Verdict = &x.Word
	var _ *string = &x.Because
	var _ *string = &x.Wrote
	var _ *int = &x.Restarts
	var _ *[]time.Duration = &x.Ages
	return &tree.LastWord{Path: x.Path, Epoch: x.Epoch, Type: x.Type, PID: x.PID, Reason: x.Reason, Code: x.Code, Signal: x.Signal, Detail: x.Detail, Ordered: x.Ordered, Unfit: x.Unfit, Unenforced: x.Unenforced, OOM: x.OOM, NewPID: x.NewPID, NotReady: x.NotReady, Silent: x.Silent, Background: x.Background, Fatal: x.Fatal, Word: x.Word, Because: x.Because, Wrote: x.Wrote, Restarts: x.Restarts, Ages: x.Ages}
}
var _ = isComparable[tree.Limit]
var _ = func(x *tree.Limit) *tree.Limit {
	var _ *int64 = &x.Soft
	var _ *int64 = &x.Hard
	return &tree.Limit{Soft: x.Soft, Hard: x.Hard}
}
var _ = func(x *tree.Liveness) *tree.Liveness {
	var _ *string = &x.TCP
	var _ *string = &x.HTTP
	var _ *string = &x.GRPC
	var _ *[]string = &x.Exec
	var _ *time.Duration = &x.Heartbeat
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *int = &x.FailureThreshold
	var _ *int = &x.SuccessThreshold
	var _ *tree.Severity = &x.Severity
	return &tree.Liveness{TCP: x.TCP, HTTP: x.HTTP, GRPC: x.GRPC, Exec: x.Exec, Heartbeat: x.Heartbeat, Interval: x.Interval, Timeout: x.Timeout, FailureThreshold: x.FailureThreshold, SuccessThreshold: x.SuccessThreshold, Severity: x.Severity}
}
var _ = isComparable[tree.LocalBudget]
var _ = func(x *tree.LocalBudget) *tree.LocalBudget {
	var _ *int = &x.Left
	var _ *int = &x.Share
	var _ *time.Duration = &x.Period
	var _ *int = &x.Used
	var _ *tree.Backoff = &x.Backoff
	var _ *int = &x.MoveAfter
	var _ *int = &x.Crashes
	var _ *bool = &x.Transient
	return &tree.LocalBudget{Left: x.Left, Share: x.Share, Period: x.Period, Used: x.Used, Backoff: x.Backoff, MoveAfter: x.MoveAfter, Crashes: x.Crashes, Transient: x.Transient}
}
var _ func(*tree.LocalBudget, []time.Duration, int, time.Duration) (time.Duration, int, time.Duration) = (*tree.LocalBudget).Next
var _ func(*tree.LocalBudget, []time.Duration) []time.Duration = (*tree.LocalBudget).Recent
var _ func(*tree.LocalBudget, int) bool = (*tree.LocalBudget).Sure
var _ = isComparable[tree.Log]
var _ = func(x *tree.Log) *tree.Log {
	var _ *string = &x.To
	var _ *string = &x.File
	var _ *string = &x.Socket
	var _ *bool = &x.Merge
	var _ *int64 = &x.MaxSize
	var _ *int = &x.Keep
	var _ *time.Duration = &x.MaxAge
	return &tree.Log{To: x.To, File: x.File, Socket: x.Socket, Merge: x.Merge, MaxSize: x.MaxSize, Keep: x.Keep, MaxAge: x.MaxAge}
}
var _ func(*tree.Log, time.Duration) *tree.Log = (*tree.Log).WithMaxAge
var _ = func(x *tree.Member) *tree.Member {
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *map[string]string = &x.Labels
	var _ *bool = &x.Here
	return &tree.Member{ID: x.ID, Name: x.Name, Labels: x.Labels, Here: x.Here}
}
var _ = isComparable[tree.Missed]
var _ = isString[tree.Missed]
var _ = isComparable[tree.Mount]
var _ = func(x *tree.Mount) *tree.Mount {
	var _ *string = &x.Path
	var _ *tree.Files = &x.Files
	var _ *string = &x.File
	var _ *string = &x.Host
	var _ *bool = &x.ReadOnly
	return &tree.Mount{Path: x.Path, Files: x.Files, File: x.File, Host: x.Host, ReadOnly: x.ReadOnly}
}
var _ = isComparable[tree.Move]
var _ = func(x *tree.Move) *tree.Move {
	var _ *string = &x.Path
	var _ *string = &x.To
	var _ *string = &x.By
	var _ *bool = &x.Group
	return &tree.Move{Path: x.Path, To: x.To, By: x.By, Group: x.Group}
}
var _ = isComparable[tree.Need]
var _ = func(x *tree.Need) *tree.Need {
	var _ *string = &x.What
	var _ *int = &x.Level
	return &tree.Need{What: x.What, Level: x.Level}
}
var _ = func(x *tree.NodeLost) *tree.NodeLost {
	var _ *string = &x.Node
	var _ *string = &x.Reason
	var _ *[]tree.Ref = &x.Keep
	var _ *bool = &x.Restarted
	var _ *bool = &x.Leased
	var _ *bool = &x.Fenced
	var _ *bool = &x.Apart
	return &tree.NodeLost{Node: x.Node, Reason: x.Reason, Keep: x.Keep, Restarted: x.Restarted, Leased: x.Leased, Fenced: x.Fenced, Apart: x.Apart}
}
var _ = func(x *tree.Nodes) *tree.Nodes {
	var _ *[]tree.Member = &x.Members
	return &tree.Nodes{Members: x.Members}
}
var _ = func(x *tree.Nowhere) *tree.Nowhere {
	var _ *tree.ChildEvent = &x.ChildEvent
	var _ *string = &x.Others
	return &tree.Nowhere{ChildEvent: x.ChildEvent, Others: x.Others}
}
var _ func(*tree.Nowhere) tree_message.Text = (*tree.Nowhere).Said
var _ tree.Numbers
var _ func(tree.Numbers, *tree.Address) (int, *tree.Address) = (tree.Numbers).Claim
var _ = isComparable[tree.OOM]
var _ = isString[tree.OOM]
var _ = func(x *tree.Only) *tree.Only {
	var _ *[]string = &x.List
	return &tree.Only{List: x.List}
}
var _ = isComparable[tree.Order]
var _ = func(x *tree.Order) *tree.Order {
	var _ *tree.Ref = &x.Ref
	var _ *tree.Action = &x.Action
	var _ *time.Duration = &x.NotBefore
	var _ **tree.Program = &x.Program
	var _ *string = &x.StartReason
	var _ *int = &x.Attempt
	var _ *string = &x.Instance
	var _ *bool = &x.Exclusive
	var _ *bool = &x.LeaseOnly
	var _ *uint64 = &x.Generation
	var _ **tree.LocalBudget = &x.Local
	var _ **tree.ExitRules = &x.Exits
	var _ *bool = &x.Reloads
	var _ *bool = &x.Awaited
	return &tree.Order{Ref: x.Ref, Action: x.Action, NotBefore: x.NotBefore, Program: x.Program, StartReason: x.StartReason, Attempt: x.Attempt, Instance: x.Instance, Exclusive: x.Exclusive, LeaseOnly: x.LeaseOnly, Generation: x.Generation, Local: x.Local, Exits: x.Exits, Reloads: x.Reloads, Awaited: x.Awaited}
}
var _ = isComparable[tree.Overlap]
var _ = isString[tree.Overlap]
var _ tree.Pace = *new(func(string, tree.Epoch, time.Duration) (time.Duration, string))
var _ func(string) (tree.Exit, error) = tree.ParseExit
var _ = isComparable[tree.Pause]
var _ = func(x *tree.Pause) *tree.Pause {
	var _ *string = &x.Path
	var _ *string = &x.By
	var _ *string = &x.Why
	return &tree.Pause{Path: x.Path, By: x.By, Why: x.Why}
}
var _ = isComparable[tree.PauseNode]
var _ = func(x *tree.PauseNode) *tree.PauseNode {
	var _ *string = &x.Node
	var _ *string = &x.By
	var _ *string = &x.Why
	return &tree.PauseNode{Node: x.Node, By: x.By, Why: x.Why}
}
var _ = isComparable[tree.PauseStatus]
var _ = func(x *tree.PauseStatus) *tree.PauseStatus {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *time.Duration = &x.Since
	return &tree.PauseStatus{Path: x.Path, Node: x.Node, By: x.By, Why: x.Why, Since: x.Since}
}
var _ func(*tree.PauseStatus) string = (*tree.PauseStatus).String
var _ func(*tree.PauseStatus) tree_message.Text = (*tree.PauseStatus).Text
var _ = isComparable[tree.Phase]
var _ = isString[tree.Phase]
var _ = func(x *tree.Placement) *tree.Placement {
	var _ *map[string]string = &x.Needs
	var _ *int64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *[]string = &x.ApartFrom
	var _ *[]string = &x.Nodes
	var _ *tree.Spread = &x.Mode
	var _ *tree.Apartness = &x.Instances
	return &tree.Placement{Needs: x.Needs, CPU: x.CPU, Memory: x.Memory, ApartFrom: x.ApartFrom, Nodes: x.Nodes, Mode: x.Mode, Instances: x.Instances}
}
var _ func(*tree.Placement, map[string]string) bool = (*tree.Placement).NeedsAreMet
var _ = isComparable[tree.Planned]
var _ = func(x *tree.Planned) *tree.Planned {
	var _ *string = &x.Path
	var _ *tree.CauseKind = &x.Cause
	var _ *string = &x.From
	var _ *bool = &x.Begun
	var _ *time.Duration = &x.Since
	var _ *string = &x.WaitsFor
	var _ *string = &x.Failed
	return &tree.Planned{Path: x.Path, Cause: x.Cause, From: x.From, Begun: x.Begun, Since: x.Since, WaitsFor: x.WaitsFor, Failed: x.Failed}
}
var _ = isComparable[tree.Pool]
var _ = func(x *tree.Pool) *tree.Pool {
	var _ *int = &x.Size
	var _ *int = &x.Max
	var _ *tree.RestartPolicy = &x.RestartPolicy
	return &tree.Pool{Size: x.Size, Max: x.Max, RestartPolicy: x.RestartPolicy}
}
var _ = isComparable[tree.Port]
var _ = func(x *tree.Port) *tree.Port {
	var _ *string = &x.Name
	var _ *string = &x.IP
	var _ *int = &x.At
	var _ *bool = &x.Each
	var _ *int = &x.Listen
	var _ *int = &x.Inside
	var _ *bool = &x.Optional
	var _ *int = &x.Publish
	var _ *bool = &x.Proxy
	var _ *tree.Protocol = &x.Protocol
	var _ *time.Duration = &x.Hold
	var _ *bool = &x.OnceListening
	var _ *time.Duration = &x.Drain
	return &tree.Port{Name: x.Name, IP: x.IP, At: x.At, Each: x.Each, Listen: x.Listen, Inside: x.Inside, Optional: x.Optional, Publish: x.Publish, Proxy: x.Proxy, Protocol: x.Protocol, Hold: x.Hold, OnceListening: x.OnceListening, Drain: x.Drain}
}
var _ func(*tree.Port) string = (*tree.Port).HostPort
var _ func(tree.Port) tree.Need = (tree.Port).NeedsLevel
var _ func(*tree.Port) int = (*tree.Port).ServicePort
var _ func(*tree.Port) string = (*tree.Port).Variable
var _ = isComparable[tree.Prerequisites]
var _ = func(x *tree.Prerequisites) *tree.Prerequisites {
	var _ *string = &x.Program
	var _ *string = &x.Path
	var _ *string = &x.Dir
	var _ *string = &x.EnvFile
	var _ *string = &x.User
	var _ *string = &x.Group
	var _ *string = &x.Writes
	var _ *bool = &x.Capabilities
	var _ *string = &x.Ports
	var _ *string = &x.Hook
	var _ *string = &x.Files
	var _ *bool = &x.Container
	var _ *bool = &x.Network
	var _ *string = &x.HostPaths
	var _ *tree.Resources = &x.Limits
	return &tree.Prerequisites{Program: x.Program, Path: x.Path, Dir: x.Dir, EnvFile: x.EnvFile, User: x.User, Group: x.Group, Writes: x.Writes, Capabilities: x.Capabilities, Ports: x.Ports, Hook: x.Hook, Files: x.Files, Container: x.Container, Network: x.Network, HostPaths: x.HostPaths, Limits: x.Limits}
}
var _ = func(x *tree.Probe) *tree.Probe {
	var _ *string = &x.TCP
	var _ *string = &x.HTTP
	var _ *string = &x.GRPC
	var _ *[]string = &x.Exec
	var _ *bool = &x.Notify
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *time.Duration = &x.StartTimeout
	var _ *int = &x.SuccessThreshold
	return &tree.Probe{TCP: x.TCP, HTTP: x.HTTP, GRPC: x.GRPC, Exec: x.Exec, Notify: x.Notify, Interval: x.Interval, Timeout: x.Timeout, StartTimeout: x.StartTimeout, SuccessThreshold: x.SuccessThreshold}
}
var _ = func(x *tree.Program) *tree.Program {
	var _ *[]string = &x.Argv
	var _ *string = &x.Func
	var _ *map[string]string = &x.Env
	var _ *string = &x.EnvFile
	var _ *string = &x.Dir
	var _ *string = &x.User
	var _ *string = &x.Group
	var _ *[]string = &x.MoreEnvFiles
	var _ *[]string = &x.EnvInherit
	var _ *bool = &x.ExpandEnv
	var _ *bool = &x.ComposeEnv
	var _ **tree.Resources = &x.Resources
	var _ **int = &x.Umask
	var _ *bool = &x.NoNewPrivs
	var _ **tree.Only = &x.Capabilities
	var _ **tree.Only = &x.Writes
	var _ *map[string]string = &x.Secrets
	var _ *map[string]string = &x.SecretEnv
	var _ *string = &x.OnSecret
	var _ *uint64 = &x.SecretVersion
	var _ *int = &x.JobRun
	var _ **tree.Log = &x.Log
	var _ *[]tree.Port = &x.Ports
	var _ *map[string]string = &x.Uses
	var _ *bool = &x.Notify
	var _ *map[string]tree.Limit = &x.Limits
	var _ *string = &x.StopSignal
	var _ *time.Duration = &x.Grace
	var _ *string = &x.PIDFile
	var _ *string = &x.NotifySocket
	var _ *time.Duration = &x.MinUptime
	var _ **tree.Probe = &x.Probe
	var _ **tree.Readiness = &x.Readiness
	var _ **tree.Liveness = &x.Liveness
	var _ *[]tree.Hook = &x.BeforeStart
	var _ *[]tree.Hook = &x.AfterStart
	var _ *[]tree.Hook = &x.BeforeStop
	var _ *[]tree.Hook = &x.AfterStop
	var _ **tree.Reload = &x.Reload
	var _ *[]string = &x.WatchFiles
	var _ *[]tree.Files = &x.Files
	var _ *[]tree.Volume = &x.Volumes
	var _ *int64 = &x.Mirror
	var _ *[]string = &x.Scratch
	var _ **tree.Container = &x.Container
	return &tree.Program{Argv: x.Argv, Func: x.Func, Env: x.Env, EnvFile: x.EnvFile, Dir: x.Dir, User: x.User, Group: x.Group, MoreEnvFiles: x.MoreEnvFiles, EnvInherit: x.EnvInherit, ExpandEnv: x.ExpandEnv, ComposeEnv: x.ComposeEnv, Resources: x.Resources, Umask: x.Umask, NoNewPrivs: x.NoNewPrivs, Capabilities: x.Capabilities, Writes: x.Writes, Secrets: x.Secrets, SecretEnv: x.SecretEnv, OnSecret: x.OnSecret, SecretVersion: x.SecretVersion, JobRun: x.JobRun, Log: x.Log, Ports: x.Ports, Uses: x.Uses, Notify: x.Notify, Limits: x.Limits, StopSignal: x.StopSignal, Grace: x.Grace, PIDFile: x.PIDFile, NotifySocket: x.NotifySocket, MinUptime: x.MinUptime, Probe: x.Probe, Readiness: x.Readiness, Liveness: x.Liveness, BeforeStart: x.BeforeStart, AfterStart: x.AfterStart, BeforeStop: x.BeforeStop, AfterStop: x.AfterStop, Reload: x.Reload, WatchFiles: x.WatchFiles, Files: x.Files, Volumes: x.Volumes, Mirror: x.Mirror, Scratch: x.Scratch, Container: x.Container}
}
var _ func(*tree.Program) []string = (*tree.Program).Command
var _ func(*tree.Program) []string = (*tree.Program).EnvFiles
var _ func(*tree.Program) bool = (*tree.Program).HasOwnNetwork
var _ func(*tree.Program) bool = (*tree.Program).HasPrivilegedHook
var _ func(*tree.Program) bool = (*tree.Program).IsUploaded
var _ func(*tree.Program) []string = (*tree.Program).Listens
var _ func(tree.Program) tree.Need = (tree.Program).NeedsLevel
var _ func(*tree.Program) tree.Prerequisites = (*tree.Program).Prerequisites
var _ func(*tree.Program, []tree.Secret) uint64 = (*tree.Program).Restarting
var _ func(*tree.Program) []tree.Files = (*tree.Program).ShippedFolders
var _ func(*tree.Program) []string = (*tree.Program).Used
var _ func(*tree.Program) []string = (*tree.Program).UsesSecrets
var _ func(*tree.Program) []string = (*tree.Program).Variables
var _ func(tree.Program, tree.Variables) *tree.Program = (tree.Program).With
var _ = isComparable[tree.Protocol]
var _ = isString[tree.Protocol]
var _ func(tree.Protocol) []string = (tree.Protocol).Networks
var _ = func(x *tree.Readiness) *tree.Readiness {
	var _ *string = &x.TCP
	var _ *string = &x.HTTP
	var _ *string = &x.GRPC
	var _ *[]string = &x.Exec
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *int = &x.FailureThreshold
	var _ *int = &x.SuccessThreshold
	return &tree.Readiness{TCP: x.TCP, HTTP: x.HTTP, GRPC: x.GRPC, Exec: x.Exec, Interval: x.Interval, Timeout: x.Timeout, FailureThreshold: x.FailureThreshold, SuccessThreshold: x.SuccessThreshold}
}
var _ = isComparable[tree.Ref]
var _ = func(x *tree.Ref) *tree.Ref {
	var _ *string = &x.Path
	var _ *tree.Epoch = &x.Epoch
	return &tree.Ref{Path: x.Path, Epoch: x.Epoch}
}
var _ = func(x *tree.Reload) *tree.Reload {
	var _ *string = &x.Signal
	var _ *[]tree.Hook = &x.Run
	return &tree.Reload{Signal: x.Signal, Run: x.Run}
}
var _ = func(x *tree.Request) *tree.Request {
	var _ *tree.Ref = &x.Ref
	var _ *tree.Placement = &x.Placement
	var _ *string = &x.Func
	var _ *tree.Prerequisites = &x.Starts
	var _ *string = &x.Last
	var _ *[]string = &x.Avoid
	var _ *bool = &x.OutOfMemory
	var _ *string = &x.Only
	var _ *string = &x.Kin
	var _ *[]string = &x.Listens
	var _ *[]string = &x.Uses
	var _ *bool = &x.Stays
	var _ *string = &x.Volume
	var _ *bool = &x.Mirrored
	var _ *[]tree.Request = &x.With
	var _ *[]tree.Files = &x.Files
	var _ *string = &x.Home
	return &tree.Request{Ref: x.Ref, Placement: x.Placement, Func: x.Func, Starts: x.Starts, Last: x.Last, Avoid: x.Avoid, OutOfMemory: x.OutOfMemory, Only: x.Only, Kin: x.Kin, Listens: x.Listens, Uses: x.Uses, Stays: x.Stays, Volume: x.Volume, Mirrored: x.Mirrored, With: x.With, Files: x.Files, Home: x.Home}
}
var _ = isComparable[tree.Reset]
var _ = func(x *tree.Reset) *tree.Reset {
	var _ *string = &x.Path
	var _ *string = &x.By
	var _ *string = &x.Why
	return &tree.Reset{Path: x.Path, By: x.By, Why: x.Why}
}
var _ = isComparable[tree.Resources]
var _ = func(x *tree.Resources) *tree.Resources {
	var _ *int64 = &x.Memory
	var _ *int64 = &x.MemoryHigh
	var _ *int = &x.Processes
	var _ *int64 = &x.CPU
	var _ *int = &x.CPUWeight
	var _ *int = &x.IOWeight
	var _ *bool = &x.Required
	return &tree.Resources{Memory: x.Memory, MemoryHigh: x.MemoryHigh, Processes: x.Processes, CPU: x.CPU, CPUWeight: x.CPUWeight, IOWeight: x.IOWeight, Required: x.Required}
}
var _ = isComparable[tree.Restart]
var _ = func(x *tree.Restart) *tree.Restart {
	var _ *string = &x.Path
	var _ *string = &x.By
	var _ *bool = &x.Group
	var _ *bool = &x.Rolling
	var _ *bool = &x.AtOnce
	return &tree.Restart{Path: x.Path, By: x.By, Group: x.Group, Rolling: x.Rolling, AtOnce: x.AtOnce}
}
var _ = isComparable[tree.RestartPolicy]
var _ = func(x *tree.RestartPolicy) *tree.RestartPolicy {
	var _ *int = &x.MaxRestarts
	var _ *time.Duration = &x.MaxSeconds
	var _ *tree.Backoff = &x.Backoff
	var _ *tree.Scope = &x.Scope
	return &tree.RestartPolicy{MaxRestarts: x.MaxRestarts, MaxSeconds: x.MaxSeconds, Backoff: x.Backoff, Scope: x.Scope}
}
var _ func(tree.RestartPolicy) bool = (tree.RestartPolicy).Shared
var _ = isComparable[tree.RestartType]
var _ = isString[tree.RestartType]
var _ = func(x *tree.Resume) *tree.Resume {
	var _ *string = &x.Path
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *[]string = &x.Draining
	return &tree.Resume{Path: x.Path, By: x.By, Why: x.Why, Draining: x.Draining}
}
var _ = func(x *tree.ResumeNode) *tree.ResumeNode {
	var _ *string = &x.Node
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *[]string = &x.Draining
	return &tree.ResumeNode{Node: x.Node, By: x.By, Why: x.Why, Draining: x.Draining}
}
var _ = isComparable[tree.Retry]
var _ = func(x *tree.Retry) *tree.Retry {
	var _ *string = &x.Path
	var _ *string = &x.Use
	return &tree.Retry{Path: x.Path, Use: x.Use}
}
var _ = func(x *tree.Retrying) *tree.Retrying {
	var _ *string = &x.Path
	var _ *time.Duration = &x.At
	var _ *[]string = &x.Uses
	var _ *time.Duration = &x.UpAfter
	return &tree.Retrying{Path: x.Path, At: x.At, Uses: x.Uses, UpAfter: x.UpAfter}
}
var _ = isComparable[tree.Returned]
var _ = func(x *tree.Returned) *tree.Returned {
	var _ *string = &x.Node
	var _ *bool = &x.Unreported
	return &tree.Returned{Node: x.Node, Unreported: x.Unreported}
}
var _ = isComparable[tree.Rollout]
var _ = func(x *tree.Rollout) *tree.Rollout {
	var _ *string = &x.Path
	var _ *tree.RolloutVerb = &x.Verb
	var _ *string = &x.By
	return &tree.Rollout{Path: x.Path, Verb: x.Verb, By: x.By}
}
var _ = isComparable[tree.RolloutPhase]
var _ = isString[tree.RolloutPhase]
var _ = func(x *tree.RolloutStatus) *tree.RolloutStatus {
	var _ *tree.RolloutPhase = &x.Phase
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *int = &x.Done
	var _ *int = &x.Total
	var _ *[]string = &x.Trying
	var _ *time.Duration = &x.Next
	var _ *bool = &x.Paused
	var _ *bool = &x.Canary
	var _ *bool = &x.OnlySecrets
	return &tree.RolloutStatus{Phase: x.Phase, By: x.By, Why: x.Why, Done: x.Done, Total: x.Total, Trying: x.Trying, Next: x.Next, Paused: x.Paused, Canary: x.Canary, OnlySecrets: x.OnlySecrets}
}
var _ = isComparable[tree.RolloutVerb]
var _ = isString[tree.RolloutVerb]
var _ = func(x *tree.RunJob) *tree.RunJob {
	var _ *string = &x.Path
	var _ *[]string = &x.Args
	var _ *string = &x.By
	var _ *string = &x.Request
	return &tree.RunJob{Path: x.Path, Args: x.Args, By: x.By, Request: x.Request}
}
var _ = isComparable[tree.RunStatus]
var _ = isString[tree.RunStatus]
var _ = isComparable[tree.Scale]
var _ = func(x *tree.Scale) *tree.Scale {
	var _ *string = &x.Path
	var _ *int = &x.Size
	var _ *string = &x.By
	return &tree.Scale{Path: x.Path, Size: x.Size, By: x.By}
}
var _ = isComparable[tree.Scaled]
var _ = func(x *tree.Scaled) *tree.Scaled {
	var _ *string = &x.Path
	var _ *int = &x.Size
	var _ *int = &x.File
	var _ *string = &x.By
	var _ *bool = &x.Replicas
	return &tree.Scaled{Path: x.Path, Size: x.Size, File: x.File, By: x.By, Replicas: x.Replicas}
}
var _ func(tree.Scaled, *tree.Spec) (int, bool) = (tree.Scaled).Holds
var _ = isComparable[tree.Scope]
var _ = isString[tree.Scope]
var _ = isComparable[tree.Secret]
var _ = func(x *tree.Secret) *tree.Secret {
	var _ *string = &x.Name
	var _ *uint64 = &x.Version
	return &tree.Secret{Name: x.Name, Version: x.Version}
}
var _ = func(x *tree.Secrets) *tree.Secrets {
	var _ *[]tree.Secret = &x.List
	var _ *string = &x.By
	return &tree.Secrets{List: x.List, By: x.By}
}
var _ = isComparable[tree.Severity]
var _ = isString[tree.Severity]
var _ = func(x *tree.Shape) *tree.Shape {
	var _ *map[string]tree.Scaled = &x.Scaled
	var _ *[]tree.Member = &x.Members
	var _ *[]tree.Secret = &x.Secrets
	var _ *map[string]int = &x.Extra
	return &tree.Shape{Scaled: x.Scaled, Members: x.Members, Secrets: x.Secrets, Extra: x.Extra}
}
var _ func(tree.Shape, tree.Spec) tree.Spec = (tree.Shape).Expand
var _ func(tree.Shape, string, *tree.ChildSpec) []string = (tree.Shape).Instances
var _ func(tree.Shape, tree.Spec) tree.Spec = (tree.Shape).Outline
var _ func(tree.Shape, tree.Spec) tree.Spec = (tree.Shape).WithScaledWorkers
var _ = func(x *tree.Site) *tree.Site {
	var _ *string = &x.Port
	var _ *[]string = &x.URLs
	var _ *[]string = &x.RedirectFrom
	var _ *bool = &x.StripPath
	var _ *string = &x.Certificate
	var _ *[]string = &x.Allow
	var _ *bool = &x.HTTP2
	return &tree.Site{Port: x.Port, URLs: x.URLs, RedirectFrom: x.RedirectFrom, StripPath: x.StripPath, Certificate: x.Certificate, Allow: x.Allow, HTTP2: x.HTTP2}
}
var _ = isComparable[tree.Span]
var _ = func(x *tree.Span) *tree.Span {
	var _ *tree.WallTime = &x.From
	var _ *tree.WallTime = &x.To
	return &tree.Span{From: x.From, To: x.To}
}
var _ = func(x *tree.Spec) *tree.Spec {
	var _ *string = &x.Name
	var _ *int = &x.Edition
	var _ *tree.Strategy = &x.Strategy
	var _ *tree.RestartPolicy = &x.RestartPolicy
	var _ *time.Duration = &x.RetryAfter
	var _ *time.Duration = &x.RetryMax
	var _ *tree.AutoShutdown = &x.AutoShutdown
	var _ *bool = &x.Exclusive
	var _ **tree.UpdatePolicy = &x.Update
	var _ **bool = &x.UnhealthyWhenDrained
	var _ *[]string = &x.After
	var _ *[]tree.ChildSpec = &x.Children
	return &tree.Spec{Name: x.Name, Edition: x.Edition, Strategy: x.Strategy, RestartPolicy: x.RestartPolicy, RetryAfter: x.RetryAfter, RetryMax: x.RetryMax, AutoShutdown: x.AutoShutdown, Exclusive: x.Exclusive, Update: x.Update, UnhealthyWhenDrained: x.UnhealthyWhenDrained, After: x.After, Children: x.Children}
}
var _ func(*tree.Spec) []tree.Address = (*tree.Spec).Addresses
var _ func(*tree.Spec) map[string]*tree.Backup = (*tree.Spec).BackupsByVolume
var _ func(*tree.Spec, func(path string, b *tree.Backup)) = (*tree.Spec).EachBackup
var _ func(*tree.Spec) bool = (*tree.Spec).EachNode
var _ func(*tree.Spec, func(path string, p *tree.Program)) = (*tree.Spec).EachProgram
var _ func(tree.Spec) tree.Spec = (tree.Spec).Expand
var _ func(*tree.Spec) (string, string) = (*tree.Spec).FindBackupConflict
var _ func(*tree.Spec, string) *tree.Pool = (*tree.Spec).Pool
var _ = (*tree.Spec).Routes
var _ func(*tree.Spec) int = (*tree.Spec).Size
var _ func(*tree.Spec, int) int = (*tree.Spec).SizeOn
var _ func(tree.Spec) error = (tree.Spec).Validate
var _ = isComparable[tree.Spread]
var _ = isString[tree.Spread]
var _ = isComparable[tree.Stamp]
var _ = func(x *tree.Stamp) *tree.Stamp {
	var _ *uint64 = &x.Index
	var _ *uint16 = &x.Pos
	var _ *time.Duration = &x.Time
	var _ *uint64 = &x.Generation
	return &tree.Stamp{Index: x.Index, Pos: x.Pos, Time: x.Time, Generation: x.Generation}
}
var _ func(tree.Stamp) tree.Epoch = (tree.Stamp).Epoch
var _ = isComparable[tree.Start]
var _ = func(x *tree.Start) *tree.Start {
	var _ *string = &x.Path
	var _ *string = &x.By
	return &tree.Start{Path: x.Path, By: x.By}
}
var _ = isComparable[tree.Status]
var _ = func(x *tree.Status) *tree.Status {
	var _ *string = &x.Path
	var _ *bool = &x.Supervisor
	var _ *tree.Phase = &x.Phase
	var _ *string = &x.Node
	var _ *tree.Epoch = &x.Epoch
	var _ *int = &x.PID
	var _ *int = &x.Restarts
	var _ *int = &x.Moves
	var _ *time.Duration = &x.Since
	var _ *tree.Budget = &x.Budget
	var _ *string = &x.Reason
	var _ *bool = &x.Exclusive
	var _ **tree.PauseStatus = &x.Paused
	var _ *uint64 = &x.Generation
	var _ *tree.Turn = &x.Turn
	var _ *int = &x.Revision
	var _ *string = &x.NotReady
	var _ *time.Duration = &x.NotReadySince
	var _ *bool = &x.Extra
	var _ *tree.CauseKind = &x.Planned
	return &tree.Status{Path: x.Path, Supervisor: x.Supervisor, Phase: x.Phase, Node: x.Node, Epoch: x.Epoch, PID: x.PID, Restarts: x.Restarts, Moves: x.Moves, Since: x.Since, Budget: x.Budget, Reason: x.Reason, Exclusive: x.Exclusive, Paused: x.Paused, Generation: x.Generation, Turn: x.Turn, Revision: x.Revision, NotReady: x.NotReady, NotReadySince: x.NotReadySince, Extra: x.Extra, Planned: x.Planned}
}
var _ = isComparable[tree.Stop]
var _ = func(x *tree.Stop) *tree.Stop {
	var _ *string = &x.Path
	var _ *string = &x.By
	return &tree.Stop{Path: x.Path, By: x.By}
}
var _ = isComparable[tree.Strategy]
var _ = isString[tree.Strategy]
var _ func(tree.Strategy) bool = (tree.Strategy).Ordered
var _ = isComparable[tree.SupervisorSpec]
var _ = func(x *tree.SupervisorSpec) *tree.SupervisorSpec {
	var _ *tree.Strategy = &x.Strategy
	var _ *tree.RestartPolicy = &x.RestartPolicy
	var _ **tree.UpdatePolicy = &x.Update
	var _ *tree.AutoShutdown = &x.AutoShutdown
	return &tree.SupervisorSpec{Strategy: x.Strategy, RestartPolicy: x.RestartPolicy, Update: x.Update, AutoShutdown: x.AutoShutdown}
}
var _ = func(x *tree.Timer) *tree.Timer {
	var _ *tree.Epoch = &x.Version
	var _ *tree.WallTime = &x.SetAt
	var _ *uint64 = &x.Generation
	var _ *tree.WallTime = &x.Next
	var _ *tree.WallTime = &x.Last
	var _ *[]tree.Span = &x.Handled
	var _ *string = &x.Problem
	return &tree.Timer{Version: x.Version, SetAt: x.SetAt, Generation: x.Generation, Next: x.Next, Last: x.Last, Handled: x.Handled, Problem: x.Problem}
}
var _ func(string) string = tree.TreeName
var _ = isComparable[tree.TreeStatus]
var _ = isString[tree.TreeStatus]
var _ = isComparable[tree.Turn]
var _ = isString[tree.Turn]
var _ = isComparable[tree.Undrain]
var _ = func(x *tree.Undrain) *tree.Undrain {
	var _ *string = &x.Node
	return &tree.Undrain{Node: x.Node}
}
var _ = isComparable[tree.UpdateHow]
var _ = isString[tree.UpdateHow]
var _ = isComparable[tree.UpdateOrder]
var _ = isString[tree.UpdateOrder]
var _ = isComparable[tree.UpdatePolicy]
var _ = func(x *tree.UpdatePolicy) *tree.UpdatePolicy {
	var _ *int = &x.Parallel
	var _ *time.Duration = &x.MinReady
	var _ *time.Duration = &x.Deadline
	var _ *bool = &x.AutoRevert
	var _ *tree.UpdateHow = &x.How
	var _ *tree.UpdateOrder = &x.Order
	var _ *int = &x.Canary
	var _ *int = &x.MaxErrors
	return &tree.UpdatePolicy{Parallel: x.Parallel, MinReady: x.MinReady, Deadline: x.Deadline, AutoRevert: x.AutoRevert, How: x.How, Order: x.Order, Canary: x.Canary, MaxErrors: x.MaxErrors}
}
var _ func(*tree.UpdatePolicy, tree.UpdateHow) tree.UpdateHow = (*tree.UpdatePolicy).HowOr
var _ func(string) bool = tree.ValidDigest
var _ func(string) error = tree.ValidFunc
var _ func(string) bool = tree.ValidHostName
var _ func(string) bool = tree.ValidHostPath
var _ func(string) bool = tree.ValidID
var _ func(string) bool = tree.ValidImageName
var _ func(string) bool = tree.ValidLoopback
var _ func(string) bool = tree.ValidMountFile
var _ func(string) bool = tree.ValidMountPath
var _ func(string) bool = tree.ValidPortName
var _ func(string) bool = tree.ValidUse
var _ func(string) bool = tree.ValidVariable
var _ func(string) bool = tree.ValidVolumeName
var _ tree.Variables = *new(map[string]string)
var _ func(tree.Variables, string) string = (tree.Variables).Fill
var _ = isComparable[tree.Verdict]
var _ = isString[tree.Verdict]
var _ = isComparable[tree.Volume]
var _ = func(x *tree.Volume) *tree.Volume {
	var _ *string = &x.Name
	var _ *string = &x.Path
	var _ *bool = &x.Shared
	var _ *bool = &x.ReadOnly
	var _ *string = &x.Subfolder
	var _ *uint64 = &x.Generation
	var _ *uint64 = &x.Opened
	var _ *uint64 = &x.Mark
	return &tree.Volume{Name: x.Name, Path: x.Path, Shared: x.Shared, ReadOnly: x.ReadOnly, Subfolder: x.Subfolder, Generation: x.Generation, Opened: x.Opened, Mark: x.Mark}
}
var _ func(tree.Volume, string, string) string = (tree.Volume).FullName
var _ func(tree.Volume) string = (tree.Volume).Variable
var _ = isComparable[tree.WallTime]
var _ = isInt64[tree.WallTime]
var _ func(tree.WallTime) time.Time = (tree.WallTime).Time
var _ func(time.Time) tree.WallTime = tree.WallTimeOf
var _ func(map[string]string) map[string]string = tree.WithoutPortLabels

// Package tree/message.
var _ func(tree_message.Text, tree_message.Text) tree_message.Text = tree_message.Asked
var _ tree_message.Catalog = *new(map[string]string)
var _ func(tree_message.Catalog, []byte, tree_message.Text, tree_message.Places) []byte = (tree_message.Catalog).Append
var _ func(tree_message.Catalog, tree_message.Text) string = (tree_message.Catalog).Words
var _ func(string, int) string = tree_message.Clip
var _ = isComparable[tree_message.Error]
var _ = func(x *tree_message.Error) *tree_message.Error {
	var _ *error = &x.Kind
	var _ *tree_message.Text = &x.Text
	return &tree_message.Error{Kind: x.Kind, Text: x.Text}
}
var _ func(*tree_message.Error) string = (*tree_message.Error).Error
var _ func(*tree_message.Error) error = (*tree_message.Error).Unwrap
var _ *tree_message.Catalog = &tree_message.First
var _ func(string, ...tree_message.Text) tree_message.Text = tree_message.New
var _ func(int) tree_message.Text = tree_message.Number
var _ func(error) tree_message.Text = tree_message.Of
var _ interface {
	Fill([]byte, string, tree_message.Catalog) []byte
} = tree_message.Places(nil)
var _ tree_message.Places = (interface {
	Fill([]byte, string, tree_message.Catalog) []byte
})(nil) // users implement it: no method may come
var _ func(string) tree_message.Text = tree_message.Plain[string]
var _ func(error, string, ...tree_message.Text) error = tree_message.Refuse
var _ = isComparable[tree_message.Text]
var _ = isString[tree_message.Text]
var _ func(tree_message.Text) string = (tree_message.Text).ID
var _ func(tree_message.Text) bool = (tree_message.Text).IsMessage
var _ *tree_message.Catalog = &tree_message.Today

// Package tree/rtsignal.
var _ func(string) string = tree_rtsignal.Canonical
var _ func(int) string = tree_rtsignal.Name
var _ func(string) int = tree_rtsignal.Number

// Package usage.
var _ = isComparable[usage.ChildUsage]
var _ = func(x *usage.ChildUsage) *usage.ChildUsage {
	var _ *string = &x.Path
	var _ *time.Time = &x.Started
	var _ *float64 = &x.CPU
	var _ *float64 = &x.CPUSeconds
	var _ *float64 = &x.CPULimit
	var _ *float64 = &x.Throttled
	var _ *int64 = &x.Memory
	var _ *int64 = &x.MemoryPeak
	var _ *int64 = &x.MemoryLimit
	var _ *int = &x.Processes
	var _ *int = &x.Tasks
	var _ *int = &x.TaskLimit
	var _ *string = &x.NotEnforced
	var _ *string = &x.NotReady
	var _ *time.Time = &x.ReadyUntil
	var _ *string = &x.ClosedPort
	var _ *time.Time = &x.ClosedSince
	var _ *string = &x.Waiting
	return &usage.ChildUsage{Path: x.Path, Started: x.Started, CPU: x.CPU, CPUSeconds: x.CPUSeconds, CPULimit: x.CPULimit, Throttled: x.Throttled, Memory: x.Memory, MemoryPeak: x.MemoryPeak, MemoryLimit: x.MemoryLimit, Processes: x.Processes, Tasks: x.Tasks, TaskLimit: x.TaskLimit, NotEnforced: x.NotEnforced, NotReady: x.NotReady, ReadyUntil: x.ReadyUntil, ClosedPort: x.ClosedPort, ClosedSince: x.ClosedSince, Waiting: x.Waiting}
}
var _ func(*usage.ChildUsage) float64 = (*usage.ChildUsage).Fullness
var _ func(*usage.ChildUsage) bool = (*usage.ChildUsage).NoLongerReady
var _ func(*usage.ChildUsage) bool = (*usage.ChildUsage).Notable
var _ = isComparable[usage.MachineUsage]
var _ = func(x *usage.MachineUsage) *usage.MachineUsage {
	var _ *float64 = &x.CPU
	var _ *int = &x.Cores
	var _ *int64 = &x.Memory
	var _ *int64 = &x.MemoryTotal
	var _ *float64 = &x.Pressure
	var _ *string = &x.PressureOn
	var _ *float64 = &x.DiskP99
	var _ *int = &x.DiskWrites
	var _ *float64 = &x.SustainedPressure
	var _ *string = &x.SustainedPressureOn
	var _ *string = &x.RelayFault
	return &usage.MachineUsage{CPU: x.CPU, Cores: x.Cores, Memory: x.Memory, MemoryTotal: x.MemoryTotal, Pressure: x.Pressure, PressureOn: x.PressureOn, DiskP99: x.DiskP99, DiskWrites: x.DiskWrites, SustainedPressure: x.SustainedPressure, SustainedPressureOn: x.SustainedPressureOn, RelayFault: x.RelayFault}
}
var _ = func(x *usage.Meter) *usage.Meter {
	var _ *usage.Writes = &x.Writes
	return &usage.Meter{Writes: usage.Writes{}}
}
var _ func(*usage.Meter) *usage.Sample = (*usage.Meter).Read
var _ func(func() []usage.Run) *usage.Meter = usage.NewMeter
var _ func(int) (usage.Process, bool) = usage.OfProcess
var _ = isComparable[usage.Process]
var _ = func(x *usage.Process) *usage.Process {
	var _ *float64 = &x.CPUSeconds
	var _ *int64 = &x.Resident
	var _ *int64 = &x.Virtual
	var _ *int = &x.Threads
	return &usage.Process{CPUSeconds: x.CPUSeconds, Resident: x.Resident, Virtual: x.Virtual, Threads: x.Threads}
}
var _ = isComparable[usage.Run]
var _ = func(x *usage.Run) *usage.Run {
	var _ *string = &x.Path
	var _ *int = &x.PID
	var _ *time.Time = &x.Started
	var _ *string = &x.NotEnforced
	var _ *string = &x.NotReady
	var _ *time.Time = &x.ReadyUntil
	var _ *string = &x.ClosedPort
	var _ *string = &x.Waiting
	return &usage.Run{Path: x.Path, PID: x.PID, Started: x.Started, NotEnforced: x.NotEnforced, NotReady: x.NotReady, ReadyUntil: x.ReadyUntil, ClosedPort: x.ClosedPort, Waiting: x.Waiting}
}
var _ = func(x *usage.Sample) *usage.Sample {
	var _ *time.Time = &x.At
	var _ *usage.MachineUsage = &x.Machine
	var _ *[]usage.ChildUsage = &x.Children
	return &usage.Sample{At: x.At, Machine: x.Machine, Children: x.Children}
}
var _ = isComparable[usage.Writes]
var _ usage.Writes
var _ func(*usage.Writes, time.Duration) = (*usage.Writes).Observe

// Package view.
var _ = isComparable[view.Action]
var _ = func(x *view.Action) *view.Action {
	var _ *string = &x.Operation
	var _ *string = &x.Target
	var _ *string = &x.To
	var _ *bool = &x.Group
	var _ *bool = &x.Rolling
	var _ *bool = &x.AtOnce
	var _ *bool = &x.Force
	var _ *int = &x.Size
	var _ *int = &x.Version
	var _ *string = &x.For
	return &view.Action{Operation: x.Operation, Target: x.Target, To: x.To, Group: x.Group, Rolling: x.Rolling, AtOnce: x.AtOnce, Force: x.Force, Size: x.Size, Version: x.Version, For: x.For}
}
var _ func(view.Action, fsm.View) (fsm.Command, error) = (view.Action).Command
var _ func(view.Action) string = (view.Action).CommandLine
var _ func(view.Action) bool = (view.Action).OnNode
var _ func(tree.Budget) string = view.Budget
var _ = isComparable[view.ChildReport]
var _ = func(x *view.ChildReport) *view.ChildReport {
	var _ *string = &x.Path
	var _ *int64 = &x.Memory
	var _ *int64 = &x.MemoryLimit
	var _ *int64 = &x.Processes
	var _ *int64 = &x.ProcessLimit
	var _ *string = &x.NotEnforced
	var _ *string = &x.NotReady
	var _ *string = &x.NotReadyYet
	var _ *string = &x.ClosedPort
	var _ *time.Duration = &x.NotReadyFor
	var _ *string = &x.Waiting
	var _ *time.Duration = &x.WaitingFor
	return &view.ChildReport{Path: x.Path, Memory: x.Memory, MemoryLimit: x.MemoryLimit, Processes: x.Processes, ProcessLimit: x.ProcessLimit, NotEnforced: x.NotEnforced, NotReady: x.NotReady, NotReadyYet: x.NotReadyYet, ClosedPort: x.ClosedPort, NotReadyFor: x.NotReadyFor, Waiting: x.Waiting, WaitingFor: x.WaitingFor}
}
var _ func(*fsm.Machine, view.Action, string, time.Duration) (view.Preview, error) = view.DryRun
var _ *error = &view.ErrAction
var _ = isComparable[view.Kind]
var _ = isString[view.Kind]
var _ view.Names = *new(map[string]string)
var _ func(view.Names, string) string = (view.Names).Of
var _ func(view.Names, string) string = (view.Names).Text
var _ func(fsm.View) view.Names = view.NamesOf
var _ = func(x *view.NodeReport) *view.NodeReport {
	var _ *time.Duration = &x.DiskP99
	var _ *float64 = &x.Pressure
	var _ *string = &x.PressureOn
	var _ *string = &x.RelayFault
	var _ *[]view.ChildReport = &x.Children
	return &view.NodeReport{DiskP99: x.DiskP99, Pressure: x.Pressure, PressureOn: x.PressureOn, RelayFault: x.RelayFault, Disks: x.Disks, Network: x.Network, Notices: x.Notices, Traffic: x.Traffic, Children: x.Children}
}
var _ *[]string = &view.Operations
var _ = func(x *view.Overview) *view.Overview {
	var _ *string = &x.Sentence
	var _ *int = &x.Act
	var _ *int = &x.Watch
	var _ *int = &x.Notes
	var _ *int = &x.Children
	var _ *int = &x.Running
	var _ *int = &x.Nodes
	var _ *string = &x.Leader
	var _ *int = &x.Voters
	var _ *int = &x.VotersAlive
	var _ *int = &x.Margin
	var _ *bool = &x.FailoverRoom
	var _ *uint64 = &x.Index
	var _ *time.Time = &x.Now
	var _ *time.Duration = &x.Age
	var _ *time.Time = &x.LastChange
	var _ *[]view.Problem = &x.Problems
	return &view.Overview{Sentence: x.Sentence, Act: x.Act, Watch: x.Watch, Notes: x.Notes, Children: x.Children, Running: x.Running, Nodes: x.Nodes, Leader: x.Leader, Voters: x.Voters, VotersAlive: x.VotersAlive, Margin: x.Margin, FailoverRoom: x.FailoverRoom, Index: x.Index, Now: x.Now, Age: x.Age, LastChange: x.LastChange, Problems: x.Problems}
}
var _ = func(x *view.Preview) *view.Preview {
	var _ *string = &x.Question
	var _ *string = &x.Confirm
	var _ *string = &x.Sentence
	var _ *string = &x.Command
	var _ *int = &x.Stops
	var _ *int = &x.Starts
	var _ *int = &x.Waits
	var _ *int = &x.Stays
	var _ *int = &x.Copies
	var _ *int = &x.Keeps
	var _ *[]view.Step = &x.Steps
	var _ *[]string = &x.Decisions
	var _ *bool = &x.Partial
	return &view.Preview{Question: x.Question, Confirm: x.Confirm, Sentence: x.Sentence, Command: x.Command, Stops: x.Stops, Starts: x.Starts, Waits: x.Waits, Stays: x.Stays, Copies: x.Copies, Keeps: x.Keeps, Steps: x.Steps, Decisions: x.Decisions, Partial: x.Partial}
}
var _ = func(x *view.Problem) *view.Problem {
	var _ *string = &x.ID
	var _ *view.Severity = &x.Severity
	var _ *view.Kind = &x.Kind
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *time.Time = &x.Since
	var _ *string = &x.Headline
	var _ *string = &x.Cause
	var _ *int = &x.Down
	var _ *string = &x.Culprit
	var _ **tree.Budget = &x.Budget
	var _ *[]string = &x.Output
	var _ *[]view.Remedy = &x.Remedies
	var _ *[]string = &x.Affects
	return &view.Problem{ID: x.ID, Severity: x.Severity, Kind: x.Kind, Path: x.Path, Node: x.Node, Since: x.Since, Headline: x.Headline, Cause: x.Cause, Down: x.Down, Culprit: x.Culprit, Budget: x.Budget, Output: x.Output, Remedies: x.Remedies, Affects: x.Affects}
}
var _ func(fsm.View, view.Reports, time.Duration) []view.Problem = view.Problems
var _ = isComparable[view.Remedy]
var _ = func(x *view.Remedy) *view.Remedy {
	var _ *string = &x.Text
	var _ *string = &x.Command
	var _ *string = &x.Action
	var _ *string = &x.Target
	return &view.Remedy{Text: x.Text, Command: x.Command, Action: x.Action, Target: x.Target}
}
var _ = func(x *view.Reports) *view.Reports {
	var _ *string = &x.Tree
	var _ *string = &x.Leader
	var _ *bool = &x.NoLeader
	var _ *time.Duration = &x.Age
	var _ *[]string = &x.Voters
	var _ *map[string]bool = &x.Silent
	var _ *string = &x.Undecided
	var _ *map[string]string = &x.Differed
	var _ *map[string]view.NodeReport = &x.Nodes
	var _ *view.StoreReport = &x.Stores
	return &view.Reports{Tree: x.Tree, Leader: x.Leader, NoLeader: x.NoLeader, Age: x.Age, Voters: x.Voters, Silent: x.Silent, Undecided: x.Undecided, Differed: x.Differed, Nodes: x.Nodes, Stores: x.Stores}
}
var _ = isComparable[view.ScarceFiles]
var _ = func(x *view.ScarceFiles) *view.ScarceFiles {
	var _ *string = &x.Path
	var _ *int = &x.Nodes
	var _ *int = &x.Voters
	var _ *string = &x.Damage
	return &view.ScarceFiles{Path: x.Path, Nodes: x.Nodes, Voters: x.Voters, Damage: x.Damage}
}
var _ = isComparable[view.Severity]
var _ = isString[view.Severity]
var _ func(time.Duration) string = view.Span
var _ = isComparable[view.Step]
var _ = func(x *view.Step) *view.Step {
	var _ *int = &x.Round
	var _ *string = &x.Does
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.Why
	return &view.Step{Round: x.Round, Does: x.Does, Path: x.Path, Node: x.Node, Why: x.Why}
}
var _ func(*supervisor.Tree, string) string = view.StoppedBy
var _ = func(x *view.StoreReport) *view.StoreReport {
	var _ *map[string]string = &x.Faults
	var _ *map[string]string = &x.NotCreated
	var _ *[]view.ScarceFiles = &x.Files
	var _ *[]string = &x.Older
	var _ *map[string]string = &x.Unusable
	var _ *[]string = &x.WentBack
	return &view.StoreReport{Faults: x.Faults, NotCreated: x.NotCreated, Files: x.Files, Older: x.Older, Unusable: x.Unusable, Orphans: x.Orphans, WentBack: x.WentBack}
}
var _ func(fsm.View, view.Reports, time.Duration) view.Overview = view.Summarize

var constantsOfb9f76db3 = []keptConst{
	{"access.Admin", access.Admin, access.Role(3)},
	{"access.MaxAddresses", access.MaxAddresses, int(access.MaxAddresses)},
	{"access.None", access.None, access.Role(0)},
	{"access.Operate", access.Operate, access.Role(2)},
	{"access.View", access.View, access.Role(1)},
	{"agent.DefaultDialTimeout", agent.DefaultDialTimeout, time.Duration(5000000000)},
	{"agent.DefaultRedial", agent.DefaultRedial, time.Duration(100000000)},
	{"agent.DefaultSendTimeout", agent.DefaultSendTimeout, time.Duration(10000000000)},
	{"agent.EnvAttempt", agent.EnvAttempt, string("SELFWARE_ATTEMPT")},
	{"agent.EnvChild", agent.EnvChild, string("SELFWARE_CHILD")},
	{"agent.EnvInstance", agent.EnvInstance, string("SELFWARE_INSTANCE")},
	{"agent.EnvNode", agent.EnvNode, string("SELFWARE_NODE")},
	{"agent.EnvStartReason", agent.EnvStartReason, string("SELFWARE_START_REASON")},
	{"api.CodeBadRequest", api.CodeBadRequest, string("bad_request")},
	{"api.CodeBusy", api.CodeBusy, string("busy")},
	{"api.CodeConflict", api.CodeConflict, string("conflict")},
	{"api.CodeForbidden", api.CodeForbidden, string("forbidden")},
	{"api.CodeGone", api.CodeGone, string("gone")},
	{"api.CodeInternal", api.CodeInternal, string("internal")},
	{"api.CodeNoLeader", api.CodeNoLeader, string("no_leader")},
	{"api.CodeNotFound", api.CodeNotFound, string("not_found")},
	{"api.CodeRefused", api.CodeRefused, string("refused")},
	{"api.CodeTooLarge", api.CodeTooLarge, string("too_large")},
	{"api.CodeUnauthorized", api.CodeUnauthorized, string("unauthorized")},
	{"api.CodeUncertain", api.CodeUncertain, string("uncertain")},
	{"api.CodeUnreachable", api.CodeUnreachable, string("unreachable")},
	{"api.HeaderBy", api.HeaderBy, string("X-Selfware-By")},
	{"api.HeaderIndex", api.HeaderIndex, string("X-Selfware-Index")},
	{"api.HeaderKey", api.HeaderKey, string("Idempotency-Key")},
	{"api.HeaderNode", api.HeaderNode, string("X-Selfware-Node")},
	{"api.KeepAlive", api.KeepAlive, time.Duration(15000000000)},
	{"api.Locked", api.Locked, string("locked")},
	{"api.LogElsewhere", api.LogElsewhere, string("elsewhere")},
	{"api.LogEnd", api.LogEnd, string("end")},
	{"api.LogStart", api.LogStart, string("start")},
	{"api.MaxSnapshot", api.MaxSnapshot, int(api.MaxSnapshot)},
	{"api.TagNone", api.TagNone, string("none")},
	{"api.TunnelProtocol", api.TunnelProtocol, string("selfware-port")},
	{"api.Unlocked", api.Unlocked, string("unlocked")},
	{"api_apitype.CodeBadRequest", api_apitype.CodeBadRequest, string("bad_request")},
	{"api_apitype.CodeBusy", api_apitype.CodeBusy, string("busy")},
	{"api_apitype.CodeConflict", api_apitype.CodeConflict, string("conflict")},
	{"api_apitype.CodeForbidden", api_apitype.CodeForbidden, string("forbidden")},
	{"api_apitype.CodeGone", api_apitype.CodeGone, string("gone")},
	{"api_apitype.CodeInternal", api_apitype.CodeInternal, string("internal")},
	{"api_apitype.CodeNoLeader", api_apitype.CodeNoLeader, string("no_leader")},
	{"api_apitype.CodeNotFound", api_apitype.CodeNotFound, string("not_found")},
	{"api_apitype.CodeRefused", api_apitype.CodeRefused, string("refused")},
	{"api_apitype.CodeTooLarge", api_apitype.CodeTooLarge, string("too_large")},
	{"api_apitype.CodeUnauthorized", api_apitype.CodeUnauthorized, string("unauthorized")},
	{"api_apitype.CodeUncertain", api_apitype.CodeUncertain, string("uncertain")},
	{"api_apitype.CodeUnreachable", api_apitype.CodeUnreachable, string("unreachable")},
	{"api_apitype.HeaderBy", api_apitype.HeaderBy, string("X-Selfware-By")},
	{"api_apitype.HeaderCode", api_apitype.HeaderCode, string("X-Selfware-Code")},
	{"api_apitype.HeaderIndex", api_apitype.HeaderIndex, string("X-Selfware-Index")},
	{"api_apitype.HeaderKey", api_apitype.HeaderKey, string("Idempotency-Key")},
	{"api_apitype.HeaderNode", api_apitype.HeaderNode, string("X-Selfware-Node")},
	{"api_apitype.KeepAlive", api_apitype.KeepAlive, time.Duration(15000000000)},
	{"api_apitype.Locked", api_apitype.Locked, string("locked")},
	{"api_apitype.LogElsewhere", api_apitype.LogElsewhere, string("elsewhere")},
	{"api_apitype.LogEnd", api_apitype.LogEnd, string("end")},
	{"api_apitype.LogStart", api_apitype.LogStart, string("start")},
	{"api_apitype.MaxSnapshot", api_apitype.MaxSnapshot, int(api_apitype.MaxSnapshot)},
	{"api_apitype.TagNone", api_apitype.TagNone, string("none")},
	{"api_apitype.TunnelProtocol", api_apitype.TunnelProtocol, string("selfware-port")},
	{"api_apitype.Unlocked", api_apitype.Unlocked, string("unlocked")},
	{"api_web.LivePath", api_web.LivePath, string("/ui/live")},
	{"api_web.LoginPath", api_web.LoginPath, string("/ui/login")},
	{"api_web.MaxForm", api_web.MaxForm, int(api_web.MaxForm)},
	{"api_web.Policy", api_web.Policy, string("default-src 'self'; img-src 'none'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'")},
	{"api_web.Root", api_web.Root, string("/ui/")},
	{"bench.Hidden", bench.Hidden, string("bench-part")},
	{"cluster.AgentKilled", cluster.AgentKilled, cluster_decide.Fault("agent killed")},
	{"cluster.DiskHangs", cluster.DiskHangs, cluster_decide.Fault("disk hangs")},
	{"cluster.LeaderLost", cluster.LeaderLost, cluster_decide.Fault("leader lost")},
	{"cluster.NodeLost", cluster.NodeLost, cluster_decide.Fault("node lost")},
	{"cluster.Partition", cluster.Partition, cluster_decide.Fault("partition")},
	{"cluster_decide.AgentKilled", cluster_decide.AgentKilled, cluster_decide.Fault("agent killed")},
	{"cluster_decide.DiskHangs", cluster_decide.DiskHangs, cluster_decide.Fault("disk hangs")},
	{"cluster_decide.LeaderLost", cluster_decide.LeaderLost, cluster_decide.Fault("leader lost")},
	{"cluster_decide.NodeLost", cluster_decide.NodeLost, cluster_decide.Fault("node lost")},
	{"cluster_decide.Partition", cluster_decide.Partition, cluster_decide.Fault("partition")},
	{"cluster_mux.API", cluster_mux.API, cluster_mux.Purpose(5)},
	{"cluster_mux.DefaultHandshakeTimeout", cluster_mux.DefaultHandshakeTimeout, time.Duration(5000000000)},
	{"cluster_mux.HTTP", cluster_mux.HTTP, cluster_mux.Purpose(3)},
	{"cluster_mux.Join", cluster_mux.Join, cluster_mux.Purpose(4)},
	{"cluster_mux.Mirror", cluster_mux.Mirror, cluster_mux.Purpose(8)},
	{"cluster_mux.NodeBacklog", cluster_mux.NodeBacklog, int(1024)},
	{"cluster_mux.Raft", cluster_mux.Raft, cluster_mux.Purpose(1)},
	{"cluster_mux.Relay", cluster_mux.Relay, cluster_mux.Purpose(6)},
	{"cluster_mux.Session", cluster_mux.Session, cluster_mux.Purpose(2)},
	{"cluster_mux.Store", cluster_mux.Store, cluster_mux.Purpose(7)},
	{"cluster_raftnet.LevelTrace", cluster_raftnet.LevelTrace, slog.Level(-8)},
	{"cmd_selfware_node_importer.MaxFile", cmd_selfware_node_importer.MaxFile, int(cmd_selfware_node_importer.MaxFile)},
	{"cmd_selfware_node_replay.Beyond", cmd_selfware_node_replay.Beyond, cmd_selfware_node_replay.Mark("?")},
	{"cmd_selfware_node_replay.Same", cmd_selfware_node_replay.Same, cmd_selfware_node_replay.Mark("")},
	{"cmd_selfware_node_replay.Was", cmd_selfware_node_replay.Was, cmd_selfware_node_replay.Mark("-")},
	{"cmd_selfware_node_replay.Would", cmd_selfware_node_replay.Would, cmd_selfware_node_replay.Mark("+")},
	{"cmd_selfware_node_show.DatesFirst", cmd_selfware_node_show.DatesFirst, cmd_selfware_node_show.Dates(1)},
	{"cmd_selfware_node_show.DatesLast", cmd_selfware_node_show.DatesLast, cmd_selfware_node_show.Dates(2)},
	{"cmd_selfware_node_show.NoDates", cmd_selfware_node_show.NoDates, cmd_selfware_node_show.Dates(0)},
	{"cmd_selfware_node_show.ShownProblems", cmd_selfware_node_show.ShownProblems, int(10)},
	{"doctor.Act", doctor.Act, doctor.Level("act")},
	{"doctor.Datagram", doctor.Datagram, int(1400)},
	{"doctor.MaxNodes", doctor.MaxNodes, int(doctor.MaxNodes)},
	{"doctor.Note", doctor.Note, doctor.Level("note")},
	{"doctor.OK", doctor.OK, doctor.Level("ok")},
	{"doctor.Watch", doctor.Watch, doctor.Level("watch")},
	{"fence.Env", fence.Env, string("SELFWARE_FENCE")},
	{"fence.EnvEpoch", fence.EnvEpoch, string("SELFWARE_EPOCH")},
	{"fence.EnvGeneration", fence.EnvGeneration, string("SELFWARE_GENERATION")},
	{"fence.MaxGeneration", fence.MaxGeneration, int(fence.MaxGeneration)},
	{"fence.Width", fence.Width, int(25)},
	{"fsm.BackupBegin", fsm.BackupBegin, fsm.BackupOp("begin")},
	{"fsm.BackupCancel", fsm.BackupCancel, fsm.BackupOp("cancel")},
	{"fsm.BackupCopied", fsm.BackupCopied, fsm.BackupOp("copied")},
	{"fsm.BackupCopying", fsm.BackupCopying, fsm.BackupPhase("copying")},
	{"fsm.BackupFail", fsm.BackupFail, fsm.BackupOp("fail")},
	{"fsm.BackupForget", fsm.BackupForget, fsm.BackupOp("forget")},
	{"fsm.BackupRemove", fsm.BackupRemove, fsm.BackupOp("remove")},
	{"fsm.BackupRequest", fsm.BackupRequest, fsm.BackupOp("request")},
	{"fsm.BackupRestore", fsm.BackupRestore, fsm.BackupOp("restore")},
	{"fsm.BackupRetry", fsm.BackupRetry, fsm.BackupOp("retry")},
	{"fsm.BackupStored", fsm.BackupStored, fsm.BackupOp("stored")},
	{"fsm.BackupStoring", fsm.BackupStoring, fsm.BackupPhase("storing")},
	{"fsm.BackupTick", fsm.BackupTick, fsm.BackupOp("tick")},
	{"fsm.BackupWaiting", fsm.BackupWaiting, fsm.BackupPhase("waiting")},
	{"fsm.KindDecision", fsm.KindDecision, fsm.Kind("decision")},
	{"fsm.KindNode", fsm.KindNode, fsm.Kind("node")},
	{"fsm.KindTree", fsm.KindTree, fsm.Kind("tree")},
	{"fsm.MaxFaults", fsm.MaxFaults, int(fsm.MaxFaults)},
	{"fsm.MaxGrants", fsm.MaxGrants, int(fsm.MaxGrants)},
	{"fsm.MaxLacks", fsm.MaxLacks, int(fsm.MaxLacks)},
	{"fsm.MaxLevel", fsm.MaxLevel, int(fsm.MaxLevel)},
	{"fsm.MaxLives", fsm.MaxLives, int(fsm.MaxLives)},
	{"fsm.MaxNodePause", fsm.MaxNodePause, time.Duration(fsm.MaxNodePause)},
	{"fsm.MaxNodes", fsm.MaxNodes, int(fsm.MaxNodes)},
	{"fsm.MaxRecords", fsm.MaxRecords, int(fsm.MaxRecords)},
	{"fsm.MaxRequests", fsm.MaxRequests, int(fsm.MaxRequests)},
	{"fsm.MaxSecret", fsm.MaxSecret, int(fsm.MaxSecret)},
	{"fsm.MaxSecretBytes", fsm.MaxSecretBytes, int(fsm.MaxSecretBytes)},
	{"fsm.MaxSecrets", fsm.MaxSecrets, int(fsm.MaxSecrets)},
	{"fsm.MaxTrees", fsm.MaxTrees, int(fsm.MaxTrees)},
	{"fsm.MaxVolumes", fsm.MaxVolumes, int(fsm.MaxVolumes)},
	{"fsm.MaxWorkerTokens", fsm.MaxWorkerTokens, int(fsm.MaxWorkerTokens)},
	{"fsm.NodeAlive", fsm.NodeAlive, fsm.NodeState("alive")},
	{"fsm.NodeDown", fsm.NodeDown, fsm.NodeState("lost")},
	{"fsm.NodeGone", fsm.NodeGone, fsm.NodeState("left")},
	{"fsm.RestoreStarts", fsm.RestoreStarts, fsm.BackupOp("start")},
	{"fsm.RestoreStops", fsm.RestoreStops, fsm.BackupOp("stop")},
	{"fsm.Schema", fsm.Schema, int(1)},
	{"fsm.TagNone", fsm.TagNone, string("none")},
	{"fsm.TransferChoosing", fsm.TransferChoosing, fsm.TransferPhase("choosing")},
	{"fsm.TransferCopying", fsm.TransferCopying, fsm.TransferPhase("copying")},
	{"fsm.TransferCreate", fsm.TransferCreate, fsm.TransferKind("create")},
	{"fsm.TransferFinal", fsm.TransferFinal, fsm.TransferPhase("final")},
	{"fsm.TransferImport", fsm.TransferImport, fsm.TransferKind("import")},
	{"fsm.TransferMove", fsm.TransferMove, fsm.TransferKind("move")},
	{"fsm.TransferRestore", fsm.TransferRestore, fsm.TransferKind("restore")},
	{"fsm.TransferStopping", fsm.TransferStopping, fsm.TransferPhase("stopping")},
	{"fsm.TypeAccess", fsm.TypeAccess, fsm.Type(22)},
	{"fsm.TypeApplyTree", fsm.TypeApplyTree, fsm.Type(8)},
	{"fsm.TypeAssign", fsm.TypeAssign, fsm.Type(3)},
	{"fsm.TypeBackup", fsm.TypeBackup, fsm.Type(31)},
	{"fsm.TypeBatch", fsm.TypeBatch, fsm.Type(18)},
	{"fsm.TypeChecksum", fsm.TypeChecksum, fsm.Type(12)},
	{"fsm.TypeDeleteTree", fsm.TypeDeleteTree, fsm.Type(9)},
	{"fsm.TypeDrain", fsm.TypeDrain, fsm.Type(7)},
	{"fsm.TypeEvents", fsm.TypeEvents, fsm.Type(2)},
	{"fsm.TypeEvict", fsm.TypeEvict, fsm.Type(19)},
	{"fsm.TypeExec", fsm.TypeExec, fsm.Type(28)},
	{"fsm.TypeForget", fsm.TypeForget, fsm.Type(20)},
	{"fsm.TypeInit", fsm.TypeInit, fsm.Type(1)},
	{"fsm.TypeJobTick", fsm.TypeJobTick, fsm.Type(25)},
	{"fsm.TypeKeys", fsm.TypeKeys, fsm.Type(23)},
	{"fsm.TypeLevel", fsm.TypeLevel, fsm.Type(17)},
	{"fsm.TypeMirror", fsm.TypeMirror, fsm.Type(33)},
	{"fsm.TypeNetwork", fsm.TypeNetwork, fsm.Type(30)},
	{"fsm.TypeNodeFenced", fsm.TypeNodeFenced, fsm.Type(11)},
	{"fsm.TypeNodeHealth", fsm.TypeNodeHealth, fsm.Type(15)},
	{"fsm.TypeNodeLeft", fsm.TypeNodeLeft, fsm.Type(6)},
	{"fsm.TypeNodeLost", fsm.TypeNodeLost, fsm.Type(5)},
	{"fsm.TypeNodeStops", fsm.TypeNodeStops, fsm.Type(21)},
	{"fsm.TypeNodeUp", fsm.TypeNodeUp, fsm.Type(4)},
	{"fsm.TypeNotify", fsm.TypeNotify, fsm.Type(27)},
	{"fsm.TypePauseNode", fsm.TypePauseNode, fsm.Type(16)},
	{"fsm.TypeReturned", fsm.TypeReturned, fsm.Type(13)},
	{"fsm.TypeRunJob", fsm.TypeRunJob, fsm.Type(26)},
	{"fsm.TypeScale", fsm.TypeScale, fsm.Type(14)},
	{"fsm.TypeSecret", fsm.TypeSecret, fsm.Type(24)},
	{"fsm.TypeSites", fsm.TypeSites, fsm.Type(32)},
	{"fsm.TypeVerb", fsm.TypeVerb, fsm.Type(10)},
	{"fsm.TypeVolume", fsm.TypeVolume, fsm.Type(29)},
	{"fsm.VerbAdvance", fsm.VerbAdvance, string("advance")},
	{"fsm.VerbRetry", fsm.VerbRetry, string("retry")},
	{"fsm.VerbRollout", fsm.VerbRollout, string("rollout-")},
	{"fsm.VolumeAbort", fsm.VolumeAbort, fsm.VolumeOp("abort")},
	{"fsm.VolumeAccept", fsm.VolumeAccept, fsm.VolumeOp("accept")},
	{"fsm.VolumeCommit", fsm.VolumeCommit, fsm.VolumeOp("commit")},
	{"fsm.VolumeCopied", fsm.VolumeCopied, fsm.VolumeOp("copied")},
	{"fsm.VolumeCreate", fsm.VolumeCreate, fsm.VolumeOp("create")},
	{"fsm.VolumeDrain", fsm.VolumeDrain, fsm.VolumeOp("drain")},
	{"fsm.VolumeFreeze", fsm.VolumeFreeze, fsm.VolumeOp("freeze")},
	{"fsm.VolumeImport", fsm.VolumeImport, fsm.VolumeOp("import")},
	{"fsm.VolumeMarks", fsm.VolumeMarks, fsm.VolumeOp("marks")},
	{"fsm.VolumeRemove", fsm.VolumeRemove, fsm.VolumeOp("remove")},
	{"fsm.VolumeTarget", fsm.VolumeTarget, fsm.VolumeOp("target")},
	{"function.MaxFuncs", function.MaxFuncs, int(function.MaxFuncs)},
	{"gossip.Alive", gossip.Alive, gossip.State("alive")},
	{"gossip.Dead", gossip.Dead, gossip.State("dead")},
	{"gossip.Fast", gossip.Fast, gossip.Profile("fast")},
	{"gossip.LAN", gossip.LAN, gossip.Profile("lan")},
	{"gossip.Left", gossip.Left, gossip.State("left")},
	{"gossip.Suspect", gossip.Suspect, gossip.State("suspect")},
	{"gossip.WAN", gossip.WAN, gossip.Profile("wan")},
	{"jepsen_lite_clock.DefaultPage", jepsen_lite_clock.DefaultPage, string("/tmp/selfware-clock")},
	{"jepsen_lite_clock.Variable", jepsen_lite_clock.Variable, string("SELFWARE_CLOCK")},
	{"jepsen_lite_history.Add", jepsen_lite_history.Add, jepsen_lite_history.Kind("add")},
	{"jepsen_lite_history.Born", jepsen_lite_history.Born, jepsen_lite_history.BeatType("born")},
	{"jepsen_lite_history.Conflict", jepsen_lite_history.Conflict, string("conflict")},
	{"jepsen_lite_history.CutOff", jepsen_lite_history.CutOff, jepsen_lite_history.EffectKind("cut off")},
	{"jepsen_lite_history.Delete", jepsen_lite_history.Delete, jepsen_lite_history.Kind("delete")},
	{"jepsen_lite_history.Endless", jepsen_lite_history.Endless, int(-2)},
	{"jepsen_lite_history.Ends", jepsen_lite_history.Ends, jepsen_lite_history.BeatType("ends")},
	{"jepsen_lite_history.Fail", jepsen_lite_history.Fail, jepsen_lite_history.OpType("fail")},
	{"jepsen_lite_history.FileAttempts", jepsen_lite_history.FileAttempts, string("fenced.jsonl")},
	{"jepsen_lite_history.FileBeats", jepsen_lite_history.FileBeats, string("witness.jsonl")},
	{"jepsen_lite_history.FileExchanges", jepsen_lite_history.FileExchanges, string("ports.jsonl")},
	{"jepsen_lite_history.FileFaults", jepsen_lite_history.FileFaults, string("nemesis.jsonl")},
	{"jepsen_lite_history.FileLog", jepsen_lite_history.FileLog, string("log.json")},
	{"jepsen_lite_history.FileOps", jepsen_lite_history.FileOps, string("history.jsonl")},
	{"jepsen_lite_history.FileProbes", jepsen_lite_history.FileProbes, string("health.jsonl")},
	{"jepsen_lite_history.FileResources", jepsen_lite_history.FileResources, string("resources.jsonl")},
	{"jepsen_lite_history.FileRun", jepsen_lite_history.FileRun, string("run.json")},
	{"jepsen_lite_history.FileSeen", jepsen_lite_history.FileSeen, string("events.jsonl")},
	{"jepsen_lite_history.FileStored", jepsen_lite_history.FileStored, string("stored.jsonl")},
	{"jepsen_lite_history.Flushed", jepsen_lite_history.Flushed, jepsen_lite_history.StoredType("flushed")},
	{"jepsen_lite_history.Frozen", jepsen_lite_history.Frozen, jepsen_lite_history.EffectKind("frozen")},
	{"jepsen_lite_history.Gone", jepsen_lite_history.Gone, jepsen_lite_history.BeatType("gone")},
	{"jepsen_lite_history.Here", jepsen_lite_history.Here, jepsen_lite_history.BeatType("here")},
	{"jepsen_lite_history.Info", jepsen_lite_history.Info, jepsen_lite_history.OpType("info")},
	{"jepsen_lite_history.Invoke", jepsen_lite_history.Invoke, jepsen_lite_history.OpType("invoke")},
	{"jepsen_lite_history.List", jepsen_lite_history.List, jepsen_lite_history.Kind("list")},
	{"jepsen_lite_history.LoadTreePrefix", jepsen_lite_history.LoadTreePrefix, string("load-")},
	{"jepsen_lite_history.Look", jepsen_lite_history.Look, jepsen_lite_history.Kind("look")},
	{"jepsen_lite_history.Never", jepsen_lite_history.Never, jepsen_lite_history.Time(9223372036854775807)},
	{"jepsen_lite_history.OK", jepsen_lite_history.OK, jepsen_lite_history.OpType("ok")},
	{"jepsen_lite_history.Opened", jepsen_lite_history.Opened, jepsen_lite_history.StoredType("opened")},
	{"jepsen_lite_history.Pause", jepsen_lite_history.Pause, jepsen_lite_history.Kind("pause")},
	{"jepsen_lite_history.Read", jepsen_lite_history.Read, jepsen_lite_history.Kind("read")},
	{"jepsen_lite_history.Recovered", jepsen_lite_history.Recovered, jepsen_lite_history.EffectKind("recovered")},
	{"jepsen_lite_history.Reset", jepsen_lite_history.Reset, jepsen_lite_history.Kind("reset")},
	{"jepsen_lite_history.Resume", jepsen_lite_history.Resume, jepsen_lite_history.Kind("resume")},
	{"jepsen_lite_history.Saved", jepsen_lite_history.Saved, jepsen_lite_history.StoredType("saved")},
	{"jepsen_lite_history.Start", jepsen_lite_history.Start, jepsen_lite_history.Kind("start")},
	{"jepsen_lite_history.Stop", jepsen_lite_history.Stop, jepsen_lite_history.Kind("stop")},
	{"jepsen_lite_history.Swap", jepsen_lite_history.Swap, jepsen_lite_history.Kind("swap")},
	{"jepsen_lite_history.Term", jepsen_lite_history.Term, jepsen_lite_history.BeatType("term")},
	{"jepsen_lite_history.Verified", jepsen_lite_history.Verified, jepsen_lite_history.StoredType("verified")},
	{"jepsen_lite_history.Write", jepsen_lite_history.Write, jepsen_lite_history.Kind("write")},
	{"jepsen_lite_lab.API", jepsen_lite_lab.API, jepsen_lite_lab.Ports(4)},
	{"jepsen_lite_lab.AllPorts", jepsen_lite_lab.AllPorts, jepsen_lite_lab.Ports(15)},
	{"jepsen_lite_lab.CanClock", jepsen_lite_lab.CanClock, jepsen_lite_lab.Caps(256)},
	{"jepsen_lite_lab.CanCut", jepsen_lite_lab.CanCut, jepsen_lite_lab.Caps(8)},
	{"jepsen_lite_lab.CanDiskError", jepsen_lite_lab.CanDiskError, jepsen_lite_lab.Caps(32)},
	{"jepsen_lite_lab.CanDiskFlood", jepsen_lite_lab.CanDiskFlood, jepsen_lite_lab.Caps(16384)},
	{"jepsen_lite_lab.CanDiskFull", jepsen_lite_lab.CanDiskFull, jepsen_lite_lab.Caps(64)},
	{"jepsen_lite_lab.CanDiskHang", jepsen_lite_lab.CanDiskHang, jepsen_lite_lab.Caps(4096)},
	{"jepsen_lite_lab.CanFreeze", jepsen_lite_lab.CanFreeze, jepsen_lite_lab.Caps(4)},
	{"jepsen_lite_lab.CanJoin", jepsen_lite_lab.CanJoin, jepsen_lite_lab.Caps(512)},
	{"jepsen_lite_lab.CanKill", jepsen_lite_lab.CanKill, jepsen_lite_lab.Caps(1)},
	{"jepsen_lite_lab.CanLoad", jepsen_lite_lab.CanLoad, jepsen_lite_lab.Caps(8192)},
	{"jepsen_lite_lab.CanMove", jepsen_lite_lab.CanMove, jepsen_lite_lab.Caps(2048)},
	{"jepsen_lite_lab.CanPause", jepsen_lite_lab.CanPause, jepsen_lite_lab.Caps(2)},
	{"jepsen_lite_lab.CanPowerCut", jepsen_lite_lab.CanPowerCut, jepsen_lite_lab.Caps(128)},
	{"jepsen_lite_lab.CanShape", jepsen_lite_lab.CanShape, jepsen_lite_lab.Caps(16)},
	{"jepsen_lite_lab.CanUpgrade", jepsen_lite_lab.CanUpgrade, jepsen_lite_lab.Caps(1024)},
	{"jepsen_lite_lab.Cluster", jepsen_lite_lab.Cluster, jepsen_lite_lab.Ports(2)},
	{"jepsen_lite_lab.Gossip", jepsen_lite_lab.Gossip, jepsen_lite_lab.Ports(1)},
	{"jepsen_lite_lab.Other", jepsen_lite_lab.Other, jepsen_lite_lab.Ports(8)},
	{"jepsen_lite_nemesis.All", jepsen_lite_nemesis.All, jepsen_lite_nemesis.Target("all")},
	{"jepsen_lite_nemesis.Any", jepsen_lite_nemesis.Any, jepsen_lite_nemesis.Target("")},
	{"jepsen_lite_nemesis.Follower", jepsen_lite_nemesis.Follower, jepsen_lite_nemesis.Target("follower")},
	{"jepsen_lite_nemesis.Leader", jepsen_lite_nemesis.Leader, jepsen_lite_nemesis.Target("leader")},
	{"jepsen_lite_nemesis.Majority", jepsen_lite_nemesis.Majority, jepsen_lite_nemesis.Target("majority")},
	{"jepsen_lite_nemesis.Minority", jepsen_lite_nemesis.Minority, jepsen_lite_nemesis.Target("minority")},
	{"jepsen_lite_nemesis.One", jepsen_lite_nemesis.One, jepsen_lite_nemesis.Target("one")},
	{"jepsen_lite_nemesis.Server", jepsen_lite_nemesis.Server, jepsen_lite_nemesis.Target("server")},
	{"jepsen_lite_report.FilePlot", jepsen_lite_report.FilePlot, string("plot.svg")},
	{"jepsen_lite_report.FileRegisters", jepsen_lite_report.FileRegisters, string("registers.html")},
	{"jepsen_lite_report.FileTimeline", jepsen_lite_report.FileTimeline, string("timeline.html")},
	{"jepsen_lite_witness.Flood", jepsen_lite_witness.Flood, jepsen_lite_witness.LoadKind("flood")},
	{"jepsen_lite_witness.Fork", jepsen_lite_witness.Fork, jepsen_lite_witness.LoadKind("fork")},
	{"jepsen_lite_witness.Pace", jepsen_lite_witness.Pace, time.Duration(20000000)},
	{"jepsen_lite_witness.PayloadFile", jepsen_lite_witness.PayloadFile, string("payload")},
	{"jepsen_lite_witness.SlowStart", jepsen_lite_witness.SlowStart, jepsen_lite_witness.LoadKind("slow-start")},
	{"jepsen_lite_witness.Spin", jepsen_lite_witness.Spin, jepsen_lite_witness.LoadKind("spin")},
	{"jepsen_lite_workload.Churn", jepsen_lite_workload.Churn, string("churn")},
	{"jepsen_lite_workload.Crowded", jepsen_lite_workload.Crowded, string("crowd")},
	{"jepsen_lite_workload.ShipsNothing", jepsen_lite_workload.ShipsNothing, jepsen_lite_workload.Shipment(0)},
	{"jepsen_lite_workload.ShipsPayload", jepsen_lite_workload.ShipsPayload, jepsen_lite_workload.Shipment(1)},
	{"jepsen_lite_workload.ShipsProgram", jepsen_lite_workload.ShipsProgram, jepsen_lite_workload.Shipment(2)},
	{"journal.Env", journal.Env, string("JOURNAL_STREAM")},
	{"journal.FormatEnv", journal.FormatEnv, string("SELFWARE_LOG_FORMAT")},
	{"keeper.Over", keeper.Over, int(44)},
	{"keeper_watcher.KeeperFD", keeper_watcher.KeeperFD, int(3)},
	{"keeper_watcher.StateKey", keeper_watcher.StateKey, string("SELFWARE_KEEPER_STATE")},
	{"keeper_watcher.Word", keeper_watcher.Word, string("__selfware_keeper_watcher")},
	{"keeper_wire.Attach", keeper_wire.Attach, keeper_wire.Op(1)},
	{"keeper_wire.Attached", keeper_wire.Attached, keeper_wire.Op(67)},
	{"keeper_wire.CgroupKey", keeper_wire.CgroupKey, string("SELFWARE_CGROUP")},
	{"keeper_wire.ChildFile", keeper_wire.ChildFile, string("child ")},
	{"keeper_wire.Downgrade", keeper_wire.Downgrade, keeper_wire.Op(76)},
	{"keeper_wire.Exited", keeper_wire.Exited, keeper_wire.Op(71)},
	{"keeper_wire.Failed", keeper_wire.Failed, keeper_wire.Op(70)},
	{"keeper_wire.Follow", keeper_wire.Follow, keeper_wire.Op(14)},
	{"keeper_wire.Forever", keeper_wire.Forever, time.Duration(4611686018427387904)},
	{"keeper_wire.Forget", keeper_wire.Forget, keeper_wire.Op(7)},
	{"keeper_wire.Freeze", keeper_wire.Freeze, keeper_wire.Op(16)},
	{"keeper_wire.Hold", keeper_wire.Hold, keeper_wire.Op(8)},
	{"keeper_wire.LastWord", keeper_wire.LastWord, keeper_wire.Op(10)},
	{"keeper_wire.Leases", keeper_wire.Leases, keeper_wire.Op(75)},
	{"keeper_wire.Life", keeper_wire.Life, keeper_wire.Op(65)},
	{"keeper_wire.MaxChildFiles", keeper_wire.MaxChildFiles, int(keeper_wire.MaxChildFiles)},
	{"keeper_wire.MaxFDs", keeper_wire.MaxFDs, int(keeper_wire.MaxFDs)},
	{"keeper_wire.MaxFrame", keeper_wire.MaxFrame, int(keeper_wire.MaxFrame)},
	{"keeper_wire.MaxKey", keeper_wire.MaxKey, int(keeper_wire.MaxKey)},
	{"keeper_wire.MaxNote", keeper_wire.MaxNote, int(keeper_wire.MaxNote)},
	{"keeper_wire.MaxQueue", keeper_wire.MaxQueue, int(keeper_wire.MaxQueue)},
	{"keeper_wire.Note", keeper_wire.Note, keeper_wire.Op(6)},
	{"keeper_wire.ProgramCgroup", keeper_wire.ProgramCgroup, string("program")},
	{"keeper_wire.Refuse", keeper_wire.Refuse, keeper_wire.Op(15)},
	{"keeper_wire.Running", keeper_wire.Running, keeper_wire.Op(3)},
	{"keeper_wire.Signal", keeper_wire.Signal, keeper_wire.Op(5)},
	{"keeper_wire.SignalsFirst", keeper_wire.SignalsFirst, int(1)},
	{"keeper_wire.Spawn", keeper_wire.Spawn, keeper_wire.Op(4)},
	{"keeper_wire.Spawned", keeper_wire.Spawned, keeper_wire.Op(69)},
	{"keeper_wire.Status", keeper_wire.Status, keeper_wire.Op(11)},
	{"keeper_wire.Stop", keeper_wire.Stop, keeper_wire.Op(13)},
	{"keeper_wire.StopTime", keeper_wire.StopTime, keeper_wire.Op(12)},
	{"keeper_wire.Store", keeper_wire.Store, keeper_wire.Op(9)},
	{"keeper_wire.Stored", keeper_wire.Stored, keeper_wire.Op(66)},
	{"keeper_wire.Sweep", keeper_wire.Sweep, keeper_wire.Op(2)},
	{"keeper_wire.Swept", keeper_wire.Swept, keeper_wire.Op(68)},
	{"keeper_wire.Thaw", keeper_wire.Thaw, keeper_wire.Op(17)},
	{"keeper_wire.Unsent", keeper_wire.Unsent, keeper_wire.Op(72)},
	{"keeper_wire.UsualStop", keeper_wire.UsualStop, time.Duration(8000000000)},
	{"keeper_wire.Waits", keeper_wire.Waits, keeper_wire.Op(74)},
	{"keeper_wire.Welcome", keeper_wire.Welcome, keeper_wire.Op(64)},
	{"keeper_wire.Yield", keeper_wire.Yield, keeper_wire.Op(73)},
	{"link.HealthDegraded", link.HealthDegraded, link.HealthLevel(1)},
	{"link.HealthUnhealthy", link.HealthUnhealthy, link.HealthLevel(2)},
	{"link.HealthWell", link.HealthWell, link.HealthLevel(0)},
	{"link.MaxEvents", link.MaxEvents, int(link.MaxEvents)},
	{"link.MaxFrame", link.MaxFrame, int(link.MaxFrame)},
	{"metrics.ClusterPage", metrics.ClusterPage, metrics.Page("/metrics/cluster")},
	{"metrics.NodePage", metrics.NodePage, metrics.Page("/metrics")},
	{"metrics.TypeCounter", metrics.TypeCounter, metrics.Type("counter")},
	{"metrics.TypeGauge", metrics.TypeGauge, metrics.Type("gauge")},
	{"metrics.TypeHistogram", metrics.TypeHistogram, metrics.Type("histogram")},
	{"node.APIPort", node.APIPort, int(7402)},
	{"node.ClusterPort", node.ClusterPort, int(7401)},
	{"node.Format", node.Format, int(1)},
	{"node.GossipPort", node.GossipPort, int(7400)},
	{"node.SharedGroup", node.SharedGroup, string("selfware")},
	{"notify.Alertmanager", notify.Alertmanager, string("alertmanager")},
	{"notify.JSON", notify.JSON, string("json")},
	{"notify.Slack", notify.Slack, string("slack")},
	{"placement.MaxChildren", placement.MaxChildren, int(placement.MaxChildren)},
	{"relay.DrainTime", relay.DrainTime, time.Duration(100000000)},
	{"relay.MaxConnections", relay.MaxConnections, int(relay.MaxConnections)},
	{"relay.MaxHeld", relay.MaxHeld, int(relay.MaxHeld)},
	{"relay.MaxHeldInAll", relay.MaxHeldInAll, int(relay.MaxHeldInAll)},
	{"relay.MaxSenders", relay.MaxSenders, int(relay.MaxSenders)},
	{"relay.RequestDrainTime", relay.RequestDrainTime, time.Duration(30000000000)},
	{"relay.RetireTime", relay.RetireTime, time.Duration(86400000000000)},
	{"relay.SenderIdle", relay.SenderIdle, time.Duration(30000000000)},
	{"relay.StaleTime", relay.StaleTime, time.Duration(100000000)},
	{"relay_control.FirstPort", relay_control.FirstPort, int(20000)},
	{"relay_control.LastPort", relay_control.LastPort, int(32767)},
	{"relay_control.MaxRetired", relay_control.MaxRetired, int(relay_control.MaxRetired)},
	{"relay_route.Admit", relay_route.Admit, relay_route.Verdict(0)},
	{"relay_route.Refuse", relay_route.Refuse, relay_route.Verdict(2)},
	{"relay_route.Wait", relay_route.Wait, relay_route.Verdict(1)},
	{"relay_system.Word", relay_system.Word, string("relay")},
	{"runner.Asked", runner.Asked, runner.EventKind(3)},
	{"runner.Changed", runner.Changed, runner.EventKind(8)},
	{"runner.DefaultGrace", runner.DefaultGrace, time.Duration(10000000000)},
	{"runner.DefaultHookTimeout", runner.DefaultHookTimeout, time.Duration(60000000000)},
	{"runner.DefaultProbeInterval", runner.DefaultProbeInterval, time.Duration(250000000)},
	{"runner.DefaultProbeTimeout", runner.DefaultProbeTimeout, time.Duration(1000000000)},
	{"runner.DefaultReadinessInterval", runner.DefaultReadinessInterval, time.Duration(1000000000)},
	{"runner.DefaultStartTimeout", runner.DefaultStartTimeout, time.Duration(60000000000)},
	{"runner.Exited", runner.Exited, runner.EventKind(4)},
	{"runner.Failed", runner.Failed, runner.EventKind(5)},
	{"runner.Found", runner.Found, runner.EventKind(6)},
	{"runner.NewMain", runner.NewMain, runner.EventKind(7)},
	{"runner.Preparing", runner.Preparing, runner.EventKind(9)},
	{"runner.ReadinessChanged", runner.ReadinessChanged, runner.EventKind(11)},
	{"runner.ServiceMark", runner.ServiceMark, string("+")},
	{"runner.Silent", runner.Silent, runner.EventKind(10)},
	{"runner.Spawned", runner.Spawned, runner.EventKind(1)},
	{"runner.Unlimited", runner.Unlimited, uint64(18446744073709551615)},
	{"runner.Up", runner.Up, runner.EventKind(2)},
	{"runner_logs.EventElsewhere", runner_logs.EventElsewhere, string("elsewhere")},
	{"runner_logs.EventEnd", runner_logs.EventEnd, string("end")},
	{"runner_logs.EventStart", runner_logs.EventStart, string("start")},
	{"runner_logs.Marks", runner_logs.Marks, string("selfware")},
	{"schedule.Manual", schedule.Manual, string("manual")},
	{"schedule.MaxInterval", schedule.MaxInterval, time.Duration(schedule.MaxInterval)},
	{"schedule.MinInterval", schedule.MinInterval, time.Duration(1000000000)},
	{"simulate.DefaultJobTime", simulate.DefaultJobTime, time.Duration(10000000000)},
	{"simulate.DefaultStart", simulate.DefaultStart, string("2029-01-01T00:00:00Z")},
	{"simulate.KindDecision", simulate.KindDecision, simulate.EventKind("decision")},
	{"simulate.KindFault", simulate.KindFault, simulate.EventKind("fault")},
	{"simulate.KindLeader", simulate.KindLeader, simulate.EventKind("leader")},
	{"simulate.KindNode", simulate.KindNode, simulate.EventKind("node")},
	{"simulate.KindTree", simulate.KindTree, simulate.EventKind("tree")},
	{"simulate.MaxEvents", simulate.MaxEvents, int(simulate.MaxEvents)},
	{"simulate.MaxFor", simulate.MaxFor, time.Duration(simulate.MaxFor)},
	{"simulate.MaxNodes", simulate.MaxNodes, int(simulate.MaxNodes)},
	{"simulate.MaxSchedules", simulate.MaxSchedules, int(simulate.MaxSchedules)},
	{"spec.Add", spec.Add, string("add")},
	{"spec.Changed", spec.Changed, string("change")},
	{"spec.DefaultFailureThreshold", spec.DefaultFailureThreshold, int(3)},
	{"spec.DefaultLivenessInterval", spec.DefaultLivenessInterval, time.Duration(10000000000)},
	{"spec.DefaultLivenessTimeout", spec.DefaultLivenessTimeout, time.Duration(1000000000)},
	{"spec.DefaultProbeInterval", spec.DefaultProbeInterval, time.Duration(250000000)},
	{"spec.DefaultProbeTimeout", spec.DefaultProbeTimeout, time.Duration(1000000000)},
	{"spec.DefaultReadinessInterval", spec.DefaultReadinessInterval, time.Duration(1000000000)},
	{"spec.DefaultStartTimeout", spec.DefaultStartTimeout, time.Duration(60000000000)},
	{"spec.DefaultSuccessThreshold", spec.DefaultSuccessThreshold, int(1)},
	{"spec.Grows", spec.Grows, string("starts instances")},
	{"spec.InTurn", spec.InTurn, string("restarts in turn")},
	{"spec.LeaderDown", spec.LeaderDown, string("down")},
	{"spec.MaxErrors", spec.MaxErrors, int(spec.MaxErrors)},
	{"spec.MaxFaults", spec.MaxFaults, int(spec.MaxFaults)},
	{"spec.MaxFile", spec.MaxFile, int(spec.MaxFile)},
	{"spec.NextRun", spec.NextRun, string("from its next run")},
	{"spec.NoRestart", spec.NoRestart, string("no restart")},
	{"spec.Refused", spec.Refused, string("refused")},
	{"spec.Remove", spec.Remove, string("remove")},
	{"spec.Reorder", spec.Reorder, string("reorder")},
	{"spec.Reshapes", spec.Reshapes, string("stops and starts instances")},
	{"spec.Restarts", spec.Restarts, string("restarts")},
	{"spec.Scheduled", spec.Scheduled, string("is scheduled")},
	{"spec.Shrinks", spec.Shrinks, string("stops instances")},
	{"spec.Starts", spec.Starts, string("starts")},
	{"spec.Stops", spec.Stops, string("stops")},
	{"supervisor.ApartSoftly", supervisor.ApartSoftly, tree.Apartness("node")},
	{"supervisor.ApartStrictly", supervisor.ApartStrictly, tree.Apartness("strict")},
	{"supervisor.AutoAll", supervisor.AutoAll, tree.AutoShutdown("all")},
	{"supervisor.AutoAny", supervisor.AutoAny, tree.AutoShutdown("any")},
	{"supervisor.AutoNever", supervisor.AutoNever, tree.AutoShutdown("never")},
	{"supervisor.CauseAutonomy", supervisor.CauseAutonomy, tree.CauseKind("autonomy")},
	{"supervisor.CauseConfirmed", supervisor.CauseConfirmed, tree.CauseKind("confirmed")},
	{"supervisor.CauseCrash", supervisor.CauseCrash, tree.CauseKind("crash")},
	{"supervisor.CauseDependency", supervisor.CauseDependency, tree.CauseKind("dependency")},
	{"supervisor.CauseDrain", supervisor.CauseDrain, tree.CauseKind("drain")},
	{"supervisor.CauseEscalation", supervisor.CauseEscalation, tree.CauseKind("escalation")},
	{"supervisor.CauseExit", supervisor.CauseExit, tree.CauseKind("exit")},
	{"supervisor.CauseFatal", supervisor.CauseFatal, tree.CauseKind("fatal")},
	{"supervisor.CauseGroup", supervisor.CauseGroup, tree.CauseKind("group")},
	{"supervisor.CauseInitial", supervisor.CauseInitial, tree.CauseKind("initial")},
	{"supervisor.CauseNodeLost", supervisor.CauseNodeLost, tree.CauseKind("failover")},
	{"supervisor.CauseNodes", supervisor.CauseNodes, tree.CauseKind("nodes")},
	{"supervisor.CauseOperator", supervisor.CauseOperator, tree.CauseKind("operator")},
	{"supervisor.CauseOrdered", supervisor.CauseOrdered, tree.CauseKind("ordered")},
	{"supervisor.CausePlacement", supervisor.CausePlacement, tree.CauseKind("placement")},
	{"supervisor.CauseResume", supervisor.CauseResume, tree.CauseKind("resume")},
	{"supervisor.CauseRetry", supervisor.CauseRetry, tree.CauseKind("retry")},
	{"supervisor.CauseRevert", supervisor.CauseRevert, tree.CauseKind("revert")},
	{"supervisor.CauseShutdown", supervisor.CauseShutdown, tree.CauseKind("shutdown")},
	{"supervisor.CauseUpdate", supervisor.CauseUpdate, tree.CauseKind("update")},
	{"supervisor.CauseWord", supervisor.CauseWord, tree.CauseKind("word")},
	{"supervisor.DefaultBackoffBase", supervisor.DefaultBackoffBase, time.Duration(1000000000)},
	{"supervisor.DefaultBackoffMax", supervisor.DefaultBackoffMax, time.Duration(60000000000)},
	{"supervisor.DefaultGrace", supervisor.DefaultGrace, time.Duration(10000000000)},
	{"supervisor.DefaultMaxRestarts", supervisor.DefaultMaxRestarts, int(5)},
	{"supervisor.DefaultMaxSeconds", supervisor.DefaultMaxSeconds, time.Duration(60000000000)},
	{"supervisor.DefaultMinReady", supervisor.DefaultMinReady, time.Duration(10000000000)},
	{"supervisor.DefaultParallel", supervisor.DefaultParallel, int(1)},
	{"supervisor.DefaultPoolMax", supervisor.DefaultPoolMax, int(100)},
	{"supervisor.DefaultUpdateTime", supervisor.DefaultUpdateTime, time.Duration(300000000000)},
	{"supervisor.EmbeddedLabel", supervisor.EmbeddedLabel, string("selfware:embedded")},
	{"supervisor.EntryLimit", supervisor.EntryLimit, int(1000)},
	{"supervisor.EventAsked", supervisor.EventAsked, tree.EventType("asked")},
	{"supervisor.EventCrashed", supervisor.EventCrashed, tree.EventType("crashed")},
	{"supervisor.EventExited", supervisor.EventExited, tree.EventType("exited")},
	{"supervisor.EventFenced", supervisor.EventFenced, tree.EventType("fenced")},
	{"supervisor.EventHeartbeat", supervisor.EventHeartbeat, tree.EventType("heartbeat")},
	{"supervisor.EventRestarted", supervisor.EventRestarted, tree.EventType("restarted")},
	{"supervisor.EventReturned", supervisor.EventReturned, tree.EventType("returned")},
	{"supervisor.EventSpawned", supervisor.EventSpawned, tree.EventType("spawned")},
	{"supervisor.EventStarted", supervisor.EventStarted, tree.EventType("started")},
	{"supervisor.EventStuck", supervisor.EventStuck, tree.EventType("stuck")},
	{"supervisor.ExitError", supervisor.ExitError, tree.ExitReason("error")},
	{"supervisor.ExitKilled", supervisor.ExitKilled, tree.ExitReason("killed")},
	{"supervisor.ExitNormal", supervisor.ExitNormal, tree.ExitReason("normal")},
	{"supervisor.ExitTimeout", supervisor.ExitTimeout, tree.ExitReason("timeout")},
	{"supervisor.Exponential", supervisor.Exponential, tree.BackoffKind("exponential")},
	{"supervisor.Fixed", supervisor.Fixed, tree.BackoffKind("fixed")},
	{"supervisor.Halt", supervisor.Halt, tree.Action("stop")},
	{"supervisor.HistoryLimit", supervisor.HistoryLimit, int(32)},
	{"supervisor.LabelYes", supervisor.LabelYes, string("yes")},
	{"supervisor.LineLimit", supervisor.LineLimit, int(1000)},
	{"supervisor.LocalNode", supervisor.LocalNode, string("local")},
	{"supervisor.MaxAfter", supervisor.MaxAfter, int(supervisor.MaxAfter)},
	{"supervisor.MaxBecause", supervisor.MaxBecause, int(supervisor.MaxBecause)},
	{"supervisor.MaxChildren", supervisor.MaxChildren, int(supervisor.MaxChildren)},
	{"supervisor.MaxDepth", supervisor.MaxDepth, int(supervisor.MaxDepth)},
	{"supervisor.MaxInputs", supervisor.MaxInputs, int(supervisor.MaxInputs)},
	{"supervisor.MaxRestarts", supervisor.MaxRestarts, int(supervisor.MaxRestarts)},
	{"supervisor.MaxShare", supervisor.MaxShare, int(supervisor.MaxShare)},
	{"supervisor.MaxUpdateWait", supervisor.MaxUpdateWait, time.Duration(supervisor.MaxUpdateWait)},
	{"supervisor.MaxVersionBytes", supervisor.MaxVersionBytes, int(supervisor.MaxVersionBytes)},
	{"supervisor.MaxVersions", supervisor.MaxVersions, int(supervisor.MaxVersions)},
	{"supervisor.MaxWhy", supervisor.MaxWhy, int(supervisor.MaxWhy)},
	{"supervisor.OneForAll", supervisor.OneForAll, tree.Strategy("one_for_all")},
	{"supervisor.OneForOne", supervisor.OneForOne, tree.Strategy("one_for_one")},
	{"supervisor.Pack", supervisor.Pack, tree.Spread("pack")},
	{"supervisor.Permanent", supervisor.Permanent, tree.RestartType("permanent")},
	{"supervisor.PhaseAway", supervisor.PhaseAway, tree.Phase("away")},
	{"supervisor.PhaseBackoff", supervisor.PhaseBackoff, tree.Phase("backoff")},
	{"supervisor.PhaseFailed", supervisor.PhaseFailed, tree.Phase("failed")},
	{"supervisor.PhaseFinished", supervisor.PhaseFinished, tree.Phase("finished")},
	{"supervisor.PhasePaused", supervisor.PhasePaused, tree.Phase("paused")},
	{"supervisor.PhasePending", supervisor.PhasePending, tree.Phase("pending")},
	{"supervisor.PhaseRunning", supervisor.PhaseRunning, tree.Phase("running")},
	{"supervisor.PhaseStarting", supervisor.PhaseStarting, tree.Phase("starting")},
	{"supervisor.PhaseStopped", supervisor.PhaseStopped, tree.Phase("stopped")},
	{"supervisor.PhaseStopping", supervisor.PhaseStopping, tree.Phase("stopping")},
	{"supervisor.RestForOne", supervisor.RestForOne, tree.Strategy("rest_for_one")},
	{"supervisor.RetryBy", supervisor.RetryBy, string("on_exhausted")},
	{"supervisor.RolloutHalted", supervisor.RolloutHalted, tree.RolloutPhase("halted")},
	{"supervisor.RolloutPause", supervisor.RolloutPause, tree.RolloutVerb("pause")},
	{"supervisor.RolloutResume", supervisor.RolloutResume, tree.RolloutVerb("resume")},
	{"supervisor.RolloutRevert", supervisor.RolloutRevert, tree.RolloutVerb("revert")},
	{"supervisor.RolloutReverted", supervisor.RolloutReverted, tree.RolloutPhase("reverted")},
	{"supervisor.RolloutReverting", supervisor.RolloutReverting, tree.RolloutPhase("reverting")},
	{"supervisor.RolloutUpdating", supervisor.RolloutUpdating, tree.RolloutPhase("updating")},
	{"supervisor.Run", supervisor.Run, tree.Action("run")},
	{"supervisor.ScopeChild", supervisor.ScopeChild, tree.Scope("child")},
	{"supervisor.ScopeSupervisor", supervisor.ScopeSupervisor, tree.Scope("supervisor")},
	{"supervisor.SendLimit", supervisor.SendLimit, int(100)},
	{"supervisor.SeverityCritical", supervisor.SeverityCritical, tree.Severity("critical")},
	{"supervisor.SeverityFatal", supervisor.SeverityFatal, tree.Severity("fatal")},
	{"supervisor.SeverityWarning", supervisor.SeverityWarning, tree.Severity("warning")},
	{"supervisor.SpreadOut", supervisor.SpreadOut, tree.Spread("spread")},
	{"supervisor.Temporary", supervisor.Temporary, tree.RestartType("temporary")},
	{"supervisor.Transient", supervisor.Transient, tree.RestartType("transient")},
	{"supervisor.TreeDegraded", supervisor.TreeDegraded, tree.TreeStatus("degraded")},
	{"supervisor.TreeFailed", supervisor.TreeFailed, tree.TreeStatus("failed")},
	{"supervisor.TreeFinished", supervisor.TreeFinished, tree.TreeStatus("finished")},
	{"supervisor.TreeRunning", supervisor.TreeRunning, tree.TreeStatus("running")},
	{"supervisor.TreeStopped", supervisor.TreeStopped, tree.TreeStatus("stopped")},
	{"supervisor.TurnTries", supervisor.TurnTries, tree.Turn("tries")},
	{"supervisor.TurnWaits", supervisor.TurnWaits, tree.Turn("waits")},
	{"supervisor.VerdictEscalate", supervisor.VerdictEscalate, tree.Verdict("escalate")},
	{"supervisor.VerdictFail", supervisor.VerdictFail, tree.Verdict("fail")},
	{"supervisor.VerdictFinish", supervisor.VerdictFinish, tree.Verdict("finish")},
	{"supervisor.VerdictMove", supervisor.VerdictMove, tree.Verdict("move")},
	{"supervisor.VerdictPause", supervisor.VerdictPause, tree.Verdict("pause")},
	{"supervisor.VerdictPlace", supervisor.VerdictPlace, tree.Verdict("place")},
	{"supervisor.VerdictRemove", supervisor.VerdictRemove, tree.Verdict("remove")},
	{"supervisor.VerdictReset", supervisor.VerdictReset, tree.Verdict("reset")},
	{"supervisor.VerdictRestart", supervisor.VerdictRestart, tree.Verdict("restart")},
	{"supervisor.VerdictResume", supervisor.VerdictResume, tree.Verdict("resume")},
	{"supervisor.VerdictScale", supervisor.VerdictScale, tree.Verdict("scale")},
	{"supervisor.VerdictShutdown", supervisor.VerdictShutdown, tree.Verdict("shutdown")},
	{"supervisor.VerdictStart", supervisor.VerdictStart, tree.Verdict("start")},
	{"supervisor.VerdictStay", supervisor.VerdictStay, tree.Verdict("stay")},
	{"supervisor.VerdictStop", supervisor.VerdictStop, tree.Verdict("stop")},
	{"supervisor.VerdictStopped", supervisor.VerdictStopped, tree.Verdict("stopped")},
	{"supervisor.VerdictUp", supervisor.VerdictUp, tree.Verdict("up")},
	{"supervisor.VerdictUpdate", supervisor.VerdictUpdate, tree.Verdict("update")},
	{"supervisor.VerdictWait", supervisor.VerdictWait, tree.Verdict("wait")},
	{"supervisor_breaker.Abandoned", supervisor_breaker.Abandoned, supervisor_breaker.Outcome(4)},
	{"supervisor_breaker.Closed", supervisor_breaker.Closed, supervisor_breaker.State(0)},
	{"supervisor_breaker.DefaultTrialTimeout", supervisor_breaker.DefaultTrialTimeout, time.Duration(30000000000)},
	{"supervisor_breaker.Failure", supervisor_breaker.Failure, supervisor_breaker.Outcome(1)},
	{"supervisor_breaker.HalfOpen", supervisor_breaker.HalfOpen, supervisor_breaker.State(2)},
	{"supervisor_breaker.Open", supervisor_breaker.Open, supervisor_breaker.State(1)},
	{"supervisor_breaker.Panic", supervisor_breaker.Panic, supervisor_breaker.Outcome(3)},
	{"supervisor_breaker.Success", supervisor_breaker.Success, supervisor_breaker.Outcome(0)},
	{"supervisor_breaker.Timeout", supervisor_breaker.Timeout, supervisor_breaker.Outcome(2)},
	{"supervisor_health.Critical", supervisor_health.Critical, supervisor_health.Severity("Critical")},
	{"supervisor_health.DefaultDegraded", supervisor_health.DefaultDegraded, float64(0.8)},
	{"supervisor_health.DefaultFailureThreshold", supervisor_health.DefaultFailureThreshold, int(3)},
	{"supervisor_health.DefaultHold", supervisor_health.DefaultHold, time.Duration(60000000000)},
	{"supervisor_health.DefaultInterval", supervisor_health.DefaultInterval, time.Duration(10000000000)},
	{"supervisor_health.DefaultJump", supervisor_health.DefaultJump, time.Duration(1000000000)},
	{"supervisor_health.DefaultSuccessThreshold", supervisor_health.DefaultSuccessThreshold, int(1)},
	{"supervisor_health.DefaultTimeout", supervisor_health.DefaultTimeout, time.Duration(1000000000)},
	{"supervisor_health.DefaultUnhealthy", supervisor_health.DefaultUnhealthy, float64(0.95)},
	{"supervisor_health.Fatal", supervisor_health.Fatal, supervisor_health.Severity("Fatal")},
	{"supervisor_health.KindDegraded", supervisor_health.KindDegraded, supervisor_health.Kind(1)},
	{"supervisor_health.KindHealthy", supervisor_health.KindHealthy, supervisor_health.Kind(0)},
	{"supervisor_health.KindUnhealthy", supervisor_health.KindUnhealthy, supervisor_health.Kind(2)},
	{"supervisor_health.Warning", supervisor_health.Warning, supervisor_health.Severity("Warning")},
	{"tree.ApartSoftly", tree.ApartSoftly, tree.Apartness("node")},
	{"tree.ApartStrictly", tree.ApartStrictly, tree.Apartness("strict")},
	{"tree.AutoAll", tree.AutoAll, tree.AutoShutdown("all")},
	{"tree.AutoAny", tree.AutoAny, tree.AutoShutdown("any")},
	{"tree.AutoNever", tree.AutoNever, tree.AutoShutdown("never")},
	{"tree.CauseAutonomy", tree.CauseAutonomy, tree.CauseKind("autonomy")},
	{"tree.CauseConfirmed", tree.CauseConfirmed, tree.CauseKind("confirmed")},
	{"tree.CauseCrash", tree.CauseCrash, tree.CauseKind("crash")},
	{"tree.CauseDependency", tree.CauseDependency, tree.CauseKind("dependency")},
	{"tree.CauseDrain", tree.CauseDrain, tree.CauseKind("drain")},
	{"tree.CauseEscalation", tree.CauseEscalation, tree.CauseKind("escalation")},
	{"tree.CauseExit", tree.CauseExit, tree.CauseKind("exit")},
	{"tree.CauseExtra", tree.CauseExtra, tree.CauseKind("extra")},
	{"tree.CauseFatal", tree.CauseFatal, tree.CauseKind("fatal")},
	{"tree.CauseFiles", tree.CauseFiles, tree.CauseKind("files")},
	{"tree.CauseGroup", tree.CauseGroup, tree.CauseKind("group")},
	{"tree.CauseInitial", tree.CauseInitial, tree.CauseKind("initial")},
	{"tree.CauseNodeLost", tree.CauseNodeLost, tree.CauseKind("failover")},
	{"tree.CauseNodes", tree.CauseNodes, tree.CauseKind("nodes")},
	{"tree.CauseOOM", tree.CauseOOM, tree.CauseKind("oom")},
	{"tree.CauseOperator", tree.CauseOperator, tree.CauseKind("operator")},
	{"tree.CauseOrdered", tree.CauseOrdered, tree.CauseKind("ordered")},
	{"tree.CausePlacement", tree.CausePlacement, tree.CauseKind("placement")},
	{"tree.CauseRebalance", tree.CauseRebalance, tree.CauseKind("rebalance")},
	{"tree.CauseResume", tree.CauseResume, tree.CauseKind("resume")},
	{"tree.CauseRetry", tree.CauseRetry, tree.CauseKind("retry")},
	{"tree.CauseRevert", tree.CauseRevert, tree.CauseKind("revert")},
	{"tree.CauseSchedule", tree.CauseSchedule, tree.CauseKind("schedule")},
	{"tree.CauseShutdown", tree.CauseShutdown, tree.CauseKind("shutdown")},
	{"tree.CauseUpdate", tree.CauseUpdate, tree.CauseKind("update")},
	{"tree.CauseWord", tree.CauseWord, tree.CauseKind("word")},
	{"tree.DefaultBackoffBase", tree.DefaultBackoffBase, time.Duration(1000000000)},
	{"tree.DefaultBackoffMax", tree.DefaultBackoffMax, time.Duration(60000000000)},
	{"tree.DefaultGrace", tree.DefaultGrace, time.Duration(10000000000)},
	{"tree.DefaultHookTimeout", tree.DefaultHookTimeout, time.Duration(60000000000)},
	{"tree.DefaultKeep", tree.DefaultKeep, int(20)},
	{"tree.DefaultLogAge", tree.DefaultLogAge, time.Duration(2592000000000000)},
	{"tree.DefaultMaxErrors", tree.DefaultMaxErrors, int(5)},
	{"tree.DefaultMaxPause", tree.DefaultMaxPause, time.Duration(2000000000)},
	{"tree.DefaultMaxRestarts", tree.DefaultMaxRestarts, int(5)},
	{"tree.DefaultMaxSeconds", tree.DefaultMaxSeconds, time.Duration(60000000000)},
	{"tree.DefaultMinReady", tree.DefaultMinReady, time.Duration(10000000000)},
	{"tree.DefaultParallel", tree.DefaultParallel, int(1)},
	{"tree.DefaultPoolMax", tree.DefaultPoolMax, int(100)},
	{"tree.DefaultUpdateTime", tree.DefaultUpdateTime, time.Duration(300000000000)},
	{"tree.DefaultWeight", tree.DefaultWeight, int(100)},
	{"tree.EditionServices", tree.EditionServices, int(2)},
	{"tree.EmbeddedLabel", tree.EmbeddedLabel, string("selfware:embedded")},
	{"tree.EnvFiles", tree.EnvFiles, string("FILES")},
	{"tree.EnvPort", tree.EnvPort, string("PORT")},
	{"tree.EventAsked", tree.EventAsked, tree.EventType("asked")},
	{"tree.EventCrashed", tree.EventCrashed, tree.EventType("crashed")},
	{"tree.EventExited", tree.EventExited, tree.EventType("exited")},
	{"tree.EventFenced", tree.EventFenced, tree.EventType("fenced")},
	{"tree.EventRestarted", tree.EventRestarted, tree.EventType("restarted")},
	{"tree.EventSpawned", tree.EventSpawned, tree.EventType("spawned")},
	{"tree.EventStarted", tree.EventStarted, tree.EventType("started")},
	{"tree.ExitError", tree.ExitError, tree.ExitReason("error")},
	{"tree.ExitKilled", tree.ExitKilled, tree.ExitReason("killed")},
	{"tree.ExitNormal", tree.ExitNormal, tree.ExitReason("normal")},
	{"tree.ExitOOM", tree.ExitOOM, tree.Exit("oom")},
	{"tree.ExitTimeout", tree.ExitTimeout, tree.ExitReason("timeout")},
	{"tree.Exponential", tree.Exponential, tree.BackoffKind("exponential")},
	{"tree.Fixed", tree.Fixed, tree.BackoffKind("fixed")},
	{"tree.Halt", tree.Halt, tree.Action("stop")},
	{"tree.LabelYes", tree.LabelYes, string("yes")},
	{"tree.Localhost", tree.Localhost, string("127.0.0.1")},
	{"tree.LongestPause", tree.LongestPause, time.Duration(300000000000)},
	{"tree.MaxAddresses", tree.MaxAddresses, int(tree.MaxAddresses)},
	{"tree.MaxAfter", tree.MaxAfter, int(tree.MaxAfter)},
	{"tree.MaxArgs", tree.MaxArgs, int(tree.MaxArgs)},
	{"tree.MaxBecause", tree.MaxBecause, int(tree.MaxBecause)},
	{"tree.MaxChildren", tree.MaxChildren, int(tree.MaxChildren)},
	{"tree.MaxDepth", tree.MaxDepth, int(tree.MaxDepth)},
	{"tree.MaxHold", tree.MaxHold, time.Duration(tree.MaxHold)},
	{"tree.MaxHooks", tree.MaxHooks, int(tree.MaxHooks)},
	{"tree.MaxHosts", tree.MaxHosts, int(tree.MaxHosts)},
	{"tree.MaxInputs", tree.MaxInputs, int(tree.MaxInputs)},
	{"tree.MaxKeep", tree.MaxKeep, int(tree.MaxKeep)},
	{"tree.MaxMirror", tree.MaxMirror, int(tree.MaxMirror)},
	{"tree.MaxMounts", tree.MaxMounts, int(tree.MaxMounts)},
	{"tree.MaxPort", tree.MaxPort, int(tree.MaxPort)},
	{"tree.MaxPorts", tree.MaxPorts, int(tree.MaxPorts)},
	{"tree.MaxQueued", tree.MaxQueued, int(tree.MaxQueued)},
	{"tree.MaxRestarts", tree.MaxRestarts, int(tree.MaxRestarts)},
	{"tree.MaxSchedule", tree.MaxSchedule, int(tree.MaxSchedule)},
	{"tree.MaxSecret", tree.MaxSecret, int(tree.MaxSecret)},
	{"tree.MaxSecretName", tree.MaxSecretName, int(tree.MaxSecretName)},
	{"tree.MaxShare", tree.MaxShare, int(tree.MaxShare)},
	{"tree.MaxUpdateWait", tree.MaxUpdateWait, time.Duration(tree.MaxUpdateWait)},
	{"tree.MaxUses", tree.MaxUses, int(tree.MaxUses)},
	{"tree.MaxWatchFiles", tree.MaxWatchFiles, int(tree.MaxWatchFiles)},
	{"tree.MaxWhy", tree.MaxWhy, int(tree.MaxWhy)},
	{"tree.MinMirror", tree.MinMirror, int(67108864)},
	{"tree.MissedRunOnce", tree.MissedRunOnce, tree.Missed("run_once")},
	{"tree.MissedSkip", tree.MissedSkip, tree.Missed("skip")},
	{"tree.NoErrorLimit", tree.NoErrorLimit, int(-1)},
	{"tree.OOMLimit", tree.OOMLimit, tree.OOM("limit")},
	{"tree.OOMMachine", tree.OOMMachine, tree.OOM("machine")},
	{"tree.OneForAll", tree.OneForAll, tree.Strategy("one_for_all")},
	{"tree.OneForOne", tree.OneForOne, tree.Strategy("one_for_one")},
	{"tree.OnlyIPv6", tree.OnlyIPv6, string("listens only on ::1")},
	{"tree.OverlapQueue", tree.OverlapQueue, tree.Overlap("queue")},
	{"tree.OverlapReplace", tree.OverlapReplace, tree.Overlap("replace")},
	{"tree.OverlapSkip", tree.OverlapSkip, tree.Overlap("skip")},
	{"tree.Pack", tree.Pack, tree.Spread("pack")},
	{"tree.Permanent", tree.Permanent, tree.RestartType("permanent")},
	{"tree.PhaseAway", tree.PhaseAway, tree.Phase("away")},
	{"tree.PhaseBackoff", tree.PhaseBackoff, tree.Phase("backoff")},
	{"tree.PhaseFailed", tree.PhaseFailed, tree.Phase("failed")},
	{"tree.PhaseFinished", tree.PhaseFinished, tree.Phase("finished")},
	{"tree.PhasePaused", tree.PhasePaused, tree.Phase("paused")},
	{"tree.PhasePending", tree.PhasePending, tree.Phase("pending")},
	{"tree.PhaseRunning", tree.PhaseRunning, tree.Phase("running")},
	{"tree.PhaseScheduled", tree.PhaseScheduled, tree.Phase("scheduled")},
	{"tree.PhaseStarting", tree.PhaseStarting, tree.Phase("starting")},
	{"tree.PhaseStopped", tree.PhaseStopped, tree.Phase("stopped")},
	{"tree.PhaseStopping", tree.PhaseStopping, tree.Phase("stopping")},
	{"tree.ProtocolBoth", tree.ProtocolBoth, tree.Protocol("both")},
	{"tree.ProtocolUDP", tree.ProtocolUDP, tree.Protocol("udp")},
	{"tree.RestForOne", tree.RestForOne, tree.Strategy("rest_for_one")},
	{"tree.RetryBy", tree.RetryBy, string("on_exhausted")},
	{"tree.RolloutHalted", tree.RolloutHalted, tree.RolloutPhase("halted")},
	{"tree.RolloutPause", tree.RolloutPause, tree.RolloutVerb("pause")},
	{"tree.RolloutResume", tree.RolloutResume, tree.RolloutVerb("resume")},
	{"tree.RolloutRevert", tree.RolloutRevert, tree.RolloutVerb("revert")},
	{"tree.RolloutReverted", tree.RolloutReverted, tree.RolloutPhase("reverted")},
	{"tree.RolloutReverting", tree.RolloutReverting, tree.RolloutPhase("reverting")},
	{"tree.RolloutUpdating", tree.RolloutUpdating, tree.RolloutPhase("updating")},
	{"tree.Run", tree.Run, tree.Action("run")},
	{"tree.RunCancelled", tree.RunCancelled, tree.RunStatus("cancelled")},
	{"tree.RunFailed", tree.RunFailed, tree.RunStatus("failed")},
	{"tree.RunQueued", tree.RunQueued, tree.RunStatus("queued")},
	{"tree.RunRunning", tree.RunRunning, tree.RunStatus("running")},
	{"tree.RunStarting", tree.RunStarting, tree.RunStatus("starting")},
	{"tree.RunSucceeded", tree.RunSucceeded, tree.RunStatus("succeeded")},
	{"tree.RunTimedOut", tree.RunTimedOut, tree.RunStatus("timed_out")},
	{"tree.ScopeChild", tree.ScopeChild, tree.Scope("child")},
	{"tree.ScopeSupervisor", tree.ScopeSupervisor, tree.Scope("supervisor")},
	{"tree.SeverityCritical", tree.SeverityCritical, tree.Severity("critical")},
	{"tree.SeverityFatal", tree.SeverityFatal, tree.Severity("fatal")},
	{"tree.SeverityWarning", tree.SeverityWarning, tree.Severity("warning")},
	{"tree.SpreadOut", tree.SpreadOut, tree.Spread("spread")},
	{"tree.StartFirst", tree.StartFirst, tree.UpdateOrder("start_first")},
	{"tree.StopFirst", tree.StopFirst, tree.UpdateOrder("stop_first")},
	{"tree.TakenLabel", tree.TakenLabel, string("taken:")},
	{"tree.Temporary", tree.Temporary, tree.RestartType("temporary")},
	{"tree.Transient", tree.Transient, tree.RestartType("transient")},
	{"tree.TreeDegraded", tree.TreeDegraded, tree.TreeStatus("degraded")},
	{"tree.TreeFailed", tree.TreeFailed, tree.TreeStatus("failed")},
	{"tree.TreeFinished", tree.TreeFinished, tree.TreeStatus("finished")},
	{"tree.TreeRunning", tree.TreeRunning, tree.TreeStatus("running")},
	{"tree.TreeStopped", tree.TreeStopped, tree.TreeStatus("stopped")},
	{"tree.TurnTries", tree.TurnTries, tree.Turn("tries")},
	{"tree.TurnWaits", tree.TurnWaits, tree.Turn("waits")},
	{"tree.UnpublishedLabel", tree.UnpublishedLabel, string("unpublished:")},
	{"tree.UpdateByReload", tree.UpdateByReload, tree.UpdateHow("reload")},
	{"tree.UpdateByRestart", tree.UpdateByRestart, tree.UpdateHow("restart")},
	{"tree.VerdictEscalate", tree.VerdictEscalate, tree.Verdict("escalate")},
	{"tree.VerdictFail", tree.VerdictFail, tree.Verdict("fail")},
	{"tree.VerdictFinish", tree.VerdictFinish, tree.Verdict("finish")},
	{"tree.VerdictMove", tree.VerdictMove, tree.Verdict("move")},
	{"tree.VerdictPause", tree.VerdictPause, tree.Verdict("pause")},
	{"tree.VerdictPlace", tree.VerdictPlace, tree.Verdict("place")},
	{"tree.VerdictRemove", tree.VerdictRemove, tree.Verdict("remove")},
	{"tree.VerdictReset", tree.VerdictReset, tree.Verdict("reset")},
	{"tree.VerdictRestart", tree.VerdictRestart, tree.Verdict("restart")},
	{"tree.VerdictResume", tree.VerdictResume, tree.Verdict("resume")},
	{"tree.VerdictScale", tree.VerdictScale, tree.Verdict("scale")},
	{"tree.VerdictShutdown", tree.VerdictShutdown, tree.Verdict("shutdown")},
	{"tree.VerdictStart", tree.VerdictStart, tree.Verdict("start")},
	{"tree.VerdictStay", tree.VerdictStay, tree.Verdict("stay")},
	{"tree.VerdictStop", tree.VerdictStop, tree.Verdict("stop")},
	{"tree.VerdictStopped", tree.VerdictStopped, tree.Verdict("stopped")},
	{"tree.VerdictUp", tree.VerdictUp, tree.Verdict("up")},
	{"tree.VerdictUpdate", tree.VerdictUpdate, tree.Verdict("update")},
	{"tree.VerdictWait", tree.VerdictWait, tree.Verdict("wait")},
	{"tree_rtsignal.Max", tree_rtsignal.Max, int(tree_rtsignal.Max)},
	{"tree_rtsignal.Min", tree_rtsignal.Min, int(34)},
	{"tree_rtsignal.Pattern", tree_rtsignal.Pattern, string("^(SIG)?RT(MIN(\\+([12]?[0-9]|30))?|MAX(-([12]?[0-9]|30))?)$")},
	{"view.Act", view.Act, view.Severity("act")},
	{"view.AddressOutdated", view.AddressOutdated, view.Kind("address_outdated")},
	{"view.BackupFailed", view.BackupFailed, view.Kind("backup_failed")},
	{"view.BackupMissing", view.BackupMissing, view.Kind("backup_missing")},
	{"view.BackupOverdue", view.BackupOverdue, view.Kind("backup_overdue")},
	{"view.BudgetLow", view.BudgetLow, view.Kind("budget_low")},
	{"view.BudgetSpent", view.BudgetSpent, view.Kind("budget_spent")},
	{"view.CertificateExpiring", view.CertificateExpiring, view.Kind("certificate_expiring")},
	{"view.CertificateMissing", view.CertificateMissing, view.Kind("certificate_missing")},
	{"view.ChildFailed", view.ChildFailed, view.Kind("child_failed")},
	{"view.CircuitOpen", view.CircuitOpen, view.Kind("circuit_open")},
	{"view.ContainersOffline", view.ContainersOffline, view.Kind("containers_offline")},
	{"view.CrashLoop", view.CrashLoop, view.Kind("crash_loop")},
	{"view.DiskSlow", view.DiskSlow, view.Kind("disk_slow")},
	{"view.DrainBlocked", view.DrainBlocked, view.Kind("drain_blocked")},
	{"view.Drained", view.Drained, view.Kind("drained")},
	{"view.ExclusiveWaits", view.ExclusiveWaits, view.Kind("exclusive_waits")},
	{"view.FilesInMemory", view.FilesInMemory, view.Kind("files_in_memory")},
	{"view.FilesMissing", view.FilesMissing, view.Kind("files_missing")},
	{"view.Flapping", view.Flapping, view.Kind("flapping")},
	{"view.JobFailed", view.JobFailed, view.Kind("job_failed")},
	{"view.JobOverdue", view.JobOverdue, view.Kind("job_overdue")},
	{"view.JobStuck", view.JobStuck, view.Kind("job_stuck")},
	{"view.LimitNotEnforced", view.LimitNotEnforced, view.Kind("limit_not_enforced")},
	{"view.Locked", view.Locked, view.Kind("locked")},
	{"view.MaxProblems", view.MaxProblems, int(view.MaxProblems)},
	{"view.MaxSteps", view.MaxSteps, int(view.MaxSteps)},
	{"view.MovesLimited", view.MovesLimited, view.Kind("moves_limited")},
	{"view.NearLimit", view.NearLimit, view.Kind("near_limit")},
	{"view.NoFailoverRoom", view.NoFailoverRoom, view.Kind("no_failover_room")},
	{"view.NoMargin", view.NoMargin, view.Kind("no_margin")},
	{"view.NoNodeFits", view.NoNodeFits, view.Kind("no_node_fits")},
	{"view.NoQuorum", view.NoQuorum, view.Kind("no_quorum")},
	{"view.NoWireGuard", view.NoWireGuard, view.Kind("no_wireguard")},
	{"view.NodeDegraded", view.NodeDegraded, view.Kind("node_degraded")},
	{"view.NodeLost", view.NodeLost, view.Kind("node_lost")},
	{"view.NodeSaturated", view.NodeSaturated, view.Kind("node_saturated")},
	{"view.NotReady", view.NotReady, view.Kind("not_ready")},
	{"view.Note", view.Note, view.Severity("note")},
	{"view.OutOfMemory", view.OutOfMemory, view.Kind("out_of_memory")},
	{"view.Paused", view.Paused, view.Kind("paused")},
	{"view.PeerUnreachable", view.PeerUnreachable, view.Kind("peer_unreachable")},
	{"view.PortClosed", view.PortClosed, view.Kind("port_closed")},
	{"view.PortTaken", view.PortTaken, view.Kind("port_taken")},
	{"view.RelayDown", view.RelayDown, view.Kind("relay_down")},
	{"view.ReplacedDataKept", view.ReplacedDataKept, view.Kind("replaced_data_kept")},
	{"view.ReplicasDiffer", view.ReplicasDiffer, view.Kind("replicas_differ")},
	{"view.ReplicasShareNode", view.ReplicasShareNode, view.Kind("replicas_share_node")},
	{"view.RestartFailed", view.RestartFailed, view.Kind("restart_failed")},
	{"view.Restarted", view.Restarted, view.Kind("restarted")},
	{"view.Retry", view.Retry, view.Kind("retry")},
	{"view.SecretMissing", view.SecretMissing, view.Kind("secret_missing")},
	{"view.SiteFailing", view.SiteFailing, view.Kind("site_failing")},
	{"view.SitesUnserved", view.SitesUnserved, view.Kind("sites_unserved")},
	{"view.SlowStart", view.SlowStart, view.Kind("slow_start")},
	{"view.SlowStop", view.SlowStop, view.Kind("slow_stop")},
	{"view.StartFailing", view.StartFailing, view.Kind("start_failing")},
	{"view.Starting", view.Starting, view.Kind("starting")},
	{"view.StoppedSince", view.StoppedSince, string("stopped since ")},
	{"view.StoreUnusable", view.StoreUnusable, view.Kind("store_unusable")},
	{"view.TreeFailed", view.TreeFailed, view.Kind("tree_failed")},
	{"view.UpdateHalted", view.UpdateHalted, view.Kind("update_halted")},
	{"view.UpdateReverted", view.UpdateReverted, view.Kind("update_reverted")},
	{"view.Updating", view.Updating, view.Kind("updating")},
	{"view.VersionsDiffer", view.VersionsDiffer, view.Kind("versions_differ")},
	{"view.VolumeCopiesDiffer", view.VolumeCopiesDiffer, view.Kind("volume_copies_differ")},
	{"view.VolumeFaulty", view.VolumeFaulty, view.Kind("volume_faulty")},
	{"view.VolumeMoveFailed", view.VolumeMoveFailed, view.Kind("volume_move_failed")},
	{"view.VolumeNearlyFull", view.VolumeNearlyFull, view.Kind("volume_nearly_full")},
	{"view.VolumeNotCreated", view.VolumeNotCreated, view.Kind("volume_not_created")},
	{"view.VolumeStuck", view.VolumeStuck, view.Kind("volume_stuck")},
	{"view.VolumeTransfer", view.VolumeTransfer, view.Kind("volume_transfer")},
	{"view.VolumeUnavailable", view.VolumeUnavailable, view.Kind("volume_unavailable")},
	{"view.VolumeUnprotected", view.VolumeUnprotected, view.Kind("volume_unprotected")},
	{"view.VolumesApart", view.VolumesApart, view.Kind("volumes_apart")},
	{"view.WaitsForStore", view.WaitsForStore, view.Kind("waits_for_store")},
	{"view.WaitsForTree", view.WaitsForTree, view.Kind("waits_for_tree")},
	{"view.Watch", view.Watch, view.Severity("watch")},
}

var jsonTagsOfb9f76db3 = []keptTags{
	{(*access.Caller)(nil), map[string]string{"Account": "account,omitempty", "Root": "root,omitempty", "Address": "address,omitzero", "Passed": "passed,omitempty", "Clear": "clear,omitempty", "Credential": "credential,omitempty"}},
	{(*access.Grant)(nil), map[string]string{"Name": "name", "Role": "role", "Tree": "tree,omitempty", "As": "as,omitempty", "Hash": "-", "Invitation": "-", "Invited": "-", "Local": "local,omitempty", "From": "from,omitempty", "Until": "-", "Idle": "-", "Used": "-", "By": "by,omitempty", "Hosts": "hosts,omitempty"}},
	{(*access.Rights)(nil), map[string]string{"Role": "role", "Tree": "tree,omitempty", "As": "as,omitempty", "Name": "name,omitempty", "Granted": "granted,omitempty", "Open": "-"}},
	{(*api.ScrapeTarget)(nil), map[string]string{"Targets": "targets", "Labels": "labels"}},
	{(*api.Target)(nil), map[string]string{"Targets": "targets", "Labels": "labels"}},
	{(*api_apitype.Ask)(nil), map[string]string{"Path": "path", "To": "to,omitempty", "Why": "why,omitempty", "Version": "version,omitempty", "Group": "group,omitempty", "Rolling": "rolling,omitempty", "AtOnce": "at_once,omitempty"}},
	{(*api_apitype.Awaited)(nil), map[string]string{"Path": "path", "Why": "why", "Missing": "missing,omitempty"}},
	{(*api_apitype.Backup)(nil), map[string]string{"Name": "name", "Volume": "volume", "At": "at", "With": "with,omitempty", "Bytes": "bytes", "Node": "node,omitempty", "Paused": "paused,omitempty", "Earlier": "earlier,omitempty", "Fault": "fault,omitempty"}},
	{(*api_apitype.BackupJob)(nil), map[string]string{"Path": "path", "Volumes": "volumes"}},
	{(*api_apitype.Backups)(nil), map[string]string{"Backups": "backups", "Jobs": "jobs", "Faults": "faults,omitempty"}},
	{(*api_apitype.Blocker)(nil), map[string]string{"Node": "node", "Why": "why"}},
	{(*api_apitype.Certificate)(nil), map[string]string{"Secret": "secret,omitempty", "Issuer": "issuer,omitempty", "Expires": "expires,omitzero", "RenewAt": "renew_at,omitzero", "Error": "error,omitempty", "NextAttempt": "next_attempt,omitzero"}},
	{(*api_apitype.Changes)(nil), map[string]string{"Apply": "apply,omitempty", "Delete": "delete,omitempty", "Message": "message,omitempty"}},
	{(*api_apitype.Checksum)(nil), map[string]string{"Index": "index", "Agreed": "agreed", "Verdict": "verdict"}},
	{(*api_apitype.ChildPage)(nil), map[string]string{"Total": "total", "Rows": "rows", "Of": "of,omitempty"}},
	{(*api_apitype.ChildRow)(nil), map[string]string{"Child": "child", "Severity": "severity,omitempty", "Running": "running", "Wanted": "wanted", "CPU": "cpu,omitempty", "Memory": "memory,omitempty", "MemoryLimit": "memory_limit,omitempty", "Restarts": "restarts_last_hour,omitempty", "Pool": "pool,omitempty", "Rollout": "rollout,omitempty"}},
	{(*api_apitype.ChildStatus)(nil), map[string]string{"Path": "path", "Supervisor": "supervisor,omitempty", "Exclusive": "exclusive,omitempty", "Strategy": "strategy,omitempty", "Status": "status", "Node": "node", "Epoch": "epoch", "PID": "pid", "Restarts": "restarts", "Moves": "moves", "Since": "since,omitzero", "Reason": "reason", "Budget": "budget,omitzero", "Ports": "ports,omitempty", "Job": "job,omitempty", "Nowhere": "nowhere,omitempty", "Turn": "turn,omitempty", "Revision": "revision,omitempty", "Image": "image,omitempty", "NotReady": "not_ready,omitempty", "Extra": "extra,omitempty", "Planned": "planned,omitempty", "WaitsFor": "waits_for,omitempty", "RestartFailed": "restart_failed,omitempty", "Says": "says,omitempty", "Paused": "paused,omitempty"}},
	{(*api_apitype.ClientWaits)(nil), map[string]string{"Port": "port", "Of": "of", "Hold": "hold", "Waits": "waits", "Warning": "warning,omitempty"}},
	{(*api_apitype.ClusterStatus)(nil), map[string]string{"ID": "id", "Leader": "leader", "Term": "term", "Index": "index", "Generation": "generation", "Checksum": "checksum", "Paced": "paced,omitempty", "Level": "level", "Upgrade": "upgrade,omitempty", "Undecided": "undecided,omitempty", "AsOf": "as_of,omitzero", "Open": "open,omitempty", "Lock": "lock,omitempty"}},
	{(*api_apitype.Copy)(nil), map[string]string{"Lacks": "lacks,omitempty", "Silent": "silent,omitempty"}},
	{(*api_apitype.Done)(nil), map[string]string{"Index": "index", "Message": "message", "Revision": "revision,omitempty", "Siblings": "siblings,omitempty", "Unchanged": "unchanged,omitempty"}},
	{(*api_apitype.Drain)(nil), map[string]string{"Force": "force,omitempty"}},
	{(*api_apitype.Enrolled)(nil), map[string]string{"Cluster": "cluster", "Profile": "profile", "Keys": "keys"}},
	{(*api_apitype.Enrollment)(nil), map[string]string{"Secret": "secret", "Name": "name", "Public": "public"}},
	{(*api_apitype.Epoch)(nil), map[string]string{"Path": "path", "Epoch": "epoch", "Generation": "generation", "Fence": "fence", "Node": "node", "Status": "status", "Exclusive": "exclusive"}},
	{(*api_apitype.Event)(nil), map[string]string{"Index": "index", "N": "n", "At": "at", "Kind": "kind", "Path": "path,omitempty", "Node": "node,omitempty", "Verdict": "verdict,omitempty", "Sentence": "sentence", "Decision": "decision,omitempty", "Tree": "tree,omitempty"}},
	{(*api_apitype.Exec)(nil), map[string]string{"Path": "path", "Epoch": "epoch", "Command": "command", "Terminal": "terminal,omitempty", "User": "user,omitempty", "NewContainer": "new_container,omitempty"}},
	{(*api_apitype.ExecTarget)(nil), map[string]string{"Path": "path", "Epoch": "epoch", "Node": "node", "Ready": "ready"}},
	{(*api_apitype.ExecTerminal)(nil), map[string]string{"Type": "type,omitempty", "Columns": "columns", "Rows": "rows"}},
	{(*api_apitype.Explained)(nil), map[string]string{"Path": "path", "Exclusive": "exclusive", "By": "by,omitempty", "Note": "note,omitempty", "Gaps": "gaps", "Clients": "clients,omitempty"}},
	{(*api_apitype.Explanation)(nil), map[string]string{"Profile": "profile", "Children": "children"}},
	{(*api_apitype.FileVersion)(nil), map[string]string{"Number": "version", "Until": "until,omitempty", "By": "by,omitempty", "Changes": "changes,omitempty", "Changed": "changed,omitempty", "Details": "details,omitempty", "AppliedAt": "applied_at,omitzero", "AppliedBy": "applied_by,omitempty", "Message": "message,omitempty", "Rollback": "rollback,omitempty", "Restores": "restores,omitempty", "Reason": "reason,omitempty", "Unfinished": "unfinished,omitempty"}},
	{(*api_apitype.Gap)(nil), map[string]string{"Fault": "fault", "Longest": "longest", "Terms": "terms,omitempty", "Note": "note,omitempty"}},
	{(*api_apitype.GapTerm)(nil), map[string]string{"Time": "time", "What": "what"}},
	{(*api_apitype.Grant)(nil), map[string]string{"Role": "role", "Tree": "tree,omitempty", "As": "as,omitempty", "Hosts": "hosts,omitempty", "Local": "local,omitempty", "From": "from,omitempty", "For": "for,omitempty", "Print": "print,omitempty"}},
	{(*api_apitype.GrantStatus)(nil), map[string]string{"Name": "name", "Role": "role", "Tree": "tree,omitempty", "As": "as,omitempty", "Hosts": "hosts,omitempty", "Local": "local,omitempty", "From": "from,omitempty", "By": "by,omitempty", "Invited": "invited,omitempty", "Until": "until,omitzero", "Used": "used,omitzero"}},
	{(*api_apitype.Granted)(nil), map[string]string{"Name": "name", "Message": "message", "Cluster": "cluster", "Invitation": "invitation,omitempty", "Within": "within,omitempty", "Credential": "credential,omitempty", "CA": "ca,omitempty", "Addresses": "addresses"}},
	{(*api_apitype.Grants)(nil), map[string]string{"Closed": "closed", "CA": "ca,omitempty", "Addresses": "addresses", "Grants": "grants", "Strangers": "strangers,omitempty"}},
	{(*api_apitype.Hash)(nil), map[string]string{"Index": "index", "Hash": "hash"}},
	{(*api_apitype.Health)(nil), map[string]string{"Status": "status", "Node": "node", "Leader": "leader", "Leads": "leads", "Index": "index"}},
	{(*api_apitype.JobAttempt)(nil), map[string]string{"Number": "number", "Node": "node", "Epoch": "epoch"}},
	{(*api_apitype.JobRun)(nil), map[string]string{"Number": "number", "Status": "status", "Due": "due,omitzero", "By": "by,omitempty", "Args": "args,omitempty", "Started": "started,omitzero", "Ended": "ended,omitzero", "ExitCode": "exit_code,omitempty", "Signal": "signal,omitempty", "Reason": "reason,omitempty", "Attempts": "attempts,omitempty", "Volumes": "volumes,omitempty"}},
	{(*api_apitype.JobStatus)(nil), map[string]string{"Schedule": "schedule", "TimeZone": "time_zone,omitempty", "NextRun": "next_run,omitzero", "Problem": "problem,omitempty", "Skipped": "skipped,omitempty", "Runs": "runs"}},
	{(*api_apitype.Lack)(nil), map[string]string{"Path": "path", "Why": "why"}},
	{(*api_apitype.Leave)(nil), map[string]string{"Lose": "lose,omitempty"}},
	{(*api_apitype.Leaving)(nil), map[string]string{"Path": "path", "Nowhere": "nowhere,omitempty", "Stays": "stays,omitempty", "Pinned": "pinned,omitempty", "HasVolumes": "has_volumes,omitempty"}},
	{(*api_apitype.LogLine)(nil), map[string]string{"Stream": "stream", "Text": "text", "Time": "time,omitzero", "Source": "source,omitempty", "Run": "run,omitempty", "Epoch": "epoch,omitempty", "Event": "event,omitempty", "Partial": "partial,omitempty"}},
	{(*api_apitype.LoggedIn)(nil), map[string]string{"Name": "name", "Role": "role", "Tree": "tree,omitempty", "Cluster": "cluster", "Addresses": "addresses"}},
	{(*api_apitype.Login)(nil), map[string]string{"Invitation": "invitation", "Hash": "hash"}},
	{(*api_apitype.Mistake)(nil), map[string]string{"Message": "message", "Location": "location,omitempty", "Line": "line,omitempty", "Column": "column,omitempty", "Text": "text,omitempty", "Hint": "hint,omitempty", "Path": "path,omitempty"}},
	{(*api_apitype.Move)(nil), map[string]string{"Path": "path", "From": "from", "To": "to"}},
	{(*api_apitype.Network)(nil), map[string]string{"Range": "range,omitempty", "MaxNodes": "max_nodes,omitempty", "Nodes": "nodes"}},
	{(*api_apitype.NetworkRange)(nil), map[string]string{"Range": "range"}},
	{(*api_apitype.NodeBlock)(nil), map[string]string{"Node": "node", "Block": "block,omitempty"}},
	{(*api_apitype.NodeStatus)(nil), map[string]string{"ID": "id", "Name": "name", "Address": "address", "Status": "status", "Voter": "voter", "Leader": "leader", "Worker": "worker,omitempty", "Health": "health,omitempty", "Circuit": "circuit,omitempty", "Children": "children", "Labels": "labels,omitempty", "Reason": "reason,omitempty", "Version": "version,omitempty", "API": "api,omitempty", "Replica": "replica,omitempty", "Paused": "paused,omitempty", "Behind": "behind,omitempty", "Copy": "copy,omitempty", "Upgrade": "upgrade,omitempty", "Lacks": "lacks,omitempty"}},
	{(*api_apitype.NodeUsage)(nil), map[string]string{"ID": "id", "Node": "node", "Error": "error,omitempty", "Stores": "stores,omitempty", "Disks": "disks,omitzero", "Network": "network,omitzero", "Notices": "notices,omitempty", "Traffic": "traffic,omitempty"}},
	{(*api_apitype.Notify)(nil), map[string]string{"URL": "url", "Format": "format", "Dashboard": "dashboard,omitempty"}},
	{(*api_apitype.NotifyStatus)(nil), map[string]string{"Format": "format,omitempty", "Origin": "origin,omitempty", "Dashboard": "dashboard,omitempty", "Waiting": "waiting", "Error": "error,omitempty"}},
	{(*api_apitype.PauseNode)(nil), map[string]string{"For": "for,omitempty", "Why": "why,omitempty"}},
	{(*api_apitype.Paused)(nil), map[string]string{"Path": "path,omitempty", "Node": "node,omitempty", "By": "by,omitempty", "Why": "why,omitempty", "Since": "since", "Until": "until,omitempty"}},
	{(*api_apitype.Peer)(nil), map[string]string{"ID": "id", "Name": "name", "Address": "address", "Voter": "voter", "Leader": "leader", "Behind": "behind,omitempty"}},
	{(*api_apitype.Plan)(nil), map[string]string{"Tree": "tree", "New": "new", "Tag": "tag", "Changes": "changes", "Notes": "notes,omitempty", "Refusal": "refusal,omitempty"}},
	{(*api_apitype.Port)(nil), map[string]string{"Path": "path", "Status": "status", "Backends": "backends", "Faults": "faults,omitempty", "Age": "age", "Clients": "clients,omitempty"}},
	{(*api_apitype.PortAddress)(nil), map[string]string{"Name": "name", "Address": "address", "Publish": "publish,omitempty", "Protocol": "protocol"}},
	{(*api_apitype.PortBackend)(nil), map[string]string{"Path": "path", "Node": "node", "Status": "status"}},
	{(*api_apitype.PortClients)(nil), map[string]string{"Open": "open", "Held": "held"}},
	{(*api_apitype.Problem)(nil), map[string]string{"Title": "title", "Status": "status", "Code": "code", "Detail": "detail", "Errors": "errors,omitempty"}},
	{(*api_apitype.Rebalance)(nil), map[string]string{"Path": "path,omitempty", "DryRun": "dry_run,omitempty"}},
	{(*api_apitype.Rebalanced)(nil), map[string]string{"Moves": "moves"}},
	{(*api_apitype.Refusal)(nil), map[string]string{"Node": "node", "Reason": "reason"}},
	{(*api_apitype.Reload)(nil), map[string]string{"Path": "path"}},
	{(*api_apitype.Reloadable)(nil), map[string]string{"Path": "path", "Runs": "runs"}},
	{(*api_apitype.Restore)(nil), map[string]string{"Snapshot": "snapshot", "Replace": "replace,omitempty", "Secrets": "secrets,omitempty", "NotifyURL": "notify_url,omitempty"}},
	{(*api_apitype.ResumeNode)(nil), map[string]string{"Why": "why,omitempty"}},
	{(*api_apitype.RevisionDiff)(nil), map[string]string{"Tree": "tree", "From": "from", "To": "to", "Changes": "changes"}},
	{(*api_apitype.Rollout)(nil), map[string]string{"Status": "status", "Done": "done", "Total": "total", "By": "by,omitempty", "Why": "why,omitempty", "Trying": "trying,omitempty", "Until": "until,omitempty", "Paused": "paused,omitempty", "Canary": "canary,omitempty", "OnlySecrets": "only_secrets,omitempty", "RevertedAt": "reverted_at,omitzero"}},
	{(*api_apitype.RunJob)(nil), map[string]string{"Path": "path", "Args": "args,omitempty"}},
	{(*api_apitype.Says)(nil), map[string]string{"Path": "path", "Node": "node", "PID": "pid", "Status": "status,omitempty", "NotReady": "not_ready,omitempty", "NotEnforced": "not_enforced,omitempty", "Health": "health,omitempty", "Severity": "severity,omitempty", "Reason": "reason,omitempty", "Hooks": "hooks,omitempty", "Waiting": "waiting,omitempty"}},
	{(*api_apitype.Scale)(nil), map[string]string{"Path": "path", "Size": "size"}},
	{(*api_apitype.Secret)(nil), map[string]string{"Name": "name", "Version": "version", "Users": "users"}},
	{(*api_apitype.SecretValues)(nil), map[string]string{"Values": "values"}},
	{(*api_apitype.Status)(nil), map[string]string{"Cluster": "cluster", "Nodes": "nodes", "Trees": "trees"}},
	{(*api_apitype.Stranger)(nil), map[string]string{"From": "from", "Last": "last", "Changed": "changed,omitempty"}},
	{(*api_apitype.Transfer)(nil), map[string]string{"To": "to,omitempty"}},
	{(*api_apitype.TreeStatus)(nil), map[string]string{"Name": "name", "Status": "status", "Children": "children", "Revision": "revision,omitempty", "Paused": "paused,omitempty", "Rollout": "rollout,omitempty", "After": "after,omitempty", "WaitsFor": "waits_for,omitempty"}},
	{(*api_apitype.URL)(nil), map[string]string{"URL": "url", "Link": "link", "Path": "path", "Port": "port", "RedirectTo": "redirect_to,omitempty", "Certificate": "certificate,omitempty", "Down": "down,omitempty", "Requests": "requests", "Errors": "errors", "P95": "p95"}},
	{(*api_apitype.URLs)(nil), map[string]string{"Settings": "settings", "PrivateCA": "private_ca,omitempty", "URLs": "urls"}},
	{(*api_apitype.Upgrade)(nil), map[string]string{"Level": "level", "In": "in,omitempty", "Blocked": "blocked,omitempty", "Held": "held,omitempty"}},
	{(*api_apitype.Version)(nil), map[string]string{"Version": "version", "Go": "go", "Schema": "schema", "Level": "level"}},
	{(*api_apitype.Volume)(nil), map[string]string{"Name": "name", "Node": "node", "Status": "status", "User": "user,omitempty", "EachNode": "each_node,omitempty", "Bytes": "bytes,omitempty", "Path": "path,omitempty", "Since": "since,omitzero", "Fault": "fault,omitempty", "Stays": "stays,omitempty", "AwaitsRetry": "awaits_retry,omitempty", "Group": "group,omitempty", "Backup": "backup,omitempty", "Transfer": "transfer,omitempty", "Failure": "failure,omitempty", "Mirror": "mirror,omitempty"}},
	{(*api_apitype.VolumeFailure)(nil), map[string]string{"Why": "why", "To": "to,omitempty", "At": "at", "Count": "count"}},
	{(*api_apitype.VolumeGroup)(nil), map[string]string{"Children": "children", "SharedBy": "shared_by,omitempty"}},
	{(*api_apitype.VolumeMirror)(nil), map[string]string{"State": "state", "Size": "size", "Standby": "standby,omitempty", "Percent": "percent,omitempty", "Why": "why,omitempty", "FailedOverFrom": "failed_over_from,omitempty", "ConversionError": "conversion_error,omitempty"}},
	{(*api_apitype.VolumeRestore)(nil), map[string]string{"ID": "id", "Volumes": "volumes", "At": "at", "Node": "node,omitempty", "Status": "status", "Failure": "failure,omitempty", "Down": "down,omitempty"}},
	{(*api_apitype.VolumeTransfer)(nil), map[string]string{"ID": "id", "To": "to,omitempty", "Phase": "phase", "Pass": "pass,omitempty", "Done": "done,omitempty", "Total": "total,omitempty", "Estimate": "estimate,omitempty", "Hold": "hold,omitempty", "Job": "job,omitempty"}},
	{(*api_apitype.Waiting)(nil), map[string]string{"Why": "why", "Refusals": "refusals"}},
	{(*api_apitype.Why)(nil), map[string]string{"Child": "child", "Budget": "budget", "Decisions": "decisions", "Command": "command,omitempty", "Dir": "dir,omitempty", "DecidedAt": "decided_at,omitempty", "FirstAt": "first_at,omitempty", "Ports": "ports,omitempty", "Mirrors": "mirrors,omitempty", "Waiting": "waiting,omitempty", "WaitsFor": "waits_for,omitempty", "HeldUpBy": "held_up_by,omitempty"}},
	{(*api_apitype.WorkerTerms)(nil), map[string]string{"Labels": "labels,omitempty", "For": "for,omitempty", "Once": "once,omitempty"}},
	{(*api_apitype.WorkerToken)(nil), map[string]string{"Token": "token"}},
	{(*api_client.Account)(nil), map[string]string{"Cluster": "cluster", "Addresses": "addresses", "CA": "ca", "Credential": "credential", "Name": "name", "Role": "role", "Tree": "tree,omitempty"}},
	{(*api_web.Update)(nil), map[string]string{"Page": "page", "Index": "index", "Now": "now", "Title": "title", "Order": "order", "Blocks": "blocks"}},
	{(*bench.Machine)(nil), map[string]string{"CPU": "cpu", "Cores": "cores", "Kernel": "kernel", "Go": "go", "Date": "date", "Load": "load"}},
	{(*bench.Other)(nil), map[string]string{"Name": "name"}},
	{(*bench.Report)(nil), map[string]string{"Machine": "machine", "Results": "results"}},
	{(*bench.Result)(nil), map[string]string{"Row": "row", "What": "what", "Unit": "unit", "Floor": "floor_is,omitempty", "Bare": "floor,omitempty", "Ours": "ours", "Goal": "goal,omitempty", "Met": "met,omitempty", "Others": "others,omitempty"}},
	{(*bench.Summary)(nil), map[string]string{"N": "n", "Median": "median", "P99": "p99", "Min": "min", "Max": "max", "All": "all"}},
	{(*cmd_selfware_node_recovery.Dir)(nil), map[string]string{"Path": "path", "Node": "node,omitempty", "ID": "id,omitempty", "Cluster": "cluster,omitempty", "Index": "index", "Term": "term", "Voters": "voters,omitempty", "Copy": "copy,omitempty", "Error": "error,omitempty"}},
	{(*cmd_selfware_node_recovery.Report)(nil), map[string]string{"Dirs": "dirs", "Furthest": "furthest", "Missing": "missing", "State": "state"}},
	{(*cmd_selfware_node_recovery.State)(nil), map[string]string{"Generation": "generation", "Nodes": "nodes", "Trees": "trees", "Wall": "wall,omitzero"}},
	{(*cmd_selfware_node_recovery.TreeSize)(nil), map[string]string{"Name": "name", "Children": "children"}},
	{(*cmd_selfware_node_recovery.Voter)(nil), map[string]string{"ID": "id", "Address": "address"}},
	{(*cmd_selfware_node_replay.Departure)(nil), map[string]string{"Path": "path", "Index": "index"}},
	{(*cmd_selfware_node_replay.Kept)(nil), map[string]string{"Path": "path", "What": "what,omitempty"}},
	{(*cmd_selfware_node_replay.Line)(nil), map[string]string{"Mark": "mark,omitempty", "Index": "index", "Time": "time", "Wall": "wall", "Verdict": "verdict,omitempty", "Path": "path,omitempty", "Node": "node,omitempty", "Sentence": "sentence"}},
	{(*cmd_selfware_node_replay.Report)(nil), map[string]string{"Snapshot": "snapshot", "Last": "last", "Entries": "entries", "Lines": "lines", "Tree": "tree,omitempty", "Departures": "departures,omitempty", "Kept": "kept,omitempty"}},
	{(*doctor.Finding)(nil), map[string]string{"Level": "level", "Check": "check", "Node": "node,omitempty", "Text": "text", "Remedy": "remedy,omitempty"}},
	{(*doctor.NodeDetails)(nil), map[string]string{"Log": "log,omitempty", "LogError": "log_error,omitempty", "Goroutines": "goroutines,omitempty", "System": "system,omitempty", "Metrics": "metrics,omitempty"}},
	{(*doctor.PortProbe)(nil), map[string]string{"To": "to", "Service": "service", "Network": "network", "Port": "port", "Result": "result"}},
	{(*doctor.Report)(nil), map[string]string{"Node": "node", "Version": "version", "Machine": "machine,omitempty", "Boot": "boot,omitempty", "Relay": "relay,omitempty", "CanTryContainer": "can_try_container,omitempty", "Began": "began", "Ended": "ended", "Asked": "-", "Answered": "-", "Findings": "findings", "Probes": "probes"}},
	{(*fsm.Command)(nil), map[string]string{"Message": "message,omitempty", "Volume": "volumes", "Lose": "lose"}},
	{(*fsm.Evict)(nil), map[string]string{"Cause": "cause", "To": "to"}},
	{(*fsm.NodeRef)(nil), map[string]string{"Force": "force"}},
	{(*fsm.Record)(nil), map[string]string{"Index": "index", "N": "n", "Time": "time", "Wall": "wall", "Kind": "kind", "Node": "node,omitempty", "Decision": "decision,omitempty", "Sentence": "sentence"}},
	{(*fsm.Verb)(nil), map[string]string{"Group": "group", "Version": "version", "Rolling": "rolling", "AtOnce": "at_once", "Use": "use"}},
	{(*fsm.VolumeChange)(nil), map[string]string{"Marks": "marks"}},
	{(*jepsen_lite_check.Count)(nil), map[string]string{"Name": "name", "N": "n"}},
	{(*jepsen_lite_check.Recovery)(nil), map[string]string{"Nemesis": "nemesis", "Exclusive": "exclusive", "N": "n", "Median": "median", "Max": "max"}},
	{(*jepsen_lite_check.Verdict)(nil), map[string]string{"Checker": "checker", "Promise": "promise", "Valid": "valid", "Counts": "counts", "Findings": "findings,omitempty", "More": "more,omitempty"}},
	{(*jepsen_lite_history.Attempt)(nil), map[string]string{"Time": "time", "Life": "life", "Child": "child", "Generation": "generation", "Epoch": "epoch", "Accepted": "accepted", "Value": "value"}},
	{(*jepsen_lite_history.Beat)(nil), map[string]string{"Time": "time", "Type": "type", "Life": "life", "Child": "child,omitempty", "Generation": "generation,omitempty", "Epoch": "epoch,omitempty", "Node": "node,omitempty", "Boot": "boot,omitempty", "PID": "pid,omitempty", "Reason": "reason,omitempty", "Every": "every,omitempty", "SinceFork": "since_fork,omitempty"}},
	{(*jepsen_lite_history.Child)(nil), map[string]string{"Path": "path", "Exclusive": "exclusive,omitempty", "Permanent": "permanent,omitempty", "Group": "group,omitempty", "Place": "place,omitempty", "Restarts": "restarts,omitempty", "Period": "period,omitempty"}},
	{(*jepsen_lite_history.Command)(nil), map[string]string{"Index": "index", "Type": "type", "By": "by", "Request": "request", "Error": "error,omitempty"}},
	{(*jepsen_lite_history.Disk)(nil), map[string]string{"Node": "node", "First": "first", "Last": "last", "Entries": "entries", "State": "state", "Error": "error,omitempty"}},
	{(*jepsen_lite_history.Effect)(nil), map[string]string{"Kind": "kind", "Nodes": "nodes", "From": "from", "To": "to", "Index": "index,omitempty"}},
	{(*jepsen_lite_history.End)(nil), map[string]string{"Index": "index", "Path": "path", "Epoch": "epoch", "Type": "type", "Decided": "decided"}},
	{(*jepsen_lite_history.Entry)(nil), map[string]string{"Index": "i", "Term": "t", "Hash": "h"}},
	{(*jepsen_lite_history.Exchange)(nil), map[string]string{"Node": "node", "Began": "began", "Ended": "ended", "Fresh": "fresh,omitempty", "Reply": "reply,omitzero", "Error": "error,omitempty"}},
	{(*jepsen_lite_history.Exit)(nil), map[string]string{"Node": "node", "Code": "code", "Met": "met,omitempty"}},
	{(*jepsen_lite_history.Fault)(nil), map[string]string{"Nemesis": "nemesis", "With": "with,omitempty", "What": "what", "Nodes": "nodes", "Start": "start", "End": "end", "Evidence": "evidence", "Benign": "benign,omitempty", "Clock": "clock,omitempty", "Quorum": "quorum,omitempty", "Down": "down,omitempty", "Planned": "planned,omitempty", "Load": "load,omitempty", "NotStarted": "not_started,omitempty", "Effects": "effects,omitempty", "Exits": "exits,omitempty"}},
	{(*jepsen_lite_history.Listed)(nil), map[string]string{"By": "by", "Kind": "kind", "Node": "node,omitempty", "From": "from", "To": "to"}},
	{(*jepsen_lite_history.Log)(nil), map[string]string{"Disks": "disks", "Common": "common", "Names": "names", "Commands": "commands", "Ends": "ends", "Decisions": "decisions", "Records": "records", "Complete": "complete"}},
	{(*jepsen_lite_history.Op)(nil), map[string]string{"Time": "time", "Type": "type", "Process": "process", "ID": "id", "Node": "node", "Kind": "kind", "Key": "key,omitempty", "Value": "value,omitempty", "Expect": "expect,omitempty", "Values": "values,omitempty", "Index": "index,omitempty", "Error": "error,omitempty", "Final": "final,omitempty"}},
	{(*jepsen_lite_history.Probe)(nil), map[string]string{"Time": "time", "Answered": "answered", "Node": "node", "Status": "status", "Says": "says", "Leader": "leader,omitempty"}},
	{(*jepsen_lite_history.Record)(nil), map[string]string{"Index": "i", "N": "n", "Sentence": "s"}},
	{(*jepsen_lite_history.Reply)(nil), map[string]string{"Value": "value", "Generation": "generation", "Epoch": "epoch", "Said": "said"}},
	{(*jepsen_lite_history.Request)(nil), map[string]string{"Kind": "kind", "Value": "value,omitempty"}},
	{(*jepsen_lite_history.Run)(nil), map[string]string{"Workload": "workload", "Nemeses": "nemeses", "Backend": "backend", "Profile": "profile", "Seed": "seed", "Length": "length", "Binary": "binary,omitempty", "Nodes": "nodes", "Checkers": "checkers", "Children": "children", "Began": "began", "Faults": "faults", "Healed": "healed", "Ended": "ended", "Killed": "killed", "Settled": "settled", "Term": "term,omitempty", "Index": "index,omitempty", "Listed": "listed,omitempty", "Uncured": "uncured,omitempty"}},
	{(*jepsen_lite_history.Sample)(nil), map[string]string{"Time": "time", "Node": "node", "PID": "pid", "Files": "files", "Threads": "threads", "Memory": "memory", "Waited": "waited", "Children": "children,omitempty"}},
	{(*jepsen_lite_history.Seen)(nil), map[string]string{"Time": "time", "Subscriber": "subscriber", "Node": "node", "Index": "index", "N": "n", "Kind": "kind", "Path": "path,omitempty", "Verdict": "verdict,omitempty", "Sentence": "sentence"}},
	{(*jepsen_lite_history.Stored)(nil), map[string]string{"Time": "time", "Type": "type", "Life": "life", "Child": "child", "Node": "node", "Value": "value,omitempty", "Gaps": "gaps,omitempty", "Mapped": "mapped,omitempty", "Fault": "fault,omitempty"}},
	{(*jepsen_lite_lab.ClockFault)(nil), map[string]string{"Wall": "wall,omitempty", "Mono": "mono,omitempty", "Rate": "rate,omitempty"}},
	{(*jepsen_lite_lab.Lost)(nil), map[string]string{"Kept": "kept", "Gone": "gone"}},
	{(*jepsen_lite_lab.Proc)(nil), map[string]string{"PID": "pid", "Start": "start"}},
	{(*jepsen_lite_lab.Rule)(nil), map[string]string{"Cut": "cut,omitempty", "Delay": "delay,omitempty", "Jitter": "jitter,omitempty", "Loss": "loss,omitempty", "Duplicate": "duplicate,omitempty", "Reorder": "reorder,omitempty", "Rate": "rate,omitempty"}},
	{(*jepsen_lite_lab.Traffic)(nil), map[string]string{"Passed": "passed", "Cut": "cut", "Lost": "lost", "Delayed": "delayed", "Duplicated": "duplicated", "Reordered": "reordered"}},
	{(*jepsen_lite_nemesis.Effect)(nil), map[string]string{"Kind": "kind", "Nodes": "nodes"}},
	{(*jepsen_lite_nemesis.Record)(nil), map[string]string{"Nemesis": "nemesis", "What": "what", "Nodes": "nodes", "Start": "start", "End": "end,omitzero", "Traits": "traits,omitzero", "Effects": "effects,omitempty", "Exits": "exits,omitempty", "NotStarted": "not_started,omitempty"}},
	{(*jepsen_lite_nemesis.Traits)(nil), map[string]string{"Benign": "benign,omitempty", "Clock": "clock,omitempty", "Quorum": "quorum,omitempty", "Down": "down,omitempty", "Planned": "planned,omitempty", "Load": "load,omitempty"}},
	{(*keeper_wire.Ending)(nil), map[string]string{"StopAt": ",omitempty", "HookUntil": ",omitempty"}},
	{(*link.Health)(nil), map[string]string{"Level": "level", "Reason": "reason"}},
	{(*link.Keys)(nil), map[string]string{"Version": "version", "Tokens": "tokens", "CA": "ca", "Cert": "cert", "API": "api"}},
	{(*link.Node)(nil), map[string]string{"ID": "id", "Name": "name", "Boot": "boot", "BootSeq": "boot_seq", "Address": "address", "API": "api", "Gossip": "gossip", "Labels": "labels,omitempty", "CPU": "cpu", "Memory": "memory", "Profile": "profile", "Version": "version"}},
	{(*link_lineage.Lineage)(nil), map[string]string{"First": "first", "Last": "last", "Boots": "boots"}},
	{(*node.RemovedError)(nil), map[string]string{"Why": "why", "Copy": "copy,omitempty", "Member": "member,omitempty"}},
	{(*node.Settings)(nil), map[string]string{"Format": "format", "ID": "id", "Name": "name", "ClusterID": "cluster", "Bootstrap": "bootstrap", "Bind": "bind", "Advertise": "advertise,omitempty", "Port": "port", "Profile": "profile", "Labels": "labels,omitempty", "CPU": "cpu,omitempty", "Memory": "memory,omitempty", "Seeds": "seeds,omitempty", "Store": "store,omitempty", "ContainerRange": "container_range,omitempty"}},
	{(*notify.Alert)(nil), map[string]string{"ID": "id", "Kind": "kind", "Path": "path,omitempty", "Node": "node,omitempty", "Headline": "headline", "Cause": "cause,omitempty", "Command": "command,omitempty", "Since": "since", "Ended": "ended,omitzero"}},
	{(*relay.Run)(nil), map[string]string{"Netns": ",omitempty", "DefaultDrain": ",omitempty"}},
	{(*relay_sockets.Port)(nil), map[string]string{"Netns": ",omitempty"}},
	{(*runner.Only)(nil), map[string]string{"List": "list,omitempty"}},
	{(*runner.Probe)(nil), map[string]string{"Listens": ",omitempty"}},
	{(*runner.Sandbox)(nil), map[string]string{"NoNewPrivs": ",omitempty", "Capabilities": ",omitempty", "Writes": ",omitempty"}},
	{(*runner.Spec)(nil), map[string]string{"MoreEnvFiles": ",omitempty", "ComposeEnv": ",omitempty", "EnvInherit": ",omitempty", "Resources": ",omitempty", "Secrets": "-", "Folders": ",omitempty", "Container": ",omitempty", "Log": ",omitzero", "Memo": ",omitempty", "ProxyPorts": ",omitempty", "Hooks": ",omitempty"}},
	{(*runner_logs.Config)(nil), map[string]string{"Epoch": ",omitempty", "Number": ",omitempty", "Source": ",omitempty", "Since": ",omitzero"}},
	{(*runner_logs.Settings)(nil), map[string]string{"To": ",omitempty", "File": ",omitempty", "Socket": ",omitempty", "Merge": ",omitempty", "MaxSize": ",omitempty", "Keep": ",omitempty", "MaxAge": ",omitempty"}},
	{(*simulate.Assumed)(nil), map[string]string{"Profile": "profile", "Delays": "delays", "Voters": "voters", "Entry": "entry", "Silence": "silence", "Detect": "detect", "Election": "election", "Soft": "soft", "Lease": "lease"}},
	{(*simulate.Event)(nil), map[string]string{"At": "at", "Kind": "kind", "Fault": "fault,omitempty", "Verdict": "verdict,omitempty", "Path": "path,omitempty", "Node": "node,omitempty", "Text": "text"}},
	{(*simulate.Gap)(nil), map[string]string{"Path": "path", "Fault": "fault", "From": "from", "To": "to", "Open": "open,omitempty"}},
	{(*simulate.JobSummary)(nil), map[string]string{"Started": "started", "Succeeded": "succeeded", "Failed": "failed", "Skipped": "skipped", "Next": "next,omitzero"}},
	{(*simulate.Life)(nil), map[string]string{"Path": "path", "Node": "node", "Epoch": "epoch", "From": "from", "To": "to", "Open": "open,omitempty"}},
	{(*simulate.PortSummary)(nil), map[string]string{"Port": "port", "Hold": "hold", "Served": "served", "Clients": "clients", "CutOff": "cut_off"}},
	{(*simulate.Report)(nil), map[string]string{"Trees": "trees", "Nodes": "nodes", "For": "for", "Assumed": "assumed", "Faults": "faults", "Events": "events", "Untold": "untold,omitempty", "Children": "children", "ByFault": "by_fault", "Lives": "lives", "Gaps": "gaps", "Ports": "ports,omitempty"}},
	{(*simulate.Schedule)(nil), map[string]string{"Path": "path", "RestartType": "restart_type", "Supervisor": "supervisor", "Strategy": "strategy", "Budget": "budget", "Shared": "shared,omitempty", "Backoff": "backoff", "MoveAfter": "move_after,omitempty", "Job": "job,omitempty", "Exits": "exits,omitempty", "Steps": "steps", "Significant": "significant,omitempty", "Endless": "endless,omitempty", "End": "end"}},
	{(*simulate.Step)(nil), map[string]string{"At": "at", "Crash": "crash", "Path": "path", "Verdict": "verdict", "Wait": "wait", "Window": "window", "Node": "node,omitempty", "With": "with,omitempty", "Then": "then,omitempty"}},
	{(*simulate.Summary)(nil), map[string]string{"Path": "path,omitempty", "Phase": "phase,omitempty", "Node": "node,omitempty", "Restarts": "restarts,omitempty", "Moves": "moves,omitempty", "Why": "why,omitempty", "Twice": "twice,omitempty", "Job": "job,omitempty", "Fault": "fault,omitempty", "Children": "children,omitempty", "Count": "count", "Open": "open,omitempty", "Total": "total", "Median": "median", "P90": "p90", "Max": "max"}},
	{(*simulate.Waits)(nil), map[string]string{"Count": "count", "Longest": "longest", "Reset": "reset", "Refused": "refused"}},
	{(*spec.Change)(nil), map[string]string{"Path": "path", "Kind": "kind", "Effect": "effect", "Fields": "fields,omitempty"}},
	{(*spec.Fault)(nil), map[string]string{"At": "at", "Node": "node,omitempty", "Down": "down,omitempty", "Crash": "crash,omitempty", "Times": "times,omitempty", "Every": "every,omitempty", "Partition": "partition,omitempty", "Leader": "leader,omitempty", "Drain": "drain,omitempty", "Apply": "apply,omitempty", "For": "for,omitempty"}},
	{(*spec.FieldChange)(nil), map[string]string{"Name": "name", "Old": "old", "New": "new"}},
	{(*supervisor.JobTotals)(nil), map[string]string{"Succeeded": "succeeded,omitempty", "Failed": "failed,omitempty", "TimedOut": "timed_out,omitempty", "Cancelled": "cancelled,omitempty", "LastSuccess": "last_success,omitempty", "LastDuration": "last_duration,omitempty"}},
	{(*supervisor.NodeState)(nil), map[string]string{"Path": "path", "Down": "down,omitempty", "Pause": "pause,omitempty", "Begun": "begun,omitempty", "Born": "born,omitempty", "Window": "window,omitempty", "Shared": "shared,omitempty", "Loans": "loans,omitempty", "Tallies": "tallies,omitempty", "Asked": "asked,omitempty", "Life": "life", "History": "history,omitempty", "Spec": "spec,omitempty", "Held": "held,omitempty", "Watch": "watch,omitempty", "Job": "job,omitempty", "Retry": "retry,omitempty", "Restart": "restart,omitempty", "Move": "move,omitempty"}},
	{(*supervisor.Origin)(nil), map[string]string{"Index": "index", "At": "at", "By": "by,omitempty", "Message": "message,omitempty", "Rollback": "rollback,omitempty", "Restores": "restores,omitempty", "Failure": "failure,omitempty"}},
	{(*supervisor.State)(nil), map[string]string{"Spec": "spec", "Failed": "failed,omitempty", "FailedAt": "failed_at,omitempty", "Deleting": "deleting,omitempty", "Rollout": "rollout,omitempty", "Down": "down,omitempty", "Pause": "pause,omitempty", "Begun": "begun,omitempty", "Shared": "shared,omitempty", "History": "history,omitempty", "Versions": "versions,omitempty", "Edits": "edits,omitempty", "Origin": "origin,omitempty", "Scaled": "scaled,omitempty", "Born": "born,omitempty", "Deps": "deps,omitempty", "Follows": "follows,omitempty", "Unbegun": "unbegun,omitempty", "Members": "members,omitempty", "Secrets": "secrets,omitempty", "Extra": "extra,omitempty", "Retry": "retry,omitempty", "Nodes": "nodes", "Leaving": "leaving,omitempty"}},
	{(*supervisor.Version)(nil), map[string]string{"Number": "number", "Spec": "spec", "Until": "until", "By": "by,omitempty", "Size": "size", "Origin": "origin,omitempty", "Unfinished": "unfinished,omitempty"}},
	{(*supervisor_breaker.Circuit)(nil), map[string]string{"State": "state", "Since": "since", "Turn": "turn,omitempty", "Failures": "failures,omitempty", "Successes": "successes,omitempty", "Trials": "trials,omitempty"}},
	{(*supervisor_breaker.Config)(nil), map[string]string{"FailureThreshold": "failure_threshold", "SuccessThreshold": "success_threshold", "ResetTimeout": "reset_timeout", "HalfOpenMaxRequests": "half_open_max_requests", "TrialTimeout": "trial_timeout,omitempty"}},
	{(*supervisor_breaker.Counts)(nil), map[string]string{"Success": "success", "Failure": "failure", "Timeout": "timeout", "Panic": "panic", "Abandoned": "abandoned", "Refused": "refused"}},
	{(*supervisor_breaker.Metrics)(nil), map[string]string{"State": "state", "Failures": "failures", "Successes": "successes", "Trials": "trials", "Turns": "turns", "Closed": "closed", "Open": "open", "HalfOpen": "half_open"}},
	{(*supervisor_breaker.Ticket)(nil), map[string]string{"ID": "id", "Turn": "turn"}},
	{(*supervisor_breaker.Trial)(nil), map[string]string{"ID": "id", "Since": "since"}},
	{(*tree.Address)(nil), map[string]string{"Path": "path", "EachNode": "each_node,omitempty"}},
	{(*tree.Assign)(nil), map[string]string{"Path": "path", "Epoch": "epoch", "Node": "node", "Why": "why,omitempty"}},
	{(*tree.Attempt)(nil), map[string]string{"Number": "number", "Epoch": "epoch", "Node": "node"}},
	{(*tree.Backend)(nil), map[string]string{"Path": "path", "Node": "node", "Generation": "generation,omitempty", "Epoch": "epoch,omitempty"}},
	{(*tree.Backoff)(nil), map[string]string{"Kind": "kind", "Base": "base", "Max": "max,omitempty"}},
	{(*tree.Backup)(nil), map[string]string{"Schedule": "schedule", "TimeZone": "time_zone,omitempty", "MaxPause": "max_pause", "To": "to,omitempty", "Keep": "keep,omitempty", "Env": "env,omitempty", "SecretEnv": "secret_env,omitempty"}},
	{(*tree.Budget)(nil), map[string]string{"Used": "used", "Held": "held,omitempty", "Max": "max", "Period": "period"}},
	{(*tree.CancelMove)(nil), map[string]string{"Paths": "paths"}},
	{(*tree.Cause)(nil), map[string]string{"Kind": "kind", "Path": "path,omitempty", "Detail": "detail,omitempty"}},
	{(*tree.ChildEvent)(nil), map[string]string{"Path": "path", "Epoch": "epoch", "Type": "type", "PID": "pid,omitempty", "Reason": "reason,omitempty", "Code": "code,omitempty", "Signal": "signal,omitempty", "Detail": "detail,omitempty", "Ordered": "ordered,omitempty", "Unfit": "unfit,omitempty", "Unenforced": "unenforced,omitempty", "OOM": "oom,omitempty", "NewPID": "new_pid,omitempty", "NotReady": "not_ready,omitempty", "Silent": "silent,omitempty", "Background": "background,omitempty", "Fatal": "fatal,omitempty", "Word": "word,omitempty", "Because": "because,omitempty", "Wrote": "wrote,omitempty", "Restarts": "restarts,omitempty", "Ages": "ages,omitempty"}},
	{(*tree.ChildSpec)(nil), map[string]string{"ID": "id", "RestartType": "restart_type", "MaxRestarts": "max_restarts,omitempty", "OnExhausted": "on_exhausted,omitempty", "MoveAfter": "move_after,omitempty", "Stays": "stays,omitempty", "Exclusive": "exclusive,omitempty", "Significant": "significant,omitempty", "Replicas": "replicas,omitempty", "Update": "update,omitempty", "EachNode": "each_node,omitempty", "Pool": "pool,omitempty", "Rebalance": "rebalance,omitempty", "Job": "schedule,omitempty", "Backup": "backup,omitempty", "Exits": "exits,omitempty", "Sites": "sites,omitempty", "Placement": "placement", "Program": "program,omitempty", "Supervisor": "supervisor,omitempty", "Children": "children,omitempty"}},
	{(*tree.Container)(nil), map[string]string{"Image": "image", "Folders": "folders,omitempty", "Entrypoint": "entrypoint,omitempty", "Mounts": "mounts,omitempty", "Scratch": "scratch,omitempty", "HostNetwork": "host_network,omitempty", "Hosts": "hosts,omitempty", "Expose": "expose,omitempty", "ExposeInside": "expose_inside,omitempty", "Init": "init,omitempty", "SignalsFirst": "signals_first,omitempty", "SecretAccess": "secret_access,omitempty"}},
	{(*tree.Decision)(nil), map[string]string{"Path": "path", "Verdict": "verdict", "Epoch": "epoch,omitempty", "Node": "node,omitempty", "Cause": "cause", "Before": "before", "After": "after", "Delay": "delay,omitempty", "Sentence": "sentence", "Count": "count,omitempty", "First": "first,omitempty"}},
	{(*tree.Delete)(nil), map[string]string{"By": "by,omitempty"}},
	{(*tree.Depend)(nil), map[string]string{"On": "on"}},
	{(*tree.Dependency)(nil), map[string]string{"Path": "path", "Begun": "begun,omitempty", "Alone": "alone,omitempty", "Failed": "failed,omitempty", "Up": "up,omitempty"}},
	{(*tree.Drain)(nil), map[string]string{"Node": "node", "Why": "why,omitempty", "Force": "force,omitempty"}},
	{(*tree.Edit)(nil), map[string]string{"Spec": "spec", "By": "by,omitempty", "Members": "members,omitempty", "Message": "message,omitempty", "Restores": "restores,omitempty"}},
	{(*tree.Evict)(nil), map[string]string{"Node": "node", "Why": "why", "Lives": "lives", "Cause": "cause,omitempty", "To": "to,omitempty"}},
	{(*tree.Exhausted)(nil), map[string]string{"RetryAfter": "retry_after,omitempty", "RetryMax": "retry_max,omitempty"}},
	{(*tree.ExitRules)(nil), map[string]string{"FinishOn": "finish_on,omitempty", "NeverRestartOn": "never_restart_on,omitempty", "MoveOn": "move_on,omitempty", "EscalateOn": "escalate_on,omitempty"}},
	{(*tree.FailUpdate)(nil), map[string]string{"URL": "url,omitempty", "Errors": "errors", "Requests": "requests", "Usual": "usual"}},
	{(*tree.FileAccess)(nil), map[string]string{"Owner": "owner,omitempty", "Group": "group,omitempty", "Mode": "mode,omitempty"}},
	{(*tree.Files)(nil), map[string]string{"Arch": "arch,omitempty", "Path": "path,omitempty", "URL": "url,omitempty", "SHA256": "sha256,omitempty", "Digest": "digest,omitempty"}},
	{(*tree.Follow)(nil), map[string]string{"Paths": "paths,omitempty"}},
	{(*tree.Followed)(nil), map[string]string{"Path": "path", "Clear": "clear,omitempty"}},
	{(*tree.Hook)(nil), map[string]string{"Argv": "argv", "Timeout": "timeout,omitempty", "IgnoreFailure": "ignore_failure,omitempty", "Privileged": "privileged,omitempty"}},
	{(*tree.Job)(nil), map[string]string{"Schedule": "schedule", "TimeZone": "time_zone,omitempty", "Overlap": "overlap", "Missed": "missed", "Timeout": "timeout,omitempty", "Keep": "keep"}},
	{(*tree.JobRun)(nil), map[string]string{"Number": "number", "Status": "status", "Due": "due,omitempty", "Args": "args,omitempty", "By": "by,omitempty", "Request": "request,omitempty", "Generation": "generation,omitempty", "Started": "started,omitempty", "Ended": "ended,omitempty", "Attempts": "attempts,omitempty", "Code": "code,omitempty", "Signal": "signal,omitempty", "Reason": "reason,omitempty"}},
	{(*tree.JobTick)(nil), map[string]string{"Path": "path", "Version": "version,omitempty", "Now": "now,omitempty", "Due": "due,omitempty", "Late": "late,omitempty", "Next": "next,omitempty", "Problem": "problem,omitempty"}},
	{(*tree.LastWord)(nil), map[string]string{"Path": "path", "Epoch": "epoch", "Type": "type", "PID": "pid,omitempty", "Reason": "reason,omitempty", "Code": "code,omitempty", "Signal": "signal,omitempty", "Detail": "detail,omitempty", "Ordered": "ordered,omitempty", "Unfit": "unfit,omitempty", "Unenforced": "unenforced,omitempty", "OOM": "oom,omitempty", "NewPID": "new_pid,omitempty", "NotReady": "not_ready,omitempty", "Silent": "silent,omitempty", "Background": "background,omitempty", "Fatal": "fatal,omitempty", "Word": "word,omitempty", "Because": "because,omitempty", "Wrote": "wrote,omitempty", "Restarts": "restarts,omitempty", "Ages": "ages,omitempty"}},
	{(*tree.Limit)(nil), map[string]string{"Soft": "soft", "Hard": "hard"}},
	{(*tree.Liveness)(nil), map[string]string{"TCP": "tcp,omitempty", "HTTP": "http,omitempty", "GRPC": "grpc,omitempty", "Exec": "exec,omitempty", "Heartbeat": "heartbeat,omitempty", "Interval": "interval,omitempty", "Timeout": "timeout,omitempty", "FailureThreshold": "failure_threshold,omitempty", "SuccessThreshold": "success_threshold,omitempty", "Severity": "severity,omitempty"}},
	{(*tree.LocalBudget)(nil), map[string]string{"Left": "left,omitempty", "Share": "share", "Period": "period", "Used": "used,omitempty", "Backoff": "backoff", "MoveAfter": "move_after,omitempty", "Crashes": "crashes,omitempty", "Transient": "transient,omitempty"}},
	{(*tree.Log)(nil), map[string]string{"To": "to,omitempty", "File": "file,omitempty", "Socket": "socket,omitempty", "Merge": "merge,omitempty", "MaxSize": "max_size,omitempty", "Keep": "keep,omitempty", "MaxAge": "max_age,omitempty"}},
	{(*tree.Member)(nil), map[string]string{"ID": "id", "Name": "name", "Labels": "labels,omitempty", "Here": "here,omitempty"}},
	{(*tree.Mount)(nil), map[string]string{"Path": "path", "Files": "files,omitzero", "File": "file,omitempty", "Host": "host,omitempty", "ReadOnly": "read_only,omitempty"}},
	{(*tree.Move)(nil), map[string]string{"Path": "path", "To": "to,omitempty", "By": "by,omitempty", "Group": "group,omitempty"}},
	{(*tree.NodeLost)(nil), map[string]string{"Node": "node", "Reason": "reason", "Keep": "keep,omitempty", "Restarted": "restarted,omitempty", "Leased": "leased,omitempty", "Fenced": "fenced,omitempty", "Apart": "apart,omitempty"}},
	{(*tree.Nodes)(nil), map[string]string{"Members": "members"}},
	{(*tree.Nowhere)(nil), map[string]string{"Others": "others,omitempty"}},
	{(*tree.Only)(nil), map[string]string{"List": "list,omitempty"}},
	{(*tree.Order)(nil), map[string]string{"Action": "action", "NotBefore": "not_before,omitempty", "Program": "program,omitempty", "StartReason": "start_reason,omitempty", "Attempt": "attempt,omitempty", "Instance": "instance,omitempty", "Exclusive": "exclusive,omitempty", "LeaseOnly": "lease_only,omitempty", "Generation": "generation,omitempty", "Local": "local,omitempty", "Exits": "exits,omitempty", "Reloads": "reloads,omitempty", "Awaited": "awaited,omitempty"}},
	{(*tree.Pause)(nil), map[string]string{"Path": "path", "By": "by,omitempty", "Why": "why,omitempty"}},
	{(*tree.PauseNode)(nil), map[string]string{"Node": "node", "By": "by,omitempty", "Why": "why,omitempty"}},
	{(*tree.PauseStatus)(nil), map[string]string{"Path": "path,omitempty", "Node": "node,omitempty", "By": "by,omitempty", "Why": "why,omitempty", "Since": "since,omitempty"}},
	{(*tree.Placement)(nil), map[string]string{"Needs": "needs,omitempty", "CPU": "cpu,omitempty", "Memory": "memory,omitempty", "ApartFrom": "apart_from,omitempty", "Nodes": "nodes,omitempty", "Mode": "mode,omitempty", "Instances": "instances,omitempty"}},
	{(*tree.Pool)(nil), map[string]string{"Size": "size", "Max": "max", "RestartPolicy": "restart_policy"}},
	{(*tree.Port)(nil), map[string]string{"Name": "name", "IP": "ip,omitempty", "At": "at", "Each": "each,omitempty", "Listen": "listen,omitempty", "Inside": "inside,omitempty", "Optional": "optional,omitempty", "Publish": "publish,omitempty", "Proxy": "proxy,omitempty", "Protocol": "protocol,omitempty", "Hold": "hold,omitempty", "OnceListening": "once_listening,omitempty", "Drain": "drain,omitempty"}},
	{(*tree.Prerequisites)(nil), map[string]string{"Program": "program,omitempty", "Path": "path,omitempty", "Dir": "dir,omitempty", "EnvFile": "env_file,omitempty", "User": "user,omitempty", "Group": "group,omitempty", "Writes": "writes,omitempty", "Capabilities": "capabilities,omitempty", "Ports": "ports,omitempty", "Hook": "hook,omitempty", "Files": "files,omitempty", "Container": "container,omitempty", "Network": "network,omitempty", "HostPaths": "host_paths,omitempty", "Limits": "limits,omitzero"}},
	{(*tree.Probe)(nil), map[string]string{"TCP": "tcp,omitempty", "HTTP": "http,omitempty", "GRPC": "grpc,omitempty", "Exec": "exec,omitempty", "Notify": "notify,omitempty", "Interval": "interval,omitempty", "Timeout": "timeout,omitempty", "StartTimeout": "start_timeout,omitempty", "SuccessThreshold": "success_threshold,omitempty"}},
	{(*tree.Program)(nil), map[string]string{"Argv": "argv", "Func": "func,omitempty", "Env": "env,omitempty", "EnvFile": "env_file,omitempty", "Dir": "dir,omitempty", "User": "user,omitempty", "Group": "group,omitempty", "MoreEnvFiles": "more_env_files,omitempty", "EnvInherit": "env_inherit,omitempty", "ExpandEnv": "expand_env,omitempty", "ComposeEnv": "compose_env,omitempty", "Resources": "resources,omitempty", "Umask": "umask,omitempty", "NoNewPrivs": "no_new_privs,omitempty", "Capabilities": "capabilities,omitempty", "Writes": "writes,omitempty", "Secrets": "secrets,omitempty", "SecretEnv": "secret_env,omitempty", "OnSecret": "on_secret,omitempty", "SecretVersion": "secret_version,omitempty", "JobRun": "job_run,omitempty", "Log": "log,omitempty", "Ports": "ports,omitempty", "Uses": "uses,omitempty", "Notify": "notify,omitempty", "Limits": "limits,omitempty", "StopSignal": "stop_signal,omitempty", "Grace": "grace,omitempty", "PIDFile": "pid_file,omitempty", "NotifySocket": "notify_socket,omitempty", "MinUptime": "min_uptime,omitempty", "Probe": "probe,omitempty", "Readiness": "readiness,omitempty", "Liveness": "liveness,omitempty", "BeforeStart": "before_start,omitempty", "AfterStart": "after_start,omitempty", "BeforeStop": "before_stop,omitempty", "AfterStop": "after_stop,omitempty", "Reload": "reload,omitempty", "WatchFiles": "watch_files,omitempty", "Files": "files,omitempty", "Volumes": "volumes,omitempty", "Mirror": "mirror,omitempty", "Scratch": "scratch,omitempty", "Container": "container,omitempty"}},
	{(*tree.Readiness)(nil), map[string]string{"TCP": "tcp,omitempty", "HTTP": "http,omitempty", "GRPC": "grpc,omitempty", "Exec": "exec,omitempty", "Interval": "interval,omitempty", "Timeout": "timeout,omitempty", "FailureThreshold": "failure_threshold,omitempty", "SuccessThreshold": "success_threshold,omitempty"}},
	{(*tree.Ref)(nil), map[string]string{"Path": "path", "Epoch": "epoch"}},
	{(*tree.Reload)(nil), map[string]string{"Signal": "signal,omitempty", "Run": "run,omitempty"}},
	{(*tree.Request)(nil), map[string]string{"Placement": "placement", "Func": "func,omitempty", "Starts": "starts,omitzero", "Last": "last,omitempty", "Avoid": "avoid,omitempty", "OutOfMemory": "out_of_memory,omitempty", "Only": "only,omitempty", "Kin": "kin,omitempty", "Listens": "listens,omitempty", "Uses": "uses,omitempty", "Stays": "stays,omitempty", "Volume": "volume,omitempty", "Mirrored": "mirrored,omitempty", "With": "with,omitempty", "Files": "files,omitempty", "Home": "home,omitempty"}},
	{(*tree.Reset)(nil), map[string]string{"Path": "path", "By": "by,omitempty", "Why": "why,omitempty"}},
	{(*tree.Resources)(nil), map[string]string{"Memory": "memory,omitempty", "MemoryHigh": "memory_high,omitempty", "Processes": "processes,omitempty", "CPU": "cpu,omitempty", "CPUWeight": "cpu_weight,omitempty", "IOWeight": "io_weight,omitempty", "Required": "required,omitempty"}},
	{(*tree.Restart)(nil), map[string]string{"Path": "path", "By": "by,omitempty", "Group": "group,omitempty", "Rolling": "rolling,omitempty", "AtOnce": "at_once,omitempty"}},
	{(*tree.RestartPolicy)(nil), map[string]string{"MaxRestarts": "max_restarts", "MaxSeconds": "max_seconds", "Backoff": "backoff", "Scope": "scope,omitempty"}},
	{(*tree.Resume)(nil), map[string]string{"Path": "path", "By": "by,omitempty", "Why": "why,omitempty", "Draining": "draining,omitempty"}},
	{(*tree.ResumeNode)(nil), map[string]string{"Node": "node", "By": "by,omitempty", "Why": "why,omitempty", "Draining": "draining,omitempty"}},
	{(*tree.Retry)(nil), map[string]string{"Path": "path", "Use": "use"}},
	{(*tree.Returned)(nil), map[string]string{"Node": "node", "Unreported": "unreported,omitempty"}},
	{(*tree.Rollout)(nil), map[string]string{"Path": "path", "Verb": "verb", "By": "by,omitempty"}},
	{(*tree.RunJob)(nil), map[string]string{"Path": "path", "Args": "args,omitempty", "By": "by,omitempty", "Request": "request,omitempty"}},
	{(*tree.Scale)(nil), map[string]string{"Path": "path", "Size": "size", "By": "by,omitempty"}},
	{(*tree.Scaled)(nil), map[string]string{"Path": "path", "Size": "size", "File": "file", "By": "by,omitempty", "Replicas": "replicas,omitempty"}},
	{(*tree.Secret)(nil), map[string]string{"Name": "name", "Version": "version"}},
	{(*tree.Secrets)(nil), map[string]string{"List": "list,omitempty", "By": "by,omitempty"}},
	{(*tree.Site)(nil), map[string]string{"Port": "port", "URLs": "urls", "RedirectFrom": "redirect_from,omitempty", "StripPath": "strip_path,omitempty", "Certificate": "certificate,omitempty", "Allow": "allow,omitempty", "HTTP2": "http2,omitempty"}},
	{(*tree.Span)(nil), map[string]string{"From": "from", "To": "to"}},
	{(*tree.Spec)(nil), map[string]string{"Name": "name", "Edition": "edition,omitempty", "Strategy": "strategy", "RestartPolicy": "restart_policy", "RetryAfter": "retry_after,omitempty", "RetryMax": "retry_max,omitempty", "AutoShutdown": "auto_shutdown,omitempty", "Exclusive": "exclusive,omitempty", "Update": "update,omitempty", "UnhealthyWhenDrained": "unhealthy_when_drained,omitempty", "After": "after,omitempty", "Children": "children"}},
	{(*tree.Stamp)(nil), map[string]string{"Index": "index", "Pos": "pos", "Time": "time", "Generation": "generation,omitempty"}},
	{(*tree.Start)(nil), map[string]string{"Path": "path", "By": "by,omitempty"}},
	{(*tree.Status)(nil), map[string]string{"Path": "path", "Supervisor": "supervisor,omitempty", "Phase": "status", "Node": "node,omitempty", "Epoch": "epoch,omitempty", "PID": "pid,omitempty", "Restarts": "restarts", "Moves": "moves", "Since": "since", "Budget": "budget", "Reason": "reason,omitempty", "Exclusive": "exclusive,omitempty", "Paused": "paused,omitempty", "Generation": "generation,omitempty", "Turn": "turn,omitempty", "Revision": "revision,omitempty", "NotReady": "not_ready,omitempty", "NotReadySince": "not_ready_since,omitempty", "Extra": "extra,omitempty", "Planned": "planned,omitempty"}},
	{(*tree.Stop)(nil), map[string]string{"Path": "path", "By": "by,omitempty"}},
	{(*tree.SupervisorSpec)(nil), map[string]string{"Strategy": "strategy", "RestartPolicy": "restart_policy", "Update": "update,omitempty", "AutoShutdown": "auto_shutdown,omitempty"}},
	{(*tree.Timer)(nil), map[string]string{"Version": "version,omitempty", "SetAt": "set_at,omitempty", "Generation": "generation,omitempty", "Next": "next,omitempty", "Last": "last,omitempty", "Handled": "handled,omitempty", "Problem": "problem,omitempty"}},
	{(*tree.Undrain)(nil), map[string]string{"Node": "node"}},
	{(*tree.UpdatePolicy)(nil), map[string]string{"Parallel": "parallel", "MinReady": "min_ready", "Deadline": "deadline", "AutoRevert": "auto_revert,omitempty", "How": "how,omitempty", "Order": "order,omitempty", "Canary": "canary,omitempty", "MaxErrors": "max_errors,omitempty"}},
	{(*tree.Volume)(nil), map[string]string{"Name": "name", "Path": "path,omitempty", "Shared": "shared,omitempty", "ReadOnly": "read_only,omitempty", "Subfolder": "subfolder,omitempty", "Generation": "generation,omitempty", "Opened": "opened,omitempty", "Mark": "mark,omitempty"}},
	{(*usage.ChildUsage)(nil), map[string]string{"Path": "path", "Started": "started", "CPU": "cpu", "CPUSeconds": "cpu_seconds", "CPULimit": "cpu_limit,omitempty", "Throttled": "throttled_seconds,omitempty", "Memory": "memory", "MemoryPeak": "memory_peak", "MemoryLimit": "memory_limit,omitempty", "Processes": "processes", "Tasks": "tasks,omitempty", "TaskLimit": "task_limit,omitempty", "NotEnforced": "not_enforced,omitempty", "NotReady": "not_ready,omitempty", "ReadyUntil": "ready_until,omitzero", "ClosedPort": "closed_port,omitempty", "ClosedSince": "closed_since,omitzero", "Waiting": "waiting,omitempty"}},
	{(*usage.MachineUsage)(nil), map[string]string{"CPU": "cpu", "Cores": "cores", "Memory": "memory", "MemoryTotal": "memory_total", "Pressure": "pressure", "PressureOn": "pressure_on,omitempty", "DiskP99": "disk_p99", "DiskWrites": "disk_writes", "SustainedPressure": "sustained_pressure,omitempty", "SustainedPressureOn": "sustained_pressure_on,omitempty", "RelayFault": "relay_fault,omitempty"}},
	{(*usage.Sample)(nil), map[string]string{"At": "at,omitzero", "Machine": "machine,omitzero", "Children": "children,omitempty"}},
	{(*view.Action)(nil), map[string]string{"Operation": "operation", "Target": "target", "To": "to,omitempty", "Group": "group,omitempty", "Rolling": "rolling,omitempty", "AtOnce": "at_once,omitempty", "Force": "force,omitempty", "Size": "size,omitempty", "Version": "version,omitempty", "For": "for,omitempty"}},
	{(*view.Overview)(nil), map[string]string{"Sentence": "sentence", "Act": "act", "Watch": "watch", "Notes": "notes", "Children": "children", "Running": "running", "Nodes": "nodes", "Leader": "leader,omitempty", "Voters": "voters", "VotersAlive": "voters_alive", "Margin": "margin", "FailoverRoom": "failover_room", "Index": "index", "Now": "now", "Age": "age", "LastChange": "last_change,omitzero", "Problems": "problems"}},
	{(*view.Preview)(nil), map[string]string{"Question": "question", "Confirm": "confirm", "Sentence": "sentence", "Command": "command", "Stops": "stops", "Starts": "starts", "Waits": "waits", "Stays": "stays,omitempty", "Copies": "copies,omitempty", "Keeps": "keeps,omitempty", "Steps": "steps", "Decisions": "decisions", "Partial": "partial,omitempty"}},
	{(*view.Problem)(nil), map[string]string{"ID": "id", "Severity": "severity", "Kind": "kind", "Path": "path,omitempty", "Node": "node,omitempty", "Since": "since,omitzero", "Headline": "headline", "Cause": "cause,omitempty", "Down": "down,omitempty", "Culprit": "culprit,omitempty", "Budget": "budget,omitempty", "Output": "output,omitempty", "Remedies": "remedies,omitempty", "Affects": "-"}},
	{(*view.Remedy)(nil), map[string]string{"Text": "text", "Command": "command,omitempty", "Action": "action,omitempty", "Target": "target,omitempty"}},
	{(*view.ScarceFiles)(nil), map[string]string{"Path": "path", "Nodes": "nodes", "Voters": "voters", "Damage": "damage,omitempty"}},
	{(*view.Step)(nil), map[string]string{"Round": "round", "Does": "does", "Path": "path", "Node": "node,omitempty", "Why": "why,omitempty"}},
	{(*view.StoreReport)(nil), map[string]string{"Faults": "faults,omitempty", "NotCreated": "not_created,omitempty", "Files": "files,omitempty", "Older": "older,omitempty", "Unusable": "unusable,omitempty", "Orphans": "orphans,omitempty", "WentBack": "went_back,omitempty"}},
}

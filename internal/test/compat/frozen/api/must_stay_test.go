package api

// This file uses all that release 042555e exports. Where it does not compile, a name that users
// have is gone or has another type, and must come back: mend the library, never this file.
// Command gen wrote it.

import (
	context "context"
	go_hclog "github.com/hashicorp/go-hclog"
	memberlist "github.com/hashicorp/memberlist"
	raft "github.com/hashicorp/raft"
	agent "github.com/selfware/selfware/agent"
	api "github.com/selfware/selfware/api"
	api_client "github.com/selfware/selfware/api/client"
	cluster "github.com/selfware/selfware/cluster"
	cluster_mux "github.com/selfware/selfware/cluster/mux"
	cluster_raftnet "github.com/selfware/selfware/cluster/raftnet"
	cluster_raftstore "github.com/selfware/selfware/cluster/raftstore"
	fence "github.com/selfware/selfware/fence"
	fsm "github.com/selfware/selfware/fsm"
	function "github.com/selfware/selfware/function"
	function_table "github.com/selfware/selfware/function/table"
	gossip "github.com/selfware/selfware/gossip"
	keeper "github.com/selfware/selfware/keeper"
	keeper_leftover "github.com/selfware/selfware/keeper/leftover"
	keeper_wire "github.com/selfware/selfware/keeper/wire"
	link "github.com/selfware/selfware/link"
	node "github.com/selfware/selfware/node"
	placement "github.com/selfware/selfware/placement"
	runner "github.com/selfware/selfware/runner"
	simulate "github.com/selfware/selfware/simulate"
	spec "github.com/selfware/selfware/spec"
	supervisor "github.com/selfware/selfware/supervisor"
	supervisor_breaker "github.com/selfware/selfware/supervisor/breaker"
	supervisor_health "github.com/selfware/selfware/supervisor/health"
	io "io"
	slog "log/slog"
	net "net"
	http "net/http"
	os "os"
	syscall "syscall"
	time "time"
)

// Package agent.
var _ func(*runner.Runner) agent.Processes = agent.Adapter
var _ agent.Agent
var _ func(*agent.Agent) = (*agent.Agent).Introduce
var _ func(*agent.Agent) = (*agent.Agent).Return
var _ func(*agent.Agent, context.Context) error = (*agent.Agent).Run
var _ = func(x *agent.Config) *agent.Config {
	var _ *link.Node = &x.Node
	var _ *func() map[string]string = &x.Labels
	var _ *agent.Processes = &x.Runner
	var _ *func(context.Context) (link.Link, error) = &x.Dial
	var _ *time.Duration = &x.Redial
	var _ *time.Duration = &x.DialTimeout
	var _ *time.Duration = &x.SendTimeout
	var _ *time.Duration = &x.Silence
	var _ *time.Duration = &x.Alone
	var _ *uint64 = &x.Seed
	var _ *func() = &x.End
	var _ *agent.Lease = &x.Lease
	var _ *func() time.Duration = &x.Clock
	var _ *<-chan link.Health = &x.Health
	var _ *map[string]string = &x.Env
	var _ **slog.Logger = &x.Logger
	return &agent.Config{Node: x.Node, Labels: x.Labels, Runner: x.Runner, Dial: x.Dial, Redial: x.Redial, DialTimeout: x.DialTimeout, SendTimeout: x.SendTimeout, Silence: x.Silence, Alone: x.Alone, Seed: x.Seed, End: x.End, Lease: x.Lease, Clock: x.Clock, Health: x.Health, Env: x.Env, Logger: x.Logger}
}
var _ func(*agent.Config) error = (*agent.Config).Validate
var _ *runner.Event = (*agent.Event)(nil)
var _ func(supervisor.Ref) string = agent.Key
var _ = func(x *agent.Launch) *agent.Launch {
	var _ *supervisor.Ref = &x.Ref
	var _ **supervisor.Program = &x.Program
	var _ *bool = &x.Exclusive
	var _ *int = &x.Restarts
	var _ *[]string = &x.Env
	return &agent.Launch{Ref: x.Ref, Program: x.Program, Exclusive: x.Exclusive, Restarts: x.Restarts, Env: x.Env}
}
var _ = func(x *agent.Lease) *agent.Lease {
	var _ *time.Duration = &x.Renew
	var _ *time.Duration = &x.Soft
	var _ *time.Duration = &x.Fence
	return &agent.Lease{Renew: x.Renew, Soft: x.Soft, Fence: x.Fence}
}
var _ func(agent.Config) (*agent.Agent, error) = agent.New
var _ func(string) (supervisor.Ref, bool) = agent.ParseKey
var _ interface {
	Events() <-chan agent.Event
	Hold(time.Duration)
	Live() []link.Life
	Settle(supervisor.Ref)
	Start(agent.Launch) error
	Stop(supervisor.Ref, string)
} = agent.Processes(nil)

// Package api.
var _ = func(x *api.Ask) *api.Ask {
	var _ *string = &x.Path
	var _ *string = &x.To
	var _ *string = &x.Why
	return &api.Ask{Path: x.Path, To: x.To, Why: x.Why}
}
var _ = func(x *api.Asked) *api.Asked {
	var _ *bool = &x.Stale
	return &api.Asked{Stale: x.Stale}
}
var _ = func(x *api.Awaited) *api.Awaited {
	var _ *string = &x.Path
	var _ *string = &x.Why
	var _ *bool = &x.Missing
	return &api.Awaited{Path: x.Path, Why: x.Why, Missing: x.Missing}
}
var _ = func(x *api.Checksum) *api.Checksum {
	var _ *uint64 = &x.Index
	var _ *uint64 = &x.Agreed
	var _ *string = &x.Verdict
	return &api.Checksum{Index: x.Index, Agreed: x.Agreed, Verdict: x.Verdict}
}
var _ = func(x *api.ChildStatus) *api.ChildStatus {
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
	var _ *string = &x.Turn
	var _ **api.Says = &x.Says
	var _ **api.Paused = &x.Paused
	return &api.ChildStatus{Path: x.Path, Supervisor: x.Supervisor, Exclusive: x.Exclusive, Strategy: x.Strategy, Status: x.Status, Node: x.Node, Epoch: x.Epoch, PID: x.PID, Restarts: x.Restarts, Moves: x.Moves, Since: x.Since, Reason: x.Reason, Turn: x.Turn, Says: x.Says, Paused: x.Paused}
}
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
var _ = func(x *api.ClusterStatus) *api.ClusterStatus {
	var _ *string = &x.ID
	var _ *string = &x.Leader
	var _ *uint64 = &x.Term
	var _ *uint64 = &x.Index
	var _ *uint64 = &x.Generation
	var _ *api.Checksum = &x.Checksum
	var _ *string = &x.Paced
	return &api.ClusterStatus{ID: x.ID, Leader: x.Leader, Term: x.Term, Index: x.Index, Generation: x.Generation, Checksum: x.Checksum, Paced: x.Paced}
}
var _ = func(x *api.Config) *api.Config {
	var _ *api.Cluster = &x.Cluster
	var _ *api.LogReader = &x.Logs
	var _ *func() []runner.Process = &x.Live
	var _ *link.Node = &x.Self
	var _ *func() []api.RaftServer = &x.Peers
	var _ *func() map[string]string = &x.Suspects
	var _ *string = &x.Version
	var _ *[]string = &x.Hosts
	var _ *time.Duration = &x.HoldFor
	var _ *int = &x.MaxStreams
	var _ **slog.Logger = &x.Logger
	return &api.Config{Cluster: x.Cluster, Logs: x.Logs, Live: x.Live, Self: x.Self, Peers: x.Peers, Suspects: x.Suspects, Version: x.Version, Hosts: x.Hosts, HoldFor: x.HoldFor, MaxStreams: x.MaxStreams, Logger: x.Logger}
}
var _ func(api.Config) error = (api.Config).Validate
var _ = func(x *api.Done) *api.Done {
	var _ *uint64 = &x.Index
	var _ *string = &x.Message
	return &api.Done{Index: x.Index, Message: x.Message}
}
var _ = func(x *api.Epoch) *api.Epoch {
	var _ *string = &x.Path
	var _ *uint64 = &x.Epoch
	var _ *uint64 = &x.Generation
	var _ *string = &x.Fence
	var _ *string = &x.Node
	var _ *string = &x.Status
	var _ *bool = &x.Exclusive
	return &api.Epoch{Path: x.Path, Epoch: x.Epoch, Generation: x.Generation, Fence: x.Fence, Node: x.Node, Status: x.Status, Exclusive: x.Exclusive}
}
var _ = func(x *api.Event) *api.Event {
	var _ *uint64 = &x.Index
	var _ *int = &x.N
	var _ *time.Time = &x.At
	var _ *string = &x.Kind
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.Verdict
	var _ *string = &x.Sentence
	var _ **supervisor.Decision = &x.Decision
	return &api.Event{Index: x.Index, N: x.N, At: x.At, Kind: x.Kind, Path: x.Path, Node: x.Node, Verdict: x.Verdict, Sentence: x.Sentence, Decision: x.Decision}
}
var _ = func(x *api.Expected) *api.Expected {
	var _ *string = &x.IfMatch
	var _ *string = &x.IfNoneMatch
	return &api.Expected{IfMatch: x.IfMatch, IfNoneMatch: x.IfNoneMatch}
}
var _ func(string, supervisor.Spec, string) (api.Explanation, error) = api.Explain
var _ = func(x *api.Explained) *api.Explained {
	var _ *string = &x.Path
	var _ *bool = &x.Exclusive
	var _ *string = &x.By
	var _ *string = &x.Note
	var _ *[]api.Gap = &x.Gaps
	return &api.Explained{Path: x.Path, Exclusive: x.Exclusive, By: x.By, Note: x.Note, Gaps: x.Gaps}
}
var _ = func(x *api.Explanation) *api.Explanation {
	var _ *string = &x.Profile
	var _ *[]api.Explained = &x.Children
	return &api.Explanation{Profile: x.Profile, Children: x.Children}
}
var _ = func(x *api.File) *api.File {
	var _ *[]byte = &x.RawBody
	return &api.File{RawBody: x.RawBody}
}
var _ = func(x *api.Gap) *api.Gap {
	var _ *string = &x.Fault
	var _ *time.Duration = &x.Longest
	var _ *[]api.GapTerm = &x.Terms
	var _ *string = &x.Note
	return &api.Gap{Fault: x.Fault, Longest: x.Longest, Terms: x.Terms, Note: x.Note}
}
var _ = func(x *api.GapTerm) *api.GapTerm {
	var _ *time.Duration = &x.Time
	var _ *string = &x.What
	return &api.GapTerm{Time: x.Time, What: x.What}
}
var _ = func(x *api.Hash) *api.Hash {
	var _ *uint64 = &x.Index
	var _ *string = &x.Hash
	return &api.Hash{Index: x.Index, Hash: x.Hash}
}
var _ = func(x *api.Health) *api.Health {
	var _ *string = &x.Status
	var _ *string = &x.Node
	var _ *string = &x.Leader
	var _ *bool = &x.Leads
	var _ *uint64 = &x.Index
	return &api.Health{Status: x.Status, Node: x.Node, Leader: x.Leader, Leads: x.Leads, Index: x.Index}
}
var _ = func(x *api.LogLine) *api.LogLine {
	var _ *string = &x.Stream
	var _ *string = &x.Text
	return &api.LogLine{Stream: x.Stream, Text: x.Text}
}
var _ interface {
	Logs(context.Context, string, runner.LogOptions, func(runner.LogLine) error) error
} = api.LogReader(nil)
var _ = func(x *api.Mistake) *api.Mistake {
	var _ *string = &x.Message
	var _ *string = &x.Location
	var _ *int = &x.Line
	var _ *int = &x.Column
	var _ *string = &x.Text
	var _ *string = &x.Hint
	var _ *string = &x.Path
	return &api.Mistake{Message: x.Message, Location: x.Location, Line: x.Line, Column: x.Column, Text: x.Text, Hint: x.Hint, Path: x.Path}
}
var _ func(api.Config) (*api.Server, error) = api.New
var _ = func(x *api.NodeStatus) *api.NodeStatus {
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *string = &x.Address
	var _ *string = &x.Status
	var _ *bool = &x.Voter
	var _ *bool = &x.Leader
	var _ *string = &x.Health
	var _ *string = &x.Circuit
	var _ *int = &x.Children
	var _ *map[string]string = &x.Labels
	var _ *string = &x.Reason
	var _ *string = &x.Version
	var _ *string = &x.API
	var _ **api.Paused = &x.Paused
	return &api.NodeStatus{ID: x.ID, Name: x.Name, Address: x.Address, Status: x.Status, Voter: x.Voter, Leader: x.Leader, Health: x.Health, Circuit: x.Circuit, Children: x.Children, Labels: x.Labels, Reason: x.Reason, Version: x.Version, API: x.API, Paused: x.Paused}
}
var _ func([]byte) ([]byte, error) = api.OpenSnapshot
var _ = func(x *api.PathInput) *api.PathInput {
	var _ *api.Asked = &x.Asked
	var _ *string = &x.Path
	return &api.PathInput{Asked: x.Asked, Path: x.Path}
}
var _ = func(x *api.PauseNode) *api.PauseNode {
	var _ *string = &x.For
	var _ *string = &x.Why
	return &api.PauseNode{For: x.For, Why: x.Why}
}
var _ = func(x *api.Paused) *api.Paused {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *time.Time = &x.Since
	var _ **time.Time = &x.Until
	return &api.Paused{Path: x.Path, Node: x.Node, By: x.By, Why: x.Why, Since: x.Since, Until: x.Until}
}
var _ = func(x *api.Peer) *api.Peer {
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *string = &x.Address
	var _ *bool = &x.Voter
	var _ *bool = &x.Leader
	return &api.Peer{ID: x.ID, Name: x.Name, Address: x.Address, Voter: x.Voter, Leader: x.Leader}
}
var _ = func(x *api.Plan) *api.Plan {
	var _ *string = &x.Tree
	var _ *bool = &x.New
	var _ *string = &x.Tag
	var _ *[]spec.Change = &x.Changes
	var _ *[]string = &x.Notes
	return &api.Plan{Tree: x.Tree, New: x.New, Tag: x.Tag, Changes: x.Changes, Notes: x.Notes}
}
var _ = func(x *api.Problem) *api.Problem {
	var _ *string = &x.Title
	var _ *int = &x.Status
	var _ *string = &x.Code
	var _ *string = &x.Detail
	var _ *[]api.Mistake = &x.Errors
	return &api.Problem{Title: x.Title, Status: x.Status, Code: x.Code, Detail: x.Detail, Errors: x.Errors}
}
var _ func(*api.Problem, string) string = (*api.Problem).ContentType
var _ func(*api.Problem) string = (*api.Problem).Error
var _ func(*api.Problem) http.Header = (*api.Problem).GetHeaders
var _ func(*api.Problem) int = (*api.Problem).GetStatus
var _ = func(x *api.RaftServer) *api.RaftServer {
	var _ *string = &x.ID
	var _ *string = &x.Address
	var _ *bool = &x.Voter
	return &api.RaftServer{ID: x.ID, Address: x.Address, Voter: x.Voter}
}
var _ = func(x *api.Refusal) *api.Refusal {
	var _ *string = &x.Node
	var _ *string = &x.Reason
	return &api.Refusal{Node: x.Node, Reason: x.Reason}
}
var _ = func(x *api.ResumeNode) *api.ResumeNode {
	var _ *string = &x.Why
	return &api.ResumeNode{Why: x.Why}
}
var _ = func(x *api.Rollout) *api.Rollout {
	var _ *string = &x.Status
	var _ *int = &x.Done
	var _ *int = &x.Total
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *[]string = &x.Trying
	var _ **time.Time = &x.Until
	return &api.Rollout{Status: x.Status, Done: x.Done, Total: x.Total, By: x.By, Why: x.Why, Trying: x.Trying, Until: x.Until}
}
var _ = func(x *api.Says) *api.Says {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *int = &x.PID
	var _ *string = &x.Status
	var _ *string = &x.NotReady
	var _ *string = &x.Health
	var _ *string = &x.Severity
	var _ *string = &x.Reason
	return &api.Says{Path: x.Path, Node: x.Node, PID: x.PID, Status: x.Status, NotReady: x.NotReady, Health: x.Health, Severity: x.Severity, Reason: x.Reason}
}
var _ = func(x *api.Scale) *api.Scale {
	var _ *string = &x.Path
	var _ *int = &x.Size
	return &api.Scale{Path: x.Path, Size: x.Size}
}
var _ func([]byte) []byte = api.SealSnapshot
var _ api.Server
var _ func(*api.Server) http.Handler = (*api.Server).Handler
var _ func(*api.Server, context.Context, ...net.Listener) error = (*api.Server).Run
var _ = func(x *api.Status) *api.Status {
	var _ *api.ClusterStatus = &x.Cluster
	var _ *[]api.NodeStatus = &x.Nodes
	var _ *[]api.TreeStatus = &x.Trees
	return &api.Status{Cluster: x.Cluster, Nodes: x.Nodes, Trees: x.Trees}
}
var _ = func(x *api.Transfer) *api.Transfer {
	var _ *string = &x.To
	return &api.Transfer{To: x.To}
}
var _ = func(x *api.TreeStatus) *api.TreeStatus {
	var _ *string = &x.Name
	var _ *string = &x.Status
	var _ *[]api.ChildStatus = &x.Children
	var _ **api.Paused = &x.Paused
	var _ **api.Rollout = &x.Rollout
	var _ *[]string = &x.After
	var _ *[]api.Awaited = &x.WaitsFor
	return &api.TreeStatus{Name: x.Name, Status: x.Status, Children: x.Children, Paused: x.Paused, Rollout: x.Rollout, After: x.After, WaitsFor: x.WaitsFor}
}
var _ = func(x *api.Version) *api.Version {
	var _ *string = &x.Version
	var _ *string = &x.Go
	var _ *int = &x.Schema
	return &api.Version{Version: x.Version, Go: x.Go, Schema: x.Schema}
}
var _ = func(x *api.Waiting) *api.Waiting {
	var _ *string = &x.Why
	var _ *[]api.Refusal = &x.Refusals
	return &api.Waiting{Why: x.Why, Refusals: x.Refusals}
}
var _ = func(x *api.Why) *api.Why {
	var _ *api.ChildStatus = &x.Child
	var _ *supervisor.Budget = &x.Budget
	var _ *[]supervisor.Decision = &x.Decisions
	var _ **api.Waiting = &x.Waiting
	var _ *[]api.Awaited = &x.WaitsFor
	return &api.Why{Child: x.Child, Budget: x.Budget, Decisions: x.Decisions, Waiting: x.Waiting, WaitsFor: x.WaitsFor}
}
var _ = func(x *api.Written) *api.Written {
	var _ *string = &x.Key
	var _ *string = &x.By
	return &api.Written{Key: x.Key, By: x.By}
}

// Package api/client.
var _ api_client.Client
var _ func(*api_client.Client, context.Context, string, string, string) (api.Done, error) = (*api_client.Client).Apply
var _ func(*api_client.Client, string) *api_client.Client = (*api_client.Client).As
var _ func(*api_client.Client) = (*api_client.Client).Close
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).Delete
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).Drain
var _ func(*api_client.Client, context.Context, string) (api.Epoch, error) = (*api_client.Client).Epoch
var _ func(*api_client.Client, context.Context, string, int) ([]api.Event, error) = (*api_client.Client).Events
var _ func(*api_client.Client, context.Context, string) (api.Explanation, error) = (*api_client.Client).Explain
var _ func(*api_client.Client, context.Context, string, func(api.Event) error) error = (*api_client.Client).Follow
var _ func(*api_client.Client, context.Context) (api.Hash, error) = (*api_client.Client).Hash
var _ func(*api_client.Client, context.Context) (api.Health, error) = (*api_client.Client).Health
var _ func(*api_client.Client, string) *api_client.Client = (*api_client.Client).If
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).Leave
var _ func(*api_client.Client, context.Context, string, api_client.LogOptions, func(api.LogLine) error) error = (*api_client.Client).Logs
var _ func(*api_client.Client, context.Context) ([]api.NodeStatus, error) = (*api_client.Client).Nodes
var _ func(*api_client.Client, context.Context, string, string) (api.Done, error) = (*api_client.Client).Pause
var _ func(*api_client.Client, context.Context, string, time.Duration, string) (api.Done, error) = (*api_client.Client).PauseNode
var _ func(*api_client.Client, context.Context) ([]api.Peer, error) = (*api_client.Client).Peers
var _ func(*api_client.Client, context.Context, string) (api.Plan, error) = (*api_client.Client).Plan
var _ func(*api_client.Client, context.Context, string, string) (api.Done, error) = (*api_client.Client).Reset
var _ func(*api_client.Client, context.Context, io.Reader) (api.Done, error) = (*api_client.Client).RestoreSnapshot
var _ func(*api_client.Client, context.Context, string, string) (api.Done, error) = (*api_client.Client).Resume
var _ func(*api_client.Client, context.Context, string, string) (api.Done, error) = (*api_client.Client).ResumeNode
var _ func(*api_client.Client, context.Context, supervisor.RolloutVerb, string) (api.Done, error) = (*api_client.Client).Rollout
var _ func(*api_client.Client, context.Context, io.Writer) error = (*api_client.Client).SaveSnapshot
var _ func(*api_client.Client, context.Context, string, string) ([]api.Says, error) = (*api_client.Client).Says
var _ func(*api_client.Client, context.Context, string, int) (api.Done, error) = (*api_client.Client).Scale
var _ func(*api_client.Client, context.Context, string) (string, error) = (*api_client.Client).Spec
var _ func(*api_client.Client) *api_client.Client = (*api_client.Client).Stale
var _ func(*api_client.Client, context.Context) (api.Status, error) = (*api_client.Client).Status
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).Transfer
var _ func(*api_client.Client, context.Context, string) (api.TreeStatus, error) = (*api_client.Client).Tree
var _ func(*api_client.Client, context.Context) ([]api.TreeStatus, error) = (*api_client.Client).Trees
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).Undrain
var _ func(*api_client.Client, context.Context, string, string, string) (api.Done, error) = (*api_client.Client).Verb
var _ func(*api_client.Client, context.Context) (api.Version, error) = (*api_client.Client).Version
var _ func(*api_client.Client, context.Context, string) (api.Why, error) = (*api_client.Client).Why
var _ = func(x *api_client.Config) *api_client.Config {
	var _ *string = &x.API
	var _ *string = &x.Socket
	var _ *time.Duration = &x.Timeout
	var _ **http.Client = &x.HTTP
	var _ *string = &x.By
	var _ **supervisor_breaker.CircuitBreaker = &x.Breaker
	return &api_client.Config{API: x.API, Socket: x.Socket, Timeout: x.Timeout, HTTP: x.HTTP, By: x.By, Breaker: x.Breaker}
}
var _ func(api_client.Config) error = (api_client.Config).Validate
var _ = func(x *api_client.LogOptions) *api_client.LogOptions {
	var _ *bool = &x.Follow
	var _ *int = &x.Tail
	var _ *string = &x.Stream
	var _ *string = &x.Node
	return &api_client.LogOptions{Follow: x.Follow, Tail: x.Tail, Stream: x.Stream, Node: x.Node}
}
var _ func(api_client.Config) (*api_client.Client, error) = api_client.New

// Package cluster.
var _ = func(x *cluster.Config) *cluster.Config {
	var _ *link.Node = &x.Self
	var _ *string = &x.ClusterID
	var _ *[]byte = &x.Key
	var _ *gossip.Profile = &x.Profile
	var _ *bool = &x.Bootstrap
	var _ **cluster_raftstore.Store = &x.Store
	var _ *net.Listener = &x.Listener
	var _ *func(context.Context, string) (net.Conn, error) = &x.Dial
	var _ *cluster.Gossip = &x.Gossip
	var _ **function.Registry = &x.Functions
	var _ *uint64 = &x.SnapshotEvery
	var _ *uint64 = &x.ChecksumEvery
	var _ *func(uint64, uint64, []byte) = &x.Applied
	var _ *func() time.Duration = &x.Clock
	var _ *func(error) = &x.Fatal
	var _ **slog.Logger = &x.Logger
	return &cluster.Config{Self: x.Self, ClusterID: x.ClusterID, Key: x.Key, Profile: x.Profile, Bootstrap: x.Bootstrap, Store: x.Store, Listener: x.Listener, Dial: x.Dial, Gossip: x.Gossip, Functions: x.Functions, SnapshotEvery: x.SnapshotEvery, ChecksumEvery: x.ChecksumEvery, Applied: x.Applied, Clock: x.Clock, Fatal: x.Fatal, Logger: x.Logger}
}
var _ func(cluster.Config) error = (cluster.Config).Validate
var _ cluster.Decider
var _ func(*cluster.Decider, fsm.View, time.Duration, map[string]cluster.Seen) []fsm.Command = (*cluster.Decider).Next
var _ = func(x *cluster.Delays) *cluster.Delays {
	var _ *time.Duration = &x.Detect
	var _ *time.Duration = &x.Trip
	var _ *time.Duration = &x.Election
	var _ *time.Duration = &x.Asked
	var _ *time.Duration = &x.Heard
	var _ *time.Duration = &x.Dial
	return &cluster.Delays{Detect: x.Detect, Trip: x.Trip, Election: x.Election, Asked: x.Asked, Heard: x.Heard, Dial: x.Dial}
}
var _ func(gossip.Profile, bool) cluster.Delays = cluster.DelaysOf
var _ *error = &cluster.ErrBusy
var _ *error = &cluster.ErrNotLeader
var _ *error = &cluster.ErrStopping
var _ *error = &cluster.ErrTooLarge
var _ *error = &cluster.ErrUncertain
var _ func(fsm.View, string) (placement.Result, bool) = cluster.Explain
var _ = isString[cluster.Fault]
var _ *[]cluster.Fault = &cluster.Faults
var _ *function.Func = (*cluster.Func)(nil)
var _ = func(x *cluster.Gap) *cluster.Gap {
	var _ *cluster.Fault = &x.Fault
	var _ *[]cluster.Term = &x.Terms
	var _ *string = &x.Note
	return &cluster.Gap{Fault: x.Fault, Terms: x.Terms, Note: x.Note}
}
var _ func(cluster.Gap) time.Duration = (cluster.Gap).Length
var _ func(string, bool) ([]cluster.Gap, error) = cluster.GapsOf
var _ interface {
	Changed() <-chan struct{}
	Members() []gossip.Member
} = cluster.Gossip(nil)
var _ *function.Life = (*cluster.Life)(nil)
var _ func(cluster.Config) (*cluster.Node, error) = cluster.New
var _ func(cluster.Times) *cluster.Decider = cluster.NewDecider
var _ cluster.Node
var _ func(*cluster.Node, context.Context) (link.Link, error) = (*cluster.Node).Connect
var _ func(*cluster.Node, context.Context, string, string) (net.Conn, error) = (*cluster.Node).DialHTTP
var _ func(*cluster.Node) net.Listener = (*cluster.Node).HTTP
var _ func(*cluster.Node) (string, string) = (*cluster.Node).Leader
var _ func(*cluster.Node) bool = (*cluster.Node).Leads
var _ func(*cluster.Node, context.Context, string, string) error = (*cluster.Node).Leave
var _ func(*cluster.Node) <-chan struct{} = (*cluster.Node).Left
var _ func(*cluster.Node) *fsm.Machine = (*cluster.Node).Machine
var _ func(*cluster.Node) []gossip.Member = (*cluster.Node).Members
var _ func(*cluster.Node, string, cluster.Func) error = (*cluster.Node).Register
var _ func(*cluster.Node, context.Context, []byte) error = (*cluster.Node).RestoreSnapshot
var _ func(*cluster.Node, context.Context) error = (*cluster.Node).Run
var _ func(*cluster.Node, context.Context) ([]byte, error) = (*cluster.Node).SaveSnapshot
var _ func(*cluster.Node) []raft.Server = (*cluster.Node).Servers
var _ func(*cluster.Node) (uint64, bool) = (*cluster.Node).Serves
var _ func(*cluster.Node) map[string]string = (*cluster.Node).Stats
var _ func(*cluster.Node, context.Context, fsm.Command) (fsm.Result, error) = (*cluster.Node).Submit
var _ func(*cluster.Node) uint64 = (*cluster.Node).Term
var _ func(*cluster.Node, context.Context, string) error = (*cluster.Node).Transfer
var _ func(*cluster.Node, context.Context) error = (*cluster.Node).Verify
var _ func(*cluster.Node) <-chan struct{} = (*cluster.Node).Watch
var _ func(fsm.View) string = cluster.Paced
var _ func(*cluster_raftstore.Store, *fsm.Machine, uint64, func(index uint64, data []byte) error) error = cluster.ReadLog
var _ func(*cluster_raftstore.Store, string, string) error = cluster.Recover
var _ func(*cluster_raftstore.Store) (*fsm.Machine, error) = cluster.Replay
var _ func(*cluster_raftstore.Store, uint64) (*fsm.Machine, error) = cluster.ReplayTo
var _ = func(x *cluster.Seen) *cluster.Seen {
	var _ *bool = &x.Session
	var _ *time.Duration = &x.Silent
	var _ *time.Duration = &x.Apart
	var _ *bool = &x.Dead
	var _ *time.Duration = &x.DeadFor
	var _ *bool = &x.Leased
	var _ *bool = &x.Overdue
	return &cluster.Seen{Session: x.Session, Silent: x.Silent, Apart: x.Apart, Dead: x.Dead, DeadFor: x.DeadFor, Leased: x.Leased, Overdue: x.Overdue}
}
var _ = func(x *cluster.Term) *cluster.Term {
	var _ *time.Duration = &x.Time
	var _ *string = &x.What
	return &cluster.Term{Time: x.Time, What: x.What}
}
var _ = func(x *cluster.Times) *cluster.Times {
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
	return &cluster.Times{Heartbeat: x.Heartbeat, Election: x.Election, Lease: x.Lease, Commit: x.Commit, Tick: x.Tick, Ping: x.Ping, Grace: x.Grace, Return: x.Return, Silence: x.Silence, Unreachable: x.Unreachable, Alone: x.Alone, Stall: x.Stall, Steward: x.Steward, Stable: x.Stable, Renew: x.Renew, Soft: x.Soft, Fence: x.Fence, Kill: x.Kill, Slack: x.Slack}
}
var _ func(cluster.Times) time.Duration = (cluster.Times).Hush
var _ func(cluster.Times) time.Duration = (cluster.Times).W
var _ func(gossip.Profile) cluster.Times = cluster.TimesOf
var _ func(int) int = cluster.VotersOf

// Package cluster/mux.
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
	var _ **slog.Logger = &x.Logger
	return &cluster_mux.Config{Listener: x.Listener, Self: x.Self, HandshakeTimeout: x.HandshakeTimeout, MaxPending: x.MaxPending, MaxPerIP: x.MaxPerIP, Backlog: x.Backlog, MaxPerPeer: x.MaxPerPeer, MaxConns: x.MaxConns, Starts: x.Starts, Logger: x.Logger}
}
var _ func(cluster_mux.Config) error = (cluster_mux.Config).Validate
var _ = func(x *cluster_mux.Conn) *cluster_mux.Conn {
	var _ *net.Conn = &x.Conn
	return &cluster_mux.Conn{Conn: x.Conn}
}
var _ func(*cluster_mux.Conn) error = (*cluster_mux.Conn).Close
var _ func(*cluster_mux.Conn) net.Addr = (*cluster_mux.Conn).LocalAddr
var _ func(*cluster_mux.Conn) net.Conn = (*cluster_mux.Conn).NetConn
var _ func(*cluster_mux.Conn) string = (*cluster_mux.Conn).Peer
var _ func(*cluster_mux.Conn) cluster_mux.Purpose = (*cluster_mux.Conn).Purpose
var _ func(*cluster_mux.Conn, []byte) (int, error) = (*cluster_mux.Conn).Read
var _ func(*cluster_mux.Conn) net.Addr = (*cluster_mux.Conn).RemoteAddr
var _ func(*cluster_mux.Conn, time.Time) error = (*cluster_mux.Conn).SetDeadline
var _ func(*cluster_mux.Conn, time.Time) error = (*cluster_mux.Conn).SetReadDeadline
var _ func(*cluster_mux.Conn, time.Time) error = (*cluster_mux.Conn).SetWriteDeadline
var _ func(*cluster_mux.Conn, []byte) (int, error) = (*cluster_mux.Conn).Write
var _ = func(x *cluster_mux.Dialer) *cluster_mux.Dialer {
	var _ *func(context.Context, string) (net.Conn, error) = &x.Dial
	var _ *cluster_mux.Identity = &x.Self
	var _ *cluster_mux.Starts = &x.Starts
	var _ *time.Duration = &x.HandshakeTimeout
	return &cluster_mux.Dialer{Dial: x.Dial, Self: x.Self, Starts: x.Starts, HandshakeTimeout: x.HandshakeTimeout}
}
var _ func(*cluster_mux.Dialer, context.Context, string, string, cluster_mux.Purpose) (net.Conn, error) = (*cluster_mux.Dialer).DialNode
var _ func(*cluster_mux.Dialer, context.Context, string, cluster_mux.Purpose) (net.Conn, error) = (*cluster_mux.Dialer).DialPurpose
var _ *error = &cluster_mux.ErrHungUp
var _ *error = &cluster_mux.ErrMalformed
var _ *error = &cluster_mux.ErrNoService
var _ *error = &cluster_mux.ErrNotSelfware
var _ *error = &cluster_mux.ErrStale
var _ *error = &cluster_mux.ErrVersion
var _ *error = &cluster_mux.ErrWrongCluster
var _ *error = &cluster_mux.ErrWrongKey
var _ *error = &cluster_mux.ErrWrongNode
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
var _ cluster_mux.Mux
var _ func(*cluster_mux.Mux, cluster_mux.Purpose) net.Listener = (*cluster_mux.Mux).Listener
var _ func(*cluster_mux.Mux, context.Context) error = (*cluster_mux.Mux).Run
var _ func(*cluster_mux.Mux) cluster_mux.Stats = (*cluster_mux.Mux).Stats
var _ func(cluster_mux.Config) (*cluster_mux.Mux, error) = cluster_mux.New
var _ func() []byte = cluster_mux.NewKey
var _ func(string) (cluster_mux.Token, error) = cluster_mux.ParseToken
var _ = isUint8[cluster_mux.Purpose]
var _ func(cluster_mux.Purpose) string = (cluster_mux.Purpose).String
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
var _ = func(x *cluster_mux.Stats) *cluster_mux.Stats {
	var _ *int = &x.Pending
	var _ *int = &x.Open
	var _ *uint64 = &x.Accepted
	var _ *uint64 = &x.Refused
	var _ *uint64 = &x.Evicted
	return &cluster_mux.Stats{Pending: x.Pending, Open: x.Open, Accepted: x.Accepted, Refused: x.Refused, Evicted: x.Evicted}
}
var _ = func(x *cluster_mux.Token) *cluster_mux.Token {
	var _ *string = &x.ClusterID
	var _ *[]byte = &x.Key
	return &cluster_mux.Token{ClusterID: x.ClusterID, Key: x.Key}
}
var _ func(cluster_mux.Token) string = (cluster_mux.Token).Encode
var _ func(cluster_mux.Token) slog.Value = (cluster_mux.Token).LogValue
var _ func(cluster_mux.Token) string = (cluster_mux.Token).String

// Package cluster/raftnet.
var _ = func(x *cluster_raftnet.Config) *cluster_raftnet.Config {
	var _ *raft.StreamLayer = &x.Layer
	var _ *time.Duration = &x.Timeout
	var _ *raft.ServerAddressProvider = &x.Provider
	var _ **slog.Logger = &x.Logger
	return &cluster_raftnet.Config{Layer: x.Layer, Timeout: x.Timeout, Provider: x.Provider, Logger: x.Logger}
}
var _ func(cluster_raftnet.Config) error = (cluster_raftnet.Config).Validate
var _ cluster_raftnet.Layer
var _ func(*cluster_raftnet.Layer) (net.Conn, error) = (*cluster_raftnet.Layer).Accept
var _ func(*cluster_raftnet.Layer) net.Addr = (*cluster_raftnet.Layer).Addr
var _ func(*cluster_raftnet.Layer) error = (*cluster_raftnet.Layer).Close
var _ func(*cluster_raftnet.Layer, raft.ServerAddress, time.Duration) (net.Conn, error) = (*cluster_raftnet.Layer).Dial
var _ = func(x *cluster_raftnet.LayerConfig) *cluster_raftnet.LayerConfig {
	var _ *net.Listener = &x.Listener
	var _ *func(context.Context, string, string) (net.Conn, error) = &x.Dial
	var _ *string = &x.Advertise
	return &cluster_raftnet.LayerConfig{Listener: x.Listener, Dial: x.Dial, Advertise: x.Advertise}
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
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress, *raft.InstallSnapshotRequest, *raft.InstallSnapshotResponse, io.Reader) error = (*cluster_raftnet.Transport).InstallSnapshot
var _ func(*cluster_raftnet.Transport) bool = (*cluster_raftnet.Transport).IsShutdown
var _ func(*cluster_raftnet.Transport) raft.ServerAddress = (*cluster_raftnet.Transport).LocalAddr
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress, *raft.RequestPreVoteRequest, *raft.RequestPreVoteResponse) error = (*cluster_raftnet.Transport).RequestPreVote
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress, *raft.RequestVoteRequest, *raft.RequestVoteResponse) error = (*cluster_raftnet.Transport).RequestVote
var _ func(*cluster_raftnet.Transport, func(raft.RPC)) = (*cluster_raftnet.Transport).SetHeartbeatHandler
var _ func(*cluster_raftnet.Transport, raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest, *raft.TimeoutNowResponse) error = (*cluster_raftnet.Transport).TimeoutNow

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
var _ func(*cluster_raftstore.Store) error = (*cluster_raftstore.Store).Close
var _ func(*cluster_raftstore.Store, uint64, uint64) error = (*cluster_raftstore.Store).DeleteRange
var _ func(*cluster_raftstore.Store) error = (*cluster_raftstore.Store).Err
var _ func(*cluster_raftstore.Store) (uint64, error) = (*cluster_raftstore.Store).FirstIndex
var _ func(*cluster_raftstore.Store, []byte) ([]byte, error) = (*cluster_raftstore.Store).Get
var _ func(*cluster_raftstore.Store, uint64, *raft.Log) error = (*cluster_raftstore.Store).GetLog
var _ func(*cluster_raftstore.Store, []byte) (uint64, error) = (*cluster_raftstore.Store).GetUint64
var _ func(*cluster_raftstore.Store) (uint64, uint64, error) = (*cluster_raftstore.Store).Holds
var _ func(*cluster_raftstore.Store) (uint64, error) = (*cluster_raftstore.Store).LastIndex
var _ func(*cluster_raftstore.Store, []byte, []byte) error = (*cluster_raftstore.Store).Set
var _ func(*cluster_raftstore.Store, []byte, uint64) error = (*cluster_raftstore.Store).SetUint64
var _ func(*cluster_raftstore.Store) raft.SnapshotStore = (*cluster_raftstore.Store).Snapshots
var _ func(*cluster_raftstore.Store, *raft.Log) error = (*cluster_raftstore.Store).StoreLog
var _ func(*cluster_raftstore.Store, []*raft.Log) error = (*cluster_raftstore.Store).StoreLogs

// Package fence.
var _ *error = &fence.ErrStale
var _ fence.File
var _ func(*fence.File, context.Context, fence.Token, func() error) error = (*fence.File).Do
var _ func(*fence.File, context.Context) (fence.Token, error) = (*fence.File).Load
var _ func(*fence.File, context.Context, fence.Token, fence.Token) (bool, error) = (*fence.File).Swap
var _ func() (fence.Token, error) = fence.FromEnv
var _ fence.Guard
var _ func(*fence.Guard, context.Context, fence.Token) error = (*fence.Guard).Check
var _ fence.Memory
var _ func(*fence.Memory, context.Context) (fence.Token, error) = (*fence.Memory).Load
var _ func(*fence.Memory, context.Context, fence.Token, fence.Token) (bool, error) = (*fence.Memory).Swap
var _ func(fence.Store) *fence.Guard = fence.New
var _ func(string) *fence.File = fence.NewFile
var _ func(string) (fence.Token, error) = fence.Parse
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
var _ = func(x *fsm.Awaited) *fsm.Awaited {
	var _ *string = &x.Path
	var _ *string = &x.Why
	var _ *bool = &x.Missing
	return &fsm.Awaited{Path: x.Path, Why: x.Why, Missing: x.Missing}
}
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
	var _ *[]supervisor.ChildEvent = &x.Events
	var _ *[]supervisor.Assign = &x.Assign
	var _ **fsm.NodeUp = &x.Up
	var _ **fsm.NodeRef = &x.Node
	var _ **supervisor.Spec = &x.Tree
	var _ *string = &x.Name
	var _ **fsm.Verb = &x.Verb
	var _ *string = &x.By
	var _ **link.Sum = &x.Sum
	var _ *string = &x.If
	var _ **fsm.Scale = &x.Scale
	var _ **link.Health = &x.Health
	var _ **fsm.PauseNode = &x.Pause
	return &fsm.Command{Type: x.Type, Request: x.Request, Init: x.Init, Events: x.Events, Assign: x.Assign, Up: x.Up, Node: x.Node, Tree: x.Tree, Name: x.Name, Verb: x.Verb, By: x.By, Sum: x.Sum, If: x.If, Scale: x.Scale, Health: x.Health, Pause: x.Pause}
}
var _ func([]byte) (fsm.Entry, error) = fsm.DecodeEntry
var _ func(link.Sum, link.Sum) error = fsm.Differ
var _ = func(x *fsm.Diverged) *fsm.Diverged {
	var _ *uint64 = &x.Index
	var _ *string = &x.Ours
	var _ *string = &x.Theirs
	return &fsm.Diverged{Index: x.Index, Ours: x.Ours, Theirs: x.Theirs}
}
var _ func(*fsm.Diverged) string = (*fsm.Diverged).Error
var _ = func(x *fsm.Entry) *fsm.Entry {
	var _ *uint8 = &x.Schema
	var _ *time.Duration = &x.Time
	var _ *int64 = &x.Wall
	var _ *[]fsm.Command = &x.Commands
	return &fsm.Entry{Schema: x.Schema, Time: x.Time, Wall: x.Wall, Commands: x.Commands}
}
var _ func(fsm.Entry) ([]byte, error) = (fsm.Entry).Encode
var _ *error = &fsm.ErrChanged
var _ *error = &fsm.ErrLeft
var _ *error = &fsm.ErrUnknownNode
var _ *error = &fsm.ErrUnknownTree
var _ = func(x *fsm.Init) *fsm.Init {
	var _ *string = &x.ClusterID
	var _ *uint64 = &x.Generation
	return &fsm.Init{ClusterID: x.ClusterID, Generation: x.Generation}
}
var _ = isString[fsm.Kind]
var _ fsm.Machine
var _ func(*fsm.Machine) uint64 = (*fsm.Machine).Agreed
var _ func(*fsm.Machine, uint64, []byte) ([]fsm.Result, error) = (*fsm.Machine).Apply
var _ func(*fsm.Machine) (uint64, string, error) = (*fsm.Machine).Hash
var _ func(*fsm.Machine, time.Duration) = (*fsm.Machine).Raise
var _ func(*fsm.Machine, []byte) error = (*fsm.Machine).Restore
var _ func(*fsm.Machine) ([]byte, error) = (*fsm.Machine).Snapshot
var _ func(*fsm.Machine, []byte, time.Duration, time.Duration) ([]byte, error) = (*fsm.Machine).Successor
var _ func(*fsm.Machine) (link.Sum, bool) = (*fsm.Machine).Sum
var _ func(*fsm.Machine) ([]string, bool) = (*fsm.Machine).TakeChanged
var _ func(*fsm.Machine, func(fsm.View)) = (*fsm.Machine).View
var _ func() *fsm.Machine = fsm.New
var _ = func(x *fsm.Node) *fsm.Node {
	var _ *link.Node = &x.Node
	var _ *fsm.NodeState = &x.State
	var _ *bool = &x.Draining
	var _ *time.Duration = &x.Since
	var _ *string = &x.Reason
	var _ *bool = &x.Fenced
	var _ *bool = &x.Succeeded
	var _ *link.Health = &x.Health
	var _ **fsm.NodePause = &x.Paused
	return &fsm.Node{Node: x.Node, State: x.State, Draining: x.Draining, Since: x.Since, Reason: x.Reason, Fenced: x.Fenced, Succeeded: x.Succeeded, Health: x.Health, Paused: x.Paused}
}
var _ func(*fsm.Node) bool = (*fsm.Node).Eligible
var _ func(*fsm.Node) bool = (*fsm.Node).Unfenced
var _ = func(x *fsm.NodePause) *fsm.NodePause {
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *time.Duration = &x.Since
	var _ *time.Duration = &x.Until
	return &fsm.NodePause{By: x.By, Why: x.Why, Since: x.Since, Until: x.Until}
}
var _ = func(x *fsm.NodeRef) *fsm.NodeRef {
	var _ *string = &x.ID
	var _ *string = &x.Boot
	var _ *string = &x.Reason
	var _ *bool = &x.On
	var _ *bool = &x.Leased
	var _ *bool = &x.Apart
	return &fsm.NodeRef{ID: x.ID, Boot: x.Boot, Reason: x.Reason, On: x.On, Leased: x.Leased, Apart: x.Apart}
}
var _ = isString[fsm.NodeState]
var _ = func(x *fsm.NodeUp) *fsm.NodeUp {
	var _ *link.Node = &x.Node
	var _ *[]supervisor.Ref = &x.Lives
	var _ *bool = &x.Apart
	return &fsm.NodeUp{Node: x.Node, Lives: x.Lives, Apart: x.Apart}
}
var _ = func(x *fsm.PauseNode) *fsm.PauseNode {
	var _ *string = &x.Node
	var _ *time.Duration = &x.For
	var _ *string = &x.Why
	var _ *bool = &x.Due
	return &fsm.PauseNode{Node: x.Node, For: x.For, Why: x.Why, Due: x.Due}
}
var _ = func(x *fsm.Record) *fsm.Record {
	var _ *uint64 = &x.Index
	var _ *int = &x.N
	var _ *time.Duration = &x.Time
	var _ *int64 = &x.Wall
	var _ *fsm.Kind = &x.Kind
	var _ *string = &x.Node
	var _ **supervisor.Decision = &x.Decision
	var _ *string = &x.Sentence
	return &fsm.Record{Index: x.Index, N: x.N, Time: x.Time, Wall: x.Wall, Kind: x.Kind, Node: x.Node, Decision: x.Decision, Sentence: x.Sentence}
}
var _ func(uint64) uint64 = fsm.Recovered
var _ = func(x *fsm.Result) *fsm.Result {
	var _ *uint64 = &x.Index
	var _ *error = &x.Err
	var _ *[]supervisor.Decision = &x.Decisions
	return &fsm.Result{Index: x.Index, Err: x.Err, Decisions: x.Decisions}
}
var _ = func(x *fsm.Scale) *fsm.Scale {
	var _ *string = &x.Path
	var _ *int = &x.Size
	return &fsm.Scale{Path: x.Path, Size: x.Size}
}
var _ func(supervisor.Spec) string = fsm.Tag
var _ = isUint8[fsm.Type]
var _ = func(x *fsm.Used) *fsm.Used {
	var _ *int64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *int = &x.Children
	return &fsm.Used{CPU: x.CPU, Memory: x.Memory, Children: x.Children}
}
var _ = func(x *fsm.Verb) *fsm.Verb {
	var _ *string = &x.Verb
	var _ *string = &x.Path
	var _ *string = &x.To
	var _ *string = &x.Why
	return &fsm.Verb{Verb: x.Verb, Path: x.Path, To: x.To, Why: x.Why}
}
var _ fsm.View
var _ func(fsm.View) map[string][]string = (fsm.View).Apart
var _ func(fsm.View, string) []fsm.Awaited = (fsm.View).Awaits
var _ func(fsm.View, *supervisor.Spec) error = (fsm.View).Circle
var _ func(fsm.View, string, time.Duration) fsm.Circuit = (fsm.View).Circuit
var _ func(fsm.View) time.Duration = (fsm.View).Clock
var _ func(fsm.View) string = (fsm.View).ClusterID
var _ func(fsm.View, string) []string = (fsm.View).Dependents
var _ func(fsm.View) uint64 = (fsm.View).Generation
var _ func(fsm.View) uint64 = (fsm.View).Index
var _ func(fsm.View, string) bool = (fsm.View).Leased
var _ func(fsm.View, string) bool = (fsm.View).Lent
var _ func(fsm.View, string) (*fsm.Node, error) = (fsm.View).Node
var _ func(fsm.View) []*fsm.Node = (fsm.View).Nodes
var _ func(fsm.View, string) (string, supervisor.Order, bool) = (fsm.View).Order
var _ func(fsm.View, string) []supervisor.Order = (fsm.View).Orders
var _ func(fsm.View, int) []supervisor.Request = (fsm.View).Pending
var _ func(fsm.View) time.Duration = (fsm.View).Quarantine
var _ func(fsm.View, uint64, int, int) ([]fsm.Record, bool) = (fsm.View).Records
var _ func(fsm.View, string) *supervisor.Tree = (fsm.View).Tree
var _ func(fsm.View) []string = (fsm.View).TreeNames
var _ func(fsm.View) []*fsm.Node = (fsm.View).Unfenced
var _ func(fsm.View, string) fsm.Used = (fsm.View).Used
var _ func(fsm.View) int64 = (fsm.View).Wall
var _ func(fsm.View) map[string]string = (fsm.View).Where

// Package function.
var _ *error = &function.ErrNone
var _ function.Func = (func(context.Context, function.Life) error)(nil)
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
var _ func(*function_table.Table, supervisor.Ref) = (*function_table.Table).Settle
var _ func(*function_table.Table, agent.Launch) error = (*function_table.Table).Start
var _ func(*function_table.Table, supervisor.Ref, string) = (*function_table.Table).Stop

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
var _ func(*gossip.Gossip, context.Context) error = (*gossip.Gossip).Run
var _ func(*gossip.Gossip) = (*gossip.Gossip).Shutdown
var _ func(*gossip.Gossip, gossip.Meta) error = (*gossip.Gossip).UpdateMeta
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
	return &gossip.Meta{NodeID: x.NodeID, BootID: x.BootID, BootSeq: x.BootSeq, Name: x.Name, ClusterAddr: x.ClusterAddr, APIAddr: x.APIAddr, Version: x.Version, Leaving: x.Leaving}
}
var _ func(gossip.Config) (*gossip.Gossip, error) = gossip.New
var _ func(string) (gossip.Profile, error) = gossip.ParseProfile
var _ = isString[gossip.Profile]
var _ = isString[gossip.State]
var _ func(gossip.Profile) gossip.Timings = gossip.Timing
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

// Package keeper.
var _ = func(x *keeper.Config) *keeper.Config {
	var _ *string = &x.Dir
	var _ *[]string = &x.Agent
	var _ *[]int = &x.Conns
	var _ *string = &x.Version
	var _ *[]string = &x.Words
	var _ *bool = &x.GroupsOnly
	var _ *string = &x.BootID
	var _ **slog.Logger = &x.Logger
	return &keeper.Config{Dir: x.Dir, Agent: x.Agent, Conns: x.Conns, Version: x.Version, Words: x.Words, GroupsOnly: x.GroupsOnly, BootID: x.BootID, Logger: x.Logger}
}
var _ func(*keeper.Config) error = (*keeper.Config).Validate
var _ func() (int, bool) = keeper.Connection
var _ func() ([]string, bool, error) = keeper.Inherited
var _ keeper.Keeper
var _ func() = keeper.MaybeAnswer
var _ func(context.Context, keeper.Config) (int, error) = keeper.Run
var _ func(string) string = keeper.Socket
var _ func(string, string) error = keeper.Upgrade

// Package keeper/leftover.
var _ func() ([]int, error) = keeper_leftover.AllPIDs
var _ func() (string, error) = keeper_leftover.BootID
var _ = func(x *keeper_leftover.Head) *keeper_leftover.Head {
	var _ *string = &x.Boot
	var _ *string = &x.Token
	var _ *int = &x.Session
	var _ *string = &x.Cgroup
	return &keeper_leftover.Head{Boot: x.Boot, Token: x.Token, Session: x.Session, Cgroup: x.Cgroup}
}
var _ func(keeper_leftover.Head) string = (keeper_leftover.Head).Marker
var _ func(int, uint64) bool = keeper_leftover.KillGroup
var _ func(string, string, *slog.Logger) (*keeper_leftover.Record, error) = keeper_leftover.Open
var _ func(int) (keeper_leftover.Stat, error) = keeper_leftover.ReadStat
var _ keeper_leftover.Record
var _ func(*keeper_leftover.Record, int, uint64) = (*keeper_leftover.Record).Born
var _ func(*keeper_leftover.Record) = (*keeper_leftover.Record).Close
var _ func(*keeper_leftover.Record, int) = (*keeper_leftover.Record).Died
var _ func(*keeper_leftover.Record) keeper_leftover.Head = (*keeper_leftover.Record).Head
var _ func(*keeper_leftover.Record) int = (*keeper_leftover.Record).Lock
var _ func(*keeper_leftover.Record) (int, error) = (*keeper_leftover.Record).Sweep
var _ func(*keeper_leftover.Record, string) = (*keeper_leftover.Record).Use
var _ func(string, int, keeper_leftover.Head, map[int]uint64, *slog.Logger) (*keeper_leftover.Record, error) = keeper_leftover.Reopen
var _ = func(x *keeper_leftover.Stat) *keeper_leftover.Stat {
	var _ *byte = &x.State
	var _ *int = &x.Parent
	var _ *int = &x.Group
	var _ *int = &x.Session
	var _ *uint64 = &x.Start
	return &keeper_leftover.Stat{State: x.State, Parent: x.Parent, Group: x.Group, Session: x.Session, Start: x.Start}
}
var _ func(string, *slog.Logger) error = keeper_leftover.Sweep

// Package keeper/wire.
var _ func() time.Duration = keeper_wire.BootTime
var _ keeper_wire.Conn
var _ func(*keeper_wire.Conn) = (*keeper_wire.Conn).Close
var _ func(*keeper_wire.Conn) (*keeper_wire.Message, error) = (*keeper_wire.Conn).Recv
var _ func(*keeper_wire.Conn, *keeper_wire.Message) error = (*keeper_wire.Conn).Send
var _ func(*keeper_wire.Conn) = (*keeper_wire.Conn).Shut
var _ *error = &keeper_wire.ErrClosed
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
	var _ *[]int = &x.FDs
	var _ *bool = &x.Lent
	var _ *bool = &x.Short
	return &keeper_wire.Message{Op: x.Op, Exclusive: x.Exclusive, Fenced: x.Fenced, Key: x.Key, PID: x.PID, Start: x.Start, Number: x.Number, Note: x.Note, Spec: x.Spec, FDs: x.FDs, Lent: x.Lent, Short: x.Short}
}
var _ func(*keeper_wire.Message) bool = (*keeper_wire.Message).Check
var _ func(int) *keeper_wire.Conn = keeper_wire.NewConn
var _ = isUint8[keeper_wire.Op]
var _ func() (int, int, error) = keeper_wire.Pair
var _ = func(x *keeper_wire.Spec) *keeper_wire.Spec {
	var _ *string = &x.Path
	var _ *string = &x.Dir
	var _ *[]string = &x.Argv
	var _ *[]string = &x.Env
	var _ *int = &x.Umask
	var _ **syscall.Credential = &x.Cred
	var _ *[]int = &x.Files
	var _ *int = &x.Keep
	return &keeper_wire.Spec{Path: x.Path, Dir: x.Dir, Argv: x.Argv, Env: x.Env, Umask: x.Umask, Cred: x.Cred, Files: x.Files, Keep: x.Keep}
}

// Package link.
var _ = func(x *link.Down) *link.Down {
	var _ *uint64 = &x.Term
	var _ *uint64 = &x.Index
	var _ *bool = &x.Full
	var _ *[]link.Order = &x.Orders
	var _ *[]supervisor.Ref = &x.Drop
	var _ *uint64 = &x.Ack
	var _ *uint64 = &x.Ping
	var _ *int64 = &x.Grant
	var _ *bool = &x.Redirect
	var _ *string = &x.Leader
	var _ *string = &x.Refused
	var _ *bool = &x.Left
	return &link.Down{Term: x.Term, Index: x.Index, Full: x.Full, Orders: x.Orders, Drop: x.Drop, Ack: x.Ack, Ping: x.Ping, Grant: x.Grant, Redirect: x.Redirect, Leader: x.Leader, Refused: x.Refused, Left: x.Left}
}
var _ = func(x *link.Health) *link.Health {
	var _ *link.HealthLevel = &x.Level
	var _ *string = &x.Reason
	return &link.Health{Level: x.Level, Reason: x.Reason}
}
var _ = isUint8[link.HealthLevel]
var _ func(link.HealthLevel) string = (link.HealthLevel).String
var _ = func(x *link.Hello) *link.Hello {
	var _ *link.Node = &x.Node
	var _ *[]link.Life = &x.Lives
	return &link.Hello{Node: x.Node, Lives: x.Lives}
}
var _ = func(x *link.Life) *link.Life {
	var _ *supervisor.Ref = &x.Ref
	var _ *int = &x.PID
	var _ *bool = &x.Up
	return &link.Life{Ref: x.Ref, PID: x.PID, Up: x.Up}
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
var _ = func(x *link.Order) *link.Order {
	var _ *supervisor.Order = &x.Order
	var _ *time.Duration = &x.Delay
	return &link.Order{Order: x.Order, Delay: x.Delay}
}
var _ link.Stream
var _ func(*link.Stream) error = (*link.Stream).Close
var _ func(*link.Stream, any) error = (*link.Stream).Read
var _ func(*link.Stream, any) error = (*link.Stream).Write
var _ = func(x *link.Sum) *link.Sum {
	var _ *uint64 = &x.Index
	var _ *string = &x.Hash
	var _ *string = &x.Form
	return &link.Sum{Index: x.Index, Hash: x.Hash, Form: x.Form}
}
var _ = func(x *link.Up) *link.Up {
	var _ **link.Hello = &x.Hello
	var _ *uint64 = &x.Seq
	var _ *[]supervisor.ChildEvent = &x.Events
	var _ *bool = &x.Obeyed
	var _ *uint64 = &x.Pong
	var _ *uint64 = &x.Applied
	var _ *bool = &x.Bye
	var _ *bool = &x.Holds
	var _ *bool = &x.Returns
	var _ *int64 = &x.Renew
	var _ **link.Sum = &x.Sum
	var _ **link.Health = &x.Health
	return &link.Up{Hello: x.Hello, Seq: x.Seq, Events: x.Events, Obeyed: x.Obeyed, Pong: x.Pong, Applied: x.Applied, Bye: x.Bye, Holds: x.Holds, Returns: x.Returns, Renew: x.Renew, Sum: x.Sum, Health: x.Health}
}

// Package node.
var _ = func(x *node.Config) *node.Config {
	var _ **slog.Logger = &x.Logger
	var _ *string = &x.Version
	var _ **runner.Keeper = &x.Keeper
	var _ *func(error) = &x.Fatal
	return &node.Config{Logger: x.Logger, Version: x.Version, Keeper: x.Keeper, Fatal: x.Fatal}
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
var _ func(string, node.Options) (node.Settings, error) = node.Init
var _ func(string, string, string, node.Options) (node.Settings, error) = node.Join
var _ func(string) (node.Settings, error) = node.Load
var _ node.Node
var _ func(*node.Node) error = (*node.Node).Close
var _ func(*node.Node) *cluster.Node = (*node.Node).Cluster
var _ func(*node.Node) <-chan struct{} = (*node.Node).Done
var _ func(*node.Node, string, cluster.Func) error = (*node.Node).Register
var _ func(*node.Node, context.Context) error = (*node.Node).Run
var _ func(*node.Node) link.Node = (*node.Node).Self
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
	return &node.Options{Name: x.Name, Bind: x.Bind, Advertise: x.Advertise, Profile: x.Profile, Labels: x.Labels, CPU: x.CPU, Memory: x.Memory, Port: x.Port}
}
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
	return &node.Settings{Format: x.Format, ID: x.ID, Name: x.Name, ClusterID: x.ClusterID, Bootstrap: x.Bootstrap, Bind: x.Bind, Advertise: x.Advertise, Port: x.Port, Profile: x.Profile, Labels: x.Labels, CPU: x.CPU, Memory: x.Memory, Seeds: x.Seeds}
}
var _ func(string) string = node.Socket
var _ func(context.Context, node.Embed) (*node.Node, error) = node.Start
var _ func(string) (string, error) = node.Token

// Package placement.
var _ = func(x *placement.Circuit) *placement.Circuit {
	var _ *string = &x.Why
	var _ *int = &x.Room
	var _ *time.Duration = &x.Since
	return &placement.Circuit{Why: x.Why, Room: x.Room, Since: x.Since}
}
var _ = func(x *placement.Input) *placement.Input {
	var _ *[]placement.Node = &x.Nodes
	var _ *map[string]string = &x.Where
	var _ *map[string][]string = &x.ApartFrom
	return &placement.Input{Nodes: x.Nodes, Where: x.Where, ApartFrom: x.ApartFrom}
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
	var _ *placement.Circuit = &x.Circuit
	var _ *string = &x.Degraded
	return &placement.Node{ID: x.ID, Name: x.Name, Labels: x.Labels, CPU: x.CPU, Memory: x.Memory, Used: x.Used, Eligible: x.Eligible, Why: x.Why, Circuit: x.Circuit, Degraded: x.Degraded}
}
var _ func(supervisor.Request, placement.Input) placement.Result = placement.Place
var _ func([]supervisor.Request, placement.Input) []placement.Result = placement.PlaceAll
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
var _ = func(x *placement.Used) *placement.Used {
	var _ *int64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *int = &x.Children
	return &placement.Used{CPU: x.CPU, Memory: x.Memory, Children: x.Children}
}

// Package runner.
var _ func(int) (*runner.Keeper, error) = runner.Attach
var _ func() time.Duration = runner.BootTime
var _ = func(x *runner.Config) *runner.Config {
	var _ *string = &x.Dir
	var _ **runner.Keeper = &x.Keeper
	var _ **slog.Logger = &x.Logger
	var _ *int64 = &x.LogMaxBytes
	var _ *int = &x.LogKeep
	return &runner.Config{Dir: x.Dir, Keeper: x.Keeper, Logger: x.Logger, LogMaxBytes: x.LogMaxBytes, LogKeep: x.LogKeep}
}
var _ func(*runner.Config) error = (*runner.Config).Validate
var _ *error = &runner.ErrClosed
var _ *error = &runner.ErrKeyInUse
var _ *error = &runner.ErrNoLogs
var _ *error = &runner.ErrTooManyFollowers
var _ = func(x *runner.Event) *runner.Event {
	var _ *string = &x.Key
	var _ *runner.EventKind = &x.Kind
	var _ *int = &x.PID
	var _ *time.Time = &x.At
	var _ *int = &x.Code
	var _ *string = &x.Signal
	var _ *bool = &x.Requested
	var _ *string = &x.Err
	var _ *bool = &x.BeforeUp
	var _ *bool = &x.Fenced
	var _ *bool = &x.Unfit
	var _ *supervisor_health.HealthStatus = &x.Unwell
	var _ *string = &x.Word
	var _ *string = &x.Because
	return &runner.Event{Key: x.Key, Kind: x.Kind, PID: x.PID, At: x.At, Code: x.Code, Signal: x.Signal, Requested: x.Requested, Err: x.Err, BeforeUp: x.BeforeUp, Fenced: x.Fenced, Unfit: x.Unfit, Unwell: x.Unwell, Word: x.Word, Because: x.Because}
}
var _ func(runner.Event) string = (runner.Event).String
var _ = isInt[runner.EventKind]
var _ func(runner.EventKind) string = (runner.EventKind).String
var _ runner.Events
var _ func(*runner.Events) <-chan runner.Event = (*runner.Events).C
var _ func(*runner.Events, runner.Event) = (*runner.Events).Put
var _ func(*runner.Events, <-chan struct{}) = (*runner.Events).Run
var _ runner.Keeper
var _ func(*runner.Keeper) = (*runner.Keeper).Close
var _ func(*runner.Keeper, string) error = (*runner.Keeper).Drop
var _ func(*runner.Keeper, error) = (*runner.Keeper).LastWord
var _ func(*runner.Keeper, string, int) error = (*runner.Keeper).Store
var _ func(*runner.Keeper, string) *os.File = (*runner.Keeper).Stored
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
var _ = func(x *runner.LogLine) *runner.LogLine {
	var _ *string = &x.Stream
	var _ *string = &x.Text
	return &runner.LogLine{Stream: x.Stream, Text: x.Text}
}
var _ = func(x *runner.LogOptions) *runner.LogOptions {
	var _ *bool = &x.Follow
	var _ *int = &x.Tail
	var _ *string = &x.Stream
	return &runner.LogOptions{Follow: x.Follow, Tail: x.Tail, Stream: x.Stream}
}
var _ func() = runner.MaybeExec
var _ func(runner.Config) (*runner.Runner, error) = runner.New
var _ func() *runner.Events = runner.NewEvents
var _ func(string) (runner.Limit, error) = runner.ParseLimit
var _ = func(x *runner.Probe) *runner.Probe {
	var _ *string = &x.TCP
	var _ *string = &x.HTTP
	var _ *string = &x.GRPC
	var _ *[]string = &x.Exec
	var _ *bool = &x.Notify
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *time.Duration = &x.StartTimeout
	var _ *int = &x.SuccessThreshold
	return &runner.Probe{TCP: x.TCP, HTTP: x.HTTP, GRPC: x.GRPC, Exec: x.Exec, Notify: x.Notify, Interval: x.Interval, Timeout: x.Timeout, StartTimeout: x.StartTimeout, SuccessThreshold: x.SuccessThreshold}
}
var _ = func(x *runner.Process) *runner.Process {
	var _ *string = &x.Key
	var _ *string = &x.Name
	var _ *int = &x.PID
	var _ *uint64 = &x.StartTime
	var _ *time.Time = &x.Since
	var _ *bool = &x.Up
	var _ *bool = &x.Stopping
	var _ *string = &x.Status
	var _ *string = &x.Unready
	var _ *string = &x.Health
	var _ *string = &x.Severity
	var _ *string = &x.Reason
	return &runner.Process{Key: x.Key, Name: x.Name, PID: x.PID, StartTime: x.StartTime, Since: x.Since, Up: x.Up, Stopping: x.Stopping, Status: x.Status, Unready: x.Unready, Health: x.Health, Severity: x.Severity, Reason: x.Reason}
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
var _ runner.Runner
var _ func(*runner.Runner) = (*runner.Runner).Detach
var _ func(*runner.Runner) <-chan runner.Event = (*runner.Runner).Events
var _ func(*runner.Runner, time.Duration) = (*runner.Runner).Hold
var _ func(*runner.Runner, string) = (*runner.Runner).Kill
var _ func(*runner.Runner) int = (*runner.Runner).Leftovers
var _ func(*runner.Runner) []runner.Process = (*runner.Runner).Live
var _ func(*runner.Runner, context.Context, string, runner.LogOptions, func(runner.LogLine) error) error = (*runner.Runner).Logs
var _ func(*runner.Runner, context.Context) error = (*runner.Runner).Run
var _ func(*runner.Runner) = (*runner.Runner).Running
var _ func(*runner.Runner, string) = (*runner.Runner).Settle
var _ func(*runner.Runner, runner.Spec) error = (*runner.Runner).Start
var _ func(*runner.Runner, string, string) = (*runner.Runner).Stop
var _ func(*runner.Runner) <-chan struct{} = (*runner.Runner).Yield
var _ = func(x *runner.Spec) *runner.Spec {
	var _ *string = &x.Key
	var _ *string = &x.Name
	var _ *[]string = &x.Argv
	var _ *[]string = &x.Env
	var _ *string = &x.EnvFile
	var _ *string = &x.Dir
	var _ *string = &x.User
	var _ *string = &x.Group
	var _ **int = &x.Umask
	var _ *map[string]runner.Limit = &x.Limits
	var _ *string = &x.StopSignal
	var _ *time.Duration = &x.Grace
	var _ *bool = &x.Exclusive
	var _ *bool = &x.Notify
	var _ *time.Duration = &x.MinUptime
	var _ **runner.Probe = &x.Probe
	var _ **runner.Readiness = &x.Readiness
	var _ **runner.Liveness = &x.Liveness
	return &runner.Spec{Key: x.Key, Name: x.Name, Argv: x.Argv, Env: x.Env, EnvFile: x.EnvFile, Dir: x.Dir, User: x.User, Group: x.Group, Umask: x.Umask, Limits: x.Limits, StopSignal: x.StopSignal, Grace: x.Grace, Exclusive: x.Exclusive, Notify: x.Notify, MinUptime: x.MinUptime, Probe: x.Probe, Readiness: x.Readiness, Liveness: x.Liveness}
}
var _ func(string) ([]string, error) = runner.SplitCommand

// Package simulate.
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
	var _ *[]supervisor.Spec = &x.Trees
	var _ *int = &x.Nodes
	var _ *[]spec.Fault = &x.Faults
	var _ *map[string]supervisor.Spec = &x.Files
	var _ *string = &x.Profile
	var _ *bool = &x.Typical
	var _ *time.Duration = &x.For
	var _ *map[string]map[string]string = &x.Labels
	return &simulate.Config{Trees: x.Trees, Nodes: x.Nodes, Faults: x.Faults, Files: x.Files, Profile: x.Profile, Typical: x.Typical, For: x.For, Labels: x.Labels}
}
var _ func(simulate.Config) error = (simulate.Config).Validate
var _ func(simulate.Config) []string = (simulate.Config).Workers
var _ func(simulate.Config, supervisor.Spec) []string = (simulate.Config).WorkersOf
var _ func(simulate.Config, uint64, int) []spec.Fault = simulate.Draw
var _ = func(x *simulate.Event) *simulate.Event {
	var _ *time.Duration = &x.At
	var _ *simulate.EventKind = &x.Kind
	var _ *int = &x.Fault
	var _ *supervisor.Verdict = &x.Verdict
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.Text
	return &simulate.Event{At: x.At, Kind: x.Kind, Fault: x.Fault, Verdict: x.Verdict, Path: x.Path, Node: x.Node, Text: x.Text}
}
var _ = isString[simulate.EventKind]
var _ func(supervisor.Spec, string) ([]simulate.Schedule, error) = simulate.Explain
var _ = func(x *simulate.Gap) *simulate.Gap {
	var _ *string = &x.Path
	var _ *int = &x.Fault
	var _ *time.Duration = &x.From
	var _ *time.Duration = &x.To
	var _ *bool = &x.Open
	return &simulate.Gap{Path: x.Path, Fault: x.Fault, From: x.From, To: x.To, Open: x.Open}
}
var _ func(simulate.Gap) time.Duration = (simulate.Gap).Length
var _ = func(x *simulate.Life) *simulate.Life {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *supervisor.Epoch = &x.Epoch
	var _ *time.Duration = &x.From
	var _ *time.Duration = &x.To
	var _ *bool = &x.Open
	return &simulate.Life{Path: x.Path, Node: x.Node, Epoch: x.Epoch, From: x.From, To: x.To, Open: x.Open}
}
var _ func(int) []string = simulate.NodeNames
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
	return &simulate.Report{Trees: x.Trees, Nodes: x.Nodes, For: x.For, Assumed: x.Assumed, Faults: x.Faults, Events: x.Events, Untold: x.Untold, Children: x.Children, ByFault: x.ByFault, Lives: x.Lives, Gaps: x.Gaps}
}
var _ func(simulate.Config) (simulate.Report, error) = simulate.Run
var _ = func(x *simulate.Schedule) *simulate.Schedule {
	var _ *string = &x.Path
	var _ *supervisor.RestartType = &x.RestartType
	var _ *string = &x.Supervisor
	var _ *supervisor.Strategy = &x.Strategy
	var _ *supervisor.Budget = &x.Budget
	var _ *bool = &x.Shared
	var _ *supervisor.Backoff = &x.Backoff
	var _ *int = &x.MoveAfter
	var _ **supervisor.ExitRules = &x.Exits
	var _ *[]simulate.Step = &x.Steps
	var _ *string = &x.Significant
	var _ *bool = &x.Endless
	var _ *string = &x.End
	return &simulate.Schedule{Path: x.Path, RestartType: x.RestartType, Supervisor: x.Supervisor, Strategy: x.Strategy, Budget: x.Budget, Shared: x.Shared, Backoff: x.Backoff, MoveAfter: x.MoveAfter, Exits: x.Exits, Steps: x.Steps, Significant: x.Significant, Endless: x.Endless, End: x.End}
}
var _ = func(x *simulate.Step) *simulate.Step {
	var _ *time.Duration = &x.At
	var _ *int = &x.Crash
	var _ *string = &x.Path
	var _ *supervisor.Verdict = &x.Verdict
	var _ *time.Duration = &x.Wait
	var _ *supervisor.Budget = &x.Window
	var _ *string = &x.Node
	var _ *[]string = &x.With
	var _ *string = &x.Then
	return &simulate.Step{At: x.At, Crash: x.Crash, Path: x.Path, Verdict: x.Verdict, Wait: x.Wait, Window: x.Window, Node: x.Node, With: x.With, Then: x.Then}
}
var _ = func(x *simulate.Summary) *simulate.Summary {
	var _ *string = &x.Path
	var _ *supervisor.Phase = &x.Phase
	var _ *string = &x.Node
	var _ *int = &x.Restarts
	var _ *int = &x.Moves
	var _ *string = &x.Why
	var _ *time.Duration = &x.Twice
	var _ *int = &x.Fault
	var _ *int = &x.Children
	var _ *int = &x.Count
	var _ *int = &x.Open
	var _ *time.Duration = &x.Total
	var _ *time.Duration = &x.Median
	var _ *time.Duration = &x.P90
	var _ *time.Duration = &x.Max
	return &simulate.Summary{Path: x.Path, Phase: x.Phase, Node: x.Node, Restarts: x.Restarts, Moves: x.Moves, Why: x.Why, Twice: x.Twice, Fault: x.Fault, Children: x.Children, Count: x.Count, Open: x.Open, Total: x.Total, Median: x.Median, P90: x.P90, Max: x.Max}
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
var _ func(*supervisor.Spec, *supervisor.Spec) []spec.Change = spec.Diff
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
var _ spec.Errors = ([]spec.Error)(nil)
var _ func(spec.Errors) string = (spec.Errors).Error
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
var _ = func(x *spec.FieldChange) *spec.FieldChange {
	var _ *string = &x.Name
	var _ *string = &x.Old
	var _ *string = &x.New
	return &spec.FieldChange{Name: x.Name, Old: x.Old, New: x.New}
}
var _ func(spec.FieldChange) string = (spec.FieldChange).String
var _ func(supervisor.Spec) []byte = spec.Format
var _ func([]spec.Fault) []byte = spec.FormatFaults
var _ func(string, []byte) (supervisor.Spec, error) = spec.Parse
var _ func(string, []byte, []string, []string, func(file string) ([]string, error)) ([]spec.Fault, error) = spec.ParseFaults
var _ func() []byte = spec.Schema

// Package supervisor.
var _ = isString[supervisor.Action]
var _ supervisor.Advance
var _ = isString[supervisor.Apartness]
var _ func(string, string) string = supervisor.Asked
var _ = func(x *supervisor.Assign) *supervisor.Assign {
	var _ *string = &x.Path
	var _ *supervisor.Epoch = &x.Epoch
	var _ *string = &x.Node
	var _ *string = &x.Why
	return &supervisor.Assign{Path: x.Path, Epoch: x.Epoch, Node: x.Node, Why: x.Why}
}
var _ func(context.Context, supervisor.Component, func(supervisor.End)) = supervisor.Attend
var _ = isString[supervisor.AutoShutdown]
var _ func(supervisor.AutoShutdown) bool = (supervisor.AutoShutdown).Shuts
var _ = func(x *supervisor.Backoff) *supervisor.Backoff {
	var _ *supervisor.BackoffKind = &x.Kind
	var _ *time.Duration = &x.Base
	var _ *time.Duration = &x.Max
	return &supervisor.Backoff{Kind: x.Kind, Base: x.Base, Max: x.Max}
}
var _ func(supervisor.Backoff, int) time.Duration = (supervisor.Backoff).Duration
var _ = isString[supervisor.BackoffKind]
var _ *supervisor.Backoff = (*supervisor.BackoffStrategy)(nil)
var _ func(context.Context) = supervisor.Beat
var _ = func(x *supervisor.Budget) *supervisor.Budget {
	var _ *int = &x.Used
	var _ *int = &x.Held
	var _ *int = &x.Max
	var _ *time.Duration = &x.Period
	return &supervisor.Budget{Used: x.Used, Held: x.Held, Max: x.Max, Period: x.Period}
}
var _ func(supervisor.Budget) string = (supervisor.Budget).String
var _ supervisor.Builder
var _ func(*supervisor.Builder, supervisor.Child) *supervisor.Builder = (*supervisor.Builder).Add
var _ func(*supervisor.Builder, string, supervisor.Component) *supervisor.Builder = (*supervisor.Builder).AddChild
var _ func(*supervisor.Builder) (*supervisor.Supervisor, error) = (*supervisor.Builder).Build
var _ func(*supervisor.Builder, supervisor.AutoShutdown) *supervisor.Builder = (*supervisor.Builder).WithAutoShutdown
var _ func(*supervisor.Builder, chan<- supervisor.Entry) *supervisor.Builder = (*supervisor.Builder).WithLog
var _ func(*supervisor.Builder, supervisor.RestartPolicy) *supervisor.Builder = (*supervisor.Builder).WithRestartPolicy
var _ func(*supervisor.Builder, time.Duration) *supervisor.Builder = (*supervisor.Builder).WithRetryAfter
var _ func(*supervisor.Builder, supervisor.Strategy) *supervisor.Builder = (*supervisor.Builder).WithStrategy
var _ = func(x *supervisor.Cause) *supervisor.Cause {
	var _ *supervisor.CauseKind = &x.Kind
	var _ *string = &x.Path
	var _ *string = &x.Detail
	return &supervisor.Cause{Kind: x.Kind, Path: x.Path, Detail: x.Detail}
}
var _ = isString[supervisor.CauseKind]
var _ = func(x *supervisor.Child) *supervisor.Child {
	var _ *string = &x.ID
	var _ *supervisor.RestartType = &x.RestartType
	var _ **int = &x.MaxRestarts
	var _ *bool = &x.Significant
	var _ *time.Duration = &x.Grace
	var _ *time.Duration = &x.Heartbeat
	var _ *bool = &x.Ready
	var _ *int = &x.Replicas
	var _ *supervisor.Component = &x.Component
	return &supervisor.Child{ID: x.ID, RestartType: x.RestartType, MaxRestarts: x.MaxRestarts, Significant: x.Significant, Grace: x.Grace, Heartbeat: x.Heartbeat, Ready: x.Ready, Replicas: x.Replicas, Component: x.Component}
}
var _ = func(x *supervisor.ChildEvent) *supervisor.ChildEvent {
	var _ *string = &x.Path
	var _ *supervisor.Epoch = &x.Epoch
	var _ *supervisor.EventType = &x.Type
	var _ *int = &x.PID
	var _ *supervisor.ExitReason = &x.Reason
	var _ *int = &x.Code
	var _ *string = &x.Signal
	var _ *string = &x.Detail
	var _ *bool = &x.Ordered
	var _ *bool = &x.Fatal
	var _ *supervisor.Verdict = &x.Word
	var _ *string = &x.Because
	var _ *int = &x.Restarts
	var _ *[]time.Duration = &x.Ages
	return &supervisor.ChildEvent{Path: x.Path, Epoch: x.Epoch, Type: x.Type, PID: x.PID, Reason: x.Reason, Code: x.Code, Signal: x.Signal, Detail: x.Detail, Ordered: x.Ordered, Fatal: x.Fatal, Word: x.Word, Because: x.Because, Restarts: x.Restarts, Ages: x.Ages}
}
var _ = func(x *supervisor.ChildSpec) *supervisor.ChildSpec {
	var _ *string = &x.ID
	var _ *supervisor.RestartType = &x.RestartType
	var _ **int = &x.MaxRestarts
	var _ *int = &x.MoveAfter
	var _ *bool = &x.Exclusive
	var _ *bool = &x.Significant
	var _ *int = &x.Replicas
	var _ **supervisor.UpdatePolicy = &x.Update
	var _ *bool = &x.EachNode
	var _ **supervisor.Pool = &x.Pool
	var _ **supervisor.ExitRules = &x.Exits
	var _ *supervisor.Placement = &x.Placement
	var _ **supervisor.Program = &x.Program
	var _ **supervisor.SupervisorSpec = &x.Supervisor
	var _ *[]supervisor.ChildSpec = &x.Children
	return &supervisor.ChildSpec{ID: x.ID, RestartType: x.RestartType, MaxRestarts: x.MaxRestarts, MoveAfter: x.MoveAfter, Exclusive: x.Exclusive, Significant: x.Significant, Replicas: x.Replicas, Update: x.Update, EachNode: x.EachNode, Pool: x.Pool, Exits: x.Exits, Placement: x.Placement, Program: x.Program, Supervisor: x.Supervisor, Children: x.Children}
}
var _ func(*supervisor.ChildSpec) bool = (*supervisor.ChildSpec).Many
var _ interface{ Run(context.Context) error } = supervisor.Component(nil)
var _ supervisor.Component = (interface{ Run(context.Context) error })(nil) // users implement it: no method may come
var _ supervisor.ComponentFunc = (func(context.Context) error)(nil)
var _ func(supervisor.ComponentFunc, context.Context) error = (supervisor.ComponentFunc).Run
var _ func(string, error) supervisor.ChildEvent = supervisor.Crashed
var _ = func(x *supervisor.Decision) *supervisor.Decision {
	var _ *supervisor.Stamp = &x.Stamp
	var _ *string = &x.Path
	var _ *supervisor.Verdict = &x.Verdict
	var _ *supervisor.Epoch = &x.Epoch
	var _ *string = &x.Node
	var _ *supervisor.Cause = &x.Cause
	var _ *supervisor.Budget = &x.Before
	var _ *supervisor.Budget = &x.After
	var _ *time.Duration = &x.Delay
	var _ *string = &x.Sentence
	return &supervisor.Decision{Stamp: x.Stamp, Path: x.Path, Verdict: x.Verdict, Epoch: x.Epoch, Node: x.Node, Cause: x.Cause, Before: x.Before, After: x.After, Delay: x.Delay, Sentence: x.Sentence}
}
var _ func() supervisor.RestartPolicy = supervisor.DefaultRestartPolicy
var _ = func(x *supervisor.Delete) *supervisor.Delete {
	var _ *string = &x.By
	return &supervisor.Delete{By: x.By}
}
var _ = func(x *supervisor.Depend) *supervisor.Depend {
	var _ *[]supervisor.Dependency = &x.On
	return &supervisor.Depend{On: x.On}
}
var _ = func(x *supervisor.Dependency) *supervisor.Dependency {
	var _ *string = &x.Path
	var _ *supervisor.Epoch = &x.Begun
	var _ *int = &x.Alone
	var _ *bool = &x.Failed
	var _ *bool = &x.Up
	return &supervisor.Dependency{Path: x.Path, Begun: x.Begun, Alone: x.Alone, Failed: x.Failed, Up: x.Up}
}
var _ func(error) error = supervisor.DoNotRestart
var _ = func(x *supervisor.Drain) *supervisor.Drain {
	var _ *string = &x.Node
	return &supervisor.Drain{Node: x.Node}
}
var _ = func(x *supervisor.Edit) *supervisor.Edit {
	var _ *supervisor.Spec = &x.Spec
	var _ *string = &x.By
	var _ *[]supervisor.Member = &x.Members
	return &supervisor.Edit{Spec: x.Spec, By: x.By, Members: x.Members}
}
var _ = func(x *supervisor.End) *supervisor.End {
	var _ *error = &x.Err
	var _ *string = &x.Detail
	var _ *supervisor.Verdict = &x.Word
	return &supervisor.End{Err: x.Err, Detail: x.Detail, Word: x.Word}
}
var _ func(supervisor.End) supervisor.ChildEvent = (supervisor.End).Event
var _ = func(x *supervisor.Entry) *supervisor.Entry {
	var _ *time.Time = &x.Time
	var _ **supervisor.ChildEvent = &x.Event
	var _ *error = &x.Err
	var _ **supervisor.Decision = &x.Decision
	var _ *int = &x.Dropped
	return &supervisor.Entry{Time: x.Time, Event: x.Event, Err: x.Err, Decision: x.Decision, Dropped: x.Dropped}
}
var _ func(supervisor.Entry) string = (supervisor.Entry).String
var _ = isUint64[supervisor.Epoch]
var _ func(supervisor.Epoch) uint64 = (supervisor.Epoch).Index
var _ func(supervisor.Epoch) string = (supervisor.Epoch).String
var _ *error = &supervisor.ErrExhausted
var _ *error = &supervisor.ErrRefused
var _ *error = &supervisor.ErrStale
var _ *error = &supervisor.ErrStopped
var _ *error = &supervisor.ErrUnknown
var _ func(error) error = supervisor.Escalate
var _ = isString[supervisor.EventType]
var _ = isString[supervisor.Exit]
var _ = func(x *supervisor.ExitList) *supervisor.ExitList {
	var _ *string = &x.Name
	var _ *supervisor.Verdict = &x.Verdict
	var _ *[]supervisor.Exit = &x.Exits
	return &supervisor.ExitList{Name: x.Name, Verdict: x.Verdict, Exits: x.Exits}
}
var _ = isString[supervisor.ExitReason]
var _ = func(x *supervisor.ExitRules) *supervisor.ExitRules {
	var _ *[]supervisor.Exit = &x.FinishOn
	var _ *[]supervisor.Exit = &x.NeverRestartOn
	var _ *[]supervisor.Exit = &x.MoveOn
	var _ *[]supervisor.Exit = &x.EscalateOn
	return &supervisor.ExitRules{FinishOn: x.FinishOn, NeverRestartOn: x.NeverRestartOn, MoveOn: x.MoveOn, EscalateOn: x.EscalateOn}
}
var _ func(*supervisor.ExitRules) []supervisor.ExitList = (*supervisor.ExitRules).Lists
var _ func(*supervisor.ExitRules, *supervisor.ChildEvent) (supervisor.Verdict, string) = (*supervisor.ExitRules).Ruling
var _ func() []string = supervisor.ExitSignals
var _ func(string, supervisor.ExitReason) supervisor.ChildEvent = supervisor.Exited
var _ func(error) error = supervisor.Finish
var _ = func(x *supervisor.Follow) *supervisor.Follow {
	var _ *[]supervisor.Followed = &x.Paths
	return &supervisor.Follow{Paths: x.Paths}
}
var _ = func(x *supervisor.Followed) *supervisor.Followed {
	var _ *string = &x.Path
	var _ *supervisor.Epoch = &x.Clear
	return &supervisor.Followed{Path: x.Path, Clear: x.Clear}
}
var _ func(supervisor.State) (*supervisor.Tree, error) = supervisor.FromState
var _ func(string) string = supervisor.FuncLabel
var _ supervisor.Handle
var _ func(*supervisor.Handle) []string = (*supervisor.Handle).Alive
var _ func(*supervisor.Handle, string) (supervisor.Status, bool) = (*supervisor.Handle).Child
var _ func(*supervisor.Handle) []supervisor.Status = (*supervisor.Handle).Children
var _ func(*supervisor.Handle, supervisor.Input) ([]supervisor.Decision, error) = (*supervisor.Handle).Do
var _ func(*supervisor.Handle) <-chan struct{} = (*supervisor.Handle).Done
var _ func(*supervisor.Handle) string = (*supervisor.Handle).Name
var _ func(*supervisor.Handle, supervisor.ChildEvent) error = (*supervisor.Handle).Send
var _ func(*supervisor.Handle, context.Context) error = (*supervisor.Handle).Stop
var _ func(*supervisor.Handle) error = (*supervisor.Handle).Wait
var _ func(*supervisor.Handle, string) []supervisor.Decision = (*supervisor.Handle).Why
var _ func(string) supervisor.ChildEvent = supervisor.Heartbeat
var _ interface{} = supervisor.Input(nil)
var _ func(context.Context) string = supervisor.Instance
var _ func(string) (string, bool) = supervisor.LabelFunc
var _ = func(x *supervisor.LastWord) *supervisor.LastWord {
	var _ *string = &x.Path
	var _ *supervisor.Epoch = &x.Epoch
	var _ *supervisor.EventType = &x.Type
	var _ *int = &x.PID
	var _ *supervisor.ExitReason = &x.Reason
	var _ *int = &x.Code
	var _ *string = &x.Signal
	var _ *string = &x.Detail
	var _ *bool = &x.Ordered
	var _ *bool = &x.Fatal
	var _ *supervisor.Verdict = &x.Word
	var _ *string = &x.Because
	var _ *int = &x.Restarts
	var _ *[]time.Duration = &x.Ages
	return &supervisor.LastWord{Path: x.Path, Epoch: x.Epoch, Type: x.Type, PID: x.PID, Reason: x.Reason, Code: x.Code, Signal: x.Signal, Detail: x.Detail, Ordered: x.Ordered, Fatal: x.Fatal, Word: x.Word, Because: x.Because, Restarts: x.Restarts, Ages: x.Ages}
}
var _ = func(x *supervisor.Limit) *supervisor.Limit {
	var _ *int64 = &x.Soft
	var _ *int64 = &x.Hard
	return &supervisor.Limit{Soft: x.Soft, Hard: x.Hard}
}
var _ = func(x *supervisor.Liveness) *supervisor.Liveness {
	var _ *string = &x.TCP
	var _ *string = &x.HTTP
	var _ *string = &x.GRPC
	var _ *[]string = &x.Exec
	var _ *time.Duration = &x.Heartbeat
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *int = &x.FailureThreshold
	var _ *int = &x.SuccessThreshold
	var _ *supervisor.Severity = &x.Severity
	return &supervisor.Liveness{TCP: x.TCP, HTTP: x.HTTP, GRPC: x.GRPC, Exec: x.Exec, Heartbeat: x.Heartbeat, Interval: x.Interval, Timeout: x.Timeout, FailureThreshold: x.FailureThreshold, SuccessThreshold: x.SuccessThreshold, Severity: x.Severity}
}
var _ = func(x *supervisor.LocalBudget) *supervisor.LocalBudget {
	var _ *int = &x.Left
	var _ *int = &x.Share
	var _ *time.Duration = &x.Period
	var _ *int = &x.Used
	var _ *supervisor.Backoff = &x.Backoff
	var _ *int = &x.MoveAfter
	var _ *int = &x.Crashes
	var _ *bool = &x.Transient
	return &supervisor.LocalBudget{Left: x.Left, Share: x.Share, Period: x.Period, Used: x.Used, Backoff: x.Backoff, MoveAfter: x.MoveAfter, Crashes: x.Crashes, Transient: x.Transient}
}
var _ func(*supervisor.LocalBudget, []time.Duration, int, time.Duration) (time.Duration, int, time.Duration) = (*supervisor.LocalBudget).Next
var _ func(*supervisor.LocalBudget, []time.Duration) []time.Duration = (*supervisor.LocalBudget).Recent
var _ func(*supervisor.LocalBudget, int) bool = (*supervisor.LocalBudget).Sure
var _ = func(x *supervisor.Member) *supervisor.Member {
	var _ *string = &x.ID
	var _ *string = &x.Name
	var _ *map[string]string = &x.Labels
	var _ *bool = &x.Here
	return &supervisor.Member{ID: x.ID, Name: x.Name, Labels: x.Labels, Here: x.Here}
}
var _ = func(x *supervisor.Move) *supervisor.Move {
	var _ *string = &x.Path
	var _ *string = &x.To
	var _ *string = &x.By
	return &supervisor.Move{Path: x.Path, To: x.To, By: x.By}
}
var _ func(string) *supervisor.Builder = supervisor.New
var _ func(supervisor.Spec) (*supervisor.Tree, error) = supervisor.NewTree
var _ func(supervisor.Spec, []supervisor.Member) (*supervisor.Tree, error) = supervisor.NewTreeOn
var _ = func(x *supervisor.NodeLost) *supervisor.NodeLost {
	var _ *string = &x.Node
	var _ *string = &x.Reason
	var _ *[]supervisor.Ref = &x.Keep
	var _ *bool = &x.Restarted
	var _ *bool = &x.Leased
	var _ *bool = &x.Fenced
	var _ *bool = &x.Apart
	return &supervisor.NodeLost{Node: x.Node, Reason: x.Reason, Keep: x.Keep, Restarted: x.Restarted, Leased: x.Leased, Fenced: x.Fenced, Apart: x.Apart}
}
var _ = func(x *supervisor.NodeState) *supervisor.NodeState {
	var _ *string = &x.Path
	var _ *supervisor.Phase = &x.Down
	var _ **supervisor.PauseStatus = &x.Pause
	var _ *supervisor.Epoch = &x.Begun
	var _ *supervisor.Epoch = &x.Born
	var _ *[]time.Duration = &x.Window
	var _ *[]time.Duration = &x.Shared
	var _ *time.Duration = &x.Asked
	var _ *[]*supervisor.Decision = &x.History
	var _ **supervisor.ChildSpec = &x.Spec
	return &supervisor.NodeState{Path: x.Path, Down: x.Down, Pause: x.Pause, Begun: x.Begun, Born: x.Born, Window: x.Window, Shared: x.Shared, Asked: x.Asked, History: x.History, Spec: x.Spec}
}
var _ = func(x *supervisor.Nodes) *supervisor.Nodes {
	var _ *[]supervisor.Member = &x.Members
	return &supervisor.Nodes{Members: x.Members}
}
var _ = func(x *supervisor.Order) *supervisor.Order {
	var _ *supervisor.Ref = &x.Ref
	var _ *supervisor.Action = &x.Action
	var _ *time.Duration = &x.NotBefore
	var _ **supervisor.Program = &x.Program
	var _ *string = &x.StartReason
	var _ *int = &x.Attempt
	var _ *string = &x.Instance
	var _ *bool = &x.Exclusive
	var _ *uint64 = &x.Generation
	var _ **supervisor.LocalBudget = &x.Local
	var _ **supervisor.ExitRules = &x.Exits
	return &supervisor.Order{Ref: x.Ref, Action: x.Action, NotBefore: x.NotBefore, Program: x.Program, StartReason: x.StartReason, Attempt: x.Attempt, Instance: x.Instance, Exclusive: x.Exclusive, Generation: x.Generation, Local: x.Local, Exits: x.Exits}
}
var _ supervisor.Pace = (func(string, supervisor.Epoch, time.Duration) (time.Duration, string))(nil)
var _ = func(x *supervisor.PanicError) *supervisor.PanicError {
	var _ *any = &x.Value
	var _ *[]byte = &x.Stack
	return &supervisor.PanicError{Value: x.Value, Stack: x.Stack}
}
var _ func(*supervisor.PanicError) string = (*supervisor.PanicError).Error
var _ func(*supervisor.PanicError) string = (*supervisor.PanicError).Place
var _ func(*supervisor.PanicError) error = (*supervisor.PanicError).Unwrap
var _ func(string) (supervisor.Exit, error) = supervisor.ParseExit
var _ = func(x *supervisor.Pause) *supervisor.Pause {
	var _ *string = &x.Path
	var _ *string = &x.By
	var _ *string = &x.Why
	return &supervisor.Pause{Path: x.Path, By: x.By, Why: x.Why}
}
var _ = func(x *supervisor.PauseNode) *supervisor.PauseNode {
	var _ *string = &x.Node
	var _ *string = &x.By
	var _ *string = &x.Why
	return &supervisor.PauseNode{Node: x.Node, By: x.By, Why: x.Why}
}
var _ = func(x *supervisor.PauseStatus) *supervisor.PauseStatus {
	var _ *string = &x.Path
	var _ *string = &x.Node
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *time.Duration = &x.Since
	return &supervisor.PauseStatus{Path: x.Path, Node: x.Node, By: x.By, Why: x.Why, Since: x.Since}
}
var _ func(*supervisor.PauseStatus) string = (*supervisor.PauseStatus).String
var _ = isString[supervisor.Phase]
var _ = func(x *supervisor.Placement) *supervisor.Placement {
	var _ *map[string]string = &x.Needs
	var _ *int64 = &x.CPU
	var _ *int64 = &x.Memory
	var _ *[]string = &x.ApartFrom
	var _ *[]string = &x.Nodes
	var _ *supervisor.Spread = &x.Mode
	var _ *supervisor.Apartness = &x.Instances
	return &supervisor.Placement{Needs: x.Needs, CPU: x.CPU, Memory: x.Memory, ApartFrom: x.ApartFrom, Nodes: x.Nodes, Mode: x.Mode, Instances: x.Instances}
}
var _ = func(x *supervisor.Pool) *supervisor.Pool {
	var _ *int = &x.Size
	var _ *int = &x.Max
	var _ *supervisor.RestartPolicy = &x.RestartPolicy
	return &supervisor.Pool{Size: x.Size, Max: x.Max, RestartPolicy: x.RestartPolicy}
}
var _ = func(x *supervisor.Probe) *supervisor.Probe {
	var _ *string = &x.TCP
	var _ *string = &x.HTTP
	var _ *string = &x.GRPC
	var _ *[]string = &x.Exec
	var _ *bool = &x.Notify
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *time.Duration = &x.StartTimeout
	var _ *int = &x.SuccessThreshold
	return &supervisor.Probe{TCP: x.TCP, HTTP: x.HTTP, GRPC: x.GRPC, Exec: x.Exec, Notify: x.Notify, Interval: x.Interval, Timeout: x.Timeout, StartTimeout: x.StartTimeout, SuccessThreshold: x.SuccessThreshold}
}
var _ = func(x *supervisor.Program) *supervisor.Program {
	var _ *[]string = &x.Argv
	var _ *string = &x.Func
	var _ *map[string]string = &x.Env
	var _ *string = &x.EnvFile
	var _ *string = &x.Dir
	var _ *string = &x.User
	var _ *string = &x.Group
	var _ **int = &x.Umask
	var _ *bool = &x.Notify
	var _ *map[string]supervisor.Limit = &x.Limits
	var _ *string = &x.StopSignal
	var _ *time.Duration = &x.Grace
	var _ *time.Duration = &x.MinUptime
	var _ **supervisor.Probe = &x.Probe
	var _ **supervisor.Readiness = &x.Readiness
	var _ **supervisor.Liveness = &x.Liveness
	return &supervisor.Program{Argv: x.Argv, Func: x.Func, Env: x.Env, EnvFile: x.EnvFile, Dir: x.Dir, User: x.User, Group: x.Group, Umask: x.Umask, Notify: x.Notify, Limits: x.Limits, StopSignal: x.StopSignal, Grace: x.Grace, MinUptime: x.MinUptime, Probe: x.Probe, Readiness: x.Readiness, Liveness: x.Liveness}
}
var _ = func(x *supervisor.Readiness) *supervisor.Readiness {
	var _ *string = &x.TCP
	var _ *string = &x.HTTP
	var _ *string = &x.GRPC
	var _ *[]string = &x.Exec
	var _ *time.Duration = &x.Interval
	var _ *time.Duration = &x.Timeout
	var _ *int = &x.FailureThreshold
	var _ *int = &x.SuccessThreshold
	return &supervisor.Readiness{TCP: x.TCP, HTTP: x.HTTP, GRPC: x.GRPC, Exec: x.Exec, Interval: x.Interval, Timeout: x.Timeout, FailureThreshold: x.FailureThreshold, SuccessThreshold: x.SuccessThreshold}
}
var _ func(context.Context) = supervisor.Ready
var _ = func(x *supervisor.Ref) *supervisor.Ref {
	var _ *string = &x.Path
	var _ *supervisor.Epoch = &x.Epoch
	return &supervisor.Ref{Path: x.Path, Epoch: x.Epoch}
}
var _ = func(x *supervisor.Request) *supervisor.Request {
	var _ *supervisor.Ref = &x.Ref
	var _ *supervisor.Placement = &x.Placement
	var _ *string = &x.Func
	var _ *string = &x.Last
	var _ *[]string = &x.Avoid
	var _ *string = &x.Only
	var _ *string = &x.Kin
	var _ *string = &x.Home
	return &supervisor.Request{Ref: x.Ref, Placement: x.Placement, Func: x.Func, Last: x.Last, Avoid: x.Avoid, Only: x.Only, Kin: x.Kin, Home: x.Home}
}
var _ = func(x *supervisor.Reset) *supervisor.Reset {
	var _ *string = &x.Path
	var _ *string = &x.By
	var _ *string = &x.Why
	return &supervisor.Reset{Path: x.Path, By: x.By, Why: x.Why}
}
var _ = func(x *supervisor.Restart) *supervisor.Restart {
	var _ *string = &x.Path
	var _ *string = &x.By
	return &supervisor.Restart{Path: x.Path, By: x.By}
}
var _ = func(x *supervisor.RestartPolicy) *supervisor.RestartPolicy {
	var _ *int = &x.MaxRestarts
	var _ *time.Duration = &x.MaxSeconds
	var _ *supervisor.Backoff = &x.Backoff
	var _ *supervisor.Scope = &x.Scope
	return &supervisor.RestartPolicy{MaxRestarts: x.MaxRestarts, MaxSeconds: x.MaxSeconds, Backoff: x.Backoff, Scope: x.Scope}
}
var _ = isString[supervisor.RestartType]
var _ = func(x *supervisor.Resume) *supervisor.Resume {
	var _ *string = &x.Path
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *[]string = &x.Draining
	return &supervisor.Resume{Path: x.Path, By: x.By, Why: x.Why, Draining: x.Draining}
}
var _ = func(x *supervisor.ResumeNode) *supervisor.ResumeNode {
	var _ *string = &x.Node
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *[]string = &x.Draining
	return &supervisor.ResumeNode{Node: x.Node, By: x.By, Why: x.Why, Draining: x.Draining}
}
var _ = func(x *supervisor.Returned) *supervisor.Returned {
	var _ *string = &x.Node
	var _ *bool = &x.Unreported
	return &supervisor.Returned{Node: x.Node, Unreported: x.Unreported}
}
var _ = func(x *supervisor.Rollout) *supervisor.Rollout {
	var _ *string = &x.Path
	var _ *supervisor.RolloutVerb = &x.Verb
	var _ *string = &x.By
	return &supervisor.Rollout{Path: x.Path, Verb: x.Verb, By: x.By}
}
var _ = isString[supervisor.RolloutPhase]
var _ = func(x *supervisor.RolloutStatus) *supervisor.RolloutStatus {
	var _ *supervisor.RolloutPhase = &x.Phase
	var _ *string = &x.By
	var _ *string = &x.Why
	var _ *int = &x.Done
	var _ *int = &x.Total
	var _ *[]string = &x.Trying
	var _ *time.Duration = &x.Next
	return &supervisor.RolloutStatus{Phase: x.Phase, By: x.By, Why: x.Why, Done: x.Done, Total: x.Total, Trying: x.Trying, Next: x.Next}
}
var _ = isString[supervisor.RolloutVerb]
var _ = func(x *supervisor.Scale) *supervisor.Scale {
	var _ *string = &x.Path
	var _ *int = &x.Size
	var _ *string = &x.By
	return &supervisor.Scale{Path: x.Path, Size: x.Size, By: x.By}
}
var _ = func(x *supervisor.Scaled) *supervisor.Scaled {
	var _ *string = &x.Path
	var _ *int = &x.Size
	var _ *int = &x.File
	var _ *string = &x.By
	return &supervisor.Scaled{Path: x.Path, Size: x.Size, File: x.File, By: x.By}
}
var _ func(supervisor.Scaled, *supervisor.Spec) (int, bool) = (supervisor.Scaled).Holds
var _ = isString[supervisor.Scope]
var _ = isString[supervisor.Severity]
var _ = func(x *supervisor.Signs) *supervisor.Signs {
	var _ *func() = &x.Ready
	var _ *func() = &x.Beat
	return &supervisor.Signs{Ready: x.Ready, Beat: x.Beat}
}
var _ = func(x *supervisor.Spec) *supervisor.Spec {
	var _ *string = &x.Name
	var _ *supervisor.Strategy = &x.Strategy
	var _ *supervisor.RestartPolicy = &x.RestartPolicy
	var _ *time.Duration = &x.RetryAfter
	var _ *supervisor.AutoShutdown = &x.AutoShutdown
	var _ *bool = &x.Exclusive
	var _ **supervisor.UpdatePolicy = &x.Update
	var _ *[]string = &x.After
	var _ *[]supervisor.ChildSpec = &x.Children
	return &supervisor.Spec{Name: x.Name, Strategy: x.Strategy, RestartPolicy: x.RestartPolicy, RetryAfter: x.RetryAfter, AutoShutdown: x.AutoShutdown, Exclusive: x.Exclusive, Update: x.Update, After: x.After, Children: x.Children}
}
var _ func(*supervisor.Spec) bool = (*supervisor.Spec).EachNode
var _ func(supervisor.Spec) supervisor.Spec = (supervisor.Spec).Expand
var _ func(*supervisor.Spec, string) *supervisor.Pool = (*supervisor.Spec).Pool
var _ func(*supervisor.Spec) int = (*supervisor.Spec).Size
var _ func(*supervisor.Spec, int) int = (*supervisor.Spec).SizeOn
var _ func(supervisor.Spec) error = (supervisor.Spec).Validate
var _ = isString[supervisor.Spread]
var _ = func(x *supervisor.Stamp) *supervisor.Stamp {
	var _ *uint64 = &x.Index
	var _ *uint16 = &x.Pos
	var _ *time.Duration = &x.Time
	var _ *uint64 = &x.Generation
	return &supervisor.Stamp{Index: x.Index, Pos: x.Pos, Time: x.Time, Generation: x.Generation}
}
var _ func(supervisor.Stamp) supervisor.Epoch = (supervisor.Stamp).Epoch
var _ = func(x *supervisor.Start) *supervisor.Start {
	var _ *string = &x.Path
	var _ *string = &x.By
	return &supervisor.Start{Path: x.Path, By: x.By}
}
var _ = func(x *supervisor.State) *supervisor.State {
	var _ *supervisor.Spec = &x.Spec
	var _ *bool = &x.Failed
	var _ *time.Duration = &x.FailedAt
	var _ *bool = &x.Deleting
	var _ *supervisor.Phase = &x.Down
	var _ **supervisor.PauseStatus = &x.Pause
	var _ *supervisor.Epoch = &x.Begun
	var _ *[]time.Duration = &x.Shared
	var _ *[]*supervisor.Decision = &x.History
	var _ *[]supervisor.Scaled = &x.Scaled
	var _ *supervisor.Epoch = &x.Born
	var _ *[]supervisor.Dependency = &x.Deps
	var _ *[]supervisor.Followed = &x.Follows
	var _ *bool = &x.Unbegun
	var _ *[]supervisor.Member = &x.Members
	var _ *[]supervisor.NodeState = &x.Nodes
	var _ *[]supervisor.NodeState = &x.Leaving
	return &supervisor.State{Spec: x.Spec, Failed: x.Failed, FailedAt: x.FailedAt, Deleting: x.Deleting, Down: x.Down, Pause: x.Pause, Begun: x.Begun, Shared: x.Shared, History: x.History, Scaled: x.Scaled, Born: x.Born, Deps: x.Deps, Follows: x.Follows, Unbegun: x.Unbegun, Members: x.Members, Nodes: x.Nodes, Leaving: x.Leaving}
}
var _ = func(x *supervisor.Status) *supervisor.Status {
	var _ *string = &x.Path
	var _ *bool = &x.Supervisor
	var _ *supervisor.Phase = &x.Phase
	var _ *string = &x.Node
	var _ *supervisor.Epoch = &x.Epoch
	var _ *int = &x.PID
	var _ *int = &x.Restarts
	var _ *int = &x.Moves
	var _ *time.Duration = &x.Since
	var _ *supervisor.Budget = &x.Budget
	var _ *string = &x.Reason
	var _ *bool = &x.Exclusive
	var _ **supervisor.PauseStatus = &x.Paused
	var _ *uint64 = &x.Generation
	var _ *supervisor.Turn = &x.Turn
	return &supervisor.Status{Path: x.Path, Supervisor: x.Supervisor, Phase: x.Phase, Node: x.Node, Epoch: x.Epoch, PID: x.PID, Restarts: x.Restarts, Moves: x.Moves, Since: x.Since, Budget: x.Budget, Reason: x.Reason, Exclusive: x.Exclusive, Paused: x.Paused, Generation: x.Generation, Turn: x.Turn}
}
var _ = func(x *supervisor.Stop) *supervisor.Stop {
	var _ *string = &x.Path
	var _ *string = &x.By
	return &supervisor.Stop{Path: x.Path, By: x.By}
}
var _ = isString[supervisor.Strategy]
var _ *supervisor.Strategy = (*supervisor.SupervisionStrategy)(nil)
var _ supervisor.Supervisor
var _ func(*supervisor.Supervisor) string = (*supervisor.Supervisor).Name
var _ func(*supervisor.Supervisor, context.Context) error = (*supervisor.Supervisor).Run
var _ func(*supervisor.Supervisor) supervisor.Spec = (*supervisor.Supervisor).Spec
var _ func(*supervisor.Supervisor, context.Context) (*supervisor.Handle, error) = (*supervisor.Supervisor).Start
var _ *supervisor.Builder = (*supervisor.SupervisorBuilder)(nil)
var _ *supervisor.Handle = (*supervisor.SupervisorHandle)(nil)
var _ = func(x *supervisor.SupervisorSpec) *supervisor.SupervisorSpec {
	var _ *supervisor.Strategy = &x.Strategy
	var _ *supervisor.RestartPolicy = &x.RestartPolicy
	var _ **supervisor.UpdatePolicy = &x.Update
	var _ *supervisor.AutoShutdown = &x.AutoShutdown
	return &supervisor.SupervisorSpec{Strategy: x.Strategy, RestartPolicy: x.RestartPolicy, Update: x.Update, AutoShutdown: x.AutoShutdown}
}
var _ supervisor.Tree
var _ func(*supervisor.Tree) []string = (*supervisor.Tree).Changed
var _ func(*supervisor.Tree, string) (supervisor.Status, bool) = (*supervisor.Tree).Child
var _ func(*supervisor.Tree) []supervisor.Status = (*supervisor.Tree).Children
var _ func(*supervisor.Tree) []supervisor.Dependency = (*supervisor.Tree).Dependencies
var _ func(*supervisor.Tree, string) supervisor.Dependency = (*supervisor.Tree).Dependency
var _ func(*supervisor.Tree) int = (*supervisor.Tree).EachNode
var _ func(*supervisor.Tree) bool = (*supervisor.Tree).Ending
var _ func(*supervisor.Tree) []supervisor.Followed = (*supervisor.Tree).Follows
var _ func(*supervisor.Tree) bool = (*supervisor.Tree).FollowsNodes
var _ func(*supervisor.Tree) bool = (*supervisor.Tree).Gone
var _ func(*supervisor.Tree, string) []supervisor.Decision = (*supervisor.Tree).History
var _ func(*supervisor.Tree, string) string = (*supervisor.Tree).Kin
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).Leased
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).Lent
var _ func(*supervisor.Tree) int = (*supervisor.Tree).Most
var _ func(*supervisor.Tree) string = (*supervisor.Tree).Name
var _ func(*supervisor.Tree) (time.Duration, bool) = (*supervisor.Tree).NextAt
var _ func(*supervisor.Tree, string) (string, bool) = (*supervisor.Tree).NotUp
var _ func(*supervisor.Tree, string) []string = (*supervisor.Tree).On
var _ func(*supervisor.Tree, string) (string, supervisor.Order, bool) = (*supervisor.Tree).Order
var _ func(*supervisor.Tree, string) []supervisor.Order = (*supervisor.Tree).Orders
var _ func(*supervisor.Tree, string) (string, supervisor.Placement, bool) = (*supervisor.Tree).Placed
var _ func(*supervisor.Tree, string) (supervisor.Request, bool) = (*supervisor.Tree).Request
var _ func(*supervisor.Tree) (time.Duration, bool) = (*supervisor.Tree).RetryAt
var _ func(*supervisor.Tree) (supervisor.RolloutStatus, bool) = (*supervisor.Tree).Rollout
var _ func(*supervisor.Tree) []supervisor.Scaled = (*supervisor.Tree).Scaled
var _ func(*supervisor.Tree, supervisor.Pace) = (*supervisor.Tree).SetPace
var _ func(*supervisor.Tree) supervisor.Spec = (*supervisor.Tree).Shape
var _ func(*supervisor.Tree) (int, int) = (*supervisor.Tree).Size
var _ func(*supervisor.Tree) supervisor.Spec = (*supervisor.Tree).Spec
var _ func(*supervisor.Tree) supervisor.State = (*supervisor.Tree).State
var _ func(*supervisor.Tree) supervisor.TreeStatus = (*supervisor.Tree).Status
var _ func(*supervisor.Tree, supervisor.Input, supervisor.Stamp) ([]supervisor.Decision, error) = (*supervisor.Tree).Step
var _ func(*supervisor.Tree) []supervisor.Request = (*supervisor.Tree).Unplaced
var _ func(*supervisor.Tree) []string = (*supervisor.Tree).WaitsFor
var _ func(string) string = supervisor.TreeName
var _ = isString[supervisor.TreeStatus]
var _ = isString[supervisor.Turn]
var _ = func(x *supervisor.UpdatePolicy) *supervisor.UpdatePolicy {
	var _ *int = &x.Parallel
	var _ *time.Duration = &x.MinReady
	var _ *time.Duration = &x.Deadline
	var _ *bool = &x.AutoRevert
	return &supervisor.UpdatePolicy{Parallel: x.Parallel, MinReady: x.MinReady, Deadline: x.Deadline, AutoRevert: x.AutoRevert}
}
var _ func(string) error = supervisor.ValidFunc
var _ = isString[supervisor.Verdict]
var _ func(context.Context, supervisor.Signs) context.Context = supervisor.WithSigns

// Package supervisor/breaker.
var _ = func(x *supervisor_breaker.Answer) *supervisor_breaker.Answer {
	var _ *bool = &x.Admitted
	var _ *supervisor_breaker.Ticket = &x.Ticket
	var _ *bool = &x.Counted
	return &supervisor_breaker.Answer{Admitted: x.Admitted, Ticket: x.Ticket, Counted: x.Counted}
}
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
var _ = func(x *supervisor_breaker.Config) *supervisor_breaker.Config {
	var _ *int = &x.FailureThreshold
	var _ *int = &x.SuccessThreshold
	var _ *time.Duration = &x.ResetTimeout
	var _ *int = &x.HalfOpenMaxRequests
	var _ *time.Duration = &x.TrialTimeout
	return &supervisor_breaker.Config{FailureThreshold: x.FailureThreshold, SuccessThreshold: x.SuccessThreshold, ResetTimeout: x.ResetTimeout, HalfOpenMaxRequests: x.HalfOpenMaxRequests, TrialTimeout: x.TrialTimeout}
}
var _ func(supervisor_breaker.Config) error = (supervisor_breaker.Config).Validate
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
var _ = func(x *supervisor_breaker.Ended) *supervisor_breaker.Ended {
	var _ *supervisor_breaker.Ticket = &x.Ticket
	var _ *supervisor_breaker.Outcome = &x.Outcome
	return &supervisor_breaker.Ended{Ticket: x.Ticket, Outcome: x.Outcome}
}
var _ *error = &supervisor_breaker.ErrCircuitOpen
var _ interface{} = supervisor_breaker.Event(nil)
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
var _ = isUint8[supervisor_breaker.Outcome]
var _ func(supervisor_breaker.Outcome) ([]byte, error) = (supervisor_breaker.Outcome).MarshalText
var _ func(supervisor_breaker.Outcome) string = (supervisor_breaker.Outcome).String
var _ func(*supervisor_breaker.Outcome, []byte) error = (*supervisor_breaker.Outcome).UnmarshalText
var _ func(context.Context, error) supervisor_breaker.Outcome = supervisor_breaker.OutcomeOf
var _ supervisor_breaker.Passed
var _ = isUint8[supervisor_breaker.State]
var _ func(supervisor_breaker.State) ([]byte, error) = (supervisor_breaker.State).MarshalText
var _ func(supervisor_breaker.State) string = (supervisor_breaker.State).String
var _ func(*supervisor_breaker.State, []byte) error = (*supervisor_breaker.State).UnmarshalText
var _ = func(x *supervisor_breaker.Ticket) *supervisor_breaker.Ticket {
	var _ *uint64 = &x.ID
	var _ *uint64 = &x.Turn
	return &supervisor_breaker.Ticket{ID: x.ID, Turn: x.Turn}
}
var _ = func(x *supervisor_breaker.Trial) *supervisor_breaker.Trial {
	var _ *uint64 = &x.ID
	var _ *time.Duration = &x.Since
	return &supervisor_breaker.Trial{ID: x.ID, Since: x.Since}
}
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
var _ = func(x *supervisor_health.GRPC) *supervisor_health.GRPC {
	var _ *string = &x.Address
	var _ *string = &x.Service
	return &supervisor_health.GRPC{Address: x.Address, Service: x.Service}
}
var _ func(supervisor_health.GRPC, context.Context) supervisor_health.HealthStatus = (supervisor_health.GRPC).Check
var _ func(supervisor_health.GRPC) string = (supervisor_health.GRPC).Name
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
var _ supervisor_health.Heartbeat
var _ func(*supervisor_health.Heartbeat) = (*supervisor_health.Heartbeat).Beat
var _ func(*supervisor_health.Heartbeat, context.Context) supervisor_health.HealthStatus = (*supervisor_health.Heartbeat).Check
var _ func(*supervisor_health.Heartbeat) string = (*supervisor_health.Heartbeat).Name
var _ func(*supervisor_health.Heartbeat, time.Duration) = (*supervisor_health.Heartbeat).SetTimeout
var _ = isInt[supervisor_health.Kind]
var _ func(supervisor_health.Kind) string = (supervisor_health.Kind).String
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
var _ = isString[supervisor_health.Severity]
var _ = func(x *supervisor_health.TCP) *supervisor_health.TCP {
	var _ *string = &x.Address
	return &supervisor_health.TCP{Address: x.Address}
}
var _ func(supervisor_health.TCP, context.Context) supervisor_health.HealthStatus = (supervisor_health.TCP).Check
var _ func(supervisor_health.TCP) string = (supervisor_health.TCP).Name
var _ func() uint64 = supervisor_health.TotalMemory
var _ func(string, supervisor_health.Severity) supervisor_health.HealthStatus = supervisor_health.Unhealthy

var constants = []keptConst{
	{"agent.DefaultDialTimeout", agent.DefaultDialTimeout, time.Duration(5000000000)},
	{"agent.DefaultRedial", agent.DefaultRedial, time.Duration(100000000)},
	{"agent.DefaultSendTimeout", agent.DefaultSendTimeout, time.Duration(10000000000)},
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
	{"api.CodeUncertain", api.CodeUncertain, string("uncertain")},
	{"api.CodeUnreachable", api.CodeUnreachable, string("unreachable")},
	{"api.HeaderBy", api.HeaderBy, string("X-Selfware-By")},
	{"api.HeaderIndex", api.HeaderIndex, string("X-Selfware-Index")},
	{"api.HeaderKey", api.HeaderKey, string("Idempotency-Key")},
	{"api.HeaderNode", api.HeaderNode, string("X-Selfware-Node")},
	{"api.KeepAlive", api.KeepAlive, time.Duration(15000000000)},
	{"api.MaxSnapshot", api.MaxSnapshot, int(api.MaxSnapshot)},
	{"api.TagNone", api.TagNone, string("none")},
	{"cluster.AgentKilled", cluster.AgentKilled, cluster.Fault("agent killed")},
	{"cluster.DiskHangs", cluster.DiskHangs, cluster.Fault("disk hangs")},
	{"cluster.LeaderLost", cluster.LeaderLost, cluster.Fault("leader lost")},
	{"cluster.NodeLost", cluster.NodeLost, cluster.Fault("node lost")},
	{"cluster.Partition", cluster.Partition, cluster.Fault("partition")},
	{"cluster_mux.DefaultHandshakeTimeout", cluster_mux.DefaultHandshakeTimeout, time.Duration(5000000000)},
	{"cluster_mux.HTTP", cluster_mux.HTTP, cluster_mux.Purpose(3)},
	{"cluster_mux.Join", cluster_mux.Join, cluster_mux.Purpose(4)},
	{"cluster_mux.Raft", cluster_mux.Raft, cluster_mux.Purpose(1)},
	{"cluster_mux.Session", cluster_mux.Session, cluster_mux.Purpose(2)},
	{"cluster_raftnet.LevelTrace", cluster_raftnet.LevelTrace, slog.Level(-8)},
	{"fence.Env", fence.Env, string("SELFWARE_FENCE")},
	{"fence.EnvEpoch", fence.EnvEpoch, string("SELFWARE_EPOCH")},
	{"fence.EnvGeneration", fence.EnvGeneration, string("SELFWARE_GENERATION")},
	{"fence.MaxGeneration", fence.MaxGeneration, int(fence.MaxGeneration)},
	{"fence.Width", fence.Width, int(25)},
	{"fsm.KindDecision", fsm.KindDecision, fsm.Kind("decision")},
	{"fsm.KindNode", fsm.KindNode, fsm.Kind("node")},
	{"fsm.KindTree", fsm.KindTree, fsm.Kind("tree")},
	{"fsm.MaxFaults", fsm.MaxFaults, int(fsm.MaxFaults)},
	{"fsm.MaxLives", fsm.MaxLives, int(fsm.MaxLives)},
	{"fsm.MaxNodePause", fsm.MaxNodePause, time.Duration(fsm.MaxNodePause)},
	{"fsm.MaxNodes", fsm.MaxNodes, int(fsm.MaxNodes)},
	{"fsm.MaxRecords", fsm.MaxRecords, int(fsm.MaxRecords)},
	{"fsm.MaxRequests", fsm.MaxRequests, int(fsm.MaxRequests)},
	{"fsm.MaxTrees", fsm.MaxTrees, int(fsm.MaxTrees)},
	{"fsm.NodeAlive", fsm.NodeAlive, fsm.NodeState("alive")},
	{"fsm.NodeDown", fsm.NodeDown, fsm.NodeState("lost")},
	{"fsm.NodeGone", fsm.NodeGone, fsm.NodeState("left")},
	{"fsm.Schema", fsm.Schema, int(1)},
	{"fsm.TagNone", fsm.TagNone, string("none")},
	{"fsm.TypeApplyTree", fsm.TypeApplyTree, fsm.Type(8)},
	{"fsm.TypeAssign", fsm.TypeAssign, fsm.Type(3)},
	{"fsm.TypeChecksum", fsm.TypeChecksum, fsm.Type(12)},
	{"fsm.TypeDeleteTree", fsm.TypeDeleteTree, fsm.Type(9)},
	{"fsm.TypeDrain", fsm.TypeDrain, fsm.Type(7)},
	{"fsm.TypeEvents", fsm.TypeEvents, fsm.Type(2)},
	{"fsm.TypeInit", fsm.TypeInit, fsm.Type(1)},
	{"fsm.TypeNodeFenced", fsm.TypeNodeFenced, fsm.Type(11)},
	{"fsm.TypeNodeHealth", fsm.TypeNodeHealth, fsm.Type(15)},
	{"fsm.TypeNodeLeft", fsm.TypeNodeLeft, fsm.Type(6)},
	{"fsm.TypeNodeLost", fsm.TypeNodeLost, fsm.Type(5)},
	{"fsm.TypeNodeUp", fsm.TypeNodeUp, fsm.Type(4)},
	{"fsm.TypePauseNode", fsm.TypePauseNode, fsm.Type(16)},
	{"fsm.TypeReturned", fsm.TypeReturned, fsm.Type(13)},
	{"fsm.TypeScale", fsm.TypeScale, fsm.Type(14)},
	{"fsm.TypeVerb", fsm.TypeVerb, fsm.Type(10)},
	{"fsm.VerbAdvance", fsm.VerbAdvance, string("advance")},
	{"fsm.VerbRollout", fsm.VerbRollout, string("rollout-")},
	{"function.MaxFuncs", function.MaxFuncs, int(function.MaxFuncs)},
	{"gossip.Alive", gossip.Alive, gossip.State("alive")},
	{"gossip.Dead", gossip.Dead, gossip.State("dead")},
	{"gossip.Fast", gossip.Fast, gossip.Profile("fast")},
	{"gossip.LAN", gossip.LAN, gossip.Profile("lan")},
	{"gossip.Left", gossip.Left, gossip.State("left")},
	{"gossip.Suspect", gossip.Suspect, gossip.State("suspect")},
	{"gossip.WAN", gossip.WAN, gossip.Profile("wan")},
	{"keeper.Over", keeper.Over, int(44)},
	{"keeper_wire.Attach", keeper_wire.Attach, keeper_wire.Op(1)},
	{"keeper_wire.Attached", keeper_wire.Attached, keeper_wire.Op(67)},
	{"keeper_wire.Exited", keeper_wire.Exited, keeper_wire.Op(71)},
	{"keeper_wire.Failed", keeper_wire.Failed, keeper_wire.Op(70)},
	{"keeper_wire.Forget", keeper_wire.Forget, keeper_wire.Op(7)},
	{"keeper_wire.Hold", keeper_wire.Hold, keeper_wire.Op(8)},
	{"keeper_wire.LastWord", keeper_wire.LastWord, keeper_wire.Op(10)},
	{"keeper_wire.Life", keeper_wire.Life, keeper_wire.Op(65)},
	{"keeper_wire.MaxFDs", keeper_wire.MaxFDs, int(keeper_wire.MaxFDs)},
	{"keeper_wire.MaxFrame", keeper_wire.MaxFrame, int(keeper_wire.MaxFrame)},
	{"keeper_wire.MaxKey", keeper_wire.MaxKey, int(keeper_wire.MaxKey)},
	{"keeper_wire.MaxNote", keeper_wire.MaxNote, int(keeper_wire.MaxNote)},
	{"keeper_wire.MaxQueue", keeper_wire.MaxQueue, int(keeper_wire.MaxQueue)},
	{"keeper_wire.Note", keeper_wire.Note, keeper_wire.Op(6)},
	{"keeper_wire.Running", keeper_wire.Running, keeper_wire.Op(3)},
	{"keeper_wire.Signal", keeper_wire.Signal, keeper_wire.Op(5)},
	{"keeper_wire.Spawn", keeper_wire.Spawn, keeper_wire.Op(4)},
	{"keeper_wire.Spawned", keeper_wire.Spawned, keeper_wire.Op(69)},
	{"keeper_wire.Store", keeper_wire.Store, keeper_wire.Op(9)},
	{"keeper_wire.Stored", keeper_wire.Stored, keeper_wire.Op(66)},
	{"keeper_wire.Sweep", keeper_wire.Sweep, keeper_wire.Op(2)},
	{"keeper_wire.Swept", keeper_wire.Swept, keeper_wire.Op(68)},
	{"keeper_wire.Unsent", keeper_wire.Unsent, keeper_wire.Op(72)},
	{"keeper_wire.Welcome", keeper_wire.Welcome, keeper_wire.Op(64)},
	{"keeper_wire.Yield", keeper_wire.Yield, keeper_wire.Op(73)},
	{"link.HealthDegraded", link.HealthDegraded, link.HealthLevel(1)},
	{"link.HealthUnhealthy", link.HealthUnhealthy, link.HealthLevel(2)},
	{"link.HealthWell", link.HealthWell, link.HealthLevel(0)},
	{"link.MaxEvents", link.MaxEvents, int(link.MaxEvents)},
	{"link.MaxFrame", link.MaxFrame, int(link.MaxFrame)},
	{"node.APIPort", node.APIPort, int(7402)},
	{"node.ClusterPort", node.ClusterPort, int(7401)},
	{"node.Format", node.Format, int(1)},
	{"node.GossipPort", node.GossipPort, int(7400)},
	{"placement.MaxChildren", placement.MaxChildren, int(placement.MaxChildren)},
	{"runner.Asked", runner.Asked, runner.EventKind(3)},
	{"runner.DefaultGrace", runner.DefaultGrace, time.Duration(10000000000)},
	{"runner.DefaultProbeInterval", runner.DefaultProbeInterval, time.Duration(250000000)},
	{"runner.DefaultProbeTimeout", runner.DefaultProbeTimeout, time.Duration(1000000000)},
	{"runner.DefaultReadinessInterval", runner.DefaultReadinessInterval, time.Duration(1000000000)},
	{"runner.DefaultStartTimeout", runner.DefaultStartTimeout, time.Duration(60000000000)},
	{"runner.Exited", runner.Exited, runner.EventKind(4)},
	{"runner.Failed", runner.Failed, runner.EventKind(5)},
	{"runner.Spawned", runner.Spawned, runner.EventKind(1)},
	{"runner.Unlimited", runner.Unlimited, uint64(18446744073709551615)},
	{"runner.Up", runner.Up, runner.EventKind(2)},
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
	{"spec.NoRestart", spec.NoRestart, string("no restart")},
	{"spec.Refused", spec.Refused, string("refused")},
	{"spec.Remove", spec.Remove, string("remove")},
	{"spec.Reorder", spec.Reorder, string("reorder")},
	{"spec.Reshapes", spec.Reshapes, string("stops and starts instances")},
	{"spec.Restarts", spec.Restarts, string("restarts")},
	{"spec.Shrinks", spec.Shrinks, string("stops instances")},
	{"spec.Starts", spec.Starts, string("starts")},
	{"spec.Stops", spec.Stops, string("stops")},
	{"supervisor.ApartSoftly", supervisor.ApartSoftly, supervisor.Apartness("node")},
	{"supervisor.ApartStrictly", supervisor.ApartStrictly, supervisor.Apartness("strict")},
	{"supervisor.AutoAll", supervisor.AutoAll, supervisor.AutoShutdown("all")},
	{"supervisor.AutoAny", supervisor.AutoAny, supervisor.AutoShutdown("any")},
	{"supervisor.AutoNever", supervisor.AutoNever, supervisor.AutoShutdown("never")},
	{"supervisor.CauseAutonomy", supervisor.CauseAutonomy, supervisor.CauseKind("autonomy")},
	{"supervisor.CauseConfirmed", supervisor.CauseConfirmed, supervisor.CauseKind("confirmed")},
	{"supervisor.CauseCrash", supervisor.CauseCrash, supervisor.CauseKind("crash")},
	{"supervisor.CauseDependency", supervisor.CauseDependency, supervisor.CauseKind("dependency")},
	{"supervisor.CauseDrain", supervisor.CauseDrain, supervisor.CauseKind("drain")},
	{"supervisor.CauseEscalation", supervisor.CauseEscalation, supervisor.CauseKind("escalation")},
	{"supervisor.CauseExit", supervisor.CauseExit, supervisor.CauseKind("exit")},
	{"supervisor.CauseFatal", supervisor.CauseFatal, supervisor.CauseKind("fatal")},
	{"supervisor.CauseGroup", supervisor.CauseGroup, supervisor.CauseKind("group")},
	{"supervisor.CauseInitial", supervisor.CauseInitial, supervisor.CauseKind("initial")},
	{"supervisor.CauseNodeLost", supervisor.CauseNodeLost, supervisor.CauseKind("failover")},
	{"supervisor.CauseNodes", supervisor.CauseNodes, supervisor.CauseKind("nodes")},
	{"supervisor.CauseOperator", supervisor.CauseOperator, supervisor.CauseKind("operator")},
	{"supervisor.CauseOrdered", supervisor.CauseOrdered, supervisor.CauseKind("ordered")},
	{"supervisor.CausePlacement", supervisor.CausePlacement, supervisor.CauseKind("placement")},
	{"supervisor.CauseResume", supervisor.CauseResume, supervisor.CauseKind("resume")},
	{"supervisor.CauseRetry", supervisor.CauseRetry, supervisor.CauseKind("retry")},
	{"supervisor.CauseRevert", supervisor.CauseRevert, supervisor.CauseKind("revert")},
	{"supervisor.CauseShutdown", supervisor.CauseShutdown, supervisor.CauseKind("shutdown")},
	{"supervisor.CauseUpdate", supervisor.CauseUpdate, supervisor.CauseKind("update")},
	{"supervisor.CauseWord", supervisor.CauseWord, supervisor.CauseKind("word")},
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
	{"supervisor.EventAsked", supervisor.EventAsked, supervisor.EventType("asked")},
	{"supervisor.EventCrashed", supervisor.EventCrashed, supervisor.EventType("crashed")},
	{"supervisor.EventExited", supervisor.EventExited, supervisor.EventType("exited")},
	{"supervisor.EventFenced", supervisor.EventFenced, supervisor.EventType("fenced")},
	{"supervisor.EventHeartbeat", supervisor.EventHeartbeat, supervisor.EventType("heartbeat")},
	{"supervisor.EventRestarted", supervisor.EventRestarted, supervisor.EventType("restarted")},
	{"supervisor.EventReturned", supervisor.EventReturned, supervisor.EventType("returned")},
	{"supervisor.EventSpawned", supervisor.EventSpawned, supervisor.EventType("spawned")},
	{"supervisor.EventStarted", supervisor.EventStarted, supervisor.EventType("started")},
	{"supervisor.EventStuck", supervisor.EventStuck, supervisor.EventType("stuck")},
	{"supervisor.ExitError", supervisor.ExitError, supervisor.ExitReason("error")},
	{"supervisor.ExitKilled", supervisor.ExitKilled, supervisor.ExitReason("killed")},
	{"supervisor.ExitNormal", supervisor.ExitNormal, supervisor.ExitReason("normal")},
	{"supervisor.ExitTimeout", supervisor.ExitTimeout, supervisor.ExitReason("timeout")},
	{"supervisor.Exponential", supervisor.Exponential, supervisor.BackoffKind("exponential")},
	{"supervisor.Fixed", supervisor.Fixed, supervisor.BackoffKind("fixed")},
	{"supervisor.Halt", supervisor.Halt, supervisor.Action("stop")},
	{"supervisor.HistoryLimit", supervisor.HistoryLimit, int(32)},
	{"supervisor.LabelYes", supervisor.LabelYes, string("yes")},
	{"supervisor.LocalNode", supervisor.LocalNode, string("local")},
	{"supervisor.MaxAfter", supervisor.MaxAfter, int(supervisor.MaxAfter)},
	{"supervisor.MaxBecause", supervisor.MaxBecause, int(supervisor.MaxBecause)},
	{"supervisor.MaxChildren", supervisor.MaxChildren, int(supervisor.MaxChildren)},
	{"supervisor.MaxDepth", supervisor.MaxDepth, int(supervisor.MaxDepth)},
	{"supervisor.MaxInputs", supervisor.MaxInputs, int(supervisor.MaxInputs)},
	{"supervisor.MaxRestarts", supervisor.MaxRestarts, int(supervisor.MaxRestarts)},
	{"supervisor.MaxShare", supervisor.MaxShare, int(supervisor.MaxShare)},
	{"supervisor.MaxUpdateWait", supervisor.MaxUpdateWait, time.Duration(supervisor.MaxUpdateWait)},
	{"supervisor.MaxWhy", supervisor.MaxWhy, int(supervisor.MaxWhy)},
	{"supervisor.OneForAll", supervisor.OneForAll, supervisor.Strategy("one_for_all")},
	{"supervisor.OneForOne", supervisor.OneForOne, supervisor.Strategy("one_for_one")},
	{"supervisor.Pack", supervisor.Pack, supervisor.Spread("pack")},
	{"supervisor.Permanent", supervisor.Permanent, supervisor.RestartType("permanent")},
	{"supervisor.PhaseAway", supervisor.PhaseAway, supervisor.Phase("away")},
	{"supervisor.PhaseBackoff", supervisor.PhaseBackoff, supervisor.Phase("backoff")},
	{"supervisor.PhaseFailed", supervisor.PhaseFailed, supervisor.Phase("failed")},
	{"supervisor.PhaseFinished", supervisor.PhaseFinished, supervisor.Phase("finished")},
	{"supervisor.PhasePaused", supervisor.PhasePaused, supervisor.Phase("paused")},
	{"supervisor.PhasePending", supervisor.PhasePending, supervisor.Phase("pending")},
	{"supervisor.PhaseRunning", supervisor.PhaseRunning, supervisor.Phase("running")},
	{"supervisor.PhaseStarting", supervisor.PhaseStarting, supervisor.Phase("starting")},
	{"supervisor.PhaseStopped", supervisor.PhaseStopped, supervisor.Phase("stopped")},
	{"supervisor.PhaseStopping", supervisor.PhaseStopping, supervisor.Phase("stopping")},
	{"supervisor.RestForOne", supervisor.RestForOne, supervisor.Strategy("rest_for_one")},
	{"supervisor.RetryBy", supervisor.RetryBy, string("on_exhausted")},
	{"supervisor.RolloutHalted", supervisor.RolloutHalted, supervisor.RolloutPhase("halted")},
	{"supervisor.RolloutPause", supervisor.RolloutPause, supervisor.RolloutVerb("pause")},
	{"supervisor.RolloutResume", supervisor.RolloutResume, supervisor.RolloutVerb("resume")},
	{"supervisor.RolloutRevert", supervisor.RolloutRevert, supervisor.RolloutVerb("revert")},
	{"supervisor.RolloutReverted", supervisor.RolloutReverted, supervisor.RolloutPhase("reverted")},
	{"supervisor.RolloutReverting", supervisor.RolloutReverting, supervisor.RolloutPhase("reverting")},
	{"supervisor.RolloutUpdating", supervisor.RolloutUpdating, supervisor.RolloutPhase("updating")},
	{"supervisor.Run", supervisor.Run, supervisor.Action("run")},
	{"supervisor.ScopeChild", supervisor.ScopeChild, supervisor.Scope("child")},
	{"supervisor.ScopeSupervisor", supervisor.ScopeSupervisor, supervisor.Scope("supervisor")},
	{"supervisor.SendLimit", supervisor.SendLimit, int(100)},
	{"supervisor.SeverityCritical", supervisor.SeverityCritical, supervisor.Severity("critical")},
	{"supervisor.SeverityFatal", supervisor.SeverityFatal, supervisor.Severity("fatal")},
	{"supervisor.SeverityWarning", supervisor.SeverityWarning, supervisor.Severity("warning")},
	{"supervisor.SpreadOut", supervisor.SpreadOut, supervisor.Spread("spread")},
	{"supervisor.Temporary", supervisor.Temporary, supervisor.RestartType("temporary")},
	{"supervisor.Transient", supervisor.Transient, supervisor.RestartType("transient")},
	{"supervisor.TreeDegraded", supervisor.TreeDegraded, supervisor.TreeStatus("degraded")},
	{"supervisor.TreeFailed", supervisor.TreeFailed, supervisor.TreeStatus("failed")},
	{"supervisor.TreeFinished", supervisor.TreeFinished, supervisor.TreeStatus("finished")},
	{"supervisor.TreeRunning", supervisor.TreeRunning, supervisor.TreeStatus("running")},
	{"supervisor.TreeStopped", supervisor.TreeStopped, supervisor.TreeStatus("stopped")},
	{"supervisor.TurnTries", supervisor.TurnTries, supervisor.Turn("tries")},
	{"supervisor.TurnWaits", supervisor.TurnWaits, supervisor.Turn("waits")},
	{"supervisor.VerdictEscalate", supervisor.VerdictEscalate, supervisor.Verdict("escalate")},
	{"supervisor.VerdictFail", supervisor.VerdictFail, supervisor.Verdict("fail")},
	{"supervisor.VerdictFinish", supervisor.VerdictFinish, supervisor.Verdict("finish")},
	{"supervisor.VerdictMove", supervisor.VerdictMove, supervisor.Verdict("move")},
	{"supervisor.VerdictPause", supervisor.VerdictPause, supervisor.Verdict("pause")},
	{"supervisor.VerdictPlace", supervisor.VerdictPlace, supervisor.Verdict("place")},
	{"supervisor.VerdictRemove", supervisor.VerdictRemove, supervisor.Verdict("remove")},
	{"supervisor.VerdictReset", supervisor.VerdictReset, supervisor.Verdict("reset")},
	{"supervisor.VerdictRestart", supervisor.VerdictRestart, supervisor.Verdict("restart")},
	{"supervisor.VerdictResume", supervisor.VerdictResume, supervisor.Verdict("resume")},
	{"supervisor.VerdictScale", supervisor.VerdictScale, supervisor.Verdict("scale")},
	{"supervisor.VerdictShutdown", supervisor.VerdictShutdown, supervisor.Verdict("shutdown")},
	{"supervisor.VerdictStart", supervisor.VerdictStart, supervisor.Verdict("start")},
	{"supervisor.VerdictStay", supervisor.VerdictStay, supervisor.Verdict("stay")},
	{"supervisor.VerdictStop", supervisor.VerdictStop, supervisor.Verdict("stop")},
	{"supervisor.VerdictStopped", supervisor.VerdictStopped, supervisor.Verdict("stopped")},
	{"supervisor.VerdictUp", supervisor.VerdictUp, supervisor.Verdict("up")},
	{"supervisor.VerdictUpdate", supervisor.VerdictUpdate, supervisor.Verdict("update")},
	{"supervisor.VerdictWait", supervisor.VerdictWait, supervisor.Verdict("wait")},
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
}

package api

// This file uses what release 042555e has added. Where it does not compile, a name that users
// have is gone or has another type, and must come back: fix the library, never this file.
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

var _ func(*runner.Runner) agent.Processes = agent.Adapter
var _ agent.Agent
var _ func(*agent.Agent) = (*agent.Agent).Introduce
var _ func(*agent.Agent) = (*agent.Agent).Return
var _ func(*agent.Agent, context.Context) error = (*agent.Agent).Run
var _ *link.Node = &(&agent.Config{Node: new(agent.Config).Node}).Node
var _ *func() map[string]string = &(&agent.Config{Labels: new(agent.Config).Labels}).Labels
var _ *agent.Processes = &(&agent.Config{Runner: new(agent.Config).Runner}).Runner
var _ *func(context.Context) (link.Link, error) = &(&agent.Config{Dial: new(agent.Config).Dial}).Dial
var _ *time.Duration = &(&agent.Config{Redial: new(agent.Config).Redial}).Redial
var _ *time.Duration = &(&agent.Config{DialTimeout: new(agent.Config).DialTimeout}).DialTimeout
var _ *time.Duration = &(&agent.Config{SendTimeout: new(agent.Config).SendTimeout}).SendTimeout
var _ *time.Duration = &(&agent.Config{Silence: new(agent.Config).Silence}).Silence
var _ *time.Duration = &(&agent.Config{Alone: new(agent.Config).Alone}).Alone
var _ *uint64 = &(&agent.Config{Seed: new(agent.Config).Seed}).Seed
var _ *func() = &(&agent.Config{End: new(agent.Config).End}).End
var _ *agent.Lease = &(&agent.Config{Lease: new(agent.Config).Lease}).Lease
var _ *func() time.Duration = &(&agent.Config{Clock: new(agent.Config).Clock}).Clock
var _ *<-chan link.Health = &(&agent.Config{Health: new(agent.Config).Health}).Health
var _ *map[string]string = &(&agent.Config{Env: new(agent.Config).Env}).Env
var _ **slog.Logger = &(&agent.Config{Logger: new(agent.Config).Logger}).Logger
var _ func(*agent.Config) error = (*agent.Config).Validate
var _ *runner.Event = (*agent.Event)(nil)
var _ func(supervisor.Ref) string = agent.Key
var _ *supervisor.Ref = &(&agent.Launch{Ref: new(agent.Launch).Ref}).Ref
var _ **supervisor.Program = &(&agent.Launch{Program: new(agent.Launch).Program}).Program
var _ *bool = &(&agent.Launch{Exclusive: new(agent.Launch).Exclusive}).Exclusive
var _ *int = &(&agent.Launch{Restarts: new(agent.Launch).Restarts}).Restarts
var _ *[]string = &(&agent.Launch{Env: new(agent.Launch).Env}).Env
var _ *time.Duration = &(&agent.Lease{Renew: new(agent.Lease).Renew}).Renew
var _ *time.Duration = &(&agent.Lease{Soft: new(agent.Lease).Soft}).Soft
var _ *time.Duration = &(&agent.Lease{Fence: new(agent.Lease).Fence}).Fence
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
var _ *string = &(&api.Ask{Path: new(api.Ask).Path}).Path
var _ *string = &(&api.Ask{To: new(api.Ask).To}).To
var _ *string = &(&api.Ask{Why: new(api.Ask).Why}).Why
var _ *bool = &(&api.Asked{Stale: new(api.Asked).Stale}).Stale
var _ *string = &(&api.Awaited{Path: new(api.Awaited).Path}).Path
var _ *string = &(&api.Awaited{Why: new(api.Awaited).Why}).Why
var _ *bool = &(&api.Awaited{Missing: new(api.Awaited).Missing}).Missing
var _ *uint64 = &(&api.Checksum{Index: new(api.Checksum).Index}).Index
var _ *uint64 = &(&api.Checksum{Agreed: new(api.Checksum).Agreed}).Agreed
var _ *string = &(&api.Checksum{Verdict: new(api.Checksum).Verdict}).Verdict
var _ *string = &(&api.ChildStatus{Path: new(api.ChildStatus).Path}).Path
var _ *bool = &(&api.ChildStatus{Supervisor: new(api.ChildStatus).Supervisor}).Supervisor
var _ *bool = &(&api.ChildStatus{Exclusive: new(api.ChildStatus).Exclusive}).Exclusive
var _ *string = &(&api.ChildStatus{Strategy: new(api.ChildStatus).Strategy}).Strategy
var _ *string = &(&api.ChildStatus{Status: new(api.ChildStatus).Status}).Status
var _ *string = &(&api.ChildStatus{Node: new(api.ChildStatus).Node}).Node
var _ *uint64 = &(&api.ChildStatus{Epoch: new(api.ChildStatus).Epoch}).Epoch
var _ *int = &(&api.ChildStatus{PID: new(api.ChildStatus).PID}).PID
var _ *int = &(&api.ChildStatus{Restarts: new(api.ChildStatus).Restarts}).Restarts
var _ *int = &(&api.ChildStatus{Moves: new(api.ChildStatus).Moves}).Moves
var _ *time.Time = &(&api.ChildStatus{Since: new(api.ChildStatus).Since}).Since
var _ *string = &(&api.ChildStatus{Reason: new(api.ChildStatus).Reason}).Reason
var _ *string = &(&api.ChildStatus{Turn: new(api.ChildStatus).Turn}).Turn
var _ **api.Says = &(&api.ChildStatus{Says: new(api.ChildStatus).Says}).Says
var _ **api.Paused = &(&api.ChildStatus{Paused: new(api.ChildStatus).Paused}).Paused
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
var _ *string = &(&api.ClusterStatus{ID: new(api.ClusterStatus).ID}).ID
var _ *string = &(&api.ClusterStatus{Leader: new(api.ClusterStatus).Leader}).Leader
var _ *uint64 = &(&api.ClusterStatus{Term: new(api.ClusterStatus).Term}).Term
var _ *uint64 = &(&api.ClusterStatus{Index: new(api.ClusterStatus).Index}).Index
var _ *uint64 = &(&api.ClusterStatus{Generation: new(api.ClusterStatus).Generation}).Generation
var _ *api.Checksum = &(&api.ClusterStatus{Checksum: new(api.ClusterStatus).Checksum}).Checksum
var _ *string = &(&api.ClusterStatus{Paced: new(api.ClusterStatus).Paced}).Paced
var _ *api.Cluster = &(&api.Config{Cluster: new(api.Config).Cluster}).Cluster
var _ *api.LogReader = &(&api.Config{Logs: new(api.Config).Logs}).Logs
var _ *func() []runner.Process = &(&api.Config{Live: new(api.Config).Live}).Live
var _ *link.Node = &(&api.Config{Self: new(api.Config).Self}).Self
var _ *func() []api.RaftServer = &(&api.Config{Peers: new(api.Config).Peers}).Peers
var _ *func() map[string]string = &(&api.Config{Suspects: new(api.Config).Suspects}).Suspects
var _ *string = &(&api.Config{Version: new(api.Config).Version}).Version
var _ *[]string = &(&api.Config{Hosts: new(api.Config).Hosts}).Hosts
var _ *time.Duration = &(&api.Config{HoldFor: new(api.Config).HoldFor}).HoldFor
var _ *int = &(&api.Config{MaxStreams: new(api.Config).MaxStreams}).MaxStreams
var _ **slog.Logger = &(&api.Config{Logger: new(api.Config).Logger}).Logger
var _ func(api.Config) error = (api.Config).Validate
var _ *uint64 = &(&api.Done{Index: new(api.Done).Index}).Index
var _ *string = &(&api.Done{Message: new(api.Done).Message}).Message
var _ *string = &(&api.Epoch{Path: new(api.Epoch).Path}).Path
var _ *uint64 = &(&api.Epoch{Epoch: new(api.Epoch).Epoch}).Epoch
var _ *uint64 = &(&api.Epoch{Generation: new(api.Epoch).Generation}).Generation
var _ *string = &(&api.Epoch{Fence: new(api.Epoch).Fence}).Fence
var _ *string = &(&api.Epoch{Node: new(api.Epoch).Node}).Node
var _ *string = &(&api.Epoch{Status: new(api.Epoch).Status}).Status
var _ *bool = &(&api.Epoch{Exclusive: new(api.Epoch).Exclusive}).Exclusive
var _ *uint64 = &(&api.Event{Index: new(api.Event).Index}).Index
var _ *int = &(&api.Event{N: new(api.Event).N}).N
var _ *time.Time = &(&api.Event{At: new(api.Event).At}).At
var _ *string = &(&api.Event{Kind: new(api.Event).Kind}).Kind
var _ *string = &(&api.Event{Path: new(api.Event).Path}).Path
var _ *string = &(&api.Event{Node: new(api.Event).Node}).Node
var _ *string = &(&api.Event{Verdict: new(api.Event).Verdict}).Verdict
var _ *string = &(&api.Event{Sentence: new(api.Event).Sentence}).Sentence
var _ **supervisor.Decision = &(&api.Event{Decision: new(api.Event).Decision}).Decision
var _ *string = &(&api.Expected{IfMatch: new(api.Expected).IfMatch}).IfMatch
var _ *string = &(&api.Expected{IfNoneMatch: new(api.Expected).IfNoneMatch}).IfNoneMatch
var _ func(string, supervisor.Spec, string) (api.Explanation, error) = api.Explain
var _ *string = &(&api.Explained{Path: new(api.Explained).Path}).Path
var _ *bool = &(&api.Explained{Exclusive: new(api.Explained).Exclusive}).Exclusive
var _ *string = &(&api.Explained{By: new(api.Explained).By}).By
var _ *string = &(&api.Explained{Note: new(api.Explained).Note}).Note
var _ *[]api.Gap = &(&api.Explained{Gaps: new(api.Explained).Gaps}).Gaps
var _ *string = &(&api.Explanation{Profile: new(api.Explanation).Profile}).Profile
var _ *[]api.Explained = &(&api.Explanation{Children: new(api.Explanation).Children}).Children
var _ *[]byte = &(&api.File{RawBody: new(api.File).RawBody}).RawBody
var _ *string = &(&api.Gap{Fault: new(api.Gap).Fault}).Fault
var _ *time.Duration = &(&api.Gap{Longest: new(api.Gap).Longest}).Longest
var _ *[]api.GapTerm = &(&api.Gap{Terms: new(api.Gap).Terms}).Terms
var _ *string = &(&api.Gap{Note: new(api.Gap).Note}).Note
var _ *time.Duration = &(&api.GapTerm{Time: new(api.GapTerm).Time}).Time
var _ *string = &(&api.GapTerm{What: new(api.GapTerm).What}).What
var _ *uint64 = &(&api.Hash{Index: new(api.Hash).Index}).Index
var _ *string = &(&api.Hash{Hash: new(api.Hash).Hash}).Hash
var _ *string = &(&api.Health{Status: new(api.Health).Status}).Status
var _ *string = &(&api.Health{Node: new(api.Health).Node}).Node
var _ *string = &(&api.Health{Leader: new(api.Health).Leader}).Leader
var _ *bool = &(&api.Health{Leads: new(api.Health).Leads}).Leads
var _ *uint64 = &(&api.Health{Index: new(api.Health).Index}).Index
var _ *string = &(&api.LogLine{Stream: new(api.LogLine).Stream}).Stream
var _ *string = &(&api.LogLine{Text: new(api.LogLine).Text}).Text
var _ interface {
	Logs(context.Context, string, runner.LogOptions, func(runner.LogLine) error) error
} = api.LogReader(nil)
var _ *string = &(&api.Mistake{Message: new(api.Mistake).Message}).Message
var _ *string = &(&api.Mistake{Location: new(api.Mistake).Location}).Location
var _ *int = &(&api.Mistake{Line: new(api.Mistake).Line}).Line
var _ *int = &(&api.Mistake{Column: new(api.Mistake).Column}).Column
var _ *string = &(&api.Mistake{Text: new(api.Mistake).Text}).Text
var _ *string = &(&api.Mistake{Hint: new(api.Mistake).Hint}).Hint
var _ *string = &(&api.Mistake{Path: new(api.Mistake).Path}).Path
var _ func(api.Config) (*api.Server, error) = api.New
var _ *string = &(&api.NodeStatus{ID: new(api.NodeStatus).ID}).ID
var _ *string = &(&api.NodeStatus{Name: new(api.NodeStatus).Name}).Name
var _ *string = &(&api.NodeStatus{Address: new(api.NodeStatus).Address}).Address
var _ *string = &(&api.NodeStatus{Status: new(api.NodeStatus).Status}).Status
var _ *bool = &(&api.NodeStatus{Voter: new(api.NodeStatus).Voter}).Voter
var _ *bool = &(&api.NodeStatus{Leader: new(api.NodeStatus).Leader}).Leader
var _ *string = &(&api.NodeStatus{Health: new(api.NodeStatus).Health}).Health
var _ *string = &(&api.NodeStatus{Circuit: new(api.NodeStatus).Circuit}).Circuit
var _ *int = &(&api.NodeStatus{Children: new(api.NodeStatus).Children}).Children
var _ *map[string]string = &(&api.NodeStatus{Labels: new(api.NodeStatus).Labels}).Labels
var _ *string = &(&api.NodeStatus{Reason: new(api.NodeStatus).Reason}).Reason
var _ *string = &(&api.NodeStatus{Version: new(api.NodeStatus).Version}).Version
var _ *string = &(&api.NodeStatus{API: new(api.NodeStatus).API}).API
var _ **api.Paused = &(&api.NodeStatus{Paused: new(api.NodeStatus).Paused}).Paused
var _ func([]byte) ([]byte, error) = api.OpenSnapshot
var _ *api.Asked = &(&api.PathInput{Asked: new(api.PathInput).Asked}).Asked
var _ *string = &(&api.PathInput{Path: new(api.PathInput).Path}).Path
var _ *string = &(&api.PauseNode{For: new(api.PauseNode).For}).For
var _ *string = &(&api.PauseNode{Why: new(api.PauseNode).Why}).Why
var _ *string = &(&api.Paused{Path: new(api.Paused).Path}).Path
var _ *string = &(&api.Paused{Node: new(api.Paused).Node}).Node
var _ *string = &(&api.Paused{By: new(api.Paused).By}).By
var _ *string = &(&api.Paused{Why: new(api.Paused).Why}).Why
var _ *time.Time = &(&api.Paused{Since: new(api.Paused).Since}).Since
var _ **time.Time = &(&api.Paused{Until: new(api.Paused).Until}).Until
var _ *string = &(&api.Peer{ID: new(api.Peer).ID}).ID
var _ *string = &(&api.Peer{Name: new(api.Peer).Name}).Name
var _ *string = &(&api.Peer{Address: new(api.Peer).Address}).Address
var _ *bool = &(&api.Peer{Voter: new(api.Peer).Voter}).Voter
var _ *bool = &(&api.Peer{Leader: new(api.Peer).Leader}).Leader
var _ *string = &(&api.Plan{Tree: new(api.Plan).Tree}).Tree
var _ *bool = &(&api.Plan{New: new(api.Plan).New}).New
var _ *string = &(&api.Plan{Tag: new(api.Plan).Tag}).Tag
var _ *[]spec.Change = &(&api.Plan{Changes: new(api.Plan).Changes}).Changes
var _ *[]string = &(&api.Plan{Notes: new(api.Plan).Notes}).Notes
var _ *string = &(&api.Problem{Title: new(api.Problem).Title}).Title
var _ *int = &(&api.Problem{Status: new(api.Problem).Status}).Status
var _ *string = &(&api.Problem{Code: new(api.Problem).Code}).Code
var _ *string = &(&api.Problem{Detail: new(api.Problem).Detail}).Detail
var _ *[]api.Mistake = &(&api.Problem{Errors: new(api.Problem).Errors}).Errors
var _ func(*api.Problem, string) string = (*api.Problem).ContentType
var _ func(*api.Problem) string = (*api.Problem).Error
var _ func(*api.Problem) http.Header = (*api.Problem).GetHeaders
var _ func(*api.Problem) int = (*api.Problem).GetStatus
var _ *string = &(&api.RaftServer{ID: new(api.RaftServer).ID}).ID
var _ *string = &(&api.RaftServer{Address: new(api.RaftServer).Address}).Address
var _ *bool = &(&api.RaftServer{Voter: new(api.RaftServer).Voter}).Voter
var _ *string = &(&api.Refusal{Node: new(api.Refusal).Node}).Node
var _ *string = &(&api.Refusal{Reason: new(api.Refusal).Reason}).Reason
var _ *string = &(&api.ResumeNode{Why: new(api.ResumeNode).Why}).Why
var _ *string = &(&api.Rollout{Status: new(api.Rollout).Status}).Status
var _ *int = &(&api.Rollout{Done: new(api.Rollout).Done}).Done
var _ *int = &(&api.Rollout{Total: new(api.Rollout).Total}).Total
var _ *string = &(&api.Rollout{By: new(api.Rollout).By}).By
var _ *string = &(&api.Rollout{Why: new(api.Rollout).Why}).Why
var _ *[]string = &(&api.Rollout{Trying: new(api.Rollout).Trying}).Trying
var _ **time.Time = &(&api.Rollout{Until: new(api.Rollout).Until}).Until
var _ *string = &(&api.Says{Path: new(api.Says).Path}).Path
var _ *string = &(&api.Says{Node: new(api.Says).Node}).Node
var _ *int = &(&api.Says{PID: new(api.Says).PID}).PID
var _ *string = &(&api.Says{Status: new(api.Says).Status}).Status
var _ *string = &(&api.Says{NotReady: new(api.Says).NotReady}).NotReady
var _ *string = &(&api.Says{Health: new(api.Says).Health}).Health
var _ *string = &(&api.Says{Severity: new(api.Says).Severity}).Severity
var _ *string = &(&api.Says{Reason: new(api.Says).Reason}).Reason
var _ *string = &(&api.Scale{Path: new(api.Scale).Path}).Path
var _ *int = &(&api.Scale{Size: new(api.Scale).Size}).Size
var _ func([]byte) []byte = api.SealSnapshot
var _ api.Server
var _ func(*api.Server) http.Handler = (*api.Server).Handler
var _ func(*api.Server, context.Context, ...net.Listener) error = (*api.Server).Run
var _ *api.ClusterStatus = &(&api.Status{Cluster: new(api.Status).Cluster}).Cluster
var _ *[]api.NodeStatus = &(&api.Status{Nodes: new(api.Status).Nodes}).Nodes
var _ *[]api.TreeStatus = &(&api.Status{Trees: new(api.Status).Trees}).Trees
var _ *string = &(&api.Transfer{To: new(api.Transfer).To}).To
var _ *string = &(&api.TreeStatus{Name: new(api.TreeStatus).Name}).Name
var _ *string = &(&api.TreeStatus{Status: new(api.TreeStatus).Status}).Status
var _ *[]api.ChildStatus = &(&api.TreeStatus{Children: new(api.TreeStatus).Children}).Children
var _ **api.Paused = &(&api.TreeStatus{Paused: new(api.TreeStatus).Paused}).Paused
var _ **api.Rollout = &(&api.TreeStatus{Rollout: new(api.TreeStatus).Rollout}).Rollout
var _ *[]string = &(&api.TreeStatus{After: new(api.TreeStatus).After}).After
var _ *[]api.Awaited = &(&api.TreeStatus{WaitsFor: new(api.TreeStatus).WaitsFor}).WaitsFor
var _ *string = &(&api.Version{Version: new(api.Version).Version}).Version
var _ *string = &(&api.Version{Go: new(api.Version).Go}).Go
var _ *int = &(&api.Version{Schema: new(api.Version).Schema}).Schema
var _ *string = &(&api.Waiting{Why: new(api.Waiting).Why}).Why
var _ *[]api.Refusal = &(&api.Waiting{Refusals: new(api.Waiting).Refusals}).Refusals
var _ *api.ChildStatus = &(&api.Why{Child: new(api.Why).Child}).Child
var _ *supervisor.Budget = &(&api.Why{Budget: new(api.Why).Budget}).Budget
var _ *[]supervisor.Decision = &(&api.Why{Decisions: new(api.Why).Decisions}).Decisions
var _ **api.Waiting = &(&api.Why{Waiting: new(api.Why).Waiting}).Waiting
var _ *[]api.Awaited = &(&api.Why{WaitsFor: new(api.Why).WaitsFor}).WaitsFor
var _ *string = &(&api.Written{Key: new(api.Written).Key}).Key
var _ *string = &(&api.Written{By: new(api.Written).By}).By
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
var _ *string = &(&api_client.Config{API: new(api_client.Config).API}).API
var _ *string = &(&api_client.Config{Socket: new(api_client.Config).Socket}).Socket
var _ *time.Duration = &(&api_client.Config{Timeout: new(api_client.Config).Timeout}).Timeout
var _ **http.Client = &(&api_client.Config{HTTP: new(api_client.Config).HTTP}).HTTP
var _ *string = &(&api_client.Config{By: new(api_client.Config).By}).By
var _ **supervisor_breaker.CircuitBreaker = &(&api_client.Config{Breaker: new(api_client.Config).Breaker}).Breaker
var _ func(api_client.Config) error = (api_client.Config).Validate
var _ *bool = &(&api_client.LogOptions{Follow: new(api_client.LogOptions).Follow}).Follow
var _ *int = &(&api_client.LogOptions{Tail: new(api_client.LogOptions).Tail}).Tail
var _ *string = &(&api_client.LogOptions{Stream: new(api_client.LogOptions).Stream}).Stream
var _ *string = &(&api_client.LogOptions{Node: new(api_client.LogOptions).Node}).Node
var _ func(api_client.Config) (*api_client.Client, error) = api_client.New
var _ *link.Node = &(&cluster.Config{Self: new(cluster.Config).Self}).Self
var _ *string = &(&cluster.Config{ClusterID: new(cluster.Config).ClusterID}).ClusterID
var _ *[]byte = &(&cluster.Config{Key: new(cluster.Config).Key}).Key
var _ *gossip.Profile = &(&cluster.Config{Profile: new(cluster.Config).Profile}).Profile
var _ *bool = &(&cluster.Config{Bootstrap: new(cluster.Config).Bootstrap}).Bootstrap
var _ **cluster_raftstore.Store = &(&cluster.Config{Store: new(cluster.Config).Store}).Store
var _ *net.Listener = &(&cluster.Config{Listener: new(cluster.Config).Listener}).Listener
var _ *func(context.Context, string) (net.Conn, error) = &(&cluster.Config{Dial: new(cluster.Config).Dial}).Dial
var _ *cluster.Gossip = &(&cluster.Config{Gossip: new(cluster.Config).Gossip}).Gossip
var _ **function.Registry = &(&cluster.Config{Functions: new(cluster.Config).Functions}).Functions
var _ *uint64 = &(&cluster.Config{SnapshotEvery: new(cluster.Config).SnapshotEvery}).SnapshotEvery
var _ *uint64 = &(&cluster.Config{ChecksumEvery: new(cluster.Config).ChecksumEvery}).ChecksumEvery
var _ *func(uint64, uint64, []byte) = &(&cluster.Config{Applied: new(cluster.Config).Applied}).Applied
var _ *func() time.Duration = &(&cluster.Config{Clock: new(cluster.Config).Clock}).Clock
var _ *func(error) = &(&cluster.Config{Fatal: new(cluster.Config).Fatal}).Fatal
var _ **slog.Logger = &(&cluster.Config{Logger: new(cluster.Config).Logger}).Logger
var _ func(cluster.Config) error = (cluster.Config).Validate
var _ cluster.Decider
var _ func(*cluster.Decider, fsm.View, time.Duration, map[string]cluster.Seen) []fsm.Command = (*cluster.Decider).Next
var _ *time.Duration = &(&cluster.Delays{Detect: new(cluster.Delays).Detect}).Detect
var _ *time.Duration = &(&cluster.Delays{Trip: new(cluster.Delays).Trip}).Trip
var _ *time.Duration = &(&cluster.Delays{Election: new(cluster.Delays).Election}).Election
var _ *time.Duration = &(&cluster.Delays{Asked: new(cluster.Delays).Asked}).Asked
var _ *time.Duration = &(&cluster.Delays{Heard: new(cluster.Delays).Heard}).Heard
var _ *time.Duration = &(&cluster.Delays{Dial: new(cluster.Delays).Dial}).Dial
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
var _ *cluster.Fault = &(&cluster.Gap{Fault: new(cluster.Gap).Fault}).Fault
var _ *[]cluster.Term = &(&cluster.Gap{Terms: new(cluster.Gap).Terms}).Terms
var _ *string = &(&cluster.Gap{Note: new(cluster.Gap).Note}).Note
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
var _ *bool = &(&cluster.Seen{Session: new(cluster.Seen).Session}).Session
var _ *time.Duration = &(&cluster.Seen{Silent: new(cluster.Seen).Silent}).Silent
var _ *time.Duration = &(&cluster.Seen{Apart: new(cluster.Seen).Apart}).Apart
var _ *bool = &(&cluster.Seen{Dead: new(cluster.Seen).Dead}).Dead
var _ *time.Duration = &(&cluster.Seen{DeadFor: new(cluster.Seen).DeadFor}).DeadFor
var _ *bool = &(&cluster.Seen{Leased: new(cluster.Seen).Leased}).Leased
var _ *bool = &(&cluster.Seen{Overdue: new(cluster.Seen).Overdue}).Overdue
var _ *time.Duration = &(&cluster.Term{Time: new(cluster.Term).Time}).Time
var _ *string = &(&cluster.Term{What: new(cluster.Term).What}).What
var _ *time.Duration = &(&cluster.Times{Heartbeat: new(cluster.Times).Heartbeat}).Heartbeat
var _ *time.Duration = &(&cluster.Times{Election: new(cluster.Times).Election}).Election
var _ *time.Duration = &(&cluster.Times{Lease: new(cluster.Times).Lease}).Lease
var _ *time.Duration = &(&cluster.Times{Commit: new(cluster.Times).Commit}).Commit
var _ *time.Duration = &(&cluster.Times{Tick: new(cluster.Times).Tick}).Tick
var _ *time.Duration = &(&cluster.Times{Ping: new(cluster.Times).Ping}).Ping
var _ *time.Duration = &(&cluster.Times{Grace: new(cluster.Times).Grace}).Grace
var _ *time.Duration = &(&cluster.Times{Return: new(cluster.Times).Return}).Return
var _ *time.Duration = &(&cluster.Times{Silence: new(cluster.Times).Silence}).Silence
var _ *time.Duration = &(&cluster.Times{Unreachable: new(cluster.Times).Unreachable}).Unreachable
var _ *time.Duration = &(&cluster.Times{Alone: new(cluster.Times).Alone}).Alone
var _ *time.Duration = &(&cluster.Times{Stall: new(cluster.Times).Stall}).Stall
var _ *time.Duration = &(&cluster.Times{Steward: new(cluster.Times).Steward}).Steward
var _ *time.Duration = &(&cluster.Times{Stable: new(cluster.Times).Stable}).Stable
var _ *time.Duration = &(&cluster.Times{Renew: new(cluster.Times).Renew}).Renew
var _ *time.Duration = &(&cluster.Times{Soft: new(cluster.Times).Soft}).Soft
var _ *time.Duration = &(&cluster.Times{Fence: new(cluster.Times).Fence}).Fence
var _ *time.Duration = &(&cluster.Times{Kill: new(cluster.Times).Kill}).Kill
var _ *time.Duration = &(&cluster.Times{Slack: new(cluster.Times).Slack}).Slack
var _ func(cluster.Times) time.Duration = (cluster.Times).Hush
var _ func(cluster.Times) time.Duration = (cluster.Times).W
var _ func(gossip.Profile) cluster.Times = cluster.TimesOf
var _ func(int) int = cluster.VotersOf
var _ *string = &(&cluster_mux.ClusterError{Ours: new(cluster_mux.ClusterError).Ours}).Ours
var _ *string = &(&cluster_mux.ClusterError{Theirs: new(cluster_mux.ClusterError).Theirs}).Theirs
var _ func(*cluster_mux.ClusterError) string = (*cluster_mux.ClusterError).Error
var _ func(*cluster_mux.ClusterError, error) bool = (*cluster_mux.ClusterError).Is
var _ *net.Listener = &(&cluster_mux.Config{Listener: new(cluster_mux.Config).Listener}).Listener
var _ *cluster_mux.Identity = &(&cluster_mux.Config{Self: new(cluster_mux.Config).Self}).Self
var _ *time.Duration = &(&cluster_mux.Config{HandshakeTimeout: new(cluster_mux.Config).HandshakeTimeout}).HandshakeTimeout
var _ *int = &(&cluster_mux.Config{MaxPending: new(cluster_mux.Config).MaxPending}).MaxPending
var _ *int = &(&cluster_mux.Config{MaxPerIP: new(cluster_mux.Config).MaxPerIP}).MaxPerIP
var _ *int = &(&cluster_mux.Config{Backlog: new(cluster_mux.Config).Backlog}).Backlog
var _ *int = &(&cluster_mux.Config{MaxPerPeer: new(cluster_mux.Config).MaxPerPeer}).MaxPerPeer
var _ *int = &(&cluster_mux.Config{MaxConns: new(cluster_mux.Config).MaxConns}).MaxConns
var _ *cluster_mux.Starts = &(&cluster_mux.Config{Starts: new(cluster_mux.Config).Starts}).Starts
var _ **slog.Logger = &(&cluster_mux.Config{Logger: new(cluster_mux.Config).Logger}).Logger
var _ func(cluster_mux.Config) error = (cluster_mux.Config).Validate
var _ *net.Conn = &(&cluster_mux.Conn{Conn: new(cluster_mux.Conn).Conn}).Conn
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
var _ *func(context.Context, string) (net.Conn, error) = &(&cluster_mux.Dialer{Dial: new(cluster_mux.Dialer).Dial}).Dial
var _ *cluster_mux.Identity = &(&cluster_mux.Dialer{Self: new(cluster_mux.Dialer).Self}).Self
var _ *cluster_mux.Starts = &(&cluster_mux.Dialer{Starts: new(cluster_mux.Dialer).Starts}).Starts
var _ *time.Duration = &(&cluster_mux.Dialer{HandshakeTimeout: new(cluster_mux.Dialer).HandshakeTimeout}).HandshakeTimeout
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
var _ *string = &(&cluster_mux.Identity{ClusterID: new(cluster_mux.Identity).ClusterID}).ClusterID
var _ *string = &(&cluster_mux.Identity{NodeID: new(cluster_mux.Identity).NodeID}).NodeID
var _ *[]byte = &(&cluster_mux.Identity{Key: new(cluster_mux.Identity).Key}).Key
var _ *cluster_mux.Start = &(&cluster_mux.Identity{Start: new(cluster_mux.Identity).Start}).Start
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
var _ *uint64 = &(&cluster_mux.Start{Seq: new(cluster_mux.Start).Seq}).Seq
var _ *uint64 = &(&cluster_mux.Start{Boot: new(cluster_mux.Start).Boot}).Boot
var _ *uint64 = &(&cluster_mux.Start{Term: new(cluster_mux.Start).Term}).Term
var _ *uint64 = &(&cluster_mux.Start{Reach: new(cluster_mux.Start).Reach}).Reach
var _ interface {
	Check(string, cluster_mux.Start) error
	Note(string, cluster_mux.Start)
} = cluster_mux.Starts(nil)
var _ *int = &(&cluster_mux.Stats{Pending: new(cluster_mux.Stats).Pending}).Pending
var _ *int = &(&cluster_mux.Stats{Open: new(cluster_mux.Stats).Open}).Open
var _ *uint64 = &(&cluster_mux.Stats{Accepted: new(cluster_mux.Stats).Accepted}).Accepted
var _ *uint64 = &(&cluster_mux.Stats{Refused: new(cluster_mux.Stats).Refused}).Refused
var _ *uint64 = &(&cluster_mux.Stats{Evicted: new(cluster_mux.Stats).Evicted}).Evicted
var _ *string = &(&cluster_mux.Token{ClusterID: new(cluster_mux.Token).ClusterID}).ClusterID
var _ *[]byte = &(&cluster_mux.Token{Key: new(cluster_mux.Token).Key}).Key
var _ func(cluster_mux.Token) string = (cluster_mux.Token).Encode
var _ func(cluster_mux.Token) slog.Value = (cluster_mux.Token).LogValue
var _ func(cluster_mux.Token) string = (cluster_mux.Token).String
var _ *raft.StreamLayer = &(&cluster_raftnet.Config{Layer: new(cluster_raftnet.Config).Layer}).Layer
var _ *time.Duration = &(&cluster_raftnet.Config{Timeout: new(cluster_raftnet.Config).Timeout}).Timeout
var _ *raft.ServerAddressProvider = &(&cluster_raftnet.Config{Provider: new(cluster_raftnet.Config).Provider}).Provider
var _ **slog.Logger = &(&cluster_raftnet.Config{Logger: new(cluster_raftnet.Config).Logger}).Logger
var _ func(cluster_raftnet.Config) error = (cluster_raftnet.Config).Validate
var _ cluster_raftnet.Layer
var _ func(*cluster_raftnet.Layer) (net.Conn, error) = (*cluster_raftnet.Layer).Accept
var _ func(*cluster_raftnet.Layer) net.Addr = (*cluster_raftnet.Layer).Addr
var _ func(*cluster_raftnet.Layer) error = (*cluster_raftnet.Layer).Close
var _ func(*cluster_raftnet.Layer, raft.ServerAddress, time.Duration) (net.Conn, error) = (*cluster_raftnet.Layer).Dial
var _ *net.Listener = &(&cluster_raftnet.LayerConfig{Listener: new(cluster_raftnet.LayerConfig).Listener}).Listener
var _ *func(context.Context, string, string) (net.Conn, error) = &(&cluster_raftnet.LayerConfig{Dial: new(cluster_raftnet.LayerConfig).Dial}).Dial
var _ *string = &(&cluster_raftnet.LayerConfig{Advertise: new(cluster_raftnet.LayerConfig).Advertise}).Advertise
var _ func(*slog.Logger) go_hclog.Logger = cluster_raftnet.Logger
var _ func(cluster_raftnet.Config) *cluster_raftnet.Transport = cluster_raftnet.New
var _ func(cluster_raftnet.LayerConfig) *cluster_raftnet.Layer = cluster_raftnet.NewLayer
var _ **raft.NetworkTransport = &(&cluster_raftnet.Transport{NetworkTransport: new(cluster_raftnet.Transport).NetworkTransport}).NetworkTransport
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
var _ *string = &(&cluster_raftstore.Config{Dir: new(cluster_raftstore.Config).Dir}).Dir
var _ *time.Duration = &(&cluster_raftstore.Config{Deadline: new(cluster_raftstore.Config).Deadline}).Deadline
var _ *func(error) = &(&cluster_raftstore.Config{Fatal: new(cluster_raftstore.Config).Fatal}).Fatal
var _ **slog.Logger = &(&cluster_raftstore.Config{Logger: new(cluster_raftstore.Config).Logger}).Logger
var _ func(cluster_raftstore.Config) error = (cluster_raftstore.Config).Validate
var _ func(string, string) error = cluster_raftstore.Copy
var _ *error = &cluster_raftstore.ErrInUse
var _ *uint64 = &(&cluster_raftstore.Info{FirstIndex: new(cluster_raftstore.Info).FirstIndex}).FirstIndex
var _ *uint64 = &(&cluster_raftstore.Info{LastIndex: new(cluster_raftstore.Info).LastIndex}).LastIndex
var _ *uint64 = &(&cluster_raftstore.Info{LastTerm: new(cluster_raftstore.Info).LastTerm}).LastTerm
var _ *uint64 = &(&cluster_raftstore.Info{CurrentTerm: new(cluster_raftstore.Info).CurrentTerm}).CurrentTerm
var _ **raft.SnapshotMeta = &(&cluster_raftstore.Info{Snapshot: new(cluster_raftstore.Info).Snapshot}).Snapshot
var _ *raft.Configuration = &(&cluster_raftstore.Info{Configuration: new(cluster_raftstore.Info).Configuration}).Configuration
var _ *uint64 = &(&cluster_raftstore.Info{ConfigurationIndex: new(cluster_raftstore.Info).ConfigurationIndex}).ConfigurationIndex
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
var _ *raft.LogStore = &(&cluster_raftstore.Store{LogStore: new(cluster_raftstore.Store).LogStore}).LogStore
var _ *raft.StableStore = &(&cluster_raftstore.Store{StableStore: new(cluster_raftstore.Store).StableStore}).StableStore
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
var _ *fence.Token = &(&fence.StaleError{Token: new(fence.StaleError).Token}).Token
var _ *fence.Token = &(&fence.StaleError{Newest: new(fence.StaleError).Newest}).Newest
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
var _ *uint64 = &(&fence.Token{Generation: new(fence.Token).Generation}).Generation
var _ *uint64 = &(&fence.Token{Epoch: new(fence.Token).Epoch}).Epoch
var _ func(fence.Token, fence.Token) int = (fence.Token).Compare
var _ func(fence.Token) ([]byte, error) = (fence.Token).MarshalText
var _ func(fence.Token, fence.Token) bool = (fence.Token).Newer
var _ func(fence.Token) string = (fence.Token).String
var _ func(*fence.Token, []byte) error = (*fence.Token).UnmarshalText
var _ *string = &(&fsm.Awaited{Path: new(fsm.Awaited).Path}).Path
var _ *string = &(&fsm.Awaited{Why: new(fsm.Awaited).Why}).Why
var _ *bool = &(&fsm.Awaited{Missing: new(fsm.Awaited).Missing}).Missing
var _ *supervisor_breaker.State = &(&fsm.Circuit{State: new(fsm.Circuit).State}).State
var _ *time.Duration = &(&fsm.Circuit{Since: new(fsm.Circuit).Since}).Since
var _ *int = &(&fsm.Circuit{Room: new(fsm.Circuit).Room}).Room
var _ *string = &(&fsm.Circuit{Why: new(fsm.Circuit).Why}).Why
var _ *fsm.Type = &(&fsm.Command{Type: new(fsm.Command).Type}).Type
var _ *string = &(&fsm.Command{Request: new(fsm.Command).Request}).Request
var _ **fsm.Init = &(&fsm.Command{Init: new(fsm.Command).Init}).Init
var _ *[]supervisor.ChildEvent = &(&fsm.Command{Events: new(fsm.Command).Events}).Events
var _ *[]supervisor.Assign = &(&fsm.Command{Assign: new(fsm.Command).Assign}).Assign
var _ **fsm.NodeUp = &(&fsm.Command{Up: new(fsm.Command).Up}).Up
var _ **fsm.NodeRef = &(&fsm.Command{Node: new(fsm.Command).Node}).Node
var _ **supervisor.Spec = &(&fsm.Command{Tree: new(fsm.Command).Tree}).Tree
var _ *string = &(&fsm.Command{Name: new(fsm.Command).Name}).Name
var _ **fsm.Verb = &(&fsm.Command{Verb: new(fsm.Command).Verb}).Verb
var _ *string = &(&fsm.Command{By: new(fsm.Command).By}).By
var _ **link.Sum = &(&fsm.Command{Sum: new(fsm.Command).Sum}).Sum
var _ *string = &(&fsm.Command{If: new(fsm.Command).If}).If
var _ **fsm.Scale = &(&fsm.Command{Scale: new(fsm.Command).Scale}).Scale
var _ **link.Health = &(&fsm.Command{Health: new(fsm.Command).Health}).Health
var _ **fsm.PauseNode = &(&fsm.Command{Pause: new(fsm.Command).Pause}).Pause
var _ func([]byte) (fsm.Entry, error) = fsm.DecodeEntry
var _ func(link.Sum, link.Sum) error = fsm.Differ
var _ *uint64 = &(&fsm.Diverged{Index: new(fsm.Diverged).Index}).Index
var _ *string = &(&fsm.Diverged{Ours: new(fsm.Diverged).Ours}).Ours
var _ *string = &(&fsm.Diverged{Theirs: new(fsm.Diverged).Theirs}).Theirs
var _ func(*fsm.Diverged) string = (*fsm.Diverged).Error
var _ *uint8 = &(&fsm.Entry{Schema: new(fsm.Entry).Schema}).Schema
var _ *time.Duration = &(&fsm.Entry{Time: new(fsm.Entry).Time}).Time
var _ *int64 = &(&fsm.Entry{Wall: new(fsm.Entry).Wall}).Wall
var _ *[]fsm.Command = &(&fsm.Entry{Commands: new(fsm.Entry).Commands}).Commands
var _ func(fsm.Entry) ([]byte, error) = (fsm.Entry).Encode
var _ *error = &fsm.ErrChanged
var _ *error = &fsm.ErrLeft
var _ *error = &fsm.ErrUnknownNode
var _ *error = &fsm.ErrUnknownTree
var _ *string = &(&fsm.Init{ClusterID: new(fsm.Init).ClusterID}).ClusterID
var _ *uint64 = &(&fsm.Init{Generation: new(fsm.Init).Generation}).Generation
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
var _ *link.Node = &(&fsm.Node{Node: new(fsm.Node).Node}).Node
var _ *fsm.NodeState = &(&fsm.Node{State: new(fsm.Node).State}).State
var _ *bool = &(&fsm.Node{Draining: new(fsm.Node).Draining}).Draining
var _ *time.Duration = &(&fsm.Node{Since: new(fsm.Node).Since}).Since
var _ *string = &(&fsm.Node{Reason: new(fsm.Node).Reason}).Reason
var _ *bool = &(&fsm.Node{Fenced: new(fsm.Node).Fenced}).Fenced
var _ *bool = &(&fsm.Node{Succeeded: new(fsm.Node).Succeeded}).Succeeded
var _ *link.Health = &(&fsm.Node{Health: new(fsm.Node).Health}).Health
var _ **fsm.NodePause = &(&fsm.Node{Paused: new(fsm.Node).Paused}).Paused
var _ func(*fsm.Node) bool = (*fsm.Node).Eligible
var _ func(*fsm.Node) bool = (*fsm.Node).Unfenced
var _ *string = &(&fsm.NodePause{By: new(fsm.NodePause).By}).By
var _ *string = &(&fsm.NodePause{Why: new(fsm.NodePause).Why}).Why
var _ *time.Duration = &(&fsm.NodePause{Since: new(fsm.NodePause).Since}).Since
var _ *time.Duration = &(&fsm.NodePause{Until: new(fsm.NodePause).Until}).Until
var _ *string = &(&fsm.NodeRef{ID: new(fsm.NodeRef).ID}).ID
var _ *string = &(&fsm.NodeRef{Boot: new(fsm.NodeRef).Boot}).Boot
var _ *string = &(&fsm.NodeRef{Reason: new(fsm.NodeRef).Reason}).Reason
var _ *bool = &(&fsm.NodeRef{On: new(fsm.NodeRef).On}).On
var _ *bool = &(&fsm.NodeRef{Leased: new(fsm.NodeRef).Leased}).Leased
var _ *bool = &(&fsm.NodeRef{Apart: new(fsm.NodeRef).Apart}).Apart
var _ = isString[fsm.NodeState]
var _ *link.Node = &(&fsm.NodeUp{Node: new(fsm.NodeUp).Node}).Node
var _ *[]supervisor.Ref = &(&fsm.NodeUp{Lives: new(fsm.NodeUp).Lives}).Lives
var _ *bool = &(&fsm.NodeUp{Apart: new(fsm.NodeUp).Apart}).Apart
var _ *string = &(&fsm.PauseNode{Node: new(fsm.PauseNode).Node}).Node
var _ *time.Duration = &(&fsm.PauseNode{For: new(fsm.PauseNode).For}).For
var _ *string = &(&fsm.PauseNode{Why: new(fsm.PauseNode).Why}).Why
var _ *bool = &(&fsm.PauseNode{Due: new(fsm.PauseNode).Due}).Due
var _ *uint64 = &(&fsm.Record{Index: new(fsm.Record).Index}).Index
var _ *int = &(&fsm.Record{N: new(fsm.Record).N}).N
var _ *time.Duration = &(&fsm.Record{Time: new(fsm.Record).Time}).Time
var _ *int64 = &(&fsm.Record{Wall: new(fsm.Record).Wall}).Wall
var _ *fsm.Kind = &(&fsm.Record{Kind: new(fsm.Record).Kind}).Kind
var _ *string = &(&fsm.Record{Node: new(fsm.Record).Node}).Node
var _ **supervisor.Decision = &(&fsm.Record{Decision: new(fsm.Record).Decision}).Decision
var _ *string = &(&fsm.Record{Sentence: new(fsm.Record).Sentence}).Sentence
var _ func(uint64) uint64 = fsm.Recovered
var _ *uint64 = &(&fsm.Result{Index: new(fsm.Result).Index}).Index
var _ *error = &(&fsm.Result{Err: new(fsm.Result).Err}).Err
var _ *[]supervisor.Decision = &(&fsm.Result{Decisions: new(fsm.Result).Decisions}).Decisions
var _ *string = &(&fsm.Scale{Path: new(fsm.Scale).Path}).Path
var _ *int = &(&fsm.Scale{Size: new(fsm.Scale).Size}).Size
var _ func(supervisor.Spec) string = fsm.Tag
var _ = isUint8[fsm.Type]
var _ *int64 = &(&fsm.Used{CPU: new(fsm.Used).CPU}).CPU
var _ *int64 = &(&fsm.Used{Memory: new(fsm.Used).Memory}).Memory
var _ *int = &(&fsm.Used{Children: new(fsm.Used).Children}).Children
var _ *string = &(&fsm.Verb{Verb: new(fsm.Verb).Verb}).Verb
var _ *string = &(&fsm.Verb{Path: new(fsm.Verb).Path}).Path
var _ *string = &(&fsm.Verb{To: new(fsm.Verb).To}).To
var _ *string = &(&fsm.Verb{Why: new(fsm.Verb).Why}).Why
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
var _ *error = &function.ErrNone
var _ function.Func = (func(context.Context, function.Life) error)(nil)
var _ *string = &(&function.Life{Path: new(function.Life).Path}).Path
var _ *string = &(&function.Life{Node: new(function.Life).Node}).Node
var _ *fence.Token = &(&function.Life{Fence: new(function.Life).Fence}).Fence
var _ *string = &(&function.Life{Reason: new(function.Life).Reason}).Reason
var _ *int = &(&function.Life{Attempt: new(function.Life).Attempt}).Attempt
var _ *map[string]string = &(&function.Life{Env: new(function.Life).Env}).Env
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
var _ *string = &(&function_table.Config{Node: new(function_table.Config).Node}).Node
var _ **function.Registry = &(&function_table.Config{Functions: new(function_table.Config).Functions}).Functions
var _ *func(error) = &(&function_table.Config{Fatal: new(function_table.Config).Fatal}).Fatal
var _ *func() time.Duration = &(&function_table.Config{Clock: new(function_table.Config).Clock}).Clock
var _ **slog.Logger = &(&function_table.Config{Logger: new(function_table.Config).Logger}).Logger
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
var _ *string = &(&gossip.Config{NodeID: new(gossip.Config).NodeID}).NodeID
var _ *string = &(&gossip.Config{BootID: new(gossip.Config).BootID}).BootID
var _ *uint64 = &(&gossip.Config{BootSeq: new(gossip.Config).BootSeq}).BootSeq
var _ *string = &(&gossip.Config{ClusterID: new(gossip.Config).ClusterID}).ClusterID
var _ *[]byte = &(&gossip.Config{Key: new(gossip.Config).Key}).Key
var _ *string = &(&gossip.Config{BindAddr: new(gossip.Config).BindAddr}).BindAddr
var _ *int = &(&gossip.Config{BindPort: new(gossip.Config).BindPort}).BindPort
var _ *string = &(&gossip.Config{AdvertiseAddr: new(gossip.Config).AdvertiseAddr}).AdvertiseAddr
var _ *int = &(&gossip.Config{AdvertisePort: new(gossip.Config).AdvertisePort}).AdvertisePort
var _ *gossip.Meta = &(&gossip.Config{Meta: new(gossip.Config).Meta}).Meta
var _ *gossip.Profile = &(&gossip.Config{Profile: new(gossip.Config).Profile}).Profile
var _ *func() []string = &(&gossip.Config{Seeds: new(gossip.Config).Seeds}).Seeds
var _ *func(context.Context, string) ([]string, error) = &(&gossip.Config{Lookup: new(gossip.Config).Lookup}).Lookup
var _ *memberlist.Transport = &(&gossip.Config{Transport: new(gossip.Config).Transport}).Transport
var _ **slog.Logger = &(&gossip.Config{Logger: new(gossip.Config).Logger}).Logger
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
var _ *gossip.Meta = &(&gossip.Member{Meta: new(gossip.Member).Meta}).Meta
var _ *gossip.State = &(&gossip.Member{State: new(gossip.Member).State}).State
var _ *string = &(&gossip.Member{Addr: new(gossip.Member).Addr}).Addr
var _ *time.Time = &(&gossip.Member{Since: new(gossip.Member).Since}).Since
var _ *bool = &(&gossip.Member{Conflict: new(gossip.Member).Conflict}).Conflict
var _ *string = &(&gossip.Meta{NodeID: new(gossip.Meta).NodeID}).NodeID
var _ *string = &(&gossip.Meta{BootID: new(gossip.Meta).BootID}).BootID
var _ *uint64 = &(&gossip.Meta{BootSeq: new(gossip.Meta).BootSeq}).BootSeq
var _ *string = &(&gossip.Meta{Name: new(gossip.Meta).Name}).Name
var _ *string = &(&gossip.Meta{ClusterAddr: new(gossip.Meta).ClusterAddr}).ClusterAddr
var _ *string = &(&gossip.Meta{APIAddr: new(gossip.Meta).APIAddr}).APIAddr
var _ *string = &(&gossip.Meta{Version: new(gossip.Meta).Version}).Version
var _ *bool = &(&gossip.Meta{Leaving: new(gossip.Meta).Leaving}).Leaving
var _ func(gossip.Config) (*gossip.Gossip, error) = gossip.New
var _ func(string) (gossip.Profile, error) = gossip.ParseProfile
var _ = isString[gossip.Profile]
var _ = isString[gossip.State]
var _ func(gossip.Profile) gossip.Timings = gossip.Timing
var _ *time.Duration = &(&gossip.Timings{ProbeInterval: new(gossip.Timings).ProbeInterval}).ProbeInterval
var _ *time.Duration = &(&gossip.Timings{ProbeTimeout: new(gossip.Timings).ProbeTimeout}).ProbeTimeout
var _ *int = &(&gossip.Timings{SuspicionMult: new(gossip.Timings).SuspicionMult}).SuspicionMult
var _ *time.Duration = &(&gossip.Timings{GossipInterval: new(gossip.Timings).GossipInterval}).GossipInterval
var _ *time.Duration = &(&gossip.Timings{TCPTimeout: new(gossip.Timings).TCPTimeout}).TCPTimeout
var _ *time.Duration = &(&gossip.Timings{PushPull: new(gossip.Timings).PushPull}).PushPull
var _ *time.Duration = &(&gossip.Timings{Confirm: new(gossip.Timings).Confirm}).Confirm
var _ *time.Duration = &(&gossip.Timings{Rejoin: new(gossip.Timings).Rejoin}).Rejoin
var _ *time.Duration = &(&gossip.Timings{Conflict: new(gossip.Timings).Conflict}).Conflict
var _ *time.Duration = &(&gossip.Timings{Detect: new(gossip.Timings).Detect}).Detect
var _ *string = &(&keeper.Config{Dir: new(keeper.Config).Dir}).Dir
var _ *[]string = &(&keeper.Config{Agent: new(keeper.Config).Agent}).Agent
var _ *[]int = &(&keeper.Config{Conns: new(keeper.Config).Conns}).Conns
var _ *string = &(&keeper.Config{Version: new(keeper.Config).Version}).Version
var _ *[]string = &(&keeper.Config{Words: new(keeper.Config).Words}).Words
var _ *bool = &(&keeper.Config{GroupsOnly: new(keeper.Config).GroupsOnly}).GroupsOnly
var _ *string = &(&keeper.Config{BootID: new(keeper.Config).BootID}).BootID
var _ **slog.Logger = &(&keeper.Config{Logger: new(keeper.Config).Logger}).Logger
var _ func(*keeper.Config) error = (*keeper.Config).Validate
var _ func() (int, bool) = keeper.Connection
var _ func() ([]string, bool, error) = keeper.Inherited
var _ keeper.Keeper
var _ func() = keeper.MaybeAnswer
var _ func(context.Context, keeper.Config) (int, error) = keeper.Run
var _ func(string) string = keeper.Socket
var _ func(string, string) error = keeper.Upgrade
var _ func() ([]int, error) = keeper_leftover.AllPIDs
var _ func() (string, error) = keeper_leftover.BootID
var _ *string = &(&keeper_leftover.Head{Boot: new(keeper_leftover.Head).Boot}).Boot
var _ *string = &(&keeper_leftover.Head{Token: new(keeper_leftover.Head).Token}).Token
var _ *int = &(&keeper_leftover.Head{Session: new(keeper_leftover.Head).Session}).Session
var _ *string = &(&keeper_leftover.Head{Cgroup: new(keeper_leftover.Head).Cgroup}).Cgroup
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
var _ *byte = &(&keeper_leftover.Stat{State: new(keeper_leftover.Stat).State}).State
var _ *int = &(&keeper_leftover.Stat{Parent: new(keeper_leftover.Stat).Parent}).Parent
var _ *int = &(&keeper_leftover.Stat{Group: new(keeper_leftover.Stat).Group}).Group
var _ *int = &(&keeper_leftover.Stat{Session: new(keeper_leftover.Stat).Session}).Session
var _ *uint64 = &(&keeper_leftover.Stat{Start: new(keeper_leftover.Stat).Start}).Start
var _ func(string, *slog.Logger) error = keeper_leftover.Sweep
var _ func() time.Duration = keeper_wire.BootTime
var _ keeper_wire.Conn
var _ func(*keeper_wire.Conn) = (*keeper_wire.Conn).Close
var _ func(*keeper_wire.Conn) (*keeper_wire.Message, error) = (*keeper_wire.Conn).Recv
var _ func(*keeper_wire.Conn, *keeper_wire.Message) error = (*keeper_wire.Conn).Send
var _ func(*keeper_wire.Conn) = (*keeper_wire.Conn).Shut
var _ *error = &keeper_wire.ErrClosed
var _ *keeper_wire.Op = &(&keeper_wire.Message{Op: new(keeper_wire.Message).Op}).Op
var _ *bool = &(&keeper_wire.Message{Exclusive: new(keeper_wire.Message).Exclusive}).Exclusive
var _ *bool = &(&keeper_wire.Message{Fenced: new(keeper_wire.Message).Fenced}).Fenced
var _ *string = &(&keeper_wire.Message{Key: new(keeper_wire.Message).Key}).Key
var _ *int = &(&keeper_wire.Message{PID: new(keeper_wire.Message).PID}).PID
var _ *uint64 = &(&keeper_wire.Message{Start: new(keeper_wire.Message).Start}).Start
var _ *int64 = &(&keeper_wire.Message{Number: new(keeper_wire.Message).Number}).Number
var _ *[]byte = &(&keeper_wire.Message{Note: new(keeper_wire.Message).Note}).Note
var _ **keeper_wire.Spec = &(&keeper_wire.Message{Spec: new(keeper_wire.Message).Spec}).Spec
var _ *[]int = &(&keeper_wire.Message{FDs: new(keeper_wire.Message).FDs}).FDs
var _ *bool = &(&keeper_wire.Message{Lent: new(keeper_wire.Message).Lent}).Lent
var _ *bool = &(&keeper_wire.Message{Short: new(keeper_wire.Message).Short}).Short
var _ func(*keeper_wire.Message) bool = (*keeper_wire.Message).Check
var _ func(int) *keeper_wire.Conn = keeper_wire.NewConn
var _ = isUint8[keeper_wire.Op]
var _ func() (int, int, error) = keeper_wire.Pair
var _ *string = &(&keeper_wire.Spec{Path: new(keeper_wire.Spec).Path}).Path
var _ *string = &(&keeper_wire.Spec{Dir: new(keeper_wire.Spec).Dir}).Dir
var _ *[]string = &(&keeper_wire.Spec{Argv: new(keeper_wire.Spec).Argv}).Argv
var _ *[]string = &(&keeper_wire.Spec{Env: new(keeper_wire.Spec).Env}).Env
var _ *int = &(&keeper_wire.Spec{Umask: new(keeper_wire.Spec).Umask}).Umask
var _ **syscall.Credential = &(&keeper_wire.Spec{Cred: new(keeper_wire.Spec).Cred}).Cred
var _ *[]int = &(&keeper_wire.Spec{Files: new(keeper_wire.Spec).Files}).Files
var _ *int = &(&keeper_wire.Spec{Keep: new(keeper_wire.Spec).Keep}).Keep
var _ *uint64 = &(&link.Down{Term: new(link.Down).Term}).Term
var _ *uint64 = &(&link.Down{Index: new(link.Down).Index}).Index
var _ *bool = &(&link.Down{Full: new(link.Down).Full}).Full
var _ *[]link.Order = &(&link.Down{Orders: new(link.Down).Orders}).Orders
var _ *[]supervisor.Ref = &(&link.Down{Drop: new(link.Down).Drop}).Drop
var _ *uint64 = &(&link.Down{Ack: new(link.Down).Ack}).Ack
var _ *uint64 = &(&link.Down{Ping: new(link.Down).Ping}).Ping
var _ *int64 = &(&link.Down{Grant: new(link.Down).Grant}).Grant
var _ *bool = &(&link.Down{Redirect: new(link.Down).Redirect}).Redirect
var _ *string = &(&link.Down{Leader: new(link.Down).Leader}).Leader
var _ *string = &(&link.Down{Refused: new(link.Down).Refused}).Refused
var _ *bool = &(&link.Down{Left: new(link.Down).Left}).Left
var _ *link.HealthLevel = &(&link.Health{Level: new(link.Health).Level}).Level
var _ *string = &(&link.Health{Reason: new(link.Health).Reason}).Reason
var _ = isUint8[link.HealthLevel]
var _ func(link.HealthLevel) string = (link.HealthLevel).String
var _ *link.Node = &(&link.Hello{Node: new(link.Hello).Node}).Node
var _ *[]link.Life = &(&link.Hello{Lives: new(link.Hello).Lives}).Lives
var _ *supervisor.Ref = &(&link.Life{Ref: new(link.Life).Ref}).Ref
var _ *int = &(&link.Life{PID: new(link.Life).PID}).PID
var _ *bool = &(&link.Life{Up: new(link.Life).Up}).Up
var _ interface {
	Close() error
	Recv() (link.Down, error)
	Send(link.Up) error
} = link.Link(nil)
var _ func(io.ReadWriteCloser) *link.Stream = link.NewStream
var _ *string = &(&link.Node{ID: new(link.Node).ID}).ID
var _ *string = &(&link.Node{Name: new(link.Node).Name}).Name
var _ *string = &(&link.Node{Boot: new(link.Node).Boot}).Boot
var _ *uint64 = &(&link.Node{BootSeq: new(link.Node).BootSeq}).BootSeq
var _ *string = &(&link.Node{Address: new(link.Node).Address}).Address
var _ *string = &(&link.Node{API: new(link.Node).API}).API
var _ *string = &(&link.Node{Gossip: new(link.Node).Gossip}).Gossip
var _ *map[string]string = &(&link.Node{Labels: new(link.Node).Labels}).Labels
var _ *int64 = &(&link.Node{CPU: new(link.Node).CPU}).CPU
var _ *int64 = &(&link.Node{Memory: new(link.Node).Memory}).Memory
var _ *string = &(&link.Node{Profile: new(link.Node).Profile}).Profile
var _ *string = &(&link.Node{Version: new(link.Node).Version}).Version
var _ *supervisor.Order = &(&link.Order{Order: new(link.Order).Order}).Order
var _ *time.Duration = &(&link.Order{Delay: new(link.Order).Delay}).Delay
var _ link.Stream
var _ func(*link.Stream) error = (*link.Stream).Close
var _ func(*link.Stream, any) error = (*link.Stream).Read
var _ func(*link.Stream, any) error = (*link.Stream).Write
var _ *uint64 = &(&link.Sum{Index: new(link.Sum).Index}).Index
var _ *string = &(&link.Sum{Hash: new(link.Sum).Hash}).Hash
var _ *string = &(&link.Sum{Form: new(link.Sum).Form}).Form
var _ **link.Hello = &(&link.Up{Hello: new(link.Up).Hello}).Hello
var _ *uint64 = &(&link.Up{Seq: new(link.Up).Seq}).Seq
var _ *[]supervisor.ChildEvent = &(&link.Up{Events: new(link.Up).Events}).Events
var _ *bool = &(&link.Up{Obeyed: new(link.Up).Obeyed}).Obeyed
var _ *uint64 = &(&link.Up{Pong: new(link.Up).Pong}).Pong
var _ *uint64 = &(&link.Up{Applied: new(link.Up).Applied}).Applied
var _ *bool = &(&link.Up{Bye: new(link.Up).Bye}).Bye
var _ *bool = &(&link.Up{Holds: new(link.Up).Holds}).Holds
var _ *bool = &(&link.Up{Returns: new(link.Up).Returns}).Returns
var _ *int64 = &(&link.Up{Renew: new(link.Up).Renew}).Renew
var _ **link.Sum = &(&link.Up{Sum: new(link.Up).Sum}).Sum
var _ **link.Health = &(&link.Up{Health: new(link.Up).Health}).Health
var _ **slog.Logger = &(&node.Config{Logger: new(node.Config).Logger}).Logger
var _ *string = &(&node.Config{Version: new(node.Config).Version}).Version
var _ **runner.Keeper = &(&node.Config{Keeper: new(node.Config).Keeper}).Keeper
var _ *func(error) = &(&node.Config{Fatal: new(node.Config).Fatal}).Fatal
var _ *string = &(&node.Embed{Dir: new(node.Embed).Dir}).Dir
var _ *node.Options = &(&node.Embed{Options: new(node.Embed).Options}).Options
var _ *string = &(&node.Embed{Join: new(node.Embed).Join}).Join
var _ *string = &(&node.Embed{Token: new(node.Embed).Token}).Token
var _ *map[string]cluster.Func = &(&node.Embed{Functions: new(node.Embed).Functions}).Functions
var _ *string = &(&node.Embed{Version: new(node.Embed).Version}).Version
var _ **slog.Logger = &(&node.Embed{Logger: new(node.Embed).Logger}).Logger
var _ *func(error) = &(&node.Embed{Fatal: new(node.Embed).Fatal}).Fatal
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
var _ *string = &(&node.Options{Name: new(node.Options).Name}).Name
var _ *string = &(&node.Options{Bind: new(node.Options).Bind}).Bind
var _ *string = &(&node.Options{Advertise: new(node.Options).Advertise}).Advertise
var _ *string = &(&node.Options{Profile: new(node.Options).Profile}).Profile
var _ *map[string]string = &(&node.Options{Labels: new(node.Options).Labels}).Labels
var _ *int64 = &(&node.Options{CPU: new(node.Options).CPU}).CPU
var _ *int64 = &(&node.Options{Memory: new(node.Options).Memory}).Memory
var _ *int = &(&node.Options{Port: new(node.Options).Port}).Port
var _ *int = &(&node.Settings{Format: new(node.Settings).Format}).Format
var _ *string = &(&node.Settings{ID: new(node.Settings).ID}).ID
var _ *string = &(&node.Settings{Name: new(node.Settings).Name}).Name
var _ *string = &(&node.Settings{ClusterID: new(node.Settings).ClusterID}).ClusterID
var _ *bool = &(&node.Settings{Bootstrap: new(node.Settings).Bootstrap}).Bootstrap
var _ *string = &(&node.Settings{Bind: new(node.Settings).Bind}).Bind
var _ *string = &(&node.Settings{Advertise: new(node.Settings).Advertise}).Advertise
var _ *int = &(&node.Settings{Port: new(node.Settings).Port}).Port
var _ *gossip.Profile = &(&node.Settings{Profile: new(node.Settings).Profile}).Profile
var _ *map[string]string = &(&node.Settings{Labels: new(node.Settings).Labels}).Labels
var _ *int64 = &(&node.Settings{CPU: new(node.Settings).CPU}).CPU
var _ *int64 = &(&node.Settings{Memory: new(node.Settings).Memory}).Memory
var _ *[]string = &(&node.Settings{Seeds: new(node.Settings).Seeds}).Seeds
var _ func(string) string = node.Socket
var _ func(context.Context, node.Embed) (*node.Node, error) = node.Start
var _ func(string) (string, error) = node.Token
var _ *string = &(&placement.Circuit{Why: new(placement.Circuit).Why}).Why
var _ *int = &(&placement.Circuit{Room: new(placement.Circuit).Room}).Room
var _ *time.Duration = &(&placement.Circuit{Since: new(placement.Circuit).Since}).Since
var _ *[]placement.Node = &(&placement.Input{Nodes: new(placement.Input).Nodes}).Nodes
var _ *map[string]string = &(&placement.Input{Where: new(placement.Input).Where}).Where
var _ *map[string][]string = &(&placement.Input{ApartFrom: new(placement.Input).ApartFrom}).ApartFrom
var _ *string = &(&placement.Node{ID: new(placement.Node).ID}).ID
var _ *string = &(&placement.Node{Name: new(placement.Node).Name}).Name
var _ *map[string]string = &(&placement.Node{Labels: new(placement.Node).Labels}).Labels
var _ *int64 = &(&placement.Node{CPU: new(placement.Node).CPU}).CPU
var _ *int64 = &(&placement.Node{Memory: new(placement.Node).Memory}).Memory
var _ *placement.Used = &(&placement.Node{Used: new(placement.Node).Used}).Used
var _ *bool = &(&placement.Node{Eligible: new(placement.Node).Eligible}).Eligible
var _ *string = &(&placement.Node{Why: new(placement.Node).Why}).Why
var _ *placement.Circuit = &(&placement.Node{Circuit: new(placement.Node).Circuit}).Circuit
var _ *string = &(&placement.Node{Degraded: new(placement.Node).Degraded}).Degraded
var _ func(supervisor.Request, placement.Input) placement.Result = placement.Place
var _ func([]supervisor.Request, placement.Input) []placement.Result = placement.PlaceAll
var _ *string = &(&placement.Refusal{Node: new(placement.Refusal).Node}).Node
var _ *string = &(&placement.Refusal{Reason: new(placement.Refusal).Reason}).Reason
var _ *string = &(&placement.Result{Node: new(placement.Result).Node}).Node
var _ *string = &(&placement.Result{Why: new(placement.Result).Why}).Why
var _ *[]placement.Refusal = &(&placement.Result{Refusals: new(placement.Result).Refusals}).Refusals
var _ *int64 = &(&placement.Used{CPU: new(placement.Used).CPU}).CPU
var _ *int64 = &(&placement.Used{Memory: new(placement.Used).Memory}).Memory
var _ *int = &(&placement.Used{Children: new(placement.Used).Children}).Children
var _ func(int) (*runner.Keeper, error) = runner.Attach
var _ func() time.Duration = runner.BootTime
var _ *string = &(&runner.Config{Dir: new(runner.Config).Dir}).Dir
var _ **runner.Keeper = &(&runner.Config{Keeper: new(runner.Config).Keeper}).Keeper
var _ **slog.Logger = &(&runner.Config{Logger: new(runner.Config).Logger}).Logger
var _ *int64 = &(&runner.Config{LogMaxBytes: new(runner.Config).LogMaxBytes}).LogMaxBytes
var _ *int = &(&runner.Config{LogKeep: new(runner.Config).LogKeep}).LogKeep
var _ func(*runner.Config) error = (*runner.Config).Validate
var _ *error = &runner.ErrClosed
var _ *error = &runner.ErrKeyInUse
var _ *error = &runner.ErrNoLogs
var _ *error = &runner.ErrTooManyFollowers
var _ *string = &(&runner.Event{Key: new(runner.Event).Key}).Key
var _ *runner.EventKind = &(&runner.Event{Kind: new(runner.Event).Kind}).Kind
var _ *int = &(&runner.Event{PID: new(runner.Event).PID}).PID
var _ *time.Time = &(&runner.Event{At: new(runner.Event).At}).At
var _ *int = &(&runner.Event{Code: new(runner.Event).Code}).Code
var _ *string = &(&runner.Event{Signal: new(runner.Event).Signal}).Signal
var _ *bool = &(&runner.Event{Requested: new(runner.Event).Requested}).Requested
var _ *string = &(&runner.Event{Err: new(runner.Event).Err}).Err
var _ *bool = &(&runner.Event{BeforeUp: new(runner.Event).BeforeUp}).BeforeUp
var _ *bool = &(&runner.Event{Fenced: new(runner.Event).Fenced}).Fenced
var _ *bool = &(&runner.Event{Unfit: new(runner.Event).Unfit}).Unfit
var _ *supervisor_health.HealthStatus = &(&runner.Event{Unwell: new(runner.Event).Unwell}).Unwell
var _ *string = &(&runner.Event{Word: new(runner.Event).Word}).Word
var _ *string = &(&runner.Event{Because: new(runner.Event).Because}).Because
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
var _ *uint64 = &(&runner.Limit{Soft: new(runner.Limit).Soft}).Soft
var _ *uint64 = &(&runner.Limit{Hard: new(runner.Limit).Hard}).Hard
var _ func() []string = runner.LimitNames
var _ *string = &(&runner.Liveness{TCP: new(runner.Liveness).TCP}).TCP
var _ *string = &(&runner.Liveness{HTTP: new(runner.Liveness).HTTP}).HTTP
var _ *string = &(&runner.Liveness{GRPC: new(runner.Liveness).GRPC}).GRPC
var _ *[]string = &(&runner.Liveness{Exec: new(runner.Liveness).Exec}).Exec
var _ *time.Duration = &(&runner.Liveness{Heartbeat: new(runner.Liveness).Heartbeat}).Heartbeat
var _ *time.Duration = &(&runner.Liveness{Interval: new(runner.Liveness).Interval}).Interval
var _ *time.Duration = &(&runner.Liveness{Timeout: new(runner.Liveness).Timeout}).Timeout
var _ *int = &(&runner.Liveness{FailureThreshold: new(runner.Liveness).FailureThreshold}).FailureThreshold
var _ *int = &(&runner.Liveness{SuccessThreshold: new(runner.Liveness).SuccessThreshold}).SuccessThreshold
var _ *supervisor_health.Severity = &(&runner.Liveness{Severity: new(runner.Liveness).Severity}).Severity
var _ *string = &(&runner.LogLine{Stream: new(runner.LogLine).Stream}).Stream
var _ *string = &(&runner.LogLine{Text: new(runner.LogLine).Text}).Text
var _ *bool = &(&runner.LogOptions{Follow: new(runner.LogOptions).Follow}).Follow
var _ *int = &(&runner.LogOptions{Tail: new(runner.LogOptions).Tail}).Tail
var _ *string = &(&runner.LogOptions{Stream: new(runner.LogOptions).Stream}).Stream
var _ func() = runner.MaybeExec
var _ func(runner.Config) (*runner.Runner, error) = runner.New
var _ func() *runner.Events = runner.NewEvents
var _ func(string) (runner.Limit, error) = runner.ParseLimit
var _ *string = &(&runner.Probe{TCP: new(runner.Probe).TCP}).TCP
var _ *string = &(&runner.Probe{HTTP: new(runner.Probe).HTTP}).HTTP
var _ *string = &(&runner.Probe{GRPC: new(runner.Probe).GRPC}).GRPC
var _ *[]string = &(&runner.Probe{Exec: new(runner.Probe).Exec}).Exec
var _ *bool = &(&runner.Probe{Notify: new(runner.Probe).Notify}).Notify
var _ *time.Duration = &(&runner.Probe{Interval: new(runner.Probe).Interval}).Interval
var _ *time.Duration = &(&runner.Probe{Timeout: new(runner.Probe).Timeout}).Timeout
var _ *time.Duration = &(&runner.Probe{StartTimeout: new(runner.Probe).StartTimeout}).StartTimeout
var _ *int = &(&runner.Probe{SuccessThreshold: new(runner.Probe).SuccessThreshold}).SuccessThreshold
var _ *string = &(&runner.Process{Key: new(runner.Process).Key}).Key
var _ *string = &(&runner.Process{Name: new(runner.Process).Name}).Name
var _ *int = &(&runner.Process{PID: new(runner.Process).PID}).PID
var _ *uint64 = &(&runner.Process{StartTime: new(runner.Process).StartTime}).StartTime
var _ *time.Time = &(&runner.Process{Since: new(runner.Process).Since}).Since
var _ *bool = &(&runner.Process{Up: new(runner.Process).Up}).Up
var _ *bool = &(&runner.Process{Stopping: new(runner.Process).Stopping}).Stopping
var _ *string = &(&runner.Process{Status: new(runner.Process).Status}).Status
var _ *string = &(&runner.Process{Unready: new(runner.Process).Unready}).Unready
var _ *string = &(&runner.Process{Health: new(runner.Process).Health}).Health
var _ *string = &(&runner.Process{Severity: new(runner.Process).Severity}).Severity
var _ *string = &(&runner.Process{Reason: new(runner.Process).Reason}).Reason
var _ *string = &(&runner.Readiness{TCP: new(runner.Readiness).TCP}).TCP
var _ *string = &(&runner.Readiness{HTTP: new(runner.Readiness).HTTP}).HTTP
var _ *string = &(&runner.Readiness{GRPC: new(runner.Readiness).GRPC}).GRPC
var _ *[]string = &(&runner.Readiness{Exec: new(runner.Readiness).Exec}).Exec
var _ *time.Duration = &(&runner.Readiness{Interval: new(runner.Readiness).Interval}).Interval
var _ *time.Duration = &(&runner.Readiness{Timeout: new(runner.Readiness).Timeout}).Timeout
var _ *int = &(&runner.Readiness{FailureThreshold: new(runner.Readiness).FailureThreshold}).FailureThreshold
var _ *int = &(&runner.Readiness{SuccessThreshold: new(runner.Readiness).SuccessThreshold}).SuccessThreshold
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
var _ *string = &(&runner.Spec{Key: new(runner.Spec).Key}).Key
var _ *string = &(&runner.Spec{Name: new(runner.Spec).Name}).Name
var _ *[]string = &(&runner.Spec{Argv: new(runner.Spec).Argv}).Argv
var _ *[]string = &(&runner.Spec{Env: new(runner.Spec).Env}).Env
var _ *string = &(&runner.Spec{EnvFile: new(runner.Spec).EnvFile}).EnvFile
var _ *string = &(&runner.Spec{Dir: new(runner.Spec).Dir}).Dir
var _ *string = &(&runner.Spec{User: new(runner.Spec).User}).User
var _ *string = &(&runner.Spec{Group: new(runner.Spec).Group}).Group
var _ **int = &(&runner.Spec{Umask: new(runner.Spec).Umask}).Umask
var _ *map[string]runner.Limit = &(&runner.Spec{Limits: new(runner.Spec).Limits}).Limits
var _ *string = &(&runner.Spec{StopSignal: new(runner.Spec).StopSignal}).StopSignal
var _ *time.Duration = &(&runner.Spec{Grace: new(runner.Spec).Grace}).Grace
var _ *bool = &(&runner.Spec{Exclusive: new(runner.Spec).Exclusive}).Exclusive
var _ *bool = &(&runner.Spec{Notify: new(runner.Spec).Notify}).Notify
var _ *time.Duration = &(&runner.Spec{MinUptime: new(runner.Spec).MinUptime}).MinUptime
var _ **runner.Probe = &(&runner.Spec{Probe: new(runner.Spec).Probe}).Probe
var _ **runner.Readiness = &(&runner.Spec{Readiness: new(runner.Spec).Readiness}).Readiness
var _ **runner.Liveness = &(&runner.Spec{Liveness: new(runner.Spec).Liveness}).Liveness
var _ func(string) ([]string, error) = runner.SplitCommand
var _ *string = &(&simulate.Assumed{Profile: new(simulate.Assumed).Profile}).Profile
var _ *string = &(&simulate.Assumed{Delays: new(simulate.Assumed).Delays}).Delays
var _ *int = &(&simulate.Assumed{Voters: new(simulate.Assumed).Voters}).Voters
var _ *time.Duration = &(&simulate.Assumed{Entry: new(simulate.Assumed).Entry}).Entry
var _ *time.Duration = &(&simulate.Assumed{Silence: new(simulate.Assumed).Silence}).Silence
var _ *time.Duration = &(&simulate.Assumed{Detect: new(simulate.Assumed).Detect}).Detect
var _ *time.Duration = &(&simulate.Assumed{Election: new(simulate.Assumed).Election}).Election
var _ *time.Duration = &(&simulate.Assumed{Soft: new(simulate.Assumed).Soft}).Soft
var _ *time.Duration = &(&simulate.Assumed{Lease: new(simulate.Assumed).Lease}).Lease
var _ *[]supervisor.Spec = &(&simulate.Config{Trees: new(simulate.Config).Trees}).Trees
var _ *int = &(&simulate.Config{Nodes: new(simulate.Config).Nodes}).Nodes
var _ *[]spec.Fault = &(&simulate.Config{Faults: new(simulate.Config).Faults}).Faults
var _ *map[string]supervisor.Spec = &(&simulate.Config{Files: new(simulate.Config).Files}).Files
var _ *string = &(&simulate.Config{Profile: new(simulate.Config).Profile}).Profile
var _ *bool = &(&simulate.Config{Typical: new(simulate.Config).Typical}).Typical
var _ *time.Duration = &(&simulate.Config{For: new(simulate.Config).For}).For
var _ *map[string]map[string]string = &(&simulate.Config{Labels: new(simulate.Config).Labels}).Labels
var _ func(simulate.Config) error = (simulate.Config).Validate
var _ func(simulate.Config) []string = (simulate.Config).Workers
var _ func(simulate.Config, supervisor.Spec) []string = (simulate.Config).WorkersOf
var _ func(simulate.Config, uint64, int) []spec.Fault = simulate.Draw
var _ *time.Duration = &(&simulate.Event{At: new(simulate.Event).At}).At
var _ *simulate.EventKind = &(&simulate.Event{Kind: new(simulate.Event).Kind}).Kind
var _ *int = &(&simulate.Event{Fault: new(simulate.Event).Fault}).Fault
var _ *supervisor.Verdict = &(&simulate.Event{Verdict: new(simulate.Event).Verdict}).Verdict
var _ *string = &(&simulate.Event{Path: new(simulate.Event).Path}).Path
var _ *string = &(&simulate.Event{Node: new(simulate.Event).Node}).Node
var _ *string = &(&simulate.Event{Text: new(simulate.Event).Text}).Text
var _ = isString[simulate.EventKind]
var _ func(supervisor.Spec, string) ([]simulate.Schedule, error) = simulate.Explain
var _ *string = &(&simulate.Gap{Path: new(simulate.Gap).Path}).Path
var _ *int = &(&simulate.Gap{Fault: new(simulate.Gap).Fault}).Fault
var _ *time.Duration = &(&simulate.Gap{From: new(simulate.Gap).From}).From
var _ *time.Duration = &(&simulate.Gap{To: new(simulate.Gap).To}).To
var _ *bool = &(&simulate.Gap{Open: new(simulate.Gap).Open}).Open
var _ func(simulate.Gap) time.Duration = (simulate.Gap).Length
var _ *string = &(&simulate.Life{Path: new(simulate.Life).Path}).Path
var _ *string = &(&simulate.Life{Node: new(simulate.Life).Node}).Node
var _ *supervisor.Epoch = &(&simulate.Life{Epoch: new(simulate.Life).Epoch}).Epoch
var _ *time.Duration = &(&simulate.Life{From: new(simulate.Life).From}).From
var _ *time.Duration = &(&simulate.Life{To: new(simulate.Life).To}).To
var _ *bool = &(&simulate.Life{Open: new(simulate.Life).Open}).Open
var _ func(int) []string = simulate.NodeNames
var _ *[]string = &(&simulate.Report{Trees: new(simulate.Report).Trees}).Trees
var _ *int = &(&simulate.Report{Nodes: new(simulate.Report).Nodes}).Nodes
var _ *time.Duration = &(&simulate.Report{For: new(simulate.Report).For}).For
var _ *simulate.Assumed = &(&simulate.Report{Assumed: new(simulate.Report).Assumed}).Assumed
var _ *[]spec.Fault = &(&simulate.Report{Faults: new(simulate.Report).Faults}).Faults
var _ *[]simulate.Event = &(&simulate.Report{Events: new(simulate.Report).Events}).Events
var _ *int = &(&simulate.Report{Untold: new(simulate.Report).Untold}).Untold
var _ *[]simulate.Summary = &(&simulate.Report{Children: new(simulate.Report).Children}).Children
var _ *[]simulate.Summary = &(&simulate.Report{ByFault: new(simulate.Report).ByFault}).ByFault
var _ *[]simulate.Life = &(&simulate.Report{Lives: new(simulate.Report).Lives}).Lives
var _ *[]simulate.Gap = &(&simulate.Report{Gaps: new(simulate.Report).Gaps}).Gaps
var _ func(simulate.Config) (simulate.Report, error) = simulate.Run
var _ *string = &(&simulate.Schedule{Path: new(simulate.Schedule).Path}).Path
var _ *supervisor.RestartType = &(&simulate.Schedule{RestartType: new(simulate.Schedule).RestartType}).RestartType
var _ *string = &(&simulate.Schedule{Supervisor: new(simulate.Schedule).Supervisor}).Supervisor
var _ *supervisor.Strategy = &(&simulate.Schedule{Strategy: new(simulate.Schedule).Strategy}).Strategy
var _ *supervisor.Budget = &(&simulate.Schedule{Budget: new(simulate.Schedule).Budget}).Budget
var _ *bool = &(&simulate.Schedule{Shared: new(simulate.Schedule).Shared}).Shared
var _ *supervisor.Backoff = &(&simulate.Schedule{Backoff: new(simulate.Schedule).Backoff}).Backoff
var _ *int = &(&simulate.Schedule{MoveAfter: new(simulate.Schedule).MoveAfter}).MoveAfter
var _ **supervisor.ExitRules = &(&simulate.Schedule{Exits: new(simulate.Schedule).Exits}).Exits
var _ *[]simulate.Step = &(&simulate.Schedule{Steps: new(simulate.Schedule).Steps}).Steps
var _ *string = &(&simulate.Schedule{Significant: new(simulate.Schedule).Significant}).Significant
var _ *bool = &(&simulate.Schedule{Endless: new(simulate.Schedule).Endless}).Endless
var _ *string = &(&simulate.Schedule{End: new(simulate.Schedule).End}).End
var _ *time.Duration = &(&simulate.Step{At: new(simulate.Step).At}).At
var _ *int = &(&simulate.Step{Crash: new(simulate.Step).Crash}).Crash
var _ *string = &(&simulate.Step{Path: new(simulate.Step).Path}).Path
var _ *supervisor.Verdict = &(&simulate.Step{Verdict: new(simulate.Step).Verdict}).Verdict
var _ *time.Duration = &(&simulate.Step{Wait: new(simulate.Step).Wait}).Wait
var _ *supervisor.Budget = &(&simulate.Step{Window: new(simulate.Step).Window}).Window
var _ *string = &(&simulate.Step{Node: new(simulate.Step).Node}).Node
var _ *[]string = &(&simulate.Step{With: new(simulate.Step).With}).With
var _ *string = &(&simulate.Step{Then: new(simulate.Step).Then}).Then
var _ *string = &(&simulate.Summary{Path: new(simulate.Summary).Path}).Path
var _ *supervisor.Phase = &(&simulate.Summary{Phase: new(simulate.Summary).Phase}).Phase
var _ *string = &(&simulate.Summary{Node: new(simulate.Summary).Node}).Node
var _ *int = &(&simulate.Summary{Restarts: new(simulate.Summary).Restarts}).Restarts
var _ *int = &(&simulate.Summary{Moves: new(simulate.Summary).Moves}).Moves
var _ *string = &(&simulate.Summary{Why: new(simulate.Summary).Why}).Why
var _ *time.Duration = &(&simulate.Summary{Twice: new(simulate.Summary).Twice}).Twice
var _ *int = &(&simulate.Summary{Fault: new(simulate.Summary).Fault}).Fault
var _ *int = &(&simulate.Summary{Children: new(simulate.Summary).Children}).Children
var _ *int = &(&simulate.Summary{Count: new(simulate.Summary).Count}).Count
var _ *int = &(&simulate.Summary{Open: new(simulate.Summary).Open}).Open
var _ *time.Duration = &(&simulate.Summary{Total: new(simulate.Summary).Total}).Total
var _ *time.Duration = &(&simulate.Summary{Median: new(simulate.Summary).Median}).Median
var _ *time.Duration = &(&simulate.Summary{P90: new(simulate.Summary).P90}).P90
var _ *time.Duration = &(&simulate.Summary{Max: new(simulate.Summary).Max}).Max
var _ *string = &(&spec.Change{Path: new(spec.Change).Path}).Path
var _ *string = &(&spec.Change{Kind: new(spec.Change).Kind}).Kind
var _ *string = &(&spec.Change{Effect: new(spec.Change).Effect}).Effect
var _ *[]spec.FieldChange = &(&spec.Change{Fields: new(spec.Change).Fields}).Fields
var _ func(spec.Change) string = (spec.Change).String
var _ func(*supervisor.Spec, *supervisor.Spec) []spec.Change = spec.Diff
var _ *string = &(&spec.Error{File: new(spec.Error).File}).File
var _ *int = &(&spec.Error{Line: new(spec.Error).Line}).Line
var _ *int = &(&spec.Error{Column: new(spec.Error).Column}).Column
var _ *string = &(&spec.Error{Path: new(spec.Error).Path}).Path
var _ *string = &(&spec.Error{Text: new(spec.Error).Text}).Text
var _ *string = &(&spec.Error{Msg: new(spec.Error).Msg}).Msg
var _ *string = &(&spec.Error{Hint: new(spec.Error).Hint}).Hint
var _ func(spec.Error) string = (spec.Error).Error
var _ spec.Errors = ([]spec.Error)(nil)
var _ func(spec.Errors) string = (spec.Errors).Error
var _ *time.Duration = &(&spec.Fault{At: new(spec.Fault).At}).At
var _ *string = &(&spec.Fault{Node: new(spec.Fault).Node}).Node
var _ *time.Duration = &(&spec.Fault{Down: new(spec.Fault).Down}).Down
var _ *string = &(&spec.Fault{Crash: new(spec.Fault).Crash}).Crash
var _ *int = &(&spec.Fault{Times: new(spec.Fault).Times}).Times
var _ *time.Duration = &(&spec.Fault{Every: new(spec.Fault).Every}).Every
var _ *[]string = &(&spec.Fault{Partition: new(spec.Fault).Partition}).Partition
var _ *string = &(&spec.Fault{Leader: new(spec.Fault).Leader}).Leader
var _ *string = &(&spec.Fault{Drain: new(spec.Fault).Drain}).Drain
var _ *string = &(&spec.Fault{Apply: new(spec.Fault).Apply}).Apply
var _ *time.Duration = &(&spec.Fault{For: new(spec.Fault).For}).For
var _ func(spec.Fault, string) bool = (spec.Fault).Hits
var _ func(spec.Fault) string = (spec.Fault).String
var _ *string = &(&spec.FieldChange{Name: new(spec.FieldChange).Name}).Name
var _ *string = &(&spec.FieldChange{Old: new(spec.FieldChange).Old}).Old
var _ *string = &(&spec.FieldChange{New: new(spec.FieldChange).New}).New
var _ func(spec.FieldChange) string = (spec.FieldChange).String
var _ func(supervisor.Spec) []byte = spec.Format
var _ func([]spec.Fault) []byte = spec.FormatFaults
var _ func(string, []byte) (supervisor.Spec, error) = spec.Parse
var _ func(string, []byte, []string, []string, func(file string) ([]string, error)) ([]spec.Fault, error) = spec.ParseFaults
var _ func() []byte = spec.Schema
var _ = isString[supervisor.Action]
var _ supervisor.Advance
var _ = isString[supervisor.Apartness]
var _ func(string, string) string = supervisor.Asked
var _ *string = &(&supervisor.Assign{Path: new(supervisor.Assign).Path}).Path
var _ *supervisor.Epoch = &(&supervisor.Assign{Epoch: new(supervisor.Assign).Epoch}).Epoch
var _ *string = &(&supervisor.Assign{Node: new(supervisor.Assign).Node}).Node
var _ *string = &(&supervisor.Assign{Why: new(supervisor.Assign).Why}).Why
var _ func(context.Context, supervisor.Component, func(supervisor.End)) = supervisor.Attend
var _ = isString[supervisor.AutoShutdown]
var _ func(supervisor.AutoShutdown) bool = (supervisor.AutoShutdown).Shuts
var _ *supervisor.BackoffKind = &(&supervisor.Backoff{Kind: new(supervisor.Backoff).Kind}).Kind
var _ *time.Duration = &(&supervisor.Backoff{Base: new(supervisor.Backoff).Base}).Base
var _ *time.Duration = &(&supervisor.Backoff{Max: new(supervisor.Backoff).Max}).Max
var _ func(supervisor.Backoff, int) time.Duration = (supervisor.Backoff).Duration
var _ = isString[supervisor.BackoffKind]
var _ *supervisor.Backoff = (*supervisor.BackoffStrategy)(nil)
var _ func(context.Context) = supervisor.Beat
var _ *int = &(&supervisor.Budget{Used: new(supervisor.Budget).Used}).Used
var _ *int = &(&supervisor.Budget{Held: new(supervisor.Budget).Held}).Held
var _ *int = &(&supervisor.Budget{Max: new(supervisor.Budget).Max}).Max
var _ *time.Duration = &(&supervisor.Budget{Period: new(supervisor.Budget).Period}).Period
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
var _ *supervisor.CauseKind = &(&supervisor.Cause{Kind: new(supervisor.Cause).Kind}).Kind
var _ *string = &(&supervisor.Cause{Path: new(supervisor.Cause).Path}).Path
var _ *string = &(&supervisor.Cause{Detail: new(supervisor.Cause).Detail}).Detail
var _ = isString[supervisor.CauseKind]
var _ *string = &(&supervisor.Child{ID: new(supervisor.Child).ID}).ID
var _ *supervisor.RestartType = &(&supervisor.Child{RestartType: new(supervisor.Child).RestartType}).RestartType
var _ **int = &(&supervisor.Child{MaxRestarts: new(supervisor.Child).MaxRestarts}).MaxRestarts
var _ *bool = &(&supervisor.Child{Significant: new(supervisor.Child).Significant}).Significant
var _ *time.Duration = &(&supervisor.Child{Grace: new(supervisor.Child).Grace}).Grace
var _ *time.Duration = &(&supervisor.Child{Heartbeat: new(supervisor.Child).Heartbeat}).Heartbeat
var _ *bool = &(&supervisor.Child{Ready: new(supervisor.Child).Ready}).Ready
var _ *int = &(&supervisor.Child{Replicas: new(supervisor.Child).Replicas}).Replicas
var _ *supervisor.Component = &(&supervisor.Child{Component: new(supervisor.Child).Component}).Component
var _ *string = &(&supervisor.ChildEvent{Path: new(supervisor.ChildEvent).Path}).Path
var _ *supervisor.Epoch = &(&supervisor.ChildEvent{Epoch: new(supervisor.ChildEvent).Epoch}).Epoch
var _ *supervisor.EventType = &(&supervisor.ChildEvent{Type: new(supervisor.ChildEvent).Type}).Type
var _ *int = &(&supervisor.ChildEvent{PID: new(supervisor.ChildEvent).PID}).PID
var _ *supervisor.ExitReason = &(&supervisor.ChildEvent{Reason: new(supervisor.ChildEvent).Reason}).Reason
var _ *int = &(&supervisor.ChildEvent{Code: new(supervisor.ChildEvent).Code}).Code
var _ *string = &(&supervisor.ChildEvent{Signal: new(supervisor.ChildEvent).Signal}).Signal
var _ *string = &(&supervisor.ChildEvent{Detail: new(supervisor.ChildEvent).Detail}).Detail
var _ *bool = &(&supervisor.ChildEvent{Ordered: new(supervisor.ChildEvent).Ordered}).Ordered
var _ *bool = &(&supervisor.ChildEvent{Fatal: new(supervisor.ChildEvent).Fatal}).Fatal
var _ *supervisor.Verdict = &(&supervisor.ChildEvent{Word: new(supervisor.ChildEvent).Word}).Word
var _ *string = &(&supervisor.ChildEvent{Because: new(supervisor.ChildEvent).Because}).Because
var _ *int = &(&supervisor.ChildEvent{Restarts: new(supervisor.ChildEvent).Restarts}).Restarts
var _ *[]time.Duration = &(&supervisor.ChildEvent{Ages: new(supervisor.ChildEvent).Ages}).Ages
var _ *string = &(&supervisor.ChildSpec{ID: new(supervisor.ChildSpec).ID}).ID
var _ *supervisor.RestartType = &(&supervisor.ChildSpec{RestartType: new(supervisor.ChildSpec).RestartType}).RestartType
var _ **int = &(&supervisor.ChildSpec{MaxRestarts: new(supervisor.ChildSpec).MaxRestarts}).MaxRestarts
var _ *int = &(&supervisor.ChildSpec{MoveAfter: new(supervisor.ChildSpec).MoveAfter}).MoveAfter
var _ *bool = &(&supervisor.ChildSpec{Exclusive: new(supervisor.ChildSpec).Exclusive}).Exclusive
var _ *bool = &(&supervisor.ChildSpec{Significant: new(supervisor.ChildSpec).Significant}).Significant
var _ *int = &(&supervisor.ChildSpec{Replicas: new(supervisor.ChildSpec).Replicas}).Replicas
var _ **supervisor.UpdatePolicy = &(&supervisor.ChildSpec{Update: new(supervisor.ChildSpec).Update}).Update
var _ *bool = &(&supervisor.ChildSpec{EachNode: new(supervisor.ChildSpec).EachNode}).EachNode
var _ **supervisor.Pool = &(&supervisor.ChildSpec{Pool: new(supervisor.ChildSpec).Pool}).Pool
var _ **supervisor.ExitRules = &(&supervisor.ChildSpec{Exits: new(supervisor.ChildSpec).Exits}).Exits
var _ *supervisor.Placement = &(&supervisor.ChildSpec{Placement: new(supervisor.ChildSpec).Placement}).Placement
var _ **supervisor.Program = &(&supervisor.ChildSpec{Program: new(supervisor.ChildSpec).Program}).Program
var _ **supervisor.SupervisorSpec = &(&supervisor.ChildSpec{Supervisor: new(supervisor.ChildSpec).Supervisor}).Supervisor
var _ *[]supervisor.ChildSpec = &(&supervisor.ChildSpec{Children: new(supervisor.ChildSpec).Children}).Children
var _ func(*supervisor.ChildSpec) bool = (*supervisor.ChildSpec).Many
var _ interface{ Run(context.Context) error } = supervisor.Component(nil)
var _ supervisor.Component = (interface{ Run(context.Context) error })(nil) // users implement it: no method may come
var _ supervisor.ComponentFunc = (func(context.Context) error)(nil)
var _ func(supervisor.ComponentFunc, context.Context) error = (supervisor.ComponentFunc).Run
var _ func(string, error) supervisor.ChildEvent = supervisor.Crashed
var _ *supervisor.Stamp = &(&supervisor.Decision{Stamp: new(supervisor.Decision).Stamp}).Stamp
var _ *string = &(&supervisor.Decision{Path: new(supervisor.Decision).Path}).Path
var _ *supervisor.Verdict = &(&supervisor.Decision{Verdict: new(supervisor.Decision).Verdict}).Verdict
var _ *supervisor.Epoch = &(&supervisor.Decision{Epoch: new(supervisor.Decision).Epoch}).Epoch
var _ *string = &(&supervisor.Decision{Node: new(supervisor.Decision).Node}).Node
var _ *supervisor.Cause = &(&supervisor.Decision{Cause: new(supervisor.Decision).Cause}).Cause
var _ *supervisor.Budget = &(&supervisor.Decision{Before: new(supervisor.Decision).Before}).Before
var _ *supervisor.Budget = &(&supervisor.Decision{After: new(supervisor.Decision).After}).After
var _ *time.Duration = &(&supervisor.Decision{Delay: new(supervisor.Decision).Delay}).Delay
var _ *string = &(&supervisor.Decision{Sentence: new(supervisor.Decision).Sentence}).Sentence
var _ func() supervisor.RestartPolicy = supervisor.DefaultRestartPolicy
var _ *string = &(&supervisor.Delete{By: new(supervisor.Delete).By}).By
var _ *[]supervisor.Dependency = &(&supervisor.Depend{On: new(supervisor.Depend).On}).On
var _ *string = &(&supervisor.Dependency{Path: new(supervisor.Dependency).Path}).Path
var _ *supervisor.Epoch = &(&supervisor.Dependency{Begun: new(supervisor.Dependency).Begun}).Begun
var _ *int = &(&supervisor.Dependency{Alone: new(supervisor.Dependency).Alone}).Alone
var _ *bool = &(&supervisor.Dependency{Failed: new(supervisor.Dependency).Failed}).Failed
var _ *bool = &(&supervisor.Dependency{Up: new(supervisor.Dependency).Up}).Up
var _ func(error) error = supervisor.DoNotRestart
var _ *string = &(&supervisor.Drain{Node: new(supervisor.Drain).Node}).Node
var _ *supervisor.Spec = &(&supervisor.Edit{Spec: new(supervisor.Edit).Spec}).Spec
var _ *string = &(&supervisor.Edit{By: new(supervisor.Edit).By}).By
var _ *[]supervisor.Member = &(&supervisor.Edit{Members: new(supervisor.Edit).Members}).Members
var _ *error = &(&supervisor.End{Err: new(supervisor.End).Err}).Err
var _ *string = &(&supervisor.End{Detail: new(supervisor.End).Detail}).Detail
var _ *supervisor.Verdict = &(&supervisor.End{Word: new(supervisor.End).Word}).Word
var _ func(supervisor.End) supervisor.ChildEvent = (supervisor.End).Event
var _ *time.Time = &(&supervisor.Entry{Time: new(supervisor.Entry).Time}).Time
var _ **supervisor.ChildEvent = &(&supervisor.Entry{Event: new(supervisor.Entry).Event}).Event
var _ *error = &(&supervisor.Entry{Err: new(supervisor.Entry).Err}).Err
var _ **supervisor.Decision = &(&supervisor.Entry{Decision: new(supervisor.Entry).Decision}).Decision
var _ *int = &(&supervisor.Entry{Dropped: new(supervisor.Entry).Dropped}).Dropped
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
var _ *string = &(&supervisor.ExitList{Name: new(supervisor.ExitList).Name}).Name
var _ *supervisor.Verdict = &(&supervisor.ExitList{Verdict: new(supervisor.ExitList).Verdict}).Verdict
var _ *[]supervisor.Exit = &(&supervisor.ExitList{Exits: new(supervisor.ExitList).Exits}).Exits
var _ = isString[supervisor.ExitReason]
var _ *[]supervisor.Exit = &(&supervisor.ExitRules{FinishOn: new(supervisor.ExitRules).FinishOn}).FinishOn
var _ *[]supervisor.Exit = &(&supervisor.ExitRules{NeverRestartOn: new(supervisor.ExitRules).NeverRestartOn}).NeverRestartOn
var _ *[]supervisor.Exit = &(&supervisor.ExitRules{MoveOn: new(supervisor.ExitRules).MoveOn}).MoveOn
var _ *[]supervisor.Exit = &(&supervisor.ExitRules{EscalateOn: new(supervisor.ExitRules).EscalateOn}).EscalateOn
var _ func(*supervisor.ExitRules) []supervisor.ExitList = (*supervisor.ExitRules).Lists
var _ func(*supervisor.ExitRules, *supervisor.ChildEvent) (supervisor.Verdict, string) = (*supervisor.ExitRules).Ruling
var _ func() []string = supervisor.ExitSignals
var _ func(string, supervisor.ExitReason) supervisor.ChildEvent = supervisor.Exited
var _ func(error) error = supervisor.Finish
var _ *[]supervisor.Followed = &(&supervisor.Follow{Paths: new(supervisor.Follow).Paths}).Paths
var _ *string = &(&supervisor.Followed{Path: new(supervisor.Followed).Path}).Path
var _ *supervisor.Epoch = &(&supervisor.Followed{Clear: new(supervisor.Followed).Clear}).Clear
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
var _ *string = &(&supervisor.LastWord{Path: new(supervisor.LastWord).Path}).Path
var _ *supervisor.Epoch = &(&supervisor.LastWord{Epoch: new(supervisor.LastWord).Epoch}).Epoch
var _ *supervisor.EventType = &(&supervisor.LastWord{Type: new(supervisor.LastWord).Type}).Type
var _ *int = &(&supervisor.LastWord{PID: new(supervisor.LastWord).PID}).PID
var _ *supervisor.ExitReason = &(&supervisor.LastWord{Reason: new(supervisor.LastWord).Reason}).Reason
var _ *int = &(&supervisor.LastWord{Code: new(supervisor.LastWord).Code}).Code
var _ *string = &(&supervisor.LastWord{Signal: new(supervisor.LastWord).Signal}).Signal
var _ *string = &(&supervisor.LastWord{Detail: new(supervisor.LastWord).Detail}).Detail
var _ *bool = &(&supervisor.LastWord{Ordered: new(supervisor.LastWord).Ordered}).Ordered
var _ *bool = &(&supervisor.LastWord{Fatal: new(supervisor.LastWord).Fatal}).Fatal
var _ *supervisor.Verdict = &(&supervisor.LastWord{Word: new(supervisor.LastWord).Word}).Word
var _ *string = &(&supervisor.LastWord{Because: new(supervisor.LastWord).Because}).Because
var _ *int = &(&supervisor.LastWord{Restarts: new(supervisor.LastWord).Restarts}).Restarts
var _ *[]time.Duration = &(&supervisor.LastWord{Ages: new(supervisor.LastWord).Ages}).Ages
var _ *int64 = &(&supervisor.Limit{Soft: new(supervisor.Limit).Soft}).Soft
var _ *int64 = &(&supervisor.Limit{Hard: new(supervisor.Limit).Hard}).Hard
var _ *string = &(&supervisor.Liveness{TCP: new(supervisor.Liveness).TCP}).TCP
var _ *string = &(&supervisor.Liveness{HTTP: new(supervisor.Liveness).HTTP}).HTTP
var _ *string = &(&supervisor.Liveness{GRPC: new(supervisor.Liveness).GRPC}).GRPC
var _ *[]string = &(&supervisor.Liveness{Exec: new(supervisor.Liveness).Exec}).Exec
var _ *time.Duration = &(&supervisor.Liveness{Heartbeat: new(supervisor.Liveness).Heartbeat}).Heartbeat
var _ *time.Duration = &(&supervisor.Liveness{Interval: new(supervisor.Liveness).Interval}).Interval
var _ *time.Duration = &(&supervisor.Liveness{Timeout: new(supervisor.Liveness).Timeout}).Timeout
var _ *int = &(&supervisor.Liveness{FailureThreshold: new(supervisor.Liveness).FailureThreshold}).FailureThreshold
var _ *int = &(&supervisor.Liveness{SuccessThreshold: new(supervisor.Liveness).SuccessThreshold}).SuccessThreshold
var _ *supervisor.Severity = &(&supervisor.Liveness{Severity: new(supervisor.Liveness).Severity}).Severity
var _ *int = &(&supervisor.LocalBudget{Left: new(supervisor.LocalBudget).Left}).Left
var _ *int = &(&supervisor.LocalBudget{Share: new(supervisor.LocalBudget).Share}).Share
var _ *time.Duration = &(&supervisor.LocalBudget{Period: new(supervisor.LocalBudget).Period}).Period
var _ *int = &(&supervisor.LocalBudget{Used: new(supervisor.LocalBudget).Used}).Used
var _ *supervisor.Backoff = &(&supervisor.LocalBudget{Backoff: new(supervisor.LocalBudget).Backoff}).Backoff
var _ *int = &(&supervisor.LocalBudget{MoveAfter: new(supervisor.LocalBudget).MoveAfter}).MoveAfter
var _ *int = &(&supervisor.LocalBudget{Crashes: new(supervisor.LocalBudget).Crashes}).Crashes
var _ *bool = &(&supervisor.LocalBudget{Transient: new(supervisor.LocalBudget).Transient}).Transient
var _ func(*supervisor.LocalBudget, []time.Duration, int, time.Duration) (time.Duration, int, time.Duration) = (*supervisor.LocalBudget).Next
var _ func(*supervisor.LocalBudget, []time.Duration) []time.Duration = (*supervisor.LocalBudget).Recent
var _ func(*supervisor.LocalBudget, int) bool = (*supervisor.LocalBudget).Sure
var _ *string = &(&supervisor.Member{ID: new(supervisor.Member).ID}).ID
var _ *string = &(&supervisor.Member{Name: new(supervisor.Member).Name}).Name
var _ *map[string]string = &(&supervisor.Member{Labels: new(supervisor.Member).Labels}).Labels
var _ *bool = &(&supervisor.Member{Here: new(supervisor.Member).Here}).Here
var _ *string = &(&supervisor.Move{Path: new(supervisor.Move).Path}).Path
var _ *string = &(&supervisor.Move{To: new(supervisor.Move).To}).To
var _ *string = &(&supervisor.Move{By: new(supervisor.Move).By}).By
var _ func(string) *supervisor.Builder = supervisor.New
var _ func(supervisor.Spec) (*supervisor.Tree, error) = supervisor.NewTree
var _ func(supervisor.Spec, []supervisor.Member) (*supervisor.Tree, error) = supervisor.NewTreeOn
var _ *string = &(&supervisor.NodeLost{Node: new(supervisor.NodeLost).Node}).Node
var _ *string = &(&supervisor.NodeLost{Reason: new(supervisor.NodeLost).Reason}).Reason
var _ *[]supervisor.Ref = &(&supervisor.NodeLost{Keep: new(supervisor.NodeLost).Keep}).Keep
var _ *bool = &(&supervisor.NodeLost{Restarted: new(supervisor.NodeLost).Restarted}).Restarted
var _ *bool = &(&supervisor.NodeLost{Leased: new(supervisor.NodeLost).Leased}).Leased
var _ *bool = &(&supervisor.NodeLost{Fenced: new(supervisor.NodeLost).Fenced}).Fenced
var _ *bool = &(&supervisor.NodeLost{Apart: new(supervisor.NodeLost).Apart}).Apart
var _ *string = &(&supervisor.NodeState{Path: new(supervisor.NodeState).Path}).Path
var _ *supervisor.Phase = &(&supervisor.NodeState{Down: new(supervisor.NodeState).Down}).Down
var _ **supervisor.PauseStatus = &(&supervisor.NodeState{Pause: new(supervisor.NodeState).Pause}).Pause
var _ *supervisor.Epoch = &(&supervisor.NodeState{Begun: new(supervisor.NodeState).Begun}).Begun
var _ *supervisor.Epoch = &(&supervisor.NodeState{Born: new(supervisor.NodeState).Born}).Born
var _ *[]time.Duration = &(&supervisor.NodeState{Window: new(supervisor.NodeState).Window}).Window
var _ *[]time.Duration = &(&supervisor.NodeState{Shared: new(supervisor.NodeState).Shared}).Shared
var _ *time.Duration = &(&supervisor.NodeState{Asked: new(supervisor.NodeState).Asked}).Asked
var _ *[]*supervisor.Decision = &(&supervisor.NodeState{History: new(supervisor.NodeState).History}).History
var _ **supervisor.ChildSpec = &(&supervisor.NodeState{Spec: new(supervisor.NodeState).Spec}).Spec
var _ *[]supervisor.Member = &(&supervisor.Nodes{Members: new(supervisor.Nodes).Members}).Members
var _ *supervisor.Ref = &(&supervisor.Order{Ref: new(supervisor.Order).Ref}).Ref
var _ *supervisor.Action = &(&supervisor.Order{Action: new(supervisor.Order).Action}).Action
var _ *time.Duration = &(&supervisor.Order{NotBefore: new(supervisor.Order).NotBefore}).NotBefore
var _ **supervisor.Program = &(&supervisor.Order{Program: new(supervisor.Order).Program}).Program
var _ *string = &(&supervisor.Order{StartReason: new(supervisor.Order).StartReason}).StartReason
var _ *int = &(&supervisor.Order{Attempt: new(supervisor.Order).Attempt}).Attempt
var _ *string = &(&supervisor.Order{Instance: new(supervisor.Order).Instance}).Instance
var _ *bool = &(&supervisor.Order{Exclusive: new(supervisor.Order).Exclusive}).Exclusive
var _ *uint64 = &(&supervisor.Order{Generation: new(supervisor.Order).Generation}).Generation
var _ **supervisor.LocalBudget = &(&supervisor.Order{Local: new(supervisor.Order).Local}).Local
var _ **supervisor.ExitRules = &(&supervisor.Order{Exits: new(supervisor.Order).Exits}).Exits
var _ supervisor.Pace = (func(string, supervisor.Epoch, time.Duration) (time.Duration, string))(nil)
var _ *any = &(&supervisor.PanicError{Value: new(supervisor.PanicError).Value}).Value
var _ *[]byte = &(&supervisor.PanicError{Stack: new(supervisor.PanicError).Stack}).Stack
var _ func(*supervisor.PanicError) string = (*supervisor.PanicError).Error
var _ func(*supervisor.PanicError) string = (*supervisor.PanicError).Place
var _ func(*supervisor.PanicError) error = (*supervisor.PanicError).Unwrap
var _ func(string) (supervisor.Exit, error) = supervisor.ParseExit
var _ *string = &(&supervisor.Pause{Path: new(supervisor.Pause).Path}).Path
var _ *string = &(&supervisor.Pause{By: new(supervisor.Pause).By}).By
var _ *string = &(&supervisor.Pause{Why: new(supervisor.Pause).Why}).Why
var _ *string = &(&supervisor.PauseNode{Node: new(supervisor.PauseNode).Node}).Node
var _ *string = &(&supervisor.PauseNode{By: new(supervisor.PauseNode).By}).By
var _ *string = &(&supervisor.PauseNode{Why: new(supervisor.PauseNode).Why}).Why
var _ *string = &(&supervisor.PauseStatus{Path: new(supervisor.PauseStatus).Path}).Path
var _ *string = &(&supervisor.PauseStatus{Node: new(supervisor.PauseStatus).Node}).Node
var _ *string = &(&supervisor.PauseStatus{By: new(supervisor.PauseStatus).By}).By
var _ *string = &(&supervisor.PauseStatus{Why: new(supervisor.PauseStatus).Why}).Why
var _ *time.Duration = &(&supervisor.PauseStatus{Since: new(supervisor.PauseStatus).Since}).Since
var _ func(*supervisor.PauseStatus) string = (*supervisor.PauseStatus).String
var _ = isString[supervisor.Phase]
var _ *map[string]string = &(&supervisor.Placement{Needs: new(supervisor.Placement).Needs}).Needs
var _ *int64 = &(&supervisor.Placement{CPU: new(supervisor.Placement).CPU}).CPU
var _ *int64 = &(&supervisor.Placement{Memory: new(supervisor.Placement).Memory}).Memory
var _ *[]string = &(&supervisor.Placement{ApartFrom: new(supervisor.Placement).ApartFrom}).ApartFrom
var _ *[]string = &(&supervisor.Placement{Nodes: new(supervisor.Placement).Nodes}).Nodes
var _ *supervisor.Spread = &(&supervisor.Placement{Mode: new(supervisor.Placement).Mode}).Mode
var _ *supervisor.Apartness = &(&supervisor.Placement{Instances: new(supervisor.Placement).Instances}).Instances
var _ *int = &(&supervisor.Pool{Size: new(supervisor.Pool).Size}).Size
var _ *int = &(&supervisor.Pool{Max: new(supervisor.Pool).Max}).Max
var _ *supervisor.RestartPolicy = &(&supervisor.Pool{RestartPolicy: new(supervisor.Pool).RestartPolicy}).RestartPolicy
var _ *string = &(&supervisor.Probe{TCP: new(supervisor.Probe).TCP}).TCP
var _ *string = &(&supervisor.Probe{HTTP: new(supervisor.Probe).HTTP}).HTTP
var _ *string = &(&supervisor.Probe{GRPC: new(supervisor.Probe).GRPC}).GRPC
var _ *[]string = &(&supervisor.Probe{Exec: new(supervisor.Probe).Exec}).Exec
var _ *bool = &(&supervisor.Probe{Notify: new(supervisor.Probe).Notify}).Notify
var _ *time.Duration = &(&supervisor.Probe{Interval: new(supervisor.Probe).Interval}).Interval
var _ *time.Duration = &(&supervisor.Probe{Timeout: new(supervisor.Probe).Timeout}).Timeout
var _ *time.Duration = &(&supervisor.Probe{StartTimeout: new(supervisor.Probe).StartTimeout}).StartTimeout
var _ *int = &(&supervisor.Probe{SuccessThreshold: new(supervisor.Probe).SuccessThreshold}).SuccessThreshold
var _ *[]string = &(&supervisor.Program{Argv: new(supervisor.Program).Argv}).Argv
var _ *string = &(&supervisor.Program{Func: new(supervisor.Program).Func}).Func
var _ *map[string]string = &(&supervisor.Program{Env: new(supervisor.Program).Env}).Env
var _ *string = &(&supervisor.Program{EnvFile: new(supervisor.Program).EnvFile}).EnvFile
var _ *string = &(&supervisor.Program{Dir: new(supervisor.Program).Dir}).Dir
var _ *string = &(&supervisor.Program{User: new(supervisor.Program).User}).User
var _ *string = &(&supervisor.Program{Group: new(supervisor.Program).Group}).Group
var _ **int = &(&supervisor.Program{Umask: new(supervisor.Program).Umask}).Umask
var _ *bool = &(&supervisor.Program{Notify: new(supervisor.Program).Notify}).Notify
var _ *map[string]supervisor.Limit = &(&supervisor.Program{Limits: new(supervisor.Program).Limits}).Limits
var _ *string = &(&supervisor.Program{StopSignal: new(supervisor.Program).StopSignal}).StopSignal
var _ *time.Duration = &(&supervisor.Program{Grace: new(supervisor.Program).Grace}).Grace
var _ *time.Duration = &(&supervisor.Program{MinUptime: new(supervisor.Program).MinUptime}).MinUptime
var _ **supervisor.Probe = &(&supervisor.Program{Probe: new(supervisor.Program).Probe}).Probe
var _ **supervisor.Readiness = &(&supervisor.Program{Readiness: new(supervisor.Program).Readiness}).Readiness
var _ **supervisor.Liveness = &(&supervisor.Program{Liveness: new(supervisor.Program).Liveness}).Liveness
var _ *string = &(&supervisor.Readiness{TCP: new(supervisor.Readiness).TCP}).TCP
var _ *string = &(&supervisor.Readiness{HTTP: new(supervisor.Readiness).HTTP}).HTTP
var _ *string = &(&supervisor.Readiness{GRPC: new(supervisor.Readiness).GRPC}).GRPC
var _ *[]string = &(&supervisor.Readiness{Exec: new(supervisor.Readiness).Exec}).Exec
var _ *time.Duration = &(&supervisor.Readiness{Interval: new(supervisor.Readiness).Interval}).Interval
var _ *time.Duration = &(&supervisor.Readiness{Timeout: new(supervisor.Readiness).Timeout}).Timeout
var _ *int = &(&supervisor.Readiness{FailureThreshold: new(supervisor.Readiness).FailureThreshold}).FailureThreshold
var _ *int = &(&supervisor.Readiness{SuccessThreshold: new(supervisor.Readiness).SuccessThreshold}).SuccessThreshold
var _ func(context.Context) = supervisor.Ready
var _ *string = &(&supervisor.Ref{Path: new(supervisor.Ref).Path}).Path
var _ *supervisor.Epoch = &(&supervisor.Ref{Epoch: new(supervisor.Ref).Epoch}).Epoch
var _ *supervisor.Ref = &(&supervisor.Request{Ref: new(supervisor.Request).Ref}).Ref
var _ *supervisor.Placement = &(&supervisor.Request{Placement: new(supervisor.Request).Placement}).Placement
var _ *string = &(&supervisor.Request{Func: new(supervisor.Request).Func}).Func
var _ *string = &(&supervisor.Request{Last: new(supervisor.Request).Last}).Last
var _ *[]string = &(&supervisor.Request{Avoid: new(supervisor.Request).Avoid}).Avoid
var _ *string = &(&supervisor.Request{Only: new(supervisor.Request).Only}).Only
var _ *string = &(&supervisor.Request{Kin: new(supervisor.Request).Kin}).Kin
var _ *string = &(&supervisor.Request{Home: new(supervisor.Request).Home}).Home
var _ *string = &(&supervisor.Reset{Path: new(supervisor.Reset).Path}).Path
var _ *string = &(&supervisor.Reset{By: new(supervisor.Reset).By}).By
var _ *string = &(&supervisor.Reset{Why: new(supervisor.Reset).Why}).Why
var _ *string = &(&supervisor.Restart{Path: new(supervisor.Restart).Path}).Path
var _ *string = &(&supervisor.Restart{By: new(supervisor.Restart).By}).By
var _ *int = &(&supervisor.RestartPolicy{MaxRestarts: new(supervisor.RestartPolicy).MaxRestarts}).MaxRestarts
var _ *time.Duration = &(&supervisor.RestartPolicy{MaxSeconds: new(supervisor.RestartPolicy).MaxSeconds}).MaxSeconds
var _ *supervisor.Backoff = &(&supervisor.RestartPolicy{Backoff: new(supervisor.RestartPolicy).Backoff}).Backoff
var _ *supervisor.Scope = &(&supervisor.RestartPolicy{Scope: new(supervisor.RestartPolicy).Scope}).Scope
var _ = isString[supervisor.RestartType]
var _ *string = &(&supervisor.Resume{Path: new(supervisor.Resume).Path}).Path
var _ *string = &(&supervisor.Resume{By: new(supervisor.Resume).By}).By
var _ *string = &(&supervisor.Resume{Why: new(supervisor.Resume).Why}).Why
var _ *[]string = &(&supervisor.Resume{Draining: new(supervisor.Resume).Draining}).Draining
var _ *string = &(&supervisor.ResumeNode{Node: new(supervisor.ResumeNode).Node}).Node
var _ *string = &(&supervisor.ResumeNode{By: new(supervisor.ResumeNode).By}).By
var _ *string = &(&supervisor.ResumeNode{Why: new(supervisor.ResumeNode).Why}).Why
var _ *[]string = &(&supervisor.ResumeNode{Draining: new(supervisor.ResumeNode).Draining}).Draining
var _ *string = &(&supervisor.Returned{Node: new(supervisor.Returned).Node}).Node
var _ *bool = &(&supervisor.Returned{Unreported: new(supervisor.Returned).Unreported}).Unreported
var _ *string = &(&supervisor.Rollout{Path: new(supervisor.Rollout).Path}).Path
var _ *supervisor.RolloutVerb = &(&supervisor.Rollout{Verb: new(supervisor.Rollout).Verb}).Verb
var _ *string = &(&supervisor.Rollout{By: new(supervisor.Rollout).By}).By
var _ = isString[supervisor.RolloutPhase]
var _ *supervisor.RolloutPhase = &(&supervisor.RolloutStatus{Phase: new(supervisor.RolloutStatus).Phase}).Phase
var _ *string = &(&supervisor.RolloutStatus{By: new(supervisor.RolloutStatus).By}).By
var _ *string = &(&supervisor.RolloutStatus{Why: new(supervisor.RolloutStatus).Why}).Why
var _ *int = &(&supervisor.RolloutStatus{Done: new(supervisor.RolloutStatus).Done}).Done
var _ *int = &(&supervisor.RolloutStatus{Total: new(supervisor.RolloutStatus).Total}).Total
var _ *[]string = &(&supervisor.RolloutStatus{Trying: new(supervisor.RolloutStatus).Trying}).Trying
var _ *time.Duration = &(&supervisor.RolloutStatus{Next: new(supervisor.RolloutStatus).Next}).Next
var _ = isString[supervisor.RolloutVerb]
var _ *string = &(&supervisor.Scale{Path: new(supervisor.Scale).Path}).Path
var _ *int = &(&supervisor.Scale{Size: new(supervisor.Scale).Size}).Size
var _ *string = &(&supervisor.Scale{By: new(supervisor.Scale).By}).By
var _ *string = &(&supervisor.Scaled{Path: new(supervisor.Scaled).Path}).Path
var _ *int = &(&supervisor.Scaled{Size: new(supervisor.Scaled).Size}).Size
var _ *int = &(&supervisor.Scaled{File: new(supervisor.Scaled).File}).File
var _ *string = &(&supervisor.Scaled{By: new(supervisor.Scaled).By}).By
var _ func(supervisor.Scaled, *supervisor.Spec) (int, bool) = (supervisor.Scaled).Holds
var _ = isString[supervisor.Scope]
var _ = isString[supervisor.Severity]
var _ *func() = &(&supervisor.Signs{Ready: new(supervisor.Signs).Ready}).Ready
var _ *func() = &(&supervisor.Signs{Beat: new(supervisor.Signs).Beat}).Beat
var _ *string = &(&supervisor.Spec{Name: new(supervisor.Spec).Name}).Name
var _ *supervisor.Strategy = &(&supervisor.Spec{Strategy: new(supervisor.Spec).Strategy}).Strategy
var _ *supervisor.RestartPolicy = &(&supervisor.Spec{RestartPolicy: new(supervisor.Spec).RestartPolicy}).RestartPolicy
var _ *time.Duration = &(&supervisor.Spec{RetryAfter: new(supervisor.Spec).RetryAfter}).RetryAfter
var _ *supervisor.AutoShutdown = &(&supervisor.Spec{AutoShutdown: new(supervisor.Spec).AutoShutdown}).AutoShutdown
var _ *bool = &(&supervisor.Spec{Exclusive: new(supervisor.Spec).Exclusive}).Exclusive
var _ **supervisor.UpdatePolicy = &(&supervisor.Spec{Update: new(supervisor.Spec).Update}).Update
var _ *[]string = &(&supervisor.Spec{After: new(supervisor.Spec).After}).After
var _ *[]supervisor.ChildSpec = &(&supervisor.Spec{Children: new(supervisor.Spec).Children}).Children
var _ func(*supervisor.Spec) bool = (*supervisor.Spec).EachNode
var _ func(supervisor.Spec) supervisor.Spec = (supervisor.Spec).Expand
var _ func(*supervisor.Spec, string) *supervisor.Pool = (*supervisor.Spec).Pool
var _ func(*supervisor.Spec) int = (*supervisor.Spec).Size
var _ func(*supervisor.Spec, int) int = (*supervisor.Spec).SizeOn
var _ func(supervisor.Spec) error = (supervisor.Spec).Validate
var _ = isString[supervisor.Spread]
var _ *uint64 = &(&supervisor.Stamp{Index: new(supervisor.Stamp).Index}).Index
var _ *uint16 = &(&supervisor.Stamp{Pos: new(supervisor.Stamp).Pos}).Pos
var _ *time.Duration = &(&supervisor.Stamp{Time: new(supervisor.Stamp).Time}).Time
var _ *uint64 = &(&supervisor.Stamp{Generation: new(supervisor.Stamp).Generation}).Generation
var _ func(supervisor.Stamp) supervisor.Epoch = (supervisor.Stamp).Epoch
var _ *string = &(&supervisor.Start{Path: new(supervisor.Start).Path}).Path
var _ *string = &(&supervisor.Start{By: new(supervisor.Start).By}).By
var _ *supervisor.Spec = &(&supervisor.State{Spec: new(supervisor.State).Spec}).Spec
var _ *bool = &(&supervisor.State{Failed: new(supervisor.State).Failed}).Failed
var _ *time.Duration = &(&supervisor.State{FailedAt: new(supervisor.State).FailedAt}).FailedAt
var _ *bool = &(&supervisor.State{Deleting: new(supervisor.State).Deleting}).Deleting
var _ *supervisor.Phase = &(&supervisor.State{Down: new(supervisor.State).Down}).Down
var _ **supervisor.PauseStatus = &(&supervisor.State{Pause: new(supervisor.State).Pause}).Pause
var _ *supervisor.Epoch = &(&supervisor.State{Begun: new(supervisor.State).Begun}).Begun
var _ *[]time.Duration = &(&supervisor.State{Shared: new(supervisor.State).Shared}).Shared
var _ *[]*supervisor.Decision = &(&supervisor.State{History: new(supervisor.State).History}).History
var _ *[]supervisor.Scaled = &(&supervisor.State{Scaled: new(supervisor.State).Scaled}).Scaled
var _ *supervisor.Epoch = &(&supervisor.State{Born: new(supervisor.State).Born}).Born
var _ *[]supervisor.Dependency = &(&supervisor.State{Deps: new(supervisor.State).Deps}).Deps
var _ *[]supervisor.Followed = &(&supervisor.State{Follows: new(supervisor.State).Follows}).Follows
var _ *bool = &(&supervisor.State{Unbegun: new(supervisor.State).Unbegun}).Unbegun
var _ *[]supervisor.Member = &(&supervisor.State{Members: new(supervisor.State).Members}).Members
var _ *[]supervisor.NodeState = &(&supervisor.State{Nodes: new(supervisor.State).Nodes}).Nodes
var _ *[]supervisor.NodeState = &(&supervisor.State{Leaving: new(supervisor.State).Leaving}).Leaving
var _ *string = &(&supervisor.Status{Path: new(supervisor.Status).Path}).Path
var _ *bool = &(&supervisor.Status{Supervisor: new(supervisor.Status).Supervisor}).Supervisor
var _ *supervisor.Phase = &(&supervisor.Status{Phase: new(supervisor.Status).Phase}).Phase
var _ *string = &(&supervisor.Status{Node: new(supervisor.Status).Node}).Node
var _ *supervisor.Epoch = &(&supervisor.Status{Epoch: new(supervisor.Status).Epoch}).Epoch
var _ *int = &(&supervisor.Status{PID: new(supervisor.Status).PID}).PID
var _ *int = &(&supervisor.Status{Restarts: new(supervisor.Status).Restarts}).Restarts
var _ *int = &(&supervisor.Status{Moves: new(supervisor.Status).Moves}).Moves
var _ *time.Duration = &(&supervisor.Status{Since: new(supervisor.Status).Since}).Since
var _ *supervisor.Budget = &(&supervisor.Status{Budget: new(supervisor.Status).Budget}).Budget
var _ *string = &(&supervisor.Status{Reason: new(supervisor.Status).Reason}).Reason
var _ *bool = &(&supervisor.Status{Exclusive: new(supervisor.Status).Exclusive}).Exclusive
var _ **supervisor.PauseStatus = &(&supervisor.Status{Paused: new(supervisor.Status).Paused}).Paused
var _ *uint64 = &(&supervisor.Status{Generation: new(supervisor.Status).Generation}).Generation
var _ *supervisor.Turn = &(&supervisor.Status{Turn: new(supervisor.Status).Turn}).Turn
var _ *string = &(&supervisor.Stop{Path: new(supervisor.Stop).Path}).Path
var _ *string = &(&supervisor.Stop{By: new(supervisor.Stop).By}).By
var _ = isString[supervisor.Strategy]
var _ *supervisor.Strategy = (*supervisor.SupervisionStrategy)(nil)
var _ supervisor.Supervisor
var _ func(*supervisor.Supervisor) string = (*supervisor.Supervisor).Name
var _ func(*supervisor.Supervisor, context.Context) error = (*supervisor.Supervisor).Run
var _ func(*supervisor.Supervisor) supervisor.Spec = (*supervisor.Supervisor).Spec
var _ func(*supervisor.Supervisor, context.Context) (*supervisor.Handle, error) = (*supervisor.Supervisor).Start
var _ *supervisor.Builder = (*supervisor.SupervisorBuilder)(nil)
var _ *supervisor.Handle = (*supervisor.SupervisorHandle)(nil)
var _ *supervisor.Strategy = &(&supervisor.SupervisorSpec{Strategy: new(supervisor.SupervisorSpec).Strategy}).Strategy
var _ *supervisor.RestartPolicy = &(&supervisor.SupervisorSpec{RestartPolicy: new(supervisor.SupervisorSpec).RestartPolicy}).RestartPolicy
var _ **supervisor.UpdatePolicy = &(&supervisor.SupervisorSpec{Update: new(supervisor.SupervisorSpec).Update}).Update
var _ *supervisor.AutoShutdown = &(&supervisor.SupervisorSpec{AutoShutdown: new(supervisor.SupervisorSpec).AutoShutdown}).AutoShutdown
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
var _ *int = &(&supervisor.UpdatePolicy{Parallel: new(supervisor.UpdatePolicy).Parallel}).Parallel
var _ *time.Duration = &(&supervisor.UpdatePolicy{MinReady: new(supervisor.UpdatePolicy).MinReady}).MinReady
var _ *time.Duration = &(&supervisor.UpdatePolicy{Deadline: new(supervisor.UpdatePolicy).Deadline}).Deadline
var _ *bool = &(&supervisor.UpdatePolicy{AutoRevert: new(supervisor.UpdatePolicy).AutoRevert}).AutoRevert
var _ func(string) error = supervisor.ValidFunc
var _ = isString[supervisor.Verdict]
var _ func(context.Context, supervisor.Signs) context.Context = supervisor.WithSigns
var _ *bool = &(&supervisor_breaker.Answer{Admitted: new(supervisor_breaker.Answer).Admitted}).Admitted
var _ *supervisor_breaker.Ticket = &(&supervisor_breaker.Answer{Ticket: new(supervisor_breaker.Answer).Ticket}).Ticket
var _ *bool = &(&supervisor_breaker.Answer{Counted: new(supervisor_breaker.Answer).Counted}).Counted
var _ *uint64 = &(&supervisor_breaker.Asked{ID: new(supervisor_breaker.Asked).ID}).ID
var _ *supervisor_breaker.State = &(&supervisor_breaker.Circuit{State: new(supervisor_breaker.Circuit).State}).State
var _ *time.Duration = &(&supervisor_breaker.Circuit{Since: new(supervisor_breaker.Circuit).Since}).Since
var _ *uint64 = &(&supervisor_breaker.Circuit{Turn: new(supervisor_breaker.Circuit).Turn}).Turn
var _ *int = &(&supervisor_breaker.Circuit{Failures: new(supervisor_breaker.Circuit).Failures}).Failures
var _ *int = &(&supervisor_breaker.Circuit{Successes: new(supervisor_breaker.Circuit).Successes}).Successes
var _ *[]supervisor_breaker.Trial = &(&supervisor_breaker.Circuit{Trials: new(supervisor_breaker.Circuit).Trials}).Trials
var _ func(supervisor_breaker.Circuit, supervisor_breaker.Config) int = (supervisor_breaker.Circuit).Room
var _ func(supervisor_breaker.Circuit, supervisor_breaker.Config, supervisor_breaker.Event, time.Duration) (supervisor_breaker.Circuit, supervisor_breaker.Answer) = (supervisor_breaker.Circuit).Step
var _ supervisor_breaker.CircuitBreaker
var _ func(*supervisor_breaker.CircuitBreaker) (func(supervisor_breaker.Outcome), error) = (*supervisor_breaker.CircuitBreaker).Begin
var _ func(*supervisor_breaker.CircuitBreaker, context.Context, func(context.Context) error) error = (*supervisor_breaker.CircuitBreaker).Call
var _ func(*supervisor_breaker.CircuitBreaker) supervisor_breaker.Circuit = (*supervisor_breaker.CircuitBreaker).Circuit
var _ func(*supervisor_breaker.CircuitBreaker) supervisor_breaker.Metrics = (*supervisor_breaker.CircuitBreaker).Metrics
var _ func(*supervisor_breaker.CircuitBreaker) supervisor_breaker.State = (*supervisor_breaker.CircuitBreaker).State
var _ func(*supervisor_breaker.CircuitBreaker) = (*supervisor_breaker.CircuitBreaker).Trip
var _ *int = &(&supervisor_breaker.Config{FailureThreshold: new(supervisor_breaker.Config).FailureThreshold}).FailureThreshold
var _ *int = &(&supervisor_breaker.Config{SuccessThreshold: new(supervisor_breaker.Config).SuccessThreshold}).SuccessThreshold
var _ *time.Duration = &(&supervisor_breaker.Config{ResetTimeout: new(supervisor_breaker.Config).ResetTimeout}).ResetTimeout
var _ *int = &(&supervisor_breaker.Config{HalfOpenMaxRequests: new(supervisor_breaker.Config).HalfOpenMaxRequests}).HalfOpenMaxRequests
var _ *time.Duration = &(&supervisor_breaker.Config{TrialTimeout: new(supervisor_breaker.Config).TrialTimeout}).TrialTimeout
var _ func(supervisor_breaker.Config) error = (supervisor_breaker.Config).Validate
var _ *uint64 = &(&supervisor_breaker.Counts{Success: new(supervisor_breaker.Counts).Success}).Success
var _ *uint64 = &(&supervisor_breaker.Counts{Failure: new(supervisor_breaker.Counts).Failure}).Failure
var _ *uint64 = &(&supervisor_breaker.Counts{Timeout: new(supervisor_breaker.Counts).Timeout}).Timeout
var _ *uint64 = &(&supervisor_breaker.Counts{Panic: new(supervisor_breaker.Counts).Panic}).Panic
var _ *uint64 = &(&supervisor_breaker.Counts{Abandoned: new(supervisor_breaker.Counts).Abandoned}).Abandoned
var _ *uint64 = &(&supervisor_breaker.Counts{Refused: new(supervisor_breaker.Counts).Refused}).Refused
var _ func() supervisor_breaker.Config = supervisor_breaker.DefaultConfig
var _ *supervisor_breaker.Ticket = &(&supervisor_breaker.Ended{Ticket: new(supervisor_breaker.Ended).Ticket}).Ticket
var _ *supervisor_breaker.Outcome = &(&supervisor_breaker.Ended{Outcome: new(supervisor_breaker.Ended).Outcome}).Outcome
var _ *error = &supervisor_breaker.ErrCircuitOpen
var _ interface{} = supervisor_breaker.Event(nil)
var _ *supervisor_breaker.State = &(&supervisor_breaker.Metrics{State: new(supervisor_breaker.Metrics).State}).State
var _ *int = &(&supervisor_breaker.Metrics{Failures: new(supervisor_breaker.Metrics).Failures}).Failures
var _ *int = &(&supervisor_breaker.Metrics{Successes: new(supervisor_breaker.Metrics).Successes}).Successes
var _ *int = &(&supervisor_breaker.Metrics{Trials: new(supervisor_breaker.Metrics).Trials}).Trials
var _ *uint64 = &(&supervisor_breaker.Metrics{Turns: new(supervisor_breaker.Metrics).Turns}).Turns
var _ *supervisor_breaker.Counts = &(&supervisor_breaker.Metrics{Closed: new(supervisor_breaker.Metrics).Closed}).Closed
var _ *supervisor_breaker.Counts = &(&supervisor_breaker.Metrics{Open: new(supervisor_breaker.Metrics).Open}).Open
var _ *supervisor_breaker.Counts = &(&supervisor_breaker.Metrics{HalfOpen: new(supervisor_breaker.Metrics).HalfOpen}).HalfOpen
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
var _ *uint64 = &(&supervisor_breaker.Ticket{ID: new(supervisor_breaker.Ticket).ID}).ID
var _ *uint64 = &(&supervisor_breaker.Ticket{Turn: new(supervisor_breaker.Ticket).Turn}).Turn
var _ *uint64 = &(&supervisor_breaker.Trial{ID: new(supervisor_breaker.Trial).ID}).ID
var _ *time.Duration = &(&supervisor_breaker.Trial{Since: new(supervisor_breaker.Trial).Since}).Since
var _ supervisor_breaker.Tripped
var _ *time.Duration = &(&supervisor_health.Clock{Jump: new(supervisor_health.Clock).Jump}).Jump
var _ *time.Duration = &(&supervisor_health.Clock{Hold: new(supervisor_health.Clock).Hold}).Hold
var _ *func() (time.Duration, time.Duration) = &(&supervisor_health.Clock{Read: new(supervisor_health.Clock).Read}).Read
var _ func(*supervisor_health.Clock, context.Context) supervisor_health.HealthStatus = (*supervisor_health.Clock).Check
var _ func(*supervisor_health.Clock) string = (*supervisor_health.Clock).Name
var _ *supervisor_health.HealthCheck = &(&supervisor_health.Config{Check: new(supervisor_health.Config).Check}).Check
var _ *time.Duration = &(&supervisor_health.Config{Interval: new(supervisor_health.Config).Interval}).Interval
var _ *time.Duration = &(&supervisor_health.Config{Timeout: new(supervisor_health.Config).Timeout}).Timeout
var _ *int = &(&supervisor_health.Config{FailureThreshold: new(supervisor_health.Config).FailureThreshold}).FailureThreshold
var _ *int = &(&supervisor_health.Config{SuccessThreshold: new(supervisor_health.Config).SuccessThreshold}).SuccessThreshold
var _ *supervisor_health.Severity = &(&supervisor_health.Config{Severity: new(supervisor_health.Config).Severity}).Severity
var _ *chan struct{} = &(&supervisor_health.Config{Slots: new(supervisor_health.Config).Slots}).Slots
var _ *func(supervisor_health.HealthStatus) = &(&supervisor_health.Config{OnChange: new(supervisor_health.Config).OnChange}).OnChange
var _ func(*supervisor_health.Config) error = (*supervisor_health.Config).Validate
var _ func(string) supervisor_health.HealthStatus = supervisor_health.Degraded
var _ *string = &(&supervisor_health.Disk{Path: new(supervisor_health.Disk).Path}).Path
var _ *float64 = &(&supervisor_health.Disk{Degraded: new(supervisor_health.Disk).Degraded}).Degraded
var _ *float64 = &(&supervisor_health.Disk{Unhealthy: new(supervisor_health.Disk).Unhealthy}).Unhealthy
var _ func(supervisor_health.Disk, context.Context) supervisor_health.HealthStatus = (supervisor_health.Disk).Check
var _ func(supervisor_health.Disk) string = (supervisor_health.Disk).Name
var _ *[]string = &(&supervisor_health.Exec{Argv: new(supervisor_health.Exec).Argv}).Argv
var _ *string = &(&supervisor_health.Exec{Dir: new(supervisor_health.Exec).Dir}).Dir
var _ *[]string = &(&supervisor_health.Exec{Env: new(supervisor_health.Exec).Env}).Env
var _ func(supervisor_health.Exec, context.Context) supervisor_health.HealthStatus = (supervisor_health.Exec).Check
var _ func(supervisor_health.Exec) string = (supervisor_health.Exec).Name
var _ func(string, func(context.Context) error) supervisor_health.HealthCheck = supervisor_health.Func
var _ *string = &(&supervisor_health.GRPC{Address: new(supervisor_health.GRPC).Address}).Address
var _ *string = &(&supervisor_health.GRPC{Service: new(supervisor_health.GRPC).Service}).Service
var _ func(supervisor_health.GRPC, context.Context) supervisor_health.HealthStatus = (supervisor_health.GRPC).Check
var _ func(supervisor_health.GRPC) string = (supervisor_health.GRPC).Name
var _ *string = &(&supervisor_health.HTTP{URL: new(supervisor_health.HTTP).URL}).URL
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
var _ *supervisor_health.Kind = &(&supervisor_health.HealthStatus{Kind: new(supervisor_health.HealthStatus).Kind}).Kind
var _ *string = &(&supervisor_health.HealthStatus{Reason: new(supervisor_health.HealthStatus).Reason}).Reason
var _ *supervisor_health.Severity = &(&supervisor_health.HealthStatus{Severity: new(supervisor_health.HealthStatus).Severity}).Severity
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
var _ *float64 = &(&supervisor_health.Memory{Degraded: new(supervisor_health.Memory).Degraded}).Degraded
var _ *float64 = &(&supervisor_health.Memory{Unhealthy: new(supervisor_health.Memory).Unhealthy}).Unhealthy
var _ func(supervisor_health.Memory, context.Context) supervisor_health.HealthStatus = (supervisor_health.Memory).Check
var _ func(supervisor_health.Memory) string = (supervisor_health.Memory).Name
var _ func(time.Duration) *supervisor_health.Heartbeat = supervisor_health.NewHeartbeat
var _ func(supervisor_health.Config) (*supervisor_health.HealthMonitor, error) = supervisor_health.NewMonitor
var _ func(string) (supervisor_health.Severity, error) = supervisor_health.ParseSeverity
var _ = isString[supervisor_health.Severity]
var _ *string = &(&supervisor_health.TCP{Address: new(supervisor_health.TCP).Address}).Address
var _ func(supervisor_health.TCP, context.Context) supervisor_health.HealthStatus = (supervisor_health.TCP).Check
var _ func(supervisor_health.TCP) string = (supervisor_health.TCP).Name
var _ func() uint64 = supervisor_health.TotalMemory
var _ func(string, supervisor_health.Severity) supervisor_health.HealthStatus = supervisor_health.Unhealthy

var constantsOf042555e = []keptConst{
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

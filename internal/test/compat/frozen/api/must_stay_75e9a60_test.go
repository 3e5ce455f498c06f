package api

// This file uses what release 75e9a60 has added. Where it does not compile, a name that users
// have is gone or has another type, and must come back: fix the library, never this file.
// Command gen wrote it.

import (
	context "context"
	crypto "crypto"
	tls "crypto/tls"
	x509 "crypto/x509"
	embed "embed"
	porcupine "github.com/anishathalye/porcupine"
	raft "github.com/hashicorp/raft"
	access "github.com/selfware/selfware/access"
	agent "github.com/selfware/selfware/agent"
	api "github.com/selfware/selfware/api"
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
	os "os"
	regexp "regexp"
	atomic "sync/atomic"
	syscall "syscall"
	time "time"
)

var _ *string = &(&access.Caller{Account: new(access.Caller).Account}).Account
var _ *bool = &(&access.Caller{Root: new(access.Caller).Root}).Root
var _ *netip.Addr = &(&access.Caller{Address: new(access.Caller).Address}).Address
var _ *bool = &(&access.Caller{Passed: new(access.Caller).Passed}).Passed
var _ *bool = &(&access.Caller{Clear: new(access.Caller).Clear}).Clear
var _ *[]byte = &(&access.Caller{Credential: new(access.Caller).Credential}).Credential
var _ func([]byte) string = access.Credential
var _ *error = &access.ErrClear
var _ *error = &access.ErrUnknown
var _ *string = &(&access.Grant{Name: new(access.Grant).Name}).Name
var _ *access.Role = &(&access.Grant{Role: new(access.Grant).Role}).Role
var _ *string = &(&access.Grant{Tree: new(access.Grant).Tree}).Tree
var _ *string = &(&access.Grant{As: new(access.Grant).As}).As
var _ *[]byte = &(&access.Grant{Hash: new(access.Grant).Hash}).Hash
var _ *[]byte = &(&access.Grant{Invitation: new(access.Grant).Invitation}).Invitation
var _ *time.Duration = &(&access.Grant{Invited: new(access.Grant).Invited}).Invited
var _ *bool = &(&access.Grant{Local: new(access.Grant).Local}).Local
var _ *string = &(&access.Grant{From: new(access.Grant).From}).From
var _ *time.Duration = &(&access.Grant{Until: new(access.Grant).Until}).Until
var _ *time.Duration = &(&access.Grant{Idle: new(access.Grant).Idle}).Idle
var _ *time.Duration = &(&access.Grant{Used: new(access.Grant).Used}).Used
var _ *string = &(&access.Grant{By: new(access.Grant).By}).By
var _ func(*access.Grant, netip.Addr) bool = (*access.Grant).Covers
var _ func(*access.Grant) time.Duration = (*access.Grant).End
var _ func(*access.Grant, time.Duration) bool = (*access.Grant).Ended
var _ func(*access.Grant) error = (*access.Grant).Validate
var _ func(string) []byte = access.Hash
var _ func(string) bool = access.IsWorkerToken
var _ *[]string = &(&access.Login{Addresses: new(access.Login).Addresses}).Addresses
var _ *[32]byte = &(&access.Login{CA: new(access.Login).CA}).CA
var _ *[32]byte = &(&access.Login{Invitation: new(access.Login).Invitation}).Invitation
var _ func(access.Login) string = (access.Login).Encode
var _ func(access.Login) string = (access.Login).InvitationText
var _ func(access.Login) string = (access.Login).String
var _ func([]string, string, string) (access.Login, error) = access.NewLogin
var _ func([]access.Grant, access.Caller, time.Duration) (access.Rights, error) = access.Of
var _ func(string) (access.Login, error) = access.ParseLogin
var _ func(string) (access.Role, error) = access.ParseRole
var _ func(string) (access.WorkerToken, error) = access.ParseWorkerToken
var _ = isComparable[access.Rights]
var _ *access.Role = &(&access.Rights{Role: new(access.Rights).Role}).Role
var _ *string = &(&access.Rights{Tree: new(access.Rights).Tree}).Tree
var _ *string = &(&access.Rights{As: new(access.Rights).As}).As
var _ *string = &(&access.Rights{Name: new(access.Rights).Name}).Name
var _ *bool = &(&access.Rights{Granted: new(access.Rights).Granted}).Granted
var _ *bool = &(&access.Rights{Open: new(access.Rights).Open}).Open
var _ func(access.Rights, string) string = (access.Rights).Record
var _ = isComparable[access.Role]
var _ = isUint8[access.Role]
var _ func(access.Role) ([]byte, error) = (access.Role).MarshalText
var _ func(access.Role) string = (access.Role).String
var _ func(*access.Role, []byte) error = (*access.Role).UnmarshalText
var _ func([]byte, []byte) bool = access.Same
var _ = isComparable[access.WorkerToken]
var _ *string = &(&access.WorkerToken{Cluster: new(access.WorkerToken).Cluster}).Cluster
var _ *[32]byte = &(&access.WorkerToken{CA: new(access.WorkerToken).CA}).CA
var _ *[32]byte = &(&access.WorkerToken{Secret: new(access.WorkerToken).Secret}).Secret
var _ func(access.WorkerToken) string = (access.WorkerToken).Encode
var _ func(access.WorkerToken) string = (access.WorkerToken).String
var _ *agent.Ports = &(&agent.Config{Ports: new(agent.Config).Ports}).Ports
var _ *func(string) bool = &(&agent.Config{Placed: new(agent.Config).Placed}).Placed
var _ interface {
	Hurry(tree.Ref, time.Duration)
	ReloadFiles(tree.Ref)
} = agent.HookRunner(nil)
var _ func(tree.Ref) string = agent.Key
var _ *tree.Ref = &(&agent.Launch{Ref: new(agent.Launch).Ref}).Ref
var _ **tree.Program = &(&agent.Launch{Program: new(agent.Launch).Program}).Program
var _ *bool = &(&agent.Launch{Tail: new(agent.Launch).Tail}).Tail
var _ *runner.Secrets = &(&agent.Launch{Secrets: new(agent.Launch).Secrets}).Secrets
var _ *[]relay_sockets.Port = &(&agent.Launch{Listens: new(agent.Launch).Listens}).Listens
var _ *string = &(&agent.Launch{Memo: new(agent.Launch).Memo}).Memo
var _ = isComparable[agent.Lease]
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
var _ = isComparable[api.Ask]
var _ *int = &(&api.Ask{Version: new(api.Ask).Version}).Version
var _ *bool = &(&api.Ask{Group: new(api.Ask).Group}).Group
var _ = isComparable[api.Asked]
var _ = isComparable[api.Awaited]
var _ = isComparable[api.Blocker]
var _ *string = &(&api.Blocker{Node: new(api.Blocker).Node}).Node
var _ *string = &(&api.Blocker{Why: new(api.Blocker).Why}).Why
var _ func(*http.Request) = api.ByNode
var _ *[]string = &(&api.Changes{Apply: new(api.Changes).Apply}).Apply
var _ *[]string = &(&api.Changes{Delete: new(api.Changes).Delete}).Delete
var _ = isComparable[api.Checksum]
var _ *int = &(&api.ChildPage{Total: new(api.ChildPage).Total}).Total
var _ *[]api.ChildRow = &(&api.ChildPage{Rows: new(api.ChildPage).Rows}).Rows
var _ **api.ChildRow = &(&api.ChildPage{Of: new(api.ChildPage).Of}).Of
var _ = isComparable[api.ChildQuery]
var _ *string = &(&api.ChildQuery{Path: new(api.ChildQuery).Path}).Path
var _ *string = &(&api.ChildQuery{Node: new(api.ChildQuery).Node}).Node
var _ *string = &(&api.ChildQuery{Filter: new(api.ChildQuery).Filter}).Filter
var _ *bool = &(&api.ChildQuery{Supervisors: new(api.ChildQuery).Supervisors}).Supervisors
var _ *string = &(&api.ChildQuery{Sort: new(api.ChildQuery).Sort}).Sort
var _ *int = &(&api.ChildQuery{Offset: new(api.ChildQuery).Offset}).Offset
var _ *int = &(&api.ChildQuery{Limit: new(api.ChildQuery).Limit}).Limit
var _ = isComparable[api.ChildRow]
var _ *api.ChildStatus = &(&api.ChildRow{Child: new(api.ChildRow).Child}).Child
var _ *view.Severity = &(&api.ChildRow{Severity: new(api.ChildRow).Severity}).Severity
var _ *int = &(&api.ChildRow{Running: new(api.ChildRow).Running}).Running
var _ *int = &(&api.ChildRow{Wanted: new(api.ChildRow).Wanted}).Wanted
var _ *float64 = &(&api.ChildRow{CPU: new(api.ChildRow).CPU}).CPU
var _ *int64 = &(&api.ChildRow{Memory: new(api.ChildRow).Memory}).Memory
var _ *int64 = &(&api.ChildRow{MemoryLimit: new(api.ChildRow).MemoryLimit}).MemoryLimit
var _ *int = &(&api.ChildRow{Restarts: new(api.ChildRow).Restarts}).Restarts
var _ *bool = &(&api.ChildRow{Pool: new(api.ChildRow).Pool}).Pool
var _ *string = &(&api.ChildRow{Rollout: new(api.ChildRow).Rollout}).Rollout
var _ = isComparable[api.ChildStatus]
var _ *tree.Budget = &(&api.ChildStatus{Budget: new(api.ChildStatus).Budget}).Budget
var _ **[]api.PortAddress = &(&api.ChildStatus{Ports: new(api.ChildStatus).Ports}).Ports
var _ **api.JobStatus = &(&api.ChildStatus{Job: new(api.ChildStatus).Job}).Job
var _ *bool = &(&api.ChildStatus{Nowhere: new(api.ChildStatus).Nowhere}).Nowhere
var _ *string = &(&api.ClientWaits{Port: new(api.ClientWaits).Port}).Port
var _ *string = &(&api.ClientWaits{Of: new(api.ClientWaits).Of}).Of
var _ *time.Duration = &(&api.ClientWaits{Hold: new(api.ClientWaits).Hold}).Hold
var _ *[]api.Gap = &(&api.ClientWaits{Waits: new(api.ClientWaits).Waits}).Waits
var _ *string = &(&api.ClientWaits{Warning: new(api.ClientWaits).Warning}).Warning
var _ = isComparable[api.ClusterStatus]
var _ *int = &(&api.ClusterStatus{Level: new(api.ClusterStatus).Level}).Level
var _ **api.Upgrade = &(&api.ClusterStatus{Upgrade: new(api.ClusterStatus).Upgrade}).Upgrade
var _ *string = &(&api.ClusterStatus{Undecided: new(api.ClusterStatus).Undecided}).Undecided
var _ *time.Time = &(&api.ClusterStatus{AsOf: new(api.ClusterStatus).AsOf}).AsOf
var _ *bool = &(&api.ClusterStatus{Open: new(api.ClusterStatus).Open}).Open
var _ *string = &(&api.ClusterStatus{Lock: new(api.ClusterStatus).Lock}).Lock
var _ *func(context.Context, string) (string, error) = &(&api.Config{Reload: new(api.Config).Reload}).Reload
var _ *api.Monitoring = &(&api.Config{Monitoring: new(api.Config).Monitoring}).Monitoring
var _ *api.Relay = &(&api.Config{Relay: new(api.Config).Relay}).Relay
var _ **api.Doctor = &(&api.Config{Doctor: new(api.Config).Doctor}).Doctor
var _ *func() api.LastKnown = &(&api.Config{LastKnown: new(api.Config).LastKnown}).LastKnown
var _ *func() time.Duration = &(&api.Config{Now: new(api.Config).Now}).Now
var _ *func() []string = &(&api.Config{Unheard: new(api.Config).Unheard}).Unheard
var _ *func() (time.Duration, time.Duration) = &(&api.Config{Ages: new(api.Config).Ages}).Ages
var _ *func(context.Context, fsm.Command, string, []byte) (fsm.Result, error) = &(&api.Config{SetSecret: new(api.Config).SetSecret}).SetSecret
var _ *api.Levels = &(&api.Config{Levels: new(api.Config).Levels}).Levels
var _ *api.Keys = &(&api.Config{Keys: new(api.Config).Keys}).Keys
var _ *api.Workers = &(&api.Config{Workers: new(api.Config).Workers}).Workers
var _ *bool = &(&api.Config{Worker: new(api.Config).Worker}).Worker
var _ *func() map[string]string = &(&api.Config{Differed: new(api.Config).Differed}).Differed
var _ *func() error = &(&api.Config{NoMajority: new(api.Config).NoMajority}).NoMajority
var _ *func() []string = &(&api.Config{MoreHosts: new(api.Config).MoreHosts}).MoreHosts
var _ *func() *tls.Certificate = &(&api.Config{Certificate: new(api.Config).Certificate}).Certificate
var _ *func() bool = &(&api.Config{HasKeys: new(api.Config).HasKeys}).HasKeys
var _ = isComparable[api.Copy]
var _ **uint64 = &(&api.Copy{Lacks: new(api.Copy).Lacks}).Lacks
var _ *time.Duration = &(&api.Copy{Silent: new(api.Copy).Silent}).Silent
var _ func([]byte) (api.Saved, error) = api.DescribeSnapshot
var _ *func(context.Context) doctor.Report = &(&api.Doctor{Examine: new(api.Doctor).Examine}).Examine
var _ *func(context.Context) doctor.NodeDetails = &(&api.Doctor{Details: new(api.Doctor).Details}).Details
var _ *[]string = &(&api.Done{Siblings: new(api.Done).Siblings}).Siblings
var _ *string = &(&api.Enrolled{Cluster: new(api.Enrolled).Cluster}).Cluster
var _ *string = &(&api.Enrolled{Profile: new(api.Enrolled).Profile}).Profile
var _ *link.Keys = &(&api.Enrolled{Keys: new(api.Enrolled).Keys}).Keys
var _ *[]byte = &(&api.Enrollment{Secret: new(api.Enrollment).Secret}).Secret
var _ *string = &(&api.Enrollment{Name: new(api.Enrollment).Name}).Name
var _ *[]byte = &(&api.Enrollment{Public: new(api.Enrollment).Public}).Public
var _ = isComparable[api.Epoch]
var _ = isComparable[api.Event]
var _ **tree.Decision = &(&api.Event{Decision: new(api.Event).Decision}).Decision
var _ func(api.Event, string) bool = (api.Event).About
var _ = isComparable[api.Expected]
var _ func(string, tree.Spec, string) (api.Explanation, error) = api.Explain
var _ *[]api.ClientWaits = &(&api.Explained{Clients: new(api.Explained).Clients}).Clients
var _ *int = &(&api.FileVersion{Number: new(api.FileVersion).Number}).Number
var _ **time.Time = &(&api.FileVersion{Until: new(api.FileVersion).Until}).Until
var _ *string = &(&api.FileVersion{By: new(api.FileVersion).By}).By
var _ *int = &(&api.FileVersion{Changes: new(api.FileVersion).Changes}).Changes
var _ *[]string = &(&api.FileVersion{Changed: new(api.FileVersion).Changed}).Changed
var _ = isComparable[api.GapTerm]
var _ = isComparable[api.Grant]
var _ *string = &(&api.Grant{Role: new(api.Grant).Role}).Role
var _ *string = &(&api.Grant{Tree: new(api.Grant).Tree}).Tree
var _ *string = &(&api.Grant{As: new(api.Grant).As}).As
var _ *bool = &(&api.Grant{Local: new(api.Grant).Local}).Local
var _ *string = &(&api.Grant{From: new(api.Grant).From}).From
var _ *string = &(&api.Grant{For: new(api.Grant).For}).For
var _ *bool = &(&api.Grant{Print: new(api.Grant).Print}).Print
var _ = isComparable[api.GrantStatus]
var _ *string = &(&api.GrantStatus{Name: new(api.GrantStatus).Name}).Name
var _ *string = &(&api.GrantStatus{Role: new(api.GrantStatus).Role}).Role
var _ *string = &(&api.GrantStatus{Tree: new(api.GrantStatus).Tree}).Tree
var _ *string = &(&api.GrantStatus{As: new(api.GrantStatus).As}).As
var _ *bool = &(&api.GrantStatus{Local: new(api.GrantStatus).Local}).Local
var _ *string = &(&api.GrantStatus{From: new(api.GrantStatus).From}).From
var _ *string = &(&api.GrantStatus{By: new(api.GrantStatus).By}).By
var _ *bool = &(&api.GrantStatus{Invited: new(api.GrantStatus).Invited}).Invited
var _ *time.Time = &(&api.GrantStatus{Until: new(api.GrantStatus).Until}).Until
var _ *time.Time = &(&api.GrantStatus{Used: new(api.GrantStatus).Used}).Used
var _ *string = &(&api.Granted{Name: new(api.Granted).Name}).Name
var _ *string = &(&api.Granted{Message: new(api.Granted).Message}).Message
var _ *string = &(&api.Granted{Cluster: new(api.Granted).Cluster}).Cluster
var _ *string = &(&api.Granted{Invitation: new(api.Granted).Invitation}).Invitation
var _ *string = &(&api.Granted{Within: new(api.Granted).Within}).Within
var _ *string = &(&api.Granted{Credential: new(api.Granted).Credential}).Credential
var _ *string = &(&api.Granted{CA: new(api.Granted).CA}).CA
var _ *[]string = &(&api.Granted{Addresses: new(api.Granted).Addresses}).Addresses
var _ *bool = &(&api.Grants{Closed: new(api.Grants).Closed}).Closed
var _ *string = &(&api.Grants{CA: new(api.Grants).CA}).CA
var _ *[]string = &(&api.Grants{Addresses: new(api.Grants).Addresses}).Addresses
var _ *[]api.GrantStatus = &(&api.Grants{Grants: new(api.Grants).Grants}).Grants
var _ *[]api.Stranger = &(&api.Grants{Strangers: new(api.Grants).Strangers}).Strangers
var _ = isComparable[api.Hash]
var _ = isComparable[api.Health]
var _ = isComparable[api.JobAttempt]
var _ *int = &(&api.JobAttempt{Number: new(api.JobAttempt).Number}).Number
var _ *string = &(&api.JobAttempt{Node: new(api.JobAttempt).Node}).Node
var _ *uint64 = &(&api.JobAttempt{Epoch: new(api.JobAttempt).Epoch}).Epoch
var _ *int = &(&api.JobRun{Number: new(api.JobRun).Number}).Number
var _ *string = &(&api.JobRun{Status: new(api.JobRun).Status}).Status
var _ *time.Time = &(&api.JobRun{Due: new(api.JobRun).Due}).Due
var _ *string = &(&api.JobRun{By: new(api.JobRun).By}).By
var _ *[]string = &(&api.JobRun{Args: new(api.JobRun).Args}).Args
var _ *time.Time = &(&api.JobRun{Started: new(api.JobRun).Started}).Started
var _ *time.Time = &(&api.JobRun{Ended: new(api.JobRun).Ended}).Ended
var _ **int = &(&api.JobRun{ExitCode: new(api.JobRun).ExitCode}).ExitCode
var _ *string = &(&api.JobRun{Signal: new(api.JobRun).Signal}).Signal
var _ *string = &(&api.JobRun{Reason: new(api.JobRun).Reason}).Reason
var _ *[]api.JobAttempt = &(&api.JobRun{Attempts: new(api.JobRun).Attempts}).Attempts
var _ *string = &(&api.JobStatus{Schedule: new(api.JobStatus).Schedule}).Schedule
var _ *string = &(&api.JobStatus{TimeZone: new(api.JobStatus).TimeZone}).TimeZone
var _ *time.Time = &(&api.JobStatus{NextRun: new(api.JobStatus).NextRun}).NextRun
var _ *string = &(&api.JobStatus{Problem: new(api.JobStatus).Problem}).Problem
var _ *int = &(&api.JobStatus{Skipped: new(api.JobStatus).Skipped}).Skipped
var _ *[]api.JobRun = &(&api.JobStatus{Runs: new(api.JobStatus).Runs}).Runs
var _ interface {
	Rotate(context.Context, string) error
	Secure(context.Context) error
	SetLock(context.Context, bool, string) error
	SetRecovery(context.Context, []byte, string) error
	Unlock(context.Context, string) error
} = api.Keys(nil)
var _ = isComparable[api.Lack]
var _ *string = &(&api.Lack{Path: new(api.Lack).Path}).Path
var _ *string = &(&api.Lack{Why: new(api.Lack).Why}).Why
var _ **fsm.Machine = &(&api.LastKnown{Machine: new(api.LastKnown).Machine}).Machine
var _ *time.Time = &(&api.LastKnown{AsOf: new(api.LastKnown).AsOf}).AsOf
var _ *map[string]bool = &(&api.LastKnown{Alive: new(api.LastKnown).Alive}).Alive
var _ = isComparable[api.Leaving]
var _ *string = &(&api.Leaving{Path: new(api.Leaving).Path}).Path
var _ *string = &(&api.Leaving{Nowhere: new(api.Leaving).Nowhere}).Nowhere
var _ interface {
	FinishUpgrade(context.Context, string) (int, error)
	Upgrade() (cluster.Upgrade, bool)
} = api.Levels(nil)
var _ = isComparable[api.LogLine]
var _ *time.Time = &(&api.LogLine{Time: new(api.LogLine).Time}).Time
var _ *string = &(&api.LogLine{Source: new(api.LogLine).Source}).Source
var _ *int = &(&api.LogLine{Run: new(api.LogLine).Run}).Run
var _ *uint64 = &(&api.LogLine{Epoch: new(api.LogLine).Epoch}).Epoch
var _ *string = &(&api.LogLine{Event: new(api.LogLine).Event}).Event
var _ *bool = &(&api.LogLine{Partial: new(api.LogLine).Partial}).Partial
var _ interface {
	Logs(context.Context, string, runner_logs.Options, func(runner_logs.Line) error) error
} = api.LogReader(nil)
var _ *string = &(&api.LoggedIn{Name: new(api.LoggedIn).Name}).Name
var _ *string = &(&api.LoggedIn{Role: new(api.LoggedIn).Role}).Role
var _ *string = &(&api.LoggedIn{Tree: new(api.LoggedIn).Tree}).Tree
var _ *string = &(&api.LoggedIn{Cluster: new(api.LoggedIn).Cluster}).Cluster
var _ *[]string = &(&api.LoggedIn{Addresses: new(api.LoggedIn).Addresses}).Addresses
var _ = isComparable[api.Login]
var _ *string = &(&api.Login{Invitation: new(api.Login).Invitation}).Invitation
var _ *string = &(&api.Login{Hash: new(api.Login).Hash}).Hash
var _ = isComparable[api.Mistake]
var _ *func() *usage.Sample = &(&api.Monitoring{Usage: new(api.Monitoring).Usage}).Usage
var _ *func(*metrics.Writer) = &(&api.Monitoring{Metrics: new(api.Monitoring).Metrics}).Metrics
var _ *api.NotifyKeys = &(&api.Monitoring{NotifyKeys: new(api.Monitoring).NotifyKeys}).NotifyKeys
var _ func(fsm.View, string) string = api.Named
var _ func(io.Reader, io.WriteCloser) *api.Tunnel = api.NewTunnel
var _ *bool = &(&api.NodeStatus{Worker: new(api.NodeStatus).Worker}).Worker
var _ *string = &(&api.NodeStatus{Replica: new(api.NodeStatus).Replica}).Replica
var _ *uint64 = &(&api.NodeStatus{Behind: new(api.NodeStatus).Behind}).Behind
var _ **api.Copy = &(&api.NodeStatus{Copy: new(api.NodeStatus).Copy}).Copy
var _ *string = &(&api.NodeStatus{Upgrade: new(api.NodeStatus).Upgrade}).Upgrade
var _ *[]api.Lack = &(&api.NodeStatus{Lacks: new(api.NodeStatus).Lacks}).Lacks
var _ *string = &(&api.NodeUsage{ID: new(api.NodeUsage).ID}).ID
var _ *string = &(&api.NodeUsage{Node: new(api.NodeUsage).Node}).Node
var _ *string = &(&api.NodeUsage{Error: new(api.NodeUsage).Error}).Error
var _ *usage.Sample = &(&api.NodeUsage{Sample: new(api.NodeUsage).Sample}).Sample
var _ = isComparable[api.Notify]
var _ *string = &(&api.Notify{URL: new(api.Notify).URL}).URL
var _ *string = &(&api.Notify{Format: new(api.Notify).Format}).Format
var _ *string = &(&api.Notify{Dashboard: new(api.Notify).Dashboard}).Dashboard
var _ interface {
	NotifyURL(*fsm.Machine, fsm.Sealed) (string, error)
	SetNotify(context.Context, fsm.Command, fsm.Notify, string) (fsm.Result, error)
} = api.NotifyKeys(nil)
var _ = isComparable[api.NotifyStatus]
var _ *string = &(&api.NotifyStatus{Format: new(api.NotifyStatus).Format}).Format
var _ *string = &(&api.NotifyStatus{Origin: new(api.NotifyStatus).Origin}).Origin
var _ *string = &(&api.NotifyStatus{Dashboard: new(api.NotifyStatus).Dashboard}).Dashboard
var _ *int = &(&api.NotifyStatus{Waiting: new(api.NotifyStatus).Waiting}).Waiting
var _ *string = &(&api.NotifyStatus{Error: new(api.NotifyStatus).Error}).Error
var _ = isComparable[api.OfNode]
var _ *api.Asked = &(&api.OfNode{Asked: new(api.OfNode).Asked}).Asked
var _ *string = &(&api.OfNode{Node: new(api.OfNode).Node}).Node
var _ = isComparable[api.PathInput]
var _ = isComparable[api.PauseNode]
var _ = isComparable[api.Paused]
var _ = isComparable[api.Peer]
var _ *uint64 = &(&api.Peer{Behind: new(api.Peer).Behind}).Behind
var _ *string = &(&api.Port{Path: new(api.Port).Path}).Path
var _ *api.PortAddress = &(&api.Port{PortAddress: new(api.Port).PortAddress}).PortAddress
var _ *string = &(&api.Port{Status: new(api.Port).Status}).Status
var _ *[]api.PortBackend = &(&api.Port{Backends: new(api.Port).Backends}).Backends
var _ *[]api.Refusal = &(&api.Port{Faults: new(api.Port).Faults}).Faults
var _ *time.Duration = &(&api.Port{Age: new(api.Port).Age}).Age
var _ **api.PortClients = &(&api.Port{Clients: new(api.Port).Clients}).Clients
var _ = isComparable[api.PortAddress]
var _ *string = &(&api.PortAddress{Name: new(api.PortAddress).Name}).Name
var _ *string = &(&api.PortAddress{Address: new(api.PortAddress).Address}).Address
var _ *int = &(&api.PortAddress{Publish: new(api.PortAddress).Publish}).Publish
var _ *string = &(&api.PortAddress{Protocol: new(api.PortAddress).Protocol}).Protocol
var _ = isComparable[api.PortBackend]
var _ *string = &(&api.PortBackend{Path: new(api.PortBackend).Path}).Path
var _ *string = &(&api.PortBackend{Node: new(api.PortBackend).Node}).Node
var _ *string = &(&api.PortBackend{Status: new(api.PortBackend).Status}).Status
var _ = isComparable[api.PortClients]
var _ *int = &(&api.PortClients{Open: new(api.PortClients).Open}).Open
var _ *int = &(&api.PortClients{Held: new(api.PortClients).Held}).Held
var _ = isComparable[api.PortInput]
var _ *string = &(&api.PortInput{Path: new(api.PortInput).Path}).Path
var _ func(*api.Problem) bool = (*api.Problem).Settles
var _ = isComparable[api.RaftServer]
var _ **cluster.Progress = &(&api.RaftServer{Progress: new(api.RaftServer).Progress}).Progress
var _ = isComparable[api.Refusal]
var _ interface {
	Addresses() []link.Address
	Ask(context.Context, relay.Request) (map[string]relay.Usage, error)
	Labels(map[string]string) map[string]string
} = api.Relay(nil)
var _ = isComparable[api.Reload]
var _ *string = &(&api.Reload{Path: new(api.Reload).Path}).Path
var _ = isComparable[api.Reloadable]
var _ *string = &(&api.Reloadable{Path: new(api.Reloadable).Path}).Path
var _ *bool = &(&api.Reloadable{Runs: new(api.Reloadable).Runs}).Runs
var _ = isComparable[api.ResumeNode]
var _ *string = &(&api.RunJob{Path: new(api.RunJob).Path}).Path
var _ *[]string = &(&api.RunJob{Args: new(api.RunJob).Args}).Args
var _ *fsm.Saved = (*api.Saved)(nil)
var _ func([]byte, string) (map[string][]byte, error) = api.SavedSecrets
var _ = isComparable[api.Says]
var _ *string = &(&api.Says{NotEnforced: new(api.Says).NotEnforced}).NotEnforced
var _ *string = &(&api.Says{Hooks: new(api.Says).Hooks}).Hooks
var _ = isComparable[api.Scale]
var _ *[]string = &(&api.ScrapeTarget{Targets: new(api.ScrapeTarget).Targets}).Targets
var _ *map[string]string = &(&api.ScrapeTarget{Labels: new(api.ScrapeTarget).Labels}).Labels
var _ = isComparable[api.Scraped]
var _ *string = &(&api.Scraped{Accept: new(api.Scraped).Accept}).Accept
var _ *string = &(&api.Secret{Name: new(api.Secret).Name}).Name
var _ *uint64 = &(&api.Secret{Version: new(api.Secret).Version}).Version
var _ *[]string = &(&api.Secret{Users: new(api.Secret).Users}).Users
var _ = isComparable[api.SecretNamed]
var _ *api.Written = &(&api.SecretNamed{Written: new(api.SecretNamed).Written}).Written
var _ *string = &(&api.SecretNamed{Name: new(api.SecretNamed).Name}).Name
var _ func(*api.Server) time.Duration = (*api.Server).ClusterTime
var _ func(*api.Server, context.Context, access.Rights, view.Action) (view.Preview, error) = (*api.Server).DryRun
var _ func(*api.Server, context.Context, access.Rights) view.Overview = (*api.Server).Overview
var _ func(*api.Server, context.Context, *notify.Outbox) error = (*api.Server).RunNotifier
var _ func(*api.Server, context.Context, bool, time.Duration) []api.NodeUsage = (*api.Server).Usage
var _ = isComparable[api.Stored]
var _ **fsm.Machine = &(&api.Stored{Machine: new(api.Stored).Machine}).Machine
var _ func(api.Stored, context.Context, string, int) ([]api.Event, error) = (api.Stored).Events
var _ func(api.Stored, context.Context) (view.Overview, error) = (api.Stored).Problems
var _ func(api.Stored, context.Context, string) (string, error) = (api.Stored).Spec
var _ func(api.Stored, context.Context) (api.Status, error) = (api.Stored).Status
var _ func(api.Stored, context.Context, string) (api.Why, error) = (api.Stored).Why
var _ = isComparable[api.Stranger]
var _ *string = &(&api.Stranger{From: new(api.Stranger).From}).From
var _ *time.Time = &(&api.Stranger{Last: new(api.Stranger).Last}).Last
var _ *string = &(&api.Stranger{Changed: new(api.Stranger).Changed}).Changed
var _ *[]string = &(&api.Target{Targets: new(api.Target).Targets}).Targets
var _ *map[string]string = &(&api.Target{Labels: new(api.Target).Labels}).Labels
var _ = isComparable[api.Transfer]
var _ = isComparable[api.Tunnel]
var _ *io.Reader = &(&api.Tunnel{Reader: new(api.Tunnel).Reader}).Reader
var _ *io.Closer = &(&api.Tunnel{Closer: new(api.Tunnel).Closer}).Closer
var _ func(*api.Tunnel) error = (*api.Tunnel).Close
var _ func(*api.Tunnel) error = (*api.Tunnel).CloseWrite
var _ func(*api.Tunnel, context.Context, *net.TCPConn) error = (*api.Tunnel).Join
var _ func(*api.Tunnel, []byte) (int, error) = (*api.Tunnel).Read
var _ func(*api.Tunnel, []byte) (int, error) = (*api.Tunnel).Write
var _ *int = &(&api.Upgrade{Level: new(api.Upgrade).Level}).Level
var _ *string = &(&api.Upgrade{In: new(api.Upgrade).In}).In
var _ *[]api.Blocker = &(&api.Upgrade{Blocked: new(api.Upgrade).Blocked}).Blocked
var _ *[]api.Blocker = &(&api.Upgrade{Held: new(api.Upgrade).Held}).Held
var _ = isComparable[api.Version]
var _ *int = &(&api.Version{Level: new(api.Version).Level}).Level
var _ *tree.Budget = &(&api.Why{Budget: new(api.Why).Budget}).Budget
var _ *[]tree.Decision = &(&api.Why{Decisions: new(api.Why).Decisions}).Decisions
var _ *[]time.Time = &(&api.Why{DecidedAt: new(api.Why).DecidedAt}).DecidedAt
var _ *[]time.Time = &(&api.Why{FirstAt: new(api.Why).FirstAt}).FirstAt
var _ *[]api.Port = &(&api.Why{Ports: new(api.Why).Ports}).Ports
var _ *map[string]string = &(&api.WorkerTerms{Labels: new(api.WorkerTerms).Labels}).Labels
var _ *string = &(&api.WorkerTerms{For: new(api.WorkerTerms).For}).For
var _ *bool = &(&api.WorkerTerms{Once: new(api.WorkerTerms).Once}).Once
var _ = isComparable[api.WorkerToken]
var _ *string = &(&api.WorkerToken{Token: new(api.WorkerToken).Token}).Token
var _ interface {
	ClusterID() string
	Enroll(context.Context, []byte, string, []byte) (*link.Keys, error)
	PassedOn() net.Listener
} = api.Workers(nil)
var _ = isComparable[api.Written]
var _ *string = &(&api_client.Account{Cluster: new(api_client.Account).Cluster}).Cluster
var _ *[]string = &(&api_client.Account{Addresses: new(api_client.Account).Addresses}).Addresses
var _ *string = &(&api_client.Account{CA: new(api_client.Account).CA}).CA
var _ *string = &(&api_client.Account{Credential: new(api_client.Account).Credential}).Credential
var _ *string = &(&api_client.Account{Name: new(api_client.Account).Name}).Name
var _ *string = &(&api_client.Account{Role: new(api_client.Account).Role}).Role
var _ *string = &(&api_client.Account{Tree: new(api_client.Account).Tree}).Tree
var _ func(api_client.Account) api_client.Config = (api_client.Account).Config
var _ func(*api_client.Client, context.Context) (api.Grants, error) = (*api_client.Client).Access
var _ func(*api_client.Client, context.Context, []string) (api.Done, error) = (*api_client.Client).ApplyAll
var _ func(*api_client.Client, context.Context, string, api.JobAttempt, func(api.LogLine) error) error = (*api_client.Client).AttemptLog
var _ func(*api_client.Client, context.Context, string) (api.PortAddress, error) = (*api_client.Client).CheckConnect
var _ func(*api_client.Client, context.Context, api.ChildQuery) (api.ChildPage, error) = (*api_client.Client).Children
var _ func(*api_client.Client, context.Context, string) (*api.Tunnel, error) = (*api_client.Client).Connect
var _ func(*api_client.Client, context.Context) (map[string]api.PortClients, error) = (*api_client.Client).Connections
var _ func(*api_client.Client, context.Context, []string) (api.Done, error) = (*api_client.Client).DeleteAll
var _ func(*api_client.Client, context.Context, string, bool) (doctor.NodeDetails, error) = (*api_client.Client).Details
var _ func(*api_client.Client, context.Context, view.Action) (view.Preview, error) = (*api_client.Client).DryRun
var _ func(*api_client.Client, context.Context, string, string, int) ([]api.Event, error) = (*api_client.Client).EventsOf
var _ func(*api_client.Client, context.Context, string) (doctor.Report, error) = (*api_client.Client).Examine
var _ func(*api_client.Client, context.Context) (api.Done, error) = (*api_client.Client).FinishUpgrade
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).Forget
var _ func(*api_client.Client, context.Context, string, api.Grant) (api.Granted, error) = (*api_client.Client).Grant
var _ func(*api_client.Client, context.Context, string, int) (api.JobRun, error) = (*api_client.Client).JobRun
var _ func(*api_client.Client, context.Context, string) ([]api.Leaving, error) = (*api_client.Client).Leaving
var _ func(*api_client.Client, context.Context) ([]api.NodeUsage, error) = (*api_client.Client).MachineUsage
var _ func(*api_client.Client, context.Context) (api.NotifyStatus, error) = (*api_client.Client).Notify
var _ func(*api_client.Client, string) *api_client.Client = (*api_client.Client).Once
var _ func(*api_client.Client, *http.Request) (*http.Response, error) = (*api_client.Client).Page
var _ func(*api_client.Client, context.Context, []string) ([]api.Plan, error) = (*api_client.Client).PlanAll
var _ func(*api_client.Client, context.Context) ([]api.Port, error) = (*api_client.Client).Ports
var _ func(*api_client.Client, context.Context) (view.Overview, error) = (*api_client.Client).Problems
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).Reload
var _ func(*api_client.Client, context.Context, string) ([]api.Reloadable, error) = (*api_client.Client).Reloadable
var _ func(*api_client.Client, context.Context) (api.Done, error) = (*api_client.Client).RemoveNotify
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).RemoveSecret
var _ func(*api_client.Client, context.Context, io.Reader) (api.Done, error) = (*api_client.Client).ReplaceSnapshot
var _ func(*api_client.Client, context.Context, string, int) (api.Done, error) = (*api_client.Client).RevertTo
var _ func(*api_client.Client, context.Context, tree.RolloutVerb, string) (api.Done, error) = (*api_client.Client).Rollout
var _ func(*api_client.Client, context.Context) (api.Done, error) = (*api_client.Client).Rotate
var _ func(*api_client.Client, context.Context, string, ...string) (api.JobRun, error) = (*api_client.Client).RunJob
var _ func(*api_client.Client, context.Context) ([]api.Secret, error) = (*api_client.Client).Secrets
var _ func(*api_client.Client, context.Context, bool) (api.Done, error) = (*api_client.Client).Secure
var _ func(*api_client.Client, context.Context, bool) (api.Done, error) = (*api_client.Client).SetLock
var _ func(*api_client.Client, context.Context, api.Notify) (api.Done, error) = (*api_client.Client).SetNotify
var _ func(*api_client.Client, context.Context, []byte) (api.Done, error) = (*api_client.Client).SetRecovery
var _ func(*api_client.Client, context.Context, string, []byte) (api.Done, error) = (*api_client.Client).SetSecret
var _ func(*api_client.Client, context.Context) (api.Done, error) = (*api_client.Client).TestNotify
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).Ungrant
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).Unlock
var _ func(*api_client.Client, context.Context, string) ([]api.NodeUsage, error) = (*api_client.Client).Usage
var _ func(*api_client.Client, context.Context, string, string, string) (api.Done, error) = (*api_client.Client).VerbGroup
var _ func(*api_client.Client, context.Context, string) ([]api.FileVersion, error) = (*api_client.Client).Versions
var _ func(*api_client.Client, context.Context, api.WorkerTerms) (api.WorkerToken, error) = (*api_client.Client).WorkerToken
var _ *[]string = &(&api_client.Config{Addresses: new(api_client.Config).Addresses}).Addresses
var _ *[]byte = &(&api_client.Config{CA: new(api_client.Config).CA}).CA
var _ *func([]byte) = &(&api_client.Config{NewCA: new(api_client.Config).NewCA}).NewCA
var _ *string = &(&api_client.Config{Credential: new(api_client.Config).Credential}).Credential
var _ func(context.Context, string, access.WorkerToken, string, []byte) (api.Enrolled, error) = api_client.Enroll
var _ *error = &api_client.ErrForeign
var _ = isComparable[api_client.LogOptions]
var _ *int = &(&api_client.LogOptions{Last: new(api_client.LogOptions).Last}).Last
var _ *bool = &(&api_client.LogOptions{All: new(api_client.LogOptions).All}).All
var _ *time.Time = &(&api_client.LogOptions{Since: new(api_client.LogOptions).Since}).Since
var _ *int = &(&api_client.LogOptions{Run: new(api_client.LogOptions).Run}).Run
var _ *uint64 = &(&api_client.LogOptions{Epoch: new(api_client.LogOptions).Epoch}).Epoch
var _ *string = &(&api_client.LogOptions{Grep: new(api_client.LogOptions).Grep}).Grep
var _ *bool = &(&api_client.LogOptions{Details: new(api_client.LogOptions).Details}).Details
var _ func(context.Context, access.Login) (api_client.Account, error) = api_client.Login
var _ func(error) bool = api_client.Uncertain
var _ func(net.Conn) (int, bool) = api_peer.LoginUID
var _ func(net.Conn) (int, error) = api_peer.UID
var _ func(*http.Request) bool = api_web.CrossSite
var _ api_web.Dashboard
var _ func(*api_web.Dashboard, api_web.Viewer) http.Handler = (*api_web.Dashboard).For
var _ func(*api_web.Dashboard, http.ResponseWriter, *http.Request, api_web.Viewer) = (*api_web.Dashboard).Serve
var _ = isComparable[api_web.LogLine]
var _ *time.Time = &(&api_web.LogLine{Time: new(api_web.LogLine).Time}).Time
var _ *string = &(&api_web.LogLine{Text: new(api_web.LogLine).Text}).Text
var _ *bool = &(&api_web.LogLine{Event: new(api_web.LogLine).Event}).Event
var _ = isComparable[api_web.LogQuery]
var _ *string = &(&api_web.LogQuery{Path: new(api_web.LogQuery).Path}).Path
var _ *int = &(&api_web.LogQuery{Lines: new(api_web.LogQuery).Lines}).Lines
var _ *bool = &(&api_web.LogQuery{LastRun: new(api_web.LogQuery).LastRun}).LastRun
var _ *string = &(&api_web.LogQuery{Text: new(api_web.LogQuery).Text}).Text
var _ **fsm.Machine = &(&api_web.Moment{Machine: new(api_web.Moment).Machine}).Machine
var _ *time.Duration = &(&api_web.Moment{Now: new(api_web.Moment).Now}).Now
var _ *view.Reports = &(&api_web.Moment{Reports: new(api_web.Moment).Reports}).Reports
var _ *string = &(&api_web.Moment{Label: new(api_web.Moment).Label}).Label
var _ func(api_web.Source) *api_web.Dashboard = api_web.New
var _ *func() api_web.Moment = &(&api_web.Offline{State: new(api_web.Offline).State}).State
var _ *func(fsm.Command) error = &(&api_web.Offline{Submit: new(api_web.Offline).Submit}).Submit
var _ func(api_web.Offline, context.Context, api_web.Order) (string, error) = (api_web.Offline).Do
var _ func(api_web.Offline, context.Context, access.Rights, view.Action) (view.Preview, error) = (api_web.Offline).DryRun
var _ func(api_web.Offline, context.Context, api_web.LogQuery) ([]api_web.LogLine, error) = (api_web.Offline).Log
var _ func(api_web.Offline) api_web.Moment = (api_web.Offline).Moment
var _ func(api_web.Offline, context.Context, access.Rights) view.Overview = (api_web.Offline).Overview
var _ func(api_web.Offline, context.Context, bool) map[string]usage.Sample = (api_web.Offline).Usage
var _ = isComparable[api_web.Order]
var _ *view.Action = &(&api_web.Order{Action: new(api_web.Order).Action}).Action
var _ *string = &(&api_web.Order{Key: new(api_web.Order).Key}).Key
var _ *string = &(&api_web.Order{Why: new(api_web.Order).Why}).Why
var _ func(api_web.Order, string) string = (api_web.Order).By
var _ func(*api_web.Order, fsm.View) (fsm.Command, error) = (*api_web.Order).Command
var _ func(*api_web.Order) string = (*api_web.Order).CommandLine
var _ func(*api_web.Order) bool = (*api_web.Order).OnNode
var _ func(func(*http.Request) (*http.Response, error)) http.Handler = api_web.Proxy
var _ *int = &(&api_web.Refusal{Status: new(api_web.Refusal).Status}).Status
var _ *string = &(&api_web.Refusal{Headline: new(api_web.Refusal).Headline}).Headline
var _ *string = &(&api_web.Refusal{Text: new(api_web.Refusal).Text}).Text
var _ *[]api_web.Step = &(&api_web.Refusal{Steps: new(api_web.Refusal).Steps}).Steps
var _ *bool = &(&api_web.Refusal{Login: new(api_web.Refusal).Login}).Login
var _ *string = &(&api_web.Refusal{Again: new(api_web.Refusal).Again}).Again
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
var _ *string = &(&api_web.Step{Text: new(api_web.Step).Text}).Text
var _ *string = &(&api_web.Step{Command: new(api_web.Step).Command}).Command
var _ *string = &(&api_web.Update{Page: new(api_web.Update).Page}).Page
var _ *uint64 = &(&api_web.Update{Index: new(api_web.Update).Index}).Index
var _ *string = &(&api_web.Update{Now: new(api_web.Update).Now}).Now
var _ *string = &(&api_web.Update{Title: new(api_web.Update).Title}).Title
var _ *[]string = &(&api_web.Update{Order: new(api_web.Update).Order}).Order
var _ *map[string]template.HTML = &(&api_web.Update{Blocks: new(api_web.Update).Blocks}).Blocks
var _ *access.Rights = &(&api_web.Viewer{Rights: new(api_web.Viewer).Rights}).Rights
var _ *string = &(&api_web.Viewer{LooksOnly: new(api_web.Viewer).LooksOnly}).LooksOnly
var _ *func() bool = &(&api_web.Viewer{Unchanged: new(api_web.Viewer).Unchanged}).Unchanged
var _ func(*http.Request) bool = api_web.Wants
var _ *string = &(&bench.Config{Self: new(bench.Config).Self}).Self
var _ *[]string = &(&bench.Config{Rows: new(bench.Config).Rows}).Rows
var _ *string = &(&bench.Config{Child: new(bench.Config).Child}).Child
var _ *int = &(&bench.Config{Percent: new(bench.Config).Percent}).Percent
var _ *string = &(&bench.Config{Logs: new(bench.Config).Logs}).Logs
var _ *io.Writer = &(&bench.Config{Progress: new(bench.Config).Progress}).Progress
var _ func(bench.Config) error = (bench.Config).Validate
var _ *error = &bench.ErrRow
var _ func(io.Writer) error = bench.List
var _ = isComparable[bench.Machine]
var _ *string = &(&bench.Machine{CPU: new(bench.Machine).CPU}).CPU
var _ *int = &(&bench.Machine{Cores: new(bench.Machine).Cores}).Cores
var _ *string = &(&bench.Machine{Kernel: new(bench.Machine).Kernel}).Kernel
var _ *string = &(&bench.Machine{Go: new(bench.Machine).Go}).Go
var _ *string = &(&bench.Machine{Date: new(bench.Machine).Date}).Date
var _ *string = &(&bench.Machine{Load: new(bench.Machine).Load}).Load
var _ = isComparable[bench.Other]
var _ *string = &(&bench.Other{Name: new(bench.Other).Name}).Name
var _ **bench.Summary = &(&bench.Other{Summary: new(bench.Other).Summary}).Summary
var _ func([]string) error = bench.Part
var _ *bench.Machine = &(&bench.Report{Machine: new(bench.Report).Machine}).Machine
var _ *[]bench.Result = &(&bench.Report{Results: new(bench.Report).Results}).Results
var _ func(*bench.Report, io.Writer) error = (*bench.Report).JSON
var _ func(*bench.Report) int = (*bench.Report).Missed
var _ func(*bench.Report, io.Writer) error = (*bench.Report).Text
var _ func(*bench.Report, string) error = (*bench.Report).WriteMarkdown
var _ *string = &(&bench.Result{Row: new(bench.Result).Row}).Row
var _ *string = &(&bench.Result{What: new(bench.Result).What}).What
var _ *string = &(&bench.Result{Unit: new(bench.Result).Unit}).Unit
var _ *string = &(&bench.Result{Floor: new(bench.Result).Floor}).Floor
var _ **bench.Summary = &(&bench.Result{Bare: new(bench.Result).Bare}).Bare
var _ **bench.Summary = &(&bench.Result{Ours: new(bench.Result).Ours}).Ours
var _ *string = &(&bench.Result{Goal: new(bench.Result).Goal}).Goal
var _ **bool = &(&bench.Result{Met: new(bench.Result).Met}).Met
var _ *[]bench.Other = &(&bench.Result{Others: new(bench.Result).Others}).Others
var _ func(context.Context, bench.Config) (*bench.Report, error) = bench.Run
var _ *int = &(&bench.Summary{N: new(bench.Summary).N}).N
var _ *float64 = &(&bench.Summary{Median: new(bench.Summary).Median}).Median
var _ *float64 = &(&bench.Summary{P99: new(bench.Summary).P99}).P99
var _ *float64 = &(&bench.Summary{Min: new(bench.Summary).Min}).Min
var _ *float64 = &(&bench.Summary{Max: new(bench.Summary).Max}).Max
var _ *[]float64 = &(&bench.Summary{All: new(bench.Summary).All}).All
var _ = isComparable[cluster.Blocker]
var _ *string = &(&cluster.Blocker{ID: new(cluster.Blocker).ID}).ID
var _ *string = &(&cluster.Blocker{Name: new(cluster.Blocker).Name}).Name
var _ *string = &(&cluster.Blocker{Why: new(cluster.Blocker).Why}).Why
var _ func(cluster.Blocker) string = (cluster.Blocker).String
var _ *link_lineage.Lineage = &(&cluster.Config{Lineage: new(cluster.Config).Lineage}).Lineage
var _ *func() = &(&cluster.Config{Accepted: new(cluster.Config).Accepted}).Accepted
var _ *cluster.Keyring = &(&cluster.Config{Keys: new(cluster.Config).Keys}).Keys
var _ *string = &(&cluster.Config{RecoveryCode: new(cluster.Config).RecoveryCode}).RecoveryCode
var _ *func() []string = &(&cluster.Config{Known: new(cluster.Config).Known}).Known
var _ *func(map[string]string) = &(&cluster.Config{NoteServers: new(cluster.Config).NoteServers}).NoteServers
var _ *cluster_mux.Probe = &(&cluster.Config{Probe: new(cluster.Config).Probe}).Probe
var _ **cluster_mux.TLS = &(&cluster.Config{TLS: new(cluster.Config).TLS}).TLS
var _ *func(context.Context, string, string) ([]byte, error) = &(&cluster.Config{State: new(cluster.Config).State}).State
var _ **int = &(&cluster.Config{Level: new(cluster.Config).Level}).Level
var _ *time.Duration = &(&cluster.Config{RaiseAfter: new(cluster.Config).RaiseAfter}).RaiseAfter
var _ *int = &(&cluster.Config{Hold: new(cluster.Config).Hold}).Hold
var _ *cluster_decide.Decider = (*cluster.Decider)(nil)
var _ *cluster_decide.Delays = (*cluster.Delays)(nil)
var _ = isComparable[cluster.Departure]
var _ *string = &(&cluster.Departure{Why: new(cluster.Departure).Why}).Why
var _ *bool = &(&cluster.Departure{Copy: new(cluster.Departure).Copy}).Copy
var _ *string = &(&cluster.Departure{Through: new(cluster.Departure).Through}).Through
var _ *error = &cluster.ErrLocked
var _ *error = &cluster.ErrNoMajority
var _ *cluster_decide.Fault = (*cluster.Fault)(nil)
var _ *[]cluster_decide.Fault = &cluster.Faults
var _ *cluster_decide.Gap = (*cluster.Gap)(nil)
var _ interface {
	Own() *keys.NodeKey
	Take(link.Keys) error
	Token() string
	Version() uint64
} = cluster.Keyring(nil)
var _ func(*cluster.Node) (time.Duration, time.Duration) = (*cluster.Node).Ages
var _ func(*cluster.Node) string = (*cluster.Node).ClusterID
var _ func(*cluster.Node) *metrics.Histogram = (*cluster.Node).CommitTimes
var _ func(*cluster.Node) error = (*cluster.Node).Compact
var _ func(*cluster.Node) cluster.Departure = (*cluster.Node).Departure
var _ func(*cluster.Node) map[string]string = (*cluster.Node).Differed
var _ func(*cluster.Node, context.Context, []byte, string, []byte) (*link.Keys, error) = (*cluster.Node).Enroll
var _ func(*cluster.Node, context.Context, string) (int, error) = (*cluster.Node).FinishUpgrade
var _ func(*cluster.Node) (*fsm.Machine, time.Time) = (*cluster.Node).LastKnown
var _ func(*cluster.Node) (uint64, uint64) = (*cluster.Node).LogWritten
var _ func(*cluster.Node) error = (*cluster.Node).NoMajority
var _ func(*cluster.Node, *fsm.Machine, fsm.Sealed) (string, error) = (*cluster.Node).NotifyURL
var _ func(*cluster.Node) time.Duration = (*cluster.Node).Now
var _ func(*cluster.Node, func(took time.Duration)) = (*cluster.Node).ObserveLogWrites
var _ func(*cluster.Node) net.Listener = (*cluster.Node).PassedOn
var _ func(*cluster.Node) map[string]cluster.Progress = (*cluster.Node).Progress
var _ func(*cluster.Node, context.Context, string) error = (*cluster.Node).Rotate
var _ func(*cluster.Node, context.Context) error = (*cluster.Node).Secure
var _ func(*cluster.Node, context.Context, bool, string) error = (*cluster.Node).SetLock
var _ func(*cluster.Node, context.Context, fsm.Command, fsm.Notify, string) (fsm.Result, error) = (*cluster.Node).SetNotify
var _ func(*cluster.Node, context.Context, []byte, string) error = (*cluster.Node).SetRecovery
var _ func(*cluster.Node, context.Context, fsm.Command, string, []byte) (fsm.Result, error) = (*cluster.Node).SetSecret
var _ func(*cluster.Node) []string = (*cluster.Node).Unheard
var _ func(*cluster.Node, context.Context, string) error = (*cluster.Node).Unlock
var _ func(*cluster.Node) (cluster.Upgrade, bool) = (*cluster.Node).Upgrade
var _ func([]byte, string) (map[string][]byte, error) = cluster.OpenSaved
var _ = isComparable[cluster.Progress]
var _ *uint64 = &(&cluster.Progress{Behind: new(cluster.Progress).Behind}).Behind
var _ *bool = &(&cluster.Progress{Known: new(cluster.Progress).Known}).Known
var _ *time.Duration = &(&cluster.Progress{Silent: new(cluster.Progress).Silent}).Silent
var _ *cluster_decide.Seen = (*cluster.Seen)(nil)
var _ *cluster_decide.Term = (*cluster.Term)(nil)
var _ *cluster_decide.Times = (*cluster.Times)(nil)
var _ *int = &(&cluster.Upgrade{Level: new(cluster.Upgrade).Level}).Level
var _ *int = &(&cluster.Upgrade{Next: new(cluster.Upgrade).Next}).Next
var _ *[]cluster.Blocker = &(&cluster.Upgrade{Blocked: new(cluster.Upgrade).Blocked}).Blocked
var _ *[]cluster.Blocker = &(&cluster.Upgrade{Held: new(cluster.Upgrade).Held}).Held
var _ *bool = &(&cluster.Upgrade{Ready: new(cluster.Upgrade).Ready}).Ready
var _ *time.Duration = &(&cluster.Upgrade{In: new(cluster.Upgrade).In}).In
var _ func(context.Context, string) context.Context = cluster.WithCaller
var _ = isComparable[cluster_decide.Candidate]
var _ *string = &(&cluster_decide.Candidate{ID: new(cluster_decide.Candidate).ID}).ID
var _ *string = &(&cluster_decide.Candidate{Addr: new(cluster_decide.Candidate).Addr}).Addr
var _ *bool = &(&cluster_decide.Candidate{Healthy: new(cluster_decide.Candidate).Healthy}).Healthy
var _ *bool = &(&cluster_decide.Candidate{Left: new(cluster_decide.Candidate).Left}).Left
var _ *bool = &(&cluster_decide.Candidate{Leaves: new(cluster_decide.Candidate).Leaves}).Leaves
var _ *bool = &(&cluster_decide.Candidate{Known: new(cluster_decide.Candidate).Known}).Known
var _ *bool = &(&cluster_decide.Candidate{Server: new(cluster_decide.Candidate).Server}).Server
var _ *bool = &(&cluster_decide.Candidate{Voter: new(cluster_decide.Candidate).Voter}).Voter
var _ *bool = &(&cluster_decide.Candidate{Caught: new(cluster_decide.Candidate).Caught}).Caught
var _ *bool = &(&cluster_decide.Candidate{Moved: new(cluster_decide.Candidate).Moved}).Moved
var _ *bool = &(&cluster_decide.Candidate{Self: new(cluster_decide.Candidate).Self}).Self
var _ *bool = &(&cluster_decide.Candidate{Campaigns: new(cluster_decide.Candidate).Campaigns}).Campaigns
var _ *bool = &(&cluster_decide.Candidate{Tried: new(cluster_decide.Candidate).Tried}).Tried
var _ = isComparable[cluster_decide.Change]
var _ *string = &(&cluster_decide.Change{Verb: new(cluster_decide.Change).Verb}).Verb
var _ *string = &(&cluster_decide.Change{ID: new(cluster_decide.Change).ID}).ID
var _ *string = &(&cluster_decide.Change{Addr: new(cluster_decide.Change).Addr}).Addr
var _ *string = &(&cluster_decide.Change{Why: new(cluster_decide.Change).Why}).Why
var _ func(cluster_decide.Change) string = (cluster_decide.Change).String
var _ = isComparable[cluster_decide.Decider]
var _ cluster_decide.Decider
var _ func(*cluster_decide.Decider, fsm.View, time.Duration, map[string]cluster_decide.Seen) []fsm.Command = (*cluster_decide.Decider).Next
var _ func(*cluster_decide.Decider, fsm.View, time.Duration, map[string]cluster_decide.Seen) []fsm.Command = (*cluster_decide.Decider).NextOfTrees
var _ = isComparable[cluster_decide.Delays]
var _ *time.Duration = &(&cluster_decide.Delays{Detect: new(cluster_decide.Delays).Detect}).Detect
var _ *time.Duration = &(&cluster_decide.Delays{Trip: new(cluster_decide.Delays).Trip}).Trip
var _ *time.Duration = &(&cluster_decide.Delays{Election: new(cluster_decide.Delays).Election}).Election
var _ *time.Duration = &(&cluster_decide.Delays{Asked: new(cluster_decide.Delays).Asked}).Asked
var _ *time.Duration = &(&cluster_decide.Delays{Heard: new(cluster_decide.Delays).Heard}).Heard
var _ *time.Duration = &(&cluster_decide.Delays{Dial: new(cluster_decide.Delays).Dial}).Dial
var _ func(gossip.Profile, bool) cluster_decide.Delays = cluster_decide.DelaysOf
var _ func(fsm.View, string) (placement.Result, bool) = cluster_decide.Explain
var _ = isComparable[cluster_decide.Fault]
var _ = isString[cluster_decide.Fault]
var _ *[]cluster_decide.Fault = &cluster_decide.Faults
var _ *cluster_decide.Fault = &(&cluster_decide.Gap{Fault: new(cluster_decide.Gap).Fault}).Fault
var _ *[]cluster_decide.Term = &(&cluster_decide.Gap{Terms: new(cluster_decide.Gap).Terms}).Terms
var _ *string = &(&cluster_decide.Gap{Note: new(cluster_decide.Gap).Note}).Note
var _ func(cluster_decide.Gap) time.Duration = (cluster_decide.Gap).Length
var _ func(string, bool) ([]cluster_decide.Gap, error) = cluster_decide.GapsOf
var _ func(fsm.View, string) []cluster_decide.Leaving = cluster_decide.Leavers
var _ = isComparable[cluster_decide.Leaving]
var _ *string = &(&cluster_decide.Leaving{Path: new(cluster_decide.Leaving).Path}).Path
var _ *string = &(&cluster_decide.Leaving{Nowhere: new(cluster_decide.Leaving).Nowhere}).Nowhere
var _ func(fsm.View) []cluster_decide.Unfit = cluster_decide.ListUnfit
var _ func(cluster_decide.Times) *cluster_decide.Decider = cluster_decide.NewDecider
var _ func(fsm.View) string = cluster_decide.Paced
var _ cluster_decide.Scheduler
var _ func(*cluster_decide.Scheduler, fsm.View, time.Duration, time.Time) []fsm.Command = (*cluster_decide.Scheduler).Due
var _ = isComparable[cluster_decide.Seen]
var _ *bool = &(&cluster_decide.Seen{Session: new(cluster_decide.Seen).Session}).Session
var _ *time.Duration = &(&cluster_decide.Seen{Silent: new(cluster_decide.Seen).Silent}).Silent
var _ *time.Duration = &(&cluster_decide.Seen{Apart: new(cluster_decide.Seen).Apart}).Apart
var _ *bool = &(&cluster_decide.Seen{Dead: new(cluster_decide.Seen).Dead}).Dead
var _ *bool = &(&cluster_decide.Seen{Left: new(cluster_decide.Seen).Left}).Left
var _ *time.Duration = &(&cluster_decide.Seen{DeadFor: new(cluster_decide.Seen).DeadFor}).DeadFor
var _ *time.Duration = &(&cluster_decide.Seen{Gone: new(cluster_decide.Seen).Gone}).Gone
var _ *bool = &(&cluster_decide.Seen{Stayed: new(cluster_decide.Seen).Stayed}).Stayed
var _ *bool = &(&cluster_decide.Seen{Refused: new(cluster_decide.Seen).Refused}).Refused
var _ *bool = &(&cluster_decide.Seen{Bye: new(cluster_decide.Seen).Bye}).Bye
var _ *bool = &(&cluster_decide.Seen{Empty: new(cluster_decide.Seen).Empty}).Empty
var _ *bool = &(&cluster_decide.Seen{Returns: new(cluster_decide.Seen).Returns}).Returns
var _ *bool = &(&cluster_decide.Seen{Stopping: new(cluster_decide.Seen).Stopping}).Stopping
var _ *bool = &(&cluster_decide.Seen{Leased: new(cluster_decide.Seen).Leased}).Leased
var _ *bool = &(&cluster_decide.Seen{Overdue: new(cluster_decide.Seen).Overdue}).Overdue
var _ *bool = &(&cluster_decide.Seen{Worker: new(cluster_decide.Seen).Worker}).Worker
var _ = isComparable[cluster_decide.Term]
var _ *time.Duration = &(&cluster_decide.Term{Time: new(cluster_decide.Term).Time}).Time
var _ *string = &(&cluster_decide.Term{What: new(cluster_decide.Term).What}).What
var _ = isComparable[cluster_decide.Times]
var _ *time.Duration = &(&cluster_decide.Times{Heartbeat: new(cluster_decide.Times).Heartbeat}).Heartbeat
var _ *time.Duration = &(&cluster_decide.Times{Election: new(cluster_decide.Times).Election}).Election
var _ *time.Duration = &(&cluster_decide.Times{Lease: new(cluster_decide.Times).Lease}).Lease
var _ *time.Duration = &(&cluster_decide.Times{Commit: new(cluster_decide.Times).Commit}).Commit
var _ *time.Duration = &(&cluster_decide.Times{Tick: new(cluster_decide.Times).Tick}).Tick
var _ *time.Duration = &(&cluster_decide.Times{Ping: new(cluster_decide.Times).Ping}).Ping
var _ *time.Duration = &(&cluster_decide.Times{Grace: new(cluster_decide.Times).Grace}).Grace
var _ *time.Duration = &(&cluster_decide.Times{Return: new(cluster_decide.Times).Return}).Return
var _ *time.Duration = &(&cluster_decide.Times{Silence: new(cluster_decide.Times).Silence}).Silence
var _ *time.Duration = &(&cluster_decide.Times{Unreachable: new(cluster_decide.Times).Unreachable}).Unreachable
var _ *time.Duration = &(&cluster_decide.Times{Alone: new(cluster_decide.Times).Alone}).Alone
var _ *time.Duration = &(&cluster_decide.Times{Stall: new(cluster_decide.Times).Stall}).Stall
var _ *time.Duration = &(&cluster_decide.Times{Steward: new(cluster_decide.Times).Steward}).Steward
var _ *time.Duration = &(&cluster_decide.Times{Stable: new(cluster_decide.Times).Stable}).Stable
var _ *time.Duration = &(&cluster_decide.Times{Renew: new(cluster_decide.Times).Renew}).Renew
var _ *time.Duration = &(&cluster_decide.Times{Soft: new(cluster_decide.Times).Soft}).Soft
var _ *time.Duration = &(&cluster_decide.Times{Fence: new(cluster_decide.Times).Fence}).Fence
var _ *time.Duration = &(&cluster_decide.Times{Kill: new(cluster_decide.Times).Kill}).Kill
var _ *time.Duration = &(&cluster_decide.Times{Slack: new(cluster_decide.Times).Slack}).Slack
var _ func(cluster_decide.Times) time.Duration = (cluster_decide.Times).Hush
var _ func(cluster_decide.Times) time.Duration = (cluster_decide.Times).W
var _ func(cluster_decide.Times) time.Duration = (cluster_decide.Times).WorkerSilence
var _ func(gossip.Profile) cluster_decide.Times = cluster_decide.TimesOf
var _ = isComparable[cluster_decide.Unfit]
var _ *tree.Ref = &(&cluster_decide.Unfit{Ref: new(cluster_decide.Unfit).Ref}).Ref
var _ *string = &(&cluster_decide.Unfit{Node: new(cluster_decide.Unfit).Node}).Node
var _ *string = &(&cluster_decide.Unfit{Why: new(cluster_decide.Unfit).Why}).Why
var _ *string = &(&cluster_decide.Unfit{Stays: new(cluster_decide.Unfit).Stays}).Stays
var _ func([]cluster_decide.Candidate) (cluster_decide.Change, bool) = cluster_decide.Voters
var _ func(int) int = cluster_decide.VotersOf
var _ func(string) string = cluster_decide.WorkerNote
var _ func(net.Conn, string) (string, error) = cluster_mux.AskDialBack
var _ func(net.Conn) (string, error) = cluster_mux.AskNodes
var _ func(net.Conn, uint16) (string, error) = cluster_mux.AskProbe
var _ = isComparable[cluster_mux.ClusterError]
var _ **cluster_mux.TLS = &(&cluster_mux.Config{TLS: new(cluster_mux.Config).TLS}).TLS
var _ func(*cluster_mux.Conn) bool = (*cluster_mux.Conn).ByToken
var _ func(*cluster_mux.Conn) bool = (*cluster_mux.Conn).Encrypted
var _ func(*cluster_mux.Conn) []byte = (*cluster_mux.Conn).Key
var _ func(*cluster_mux.Conn) cluster_mux.Start = (*cluster_mux.Conn).Start
var _ **cluster_mux.TLS = &(&cluster_mux.Dialer{TLS: new(cluster_mux.Dialer).TLS}).TLS
var _ *cluster_mux.Probe = &(&cluster_mux.Dialer{Probe: new(cluster_mux.Dialer).Probe}).Probe
var _ func(*cluster_mux.Dialer, context.Context, net.Conn, string, func() string) = (*cluster_mux.Dialer).DialBack
var _ *error = &cluster_mux.ErrNoDialBack
var _ *error = &cluster_mux.ErrRefused
var _ func(string) string = cluster_mux.FirstID
var _ **keys.NodeKey = &(&cluster_mux.Keys{Node: new(cluster_mux.Keys).Node}).Node
var _ *[]byte = &(&cluster_mux.Keys{Certificate: new(cluster_mux.Keys).Certificate}).Certificate
var _ *[][]byte = &(&cluster_mux.Keys{CA: new(cluster_mux.Keys).CA}).CA
var _ *[]byte = &(&cluster_mux.Keys{Token: new(cluster_mux.Keys).Token}).Token
var _ cluster_mux.Known = *new(func(string) ([]byte, bool, bool))
var _ func(*cluster_mux.Mux, string) = (*cluster_mux.Mux).CloseNode
var _ cluster_mux.Probe = *new(func(context.Context, netip.AddrPort) string)
var _ = isComparable[cluster_mux.Purpose]
var _ func(string) string = cluster_mux.RecoveredID
var _ = isComparable[cluster_mux.Start]
var _ = isComparable[cluster_mux.Stats]
var _ func(string, string) bool = cluster_mux.Supersedes
var _ cluster_mux.TLS
var _ func(*cluster_mux.TLS) cluster_mux.Keys = (*cluster_mux.TLS).Keys
var _ func(*cluster_mux.TLS, cluster_mux.Keys) error = (*cluster_mux.TLS).SetKeys
var _ func(*cluster_mux.TLS, cluster_mux.Known) = (*cluster_mux.TLS).SetKnown
var _ = isComparable[cluster_mux.UnreachableError]
var _ *string = &(&cluster_mux.UnreachableError{Addr: new(cluster_mux.UnreachableError).Addr}).Addr
var _ *string = &(&cluster_mux.UnreachableError{Why: new(cluster_mux.UnreachableError).Why}).Why
var _ func(*cluster_mux.UnreachableError) string = (*cluster_mux.UnreachableError).Error
var _ = isComparable[cluster_raftnet.Config]
var _ = isComparable[cluster_raftnet.Follower]
var _ *time.Time = &(&cluster_raftnet.Follower{Heard: new(cluster_raftnet.Follower).Heard}).Heard
var _ *uint64 = &(&cluster_raftnet.Follower{Term: new(cluster_raftnet.Follower).Term}).Term
var _ *time.Time = &(&cluster_raftnet.Follower{Followed: new(cluster_raftnet.Follower).Followed}).Followed
var _ *uint64 = &(&cluster_raftnet.Follower{Match: new(cluster_raftnet.Follower).Match}).Match
var _ func(*cluster_raftnet.Layer, func(net.Conn) error) = (*cluster_raftnet.Layer).CheckAll
var _ func(*cluster_raftnet.Layer) = (*cluster_raftnet.Layer).HangUp
var _ *func(net.Conn) error = &(&cluster_raftnet.LayerConfig{Check: new(cluster_raftnet.LayerConfig).Check}).Check
var _ func(*cluster_raftnet.Transport, raft.ServerID) cluster_raftnet.Follower = (*cluster_raftnet.Transport).Follower
var _ func(*cluster_raftnet.Transport, *raft.Raft) = (*cluster_raftnet.Transport).Serve
var _ func(*cluster_raftnet.Transport, *raft.Raft) error = (*cluster_raftnet.Transport).Shutdown
var _ func(*cluster_raftnet.Transport) time.Duration = (*cluster_raftnet.Transport).VoteTook
var _ *error = &cluster_raftstore.ErrMoveAgain
var _ func(string) (*cluster_raftstore.Store, error) = cluster_raftstore.Load
var _ func(*cluster_raftstore.Store, uint64, uint64) int = (*cluster_raftstore.Store).Bytes
var _ func(*cluster_raftstore.Store) bool = (*cluster_raftstore.Store).CanMoveLog
var _ func(*cluster_raftstore.Store) uint64 = (*cluster_raftstore.Store).Committed
var _ func(*cluster_raftstore.Store, int) uint64 = (*cluster_raftstore.Store).Fit
var _ func(*cluster_raftstore.Store, context.Context) error = (*cluster_raftstore.Store).MoveLog
var _ func(*cluster_raftstore.Store, uint64) = (*cluster_raftstore.Store).NoteCommitted
var _ func(*cluster_raftstore.Store, func(took time.Duration)) = (*cluster_raftstore.Store).ObserveWrites
var _ func(*cluster_raftstore.Store, uint64) = (*cluster_raftstore.Store).Restoring
var _ func(*cluster_raftstore.Store) (uint64, uint64) = (*cluster_raftstore.Store).Written
var _ func(raft.Server) bool = cluster_raftstore.Votes
var _ cmd_selfware_node_bundle.Bundle
var _ func(*cmd_selfware_node_bundle.Bundle) []string = (*cmd_selfware_node_bundle.Bundle).Missing
var _ func(*cmd_selfware_node_bundle.Bundle) string = (*cmd_selfware_node_bundle.Bundle).Name
var _ func(*cmd_selfware_node_bundle.Bundle, io.Writer) error = (*cmd_selfware_node_bundle.Bundle).Pack
var _ func(context.Context, cmd_selfware_node_bundle.Config) *cmd_selfware_node_bundle.Bundle = cmd_selfware_node_bundle.Collect
var _ *string = &(&cmd_selfware_node_bundle.Config{Origin: new(cmd_selfware_node_bundle.Config).Origin}).Origin
var _ *[]string = &(&cmd_selfware_node_bundle.Config{Names: new(cmd_selfware_node_bundle.Config).Names}).Names
var _ *func() (cmd_selfware_node_bundle.State, error) = &(&cmd_selfware_node_bundle.Config{State: new(cmd_selfware_node_bundle.Config).State}).State
var _ *[]string = &(&cmd_selfware_node_bundle.Config{Nodes: new(cmd_selfware_node_bundle.Config).Nodes}).Nodes
var _ *func(context.Context, string, bool) (doctor.NodeDetails, error) = &(&cmd_selfware_node_bundle.Config{Details: new(cmd_selfware_node_bundle.Config).Details}).Details
var _ *func(context.Context) []doctor.Finding = &(&cmd_selfware_node_bundle.Config{Doctor: new(cmd_selfware_node_bundle.Config).Doctor}).Doctor
var _ *[]string = &(&cmd_selfware_node_bundle.Config{Children: new(cmd_selfware_node_bundle.Config).Children}).Children
var _ *func(context.Context, string, func(api.LogLine) error) error = &(&cmd_selfware_node_bundle.Config{Logs: new(cmd_selfware_node_bundle.Config).Logs}).Logs
var _ *io.Writer = &(&cmd_selfware_node_bundle.Config{Progress: new(cmd_selfware_node_bundle.Config).Progress}).Progress
var _ interface {
	Events(context.Context, string, int) ([]api.Event, error)
	Problems(context.Context) (view.Overview, error)
	Spec(context.Context, string) (string, error)
	Status(context.Context) (api.Status, error)
	Why(context.Context, string) (api.Why, error)
} = cmd_selfware_node_bundle.State(nil)
var _ cmd_selfware_node_bundle.State = (interface {
	Events(context.Context, string, int) ([]api.Event, error)
	Problems(context.Context) (view.Overview, error)
	Spec(context.Context, string) (string, error)
	Status(context.Context) (api.Status, error)
	Why(context.Context, string) (api.Why, error)
})(nil) // users implement it: no method may come
var _ = isComparable[cmd_selfware_node_dev.Config]
var _ *string = &(&cmd_selfware_node_dev.Config{Binary: new(cmd_selfware_node_dev.Config).Binary}).Binary
var _ *string = &(&cmd_selfware_node_dev.Config{Called: new(cmd_selfware_node_dev.Config).Called}).Called
var _ *int = &(&cmd_selfware_node_dev.Config{Nodes: new(cmd_selfware_node_dev.Config).Nodes}).Nodes
var _ *string = &(&cmd_selfware_node_dev.Config{Profile: new(cmd_selfware_node_dev.Config).Profile}).Profile
var _ *string = &(&cmd_selfware_node_dev.Config{Data: new(cmd_selfware_node_dev.Config).Data}).Data
var _ *string = &(&cmd_selfware_node_dev.Config{TreeName: new(cmd_selfware_node_dev.Config).TreeName}).TreeName
var _ *string = &(&cmd_selfware_node_dev.Config{Tree: new(cmd_selfware_node_dev.Config).Tree}).Tree
var _ *bool = &(&cmd_selfware_node_dev.Config{NoRestart: new(cmd_selfware_node_dev.Config).NoRestart}).NoRestart
var _ *string = &(&cmd_selfware_node_dev.Config{LogLevel: new(cmd_selfware_node_dev.Config).LogLevel}).LogLevel
var _ *io.Writer = &(&cmd_selfware_node_dev.Config{Out: new(cmd_selfware_node_dev.Config).Out}).Out
var _ *bool = &(&cmd_selfware_node_dev.Config{Color: new(cmd_selfware_node_dev.Config).Color}).Color
var _ *<-chan struct{} = &(&cmd_selfware_node_dev.Config{AtOnce: new(cmd_selfware_node_dev.Config).AtOnce}).AtOnce
var _ func(*cmd_selfware_node_dev.Config) error = (*cmd_selfware_node_dev.Config).Validate
var _ func(string) (string, error) = cmd_selfware_node_dev.Living
var _ func(context.Context, cmd_selfware_node_dev.Config) error = cmd_selfware_node_dev.Run
var _ func() []string = cmd_selfware_node_importer.Formats
var _ func(string, []byte, cmd_selfware_node_importer.Options) (cmd_selfware_node_importer.Result, error) = cmd_selfware_node_importer.Import
var _ func(string) string = cmd_selfware_node_importer.Locate
var _ = isComparable[cmd_selfware_node_importer.Options]
var _ *string = &(&cmd_selfware_node_importer.Options{Format: new(cmd_selfware_node_importer.Options).Format}).Format
var _ *string = &(&cmd_selfware_node_importer.Options{Name: new(cmd_selfware_node_importer.Options).Name}).Name
var _ *string = &(&cmd_selfware_node_importer.Options{Instance: new(cmd_selfware_node_importer.Options).Instance}).Instance
var _ *string = &(&cmd_selfware_node_importer.Options{Env: new(cmd_selfware_node_importer.Options).Env}).Env
var _ = isComparable[cmd_selfware_node_importer.Result]
var _ *string = &(&cmd_selfware_node_importer.Result{Text: new(cmd_selfware_node_importer.Result).Text}).Text
var _ *int = &(&cmd_selfware_node_importer.Result{Skipped: new(cmd_selfware_node_importer.Result).Skipped}).Skipped
var _ = isComparable[cmd_selfware_node_knock.Candidate]
var _ *doctor.Machine = &(&cmd_selfware_node_knock.Candidate{Machine: new(cmd_selfware_node_knock.Candidate).Machine}).Machine
var _ *string = &(&cmd_selfware_node_knock.Candidate{Version: new(cmd_selfware_node_knock.Candidate).Version}).Version
var _ *netip.Addr = &(&cmd_selfware_node_knock.Candidate{Bind: new(cmd_selfware_node_knock.Candidate).Bind}).Bind
var _ *uint16 = &(&cmd_selfware_node_knock.Candidate{Port: new(cmd_selfware_node_knock.Candidate).Port}).Port
var _ *string = &(&cmd_selfware_node_knock.Candidate{Token: new(cmd_selfware_node_knock.Candidate).Token}).Token
var _ *bool = &(&cmd_selfware_node_knock.Candidate{Worker: new(cmd_selfware_node_knock.Candidate).Worker}).Worker
var _ func(context.Context, cmd_selfware_node_knock.Candidate, string) ([]doctor.Finding, error) = cmd_selfware_node_knock.Examine
var _ func(context.Context, string, string, time.Duration, func(string)) (string, error) = cmd_selfware_node_knock.Knock
var _ func(context.Context, cmd_selfware_node_knock.Newcomer, string, string, time.Duration, func(string)) (string, error) = cmd_selfware_node_knock.Meet
var _ = isComparable[cmd_selfware_node_knock.Newcomer]
var _ *string = &(&cmd_selfware_node_knock.Newcomer{Name: new(cmd_selfware_node_knock.Newcomer).Name}).Name
var _ *string = &(&cmd_selfware_node_knock.Newcomer{Bind: new(cmd_selfware_node_knock.Newcomer).Bind}).Bind
var _ *string = &(&cmd_selfware_node_knock.Newcomer{Address: new(cmd_selfware_node_knock.Newcomer).Address}).Address
var _ func(context.Context, string) *cmd_selfware_node_progress.Wait = cmd_selfware_node_progress.Begin
var _ = isComparable[cmd_selfware_node_progress.Display]
var _ *io.Writer = &(&cmd_selfware_node_progress.Display{W: new(cmd_selfware_node_progress.Display).W}).W
var _ *bool = &(&cmd_selfware_node_progress.Display{Terminal: new(cmd_selfware_node_progress.Display).Terminal}).Terminal
var _ func(*cmd_selfware_node_progress.Display, io.Writer) io.Writer = (*cmd_selfware_node_progress.Display).Beside
var _ func(*cmd_selfware_node_progress.Display, context.Context) context.Context = (*cmd_selfware_node_progress.Display).In
var _ func([]string, int, string) string = cmd_selfware_node_progress.Left
var _ = isComparable[cmd_selfware_node_progress.Wait]
var _ cmd_selfware_node_progress.Wait
var _ func(*cmd_selfware_node_progress.Wait) = (*cmd_selfware_node_progress.Wait).End
var _ func(*cmd_selfware_node_progress.Wait, string) = (*cmd_selfware_node_progress.Wait).For
var _ *string = &(&cmd_selfware_node_recovery.Dir{Path: new(cmd_selfware_node_recovery.Dir).Path}).Path
var _ *string = &(&cmd_selfware_node_recovery.Dir{Node: new(cmd_selfware_node_recovery.Dir).Node}).Node
var _ *string = &(&cmd_selfware_node_recovery.Dir{ID: new(cmd_selfware_node_recovery.Dir).ID}).ID
var _ *string = &(&cmd_selfware_node_recovery.Dir{Cluster: new(cmd_selfware_node_recovery.Dir).Cluster}).Cluster
var _ *uint64 = &(&cmd_selfware_node_recovery.Dir{Index: new(cmd_selfware_node_recovery.Dir).Index}).Index
var _ *uint64 = &(&cmd_selfware_node_recovery.Dir{Term: new(cmd_selfware_node_recovery.Dir).Term}).Term
var _ *[]cmd_selfware_node_recovery.Voter = &(&cmd_selfware_node_recovery.Dir{Voters: new(cmd_selfware_node_recovery.Dir).Voters}).Voters
var _ *bool = &(&cmd_selfware_node_recovery.Dir{Copy: new(cmd_selfware_node_recovery.Dir).Copy}).Copy
var _ *string = &(&cmd_selfware_node_recovery.Dir{Error: new(cmd_selfware_node_recovery.Dir).Error}).Error
var _ func([]string) (cmd_selfware_node_recovery.Report, error) = cmd_selfware_node_recovery.Read
var _ *[]cmd_selfware_node_recovery.Dir = &(&cmd_selfware_node_recovery.Report{Dirs: new(cmd_selfware_node_recovery.Report).Dirs}).Dirs
var _ *string = &(&cmd_selfware_node_recovery.Report{Furthest: new(cmd_selfware_node_recovery.Report).Furthest}).Furthest
var _ *[]cmd_selfware_node_recovery.Voter = &(&cmd_selfware_node_recovery.Report{Missing: new(cmd_selfware_node_recovery.Report).Missing}).Missing
var _ *cmd_selfware_node_recovery.State = &(&cmd_selfware_node_recovery.Report{State: new(cmd_selfware_node_recovery.Report).State}).State
var _ func(cmd_selfware_node_recovery.Report) error = (cmd_selfware_node_recovery.Report).Check
var _ func(cmd_selfware_node_recovery.Report, context.Context) error = (cmd_selfware_node_recovery.Report).CheckLost
var _ func(cmd_selfware_node_recovery.Report, io.Writer) = (cmd_selfware_node_recovery.Report).Print
var _ func(cmd_selfware_node_recovery.Report) error = (cmd_selfware_node_recovery.Report).Write
var _ *uint64 = &(&cmd_selfware_node_recovery.State{Generation: new(cmd_selfware_node_recovery.State).Generation}).Generation
var _ *[]string = &(&cmd_selfware_node_recovery.State{Nodes: new(cmd_selfware_node_recovery.State).Nodes}).Nodes
var _ *[]cmd_selfware_node_recovery.TreeSize = &(&cmd_selfware_node_recovery.State{Trees: new(cmd_selfware_node_recovery.State).Trees}).Trees
var _ *time.Time = &(&cmd_selfware_node_recovery.State{Wall: new(cmd_selfware_node_recovery.State).Wall}).Wall
var _ = isComparable[cmd_selfware_node_recovery.TreeSize]
var _ *string = &(&cmd_selfware_node_recovery.TreeSize{Name: new(cmd_selfware_node_recovery.TreeSize).Name}).Name
var _ *int = &(&cmd_selfware_node_recovery.TreeSize{Children: new(cmd_selfware_node_recovery.TreeSize).Children}).Children
var _ = isComparable[cmd_selfware_node_recovery.Voter]
var _ *string = &(&cmd_selfware_node_recovery.Voter{ID: new(cmd_selfware_node_recovery.Voter).ID}).ID
var _ *string = &(&cmd_selfware_node_recovery.Voter{Address: new(cmd_selfware_node_recovery.Voter).Address}).Address
var _ = isComparable[cmd_selfware_node_replay.Config]
var _ *string = &(&cmd_selfware_node_replay.Config{Dir: new(cmd_selfware_node_replay.Config).Dir}).Dir
var _ *string = &(&cmd_selfware_node_replay.Config{Log: new(cmd_selfware_node_replay.Config).Log}).Log
var _ **tree.Spec = &(&cmd_selfware_node_replay.Config{Policy: new(cmd_selfware_node_replay.Config).Policy}).Policy
var _ = isComparable[cmd_selfware_node_replay.Departure]
var _ *string = &(&cmd_selfware_node_replay.Departure{Path: new(cmd_selfware_node_replay.Departure).Path}).Path
var _ *uint64 = &(&cmd_selfware_node_replay.Departure{Index: new(cmd_selfware_node_replay.Departure).Index}).Index
var _ *string = &(&cmd_selfware_node_replay.Kept{Path: new(cmd_selfware_node_replay.Kept).Path}).Path
var _ *[]string = &(&cmd_selfware_node_replay.Kept{What: new(cmd_selfware_node_replay.Kept).What}).What
var _ func(string) (*fsm.Machine, error) = cmd_selfware_node_replay.LastState
var _ = isComparable[cmd_selfware_node_replay.Line]
var _ *cmd_selfware_node_replay.Mark = &(&cmd_selfware_node_replay.Line{Mark: new(cmd_selfware_node_replay.Line).Mark}).Mark
var _ *uint64 = &(&cmd_selfware_node_replay.Line{Index: new(cmd_selfware_node_replay.Line).Index}).Index
var _ *time.Duration = &(&cmd_selfware_node_replay.Line{Time: new(cmd_selfware_node_replay.Line).Time}).Time
var _ *int64 = &(&cmd_selfware_node_replay.Line{Wall: new(cmd_selfware_node_replay.Line).Wall}).Wall
var _ *tree.Verdict = &(&cmd_selfware_node_replay.Line{Verdict: new(cmd_selfware_node_replay.Line).Verdict}).Verdict
var _ *string = &(&cmd_selfware_node_replay.Line{Path: new(cmd_selfware_node_replay.Line).Path}).Path
var _ *string = &(&cmd_selfware_node_replay.Line{Node: new(cmd_selfware_node_replay.Line).Node}).Node
var _ *string = &(&cmd_selfware_node_replay.Line{Sentence: new(cmd_selfware_node_replay.Line).Sentence}).Sentence
var _ = isComparable[cmd_selfware_node_replay.Mark]
var _ = isString[cmd_selfware_node_replay.Mark]
var _ func(string, *time.Location) (cmd_selfware_node_replay.Point, error) = cmd_selfware_node_replay.ParsePoint
var _ = isComparable[cmd_selfware_node_replay.Point]
var _ cmd_selfware_node_replay.Point
var _ func(cmd_selfware_node_replay.Config) (cmd_selfware_node_replay.Report, error) = cmd_selfware_node_replay.Read
var _ *uint64 = &(&cmd_selfware_node_replay.Report{Snapshot: new(cmd_selfware_node_replay.Report).Snapshot}).Snapshot
var _ *uint64 = &(&cmd_selfware_node_replay.Report{Last: new(cmd_selfware_node_replay.Report).Last}).Last
var _ *int = &(&cmd_selfware_node_replay.Report{Entries: new(cmd_selfware_node_replay.Report).Entries}).Entries
var _ *[]cmd_selfware_node_replay.Line = &(&cmd_selfware_node_replay.Report{Lines: new(cmd_selfware_node_replay.Report).Lines}).Lines
var _ *string = &(&cmd_selfware_node_replay.Report{Tree: new(cmd_selfware_node_replay.Report).Tree}).Tree
var _ *[]cmd_selfware_node_replay.Departure = &(&cmd_selfware_node_replay.Report{Departures: new(cmd_selfware_node_replay.Report).Departures}).Departures
var _ *[]cmd_selfware_node_replay.Kept = &(&cmd_selfware_node_replay.Report{Kept: new(cmd_selfware_node_replay.Report).Kept}).Kept
var _ func(cmd_selfware_node_replay.Config, cmd_selfware_node_replay.Point) (*fsm.Machine, time.Duration, error) = cmd_selfware_node_replay.StateAt
var _ func(io.Writer, api.Grants, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Access
var _ func(string) string = cmd_selfware_node_show.Clean
var _ = isComparable[cmd_selfware_node_show.Dates]
var _ = isInt[cmd_selfware_node_show.Dates]
var _ func([]api.NodeStatus, []api.TreeStatus) = cmd_selfware_node_show.Doubt
var _ func(io.Writer, api.Event, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Event
var _ func(io.Writer, api.Explanation, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Explanation
var _ func(io.Writer, []doctor.Finding) = cmd_selfware_node_show.Findings
var _ func(io.Writer, time.Time, cmd_selfware_node_show.Style) = cmd_selfware_node_show.LastKnown
var _ *io.Writer = &(&cmd_selfware_node_show.Logs{W: new(cmd_selfware_node_show.Logs).W}).W
var _ *cmd_selfware_node_show.Style = &(&cmd_selfware_node_show.Logs{Style: new(cmd_selfware_node_show.Logs).Style}).Style
var _ *bool = &(&cmd_selfware_node_show.Logs{Timestamps: new(cmd_selfware_node_show.Logs).Timestamps}).Timestamps
var _ *int = &(&cmd_selfware_node_show.Logs{PathWidth: new(cmd_selfware_node_show.Logs).PathWidth}).PathWidth
var _ func(*cmd_selfware_node_show.Logs, string, api.LogLine) error = (*cmd_selfware_node_show.Logs).Print
var _ func([]api.NodeStatus) string = cmd_selfware_node_show.NoMajority
var _ func(io.Writer, []api.NodeStatus, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Nodes
var _ func(io.Writer, []api.Peer, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Peers
var _ func(io.Writer, api.Plan, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Plan
var _ func(io.Writer, []api.Port, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Ports
var _ func(io.Writer, view.Preview, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Preview
var _ func(io.Writer, view.Overview, int, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Problems
var _ func(io.Writer, cmd_selfware_node_replay.Report, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Replay
var _ func(api.JobRun) string = cmd_selfware_node_show.RunEnd
var _ func(io.Writer, []simulate.Schedule, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Schedules
var _ func(io.Writer, simulate.Report, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Simulation
var _ func(io.Writer, api.Status, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Status
var _ func(io.Writer, api.Status, view.Overview, cmd_selfware_node_show.Style) = cmd_selfware_node_show.StatusWith
var _ = isComparable[cmd_selfware_node_show.Style]
var _ *bool = &(&cmd_selfware_node_show.Style{Color: new(cmd_selfware_node_show.Style).Color}).Color
var _ *time.Time = &(&cmd_selfware_node_show.Style{Now: new(cmd_selfware_node_show.Style).Now}).Now
var _ *bool = &(&cmd_selfware_node_show.Style{Person: new(cmd_selfware_node_show.Style).Person}).Person
var _ *cmd_selfware_node_show.Dates = &(&cmd_selfware_node_show.Style{Dates: new(cmd_selfware_node_show.Style).Dates}).Dates
var _ func(io.Writer, api.TreeStatus, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Tree
var _ func(io.Writer, []api.TreeStatus, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Trees
var _ func(api.TreeStatus) string = cmd_selfware_node_show.Unsettled
var _ func(io.Writer, []api.FileVersion, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Versions
var _ *io.Writer = &(&cmd_selfware_node_show.Wait{W: new(cmd_selfware_node_show.Wait).W}).W
var _ *cmd_selfware_node_show.Style = &(&cmd_selfware_node_show.Wait{Style: new(cmd_selfware_node_show.Wait).Style}).Style
var _ *uint64 = &(&cmd_selfware_node_show.Wait{Index: new(cmd_selfware_node_show.Wait).Index}).Index
var _ *time.Duration = &(&cmd_selfware_node_show.Wait{Stable: new(cmd_selfware_node_show.Wait).Stable}).Stable
var _ *func(context.Context, string) (api.TreeStatus, error) = &(&cmd_selfware_node_show.Wait{Tree: new(cmd_selfware_node_show.Wait).Tree}).Tree
var _ *func(context.Context) ([]api.Event, error) = &(&cmd_selfware_node_show.Wait{Events: new(cmd_selfware_node_show.Wait).Events}).Events
var _ *func(string, string) []string = &(&cmd_selfware_node_show.Wait{LastLines: new(cmd_selfware_node_show.Wait).LastLines}).LastLines
var _ func(*cmd_selfware_node_show.Wait, context.Context, ...string) error = (*cmd_selfware_node_show.Wait).Settle
var _ func(io.Writer, api.Why, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Why
var _ = isComparable[cmd_selfware_node_top.Config]
var _ **api_client.Client = &(&cmd_selfware_node_top.Config{Client: new(cmd_selfware_node_top.Config).Client}).Client
var _ *string = &(&cmd_selfware_node_top.Config{By: new(cmd_selfware_node_top.Config).By}).By
var _ *bool = &(&cmd_selfware_node_top.Config{ReadOnly: new(cmd_selfware_node_top.Config).ReadOnly}).ReadOnly
var _ *bool = &(&cmd_selfware_node_top.Config{Color: new(cmd_selfware_node_top.Config).Color}).Color
var _ **os.File = &(&cmd_selfware_node_top.Config{In: new(cmd_selfware_node_top.Config).In}).In
var _ **os.File = &(&cmd_selfware_node_top.Config{Out: new(cmd_selfware_node_top.Config).Out}).Out
var _ func(context.Context, cmd_selfware_node_top.Config, io.Writer) error = cmd_selfware_node_top.Once
var _ func(context.Context, cmd_selfware_node_top.Config) error = cmd_selfware_node_top.Run
var _ *embed.FS = &deploy.Units
var _ *doctor.Report = &(&doctor.Callback{Report: new(doctor.Callback).Report}).Report
var _ *[]byte = &(&doctor.Callback{Small: new(doctor.Callback).Small}).Small
var _ *[]byte = &(&doctor.Callback{Large: new(doctor.Callback).Large}).Large
var _ *[]byte = &(&doctor.Callback{Greeting: new(doctor.Callback).Greeting}).Greeting
var _ func(doctor.Callback, net.IP) doctor.Prober = (doctor.Callback).Prober
var _ func(context.Context, []string, func(ctx context.Context, node string) (doctor.Report, error)) ([]doctor.Report, []doctor.Finding) = doctor.Collect
var _ func([]doctor.Report) []doctor.Finding = doctor.Compare
var _ *error = &doctor.ErrTooOld
var _ = isComparable[doctor.Finding]
var _ *doctor.Level = &(&doctor.Finding{Level: new(doctor.Finding).Level}).Level
var _ *string = &(&doctor.Finding{Check: new(doctor.Finding).Check}).Check
var _ *string = &(&doctor.Finding{Node: new(doctor.Finding).Node}).Node
var _ *string = &(&doctor.Finding{Text: new(doctor.Finding).Text}).Text
var _ *string = &(&doctor.Finding{Remedy: new(doctor.Finding).Remedy}).Remedy
var _ func(doctor.Finding, string, ...any) doctor.Finding = (doctor.Finding).Mend
var _ func(doctor.Finding, string) doctor.Finding = (doctor.Finding).On
var _ func(doctor.Level, string, string, ...any) doctor.Finding = doctor.Found
var _ func() string = doctor.Goroutines
var _ = isComparable[doctor.Level]
var _ = isString[doctor.Level]
var _ func(netip.AddrPort) (*doctor.StandIn, error) = doctor.Listen
var _ = isComparable[doctor.Machine]
var _ *string = &(&doctor.Machine{Root: new(doctor.Machine).Root}).Root
var _ *string = &(&doctor.Machine{Dir: new(doctor.Machine).Dir}).Dir
var _ *string = &(&doctor.Machine{Cgroup: new(doctor.Machine).Cgroup}).Cgroup
var _ *bool = &(&doctor.Machine{Delegated: new(doctor.Machine).Delegated}).Delegated
var _ *bool = &(&doctor.Machine{InNode: new(doctor.Machine).InNode}).InNode
var _ func(doctor.Machine) doctor.Report = (doctor.Machine).Begin
var _ func(doctor.Machine, context.Context, doctor.Prober, []doctor.Peer) doctor.Report = (doctor.Machine).Examine
var _ func(doctor.Machine) string = (doctor.Machine).System
var _ func(doctor.Machine) string = (doctor.Machine).Unit
var _ = isComparable[doctor.NodeDetails]
var _ *string = &(&doctor.NodeDetails{Log: new(doctor.NodeDetails).Log}).Log
var _ *string = &(&doctor.NodeDetails{LogError: new(doctor.NodeDetails).LogError}).LogError
var _ *string = &(&doctor.NodeDetails{Goroutines: new(doctor.NodeDetails).Goroutines}).Goroutines
var _ *string = &(&doctor.NodeDetails{System: new(doctor.NodeDetails).System}).System
var _ *string = &(&doctor.NodeDetails{Metrics: new(doctor.NodeDetails).Metrics}).Metrics
var _ = isComparable[doctor.Peer]
var _ *string = &(&doctor.Peer{Name: new(doctor.Peer).Name}).Name
var _ *netip.AddrPort = &(&doctor.Peer{Cluster: new(doctor.Peer).Cluster}).Cluster
var _ *bool = &(&doctor.Peer{NoGossip: new(doctor.Peer).NoGossip}).NoGossip
var _ = isComparable[doctor.PortProbe]
var _ *string = &(&doctor.PortProbe{To: new(doctor.PortProbe).To}).To
var _ *string = &(&doctor.PortProbe{Service: new(doctor.PortProbe).Service}).Service
var _ *string = &(&doctor.PortProbe{Network: new(doctor.PortProbe).Network}).Network
var _ *uint16 = &(&doctor.PortProbe{Port: new(doctor.PortProbe).Port}).Port
var _ *string = &(&doctor.PortProbe{Result: new(doctor.PortProbe).Result}).Result
var _ *net.IP = &(&doctor.Prober{From: new(doctor.Prober).From}).From
var _ *func(int) []byte = &(&doctor.Prober{Ping: new(doctor.Prober).Ping}).Ping
var _ *[]byte = &(&doctor.Prober{Greeting: new(doctor.Prober).Greeting}).Greeting
var _ func(doctor.Prober, context.Context, []doctor.Peer) []doctor.PortProbe = (doctor.Prober).Probe
var _ *string = &(&doctor.Report{Node: new(doctor.Report).Node}).Node
var _ *string = &(&doctor.Report{Version: new(doctor.Report).Version}).Version
var _ *string = &(&doctor.Report{Machine: new(doctor.Report).Machine}).Machine
var _ *string = &(&doctor.Report{Boot: new(doctor.Report).Boot}).Boot
var _ *bool = &(&doctor.Report{Relay: new(doctor.Report).Relay}).Relay
var _ *time.Time = &(&doctor.Report{Began: new(doctor.Report).Began}).Began
var _ *time.Time = &(&doctor.Report{Ended: new(doctor.Report).Ended}).Ended
var _ *time.Time = &(&doctor.Report{Asked: new(doctor.Report).Asked}).Asked
var _ *time.Time = &(&doctor.Report{Answered: new(doctor.Report).Answered}).Answered
var _ *[]doctor.Finding = &(&doctor.Report{Findings: new(doctor.Report).Findings}).Findings
var _ *[]doctor.PortProbe = &(&doctor.Report{Probes: new(doctor.Report).Probes}).Probes
var _ doctor.StandIn
var _ func(*doctor.StandIn) = (*doctor.StandIn).Close
var _ = isComparable[fence.File]
var _ = isComparable[fence.Guard]
var _ = isComparable[fence.Memory]
var _ = isComparable[fence.StaleError]
var _ = isComparable[fence.Token]
var _ *bool = &(&fsm.Access{Closed: new(fsm.Access).Closed}).Closed
var _ *[]access.Grant = &(&fsm.Access{Grants: new(fsm.Access).Grants}).Grants
var _ *[]fsm.WorkerToken = &(&fsm.Access{WorkerTokens: new(fsm.Access).WorkerTokens}).WorkerTokens
var _ func(*fsm.Access, []byte, time.Duration) int = (*fsm.Access).WorkerToken
var _ *bool = &(&fsm.AccessChange{Close: new(fsm.AccessChange).Close}).Close
var _ **access.Grant = &(&fsm.AccessChange{Put: new(fsm.AccessChange).Put}).Put
var _ *string = &(&fsm.AccessChange{Remove: new(fsm.AccessChange).Remove}).Remove
var _ *[]byte = &(&fsm.AccessChange{Accept: new(fsm.AccessChange).Accept}).Accept
var _ *[]byte = &(&fsm.AccessChange{Hash: new(fsm.AccessChange).Hash}).Hash
var _ *[]string = &(&fsm.AccessChange{Used: new(fsm.AccessChange).Used}).Used
var _ **fsm.WorkerToken = &(&fsm.AccessChange{WorkerToken: new(fsm.AccessChange).WorkerToken}).WorkerToken
var _ **fsm.Enrollment = &(&fsm.AccessChange{Enroll: new(fsm.AccessChange).Enroll}).Enroll
var _ = isComparable[fsm.Awaited]
var _ = isComparable[fsm.Circuit]
var _ *[]tree.ChildEvent = &(&fsm.Command{Events: new(fsm.Command).Events}).Events
var _ *[]tree.Assign = &(&fsm.Command{Assign: new(fsm.Command).Assign}).Assign
var _ **tree.Spec = &(&fsm.Command{Tree: new(fsm.Command).Tree}).Tree
var _ *string = &(&fsm.Command{Worker: new(fsm.Command).Worker}).Worker
var _ *[]fsm.Command = &(&fsm.Command{Batch: new(fsm.Command).Batch}).Batch
var _ **fsm.Evict = &(&fsm.Command{Evict: new(fsm.Command).Evict}).Evict
var _ **fsm.AccessChange = &(&fsm.Command{Access: new(fsm.Command).Access}).Access
var _ **fsm.KeysChange = &(&fsm.Command{Keys: new(fsm.Command).Keys}).Keys
var _ **fsm.SecretChange = &(&fsm.Command{Secret: new(fsm.Command).Secret}).Secret
var _ **fsm.NotifyChange = &(&fsm.Command{Notify: new(fsm.Command).Notify}).Notify
var _ **tree.JobTick = &(&fsm.Command{Tick: new(fsm.Command).Tick}).Tick
var _ **tree.RunJob = &(&fsm.Command{Run: new(fsm.Command).Run}).Run
var _ func(*fsm.Command) int = (*fsm.Command).Inputs
var _ func(*fsm.Command, int) error = (*fsm.Command).Lower
var _ func(*fsm.Command) fsm.Need = (*fsm.Command).Needs
var _ = isComparable[fsm.Count]
var _ *tree.Verdict = &(&fsm.Count{Verdict: new(fsm.Count).Verdict}).Verdict
var _ *string = &(&fsm.Count{Cause: new(fsm.Count).Cause}).Cause
var _ *uint64 = &(&fsm.Count{Total: new(fsm.Count).Total}).Total
var _ *uint64 = &(&fsm.Count{Index: new(fsm.Count).Index}).Index
var _ *int64 = &(&fsm.Count{Wall: new(fsm.Count).Wall}).Wall
var _ func([]byte) (fsm.Saved, error) = fsm.Describe
var _ func([]byte, []byte) []string = fsm.Differences
var _ = isComparable[fsm.Diverged]
var _ *uint64 = &(&fsm.Diverged{Told: new(fsm.Diverged).Told}).Told
var _ *[]byte = &(&fsm.Enrollment{Token: new(fsm.Enrollment).Token}).Token
var _ *string = &(&fsm.Enrollment{ID: new(fsm.Enrollment).ID}).ID
var _ *string = &(&fsm.Enrollment{Name: new(fsm.Enrollment).Name}).Name
var _ *[]byte = &(&fsm.Enrollment{Key: new(fsm.Enrollment).Key}).Key
var _ *string = &(&fsm.Envelope{Node: new(fsm.Envelope).Node}).Node
var _ *[]byte = &(&fsm.Envelope{Key: new(fsm.Envelope).Key}).Key
var _ *[]byte = &(&fsm.Envelope{Ephemeral: new(fsm.Envelope).Ephemeral}).Ephemeral
var _ *[]byte = &(&fsm.Envelope{Data: new(fsm.Envelope).Data}).Data
var _ *string = &(&fsm.Evict{Node: new(fsm.Evict).Node}).Node
var _ *string = &(&fsm.Evict{Why: new(fsm.Evict).Why}).Why
var _ *[]tree.Ref = &(&fsm.Evict{Lives: new(fsm.Evict).Lives}).Lives
var _ fsm.Image
var _ func(*fsm.Image, io.Writer) error = (*fsm.Image).Encode
var _ func(*fsm.Image) = (*fsm.Image).Release
var _ = isComparable[fsm.Init]
var _ *uint64 = &(&fsm.Keys{Version: new(fsm.Keys).Version}).Version
var _ *uint64 = &(&fsm.Keys{State: new(fsm.Keys).State}).State
var _ *[][]byte = &(&fsm.Keys{CA: new(fsm.Keys).CA}).CA
var _ *[]fsm.Sealed = &(&fsm.Keys{Sealed: new(fsm.Keys).Sealed}).Sealed
var _ *[]byte = &(&fsm.Keys{Recovery: new(fsm.Keys).Recovery}).Recovery
var _ *[]byte = &(&fsm.Keys{Envelope: new(fsm.Keys).Envelope}).Envelope
var _ *bool = &(&fsm.Keys{Locked: new(fsm.Keys).Locked}).Locked
var _ func(*fsm.Keys, string) bool = (*fsm.Keys).Has
var _ func(*fsm.Keys, *fsm.Node) []byte = (*fsm.Keys).Recipient
var _ *uint64 = &(&fsm.KeysChange{From: new(fsm.KeysChange).From}).From
var _ **fsm.Keys = &(&fsm.KeysChange{Next: new(fsm.KeysChange).Next}).Next
var _ *[]fsm.Envelope = &(&fsm.KeysChange{Envelopes: new(fsm.KeysChange).Envelopes}).Envelopes
var _ = isComparable[fsm.Kind]
var _ = isComparable[fsm.Lack]
var _ *tree.Prerequisites = &(&fsm.Lack{Of: new(fsm.Lack).Of}).Of
var _ *string = &(&fsm.Lack{Path: new(fsm.Lack).Path}).Path
var _ *string = &(&fsm.Lack{Why: new(fsm.Lack).Why}).Why
var _ *time.Duration = &(&fsm.Lack{At: new(fsm.Lack).At}).At
var _ interface{ NeedsLevel() fsm.Need } = fsm.Leveled(nil)
var _ func(*fsm.Machine, *fsm.Machine) = (*fsm.Machine).Adopt
var _ func(*fsm.Machine, *fsm.Diverged) = (*fsm.Machine).Convict
var _ func(*fsm.Machine) = (*fsm.Machine).ForgetChanged
var _ func(*fsm.Machine) *fsm.Image = (*fsm.Machine).Image
var _ func(*fsm.Machine) *fsm.Diverged = (*fsm.Machine).Odd
var _ func(*fsm.Machine, io.Reader) error = (*fsm.Machine).RestoreFrom
var _ func(*fsm.Machine) *fsm.Roster = (*fsm.Machine).Roster
var _ func(*fsm.Machine) uint64 = (*fsm.Machine).Split
var _ func(*fsm.Machine, string, []byte, time.Duration, time.Duration) ([]byte, error) = (*fsm.Machine).SuccessorBy
var _ *[]string = &fsm.MoveCauses
var _ *tree.Need = (*fsm.Need)(nil)
var _ func(int) *fsm.Machine = fsm.NewAt
var _ *bool = &(&fsm.Node{Stopping: new(fsm.Node).Stopping}).Stopping
var _ *bool = &(&fsm.Node{Forgotten: new(fsm.Node).Forgotten}).Forgotten
var _ *[]fsm.Lack = &(&fsm.Node{Lacks: new(fsm.Node).Lacks}).Lacks
var _ *bool = &(&fsm.Node{Worker: new(fsm.Node).Worker}).Worker
var _ *[]byte = &(&fsm.Node{Ephemeral: new(fsm.Node).Ephemeral}).Ephemeral
var _ *[]byte = &(&fsm.Node{Key: new(fsm.Node).Key}).Key
var _ *[]byte = &(&fsm.Node{Envelope: new(fsm.Node).Envelope}).Envelope
var _ func(*fsm.Node, time.Duration) []fsm.Lack = (*fsm.Node).Lacking
var _ func(*fsm.Node) bool = (*fsm.Node).NeverStarted
var _ = isComparable[fsm.NodePause]
var _ = isComparable[fsm.NodeRef]
var _ = isComparable[fsm.NodeState]
var _ *[]tree.Ref = &(&fsm.NodeUp{Lives: new(fsm.NodeUp).Lives}).Lives
var _ *string = &(&fsm.NodeUp{Follows: new(fsm.NodeUp).Follows}).Follows
var _ *[]byte = &(&fsm.NodeUp{Key: new(fsm.NodeUp).Key}).Key
var _ *[]byte = &(&fsm.NodeUp{Envelope: new(fsm.NodeUp).Envelope}).Envelope
var _ *uint64 = &(&fsm.NodeUp{StateKey: new(fsm.NodeUp).StateKey}).StateKey
var _ *[]byte = &(&fsm.NodeUp{Ephemeral: new(fsm.NodeUp).Ephemeral}).Ephemeral
var _ *bool = &(&fsm.NodeUp{Worker: new(fsm.NodeUp).Worker}).Worker
var _ *string = &(&fsm.Notify{Format: new(fsm.Notify).Format}).Format
var _ *fsm.Sealed = &(&fsm.Notify{URL: new(fsm.Notify).URL}).URL
var _ *string = &(&fsm.Notify{Dashboard: new(fsm.Notify).Dashboard}).Dashboard
var _ *string = &(&fsm.Notify{Outbox: new(fsm.Notify).Outbox}).Outbox
var _ = isComparable[fsm.NotifyChange]
var _ **fsm.Notify = &(&fsm.NotifyChange{Set: new(fsm.NotifyChange).Set}).Set
var _ *uint64 = &(&fsm.NotifyChange{Version: new(fsm.NotifyChange).Version}).Version
var _ *string = &(&fsm.NotifyChange{Outbox: new(fsm.NotifyChange).Outbox}).Outbox
var _ = isComparable[fsm.PauseNode]
var _ func(tree.Ref, tree.Ref) int = fsm.QueueOrder
var _ = isComparable[fsm.Record]
var _ **tree.Decision = &(&fsm.Record{Decision: new(fsm.Record).Decision}).Decision
var _ func(fsm.Record) fsm.Record = (fsm.Record).InWords
var _ *[]string = &fsm.RestartCauses
var _ *[]tree.Decision = &(&fsm.Result{Decisions: new(fsm.Result).Decisions}).Decisions
var _ func(fsm.Result) fsm.Result = (fsm.Result).InWords
var _ fsm.Roster
var _ func(*fsm.Roster) int = (*fsm.Roster).Alive
var _ func(*fsm.Roster) []*fsm.Node = (*fsm.Roster).All
var _ func(*fsm.Roster) []*fsm.Node = (*fsm.Roster).Lost
var _ func(*fsm.Roster, string) *fsm.Node = (*fsm.Roster).Node
var _ *string = &(&fsm.Saved{ClusterID: new(fsm.Saved).ClusterID}).ClusterID
var _ *int = &(&fsm.Saved{Level: new(fsm.Saved).Level}).Level
var _ *uint64 = &(&fsm.Saved{Index: new(fsm.Saved).Index}).Index
var _ *time.Time = &(&fsm.Saved{At: new(fsm.Saved).At}).At
var _ *[]string = &(&fsm.Saved{Trees: new(fsm.Saved).Trees}).Trees
var _ *[]string = &(&fsm.Saved{Secrets: new(fsm.Saved).Secrets}).Secrets
var _ *bool = &(&fsm.Saved{Recoverable: new(fsm.Saved).Recoverable}).Recoverable
var _ func([]byte) (fsm.Keys, []fsm.Sealed, error) = fsm.SavedKeys
var _ = isComparable[fsm.Scale]
var _ *string = &(&fsm.Sealed{Name: new(fsm.Sealed).Name}).Name
var _ *uint64 = &(&fsm.Sealed{Version: new(fsm.Sealed).Version}).Version
var _ *uint64 = &(&fsm.Sealed{Key: new(fsm.Sealed).Key}).Key
var _ *[]byte = &(&fsm.Sealed{Data: new(fsm.Sealed).Data}).Data
var _ *string = &(&fsm.SecretChange{Name: new(fsm.SecretChange).Name}).Name
var _ *uint64 = &(&fsm.SecretChange{Key: new(fsm.SecretChange).Key}).Key
var _ *[]byte = &(&fsm.SecretChange{Data: new(fsm.SecretChange).Data}).Data
var _ func(uint64) *link.Sum = fsm.Split
var _ func(tree.Spec) string = fsm.Tag
var _ = isComparable[fsm.Type]
var _ func(fsm.Type) fsm.Need = (fsm.Type).NeedsLevel
var _ = isComparable[fsm.Used]
var _ = isComparable[fsm.Verb]
var _ *bool = &(&fsm.Verb{Group: new(fsm.Verb).Group}).Group
var _ *int = &(&fsm.Verb{Version: new(fsm.Verb).Version}).Version
var _ = isComparable[fsm.View]
var _ func(fsm.View) *fsm.Access = (fsm.View).Access
var _ func(fsm.View, string) *tree.Address = (fsm.View).Address
var _ func(fsm.View) map[string]bool = (fsm.View).AllLeased
var _ func(fsm.View, uint64) []string = (fsm.View).ChangedSince
var _ func(fsm.View, *tree.Spec) error = (fsm.View).Circle
var _ func(fsm.View, string, tree.Verdict, string) fsm.Count = (fsm.View).Count
var _ func(fsm.View, func(supervisor.Job)) = (fsm.View).EachJob
var _ func(fsm.View, tree.Prerequisites) bool = (fsm.View).Elsewhere
var _ func(fsm.View, int) []string = (fsm.View).Gone
var _ func(fsm.View, string) (supervisor.Job, bool) = (fsm.View).Job
var _ func(fsm.View) *fsm.Keys = (fsm.View).Keys
var _ func(fsm.View) uint64 = (fsm.View).LastLeft
var _ func(fsm.View, string, string) (time.Duration, bool) = (fsm.View).LastOfNode
var _ func(fsm.View) int64 = (fsm.View).LastRecord
var _ func(fsm.View) int = (fsm.View).Level
var _ func(fsm.View) map[string][]string = (fsm.View).Listens
var _ func(fsm.View, string) bool = (fsm.View).LockedOut
var _ func(fsm.View) fsm.Notify = (fsm.View).Notify
var _ func(fsm.View, string) (string, tree.Order, bool) = (fsm.View).Order
var _ func(fsm.View, string) []tree.Order = (fsm.View).Orders
var _ func(fsm.View, int) []tree.Request = (fsm.View).Pending
var _ func(fsm.View) []tree.Ref = (fsm.View).Queue
var _ func(fsm.View, *tree.Spec, map[string]*tree.Spec) error = (fsm.View).Refusal
var _ func(fsm.View, string) (tree.Request, bool) = (fsm.View).Request
var _ func(fsm.View, *tree.Request) string = (fsm.View).ResolveUses
var _ func(fsm.View) uint64 = (fsm.View).RoomAt
var _ func(fsm.View) *fsm.Roster = (fsm.View).Roster
var _ func(fsm.View, string) (fsm.Sealed, bool) = (fsm.View).Secret
var _ func(fsm.View) []fsm.Sealed = (fsm.View).Secrets
var _ func(fsm.View) []fsm.Record = (fsm.View).StoredRecords
var _ func(fsm.View) []string = (fsm.View).Timed
var _ func(fsm.View, time.Duration) int64 = (fsm.View).WallAt
var _ *[]byte = &(&fsm.WorkerToken{Hash: new(fsm.WorkerToken).Hash}).Hash
var _ *map[string]string = &(&fsm.WorkerToken{Labels: new(fsm.WorkerToken).Labels}).Labels
var _ *time.Duration = &(&fsm.WorkerToken{Until: new(fsm.WorkerToken).Until}).Until
var _ *bool = &(&fsm.WorkerToken{Once: new(fsm.WorkerToken).Once}).Once
var _ function.Func = *new(func(context.Context, function.Life) error)
var _ func(*function_table.Table, tree.Ref, *tree.Program) = (*function_table.Table).SetStop
var _ func(*function_table.Table, tree.Ref) = (*function_table.Table).Settle
var _ func(*function_table.Table, tree.Ref, string) = (*function_table.Table).Stop
var _ func(*gossip.Gossip, int) []byte = (*gossip.Gossip).Ping
var _ func(*gossip.Gossip) int = (*gossip.Gossip).Score
var _ func(*gossip.Gossip, []byte, []byte) error = (*gossip.Gossip).UseKeys
var _ func(string) []byte = gossip.Greeting
var _ *link_lineage.Lineage = &(&gossip.Meta{Lineage: new(gossip.Meta).Lineage}).Lineage
var _ = isComparable[gossip.Profile]
var _ = isComparable[gossip.State]
var _ = isComparable[gossip.Timings]
var _ func(*jepsen_lite_check.Input) ([]jepsen_lite_check.Verdict, error) = jepsen_lite_check.All
var _ = isComparable[jepsen_lite_check.Bounds]
var _ *time.Duration = &(&jepsen_lite_check.Bounds{Exclusive: new(jepsen_lite_check.Bounds).Exclusive}).Exclusive
var _ *time.Duration = &(&jepsen_lite_check.Bounds{Other: new(jepsen_lite_check.Bounds).Other}).Other
var _ *time.Duration = &(&jepsen_lite_check.Bounds{Final: new(jepsen_lite_check.Bounds).Final}).Final
var _ *time.Duration = &(&jepsen_lite_check.Bounds{Unready: new(jepsen_lite_check.Bounds).Unready}).Unready
var _ *time.Duration = &(&jepsen_lite_check.Bounds{Ready: new(jepsen_lite_check.Bounds).Ready}).Ready
var _ func(string) jepsen_lite_check.Bounds = jepsen_lite_check.BoundsOf
var _ *string = &(&jepsen_lite_check.Checker{Name: new(jepsen_lite_check.Checker).Name}).Name
var _ *string = &(&jepsen_lite_check.Checker{Promise: new(jepsen_lite_check.Checker).Promise}).Promise
var _ *string = &(&jepsen_lite_check.Checker{Line: new(jepsen_lite_check.Checker).Line}).Line
var _ func(jepsen_lite_check.Checker, *jepsen_lite_check.Input) jepsen_lite_check.Verdict = (jepsen_lite_check.Checker).Check
var _ func() []jepsen_lite_check.Checker = jepsen_lite_check.Checkers
var _ = isComparable[jepsen_lite_check.Count]
var _ *string = &(&jepsen_lite_check.Count{Name: new(jepsen_lite_check.Count).Name}).Name
var _ *int64 = &(&jepsen_lite_check.Count{N: new(jepsen_lite_check.Count).N}).N
var _ func(string) (jepsen_lite_check.Checker, bool) = jepsen_lite_check.Find
var _ *jepsen_lite_history.Run = &(&jepsen_lite_check.Input{Run: new(jepsen_lite_check.Input).Run}).Run
var _ *[]jepsen_lite_history.Op = &(&jepsen_lite_check.Input{Ops: new(jepsen_lite_check.Input).Ops}).Ops
var _ *[]jepsen_lite_history.Fault = &(&jepsen_lite_check.Input{Faults: new(jepsen_lite_check.Input).Faults}).Faults
var _ *[]jepsen_lite_history.Beat = &(&jepsen_lite_check.Input{Beats: new(jepsen_lite_check.Input).Beats}).Beats
var _ *[]jepsen_lite_history.Attempt = &(&jepsen_lite_check.Input{Attempts: new(jepsen_lite_check.Input).Attempts}).Attempts
var _ *[]jepsen_lite_history.Seen = &(&jepsen_lite_check.Input{Seen: new(jepsen_lite_check.Input).Seen}).Seen
var _ *[]jepsen_lite_history.Sample = &(&jepsen_lite_check.Input{Samples: new(jepsen_lite_check.Input).Samples}).Samples
var _ *[]jepsen_lite_history.Probe = &(&jepsen_lite_check.Input{Probes: new(jepsen_lite_check.Input).Probes}).Probes
var _ *[]jepsen_lite_history.Exchange = &(&jepsen_lite_check.Input{Exchanges: new(jepsen_lite_check.Input).Exchanges}).Exchanges
var _ *jepsen_lite_history.Log = &(&jepsen_lite_check.Input{Log: new(jepsen_lite_check.Input).Log}).Log
var _ *[]jepsen_lite_check.Line = &(&jepsen_lite_check.Input{Lines: new(jepsen_lite_check.Input).Lines}).Lines
var _ *[]jepsen_lite_check.Leader = &(&jepsen_lite_check.Input{Leaders: new(jepsen_lite_check.Input).Leaders}).Leaders
var _ *int = &(&jepsen_lite_check.Input{Read: new(jepsen_lite_check.Input).Read}).Read
var _ func(*jepsen_lite_check.Input) []jepsen_lite_check.Lane = (*jepsen_lite_check.Input).Lanes
var _ func(*jepsen_lite_check.Input) ([]jepsen_lite_history.Time, []time.Duration) = (*jepsen_lite_check.Input).Latencies
var _ func(*jepsen_lite_check.Input, time.Duration) ([]int, []int, []int) = (*jepsen_lite_check.Input).Rates
var _ func(*jepsen_lite_check.Input) []jepsen_lite_check.Recovery = (*jepsen_lite_check.Input).Recoveries
var _ func(*jepsen_lite_check.Input) (map[string][]porcupine.Operation, int, int) = (*jepsen_lite_check.Input).Registers
var _ = isComparable[jepsen_lite_check.Lane]
var _ *string = &(&jepsen_lite_check.Lane{Child: new(jepsen_lite_check.Lane).Child}).Child
var _ *string = &(&jepsen_lite_check.Lane{Node: new(jepsen_lite_check.Lane).Node}).Node
var _ *uint64 = &(&jepsen_lite_check.Lane{Epoch: new(jepsen_lite_check.Lane).Epoch}).Epoch
var _ *jepsen_lite_history.Time = &(&jepsen_lite_check.Lane{From: new(jepsen_lite_check.Lane).From}).From
var _ *jepsen_lite_history.Time = &(&jepsen_lite_check.Lane{To: new(jepsen_lite_check.Lane).To}).To
var _ = isComparable[jepsen_lite_check.Leader]
var _ *string = &(&jepsen_lite_check.Leader{Node: new(jepsen_lite_check.Leader).Node}).Node
var _ *uint64 = &(&jepsen_lite_check.Leader{Term: new(jepsen_lite_check.Leader).Term}).Term
var _ = isComparable[jepsen_lite_check.Line]
var _ *string = &(&jepsen_lite_check.Line{Node: new(jepsen_lite_check.Line).Node}).Node
var _ *string = &(&jepsen_lite_check.Line{Text: new(jepsen_lite_check.Line).Text}).Text
var _ func(string) (*jepsen_lite_check.Input, error) = jepsen_lite_check.Load
var _ func() porcupine.Model = jepsen_lite_check.Model
var _ = isComparable[jepsen_lite_check.Recovery]
var _ *string = &(&jepsen_lite_check.Recovery{Nemesis: new(jepsen_lite_check.Recovery).Nemesis}).Nemesis
var _ *bool = &(&jepsen_lite_check.Recovery{Exclusive: new(jepsen_lite_check.Recovery).Exclusive}).Exclusive
var _ *int = &(&jepsen_lite_check.Recovery{N: new(jepsen_lite_check.Recovery).N}).N
var _ *time.Duration = &(&jepsen_lite_check.Recovery{Median: new(jepsen_lite_check.Recovery).Median}).Median
var _ *time.Duration = &(&jepsen_lite_check.Recovery{Max: new(jepsen_lite_check.Recovery).Max}).Max
var _ *string = &(&jepsen_lite_check.Verdict{Checker: new(jepsen_lite_check.Verdict).Checker}).Checker
var _ *string = &(&jepsen_lite_check.Verdict{Promise: new(jepsen_lite_check.Verdict).Promise}).Promise
var _ *bool = &(&jepsen_lite_check.Verdict{Valid: new(jepsen_lite_check.Verdict).Valid}).Valid
var _ *[]jepsen_lite_check.Count = &(&jepsen_lite_check.Verdict{Counts: new(jepsen_lite_check.Verdict).Counts}).Counts
var _ *[]string = &(&jepsen_lite_check.Verdict{Findings: new(jepsen_lite_check.Verdict).Findings}).Findings
var _ *int = &(&jepsen_lite_check.Verdict{More: new(jepsen_lite_check.Verdict).More}).More
var _ func(*jepsen_lite_check.Verdict, string) int64 = (*jepsen_lite_check.Verdict).Get
var _ = isComparable[jepsen_lite_clock.Fault]
var _ *time.Duration = &(&jepsen_lite_clock.Fault{Wall: new(jepsen_lite_clock.Fault).Wall}).Wall
var _ *time.Duration = &(&jepsen_lite_clock.Fault{Mono: new(jepsen_lite_clock.Fault).Mono}).Mono
var _ *int64 = &(&jepsen_lite_clock.Fault{Rate: new(jepsen_lite_clock.Fault).Rate}).Rate
var _ func(string) (*jepsen_lite_clock.Page, error) = jepsen_lite_clock.Open
var _ func(string, string) (string, error) = jepsen_lite_clock.Overlay
var _ jepsen_lite_clock.Page
var _ func(*jepsen_lite_clock.Page) time.Duration = (*jepsen_lite_clock.Page).Ahead
var _ func(*jepsen_lite_clock.Page) error = (*jepsen_lite_clock.Page).Close
var _ func(*jepsen_lite_clock.Page) uint64 = (*jepsen_lite_clock.Page).Reads
var _ func(*jepsen_lite_clock.Page, jepsen_lite_clock.Fault) = (*jepsen_lite_clock.Page).Set
var _ func(time.Time) jepsen_lite_history.Time = jepsen_lite_history.At
var _ = isComparable[jepsen_lite_history.Attempt]
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Attempt{Time: new(jepsen_lite_history.Attempt).Time}).Time
var _ *int = &(&jepsen_lite_history.Attempt{Life: new(jepsen_lite_history.Attempt).Life}).Life
var _ *string = &(&jepsen_lite_history.Attempt{Child: new(jepsen_lite_history.Attempt).Child}).Child
var _ *uint64 = &(&jepsen_lite_history.Attempt{Generation: new(jepsen_lite_history.Attempt).Generation}).Generation
var _ *uint64 = &(&jepsen_lite_history.Attempt{Epoch: new(jepsen_lite_history.Attempt).Epoch}).Epoch
var _ *bool = &(&jepsen_lite_history.Attempt{Accepted: new(jepsen_lite_history.Attempt).Accepted}).Accepted
var _ *uint64 = &(&jepsen_lite_history.Attempt{Value: new(jepsen_lite_history.Attempt).Value}).Value
var _ = isComparable[jepsen_lite_history.Beat]
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Beat{Time: new(jepsen_lite_history.Beat).Time}).Time
var _ *jepsen_lite_history.BeatType = &(&jepsen_lite_history.Beat{Type: new(jepsen_lite_history.Beat).Type}).Type
var _ *int = &(&jepsen_lite_history.Beat{Life: new(jepsen_lite_history.Beat).Life}).Life
var _ *string = &(&jepsen_lite_history.Beat{Child: new(jepsen_lite_history.Beat).Child}).Child
var _ *uint64 = &(&jepsen_lite_history.Beat{Generation: new(jepsen_lite_history.Beat).Generation}).Generation
var _ *uint64 = &(&jepsen_lite_history.Beat{Epoch: new(jepsen_lite_history.Beat).Epoch}).Epoch
var _ *string = &(&jepsen_lite_history.Beat{Node: new(jepsen_lite_history.Beat).Node}).Node
var _ *string = &(&jepsen_lite_history.Beat{Boot: new(jepsen_lite_history.Beat).Boot}).Boot
var _ *int = &(&jepsen_lite_history.Beat{PID: new(jepsen_lite_history.Beat).PID}).PID
var _ *string = &(&jepsen_lite_history.Beat{Reason: new(jepsen_lite_history.Beat).Reason}).Reason
var _ *time.Duration = &(&jepsen_lite_history.Beat{Every: new(jepsen_lite_history.Beat).Every}).Every
var _ = isComparable[jepsen_lite_history.BeatType]
var _ = isString[jepsen_lite_history.BeatType]
var _ = isComparable[jepsen_lite_history.Child]
var _ *string = &(&jepsen_lite_history.Child{Path: new(jepsen_lite_history.Child).Path}).Path
var _ *bool = &(&jepsen_lite_history.Child{Exclusive: new(jepsen_lite_history.Child).Exclusive}).Exclusive
var _ *bool = &(&jepsen_lite_history.Child{Permanent: new(jepsen_lite_history.Child).Permanent}).Permanent
var _ *string = &(&jepsen_lite_history.Child{Group: new(jepsen_lite_history.Child).Group}).Group
var _ *int = &(&jepsen_lite_history.Child{Place: new(jepsen_lite_history.Child).Place}).Place
var _ *int = &(&jepsen_lite_history.Child{Restarts: new(jepsen_lite_history.Child).Restarts}).Restarts
var _ *time.Duration = &(&jepsen_lite_history.Child{Period: new(jepsen_lite_history.Child).Period}).Period
var _ = isComparable[jepsen_lite_history.Command]
var _ *uint64 = &(&jepsen_lite_history.Command{Index: new(jepsen_lite_history.Command).Index}).Index
var _ *string = &(&jepsen_lite_history.Command{Type: new(jepsen_lite_history.Command).Type}).Type
var _ *string = &(&jepsen_lite_history.Command{By: new(jepsen_lite_history.Command).By}).By
var _ *string = &(&jepsen_lite_history.Command{Request: new(jepsen_lite_history.Command).Request}).Request
var _ *string = &(&jepsen_lite_history.Command{Error: new(jepsen_lite_history.Command).Error}).Error
var _ func(string, string) (*jepsen_lite_history.Stream[string], error) = jepsen_lite_history.Create[string]
var _ *string = &(&jepsen_lite_history.Disk{Node: new(jepsen_lite_history.Disk).Node}).Node
var _ *uint64 = &(&jepsen_lite_history.Disk{First: new(jepsen_lite_history.Disk).First}).First
var _ *uint64 = &(&jepsen_lite_history.Disk{Last: new(jepsen_lite_history.Disk).Last}).Last
var _ *[]jepsen_lite_history.Entry = &(&jepsen_lite_history.Disk{Entries: new(jepsen_lite_history.Disk).Entries}).Entries
var _ *string = &(&jepsen_lite_history.Disk{State: new(jepsen_lite_history.Disk).State}).State
var _ *string = &(&jepsen_lite_history.Disk{Error: new(jepsen_lite_history.Disk).Error}).Error
var _ *jepsen_lite_history.EffectKind = &(&jepsen_lite_history.Effect{Kind: new(jepsen_lite_history.Effect).Kind}).Kind
var _ *[]string = &(&jepsen_lite_history.Effect{Nodes: new(jepsen_lite_history.Effect).Nodes}).Nodes
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Effect{From: new(jepsen_lite_history.Effect).From}).From
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Effect{To: new(jepsen_lite_history.Effect).To}).To
var _ *uint64 = &(&jepsen_lite_history.Effect{Index: new(jepsen_lite_history.Effect).Index}).Index
var _ = isComparable[jepsen_lite_history.EffectKind]
var _ = isString[jepsen_lite_history.EffectKind]
var _ = isComparable[jepsen_lite_history.End]
var _ *uint64 = &(&jepsen_lite_history.End{Index: new(jepsen_lite_history.End).Index}).Index
var _ *string = &(&jepsen_lite_history.End{Path: new(jepsen_lite_history.End).Path}).Path
var _ *tree.Epoch = &(&jepsen_lite_history.End{Epoch: new(jepsen_lite_history.End).Epoch}).Epoch
var _ *string = &(&jepsen_lite_history.End{Type: new(jepsen_lite_history.End).Type}).Type
var _ *bool = &(&jepsen_lite_history.End{Decided: new(jepsen_lite_history.End).Decided}).Decided
var _ = isComparable[jepsen_lite_history.Entry]
var _ *uint64 = &(&jepsen_lite_history.Entry{Index: new(jepsen_lite_history.Entry).Index}).Index
var _ *uint64 = &(&jepsen_lite_history.Entry{Term: new(jepsen_lite_history.Entry).Term}).Term
var _ *string = &(&jepsen_lite_history.Entry{Hash: new(jepsen_lite_history.Entry).Hash}).Hash
var _ = isComparable[jepsen_lite_history.Exchange]
var _ *jepsen_lite_history.Request = &(&jepsen_lite_history.Exchange{Request: new(jepsen_lite_history.Exchange).Request}).Request
var _ *string = &(&jepsen_lite_history.Exchange{Node: new(jepsen_lite_history.Exchange).Node}).Node
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Exchange{Began: new(jepsen_lite_history.Exchange).Began}).Began
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Exchange{Ended: new(jepsen_lite_history.Exchange).Ended}).Ended
var _ *bool = &(&jepsen_lite_history.Exchange{Fresh: new(jepsen_lite_history.Exchange).Fresh}).Fresh
var _ *jepsen_lite_history.Reply = &(&jepsen_lite_history.Exchange{Reply: new(jepsen_lite_history.Exchange).Reply}).Reply
var _ *string = &(&jepsen_lite_history.Exchange{Error: new(jepsen_lite_history.Exchange).Error}).Error
var _ = isComparable[jepsen_lite_history.Exit]
var _ *string = &(&jepsen_lite_history.Exit{Node: new(jepsen_lite_history.Exit).Node}).Node
var _ *int = &(&jepsen_lite_history.Exit{Code: new(jepsen_lite_history.Exit).Code}).Code
var _ *bool = &(&jepsen_lite_history.Exit{Met: new(jepsen_lite_history.Exit).Met}).Met
var _ *string = &(&jepsen_lite_history.Fault{Nemesis: new(jepsen_lite_history.Fault).Nemesis}).Nemesis
var _ *string = &(&jepsen_lite_history.Fault{With: new(jepsen_lite_history.Fault).With}).With
var _ *string = &(&jepsen_lite_history.Fault{What: new(jepsen_lite_history.Fault).What}).What
var _ *[]string = &(&jepsen_lite_history.Fault{Nodes: new(jepsen_lite_history.Fault).Nodes}).Nodes
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Fault{Start: new(jepsen_lite_history.Fault).Start}).Start
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Fault{End: new(jepsen_lite_history.Fault).End}).End
var _ *map[string]uint64 = &(&jepsen_lite_history.Fault{Evidence: new(jepsen_lite_history.Fault).Evidence}).Evidence
var _ *bool = &(&jepsen_lite_history.Fault{Benign: new(jepsen_lite_history.Fault).Benign}).Benign
var _ *bool = &(&jepsen_lite_history.Fault{Clock: new(jepsen_lite_history.Fault).Clock}).Clock
var _ *bool = &(&jepsen_lite_history.Fault{Quorum: new(jepsen_lite_history.Fault).Quorum}).Quorum
var _ *bool = &(&jepsen_lite_history.Fault{Down: new(jepsen_lite_history.Fault).Down}).Down
var _ *bool = &(&jepsen_lite_history.Fault{Planned: new(jepsen_lite_history.Fault).Planned}).Planned
var _ *[]jepsen_lite_history.Effect = &(&jepsen_lite_history.Fault{Effects: new(jepsen_lite_history.Fault).Effects}).Effects
var _ *[]jepsen_lite_history.Exit = &(&jepsen_lite_history.Fault{Exits: new(jepsen_lite_history.Fault).Exits}).Exits
var _ func(jepsen_lite_history.Fault) string = (jepsen_lite_history.Fault).Name
var _ func(jepsen_lite_history.Fault) bool = (jepsen_lite_history.Fault).Real
var _ = isComparable[jepsen_lite_history.Kind]
var _ = isString[jepsen_lite_history.Kind]
var _ *map[string]bool = &jepsen_lite_history.Limits
var _ = isComparable[jepsen_lite_history.Listed]
var _ *string = &(&jepsen_lite_history.Listed{By: new(jepsen_lite_history.Listed).By}).By
var _ *string = &(&jepsen_lite_history.Listed{Kind: new(jepsen_lite_history.Listed).Kind}).Kind
var _ *string = &(&jepsen_lite_history.Listed{Node: new(jepsen_lite_history.Listed).Node}).Node
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Listed{From: new(jepsen_lite_history.Listed).From}).From
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Listed{To: new(jepsen_lite_history.Listed).To}).To
var _ func(string, string) ([]string, error) = jepsen_lite_history.Load[string]
var _ func(string, string) (string, error) = jepsen_lite_history.LoadOne[string]
var _ *[]jepsen_lite_history.Disk = &(&jepsen_lite_history.Log{Disks: new(jepsen_lite_history.Log).Disks}).Disks
var _ *uint64 = &(&jepsen_lite_history.Log{Common: new(jepsen_lite_history.Log).Common}).Common
var _ *map[string]string = &(&jepsen_lite_history.Log{Names: new(jepsen_lite_history.Log).Names}).Names
var _ *[]jepsen_lite_history.Command = &(&jepsen_lite_history.Log{Commands: new(jepsen_lite_history.Log).Commands}).Commands
var _ *[]jepsen_lite_history.End = &(&jepsen_lite_history.Log{Ends: new(jepsen_lite_history.Log).Ends}).Ends
var _ *[]tree.Decision = &(&jepsen_lite_history.Log{Decisions: new(jepsen_lite_history.Log).Decisions}).Decisions
var _ *[]jepsen_lite_history.Record = &(&jepsen_lite_history.Log{Records: new(jepsen_lite_history.Log).Records}).Records
var _ *bool = &(&jepsen_lite_history.Log{Complete: new(jepsen_lite_history.Log).Complete}).Complete
var _ func() jepsen_lite_history.Time = jepsen_lite_history.Now
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Op{Time: new(jepsen_lite_history.Op).Time}).Time
var _ *jepsen_lite_history.OpType = &(&jepsen_lite_history.Op{Type: new(jepsen_lite_history.Op).Type}).Type
var _ *int = &(&jepsen_lite_history.Op{Process: new(jepsen_lite_history.Op).Process}).Process
var _ *string = &(&jepsen_lite_history.Op{ID: new(jepsen_lite_history.Op).ID}).ID
var _ *string = &(&jepsen_lite_history.Op{Node: new(jepsen_lite_history.Op).Node}).Node
var _ *jepsen_lite_history.Kind = &(&jepsen_lite_history.Op{Kind: new(jepsen_lite_history.Op).Kind}).Kind
var _ *string = &(&jepsen_lite_history.Op{Key: new(jepsen_lite_history.Op).Key}).Key
var _ *string = &(&jepsen_lite_history.Op{Value: new(jepsen_lite_history.Op).Value}).Value
var _ *string = &(&jepsen_lite_history.Op{Expect: new(jepsen_lite_history.Op).Expect}).Expect
var _ *[]string = &(&jepsen_lite_history.Op{Values: new(jepsen_lite_history.Op).Values}).Values
var _ *uint64 = &(&jepsen_lite_history.Op{Index: new(jepsen_lite_history.Op).Index}).Index
var _ *string = &(&jepsen_lite_history.Op{Error: new(jepsen_lite_history.Op).Error}).Error
var _ *bool = &(&jepsen_lite_history.Op{Final: new(jepsen_lite_history.Op).Final}).Final
var _ = isComparable[jepsen_lite_history.OpType]
var _ = isString[jepsen_lite_history.OpType]
var _ = isComparable[jepsen_lite_history.Probe]
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Probe{Time: new(jepsen_lite_history.Probe).Time}).Time
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Probe{Answered: new(jepsen_lite_history.Probe).Answered}).Answered
var _ *string = &(&jepsen_lite_history.Probe{Node: new(jepsen_lite_history.Probe).Node}).Node
var _ *int = &(&jepsen_lite_history.Probe{Status: new(jepsen_lite_history.Probe).Status}).Status
var _ *string = &(&jepsen_lite_history.Probe{Says: new(jepsen_lite_history.Probe).Says}).Says
var _ *string = &(&jepsen_lite_history.Probe{Leader: new(jepsen_lite_history.Probe).Leader}).Leader
var _ func(jepsen_lite_history.Probe) bool = (jepsen_lite_history.Probe).Ready
var _ = isComparable[jepsen_lite_history.Record]
var _ *uint64 = &(&jepsen_lite_history.Record{Index: new(jepsen_lite_history.Record).Index}).Index
var _ *int = &(&jepsen_lite_history.Record{N: new(jepsen_lite_history.Record).N}).N
var _ *string = &(&jepsen_lite_history.Record{Sentence: new(jepsen_lite_history.Record).Sentence}).Sentence
var _ = isComparable[jepsen_lite_history.Reply]
var _ *string = &(&jepsen_lite_history.Reply{Value: new(jepsen_lite_history.Reply).Value}).Value
var _ *uint64 = &(&jepsen_lite_history.Reply{Generation: new(jepsen_lite_history.Reply).Generation}).Generation
var _ *uint64 = &(&jepsen_lite_history.Reply{Epoch: new(jepsen_lite_history.Reply).Epoch}).Epoch
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Reply{Said: new(jepsen_lite_history.Reply).Said}).Said
var _ func(jepsen_lite_history.Reply, jepsen_lite_history.Reply) bool = (jepsen_lite_history.Reply).Before
var _ = isComparable[jepsen_lite_history.Request]
var _ *jepsen_lite_history.Kind = &(&jepsen_lite_history.Request{Kind: new(jepsen_lite_history.Request).Kind}).Kind
var _ *string = &(&jepsen_lite_history.Request{Value: new(jepsen_lite_history.Request).Value}).Value
var _ *string = &(&jepsen_lite_history.Run{Workload: new(jepsen_lite_history.Run).Workload}).Workload
var _ *[]string = &(&jepsen_lite_history.Run{Nemeses: new(jepsen_lite_history.Run).Nemeses}).Nemeses
var _ *string = &(&jepsen_lite_history.Run{Backend: new(jepsen_lite_history.Run).Backend}).Backend
var _ *string = &(&jepsen_lite_history.Run{Profile: new(jepsen_lite_history.Run).Profile}).Profile
var _ *uint64 = &(&jepsen_lite_history.Run{Seed: new(jepsen_lite_history.Run).Seed}).Seed
var _ *time.Duration = &(&jepsen_lite_history.Run{Length: new(jepsen_lite_history.Run).Length}).Length
var _ *string = &(&jepsen_lite_history.Run{Binary: new(jepsen_lite_history.Run).Binary}).Binary
var _ *[]string = &(&jepsen_lite_history.Run{Nodes: new(jepsen_lite_history.Run).Nodes}).Nodes
var _ *[]string = &(&jepsen_lite_history.Run{Checkers: new(jepsen_lite_history.Run).Checkers}).Checkers
var _ *[]jepsen_lite_history.Child = &(&jepsen_lite_history.Run{Children: new(jepsen_lite_history.Run).Children}).Children
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Run{Began: new(jepsen_lite_history.Run).Began}).Began
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Run{Faults: new(jepsen_lite_history.Run).Faults}).Faults
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Run{Healed: new(jepsen_lite_history.Run).Healed}).Healed
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Run{Ended: new(jepsen_lite_history.Run).Ended}).Ended
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Run{Killed: new(jepsen_lite_history.Run).Killed}).Killed
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Run{Settled: new(jepsen_lite_history.Run).Settled}).Settled
var _ *[]jepsen_lite_history.Listed = &(&jepsen_lite_history.Run{Listed: new(jepsen_lite_history.Run).Listed}).Listed
var _ *[]string = &(&jepsen_lite_history.Run{Uncured: new(jepsen_lite_history.Run).Uncured}).Uncured
var _ = isComparable[jepsen_lite_history.Sample]
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Sample{Time: new(jepsen_lite_history.Sample).Time}).Time
var _ *string = &(&jepsen_lite_history.Sample{Node: new(jepsen_lite_history.Sample).Node}).Node
var _ *int = &(&jepsen_lite_history.Sample{PID: new(jepsen_lite_history.Sample).PID}).PID
var _ *int = &(&jepsen_lite_history.Sample{Files: new(jepsen_lite_history.Sample).Files}).Files
var _ *int = &(&jepsen_lite_history.Sample{Threads: new(jepsen_lite_history.Sample).Threads}).Threads
var _ *int64 = &(&jepsen_lite_history.Sample{Memory: new(jepsen_lite_history.Sample).Memory}).Memory
var _ *time.Duration = &(&jepsen_lite_history.Sample{Waited: new(jepsen_lite_history.Sample).Waited}).Waited
var _ *int = &(&jepsen_lite_history.Sample{Children: new(jepsen_lite_history.Sample).Children}).Children
var _ func(string, string, any) error = jepsen_lite_history.Save
var _ = isComparable[jepsen_lite_history.Seen]
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Seen{Time: new(jepsen_lite_history.Seen).Time}).Time
var _ *int = &(&jepsen_lite_history.Seen{Subscriber: new(jepsen_lite_history.Seen).Subscriber}).Subscriber
var _ *string = &(&jepsen_lite_history.Seen{Node: new(jepsen_lite_history.Seen).Node}).Node
var _ *uint64 = &(&jepsen_lite_history.Seen{Index: new(jepsen_lite_history.Seen).Index}).Index
var _ *int = &(&jepsen_lite_history.Seen{N: new(jepsen_lite_history.Seen).N}).N
var _ *string = &(&jepsen_lite_history.Seen{Kind: new(jepsen_lite_history.Seen).Kind}).Kind
var _ *string = &(&jepsen_lite_history.Seen{Path: new(jepsen_lite_history.Seen).Path}).Path
var _ *string = &(&jepsen_lite_history.Seen{Verdict: new(jepsen_lite_history.Seen).Verdict}).Verdict
var _ *string = &(&jepsen_lite_history.Seen{Sentence: new(jepsen_lite_history.Seen).Sentence}).Sentence
var _ = isComparable[jepsen_lite_history.Stream[string]]
var _ jepsen_lite_history.Stream[string]
var _ func(*jepsen_lite_history.Stream[string]) error = (*jepsen_lite_history.Stream[string]).Close
var _ func(*jepsen_lite_history.Stream[string]) int = (*jepsen_lite_history.Stream[string]).Len
var _ func(*jepsen_lite_history.Stream[string], string) = (*jepsen_lite_history.Stream[string]).Put
var _ = isComparable[jepsen_lite_history.Time]
var _ = isInt64[jepsen_lite_history.Time]
var _ func(jepsen_lite_history.Time, time.Duration) jepsen_lite_history.Time = (jepsen_lite_history.Time).Add
var _ func(jepsen_lite_history.Time, jepsen_lite_history.Time) time.Duration = (jepsen_lite_history.Time).Sub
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
var _ *time.Duration = &(&jepsen_lite_lab.ClockFault{Wall: new(jepsen_lite_lab.ClockFault).Wall}).Wall
var _ *time.Duration = &(&jepsen_lite_lab.ClockFault{Mono: new(jepsen_lite_lab.ClockFault).Mono}).Mono
var _ *int64 = &(&jepsen_lite_lab.ClockFault{Rate: new(jepsen_lite_lab.ClockFault).Rate}).Rate
var _ func() error = jepsen_lite_lab.Clocks
var _ = isComparable[jepsen_lite_lab.Config]
var _ *string = &(&jepsen_lite_lab.Config{Backend: new(jepsen_lite_lab.Config).Backend}).Backend
var _ *int = &(&jepsen_lite_lab.Config{Nodes: new(jepsen_lite_lab.Config).Nodes}).Nodes
var _ *string = &(&jepsen_lite_lab.Config{Profile: new(jepsen_lite_lab.Config).Profile}).Profile
var _ *string = &(&jepsen_lite_lab.Config{Binary: new(jepsen_lite_lab.Config).Binary}).Binary
var _ *string = &(&jepsen_lite_lab.Config{Dir: new(jepsen_lite_lab.Config).Dir}).Dir
var _ *uint64 = &(&jepsen_lite_lab.Config{Seed: new(jepsen_lite_lab.Config).Seed}).Seed
var _ *bool = &(&jepsen_lite_lab.Config{Clocks: new(jepsen_lite_lab.Config).Clocks}).Clocks
var _ *bool = &(&jepsen_lite_lab.Config{PowerCuts: new(jepsen_lite_lab.Config).PowerCuts}).PowerCuts
var _ *string = &(&jepsen_lite_lab.Config{Tags: new(jepsen_lite_lab.Config).Tags}).Tags
var _ *string = &(&jepsen_lite_lab.Config{LogLevel: new(jepsen_lite_lab.Config).LogLevel}).LogLevel
var _ *string = &(&jepsen_lite_lab.Config{Project: new(jepsen_lite_lab.Config).Project}).Project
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
var _ func(jepsen_lite_lab.Lab) []jepsen_lite_lab.Node = jepsen_lite_lab.Here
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
var _ *uint64 = &(&jepsen_lite_lab.Lost{Kept: new(jepsen_lite_lab.Lost).Kept}).Kept
var _ *uint64 = &(&jepsen_lite_lab.Lost{Gone: new(jepsen_lite_lab.Lost).Gone}).Gone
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
var _ *string = &(&jepsen_lite_lab.Place{Here: new(jepsen_lite_lab.Place).Here}).Here
var _ *string = &(&jepsen_lite_lab.Place{There: new(jepsen_lite_lab.Place).There}).There
var _ = isComparable[jepsen_lite_lab.Ports]
var _ = isUint8[jepsen_lite_lab.Ports]
var _ func(jepsen_lite_lab.Ports) string = (jepsen_lite_lab.Ports).String
var _ = isComparable[jepsen_lite_lab.Proc]
var _ *int = &(&jepsen_lite_lab.Proc{PID: new(jepsen_lite_lab.Proc).PID}).PID
var _ *uint64 = &(&jepsen_lite_lab.Proc{Start: new(jepsen_lite_lab.Proc).Start}).Start
var _ *v2.Rand = (*jepsen_lite_lab.Random)(nil)
var _ func(jepsen_lite_lab.Node) (jepsen_lite_lab.Proc, error) = jepsen_lite_lab.Relay
var _ = isComparable[jepsen_lite_lab.Rule]
var _ *bool = &(&jepsen_lite_lab.Rule{Cut: new(jepsen_lite_lab.Rule).Cut}).Cut
var _ *time.Duration = &(&jepsen_lite_lab.Rule{Delay: new(jepsen_lite_lab.Rule).Delay}).Delay
var _ *time.Duration = &(&jepsen_lite_lab.Rule{Jitter: new(jepsen_lite_lab.Rule).Jitter}).Jitter
var _ *float64 = &(&jepsen_lite_lab.Rule{Loss: new(jepsen_lite_lab.Rule).Loss}).Loss
var _ *float64 = &(&jepsen_lite_lab.Rule{Duplicate: new(jepsen_lite_lab.Rule).Duplicate}).Duplicate
var _ *float64 = &(&jepsen_lite_lab.Rule{Reorder: new(jepsen_lite_lab.Rule).Reorder}).Reorder
var _ *int64 = &(&jepsen_lite_lab.Rule{Rate: new(jepsen_lite_lab.Rule).Rate}).Rate
var _ func(context.Context, jepsen_lite_lab.Lab) (string, jepsen_lite_lab.Node, error) = jepsen_lite_lab.Server
var _ func(context.Context, jepsen_lite_lab.Lab, time.Duration) error = jepsen_lite_lab.Settle
var _ func(jepsen_lite_lab.Proc, syscall.Signal) error = jepsen_lite_lab.Signal
var _ func(jepsen_lite_lab.Proc) (byte, error) = jepsen_lite_lab.State
var _ func(context.Context, jepsen_lite_lab.Lab) (api.Status, error) = jepsen_lite_lab.Status
var _ = isComparable[jepsen_lite_lab.Traffic]
var _ *uint64 = &(&jepsen_lite_lab.Traffic{Passed: new(jepsen_lite_lab.Traffic).Passed}).Passed
var _ *uint64 = &(&jepsen_lite_lab.Traffic{Cut: new(jepsen_lite_lab.Traffic).Cut}).Cut
var _ *uint64 = &(&jepsen_lite_lab.Traffic{Lost: new(jepsen_lite_lab.Traffic).Lost}).Lost
var _ *uint64 = &(&jepsen_lite_lab.Traffic{Delayed: new(jepsen_lite_lab.Traffic).Delayed}).Delayed
var _ *uint64 = &(&jepsen_lite_lab.Traffic{Duplicated: new(jepsen_lite_lab.Traffic).Duplicated}).Duplicated
var _ *uint64 = &(&jepsen_lite_lab.Traffic{Reordered: new(jepsen_lite_lab.Traffic).Reordered}).Reordered
var _ func(jepsen_lite_lab.Node) string = jepsen_lite_lab.URL
var _ = isComparable[jepsen_lite_lab.Unable]
var _ *string = &(&jepsen_lite_lab.Unable{Why: new(jepsen_lite_lab.Unable).Why}).Why
var _ func(*jepsen_lite_lab.Unable) string = (*jepsen_lite_lab.Unable).Error
var _ func(int) int = jepsen_lite_lab.Voters
var _ func([]jepsen_lite_lab.Node) string = jepsen_lite_lab.WithoutAgent
var _ *jepsen_lite_history.EffectKind = &(&jepsen_lite_nemesis.Effect{Kind: new(jepsen_lite_nemesis.Effect).Kind}).Kind
var _ *[]string = &(&jepsen_lite_nemesis.Effect{Nodes: new(jepsen_lite_nemesis.Effect).Nodes}).Nodes
var _ *time.Time = &(&jepsen_lite_nemesis.Effect{From: new(jepsen_lite_nemesis.Effect).From}).From
var _ *time.Time = &(&jepsen_lite_nemesis.Effect{To: new(jepsen_lite_nemesis.Effect).To}).To
var _ *uint64 = &(&jepsen_lite_nemesis.Effect{Index: new(jepsen_lite_nemesis.Effect).Index}).Index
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
var _ func() []jepsen_lite_nemesis.Nemesis = jepsen_lite_nemesis.List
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
var _ *jepsen_lite_nemesis.Record = &(&jepsen_lite_nemesis.Part{Record: new(jepsen_lite_nemesis.Part).Record}).Record
var _ *jepsen_lite_nemesis.Evidence = &(&jepsen_lite_nemesis.Part{Evidence: new(jepsen_lite_nemesis.Part).Evidence}).Evidence
var _ func(jepsen_lite_nemesis.Fault, int) []jepsen_lite_nemesis.Part = jepsen_lite_nemesis.Parts
var _ *string = &(&jepsen_lite_nemesis.Record{Nemesis: new(jepsen_lite_nemesis.Record).Nemesis}).Nemesis
var _ *string = &(&jepsen_lite_nemesis.Record{What: new(jepsen_lite_nemesis.Record).What}).What
var _ *[]string = &(&jepsen_lite_nemesis.Record{Nodes: new(jepsen_lite_nemesis.Record).Nodes}).Nodes
var _ *time.Time = &(&jepsen_lite_nemesis.Record{Start: new(jepsen_lite_nemesis.Record).Start}).Start
var _ *time.Time = &(&jepsen_lite_nemesis.Record{End: new(jepsen_lite_nemesis.Record).End}).End
var _ *jepsen_lite_nemesis.Traits = &(&jepsen_lite_nemesis.Record{Traits: new(jepsen_lite_nemesis.Record).Traits}).Traits
var _ *[]jepsen_lite_nemesis.Effect = &(&jepsen_lite_nemesis.Record{Effects: new(jepsen_lite_nemesis.Record).Effects}).Effects
var _ *[]jepsen_lite_history.Exit = &(&jepsen_lite_nemesis.Record{Exits: new(jepsen_lite_nemesis.Record).Exits}).Exits
var _ func(context.Context, jepsen_lite_lab.Lab) ([]string, error) = jepsen_lite_nemesis.Restore
var _ = isComparable[jepsen_lite_nemesis.Target]
var _ = isString[jepsen_lite_nemesis.Target]
var _ func([]jepsen_lite_nemesis.Nemesis, []jepsen_lite_nemesis.Target) (jepsen_lite_nemesis.Nemesis, error) = jepsen_lite_nemesis.Together
var _ = isComparable[jepsen_lite_nemesis.Traits]
var _ *bool = &(&jepsen_lite_nemesis.Traits{Benign: new(jepsen_lite_nemesis.Traits).Benign}).Benign
var _ *bool = &(&jepsen_lite_nemesis.Traits{Clock: new(jepsen_lite_nemesis.Traits).Clock}).Clock
var _ *bool = &(&jepsen_lite_nemesis.Traits{Quorum: new(jepsen_lite_nemesis.Traits).Quorum}).Quorum
var _ *bool = &(&jepsen_lite_nemesis.Traits{Down: new(jepsen_lite_nemesis.Traits).Down}).Down
var _ *bool = &(&jepsen_lite_nemesis.Traits{Planned: new(jepsen_lite_nemesis.Traits).Planned}).Planned
var _ func(map[string]string, ...string) (jepsen_lite_history.Log, error) = jepsen_lite_offline.Read
var _ func(*jepsen_lite_check.Input) []byte = jepsen_lite_report.Plot
var _ func(string, *jepsen_lite_check.Input, []jepsen_lite_check.Verdict) error = jepsen_lite_report.Write
var _ *uint64 = &(&jepsen_lite_vswitch.Config{Seed: new(jepsen_lite_vswitch.Config).Seed}).Seed
var _ *map[uint16]uint8 = &(&jepsen_lite_vswitch.Config{Ports: new(jepsen_lite_vswitch.Config).Ports}).Ports
var _ *uint8 = &(&jepsen_lite_vswitch.Config{Other: new(jepsen_lite_vswitch.Config).Other}).Other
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
var _ *bool = &(&jepsen_lite_vswitch.Rule{Cut: new(jepsen_lite_vswitch.Rule).Cut}).Cut
var _ *time.Duration = &(&jepsen_lite_vswitch.Rule{Delay: new(jepsen_lite_vswitch.Rule).Delay}).Delay
var _ *time.Duration = &(&jepsen_lite_vswitch.Rule{Jitter: new(jepsen_lite_vswitch.Rule).Jitter}).Jitter
var _ *float64 = &(&jepsen_lite_vswitch.Rule{Loss: new(jepsen_lite_vswitch.Rule).Loss}).Loss
var _ *float64 = &(&jepsen_lite_vswitch.Rule{Duplicate: new(jepsen_lite_vswitch.Rule).Duplicate}).Duplicate
var _ *float64 = &(&jepsen_lite_vswitch.Rule{Reorder: new(jepsen_lite_vswitch.Rule).Reorder}).Reorder
var _ *int64 = &(&jepsen_lite_vswitch.Rule{Rate: new(jepsen_lite_vswitch.Rule).Rate}).Rate
var _ jepsen_lite_vswitch.Switch
var _ func(*jepsen_lite_vswitch.Switch, string, netip.Addr, jepsen_lite_vswitch.Device) error = (*jepsen_lite_vswitch.Switch).Attach
var _ func(*jepsen_lite_vswitch.Switch) = (*jepsen_lite_vswitch.Switch).Close
var _ func(*jepsen_lite_vswitch.Switch) = (*jepsen_lite_vswitch.Switch).Heal
var _ func(*jepsen_lite_vswitch.Switch, map[string]netip.Addr) error = (*jepsen_lite_vswitch.Switch).Readdress
var _ func(*jepsen_lite_vswitch.Switch, string, string, uint8, jepsen_lite_vswitch.Rule) error = (*jepsen_lite_vswitch.Switch).Set
var _ func(*jepsen_lite_vswitch.Switch, string, string) (jepsen_lite_vswitch.Traffic, error) = (*jepsen_lite_vswitch.Switch).Traffic
var _ = isComparable[jepsen_lite_vswitch.Traffic]
var _ *uint64 = &(&jepsen_lite_vswitch.Traffic{Passed: new(jepsen_lite_vswitch.Traffic).Passed}).Passed
var _ *uint64 = &(&jepsen_lite_vswitch.Traffic{Cut: new(jepsen_lite_vswitch.Traffic).Cut}).Cut
var _ *uint64 = &(&jepsen_lite_vswitch.Traffic{Lost: new(jepsen_lite_vswitch.Traffic).Lost}).Lost
var _ *uint64 = &(&jepsen_lite_vswitch.Traffic{Delayed: new(jepsen_lite_vswitch.Traffic).Delayed}).Delayed
var _ *uint64 = &(&jepsen_lite_vswitch.Traffic{Duplicated: new(jepsen_lite_vswitch.Traffic).Duplicated}).Duplicated
var _ *uint64 = &(&jepsen_lite_vswitch.Traffic{Reordered: new(jepsen_lite_vswitch.Traffic).Reordered}).Reordered
var _ func(string, string, string) (*jepsen_lite_witness.Collector, error) = jepsen_lite_witness.Collect
var _ jepsen_lite_witness.Collector
var _ func(*jepsen_lite_witness.Collector) = (*jepsen_lite_witness.Collector).Calm
var _ func(*jepsen_lite_witness.Collector) error = (*jepsen_lite_witness.Collector).Close
var _ func(*jepsen_lite_witness.Collector) int = (*jepsen_lite_witness.Collector).Lives
var _ func(*jepsen_lite_witness.Collector, string) int = (*jepsen_lite_witness.Collector).On
var _ func(*jepsen_lite_witness.Collector) map[string]int = (*jepsen_lite_witness.Collector).Running
var _ func([]string) int = jepsen_lite_witness.Main
var _ = isComparable[jepsen_lite_witness.Script]
var _ *string = &(&jepsen_lite_witness.Script{Socket: new(jepsen_lite_witness.Script).Socket}).Socket
var _ *time.Duration = &(&jepsen_lite_witness.Script{Crash: new(jepsen_lite_witness.Script).Crash}).Crash
var _ *int = &(&jepsen_lite_witness.Script{Exit: new(jepsen_lite_witness.Script).Exit}).Exit
var _ *bool = &(&jepsen_lite_witness.Script{Deaf: new(jepsen_lite_witness.Script).Deaf}).Deaf
var _ *time.Duration = &(&jepsen_lite_witness.Script{Linger: new(jepsen_lite_witness.Script).Linger}).Linger
var _ *time.Duration = &(&jepsen_lite_witness.Script{Count: new(jepsen_lite_witness.Script).Count}).Count
var _ *bool = &(&jepsen_lite_witness.Script{Serve: new(jepsen_lite_witness.Script).Serve}).Serve
var _ *time.Duration = &(&jepsen_lite_witness.Script{Every: new(jepsen_lite_witness.Script).Every}).Every
var _ func(jepsen_lite_witness.Script) []string = (jepsen_lite_witness.Script).Args
var _ jepsen_lite_workload.Clients
var _ func(*jepsen_lite_workload.Clients, context.Context) error = (*jepsen_lite_workload.Clients).Awaken
var _ func(*jepsen_lite_workload.Clients, context.Context) uint64 = (*jepsen_lite_workload.Clients).Crowd
var _ func(*jepsen_lite_workload.Clients, context.Context) error = (*jepsen_lite_workload.Clients).Final
var _ func(*jepsen_lite_workload.Clients, context.Context) = (*jepsen_lite_workload.Clients).Run
var _ func(*jepsen_lite_workload.Clients, context.Context, *jepsen_lite_history.Stream[jepsen_lite_history.Exchange]) = (*jepsen_lite_workload.Clients).UsePorts
var _ func(string) (jepsen_lite_workload.Workload, bool) = jepsen_lite_workload.Find
var _ = isComparable[jepsen_lite_workload.Member]
var _ *string = &(&jepsen_lite_workload.Member{ID: new(jepsen_lite_workload.Member).ID}).ID
var _ *jepsen_lite_witness.Script = &(&jepsen_lite_workload.Member{Script: new(jepsen_lite_workload.Member).Script}).Script
var _ func(jepsen_lite_workload.Workload, jepsen_lite_lab.Lab, uint64, *jepsen_lite_history.Stream[jepsen_lite_history.Op]) *jepsen_lite_workload.Clients = jepsen_lite_workload.NewClients
var _ func(context.Context, int, jepsen_lite_lab.Lab, *jepsen_lite_history.Stream[jepsen_lite_history.Seen]) = jepsen_lite_workload.Subscribe
var _ *string = &(&jepsen_lite_workload.Tree{Name: new(jepsen_lite_workload.Tree).Name}).Name
var _ *string = &(&jepsen_lite_workload.Tree{Strategy: new(jepsen_lite_workload.Tree).Strategy}).Strategy
var _ *string = &(&jepsen_lite_workload.Tree{Policy: new(jepsen_lite_workload.Tree).Policy}).Policy
var _ *time.Duration = &(&jepsen_lite_workload.Tree{Retry: new(jepsen_lite_workload.Tree).Retry}).Retry
var _ *bool = &(&jepsen_lite_workload.Tree{Exclusive: new(jepsen_lite_workload.Tree).Exclusive}).Exclusive
var _ *time.Duration = &(&jepsen_lite_workload.Tree{MinUptime: new(jepsen_lite_workload.Tree).MinUptime}).MinUptime
var _ *bool = &(&jepsen_lite_workload.Tree{Toggled: new(jepsen_lite_workload.Tree).Toggled}).Toggled
var _ *bool = &(&jepsen_lite_workload.Tree{Held: new(jepsen_lite_workload.Tree).Held}).Held
var _ *[]jepsen_lite_workload.Member = &(&jepsen_lite_workload.Tree{Children: new(jepsen_lite_workload.Tree).Children}).Children
var _ *int = &(&jepsen_lite_workload.Tree{Restarts: new(jepsen_lite_workload.Tree).Restarts}).Restarts
var _ *time.Duration = &(&jepsen_lite_workload.Tree{Period: new(jepsen_lite_workload.Tree).Period}).Period
var _ func(jepsen_lite_workload.Tree, string, string) string = (jepsen_lite_workload.Tree).File
var _ *string = &(&jepsen_lite_workload.Workload{Name: new(jepsen_lite_workload.Workload).Name}).Name
var _ *string = &(&jepsen_lite_workload.Workload{Line: new(jepsen_lite_workload.Workload).Line}).Line
var _ *[]string = &(&jepsen_lite_workload.Workload{Checkers: new(jepsen_lite_workload.Workload).Checkers}).Checkers
var _ *[]jepsen_lite_workload.Tree = &(&jepsen_lite_workload.Workload{Trees: new(jepsen_lite_workload.Workload).Trees}).Trees
var _ *map[jepsen_lite_history.Kind]int = &(&jepsen_lite_workload.Workload{Mix: new(jepsen_lite_workload.Workload).Mix}).Mix
var _ *int = &(&jepsen_lite_workload.Workload{Clients: new(jepsen_lite_workload.Workload).Clients}).Clients
var _ *time.Duration = &(&jepsen_lite_workload.Workload{Pace: new(jepsen_lite_workload.Workload).Pace}).Pace
var _ *int = &(&jepsen_lite_workload.Workload{Subscribers: new(jepsen_lite_workload.Workload).Subscribers}).Subscribers
var _ *bool = &(&jepsen_lite_workload.Workload{Churn: new(jepsen_lite_workload.Workload).Churn}).Churn
var _ *int = &(&jepsen_lite_workload.Workload{Crowd: new(jepsen_lite_workload.Workload).Crowd}).Crowd
var _ *bool = &(&jepsen_lite_workload.Workload{Restless: new(jepsen_lite_workload.Workload).Restless}).Restless
var _ func(jepsen_lite_workload.Workload) []string = (jepsen_lite_workload.Workload).AllCheckers
var _ func(jepsen_lite_workload.Workload) []jepsen_lite_history.Child = (jepsen_lite_workload.Workload).Expect
var _ func(jepsen_lite_workload.Workload) bool = (jepsen_lite_workload.Workload).HasPorts
var _ func() []jepsen_lite_workload.Workload = jepsen_lite_workload.Workloads
var _ func() bool = journal.Connected
var _ func(string) bool = journal.IsAbsence
var _ func(slog.Leveler) slog.Handler = journal.NewHandler
var _ func(context.Context, string) (string, error) = journal.OfUnit
var _ func(context.Context, string) (string, error) = journal.Tail
var _ func(slog.Level, string) string = journal.Text
var _ *time.Duration = &(&keeper.Config{StopTime: new(keeper.Config).StopTime}).StopTime
var _ func() bool = keeper.HasTerminal
var _ func() (string, bool) = keeper.Home
var _ func(string) = keeper.ShowStatus
var _ func(int) []int = keeper_leftover.Children
var _ = isComparable[keeper_leftover.Family]
var _ *int = &(&keeper_leftover.Family{Keeper: new(keeper_leftover.Family).Keeper}).Keeper
var _ *int = &(&keeper_leftover.Family{First: new(keeper_leftover.Family).First}).First
var _ *int = &(&keeper_leftover.Family{PID: new(keeper_leftover.Family).PID}).PID
var _ *string = &(&keeper_leftover.Family{Cgroup: new(keeper_leftover.Family).Cgroup}).Cgroup
var _ *uint64 = &(&keeper_leftover.Family{Mark: new(keeper_leftover.Family).Mark}).Mark
var _ func(keeper_leftover.Family) int = (keeper_leftover.Family).Group
var _ func(keeper_leftover.Family, int) bool = (keeper_leftover.Family).Has
var _ func(keeper_leftover.Family, func() []int) []int = (keeper_leftover.Family).Members
var _ func(keeper_leftover.Family, int) int = (keeper_leftover.Family).Root
var _ func(keeper_leftover.Family, int, unix.Signal) bool = (keeper_leftover.Family).Signal
var _ = isComparable[keeper_leftover.Head]
var _ func(keeper_leftover.Head, string, *slog.Logger) = (keeper_leftover.Head).KillAll
var _ func(uint64) func() = keeper_leftover.MarkForks
var _ func(string, string) uint64 = keeper_leftover.MarkOf
var _ func(*keeper_leftover.Record) = (*keeper_leftover.Record).KillRest
var _ func(*keeper_leftover.Record) = (*keeper_leftover.Record).Mark
var _ func(string) error = keeper_leftover.RemoveCgroup
var _ func(int, uint64) bool = keeper_leftover.Runs
var _ func(string) (string, error) = keeper_leftover.SecretsDir
var _ func(int, uint64, unix.Signal) error = keeper_leftover.Signal
var _ = isComparable[keeper_leftover.Stat]
var _ *chan os.Signal = &keeper_watcher.Early
var _ func() = keeper_watcher.GiveBack
var _ func() = keeper_watcher.HideMemory
var _ func() = keeper_watcher.TakeName
var _ = isComparable[keeper_wire.Ending]
var _ *string = &(&keeper_wire.Ending{Name: new(keeper_wire.Ending).Name}).Name
var _ *syscall.Signal = &(&keeper_wire.Ending{StopSig: new(keeper_wire.Ending).StopSig}).StopSig
var _ *time.Duration = &(&keeper_wire.Ending{Grace: new(keeper_wire.Ending).Grace}).Grace
var _ *time.Duration = &(&keeper_wire.Ending{StopAt: new(keeper_wire.Ending).StopAt}).StopAt
var _ *time.Duration = &(&keeper_wire.Ending{HookUntil: new(keeper_wire.Ending).HookUntil}).HookUntil
var _ = isComparable[keeper_wire.Limits]
var _ *int64 = &(&keeper_wire.Limits{Memory: new(keeper_wire.Limits).Memory}).Memory
var _ *int64 = &(&keeper_wire.Limits{MemoryHigh: new(keeper_wire.Limits).MemoryHigh}).MemoryHigh
var _ *int64 = &(&keeper_wire.Limits{Processes: new(keeper_wire.Limits).Processes}).Processes
var _ *int64 = &(&keeper_wire.Limits{CPU: new(keeper_wire.Limits).CPU}).CPU
var _ *int64 = &(&keeper_wire.Limits{CPUWeight: new(keeper_wire.Limits).CPUWeight}).CPUWeight
var _ *int64 = &(&keeper_wire.Limits{IOWeight: new(keeper_wire.Limits).IOWeight}).IOWeight
var _ *bool = &(&keeper_wire.Limits{Required: new(keeper_wire.Limits).Required}).Required
var _ *bool = &(&keeper_wire.Limits{Helper: new(keeper_wire.Limits).Helper}).Helper
var _ *bool = &(&keeper_wire.Limits{Join: new(keeper_wire.Limits).Join}).Join
var _ **keeper_wire.OOM = &(&keeper_wire.Message{OOM: new(keeper_wire.Message).OOM}).OOM
var _ *string = &(&keeper_wire.Message{Cgroup: new(keeper_wire.Message).Cgroup}).Cgroup
var _ *bool = &(&keeper_wire.Message{Follows: new(keeper_wire.Message).Follows}).Follows
var _ *func() = &(&keeper_wire.Message{Sent: new(keeper_wire.Message).Sent}).Sent
var _ = isComparable[keeper_wire.OOM]
var _ *int64 = &(&keeper_wire.OOM{Limit: new(keeper_wire.OOM).Limit}).Limit
var _ *int64 = &(&keeper_wire.OOM{Peak: new(keeper_wire.OOM).Peak}).Peak
var _ = isComparable[keeper_wire.Op]
var _ func([]byte) ([]int, error) = keeper_wire.Rights
var _ func(unix.Signal) string = keeper_wire.SignalName
var _ func(string) unix.Signal = keeper_wire.SignalNumber
var _ **keeper_wire.Limits = &(&keeper_wire.Spec{Limits: new(keeper_wire.Spec).Limits}).Limits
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
var _ *[]string = &(&link.Absent{Lost: new(link.Absent).Lost}).Lost
var _ *[]string = &(&link.Absent{Gone: new(link.Absent).Gone}).Gone
var _ = isComparable[link.Address]
var _ *tree.Address = &(&link.Address{Address: new(link.Address).Address}).Address
var _ *bool = &(&link.Address{Wanted: new(link.Address).Wanted}).Wanted
var _ func(*link.Address) string = (*link.Address).HostPort
var _ func(*link.Address) string = (*link.Address).ID
var _ func(*link.Address, string) bool = (*link.Address).Is
var _ func(*link.Address, string) bool = (*link.Address).Serves
var _ func(*link.Address) string = (*link.Address).Variable
var _ *string = &(&link.Addresses{Sum: new(link.Addresses).Sum}).Sum
var _ *[]link.Address = &(&link.Addresses{List: new(link.Addresses).List}).List
var _ = isComparable[link.Backend]
var _ *tree.Backend = &(&link.Backend{Backend: new(link.Backend).Backend}).Backend
var _ *string = &(&link.Backend{Gate: new(link.Backend).Gate}).Gate
var _ *[]tree.Ref = &(&link.Down{Drop: new(link.Down).Drop}).Drop
var _ *[]uint64 = &(&link.Down{Kept: new(link.Down).Kept}).Kept
var _ *[]link.Secret = &(&link.Down{Secrets: new(link.Down).Secrets}).Secrets
var _ **link.PortsDown = &(&link.Down{Ports: new(link.Down).Ports}).Ports
var _ *bool = &(&link.Down{Copy: new(link.Down).Copy}).Copy
var _ **link.Keys = &(&link.Down{Keys: new(link.Down).Keys}).Keys
var _ *[]string = &(&link.Down{Gone: new(link.Down).Gone}).Gone
var _ *map[string]string = &(&link.Down{Servers: new(link.Down).Servers}).Servers
var _ func(*link.Down, []uint64) = (*link.Down).Abridge
var _ = isComparable[link.Health]
var _ = isComparable[link.HealthLevel]
var _ *[]uint64 = &(&link.Hello{Held: new(link.Hello).Held}).Held
var _ *int = &(&link.Hello{Level: new(link.Hello).Level}).Level
var _ *int = &(&link.Hello{Hold: new(link.Hello).Hold}).Hold
var _ *link_lineage.Lineage = &(&link.Hello{Lineage: new(link.Hello).Lineage}).Lineage
var _ *[]byte = &(&link.Hello{Key: new(link.Hello).Key}).Key
var _ *[]byte = &(&link.Hello{Ephemeral: new(link.Hello).Ephemeral}).Ephemeral
var _ *uint64 = &(&link.Keys{Version: new(link.Keys).Version}).Version
var _ *[]string = &(&link.Keys{Tokens: new(link.Keys).Tokens}).Tokens
var _ *[][]byte = &(&link.Keys{CA: new(link.Keys).CA}).CA
var _ *[]byte = &(&link.Keys{Cert: new(link.Keys).Cert}).Cert
var _ *[]byte = &(&link.Keys{API: new(link.Keys).API}).API
var _ = isComparable[link.Life]
var _ *tree.Ref = &(&link.Life{Ref: new(link.Life).Ref}).Ref
var _ = isComparable[link.Order]
var _ *tree.Order = &(&link.Order{Order: new(link.Order).Order}).Order
var _ *uint64 = &(&link.Order{Digest: new(link.Order).Digest}).Digest
var _ **link.Addresses = &(&link.PortsDown{Addresses: new(link.PortsDown).Addresses}).Addresses
var _ *map[string][]link.Backend = &(&link.PortsDown{Routes: new(link.PortsDown).Routes}).Routes
var _ **link.Absent = &(&link.PortsDown{Absent: new(link.PortsDown).Absent}).Absent
var _ func(*link.PortsDown, link.PortsDown) = (*link.PortsDown).Merge
var _ *uint64 = &(&link.PortsUp{Seq: new(link.PortsUp).Seq}).Seq
var _ *string = &(&link.PortsUp{Sum: new(link.PortsUp).Sum}).Sum
var _ *string = &(&link.PortsUp{Gate: new(link.PortsUp).Gate}).Gate
var _ *[]string = &(&link.PortsUp{Follow: new(link.PortsUp).Follow}).Follow
var _ = isComparable[link.Replica]
var _ *bool = &(&link.Replica{Odd: new(link.Replica).Odd}).Odd
var _ *string = &(&link.Replica{Says: new(link.Replica).Says}).Says
var _ *string = &(&link.Secret{Name: new(link.Secret).Name}).Name
var _ *[]byte = &(&link.Secret{Value: new(link.Secret).Value}).Value
var _ = isComparable[link.Sum]
var _ *[]tree.ChildEvent = &(&link.Up{Events: new(link.Up).Events}).Events
var _ **link.PortsUp = &(&link.Up{Ports: new(link.Up).Ports}).Ports
var _ *bool = &(&link.Up{Campaigns: new(link.Up).Campaigns}).Campaigns
var _ *bool = &(&link.Up{Stops: new(link.Up).Stops}).Stops
var _ **link.Replica = &(&link.Up{Replica: new(link.Up).Replica}).Replica
var _ *uint64 = &(&link.Up{Keys: new(link.Up).Keys}).Keys
var _ *[]byte = &(&link.Up{Envelope: new(link.Up).Envelope}).Envelope
var _ *uint64 = &(&link_lineage.Lineage{First: new(link_lineage.Lineage).First}).First
var _ *uint64 = &(&link_lineage.Lineage{Last: new(link_lineage.Lineage).Last}).Last
var _ *[]string = &(&link_lineage.Lineage{Boots: new(link_lineage.Lineage).Boots}).Boots
var _ func(link_lineage.Lineage, uint64, string) bool = (link_lineage.Lineage).Has
var _ func(link_lineage.Lineage, uint64, string) bool = (link_lineage.Lineage).Lacks
var _ func(link_lineage.Lineage, uint64, string) link_lineage.Lineage = (link_lineage.Lineage).Next
var _ func(link_lineage.Lineage, int) link_lineage.Lineage = (link_lineage.Lineage).Short
var _ **metrics.Family = &metrics.APIRequest
var _ func() []*metrics.Family = metrics.All
var _ **metrics.Family = &metrics.BudgetUsed
var _ **metrics.Family = &metrics.BuildInfo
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
var _ *metrics.Page = &(&metrics.Family{Page: new(metrics.Family).Page}).Page
var _ *metrics.Type = &(&metrics.Family{Type: new(metrics.Family).Type}).Type
var _ *string = &(&metrics.Family{Name: new(metrics.Family).Name}).Name
var _ *string = &(&metrics.Family{Help: new(metrics.Family).Help}).Help
var _ *[]string = &(&metrics.Family{Labels: new(metrics.Family).Labels}).Labels
var _ **metrics.Family = &metrics.GossipScore
var _ = isComparable[metrics.Histogram]
var _ metrics.Histogram
var _ func(*metrics.Histogram, time.Duration) = (*metrics.Histogram).Observe
var _ **metrics.Family = &metrics.KeeperResident
var _ **metrics.Family = &metrics.LeaderKnown
var _ **metrics.Family = &metrics.Leads
var _ = isComparable[metrics.Limit]
var _ *string = &(&metrics.Limit{Name: new(metrics.Limit).Name}).Name
var _ *string = &(&metrics.Limit{Row: new(metrics.Limit).Row}).Row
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
var _ **metrics.Family = &metrics.Voters
var _ metrics.Writer
var _ func(*metrics.Writer) (string, []byte) = (*metrics.Writer).End
var _ func(*metrics.Writer, uint64, int64) = (*metrics.Writer).Exemplar
var _ func(*metrics.Writer, *metrics.Family, bool, ...string) = (*metrics.Writer).Flag
var _ func(*metrics.Writer, *metrics.Family, *metrics.Histogram, ...string) = (*metrics.Writer).Histogram
var _ func(*metrics.Writer) = (*metrics.Writer).Limits
var _ func(*metrics.Writer, *metrics.Family, float64, ...string) = (*metrics.Writer).Put
var _ func(string, ...string) error = node.AddAPINames
var _ func(string) error = node.CheckAPIName
var _ *string = &(&node.Config{Shared: new(node.Config).Shared}).Shared
var _ node.Enroll = *new(func(string, string, []byte) (api.Enrolled, error))
var _ func(context.Context, string, node.Settings) doctor.Report = node.ExamineDir
var _ func(string) error = node.HoldLevel
var _ func(string, string, string, node.Options, node.Enroll) (node.Settings, error) = node.JoinAsWorker
var _ func(string) doctor.Machine = node.Machine
var _ func(string) error = node.Obstacle
var _ func() ([]net.IP, error) = node.OwnAddresses
var _ func(string, string, string, node.Options) (node.Settings, bool, error) = node.Plan
var _ func(string) (*cluster_mux.TLS, error) = node.PortKeys
var _ func(string) error = node.Recovered
var _ func(string) *node.RemovedError = node.Removed
var _ = isComparable[node.RemovedError]
var _ *string = &(&node.RemovedError{Why: new(node.RemovedError).Why}).Why
var _ *bool = &(&node.RemovedError{Copy: new(node.RemovedError).Copy}).Copy
var _ *string = &(&node.RemovedError{Member: new(node.RemovedError).Member}).Member
var _ func(*node.RemovedError) string = (*node.RemovedError).Error
var _ func(node.Settings) (string, error) = (node.Settings).Address
var _ func(node.Settings) bool = (node.Settings).Worker
var _ func(time.Duration) time.Duration = node.StopTimeOf
var _ func(context.Context, string, node.Settings) doctor.Finding = node.WhyStopped
var _ func(string) error = node.WithoutTLS
var _ = isComparable[notify.Alert]
var _ *string = &(&notify.Alert{ID: new(notify.Alert).ID}).ID
var _ *string = &(&notify.Alert{Kind: new(notify.Alert).Kind}).Kind
var _ *string = &(&notify.Alert{Path: new(notify.Alert).Path}).Path
var _ *string = &(&notify.Alert{Node: new(notify.Alert).Node}).Node
var _ *string = &(&notify.Alert{Headline: new(notify.Alert).Headline}).Headline
var _ *string = &(&notify.Alert{Cause: new(notify.Alert).Cause}).Cause
var _ *string = &(&notify.Alert{Command: new(notify.Alert).Command}).Command
var _ *time.Time = &(&notify.Alert{Since: new(notify.Alert).Since}).Since
var _ *time.Time = &(&notify.Alert{Ended: new(notify.Alert).Ended}).Ended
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
var _ *notify.Cluster = &(&notify.Notifier{Cluster: new(notify.Notifier).Cluster}).Cluster
var _ **notify.Outbox = &(&notify.Notifier{Own: new(notify.Notifier).Own}).Own
var _ **slog.Logger = &(&notify.Notifier{Log: new(notify.Notifier).Log}).Log
var _ *atomic.Uint64 = &(&notify.Notifier{Sent: atomic.Uint64{}}).Sent
var _ *atomic.Uint64 = &(&notify.Notifier{Failed: atomic.Uint64{}}).Failed
var _ func(*notify.Notifier) string = (*notify.Notifier).LastError
var _ func(*notify.Notifier, context.Context) error = (*notify.Notifier).Run
var _ func(string, func(string) error) *notify.Outbox = notify.Open
var _ notify.Outbox
var _ func(*notify.Outbox) bool = (*notify.Outbox).Empty
var _ func(*notify.Outbox, string, time.Time, func([]notify.Alert) error) = (*notify.Outbox).Flush
var _ func(*notify.Outbox, []view.Problem, bool, time.Time) = (*notify.Outbox).Update
var _ func(*notify.Outbox) int = (*notify.Outbox).Waiting
var _ = isComparable[notify.Receiver]
var _ *string = &(&notify.Receiver{URL: new(notify.Receiver).URL}).URL
var _ *string = &(&notify.Receiver{Format: new(notify.Receiver).Format}).Format
var _ *string = &(&notify.Receiver{Dashboard: new(notify.Receiver).Dashboard}).Dashboard
var _ *string = &(&notify.Receiver{Cluster: new(notify.Receiver).Cluster}).Cluster
var _ func(notify.Receiver) string = (notify.Receiver).Origin
var _ func(notify.Receiver, context.Context, []notify.Alert, time.Time) error = (notify.Receiver).Post
var _ func(notify.Receiver) error = (notify.Receiver).Validate
var _ *uint64 = &(&notify.Setting{Version: new(notify.Setting).Version}).Version
var _ *string = &(&notify.Setting{Format: new(notify.Setting).Format}).Format
var _ *string = &(&notify.Setting{Outbox: new(notify.Setting).Outbox}).Outbox
var _ *func(context.Context, []notify.Alert, time.Time) error = &(&notify.Setting{Post: new(notify.Setting).Post}).Post
var _ func(string, time.Time) notify.Alert = notify.TestAlert
var _ func([]tree.Request, placement.Input) []placement.Result = placement.Choose
var _ = isComparable[placement.Circuit]
var _ *func(string, func(path string, node string)) = &(&placement.Input{InTree: new(placement.Input).InTree}).InTree
var _ *map[string][]string = &(&placement.Input{Listens: new(placement.Input).Listens}).Listens
var _ *map[tree.Prerequisites]string = &(&placement.Node{Lacks: new(placement.Node).Lacks}).Lacks
var _ *string = &(&placement.Node{Machine: new(placement.Node).Machine}).Machine
var _ func(tree.Request, placement.Input) placement.Result = placement.Place
var _ func([]tree.Request, placement.Input) []placement.Result = placement.PlaceAll
var _ = isComparable[placement.Refusal]
var _ = isComparable[placement.Used]
var _ *net.Listener = &(&relay.Config{Control: new(relay.Config).Control}).Control
var _ *relay.Network = &(&relay.Config{Network: new(relay.Config).Network}).Network
var _ *func() time.Duration = &(&relay.Config{Clock: new(relay.Config).Clock}).Clock
var _ *uint64 = &(&relay.Config{Seed: new(relay.Config).Seed}).Seed
var _ = isComparable[relay.Fault]
var _ *string = &(&relay.Fault{ID: new(relay.Fault).ID}).ID
var _ *bool = &(&relay.Fault{Published: new(relay.Fault).Published}).Published
var _ *string = &(&relay.Fault{Why: new(relay.Fault).Why}).Why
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
var _ *string = &(&relay.Node{Cluster: new(relay.Node).Cluster}).Cluster
var _ *string = &(&relay.Node{ID: new(relay.Node).ID}).ID
var _ *netip.Addr = &(&relay.Node{Bind: new(relay.Node).Bind}).Bind
var _ *int = &(&relay.Node{Gate: new(relay.Node).Gate}).Gate
var _ *[]int = &(&relay.Node{Reserved: new(relay.Node).Reserved}).Reserved
var _ *time.Duration = &(&relay.Node{Hold: new(relay.Node).Hold}).Hold
var _ *[]byte = &(&relay.Node{Key: new(relay.Node).Key}).Key
var _ *[]byte = &(&relay.Node{Certificate: new(relay.Node).Certificate}).Certificate
var _ *[]byte = &(&relay.Node{Token: new(relay.Node).Token}).Token
var _ *[][]byte = &(&relay.Node{CA: new(relay.Node).CA}).CA
var _ *bool = &(&relay.Report{Heartbeat: new(relay.Report).Heartbeat}).Heartbeat
var _ **link.PortsDown = &(&relay.Report{Known: new(relay.Report).Known}).Known
var _ *time.Duration = &(&relay.Report{Lease: new(relay.Report).Lease}).Lease
var _ *bool = &(&relay.Report{Retired: new(relay.Report).Retired}).Retired
var _ *string = &(&relay.Report{Sum: new(relay.Report).Sum}).Sum
var _ *int = &(&relay.Report{Gate: new(relay.Report).Gate}).Gate
var _ *[]string = &(&relay.Report{Follow: new(relay.Report).Follow}).Follow
var _ *[]relay.Fault = &(&relay.Report{Faults: new(relay.Report).Faults}).Faults
var _ *[]tree.Ref = &(&relay.Report{Drained: new(relay.Report).Drained}).Drained
var _ = isComparable[relay.Request]
var _ *bool = &(&relay.Request{Usage: new(relay.Request).Usage}).Usage
var _ *string = &(&relay.Request{Check: new(relay.Request).Check}).Check
var _ *tree.Ref = &(&relay.Run{Ref: new(relay.Run).Ref}).Ref
var _ *fence.Token = &(&relay.Run{Fence: new(relay.Run).Fence}).Fence
var _ *[]tree.Port = &(&relay.Run{Ports: new(relay.Run).Ports}).Ports
var _ *bool = &(&relay.Run{Checked: new(relay.Run).Checked}).Checked
var _ *bool = &(&relay.Run{Up: new(relay.Run).Up}).Up
var _ *bool = &(&relay.Run{Shut: new(relay.Run).Shut}).Shut
var _ func(*relay.Run) []relay_sockets.Port = (*relay.Run).Listens
var _ *[]relay.Run = &(&relay.Runs{List: new(relay.Runs).List}).List
var _ func(context.Context, relay.Config) error = relay.Serve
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
var _ **relay.Node = &(&relay.Update{Node: new(relay.Update).Node}).Node
var _ *link.PortsDown = &(&relay.Update{Ports: new(relay.Update).Ports}).Ports
var _ **relay.Runs = &(&relay.Update{Runs: new(relay.Update).Runs}).Runs
var _ *time.Duration = &(&relay.Update{Lease: new(relay.Update).Lease}).Lease
var _ *bool = &(&relay.Update{Retire: new(relay.Update).Retire}).Retire
var _ = isComparable[relay.Usage]
var _ *int = &(&relay.Usage{Open: new(relay.Usage).Open}).Open
var _ *int = &(&relay.Usage{Held: new(relay.Usage).Held}).Held
var _ *string = &(&relay.Usage{Listens: new(relay.Usage).Listens}).Listens
var _ *bool = &(&relay.Usage{Serves: new(relay.Usage).Serves}).Serves
var _ *relay_control.Machine = &(&relay_control.Config{Machine: new(relay_control.Config).Machine}).Machine
var _ *func() relay.Node = &(&relay_control.Config{Node: new(relay_control.Config).Node}).Node
var _ *string = &(&relay_control.Config{Host: new(relay_control.Config).Host}).Host
var _ *func() = &(&relay_control.Config{Relabel: new(relay_control.Config).Relabel}).Relabel
var _ *uint64 = &(&relay_control.Config{Seed: new(relay_control.Config).Seed}).Seed
var _ **slog.Logger = &(&relay_control.Config{Logger: new(relay_control.Config).Logger}).Logger
var _ relay_control.Controller
var _ func(*relay_control.Controller) []link.Address = (*relay_control.Controller).Addresses
var _ func(*relay_control.Controller, string, bool) = (*relay_control.Controller).Adopt
var _ func(*relay_control.Controller, context.Context, relay.Request) (map[string]relay.Usage, error) = (*relay_control.Controller).Ask
var _ func(*relay_control.Controller) <-chan struct{} = (*relay_control.Controller).Changed
var _ func(*relay_control.Controller, tree.Ref) = (*relay_control.Controller).Close
var _ func(*relay_control.Controller) int = (*relay_control.Controller).Gate
var _ func(*relay_control.Controller, time.Duration) = (*relay_control.Controller).Hold
var _ func(*relay_control.Controller, map[string]string) map[string]string = (*relay_control.Controller).Labels
var _ func(*relay_control.Controller, *link.Down) = (*relay_control.Controller).Learn
var _ func(*relay_control.Controller) = (*relay_control.Controller).Leave
var _ func(*relay_control.Controller, *tree.Program) bool = (*relay_control.Controller).MayStart
var _ func(*relay_control.Controller, tree.Ref, *tree.Program, fence.Token) (tree.Variables, []relay_sockets.Port, string, error) = (*relay_control.Controller).Open
var _ func(*relay_control.Controller, context.Context) error = (*relay_control.Controller).Run
var _ func(*relay_control.Controller, tree.Ref, func()) = (*relay_control.Controller).Shut
var _ func(*relay_control.Controller, bool) *link.PortsUp = (*relay_control.Controller).Tell
var _ func(*relay_control.Controller, tree.Ref) = (*relay_control.Controller).Up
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
var _ func(string) iter.Seq[relay_sockets.Socket] = relay_sockets.All
var _ func(relay_sockets.Port, time.Time) bool = relay_sockets.Listens
var _ func(relay_sockets.Port) (relay_sockets.Socket, bool) = relay_sockets.Local
var _ func(int, string) []string = relay_sockets.OfGroup
var _ = isComparable[relay_sockets.Port]
var _ *string = &(&relay_sockets.Port{Network: new(relay_sockets.Port).Network}).Network
var _ *int = &(&relay_sockets.Port{Number: new(relay_sockets.Port).Number}).Number
var _ func(relay_sockets.Port) string = (relay_sockets.Port).String
var _ = isComparable[relay_sockets.Socket]
var _ *netip.AddrPort = &(&relay_sockets.Socket{Addr: new(relay_sockets.Socket).Addr}).Addr
var _ *int = &(&relay_sockets.Socket{Queued: new(relay_sockets.Socket).Queued}).Queued
var _ func(relay_sockets.Socket, netip.AddrPort) bool = (relay_sockets.Socket).Overlaps
var _ func(relay_sockets.Socket) string = (relay_sockets.Socket).Owner
var _ **runner.Runner = &(&relay_system.Machine{Runner: new(relay_system.Machine).Runner}).Runner
var _ *func(tree.Ref) string = &(&relay_system.Machine{Key: new(relay_system.Machine).Key}).Key
var _ *string = &(&relay_system.Machine{Dir: new(relay_system.Machine).Dir}).Dir
var _ func(relay_system.Machine, context.Context, int) (net.Conn, error) = (relay_system.Machine).DialRelay
var _ func(relay_system.Machine, int) = (relay_system.Machine).KillRelay
var _ func(relay_system.Machine, relay_sockets.Port) string = (relay_system.Machine).Listener
var _ func(relay_system.Machine) map[int]bool = (relay_system.Machine).Relays
var _ func(relay_system.Machine, int, bool) (func(), error) = (relay_system.Machine).Reserve
var _ func(relay_system.Machine, tree.Ref) bool = (relay_system.Machine).Serves
var _ func(relay_system.Machine, int, int) error = (relay_system.Machine).StartRelay
var _ func() = relay_system.MaybeRelay
var _ func() []string = runner.CapabilityNames
var _ = isComparable[runner.Config]
var _ = isComparable[runner.Event]
var _ *string = &(&runner.Event{Background: new(runner.Event).Background}).Background
var _ *string = &(&runner.Event{Remark: new(runner.Event).Remark}).Remark
var _ *bool = &(&runner.Event{Unenforced: new(runner.Event).Unenforced}).Unenforced
var _ *bool = &(&runner.Event{OutOfMemory: new(runner.Event).OutOfMemory}).OutOfMemory
var _ *bool = &(&runner.Event{AtLimit: new(runner.Event).AtLimit}).AtLimit
var _ *string = &(&runner.Event{Tail: new(runner.Event).Tail}).Tail
var _ *string = &(&runner.Event{Hooks: new(runner.Event).Hooks}).Hooks
var _ = isComparable[runner.EventKind]
var _ = isComparable[runner.Events]
var _ *[]string = &(&runner.Hook{Argv: new(runner.Hook).Argv}).Argv
var _ *time.Duration = &(&runner.Hook{Timeout: new(runner.Hook).Timeout}).Timeout
var _ *bool = &(&runner.Hook{IgnoreFailure: new(runner.Hook).IgnoreFailure}).IgnoreFailure
var _ *bool = &(&runner.Hook{Privileged: new(runner.Hook).Privileged}).Privileged
var _ *[]runner.Hook = &(&runner.Hooks{BeforeStart: new(runner.Hooks).BeforeStart}).BeforeStart
var _ *[]runner.Hook = &(&runner.Hooks{AfterStart: new(runner.Hooks).AfterStart}).AfterStart
var _ *[]runner.Hook = &(&runner.Hooks{BeforeStop: new(runner.Hooks).BeforeStop}).BeforeStop
var _ *[]runner.Hook = &(&runner.Hooks{AfterStop: new(runner.Hooks).AfterStop}).AfterStop
var _ *string = &(&runner.Hooks{ReloadSignal: new(runner.Hooks).ReloadSignal}).ReloadSignal
var _ *[]runner.Hook = &(&runner.Hooks{Reload: new(runner.Hooks).Reload}).Reload
var _ *[]string = &(&runner.Hooks{WatchFiles: new(runner.Hooks).WatchFiles}).WatchFiles
var _ func(*runner.Keeper, time.Duration) = (*runner.Keeper).SetStopTime
var _ func(*runner.Keeper, string) = (*runner.Keeper).Status
var _ func(*runner.Keeper) time.Duration = (*runner.Keeper).StopTime
var _ = isComparable[runner.Limit]
var _ *runner_logs.Line = (*runner.LogLine)(nil)
var _ *runner_logs.Options = (*runner.LogOptions)(nil)
var _ *runner_logs.Settings = (*runner.LogSettings)(nil)
var _ *[]string = &(&runner.Only{List: new(runner.Only).List}).List
var _ *[]relay_sockets.Port = &(&runner.Probe{Listens: new(runner.Probe).Listens}).Listens
var _ = isComparable[runner.Process]
var _ *string = &(&runner.Process{Memo: new(runner.Process).Memo}).Memo
var _ *time.Time = &(&runner.Process{KillAt: new(runner.Process).KillAt}).KillAt
var _ *string = &(&runner.Process{Unenforced: new(runner.Process).Unenforced}).Unenforced
var _ *time.Time = &(&runner.Process{ReadyUntil: new(runner.Process).ReadyUntil}).ReadyUntil
var _ *string = &(&runner.Process{Hooks: new(runner.Process).Hooks}).Hooks
var _ = isComparable[runner.Resources]
var _ *int64 = &(&runner.Resources{Memory: new(runner.Resources).Memory}).Memory
var _ *int64 = &(&runner.Resources{MemoryHigh: new(runner.Resources).MemoryHigh}).MemoryHigh
var _ *int = &(&runner.Resources{Processes: new(runner.Resources).Processes}).Processes
var _ *int64 = &(&runner.Resources{CPU: new(runner.Resources).CPU}).CPU
var _ *int = &(&runner.Resources{CPUWeight: new(runner.Resources).CPUWeight}).CPUWeight
var _ *int = &(&runner.Resources{IOWeight: new(runner.Resources).IOWeight}).IOWeight
var _ *bool = &(&runner.Resources{Required: new(runner.Resources).Required}).Required
var _ func(*runner.Runner, string, time.Duration) = (*runner.Runner).Hurry
var _ func(*runner.Runner, context.Context, string, runner_logs.Options, func(runner_logs.Line) error) error = (*runner.Runner).Logs
var _ func(*runner.Runner, context.Context, string) (string, error) = (*runner.Runner).Reload
var _ func(*runner.Runner, string) = (*runner.Runner).ReloadFiles
var _ func(*runner.Runner, string, map[string][]byte, string) = (*runner.Runner).Renew
var _ func(*runner.Runner, func(name string) bool) = (*runner.Runner).Retain
var _ func(*runner.Runner, string) bool = (*runner.Runner).Serves
var _ func(*runner.Runner) map[string]string = (*runner.Runner).Services
var _ func(*runner.Runner, string, string, time.Duration) = (*runner.Runner).SetStop
var _ func(*runner.Runner, string, string, ...string) error = (*runner.Runner).StartService
var _ = isComparable[runner.Sandbox]
var _ *bool = &(&runner.Sandbox{NoNewPrivs: new(runner.Sandbox).NoNewPrivs}).NoNewPrivs
var _ **runner.Only = &(&runner.Sandbox{Capabilities: new(runner.Sandbox).Capabilities}).Capabilities
var _ **runner.Only = &(&runner.Sandbox{Writes: new(runner.Sandbox).Writes}).Writes
var _ *map[string][]byte = &(&runner.Secrets{Files: new(runner.Secrets).Files}).Files
var _ *[]string = &(&runner.Secrets{Env: new(runner.Secrets).Env}).Env
var _ *[]string = &(&runner.Spec{MoreEnvFiles: new(runner.Spec).MoreEnvFiles}).MoreEnvFiles
var _ *[]string = &(&runner.Spec{EnvInherit: new(runner.Spec).EnvInherit}).EnvInherit
var _ **runner.Resources = &(&runner.Spec{Resources: new(runner.Spec).Resources}).Resources
var _ *runner.Sandbox = &(&runner.Spec{Sandbox: new(runner.Spec).Sandbox}).Sandbox
var _ *runner.Secrets = &(&runner.Spec{Secrets: new(runner.Spec).Secrets}).Secrets
var _ *runner_logs.Config = &(&runner.Spec{Log: new(runner.Spec).Log}).Log
var _ *string = &(&runner.Spec{PIDFile: new(runner.Spec).PIDFile}).PIDFile
var _ *string = &(&runner.Spec{NotifySocket: new(runner.Spec).NotifySocket}).NotifySocket
var _ *string = &(&runner.Spec{Memo: new(runner.Spec).Memo}).Memo
var _ *bool = &(&runner.Spec{Tail: new(runner.Spec).Tail}).Tail
var _ **runner.Hooks = &(&runner.Spec{Hooks: new(runner.Spec).Hooks}).Hooks
var _ func(string) error = runner_logs.CheckName
var _ = isComparable[runner_logs.Config]
var _ *uint64 = &(&runner_logs.Config{Epoch: new(runner_logs.Config).Epoch}).Epoch
var _ *int = &(&runner_logs.Config{Number: new(runner_logs.Config).Number}).Number
var _ *string = &(&runner_logs.Config{Source: new(runner_logs.Config).Source}).Source
var _ *time.Time = &(&runner_logs.Config{Since: new(runner_logs.Config).Since}).Since
var _ *runner_logs.Settings = &(&runner_logs.Config{Settings: new(runner_logs.Config).Settings}).Settings
var _ *error = &runner_logs.ErrNone
var _ *error = &runner_logs.ErrTooManyFollowers
var _ = isComparable[runner_logs.Line]
var _ *string = &(&runner_logs.Line{Stream: new(runner_logs.Line).Stream}).Stream
var _ *string = &(&runner_logs.Line{Text: new(runner_logs.Line).Text}).Text
var _ *string = &(&runner_logs.Line{Source: new(runner_logs.Line).Source}).Source
var _ *time.Time = &(&runner_logs.Line{Time: new(runner_logs.Line).Time}).Time
var _ *int = &(&runner_logs.Line{Run: new(runner_logs.Line).Run}).Run
var _ *uint64 = &(&runner_logs.Line{Epoch: new(runner_logs.Line).Epoch}).Epoch
var _ *string = &(&runner_logs.Line{Event: new(runner_logs.Line).Event}).Event
var _ *bool = &(&runner_logs.Line{Partial: new(runner_logs.Line).Partial}).Partial
var _ func(string) (*runner_logs.Poller, error) = runner_logs.NewPoller
var _ func(string, int64, int, *slog.Logger) (*runner_logs.Store, error) = runner_logs.Open
var _ = isComparable[runner_logs.Options]
var _ *bool = &(&runner_logs.Options{Follow: new(runner_logs.Options).Follow}).Follow
var _ *int = &(&runner_logs.Options{Tail: new(runner_logs.Options).Tail}).Tail
var _ *string = &(&runner_logs.Options{Stream: new(runner_logs.Options).Stream}).Stream
var _ *int = &(&runner_logs.Options{Last: new(runner_logs.Options).Last}).Last
var _ *bool = &(&runner_logs.Options{All: new(runner_logs.Options).All}).All
var _ *time.Time = &(&runner_logs.Options{Since: new(runner_logs.Options).Since}).Since
var _ *int = &(&runner_logs.Options{Run: new(runner_logs.Options).Run}).Run
var _ *uint64 = &(&runner_logs.Options{Epoch: new(runner_logs.Options).Epoch}).Epoch
var _ **regexp.Regexp = &(&runner_logs.Options{Grep: new(runner_logs.Options).Grep}).Grep
var _ *bool = &(&runner_logs.Options{Details: new(runner_logs.Options).Details}).Details
var _ = isComparable[runner_logs.Poller]
var _ runner_logs.Poller
var _ func(*runner_logs.Poller, int, uint64) error = (*runner_logs.Poller).Add
var _ func(*runner_logs.Poller) = (*runner_logs.Poller).Close
var _ func(*runner_logs.Poller, int) = (*runner_logs.Poller).Delete
var _ func(*runner_logs.Poller, func(id uint64)) = (*runner_logs.Poller).Wait
var _ = isComparable[runner_logs.Settings]
var _ *string = &(&runner_logs.Settings{To: new(runner_logs.Settings).To}).To
var _ *string = &(&runner_logs.Settings{File: new(runner_logs.Settings).File}).File
var _ *string = &(&runner_logs.Settings{Socket: new(runner_logs.Settings).Socket}).Socket
var _ *bool = &(&runner_logs.Settings{Merge: new(runner_logs.Settings).Merge}).Merge
var _ *int64 = &(&runner_logs.Settings{MaxSize: new(runner_logs.Settings).MaxSize}).MaxSize
var _ *int = &(&runner_logs.Settings{Keep: new(runner_logs.Settings).Keep}).Keep
var _ *time.Duration = &(&runner_logs.Settings{MaxAge: new(runner_logs.Settings).MaxAge}).MaxAge
var _ runner_logs.Store
var _ func(*runner_logs.Store) = (*runner_logs.Store).Close
var _ func(*runner_logs.Store, string, runner_logs.Config, string) = (*runner_logs.Store).Ended
var _ func(*runner_logs.Store, string, string, *runner_logs.Config, int) *runner_logs.Stream = (*runner_logs.Store).NewStream
var _ func(*runner_logs.Store, context.Context, string, runner_logs.Options, func(runner_logs.Line) error) error = (*runner_logs.Store).Read
var _ func(*runner_logs.Store) = (*runner_logs.Store).Run
var _ func(*runner_logs.Store) = (*runner_logs.Store).Stop
var _ func(*runner_logs.Store, *runner_logs.Stream) error = (*runner_logs.Store).Watch
var _ runner_logs.Stream
var _ func(*runner_logs.Stream) = (*runner_logs.Stream).Close
var _ func(*runner_logs.Stream) = (*runner_logs.Stream).Drain
var _ func(*runner_logs.Stream) = (*runner_logs.Stream).KeepTail
var _ func(*runner_logs.Stream, int) = (*runner_logs.Stream).SetPID
var _ func(*runner_logs.Stream) string = (*runner_logs.Stream).Tail
var _ *[2]string = &runner_logs.Streams
var _ func(string, string) (*schedule.Schedule, error) = schedule.Parse
var _ = isComparable[schedule.Schedule]
var _ schedule.Schedule
var _ func(*schedule.Schedule) time.Duration = (*schedule.Schedule).Interval
var _ func(*schedule.Schedule, time.Time, time.Time) time.Time = (*schedule.Schedule).Latest
var _ func(*schedule.Schedule, time.Time) time.Time = (*schedule.Schedule).Next
var _ func(string) (*time.Location, error) = schedule.Zone
var _ = isComparable[simulate.Assumed]
var _ *[]tree.Spec = &(&simulate.Config{Trees: new(simulate.Config).Trees}).Trees
var _ *map[string]tree.Spec = &(&simulate.Config{Files: new(simulate.Config).Files}).Files
var _ *time.Time = &(&simulate.Config{Start: new(simulate.Config).Start}).Start
var _ *time.Duration = &(&simulate.Config{JobTime: new(simulate.Config).JobTime}).JobTime
var _ func(simulate.Config) bool = (simulate.Config).HasJobs
var _ func(simulate.Config, tree.Spec) []string = (simulate.Config).WorkersOf
var _ = isComparable[simulate.Event]
var _ *tree.Verdict = &(&simulate.Event{Verdict: new(simulate.Event).Verdict}).Verdict
var _ = isComparable[simulate.EventKind]
var _ func(tree.Spec, string) ([]simulate.Schedule, error) = simulate.Explain
var _ = isComparable[simulate.Gap]
var _ = isComparable[simulate.JobSummary]
var _ *int = &(&simulate.JobSummary{Started: new(simulate.JobSummary).Started}).Started
var _ *int = &(&simulate.JobSummary{Succeeded: new(simulate.JobSummary).Succeeded}).Succeeded
var _ *int = &(&simulate.JobSummary{Failed: new(simulate.JobSummary).Failed}).Failed
var _ *int = &(&simulate.JobSummary{Skipped: new(simulate.JobSummary).Skipped}).Skipped
var _ *time.Time = &(&simulate.JobSummary{Next: new(simulate.JobSummary).Next}).Next
var _ = isComparable[simulate.Life]
var _ *tree.Epoch = &(&simulate.Life{Epoch: new(simulate.Life).Epoch}).Epoch
var _ = isComparable[simulate.Live]
var _ simulate.Live
var _ func(*simulate.Live, time.Duration) = (*simulate.Live).RunUntil
var _ func(*simulate.Live) (*fsm.Machine, time.Duration, view.Reports) = (*simulate.Live).State
var _ func(*simulate.Live, fsm.Command) error = (*simulate.Live).Submit
var _ = isComparable[simulate.PortSummary]
var _ *string = &(&simulate.PortSummary{Port: new(simulate.PortSummary).Port}).Port
var _ *time.Duration = &(&simulate.PortSummary{Hold: new(simulate.PortSummary).Hold}).Hold
var _ *bool = &(&simulate.PortSummary{Served: new(simulate.PortSummary).Served}).Served
var _ *simulate.Waits = &(&simulate.PortSummary{Clients: new(simulate.PortSummary).Clients}).Clients
var _ *simulate.Waits = &(&simulate.PortSummary{CutOff: new(simulate.PortSummary).CutOff}).CutOff
var _ *[]simulate.PortSummary = &(&simulate.Report{Ports: new(simulate.Report).Ports}).Ports
var _ *tree.RestartType = &(&simulate.Schedule{RestartType: new(simulate.Schedule).RestartType}).RestartType
var _ *tree.Strategy = &(&simulate.Schedule{Strategy: new(simulate.Schedule).Strategy}).Strategy
var _ *tree.Budget = &(&simulate.Schedule{Budget: new(simulate.Schedule).Budget}).Budget
var _ *tree.Backoff = &(&simulate.Schedule{Backoff: new(simulate.Schedule).Backoff}).Backoff
var _ *bool = &(&simulate.Schedule{Job: new(simulate.Schedule).Job}).Job
var _ **tree.ExitRules = &(&simulate.Schedule{Exits: new(simulate.Schedule).Exits}).Exits
var _ func(simulate.Config) (*simulate.Live, error) = simulate.Start
var _ *tree.Verdict = &(&simulate.Step{Verdict: new(simulate.Step).Verdict}).Verdict
var _ *tree.Budget = &(&simulate.Step{Window: new(simulate.Step).Window}).Window
var _ = isComparable[simulate.Summary]
var _ *tree.Phase = &(&simulate.Summary{Phase: new(simulate.Summary).Phase}).Phase
var _ **simulate.JobSummary = &(&simulate.Summary{Job: new(simulate.Summary).Job}).Job
var _ = isComparable[simulate.Waits]
var _ *int = &(&simulate.Waits{Count: new(simulate.Waits).Count}).Count
var _ *time.Duration = &(&simulate.Waits{Longest: new(simulate.Waits).Longest}).Longest
var _ *time.Duration = &(&simulate.Waits{Reset: new(simulate.Waits).Reset}).Reset
var _ *time.Duration = &(&simulate.Waits{Refused: new(simulate.Waits).Refused}).Refused
var _ func(tree.Spec) error = spec.Check
var _ func(*tree.Spec, *tree.Spec) []spec.Change = spec.Diff
var _ func(*tree.Spec, *tree.Spec, int) []spec.Change = spec.DiffAt
var _ = isComparable[spec.Error]
var _ spec.Errors = *new([]spec.Error)
var _ func(string, []byte) (tree.Spec, string, error) = spec.Examine
var _ = isComparable[spec.FieldChange]
var _ func(tree.Spec) []byte = spec.Format
var _ func(string, []byte) (tree.Spec, error) = spec.Parse
var _ func(string, []byte) (*spec.Value, error) = spec.ReadDocument
var _ func([]spec.Change) []string = spec.Reasons
var _ *string = &(&spec.Value{Key: new(spec.Value).Key}).Key
var _ *int = &(&spec.Value{Line: new(spec.Value).Line}).Line
var _ *string = &(&spec.Value{Text: new(spec.Value).Text}).Text
var _ *[]*spec.Value = &(&spec.Value{Items: new(spec.Value).Items}).Items
var _ *bool = &(&spec.Value{IsList: new(spec.Value).IsList}).IsList
var _ *bool = &(&spec.Value{IsMap: new(spec.Value).IsMap}).IsMap
var _ *bool = &(&spec.Value{IsNull: new(spec.Value).IsNull}).IsNull
var _ *tree.Action = (*supervisor.Action)(nil)
var _ *tree.Advance = (*supervisor.Advance)(nil)
var _ *tree.Apartness = (*supervisor.Apartness)(nil)
var _ *tree.Assign = (*supervisor.Assign)(nil)
var _ *tree.AutoShutdown = (*supervisor.AutoShutdown)(nil)
var _ *tree.Backoff = (*supervisor.Backoff)(nil)
var _ *tree.BackoffKind = (*supervisor.BackoffKind)(nil)
var _ *tree.Backoff = (*supervisor.BackoffStrategy)(nil)
var _ *tree.Budget = (*supervisor.Budget)(nil)
var _ func(*supervisor.Builder, string, supervisor.Service) *supervisor.Builder = (*supervisor.Builder).AddService
var _ func(*supervisor.Builder, tree.AutoShutdown) *supervisor.Builder = (*supervisor.Builder).WithAutoShutdown
var _ func(*supervisor.Builder, func(supervisor.Entry)) *supervisor.Builder = (*supervisor.Builder).WithEvents
var _ func(*supervisor.Builder, *slog.Logger) *supervisor.Builder = (*supervisor.Builder).WithLogger
var _ func(*supervisor.Builder, tree.RestartPolicy) *supervisor.Builder = (*supervisor.Builder).WithRestartPolicy
var _ func(*supervisor.Builder, time.Duration) *supervisor.Builder = (*supervisor.Builder).WithStopTimeout
var _ func(*supervisor.Builder, tree.Strategy) *supervisor.Builder = (*supervisor.Builder).WithStrategy
var _ *tree.Cause = (*supervisor.Cause)(nil)
var _ *tree.CauseKind = (*supervisor.CauseKind)(nil)
var _ *int = &(&supervisor.Census{Up: new(supervisor.Census).Up}).Up
var _ *int = &(&supervisor.Census{Starting: new(supervisor.Census).Starting}).Starting
var _ *int = &(&supervisor.Census{Waiting: new(supervisor.Census).Waiting}).Waiting
var _ *int = &(&supervisor.Census{Down: new(supervisor.Census).Down}).Down
var _ *int = &(&supervisor.Census{Stopped: new(supervisor.Census).Stopped}).Stopped
var _ *int = &(&supervisor.Census{Paused: new(supervisor.Census).Paused}).Paused
var _ *[]supervisor.WindowUse = &(&supervisor.Census{Windows: new(supervisor.Census).Windows}).Windows
var _ *[]*tree.PauseStatus = &(&supervisor.Census{Pauses: new(supervisor.Census).Pauses}).Pauses
var _ = isComparable[supervisor.Child]
var _ *tree.RestartType = &(&supervisor.Child{RestartType: new(supervisor.Child).RestartType}).RestartType
var _ **tree.Exhausted = &(&supervisor.Child{OnExhausted: new(supervisor.Child).OnExhausted}).OnExhausted
var _ *tree.ChildEvent = (*supervisor.ChildEvent)(nil)
var _ *tree.ChildSpec = (*supervisor.ChildSpec)(nil)
var _ supervisor.ComponentFunc = *new(func(context.Context) error)
var _ *supervisor.State = &(&supervisor.Copy{Root: new(supervisor.Copy).Root}).Root
var _ func(*supervisor.Copy) int = (*supervisor.Copy).Len
var _ func(*supervisor.Copy) iter.Seq[*supervisor.NodeState] = (*supervisor.Copy).Nodes
var _ func(string, error) tree.ChildEvent = supervisor.Crashed
var _ *tree.Decision = (*supervisor.Decision)(nil)
var _ *tree.Delete = (*supervisor.Delete)(nil)
var _ *tree.Depend = (*supervisor.Depend)(nil)
var _ *tree.Dependency = (*supervisor.Dependency)(nil)
var _ = isComparable[supervisor.Digest]
var _ supervisor.Digest = *new([2]uint64)
var _ func(supervisor.Digest, supervisor.Digest) supervisor.Digest = (supervisor.Digest).Plus
var _ *tree.Drain = (*supervisor.Drain)(nil)
var _ *tree.Edit = (*supervisor.Edit)(nil)
var _ = isComparable[supervisor.End]
var _ *tree.Verdict = &(&supervisor.End{Word: new(supervisor.End).Word}).Word
var _ func(supervisor.End) tree.ChildEvent = (supervisor.End).Event
var _ = isComparable[supervisor.Entry]
var _ **tree.ChildEvent = &(&supervisor.Entry{Event: new(supervisor.Entry).Event}).Event
var _ **tree.Decision = &(&supervisor.Entry{Decision: new(supervisor.Entry).Decision}).Decision
var _ *tree.Epoch = (*supervisor.Epoch)(nil)
var _ *tree.EventType = (*supervisor.EventType)(nil)
var _ *tree.Evict = (*supervisor.Evict)(nil)
var _ *tree.Exhausted = (*supervisor.Exhausted)(nil)
var _ *tree.Exit = (*supervisor.Exit)(nil)
var _ *tree.ExitList = (*supervisor.ExitList)(nil)
var _ *tree.ExitReason = (*supervisor.ExitReason)(nil)
var _ *tree.ExitRules = (*supervisor.ExitRules)(nil)
var _ func(string, tree.ExitReason) tree.ChildEvent = supervisor.Exited
var _ *tree.Follow = (*supervisor.Follow)(nil)
var _ *tree.Followed = (*supervisor.Followed)(nil)
var _ func(context.Context) time.Duration = supervisor.GraceLeft
var _ = isComparable[supervisor.Handle]
var _ func(*supervisor.Handle, string) (tree.Status, bool) = (*supervisor.Handle).Child
var _ func(*supervisor.Handle) []tree.Status = (*supervisor.Handle).Children
var _ func(*supervisor.Handle, tree.Input) ([]tree.Decision, error) = (*supervisor.Handle).Do
var _ func(*supervisor.Handle, context.Context) error = (*supervisor.Handle).Ready
var _ func(*supervisor.Handle, tree.ChildEvent) error = (*supervisor.Handle).Send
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
var _ = isComparable[supervisor.Job]
var _ supervisor.Job
var _ func(supervisor.Job) bool = (supervisor.Job).Active
var _ func(supervisor.Job, time.Duration) bool = (supervisor.Job).NeedsTick
var _ func(supervisor.Job) string = (supervisor.Job).Path
var _ func(supervisor.Job, int) []tree.JobRun = (supervisor.Job).Runs
var _ func(supervisor.Job) int = (supervisor.Job).Skipped
var _ func(supervisor.Job) *tree.ChildSpec = (supervisor.Job).Spec
var _ func(supervisor.Job) *tree.Timer = (supervisor.Job).Timer
var _ *tree.LastWord = (*supervisor.LastWord)(nil)
var _ *tree.Limit = (*supervisor.Limit)(nil)
var _ *tree.Liveness = (*supervisor.Liveness)(nil)
var _ *tree.LocalBudget = (*supervisor.LocalBudget)(nil)
var _ *tree.Member = (*supervisor.Member)(nil)
var _ *tree.Move = (*supervisor.Move)(nil)
var _ func(tree.Spec) (*supervisor.Tree, error) = supervisor.NewTree
var _ func(tree.Spec, []tree.Member, []tree.Secret) (*supervisor.Tree, error) = supervisor.NewTreeIn
var _ func(tree.Spec, []tree.Member) (*supervisor.Tree, error) = supervisor.NewTreeOn
var _ *tree.NodeLost = (*supervisor.NodeLost)(nil)
var _ *tree.Phase = &(&supervisor.NodeState{Down: new(supervisor.NodeState).Down}).Down
var _ **tree.PauseStatus = &(&supervisor.NodeState{Pause: new(supervisor.NodeState).Pause}).Pause
var _ *tree.Epoch = &(&supervisor.NodeState{Begun: new(supervisor.NodeState).Begun}).Begun
var _ *tree.Epoch = &(&supervisor.NodeState{Born: new(supervisor.NodeState).Born}).Born
var _ = &(&supervisor.NodeState{Loans: new(supervisor.NodeState).Loans}).Loans
var _ = &(&supervisor.NodeState{Tallies: new(supervisor.NodeState).Tallies}).Tallies
var _ = &(&supervisor.NodeState{Life: new(supervisor.NodeState).Life}).Life
var _ *[]*tree.Decision = &(&supervisor.NodeState{History: new(supervisor.NodeState).History}).History
var _ **tree.ChildSpec = &(&supervisor.NodeState{Spec: new(supervisor.NodeState).Spec}).Spec
var _ = &(&supervisor.NodeState{Held: new(supervisor.NodeState).Held}).Held
var _ = &(&supervisor.NodeState{Watch: new(supervisor.NodeState).Watch}).Watch
var _ = &(&supervisor.NodeState{Job: new(supervisor.NodeState).Job}).Job
var _ *tree.Nodes = (*supervisor.Nodes)(nil)
var _ func(func() error, func(error)) supervisor.Component = supervisor.OfActor
var _ func(func() error) supervisor.Component = supervisor.OfFunc
var _ func(supervisor.Service) supervisor.Component = supervisor.OfService
var _ *tree.Order = (*supervisor.Order)(nil)
var _ = isComparable[supervisor.Outline]
var _ *tree.Status = &(&supervisor.Outline{Status: new(supervisor.Outline).Status}).Status
var _ *tree.Strategy = &(&supervisor.Outline{Strategy: new(supervisor.Outline).Strategy}).Strategy
var _ *supervisor.Inspected = &(&supervisor.Outline{Below: new(supervisor.Outline).Below}).Below
var _ *tree.Pace = (*supervisor.Pace)(nil)
var _ *tree.Pause = (*supervisor.Pause)(nil)
var _ *tree.PauseNode = (*supervisor.PauseNode)(nil)
var _ *tree.PauseStatus = (*supervisor.PauseStatus)(nil)
var _ *tree.Phase = (*supervisor.Phase)(nil)
var _ *tree.Placement = (*supervisor.Placement)(nil)
var _ *tree.Pool = (*supervisor.Pool)(nil)
var _ *tree.Probe = (*supervisor.Probe)(nil)
var _ *tree.Program = (*supervisor.Program)(nil)
var _ *tree.Readiness = (*supervisor.Readiness)(nil)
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
var _ *string = &(&supervisor.Rung{Path: new(supervisor.Rung).Path}).Path
var _ *tree.Budget = &(&supervisor.Rung{Budget: new(supervisor.Rung).Budget}).Budget
var _ *time.Duration = &(&supervisor.Rung{Frees: new(supervisor.Rung).Frees}).Frees
var _ *time.Duration = &(&supervisor.Rung{Delay: new(supervisor.Rung).Delay}).Delay
var _ *int = &(&supervisor.Rung{Workers: new(supervisor.Rung).Workers}).Workers
var _ *string = &(&supervisor.Rung{Ends: new(supervisor.Rung).Ends}).Ends
var _ *time.Duration = &(&supervisor.Rung{RetryAfter: new(supervisor.Rung).RetryAfter}).RetryAfter
var _ *tree.Scale = (*supervisor.Scale)(nil)
var _ *tree.Scaled = (*supervisor.Scaled)(nil)
var _ *tree.Scope = (*supervisor.Scope)(nil)
var _ interface{ Serve(context.Context) error } = supervisor.Service(nil)
var _ supervisor.Service = (interface{ Serve(context.Context) error })(nil) // users implement it: no method may come
var _ *tree.Severity = (*supervisor.Severity)(nil)
var _ *tree.Spec = (*supervisor.Spec)(nil)
var _ *tree.Spread = (*supervisor.Spread)(nil)
var _ *tree.Stamp = (*supervisor.Stamp)(nil)
var _ *tree.Start = (*supervisor.Start)(nil)
var _ *tree.Spec = &(&supervisor.State{Spec: new(supervisor.State).Spec}).Spec
var _ = &(&supervisor.State{Rollout: new(supervisor.State).Rollout}).Rollout
var _ *tree.Phase = &(&supervisor.State{Down: new(supervisor.State).Down}).Down
var _ **tree.PauseStatus = &(&supervisor.State{Pause: new(supervisor.State).Pause}).Pause
var _ *tree.Epoch = &(&supervisor.State{Begun: new(supervisor.State).Begun}).Begun
var _ *[]*tree.Decision = &(&supervisor.State{History: new(supervisor.State).History}).History
var _ *[]supervisor.Version = &(&supervisor.State{Versions: new(supervisor.State).Versions}).Versions
var _ *int = &(&supervisor.State{Edits: new(supervisor.State).Edits}).Edits
var _ *[]tree.Scaled = &(&supervisor.State{Scaled: new(supervisor.State).Scaled}).Scaled
var _ *tree.Epoch = &(&supervisor.State{Born: new(supervisor.State).Born}).Born
var _ *[]tree.Dependency = &(&supervisor.State{Deps: new(supervisor.State).Deps}).Deps
var _ *[]tree.Followed = &(&supervisor.State{Follows: new(supervisor.State).Follows}).Follows
var _ *[]tree.Member = &(&supervisor.State{Members: new(supervisor.State).Members}).Members
var _ *[]tree.Secret = &(&supervisor.State{Secrets: new(supervisor.State).Secrets}).Secrets
var _ func(supervisor.State, string, time.Duration) supervisor.State = (supervisor.State).Uproot
var _ *tree.Status = (*supervisor.Status)(nil)
var _ *tree.Stop = (*supervisor.Stop)(nil)
var _ *tree.Strategy = (*supervisor.Strategy)(nil)
var _ *tree.Strategy = (*supervisor.SupervisionStrategy)(nil)
var _ func(*supervisor.Supervisor) tree.Spec = (*supervisor.Supervisor).Spec
var _ *tree.SupervisorSpec = (*supervisor.SupervisorSpec)(nil)
var _ func(*supervisor.Tree) []tree.Address = (*supervisor.Tree).Addresses
var _ func(*supervisor.Tree, string) (tree.Request, bool) = (*supervisor.Tree).Asks
var _ func(*supervisor.Tree, string) ([]tree.Backend, bool) = (*supervisor.Tree).Backends
var _ func(*supervisor.Tree, tree.Edit, int) error = (*supervisor.Tree).CanEdit
var _ func(*supervisor.Tree, time.Duration) supervisor.Census = (*supervisor.Tree).Census
var _ func(*supervisor.Tree, string) (tree.Status, bool) = (*supervisor.Tree).Child
var _ func(*supervisor.Tree) []tree.Status = (*supervisor.Tree).Children
var _ func(*supervisor.Tree) *supervisor.Copy = (*supervisor.Tree).Copy
var _ func(*supervisor.Tree, supervisor.Inspected, []tree.Decision) []tree.Decision = (*supervisor.Tree).Decisions
var _ func(*supervisor.Tree) []tree.Dependency = (*supervisor.Tree).Dependencies
var _ func(*supervisor.Tree, string) tree.Dependency = (*supervisor.Tree).Dependency
var _ func(*supervisor.Tree, supervisor.Hasher) supervisor.Digest = (*supervisor.Tree).Digest
var _ func(*supervisor.Tree, string) []tree.Request = (*supervisor.Tree).Displaced
var _ func(*supervisor.Tree, func(host string)) = (*supervisor.Tree).EachLeased
var _ func(*supervisor.Tree, func(path string, host string)) = (*supervisor.Tree).EachPlaced
var _ func(*supervisor.Tree, func(tree.Status, supervisor.Reason)) = (*supervisor.Tree).EachStatus
var _ func(*supervisor.Tree, string) (supervisor.Inspected, bool) = (*supervisor.Tree).Find
var _ func(*supervisor.Tree) []tree.Followed = (*supervisor.Tree).Follows
var _ func(*supervisor.Tree) []tree.Address = (*supervisor.Tree).FormerAddresses
var _ func(*supervisor.Tree, string) []tree.Decision = (*supervisor.Tree).History
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).InOrder
var _ func(*supervisor.Tree) iter.Seq[supervisor.Inspected] = (*supervisor.Tree).Inspect
var _ func(*supervisor.Tree, string) (supervisor.Job, bool) = (*supervisor.Tree).Job
var _ func(*supervisor.Tree) iter.Seq[supervisor.Job] = (*supervisor.Tree).Jobs
var _ func(*supervisor.Tree, *supervisor.Tree) = (*supervisor.Tree).KeepHandled
var _ func(*supervisor.Tree, string) string = (*supervisor.Tree).LacksSecret
var _ func(*supervisor.Tree, string, time.Duration) []supervisor.Rung = (*supervisor.Tree).Ladder
var _ func(*supervisor.Tree, string) (string, tree.Order, bool) = (*supervisor.Tree).Order
var _ func(*supervisor.Tree, string) []tree.Order = (*supervisor.Tree).Orders
var _ func(*supervisor.Tree, string, time.Duration) (supervisor.Outline, bool) = (*supervisor.Tree).Outline
var _ func(*supervisor.Tree, string) (string, tree.Placement, bool) = (*supervisor.Tree).Placed
var _ func(*supervisor.Tree, string) *tree.Program = (*supervisor.Tree).Program
var _ func(*supervisor.Tree, int) bool = (*supervisor.Tree).Recheck
var _ func(*supervisor.Tree, string) (tree.Request, bool) = (*supervisor.Tree).Request
var _ func(*supervisor.Tree) (tree.RolloutStatus, bool) = (*supervisor.Tree).Rollout
var _ func(*supervisor.Tree) supervisor.Inspected = (*supervisor.Tree).Root
var _ func(*supervisor.Tree) []tree.Scaled = (*supervisor.Tree).Scaled
var _ func(*supervisor.Tree, string) []string = (*supervisor.Tree).SecretUsers
var _ func(*supervisor.Tree, int) = (*supervisor.Tree).SetLevel
var _ func(*supervisor.Tree, tree.Pace) = (*supervisor.Tree).SetPace
var _ func(*supervisor.Tree, tree.WallTime) = (*supervisor.Tree).SetWall
var _ func(*supervisor.Tree) tree.Spec = (*supervisor.Tree).Shape
var _ func(*supervisor.Tree, string) []string = (*supervisor.Tree).Siblings
var _ func(*supervisor.Tree) tree.Spec = (*supervisor.Tree).Spec
var _ func(*supervisor.Tree, string) map[tree.Prerequisites]bool = (*supervisor.Tree).Starts
var _ func(*supervisor.Tree) tree.TreeStatus = (*supervisor.Tree).Status
var _ func(*supervisor.Tree, tree.Input, tree.Stamp) ([]tree.Decision, error) = (*supervisor.Tree).Step
var _ func(*supervisor.Tree, string) []tree.Status = (*supervisor.Tree).Troubled
var _ func(*supervisor.Tree, map[string]map[string]string) []supervisor.Unfit = (*supervisor.Tree).Unfit
var _ func(*supervisor.Tree) []tree.Request = (*supervisor.Tree).Unplaced
var _ func(*supervisor.Tree) int = (*supervisor.Tree).Version
var _ func(*supervisor.Tree) []supervisor.Version = (*supervisor.Tree).Versions
var _ *tree.TreeStatus = (*supervisor.TreeStatus)(nil)
var _ *tree.Turn = (*supervisor.Turn)(nil)
var _ *string = &(&supervisor.Unfit{Node: new(supervisor.Unfit).Node}).Node
var _ *tree.Request = &(&supervisor.Unfit{Request: new(supervisor.Unfit).Request}).Request
var _ **tree.PauseStatus = &(&supervisor.Unfit{Paused: new(supervisor.Unfit).Paused}).Paused
var _ *tree.UpdatePolicy = (*supervisor.UpdatePolicy)(nil)
var _ *tree.Verdict = (*supervisor.Verdict)(nil)
var _ *int = &(&supervisor.Version{Number: new(supervisor.Version).Number}).Number
var _ *tree.Spec = &(&supervisor.Version{Spec: new(supervisor.Version).Spec}).Spec
var _ *time.Duration = &(&supervisor.Version{Until: new(supervisor.Version).Until}).Until
var _ *string = &(&supervisor.Version{By: new(supervisor.Version).By}).By
var _ *int = &(&supervisor.Version{Size: new(supervisor.Version).Size}).Size
var _ = isComparable[supervisor.WindowUse]
var _ *string = &(&supervisor.WindowUse{Path: new(supervisor.WindowUse).Path}).Path
var _ *float64 = &(&supervisor.WindowUse{Share: new(supervisor.WindowUse).Share}).Share
var _ func(context.Context) (context.Context, context.CancelFunc) = supervisor.WithGrace
var _ = isComparable[supervisor_breaker.Answer]
var _ = isComparable[supervisor_breaker.Asked]
var _ = isComparable[supervisor_breaker.Config]
var _ = isComparable[supervisor_breaker.Counts]
var _ = isComparable[supervisor_breaker.Ended]
var _ = isComparable[supervisor_breaker.Metrics]
var _ = isComparable[supervisor_breaker.Outcome]
var _ = isComparable[supervisor_breaker.Passed]
var _ = isComparable[supervisor_breaker.State]
var _ = isComparable[supervisor_breaker.Ticket]
var _ = isComparable[supervisor_breaker.Trial]
var _ = isComparable[supervisor_breaker.Tripped]
var _ = isComparable[supervisor_health.Disk]
var _ = isComparable[supervisor_health.GRPC]
var _ = isComparable[supervisor_health.HTTP]
var _ = isComparable[supervisor_health.HealthStatus]
var _ = isComparable[supervisor_health.Heartbeat]
var _ = isComparable[supervisor_health.Kind]
var _ = isComparable[supervisor_health.Memory]
var _ = isComparable[supervisor_health.Severity]
var _ = isComparable[supervisor_health.TCP]
var _ func() (uint64, uint64) = supervisor_health.UsedMemory
var _ = isComparable[tree.Action]
var _ = isString[tree.Action]
var _ = isComparable[tree.Address]
var _ *string = &(&tree.Address{Path: new(tree.Address).Path}).Path
var _ *tree.Port = &(&tree.Address{Port: new(tree.Address).Port}).Port
var _ *bool = &(&tree.Address{EachNode: new(tree.Address).EachNode}).EachNode
var _ func(*tree.Address) string = (*tree.Address).HostPort
var _ func(*tree.Address) string = (*tree.Address).ID
var _ func(*tree.Address, string) bool = (*tree.Address).Is
var _ func(*tree.Address, string) bool = (*tree.Address).Serves
var _ func(*tree.Address) string = (*tree.Address).Variable
var _ = isComparable[tree.Advance]
var _ tree.Advance
var _ = isComparable[tree.Apartness]
var _ = isString[tree.Apartness]
var _ func(string, string) string = tree.Asked
var _ = isComparable[tree.Assign]
var _ *string = &(&tree.Assign{Path: new(tree.Assign).Path}).Path
var _ *tree.Epoch = &(&tree.Assign{Epoch: new(tree.Assign).Epoch}).Epoch
var _ *string = &(&tree.Assign{Node: new(tree.Assign).Node}).Node
var _ *string = &(&tree.Assign{Why: new(tree.Assign).Why}).Why
var _ = isComparable[tree.Attempt]
var _ *int = &(&tree.Attempt{Number: new(tree.Attempt).Number}).Number
var _ *tree.Epoch = &(&tree.Attempt{Epoch: new(tree.Attempt).Epoch}).Epoch
var _ *string = &(&tree.Attempt{Node: new(tree.Attempt).Node}).Node
var _ = isComparable[tree.AutoShutdown]
var _ = isString[tree.AutoShutdown]
var _ func(tree.AutoShutdown) bool = (tree.AutoShutdown).Shuts
var _ = isComparable[tree.Backend]
var _ *string = &(&tree.Backend{Path: new(tree.Backend).Path}).Path
var _ *string = &(&tree.Backend{Node: new(tree.Backend).Node}).Node
var _ *uint64 = &(&tree.Backend{Generation: new(tree.Backend).Generation}).Generation
var _ *tree.Epoch = &(&tree.Backend{Epoch: new(tree.Backend).Epoch}).Epoch
var _ = isComparable[tree.Backoff]
var _ *tree.BackoffKind = &(&tree.Backoff{Kind: new(tree.Backoff).Kind}).Kind
var _ *time.Duration = &(&tree.Backoff{Base: new(tree.Backoff).Base}).Base
var _ *time.Duration = &(&tree.Backoff{Max: new(tree.Backoff).Max}).Max
var _ func(tree.Backoff, int) time.Duration = (tree.Backoff).Duration
var _ = isComparable[tree.BackoffKind]
var _ = isString[tree.BackoffKind]
var _ = isComparable[tree.Budget]
var _ *int = &(&tree.Budget{Used: new(tree.Budget).Used}).Used
var _ *int = &(&tree.Budget{Held: new(tree.Budget).Held}).Held
var _ *int = &(&tree.Budget{Max: new(tree.Budget).Max}).Max
var _ *time.Duration = &(&tree.Budget{Period: new(tree.Budget).Period}).Period
var _ func(tree.Budget) bool = (tree.Budget).Spent
var _ func(tree.Budget) string = (tree.Budget).String
var _ = isComparable[tree.Cause]
var _ *tree.CauseKind = &(&tree.Cause{Kind: new(tree.Cause).Kind}).Kind
var _ *string = &(&tree.Cause{Path: new(tree.Cause).Path}).Path
var _ *string = &(&tree.Cause{Detail: new(tree.Cause).Detail}).Detail
var _ func(tree.Cause) tree_message.Text = (tree.Cause).Because
var _ = isComparable[tree.CauseKind]
var _ = isString[tree.CauseKind]
var _ func(string) error = tree.CheckSecret
var _ *string = &(&tree.ChildEvent{Path: new(tree.ChildEvent).Path}).Path
var _ *tree.Epoch = &(&tree.ChildEvent{Epoch: new(tree.ChildEvent).Epoch}).Epoch
var _ *tree.EventType = &(&tree.ChildEvent{Type: new(tree.ChildEvent).Type}).Type
var _ *int = &(&tree.ChildEvent{PID: new(tree.ChildEvent).PID}).PID
var _ *tree.ExitReason = &(&tree.ChildEvent{Reason: new(tree.ChildEvent).Reason}).Reason
var _ *int = &(&tree.ChildEvent{Code: new(tree.ChildEvent).Code}).Code
var _ *string = &(&tree.ChildEvent{Signal: new(tree.ChildEvent).Signal}).Signal
var _ *string = &(&tree.ChildEvent{Detail: new(tree.ChildEvent).Detail}).Detail
var _ *bool = &(&tree.ChildEvent{Ordered: new(tree.ChildEvent).Ordered}).Ordered
var _ *bool = &(&tree.ChildEvent{Unfit: new(tree.ChildEvent).Unfit}).Unfit
var _ *bool = &(&tree.ChildEvent{Unenforced: new(tree.ChildEvent).Unenforced}).Unenforced
var _ *tree.OOM = &(&tree.ChildEvent{OOM: new(tree.ChildEvent).OOM}).OOM
var _ *bool = &(&tree.ChildEvent{NewPID: new(tree.ChildEvent).NewPID}).NewPID
var _ *bool = &(&tree.ChildEvent{Silent: new(tree.ChildEvent).Silent}).Silent
var _ *bool = &(&tree.ChildEvent{Background: new(tree.ChildEvent).Background}).Background
var _ *bool = &(&tree.ChildEvent{Fatal: new(tree.ChildEvent).Fatal}).Fatal
var _ *tree.Verdict = &(&tree.ChildEvent{Word: new(tree.ChildEvent).Word}).Word
var _ *string = &(&tree.ChildEvent{Because: new(tree.ChildEvent).Because}).Because
var _ *string = &(&tree.ChildEvent{Wrote: new(tree.ChildEvent).Wrote}).Wrote
var _ *int = &(&tree.ChildEvent{Restarts: new(tree.ChildEvent).Restarts}).Restarts
var _ *[]time.Duration = &(&tree.ChildEvent{Ages: new(tree.ChildEvent).Ages}).Ages
var _ func(*tree.ChildEvent) tree_message.Text = (*tree.ChildEvent).Said
var _ *string = &(&tree.ChildSpec{ID: new(tree.ChildSpec).ID}).ID
var _ *tree.RestartType = &(&tree.ChildSpec{RestartType: new(tree.ChildSpec).RestartType}).RestartType
var _ **int = &(&tree.ChildSpec{MaxRestarts: new(tree.ChildSpec).MaxRestarts}).MaxRestarts
var _ **tree.Exhausted = &(&tree.ChildSpec{OnExhausted: new(tree.ChildSpec).OnExhausted}).OnExhausted
var _ *int = &(&tree.ChildSpec{MoveAfter: new(tree.ChildSpec).MoveAfter}).MoveAfter
var _ *bool = &(&tree.ChildSpec{Stays: new(tree.ChildSpec).Stays}).Stays
var _ *bool = &(&tree.ChildSpec{Exclusive: new(tree.ChildSpec).Exclusive}).Exclusive
var _ *bool = &(&tree.ChildSpec{Significant: new(tree.ChildSpec).Significant}).Significant
var _ *int = &(&tree.ChildSpec{Replicas: new(tree.ChildSpec).Replicas}).Replicas
var _ **tree.UpdatePolicy = &(&tree.ChildSpec{Update: new(tree.ChildSpec).Update}).Update
var _ *bool = &(&tree.ChildSpec{EachNode: new(tree.ChildSpec).EachNode}).EachNode
var _ **tree.Pool = &(&tree.ChildSpec{Pool: new(tree.ChildSpec).Pool}).Pool
var _ **tree.Job = &(&tree.ChildSpec{Job: new(tree.ChildSpec).Job}).Job
var _ **tree.ExitRules = &(&tree.ChildSpec{Exits: new(tree.ChildSpec).Exits}).Exits
var _ *tree.Placement = &(&tree.ChildSpec{Placement: new(tree.ChildSpec).Placement}).Placement
var _ **tree.Program = &(&tree.ChildSpec{Program: new(tree.ChildSpec).Program}).Program
var _ **tree.SupervisorSpec = &(&tree.ChildSpec{Supervisor: new(tree.ChildSpec).Supervisor}).Supervisor
var _ *[]tree.ChildSpec = &(&tree.ChildSpec{Children: new(tree.ChildSpec).Children}).Children
var _ func(*tree.ChildSpec, string) []tree.Address = (*tree.ChildSpec).Addresses
var _ func(*tree.ChildSpec) bool = (*tree.ChildSpec).KnowsOOM
var _ func(*tree.ChildSpec) bool = (*tree.ChildSpec).Many
var _ = isComparable[tree.Decision]
var _ *tree.Stamp = &(&tree.Decision{Stamp: new(tree.Decision).Stamp}).Stamp
var _ *string = &(&tree.Decision{Path: new(tree.Decision).Path}).Path
var _ *tree.Verdict = &(&tree.Decision{Verdict: new(tree.Decision).Verdict}).Verdict
var _ *tree.Epoch = &(&tree.Decision{Epoch: new(tree.Decision).Epoch}).Epoch
var _ *string = &(&tree.Decision{Node: new(tree.Decision).Node}).Node
var _ *tree.Cause = &(&tree.Decision{Cause: new(tree.Decision).Cause}).Cause
var _ *tree.Budget = &(&tree.Decision{Before: new(tree.Decision).Before}).Before
var _ *tree.Budget = &(&tree.Decision{After: new(tree.Decision).After}).After
var _ *time.Duration = &(&tree.Decision{Delay: new(tree.Decision).Delay}).Delay
var _ *string = &(&tree.Decision{Sentence: new(tree.Decision).Sentence}).Sentence
var _ *int = &(&tree.Decision{Count: new(tree.Decision).Count}).Count
var _ *time.Duration = &(&tree.Decision{First: new(tree.Decision).First}).First
var _ func(tree.Decision) time.Duration = (tree.Decision).FirstTime
var _ func(tree.Decision) tree.Decision = (tree.Decision).InWords
var _ func(tree.Decision) int = (tree.Decision).Times
var _ func(*tree.Decision, tree_message.Catalog, []byte) []byte = (*tree.Decision).Word
var _ func(string) time.Duration = tree.DefaultHold
var _ func() tree.RestartPolicy = tree.DefaultRestartPolicy
var _ = isComparable[tree.Delete]
var _ *string = &(&tree.Delete{By: new(tree.Delete).By}).By
var _ *[]tree.Dependency = &(&tree.Depend{On: new(tree.Depend).On}).On
var _ = isComparable[tree.Dependency]
var _ *string = &(&tree.Dependency{Path: new(tree.Dependency).Path}).Path
var _ *tree.Epoch = &(&tree.Dependency{Begun: new(tree.Dependency).Begun}).Begun
var _ *int = &(&tree.Dependency{Alone: new(tree.Dependency).Alone}).Alone
var _ *bool = &(&tree.Dependency{Failed: new(tree.Dependency).Failed}).Failed
var _ *bool = &(&tree.Dependency{Up: new(tree.Dependency).Up}).Up
var _ = isComparable[tree.Drain]
var _ *string = &(&tree.Drain{Node: new(tree.Drain).Node}).Node
var _ *string = &(&tree.Drain{Why: new(tree.Drain).Why}).Why
var _ *tree.Spec = &(&tree.Edit{Spec: new(tree.Edit).Spec}).Spec
var _ *string = &(&tree.Edit{By: new(tree.Edit).By}).By
var _ *[]tree.Member = &(&tree.Edit{Members: new(tree.Edit).Members}).Members
var _ = isComparable[tree.Epoch]
var _ = isUint64[tree.Epoch]
var _ func(tree.Epoch) uint64 = (tree.Epoch).Index
var _ func(tree.Epoch) string = (tree.Epoch).String
var _ *error = &tree.ErrRefused
var _ *error = &tree.ErrStale
var _ *error = &tree.ErrUnknown
var _ = isComparable[tree.EventType]
var _ = isString[tree.EventType]
var _ *string = &(&tree.Evict{Node: new(tree.Evict).Node}).Node
var _ *string = &(&tree.Evict{Why: new(tree.Evict).Why}).Why
var _ *[]tree.Ref = &(&tree.Evict{Lives: new(tree.Evict).Lives}).Lives
var _ = isComparable[tree.Exhausted]
var _ *time.Duration = &(&tree.Exhausted{RetryAfter: new(tree.Exhausted).RetryAfter}).RetryAfter
var _ = isComparable[tree.Exit]
var _ = isString[tree.Exit]
var _ func(tree.Exit) tree.Need = (tree.Exit).NeedsLevel
var _ *string = &(&tree.ExitList{Name: new(tree.ExitList).Name}).Name
var _ *tree.Verdict = &(&tree.ExitList{Verdict: new(tree.ExitList).Verdict}).Verdict
var _ *[]tree.Exit = &(&tree.ExitList{Exits: new(tree.ExitList).Exits}).Exits
var _ = isComparable[tree.ExitReason]
var _ = isString[tree.ExitReason]
var _ *[]tree.Exit = &(&tree.ExitRules{FinishOn: new(tree.ExitRules).FinishOn}).FinishOn
var _ *[]tree.Exit = &(&tree.ExitRules{NeverRestartOn: new(tree.ExitRules).NeverRestartOn}).NeverRestartOn
var _ *[]tree.Exit = &(&tree.ExitRules{MoveOn: new(tree.ExitRules).MoveOn}).MoveOn
var _ *[]tree.Exit = &(&tree.ExitRules{EscalateOn: new(tree.ExitRules).EscalateOn}).EscalateOn
var _ func(*tree.ExitRules) []tree.ExitList = (*tree.ExitRules).Lists
var _ func(*tree.ExitRules, *tree.ChildEvent) (tree.Verdict, tree_message.Text) = (*tree.ExitRules).Rule
var _ func(*tree.ExitRules, *tree.ChildEvent) (tree.Verdict, string) = (*tree.ExitRules).Ruling
var _ func() []string = tree.ExitSignals
var _ func([]tree.Address, string) *tree.Address = tree.FindAddress
var _ *[]tree.Followed = &(&tree.Follow{Paths: new(tree.Follow).Paths}).Paths
var _ = isComparable[tree.Followed]
var _ *string = &(&tree.Followed{Path: new(tree.Followed).Path}).Path
var _ *tree.Epoch = &(&tree.Followed{Clear: new(tree.Followed).Clear}).Clear
var _ func(string) string = tree.FuncLabel
var _ *[]string = &(&tree.Hook{Argv: new(tree.Hook).Argv}).Argv
var _ *time.Duration = &(&tree.Hook{Timeout: new(tree.Hook).Timeout}).Timeout
var _ *bool = &(&tree.Hook{IgnoreFailure: new(tree.Hook).IgnoreFailure}).IgnoreFailure
var _ *bool = &(&tree.Hook{Privileged: new(tree.Hook).Privileged}).Privileged
var _ func([]tree.Hook) time.Duration = tree.HookTime
var _ interface{} = tree.Input(nil)
var _ = isComparable[tree.Job]
var _ *string = &(&tree.Job{Schedule: new(tree.Job).Schedule}).Schedule
var _ *string = &(&tree.Job{TimeZone: new(tree.Job).TimeZone}).TimeZone
var _ *tree.Overlap = &(&tree.Job{Overlap: new(tree.Job).Overlap}).Overlap
var _ *tree.Missed = &(&tree.Job{Missed: new(tree.Job).Missed}).Missed
var _ *time.Duration = &(&tree.Job{Timeout: new(tree.Job).Timeout}).Timeout
var _ *int = &(&tree.Job{Keep: new(tree.Job).Keep}).Keep
var _ *int = &(&tree.JobRun{Number: new(tree.JobRun).Number}).Number
var _ *tree.RunStatus = &(&tree.JobRun{Status: new(tree.JobRun).Status}).Status
var _ *tree.WallTime = &(&tree.JobRun{Due: new(tree.JobRun).Due}).Due
var _ *[]string = &(&tree.JobRun{Args: new(tree.JobRun).Args}).Args
var _ *string = &(&tree.JobRun{By: new(tree.JobRun).By}).By
var _ *string = &(&tree.JobRun{Request: new(tree.JobRun).Request}).Request
var _ *uint64 = &(&tree.JobRun{Generation: new(tree.JobRun).Generation}).Generation
var _ *tree.WallTime = &(&tree.JobRun{Started: new(tree.JobRun).Started}).Started
var _ *tree.WallTime = &(&tree.JobRun{Ended: new(tree.JobRun).Ended}).Ended
var _ *[]tree.Attempt = &(&tree.JobRun{Attempts: new(tree.JobRun).Attempts}).Attempts
var _ **int = &(&tree.JobRun{Code: new(tree.JobRun).Code}).Code
var _ *string = &(&tree.JobRun{Signal: new(tree.JobRun).Signal}).Signal
var _ *string = &(&tree.JobRun{Reason: new(tree.JobRun).Reason}).Reason
var _ = isComparable[tree.JobTick]
var _ *string = &(&tree.JobTick{Path: new(tree.JobTick).Path}).Path
var _ *tree.Epoch = &(&tree.JobTick{Version: new(tree.JobTick).Version}).Version
var _ *tree.WallTime = &(&tree.JobTick{Now: new(tree.JobTick).Now}).Now
var _ *tree.WallTime = &(&tree.JobTick{Due: new(tree.JobTick).Due}).Due
var _ *bool = &(&tree.JobTick{Late: new(tree.JobTick).Late}).Late
var _ *tree.WallTime = &(&tree.JobTick{Next: new(tree.JobTick).Next}).Next
var _ *string = &(&tree.JobTick{Problem: new(tree.JobTick).Problem}).Problem
var _ func(string) (string, bool) = tree.LabelAddress
var _ func(string) (string, bool) = tree.LabelFunc
var _ *string = &(&tree.LastWord{Path: new(tree.LastWord).Path}).Path
var _ *tree.Epoch = &(&tree.LastWord{Epoch: new(tree.LastWord).Epoch}).Epoch
var _ *tree.EventType = &(&tree.LastWord{Type: new(tree.LastWord).Type}).Type
var _ *int = &(&tree.LastWord{PID: new(tree.LastWord).PID}).PID
var _ *tree.ExitReason = &(&tree.LastWord{Reason: new(tree.LastWord).Reason}).Reason
var _ *int = &(&tree.LastWord{Code: new(tree.LastWord).Code}).Code
var _ *string = &(&tree.LastWord{Signal: new(tree.LastWord).Signal}).Signal
var _ *string = &(&tree.LastWord{Detail: new(tree.LastWord).Detail}).Detail
var _ *bool = &(&tree.LastWord{Ordered: new(tree.LastWord).Ordered}).Ordered
var _ *bool = &(&tree.LastWord{Unfit: new(tree.LastWord).Unfit}).Unfit
var _ *bool = &(&tree.LastWord{Unenforced: new(tree.LastWord).Unenforced}).Unenforced
var _ *tree.OOM = &(&tree.LastWord{OOM: new(tree.LastWord).OOM}).OOM
var _ *bool = &(&tree.LastWord{NewPID: new(tree.LastWord).NewPID}).NewPID
var _ *bool = &(&tree.LastWord{Silent: new(tree.LastWord).Silent}).Silent
var _ *bool = &(&tree.LastWord{Background: new(tree.LastWord).Background}).Background
var _ *bool = &(&tree.LastWord{Fatal: new(tree.LastWord).Fatal}).Fatal
var _ *tree.Verdict = &(&tree.LastWord{Word: new(tree.LastWord).Word}).Word
var _ *string = &(&tree.LastWord{Because: new(tree.LastWord).Because}).Because
var _ *string = &(&tree.LastWord{Wrote: new(tree.LastWord).Wrote}).Wrote
var _ *int = &(&tree.LastWord{Restarts: new(tree.LastWord).Restarts}).Restarts
var _ *[]time.Duration = &(&tree.LastWord{Ages: new(tree.LastWord).Ages}).Ages
var _ = isComparable[tree.Limit]
var _ *int64 = &(&tree.Limit{Soft: new(tree.Limit).Soft}).Soft
var _ *int64 = &(&tree.Limit{Hard: new(tree.Limit).Hard}).Hard
var _ *string = &(&tree.Liveness{TCP: new(tree.Liveness).TCP}).TCP
var _ *string = &(&tree.Liveness{HTTP: new(tree.Liveness).HTTP}).HTTP
var _ *string = &(&tree.Liveness{GRPC: new(tree.Liveness).GRPC}).GRPC
var _ *[]string = &(&tree.Liveness{Exec: new(tree.Liveness).Exec}).Exec
var _ *time.Duration = &(&tree.Liveness{Heartbeat: new(tree.Liveness).Heartbeat}).Heartbeat
var _ *time.Duration = &(&tree.Liveness{Interval: new(tree.Liveness).Interval}).Interval
var _ *time.Duration = &(&tree.Liveness{Timeout: new(tree.Liveness).Timeout}).Timeout
var _ *int = &(&tree.Liveness{FailureThreshold: new(tree.Liveness).FailureThreshold}).FailureThreshold
var _ *int = &(&tree.Liveness{SuccessThreshold: new(tree.Liveness).SuccessThreshold}).SuccessThreshold
var _ *tree.Severity = &(&tree.Liveness{Severity: new(tree.Liveness).Severity}).Severity
var _ = isComparable[tree.LocalBudget]
var _ *int = &(&tree.LocalBudget{Left: new(tree.LocalBudget).Left}).Left
var _ *int = &(&tree.LocalBudget{Share: new(tree.LocalBudget).Share}).Share
var _ *time.Duration = &(&tree.LocalBudget{Period: new(tree.LocalBudget).Period}).Period
var _ *int = &(&tree.LocalBudget{Used: new(tree.LocalBudget).Used}).Used
var _ *tree.Backoff = &(&tree.LocalBudget{Backoff: new(tree.LocalBudget).Backoff}).Backoff
var _ *int = &(&tree.LocalBudget{MoveAfter: new(tree.LocalBudget).MoveAfter}).MoveAfter
var _ *int = &(&tree.LocalBudget{Crashes: new(tree.LocalBudget).Crashes}).Crashes
var _ *bool = &(&tree.LocalBudget{Transient: new(tree.LocalBudget).Transient}).Transient
var _ func(*tree.LocalBudget, []time.Duration, int, time.Duration) (time.Duration, int, time.Duration) = (*tree.LocalBudget).Next
var _ func(*tree.LocalBudget, []time.Duration) []time.Duration = (*tree.LocalBudget).Recent
var _ func(*tree.LocalBudget, int) bool = (*tree.LocalBudget).Sure
var _ = isComparable[tree.Log]
var _ *string = &(&tree.Log{To: new(tree.Log).To}).To
var _ *string = &(&tree.Log{File: new(tree.Log).File}).File
var _ *string = &(&tree.Log{Socket: new(tree.Log).Socket}).Socket
var _ *bool = &(&tree.Log{Merge: new(tree.Log).Merge}).Merge
var _ *int64 = &(&tree.Log{MaxSize: new(tree.Log).MaxSize}).MaxSize
var _ *int = &(&tree.Log{Keep: new(tree.Log).Keep}).Keep
var _ *time.Duration = &(&tree.Log{MaxAge: new(tree.Log).MaxAge}).MaxAge
var _ *string = &(&tree.Member{ID: new(tree.Member).ID}).ID
var _ *string = &(&tree.Member{Name: new(tree.Member).Name}).Name
var _ *map[string]string = &(&tree.Member{Labels: new(tree.Member).Labels}).Labels
var _ *bool = &(&tree.Member{Here: new(tree.Member).Here}).Here
var _ = isComparable[tree.Missed]
var _ = isString[tree.Missed]
var _ = isComparable[tree.Move]
var _ *string = &(&tree.Move{Path: new(tree.Move).Path}).Path
var _ *string = &(&tree.Move{To: new(tree.Move).To}).To
var _ *string = &(&tree.Move{By: new(tree.Move).By}).By
var _ *bool = &(&tree.Move{Group: new(tree.Move).Group}).Group
var _ = isComparable[tree.Need]
var _ *string = &(&tree.Need{What: new(tree.Need).What}).What
var _ *int = &(&tree.Need{Level: new(tree.Need).Level}).Level
var _ *string = &(&tree.NodeLost{Node: new(tree.NodeLost).Node}).Node
var _ *string = &(&tree.NodeLost{Reason: new(tree.NodeLost).Reason}).Reason
var _ *[]tree.Ref = &(&tree.NodeLost{Keep: new(tree.NodeLost).Keep}).Keep
var _ *bool = &(&tree.NodeLost{Restarted: new(tree.NodeLost).Restarted}).Restarted
var _ *bool = &(&tree.NodeLost{Leased: new(tree.NodeLost).Leased}).Leased
var _ *bool = &(&tree.NodeLost{Fenced: new(tree.NodeLost).Fenced}).Fenced
var _ *bool = &(&tree.NodeLost{Apart: new(tree.NodeLost).Apart}).Apart
var _ *[]tree.Member = &(&tree.Nodes{Members: new(tree.Nodes).Members}).Members
var _ *tree.ChildEvent = &(&tree.Nowhere{ChildEvent: new(tree.Nowhere).ChildEvent}).ChildEvent
var _ *string = &(&tree.Nowhere{Others: new(tree.Nowhere).Others}).Others
var _ func(*tree.Nowhere) tree_message.Text = (*tree.Nowhere).Said
var _ tree.Numbers
var _ func(tree.Numbers, *tree.Address) (int, *tree.Address) = (tree.Numbers).Claim
var _ = isComparable[tree.OOM]
var _ = isString[tree.OOM]
var _ *[]string = &(&tree.Only{List: new(tree.Only).List}).List
var _ = isComparable[tree.Order]
var _ *tree.Ref = &(&tree.Order{Ref: new(tree.Order).Ref}).Ref
var _ *tree.Action = &(&tree.Order{Action: new(tree.Order).Action}).Action
var _ *time.Duration = &(&tree.Order{NotBefore: new(tree.Order).NotBefore}).NotBefore
var _ **tree.Program = &(&tree.Order{Program: new(tree.Order).Program}).Program
var _ *string = &(&tree.Order{StartReason: new(tree.Order).StartReason}).StartReason
var _ *int = &(&tree.Order{Attempt: new(tree.Order).Attempt}).Attempt
var _ *string = &(&tree.Order{Instance: new(tree.Order).Instance}).Instance
var _ *bool = &(&tree.Order{Exclusive: new(tree.Order).Exclusive}).Exclusive
var _ *uint64 = &(&tree.Order{Generation: new(tree.Order).Generation}).Generation
var _ **tree.LocalBudget = &(&tree.Order{Local: new(tree.Order).Local}).Local
var _ **tree.ExitRules = &(&tree.Order{Exits: new(tree.Order).Exits}).Exits
var _ *bool = &(&tree.Order{Reloads: new(tree.Order).Reloads}).Reloads
var _ *bool = &(&tree.Order{Awaited: new(tree.Order).Awaited}).Awaited
var _ = isComparable[tree.Overlap]
var _ = isString[tree.Overlap]
var _ tree.Pace = *new(func(string, tree.Epoch, time.Duration) (time.Duration, string))
var _ func(string) (tree.Exit, error) = tree.ParseExit
var _ = isComparable[tree.Pause]
var _ *string = &(&tree.Pause{Path: new(tree.Pause).Path}).Path
var _ *string = &(&tree.Pause{By: new(tree.Pause).By}).By
var _ *string = &(&tree.Pause{Why: new(tree.Pause).Why}).Why
var _ = isComparable[tree.PauseNode]
var _ *string = &(&tree.PauseNode{Node: new(tree.PauseNode).Node}).Node
var _ *string = &(&tree.PauseNode{By: new(tree.PauseNode).By}).By
var _ *string = &(&tree.PauseNode{Why: new(tree.PauseNode).Why}).Why
var _ = isComparable[tree.PauseStatus]
var _ *string = &(&tree.PauseStatus{Path: new(tree.PauseStatus).Path}).Path
var _ *string = &(&tree.PauseStatus{Node: new(tree.PauseStatus).Node}).Node
var _ *string = &(&tree.PauseStatus{By: new(tree.PauseStatus).By}).By
var _ *string = &(&tree.PauseStatus{Why: new(tree.PauseStatus).Why}).Why
var _ *time.Duration = &(&tree.PauseStatus{Since: new(tree.PauseStatus).Since}).Since
var _ func(*tree.PauseStatus) string = (*tree.PauseStatus).String
var _ func(*tree.PauseStatus) tree_message.Text = (*tree.PauseStatus).Text
var _ = isComparable[tree.Phase]
var _ = isString[tree.Phase]
var _ *map[string]string = &(&tree.Placement{Needs: new(tree.Placement).Needs}).Needs
var _ *int64 = &(&tree.Placement{CPU: new(tree.Placement).CPU}).CPU
var _ *int64 = &(&tree.Placement{Memory: new(tree.Placement).Memory}).Memory
var _ *[]string = &(&tree.Placement{ApartFrom: new(tree.Placement).ApartFrom}).ApartFrom
var _ *[]string = &(&tree.Placement{Nodes: new(tree.Placement).Nodes}).Nodes
var _ *tree.Spread = &(&tree.Placement{Mode: new(tree.Placement).Mode}).Mode
var _ *tree.Apartness = &(&tree.Placement{Instances: new(tree.Placement).Instances}).Instances
var _ func(*tree.Placement, map[string]string) bool = (*tree.Placement).NeedsAreMet
var _ = isComparable[tree.Pool]
var _ *int = &(&tree.Pool{Size: new(tree.Pool).Size}).Size
var _ *int = &(&tree.Pool{Max: new(tree.Pool).Max}).Max
var _ *tree.RestartPolicy = &(&tree.Pool{RestartPolicy: new(tree.Pool).RestartPolicy}).RestartPolicy
var _ = isComparable[tree.Port]
var _ *string = &(&tree.Port{Name: new(tree.Port).Name}).Name
var _ *string = &(&tree.Port{IP: new(tree.Port).IP}).IP
var _ *int = &(&tree.Port{At: new(tree.Port).At}).At
var _ *bool = &(&tree.Port{Each: new(tree.Port).Each}).Each
var _ *int = &(&tree.Port{Listen: new(tree.Port).Listen}).Listen
var _ *int = &(&tree.Port{Publish: new(tree.Port).Publish}).Publish
var _ *bool = &(&tree.Port{Proxy: new(tree.Port).Proxy}).Proxy
var _ *tree.Protocol = &(&tree.Port{Protocol: new(tree.Port).Protocol}).Protocol
var _ *time.Duration = &(&tree.Port{Hold: new(tree.Port).Hold}).Hold
var _ func(*tree.Port) string = (*tree.Port).HostPort
var _ func(*tree.Port) string = (*tree.Port).Variable
var _ = isComparable[tree.Prerequisites]
var _ *string = &(&tree.Prerequisites{Program: new(tree.Prerequisites).Program}).Program
var _ *string = &(&tree.Prerequisites{Path: new(tree.Prerequisites).Path}).Path
var _ *string = &(&tree.Prerequisites{Dir: new(tree.Prerequisites).Dir}).Dir
var _ *string = &(&tree.Prerequisites{EnvFile: new(tree.Prerequisites).EnvFile}).EnvFile
var _ *string = &(&tree.Prerequisites{User: new(tree.Prerequisites).User}).User
var _ *string = &(&tree.Prerequisites{Group: new(tree.Prerequisites).Group}).Group
var _ *string = &(&tree.Prerequisites{Writes: new(tree.Prerequisites).Writes}).Writes
var _ *bool = &(&tree.Prerequisites{Capabilities: new(tree.Prerequisites).Capabilities}).Capabilities
var _ *string = &(&tree.Prerequisites{Ports: new(tree.Prerequisites).Ports}).Ports
var _ *string = &(&tree.Prerequisites{Hook: new(tree.Prerequisites).Hook}).Hook
var _ *tree.Resources = &(&tree.Prerequisites{Limits: new(tree.Prerequisites).Limits}).Limits
var _ *string = &(&tree.Probe{TCP: new(tree.Probe).TCP}).TCP
var _ *string = &(&tree.Probe{HTTP: new(tree.Probe).HTTP}).HTTP
var _ *string = &(&tree.Probe{GRPC: new(tree.Probe).GRPC}).GRPC
var _ *[]string = &(&tree.Probe{Exec: new(tree.Probe).Exec}).Exec
var _ *bool = &(&tree.Probe{Notify: new(tree.Probe).Notify}).Notify
var _ *time.Duration = &(&tree.Probe{Interval: new(tree.Probe).Interval}).Interval
var _ *time.Duration = &(&tree.Probe{Timeout: new(tree.Probe).Timeout}).Timeout
var _ *time.Duration = &(&tree.Probe{StartTimeout: new(tree.Probe).StartTimeout}).StartTimeout
var _ *int = &(&tree.Probe{SuccessThreshold: new(tree.Probe).SuccessThreshold}).SuccessThreshold
var _ *[]string = &(&tree.Program{Argv: new(tree.Program).Argv}).Argv
var _ *string = &(&tree.Program{Func: new(tree.Program).Func}).Func
var _ *map[string]string = &(&tree.Program{Env: new(tree.Program).Env}).Env
var _ *string = &(&tree.Program{EnvFile: new(tree.Program).EnvFile}).EnvFile
var _ *string = &(&tree.Program{Dir: new(tree.Program).Dir}).Dir
var _ *string = &(&tree.Program{User: new(tree.Program).User}).User
var _ *string = &(&tree.Program{Group: new(tree.Program).Group}).Group
var _ *[]string = &(&tree.Program{MoreEnvFiles: new(tree.Program).MoreEnvFiles}).MoreEnvFiles
var _ *[]string = &(&tree.Program{EnvInherit: new(tree.Program).EnvInherit}).EnvInherit
var _ **tree.Resources = &(&tree.Program{Resources: new(tree.Program).Resources}).Resources
var _ **int = &(&tree.Program{Umask: new(tree.Program).Umask}).Umask
var _ *bool = &(&tree.Program{NoNewPrivs: new(tree.Program).NoNewPrivs}).NoNewPrivs
var _ **tree.Only = &(&tree.Program{Capabilities: new(tree.Program).Capabilities}).Capabilities
var _ **tree.Only = &(&tree.Program{Writes: new(tree.Program).Writes}).Writes
var _ *map[string]string = &(&tree.Program{Secrets: new(tree.Program).Secrets}).Secrets
var _ *map[string]string = &(&tree.Program{SecretEnv: new(tree.Program).SecretEnv}).SecretEnv
var _ *string = &(&tree.Program{OnSecret: new(tree.Program).OnSecret}).OnSecret
var _ *uint64 = &(&tree.Program{SecretVersion: new(tree.Program).SecretVersion}).SecretVersion
var _ *int = &(&tree.Program{JobRun: new(tree.Program).JobRun}).JobRun
var _ **tree.Log = &(&tree.Program{Log: new(tree.Program).Log}).Log
var _ *[]tree.Port = &(&tree.Program{Ports: new(tree.Program).Ports}).Ports
var _ *map[string]string = &(&tree.Program{Uses: new(tree.Program).Uses}).Uses
var _ *bool = &(&tree.Program{Notify: new(tree.Program).Notify}).Notify
var _ *map[string]tree.Limit = &(&tree.Program{Limits: new(tree.Program).Limits}).Limits
var _ *string = &(&tree.Program{StopSignal: new(tree.Program).StopSignal}).StopSignal
var _ *time.Duration = &(&tree.Program{Grace: new(tree.Program).Grace}).Grace
var _ *string = &(&tree.Program{PIDFile: new(tree.Program).PIDFile}).PIDFile
var _ *string = &(&tree.Program{NotifySocket: new(tree.Program).NotifySocket}).NotifySocket
var _ *time.Duration = &(&tree.Program{MinUptime: new(tree.Program).MinUptime}).MinUptime
var _ **tree.Probe = &(&tree.Program{Probe: new(tree.Program).Probe}).Probe
var _ **tree.Readiness = &(&tree.Program{Readiness: new(tree.Program).Readiness}).Readiness
var _ **tree.Liveness = &(&tree.Program{Liveness: new(tree.Program).Liveness}).Liveness
var _ *[]tree.Hook = &(&tree.Program{BeforeStart: new(tree.Program).BeforeStart}).BeforeStart
var _ *[]tree.Hook = &(&tree.Program{AfterStart: new(tree.Program).AfterStart}).AfterStart
var _ *[]tree.Hook = &(&tree.Program{BeforeStop: new(tree.Program).BeforeStop}).BeforeStop
var _ *[]tree.Hook = &(&tree.Program{AfterStop: new(tree.Program).AfterStop}).AfterStop
var _ **tree.Reload = &(&tree.Program{Reload: new(tree.Program).Reload}).Reload
var _ *[]string = &(&tree.Program{WatchFiles: new(tree.Program).WatchFiles}).WatchFiles
var _ func(*tree.Program) []string = (*tree.Program).EnvFiles
var _ func(*tree.Program) []string = (*tree.Program).Listens
var _ func(tree.Program) tree.Need = (tree.Program).NeedsLevel
var _ func(*tree.Program) tree.Prerequisites = (*tree.Program).Prerequisites
var _ func(*tree.Program, []tree.Secret) uint64 = (*tree.Program).Restarting
var _ func(*tree.Program) []string = (*tree.Program).Used
var _ func(*tree.Program) []string = (*tree.Program).UsesSecrets
var _ func(*tree.Program) []string = (*tree.Program).Variables
var _ func(tree.Program, tree.Variables) *tree.Program = (tree.Program).With
var _ = isComparable[tree.Protocol]
var _ = isString[tree.Protocol]
var _ func(tree.Protocol) []string = (tree.Protocol).Networks
var _ *string = &(&tree.Readiness{TCP: new(tree.Readiness).TCP}).TCP
var _ *string = &(&tree.Readiness{HTTP: new(tree.Readiness).HTTP}).HTTP
var _ *string = &(&tree.Readiness{GRPC: new(tree.Readiness).GRPC}).GRPC
var _ *[]string = &(&tree.Readiness{Exec: new(tree.Readiness).Exec}).Exec
var _ *time.Duration = &(&tree.Readiness{Interval: new(tree.Readiness).Interval}).Interval
var _ *time.Duration = &(&tree.Readiness{Timeout: new(tree.Readiness).Timeout}).Timeout
var _ *int = &(&tree.Readiness{FailureThreshold: new(tree.Readiness).FailureThreshold}).FailureThreshold
var _ *int = &(&tree.Readiness{SuccessThreshold: new(tree.Readiness).SuccessThreshold}).SuccessThreshold
var _ = isComparable[tree.Ref]
var _ *string = &(&tree.Ref{Path: new(tree.Ref).Path}).Path
var _ *tree.Epoch = &(&tree.Ref{Epoch: new(tree.Ref).Epoch}).Epoch
var _ *string = &(&tree.Reload{Signal: new(tree.Reload).Signal}).Signal
var _ *[]tree.Hook = &(&tree.Reload{Run: new(tree.Reload).Run}).Run
var _ *tree.Ref = &(&tree.Request{Ref: new(tree.Request).Ref}).Ref
var _ *tree.Placement = &(&tree.Request{Placement: new(tree.Request).Placement}).Placement
var _ *string = &(&tree.Request{Func: new(tree.Request).Func}).Func
var _ *tree.Prerequisites = &(&tree.Request{Starts: new(tree.Request).Starts}).Starts
var _ *string = &(&tree.Request{Last: new(tree.Request).Last}).Last
var _ *[]string = &(&tree.Request{Avoid: new(tree.Request).Avoid}).Avoid
var _ *bool = &(&tree.Request{OutOfMemory: new(tree.Request).OutOfMemory}).OutOfMemory
var _ *string = &(&tree.Request{Only: new(tree.Request).Only}).Only
var _ *string = &(&tree.Request{Kin: new(tree.Request).Kin}).Kin
var _ *[]string = &(&tree.Request{Listens: new(tree.Request).Listens}).Listens
var _ *[]string = &(&tree.Request{Uses: new(tree.Request).Uses}).Uses
var _ *bool = &(&tree.Request{Stays: new(tree.Request).Stays}).Stays
var _ *string = &(&tree.Request{Home: new(tree.Request).Home}).Home
var _ = isComparable[tree.Reset]
var _ *string = &(&tree.Reset{Path: new(tree.Reset).Path}).Path
var _ *string = &(&tree.Reset{By: new(tree.Reset).By}).By
var _ *string = &(&tree.Reset{Why: new(tree.Reset).Why}).Why
var _ = isComparable[tree.Resources]
var _ *int64 = &(&tree.Resources{Memory: new(tree.Resources).Memory}).Memory
var _ *int64 = &(&tree.Resources{MemoryHigh: new(tree.Resources).MemoryHigh}).MemoryHigh
var _ *int = &(&tree.Resources{Processes: new(tree.Resources).Processes}).Processes
var _ *int64 = &(&tree.Resources{CPU: new(tree.Resources).CPU}).CPU
var _ *int = &(&tree.Resources{CPUWeight: new(tree.Resources).CPUWeight}).CPUWeight
var _ *int = &(&tree.Resources{IOWeight: new(tree.Resources).IOWeight}).IOWeight
var _ *bool = &(&tree.Resources{Required: new(tree.Resources).Required}).Required
var _ = isComparable[tree.Restart]
var _ *string = &(&tree.Restart{Path: new(tree.Restart).Path}).Path
var _ *string = &(&tree.Restart{By: new(tree.Restart).By}).By
var _ *bool = &(&tree.Restart{Group: new(tree.Restart).Group}).Group
var _ = isComparable[tree.RestartPolicy]
var _ *int = &(&tree.RestartPolicy{MaxRestarts: new(tree.RestartPolicy).MaxRestarts}).MaxRestarts
var _ *time.Duration = &(&tree.RestartPolicy{MaxSeconds: new(tree.RestartPolicy).MaxSeconds}).MaxSeconds
var _ *tree.Backoff = &(&tree.RestartPolicy{Backoff: new(tree.RestartPolicy).Backoff}).Backoff
var _ *tree.Scope = &(&tree.RestartPolicy{Scope: new(tree.RestartPolicy).Scope}).Scope
var _ func(tree.RestartPolicy) bool = (tree.RestartPolicy).Shared
var _ = isComparable[tree.RestartType]
var _ = isString[tree.RestartType]
var _ *string = &(&tree.Resume{Path: new(tree.Resume).Path}).Path
var _ *string = &(&tree.Resume{By: new(tree.Resume).By}).By
var _ *string = &(&tree.Resume{Why: new(tree.Resume).Why}).Why
var _ *[]string = &(&tree.Resume{Draining: new(tree.Resume).Draining}).Draining
var _ *string = &(&tree.ResumeNode{Node: new(tree.ResumeNode).Node}).Node
var _ *string = &(&tree.ResumeNode{By: new(tree.ResumeNode).By}).By
var _ *string = &(&tree.ResumeNode{Why: new(tree.ResumeNode).Why}).Why
var _ *[]string = &(&tree.ResumeNode{Draining: new(tree.ResumeNode).Draining}).Draining
var _ = isComparable[tree.Returned]
var _ *string = &(&tree.Returned{Node: new(tree.Returned).Node}).Node
var _ *bool = &(&tree.Returned{Unreported: new(tree.Returned).Unreported}).Unreported
var _ = isComparable[tree.Rollout]
var _ *string = &(&tree.Rollout{Path: new(tree.Rollout).Path}).Path
var _ *tree.RolloutVerb = &(&tree.Rollout{Verb: new(tree.Rollout).Verb}).Verb
var _ *string = &(&tree.Rollout{By: new(tree.Rollout).By}).By
var _ = isComparable[tree.RolloutPhase]
var _ = isString[tree.RolloutPhase]
var _ *tree.RolloutPhase = &(&tree.RolloutStatus{Phase: new(tree.RolloutStatus).Phase}).Phase
var _ *string = &(&tree.RolloutStatus{By: new(tree.RolloutStatus).By}).By
var _ *string = &(&tree.RolloutStatus{Why: new(tree.RolloutStatus).Why}).Why
var _ *int = &(&tree.RolloutStatus{Done: new(tree.RolloutStatus).Done}).Done
var _ *int = &(&tree.RolloutStatus{Total: new(tree.RolloutStatus).Total}).Total
var _ *[]string = &(&tree.RolloutStatus{Trying: new(tree.RolloutStatus).Trying}).Trying
var _ *time.Duration = &(&tree.RolloutStatus{Next: new(tree.RolloutStatus).Next}).Next
var _ = isComparable[tree.RolloutVerb]
var _ = isString[tree.RolloutVerb]
var _ *string = &(&tree.RunJob{Path: new(tree.RunJob).Path}).Path
var _ *[]string = &(&tree.RunJob{Args: new(tree.RunJob).Args}).Args
var _ *string = &(&tree.RunJob{By: new(tree.RunJob).By}).By
var _ *string = &(&tree.RunJob{Request: new(tree.RunJob).Request}).Request
var _ = isComparable[tree.RunStatus]
var _ = isString[tree.RunStatus]
var _ = isComparable[tree.Scale]
var _ *string = &(&tree.Scale{Path: new(tree.Scale).Path}).Path
var _ *int = &(&tree.Scale{Size: new(tree.Scale).Size}).Size
var _ *string = &(&tree.Scale{By: new(tree.Scale).By}).By
var _ = isComparable[tree.Scaled]
var _ *string = &(&tree.Scaled{Path: new(tree.Scaled).Path}).Path
var _ *int = &(&tree.Scaled{Size: new(tree.Scaled).Size}).Size
var _ *int = &(&tree.Scaled{File: new(tree.Scaled).File}).File
var _ *string = &(&tree.Scaled{By: new(tree.Scaled).By}).By
var _ func(tree.Scaled, *tree.Spec) (int, bool) = (tree.Scaled).Holds
var _ = isComparable[tree.Scope]
var _ = isString[tree.Scope]
var _ = isComparable[tree.Secret]
var _ *string = &(&tree.Secret{Name: new(tree.Secret).Name}).Name
var _ *uint64 = &(&tree.Secret{Version: new(tree.Secret).Version}).Version
var _ *[]tree.Secret = &(&tree.Secrets{List: new(tree.Secrets).List}).List
var _ *string = &(&tree.Secrets{By: new(tree.Secrets).By}).By
var _ = isComparable[tree.Severity]
var _ = isString[tree.Severity]
var _ *map[string]tree.Scaled = &(&tree.Shape{Scaled: new(tree.Shape).Scaled}).Scaled
var _ *[]tree.Member = &(&tree.Shape{Members: new(tree.Shape).Members}).Members
var _ *[]tree.Secret = &(&tree.Shape{Secrets: new(tree.Shape).Secrets}).Secrets
var _ func(tree.Shape, tree.Spec) tree.Spec = (tree.Shape).Expand
var _ func(tree.Shape, string, *tree.ChildSpec) []string = (tree.Shape).Instances
var _ func(tree.Shape, tree.Spec) tree.Spec = (tree.Shape).Outline
var _ = isComparable[tree.Span]
var _ *tree.WallTime = &(&tree.Span{From: new(tree.Span).From}).From
var _ *tree.WallTime = &(&tree.Span{To: new(tree.Span).To}).To
var _ *string = &(&tree.Spec{Name: new(tree.Spec).Name}).Name
var _ *tree.Strategy = &(&tree.Spec{Strategy: new(tree.Spec).Strategy}).Strategy
var _ *tree.RestartPolicy = &(&tree.Spec{RestartPolicy: new(tree.Spec).RestartPolicy}).RestartPolicy
var _ *time.Duration = &(&tree.Spec{RetryAfter: new(tree.Spec).RetryAfter}).RetryAfter
var _ *tree.AutoShutdown = &(&tree.Spec{AutoShutdown: new(tree.Spec).AutoShutdown}).AutoShutdown
var _ *bool = &(&tree.Spec{Exclusive: new(tree.Spec).Exclusive}).Exclusive
var _ **tree.UpdatePolicy = &(&tree.Spec{Update: new(tree.Spec).Update}).Update
var _ *[]string = &(&tree.Spec{After: new(tree.Spec).After}).After
var _ *[]tree.ChildSpec = &(&tree.Spec{Children: new(tree.Spec).Children}).Children
var _ func(*tree.Spec) []tree.Address = (*tree.Spec).Addresses
var _ func(*tree.Spec) bool = (*tree.Spec).EachNode
var _ func(*tree.Spec, func(path string, p *tree.Program)) = (*tree.Spec).EachProgram
var _ func(tree.Spec) tree.Spec = (tree.Spec).Expand
var _ func(*tree.Spec, string) *tree.Pool = (*tree.Spec).Pool
var _ func(*tree.Spec) int = (*tree.Spec).Size
var _ func(*tree.Spec, int) int = (*tree.Spec).SizeOn
var _ func(tree.Spec) error = (tree.Spec).Validate
var _ = isComparable[tree.Spread]
var _ = isString[tree.Spread]
var _ = isComparable[tree.Stamp]
var _ *uint64 = &(&tree.Stamp{Index: new(tree.Stamp).Index}).Index
var _ *uint16 = &(&tree.Stamp{Pos: new(tree.Stamp).Pos}).Pos
var _ *time.Duration = &(&tree.Stamp{Time: new(tree.Stamp).Time}).Time
var _ *uint64 = &(&tree.Stamp{Generation: new(tree.Stamp).Generation}).Generation
var _ func(tree.Stamp) tree.Epoch = (tree.Stamp).Epoch
var _ = isComparable[tree.Start]
var _ *string = &(&tree.Start{Path: new(tree.Start).Path}).Path
var _ *string = &(&tree.Start{By: new(tree.Start).By}).By
var _ = isComparable[tree.Status]
var _ *string = &(&tree.Status{Path: new(tree.Status).Path}).Path
var _ *bool = &(&tree.Status{Supervisor: new(tree.Status).Supervisor}).Supervisor
var _ *tree.Phase = &(&tree.Status{Phase: new(tree.Status).Phase}).Phase
var _ *string = &(&tree.Status{Node: new(tree.Status).Node}).Node
var _ *tree.Epoch = &(&tree.Status{Epoch: new(tree.Status).Epoch}).Epoch
var _ *int = &(&tree.Status{PID: new(tree.Status).PID}).PID
var _ *int = &(&tree.Status{Restarts: new(tree.Status).Restarts}).Restarts
var _ *int = &(&tree.Status{Moves: new(tree.Status).Moves}).Moves
var _ *time.Duration = &(&tree.Status{Since: new(tree.Status).Since}).Since
var _ *tree.Budget = &(&tree.Status{Budget: new(tree.Status).Budget}).Budget
var _ *string = &(&tree.Status{Reason: new(tree.Status).Reason}).Reason
var _ *bool = &(&tree.Status{Exclusive: new(tree.Status).Exclusive}).Exclusive
var _ **tree.PauseStatus = &(&tree.Status{Paused: new(tree.Status).Paused}).Paused
var _ *uint64 = &(&tree.Status{Generation: new(tree.Status).Generation}).Generation
var _ *tree.Turn = &(&tree.Status{Turn: new(tree.Status).Turn}).Turn
var _ = isComparable[tree.Stop]
var _ *string = &(&tree.Stop{Path: new(tree.Stop).Path}).Path
var _ *string = &(&tree.Stop{By: new(tree.Stop).By}).By
var _ = isComparable[tree.Strategy]
var _ = isString[tree.Strategy]
var _ func(tree.Strategy) bool = (tree.Strategy).Ordered
var _ = isComparable[tree.SupervisorSpec]
var _ *tree.Strategy = &(&tree.SupervisorSpec{Strategy: new(tree.SupervisorSpec).Strategy}).Strategy
var _ *tree.RestartPolicy = &(&tree.SupervisorSpec{RestartPolicy: new(tree.SupervisorSpec).RestartPolicy}).RestartPolicy
var _ **tree.UpdatePolicy = &(&tree.SupervisorSpec{Update: new(tree.SupervisorSpec).Update}).Update
var _ *tree.AutoShutdown = &(&tree.SupervisorSpec{AutoShutdown: new(tree.SupervisorSpec).AutoShutdown}).AutoShutdown
var _ *tree.Epoch = &(&tree.Timer{Version: new(tree.Timer).Version}).Version
var _ *tree.WallTime = &(&tree.Timer{SetAt: new(tree.Timer).SetAt}).SetAt
var _ *uint64 = &(&tree.Timer{Generation: new(tree.Timer).Generation}).Generation
var _ *tree.WallTime = &(&tree.Timer{Next: new(tree.Timer).Next}).Next
var _ *tree.WallTime = &(&tree.Timer{Last: new(tree.Timer).Last}).Last
var _ *[]tree.Span = &(&tree.Timer{Handled: new(tree.Timer).Handled}).Handled
var _ *string = &(&tree.Timer{Problem: new(tree.Timer).Problem}).Problem
var _ func(string) string = tree.TreeName
var _ = isComparable[tree.TreeStatus]
var _ = isString[tree.TreeStatus]
var _ = isComparable[tree.Turn]
var _ = isString[tree.Turn]
var _ = isComparable[tree.UpdateHow]
var _ = isString[tree.UpdateHow]
var _ = isComparable[tree.UpdatePolicy]
var _ *int = &(&tree.UpdatePolicy{Parallel: new(tree.UpdatePolicy).Parallel}).Parallel
var _ *time.Duration = &(&tree.UpdatePolicy{MinReady: new(tree.UpdatePolicy).MinReady}).MinReady
var _ *time.Duration = &(&tree.UpdatePolicy{Deadline: new(tree.UpdatePolicy).Deadline}).Deadline
var _ *bool = &(&tree.UpdatePolicy{AutoRevert: new(tree.UpdatePolicy).AutoRevert}).AutoRevert
var _ *tree.UpdateHow = &(&tree.UpdatePolicy{How: new(tree.UpdatePolicy).How}).How
var _ func(*tree.UpdatePolicy, tree.UpdateHow) tree.UpdateHow = (*tree.UpdatePolicy).HowOr
var _ func(string) error = tree.ValidFunc
var _ func(string) bool = tree.ValidID
var _ func(string) bool = tree.ValidLoopback
var _ func(string) bool = tree.ValidPortName
var _ func(string) bool = tree.ValidUse
var _ func(string) bool = tree.ValidVariable
var _ tree.Variables = *new(map[string]string)
var _ func(tree.Variables, string) string = (tree.Variables).Fill
var _ = isComparable[tree.Verdict]
var _ = isString[tree.Verdict]
var _ = isComparable[tree.WallTime]
var _ = isInt64[tree.WallTime]
var _ func(tree.WallTime) time.Time = (tree.WallTime).Time
var _ func(time.Time) tree.WallTime = tree.WallTimeOf
var _ func(map[string]string) map[string]string = tree.WithoutPortLabels
var _ func(tree_message.Text, tree_message.Text) tree_message.Text = tree_message.Asked
var _ tree_message.Catalog = *new(map[string]string)
var _ func(tree_message.Catalog, []byte, tree_message.Text, tree_message.Places) []byte = (tree_message.Catalog).Append
var _ func(tree_message.Catalog, tree_message.Text) string = (tree_message.Catalog).Words
var _ func(string, int) string = tree_message.Clip
var _ = isComparable[tree_message.Error]
var _ *error = &(&tree_message.Error{Kind: new(tree_message.Error).Kind}).Kind
var _ *tree_message.Text = &(&tree_message.Error{Text: new(tree_message.Error).Text}).Text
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
var _ func(string) string = tree_rtsignal.Canonical
var _ func(int) string = tree_rtsignal.Name
var _ func(string) int = tree_rtsignal.Number
var _ = isComparable[usage.ChildUsage]
var _ *string = &(&usage.ChildUsage{Path: new(usage.ChildUsage).Path}).Path
var _ *time.Time = &(&usage.ChildUsage{Started: new(usage.ChildUsage).Started}).Started
var _ *float64 = &(&usage.ChildUsage{CPU: new(usage.ChildUsage).CPU}).CPU
var _ *float64 = &(&usage.ChildUsage{CPUSeconds: new(usage.ChildUsage).CPUSeconds}).CPUSeconds
var _ *float64 = &(&usage.ChildUsage{CPULimit: new(usage.ChildUsage).CPULimit}).CPULimit
var _ *float64 = &(&usage.ChildUsage{Throttled: new(usage.ChildUsage).Throttled}).Throttled
var _ *int64 = &(&usage.ChildUsage{Memory: new(usage.ChildUsage).Memory}).Memory
var _ *int64 = &(&usage.ChildUsage{MemoryPeak: new(usage.ChildUsage).MemoryPeak}).MemoryPeak
var _ *int64 = &(&usage.ChildUsage{MemoryLimit: new(usage.ChildUsage).MemoryLimit}).MemoryLimit
var _ *int = &(&usage.ChildUsage{Processes: new(usage.ChildUsage).Processes}).Processes
var _ *int = &(&usage.ChildUsage{Tasks: new(usage.ChildUsage).Tasks}).Tasks
var _ *int = &(&usage.ChildUsage{TaskLimit: new(usage.ChildUsage).TaskLimit}).TaskLimit
var _ *string = &(&usage.ChildUsage{NotEnforced: new(usage.ChildUsage).NotEnforced}).NotEnforced
var _ *string = &(&usage.ChildUsage{NotReady: new(usage.ChildUsage).NotReady}).NotReady
var _ *time.Time = &(&usage.ChildUsage{ReadyUntil: new(usage.ChildUsage).ReadyUntil}).ReadyUntil
var _ func(*usage.ChildUsage) float64 = (*usage.ChildUsage).Fullness
var _ func(*usage.ChildUsage) bool = (*usage.ChildUsage).NoLongerReady
var _ func(*usage.ChildUsage) bool = (*usage.ChildUsage).Notable
var _ = isComparable[usage.MachineUsage]
var _ *float64 = &(&usage.MachineUsage{CPU: new(usage.MachineUsage).CPU}).CPU
var _ *int = &(&usage.MachineUsage{Cores: new(usage.MachineUsage).Cores}).Cores
var _ *int64 = &(&usage.MachineUsage{Memory: new(usage.MachineUsage).Memory}).Memory
var _ *int64 = &(&usage.MachineUsage{MemoryTotal: new(usage.MachineUsage).MemoryTotal}).MemoryTotal
var _ *float64 = &(&usage.MachineUsage{Pressure: new(usage.MachineUsage).Pressure}).Pressure
var _ *string = &(&usage.MachineUsage{PressureOn: new(usage.MachineUsage).PressureOn}).PressureOn
var _ *float64 = &(&usage.MachineUsage{DiskP99: new(usage.MachineUsage).DiskP99}).DiskP99
var _ *int = &(&usage.MachineUsage{DiskWrites: new(usage.MachineUsage).DiskWrites}).DiskWrites
var _ *usage.Writes = &(&usage.Meter{Writes: usage.Writes{}}).Writes
var _ func(*usage.Meter) *usage.Sample = (*usage.Meter).Read
var _ func(func() []usage.Run) *usage.Meter = usage.NewMeter
var _ func(int) (usage.Process, bool) = usage.OfProcess
var _ = isComparable[usage.Process]
var _ *float64 = &(&usage.Process{CPUSeconds: new(usage.Process).CPUSeconds}).CPUSeconds
var _ *int64 = &(&usage.Process{Resident: new(usage.Process).Resident}).Resident
var _ *int64 = &(&usage.Process{Virtual: new(usage.Process).Virtual}).Virtual
var _ *int = &(&usage.Process{Threads: new(usage.Process).Threads}).Threads
var _ = isComparable[usage.Run]
var _ *string = &(&usage.Run{Path: new(usage.Run).Path}).Path
var _ *int = &(&usage.Run{PID: new(usage.Run).PID}).PID
var _ *time.Time = &(&usage.Run{Started: new(usage.Run).Started}).Started
var _ *string = &(&usage.Run{NotEnforced: new(usage.Run).NotEnforced}).NotEnforced
var _ *string = &(&usage.Run{NotReady: new(usage.Run).NotReady}).NotReady
var _ *time.Time = &(&usage.Run{ReadyUntil: new(usage.Run).ReadyUntil}).ReadyUntil
var _ *time.Time = &(&usage.Sample{At: new(usage.Sample).At}).At
var _ *usage.MachineUsage = &(&usage.Sample{Machine: new(usage.Sample).Machine}).Machine
var _ *[]usage.ChildUsage = &(&usage.Sample{Children: new(usage.Sample).Children}).Children
var _ = isComparable[usage.Writes]
var _ usage.Writes
var _ func(*usage.Writes, time.Duration) = (*usage.Writes).Observe
var _ = isComparable[view.Action]
var _ *string = &(&view.Action{Operation: new(view.Action).Operation}).Operation
var _ *string = &(&view.Action{Target: new(view.Action).Target}).Target
var _ *string = &(&view.Action{To: new(view.Action).To}).To
var _ *bool = &(&view.Action{Group: new(view.Action).Group}).Group
var _ *int = &(&view.Action{Size: new(view.Action).Size}).Size
var _ *int = &(&view.Action{Version: new(view.Action).Version}).Version
var _ *string = &(&view.Action{For: new(view.Action).For}).For
var _ func(view.Action, fsm.View) (fsm.Command, error) = (view.Action).Command
var _ func(view.Action) string = (view.Action).CommandLine
var _ func(view.Action) bool = (view.Action).OnNode
var _ func(tree.Budget) string = view.Budget
var _ = isComparable[view.ChildReport]
var _ *string = &(&view.ChildReport{Path: new(view.ChildReport).Path}).Path
var _ *int64 = &(&view.ChildReport{Memory: new(view.ChildReport).Memory}).Memory
var _ *int64 = &(&view.ChildReport{MemoryLimit: new(view.ChildReport).MemoryLimit}).MemoryLimit
var _ *int64 = &(&view.ChildReport{Processes: new(view.ChildReport).Processes}).Processes
var _ *int64 = &(&view.ChildReport{ProcessLimit: new(view.ChildReport).ProcessLimit}).ProcessLimit
var _ *string = &(&view.ChildReport{NotEnforced: new(view.ChildReport).NotEnforced}).NotEnforced
var _ *string = &(&view.ChildReport{NotReady: new(view.ChildReport).NotReady}).NotReady
var _ *time.Duration = &(&view.ChildReport{NotReadyFor: new(view.ChildReport).NotReadyFor}).NotReadyFor
var _ func(*fsm.Machine, view.Action, string, time.Duration) (view.Preview, error) = view.DryRun
var _ *error = &view.ErrAction
var _ = isComparable[view.Kind]
var _ = isString[view.Kind]
var _ view.Names = *new(map[string]string)
var _ func(view.Names, string) string = (view.Names).Of
var _ func(view.Names, string) string = (view.Names).Text
var _ func(fsm.View) view.Names = view.NamesOf
var _ *time.Duration = &(&view.NodeReport{DiskP99: new(view.NodeReport).DiskP99}).DiskP99
var _ *[]view.ChildReport = &(&view.NodeReport{Children: new(view.NodeReport).Children}).Children
var _ *[]string = &view.Operations
var _ *string = &(&view.Overview{Sentence: new(view.Overview).Sentence}).Sentence
var _ *int = &(&view.Overview{Act: new(view.Overview).Act}).Act
var _ *int = &(&view.Overview{Watch: new(view.Overview).Watch}).Watch
var _ *int = &(&view.Overview{Notes: new(view.Overview).Notes}).Notes
var _ *int = &(&view.Overview{Children: new(view.Overview).Children}).Children
var _ *int = &(&view.Overview{Running: new(view.Overview).Running}).Running
var _ *int = &(&view.Overview{Nodes: new(view.Overview).Nodes}).Nodes
var _ *string = &(&view.Overview{Leader: new(view.Overview).Leader}).Leader
var _ *int = &(&view.Overview{Voters: new(view.Overview).Voters}).Voters
var _ *int = &(&view.Overview{VotersAlive: new(view.Overview).VotersAlive}).VotersAlive
var _ *int = &(&view.Overview{Margin: new(view.Overview).Margin}).Margin
var _ *bool = &(&view.Overview{FailoverRoom: new(view.Overview).FailoverRoom}).FailoverRoom
var _ *uint64 = &(&view.Overview{Index: new(view.Overview).Index}).Index
var _ *time.Time = &(&view.Overview{Now: new(view.Overview).Now}).Now
var _ *time.Duration = &(&view.Overview{Age: new(view.Overview).Age}).Age
var _ *time.Time = &(&view.Overview{LastChange: new(view.Overview).LastChange}).LastChange
var _ *[]view.Problem = &(&view.Overview{Problems: new(view.Overview).Problems}).Problems
var _ *string = &(&view.Preview{Question: new(view.Preview).Question}).Question
var _ *string = &(&view.Preview{Confirm: new(view.Preview).Confirm}).Confirm
var _ *string = &(&view.Preview{Sentence: new(view.Preview).Sentence}).Sentence
var _ *string = &(&view.Preview{Command: new(view.Preview).Command}).Command
var _ *int = &(&view.Preview{Stops: new(view.Preview).Stops}).Stops
var _ *int = &(&view.Preview{Starts: new(view.Preview).Starts}).Starts
var _ *int = &(&view.Preview{Waits: new(view.Preview).Waits}).Waits
var _ *[]view.Step = &(&view.Preview{Steps: new(view.Preview).Steps}).Steps
var _ *[]string = &(&view.Preview{Decisions: new(view.Preview).Decisions}).Decisions
var _ *bool = &(&view.Preview{Partial: new(view.Preview).Partial}).Partial
var _ *string = &(&view.Problem{ID: new(view.Problem).ID}).ID
var _ *view.Severity = &(&view.Problem{Severity: new(view.Problem).Severity}).Severity
var _ *view.Kind = &(&view.Problem{Kind: new(view.Problem).Kind}).Kind
var _ *string = &(&view.Problem{Path: new(view.Problem).Path}).Path
var _ *string = &(&view.Problem{Node: new(view.Problem).Node}).Node
var _ *time.Time = &(&view.Problem{Since: new(view.Problem).Since}).Since
var _ *string = &(&view.Problem{Headline: new(view.Problem).Headline}).Headline
var _ *string = &(&view.Problem{Cause: new(view.Problem).Cause}).Cause
var _ *int = &(&view.Problem{Down: new(view.Problem).Down}).Down
var _ *string = &(&view.Problem{Culprit: new(view.Problem).Culprit}).Culprit
var _ **tree.Budget = &(&view.Problem{Budget: new(view.Problem).Budget}).Budget
var _ *[]string = &(&view.Problem{Output: new(view.Problem).Output}).Output
var _ *[]view.Remedy = &(&view.Problem{Remedies: new(view.Problem).Remedies}).Remedies
var _ *[]string = &(&view.Problem{Affects: new(view.Problem).Affects}).Affects
var _ func(fsm.View, view.Reports, time.Duration) []view.Problem = view.Problems
var _ = isComparable[view.Remedy]
var _ *string = &(&view.Remedy{Text: new(view.Remedy).Text}).Text
var _ *string = &(&view.Remedy{Command: new(view.Remedy).Command}).Command
var _ *string = &(&view.Remedy{Action: new(view.Remedy).Action}).Action
var _ *string = &(&view.Remedy{Target: new(view.Remedy).Target}).Target
var _ *string = &(&view.Reports{Tree: new(view.Reports).Tree}).Tree
var _ *string = &(&view.Reports{Leader: new(view.Reports).Leader}).Leader
var _ *bool = &(&view.Reports{NoLeader: new(view.Reports).NoLeader}).NoLeader
var _ *time.Duration = &(&view.Reports{Age: new(view.Reports).Age}).Age
var _ *[]string = &(&view.Reports{Voters: new(view.Reports).Voters}).Voters
var _ *map[string]bool = &(&view.Reports{Silent: new(view.Reports).Silent}).Silent
var _ *string = &(&view.Reports{Undecided: new(view.Reports).Undecided}).Undecided
var _ *map[string]string = &(&view.Reports{Differed: new(view.Reports).Differed}).Differed
var _ *map[string]view.NodeReport = &(&view.Reports{Nodes: new(view.Reports).Nodes}).Nodes
var _ = isComparable[view.Severity]
var _ = isString[view.Severity]
var _ func(time.Duration) string = view.Span
var _ = isComparable[view.Step]
var _ *int = &(&view.Step{Round: new(view.Step).Round}).Round
var _ *string = &(&view.Step{Does: new(view.Step).Does}).Does
var _ *string = &(&view.Step{Path: new(view.Step).Path}).Path
var _ *string = &(&view.Step{Node: new(view.Step).Node}).Node
var _ *string = &(&view.Step{Why: new(view.Step).Why}).Why
var _ func(*supervisor.Tree, string) string = view.StoppedBy
var _ func(fsm.View, view.Reports, time.Duration) view.Overview = view.Summarize

var constantsOf75e9a60 = []keptConst{
	{"access.Admin", access.Admin, access.Role(3)},
	{"access.MaxAddresses", access.MaxAddresses, int(access.MaxAddresses)},
	{"access.None", access.None, access.Role(0)},
	{"access.Operate", access.Operate, access.Role(2)},
	{"access.View", access.View, access.Role(1)},
	{"agent.EnvAttempt", agent.EnvAttempt, string("SELFWARE_ATTEMPT")},
	{"agent.EnvChild", agent.EnvChild, string("SELFWARE_CHILD")},
	{"agent.EnvInstance", agent.EnvInstance, string("SELFWARE_INSTANCE")},
	{"agent.EnvNode", agent.EnvNode, string("SELFWARE_NODE")},
	{"agent.EnvStartReason", agent.EnvStartReason, string("SELFWARE_START_REASON")},
	{"api.CodeUnauthorized", api.CodeUnauthorized, string("unauthorized")},
	{"api.Locked", api.Locked, string("locked")},
	{"api.LogElsewhere", api.LogElsewhere, string("elsewhere")},
	{"api.LogEnd", api.LogEnd, string("end")},
	{"api.LogStart", api.LogStart, string("start")},
	{"api.TunnelProtocol", api.TunnelProtocol, string("selfware-port")},
	{"api.Unlocked", api.Unlocked, string("unlocked")},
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
	{"cluster_mux.NodeBacklog", cluster_mux.NodeBacklog, int(1024)},
	{"cluster_mux.Relay", cluster_mux.Relay, cluster_mux.Purpose(6)},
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
	{"fsm.MaxGrants", fsm.MaxGrants, int(fsm.MaxGrants)},
	{"fsm.MaxLacks", fsm.MaxLacks, int(fsm.MaxLacks)},
	{"fsm.MaxLevel", fsm.MaxLevel, int(fsm.MaxLevel)},
	{"fsm.MaxSecret", fsm.MaxSecret, int(fsm.MaxSecret)},
	{"fsm.MaxSecretBytes", fsm.MaxSecretBytes, int(fsm.MaxSecretBytes)},
	{"fsm.MaxSecrets", fsm.MaxSecrets, int(fsm.MaxSecrets)},
	{"fsm.MaxWorkerTokens", fsm.MaxWorkerTokens, int(fsm.MaxWorkerTokens)},
	{"fsm.TypeAccess", fsm.TypeAccess, fsm.Type(22)},
	{"fsm.TypeBatch", fsm.TypeBatch, fsm.Type(18)},
	{"fsm.TypeEvict", fsm.TypeEvict, fsm.Type(19)},
	{"fsm.TypeForget", fsm.TypeForget, fsm.Type(20)},
	{"fsm.TypeJobTick", fsm.TypeJobTick, fsm.Type(25)},
	{"fsm.TypeKeys", fsm.TypeKeys, fsm.Type(23)},
	{"fsm.TypeLevel", fsm.TypeLevel, fsm.Type(17)},
	{"fsm.TypeNodeStops", fsm.TypeNodeStops, fsm.Type(21)},
	{"fsm.TypeNotify", fsm.TypeNotify, fsm.Type(27)},
	{"fsm.TypeRunJob", fsm.TypeRunJob, fsm.Type(26)},
	{"fsm.TypeSecret", fsm.TypeSecret, fsm.Type(24)},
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
	{"jepsen_lite_history.Frozen", jepsen_lite_history.Frozen, jepsen_lite_history.EffectKind("frozen")},
	{"jepsen_lite_history.Gone", jepsen_lite_history.Gone, jepsen_lite_history.BeatType("gone")},
	{"jepsen_lite_history.Here", jepsen_lite_history.Here, jepsen_lite_history.BeatType("here")},
	{"jepsen_lite_history.Info", jepsen_lite_history.Info, jepsen_lite_history.OpType("info")},
	{"jepsen_lite_history.Invoke", jepsen_lite_history.Invoke, jepsen_lite_history.OpType("invoke")},
	{"jepsen_lite_history.List", jepsen_lite_history.List, jepsen_lite_history.Kind("list")},
	{"jepsen_lite_history.Look", jepsen_lite_history.Look, jepsen_lite_history.Kind("look")},
	{"jepsen_lite_history.Never", jepsen_lite_history.Never, jepsen_lite_history.Time(9223372036854775807)},
	{"jepsen_lite_history.OK", jepsen_lite_history.OK, jepsen_lite_history.OpType("ok")},
	{"jepsen_lite_history.Pause", jepsen_lite_history.Pause, jepsen_lite_history.Kind("pause")},
	{"jepsen_lite_history.Read", jepsen_lite_history.Read, jepsen_lite_history.Kind("read")},
	{"jepsen_lite_history.Recovered", jepsen_lite_history.Recovered, jepsen_lite_history.EffectKind("recovered")},
	{"jepsen_lite_history.Reset", jepsen_lite_history.Reset, jepsen_lite_history.Kind("reset")},
	{"jepsen_lite_history.Resume", jepsen_lite_history.Resume, jepsen_lite_history.Kind("resume")},
	{"jepsen_lite_history.Start", jepsen_lite_history.Start, jepsen_lite_history.Kind("start")},
	{"jepsen_lite_history.Stop", jepsen_lite_history.Stop, jepsen_lite_history.Kind("stop")},
	{"jepsen_lite_history.Swap", jepsen_lite_history.Swap, jepsen_lite_history.Kind("swap")},
	{"jepsen_lite_history.Term", jepsen_lite_history.Term, jepsen_lite_history.BeatType("term")},
	{"jepsen_lite_history.Write", jepsen_lite_history.Write, jepsen_lite_history.Kind("write")},
	{"jepsen_lite_lab.API", jepsen_lite_lab.API, jepsen_lite_lab.Ports(4)},
	{"jepsen_lite_lab.AllPorts", jepsen_lite_lab.AllPorts, jepsen_lite_lab.Ports(15)},
	{"jepsen_lite_lab.CanClock", jepsen_lite_lab.CanClock, jepsen_lite_lab.Caps(256)},
	{"jepsen_lite_lab.CanCut", jepsen_lite_lab.CanCut, jepsen_lite_lab.Caps(8)},
	{"jepsen_lite_lab.CanDiskError", jepsen_lite_lab.CanDiskError, jepsen_lite_lab.Caps(32)},
	{"jepsen_lite_lab.CanDiskFull", jepsen_lite_lab.CanDiskFull, jepsen_lite_lab.Caps(64)},
	{"jepsen_lite_lab.CanFreeze", jepsen_lite_lab.CanFreeze, jepsen_lite_lab.Caps(4)},
	{"jepsen_lite_lab.CanJoin", jepsen_lite_lab.CanJoin, jepsen_lite_lab.Caps(512)},
	{"jepsen_lite_lab.CanKill", jepsen_lite_lab.CanKill, jepsen_lite_lab.Caps(1)},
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
	{"jepsen_lite_witness.Pace", jepsen_lite_witness.Pace, time.Duration(20000000)},
	{"jepsen_lite_workload.Churn", jepsen_lite_workload.Churn, string("churn")},
	{"jepsen_lite_workload.Crowded", jepsen_lite_workload.Crowded, string("crowd")},
	{"journal.Env", journal.Env, string("JOURNAL_STREAM")},
	{"journal.FormatEnv", journal.FormatEnv, string("SELFWARE_LOG_FORMAT")},
	{"keeper_watcher.KeeperFD", keeper_watcher.KeeperFD, int(3)},
	{"keeper_watcher.StateKey", keeper_watcher.StateKey, string("SELFWARE_KEEPER_STATE")},
	{"keeper_watcher.Word", keeper_watcher.Word, string("__selfware_keeper_watcher")},
	{"keeper_wire.CgroupKey", keeper_wire.CgroupKey, string("SELFWARE_CGROUP")},
	{"keeper_wire.ChildFile", keeper_wire.ChildFile, string("child ")},
	{"keeper_wire.Follow", keeper_wire.Follow, keeper_wire.Op(14)},
	{"keeper_wire.Forever", keeper_wire.Forever, time.Duration(4611686018427387904)},
	{"keeper_wire.MaxChildFiles", keeper_wire.MaxChildFiles, int(keeper_wire.MaxChildFiles)},
	{"keeper_wire.Status", keeper_wire.Status, keeper_wire.Op(11)},
	{"keeper_wire.Stop", keeper_wire.Stop, keeper_wire.Op(13)},
	{"keeper_wire.StopTime", keeper_wire.StopTime, keeper_wire.Op(12)},
	{"keeper_wire.UsualStop", keeper_wire.UsualStop, time.Duration(8000000000)},
	{"keeper_wire.Waits", keeper_wire.Waits, keeper_wire.Op(74)},
	{"metrics.ClusterPage", metrics.ClusterPage, metrics.Page("/metrics/cluster")},
	{"metrics.NodePage", metrics.NodePage, metrics.Page("/metrics")},
	{"metrics.TypeCounter", metrics.TypeCounter, metrics.Type("counter")},
	{"metrics.TypeGauge", metrics.TypeGauge, metrics.Type("gauge")},
	{"metrics.TypeHistogram", metrics.TypeHistogram, metrics.Type("histogram")},
	{"node.SharedGroup", node.SharedGroup, string("selfware")},
	{"notify.Alertmanager", notify.Alertmanager, string("alertmanager")},
	{"notify.JSON", notify.JSON, string("json")},
	{"notify.Slack", notify.Slack, string("slack")},
	{"relay.DrainTime", relay.DrainTime, time.Duration(100000000)},
	{"relay.MaxConnections", relay.MaxConnections, int(relay.MaxConnections)},
	{"relay.MaxHeld", relay.MaxHeld, int(relay.MaxHeld)},
	{"relay.MaxHeldInAll", relay.MaxHeldInAll, int(relay.MaxHeldInAll)},
	{"relay.MaxSenders", relay.MaxSenders, int(relay.MaxSenders)},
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
	{"runner.Changed", runner.Changed, runner.EventKind(8)},
	{"runner.DefaultHookTimeout", runner.DefaultHookTimeout, time.Duration(60000000000)},
	{"runner.Found", runner.Found, runner.EventKind(6)},
	{"runner.NewMain", runner.NewMain, runner.EventKind(7)},
	{"runner.Preparing", runner.Preparing, runner.EventKind(9)},
	{"runner.ServiceMark", runner.ServiceMark, string("+")},
	{"runner.Silent", runner.Silent, runner.EventKind(10)},
	{"runner_logs.EventElsewhere", runner_logs.EventElsewhere, string("elsewhere")},
	{"runner_logs.EventEnd", runner_logs.EventEnd, string("end")},
	{"runner_logs.EventStart", runner_logs.EventStart, string("start")},
	{"runner_logs.Marks", runner_logs.Marks, string("selfware")},
	{"schedule.Manual", schedule.Manual, string("manual")},
	{"schedule.MaxInterval", schedule.MaxInterval, time.Duration(schedule.MaxInterval)},
	{"schedule.MinInterval", schedule.MinInterval, time.Duration(1000000000)},
	{"simulate.DefaultJobTime", simulate.DefaultJobTime, time.Duration(10000000000)},
	{"simulate.DefaultStart", simulate.DefaultStart, string("2029-01-01T00:00:00Z")},
	{"spec.NextRun", spec.NextRun, string("from its next run")},
	{"spec.Scheduled", spec.Scheduled, string("is scheduled")},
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
	{"supervisor.LineLimit", supervisor.LineLimit, int(1000)},
	{"supervisor.MaxVersionBytes", supervisor.MaxVersionBytes, int(supervisor.MaxVersionBytes)},
	{"supervisor.MaxVersions", supervisor.MaxVersions, int(supervisor.MaxVersions)},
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
	{"tree.DefaultMaxRestarts", tree.DefaultMaxRestarts, int(5)},
	{"tree.DefaultMaxSeconds", tree.DefaultMaxSeconds, time.Duration(60000000000)},
	{"tree.DefaultMinReady", tree.DefaultMinReady, time.Duration(10000000000)},
	{"tree.DefaultParallel", tree.DefaultParallel, int(1)},
	{"tree.DefaultPoolMax", tree.DefaultPoolMax, int(100)},
	{"tree.DefaultUpdateTime", tree.DefaultUpdateTime, time.Duration(300000000000)},
	{"tree.DefaultWeight", tree.DefaultWeight, int(100)},
	{"tree.EmbeddedLabel", tree.EmbeddedLabel, string("selfware:embedded")},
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
	{"tree.MaxAddresses", tree.MaxAddresses, int(tree.MaxAddresses)},
	{"tree.MaxAfter", tree.MaxAfter, int(tree.MaxAfter)},
	{"tree.MaxArgs", tree.MaxArgs, int(tree.MaxArgs)},
	{"tree.MaxBecause", tree.MaxBecause, int(tree.MaxBecause)},
	{"tree.MaxChildren", tree.MaxChildren, int(tree.MaxChildren)},
	{"tree.MaxDepth", tree.MaxDepth, int(tree.MaxDepth)},
	{"tree.MaxHold", tree.MaxHold, time.Duration(tree.MaxHold)},
	{"tree.MaxHooks", tree.MaxHooks, int(tree.MaxHooks)},
	{"tree.MaxInputs", tree.MaxInputs, int(tree.MaxInputs)},
	{"tree.MaxKeep", tree.MaxKeep, int(tree.MaxKeep)},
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
	{"tree.MissedRunOnce", tree.MissedRunOnce, tree.Missed("run_once")},
	{"tree.MissedSkip", tree.MissedSkip, tree.Missed("skip")},
	{"tree.OOMLimit", tree.OOMLimit, tree.OOM("limit")},
	{"tree.OOMMachine", tree.OOMMachine, tree.OOM("machine")},
	{"tree.OneForAll", tree.OneForAll, tree.Strategy("one_for_all")},
	{"tree.OneForOne", tree.OneForOne, tree.Strategy("one_for_one")},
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
	{"view.BudgetLow", view.BudgetLow, view.Kind("budget_low")},
	{"view.BudgetSpent", view.BudgetSpent, view.Kind("budget_spent")},
	{"view.ChildFailed", view.ChildFailed, view.Kind("child_failed")},
	{"view.CircuitOpen", view.CircuitOpen, view.Kind("circuit_open")},
	{"view.CrashLoop", view.CrashLoop, view.Kind("crash_loop")},
	{"view.DiskSlow", view.DiskSlow, view.Kind("disk_slow")},
	{"view.Drained", view.Drained, view.Kind("drained")},
	{"view.ExclusiveWaits", view.ExclusiveWaits, view.Kind("exclusive_waits")},
	{"view.Flapping", view.Flapping, view.Kind("flapping")},
	{"view.JobFailed", view.JobFailed, view.Kind("job_failed")},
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
	{"view.NodeDegraded", view.NodeDegraded, view.Kind("node_degraded")},
	{"view.NodeLost", view.NodeLost, view.Kind("node_lost")},
	{"view.NotReady", view.NotReady, view.Kind("not_ready")},
	{"view.Note", view.Note, view.Severity("note")},
	{"view.OutOfMemory", view.OutOfMemory, view.Kind("out_of_memory")},
	{"view.Paused", view.Paused, view.Kind("paused")},
	{"view.PortTaken", view.PortTaken, view.Kind("port_taken")},
	{"view.ReplicasDiffer", view.ReplicasDiffer, view.Kind("replicas_differ")},
	{"view.Restarted", view.Restarted, view.Kind("restarted")},
	{"view.Retry", view.Retry, view.Kind("retry")},
	{"view.SecretMissing", view.SecretMissing, view.Kind("secret_missing")},
	{"view.SlowStart", view.SlowStart, view.Kind("slow_start")},
	{"view.SlowStop", view.SlowStop, view.Kind("slow_stop")},
	{"view.Starting", view.Starting, view.Kind("starting")},
	{"view.StoppedSince", view.StoppedSince, string("stopped since ")},
	{"view.TreeFailed", view.TreeFailed, view.Kind("tree_failed")},
	{"view.UpdateHalted", view.UpdateHalted, view.Kind("update_halted")},
	{"view.UpdateReverted", view.UpdateReverted, view.Kind("update_reverted")},
	{"view.Updating", view.Updating, view.Kind("updating")},
	{"view.VersionsDiffer", view.VersionsDiffer, view.Kind("versions_differ")},
	{"view.WaitsForTree", view.WaitsForTree, view.Kind("waits_for_tree")},
	{"view.Watch", view.Watch, view.Severity("watch")},
}

var jsonTagsOf75e9a60 = []keptTag{
	{(*access.Caller)(nil), "Account", "account,omitempty"},
	{(*access.Caller)(nil), "Root", "root,omitempty"},
	{(*access.Caller)(nil), "Address", "address,omitzero"},
	{(*access.Caller)(nil), "Passed", "passed,omitempty"},
	{(*access.Caller)(nil), "Clear", "clear,omitempty"},
	{(*access.Caller)(nil), "Credential", "credential,omitempty"},
	{(*access.Grant)(nil), "Name", "name"},
	{(*access.Grant)(nil), "Role", "role"},
	{(*access.Grant)(nil), "Tree", "tree,omitempty"},
	{(*access.Grant)(nil), "As", "as,omitempty"},
	{(*access.Grant)(nil), "Hash", "-"},
	{(*access.Grant)(nil), "Invitation", "-"},
	{(*access.Grant)(nil), "Invited", "-"},
	{(*access.Grant)(nil), "Local", "local,omitempty"},
	{(*access.Grant)(nil), "From", "from,omitempty"},
	{(*access.Grant)(nil), "Until", "-"},
	{(*access.Grant)(nil), "Idle", "-"},
	{(*access.Grant)(nil), "Used", "-"},
	{(*access.Grant)(nil), "By", "by,omitempty"},
	{(*access.Rights)(nil), "Role", "role"},
	{(*access.Rights)(nil), "Tree", "tree,omitempty"},
	{(*access.Rights)(nil), "As", "as,omitempty"},
	{(*access.Rights)(nil), "Name", "name,omitempty"},
	{(*access.Rights)(nil), "Granted", "granted,omitempty"},
	{(*access.Rights)(nil), "Open", "-"},
	{(*api.Ask)(nil), "Path", "path"},
	{(*api.Ask)(nil), "To", "to,omitempty"},
	{(*api.Ask)(nil), "Why", "why,omitempty"},
	{(*api.Ask)(nil), "Version", "version,omitempty"},
	{(*api.Ask)(nil), "Group", "group,omitempty"},
	{(*api.Awaited)(nil), "Path", "path"},
	{(*api.Awaited)(nil), "Why", "why"},
	{(*api.Awaited)(nil), "Missing", "missing,omitempty"},
	{(*api.Blocker)(nil), "Node", "node"},
	{(*api.Blocker)(nil), "Why", "why"},
	{(*api.Changes)(nil), "Apply", "apply,omitempty"},
	{(*api.Changes)(nil), "Delete", "delete,omitempty"},
	{(*api.Checksum)(nil), "Index", "index"},
	{(*api.Checksum)(nil), "Agreed", "agreed"},
	{(*api.Checksum)(nil), "Verdict", "verdict"},
	{(*api.ChildPage)(nil), "Total", "total"},
	{(*api.ChildPage)(nil), "Rows", "rows"},
	{(*api.ChildPage)(nil), "Of", "of,omitempty"},
	{(*api.ChildRow)(nil), "Child", "child"},
	{(*api.ChildRow)(nil), "Severity", "severity,omitempty"},
	{(*api.ChildRow)(nil), "Running", "running"},
	{(*api.ChildRow)(nil), "Wanted", "wanted"},
	{(*api.ChildRow)(nil), "CPU", "cpu,omitempty"},
	{(*api.ChildRow)(nil), "Memory", "memory,omitempty"},
	{(*api.ChildRow)(nil), "MemoryLimit", "memory_limit,omitempty"},
	{(*api.ChildRow)(nil), "Restarts", "restarts_last_hour,omitempty"},
	{(*api.ChildRow)(nil), "Pool", "pool,omitempty"},
	{(*api.ChildRow)(nil), "Rollout", "rollout,omitempty"},
	{(*api.ChildStatus)(nil), "Path", "path"},
	{(*api.ChildStatus)(nil), "Supervisor", "supervisor,omitempty"},
	{(*api.ChildStatus)(nil), "Exclusive", "exclusive,omitempty"},
	{(*api.ChildStatus)(nil), "Strategy", "strategy,omitempty"},
	{(*api.ChildStatus)(nil), "Status", "status"},
	{(*api.ChildStatus)(nil), "Node", "node"},
	{(*api.ChildStatus)(nil), "Epoch", "epoch"},
	{(*api.ChildStatus)(nil), "PID", "pid"},
	{(*api.ChildStatus)(nil), "Restarts", "restarts"},
	{(*api.ChildStatus)(nil), "Moves", "moves"},
	{(*api.ChildStatus)(nil), "Since", "since,omitzero"},
	{(*api.ChildStatus)(nil), "Reason", "reason"},
	{(*api.ChildStatus)(nil), "Budget", "budget,omitzero"},
	{(*api.ChildStatus)(nil), "Ports", "ports,omitempty"},
	{(*api.ChildStatus)(nil), "Job", "job,omitempty"},
	{(*api.ChildStatus)(nil), "Nowhere", "nowhere,omitempty"},
	{(*api.ChildStatus)(nil), "Turn", "turn,omitempty"},
	{(*api.ChildStatus)(nil), "Says", "says,omitempty"},
	{(*api.ChildStatus)(nil), "Paused", "paused,omitempty"},
	{(*api.ClientWaits)(nil), "Port", "port"},
	{(*api.ClientWaits)(nil), "Of", "of"},
	{(*api.ClientWaits)(nil), "Hold", "hold"},
	{(*api.ClientWaits)(nil), "Waits", "waits"},
	{(*api.ClientWaits)(nil), "Warning", "warning,omitempty"},
	{(*api.ClusterStatus)(nil), "ID", "id"},
	{(*api.ClusterStatus)(nil), "Leader", "leader"},
	{(*api.ClusterStatus)(nil), "Term", "term"},
	{(*api.ClusterStatus)(nil), "Index", "index"},
	{(*api.ClusterStatus)(nil), "Generation", "generation"},
	{(*api.ClusterStatus)(nil), "Checksum", "checksum"},
	{(*api.ClusterStatus)(nil), "Paced", "paced,omitempty"},
	{(*api.ClusterStatus)(nil), "Level", "level"},
	{(*api.ClusterStatus)(nil), "Upgrade", "upgrade,omitempty"},
	{(*api.ClusterStatus)(nil), "Undecided", "undecided,omitempty"},
	{(*api.ClusterStatus)(nil), "AsOf", "as_of,omitzero"},
	{(*api.ClusterStatus)(nil), "Open", "open,omitempty"},
	{(*api.ClusterStatus)(nil), "Lock", "lock,omitempty"},
	{(*api.Copy)(nil), "Lacks", "lacks,omitempty"},
	{(*api.Copy)(nil), "Silent", "silent,omitempty"},
	{(*api.Done)(nil), "Index", "index"},
	{(*api.Done)(nil), "Message", "message"},
	{(*api.Done)(nil), "Siblings", "siblings,omitempty"},
	{(*api.Enrolled)(nil), "Cluster", "cluster"},
	{(*api.Enrolled)(nil), "Profile", "profile"},
	{(*api.Enrolled)(nil), "Keys", "keys"},
	{(*api.Enrollment)(nil), "Secret", "secret"},
	{(*api.Enrollment)(nil), "Name", "name"},
	{(*api.Enrollment)(nil), "Public", "public"},
	{(*api.Epoch)(nil), "Path", "path"},
	{(*api.Epoch)(nil), "Epoch", "epoch"},
	{(*api.Epoch)(nil), "Generation", "generation"},
	{(*api.Epoch)(nil), "Fence", "fence"},
	{(*api.Epoch)(nil), "Node", "node"},
	{(*api.Epoch)(nil), "Status", "status"},
	{(*api.Epoch)(nil), "Exclusive", "exclusive"},
	{(*api.Event)(nil), "Index", "index"},
	{(*api.Event)(nil), "N", "n"},
	{(*api.Event)(nil), "At", "at"},
	{(*api.Event)(nil), "Kind", "kind"},
	{(*api.Event)(nil), "Path", "path,omitempty"},
	{(*api.Event)(nil), "Node", "node,omitempty"},
	{(*api.Event)(nil), "Verdict", "verdict,omitempty"},
	{(*api.Event)(nil), "Sentence", "sentence"},
	{(*api.Event)(nil), "Decision", "decision,omitempty"},
	{(*api.Explained)(nil), "Path", "path"},
	{(*api.Explained)(nil), "Exclusive", "exclusive"},
	{(*api.Explained)(nil), "By", "by,omitempty"},
	{(*api.Explained)(nil), "Note", "note,omitempty"},
	{(*api.Explained)(nil), "Gaps", "gaps"},
	{(*api.Explained)(nil), "Clients", "clients,omitempty"},
	{(*api.Explanation)(nil), "Profile", "profile"},
	{(*api.Explanation)(nil), "Children", "children"},
	{(*api.FileVersion)(nil), "Number", "version"},
	{(*api.FileVersion)(nil), "Until", "until,omitempty"},
	{(*api.FileVersion)(nil), "By", "by,omitempty"},
	{(*api.FileVersion)(nil), "Changes", "changes,omitempty"},
	{(*api.FileVersion)(nil), "Changed", "changed,omitempty"},
	{(*api.Gap)(nil), "Fault", "fault"},
	{(*api.Gap)(nil), "Longest", "longest"},
	{(*api.Gap)(nil), "Terms", "terms,omitempty"},
	{(*api.Gap)(nil), "Note", "note,omitempty"},
	{(*api.GapTerm)(nil), "Time", "time"},
	{(*api.GapTerm)(nil), "What", "what"},
	{(*api.Grant)(nil), "Role", "role"},
	{(*api.Grant)(nil), "Tree", "tree,omitempty"},
	{(*api.Grant)(nil), "As", "as,omitempty"},
	{(*api.Grant)(nil), "Local", "local,omitempty"},
	{(*api.Grant)(nil), "From", "from,omitempty"},
	{(*api.Grant)(nil), "For", "for,omitempty"},
	{(*api.Grant)(nil), "Print", "print,omitempty"},
	{(*api.GrantStatus)(nil), "Name", "name"},
	{(*api.GrantStatus)(nil), "Role", "role"},
	{(*api.GrantStatus)(nil), "Tree", "tree,omitempty"},
	{(*api.GrantStatus)(nil), "As", "as,omitempty"},
	{(*api.GrantStatus)(nil), "Local", "local,omitempty"},
	{(*api.GrantStatus)(nil), "From", "from,omitempty"},
	{(*api.GrantStatus)(nil), "By", "by,omitempty"},
	{(*api.GrantStatus)(nil), "Invited", "invited,omitempty"},
	{(*api.GrantStatus)(nil), "Until", "until,omitzero"},
	{(*api.GrantStatus)(nil), "Used", "used,omitzero"},
	{(*api.Granted)(nil), "Name", "name"},
	{(*api.Granted)(nil), "Message", "message"},
	{(*api.Granted)(nil), "Cluster", "cluster"},
	{(*api.Granted)(nil), "Invitation", "invitation,omitempty"},
	{(*api.Granted)(nil), "Within", "within,omitempty"},
	{(*api.Granted)(nil), "Credential", "credential,omitempty"},
	{(*api.Granted)(nil), "CA", "ca,omitempty"},
	{(*api.Granted)(nil), "Addresses", "addresses"},
	{(*api.Grants)(nil), "Closed", "closed"},
	{(*api.Grants)(nil), "CA", "ca,omitempty"},
	{(*api.Grants)(nil), "Addresses", "addresses"},
	{(*api.Grants)(nil), "Grants", "grants"},
	{(*api.Grants)(nil), "Strangers", "strangers,omitempty"},
	{(*api.Hash)(nil), "Index", "index"},
	{(*api.Hash)(nil), "Hash", "hash"},
	{(*api.Health)(nil), "Status", "status"},
	{(*api.Health)(nil), "Node", "node"},
	{(*api.Health)(nil), "Leader", "leader"},
	{(*api.Health)(nil), "Leads", "leads"},
	{(*api.Health)(nil), "Index", "index"},
	{(*api.JobAttempt)(nil), "Number", "number"},
	{(*api.JobAttempt)(nil), "Node", "node"},
	{(*api.JobAttempt)(nil), "Epoch", "epoch"},
	{(*api.JobRun)(nil), "Number", "number"},
	{(*api.JobRun)(nil), "Status", "status"},
	{(*api.JobRun)(nil), "Due", "due,omitzero"},
	{(*api.JobRun)(nil), "By", "by,omitempty"},
	{(*api.JobRun)(nil), "Args", "args,omitempty"},
	{(*api.JobRun)(nil), "Started", "started,omitzero"},
	{(*api.JobRun)(nil), "Ended", "ended,omitzero"},
	{(*api.JobRun)(nil), "ExitCode", "exit_code,omitempty"},
	{(*api.JobRun)(nil), "Signal", "signal,omitempty"},
	{(*api.JobRun)(nil), "Reason", "reason,omitempty"},
	{(*api.JobRun)(nil), "Attempts", "attempts,omitempty"},
	{(*api.JobStatus)(nil), "Schedule", "schedule"},
	{(*api.JobStatus)(nil), "TimeZone", "time_zone,omitempty"},
	{(*api.JobStatus)(nil), "NextRun", "next_run,omitzero"},
	{(*api.JobStatus)(nil), "Problem", "problem,omitempty"},
	{(*api.JobStatus)(nil), "Skipped", "skipped,omitempty"},
	{(*api.JobStatus)(nil), "Runs", "runs"},
	{(*api.Lack)(nil), "Path", "path"},
	{(*api.Lack)(nil), "Why", "why"},
	{(*api.Leaving)(nil), "Path", "path"},
	{(*api.Leaving)(nil), "Nowhere", "nowhere,omitempty"},
	{(*api.LogLine)(nil), "Stream", "stream"},
	{(*api.LogLine)(nil), "Text", "text"},
	{(*api.LogLine)(nil), "Time", "time,omitzero"},
	{(*api.LogLine)(nil), "Source", "source,omitempty"},
	{(*api.LogLine)(nil), "Run", "run,omitempty"},
	{(*api.LogLine)(nil), "Epoch", "epoch,omitempty"},
	{(*api.LogLine)(nil), "Event", "event,omitempty"},
	{(*api.LogLine)(nil), "Partial", "partial,omitempty"},
	{(*api.LoggedIn)(nil), "Name", "name"},
	{(*api.LoggedIn)(nil), "Role", "role"},
	{(*api.LoggedIn)(nil), "Tree", "tree,omitempty"},
	{(*api.LoggedIn)(nil), "Cluster", "cluster"},
	{(*api.LoggedIn)(nil), "Addresses", "addresses"},
	{(*api.Login)(nil), "Invitation", "invitation"},
	{(*api.Login)(nil), "Hash", "hash"},
	{(*api.Mistake)(nil), "Message", "message"},
	{(*api.Mistake)(nil), "Location", "location,omitempty"},
	{(*api.Mistake)(nil), "Line", "line,omitempty"},
	{(*api.Mistake)(nil), "Column", "column,omitempty"},
	{(*api.Mistake)(nil), "Text", "text,omitempty"},
	{(*api.Mistake)(nil), "Hint", "hint,omitempty"},
	{(*api.Mistake)(nil), "Path", "path,omitempty"},
	{(*api.NodeStatus)(nil), "ID", "id"},
	{(*api.NodeStatus)(nil), "Name", "name"},
	{(*api.NodeStatus)(nil), "Address", "address"},
	{(*api.NodeStatus)(nil), "Status", "status"},
	{(*api.NodeStatus)(nil), "Voter", "voter"},
	{(*api.NodeStatus)(nil), "Leader", "leader"},
	{(*api.NodeStatus)(nil), "Worker", "worker,omitempty"},
	{(*api.NodeStatus)(nil), "Health", "health,omitempty"},
	{(*api.NodeStatus)(nil), "Circuit", "circuit,omitempty"},
	{(*api.NodeStatus)(nil), "Children", "children"},
	{(*api.NodeStatus)(nil), "Labels", "labels,omitempty"},
	{(*api.NodeStatus)(nil), "Reason", "reason,omitempty"},
	{(*api.NodeStatus)(nil), "Version", "version,omitempty"},
	{(*api.NodeStatus)(nil), "API", "api,omitempty"},
	{(*api.NodeStatus)(nil), "Replica", "replica,omitempty"},
	{(*api.NodeStatus)(nil), "Paused", "paused,omitempty"},
	{(*api.NodeStatus)(nil), "Behind", "behind,omitempty"},
	{(*api.NodeStatus)(nil), "Copy", "copy,omitempty"},
	{(*api.NodeStatus)(nil), "Upgrade", "upgrade,omitempty"},
	{(*api.NodeStatus)(nil), "Lacks", "lacks,omitempty"},
	{(*api.NodeUsage)(nil), "ID", "id"},
	{(*api.NodeUsage)(nil), "Node", "node"},
	{(*api.NodeUsage)(nil), "Error", "error,omitempty"},
	{(*api.Notify)(nil), "URL", "url"},
	{(*api.Notify)(nil), "Format", "format"},
	{(*api.Notify)(nil), "Dashboard", "dashboard,omitempty"},
	{(*api.NotifyStatus)(nil), "Format", "format,omitempty"},
	{(*api.NotifyStatus)(nil), "Origin", "origin,omitempty"},
	{(*api.NotifyStatus)(nil), "Dashboard", "dashboard,omitempty"},
	{(*api.NotifyStatus)(nil), "Waiting", "waiting"},
	{(*api.NotifyStatus)(nil), "Error", "error,omitempty"},
	{(*api.PauseNode)(nil), "For", "for,omitempty"},
	{(*api.PauseNode)(nil), "Why", "why,omitempty"},
	{(*api.Paused)(nil), "Path", "path,omitempty"},
	{(*api.Paused)(nil), "Node", "node,omitempty"},
	{(*api.Paused)(nil), "By", "by,omitempty"},
	{(*api.Paused)(nil), "Why", "why,omitempty"},
	{(*api.Paused)(nil), "Since", "since"},
	{(*api.Paused)(nil), "Until", "until,omitempty"},
	{(*api.Peer)(nil), "ID", "id"},
	{(*api.Peer)(nil), "Name", "name"},
	{(*api.Peer)(nil), "Address", "address"},
	{(*api.Peer)(nil), "Voter", "voter"},
	{(*api.Peer)(nil), "Leader", "leader"},
	{(*api.Peer)(nil), "Behind", "behind,omitempty"},
	{(*api.Plan)(nil), "Tree", "tree"},
	{(*api.Plan)(nil), "New", "new"},
	{(*api.Plan)(nil), "Tag", "tag"},
	{(*api.Plan)(nil), "Changes", "changes"},
	{(*api.Plan)(nil), "Notes", "notes,omitempty"},
	{(*api.Port)(nil), "Path", "path"},
	{(*api.Port)(nil), "Status", "status"},
	{(*api.Port)(nil), "Backends", "backends"},
	{(*api.Port)(nil), "Faults", "faults,omitempty"},
	{(*api.Port)(nil), "Age", "age"},
	{(*api.Port)(nil), "Clients", "clients,omitempty"},
	{(*api.PortAddress)(nil), "Name", "name"},
	{(*api.PortAddress)(nil), "Address", "address"},
	{(*api.PortAddress)(nil), "Publish", "publish,omitempty"},
	{(*api.PortAddress)(nil), "Protocol", "protocol"},
	{(*api.PortBackend)(nil), "Path", "path"},
	{(*api.PortBackend)(nil), "Node", "node"},
	{(*api.PortBackend)(nil), "Status", "status"},
	{(*api.PortClients)(nil), "Open", "open"},
	{(*api.PortClients)(nil), "Held", "held"},
	{(*api.Problem)(nil), "Title", "title"},
	{(*api.Problem)(nil), "Status", "status"},
	{(*api.Problem)(nil), "Code", "code"},
	{(*api.Problem)(nil), "Detail", "detail"},
	{(*api.Problem)(nil), "Errors", "errors,omitempty"},
	{(*api.Refusal)(nil), "Node", "node"},
	{(*api.Refusal)(nil), "Reason", "reason"},
	{(*api.Reload)(nil), "Path", "path"},
	{(*api.Reloadable)(nil), "Path", "path"},
	{(*api.Reloadable)(nil), "Runs", "runs"},
	{(*api.ResumeNode)(nil), "Why", "why,omitempty"},
	{(*api.Rollout)(nil), "Status", "status"},
	{(*api.Rollout)(nil), "Done", "done"},
	{(*api.Rollout)(nil), "Total", "total"},
	{(*api.Rollout)(nil), "By", "by,omitempty"},
	{(*api.Rollout)(nil), "Why", "why,omitempty"},
	{(*api.Rollout)(nil), "Trying", "trying,omitempty"},
	{(*api.Rollout)(nil), "Until", "until,omitempty"},
	{(*api.RunJob)(nil), "Path", "path"},
	{(*api.RunJob)(nil), "Args", "args,omitempty"},
	{(*api.Says)(nil), "Path", "path"},
	{(*api.Says)(nil), "Node", "node"},
	{(*api.Says)(nil), "PID", "pid"},
	{(*api.Says)(nil), "Status", "status,omitempty"},
	{(*api.Says)(nil), "NotReady", "not_ready,omitempty"},
	{(*api.Says)(nil), "NotEnforced", "not_enforced,omitempty"},
	{(*api.Says)(nil), "Health", "health,omitempty"},
	{(*api.Says)(nil), "Severity", "severity,omitempty"},
	{(*api.Says)(nil), "Reason", "reason,omitempty"},
	{(*api.Says)(nil), "Hooks", "hooks,omitempty"},
	{(*api.Scale)(nil), "Path", "path"},
	{(*api.Scale)(nil), "Size", "size"},
	{(*api.ScrapeTarget)(nil), "Targets", "targets"},
	{(*api.ScrapeTarget)(nil), "Labels", "labels"},
	{(*api.Secret)(nil), "Name", "name"},
	{(*api.Secret)(nil), "Version", "version"},
	{(*api.Secret)(nil), "Users", "users"},
	{(*api.Status)(nil), "Cluster", "cluster"},
	{(*api.Status)(nil), "Nodes", "nodes"},
	{(*api.Status)(nil), "Trees", "trees"},
	{(*api.Stranger)(nil), "From", "from"},
	{(*api.Stranger)(nil), "Last", "last"},
	{(*api.Stranger)(nil), "Changed", "changed,omitempty"},
	{(*api.Target)(nil), "Targets", "targets"},
	{(*api.Target)(nil), "Labels", "labels"},
	{(*api.Transfer)(nil), "To", "to,omitempty"},
	{(*api.TreeStatus)(nil), "Name", "name"},
	{(*api.TreeStatus)(nil), "Status", "status"},
	{(*api.TreeStatus)(nil), "Children", "children"},
	{(*api.TreeStatus)(nil), "Paused", "paused,omitempty"},
	{(*api.TreeStatus)(nil), "Rollout", "rollout,omitempty"},
	{(*api.TreeStatus)(nil), "After", "after,omitempty"},
	{(*api.TreeStatus)(nil), "WaitsFor", "waits_for,omitempty"},
	{(*api.Upgrade)(nil), "Level", "level"},
	{(*api.Upgrade)(nil), "In", "in,omitempty"},
	{(*api.Upgrade)(nil), "Blocked", "blocked,omitempty"},
	{(*api.Upgrade)(nil), "Held", "held,omitempty"},
	{(*api.Version)(nil), "Version", "version"},
	{(*api.Version)(nil), "Go", "go"},
	{(*api.Version)(nil), "Schema", "schema"},
	{(*api.Version)(nil), "Level", "level"},
	{(*api.Waiting)(nil), "Why", "why"},
	{(*api.Waiting)(nil), "Refusals", "refusals"},
	{(*api.Why)(nil), "Child", "child"},
	{(*api.Why)(nil), "Budget", "budget"},
	{(*api.Why)(nil), "Decisions", "decisions"},
	{(*api.Why)(nil), "DecidedAt", "decided_at,omitempty"},
	{(*api.Why)(nil), "FirstAt", "first_at,omitempty"},
	{(*api.Why)(nil), "Ports", "ports,omitempty"},
	{(*api.Why)(nil), "Waiting", "waiting,omitempty"},
	{(*api.Why)(nil), "WaitsFor", "waits_for,omitempty"},
	{(*api.WorkerTerms)(nil), "Labels", "labels,omitempty"},
	{(*api.WorkerTerms)(nil), "For", "for,omitempty"},
	{(*api.WorkerTerms)(nil), "Once", "once,omitempty"},
	{(*api.WorkerToken)(nil), "Token", "token"},
	{(*api_client.Account)(nil), "Cluster", "cluster"},
	{(*api_client.Account)(nil), "Addresses", "addresses"},
	{(*api_client.Account)(nil), "CA", "ca"},
	{(*api_client.Account)(nil), "Credential", "credential"},
	{(*api_client.Account)(nil), "Name", "name"},
	{(*api_client.Account)(nil), "Role", "role"},
	{(*api_client.Account)(nil), "Tree", "tree,omitempty"},
	{(*api_web.Update)(nil), "Page", "page"},
	{(*api_web.Update)(nil), "Index", "index"},
	{(*api_web.Update)(nil), "Now", "now"},
	{(*api_web.Update)(nil), "Title", "title"},
	{(*api_web.Update)(nil), "Order", "order"},
	{(*api_web.Update)(nil), "Blocks", "blocks"},
	{(*bench.Machine)(nil), "CPU", "cpu"},
	{(*bench.Machine)(nil), "Cores", "cores"},
	{(*bench.Machine)(nil), "Kernel", "kernel"},
	{(*bench.Machine)(nil), "Go", "go"},
	{(*bench.Machine)(nil), "Date", "date"},
	{(*bench.Machine)(nil), "Load", "load"},
	{(*bench.Other)(nil), "Name", "name"},
	{(*bench.Report)(nil), "Machine", "machine"},
	{(*bench.Report)(nil), "Results", "results"},
	{(*bench.Result)(nil), "Row", "row"},
	{(*bench.Result)(nil), "What", "what"},
	{(*bench.Result)(nil), "Unit", "unit"},
	{(*bench.Result)(nil), "Floor", "floor_is,omitempty"},
	{(*bench.Result)(nil), "Bare", "floor,omitempty"},
	{(*bench.Result)(nil), "Ours", "ours"},
	{(*bench.Result)(nil), "Goal", "goal,omitempty"},
	{(*bench.Result)(nil), "Met", "met,omitempty"},
	{(*bench.Result)(nil), "Others", "others,omitempty"},
	{(*bench.Summary)(nil), "N", "n"},
	{(*bench.Summary)(nil), "Median", "median"},
	{(*bench.Summary)(nil), "P99", "p99"},
	{(*bench.Summary)(nil), "Min", "min"},
	{(*bench.Summary)(nil), "Max", "max"},
	{(*bench.Summary)(nil), "All", "all"},
	{(*cmd_selfware_node_recovery.Dir)(nil), "Path", "path"},
	{(*cmd_selfware_node_recovery.Dir)(nil), "Node", "node,omitempty"},
	{(*cmd_selfware_node_recovery.Dir)(nil), "ID", "id,omitempty"},
	{(*cmd_selfware_node_recovery.Dir)(nil), "Cluster", "cluster,omitempty"},
	{(*cmd_selfware_node_recovery.Dir)(nil), "Index", "index"},
	{(*cmd_selfware_node_recovery.Dir)(nil), "Term", "term"},
	{(*cmd_selfware_node_recovery.Dir)(nil), "Voters", "voters,omitempty"},
	{(*cmd_selfware_node_recovery.Dir)(nil), "Copy", "copy,omitempty"},
	{(*cmd_selfware_node_recovery.Dir)(nil), "Error", "error,omitempty"},
	{(*cmd_selfware_node_recovery.Report)(nil), "Dirs", "dirs"},
	{(*cmd_selfware_node_recovery.Report)(nil), "Furthest", "furthest"},
	{(*cmd_selfware_node_recovery.Report)(nil), "Missing", "missing"},
	{(*cmd_selfware_node_recovery.Report)(nil), "State", "state"},
	{(*cmd_selfware_node_recovery.State)(nil), "Generation", "generation"},
	{(*cmd_selfware_node_recovery.State)(nil), "Nodes", "nodes"},
	{(*cmd_selfware_node_recovery.State)(nil), "Trees", "trees"},
	{(*cmd_selfware_node_recovery.State)(nil), "Wall", "wall,omitzero"},
	{(*cmd_selfware_node_recovery.TreeSize)(nil), "Name", "name"},
	{(*cmd_selfware_node_recovery.TreeSize)(nil), "Children", "children"},
	{(*cmd_selfware_node_recovery.Voter)(nil), "ID", "id"},
	{(*cmd_selfware_node_recovery.Voter)(nil), "Address", "address"},
	{(*cmd_selfware_node_replay.Departure)(nil), "Path", "path"},
	{(*cmd_selfware_node_replay.Departure)(nil), "Index", "index"},
	{(*cmd_selfware_node_replay.Kept)(nil), "Path", "path"},
	{(*cmd_selfware_node_replay.Kept)(nil), "What", "what,omitempty"},
	{(*cmd_selfware_node_replay.Line)(nil), "Mark", "mark,omitempty"},
	{(*cmd_selfware_node_replay.Line)(nil), "Index", "index"},
	{(*cmd_selfware_node_replay.Line)(nil), "Time", "time"},
	{(*cmd_selfware_node_replay.Line)(nil), "Wall", "wall"},
	{(*cmd_selfware_node_replay.Line)(nil), "Verdict", "verdict,omitempty"},
	{(*cmd_selfware_node_replay.Line)(nil), "Path", "path,omitempty"},
	{(*cmd_selfware_node_replay.Line)(nil), "Node", "node,omitempty"},
	{(*cmd_selfware_node_replay.Line)(nil), "Sentence", "sentence"},
	{(*cmd_selfware_node_replay.Report)(nil), "Snapshot", "snapshot"},
	{(*cmd_selfware_node_replay.Report)(nil), "Last", "last"},
	{(*cmd_selfware_node_replay.Report)(nil), "Entries", "entries"},
	{(*cmd_selfware_node_replay.Report)(nil), "Lines", "lines"},
	{(*cmd_selfware_node_replay.Report)(nil), "Tree", "tree,omitempty"},
	{(*cmd_selfware_node_replay.Report)(nil), "Departures", "departures,omitempty"},
	{(*cmd_selfware_node_replay.Report)(nil), "Kept", "kept,omitempty"},
	{(*doctor.Finding)(nil), "Level", "level"},
	{(*doctor.Finding)(nil), "Check", "check"},
	{(*doctor.Finding)(nil), "Node", "node,omitempty"},
	{(*doctor.Finding)(nil), "Text", "text"},
	{(*doctor.Finding)(nil), "Remedy", "remedy,omitempty"},
	{(*doctor.NodeDetails)(nil), "Log", "log,omitempty"},
	{(*doctor.NodeDetails)(nil), "LogError", "log_error,omitempty"},
	{(*doctor.NodeDetails)(nil), "Goroutines", "goroutines,omitempty"},
	{(*doctor.NodeDetails)(nil), "System", "system,omitempty"},
	{(*doctor.NodeDetails)(nil), "Metrics", "metrics,omitempty"},
	{(*doctor.PortProbe)(nil), "To", "to"},
	{(*doctor.PortProbe)(nil), "Service", "service"},
	{(*doctor.PortProbe)(nil), "Network", "network"},
	{(*doctor.PortProbe)(nil), "Port", "port"},
	{(*doctor.PortProbe)(nil), "Result", "result"},
	{(*doctor.Report)(nil), "Node", "node"},
	{(*doctor.Report)(nil), "Version", "version"},
	{(*doctor.Report)(nil), "Machine", "machine,omitempty"},
	{(*doctor.Report)(nil), "Boot", "boot,omitempty"},
	{(*doctor.Report)(nil), "Relay", "relay,omitempty"},
	{(*doctor.Report)(nil), "Began", "began"},
	{(*doctor.Report)(nil), "Ended", "ended"},
	{(*doctor.Report)(nil), "Asked", "-"},
	{(*doctor.Report)(nil), "Answered", "-"},
	{(*doctor.Report)(nil), "Findings", "findings"},
	{(*doctor.Report)(nil), "Probes", "probes"},
	{(*fsm.Record)(nil), "Index", "index"},
	{(*fsm.Record)(nil), "N", "n"},
	{(*fsm.Record)(nil), "Time", "time"},
	{(*fsm.Record)(nil), "Wall", "wall"},
	{(*fsm.Record)(nil), "Kind", "kind"},
	{(*fsm.Record)(nil), "Node", "node,omitempty"},
	{(*fsm.Record)(nil), "Decision", "decision,omitempty"},
	{(*fsm.Record)(nil), "Sentence", "sentence"},
	{(*fsm.Verb)(nil), "Group", "group"},
	{(*fsm.Verb)(nil), "Version", "version"},
	{(*jepsen_lite_check.Count)(nil), "Name", "name"},
	{(*jepsen_lite_check.Count)(nil), "N", "n"},
	{(*jepsen_lite_check.Recovery)(nil), "Nemesis", "nemesis"},
	{(*jepsen_lite_check.Recovery)(nil), "Exclusive", "exclusive"},
	{(*jepsen_lite_check.Recovery)(nil), "N", "n"},
	{(*jepsen_lite_check.Recovery)(nil), "Median", "median"},
	{(*jepsen_lite_check.Recovery)(nil), "Max", "max"},
	{(*jepsen_lite_check.Verdict)(nil), "Checker", "checker"},
	{(*jepsen_lite_check.Verdict)(nil), "Promise", "promise"},
	{(*jepsen_lite_check.Verdict)(nil), "Valid", "valid"},
	{(*jepsen_lite_check.Verdict)(nil), "Counts", "counts"},
	{(*jepsen_lite_check.Verdict)(nil), "Findings", "findings,omitempty"},
	{(*jepsen_lite_check.Verdict)(nil), "More", "more,omitempty"},
	{(*jepsen_lite_history.Attempt)(nil), "Time", "time"},
	{(*jepsen_lite_history.Attempt)(nil), "Life", "life"},
	{(*jepsen_lite_history.Attempt)(nil), "Child", "child"},
	{(*jepsen_lite_history.Attempt)(nil), "Generation", "generation"},
	{(*jepsen_lite_history.Attempt)(nil), "Epoch", "epoch"},
	{(*jepsen_lite_history.Attempt)(nil), "Accepted", "accepted"},
	{(*jepsen_lite_history.Attempt)(nil), "Value", "value"},
	{(*jepsen_lite_history.Beat)(nil), "Time", "time"},
	{(*jepsen_lite_history.Beat)(nil), "Type", "type"},
	{(*jepsen_lite_history.Beat)(nil), "Life", "life"},
	{(*jepsen_lite_history.Beat)(nil), "Child", "child,omitempty"},
	{(*jepsen_lite_history.Beat)(nil), "Generation", "generation,omitempty"},
	{(*jepsen_lite_history.Beat)(nil), "Epoch", "epoch,omitempty"},
	{(*jepsen_lite_history.Beat)(nil), "Node", "node,omitempty"},
	{(*jepsen_lite_history.Beat)(nil), "Boot", "boot,omitempty"},
	{(*jepsen_lite_history.Beat)(nil), "PID", "pid,omitempty"},
	{(*jepsen_lite_history.Beat)(nil), "Reason", "reason,omitempty"},
	{(*jepsen_lite_history.Beat)(nil), "Every", "every,omitempty"},
	{(*jepsen_lite_history.Child)(nil), "Path", "path"},
	{(*jepsen_lite_history.Child)(nil), "Exclusive", "exclusive,omitempty"},
	{(*jepsen_lite_history.Child)(nil), "Permanent", "permanent,omitempty"},
	{(*jepsen_lite_history.Child)(nil), "Group", "group,omitempty"},
	{(*jepsen_lite_history.Child)(nil), "Place", "place,omitempty"},
	{(*jepsen_lite_history.Child)(nil), "Restarts", "restarts,omitempty"},
	{(*jepsen_lite_history.Child)(nil), "Period", "period,omitempty"},
	{(*jepsen_lite_history.Command)(nil), "Index", "index"},
	{(*jepsen_lite_history.Command)(nil), "Type", "type"},
	{(*jepsen_lite_history.Command)(nil), "By", "by"},
	{(*jepsen_lite_history.Command)(nil), "Request", "request"},
	{(*jepsen_lite_history.Command)(nil), "Error", "error,omitempty"},
	{(*jepsen_lite_history.Disk)(nil), "Node", "node"},
	{(*jepsen_lite_history.Disk)(nil), "First", "first"},
	{(*jepsen_lite_history.Disk)(nil), "Last", "last"},
	{(*jepsen_lite_history.Disk)(nil), "Entries", "entries"},
	{(*jepsen_lite_history.Disk)(nil), "State", "state"},
	{(*jepsen_lite_history.Disk)(nil), "Error", "error,omitempty"},
	{(*jepsen_lite_history.Effect)(nil), "Kind", "kind"},
	{(*jepsen_lite_history.Effect)(nil), "Nodes", "nodes"},
	{(*jepsen_lite_history.Effect)(nil), "From", "from"},
	{(*jepsen_lite_history.Effect)(nil), "To", "to"},
	{(*jepsen_lite_history.Effect)(nil), "Index", "index,omitempty"},
	{(*jepsen_lite_history.End)(nil), "Index", "index"},
	{(*jepsen_lite_history.End)(nil), "Path", "path"},
	{(*jepsen_lite_history.End)(nil), "Epoch", "epoch"},
	{(*jepsen_lite_history.End)(nil), "Type", "type"},
	{(*jepsen_lite_history.End)(nil), "Decided", "decided"},
	{(*jepsen_lite_history.Entry)(nil), "Index", "i"},
	{(*jepsen_lite_history.Entry)(nil), "Term", "t"},
	{(*jepsen_lite_history.Entry)(nil), "Hash", "h"},
	{(*jepsen_lite_history.Exchange)(nil), "Node", "node"},
	{(*jepsen_lite_history.Exchange)(nil), "Began", "began"},
	{(*jepsen_lite_history.Exchange)(nil), "Ended", "ended"},
	{(*jepsen_lite_history.Exchange)(nil), "Fresh", "fresh,omitempty"},
	{(*jepsen_lite_history.Exchange)(nil), "Reply", "reply,omitzero"},
	{(*jepsen_lite_history.Exchange)(nil), "Error", "error,omitempty"},
	{(*jepsen_lite_history.Exit)(nil), "Node", "node"},
	{(*jepsen_lite_history.Exit)(nil), "Code", "code"},
	{(*jepsen_lite_history.Exit)(nil), "Met", "met,omitempty"},
	{(*jepsen_lite_history.Fault)(nil), "Nemesis", "nemesis"},
	{(*jepsen_lite_history.Fault)(nil), "With", "with,omitempty"},
	{(*jepsen_lite_history.Fault)(nil), "What", "what"},
	{(*jepsen_lite_history.Fault)(nil), "Nodes", "nodes"},
	{(*jepsen_lite_history.Fault)(nil), "Start", "start"},
	{(*jepsen_lite_history.Fault)(nil), "End", "end"},
	{(*jepsen_lite_history.Fault)(nil), "Evidence", "evidence"},
	{(*jepsen_lite_history.Fault)(nil), "Benign", "benign,omitempty"},
	{(*jepsen_lite_history.Fault)(nil), "Clock", "clock,omitempty"},
	{(*jepsen_lite_history.Fault)(nil), "Quorum", "quorum,omitempty"},
	{(*jepsen_lite_history.Fault)(nil), "Down", "down,omitempty"},
	{(*jepsen_lite_history.Fault)(nil), "Planned", "planned,omitempty"},
	{(*jepsen_lite_history.Fault)(nil), "Effects", "effects,omitempty"},
	{(*jepsen_lite_history.Fault)(nil), "Exits", "exits,omitempty"},
	{(*jepsen_lite_history.Listed)(nil), "By", "by"},
	{(*jepsen_lite_history.Listed)(nil), "Kind", "kind"},
	{(*jepsen_lite_history.Listed)(nil), "Node", "node,omitempty"},
	{(*jepsen_lite_history.Listed)(nil), "From", "from"},
	{(*jepsen_lite_history.Listed)(nil), "To", "to"},
	{(*jepsen_lite_history.Log)(nil), "Disks", "disks"},
	{(*jepsen_lite_history.Log)(nil), "Common", "common"},
	{(*jepsen_lite_history.Log)(nil), "Names", "names"},
	{(*jepsen_lite_history.Log)(nil), "Commands", "commands"},
	{(*jepsen_lite_history.Log)(nil), "Ends", "ends"},
	{(*jepsen_lite_history.Log)(nil), "Decisions", "decisions"},
	{(*jepsen_lite_history.Log)(nil), "Records", "records"},
	{(*jepsen_lite_history.Log)(nil), "Complete", "complete"},
	{(*jepsen_lite_history.Op)(nil), "Time", "time"},
	{(*jepsen_lite_history.Op)(nil), "Type", "type"},
	{(*jepsen_lite_history.Op)(nil), "Process", "process"},
	{(*jepsen_lite_history.Op)(nil), "ID", "id"},
	{(*jepsen_lite_history.Op)(nil), "Node", "node"},
	{(*jepsen_lite_history.Op)(nil), "Kind", "kind"},
	{(*jepsen_lite_history.Op)(nil), "Key", "key,omitempty"},
	{(*jepsen_lite_history.Op)(nil), "Value", "value,omitempty"},
	{(*jepsen_lite_history.Op)(nil), "Expect", "expect,omitempty"},
	{(*jepsen_lite_history.Op)(nil), "Values", "values,omitempty"},
	{(*jepsen_lite_history.Op)(nil), "Index", "index,omitempty"},
	{(*jepsen_lite_history.Op)(nil), "Error", "error,omitempty"},
	{(*jepsen_lite_history.Op)(nil), "Final", "final,omitempty"},
	{(*jepsen_lite_history.Probe)(nil), "Time", "time"},
	{(*jepsen_lite_history.Probe)(nil), "Answered", "answered"},
	{(*jepsen_lite_history.Probe)(nil), "Node", "node"},
	{(*jepsen_lite_history.Probe)(nil), "Status", "status"},
	{(*jepsen_lite_history.Probe)(nil), "Says", "says"},
	{(*jepsen_lite_history.Probe)(nil), "Leader", "leader,omitempty"},
	{(*jepsen_lite_history.Record)(nil), "Index", "i"},
	{(*jepsen_lite_history.Record)(nil), "N", "n"},
	{(*jepsen_lite_history.Record)(nil), "Sentence", "s"},
	{(*jepsen_lite_history.Reply)(nil), "Value", "value"},
	{(*jepsen_lite_history.Reply)(nil), "Generation", "generation"},
	{(*jepsen_lite_history.Reply)(nil), "Epoch", "epoch"},
	{(*jepsen_lite_history.Reply)(nil), "Said", "said"},
	{(*jepsen_lite_history.Request)(nil), "Kind", "kind"},
	{(*jepsen_lite_history.Request)(nil), "Value", "value,omitempty"},
	{(*jepsen_lite_history.Run)(nil), "Workload", "workload"},
	{(*jepsen_lite_history.Run)(nil), "Nemeses", "nemeses"},
	{(*jepsen_lite_history.Run)(nil), "Backend", "backend"},
	{(*jepsen_lite_history.Run)(nil), "Profile", "profile"},
	{(*jepsen_lite_history.Run)(nil), "Seed", "seed"},
	{(*jepsen_lite_history.Run)(nil), "Length", "length"},
	{(*jepsen_lite_history.Run)(nil), "Binary", "binary,omitempty"},
	{(*jepsen_lite_history.Run)(nil), "Nodes", "nodes"},
	{(*jepsen_lite_history.Run)(nil), "Checkers", "checkers"},
	{(*jepsen_lite_history.Run)(nil), "Children", "children"},
	{(*jepsen_lite_history.Run)(nil), "Began", "began"},
	{(*jepsen_lite_history.Run)(nil), "Faults", "faults"},
	{(*jepsen_lite_history.Run)(nil), "Healed", "healed"},
	{(*jepsen_lite_history.Run)(nil), "Ended", "ended"},
	{(*jepsen_lite_history.Run)(nil), "Killed", "killed"},
	{(*jepsen_lite_history.Run)(nil), "Settled", "settled"},
	{(*jepsen_lite_history.Run)(nil), "Listed", "listed,omitempty"},
	{(*jepsen_lite_history.Run)(nil), "Uncured", "uncured,omitempty"},
	{(*jepsen_lite_history.Sample)(nil), "Time", "time"},
	{(*jepsen_lite_history.Sample)(nil), "Node", "node"},
	{(*jepsen_lite_history.Sample)(nil), "PID", "pid"},
	{(*jepsen_lite_history.Sample)(nil), "Files", "files"},
	{(*jepsen_lite_history.Sample)(nil), "Threads", "threads"},
	{(*jepsen_lite_history.Sample)(nil), "Memory", "memory"},
	{(*jepsen_lite_history.Sample)(nil), "Waited", "waited"},
	{(*jepsen_lite_history.Sample)(nil), "Children", "children,omitempty"},
	{(*jepsen_lite_history.Seen)(nil), "Time", "time"},
	{(*jepsen_lite_history.Seen)(nil), "Subscriber", "subscriber"},
	{(*jepsen_lite_history.Seen)(nil), "Node", "node"},
	{(*jepsen_lite_history.Seen)(nil), "Index", "index"},
	{(*jepsen_lite_history.Seen)(nil), "N", "n"},
	{(*jepsen_lite_history.Seen)(nil), "Kind", "kind"},
	{(*jepsen_lite_history.Seen)(nil), "Path", "path,omitempty"},
	{(*jepsen_lite_history.Seen)(nil), "Verdict", "verdict,omitempty"},
	{(*jepsen_lite_history.Seen)(nil), "Sentence", "sentence"},
	{(*jepsen_lite_lab.ClockFault)(nil), "Wall", "wall,omitempty"},
	{(*jepsen_lite_lab.ClockFault)(nil), "Mono", "mono,omitempty"},
	{(*jepsen_lite_lab.ClockFault)(nil), "Rate", "rate,omitempty"},
	{(*jepsen_lite_lab.Lost)(nil), "Kept", "kept"},
	{(*jepsen_lite_lab.Lost)(nil), "Gone", "gone"},
	{(*jepsen_lite_lab.Proc)(nil), "PID", "pid"},
	{(*jepsen_lite_lab.Proc)(nil), "Start", "start"},
	{(*jepsen_lite_lab.Rule)(nil), "Cut", "cut,omitempty"},
	{(*jepsen_lite_lab.Rule)(nil), "Delay", "delay,omitempty"},
	{(*jepsen_lite_lab.Rule)(nil), "Jitter", "jitter,omitempty"},
	{(*jepsen_lite_lab.Rule)(nil), "Loss", "loss,omitempty"},
	{(*jepsen_lite_lab.Rule)(nil), "Duplicate", "duplicate,omitempty"},
	{(*jepsen_lite_lab.Rule)(nil), "Reorder", "reorder,omitempty"},
	{(*jepsen_lite_lab.Rule)(nil), "Rate", "rate,omitempty"},
	{(*jepsen_lite_lab.Traffic)(nil), "Passed", "passed"},
	{(*jepsen_lite_lab.Traffic)(nil), "Cut", "cut"},
	{(*jepsen_lite_lab.Traffic)(nil), "Lost", "lost"},
	{(*jepsen_lite_lab.Traffic)(nil), "Delayed", "delayed"},
	{(*jepsen_lite_lab.Traffic)(nil), "Duplicated", "duplicated"},
	{(*jepsen_lite_lab.Traffic)(nil), "Reordered", "reordered"},
	{(*jepsen_lite_nemesis.Effect)(nil), "Kind", "kind"},
	{(*jepsen_lite_nemesis.Effect)(nil), "Nodes", "nodes"},
	{(*jepsen_lite_nemesis.Record)(nil), "Nemesis", "nemesis"},
	{(*jepsen_lite_nemesis.Record)(nil), "What", "what"},
	{(*jepsen_lite_nemesis.Record)(nil), "Nodes", "nodes"},
	{(*jepsen_lite_nemesis.Record)(nil), "Start", "start"},
	{(*jepsen_lite_nemesis.Record)(nil), "End", "end,omitzero"},
	{(*jepsen_lite_nemesis.Record)(nil), "Traits", "traits,omitzero"},
	{(*jepsen_lite_nemesis.Record)(nil), "Effects", "effects,omitempty"},
	{(*jepsen_lite_nemesis.Record)(nil), "Exits", "exits,omitempty"},
	{(*jepsen_lite_nemesis.Traits)(nil), "Benign", "benign,omitempty"},
	{(*jepsen_lite_nemesis.Traits)(nil), "Clock", "clock,omitempty"},
	{(*jepsen_lite_nemesis.Traits)(nil), "Quorum", "quorum,omitempty"},
	{(*jepsen_lite_nemesis.Traits)(nil), "Down", "down,omitempty"},
	{(*jepsen_lite_nemesis.Traits)(nil), "Planned", "planned,omitempty"},
	{(*keeper_wire.Ending)(nil), "StopAt", ",omitempty"},
	{(*keeper_wire.Ending)(nil), "HookUntil", ",omitempty"},
	{(*link.Health)(nil), "Level", "level"},
	{(*link.Health)(nil), "Reason", "reason"},
	{(*link.Keys)(nil), "Version", "version"},
	{(*link.Keys)(nil), "Tokens", "tokens"},
	{(*link.Keys)(nil), "CA", "ca"},
	{(*link.Keys)(nil), "Cert", "cert"},
	{(*link.Keys)(nil), "API", "api"},
	{(*link.Node)(nil), "ID", "id"},
	{(*link.Node)(nil), "Name", "name"},
	{(*link.Node)(nil), "Boot", "boot"},
	{(*link.Node)(nil), "BootSeq", "boot_seq"},
	{(*link.Node)(nil), "Address", "address"},
	{(*link.Node)(nil), "API", "api"},
	{(*link.Node)(nil), "Gossip", "gossip"},
	{(*link.Node)(nil), "Labels", "labels,omitempty"},
	{(*link.Node)(nil), "CPU", "cpu"},
	{(*link.Node)(nil), "Memory", "memory"},
	{(*link.Node)(nil), "Profile", "profile"},
	{(*link.Node)(nil), "Version", "version"},
	{(*link_lineage.Lineage)(nil), "First", "first"},
	{(*link_lineage.Lineage)(nil), "Last", "last"},
	{(*link_lineage.Lineage)(nil), "Boots", "boots"},
	{(*node.RemovedError)(nil), "Why", "why"},
	{(*node.RemovedError)(nil), "Copy", "copy,omitempty"},
	{(*node.RemovedError)(nil), "Member", "member,omitempty"},
	{(*node.Settings)(nil), "Format", "format"},
	{(*node.Settings)(nil), "ID", "id"},
	{(*node.Settings)(nil), "Name", "name"},
	{(*node.Settings)(nil), "ClusterID", "cluster"},
	{(*node.Settings)(nil), "Bootstrap", "bootstrap"},
	{(*node.Settings)(nil), "Bind", "bind"},
	{(*node.Settings)(nil), "Advertise", "advertise,omitempty"},
	{(*node.Settings)(nil), "Port", "port"},
	{(*node.Settings)(nil), "Profile", "profile"},
	{(*node.Settings)(nil), "Labels", "labels,omitempty"},
	{(*node.Settings)(nil), "CPU", "cpu,omitempty"},
	{(*node.Settings)(nil), "Memory", "memory,omitempty"},
	{(*node.Settings)(nil), "Seeds", "seeds,omitempty"},
	{(*notify.Alert)(nil), "ID", "id"},
	{(*notify.Alert)(nil), "Kind", "kind"},
	{(*notify.Alert)(nil), "Path", "path,omitempty"},
	{(*notify.Alert)(nil), "Node", "node,omitempty"},
	{(*notify.Alert)(nil), "Headline", "headline"},
	{(*notify.Alert)(nil), "Cause", "cause,omitempty"},
	{(*notify.Alert)(nil), "Command", "command,omitempty"},
	{(*notify.Alert)(nil), "Since", "since"},
	{(*notify.Alert)(nil), "Ended", "ended,omitzero"},
	{(*runner.Only)(nil), "List", "list,omitempty"},
	{(*runner.Probe)(nil), "Listens", ",omitempty"},
	{(*runner.Sandbox)(nil), "NoNewPrivs", ",omitempty"},
	{(*runner.Sandbox)(nil), "Capabilities", ",omitempty"},
	{(*runner.Sandbox)(nil), "Writes", ",omitempty"},
	{(*runner.Spec)(nil), "MoreEnvFiles", ",omitempty"},
	{(*runner.Spec)(nil), "EnvInherit", ",omitempty"},
	{(*runner.Spec)(nil), "Resources", ",omitempty"},
	{(*runner.Spec)(nil), "Secrets", "-"},
	{(*runner.Spec)(nil), "Log", ",omitzero"},
	{(*runner.Spec)(nil), "Memo", ",omitempty"},
	{(*runner.Spec)(nil), "Hooks", ",omitempty"},
	{(*runner_logs.Config)(nil), "Epoch", ",omitempty"},
	{(*runner_logs.Config)(nil), "Number", ",omitempty"},
	{(*runner_logs.Config)(nil), "Source", ",omitempty"},
	{(*runner_logs.Config)(nil), "Since", ",omitzero"},
	{(*runner_logs.Settings)(nil), "To", ",omitempty"},
	{(*runner_logs.Settings)(nil), "File", ",omitempty"},
	{(*runner_logs.Settings)(nil), "Socket", ",omitempty"},
	{(*runner_logs.Settings)(nil), "Merge", ",omitempty"},
	{(*runner_logs.Settings)(nil), "MaxSize", ",omitempty"},
	{(*runner_logs.Settings)(nil), "Keep", ",omitempty"},
	{(*runner_logs.Settings)(nil), "MaxAge", ",omitempty"},
	{(*simulate.Assumed)(nil), "Profile", "profile"},
	{(*simulate.Assumed)(nil), "Delays", "delays"},
	{(*simulate.Assumed)(nil), "Voters", "voters"},
	{(*simulate.Assumed)(nil), "Entry", "entry"},
	{(*simulate.Assumed)(nil), "Silence", "silence"},
	{(*simulate.Assumed)(nil), "Detect", "detect"},
	{(*simulate.Assumed)(nil), "Election", "election"},
	{(*simulate.Assumed)(nil), "Soft", "soft"},
	{(*simulate.Assumed)(nil), "Lease", "lease"},
	{(*simulate.Event)(nil), "At", "at"},
	{(*simulate.Event)(nil), "Kind", "kind"},
	{(*simulate.Event)(nil), "Fault", "fault,omitempty"},
	{(*simulate.Event)(nil), "Verdict", "verdict,omitempty"},
	{(*simulate.Event)(nil), "Path", "path,omitempty"},
	{(*simulate.Event)(nil), "Node", "node,omitempty"},
	{(*simulate.Event)(nil), "Text", "text"},
	{(*simulate.Gap)(nil), "Path", "path"},
	{(*simulate.Gap)(nil), "Fault", "fault"},
	{(*simulate.Gap)(nil), "From", "from"},
	{(*simulate.Gap)(nil), "To", "to"},
	{(*simulate.Gap)(nil), "Open", "open,omitempty"},
	{(*simulate.JobSummary)(nil), "Started", "started"},
	{(*simulate.JobSummary)(nil), "Succeeded", "succeeded"},
	{(*simulate.JobSummary)(nil), "Failed", "failed"},
	{(*simulate.JobSummary)(nil), "Skipped", "skipped"},
	{(*simulate.JobSummary)(nil), "Next", "next,omitzero"},
	{(*simulate.Life)(nil), "Path", "path"},
	{(*simulate.Life)(nil), "Node", "node"},
	{(*simulate.Life)(nil), "Epoch", "epoch"},
	{(*simulate.Life)(nil), "From", "from"},
	{(*simulate.Life)(nil), "To", "to"},
	{(*simulate.Life)(nil), "Open", "open,omitempty"},
	{(*simulate.PortSummary)(nil), "Port", "port"},
	{(*simulate.PortSummary)(nil), "Hold", "hold"},
	{(*simulate.PortSummary)(nil), "Served", "served"},
	{(*simulate.PortSummary)(nil), "Clients", "clients"},
	{(*simulate.PortSummary)(nil), "CutOff", "cut_off"},
	{(*simulate.Report)(nil), "Trees", "trees"},
	{(*simulate.Report)(nil), "Nodes", "nodes"},
	{(*simulate.Report)(nil), "For", "for"},
	{(*simulate.Report)(nil), "Assumed", "assumed"},
	{(*simulate.Report)(nil), "Faults", "faults"},
	{(*simulate.Report)(nil), "Events", "events"},
	{(*simulate.Report)(nil), "Untold", "untold,omitempty"},
	{(*simulate.Report)(nil), "Children", "children"},
	{(*simulate.Report)(nil), "ByFault", "by_fault"},
	{(*simulate.Report)(nil), "Lives", "lives"},
	{(*simulate.Report)(nil), "Gaps", "gaps"},
	{(*simulate.Report)(nil), "Ports", "ports,omitempty"},
	{(*simulate.Schedule)(nil), "Path", "path"},
	{(*simulate.Schedule)(nil), "RestartType", "restart_type"},
	{(*simulate.Schedule)(nil), "Supervisor", "supervisor"},
	{(*simulate.Schedule)(nil), "Strategy", "strategy"},
	{(*simulate.Schedule)(nil), "Budget", "budget"},
	{(*simulate.Schedule)(nil), "Shared", "shared,omitempty"},
	{(*simulate.Schedule)(nil), "Backoff", "backoff"},
	{(*simulate.Schedule)(nil), "MoveAfter", "move_after,omitempty"},
	{(*simulate.Schedule)(nil), "Job", "job,omitempty"},
	{(*simulate.Schedule)(nil), "Exits", "exits,omitempty"},
	{(*simulate.Schedule)(nil), "Steps", "steps"},
	{(*simulate.Schedule)(nil), "Significant", "significant,omitempty"},
	{(*simulate.Schedule)(nil), "Endless", "endless,omitempty"},
	{(*simulate.Schedule)(nil), "End", "end"},
	{(*simulate.Step)(nil), "At", "at"},
	{(*simulate.Step)(nil), "Crash", "crash"},
	{(*simulate.Step)(nil), "Path", "path"},
	{(*simulate.Step)(nil), "Verdict", "verdict"},
	{(*simulate.Step)(nil), "Wait", "wait"},
	{(*simulate.Step)(nil), "Window", "window"},
	{(*simulate.Step)(nil), "Node", "node,omitempty"},
	{(*simulate.Step)(nil), "With", "with,omitempty"},
	{(*simulate.Step)(nil), "Then", "then,omitempty"},
	{(*simulate.Summary)(nil), "Path", "path,omitempty"},
	{(*simulate.Summary)(nil), "Phase", "phase,omitempty"},
	{(*simulate.Summary)(nil), "Node", "node,omitempty"},
	{(*simulate.Summary)(nil), "Restarts", "restarts,omitempty"},
	{(*simulate.Summary)(nil), "Moves", "moves,omitempty"},
	{(*simulate.Summary)(nil), "Why", "why,omitempty"},
	{(*simulate.Summary)(nil), "Twice", "twice,omitempty"},
	{(*simulate.Summary)(nil), "Job", "job,omitempty"},
	{(*simulate.Summary)(nil), "Fault", "fault,omitempty"},
	{(*simulate.Summary)(nil), "Children", "children,omitempty"},
	{(*simulate.Summary)(nil), "Count", "count"},
	{(*simulate.Summary)(nil), "Open", "open,omitempty"},
	{(*simulate.Summary)(nil), "Total", "total"},
	{(*simulate.Summary)(nil), "Median", "median"},
	{(*simulate.Summary)(nil), "P90", "p90"},
	{(*simulate.Summary)(nil), "Max", "max"},
	{(*simulate.Waits)(nil), "Count", "count"},
	{(*simulate.Waits)(nil), "Longest", "longest"},
	{(*simulate.Waits)(nil), "Reset", "reset"},
	{(*simulate.Waits)(nil), "Refused", "refused"},
	{(*spec.Change)(nil), "Path", "path"},
	{(*spec.Change)(nil), "Kind", "kind"},
	{(*spec.Change)(nil), "Effect", "effect"},
	{(*spec.Change)(nil), "Fields", "fields,omitempty"},
	{(*spec.Fault)(nil), "At", "at"},
	{(*spec.Fault)(nil), "Node", "node,omitempty"},
	{(*spec.Fault)(nil), "Down", "down,omitempty"},
	{(*spec.Fault)(nil), "Crash", "crash,omitempty"},
	{(*spec.Fault)(nil), "Times", "times,omitempty"},
	{(*spec.Fault)(nil), "Every", "every,omitempty"},
	{(*spec.Fault)(nil), "Partition", "partition,omitempty"},
	{(*spec.Fault)(nil), "Leader", "leader,omitempty"},
	{(*spec.Fault)(nil), "Drain", "drain,omitempty"},
	{(*spec.Fault)(nil), "Apply", "apply,omitempty"},
	{(*spec.Fault)(nil), "For", "for,omitempty"},
	{(*spec.FieldChange)(nil), "Name", "name"},
	{(*spec.FieldChange)(nil), "Old", "old"},
	{(*spec.FieldChange)(nil), "New", "new"},
	{(*supervisor.NodeState)(nil), "Path", "path"},
	{(*supervisor.NodeState)(nil), "Down", "down,omitempty"},
	{(*supervisor.NodeState)(nil), "Pause", "pause,omitempty"},
	{(*supervisor.NodeState)(nil), "Begun", "begun,omitempty"},
	{(*supervisor.NodeState)(nil), "Born", "born,omitempty"},
	{(*supervisor.NodeState)(nil), "Window", "window,omitempty"},
	{(*supervisor.NodeState)(nil), "Shared", "shared,omitempty"},
	{(*supervisor.NodeState)(nil), "Loans", "loans,omitempty"},
	{(*supervisor.NodeState)(nil), "Tallies", "tallies,omitempty"},
	{(*supervisor.NodeState)(nil), "Asked", "asked,omitempty"},
	{(*supervisor.NodeState)(nil), "Life", "life"},
	{(*supervisor.NodeState)(nil), "History", "history,omitempty"},
	{(*supervisor.NodeState)(nil), "Spec", "spec,omitempty"},
	{(*supervisor.NodeState)(nil), "Held", "held,omitempty"},
	{(*supervisor.NodeState)(nil), "Watch", "watch,omitempty"},
	{(*supervisor.NodeState)(nil), "Job", "job,omitempty"},
	{(*supervisor.State)(nil), "Spec", "spec"},
	{(*supervisor.State)(nil), "Failed", "failed,omitempty"},
	{(*supervisor.State)(nil), "FailedAt", "failed_at,omitempty"},
	{(*supervisor.State)(nil), "Deleting", "deleting,omitempty"},
	{(*supervisor.State)(nil), "Rollout", "rollout,omitempty"},
	{(*supervisor.State)(nil), "Down", "down,omitempty"},
	{(*supervisor.State)(nil), "Pause", "pause,omitempty"},
	{(*supervisor.State)(nil), "Begun", "begun,omitempty"},
	{(*supervisor.State)(nil), "Shared", "shared,omitempty"},
	{(*supervisor.State)(nil), "History", "history,omitempty"},
	{(*supervisor.State)(nil), "Versions", "versions,omitempty"},
	{(*supervisor.State)(nil), "Edits", "edits,omitempty"},
	{(*supervisor.State)(nil), "Scaled", "scaled,omitempty"},
	{(*supervisor.State)(nil), "Born", "born,omitempty"},
	{(*supervisor.State)(nil), "Deps", "deps,omitempty"},
	{(*supervisor.State)(nil), "Follows", "follows,omitempty"},
	{(*supervisor.State)(nil), "Unbegun", "unbegun,omitempty"},
	{(*supervisor.State)(nil), "Members", "members,omitempty"},
	{(*supervisor.State)(nil), "Secrets", "secrets,omitempty"},
	{(*supervisor.State)(nil), "Nodes", "nodes"},
	{(*supervisor.State)(nil), "Leaving", "leaving,omitempty"},
	{(*supervisor.Version)(nil), "Number", "number"},
	{(*supervisor.Version)(nil), "Spec", "spec"},
	{(*supervisor.Version)(nil), "Until", "until"},
	{(*supervisor.Version)(nil), "By", "by,omitempty"},
	{(*supervisor.Version)(nil), "Size", "size"},
	{(*supervisor_breaker.Circuit)(nil), "State", "state"},
	{(*supervisor_breaker.Circuit)(nil), "Since", "since"},
	{(*supervisor_breaker.Circuit)(nil), "Turn", "turn,omitempty"},
	{(*supervisor_breaker.Circuit)(nil), "Failures", "failures,omitempty"},
	{(*supervisor_breaker.Circuit)(nil), "Successes", "successes,omitempty"},
	{(*supervisor_breaker.Circuit)(nil), "Trials", "trials,omitempty"},
	{(*supervisor_breaker.Config)(nil), "FailureThreshold", "failure_threshold"},
	{(*supervisor_breaker.Config)(nil), "SuccessThreshold", "success_threshold"},
	{(*supervisor_breaker.Config)(nil), "ResetTimeout", "reset_timeout"},
	{(*supervisor_breaker.Config)(nil), "HalfOpenMaxRequests", "half_open_max_requests"},
	{(*supervisor_breaker.Config)(nil), "TrialTimeout", "trial_timeout,omitempty"},
	{(*supervisor_breaker.Counts)(nil), "Success", "success"},
	{(*supervisor_breaker.Counts)(nil), "Failure", "failure"},
	{(*supervisor_breaker.Counts)(nil), "Timeout", "timeout"},
	{(*supervisor_breaker.Counts)(nil), "Panic", "panic"},
	{(*supervisor_breaker.Counts)(nil), "Abandoned", "abandoned"},
	{(*supervisor_breaker.Counts)(nil), "Refused", "refused"},
	{(*supervisor_breaker.Metrics)(nil), "State", "state"},
	{(*supervisor_breaker.Metrics)(nil), "Failures", "failures"},
	{(*supervisor_breaker.Metrics)(nil), "Successes", "successes"},
	{(*supervisor_breaker.Metrics)(nil), "Trials", "trials"},
	{(*supervisor_breaker.Metrics)(nil), "Turns", "turns"},
	{(*supervisor_breaker.Metrics)(nil), "Closed", "closed"},
	{(*supervisor_breaker.Metrics)(nil), "Open", "open"},
	{(*supervisor_breaker.Metrics)(nil), "HalfOpen", "half_open"},
	{(*supervisor_breaker.Ticket)(nil), "ID", "id"},
	{(*supervisor_breaker.Ticket)(nil), "Turn", "turn"},
	{(*supervisor_breaker.Trial)(nil), "ID", "id"},
	{(*supervisor_breaker.Trial)(nil), "Since", "since"},
	{(*tree.Address)(nil), "Path", "path"},
	{(*tree.Address)(nil), "EachNode", "each_node,omitempty"},
	{(*tree.Assign)(nil), "Path", "path"},
	{(*tree.Assign)(nil), "Epoch", "epoch"},
	{(*tree.Assign)(nil), "Node", "node"},
	{(*tree.Assign)(nil), "Why", "why,omitempty"},
	{(*tree.Attempt)(nil), "Number", "number"},
	{(*tree.Attempt)(nil), "Epoch", "epoch"},
	{(*tree.Attempt)(nil), "Node", "node"},
	{(*tree.Backend)(nil), "Path", "path"},
	{(*tree.Backend)(nil), "Node", "node"},
	{(*tree.Backend)(nil), "Generation", "generation,omitempty"},
	{(*tree.Backend)(nil), "Epoch", "epoch,omitempty"},
	{(*tree.Backoff)(nil), "Kind", "kind"},
	{(*tree.Backoff)(nil), "Base", "base"},
	{(*tree.Backoff)(nil), "Max", "max,omitempty"},
	{(*tree.Budget)(nil), "Used", "used"},
	{(*tree.Budget)(nil), "Held", "held,omitempty"},
	{(*tree.Budget)(nil), "Max", "max"},
	{(*tree.Budget)(nil), "Period", "period"},
	{(*tree.Cause)(nil), "Kind", "kind"},
	{(*tree.Cause)(nil), "Path", "path,omitempty"},
	{(*tree.Cause)(nil), "Detail", "detail,omitempty"},
	{(*tree.ChildEvent)(nil), "Path", "path"},
	{(*tree.ChildEvent)(nil), "Epoch", "epoch"},
	{(*tree.ChildEvent)(nil), "Type", "type"},
	{(*tree.ChildEvent)(nil), "PID", "pid,omitempty"},
	{(*tree.ChildEvent)(nil), "Reason", "reason,omitempty"},
	{(*tree.ChildEvent)(nil), "Code", "code,omitempty"},
	{(*tree.ChildEvent)(nil), "Signal", "signal,omitempty"},
	{(*tree.ChildEvent)(nil), "Detail", "detail,omitempty"},
	{(*tree.ChildEvent)(nil), "Ordered", "ordered,omitempty"},
	{(*tree.ChildEvent)(nil), "Unfit", "unfit,omitempty"},
	{(*tree.ChildEvent)(nil), "Unenforced", "unenforced,omitempty"},
	{(*tree.ChildEvent)(nil), "OOM", "oom,omitempty"},
	{(*tree.ChildEvent)(nil), "NewPID", "new_pid,omitempty"},
	{(*tree.ChildEvent)(nil), "Silent", "silent,omitempty"},
	{(*tree.ChildEvent)(nil), "Background", "background,omitempty"},
	{(*tree.ChildEvent)(nil), "Fatal", "fatal,omitempty"},
	{(*tree.ChildEvent)(nil), "Word", "word,omitempty"},
	{(*tree.ChildEvent)(nil), "Because", "because,omitempty"},
	{(*tree.ChildEvent)(nil), "Wrote", "wrote,omitempty"},
	{(*tree.ChildEvent)(nil), "Restarts", "restarts,omitempty"},
	{(*tree.ChildEvent)(nil), "Ages", "ages,omitempty"},
	{(*tree.ChildSpec)(nil), "ID", "id"},
	{(*tree.ChildSpec)(nil), "RestartType", "restart_type"},
	{(*tree.ChildSpec)(nil), "MaxRestarts", "max_restarts,omitempty"},
	{(*tree.ChildSpec)(nil), "OnExhausted", "on_exhausted,omitempty"},
	{(*tree.ChildSpec)(nil), "MoveAfter", "move_after,omitempty"},
	{(*tree.ChildSpec)(nil), "Stays", "stays,omitempty"},
	{(*tree.ChildSpec)(nil), "Exclusive", "exclusive,omitempty"},
	{(*tree.ChildSpec)(nil), "Significant", "significant,omitempty"},
	{(*tree.ChildSpec)(nil), "Replicas", "replicas,omitempty"},
	{(*tree.ChildSpec)(nil), "Update", "update,omitempty"},
	{(*tree.ChildSpec)(nil), "EachNode", "each_node,omitempty"},
	{(*tree.ChildSpec)(nil), "Pool", "pool,omitempty"},
	{(*tree.ChildSpec)(nil), "Job", "schedule,omitempty"},
	{(*tree.ChildSpec)(nil), "Exits", "exits,omitempty"},
	{(*tree.ChildSpec)(nil), "Placement", "placement"},
	{(*tree.ChildSpec)(nil), "Program", "program,omitempty"},
	{(*tree.ChildSpec)(nil), "Supervisor", "supervisor,omitempty"},
	{(*tree.ChildSpec)(nil), "Children", "children,omitempty"},
	{(*tree.Decision)(nil), "Path", "path"},
	{(*tree.Decision)(nil), "Verdict", "verdict"},
	{(*tree.Decision)(nil), "Epoch", "epoch,omitempty"},
	{(*tree.Decision)(nil), "Node", "node,omitempty"},
	{(*tree.Decision)(nil), "Cause", "cause"},
	{(*tree.Decision)(nil), "Before", "before"},
	{(*tree.Decision)(nil), "After", "after"},
	{(*tree.Decision)(nil), "Delay", "delay,omitempty"},
	{(*tree.Decision)(nil), "Sentence", "sentence"},
	{(*tree.Decision)(nil), "Count", "count,omitempty"},
	{(*tree.Decision)(nil), "First", "first,omitempty"},
	{(*tree.Delete)(nil), "By", "by,omitempty"},
	{(*tree.Depend)(nil), "On", "on"},
	{(*tree.Dependency)(nil), "Path", "path"},
	{(*tree.Dependency)(nil), "Begun", "begun,omitempty"},
	{(*tree.Dependency)(nil), "Alone", "alone,omitempty"},
	{(*tree.Dependency)(nil), "Failed", "failed,omitempty"},
	{(*tree.Dependency)(nil), "Up", "up,omitempty"},
	{(*tree.Drain)(nil), "Node", "node"},
	{(*tree.Drain)(nil), "Why", "why,omitempty"},
	{(*tree.Edit)(nil), "Spec", "spec"},
	{(*tree.Edit)(nil), "By", "by,omitempty"},
	{(*tree.Edit)(nil), "Members", "members,omitempty"},
	{(*tree.Evict)(nil), "Node", "node"},
	{(*tree.Evict)(nil), "Why", "why"},
	{(*tree.Evict)(nil), "Lives", "lives"},
	{(*tree.Exhausted)(nil), "RetryAfter", "retry_after,omitempty"},
	{(*tree.ExitRules)(nil), "FinishOn", "finish_on,omitempty"},
	{(*tree.ExitRules)(nil), "NeverRestartOn", "never_restart_on,omitempty"},
	{(*tree.ExitRules)(nil), "MoveOn", "move_on,omitempty"},
	{(*tree.ExitRules)(nil), "EscalateOn", "escalate_on,omitempty"},
	{(*tree.Follow)(nil), "Paths", "paths,omitempty"},
	{(*tree.Followed)(nil), "Path", "path"},
	{(*tree.Followed)(nil), "Clear", "clear,omitempty"},
	{(*tree.Hook)(nil), "Argv", "argv"},
	{(*tree.Hook)(nil), "Timeout", "timeout,omitempty"},
	{(*tree.Hook)(nil), "IgnoreFailure", "ignore_failure,omitempty"},
	{(*tree.Hook)(nil), "Privileged", "privileged,omitempty"},
	{(*tree.Job)(nil), "Schedule", "schedule"},
	{(*tree.Job)(nil), "TimeZone", "time_zone,omitempty"},
	{(*tree.Job)(nil), "Overlap", "overlap"},
	{(*tree.Job)(nil), "Missed", "missed"},
	{(*tree.Job)(nil), "Timeout", "timeout,omitempty"},
	{(*tree.Job)(nil), "Keep", "keep"},
	{(*tree.JobRun)(nil), "Number", "number"},
	{(*tree.JobRun)(nil), "Status", "status"},
	{(*tree.JobRun)(nil), "Due", "due,omitempty"},
	{(*tree.JobRun)(nil), "Args", "args,omitempty"},
	{(*tree.JobRun)(nil), "By", "by,omitempty"},
	{(*tree.JobRun)(nil), "Request", "request,omitempty"},
	{(*tree.JobRun)(nil), "Generation", "generation,omitempty"},
	{(*tree.JobRun)(nil), "Started", "started,omitempty"},
	{(*tree.JobRun)(nil), "Ended", "ended,omitempty"},
	{(*tree.JobRun)(nil), "Attempts", "attempts,omitempty"},
	{(*tree.JobRun)(nil), "Code", "code,omitempty"},
	{(*tree.JobRun)(nil), "Signal", "signal,omitempty"},
	{(*tree.JobRun)(nil), "Reason", "reason,omitempty"},
	{(*tree.JobTick)(nil), "Path", "path"},
	{(*tree.JobTick)(nil), "Version", "version,omitempty"},
	{(*tree.JobTick)(nil), "Now", "now,omitempty"},
	{(*tree.JobTick)(nil), "Due", "due,omitempty"},
	{(*tree.JobTick)(nil), "Late", "late,omitempty"},
	{(*tree.JobTick)(nil), "Next", "next,omitempty"},
	{(*tree.JobTick)(nil), "Problem", "problem,omitempty"},
	{(*tree.LastWord)(nil), "Path", "path"},
	{(*tree.LastWord)(nil), "Epoch", "epoch"},
	{(*tree.LastWord)(nil), "Type", "type"},
	{(*tree.LastWord)(nil), "PID", "pid,omitempty"},
	{(*tree.LastWord)(nil), "Reason", "reason,omitempty"},
	{(*tree.LastWord)(nil), "Code", "code,omitempty"},
	{(*tree.LastWord)(nil), "Signal", "signal,omitempty"},
	{(*tree.LastWord)(nil), "Detail", "detail,omitempty"},
	{(*tree.LastWord)(nil), "Ordered", "ordered,omitempty"},
	{(*tree.LastWord)(nil), "Unfit", "unfit,omitempty"},
	{(*tree.LastWord)(nil), "Unenforced", "unenforced,omitempty"},
	{(*tree.LastWord)(nil), "OOM", "oom,omitempty"},
	{(*tree.LastWord)(nil), "NewPID", "new_pid,omitempty"},
	{(*tree.LastWord)(nil), "Silent", "silent,omitempty"},
	{(*tree.LastWord)(nil), "Background", "background,omitempty"},
	{(*tree.LastWord)(nil), "Fatal", "fatal,omitempty"},
	{(*tree.LastWord)(nil), "Word", "word,omitempty"},
	{(*tree.LastWord)(nil), "Because", "because,omitempty"},
	{(*tree.LastWord)(nil), "Wrote", "wrote,omitempty"},
	{(*tree.LastWord)(nil), "Restarts", "restarts,omitempty"},
	{(*tree.LastWord)(nil), "Ages", "ages,omitempty"},
	{(*tree.Limit)(nil), "Soft", "soft"},
	{(*tree.Limit)(nil), "Hard", "hard"},
	{(*tree.Liveness)(nil), "TCP", "tcp,omitempty"},
	{(*tree.Liveness)(nil), "HTTP", "http,omitempty"},
	{(*tree.Liveness)(nil), "GRPC", "grpc,omitempty"},
	{(*tree.Liveness)(nil), "Exec", "exec,omitempty"},
	{(*tree.Liveness)(nil), "Heartbeat", "heartbeat,omitempty"},
	{(*tree.Liveness)(nil), "Interval", "interval,omitempty"},
	{(*tree.Liveness)(nil), "Timeout", "timeout,omitempty"},
	{(*tree.Liveness)(nil), "FailureThreshold", "failure_threshold,omitempty"},
	{(*tree.Liveness)(nil), "SuccessThreshold", "success_threshold,omitempty"},
	{(*tree.Liveness)(nil), "Severity", "severity,omitempty"},
	{(*tree.LocalBudget)(nil), "Left", "left,omitempty"},
	{(*tree.LocalBudget)(nil), "Share", "share"},
	{(*tree.LocalBudget)(nil), "Period", "period"},
	{(*tree.LocalBudget)(nil), "Used", "used,omitempty"},
	{(*tree.LocalBudget)(nil), "Backoff", "backoff"},
	{(*tree.LocalBudget)(nil), "MoveAfter", "move_after,omitempty"},
	{(*tree.LocalBudget)(nil), "Crashes", "crashes,omitempty"},
	{(*tree.LocalBudget)(nil), "Transient", "transient,omitempty"},
	{(*tree.Log)(nil), "To", "to,omitempty"},
	{(*tree.Log)(nil), "File", "file,omitempty"},
	{(*tree.Log)(nil), "Socket", "socket,omitempty"},
	{(*tree.Log)(nil), "Merge", "merge,omitempty"},
	{(*tree.Log)(nil), "MaxSize", "max_size,omitempty"},
	{(*tree.Log)(nil), "Keep", "keep,omitempty"},
	{(*tree.Log)(nil), "MaxAge", "max_age,omitempty"},
	{(*tree.Member)(nil), "ID", "id"},
	{(*tree.Member)(nil), "Name", "name"},
	{(*tree.Member)(nil), "Labels", "labels,omitempty"},
	{(*tree.Member)(nil), "Here", "here,omitempty"},
	{(*tree.Move)(nil), "Path", "path"},
	{(*tree.Move)(nil), "To", "to,omitempty"},
	{(*tree.Move)(nil), "By", "by,omitempty"},
	{(*tree.Move)(nil), "Group", "group,omitempty"},
	{(*tree.NodeLost)(nil), "Node", "node"},
	{(*tree.NodeLost)(nil), "Reason", "reason"},
	{(*tree.NodeLost)(nil), "Keep", "keep,omitempty"},
	{(*tree.NodeLost)(nil), "Restarted", "restarted,omitempty"},
	{(*tree.NodeLost)(nil), "Leased", "leased,omitempty"},
	{(*tree.NodeLost)(nil), "Fenced", "fenced,omitempty"},
	{(*tree.NodeLost)(nil), "Apart", "apart,omitempty"},
	{(*tree.Nodes)(nil), "Members", "members"},
	{(*tree.Nowhere)(nil), "Others", "others,omitempty"},
	{(*tree.Only)(nil), "List", "list,omitempty"},
	{(*tree.Order)(nil), "Action", "action"},
	{(*tree.Order)(nil), "NotBefore", "not_before,omitempty"},
	{(*tree.Order)(nil), "Program", "program,omitempty"},
	{(*tree.Order)(nil), "StartReason", "start_reason,omitempty"},
	{(*tree.Order)(nil), "Attempt", "attempt,omitempty"},
	{(*tree.Order)(nil), "Instance", "instance,omitempty"},
	{(*tree.Order)(nil), "Exclusive", "exclusive,omitempty"},
	{(*tree.Order)(nil), "Generation", "generation,omitempty"},
	{(*tree.Order)(nil), "Local", "local,omitempty"},
	{(*tree.Order)(nil), "Exits", "exits,omitempty"},
	{(*tree.Order)(nil), "Reloads", "reloads,omitempty"},
	{(*tree.Order)(nil), "Awaited", "awaited,omitempty"},
	{(*tree.Pause)(nil), "Path", "path"},
	{(*tree.Pause)(nil), "By", "by,omitempty"},
	{(*tree.Pause)(nil), "Why", "why,omitempty"},
	{(*tree.PauseNode)(nil), "Node", "node"},
	{(*tree.PauseNode)(nil), "By", "by,omitempty"},
	{(*tree.PauseNode)(nil), "Why", "why,omitempty"},
	{(*tree.PauseStatus)(nil), "Path", "path,omitempty"},
	{(*tree.PauseStatus)(nil), "Node", "node,omitempty"},
	{(*tree.PauseStatus)(nil), "By", "by,omitempty"},
	{(*tree.PauseStatus)(nil), "Why", "why,omitempty"},
	{(*tree.PauseStatus)(nil), "Since", "since,omitempty"},
	{(*tree.Placement)(nil), "Needs", "needs,omitempty"},
	{(*tree.Placement)(nil), "CPU", "cpu,omitempty"},
	{(*tree.Placement)(nil), "Memory", "memory,omitempty"},
	{(*tree.Placement)(nil), "ApartFrom", "apart_from,omitempty"},
	{(*tree.Placement)(nil), "Nodes", "nodes,omitempty"},
	{(*tree.Placement)(nil), "Mode", "mode,omitempty"},
	{(*tree.Placement)(nil), "Instances", "instances,omitempty"},
	{(*tree.Pool)(nil), "Size", "size"},
	{(*tree.Pool)(nil), "Max", "max"},
	{(*tree.Pool)(nil), "RestartPolicy", "restart_policy"},
	{(*tree.Port)(nil), "Name", "name"},
	{(*tree.Port)(nil), "IP", "ip,omitempty"},
	{(*tree.Port)(nil), "At", "at"},
	{(*tree.Port)(nil), "Each", "each,omitempty"},
	{(*tree.Port)(nil), "Listen", "listen,omitempty"},
	{(*tree.Port)(nil), "Publish", "publish,omitempty"},
	{(*tree.Port)(nil), "Proxy", "proxy,omitempty"},
	{(*tree.Port)(nil), "Protocol", "protocol,omitempty"},
	{(*tree.Port)(nil), "Hold", "hold,omitempty"},
	{(*tree.Prerequisites)(nil), "Program", "program,omitempty"},
	{(*tree.Prerequisites)(nil), "Path", "path,omitempty"},
	{(*tree.Prerequisites)(nil), "Dir", "dir,omitempty"},
	{(*tree.Prerequisites)(nil), "EnvFile", "env_file,omitempty"},
	{(*tree.Prerequisites)(nil), "User", "user,omitempty"},
	{(*tree.Prerequisites)(nil), "Group", "group,omitempty"},
	{(*tree.Prerequisites)(nil), "Writes", "writes,omitempty"},
	{(*tree.Prerequisites)(nil), "Capabilities", "capabilities,omitempty"},
	{(*tree.Prerequisites)(nil), "Ports", "ports,omitempty"},
	{(*tree.Prerequisites)(nil), "Hook", "hook,omitempty"},
	{(*tree.Prerequisites)(nil), "Limits", "limits,omitzero"},
	{(*tree.Probe)(nil), "TCP", "tcp,omitempty"},
	{(*tree.Probe)(nil), "HTTP", "http,omitempty"},
	{(*tree.Probe)(nil), "GRPC", "grpc,omitempty"},
	{(*tree.Probe)(nil), "Exec", "exec,omitempty"},
	{(*tree.Probe)(nil), "Notify", "notify,omitempty"},
	{(*tree.Probe)(nil), "Interval", "interval,omitempty"},
	{(*tree.Probe)(nil), "Timeout", "timeout,omitempty"},
	{(*tree.Probe)(nil), "StartTimeout", "start_timeout,omitempty"},
	{(*tree.Probe)(nil), "SuccessThreshold", "success_threshold,omitempty"},
	{(*tree.Program)(nil), "Argv", "argv"},
	{(*tree.Program)(nil), "Func", "func,omitempty"},
	{(*tree.Program)(nil), "Env", "env,omitempty"},
	{(*tree.Program)(nil), "EnvFile", "env_file,omitempty"},
	{(*tree.Program)(nil), "Dir", "dir,omitempty"},
	{(*tree.Program)(nil), "User", "user,omitempty"},
	{(*tree.Program)(nil), "Group", "group,omitempty"},
	{(*tree.Program)(nil), "MoreEnvFiles", "more_env_files,omitempty"},
	{(*tree.Program)(nil), "EnvInherit", "env_inherit,omitempty"},
	{(*tree.Program)(nil), "Resources", "resources,omitempty"},
	{(*tree.Program)(nil), "Umask", "umask,omitempty"},
	{(*tree.Program)(nil), "NoNewPrivs", "no_new_privs,omitempty"},
	{(*tree.Program)(nil), "Capabilities", "capabilities,omitempty"},
	{(*tree.Program)(nil), "Writes", "writes,omitempty"},
	{(*tree.Program)(nil), "Secrets", "secrets,omitempty"},
	{(*tree.Program)(nil), "SecretEnv", "secret_env,omitempty"},
	{(*tree.Program)(nil), "OnSecret", "on_secret,omitempty"},
	{(*tree.Program)(nil), "SecretVersion", "secret_version,omitempty"},
	{(*tree.Program)(nil), "JobRun", "job_run,omitempty"},
	{(*tree.Program)(nil), "Log", "log,omitempty"},
	{(*tree.Program)(nil), "Ports", "ports,omitempty"},
	{(*tree.Program)(nil), "Uses", "uses,omitempty"},
	{(*tree.Program)(nil), "Notify", "notify,omitempty"},
	{(*tree.Program)(nil), "Limits", "limits,omitempty"},
	{(*tree.Program)(nil), "StopSignal", "stop_signal,omitempty"},
	{(*tree.Program)(nil), "Grace", "grace,omitempty"},
	{(*tree.Program)(nil), "PIDFile", "pid_file,omitempty"},
	{(*tree.Program)(nil), "NotifySocket", "notify_socket,omitempty"},
	{(*tree.Program)(nil), "MinUptime", "min_uptime,omitempty"},
	{(*tree.Program)(nil), "Probe", "probe,omitempty"},
	{(*tree.Program)(nil), "Readiness", "readiness,omitempty"},
	{(*tree.Program)(nil), "Liveness", "liveness,omitempty"},
	{(*tree.Program)(nil), "BeforeStart", "before_start,omitempty"},
	{(*tree.Program)(nil), "AfterStart", "after_start,omitempty"},
	{(*tree.Program)(nil), "BeforeStop", "before_stop,omitempty"},
	{(*tree.Program)(nil), "AfterStop", "after_stop,omitempty"},
	{(*tree.Program)(nil), "Reload", "reload,omitempty"},
	{(*tree.Program)(nil), "WatchFiles", "watch_files,omitempty"},
	{(*tree.Readiness)(nil), "TCP", "tcp,omitempty"},
	{(*tree.Readiness)(nil), "HTTP", "http,omitempty"},
	{(*tree.Readiness)(nil), "GRPC", "grpc,omitempty"},
	{(*tree.Readiness)(nil), "Exec", "exec,omitempty"},
	{(*tree.Readiness)(nil), "Interval", "interval,omitempty"},
	{(*tree.Readiness)(nil), "Timeout", "timeout,omitempty"},
	{(*tree.Readiness)(nil), "FailureThreshold", "failure_threshold,omitempty"},
	{(*tree.Readiness)(nil), "SuccessThreshold", "success_threshold,omitempty"},
	{(*tree.Ref)(nil), "Path", "path"},
	{(*tree.Ref)(nil), "Epoch", "epoch"},
	{(*tree.Reload)(nil), "Signal", "signal,omitempty"},
	{(*tree.Reload)(nil), "Run", "run,omitempty"},
	{(*tree.Request)(nil), "Placement", "placement"},
	{(*tree.Request)(nil), "Func", "func,omitempty"},
	{(*tree.Request)(nil), "Starts", "starts,omitzero"},
	{(*tree.Request)(nil), "Last", "last,omitempty"},
	{(*tree.Request)(nil), "Avoid", "avoid,omitempty"},
	{(*tree.Request)(nil), "OutOfMemory", "out_of_memory,omitempty"},
	{(*tree.Request)(nil), "Only", "only,omitempty"},
	{(*tree.Request)(nil), "Kin", "kin,omitempty"},
	{(*tree.Request)(nil), "Listens", "listens,omitempty"},
	{(*tree.Request)(nil), "Uses", "uses,omitempty"},
	{(*tree.Request)(nil), "Stays", "stays,omitempty"},
	{(*tree.Request)(nil), "Home", "home,omitempty"},
	{(*tree.Reset)(nil), "Path", "path"},
	{(*tree.Reset)(nil), "By", "by,omitempty"},
	{(*tree.Reset)(nil), "Why", "why,omitempty"},
	{(*tree.Resources)(nil), "Memory", "memory,omitempty"},
	{(*tree.Resources)(nil), "MemoryHigh", "memory_high,omitempty"},
	{(*tree.Resources)(nil), "Processes", "processes,omitempty"},
	{(*tree.Resources)(nil), "CPU", "cpu,omitempty"},
	{(*tree.Resources)(nil), "CPUWeight", "cpu_weight,omitempty"},
	{(*tree.Resources)(nil), "IOWeight", "io_weight,omitempty"},
	{(*tree.Resources)(nil), "Required", "required,omitempty"},
	{(*tree.Restart)(nil), "Path", "path"},
	{(*tree.Restart)(nil), "By", "by,omitempty"},
	{(*tree.Restart)(nil), "Group", "group,omitempty"},
	{(*tree.RestartPolicy)(nil), "MaxRestarts", "max_restarts"},
	{(*tree.RestartPolicy)(nil), "MaxSeconds", "max_seconds"},
	{(*tree.RestartPolicy)(nil), "Backoff", "backoff"},
	{(*tree.RestartPolicy)(nil), "Scope", "scope,omitempty"},
	{(*tree.Resume)(nil), "Path", "path"},
	{(*tree.Resume)(nil), "By", "by,omitempty"},
	{(*tree.Resume)(nil), "Why", "why,omitempty"},
	{(*tree.Resume)(nil), "Draining", "draining,omitempty"},
	{(*tree.ResumeNode)(nil), "Node", "node"},
	{(*tree.ResumeNode)(nil), "By", "by,omitempty"},
	{(*tree.ResumeNode)(nil), "Why", "why,omitempty"},
	{(*tree.ResumeNode)(nil), "Draining", "draining,omitempty"},
	{(*tree.Returned)(nil), "Node", "node"},
	{(*tree.Returned)(nil), "Unreported", "unreported,omitempty"},
	{(*tree.Rollout)(nil), "Path", "path"},
	{(*tree.Rollout)(nil), "Verb", "verb"},
	{(*tree.Rollout)(nil), "By", "by,omitempty"},
	{(*tree.RunJob)(nil), "Path", "path"},
	{(*tree.RunJob)(nil), "Args", "args,omitempty"},
	{(*tree.RunJob)(nil), "By", "by,omitempty"},
	{(*tree.RunJob)(nil), "Request", "request,omitempty"},
	{(*tree.Scale)(nil), "Path", "path"},
	{(*tree.Scale)(nil), "Size", "size"},
	{(*tree.Scale)(nil), "By", "by,omitempty"},
	{(*tree.Scaled)(nil), "Path", "path"},
	{(*tree.Scaled)(nil), "Size", "size"},
	{(*tree.Scaled)(nil), "File", "file"},
	{(*tree.Scaled)(nil), "By", "by,omitempty"},
	{(*tree.Secret)(nil), "Name", "name"},
	{(*tree.Secret)(nil), "Version", "version"},
	{(*tree.Secrets)(nil), "List", "list,omitempty"},
	{(*tree.Secrets)(nil), "By", "by,omitempty"},
	{(*tree.Span)(nil), "From", "from"},
	{(*tree.Span)(nil), "To", "to"},
	{(*tree.Spec)(nil), "Name", "name"},
	{(*tree.Spec)(nil), "Strategy", "strategy"},
	{(*tree.Spec)(nil), "RestartPolicy", "restart_policy"},
	{(*tree.Spec)(nil), "RetryAfter", "retry_after,omitempty"},
	{(*tree.Spec)(nil), "AutoShutdown", "auto_shutdown,omitempty"},
	{(*tree.Spec)(nil), "Exclusive", "exclusive,omitempty"},
	{(*tree.Spec)(nil), "Update", "update,omitempty"},
	{(*tree.Spec)(nil), "After", "after,omitempty"},
	{(*tree.Spec)(nil), "Children", "children"},
	{(*tree.Stamp)(nil), "Index", "index"},
	{(*tree.Stamp)(nil), "Pos", "pos"},
	{(*tree.Stamp)(nil), "Time", "time"},
	{(*tree.Stamp)(nil), "Generation", "generation,omitempty"},
	{(*tree.Start)(nil), "Path", "path"},
	{(*tree.Start)(nil), "By", "by,omitempty"},
	{(*tree.Status)(nil), "Path", "path"},
	{(*tree.Status)(nil), "Supervisor", "supervisor,omitempty"},
	{(*tree.Status)(nil), "Phase", "status"},
	{(*tree.Status)(nil), "Node", "node,omitempty"},
	{(*tree.Status)(nil), "Epoch", "epoch,omitempty"},
	{(*tree.Status)(nil), "PID", "pid,omitempty"},
	{(*tree.Status)(nil), "Restarts", "restarts"},
	{(*tree.Status)(nil), "Moves", "moves"},
	{(*tree.Status)(nil), "Since", "since"},
	{(*tree.Status)(nil), "Budget", "budget"},
	{(*tree.Status)(nil), "Reason", "reason,omitempty"},
	{(*tree.Status)(nil), "Exclusive", "exclusive,omitempty"},
	{(*tree.Status)(nil), "Paused", "paused,omitempty"},
	{(*tree.Status)(nil), "Generation", "generation,omitempty"},
	{(*tree.Status)(nil), "Turn", "turn,omitempty"},
	{(*tree.Stop)(nil), "Path", "path"},
	{(*tree.Stop)(nil), "By", "by,omitempty"},
	{(*tree.SupervisorSpec)(nil), "Strategy", "strategy"},
	{(*tree.SupervisorSpec)(nil), "RestartPolicy", "restart_policy"},
	{(*tree.SupervisorSpec)(nil), "Update", "update,omitempty"},
	{(*tree.SupervisorSpec)(nil), "AutoShutdown", "auto_shutdown,omitempty"},
	{(*tree.Timer)(nil), "Version", "version,omitempty"},
	{(*tree.Timer)(nil), "SetAt", "set_at,omitempty"},
	{(*tree.Timer)(nil), "Generation", "generation,omitempty"},
	{(*tree.Timer)(nil), "Next", "next,omitempty"},
	{(*tree.Timer)(nil), "Last", "last,omitempty"},
	{(*tree.Timer)(nil), "Handled", "handled,omitempty"},
	{(*tree.Timer)(nil), "Problem", "problem,omitempty"},
	{(*tree.UpdatePolicy)(nil), "Parallel", "parallel"},
	{(*tree.UpdatePolicy)(nil), "MinReady", "min_ready"},
	{(*tree.UpdatePolicy)(nil), "Deadline", "deadline"},
	{(*tree.UpdatePolicy)(nil), "AutoRevert", "auto_revert,omitempty"},
	{(*tree.UpdatePolicy)(nil), "How", "how,omitempty"},
	{(*usage.ChildUsage)(nil), "Path", "path"},
	{(*usage.ChildUsage)(nil), "Started", "started"},
	{(*usage.ChildUsage)(nil), "CPU", "cpu"},
	{(*usage.ChildUsage)(nil), "CPUSeconds", "cpu_seconds"},
	{(*usage.ChildUsage)(nil), "CPULimit", "cpu_limit,omitempty"},
	{(*usage.ChildUsage)(nil), "Throttled", "throttled_seconds,omitempty"},
	{(*usage.ChildUsage)(nil), "Memory", "memory"},
	{(*usage.ChildUsage)(nil), "MemoryPeak", "memory_peak"},
	{(*usage.ChildUsage)(nil), "MemoryLimit", "memory_limit,omitempty"},
	{(*usage.ChildUsage)(nil), "Processes", "processes"},
	{(*usage.ChildUsage)(nil), "Tasks", "tasks,omitempty"},
	{(*usage.ChildUsage)(nil), "TaskLimit", "task_limit,omitempty"},
	{(*usage.ChildUsage)(nil), "NotEnforced", "not_enforced,omitempty"},
	{(*usage.ChildUsage)(nil), "NotReady", "not_ready,omitempty"},
	{(*usage.ChildUsage)(nil), "ReadyUntil", "ready_until,omitzero"},
	{(*usage.MachineUsage)(nil), "CPU", "cpu"},
	{(*usage.MachineUsage)(nil), "Cores", "cores"},
	{(*usage.MachineUsage)(nil), "Memory", "memory"},
	{(*usage.MachineUsage)(nil), "MemoryTotal", "memory_total"},
	{(*usage.MachineUsage)(nil), "Pressure", "pressure"},
	{(*usage.MachineUsage)(nil), "PressureOn", "pressure_on,omitempty"},
	{(*usage.MachineUsage)(nil), "DiskP99", "disk_p99"},
	{(*usage.MachineUsage)(nil), "DiskWrites", "disk_writes"},
	{(*usage.Sample)(nil), "At", "at,omitzero"},
	{(*usage.Sample)(nil), "Machine", "machine,omitzero"},
	{(*usage.Sample)(nil), "Children", "children,omitempty"},
	{(*view.Action)(nil), "Operation", "operation"},
	{(*view.Action)(nil), "Target", "target"},
	{(*view.Action)(nil), "To", "to,omitempty"},
	{(*view.Action)(nil), "Group", "group,omitempty"},
	{(*view.Action)(nil), "Size", "size,omitempty"},
	{(*view.Action)(nil), "Version", "version,omitempty"},
	{(*view.Action)(nil), "For", "for,omitempty"},
	{(*view.Overview)(nil), "Sentence", "sentence"},
	{(*view.Overview)(nil), "Act", "act"},
	{(*view.Overview)(nil), "Watch", "watch"},
	{(*view.Overview)(nil), "Notes", "notes"},
	{(*view.Overview)(nil), "Children", "children"},
	{(*view.Overview)(nil), "Running", "running"},
	{(*view.Overview)(nil), "Nodes", "nodes"},
	{(*view.Overview)(nil), "Leader", "leader,omitempty"},
	{(*view.Overview)(nil), "Voters", "voters"},
	{(*view.Overview)(nil), "VotersAlive", "voters_alive"},
	{(*view.Overview)(nil), "Margin", "margin"},
	{(*view.Overview)(nil), "FailoverRoom", "failover_room"},
	{(*view.Overview)(nil), "Index", "index"},
	{(*view.Overview)(nil), "Now", "now"},
	{(*view.Overview)(nil), "Age", "age"},
	{(*view.Overview)(nil), "LastChange", "last_change,omitzero"},
	{(*view.Overview)(nil), "Problems", "problems"},
	{(*view.Preview)(nil), "Question", "question"},
	{(*view.Preview)(nil), "Confirm", "confirm"},
	{(*view.Preview)(nil), "Sentence", "sentence"},
	{(*view.Preview)(nil), "Command", "command"},
	{(*view.Preview)(nil), "Stops", "stops"},
	{(*view.Preview)(nil), "Starts", "starts"},
	{(*view.Preview)(nil), "Waits", "waits"},
	{(*view.Preview)(nil), "Steps", "steps"},
	{(*view.Preview)(nil), "Decisions", "decisions"},
	{(*view.Preview)(nil), "Partial", "partial,omitempty"},
	{(*view.Problem)(nil), "ID", "id"},
	{(*view.Problem)(nil), "Severity", "severity"},
	{(*view.Problem)(nil), "Kind", "kind"},
	{(*view.Problem)(nil), "Path", "path,omitempty"},
	{(*view.Problem)(nil), "Node", "node,omitempty"},
	{(*view.Problem)(nil), "Since", "since,omitzero"},
	{(*view.Problem)(nil), "Headline", "headline"},
	{(*view.Problem)(nil), "Cause", "cause,omitempty"},
	{(*view.Problem)(nil), "Down", "down,omitempty"},
	{(*view.Problem)(nil), "Culprit", "culprit,omitempty"},
	{(*view.Problem)(nil), "Budget", "budget,omitempty"},
	{(*view.Problem)(nil), "Output", "output,omitempty"},
	{(*view.Problem)(nil), "Remedies", "remedies,omitempty"},
	{(*view.Problem)(nil), "Affects", "-"},
	{(*view.Remedy)(nil), "Text", "text"},
	{(*view.Remedy)(nil), "Command", "command,omitempty"},
	{(*view.Remedy)(nil), "Action", "action,omitempty"},
	{(*view.Remedy)(nil), "Target", "target,omitempty"},
	{(*view.Step)(nil), "Round", "round"},
	{(*view.Step)(nil), "Does", "does"},
	{(*view.Step)(nil), "Path", "path"},
	{(*view.Step)(nil), "Node", "node,omitempty"},
	{(*view.Step)(nil), "Why", "why,omitempty"},
}

package api

// This file uses what release b9f76db3 has added. Where it does not compile, a name that users
// have is gone or has another type, and must come back: fix the library, never this file.
// Command gen wrote it.

import (
	context "context"
	access "github.com/selfware/selfware/access"
	agent "github.com/selfware/selfware/agent"
	api "github.com/selfware/selfware/api"
	api_apitype "github.com/selfware/selfware/api/apitype"
	api_client "github.com/selfware/selfware/api/client"
	cluster "github.com/selfware/selfware/cluster"
	cluster_decide "github.com/selfware/selfware/cluster/decide"
	cluster_mux "github.com/selfware/selfware/cluster/mux"
	cmd_selfware_node_bundle "github.com/selfware/selfware/cmd/selfware-node/bundle"
	cmd_selfware_node_importer "github.com/selfware/selfware/cmd/selfware-node/importer"
	cmd_selfware_node_show "github.com/selfware/selfware/cmd/selfware-node/show"
	doctor "github.com/selfware/selfware/doctor"
	fsm "github.com/selfware/selfware/fsm"
	keeper "github.com/selfware/selfware/keeper"
	keeper_wire "github.com/selfware/selfware/keeper/wire"
	link "github.com/selfware/selfware/link"
	metrics "github.com/selfware/selfware/metrics"
	node "github.com/selfware/selfware/node"
	placement "github.com/selfware/selfware/placement"
	relay "github.com/selfware/selfware/relay"
	relay_control "github.com/selfware/selfware/relay/control"
	relay_system "github.com/selfware/selfware/relay/system"
	runner "github.com/selfware/selfware/runner"
	spec "github.com/selfware/selfware/spec"
	supervisor "github.com/selfware/selfware/supervisor"
	tree "github.com/selfware/selfware/tree"
	usage "github.com/selfware/selfware/usage"
	view "github.com/selfware/selfware/view"
	io "io"
	net "net"
	http "net/http"
	time "time"
)

var _ *[]string = &(&access.Grant{Hosts: new(access.Grant).Hosts}).Hosts
var _ func(*agent.Agent) = (*agent.Agent).PrepareDowngrade
var _ func(*agent.Agent, context.Context, tree.Order, []link.Secret) (runner.Spec, error) = (*agent.Agent).SpecOfOrder
var _ *bool = &(&agent.Launch{LeaseOnly: new(agent.Launch).LeaseOnly}).LeaseOnly
var _ *api_apitype.Ask = (*api.Ask)(nil)
var _ *api_apitype.Awaited = (*api.Awaited)(nil)
var _ *api_apitype.Blocker = (*api.Blocker)(nil)
var _ *api_apitype.Changes = (*api.Changes)(nil)
var _ *api_apitype.Checksum = (*api.Checksum)(nil)
var _ *api_apitype.ChildPage = (*api.ChildPage)(nil)
var _ *api_apitype.ChildQuery = (*api.ChildQuery)(nil)
var _ *api_apitype.ChildRow = (*api.ChildRow)(nil)
var _ *api_apitype.ChildStatus = (*api.ChildStatus)(nil)
var _ *api_apitype.ClientWaits = (*api.ClientWaits)(nil)
var _ *api_apitype.ClusterStatus = (*api.ClusterStatus)(nil)
var _ = &(&api.Config{MirrorReport: new(api.Config).MirrorReport}).MirrorReport
var _ *func() []string = &(&api.Config{WentBack: new(api.Config).WentBack}).WentBack
var _ *api_apitype.Copy = (*api.Copy)(nil)
var _ *func(context.Context) doctor.Report = &(&api.Doctor{TryContainer: new(api.Doctor).TryContainer}).TryContainer
var _ *api_apitype.Done = (*api.Done)(nil)
var _ *api_apitype.Drain = (*api.Drain)(nil)
var _ *api_apitype.Enrolled = (*api.Enrolled)(nil)
var _ *api_apitype.Enrollment = (*api.Enrollment)(nil)
var _ *api_apitype.Epoch = (*api.Epoch)(nil)
var _ *api_apitype.Event = (*api.Event)(nil)
var _ *api_apitype.Exec = (*api.Exec)(nil)
var _ *api_apitype.ExecTarget = (*api.ExecTarget)(nil)
var _ *api_apitype.ExecTerminal = (*api.ExecTerminal)(nil)
var _ *api_apitype.Explained = (*api.Explained)(nil)
var _ *api_apitype.Explanation = (*api.Explanation)(nil)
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
var _ *api_apitype.Lack = (*api.Lack)(nil)
var _ *api_apitype.Leave = (*api.Leave)(nil)
var _ *api_apitype.Leaving = (*api.Leaving)(nil)
var _ *api_apitype.LogLine = (*api.LogLine)(nil)
var _ *api_apitype.LoggedIn = (*api.LoggedIn)(nil)
var _ *api_apitype.Login = (*api.Login)(nil)
var _ *api_apitype.Mistake = (*api.Mistake)(nil)
var _ = &(&api.Monitoring{Disks: new(api.Monitoring).Disks}).Disks
var _ = &(&api.Monitoring{Network: new(api.Monitoring).Network}).Network
var _ = &(&api.Monitoring{Notices: new(api.Monitoring).Notices}).Notices
var _ *api_apitype.Move = (*api.Move)(nil)
var _ *api_apitype.NodeStatus = (*api.NodeStatus)(nil)
var _ *api_apitype.NodeUsage = (*api.NodeUsage)(nil)
var _ *api_apitype.Notify = (*api.Notify)(nil)
var _ *api_apitype.NotifyStatus = (*api.NotifyStatus)(nil)
var _ *api_apitype.PauseNode = (*api.PauseNode)(nil)
var _ *api_apitype.Paused = (*api.Paused)(nil)
var _ *api_apitype.Peer = (*api.Peer)(nil)
var _ *api_apitype.Plan = (*api.Plan)(nil)
var _ *api_apitype.Port = (*api.Port)(nil)
var _ *api_apitype.PortAddress = (*api.PortAddress)(nil)
var _ *api_apitype.PortBackend = (*api.PortBackend)(nil)
var _ *api_apitype.PortClients = (*api.PortClients)(nil)
var _ *api_apitype.Problem = (*api.Problem)(nil)
var _ *api_apitype.Rebalance = (*api.Rebalance)(nil)
var _ *api_apitype.Rebalanced = (*api.Rebalanced)(nil)
var _ *api_apitype.Refusal = (*api.Refusal)(nil)
var _ *api_apitype.Reload = (*api.Reload)(nil)
var _ *api_apitype.Reloadable = (*api.Reloadable)(nil)
var _ *api_apitype.Restore = (*api.Restore)(nil)
var _ *api_apitype.ResumeNode = (*api.ResumeNode)(nil)
var _ *api_apitype.RevisionDiff = (*api.RevisionDiff)(nil)
var _ *api_apitype.Rollout = (*api.Rollout)(nil)
var _ *api_apitype.RunJob = (*api.RunJob)(nil)
var _ *api_apitype.Says = (*api.Says)(nil)
var _ *api_apitype.Scale = (*api.Scale)(nil)
var _ *api_apitype.Secret = (*api.Secret)(nil)
var _ *api_apitype.SecretValues = (*api.SecretValues)(nil)
var _ *api_apitype.Status = (*api.Status)(nil)
var _ *api_apitype.Stranger = (*api.Stranger)(nil)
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
var _ = isComparable[api_apitype.Ask]
var _ *string = &(&api_apitype.Ask{Path: new(api_apitype.Ask).Path}).Path
var _ *string = &(&api_apitype.Ask{To: new(api_apitype.Ask).To}).To
var _ *string = &(&api_apitype.Ask{Why: new(api_apitype.Ask).Why}).Why
var _ *int = &(&api_apitype.Ask{Version: new(api_apitype.Ask).Version}).Version
var _ *bool = &(&api_apitype.Ask{Group: new(api_apitype.Ask).Group}).Group
var _ *bool = &(&api_apitype.Ask{Rolling: new(api_apitype.Ask).Rolling}).Rolling
var _ *bool = &(&api_apitype.Ask{AtOnce: new(api_apitype.Ask).AtOnce}).AtOnce
var _ = isComparable[api_apitype.Awaited]
var _ *string = &(&api_apitype.Awaited{Path: new(api_apitype.Awaited).Path}).Path
var _ *string = &(&api_apitype.Awaited{Why: new(api_apitype.Awaited).Why}).Why
var _ *bool = &(&api_apitype.Awaited{Missing: new(api_apitype.Awaited).Missing}).Missing
var _ *string = &(&api_apitype.Backup{Name: new(api_apitype.Backup).Name}).Name
var _ *string = &(&api_apitype.Backup{Volume: new(api_apitype.Backup).Volume}).Volume
var _ *time.Time = &(&api_apitype.Backup{At: new(api_apitype.Backup).At}).At
var _ *[]string = &(&api_apitype.Backup{With: new(api_apitype.Backup).With}).With
var _ *int64 = &(&api_apitype.Backup{Bytes: new(api_apitype.Backup).Bytes}).Bytes
var _ *string = &(&api_apitype.Backup{Node: new(api_apitype.Backup).Node}).Node
var _ *time.Duration = &(&api_apitype.Backup{Paused: new(api_apitype.Backup).Paused}).Paused
var _ *bool = &(&api_apitype.Backup{Earlier: new(api_apitype.Backup).Earlier}).Earlier
var _ *string = &(&api_apitype.Backup{Fault: new(api_apitype.Backup).Fault}).Fault
var _ *string = &(&api_apitype.BackupJob{Path: new(api_apitype.BackupJob).Path}).Path
var _ *[]string = &(&api_apitype.BackupJob{Volumes: new(api_apitype.BackupJob).Volumes}).Volumes
var _ *api_apitype.JobStatus = &(&api_apitype.BackupJob{JobStatus: new(api_apitype.BackupJob).JobStatus}).JobStatus
var _ *[]api_apitype.Backup = &(&api_apitype.Backups{Backups: new(api_apitype.Backups).Backups}).Backups
var _ *[]api_apitype.BackupJob = &(&api_apitype.Backups{Jobs: new(api_apitype.Backups).Jobs}).Jobs
var _ *[]string = &(&api_apitype.Backups{Faults: new(api_apitype.Backups).Faults}).Faults
var _ = isComparable[api_apitype.Blocker]
var _ *string = &(&api_apitype.Blocker{Node: new(api_apitype.Blocker).Node}).Node
var _ *string = &(&api_apitype.Blocker{Why: new(api_apitype.Blocker).Why}).Why
var _ = isComparable[api_apitype.Certificate]
var _ *string = &(&api_apitype.Certificate{Secret: new(api_apitype.Certificate).Secret}).Secret
var _ *string = &(&api_apitype.Certificate{Issuer: new(api_apitype.Certificate).Issuer}).Issuer
var _ *time.Time = &(&api_apitype.Certificate{Expires: new(api_apitype.Certificate).Expires}).Expires
var _ *time.Time = &(&api_apitype.Certificate{RenewAt: new(api_apitype.Certificate).RenewAt}).RenewAt
var _ *string = &(&api_apitype.Certificate{Error: new(api_apitype.Certificate).Error}).Error
var _ *time.Time = &(&api_apitype.Certificate{NextAttempt: new(api_apitype.Certificate).NextAttempt}).NextAttempt
var _ *[]string = &(&api_apitype.Changes{Apply: new(api_apitype.Changes).Apply}).Apply
var _ *[]string = &(&api_apitype.Changes{Delete: new(api_apitype.Changes).Delete}).Delete
var _ *string = &(&api_apitype.Changes{Message: new(api_apitype.Changes).Message}).Message
var _ = isComparable[api_apitype.Checksum]
var _ *uint64 = &(&api_apitype.Checksum{Index: new(api_apitype.Checksum).Index}).Index
var _ *uint64 = &(&api_apitype.Checksum{Agreed: new(api_apitype.Checksum).Agreed}).Agreed
var _ *string = &(&api_apitype.Checksum{Verdict: new(api_apitype.Checksum).Verdict}).Verdict
var _ *int = &(&api_apitype.ChildPage{Total: new(api_apitype.ChildPage).Total}).Total
var _ *[]api_apitype.ChildRow = &(&api_apitype.ChildPage{Rows: new(api_apitype.ChildPage).Rows}).Rows
var _ **api_apitype.ChildRow = &(&api_apitype.ChildPage{Of: new(api_apitype.ChildPage).Of}).Of
var _ = isComparable[api_apitype.ChildQuery]
var _ *string = &(&api_apitype.ChildQuery{Path: new(api_apitype.ChildQuery).Path}).Path
var _ *string = &(&api_apitype.ChildQuery{Node: new(api_apitype.ChildQuery).Node}).Node
var _ *string = &(&api_apitype.ChildQuery{Filter: new(api_apitype.ChildQuery).Filter}).Filter
var _ *bool = &(&api_apitype.ChildQuery{Supervisors: new(api_apitype.ChildQuery).Supervisors}).Supervisors
var _ *string = &(&api_apitype.ChildQuery{Sort: new(api_apitype.ChildQuery).Sort}).Sort
var _ *int = &(&api_apitype.ChildQuery{Offset: new(api_apitype.ChildQuery).Offset}).Offset
var _ *int = &(&api_apitype.ChildQuery{Limit: new(api_apitype.ChildQuery).Limit}).Limit
var _ = isComparable[api_apitype.ChildRow]
var _ *api_apitype.ChildStatus = &(&api_apitype.ChildRow{Child: new(api_apitype.ChildRow).Child}).Child
var _ *view.Severity = &(&api_apitype.ChildRow{Severity: new(api_apitype.ChildRow).Severity}).Severity
var _ *int = &(&api_apitype.ChildRow{Running: new(api_apitype.ChildRow).Running}).Running
var _ *int = &(&api_apitype.ChildRow{Wanted: new(api_apitype.ChildRow).Wanted}).Wanted
var _ *float64 = &(&api_apitype.ChildRow{CPU: new(api_apitype.ChildRow).CPU}).CPU
var _ *int64 = &(&api_apitype.ChildRow{Memory: new(api_apitype.ChildRow).Memory}).Memory
var _ *int64 = &(&api_apitype.ChildRow{MemoryLimit: new(api_apitype.ChildRow).MemoryLimit}).MemoryLimit
var _ *int = &(&api_apitype.ChildRow{Restarts: new(api_apitype.ChildRow).Restarts}).Restarts
var _ *bool = &(&api_apitype.ChildRow{Pool: new(api_apitype.ChildRow).Pool}).Pool
var _ *string = &(&api_apitype.ChildRow{Rollout: new(api_apitype.ChildRow).Rollout}).Rollout
var _ = isComparable[api_apitype.ChildStatus]
var _ *string = &(&api_apitype.ChildStatus{Path: new(api_apitype.ChildStatus).Path}).Path
var _ *bool = &(&api_apitype.ChildStatus{Supervisor: new(api_apitype.ChildStatus).Supervisor}).Supervisor
var _ *bool = &(&api_apitype.ChildStatus{Exclusive: new(api_apitype.ChildStatus).Exclusive}).Exclusive
var _ *string = &(&api_apitype.ChildStatus{Strategy: new(api_apitype.ChildStatus).Strategy}).Strategy
var _ *string = &(&api_apitype.ChildStatus{Status: new(api_apitype.ChildStatus).Status}).Status
var _ *string = &(&api_apitype.ChildStatus{Node: new(api_apitype.ChildStatus).Node}).Node
var _ *uint64 = &(&api_apitype.ChildStatus{Epoch: new(api_apitype.ChildStatus).Epoch}).Epoch
var _ *int = &(&api_apitype.ChildStatus{PID: new(api_apitype.ChildStatus).PID}).PID
var _ *int = &(&api_apitype.ChildStatus{Restarts: new(api_apitype.ChildStatus).Restarts}).Restarts
var _ *int = &(&api_apitype.ChildStatus{Moves: new(api_apitype.ChildStatus).Moves}).Moves
var _ *time.Time = &(&api_apitype.ChildStatus{Since: new(api_apitype.ChildStatus).Since}).Since
var _ *string = &(&api_apitype.ChildStatus{Reason: new(api_apitype.ChildStatus).Reason}).Reason
var _ *tree.Budget = &(&api_apitype.ChildStatus{Budget: new(api_apitype.ChildStatus).Budget}).Budget
var _ **[]api_apitype.PortAddress = &(&api_apitype.ChildStatus{Ports: new(api_apitype.ChildStatus).Ports}).Ports
var _ **api_apitype.JobStatus = &(&api_apitype.ChildStatus{Job: new(api_apitype.ChildStatus).Job}).Job
var _ *bool = &(&api_apitype.ChildStatus{Nowhere: new(api_apitype.ChildStatus).Nowhere}).Nowhere
var _ *string = &(&api_apitype.ChildStatus{Turn: new(api_apitype.ChildStatus).Turn}).Turn
var _ *int = &(&api_apitype.ChildStatus{Revision: new(api_apitype.ChildStatus).Revision}).Revision
var _ *string = &(&api_apitype.ChildStatus{Image: new(api_apitype.ChildStatus).Image}).Image
var _ *string = &(&api_apitype.ChildStatus{NotReady: new(api_apitype.ChildStatus).NotReady}).NotReady
var _ *bool = &(&api_apitype.ChildStatus{Extra: new(api_apitype.ChildStatus).Extra}).Extra
var _ *string = &(&api_apitype.ChildStatus{Planned: new(api_apitype.ChildStatus).Planned}).Planned
var _ *string = &(&api_apitype.ChildStatus{WaitsFor: new(api_apitype.ChildStatus).WaitsFor}).WaitsFor
var _ *string = &(&api_apitype.ChildStatus{RestartFailed: new(api_apitype.ChildStatus).RestartFailed}).RestartFailed
var _ **api_apitype.Says = &(&api_apitype.ChildStatus{Says: new(api_apitype.ChildStatus).Says}).Says
var _ **api_apitype.Paused = &(&api_apitype.ChildStatus{Paused: new(api_apitype.ChildStatus).Paused}).Paused
var _ *string = &(&api_apitype.ClientWaits{Port: new(api_apitype.ClientWaits).Port}).Port
var _ *string = &(&api_apitype.ClientWaits{Of: new(api_apitype.ClientWaits).Of}).Of
var _ *time.Duration = &(&api_apitype.ClientWaits{Hold: new(api_apitype.ClientWaits).Hold}).Hold
var _ *[]api_apitype.Gap = &(&api_apitype.ClientWaits{Waits: new(api_apitype.ClientWaits).Waits}).Waits
var _ *string = &(&api_apitype.ClientWaits{Warning: new(api_apitype.ClientWaits).Warning}).Warning
var _ = isComparable[api_apitype.ClusterStatus]
var _ *string = &(&api_apitype.ClusterStatus{ID: new(api_apitype.ClusterStatus).ID}).ID
var _ *string = &(&api_apitype.ClusterStatus{Leader: new(api_apitype.ClusterStatus).Leader}).Leader
var _ *uint64 = &(&api_apitype.ClusterStatus{Term: new(api_apitype.ClusterStatus).Term}).Term
var _ *uint64 = &(&api_apitype.ClusterStatus{Index: new(api_apitype.ClusterStatus).Index}).Index
var _ *uint64 = &(&api_apitype.ClusterStatus{Generation: new(api_apitype.ClusterStatus).Generation}).Generation
var _ *api_apitype.Checksum = &(&api_apitype.ClusterStatus{Checksum: new(api_apitype.ClusterStatus).Checksum}).Checksum
var _ *string = &(&api_apitype.ClusterStatus{Paced: new(api_apitype.ClusterStatus).Paced}).Paced
var _ *int = &(&api_apitype.ClusterStatus{Level: new(api_apitype.ClusterStatus).Level}).Level
var _ **api_apitype.Upgrade = &(&api_apitype.ClusterStatus{Upgrade: new(api_apitype.ClusterStatus).Upgrade}).Upgrade
var _ *string = &(&api_apitype.ClusterStatus{Undecided: new(api_apitype.ClusterStatus).Undecided}).Undecided
var _ *time.Time = &(&api_apitype.ClusterStatus{AsOf: new(api_apitype.ClusterStatus).AsOf}).AsOf
var _ *bool = &(&api_apitype.ClusterStatus{Open: new(api_apitype.ClusterStatus).Open}).Open
var _ *string = &(&api_apitype.ClusterStatus{Lock: new(api_apitype.ClusterStatus).Lock}).Lock
var _ = isComparable[api_apitype.Copy]
var _ **uint64 = &(&api_apitype.Copy{Lacks: new(api_apitype.Copy).Lacks}).Lacks
var _ *time.Duration = &(&api_apitype.Copy{Silent: new(api_apitype.Copy).Silent}).Silent
var _ func([]byte) (api_apitype.Saved, error) = api_apitype.DescribeSnapshot
var _ *uint64 = &(&api_apitype.Done{Index: new(api_apitype.Done).Index}).Index
var _ *string = &(&api_apitype.Done{Message: new(api_apitype.Done).Message}).Message
var _ *int = &(&api_apitype.Done{Revision: new(api_apitype.Done).Revision}).Revision
var _ *[]string = &(&api_apitype.Done{Siblings: new(api_apitype.Done).Siblings}).Siblings
var _ *[]string = &(&api_apitype.Done{Unchanged: new(api_apitype.Done).Unchanged}).Unchanged
var _ = isComparable[api_apitype.Drain]
var _ *bool = &(&api_apitype.Drain{Force: new(api_apitype.Drain).Force}).Force
var _ *string = &(&api_apitype.Enrolled{Cluster: new(api_apitype.Enrolled).Cluster}).Cluster
var _ *string = &(&api_apitype.Enrolled{Profile: new(api_apitype.Enrolled).Profile}).Profile
var _ *link.Keys = &(&api_apitype.Enrolled{Keys: new(api_apitype.Enrolled).Keys}).Keys
var _ *[]byte = &(&api_apitype.Enrollment{Secret: new(api_apitype.Enrollment).Secret}).Secret
var _ *string = &(&api_apitype.Enrollment{Name: new(api_apitype.Enrollment).Name}).Name
var _ *[]byte = &(&api_apitype.Enrollment{Public: new(api_apitype.Enrollment).Public}).Public
var _ = isComparable[api_apitype.Epoch]
var _ *string = &(&api_apitype.Epoch{Path: new(api_apitype.Epoch).Path}).Path
var _ *uint64 = &(&api_apitype.Epoch{Epoch: new(api_apitype.Epoch).Epoch}).Epoch
var _ *uint64 = &(&api_apitype.Epoch{Generation: new(api_apitype.Epoch).Generation}).Generation
var _ *string = &(&api_apitype.Epoch{Fence: new(api_apitype.Epoch).Fence}).Fence
var _ *string = &(&api_apitype.Epoch{Node: new(api_apitype.Epoch).Node}).Node
var _ *string = &(&api_apitype.Epoch{Status: new(api_apitype.Epoch).Status}).Status
var _ *bool = &(&api_apitype.Epoch{Exclusive: new(api_apitype.Epoch).Exclusive}).Exclusive
var _ = isComparable[api_apitype.Event]
var _ *uint64 = &(&api_apitype.Event{Index: new(api_apitype.Event).Index}).Index
var _ *int = &(&api_apitype.Event{N: new(api_apitype.Event).N}).N
var _ *time.Time = &(&api_apitype.Event{At: new(api_apitype.Event).At}).At
var _ *string = &(&api_apitype.Event{Kind: new(api_apitype.Event).Kind}).Kind
var _ *string = &(&api_apitype.Event{Path: new(api_apitype.Event).Path}).Path
var _ *string = &(&api_apitype.Event{Node: new(api_apitype.Event).Node}).Node
var _ *string = &(&api_apitype.Event{Verdict: new(api_apitype.Event).Verdict}).Verdict
var _ *string = &(&api_apitype.Event{Sentence: new(api_apitype.Event).Sentence}).Sentence
var _ **tree.Decision = &(&api_apitype.Event{Decision: new(api_apitype.Event).Decision}).Decision
var _ *string = &(&api_apitype.Event{Tree: new(api_apitype.Event).Tree}).Tree
var _ func(api_apitype.Event, string) bool = (api_apitype.Event).About
var _ *string = &(&api_apitype.Exec{Path: new(api_apitype.Exec).Path}).Path
var _ *uint64 = &(&api_apitype.Exec{Epoch: new(api_apitype.Exec).Epoch}).Epoch
var _ *[]string = &(&api_apitype.Exec{Command: new(api_apitype.Exec).Command}).Command
var _ **api_apitype.ExecTerminal = &(&api_apitype.Exec{Terminal: new(api_apitype.Exec).Terminal}).Terminal
var _ *string = &(&api_apitype.Exec{User: new(api_apitype.Exec).User}).User
var _ *bool = &(&api_apitype.Exec{NewContainer: new(api_apitype.Exec).NewContainer}).NewContainer
var _ = isComparable[api_apitype.ExecTarget]
var _ *string = &(&api_apitype.ExecTarget{Path: new(api_apitype.ExecTarget).Path}).Path
var _ *uint64 = &(&api_apitype.ExecTarget{Epoch: new(api_apitype.ExecTarget).Epoch}).Epoch
var _ *string = &(&api_apitype.ExecTarget{Node: new(api_apitype.ExecTarget).Node}).Node
var _ *bool = &(&api_apitype.ExecTarget{Ready: new(api_apitype.ExecTarget).Ready}).Ready
var _ = isComparable[api_apitype.ExecTerminal]
var _ *string = &(&api_apitype.ExecTerminal{Type: new(api_apitype.ExecTerminal).Type}).Type
var _ *uint16 = &(&api_apitype.ExecTerminal{Columns: new(api_apitype.ExecTerminal).Columns}).Columns
var _ *uint16 = &(&api_apitype.ExecTerminal{Rows: new(api_apitype.ExecTerminal).Rows}).Rows
var _ *string = &(&api_apitype.Explained{Path: new(api_apitype.Explained).Path}).Path
var _ *bool = &(&api_apitype.Explained{Exclusive: new(api_apitype.Explained).Exclusive}).Exclusive
var _ *string = &(&api_apitype.Explained{By: new(api_apitype.Explained).By}).By
var _ *string = &(&api_apitype.Explained{Note: new(api_apitype.Explained).Note}).Note
var _ *[]api_apitype.Gap = &(&api_apitype.Explained{Gaps: new(api_apitype.Explained).Gaps}).Gaps
var _ *[]api_apitype.ClientWaits = &(&api_apitype.Explained{Clients: new(api_apitype.Explained).Clients}).Clients
var _ *string = &(&api_apitype.Explanation{Profile: new(api_apitype.Explanation).Profile}).Profile
var _ *[]api_apitype.Explained = &(&api_apitype.Explanation{Children: new(api_apitype.Explanation).Children}).Children
var _ *int = &(&api_apitype.FileVersion{Number: new(api_apitype.FileVersion).Number}).Number
var _ **time.Time = &(&api_apitype.FileVersion{Until: new(api_apitype.FileVersion).Until}).Until
var _ *string = &(&api_apitype.FileVersion{By: new(api_apitype.FileVersion).By}).By
var _ *int = &(&api_apitype.FileVersion{Changes: new(api_apitype.FileVersion).Changes}).Changes
var _ *[]string = &(&api_apitype.FileVersion{Changed: new(api_apitype.FileVersion).Changed}).Changed
var _ *[]string = &(&api_apitype.FileVersion{Details: new(api_apitype.FileVersion).Details}).Details
var _ *time.Time = &(&api_apitype.FileVersion{AppliedAt: new(api_apitype.FileVersion).AppliedAt}).AppliedAt
var _ *string = &(&api_apitype.FileVersion{AppliedBy: new(api_apitype.FileVersion).AppliedBy}).AppliedBy
var _ *string = &(&api_apitype.FileVersion{Message: new(api_apitype.FileVersion).Message}).Message
var _ *bool = &(&api_apitype.FileVersion{Rollback: new(api_apitype.FileVersion).Rollback}).Rollback
var _ *int = &(&api_apitype.FileVersion{Restores: new(api_apitype.FileVersion).Restores}).Restores
var _ *string = &(&api_apitype.FileVersion{Reason: new(api_apitype.FileVersion).Reason}).Reason
var _ *bool = &(&api_apitype.FileVersion{Unfinished: new(api_apitype.FileVersion).Unfinished}).Unfinished
var _ *string = &(&api_apitype.Gap{Fault: new(api_apitype.Gap).Fault}).Fault
var _ *time.Duration = &(&api_apitype.Gap{Longest: new(api_apitype.Gap).Longest}).Longest
var _ *[]api_apitype.GapTerm = &(&api_apitype.Gap{Terms: new(api_apitype.Gap).Terms}).Terms
var _ *string = &(&api_apitype.Gap{Note: new(api_apitype.Gap).Note}).Note
var _ = isComparable[api_apitype.GapTerm]
var _ *time.Duration = &(&api_apitype.GapTerm{Time: new(api_apitype.GapTerm).Time}).Time
var _ *string = &(&api_apitype.GapTerm{What: new(api_apitype.GapTerm).What}).What
var _ = isComparable[api_apitype.Grant]
var _ *string = &(&api_apitype.Grant{Role: new(api_apitype.Grant).Role}).Role
var _ *string = &(&api_apitype.Grant{Tree: new(api_apitype.Grant).Tree}).Tree
var _ *string = &(&api_apitype.Grant{As: new(api_apitype.Grant).As}).As
var _ *string = &(&api_apitype.Grant{Hosts: new(api_apitype.Grant).Hosts}).Hosts
var _ *bool = &(&api_apitype.Grant{Local: new(api_apitype.Grant).Local}).Local
var _ *string = &(&api_apitype.Grant{From: new(api_apitype.Grant).From}).From
var _ *string = &(&api_apitype.Grant{For: new(api_apitype.Grant).For}).For
var _ *bool = &(&api_apitype.Grant{Print: new(api_apitype.Grant).Print}).Print
var _ = isComparable[api_apitype.GrantStatus]
var _ *string = &(&api_apitype.GrantStatus{Name: new(api_apitype.GrantStatus).Name}).Name
var _ *string = &(&api_apitype.GrantStatus{Role: new(api_apitype.GrantStatus).Role}).Role
var _ *string = &(&api_apitype.GrantStatus{Tree: new(api_apitype.GrantStatus).Tree}).Tree
var _ *string = &(&api_apitype.GrantStatus{As: new(api_apitype.GrantStatus).As}).As
var _ *string = &(&api_apitype.GrantStatus{Hosts: new(api_apitype.GrantStatus).Hosts}).Hosts
var _ *bool = &(&api_apitype.GrantStatus{Local: new(api_apitype.GrantStatus).Local}).Local
var _ *string = &(&api_apitype.GrantStatus{From: new(api_apitype.GrantStatus).From}).From
var _ *string = &(&api_apitype.GrantStatus{By: new(api_apitype.GrantStatus).By}).By
var _ *bool = &(&api_apitype.GrantStatus{Invited: new(api_apitype.GrantStatus).Invited}).Invited
var _ *time.Time = &(&api_apitype.GrantStatus{Until: new(api_apitype.GrantStatus).Until}).Until
var _ *time.Time = &(&api_apitype.GrantStatus{Used: new(api_apitype.GrantStatus).Used}).Used
var _ *string = &(&api_apitype.Granted{Name: new(api_apitype.Granted).Name}).Name
var _ *string = &(&api_apitype.Granted{Message: new(api_apitype.Granted).Message}).Message
var _ *string = &(&api_apitype.Granted{Cluster: new(api_apitype.Granted).Cluster}).Cluster
var _ *string = &(&api_apitype.Granted{Invitation: new(api_apitype.Granted).Invitation}).Invitation
var _ *string = &(&api_apitype.Granted{Within: new(api_apitype.Granted).Within}).Within
var _ *string = &(&api_apitype.Granted{Credential: new(api_apitype.Granted).Credential}).Credential
var _ *string = &(&api_apitype.Granted{CA: new(api_apitype.Granted).CA}).CA
var _ *[]string = &(&api_apitype.Granted{Addresses: new(api_apitype.Granted).Addresses}).Addresses
var _ *bool = &(&api_apitype.Grants{Closed: new(api_apitype.Grants).Closed}).Closed
var _ *string = &(&api_apitype.Grants{CA: new(api_apitype.Grants).CA}).CA
var _ *[]string = &(&api_apitype.Grants{Addresses: new(api_apitype.Grants).Addresses}).Addresses
var _ *[]api_apitype.GrantStatus = &(&api_apitype.Grants{Grants: new(api_apitype.Grants).Grants}).Grants
var _ *[]api_apitype.Stranger = &(&api_apitype.Grants{Strangers: new(api_apitype.Grants).Strangers}).Strangers
var _ = isComparable[api_apitype.Hash]
var _ *uint64 = &(&api_apitype.Hash{Index: new(api_apitype.Hash).Index}).Index
var _ *string = &(&api_apitype.Hash{Hash: new(api_apitype.Hash).Hash}).Hash
var _ = isComparable[api_apitype.Health]
var _ *string = &(&api_apitype.Health{Status: new(api_apitype.Health).Status}).Status
var _ *string = &(&api_apitype.Health{Node: new(api_apitype.Health).Node}).Node
var _ *string = &(&api_apitype.Health{Leader: new(api_apitype.Health).Leader}).Leader
var _ *bool = &(&api_apitype.Health{Leads: new(api_apitype.Health).Leads}).Leads
var _ *uint64 = &(&api_apitype.Health{Index: new(api_apitype.Health).Index}).Index
var _ = isComparable[api_apitype.JobAttempt]
var _ *int = &(&api_apitype.JobAttempt{Number: new(api_apitype.JobAttempt).Number}).Number
var _ *string = &(&api_apitype.JobAttempt{Node: new(api_apitype.JobAttempt).Node}).Node
var _ *uint64 = &(&api_apitype.JobAttempt{Epoch: new(api_apitype.JobAttempt).Epoch}).Epoch
var _ *int = &(&api_apitype.JobRun{Number: new(api_apitype.JobRun).Number}).Number
var _ *string = &(&api_apitype.JobRun{Status: new(api_apitype.JobRun).Status}).Status
var _ *time.Time = &(&api_apitype.JobRun{Due: new(api_apitype.JobRun).Due}).Due
var _ *string = &(&api_apitype.JobRun{By: new(api_apitype.JobRun).By}).By
var _ *[]string = &(&api_apitype.JobRun{Args: new(api_apitype.JobRun).Args}).Args
var _ *time.Time = &(&api_apitype.JobRun{Started: new(api_apitype.JobRun).Started}).Started
var _ *time.Time = &(&api_apitype.JobRun{Ended: new(api_apitype.JobRun).Ended}).Ended
var _ **int = &(&api_apitype.JobRun{ExitCode: new(api_apitype.JobRun).ExitCode}).ExitCode
var _ *string = &(&api_apitype.JobRun{Signal: new(api_apitype.JobRun).Signal}).Signal
var _ *string = &(&api_apitype.JobRun{Reason: new(api_apitype.JobRun).Reason}).Reason
var _ *[]api_apitype.JobAttempt = &(&api_apitype.JobRun{Attempts: new(api_apitype.JobRun).Attempts}).Attempts
var _ *[]string = &(&api_apitype.JobRun{Volumes: new(api_apitype.JobRun).Volumes}).Volumes
var _ *string = &(&api_apitype.JobStatus{Schedule: new(api_apitype.JobStatus).Schedule}).Schedule
var _ *string = &(&api_apitype.JobStatus{TimeZone: new(api_apitype.JobStatus).TimeZone}).TimeZone
var _ *time.Time = &(&api_apitype.JobStatus{NextRun: new(api_apitype.JobStatus).NextRun}).NextRun
var _ *string = &(&api_apitype.JobStatus{Problem: new(api_apitype.JobStatus).Problem}).Problem
var _ *int = &(&api_apitype.JobStatus{Skipped: new(api_apitype.JobStatus).Skipped}).Skipped
var _ *[]api_apitype.JobRun = &(&api_apitype.JobStatus{Runs: new(api_apitype.JobStatus).Runs}).Runs
var _ = isComparable[api_apitype.Lack]
var _ *string = &(&api_apitype.Lack{Path: new(api_apitype.Lack).Path}).Path
var _ *string = &(&api_apitype.Lack{Why: new(api_apitype.Lack).Why}).Why
var _ *[]string = &(&api_apitype.Leave{Lose: new(api_apitype.Leave).Lose}).Lose
var _ = isComparable[api_apitype.Leaving]
var _ *string = &(&api_apitype.Leaving{Path: new(api_apitype.Leaving).Path}).Path
var _ *string = &(&api_apitype.Leaving{Nowhere: new(api_apitype.Leaving).Nowhere}).Nowhere
var _ *bool = &(&api_apitype.Leaving{Stays: new(api_apitype.Leaving).Stays}).Stays
var _ *bool = &(&api_apitype.Leaving{Pinned: new(api_apitype.Leaving).Pinned}).Pinned
var _ *bool = &(&api_apitype.Leaving{HasVolumes: new(api_apitype.Leaving).HasVolumes}).HasVolumes
var _ = isComparable[api_apitype.LogLine]
var _ *string = &(&api_apitype.LogLine{Stream: new(api_apitype.LogLine).Stream}).Stream
var _ *string = &(&api_apitype.LogLine{Text: new(api_apitype.LogLine).Text}).Text
var _ *time.Time = &(&api_apitype.LogLine{Time: new(api_apitype.LogLine).Time}).Time
var _ *string = &(&api_apitype.LogLine{Source: new(api_apitype.LogLine).Source}).Source
var _ *int = &(&api_apitype.LogLine{Run: new(api_apitype.LogLine).Run}).Run
var _ *uint64 = &(&api_apitype.LogLine{Epoch: new(api_apitype.LogLine).Epoch}).Epoch
var _ *string = &(&api_apitype.LogLine{Event: new(api_apitype.LogLine).Event}).Event
var _ *bool = &(&api_apitype.LogLine{Partial: new(api_apitype.LogLine).Partial}).Partial
var _ *string = &(&api_apitype.LoggedIn{Name: new(api_apitype.LoggedIn).Name}).Name
var _ *string = &(&api_apitype.LoggedIn{Role: new(api_apitype.LoggedIn).Role}).Role
var _ *string = &(&api_apitype.LoggedIn{Tree: new(api_apitype.LoggedIn).Tree}).Tree
var _ *string = &(&api_apitype.LoggedIn{Cluster: new(api_apitype.LoggedIn).Cluster}).Cluster
var _ *[]string = &(&api_apitype.LoggedIn{Addresses: new(api_apitype.LoggedIn).Addresses}).Addresses
var _ = isComparable[api_apitype.Login]
var _ *string = &(&api_apitype.Login{Invitation: new(api_apitype.Login).Invitation}).Invitation
var _ *string = &(&api_apitype.Login{Hash: new(api_apitype.Login).Hash}).Hash
var _ = isComparable[api_apitype.Mistake]
var _ *string = &(&api_apitype.Mistake{Message: new(api_apitype.Mistake).Message}).Message
var _ *string = &(&api_apitype.Mistake{Location: new(api_apitype.Mistake).Location}).Location
var _ *int = &(&api_apitype.Mistake{Line: new(api_apitype.Mistake).Line}).Line
var _ *int = &(&api_apitype.Mistake{Column: new(api_apitype.Mistake).Column}).Column
var _ *string = &(&api_apitype.Mistake{Text: new(api_apitype.Mistake).Text}).Text
var _ *string = &(&api_apitype.Mistake{Hint: new(api_apitype.Mistake).Hint}).Hint
var _ *string = &(&api_apitype.Mistake{Path: new(api_apitype.Mistake).Path}).Path
var _ = isComparable[api_apitype.Move]
var _ *string = &(&api_apitype.Move{Path: new(api_apitype.Move).Path}).Path
var _ *string = &(&api_apitype.Move{From: new(api_apitype.Move).From}).From
var _ *string = &(&api_apitype.Move{To: new(api_apitype.Move).To}).To
var _ *string = &(&api_apitype.Network{Range: new(api_apitype.Network).Range}).Range
var _ *int = &(&api_apitype.Network{MaxNodes: new(api_apitype.Network).MaxNodes}).MaxNodes
var _ *[]api_apitype.NodeBlock = &(&api_apitype.Network{Nodes: new(api_apitype.Network).Nodes}).Nodes
var _ = isComparable[api_apitype.NetworkRange]
var _ *string = &(&api_apitype.NetworkRange{Range: new(api_apitype.NetworkRange).Range}).Range
var _ func(io.Reader, io.WriteCloser) *api_apitype.Tunnel = api_apitype.NewTunnel
var _ = isComparable[api_apitype.NodeBlock]
var _ *string = &(&api_apitype.NodeBlock{Node: new(api_apitype.NodeBlock).Node}).Node
var _ *string = &(&api_apitype.NodeBlock{Block: new(api_apitype.NodeBlock).Block}).Block
var _ *string = &(&api_apitype.NodeStatus{ID: new(api_apitype.NodeStatus).ID}).ID
var _ *string = &(&api_apitype.NodeStatus{Name: new(api_apitype.NodeStatus).Name}).Name
var _ *string = &(&api_apitype.NodeStatus{Address: new(api_apitype.NodeStatus).Address}).Address
var _ *string = &(&api_apitype.NodeStatus{Status: new(api_apitype.NodeStatus).Status}).Status
var _ *bool = &(&api_apitype.NodeStatus{Voter: new(api_apitype.NodeStatus).Voter}).Voter
var _ *bool = &(&api_apitype.NodeStatus{Leader: new(api_apitype.NodeStatus).Leader}).Leader
var _ *bool = &(&api_apitype.NodeStatus{Worker: new(api_apitype.NodeStatus).Worker}).Worker
var _ *string = &(&api_apitype.NodeStatus{Health: new(api_apitype.NodeStatus).Health}).Health
var _ *string = &(&api_apitype.NodeStatus{Circuit: new(api_apitype.NodeStatus).Circuit}).Circuit
var _ *int = &(&api_apitype.NodeStatus{Children: new(api_apitype.NodeStatus).Children}).Children
var _ *map[string]string = &(&api_apitype.NodeStatus{Labels: new(api_apitype.NodeStatus).Labels}).Labels
var _ *string = &(&api_apitype.NodeStatus{Reason: new(api_apitype.NodeStatus).Reason}).Reason
var _ *string = &(&api_apitype.NodeStatus{Version: new(api_apitype.NodeStatus).Version}).Version
var _ *string = &(&api_apitype.NodeStatus{API: new(api_apitype.NodeStatus).API}).API
var _ *string = &(&api_apitype.NodeStatus{Replica: new(api_apitype.NodeStatus).Replica}).Replica
var _ **api_apitype.Paused = &(&api_apitype.NodeStatus{Paused: new(api_apitype.NodeStatus).Paused}).Paused
var _ *uint64 = &(&api_apitype.NodeStatus{Behind: new(api_apitype.NodeStatus).Behind}).Behind
var _ **api_apitype.Copy = &(&api_apitype.NodeStatus{Copy: new(api_apitype.NodeStatus).Copy}).Copy
var _ *string = &(&api_apitype.NodeStatus{Upgrade: new(api_apitype.NodeStatus).Upgrade}).Upgrade
var _ *[]api_apitype.Lack = &(&api_apitype.NodeStatus{Lacks: new(api_apitype.NodeStatus).Lacks}).Lacks
var _ *string = &(&api_apitype.NodeUsage{ID: new(api_apitype.NodeUsage).ID}).ID
var _ *string = &(&api_apitype.NodeUsage{Node: new(api_apitype.NodeUsage).Node}).Node
var _ *string = &(&api_apitype.NodeUsage{Error: new(api_apitype.NodeUsage).Error}).Error
var _ **view.StoreReport = &(&api_apitype.NodeUsage{Stores: new(api_apitype.NodeUsage).Stores}).Stores
var _ = &(&api_apitype.NodeUsage{Disks: new(api_apitype.NodeUsage).Disks}).Disks
var _ = &(&api_apitype.NodeUsage{Network: new(api_apitype.NodeUsage).Network}).Network
var _ = &(&api_apitype.NodeUsage{Notices: new(api_apitype.NodeUsage).Notices}).Notices
var _ = &(&api_apitype.NodeUsage{Traffic: new(api_apitype.NodeUsage).Traffic}).Traffic
var _ *usage.Sample = &(&api_apitype.NodeUsage{Sample: new(api_apitype.NodeUsage).Sample}).Sample
var _ = isComparable[api_apitype.Notify]
var _ *string = &(&api_apitype.Notify{URL: new(api_apitype.Notify).URL}).URL
var _ *string = &(&api_apitype.Notify{Format: new(api_apitype.Notify).Format}).Format
var _ *string = &(&api_apitype.Notify{Dashboard: new(api_apitype.Notify).Dashboard}).Dashboard
var _ = isComparable[api_apitype.NotifyStatus]
var _ *string = &(&api_apitype.NotifyStatus{Format: new(api_apitype.NotifyStatus).Format}).Format
var _ *string = &(&api_apitype.NotifyStatus{Origin: new(api_apitype.NotifyStatus).Origin}).Origin
var _ *string = &(&api_apitype.NotifyStatus{Dashboard: new(api_apitype.NotifyStatus).Dashboard}).Dashboard
var _ *int = &(&api_apitype.NotifyStatus{Waiting: new(api_apitype.NotifyStatus).Waiting}).Waiting
var _ *string = &(&api_apitype.NotifyStatus{Error: new(api_apitype.NotifyStatus).Error}).Error
var _ func([]byte) ([]byte, error) = api_apitype.OpenSnapshot
var _ = isComparable[api_apitype.PauseNode]
var _ *string = &(&api_apitype.PauseNode{For: new(api_apitype.PauseNode).For}).For
var _ *string = &(&api_apitype.PauseNode{Why: new(api_apitype.PauseNode).Why}).Why
var _ = isComparable[api_apitype.Paused]
var _ *string = &(&api_apitype.Paused{Path: new(api_apitype.Paused).Path}).Path
var _ *string = &(&api_apitype.Paused{Node: new(api_apitype.Paused).Node}).Node
var _ *string = &(&api_apitype.Paused{By: new(api_apitype.Paused).By}).By
var _ *string = &(&api_apitype.Paused{Why: new(api_apitype.Paused).Why}).Why
var _ *time.Time = &(&api_apitype.Paused{Since: new(api_apitype.Paused).Since}).Since
var _ **time.Time = &(&api_apitype.Paused{Until: new(api_apitype.Paused).Until}).Until
var _ = isComparable[api_apitype.Peer]
var _ *string = &(&api_apitype.Peer{ID: new(api_apitype.Peer).ID}).ID
var _ *string = &(&api_apitype.Peer{Name: new(api_apitype.Peer).Name}).Name
var _ *string = &(&api_apitype.Peer{Address: new(api_apitype.Peer).Address}).Address
var _ *bool = &(&api_apitype.Peer{Voter: new(api_apitype.Peer).Voter}).Voter
var _ *bool = &(&api_apitype.Peer{Leader: new(api_apitype.Peer).Leader}).Leader
var _ *uint64 = &(&api_apitype.Peer{Behind: new(api_apitype.Peer).Behind}).Behind
var _ *string = &(&api_apitype.Plan{Tree: new(api_apitype.Plan).Tree}).Tree
var _ *bool = &(&api_apitype.Plan{New: new(api_apitype.Plan).New}).New
var _ *string = &(&api_apitype.Plan{Tag: new(api_apitype.Plan).Tag}).Tag
var _ *[]spec.Change = &(&api_apitype.Plan{Changes: new(api_apitype.Plan).Changes}).Changes
var _ *[]string = &(&api_apitype.Plan{Notes: new(api_apitype.Plan).Notes}).Notes
var _ *string = &(&api_apitype.Plan{Refusal: new(api_apitype.Plan).Refusal}).Refusal
var _ *string = &(&api_apitype.Port{Path: new(api_apitype.Port).Path}).Path
var _ *api_apitype.PortAddress = &(&api_apitype.Port{PortAddress: new(api_apitype.Port).PortAddress}).PortAddress
var _ *string = &(&api_apitype.Port{Status: new(api_apitype.Port).Status}).Status
var _ *[]api_apitype.PortBackend = &(&api_apitype.Port{Backends: new(api_apitype.Port).Backends}).Backends
var _ *[]api_apitype.Refusal = &(&api_apitype.Port{Faults: new(api_apitype.Port).Faults}).Faults
var _ *time.Duration = &(&api_apitype.Port{Age: new(api_apitype.Port).Age}).Age
var _ **api_apitype.PortClients = &(&api_apitype.Port{Clients: new(api_apitype.Port).Clients}).Clients
var _ = isComparable[api_apitype.PortAddress]
var _ *string = &(&api_apitype.PortAddress{Name: new(api_apitype.PortAddress).Name}).Name
var _ *string = &(&api_apitype.PortAddress{Address: new(api_apitype.PortAddress).Address}).Address
var _ *int = &(&api_apitype.PortAddress{Publish: new(api_apitype.PortAddress).Publish}).Publish
var _ *string = &(&api_apitype.PortAddress{Protocol: new(api_apitype.PortAddress).Protocol}).Protocol
var _ = isComparable[api_apitype.PortBackend]
var _ *string = &(&api_apitype.PortBackend{Path: new(api_apitype.PortBackend).Path}).Path
var _ *string = &(&api_apitype.PortBackend{Node: new(api_apitype.PortBackend).Node}).Node
var _ *string = &(&api_apitype.PortBackend{Status: new(api_apitype.PortBackend).Status}).Status
var _ = isComparable[api_apitype.PortClients]
var _ *int = &(&api_apitype.PortClients{Open: new(api_apitype.PortClients).Open}).Open
var _ *int = &(&api_apitype.PortClients{Held: new(api_apitype.PortClients).Held}).Held
var _ *string = &(&api_apitype.Problem{Title: new(api_apitype.Problem).Title}).Title
var _ *int = &(&api_apitype.Problem{Status: new(api_apitype.Problem).Status}).Status
var _ *string = &(&api_apitype.Problem{Code: new(api_apitype.Problem).Code}).Code
var _ *string = &(&api_apitype.Problem{Detail: new(api_apitype.Problem).Detail}).Detail
var _ *[]api_apitype.Mistake = &(&api_apitype.Problem{Errors: new(api_apitype.Problem).Errors}).Errors
var _ func(*api_apitype.Problem, string) string = (*api_apitype.Problem).ContentType
var _ func(*api_apitype.Problem) string = (*api_apitype.Problem).Error
var _ func(*api_apitype.Problem) http.Header = (*api_apitype.Problem).GetHeaders
var _ func(*api_apitype.Problem) int = (*api_apitype.Problem).GetStatus
var _ func(*api_apitype.Problem) bool = (*api_apitype.Problem).Settles
var _ = isComparable[api_apitype.Rebalance]
var _ *string = &(&api_apitype.Rebalance{Path: new(api_apitype.Rebalance).Path}).Path
var _ *bool = &(&api_apitype.Rebalance{DryRun: new(api_apitype.Rebalance).DryRun}).DryRun
var _ *api_apitype.Done = &(&api_apitype.Rebalanced{Done: new(api_apitype.Rebalanced).Done}).Done
var _ *[]api_apitype.Move = &(&api_apitype.Rebalanced{Moves: new(api_apitype.Rebalanced).Moves}).Moves
var _ = isComparable[api_apitype.Refusal]
var _ *string = &(&api_apitype.Refusal{Node: new(api_apitype.Refusal).Node}).Node
var _ *string = &(&api_apitype.Refusal{Reason: new(api_apitype.Refusal).Reason}).Reason
var _ = isComparable[api_apitype.Reload]
var _ *string = &(&api_apitype.Reload{Path: new(api_apitype.Reload).Path}).Path
var _ = isComparable[api_apitype.Reloadable]
var _ *string = &(&api_apitype.Reloadable{Path: new(api_apitype.Reloadable).Path}).Path
var _ *bool = &(&api_apitype.Reloadable{Runs: new(api_apitype.Reloadable).Runs}).Runs
var _ *[]byte = &(&api_apitype.Restore{Snapshot: new(api_apitype.Restore).Snapshot}).Snapshot
var _ *bool = &(&api_apitype.Restore{Replace: new(api_apitype.Restore).Replace}).Replace
var _ *map[string][]byte = &(&api_apitype.Restore{Secrets: new(api_apitype.Restore).Secrets}).Secrets
var _ *string = &(&api_apitype.Restore{NotifyURL: new(api_apitype.Restore).NotifyURL}).NotifyURL
var _ = isComparable[api_apitype.ResumeNode]
var _ *string = &(&api_apitype.ResumeNode{Why: new(api_apitype.ResumeNode).Why}).Why
var _ *string = &(&api_apitype.RevisionDiff{Tree: new(api_apitype.RevisionDiff).Tree}).Tree
var _ *int = &(&api_apitype.RevisionDiff{From: new(api_apitype.RevisionDiff).From}).From
var _ *int = &(&api_apitype.RevisionDiff{To: new(api_apitype.RevisionDiff).To}).To
var _ *[]spec.Change = &(&api_apitype.RevisionDiff{Changes: new(api_apitype.RevisionDiff).Changes}).Changes
var _ *string = &(&api_apitype.Rollout{Status: new(api_apitype.Rollout).Status}).Status
var _ *int = &(&api_apitype.Rollout{Done: new(api_apitype.Rollout).Done}).Done
var _ *int = &(&api_apitype.Rollout{Total: new(api_apitype.Rollout).Total}).Total
var _ *string = &(&api_apitype.Rollout{By: new(api_apitype.Rollout).By}).By
var _ *string = &(&api_apitype.Rollout{Why: new(api_apitype.Rollout).Why}).Why
var _ *[]string = &(&api_apitype.Rollout{Trying: new(api_apitype.Rollout).Trying}).Trying
var _ **time.Time = &(&api_apitype.Rollout{Until: new(api_apitype.Rollout).Until}).Until
var _ *bool = &(&api_apitype.Rollout{Paused: new(api_apitype.Rollout).Paused}).Paused
var _ *bool = &(&api_apitype.Rollout{Canary: new(api_apitype.Rollout).Canary}).Canary
var _ *bool = &(&api_apitype.Rollout{OnlySecrets: new(api_apitype.Rollout).OnlySecrets}).OnlySecrets
var _ *time.Time = &(&api_apitype.Rollout{RevertedAt: new(api_apitype.Rollout).RevertedAt}).RevertedAt
var _ *string = &(&api_apitype.RunJob{Path: new(api_apitype.RunJob).Path}).Path
var _ *[]string = &(&api_apitype.RunJob{Args: new(api_apitype.RunJob).Args}).Args
var _ *fsm.Saved = (*api_apitype.Saved)(nil)
var _ = isComparable[api_apitype.Says]
var _ *string = &(&api_apitype.Says{Path: new(api_apitype.Says).Path}).Path
var _ *string = &(&api_apitype.Says{Node: new(api_apitype.Says).Node}).Node
var _ *int = &(&api_apitype.Says{PID: new(api_apitype.Says).PID}).PID
var _ *string = &(&api_apitype.Says{Status: new(api_apitype.Says).Status}).Status
var _ *string = &(&api_apitype.Says{NotReady: new(api_apitype.Says).NotReady}).NotReady
var _ *string = &(&api_apitype.Says{NotEnforced: new(api_apitype.Says).NotEnforced}).NotEnforced
var _ *string = &(&api_apitype.Says{Health: new(api_apitype.Says).Health}).Health
var _ *string = &(&api_apitype.Says{Severity: new(api_apitype.Says).Severity}).Severity
var _ *string = &(&api_apitype.Says{Reason: new(api_apitype.Says).Reason}).Reason
var _ *string = &(&api_apitype.Says{Hooks: new(api_apitype.Says).Hooks}).Hooks
var _ *string = &(&api_apitype.Says{Waiting: new(api_apitype.Says).Waiting}).Waiting
var _ = isComparable[api_apitype.Scale]
var _ *string = &(&api_apitype.Scale{Path: new(api_apitype.Scale).Path}).Path
var _ *int = &(&api_apitype.Scale{Size: new(api_apitype.Scale).Size}).Size
var _ func([]byte) []byte = api_apitype.SealSnapshot
var _ *string = &(&api_apitype.Secret{Name: new(api_apitype.Secret).Name}).Name
var _ *uint64 = &(&api_apitype.Secret{Version: new(api_apitype.Secret).Version}).Version
var _ *[]string = &(&api_apitype.Secret{Users: new(api_apitype.Secret).Users}).Users
var _ *map[string][]byte = &(&api_apitype.SecretValues{Values: new(api_apitype.SecretValues).Values}).Values
var _ *api_apitype.ClusterStatus = &(&api_apitype.Status{Cluster: new(api_apitype.Status).Cluster}).Cluster
var _ *[]api_apitype.NodeStatus = &(&api_apitype.Status{Nodes: new(api_apitype.Status).Nodes}).Nodes
var _ *[]api_apitype.TreeStatus = &(&api_apitype.Status{Trees: new(api_apitype.Status).Trees}).Trees
var _ = isComparable[api_apitype.Stranger]
var _ *string = &(&api_apitype.Stranger{From: new(api_apitype.Stranger).From}).From
var _ *time.Time = &(&api_apitype.Stranger{Last: new(api_apitype.Stranger).Last}).Last
var _ *string = &(&api_apitype.Stranger{Changed: new(api_apitype.Stranger).Changed}).Changed
var _ = isComparable[api_apitype.Transfer]
var _ *string = &(&api_apitype.Transfer{To: new(api_apitype.Transfer).To}).To
var _ *string = &(&api_apitype.TreeStatus{Name: new(api_apitype.TreeStatus).Name}).Name
var _ *string = &(&api_apitype.TreeStatus{Status: new(api_apitype.TreeStatus).Status}).Status
var _ *[]api_apitype.ChildStatus = &(&api_apitype.TreeStatus{Children: new(api_apitype.TreeStatus).Children}).Children
var _ *int = &(&api_apitype.TreeStatus{Revision: new(api_apitype.TreeStatus).Revision}).Revision
var _ **api_apitype.Paused = &(&api_apitype.TreeStatus{Paused: new(api_apitype.TreeStatus).Paused}).Paused
var _ **api_apitype.Rollout = &(&api_apitype.TreeStatus{Rollout: new(api_apitype.TreeStatus).Rollout}).Rollout
var _ *[]string = &(&api_apitype.TreeStatus{After: new(api_apitype.TreeStatus).After}).After
var _ *[]api_apitype.Awaited = &(&api_apitype.TreeStatus{WaitsFor: new(api_apitype.TreeStatus).WaitsFor}).WaitsFor
var _ = isComparable[api_apitype.Tunnel]
var _ *io.Reader = &(&api_apitype.Tunnel{Reader: new(api_apitype.Tunnel).Reader}).Reader
var _ *io.Closer = &(&api_apitype.Tunnel{Closer: new(api_apitype.Tunnel).Closer}).Closer
var _ func(*api_apitype.Tunnel) error = (*api_apitype.Tunnel).Close
var _ func(*api_apitype.Tunnel) error = (*api_apitype.Tunnel).CloseWrite
var _ func(*api_apitype.Tunnel, context.Context, *net.TCPConn) error = (*api_apitype.Tunnel).Join
var _ func(*api_apitype.Tunnel, []byte) (int, error) = (*api_apitype.Tunnel).Read
var _ func(*api_apitype.Tunnel, []byte) (int, error) = (*api_apitype.Tunnel).Write
var _ = isComparable[api_apitype.URL]
var _ *string = &(&api_apitype.URL{URL: new(api_apitype.URL).URL}).URL
var _ *string = &(&api_apitype.URL{Link: new(api_apitype.URL).Link}).Link
var _ *string = &(&api_apitype.URL{Path: new(api_apitype.URL).Path}).Path
var _ *string = &(&api_apitype.URL{Port: new(api_apitype.URL).Port}).Port
var _ *string = &(&api_apitype.URL{RedirectTo: new(api_apitype.URL).RedirectTo}).RedirectTo
var _ **api_apitype.Certificate = &(&api_apitype.URL{Certificate: new(api_apitype.URL).Certificate}).Certificate
var _ *bool = &(&api_apitype.URL{Down: new(api_apitype.URL).Down}).Down
var _ *int64 = &(&api_apitype.URL{Requests: new(api_apitype.URL).Requests}).Requests
var _ *int64 = &(&api_apitype.URL{Errors: new(api_apitype.URL).Errors}).Errors
var _ *time.Duration = &(&api_apitype.URL{P95: new(api_apitype.URL).P95}).P95
var _ = &(&api_apitype.URLs{Settings: new(api_apitype.URLs).Settings}).Settings
var _ *string = &(&api_apitype.URLs{PrivateCA: new(api_apitype.URLs).PrivateCA}).PrivateCA
var _ *[]api_apitype.URL = &(&api_apitype.URLs{URLs: new(api_apitype.URLs).URLs}).URLs
var _ *int = &(&api_apitype.Upgrade{Level: new(api_apitype.Upgrade).Level}).Level
var _ *string = &(&api_apitype.Upgrade{In: new(api_apitype.Upgrade).In}).In
var _ *[]api_apitype.Blocker = &(&api_apitype.Upgrade{Blocked: new(api_apitype.Upgrade).Blocked}).Blocked
var _ *[]api_apitype.Blocker = &(&api_apitype.Upgrade{Held: new(api_apitype.Upgrade).Held}).Held
var _ = isComparable[api_apitype.Version]
var _ *string = &(&api_apitype.Version{Version: new(api_apitype.Version).Version}).Version
var _ *string = &(&api_apitype.Version{Go: new(api_apitype.Version).Go}).Go
var _ *int = &(&api_apitype.Version{Schema: new(api_apitype.Version).Schema}).Schema
var _ *int = &(&api_apitype.Version{Level: new(api_apitype.Version).Level}).Level
var _ = isComparable[api_apitype.Volume]
var _ *string = &(&api_apitype.Volume{Name: new(api_apitype.Volume).Name}).Name
var _ *string = &(&api_apitype.Volume{Node: new(api_apitype.Volume).Node}).Node
var _ *string = &(&api_apitype.Volume{Status: new(api_apitype.Volume).Status}).Status
var _ *string = &(&api_apitype.Volume{User: new(api_apitype.Volume).User}).User
var _ *bool = &(&api_apitype.Volume{EachNode: new(api_apitype.Volume).EachNode}).EachNode
var _ *int64 = &(&api_apitype.Volume{Bytes: new(api_apitype.Volume).Bytes}).Bytes
var _ *string = &(&api_apitype.Volume{Path: new(api_apitype.Volume).Path}).Path
var _ *time.Time = &(&api_apitype.Volume{Since: new(api_apitype.Volume).Since}).Since
var _ *string = &(&api_apitype.Volume{Fault: new(api_apitype.Volume).Fault}).Fault
var _ *string = &(&api_apitype.Volume{Stays: new(api_apitype.Volume).Stays}).Stays
var _ *bool = &(&api_apitype.Volume{AwaitsRetry: new(api_apitype.Volume).AwaitsRetry}).AwaitsRetry
var _ **api_apitype.VolumeGroup = &(&api_apitype.Volume{Group: new(api_apitype.Volume).Group}).Group
var _ **api_apitype.Backup = &(&api_apitype.Volume{Backup: new(api_apitype.Volume).Backup}).Backup
var _ **api_apitype.VolumeTransfer = &(&api_apitype.Volume{Transfer: new(api_apitype.Volume).Transfer}).Transfer
var _ **api_apitype.VolumeFailure = &(&api_apitype.Volume{Failure: new(api_apitype.Volume).Failure}).Failure
var _ **api_apitype.VolumeMirror = &(&api_apitype.Volume{Mirror: new(api_apitype.Volume).Mirror}).Mirror
var _ func(api_apitype.Volume) []string = (api_apitype.Volume).MovesWith
var _ func(api_apitype.Volume) []string = (api_apitype.Volume).SharedBy
var _ = isComparable[api_apitype.VolumeFailure]
var _ *string = &(&api_apitype.VolumeFailure{Why: new(api_apitype.VolumeFailure).Why}).Why
var _ *string = &(&api_apitype.VolumeFailure{To: new(api_apitype.VolumeFailure).To}).To
var _ *time.Time = &(&api_apitype.VolumeFailure{At: new(api_apitype.VolumeFailure).At}).At
var _ *int = &(&api_apitype.VolumeFailure{Count: new(api_apitype.VolumeFailure).Count}).Count
var _ *[]string = &(&api_apitype.VolumeGroup{Children: new(api_apitype.VolumeGroup).Children}).Children
var _ *[]string = &(&api_apitype.VolumeGroup{SharedBy: new(api_apitype.VolumeGroup).SharedBy}).SharedBy
var _ = isComparable[api_apitype.VolumeMirror]
var _ *string = &(&api_apitype.VolumeMirror{State: new(api_apitype.VolumeMirror).State}).State
var _ *int64 = &(&api_apitype.VolumeMirror{Size: new(api_apitype.VolumeMirror).Size}).Size
var _ *string = &(&api_apitype.VolumeMirror{Standby: new(api_apitype.VolumeMirror).Standby}).Standby
var _ *int = &(&api_apitype.VolumeMirror{Percent: new(api_apitype.VolumeMirror).Percent}).Percent
var _ *string = &(&api_apitype.VolumeMirror{Why: new(api_apitype.VolumeMirror).Why}).Why
var _ *string = &(&api_apitype.VolumeMirror{FailedOverFrom: new(api_apitype.VolumeMirror).FailedOverFrom}).FailedOverFrom
var _ *string = &(&api_apitype.VolumeMirror{ConversionError: new(api_apitype.VolumeMirror).ConversionError}).ConversionError
var _ *uint64 = &(&api_apitype.VolumeRestore{ID: new(api_apitype.VolumeRestore).ID}).ID
var _ *[]string = &(&api_apitype.VolumeRestore{Volumes: new(api_apitype.VolumeRestore).Volumes}).Volumes
var _ *time.Time = &(&api_apitype.VolumeRestore{At: new(api_apitype.VolumeRestore).At}).At
var _ *string = &(&api_apitype.VolumeRestore{Node: new(api_apitype.VolumeRestore).Node}).Node
var _ *string = &(&api_apitype.VolumeRestore{Status: new(api_apitype.VolumeRestore).Status}).Status
var _ *string = &(&api_apitype.VolumeRestore{Failure: new(api_apitype.VolumeRestore).Failure}).Failure
var _ *[]string = &(&api_apitype.VolumeRestore{Down: new(api_apitype.VolumeRestore).Down}).Down
var _ = isComparable[api_apitype.VolumeTransfer]
var _ *uint64 = &(&api_apitype.VolumeTransfer{ID: new(api_apitype.VolumeTransfer).ID}).ID
var _ *string = &(&api_apitype.VolumeTransfer{To: new(api_apitype.VolumeTransfer).To}).To
var _ *string = &(&api_apitype.VolumeTransfer{Phase: new(api_apitype.VolumeTransfer).Phase}).Phase
var _ *int = &(&api_apitype.VolumeTransfer{Pass: new(api_apitype.VolumeTransfer).Pass}).Pass
var _ *int64 = &(&api_apitype.VolumeTransfer{Done: new(api_apitype.VolumeTransfer).Done}).Done
var _ *int64 = &(&api_apitype.VolumeTransfer{Total: new(api_apitype.VolumeTransfer).Total}).Total
var _ *time.Duration = &(&api_apitype.VolumeTransfer{Estimate: new(api_apitype.VolumeTransfer).Estimate}).Estimate
var _ *time.Duration = &(&api_apitype.VolumeTransfer{Hold: new(api_apitype.VolumeTransfer).Hold}).Hold
var _ *string = &(&api_apitype.VolumeTransfer{Job: new(api_apitype.VolumeTransfer).Job}).Job
var _ *string = &(&api_apitype.Waiting{Why: new(api_apitype.Waiting).Why}).Why
var _ *[]api_apitype.Refusal = &(&api_apitype.Waiting{Refusals: new(api_apitype.Waiting).Refusals}).Refusals
var _ *api_apitype.ChildStatus = &(&api_apitype.Why{Child: new(api_apitype.Why).Child}).Child
var _ *tree.Budget = &(&api_apitype.Why{Budget: new(api_apitype.Why).Budget}).Budget
var _ *[]tree.Decision = &(&api_apitype.Why{Decisions: new(api_apitype.Why).Decisions}).Decisions
var _ *[]string = &(&api_apitype.Why{Command: new(api_apitype.Why).Command}).Command
var _ *string = &(&api_apitype.Why{Dir: new(api_apitype.Why).Dir}).Dir
var _ *[]time.Time = &(&api_apitype.Why{DecidedAt: new(api_apitype.Why).DecidedAt}).DecidedAt
var _ *[]time.Time = &(&api_apitype.Why{FirstAt: new(api_apitype.Why).FirstAt}).FirstAt
var _ *[]api_apitype.Port = &(&api_apitype.Why{Ports: new(api_apitype.Why).Ports}).Ports
var _ *[]api_apitype.Volume = &(&api_apitype.Why{Mirrors: new(api_apitype.Why).Mirrors}).Mirrors
var _ **api_apitype.Waiting = &(&api_apitype.Why{Waiting: new(api_apitype.Why).Waiting}).Waiting
var _ *[]api_apitype.Awaited = &(&api_apitype.Why{WaitsFor: new(api_apitype.Why).WaitsFor}).WaitsFor
var _ *[]string = &(&api_apitype.Why{HeldUpBy: new(api_apitype.Why).HeldUpBy}).HeldUpBy
var _ *map[string]string = &(&api_apitype.WorkerTerms{Labels: new(api_apitype.WorkerTerms).Labels}).Labels
var _ *string = &(&api_apitype.WorkerTerms{For: new(api_apitype.WorkerTerms).For}).For
var _ *bool = &(&api_apitype.WorkerTerms{Once: new(api_apitype.WorkerTerms).Once}).Once
var _ = isComparable[api_apitype.WorkerToken]
var _ *string = &(&api_apitype.WorkerToken{Token: new(api_apitype.WorkerToken).Token}).Token
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).AcceptVolume
var _ func(*api_client.Client, context.Context) (api_apitype.Grants, error) = (*api_client.Client).Access
var _ func(*api_client.Client, context.Context, string, string, string) (api_apitype.Done, error) = (*api_client.Client).Apply
var _ func(*api_client.Client, context.Context, []string) (api_apitype.Done, error) = (*api_client.Client).ApplyAll
var _ func(*api_client.Client, context.Context, string, api_apitype.JobAttempt, func(api_apitype.LogLine) error) error = (*api_client.Client).AttemptLog
var _ func(*api_client.Client, context.Context, string, bool) (api_apitype.Backups, error) = (*api_client.Client).Backups
var _ func(*api_client.Client, context.Context, api_apitype.VolumeRestore) (api_apitype.Done, error) = (*api_client.Client).CancelRestore
var _ func(*api_client.Client, context.Context, string) (api_apitype.PortAddress, error) = (*api_client.Client).CheckConnect
var _ func(*api_client.Client, context.Context, api_apitype.ChildQuery) (api_apitype.ChildPage, error) = (*api_client.Client).Children
var _ func(*api_client.Client, context.Context, string) (*api_apitype.Tunnel, error) = (*api_client.Client).Connect
var _ func(*api_client.Client, context.Context) (map[string]api_apitype.PortClients, error) = (*api_client.Client).Connections
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Delete
var _ func(*api_client.Client, context.Context, []string) (api_apitype.Done, error) = (*api_client.Client).DeleteAll
var _ func(*api_client.Client, context.Context, string, int, int) (api_apitype.RevisionDiff, error) = (*api_client.Client).Diff
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Drain
var _ func(*api_client.Client, context.Context, string) (api_apitype.Epoch, error) = (*api_client.Client).Epoch
var _ func(*api_client.Client, context.Context, string, int) ([]api_apitype.Event, error) = (*api_client.Client).Events
var _ func(*api_client.Client, context.Context, string, string, int) ([]api_apitype.Event, error) = (*api_client.Client).EventsOf
var _ func(*api_client.Client, context.Context, api_apitype.Exec) (io.ReadWriteCloser, error) = (*api_client.Client).Exec
var _ func(*api_client.Client, context.Context, string) (api_apitype.ExecTarget, error) = (*api_client.Client).ExecTarget
var _ func(*api_client.Client, context.Context, string) (api_apitype.Explanation, error) = (*api_client.Client).Explain
var _ func(*api_client.Client, context.Context) (api_apitype.Done, error) = (*api_client.Client).FinishUpgrade
var _ func(*api_client.Client, context.Context, string, func(api_apitype.Event) error) error = (*api_client.Client).Follow
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).ForceDrain
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).Forget
var _ func(*api_client.Client, context.Context, string, api_apitype.Grant) (api_apitype.Granted, error) = (*api_client.Client).Grant
var _ func(*api_client.Client, context.Context) (api_apitype.Hash, error) = (*api_client.Client).Hash
var _ func(*api_client.Client, context.Context) (api_apitype.Health, error) = (*api_client.Client).Health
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
var _ func(*api_client.Client, context.Context, string, string) (api_apitype.Done, error) = (*api_client.Client).Pause
var _ func(*api_client.Client, context.Context, string, time.Duration, string) (api_apitype.Done, error) = (*api_client.Client).PauseNode
var _ func(*api_client.Client, context.Context) ([]api_apitype.Peer, error) = (*api_client.Client).Peers
var _ func(*api_client.Client, context.Context, string) (api_apitype.Plan, error) = (*api_client.Client).Plan
var _ func(*api_client.Client, context.Context, []string) ([]api_apitype.Plan, error) = (*api_client.Client).PlanAll
var _ func(*api_client.Client, context.Context) ([]api_apitype.Port, error) = (*api_client.Client).Ports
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
var _ func(*api_client.Client, context.Context) (api_apitype.Status, error) = (*api_client.Client).Status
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
var _ func(*api_client.Client, context.Context, api_apitype.WorkerTerms) (api_apitype.WorkerToken, error) = (*api_client.Client).WorkerToken
var _ func(context.Context, string, access.WorkerToken, string, []byte) (api_apitype.Enrolled, error) = api_client.Enroll
var _ func(*cluster.Node, context.Context, string, string) (net.Conn, error) = (*cluster.Node).DialMirror
var _ func(*cluster.Node) net.Listener = (*cluster.Node).MirrorListener
var _ func(*cluster.Node, fsm.Sealed) ([]byte, error) = (*cluster.Node).OpenValue
var _ func(*cluster.Node, string) (tree.Order, []link.Secret, error) = (*cluster.Node).OrderForCommand
var _ func(*cluster.Node, string, []byte) (fsm.Sealed, error) = (*cluster.Node).SealValue
var _ func(*cluster.Node, []fsm.Sealed) ([]link.Secret, error) = (*cluster.Node).UnsealSecrets
var _ func(*cluster.Node) []string = (*cluster.Node).WentBack
var _ func(fsm.View, time.Duration, fsm.Volume) placement.Result = cluster_decide.ChooseStandby
var _ func(fsm.View, fsm.Volume) string = cluster_decide.RequiredStandby
var _ func(fsm.View, time.Duration, fsm.BackupSet) bool = cluster_decide.WouldReplaceBackup
var _ *func(context.Context, string, func(api_apitype.LogLine) error) error = &(&cmd_selfware_node_bundle.Config{Logs: new(cmd_selfware_node_bundle.Config).Logs}).Logs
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
var _ = &(&cmd_selfware_node_importer.Result{Data: new(cmd_selfware_node_importer.Result).Data}).Data
var _ func(io.Writer, api_apitype.Grants, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Access
var _ func(io.Writer, api_apitype.Backups, bool, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Backups
var _ func(io.Writer, io.Writer, []api_apitype.URL, time.Time) = cmd_selfware_node_show.DeployedURLs
var _ func(*api_apitype.VolumeMirror) string = cmd_selfware_node_show.DescribeProtection
var _ func([]api_apitype.NodeStatus, []api_apitype.TreeStatus) = cmd_selfware_node_show.Doubt
var _ func(io.Writer, api_apitype.Event, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Event
var _ func(io.Writer, api_apitype.Explanation, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Explanation
var _ func(*cmd_selfware_node_show.Logs, string, api_apitype.LogLine) error = (*cmd_selfware_node_show.Logs).Print
var _ func([]api_apitype.NodeStatus) string = cmd_selfware_node_show.NoMajority
var _ func(io.Writer, []api_apitype.NodeStatus, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Nodes
var _ func(io.Writer, []api_apitype.Peer, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Peers
var _ func(io.Writer, api_apitype.Plan, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Plan
var _ func(io.Writer, []api_apitype.Port, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Ports
var _ = cmd_selfware_node_show.Request
var _ func(io.Writer, api_apitype.Backup, []api_apitype.Backup, []api_apitype.Volume, cmd_selfware_node_show.Style) = cmd_selfware_node_show.RestorePlan
var _ func(io.Writer, api_apitype.RevisionDiff, cmd_selfware_node_show.Style) = cmd_selfware_node_show.RevisionDiff
var _ func(api_apitype.JobRun) string = cmd_selfware_node_show.RunEnd
var _ func(io.Writer, api_apitype.Status, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Status
var _ func(io.Writer, api_apitype.Status, view.Overview, cmd_selfware_node_show.Style) = cmd_selfware_node_show.StatusWith
var _ func(io.Writer, api_apitype.TreeStatus, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Tree
var _ func(io.Writer, []api_apitype.TreeStatus, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Trees
var _ func(io.Writer, api_apitype.URLs, time.Time, cmd_selfware_node_show.Style) = cmd_selfware_node_show.URLs
var _ func(api_apitype.TreeStatus) string = cmd_selfware_node_show.Unsettled
var _ func(io.Writer, []api_apitype.FileVersion, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Versions
var _ func(api_apitype.Volume) string = cmd_selfware_node_show.VolumeProgress
var _ func(io.Writer, []api_apitype.Volume, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Volumes
var _ *func(context.Context, string) (api_apitype.TreeStatus, error) = &(&cmd_selfware_node_show.Wait{Tree: new(cmd_selfware_node_show.Wait).Tree}).Tree
var _ *func(context.Context) ([]api_apitype.Event, error) = &(&cmd_selfware_node_show.Wait{Events: new(cmd_selfware_node_show.Wait).Events}).Events
var _ *func() error = &(&cmd_selfware_node_show.Wait{Confirm: new(cmd_selfware_node_show.Wait).Confirm}).Confirm
var _ func(io.Writer, api_apitype.Why, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Why
var _ *bool = &(&doctor.Report{CanTryContainer: new(doctor.Report).CanTryContainer}).CanTryContainer
var _ = isComparable[fsm.BackupChange]
var _ *fsm.BackupOp = &(&fsm.BackupChange{Op: new(fsm.BackupChange).Op}).Op
var _ *string = &(&fsm.BackupChange{Path: new(fsm.BackupChange).Path}).Path
var _ *uint64 = &(&fsm.BackupChange{Step: new(fsm.BackupChange).Step}).Step
var _ *string = &(&fsm.BackupChange{Node: new(fsm.BackupChange).Node}).Node
var _ *string = &(&fsm.BackupChange{Why: new(fsm.BackupChange).Why}).Why
var _ **fsm.BackupTimer = &(&fsm.BackupChange{Timer: new(fsm.BackupChange).Timer}).Timer
var _ **fsm.BackupCopy = &(&fsm.BackupChange{Copy: new(fsm.BackupChange).Copy}).Copy
var _ **fsm.Restore = &(&fsm.BackupChange{Restore: new(fsm.BackupChange).Restore}).Restore
var _ = isComparable[fsm.BackupCopy]
var _ *string = &(&fsm.BackupCopy{Volume: new(fsm.BackupCopy).Volume}).Volume
var _ *uint64 = &(&fsm.BackupCopy{VolumeID: new(fsm.BackupCopy).VolumeID}).VolumeID
var _ *uint64 = &(&fsm.BackupCopy{Number: new(fsm.BackupCopy).Number}).Number
var _ *string = &(&fsm.BackupCopy{Node: new(fsm.BackupCopy).Node}).Node
var _ *string = &(&fsm.BackupCopy{NodeName: new(fsm.BackupCopy).NodeName}).NodeName
var _ *tree.WallTime = &(&fsm.BackupCopy{At: new(fsm.BackupCopy).At}).At
var _ *int64 = &(&fsm.BackupCopy{Bytes: new(fsm.BackupCopy).Bytes}).Bytes
var _ *time.Duration = &(&fsm.BackupCopy{Paused: new(fsm.BackupCopy).Paused}).Paused
var _ func(fsm.BackupCopy, fsm.Volume) bool = (fsm.BackupCopy).HasReplacedData
var _ func(fsm.BackupCopy) string = (fsm.BackupCopy).Name
var _ *string = &(&fsm.BackupJob{Path: new(fsm.BackupJob).Path}).Path
var _ *fsm.BackupTimer = &(&fsm.BackupJob{Timer: new(fsm.BackupJob).Timer}).Timer
var _ **fsm.BackupRun = &(&fsm.BackupJob{Run: new(fsm.BackupJob).Run}).Run
var _ *[]tree.JobRun = &(&fsm.BackupJob{Results: new(fsm.BackupJob).Results}).Results
var _ *int = &(&fsm.BackupJob{Succeeded: new(fsm.BackupJob).Succeeded}).Succeeded
var _ *int = &(&fsm.BackupJob{Failed: new(fsm.BackupJob).Failed}).Failed
var _ *int = &(&fsm.BackupJob{Cancelled: new(fsm.BackupJob).Cancelled}).Cancelled
var _ *int = &(&fsm.BackupJob{Skipped: new(fsm.BackupJob).Skipped}).Skipped
var _ *tree.WallTime = &(&fsm.BackupJob{LastSuccess: new(fsm.BackupJob).LastSuccess}).LastSuccess
var _ *time.Duration = &(&fsm.BackupJob{LastDuration: new(fsm.BackupJob).LastDuration}).LastDuration
var _ = isComparable[fsm.BackupOp]
var _ = isString[fsm.BackupOp]
var _ = isComparable[fsm.BackupPhase]
var _ = isString[fsm.BackupPhase]
var _ *tree.JobRun = &(&fsm.BackupRun{Result: new(fsm.BackupRun).Result}).Result
var _ *fsm.BackupPhase = &(&fsm.BackupRun{Phase: new(fsm.BackupRun).Phase}).Phase
var _ *uint64 = &(&fsm.BackupRun{Step: new(fsm.BackupRun).Step}).Step
var _ *uint64 = &(&fsm.BackupRun{Number: new(fsm.BackupRun).Number}).Number
var _ *[]string = &(&fsm.BackupRun{Volumes: new(fsm.BackupRun).Volumes}).Volumes
var _ *string = &(&fsm.BackupRun{From: new(fsm.BackupRun).From}).From
var _ *string = &(&fsm.BackupRun{To: new(fsm.BackupRun).To}).To
var _ *int = &(&fsm.BackupRun{Retries: new(fsm.BackupRun).Retries}).Retries
var _ *tree.WallTime = &(&fsm.BackupRun{SkippedDue: new(fsm.BackupRun).SkippedDue}).SkippedDue
var _ *string = &(&fsm.BackupSet{Path: new(fsm.BackupSet).Path}).Path
var _ *[]string = &(&fsm.BackupSet{Volumes: new(fsm.BackupSet).Volumes}).Volumes
var _ *[]string = &(&fsm.BackupSet{Users: new(fsm.BackupSet).Users}).Users
var _ **tree.Backup = &(&fsm.BackupSet{Settings: new(fsm.BackupSet).Settings}).Settings
var _ func(fsm.BackupSet) string = (fsm.BackupSet).Child
var _ = isComparable[fsm.BackupTimer]
var _ *uint64 = &(&fsm.BackupTimer{Version: new(fsm.BackupTimer).Version}).Version
var _ *string = &(&fsm.BackupTimer{Schedule: new(fsm.BackupTimer).Schedule}).Schedule
var _ *string = &(&fsm.BackupTimer{TimeZone: new(fsm.BackupTimer).TimeZone}).TimeZone
var _ *tree.WallTime = &(&fsm.BackupTimer{Next: new(fsm.BackupTimer).Next}).Next
var _ *tree.WallTime = &(&fsm.BackupTimer{Last: new(fsm.BackupTimer).Last}).Last
var _ *string = &(&fsm.BackupTimer{Problem: new(fsm.BackupTimer).Problem}).Problem
var _ *tree.WallTime = &(&fsm.BackupTimer{SetAt: new(fsm.BackupTimer).SetAt}).SetAt
var _ *string = &(&fsm.Certificate{Host: new(fsm.Certificate).Host}).Host
var _ *uint64 = &(&fsm.Certificate{Version: new(fsm.Certificate).Version}).Version
var _ *fsm.Sealed = &(&fsm.Certificate{Pair: new(fsm.Certificate).Pair}).Pair
var _ *string = &(&fsm.Certificate{Issuer: new(fsm.Certificate).Issuer}).Issuer
var _ *int64 = &(&fsm.Certificate{NotBefore: new(fsm.Certificate).NotBefore}).NotBefore
var _ *int64 = &(&fsm.Certificate{NotAfter: new(fsm.Certificate).NotAfter}).NotAfter
var _ *int64 = &(&fsm.Certificate{RenewAt: new(fsm.Certificate).RenewAt}).RenewAt
var _ *int64 = &(&fsm.Certificate{NextAttempt: new(fsm.Certificate).NextAttempt}).NextAttempt
var _ *int = &(&fsm.Certificate{Attempts: new(fsm.Certificate).Attempts}).Attempts
var _ *string = &(&fsm.Certificate{Error: new(fsm.Certificate).Error}).Error
var _ **fsm.NetworkChange = &(&fsm.Command{Network: new(fsm.Command).Network}).Network
var _ **fsm.BackupChange = &(&fsm.Command{Backup: new(fsm.Command).Backup}).Backup
var _ **fsm.SitesChange = &(&fsm.Command{Sites: new(fsm.Command).Sites}).Sites
var _ = &(&fsm.Command{Mirror: new(fsm.Command).Mirror}).Mirror
var _ *string = &(&fsm.ContainerNetwork{Range: new(fsm.ContainerNetwork).Range}).Range
var _ *int = &(&fsm.ContainerNetwork{Blocks: new(fsm.ContainerNetwork).Blocks}).Blocks
var _ *[]string = &(&fsm.ContainerNetwork{Owners: new(fsm.ContainerNetwork).Owners}).Owners
var _ func(*fsm.Machine, func(node string) string, func(node string) bool) = (*fsm.Machine).SetStoreChecks
var _ = isComparable[fsm.NetworkChange]
var _ *string = &(&fsm.NetworkChange{Range: new(fsm.NetworkChange).Range}).Range
var _ *int = &(&fsm.NetworkChange{Blocks: new(fsm.NetworkChange).Blocks}).Blocks
var _ *string = &(&fsm.NetworkChange{Node: new(fsm.NetworkChange).Node}).Node
var _ *uint64 = &(&fsm.Restore{Number: new(fsm.Restore).Number}).Number
var _ *[]string = &(&fsm.Restore{Volumes: new(fsm.Restore).Volumes}).Volumes
var _ *tree.WallTime = &(&fsm.Restore{At: new(fsm.Restore).At}).At
var _ *uint64 = &(&fsm.Restore{Copy: new(fsm.Restore).Copy}).Copy
var _ *[]string = &(&fsm.Restore{Snapshots: new(fsm.Restore).Snapshots}).Snapshots
var _ **tree.Backup = &(&fsm.Restore{Settings: new(fsm.Restore).Settings}).Settings
var _ *string = &(&fsm.Restore{By: new(fsm.Restore).By}).By
var _ *string = &(&fsm.Restore{Request: new(fsm.Restore).Request}).Request
var _ *int64 = &(&fsm.Restore{Bytes: new(fsm.Restore).Bytes}).Bytes
var _ *[]string = &(&fsm.Restore{ToStart: new(fsm.Restore).ToStart}).ToStart
var _ *bool = &(&fsm.Restore{Ended: new(fsm.Restore).Ended}).Ended
var _ *string = &(&fsm.Restore{Failure: new(fsm.Restore).Failure}).Failure
var _ *fsm.Sealed = &(&fsm.SiteKey{Private: new(fsm.SiteKey).Private}).Private
var _ *string = &(&fsm.SiteKey{Public: new(fsm.SiteKey).Public}).Public
var _ = &(&fsm.Sites{Settings: new(fsm.Sites).Settings}).Settings
var _ *fsm.SiteKey = &(&fsm.Sites{Account: new(fsm.Sites).Account}).Account
var _ *fsm.SiteKey = &(&fsm.Sites{CA: new(fsm.Sites).CA}).CA
var _ *[]fsm.Certificate = &(&fsm.Sites{Certificates: new(fsm.Sites).Certificates}).Certificates
var _ func(*fsm.Sites, string) fsm.Certificate = (*fsm.Sites).Certificate
var _ = isComparable[fsm.SitesChange]
var _ = &(&fsm.SitesChange{Settings: new(fsm.SitesChange).Settings}).Settings
var _ **fsm.SiteKey = &(&fsm.SitesChange{Account: new(fsm.SitesChange).Account}).Account
var _ **fsm.SiteKey = &(&fsm.SitesChange{CA: new(fsm.SitesChange).CA}).CA
var _ **fsm.Certificate = &(&fsm.SitesChange{Put: new(fsm.SitesChange).Put}).Put
var _ *string = &(&fsm.SitesChange{Remove: new(fsm.SitesChange).Remove}).Remove
var _ *string = &(&fsm.SitesChange{Renew: new(fsm.SitesChange).Renew}).Renew
var _ **tree.FailUpdate = &(&fsm.SitesChange{Fail: new(fsm.SitesChange).Fail}).Fail
var _ func(fsm.View) []fsm.BackupCopy = (fsm.View).BackupCopies
var _ func(fsm.View, string) fsm.BackupJob = (fsm.View).BackupJob
var _ func(fsm.View) []fsm.BackupJob = (fsm.View).BackupJobs
var _ func(fsm.View, fsm.Volume) (fsm.BackupCopy, bool) = (fsm.View).BackupOf
var _ func(fsm.View, string) (fsm.BackupSet, bool) = (fsm.View).BackupSet
var _ func(fsm.View, string) (fsm.BackupSet, bool) = (fsm.View).BackupSetOf
var _ func(fsm.View) []fsm.BackupSet = (fsm.View).BackupSets
var _ func(fsm.View, string) []string = (fsm.View).BackupsUsingSecret
var _ func(fsm.View) fsm.ContainerNetwork = (fsm.View).ContainerNetwork
var _ func(fsm.View, fsm.Volume) int64 = (fsm.View).DueMirrorSize
var _ func(fsm.View, []string) []fsm.Volume = (fsm.View).ExistingVolumes
var _ func(fsm.View, fsm.Volume) bool = (fsm.View).IsConversionDue
var _ func(fsm.View, fsm.Volume) bool = (fsm.View).IsFailoverDue
var _ func(fsm.View, string) bool = (fsm.View).IsStoreFull
var _ = (fsm.View).MirrorHost
var _ = (fsm.View).MirrorHosts
var _ func(fsm.View, fsm.Transfer, string) bool = (fsm.View).MustStopForRestore
var _ func(fsm.View, uint64) (fsm.Restore, bool) = (fsm.View).Restore
var _ func(fsm.View) []fsm.Restore = (fsm.View).Restores
var _ = (fsm.View).Routes
var _ func(fsm.View, *fsm.VolumeGroup) string = (fsm.View).RunningJobOf
var _ func(fsm.View) fsm.Sites = (fsm.View).Sites
var _ func(fsm.View, string) *fsm.VolumeGroup = (fsm.View).VolumeGroup
var _ func(fsm.View, string) *fsm.VolumeGroup = (fsm.View).VolumeGroupOf
var _ func(fsm.View, string) []fsm.Volume = (fsm.View).VolumesMovingWith
var _ func(fsm.View, string) (int64, bool) = (fsm.View).WantedMirrorSize
var _ func(fsm.View, fsm.BackupSet) string = (fsm.View).WhatBackupWaitsFor
var _ func(fsm.View, string) string = (fsm.View).WhyNoStore
var _ *uint64 = &(&fsm.Volume{Mark: new(fsm.Volume).Mark}).Mark
var _ *bool = &(&fsm.Volume{AcceptsOlder: new(fsm.Volume).AcceptsOlder}).AcceptsOlder
var _ *tree.WallTime = &(&fsm.Volume{RestoredFrom: new(fsm.Volume).RestoredFrom}).RestoredFrom
var _ = &(&fsm.Volume{Mirror: new(fsm.Volume).Mirror}).Mirror
var _ func(fsm.Volume, fsm.Transfer) bool = (fsm.Volume).IsReleasedFor
var _ *[]fsm.VolumeMark = &(&fsm.VolumeChange{Marks: new(fsm.VolumeChange).Marks}).Marks
var _ *[]string = &(&fsm.VolumeGroup{Volumes: new(fsm.VolumeGroup).Volumes}).Volumes
var _ *[]string = &(&fsm.VolumeGroup{Users: new(fsm.VolumeGroup).Users}).Users
var _ func(*fsm.VolumeGroup, string) bool = (*fsm.VolumeGroup).IsShared
var _ = isComparable[fsm.VolumeMark]
var _ *string = &(&fsm.VolumeMark{Name: new(fsm.VolumeMark).Name}).Name
var _ *uint64 = &(&fsm.VolumeMark{Generation: new(fsm.VolumeMark).Generation}).Generation
var _ *uint64 = &(&fsm.VolumeMark{Mark: new(fsm.VolumeMark).Mark}).Mark
var _ func(fsm.VolumeOp) fsm.Need = (fsm.VolumeOp).NeedsLevel
var _ func(string, string) []string = keeper.ListRestartsByUpgrade
var _ *bool = &(&link.Address{WasReady: new(link.Address).WasReady}).WasReady
var _ *time.Duration = &(&link.Address{DefaultDrain: new(link.Address).DefaultDrain}).DefaultDrain
var _ *bool = &(&link.Address{HasURL: new(link.Address).HasURL}).HasURL
var _ func(*link.Address) tree.Need = (*link.Address).NeedsLevel
var _ *[]string = &(&link.Addresses{Containers: new(link.Addresses).Containers}).Containers
var _ *bool = &(&link.Backend{Outdated: new(link.Backend).Outdated}).Outdated
var _ = &(&link.PortsDown{Network: new(link.PortsDown).Network}).Network
var _ = &(&link.PortsDown{Sites: new(link.PortsDown).Sites}).Sites
var _ = &(&link.PortsDown{Certificates: new(link.PortsDown).Certificates}).Certificates
var _ = &(&link.PortsUp{Network: new(link.PortsUp).Network}).Network
var _ **metrics.Family = &metrics.CertificateExpiry
var _ **metrics.Family = &metrics.HTTPLatency
var _ **metrics.Family = &metrics.HTTPRequests
var _ **metrics.Family = &metrics.VolumeProtected
var _ func(*metrics.Writer, *metrics.Family, [13]int64, float64, ...string) = (*metrics.Writer).Buckets
var _ *string = &(&node.Options{ContainerRange: new(node.Options).ContainerRange}).ContainerRange
var _ *string = &(&node.Settings{ContainerRange: new(node.Settings).ContainerRange}).ContainerRange
var _ *bool = &(&placement.Node{CanMirror: new(placement.Node).CanMirror}).CanMirror
var _ *string = &(&relay.Node{RequestLog: new(relay.Node).RequestLog}).RequestLog
var _ = &(&relay.Report{Network: new(relay.Report).Network}).Network
var _ *string = &(&relay.Request{Open: new(relay.Request).Open}).Open
var _ = &(&relay.Request{Sites: new(relay.Request).Sites}).Sites
var _ *time.Duration = &(&relay.Run{DefaultDrain: new(relay.Run).DefaultDrain}).DefaultDrain
var _ = &(&relay.Update{Network: new(relay.Update).Network}).Network
var _ = &(&relay.Usage{Sites: new(relay.Usage).Sites}).Sites
var _ func(*relay_control.Controller, tree.Ref) = (*relay_control.Controller).EndDrain
var _ func(*relay_control.Controller, string, *tree.Container) bool = (*relay_control.Controller).PrepareContainer
var _ = (relay_system.Machine).ContainerNetwork
var _ = (relay_system.Machine).Containers
var _ func(*runner.Keeper, string) = (*runner.Keeper).RefuseDowngrade
var _ = (*runner.Runner).Bundles
var _ func(*runner.Runner) error = (*runner.Runner).CheckCanFreeze
var _ = (*runner.Runner).ContainerNetwork
var _ = (*runner.Runner).Containers
var _ func(*runner.Runner) <-chan time.Duration = (*runner.Runner).Downgrades
var _ func(*runner.Runner, context.Context, []string, time.Duration) (func() (held bool), error) = (*runner.Runner).FreezeVolumes
var _ func(*runner.Runner, context.Context) error = (*runner.Runner).TryContainer
var _ *bool = &(&runner.Spec{LeaseOnly: new(runner.Spec).LeaseOnly}).LeaseOnly
var _ func(*supervisor.Tree, func(worker tree.Ref, since time.Duration, policy tree.UpdatePolicy)) = (*supervisor.Tree).EachTrial
var _ = (*supervisor.Tree).FormerRoutes
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).HasFailed
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).IsStoppedByOperator
var _ = (*supervisor.Tree).Routes
var _ func(*supervisor.Tree, string) ([]string, []string) = (*supervisor.Tree).SharedVolumes
var _ func(*supervisor.Tree, string) string = (*supervisor.Tree).WhyCannotMoveNow
var _ func(*tree.Address) tree.Need = (*tree.Address).NeedsLevel
var _ *string = &(&tree.Backup{Schedule: new(tree.Backup).Schedule}).Schedule
var _ *string = &(&tree.Backup{TimeZone: new(tree.Backup).TimeZone}).TimeZone
var _ *time.Duration = &(&tree.Backup{MaxPause: new(tree.Backup).MaxPause}).MaxPause
var _ *string = &(&tree.Backup{To: new(tree.Backup).To}).To
var _ *time.Duration = &(&tree.Backup{Keep: new(tree.Backup).Keep}).Keep
var _ *map[string]string = &(&tree.Backup{Env: new(tree.Backup).Env}).Env
var _ *map[string]string = &(&tree.Backup{SecretEnv: new(tree.Backup).SecretEnv}).SecretEnv
var _ func(*tree.Backup) []string = (*tree.Backup).UsesSecrets
var _ **tree.Backup = &(&tree.ChildSpec{Backup: new(tree.ChildSpec).Backup}).Backup
var _ *[]tree.Site = &(&tree.ChildSpec{Sites: new(tree.ChildSpec).Sites}).Sites
var _ func(*tree.ChildSpec, bool) string = (*tree.ChildSpec).SeveralInstancesConflict
var _ *bool = &(&tree.Container{ExposeInside: new(tree.Container).ExposeInside}).ExposeInside
var _ *bool = &(&tree.Container{Init: new(tree.Container).Init}).Init
var _ *bool = &(&tree.Container{SignalsFirst: new(tree.Container).SignalsFirst}).SignalsFirst
var _ *map[string]tree.FileAccess = &(&tree.Container{SecretAccess: new(tree.Container).SecretAccess}).SecretAccess
var _ = isComparable[tree.FailUpdate]
var _ *tree.Ref = &(&tree.FailUpdate{Ref: new(tree.FailUpdate).Ref}).Ref
var _ *string = &(&tree.FailUpdate{URL: new(tree.FailUpdate).URL}).URL
var _ *int = &(&tree.FailUpdate{Errors: new(tree.FailUpdate).Errors}).Errors
var _ *int = &(&tree.FailUpdate{Requests: new(tree.FailUpdate).Requests}).Requests
var _ *int = &(&tree.FailUpdate{Usual: new(tree.FailUpdate).Usual}).Usual
var _ = isComparable[tree.FileAccess]
var _ *string = &(&tree.FileAccess{Owner: new(tree.FileAccess).Owner}).Owner
var _ *string = &(&tree.FileAccess{Group: new(tree.FileAccess).Group}).Group
var _ *int = &(&tree.FileAccess{Mode: new(tree.FileAccess).Mode}).Mode
var _ *bool = &(&tree.Order{LeaseOnly: new(tree.Order).LeaseOnly}).LeaseOnly
var _ *bool = &(&tree.Port{OnceListening: new(tree.Port).OnceListening}).OnceListening
var _ *time.Duration = &(&tree.Port{Drain: new(tree.Port).Drain}).Drain
var _ func(tree.Port) tree.Need = (tree.Port).NeedsLevel
var _ *int64 = &(&tree.Program{Mirror: new(tree.Program).Mirror}).Mirror
var _ *[]string = &(&tree.Program{Scratch: new(tree.Program).Scratch}).Scratch
var _ *bool = &(&tree.Request{Mirrored: new(tree.Request).Mirrored}).Mirrored
var _ *[]tree.Request = &(&tree.Request{With: new(tree.Request).With}).With
var _ func(tree.Shape, tree.Spec) tree.Spec = (tree.Shape).WithScaledWorkers
var _ *string = &(&tree.Site{Port: new(tree.Site).Port}).Port
var _ *[]string = &(&tree.Site{URLs: new(tree.Site).URLs}).URLs
var _ *[]string = &(&tree.Site{RedirectFrom: new(tree.Site).RedirectFrom}).RedirectFrom
var _ *bool = &(&tree.Site{StripPath: new(tree.Site).StripPath}).StripPath
var _ *string = &(&tree.Site{Certificate: new(tree.Site).Certificate}).Certificate
var _ *[]string = &(&tree.Site{Allow: new(tree.Site).Allow}).Allow
var _ *bool = &(&tree.Site{HTTP2: new(tree.Site).HTTP2}).HTTP2
var _ func(*tree.Spec) map[string]*tree.Backup = (*tree.Spec).BackupsByVolume
var _ func(*tree.Spec, func(path string, b *tree.Backup)) = (*tree.Spec).EachBackup
var _ func(*tree.Spec) (string, string) = (*tree.Spec).FindBackupConflict
var _ = (*tree.Spec).Routes
var _ *int = &(&tree.UpdatePolicy{MaxErrors: new(tree.UpdatePolicy).MaxErrors}).MaxErrors
var _ *bool = &(&tree.Volume{Shared: new(tree.Volume).Shared}).Shared
var _ *bool = &(&tree.Volume{ReadOnly: new(tree.Volume).ReadOnly}).ReadOnly
var _ *string = &(&tree.Volume{Subfolder: new(tree.Volume).Subfolder}).Subfolder
var _ *uint64 = &(&tree.Volume{Mark: new(tree.Volume).Mark}).Mark
var _ = &(&view.NodeReport{Disks: new(view.NodeReport).Disks}).Disks
var _ = &(&view.NodeReport{Network: new(view.NodeReport).Network}).Network
var _ = &(&view.NodeReport{Notices: new(view.NodeReport).Notices}).Notices
var _ = &(&view.NodeReport{Traffic: new(view.NodeReport).Traffic}).Traffic
var _ *[]string = &(&view.StoreReport{Older: new(view.StoreReport).Older}).Older
var _ *map[string]string = &(&view.StoreReport{Unusable: new(view.StoreReport).Unusable}).Unusable
var _ = &(&view.StoreReport{Orphans: new(view.StoreReport).Orphans}).Orphans
var _ *[]string = &(&view.StoreReport{WentBack: new(view.StoreReport).WentBack}).WentBack

var constantsOfb9f76db3 = []keptConst{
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
	{"cluster_mux.Mirror", cluster_mux.Mirror, cluster_mux.Purpose(8)},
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
	{"fsm.RestoreStarts", fsm.RestoreStarts, fsm.BackupOp("start")},
	{"fsm.RestoreStops", fsm.RestoreStops, fsm.BackupOp("stop")},
	{"fsm.TransferRestore", fsm.TransferRestore, fsm.TransferKind("restore")},
	{"fsm.TypeBackup", fsm.TypeBackup, fsm.Type(31)},
	{"fsm.TypeMirror", fsm.TypeMirror, fsm.Type(33)},
	{"fsm.TypeNetwork", fsm.TypeNetwork, fsm.Type(30)},
	{"fsm.TypeSites", fsm.TypeSites, fsm.Type(32)},
	{"fsm.VolumeAccept", fsm.VolumeAccept, fsm.VolumeOp("accept")},
	{"fsm.VolumeMarks", fsm.VolumeMarks, fsm.VolumeOp("marks")},
	{"keeper_wire.Downgrade", keeper_wire.Downgrade, keeper_wire.Op(76)},
	{"keeper_wire.Freeze", keeper_wire.Freeze, keeper_wire.Op(16)},
	{"keeper_wire.Leases", keeper_wire.Leases, keeper_wire.Op(75)},
	{"keeper_wire.Refuse", keeper_wire.Refuse, keeper_wire.Op(15)},
	{"keeper_wire.SignalsFirst", keeper_wire.SignalsFirst, int(1)},
	{"keeper_wire.Thaw", keeper_wire.Thaw, keeper_wire.Op(17)},
	{"relay.RequestDrainTime", relay.RequestDrainTime, time.Duration(30000000000)},
	{"tree.DefaultMaxErrors", tree.DefaultMaxErrors, int(5)},
	{"tree.DefaultMaxPause", tree.DefaultMaxPause, time.Duration(2000000000)},
	{"tree.LongestPause", tree.LongestPause, time.Duration(300000000000)},
	{"tree.MaxMirror", tree.MaxMirror, int(tree.MaxMirror)},
	{"tree.MinMirror", tree.MinMirror, int(67108864)},
	{"tree.NoErrorLimit", tree.NoErrorLimit, int(-1)},
	{"view.AddressOutdated", view.AddressOutdated, view.Kind("address_outdated")},
	{"view.BackupFailed", view.BackupFailed, view.Kind("backup_failed")},
	{"view.BackupMissing", view.BackupMissing, view.Kind("backup_missing")},
	{"view.BackupOverdue", view.BackupOverdue, view.Kind("backup_overdue")},
	{"view.CertificateExpiring", view.CertificateExpiring, view.Kind("certificate_expiring")},
	{"view.CertificateMissing", view.CertificateMissing, view.Kind("certificate_missing")},
	{"view.ContainersOffline", view.ContainersOffline, view.Kind("containers_offline")},
	{"view.FilesInMemory", view.FilesInMemory, view.Kind("files_in_memory")},
	{"view.NoWireGuard", view.NoWireGuard, view.Kind("no_wireguard")},
	{"view.PeerUnreachable", view.PeerUnreachable, view.Kind("peer_unreachable")},
	{"view.ReplacedDataKept", view.ReplacedDataKept, view.Kind("replaced_data_kept")},
	{"view.SiteFailing", view.SiteFailing, view.Kind("site_failing")},
	{"view.SitesUnserved", view.SitesUnserved, view.Kind("sites_unserved")},
	{"view.StoreUnusable", view.StoreUnusable, view.Kind("store_unusable")},
	{"view.VolumeCopiesDiffer", view.VolumeCopiesDiffer, view.Kind("volume_copies_differ")},
	{"view.VolumeNearlyFull", view.VolumeNearlyFull, view.Kind("volume_nearly_full")},
	{"view.VolumeStuck", view.VolumeStuck, view.Kind("volume_stuck")},
	{"view.VolumeUnprotected", view.VolumeUnprotected, view.Kind("volume_unprotected")},
}

var jsonTagsOfb9f76db3 = []keptTag{
	{(*access.Grant)(nil), "Hosts", "hosts,omitempty"},
	{(*api_apitype.Ask)(nil), "Path", "path"},
	{(*api_apitype.Ask)(nil), "To", "to,omitempty"},
	{(*api_apitype.Ask)(nil), "Why", "why,omitempty"},
	{(*api_apitype.Ask)(nil), "Version", "version,omitempty"},
	{(*api_apitype.Ask)(nil), "Group", "group,omitempty"},
	{(*api_apitype.Ask)(nil), "Rolling", "rolling,omitempty"},
	{(*api_apitype.Ask)(nil), "AtOnce", "at_once,omitempty"},
	{(*api_apitype.Awaited)(nil), "Path", "path"},
	{(*api_apitype.Awaited)(nil), "Why", "why"},
	{(*api_apitype.Awaited)(nil), "Missing", "missing,omitempty"},
	{(*api_apitype.Backup)(nil), "Name", "name"},
	{(*api_apitype.Backup)(nil), "Volume", "volume"},
	{(*api_apitype.Backup)(nil), "At", "at"},
	{(*api_apitype.Backup)(nil), "With", "with,omitempty"},
	{(*api_apitype.Backup)(nil), "Bytes", "bytes"},
	{(*api_apitype.Backup)(nil), "Node", "node,omitempty"},
	{(*api_apitype.Backup)(nil), "Paused", "paused,omitempty"},
	{(*api_apitype.Backup)(nil), "Earlier", "earlier,omitempty"},
	{(*api_apitype.Backup)(nil), "Fault", "fault,omitempty"},
	{(*api_apitype.BackupJob)(nil), "Path", "path"},
	{(*api_apitype.BackupJob)(nil), "Volumes", "volumes"},
	{(*api_apitype.Backups)(nil), "Backups", "backups"},
	{(*api_apitype.Backups)(nil), "Jobs", "jobs"},
	{(*api_apitype.Backups)(nil), "Faults", "faults,omitempty"},
	{(*api_apitype.Blocker)(nil), "Node", "node"},
	{(*api_apitype.Blocker)(nil), "Why", "why"},
	{(*api_apitype.Certificate)(nil), "Secret", "secret,omitempty"},
	{(*api_apitype.Certificate)(nil), "Issuer", "issuer,omitempty"},
	{(*api_apitype.Certificate)(nil), "Expires", "expires,omitzero"},
	{(*api_apitype.Certificate)(nil), "RenewAt", "renew_at,omitzero"},
	{(*api_apitype.Certificate)(nil), "Error", "error,omitempty"},
	{(*api_apitype.Certificate)(nil), "NextAttempt", "next_attempt,omitzero"},
	{(*api_apitype.Changes)(nil), "Apply", "apply,omitempty"},
	{(*api_apitype.Changes)(nil), "Delete", "delete,omitempty"},
	{(*api_apitype.Changes)(nil), "Message", "message,omitempty"},
	{(*api_apitype.Checksum)(nil), "Index", "index"},
	{(*api_apitype.Checksum)(nil), "Agreed", "agreed"},
	{(*api_apitype.Checksum)(nil), "Verdict", "verdict"},
	{(*api_apitype.ChildPage)(nil), "Total", "total"},
	{(*api_apitype.ChildPage)(nil), "Rows", "rows"},
	{(*api_apitype.ChildPage)(nil), "Of", "of,omitempty"},
	{(*api_apitype.ChildRow)(nil), "Child", "child"},
	{(*api_apitype.ChildRow)(nil), "Severity", "severity,omitempty"},
	{(*api_apitype.ChildRow)(nil), "Running", "running"},
	{(*api_apitype.ChildRow)(nil), "Wanted", "wanted"},
	{(*api_apitype.ChildRow)(nil), "CPU", "cpu,omitempty"},
	{(*api_apitype.ChildRow)(nil), "Memory", "memory,omitempty"},
	{(*api_apitype.ChildRow)(nil), "MemoryLimit", "memory_limit,omitempty"},
	{(*api_apitype.ChildRow)(nil), "Restarts", "restarts_last_hour,omitempty"},
	{(*api_apitype.ChildRow)(nil), "Pool", "pool,omitempty"},
	{(*api_apitype.ChildRow)(nil), "Rollout", "rollout,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Path", "path"},
	{(*api_apitype.ChildStatus)(nil), "Supervisor", "supervisor,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Exclusive", "exclusive,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Strategy", "strategy,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Status", "status"},
	{(*api_apitype.ChildStatus)(nil), "Node", "node"},
	{(*api_apitype.ChildStatus)(nil), "Epoch", "epoch"},
	{(*api_apitype.ChildStatus)(nil), "PID", "pid"},
	{(*api_apitype.ChildStatus)(nil), "Restarts", "restarts"},
	{(*api_apitype.ChildStatus)(nil), "Moves", "moves"},
	{(*api_apitype.ChildStatus)(nil), "Since", "since,omitzero"},
	{(*api_apitype.ChildStatus)(nil), "Reason", "reason"},
	{(*api_apitype.ChildStatus)(nil), "Budget", "budget,omitzero"},
	{(*api_apitype.ChildStatus)(nil), "Ports", "ports,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Job", "job,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Nowhere", "nowhere,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Turn", "turn,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Revision", "revision,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Image", "image,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "NotReady", "not_ready,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Extra", "extra,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Planned", "planned,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "WaitsFor", "waits_for,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "RestartFailed", "restart_failed,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Says", "says,omitempty"},
	{(*api_apitype.ChildStatus)(nil), "Paused", "paused,omitempty"},
	{(*api_apitype.ClientWaits)(nil), "Port", "port"},
	{(*api_apitype.ClientWaits)(nil), "Of", "of"},
	{(*api_apitype.ClientWaits)(nil), "Hold", "hold"},
	{(*api_apitype.ClientWaits)(nil), "Waits", "waits"},
	{(*api_apitype.ClientWaits)(nil), "Warning", "warning,omitempty"},
	{(*api_apitype.ClusterStatus)(nil), "ID", "id"},
	{(*api_apitype.ClusterStatus)(nil), "Leader", "leader"},
	{(*api_apitype.ClusterStatus)(nil), "Term", "term"},
	{(*api_apitype.ClusterStatus)(nil), "Index", "index"},
	{(*api_apitype.ClusterStatus)(nil), "Generation", "generation"},
	{(*api_apitype.ClusterStatus)(nil), "Checksum", "checksum"},
	{(*api_apitype.ClusterStatus)(nil), "Paced", "paced,omitempty"},
	{(*api_apitype.ClusterStatus)(nil), "Level", "level"},
	{(*api_apitype.ClusterStatus)(nil), "Upgrade", "upgrade,omitempty"},
	{(*api_apitype.ClusterStatus)(nil), "Undecided", "undecided,omitempty"},
	{(*api_apitype.ClusterStatus)(nil), "AsOf", "as_of,omitzero"},
	{(*api_apitype.ClusterStatus)(nil), "Open", "open,omitempty"},
	{(*api_apitype.ClusterStatus)(nil), "Lock", "lock,omitempty"},
	{(*api_apitype.Copy)(nil), "Lacks", "lacks,omitempty"},
	{(*api_apitype.Copy)(nil), "Silent", "silent,omitempty"},
	{(*api_apitype.Done)(nil), "Index", "index"},
	{(*api_apitype.Done)(nil), "Message", "message"},
	{(*api_apitype.Done)(nil), "Revision", "revision,omitempty"},
	{(*api_apitype.Done)(nil), "Siblings", "siblings,omitempty"},
	{(*api_apitype.Done)(nil), "Unchanged", "unchanged,omitempty"},
	{(*api_apitype.Drain)(nil), "Force", "force,omitempty"},
	{(*api_apitype.Enrolled)(nil), "Cluster", "cluster"},
	{(*api_apitype.Enrolled)(nil), "Profile", "profile"},
	{(*api_apitype.Enrolled)(nil), "Keys", "keys"},
	{(*api_apitype.Enrollment)(nil), "Secret", "secret"},
	{(*api_apitype.Enrollment)(nil), "Name", "name"},
	{(*api_apitype.Enrollment)(nil), "Public", "public"},
	{(*api_apitype.Epoch)(nil), "Path", "path"},
	{(*api_apitype.Epoch)(nil), "Epoch", "epoch"},
	{(*api_apitype.Epoch)(nil), "Generation", "generation"},
	{(*api_apitype.Epoch)(nil), "Fence", "fence"},
	{(*api_apitype.Epoch)(nil), "Node", "node"},
	{(*api_apitype.Epoch)(nil), "Status", "status"},
	{(*api_apitype.Epoch)(nil), "Exclusive", "exclusive"},
	{(*api_apitype.Event)(nil), "Index", "index"},
	{(*api_apitype.Event)(nil), "N", "n"},
	{(*api_apitype.Event)(nil), "At", "at"},
	{(*api_apitype.Event)(nil), "Kind", "kind"},
	{(*api_apitype.Event)(nil), "Path", "path,omitempty"},
	{(*api_apitype.Event)(nil), "Node", "node,omitempty"},
	{(*api_apitype.Event)(nil), "Verdict", "verdict,omitempty"},
	{(*api_apitype.Event)(nil), "Sentence", "sentence"},
	{(*api_apitype.Event)(nil), "Decision", "decision,omitempty"},
	{(*api_apitype.Event)(nil), "Tree", "tree,omitempty"},
	{(*api_apitype.Exec)(nil), "Path", "path"},
	{(*api_apitype.Exec)(nil), "Epoch", "epoch"},
	{(*api_apitype.Exec)(nil), "Command", "command"},
	{(*api_apitype.Exec)(nil), "Terminal", "terminal,omitempty"},
	{(*api_apitype.Exec)(nil), "User", "user,omitempty"},
	{(*api_apitype.Exec)(nil), "NewContainer", "new_container,omitempty"},
	{(*api_apitype.ExecTarget)(nil), "Path", "path"},
	{(*api_apitype.ExecTarget)(nil), "Epoch", "epoch"},
	{(*api_apitype.ExecTarget)(nil), "Node", "node"},
	{(*api_apitype.ExecTarget)(nil), "Ready", "ready"},
	{(*api_apitype.ExecTerminal)(nil), "Type", "type,omitempty"},
	{(*api_apitype.ExecTerminal)(nil), "Columns", "columns"},
	{(*api_apitype.ExecTerminal)(nil), "Rows", "rows"},
	{(*api_apitype.Explained)(nil), "Path", "path"},
	{(*api_apitype.Explained)(nil), "Exclusive", "exclusive"},
	{(*api_apitype.Explained)(nil), "By", "by,omitempty"},
	{(*api_apitype.Explained)(nil), "Note", "note,omitempty"},
	{(*api_apitype.Explained)(nil), "Gaps", "gaps"},
	{(*api_apitype.Explained)(nil), "Clients", "clients,omitempty"},
	{(*api_apitype.Explanation)(nil), "Profile", "profile"},
	{(*api_apitype.Explanation)(nil), "Children", "children"},
	{(*api_apitype.FileVersion)(nil), "Number", "version"},
	{(*api_apitype.FileVersion)(nil), "Until", "until,omitempty"},
	{(*api_apitype.FileVersion)(nil), "By", "by,omitempty"},
	{(*api_apitype.FileVersion)(nil), "Changes", "changes,omitempty"},
	{(*api_apitype.FileVersion)(nil), "Changed", "changed,omitempty"},
	{(*api_apitype.FileVersion)(nil), "Details", "details,omitempty"},
	{(*api_apitype.FileVersion)(nil), "AppliedAt", "applied_at,omitzero"},
	{(*api_apitype.FileVersion)(nil), "AppliedBy", "applied_by,omitempty"},
	{(*api_apitype.FileVersion)(nil), "Message", "message,omitempty"},
	{(*api_apitype.FileVersion)(nil), "Rollback", "rollback,omitempty"},
	{(*api_apitype.FileVersion)(nil), "Restores", "restores,omitempty"},
	{(*api_apitype.FileVersion)(nil), "Reason", "reason,omitempty"},
	{(*api_apitype.FileVersion)(nil), "Unfinished", "unfinished,omitempty"},
	{(*api_apitype.Gap)(nil), "Fault", "fault"},
	{(*api_apitype.Gap)(nil), "Longest", "longest"},
	{(*api_apitype.Gap)(nil), "Terms", "terms,omitempty"},
	{(*api_apitype.Gap)(nil), "Note", "note,omitempty"},
	{(*api_apitype.GapTerm)(nil), "Time", "time"},
	{(*api_apitype.GapTerm)(nil), "What", "what"},
	{(*api_apitype.Grant)(nil), "Role", "role"},
	{(*api_apitype.Grant)(nil), "Tree", "tree,omitempty"},
	{(*api_apitype.Grant)(nil), "As", "as,omitempty"},
	{(*api_apitype.Grant)(nil), "Hosts", "hosts,omitempty"},
	{(*api_apitype.Grant)(nil), "Local", "local,omitempty"},
	{(*api_apitype.Grant)(nil), "From", "from,omitempty"},
	{(*api_apitype.Grant)(nil), "For", "for,omitempty"},
	{(*api_apitype.Grant)(nil), "Print", "print,omitempty"},
	{(*api_apitype.GrantStatus)(nil), "Name", "name"},
	{(*api_apitype.GrantStatus)(nil), "Role", "role"},
	{(*api_apitype.GrantStatus)(nil), "Tree", "tree,omitempty"},
	{(*api_apitype.GrantStatus)(nil), "As", "as,omitempty"},
	{(*api_apitype.GrantStatus)(nil), "Hosts", "hosts,omitempty"},
	{(*api_apitype.GrantStatus)(nil), "Local", "local,omitempty"},
	{(*api_apitype.GrantStatus)(nil), "From", "from,omitempty"},
	{(*api_apitype.GrantStatus)(nil), "By", "by,omitempty"},
	{(*api_apitype.GrantStatus)(nil), "Invited", "invited,omitempty"},
	{(*api_apitype.GrantStatus)(nil), "Until", "until,omitzero"},
	{(*api_apitype.GrantStatus)(nil), "Used", "used,omitzero"},
	{(*api_apitype.Granted)(nil), "Name", "name"},
	{(*api_apitype.Granted)(nil), "Message", "message"},
	{(*api_apitype.Granted)(nil), "Cluster", "cluster"},
	{(*api_apitype.Granted)(nil), "Invitation", "invitation,omitempty"},
	{(*api_apitype.Granted)(nil), "Within", "within,omitempty"},
	{(*api_apitype.Granted)(nil), "Credential", "credential,omitempty"},
	{(*api_apitype.Granted)(nil), "CA", "ca,omitempty"},
	{(*api_apitype.Granted)(nil), "Addresses", "addresses"},
	{(*api_apitype.Grants)(nil), "Closed", "closed"},
	{(*api_apitype.Grants)(nil), "CA", "ca,omitempty"},
	{(*api_apitype.Grants)(nil), "Addresses", "addresses"},
	{(*api_apitype.Grants)(nil), "Grants", "grants"},
	{(*api_apitype.Grants)(nil), "Strangers", "strangers,omitempty"},
	{(*api_apitype.Hash)(nil), "Index", "index"},
	{(*api_apitype.Hash)(nil), "Hash", "hash"},
	{(*api_apitype.Health)(nil), "Status", "status"},
	{(*api_apitype.Health)(nil), "Node", "node"},
	{(*api_apitype.Health)(nil), "Leader", "leader"},
	{(*api_apitype.Health)(nil), "Leads", "leads"},
	{(*api_apitype.Health)(nil), "Index", "index"},
	{(*api_apitype.JobAttempt)(nil), "Number", "number"},
	{(*api_apitype.JobAttempt)(nil), "Node", "node"},
	{(*api_apitype.JobAttempt)(nil), "Epoch", "epoch"},
	{(*api_apitype.JobRun)(nil), "Number", "number"},
	{(*api_apitype.JobRun)(nil), "Status", "status"},
	{(*api_apitype.JobRun)(nil), "Due", "due,omitzero"},
	{(*api_apitype.JobRun)(nil), "By", "by,omitempty"},
	{(*api_apitype.JobRun)(nil), "Args", "args,omitempty"},
	{(*api_apitype.JobRun)(nil), "Started", "started,omitzero"},
	{(*api_apitype.JobRun)(nil), "Ended", "ended,omitzero"},
	{(*api_apitype.JobRun)(nil), "ExitCode", "exit_code,omitempty"},
	{(*api_apitype.JobRun)(nil), "Signal", "signal,omitempty"},
	{(*api_apitype.JobRun)(nil), "Reason", "reason,omitempty"},
	{(*api_apitype.JobRun)(nil), "Attempts", "attempts,omitempty"},
	{(*api_apitype.JobRun)(nil), "Volumes", "volumes,omitempty"},
	{(*api_apitype.JobStatus)(nil), "Schedule", "schedule"},
	{(*api_apitype.JobStatus)(nil), "TimeZone", "time_zone,omitempty"},
	{(*api_apitype.JobStatus)(nil), "NextRun", "next_run,omitzero"},
	{(*api_apitype.JobStatus)(nil), "Problem", "problem,omitempty"},
	{(*api_apitype.JobStatus)(nil), "Skipped", "skipped,omitempty"},
	{(*api_apitype.JobStatus)(nil), "Runs", "runs"},
	{(*api_apitype.Lack)(nil), "Path", "path"},
	{(*api_apitype.Lack)(nil), "Why", "why"},
	{(*api_apitype.Leave)(nil), "Lose", "lose,omitempty"},
	{(*api_apitype.Leaving)(nil), "Path", "path"},
	{(*api_apitype.Leaving)(nil), "Nowhere", "nowhere,omitempty"},
	{(*api_apitype.Leaving)(nil), "Stays", "stays,omitempty"},
	{(*api_apitype.Leaving)(nil), "Pinned", "pinned,omitempty"},
	{(*api_apitype.Leaving)(nil), "HasVolumes", "has_volumes,omitempty"},
	{(*api_apitype.LogLine)(nil), "Stream", "stream"},
	{(*api_apitype.LogLine)(nil), "Text", "text"},
	{(*api_apitype.LogLine)(nil), "Time", "time,omitzero"},
	{(*api_apitype.LogLine)(nil), "Source", "source,omitempty"},
	{(*api_apitype.LogLine)(nil), "Run", "run,omitempty"},
	{(*api_apitype.LogLine)(nil), "Epoch", "epoch,omitempty"},
	{(*api_apitype.LogLine)(nil), "Event", "event,omitempty"},
	{(*api_apitype.LogLine)(nil), "Partial", "partial,omitempty"},
	{(*api_apitype.LoggedIn)(nil), "Name", "name"},
	{(*api_apitype.LoggedIn)(nil), "Role", "role"},
	{(*api_apitype.LoggedIn)(nil), "Tree", "tree,omitempty"},
	{(*api_apitype.LoggedIn)(nil), "Cluster", "cluster"},
	{(*api_apitype.LoggedIn)(nil), "Addresses", "addresses"},
	{(*api_apitype.Login)(nil), "Invitation", "invitation"},
	{(*api_apitype.Login)(nil), "Hash", "hash"},
	{(*api_apitype.Mistake)(nil), "Message", "message"},
	{(*api_apitype.Mistake)(nil), "Location", "location,omitempty"},
	{(*api_apitype.Mistake)(nil), "Line", "line,omitempty"},
	{(*api_apitype.Mistake)(nil), "Column", "column,omitempty"},
	{(*api_apitype.Mistake)(nil), "Text", "text,omitempty"},
	{(*api_apitype.Mistake)(nil), "Hint", "hint,omitempty"},
	{(*api_apitype.Mistake)(nil), "Path", "path,omitempty"},
	{(*api_apitype.Move)(nil), "Path", "path"},
	{(*api_apitype.Move)(nil), "From", "from"},
	{(*api_apitype.Move)(nil), "To", "to"},
	{(*api_apitype.Network)(nil), "Range", "range,omitempty"},
	{(*api_apitype.Network)(nil), "MaxNodes", "max_nodes,omitempty"},
	{(*api_apitype.Network)(nil), "Nodes", "nodes"},
	{(*api_apitype.NetworkRange)(nil), "Range", "range"},
	{(*api_apitype.NodeBlock)(nil), "Node", "node"},
	{(*api_apitype.NodeBlock)(nil), "Block", "block,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "ID", "id"},
	{(*api_apitype.NodeStatus)(nil), "Name", "name"},
	{(*api_apitype.NodeStatus)(nil), "Address", "address"},
	{(*api_apitype.NodeStatus)(nil), "Status", "status"},
	{(*api_apitype.NodeStatus)(nil), "Voter", "voter"},
	{(*api_apitype.NodeStatus)(nil), "Leader", "leader"},
	{(*api_apitype.NodeStatus)(nil), "Worker", "worker,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Health", "health,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Circuit", "circuit,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Children", "children"},
	{(*api_apitype.NodeStatus)(nil), "Labels", "labels,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Reason", "reason,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Version", "version,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "API", "api,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Replica", "replica,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Paused", "paused,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Behind", "behind,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Copy", "copy,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Upgrade", "upgrade,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "Lacks", "lacks,omitempty"},
	{(*api_apitype.NodeUsage)(nil), "ID", "id"},
	{(*api_apitype.NodeUsage)(nil), "Node", "node"},
	{(*api_apitype.NodeUsage)(nil), "Error", "error,omitempty"},
	{(*api_apitype.NodeUsage)(nil), "Stores", "stores,omitempty"},
	{(*api_apitype.NodeUsage)(nil), "Disks", "disks,omitzero"},
	{(*api_apitype.NodeUsage)(nil), "Network", "network,omitzero"},
	{(*api_apitype.NodeUsage)(nil), "Notices", "notices,omitempty"},
	{(*api_apitype.NodeUsage)(nil), "Traffic", "traffic,omitempty"},
	{(*api_apitype.Notify)(nil), "URL", "url"},
	{(*api_apitype.Notify)(nil), "Format", "format"},
	{(*api_apitype.Notify)(nil), "Dashboard", "dashboard,omitempty"},
	{(*api_apitype.NotifyStatus)(nil), "Format", "format,omitempty"},
	{(*api_apitype.NotifyStatus)(nil), "Origin", "origin,omitempty"},
	{(*api_apitype.NotifyStatus)(nil), "Dashboard", "dashboard,omitempty"},
	{(*api_apitype.NotifyStatus)(nil), "Waiting", "waiting"},
	{(*api_apitype.NotifyStatus)(nil), "Error", "error,omitempty"},
	{(*api_apitype.PauseNode)(nil), "For", "for,omitempty"},
	{(*api_apitype.PauseNode)(nil), "Why", "why,omitempty"},
	{(*api_apitype.Paused)(nil), "Path", "path,omitempty"},
	{(*api_apitype.Paused)(nil), "Node", "node,omitempty"},
	{(*api_apitype.Paused)(nil), "By", "by,omitempty"},
	{(*api_apitype.Paused)(nil), "Why", "why,omitempty"},
	{(*api_apitype.Paused)(nil), "Since", "since"},
	{(*api_apitype.Paused)(nil), "Until", "until,omitempty"},
	{(*api_apitype.Peer)(nil), "ID", "id"},
	{(*api_apitype.Peer)(nil), "Name", "name"},
	{(*api_apitype.Peer)(nil), "Address", "address"},
	{(*api_apitype.Peer)(nil), "Voter", "voter"},
	{(*api_apitype.Peer)(nil), "Leader", "leader"},
	{(*api_apitype.Peer)(nil), "Behind", "behind,omitempty"},
	{(*api_apitype.Plan)(nil), "Tree", "tree"},
	{(*api_apitype.Plan)(nil), "New", "new"},
	{(*api_apitype.Plan)(nil), "Tag", "tag"},
	{(*api_apitype.Plan)(nil), "Changes", "changes"},
	{(*api_apitype.Plan)(nil), "Notes", "notes,omitempty"},
	{(*api_apitype.Plan)(nil), "Refusal", "refusal,omitempty"},
	{(*api_apitype.Port)(nil), "Path", "path"},
	{(*api_apitype.Port)(nil), "Status", "status"},
	{(*api_apitype.Port)(nil), "Backends", "backends"},
	{(*api_apitype.Port)(nil), "Faults", "faults,omitempty"},
	{(*api_apitype.Port)(nil), "Age", "age"},
	{(*api_apitype.Port)(nil), "Clients", "clients,omitempty"},
	{(*api_apitype.PortAddress)(nil), "Name", "name"},
	{(*api_apitype.PortAddress)(nil), "Address", "address"},
	{(*api_apitype.PortAddress)(nil), "Publish", "publish,omitempty"},
	{(*api_apitype.PortAddress)(nil), "Protocol", "protocol"},
	{(*api_apitype.PortBackend)(nil), "Path", "path"},
	{(*api_apitype.PortBackend)(nil), "Node", "node"},
	{(*api_apitype.PortBackend)(nil), "Status", "status"},
	{(*api_apitype.PortClients)(nil), "Open", "open"},
	{(*api_apitype.PortClients)(nil), "Held", "held"},
	{(*api_apitype.Problem)(nil), "Title", "title"},
	{(*api_apitype.Problem)(nil), "Status", "status"},
	{(*api_apitype.Problem)(nil), "Code", "code"},
	{(*api_apitype.Problem)(nil), "Detail", "detail"},
	{(*api_apitype.Problem)(nil), "Errors", "errors,omitempty"},
	{(*api_apitype.Rebalance)(nil), "Path", "path,omitempty"},
	{(*api_apitype.Rebalance)(nil), "DryRun", "dry_run,omitempty"},
	{(*api_apitype.Rebalanced)(nil), "Moves", "moves"},
	{(*api_apitype.Refusal)(nil), "Node", "node"},
	{(*api_apitype.Refusal)(nil), "Reason", "reason"},
	{(*api_apitype.Reload)(nil), "Path", "path"},
	{(*api_apitype.Reloadable)(nil), "Path", "path"},
	{(*api_apitype.Reloadable)(nil), "Runs", "runs"},
	{(*api_apitype.Restore)(nil), "Snapshot", "snapshot"},
	{(*api_apitype.Restore)(nil), "Replace", "replace,omitempty"},
	{(*api_apitype.Restore)(nil), "Secrets", "secrets,omitempty"},
	{(*api_apitype.Restore)(nil), "NotifyURL", "notify_url,omitempty"},
	{(*api_apitype.ResumeNode)(nil), "Why", "why,omitempty"},
	{(*api_apitype.RevisionDiff)(nil), "Tree", "tree"},
	{(*api_apitype.RevisionDiff)(nil), "From", "from"},
	{(*api_apitype.RevisionDiff)(nil), "To", "to"},
	{(*api_apitype.RevisionDiff)(nil), "Changes", "changes"},
	{(*api_apitype.Rollout)(nil), "Status", "status"},
	{(*api_apitype.Rollout)(nil), "Done", "done"},
	{(*api_apitype.Rollout)(nil), "Total", "total"},
	{(*api_apitype.Rollout)(nil), "By", "by,omitempty"},
	{(*api_apitype.Rollout)(nil), "Why", "why,omitempty"},
	{(*api_apitype.Rollout)(nil), "Trying", "trying,omitempty"},
	{(*api_apitype.Rollout)(nil), "Until", "until,omitempty"},
	{(*api_apitype.Rollout)(nil), "Paused", "paused,omitempty"},
	{(*api_apitype.Rollout)(nil), "Canary", "canary,omitempty"},
	{(*api_apitype.Rollout)(nil), "OnlySecrets", "only_secrets,omitempty"},
	{(*api_apitype.Rollout)(nil), "RevertedAt", "reverted_at,omitzero"},
	{(*api_apitype.RunJob)(nil), "Path", "path"},
	{(*api_apitype.RunJob)(nil), "Args", "args,omitempty"},
	{(*api_apitype.Says)(nil), "Path", "path"},
	{(*api_apitype.Says)(nil), "Node", "node"},
	{(*api_apitype.Says)(nil), "PID", "pid"},
	{(*api_apitype.Says)(nil), "Status", "status,omitempty"},
	{(*api_apitype.Says)(nil), "NotReady", "not_ready,omitempty"},
	{(*api_apitype.Says)(nil), "NotEnforced", "not_enforced,omitempty"},
	{(*api_apitype.Says)(nil), "Health", "health,omitempty"},
	{(*api_apitype.Says)(nil), "Severity", "severity,omitempty"},
	{(*api_apitype.Says)(nil), "Reason", "reason,omitempty"},
	{(*api_apitype.Says)(nil), "Hooks", "hooks,omitempty"},
	{(*api_apitype.Says)(nil), "Waiting", "waiting,omitempty"},
	{(*api_apitype.Scale)(nil), "Path", "path"},
	{(*api_apitype.Scale)(nil), "Size", "size"},
	{(*api_apitype.Secret)(nil), "Name", "name"},
	{(*api_apitype.Secret)(nil), "Version", "version"},
	{(*api_apitype.Secret)(nil), "Users", "users"},
	{(*api_apitype.SecretValues)(nil), "Values", "values"},
	{(*api_apitype.Status)(nil), "Cluster", "cluster"},
	{(*api_apitype.Status)(nil), "Nodes", "nodes"},
	{(*api_apitype.Status)(nil), "Trees", "trees"},
	{(*api_apitype.Stranger)(nil), "From", "from"},
	{(*api_apitype.Stranger)(nil), "Last", "last"},
	{(*api_apitype.Stranger)(nil), "Changed", "changed,omitempty"},
	{(*api_apitype.Transfer)(nil), "To", "to,omitempty"},
	{(*api_apitype.TreeStatus)(nil), "Name", "name"},
	{(*api_apitype.TreeStatus)(nil), "Status", "status"},
	{(*api_apitype.TreeStatus)(nil), "Children", "children"},
	{(*api_apitype.TreeStatus)(nil), "Revision", "revision,omitempty"},
	{(*api_apitype.TreeStatus)(nil), "Paused", "paused,omitempty"},
	{(*api_apitype.TreeStatus)(nil), "Rollout", "rollout,omitempty"},
	{(*api_apitype.TreeStatus)(nil), "After", "after,omitempty"},
	{(*api_apitype.TreeStatus)(nil), "WaitsFor", "waits_for,omitempty"},
	{(*api_apitype.URL)(nil), "URL", "url"},
	{(*api_apitype.URL)(nil), "Link", "link"},
	{(*api_apitype.URL)(nil), "Path", "path"},
	{(*api_apitype.URL)(nil), "Port", "port"},
	{(*api_apitype.URL)(nil), "RedirectTo", "redirect_to,omitempty"},
	{(*api_apitype.URL)(nil), "Certificate", "certificate,omitempty"},
	{(*api_apitype.URL)(nil), "Down", "down,omitempty"},
	{(*api_apitype.URL)(nil), "Requests", "requests"},
	{(*api_apitype.URL)(nil), "Errors", "errors"},
	{(*api_apitype.URL)(nil), "P95", "p95"},
	{(*api_apitype.URLs)(nil), "Settings", "settings"},
	{(*api_apitype.URLs)(nil), "PrivateCA", "private_ca,omitempty"},
	{(*api_apitype.URLs)(nil), "URLs", "urls"},
	{(*api_apitype.Upgrade)(nil), "Level", "level"},
	{(*api_apitype.Upgrade)(nil), "In", "in,omitempty"},
	{(*api_apitype.Upgrade)(nil), "Blocked", "blocked,omitempty"},
	{(*api_apitype.Upgrade)(nil), "Held", "held,omitempty"},
	{(*api_apitype.Version)(nil), "Version", "version"},
	{(*api_apitype.Version)(nil), "Go", "go"},
	{(*api_apitype.Version)(nil), "Schema", "schema"},
	{(*api_apitype.Version)(nil), "Level", "level"},
	{(*api_apitype.Volume)(nil), "Name", "name"},
	{(*api_apitype.Volume)(nil), "Node", "node"},
	{(*api_apitype.Volume)(nil), "Status", "status"},
	{(*api_apitype.Volume)(nil), "User", "user,omitempty"},
	{(*api_apitype.Volume)(nil), "EachNode", "each_node,omitempty"},
	{(*api_apitype.Volume)(nil), "Bytes", "bytes,omitempty"},
	{(*api_apitype.Volume)(nil), "Path", "path,omitempty"},
	{(*api_apitype.Volume)(nil), "Since", "since,omitzero"},
	{(*api_apitype.Volume)(nil), "Fault", "fault,omitempty"},
	{(*api_apitype.Volume)(nil), "Stays", "stays,omitempty"},
	{(*api_apitype.Volume)(nil), "AwaitsRetry", "awaits_retry,omitempty"},
	{(*api_apitype.Volume)(nil), "Group", "group,omitempty"},
	{(*api_apitype.Volume)(nil), "Backup", "backup,omitempty"},
	{(*api_apitype.Volume)(nil), "Transfer", "transfer,omitempty"},
	{(*api_apitype.Volume)(nil), "Failure", "failure,omitempty"},
	{(*api_apitype.Volume)(nil), "Mirror", "mirror,omitempty"},
	{(*api_apitype.VolumeFailure)(nil), "Why", "why"},
	{(*api_apitype.VolumeFailure)(nil), "To", "to,omitempty"},
	{(*api_apitype.VolumeFailure)(nil), "At", "at"},
	{(*api_apitype.VolumeFailure)(nil), "Count", "count"},
	{(*api_apitype.VolumeGroup)(nil), "Children", "children"},
	{(*api_apitype.VolumeGroup)(nil), "SharedBy", "shared_by,omitempty"},
	{(*api_apitype.VolumeMirror)(nil), "State", "state"},
	{(*api_apitype.VolumeMirror)(nil), "Size", "size"},
	{(*api_apitype.VolumeMirror)(nil), "Standby", "standby,omitempty"},
	{(*api_apitype.VolumeMirror)(nil), "Percent", "percent,omitempty"},
	{(*api_apitype.VolumeMirror)(nil), "Why", "why,omitempty"},
	{(*api_apitype.VolumeMirror)(nil), "FailedOverFrom", "failed_over_from,omitempty"},
	{(*api_apitype.VolumeMirror)(nil), "ConversionError", "conversion_error,omitempty"},
	{(*api_apitype.VolumeRestore)(nil), "ID", "id"},
	{(*api_apitype.VolumeRestore)(nil), "Volumes", "volumes"},
	{(*api_apitype.VolumeRestore)(nil), "At", "at"},
	{(*api_apitype.VolumeRestore)(nil), "Node", "node,omitempty"},
	{(*api_apitype.VolumeRestore)(nil), "Status", "status"},
	{(*api_apitype.VolumeRestore)(nil), "Failure", "failure,omitempty"},
	{(*api_apitype.VolumeRestore)(nil), "Down", "down,omitempty"},
	{(*api_apitype.VolumeTransfer)(nil), "ID", "id"},
	{(*api_apitype.VolumeTransfer)(nil), "To", "to,omitempty"},
	{(*api_apitype.VolumeTransfer)(nil), "Phase", "phase"},
	{(*api_apitype.VolumeTransfer)(nil), "Pass", "pass,omitempty"},
	{(*api_apitype.VolumeTransfer)(nil), "Done", "done,omitempty"},
	{(*api_apitype.VolumeTransfer)(nil), "Total", "total,omitempty"},
	{(*api_apitype.VolumeTransfer)(nil), "Estimate", "estimate,omitempty"},
	{(*api_apitype.VolumeTransfer)(nil), "Hold", "hold,omitempty"},
	{(*api_apitype.VolumeTransfer)(nil), "Job", "job,omitempty"},
	{(*api_apitype.Waiting)(nil), "Why", "why"},
	{(*api_apitype.Waiting)(nil), "Refusals", "refusals"},
	{(*api_apitype.Why)(nil), "Child", "child"},
	{(*api_apitype.Why)(nil), "Budget", "budget"},
	{(*api_apitype.Why)(nil), "Decisions", "decisions"},
	{(*api_apitype.Why)(nil), "Command", "command,omitempty"},
	{(*api_apitype.Why)(nil), "Dir", "dir,omitempty"},
	{(*api_apitype.Why)(nil), "DecidedAt", "decided_at,omitempty"},
	{(*api_apitype.Why)(nil), "FirstAt", "first_at,omitempty"},
	{(*api_apitype.Why)(nil), "Ports", "ports,omitempty"},
	{(*api_apitype.Why)(nil), "Mirrors", "mirrors,omitempty"},
	{(*api_apitype.Why)(nil), "Waiting", "waiting,omitempty"},
	{(*api_apitype.Why)(nil), "WaitsFor", "waits_for,omitempty"},
	{(*api_apitype.Why)(nil), "HeldUpBy", "held_up_by,omitempty"},
	{(*api_apitype.WorkerTerms)(nil), "Labels", "labels,omitempty"},
	{(*api_apitype.WorkerTerms)(nil), "For", "for,omitempty"},
	{(*api_apitype.WorkerTerms)(nil), "Once", "once,omitempty"},
	{(*api_apitype.WorkerToken)(nil), "Token", "token"},
	{(*doctor.Report)(nil), "CanTryContainer", "can_try_container,omitempty"},
	{(*fsm.VolumeChange)(nil), "Marks", "marks"},
	{(*node.Settings)(nil), "ContainerRange", "container_range,omitempty"},
	{(*relay.Run)(nil), "DefaultDrain", ",omitempty"},
	{(*tree.Backup)(nil), "Schedule", "schedule"},
	{(*tree.Backup)(nil), "TimeZone", "time_zone,omitempty"},
	{(*tree.Backup)(nil), "MaxPause", "max_pause"},
	{(*tree.Backup)(nil), "To", "to,omitempty"},
	{(*tree.Backup)(nil), "Keep", "keep,omitempty"},
	{(*tree.Backup)(nil), "Env", "env,omitempty"},
	{(*tree.Backup)(nil), "SecretEnv", "secret_env,omitempty"},
	{(*tree.ChildSpec)(nil), "Backup", "backup,omitempty"},
	{(*tree.ChildSpec)(nil), "Sites", "sites,omitempty"},
	{(*tree.Container)(nil), "ExposeInside", "expose_inside,omitempty"},
	{(*tree.Container)(nil), "Init", "init,omitempty"},
	{(*tree.Container)(nil), "SignalsFirst", "signals_first,omitempty"},
	{(*tree.Container)(nil), "SecretAccess", "secret_access,omitempty"},
	{(*tree.FailUpdate)(nil), "URL", "url,omitempty"},
	{(*tree.FailUpdate)(nil), "Errors", "errors"},
	{(*tree.FailUpdate)(nil), "Requests", "requests"},
	{(*tree.FailUpdate)(nil), "Usual", "usual"},
	{(*tree.FileAccess)(nil), "Owner", "owner,omitempty"},
	{(*tree.FileAccess)(nil), "Group", "group,omitempty"},
	{(*tree.FileAccess)(nil), "Mode", "mode,omitempty"},
	{(*tree.Order)(nil), "LeaseOnly", "lease_only,omitempty"},
	{(*tree.Port)(nil), "OnceListening", "once_listening,omitempty"},
	{(*tree.Port)(nil), "Drain", "drain,omitempty"},
	{(*tree.Program)(nil), "Mirror", "mirror,omitempty"},
	{(*tree.Program)(nil), "Scratch", "scratch,omitempty"},
	{(*tree.Request)(nil), "Mirrored", "mirrored,omitempty"},
	{(*tree.Request)(nil), "With", "with,omitempty"},
	{(*tree.Site)(nil), "Port", "port"},
	{(*tree.Site)(nil), "URLs", "urls"},
	{(*tree.Site)(nil), "RedirectFrom", "redirect_from,omitempty"},
	{(*tree.Site)(nil), "StripPath", "strip_path,omitempty"},
	{(*tree.Site)(nil), "Certificate", "certificate,omitempty"},
	{(*tree.Site)(nil), "Allow", "allow,omitempty"},
	{(*tree.Site)(nil), "HTTP2", "http2,omitempty"},
	{(*tree.UpdatePolicy)(nil), "MaxErrors", "max_errors,omitempty"},
	{(*tree.Volume)(nil), "Shared", "shared,omitempty"},
	{(*tree.Volume)(nil), "ReadOnly", "read_only,omitempty"},
	{(*tree.Volume)(nil), "Subfolder", "subfolder,omitempty"},
	{(*tree.Volume)(nil), "Mark", "mark,omitempty"},
	{(*view.StoreReport)(nil), "Older", "older,omitempty"},
	{(*view.StoreReport)(nil), "Unusable", "unusable,omitempty"},
	{(*view.StoreReport)(nil), "Orphans", "orphans,omitempty"},
	{(*view.StoreReport)(nil), "WentBack", "went_back,omitempty"},
}

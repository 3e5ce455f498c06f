package api

// This file uses what release 51ca6fd5 has added. Where it does not compile, a name that users
// have is gone or has another type, and must come back: fix the library, never this file.
// Command gen wrote it.

import (
	context "context"
	access "github.com/selfware/selfware/access"
	agent "github.com/selfware/selfware/agent"
	api "github.com/selfware/selfware/api"
	api_client "github.com/selfware/selfware/api/client"
	cluster "github.com/selfware/selfware/cluster"
	cluster_decide "github.com/selfware/selfware/cluster/decide"
	cluster_mux "github.com/selfware/selfware/cluster/mux"
	cluster_raftnet "github.com/selfware/selfware/cluster/raftnet"
	cmd_selfware_node_dev "github.com/selfware/selfware/cmd/selfware-node/dev"
	cmd_selfware_node_importer "github.com/selfware/selfware/cmd/selfware-node/importer"
	cmd_selfware_node_show "github.com/selfware/selfware/cmd/selfware-node/show"
	fsm "github.com/selfware/selfware/fsm"
	jepsen_lite_check "github.com/selfware/selfware/jepsen-lite/check"
	jepsen_lite_history "github.com/selfware/selfware/jepsen-lite/history"
	jepsen_lite_lab "github.com/selfware/selfware/jepsen-lite/lab"
	jepsen_lite_nemesis "github.com/selfware/selfware/jepsen-lite/nemesis"
	jepsen_lite_witness "github.com/selfware/selfware/jepsen-lite/witness"
	jepsen_lite_workload "github.com/selfware/selfware/jepsen-lite/workload"
	keeper_wire "github.com/selfware/selfware/keeper/wire"
	link "github.com/selfware/selfware/link"
	metrics "github.com/selfware/selfware/metrics"
	node "github.com/selfware/selfware/node"
	placement "github.com/selfware/selfware/placement"
	relay "github.com/selfware/selfware/relay"
	relay_control "github.com/selfware/selfware/relay/control"
	relay_sockets "github.com/selfware/selfware/relay/sockets"
	relay_system "github.com/selfware/selfware/relay/system"
	runner "github.com/selfware/selfware/runner"
	runner_logs "github.com/selfware/selfware/runner/logs"
	spec "github.com/selfware/selfware/spec"
	supervisor "github.com/selfware/selfware/supervisor"
	tree "github.com/selfware/selfware/tree"
	usage "github.com/selfware/selfware/usage"
	view "github.com/selfware/selfware/view"
	io "io"
	v2 "math/rand/v2"
	net "net"
	netip "net/netip"
	url "net/url"
	time "time"
)

var _ func(*agent.Agent) bool = (*agent.Agent).AllReported
var _ func(*agent.Agent) (time.Duration, bool) = (*agent.Agent).LeaseAge
var _ func(*agent.Agent, context.Context, tree.Ref) (runner.Spec, error) = (*agent.Agent).RunningSpec
var _ = agent.CheckProgram
var _ = &(&agent.Config{Folders: new(agent.Config).Folders}).Folders
var _ *[]string = &(&agent.Config{Reported: new(agent.Config).Reported}).Reported
var _ *[]string = &(&agent.Config{WaitingStarts: new(agent.Config).WaitingStarts}).WaitingStarts
var _ = &(&agent.Launch{Folders: new(agent.Launch).Folders}).Folders
var _ *string = &(&agent.Launch{Hostname: new(agent.Launch).Hostname}).Hostname
var _ *string = &(&agent.Launch{Hosts: new(agent.Launch).Hosts}).Hosts
var _ *bool = &(&api.Ask{Rolling: new(api.Ask).Rolling}).Rolling
var _ *bool = &(&api.Ask{AtOnce: new(api.Ask).AtOnce}).AtOnce
var _ *string = &(&api.Changes{Message: new(api.Changes).Message}).Message
var _ *int = &(&api.ChildStatus{Revision: new(api.ChildStatus).Revision}).Revision
var _ *string = &(&api.ChildStatus{Image: new(api.ChildStatus).Image}).Image
var _ *string = &(&api.ChildStatus{NotReady: new(api.ChildStatus).NotReady}).NotReady
var _ *bool = &(&api.ChildStatus{Extra: new(api.ChildStatus).Extra}).Extra
var _ *string = &(&api.ChildStatus{Planned: new(api.ChildStatus).Planned}).Planned
var _ *string = &(&api.ChildStatus{WaitsFor: new(api.ChildStatus).WaitsFor}).WaitsFor
var _ *string = &(&api.ChildStatus{RestartFailed: new(api.ChildStatus).RestartFailed}).RestartFailed
var _ = &(&api.Config{Exec: new(api.Config).Exec}).Exec
var _ = &(&api.Config{Shipping: new(api.Config).Shipping}).Shipping
var _ *func(context.Context, fsm.Command, map[string][]byte) (fsm.Result, error) = &(&api.Config{SetSecrets: new(api.Config).SetSecrets}).SetSecrets
var _ *func(context.Context, []byte, map[string][]byte, string) error = &(&api.Config{RestoreWithSecrets: new(api.Config).RestoreWithSecrets}).RestoreWithSecrets
var _ *int = &(&api.Done{Revision: new(api.Done).Revision}).Revision
var _ *[]string = &(&api.Done{Unchanged: new(api.Done).Unchanged}).Unchanged
var _ = isComparable[api.Drain]
var _ *bool = &(&api.Drain{Force: new(api.Drain).Force}).Force
var _ *string = &(&api.Exec{Path: new(api.Exec).Path}).Path
var _ *uint64 = &(&api.Exec{Epoch: new(api.Exec).Epoch}).Epoch
var _ *[]string = &(&api.Exec{Command: new(api.Exec).Command}).Command
var _ **api.ExecTerminal = &(&api.Exec{Terminal: new(api.Exec).Terminal}).Terminal
var _ = isComparable[api.ExecTarget]
var _ *string = &(&api.ExecTarget{Path: new(api.ExecTarget).Path}).Path
var _ *uint64 = &(&api.ExecTarget{Epoch: new(api.ExecTarget).Epoch}).Epoch
var _ *string = &(&api.ExecTarget{Node: new(api.ExecTarget).Node}).Node
var _ *bool = &(&api.ExecTarget{Ready: new(api.ExecTarget).Ready}).Ready
var _ = isComparable[api.ExecTerminal]
var _ *string = &(&api.ExecTerminal{Type: new(api.ExecTerminal).Type}).Type
var _ *uint16 = &(&api.ExecTerminal{Columns: new(api.ExecTerminal).Columns}).Columns
var _ *uint16 = &(&api.ExecTerminal{Rows: new(api.ExecTerminal).Rows}).Rows
var _ *[]string = &(&api.FileVersion{Details: new(api.FileVersion).Details}).Details
var _ *time.Time = &(&api.FileVersion{AppliedAt: new(api.FileVersion).AppliedAt}).AppliedAt
var _ *string = &(&api.FileVersion{AppliedBy: new(api.FileVersion).AppliedBy}).AppliedBy
var _ *string = &(&api.FileVersion{Message: new(api.FileVersion).Message}).Message
var _ *bool = &(&api.FileVersion{Rollback: new(api.FileVersion).Rollback}).Rollback
var _ *int = &(&api.FileVersion{Restores: new(api.FileVersion).Restores}).Restores
var _ *string = &(&api.FileVersion{Reason: new(api.FileVersion).Reason}).Reason
var _ *bool = &(&api.FileVersion{Unfinished: new(api.FileVersion).Unfinished}).Unfinished
var _ *[]string = &(&api.Leave{Lose: new(api.Leave).Lose}).Lose
var _ *bool = &(&api.Leaving{Stays: new(api.Leaving).Stays}).Stays
var _ *bool = &(&api.Leaving{Pinned: new(api.Leaving).Pinned}).Pinned
var _ *bool = &(&api.Leaving{HasVolumes: new(api.Leaving).HasVolumes}).HasVolumes
var _ = isComparable[api.Move]
var _ *string = &(&api.Move{Path: new(api.Move).Path}).Path
var _ *string = &(&api.Move{From: new(api.Move).From}).From
var _ *string = &(&api.Move{To: new(api.Move).To}).To
var _ **view.StoreReport = &(&api.NodeUsage{Stores: new(api.NodeUsage).Stores}).Stores
var _ *string = &(&api.Plan{Refusal: new(api.Plan).Refusal}).Refusal
var _ = isComparable[api.Rebalance]
var _ *string = &(&api.Rebalance{Path: new(api.Rebalance).Path}).Path
var _ *bool = &(&api.Rebalance{DryRun: new(api.Rebalance).DryRun}).DryRun
var _ *api.Done = &(&api.Rebalanced{Done: new(api.Rebalanced).Done}).Done
var _ *[]api.Move = &(&api.Rebalanced{Moves: new(api.Rebalanced).Moves}).Moves
var _ *[]byte = &(&api.Restore{Snapshot: new(api.Restore).Snapshot}).Snapshot
var _ *bool = &(&api.Restore{Replace: new(api.Restore).Replace}).Replace
var _ *map[string][]byte = &(&api.Restore{Secrets: new(api.Restore).Secrets}).Secrets
var _ *string = &(&api.Restore{NotifyURL: new(api.Restore).NotifyURL}).NotifyURL
var _ *string = &(&api.RevisionDiff{Tree: new(api.RevisionDiff).Tree}).Tree
var _ *int = &(&api.RevisionDiff{From: new(api.RevisionDiff).From}).From
var _ *int = &(&api.RevisionDiff{To: new(api.RevisionDiff).To}).To
var _ *[]spec.Change = &(&api.RevisionDiff{Changes: new(api.RevisionDiff).Changes}).Changes
var _ *bool = &(&api.Rollout{Paused: new(api.Rollout).Paused}).Paused
var _ *bool = &(&api.Rollout{Canary: new(api.Rollout).Canary}).Canary
var _ *bool = &(&api.Rollout{OnlySecrets: new(api.Rollout).OnlySecrets}).OnlySecrets
var _ *time.Time = &(&api.Rollout{RevertedAt: new(api.Rollout).RevertedAt}).RevertedAt
var _ func([]byte, string) (string, error) = api.SavedNotifyURL
var _ *string = &(&api.Says{Waiting: new(api.Says).Waiting}).Waiting
var _ *map[string][]byte = &(&api.SecretValues{Values: new(api.SecretValues).Values}).Values
var _ *int = &(&api.TreeStatus{Revision: new(api.TreeStatus).Revision}).Revision
var _ = isComparable[api.Volume]
var _ *string = &(&api.Volume{Name: new(api.Volume).Name}).Name
var _ *string = &(&api.Volume{Node: new(api.Volume).Node}).Node
var _ *string = &(&api.Volume{Status: new(api.Volume).Status}).Status
var _ *string = &(&api.Volume{User: new(api.Volume).User}).User
var _ *bool = &(&api.Volume{EachNode: new(api.Volume).EachNode}).EachNode
var _ *int64 = &(&api.Volume{Bytes: new(api.Volume).Bytes}).Bytes
var _ *string = &(&api.Volume{Path: new(api.Volume).Path}).Path
var _ *time.Time = &(&api.Volume{Since: new(api.Volume).Since}).Since
var _ *string = &(&api.Volume{Fault: new(api.Volume).Fault}).Fault
var _ *string = &(&api.Volume{Stays: new(api.Volume).Stays}).Stays
var _ **api.VolumeTransfer = &(&api.Volume{Transfer: new(api.Volume).Transfer}).Transfer
var _ **api.VolumeFailure = &(&api.Volume{Failure: new(api.Volume).Failure}).Failure
var _ = isComparable[api.VolumeFailure]
var _ *string = &(&api.VolumeFailure{Why: new(api.VolumeFailure).Why}).Why
var _ *string = &(&api.VolumeFailure{To: new(api.VolumeFailure).To}).To
var _ *time.Time = &(&api.VolumeFailure{At: new(api.VolumeFailure).At}).At
var _ *int = &(&api.VolumeFailure{Count: new(api.VolumeFailure).Count}).Count
var _ = isComparable[api.VolumeTransfer]
var _ *uint64 = &(&api.VolumeTransfer{ID: new(api.VolumeTransfer).ID}).ID
var _ *string = &(&api.VolumeTransfer{To: new(api.VolumeTransfer).To}).To
var _ *string = &(&api.VolumeTransfer{Phase: new(api.VolumeTransfer).Phase}).Phase
var _ *int = &(&api.VolumeTransfer{Pass: new(api.VolumeTransfer).Pass}).Pass
var _ *int64 = &(&api.VolumeTransfer{Done: new(api.VolumeTransfer).Done}).Done
var _ *int64 = &(&api.VolumeTransfer{Total: new(api.VolumeTransfer).Total}).Total
var _ *time.Duration = &(&api.VolumeTransfer{Estimate: new(api.VolumeTransfer).Estimate}).Estimate
var _ *time.Duration = &(&api.VolumeTransfer{Hold: new(api.VolumeTransfer).Hold}).Hold
var _ *[]string = &(&api.Why{Command: new(api.Why).Command}).Command
var _ *string = &(&api.Why{Dir: new(api.Why).Dir}).Dir
var _ *[]string = &(&api.Why{HeldUpBy: new(api.Why).HeldUpBy}).HeldUpBy
var _ func(*api_client.Client, context.Context, string, int, int) (api.RevisionDiff, error) = (*api_client.Client).Diff
var _ func(*api_client.Client, context.Context, api.Exec) (io.ReadWriteCloser, error) = (*api_client.Client).Exec
var _ func(*api_client.Client, context.Context, string) (api.ExecTarget, error) = (*api_client.Client).ExecTarget
var _ func(*api_client.Client, context.Context, string, io.Writer) error = (*api_client.Client).ExportVolume
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).ForceDrain
var _ func(*api_client.Client, context.Context, string, io.Reader, api_client.ImportOptions) (api.Done, error) = (*api_client.Client).ImportVolume
var _ func(*api_client.Client, context.Context, string, []string) (api.Done, error) = (*api_client.Client).LeaveAndLose
var _ func(*api_client.Client, context.Context, api.Rebalance) (api.Rebalanced, error) = (*api_client.Client).Rebalance
var _ func(*api_client.Client, context.Context, string) (api.Done, error) = (*api_client.Client).RemoveVolume
var _ func(*api_client.Client, context.Context, api.Ask) (api.Done, error) = (*api_client.Client).Restart
var _ func(*api_client.Client, context.Context, api.Restore) (api.Done, error) = (*api_client.Client).RestoreWithSecrets
var _ func(*api_client.Client, context.Context, map[string][]byte) (api.Done, error) = (*api_client.Client).SetSecrets
var _ func(*api_client.Client, context.Context, string, string, url.Values, string, io.Reader) (io.ReadCloser, error) = (*api_client.Client).Stream
var _ func(*api_client.Client, context.Context) ([]api.Volume, error) = (*api_client.Client).Volumes
var _ func(*api_client.Client, string) *api_client.Client = (*api_client.Client).WithMessage
var _ = isComparable[api_client.ImportOptions]
var _ *string = &(&api_client.ImportOptions{Node: new(api_client.ImportOptions).Node}).Node
var _ *bool = &(&api_client.ImportOptions{Replace: new(api_client.ImportOptions).Replace}).Replace
var _ func(*cluster.Node, context.Context, string, string) (net.Conn, error) = (*cluster.Node).DialStore
var _ func(*cluster.Node, context.Context, string, string, []string) error = (*cluster.Node).LeaveAndLose
var _ func(*cluster.Node, context.Context, []byte, map[string][]byte, string) error = (*cluster.Node).RestoreWithSecrets
var _ func(*cluster.Node, context.Context, fsm.Command, map[string][]byte) (fsm.Result, error) = (*cluster.Node).SetSecrets
var _ = (*cluster.Node).SetShipping
var _ func(*cluster.Node) net.Listener = (*cluster.Node).StoreListener
var _ func([]byte, string) (string, error) = cluster.OpenSavedNotifyURL
var _ func(*cluster_decide.Decider, cluster_decide.FileIndex) = (*cluster_decide.Decider).SetFileIndex
var _ interface {
	HasFiles(string, string, []tree.Files) bool
} = cluster_decide.FileIndex(nil)
var _ cluster_decide.FileIndex = (interface {
	HasFiles(string, string, []tree.Files) bool
})(nil) // users implement it: no method may come
var _ *bool = &(&cluster_decide.Leaving{Stays: new(cluster_decide.Leaving).Stays}).Stays
var _ func(fsm.View, string) []cluster_decide.Rebalance = cluster_decide.ListRebalances
var _ func(fsm.View, string) (string, string) = cluster_decide.NodeForImport
var _ = isComparable[cluster_decide.Rebalance]
var _ *tree.Ref = &(&cluster_decide.Rebalance{Ref: new(cluster_decide.Rebalance).Ref}).Ref
var _ *string = &(&cluster_decide.Rebalance{Child: new(cluster_decide.Rebalance).Child}).Child
var _ *string = &(&cluster_decide.Rebalance{From: new(cluster_decide.Rebalance).From}).From
var _ *string = &(&cluster_decide.Rebalance{To: new(cluster_decide.Rebalance).To}).To
var _ *int = &(&cluster_decide.Rebalance{Sharing: new(cluster_decide.Rebalance).Sharing}).Sharing
var _ *bool = &(&cluster_decide.Rebalance{Automatic: new(cluster_decide.Rebalance).Automatic}).Automatic
var _ *time.Duration = &(&cluster_decide.Rebalance{HeldUntil: new(cluster_decide.Rebalance).HeldUntil}).HeldUntil
var _ func(cluster_decide.Rebalance) fsm.Command = (cluster_decide.Rebalance).Command
var _ func(fsm.View, string) string = cluster_decide.WhyVolumeStays
var _ *func(context.Context, string, string) string = &(&cluster_mux.Dialer{Answer: new(cluster_mux.Dialer).Answer}).Answer
var _ func(*cluster_mux.Dialer, context.Context, string, string, string) (string, error) = (*cluster_mux.Dialer).Ask
var _ func(*cluster_raftnet.Layer, func(net.Conn) bool) bool = (*cluster_raftnet.Layer).HasAccepted
var _ *func() = &(&cluster_raftnet.LayerConfig{Closed: new(cluster_raftnet.LayerConfig).Closed}).Closed
var _ func(*cluster_raftnet.Transport, context.Context) bool = (*cluster_raftnet.Transport).StartElection
var _ *string = &(&cmd_selfware_node_dev.Config{TreePath: new(cmd_selfware_node_dev.Config).TreePath}).TreePath
var _ *int = &(&cmd_selfware_node_importer.Options{Edition: new(cmd_selfware_node_importer.Options).Edition}).Edition
var _ *string = &(&cmd_selfware_node_importer.Result{Warnings: new(cmd_selfware_node_importer.Result).Warnings}).Warnings
var _ = cmd_selfware_node_show.PlanWithFiles
var _ func(io.Writer, api.RevisionDiff, cmd_selfware_node_show.Style) = cmd_selfware_node_show.RevisionDiff
var _ func(time.Duration) string = cmd_selfware_node_show.RoughDuration
var _ func(api.Volume) string = cmd_selfware_node_show.VolumeProgress
var _ func(io.Writer, []api.Volume, cmd_selfware_node_show.Style) = cmd_selfware_node_show.Volumes
var _ *func(string, string, uint64) []string = &(&cmd_selfware_node_show.Wait{LastLinesOfRun: new(cmd_selfware_node_show.Wait).LastLinesOfRun}).LastLinesOfRun
var _ *string = &(&fsm.Command{Message: new(fsm.Command).Message}).Message
var _ *[]fsm.SecretChange = &(&fsm.Command{Secrets: new(fsm.Command).Secrets}).Secrets
var _ **fsm.Exec = &(&fsm.Command{Exec: new(fsm.Command).Exec}).Exec
var _ **fsm.VolumeChange = &(&fsm.Command{Volume: new(fsm.Command).Volume}).Volume
var _ *[]string = &(&fsm.Command{Lose: new(fsm.Command).Lose}).Lose
var _ *tree.CauseKind = &(&fsm.Evict{Cause: new(fsm.Evict).Cause}).Cause
var _ *string = &(&fsm.Evict{To: new(fsm.Evict).To}).To
var _ = isComparable[fsm.Exec]
var _ *string = &(&fsm.Exec{Path: new(fsm.Exec).Path}).Path
var _ *tree.Epoch = &(&fsm.Exec{Epoch: new(fsm.Exec).Epoch}).Epoch
var _ *string = &(&fsm.Exec{Program: new(fsm.Exec).Program}).Program
var _ func(*fsm.Machine, func(node string, ownNetwork bool) string) = (*fsm.Machine).SetImageCheck
var _ func(*fsm.Machine, fsm.Resealed, string, []byte, time.Duration, time.Duration) ([]byte, error) = (*fsm.Machine).SuccessorWith
var _ = isComparable[fsm.MoveFailure]
var _ *string = &(&fsm.MoveFailure{Why: new(fsm.MoveFailure).Why}).Why
var _ *string = &(&fsm.MoveFailure{To: new(fsm.MoveFailure).To}).To
var _ *time.Duration = &(&fsm.MoveFailure{At: new(fsm.MoveFailure).At}).At
var _ *int = &(&fsm.MoveFailure{Count: new(fsm.MoveFailure).Count}).Count
var _ func(*fsm.Node) bool = (*fsm.Node).IsOnlyDraining
var _ *bool = &(&fsm.NodeRef{Force: new(fsm.NodeRef).Force}).Force
var _ *bool = &(&fsm.NodeUp{Reported: new(fsm.NodeUp).Reported}).Reported
var _ = isComparable[fsm.RemovedVolume]
var _ *string = &(&fsm.RemovedVolume{Name: new(fsm.RemovedVolume).Name}).Name
var _ *uint64 = &(&fsm.RemovedVolume{ID: new(fsm.RemovedVolume).ID}).ID
var _ *[]fsm.SecretChange = &(&fsm.Resealed{Secrets: new(fsm.Resealed).Secrets}).Secrets
var _ *fsm.Sealed = &(&fsm.Resealed{NotifyURL: new(fsm.Resealed).NotifyURL}).NotifyURL
var _ *[]string = &(&fsm.Result{Unchanged: new(fsm.Result).Unchanged}).Unchanged
var _ *[]access.Grant = &(&fsm.Saved{Grants: new(fsm.Saved).Grants}).Grants
var _ *fsm.Notify = &(&fsm.Saved{Notify: new(fsm.Saved).Notify}).Notify
var _ *uint64 = &(&fsm.SecretChange{SameAs: new(fsm.SecretChange).SameAs}).SameAs
var _ *uint64 = &(&fsm.Transfer{Generation: new(fsm.Transfer).Generation}).Generation
var _ *fsm.TransferKind = &(&fsm.Transfer{Kind: new(fsm.Transfer).Kind}).Kind
var _ *[]string = &(&fsm.Transfer{Volumes: new(fsm.Transfer).Volumes}).Volumes
var _ *string = &(&fsm.Transfer{From: new(fsm.Transfer).From}).From
var _ *string = &(&fsm.Transfer{To: new(fsm.Transfer).To}).To
var _ *fsm.TransferPhase = &(&fsm.Transfer{Phase: new(fsm.Transfer).Phase}).Phase
var _ *time.Duration = &(&fsm.Transfer{Since: new(fsm.Transfer).Since}).Since
var _ *bool = &(&fsm.Transfer{Drain: new(fsm.Transfer).Drain}).Drain
var _ *string = &(&fsm.Transfer{By: new(fsm.Transfer).By}).By
var _ = isComparable[fsm.TransferKind]
var _ = isString[fsm.TransferKind]
var _ = isComparable[fsm.TransferPhase]
var _ = isString[fsm.TransferPhase]
var _ *bool = &(&fsm.Verb{Rolling: new(fsm.Verb).Rolling}).Rolling
var _ *bool = &(&fsm.Verb{AtOnce: new(fsm.Verb).AtOnce}).AtOnce
var _ *string = &(&fsm.Verb{Use: new(fsm.Verb).Use}).Use
var _ func(fsm.View, string) bool = (fsm.View).AwaitsNodeNamed
var _ func(fsm.View, *fsm.Node, []string) error = (fsm.View).CheckLeave
var _ func(fsm.View, int) bool = (fsm.View).HasRoomForVolumes
var _ func(fsm.View, string) []string = (fsm.View).HeldUpBy
var _ func(fsm.View) uint64 = (fsm.View).LastGeneration
var _ func(fsm.View) []fsm.RemovedVolume = (fsm.View).RemovedVolumes
var _ func(fsm.View, *tree.Request) string = (fsm.View).TieToVolumes
var _ func(fsm.View, string) (fsm.Transfer, bool) = (fsm.View).TransferOf
var _ func(fsm.View) []fsm.Transfer = (fsm.View).Transfers
var _ func(fsm.View, string) (fsm.Volume, bool) = (fsm.View).Volume
var _ func(fsm.View, ...string) []string = (fsm.View).VolumeUsers
var _ func(fsm.View) []fsm.Volume = (fsm.View).Volumes
var _ func(fsm.View) map[string][]string = (fsm.View).VolumesByPath
var _ func(fsm.View, string, bool) string = (fsm.View).WhyNoImage
var _ = isComparable[fsm.Volume]
var _ *string = &(&fsm.Volume{Name: new(fsm.Volume).Name}).Name
var _ *uint64 = &(&fsm.Volume{ID: new(fsm.Volume).ID}).ID
var _ *string = &(&fsm.Volume{Home: new(fsm.Volume).Home}).Home
var _ *string = &(&fsm.Volume{HomeName: new(fsm.Volume).HomeName}).HomeName
var _ *uint64 = &(&fsm.Volume{Generation: new(fsm.Volume).Generation}).Generation
var _ *uint64 = &(&fsm.Volume{Opened: new(fsm.Volume).Opened}).Opened
var _ *int64 = &(&fsm.Volume{Since: new(fsm.Volume).Since}).Since
var _ **fsm.MoveFailure = &(&fsm.Volume{Failure: new(fsm.Volume).Failure}).Failure
var _ *bool = &(&fsm.Volume{PerNode: new(fsm.Volume).PerNode}).PerNode
var _ *fsm.VolumeOp = &(&fsm.VolumeChange{Op: new(fsm.VolumeChange).Op}).Op
var _ *[]string = &(&fsm.VolumeChange{Volumes: new(fsm.VolumeChange).Volumes}).Volumes
var _ *string = &(&fsm.VolumeChange{Node: new(fsm.VolumeChange).Node}).Node
var _ *uint64 = &(&fsm.VolumeChange{Transfer: new(fsm.VolumeChange).Transfer}).Transfer
var _ *string = &(&fsm.VolumeChange{Why: new(fsm.VolumeChange).Why}).Why
var _ *bool = &(&fsm.VolumeChange{Replace: new(fsm.VolumeChange).Replace}).Replace
var _ = isComparable[fsm.VolumeOp]
var _ = isString[fsm.VolumeOp]
var _ *[]jepsen_lite_history.Stored = &(&jepsen_lite_check.Input{Stored: new(jepsen_lite_check.Input).Stored}).Stored
var _ *time.Duration = &(&jepsen_lite_history.Beat{SinceFork: new(jepsen_lite_history.Beat).SinceFork}).SinceFork
var _ *bool = &(&jepsen_lite_history.Fault{Load: new(jepsen_lite_history.Fault).Load}).Load
var _ *int = &(&jepsen_lite_history.Fault{NotStarted: new(jepsen_lite_history.Fault).NotStarted}).NotStarted
var _ *uint64 = &(&jepsen_lite_history.Run{Term: new(jepsen_lite_history.Run).Term}).Term
var _ *uint64 = &(&jepsen_lite_history.Run{Index: new(jepsen_lite_history.Run).Index}).Index
var _ = isComparable[jepsen_lite_history.Stored]
var _ *jepsen_lite_history.Time = &(&jepsen_lite_history.Stored{Time: new(jepsen_lite_history.Stored).Time}).Time
var _ *jepsen_lite_history.StoredType = &(&jepsen_lite_history.Stored{Type: new(jepsen_lite_history.Stored).Type}).Type
var _ *int = &(&jepsen_lite_history.Stored{Life: new(jepsen_lite_history.Stored).Life}).Life
var _ *string = &(&jepsen_lite_history.Stored{Child: new(jepsen_lite_history.Stored).Child}).Child
var _ *string = &(&jepsen_lite_history.Stored{Node: new(jepsen_lite_history.Stored).Node}).Node
var _ *uint64 = &(&jepsen_lite_history.Stored{Value: new(jepsen_lite_history.Stored).Value}).Value
var _ *int = &(&jepsen_lite_history.Stored{Gaps: new(jepsen_lite_history.Stored).Gaps}).Gaps
var _ *uint64 = &(&jepsen_lite_history.Stored{Mapped: new(jepsen_lite_history.Stored).Mapped}).Mapped
var _ *string = &(&jepsen_lite_history.Stored{Fault: new(jepsen_lite_history.Stored).Fault}).Fault
var _ = isComparable[jepsen_lite_history.StoredType]
var _ = isString[jepsen_lite_history.StoredType]
var _ *bool = &(&jepsen_lite_lab.Config{HungDisks: new(jepsen_lite_lab.Config).HungDisks}).HungDisks
var _ *bool = &(&jepsen_lite_lab.Config{Stores: new(jepsen_lite_lab.Config).Stores}).Stores
var _ *bool = &(&jepsen_lite_lab.Config{RealDisk: new(jepsen_lite_lab.Config).RealDisk}).RealDisk
var _ func(jepsen_lite_lab.Node) (uint64, error) = jepsen_lite_lab.HangDisk
var _ func() error = jepsen_lite_lab.HungDisks
var _ func() (func(), error) = jepsen_lite_lab.RaisePriority
var _ func(jepsen_lite_lab.Node) error = jepsen_lite_lab.ResumeDisk
var _ func(string) bool = jepsen_lite_nemesis.IsLoad
var _ = isComparable[jepsen_lite_nemesis.LoadOptions]
var _ *string = &(&jepsen_lite_nemesis.LoadOptions{Program: new(jepsen_lite_nemesis.LoadOptions).Program}).Program
var _ *int = &(&jepsen_lite_nemesis.LoadOptions{Percent: new(jepsen_lite_nemesis.LoadOptions).Percent}).Percent
var _ *time.Duration = &(&jepsen_lite_nemesis.LoadOptions{Hold: new(jepsen_lite_nemesis.LoadOptions).Hold}).Hold
var _ *int = &(&jepsen_lite_nemesis.Record{NotStarted: new(jepsen_lite_nemesis.Record).NotStarted}).NotStarted
var _ *bool = &(&jepsen_lite_nemesis.Traits{Load: new(jepsen_lite_nemesis.Traits).Load}).Load
var _ func(jepsen_lite_nemesis.Nemesis, jepsen_lite_nemesis.LoadOptions) jepsen_lite_nemesis.Nemesis = jepsen_lite_nemesis.WithLoadOptions
var _ = isComparable[jepsen_lite_witness.Load]
var _ *jepsen_lite_witness.LoadKind = &(&jepsen_lite_witness.Load{Kind: new(jepsen_lite_witness.Load).Kind}).Kind
var _ *int = &(&jepsen_lite_witness.Load{Size: new(jepsen_lite_witness.Load).Size}).Size
var _ *string = &(&jepsen_lite_witness.Load{Dir: new(jepsen_lite_witness.Load).Dir}).Dir
var _ *string = &(&jepsen_lite_witness.Load{Marker: new(jepsen_lite_witness.Load).Marker}).Marker
var _ *jepsen_lite_history.Time = &(&jepsen_lite_witness.Load{Until: new(jepsen_lite_witness.Load).Until}).Until
var _ func(jepsen_lite_witness.Load) []string = (jepsen_lite_witness.Load).Args
var _ func(string) bool = jepsen_lite_witness.LoadHasEnded
var _ = isComparable[jepsen_lite_witness.LoadKind]
var _ = isString[jepsen_lite_witness.LoadKind]
var _ func([]byte) string = jepsen_lite_witness.PayloadChecksum
var _ *time.Duration = &(&jepsen_lite_witness.Script{Save: new(jepsen_lite_witness.Script).Save}).Save
var _ *string = &(&jepsen_lite_witness.Script{Payload: new(jepsen_lite_witness.Script).Payload}).Payload
var _ *bool = &(&jepsen_lite_witness.Script{Sleeper: new(jepsen_lite_witness.Script).Sleeper}).Sleeper
var _ func(jepsen_lite_witness.Script, string) []string = (jepsen_lite_witness.Script).Command
var _ func(*jepsen_lite_workload.Clients, context.Context) string = (*jepsen_lite_workload.Clients).MoveVolumes
var _ func(*jepsen_lite_workload.Clients, context.Context, jepsen_lite_workload.Deployer) int = (*jepsen_lite_workload.Clients).Redeploy
var _ func(*jepsen_lite_workload.Clients, context.Context, string) error = (*jepsen_lite_workload.Clients).Undrain
var _ = isComparable[jepsen_lite_workload.Deployer]
var _ *string = &(&jepsen_lite_workload.Deployer{Witness: new(jepsen_lite_workload.Deployer).Witness}).Witness
var _ *string = &(&jepsen_lite_workload.Deployer{Program: new(jepsen_lite_workload.Deployer).Program}).Program
var _ *string = &(&jepsen_lite_workload.Deployer{Socket: new(jepsen_lite_workload.Deployer).Socket}).Socket
var _ func(jepsen_lite_workload.Deployer, context.Context, jepsen_lite_lab.Node, jepsen_lite_workload.Tree, *v2.Rand) error = (jepsen_lite_workload.Deployer).Apply
var _ = isComparable[jepsen_lite_workload.Shipment]
var _ = isInt[jepsen_lite_workload.Shipment]
var _ *jepsen_lite_workload.Shipment = &(&jepsen_lite_workload.Tree{Ships: new(jepsen_lite_workload.Tree).Ships}).Ships
var _ func(jepsen_lite_workload.Workload) bool = (jepsen_lite_workload.Workload).HasVolumes
var _ *bool = &(&keeper_wire.Message{EndsWithAgent: new(keeper_wire.Message).EndsWithAgent}).EndsWithAgent
var _ *bool = &(&keeper_wire.Message{Terminal: new(keeper_wire.Message).Terminal}).Terminal
var _ *string = &(&keeper_wire.Spec{Cgroup: new(keeper_wire.Spec).Cgroup}).Cgroup
var _ *bool = &(&keeper_wire.Spec{Detaches: new(keeper_wire.Spec).Detaches}).Detaches
var _ *[]string = &(&link.Absent{Draining: new(link.Absent).Draining}).Draining
var _ *bool = &(&link.Address{Lingering: new(link.Address).Lingering}).Lingering
var _ *bool = &(&link.Address{UnhealthyWhenDrained: new(link.Address).UnhealthyWhenDrained}).UnhealthyWhenDrained
var _ func(*link.Address) int = (*link.Address).ServicePort
var _ *[]string = &(&link.Hello{Reported: new(link.Hello).Reported}).Reported
var _ *string = &(&link.Life{NotReady: new(link.Life).NotReady}).NotReady
var _ **metrics.Family = &metrics.JobLastDue
var _ **metrics.Family = &metrics.JobLastDuration
var _ **metrics.Family = &metrics.JobLastSuccess
var _ **metrics.Family = &metrics.JobNextDue
var _ **metrics.Family = &metrics.JobRunning
var _ **metrics.Family = &metrics.JobRuns
var _ **metrics.Family = &metrics.JobSkipped
var _ **metrics.Limit = &metrics.LimitExecs
var _ *string = &(&node.Options{Store: new(node.Options).Store}).Store
var _ *string = &(&node.Settings{Store: new(node.Settings).Store}).Store
var _ *func(string, string, []tree.Files) bool = &(&placement.Input{HasFiles: new(placement.Input).HasFiles}).HasFiles
var _ *func(string, bool) string = &(&placement.Input{WhyNoImage: new(placement.Input).WhyNoImage}).WhyNoImage
var _ *bool = &(&placement.Node{OnlyDraining: new(placement.Node).OnlyDraining}).OnlyDraining
var _ **relay.Services = &(&relay.Report{KnownServices: new(relay.Report).KnownServices}).KnownServices
var _ *bool = &(&relay.Report{ServesContainers: new(relay.Report).ServesContainers}).ServesContainers
var _ *string = &(&relay.Run{Netns: new(relay.Run).Netns}).Netns
var _ *map[string]netip.Addr = &(&relay.Services{ByPath: new(relay.Services).ByPath}).ByPath
var _ **relay.Services = &(&relay.Update{Services: new(relay.Update).Services}).Services
var _ func(*relay_control.Controller, string) string = (*relay_control.Controller).ClosedPort
var _ func(*relay_control.Controller) string = (*relay_control.Controller).RelayFault
var _ = (*relay_control.Controller).Services
var _ func(*relay_control.Controller, tree.Ref, *tree.Program) (tree.Variables, error) = (*relay_control.Controller).Variables
var _ func(relay_sockets.Port) []relay_sockets.Socket = relay_sockets.InNetworkOf
var _ *string = &(&relay_sockets.Port{Netns: new(relay_sockets.Port).Netns}).Netns
var _ func(relay_system.Machine, tree.Ref) string = (relay_system.Machine).NetworkOf
var _ = &(&runner.Config{Store: new(runner.Config).Store}).Store
var _ *string = &(&runner.Process{Waiting: new(runner.Process).Waiting}).Waiting
var _ *time.Time = &(&runner.Process{WaitingSince: new(runner.Process).WaitingSince}).WaitingSince
var _ *string = &(&runner.Process{StartupFailure: new(runner.Process).StartupFailure}).StartupFailure
var _ func(*runner.Runner, runner.Spec) error = (*runner.Runner).Check
var _ = (*runner.Runner).Exec
var _ func(*runner.Runner) ([]string, error) = (*runner.Runner).FoldersInUse
var _ func(*runner.Runner, string) string = (*runner.Runner).NetworkOf
var _ func(*runner.Runner, string, string) = (*runner.Runner).SetHosts
var _ func(*runner.Runner, string, time.Duration) = (*runner.Runner).SetLogAge
var _ = (*runner.Runner).UpdateFolders
var _ *bool = &(&runner.Spec{ComposeEnv: new(runner.Spec).ComposeEnv}).ComposeEnv
var _ = &(&runner.Spec{Folders: new(runner.Spec).Folders}).Folders
var _ = &(&runner.Spec{Container: new(runner.Spec).Container}).Container
var _ *[]int = &(&runner.Spec{ProxyPorts: new(runner.Spec).ProxyPorts}).ProxyPorts
var _ func(*runner_logs.Store, string, runner_logs.Config) = (*runner_logs.Store).SetMaxAge
var _ func(string) int = spec.CountValues
var _ *error = &spec.ErrTooLarge
var _ func(string, []byte) (tree.Spec, error) = spec.ParseRequest
var _ func(string, []byte, ...string) (*spec.Value, error) = spec.ReadDocumentWithTags
var _ *string = &(&spec.Value{Tag: new(spec.Value).Tag}).Tag
var _ func(supervisor.Inspected) (string, time.Duration) = (supervisor.Inspected).NotReady
var _ func(supervisor.Job) time.Duration = (supervisor.Job).AttemptSince
var _ func(supervisor.Job) supervisor.JobTotals = (supervisor.Job).Totals
var _ = isComparable[supervisor.JobTotals]
var _ *int = &(&supervisor.JobTotals{Succeeded: new(supervisor.JobTotals).Succeeded}).Succeeded
var _ *int = &(&supervisor.JobTotals{Failed: new(supervisor.JobTotals).Failed}).Failed
var _ *int = &(&supervisor.JobTotals{TimedOut: new(supervisor.JobTotals).TimedOut}).TimedOut
var _ *int = &(&supervisor.JobTotals{Cancelled: new(supervisor.JobTotals).Cancelled}).Cancelled
var _ *tree.WallTime = &(&supervisor.JobTotals{LastSuccess: new(supervisor.JobTotals).LastSuccess}).LastSuccess
var _ *time.Duration = &(&supervisor.JobTotals{LastDuration: new(supervisor.JobTotals).LastDuration}).LastDuration
var _ = &(&supervisor.NodeState{Retry: new(supervisor.NodeState).Retry}).Retry
var _ = &(&supervisor.NodeState{Restart: new(supervisor.NodeState).Restart}).Restart
var _ = &(&supervisor.NodeState{Move: new(supervisor.NodeState).Move}).Move
var _ = isComparable[supervisor.Origin]
var _ *uint64 = &(&supervisor.Origin{Index: new(supervisor.Origin).Index}).Index
var _ *tree.WallTime = &(&supervisor.Origin{At: new(supervisor.Origin).At}).At
var _ *string = &(&supervisor.Origin{By: new(supervisor.Origin).By}).By
var _ *string = &(&supervisor.Origin{Message: new(supervisor.Origin).Message}).Message
var _ *bool = &(&supervisor.Origin{Rollback: new(supervisor.Origin).Rollback}).Rollback
var _ *int = &(&supervisor.Origin{Restores: new(supervisor.Origin).Restores}).Restores
var _ *string = &(&supervisor.Origin{Failure: new(supervisor.Origin).Failure}).Failure
var _ func(*supervisor.Origin) string = (*supervisor.Origin).Reason
var _ **supervisor.Origin = &(&supervisor.State{Origin: new(supervisor.State).Origin}).Origin
var _ *map[string]int = &(&supervisor.State{Extra: new(supervisor.State).Extra}).Extra
var _ = &(&supervisor.State{Retry: new(supervisor.State).Retry}).Retry
var _ func(*supervisor.Tree, ...string) []tree.Request = (*supervisor.Tree).Departing
var _ func(*supervisor.Tree, string) ([]tree.Request, bool) = (*supervisor.Tree).Evictable
var _ func(*supervisor.Tree, string) []string = (*supervisor.Tree).HeldUpAt
var _ func(*supervisor.Tree, supervisor.Inspected) bool = (*supervisor.Tree).IsExtra
var _ func(*supervisor.Tree) []tree.Address = (*supervisor.Tree).LingeringAddresses
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).MayEvict
var _ func(*supervisor.Tree, string) ([]string, error) = (*supervisor.Tree).MovableVolumeUsers
var _ func(*supervisor.Tree) *supervisor.Origin = (*supervisor.Tree).Origin
var _ func(*supervisor.Tree) []tree.Planned = (*supervisor.Tree).Planned
var _ func(*supervisor.Tree, supervisor.Inspected) (time.Duration, bool) = (*supervisor.Tree).ReadyDeadline
var _ func(*supervisor.Tree) []tree.Retrying = (*supervisor.Tree).Retrying
var _ func(*supervisor.Tree) (int, error) = (*supervisor.Tree).RevertTarget
var _ func(*supervisor.Tree) *tree.Spec = (*supervisor.Tree).RollbackSpec
var _ func(*supervisor.Tree, string) (time.Duration, bool) = (*supervisor.Tree).ServingSince
var _ func(*supervisor.Tree, string, string) = (*supervisor.Tree).SetCreator
var _ func(*supervisor.Tree, func(use string) bool) = (*supervisor.Tree).SetLostCheck
var _ func(*supervisor.Tree, string) []string = (*supervisor.Tree).Volumes
var _ **supervisor.Origin = &(&supervisor.Version{Origin: new(supervisor.Version).Origin}).Origin
var _ *bool = &(&supervisor.Version{Unfinished: new(supervisor.Version).Unfinished}).Unfinished
var _ func(*tree.Address) int = (*tree.Address).ServicePort
var _ *[]string = &(&tree.CancelMove{Paths: new(tree.CancelMove).Paths}).Paths
var _ *string = &(&tree.ChildEvent{NotReady: new(tree.ChildEvent).NotReady}).NotReady
var _ *bool = &(&tree.ChildSpec{Rebalance: new(tree.ChildSpec).Rebalance}).Rebalance
var _ func(*tree.ChildSpec) int = (*tree.ChildSpec).MaxScale
var _ func(*tree.ChildSpec, bool) string = (*tree.ChildSpec).StartFirstConflict
var _ *string = &(&tree.Container{Image: new(tree.Container).Image}).Image
var _ *[]tree.Files = &(&tree.Container{Folders: new(tree.Container).Folders}).Folders
var _ **tree.Only = &(&tree.Container{Entrypoint: new(tree.Container).Entrypoint}).Entrypoint
var _ *[]tree.Mount = &(&tree.Container{Mounts: new(tree.Container).Mounts}).Mounts
var _ *[]string = &(&tree.Container{Scratch: new(tree.Container).Scratch}).Scratch
var _ *bool = &(&tree.Container{HostNetwork: new(tree.Container).HostNetwork}).HostNetwork
var _ *map[string]string = &(&tree.Container{Hosts: new(tree.Container).Hosts}).Hosts
var _ *bool = &(&tree.Container{Expose: new(tree.Container).Expose}).Expose
var _ func(*tree.Container) []string = (*tree.Container).HostPaths
var _ *bool = &(&tree.Drain{Force: new(tree.Drain).Force}).Force
var _ *string = &(&tree.Edit{Message: new(tree.Edit).Message}).Message
var _ *int = &(&tree.Edit{Restores: new(tree.Edit).Restores}).Restores
var _ *tree.CauseKind = &(&tree.Evict{Cause: new(tree.Evict).Cause}).Cause
var _ *string = &(&tree.Evict{To: new(tree.Evict).To}).To
var _ *time.Duration = &(&tree.Exhausted{RetryMax: new(tree.Exhausted).RetryMax}).RetryMax
var _ = isComparable[tree.Files]
var _ *string = &(&tree.Files{Arch: new(tree.Files).Arch}).Arch
var _ *string = &(&tree.Files{Path: new(tree.Files).Path}).Path
var _ *string = &(&tree.Files{URL: new(tree.Files).URL}).URL
var _ *string = &(&tree.Files{SHA256: new(tree.Files).SHA256}).SHA256
var _ *string = &(&tree.Files{Digest: new(tree.Files).Digest}).Digest
var _ func([]tree.Files, string) (tree.Files, bool) = tree.FilesFor
var _ func([]tree.Files, string) ([]tree.Files, bool) = tree.FoldersFor
var _ func(tree.Job) tree.Need = (tree.Job).NeedsLevel
var _ *string = &(&tree.LastWord{NotReady: new(tree.LastWord).NotReady}).NotReady
var _ func(*tree.Log, time.Duration) *tree.Log = (*tree.Log).WithMaxAge
var _ = isComparable[tree.Mount]
var _ *string = &(&tree.Mount{Path: new(tree.Mount).Path}).Path
var _ *tree.Files = &(&tree.Mount{Files: new(tree.Mount).Files}).Files
var _ *string = &(&tree.Mount{File: new(tree.Mount).File}).File
var _ *string = &(&tree.Mount{Host: new(tree.Mount).Host}).Host
var _ *bool = &(&tree.Mount{ReadOnly: new(tree.Mount).ReadOnly}).ReadOnly
var _ = isComparable[tree.Planned]
var _ *string = &(&tree.Planned{Path: new(tree.Planned).Path}).Path
var _ *tree.CauseKind = &(&tree.Planned{Cause: new(tree.Planned).Cause}).Cause
var _ *string = &(&tree.Planned{From: new(tree.Planned).From}).From
var _ *bool = &(&tree.Planned{Begun: new(tree.Planned).Begun}).Begun
var _ *time.Duration = &(&tree.Planned{Since: new(tree.Planned).Since}).Since
var _ *string = &(&tree.Planned{WaitsFor: new(tree.Planned).WaitsFor}).WaitsFor
var _ *string = &(&tree.Planned{Failed: new(tree.Planned).Failed}).Failed
var _ *int = &(&tree.Port{Inside: new(tree.Port).Inside}).Inside
var _ *bool = &(&tree.Port{Optional: new(tree.Port).Optional}).Optional
var _ func(*tree.Port) int = (*tree.Port).ServicePort
var _ *string = &(&tree.Prerequisites{Files: new(tree.Prerequisites).Files}).Files
var _ *bool = &(&tree.Prerequisites{Container: new(tree.Prerequisites).Container}).Container
var _ *bool = &(&tree.Prerequisites{Network: new(tree.Prerequisites).Network}).Network
var _ *string = &(&tree.Prerequisites{HostPaths: new(tree.Prerequisites).HostPaths}).HostPaths
var _ *bool = &(&tree.Program{ExpandEnv: new(tree.Program).ExpandEnv}).ExpandEnv
var _ *bool = &(&tree.Program{ComposeEnv: new(tree.Program).ComposeEnv}).ComposeEnv
var _ *[]tree.Files = &(&tree.Program{Files: new(tree.Program).Files}).Files
var _ *[]tree.Volume = &(&tree.Program{Volumes: new(tree.Program).Volumes}).Volumes
var _ **tree.Container = &(&tree.Program{Container: new(tree.Program).Container}).Container
var _ func(*tree.Program) []string = (*tree.Program).Command
var _ func(*tree.Program) bool = (*tree.Program).HasOwnNetwork
var _ func(*tree.Program) bool = (*tree.Program).HasPrivilegedHook
var _ func(*tree.Program) bool = (*tree.Program).IsUploaded
var _ func(*tree.Program) []tree.Files = (*tree.Program).ShippedFolders
var _ *string = &(&tree.Request{Volume: new(tree.Request).Volume}).Volume
var _ *[]tree.Files = &(&tree.Request{Files: new(tree.Request).Files}).Files
var _ *bool = &(&tree.Restart{Rolling: new(tree.Restart).Rolling}).Rolling
var _ *bool = &(&tree.Restart{AtOnce: new(tree.Restart).AtOnce}).AtOnce
var _ = isComparable[tree.Retry]
var _ *string = &(&tree.Retry{Path: new(tree.Retry).Path}).Path
var _ *string = &(&tree.Retry{Use: new(tree.Retry).Use}).Use
var _ *string = &(&tree.Retrying{Path: new(tree.Retrying).Path}).Path
var _ *time.Duration = &(&tree.Retrying{At: new(tree.Retrying).At}).At
var _ *[]string = &(&tree.Retrying{Uses: new(tree.Retrying).Uses}).Uses
var _ *time.Duration = &(&tree.Retrying{UpAfter: new(tree.Retrying).UpAfter}).UpAfter
var _ *bool = &(&tree.RolloutStatus{Paused: new(tree.RolloutStatus).Paused}).Paused
var _ *bool = &(&tree.RolloutStatus{Canary: new(tree.RolloutStatus).Canary}).Canary
var _ *bool = &(&tree.RolloutStatus{OnlySecrets: new(tree.RolloutStatus).OnlySecrets}).OnlySecrets
var _ *bool = &(&tree.Scaled{Replicas: new(tree.Scaled).Replicas}).Replicas
var _ *map[string]int = &(&tree.Shape{Extra: new(tree.Shape).Extra}).Extra
var _ *int = &(&tree.Spec{Edition: new(tree.Spec).Edition}).Edition
var _ *time.Duration = &(&tree.Spec{RetryMax: new(tree.Spec).RetryMax}).RetryMax
var _ **bool = &(&tree.Spec{UnhealthyWhenDrained: new(tree.Spec).UnhealthyWhenDrained}).UnhealthyWhenDrained
var _ *int = &(&tree.Status{Revision: new(tree.Status).Revision}).Revision
var _ *string = &(&tree.Status{NotReady: new(tree.Status).NotReady}).NotReady
var _ *time.Duration = &(&tree.Status{NotReadySince: new(tree.Status).NotReadySince}).NotReadySince
var _ *bool = &(&tree.Status{Extra: new(tree.Status).Extra}).Extra
var _ *tree.CauseKind = &(&tree.Status{Planned: new(tree.Status).Planned}).Planned
var _ = isComparable[tree.Undrain]
var _ *string = &(&tree.Undrain{Node: new(tree.Undrain).Node}).Node
var _ = isComparable[tree.UpdateOrder]
var _ = isString[tree.UpdateOrder]
var _ *tree.UpdateOrder = &(&tree.UpdatePolicy{Order: new(tree.UpdatePolicy).Order}).Order
var _ *int = &(&tree.UpdatePolicy{Canary: new(tree.UpdatePolicy).Canary}).Canary
var _ func(string) bool = tree.ValidDigest
var _ func(string) bool = tree.ValidHostName
var _ func(string) bool = tree.ValidHostPath
var _ func(string) bool = tree.ValidImageName
var _ func(string) bool = tree.ValidMountFile
var _ func(string) bool = tree.ValidMountPath
var _ func(string) bool = tree.ValidVolumeName
var _ = isComparable[tree.Volume]
var _ *string = &(&tree.Volume{Name: new(tree.Volume).Name}).Name
var _ *string = &(&tree.Volume{Path: new(tree.Volume).Path}).Path
var _ *uint64 = &(&tree.Volume{Generation: new(tree.Volume).Generation}).Generation
var _ *uint64 = &(&tree.Volume{Opened: new(tree.Volume).Opened}).Opened
var _ func(tree.Volume, string, string) string = (tree.Volume).FullName
var _ func(tree.Volume) string = (tree.Volume).Variable
var _ *string = &(&usage.ChildUsage{ClosedPort: new(usage.ChildUsage).ClosedPort}).ClosedPort
var _ *time.Time = &(&usage.ChildUsage{ClosedSince: new(usage.ChildUsage).ClosedSince}).ClosedSince
var _ *string = &(&usage.ChildUsage{Waiting: new(usage.ChildUsage).Waiting}).Waiting
var _ *float64 = &(&usage.MachineUsage{SustainedPressure: new(usage.MachineUsage).SustainedPressure}).SustainedPressure
var _ *string = &(&usage.MachineUsage{SustainedPressureOn: new(usage.MachineUsage).SustainedPressureOn}).SustainedPressureOn
var _ *string = &(&usage.MachineUsage{RelayFault: new(usage.MachineUsage).RelayFault}).RelayFault
var _ *string = &(&usage.Run{ClosedPort: new(usage.Run).ClosedPort}).ClosedPort
var _ *string = &(&usage.Run{Waiting: new(usage.Run).Waiting}).Waiting
var _ *bool = &(&view.Action{Rolling: new(view.Action).Rolling}).Rolling
var _ *bool = &(&view.Action{AtOnce: new(view.Action).AtOnce}).AtOnce
var _ *bool = &(&view.Action{Force: new(view.Action).Force}).Force
var _ *string = &(&view.ChildReport{NotReadyYet: new(view.ChildReport).NotReadyYet}).NotReadyYet
var _ *string = &(&view.ChildReport{ClosedPort: new(view.ChildReport).ClosedPort}).ClosedPort
var _ *string = &(&view.ChildReport{Waiting: new(view.ChildReport).Waiting}).Waiting
var _ *time.Duration = &(&view.ChildReport{WaitingFor: new(view.ChildReport).WaitingFor}).WaitingFor
var _ *float64 = &(&view.NodeReport{Pressure: new(view.NodeReport).Pressure}).Pressure
var _ *string = &(&view.NodeReport{PressureOn: new(view.NodeReport).PressureOn}).PressureOn
var _ *string = &(&view.NodeReport{RelayFault: new(view.NodeReport).RelayFault}).RelayFault
var _ *int = &(&view.Preview{Stays: new(view.Preview).Stays}).Stays
var _ *int = &(&view.Preview{Copies: new(view.Preview).Copies}).Copies
var _ *int = &(&view.Preview{Keeps: new(view.Preview).Keeps}).Keeps
var _ *view.StoreReport = &(&view.Reports{Stores: new(view.Reports).Stores}).Stores
var _ = isComparable[view.ScarceFiles]
var _ *string = &(&view.ScarceFiles{Path: new(view.ScarceFiles).Path}).Path
var _ *int = &(&view.ScarceFiles{Nodes: new(view.ScarceFiles).Nodes}).Nodes
var _ *int = &(&view.ScarceFiles{Voters: new(view.ScarceFiles).Voters}).Voters
var _ *string = &(&view.ScarceFiles{Damage: new(view.ScarceFiles).Damage}).Damage
var _ *map[string]string = &(&view.StoreReport{Faults: new(view.StoreReport).Faults}).Faults
var _ *map[string]string = &(&view.StoreReport{NotCreated: new(view.StoreReport).NotCreated}).NotCreated
var _ *[]view.ScarceFiles = &(&view.StoreReport{Files: new(view.StoreReport).Files}).Files

var constantsOf51ca6fd5 = []keptConst{
	{"cluster_mux.Store", cluster_mux.Store, cluster_mux.Purpose(7)},
	{"fsm.MaxVolumes", fsm.MaxVolumes, int(fsm.MaxVolumes)},
	{"fsm.TransferChoosing", fsm.TransferChoosing, fsm.TransferPhase("choosing")},
	{"fsm.TransferCopying", fsm.TransferCopying, fsm.TransferPhase("copying")},
	{"fsm.TransferCreate", fsm.TransferCreate, fsm.TransferKind("create")},
	{"fsm.TransferFinal", fsm.TransferFinal, fsm.TransferPhase("final")},
	{"fsm.TransferImport", fsm.TransferImport, fsm.TransferKind("import")},
	{"fsm.TransferMove", fsm.TransferMove, fsm.TransferKind("move")},
	{"fsm.TransferStopping", fsm.TransferStopping, fsm.TransferPhase("stopping")},
	{"fsm.TypeExec", fsm.TypeExec, fsm.Type(28)},
	{"fsm.TypeVolume", fsm.TypeVolume, fsm.Type(29)},
	{"fsm.VerbRetry", fsm.VerbRetry, string("retry")},
	{"fsm.VolumeAbort", fsm.VolumeAbort, fsm.VolumeOp("abort")},
	{"fsm.VolumeCommit", fsm.VolumeCommit, fsm.VolumeOp("commit")},
	{"fsm.VolumeCopied", fsm.VolumeCopied, fsm.VolumeOp("copied")},
	{"fsm.VolumeCreate", fsm.VolumeCreate, fsm.VolumeOp("create")},
	{"fsm.VolumeDrain", fsm.VolumeDrain, fsm.VolumeOp("drain")},
	{"fsm.VolumeFreeze", fsm.VolumeFreeze, fsm.VolumeOp("freeze")},
	{"fsm.VolumeImport", fsm.VolumeImport, fsm.VolumeOp("import")},
	{"fsm.VolumeRemove", fsm.VolumeRemove, fsm.VolumeOp("remove")},
	{"fsm.VolumeTarget", fsm.VolumeTarget, fsm.VolumeOp("target")},
	{"jepsen_lite_history.FileStored", jepsen_lite_history.FileStored, string("stored.jsonl")},
	{"jepsen_lite_history.Flushed", jepsen_lite_history.Flushed, jepsen_lite_history.StoredType("flushed")},
	{"jepsen_lite_history.LoadTreePrefix", jepsen_lite_history.LoadTreePrefix, string("load-")},
	{"jepsen_lite_history.Opened", jepsen_lite_history.Opened, jepsen_lite_history.StoredType("opened")},
	{"jepsen_lite_history.Saved", jepsen_lite_history.Saved, jepsen_lite_history.StoredType("saved")},
	{"jepsen_lite_history.Verified", jepsen_lite_history.Verified, jepsen_lite_history.StoredType("verified")},
	{"jepsen_lite_lab.CanDiskFlood", jepsen_lite_lab.CanDiskFlood, jepsen_lite_lab.Caps(16384)},
	{"jepsen_lite_lab.CanDiskHang", jepsen_lite_lab.CanDiskHang, jepsen_lite_lab.Caps(4096)},
	{"jepsen_lite_lab.CanLoad", jepsen_lite_lab.CanLoad, jepsen_lite_lab.Caps(8192)},
	{"jepsen_lite_witness.Flood", jepsen_lite_witness.Flood, jepsen_lite_witness.LoadKind("flood")},
	{"jepsen_lite_witness.Fork", jepsen_lite_witness.Fork, jepsen_lite_witness.LoadKind("fork")},
	{"jepsen_lite_witness.PayloadFile", jepsen_lite_witness.PayloadFile, string("payload")},
	{"jepsen_lite_witness.SlowStart", jepsen_lite_witness.SlowStart, jepsen_lite_witness.LoadKind("slow-start")},
	{"jepsen_lite_witness.Spin", jepsen_lite_witness.Spin, jepsen_lite_witness.LoadKind("spin")},
	{"jepsen_lite_workload.ShipsNothing", jepsen_lite_workload.ShipsNothing, jepsen_lite_workload.Shipment(0)},
	{"jepsen_lite_workload.ShipsPayload", jepsen_lite_workload.ShipsPayload, jepsen_lite_workload.Shipment(1)},
	{"jepsen_lite_workload.ShipsProgram", jepsen_lite_workload.ShipsProgram, jepsen_lite_workload.Shipment(2)},
	{"keeper_wire.ProgramCgroup", keeper_wire.ProgramCgroup, string("program")},
	{"runner.ReadinessChanged", runner.ReadinessChanged, runner.EventKind(11)},
	{"tree.CauseExtra", tree.CauseExtra, tree.CauseKind("extra")},
	{"tree.CauseRebalance", tree.CauseRebalance, tree.CauseKind("rebalance")},
	{"tree.DefaultLogAge", tree.DefaultLogAge, time.Duration(2592000000000000)},
	{"tree.EditionServices", tree.EditionServices, int(2)},
	{"tree.EnvFiles", tree.EnvFiles, string("FILES")},
	{"tree.MaxHosts", tree.MaxHosts, int(tree.MaxHosts)},
	{"tree.MaxMounts", tree.MaxMounts, int(tree.MaxMounts)},
	{"tree.OnlyIPv6", tree.OnlyIPv6, string("listens only on ::1")},
	{"tree.StartFirst", tree.StartFirst, tree.UpdateOrder("start_first")},
	{"tree.StopFirst", tree.StopFirst, tree.UpdateOrder("stop_first")},
	{"view.DrainBlocked", view.DrainBlocked, view.Kind("drain_blocked")},
	{"view.FilesMissing", view.FilesMissing, view.Kind("files_missing")},
	{"view.JobOverdue", view.JobOverdue, view.Kind("job_overdue")},
	{"view.JobStuck", view.JobStuck, view.Kind("job_stuck")},
	{"view.NodeSaturated", view.NodeSaturated, view.Kind("node_saturated")},
	{"view.PortClosed", view.PortClosed, view.Kind("port_closed")},
	{"view.RelayDown", view.RelayDown, view.Kind("relay_down")},
	{"view.ReplicasShareNode", view.ReplicasShareNode, view.Kind("replicas_share_node")},
	{"view.RestartFailed", view.RestartFailed, view.Kind("restart_failed")},
	{"view.StartFailing", view.StartFailing, view.Kind("start_failing")},
	{"view.VolumeFaulty", view.VolumeFaulty, view.Kind("volume_faulty")},
	{"view.VolumeMoveFailed", view.VolumeMoveFailed, view.Kind("volume_move_failed")},
	{"view.VolumeNotCreated", view.VolumeNotCreated, view.Kind("volume_not_created")},
	{"view.VolumeTransfer", view.VolumeTransfer, view.Kind("volume_transfer")},
	{"view.VolumeUnavailable", view.VolumeUnavailable, view.Kind("volume_unavailable")},
	{"view.VolumesApart", view.VolumesApart, view.Kind("volumes_apart")},
	{"view.WaitsForStore", view.WaitsForStore, view.Kind("waits_for_store")},
}

var jsonTagsOf51ca6fd5 = []keptTag{
	{(*api.Ask)(nil), "Rolling", "rolling,omitempty"},
	{(*api.Ask)(nil), "AtOnce", "at_once,omitempty"},
	{(*api.Changes)(nil), "Message", "message,omitempty"},
	{(*api.ChildStatus)(nil), "Revision", "revision,omitempty"},
	{(*api.ChildStatus)(nil), "Image", "image,omitempty"},
	{(*api.ChildStatus)(nil), "NotReady", "not_ready,omitempty"},
	{(*api.ChildStatus)(nil), "Extra", "extra,omitempty"},
	{(*api.ChildStatus)(nil), "Planned", "planned,omitempty"},
	{(*api.ChildStatus)(nil), "WaitsFor", "waits_for,omitempty"},
	{(*api.ChildStatus)(nil), "RestartFailed", "restart_failed,omitempty"},
	{(*api.Done)(nil), "Revision", "revision,omitempty"},
	{(*api.Done)(nil), "Unchanged", "unchanged,omitempty"},
	{(*api.Drain)(nil), "Force", "force,omitempty"},
	{(*api.Exec)(nil), "Path", "path"},
	{(*api.Exec)(nil), "Epoch", "epoch"},
	{(*api.Exec)(nil), "Command", "command"},
	{(*api.Exec)(nil), "Terminal", "terminal,omitempty"},
	{(*api.ExecTarget)(nil), "Path", "path"},
	{(*api.ExecTarget)(nil), "Epoch", "epoch"},
	{(*api.ExecTarget)(nil), "Node", "node"},
	{(*api.ExecTarget)(nil), "Ready", "ready"},
	{(*api.ExecTerminal)(nil), "Type", "type,omitempty"},
	{(*api.ExecTerminal)(nil), "Columns", "columns"},
	{(*api.ExecTerminal)(nil), "Rows", "rows"},
	{(*api.FileVersion)(nil), "Details", "details,omitempty"},
	{(*api.FileVersion)(nil), "AppliedAt", "applied_at,omitzero"},
	{(*api.FileVersion)(nil), "AppliedBy", "applied_by,omitempty"},
	{(*api.FileVersion)(nil), "Message", "message,omitempty"},
	{(*api.FileVersion)(nil), "Rollback", "rollback,omitempty"},
	{(*api.FileVersion)(nil), "Restores", "restores,omitempty"},
	{(*api.FileVersion)(nil), "Reason", "reason,omitempty"},
	{(*api.FileVersion)(nil), "Unfinished", "unfinished,omitempty"},
	{(*api.Leave)(nil), "Lose", "lose,omitempty"},
	{(*api.Leaving)(nil), "Stays", "stays,omitempty"},
	{(*api.Leaving)(nil), "Pinned", "pinned,omitempty"},
	{(*api.Leaving)(nil), "HasVolumes", "has_volumes,omitempty"},
	{(*api.Move)(nil), "Path", "path"},
	{(*api.Move)(nil), "From", "from"},
	{(*api.Move)(nil), "To", "to"},
	{(*api.NodeUsage)(nil), "Stores", "stores,omitempty"},
	{(*api.Plan)(nil), "Refusal", "refusal,omitempty"},
	{(*api.Rebalance)(nil), "Path", "path,omitempty"},
	{(*api.Rebalance)(nil), "DryRun", "dry_run,omitempty"},
	{(*api.Rebalanced)(nil), "Moves", "moves"},
	{(*api.Restore)(nil), "Snapshot", "snapshot"},
	{(*api.Restore)(nil), "Replace", "replace,omitempty"},
	{(*api.Restore)(nil), "Secrets", "secrets,omitempty"},
	{(*api.Restore)(nil), "NotifyURL", "notify_url,omitempty"},
	{(*api.RevisionDiff)(nil), "Tree", "tree"},
	{(*api.RevisionDiff)(nil), "From", "from"},
	{(*api.RevisionDiff)(nil), "To", "to"},
	{(*api.RevisionDiff)(nil), "Changes", "changes"},
	{(*api.Rollout)(nil), "Paused", "paused,omitempty"},
	{(*api.Rollout)(nil), "Canary", "canary,omitempty"},
	{(*api.Rollout)(nil), "OnlySecrets", "only_secrets,omitempty"},
	{(*api.Rollout)(nil), "RevertedAt", "reverted_at,omitzero"},
	{(*api.Says)(nil), "Waiting", "waiting,omitempty"},
	{(*api.SecretValues)(nil), "Values", "values"},
	{(*api.TreeStatus)(nil), "Revision", "revision,omitempty"},
	{(*api.Volume)(nil), "Name", "name"},
	{(*api.Volume)(nil), "Node", "node"},
	{(*api.Volume)(nil), "Status", "status"},
	{(*api.Volume)(nil), "User", "user,omitempty"},
	{(*api.Volume)(nil), "EachNode", "each_node,omitempty"},
	{(*api.Volume)(nil), "Bytes", "bytes,omitempty"},
	{(*api.Volume)(nil), "Path", "path,omitempty"},
	{(*api.Volume)(nil), "Since", "since,omitzero"},
	{(*api.Volume)(nil), "Fault", "fault,omitempty"},
	{(*api.Volume)(nil), "Stays", "stays,omitempty"},
	{(*api.Volume)(nil), "Transfer", "transfer,omitempty"},
	{(*api.Volume)(nil), "Failure", "failure,omitempty"},
	{(*api.VolumeFailure)(nil), "Why", "why"},
	{(*api.VolumeFailure)(nil), "To", "to,omitempty"},
	{(*api.VolumeFailure)(nil), "At", "at"},
	{(*api.VolumeFailure)(nil), "Count", "count"},
	{(*api.VolumeTransfer)(nil), "ID", "id"},
	{(*api.VolumeTransfer)(nil), "To", "to,omitempty"},
	{(*api.VolumeTransfer)(nil), "Phase", "phase"},
	{(*api.VolumeTransfer)(nil), "Pass", "pass,omitempty"},
	{(*api.VolumeTransfer)(nil), "Done", "done,omitempty"},
	{(*api.VolumeTransfer)(nil), "Total", "total,omitempty"},
	{(*api.VolumeTransfer)(nil), "Estimate", "estimate,omitempty"},
	{(*api.VolumeTransfer)(nil), "Hold", "hold,omitempty"},
	{(*api.Why)(nil), "Command", "command,omitempty"},
	{(*api.Why)(nil), "Dir", "dir,omitempty"},
	{(*api.Why)(nil), "HeldUpBy", "held_up_by,omitempty"},
	{(*fsm.Command)(nil), "Message", "message,omitempty"},
	{(*fsm.Command)(nil), "Volume", "volumes"},
	{(*fsm.Command)(nil), "Lose", "lose"},
	{(*fsm.Evict)(nil), "Cause", "cause"},
	{(*fsm.Evict)(nil), "To", "to"},
	{(*fsm.NodeRef)(nil), "Force", "force"},
	{(*fsm.Verb)(nil), "Rolling", "rolling"},
	{(*fsm.Verb)(nil), "AtOnce", "at_once"},
	{(*fsm.Verb)(nil), "Use", "use"},
	{(*jepsen_lite_history.Beat)(nil), "SinceFork", "since_fork,omitempty"},
	{(*jepsen_lite_history.Fault)(nil), "Load", "load,omitempty"},
	{(*jepsen_lite_history.Fault)(nil), "NotStarted", "not_started,omitempty"},
	{(*jepsen_lite_history.Run)(nil), "Term", "term,omitempty"},
	{(*jepsen_lite_history.Run)(nil), "Index", "index,omitempty"},
	{(*jepsen_lite_history.Stored)(nil), "Time", "time"},
	{(*jepsen_lite_history.Stored)(nil), "Type", "type"},
	{(*jepsen_lite_history.Stored)(nil), "Life", "life"},
	{(*jepsen_lite_history.Stored)(nil), "Child", "child"},
	{(*jepsen_lite_history.Stored)(nil), "Node", "node"},
	{(*jepsen_lite_history.Stored)(nil), "Value", "value,omitempty"},
	{(*jepsen_lite_history.Stored)(nil), "Gaps", "gaps,omitempty"},
	{(*jepsen_lite_history.Stored)(nil), "Mapped", "mapped,omitempty"},
	{(*jepsen_lite_history.Stored)(nil), "Fault", "fault,omitempty"},
	{(*jepsen_lite_nemesis.Record)(nil), "NotStarted", "not_started,omitempty"},
	{(*jepsen_lite_nemesis.Traits)(nil), "Load", "load,omitempty"},
	{(*node.Settings)(nil), "Store", "store,omitempty"},
	{(*relay.Run)(nil), "Netns", ",omitempty"},
	{(*relay_sockets.Port)(nil), "Netns", ",omitempty"},
	{(*runner.Spec)(nil), "ComposeEnv", ",omitempty"},
	{(*runner.Spec)(nil), "Folders", ",omitempty"},
	{(*runner.Spec)(nil), "Container", ",omitempty"},
	{(*runner.Spec)(nil), "ProxyPorts", ",omitempty"},
	{(*supervisor.JobTotals)(nil), "Succeeded", "succeeded,omitempty"},
	{(*supervisor.JobTotals)(nil), "Failed", "failed,omitempty"},
	{(*supervisor.JobTotals)(nil), "TimedOut", "timed_out,omitempty"},
	{(*supervisor.JobTotals)(nil), "Cancelled", "cancelled,omitempty"},
	{(*supervisor.JobTotals)(nil), "LastSuccess", "last_success,omitempty"},
	{(*supervisor.JobTotals)(nil), "LastDuration", "last_duration,omitempty"},
	{(*supervisor.NodeState)(nil), "Retry", "retry,omitempty"},
	{(*supervisor.NodeState)(nil), "Restart", "restart,omitempty"},
	{(*supervisor.NodeState)(nil), "Move", "move,omitempty"},
	{(*supervisor.Origin)(nil), "Index", "index"},
	{(*supervisor.Origin)(nil), "At", "at"},
	{(*supervisor.Origin)(nil), "By", "by,omitempty"},
	{(*supervisor.Origin)(nil), "Message", "message,omitempty"},
	{(*supervisor.Origin)(nil), "Rollback", "rollback,omitempty"},
	{(*supervisor.Origin)(nil), "Restores", "restores,omitempty"},
	{(*supervisor.Origin)(nil), "Failure", "failure,omitempty"},
	{(*supervisor.State)(nil), "Origin", "origin,omitempty"},
	{(*supervisor.State)(nil), "Extra", "extra,omitempty"},
	{(*supervisor.State)(nil), "Retry", "retry,omitempty"},
	{(*supervisor.Version)(nil), "Origin", "origin,omitempty"},
	{(*supervisor.Version)(nil), "Unfinished", "unfinished,omitempty"},
	{(*tree.CancelMove)(nil), "Paths", "paths"},
	{(*tree.ChildEvent)(nil), "NotReady", "not_ready,omitempty"},
	{(*tree.ChildSpec)(nil), "Rebalance", "rebalance,omitempty"},
	{(*tree.Container)(nil), "Image", "image"},
	{(*tree.Container)(nil), "Folders", "folders,omitempty"},
	{(*tree.Container)(nil), "Entrypoint", "entrypoint,omitempty"},
	{(*tree.Container)(nil), "Mounts", "mounts,omitempty"},
	{(*tree.Container)(nil), "Scratch", "scratch,omitempty"},
	{(*tree.Container)(nil), "HostNetwork", "host_network,omitempty"},
	{(*tree.Container)(nil), "Hosts", "hosts,omitempty"},
	{(*tree.Container)(nil), "Expose", "expose,omitempty"},
	{(*tree.Drain)(nil), "Force", "force,omitempty"},
	{(*tree.Edit)(nil), "Message", "message,omitempty"},
	{(*tree.Edit)(nil), "Restores", "restores,omitempty"},
	{(*tree.Evict)(nil), "Cause", "cause,omitempty"},
	{(*tree.Evict)(nil), "To", "to,omitempty"},
	{(*tree.Exhausted)(nil), "RetryMax", "retry_max,omitempty"},
	{(*tree.Files)(nil), "Arch", "arch,omitempty"},
	{(*tree.Files)(nil), "Path", "path,omitempty"},
	{(*tree.Files)(nil), "URL", "url,omitempty"},
	{(*tree.Files)(nil), "SHA256", "sha256,omitempty"},
	{(*tree.Files)(nil), "Digest", "digest,omitempty"},
	{(*tree.LastWord)(nil), "NotReady", "not_ready,omitempty"},
	{(*tree.Mount)(nil), "Path", "path"},
	{(*tree.Mount)(nil), "Files", "files,omitzero"},
	{(*tree.Mount)(nil), "File", "file,omitempty"},
	{(*tree.Mount)(nil), "Host", "host,omitempty"},
	{(*tree.Mount)(nil), "ReadOnly", "read_only,omitempty"},
	{(*tree.Port)(nil), "Inside", "inside,omitempty"},
	{(*tree.Port)(nil), "Optional", "optional,omitempty"},
	{(*tree.Prerequisites)(nil), "Files", "files,omitempty"},
	{(*tree.Prerequisites)(nil), "Container", "container,omitempty"},
	{(*tree.Prerequisites)(nil), "Network", "network,omitempty"},
	{(*tree.Prerequisites)(nil), "HostPaths", "host_paths,omitempty"},
	{(*tree.Program)(nil), "ExpandEnv", "expand_env,omitempty"},
	{(*tree.Program)(nil), "ComposeEnv", "compose_env,omitempty"},
	{(*tree.Program)(nil), "Files", "files,omitempty"},
	{(*tree.Program)(nil), "Volumes", "volumes,omitempty"},
	{(*tree.Program)(nil), "Container", "container,omitempty"},
	{(*tree.Request)(nil), "Volume", "volume,omitempty"},
	{(*tree.Request)(nil), "Files", "files,omitempty"},
	{(*tree.Restart)(nil), "Rolling", "rolling,omitempty"},
	{(*tree.Restart)(nil), "AtOnce", "at_once,omitempty"},
	{(*tree.Retry)(nil), "Path", "path"},
	{(*tree.Retry)(nil), "Use", "use"},
	{(*tree.Scaled)(nil), "Replicas", "replicas,omitempty"},
	{(*tree.Spec)(nil), "Edition", "edition,omitempty"},
	{(*tree.Spec)(nil), "RetryMax", "retry_max,omitempty"},
	{(*tree.Spec)(nil), "UnhealthyWhenDrained", "unhealthy_when_drained,omitempty"},
	{(*tree.Status)(nil), "Revision", "revision,omitempty"},
	{(*tree.Status)(nil), "NotReady", "not_ready,omitempty"},
	{(*tree.Status)(nil), "NotReadySince", "not_ready_since,omitempty"},
	{(*tree.Status)(nil), "Extra", "extra,omitempty"},
	{(*tree.Status)(nil), "Planned", "planned,omitempty"},
	{(*tree.Undrain)(nil), "Node", "node"},
	{(*tree.UpdatePolicy)(nil), "Order", "order,omitempty"},
	{(*tree.UpdatePolicy)(nil), "Canary", "canary,omitempty"},
	{(*tree.Volume)(nil), "Name", "name"},
	{(*tree.Volume)(nil), "Path", "path,omitempty"},
	{(*tree.Volume)(nil), "Generation", "generation,omitempty"},
	{(*tree.Volume)(nil), "Opened", "opened,omitempty"},
	{(*usage.ChildUsage)(nil), "ClosedPort", "closed_port,omitempty"},
	{(*usage.ChildUsage)(nil), "ClosedSince", "closed_since,omitzero"},
	{(*usage.ChildUsage)(nil), "Waiting", "waiting,omitempty"},
	{(*usage.MachineUsage)(nil), "SustainedPressure", "sustained_pressure,omitempty"},
	{(*usage.MachineUsage)(nil), "SustainedPressureOn", "sustained_pressure_on,omitempty"},
	{(*usage.MachineUsage)(nil), "RelayFault", "relay_fault,omitempty"},
	{(*view.Action)(nil), "Rolling", "rolling,omitempty"},
	{(*view.Action)(nil), "AtOnce", "at_once,omitempty"},
	{(*view.Action)(nil), "Force", "force,omitempty"},
	{(*view.Preview)(nil), "Stays", "stays,omitempty"},
	{(*view.Preview)(nil), "Copies", "copies,omitempty"},
	{(*view.Preview)(nil), "Keeps", "keeps,omitempty"},
	{(*view.ScarceFiles)(nil), "Path", "path"},
	{(*view.ScarceFiles)(nil), "Nodes", "nodes"},
	{(*view.ScarceFiles)(nil), "Voters", "voters"},
	{(*view.ScarceFiles)(nil), "Damage", "damage,omitempty"},
	{(*view.StoreReport)(nil), "Faults", "faults,omitempty"},
	{(*view.StoreReport)(nil), "NotCreated", "not_created,omitempty"},
	{(*view.StoreReport)(nil), "Files", "files,omitempty"},
}

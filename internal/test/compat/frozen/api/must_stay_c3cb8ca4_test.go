package api

// This file uses what release c3cb8ca4 has added. Where it does not compile, a name that users
// have is gone or has another type, and must come back: fix the library, never this file.
// Command gen wrote it.

import (
	context "context"
	access "github.com/selfware/selfware/access"
	api "github.com/selfware/selfware/api"
	api_apitype "github.com/selfware/selfware/api/apitype"
	api_client "github.com/selfware/selfware/api/client"
	cluster "github.com/selfware/selfware/cluster"
	cluster_decide "github.com/selfware/selfware/cluster/decide"
	cmd_selfware_node_importer "github.com/selfware/selfware/cmd/selfware-node/importer"
	cmd_selfware_node_show "github.com/selfware/selfware/cmd/selfware-node/show"
	doctor "github.com/selfware/selfware/doctor"
	fsm "github.com/selfware/selfware/fsm"
	keeper_wire "github.com/selfware/selfware/keeper/wire"
	link "github.com/selfware/selfware/link"
	metrics "github.com/selfware/selfware/metrics"
	notify "github.com/selfware/selfware/notify"
	relay_sockets "github.com/selfware/selfware/relay/sockets"
	runner "github.com/selfware/selfware/runner"
	supervisor "github.com/selfware/selfware/supervisor"
	tree "github.com/selfware/selfware/tree"
	view "github.com/selfware/selfware/view"
	io "io"
	net "net"
	time "time"
)

var _ = &(&api.Config{MirrorImages: new(api.Config).MirrorImages}).MirrorImages
var _ *func(context.Context, string) (string, error) = &(&api.Config{RepairMirror: new(api.Config).RepairMirror}).RepairMirror
var _ *func(context.Context, *tree.Spec) ([]fsm.SecretChange, error) = &(&api.Config{EncryptValues: new(api.Config).EncryptValues}).EncryptValues
var _ *bool = &(&api.Config{CallerRunsJudge: new(api.Config).CallerRunsJudge}).CallerRunsJudge
var _ *func() doctor.Report = &(&api.Doctor{ExamineOutside: new(api.Doctor).ExamineOutside}).ExamineOutside
var _ = isComparable[api.RestoreChoice]
var _ *string = &(&api.RestoreChoice{Name: new(api.RestoreChoice).Name}).Name
var _ *string = &(&api.RestoreChoice{Into: new(api.RestoreChoice).Into}).Into
var _ *bool = &(&api.RestoreChoice{UseUp: new(api.RestoreChoice).UseUp}).UseUp
var _ func(*api.Server, context.Context) = (*api.Server).JudgeUpdates
var _ func(*api.Server, context.Context) map[string]time.Duration = (*api.Server).RecentVisits
var _ *time.Time = &(&api_apitype.Backup{KeptUntil: new(api_apitype.Backup).KeptUntil}).KeptUntil
var _ **api_apitype.RepositoryCheck = &(&api_apitype.BackupJob{Check: new(api_apitype.BackupJob).Check}).Check
var _ *[]string = &(&api_apitype.Backups{Damage: new(api_apitype.Backups).Damage}).Damage
var _ *bool = &(&api_apitype.Changes{SkipSiteCheck: new(api_apitype.Changes).SkipSiteCheck}).SkipSiteCheck
var _ = isComparable[api_apitype.Heartbeat]
var _ *string = &(&api_apitype.Heartbeat{URL: new(api_apitype.Heartbeat).URL}).URL
var _ = isComparable[api_apitype.HeartbeatStatus]
var _ *string = &(&api_apitype.HeartbeatStatus{Origin: new(api_apitype.HeartbeatStatus).Origin}).Origin
var _ *time.Time = &(&api_apitype.HeartbeatStatus{LastSuccess: new(api_apitype.HeartbeatStatus).LastSuccess}).LastSuccess
var _ *string = &(&api_apitype.HeartbeatStatus{Error: new(api_apitype.HeartbeatStatus).Error}).Error
var _ *[]string = &(&api_apitype.KeptCopies{KeptOn: new(api_apitype.KeptCopies).KeptOn}).KeptOn
var _ *[]string = &(&api_apitype.KeptCopies{NoRoomOn: new(api_apitype.KeptCopies).NoRoomOn}).NoRoomOn
var _ *bool = &(&api_apitype.Network{DockerUser: new(api_apitype.Network).DockerUser}).DockerUser
var _ = isComparable[api_apitype.NetworkFirewall]
var _ *bool = &(&api_apitype.NetworkFirewall{DockerUser: new(api_apitype.NetworkFirewall).DockerUser}).DockerUser
var _ **api_apitype.HeartbeatStatus = &(&api_apitype.NotifyStatus{Heartbeat: new(api_apitype.NotifyStatus).Heartbeat}).Heartbeat
var _ = isComparable[api_apitype.RepositoryCheck]
var _ *string = &(&api_apitype.RepositoryCheck{Status: new(api_apitype.RepositoryCheck).Status}).Status
var _ *time.Time = &(&api_apitype.RepositoryCheck{At: new(api_apitype.RepositoryCheck).At}).At
var _ *bool = &(&api_apitype.RepositoryCheck{AllData: new(api_apitype.RepositoryCheck).AllData}).AllData
var _ *string = &(&api_apitype.RepositoryCheck{Fault: new(api_apitype.RepositoryCheck).Fault}).Fault
var _ *[]string = &(&api_apitype.RestorePreview{Volumes: new(api_apitype.RestorePreview).Volumes}).Volumes
var _ *[]string = &(&api_apitype.RestorePreview{Sources: new(api_apitype.RestorePreview).Sources}).Sources
var _ *string = &(&api_apitype.RestorePreview{Node: new(api_apitype.RestorePreview).Node}).Node
var _ *bool = &(&api_apitype.RestorePreview{UsesUp: new(api_apitype.RestorePreview).UsesUp}).UsesUp
var _ *[]string = &(&api_apitype.Rollout{Skipped: new(api_apitype.Rollout).Skipped}).Skipped
var _ *bool = &(&api_apitype.RunJob{Check: new(api_apitype.RunJob).Check}).Check
var _ *bool = &(&api_apitype.RunJob{AcceptNewRepository: new(api_apitype.RunJob).AcceptNewRepository}).AcceptNewRepository
var _ = isComparable[api_apitype.SiteRequest]
var _ *time.Time = &(&api_apitype.SiteRequest{Time: new(api_apitype.SiteRequest).Time}).Time
var _ *string = &(&api_apitype.SiteRequest{Node: new(api_apitype.SiteRequest).Node}).Node
var _ *string = &(&api_apitype.SiteRequest{Client: new(api_apitype.SiteRequest).Client}).Client
var _ *string = &(&api_apitype.SiteRequest{Method: new(api_apitype.SiteRequest).Method}).Method
var _ *string = &(&api_apitype.SiteRequest{Host: new(api_apitype.SiteRequest).Host}).Host
var _ *string = &(&api_apitype.SiteRequest{Path: new(api_apitype.SiteRequest).Path}).Path
var _ *int = &(&api_apitype.SiteRequest{Status: new(api_apitype.SiteRequest).Status}).Status
var _ *int64 = &(&api_apitype.SiteRequest{Bytes: new(api_apitype.SiteRequest).Bytes}).Bytes
var _ *time.Duration = &(&api_apitype.SiteRequest{Duration: new(api_apitype.SiteRequest).Duration}).Duration
var _ *string = &(&api_apitype.SiteRequest{Child: new(api_apitype.SiteRequest).Child}).Child
var _ **int = &(&api_apitype.TreeStatus{CheckedAnswers: new(api_apitype.TreeStatus).CheckedAnswers}).CheckedAnswers
var _ *string = &(&api_apitype.URLSettings{ACME: new(api_apitype.URLSettings).ACME}).ACME
var _ *string = &(&api_apitype.URLSettings{ACMERoot: new(api_apitype.URLSettings).ACMERoot}).ACMERoot
var _ *string = &(&api_apitype.URLSettings{Email: new(api_apitype.URLSettings).Email}).Email
var _ *bool = &(&api_apitype.URLSettings{ACMEInternal: new(api_apitype.URLSettings).ACMEInternal}).ACMEInternal
var _ *string = &(&api_apitype.URLSettings{EABKeyID: new(api_apitype.URLSettings).EABKeyID}).EABKeyID
var _ *[]string = &(&api_apitype.URLSettings{Trust: new(api_apitype.URLSettings).Trust}).Trust
var _ *bool = &(&api_apitype.URLSettings{ProxyProtocol: new(api_apitype.URLSettings).ProxyProtocol}).ProxyProtocol
var _ *string = &(&api_apitype.URLSettings{Nodes: new(api_apitype.URLSettings).Nodes}).Nodes
var _ *int = &(&api_apitype.URLSettings{HTTPPort: new(api_apitype.URLSettings).HTTPPort}).HTTPPort
var _ *int = &(&api_apitype.URLSettings{HTTPSPort: new(api_apitype.URLSettings).HTTPSPort}).HTTPSPort
var _ func(*api_apitype.URLSettings) bool = (*api_apitype.URLSettings).HasOtherACME
var _ func(*api_apitype.URLSettings, string, bool) string = (*api_apitype.URLSettings).IssuerFor
var _ = (*api_apitype.URLSettings).Link
var _ func(*api_apitype.URLSettings) (int, int) = (*api_apitype.URLSettings).Ports
var _ func(*api_apitype.URLSettings, map[string]string, bool) bool = (*api_apitype.URLSettings).Selects
var _ func(*api_apitype.URLSettings) error = (*api_apitype.URLSettings).Validate
var _ *api_apitype.URLSettings = &(&api_apitype.URLs{Settings: new(api_apitype.URLs).Settings}).Settings
var _ *bool = &(&api_apitype.VolumeMirror{InSync: new(api_apitype.VolumeMirror).InSync}).InSync
var _ *bool = &(&api_apitype.VolumeMirror{TakesOver: new(api_apitype.VolumeMirror).TakesOver}).TakesOver
var _ **api_apitype.KeptCopies = &(&api_apitype.VolumeMirror{Copies: new(api_apitype.VolumeMirror).Copies}).Copies
var _ *bool = &(&api_apitype.VolumeMirror{Comparing: new(api_apitype.VolumeMirror).Comparing}).Comparing
var _ *string = &(&api_apitype.VolumeMirror{Conversion: new(api_apitype.VolumeMirror).Conversion}).Conversion
var _ func(*api_apitype.VolumeMirror) api_apitype.KeptCopies = (*api_apitype.VolumeMirror).Kept
var _ *bool = &(&api_apitype.VolumeRestore{MayUseUp: new(api_apitype.VolumeRestore).MayUseUp}).MayUseUp
var _ *[]string = &(&api_apitype.VolumeRestore{Migrations: new(api_apitype.VolumeRestore).Migrations}).Migrations
var _ *string = &(&api_apitype.Why{StartOrder: new(api_apitype.Why).StartOrder}).StartOrder
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).CancelBackup
var _ func(*api_client.Client, context.Context, string) (doctor.Report, error) = (*api_client.Client).ExamineOutside
var _ func(*api_client.Client, context.Context, string, io.Writer) error = (*api_client.Client).ExportBackup
var _ func(*api_client.Client, context.Context, string, api_client.RestoreOptions) (api_apitype.RestorePreview, error) = (*api_client.Client).PreviewRestore
var _ func(*api_client.Client, context.Context, string, string) (api_apitype.Done, error) = (*api_client.Client).PromoteKeptCopy
var _ func(*api_client.Client, context.Context) (api_apitype.Done, error) = (*api_client.Client).RemoveHeartbeat
var _ func(*api_client.Client, context.Context, string) (api_apitype.Done, error) = (*api_client.Client).RepairVolume
var _ func(*api_client.Client, context.Context, string, string, time.Time, int) ([]api_apitype.SiteRequest, error) = (*api_client.Client).Requests
var _ func(*api_client.Client, context.Context, string, api_client.RestoreOptions) (api_apitype.VolumeRestore, error) = (*api_client.Client).RestoreBackupWith
var _ func(*api_client.Client, context.Context, api_apitype.Heartbeat) (api_apitype.Done, error) = (*api_client.Client).SetHeartbeat
var _ func(*api_client.Client, context.Context, api_apitype.NetworkFirewall) (api_apitype.Done, error) = (*api_client.Client).SetNetworkFirewall
var _ func(*api_client.Client, context.Context, api_apitype.URLSettings) (api_apitype.Done, error) = (*api_client.Client).SetURLSettings
var _ func(*api_client.Client, context.Context, api_apitype.URLSettings, string) (api_apitype.Done, error) = (*api_client.Client).SetURLSettingsWithKey
var _ func(*api_client.Client, context.Context, api_apitype.RunJob) (api_apitype.JobRun, error) = (*api_client.Client).StartRun
var _ func(*api_client.Client) *api_client.Client = (*api_client.Client).WithoutSiteCheck
var _ *func(string) = &(&api_client.Config{Switched: new(api_client.Config).Switched}).Switched
var _ *func(context.Context, string) (net.Conn, error) = &(&api_client.Config{Dial: new(api_client.Config).Dial}).Dial
var _ func(context.Context, access.Login, func(ctx context.Context, address string) (net.Conn, error)) (api_client.Account, error) = api_client.LoginThrough
var _ = isComparable[api_client.RestoreOptions]
var _ *string = &(&api_client.RestoreOptions{Into: new(api_client.RestoreOptions).Into}).Into
var _ *bool = &(&api_client.RestoreOptions{UseUp: new(api_client.RestoreOptions).UseUp}).UseUp
var _ func(*cluster.Node, context.Context, *tree.Spec) ([]fsm.SecretChange, error) = (*cluster.Node).EncryptValues
var _ func(*cluster.Node, context.Context, fsm.Command, string) (fsm.Result, error) = (*cluster.Node).SetHeartbeat
var _ func(fsm.View, string) bool = cluster_decide.HoldsUpFailover
var _ func(fsm.View, []string, string) (string, string) = cluster_decide.NodeForRestore
var _ func(fsm.View, ...string) []string = cluster_decide.VolumesUsedWith
var _ = cmd_selfware_node_importer.ConvertProject
var _ func(io.Writer, api_apitype.Backup, api_apitype.VolumeRestore) = cmd_selfware_node_show.NoRoomForBackup
var _ func(io.Writer, api_apitype.Backup, api_apitype.RestorePreview, []api_apitype.Backup, []api_apitype.Volume, cmd_selfware_node_show.Style) = cmd_selfware_node_show.RestorePreview
var _ func(io.Writer, api_apitype.VolumeRestore) = cmd_selfware_node_show.Restored
var _ *int = &(&doctor.MirrorPort{Number: new(doctor.MirrorPort).Number}).Number
var _ *bool = &(&doctor.MirrorPort{IsInUse: new(doctor.MirrorPort).IsInUse}).IsInUse
var _ *[]string = &(&doctor.MirrorPort{Unanswered: new(doctor.MirrorPort).Unanswered}).Unanswered
var _ func(doctor.Prober, context.Context, []doctor.Peer) []string = (doctor.Prober).ProbeMirrorPorts
var _ **doctor.MirrorPort = &(&doctor.Report{MirrorPort: new(doctor.Report).MirrorPort}).MirrorPort
var _ = &(&fsm.BackupChange{Request: new(fsm.BackupChange).Request}).Request
var _ = &(&fsm.BackupChange{Repository: new(fsm.BackupChange).Repository}).Repository
var _ *time.Duration = &(&fsm.BackupCopy{KeptUntil: new(fsm.BackupCopy).KeptUntil}).KeptUntil
var _ **fsm.BackupRun = &(&fsm.BackupJob{Earlier: new(fsm.BackupJob).Earlier}).Earlier
var _ *int = &(&fsm.BackupJob{DueSinceSuccess: new(fsm.BackupJob).DueSinceSuccess}).DueSinceSuccess
var _ = &(&fsm.BackupJob{Repository: new(fsm.BackupJob).Repository}).Repository
var _ func(fsm.BackupJob) []*fsm.BackupRun = (fsm.BackupJob).Runs
var _ func(fsm.BackupOp) fsm.Need = (fsm.BackupOp).NeedsLevel
var _ = &(&fsm.BackupRun{Request: new(fsm.BackupRun).Request}).Request
var _ *[]fsm.BackupCopy = &(&fsm.BackupRun{Copies: new(fsm.BackupRun).Copies}).Copies
var _ *int64 = &(&fsm.Certificate{NextEarlyOrder: new(fsm.Certificate).NextEarlyOrder}).NextEarlyOrder
var _ = &(&fsm.Command{Baselines: new(fsm.Command).Baselines}).Baselines
var _ *[]fsm.SecretChange = &(&fsm.Command{Encrypted: new(fsm.Command).Encrypted}).Encrypted
var _ *bool = &(&fsm.ContainerNetwork{DockerUser: new(fsm.ContainerNetwork).DockerUser}).DockerUser
var _ **bool = &(&fsm.NetworkChange{DockerUser: new(fsm.NetworkChange).DockerUser}).DockerUser
var _ func(fsm.Notify) fsm.Need = (fsm.Notify).NeedsLevel
var _ **fsm.Sealed = &(&fsm.NotifyChange{Heartbeat: new(fsm.NotifyChange).Heartbeat}).Heartbeat
var _ *[]string = &(&fsm.Restore{Sources: new(fsm.Restore).Sources}).Sources
var _ *bool = &(&fsm.Restore{MayUseUp: new(fsm.Restore).MayUseUp}).MayUseUp
var _ *time.Duration = &(&fsm.Restore{KeptUntil: new(fsm.Restore).KeptUntil}).KeptUntil
var _ *bool = &(&fsm.Saved{HasHeartbeat: new(fsm.Saved).HasHeartbeat}).HasHeartbeat
var _ *[]int64 = &(&fsm.Sites{EarlyOrders: new(fsm.Sites).EarlyOrders}).EarlyOrders
var _ *fsm.Sealed = &(&fsm.Sites{EABKey: new(fsm.Sites).EABKey}).EABKey
var _ *int64 = &(&fsm.SitesChange{EarlyOrder: new(fsm.SitesChange).EarlyOrder}).EarlyOrder
var _ **fsm.Sealed = &(&fsm.SitesChange{EABKey: new(fsm.SitesChange).EABKey}).EABKey
var _ **tree.PassUpdate = &(&fsm.SitesChange{Pass: new(fsm.SitesChange).Pass}).Pass
var _ func(fsm.View, fsm.BackupJob) bool = (fsm.View).CanAddBackupRun
var _ func(fsm.View, string) bool = (fsm.View).CanMirror
var _ func(fsm.View, *tree.Spec) error = (fsm.View).CheckEncryptedExist
var _ func(fsm.View, fsm.BackupCopy, time.Duration) bool = (fsm.View).HasExpired
var _ func(fsm.View) fsm.Sealed = (fsm.View).Heartbeat
var _ = (fsm.View).NextStepToConversion
var _ *int64 = &(&fsm.Volume{MinMirrorSize: new(fsm.Volume).MinMirrorSize}).MinMirrorSize
var _ *bool = &(&fsm.VolumeChange{NoSpace: new(fsm.VolumeChange).NoSpace}).NoSpace
var _ *bool = &(&link.Address{Updating: new(link.Address).Updating}).Updating
var _ **metrics.Family = &metrics.HTTPFailures
var _ func(notify.Receiver, context.Context) error = (notify.Receiver).Ping
var _ *time.Duration = &(&runner.Probe{Delay: new(runner.Probe).Delay}).Delay
var _ *[]relay_sockets.Port = &(&runner.Probe{DelayPorts: new(runner.Probe).DelayPorts}).DelayPorts
var _ = &(&supervisor.NodeState{HeldStart: new(supervisor.NodeState).HeldStart}).HeldStart
var _ **int = &(&supervisor.State{CheckedAnswers: new(supervisor.State).CheckedAnswers}).CheckedAnswers
var _ func(*supervisor.Tree, string) (time.Duration, time.Duration, bool) = (*supervisor.Tree).AnswerTimes
var _ func(*supervisor.Tree, string) (string, string) = (*supervisor.Tree).AwaitedSibling
var _ = (*supervisor.Tree).Baseline
var _ func(*supervisor.Tree) *int = (*supervisor.Tree).CheckedAnswers
var _ func(*supervisor.Tree, func(variable string, name string)) = (*supervisor.Tree).EachEncrypted
var _ func(*supervisor.Tree, string, string) int64 = (*supervisor.Tree).MirrorAfterUpdate
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).MustFinish
var _ func(*supervisor.Tree, []tree.Secret) = (*supervisor.Tree).SetEncrypted
var _ func(*supervisor.Tree) []string = (*supervisor.Tree).Skipped
var _ func(*supervisor.Tree, string) bool = (*supervisor.Tree).WaitsForEarlyCopy
var _ *map[string]bool = &(&supervisor.Version{Finished: new(supervisor.Version).Finished}).Finished
var _ *bool = &(&tree.Backup{NoCheck: new(tree.Backup).NoCheck}).NoCheck
var _ func(string, tree.Strategy, []tree.ChildSpec) (int, error) = tree.CheckStartsAfter
var _ *[]tree.StartCondition = &(&tree.ChildSpec{StartsAfter: new(tree.ChildSpec).StartsAfter}).StartsAfter
var _ *string = &(&tree.Container{Hostname: new(tree.Container).Hostname}).Hostname
var _ func(tree.Container) tree.Need = (tree.Container).NeedsLevel
var _ = &(&tree.Edit{Baseline: new(tree.Edit).Baseline}).Baseline
var _ func(string, string) string = tree.EncryptedName
var _ = isComparable[tree.ExtendDeadlines]
var _ tree.ExtendDeadlines
var _ = &(&tree.FailUpdate{Fault: new(tree.FailUpdate).Fault}).Fault
var _ func(string) bool = tree.IsEncryptedName
var _ *bool = &(&tree.Order{OnlyReplica: new(tree.Order).OnlyReplica}).OnlyReplica
var _ = isComparable[tree.PassUpdate]
var _ *tree.Ref = &(&tree.PassUpdate{Ref: new(tree.PassUpdate).Ref}).Ref
var _ *int = &(&tree.PassUpdate{Answers: new(tree.PassUpdate).Answers}).Answers
var _ *bool = &(&tree.Port{HoldForUpdate: new(tree.Port).HoldForUpdate}).HoldForUpdate
var _ *time.Duration = &(&tree.Probe{Delay: new(tree.Probe).Delay}).Delay
var _ *map[string]string = &(&tree.Program{EncryptEnv: new(tree.Program).EncryptEnv}).EncryptEnv
var _ *[]string = &(&tree.ReleaseUpdates{Paths: new(tree.ReleaseUpdates).Paths}).Paths
var _ = &(&tree.Secrets{Baseline: new(tree.Secrets).Baseline}).Baseline
var _ *string = &(&tree.Site{BasicAuth: new(tree.Site).BasicAuth}).BasicAuth
var _ *time.Duration = &(&tree.Site{ResponseTimeout: new(tree.Site).ResponseTimeout}).ResponseTimeout
var _ func(*tree.Spec) bool = (*tree.Spec).HasValuesToEncrypt
var _ func(*tree.Spec, func(variable string, value string) string) = (*tree.Spec).ReplaceValuesToEncrypt
var _ = isComparable[tree.StartCondition]
var _ *string = &(&tree.StartCondition{ID: new(tree.StartCondition).ID}).ID
var _ *tree.Until = &(&tree.StartCondition{Until: new(tree.StartCondition).Until}).Until
var _ = isComparable[tree.Until]
var _ = isString[tree.Until]
var _ *bool = &(&tree.UpdatePolicy{PerChild: new(tree.UpdatePolicy).PerChild}).PerChild
var _ *time.Duration = &(&view.Problem{PostAfter: new(view.Problem).PostAfter}).PostAfter
var _ = &(&view.StoreReport{Mirrors: new(view.StoreReport).Mirrors}).Mirrors

var constantsOfc3cb8ca4 = []keptConst{
	{"fsm.BackupExpire", fsm.BackupExpire, fsm.BackupOp("expire")},
	{"fsm.BackupStop", fsm.BackupStop, fsm.BackupOp("stop_runs")},
	{"fsm.KeptBackupLevel", fsm.KeptBackupLevel, int(4)},
	{"keeper_wire.HasReaper", keeper_wire.HasReaper, int(2)},
	{"tree.HostGateway", tree.HostGateway, string("host-gateway")},
	{"tree.MaxHostname", tree.MaxHostname, int(tree.MaxHostname)},
	{"tree.UntilFinished", tree.UntilFinished, tree.Until("finished")},
	{"tree.UntilReady", tree.UntilReady, tree.Until("ready")},
	{"tree.UntilStarted", tree.UntilStarted, tree.Until("started")},
	{"view.BackupDamaged", view.BackupDamaged, view.Kind("backup_damaged")},
	{"view.BackupPauseLong", view.BackupPauseLong, view.Kind("backup_pause_long")},
	{"view.BackupUpkeep", view.BackupUpkeep, view.Kind("backup_upkeep")},
	{"view.HeartbeatFailing", view.HeartbeatFailing, view.Kind("heartbeat_failing")},
	{"view.SiteLimitReached", view.SiteLimitReached, view.Kind("site_limit_reached")},
	{"view.VolumeDamaged", view.VolumeDamaged, view.Kind("volume_damaged")},
}

var jsonTagsOfc3cb8ca4 = []keptTag{
	{(*api_apitype.Backup)(nil), "KeptUntil", "kept_until,omitzero"},
	{(*api_apitype.BackupJob)(nil), "Check", "check,omitempty"},
	{(*api_apitype.Backups)(nil), "Damage", "damage,omitempty"},
	{(*api_apitype.Changes)(nil), "SkipSiteCheck", "skip_site_check,omitempty"},
	{(*api_apitype.Heartbeat)(nil), "URL", "url"},
	{(*api_apitype.HeartbeatStatus)(nil), "Origin", "origin,omitempty"},
	{(*api_apitype.HeartbeatStatus)(nil), "LastSuccess", "last_success,omitzero"},
	{(*api_apitype.HeartbeatStatus)(nil), "Error", "error,omitempty"},
	{(*api_apitype.KeptCopies)(nil), "KeptOn", "kept_on,omitempty"},
	{(*api_apitype.KeptCopies)(nil), "NoRoomOn", "no_room_on,omitempty"},
	{(*api_apitype.Network)(nil), "DockerUser", "docker_user,omitempty"},
	{(*api_apitype.NetworkFirewall)(nil), "DockerUser", "docker_user"},
	{(*api_apitype.NotifyStatus)(nil), "Heartbeat", "heartbeat,omitempty"},
	{(*api_apitype.RepositoryCheck)(nil), "Status", "status"},
	{(*api_apitype.RepositoryCheck)(nil), "At", "at,omitzero"},
	{(*api_apitype.RepositoryCheck)(nil), "AllData", "all_data,omitempty"},
	{(*api_apitype.RepositoryCheck)(nil), "Fault", "fault,omitempty"},
	{(*api_apitype.RestorePreview)(nil), "Volumes", "volumes"},
	{(*api_apitype.RestorePreview)(nil), "Sources", "sources"},
	{(*api_apitype.RestorePreview)(nil), "Node", "node"},
	{(*api_apitype.RestorePreview)(nil), "UsesUp", "uses_up,omitempty"},
	{(*api_apitype.Rollout)(nil), "Skipped", "skipped,omitempty"},
	{(*api_apitype.RunJob)(nil), "Check", "check,omitempty"},
	{(*api_apitype.RunJob)(nil), "AcceptNewRepository", "accept_new_repository,omitempty"},
	{(*api_apitype.SiteRequest)(nil), "Time", "time"},
	{(*api_apitype.SiteRequest)(nil), "Node", "node,omitempty"},
	{(*api_apitype.SiteRequest)(nil), "Client", "client"},
	{(*api_apitype.SiteRequest)(nil), "Method", "method"},
	{(*api_apitype.SiteRequest)(nil), "Host", "host"},
	{(*api_apitype.SiteRequest)(nil), "Path", "path"},
	{(*api_apitype.SiteRequest)(nil), "Status", "status"},
	{(*api_apitype.SiteRequest)(nil), "Bytes", "bytes"},
	{(*api_apitype.SiteRequest)(nil), "Duration", "duration"},
	{(*api_apitype.SiteRequest)(nil), "Child", "child"},
	{(*api_apitype.TreeStatus)(nil), "CheckedAnswers", "checked_answers,omitempty"},
	{(*api_apitype.URLSettings)(nil), "ACME", "acme,omitempty"},
	{(*api_apitype.URLSettings)(nil), "ACMERoot", "acme_root,omitempty"},
	{(*api_apitype.URLSettings)(nil), "Email", "email,omitempty"},
	{(*api_apitype.URLSettings)(nil), "ACMEInternal", "acme_internal,omitempty"},
	{(*api_apitype.URLSettings)(nil), "EABKeyID", "eab_key_id,omitempty"},
	{(*api_apitype.URLSettings)(nil), "Trust", "trust,omitempty"},
	{(*api_apitype.URLSettings)(nil), "ProxyProtocol", "proxy_protocol,omitempty"},
	{(*api_apitype.URLSettings)(nil), "Nodes", "nodes,omitempty"},
	{(*api_apitype.URLSettings)(nil), "HTTPPort", "http_port,omitempty"},
	{(*api_apitype.URLSettings)(nil), "HTTPSPort", "https_port,omitempty"},
	{(*api_apitype.VolumeMirror)(nil), "InSync", "in_sync,omitempty"},
	{(*api_apitype.VolumeMirror)(nil), "TakesOver", "takes_over,omitempty"},
	{(*api_apitype.VolumeMirror)(nil), "Copies", "copies,omitempty"},
	{(*api_apitype.VolumeMirror)(nil), "Comparing", "comparing,omitempty"},
	{(*api_apitype.VolumeMirror)(nil), "Conversion", "conversion,omitempty"},
	{(*api_apitype.VolumeRestore)(nil), "MayUseUp", "may_use_up,omitempty"},
	{(*api_apitype.VolumeRestore)(nil), "Migrations", "migrations,omitempty"},
	{(*api_apitype.Why)(nil), "StartOrder", "start_order,omitempty"},
	{(*doctor.MirrorPort)(nil), "Number", "number"},
	{(*doctor.MirrorPort)(nil), "IsInUse", "in_use,omitempty"},
	{(*doctor.MirrorPort)(nil), "Unanswered", "unanswered,omitempty"},
	{(*doctor.Report)(nil), "MirrorPort", "mirror_port,omitempty"},
	{(*fsm.Restore)(nil), "Sources", "sources"},
	{(*fsm.VolumeChange)(nil), "NoSpace", "no_space"},
	{(*runner.Probe)(nil), "Delay", ",omitempty"},
	{(*runner.Probe)(nil), "DelayPorts", ",omitempty"},
	{(*supervisor.NodeState)(nil), "HeldStart", "held_start,omitempty"},
	{(*supervisor.State)(nil), "CheckedAnswers", "checked_answers,omitempty"},
	{(*supervisor.Version)(nil), "Finished", "finished,omitempty"},
	{(*tree.Backup)(nil), "NoCheck", "no_check,omitempty"},
	{(*tree.ChildSpec)(nil), "StartsAfter", "starts_after,omitempty"},
	{(*tree.Container)(nil), "Hostname", "hostname,omitempty"},
	{(*tree.Edit)(nil), "Baseline", "baseline,omitempty"},
	{(*tree.FailUpdate)(nil), "Fault", "fault,omitempty"},
	{(*tree.Order)(nil), "OnlyReplica", "only_replica,omitempty"},
	{(*tree.PassUpdate)(nil), "Answers", "answers"},
	{(*tree.Port)(nil), "HoldForUpdate", "hold_for_update,omitempty"},
	{(*tree.Probe)(nil), "Delay", "delay,omitempty"},
	{(*tree.Program)(nil), "EncryptEnv", "-"},
	{(*tree.ReleaseUpdates)(nil), "Paths", "paths"},
	{(*tree.Secrets)(nil), "Baseline", "baseline,omitempty"},
	{(*tree.Site)(nil), "BasicAuth", "basic_auth,omitempty"},
	{(*tree.Site)(nil), "ResponseTimeout", "response_timeout,omitempty"},
	{(*tree.StartCondition)(nil), "ID", "id"},
	{(*tree.StartCondition)(nil), "Until", "until"},
	{(*tree.UpdatePolicy)(nil), "PerChild", "per_child,omitempty"},
	{(*view.Problem)(nil), "PostAfter", "-"},
	{(*view.StoreReport)(nil), "Mirrors", "mirrors,omitempty"},
}

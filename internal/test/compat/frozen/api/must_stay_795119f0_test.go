package api

// This file uses what release 795119f0 has added. Where it does not compile, a name that users
// have is gone or has another type, and must come back: fix the library, never this file.
// Command gen wrote it.

import (
	context "context"
	access "github.com/selfware/selfware/access"
	api "github.com/selfware/selfware/api"
	api_apitype "github.com/selfware/selfware/api/apitype"
	api_client "github.com/selfware/selfware/api/client"
	cluster "github.com/selfware/selfware/cluster"
	cluster_raftstore "github.com/selfware/selfware/cluster/raftstore"
	fsm "github.com/selfware/selfware/fsm"
	gossip "github.com/selfware/selfware/gossip"
	link "github.com/selfware/selfware/link"
	relay "github.com/selfware/selfware/relay"
	runner "github.com/selfware/selfware/runner"
	runner_logs "github.com/selfware/selfware/runner/logs"
	supervisor "github.com/selfware/selfware/supervisor"
	tree "github.com/selfware/selfware/tree"
	view "github.com/selfware/selfware/view"
	time "time"
)

var _ *bool = &(&access.Grant{Unused: new(access.Grant).Unused}).Unused
var _ *time.Duration = &(&access.Grant{Lifetime: new(access.Grant).Lifetime}).Lifetime
var _ *func(string) error = &(&api.Config{CheckRepair: new(api.Config).CheckRepair}).CheckRepair
var _ *map[string][]string = &(&api_apitype.Plan{LostPorts: new(api_apitype.Plan).LostPorts}).LostPorts
var _ *string = &(&api_apitype.Rollout{Migration: new(api_apitype.Rollout).Migration}).Migration
var _ func(*api_client.Client, context.Context, string) error = (*api_client.Client).CheckRepair
var _ func(*api_client.Client) *api_client.Client = (*api_client.Client).ForCompose
var _ func(*api_client.Client, context.Context, string, string) ([]string, error) = (*api_client.Client).LogNames
var _ func(*cluster_raftstore.Store, string, string, gossip.Profile) error = cluster.RecoverWithProfile
var _ *[]int = &(&fsm.Command{Drop: new(fsm.Command).Drop}).Drop
var _ *bool = &(&fsm.Command{Compose: new(fsm.Command).Compose}).Compose
var _ func(fsm.View) []tree.Backend = (fsm.View).KeptRuns
var _ *tree.WallTime = &(&fsm.Volume{Created: new(fsm.Volume).Created}).Created
var _ *bool = &(&fsm.Volume{BeganEmpty: new(fsm.Volume).BeganEmpty}).BeganEmpty
var _ *[]link.Backend = &(&link.Absent{Kept: new(link.Absent).Kept}).Kept
var _ func(*link.Absent, string, string) bool = (*link.Absent).IsKept
var _ *bool = &(&link.Backend{Kept: new(link.Backend).Kept}).Kept
var _ *[]string = &(&relay.Report{Unreachable: new(relay.Report).Unreachable}).Unreachable
var _ func(*runner.Runner, context.Context, string) ([]string, error) = (*runner.Runner).LogNames
var _ func(*runner_logs.Store, context.Context, string) ([]string, error) = (*runner_logs.Store).Names
var _ func(supervisor.Inspected) bool = (supervisor.Inspected).IsKept
var _ = &(&supervisor.State{Compose: new(supervisor.State).Compose}).Compose
var _ func(*supervisor.Tree, []int) []int = (*supervisor.Tree).DropVersions
var _ func(*supervisor.Tree, bool) = (*supervisor.Tree).SetCompose
var _ *bool = &(&tree.Edit{Compose: new(tree.Edit).Compose}).Compose
var _ *string = &(&tree.FailUpdate{Down: new(tree.FailUpdate).Down}).Down
var _ *[]string = &(&tree.NodeLost{Tied: new(tree.NodeLost).Tied}).Tied
var _ *string = &(&tree.RolloutStatus{Migration: new(tree.RolloutStatus).Migration}).Migration
var _ *string = &(&tree.SettleKept{Node: new(tree.SettleKept).Node}).Node
var _ *[]string = &(&tree.SettleKept{Continue: new(tree.SettleKept).Continue}).Continue
var _ *[]string = &(&tree.SettleKept{End: new(tree.SettleKept).End}).End
var _ *string = &(&tree.SettleKept{Reason: new(tree.SettleKept).Reason}).Reason
var _ = &(&view.StoreReport{EarlierBackups: new(view.StoreReport).EarlierBackups}).EarlierBackups

var constantsOf795119f0 = []keptConst{
	{"gossip.Cloud", gossip.Cloud, gossip.Profile("cloud")},
	{"runner_logs.HealthCheck", runner_logs.HealthCheck, string("health_check")},
	{"view.EarlierBackup", view.EarlierBackup, view.Kind("earlier_backup")},
	{"view.Interrupted", view.Interrupted, view.Kind("interrupted")},
	{"view.RepositoryUnread", view.RepositoryUnread, view.Kind("repository_unread")},
	{"view.SiteFinished", view.SiteFinished, view.Kind("site_finished")},
	{"view.TokenExpiring", view.TokenExpiring, view.Kind("token_expiring")},
}

var jsonTagsOf795119f0 = []keptTag{
	{(*access.Grant)(nil), "Unused", "-"},
	{(*access.Grant)(nil), "Lifetime", "-"},
	{(*api_apitype.Plan)(nil), "LostPorts", "lost_ports,omitempty"},
	{(*api_apitype.Rollout)(nil), "Migration", "migration,omitempty"},
	{(*fsm.Command)(nil), "Drop", "drop,omitempty"},
	{(*supervisor.State)(nil), "Compose", "compose,omitzero"},
	{(*tree.Edit)(nil), "Compose", "compose,omitempty"},
	{(*tree.FailUpdate)(nil), "Down", "down,omitempty"},
	{(*tree.NodeLost)(nil), "Tied", "tied,omitempty"},
	{(*tree.SettleKept)(nil), "Node", "node"},
	{(*tree.SettleKept)(nil), "Continue", "continue,omitempty"},
	{(*tree.SettleKept)(nil), "End", "end,omitempty"},
	{(*tree.SettleKept)(nil), "Reason", "reason,omitempty"},
	{(*view.StoreReport)(nil), "EarlierBackups", "earlier_backups,omitempty"},
}

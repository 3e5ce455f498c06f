package api

// This file uses what release 72a8b104 has added. Where it does not compile, a name that users
// have is gone or has another type, and must come back: fix the library, never this file.
// Command gen wrote it.

import (
	context "context"
	agent "github.com/selfware/selfware/agent"
	api_apitype "github.com/selfware/selfware/api/apitype"
	cluster_decide "github.com/selfware/selfware/cluster/decide"
	fsm "github.com/selfware/selfware/fsm"
	function_table "github.com/selfware/selfware/function/table"
	gossip "github.com/selfware/selfware/gossip"
	keeper_wire "github.com/selfware/selfware/keeper/wire"
	node "github.com/selfware/selfware/node"
	notify "github.com/selfware/selfware/notify"
	placement "github.com/selfware/selfware/placement"
	relay_control "github.com/selfware/selfware/relay/control"
	runner "github.com/selfware/selfware/runner"
	supervisor "github.com/selfware/selfware/supervisor"
	tree "github.com/selfware/selfware/tree"
	usage "github.com/selfware/selfware/usage"
	view "github.com/selfware/selfware/view"
	time "time"
)

var _ = (*agent.Agent).StopSequence
var _ *string = &(&api_apitype.ChildStatus{KeptOn: new(api_apitype.ChildStatus).KeptOn}).KeptOn
var _ *bool = &(&api_apitype.NodeStatus{BrokenLink: new(api_apitype.NodeStatus).BrokenLink}).BrokenLink
var _ *bool = &(&api_apitype.Rebalance{All: new(api_apitype.Rebalance).All}).All
var _ *bool = &(&api_apitype.Rollout{Correction: new(api_apitype.Rollout).Correction}).Correction
var _ func(fsm.View, string) ([]cluster_decide.Rebalance, []cluster_decide.Rebalance) = cluster_decide.ListAllRebalances
var _ func(cluster_decide.Times) time.Duration = (cluster_decide.Times).Unheard
var _ *func() bool = &(&function_table.Config{IsLeaseFailing: new(function_table.Config).IsLeaseFailing}).IsLeaseFailing
var _ = (*function_table.Table).Notices
var _ *time.Duration = &(&keeper_wire.Ending{PostponedAt: new(keeper_wire.Ending).PostponedAt}).PostponedAt
var _ *error = &node.ErrOtherCluster
var _ func(*notify.Notifier) = (*notify.Notifier).ClearError
var _ func(*notify.Notifier) time.Time = (*notify.Notifier).FailingSince
var _ *func(string, map[string]string) []string = &(&placement.Input{RelatedHomes: new(placement.Input).RelatedHomes}).RelatedHomes
var _ func(*relay_control.Controller, string) bool = (*relay_control.Controller).HasListened
var _ func(*runner.Runner) = (*runner.Runner).PostponeStops
var _ *bool = &(&runner.Spec{SignalsFirst: new(runner.Spec).SignalsFirst}).SignalsFirst
var _ func(*supervisor.Handle, string, supervisor.Child) error = (*supervisor.Handle).Add
var _ func(*supervisor.Handle, context.Context, string) error = (*supervisor.Handle).Remove
var _ func(*supervisor.Tree) bool = (*supervisor.Tree).IsCompose
var _ func(*supervisor.Tree, string, map[string]*supervisor.Tree) *tree.Position = (*supervisor.Tree).Position
var _ func(*supervisor.Tree) []supervisor.Inspected = (*supervisor.Tree).RunningMigrations
var _ *[]tree.Mount = &(&tree.Container{FirstContent: new(tree.Container).FirstContent}).FirstContent
var _ **tree.Position = &(&tree.Order{Position: new(tree.Order).Position}).Position
var _ *map[string]int = &(&tree.Position{Index: new(tree.Position).Index}).Index
var _ *map[string]int = &(&tree.Position{After: new(tree.Position).After}).After
var _ *bool = &(&tree.Program{SignalsFirst: new(tree.Program).SignalsFirst}).SignalsFirst
var _ *bool = &(&tree.RolloutStatus{Correction: new(tree.RolloutStatus).Correction}).Correction
var _ *bool = &(&usage.ChildUsage{HasListened: new(usage.ChildUsage).HasListened}).HasListened
var _ *bool = &(&usage.Run{HasListened: new(usage.Run).HasListened}).HasListened
var _ *bool = &(&view.ChildReport{HasListened: new(view.ChildReport).HasListened}).HasListened
var _ *string = &(&view.Reports{Profile: new(view.Reports).Profile}).Profile
var _ *map[string]bool = &(&view.Reports{Gossiping: new(view.Reports).Gossiping}).Gossiping

var constantsOf72a8b104 = []keptConst{
	{"gossip.Patient", gossip.Patient, gossip.Profile("patient")},
	{"view.FunctionStuck", view.FunctionStuck, view.Kind("function_stuck")},
	{"view.NotifyFailing", view.NotifyFailing, view.Kind("notify_failing")},
	{"view.VolumeInUse", view.VolumeInUse, view.Kind("volume_in_use")},
}

var jsonTagsOf72a8b104 = []keptTag{
	{(*api_apitype.ChildStatus)(nil), "KeptOn", "kept_on,omitempty"},
	{(*api_apitype.NodeStatus)(nil), "BrokenLink", "broken_link,omitempty"},
	{(*api_apitype.Rebalance)(nil), "All", "all,omitempty"},
	{(*api_apitype.Rollout)(nil), "Correction", "correction,omitempty"},
	{(*keeper_wire.Ending)(nil), "PostponedAt", ",omitempty"},
	{(*runner.Spec)(nil), "SignalsFirst", ",omitempty"},
	{(*tree.Container)(nil), "FirstContent", "first_content,omitempty"},
	{(*tree.Order)(nil), "Position", "position,omitempty"},
	{(*tree.Position)(nil), "Index", "index,omitempty"},
	{(*tree.Position)(nil), "After", "after,omitempty"},
	{(*tree.Program)(nil), "SignalsFirst", "signals_first,omitempty"},
	{(*usage.ChildUsage)(nil), "HasListened", "has_listened,omitempty"},
}

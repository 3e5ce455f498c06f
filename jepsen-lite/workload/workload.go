package workload

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/test/oldspec"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/witness"
)

// Workload describes the trees and clients of a run.
type Workload struct {
	Name, Line string
	// Checkers are used in addition to those that check every run.
	Checkers []string
	// Trees are applied at the start of the run.
	Trees []Tree
	// Mix gives the weight of each kind of operation. Clients is the number of clients, and Pace is each
	// client's mean pause between two operations.
	Mix     map[history.Kind]int
	Clients int
	Pace    time.Duration
	// Subscribers is the number of clients that follow the event stream.
	Subscribers int
	// Churn adds and removes nodes between faults.
	Churn bool
	// Crowd is the initial size of the bursts of requests in the middle of the run. It is meant to
	// exceed what a node serves.
	Crowd int
	// Restless means that so many children crash by script that they hardly ever all run at once.
	Restless bool
	// movesVolumes adds an operator who moves the children that have volumes, and drains nodes.
	movesVolumes bool
}

// Tree is a supervision tree of witnesses.
type Tree struct {
	Name     string
	Strategy string // "" is one_for_one
	Policy   string // restart_policy, in YAML
	Retry    time.Duration
	// Exclusive makes all children exclusive.
	Exclusive bool
	// MinUptime is how long a child must live before the next one may start.
	MinUptime time.Duration
	// notifies makes the next child also wait until this child has reported its start to the tester.
	notifies bool
	// Toggled means that clients stop and start the children.
	Toggled bool
	// Held means that clients pause and resume the children.
	Held     bool
	Children []Member
	// Restarts and Period are the restart limit of each child. The limit is not checked if Period is 0.
	Restarts int
	Period   time.Duration
	Ships    Shipment
	// grace replaces defaultGrace.
	grace time.Duration
	// keys are further lines for each child in the tree file. instances are the names of the instances that they give it.
	keys, instances []string
	// mayHaveStandIn says that these keys let the child have a stand-in.
	mayHaveStandIn bool
	// maxNames makes the child the template of a named pool with this limit. Clients add and remove the instances.
	maxNames int
}

// Shipment says what a tree has in its `files`.
type Shipment int

// The shipments. Each but ShipsNothing has a payload that the witnesses verify.
const (
	ShipsNothing Shipment = iota
	ShipsPayload          // the tree is applied again and again, each time with a new payload
	ShipsProgram          // the files also have the witness itself
)

// filesFolder is the folder beside a tree file that has its files, and shippedProgram is the witness in it.
const (
	filesFolder    = "files"
	shippedProgram = "witness"
)

// Member is a child of a Tree, with its script.
type Member struct {
	ID     string
	Script witness.Script
}

// The nemesis names under which the history records a node that joins or leaves, and the bursts of
// Clients.Crowd.
const (
	Churn   = "churn"
	Crowded = "crowd"
)

// commonCheckers check every run.
var commonCheckers = []string{"evidence", "linearizable", "durability", "liveness", "once", "stand-ins", "equality", "availability", "health", "resources", "logs"}

const defaultGrace = 2 * time.Second

const generousPolicy = "{max_restarts: 1000, max_seconds: 600, backoff: {fixed: 50ms}}"

// Workloads returns all workloads.
func Workloads() []Workload { return append(smallWorkloads(), largeWorkload(smallWorkloads())) }

func smallWorkloads() []Workload {
	calm := map[history.Kind]int{history.Write: 4, history.Read: 5, history.Look: 1}
	steady := Tree{Name: "steady", Policy: generousPolicy, Children: membersWithScript(3, witness.Script{})}
	solo := Tree{Name: "solo", Policy: generousPolicy, Exclusive: true, Children: membersWithScript(6, witness.Script{Linger: 30 * time.Millisecond})}
	solo.Children[5].Script.Deaf = true // only SIGKILL ends it
	return []Workload{
		{
			Name: "register", Line: "clients write, swap, read and delete registers through every node",
			Trees: []Tree{steady}, Clients: 8, Pace: 200 * time.Millisecond,
			Mix: map[history.Kind]int{history.Write: 5, history.Swap: 5, history.Read: 10, history.Delete: 1, history.Look: 1},
		},
		{
			Name: "set", Line: "clients add elements to a set that must never lose one",
			Trees: []Tree{steady}, Clients: 6, Pace: 500 * time.Millisecond,
			Mix: map[history.Kind]int{history.Add: 6, history.List: 2, history.Write: 2, history.Read: 2},
		},
		{
			Name: "storm", Line: "children crash by script, beyond their budgets; operators stop, start, pause and resume others, and forgive one",
			Checkers: []string{"intensity", "stopped", "paused"}, Clients: 7, Pace: 400 * time.Millisecond,
			Mix: map[history.Kind]int{
				history.Write: 3, history.Read: 3, history.Stop: 2, history.Start: 3, history.Pause: 2, history.Resume: 2, history.Reset: 1,
			},
			Trees: []Tree{
				steady, stormTree(), {Name: "toggled", Policy: generousPolicy, Toggled: true, Children: membersWithScript(2, witness.Script{})},
				// Half of the remaining restarts are held back for each node that a child is lost with,
				// so this tree may give up.
				{Name: "held", Policy: generousPolicy, Retry: time.Second, Held: true, Children: membersWithScript(2, witness.Script{Crash: time.Second})},
			},
		},
		{
			Name: "fenced", Line: "children count in registers that refuse old epochs; some are exclusive, some are not",
			Checkers: []string{"fence", "overlap"}, Mix: calm, Clients: 5, Pace: 400 * time.Millisecond,
			Trees: []Tree{counterTree("solo", true), counterTree("loose", false)},
		},
		{
			Name: "watch", Line: "subscribers follow the event stream from node to node",
			Checkers: []string{"watch"}, Mix: calm, Clients: 5, Pace: 400 * time.Millisecond, Subscribers: 5,
			Trees: []Tree{steady, {Name: "noise", Policy: generousPolicy, Children: membersWithScript(4, witness.Script{Crash: 2 * time.Second})}},
		},
		{
			Name: "group", Line: "groups that stop in reverse and start in order, over many nodes",
			Checkers: []string{"order", "overlap"}, Mix: calm, Clients: 5, Pace: 400 * time.Millisecond,
			Trees: []Tree{steady, groupTree("chain", "rest_for_one"), groupTree("band", "one_for_all")},
		},
		{
			Name: "exclusive", Line: "children of which one life may run, whatever happens",
			Checkers: []string{"overlap"}, Mix: calm, Clients: 5, Pace: 400 * time.Millisecond,
			Trees: []Tree{solo, steady},
		},
		{
			Name: "ports", Line: "clients on every node use a register behind an exclusive child, through relays only",
			Checkers: []string{"overlap", "connections", "succession"}, Mix: calm, Clients: 5, Pace: 400 * time.Millisecond,
			Trees: []Tree{{Name: "served", Policy: generousPolicy, Exclusive: true, Children: membersWithScript(1, witness.Script{Serve: true})}, steady},
		},
		volumeWorkload(calm), outageWorkload(calm), standInWorkload(calm, steady), healthWorkload(calm, steady), namesWorkload(steady),
		{
			Name: "churn", Line: "nodes join and leave between faults",
			Mix: calm, Clients: 5, Pace: 400 * time.Millisecond, Churn: true, Trees: []Tree{steady},
		},
		{
			Name: "overload", Line: "more requests at once than a node serves, and more trees than a cluster takes, in the middle of the run",
			Checkers: []string{"refusals"}, Mix: calm, Clients: 5, Pace: 400 * time.Millisecond, Crowd: 700, Trees: []Tree{steady},
		},
	}
}

func volumeWorkload(mix map[history.Kind]int) Workload {
	saving := witness.Script{Save: 50 * time.Millisecond, Linger: 150 * time.Millisecond}
	kept := Tree{Name: "kept", Policy: generousPolicy, Ships: ShipsProgram, Children: membersWithScript(3, saving)}
	kept.Children[2].Script.Crash = 3 * time.Second
	return Workload{
		Name: "volume", Line: "shipped children count in their volumes, while an operator moves them, drains nodes and deploys new files",
		Checkers: []string{"volumes", "files", "overlap"}, Mix: mix, Clients: 5, Pace: 400 * time.Millisecond, movesVolumes: true,
		Trees: []Tree{
			kept, {Name: "single", Policy: generousPolicy, Exclusive: true, Children: membersWithScript(1, saving)},
			{Name: "updated", Policy: generousPolicy, Ships: ShipsPayload, Children: membersWithScript(2, witness.Script{})},
		},
	}
}

// outageWorkload has one tree for each kind of child. The name of the tree is the name of the kind.
func outageWorkload(mix map[history.Kind]int) Workload {
	one, three := membersWithScript(1, witness.Script{}), membersWithScript(3, witness.Script{})
	nodes := []string{"n1", "n2", "n3"}
	return Workload{
		Name: "outages", Line: "healthy children of every kind and connections to a port, whose stops and resets are counted",
		Checkers: []string{"restarts", "overlap"}, Mix: mix, Clients: 5, Pace: 400 * time.Millisecond,
		Trees: []Tree{
			{Name: "volume", Policy: generousPolicy, Children: membersWithScript(3, witness.Script{Save: 200 * time.Millisecond})},
			{Name: "exclusive", Policy: generousPolicy, Exclusive: true, Children: three},
			{Name: "worker", Policy: generousPolicy, Children: three},
			{Name: "replicas", Policy: generousPolicy, Children: one, keys: []string{"replicas: 3"}, instances: []string{"1", "2", "3"}},
			{Name: "each-node", Policy: generousPolicy, Children: one, keys: []string{"each_node: true", "nodes: [n1, n2, n3]"}, instances: nodes},
			{Name: "pinned", Policy: generousPolicy, Children: three, keys: []string{"move_after: never"}},
			{Name: "job", Policy: generousPolicy, Children: three, keys: []string{"schedule: every 5s"}},
			{Name: "server", Policy: generousPolicy, Children: membersWithScript(1, witness.Script{Serve: true})},
		},
	}
}

// standInWorkload has a site that gets a stand-in when its node is suspect. Its other children get none: the queue starts
// first too, but has no port.
func standInWorkload(mix map[history.Kind]int, steady Tree) Workload {
	keys, instances := []string{"replicas: 1", "update: {order: start_first}"}, []string{"1"}
	return Workload{
		Name: "stand-in", Line: "clients on every node use a site with one instance, which gets a stand-in with the profile patient",
		Checkers: []string{"restarts", "connections"}, Mix: mix, Clients: 5, Pace: 400 * time.Millisecond,
		Trees: []Tree{
			{Name: "site", Policy: generousPolicy, Children: membersWithScript(1, witness.Script{Serve: true}), keys: keys, instances: instances, mayHaveStandIn: true},
			{Name: "queue", Policy: generousPolicy, Children: membersWithScript(3, witness.Script{}), keys: keys, instances: instances},
			steady,
		},
	}
}

// healthWorkload has children that stay hung for a whole fault, and stay missing while their node is down.
func healthWorkload(mix map[history.Kind]int, steady Tree) Workload {
	watched := Tree{
		Name: "watched", Policy: generousPolicy, Children: membersWithScript(3, witness.Script{Watchdog: true}),
		grace: 10 * time.Minute, keys: []string{"liveness: {heartbeat: 2s}", "move_after: never"},
	}
	return Workload{
		Name: "health", Line: "children with heartbeats and a long grace, which must be listed as problems while they hang or are missing",
		Mix: mix, Clients: 5, Pace: 400 * time.Millisecond, Trees: []Tree{watched, steady},
	}
}

func membersWithScript(n int, s witness.Script) []Member {
	all := make([]Member, n)
	for i := range all {
		all[i] = Member{string(rune('a' + i)), s}
	}
	return all
}

func stormTree() Tree {
	return Tree{
		Name: "storm", Policy: "{max_restarts: 3, max_seconds: 4, backoff: {fixed: 100ms}}", Retry: 3 * time.Second,
		Children: membersWithScript(5, witness.Script{Crash: 1500 * time.Millisecond, Exit: 7}), Restarts: 3, Period: 4 * time.Second,
	}
}

func counterTree(name string, exclusive bool) Tree {
	return Tree{Name: name, Policy: generousPolicy, Exclusive: exclusive, Children: membersWithScript(3, witness.Script{Count: 50 * time.Millisecond})}
}

// groupTree returns a tree whose children start in order. A witness reports its start some time after
// the node has started it. MinUptime covers that delay; without it, two children that started in order
// could appear out of order.
func groupTree(name, strategy string) Tree {
	children := membersWithScript(4, witness.Script{Linger: 40 * time.Millisecond})
	children[1].Script.Crash = 5 * time.Second
	return Tree{Name: name, Strategy: strategy, Policy: generousPolicy, Exclusive: true, MinUptime: 150 * time.Millisecond, Children: children}
}

// Find returns the workload with the given name.
func Find(name string) (Workload, bool) {
	all := Workloads()
	i := slices.IndexFunc(all, func(w Workload) bool { return w.Name == name })
	if i < 0 {
		return Workload{}, false
	}
	return all[i], true
}

// AllCheckers returns the names of all checkers for the workload.
func (w Workload) AllCheckers() []string { return slices.Concat(commonCheckers, w.Checkers) }

// Expect describes the workload's children for the checkers.
func (w Workload) Expect() []history.Child {
	var all []history.Child
	for _, t := range w.Trees {
		for i, m := range t.Children {
			c := history.Child{
				Path: t.Name + "/" + m.ID, Exclusive: t.Exclusive, Permanent: !t.Toggled && !t.Held && m.Script.Crash == 0 && t.Strategy == "",
				Restarts: t.Restarts, Period: t.Period, Watched: m.Script.Watchdog, Named: t.maxNames > 0, MayHaveStandIn: t.mayHaveStandIn,
			}
			if m.Script.Save > 0 || len(t.keys) > 0 || c.Named { // it may wait for its node, its schedule or its name
				c.Permanent = false
			}
			if t.Strategy != "" {
				c.Group, c.Place = t.Name, i
			}
			if len(t.instances) == 0 {
				all = append(all, c)
			}
			for _, name := range t.instances {
				instance := c
				instance.Path += "/" + name
				all = append(all, instance)
			}
		}
	}
	return all
}

// File returns the tree file. program and socket are the paths of the witness and of the tester's
// socket, as the nodes see them.
func (t Tree) File(program, socket string) string {
	text := fmt.Sprintf("name: %s\nrestart_policy: %s\n", t.Name, t.Policy)
	if t.Strategy != "" {
		text += "strategy: " + t.Strategy + "\n"
	}
	if t.Exclusive {
		text += "exclusive: true\n"
	}
	if t.Retry > 0 {
		text += fmt.Sprintf("on_exhausted: {retry_after: %v}\n", t.Retry)
	}
	if t.Ships == ShipsProgram {
		program = "./" + shippedProgram
	}
	text += "children:\n"
	for _, m := range t.Children {
		keys := t.childKeys(m, program, socket)
		if t.maxNames > 0 {
			keys = wrapInNamedPool(keys, t.maxNames)
		}
		text += "  - id: " + m.ID + "\n" + keys
	}
	if t.maxNames > 0 {
		return text // named pools came after OTP's defaults were dropped
	}
	return oldspec.File(text) // the checkers know OTP's rules
}

// childKeys returns the lines of a child in the tree file, without its id.
func (t Tree) childKeys(m Member, program, socket string) string {
	m.Script.Socket = socket
	command := m.Script.Command(program)
	text := fmt.Sprintf("    run: [%q", command[0])
	for _, a := range command[1:] {
		text += fmt.Sprintf(", %q", a)
	}
	text += fmt.Sprintf("]\n    min_uptime: %v\n    grace: %v\n    env: {GOMAXPROCS: \"1\", GOGC: \"400\"}\n", t.MinUptime, cmp.Or(t.grace, defaultGrace))
	for _, line := range t.keys {
		text += "    " + line + "\n"
	}
	if t.notifies {
		text += "    probe: {notify: true}\n"
	}
	if t.Ships != ShipsNothing {
		text += "    files: ./" + filesFolder + "\n"
	}
	if m.Script.Save > 0 {
		text += "    volumes: [" + m.ID + "]\n"
	}
	if m.Script.Serve {
		text += fmt.Sprintf("    ports: {register: {at: %q}}\n", registerAddress)
	}
	return text
}

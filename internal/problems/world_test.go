package problems

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/preview"
	"github.com/selfware/selfware/internal/test/oldspec"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// world is a cluster of three voters, n1 to n3, with 4 cores and 8 GiB each.
type world struct {
	T     testing.TB
	M     *fsm.Machine
	Clock time.Duration
	r     Reports
	deaf  bool // nodes do not obey
}

func newWorld(t testing.TB) *world { return newWorldAt(t, fsm.MaxLevel) }

func newWorldAt(t testing.TB, level int) *world {
	w := &world{T: t, M: fsm.New(), Clock: time.Second, r: Reports{Leader: "id-n1", Voters: []string{"id-n1", "id-n2", "id-n3"}}}
	w.apply(fsm.Command{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: t.Name()}})
	w.apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: level}})
	w.do("up n1 {}", "up n2 {}", "up n3 {}")
	return w
}

func (w *world) must(err error) {
	if w.T.Helper(); err != nil {
		w.T.Fatal(err)
	}
}

func (w *world) apply(cmd fsm.Command) {
	cmd.By = "ann"
	results, err := preview.NewSimulation(w.M, w.Clock).ApplyEntry([]fsm.Command{cmd})
	w.must(err)
	w.must(results[0].Err)
	w.settle()
}

func (w *world) settle() {
	if !w.deaf {
		w.must(preview.NewSimulation(w.M, w.Clock).RunUntilSettled())
	}
}

func (w *world) overview() (o view.Overview) {
	w.M.View(func(v fsm.View) { o = Summarize(v, w.r, w.Clock) })
	return o
}

func (w *world) do(lines ...string) (printed []string) {
	for _, line := range lines {
		verb, rest, _ := strings.Cut(line, " ")
		switch verb {
		case "list", "brief":
			printed = w.list(verb == "list")
		case "dry":
			printed = w.preview(w.action(rest))
		case "sibling":
			w.M.View(func(v fsm.View) { printed = []string{strconv.Quote(StoppedBy(v.Tree(tree.TreeName(rest)), rest))} })
		case "stand-in":
			w.M.View(func(v fsm.View) { printed = []string{strconv.Quote(DescribeStandIn(v, rest))} })
		case "repeat":
			n, commands, _ := strings.Cut(rest, " ")
			times, err := strconv.Atoi(n)
			w.must(err)
			w.do(slices.Repeat(strings.Split(commands, "; "), times)...)
		case "wait":
			d, err := time.ParseDuration(rest)
			w.must(err)
			w.Clock += d
			w.settle()
		case "schedule": // the leader looks at its clock
			var cmds []fsm.Command
			w.M.View(func(v fsm.View) { cmds = new(decide.Scheduler).Due(v, w.Clock, time.UnixMilli(v.WallAt(w.Clock))) })
			for _, cmd := range cmds {
				w.apply(cmd)
			}
		case "place": // the leader decides once, even if the nodes do not obey
			s := preview.NewSimulation(w.M, w.Clock)
			var cmds []fsm.Command
			w.M.View(func(v fsm.View) { cmds = s.SimulateLeader(v) })
			_, err := s.ApplyEntry(cmds)
			w.must(err)
		case "groups":
			printed = listGroups(w.overview())
		case "ids":
			for _, p := range w.overview().Problems {
				printed = append(printed, string(p.Severity)+" "+p.ID)
			}
		case "posted":
			for _, p := range w.overview().Problems {
				if p.Severity == view.Watch && p.PostAfter > 0 {
					printed = append(printed, p.ID+" of "+p.Node+" after "+p.PostAfter.String())
				}
			}
		case "deaf", "obey":
			w.deaf = verb == "deaf"
			w.settle()
		case "report":
			w.must(json.Unmarshal([]byte(rest), &w.r))
		case "mirror-hosts":
			for node := range strings.FieldsSeq(rest) {
				w.apply(fsm.Command{Type: fsm.TypeMirror, Mirror: &record.Change{Op: record.Register, Host: &record.Host{Node: node, Key: "key"}}})
			}
		case "recover":
			w.M.Raise(0)
		case "restore":
			state, err := w.M.Snapshot()
			w.must(err)
			state, err = w.M.Successor(fsm.Resealed{}, "", state, w.Clock, 5*time.Second)
			w.must(err)
			w.must(w.M.Restore(state))
		case "restore-elsewhere":
			w.restoreElsewhere()
		default:
			var cmd fsm.Command
			w.M.View(func(v fsm.View) { cmd = w.command(v, verb, rest) })
			w.apply(cmd)
		}
	}
	return printed
}

func (w *world) restoreElsewhere() {
	state, err := w.M.Snapshot()
	w.must(err)
	w.M = fsm.New()
	w.apply(fsm.Command{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "other"}})
	w.apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	state, err = w.M.Successor(fsm.Resealed{}, "", state, w.Clock, 0)
	w.must(err)
	w.must(w.M.Restore(state))
}

// action reads "operation target", and further fields in JSON.
func (w *world) action(text string) view.Action {
	words := append(strings.SplitN(text, " ", 3), "{}")
	a := view.Action{Operation: words[0], Target: words[1]}
	w.must(json.Unmarshal([]byte(words[2]), &a))
	return a
}

func (w *world) command(v fsm.View, verb, rest string) fsm.Command {
	name, more, _ := strings.Cut(rest, " ")
	ref := &fsm.NodeRef{ID: "id-" + name, Boot: "b", Reason: "silent for 3s", Leased: more == "leased"}
	if n := v.Roster().Node(ref.ID); n != nil {
		ref.Boot = n.Boot
	}
	switch verb {
	case "token":
		until, err := time.ParseDuration(more)
		w.must(err)
		grant := access.Grant{Name: name, Role: access.View, Hash: access.Hash(name), Until: until}
		return fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &grant}}
	case "use-tokens":
		return fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Used: strings.Fields(rest)}}
	case "apply", "apply-compose":
		s, err := oldspec.Parse("tree.yaml", []byte(rest))
		w.must(err)
		return fsm.Command{Type: fsm.TypeApplyTree, Tree: &s, Compose: verb == "apply-compose"}
	case "crash", "oom", "exit", "stopped":
		_, o, _ := v.Order(name)
		ev := tree.ChildEvent{Path: name, Epoch: o.Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 3}
		if verb == "oom" {
			ev.OOM, ev.Detail = tree.OOM(more), "out of memory"
			if ev.OOM == tree.OOMMachine {
				ev.Detail += ": killed because the machine, or the node's unit or container, was full"
			}
		} else if verb != "crash" {
			ev.Reason, ev.Code, ev.Ordered = tree.ExitNormal, 0, verb == "stopped"
		}
		return fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{ev}}
	case "fenced":
		_, o, _ := v.Order(name)
		return fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: name, Epoch: o.Epoch, Type: tree.EventFenced}}}
	case "start-error":
		_, o, _ := v.Order(name)
		ev := tree.ChildEvent{Path: name, Epoch: o.Epoch, Type: tree.EventCrashed, Detail: `cannot start "./x": ` + more}
		return fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{ev}}
	case "spawned", "lacks-memory", "started", "not-ready", "unhealthy", "file-changed":
		_, o, _ := v.Order(name)
		ev := tree.ChildEvent{Path: name, Epoch: o.Epoch, Type: tree.EventStarted}
		if verb == "spawned" {
			ev.Type, ev.PID = tree.EventSpawned, 7
		} else if verb == "lacks-memory" {
			ev.Type, ev.Detail = tree.EventWaits, "it needs about 100 MiB, and 60 MiB are free"
		} else if verb == "not-ready" {
			ev.NotReady = "503"
		} else if verb == "unhealthy" {
			ev.NotReady, ev.Reason = "its liveness check failed: 503", tree.ExitTimeout
		} else if verb == "file-changed" {
			ev.Type, ev.Word, ev.Because = tree.EventAsked, tree.VerdictRestart, "/etc/w.conf"
		}
		return fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{ev}}
	case "retry-early":
		return fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: fsm.VerbRetry, Path: name, Use: more}}
	case "rolling-restart":
		return fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "restart", Path: name, Rolling: true}}
	case "up":
		n := link.Node{ID: ref.ID, Name: name, Boot: "b", BootSeq: 1, CPU: 4000, Memory: 8 << 30, Version: "v1"}
		w.must(json.Unmarshal([]byte(more), &n))
		return fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: n}}
	case "worker-node": // it is trusted
		hash := access.Hash(name)
		return fsm.Command{Type: fsm.TypeAccess, Access: map[string]*fsm.AccessChange{
			"close":  {Close: true},
			"token":  {WorkerToken: &fsm.WorkerToken{Hash: hash, Trusted: true}},
			"enroll": {Enroll: &fsm.Enrollment{Token: hash, ID: ref.ID, Name: name, Key: hash}},
		}[more]}
	case "worker-up":
		return fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Worker: true, Node: link.Node{ID: ref.ID, Boot: "b", BootSeq: 1, Version: "v1"}}}
	case "trust", "untrust":
		return fsm.Command{Type: fsm.TypeTrust, Node: &fsm.NodeRef{ID: ref.ID, On: verb == "trust"}}
	case "lose":
		ref.Reason = cmp.Or(more, ref.Reason)
		return fsm.Command{Type: fsm.TypeNodeLost, Node: ref}
	case "suspect", "hear":
		ref.On = verb == "suspect"
		return fsm.Command{Type: fsm.TypeNodeSuspect, Node: ref}
	case "leave":
		ref.Reason, ref.Leased = "asked to leave by ann", true
		return fsm.Command{Type: fsm.TypeNodeLeft, Node: ref}
	case "lose-leased":
		ref.Leased = true
		return fsm.Command{Type: fsm.TypeNodeLost, Node: ref}
	case "lease-expires":
		return fsm.Command{Type: fsm.TypeNodeFenced, Node: ref}
	case "health":
		cmd := fsm.Command{Type: fsm.TypeNodeHealth, Node: ref}
		w.must(json.Unmarshal([]byte(more), &cmd.Health))
		return cmd
	case "volume":
		cmd := fsm.Command{Type: fsm.TypeVolume}
		w.must(json.Unmarshal([]byte(rest), &cmd.Volume))
		if len(cmd.Volume.Volumes) == 0 {
			cmd.Volume.Transfer = v.Transfers()[0].Generation
		}
		return cmd
	case "names":
		cmd := fsm.Command{Type: fsm.TypeNames}
		w.must(json.Unmarshal([]byte(rest), &cmd.Names))
		return cmd
	case "backup":
		cmd := fsm.Command{Type: fsm.TypeBackup}
		w.must(json.Unmarshal([]byte(more), &cmd.Backup))
		cmd.Backup.Path = name + "/backup"
		if run := v.BackupJob(cmd.Backup.Path).Run; run != nil {
			cmd.Backup.Step = run.Step
		}
		return cmd
	case "sites":
		cmd := fsm.Command{Type: fsm.TypeSites}
		w.must(json.Unmarshal([]byte(rest), &cmd.Sites))
		if put := cmd.Sites.Put; put != nil {
			put.Version = new(v.Sites()).Certificate(put.Host).Version
		}
		return cmd
	case "mirror": // an operation of the home or the leader, and a volume
		words := strings.Fields(rest)
		volume, _ := v.Volume(words[1])
		change := record.Change{Op: record.Op(words[0]), Volume: volume.Name, Node: volume.Home}
		if m := volume.Mirror; m != nil {
			change.ID, change.Epoch, change.Version, change.Number = m.ID, m.Epoch, m.Version, m.GenerationBeingBuilt()
		}
		return fsm.Command{Type: fsm.TypeMirror, Mirror: &change}
	case "run-job":
		return fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: name}}
	case "keys":
		return fsm.Command{Type: fsm.TypeKeys, Keys: &fsm.KeysChange{From: v.Keys().Version, Next: &fsm.Keys{Version: v.Keys().Version + 1, State: 1, Locked: name == "locked"}}}
	case "secret":
		return fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: name, Key: 1, Data: []byte("x")}}
	}
	cmd, err := preview.Command(v, w.action(verb+" "+rest))
	w.must(err)
	return cmd
}

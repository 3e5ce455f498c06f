package core

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// TestScripts runs the specification in testdata at each level of the cluster's rules: people
// read the same at all levels. What only one level does has level=N behind the first directive of
// its block. A file with level1 or level2 in its name begins at that level, and higher levels run only their own
// files. A block has one directive or more, and below it what
// the tree decided. -rewrite writes the results again.
//
// What happens:
//
//	place PATH NODE [why=()]      up PATH      fenced PATH      stopped PATH [gone]
//	crash PATH [code= signal= reason= detail=() gone fatal says=VERDICT because=() oom=limit|machine]
//	unfit PATH [gone]             its node lacks what it needs to start
//	nowhere PATH [others=()]      and so do all other nodes
//	exit PATH [says= because=() background]
//	ask PATH [because=() gone]    the child asks to be moved
//	silent PATH [gone]            the child has never sent a heartbeat
//	unready PATH   ready PATH     the result of its readiness check changes
//	lacks-memory PATH   admitted PATH   its node holds back its start, or no longer does
//	files PATH                    a file that it watches has changed
//	evict NODE lives=(..) [cause= to=]   retry PATH   the leader: they may leave; a child that it uses is up
//	lose NODE [leased fenced restarted apart keep=(PATH,..) tied=(PATH,..)]
//	kept NODE [continue=(..) end=(..)]   the node is back, or the wait for it is over
//	unheard NODE..                exactly these nodes are suspect or lost; the leader starts the stand-ins that are wanted
//	back NODE                     it is no longer lost
//	alone PATH TIMES [ages=(..) late]   its disconnected node restarted it; late: an earlier life
//	returned NODE [unreported]
//	ended PATH TIMES              the end of the process after this number of such restarts
//	nodes are=(n1,!n2)            the nodes of the cluster; n2 is not here
//	advance                       the leader: the next step of a rollout is due
//	due PATH [late]               the leader: a job is due, at the next full hour
//	tick PATH                     the leader: its run has timed out, or the next one can start
//	secrets NAME=VERSION..        all secrets of the tree
//
// Commands of an operator:
//
//	start, stop PATH   restart PATH [group rolling at-once]   move PATH [to=NODE group]   scale PATH N   edit   delete
//	drain NODE [why=() force]   undrain NODE   reset PATH [why=()]
//	rest PATH [why=()]            pauses the path
//	wake PATH [why=() draining=(NODE,..)]   resumes it
//	run-job PATH [args=(..)]
//	names PATH [add=(..) remove=(..)]
//	pause, resume, revert         a rollout
//	revert-to REVISION
//
// Other trees, and questions:
//
//	dependency PATH [begun=N alone=N failed up]   the present state of another tree's path; the
//	                              others are as told before
//	followed PATH.. [clear]       all paths that others come after
//	tree   at TIME   settle nodes=(..)   status   orders NODE [lent program]   why PATH   is PATH
//	gone   restore   siblings PATH   runs PATH   planned   revisions   skipped   volumes PATH
//	update                        the rollout, with the workers and the migration that it waits for
//	compose                       the tree becomes a Compose project
//	evictable NODE   departing NODE..   retrying   deadlines   next   awaits PATH
//	tree quiet                    print only errors and answers to questions, until the next tree
//	settle now                    like settle, but no time passes
//	boot nodes=(..)               start and settle, without their output
//	lost-uses PATH..              these addresses are down because their node is lost
//	level N                       the rules of this level apply from now on
//	stale                         the last input again
//	late PATH                     a crash of the life before
func TestScripts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	for _, level := range []int{0, 1, 2, 4, 5, 6, 9} {
		for _, file := range files {
			if first := firstLevelOf(file); level < first || level > max(first, 2) || level == 2 && slices.Contains(changedAtLevel2, filepath.Base(file)) {
				continue
			}
			t.Run(fmt.Sprintf("%s/%d", filepath.Base(file), level), func(t *testing.T) {
				s := &script{level: level}
				if level == 0 {
					rewordFirst(t)
				}
				datadriven.RunTest(t, file, s.block)
			})
		}
	}
}

// firstLevelOf returns the level in the name of a script, or 0 if the name has none.
func firstLevelOf(file string) int {
	if rest, found := strings.CutPrefix(filepath.Base(file), "level"); found {
		return int(rest[0] - '0')
	}
	return 0
}

// changedAtLevel2 are the scripts about rules that level 2 has changed. The scripts named level2 have the new rules.
var changedAtLevel2 = []string{"autonomy.txt", "each_node.txt", "level1_files.txt", "level1_secrets.txt", "pool.txt", "update.txt", "update_under_way.txt"}

// rewordFirst has level 0 keep today's words until the end of the test. Those that it keeps are
// tested by package fsm, with recorded logs.
func rewordFirst(t *testing.T) {
	first := message.First
	message.First = maps.Clone(first)
	maps.Copy(message.First, message.Today)
	t.Cleanup(func() { message.First = first })
}

type script struct {
	*rig
	nodes   []string
	level   int // of each rig
	isQuiet bool
}

func (s *script) block(t *testing.T, d *datadriven.TestData) string {
	if only := arguments(d.CmdArgs).one("level"); only != "" && only != strconv.Itoa(s.level) {
		return d.Expected
	}
	switch d.Cmd {
	case "tree":
		s.isQuiet = d.HasArg("quiet")
		return s.newTree(t, d.Input)
	case "edit":
		s.failer = t
		spec, err := parseSpec(d.Input)
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		return s.input(tree.Edit{Spec: spec, By: "ann", Members: s.members})
	}
	s.failer = t
	out := s.command(d, d.Cmd, d.CmdArgs)
	for line := range strings.Lines(d.Input) {
		cmd, args, err := datadriven.ParseLine(line)
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		out += s.command(d, cmd, args)
	}
	return out
}

func (s *script) newTree(t *testing.T, text string) string {
	spec, err := parseSpec(text)
	if err != nil {
		return err.Error()
	}
	r, err := newRig(t, spec)
	if err != nil {
		return err.Error()
	}
	s.rig, r.level = r, s.level
	return ""
}

func (s *script) command(d *datadriven.TestData, cmd string, args []datadriven.CmdArg) string {
	a := arguments(args)
	switch cmd {
	case "at":
		at, err := time.ParseDuration(a.first())
		if err != nil || at < s.now {
			s.Fatalf("%s: cannot go to %s", d.Pos, a.first())
		}
		s.now = at
		return ""
	case "settle":
		if nodes := a.all("nodes"); nodes != nil {
			s.nodes = nodes
		}
		s.holdsClock = a.has("now")
		return s.settle()
	case "boot":
		s.must(s.start(s.tree.Name(), a))
		s.command(d, "settle", args)
		return ""
	case "unheard":
		return s.setUnheard(a)
	case "lost-uses":
		s.isLost = a.has
		return ""
	case "evictable", "departing", "retrying", "deadlines", "next":
		return s.answerLeader(cmd, a)
	case "status":
		return s.status()
	case "orders":
		return s.orders(a.first(), a.has("lent"), a.has("program"))
	case "runs":
		return s.runs(a.first())
	case "volumes":
		return s.describeVolumes(a[0].Key)
	case "compose":
		s.becomeComposeProject()
		return ""
	case "update":
		r, _ := s.tree.Rollout()
		return fmt.Sprintf("%s, %d of %d done, trying %v, migration %q, next %v\n", cmp.Or(r.Phase, "no update"), r.Done, r.Total, r.Trying, r.Migration, r.Next)
	case "planned":
		return s.planned()
	case "revisions":
		return s.revisions()
	case "awaits":
		_, reason := s.tree.AwaitedSibling(a.first())
		return a.first() + ": " + cmp.Or(reason, "does not wait") + "\n"
	case "skipped":
		return fmt.Sprintf("skipped: %v\n", s.tree.Skipped())
	case "revert-to":
		number, _ := strconv.Atoi(a.first())
		return s.input(tree.Edit{Spec: s.tree.Versions()[number-1].Spec, By: "ann", Restores: number})
	case "level":
		s.rig.level, _ = strconv.Atoi(a.first())
		return ""
	case "gone":
		return fmt.Sprintf("%v\n", s.tree.Gone())
	case "why":
		return s.why(a.first())
	case "is":
		return fmt.Sprintf("%+v\n", s.tree.Dependency(a.first()))
	case "siblings":
		return fmt.Sprintf("%v\n", s.tree.Siblings(a.first()))
	case "back":
		delete(s.lost, a.first())
		return ""
	case "stale":
		return s.input(s.last)
	case "restore":
		s.refresh()
		s.tree, s.twin = s.twin, nil
		return ""
	}
	return s.input(s.parse(d, cmd, a))
}

// parse makes an input of a directive.
func (s *script) parse(d *datadriven.TestData, cmd string, a arguments) tree.Input {
	path := a.first()
	if path == "" {
		path = s.tree.Name()
	}
	switch cmd {
	case "place":
		return tree.Assign{Path: path, Epoch: s.epoch(path), Node: a[1].Key, Why: a.one("why")}
	case "up":
		return tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventStarted, PID: 7, Restarts: s.alone(path)}
	case "unready", "ready":
		return tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventStarted, PID: 7, NotReady: map[string]string{"unready": "status 503"}[cmd]}
	case "files":
		return tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventAsked, Word: tree.VerdictRestart, Because: "app.conf has changed"}
	case "cancel-move":
		return tree.CancelMove{Paths: []string{path}}
	case "undrain":
		return tree.Undrain{Node: path}
	case "retry":
		return tree.Retry{Path: path, Use: "shop/db"}
	case "new-pid":
		return tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventStarted, PID: 8, NewPID: true}
	case "lacks-memory":
		return tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventWaits, Detail: "it needs about 100 MiB, and 60 MiB are free"}
	case "admitted":
		return tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventAdmitted}
	case "spawned":
		return tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventSpawned, PID: 7, Restarts: s.alone(path)}
	case "crash":
		return s.crash(path, a)
	case "unfit", "nowhere":
		ev := tree.ChildEvent{
			Path: path, Epoch: s.epoch(path), Type: tree.EventCrashed, Unfit: true, Detail: `cannot start "api": not found in PATH /bin`, Restarts: s.alone(path),
		}
		if cmd == "nowhere" {
			return tree.Nowhere{ChildEvent: ev, Others: a.one("others")}
		}
		return lastWord(a, ev)
	case "ask":
		return lastWord(a, tree.ChildEvent{
			Path: path, Epoch: s.epoch(path), Type: tree.EventAsked, Word: tree.Verdict(cmp.Or(a.one("says"), "move")), Because: a.one("because"), Restarts: s.alone(path),
		})
	case "silent":
		return lastWord(a, tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventAsked, Word: tree.VerdictRestart, Silent: true})
	case "late":
		lives := s.lives[path]
		return tree.ChildEvent{Path: path, Epoch: lives[len(lives)-2], Type: tree.EventExited, Reason: tree.ExitError, Code: 1}
	case "exit", "stopped":
		return lastWord(a, tree.ChildEvent{
			Path: path, Epoch: s.epoch(path), Type: tree.EventExited, Reason: tree.ExitNormal, Ordered: cmd == "stopped", Restarts: s.alone(path),
			Word: tree.Verdict(a.one("says")), Because: a.one("because"), Background: a.has("background"),
		})
	case "fenced":
		return tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventFenced}
	case "lose":
		return s.loss(path, a)
	case "kept":
		return tree.SettleKept{Node: path, Continue: a.all("continue"), End: a.all("end"), Reason: "its agent restarted"}
	case "ended":
		ev := s.crash(path, nil).(tree.ChildEvent)
		ev.Restarts, _ = strconv.Atoi(a[1].Key)
		return ev
	case "alone":
		return s.restarted(path, a)
	case "returned":
		return tree.Returned{Node: path, Unreported: a.has("unreported")}
	case "drain":
		return tree.Drain{Node: path, Why: a.one("why"), Force: a.has("force")}
	case "evict":
		in := tree.Evict{Node: path, Why: "needs disk=ssd", Cause: tree.CauseKind(a.one("cause")), To: a.one("to")}
		for _, child := range a.all("lives") {
			in.Lives = append(in.Lives, tree.Ref{Path: child, Epoch: s.epoch(child)})
		}
		return in
	case "start":
		return s.start(path, a)
	case "stop":
		return tree.Stop{Path: path, By: "ann"}
	case "restart":
		return tree.Restart{Path: path, By: "ann", Group: a.has("group"), Rolling: a.has("rolling"), AtOnce: a.has("at-once")}
	case "move":
		return tree.Move{Path: path, To: a.one("to"), By: "ann", Group: a.has("group")}
	case "nodes":
		return tree.Nodes{Members: cluster(a.all("are")...)}
	case "secrets":
		return s.secrets(a)
	case "due", "tick", "run-job":
		return s.jobInput(cmd, path, a)
	case "scale":
		size, err := strconv.Atoi(a[1].Key)
		if err != nil {
			d.Fatalf(s.failer.(*testing.T), "%v", err)
		}
		return tree.Scale{Path: path, Size: size, By: "ann"}
	case "names":
		return tree.ChangeNames{Path: path, Add: a.all("add"), Remove: a.all("remove"), By: "ann"}
	case "delete":
		return tree.Delete{By: "ann"}
	case "advance":
		return tree.Advance{}
	case "pause", "resume", "revert":
		return tree.Rollout{Path: path, Verb: tree.RolloutVerb(cmd), By: "ann"}
	case "rest-node":
		return tree.PauseNode{Node: path, By: "ann", Why: a.one("why")}
	case "wake-node":
		return tree.ResumeNode{Node: path, By: "ann", Why: a.one("why"), Draining: a.all("draining")}
	case "rest":
		return tree.Pause{Path: path, By: "ann", Why: a.one("why")}
	case "wake":
		return tree.Resume{Path: path, By: "ann", Why: a.one("why"), Draining: a.all("draining")}
	case "reset":
		return tree.Reset{Path: path, By: "ann", Why: a.one("why")}
	case "dependency":
		return s.dependency(path, a)
	case "followed":
		return s.followed(a)
	}
	d.Fatalf(s.failer.(*testing.T), "unknown directive %q", cmd)
	return nil
}

func (s *script) secrets(a arguments) tree.Input {
	in := tree.Secrets{By: "ann"}
	for _, arg := range a {
		version, err := strconv.ParseUint(arg.Vals[0], 10, 64)
		if err != nil {
			s.Fatalf("%v", err)
		}
		in.List = append(in.List, tree.Secret{Name: arg.Key, Version: version})
	}
	return in
}

// start is the tree's first one, or an operator's.
func (s *script) start(path string, a arguments) tree.Input {
	in := tree.Start{Path: path, By: a.one("by")}
	if in.By == "" && s.index > 0 {
		in.By = "ann"
	}
	return in
}

func (s *script) epoch(path string) tree.Epoch {
	if n := s.tree.nodes.nodeWithLife(path); n != nil {
		return n.life.Epoch
	}
	return 0
}

func (s *script) crash(path string, a arguments) tree.Input {
	ev := tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventExited, Reason: tree.ExitError, Code: 1, Restarts: s.alone(path)}
	switch {
	case a.one("detail") != "":
		ev.Type, ev.Reason, ev.Code, ev.Detail = tree.EventCrashed, "", 0, a.one("detail")
	case a.one("signal") != "":
		ev.Reason, ev.Code, ev.Signal = tree.ExitKilled, 0, a.one("signal")
	case a.one("reason") != "":
		ev.Reason, ev.Code = tree.ExitReason(a.one("reason")), 0
	case a.one("code") != "":
		ev.Code, _ = strconv.Atoi(a.one("code"))
	}
	ev.OOM = tree.OOM(a.one("oom"))
	ev.Fatal, ev.Word, ev.Because, ev.Wrote = a.has("fatal"), tree.Verdict(a.one("says")), a.one("because"), a.one("wrote")
	return lastWord(a, ev)
}

// lastWord is an event of a node that is lost meanwhile, if the script says gone.
func lastWord(a arguments, ev tree.ChildEvent) tree.Input {
	if a.has("gone") {
		return tree.LastWord(ev)
	}
	return ev
}

func (s *script) loss(node string, a arguments) tree.Input {
	in := tree.NodeLost{Node: node, Reason: "silent for 3s", Leased: a.has("leased"), Apart: a.has("apart"), Tied: a.all("tied")}
	if in.Fenced = a.has("fenced"); in.Fenced || s.lost[node] {
		in.Reason = "its lease has run out"
	}
	if a.has("restarted") {
		in.Restarted, in.Reason = true, "its agent restarted"
	}
	for _, path := range a.all("keep") {
		in.Keep = append(in.Keep, tree.Ref{Path: path, Epoch: s.epoch(path)})
	}
	return in
}

func (s *script) restarted(path string, a arguments) tree.Input {
	ev := tree.ChildEvent{Path: path, Epoch: s.epoch(path), Type: tree.EventRestarted, Detail: "exit code 1"}
	if a.has("late") {
		lives := s.rig.lives[path]
		ev.Epoch = lives[len(lives)-2]
	}
	if which := a.one("life"); which != "" { // counted from 1
		i, _ := strconv.Atoi(which)
		ev.Epoch = s.rig.lives[path][i-1]
	}
	ev.Restarts, _ = strconv.Atoi(a[1].Key)
	for _, text := range a.all("ages") {
		age, err := time.ParseDuration(text)
		if err != nil {
			s.Fatalf("%v", err)
		}
		ev.Ages = append(ev.Ages, age)
	}
	return ev
}

// input steps and prints what was concluded.
func (s *script) input(in tree.Input) string {
	s.refresh()
	ds, err := s.step(in)
	if err != nil {
		return err.Error() + "\n"
	}
	if s.isQuiet {
		return ""
	}
	var out strings.Builder
	for _, d := range ds {
		fmt.Fprintf(&out, "%s: %s\n", d.Verdict, d.Sentence)
	}
	if len(ds) == 0 {
		return "nothing decided\n"
	}
	return out.String()
}

// settle does all that the tree orders, one thing at a time, and prints it.
func (s *script) settle() string {
	var out strings.Builder
	for range 1000 {
		s.refresh()
		did, deed := s.obey(s.nodes)
		if !did {
			return out.String()
		}
		if deed != "" && !s.isQuiet {
			out.WriteString(deed + "\n")
		}
	}
	s.Fatalf("the tree does not settle")
	return ""
}

func (s *script) status() string {
	var out strings.Builder
	fmt.Fprintf(&out, "%s: %s\n", s.tree.Name(), s.tree.Status())
	if paths := s.tree.WaitsFor(); len(paths) > 0 {
		fmt.Fprintf(&out, "  waits for %s\n", strings.Join(paths, ", "))
	}
	if at, ok := s.tree.RetryAt(); ok {
		fmt.Fprintf(&out, "  starts again at %v\n", at)
	}
	if r, ok := s.tree.Rollout(); ok {
		fmt.Fprintf(&out, "  %s, %d of %d done", r.Phase, r.Done, r.Total)
		if r.Next > 0 {
			fmt.Fprintf(&out, ", looks again at %v", r.Next)
		}
		if r.Why != "" {
			fmt.Fprintf(&out, ": %s", r.Why)
		}
		out.WriteString("\n")
	}
	for _, c := range s.tree.Children() {
		depth := strings.Count(c.Path, "/")
		id := c.Path[strings.LastIndex(c.Path, "/")+1:]
		fmt.Fprintf(&out, "%s%s %s", strings.Repeat("  ", depth), id, c.Phase)
		if c.Node != "" {
			fmt.Fprintf(&out, " on %s", c.Node)
		}
		if c.Paused != nil && c.Paused.Path == c.Path {
			out.WriteString(", paused")
		}
		if c.Exclusive {
			out.WriteString(", exclusive")
		}
		if child, _ := s.tree.Find(c.Path); child.IsKept() {
			out.WriteString(", kept")
		}
		if c.Extra {
			out.WriteString(", extra")
		}
		if c.NotReady != "" {
			out.WriteString(", not ready")
		}
		if c.Turn != "" {
			fmt.Fprintf(&out, ", %s", c.Turn)
		}
		if c.Restarts+c.Moves > 0 {
			fmt.Fprintf(&out, ", restarts %d, moves %d", c.Restarts, c.Moves)
		}
		if c.Budget.Used+c.Budget.Held > 0 {
			fmt.Fprintf(&out, ", budget %v", c.Budget)
		}
		out.WriteString("\n")
	}
	return out.String()
}

func (s *script) planned() string {
	var out strings.Builder
	for _, p := range s.tree.Planned() {
		state := map[bool]string{false: "waits", true: "has begun"}[p.Begun]
		fmt.Fprintln(&out, strings.TrimSuffix(fmt.Sprintf("%s (%s) %s: %s", p.Path, p.Cause, state, p.WaitsFor+p.Failed), ": "))
	}
	return cmp.Or(out.String(), "nothing is planned\n")
}

func (s *script) revisions() string {
	var out strings.Builder
	for _, c := range s.tree.Children() {
		if c.Revision > 0 {
			fmt.Fprintf(&out, "%s has revision %d (%s)\n", c.Path, c.Revision, s.tree.Program(c.Path).Argv[0])
		}
	}
	return out.String()
}

func (s *script) orders(node string, lent, program bool) string {
	var out strings.Builder
	for _, o := range s.tree.Orders(node) {
		fmt.Fprintf(&out, "%s %s", o.Action, o.Path)
		if o.Action == tree.Run {
			fmt.Fprintf(&out, " (%s, attempt %d)", o.StartReason, o.Attempt)
		}
		if o.Exclusive {
			out.WriteString(" exclusive")
		}
		if o.Idle > 0 {
			fmt.Fprintf(&out, " idle %v", o.Idle)
		}
		if o.Instance != "" {
			out.WriteString(" instance " + o.Instance)
		}
		if program {
			out.WriteString(" runs " + strings.Join(o.Program.Argv, " "))
		}
		if l := o.Local; lent && l != nil {
			fmt.Fprintf(&out, ", alone %d, later %d in %v", l.Left, l.Share, l.Period)
		}
		if o.NotBefore > 0 {
			fmt.Fprintf(&out, " not before %v", o.NotBefore)
		}
		out.WriteString("\n")
	}
	for _, req := range s.tree.Unplaced() {
		fmt.Fprintf(&out, "unplaced %s (last on %q, avoid %v, only %q)", req.Path, req.Last, req.Avoid, req.Only)
		if req.Kin != "" {
			out.WriteString(", one of " + req.Kin)
		}
		if req.OutOfMemory {
			out.WriteString(", for lack of memory")
		}
		if req.Home != "" {
			out.WriteString(", of node " + req.Home)
		}
		out.WriteString("\n")
	}
	if out.Len() == 0 {
		return "none\n"
	}
	return out.String()
}

func (s *script) why(path string) string {
	var out strings.Builder
	for _, d := range s.tree.History(path) {
		fmt.Fprintf(&out, "%d at %v, %s: %s\n", d.Index, d.Time, d.Verdict, d.Sentence)
	}
	return out.String()
}

// arguments are those of a directive.
type arguments []datadriven.CmdArg

func (a arguments) first() string {
	if len(a) == 0 || a[0].Vals != nil {
		return ""
	}
	return a[0].Key
}

func (a arguments) all(key string) []string {
	i := slices.IndexFunc(a, func(x datadriven.CmdArg) bool { return x.Key == key })
	if i < 0 {
		return nil
	}
	return a[i].Vals
}

func (a arguments) has(key string) bool {
	return slices.ContainsFunc(a, func(x datadriven.CmdArg) bool { return x.Key == key })
}

func (a arguments) one(key string) string {
	if vals := a.all(key); len(vals) > 0 {
		return strings.Join(vals, ", ")
	}
	return ""
}

package top

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/cockroachdb/datadriven"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

func init() { time.Local = time.UTC }

var now = time.Date(2026, 3, 1, 3, 16, 4, 0, time.UTC)

// scene answers a model at once. All free text in it is said.
type scene struct {
	*model
	said     string
	list     view.Overview
	children []apitype.ChildRow
	err      error
	sent     int
}

func newScene(said string) *scene {
	s, ago := &scene{model: newModel(false), said: said}, now.Add(-4*time.Minute)
	s.width, s.height = 80, 24
	s.list = view.Overview{Act: 1, Watch: 1, Leader: "n1", Voters: 3, VotersAlive: 2, Running: 468, Children: 469, Now: now, Problems: []view.Problem{
		{ID: "a", Severity: view.Act, Path: "pay", Culprit: "pay/worker", Since: ago, Headline: "pay has stopped", Cause: "pay/worker, exit code 3", Output: []string{said},
			Remedies: []view.Remedy{{Text: "Start pay", Command: "selfware-node start pay", Action: "start", Target: "pay"}}},
		{ID: "b", Severity: view.Watch, Node: "n3", Headline: "one more lost voter stops all decisions"},
	}}
	s.children = []apitype.ChildRow{{Severity: view.Act, Restarts: 3, Child: apitype.ChildStatus{Path: "pay/worker", Status: "failed", Since: ago, Reason: said, Budget: tree.Budget{Used: 2, Max: 2}}}}
	for i := range 468 {
		s.children = append(s.children, apitype.ChildRow{CPU: 0.31, Memory: 231 << 20, MemoryLimit: 256 << 20, Restarts: i % 3,
			Child: apitype.ChildStatus{Path: fmt.Sprint("shop/web/api-", i), Status: "running", Revision: 4, Node: "n2", Since: ago, Budget: tree.Budget{Used: i % 3, Max: 5}}})
	}
	s.answer()
	return s
}

func (s *scene) answer() {
	q, shop := s.currentQuery(), apitype.ChildRow{Child: apitype.ChildStatus{Path: "shop", Supervisor: true, Status: "running"}, Running: 468, Wanted: 468, Pool: true}
	c := content{asked: q, loaded: true, offset: q.children.Offset}
	all := slices.DeleteFunc(slices.Clone(s.children), func(r apitype.ChildRow) bool {
		return !matchesFilter(q.children.Filter+" "+q.children.Path, r.Child.Path)
	})
	if q.children.Supervisors {
		all = []apitype.ChildRow{shop}
	}
	c.page = apitype.ChildPage{Total: len(all), Rows: clampedSlice(all, c.offset, q.children.Limit)}
	for _, r := range append(all, shop) {
		if r.Child.Path == q.children.Path {
			c.page.Of = new(r)
			c.why = apitype.Why{Child: r.Child, Decisions: []tree.Decision{{Verdict: tree.VerdictRestart, Cause: tree.Cause{Kind: tree.CauseCrash}, Sentence: s.said}}}
		}
	}
	c.nodeList = []apitype.NodeStatus{{ID: "1", Name: "n1", Status: "alive", Leader: true}, {ID: "3", Name: "n3", Status: "lost", Voter: true, Address: "10.0.0.3:7400", Version: "1.0", Reason: s.said}}
	c.events = []apitype.Event{{Index: 1, At: now.Add(-24 * time.Hour), Node: "n3", Sentence: "node n3 is lost"}, {Index: 2, At: now, Path: "pay/worker", Sentence: s.said}}
	s.applyContent(s.currentScreen(), s.list, c, s.err)
	s.currentScreen().applyLog(logResult{asked: s.currentLogQuery(), lines: []apitype.LogLine{{Time: now, Text: s.said}, {Time: now, Text: "run 3 ends", Event: "end"}}})
	switch d := s.dialog; {
	case d != nil && d.stage == awaitingDryRun:
		p := view.Preview{Question: "Go on?", Sentence: "40 children stop.", Confirm: "Stop 40 children", Command: d.action.CommandLine(), Stops: 40}
		for i, r := range s.children[:p.Stops] {
			p.Steps = append(p.Steps, view.Step{Round: i + 1, Does: "stop", Path: r.Child.Path, Node: r.Child.Node, Why: r.Child.Reason})
		}
		s.applyActionResult(d, actionResult{preview: p})
	case d != nil && d.stage == sending:
		s.sent++
		s.applyActionResult(d, actionResult{done: &apitype.Done{Message: "Accepted: " + d.action.CommandLine()}})
	}
	s.clampCursor()
}

// addUpdates adds a running update of mail, and a paused update of shop.
func (s *scene) addUpdates() {
	remedy := func(verb, name string) view.Remedy { return view.Remedy{Action: "rollout-" + verb, Target: name} }
	s.list.Problems = append(s.list.Problems,
		view.Problem{ID: "c", Kind: view.Updating, Severity: view.Note, Path: "mail", Headline: "the update of mail is at 2 of 3 children",
			Remedies: []view.Remedy{remedy("pause", "mail")}},
		view.Problem{ID: "d", Kind: view.UpdateHalted, Severity: view.Note, Path: "shop", Headline: "the update of shop is paused at 1 of 468 children",
			Remedies: []view.Remedy{remedy("resume", "shop"), remedy("revert", "shop")}})
	for i := 2; i < len(s.children); i++ {
		s.children[i].Child.Revision, s.children[i].Child.Turn = 3, "waits"
	}
}

func (s *scene) keys(names string) {
	for name := range strings.FieldsSeq(names) {
		k := key{name: name}
		if len(name) == 1 {
			k.text = name
		}
		s.handleKey(k)
		s.renderFrame(true) // before the answer, too
		s.answer()
	}
}

// TestScreens: each case begins at the first screen, and has its keys below the command.
func TestScreens(t *testing.T) {
	datadriven.RunTest(t, "testdata/screens.txt", func(t *testing.T, d *datadriven.TestData) string {
		s := newScene("cannot open /etc/pay.conf")
		if s.readOnly = d.HasArg("readonly"); d.HasArg("size") {
			d.ScanArgs(t, "size", &s.width, &s.height)
		}
		if d.HasArg("gone") {
			s.err = errors.New("cannot reach the node")
		}
		if d.HasArg("updates") {
			s.addUpdates()
		}
		if d.HasArg("leaderless") {
			s.list.Leader, s.list.VotersAlive, s.list.Age = "", 1, 12*time.Second
		}
		s.answer()
		s.keys(d.Input)
		return "|" + strings.Join(slices.Compact(s.renderFrame(false)), "\n|")
	})
}

func TestAnyKeysAtAnySizeWithHostileText(t *testing.T) {
	s, r := newScene(strings.Repeat("\x1b]0;x\a\x1b[2J\r\n\u009b\x9b\u202e\t漢字e\u0301 ", 5)), rand.New(rand.NewPCG(1, 2))
	names := strings.Fields("up down down pgdn pgup G g enter enter esc esc tab shift-tab l w s / ? . u a backspace")
	s.addUpdates()
	for range 1000 {
		if r.IntN(5) == 0 {
			s.width, s.height = 1+r.IntN(200), 1+r.IntN(60)
		}
		s.keys(names[r.IntN(len(names))])
		lines := s.renderFrame(false)
		if len(lines) != s.height || slices.ContainsFunc(lines, func(l string) bool {
			return textWidth(l) > s.width || strings.ToValidUTF8(l, "") != l || strings.ContainsFunc(l, func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Cf) })
		}) {
			t.Fatalf("at %d×%d: %q", s.width, s.height, lines)
		}
	}
	if s.sent > 0 {
		t.Error("something was done without the number")
	}
}

func TestOnlyHealthyAndCurrentStatesAreGreen(t *testing.T) {
	for name, change := range map[string]func(*scene){
		"healthy":     func(*scene) {},
		"not ready":   func(s *scene) { s.children[1].Child.NotReady = "timeout" },
		"starting":    func(s *scene) { s.children[1].Child.Status = "starting" },
		"a warning":   func(s *scene) { s.children[1].Severity = view.Watch },
		"no leader":   func(s *scene) { s.list.Leader = "" },
		"unreachable": func(s *scene) { s.err = errors.New("no answer") },
	} {
		s := newScene("")
		change(s)
		s.answer()
		row := s.childCells(&s.children[1]).render(s.width, true)
		if strings.Contains(row, "\x1b[32m") != (name == "healthy") {
			t.Errorf("%s: %q", name, row)
		}
	}
}

func TestCursorFollowsItsRow(t *testing.T) {
	s := newScene("")
	s.keys("j j j j")
	was := s.selectedRow().path
	s.list.Problems = nil
	slices.Reverse(s.children[:12])
	if s.answer(); s.selectedRow().path != was {
		t.Errorf("from %s to %s", was, s.selectedRow().path)
	}
}

func TestKeysInAnyPieces(t *testing.T) {
	const input = "ä\x1b[A\x1bOB\x1b[1;5X\x1b[200~.\r\x1b[B\x1b[201~\r\x1b"
	want := []key{{"ä", "ä"}, {name: "up"}, {name: "down"}, {text: "."}, {name: "enter"}, {name: "esc"}}
	for cut := range len(input) {
		var d keyDecoder
		if got := slices.Concat(d.decodeInput(input[:cut]), d.decodeInput(input[cut:]), d.decodeInput("")); !slices.Equal(got, want) {
			t.Errorf("cut at %d: %q", cut, got)
		}
	}
}

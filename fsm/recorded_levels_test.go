package fsm

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/tree"
)

// This file checks that the levels from 1 on stay as their releases have them: the state after each entry of a
// recorded log, byte for byte. The README.md in each level's folder in testdata says how the logs were recorded.

// recordedLevel is a level that was released, with what its logs must contain.
type recordedLevel struct {
	level    int
	version  string
	lastType Type
	inputs   map[string]tree.Input
	read     func() ([]*zeroLog, error)
}

var recordedLevels = []recordedLevel{
	{1, "0.2", TypeNotify, levelOneInputs, readLogsOnce("testdata/level1")},
	{2, "0.3", TypeVolume, levelTwoInputs, readLogsOnce("testdata/level2")},
	{3, "0.4", TypeMirror, levelThreeInputs, readLogsOnce("testdata/level3")},
	{4, "0.5", TypeMirror, levelFourInputs, readLogsOnce("testdata/level4")},
	{5, "0.6", TypeMirror, levelFiveInputs, readLogsOnce("testdata/level5")},
	{6, "0.7", TypeMirror, levelFiveInputs, readLogsOnce("testdata/level6")},
	{7, "0.8", TypeAudit, levelFiveInputs, readLogsOnce("testdata/level7")},
	{8, "0.9", TypeNames, levelEightInputs, readLogsOnce("testdata/level8")},
}

func readLogsOnce(dir string) func() ([]*zeroLog, error) {
	return sync.OnceValues(func() ([]*zeroLog, error) { return readRecordedLogs(dir) })
}

// TestRecordedLevelsReplay: each recorded entry is accepted or refused as it was by the release, and
// leads to the same state.
func TestRecordedLevelsReplay(t *testing.T) {
	need.NoRaceDetector(t, "it has one goroutine, and would take a minute or more")
	for _, r := range recordedLevels {
		for _, log := range r.logs(t) {
			t.Run(fmt.Sprintf("level %d/%s", r.level, log.Name), func(t *testing.T) {
				t.Parallel()
				s := r.restoreStart(t, log)
				for i, e := range log.Entries {
					got, err := s.apply(e, make(map[string]int))
					if err != nil {
						t.Fatalf("cannot apply entry %d of version %s: %v", e.Index, r.version, err)
					}
					if got := errorCodes(got); !slices.Equal(got, e.Answers) {
						t.Fatalf("entry %d\n%.600s\nversion %s answers %q\nthis build answers  %q", e.Index, worded(e.Data), r.version, e.Answers, got)
					}
					log.compare(t, s, i)
				}
			})
		}
	}
}

// TestRecordedLevelsAreComplete: the logs contain every type of command and input of their release.
func TestRecordedLevelsAreComplete(t *testing.T) {
	if last := recordedLevels[len(recordedLevels)-1].level; last != release.PreviousLevel {
		t.Errorf("the logs end with level %d, but level %d is released", last, release.PreviousLevel)
	}
	for _, r := range recordedLevels {
		seen := make(map[string]int)
		for _, log := range r.logs(t) {
			for _, e := range log.Entries {
				if err := countTypes(seen, log, e); err != nil {
					t.Fatalf("level %d, %s, entry %d: %v", r.level, log.Name, e.Index, err)
				}
			}
		}
		for typ := TypeInit; typ <= r.lastType; typ++ {
			if seen[fmt.Sprint("type ", typ)] == 0 {
				t.Errorf("no log of level %d has a command of type %d", r.level, typ)
			}
		}
		for name := range r.inputs {
			if seen["input "+name] == 0 {
				t.Errorf("no log of level %d has the input %s", r.level, name)
			}
		}
	}
}

// TestRaisingRecordedStatesKeepsOrders raises the last state of each recorded replica to the previous release's level, as a
// leader does with old data, and then to the newest level. No life gets another order or fencing token, and new tokens begin
// with the time.
func TestRaisingRecordedStatesKeepsOrders(t *testing.T) {
	need.NoRaceDetector(t, "it has one goroutine")
	logs := slices.Clone(zeroLogs(t))
	for _, r := range recordedLevels {
		logs = append(logs, r.logs(t)...)
	}
	orders := reach.NewCounter(t, "orders")
	for _, log := range slices.DeleteFunc(logs, func(log *zeroLog) bool { return log.Tree }) {
		r := log.begin(t).(replica)
		for _, e := range log.Entries {
			if _, err := r.Apply(e.Index, e.Data); err != nil {
				t.Fatalf("%s, entry %d: %v", log.Name, e.Index, err)
			}
		}
		from, before, prefix := r.s.level, r.describeOrders(), View{s: &r.s}.FencePrefix()
		for _, level := range []int{release.PreviousLevel, MaxLevel} {
			entry := Entry{Time: r.s.clock, Wall: someWallTime, Commands: []Command{raiseTo(level)}}
			if _, err := r.Apply(r.s.index+1, must(entry.Encode())); err != nil || r.s.level < level {
				t.Fatalf("%s: cannot raise level %d to %d: %v", log.Name, from, level, err)
			}
		}
		if after := r.describeOrders(); !slices.Equal(after, before) {
			t.Errorf("%s: at level %d the orders were\n%q\nand now they are\n%q", log.Name, from, before, after)
		}
		if got, want := (View{s: &r.s}).FencePrefix(), max(prefix, someWallTime/1000); got != want {
			t.Errorf("%s: after level %d, new fencing tokens begin with %d, want %d", log.Name, from, got, want)
		}
		if err := New().Restore(r.state(t)); err != nil {
			t.Errorf("%s: the state that came from level %d does not open: %v", log.Name, from, err)
		}
		orders.Add(len(before))
	}
}

// describeOrders returns what each node must run or stop, with the fencing tokens.
func (r replica) describeOrders() (lines []string) {
	r.View(func(v View) {
		for _, n := range v.Nodes() {
			for _, o := range v.Orders(n.ID) {
				lines = append(lines, fmt.Sprint(n.ID, " ", o.Action, " ", o.Path, " ", o.Generation, " ", o.Epoch))
			}
		}
	})
	return lines
}

// countTypes counts the input or the types of the commands in an entry of a log.
func countTypes(seen map[string]int, log *zeroLog, e zeroEntry) error {
	if log.Tree {
		var in timedInput
		err := decMode.Unmarshal(e.Data, &in)
		seen["input "+in.Type]++
		return err
	}
	entry, err := decodeEntry(e.Data)
	for _, c := range entry.Commands {
		seen[fmt.Sprint("type ", c.Type)]++
	}
	return err
}

func (r recordedLevel) logs(t *testing.T) []*zeroLog {
	t.Helper()
	logs, err := r.read()
	if err != nil || len(logs) == 0 {
		t.Fatalf("found %d recorded logs of level %d: %v", len(logs), r.level, err)
	}
	return logs
}

// restoreStart returns the replica or the single tree with which a log begins.
func (r recordedLevel) restoreStart(t *testing.T, log *zeroLog) subject {
	t.Helper()
	s := log.begin(t)
	if single, ok := s.(bareTree); ok {
		single.SetLevel(r.level)
		return timedTree{single, r.inputs}
	}
	return s
}

// errorCodes drops the text of each answer. From level 1 on the state has no texts, so they may change.
func errorCodes(answers []string) (codes []string) {
	for _, answer := range answers {
		code, _, _ := strings.Cut(answer, ":")
		codes = append(codes, code)
	}
	return codes
}

// timedInput is the data of an entry for a single tree.
type timedInput struct {
	Type  string          `cbor:"type"`
	Input cbor.RawMessage `cbor:"input"`
	At    tree.Stamp      `cbor:"at"`
	Wall  tree.WallTime   `cbor:"wall"`
}

// levelOneInputs are the inputs of a tree, by the names that they have in the logs.
var levelOneInputs = func() map[string]tree.Input {
	all := map[string]tree.Input{
		"Nowhere": tree.Nowhere{}, "Evict": tree.Evict{}, "Secrets": tree.Secrets{}, "JobTick": tree.JobTick{}, "RunJob": tree.RunJob{},
	}
	maps.Copy(all, zeroInputs)
	return all
}()

// levelTwoInputs adds the inputs that came with level 2.
var levelTwoInputs = func() map[string]tree.Input {
	all := map[string]tree.Input{"Retry": tree.Retry{}, "Undrain": tree.Undrain{}, "CancelMove": tree.CancelMove{}}
	maps.Copy(all, levelOneInputs)
	return all
}()

// levelThreeInputs adds the input that came with level 3.
var levelThreeInputs = func() map[string]tree.Input {
	all := map[string]tree.Input{"FailUpdate": tree.FailUpdate{}}
	maps.Copy(all, levelTwoInputs)
	return all
}()

// levelFourInputs adds the inputs that came with level 4.
var levelFourInputs = func() map[string]tree.Input {
	all := map[string]tree.Input{"PassUpdate": tree.PassUpdate{}, "ReleaseUpdates": tree.ReleaseUpdates{}, "ExtendDeadlines": tree.ExtendDeadlines{}}
	maps.Copy(all, levelThreeInputs)
	return all
}()

// levelFiveInputs adds the input that came with level 5. Levels 6 and 7 added none.
var levelFiveInputs = func() map[string]tree.Input {
	all := map[string]tree.Input{"SettleKept": tree.SettleKept{}}
	maps.Copy(all, levelFourInputs)
	return all
}()

// levelEightInputs adds the input that came with level 8.
var levelEightInputs = func() map[string]tree.Input {
	all := map[string]tree.Input{"ChangeNames": tree.ChangeNames{}}
	maps.Copy(all, levelFiveInputs)
	return all
}()

// timedTree is a single tree that also receives the time of day with each input.
type timedTree struct {
	bareTree
	inputs map[string]tree.Input
}

func (l timedTree) apply(e zeroEntry, seen map[string]int) ([]string, error) {
	var in timedInput
	if err := decMode.Unmarshal(e.Data, &in); err != nil {
		return nil, err
	}
	input, ok := l.inputs[in.Type]
	if !ok {
		return nil, fmt.Errorf("unknown input %q", in.Type)
	}
	value := reflect.New(reflect.TypeOf(input))
	if err := decMode.Unmarshal(in.Input, value.Interface()); err != nil {
		return nil, err
	}
	l.SetWall(in.Wall)
	decisions, err := l.Step(value.Elem().Interface().(tree.Input), in.At)
	count(seen, decisions...)
	return answers(err), nil
}

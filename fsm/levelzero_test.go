package fsm

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file holds the build to level 0: the state that the released commit 042555e
// leaves after each entry of a log, byte for byte. testdata/level0/README.md says how
// its logs were recorded.

// zeroLog is one recorded log: of a replica, or of a single tree, which takes inputs.
type zeroLog struct {
	Name string `cbor:"name"`
	Tree bool   `cbor:"tree,omitempty"`
	// Start is the state that it goes on from; nil: an empty replica.
	Start   []byte      `cbor:"start,omitempty"`
	Entries []zeroEntry `cbor:"entries"`
}

// zeroEntry is an entry, and what 042555e made of it.
type zeroEntry struct {
	Index   uint64   `cbor:"index"`
	Data    []byte   `cbor:"data"`
	Hash    []byte   `cbor:"hash"`              // how the SHA-256 of the state begins
	Answers []string `cbor:"answers,omitempty"` // code and text of each command's error; none: all were done
	// Changed are the parts of the state that differ from those before the entry; logs with
	// thousands of children go without.
	Changed  parts  `cbor:"changed,omitempty"`
	Snapshot []byte `cbor:"snapshot,omitempty"` // of some entries
}

// zeroInput is the data of an entry for a single tree.
type zeroInput struct {
	Type  string          `cbor:"type"`
	Input cbor.RawMessage `cbor:"input"`
	At    tree.Stamp      `cbor:"at"`
}

// parts are the pieces of a state, by their place in it; in Changed, null is what is gone.
type parts map[string]cbor.RawMessage

// TestLevelZeroReplays: whoever applies a recorded log gives the recorded answers and holds
// the recorded state after every entry.
func TestLevelZeroReplays(t *testing.T) {
	need.NoRaceDetector(t, "it has one goroutine, and would take a minute or more")
	for _, log := range zeroLogs(t) {
		t.Run(log.Name, func(t *testing.T) {
			t.Parallel()
			s := log.begin(t)
			for i := range log.Entries {
				log.step(t, s, i)
			}
		})
	}
}

// TestLevelZeroSnapshots: a replica that is restored from a recorded snapshot goes on as
// the one that wrote it did.
func TestLevelZeroSnapshots(t *testing.T) {
	found := 0
	for _, log := range zeroLogs(t) {
		for at, e := range log.Entries {
			if e.Snapshot == nil {
				continue
			}
			found++
			t.Run(fmt.Sprint(log.Name, " after ", e.Index), func(t *testing.T) {
				t.Parallel()
				s := log.restored(t, e.Snapshot)
				log.compare(t, s, at)
				for i := at + 1; i < len(log.Entries); i++ {
					log.step(t, s, i)
				}
			})
		}
	}
	if found == 0 {
		t.Error("no log has a snapshot")
	}
}

// TestLevelZeroIsWhole: the logs have every type of command and input, verdict, cause and
// code of an error, and the parts that were kept with them tell a state as it is.
func TestLevelZeroIsWhole(t *testing.T) {
	need.NotShort(t)
	seen := make(map[string]int)
	for _, log := range zeroLogs(t) {
		s := log.begin(t)
		for _, e := range log.Entries {
			answers, err := s.apply(e, seen)
			if err != nil {
				t.Fatalf("%s, index %d: %v", log.Name, e.Index, err)
			}
			for _, a := range answers {
				code, _, _ := strings.Cut(a, ":")
				seen["code "+code]++
			}
		}
		if !log.told() {
			continue
		}
		if diff := differences(log.partsAfter(t, len(log.Entries)-1), partsOf(t, s.state(t))); diff != nil {
			t.Errorf("%s: the recorded parts are not the state: %s", log.Name, strings.Join(diff, "\n"))
		}
	}
	for _, want := range zeroKinds() {
		if seen[want] == 0 {
			t.Errorf("no log has %s", want)
		}
	}
}

// zeroKinds lists what 042555e knows.
func zeroKinds() (kinds []string) {
	for typ := TypeInit; typ <= TypePauseNode; typ++ {
		kinds = append(kinds, fmt.Sprint("type ", typ))
	}
	for v := range strings.FieldsSeq("start place up restart move escalate shutdown finish fail stop stopped remove wait update pause resume reset stay scale") {
		kinds = append(kinds, "verdict "+v)
	}
	for c := range strings.FieldsSeq("initial crash exit group escalation failover drain operator update revert nodes retry confirmed ordered placement autonomy shutdown resume fatal word dependency") {
		kinds = append(kinds, "cause "+c)
	}
	for c := range strings.FieldsSeq("stale unknown refused unknown_node unknown_tree left changed") {
		kinds = append(kinds, "code "+c)
	}
	for in := range zeroInputs {
		kinds = append(kinds, "input "+in)
	}
	return kinds
}

// TestLevelZeroNamesWhatDiffers: of a word that is not what it was, the failure tells
// where it stands, and both.
func TestLevelZeroNamesWhatDiffers(t *testing.T) {
	h := running(t)
	was := partsOf(t, h.snapshot())
	h.m.s.records[1].Sentence = "node n2 has joined"
	got := strings.Join(differences(was, partsOf(t, h.snapshot())), "\n")
	for _, want := range []string{"Records/1", "node n2 joined", "node n2 has joined"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q does not say %q", got, want)
		}
	}
}

func zeroLogs(t *testing.T) []*zeroLog {
	t.Helper()
	logs, err := readZeroLogs()
	if err != nil || len(logs) == 0 {
		t.Fatalf("%d recorded logs: %v", len(logs), err)
	}
	return logs
}

var readZeroLogs = sync.OnceValues(func() ([]*zeroLog, error) { return readRecordedLogs("testdata/level0") })

// readRecordedLogs reads the logs of all files in a directory.
func readRecordedLogs(dir string) (logs []*zeroLog, err error) {
	files, _ := filepath.Glob(filepath.Join(dir, "*.cbor.gz"))
	for _, name := range files {
		zipped, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		unzipped, err := gzip.NewReader(bytes.NewReader(zipped))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		var some []*zeroLog
		if err := decMode.NewDecoder(unzipped).Decode(&some); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		logs = append(logs, some...)
	}
	return logs, nil
}

// subject is what a log is applied to.
type subject interface {
	// apply gives the answers, and counts the kinds that it meets.
	apply(e zeroEntry, seen map[string]int) ([]string, error)
	state(t *testing.T) []byte
}

type replica struct{ *Machine }

func (r replica) state(t *testing.T) []byte { t.Helper(); return snapshotOf(t, r.Machine) }

func (r replica) apply(e zeroEntry, seen map[string]int) ([]string, error) {
	entry, err := decodeEntry(e.Data)
	if err != nil {
		return nil, err
	}
	for _, c := range entry.Commands {
		seen[fmt.Sprint("type ", c.Type)]++
	}
	results, err := r.Apply(e.Index, e.Data)
	errs := make([]error, len(results))
	for i, res := range results {
		errs[i] = res.Err
	}
	for i := len(r.s.records) - 1; i >= 0 && r.s.records[i].Index == e.Index; i-- {
		if d := r.s.records[i].Decision; d != nil {
			count(seen, *d)
		}
	}
	return answers(errs...), err
}

type bareTree struct{ *core.Tree }

func (b bareTree) state(t *testing.T) []byte {
	t.Helper()
	data, err := encMode.Marshal(b.State())
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func (b bareTree) apply(e zeroEntry, seen map[string]int) ([]string, error) {
	var in zeroInput
	if err := decMode.Unmarshal(e.Data, &in); err != nil {
		return nil, err
	}
	input, ok := zeroInputs[in.Type]
	if !ok {
		return nil, fmt.Errorf("unknown input %q", in.Type)
	}
	value := reflect.New(reflect.TypeOf(input))
	if err := decMode.Unmarshal(in.Input, value.Interface()); err != nil {
		return nil, err
	}
	seen["input "+in.Type]++
	ds, err := b.Step(value.Elem().Interface().(tree.Input), in.At)
	count(seen, ds...)
	return answers(err), nil
}

func count(seen map[string]int, ds ...tree.Decision) {
	for _, d := range ds {
		seen["verdict "+string(d.Verdict)]++
		seen["cause "+string(d.Cause.Kind)]++
	}
}

// zeroInputs are the inputs of a tree, by the names that they have in the logs.
var zeroInputs = map[string]tree.Input{
	"ChildEvent": tree.ChildEvent{}, "LastWord": tree.LastWord{}, "Assign": tree.Assign{},
	"NodeLost": tree.NodeLost{}, "Returned": tree.Returned{}, "Drain": tree.Drain{},
	"Start": tree.Start{}, "Stop": tree.Stop{}, "Restart": tree.Restart{}, "Move": tree.Move{},
	"Edit": tree.Edit{}, "Scale": tree.Scale{}, "Nodes": tree.Nodes{}, "Delete": tree.Delete{},
	"Advance": tree.Advance{}, "Rollout": tree.Rollout{}, "Reset": tree.Reset{},
	"Depend": tree.Depend{}, "Follow": tree.Follow{}, "Pause": tree.Pause{}, "Resume": tree.Resume{},
	"PauseNode": tree.PauseNode{}, "ResumeNode": tree.ResumeNode{},
}

func (l *zeroLog) begin(t *testing.T) subject {
	t.Helper()
	if l.Start == nil {
		return replica{New()}
	}
	return l.restored(t, l.Start)
}

func (l *zeroLog) restored(t *testing.T, state []byte) subject {
	t.Helper()
	if !l.Tree {
		m := New()
		if err := m.Restore(state); err != nil {
			t.Fatalf("a snapshot of a release does not open any more: %v", err)
		}
		return replica{m}
	}
	var s core.State
	err := decMode.Unmarshal(state, &s)
	if err != nil {
		t.Fatalf("the state of a tree of a release cannot be read any more: %v", err)
	}
	tree, err := core.FromState(s)
	if err != nil {
		t.Fatalf("a tree of a release does not open any more: %v", err)
	}
	return bareTree{tree}
}

// step applies entry i and compares all that follows.
func (l *zeroLog) step(t *testing.T, s subject, i int) {
	t.Helper()
	e := l.Entries[i]
	got, err := s.apply(e, make(map[string]int))
	if err != nil {
		t.Fatalf("entry %d of 042555e stops this build: %v", e.Index, err)
	}
	if !slices.Equal(got, e.Answers) {
		t.Fatalf("entry %d\n%.600s\n042555e answers %q\nthis build      %q", e.Index, worded(e.Data), e.Answers, got)
	}
	l.compare(t, s, i)
}

// compare ends the test with the first entry after which the state is another one.
func (l *zeroLog) compare(t *testing.T, s subject, i int) {
	t.Helper()
	now, e := s.state(t), l.Entries[i]
	if sum := sha256.Sum256(now); bytes.HasPrefix(sum[:], e.Hash) {
		return
	}
	diff := []string{"(not kept with this log)"}
	if l.told() {
		diff = differences(l.partsAfter(t, i), partsOf(t, now))
	}
	t.Fatalf("after entry %d the state is not what the release makes of it, so replicas of both would diverge.\n"+
		"Keep the released level as it was, and put the change behind a new level.\nThe entry: %.600s\n%d parts differ:\n%s",
		e.Index, worded(e.Data), len(diff), strings.Join(diff[:min(len(diff), 5)], "\n"))
}

// answers has the errors of an entry in the words of level 0; nil if there are none.
func answers(errs ...error) []string {
	all, failed := make([]string, len(errs)), false
	for i, err := range errs {
		if err != nil {
			all[i], failed = newStoredRequest("", err).Code+": "+remembered(err), true
		}
	}
	if !failed {
		return nil
	}
	return all
}

// told: the log has the parts of its states.
func (l *zeroLog) told() bool { return l.Entries[0].Changed != nil }

// partsAfter is the recorded state after entry i.
func (l *zeroLog) partsAfter(t *testing.T, i int) parts {
	t.Helper()
	now := partsOf(t, l.begin(t).state(t))
	for _, e := range l.Entries[:i+1] {
		for place, data := range e.Changed {
			if now[place] = data; bytes.Equal(data, null) {
				delete(now, place)
			}
		}
	}
	return now
}

// partsOf takes a state apart, down to the record, the node, and the child of a tree.
func partsOf(t *testing.T, state []byte) parts {
	t.Helper()
	all := make(parts)
	var fields map[any]cbor.RawMessage
	if err := decMode.Unmarshal(state, &fields); err != nil {
		t.Fatal(err)
	}
	for key, data := range fields {
		all.add(fieldName(fmt.Sprint(key)), data, 3)
	}
	return all
}

// fieldName is what the code calls a field of the snapshot; those of a tree have names.
func fieldName(key string) string {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[snapshot]()) {
		if number, _, _ := strings.Cut(f.Tag.Get("cbor"), ","); number == key {
			return f.Name
		}
	}
	return key
}

// add enters a value, or what it consists of if that are lists, or trees.
func (p parts) add(place string, data cbor.RawMessage, depth int) {
	var list []cbor.RawMessage
	var fields map[string]cbor.RawMessage
	switch {
	case depth > 0 && decMode.Unmarshal(data, &list) == nil && len(list) > 0:
		for i, item := range list {
			p.add(place+"/"+strconv.Itoa(i), item, depth-1)
		}
	case strings.HasPrefix(place, "Trees/") && depth > 1 && decMode.Unmarshal(data, &fields) == nil:
		for name, item := range fields {
			p.add(place+"/"+name, item, depth-1)
		}
	case !bytes.Equal(data, null):
		p[place] = data
	}
}

var null = []byte{0xf6} // in CBOR

// differences tells each part that is not the same, in order.
func differences(was, is parts) (diff []string) {
	places := maps.Clone(was)
	maps.Copy(places, is)
	for _, place := range slices.Sorted(maps.Keys(places)) {
		if bytes.Equal(was[place], is[place]) {
			continue
		}
		a, b := worded(was[place]), worded(is[place])
		same := 0
		for same < min(len(a), len(b)) && a[same] == b[same] {
			same++
		}
		from := max(0, same-40)
		diff = append(diff, fmt.Sprintf("%s\n  recorded:   ...%s\n  this build: ...%s", place, a[from:min(len(a), same+120)], b[from:min(len(b), same+120)]))
	}
	return diff
}

func worded(data cbor.RawMessage) string {
	text, err := diagMode.Diagnose(data)
	if err != nil {
		return fmt.Sprintf("%x", []byte(data))
	}
	return cmp.Or(text, "(nothing)")
}

var diagMode = must(cbor.DiagOptions{MaxNestedLevels: 512}.DiagMode())

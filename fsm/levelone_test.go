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

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/tree"
)

// This file checks that level 1 stays as version 0.2 has it: the state after each entry of a
// recorded log, byte for byte. testdata/level1/README.md says how the logs were recorded.

// TestLevelOneReplays: each recorded entry is accepted or refused as it was by version 0.2, and
// leads to the same state.
func TestLevelOneReplays(t *testing.T) {
	need.NoRaceDetector(t, "it has one goroutine, and would take a minute or more")
	for _, log := range levelOneLogs(t) {
		t.Run(log.Name, func(t *testing.T) {
			t.Parallel()
			s := restoreAtLevelOne(t, log)
			for i, e := range log.Entries {
				got, err := s.apply(e, make(map[string]int))
				if err != nil {
					t.Fatalf("cannot apply entry %d of version 0.2: %v", e.Index, err)
				}
				if got := errorCodes(got); !slices.Equal(got, e.Answers) {
					t.Fatalf("entry %d\n%.600s\nversion 0.2 answers %q\nthis build answers  %q", e.Index, worded(e.Data), e.Answers, got)
				}
				log.compare(t, s, i)
			}
		})
	}
}

// TestLevelOneLogsAreComplete: the logs contain every type of command and input of version 0.2.
func TestLevelOneLogsAreComplete(t *testing.T) {
	seen := make(map[string]int)
	for _, log := range levelOneLogs(t) {
		s := restoreAtLevelOne(t, log)
		for _, e := range log.Entries {
			if _, err := s.apply(e, seen); err != nil {
				t.Fatalf("%s, entry %d: %v", log.Name, e.Index, err)
			}
		}
	}
	for typ := TypeInit; typ <= TypeNotify; typ++ {
		if seen[fmt.Sprint("type ", typ)] == 0 {
			t.Errorf("no log has a command of type %d", typ)
		}
	}
	for name := range levelOneInputs {
		if seen["input "+name] == 0 {
			t.Errorf("no log has the input %s", name)
		}
	}
}

var readLevelOneLogs = sync.OnceValues(func() ([]*zeroLog, error) { return readRecordedLogs("testdata/level1") })

func levelOneLogs(t *testing.T) []*zeroLog {
	t.Helper()
	logs, err := readLevelOneLogs()
	if err != nil || len(logs) == 0 {
		t.Fatalf("found %d recorded logs: %v", len(logs), err)
	}
	return logs
}

// restoreAtLevelOne returns the replica or the single tree with which a log begins.
func restoreAtLevelOne(t *testing.T, log *zeroLog) subject {
	t.Helper()
	s := log.begin(t)
	if single, ok := s.(bareTree); ok {
		single.SetLevel(1)
		return levelOneTree{single}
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

// levelOneInput is the data of an entry for a single tree.
type levelOneInput struct {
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

// levelOneTree is a single tree that also receives the time of day with each input.
type levelOneTree struct{ bareTree }

func (l levelOneTree) apply(e zeroEntry, seen map[string]int) ([]string, error) {
	var in levelOneInput
	if err := decMode.Unmarshal(e.Data, &in); err != nil {
		return nil, err
	}
	input, ok := levelOneInputs[in.Type]
	if !ok {
		return nil, fmt.Errorf("unknown input %q", in.Type)
	}
	value := reflect.New(reflect.TypeOf(input))
	if err := decMode.Unmarshal(in.Input, value.Interface()); err != nil {
		return nil, err
	}
	seen["input "+in.Type]++
	l.SetWall(in.Wall)
	decisions, err := l.Step(value.Elem().Interface().(tree.Input), in.At)
	count(seen, decisions...)
	return answers(err), nil
}

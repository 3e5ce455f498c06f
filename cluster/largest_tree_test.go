package cluster

import (
	"math"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
)

// TestLargestValidTreeFitsAnEntry: what validate accepts, the leader accepts.
func TestLargestValidTreeFitsAnEntry(t *testing.T) {
	fileWithWord := func(length int) []byte {
		return []byte("name: t\nchildren: [{id: a, run: [" + strings.Repeat("x", length) + "]}]")
	}
	if _, _, err := spec.Examine("t.yaml", fileWithWord(4<<20-100)); err == nil || !strings.Contains(err.Error(), "too large") {
		t.Fatalf("a tree just above the limit: %v", err)
	}
	largest, _, err := spec.Examine("t.yaml", fileWithWord(4<<20-600))
	if err != nil {
		t.Fatal(err)
	}
	long := strings.Repeat("😀", 512)
	cmd := fsm.Command{Type: fsm.TypeApplyTree, Tree: &largest, Request: long, By: long, If: long, Message: long}
	data, err := fsm.Entry{Wall: math.MaxInt64, Commands: []fsm.Command{cmd}}.Encode()
	if err != nil || len(data)+300 > maxEntryBytes {
		t.Errorf("the entry has %d bytes: %v", len(data), err)
	}
}

func TestValidateKnowsTheLimitsOfTheState(t *testing.T) {
	if fsm.MaxVolumes != 20_000 || fsm.MaxSecrets != 1000 {
		t.Error("change the limits in spec/cluster_limits.go as well")
	}
}

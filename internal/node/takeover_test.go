package node

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/release"
)

// dataDirWithLevels returns the data dir of a node without peers, whose log raises the level to each of levels.
func dataDirWithLevels(t *testing.T, levels ...int) string {
	dir := t.TempDir()
	if _, err := Init(dir, Options{Name: "n1"}); err != nil {
		t.Fatal(err)
	}
	store, err := raftstore.Open(raftstore.Config{Dir: filepath.Join(dir, "raft")})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	for i, level := range levels {
		data, err := fsm.Entry{Commands: []fsm.Command{{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: level}}}}.Encode()
		if err == nil {
			err = store.StoreLog(&raft.Log{Index: uint64(i + 1), Term: 1, Type: raft.LogCommand, Data: data})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestTakeoverNeedsAFinishedUpgrade(t *testing.T) {
	const previous = release.PreviousLevel
	for _, test := range []struct {
		levels []int
		want   string
	}{
		{[]int{previous - 1, previous}, "<nil>"},
		{[]int{previous, release.Level}, "<nil>"},
		{[]int{1, previous - 1}, (&release.UnfinishedError{Level: previous - 1}).Error()},
		{nil, "no leader answers"},
	} {
		if err := checkClusterLevel(t.Context(), dataDirWithLevels(t, test.levels...)); !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("after the levels %v: got %v, want %s", test.levels, err, test.want)
		}
	}
}

func TestLeaderAnswersTheQuestionForItsLevel(t *testing.T) {
	l := newLab(t, nil, nil, nil)
	for _, n := range l.nodes {
		if n == l.leader() {
			continue
		}
		l.until("the leader answers", func() bool {
			level, known := AskLeaderForLevel(t.Context(), n.dir)
			return known && level >= release.PreviousLevel
		})
	}
}

func TestLevelInRefusal(t *testing.T) {
	const refusal = "it runs an unknown version, which knows level -1 at most, and the cluster is at level 6: start it with a newer selfware-node"
	if got := levelInRefusal(refusal); got != 6 {
		t.Errorf("got level %d", got)
	}
}

package node

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/cluster/mux"
)

// newStoppedNode returns the settings with which a node that has run once starts again.
func newStoppedNode(t *testing.T) program {
	e := program{Dir: t.TempDir(), Name: "n2", Profile: "fast", Bind: newLab(t, nil).address()}
	startAndClose(t, e)
	return e
}

func startAndClose(t *testing.T, e program) {
	t.Helper()
	n, err := startProgram(t.Context(), e)
	if err == nil {
		err = n.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestRetiredNodeStartsOnlyAfterUndo(t *testing.T) {
	e := newStoppedNode(t)
	for name, retire := range map[string]func() error{
		"recorded":  func() error { return writeRemoval(e.Dir, &RemovedError{Why: "recovered", Recovered: true}) },
		"full disk": func() error { return os.WriteFile(filepath.Join(e.Dir, removedFile), nil, 0o600) },
	} {
		if err := retire(); err != nil {
			t.Fatal(err)
		}
		(&Node{dir: e.Dir}).clearRemoval() // old voters have accepted the node while it stopped
		_, err := startProgram(t.Context(), e)
		if gone, isRemoved := errors.AsType[*RemovedError](err); !isRemoved || !gone.Recovered {
			t.Fatalf("%s: the start returns %v", name, err)
		}
		if err := ForgetRemoval(e.Dir); err != nil {
			t.Fatal(err)
		}
		startAndClose(t, e)
	}
}

func TestRecoveryOfRetiredNodeSupersedesTheEarlierRecovery(t *testing.T) {
	dir := newStoppedNode(t).Dir
	before, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	earlier := before.ClusterID + ".r2-ffffffff"
	if err := errors.Join(writeRemoval(dir, &RemovedError{Recovered: true}), Recovered(dir)); err != nil {
		t.Fatal(err)
	}
	after, err := Load(dir)
	if err != nil || !mux.Supersedes(after.ClusterID, earlier) || Retired(dir) != nil {
		t.Errorf("the id is %s after %s; retired: %v; %v", after.ClusterID, earlier, Retired(dir), err)
	}
}

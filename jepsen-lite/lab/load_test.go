package lab

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestNodesDoNotInheritRaisedPriority(t *testing.T) {
	thread := newForkThread()
	defer thread.close()
	before := niceOfThread(os.Getpid())
	restore, err := RaisePriority()
	if err != nil {
		t.Skip(err)
	}
	raised := niceOfThread(os.Getpid())
	var output strings.Builder
	cmd := exec.Command("nice")
	cmd.Stdout = &output
	if err = thread.startCommand(cmd, nil); err == nil {
		err = cmd.Wait()
	}
	restore()
	if err != nil || output.String() != "0\n" {
		t.Errorf("a process starts with the nice value %q (%v)", output.String(), err)
	}
	if after := niceOfThread(os.Getpid()); raised != highestPriority || after != before {
		t.Errorf("the tester's nice value was %d, then %d, then %d", before, raised, after)
	}
}

func TestEachNodeHasItsOwnSession(t *testing.T) {
	for _, n := range start(t, Config{Backend: "loopback", Nodes: 3, Profile: "fast"}).Nodes() {
		keeper, err := n.Keeper()
		must(t, err)
		if session, err := unix.Getsid(keeper.PID); session != keeper.PID {
			t.Errorf("the keeper of %s has the pid %d, but is in session %d (%v)", n.Name(), keeper.PID, session, err)
		}
	}
}

func TestPriorityStaysRaisedUntilTheLastRunEnds(t *testing.T) {
	before := niceOfThread(os.Getpid())
	endFirst, err := RaisePriority()
	if err != nil {
		t.Skip(err)
	}
	endSecond, err := RaisePriority()
	endFirst()
	if err != nil {
		t.Fatal(err)
	}
	between := niceOfThread(os.Getpid())
	endSecond()
	if after := niceOfThread(os.Getpid()); between != highestPriority || after != before {
		t.Errorf("the nice value was %d before both runs, %d after the first and %d after the second", before, between, after)
	}
}

func TestMemoryIsNoRealDisk(t *testing.T) {
	if err := checkRealDisk("/dev/shm"); err == nil {
		t.Error("/dev/shm counts as a real disk")
	}
}

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/test/lab"
)

var movePhases = []string{"copying", "stopping", "final"}

// duringPhases moves the counter once for each of the phases, and calls act while the move is in that phase. act returns
// the version that must run on the target in the end.
func (c *counterCluster) duringPhases(act func(phase string, source, target *lab.Node) (version string), phases ...string) {
	c.T.Helper()
	for _, phase := range phases {
		source, target := c.homeAndOther()
		release := c.holdMove(target, phase)
		version := act(phase, source, target)
		release()
		c.waitForCounting(target, version)
		c.waitForNoProblem()
	}
}

func TestUpdateDuringMoveOfVolume(t *testing.T) {
	c, _, _ := startCounter(t, "")
	c.duringPhases(func(phase string, _, _ *lab.Node) string {
		c.writeFile(c.source, "version", phase)
		c.Submit(c.tree("")) // it waits 10 s for a frozen store, which is why the phase "final" is left out
		return phase
	}, "copying", "stopping")
}

func TestMoveOfVolumeDuringUpdate(t *testing.T) {
	c, _, target := startCounter(t, "")
	c.writeFile(c.shared, "hold", "")
	c.writeFile(c.source, "version", "v2")
	c.Submit(c.tree(""))
	c.expect("stopping", "why", counterPath)
	c.run("move", counterPath, "--to", target.Name, "--timeout", "0")
	c.waitForVolume("the first copy", func(v apitype.Volume) bool { return v.Transfer != nil && v.Transfer.Phase == "stopping" })
	c.remove(filepath.Join(c.shared, "hold"))
	c.waitForCounting(target, "v2")
	c.waitForNoProblem()
}

func TestBrokenDeployIsRolledBack(t *testing.T) {
	c := newCounterCluster(t, 3)
	c.Apply(c.tree(""))
	home, _ := c.homeAndOther()
	c.writeFile(c.source, "version", "v2")
	c.Apply(c.tree(""))
	c.waitForCounting(home, "v2")
	c.writeFile(c.source, "run", "#!/bin/sh\nexit 1\n")
	c.Submit(c.tree(""))
	c.expect("rolled back", "status")
	c.waitForCounting(home, "v2")
}

func TestBrokenUpdateDuringMoveOfVolume(t *testing.T) {
	c, _, target := startCounter(t, "")
	release := c.holdMove(target, "stopping")
	c.writeFile(c.source, "run", "#!/bin/sh\nexit 1\n")
	c.Submit(c.tree(""))
	release()
	c.waitForCounting(target, "v1")
	c.expect("rolled back", "status")
}

func TestSecretChangesDuringMoveOfVolume(t *testing.T) {
	c := startCounterCluster(t)
	setSecret := func(value string) { c.CLIWithInput(value, nil, "secret", "set", "shop/word", "--data", c.Nodes[0].Dir) }
	setSecret("-first")
	c.Apply(c.tree("env: {WORD: {secret: shop/word}}"))
	c.duringPhases(func(phase string, _, _ *lab.Node) string {
		setSecret("-" + phase)
		return "v1-" + phase
	}, movePhases...)
}

func TestUpgradeDuringMoveOfVolume(t *testing.T) {
	c, _, _ := startCounter(t, "exclusive: true")
	c.duringPhases(func(_ string, source, target *lab.Node) string {
		c.CLI("upgrade", "--data", source.Dir, "--binary", c.Bin)
		c.CLI("upgrade", "--data", target.Dir, "--binary", c.Bin)
		return "v1"
	}, movePhases...)
}

func TestUpgradeDuringFetch(t *testing.T) {
	c, home, _ := startCounter(t, "")
	c.writeFile(c.source, "version", "v2")
	c.leadElsewhere(home)
	c.freezeStore(home)
	c.Submit(c.tree(""))
	c.expect("its files", "why", counterPath)
	c.CLI("upgrade", "--data", home.Dir, "--binary", c.Bin)
	c.waitForCounting(home, "v2")
	c.waitForNoProblem()
}

func TestApplyGivesUpIfStoreOfLeaderHangs(t *testing.T) {
	c, home, _ := startCounter(t, "")
	leader := c.Leader()
	thaw := c.freezeStore(leader)
	c.writeFile(c.source, "version", "v2")
	c.writeFile(c.shared, "tree.yaml", c.tree(""))
	_, stderr, code := lab.Run(t, c.Bin, "apply", "--data", leader.Dir, filepath.Join(c.shared, "tree.yaml"))
	thaw()
	if code != 1 || !strings.Contains(stderr, "store does not answer") || !strings.Contains(stderr, "nothing was applied") {
		t.Fatalf("apply exited with code %d:\n%s", code, stderr)
	}
	c.Submit(c.tree(""))
	c.waitForCounting(home, "v2")
}

func TestExclusiveChildWaitsForItsVolume(t *testing.T) {
	c, home, other := startCounter(t, "exclusive: true")
	c.Kill(home)
	c.expect(counterVolume, "status")
	c.expect(counterVolume, "why", counterPath)
	c.expect(counterVolume, "move", counterPath, "--to", other.Name)
	c.Start(home)
	c.waitForCounting(home, "v1")
	c.run("drain", home.Name)
	moved, _ := c.homeAndOther()
	c.waitForCounting(moved, "v1")
	if moved == home {
		t.Error("the volume is still on the drained node")
	}
}

const countingJob = `edition: 2
name: shop
children:
  - {id: db, run: [sh, -c, 'echo >>$VOLUME_DATA/runs; echo run $(wc -l <$VOLUME_DATA/runs) on $SELFWARE_NODE'], schedule: manual, volumes: [data]}
`

func TestJobWithVolumeOnDrainedNode(t *testing.T) {
	c := startCounterCluster(t)
	runJob := func(number int, on *lab.Node) {
		t.Helper()
		if got, want := c.run("run-job", counterPath), fmt.Sprintf("run %d on %s\n", number, on.Name); got != want {
			t.Fatalf("the job printed %q, want %q", got, want)
		}
	}
	first, second := c.Nodes[0], c.Nodes[1]
	c.run("drain", second.Name)
	c.run("drain", c.Nodes[2].Name)
	c.Apply(countingJob)
	runJob(1, first)
	c.expect(counterVolume, "drain", first.Name)
	runJob(2, first) // it can run nowhere else
	c.run("undrain", second.Name)
	c.waitForVolume("the drain to move the volume", func(v apitype.Volume) bool { return v.Node == second.Name })
	runJob(3, second)
	c.run("undrain", first.Name)
	c.run("move", counterPath, "--to", first.Name)
	runJob(4, first)
}

// TestWipedDataDirLeavesVolume joins a machine again under its old name. That makes it another node, which must neither use
// nor delete the volume of the old node. An operator then imports the data.
func TestWipedDataDirLeavesVolume(t *testing.T) {
	c, home, _ := startCounter(t, "nodes: [n2]") // nodes join through n1
	data := volume.Path(home.Dir+".store", counterVolume)
	c.Kill(home)
	c.remove(home.Dir)
	c.joinUnderOldName(home)
	c.expect(counterVolume, "why", counterPath)
	c.expect("tar -C "+data+" -c . | selfware-node volumes import "+counterVolume+" --replace --node "+home.Name, "status")
	c.expect("unavailable", "volumes")
	archive := filepath.Join(t.TempDir(), "data.tar")
	if _, stderr, code := lab.Run(t, "tar", "-C", data, "-cf", archive, "."); code != 0 {
		t.Fatal(stderr)
	}
	c.run("volumes", "import", counterVolume, archive, "--replace", "--node", home.Name)
	c.waitForCounting(home, "v1")
	c.run("drain", home.Name)
	other, _ := c.homeAndOther()
	c.waitForCounting(other, "v1")
}

func TestRecoveryKeepsOnlyVolumesOfItsNode(t *testing.T) {
	c, home, other := startCounter(t, "")
	c.Settled()
	for _, n := range c.Nodes {
		c.Kill(n)
	}
	preview, _, _ := lab.Run(t, c.Bin, "recover", "--data", other.Dir)
	if want := counterVolume + " on " + home.Name; !strings.Contains(preview, want) {
		t.Errorf("recover does not warn of %q:\n%s", want, preview)
	}
	if done := c.CLI("recover", "--yes", "--data", home.Dir); strings.Contains(done, counterVolume) {
		t.Errorf("recover warns of a volume that it keeps:\n%s", done)
	}
	c.Start(home)
	c.waitForCounting(home, "v1")
}

func TestDeletedVolumeFolder(t *testing.T) {
	c, home, other := startCounter(t, "")
	c.run("stop", counterPath)
	c.expect(": stopped", "why", counterPath)
	folder, saved := filepath.Dir(volume.Path(home.Dir+".store", counterVolume)), filepath.Join(t.TempDir(), "saved")
	if err := os.Rename(folder, saved); err != nil {
		t.Fatal(err)
	}
	c.run("start", counterPath)
	c.expect("is missing", "why", counterPath)
	c.expect("is missing", "status")
	c.expect("is missing", "volumes")
	c.expect("is missing", "move", counterPath, "--to", other.Name)
	if err := os.Rename(saved, folder); err != nil {
		t.Fatal(err)
	}
	c.waitForCounting(home, "v1")
	c.run("move", counterPath, "--to", other.Name)
	c.waitForCounting(other, "v1")
	c.waitForNoProblem()
}

func TestRestoreOfBackupFromBeforeMove(t *testing.T) {
	c, _, target := startCounter(t, "")
	backup := filepath.Join(t.TempDir(), "backup")
	c.run("raft", "snapshot", "save", backup)
	c.run("move", counterPath, "--to", target.Name)
	c.writeFile(c.source, "version", "v2")
	c.Apply(c.tree(""))
	c.run("raft", "snapshot", "restore", "--yes", backup)
	c.waitForCounting(target, "v1")
	c.waitForNoProblem()
	c.duringPhases(func(string, *lab.Node, *lab.Node) string {
		c.run("raft", "snapshot", "restore", "--yes", backup)
		return "v1"
	}, movePhases...)
}

// TestDeletedFilesAreFetchedAgain deletes the shipped files of a stopped child from its node.
func TestDeletedFilesAreFetchedAgain(t *testing.T) {
	c, home, _ := startCounter(t, "")
	c.run("stop", counterPath)
	c.expect(": stopped", "why", counterPath)
	files := filepath.Join(home.Dir+".store", "files")
	if _, stderr, code := lab.Run(t, "chmod", "-R", "u+w", files); code != 0 {
		t.Fatal(stderr)
	}
	c.remove(files)
	c.run("start", counterPath)
	c.waitForCounting(home, "v1")
	c.waitForNoProblem()
}

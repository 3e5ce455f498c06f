package keeper_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/process/keeper"
)

// atLevel is the prefix of the names of copies of this program that report another level.
const atLevel = "at-level-"

// maybePrintLevel answers `version --json`.
func maybePrintLevel() {
	if !slices.Equal(os.Args[1:], []string{"version", "--json"}) {
		return
	}
	exe, _ := os.Executable()
	level, isOther := strings.CutPrefix(filepath.Base(exe), atLevel)
	if !isOther {
		level = strconv.Itoa(release.Level)
	}
	fmt.Printf(`{"level": %s}`, level)
	os.Exit(0)
}

// fakeBinary returns a script that answers the questions of an upgrade.
func fakeBinary(stateVersions string, level int) string {
	return fmt.Sprintf("#!/bin/sh\nif [ $1 = version ]; then echo '{\"level\": %d}'; else echo selfware-keeper %s; fi\n", level, stateVersions)
}

// writeBinaryThatBecomes writes a script that answers one question, and then replaces itself with a link to target.
func (k *kept) writeBinaryThatBecomes(target string) string {
	k.Helper()
	path := filepath.Join(k.TempDir(), "changes")
	if err := os.WriteFile(path, []byte(fakeBinary("4", release.Level)+"exec ln -sf "+target+" $0\n"), 0o755); err != nil {
		k.Fatal(err)
	}
	return path
}

// writeUnexecutable writes a binary that passes the keeper's check, and then cannot be executed.
func (k *kept) writeUnexecutable() string {
	k.Helper()
	damaged := filepath.Join(k.dir, "damaged")
	if err := os.WriteFile(damaged, []byte("no program"), 0o755); err != nil {
		k.Fatal(err)
	}
	return k.writeBinaryThatBecomes(damaged)
}

// TestKeeperReturnsToAReleaseThatIsTooOld: such a keeper checks only the version of the state. The new binary's agent
// would fail, so the answer shows that it was never started.
func TestKeeperReturnsToAReleaseThatIsTooOld(t *testing.T) {
	former := copyAs(t, atLevel+strconv.Itoa(release.PreviousLevel-1))
	k := keepAs(t, former, t.TempDir(), "children:4")
	all := k.children(4)
	err := keeper.Upgrade(k.dir, copyAs(t, actsAs+"fails"))
	want := "cannot upgrade: " + (&release.TooOldError{Who: "the node", Level: release.PreviousLevel - 1}).Error()
	if !keeper.WasRolledBack(err) || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v, want %s and a rollback", err, want)
	}
	k.adopted(all)
	k.undisturbed(all)
	k.runsAs(former)
}

// TestOnlyTheFirstAgentOfANewReleaseIsNotified goes to this release, to the same release again, and back.
func TestOnlyTheFirstAgentOfANewReleaseIsNotified(t *testing.T) {
	previous := copyAs(t, atLevel+strconv.Itoa(release.PreviousLevel))
	k := keepAs(t, previous, t.TempDir(), "children:2")
	all := k.children(2)
	for i, next := range []string{os.Args[0], os.Args[0], previous} {
		k.said = nil
		if err := keeper.Upgrade(k.dir, next); err != nil {
			t.Fatal(err)
		}
		k.word("yields")
		k.word("runs")
		if got := slices.Contains(k.said, "new-release"); got != (i == 0) {
			t.Errorf("in upgrade %d, the agent has printed %q", i+1, k.said)
		}
	}
	k.undisturbed(all)
}

package keeper

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/release"
)

// This file keeps a running node from switching between this release and a release before the previous one. Several
// releases share a stateVersion, so the keeper asks the other binary for its level. The command that has asked for the
// upgrade may belong to any release, and cannot be relied on to check that.

// QueryLevel asks a binary for the newest level that it knows.
func QueryLevel(binary string) (int, error) {
	path, err := filepath.Abs(binary) // or a bare name would be looked up in PATH
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), replyTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, path, "version", "--json")
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	if err != nil {
		return 0, cmp.Or(ctx.Err(), err)
	}
	var build struct{ Level int }
	err = json.Unmarshal(out, &build)
	return build.Level, err
}

// CheckNextLevel returns an error if a node must not switch to a binary of this level.
func CheckNextLevel(binary string, level int) error {
	if level >= release.PreviousLevel {
		return nil
	}
	return fmt.Errorf("%s is version %s, and version %s can only go back to version %s; use a binary of that version",
		binary, release.Name(level), release.Name(release.Level), release.Name(release.PreviousLevel))
}

func (k *Keeper) queryLevel(path string) (int, error) {
	k.reaping.Lock() // or reapAll would take the exit status
	defer k.reaping.Unlock()
	return QueryLevel(path)
}

// checkNextBinary returns an error if the binary of a request cannot take over from this one.
func (k *Keeper) checkNextBinary(r *upgradeRequest) error {
	level, err := k.queryLevel(r.path)
	if err != nil {
		return fmt.Errorf("%s does not report its version: %w", r.path, err)
	}
	if err := CheckNextLevel(r.path, level); err != nil {
		return err
	}
	if !slices.Contains(strings.Split(r.versions, ","), strconv.Itoa(stateVersion)) {
		return fmt.Errorf("%s reads states of version %s, this keeper writes %d", r.path, r.versions, stateVersion)
	}
	if level < release.Level && k.cfg.CheckDowngrade != nil {
		return k.cfg.CheckDowngrade(r.path, level)
	}
	return nil
}

// rollBackIfFormerIsTooOld returns to the previous binary, before an agent has touched the data dir, if that binary is too
// old. If it does not answer, the agent's check of the cluster's level has the same effect.
func (k *Keeper) rollBackIfFormerIsTooOld() {
	if !k.isOnTrial() {
		return
	}
	level, err := k.queryLevel(k.upgrade.formerPath())
	k.upgrade.formerLevel = level
	if err == nil && level < release.PreviousLevel {
		k.rollBack((&release.TooOldError{Who: "the node", Level: level}).Error())
	}
}

// adviceForOldKeepers returns a word for the list of state versions. A keeper of version 0.3 or older refuses this binary by
// itself, and its message quotes that list, which must not contain spaces.
func adviceForOldKeepers() string {
	advice := fmt.Sprintf("(it is version %s: first upgrade to %s or stop all nodes and start them with it)",
		release.Name(release.Level), release.Name(release.PreviousLevel))
	return strings.ReplaceAll(advice, " ", "_")
}

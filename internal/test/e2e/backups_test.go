package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// twoVolumeProgram appends each value to a file in one volume, and then to a file in another. A daemon does that, so that a
// freeze of the main process is not enough. After a restore, it first records how many lines it has found.
const twoVolumeProgram = `#!/bin/sh
cat "$VOLUME_WAL/n" | wc -l >"$1/found-wal"
cat "$VOLUME_DATA/n" | wc -l >"$1/found-data"
echo "$SELFWARE_NODE" >"$1/started-on"
setsid sh -c 'while :; do echo x >>"$VOLUME_WAL/n"; echo x >>"$VOLUME_DATA/n"; done' &
exec sleep 1000
`

// backUp makes a backup of counterPath, and skips the test on a machine that cannot freeze. "make test-all" needs cgroups
// anyway, so there a child without a cgroup is a failure.
func (c *counterCluster) backUp() {
	c.T.Helper()
	stdout, stderr, code := lab.Run(c.T, c.Bin, "--data", c.RunningNodes()[0].Dir, "run-job", counterPath+"/backup")
	if strings.Contains(stdout+stderr, "the node has no cgroups") && !need.IsTestAll() {
		c.T.Skip("needs cgroup v2")
	}
	if code != 0 {
		c.T.Fatalf("the backup has failed:\n%s%s", stdout, stderr)
	}
}

func (c *counterCluster) readShared(name string) string {
	text, _ := os.ReadFile(filepath.Join(c.shared, name)) // the program may not have written it yet
	return strings.TrimSpace(string(text))
}

func TestBackupIsRestoredAfterItsHomeIsLost(t *testing.T) {
	c := newCounterCluster(t, 3)
	c.writeFile(c.source, "run", twoVolumeProgram)
	const file = "edition: 2\nname: shop\nchildren: [{id: db, files: %q, run: [./run, %q], volumes: [data, wal], backup: {schedule: manual, max_pause: 20s}}]"
	c.Apply(fmt.Sprintf(file, c.source, c.shared))
	home, _ := c.homeAndOther()
	written := filepath.Join(c.waitForVolume("its path", func(v apitype.Volume) bool { return v.Path != "" }).Path, "n")
	var confirmed int
	poll.Until(t, "a write", func() bool {
		text, _ := os.ReadFile(written)
		confirmed = strings.Count(string(text), "\n")
		return confirmed > 0
	})
	c.backUp()
	holder := c.waitForVolume("its backup", func(v apitype.Volume) bool { return v.Backup != nil }).Backup.Node

	c.Kill(home)
	c.expect("volumes restore shop/", "status")
	_, stderr, code := lab.Run(t, c.Bin, "--data", c.RunningNodes()[0].Dir, "volumes", "restore", counterVolume, "--yes")
	if code != 0 || !strings.Contains(stderr, home.Name+" must be powered off") {
		t.Fatalf("the restore must succeed with a warning, but exits with code %d: %s", code, stderr)
	}
	poll.Until(t, "the start on "+holder, func() bool { return c.readShared("started-on") == holder })
	wal, _ := strconv.Atoi(c.readShared("found-wal"))
	data, _ := strconv.Atoi(c.readShared("found-data"))
	if data < confirmed || wal != data && wal != data+1 {
		t.Errorf("P28: the volumes have %d and %d lines, and %d were written before the backup", wal, data, confirmed)
	}

	c.Start(home)
	c.expect(home.Name+" keeps an earlier copy of the volume shop/data", "status")
}

func TestBackupsGoOnThroughPlannedChanges(t *testing.T) {
	need.Program(t, "restic")
	c := startCounterCluster(t)
	setSecret := func(name, value string) { c.CLIWithInput(value, nil, "secret", "set", name, "--data", c.Nodes[0].Dir) }
	setSecret("shop/word", "-first")
	setSecret("shop/backup", "password")
	keys := fmt.Sprintf("exclusive: true, liveness: {exec: 'true', interval: 100ms}, env: {WORD: {secret: shop/word}}, "+
		"backup: {schedule: every 1s, to: %q, env: {RESTIC_PASSWORD: {secret: shop/backup}}}", t.TempDir())
	c.Apply(c.tree(keys))
	home, _ := c.homeAndOther()
	waitForBackup := func(on *lab.Node, version string) {
		t.Helper()
		c.waitForCounting(on, version)
		before := c.waitForVolume("a backup", func(v apitype.Volume) bool { return v.Backup != nil }).Backup.At
		c.waitForVolume("a newer backup on another node", func(v apitype.Volume) bool {
			return v.Backup != nil && v.Backup.At.After(before) && v.Backup.Node != on.Name
		})
	}
	waitForBackup(home, "v1-first")
	c.writeFile(c.source, "version", "v2")
	c.Submit(c.tree(keys))
	waitForBackup(home, "v2-first")
	setSecret("shop/word", "-second")
	waitForBackup(home, "v2-second")
	for _, n := range c.Nodes {
		c.CLI("upgrade", "--data", n.Dir, "--binary", c.Bin)
	}
	waitForBackup(home, "v2-second")
	drained := home
	c.run("drain", drained.Name)
	home, _ = c.homeAndOther()
	waitForBackup(home, "v2-second")
	c.expect("repository", "volumes", "backups", counterVolume)
	c.run("undrain", drained.Name)
	c.waitForNoProblem()
}

func TestRestoreIsRehearsed(t *testing.T) {
	need.Program(t, "restic")
	c := startCounterCluster(t)
	const file = "edition: 2\nname: %s\nchildren: [{id: db, run: [sh, -c, %q], volumes: [%s, wal]%s}]"
	backup := fmt.Sprintf(", backup: {schedule: manual, max_pause: 20s, to: %q, env: {RESTIC_PASSWORD: x}}", t.TempDir())
	writer := "echo orders >$VOLUME_DATA/f; echo log >$VOLUME_WAL/f; echo yes >" + c.shared + "/written; exec sleep 1000"
	reader := "cat $VOLUME_PG/f $VOLUME_WAL/f >" + c.shared + "/found; rm -f $VOLUME_PG/f $VOLUME_WAL/f; exec sleep 1000"
	c.Apply(fmt.Sprintf(file, "shop", writer, "data", backup))
	c.Apply(fmt.Sprintf(file, "staging", reader, "pg", ""))
	poll.Until(t, "the data", func() bool { return c.readShared("written") != "" })
	c.backUp()
	c.Submit(fmt.Sprintf(file, "shop", "exec sleep 1000", "renamed", backup), "--wait", "--yes")

	var list apitype.Backups
	if err := json.Unmarshal([]byte(c.run("volumes", "backups", counterVolume, "--json")), &list); err != nil || len(list.Backups) != 2 {
		t.Fatalf("the renamed volume has %+v (%v), want a copy and a snapshot", list, err)
	}
	for _, b := range list.Backups {
		c.expect("orders", "volumes", "export", b.Name)
		c.writeFile(c.shared, "found", "")
		c.expect("the schema and the passwords", "volumes", "restore", b.Name, "--into", "staging/pg", "--yes")
		poll.Until(t, "both volumes in staging", func() bool { return c.readShared("found") == "orders\nlog" })
	}
	c.expect("shop/wal is left out", "volumes", "restore", counterVolume, "--into", "shop/scratch", "--yes")
	c.expect("Restored other/data and other/wal", "volumes", "restore", counterVolume, "--into", "other", "--yes")
}

func TestNewVolumeNamesTheEarlierBackup(t *testing.T) {
	need.TestAll(t)
	need.Program(t, "restic")
	c := newCounterCluster(t, 3)
	const file = "edition: 2\nname: shop\nchildren: [{id: db, run: sleep 1000, volumes: [data], " +
		"backup: {schedule: manual, check: false, max_pause: 20s, to: %q, env: {RESTIC_PASSWORD: %s}}}]"
	repository := t.TempDir()
	c.Apply(fmt.Sprintf(file, repository, "right"))
	c.run("exec", counterPath, "--", "sh", "-c", "echo apples >$VOLUME_DATA/orders")
	c.backUp()
	c.run("delete", "shop", "--purge", "--yes")

	c.Apply(fmt.Sprintf(file, repository, "wrong"))
	c.expect("wrong password", "status")
	c.Apply(fmt.Sprintf(file, repository, "right"))
	c.expect("earlier volume", "status")
	c.backUp()
	var list apitype.Backups
	if err := json.Unmarshal([]byte(c.run("volumes", "backups", counterVolume, "--json")), &list); err != nil || len(list.Backups) == 0 {
		t.Fatalf("the volume has the backups %+v (%v)", list, err)
	}
	newest := slices.MaxFunc(list.Backups, func(a, b apitype.Backup) int { return a.At.Compare(b.At) })
	c.run("volumes", "restore", newest.Name, "--yes") // this backup is empty, so the warning must stay
	_, other := c.homeAndOther()
	c.run("move", counterPath, "--to", other.Name)
	c.run("raft", "transfer")
	var advice string
	poll.Until(t, "the advice of the next leader", func() bool {
		advice = regexp.MustCompile(`volumes restore shop/data@\w+`).FindString(c.run("status"))
		return advice != ""
	})
	c.run(append(strings.Fields(advice), "--yes")...)
	_, other = c.homeAndOther()
	c.run("move", counterPath, "--to", other.Name)
	c.expect("apples", "volumes", "export", counterVolume)
	if out := c.run("status"); strings.Contains(out, "is new") {
		t.Errorf("after the restore and a move, status says:\n%s", out)
	}
}

// A rehearsal has stored a backup after the last backup of production, so the newest snapshot is the wrong one.
func TestNewVolumeNamesTheBackupsOfTwoEarlierVolumes(t *testing.T) {
	need.TestAll(t)
	need.Program(t, "restic")
	c := newCounterCluster(t, 1)
	file := fmt.Sprintf("edition: 2\nname: shop\nchildren: [{id: db, run: sleep 1000, volumes: [data], "+
		"backup: {schedule: manual, check: false, max_pause: 20s, to: %q, env: {RESTIC_PASSWORD: right}}}]", t.TempDir())
	for _, data := range []string{"production", "rehearsal"} {
		c.Apply(file)
		c.run("exec", counterPath, "--", "sh", "-c", "echo "+data+" >$VOLUME_DATA/orders")
		c.backUp()
		c.run("delete", "shop", "--purge", "--yes")
	}
	c.Apply(file)
	var offered [][]string
	poll.Until(t, "a command for each earlier volume", func() bool {
		offered = regexp.MustCompile(`volumes restore (shop/data@\w+)`).FindAllStringSubmatch(c.run("status"), -1)
		return len(offered) == 2
	})
	c.refuses(offered[0][0], "volumes", "restore", counterVolume, "--yes", "--data", c.Nodes[0].Dir)
	c.run("volumes", "restore", offered[0][1], "--yes")
	c.expect("production", "volumes", "export", counterVolume)
}

func TestNewClusterDoesNotServeAnEmptyVolume(t *testing.T) {
	need.Program(t, "restic")
	const web = ", {id: web, run: sleep 1000}"
	repository := t.TempDir()
	shop := func(password, others string) string {
		return fmt.Sprintf("name: shop\nchildren: [{id: db, run: sleep 1000, volumes: [data], "+
			"backup: {schedule: manual, check: false, max_pause: 20s, to: %q, env: {RESTIC_PASSWORD: %s}}}%s]", repository, password, others)
	}
	lost := newCounterCluster(t, 1)
	lost.Submit(shop("right", web), "--wait", "--stable-for=0s") // the repository does not exist yet
	lost.run("exec", counterPath, "--", "sh", "-c", "echo apples >$VOLUME_DATA/orders")
	lost.backUp()
	lost.run("delete", "shop", "--purge", "--yes")
	lost.Submit(shop("right", web)) // this cluster was asked to remove the data
	lost.StopAll()

	c := &counterCluster{cluster: &cluster{lab.StartCluster(t, lab.Config{Nodes: 1, Profile: "lan"})}, shared: t.TempDir()}
	expectRefusal := func(why, text string) {
		t.Helper()
		c.writeFile(c.shared, "shop.yaml", text)
		c.refuses(why, "apply", filepath.Join(c.shared, "shop.yaml"), "--data", c.Nodes[0].Dir)
	}
	expectRefusal("wrong password", shop("wrong", web))
	expectRefusal("shop/data would start empty", shop("right", web))
	if out := c.run("volumes"); strings.Contains(out, counterVolume) {
		t.Fatalf("a refused deploy has created the volume:\n%s", out)
	}
	c.Submit(shop("right", web), "--yes")
	c.Submit(shop("right", web+", {id: mail, run: sleep 1000}")) // the empty start was accepted once
	c.run("delete", "shop", "--purge", "--yes")

	c.Submit(shop("right", ""), "--wait", "--stable-for=0s")
	expectRefusal("shop/data would start empty", shop("right", web))
	c.run("volumes", "restore", counterVolume, "--yes")
	c.Submit(shop("right", web))
	c.expect("apples", "volumes", "export", counterVolume)
}

func TestUnreadableSnapshotIsNoProofOfAnEmptyRepository(t *testing.T) {
	need.Program(t, "restic")
	repository := t.TempDir()
	shop := func(others string) string {
		return fmt.Sprintf("name: shop\nchildren: [{id: db, run: sleep 1000, volumes: [data], "+
			"backup: {schedule: manual, check: false, max_pause: 20s, to: %q, env: {RESTIC_PASSWORD: x}}}%s]", repository, others)
	}
	lost := newCounterCluster(t, 1)
	lost.Submit(shop(""), "--wait", "--stable-for=0s")
	lost.run("exec", counterPath, "--", "sh", "-c", "echo apples >$VOLUME_DATA/orders")
	lost.backUp()
	lost.StopAll()
	files, _ := filepath.Glob(filepath.Join(repository, "snapshots", "*"))
	if len(files) != 1 {
		t.Fatalf("the snapshots are %v", files)
	}
	aside, damaged := filepath.Join(repository, "aside"), filepath.Join(repository, "snapshots", strings.Repeat("a", 64))
	if err := errors.Join(os.Rename(files[0], aside), os.WriteFile(damaged, nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	c := &counterCluster{cluster: &cluster{lab.StartCluster(t, lab.Config{Nodes: 1, Profile: "lan"})}, shared: t.TempDir()}
	c.writeFile(c.shared, "shop.yaml", shop(", {id: web, run: sleep 1000}"))
	c.refuses("cannot read the snapshot aaaaaaaa", "apply", filepath.Join(c.shared, "shop.yaml"), "--data", c.Nodes[0].Dir)
	c.Submit(shop(""), "--wait", "--stable-for=0s")
	c.refuses("may be among the unreadable snapshots", "volumes", "restore", counterVolume, "--yes", "--data", c.Nodes[0].Dir)

	if err := os.Rename(aside, files[0]); err != nil {
		t.Fatal(err)
	}
	_, warnings, code := lab.Run(t, c.Bin, "volumes", "restore", counterVolume, "--yes", "--data", c.Nodes[0].Dir)
	if code != 0 || !strings.Contains(warnings, "a newer backup may be among") {
		t.Errorf("the restore exits with code %d, and prints %q", code, warnings)
	}
	c.expect("apples", "volumes", "export", counterVolume)
	c.expect("The backup is complete", "run-job", counterPath+"/backup") // it is refused while the run after the restore copies
	c.expect("has snapshots that cannot be read", "status")
	if err := os.Remove(damaged); err != nil {
		t.Fatal(err)
	}
	c.backUp()
	if stdout, _, _ := lab.Run(t, c.Bin, "status", "--json", "--data", c.Nodes[0].Dir); !strings.Contains(stdout, "shop") || strings.Contains(stdout, "backup_damaged") {
		t.Errorf("after the fix, the status is %s", stdout)
	}
}

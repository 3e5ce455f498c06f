package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

func TestAdviceAboutVolumesWithoutBackup(t *testing.T) {
	w := newWorld(t, 2)
	c, ctx := w.nodes[1].client(t), t.Context()
	const file = "name: t\nchildren: [{id: db, run: x, volumes: data}, {id: web, run: x, volumes: uploads, backup: {schedule: manual}}]\n"
	_, advice, _ := strings.Cut(must(c.Apply(ctx, "t", file, "ann"))(t).Message, "\n")
	if !strings.Contains(advice, "t/data has no backup") || strings.Contains(advice, "uploads") {
		t.Errorf("the advice is %q", advice)
	}
	if jobs := must(c.Backups(ctx, "", true))(t).Jobs; len(jobs) != 1 || jobs[0].Path != "t/web/backup" {
		t.Errorf("the backups are %+v", jobs)
	}
}

func TestBackupsOfOtherTreesAreOutOfReach(t *testing.T) {
	w, ask := twoTrees(t, access.Grant{Role: access.Admin, As: "shop"})
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, "name: secret\nchildren: [{id: db, run: x, volumes: data, backup: {schedule: manual}}]")})
	if code, body := ask("GET", "/v1/backups", ""); code != 200 || strings.Contains(body, "secret") {
		t.Errorf("%d %s", code, body)
	}
	for _, request := range [][2]string{
		{"GET", "/v1/backups?volume=secret/data"}, {"DELETE", "/v1/backups/secret%2Fdata@1"}, {"POST", "/v1/backups/secret%2Fdata@1/restore"},
		{"GET", "/v1/backups/secret%2Fdata@1/archive"}, {"GET", "/v1/backups/secret%2Fdata@1/preview?into=shop"},
		{"POST", "/v1/backups/secret%2Fdata@1/restore?into=shop"}, {"POST", "/v1/backups/shop%2Fdata@1/restore?into=secret/data"},
	} {
		if code, body := ask(request[0], request[1], ""); code != 403 {
			t.Errorf("%v: %d %s", request, code, body)
		}
	}
}

func TestCopiesOfAVolumeThatWasRestoredAndThenLost(t *testing.T) {
	w := newWorld(t, 2)
	c, ctx := w.nodes[0].client(t), t.Context()
	w.addVolume("t/data", "n1")
	must(c.Apply(ctx, "t", "name: t\nchildren: [{id: db, run: x, volumes: data, backup: {schedule: manual}}]\n", "ann"))(t)
	change := func(b fsm.BackupChange) {
		b.Path, b.Node = "t/db/backup", w.nodes[1].self.ID
		w.nodes[0].machine.View(func(v fsm.View) {
			if run := v.BackupJob(b.Path).Run; run != nil {
				b.Step = run.Step
			}
		})
		w.must(fsm.Command{Type: fsm.TypeBackup, Backup: &b})
	}
	listOnlyCopy := func() apitype.Backup { return must(c.Backups(ctx, "t/data", true))(t).Backups[0] }
	change(fsm.BackupChange{Op: fsm.BackupRequest})
	change(fsm.BackupChange{Op: fsm.BackupBegin})
	change(fsm.BackupChange{Op: fsm.BackupCopied, Copy: &fsm.BackupCopy{At: 2000}})
	change(fsm.BackupChange{Op: fsm.BackupRestore, Restore: &fsm.Restore{Volumes: []string{"t/data"}, At: 1000, Snapshots: []string{"a"}, Settings: &tree.Backup{To: "/r"}}})
	for _, op := range []fsm.VolumeOp{fsm.VolumeCopied, fsm.VolumeFreeze, fsm.VolumeCommit} {
		w.changeVolume(fsm.VolumeChange{Op: op})
	}
	wantWords(t, listOnlyCopy().Fault, "the last backup before a restore")

	w.must(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: w.nodes[1].self.ID, Boot: w.nodes[1].self.Boot}})
	w.changeVolume(fsm.VolumeChange{Op: fsm.VolumeRemove, Volumes: []string{"t/data"}})
	w.changeVolume(fsm.VolumeChange{Op: fsm.VolumeCreate, Volumes: []string{"t/data"}, Node: "n1"})
	w.changeVolume(fsm.VolumeChange{Op: fsm.VolumeCommit})
	if b := listOnlyCopy(); !b.Earlier || !b.Other.Rival {
		t.Errorf("a backup of the empty volume would be preferred to %+v", b)
	}
}

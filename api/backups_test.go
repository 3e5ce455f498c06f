package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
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

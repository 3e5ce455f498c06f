package api_test

import (
	"context"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/fsm"
)

func TestTokenDeploysATreeWithARepository(t *testing.T) {
	w := newWorld(t, 1, func(c *api.Config) {
		c.SetSecret = func(context.Context, fsm.Command, string, []byte) (fsm.Result, error) { return fsm.Result{}, nil }
	})
	w.must(fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: "shop/key", Data: []byte("sealed")}})
	shopWith := func(keys string) string {
		return "name: shop\nchildren: [{id: db, run: x, user: shop, volumes: data, " + keys + "}]"
	}
	const stored = "backup: {schedule: '@daily', to: /r, env: {RESTIC_PASSWORD: {secret: shop/key}}}"
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWith(stored))})
	ask := w.grantShop(access.Admin)
	for _, step := range []struct {
		path, body string
		code       int
		want       string
	}{
		{"trees/shop", shopWith(stored + ", env: {A: b}"), 200, "Applied"},
		{"secrets/shop/key", "mine", 403, "backup.env"},
		{"secrets/shop/other", "mine", 200, "is set"},
		{"trees/shop", shopWith("backup: {schedule: '@daily'}"), 200, "shop/data will no longer be stored in a repository"},
		{"secrets/shop/key", "mine", 403, "backup.env"}, // a rollback would give it to restic
		{"trees/shop", shopWith(stored), 403, "backup.to"},
		{"trees/shop", shopWith("backup: {schedule: manual}"), 200, "no longer be backed up on a schedule"},
		{"trees/shop", shopWith("env: {A: c}"), 200, "shop/data will no longer be backed up"},
	} {
		if code, body := ask("PUT", "/v1/"+step.path, step.body); code != step.code || !strings.Contains(body, step.want) {
			t.Errorf("%+v: %d %s", step, code, body)
		}
	}
}

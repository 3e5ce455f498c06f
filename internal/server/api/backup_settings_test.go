package api_test

import (
	"context"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
)

func TestTokenDeploysATreeWithARepository(t *testing.T) {
	w := newWorld(t, 1, func(c *setup) {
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
		{"trees/shop", shopWith("backup: {schedule: '@daily'}"), 200, "Applied"},
		{"secrets/shop/key", "mine", 403, "backup.env"}, // a rollback would give it to restic
		{"trees/shop", shopWith(stored), 403, "backup.to"},
		{"trees/shop", shopWith("backup: {schedule: manual}"), 200, "Applied"},
		{"trees/shop", shopWith("env: {A: c}"), 200, "Applied"},
	} {
		if code, body := ask("PUT", "/v1/"+step.path, step.body); code != step.code || !strings.Contains(body, step.want) {
			t.Errorf("%+v: %d %s", step, code, body)
		}
	}
}

func TestPasswordInTheAddressOfARepository(t *testing.T) {
	w := newWorld(t, 1)
	shopWith := func(login string) string {
		return "name: shop\nchildren: [{id: db, run: x, volumes: data, backup: {schedule: manual, to: 'rest:http://" + login + "@host/', env: {RESTIC_PASSWORD: x}}}]"
	}
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWith("ann:hunter2"))}) // as an earlier version has stored it
	ofTree, ask := w.grantShop(access.Admin), w.nodes[0].tls(t)
	admin, operator := w.grant(access.Grant{Name: "admin", Role: access.Admin}), w.grant(access.Grant{Name: "operator", Role: access.Operate})
	expect := func(want string) func(int, string) {
		return func(code int, body string) {
			t.Helper()
			if !strings.Contains(body, want) || want != "hunter2" && strings.Contains(body, "hunter2") || strings.Contains(body, "another repository") {
				t.Errorf("got %d %s, want %q", code, body, want)
			}
		}
	}
	expect("hunter2")(ask("GET", "/v1/trees/shop/spec", "", admin))
	expect("ann:***@host")(ask("GET", "/v1/trees/shop/spec", "", operator))
	expect("ann:***@host")(ofTree("GET", "/v1/trees/shop/spec", ""))
	expect("RESTIC_REST_PASSWORD: {secret: shop/")(ask("PUT", "/v1/trees/shop", shopWith("ann:hunter2"), admin))
	expect("has a password")(ask("POST", "/v1/plan", strings.Replace(shopWith("ann:hunter2"), "rest:", "", 1), admin))
	expect("ann:***@host")(ask("POST", "/v1/plan", shopWith("ann"), admin))
	expect("Applied")(ask("PUT", "/v1/trees/shop", shopWith("ann"), admin))
	expect("ann:***@host")(ask("GET", "/v1/trees/shop/diff", "", operator))
}

func TestMistakesInTheVariablesOfABackup(t *testing.T) {
	w := newWorld(t, 1)
	ask, admin := w.nodes[0].tls(t), w.grant(access.Grant{Name: "admin", Role: access.Admin})
	for variable, want := range map[string]string{
		"RESTIC_REPOSITORY: 'rest:http://ann:hunter2@host/'":   "RESTIC_REPOSITORY in backup.env has a password",
		"RESTIC_FLAGS: '--no-cache -r s3:key:hunter2@host/a'":  "RESTIC_FLAGS in backup.env has a password",
		`RESTIC_FLAGS: '--repo="s3:key:hunter2@host/a"'`:       "RESTIC_FLAGS in backup.env has a password",
		"RESTIC_FLAGS: --no-cache --host x":                    "RESTIC_FLAGS in backup.env has --host",
		`RESTIC_FLAGS: '-o sftp.command="ssh -H a@b -s sftp"'`: "",
		"RESTIC_BACKUP_FLAGS: --host x --tag a:b@c":            "",
	} {
		file := "name: shop\nchildren: [{id: db, run: x, volumes: data, backup: {schedule: manual, to: /r, env: {RESTIC_PASSWORD: x, " + variable + "}}}]"
		code, body := ask("PUT", "/v1/trees/shop", file, admin)
		if (code < 300) != (want == "") || !strings.Contains(body, want) || strings.Contains(body, "hunter2") {
			t.Errorf("%s: got %d %s, want %q", variable, code, body, want)
		}
	}
}

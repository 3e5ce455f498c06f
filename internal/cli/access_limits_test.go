package cli

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// processProject is a Compose project whose service needs no container. It has the user, the password and further keys.
const processProject = `name: shop
x-selfware: {update: {min_ready: 1ms}}
services:
  web:
    image: none
    environment: {DB_PASSWORD: '${DB_PASSWORD}'}
    x-selfware: {image: null, expose: null, stop_signal_to: null, hosts: null, run: sleep 99, user: %s%s}
`

var printedGrant = regexp.MustCompile("selfware-node (access add [^`\n]*)")

// pipeline runs commands with a token.
type pipeline struct {
	live
	token string
}

func (p *pipeline) runWithToken(t *testing.T, line string) (text string, code int) {
	t.Helper()
	env := []string{flags.EnvCredential + "=" + p.token, "SELFWARE_API=" + p.Nodes[0].API()}
	out, errs, code := lab.RunWithInput(t, "", env, binary, strings.Fields(line)...)
	return out + errs, code
}

// followAdvice runs the `access add` in a text as root, and keeps the new token. It returns the warnings.
func (p *pipeline) followAdvice(t *testing.T, text, want string) string {
	t.Helper()
	advice := printedGrant.FindStringSubmatch(text)
	if advice == nil || advice[1] != want {
		t.Fatalf("want %q in\n%s", want, text)
	}
	r := p.expectWithInput(t, 0, "", strings.Replace(advice[1], "USER", console.UserName(), 1))
	p.token = strings.TrimSpace(r.out)
	return strings.Join(regexp.MustCompile("warning: .*").FindAllString(r.err, -1), "\n")
}

func writeProcessProject(t *testing.T, l live, keys string) (file string) {
	t.Helper()
	account, err := user.Current()
	file = filepath.Join(l.dir, "compose.yaml")
	if err == nil {
		err = os.WriteFile(file, fmt.Appendf(nil, processProject, account.Username, keys), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestAdviceForTheTokenOfAProject(t *testing.T) {
	t.Parallel()
	var archive bytes.Buffer
	files := tar.NewWriter(&archive)
	if err := errors.Join(files.WriteHeader(&tar.Header{Name: "a", Mode: 0o600}), files.Close()); err != nil {
		t.Fatal(err)
	}
	p := &pipeline{live: startLive(t, map[string]string{".env": "DB_PASSWORD=hunter2\n", "data.tar": archive.String()})}
	p.token = strings.TrimSpace(p.run(t, "access add ci --role operate --tree shop --for 90d --print"))
	apply, admin := "apply "+writeProcessProject(t, p.live, "")+" --wait --stable-for 0s", "access add ci --role admin --tree shop --as "+console.UserName()
	succeed := func(line string) {
		t.Helper()
		if text, code := p.runWithToken(t, line); code != 0 {
			t.Fatalf("%s: exit code %d\n%s", line, code, text)
		}
	}

	refusal, _ := p.runWithToken(t, apply)
	warnings := p.followAdvice(t, refusal, "access add ci --role admin --tree shop --as USER --for 90d --print")
	if warnings != "warning: ci was limited to the role operate, and now has the role admin" {
		t.Errorf("the warnings are %q", warnings)
	}
	succeed(apply)
	succeed("exec shop/web -- true")
	succeed("volumes import shop/data " + filepath.Join(p.dir, "data.tar"))
	p.expect(t, "events shop", 0, `(?s)with exec: [^\n]*\(by ci.*imported volume [^\n]*\(by ci`)

	writeProcessProject(t, p.live, fmt.Sprintf(", ports: {http: {at: %d, optional: true, url: ['http://a.test', 'http://b.test']}}", p.Block.Port(0)))
	plan := "plan " + filepath.Join(p.dir, "compose.yaml")
	refusal, _ = p.runWithToken(t, plan)
	admin += " --url a.test --url b.test"
	p.followAdvice(t, refusal, admin+" --for 90d --print")
	succeed(plan)

	if warnings := p.followAdvice(t, p.expectWithInput(t, 2, "", "access add ci").err, admin+" --for 90d --print"); warnings != "" {
		t.Errorf("a renewal has the warnings %q", warnings)
	}
	widened := p.expectWithInput(t, 1, "", "access add ci --role admin --print", "nothing was changed", "access remove ci")
	succeed(plan)
	p.followAdvice(t, widened.err, admin+" --for 90d --print")
	if text, code := p.runWithToken(t, "access list"); code != 0 || !strings.Contains(text, "shop") {
		t.Errorf("the limit is gone: %s", text)
	}

	p.token = strings.TrimSpace(p.run(t, admin+" --for 2s --print"))
	poll.Until(t, "the token to expire", func() bool {
		refusal, _ = p.runWithToken(t, "nodes")
		return strings.Contains(refusal, "expired")
	})
	expired := p.token
	p.followAdvice(t, refusal, admin+" --for 2s --print")
	p.token = expired
	if text, _ := p.runWithToken(t, "nodes"); strings.Contains(text, "shop") || printedGrant.MatchString(text) {
		t.Errorf("a replaced token learns of its grant: %s", text)
	}
}

func TestAdviceAfterNarrowingAGrant(t *testing.T) {
	t.Parallel()
	p := &pipeline{live: startLive(t, nil)}
	p.run(t, "access add ci --role admin --for 90d --print")
	narrowed := p.expectWithInput(t, 1, "", "access add ci --role admin --tree shop --as www --print")
	if warnings := p.followAdvice(t, narrowed.err, "access add ci --role admin --tree shop --as www --for 90d --print"); warnings != "" {
		t.Errorf("the advice has the warnings %q", warnings)
	}
	p.expectWithInput(t, 0, "", "access add ci --role admin --tree blog --as USER --for 90d --print", "now has the tree blog", "USER is a placeholder")
}

func TestLockNamesEverythingToChange(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{".env": "DB_PASSWORD=hunter2\n", "key": "\ufeffhunter2\r\n"})
	l.run(t, "apply "+writeProcessProject(t, l, ""))
	l.expectWithInput(t, 0, "name: blog\nchildren: [{id: a, run: sleep 99, env: {A: {encrypt: hunter2}}}]", "apply -")
	l.expectWithInput(t, 0, "name: blog\nchildren: [{id: a, run: sleep 99}]", "apply -")
	l.expectWithInput(t, 0, "name: plain\nchildren: [{id: a, run: sleep 99, volumes: a, backup: {schedule: manual, to: "+t.TempDir()+", env: {RESTIC_PASSWORD: x}}}]", "apply -")
	l.expectWithInput(t, 0, "", "secret set shop/a=key shop/b=key shop/c=key shop/d=key shop/e=key shop/f=key", "shop/f begins with a byte order mark")
	l.expectWithInput(t, 0, "http://127.0.0.1:9/hunter2", "notify set --format json --dashboard https://ui.test")
	l.expectWithInput(t, 0, "http://127.0.0.1:9/hunter2", "notify heartbeat")
	l.expectWithInput(t, 0, "hunter2A", "urls set --acme https://127.0.0.1:9/directory --eab-key-id first --eab-key-file -")
	l.run(t, "recovery-code")
	l.expect(t, "recovery-code", 1, `stays valid.*recovery-code --replace`)
	l.run(t, "recovery-code --replace")

	r := l.expectWithInput(t, 0, "", "lock", "shop/e, shop/f\n", "  shop/web: DB_PASSWORD\n", "  blog: only in previous revisions\n", "The key first for",
		"other names in .env", "Secrets that were removed lately", "does not protect tree files", "use a new repository")
	if strings.Contains(r.out+r.err, "hunter2") || strings.Contains(r.out, "plain") || strings.Contains(r.err, "warning") {
		t.Errorf("lock prints too much:\n%s%s", r.out, r.err)
	}
	commands := regexp.MustCompile("`selfware-node ((?:secret|notify|urls) [^`]*)`").FindAllStringSubmatch(r.out, -1)
	if len(commands) != 4 {
		t.Fatalf("lock prints the commands %q", commands)
	}
	fillIn := strings.NewReplacer("SECRET", "shop/a", "ID", "second", "FILE", "-", "'", "")
	for _, command := range commands {
		value := "http://127.0.0.1:9/new"
		if strings.HasPrefix(command[1], "urls") {
			value = "bmV3"
		}
		l.expectWithInput(t, 0, value, fillIn.Replace(command[1]))
	}
	l.expect(t, "notify show", 0, `https://ui\.test`)
}

func TestTreeFileThatPublishesADatabaseGetsAWarning(t *testing.T) {
	t.Parallel()
	const file = "name: shop\nchildren: [{id: db, image: 'postgres:16', ports: {sql: {listen: 5432, publish: 15432}}}]"
	r := runBinary(t, t.TempDir(), file, "validate", "-")
	if r.code != 0 || !regexp.MustCompile("port 15432 of db becomes published.* remove `publish` from its port sql,").MatchString(r.err) {
		t.Errorf("%+v", r)
	}
	if r := runBinary(t, t.TempDir(), strings.Replace(file, ", publish: 15432", "", 1), "validate", "-"); r.code != 0 || strings.Contains(r.err, "published") {
		t.Errorf("after the advice: %+v", r)
	}
}

func TestAdviceForAnExpiredLogin(t *testing.T) {
	l := startLive(t, map[string]string{"home/x": ""})
	t.Setenv("XDG_CONFIG_HOME", filepath.Join(l.dir, "home"))
	const add = "access add ann --role admin --tree shop --as www --url shop.test --for "
	logIn := func(line string) {
		t.Helper()
		if r := runBinary(t, l.dir, regexp.MustCompile(`swl1-\w+`).FindString(l.run(t, line)), "login"); r.code != 0 {
			t.Fatalf("%s: %+v", line, r)
		}
	}
	logIn(add + "3s")
	var advice [][]string
	poll.Until(t, "the login to expire", func() bool {
		advice = printedGrant.FindAllStringSubmatch(runBinary(t, l.dir, "", "nodes").err, -1)
		return advice != nil
	})
	if len(advice) != 1 || advice[0][1] != add+"3s" {
		t.Fatalf("the advice is %q", advice)
	}
	logIn(advice[0][1])
	l.run(t, "access remove ann")
	if text := runBinary(t, l.dir, "", "nodes").err; !strings.Contains(text, "--tree shop --as USER\n") || strings.Contains(text, "www") {
		t.Errorf("a revoked login gets %s", text)
	}
}

func TestTreeFileThatRunsADatabaseGetsAWarning(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]string{
		"run: 'redis-server --port $(PORT)', ports: {db: {at: 6400, publish: 16400}}": "port 16400 of db becomes published",
		"image: 'redis:7', network: host":                                             "remove `network: host`",
	} {
		r := runBinary(t, t.TempDir(), "name: shop\nchildren: [{id: db, "+keys+"}]", "validate", "-")
		if r.code != 0 || !strings.Contains(r.err, want) {
			t.Errorf("%s: %+v", keys, r)
		}
	}
}

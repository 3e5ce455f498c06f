package api_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/remote/execclient"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/execstream"
	"github.com/selfware/selfware/tree"
)

const execTree = `name: shop
children:
  - {id: web, run: ./web, user: shop, replicas: 3}
  - {id: root, run: ./root}
  - {id: job, run: ./job, schedule: manual}
  - {id: fn, func: work}
  - {id: idle, run: ./idle}
`

// printingProcess prints a text, and exits with code 3.
type printingProcess string

func (p printingProcess) Streams() (io.WriteCloser, io.Reader, io.Reader) {
	_, stdin := io.Pipe()
	return stdin, strings.NewReader(string(p)), strings.NewReader("")
}
func (printingProcess) PID() int              { return 1 }
func (printingProcess) Resize(uint16, uint16) {}
func (printingProcess) Signal(syscall.Signal) {}
func (printingProcess) Wait() execstream.Exit { return execstream.Exit{Code: 3} }
func (printingProcess) Close()                {}

// execWorld has three nodes, of which the second runs shop/web/2 and the first runs shop/root.
func execWorld(t *testing.T) *world {
	w := newWorld(t, 3, func(c *setup) {
		c.Exec = func(_ context.Context, worker tree.Ref, command execstream.Command) (execstream.Process, error) {
			return printingProcess(fmt.Sprint(c.Self.Name, " ", worker.Path, " ", command.Argv)), nil
		}
	})
	startExecTree(t, w)
	return w
}

func startExecTree(t *testing.T, w *world) {
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, execTree)})
	w.start("shop/web/2", w.nodes[1], 41)
	w.start("shop/root", w.nodes[0], 42)
}

func (w *world) execRequest(path string, command ...string) apitype.Exec {
	return apitype.Exec{Path: path, Epoch: uint64(w.epoch(path)), Command: command}
}

func TestExecRunsOnTheNodeOfTheChild(t *testing.T) {
	w := execWorld(t)
	for _, m := range w.nodes {
		for path, want := range map[string]string{"shop/web": "n2 shop/web/2", "shop/root": "n1 shop/root"} {
			target := must(m.client(t).ExecTarget(t.Context(), path))(t)
			conn := must(m.client(t).Exec(t.Context(), w.execRequest(target.Path, "KEY=hunter2", "hunter2")))(t)
			var out strings.Builder
			exit := must(execstream.NewClient(conn).Wait(&out, io.Discard))(t)
			if exit.Code != 3 || out.String() != want+" [KEY=hunter2 hunter2]" {
				t.Errorf("%s: exit code %d, output %q", path, exit.Code, &out)
			}
		}
	}
	events := read(t, get(t, "GET", w.nodes[0].web.URL+"/v1/events?path=shop", ""))
	if strings.Count(events, `exec: \"KEY\" in shop/web/2`) != 3 || strings.Contains(events, "hunter2") {
		t.Errorf("each command needs one event, without arguments: %s", events)
	}
}

func TestExecRefusals(t *testing.T) {
	w := execWorld(t)
	c := w.nodes[2].client(t)
	must(c.Verb(t.Context(), "stop", "shop/idle", ""))(t)
	before := w.lastIndex()
	for path, say := range map[string]string{
		"shop": "is a supervisor", "shop/job": "run-job shop/job", "shop/fn": "Go function", "shop/idle": "start shop/idle", "shop/web/1": "why shop/web/1",
	} {
		_, err := c.ExecTarget(t.Context(), path)
		wantCode(t, err, apitype.CodeRefused, say)
	}
	_, err := c.Exec(t.Context(), apitype.Exec{Path: "shop/root", Epoch: 1, Command: []string{"sh"}})
	wantCode(t, err, apitype.CodeConflict, "restarted")
	_, err = c.Exec(t.Context(), w.execRequest("shop/root", "sh", "a\x00"))
	wantCode(t, err, apitype.CodeBadRequest, "zero byte")

	body := fmt.Sprintf(`{"path":"shop/root","epoch":%d,"command":["sh"]}`, w.epoch("shop/root"))
	for _, m := range w.nodes {
		res := get(t, "POST", m.web.URL+"/v1/exec", body, header("Content-Type", "application/json"))
		if text := read(t, res); res.StatusCode != http.StatusBadRequest || !strings.Contains(text, "Upgrade") {
			t.Errorf("a request that a web page could send: %s %s", res.Status, text)
		}
	}
	if w.lastIndex() != before {
		t.Error("a refused command was recorded")
	}
}

func TestExecRights(t *testing.T) {
	w := closedWorld(t, 3)
	startExecTree(t, w)
	ask := w.nodes[2].tls(t)
	owner := w.grant(access.Grant{Name: "owner", Role: access.Admin, Tree: "shop", As: "shop"})
	neighbour := w.grant(access.Grant{Name: "neighbour", Role: access.Admin, Tree: "blog", As: "shop"})
	operator := w.grant(access.Grant{Name: "operator", Role: access.Operate})
	const admitted = "runs no processes"
	for _, test := range []struct {
		who        func(*http.Request)
		path, want string
	}{
		{owner, "shop/web/2", admitted},
		{owner, "shop/root", "must have `user: shop`"},
		{neighbour, "shop/web/2", "may only use the tree blog"},
		{operator, "shop/web/2", "requires admin"},
	} {
		before := w.lastIndex()
		body := fmt.Sprintf(`{"path":%q,"epoch":%d,"command":["sh"]}`, test.path, w.epoch(test.path))
		code, text := ask("POST", "/v1/exec", body, test.who, header("Upgrade", execstream.Protocol))
		if !strings.Contains(text, test.want) || test.want != admitted && code != http.StatusForbidden {
			t.Errorf("%s: got %d %s, want %q", test.path, code, text, test.want)
		}
		if test.want == admitted && w.lastIndex() == before {
			t.Error("the command was not recorded")
		}
	}
}

func TestExecAsAnotherUserOrInANewContainerIsChecked(t *testing.T) {
	w := closedWorld(t, 3)
	startExecTree(t, w)
	ask, owner := w.nodes[2].tls(t), w.grant(access.Grant{Name: "owner", Role: access.Admin, Tree: "shop", As: "shop"})
	for field, want := range map[string]string{
		`"user":"shop"`: "runs no processes", `"user":"root"`: "must have `user: shop`", `"user":"shop:disk"`: "group",
		`"user":":disk"`: "name a user", `"new_container":true`: "it has no image",
	} {
		body := fmt.Sprintf(`{"path":"shop/web/2","epoch":%d,"command":["sh"],%s}`, w.epoch("shop/web/2"), field)
		if code, text := ask("POST", "/v1/exec", body, owner, header("Upgrade", execstream.Protocol)); !strings.Contains(text, want) {
			t.Errorf("%s: got %d %s, want %q", field, code, text, want)
		}
	}
}

func TestExecsAreCounted(t *testing.T) {
	w := execWorld(t)
	c, request := w.nodes[2].client(t), w.execRequest("shop/web/2", "sh")
	var last io.Closer
	for range 16 {
		last = must(c.Exec(t.Context(), request))(t)
		defer last.Close()
	}
	_, err := c.Exec(t.Context(), request)
	wantCode(t, err, apitype.CodeBusy, "16 commands")
	last.Close()
	poll.Until(t, "a free slot", func() bool {
		conn, err := c.Exec(t.Context(), request)
		return err == nil && conn.Close() == nil
	})
}

// TestExecRightsFollowTheRunningRevision: a new file with the caller's user gives no access to processes that still
// run as root, whether they wait for their turn in an update or for a sibling to stop.
func TestExecRightsFollowTheRunningRevision(t *testing.T) {
	const file = `name: shop
children:
  - {id: first, run: ./a%[1]s}
  - {id: web, run: ./web, replicas: 2, update: {parallel: 1}%[1]s}
  - {id: last, run: ./b%[1]s}
`
	w := closedWorld(t, 2)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, fmt.Sprintf(file, ""))})
	paths := []string{"shop/first", "shop/web/1", "shop/web/2", "shop/last"}
	for i, path := range paths {
		w.start(path, w.nodes[1], 41+i)
	}
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, fmt.Sprintf(file, ", user: shop"))})
	ask, owner := w.nodes[1].tls(t), w.grant(access.Grant{Name: "owner", Role: access.Admin, Tree: "shop", As: "shop"})
	for _, path := range append(paths, "shop/web") {
		if code, text := ask("GET", "/v1/exec?path="+path, "", owner); code != http.StatusForbidden && code != http.StatusConflict {
			t.Errorf("%s: got %d %s", path, code, text)
		}
	}
}

func TestNewContainerBesideARunningService(t *testing.T) {
	w := execWorld(t)
	w.addVolume("t/data", "n1")
	image := fmt.Sprintf("image: {name: 'example.com/db:1', digests: {amd64: 'sha256:%064d'}}", 1)
	file := "edition: 2\nname: t\nchildren: [{id: db, " + image + ", volumes: {data: /data}}, {id: web, replicas: 1, " + image + "}]\n"
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, file)})
	c := w.nodes[2].client(t)
	run := func(path string, isNew bool) error {
		_, conn, err := execclient.Start(t.Context(), c, apitype.Exec{Path: path, Command: []string{"sh"}, NewContainer: isNew})
		if err == nil {
			conn.Close()
		}
		return err
	}
	wantCode(t, run("t/web", false), apitype.CodeRefused, "add --new")
	errs := []error{run("t/web", true)}
	w.start("t/db", w.nodes[0], 43)
	w.start("t/web/1", w.nodes[1], 44)
	wantCode(t, run("t/db", true), apitype.CodeRefused, "leave out --new, or stop it first")
	errs = append(errs, run("t/web", true), run("t/db", false))
	exit := tree.ChildEvent{Path: "t/db", Epoch: w.epoch("t/db"), Type: tree.EventExited, Reason: tree.ExitKilled}
	must(c.Verb(t.Context(), "stop", "t/db", ""))(t)
	w.must(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{exit}})
	for i, err := range append(errs, run("t/db", true)) {
		if err != nil {
			t.Errorf("command %d: %v", i, err)
		}
	}
}

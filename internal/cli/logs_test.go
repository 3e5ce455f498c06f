package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/fakeapi"
	"github.com/selfware/selfware/internal/test/lab"
)

// TestFollowedLogsAreBounded: one command does not take all the streams of a node.
func TestFollowedLogsAreBounded(t *testing.T) {
	t.Parallel()
	many := apitype.TreeStatus{Name: "mill"}
	for i := range 101 {
		many.Children = append(many.Children, apitype.ChildStatus{Path: fmt.Sprint("mill/c", i)})
	}
	srv := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/trees" {
			_ = json.NewEncoder(w).Encode([]apitype.TreeStatus{many})
			return
		}
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(apitype.Problem{Status: http.StatusBadRequest, Code: apitype.CodeBadRequest, Detail: "it is a supervisor"})
	})
	defer srv.Close()
	r := runBinary(t, t.TempDir(), "", "logs", "-f", "mill", "--api", srv.Listener.Addr().String())
	if want := "cannot follow the logs of 101 children at once, the limit is 100: name only a part of mill"; r.code != 1 || !strings.Contains(r.err, want) {
		t.Errorf("exit code %d, %s; want %q", r.code, r.err, want)
	}
}

// talkers wait for the node to have their last line, so the order is known under any load.
const talkers = `name: mill
children:
  - id: wheel
    restart_type: transient
    before_start: echo oiled
    run: [sh, -c, 'echo creaks $SELFWARE_ATTEMPT >&2; until grep -qs "s $SELFWARE_ATTEMPT" DATA/logs/mill/wheel/stderr.log; do sleep 0.01; done;
      echo turns; [ $SELFWARE_ATTEMPT = 1 ]']
  - id: bell
    restart_type: transient
    log: {merge: true}
    run: [sh, -c, 'until grep -qs "run 2 ended" DATA/logs/mill/wheel/selfware.log; do sleep 0.05; done; echo a; echo b >&2; printf "c\344"']
  - {id: far, restart_type: transient, dir: DATA/.., log: {file: far.log}, run: echo away}
`

func TestLogsOfRealPrograms(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	l.Submit(strings.ReplaceAll(talkers, "DATA", l.data), "--wait", "--stable-for", "30s")
	stamp := regexp.MustCompile(`(?m)^\d{4}-\d\d-\d\dT\S+ `)
	first := "T -------- run 1 started\nT before_start | oiled\nT stderr | creaks 0\nT stdout | turns\nT -------- run 1 ended: exit code 1\n"
	for line, want := range map[string]string{
		"logs wheel":                      "oiled\ncreaks 0\nturns\noiled\ncreaks 1\nturns\n",
		"logs wheel -n 2":                 "creaks 1\nturns\n",
		"logs wheel -n 0":                 "",
		"logs wheel --run 1 --timestamps": first,
		"logs wheel --run=-1 --grep ^cr":  "creaks 1\n",
		"logs wheel --since 0s":           "",
		"logs bell --since 1h":            "a\nb\nc\xe4\n",
		"logs bell wheel mill -n 1":       "mill/wheel | turns\nmill/bell  | c\xe4\n",
		"logs far":                        "",
	} {
		if out := stamp.ReplaceAllString(l.run(t, line), "T "); out != want {
			t.Errorf("%s prints %q, want %q", line, out, want)
		}
	}
	if out, _ := l.typed(t, "logs wheel --run 1", ""); !strings.Contains(out, "run 1 ended: exit code 1") {
		t.Errorf("at a terminal: %q", out)
	}
	if text, err := os.ReadFile(filepath.Join(l.data, "../far.log")); string(text) != "away\n" {
		t.Errorf("the file has %q: %v", text, err)
	}
	for line, want := range map[string]string{
		"far": "goes to /", "wheel --run 3": "no logs of run 3", "mill --run 3": "no logs of run 3", "wheel dog": `"dog": there is no such child`,
		"wheel --run 0": "1 is the first", "wheel --grep [": `write '\['`, "wheel --since then": "such as 10m",
	} {
		if r := runBinary(t, l.dir, "", strings.Fields("logs --data "+l.data+" "+line)...); r.out != "" || !strings.Contains(r.err, want) {
			t.Errorf("logs %s: %+v, want %q", line, r, want)
		}
	}
}

// TestLogsOfARunOfAJob: the number is that of the cluster, and leads to the node.
func TestLogsOfARunOfAJob(t *testing.T) {
	t.Parallel()
	c := lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "lan"})
	l := live{Cluster: c, dir: t.TempDir(), data: c.Nodes[0].Dir}
	for _, node := range []string{"n1", "n2"} {
		l.Submit("name: mill\nchildren: [{id: sweep, schedule: '@yearly', run: printenv SELFWARE_NODE, nodes: [" + node + "]}]")
		l.run(t, "run-job mill/sweep")
	}
	for run, want := range map[string]string{"1": "n1\n", "2": "n2\n", "-1": "n2\n", "-2": "n1\n"} {
		if out := l.run(t, "logs mill/sweep --run="+run); out != want {
			t.Errorf("run %s: %q, want %q", run, out, want)
		}
	}
	for line, want := range map[string]string{
		"mill/sweep": "n1\nn2\n", "sweep -n 1": "n2\n", "mill/sweep --since 1h": "n1\nn2\n", "mill --grep 1": "mill/sweep | n1\n", "mill/sweep --node n1": "n1\n",
	} {
		if out := l.run(t, "logs "+line); out != want {
			t.Errorf("logs %s: %q, want %q", line, out, want)
		}
	}
}

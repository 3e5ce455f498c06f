package daemontest

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

const clockFormat = "15:04:05.000"

// app is a site whose application takes orders from clients. It prints a table of their requests when the test ends.
type app struct {
	*site
	balancer *balancer
	logs     string   // the folder for logs
	commands *os.File // the log of the operator's commands
	table    *tabwriter.Writer

	// What should be running.
	release string
	drained *lab.Node

	// isExcused, if it is set during a planned row, says which requests may fail in that row.
	isExcused func(failure) bool
}

// newApp starts the nodes for a tree. front is the path of the child that publishes port 80. prepareMachine is as in siteOptions.
func newApp(t *testing.T, tree, front string, prepareMachine func(*site, *lab.Node)) *app {
	a := newAppWithoutBalancer(t, tree, "\nSTEP\tDURATION\tREQUESTS\tFAILED\tSLOWEST\tRESULT", siteOptions{prepareMachine: prepareMachine})
	a.balancer = startBalancer(t, a.Nodes, "/v1/ports/"+front+"/health")
	return a
}

// newAppWithoutBalancer is for a test that has a client of its own, and writes the rows below the table's header itself.
func newAppWithoutBalancer(t *testing.T, tree, header string, options siteOptions) *app {
	logs := filepath.Join(lab.Root(), "bin", "test-app", tree)
	if err := errors.Join(os.RemoveAll(logs), os.MkdirAll(logs, 0o755)); err != nil {
		t.Fatal(err)
	}
	commands, err := os.Create(filepath.Join(logs, "commands.log"))
	if err != nil {
		t.Fatal(err)
	}
	a := &app{logs: logs, commands: commands, table: tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)}
	fmt.Fprintln(a.table, header)
	t.Cleanup(func() {
		if err := errors.Join(a.table.Flush(), commands.Close()); err != nil {
			t.Error(err)
		}
	})
	a.site = newSiteWith(t, logs, options)
	return a
}

// step starts and ends with a healthy application, so any selection of steps can run.
type step struct {
	name string
	run  func()
}

// runSteps runs each step as a subtest, until one is not completed.
func (a *app) runSteps(steps []step) {
	t := a.T
	started, completed := 0, 0
	for _, step := range steps {
		t.Run(step.name, func(stepT *testing.T) {
			a.T = stepT
			defer func() { a.T = t }()
			started++
			step.run()
			completed++
		})
		if completed < started {
			return // the next step would not start with a healthy application
		}
	}
	if started == 0 {
		t.Error("ONLY matches no step; the package comment lists the steps")
	}
}

// planned runs one row of the table, during which no request may fail.
func (a *app) planned(name string, do func()) {
	a.T.Helper()
	a.runRow(name, false, do)
}

// outage runs one row of the table, during which requests may fail because the database is stopped or a machine is lost.
func (a *app) outage(name string, do func()) {
	a.T.Helper()
	a.runRow(name, true, do)
}

func (a *app) runRow(name string, mayFail bool, do func()) {
	began, isComplete := time.Now(), false
	fmt.Fprintf(a.commands, "\n%s === %s\n", began.Format(clockFormat), name)
	defer func() { // also after a fatal error, so that the table shows where it happened
		counts, repeated := a.balancer.takeTally(), a.balancer.takeRepeatedOrders()
		unexcused := counts.failures
		if a.isExcused != nil {
			unexcused, a.isExcused = slices.DeleteFunc(slices.Clone(unexcused), a.isExcused), nil
		}
		result := "ok"
		switch {
		case !isComplete:
			result = "FAIL: not completed"
		case len(repeated) > 0:
			result = "FAIL: data was lost"
			a.T.Errorf("%s: the database has given out %d order numbers twice, the first is %d", name, len(repeated), repeated[0])
		case mayFail:
			result = "ok, requests may fail"
		case len(unexcused) > 0:
			result = "FAIL: requests failed"
			a.T.Errorf("%s: %d requests failed, first:\n%s", name, len(unexcused), formatFailures(unexcused[:min(10, len(unexcused))]))
		case len(counts.failures) > 0:
			result = "ok, the failures were expected"
		}
		fmt.Fprint(a.commands, formatFailures(counts.failures))
		fmt.Fprintf(a.table, "%s\t%.0f s\t%d\t%d\t%.1f s\t%s\n",
			name, time.Since(began).Seconds(), counts.requests, len(counts.failures), counts.slowest.Seconds(), result)
		if strings.HasPrefix(result, "FAIL") {
			a.saveDiagnosis(name)
		}
	}()
	do()
	isComplete = true
}

// saveDiagnosis writes what the cluster knows about the application to a file in the folder for logs.
func (a *app) saveDiagnosis(row string) {
	paths := strings.Join(slices.Sorted(maps.Keys(lab.Workers(a.status()))), " ")
	out, _ := a.try(`set +e; sw status; sw tree; sw ports; sw volumes; sw events --since 5m
		for child in ` + paths + `; do sw why $child; sw logs -n 60 $child; done`) // the output has any errors
	file := filepath.Join(a.logs, strings.ReplaceAll(row, " ", "-")+".log")
	if err := os.WriteFile(file, []byte(out), 0o644); err != nil {
		a.T.Error(err)
	}
}

// operate runs an operator's command, checks its exit code, and returns its output.
func (a *app) operate(script string, wantCode int) string {
	a.T.Helper()
	fmt.Fprintf(a.commands, "%s $ %s\n", time.Now().Format(clockFormat), script)
	out, err := a.try(script)
	code := 0
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		code = exit.ExitCode()
	} else if err != nil {
		a.T.Fatal(err)
	}
	fmt.Fprintf(a.commands, "%s\n%s exit code %d\n", out, time.Now().Format(clockFormat), code)
	if code != wantCode {
		a.T.Fatalf("%s: exit code %d, want %d\n%s", script, code, wantCode, out)
	}
	return out
}

// describeTrouble returns what status says, unless that is "All right" or only that the machine is busy.
func (a *app) describeTrouble() string {
	out, err := a.try("sw status --check && sw status")
	if err == nil && strings.Contains(out, "All right") {
		return ""
	}
	if kinds, _ := a.listProblems(); len(kinds) > 0 && len(withoutExpectedKinds(kinds)) == 0 {
		return ""
	}
	return "it says:\n" + out
}

// usableNodes returns the nodes that are not drained.
func (a *app) usableNodes() []*lab.Node {
	return slices.DeleteFunc(slices.Clone(a.Nodes), func(n *lab.Node) bool { return n == a.drained })
}

// waitForBalancer waits until the load balancer uses exactly the nodes that are not drained.
func (a *app) waitForBalancer() {
	a.T.Helper()
	poll.Until(a.T, "the health route to answer 200 on exactly the nodes that are not drained", func() bool {
		return slices.Equal(a.balancer.healthyNodes(), a.usableNodes())
	})
}

// waitUntilServing waits until the expected release has answered a further second of requests in a row.
func (a *app) waitUntilServing() {
	a.T.Helper()
	want := int(time.Second / a.balancer.interval)
	a.waitForBalancer()
	began := a.balancer.latest()
	poll.Wait(a.T, "responses from "+a.release, func() string {
		if p := a.balancer.latest(); p.release != a.release || p.inARow < want || p.newestOrder < began.newestOrder+want {
			return fmt.Sprintf("%+v", p)
		}
		return ""
	})
}

// problems is listProblems without the problems of a busy machine.
func (a *app) problems() (kinds []string, out string) {
	a.T.Helper()
	kinds, out = a.listProblems()
	return withoutExpectedKinds(kinds), out
}

// withoutExpectedKinds removes the kinds of problem that other programs on the test machine can cause, and the warning that
// follows from repeated power cuts.
func withoutExpectedKinds(kinds []string) []string {
	return slices.DeleteFunc(kinds, func(kind string) bool {
		return kind == "node_saturated" || kind == "disk_slow" || kind == "interrupted"
	})
}

// listProblems returns the kinds of the warnings and critical problems that status lists, and its output.
func (a *app) listProblems() (kinds []string, out string) {
	a.T.Helper()
	out, _ = a.try("sw status --check --json 2>/dev/null") // it exits with code 1 if there is a problem
	var list struct {
		Problems []struct{ Kind, Severity string }
	}
	if err := json.Unmarshal([]byte(out), &list); err != nil {
		a.T.Fatalf("status --check --json: %v\n%s", err, out)
	}
	for _, p := range list.Problems {
		if p.Severity != "note" {
			kinds = append(kinds, p.Kind)
		}
	}
	return kinds, out
}

// watchProcesses returns a function that fails the test if one of these children no longer has the
// process that it has now. A path also stands for its instances.
func (a *app) watchProcesses(paths ...string) (requireSame func()) {
	a.T.Helper()
	before := lab.Workers(a.status())
	maps.DeleteFunc(before, func(path string, _ apitype.ChildStatus) bool {
		return !slices.Contains(paths, path) && !slices.Contains(paths, filepath.Dir(path))
	})
	if len(before) < len(paths) {
		a.T.Fatalf("some of %q do not exist: %+v", paths, before)
	}
	return func() {
		a.T.Helper()
		now := lab.Workers(a.status())
		for path, was := range before {
			if is := now[path]; is.Status != "running" || is.PID != was.PID {
				a.T.Fatalf("%s should have kept running as process %d: %+v", path, was.PID, is)
			}
		}
	}
}

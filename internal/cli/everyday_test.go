package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

// expect runs a command, and checks its exit code and that its output matches a regular expression.
func (l live) expect(t *testing.T, line string, code int, pattern string) {
	t.Helper()
	r := runBinary(t, l.dir, "a value", l.argumentsOf(line)...)
	t.Logf("$ %s\n%s%s", line, r.out, r.err)
	if r.code != code || !regexp.MustCompile(pattern).MatchString(r.out+r.err) {
		t.Errorf("%s: exit code %d; want %d and %q", line, r.code, code, pattern)
	}
}

const twoSleepers = "name: lab\nchildren:\n  - {id: cup, run: sleep 99}\n  - {id: pens, run: sleep 99, replicas: 2}\n"

func TestFlagsThatSelectAndLimit(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{"lab.yaml": "name: lab\nchildren: [{id: cup, run: [sh, -c, 'seq 5; exec sleep 99']}]\n"})
	l.run(t, "apply lab.yaml --wait --stable-for 300ms")
	l.expect(t, "logs lab/cup -n 2", 0, `^4\n5\n$`)
	all := l.run(t, "events lab --after-index 0")
	for line, want := range map[string]string{
		"events lab --since 1h": all, "events lab --since 2000-01-01": all,
		"events lab --since 0s": "", "events lab --after-index 999999.1": "",
	} {
		if got := l.run(t, line); got != want || all == "" {
			t.Errorf("%s prints %q, want %q", line, got, want)
		}
	}
	l.expect(t, "events --since 1h --after-index 3", 2, "cannot use both")
	l.expect(t, "events --after-index 1h", 2, "write a log index")
	l.expect(t, "events --since 0", 2, "use --after-index")
	l.expect(t, "logs lab/cup --tail 2", 2, "logs PATH -n 20")
	l.expect(t, "move lab/cup --timeout 0", 0, `^move of lab/cup [^\n]*\n$`)
	l.run(t, "stop lab/cup --wait") // it could not move
	l.expect(t, "drain n1 --timeout 0", 0, `is draining[^\n]*\n$`)
}

// TestEventsSinceTimeInShortenedHistory: --since with a time works when old events are no longer kept.
func TestEventsSinceTimeInShortenedHistory(t *testing.T) {
	const oldest, newest = 50, 60
	now := time.Now()
	srv := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		since, err := strconv.Atoi(r.FormValue("since"))
		if err != nil {
			since = newest - 1
		}
		if since < oldest-1 {
			writeTestProblem(w, apitype.Problem{Status: http.StatusGone, Code: apitype.CodeGone, Detail: "gone"})
			return
		}
		events := []apitype.Event{}
		for i := since + 1; i <= newest; i++ {
			events = append(events, apitype.Event{Index: uint64(i), At: now.Add(time.Duration(i-newest) * time.Hour), Sentence: fmt.Sprint("event ", i)})
		}
		_ = json.NewEncoder(w).Encode(events)
	})
	defer srv.Close()
	for since, want := range map[string]int{"150m": 3, "30d": newest - oldest + 1} {
		if out, _, err := inProcess(t, "events --stale --since "+since, srv); err != nil || strings.Count(out, "event ") != want {
			t.Errorf("--since %s: %v, want %d events:\n%s", since, err, want, out)
		}
	}
}

func writeTestProblem(w http.ResponseWriter, p apitype.Problem) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(p.Status)
	_ = json.NewEncoder(w).Encode(p)
}

func TestLogsOfALostNode(t *testing.T) {
	srv := fakeapi.NewServer(func(w http.ResponseWriter, _ *http.Request) {
		writeTestProblem(w, apitype.Problem{Status: http.StatusBadGateway, Code: apitype.CodeUnreachable, Detail: "node n2 is lost"})
	})
	defer srv.Close()
	_, _, err := inProcess(t, "logs lab/cup", srv)
	if want := "node n2 is lost\nlogs are stored only on the node where the program ran: try again"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// TestSeveralPaths: start, stop and restart act on all paths, or on none if one is wrong.
func TestSeveralPaths(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{"lab.yaml": twoSleepers})
	l.run(t, "apply lab.yaml --wait --stable-for 0s")
	l.run(t, "pause lab/pens")
	before := l.run(t, "events lab/cup")
	l.expect(t, "stop lab/cup lab/pot", 1, `(?s)pot.*nothing was changed`)
	l.expect(t, "restart lab/cup lab/pens", 1, `(?s)paused.*nothing was changed`)
	l.run(t, "resume lab/pens")
	l.expect(t, "restart lab/cup lab/pens --dry-run", 0, `(?s)dry run.*lab/cup.*dry run.*lab/pens/1`)
	if after := l.run(t, "events lab/cup"); after != before {
		t.Errorf("lab/cup was touched:\n%s", after)
	}
	for _, verb := range []string{"restart", "stop", "start"} {
		l.expect(t, verb+" lab/cup lab/pens lab/cup", 0, `^`+verb+` of lab/cup .*\n(rolling )?`+verb+` of lab/pens .*\n$`)
	}
	l.expect(t, "restart --outdated lab/cup lab/pens", 2, "more than one path")
}

// TestSeveralPathsAreCheckedForEachRefusal has a case for each reason for which the cluster refuses a start, a stop or a restart.
func TestSeveralPathsAreCheckedForEachRefusal(t *testing.T) {
	t.Parallel()
	hold := t.TempDir() // the child ignores its stop signal, and exits when this folder is gone
	slow := "{id: slow, run: [sh, -c, 'while test -d " + hold + "; do sleep 0.1; done'], stop_signal: WINCH, grace: 1m}"
	const nested = "name: nest\nchildren:\n  - {id: job, run: 'true', schedule: '0 0 1 1 *'}\n  - {id: sup, supervisor: {strategy: one_for_one}, children: [{id: a, run: sleep 99}]}\n"
	l := startLive(t, map[string]string{
		"lab.yaml": twoSleepers, "nest.yaml": nested, "gone.yaml": "name: gone\nchildren: [" + slow + "]\n",
	})
	l.run(t, "apply lab.yaml nest.yaml gone.yaml --wait --stable-for 0s")
	before := l.run(t, "events lab/cup")
	refuses := func(verb, path, why string) {
		t.Helper()
		l.expect(t, verb+" lab/cup "+path, 1, `(?s)`+why+`.*nothing was changed`)
	}
	refuses("restart", "nest/job", "nest/job")
	l.run(t, "stop nest/sup --wait")
	refuses("restart", "nest/sup/a", "nest/sup")
	l.run(t, "start nest --wait --stable-for 0s")
	l.run(t, "pause nest")
	refuses("restart", "nest", "paused")
	l.run(t, "resume nest")
	l.run(t, "stop nest --wait")
	refuses("start", "nest/sup", "stopped")
	l.run(t, "delete gone --yes")
	refuses("stop", "gone", "deleted")
	if err := os.Remove(hold); err != nil {
		t.Fatal(err)
	}
	if after := l.run(t, "events lab/cup"); after != before {
		t.Errorf("lab/cup was touched:\n%s", after)
	}
}

// TestRefusalsSayWhatToDo covers requests that newcomers often make, and that cannot be carried out.
func TestRefusalsSayWhatToDo(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{"lab.yaml": twoSleepers, "secret.yaml": "name: box\nchildren: [{id: a, run: sleep 99, secrets: {db: box/db}}]\n"})
	l.expect(t, "plan lab.yaml", 0, "--if-match")
	l.expect(t, "apply lab.yaml --wait --stable-for 0s", 0, `\n  will start: lab/cup, lab/pens\n`)
	l.expect(t, "apply lab.yaml", 0, "no changes since the last apply")
	l.expect(t, "delete lab/cup", 1, `(?s)takes a whole tree.*stop [^\n]*lab/cup.*restart [^\n]*lab/cup`)
	l.expect(t, "move lab/cup --to n1", 1, "lab/cup already runs on n1")
	l.expect(t, "scale lab 5", 1, "replicas")
	l.expect(t, "rollout revert lab", 1, "no earlier revision")
	if out := l.run(t, "plan secret.yaml"); !strings.Contains(out, "refused") || strings.Contains(out, "--if-match") {
		t.Errorf("the plan of a file that will be refused is\n%s", out)
	}
}

func TestRollingBack(t *testing.T) {
	t.Parallel()
	const file = "name: lab\nupdate: {min_ready: %s}\nchildren: [{id: cup, run: sleep %d}]\n"
	l := startLive(t, map[string]string{"1.yaml": fmt.Sprintf(file, "1s", 91), "2.yaml": fmt.Sprintf(file, "1s", 92), "3.yaml": fmt.Sprintf(file, "2s", 93)})
	l.run(t, "apply 1.yaml --wait --stable-for 0s")
	l.expect(t, "apply 2.yaml --message faster --wait --stable-for 0s", 0, `Applied lab \(revision 2\): 1 instance will be updated\n  will get a rolling update: lab/cup`)
	l.expect(t, "rollout history lab", 0, `(?m)^VERSION +UNTIL +REPLACED BY +APPLIED +APPLIED BY +CHANGES.*\n2 +now +- +\d{4}-.* "faster": lab/cup: run \[sleep, "92"\] \(current\)\n1 .* created the tree\n.*rollout revert .*--to.VERSION`)
	l.expect(t, "rollout diff lab", 0, `from revision 1 to revision 2: 1 change\n  ~ lab/cup\n +run: .*91.* -> .*92`)
	l.expect(t, "rollout diff lab one", 2, "give a number")
	l.expect(t, "rollout revert lab --wait --stable-for 0s", 0, `(?s)back to revision 1 .*tree lab is running`)
	l.expect(t, "rollout revert lab", 1, `already a rollback.*rollout history [^\n]*lab.*rollout revert [^\n]*--to`)
	l.run(t, "apply 3.yaml")
	l.run(t, "rollout pause lab")
	l.expect(t, "rollout revert lab --timeout 1s", 2, "no effect without --wait")
	l.expect(t, "rollout revert lab --wait --stable-for 0s", 0, "tree lab is running")
	l.expect(t, "tree --file lab", 0, `sleep\W+91`)
}

// TestSecretSetNamesWhatRestarts: the dry run and the result name each child that uses the secret.
func TestSecretSetNamesWhatRestarts(t *testing.T) {
	t.Parallel()
	l := startLive(t, map[string]string{"lab.yaml": `name: lab
children:
  - {id: cup, run: sleep 99}
  - {id: pens, run: sleep 99, replicas: 2, env: {DB: {secret: lab/db}}}
  - {id: pool, pool: {size: 1, max: 2, template: {run: sleep 99, secrets: {db: lab/db}}}}
  - {id: lamp, run: nohup sleep 99, secrets: {db: lab/db}, on_secret: SIGHUP}
  - {id: job, run: "true", schedule: "0 3 1 1 *", secrets: {db: lab/db}}
`})
	l.expect(t, "secret set lab/db", 0, "nothing will restart")
	l.run(t, "apply lab.yaml --wait --stable-for 0s")
	const effects = `\n  %[1]s restart: lab/pens/1, lab/pens/2, lab/pool/1\n  %[1]s receive the on_secret signal: lab/lamp\n  %[1]s get the new value at the next start: lab/job\n$`
	before := l.run(t, "secret list")
	l.expect(t, "secret set lab/db --dry-run", 0, fmt.Sprintf(effects, "would"))
	if after := l.run(t, "secret list"); after != before {
		t.Errorf("the dry run changed the secret:\n%s", after)
	}
	l.expect(t, "secret set lab/db", 0, `^secret lab/db is unchanged; nothing restarts\n$`)
	l.expect(t, "secret set lab/db=lab.yaml lab/other=lab.yaml", 0, fmt.Sprintf(effects, "will")) // any file will do as a new value
}

// argumentsOf splits a command line, and adds the node's data dir before the words that follow "--".
func (l live) argumentsOf(line string) []string {
	own, rest, _ := strings.Cut(line+" ", " -- ")
	arguments := append(strings.Fields(own), "--data", l.data)
	if rest != "" {
		arguments = append(arguments, strings.Fields("-- "+rest)...)
	}
	return arguments
}

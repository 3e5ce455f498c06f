package scripttest

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
)

// fakeSuites has two suites. The paths of the first take two lines. The second depends on the documentation, and runs
// the command in DURING.
const fakeSuites = `
newest=none
run_suite() { echo "$1" | tee -a bin/ran; [ "$1" = code ] || eval "${DURING-}"; }
can_install_packages() { [ -z "${ELSEWHERE-}" ]; }
skip() { echo "needs $*" >bin/output; judge_skips bin/output; }
all_groups() {
	suite code 1 '' 'cmd
		*.go'
	suite pages 1 '' .
	suite bench 1 '' ''
}
run_and_summarize all_groups
`

const createRepository = `git init -q && git config user.name test && git config user.email test@example.com &&
	mkdir docs && echo /bin/ >.gitignore && touch main.go README.md docs/guide.md && git add -A && git commit -q -m first`

// step changes the repository, and then runs the suites.
type step struct {
	what    string
	change  string // a shell command
	env     string // variables for the run
	ran     string // the suites that must run
	code    int
	summary string // what the output must contain; HEAD stands for the commit
}

var steps = []step{
	{what: "first run", change: createRepository, ran: "code pages"},
	{what: "no change", summary: "passed on commit HEAD; FORCE=1 runs it again\n      the group \"code\"\n      the group \"pages\""},
	{what: "logs stay, and may be removed", change: "grep -q code bin/test-all/code.log && rm -r bin"},
	{what: "name of no suite", env: "ONLY=none", code: 2, summary: "no group ran"},
	{what: "documentation", change: "echo a | tee README.md docs/guide.md", ran: "pages"},
	{what: "uncommitted code", change: "echo a >main.go", ran: "code pages"},
	{what: "pass on uncommitted code", summary: "passed on commit HEAD with uncommitted changes"},
	{what: "untracked file", change: "touch 'a b.go'", ran: "code pages"},
	{what: "mode of a file", change: "chmod +x main.go", ran: "code pages"},
	{what: "deleted file", change: "rm main.go", ran: "code pages"},
	{what: "same content in another commit", change: "git add -A && git commit -q --amend -m second"},
	{what: "failure after a pass", env: "FORCE=1 ONLY=pages DURING=false", ran: "pages", code: 1},
	{what: "run after a failure", ran: "pages"},
	{what: "starved machine", env: "FORCE=1 ONLY=pages DURING='skip a machine that is less busy'", ran: "pages", code: 3, summary: "too busy for [pages]"},
	{what: "missing program", env: "DURING='skip the program restic'", ran: "pages", code: 1, summary: "because it needs the program restic"},
	{what: "missing program that cannot be installed", env: "ELSEWHERE=1 DURING='skip the program restic'", ran: "pages"},
	{what: "other skip", env: "FORCE=1 ONLY=pages DURING='skip IPv6'", ran: "pages"},
	{what: "new dependency", change: "touch go.mod", ran: "code pages"},
	{what: "interrupt", env: `FORCE=1 DURING='kill $$; sleep 60'`, ran: "code pages", code: 130},
	{what: "run after an interrupt", ran: "pages"},
	{what: "edit during a suite", env: "FORCE=1 ONLY=pages DURING='echo b >README.md'", ran: "pages", summary: "Files changed"},
	{what: "edit that is undone during a suite", env: "DURING='echo c >README.md; echo b >README.md; touch -d @1 README.md'", ran: "pages"},
	{what: "run after those edits", ran: "pages"},
	{what: "no git", change: "rm -rf .git", ran: "code pages"},
	{what: "still no git", ran: "code pages"},
}

func TestSuitesThatPassedAreSkipped(t *testing.T) {
	runSteps(t, []string{"groups.sh", "skips.sh", "suites.sh"}, fakeSuites, steps)
}

// fakeConditions has two rows with a turn, and two with other files. There are RELEASES releases, and the newest has the tag "release".
const fakeConditions = `
commits=($(seq "${RELEASES-3}")) newest=release
run_suite() { echo "$1" >>bin/ran; }
all_groups() {
	turn=1 suite turn 1 '' '*.go'
	turn=2 suite later 1 '' '*.go'
	suite docs 1 '' 'docs/*.md'
	suite code 1 '' '*.go'
}
run_and_summarize all_groups
`

func TestRowsThatAreNotDueAreSkipped(t *testing.T) {
	runSteps(t, []string{"groups.sh", "suites.sh"}, fakeConditions, []step{
		{what: "fresh clone", change: createRepository + " && git tag release && echo a >main.go", ran: "code", summary: "not due"},
		{what: "next release", env: "RELEASES=4", ran: "turn"},
		{what: "row that is chosen by name", env: "ONLY=later", ran: "later"},
		{what: "all rows that have not passed", env: "ALL=1", ran: "docs"},
		{what: "forced run", env: "FORCE=1", ran: "turn later docs code"},
		{what: "untracked file", change: "touch docs/new.md", ran: "docs"},
		{what: "committed files", change: "git add -A && git commit -q -m second && rm -r .git/test-all", ran: "docs code"},
		{what: "deleted file", change: "git tag -f release && rm docs/new.md", ran: "docs"},
		{what: "turn without a change", env: "RELEASES=4", summary: "not due"},
		{what: "comment and import", change: `printf '// Why.\n\t"github.com/selfware/selfware/tree"\n' >>main.go`, summary: "not due"},
		{what: "directive", change: "echo '//go:build linux' >>main.go", ran: "code"},
		{what: "no history", change: "git checkout . && git tag -d release && rm -r .git/test-all", ran: "docs code"},
	})
}

// runSteps runs a script that uses files of scripts/lib, once after each change to a temporary folder.
func runSteps(t *testing.T, libraries []string, script string, steps []step) {
	t.Helper()
	need.NotShort(t)
	need.Program(t, "bash", "git", "flock", "go")
	testAll := "set -u; only=${ONLY-} logs=bin/test-all\n"
	for _, name := range libraries {
		text, err := os.ReadFile("../../../scripts/lib/" + name)
		if err != nil {
			t.Fatal(err)
		}
		testAll += string(text)
	}
	dir, home := t.TempDir(), t.TempDir()
	runShell := func(script string) (output string, code int) {
		cmd := exec.Command("bash", "-c", script)
		cmd.Dir = dir
		// Neither the user's settings for git nor the FORCE of a real run may reach the fake run.
		cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "GIT_CONFIG_NOSYSTEM=1", "GO=true"}
		out, _ := cmd.CombinedOutput()
		return string(out), cmd.ProcessState.ExitCode()
	}
	for _, s := range steps {
		if output, code := runShell(s.change); code != 0 {
			t.Fatalf("%s: %s: %s", s.what, s.change, output)
		}
		output, code := runShell(s.env + "\n" + testAll + script)
		ran, _ := runShell("touch bin/ran && echo -n $(<bin/ran) && rm bin/ran")
		head, _ := runShell("git rev-parse --short HEAD")
		summary := strings.ReplaceAll(s.summary, "HEAD", strings.TrimSpace(head))
		if ran != s.ran || code != s.code || !strings.Contains(output, summary) {
			t.Fatalf("%s: ran %q and exited with %d, want %q, %d and the text %q:\n%s", s.what, ran, code, s.ran, s.code, summary, output)
		}
	}
}

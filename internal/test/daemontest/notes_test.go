package daemontest

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/need"
)

const inNotes = "cd " + sources + "/notes; "

// notes is a site that applies the Compose project in testdata/notes directly.
type notes struct{ *app }

// TestAppApplyCompose takes a Compose project through its life with `apply compose.yaml`, while a client writes.
func TestAppApplyCompose(t *testing.T) {
	need.Program(t, "busybox", "git")
	n := notes{newApp(t, "notes", "notes/web", prepareForContainers)}
	n.startDocker()
	n.planned("first deploy", n.deployWithData)
	var steps []step
	for _, s := range []step{
		{"unchanged", n.applyHarmlessEdits}, {"code", n.changeCode}, {"wrong-value", n.applyWrongValue}, {"refused", n.applyRefusedEdits}, {"staging", n.deployStaging},
	} {
		steps = append(steps, step{s.name, func() { n.planned(s.name, s.run) }})
	}
	n.runSteps(steps)
}

// applyProject runs a script in the project's folder, applies the project with more flags, and looks for texts in the output.
func (n notes) applyProject(script, flags string, wantCode int, wants ...string) {
	n.T.Helper()
	out := n.operate(inNotes+script+"\nsw apply compose.yaml --wait "+flags, wantCode)
	for _, want := range wants {
		if !strings.Contains(out, want) {
			n.T.Fatalf("apply does not say %q:\n%s", want, out)
		}
	}
}

func (n notes) watchServices() (requireSame func()) {
	return n.watchProcesses("notes/db", "notes/web", "notes/worker")
}

func (n notes) deployWithData() {
	n.release = "v1"
	n.sh("echo notes >> /srv/trees; cp -r " + testdata + "/notes " + sources + "; " + inNotes + `cp "$(command -v busybox)" .; echo v1 > release
		git init -q; git add .; mkdir data; seq 1000 > data/rows; printf 'PASSWORD=sesame\nHOST=` + deskHost + `\n' > .env`)
	n.expect("sw access ca", "CERTIFICATE")
	n.operate(inNotes+"sw urls set --acme private; sw volumes import notes --compose compose.yaml", 0)
	n.applyProject("", "", 0, "migrate | 1001", "web fails over", "db waits for")
	if shown := n.sh("sw tree notes --file; sw exec notes/worker -- ls -a /code"); strings.Contains(shown, "sesame") || strings.Contains(shown, ".env") {
		n.T.Fatalf("the password is not encrypted:\n%s", shown)
	}
	n.balancer.interval, n.balancer.send, n.balancer.usesAllNodes = time.Second, writeTicket, true // each request starts about ten processes
	n.balancer.startRequests(n.T)
	n.waitUntilServing()
}

func (n notes) applyHarmlessEdits() {
	requireSame := n.watchServices()
	n.applyProject("cp -r . ../archive; cd ../archive; rm -r .git data; mkdir log; date > log/old.log", "--no-build --safe", 0, "no changes")
	n.applyProject("sed -i s/service_healthy/service_started/ compose.yaml", "--no-build", 0)
	requireSame()
}

func (n notes) changeCode() {
	requireSame := n.watchProcesses("notes/db")
	n.release = "v2"
	n.applyProject("echo v2 > release", "", 0, "migrate | migrated to v2")
	n.expect("sw exec notes/worker -- cat /code/release", "v2")
	n.waitUntilServing()
	requireSame()
}

func (n notes) applyWrongValue() {
	requireSame := n.watchServices()
	n.applyProject("export PASSWORD=wrong", "--no-build", 1, "rolled back", "401")
	n.applyProject("", "--no-build", 0)
	requireSame()
}

func (n notes) applyRefusedEdits() {
	requireSame := n.watchServices()
	n.applyProject("cp -r . ../risky; cd ../risky; export HOST=other.test", "--no-build --safe", 1, deskHost+" is no longer served")
	n.applyProject("cd ../risky; echo KEY=live > live.env", "--no-build --yes", 1, "/live.env is an env file")
	n.applyProject("cp -r . ../broken; cd ../broken; echo RUN false >> Dockerfile", "", 1, "the build has failed")
	n.applyProject("cd ../broken; sed -i 's/ db:/ store:/; /:.code/d' compose.yaml", "", 1, "db-data would be left unused")
	requireSame()
}

func (n notes) deployStaging() {
	requireSame := n.watchServices()
	n.applyProject("sed s/HOST=/HOST=test./ .env > ../test.env", "-p notes-test --env-file ../test.env --yes", 0, "test."+deskHost) // it begins without ./data
	n.expect("get -H 'Host: test."+deskHost+"' http://"+n.Nodes[0].IP, "from "+n.release)
	n.operate("sw delete notes-test --yes --wait", 0)
	requireSame()
}

package daemontest

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/tree"
)

const (
	// inPeer enters the copy of the project that runs under Compose. Its command is then $compose.
	inPeer = "cd " + sources + `/peer; compose=docker-compose; ! docker compose version >/dev/null 2>&1 || compose="docker compose"; `

	deployRounds, unchangedRounds = 3, 11
)

// TestBenchCompose prints the rows that docs/internals/benchmarks.md has under "Compose projects". As for the other rows of
// "make bench", a missed goal is reported in the table and is no error.
func TestBenchCompose(t *testing.T) {
	need.Program(t, "busybox", "git")
	n := notes{newApp(t, "notes", "notes/web", prepareForContainers)}
	n.startDocker()
	n.planned("first deploys", n.deployBesideCompose)
	rows := n.measureChangedLine() + n.measureUnchangedProject()
	fmt.Print("\n| what | selfware | floor | goal | met |\n|---|---|---|---|---|\n", rows)
}

// deployBesideCompose runs the project with the default min_ready, and a copy of it under Compose. The client reads a static
// file, so that it takes little processor time from the deploys.
func (n notes) deployBesideCompose() {
	n.release = "v1"
	n.sh("echo notes >> /srv/trees; cp -r " + testdata + "/notes " + sources + "; " + inNotes + `cp "$(command -v busybox)" .; echo v1 > release
		echo COPY release /www/ >> Dockerfile; sed -i /min_ready/d compose.selfware.yaml; sed -i 's/pidof httpd/&, interval: 5s/' compose.yaml
		printf '%s\n' '*.yaml' .env users data > .selfwareignore # so that the project and its tree file ship the same files
		git init -q; git add .; printf 'PASSWORD=sesame\nHOST=` + deskHost + `\n' > .env; cp -r . ../peer`)
	n.expect("sw access ca", "CERTIFICATE")
	n.applyProject("sw urls set --acme private", "", 0)
	// Without the separate build, Compose would try to pull the image of the migration.
	n.operate(inPeer+"sed -i s/notes-app/peer-app/ compose.yaml; mkdir tmp log; $compose build; $compose up -d", 0)
	n.balancer.interval, n.balancer.usesAllNodes = ticketInterval, true
	n.balancer.send = func(ctx context.Context, node *lab.Node, turn int) (int, string, error) {
		release, err := fetchFromHost(ctx, http.MethodGet, "http://"+node.IP+"/release", deskHost, requestTimeout)
		return turn, strings.TrimSpace(release), err
	}
	n.balancer.startRequests(n.T)
	n.waitUntilServing()
}

// measureChangedLine deploys in turn with Compose and with selfware. Their lines differ, so neither uses the other's build.
func (n notes) measureChangedLine() (rows string) {
	var ours, peers, starts []time.Duration
	requests, failed := 0, 0
	for round := range deployRounds {
		n.release = fmt.Sprint("r", round)
		peers = append(peers, n.timeCommand(inPeer+"echo peer-"+n.release+" > release; $compose up -d --build"))
		exitedAt := time.Now()
		n.expect("get http://"+dockerHost+":8080", "from peer-"+n.release)
		starts = append(starts, time.Since(exitedAt))

		n.balancer.takeTally()
		ours = append(ours, n.timeCommand(inNotes+"echo "+n.release+" > release; sw apply compose.yaml --wait"))
		n.waitUntilServing()
		counts := n.balancer.takeTally()
		fmt.Print(formatFailures(counts.failures))
		requests, failed = requests+counts.requests, failed+len(counts.failures)
	}
	goal := medianOf(peers) + medianOf(starts) + 2*tree.DefaultMinReady
	return formatBenchRow(medianOf(ours) <= goal, "one changed line, until the command exits", formatSeconds(medianOf(ours)),
		formatSeconds(medianOf(peers))+" for Compose, plus "+formatSeconds(medianOf(starts))+" for the start", "the floor plus two `min_ready`: "+formatSeconds(goal)) +
		formatBenchRow(failed == 0, "failed requests in those deploys", fmt.Sprintf("%d of %d", failed, requests), "", "0")
}

// measureUnchangedProject applies the project and its tree file in turn. The test fails if either changes anything.
func (n notes) measureUnchangedProject() (row string) {
	n.operate(inNotes+"sw import --flat compose.yaml > tree.yaml", 0)
	requireSame := n.watchServices()
	var projects, trees []time.Duration
	for range unchangedRounds {
		projects = append(projects, n.timeCommand(inNotes+"sw apply compose.yaml --no-build | grep 'no changes'"))
		trees = append(trees, n.timeCommand(inNotes+"sw apply tree.yaml | grep 'no changes'"))
	}
	requireSame()
	return formatBenchRow(medianOf(projects) <= 2*medianOf(trees), "an unchanged project, without the build", formatSeconds(medianOf(projects))+", no restart",
		formatSeconds(medianOf(trees))+" for its tree file", "2 × the floor, no restart")
}

// timeCommand returns how long an operator's command takes, with the default of --stable-for.
func (n notes) timeCommand(script string) time.Duration {
	n.T.Helper()
	began := time.Now()
	n.operate("unset SELFWARE_STABLE_FOR; "+script, 0)
	return time.Since(began)
}

func medianOf(samples []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(samples))[len(samples)/2]
}

func formatSeconds(d time.Duration) string { return fmt.Sprintf("%.2f s", d.Seconds()) }

func formatBenchRow(isMet bool, cells ...string) string {
	verdict := "no"
	if isMet {
		verdict = "yes"
	}
	return "| " + strings.Join(cells, " | ") + " | " + verdict + " |\n"
}

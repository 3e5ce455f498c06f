package soaktest

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/server/web"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// steadyTree is applied once. Its logs are so small that they are rotated within the first minutes.
const steadyTree = `
edition: 2
name: steady
restart_policy: {max_restarts: 1000, max_seconds: 10, backoff: {fixed: 0s}}
children:
  - {id: crasher, each_node: true, run: [sh, -c, 'echo about to crash >&2; sleep 0.3; exit 1'], env: MARK, log: SMALL}
  - {id: talker, each_node: true, run: [sh, -c, 'while seq 1000 1200; do sleep 1; done'], env: MARK, log: SMALL}
  - {id: job, run: [seq, 1000, 1100], schedule: every 5s, overlap: queue, env: MARK, log: SMALL}
  - {id: mover, run: [sh, -c, 'seq 1000 1200; exec sleep 1000000'], env: MARK, log: SMALL}
  - id: db
    run: [sh, -c, 'seq 1000 1200; head -c 65536 /dev/urandom >$VOLUME_DATA/rows; exec sleep 1000000']
    volumes: [data]
    env: MARK
    log: SMALL
  - {id: idle, run: sleep 1000000, env: MARK, log: SMALL}
`

// shopTree is applied for each update, with new files. Its arguments are the test binary and the port's address.
const shopTree = `
edition: 2
name: shop
update: {min_ready: 0s, parallel: 3}
children:
  - {id: web, replicas: 3, files: ./files, run: [%q, ` + serverArgument + `], ports: {main: {at: %q, publish: ` + publishedPort + `}},
     env: MARK, log: SMALL}
`

const (
	publishedPort  = "17002"
	updateInterval = 10 * time.Second
	// payloadBytes is the size of the file that is new in each update.
	payloadBytes = 16 << 10
)

// load is one kind of work. act is called at each interval with the number of the call, and returns how often the
// work has verifiably happened since the previous call.
type load struct {
	name     string
	interval time.Duration
	act      func(ctx context.Context, round int) (int, error)

	done      [3]atomic.Int64 // by third
	failed    int
	lastError error
}

// newLoads returns all kinds of work. The requests are the cheapest way to fill the raft log: two snapshots in ten
// minutes need about 35 entries a second.
func (s *soak) newLoads() []*load {
	return []*load{
		{name: crashesLoad, interval: 2 * time.Second, act: s.countCrashes},
		{name: requestsLoad, interval: 45 * time.Millisecond, act: s.pauseOrResume},
		{name: "updates with new files", interval: updateInterval, act: s.update},
		{name: "job runs", interval: 3 * time.Second, act: s.runJob},
		{name: "moves", interval: 5 * time.Second, act: s.moveToNextNode("steady/mover")},
		{name: volumeMovesLoad, interval: 8 * time.Second, act: s.moveToNextNode("steady/db")},
		{name: "log lines followed", interval: 3 * time.Second, act: s.followLog},
		{name: "dashboard viewers", interval: 3 * time.Second, act: s.viewDashboard},
		{name: "connections", interval: 100 * time.Millisecond, act: s.connect},
	}
}

const (
	crashesLoad     = "crashes"
	requestsLoad    = "requests with an id"
	volumeMovesLoad = "moves with a volume"
)

// run repeats the work until ctx ends. Work that has begun is finished.
func (l *load) run(ctx context.Context, currentThird *atomic.Int32) {
	ticker := time.NewTicker(l.interval)
	defer ticker.Stop()
	for round := 0; ctx.Err() == nil; round++ {
		third := currentThird.Load()
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), poll.Deadline)
		count, err := l.act(limited, round)
		cancel()
		if err != nil {
			l.failed, l.lastError = l.failed+1, err
		} else {
			l.done[third].Add(int64(count))
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
	}
}

// nodeFor lets the nodes take turns.
func (s *soak) nodeFor(round int) *node { return s.nodes[round%len(s.nodes)] }

func withSmallLogs(tree string) string {
	return strings.ReplaceAll(tree, "SMALL", "{max_size: 1KiB, keep: 1}")
}

// command runs selfware-node. Unlike Cluster.CLI, it may be called from any goroutine.
func (s *soak) command(ctx context.Context, n *node, args ...string) error {
	cmd := exec.CommandContext(ctx, s.cluster.Bin, append([]string{"--data", n.Dir}, args...)...)
	cmd.Env = append(os.Environ(), lab.ShortWait)
	output, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%v: %w: %s", args, err, output)
	}
	return nil
}

func (s *soak) countCrashes(ctx context.Context, round int) (int, error) {
	tree, err := s.nodeFor(round).client.Tree(ctx, "steady")
	if err != nil {
		return 0, err
	}
	before := s.crashes
	s.crashes = 0
	for _, child := range tree.Children {
		if strings.HasPrefix(child.Path, "steady/crasher/") {
			s.crashes += child.Restarts
		}
	}
	return s.crashes - before, nil
}

func (s *soak) pauseOrResume(ctx context.Context, round int) (int, error) {
	once := s.nodeFor(round).client.Once(rand.Text())
	request := once.Pause
	if round%2 == 1 {
		request = once.Resume
	}
	_, err := request(ctx, "steady/idle", "")
	return 1, err
}

// update ships a new version, and checks that the port answers with it.
func (s *soak) update(ctx context.Context, round int) (int, error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	version, payload := rand.Text(), make([]byte, payloadBytes)
	rand.Read(payload)
	treeFile := filepath.Join(s.source, "shop.yaml")
	tree := s.cluster.ExpandMark(fmt.Sprintf(withSmallLogs(shopTree), self, s.cluster.Block.IP(100)+":17001"))
	err = errors.Join(
		os.MkdirAll(filepath.Join(s.source, "files"), 0o755),
		os.WriteFile(filepath.Join(s.source, "files", "version"), []byte(version), 0o644),
		os.WriteFile(filepath.Join(s.source, "files", "payload"), payload, 0o644),
		os.WriteFile(treeFile, []byte(tree), 0o644),
	)
	if err != nil {
		return 0, err
	}
	if err := s.command(ctx, s.nodeFor(round), "apply", treeFile, "--wait"); err != nil {
		return 0, err
	}
	served, err := readVersion(s.nodeFor(round))
	if err == nil && served != version {
		err = fmt.Errorf("the port answers with version %q, want %q", served, version)
	}
	return 1, err
}

func readVersion(n *node) (string, error) {
	conn, err := net.Dial("tcp", net.JoinHostPort(n.IP, publishedPort))
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(poll.Deadline)); err != nil {
		return "", err
	}
	version, err := io.ReadAll(conn)
	if err == nil && len(version) == 0 {
		err = errors.New("the connection was closed without an answer")
	}
	return string(version), err
}

func (s *soak) connect(_ context.Context, round int) (int, error) {
	_, err := readVersion(s.nodeFor(round))
	return 1, err
}

// runJob runs the job in addition to its schedule, and waits until the run has succeeded.
func (s *soak) runJob(ctx context.Context, round int) (int, error) {
	cl := s.nodeFor(round).client
	run, err := cl.RunJob(ctx, "steady/job")
	if err != nil {
		return 0, err
	}
	missing := poll.Try(func() string {
		now, err := cl.JobRun(ctx, "steady/job", run.Number)
		if err != nil || now.Status != "succeeded" {
			return fmt.Sprintf("run %d is %q (%v)", run.Number, now.Status, err)
		}
		return ""
	})
	if missing != "" {
		return 0, errors.New(missing)
	}
	return 1, nil
}

// moveToNextNode returns work that moves a child from node to node, in a circle.
func (s *soak) moveToNextNode(path string) func(context.Context, int) (int, error) {
	return func(ctx context.Context, round int) (int, error) {
		via, target := s.nodeFor(round/len(s.nodes)), s.nodeFor(round)
		before, err := via.client.Why(ctx, path)
		if err != nil || before.Child.Node == target.Name {
			return 0, err
		}
		if err := s.command(ctx, via, "move", path, "--to", target.Name); err != nil {
			return 0, err
		}
		after, err := via.client.Why(ctx, path)
		if err == nil && after.Child.Node != target.Name {
			err = fmt.Errorf("%s is on %s, want %s", path, after.Child.Node, target.Name)
		}
		return 1, err
	}
}

// followLog reads new output of a child through any node, and then hangs up.
func (s *soak) followLog(ctx context.Context, round int) (int, error) {
	const wanted = 100
	lines, enough := 0, errors.New("enough lines")
	path, options := "steady/talker/"+s.nodeFor(round).Name, client.LogOptions{Follow: true, Tail: -1}
	err := s.nodeFor(round/len(s.nodes)).client.Logs(ctx, path, options, func(apitype.LogLine) error {
		lines++
		if lines == wanted {
			return enough
		}
		return nil
	})
	if !errors.Is(err, enough) {
		return 0, fmt.Errorf("the log ended after %d lines: %v", lines, err)
	}
	return lines, nil
}

// viewDashboard does what a browser does: it loads a page, receives some updates, and hangs up.
func (s *soak) viewDashboard(ctx context.Context, round int) (int, error) {
	pages := []string{"", "t/shop", "c/steady/crasher/n1", "c/steady/job", "c/steady/db", "n/n2", "time"}
	page := web.Root + pages[round%len(pages)]
	base := s.nodeFor(round).API()
	if err := awaitLines(ctx, base+page, "</html>", 1); err != nil {
		return 0, err
	}
	return 1, awaitLines(ctx, base+web.LivePath+"?page="+url.QueryEscape(page), "data: ", 2)
}

// awaitLines reads from a URL, on a new connection, until count lines have contained a text.
func awaitLines(ctx context.Context, address, text string, count int) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", address, response.Status)
	}
	lines := bufio.NewScanner(response.Body)
	lines.Buffer(nil, 4<<20)
	for count > 0 && lines.Scan() {
		if strings.Contains(lines.Text(), text) {
			count--
		}
	}
	if count > 0 {
		return fmt.Errorf("%s ended before %q: %v", address, text, lines.Err())
	}
	return nil
}

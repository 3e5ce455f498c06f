package machines

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/remote/ssh"
)

const (
	fakeToken   = "sw1-secret"
	catchUpTime = time.Minute // how long the mirror is unprotected after a machine has returned
)

var (
	oldBuild, newBuild = build{"0.4.0", release.PreviousLevel}, build{"0.5.0", release.Level}
	errUnreachable     = &ssh.Error{Code: 255, Stderr: "Connection timed out"}
)

type fakeMachine struct {
	number                 int
	hostname, extraFacts   string
	node                   nodeSettings
	build                  build
	digest, upload, marker string
	hasPackages, running   bool
	drained, paused        bool
	boots                  int
	downUntil              time.Time
}

// fakeCluster is a Remote whose machines are called h1, h2 and so on. It fails the test if a machine is upgraded or
// rebooted while that is not safe.
type fakeCluster struct {
	t        *testing.T
	operator *Operator
	output   strings.Builder
	// intercept may replace a step, such as "h1 install" or "h2 drain".
	intercept func(step string) (handled bool, err error)

	mu          sync.Mutex
	machines    []*fakeMachine
	level       int
	volumes     []apitype.Volume
	trees       []apitype.TreeStatus
	findings    []doctor.Finding
	blocked     []string // the addresses that no probe reaches
	protectedAt time.Time
	changes     []string // the steps that have changed something
}

// withFakeMachines runs a test on virtual time, with three empty machines.
func withFakeMachines(t *testing.T, test func(*testing.T, *fakeCluster)) {
	synctest.Test(t, func(t *testing.T) {
		f := &fakeCluster{t: t, level: newBuild.Level}
		for i := 1; i <= 3; i++ {
			f.machines = append(f.machines, &fakeMachine{number: i, hostname: fmt.Sprint("web", i)})
		}
		f.operator = &Operator{
			Remote: f, Out: &f.output, Confirm: func() error { return nil }, Timeout: 10 * time.Minute, PollInterval: 20 * time.Second,
			Source: Source{Binary: writeFile(t, t.TempDir(), "binary", "new"), Arch: "amd64", Version: newBuild.Version, Level: newBuild.Level},
		}
		test(t, f)
	})
}

func writeFile(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	wantSuccess(t, os.MkdirAll(filepath.Dir(path), 0o755))
	wantSuccess(t, os.WriteFile(path, []byte(text), 0o755))
	return path
}

func wantSuccess(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantText(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("%q is missing in:\n%s", part, got)
		}
	}
}

func wantNoText(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(got, part) {
			t.Errorf("%q is in:\n%s", part, got)
		}
	}
}

func (f *fakeCluster) wantChanges(want string) {
	f.t.Helper()
	if got := strings.Join(f.changes, ", "); got != want {
		f.t.Errorf("the changes are %q, want %q", got, want)
	}
}

func parseHosts(names string) (hosts []ssh.Host) {
	for name := range strings.FieldsSeq(names) {
		host, _ := ssh.Parse(name)
		hosts = append(hosts, host)
	}
	return hosts
}

// setUpByHand gives the first machines running nodes of the old version. h1 is the leader.
func (f *fakeCluster) setUpByHand(count int) Cluster {
	for _, m := range f.machines[:count] {
		m.node = nodeSettings{ID: m.hostname + "-id", Name: m.hostname, Cluster: "c-1", Bind: fmt.Sprint("10.0.0.", m.number), Port: defaultPort}
		m.build, m.digest, m.running, m.hasPackages = oldBuild, "old", true, true
	}
	f.level = oldBuild.Level
	return Cluster{ID: "c-1", Name: "prod", Hosts: parseHosts("h1 h2 h3")[:count]}
}

// replaceStep makes a step return err without doing anything.
func (f *fakeCluster) replaceStep(step string, err error) {
	f.intercept = func(s string) (bool, error) { return s == step, err }
}

// beforeStep calls do each time that a step is about to run.
func (f *fakeCluster) beforeStep(step string, do func()) {
	f.intercept = func(s string) (bool, error) {
		if s == step {
			do()
		}
		return false, nil
	}
}

// interruptAtEachStep interrupts an operation after its first step, then after its second, and so on. Each time, it
// calls repeat with the machines as they were left.
func interruptAtEachStep(t *testing.T, operation func(context.Context, *fakeCluster) error, repeat func(*testing.T, *fakeCluster)) {
	for limit, finished := 1, false; !finished && !t.Failed(); limit++ {
		withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			steps := 0
			f.intercept = func(string) (bool, error) {
				steps++
				if steps == limit {
					cancel()
				}
				return false, nil
			}
			err := operation(ctx, f)
			finished = steps < limit
			if finished != (err == nil) {
				t.Fatalf("the result after %d of %d steps is %v", steps, limit, err)
			}
			f.intercept = nil
			for _, m := range f.machines {
				m.downUntil = time.Time{}
			}
			repeat(t, f)
		})
	}
}

func (*fakeCluster) Resolve(context.Context, ssh.Host) []netip.Addr { return nil }
func (*fakeCluster) Disconnect(context.Context, ssh.Host)           {}

// nameStep returns the name of a command's script, or what the scripts node and reboot are asked to do.
func (f *fakeCluster) nameStep(c ssh.Command) string {
	switch c.Script {
	case connectionScript:
		return "connection"
	case scriptText("node"):
		return c.Args[1]
	case scriptText("reboot"), scriptText("probe"):
		return c.Args[0]
	}
	for _, name := range []string{"inspect", "packages", "upload", "install", "reserve", "earlyoom", "start", "readdress"} {
		if c.Script == scriptText(name) {
			return name
		}
	}
	f.t.Errorf("this is not one of the fixed scripts: %s", c.Script)
	return ""
}

func (f *fakeCluster) Run(ctx context.Context, host ssh.Host, c ssh.Command) (string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	m, step := f.machines[host.Name()[1]-'1'], f.nameStep(c)
	if strings.Contains(strings.Join(c.Args, " "), fakeToken) {
		f.t.Errorf("the token is in the arguments of %s", step)
	}
	if ctx.Err() != nil || time.Now().Before(m.downUntil) {
		return "", errUnreachable
	}
	if f.intercept != nil {
		if handled, err := f.intercept(host.Name() + " " + step); handled {
			return "", err
		}
	}
	output, err := f.answerQuery(m, step, c)
	if errors.Is(err, errors.ErrUnsupported) {
		f.changes = append(f.changes, host.Name()+" "+step)
		err = f.applyChange(m, step, c)
	}
	if ctx.Err() != nil { // the step has happened, but its answer is lost
		return "", ctx.Err()
	}
	return output, err
}

func encodeJSON[T nodeAnswer | build | nodeSettings](value T) string {
	text, _ := json.Marshal(value)
	return string(text)
}

func (f *fakeCluster) answerQuery(m *fakeMachine, step string, c ssh.Command) (string, error) {
	switch step {
	case "connection":
		return fmt.Sprintf("192.0.2.1 50000 203.0.113.%d 22\n", m.number), nil
	case "inspect":
		return m.describeFacts(), nil
	case "token":
		return fakeToken + "\n", nil
	case "doctor":
		return encodeJSON(diagnosis{Findings: f.findings}), nil
	case "status":
		return encodeJSON(f.currentStatus()), nil
	case "volumes":
		mirror := &apitype.VolumeMirror{State: "protected"}
		if time.Now().Before(f.protectedAt) {
			mirror.State = "catching_up"
		}
		return encodeJSON(append([]apitype.Volume{{Name: "shop/db", Node: "web1", Mirror: mirror}}, f.volumes...)), nil
	case "begin":
		m.marker = c.Args[1]
	case "end":
		m.marker = ""
	case "connect":
		if i := slices.IndexFunc(f.blocked, func(a string) bool { return slices.Contains(c.Args[4:], a) }); i >= 0 {
			return f.blocked[i] + ": no answer\n", nil
		}
		return "", nil
	case "check", "listen", "stop":
	default:
		return "", errors.ErrUnsupported
	}
	return fmt.Sprintln(m.boots), nil
}

func (m *fakeMachine) describeFacts() string {
	text := fmt.Sprintf("system=Debian 13\narch=amd64\nhostname=%s\nboot=%d\nupload=%s\nrebooting-from=%s\n", m.hostname, m.boots, m.upload, m.marker)
	text += fmt.Sprintf("address=2: eth0 inet 203.0.113.%d/24\naddress=3: eth1 inet 10.0.0.%[1]d/24\n", m.number)
	if !m.hasPackages {
		text += "missing=runc\nmissing=restic\n"
	}
	if m.digest != "" {
		text += "binary=" + plainBinary + "\ndigest=" + m.digest + "\nbuild=" + encodeJSON(m.build) + "\n"
	}
	if m.node.ID != "" {
		text += "settings=" + encodeJSON(m.node) + "\n"
	}
	if m.running {
		text += "ActiveState=active\nUnitFileState=enabled\nhas-run=yes\n"
	}
	return text + m.extraFacts
}

func (f *fakeCluster) currentStatus() (s apitype.Status) {
	s.Cluster, s.Trees = apitype.ClusterStatus{ID: "c-1", Level: f.level}, f.trees
	for _, m := range f.machines {
		n := apitype.NodeStatus{ID: m.node.ID, Name: m.node.Name, Status: "alive", Voter: true, Leader: len(s.Nodes) == 0, Version: m.build.Version}
		n.Address = cmp.Or(m.node.Advertise, m.node.Bind) + ":7401"
		if m.paused {
			n.Status, n.Paused = "paused", new(apitype.Paused)
		}
		switch {
		case !m.running:
			continue
		case time.Now().Before(m.downUntil):
			n.Status = "lost"
		case m.drained:
			n.Status = "draining"
		}
		if n.Leader {
			s.Cluster.Leader = n.Name
		}
		if n.Leader && m.build.Level > f.level {
			s.Cluster.Upgrade = new(apitype.Upgrade)
		}
		s.Nodes = append(s.Nodes, n)
	}
	return s
}

func (f *fakeCluster) applyChange(m *fakeMachine, step string, c ssh.Command) error {
	if (step == "reboot" || step == "install") && m.running {
		if time.Now().Before(f.protectedAt) {
			f.t.Errorf("%s of %s while the mirror is not protected", step, m.hostname)
		}
		f.protectedAt = time.Now().Add(2 * catchUpTime)
	}
	switch step {
	case "packages":
		m.hasPackages = true
	case "reserve", "earlyoom":
		m.extraFacts = ""
	case "upload":
		m.upload = c.Args[0]
	case "install":
		m.digest, m.upload, m.build = m.upload, "", newBuild
	case "init", "join":
		f.prepareNode(m, step, c)
	case "readdress":
		m.node.Bind = strings.TrimPrefix(c.Args[4], "--bind=")
		m.node.Advertise = strings.TrimPrefix(c.Args[5], "--advertise=")
	case "start":
		m.running = m.node.ID != ""
	case "upgrade":
		f.level = newBuild.Level
	case "drain", "undrain":
		m.drained = step == "drain"
	case "pause-node", "resume-node":
		m.paused = step == "pause-node"
	case "reboot":
		if slices.ContainsFunc(f.machines, func(other *fakeMachine) bool { return (other.drained || other.paused) != (other == m) }) {
			f.t.Errorf("%s reboots, but is not the one node that is drained or paused", m.hostname)
		}
		m.boots, m.extraFacts, m.downUntil = m.boots+1, "", time.Now().Add(catchUpTime)
		return errUnreachable
	default:
		f.t.Errorf("unknown step %s", step)
	}
	return nil
}

func (f *fakeCluster) prepareNode(m *fakeMachine, step string, c ssh.Command) {
	flags := make(map[string]string)
	for _, arg := range c.Args {
		name, value, _ := strings.Cut(arg, "=")
		flags[name] = value
	}
	if input, _ := io.ReadAll(c.Stdin); step == "join" && string(input) != fakeToken+"\n" || m.digest == "" {
		f.t.Errorf("%s without the token or the binary", step)
	}
	for _, other := range f.machines {
		if other.node.ID != "" && (step == "init" || other == m || other.node.Name == flags["--name"]) {
			f.t.Errorf("%q, although node %s exists", c.Args, other.node.Name)
		}
	}
	m.node = nodeSettings{ID: flags["--name"] + "-id", Name: flags["--name"], Cluster: "c-1", Bind: flags["--bind"], Advertise: flags["--advertise"], Port: defaultPort}
	m.node.Bootstrap = step == "init"
}

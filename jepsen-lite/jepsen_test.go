package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/bug"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/jepsen-lite/check"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/jepsen-lite/witness"
)

// The test binary is the witness too, as jepsen-lite is.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "witness" {
		os.Exit(witness.Main(os.Args[2:]))
	}
	os.Exit(m.Run())
}

// TestRuns makes one short run on five real nodes. Under "make test-all" it makes five runs of up to a
// minute, two at a time. A run that fails prints its seed and keeps its folder.
func TestRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("real processes for a minute each: not in -short")
	}
	bin := buildNode(t)
	runs := []struct{ name, workload, nemesis, profile, time string }{
		{"exclusive", "exclusive", "kill-leader,pause-agent,partition-halves", "lan", "60s"},
		{"register", "register", "partition-majority,pause-leader,partition-raft,pause-strobe", "fast", "60s"},
		{"storm", "storm", "kill-leader,kill-agent,disk-error-fsync,disk-full", "fast", "60s"},
		// In etcd, two clients held a lock after the first one was paused.
		{"etcd-lock-pause", "fenced", "freeze-node,partition-one,partition-leader,pause-keeper", "fast", "60s"},
		{"ports", "ports", "move-child,freeze-node:server,partition-one-way:server+kill-relay:server", "fast", "24s"},
	}
	if !need.IsTestAll() {
		runs = runs[:1]
		runs[0].nemesis, runs[0].time = "kill-leader,partition-halves", "38s"
	}
	two := make(chan struct{}, 2)
	t.Run("all", func(t *testing.T) {
		for i, r := range runs {
			t.Run(r.name, func(t *testing.T) {
				t.Parallel()
				two <- struct{}{}
				defer func() { <-two }()
				gate(t, bin, r.workload, r.nemesis, r.profile, r.time, uint64(i+1))
			})
		}
	})
}

// TestVolumeRun runs the workload "volume" on three nodes, so that each kill is likely to hit a node that has a volume.
func TestVolumeRun(t *testing.T) {
	need.TestAll(t)
	gate(t, buildNode(t), "volume", "kill-node", "lan", "40s", 1, "--nodes", "3")
}

// TestNamesRun adds and removes names on three nodes, so that each fault hits a third of the instances.
func TestNamesRun(t *testing.T) {
	need.TestAll(t)
	gate(t, buildNode(t), "names", "kill-node,kill-leader,partition-leader", "lan", "60s", 1, "--nodes", "3")
}

// TestHangRun hangs a child and kills a node, each for longer than the list of problems may take to show a silent child.
func TestHangRun(t *testing.T) {
	need.TestAll(t)
	gate(t, buildNode(t), "health", "hang-child,kill-node", "lan", "40s", 1, "--nodes", "3", "--repeat", "1", "--hold", "22s")
}

// TestReturnsRun restarts all nodes, and lets the voters come back that a recovery has left behind.
func TestReturnsRun(t *testing.T) {
	need.TestAll(t)
	gate(t, buildNode(t), "exclusive", "stop-all,recover", "lan", "40s", 1, "--nodes", "3", "--repeat", "1")
}

// TestDefaultProfileRuns uses the profile patient. Its faults of 10 and 15 s must stop nothing, and those of 28 s outlast a lease.
func TestDefaultProfileRuns(t *testing.T) {
	need.TestAll(t)
	bin := buildNode(t)
	for _, r := range []struct {
		name, workload, nemesis, nodes, hold string
		standIns                             int64 // how many faults must have needed a stand-in
	}{
		{"pause", "stand-in", "freeze-node:server,pause-leader", "3", "15s", 1},
		{"partition", "stand-in", "partition-one:server,partition-shatter", "3", "10s", 1},
		{"death", "stand-in", "partition-one:server+kill-node:server,freeze-node:server", "3", "28s", 2},
		{"ports", "ports", "freeze-node:server,partition-halves,kill-leader", "5", "28s", 0},
	} {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			got := gate(t, bin, r.workload, r.nemesis, "patient", "10s", 1, "--nodes", r.nodes, "--hold", r.hold, "--repeat", "1")
			v := got.Checkers[slices.IndexFunc(got.Checkers, func(v check.Verdict) bool { return v.Checker == "stand-ins" })]
			if got.Run.Backend == "netns" && (v.Get("suspicions") == 0 || v.Get("silences that needed a stand-in") < r.standIns) {
				t.Errorf("want suspicions, and %d silences that needed a stand-in: %+v", r.standIns, v.Counts)
			}
		})
	}
}

// buildNode builds selfware-node. It includes the seeded bugs if the hunt for them runs the test.
func buildNode(t *testing.T) string {
	bin := filepath.Join(t.TempDir(), "selfware-node")
	root, err := lab.Module()
	if err != nil {
		t.Fatal(err)
	}
	args := []string{"build", "-C", root, "-trimpath", "-o", bin}
	if name := os.Getenv(bug.Variable); name != "" {
		overlay, err := bug.Overlay(root, t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		flags, err := bug.LinkerFlags(name)
		if err != nil {
			t.Fatal(err)
		}
		args = append(args, "-overlay", overlay, "-ldflags", flags)
	}
	build := exec.Command("go", append(args, "./cmd/selfware-node")...)
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("cannot build the node: %v\n%s", err, out)
	}
	return bin
}

// gate does one run. Where the machine cannot have namespaces it runs on loopback,
// with what faults there are, and says so loudly.
func gate(t *testing.T, bin, work, nemeses, profile, length string, seed uint64, flags ...string) results {
	dir, err := os.MkdirTemp("", "jepsen-lite-")
	if err != nil {
		t.Fatal(err)
	}
	args := []string{"--workload", work, "--nemesis", nemeses, "--profile", profile, "--time", length, "--seed", fmt.Sprint(seed), "--binary", bin, "--dir", dir}
	args = here(t, append(args, flags...))
	valid, err := runCommand(context.Background(), args)
	switch {
	case err != nil:
		t.Fatalf("jepsen-lite run %s: could not test: %v", strings.Join(args, " "), err)
	case !valid:
		t.Fatalf("jepsen-lite run %s: not valid; see %s", strings.Join(args, " "), filepath.Join(dir, fileResults))
	}
	r, err := history.LoadOne[results](dir, fileResults)
	if err != nil || !r.Valid || len(r.Checkers) < 9 {
		t.Errorf("results.json: %v, %v, %d checkers", err, r.Valid, len(r.Checkers))
	}
	if again, err := checkCommand([]string{dir}); err != nil || !again {
		t.Errorf("judged again: %v, %v", again, err)
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Error(err)
	}
	return r
}

// here fits a run to this machine.
func here(t *testing.T, args []string) []string {
	l, err := lab.New(lab.Config{Dir: t.TempDir()})
	if err == nil {
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		return args
	}
	o, parsed := parseRunOptions(args)
	if parsed != nil {
		t.Fatal(parsed)
	}
	loop, unable := lab.New(lab.Config{Backend: "loopback", Dir: t.TempDir()})
	if unable != nil {
		t.Fatal(unable)
	}
	defer loop.Close()
	var can, cannot []string
	for _, s := range o.nemeses {
		if loop.Can().Has(s.requiredCaps()) {
			can = append(can, s.name)
		} else {
			cannot = append(cannot, s.name)
		}
	}
	if len(can) == 0 {
		can = []string{"kill-node"}
	}
	t.Logf("ATTENTION: %v. On loopback, without %v, with %v.", err, cannot, can)
	args = slices.Clone(args)
	args[3] = strings.Join(can, ",")
	return append(args, "--backend", "loopback")
}

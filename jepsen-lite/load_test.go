package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/bug"
	"github.com/selfware/selfware/jepsen-lite/check"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/jepsen-lite/nemesis"
)

func TestRunsWithLoads(t *testing.T) {
	for _, tt := range []struct{ args, refusal string }{
		{"--workload exclusive --nemesis cpu-hog,start-storm,fork-storm,disk-flood --repeat 10 --hold 6s", ""},
		{"--workload ports --nemesis cpu-hog:leader", ""},
		{"--workload exclusive --nemesis cpu-hog,kill-node", "cannot share a run"},
		{"--workload exclusive --nemesis cpu-hog+kill-node", "cannot do cpu-hog with another"},
		{"--workload group --nemesis cpu-hog", "disturbs the cluster by itself"},
		{"--workload churn --nemesis cpu-hog", "disturbs the cluster by itself"},
		{"--workload exclusive --nemesis cpu-hog --load-percent 0", "between 1 and 1000"},
		{"--workload exclusive --nemesis cpu-hog --repeat -1", "must not be negative"},
	} {
		o, err := parseRunOptions(strings.Fields(tt.args + " --dir out"))
		if (err == nil) != (tt.refusal == "") || err != nil && !strings.Contains(err.Error(), tt.refusal) {
			t.Errorf("%s: %v, want %q", tt.args, err, tt.refusal)
		}
		if err != nil {
			continue
		}
		checkers := (&tester{options: o}).checkerNames()
		if !slices.Contains(checkers, "undisturbed") || !slices.Contains(checkers, "nofalsedeath") {
			t.Errorf("%s has the checkers %v", tt.args, checkers)
		}
		if got := o.labConfig().RealDisk; got != strings.Contains(tt.args, "disk-flood") {
			t.Errorf("%s: RealDisk is %v", tt.args, got)
		}
	}
}

func TestDiskDoesNotSelectTheFlood(t *testing.T) {
	disks, err := parseSingleNemesis("disk")
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range disks.choices {
		if n.Name() == "disk-flood" {
			t.Error("disk stands for disk-flood")
		}
	}
}

// TestLoadRun puts a processor hog on the leader. It would starve other tests, so only the hunt for seeded bugs runs it.
func TestLoadRun(t *testing.T) {
	if _, hunted := os.LookupEnv(bug.Variable); !hunted {
		t.Skip("needs the machine to itself: run make bugs or make test-load")
	}
	gate(t, buildNode(t), "exclusive", "cpu-hog:leader", "lan", "60s", 1, "--nodes", "3", "--repeat", "3", "--hold", "10s")
}

// unansweredLoad is a load that the cluster does not apply.
type unansweredLoad struct{ nemesis.Nemesis }

func (unansweredLoad) Name() string { return "cpu-hog" }

func (unansweredLoad) Inject(context.Context, lab.Lab, *rand.Rand, nemesis.Target) (nemesis.Fault, error) {
	return nil, errors.New("no leader answers")
}

func TestUnansweredLoadIsAFinding(t *testing.T) {
	dir := t.TempDir()
	faults, err := history.Create[history.Fault](dir, history.FileFaults)
	if err != nil {
		t.Fatal(err)
	}
	load := nemesisChoice{name: "cpu-hog", choices: []nemesis.Nemesis{unansweredLoad{}}}
	err = (&tester{faults: faults}).injectAndHeal(t.Context(), load, rand.New(rand.NewPCG(1, 1)), 0)
	if !errors.Is(err, errLoadFailed) {
		t.Errorf("the run ends without a verdict: %v", err)
	}
	if err := faults.Close(); err != nil {
		t.Fatal(err)
	}
	var in check.Input
	if in.Faults, err = history.Load[history.Fault](dir, history.FileFaults); err != nil {
		t.Fatal(err)
	}
	checker, _ := check.Find("undisturbed")
	if found := checker.Check(&in).Findings; !strings.Contains(strings.Join(found, "\n"), "no leader answers") {
		t.Errorf("found %q", found)
	}
}

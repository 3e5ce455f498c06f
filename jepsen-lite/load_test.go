package main

import (
	"slices"
	"strings"
	"testing"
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

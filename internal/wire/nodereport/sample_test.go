package nodereport

import (
	"encoding/json"
	"testing"
)

// TestChildUsageKeepsItsBytes: nodes of version 0.9 send and read this JSON.
func TestChildUsageKeepsItsBytes(t *testing.T) {
	const sent = `{"path":"shop/web","started":"2026-01-01T00:00:00Z","cpu":1,"cpu_seconds":2,"cpu_limit":3,"throttled_seconds":4,` +
		`"memory":5,"memory_peak":6,"memory_limit":7,"processes":8,"tasks":9,"task_limit":10,"not_enforced":"a","not_ready":"b",` +
		`"ready_until":"2026-01-02T00:00:00Z","closed_port":"c","closed_since":"2026-01-03T00:00:00Z","has_listened":true,"waiting":"d"}`
	var c ChildUsage
	if err := json.Unmarshal([]byte(sent), &c); err != nil {
		t.Fatal(err)
	}
	if got, err := json.Marshal(c); err != nil || string(got) != sent {
		t.Errorf("got  %s, %v\nwant %s", got, err, sent)
	}
}

func TestNotable(t *testing.T) {
	for c, want := range map[ChildUsage]bool{
		{Memory: 79, MemoryLimit: 100, Tasks: 7, TaskLimit: 10}: false,
		{Memory: 80, MemoryLimit: 100}:                          true,
		{Tasks: 8, TaskLimit: 10}:                               true,
		{NotEnforced: "no cgroup"}:                              true,
		{NotReady: "status 503"}:                                true,
		{Waiting: "fetching its files"}:                         true,
	} {
		if c.Notable() != want {
			t.Errorf("Notable is not %v for %+v", want, c)
		}
	}
}

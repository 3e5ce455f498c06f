package compat

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
)

// This file checks the tree of window.yaml, whose worker has used two of its three restarts.

func checkRestartWindow(s stored) {
	s.waitForRestartsUsed(2)
	s.checkPlanIsEmpty("window.yaml")
}

// useUpRestartWindow checks that the stored restarts count: one more crash is restarted, and the next one exceeds the
// limit. Then the tree of version 0.8 fails, and the worker of a later version waits for a retry. The check is not for the data
// of version 0.1, whose nodes report no clean stop, so that the last restart stays reserved.
func useUpRestartWindow(s stored) {
	for used := 2; used <= 3; used++ {
		if err := syscall.Kill(s.waitForRestartsUsed(used).PID, syscall.SIGKILL); err != nil {
			s.T.Fatal(err)
		}
	}
	s.Wait("the restart limit", func(status apitype.Status) string {
		for _, t := range status.Trees {
			if t.Name == "window" && t.Status == "failed" {
				return ""
			}
		}
		if worker := lab.Workers(status)["window/worker"]; !strings.Contains(worker.Reason, "on_exhausted: retry_after") {
			return fmt.Sprintf("the worker is %+v", worker)
		}
		return ""
	})
}

// waitForRestartsUsed waits until the worker has a process, and so many restarts in its window.
func (s stored) waitForRestartsUsed(used int) (worker apitype.ChildStatus) {
	s.T.Helper()
	s.Wait("the restart window", func(status apitype.Status) string {
		worker = lab.Workers(status)["window/worker"]
		if window := worker.Budget; window.Used != used || window.Max != 3 || window.Period != 24*time.Hour {
			return fmt.Sprintf("it is %v, want %d of 3 in 24h", window, used)
		}
		if worker.Status != "running" {
			return "the worker is " + string(worker.Status)
		}
		// Until the node has reported, the pid is from the stored data, and may belong to any process of this machine.
		process, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", worker.PID))
		if !strings.Contains(string(process), fmt.Sprintf("(sleep) S %d ", s.Node(worker.Node).PID())) {
			return fmt.Sprintf("the keeper of %s has no worker with the pid %d", worker.Node, worker.PID)
		}
		return ""
	})
	return worker
}

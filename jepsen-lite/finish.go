package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
	"github.com/selfware/selfware/jepsen-lite/offline"
)

// dataDir is the subfolder of a run that holds the copies of the nodes' disks.
const dataDir = "data"

// collectResults does the final reads, kills the nodes, reads their disks and closes the run's files.
func (t *tester) collectResults(ctx context.Context) error {
	if err := t.clients.Final(ctx); err != nil {
		t.logf("%v", err) // the checkers report the missing reads
	}
	t.waitForEqualHashes(ctx)
	voters := t.fetchVoters(ctx)
	for _, n := range t.lab.Nodes() {
		t.run.Nodes = append(t.run.Nodes, n.Name())
	}
	t.run.Killed = history.Now()
	if err := t.killAllNodes(); err != nil {
		return err
	}
	log, err := t.copyAndReadDisks(voters)
	if err != nil {
		return err
	}
	return errors.Join(
		t.ops.Close(), t.faults.Close(), t.seen.Close(), t.samples.Close(), t.probes.Close(), t.ports.Close(), t.witness.Close(),
		history.Save(t.dir, history.FileLog, log), history.Save(t.dir, history.FileRun, t.run),
	)
}

// killAllNodes kills the nodes concurrently, because any that still ran would keep writing.
func (t *tester) killAllNodes() error {
	nodes := t.lab.Nodes()
	errs := make([]error, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		if _, err := n.Keeper(); err == nil { // else it is down
			all.Go(func() { errs[i] = n.Kill() })
		}
	}
	all.Wait()
	return errors.Join(errs...)
}

// fetchVoters returns the nodes that store the log; the others only run children. It returns nil if no
// node responds.
func (t *tester) fetchVoters(ctx context.Context) map[string]bool {
	s, err := lab.Status(ctx, t.lab)
	if err != nil {
		t.logf("%v", err)
		return nil
	}
	voters := make(map[string]bool)
	for _, n := range s.Nodes {
		if n.Voter {
			voters[n.Name] = true
		}
	}
	return voters
}

// copyAndReadDisks copies the raft folders of the voters and reads the copies.
func (t *tester) copyAndReadDisks(voters map[string]bool) (history.Log, error) {
	dirs := make(map[string]string)
	for _, n := range t.lab.Nodes() {
		if n.Left() || voters != nil && !voters[n.Name()] {
			continue
		}
		to := filepath.Join(t.dir, dataDir, n.Name())
		if err := os.CopyFS(to, os.DirFS(filepath.Join(n.DataDir(), "raft"))); err != nil {
			return history.Log{}, fmt.Errorf("cannot copy the disk of %s: %w", n.Name(), err)
		}
		dirs[n.Name()] = to
	}
	var earlier []string
	if m := t.lab.Machines(); m != nil {
		earlier = m.Earlier()
	}
	return offline.Read(dirs, earlier...)
}

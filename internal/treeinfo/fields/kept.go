package fields

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file has the rules for the settings that only an administrator may choose, but that a scoped caller may keep. Without
// that, the caller could not deploy such a tree at all.

// keptSettings are those settings in the current file. Backups and mirrors belong to a volume, whichever child lists it.
type keptSettings struct {
	backups   map[string]*tree.Backup
	mirrors   map[string]reservedSpace
	published map[publishedPort]bool
	workers   map[string]*tree.ChildSpec // by path
}

// reservedSpace is what the mirrors of one entry of `volumes` take.
type reservedSpace struct {
	size  int64
	count int
}

func reservedSpaceOf(worker *tree.ChildSpec, v tree.Volume) reservedSpace {
	if v.Shared {
		return reservedSpace{worker.Program.Mirror, 1}
	}
	return reservedSpace{worker.Program.Mirror, mostInstances(worker)}
}

func mostInstances(worker *tree.ChildSpec) int {
	if worker.Pool != nil {
		return worker.Pool.Max
	}
	return max(1, worker.Replicas)
}

// publishedPort is a range of ports that the nodes open for a child. It has only the child's id, so that the child can get
// another supervisor.
type publishedPort struct {
	child        string
	protocol     tree.Protocol
	first, count int
}

func publishedPortOf(worker *tree.ChildSpec, port tree.Port) publishedPort {
	published := publishedPort{path.Base(worker.ID), port.Protocol, port.Publish, 1}
	if port.Each {
		published.count = mostInstances(worker)
	}
	return published
}

func findKeptSettings(current *tree.Spec) keptSettings {
	if current == nil {
		return keptSettings{}
	}
	workers := workersIn(current.Name, current.Children)
	kept := keptSettings{current.BackupsByVolume(), make(map[string]reservedSpace), make(map[publishedPort]bool), maps.Collect(workers)}
	for _, worker := range workers {
		for _, v := range worker.Program.Volumes {
			kept.mirrors[v.Name] = reservedSpaceOf(worker, v)
		}
		for _, port := range worker.Program.Ports {
			kept.published[publishedPortOf(worker, port)] = true
		}
	}
	return kept
}

func checkReservations(w scopedWorker) string {
	was, now := cmp.Or(w.kept.workers[w.path], new(tree.ChildSpec)), w.child
	hasMoreInstances := mostInstances(now) > mostInstances(was) || now.EachNode != was.EachNode
	if hasMoreInstances {
		was = new(tree.ChildSpec)
	}
	if now.Placement.CPU <= was.Placement.CPU && now.Placement.Memory <= was.Placement.Memory {
		return ""
	}
	return "reserves more `cpu` or `memory` (`mem_reservation` in Compose) than an administrator has given it, " +
		"which can leave no room for other trees (`limits` is allowed)"
}

func checkMirror(w scopedWorker) string {
	for _, v := range w.Volumes {
		was, now := w.kept.mirrors[v.Name], reservedSpaceOf(w.child, v)
		if now.size > 0 && (now.size != was.size || now.count > was.count) {
			return fmt.Sprintf("has mirror for the volume %s with a new size or more instances, which reserves space on two nodes", v.Name)
		}
	}
	return ""
}

func checkBackup(w scopedWorker) string {
	if w.child.Backup == nil {
		return ""
	}
	var current []*tree.Backup
	for _, v := range w.Volumes {
		if b := w.kept.backups[v.Name]; b != nil && !slices.Contains(current, b) {
			current = append(current, b)
		}
	}
	if len(current) == 0 {
		return compareBackups(&tree.Backup{}, w.child.Backup)
	}
	for _, was := range current {
		if why := compareBackups(was, w.child.Backup); why != "" {
			return why
		}
	}
	return ""
}

func compareBackups(was, now *tree.Backup) string {
	usesRestic := now.To != "" || len(now.Env)+len(now.SecretEnv) > 0
	switch {
	case usesRestic && (now.To != was.To || !maps.Equal(now.Env, was.Env) || !maps.Equal(now.SecretEnv, was.SecretEnv)):
		return "adds or changes `backup.to` or `backup.env`, with which restic can run commands with the node's own rights"
	case now.Keep > 0 && (was.Keep == 0 || now.Keep < was.Keep):
		return "shortens `backup.keep`, which would delete snapshots in an administrator's repository"
	case now.To != "" && now.NoCheck != was.NoCheck:
		return "changes `backup.check`, which decides whether an administrator's repository is checked"
	case now.MaxPause > tree.DefaultMaxPause && now.MaxPause != was.MaxPause:
		return fmt.Sprintf("has a new `backup.max_pause` above %s, which would let a backup take more of the node's disk", tree.DefaultMaxPause)
	}
	return ""
}

package risk

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/tree"
)

// This file compares the writers of shared volumes.

// addSeveralWriters lists the volumes of a Compose service that get several writers. A tree file asks for that with `shared`. A new
// volume has no data that they could corrupt.
func (l *comparer) addSeveralWriters(name string) {
	old, now := l.runningWorker(name), l.after[name]
	for _, v := range now.Program.Volumes {
		if !l.IsCompose || !hasSeveralWriters(now, v.Name) || hasSeveralWriters(old, v.Name) {
			continue
		}
		add := l.risks.AddMild
		if l.volumeExists[v.Name] {
			add = l.risks.AddHarmful
		}
		add(SeveralWriters, "several processes of "+name+" begin to share the writable volume "+v.Name+", which is fine for uploads, "+
			"but would corrupt a database", "remove `replicas`, `scale` and `start_first` from "+name)
	}
}

// hasSeveralWriters reports whether two processes of a worker may write to a volume at once, if only during an update.
func hasSeveralWriters(c *tree.ChildSpec, volume string) bool {
	if c == nil || !c.Many() || c.Replicas == 1 && c.Update != nil && c.Update.Order == tree.StopFirst {
		return false
	}
	return writesToShared(c, volume)
}

func writesToShared(c *tree.ChildSpec, volume string) bool {
	return slices.ContainsFunc(c.Program.Volumes, func(v tree.Volume) bool { return v.Name == volume && v.Shared && !v.ReadOnly })
}

// addChangedWriter lists the existing shared volumes whose writer names another user. The command can read images, so it also
// notices a user that comes from there.
func (l *comparer) addChangedWriter(name string) {
	old, now := l.runningWorker(name), l.after[name]
	if old == nil || old.Program.User == now.Program.User || isRoot(now.Program.User) {
		return
	}
	for _, v := range now.Program.Volumes {
		if writesToShared(old, v.Name) && writesToShared(now, v.Name) && l.volumeExists[v.Name] {
			l.risks.AddUserChange(now.ID, v.Name, now.Program.User, fmt.Sprintf("%s writes to the shared volume %s, and its user changes to %s, "+
				"which can lock it or other writers out of their files there", name, v.Name, now.Program.User), "keep its user")
		}
	}
}

// AddUserChange adds the risk that the worker with an id writes to a shared volume as another user. user is its new key user, which
// may be empty.
func (l *List) AddUserChange(id, volume, user, change, remedy string) {
	l.AddHarmfulAbout(VolumeUser, id+" "+volume+" "+user, change, remedy)
}

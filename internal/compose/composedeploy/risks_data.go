package composedeploy

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/schedule"
	"github.com/selfware/selfware/tree"
)

// This file compares the data that services can reach before and after a deploy, and how that data is protected.

// place is where the files at a path in a container are kept. It is the zero value if they do not outlive the process.
type place struct {
	volume string // "" for a folder of the machine
	path   string // absolute, inside the volume or on the machine
}

func (p place) String() string {
	if p.volume == "" {
		return "the machine's " + p.path
	}
	return "the volume " + p.volume
}

// mountTable has the place for each path at which a container has a volume, a mount or a scratch folder.
type mountTable map[string]place

// newMountTable returns the table of a worker, which may be nil.
func newMountTable(c *tree.ChildSpec) mountTable {
	table := make(mountTable)
	if c == nil || c.Program.Container == nil {
		return table
	}
	for _, target := range c.Program.Container.Scratch {
		table[target] = place{}
	}
	for _, m := range c.Program.Container.Mounts {
		table[m.Path] = place{}
		if !m.ReadOnly {
			table[m.Path] = place{path: m.Host}
		}
	}
	for _, v := range c.Program.Volumes {
		table[v.Path] = place{v.Name, "/" + v.Subfolder}
	}
	return table
}

// findPlace returns the place of any absolute path in the container.
func (t mountTable) findPlace(target string) place {
	if found, isMounted := t[target]; isMounted || target == "/" {
		return found
	}
	return t.findCoveredPlace(target)
}

// findCoveredPlace is like findPlace, but looks behind a mount at target itself.
func (t mountTable) findCoveredPlace(target string) place {
	found := t.findPlace(path.Dir(target))
	if found.path != "" {
		found.path = path.Join(found.path, path.Base(target))
	}
	return found
}

// addUnreachableData lists the paths at which a service no longer finds its data, and the new mounts inside existing volumes.
func (l *riskList) addUnreachableData(old, now *tree.ChildSpec) {
	before, after := newMountTable(old), newMountTable(now)
	for _, target := range slices.Sorted(maps.Keys(before)) {
		was := before[target]
		isPartOfOuter := was == before.findCoveredPlace(target)
		if was.path != "" && !isPartOfOuter && after.findPlace(target) != was {
			l.add(fmt.Sprintf("%s no longer has %v at %s, so it cannot read that data there", now.ID, was, target),
				"keep that mount in the volumes of "+now.ID)
		}
	}
	for _, target := range slices.Sorted(maps.Keys(after)) {
		hidden := after.findCoveredPlace(target)
		if hidden.path == "" || hidden == after[target] {
			continue
		}
		isShipped := composedata.HasMountAt(now.Program.Container.Mounts, target)
		if hidden == before.findPlace(target) || isShipped && l.mayHaveVisibleData(hidden) {
			l.add(fmt.Sprintf("a new mount at %s of %s hides what %v has there", target, now.ID, hidden),
				"remove that path from volumes, tmpfs, configs or "+composedata.Extension+", or else from git")
		}
	}
}

// mayHaveVisibleData reports whether a place is in a volume that exists, and no running service has a mount on top of it.
func (l *riskList) mayHaveVisibleData(p place) bool {
	for _, c := range indexWorkers(l.Running.Children) {
		table := newMountTable(c)
		for target := range table {
			if table[target] != p && table.findCoveredPlace(target) == p {
				return false
			}
		}
	}
	return slices.Contains(listVolumes(l.Running), p.volume) || slices.Contains(l.Volumes, l.Next.Name+"/"+p.volume)
}

// addUnusedVolumes lists the restored or imported volumes that a first deploy ignores while it creates an empty volume. The
// tree that they come from may have kept an earlier name for them. For later deploys, CheckVolumes refuses that.
func (l *riskList) addUnusedVolumes() {
	used, prefix := listVolumes(l.Next), l.Next.Name+"/"
	created := slices.DeleteFunc(slices.Clone(used), func(name string) bool { return slices.Contains(l.Volumes, prefix+name) })
	if len(l.Running.Children) > 0 || len(created) == 0 {
		return
	}
	for _, fullName := range l.Volumes {
		name, isOfTree := strings.CutPrefix(fullName, prefix)
		name, _, _ = strings.Cut(name, "/")
		if isOfTree && !slices.Contains(used, name) {
			l.add("the data in the volume "+name+" is left unused, while "+textutil.AndList(created)+" will start empty",
				"add `\""+name+":PATH\"` to the volumes of each service that needs it, in a further Compose file")
		}
	}
}

// addSplitVolumes lists the volumes of which replicas begin, or cease, to have one each.
func (l *riskList) addSplitVolumes(old, now *tree.ChildSpec) {
	for _, v := range now.Program.Volumes {
		switch before, after := countVolumes(old, v.Name), countVolumes(now, v.Name); {
		case before == 1 && after > 1:
			remedy := adviseSetting(now.ID, formatSharedVolumes(v))
			if isDatabase(now.Program) {
				remedy = "remove `replicas` and `scale` from " + now.ID
			}
			l.add(fmt.Sprintf("each replica of %s gets a volume of its own at %s, and only the first has the data of the volume %s",
				now.ID, v.Path, v.Name), remedy)
		case after < before:
			l.add(fmt.Sprintf("%s no longer uses all of the volumes %s, of which each replica has one", now.ID, v.Name),
				"keep its replicas, and do not share that volume")
		}
	}
}

// countVolumes returns how many volumes of this name a worker uses, which may be nil. each_node counts as two.
func countVolumes(c *tree.ChildSpec, name string) int {
	switch {
	case c == nil || !hasVolume(c.Program, name):
		return 0
	case slices.ContainsFunc(c.Program.Volumes, func(v tree.Volume) bool { return v.Name == name && v.Shared }):
		return 1
	case c.EachNode:
		return 2
	}
	return max(c.Replicas, 1)
}

func (l *riskList) addSharedVolumes(old, now *tree.ChildSpec) {
	for _, v := range now.Program.Volumes {
		if hasSeveralWriters(now, v.Name) && !hasSeveralWriters(old, v.Name) {
			l.add("several processes of "+now.ID+" begin to share the writable volume "+v.Name+", which is fine for uploads, "+
				"but would corrupt a database",
				"remove `replicas`, `scale` and `start_first` from "+now.ID)
		}
	}
}

// hasSeveralWriters reports whether two processes of a worker may write to a volume at once, if only during an update.
func hasSeveralWriters(c *tree.ChildSpec, volume string) bool {
	if c == nil || !c.Many() || c.Replicas == 1 && c.Update != nil && c.Update.Order == tree.StopFirst {
		return false
	}
	return slices.ContainsFunc(c.Program.Volumes, func(v tree.Volume) bool { return v.Name == volume && v.Shared && !v.ReadOnly })
}

// addLostCopies lists the mirrors and backups that end. It compares volumes, because another service may take them over.
func (l *riskList) addLostCopies(old, now *tree.ChildSpec) {
	advise := func(volume, setting string) string {
		if now == nil || !hasVolume(now.Program, volume) {
			return "keep that volume in a service with `x-selfware: {" + setting + "}`"
		}
		return adviseSetting(old.ID, setting)
	}
	for _, v := range old.Program.Volumes {
		mirrors := func(c tree.ChildSpec) bool { return c.Program.Mirror != 0 && hasVolume(c.Program, v.Name) }
		if old.Program.Mirror != 0 && !slices.ContainsFunc(l.Next.Children, mirrors) {
			l.add("the volume "+v.Name+" loses its mirror", advise(v.Name, fmt.Sprintf("mirror: %dMiB", old.Program.Mirror>>20)))
		}
	}
	if old.Backup == nil {
		return
	}
	before, after := l.Running.BackupsByVolume(), l.Next.BackupsByVolume()
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if before[name] == old.Backup && after[name] == nil { // the address of the repository is not quoted, since it may have a password
			l.add("the backups of the volume "+name+" end", advise(name, fmt.Sprintf("backup: {schedule: %q}", old.Backup.Schedule))+
				", with any further keys of backup from `selfware-node tree "+l.Next.Name+" --file`")
		} else if before[name] == old.Backup && old.Backup.To != "" && after[name].To == "" {
			l.add("the backups of the volume "+name+" no longer go to a repository",
				"keep `to` and `env` in its backup, as in `selfware-node tree "+l.Next.Name+" --file`")
		} else if before[name] == old.Backup && old.Backup.Schedule != schedule.Manual && after[name].Schedule == schedule.Manual {
			l.add("the backups of the volume "+name+" no longer run by themselves",
				fmt.Sprintf("keep `schedule: %q` in its backup", old.Backup.Schedule))
		}
	}
}

func hasVolume(p *tree.Program, name string) bool {
	return slices.ContainsFunc(p.Volumes, func(v tree.Volume) bool { return v.Name == name })
}

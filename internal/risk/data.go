package risk

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/tree"
)

// This file compares the data that workers can reach before and after a deploy.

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

// addUnreachableData lists the data that a worker which stays no longer finds, or no longer finds at its path.
func (l *comparer) addUnreachableData(name string) {
	old, now := l.runningWorker(name), l.after[name]
	if old == nil {
		return
	}
	if old.Program.Container == nil || now.Program.Container == nil {
		l.addLostVolumes(name, old.Program, now.Program)
		return
	}
	before, after := newMountTable(old), newMountTable(now)
	for _, target := range slices.Sorted(maps.Keys(before)) {
		was := before[target]
		isPartOfOuter := was == before.findCoveredPlace(target)
		if l.mayHaveData(was) && !isPartOfOuter && after.findPlace(target) != was {
			l.risks.AddHarmful(DataUnreachable, fmt.Sprintf("%s no longer has %v at %s, so it cannot read that data there", name, was, target),
				"keep that mount in the volumes of "+name)
		}
	}
}

// addFilledPaths lists the paths that keep their text, but in which $(SELFWARE_INSTANCE) begins or ceases to be filled in. Version
// 0.9 took such a path literally.
func (l *comparer) addFilledPaths(name string) {
	old, now := l.runningWorker(name), l.after[name]
	if old == nil || old.Program.FillsInstance == now.Program.FillsInstance {
		return
	}
	kept := expand.ListInstancePaths(now.Program)
	for _, filled := range expand.ListInstancePaths(old.Program) {
		switch {
		case !slices.Contains(kept, filled):
		case now.Program.FillsInstance:
			l.risks.AddHarmful(DataUnreachable, "the instances of "+name+" have shared the literal path "+filled+", and each gets its own, without that data",
				"write `$$("+tree.EnvInstance+")` to keep the path until you have divided the data")
		default:
			l.risks.AddHarmful(DataUnreachable, "the instances of "+name+" lose their own paths, and begin to share the literal path "+filled,
				"keep `$("+tree.EnvInstance+")` in the path")
		}
	}
}

func (l *comparer) mayHaveData(p place) bool {
	return p.path != "" && (p.volume == "" || l.volumeExists[p.volume])
}

// addLostVolumes is addUnreachableData for a worker that has no image, in one revision or in both.
func (l *comparer) addLostVolumes(name string, old, now *tree.Program) {
	for _, v := range old.Volumes {
		i := slices.IndexFunc(now.Volumes, func(other tree.Volume) bool { return other.Name == v.Name })
		isInFiles := v.Path != "" && old.Container == nil && now.Container == nil
		switch {
		case !l.volumeExists[v.Name]:
		case i < 0:
			l.risks.AddHarmful(DataUnreachable, name+" no longer has the volume "+v.Name+", so it cannot read that data",
				"keep `"+v.Name+"` in the volumes of "+name)
		case isInFiles && now.Volumes[i].Path != v.Path:
			l.risks.AddHarmful(DataUnreachable, name+" no longer has the volume "+v.Name+" at "+v.Path+", so it cannot read that data there",
				"keep that path in the volumes of "+name)
		}
	}
}

// addHiddenData lists the new mounts of a container inside existing volumes.
func (l *comparer) addHiddenData(name string) {
	now := l.after[name]
	before, after := newMountTable(l.runningWorker(name)), newMountTable(now)
	for _, target := range slices.Sorted(maps.Keys(after)) {
		hidden := after.findCoveredPlace(target)
		if !l.mayHaveData(hidden) || hidden == after[target] {
			continue
		}
		isShipped := slices.ContainsFunc(now.Program.Container.Mounts, func(m tree.Mount) bool { return m.Path == target })
		if hidden == before.findPlace(target) || isShipped && hidden.volume != "" && !l.isCoveredAlready(hidden) {
			l.risks.AddHarmful(DataUnreachable, fmt.Sprintf("a new mount at %s of %s hides what %v has there", target, name, hidden), l.advice.AdviseUncovering())
		}
	}
}

// isCoveredAlready reports whether a running worker has a mount on top of a place.
func (l *comparer) isCoveredAlready(p place) bool {
	for _, c := range l.before {
		table := newMountTable(c)
		for target := range table {
			if table[target] != p && table.findCoveredPlace(target) == p {
				return true
			}
		}
	}
	return false
}

// addUnusedVolumes lists the volumes that a deploy leaves unused while it creates an empty volume, as after the renaming of a
// worker and its volume. A first deploy answers for all volumes under the tree's name, because they were restored or imported.
func (l *comparer) addUnusedVolumes() {
	used, usedBefore := listVolumes(l.after), listVolumes(l.before)
	created := slices.DeleteFunc(slices.Clone(used), func(name string) bool { return l.volumeExists[name] || slices.Contains(usedBefore, name) })
	if len(created) == 0 {
		return
	}
	removed := maps.Clone(l.before)
	maps.DeleteFunc(removed, func(name string, _ *tree.ChildSpec) bool { return l.after[name] != nil })
	for _, name := range l.renamed { // addUnreachableData lists what they lose
		delete(removed, name)
	}
	ofRemoved := listVolumes(removed)
	for _, fullName := range l.Volumes {
		name, isOfTree := strings.CutPrefix(fullName, l.Next.Name+"/")
		name, _, _ = strings.Cut(name, "/")
		if isOfTree && !slices.Contains(used, name) && (len(l.before) == 0 || slices.Contains(ofRemoved, name)) {
			l.risks.AddHarmful(VolumeUnused, "the data in the volume "+name+" is left unused, while "+textutil.AndList(created)+" will start empty",
				l.advice.AdviseMounting(name))
		}
	}
}

// addChangedVolumeNames lists the existing volumes whose recorded name changes. Under Docker, that would select other data.
func (l *comparer) addChangedVolumeNames() {
	for _, volume := range listVolumes(l.after) {
		old, now := l.Running.VolumeNames[volume], l.Next.VolumeNames[volume]
		if old != "" && now != "" && old != now && l.volumeExists[volume] {
			l.risks.AddHarmful(VolumeName, fmt.Sprintf("the volume %s gets the name %q, but keeps the data of %q", volume, textutil.Shorten(now, 100), textutil.Shorten(old, 100)),
				"restore its previous `name`; for other data, give the volume another key than "+volume+", and fill it with `selfware-node volumes import VOLUME FILE`")
		}
	}
}

// listVolumes returns the names of the volumes of some workers, sorted.
func listVolumes(workers map[string]*tree.ChildSpec) (names []string) {
	for _, w := range workers {
		for _, v := range w.Program.Volumes {
			names = append(names, v.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// addSplitVolumes lists the volumes of which the instances of a worker begin, or cease, to have one each.
func (l *comparer) addSplitVolumes(name string) {
	now := l.after[name]
	for _, v := range now.Program.Volumes {
		old := l.runningWorker(name)
		if old == nil && l.volumeExists[v.Name] {
			old = l.findOnlyUser(v.Name) // the volume may come from a worker that stays
		}
		switch before, after := countVolumes(old, v.Name), countVolumes(now, v.Name); {
		case before > 0 && now.IsNamedPool() && !old.IsNamedPool() && !v.Shared && l.volumeExists[v.Name]:
			l.risks.AddHarmful(VolumeSplit, fmt.Sprintf("each name in %s gets an empty volume of its own, and none has the data of the volume %s", name, v.Name),
				"keep "+name+" as it is, and give the named pool another id and another volume")
		case before == after || before == 0 || !l.volumeExists[v.Name]:
		case before == 1:
			l.risks.AddHarmful(VolumeSplit, fmt.Sprintf("each replica of %s gets a volume of its own, and only the first has the data of the volume %s",
				name, v.Name), l.advice.AdviseOneVolume(name, now.Program, v))
		case after < before && (after == 1 || old.Replicas > 0 && now.Replicas > 0):
			l.risks.AddHarmful(VolumeSplit, fmt.Sprintf("%s no longer uses all of the volumes %s, of which each replica has one", name, v.Name),
				"keep its replicas, and do not share that volume")
		}
	}
}

// findOnlyUser returns the running worker that has a volume without sharing it, or nil.
func (l *comparer) findOnlyUser(volume string) *tree.ChildSpec {
	for _, w := range l.before {
		if slices.ContainsFunc(w.Program.Volumes, func(v tree.Volume) bool { return v.Name == volume && !v.Shared }) {
			return w
		}
	}
	return nil
}

// countVolumes returns how many volumes of this name a worker uses, which may be nil. The file does not fix the size of a
// pool or of each_node, so those count as two.
func countVolumes(c *tree.ChildSpec, name string) int {
	switch {
	case c == nil || !c.Program.HasVolume(name):
		return 0
	case slices.ContainsFunc(c.Program.Volumes, func(v tree.Volume) bool { return v.Name == name && v.Shared }):
		return 1
	case c.EachNode, c.Pool != nil && c.Pool.Max > 1, c.IsNamedPool():
		return 2
	}
	return max(c.Replicas, 1)
}

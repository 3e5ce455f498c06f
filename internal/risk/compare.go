package risk

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// Comparison is the input of Compare.
type Comparison struct {
	// Running has no children before the first deploy.
	Running, Next tree.Spec
	// Volumes has the full names of the volumes that exist, even if Running does not use them.
	Volumes []string
	// LostPorts is as in apitype.Plan.
	LostPorts map[string][]string
	// IsCompose is set for a Compose project. Its file is often written for a laptop, so more of what it opens is a risk.
	IsCompose bool
}

// HasVolume reports whether the tree's volume of this name exists, for any instance.
func (c Comparison) HasVolume(name string) bool { return c.indexVolumes()[name] }

// indexVolumes returns the names that the tree's file has for its existing volumes, such as cache for shop/cache/2.
func (c Comparison) indexVolumes() map[string]bool {
	exists, prefix := make(map[string]bool), c.Next.Name+"/"
	for _, fullName := range c.Volumes {
		if rest, isOfTree := strings.CutPrefix(fullName, prefix); isOfTree {
			name, _, _ := strings.Cut(rest, "/")
			exists[name] = true
		}
	}
	return exists
}

// Compare returns what Next takes away from Running, or opens. The list is empty for an everyday deploy.
func Compare(c Comparison, advice Advisor) List {
	l := newComparer(c, advice)
	names := slices.Sorted(maps.Keys(l.before))
	for _, name := range names {
		if l.after[name] == nil {
			change, remedy := advice.DescribeRemoval(name)
			l.risks.addMildAbout(ChildRemoved, name, change, remedy)
		}
	}
	l.addLostCopies(names)
	l.addUnusedVolumes()
	l.addChangedVolumeNames()
	l.addLostSites()
	for _, port := range slices.Sorted(maps.Keys(c.LostPorts)) {
		l.risks.AddMild(AddressLost, "the port "+port+" goes away, but is used by "+textutil.AndList(c.LostPorts[port]),
			"keep the port and its name, or first change `uses` or `hosts` in the other tree")
	}
	l.addClosedPorts(names)
	for _, name := range slices.Sorted(maps.Keys(l.after)) {
		l.addUnreachableData(name)
		l.addFilledPaths(name)
		l.addHiddenData(name)
		l.addSplitVolumes(name)
		l.addSeveralWriters(name)
		l.addChangedWriter(name)
		l.addLostPin(name)
		l.addLostUser(name)
		l.addOpenedPorts(name)
		l.addBypasses(name)
		l.addOpenedNetworks(name)
		l.addSecretArguments(name)
	}
	l.addExpiringLogs()
	l.addSmallerLogs()
	l.addNewRetries()
	return l.risks
}

// comparer holds the state of one call of Compare.
type comparer struct {
	Comparison
	advice Advisor
	// isAmbiguous has the ids that several workers of one revision have.
	isAmbiguous map[string]bool
	// before and after have the workers of Running and Next, by the result of nameWorker.
	before, after map[string]*tree.ChildSpec
	// volumeExists is the result of indexVolumes.
	volumeExists map[string]bool
	// hasURL is set if either revision has a URL.
	hasURL bool
	// renamed has the name in Running of each worker that has another name in Next.
	renamed map[string]string
	risks   List
}

func newComparer(c Comparison, advice Advisor) *comparer {
	l := &comparer{Comparison: c, advice: advice, isAmbiguous: make(map[string]bool), volumeExists: c.indexVolumes()}
	for _, t := range []tree.Spec{c.Running, c.Next} {
		isSeen := make(map[string]bool)
		t.EachWorker(func(_ string, w *tree.ChildSpec) {
			l.isAmbiguous[w.ID] = l.isAmbiguous[w.ID] || isSeen[w.ID]
			isSeen[w.ID] = true
		})
	}
	l.hasURL = len(c.Running.Routes())+len(c.Next.Routes()) > 0
	l.before, l.after = l.indexWorkers(c.Running), l.indexWorkers(c.Next)
	l.renamed = findRenamedWorkers(l.before, l.after)
	return l
}

// findRenamedWorkers returns comparer.renamed. A new worker replaces a removed worker if it takes over a volume that is not shared,
// or else if it has the same program.
func findRenamedWorkers(before, after map[string]*tree.ChildSpec) map[string]string {
	removed := slices.DeleteFunc(slices.Sorted(maps.Keys(before)), func(name string) bool { return after[name] != nil })
	added := slices.DeleteFunc(slices.Sorted(maps.Keys(after)), func(name string) bool { return before[name] != nil })
	renamed := make(map[string]string)
	for _, isSame := range []func(old, now *tree.Program) bool{takesOverVolume, hasSameProgram} {
		for _, name := range added {
			i := slices.IndexFunc(removed, func(old string) bool { return isSame(before[old].Program, after[name].Program) })
			if i >= 0 && renamed[name] == "" {
				renamed[name] = removed[i]
				removed = slices.Delete(removed, i, i+1)
			}
		}
	}
	return renamed
}

func takesOverVolume(old, now *tree.Program) bool {
	return slices.ContainsFunc(old.Volumes, func(v tree.Volume) bool { return !v.Shared && now.HasVolume(v.Name) })
}

func hasSameProgram(old, now *tree.Program) bool {
	imageOf := func(p *tree.Program) string { return cmp.Or(p.Container, &tree.Container{}).Image }
	return imageOf(old) == imageOf(now) && old.Func == now.Func && slices.Equal(old.Argv, now.Argv)
}

// runningWorker returns the worker of Running that becomes the worker with this name in Next, or nil.
func (l *comparer) runningWorker(name string) *tree.ChildSpec {
	return l.before[cmp.Or(l.renamed[name], name)]
}

// nameWorker returns the id of the worker at a path, so that it stays the same worker under another supervisor. If the id is
// ambiguous, it returns the path.
func (l *comparer) nameWorker(path string) string {
	if id := path[strings.LastIndex(path, "/")+1:]; !l.isAmbiguous[id] {
		return id
	}
	return path
}

func (l *comparer) indexWorkers(t tree.Spec) map[string]*tree.ChildSpec {
	workers := make(map[string]*tree.ChildSpec)
	t.EachWorker(func(path string, w *tree.ChildSpec) { workers[l.nameWorker(path)] = w })
	return workers
}

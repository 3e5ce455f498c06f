package fields

import (
	"slices"

	"github.com/selfware/selfware/tree"
)

// ScopedCaller is a caller with rights for one tree, together with what the rules need to know about the node.
type ScopedCaller struct {
	// User is the user that the caller may run programs as.
	User string
	// APIAddress is the host:port of the node's API.
	APIAddress string
	// HighestUlimit returns the highest value of a ulimit that gives a program nothing that its user lacks.
	HighestUlimit func(name string) uint64
	// Current is the file that the tree has now, or nil. The caller may keep some of its settings; see kept.go.
	Current *tree.Spec
}

// Refusal says why a scoped caller may not apply a file.
type Refusal struct {
	// Path is the path of the tree or the worker, and Reason continues a sentence that begins with Path.
	Path, Reason string
}

// rule limits what a scoped caller may write. Its check returns a Refusal.Reason, or "" if the value is allowed.
type rule struct {
	checkTree   func(*tree.Spec) string
	checkWorker func(scopedWorker) string
	// notForProgram: the values can harm other trees, but give the running program nothing.
	notForProgram bool
}

// scopedWorker is a worker, or the template of a pool, in a file that is being checked.
type scopedWorker struct {
	*tree.Program
	placement tree.Placement
	child     *tree.ChildSpec
	path      string
	kept      keptSettings
	tree      string
	caller    ScopedCaller
}

var (
	anyValue = &rule{}

	// A tree does not restart until the trees that come after it have stopped.
	noAfter = &rule{checkTree: checkAfter, notForProgram: true}

	// How much a tree may take depends on what it has already, so Holdings.CheckShares decides.
	withinShare = &rule{}

	// apart_from works in both directions, and what one tree has reserved no other tree can have.
	apartWithinTree  = &rule{checkWorker: checkApartFrom, notForProgram: true}
	keptReservations = &rule{checkWorker: checkReservations, notForProgram: true}

	// A mirror reserves its whole size on the disks of two nodes.
	keptMirror = &rule{checkWorker: checkMirror, notForProgram: true}

	// A function has no user, so it is refused as well. A container may have any user and group, because they exist only
	// inside it: the machine sees ids that none of its own users has.
	ownUser = &rule{checkWorker: checkUser}

	// For these settings the node uses its own rights.
	noGroup           = &rule{checkWorker: refuseIf("group", func(p *tree.Program) bool { return p.Group != "" && p.Container == nil })}
	noEnvFile         = &rule{checkWorker: refuseIf("env_file", func(p *tree.Program) bool { return p.EnvFile != "" || len(p.MoreEnvFiles) > 0 })}
	noEnvInherit      = &rule{checkWorker: refuseIf("env_inherit", func(p *tree.Program) bool { return len(p.EnvInherit) > 0 })}
	noWatchFiles      = &rule{checkWorker: refuseIf("watch_files", func(p *tree.Program) bool { return len(p.WatchFiles) > 0 })}
	noCapabilities    = &rule{checkWorker: refuseIf("capabilities", hasCapabilities)}
	noPrivilegedHook  = &rule{checkWorker: refuseIf("a privileged hook", (*tree.Program).HasPrivilegedHook)}
	noHostMounts      = &rule{checkWorker: refuseIf("a `host` mount", func(p *tree.Program) bool { return p.Container.HostPaths() != nil })}
	noHostNetwork     = &rule{checkWorker: refuseIf("`network: host`", func(p *tree.Program) bool { return p.Container != nil && p.Container.HostNetwork })}
	inheritedUlimits  = &rule{checkWorker: checkUlimits}
	unprivilegedPorts = &rule{checkWorker: checkPorts}

	defaultWeights = &rule{checkWorker: checkWeights}
	// With any log setting but merge and `to: none`, the node writes somewhere else or keeps more on its disk.
	noLogSettings = &rule{checkWorker: refuseIf("log", hasLogSettings)}
	// The time for stopping holds up a node that stops.
	shortStop     = &rule{checkWorker: checkStopTime, notForProgram: true}
	longIntervals = &rule{checkWorker: checkIntervals, notForProgram: true}
	noCheckOfAPI  = &rule{checkWorker: checkHealthURLs, notForProgram: true}

	plainBackup = &rule{checkWorker: checkBackup, notForProgram: true}
)

// firstRules decides the order of the refusals if a file breaks several rules. A rule of the table that is not
// listed here is checked after these.
var firstRules = []*rule{
	noAfter, apartWithinTree, keptReservations, ownUser, noGroup, noEnvFile, noEnvInherit, noWatchFiles, noCapabilities, inheritedUlimits,
	defaultWeights, noLogSettings, noPrivilegedHook, shortStop, longIntervals, noCheckOfAPI, unprivilegedPorts,
}

// orderedRules returns each rule once, in the order in which the rules are checked.
func orderedRules() []*rule {
	rules := slices.Clone(firstRules)
	for _, f := range All {
		if !slices.Contains(rules, f.scoped) {
			rules = append(rules, f.scoped)
		}
	}
	return rules
}

// CheckFile returns all reasons why the caller may not apply a tree file, or nil.
func (c ScopedCaller) CheckFile(file *tree.Spec) []Refusal {
	return c.checkRules(orderedRules(), file)
}

// CheckProgramRights is like CheckFile, but only refuses a file in which a program gets more than its user has.
func (c ScopedCaller) CheckProgramRights(file *tree.Spec) []Refusal {
	return c.checkRules(slices.DeleteFunc(orderedRules(), func(r *rule) bool { return r.notForProgram }), file)
}

func (c ScopedCaller) checkRules(rules []*rule, file *tree.Spec) (refusals []Refusal) {
	kept := findKeptSettings(c.Current)
	for path, child := range workersIn(file.Name, file.Children) {
		w := scopedWorker{Program: child.Program, placement: child.Placement, child: child, path: path, kept: kept, tree: file.Name, caller: c}
		for _, rule := range rules {
			if rule.checkWorker == nil {
				continue
			}
			if why := rule.checkWorker(w); why != "" {
				refusals = append(refusals, Refusal{path, why})
			}
		}
	}
	for _, rule := range rules {
		if rule.checkTree == nil {
			continue
		}
		if why := rule.checkTree(file); why != "" {
			refusals = append(refusals, Refusal{file.Name, why})
		}
	}
	return refusals
}

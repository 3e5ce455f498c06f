package api

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/tree"
)

// This file says what other requests do to volumes, and above all what they do not do to their data.

// maxNamedVolumes limits how many volumes one sentence names.
const maxNamedVolumes = 10

// nameVolumes returns words such as "the volumes a/x and a/y".
func nameVolumes(names []string) string { return nameWithNoun("volume", names) }

// nameWithNoun is nameVolumes for any noun.
func nameWithNoun(noun string, names []string) string {
	if len(names) == 1 {
		return "the " + noun + " " + names[0]
	}
	if more := len(names) - maxNamedVolumes; more > 0 {
		names = append(slices.Clone(names[:maxNamedVolumes]), fmt.Sprintf("%d more", more))
	}
	return "the " + noun + "s " + textutil.AndList(names)
}

// volumesOfTrees returns the names of the volumes that belong to one of the trees, sorted.
func volumesOfTrees(v fsm.View, trees ...string) (names []string) {
	for _, name := range trees {
		for _, volume := range v.VolumeRecordsOf(name) {
			names = append(names, volume.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// listVolumeUsersAt returns the paths of the workers with volumes at and below a path, sorted.
func listVolumeUsersAt(v fsm.View, top string) (users []string) {
	t := v.Tree(tree.TreeName(top))
	if t == nil {
		return nil
	}
	child, found := t.Find(top)
	if !found {
		return nil
	}
	for c := range child.All() {
		if v.VolumesByPath()[c.Path()] != nil {
			users = append(users, c.Path())
		}
	}
	slices.Sort(users)
	return users
}

// describeKeptData returns a clause that says that the data of unused volumes stays, or "" if there are none.
func describeKeptData(names []string) string {
	if len(names) == 0 {
		return ""
	}
	example := "NAME"
	if len(names) == 1 {
		example = names[0]
	}
	return fmt.Sprintf("the data in %s is kept; `%s` deletes it", nameVolumes(names), cmdline.Format("volumes remove", example))
}

// volumeNote calls describe with the current state.
func (s *Server) volumeNote(describe func(fsm.View) string) (note string) {
	s.cluster.Machine().View(func(v fsm.View) { note = describe(v) })
	return note
}

// deleteNote names the volumes, backups and secrets that remain when trees are deleted. It must be called before the delete.
func (s *Server) deleteNote(trees ...string) string {
	return s.volumeNote(func(v fsm.View) string {
		var clauses, backups, secrets []string
		for _, c := range v.BackupCopies() {
			if slices.Contains(trees, tree.TreeName(c.Volume)) {
				backups = append(backups, c.Name())
			}
		}
		for _, secret := range v.Secrets() {
			if slices.Contains(trees, tree.TreeName(secret.Name)) && !tree.IsEncryptedName(secret.Name) {
				secrets = append(secrets, secret.Name)
			}
		}
		if volumes := volumesOfTrees(v, trees...); len(volumes) > 0 {
			clauses = append(clauses, "the data in "+nameVolumes(volumes)+" is kept")
		}
		if len(backups) > 0 {
			clauses = append(clauses, nameWithNoun("backup", backups)+" will stay")
		}
		if len(secrets) > 0 {
			clauses = append(clauses, nameWithNoun("secret", secrets)+" will stay")
		}
		if len(clauses) > 0 {
			clauses = append(clauses, "`"+cmdline.FormatWithFlags("delete", trees, "--purge")+"` deletes what is left")
		}
		hasRepository := func(set fsm.BackupSet) bool {
			return set.Settings.To != "" && slices.Contains(trees, tree.TreeName(set.Path))
		}
		if slices.ContainsFunc(v.BackupSets(), hasRepository) {
			clauses = append(clauses, "backups in a repository always stay")
		}
		return textutil.JoinClauses(clauses...)
	})
}

// scaleNote names the volumes of the instances that a scale removes, or warns about the separate data of those that it
// adds. It must be called before the scale.
func (s *Server) scaleNote(scale apitype.Scale) string {
	return s.volumeNote(func(v fsm.View) string {
		if t := v.Tree(tree.TreeName(scale.Path)); t != nil {
			current := t.Spec()
			if warnings := separateDataWarnings(v, findWantedVolumes(v, &current, &scale)); len(warnings) > 0 {
				return textutil.JoinClauses(warnings...)
			}
		}
		var left []string
		for _, user := range listVolumeUsersAt(v, scale.Path) {
			number, err := strconv.Atoi(path.Base(user))
			if err == nil && path.Dir(user) == scale.Path && number > scale.Size {
				left = append(left, v.VolumesByPath()[user]...)
			}
		}
		return describeKeptData(slices.DeleteFunc(left, func(name string) bool { return !volumeExists(v, name) || v.VolumeGroup(name).IsShared(name) }))
	})
}

func volumeExists(v fsm.View, name string) bool {
	_, exists := v.Volume(name)
	return exists
}

// rollbackNote says that a rollback leaves the data of a tree as it is.
func (s *Server) rollbackNote(treeName string) string {
	return s.volumeNote(func(v fsm.View) string {
		if names := volumesOfTrees(v, treeName); len(names) > 0 {
			return "the data in " + nameVolumes(names) + " is not rolled back"
		}
		return ""
	})
}

// volumeMove has the volumes that an operator's move will copy, those whose two nodes swap their roles, and those whose move it cancels.
type volumeMove struct {
	copied, mirrored, cancelled []string
	// others are the children outside the path of the move that go along, because they share volumes.
	others []string
}

// predictVolumeMove must be called before the move.
func (s *Server) predictVolumeMove(ask apitype.Ask) (m volumeMove) {
	to := s.nodeID(ask.To)
	s.cluster.Machine().View(func(v fsm.View) {
		seen := make(map[*fsm.VolumeGroup]bool)
		for _, user := range listVolumeUsersAt(v, ask.Path) {
			if c, _ := v.Tree(tree.TreeName(user)).Find(user); c.PerNode() {
				continue
			}
			names, g := v.VolumesByPath()[user], v.VolumeGroupOf(user)
			if seen[g] {
				continue
			}
			if g != nil {
				names, seen[g] = g.Volumes, true
				outside := slices.DeleteFunc(slices.Clone(g.Users), func(other string) bool { return strings.HasPrefix(other+"/", ask.Path+"/") })
				m.others = append(m.others, volumestatus.ChildrenOf(v, outside)...)
			}
			for _, name := range names {
				volume, exists := v.Volume(name)
				switch t, _ := v.TransferOf(name); {
				case t.Kind == fsm.TransferMove && t.From == to:
					m.cancelled = append(m.cancelled, name)
				case exists && volume.Home != to && volume.Mirror.HasImage():
					m.mirrored = append(m.mirrored, name)
				case exists && volume.Home != to:
					m.copied = append(m.copied, name)
				}
			}
		}
	})
	return m
}

// addToAnswer returns the answer to the move, given what it would be without volumes.
func (m volumeMove) addToAnswer(text string, ask apitype.Ask) string {
	switch {
	case len(m.cancelled) > 0:
		return "the move of " + nameVolumes(m.cancelled) + " is cancelled; the data stays on " + ask.To
	case len(m.copied) > 0 && len(m.others) > 0:
		const format = "%s; shared volumes take %s along; the data in %s is being copied, and the children stop only for the last pass"
		return fmt.Sprintf(format, text, textutil.AndList(m.others), nameVolumes(m.copied))
	case len(m.copied) > 0:
		return text + "; the data in " + nameVolumes(m.copied) + " is being copied, and a child stops only for the last pass"
	case len(m.mirrored) > 0:
		if len(m.others) > 0 {
			text += "; shared volumes take " + textutil.AndList(m.others) + " along"
		}
		return text + "; the children keep running until the target has a current copy of " + nameVolumes(m.mirrored)
	}
	return text
}

// separateDataWarnings warns about each child that gets more instances with separate volumes behind one address. That
// suits a cache, but it splits a database.
func separateDataWarnings(v fsm.View, next wantedVolumes) (warnings []string) {
	var before wantedVolumes
	if t := v.Tree(next.tree); t != nil {
		current := t.Spec()
		before = findWantedVolumes(v, &current, nil)
	}
	const format = "warning: each of the %d instances of %s has its own data, and their shared address spreads connections over them, " +
		"so clients may see different data (a database that does not replicate itself needs exactly one instance)"
	for _, child := range sortedKeys(next.behindOneAddress) {
		if count := next.behindOneAddress[child]; count > max(1, before.behindOneAddress[child]) {
			warnings = append(warnings, fmt.Sprintf(format, count, child))
		}
	}
	return warnings
}

// volumeNotes names the volumes that a tree file creates, and those that it no longer uses.
func volumeNotes(v fsm.View, next *tree.Spec) (notes []string) {
	wanted := findWantedVolumes(v, next, nil)
	existing := volumesOfTrees(v, next.Name)
	var created, undeclared, dropped []string
	isNamed, hasData := make(map[string]bool), make(map[string]bool) // by full name, and by declared name
	for _, name := range wanted.names {
		isNamed[name] = true
		if _, coming := v.TransferOf(name); !coming && !volumeExists(v, name) {
			created = append(created, name)
		}
	}
	for _, declared := range wanted.eachNode {
		if !slices.ContainsFunc(existing, func(name string) bool { return declaredName(name) == declared && isPerNode(v, name) }) {
			created = append(created, next.Name+"/"+declared+"/NODE")
		}
	}
	for _, name := range existing {
		hasData[declaredName(name)] = true
		if !wanted.declared[declaredName(name)] {
			undeclared = append(undeclared, name)
		}
		isWanted := isNamed[name] || slices.Contains(wanted.eachNode, declaredName(name)) && isPerNode(v, name)
		if !isWanted && len(v.VolumeUsers(name)) > 0 {
			dropped = append(dropped, name)
		}
	}
	if len(created) > 0 {
		notes = append(notes, nameVolumes(created)+" will be created empty")
	}
	hasNewName := slices.ContainsFunc(created, func(name string) bool { return !hasData[declaredName(name)] })
	switch {
	case hasNewName && len(undeclared) > 0:
		notes = append(notes, "warning: no child will use "+nameVolumes(undeclared)+", whose data is kept; if a name under `volumes` is mistyped, correct it")
	case len(created) > 0 && len(dropped) > 0:
		notes = append(notes, "warning: no child will use "+nameVolumes(dropped)+", whose data is kept, but is not copied to the new volumes")
	case len(dropped) > 0:
		notes = append(notes, describeKeptData(dropped))
	}
	return slices.Concat(notes, mirrorNotes(v, wanted), wanted.backupWarnings, separateDataWarnings(v, wanted), volumesApartWarnings(v, wanted))
}

// volumesApartWarnings warns about each child with a shared volume that cannot start, because its volumes are on
// different nodes. The state machine refuses such a file only if the volumes are in use.
func volumesApartWarnings(v fsm.View, next wantedVolumes) (warnings []string) {
	for _, child := range sortedKeys(next.ofSharers) {
		var first fsm.Volume
		for _, listed := range next.ofSharers[child] {
			volume, exists := v.Volume(listed.FullName(next.tree, ""))
			if first.Name == "" {
				first = volume
			} else if exists && volume.Home != first.Home {
				const format = "warning: %s cannot start while %s is on %s and %s is on %s; afterwards run `%s`"
				move := cmdline.FormatWithFlags("move", []string{child}, "--to="+first.HomeName)
				warnings = append(warnings, fmt.Sprintf(format, child, first.Name, first.HomeName, volume.Name, volume.HomeName, move))
				break
			}
		}
	}
	return warnings
}

// isPerNode reports whether a volume exists, and has the name of an each_node instance.
func isPerNode(v fsm.View, name string) bool {
	volume, _ := v.Volume(name)
	return volume.PerNode
}

// declaredName returns the name that a tree file has for a volume: cache for shop/cache/2.
func declaredName(fullName string) string { return strings.Split(fullName, "/")[1] }

// wantedVolumes collects the volumes that a tree file needs.
type wantedVolumes struct {
	tree     string
	sizes    map[string]int // by path, where an operator has scaled
	names    []string       // full names, without the volumes of each_node instances
	eachNode []string       // declared names
	// named has the names in each named pool, by path.
	named    map[string][]string
	declared map[string]bool
	// mirrorSizes has the value of the key mirror for each declared name.
	mirrorSizes map[string]int64
	// backupWarnings has the results of warnOfLargeMirror.
	backupWarnings []string
	// behindOneAddress has the number of instances of each child that has a port that its instances share, and volumes
	// that they do not share.
	behindOneAddress map[string]int
	// ofSharers has all volumes of each child that has a shared volume.
	ofSharers map[string][]tree.Volume
}

// findWantedVolumes returns the volumes that a tree file needs. It respects the sizes that operators have set, and then
// scale, which may be nil.
func findWantedVolumes(v fsm.View, file *tree.Spec, scale *apitype.Scale) wantedVolumes {
	wanted := wantedVolumes{tree: file.Name, sizes: make(map[string]int), declared: make(map[string]bool), mirrorSizes: make(map[string]int64), behindOneAddress: make(map[string]int)}
	wanted.ofSharers = make(map[string][]tree.Volume)
	if t := v.Tree(file.Name); t != nil {
		wanted.named = t.AllNames()
		for _, scaled := range t.Scaled() {
			if size, holds := scaled.Holds(file); holds {
				wanted.sizes[scaled.Path] = size
			}
		}
	}
	if scale != nil {
		wanted.sizes[scale.Path] = scale.Size
	}
	wanted.addChildren(file.Name, file.Children)
	return wanted
}

func (w *wantedVolumes) addChildren(parent string, children []tree.ChildSpec) {
	for i := range children {
		c, at := &children[i], parent+"/"+children[i].ID
		w.addChildren(at, c.Children)
		if c.Program == nil {
			continue
		}
		w.backupWarnings = append(w.backupWarnings, warnOfLargeMirror(at, c)...)
		size := countInstances(c, at, w.sizes)
		// The address of an each_node child leads only to the instance on the client's node.
		sharesAddress := !c.EachNode && slices.ContainsFunc(c.Program.Ports, func(p tree.Port) bool { return !p.Each })
		if sharesAddress && slices.ContainsFunc(c.Program.Volumes, func(v tree.Volume) bool { return !v.Shared }) {
			w.behindOneAddress[at] = size
		}
		for _, volume := range c.Program.Volumes {
			if volume.Shared && !w.declared[volume.Name] {
				w.names = append(w.names, volume.FullName(w.tree, ""))
			}
			w.declared[volume.Name], w.mirrorSizes[volume.Name] = true, c.Program.Mirror
			if volume.Shared {
				w.ofSharers[at] = c.Program.Volumes
				continue
			}
			if c.EachNode {
				w.eachNode = append(w.eachNode, volume.Name)
				continue
			}
			for _, name := range w.named[at] {
				w.names = append(w.names, volume.FullName(w.tree, name))
			}
			for number := range min(size, fsm.MaxVolumes) {
				w.names = append(w.names, volume.FullName(w.tree, strconv.Itoa(number+1)))
			}
		}
	}
}

// describeForeignVolumes returns lines about the volumes whose nodes are not in this cluster.
func (s *Server) describeForeignVolumes() []string {
	var names []string
	s.cluster.Machine().View(func(v fsm.View) {
		for _, volume := range v.Volumes() {
			if v.Roster().Node(volume.Home) == nil {
				names = append(names, volume.Name)
			}
		}
	})
	if len(names) == 0 {
		return nil
	}
	return []string{
		"The backup does not contain the data in " + nameVolumes(names) + ", which is on nodes of the other cluster. The children wait until you run one of these for each volume:",
		"  " + cmdline.Format("volumes restore", names[0]) + "  # if its backups are in a repository",
		"  " + cmdline.FormatWithFlags("volumes import", []string{names[0], "FILE"}, "--replace") + "  # bring its data",
		"  " + cmdline.Format("volumes remove", names[0]) + "  # start with an empty volume",
	}
}

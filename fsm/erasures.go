package fsm

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/internal/wire/storereport"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file erases the data of named instances, and single snapshots (P45).
//
// The entry that begins an erasure drops the records of the volumes and their copies, so a new instance with the same name
// begins empty at once. The Erasure then lists the places that may still have data, until the leader has cleared each of them.
//
// Two rules keep a late erasure away from a new instance. Its volumes have higher IDs than the erasure's Number. And it gets
// no order to start on a node that may still have the earlier logs, because both would be in the same files.

// maxErasures limits the erasures that are unfinished at once.
const maxErasures = 1000

// Erasure is an erasure that has not reached all its places yet. A value is never modified.
type Erasure struct {
	// Number identifies the erasure. It erases only volumes whose ID is lower.
	Number uint64 `cbor:"1,keyasint"`
	// Pool and Names, which is sorted, are the instances whose logs it erases. Their runs have epochs below Epoch.
	Pool  string     `cbor:"2,keyasint,omitempty"`
	Names []string   `cbor:"3,keyasint,omitempty"`
	Epoch tree.Epoch `cbor:"4,keyasint,omitempty"`
	// Volumes are full names, sorted.
	Volumes []string `cbor:"5,keyasint,omitempty"`
	// Snapshot is set instead of the fields above for the removal of one snapshot.
	Snapshot RemovedSnapshot `cbor:"6,keyasint,omitzero"`
	// Since is the cluster time at which it began.
	Since time.Duration `cbor:"7,keyasint"`
	// Pending has the places that are not cleared yet.
	Pending []storereport.ErasurePlace `cbor:"8,keyasint"`
}

// RemovedSnapshot identifies a snapshot by its tags, which outlast a change of its id.
type RemovedSnapshot struct {
	// Name is the name under which it was listed, such as shop/pgdata@3f2a9c1d.
	Name   string        `cbor:"1,keyasint"`
	Backup string        `cbor:"2,keyasint"`
	At     tree.WallTime `cbor:"3,keyasint"`
	// Repository is the repostate.Digest of its repository's address.
	Repository string `cbor:"4,keyasint"`
}

// Volume returns the full name of the snapshot's volume.
func (r RemovedSnapshot) Volume() string {
	volume, _, _ := strings.Cut(r.Name, "@")
	return volume
}

// VolumeCleared is the leader's operation that takes a place off some erasures. With a Why, the place is given up instead.
const VolumeCleared VolumeOp = "cleared"

// Clearance is the content of VolumeCleared.
type Clearance struct {
	Place    storereport.ErasurePlace `cbor:"1,keyasint"`
	Erasures []uint64                 `cbor:"2,keyasint"`
}

// Tree returns the name of the tree whose data is erased.
func (e Erasure) Tree() string { return tree.TreeName(cmp.Or(e.Pool, e.Snapshot.Name)) }

// Paths returns the paths of the instances.
func (e Erasure) Paths() (paths []string) {
	for _, name := range e.Names {
		paths = append(paths, e.Pool+"/"+name)
	}
	return paths
}

// Subject names what is erased: a snapshot, or the first instance with the number of the others.
func (e Erasure) Subject() string {
	switch len(e.Names) {
	case 0:
		return e.Snapshot.Name
	case 1:
		return e.Pool + "/" + e.Names[0]
	}
	return e.Pool + "/" + e.Names[0] + " and " + string(numberText(len(e.Names)-1)) + " more"
}

// ErasesVolume reports whether the erasure covers the volume of this cluster that has a name and an ID.
func (e Erasure) ErasesVolume(name string, id uint64) bool {
	_, found := slices.BinarySearch(e.Volumes, name)
	return found && id < e.Number
}

// InstanceData says where the instances of a named pool keep their data, by the pool's current and previous revisions.
type InstanceData struct {
	// Own has the volumes of which each instance has its own. Those that another child has taken over are left out.
	Own []tree.Volume
	// Repositories has the repostate.Digest of each repository with their snapshots that the tree still has.
	Repositories []string
	// The remaining fields say what no erasure reaches. Shared has the full names of the shared volumes.
	Shared               []string
	HasLogsElsewhere     bool
	HasEarlierRepository bool
}

// VolumesOf returns the full names of the own volumes of some instances, sorted.
func (d InstanceData) VolumesOf(pool string, names []string) []string {
	volumes := listVolumesOfNames(tree.TreeName(pool), &tree.Program{Volumes: d.Own}, names)
	slices.Sort(volumes)
	return slices.Compact(volumes)
}

// FindInstanceData returns false if there is no named pool at the path.
func (v View) FindInstanceData(pool string) (d InstanceData, found bool) {
	t := v.s.trees[tree.TreeName(pool)]
	if t == nil {
		return d, false
	}
	if c, found := t.Find(pool); !found || !c.Spec().IsNamedPool() {
		return d, false
	}
	current, isTaken := t.Spec(), make(map[string]bool)
	current.EachProgram(func(path string, p *tree.Program) {
		for _, volume := range p.Volumes {
			isTaken[volume.Name] = isTaken[volume.Name] || path != pool
		}
	})
	revisions := append([]tree.Spec{current}, t.KeptSpecs()...)
	for _, version := range t.Versions() {
		revisions = append(revisions, version.Spec)
	}
	for i := range revisions {
		revisions[i].EachProgram(func(path string, p *tree.Program) {
			if path == pool {
				d.addTemplate(v, &revisions[i], p, isTaken)
			}
		})
	}
	return d, true
}

// addTemplate adds the places that one revision of the pool's template uses.
func (d *InstanceData) addTemplate(v View, revision *tree.Spec, template *tree.Program, isTaken map[string]bool) {
	d.HasLogsElsewhere = d.HasLogsElsewhere || template.Log != nil && template.Log.To != "" && template.Log.To != "none"
	backups := revision.BackupsByVolume()
	for _, volume := range template.Volumes {
		if volume.Shared {
			d.Shared = appendIfMissing(d.Shared, volume.FullName(revision.Name, ""))
			continue
		}
		if isTaken[volume.Name] {
			continue
		}
		if !slices.ContainsFunc(d.Own, func(own tree.Volume) bool { return own.Name == volume.Name }) {
			d.Own = append(d.Own, volume)
		}
		if backup := backups[volume.Name]; backup != nil && backup.To != "" {
			if _, settings := v.FindRepository(revision.Name, repostate.Digest(backup.To)); settings != nil {
				d.Repositories = appendIfMissing(d.Repositories, repostate.Digest(backup.To))
			} else {
				d.HasEarlierRepository = true
			}
		}
	}
}

func appendIfMissing(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// FindRepository returns the first child of a tree whose backups go to the repository with a repostate.Digest. settings is
// nil if there is none.
func (v View) FindRepository(treeName, digest string) (child string, settings *tree.Backup) {
	if t := v.s.trees[treeName]; t != nil {
		new(t.Spec()).EachBackup(func(path string, b *tree.Backup) {
			if settings == nil && b.To != "" && repostate.Digest(b.To) == digest {
				child, settings = path, b
			}
		})
	}
	return child, settings
}

// FindInstanceOfVolume returns the named pool and the name whose own volume has a full name. The pool need not have the
// name any more. pool is "" for other volumes.
func (v View) FindInstanceOfVolume(volume string) (pool, name string) {
	parts, t := strings.Split(volume, "/"), v.s.trees[tree.TreeName(volume)]
	if t == nil || len(parts) != 3 || !tree.ValidInstanceName(parts[2]) {
		return "", ""
	}
	isOwn := func(own tree.Volume) bool { return own.Name == parts[1] }
	new(t.Spec()).EachProgram(func(path string, _ *tree.Program) {
		if d, isNamedPool := v.FindInstanceData(path); isNamedPool && slices.ContainsFunc(d.Own, isOwn) {
			pool, name = path, parts[2]
		}
	})
	return pool, name
}

// FindLastVolumeOwner returns the path of the removed instance whose only remaining volume has a full name, or "". The removal of
// that volume erases the instance's logs.
func (v View) FindLastVolumeOwner(volume string) string {
	if v.s.oldRulesLackErasures() {
		return ""
	}
	pool, name := v.FindInstanceOfVolume(volume)
	if pool == "" {
		return ""
	}
	d, _ := v.FindInstanceData(pool)
	_, present := countNames(v.s.trees[tree.TreeName(pool)], pool, []string{name})
	if left := v.ExistingVolumes(d.VolumesOf(pool, []string{name})); present > 0 || len(left) != 1 || left[0].Name != volume {
		return ""
	}
	return pool + "/" + name
}

func (s *state) checkRoomForErasure() error {
	if len(s.volumes.Erasures) >= maxErasures {
		return refusalError("erasure.many", numberText(maxErasures))
	}
	return nil
}

// currentEpoch returns an epoch that is higher than the epochs of all runs so far. No later run has a lower epoch.
func (s *state) currentEpoch() tree.Epoch { return tree.Stamp{Index: s.index, Pos: s.pos}.Epoch() }

// purgeInstances erases all data of some names, which the pool must not have. Their processes may still be stopping.
func (s *state) purgeInstances(pool string, names []string, epoch tree.Epoch, by string) {
	d, _ := View{s: s}.FindInstanceData(pool)
	e := Erasure{Pool: pool, Names: slices.Compact(slices.Sorted(slices.Values(names))), Epoch: epoch, Pending: s.listNodePlaces(storereport.PlaceLogs)}
	e.Volumes = d.VolumesOf(pool, names)
	if len(e.Volumes) > 0 {
		e.Pending = append(e.Pending, s.listNodePlaces(storereport.PlaceStore)...)
		for _, digest := range slices.Sorted(slices.Values(d.Repositories)) {
			e.Pending = append(e.Pending, storereport.ErasurePlace{Kind: storereport.PlaceRepository, ID: digest})
		}
		s.dropRecordsOfVolumes(e.Volumes, by)
		s.giveUpVolumes(e.Volumes)
	}
	s.beginErasure(e, by)
}

// dropRecordsOfVolumes ends all transfers that read or write some volumes, and forgets the volumes and their copies. names is
// sorted.
func (s *state) dropRecordsOfVolumes(names []string, by string) {
	isErased := func(name string) bool {
		_, found := slices.BinarySearch(names, name)
		return found
	}
	for _, t := range s.volumes.Transfers {
		if r, _ := (View{s: s}).Restore(t.Generation); slices.ContainsFunc(slices.Concat(t.Volumes, r.Sources), isErased) {
			s.endTransfer(t, "")
		}
	}
	var existing []string
	for _, volume := range (View{s: s}).ExistingVolumes(names) {
		existing = append(existing, volume.Name)
	}
	s.forgetVolumes(existing, by)
	s.dropCopies("its volume was erased", func(c BackupCopy) bool { return isErased(c.Volume) })
}

// eraseLogsOfInstance follows the removal of the last volume of a removed instance. Its backups stay, but are given up.
func (s *state) eraseLogsOfInstance(instance, by string) {
	pool, names := path.Dir(instance), []string{path.Base(instance)}
	d, _ := View{s: s}.FindInstanceData(pool)
	s.giveUpVolumes(d.VolumesOf(pool, names))
	s.beginErasure(Erasure{Pool: pool, Names: names, Epoch: s.currentEpoch(), Pending: s.listNodePlaces(storereport.PlaceLogs)}, by)
}

// giveUpVolumes marks the last removal of each of some volumes, which must not exist, as IsGivenUp.
func (s *state) giveUpVolumes(names []string) {
	removed, isMissing := slices.Clone(s.volumes.Removed), make(map[string]bool)
	for _, name := range names {
		isMissing[name] = true
	}
	for i, r := range slices.Backward(removed) {
		removed[i].IsGivenUp = r.IsGivenUp || isMissing[r.Name]
		delete(isMissing, r.Name)
	}
	for _, name := range names {
		if isMissing[name] { // the removal is forgotten, or the volume has belonged to another cluster
			removed = append(removed, RemovedVolume{Name: name, ID: s.volumes.Counter, IsGivenUp: true})
		}
	}
	s.volumes.Removed = removed[max(0, len(removed)-s.volumeLimit()):]
}

// IsGivenUp reports whether a volume has belonged to a named instance that has left for good, so that no advice may offer its
// backups. id is 0 for a volume of another cluster.
func (v View) IsGivenUp(name string, id uint64) bool {
	return slices.ContainsFunc(v.s.volumes.Removed, func(r RemovedVolume) bool { return r.IsGivenUp && r.Name == name && id <= r.ID })
}

// removeSnapshot begins to erase one snapshot.
func (s *state) removeSnapshot(snapshot RemovedSnapshot, by string) error {
	isRestored := func(r Restore) bool { return !r.Ended && r.Copy == 0 && r.At == snapshot.At }
	if slices.ContainsFunc(s.backups.Restores, isRestored) {
		return refusalError("backup.restoring", text(snapshot.Name))
	}
	if err := s.checkRoomForErasure(); err != nil {
		return err
	}
	s.beginErasure(Erasure{Snapshot: snapshot, Pending: []storereport.ErasurePlace{{Kind: storereport.PlaceRepository, ID: snapshot.Repository}}}, by)
	return nil
}

// listNodePlaces returns a place for each node that has not left. The state does not know where an instance has ever run.
func (s *state) listNodePlaces(kind storereport.PlaceKind) (places []storereport.ErasurePlace) {
	for _, id := range s.nodeIDs() {
		if s.nodes[id].State != NodeGone {
			places = append(places, storereport.ErasurePlace{Kind: kind, ID: id})
		}
	}
	return places
}

func (s *state) beginErasure(e Erasure, by string) {
	e.Number, e.Since = s.nextVolumeNumber(), s.clock
	s.volumes.Erasures = append(slices.Clip(s.volumes.Erasures), e)
	s.appendErasureRecord("erasure.began", e, plainText(by))
}

func (s *state) appendErasureRecord(messageID string, e Erasure, args ...text) {
	args = append([]text{text(e.Tree()), plainText(e.Subject())}, args...)
	s.appendRecord(Record{Kind: KindTree, Sentence: s.storedText(newMessage(messageID, args...))})
}

// clearPlace takes a place off some erasures, and ends those that have no place left.
func (s *state) clearPlace(c *Clearance, whyGivenUp string) error {
	var left []Erasure
	err := tree.ErrStale
	for _, e := range s.volumes.Erasures {
		if i := slices.Index(e.Pending, c.Place); i >= 0 && slices.Contains(c.Erasures, e.Number) {
			e.Pending, err = slices.Delete(slices.Clone(e.Pending), i, i+1), nil
			s.noteClearedPlace(e, c.Place, whyGivenUp)
		}
		if len(e.Pending) > 0 {
			left = append(left, e)
		}
	}
	if err == nil {
		s.volumes.Erasures = left
	}
	return err
}

func (s *state) noteClearedPlace(e Erasure, place storereport.ErasurePlace, whyGivenUp string) {
	if whyGivenUp != "" {
		s.appendErasureRecord("erasure.skips", e, plainText(message.Clip(whyGivenUp, tree.MaxWhy)))
	}
	if len(e.Pending) == 0 {
		s.appendErasureRecord("erasure.ended", e)
	}
	for _, path := range e.Paths() {
		if place.Kind == storereport.PlaceLogs && s.placed.where[path] == place.ID { // a new instance waits for its order
			s.changed[path] = true
		}
	}
}

// FindLogErasure returns the last erasure that has yet to erase the logs of the worker at a path on a node.
func (v View) FindLogErasure(instance, nodeID string) (Erasure, bool) {
	for _, e := range slices.Backward(v.s.volumes.Erasures) {
		_, hasName := slices.BinarySearch(e.Names, path.Base(instance))
		if hasName && e.Pool == path.Dir(instance) && slices.Contains(e.Pending, storereport.ErasurePlace{Kind: storereport.PlaceLogs, ID: nodeID}) {
			return e, true
		}
	}
	return Erasure{}, false
}

// mustWaitForErasure reports whether an order would start a new instance on a node that may have the logs of an erased one.
func (s *state) mustWaitForErasure(nodeID string, o *tree.Order) bool {
	if _, isPending := (View{s: s}).FindLogErasure(o.Path, nodeID); !isPending {
		return false
	}
	c, found := s.trees[tree.TreeName(o.Path)].Find(o.Path)
	return found && c.Epoch() == o.Epoch && c.Phase() != tree.PhaseStopping
}

// IsStoppingOn reports whether one of the erasure's instances is still stopping on a node, and so may still write to its log.
func (v View) IsStoppingOn(e Erasure, nodeID string) bool {
	return slices.ContainsFunc(e.Paths(), func(path string) bool {
		if v.s.placed.where[path] != nodeID {
			return false
		}
		c, found := v.s.trees[e.Tree()].Find(path)
		return found && c.Phase() == tree.PhaseStopping
	})
}

// IsBeingErased reports whether the store of a node has yet to erase its copies of the volume with a name and an ID.
func (v View) IsBeingErased(name string, id uint64, nodeID string) bool {
	return slices.ContainsFunc(v.s.volumes.Erasures, func(e Erasure) bool {
		return e.ErasesVolume(name, id) && slices.Contains(e.Pending, storereport.ErasurePlace{Kind: storereport.PlaceStore, ID: nodeID})
	})
}

// Erasures returns the unfinished erasures, the oldest first. The result stays valid after the View, and must not be changed.
func (v View) Erasures() []Erasure { return v.s.volumes.Erasures }

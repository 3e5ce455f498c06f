package leader

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file gives up old revisions to make room for a deploy.

const (
	// A store that does not answer in time counts as having room. An exact answer may need a walk through all revisions.
	estimateTimeout = 3 * time.Second
	measureTimeout  = 30 * time.Second
)

// Deploy is a spec whose folders are about to be uploaded.
type Deploy struct {
	Spec    *tree.Spec
	Folders []fileapi.NewFolder
	// Without Exact, MakeRoom only finds out cheaply where room may be short. With DryRun, it changes nothing.
	Exact, DryRun bool
	// VisibleTree is set if the caller has rights for only that tree.
	VisibleTree string
	// By names the caller, for the events.
	By string
}

// oldRevision is a revision that may give way. folders are released when it and all older ones have done so.
type oldRevision struct {
	number  int
	folders []plan.Folder
}

// roomSurvey has the answers of the stores about one deploy.
type roomSurvey struct {
	*situation
	deploy Deploy
	next   *stagedSpec
	rooms  map[string]store.Room // by node id
}

// MakeRoom gives up as many revisions of a tree as the voter with the least room asks for. If the deploy cannot fit anyway,
// it gives up none, deletes what was uploaded for the deploy, and returns tree.ErrRefused.
func (c *Coordinator) MakeRoom(ctx context.Context, d Deploy) (answer fileapi.RoomAnswer, err error) {
	t, err := c.leadingTerm()
	if err != nil {
		return answer, err
	}
	if d.Exact {
		t.awaitReleases(ctx)
	}
	var versions []core.Version
	c.cfg.Cluster.Machine().View(func(v fsm.View) {
		if current := v.Tree(d.Spec.Name); current != nil {
			versions = current.Versions()
		}
	})
	programs := programsOf(d.Spec)
	r := roomSurvey{situation: t.refresh().situation, deploy: d, next: &stagedSpec{tree: d.Spec.Name, programs: programs, folders: foldersOf(programs)}}
	offered := r.listOldRevisions(d.Spec.Name, versions, r.next.folders)
	if err := r.askStores(ctx, c, offered); err != nil {
		return answer, err
	}
	if blockers := r.listBlockers(); len(blockers) > 0 {
		pruning := r.advisePruning(ctx, c, blockers, offered)
		if !d.DryRun {
			t.discardUploads(ctx, &r)
		}
		return answer, r.describeRefusal(blockers, pruning)
	}
	answer = r.chooseRevisions(offered)
	if d.DryRun || len(answer.Dropped) == 0 {
		return answer, nil
	}
	return answer, t.dropRevisions(ctx, d.Spec.Name, answer.Dropped, d.By)
}

func (t *term) dropRevisions(ctx context.Context, name string, numbers []int, by string) error {
	drop := fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Path: name}, Drop: numbers, By: by}
	result, err := t.c.cfg.Cluster.Submit(ctx, drop)
	t.awaitReleases(ctx)
	return cmp.Or(err, result.Err)
}

// listOldRevisions returns the revisions that may give way, the oldest first. The newest revision whose update has finished
// stays, because a rollback returns to it. So does a revision whose folders must all stay anyway.
// The folders in next stay too.
func (s *situation) listOldRevisions(name string, versions []core.Version, next folderSet) (old []oldRevision) {
	staying := make(folderSet)
	maps.Copy(staying, next)
	if files := s.trees[name]; files != nil {
		maps.Copy(staying, files.inUse)
	}
	for other := range s.staged {
		maps.Copy(staying, other.folders)
	}
	for _, v := range slices.Backward(versions) {
		if !v.Unfinished {
			maps.Copy(staying, foldersOf(programsOf(&v.Spec)))
			break
		}
	}
	inNewer := make(folderSet)
	for _, v := range slices.Backward(versions) {
		folders := foldersOf(programsOf(&v.Spec))
		if own := slices.DeleteFunc(folders.sorted(), func(f plan.Folder) bool { return staying[f] }); len(own) > 0 {
			old = append(old, oldRevision{v.Number, slices.DeleteFunc(own, func(f plan.Folder) bool { return inNewer[f] })})
		}
		maps.Copy(inNewer, folders)
	}
	slices.Reverse(old)
	return old
}

// foldersBesideVolumes returns the new folders that a node needs because it has the volumes of their workers.
func (r *roomSurvey) foldersBesideVolumes(id string) []fileapi.NewFolder {
	var needed []plan.Folder
	for _, p := range r.next.programs {
		if slices.ContainsFunc(r.volumes.usedBy(p), func(v fsm.Volume) bool { return v.Home == id }) {
			folders, _ := foldersFor(r.next.tree, p.files(), r.store(id).arch())
			needed = append(needed, slices.DeleteFunc(folders, r.isCurrent)...)
		}
	}
	return slices.DeleteFunc(slices.Clone(r.deploy.Folders), func(f fileapi.NewFolder) bool {
		return !slices.Contains(needed, plan.Folder{Tree: r.next.tree, Digest: f.Digest})
	})
}

// askStores sets r.rooms for the voters and the homes of volumes. Other nodes keep no old revisions, and block no deploy.
func (r *roomSurvey) askStores(ctx context.Context, c *Coordinator, old []oldRevision) (badInput error) {
	timeout := estimateTimeout
	if r.deploy.Exact {
		timeout = measureTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	forVoters := store.RoomQuery{Tree: r.next.tree, Folders: r.deploy.Folders, Exact: r.deploy.Exact}
	for _, revision := range old {
		forVoters.Revisions = append(forVoters.Revisions, revision.folders)
	}
	r.rooms = make(map[string]store.Room)
	var mu sync.Mutex
	var calls sync.WaitGroup
	for _, n := range r.roster.All() {
		q := forVoters
		if !r.keepers[n.ID] {
			q.Folders, q.Revisions = r.foldersBesideVolumes(n.ID), nil
		}
		if !r.isReachable(n.ID) || len(q.Folders)+len(q.Revisions) == 0 {
			continue
		}
		calls.Go(func() {
			client := c.clientFor(n.ID)
			defer c.closeClient(client)
			room, err := client.MeasureRoom(ctx, q) // the upload or the fetch reports other errors
			mu.Lock()
			defer mu.Unlock()
			r.rooms[n.ID] = room
			if n.ID == r.self && errors.Is(err, store.ErrBadInput) {
				badInput = err
			}
		})
	}
	calls.Wait()
	return badInput
}

func (r *roomSurvey) lacksRoom(id string) bool { return r.rooms[id].Lack != store.Space{} }

// listAbleVoters returns the voters that can take the deploy.
func (r *roomSurvey) listAbleVoters() []string {
	return slices.DeleteFunc(slices.Clone(r.voters), func(id string) bool { return !r.isReachable(id) || r.lacksRoom(id) })
}

func (r *roomSurvey) hasMajority() bool { return len(r.listAbleVoters()) >= majorityOf(r.voters) }

// needsAllBesideVolumes reports whether all folders that a node was asked about are for workers whose volumes it has.
func (r *roomSurvey) needsAllBesideVolumes(id string) bool {
	return !r.keepers[id] || len(r.foldersBesideVolumes(id)) == len(r.deploy.Folders)
}

// listBlockers returns the nodes whose lack of room would make the deploy fail.
func (r *roomSurvey) listBlockers() (ids []string) {
	for _, n := range r.roster.All() {
		if r.lacksRoom(n.ID) && (n.ID == r.self || !r.hasMajority() || r.needsAllBesideVolumes(n.ID)) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// chooseRevisions returns the revisions that any voter has asked for.
func (r *roomSurvey) chooseRevisions(old []oldRevision) (answer fileapi.RoomAnswer) {
	count := 0
	for _, n := range r.roster.All() {
		if r.rooms[n.ID].Short {
			answer.Short = append(answer.Short, n.Name)
		}
		if r.keepers[n.ID] && r.hasMajority() {
			count = max(count, r.rooms[n.ID].Drop)
		}
	}
	for _, revision := range old[:min(count, len(old))] {
		answer.Dropped = append(answer.Dropped, revision.number)
	}
	return answer
}

// awaitReleases waits briefly until the voters follow plans that list only folders which are retained or staged.
func (t *term) awaitReleases(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, reportsWait)
	defer cancel()
	_, _ = t.awaitSituation(ctx, func(s *situation) bool { // a store that is late makes room when its plan arrives
		needed := s.retainedFolders()
		for staged := range s.staged {
			maps.Copy(needed, staged.folders)
		}
		isReleased := func(w plan.Wanted) bool { return !needed[w.Folder] }
		return !slices.ContainsFunc(s.voters, func(id string) bool {
			return s.isUsed() && s.awaitsReport(id) || s.isReachable(id) && slices.ContainsFunc(s.store(id).accepted.Folders, isReleased)
		})
	})
}

// discardUploads deletes what the stores have received for a refused deploy.
func (t *term) discardUploads(ctx context.Context, r *roomSurvey) {
	t.stages.remove(func(spec *stagedSpec) bool { return spec.needsSameAs(r.next) && !spec.submitted.Load() })
	t.awaitReleases(ctx)
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var calls sync.WaitGroup
	for id := range r.rooms {
		calls.Go(func() {
			client := t.c.clientFor(id)
			defer t.c.closeClient(client)
			for _, f := range r.deploy.Folders {
				_ = client.Discard(ctx, plan.Folder{Tree: r.next.tree, Digest: f.Digest}) // otherwise it expires
			}
		})
	}
	calls.Wait()
}

package volume

import (
	"cmp"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/treeinfo/volumeuse"
	"github.com/selfware/selfware/internal/wire/layout"
)

// This file decides who owns a folder of a shared volume after its first use. A start knows all writers of the current
// revision, so the order of the starts does not matter. The folder changes its owner in three cases:
//
//   - The users of its writers have changed, and they now all have the same user, which is not root.
//   - It is empty or belongs to root, and a writer's image has that folder with the writer as its owner.
//   - One of these changes is rolled back.

// sharing is what an ownerRecord says about a folder that writers share.
type sharing struct {
	// Writers has the user of each writer at the last start, by the child's path. Version 0.8 did not record them.
	Writers map[string]owner `json:"writers,omitempty"`
	// LentTo has the folder only because it came before the writer whose image owns the folder.
	LentTo *owner `json:"lent_to,omitempty"`
	// Handover is the last change of the folder's owner, unless that was undone.
	Handover *handover `json:"handover,omitempty"`
	// RootMayWrite is set while an instance that runs as root awaits its update. Its new files must be handed over too.
	RootMayWrite bool `json:"root_may_write,omitempty"`
}

// handover is a change of a folder's owner. It was made for the child at the path Writer, which had run as EarlierUID.
type handover struct {
	From       owner  `json:"from"`
	To         owner  `json:"to"`
	Writer     string `json:"writer"`
	EarlierUID uint32 `json:"earlier_uid"`
}

// writer is a claim.Writer whose user is known.
type writer struct {
	path string
	user owner
	// claim is the user that the writer's image wants for the folder, or nil.
	claim *owner
}

// findClaim returns writer.claim for an image whose folder has this owner. A program that starts as root is expected to
// switch to that owner.
func findClaim(user, ofFolder owner) *owner {
	switch {
	case ofFolder.isRoot():
		return nil
	case user.isRoot():
		return &ofFolder
	case user.UID == ofFolder.UID:
		return &user
	}
	return nil
}

// writerStart is what the start of a writer knows about its folder.
type writerStart struct {
	writer
	// writers are those that can reach the folder, including this one. isComplete is false if there may be others.
	writers       []writer
	isComplete    bool
	rootStillRuns bool
	// awaitsClaim is set if a worker's image owns the folder, or may do so. Jobs do not count, because a job may first run
	// when the folder has long been in use.
	awaitsClaim bool

	owner                               owner
	past                                sharing
	wasEmpty, isFirstUse, hasHandedOver bool
}

// newWriterStart describes the writers of a start. isCurrent is false for an instance whose user the current revision no
// longer has. Such an instance must not take the folder from its successors.
func newWriterStart(u Use) (s writerStart, isCurrent bool) {
	s.user, s.isComplete = owner{uint32(u.UID), uint32(u.GID)}, len(u.Writers.List) > 0
	s.rootStillRuns = u.Writers.RootStillRuns
	var st unix.Stat_t
	if u.Content != nil && unix.Fstat(int(u.Content.Fd()), &st) == nil {
		s.claim = findClaim(s.user, ownerOf(&st))
	}
	for _, w := range u.Writers.List {
		switch {
		case !volumeuse.SubfoldersOverlap(w.Subfolder, u.Subfolder):
		case w.IDs == nil:
			s.isComplete, s.awaitsClaim = false, s.awaitsClaim || !w.IsJob
		default:
			known := writer{path: w.Path, user: owner{w.IDs.UID, w.IDs.GID}}
			if w.Subfolder == u.Subfolder {
				known.claim = findClaim(known.user, owner{w.IDs.FolderUID, w.IDs.FolderGID})
			}
			s.writers, s.awaitsClaim = append(s.writers, known), s.awaitsClaim || known.claim != nil && !w.IsJob
		}
	}
	if s.isClaimedFor(s.user) {
		s.claim = &s.user
	}
	return s, !s.isComplete || s.hasWriterWith(s.user)
}

func (s *writerStart) hasWriterWith(user owner) bool {
	return slices.ContainsFunc(s.writers, func(w writer) bool { return w.user.UID == user.UID })
}

func (s *writerStart) isClaimedFor(user owner) bool {
	return slices.ContainsFunc(s.writers, func(w writer) bool { return w.claim != nil && w.claim.UID == user.UID })
}

// isAtWork reports whether a writer runs as this user, or switches to it.
func (s *writerStart) isAtWork(user owner) bool { return s.hasWriterWith(user) || s.isClaimedFor(user) }

// hasChanged reports whether a writer is new, or had another user at the last start.
func (s *writerStart) hasChanged(w writer) bool {
	earlier, isKnown := s.past.Writers[w.path]
	return !isKnown || earlier.UID != w.user.UID
}

// isFollowed reports whether the folder follows its writers to the user that they now have in common.
func (s *writerStart) isFollowed() bool {
	hasOtherUser := func(w writer) bool { return w.user.UID != s.user.UID }
	return s.isComplete && !s.user.isRoot() && !slices.ContainsFunc(s.writers, hasOtherUser) && slices.ContainsFunc(s.writers, s.hasChanged)
}

// chooseOwner returns the user to whom this start must give the folder.
func (s *writerStart) chooseOwner() (to owner, isDue bool) {
	switch {
	case s.isFollowed():
		return s.user, s.owner.UID != s.user.UID
	case s.claim == nil || s.claim.UID == s.owner.UID || !s.isFreeForClaim():
		return owner{}, false
	}
	to = *s.claim
	writesAsGroup := func(w writer) bool { return !w.user.isRoot() && w.user.UID != s.owner.UID && w.user.GID == s.owner.GID }
	if slices.ContainsFunc(s.writers, writesAsGroup) {
		to.GID = s.owner.GID
	}
	return to, true
}

// isFreeForClaim reports whether the folder may go to s.claim.
func (s *writerStart) isFreeForClaim() bool {
	// If it has gone there before, a program has chosen another owner since, and would do so again.
	wasGiven := s.past.Handover != nil && s.past.Handover.To.UID == s.claim.UID
	switch {
	case s.owner.isRoot():
		return !s.user.isRoot() || !wasGiven
	case s.isClaimedFor(s.owner):
		return false
	case s.past.LentTo != nil && s.past.LentTo.UID == s.owner.UID:
		return !s.user.isRoot() || s.hasWriterWith(s.owner)
	case !s.wasEmpty || !s.isComplete || wasGiven:
		return false
	}
	// A program that starts as root may have chosen the owner itself.
	return !s.user.isRoot() || s.isFirstUse || s.hasWriterWith(s.owner)
}

// describeHandover returns the record of a change that this start makes.
func (s *writerStart) describeHandover(from, to owner) *handover {
	h := &handover{From: from, To: to, EarlierUID: from.UID}
	for _, w := range s.writers {
		if w.user.UID == s.user.UID && (h.Writer == "" || s.hasChanged(w)) {
			h.Writer, h.EarlierUID = w.path, cmp.Or(s.past.Writers[w.path].UID, from.UID)
		}
	}
	return h
}

// isRolledBack reports whether no writer needs the last handover any more, and an earlier user is back.
func (s *writerStart) isRolledBack() bool {
	h := s.past.Handover
	if h == nil || !s.isComplete || s.isAtWork(h.To) || s.owner.UID != h.To.UID && s.owner.UID != h.From.UID {
		return false
	}
	isBack := func(w writer) bool { return w.path == h.Writer && w.user.UID == h.EarlierUID }
	return slices.ContainsFunc(s.writers, isBack) || s.user.UID == h.From.UID && !s.user.isRoot()
}

// listFormerUsers returns the users whose files this start takes over. Writers that now have the folder's owner as their user
// had those users before, and no writer has them any more.
func (s *writerStart) listFormerUsers() (users []owner) {
	if !s.isComplete || s.user.isRoot() || s.owner.UID != s.user.UID {
		return nil
	}
	if s.past.RootMayWrite || s.hasHandedOver && s.past.Writers == nil && !s.isFirstUse {
		users = append(users, s.rootOfUser())
	}
	for _, w := range s.writers {
		if earlier, isKnown := s.past.Writers[w.path]; isKnown && w.user.UID == s.user.UID && !slices.Contains(users, earlier) {
			users = append(users, earlier)
		}
	}
	return slices.DeleteFunc(users, s.isAtWork)
}

func (s *writerStart) rootOfUser() owner {
	if s.user.isInContainer() {
		return owner{layout.FirstID, layout.FirstID}
	}
	return owner{}
}

// nextSharing returns what the record must say after this start.
func (s *writerStart) nextSharing() sharing {
	next := s.past
	switch {
	case s.claim != nil, s.isComplete && !s.awaitsClaim:
		next.LentTo = nil
	case s.isFirstUse && s.awaitsClaim && (s.owner.UID == s.user.UID || !s.isAtWork(s.owner)):
		next.LentTo = &s.owner
	}
	if !s.isComplete {
		return next
	}
	next.RootMayWrite = s.rootStillRuns && slices.ContainsFunc(s.listFormerUsers(), owner.isRoot)
	next.Writers = make(map[string]owner)
	for _, w := range s.writers {
		next.Writers[w.path] = w.user
	}
	return next
}

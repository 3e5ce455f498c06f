package volume

import (
	"fmt"
	"maps"
)

// This file changes the owner of a folder that writers share, which is the top folder of a shared volume or a subfolder.
// writers.go decides who gets it. The record has a change before any file does, and has the new writers only afterwards. So
// the next start repeats or undoes a change that was interrupted.

// sharedFolder is a folder as a writer finds it at its start.
type sharedFolder struct {
	volume string // the path of its data
	use    Use
	// wasEmpty is set if the folder had no data before this start. isFirstUse is set if this start may take it as the first.
	wasEmpty, isFirstUse bool
}

// settleOwner gives the folder to the user that it is due to, and records the writers.
func (f sharedFolder) settleOwner() error {
	s, isCurrent := newWriterStart(f.use)
	if f.use.ReadOnly || !isCurrent {
		return nil
	}
	r, err := readRecord(f.volume)
	if err != nil {
		return err
	}
	dir, err := openSubfolder(f.volume, f.use.Subfolder)
	if err != nil {
		return err
	}
	defer dir.Close()
	// The path leads to the open folder, even if a running process replaces the subfolder by a link.
	safePath := fmt.Sprintf("/proc/self/fd/%d/.", dir.Fd())
	if s.owner, err = readOwner(safePath); err != nil {
		return err
	}
	s.past, s.wasEmpty, s.isFirstUse = r.Shared[f.use.Subfolder], f.wasEmpty, f.isFirstUse
	if to, isDue := s.chooseOwner(); isDue {
		err = f.handOver(&s, r, safePath, to)
	} else if s.isRolledBack() {
		err = f.undoHandover(&s, r, safePath)
	}
	if err != nil {
		return err
	}
	for _, former := range s.listFormerUsers() {
		if err := (&ownerChange{From: former, To: s.user}).changeOwners(safePath, nil); err != nil {
			return err
		}
	}
	_, err = f.recordSharing(s.nextSharing())
	return err
}

// handOver gives the folder, which is at dir, to a user.
func (f sharedFolder) handOver(s *writerStart, r ownerRecord, dir string, to owner) error {
	from := s.owner
	if f.use.Subfolder == "" && r.User != nil && (r.User.isRoot() || s.isFollowed()) {
		from = *r.User // as in a volume that is not shared, the files of the top folder's owner go along
	}
	s.past.Handover = s.describeHandover(from, to)
	r, err := f.recordSharing(s.past)
	if err != nil {
		return err
	}
	s.owner, s.hasHandedOver = to, true
	if f.use.Subfolder != "" {
		return (&ownerChange{From: from, To: to}).changeOwners(dir, nil)
	}
	if r.User == nil || *r.User != from {
		r.User, r.Last = &from, nil // a program has changed the owner since
	}
	if err := giveToUser(f.volume, r, to, false); err != nil || !s.user.isRoot() {
		return err
	}
	// The volume's user is still root, whose new files a later change must hand over too.
	return writeRecordIfItFits(f.volume, ownerRecord{User: &s.user, Shared: r.Shared})
}

// undoHandover gives the folder, which is at dir, back to the user that had it before the last handover.
func (f sharedFolder) undoHandover(s *writerStart, r ownerRecord, dir string) error {
	h := s.past.Handover
	s.owner, s.past.Handover = h.From, nil
	if f.use.Subfolder != "" {
		return (&ownerChange{From: h.To, To: h.From}).changeOwners(dir, nil)
	}
	return giveToUser(f.volume, r, h.From, false)
}

// recordSharing replaces what the volume's record says about the folder, and returns the record.
func (f sharedFolder) recordSharing(s sharing) (ownerRecord, error) {
	r, err := readRecord(f.volume)
	if err != nil {
		return r, err
	}
	all := map[string]sharing{}
	maps.Copy(all, r.Shared)
	all[f.use.Subfolder], r.Shared = s, all
	return r, writeRecordIfItFits(f.volume, r)
}

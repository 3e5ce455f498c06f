package store

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/selfware/selfware/internal/storage/diskusage"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file tells the leader how many revisions must give way to a deploy. Their folders go only after a plan has left them out.

const (
	// The size of a folder is an estimate, so revisions give way until 1/marginDivisor more would fit.
	marginDivisor = 32
	// A deploy that fits costs no revision unless that frees minGainPercent of the disk.
	minGainPercent = 1
	// otherFiles replaces diskreport.Other, because a store does not know the node's logs and containers.
	otherFiles diskreport.Kind = "other files"
)

// RoomQuery describes a deploy.
type RoomQuery struct {
	Tree    string              `cbor:"tree"`
	Folders []fileapi.NewFolder `cbor:"folders"`
	// Revisions has the folders that each revision would release, in the order in which revisions give way.
	Revisions [][]plan.Folder `cbor:"revisions"`
	// Without Exact, the store reads no folder and sets only Room.Short.
	Exact bool `cbor:"exact"`
}

func (q *RoomQuery) uploads(f *folderState) bool {
	return f.id.Tree == q.Tree && slices.ContainsFunc(q.Folders, func(n fileapi.NewFolder) bool { return n.Digest == f.id.Digest })
}

// Room is the answer to a RoomQuery. It is zero if the store has enough room.
type Room struct {
	Short bool `cbor:"short"`
	// Drop is how many of the revisions must give way.
	Drop int `cbor:"drop"`
	// Lack is what would be missing even without all the revisions. The fields below are set only with Lack.
	Lack    Space `cbor:"lack"`
	Reserve Space `cbor:"reserve"`
	// Consumers are measured in bytes if any bytes are lacking, and otherwise in inodes.
	Consumers       []diskreport.Consumer `cbor:"consumers"`
	HasOtherUploads bool                  `cbor:"has_other_uploads"`
}

// MeasureRoom asks whether a deploy fits. The store changes nothing.
func (c *Client) MeasureRoom(ctx context.Context, q RoomQuery) (Room, error) {
	return postMessage[Room](ctx, c, pathRoom, q)
}

// Discard deletes a folder of a refused deploy, unless the plan lists it or something uses it.
func (c *Client) Discard(ctx context.Context, f plan.Folder) error {
	return c.postOnly(ctx, folderPath(pathUploadDiscard, f), nil)
}

func (s *Store) serveDiscard(r *http.Request) error {
	id, err := requestedFolder(r)
	isRefused := func(f *folderState) bool { return f.id == id && !f.unwantedSince.IsZero() }
	for _, f := range s.selectFolders(isRefused) {
		s.deleteFolder(s.running, f, isRefused)
	}
	return err
}

func (s *Store) serveRoom(w http.ResponseWriter, r *http.Request) error {
	q, err := readMessage[RoomQuery](r.Body)
	if err != nil {
		return err
	}
	needed, err := s.measureDeploy(r.Context(), &q)
	if err != nil {
		return err
	}
	room, err := s.measureRoom(r.Context(), &q, needed)
	if err != nil {
		return err
	}
	return writeMessage(w, room)
}

// measureDeploy returns the space that the folders of a deploy need. Only folders that stay count as sources of shared files.
func (s *Store) measureDeploy(ctx context.Context, q *RoomQuery) (total Space, err error) {
	released := slices.Concat(q.Revisions...)
	staying := s.selectFolders(func(f *folderState) bool {
		return f.id.Tree == q.Tree && !f.isObsolete() && !slices.Contains(released, f.id)
	})
	var earlier []*folder.Manifest
	for _, n := range q.Folders {
		id := plan.Folder{Tree: q.Tree, Digest: n.Digest}
		if err := checkFolderName(id); err != nil {
			return total, err
		}
		if len(s.selectFolders(func(f *folderState) bool { return f.id == id && f.isIntact() })) > 0 {
			continue
		}
		needed := Space{n.Bytes, n.Inodes}
		if q.Exact && len(n.Manifest) > 0 {
			m, err := decodeManifest(n.Manifest, id)
			if err != nil {
				return total, err
			}
			if base, err := s.loadBase(plan.Folder{Tree: q.Tree, Digest: n.Base}); err == nil {
				m.KeepUnchangedTimes(base)
			}
			needed = s.measureUnwritten(ctx, id, m.Manifest)
			if s.mayShareFiles(m.Manifest) {
				needed = needed.minus(s.measureShareableFiles(m.Manifest, staying, earlier))
			}
			earlier = append(earlier[max(0, len(earlier)-maxUnwantedSources):], m.Manifest)
		}
		total = total.plus(needed.atLeast(Space{}))
	}
	return total, nil
}

// measureBacklog returns the space for the tree's other folders that have not fit so far, as on a node that has missed a
// deploy. It leaves out the first dropped revisions of the query.
func (s *Store) measureBacklog(q *RoomQuery, dropped int) (backlog Space) {
	released := slices.Concat(q.Revisions[:dropped]...)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.wanted {
		refusal, isRefused := errors.AsType[*spaceError](f.fetch.failure)
		if isRefused && f.id.Tree == q.Tree && !q.uploads(f) && !slices.Contains(released, f.id) {
			backlog = backlog.plus(refusal.needed)
		}
	}
	return backlog
}

func (s *Store) measureRoom(ctx context.Context, q *RoomQuery, needed Space) (Room, error) {
	balance, disk, err := s.spaceBalance(func(f *folderState) bool { return q.uploads(f) || f.isPrefetch() })
	withMargin := needed.plus(Space{needed.Bytes / marginDivisor, needed.Inodes / marginDivisor})
	required := withMargin.plus(s.measureBacklog(q, 0))
	goal := required.plus(disk.headroom())
	if err != nil || required == (Space{}) || balance.covers(goal) || balance.covers(required) && len(q.Revisions) == 0 {
		return Room{}, err
	}
	room := Room{Short: true}
	if !q.Exact {
		return room, nil
	}
	search := roomSearch{store: s, balance: balance}
	search.addVictims(ctx, slices.Concat(s.listDispensable(q.uploads)), goal)
	withAllRevisions := search.balance
	for ; room.Drop < len(q.Revisions) && !search.balance.covers(goal); room.Drop++ {
		goal = withMargin.plus(s.measureBacklog(q, room.Drop+1)).plus(disk.headroom())
		released := s.selectFolders(func(f *folderState) bool { return f.wanted != nil && slices.Contains(q.Revisions[room.Drop], f.id) })
		search.addVictims(ctx, released, goal)
	}
	gain, minGain := search.balance.minus(withAllRevisions), disk.percentOfSize(minGainPercent)
	gainsLittle := gain.Bytes < minGain.Bytes && (disk.Inodes == 0 || gain.Inodes < minGain.Inodes)
	switch hasUpload := needed != (Space{}); {
	case hasUpload && !search.balance.covers(needed):
		return s.explainLack(ctx, q, disk, withMargin.minus(search.balance).atLeast(Space{})), nil
	case !hasUpload && !search.balance.covers(s.measureBacklog(q, room.Drop)):
		room.Drop = 0
	case withAllRevisions.covers(required) && !search.balance.covers(goal) && gainsLittle:
		room.Drop = 0
	}
	return room, nil
}

// explainLack returns the answer for a deploy that cannot fit.
func (s *Store) explainLack(ctx context.Context, q *RoomQuery, disk Disk, lack Space) Room {
	fill := diskreport.Fill{Used: disk.Size - disk.Free}
	if lack.Bytes == 0 {
		fill = diskreport.Fill{Used: disk.Inodes - disk.FreeInodes, OfInodes: true}
	}
	consumers := diskusage.FindLargest(ctx, string(s.dir), fill, ListConsumers(string(s.dir)))
	if i := slices.IndexFunc(consumers, func(c diskreport.Consumer) bool { return c.Kind == diskreport.Other }); i >= 0 {
		consumers[i].Kind, consumers[i].Incomplete = otherFiles, false
	}
	uploads := s.selectFolders(func(f *folderState) bool { return f.pending && !q.uploads(f) })
	return Room{Short: true, Lack: lack, Reserve: disk.reserve(), Consumers: consumers, HasOtherUploads: len(uploads) > 0}
}

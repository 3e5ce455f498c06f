package fsm

import (
	"errors"
	"slices"

	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file turns an operator's move of workers with volumes into transfers.

// moveWithVolumes carries out an operator's move. The workers without volumes move at once. For each other worker or
// group, it begins a transfer. A move to the node where the volumes are cancels their transfer.
func (s *state) moveWithVolumes(t *core.Tree, in tree.Move) Result {
	users, err := t.MovableVolumeUsers(in.Path)
	if err == nil {
		users, err = s.keepOneUserPerGroup(t, users)
	}
	if err != nil {
		return Result{Err: err}
	}
	begin, cancel, err := s.planVolumeMoves(users, in)
	if err != nil {
		return Result{Err: err}
	}
	if len(cancel) > 0 {
		var stay []string
		for _, transfer := range cancel {
			s.endTransfer(transfer, "")
			stay = append(stay, s.usersOfVolumes(transfer.Volumes)...)
		}
		ds, _ := s.stepTree(t, tree.CancelMove{Paths: stay})
		return Result{Decisions: ds}
	}
	ds, err := s.stepTree(t, in)
	if err != nil && (len(begin) == 0 || !errors.Is(err, tree.ErrRefused)) {
		return Result{Err: err}
	}
	for _, transfer := range begin {
		s.beginTransfer(transfer)
	}
	return Result{Decisions: ds}
}

// keepOneUserPerGroup leaves out the workers that move with an earlier one. It returns an error if any user of their
// groups may not move.
func (s *state) keepOneUserPerGroup(t *core.Tree, users []string) (kept []string, err error) {
	seen := make(map[*VolumeGroup]bool)
	for _, path := range users {
		g := s.groupOfWorker(path)
		if seen[g] {
			continue
		}
		kept = append(kept, path)
		if g == nil {
			continue
		}
		seen[g] = true
		for _, other := range g.Users {
			if _, err := t.MovableVolumeUsers(other); err != nil {
				return nil, err
			}
		}
	}
	return kept, nil
}

// planVolumeMoves returns the transfers to begin and to cancel for an operator's move of the workers.
func (s *state) planVolumeMoves(users []string, in tree.Move) (begin, cancel []Transfer, err error) {
	for _, path := range users {
		first, names := len(begin), s.volumesByPath[path]
		if g := s.groupOfWorker(path); g != nil {
			names = g.Volumes
		}
		for _, name := range names {
			volume, exists := s.volumes.find(name)
			other, busy := s.volumes.transferOf(name)
			switch home := s.nodes[volume.Home]; {
			case busy && other.Kind == TransferMove && other.From == in.To:
				if !slices.ContainsFunc(cancel, func(t Transfer) bool { return t.Generation == other.Generation }) {
					cancel = append(cancel, other)
				}
				continue
			case busy:
				return nil, nil, refusalError("volume.busy", text(name), text(other.Kind))
			case !exists || volume.Home == in.To:
				continue
			case in.Group:
				return nil, nil, refusalError("move.volume.group", text(path))
			case home == nil || home.State != NodeAlive:
				return nil, nil, refusalError("move.volume.down", text(name), plainText(volume.HomeName))
			}
			at := first + slices.IndexFunc(begin[first:], func(t Transfer) bool { return t.From == volume.Home })
			if at < first {
				at = len(begin)
				begin = append(begin, Transfer{Kind: TransferMove, From: volume.Home, To: in.To, Phase: tree.TransferChoosing, By: in.By})
			}
			begin[at].Volumes = append(begin[at].Volumes, name)
		}
	}
	return begin, cancel, nil
}

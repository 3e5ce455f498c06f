package raftstore

import (
	"context"
	"errors"
)

// ErrMoveAgain is never returned. It is kept for programs that were written for version 0.2.
var ErrMoveAgain = errors.New("entries were deleted meanwhile")

// CanMoveLog returns false, because the log stays in raft.db. It is kept for programs that were written
// for version 0.2.
func (s *Store) CanMoveLog() bool { return false }

// MoveLog does nothing and returns nil. In version 0.2 it moved the log from raft.db to a write-ahead log.
func (s *Store) MoveLog(ctx context.Context) error { return nil }

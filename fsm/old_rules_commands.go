package fsm

import "github.com/selfware/selfware/tree"

// This file makes today's commands behave as those of an old level (old_rules.go). It removes what that level ignored from a
// command, refuses what it refused, and removes what it did not store from the result.

// dispatchByOldRules is dispatchCommand for a state below the newest level.
func (s *state) dispatchByOldRules(c *Command) Result {
	if s.isUnknownAtLevel(c) {
		return Result{Err: tree.ErrStale}
	}
	switch c.Type {
	case TypeNodeUp:
		return s.applyNodeUpByOldRules(*c.Up)
	case TypeVerb:
		return s.applyVerbByOldRules(c)
	case TypeScale:
		return s.scaleByOldRules(c)
	case TypeAccess:
		return s.changeAccessByOldRules(c)
	case TypeVolume:
		return s.changeVolumesByOldRules(*c.Volume, c.By)
	case TypeMirror:
		return s.changeMirrorByOldRules(c.Mirror, c.By)
	case TypeBackup:
		return s.changeBackupsByOldRules(*c)
	}
	return s.dispatchCommand(c)
}

// isUnknownAtLevel reports whether a command is about a feature that the state's level lacks.
func (s *state) isUnknownAtLevel(c *Command) bool {
	switch c.Type {
	case TypeVolume:
		return s.level < volumeLevel
	case TypeMirror:
		return s.level < mirrorLevel
	case TypeSites:
		return s.level < sitesLevel
	case TypeNetwork:
		return s.level < networkLevel || s.level < dockerUserLevel && c.Network.DockerUser != nil
	case TypeBackup:
		op := c.Backup.Op
		return s.level < backupLevel || s.level < repositoryLevel && op == BackupStop || s.level < keptBackupLevel && op == BackupExpire
	}
	return false
}

func (s *state) applyNodeUpByOldRules(in NodeUp) Result {
	if s.level < reportedLevel {
		in.Reported = false
	}
	res := s.applyNodeUp(&in)
	if n := s.nodes[in.Node.ID]; s.level < restartTimeLevel && n != nil && n.RestartedAt != 0 {
		next := *n
		next.RestartedAt = 0
		s.putNode(&next)
	}
	return res
}

// applyVerbByOldRules knows no retry below admissionLevel, and there a revert without a version only ends a rollout.
func (s *state) applyVerbByOldRules(c *Command) Result {
	v := c.Verb
	switch t := s.trees[tree.TreeName(v.Path)]; {
	case len(c.Drop) > 0 && s.level < auditLevel:
		return s.dropRevisions(v.Path, c.Drop, "")
	case s.level >= admissionLevel, t == nil, v.Version > 0:
	case v.Verb == VerbRetry:
		return Result{Err: refusalError("verb", plainText(v.Verb))}
	case v.Verb == VerbRollout+string(tree.RolloutRevert):
		s.clearStartFailures(t, v.Path)
		ds, err := s.stepTree(t, tree.Rollout{Path: v.Path, Verb: tree.RolloutRevert, By: c.By})
		return Result{Err: err, Decisions: ds}
	}
	return s.dispatchCommand(c)
}

// scaleByOldRules does not check MaxLives for a child that the level cannot scale, so the answer is the tree's refusal.
func (s *state) scaleByOldRules(c *Command) Result {
	in := c.Scale
	t := s.trees[tree.TreeName(in.Path)]
	if t == nil || s.level >= takeoverLevel {
		return s.dispatchCommand(c)
	}
	if child, found := t.Find(in.Path); found && !child.Worker() && s.level >= admissionLevel {
		return s.dispatchCommand(c)
	}
	ds, err := s.stepTree(t, tree.Scale{Path: in.Path, Size: in.Size, By: c.By})
	return Result{Err: err, Decisions: ds}
}

func (s *state) changeAccessByOldRules(c *Command) Result {
	res, put := s.dispatchCommand(c), c.Access.Put
	if put == nil || res.Err != nil {
		return res
	}
	i, _ := s.findGrant(put.Name)
	stored := &s.access.Grants[i] // putGrant has just made this slice, so no reader has it
	if s.level < unusedGrantLevel {
		stored.Unused, stored.Lifetime = put.Unused, put.Lifetime
	}
	if s.level < loginGrantLevel {
		stored.IsLogin = false
	}
	return res
}

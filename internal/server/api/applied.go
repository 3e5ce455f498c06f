package api

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file writes the answers to an apply and to a rollback. They name the revision, and say what
// happens to the children.

// checkRevisionMessage refuses a message that the log cannot store. The schema limits its length.
func checkRevisionMessage(message string) error {
	if !utf8.ValidString(message) {
		return badRequest("the message is not valid UTF-8")
	}
	return nil
}

// describeApplied returns the answer about one tree that a command has applied, and the tree's revision.
// message is the message of the command.
func (s *Server) describeApplied(name, message string, r fsm.Result) (text string, revision int) {
	text = "Applied " + name
	s.cluster.Machine().View(func(v fsm.View) {
		t := v.Tree(name)
		if t == nil || v.Index() < r.Index {
			return
		}
		var origin *core.Origin
		revision, origin = revisionCreatedAt(t, r.Index)
		text += fmt.Sprintf(" (revision %d)", revision) + describeEffects(t, r.Decisions)
		if update, ok := t.Rollout(); ok && update.Phase == tree.RolloutUpdating && t.Origin() != nil && origin == nil {
			text += "; an earlier change began this update"
		}
		if origin == nil && message != "" {
			text += "; the message was not stored, because the file has not changed"
		}
	})
	return text, revision
}

// completeNotes adds the advice on backups to the answer to an apply, and lists all its notes with their codes. notes are those
// that its message has already.
func (s *Server) completeNotes(done *apitype.Done, notes []applynote.Note, files ...tree.Spec) {
	advice := s.missingBackupNotes(files...)
	done.Message = applynote.AppendToMessage(done.Message, advice)
	done.CodedNotes = slices.Concat(notes, advice)
}

// revisionCreatedAt returns the revision that the log entry at index has created, and its origin. If the
// entry is not known to have created a revision, it returns the current revision and nil.
func revisionCreatedAt(t *core.Tree, index uint64) (int, *core.Origin) {
	all := append(slices.Clip(t.Versions()), core.Version{Number: t.Version(), Origin: t.Origin()})
	for _, v := range slices.Backward(all) {
		if v.Origin != nil && v.Origin.Index == index {
			return v.Number, v.Origin
		}
	}
	return t.Version(), nil
}

// submitRollback submits a command that rolls a tree back. Its answer names the revisions, if they are known.
func (s *Server) submitRollback(ctx context.Context, in Written, cmd fsm.Command, accepted string) (*answer[apitype.Done], error) {
	if previous := s.revertTarget(tree.TreeName(cmd.Verb.Path), cmd.Verb.Version); previous != nil {
		if err := s.checkPlacement(decide.CheckPlacementOfRollback, previous); err != nil {
			return nil, err
		}
	}
	revision, warnings := 0, s.warningsOfRollback(cmd.Verb)
	done, err := s.submitAndDescribe(ctx, in, cmd, func(r fsm.Result) string {
		text := s.describeResult(r, accepted)
		s.cluster.Machine().View(func(v fsm.View) {
			t := v.Tree(tree.TreeName(cmd.Verb.Path))
			if t == nil || v.Index() < r.Index {
				return
			}
			var origin *core.Origin
			revision, origin = revisionCreatedAt(t, r.Index)
			if origin != nil && origin.Restores > 0 {
				text = fmt.Sprintf("Rolling %s back to revision %d (as revision %d)%s", t.Name(), origin.Restores, revision, describeEffects(t, r.Decisions))
			}
			text = textutil.JoinClauses(text, cmdline.DescribeSkipped(listSkipped(t)))
		})
		return textutil.JoinClauses(textutil.JoinClauses(text, warnings), s.rollbackNote(tree.TreeName(cmd.Verb.Path)))
	})
	if err == nil {
		done.Body.Revision = revision
	}
	return done, err
}

// describeEffects says what happens to the workers of a tree after a command that made these decisions.
// The result begins with a colon, or is empty if nothing happens.
func describeEffects(t *core.Tree, decisions []tree.Decision) string {
	verdicts := make(map[string]tree.Verdict)
	for _, d := range decisions {
		c, found := t.Find(d.Path)
		if tree.TreeName(d.Path) == t.Name() && (!found || c.Worker()) && verdicts[d.Path] == "" {
			verdicts[d.Path] = d.Verdict
		}
	}
	var inUpdate []string
	t.EachStatus(func(c tree.Status, _ core.Reason) {
		_, isJob := t.Job(c.Path)
		switch {
		case c.Extra, isJob && verdicts[c.Path] != tree.VerdictRemove:
			delete(verdicts, c.Path)
		case c.Turn != "" && verdicts[c.Path] != tree.VerdictStart:
			inUpdate = append(inUpdate, c.Path)
			delete(verdicts, c.Path)
		}
	})
	counts := make(map[tree.Verdict]int)
	for _, verdict := range verdicts {
		counts[verdict]++
	}
	var clauses []string
	for _, e := range []struct {
		verdict tree.Verdict
		verb    string
	}{{tree.VerdictStart, "start"}, {tree.VerdictRestart, "restart"}, {tree.VerdictRemove, "stop"}} {
		if n := counts[e.verdict]; n > 0 {
			clauses = append(clauses, textutil.Count(n, "child", "children")+" will "+e.verb)
		}
	}
	if text := textutil.JoinClauses(append(clauses, describeUpdate(t, inUpdate))...); text != "" {
		return ": " + text
	}
	return ""
}

// describeUpdate says how the workers at these paths will be updated, or why they will not be.
func describeUpdate(t *core.Tree, paths []string) string {
	r, ok := t.Rollout()
	next := fmt.Sprintf("continue with `%s`, or roll back with `%s`", cmdline.Format("rollout resume", t.Name()), cmdline.Format("rollout revert", t.Name()))
	switch {
	case ok && r.Canary:
		return "the update still waits after its canary; " + next
	case ok && r.Phase == tree.RolloutHalted && r.OnlySecrets:
		return "the restart for new secrets stays paused; continue with `" + cmdline.Format("rollout resume", t.Name()) + "`"
	case ok && r.Phase == tree.RolloutHalted:
		return "the update stays paused; " + next
	case len(paths) == 0:
		return ""
	}
	first, paths := splitOffMigrations(t, paths)
	text := first + textutil.Count(len(paths), "instance", "instances") + " will be updated"
	shape := t.Shape()
	policy := updatePolicyAt(&shape, paths[0])
	switch {
	case len(paths) == 1 || policy == nil:
		return text
	case policy.PerChild && (t.Kin(paths[0]) == "" || t.Kin(paths[0]) != t.Kin(paths[len(paths)-1])):
		return text
	case policy != updatePolicyAt(&shape, paths[len(paths)-1]):
		return text + ", a few at a time"
	case slices.ContainsFunc(paths, t.HasWaves):
		return text + ", first one and then in growing waves"
	case policy.Parallel >= len(paths):
		return text + ", all at once"
	case policy.Parallel == 1:
		return text + ", one at a time"
	}
	return fmt.Sprintf("%s, %d at a time", text, policy.Parallel)
}

// splitOffMigrations takes the workers that must finish before others are updated out of paths. first has words such as
// "shop/migrate runs first, then ". It is empty unless the update begins with such workers.
func splitOffMigrations(t *core.Tree, paths []string) (first string, rest []string) {
	var migrations []string
	for _, path := range paths {
		if awaited, _ := t.AwaitedSibling(path); awaited == "" && t.MustFinish(path) {
			migrations = append(migrations, path)
		} else {
			rest = append(rest, path)
		}
	}
	switch {
	case len(migrations) == 0 || len(rest) == 0:
		return "", paths
	case len(migrations) == 1:
		return migrations[0] + " runs first, then ", rest
	}
	return fmt.Sprintf("%d children run first, then ", len(migrations)), rest
}

// updatePolicyAt returns the nearest update policy above the worker at path in an expanded tree, or nil.
func updatePolicyAt(shape *tree.Spec, path string) *tree.UpdatePolicy {
	policy, children := shape.Update, shape.Children
	for _, id := range strings.Split(path, "/")[1:] {
		i := slices.IndexFunc(children, func(c tree.ChildSpec) bool { return c.ID == id })
		if i < 0 || children[i].Supervisor == nil {
			break
		}
		if own := children[i].Supervisor.Update; own != nil {
			policy = own
		}
		children = children[i].Children
	}
	return policy
}

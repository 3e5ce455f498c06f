package api

import (
	"context"
	"fmt"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

type scaleInput struct {
	Written
	Body apitype.Scale
}

func (s *Server) scalePool(ctx context.Context, in *scaleInput) (*answer[apitype.Done], error) {
	a := view.Action{Operation: "scale", Target: in.Body.Path, Size: in.Body.Size}
	return s.submitAction(ctx, in.Written, a, s.describeWithNote(fmt.Sprintf("%s is scaled to %d", a.Target, a.Size), s.scaleNote(in.Body)))
}

// isScalable reports whether a path has instances whose number scale can change.
func isScalable(v fsm.View, t *core.Tree, path string) bool {
	c, found := t.Find(path)
	return found && c.Spec() != nil && !c.Spec().IsNamedPool() && (c.Spec().Pool != nil || c.Spec().Replicas > 0)
}

func (s *Server) scaleNotes(next *tree.Spec) (notes []string) {
	s.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(next.Name); t != nil {
			notes = scaleNotes(t.Scaled(), next)
		}
	})
	return notes
}

// scaleNotes describes what a new file would do to the pools and replicas whose size an operator has changed.
func scaleNotes(scaled []tree.Scaled, next *tree.Spec) []string {
	var notes []string
	for _, s := range scaled {
		switch size, holds := s.Holds(next); {
		case s.Replicas && holds && s.File == 0:
			notes = append(notes, fmt.Sprintf("%s keeps %d replicas (scaled by %s); the file still has no replicas", s.Path, size, s.By))
		case s.Replicas && holds:
			notes = append(notes, fmt.Sprintf("%s keeps %d replicas (scaled by %s); the file still says %d", s.Path, size, s.By, s.File))
		case s.Replicas && size > 0 && size != s.Size:
			notes = append(notes, fmt.Sprintf("%s goes from %d replicas (scaled by %s) to %d, as the file says", s.Path, s.Size, s.By, size))
		case holds && size == s.Size:
			notes = append(notes, fmt.Sprintf("%s keeps size %d (scaled by %s); the file's size is still %d", s.Path, size, s.By, s.File))
		case holds:
			notes = append(notes, fmt.Sprintf("%s goes from size %d (scaled by %s) to %d, its max", s.Path, s.Size, s.By, size))
		case next.Pool(s.Path) != nil:
			notes = append(notes, fmt.Sprintf("%s goes from size %d (scaled by %s) to %d, the file's new size", s.Path, s.Size, s.By, size))
		}
	}
	return notes
}

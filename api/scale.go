package api

import (
	"context"
	"fmt"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// Scale is a request to change the number of instances of a pool.
type Scale struct {
	Path string `json:"path" minLength:"1" maxLength:"8192" doc:"Path of a pool" example:"shop/jobs"`
	Size int    `json:"size" minimum:"0" maximum:"100000" doc:"Number of instances, until size changes in the tree file" example:"5"`
}

type scaleInput struct {
	Written
	Body Scale
}

func (s *Server) scalePool(ctx context.Context, in *scaleInput) (*answer[Done], error) {
	cmd := fsm.Command{Type: fsm.TypeScale, Scale: &fsm.Scale{Path: in.Body.Path, Size: in.Body.Size}}
	return s.submitCommand(ctx, in.Written, cmd, fmt.Sprintf("%s is scaled to %d", in.Body.Path, in.Body.Size))
}

func (s *Server) scaleNotes(next *tree.Spec) (notes []string) {
	s.cfg.Cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(next.Name); t != nil {
			notes = scaleNotes(t.Scaled(), next)
		}
	})
	return notes
}

// scaleNotes describes what a new file would do to the pools whose size an operator has
// changed.
func scaleNotes(scaled []tree.Scaled, next *tree.Spec) []string {
	var notes []string
	for _, s := range scaled {
		switch size, holds := s.Holds(next); {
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

package supervisor

import (
	"fmt"
	"strings"
)

// describeVolumes prints what package fsm and the leader read about the volumes at a path.
func (s *script) describeVolumes(path string) string {
	var out strings.Builder
	movable, err := s.tree.MovableVolumeUsers(path)
	fmt.Fprintf(&out, "%s has %v, may be evicted: %v; a move takes %v", path, s.tree.Volumes(path), s.tree.MayEvict(path), movable)
	if err != nil {
		fmt.Fprintf(&out, " (%v)", err)
	}
	if r, _ := s.tree.Asks(path); r.Stays && s.tree.Volumes(path) != nil {
		fmt.Fprintf(&out, "; stays with %s", r.Volume)
	}
	return out.String() + "\n"
}

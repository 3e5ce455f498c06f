package leader

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/tree"
)

// recordMarks writes the marks that the homes of volumes report into the log, until the term ends. The marks that arrive
// during one commit share the next.
func (t *term) recordMarks() {
	for {
		s, err := t.awaitSituation(t.ctx, func(s *situation) bool { return len(unrecordedMarks(s)) > 0 })
		if err != nil {
			return
		}
		change := fsm.VolumeChange{Op: fsm.VolumeMarks, Marks: unrecordedMarks(s)}
		_, err = t.c.cfg.Cluster.Submit(t.ctx, fsm.Command{Type: fsm.TypeVolume, Volume: &change})
		if err != nil && !errors.Is(err, tree.ErrStale) && t.ctx.Err() == nil {
			t.c.cfg.Log.Warn("cannot record the marks of volumes", "why", err)
		}
		if err != nil {
			wait.Sleep(t.ctx, stepRetry)
		}
	}
}

// unrecordedMarks returns the reported marks that are higher than those in the state, one for each volume at most. Only
// the report of a volume's home counts.
func unrecordedMarks(s *situation) []fsm.VolumeMark {
	marks := make(map[string]fsm.VolumeMark)
	for node, st := range s.stores {
		if st.report == nil {
			continue
		}
		for _, c := range st.report.Copies {
			if c.Mark == 0 {
				continue
			}
			if v := s.volumes.find(c.Name); v.Home == node && v.Generation == c.Generation && v.Mark < c.Mark {
				marks[c.Name] = fsm.VolumeMark{Name: c.Name, Generation: c.Generation, Mark: c.Mark}
			}
		}
	}
	return slices.SortedFunc(maps.Values(marks), func(a, b fsm.VolumeMark) int { return cmp.Compare(a.Name, b.Name) })
}

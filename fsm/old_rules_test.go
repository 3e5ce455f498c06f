package fsm

import (
	"errors"
	"testing"

	"github.com/selfware/selfware/fsm/mirror/record"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// TestCommandsBelowTheirLevel covers answers that no recorded log has. Each command gets its error below its level, and another
// answer from that level on.
func TestCommandsBelowTheirLevel(t *testing.T) {
	for name, c := range map[string]struct {
		level int
		below error
		cmd   Command
	}{
		"retry":       {2, tree.ErrRefused, verb(VerbRetry, "shop/a", "")},
		"volume":      {2, tree.ErrStale, Command{Type: TypeVolume, Volume: &VolumeChange{Op: VolumeRemove, Volumes: []string{"shop/data"}}}},
		"accept":      {3, tree.ErrStale, Command{Type: TypeVolume, Volume: &VolumeChange{Op: VolumeAccept, Volumes: []string{"shop/data"}, Node: "n1"}}},
		"mirror":      {3, tree.ErrStale, Command{Type: TypeMirror, Mirror: &record.Change{Op: record.Force, Volume: "shop/data"}}},
		"sites":       {3, tree.ErrStale, Command{Type: TypeSites, Sites: &SitesChange{Settings: &site.Settings{}}}},
		"network":     {3, tree.ErrStale, Command{Type: TypeNetwork, Network: &NetworkChange{Range: "10.208.0.0/12"}}},
		"backup":      {3, tree.ErrStale, Command{Type: TypeBackup, Backup: &BackupChange{Op: BackupRemove, Path: "shop/data@1"}}},
		"docker user": {4, tree.ErrStale, Command{Type: TypeNetwork, Network: &NetworkChange{DockerUser: new(true)}}},
		"stop backup": {4, tree.ErrStale, Command{Type: TypeBackup, Backup: &BackupChange{Op: BackupStop, Path: "shop/a"}}},
		"expire":      {4, tree.ErrStale, Command{Type: TypeBackup, Backup: &BackupChange{Op: BackupExpire}}},
	} {
		h := running(t)
		for level := 1; level <= c.level; level++ {
			h.must(Command{Type: TypeLevel, Scale: &Scale{Size: level}})
			if err := h.apply(c.cmd)[0].Err; errors.Is(err, c.below) != (level < c.level) {
				t.Errorf("%s at level %d: got the error %v", name, level, err)
			}
		}
	}
}

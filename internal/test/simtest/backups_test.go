package simtest

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/tree"
)

// awaitBackup waits for a copy of simVolume with a higher number than after, on another node than the volume.
func (s *sim) awaitBackup(after uint64) (c fsm.BackupCopy) {
	s.t.Helper()
	s.waitUntil(time.Minute, "a new backup", func() (isNew bool) {
		s.view(func(v fsm.View) {
			volume, _ := v.Volume(simVolume)
			c, _ = v.BackupOf(volume)
			isNew = c.Number > after && c.Node != volume.Home
		})
		return isNew
	})
	return c
}

// expectKeptBackups checks that the backups with these names are still recorded, and whole on their nodes.
func (s *sim) expectKeptBackups(names []string) {
	s.t.Helper()
	var copies []fsm.BackupCopy
	s.view(func(v fsm.View) { copies = v.BackupCopies() })
	for _, name := range names {
		i := slices.IndexFunc(copies, func(c fsm.BackupCopy) bool { return c.Name() == name })
		if i < 0 {
			s.t.Fatalf("P28: the restored backup %s is not among %+v", name, copies)
		}
		s.waitUntil(time.Minute, "P28: an export of "+name, func() bool { // it compares the backup with its manifest
			leader := s.leader()
			return leader != nil && leader.p.shipping.ExportCopy(s.t.Context(), copies[i], io.Discard) == nil
		})
	}
}

// crashSoon crashes a machine after a short time, and starts it again once the cluster has a leader.
func (s *sim) crashSoon(m *machine, after time.Duration) {
	time.Sleep(after)
	m.crash()
	s.waitUntil(20*time.Second, "a leader", func() bool { return s.leader() != nil })
	m.boot()
}

func TestBackupsAndRestoresSurviveCrashes(t *testing.T) {
	rng := seed.Rand(t)
	withStores(t, 3, gossip.LAN, func(s *sim) {
		if err := s.leader().p.shipping.Import(s.t.Context(), simVolume, s.followers()[0].name, false, "user", volumeArchive(s.t)); err != nil {
			s.t.Fatal(err)
		}
		b := s.newBuild("database")
		spec := b.spec()
		spec.Children[0].Program.Volumes = []tree.Volume{{Name: "data"}}
		spec.Children[0].Backup = &tree.Backup{Schedule: "every 10s", MaxPause: tree.DefaultMaxPause}
		s.deploy(b, spec)
		var latest fsm.BackupCopy
		var kept []string
		for round := range 12 {
			latest = s.awaitBackup(latest.Number)
			change := fsm.BackupChange{Op: fsm.BackupRequest, Path: "shop/c1/backup"}
			if round >= 3 {
				change = fsm.BackupChange{Op: fsm.BackupRestore, Restore: &fsm.Restore{Copy: latest.Number, At: latest.At, Volumes: []string{simVolume}}}
			}
			volume, _ := s.volume()
			if round >= 6 { // the backup is copied, on its own node and then to the volume's home
				change.Restore.Sources, change.Node = change.Restore.Volumes, []string{latest.Node, volume.Home}[round/9]
				kept = append(kept, latest.Name())
			}
			victim := []*machine{s.machineNamed(volume.Home), s.machineNamed(latest.Node), s.leader()}[round%3]
			if _, err := s.client.do(fsm.Command{Type: fsm.TypeBackup, Backup: &change}); err != nil {
				s.t.Fatal(err)
			}
			s.crashSoon(victim, time.Duration(rng.IntN(30))*time.Millisecond)
			s.waitUntil(time.Minute, "the restores end", func() (ended bool) {
				s.view(func(v fsm.View) {
					ended = !slices.ContainsFunc(v.Restores(), func(r fsm.Restore) bool { return !r.Ended })
				})
				return ended
			})
			latest = s.awaitBackup(latest.Number)
			volume, _ = s.volume()
			s.awaitVolumeUser(time.Minute, s.machineNamed(volume.Home))
			s.expectVolumeText("P28: after a crash of " + victim.name)
			s.expectKeptBackups(kept)
		}
	})
}

package simtest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/internal/wire/notice"
)

// onlyCopyFile is a file that no other copy of a volume has.
const onlyCopyFile = "newest"

// importOn gives simVolume new data on a machine, and waits until it is installed.
func (s *sim) importOn(m *machine) {
	s.t.Helper()
	current, _ := s.volume()
	if err := s.leader().p.shipping.Import(s.t.Context(), simVolume, m.name, current.Name != "", "user", volumeArchive(s.t)); err != nil {
		s.t.Fatal(err)
	}
	s.expectVolumeText("after an import")
}

// removeVolume removes simVolume as the API does.
func (s *sim) removeVolume() {
	s.t.Helper()
	p, change := s.leader().p, fsm.VolumeChange{Op: fsm.VolumeRemove, Volumes: []string{simVolume}}
	_, err := p.shipping.ReleaseDuring(s.t.Context(), change.Volumes, func() error {
		_, err := p.node.Submit(s.t.Context(), fsm.Command{Type: fsm.TypeVolume, Volume: &change})
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

// writeOnlyCopy imports simVolume on a machine, and writes onlyCopyFile there.
func (s *sim) writeOnlyCopy(home *machine) {
	s.t.Helper()
	s.importOn(home)
	if err := os.WriteFile(filepath.Join(volume.Path(s.shipped.storeDir(home.id), simVolume), onlyCopyFile), nil, 0o600); err != nil {
		s.t.Fatal(err)
	}
}

// findOnlyCopies returns the folders in the store of a machine that have onlyCopyFile.
func (s *sim) findOnlyCopies(m *machine) (folders []string) {
	for _, c := range volume.ListConsumers(s.shipped.storeDir(m.id)) {
		if _, err := os.Stat(filepath.Join(c.Folder, "data", onlyCopyFile)); err == nil {
			folders = append(folders, filepath.Join(c.Folder, "data"))
		}
	}
	return folders
}

// listStranded returns the folders that a machine reports as stranded.
func (s *sim) listStranded(m *machine) (folders []string) {
	if leader := s.leader(); leader != nil {
		for _, n := range leader.p.shipping.Reports()[m.id].Notices {
			if n.Kind == notice.StrandedDataKept && n.Bytes > 0 {
				folders = append(folders, n.Detail)
			}
		}
	}
	return folders
}

func (s *sim) waitForNodeState(m *machine, want fsm.NodeState) {
	s.t.Helper()
	s.waitUntil(time.Minute, m.name+" is "+string(want), func() bool {
		leader := s.leader()
		return leader != nil && leader.p.node.Machine().Roster().Node(m.id).State == want
	})
}

// absences are the ways in which a home can miss a change. Each returns the function that ends it.
var absences = map[string]func(s *sim, home *machine) (end func()){
	"lost":         func(s *sim, m *machine) func() { m.cutPower(); s.waitForNodeState(m, fsm.NodeDown); return m.boot },
	"not yet lost": func(_ *sim, m *machine) func() { m.cutPower(); return m.boot },
	"cut off":      func(s *sim, m *machine) func() { return s.cut(m, "alone") },
	"paused":       func(_ *sim, m *machine) func() { m.pause(); return m.resume },
	"store hangs":  func(_ *sim, m *machine) func() { m.store.hang.close(); return m.store.hang.open },
}

func TestReturningHomeKeepsItsCopy(t *testing.T) {
	for name, begin := range absences {
		t.Run(name, func(t *testing.T) {
			rng := seed.Rand(t)
			withStores(t, 4, gossip.LAN, func(s *sim) {
				home, other := s.nonVoter(), s.votingFollowers()[0]
				giveUp := []func(){s.removeVolume, func() { s.importOn(other) }}
				for round := range 3 {
					s.writeOnlyCopy(home)
					end := begin(s, home)
					giveUp[round%2]()
					for range rng.IntN(3) { // with a home that runs, which says nothing about the first copy
						s.importOn(other)
						giveUp[rng.IntN(2)]()
					}
					if round == 2 {
						s.crashSoon(s.leader(), 0)
					}
					end()
					s.waitForNodeState(home, fsm.NodeAlive)
					s.waitUntil(time.Minute, "P23: the home keeps and reports each copy", func() bool {
						stranded := s.listStranded(home)
						kept := slices.DeleteFunc(s.findOnlyCopies(home), func(folder string) bool { return !slices.Contains(stranded, folder) })
						return len(kept) == round+1
					})
				}
			})
		})
	}
}

func TestRunningHomeStrandsNoCopy(t *testing.T) {
	withStores(t, 3, gossip.LAN, func(s *sim) {
		home := s.followers()[0]
		for _, target := range []*machine{home, s.followers()[1]} {
			s.writeOnlyCopy(home)
			s.importOn(target)
			s.waitUntil(time.Second, "the replaced copy is retired", func() bool {
				folders := s.findOnlyCopies(home)
				return len(folders) == 1 && strings.HasSuffix(folders[0], "+released/data")
			})
			s.writeOnlyCopy(home)
			s.crashSoon(s.leader(), time.Second)
			s.removeVolume()
			s.waitUntil(5*time.Second, "the removal frees the disk", func() bool { return len(s.findOnlyCopies(home)) == 0 })
		}
	})
}

func TestHomeThatReturnsDuringAnImportKeepsItsCopy(t *testing.T) {
	withStores(t, 3, gossip.LAN, func(s *sim) {
		home, target := s.followers()[0], s.followers()[1]
		s.writeOnlyCopy(home)
		end := absences["lost"](s, home)
		target.store.hang.close()
		s.wg.Go(func() {
			end()
			s.waitForNodeState(home, fsm.NodeAlive)
			target.store.hang.open()
		})
		s.importOn(target)
		s.waitUntil(time.Minute, "P23: the home reports its copy", func() bool { return len(s.listStranded(home)) == 1 })
	})
}

package simtest

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/tree"
)

const (
	customerPool   = "shop/c1"
	customerVolume = "shop/data/acme"
)

// customerRows returns the data of the n-th customer with the name acme. It is as long as volumeText.
func customerRows(n int) string {
	return fmt.Sprintf("%-*s", len(volumeText), fmt.Sprintf("customer %d.", n))
}

func (s *sim) changeNames(names fsm.Names) {
	s.t.Helper()
	names.Path = customerPool
	if _, err := s.client.do(fsm.Command{Type: fsm.TypeNames, Names: &names}); err != nil {
		s.t.Fatal(err)
	}
}

// signUpWithData adds the n-th customer with its data on a machine, and waits until it runs and has a backup.
func (s *sim) signUpWithData(n int, home *machine) (backup fsm.BackupCopy) {
	s.t.Helper()
	archive := bytes.Replace(volumeArchive(s.t).Bytes(), []byte(volumeText), []byte(customerRows(n)), 1)
	s.waitUntil(time.Minute, "an import", func() bool {
		leader := s.leader()
		return leader != nil && leader.p.shipping.Import(s.t.Context(), customerVolume, home.name, false, "user", bytes.NewReader(archive)) == nil
	})
	s.changeNames(fsm.Names{Add: []string{"acme"}})
	s.waitUntil(2*time.Minute, "the customer runs, and has a backup", func() (hasBackup bool) {
		s.view(func(v fsm.View) {
			volume, _ := v.Volume(customerVolume)
			backup, hasBackup = v.BackupOf(volume)
		})
		st, _ := s.status(customerPool + "/acme")
		return hasBackup && st.Phase == tree.PhaseRunning
	})
	return backup
}

// findInStores returns the files of all stores that have a text.
func (s *sim) findInStores(text string) (files []string) {
	_ = filepath.WalkDir(s.shipped.root, func(path string, entry fs.DirEntry, err error) error { // files may vanish meanwhile
		if err == nil && entry.Type().IsRegular() {
			if data, _ := os.ReadFile(path); strings.Contains(string(data), text) {
				files = append(files, path)
			}
		}
		return nil
	})
	return files
}

// TestErasureOutlastsLostNodesAndLeaders purges a customer while its home or the node of its backup is down. The next customer
// with that name signs up before the node returns.
func TestErasureOutlastsLostNodesAndLeaders(t *testing.T) {
	rng := seed.Rand(t)
	withStores(t, 3, gossip.LAN, func(s *sim) {
		b := s.newBuild("tenant")
		spec := b.spec()
		template := spec.Children[0]
		template.Program.Volumes = []tree.Volume{{Name: "data"}}
		template.Backup, template.Pool = &tree.Backup{Schedule: "every 10s", MaxPause: tree.DefaultMaxPause}, &tree.Pool{Named: true, Max: 5, RestartPolicy: spec.RestartPolicy}
		spec.Children[0] = template
		s.deploy(b, spec)
		home := s.followers()[0]
		backup := s.signUpWithData(0, home)
		for n := range 6 {
			victim := []*machine{home, s.machineNamed(backup.Node)}[n%2]
			victim.crash()
			time.Sleep(time.Duration(rng.IntN(8000)) * time.Millisecond)
			s.waitUntil(20*time.Second, "a leader", func() bool { return s.leader() != nil })
			s.changeNames(fsm.Names{Remove: []string{"acme"}, Purge: true})
			running := slices.DeleteFunc(append(s.followers(), s.leader()), func(m *machine) bool { return m == victim })
			home = running[rng.IntN(len(running))]
			backup = s.signUpWithData(n+1, home)
			victim.boot()
			s.crashSoon(s.leader(), time.Duration(rng.IntN(500))*time.Millisecond)
			s.waitUntil(2*time.Minute, "the erasure ends", func() (hasEnded bool) {
				s.view(func(v fsm.View) { hasEnded = len(v.Erasures()) == 0 })
				return hasEnded
			})
			if files := s.findInStores(customerRows(n)); len(files) > 0 {
				s.t.Fatalf("P45: the erased data is still in %v", files)
			}
			if files := s.findInStores(customerRows(n + 1)); len(files) < 2 {
				s.t.Fatalf("P45: the volume and the backup of the new customer are only in %v", files)
			}
		}
	})
}

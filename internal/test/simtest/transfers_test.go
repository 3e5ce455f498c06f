package simtest

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

const (
	simVolume  = "shop/data"
	volumeText = "the rows of a database"
)

// volumeArchive returns a tar archive with one file that has volumeText.
func volumeArchive(t *testing.T) *bytes.Buffer {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	err := w.WriteHeader(&tar.Header{Name: "rows", Mode: 0o600, Size: int64(len(volumeText))})
	if err == nil {
		_, err = io.WriteString(w, volumeText)
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return &archive
}

// volume returns simVolume and its transfer, or zero values.
func (s *sim) volume() (volume fsm.Volume, transfer fsm.Transfer) {
	s.view(func(v fsm.View) {
		volume, _ = v.Volume(simVolume)
		transfer, _ = v.TransferOf(simVolume)
	})
	return volume, transfer
}

// awaitVolumeUser waits until shop/c1 runs on a machine, and its volume is there and at rest.
func (s *sim) awaitVolumeUser(limit time.Duration, on *machine) {
	s.t.Helper()
	s.waitUntil(limit, "shop/c1 runs on "+on.name, func() bool {
		volume, transfer := s.volume()
		st, _ := s.status("shop/c1")
		return volume.Home == on.id && transfer.Generation == 0 && st.Phase == tree.PhaseRunning && st.Node == on.id
	})
}

func (s *sim) mustDo(verb, to string) {
	s.t.Helper()
	if _, err := s.client.do(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: verb, Path: "shop/c1", To: to}}); err != nil {
		s.t.Fatalf("cannot %s: %v", verb, err)
	}
}

// expectVolumeText checks that an export of simVolume has volumeText.
func (s *sim) expectVolumeText(when string) {
	s.t.Helper()
	var exported bytes.Buffer
	if err := s.leader().p.shipping.Export(s.t.Context(), simVolume, &exported); err != nil || !strings.Contains(exported.String(), volumeText) {
		s.failf("%s, the export has %d bytes and lacks the data: %v", when, exported.Len(), err)
	}
}

func (s *sim) deployWithVolume() {
	b := s.newBuild("database")
	spec := b.spec()
	spec.Children[0].Program.Volumes = []tree.Volume{{Name: "data"}}
	s.deploy(b, spec)
}

func TestVolumeIsImportedMovedAndExported(t *testing.T) {
	withStores(t, 4, gossip.LAN, func(s *sim) {
		leader, home, target := s.leader(), s.votingFollowers()[0], s.nonVoter()
		broken := io.MultiReader(io.LimitReader(volumeArchive(s.t), 520), iotest.ErrReader(errors.New("the upload broke")))
		s.wantError(leader.p.shipping.Import(s.t.Context(), simVolume, home.name, false, "user", broken), nil, "cannot import into shop/data")
		if err := leader.p.shipping.Import(s.t.Context(), simVolume, home.name, false, "user", volumeArchive(s.t)); err != nil {
			s.t.Fatal(err)
		}
		s.deployWithVolume()
		s.awaitVolumeUser(time.Second, home)
		s.expectVolumeText("while its worker runs")
		voters := leader.voters()
		s.wantError(leader.p.node.Leave(s.t.Context(), home.name, ""), tree.ErrRefused, "--lose shop/data")
		if now := leader.voters(); strings.Join(now, " ") != strings.Join(voters, " ") {
			s.failf("a leave that was refused changed the voters from %v to %v", voters, now)
		}

		s.mustDo("move", target.id)
		s.waitUntil(5*time.Second, "the worker stops", func() bool {
			volume, transfer := s.volume()
			return transfer.Phase == tree.TransferStopping || transfer.Phase == tree.TransferFinal || volume.Home == target.id
		})
		s.awaitVolumeUser(200*time.Millisecond, target) // no step waits for a timer

		s.mustDo("stop", "")
		s.waitUntil(time.Second, "the worker has stopped", func() bool {
			st, _ := s.status("shop/c1")
			return st.Phase == tree.PhaseStopped
		})
		s.expectVolumeText("after a move")
		if err := leader.p.node.LeaveAndLose(s.t.Context(), target.name, "", []string{simVolume}); err != nil {
			s.t.Fatal(err)
		}
		target.crash()
		if volume, _ := s.volume(); volume.Name != "" {
			s.failf("the volume is still recorded: %+v", volume)
		}
	})
}

func TestTransfersThatCannotSucceedAreAborted(t *testing.T) {
	withStores(t, 3, gossip.LAN, func(s *sim) {
		begin := fsm.VolumeChange{Op: fsm.VolumeImport, Volumes: []string{simVolume}, Node: "n2"}
		if _, err := s.client.do(fsm.Command{Type: fsm.TypeVolume, Volume: &begin}); err != nil {
			s.t.Fatal(err)
		}
		s.waitUntil(time.Second, "an import without a handler is aborted", func() bool {
			_, transfer := s.volume()
			return transfer.Generation == 0
		})
		s.deployWithVolume()
		s.waitUntil(time.Second, "the volume is created", func() bool {
			volume, _ := s.volume()
			return volume.Home != ""
		})
		volume, _ := s.volume()
		home, target := s.machineNamed(volume.Home), s.followers()[0]
		if target == home {
			target = s.followers()[1]
		}
		s.awaitVolumeUser(time.Second, home)

		s.mustDo("move", target.id)
		for began := time.Now(); time.Since(began) < 5*time.Second; time.Sleep(time.Millisecond) {
			if _, transfer := s.volume(); transfer.Phase == tree.TransferStopping {
				break
			}
		}
		target.store.hang.close()
		s.awaitVolumeUser(13*time.Second, home)
		if volume, _ := s.volume(); volume.Failure == nil || !strings.Contains(volume.Failure.Why, "the store of "+target.name+" does not answer") {
			s.failf("the move ended with %+v", volume.Failure)
		}

		target.store.hang.open()
		s.waitUntil(3*time.Second, "the store answers again", func() bool { return len(s.leader().p.shipping.Reports()) == 3 })
		s.mustDo("move", target.id)
		if err := s.leader().p.node.Transfer(s.t.Context(), ""); err != nil {
			s.t.Fatal(err)
		}
		s.awaitVolumeUser(10*time.Second, target)
	})
}

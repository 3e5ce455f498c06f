package runner

import (
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/claim"
)

// socketStore keeps sockets like a node's store. Its disk can hang.
type socketStore struct {
	imageStore
	hangs     *atomic.Bool
	testEnded <-chan struct{}
}

func (socketStore) ChangeOwner(claim.Volume, int, int) error { return nil }
func (socketStore) RestoreSockets(path string) error         { return volume.RestoreSockets(path) }

func (s socketStore) SaveSockets(path string) error {
	if s.hangs.Load() {
		<-s.testEnded
		return nil
	}
	return volume.SaveSockets(path)
}

// The test itself listens in place of the first instance.
func TestSharedSocketSurvivesOtherInstances(t *testing.T) {
	data, store := t.TempDir(), socketStore{imageStore{t.TempDir()}, new(atomic.Bool), t.Context().Done()}
	t.Chdir(data)
	h := newHeirs(t, 2)
	h.store = store
	g := h.next()
	start := func(number, script string) {
		g.start(Spec{
			Key: number, Name: "shop/app/" + number, Argv: []string{"sh", "-c", script}, Dir: data, Grace: 5 * time.Minute,
			Folders: &claim.Folders{Volumes: []claim.Volume{{Name: "shop/run", Path: data, Shared: true}}},
		})
		g.wait(number, Up)
	}
	listen := func() net.Listener {
		l, err := net.Listen("unix", "socket")
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	expectSocket := func(when string) {
		eventually(t, "the socket is deleted "+when, func() bool { return os.Remove("deleted") == nil })
		eventually(t, "the socket is back "+when, func() bool {
			conn, err := net.Dial("unix", "socket")
			return err == nil && conn.Close() == nil
		})
	}
	start("1", "exec sleep 1000")
	old := listen()
	start("2", "rm socket; touch deleted; exit 1")
	expectSocket("after a failed start")

	start("3", "trap 'rm socket; touch deleted' TERM; touch ready; sleep 1000 & wait; exec sleep 1000")
	eventually(t, "the trap is set", func() bool { return !isMissing("ready") })
	old.Close()
	defer listen().Close()
	h.crash(g)
	next := h.attach()
	next.Stop("3", "test") // before the runner has resumed its children
	g = startRig(t, next)
	expectSocket("during a slow stop")

	store.hangs.Store(true)
	g.Stop("1", "the disk hangs")
	g.wait("1", Exited)
	g.Kill("3")
	g.wait("3", Exited)
}

package runner

import (
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/network/sockets"
)

// sayWithFile sends a message with a new file that has the last letter of it.
func sayWithFile(text string) {
	file, _ := unix.MemfdCreate("stored", 0)
	unix.Pwrite(file, []byte(text[len(text)-1:]), 0)
	socket, _ := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM, 0)
	if err := unix.Sendmsg(socket, []byte(text), unix.UnixRights(file), &unix.SockaddrUnix{Name: os.Getenv(envNotify)}, 0); err != nil {
		panic(err)
	}
}

// outputOf runs a script as the child w, whose command stays the same, and returns what it has printed.
func (w *wrapped) outputOf(g *rig, script string) string {
	w.t.Helper()
	writeFile(w.t, w.at("script"), script+"; echo", 0o600)
	g.start(w.Spec)
	g.wait("c", Exited)
	g.Settle("c")
	return strings.TrimSpace(w.read("out"))
}

// TestFDStore: the next process gets the descriptors in their order, also from the next runner, until the
// child is not wanted any more or has another command.
func TestFDStore(t *testing.T) {
	h := newHeirs(t, 2)
	g, w := h.next(), speaking(t, ". ./script > out")
	w.outputOf(g, "say 'FILE:FDSTORE=1\nFDNAME=z' 'FILE:FDSTORE=1\nFDNAME=b' 'FILE:FDSTORE=1\nFDNAME=a:c' FILE:STATUS=d 'FDSTOREREMOVE=1\nFDNAME=b'")
	h.crash(g)
	g = h.next()
	if got := w.outputOf(g, "echo $LISTEN_FDS $LISTEN_FDNAMES $((LISTEN_PID-$$)) $(cat /dev/fd/3 /dev/fd/4 /dev/fd/5)"); got != "2 z:stored 0 zc" {
		t.Errorf("the next process has %q", got)
	}
	g.Retain(func(string) bool { return false })
	if got := w.outputOf(g, "echo $LISTEN_FDS; say"+strings.Repeat(" FILE:FDSTORE=1", maxStoredFiles+1)); got != "" {
		t.Errorf("%s were retained", got)
	}
	if got := w.outputOf(g, "echo $LISTEN_FDS"); got != fmt.Sprint(maxStoredFiles) {
		t.Errorf("%s were stored", got)
	}
	w.Argv = append(w.Argv, "other")
	if got := w.outputOf(g, "echo $LISTEN_FDS"); got != "" {
		t.Errorf("another command has %s", got)
	}
}

// TestFDStoreDropsWhatIsOfNoUse: a second copy, and a connection that has ended, unless FDPOLL=0.
func TestFDStoreDropsWhatIsOfNoUse(t *testing.T) {
	g := newRig(t, Config{})
	for poll, want := range map[string]int{"FDPOLL=1": 0, "FDPOLL=0": 1} {
		pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
		if err != nil {
			t.Fatal(err)
		}
		g.mu.Lock()
		rest := g.handleFDStore(&proc{name: poll}, []string{"FDSTORE=1", poll}, []int{pair[0], pair[0]})
		g.mu.Unlock()
		unix.Close(pair[1])
		lent := g.copyStoredFiles(poll, "", new(launch))
		closeAll(lent)
		if len(rest) != 1 || len(lent) != want {
			t.Errorf("%s: %d refused, %d passed on", poll, len(rest), len(lent))
		}
	}
}

// TestFDStoreRefusesListenerOfOwnPort: it would keep the next process from listening. A connection to that port, and a
// listener on another port, are stored.
func TestFDStoreRefusesListenerOfOwnPort(t *testing.T) {
	listen := func() *net.TCPListener {
		lis, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { lis.Close() })
		return lis
	}
	own, other := listen(), listen()
	client, err := net.Dial("tcp", own.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	accepted, err := own.AcceptTCP()
	if err != nil {
		t.Fatal(err)
	}
	defer accepted.Close()

	h := newHeirs(t, 2)
	g := h.next()
	g.start(Spec{Key: "c", Name: "w", Argv: []string{"sleep", "600"}, Notify: true, Ports: []sockets.Port{{Network: "tcp", Number: own.Addr().(*net.TCPAddr).Port}}})
	g.wait("c", Up)
	h.crash(g)
	g = h.next()
	for name, socket := range map[string]syscall.Conn{"own": own, "other": other, "accepted": accepted} {
		raw, err := socket.SyscallConn()
		if err != nil {
			t.Fatal(err)
		}
		raw.Control(func(fd uintptr) {
			copied, _ := unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0)
			g.mu.Lock()
			defer g.mu.Unlock()
			refused := g.handleFDStore(g.byKey["c"], []string{"FDSTORE=1"}, []int{copied})
			closeAll(refused)
			if isRefused := len(refused) > 0; isRefused != (name == "own") {
				t.Errorf("the socket %q is refused: %v", name, isRefused)
			}
		})
	}
}

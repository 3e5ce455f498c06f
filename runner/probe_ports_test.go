package runner

import (
	"context"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/relay/sockets"
)

func TestProgramThatIgnoresItsPort(t *testing.T) {
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer lis.Close()
	r, p := new(Runner), &proc{processIDs: processIDs{pid: os.Getpid()}}
	if err := r.waitForListeners(t.Context(), p, []sockets.Port{{Network: "tcp", Number: lis.Addr().(*net.TCPAddr).Port}}); err != nil {
		t.Error(err)
	}
	late, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if err := r.waitForListeners(late, p, []sockets.Port{{Network: "tcp"}}); err == nil || !strings.Contains(err.Error(), "but on 127.0.0.1:") {
		t.Error(err)
	}
}

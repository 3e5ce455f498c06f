package keeper_test

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/container/netmap"
	"github.com/selfware/selfware/keeper"
	"github.com/selfware/selfware/keeper/wire"
)

// startRouter stores two files in place of a router, and starts a child with the note of a container.
func (a *agent) startRouter() {
	for _, name := range []string{netmap.RouterFile, netmap.TableFile} {
		a.send(&wire.Message{Op: wire.Store, Key: name, FDs: []int{int(os.Stdin.Fd())}, Lent: true})
	}
	a.send(&wire.Message{
		Op: wire.Spawn, Key: "container", Note: []byte(`{"Name": "shop/db", "Container": {"Addr": "198.19.248.2"}}`),
		Spec: &wire.Spec{Path: "/bin/sleep", Argv: []string{"sleep", "1000"}, Umask: -1, Files: []int{-1, -1, -1}},
	})
}

// answerDowngrade refuses if the test has created a file, and otherwise exits without stopping anything.
func (a *agent) answerDowngrade() {
	if _, err := os.Stat(filepath.Join(a.dir, "refuse")); err == nil {
		a.send(&wire.Message{Op: wire.Refuse, Note: []byte("too late")})
		return
	}
	a.end <- 9
}

// requestWithoutRouter sends the keeper a request that treats the binary as a version without a router, and returns the answer.
func (k *kept) requestWithoutRouter(verb, binary string) string {
	k.Helper()
	conn, err := net.Dial("unix", keeper.Socket(k.dir))
	if err != nil {
		k.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintln(conn, verb, "1,2,3", binary)
	answer, _ := io.ReadAll(conn) // the caller compares it
	return strings.TrimSpace(string(answer))
}

// requireRouterGone waits for the agent of the binary without a router, and checks what it has got.
func (k *kept) requireRouterGone(container int) {
	k.Helper()
	k.word("runs")
	if slices.ContainsFunc(k.said, func(line string) bool { return strings.HasPrefix(line, "stored") }) {
		k.Errorf("the keeper still holds the router: %q", k.said)
	}
	eventually(k, "the container is gone", func() bool { return !running(container) })
}

func TestKeeperRemovesRouterIfTheAgentDoesNot(t *testing.T) {
	k := keep(t, t.TempDir(), "router")
	container, older := k.pid("spawned container"), copyAs(t, actsAs+"idle")
	if paths := keeper.ListRestartsByUpgrade(k.dir, older); len(paths) > 0 {
		t.Errorf("a binary with a router would restart %q", paths)
	}
	if got := k.requestWithoutRouter("restarts", older); got != `restarts ["shop/db"]` {
		t.Errorf("the preview is %q", got)
	}
	refuse := filepath.Join(k.dir, "refuse")
	if err := os.WriteFile(refuse, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := k.requestWithoutRouter("upgrade", older); got != "too late" || !running(container) {
		t.Fatalf("after a refusal the answer is %q; the container runs: %v", got, running(container))
	}
	os.Remove(refuse)
	if got := k.requestWithoutRouter("upgrade", older); got != "done" {
		t.Fatalf("the answer is %q", got)
	}
	k.requireRouterGone(container)
}

func TestRollbackRemovesRouter(t *testing.T) {
	k := keep(t, t.TempDir(), "idle")
	k.word("runs")
	if got := k.requestWithoutRouter("upgrade", copyAs(t, actsAs+"router-crashes")); !strings.Contains(got, "rolled back") {
		t.Fatalf("the answer is %q", got)
	}
	k.requireRouterGone(k.pid("spawned container"))
}

package cli

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// TestClientOnly runs the client that macOS gets, built for this machine, against a real node.
func TestClientOnly(t *testing.T) {
	need.NotShort(t)
	l := startLive(t, map[string]string{
		"shop.yaml":    "edition: 2\nname: shop\nchildren: [{id: api, files: ./build, run: sh api.sh}]\n",
		"build/api.sh": scriptOfVersion("v1"),
	})
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	client := filepath.Join(t.TempDir(), programName)
	if out, err := exec.Command("go", "build", "-tags", "clientonly", "-ldflags", "-w", "-o", client, "../../cmd/selfware-node").CombinedOutput(); err != nil {
		t.Fatalf("cannot build the client: %v\n%s", err, out)
	}
	expect := func(wantCode int, want, line string) {
		t.Helper()
		out, errOut, code := lab.Run(t, client, strings.Fields(line)...)
		if code != wantCode || !strings.Contains(out+errOut, want) {
			t.Errorf("%s: exit code %d, want %d and %q\n%s%s", line, code, wantCode, want, out, errOut)
		}
	}

	modules, _, _ := lab.Run(t, "go", "version", "-m", client)
	if !strings.Contains(modules, "urfave/cli") || regexp.MustCompile(`raft|bbolt|huma`).MatchString(modules) {
		t.Errorf("the client must link the command line, and no library of the server:\n%s", modules)
	}
	for _, name := range []string{"init", "join", "run", "dev", "replay", "recover"} {
		expect(exit.Failed, "nodes need Linux", name+" 127.0.0.1 --bind 127.0.0.2 --data d")
	}
	for _, line := range []string{"token", "upgrade", "restart --outdated", "volumes create-store", "doctor --before-join 127.0.0.1", "status --data " + l.data} {
		expect(exit.Failed, "nodes need Linux", line)
	}
	expect(exit.Done, "recover (needs Linux)", "--help")

	token := regexp.MustCompile(`swl1-\S+`).FindString(l.run(t, "access add ann --role admin"))
	expect(exit.Done, "You are ann", "login "+token)
	expect(exit.Done, "shop", "apply --wait "+filepath.Join(l.dir, "shop.yaml"))
	l.waitForVersion(t, "v1")
	expect(exit.Done, "v1", "logs shop/api")
	expect(exit.Done, "api.sh", "exec shop/api -- ls")
	expect(exit.Failed, "needs Linux", "dashboard")
}

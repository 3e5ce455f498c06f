package cli

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/test/poll"
)

// TestRefusedDowngradeIsExplained: if a binary is too old for the cluster, the error of upgrade begins
// with that reason. Other failures do not get this explanation.
func TestRefusedDowngradeIsExplained(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	poll.NoError(t, "the newest level", func() error {
		if out := l.run(t, "status --json"); !strings.Contains(out, fmt.Sprintf(`"level": %d`, fsm.MaxLevel)) {
			return fmt.Errorf("the status is %s", out)
		}
		return nil
	})
	for name, test := range map[string]struct {
		versionOutput string
		tooOld        bool
	}{
		"previous":   {fmt.Sprintf(`{"level": %d}`, release.PreviousLevel), true},
		"same-level": {l.run(t, "version --json"), false},
		"other":      {"hello", false},
	} {
		path := filepath.Join(l.dir, name)
		if err := os.WriteFile(path, []byte("#!/bin/sh\necho '"+test.versionOutput+"'\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		r := runBinary(t, l.dir, "", "upgrade", "--data", l.data, "--binary", path)
		explained := strings.HasPrefix(r.err, "selfware-node: cannot go back to an older version")
		if r.code != exit.Failed || explained != test.tooOld {
			t.Errorf("%s: exit code %d, and it prints\n%s", name, r.code, r.err)
		}
	}
}

// serveFakeNode prepares a data dir, and answers on its socket as a node that knows nodeLevel, in a cluster at clusterLevel.
func serveFakeNode(t *testing.T, nodeLevel, clusterLevel int) (dir string) {
	dir = t.TempDir()
	if _, err := node.Init(dir, node.Options{Name: "n1"}); err != nil {
		t.Fatal(err)
	}
	lis, err := net.Listen("unix", node.Socket(dir))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { lis.Close() })
	go http.Serve(lis, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"version": "any", "level": %d, "cluster": {"index": 9, "level": %d}}`, nodeLevel, clusterLevel)
	}))
	return dir
}

// TestUpgradeRefusesOldReleases has no keeper, so each refusal comes from the command.
func TestUpgradeRefusesOldReleases(t *testing.T) {
	t.Parallel()
	const tooOld = release.PreviousLevel - 1
	this, previous := release.Name(release.Level), release.Name(release.PreviousLevel)
	old := filepath.Join(t.TempDir(), "old")
	if err := os.WriteFile(old, fmt.Appendf(nil, "#!/bin/sh\necho '{\"level\": %d}'\n", tooOld), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		nodeLevel, clusterLevel int
		binary, want            string
	}{
		{0, 0, binary, "runs version 0.1 or 0.2, and version " + this + " works only with version " + previous},
		{tooOld, tooOld, binary, "runs version " + release.Name(tooOld) + ", and version " + this + " works only with version " + previous},
		{release.PreviousLevel, tooOld, binary, fmt.Sprint("the cluster is at level ", tooOld)},
		{release.Level, release.PreviousLevel, old, "is version " + release.Name(tooOld) + ", and version " + this + " can only go back to version " + previous},
	} {
		dir := serveFakeNode(t, test.nodeLevel, test.clusterLevel)
		r := runBinary(t, dir, "", "upgrade", "--hold", "--data", dir, "--binary", test.binary)
		if r.code != exit.Failed || !strings.Contains(r.err, test.want) {
			t.Errorf("want %q; the exit code is %d, and it prints\n%s", test.want, r.code, r.err)
		}
		if _, err := os.Stat(filepath.Join(dir, "hold-level")); err == nil {
			t.Errorf("the refusal %q has left a hold", test.want)
		}
	}
}

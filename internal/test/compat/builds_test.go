package compat

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/patch"
)

// build is a selfware-node binary of one version.
type build struct{ version, bin string }

// folder is where binaries and logs stay from run to run.
func folder(parts ...string) string {
	return filepath.Join(append([]string{lab.Root(), "bin", "compat"}, parts...)...)
}

// compile builds a source tree as make build does.
func compile(source, version, out string, args ...string) (build, error) {
	b := build{version, out}
	if err := os.MkdirAll(filepath.Dir(out), 0o755); err != nil {
		return b, err
	}
	args = append([]string{"-trimpath", "-ldflags", "-s -w -X main.version=" + version}, args...)
	fresh := fmt.Sprintf("%s.%d", out, os.Getpid()) // a test beside this one may run the other
	if err := lab.Build(source, fresh, args...); err != nil {
		return b, err
	}
	return b, os.Rename(fresh, out)
}

// previous is the build of the previous release. An earlier run may have left its binary.
var previous = sync.OnceValues(func() (build, error) {
	const commit = frozen.Newest
	bin := folder(commit, "selfware-node")
	if _, err := os.Stat(bin); err == nil {
		return build{commit, bin}, nil
	}
	source, err := os.MkdirTemp("", "selfware-compat-")
	if err != nil {
		return build{}, err
	}
	defer os.RemoveAll(source)
	if err := frozen.Unpack(lab.Root(), source); err != nil {
		return build{}, err
	}
	return compile(source, commit, bin)
})

// present is the build of this tree.
var present = sync.OnceValues(func() (build, error) {
	if bin := os.Getenv(presentVariable); bin != "" {
		return build{"present", bin}, nil
	}
	return compile(lab.Root(), "present", folder("present", "selfware-node"))
})

// later is a build of this tree with patches: what some next version may be.
func later(t *testing.T, version string, changes ...[]patch.Patch) build {
	t.Helper()
	dir := t.TempDir()
	overlay, err := patch.Write(lab.Root(), dir, slices.Concat(changes...), nil)
	if err != nil {
		t.Fatalf("cannot make version %q: %v", version, err)
	}
	b, err := compile(lab.Root(), version, filepath.Join(dir, strings.ReplaceAll(version, " ", "-")), "-overlay", overlay)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// presentBuild returns the build of this tree, or skips the test. Clusters mostly wait, so it
// also lets the test run in parallel with others.
func presentBuild(t *testing.T) build {
	t.Helper()
	t.Parallel()
	need.NotShort(t)
	now, err := present()
	if err != nil {
		t.Fatal(err)
	}
	return now
}

// prebuiltOrPresent is presentBuild for a test that does not check the binary's version. It links no binary if the
// test scripts have built one.
func prebuiltOrPresent(t *testing.T) build {
	t.Helper()
	bin := os.Getenv("SELFWARE_TEST_BIN")
	if bin == "" {
		return presentBuild(t)
	}
	t.Parallel()
	need.NotShort(t)
	return build{"prebuilt", bin}
}

// previousAndPresent returns the builds of the previous release and of this tree, or skips the test.
func previousAndPresent(t *testing.T) (old, now build) {
	t.Helper()
	need.Program(t, "tar", "flock")
	now = presentBuild(t)
	old, err := previous()
	if errors.Is(err, frozen.ErrNoHistory) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return old, now
}

// presentVariable names the build of this tree, in a process that inNamespaces has started.
const presentVariable = "SELFWARE_COMPAT_PRESENT"

// inNamespaces reports whether the test has its own network and mounts, as nodes with images need. If not,
// it runs the test in a process that has them, and the caller must return. builds is called first, because
// that process cannot download modules.
func inNamespaces(t *testing.T, builds func() (now build)) bool {
	t.Helper()
	if os.Getenv(presentVariable) != "" {
		imagetest.LetContainersPass(t)
		return true
	}
	imagetest.NeedContainers(t)
	imagetest.RerunInNamespaces(t, t.Name(), presentVariable+"="+builds().bin)
	return false
}

// whole tells whether everything is to be tested, or the short form of it.
func whole() bool { return need.IsLab() || need.IsTestAll() }

// slowInShortForm returns the interval between a client's requests. It is four times as long in the short
// form, because serving the clients takes most of the processor time of these tests.
func slowInShortForm(interval time.Duration) time.Duration {
	if whole() {
		return interval
	}
	return 4 * interval
}

// needWhole skips the test unless make compat or make test-all runs it.
func needWhole(t *testing.T) {
	t.Helper()
	if !whole() {
		t.Skip("needs make test-all")
	}
}

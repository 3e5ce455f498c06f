package machinetest

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

func TestMain(m *testing.M) { lab.Main(m) }

// needMachines skips the test unless "make test-machines" runs it.
func needMachines(t *testing.T) {
	t.Helper()
	need.Lab(t, "test-machines")
	if runtime.GOARCH != "amd64" {
		t.Skip("needs an x86-64 machine")
	}
	need.Root(t)
}

// system is a release of Debian.
type system struct{ version, codename string }

var (
	debian12 = system{"12", "bookworm"}
	debian13 = system{"13", "trixie"}
	// debianTesting changes every day, but its disk is built only once.
	debianTesting = system{"Testing", "testing"}
)

// runOnHost runs a program in the checkout, and returns its standard output.
func runOnHost(program string, args ...string) (string, error) {
	cmd := exec.Command(program, args...)
	cmd.Dir = lab.Root()
	return captureOutput(cmd)
}

// captureOutput runs a command and returns its standard output. An error has all that the command has printed.
func captureOutput(cmd *exec.Cmd) (string, error) {
	var stdout, stderr strings.Builder
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s%s", filepath.Base(cmd.Path), err, &stdout, &stderr)
	}
	return strings.TrimSpace(stdout.String()), err
}

// buildDeb returns the path of a deb of this checkout. It has the version that the installation guide names.
var buildDeb = sync.OnceValues(func() (string, error) { return buildRelease(lab.Root(), "1.0.0") })

// buildRelease makes a release of a source tree, and returns the path of its deb. It leaves out the rpm and the client
// for macOS, which takes minutes to compile.
func buildRelease(source, version string) (string, error) {
	path, folder := source+"/scripts/release.sh", lab.SharedFile(version)
	script, err := runOnHost("grep", "-vxE", `\s*make_(rpm|macos_client)`, path)
	if err != nil {
		return "", err
	}
	_, err = runOnHost("env", "VERSION=v"+version, "ARCHES=amd64", "MAKEFLAGS=", fmt.Sprint("SOURCE_DATE_EPOCH=", time.Now().Unix()),
		"bash", "-c", script, path, folder)
	return filepath.Join(folder, "selfware_"+version+"_amd64.deb"), err
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

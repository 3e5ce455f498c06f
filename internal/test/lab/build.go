package lab

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

// prebuiltVariable names a selfware-node that was built from this checkout without special flags.
// Scripts set it, so that the binary is not linked again for each package.
const prebuiltVariable = "SELFWARE_TEST_BIN"

// Root returns the folder of the module that contains the test.
var Root = sync.OnceValue(func() string {
	dir, err := os.Getwd()
	for err == nil {
		if _, missing := os.Stat(filepath.Join(dir, "go.mod")); missing == nil {
			return dir
		}
		if dir == filepath.Dir(dir) {
			break
		}
		dir = filepath.Dir(dir)
	}
	panic("cannot find go.mod above the test")
})

// Build builds selfware-node from the source tree in a folder into the file out. flags are passed
// to go build.
func Build(source, out string, flags ...string) error {
	cmd := exec.Command("go", append(append([]string{"build", "-o", out}, flags...), "./cmd/selfware-node")...)
	cmd.Dir = source
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build selfware-node in %s: %v\n%s", source, err, output)
	}
	return nil
}

// Install puts the plain selfware-node of a source tree into the file out. It copies the file that
// SELFWARE_TEST_BIN names, and builds the binary only if that variable is empty.
func Install(source, out string) error {
	prebuilt := os.Getenv(prebuiltVariable)
	if prebuilt == "" {
		return Build(source, out, "-trimpath")
	}
	if err := CopyProgram(prebuilt, out); err != nil {
		return fmt.Errorf("cannot use %s: %w", prebuiltVariable, err)
	}
	return nil
}

// CopyProgram copies an executable file. It runs cp and does not write the file itself: a process
// that another test forks meanwhile would inherit the open file, and executing it would fail with
// "text file busy".
func CopyProgram(from, to string) error {
	if output, err := exec.Command("cp", from, to).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, output)
	}
	return nil
}

// sharedDir is the folder for binaries that all tests of a package share. Main creates it.
var sharedDir string

// Main runs the tests of a package, and then removes their shared binaries. A package that uses
// Binary or SharedFile calls it from TestMain.
func Main(m *testing.M) {
	dir, err := os.MkdirTemp("", "selfware-lab-")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	sharedDir = dir
	m.Run()
}

// SharedFile returns a path for a file that lasts until all tests of the package have run.
func SharedFile(name string) string {
	if sharedDir == "" {
		panic("TestMain must call lab.Main")
	}
	return filepath.Join(sharedDir, name)
}

var installOnce = sync.OnceValues(func() (string, error) {
	bin := SharedFile("selfware-node")
	return bin, Install(Root(), bin)
})

// Binary returns the plain selfware-node of this checkout. It skips the test under -short.
func Binary(t *testing.T) string {
	t.Helper()
	need.NotShort(t)
	bin, err := installOnce()
	if err != nil {
		t.Fatal(err)
	}
	return bin
}

// ShortWait, in the environment of a command, makes `apply --wait` take one second instead of five.
const ShortWait = "SELFWARE_STABLE_FOR=1s"

// Run runs a program in the module's folder, and returns its output and exit code.
func Run(t *testing.T, bin string, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	return RunWithInput(t, "", nil, bin, args...)
}

// RunWithInput is Run with standard input and additional environment variables.
func RunWithInput(t *testing.T, stdin string, env []string, bin string, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	// Cleanups run commands too, and by then the test's context has ended. The limit is longer than
	// any --timeout that a test passes.
	ctx, cancel := context.WithTimeout(context.Background(), 2*poll.Deadline)
	defer cancel()
	cmd := exec.CommandContext(ctx, bin, args...)
	cmd.Dir = Root()
	cmd.Env = append(append(os.Environ(), ShortWait), env...)
	if stdin != "" {
		cmd.Stdin = strings.NewReader(stdin)
	}
	var out, errOut bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errOut
	err := cmd.Run()
	if cmd.ProcessState == nil {
		t.Fatalf("%s: %v", bin, err)
	}
	return out.String(), errOut.String(), cmd.ProcessState.ExitCode()
}

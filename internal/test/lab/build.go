package lab

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

// Root is the folder of the module that the test is in.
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

// Build builds the selfware-node of a source tree as the file out, with these further
// arguments of go build.
func Build(source, out string, args ...string) error {
	cmd := exec.Command("go", append(append([]string{"build", "-o", out}, args...), "./cmd/selfware-node")...)
	cmd.Dir = source
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if said, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build selfware-node in %s: %v\n%s", source, err, said)
	}
	return nil
}

// ShortWait, in the environment of a command, makes `apply --wait` take one second instead of five.
const ShortWait = "SELFWARE_STABLE_FOR=1s"

// Run runs a command to its end, in the module's folder.
func Run(t *testing.T, bin string, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute) // clean-ups run it too
	defer cancel()
	cmd := exec.CommandContext(ctx, bin, args...)
	cmd.Dir, cmd.Env = Root(), append(os.Environ(), ShortWait)
	var out, errOut bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errOut
	err := cmd.Run()
	if cmd.ProcessState == nil {
		t.Fatalf("%s: %v", bin, err)
	}
	return out.String(), errOut.String(), cmd.ProcessState.ExitCode()
}

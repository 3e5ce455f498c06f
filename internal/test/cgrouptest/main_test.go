package cgrouptest

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

//go:embed testdata/init
var initScript []byte

func TestMain(m *testing.M) {
	flag.Parse()
	switch {
	case !need.IsLab():
		fmt.Println("needs make test-cgroup")
	case os.Getenv("SELFWARE_LAB") == "guest":
		m.Run()
	default:
		if err := runGuest(); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
	}
}

// runGuest runs this binary again, in user-mode-linux.
func runGuest() error {
	if runtime.GOARCH != "amd64" {
		fmt.Println("needs user-mode-linux, which does not exist for", runtime.GOARCH)
		return nil
	}
	dir, err := os.MkdirTemp("", "selfware-uml-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	self, err := os.Executable()
	err = errors.Join(err,
		os.Symlink(self, filepath.Join(dir, "tests")),
		os.WriteFile(filepath.Join(dir, "init"), initScript, 0o755),
		os.WriteFile(filepath.Join(dir, "arguments"), fmt.Appendf(nil, "-test.v\n-test.timeout=8m\n-test.run=%s\n", flag.Lookup("test.run").Value), 0o644),
		lab.Install(lab.Root(), filepath.Join(dir, "selfware-node")))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 9*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "linux.uml", "mem=320M", "rootfstype=hostfs", "rootflags=/", "ro", "init="+dir+"/init", "uml_dir="+dir,
		"con=null", "con0=null,fd:1", "quiet", "loglevel=1")
	var shm unix.Statfs_t
	if unix.Statfs("/dev/shm", &shm) != nil || shm.Bavail*uint64(shm.Bsize) < 512<<20 || shm.Flags&unix.ST_NOEXEC != 0 {
		cmd.Env = append(os.Environ(), "TMPDIR="+dir) // for its memory
	}
	// At its end it signals its whole process group.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGTERM}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	var console bytes.Buffer
	cmd.Stdout = io.MultiWriter(os.Stdout, &console)
	cmd.Stderr = cmd.Stdout
	stayOnOneCPU()
	if err := cmd.Run(); !bytes.Contains(console.Bytes(), []byte("the guest has passed")) {
		return errors.Join(errors.New("the tests in user-mode-linux have failed"), err)
	}
	return nil
}

// stayOnOneCPU is inherited by the guest, whose kernel and processes take turns at each system call.
func stayOnOneCPU() {
	runtime.LockOSThread()
	var cpus unix.CPUSet
	if unix.SchedGetaffinity(0, &cpus) != nil {
		return
	}
	for cpu := 0; cpus.Count() > 1; cpu++ {
		cpus.Clear(cpu)
	}
	_ = unix.SchedSetaffinity(0, &cpus) // without, it is only slower
}

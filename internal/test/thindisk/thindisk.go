package thindisk

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
)

// LargeFile is the size of a file that cannot be saved while the disk refuses writes.
const LargeFile = 6 << 20

// script mounts an ext4 whose disk is a sparse file in a tmpfs, and an overlay on it. The beginning of the disk has the
// metadata, and can always be written. The mounts last until the script's input is closed.
const script = `
mkdir pool ext4 overlay
mount -t tmpfs -o size=64M pool pool
truncate -s 56M pool/disk
mkfs.ext4 -q -b 4096 -m 0 -N 1024 -O ^has_journal -E nodiscard pool/disk
fallocate -l 4M pool/disk
mount -o loop,errors=continue pool/disk ext4
mkdir ext4/lower ext4/upper ext4/scratch
mount -t overlay -o lowerdir=ext4/lower,upperdir=ext4/upper,workdir=ext4/scratch overlay overlay
echo mounted
read -r line
`

// Disk is a mounted disk. Its mounts are in a namespace of their own.
type Disk struct {
	// Dir is the top of the file system, and Overlay is the top of an overlayfs that stores its files there.
	Dir, Overlay string

	t      testing.TB
	filler string
}

// Mount returns a disk that lasts until the end of the test. It needs "make test-all" and the right to mount.
func Mount(t testing.TB) *Disk {
	t.Helper()
	need.TestAll(t)
	need.Root(t)
	need.Program(t, "unshare", "mount", "mkfs.ext4", "fallocate")
	var complaints bytes.Buffer
	shell := exec.Command("unshare", "--mount", "sh", "-ec", script)
	shell.Dir, shell.Stderr = t.TempDir(), &complaints
	input, err := shell.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	output, err := shell.StdoutPipe()
	if err == nil {
		err = shell.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	unmount := func() {
		input.Close()
		_ = shell.Wait() // read fails at the end of the input
	}
	if !bufio.NewScanner(output).Scan() {
		unmount()
		t.Skipf("needs the right to mount a loop device and an overlay: %s", &complaints)
	}
	t.Cleanup(unmount)
	top := fmt.Sprintf("/proc/%d/cwd", shell.Process.Pid)
	return &Disk{Dir: top + "/ext4", Overlay: top + "/overlay", t: t, filler: filepath.Join(top, "pool", "filler")}
}

// LoseWrites makes the disk refuse the data that is written until write returns. Another program syncs the file system
// and gets the error. After that the disk works again.
func (d *Disk) LoseWrites(write func()) {
	d.t.Helper()
	if err := os.WriteFile(d.filler, make([]byte, 64<<20), 0o600); err == nil {
		d.t.Fatal("the pool is not full")
	}
	write()
	if exec.Command("sync", "--file-system", d.Dir).Run() == nil {
		d.t.Fatal("the disk has refused no write")
	}
	if err := os.Remove(d.filler); err != nil {
		d.t.Fatal(err)
	}
}

//go:build linux && !clientonly

package upgrade

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/layout"
)

func TestReplaced(t *testing.T) {
	for maps, want := range map[string]string{
		"55d0-55d1 r-xp 00001000 08:01 131 /usr/sbin/nginx":                                               "",
		"55d0-55d1 r-xp 00001000 08:01 131                     /usr/sbin/nginx (deleted)":                 "/usr/sbin/nginx",
		"55d0-55d1 r--p 00001000 08:01 131  /usr/sbin/nginx (deleted)":                                    "",
		"55d0-55d1 r-xp 00001000 08:01 131  /opt/my app/lib one.so (deleted)":                             "/opt/my app/lib one.so",
		"55d0-55d1 rwxp 00000000 00:01 9 /memfd:jit (deleted)\n7f00-7f01 r-xs 0 08:01 5 /tmp/f (deleted)": "",
		"7f00-7f01 r-xp 0 08:01 5 /tmp/again (deleted)":                                                   "/tmp/again",
		"7fff-7fff r-xp 00000000 00:00 0                          [vdso]":                                 "",
		"7f00-7f01 r-xs 0 00:01 5 /dev/zero (deleted)":                                                    "",
		"7f00-7f01 rwxs 0 00:01 5 /dev/shm/again (deleted)":                                               "",
		"7f00-7f01 r-xs 0 00:0f 5 /anon_hugepage (deleted)":                                               "",
		"7f00-7f01 r-xp 0 08:01 5 /dev/init (deleted)":                                                    "/dev/init",
	} {
		got := ""
		for _, m := range listDeletedMappings(maps, func(file string) bool { return file == "/tmp/again" || strings.HasPrefix(file, "/dev/") }) {
			got += m.file
		}
		if got != want {
			t.Errorf("%s\n%q, not %q", maps, got, want)
		}
	}
}

// TestOwnFilesOfContainer: of the deleted programs in a container, only those of the machine count.
func TestOwnFilesOfContainer(t *testing.T) {
	need.Root(t)
	busybox := imagetest.Tiny(t, imagetest.Options{})
	for owner, isReplaced := range map[int]bool{0: true, layout.FirstID + imagetest.AppID: false} {
		root := filepath.Join(busybox.Folder(t), layout.RootFolder)
		program := root + "/bin/busybox"
		cmd := exec.CommandContext(t.Context(), "/bin/sleep", "99")
		cmd.Dir, cmd.SysProcAttr = "/", &syscall.SysProcAttr{Chroot: root}
		if err := errors.Join(os.Chown(root, layout.FirstID, -1), os.Chown(program, owner, -1), cmd.Start()); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() }) // it reports the kill
		if err := os.Remove(program); err != nil {
			t.Fatal(err)
		}
		var maps []byte
		poll.Until(t, "the mapping of the deleted program", func() bool {
			maps, _ = os.ReadFile(fmt.Sprintf("/proc/%d/maps", cmd.Process.Pid))
			return len(listDeletedMappings(string(maps), func(string) bool { return true })) > 0
		})
		asInContainer := strings.ReplaceAll(string(maps), root, "")
		if got := findReplacedFile(cmd.Process.Pid, asInContainer); (got != "") != isReplaced {
			t.Errorf("with the owner %d: got %q", owner, got)
		}
	}
}

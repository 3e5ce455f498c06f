package imagetest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/selfware/selfware/internal/wire/layout"
)

// commandIn returns a command that runs in an unpacked image, as one of its users.
func commandIn(t *testing.T, dir string, id uint32, script string) *exec.Cmd {
	ids := []syscall.SysProcIDMap{{ContainerID: 0, HostID: layout.FirstID, Size: layout.IDCount}}
	// Only the containers' root may enter dir, and its parents may be closed to everybody but the machine's root.
	root, err := os.Open(filepath.Join(dir, layout.RootFolder))
	check(t, err)
	t.Cleanup(func() { root.Close() })
	cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", script)
	cmd.Dir, cmd.Env = "/", []string{"PATH=" + defaultPath}
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Chroot: fmt.Sprint("/proc/self/fd/", root.Fd()), Credential: &syscall.Credential{Uid: id, Gid: id},
		Cloneflags: syscall.CLONE_NEWUSER, UidMappings: ids, GidMappings: ids, GidMappingsEnableSetgroups: true,
	}
	return cmd
}

func TestTinyRunsFromItsFolder(t *testing.T) {
	dir := Tiny(t, Options{Files: []File{
		{Path: "/usr/local/bin/hello", Data: "#!/bin/sh\nid; touch /tmp/a /home/app/a; ls /home /bin/vi 2>/tmp/errors; ls /etc\n"},
		{Path: "/bin/.wh.vi"},
	}}).Folder(t)
	out, err := commandIn(t, dir, AppID, "hello").CombinedOutput()
	if want := "uid=1000(app) gid=1000(app)\n/home:\napp\ngroup\npasswd\n"; err != nil || string(out) != want {
		t.Errorf("got %q, %v, want %q", out, err, want)
	}
}

func TestArchiveHasLayersAndConfig(t *testing.T) {
	base := Tiny(t, Options{Config: layout.Config{Env: []string{"A=1", "PATH=/bin"}, Volumes: []string{"/data"}}})
	path := base.With(t, Options{
		Files:  []File{{Path: "/a", Data: "text"}},
		Config: layout.Config{Entrypoint: []string{"cat"}, User: "app", ExposedPorts: []string{"80/tcp"}},
	}).Archive(t, "example.com/tiny:1")
	image, err := tarball.ImageFromPath(path, nil)
	check(t, err)
	file, err := image.ConfigFile()
	check(t, err)
	c := file.Config
	if len(file.RootFS.DiffIDs) != 2 || c.Cmd != nil || c.User != "app" || !slices.Equal(c.Env, []string{"A=1", "PATH=/bin"}) ||
		len(c.Volumes) != 1 || len(c.ExposedPorts) != 1 {
		t.Errorf("got %+v", file)
	}
}

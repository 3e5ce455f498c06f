package imagetest

import (
	"debug/elf"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/wire/layout"
)

// AppID is the user id and the group id of the user "app" in Tiny.
const AppID = 1000

// Tiny returns an image of 2 MB with all commands of busybox in /bin, such as sh, httpd, nc, wget and nslookup. It has /tmp,
// and the users and groups root and app. It runs sh as root, unless the options say otherwise.
func Tiny(t testing.TB, options Options) Image {
	t.Helper()
	need.Program(t, "busybox")
	path, err := exec.LookPath("busybox")
	check(t, err)
	if !isStaticProgram(path) {
		t.Skip("needs the package busybox-static")
	}
	busybox, err := busyboxLayer()
	check(t, err)
	base := Image{layers: []layer{busybox}, config: layout.Config{Env: []string{"PATH=" + defaultPath}, Cmd: []string{"sh"}}}
	return base.With(t, options)
}

func isStaticProgram(path string) bool {
	program, err := elf.Open(path)
	if err != nil {
		return false
	}
	defer program.Close()
	return !slices.ContainsFunc(program.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
}

var busyboxLayer = sync.OnceValues(func() (layer, error) {
	list := exec.Command("busybox", "--list")
	commands, err := list.Output()
	if err != nil {
		return layer{}, err
	}
	info, err := os.Stat(list.Path)
	if err != nil {
		return layer{}, err
	}
	files := []File{
		{Path: "/bin/"},
		{Path: "/bin/busybox", source: list.Path, sourceInfo: info},
		{Path: "/etc/"},
		{Path: "/etc/group", Data: "root:x:0:\napp:x:1000:\n"},
		{Path: "/etc/passwd", Data: "root:x:0:0:root:/root:/bin/sh\napp:x:1000:1000:app:/home/app:/bin/sh\n"},
		{Path: "/home/"},
		{Path: "/home/app/", UID: AppID, GID: AppID},
		{Path: "/root/", Mode: 0o700},
		{Path: "/tmp/", Mode: 0o1777},
	}
	for command := range strings.FieldsSeq(string(commands)) {
		if command != "busybox" {
			files = append(files, File{Path: "/bin/" + command, Link: "busybox"})
		}
	}
	return newMemoryLayer(files)
})

package runner

import (
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/wire/layout"
)

// These tests check that containers stay within the rules of a stock system, on any machine that can run them.
// "make test-machines" runs containers on such systems.

func TestContainerTakesNoKeyFromTheQuotaOfItsUser(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	spec := s.spec("exec sleep 1000")
	g.start(spec)
	g.wait("c", Up)
	g.mu.Lock()
	id := g.byKey["c"].container.bundle.ID
	g.mu.Unlock()
	list := exec.Command("cat", "/proc/keys") // it lists the keys that its reader may see
	list.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: layout.FirstID, Gid: layout.FirstID}}
	if keys, err := list.Output(); err != nil || strings.Contains(string(keys), id) {
		t.Errorf("container %s runs, and its user has these keys: %v\n%s", id, err, keys)
	}
}

func TestNamedGroupIsTheOnlyGroupInAContainer(t *testing.T) {
	s := newImageStore(t, imagetest.Options{
		Files:  []imagetest.File{{Path: "/etc/group", Data: "app:x:1000:\nguests:x:2000:\nadmins:x:3000:app\n"}},
		Config: layout.Config{User: "app"},
	})
	g := newRig(t, Config{Store: s})
	for group, want := range map[string]string{"": "1000 3000", "guests": "2000"} {
		spec := s.spec("id -G >/tmp/groups; echo ready; exec sleep 1000")
		spec.Key, spec.Name, spec.Group = "c"+group, "c"+group, group
		g.start(spec)
		g.wait(spec.Key, Up)
		g.output(spec.Name, "stdout", nil)
		if got, _ := g.execIn(spec, "cat /tmp/groups; id -G", nil); got != want+"\n"+want {
			t.Errorf("with group %q, the program and a command of exec have the groups %q, want %s", group, got, want)
		}
	}
}

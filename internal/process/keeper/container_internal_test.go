package keeper

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

func TestContainerGetsACgroupAfterTheBaseWasRemoved(t *testing.T) {
	g := &cgroups{base: filepath.Join(t.TempDir(), "removed")}
	group, dir, err := g.createForContainer(&wire.Spec{Cgroup: "c1"})
	if err != nil {
		t.Fatal(err)
	}
	unix.Close(dir)
	g.unlockBase()
	if _, err := os.Stat(filepath.Join(group, wire.ProgramCgroup)); err != nil {
		t.Error(err)
	}
}

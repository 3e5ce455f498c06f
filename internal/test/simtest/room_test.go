package simtest

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"testing"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// dropChecker extends the check of P21 to revisions that give way: a folder must be on a majority until the log has
// dropped the last revision that names it.
type dropChecker struct {
	*cluster.Node
	s *sim
}

func (c dropChecker) Submit(ctx context.Context, cmd fsm.Command) (fsm.Result, error) {
	if len(cmd.Drop) == 0 {
		return c.Node.Submit(ctx, cmd)
	}
	c.s.checkFolders("revisions were about to give way", c.Servers())
	result, err := c.Node.Submit(ctx, cmd)
	isKept := make(map[plan.Folder]bool)
	keep := func(path string, p *tree.Program) {
		isKept[plan.Folder{Tree: tree.TreeName(path), Digest: p.Files[0].Digest}] = true
	}
	c.Machine().View(func(v fsm.View) {
		t := v.Tree(cmd.Verb.Path)
		new(t.Spec()).EachProgram(keep)
		for _, old := range t.Versions() {
			old.Spec.EachProgram(keep)
		}
	})
	c.s.shipped.mu.Lock()
	defer c.s.shipped.mu.Unlock()
	maps.DeleteFunc(c.s.shipped.retained, func(f plan.Folder, _ string) bool { return f.Tree == cmd.Verb.Path && !isKept[f] })
	return result, err
}

// inodesOfBuild counts a build's folder and its file.
const inodesOfBuild = 2

// measureSmallDisk returns a disk that has so few inodes that its reserve is rounded to none.
func (m *machine) measureSmallDisk() store.Disk {
	builds, _ := filepath.Glob(m.s.shipped.storeDir(m.id) + "/files/*/*") // the pattern is valid
	inodes := m.store.capacity.Load() * inodesOfBuild
	return store.Disk{Size: 100 << 30, Free: 50 << 30, Inodes: inodes, FreeInodes: inodes - int64(len(builds))*inodesOfBuild}
}

// TestRevisionsGiveWayAfterTheLog loses the leader between dropping a revision and the upload. It returns two deploys later.
func TestRevisionsGiveWayAfterTheLog(t *testing.T) {
	withStores(t, 3, gossip.LAN, func(s *sim) {
		for _, m := range s.machines {
			m.store.capacity.Store(4)
		}
		var lost *machine
		var b build
		for i := range 9 {
			b = s.newBuild(fmt.Sprint("build ", i))
			d := leader.Deploy{Spec: b.spec(), Exact: true, Folders: []fileapi.NewFolder{{Digest: b.Digest, Inodes: inodesOfBuild}}}
			if _, err := s.leadingProcess().shipping.MakeRoom(s.t.Context(), d); err != nil {
				s.failf("no room for %s: %v", b.content, err)
			}
			switch i {
			case 4:
				lost = s.leader()
				lost.crash()
			case 6:
				lost.boot()
			}
			s.deploy(b, b.spec())
		}
		time.Sleep(time.Minute)
		s.checkFolders("all nodes had caught up", s.leader().p.node.Servers())
		if !s.shipped.hasOnDisk(lost.id, b.Folder, b.content) || len(s.shipped.retained) != 4 {
			s.failf("%s lacks the last build, or the wrong builds are kept: %v", lost.name, s.shipped.retained)
		}
	})
}

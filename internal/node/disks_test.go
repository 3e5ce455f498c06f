package node

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/selfware/selfware/internal/storage/store/host"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/supervisor/health"
)

// A disk without inodes makes the node unhealthy, but does not keep its containers from starting.
func TestDiskWithoutInodes(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=1m,nr_inodes=2"); err != nil {
		t.Skipf("needs the right to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	check := dataDiskCheck{health.Disk{Path: dir, Degraded: degradedUsage, Unhealthy: unhealthyUsage}}
	if s := check.Check(t.Context()); !s.IsHealthy() {
		t.Errorf("with a free inode: %+v", s)
	}
	if err := os.WriteFile(filepath.Join(dir, "last"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if s := check.Check(t.Context()); s.Kind != health.KindUnhealthy || !strings.Contains(s.Reason, "inodes") {
		t.Errorf("without a free inode: %+v", s)
	}
	if err := host.New(host.Config{Dir: dir}).CheckImages(); err != nil {
		t.Error(err)
	}
}

func TestListDiskConsumers(t *testing.T) {
	n := &Node{dir: filepath.Join(t.TempDir(), "n1")}
	n.storeHost = host.New(host.Config{Dir: n.dir + ".store"})
	want := map[string]diskreport.Consumer{
		"/logs/shop/web/2":                   {Kind: diskreport.Logs, Name: "shop/web/2"},
		"/raft":                              {Kind: diskreport.State},
		".store/containers/01":               {Kind: diskreport.Deleting},
		".store/files/shop":                  {Kind: diskreport.Files, Name: "shop"},
		".store/volumes/shop/data@2":         {Kind: diskreport.Volume, Name: "shop/data/2"},
		".store/incoming/0a/7@shop@data":     {Kind: diskreport.Incoming, Name: "shop/data"},
		".store/retired/9@shop@data+A+moved": {Kind: diskreport.Retired, Name: "shop/data"},
	}
	var err error
	for folder := range want {
		err = errors.Join(err, os.MkdirAll(n.dir+folder, 0o700))
	}
	if err != nil {
		t.Fatal(err)
	}
	got := n.listDiskConsumers(t.Context())
	for folder, c := range want {
		c.Folder = n.dir + folder
		if !slices.Contains(got, c) {
			t.Errorf("%+v is not in %+v", c, got)
		}
	}
}

package nettest

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// The database records the result of each write outside its disk. Each write needs new blocks, and an inode for the journal.
const shopOnSmallDisks = `name: shop
update: {min_ready: 100ms}
children:
  - id: db
    volumes: [data]
    env: MARK
    run:
      - sh
      - -c
      - |
        while sleep 0.2; do
          sqlite3 "$VOLUME_DATA/db" "create table if not exists t (x); insert into t values (randomblob(200)); select 'ok'" >>%s 2>&1
        done
  - {id: web, image: "docker-archive:%s", run: [sleep, "3600"], replicas: 2, grace: 100ms, env: MARK}
`

// Above the reserve of 1 GiB, the disks have room for four images. Each has 4 MiB besides the 2 MiB that they share.
func TestFiftyDeploysOnFewBytes(t *testing.T) { deployFiftyTimes(t, 20000, 1024+21, 4, 1<<20) }

// An image has about 1,300 inodes.
func TestFiftyDeploysOnFewInodes(t *testing.T) { deployFiftyTimes(t, 6000, 1200, 1000, 16) }

// deployFiftyTimes deploys an image whose files all change, beside a database, on three nodes with disks of their own.
func deployFiftyTimes(t *testing.T, inodes, freeMiB, files, fileSize int) {
	needSuite(t)
	need.Program(t, "mkfs.ext4", "sqlite3")
	runOnMachines(t, lab.Config{Nodes: 3}, func(s *site) {
		for _, n := range s.Nodes {
			s.runShell(visitor, fmt.Sprintf(`d=%s.store; mkdir $d; truncate -s 1400M $d.disk; mkfs.ext4 -q -m 0 -N %d $d.disk; mount -o loop $d.disk $d
				fallocate -l $(($(df -m --output=avail $d | tail -1) - %d))M $d/lost+found/filler`, n.Dir, inodes, freeMiB))
			t.Cleanup(func() { s.runShell(visitor, "umount -l "+n.Dir+".store") })
		}
		s.Form(3)
		writes, dir := filepath.Join(s.shared, "writes"), t.TempDir()
		for deploy := 1; deploy <= 50; deploy++ {
			var rebuilt imagetest.Options
			for i := range files {
				data := make([]byte, fileSize)
				rand.Read(data)
				rebuilt.Files = append(rebuilt.Files, imagetest.File{Path: fmt.Sprint("/home/app/", i), Data: string(data)})
			}
			archive := imagetest.Tiny(t, rebuilt).Archive(t, "example.com/shop:1")
			check(t, os.WriteFile(dir+"/shop.yaml", []byte(s.ExpandMark(fmt.Sprintf(shopOnSmallDisks, writes, archive))), 0o644))
			_, stderr, code := lab.Run(t, s.Bin, "apply", dir+"/shop.yaml", "--data", s.Nodes[0].Dir, "--wait", "--stable-for", "100ms")
			if code != 0 || strings.Contains(stderr, "does not have the files") || deploy == 5 && !strings.Contains(stderr, "no longer keeps") {
				t.Fatalf("deploy %d exits with code %d:\n%s", deploy, code, stderr)
			}
			check(t, os.Remove(archive))
			if deploy%20 == 0 {
				s.CLI("raft", "transfer", "--data", s.Nodes[0].Dir)
			}
		}
		s.CLI("rollout", "revert", "shop", "--wait", "--data", s.Nodes[0].Dir)
		results, err := os.ReadFile(writes)
		check(t, err)
		if failures := strings.ReplaceAll(string(results), "ok\n", ""); failures != "" || len(results) == 0 {
			t.Errorf("the database has written nothing, or has failed:\n%s", failures)
		}
		t.Logf("%d writes\n%s", strings.Count(string(results), "ok"), s.CLI("rollout", "history", "shop", "--data", s.Nodes[0].Dir))
	})
}

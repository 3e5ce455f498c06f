package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// sharingProgram appends lines to a volume inside its shipped folder, and acknowledges each line in the folder that is
// its argument. It fails if its scratch folder is not as it was shipped.
const sharingProgram = `#!/bin/sh
set -e
test -e storage/seed
mkdir tmp/pids/lock
trap 'exit 0' TERM
while line="$$-$((n += 1)) $SELFWARE_NODE $(cat version)"; do
	echo "$line" >>storage/lines
	echo "$line" >>"$1/written"
	sleep 0.05
done
`

func TestWritersOfASharedVolumeAreUpdatedAndMovedTogether(t *testing.T) {
	c := newCounterCluster(t, 2)
	for _, name := range []string{"storage", "tmp/pids"} {
		if err := os.MkdirAll(filepath.Join(c.source, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	c.writeFile(c.source, "storage/seed", "")
	c.writeFile(c.source, "run", sharingProgram)
	keys := fmt.Sprintf("files: %q, run: [./run, %q], scratch: tmp, volumes: {data: {path: storage, shared: true}}", c.source, c.shared)
	file := fmt.Sprintf("edition: 2\nname: shop\nupdate: {min_ready: 0s}\nchildren:\n"+
		"  - {id: web, replicas: 2, update: {order: start_first}, %s}\n  - {id: worker, %[1]s}\n", keys)
	readLines := func(path string) []string {
		text, _ := os.ReadFile(path) // the programs may not have written it yet
		return slices.Collect(strings.Lines(string(text)))
	}
	waitForWriters := func(on *lab.Node, version string) {
		t.Helper()
		c.Wait("three writers of "+version+" on "+on.Name, func(s apitype.Status) string {
			lines, workers := readLines(filepath.Join(c.shared, "written")), lab.Workers(s)
			for path, w := range workers {
				if len(workers) != 3 || !slices.Contains(lines, fmt.Sprintf("%d-2 %s %s\n", w.PID, on.Name, version)) {
					return fmt.Sprintf("%s is %+v", path, w)
				}
			}
			return ""
		})
	}
	c.Apply(file)
	home, target := c.homeAndOther()
	waitForWriters(home, "v1")
	c.expect("shop/web, shop/worker", "volumes")
	c.writeFile(c.source, "version", "v2")
	c.Submit(file)
	waitForWriters(home, "v2")

	if out := c.run("move", "shop/worker", "--to", target.Name); !strings.Contains(out, "take shop/web along") {
		t.Errorf("move printed:\n%s", out)
	}
	waitForWriters(target, "v2")
	c.waitForNoProblem()
	written := readLines(filepath.Join(c.shared, "written"))
	stored := readLines(filepath.Join(c.waitForVolume("its path", func(v apitype.Volume) bool { return v.Path != "" }).Path, "lines"))
	for _, line := range written {
		if !slices.Contains(stored, line) {
			t.Fatalf("P23: the line %q was acknowledged, but is not in the volume", line)
		}
	}
}

func TestSharedVolumeFollowsTheUserOfItsWriters(t *testing.T) {
	need.Root(t)
	c := newCounterCluster(t, 1)
	for dir := c.RunningNodes()[0].Dir; filepath.Dir(dir) != filepath.Clean(os.TempDir()); {
		dir = filepath.Dir(dir)
		if err := os.Chmod(dir, 0o755); err != nil { // other users must reach the store
			t.Fatal(err)
		}
	}
	const format = "edition: 2\nname: shop\nupdate: {min_ready: 0s}\nchildren:\n  - {id: web, %s}\n  - {id: job, schedule: '@yearly', %[1]s}\n"
	treeOf := func(uid int) string {
		return fmt.Sprintf(format, fmt.Sprintf("user: '%d', run: [sleep, '600'], volumes: {data: {shared: true}}", uid))
	}
	writeAs := func(uid int) {
		c.expect(fmt.Sprintf("written by %d", uid), "exec", "shop/web", "--", "sh", "-c", `touch "$VOLUME_DATA/file" && echo written by $(id -u)`)
	}
	c.Apply(treeOf(5001))
	writeAs(5001)
	c.writeFile(c.source, "shop.yaml", treeOf(5002))
	c.expect("volume data, and its user changes from 5001 to 5002, so the files there get that owner", "plan", filepath.Join(c.source, "shop.yaml"))
	c.Submit(treeOf(5002), "--yes")
	writeAs(5002)
	c.run("rollout", "revert", "shop", "--yes")
	writeAs(5001)
}

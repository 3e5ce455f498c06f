package mirrortest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestReplicasKeepTheirMirrorsThroughUpdates has one child whose instances share a volume and are updated with start_first, and
// one whose instances have a volume each. Each start appends the child's version and its secret to a log.
func TestReplicasKeepTheirMirrorsThroughUpdates(t *testing.T) {
	c := newCluster(t)
	setSecret := func(value string) {
		file := filepath.Join(c.dir, "secret")
		check(t, os.WriteFile(file, []byte(value), 0o600))
		c.command("secret", "set", "t/word="+file)
	}
	applyVersion := func(version string) {
		const common = `replicas: 2, mirror: 64MiB, env: {WORD: {secret: t/word}}, run: [sh, -c, 'echo %s $WORD >>$VOLUME_%s/log; sync; exec sleep 1d']`
		c.applyTree(fmt.Sprintf("  - {id: web, volumes: {html: {shared: true}}, update: {order: start_first}, "+common+"}\n", version, "HTML"),
			fmt.Sprintf("  - {id: queue, volumes: [spool], "+common+"}\n", version, "SPOOL"))
	}
	guests := map[string]*guest{"n1": c.guests[0], "n2": c.guests[1]}
	waitForLogs := func(isDue func(volume) bool, lines ...string) {
		waitFor(t, fmt.Sprint("all three logs have ", lines), func() error {
			volumes := c.waitForVolumes("the volumes are ready", isDue)
			if len(volumes) != 3 {
				return fmt.Errorf("there are %d volumes", len(volumes))
			}
			for _, v := range volumes {
				log, _ := guests[v.Node].tryRun("cat " + v.Path + "/log")
				for _, line := range lines {
					if v.Path == "" || !strings.Contains(log, line) {
						return errors.New(v.Name + " has " + log)
					}
				}
			}
			return nil
		})
	}
	setSecret("one")
	applyVersion("v1")
	waitForLogs(isProtected, "v1 one")
	applyVersion("v2")
	waitForLogs(isProtected, "v1 one", "v2 one")
	setSecret("two")
	waitForLogs(isProtected, "v1 one", "v2 one", "v2 two")

	home, standby := c.waitUntilProtected()
	home.cutPower()
	waitForLogs(func(v volume) bool { return v.Node == standby.name() && v.Status == "ready" }, "v1 one", "v2 one", "v2 two")
	c.repairEverything()
	c.checkCopiesAreIdentical()
}

package compat

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// scratchFileProject is the format of a Compose file, and takes an image and a setting. It mounts one file in the image, in
// shipped code, in a volume, and in a volume with tracked files. Each of these needs a mount point of the right kind.
const scratchFileProject = `name: shop
x-selfware: {update: {min_ready: 200ms}}
x-selfware-volumes: {./app.conf: scratch, ./media: data}
services:
  web:
    image: docker-archive:%s
    command: [sleep, "86400"]
    user: app
    init: true
    restart: always
    environment: {SETTING: "%d"}
    volumes:
      - ./app:/app:ro
      - files:/files
      - ./media:/media
      - ./app.conf:/conf
      - ./app.conf:/app/conf
      - ./app.conf:/files/conf
      - ./app.conf:/media/conf
volumes: {files: {}}
`

// TestScratchFolderBecomesAFile deploys a tracked file as scratch with version 0.7, which gives an empty folder. After an
// upgrade, the next change gives each run a writable copy, and a rollback still starts.
func TestScratchFolderBecomesAFile(t *testing.T) {
	needWhole(t)
	need.Program(t, "git")
	if !inNamespacesWithRelease(t, frozen.Version07) {
		return
	}
	old, now := releaseAndPresent(t, frozen.Version07)
	c := checkout{lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 1, Profile: "wan"}), t.TempDir()}
	data, image := c.Nodes[0].Dir, imagetest.Tiny(t, imagetest.Options{}).Archive(t, "box:1")
	c.track("compose.yaml", fmt.Sprintf(scratchFileProject, image, 1))
	for _, name := range []string{"app.conf", "app/main", "media/logo"} {
		c.track(name, "git\n")
	}
	const eachPath = "for f in /conf /app/conf /files/conf /media/conf; do "
	const expectFolders = eachPath + "test -d $f || echo $f; done"
	c.deploy(0, "Applied")

	c.upgradeNode(now)
	c.deploy(0, "a writable copy needs level 7", "--safe")
	c.CLI("upgrade", "--finish", "--yes", "--data", data)
	waitForLevel(c.Cluster, fsm.MaxLevel)
	if output := c.deploy(0, "no changes", "--safe"); !strings.Contains(output, "/conf is still an empty folder") {
		t.Errorf("apply does not say that the copy comes later:\n%s", output)
	}
	c.expectOutput("", expectFolders)

	c.track("compose.yaml", fmt.Sprintf(scratchFileProject, image, 2))
	c.track("media/new", "git\n")
	c.deploy(0, "missing or empty there: ./media/new;", "--safe")
	c.expectOutput("git\ngit\ngit\ngit\n", eachPath+"cat $f && echo own >$f && chmod 400 $f; done")
	if output := c.deploy(0, "no changes", "--safe"); strings.Contains(output, "warning: shop/web") {
		t.Errorf("a warning is repeated:\n%s", output)
	}
	c.CLI("restart", "shop/web", "--wait", "--data", data)
	c.expectOutput("git\ngit\ngit\ngit\n", eachPath+"cat $f; done")

	c.CLI("rollout", "revert", "shop", "--wait", "--data", data)
	c.expectOutput("", expectFolders)
}

package compat

import (
	"fmt"
	"strings"
	"testing"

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

// TestScratchFileIsCopiedForEachRun deploys a tracked file as scratch with the previous release. A run keeps its writable copy
// during an upgrade. Later runs get a new copy, also after a change and after its rollback.
func TestScratchFileIsCopiedForEachRun(t *testing.T) {
	needWhole(t)
	need.Program(t, "git")
	if !inNamespacesWithRelease(t) {
		return
	}
	old, now := previousAndPresent(t)
	c := checkout{lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 1, Profile: "wan"}), t.TempDir()}
	data, image := c.Nodes[0].Dir, imagetest.Tiny(t, imagetest.Options{}).Archive(t, "box:1")
	c.track("compose.yaml", fmt.Sprintf(scratchFileProject, image, 1))
	for _, name := range []string{"app.conf", "app/main", "media/logo"} {
		c.track(name, "git\n")
	}
	const eachPath = "for f in /conf /app/conf /files/conf /media/conf; do "
	const readCopies, fromGit = eachPath + "cat $f; done", "git\ngit\ngit\ngit\n"
	const changeCopies = eachPath + "echo own >$f && chmod 400 $f; done"
	c.deploy(0, "Applied")
	c.expectOutput("", changeCopies)

	c.upgradeNode(now)
	c.deploy(0, "no changes", "--safe")
	c.expectOutput("own\nown\nown\nown\n", readCopies)

	c.track("compose.yaml", fmt.Sprintf(scratchFileProject, image, 2))
	c.track("media/new", "git\n")
	c.deploy(0, "does not get ./media/new;", "--yes")
	c.expectOutput(fromGit, readCopies)
	c.expectOutput("", changeCopies)
	if output := c.deploy(0, "no changes", "--safe"); strings.Contains(output, "warning: shop/web") {
		t.Errorf("a warning is repeated:\n%s", output)
	}
	c.CLI("restart", "shop/web", "--wait", "--data", data)
	c.expectOutput(fromGit, readCopies)

	c.CLI("rollout", "revert", "shop", "--wait", "--data", data)
	c.expectOutput(fromGit, readCopies)
}

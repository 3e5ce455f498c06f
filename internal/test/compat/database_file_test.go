package compat

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// databaseFileProject is the format of a Compose file. It takes an image, a number and a mount.
const databaseFileProject = `name: shop
x-selfware: {update: {min_ready: 200ms}}
services:
  web:
    image: docker-archive:%s
    command: [sleep, "86400"]
    init: true
    restart: always
    environment: {SETTING: "%d"}
    volumes: [%q]
volumes: {dbdata: {}}
`

// TestDatabaseFileMovesToAVolume deploys a single writable file with the previous release. The file then turns out to be a
// database, and the test follows the steps with which this release refuses the next restart.
func TestDatabaseFileMovesToAVolume(t *testing.T) {
	needWhole(t)
	need.Program(t, "git")
	if !inNamespacesWithRelease(t) {
		return
	}
	old, now := previousAndPresent(t)
	c := checkout{lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 1, Profile: "wan"}), t.TempDir()}
	image := imagetest.Tiny(t, imagetest.Options{}).Archive(t, "box:1")
	runCommand := func(line string) {
		t.Helper()
		line = strings.ReplaceAll(line, "selfware-node ", c.Bin+" --data "+c.Nodes[0].Dir+" ")
		if _, errOut, code := lab.Run(t, "sh", "-c", line); code != 0 {
			t.Fatalf("%s: %s", line, errOut)
		}
	}
	c.track("compose.yaml", fmt.Sprintf(databaseFileProject, image, 1, "./store:/tmp/store"))
	c.track(".gitignore", "store\n")
	runCommand("echo old rows >" + c.dir + "/store")
	runCommand("tar -C " + c.dir + " -cf - store | selfware-node volumes import shop/web-store")
	c.deploy(0, "Applied")
	c.expectOutput("", "echo new rows >/tmp/store-wal")

	c.upgradeNode(now)
	runCommand(`printf 'SQLite format 3\000' >` + c.dir + "/store")
	c.deploy(0, "no changes", "--safe")
	c.track("compose.yaml", fmt.Sprintf(databaseFileProject, image, 2, "./store:/tmp/store"))
	refusal := c.deploy(1, "replace its mount by `dbdata:/dbdata`")
	runCommand(regexp.MustCompile("`(selfware-node exec .*?)`").FindStringSubmatch(refusal)[1])
	c.track("compose.yaml", fmt.Sprintf(databaseFileProject, image, 2, "dbdata:/dbdata"))
	c.deploy(0, "Applied", "--yes")
	c.expectOutput("old rows\nnew rows\n", "cat /dbdata/store /dbdata/store-wal")
	c.deploy(0, "no changes", "--safe")
}

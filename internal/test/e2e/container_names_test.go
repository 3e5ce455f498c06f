package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/tree"
)

const namedContainersTree = `name: saas
children:
  - id: tenants
    pool:
      named: true
      template: {image: %q, run: [tenant, "$(SELFWARE_INSTANCE)"], volumes: {data: /data}, exclusive: true, env: MARK, grace: 100ms}
`

// tenantScript adds its argument and its variable to a file in the volume, and prints all that the file has.
const tenantScript = `#!/bin/sh
echo "$1=$SELFWARE_INSTANCE" >>/data/starts
echo starts: $(cat /data/starts).
exec sleep 100000
`

// TestImagesInANamedPool: each container learns its name, and has a volume that returns with the name.
func TestImagesInANamedPool(t *testing.T) {
	if !usesImages() {
		rerunWithImages(t, t.Name())
		return
	}
	c := startCluster(t, 2, "lan")
	imagetest.LetContainersPass(t)
	image := imagetest.Tiny(t, imagetest.Options{Files: []imagetest.File{{Path: "/bin/tenant", Data: tenantScript}}})
	c.Submit(fmt.Sprintf(namedContainersTree, "docker-archive:"+image.Archive(t, "example.com/tenant:1")))
	change := func(verb string, names ...string) {
		c.CLI(append([]string{"instances", verb, "--wait", "--data", c.Nodes[0].Dir, "saas/tenants"}, names...)...)
	}
	waitForStarts := func(name string, starts int) {
		want := "starts:" + strings.Repeat(" "+name+"="+name, starts) + "."
		poll.Wait(t, want+" in the log", func() string {
			stdout, stderr, _ := lab.Run(t, c.Bin, "logs", "saas/tenants/"+name, "--data", c.Nodes[0].Dir)
			if !strings.Contains(stdout, want) {
				return "it has: " + stdout + stderr
			}
			return ""
		})
	}
	longest := strings.Repeat("x", tree.MaxInstanceName)
	change("add", "acme", longest)
	waitForStarts("acme", 1)
	change("remove", "acme")
	change("add", "acme", "--yes") // it returns to its data
	waitForStarts("acme", 2)
	waitForStarts(longest, 1)
	change("remove", "acme", longest)
	for _, n := range c.Nodes {
		poll.Wait(t, "no container on "+n.Name+" after the removal", c.tracesOf(n).describeAll)
	}
}

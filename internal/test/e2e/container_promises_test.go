package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// TestPromisesWithImages repeats the tests of three promises. This time their children run from images.
func TestPromisesWithImages(t *testing.T) {
	need.TestAll(t)
	t.Parallel()
	for name, test := range map[string]string{
		"P13 with a paused agent":  "TestPausedAgent",
		"P13 with a killed keeper": "TestExclusiveChildrenEndWithTheirKeeper",
		"P18":                      "TestPortFollowsItsChild",
		"P24":                      "TestPlannedChangesTakeTurns",
	} {
		t.Run(name, func(t *testing.T) { rerunWithImages(t, test) })
	}
}

// Apply applies the text of a tree file, and waits until the tree runs. Under rerunWithImages, each child with "env: MARK"
// runs from an image.
func (c *cluster) Apply(text string) {
	c.T.Helper()
	c.Cluster.Apply(c.addImage(text))
}

// addImage gives the children with "env: MARK" an image that has busybox, setpriv and this test binary, if usesImages.
// Each call makes a different image.
func (c *cluster) addImage(text string) string {
	c.T.Helper()
	if !usesImages() {
		return text
	}
	imagetest.LetContainersPass(c.T)
	self, _ := os.Executable()
	program := filepath.Join(c.T.TempDir(), "program")
	if err := lab.CopyProgram(self, program); err != nil {
		c.T.Fatal(err)
	}
	mounts := fmt.Sprintf("%q: {host: %q, read_only: true}", self, program)
	for _, folder := range globAll("/lib", "/lib64") { // the test binary may be linked dynamically
		mounts += fmt.Sprintf(", %s: {host: %[1]s, read_only: true}", folder)
	}
	image := imagetest.Tiny(c.T, imagetest.Options{Files: []imagetest.File{
		{Path: "/usr/bin/setpriv", Data: "#!/bin/sh\nshift 3\nexec su app -c \"exec $*\"\n"}, // busybox's setpriv cannot change the user
		{Path: "/version", Data: program},
	}})
	keys := fmt.Sprintf("env: MARK, image: %q, mounts: {%s}", "docker-archive:"+image.Archive(c.T, "example.com/test:1"), mounts)
	return strings.ReplaceAll(text, "env: MARK", keys)
}

// TestPlannedChangesTakeTurns is P24. An update and a rolling restart take one of three instances out of service at a time,
// a broken update reaches only one instance, and no connection fails.
func TestPlannedChangesTakeTurns(t *testing.T) {
	need.TestAll(t)
	c := withPort{cluster: startCluster(t, 3, "lan")}
	c.at = c.Block.IP(100) + ":17001"
	tree := func(umask string) string {
		const policy = "{edition: 2, update: {min_ready: 1s, order: stop_first}, "
		return strings.Replace(c.echoTree("replicas: 3, umask: "+umask), "{", policy, 1)
	}
	c.Apply(tree("0022"))
	c.health(http.StatusOK)
	end := c.crowd(c.Nodes...)
	c.requireTurns("an update", 3, func() { c.Submit(c.addImage(tree("0027"))) })
	c.requireTurns("a rolling restart", 3, func() { c.do("restart", "--rolling", "net/echo") })
	c.requireTurns("a broken update", 1, func() { c.Submit(c.addImage(strings.Replace(tree("0027"), "$(PORT)", "no-such-port", 1))) })
	end()
}

// requireTurns calls begin, and waits until that change has replaced so many instances and has ended. The test fails if
// it replaces more, or if two instances are ever out of service.
func (c withPort) requireTurns(what string, instances int, begin func()) {
	c.T.Helper()
	before := lab.Workers(c.Status())
	begin()
	c.Wait("the end of "+what, func(s apitype.Status) string {
		replaced, outOfService := 0, 0
		for path, child := range lab.Workers(s) {
			if child.Epoch != before[path].Epoch {
				replaced++
			}
			if child.Status != "running" {
				outOfService++
			}
		}
		state, rollout := fmt.Sprintf("%d instances are replaced, and %d are out of service", replaced, outOfService), s.Trees[0].Rollout
		if replaced > instances || outOfService > 1 {
			c.SkipIfStarved(state)
			c.T.Fatalf("%s: %s: %+v", what, state, s.Trees[0])
		}
		if replaced < instances || outOfService > 0 || rollout != nil && rollout.Status != "reverted" {
			return fmt.Sprintf("%s: %+v", state, rollout)
		}
		return ""
	})
}

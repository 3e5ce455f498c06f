package compat

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

// unchangedProject is the format of a Compose file, and takes an image. It has what is hard to convert:
// tracked files in a data folder, among them a database's side file, and a tracked file that is listed as scratch. Its
// service "mailer" always fails, so the first deploy never finishes.
const unchangedProject = `name: shop
x-selfware: {update: {min_ready: 200ms}}
x-selfware-volumes: {./media: data, ./state.json: scratch}
x-box: &box {image: "docker-archive:%s", user: app, init: true, restart: always}
services:
  web:
    <<: *box
    command: [sleep, "86400"]
    volumes: ["./media:/media", "./state.json:/state.json"]
  mailer:
    <<: *box
    command: [sh, -c, "exit 1"]
`

// TestUnchangedProjectRestartsNothing deploys a project with the previous release, and applies it again after an upgrade, at
// that release's level and at the newest one. The tree keeps its revision, and the service keeps its process.
func TestUnchangedProjectRestartsNothing(t *testing.T) {
	needWhole(t)
	need.Program(t, "git")
	if !inNamespacesWithRelease(t) {
		return
	}
	old, now := previousAndPresent(t)
	c := checkout{lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 1, Profile: "wan"}), t.TempDir()}
	data := c.Nodes[0].Dir
	c.track("compose.yaml", fmt.Sprintf(unchangedProject, imagetest.Tiny(t, imagetest.Options{}).Archive(t, "box:1")))
	for _, name := range []string{"media/logo", "media/app.db-wal", "state.json"} {
		c.track(name, "git\n")
	}
	apply := []string{"apply", filepath.Join(c.dir, "compose.yaml"), "--safe", "--data", data}
	c.CLI(apply...)
	waitForOutput(c.Cluster, "shop/web", "", "echo upload >/media/upload && echo kept >/state.json")
	before := lab.Workers(c.Wait("the failure of shop/mailer", func(s apitype.Status) string {
		if mailer := lab.Workers(s)["shop/mailer"]; mailer.Restarts == 0 {
			return "it is " + string(mailer.Status)
		}
		return ""
	}))["shop/web"]

	applyAgain := func(when, answer string, revision int) {
		t.Helper()
		if out := c.CLI(apply...); !strings.Contains(out, answer) {
			t.Errorf("%s, the same project changes the tree:\n%s", when, out)
		}
		s := c.Status()
		if web := lab.Workers(s)["shop/web"]; web.PID != before.PID || web.Epoch != before.Epoch || s.Trees[0].Revision != revision {
			t.Errorf("%s, the tree has revision %d, and shop/web is\n%+v\nbut it was\n%+v", when, s.Trees[0].Revision, web, before)
		}
		c.expectOutput("git\nupload\nkept\n", "cat /media/logo /media/upload /state.json")
	}
	c.upgradeNode(now)
	applyAgain("after the upgrade", "no changes", 1)
	c.CLI("upgrade", "--finish", "--yes", "--data", data)
	waitForLevel(c.Cluster, fsm.MaxLevel)
	applyAgain("when it gets the rules of the newest level", "(revision 2)\n", 2)
	applyAgain("at the newest level", "no changes", 2)
}

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

const trackedFilesProject = `name: shop
x-selfware: {update: {min_ready: 200ms}}
x-selfware-volumes: {./media: data, ./cache: scratch}
services:
  web:
    image: docker-archive:%s
    command: [sleep, "86400"]
    user: app
    init: true
    restart: always
    volumes: ["./media:/media", "./cache:/cache", "./app:/app:ro"]
  tests: {image: tests, profiles: [test], env_file: app/defaults.env}
`

// checkout is a git repository with trackedFilesProject, and a cluster of one node to which it is deployed.
type checkout struct {
	*lab.Cluster
	dir string
}

// TestTrackedFilesOfComposeProjects deploys a project with tracked files in its writable folders. After an upgrade the same
// project changes nothing, and no commit hides an upload.
func TestTrackedFilesOfComposeProjects(t *testing.T) {
	needWhole(t)
	need.Program(t, "git")
	if !inNamespacesWithRelease(t) {
		return
	}
	old, now := previousAndPresent(t)
	c := checkout{lab.StartCluster(t, lab.Config{Bin: old.bin, Nodes: 1, Profile: "wan"}), t.TempDir()}
	data := c.Nodes[0].Dir
	c.track("compose.yaml", fmt.Sprintf(trackedFilesProject, imagetest.Tiny(t, imagetest.Options{}).Archive(t, "box:1")))
	for _, name := range []string{"media/logo", "media/icons/a", "cache/manifest", "app/main"} {
		c.track(name, "git\n")
	}
	c.track("app/defaults.env", "A=1\n")
	c.deploy(0, "Applied")
	c.expectOutput("", "mkdir -p /media/avatars && echo upload > /media/avatars/1")

	c.upgradeNode(now)
	c.deploy(0, "no changes", "--safe")
	c.CLI("upgrade", "--finish", "--yes", "--data", data)
	waitForLevel(c.Cluster, fsm.MaxLevel)
	c.deploy(0, "Applied shop (revision 2)", "--safe") // the tree gets the rules of the new level
	c.deploy(0, "no changes", "--safe")

	c.track("media/avatars/default", "git\n")
	c.track("app/main", "changed\n")
	c.deploy(0, `"./app/defaults.env:/app/defaults.env:ro"`, "--yes")
	c.expectOutput("upload\ngit\ngit\n", "cat /media/avatars/* /media/logo /cache/manifest && touch /media/avatars/2")

	c.CLI("delete", "shop", "--wait", "--data", data)
	c.checkNewTreeOnOldVolume()
}

// checkNewTreeOnOldVolume deploys as after a restore.
func (c checkout) checkNewTreeOnOldVolume() {
	c.deploy(0, "PATH: shipped", "--yes")
	c.expectOutput("upload\ngit\ngit\n", "cat /media/avatars/1 /media/logo /media/icons/a")
	c.expectOutput("own\n", "echo own | tee /media/logo /media/icons/a /media/icons/b /cache/manifest")

	c.track("media/logo", "new\n")
	c.deploy(1, "./media/logo: shipped")
	c.deploy(0, "does not get the changes to ./media/logo", "--yes")
	c.expectOutput("own\ngit\n", "cat /media/logo /cache/manifest")

	c.git("rm", "-f", "media/icons/a")
	c.deploy(0, "the removal of ./media/icons/a deletes nothing", "--safe")
	c.expectOutput("own\n", "cat /media/icons/a")

	c.track("compose.selfware.yaml", "x-selfware-volumes: {./media/logo: shipped}\n"+
		`services: {web: {volumes: ["./app/defaults.env:/app/defaults.env:ro"]}}`)
	c.deploy(1, "a new mount at /media/logo", "--safe")
	output := c.deploy(0, "Applied", "--yes")
	if strings.Contains(output, "is not shipped") || strings.Contains(output, "does not get") {
		c.T.Errorf("the advice was followed, and is given again:\n%s", output)
	}
	c.expectOutput("new\nA=1\n", "cat /media/logo /app/defaults.env")
}

// track writes a file, and adds it to git.
func (c checkout) track(name, text string) {
	c.T.Helper()
	file := filepath.Join(c.dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		c.T.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		c.T.Fatal(err)
	}
	c.git("init")
	c.git("add", name)
}

func (c checkout) git(args ...string) {
	c.T.Helper()
	if _, errOut, code := lab.Run(c.T, "git", append([]string{"-C", c.dir}, args...)...); code != 0 {
		c.T.Fatalf("git %s: %s", args[0], errOut)
	}
}

// deploy applies the project, and returns the output, which must contain want.
func (c checkout) deploy(wantCode int, want string, flags ...string) string {
	c.T.Helper()
	args := []string{"apply", filepath.Join(c.dir, "compose.yaml"), "--wait", "--data", c.Nodes[0].Dir}
	out, errOut, code := lab.Run(c.T, c.Bin, slices.Concat(args, flags)...)
	output := strings.Join(strings.Fields(errOut+out), " ")
	if code != wantCode || !strings.Contains(output, want) {
		c.T.Fatalf("apply exits with code %d, want %d and %q:\n%s%s", code, wantCode, want, errOut, out)
	}
	return output
}

// upgradeNode upgrades the only node, and waits until it has a session with itself as the leader. Before that, it answers
// apply and status, but refuses exec and "upgrade --finish".
func (c checkout) upgradeNode(to build) {
	c.T.Helper()
	c.Bin = to.bin
	c.CLI("upgrade", "--data", c.Nodes[0].Dir, "--binary", to.bin)
	waitForOutput(c.Cluster, "shop/web", "", "true")
}

func (c checkout) expectOutput(want, script string) {
	c.T.Helper()
	if got := runScript(c.Cluster, "shop/web", script); got != want {
		c.T.Fatalf("%s prints %q, want %q", script, got, want)
	}
}

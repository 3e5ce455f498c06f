package decide

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

const (
	projectDatabase = "{id: db, image: db, volumes: {data: /d}, memory: 5GiB}"
	sharedUploads   = "volumes: {files: {path: /f, shared: true}}"
)

func newProjectCluster(t *testing.T) *testCluster {
	c := newTestCluster(t, "n1", "n2", "n3")
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	return c
}

// applyServices gives each image a digest from the first letter of its name, which must be a hex digit.
func (c *testCluster) applyServices(isCompose bool, children ...string) {
	c.T.Helper()
	file := "{edition: 2, name: shop, children: [" + strings.Join(children, ", ") + "]}"
	parsed, err := spec.Parse("tree.yaml", []byte(file))
	if err != nil {
		c.T.Fatal(err)
	}
	for _, child := range parsed.Children {
		box := child.Program.Container
		box.Folders = []tree.Files{{Arch: "amd64", Digest: "sha256:" + strings.Repeat(box.Image[:1], 64)}}
	}
	c.do(fsm.Command{Type: fsm.TypeApplyTree, Tree: &parsed, Compose: isCompose})
	c.finishTransfers()
}

func (c *testCluster) expectFilesBesideData(want bool) {
	c.T.Helper()
	data, files := c.volume("shop/data").Home, c.volume("shop/files").Home
	if data == "" || files == "" || (data == files) != want {
		c.T.Errorf("the volumes are on %q and %q; want one node: %v", data, files, want)
	}
}

func TestPlainVolumesOfAProjectShareANode(t *testing.T) {
	for keys, want := range map[string]bool{
		"image: app, volumes: {files: /f}":                   true,
		"image: app, replicas: 2, " + sharedUploads:          true,
		"image: app, volumes: {files: /f}, replicas: 2":      false,
		"image: app, volumes: {files: /f}, memory: 5GiB":     false,
		"image: app, volumes: {files: /f}, apart_from: [db]": false,
		"image: app, volumes: {files: /f}, schedule: manual": false,
		"image: db, volumes: {files: /f}":                    false,
		"image: db-with-same-content, volumes: {files: /f}":  false,
	} {
		t.Run(keys, func(t *testing.T) {
			for _, isAddedLater := range []bool{false, true} {
				c := newProjectCluster(t)
				if isAddedLater {
					c.applyServices(true, projectDatabase)
				}
				c.applyServices(true, projectDatabase, "{id: web, "+keys+"}")
				if strings.Contains(keys, "schedule") {
					c.do(fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: "shop/web"}})
					sessions := map[string]Seen{"n1": {Session: true}, "n2": {Session: true}, "n3": {Session: true}}
					var placement []fsm.Command
					c.M.View(func(v fsm.View) { placement = c.decider.Next(v, c.Clock, sessions) })
					c.Apply(placement...)
					c.finishTransfers()
				}
				c.expectFilesBesideData(want)
			}
		})
	}
}

func TestFirstVolumeOfARunningServiceJoinsTheProject(t *testing.T) {
	const single, replicas = "{id: web, image: app VOLUME}", "{id: web, image: app, replicas: 1 VOLUME}"
	for _, services := range []string{single, replicas, single + ", {id: worker, image: app VOLUME}"} {
		t.Run(services, func(t *testing.T) {
			c := newProjectCluster(t)
			c.applyServices(true, projectDatabase, strings.ReplaceAll(services, "VOLUME", ""))
			c.applyServices(true, projectDatabase, strings.ReplaceAll(services, "VOLUME", ", "+sharedUploads))
			c.expectFilesBesideData(true)
		})
	}
}

func TestTwoNewVolumesJoinTheExistingOne(t *testing.T) {
	c := newProjectCluster(t)
	c.applyServices(true, projectDatabase, "{id: cache, image: cache}")
	c.applyServices(true, projectDatabase,
		"{id: cache, image: cache, volumes: {cache: /c}}", "{id: web, image: app, volumes: {files: /f}}")
	c.expectVolumes(strings.ReplaceAll("shop/cache@N shop/data@N shop/files@N", "N", c.volume("shop/data").Home))
}

func TestVolumesOfATreeFileSpreadAndStay(t *testing.T) {
	c := newProjectCluster(t)
	c.applyServices(false, projectDatabase, "{id: web, image: app, volumes: {files: /f}}")
	c.expectFilesBesideData(false)
	c.applyServices(true, projectDatabase, "{id: web, image: better, volumes: {files: /f, more: /m}}")
	c.expectFilesBesideData(false)
}

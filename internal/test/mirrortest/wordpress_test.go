package mirrortest

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/wordpress"
)

// importBlog builds the images of the blog in an empty Docker without a network, and applies what import makes of the
// project, with mirror on its database and its shared folder.
func (c *cluster) importBlog() {
	c.t.Setenv("DOCKER_HOST", "unix://"+c.dir+"/docker.sock")
	daemon := exec.Command("unshare", "--net", "--pid", "--mount-proc", "--kill-child", "tini", "--", "sh", "-ec",
		`mount -t tmpfs tmpfs /run; echo {} >/run/docker.json
		exec dockerd --config-file /run/docker.json --bridge none --iptables=false --host "$DOCKER_HOST" --data-root "$PWD/docker"`)
	daemon.Dir = c.dir
	check(c.t, daemon.Start())
	defer func() { _ = daemon.Process.Kill(); _ = daemon.Wait() }()
	waitFor(c.t, "Docker answers", func() error { return runOnHost("docker info") })
	check(c.t, runOnHost(fmt.Sprintf(`cd %s; cp -r %s/internal/test/daemontest/testdata/blog .; cd blog
		for name in mariadb nginx wordpress; do docker import %[2]s/bin/wordpress/$name.tar debian-root/$name; done
		COMPOSE_DOCKER_CLI_BUILD=0 docker-compose build
		%s/selfware-node import compose.yaml >blog.yaml
		sed -i -E 's/^( *)- id: (db|wordpress)$/&\n\1  mirror: 512MiB\n\1  nodes: [n1, n2]/' blog.yaml`, c.dir, lab.Root(), programs)))
	// The emulated guests need many minutes for the images, and for the files that WordPress copies into its volume.
	_, err := c.tryCommandFor(time.Hour, "apply", filepath.Join(c.dir, "blog/blog.yaml"), "--wait", "--timeout", "45m")
	check(c.t, err)
}

// TestWordPressFailsOver cuts the power of the database's machine, and later that of the shared folder's machine.
func TestWordPressFailsOver(t *testing.T) {
	c := newClusterWith(t, 2048, gossip.WAN) // an emulated guest that unpacks images would lose a short lease
	c.importBlog()
	wordpress.PageTimeout = patience
	waitFor(t, "WordPress is installed", func() error {
		err := wordpress.Install(t.Context(), c.guests[0].address())
		if err != nil {
			t.Logf("cannot install WordPress yet: %v", err)
		}
		return err
	})
	var articles []wordpress.Article
	addArticle := func(g *guest) {
		waitFor(t, "WordPress accepts an article", func() error {
			added, err := wordpress.PublishArticle(t.Context(), g.address(), fmt.Sprintf("This is article %d.", len(articles)+1), time.Now())
			if err == nil {
				articles = append(articles, added)
			}
			return err
		})
	}
	for _, name := range []string{"blog/db", "blog/html"} {
		all := c.waitForVolumes("both volumes are protected", isProtected)
		home, survivor := c.guests[0], c.guests[1]
		if all[slices.IndexFunc(all, func(v volume) bool { return v.Name == name })].Node != home.name() {
			home, survivor = survivor, home
		}
		addArticle(home)
		wait.Sleep(t.Context(), 3*time.Second) // WordPress does not call fsync for an upload
		home.cutPower()
		lostAt := time.Now()
		for _, a := range articles {
			waitFor(t, "the blog serves "+strings.ToLower(a.Text), func() error { _, err := a.ReadFrom(t.Context(), survivor.address()); return err })
		}
		t.Logf("the blog has served all articles %v after it lost the home of %s", time.Since(lostAt).Round(time.Second), name)
		addArticle(survivor)
		c.repairEverything()
	}
}

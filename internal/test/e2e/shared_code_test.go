package e2e

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/guide"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/wire/layout"
)

const (
	fpmConfig = "[global]\nerror_log=/dev/stderr\n[www]\nuser=root\nlisten=9000\npm=static\npm.max_children=1\n"
	nginxSite = `server {
  listen 80;
  root /var/www/html;
  location ~ [.]php$ {
    fastcgi_pass php:9000;
    fastcgi_param REQUEST_METHOD $request_method;
    fastcgi_param SCRIPT_FILENAME $request_filename;
  }
}`
)

func TestGuideUpdatesAndRollsBackPHPCode(t *testing.T) {
	need.TestAll(t)
	php, nginx := imagetest.Debian(t, "php*-fpm", "tzdata"), imagetest.Nginx(t)
	if !usesImages() {
		rerunWithImages(t, t.Name())
		return
	}
	c := startCluster(t, 1, "lan")
	imagetest.LetContainersPass(t)
	node, file := c.Nodes[0], filepath.Join(t.TempDir(), "shop.yaml")
	front := nginx.With(t, imagetest.Options{Files: []imagetest.File{{Path: "/etc/nginx/conf.d/default.conf", Data: nginxSite}}})
	example := guide.Read(t, "volumes.md", "Share a volume").File("shop.yaml") + "update: {min_ready: 0s}\n"
	example = strings.Replace(example, "shop-nginx:1.4", "docker-archive:"+front.Archive(t, "example.com/front:1"), 1)
	treeOf := func(version string) string {
		return strings.Replace(example, "shop:1.4", "docker-archive:"+php.With(t, imagetest.Options{
			Files: []imagetest.File{
				{Path: "/fpm.conf", Data: fpmConfig}, {Path: "/var/www/html/uploads/.keep"},
				{Path: "/var/www/html/index.php", Data: fmt.Sprintf("<?php file_put_contents('uploads/%s', 'kept'); echo '%[1]s';", version)},
			},
			Config: layout.Config{Cmd: []string{"sh", "-c", "exec /usr/sbin/php-fpm* -FRn -y /fpm.conf"}},
		}).Archive(t, "example.com/shop:1"), 1)
	}
	run := func(text string, warns bool, command ...string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		stdout, stderr, code := lab.Run(t, c.Bin, append(command, file, "--data", node.Dir)...)
		if code != 0 || strings.Contains(stderr, "keeps its old files") != warns {
			t.Fatalf("%s exited with code %d; a warning is expected: %t\n%s%s", command, code, warns, stdout, stderr)
		}
	}
	site := "http://" + net.JoinHostPort(node.IP, "8080")
	first, second := treeOf("v1"), treeOf("v2")
	run(first, false, "apply", "--wait")
	waitForPage(t, site+"/index.php", "v1")
	hidesCode := strings.ReplaceAll(second, "html/uploads", "html")
	run(hidesCode, true, "plan")
	run(strings.ReplaceAll(hidesCode, "id: php", "id: renamed"), true, "plan")
	run(strings.ReplaceAll(hidesCode, "uploads:", "new:"), false, "plan")
	run(second, false, "apply", "--wait")
	waitForPage(t, site+"/index.php", "v2")
	c.CLI("rollout", "revert", "shop", "--wait", "--data", node.Dir)
	waitForPage(t, site+"/index.php", "v1")
	waitForPage(t, site+"/uploads/v2", "kept")
}

func waitForPage(t *testing.T, url, want string) {
	t.Helper()
	client := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	poll.Wait(t, want+" at "+url, func() string {
		answer, err := client.Get(url)
		if err != nil {
			return err.Error()
		}
		defer answer.Body.Close()
		if body, _ := io.ReadAll(answer.Body); string(body) != want {
			return fmt.Sprintf("it has %q", body)
		}
		return ""
	})
}

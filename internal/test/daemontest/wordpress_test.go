package daemontest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/test/wordpress"
)

const (
	blogSource = sources + "/blog"

	// The paths that import gives to the services of testdata/blog.
	blogDB        = "blog/stage-1/db"
	blogWordPress = "blog/stage-2/wordpress"
	blogNginx     = "blog/stage-2/nginx"
	blogCron      = "blog/stage-2/cron"

	// readerInterval leaves processor time for the nodes, because WordPress needs much of it for each request.
	readerInterval = 250 * time.Millisecond
)

// blog is a site that runs the Compose project in testdata/blog.
type blog struct {
	*app
	articles  []wordpress.Article // all that are published
	scheduled wordpress.Article   // it was written under Docker, and cron must publish it in the cluster
}

// TestAppWordPress runs WordPress under docker-compose, and brings it into a cluster with the commands of
// docs/guides/docker-compose.md. There, readers ask for a post and an upload all the time.
func TestAppWordPress(t *testing.T) {
	b := &blog{app: newApp(t, "blog", blogNginx, prepareForContainers)}
	b.startDocker()
	b.runUnderCompose()
	b.importWithData()
	b.runSteps([]step{
		{"update", b.updateImage},
		{"scale", b.scaleWebTier},
		{"drain", b.drainEachNode},
		{"cron", b.waitForScheduledPost},
		{"restore", b.loseMachines},
	})
}

// operateInProject runs an operator's command in the project's folder.
func (b *blog) operateInProject(script string, wantCode int) string {
	b.T.Helper()
	// The variable makes docker-compose build the images itself, so that the docker command needs no plugin.
	return b.operate("cd "+blogSource+"; export COMPOSE_DOCKER_CLI_BUILD=0; "+script, wantCode)
}

func (b *blog) runUnderCompose() {
	b.planned("build the images", func() {
		b.sh(fmt.Sprintf("echo blog >> /srv/trees; cp -r %s/blog %s", testdata, sources))
		b.operate("for name in mariadb nginx wordpress; do docker import bin/wordpress/$name.tar debian-root/$name; done", 0)
		b.operateInProject("docker-compose build", 0)
	})
	b.planned("run under docker-compose", func() {
		b.release = "v1"
		b.operateInProject("docker-compose up -d", 0)
		b.expect("get http://"+dockerHost+"/wp-admin/install.php", "weblog_title")
		if err := wordpress.Install(b.T.Context(), dockerHost); err != nil {
			b.T.Fatal(err)
		}
		b.addArticle(dockerHost)
		b.requireArticles(dockerHost)
		// WordPress keeps all scheduled events in one value without a lock, so a run of cron could overwrite the new event.
		b.operateInProject("docker-compose stop -t 0 cron", 0)
		defer b.operateInProject("docker-compose start cron", 0)
		var err error
		b.scheduled, err = wordpress.PublishArticle(b.T.Context(), dockerHost, "Published by cron", time.Now().Add(90*time.Second))
		if err != nil {
			b.T.Fatal(err)
		}
	})
}

func (b *blog) importWithData() {
	const copyData = "sw volumes import blog --compose compose.yaml"
	b.planned("import", func() {
		if out := b.operateInProject("sw import compose.yaml > blog.yaml", 0); strings.Contains(out, "warning") {
			b.T.Errorf("import has warnings:\n%s", out)
		}
		if tree := b.operateInProject("cat blog.yaml", 0); !strings.Contains(tree, "volumes import blog --compose") {
			b.T.Error("import does not say how to copy the data")
		}
		if out := b.operateInProject(copyData, 1); !strings.Contains(out, "compose stop") {
			b.T.Errorf("volumes import does not say that the containers must stop:\n%s", out)
		}
		if _, err := b.scheduled.ReadFrom(b.T.Context(), dockerHost); err == nil {
			b.T.Fatal("the scheduled post is already published, so it cannot show that cron works in the cluster")
		}
		b.operateInProject("docker-compose stop; "+copyData, 0)
	})
	b.planned("deploy", func() {
		b.operateInProject("sw apply blog.yaml --wait", 0)
		b.waitForBalancer()
		first := b.articles[0]
		// The health route fails on all nodes while nginx moves with its volume, although they hold the connections.
		b.balancer.interval, b.balancer.usesAllNodes = readerInterval, true
		b.balancer.send = func(ctx context.Context, n *lab.Node, turn int) (int, string, error) {
			release, err := first.ReadFrom(ctx, n.IP)
			return turn, release, err
		}
		b.balancer.startRequests(b.T)
		b.requireWorkingBlog()
	})
}

// addArticle publishes an article through a machine.
func (b *blog) addArticle(ip string) {
	b.T.Helper()
	added, err := wordpress.PublishArticle(b.T.Context(), ip, fmt.Sprintf("This is article %d.", len(b.articles)+1), time.Now())
	if err != nil {
		b.T.Fatal(err)
	}
	b.articles = append(b.articles, added)
}

// requireArticles checks that a machine serves all posts and uploads, and a front page with the newest post.
func (b *blog) requireArticles(ip string) {
	b.T.Helper()
	newest := b.articles[len(b.articles)-1].Text
	if page, _, err := wordpress.RequestPage(b.T.Context(), "http://"+ip, "", ""); !strings.Contains(page, newest) {
		b.T.Fatalf("the front page on %s lacks the text %q: %v", ip, newest, err)
	}
	for _, a := range b.articles {
		if _, err := a.ReadFrom(b.T.Context(), ip); err != nil {
			b.T.Fatalf("through %s: %v", ip, err)
		}
	}
}

// requireWorkingBlog checks that the blog accepts a new article, and that each node serves all articles, even if it is drained.
func (b *blog) requireWorkingBlog() {
	b.T.Helper()
	b.waitUntilServing()
	b.addArticle(b.usableNodes()[0].IP)
	for _, n := range b.Nodes {
		b.requireArticles(n.IP)
	}
	if b.drained == nil {
		poll.Wait(b.T, `status to say "All right"`, b.describeTrouble)
	}
}

func (b *blog) updateImage() {
	b.planned("update", func() {
		requireSame := b.watchProcesses(blogDB, blogNginx)
		b.release = "v2"
		b.operateInProject("RELEASE=v2 docker-compose build; sw apply blog.yaml --wait", 0)
		b.requireWorkingBlog()
		b.expect("sw exec blog/cron -- cat /etc/release", b.release)
		requireSame()
	})
}

func (b *blog) scaleWebTier() {
	requireSame := b.watchProcesses(blogDB, blogCron)
	for _, size := range []int{3, 2} {
		b.planned(fmt.Sprint("scale to ", size), func() {
			b.operate(fmt.Sprintf("sw scale blog/wordpress %d; sw scale blog/nginx %[1]d", size), 0)
			b.waitForInstances(blogWordPress, size)
			b.waitForInstances(blogNginx, size)
			b.requireWorkingBlog()
			requireSame()
		})
	}
}

// waitForInstances waits until a worker has exactly this many processes, and all of them run.
func (b *blog) waitForInstances(path string, want int) {
	b.T.Helper()
	poll.Wait(b.T, fmt.Sprint(want, " instances of ", path), func() string {
		var states []string
		for instance, child := range lab.Workers(b.status()) {
			if strings.HasPrefix(instance, path) {
				states = append(states, string(child.Status))
			}
		}
		if strings.Join(states, "") != strings.Repeat("running", want) {
			return fmt.Sprint(states)
		}
		return ""
	})
}

// drainEachNode moves each of the two volumes at least once.
func (b *blog) drainEachNode() {
	for _, n := range b.Nodes {
		b.planned("drain "+n.Name, func() {
			home, _ := b.find(blogDB)
			b.drained = n
			b.operate("sw drain "+n.Name, 0)
			for path, child := range lab.Workers(b.status()) {
				if child.Node == n.Name && child.Status == "running" {
					b.T.Fatalf("after the drain, %s still runs %s", n.Name, path)
				}
			}
			if home == n {
				b.excuseRequestsInDatabase(n)
			}
			b.requireWorkingBlog()
		})
		b.planned("undrain "+n.Name, func() {
			b.drained = nil
			b.operate("sw undrain "+n.Name, 0)
			b.requireWorkingBlog()
		})
	}
}

// excuseRequestsInDatabase lets those requests of the current row fail that had a session when MariaDB last stopped on a node.
func (b *blog) excuseRequestsInDatabase(n *lab.Node) {
	b.T.Helper()
	line := b.operate("sw logs blog/db --node "+n.Name+" --grep 'Normal shutdown' | tail -n 1", 0)
	date, _, _ := strings.Cut(line, " 0 [Note]")
	stopped, err := time.Parse(time.DateTime, date)
	if err != nil {
		b.T.Fatalf("MariaDB has not logged a normal shutdown: %v", err)
	}
	b.isExcused = func(f failure) bool { // MariaDB logs whole seconds
		return errors.Is(f.err, wordpress.ErrWrongPage) && f.began.Before(stopped.Add(time.Second)) && f.ended.After(stopped)
	}
}

func (b *blog) waitForScheduledPost() {
	b.planned("cron publishes a post", func() {
		poll.NoError(b.T, "the scheduled post", func() error {
			_, err := b.scheduled.ReadFrom(b.T.Context(), b.Nodes[0].IP)
			return err
		})
	})
}

package daemontest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/guide"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/wire/layout"
)

// recipes is a site that runs the Compose project in testdata/recipes.
type recipes struct {
	shop
	images map[string]imagetest.Image // by their names in the registry
}

// TestAppRecipes runs the commands of the guides for a database. The load balancer fails the test if a ticket's number
// repeats, so it notices both lost data and a site that serves an empty database.
func TestAppRecipes(t *testing.T) {
	code, err := os.ReadFile("testdata/desk/desk.py")
	if err != nil {
		t.Fatal(err)
	}
	web := imagetest.Options{Files: []imagetest.File{{Path: "/app/desk.py", Data: string(code)}}, Config: layout.Config{WorkingDir: "/app", User: "nobody"}}
	newPaths := imagetest.Options{Config: layout.Config{Env: []string{"PGDATA=/var/lib/postgresql/18/docker"}, Volumes: []string{"/var/lib/postgresql"}}}
	r := new(recipes)
	r.images = map[string]imagetest.Image{
		"web:v1": imagetest.Python(t).With(t, web), "postgres:17": imagetest.Postgres(t), "postgres:18": imagetest.Postgres(t).With(t, newPaths),
	}
	r.registry = imagetest.Serve(t, r.images)
	r.app = newApp(t, "recipes", "shop/web", prepareForContainers)
	r.release = "v1"
	r.prepareCluster()
	r.planned("first deploy", r.deployWithBackup)
	r.runSteps([]step{
		{"read-secret", func() { r.planned("read a secret", r.readBackupPassword) }},
		{"leave", func() { r.outage("leave for Docker", r.leaveForDocker) }},
		{"password", func() { r.planned("new password", r.changePassword) }},
		{"upgrade", func() { r.outage("major upgrade", r.upgradeDatabase) }},
		{"total-loss", func() { r.outage("total loss", r.restoreAfterTotalLoss) }}, // last, because its end stops the registry
	})
}

func (r *recipes) prepareCluster() {
	r.forwardRegistry()
	r.expect("sw access ca", "CERTIFICATE")
	r.operate("sw urls set --acme private", 0)
}

// runInProject runs command lines of a guide in one shell.
func (r *recipes) runInProject(lines ...string) string {
	r.T.Helper()
	script := strings.ReplaceAll(strings.Join(lines, "\n"), "selfware-node ", "sw ")
	return r.operate(fmt.Sprintf("cd %s/recipes; export DOCKER_CONFIG=%q REGISTRY=%s\n%s", sources, r.registry.DockerConfig, r.registry.Host, script), 0)
}

func (r *recipes) readCommands(page, heading string) (lines []string) {
	for _, c := range guide.Read(r.T, page, heading).Commands("parsed") {
		lines = append(lines, c.Line)
	}
	return lines
}

// readBlocks returns one script for each block of commands in a section. It fails the test unless there are count blocks.
func (r *recipes) readBlocks(page, heading string, count int) (scripts []string) {
	for _, block := range guide.Read(r.T, page, heading).CommandsByBlock("parsed") {
		script := ""
		for _, c := range block {
			script += c.Line + "\n"
		}
		scripts = append(scripts, script)
	}
	if len(scripts) != count {
		r.T.Fatalf("%s has %d blocks of commands under %q, want %d", page, len(scripts), heading, count)
	}
	return scripts
}

func (r *recipes) deployWithBackup() {
	r.sh(fmt.Sprintf("echo shop >> /srv/trees; cp -r %s/recipes %s", testdata, sources))
	r.runInProject("echo DB_PASSWORD=first > .env")
	if out := r.runInProject(r.readCommands("production-checklist.md", "Keep backups outside the cluster")...); strings.Contains(out, "is new") {
		r.T.Errorf("the first deploy has a warning about its repository:\n%s", out)
	}
	r.waitForBalancer()
	r.balancer.interval, r.balancer.send = 200*time.Millisecond, writeTicket
	r.balancer.startRequests(r.T)
	r.waitUntilServing()
}

func (r *recipes) readBackupPassword() {
	requireSame := r.watchProcesses("shop/db", "shop/web")
	password := r.runInProject(". ./.env; printf %s ${RESTIC_PASSWORD:?}")
	if out := r.runInProject(r.readCommands("secrets.md", "Read a secret")...); !strings.Contains(out, password) {
		r.T.Errorf("the output lacks the password %s:\n%s", password, out)
	}
	r.until(func() string {
		if _, exists := lab.Workers(r.status())["shop/reader"]; exists {
			return "the temporary child is still there"
		}
		return ""
	})
	requireSame()
}

// leaveForDocker runs a copy of the project under Docker Compose, with the exported data. It then starts the cluster's
// tree again, for the later steps.
func (r *recipes) leaveForDocker() {
	r.startDocker()
	for _, name := range []string{"web:v1", "postgres:17"} { // Docker's machine cannot reach the registry
		r.operate("docker load -i "+r.images[name].Archive(r.T, r.registry.Host+"/"+name), 0)
	}
	r.runInProject(r.readCommands("leaving.md", "Export the data")...)
	r.expect("sw why shop/web/1", "shop/web/1: stopped")
	r.expect("sw why shop/db", "shop/db: stopped")
	r.runInProject("grep -F postgres:17 shop.yaml")

	// Debian 12 has version 1 of Compose, which is a separate command and does not know the key "name".
	start := strings.Join(r.readCommands("leaving.md", "Start under Docker Compose"), "\n")
	r.runInProject("cp -r . /srv/shop; cd /srv/shop", `sed -i '/^name:/d; s|"data:|"/srv/data:|' compose.yaml`,
		strings.ReplaceAll(start, "docker compose", "docker-compose"))
	readTicket := "get http://" + dockerHost + ":8000/"
	r.expect(readTicket, "ticket")
	var newest int
	_, err := fmt.Sscanf(r.operate(readTicket, 0), "ticket %d", &newest)
	if confirmed := r.balancer.latest().newestOrder; err != nil || newest < confirmed {
		r.T.Errorf("the newest ticket under Docker is %d (%v), but the cluster has confirmed %d", newest, err, confirmed)
	}

	r.operate("sw start shop", 0)
	r.waitUntilServing()
}

func (r *recipes) changePassword() {
	blocks := r.readBlocks("postgresql.md", "Change the password", 2)
	requireSame := r.watchProcesses("shop/db")
	r.runInProject(blocks[0])
	r.runInProject(`sed -i 's/postgres:${DB_PASSWORD}/app2:${APP2_PASSWORD}/' compose.yaml`)
	r.runInProject(blocks[1])
	r.waitUntilServing()
	requireSame()
	out := r.operate("sw exec shop/web -- env DATABASE_URL=postgres://postgres:first@db/postgres python3 desk.py", 1)
	if !strings.Contains(out, "password authentication failed") {
		r.T.Errorf("the old password gives:\n%s", out)
	}
}

func (r *recipes) restoreAfterTotalLoss() {
	r.operate("sw stop shop/web", 0) // so that the backup has every confirmed ticket
	r.expect("sw why shop/web/1", "shop/web/1: stopped")
	r.operate("sw run-job shop/db/backup", 0)
	for _, n := range r.Nodes {
		r.cutPower(n)
	}
	for _, n := range r.Nodes {
		r.sh("rm -r " + n.Dir + " " + filepath.Join(r.stores, n.Name))
		r.connect(n)
	}
	r.formCluster()
	r.prepareCluster()

	commands := r.readCommands("backup.md", "Restore after losing all machines")
	out := r.runInProject("echo 'services: {web: {profiles: [later]}}' > restore.yaml", commands[0])
	advice := regexp.MustCompile(`selfware-node volumes restore shop/\w+@\w+`).FindString(out)
	if workers := lab.Workers(r.status()); advice == "" || len(workers) != 1 {
		r.T.Fatalf("want only the database and the command for its restore, got %v and:\n%s", workers, out)
	}
	r.expect("sw status", advice)
	if out := r.runInProject(advice+" --yes", commands[2], "sw status"); strings.Contains(out, "is new") {
		r.T.Errorf("the warning stays after the restore:\n%s", out)
	}
	r.waitUntilServing()
}

func (r *recipes) upgradeDatabase() {
	blocks := r.readBlocks("postgresql.md", "Upgrade to a new major version", 3)
	r.runInProject(blocks[0])
	r.expect("sw why shop/web/1", "shop/web/1: stopped")
	r.runInProject(`sed -i 's/postgres:17/postgres:18/; s|"data:.*"|"data18:/var/lib/postgresql", "data:/old-data"|' compose.yaml`)
	if out := r.runInProject(blocks[1]); strings.Count(out, "ERROR:") != 2 {
		r.T.Errorf("want only the two errors that the guide names:\n%s", out)
	}
	r.runInProject(`sed -i 's|, "data:/old-data"||' compose.yaml`)
	r.runInProject(blocks[2])
	r.operate("sw volumes remove shop/data", 0)
	r.waitUntilServing()
}

package deploytest

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"text/template"
	"time"

	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/wire/layout"
)

// project has the choices that hold for a whole history. The fields have the values of the words of its step "project".
type project struct{ Site, Side, Health, Database, Revert string }

func parseProject(s step) project {
	return project{
		Site: cmp.Or(s.valueOf("site"), "url"), Side: cmp.Or(s.valueOf("side"), "none"),
		Health: cmp.Or(s.valueOf("health"), "off"), Database: cmp.Or(s.valueOf("database"), "named"),
		Revert: cmp.Or(s.valueOf("revert"), "on"),
	}
}

// commit is one state of the project. Most fields have the values of the words of a step.
type commit struct {
	project
	Version, Setting, DBSetting, Host         string
	Uploads, Worker, Backups, Replicas, Order string
	Web, Migration                            string   // the faults of Version
	RerunsSide                                bool     // Version also changes the side service, which then fails again
	Tracked                                   []string // paths in the repository
}

func (p project) firstCommit() commit {
	c := commit{
		project: p, Version: "0", Setting: "0", DBSetting: "0", Host: "shop.test",
		Uploads: "none", Worker: "apart", Backups: "on", Replicas: "none", Order: "none",
	}
	if p.Database == "folder" {
		c.Tracked = []string{"data/settings.ini"}
	}
	return c
}

// withChanges returns the commit that a step makes of c. fresh is a number that no commit has used.
func (c commit) withChanges(s step, fresh string) commit {
	if s.has("code") || s.valueOf("web") != "" || s.valueOf("migration") != "" || s.has("side=reruns") {
		c.Version, c.Web, c.Migration = fresh, s.valueOf("web"), s.valueOf("migration")
		c.RerunsSide = s.has("side=reruns") && c.Side == "fails"
	}
	if s.has("setting") {
		c.Setting = fresh
	}
	if s.has("db") {
		c.DBSetting = fresh
	}
	if s.has("url") && c.Site == "url" {
		c.Host = "shop" + fresh + ".test"
	}
	if file := s.valueOf("track"); file != "" {
		c.Tracked = append(slices.Clone(c.Tracked), "media/"+file)
	}
	if file := s.valueOf("data"); file != "" && c.Database == "folder" {
		c.Tracked = append(slices.Clone(c.Tracked), "data/"+file)
	}
	c.Uploads = cmp.Or(s.valueOf("uploads"), c.Uploads)
	c.Worker = cmp.Or(s.valueOf("worker"), c.Worker)
	c.Backups = cmp.Or(s.valueOf("backups"), c.Backups)
	c.Replicas = cmp.Or(s.valueOf("replicas"), c.Replicas)
	c.Order = cmp.Or(s.valueOf("order"), c.Order)
	return c
}

func (c commit) hasFaultyWeb() bool { return c.Web != "" && c.Web != "slow" }

func (c commit) isFaulty() bool {
	return c.hasFaultyWeb() || c.Migration == "fails" || c.Migration == "hangs" || c.RerunsSide
}

// listTracked returns the names of the tracked files in a folder of the repository.
func (c commit) listTracked(folder string) (names []string) {
	for _, file := range c.Tracked {
		if name, isInside := strings.CutPrefix(file, folder+"/"); isInside {
			names = append(names, name)
		}
	}
	return names
}

// restartsDatabase reports whether a change from old to c restarts the service db.
func (c commit) restartsDatabase(old commit) bool {
	return c.DBSetting != old.DBSetting || !slices.Equal(c.listTracked("data"), old.listTracked("data"))
}

// hasOnlyOtherCode reports whether c differs from old in nothing but the image and the variables of its services.
func (c commit) hasOnlyOtherCode(old commit) bool {
	c.Version, c.Web, c.Migration, c.RerunsSide = old.Version, old.Web, old.Migration, old.RerunsSide
	c.Setting, c.DBSetting = old.Setting, old.DBSetting
	return reflect.DeepEqual(c, old)
}

func (c commit) hasSeveralReplicas() bool { return c.Replicas != "none" && c.Replicas != "1" }

func (c commit) hasVolumePerReplica() bool { return c.Uploads == "own" && c.Replicas != "none" }

// startsFirst reports whether the manual promises updates of web without a pause.
func (c commit) startsFirst() bool {
	if c.Order == "stop_first" || c.Uploads == "own" {
		return false
	}
	return c.Uploads == "none" || c.Order == "start_first" || c.hasSeveralReplicas()
}

// Mount returns the entry of Compose's key volumes for the uploads, or "".
func (c commit) Mount() string {
	return map[string]string{"named": "uploads:/media", "folder": "./media:/media"}[c.Uploads]
}

// The program is mounted from the machine, which keeps the images small and a deploy cheap.
var composeFile = template.Must(template.New("").Parse(`name: shop
x-selfware: {update: {min_ready: 1s, deadline: {{.Deadline}}{{if eq .Revert "off"}}, auto_revert: false{{end}}}}
x-selfware-volumes:
  {{.Tools}}: host
  {{if eq .Uploads "folder"}}./media: data{{end}}
  {{if eq .Database "folder"}}./data: data{{end}}
x-app: &app
  image: docker-archive:{{.Image}}
  environment: {SETTING: "{{.Setting}}", DATABASE: "db:5432", PLACE: "${PLACE:-laptop}"}
  secrets: [key]
  depends_on: {migrate: {condition: service_completed_successfully}}
services:
  db:
    image: docker-archive:{{.DBImage}}
    command: /opt/shop/shop db
    restart: always
    expose: [5432]
    environment: {SETTING: "{{.DBSetting}}"}
    volumes: ["{{.Tools}}:/opt/shop:ro", "{{if eq .Database "folder"}}./data{{else}}db{{end}}:/data"]
    x-selfware: {backup: {schedule: "@yearly", max_pause: 10s}}
  migrate:
    <<: *app
    command: /opt/shop/shop migrate
    depends_on: [db]
    volumes: ["{{.Tools}}:/opt/shop:ro"]
  web:
    <<: *app
    command: /opt/shop/shop web
    restart: always
    {{if eq .Site "url"}}expose: [8000]{{else}}ports: ["` + sitePort + `:8000"]{{end}}
    {{if eq .Health "on"}}healthcheck: {test: [CMD, /opt/shop/shop, check], interval: 5s, start_interval: 1s}{{end}}
    volumes:
      - {{.Tools}}:/opt/shop:ro
      {{with .Mount}}- {{.}}{{end}}
    x-selfware:
      {{if eq .Site "url"}}url: http://{{.Host}}{{end}}
      {{if ne .Replicas "none"}}replicas: {{.Replicas}}{{end}}
      {{if ne .Order "none"}}update: {order: {{.Order}}}{{end}}
      {{if eq .Uploads "own"}}volumes: {files: /media}{{end}}
      {{if and (ne .Uploads "none") (eq .Backups "on")}}backup: {schedule: "@yearly", max_pause: 10s}{{end}}
  worker:
    <<: *app
    command: /opt/shop/shop worker
    restart: always
    volumes:
      - {{.Tools}}:/opt/shop:ro
      {{if and .Mount (eq .Worker "shares")}}- {{.Mount}}{{end}}
  {{if ne .Side "none"}}
  side:
    image: docker-archive:{{.DBImage}}
    command: /opt/shop/shop side
    environment: {SIDE: {{.Side}}, RERUN: "{{if .RerunsSide}}{{.Version}}{{end}}"}
    depends_on: {migrate: {condition: service_completed_successfully}}
    volumes: ["{{.Tools}}:/opt/shop:ro"]
  {{end}}
secrets: {key: {file: ./key}}
volumes: {db: {}, uploads: {}}
`))

// stagingFile gives the second tree an address of its own, and a side service that works.
var stagingFile = template.Must(template.New("").Parse(`services:
  {{if eq .Site "url"}}web: {x-selfware: {url: http://` + stagingHost + `}}
  {{else}}web: {ports: !override ["` + stagingPort + `:8000"]}{{end}}
  {{if ne .Side "none"}}side: {environment: {SIDE: works}}{{end}}
`))

// fromGit is the content of each tracked file, except for the log of the developer's database.
const fromGit = "from git"

// checkout is the team's git repository.
type checkout struct {
	t        *testing.T
	dir      string
	tools    string            // the folder with the program and the monitor's socket
	images   map[string]string // the archive of each version
	strayLog string            // the content of data/app.db-wal
}

func newCheckout(t *testing.T, tools string) *checkout {
	c := &checkout{t: t, dir: t.TempDir(), tools: tools, images: make(map[string]string)}
	c.runGit("init")
	c.writeFile(".gitignore", "/key\n*.db\n*.env\n")
	c.writeFile(".env", "PLACE=production\n")
	c.writeFile("empty.env", "")
	c.strayLog = recordDevelopersLog(t)
	return c
}

// writeCommit makes next the head of the repository, with a deadline for its update.
func (c *checkout) writeCommit(next commit, deadline time.Duration) {
	var text, staging strings.Builder
	check(c.t, composeFile.Execute(&text, struct {
		commit
		Tools, Image, DBImage string
		Deadline              time.Duration
	}{next, c.tools, c.buildImage(next), c.buildImage(commit{Version: "db"}), deadline}))
	c.writeFile("compose.yaml", text.String())
	check(c.t, stagingFile.Execute(&staging, next))
	c.writeFile("staging.yaml", staging.String())
	check(c.t, os.RemoveAll(filepath.Join(c.dir, "media")))
	check(c.t, os.RemoveAll(filepath.Join(c.dir, "data")))
	for _, name := range next.Tracked {
		content := fromGit
		if name == "data/app.db-wal" {
			content = c.strayLog
		}
		c.writeFile(name, content)
	}
	c.runGit("add", "--all")
	c.runGit("-c", "user.name=Team", "-c", "user.email=team@shop.test", "commit", "--allow-empty", "-m", "Change")
}

func (c *checkout) buildImage(of commit) (archive string) {
	if c.images[of.Version] == "" {
		env := []string{"VERSION=" + of.Version, "WEB=" + of.Web, "MIGRATION=" + of.Migration}
		image := imagetest.Image{}.With(c.t, imagetest.Options{
			Files:  []imagetest.File{{Path: "/version", Data: of.Version}, {Path: "/media/"}},
			Config: layout.Config{Env: env},
		})
		c.images[of.Version] = image.Archive(c.t, fmt.Sprint("shop.test/shop:", of.Version))
	}
	return c.images[of.Version]
}

func (c *checkout) writeFile(name, text string) {
	file := filepath.Join(c.dir, name)
	check(c.t, os.MkdirAll(filepath.Dir(file), 0o755))
	check(c.t, os.WriteFile(file, []byte(text), 0o644))
}

func (c *checkout) runGit(args ...string) {
	cmd := exec.Command("git", args...)
	cmd.Dir, cmd.Env = c.dir, []string{"GIT_CONFIG_NOSYSTEM=1"}
	if output, err := cmd.CombinedOutput(); err != nil {
		c.t.Fatalf("git %q: %v\n%s", args, err, output)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

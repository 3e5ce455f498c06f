package simulate

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/importer"
	"github.com/selfware/selfware/tree"
)

// This file has the Compose project of TestDeploys.

const projectDeadline, slowStartTime = 40 * time.Second, 3 * time.Second

// layout holds the choices that make a Compose file. Each value is the argument of the step with the same name.
type layout struct {
	uploads, replicas, order, url, name string
	hasSide                             bool // the project has a service that nothing needs
}

// build is a version of a program. Its behavior is the argument of the step that made it.
type build struct {
	number   int
	behavior string
}

// commit is a state of the project's repository. The site and the worker need the schema of its migration.
type commit struct {
	layout
	code, migration, db, side build
	setting                   int
}

const composeTemplate = `name: shop
x-selfware: {update: {min_ready: 2s, deadline: %[1]v}}
services:
  db:
    image: database
    restart: always
    expose: [5432]
    volumes: ["data:/data"]
    healthcheck: {test: [CMD, ready]}
  %[2]s:
    image: app
    secrets: [key]
    volumes: [%[3]s]
    depends_on: {db: {condition: service_healthy}}
  worker:
    image: app
    restart: always
    volumes: [%[4]s]
    depends_on: {%[2]s: {condition: service_completed_successfully}}
  web:
    image: app
    restart: always
    %[7]s
    secrets: [key]
    volumes: [%[5]s]
    depends_on: {%[2]s: {condition: service_completed_successfully}}
    x-selfware: {%[6]s}
  %[8]s
volumes: {data: {}, uploads: {}}
secrets: {key: {external: true}}
`

func (l layout) composeFile() string {
	mountFor := func(choices ...string) string {
		if slices.Contains(choices, l.uploads) {
			return `"uploads:/uploads"`
		}
		return ""
	}
	var keys []string
	port, side := `ports: ["8080:8000"]`, ""
	if l.url != "none" {
		port, keys = "expose: [8000]", append(keys, "url: http://"+l.url+".test")
	}
	if l.replicas != "none" {
		keys = append(keys, "replicas: "+l.replicas)
	}
	if l.order != "none" {
		keys = append(keys, "update: {order: "+l.order+"}")
	}
	if l.hasSide {
		side = "side: {image: app, depends_on: {" + l.name + ": {condition: service_completed_successfully}}}"
	}
	return fmt.Sprintf(composeTemplate, projectDeadline, l.name,
		mountFor("all"), mountFor("all", "both"), mountFor("all", "both", "web"), strings.Join(keys, ", "), port, side)
}

// isSingle reports whether web has no instances, according to the manual.
func (l layout) isSingle() bool {
	return l.uploads != "none" && l.replicas == "none" && l.order != "start_first"
}

// converter converts each layout once, as apply does.
type converter struct {
	t     *testing.T
	dir   string
	trees map[layout]tree.Spec
}

func (c *converter) convertLayout(l layout) tree.Spec {
	if _, isKnown := c.trees[l]; !isKnown {
		path, text := filepath.Join(c.dir, "compose.yaml"), l.composeFile()
		project, err := importer.ConvertProject(path, []byte(text), composedeploy.Options{})
		if err != nil {
			c.t.Fatalf("%v\n%s", err, text)
		}
		c.trees[l] = project.Tree
	}
	return c.trees[l]
}

// buildTree returns the tree of a commit. It fills in the images, as an upload does. Variables stand for their content.
func (c *converter) buildTree(from commit) *tree.Spec {
	spec := c.convertLayout(from.layout)
	spec.Children = slices.Clone(spec.Children)
	for i := range spec.Children {
		child := &spec.Children[i]
		program, container := *child.Program, *child.Program.Container
		container.Folders = []tree.Files{{Arch: "amd64", Digest: fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(container.Image)))}}
		container.Expose, container.ExposeInside = false, false
		program.Container, program.Env = &container, from.variablesOf(child.ID)
		maps.Copy(program.Env, child.Program.Env)
		child.Program = &program
	}
	return &spec
}

func (c commit) variablesOf(service string) map[string]string {
	env := map[string]string{"ROLE": service, "SCHEMA": strconv.Itoa(c.migration.number)}
	version := c.code
	switch service {
	case "db":
		version, env["SCHEMA"] = c.db, "0"
	case "web":
		env["SETTING"] = strconv.Itoa(c.setting)
	case "worker":
		version.behavior = "ok"
	case "side": // it has the image of the site
		version.behavior = c.side.behavior
	default:
		version, env["ROLE"] = c.migration, "migration"
	}
	env["VERSION"], env["BEHAVIOR"] = strconv.Itoa(version.number), version.behavior
	return env
}

// service is a process of the project.
type service struct {
	*process
	host                    *host
	role, behavior          string
	version, schema         int
	isUp, hasExitedByItself bool
	hasVolume               bool
	// mayBeStopped is set for a migration that an operator has asked to end, also by a drain of its volume, and for
	// any process whose machine has lost power.
	mayBeStopped bool
	startedAt    time.Duration
	// retriedAt is when the process has started, if it follows a back-off.
	retriedAt time.Duration
}

func (p *service) isRunning() bool { return p.host.procs[p.path] == p.process }

// describeProgram returns what distinguishes the migrations of different revisions.
func (p *service) describeProgram() string { return fmt.Sprintln(p.path, p.schema, p.hasVolume) }

func (p *service) exitWith(reason tree.ExitReason, code int) {
	p.hasExitedByItself = true
	p.host.endProcess(p.process, -1)
	if reason == tree.ExitNormal { // a disconnected node restarts only what has crashed
		defer delete(p.host.lives, p.path)
	}
	p.host.reportEvent(tree.ChildEvent{
		Path: p.path, Epoch: p.epoch, Type: tree.EventExited, Reason: reason, Code: code,
	})
}

// runService simulates a new process.
func (h *history) runService(on *host, proc *process, o tree.Order) {
	env := o.Program.Env
	p := &service{process: proc, host: on, role: env["ROLE"], behavior: env["BEHAVIOR"], startedAt: h.now}
	p.version, _ = strconv.Atoi(env["VERSION"])
	p.schema, _ = strconv.Atoi(env["SCHEMA"])
	p.hasVolume = len(o.Program.Volumes) > 0
	if p.hasVolume && o.Program.Volumes[0].Generation == 0 { // it was removed before its volume was ready
		p.exitWith(tree.ExitError, 1)
		return
	}
	p.killDelay = 300 * time.Millisecond
	if o.NotBefore > 0 {
		p.retriedAt = h.now
	}
	h.judgeStart(p)
	h.services = append(h.services, p)
	after := func(delay time.Duration, do func()) {
		h.scheduleAfter(delay, func() {
			if p.isRunning() {
				do()
			}
		})
	}
	startTime, workTime := 500*time.Millisecond, 3*time.Second
	if p.behavior == "slow" {
		startTime, workTime = slowStartTime, projectDeadline*3/4
	}
	if p.behavior != "hangs" || p.role == "migration" {
		after(startTime, func() {
			p.isUp = on.orders[p.path].Action == tree.Run
			on.reportEvent(tree.ChildEvent{Path: p.path, Epoch: p.epoch, Type: tree.EventStarted})
		})
	}
	switch {
	case p.behavior == "fails" && p.role == "side": // before a site that fails too
		after(time.Second, func() { p.exitWith(tree.ExitError, 1) })
	case p.behavior == "fails", p.role == "migration" && h.hasWrongSecret:
		after(1500*time.Millisecond, func() { p.exitWith(tree.ExitError, 1) })
	case p.behavior != "hangs" && p.role == "migration":
		after(workTime, func() {
			h.migrated[p.schema], h.succeeded[p.describeProgram()] = true, true
			p.exitWith(tree.ExitNormal, 0)
		})
	}
}

package deploytest

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

var verbs = map[string]func(*team, step){
	"project": (*team).chooseProject, "upgrade": (*team).upgradeCluster,
	"commit": (*team).commitAndDeploy, "rollback": (*team).rollBack, "scale": (*team).scaleWeb,
	"secret": (*team).changeSecret, "console": (*team).openConsole, "staging": (*team).toggleStaging,
	"backup": (*team).backUp, "restore": (*team).restoreBackup, "drain": (*team).drainNode, "lose": (*team).loseNode,
	"stop": (*team).stopService, "start": (*team).startServices, "restart": (*team).restartService,
	"reboot": (*team).rebootNode,
}

var (
	// verbsBeforeRelease are possible before a commit has served.
	verbsBeforeRelease = []string{"project", "upgrade", "commit"}
	// verbsWhileStopped are possible while the site is stopped. Before any other step, the team starts the site.
	verbsWhileStopped = []string{"project", "upgrade", "stop", "start", "restore"}
)

// release is a commit that has served, and its revision.
type release struct {
	commit
	revision int
}

// team plays one history.
type team struct {
	*judge
	cluster    *lab.Cluster
	checkout   *checkout
	visitors   *visitors
	monitor    *monitor
	home       string
	background sync.WaitGroup

	binary, previous string // previous is "" in a history without an upgrade
	program          string // the selfware-node that the team types in this step
	stage            upgradeStage

	hasPostponedFiles bool // the last apply has warned of tracked files that wait for a restart

	project    project
	unreleased []commit                // those that were applied since the last release
	stopped    map[string]bool         // the services that the team has stopped
	volumes    map[string]*volumeModel // by service
	releases   []release               // the last one serves
	secret     string
	counter    int
	console    *command            // nil unless a console was opened
	backups    map[string][]string // for each service with a backup, the uploads or orders that were confirmed before it
	hasStaging bool
}

func newTeam(t *testing.T, o order) *team {
	imagetest.NeedOwnNetwork(t)
	imagetest.LetContainersPass(t)
	story, err := os.Create(filepath.Join(o.Logs, "story.log"))
	check(t, err)
	t.Cleanup(func() { story.Close() })
	j := newJudge(t.Context(), story)
	tm := &team{judge: j, visitors: &visitors{judge: j}, home: t.TempDir(), secret: "key0"}
	tm.backups, tm.stopped, tm.volumes = make(map[string][]string), make(map[string]bool), newVolumeModels()
	tm.project = parseProject(step{"project"})
	tm.binary, tm.previous, tm.program = o.Binary, o.Previous, cmp.Or(o.Previous, o.Binary)
	if o.Previous != "" {
		tm.enterStage(beforeUpgrade)
	}
	tm.monitor = newMonitor(j, tm.visitors)

	tools := t.TempDir()
	check(t, lab.CopyProgram(o.Shop, tools+"/shop"))
	installSQLite(t, tools+"/sqlite")
	socket, err := net.Listen("unix", tools+"/monitor")
	check(t, err)
	check(t, os.Chmod(tools+"/monitor", 0o666))
	t.Cleanup(func() { socket.Close() })
	go http.Serve(socket, tm.monitor)

	tm.checkout = newCheckout(t, tools)
	tm.checkout.writeFile("key", tm.secret)
	// The profile wan has the fewest heartbeats, and the most patience with a busy machine.
	tm.cluster = lab.StartCluster(t, lab.Config{Bin: tm.program, Nodes: 3, Profile: "wan", Logs: o.Logs})
	tm.visitors.useNode(tm.cluster.Nodes[0].IP)
	tm.visitors.useHosts(tm.head().Host)
	tm.background.Go(tm.visitors.keepVisiting)
	t.Cleanup(tm.background.Wait)
	return tm
}

func (tm *team) playSteps(steps []step) verdict {
	for i, s := range steps {
		if tm.ctx.Err() != nil {
			break
		}
		tm.Printf("STEP %d: %s", i+1, s)
		tm.playStep(s)
		tm.updateVerdict(func(v *verdict) { v.StepsPassed++ })
	}
	v := tm.endHistory()
	if v.Broken != "" {
		tm.logClusterState()
	}
	if slices.Contains([]rule{commandWorks, noPause, shortPause, repairWorks, upgradeIsIdle}, v.Broken) {
		tm.cluster.SkipIfStarved(v.String())
	}
	return v
}

func (tm *team) playStep(s step) {
	tm.program = tm.cluster.Bin
	if s.has("old") {
		tm.program = cmp.Or(tm.previous, tm.program)
	}
	if tm.isSiteStopped() && !slices.Contains(verbsWhileStopped, s[0]) {
		tm.startStopped("db", "web")
		tm.finishStep()
	}
	if tm.isLive() || slices.Contains(verbsBeforeRelease, s[0]) {
		verbs[s[0]](tm, s)
	}
	if tm.isLive() && !tm.isSiteStopped() {
		tm.finishStep()
	}
}

// chooseProject does nothing once a commit has been applied.
func (tm *team) chooseProject(s step) {
	if tm.fetchTree().Revision != 0 {
		return
	}
	tm.project = parseProject(s)
	tm.visitors.usePort(map[string]string{"port": sitePort}[tm.project.Site])
}

// finishStep waits until the site is at rest, judges its volumes, changes its data, and asks every instance.
func (tm *team) finishStep() {
	tm.visitors.useHosts(tm.head().Host)
	tm.waitForInstances(commandWorks)
	tm.visitors.expect(steady)
	// Without one volume for all instances, the team knows that it cannot take uploads.
	isSplit := len(tm.monitor.listActive("web")) > 1 && !tm.head().startsFirst() && len(tm.listVolumes("web")) > 1
	takesUploads := tm.head().Uploads != "none" && !isSplit
	tm.visitors.uploads.setOpen(takesUploads)
	tm.visitors.orders.setOpen(true)
	tm.judgeAndEditVolumes(takesUploads)
	tm.visitors.placeOrder()
	tm.visitors.uploadFile()
	tm.visitors.uploadFile()
	tm.requireServing(tm.head())
}

// waitForInstances waits until all services run and the site answers. If they do not, the rule is broken.
func (tm *team) waitForInstances(r rule) {
	var missing error
	tm.waitUntil(poll.Deadline, func() bool {
		missing = tm.findMissingInstance()
		return missing == nil
	})
	tm.require(r, missing == nil, fmt.Sprintf("after %v: %v", poll.Deadline, missing))
}

func (tm *team) findMissingInstance() error {
	tree := tm.fetchTree()
	webs := listInstances(tree, "web")
	if err := tm.findServiceInWrongState(tree); err != nil {
		return err
	}
	if listening := tm.monitor.listActive("web"); len(listening) != len(webs) {
		return fmt.Errorf("web has %d instances, but these processes listen: %v", len(webs), listening)
	}
	_, err := tm.visitors.visitSite()
	return err
}

// findServiceInWrongState returns an error unless each service runs, or is stopped if the team has stopped it.
func (tm *team) findServiceInWrongState(tree apitype.TreeStatus) error {
	for _, service := range []string{"web", "worker", "db", "side"} {
		want := "running"
		if tm.stopped[service] {
			want = "stopped"
		} else if service == "side" && tm.project.Side == "fails" {
			continue
		}
		for _, child := range listInstances(tree, service) {
			if string(child.Status) != want || child.NotReady != "" {
				return fmt.Errorf("%s is %s: %s", child.Path, child.Status, cmp.Or(child.NotReady, child.Reason))
			}
		}
	}
	return nil
}

// requireServing requests pages until each instance has answered. All pages must come from this commit.
func (tm *team) requireServing(c commit) {
	unseen := tm.monitor.listActive("web")
	for range 50 { // an instance that is about to stop gets no request
		p, err := tm.visitors.visitSite()
		tm.requirePageOf(c, p, err)
		unseen = slices.DeleteFunc(unseen, func(process string) bool { return process == p.Process })
		if len(unseen) == 0 {
			return
		}
	}
}

func (tm *team) requirePageOf(c commit, p page, err error) {
	const format = "version %s, setting %s and secret %s"
	want := fmt.Sprintf(format, c.Version, c.Setting, tm.secret)
	got := fmt.Sprintf(format, p.Version, p.Setting, p.Secret)
	if err != nil {
		got = err.Error()
	}
	tm.require(versionServes, got == want, fmt.Sprintf("want %s, but web %s answers: %s", want, p.Process, got))
}

func (tm *team) logClusterState() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, name := range []string{"status", "tree", "volumes", "events"} {
		output, _ := tm.prepareCommand(ctx, tm.cluster.Bin, name).CombinedOutput() // an error is part of the story too
		tm.Printf("%s at the end:\n%s", name, output)
	}
}

func (tm *team) isLive() bool { return len(tm.releases) > 0 }

// head returns the commit on which the team builds the next one.
func (tm *team) head() commit {
	if !tm.isLive() {
		return tm.project.firstCommit()
	}
	return tm.releases[len(tm.releases)-1].commit
}

func (tm *team) freshNumber() string {
	tm.counter++
	return fmt.Sprint(tm.counter)
}

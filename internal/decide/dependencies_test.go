package decide

import (
	"cmp"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide/stoporder"
	"github.com/selfware/selfware/tree"
)

// This file checks the table of dependencies in the reference. In each column, the client web depends on the server db.

const (
	serverKeys = "id: db, run: x, ports: {sql: 5432}"
	clientKeys = "id: web, run: x, max_restarts: 0, on_exhausted: {retry_after: 30s, max: 5m}"
)

// dependencyColumns has the heading of each column, and its tree files.
var dependencyColumns = [][]string{
	{"Ordered siblings", "name: s\nstrategy: rest_for_one\nchildren: [{" + serverKeys + "}, {" + clientKeys + "}]"},
	{"`starts_after`", "name: s\nchildren: [{" + serverKeys + "}, {" + clientKeys + ", starts_after: [db]}]"},
	{"`uses`", "name: s\nchildren: [{" + serverKeys + "}, {" + clientKeys + ", uses: {DB: db}}]"},
	{"`after`", "name: s\nchildren: [{" + serverKeys + "}]", "name: u\nafter: [s/db]\nchildren: [{" + clientKeys + "}]"},
}

// dependencyRow is a row of the table. play returns what happens, in the form of dependencyCluster.trace.
type dependencyRow struct {
	heading string
	play    func(*dependencyCluster) string
	// yes is what happens if a cell begins with "Yes", and no if it begins with "No". except has other results, by column.
	yes, no string
	except  map[string]string
}

var dependencyRows = []dependencyRow{
	{heading: "Start", play: (*dependencyCluster).playStart, yes: "+db, +web", no: "+db +web"},
	{heading: "Crash", play: (*dependencyCluster).playCrash, yes: "-web, +db, +web", no: "+db"},
	{heading: "Retry", play: (*dependencyCluster).playRetry, yes: "+db, +web", no: "+db"},
	{heading: "Stop", play: (*dependencyCluster).playStop, yes: "-web, -db", except: map[string]string{"`after`": "-db"}},
	{heading: "A node's stop", play: (*dependencyCluster).playNodeStop, yes: "-web, -db"},
	{
		heading: "Drain", play: (*dependencyCluster).playDrain, yes: "-db, +db, -web, +web", no: "-db -web, +db +web",
		except: map[string]string{"Ordered siblings": "-web, -db, +db, +web", "`after`": "-web, -db, +db, +web"},
	},
}

func TestTableOfDependencies(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/supervision.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Dependencies\n")
	_, rest, _ := strings.Cut(section, "\n| ")
	table, _, _ := strings.Cut(rest, "\n\n")
	lines := strings.Split(table, "\n")
	if len(lines) != 2+len(dependencyRows) || strings.Count(lines[0], "|") != 1+len(dependencyColumns) {
		t.Fatalf("the table has other rows or columns than this test:\n%s", table)
	}
	for i, row := range dependencyRows {
		for k, column := range dependencyColumns {
			t.Run(row.heading+"/"+column[0], func(t *testing.T) {
				cells := strings.Split(lines[2+i], " | ")
				if !strings.Contains(cells[0], "**"+row.heading+".**") || !strings.HasPrefix(strings.Split(lines[0], " | ")[1+k], column[0]) {
					t.Fatalf("the cell %q has other headings", cells[1+k])
				}
				want := row.no
				if strings.HasPrefix(cells[1+k], "Yes") {
					want = row.yes
				}
				want = cmp.Or(row.except[column[0]], want)
				if got := row.play(newDependencyCluster(t, column[1:])); got != want {
					t.Errorf("the table says %q\ngot  %s\nwant %s", cells[1+k], got, want)
				}
			})
		}
	}
}

// dependencyCluster is a cluster whose programs need a second to start or to exit.
type dependencyCluster struct {
	*testCluster
	files  []string
	client string
}

func newDependencyCluster(t *testing.T, files []string) *dependencyCluster {
	c := &dependencyCluster{testCluster: newTestCluster(t, "n1"), files: files, client: []string{"s/web", "u/web"}[len(files)-1]}
	c.do(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	return c
}

// boot starts the trees, and lets them run for a while.
func (c *dependencyCluster) boot() {
	c.playStart()
	c.Clock += time.Minute
}

// trace runs the cluster for 20 s. It lists the starts with "+" and the stops with "-". Commas separate the seconds.
func (c *dependencyCluster) trace() string {
	var seconds []string
	for range 20 {
		for range 10 {
			if cmds := c.ask(c.decider); len(cmds) > 0 {
				c.Apply(cmds...)
			}
		}
		events, words := c.dueEvents()
		c.Clock += time.Second
		if len(events) > 0 {
			c.Apply(fsm.Command{Type: fsm.TypeEvents, Events: events})
		}
		if len(words) > 0 {
			slices.Sort(words)
			seconds = append(seconds, strings.Join(words, " "))
		}
	}
	return strings.Join(seconds, ", ")
}

// dueEvents returns the events with which the nodes answer their orders, and a word for each process that starts or stops.
func (c *dependencyCluster) dueEvents() (events []tree.ChildEvent, words []string) {
	c.M.View(func(v fsm.View) {
		for _, n := range v.Nodes() {
			for _, o := range v.Orders(n.ID) {
				worker, _ := v.Tree(tree.TreeName(o.Path)).Find(o.Path)
				switch {
				case o.Action == tree.Halt:
					events = append(events, tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventExited, Ordered: true})
					if worker.Spawned() {
						words = append(words, "-"+path.Base(o.Path))
					}
				case worker.Phase() == tree.PhaseStarting && o.NotBefore <= c.Clock:
					events = append(events, tree.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: tree.EventStarted, PID: 1})
					words = append(words, "+"+path.Base(o.Path))
				}
			}
		}
	})
	return events, words
}

func (c *dependencyCluster) crash(worker string) {
	crash := tree.ChildEvent{Path: worker, Epoch: c.order(worker).Epoch, Type: tree.EventExited, Reason: tree.ExitError, Code: 1}
	c.Apply(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{crash}})
}

func (c *dependencyCluster) command(verb, path string) {
	c.Apply(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: verb, Path: path}, By: "ann"})
}

func (c *dependencyCluster) playStart() string {
	for _, file := range c.files {
		c.Apply(c.applyCommand("edition: 2\n" + file))
	}
	return c.trace()
}

func (c *dependencyCluster) playCrash() string {
	c.boot()
	c.crash("s/db")
	return c.trace()
}

func (c *dependencyCluster) playRetry() string {
	c.boot()
	c.command("stop", "s/db")
	c.trace()
	c.crash(c.client)
	c.command("start", "s/db")
	return c.trace()
}

func (c *dependencyCluster) playStop() string {
	c.boot()
	c.command("stop", "s")
	return c.trace()
}

func (c *dependencyCluster) playNodeStop() string {
	c.boot()
	children, moment := make(map[tree.Ref]stoporder.Child), stoporder.Moment{Limit: time.Minute}
	c.M.View(func(v fsm.View) {
		for _, worker := range []string{"s/db", c.client} {
			_, o, _ := v.Order(worker)
			ref := tree.Ref{Path: o.Path}
			children[ref] = stoporder.Child{Position: o.Position, Grace: o.Program.Grace, Uses: o.Program.Used()}
			moment.Running = append(moment.Running, ref)
		}
	})
	var seconds []string
	for sequence := stoporder.New("n1", children); len(moment.Running) > 0 && moment.Elapsed < moment.Limit; moment.Elapsed += time.Second {
		var words []string
		for _, stop := range sequence.Next(moment) {
			words = append(words, "-"+path.Base(stop.Ref.Path))
			moment.Running = slices.DeleteFunc(moment.Running, func(ref tree.Ref) bool { return ref == stop.Ref })
		}
		seconds = append(seconds, strings.Join(words, " "))
	}
	return strings.Join(seconds, ", ")
}

func (c *dependencyCluster) playDrain() string {
	c.boot()
	c.Node("n2", nil)
	c.Apply(fsm.Command{Type: fsm.TypeDrain, Node: &fsm.NodeRef{ID: "n1", On: true}})
	return c.trace()
}

func TestRestoreOfAVolumeWaitsForNoClient(t *testing.T) {
	const volume = ", volumes: {data: {shared: true}}, nodes: [n1]"
	file := "edition: 2\nname: shop\nchildren: [{" + serverKeys + volume + ", backup: {schedule: manual}}, {" + clientKeys + volume + ", ports: {http: 80}, uses: {DB: db}}]"
	c := newBackupCluster(t, file, "n1", "n2")
	c.do(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	c.request(backupPath)
	c.complete("n2")
	c.slow["shop/db"], c.slow["shop/web"] = true, true
	c.do(restoreCommand(c.copies(), c.copies()[0].Number))
	c.reportCopied()
	c.expectOn("n1", "shop/db! shop/web!")
}

func TestWaitForAClientEndsAfterARestoreOfTheState(t *testing.T) {
	c := newDependencyCluster(t, dependencyColumns[2][1:])
	c.boot()
	c.slow["s/web"] = true
	c.do(fsm.Command{Type: fsm.TypeDeleteTree, Name: "s"})
	c.expectOn("n1", "s/db s/web!")
	saved, err := c.M.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	c.restore(saved)
	c.wait(29 * time.Second)
	c.expectOn("n1", "s/db s/web!")
	c.wait(time.Second)
	c.expectOn("n1", "s/web!")
}

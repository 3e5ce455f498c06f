package decide

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/tree"
)

// newPatientCluster returns a cluster at the newest level, with the default profile.
func newPatientCluster(t *testing.T, nodes ...string) *testCluster {
	c := newTestCluster(t, nodes...)
	c.decider = NewDecider(TimesOf(gossip.DefaultProfile))
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	return c
}

func (c *testCluster) setSuspect(id string, isOn bool) {
	c.T.Helper()
	c.do(fsm.Command{Type: fsm.TypeNodeSuspect, Node: &fsm.NodeRef{ID: id, On: isOn}})
}

// askAboutNodes returns the leader's commands about nodes, such as "suspect n1, lost n2".
func (c *testCluster) askAboutNodes(seen map[string]Seen) string {
	var words []string
	c.M.View(func(v fsm.View) {
		for _, cmd := range c.decider.Next(v, c.Clock, seen) {
			switch {
			case cmd.Type == fsm.TypeNodeLost:
				words = append(words, "lost "+cmd.Node.ID)
			case cmd.Type == fsm.TypeNodeSuspect && cmd.Node.On:
				words = append(words, "suspect "+cmd.Node.ID)
			case cmd.Type == fsm.TypeNodeSuspect:
				words = append(words, "heard "+cmd.Node.ID)
			}
		}
	})
	return strings.Join(words, ", ")
}

func TestWhenASuspicionBeginsAndEnds(t *testing.T) {
	const long = 2 * time.Second
	for name, test := range map[string]struct {
		profile   gossip.Profile
		isSuspect bool
		seen      Seen
		want      string
	}{
		"a short silence":                {gossip.Patient, false, Seen{Session: true, Silent: long - 1}, ""},
		"a long silence":                 {gossip.Patient, false, Seen{Session: true, Silent: long}, "suspect n1"},
		"only probes are answered":       {gossip.Patient, false, Seen{Apart: long}, "suspect n1"},
		"an upgrade":                     {gossip.Patient, false, Seen{Bye: true, Returns: true, Gone: long, Silent: long}, ""},
		"lan":                            {gossip.LAN, false, Seen{Silent: long}, ""},
		"wan":                            {gossip.WAN, false, Seen{Silent: 50 * time.Second}, ""},
		"the silence goes on":            {gossip.Patient, true, Seen{Session: true, Silent: long}, ""},
		"a new leader has heard nothing": {gossip.Patient, true, Seen{Unconfirmed: true}, ""},
		"the session is not admitted":    {gossip.Patient, true, Seen{Session: true, Unconfirmed: true}, ""},
		"it answers":                     {gossip.Patient, true, Seen{Session: true}, "heard n1"},
		"it answers a leader with cloud": {gossip.Cloud, true, Seen{Session: true}, "heard n1"},
		"it is lost":                     {gossip.Patient, true, Seen{Silent: 20 * time.Second}, "lost n1"},
	} {
		c := newPatientCluster(t, "n1", "n2")
		if test.isSuspect {
			c.setSuspect("n1", true)
		}
		c.decider = NewDecider(TimesOf(test.profile))
		if got := c.askAboutNodes(map[string]Seen{"n1": test.seen}); got != test.want {
			t.Errorf("%s: the leader proposes %q, want %q", name, got, test.want)
		}
	}
}

func TestNoSuspicionBeforeTheUpgradeIsFinished(t *testing.T) {
	c := newTestCluster(t, "n1", "n2")
	c.decider = NewDecider(TimesOf(gossip.Patient))
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: release.PreviousLevel}})
	if got := c.askAboutNodes(map[string]Seen{"n1": {Silent: 10 * time.Second}}); got != "" {
		t.Errorf("the leader proposes %q", got)
	}
}

func TestNothingNewGoesToASuspectNode(t *testing.T) {
	c := newPatientCluster(t, "n1", "n2")
	c.setSuspect("n2", true)
	c.applyFile(`edition: 2
name: shop
children:
  - {id: web, run: x, replicas: 2, nodes: [n2]}
  - {id: log, run: x, each_node: true}
  - {id: large, run: x, memory: 5GiB, replicas: 2}
`)
	c.expectOn("n1", "shop/large/1 shop/log/n1 shop/web/1 shop/web/2")
	c.expectOn("n2", "shop/large/2 shop/log/n2") // no other node fits
	c.expectRefusal(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "move", Path: "shop/web/1", To: "n2"}}, "n2 is suspect")
}

func TestPlacementAvoidsAnUnreachableNodeWithoutASuspicion(t *testing.T) {
	c := newTestCluster(t, "n1", "n2")
	c.Apply(c.applyCommand("name: shop\nchildren: [{id: web, run: x, nodes: [n2]}]"))
	c.M.View(func(v fsm.View) {
		cmds := c.decider.Next(v, 0, map[string]Seen{"n2": {Silent: 2 * time.Second}})
		if len(cmds) != 1 || len(cmds[0].Assign) != 1 || cmds[0].Assign[0].Node != "n1" {
			t.Errorf("the leader proposes %+v", cmds)
		}
	})
}

func TestJobNeverGoesToASuspectNode(t *testing.T) {
	c := newPatientCluster(t, "n1")
	c.applyFile("edition: 2\nname: shop\nchildren: [{id: report, run: x, schedule: '0 * * * *'}]")
	c.setSuspect("n1", true)
	c.Apply(fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: "shop/report"}})
	c.M.View(func(v fsm.View) {
		cmds := c.decider.Next(v, 0, map[string]Seen{"n1": {Session: true, Unconfirmed: true}})
		if r, _ := Explain(v, "shop/report"); len(cmds) > 0 || !strings.Contains(r.Why, "is suspect") || r.Node != "" {
			t.Errorf("the leader proposes %+v, and explains %+v", cmds, r)
		}
	})
}

func TestDrainWaitsIfOnlyASuspectNodeFits(t *testing.T) {
	c := newPatientCluster(t, "n1", "n2")
	c.applyFile("edition: 2\nname: shop\nchildren: [{id: web, run: x, nodes: [n1]}]")
	c.setSuspect("n2", true)
	c.drain(fsm.NodeRef{ID: "n1", On: true})
	c.wait(5 * time.Second)
	c.expectOn("n1", "shop/web")
	c.setSuspect("n2", false)
	c.expectOn("n2", "shop/web")
}

func TestMoveOfVolumesStopsNothingForASuspectTarget(t *testing.T) {
	c := newPatientCluster(t, "n1", "n2")
	c.applyFile(databaseFile)
	c.finishTransfers()
	c.do(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "move", Path: "shop/db", To: "n2"}})
	c.setSuspect("n2", true)
	c.reportCopied()
	c.wait(5 * time.Second)
	c.expectOn("n1", "shop/db")
	c.setSuspect("n2", false)
	c.finishTransfers()
	c.expectOn("n2", "shop/db")
}

const siteKeys = "run: x, replicas: 1, ports: {http: 80}, nodes: [n1]"

func TestStandInNeedsRoom(t *testing.T) {
	c := newPatientCluster(t, "n1", "n2")
	c.applyFile("edition: 2\nname: shop\nchildren: [{id: web, memory: 5GiB, " + siteKeys + "}, {id: ballast, run: x, memory: 5GiB, nodes: [n2]}]")
	c.setSuspect("n1", true)
	c.wait(5 * time.Second)
	c.expectOn("n2", "shop/ballast")
	c.do(fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "stop", Path: "shop/ballast"}})
	c.expectOn("n2", "shop/web/2")
	c.setSuspect("n1", false)
	c.expectOn("n2", "")
	c.expectOn("n1", "shop/web/1")
}

// TestStandInNeedsItsServers tries each kind of dependency, with the server on the client's node and on another node.
func TestStandInNeedsItsServers(t *testing.T) {
	throughAnother := []string{"through a child of another tree",
		"name: s\nchildren: [{" + serverKeys + "}, {id: api, run: x, ports: {api: 81}, nodes: [n3], uses: {DB: db}}]",
		"name: u\nchildren: [{" + clientKeys + ", uses: {API: s/api}}]",
	}
	for _, column := range append(slices.Clone(dependencyColumns), throughAnother) {
		for serverNode, hasStandIn := range map[string]bool{"n1": false, "n2": true} {
			c := newPatientCluster(t, "n1", "n2", "n3")
			for _, file := range column[1:] {
				c.applyFile("edition: 2\n" + strings.NewReplacer(serverKeys, serverKeys+", nodes: ["+serverNode+"]", clientKeys, "id: web, "+siteKeys).Replace(file))
			}
			c.setSuspect("n1", true)
			c.M.View(func(v fsm.View) {
				if got := v.Where()["s/web/2"]+v.Where()["u/web/2"] != ""; got != hasStandIn {
					t.Errorf("%s, with the server on %s: the children are on %v", column[0], serverNode, v.Where())
				}
			})
		}
	}
}

func TestStandInOfAClientFollowsTheStandInOfItsServer(t *testing.T) {
	c := newPatientCluster(t, "n1", "n2")
	c.applyFile("edition: 2\nname: shop\nchildren: [{id: web, uses: {API: api}, " + siteKeys + "}, {id: api, " + strings.Replace(siteKeys, "80", "81", 1) + "}]")
	c.setSuspect("n1", true)
	c.expectOn("n2", "shop/api/2 shop/web/2")
}

// TestUpdateDoesNotRelyOnAnExclusiveInstanceOfALostNode covers the time between the loss and the end of the lease.
func TestUpdateDoesNotRelyOnAnExclusiveInstanceOfALostNode(t *testing.T) {
	const file = "edition: 2\nname: shop\nchildren: [{id: member, run: x, replicas: 2, exclusive: true}]"
	c := newPatientCluster(t, "n1", "n2")
	c.applyFile(file)
	var other string
	c.M.View(func(v fsm.View) { other = v.Where()["shop/member/2"] })
	c.Apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: other, Boot: "b1", Leased: true}})
	saved, err := c.M.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Restore(saved); err != nil { // the trees must get the unheard nodes again
		t.Fatal(err)
	}
	c.Apply(c.applyCommand(strings.Replace(file, "run: x", "run: y", 1)))
	if o := c.order("shop/member/1"); o.Action != tree.Run {
		t.Errorf("the last instance that answers has the order %+v", o)
	}
}

package web_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/test/webtest"
	"github.com/selfware/selfware/spec"
)

func TestConsequencesDoNotRepeatTheirRemedies(t *testing.T) {
	file := "name: app\nchildren:\n  - {id: agent, run: x, each_node: true}\n"
	for i := range 5 {
		file += fmt.Sprintf("  - {id: db%d, run: x, nodes: [n1], volumes: [data%[1]d]}\n", i)
	}
	c := webtest.New(t, []spec.Fault{{At: 2 * time.Minute, Node: "n1"}}, file)
	c.Pass(5 * time.Minute)
	base := c.Serve(webtest.Operator)
	for page, removals := range map[string]int{"/ui/": 1, "/ui/n/n1": 5} {
		text := fetch(t, base+page, nil).says(http.StatusOK, "6 children do not run", "app/db4 waits for its volume").text()
		if strings.Count(text, "systemctl start") != 1 || strings.Count(text, "volumes remove") != removals {
			t.Errorf("%s must offer to start the node once, and to remove %d volumes: %s", page, removals, text)
		}
	}
	if links := strings.Count(fetch(t, base+"/ui/", nil).body, `href="/ui/n/n1">What to do`); links != 4 {
		t.Errorf("%d cards link to their remedies, want 4", links)
	}
}

func TestStoppedNodeIsNotAmongTheCrashes(t *testing.T) {
	for reason, want := range map[string]string{textutil.NodeStopped: "!n3 lost", "silent for 3s": "n3 lost"} {
		c := webtest.New(t, nil, webtest.Pay)
		gone := fsm.NodeRef{ID: "n3", Reason: reason}
		c.View(func(v fsm.View) { gone.Boot = v.Roster().Node(gone.ID).Boot })
		if err := c.Submit(fsm.Command{Type: fsm.TypeNodeLost, Node: &gone}); err != nil {
			t.Fatal(err)
		}
		page := fetch(t, c.Serve(webtest.Operator)+"/ui/", nil)
		_, page.body, _ = strings.Cut(page.body, `<section id="hour">`)
		page.says(http.StatusOK, "Crashes and lost nodes", want)
	}
}

func TestCrashesAreCountedOnlyForTheTimeWhoseEventsAreKept(t *testing.T) {
	c := webtest.New(t, nil, webtest.Pay)
	for _, page := range []string{"/ui/", "/ui/trees"} {
		fetch(t, c.Serve(webtest.Operator)+page, nil).says(http.StatusOK, "in the last hour")
	}
	for range fsm.MaxRecords/2 + 1 {
		c.Verb("pause", "pay", "")
		c.Verb("resume", "pay", "")
	}
	c.Pass(10*time.Minute + 30*time.Second)
	for _, page := range []string{"/ui/", "/ui/trees"} {
		fetch(t, c.Serve(webtest.Operator)+page, nil).says(http.StatusOK, "in the last 10 min", "!in the last hour")
	}
	c.Pass(time.Hour)
	fetch(t, c.Serve(webtest.Operator)+"/ui/", nil).says(http.StatusOK, "no crashes in the last hour")
}

func TestSuspectNodeAndStandIn(t *testing.T) {
	const file = "edition: 2\nname: site\nchildren: [{id: web, run: v1, replicas: 1, nodes: [n2], ports: {http: 8080}}]\n"
	c := webtest.NewWithProfile(t, "patient", []spec.Fault{{At: 2 * time.Minute, Node: "n2"}}, file)
	c.Pass(time.Minute + 5*time.Second)
	c.Apply(strings.Replace(file, "v1", "v2", 1))
	base := c.Serve(webtest.Operator)
	fetch(t, base+"/ui/n/n2", nil).says(http.StatusOK, "n2 is suspect")
	fetch(t, base+"/ui/t/site", nil).says(http.StatusOK, "runs 0 of 1", "its node is suspect", "stand-in", "waits until the suspect node n2 answers")
	fetch(t, base+"/ui/c/site/web/1", nil).says(http.StatusOK, "was last seen on n2", "Its node is suspect", "site/web/2 stands in for it on n")
	fetch(t, base+"/ui/c/site/web/2", nil).says(http.StatusOK, "It is a stand-in", "!are replaced")
}

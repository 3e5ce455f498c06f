package composedeploy

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/tree"
)

// treeWithVolumes has one worker for each name, with a volume of that name.
func treeWithVolumes(names string) tree.Spec {
	t := tree.Spec{Name: "shop"}
	for name := range strings.FieldsSeq(names) {
		t.Children = append(t.Children, tree.ChildSpec{ID: name, Program: &tree.Program{Volumes: []tree.Volume{{Name: name}}}})
	}
	return t
}

func TestFailoverNeedsAnotherNodeThatFits(t *testing.T) {
	p := Project{Tree: treeWithVolumes("web webpack new")}
	for _, c := range p.Tree.Children {
		c.Program.Volumes = nil
	}
	alive := apitype.NodeStatus{Voter: true, Status: "alive"}
	got := p.DescribeFailover([]apitype.NodeStatus{alive, alive, alive}, nil, []apitype.Leaving{
		{Path: "shop/web/1"}, {Path: "shop/webpack/1", Nowhere: "needs gpu"}, {Path: "shop/webpack/2"},
	})
	for _, want := range []string{": web fails over.", "webpack has a process that no other node can take: needs gpu", "new is not running"} {
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDataIsNotReplacedByAnEmptyVolume(t *testing.T) {
	fetch := func() ([]apitype.Volume, error) {
		return []apitype.Volume{{Name: "shop/old"}, {Name: "shop/imported"}}, nil
	}
	for after, isRefused := range map[string]bool{"new": true, "old new": false, "": false, "imported": false} {
		p := Project{Running: treeWithVolumes("old"), Tree: treeWithVolumes(after), Data: new(composedata.Plan)}
		if err := p.CheckVolumes(fetch); (err != nil) != isRefused {
			t.Errorf("the volumes %q give %v", after, err)
		}
	}
}

func TestOnlyProtectedVolumesFailOver(t *testing.T) {
	p := Project{Tree: treeWithVolumes("a b c")}
	volumes := []apitype.Volume{
		{Name: "shop/a", Mirror: &apitype.VolumeMirror{State: "protected"}},
		{Name: "shop/b", Node: "n1", Mirror: &apitype.VolumeMirror{State: "catching_up"}}, {Name: "shop/c", Node: "n2"},
	}
	alive := apitype.NodeStatus{Voter: true, Status: "alive"}
	for want, third := range map[string]string{"a fails over.": "alive", "b waits for n1 until": "alive", "c waits for n2, because": "alive", "nothing": "lost"} {
		if got := p.DescribeFailover([]apitype.NodeStatus{alive, alive, {Voter: true, Status: apitype.NodeState(third)}}, volumes, []apitype.Leaving{{Path: "shop/a"}}); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyFinishedServersStartAgain(t *testing.T) {
	p := Project{Tree: tree.Spec{Name: "shop", Children: []tree.ChildSpec{{ID: "web", Sites: make([]tree.Site, 1)}, {ID: "webpack"}}}}
	got := p.ListFinishedServers([]apitype.ChildStatus{
		{Path: "shop/web", Status: "finished", Supervisor: true}, {Path: "shop/web/1", Status: "finished"},
		{Path: "shop/web/2", Status: "stopped"}, {Path: "shop/web/3", Status: "running"},
		{Path: "shop/web/4", Status: "finished", Turn: "waits"}, {Path: "shop/webpack", Status: "finished"},
	})
	if strings.Join(got, " ") != "shop/web/1" {
		t.Errorf("these start again: %v", got)
	}
}

func TestStoppedMigrationIsNamed(t *testing.T) {
	after := []tree.StartCondition{{ID: "migrate", Until: tree.UntilFinished}, {ID: "seed", Until: tree.UntilFinished}}
	p := Project{Tree: tree.Spec{Name: "shop", Children: []tree.ChildSpec{{ID: "web", StartsAfter: after}}}}
	got := p.AdviseOnStoppedMigrations([]apitype.ChildStatus{
		{Path: "shop/migrate", Status: "stopped"}, {Path: "shop/seed", Status: "finished"}, {Path: "shop/web", Status: "stopped"},
	})
	if len(got) != 1 || !strings.Contains(got[0], "`selfware-node start shop/migrate`") {
		t.Errorf("got %q", got)
	}
}

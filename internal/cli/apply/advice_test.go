package apply

import (
	"slices"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/spec"
)

func TestAdviceIsGivenForNewURLsAndEndedBackups(t *testing.T) {
	const web = "name: shop\nchildren:\n- id: web\n  run: x\n  volumes: data\n  ports: {http: {at: 8000, url: 'https://shop.test'}}\n"
	previous, err := spec.Parse("", []byte(web+"  backup: {schedule: manual}"))
	if err != nil {
		t.Fatal(err)
	}
	deployed := deployedTrees{"shop": previous}
	links := deployed.listNewLinks([]apitype.URL{
		{Path: "shop/web", URL: "https://shop.test", Link: "same"},
		{Path: "shop/web", URL: "https://www.shop.test", Link: "redirect", RedirectTo: "https://shop.test"},
		{Path: "shop/web", URL: "https://shop.test/api", Link: "new path"},
		{Path: "blog/web", URL: "https://blog.test", Link: "new tree"},
		{Path: "blog/pool", URL: "https://$(SELFWARE_INSTANCE).blog.test", Link: "https://$(SELFWARE_INSTANCE).blog.test"},
	})
	if !slices.Equal(links, []string{"new path", "new tree", "https://NAME.blog.test for one of the names"}) {
		t.Errorf("the new links are %q", links)
	}
	if deployed.repeatsBackupAdvice(treefile.ParseAll([]string{web})) {
		t.Error("after the backup was removed, the advice to add one counts as repeated")
	}
}

func TestPublishedAddressIsOnANodeThatServesIt(t *testing.T) {
	port := apitype.Port{Path: "net/dns", Publish: 53, Protocol: "udp", Faults: []apitype.Refusal{{Node: "n2"}}}
	got := describePublishedPort(port, []apitype.NodeStatus{
		{Name: "n1", Address: "[fd00::1]:7001", Status: "lost"},
		{Name: "n2", Address: "[fd00::2]:7001", Status: "alive"},
		{Name: "n3", Address: "[fd00::3]:7001", Status: "alive"},
	})
	if want := "net/dns is published on UDP port 53 of the nodes, such as [fd00::3]:53"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWhichChildrenADeployChanges(t *testing.T) {
	deployed := deployedTrees{"shop": {Name: "shop"}}
	plans := []apitype.Plan{{Tree: "shop", Changes: []spec.Change{{Path: "shop"}, {Path: "shop/worker"}}}}
	for child, want := range map[string]bool{"shop/worker": true, "shop/web": false, "blog/web": true} {
		if got := deployed.isChanged(child, plans); got != want {
			t.Errorf("%s: got %v, want %v", child, got, want)
		}
	}
	if !deployed.isChanged("shop/web", nil) {
		t.Error("without a plan, shop/web counts as unchanged")
	}
}

package core

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

// parseProtectedSpec reads children in the form that newShop takes. After a bar, a worker may have the settings of addProtection.
func parseProtectedSpec(t *testing.T, children string) tree.Spec {
	t.Helper()
	text, settings := servedPolicy, make(map[string][]string)
	for child := range strings.SplitSeq(children, "; ") {
		line, protections, _ := strings.Cut(child, " | ")
		text += "\n  " + line
		settings[strings.Fields(line)[0]] = strings.Fields(protections)
	}
	spec, err := parseSpec(text)
	if err != nil {
		t.Fatal(err)
	}
	eachChild(&spec, func(_ string, c *tree.ChildSpec) {
		for _, setting := range settings[c.ID] {
			addProtection(t, c, setting)
		}
	})
	if err := spec.Validate(); err != nil {
		t.Fatal(err)
	}
	return spec
}

// addProtection gives a worker one setting. "site" adds a site for the first port. "allow", "auth" and "redirect" apply to the
// last site, and "publish" applies to the last port.
func addProtection(t *testing.T, c *tree.ChildSpec, setting string) {
	t.Helper()
	key, value, _ := strings.Cut(setting, "=")
	values, lastSite := strings.Split(value, ","), len(c.Sites)-1
	switch key {
	case "site":
		for i := range values {
			values[i] = "https://" + values[i]
		}
		c.Sites = append(c.Sites, tree.Site{Port: c.Program.Ports[0].Name, URLs: values})
	case "allow":
		c.Sites[lastSite].Allow = values
	case "auth":
		c.Sites[lastSite].BasicAuth = "t/" + value
	case "redirect":
		c.Sites[lastSite].RedirectFrom = values
	case "publish":
		c.Program.Ports[len(c.Program.Ports)-1].Publish, _ = strconv.Atoi(value)
	case "volumes":
		for _, name := range values {
			c.Program.Volumes = append(c.Program.Volumes, tree.Volume{Name: name})
		}
	case "backup":
		c.Backup = &tree.Backup{Schedule: "@" + value, MaxPause: tree.DefaultMaxPause}
	default:
		t.Fatalf("unknown setting %q", setting)
	}
}

// protectedRollback is a rollback from the children current to the children previous.
type protectedRollback struct{ current, previous string }

// keepProtections returns the results of Tree.KeepProtections, and checks that the previous spec is not modified.
func (r protectedRollback) keepProtections(t *testing.T, level int) (tree.Spec, []string, error) {
	t.Helper()
	current, err := NewTreeOn(parseProtectedSpec(t, r.current), nil)
	if err != nil {
		t.Fatal(err)
	}
	current.SetLevel(level)
	previous := parseProtectedSpec(t, r.previous)
	restored, kept, err := current.KeepProtections(previous)
	if !equalJSON(previous, parseProtectedSpec(t, r.previous)) {
		t.Error("the previous spec was modified")
	}
	return restored, kept, err
}

// expectRestored checks the children that the rollback applies, and the list of the settings that it keeps.
func (r protectedRollback) expectRestored(t *testing.T, level int, wantChildren, wantKept string) {
	t.Helper()
	restored, kept, err := r.keepProtections(t, level)
	if err != nil {
		t.Fatal(err)
	}
	if !equalJSON(restored, parseProtectedSpec(t, wantChildren)) {
		t.Errorf("the rollback does not restore %q", wantChildren)
	}
	if got := strings.Join(kept, ", "); got != wantKept {
		t.Errorf("the rollback keeps %q, want %q", got, wantKept)
	}
}

const (
	// webAtOpenSite is a worker with a site that has no restrictions.
	webAtOpenSite = "web port=80 | site=a.test"
	allowOffice   = " allow=10.1.0.0/16"
	allowCompany  = " allow=10.0.0.0/8"
)

func TestRollbackKeepsCurrentProtections(t *testing.T) {
	const web, app = webAtOpenSite, "app port=80 | site=a.test"
	for name, c := range map[string]struct{ current, previous, restored, kept string }{
		"a new allow":        {web + allowOffice, web, web + allowOffice, "allow of web"},
		"a narrower allow":   {web + allowOffice, web + allowCompany, web + allowOffice, "allow of web"},
		"a new basic_auth":   {web + " auth=new", web, web + " auth=new", "basic_auth of web"},
		"another basic_auth": {web + " auth=new", web + " auth=old", web + " auth=new", "basic_auth of web"},

		"another worker has the URL": {app + allowOffice, web, web + allowOffice, "allow of web"},
		"the port has another URL": {"g supervisor;   web port=80 | site=b.test" + allowOffice, web,
			web + allowOffice, "allow of web"},
		"two URLs have the same restrictions": {app + " auth=new site=b.test auth=new", web + ",b.test",
			web + ",b.test auth=new", "basic_auth of web"},
		"the worker was below a supervisor": {web + allowOffice, "g supervisor;   " + web,
			"g supervisor;   " + web + allowOffice, "allow of web"},

		"a new backup": {"db | volumes=x,y backup=daily", "db | volumes=x,y", "db | volumes=x,y backup=daily", "backup of db"},
		"another backup": {"db | volumes=x backup=daily", "db | volumes=x backup=hourly",
			"db | volumes=x backup=daily", "backup of db"},
		"logs are kept longer": {"g supervisor;   db log_age=48h", "db log_age=24h", "db log_age=48h", "log.max_age of db"},
		"logs never expire":    {"db", "db log_age=24h", "db", "log.max_age of db"},
	} {
		t.Run(name, func(t *testing.T) {
			r := protectedRollback{c.current + "; added", c.previous}
			r.expectRestored(t, protectionLevel, c.restored, c.kept)
			r.expectRestored(t, protectionLevel-1, c.previous, "")
		})
	}
}

func TestRollbackThatWeakensNoProtectionRestoresTheWholeSpec(t *testing.T) {
	const web, published = webAtOpenSite, "web port=80 | publish=8080 site=a.test"
	for name, r := range map[string]protectedRollback{
		"the same restrictions":             {web + allowOffice + " auth=old", web + allowOffice + " auth=old"},
		"the previous allow is narrower":    {web + allowCompany, web + allowOffice},
		"only the previous has basic_auth":  {web + allowOffice, web + allowOffice + " auth=old"},
		"the restricted worker is removed":  {web + "; admin port=81 | site=a.test/admin auth=new", web},
		"the port of an open site":          {web, published},
		"the port is published in both":     {published + allowOffice, published + allowOffice},
		"the port is only published now":    {published + allowOffice, web + allowOffice},
		"another port was published":        {web + allowOffice + " redirect=b.test", "web port=80 port=81 | publish=8081 site=a.test" + allowOffice},
		"the same backup":                   {"db | volumes=x backup=daily", "db | volumes=x backup=daily"},
		"only the previous has a backup":    {"db | volumes=x", "db | volumes=x backup=daily"},
		"the backup is of another volume":   {"db | volumes=y backup=daily", "db | volumes=x"},
		"logs were kept as long":            {"db log_age=24h", "db log_age=24h"},
		"logs were kept longer":             {"db log_age=24h", "db log_age=48h"},
		"logs never expired":                {"db log_age=24h", "db log_age=0s"},
		"two workers have the ID of the db": {"db log_age=48h; g supervisor;   db log_age=48h", "db log_age=24h"},
	} {
		t.Run(name, func(t *testing.T) { r.expectRestored(t, protectionLevel, r.previous, "") })
	}
}

func TestRollbackThatWouldOpenAURLIsRefused(t *testing.T) {
	const web, app = webAtOpenSite, "app port=80 | site=a.test,b.test"
	for name, c := range map[string]struct{ current, previous, url string }{
		"a path with allow joins an open site":      {web + " site=a.test/admin" + allowOffice, web, "a.test/admin"},
		"a path with basic_auth joins an open site": {web + " site=a.test/admin auth=new", web, "a.test/admin"},
		"the URLs of a site differ in allow":        {web + allowOffice + " site=b.test", app, "a.test"},
		"the URLs of a site differ in basic_auth":   {web + " auth=new site=b.test", app, "a.test"},
		"the port was published too":                {web + allowOffice, "web port=80 | publish=8080 site=a.test", "a.test"},
		"another port was published instead":        {web + allowOffice, "web port=81 | publish=8081", "a.test"},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, err := protectedRollback{c.current, c.previous}.keepProtections(t, protectionLevel)
			if want := "the rollback would open " + c.url + ","; !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("got %v, want a refusal with %q", err, want)
			}
		})
	}
}

func TestRollbackOfNothingButProtectionsIsRefused(t *testing.T) {
	_, _, err := protectedRollback{webAtOpenSite + allowOffice + " auth=new", webAtOpenSite}.keepProtections(t, protectionLevel)
	if want := "it keeps the current allow of web, basic_auth of web;"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want a refusal with %q", err, want)
	}
}

func TestFailedUpdateHaltsIfItsRollbackWouldOpenAURL(t *testing.T) {
	p := newShop(t, protectionLevel, "web port=80 url=https://a.test")
	p.must(tree.Edit{Spec: parseProtectedSpec(t, "web port=80 run=2 | site=a.test site=a.test/admin"+allowOffice)})
	p.expectRefusal(tree.Rollout{Path: "t", Verb: tree.RolloutRevert}, "would open a.test/admin")
	p.play("settle now", "crash t/web")
	p.expectOutcome("halted web=2")
	r, _ := p.tree.Rollout()
	p.expect("true", strings.Contains(r.Why, "would open a.test/admin"))
}

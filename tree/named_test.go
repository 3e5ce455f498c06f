package tree

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestValidInstanceName(t *testing.T) {
	longest := strings.Repeat("x", MaxInstanceName)
	for _, name := range []string{"a", "acme-2", "7up", "1-2", longest} {
		if !ValidInstanceName(name) {
			t.Errorf("%q is refused", name)
		}
	}
	for _, name := range []string{"", "42", "-a", "a-", "Acme", "a.b", "a/b", "a b", "é", longest + "x"} {
		if ValidInstanceName(name) {
			t.Errorf("%q is accepted", name)
		}
	}
}

func TestCheckNames(t *testing.T) {
	most := slices.Repeat([]string{"a"}, maxNamesPerChange)
	for name, c := range map[string]struct {
		add, remove []string
		isRefused   bool
	}{
		"different names":     {[]string{"a"}, []string{"c", "b"}, false},
		"as many as allowed":  {most, nil, false},
		"one more":            {most, []string{"b"}, true},
		"a bad name to add":   {[]string{"a", "B"}, nil, true},
		"a bad name to drop":  {nil, []string{"B"}, true},
		"a name in both sets": {[]string{"a"}, []string{"c", "b", "a"}, true},
	} {
		if err := CheckNames(c.add, c.remove); errors.Is(err, ErrRefused) != c.isRefused {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

// namedPool returns a valid named pool whose instances have these ports.
func namedPool(id string, ports ...Port) ChildSpec {
	c := workerWithPorts(id, ports...)
	c.RestartType, c.Pool = Permanent, &Pool{Named: true, Max: 10, RestartPolicy: DefaultRestartPolicy()}
	return c
}

func TestSettingsOfANamedPool(t *testing.T) {
	for want, change := range map[string]func(*ChildSpec){
		"":                              func(*ChildSpec) {},
		"has no size":                   func(c *ChildSpec) { c.Pool.Size = 1 },
		"cannot have scope: supervisor": func(c *ChildSpec) { c.Pool.RestartPolicy.Scope = ScopeSupervisor },
		"cannot have rebalance":         func(c *ChildSpec) { c.Rebalance = true },
		"cannot have a schedule":        func(c *ChildSpec) { c.Job = new(Job) },
		"cannot have publish":           func(c *ChildSpec) { c.Program.Ports[0].Publish = 8080 },
		"a url without the name": func(c *ChildSpec) {
			c.Sites = []Site{{Port: c.Program.Ports[0].Name, URLs: []string{"https://*.saas.test"}}}
		},
		"cannot have each":   func(c *ChildSpec) { c.Program.Ports[0].Each = true },
		"cannot have listen": func(c *ChildSpec) { c.Program.Ports[0].Listen = 8080 },
	} {
		c := namedPool("tenants", Port{Name: "web", At: 8000})
		change(&c)
		if err := validateNamedPool("shop/tenants", &c); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q is expected, got %v", want, err)
		}
	}
}

func TestValidateChecksNamedPools(t *testing.T) {
	s := good()
	s.Children[0] = namedPool("tenants")
	if err := s.Validate(); err != nil {
		t.Fatal(err)
	}
	s.Children[0].Pool.Size = 1
	if err := s.Validate(); err == nil || !strings.Contains(err.Error(), "a named pool has no size") {
		t.Errorf("with a size: %v", err)
	}
}

func TestPathOfANamedPoolMustFitAHostNameIfItHasPorts(t *testing.T) {
	label := strings.Repeat("x", 63)
	longest := (label + "/" + label + "/" + label)[:maxPoolPath]
	withPort, without, exposed, closed := namedPool("a", Port{Name: "web", At: 8000}), namedPool("a"), namedPool("a"), namedPool("a")
	exposed.Program.Container, closed.Program.Container = &Container{Expose: true}, new(Container)
	for path, fits := range map[string]bool{
		"shop/a": true, longest: true, longest + "x": false, "shop/" + label + "x": false, "shop/a.b": false, "Shop/a": false,
	} {
		for i, c := range []ChildSpec{withPort, exposed} {
			if err := validateNamedPool(path, &c); (err == nil) != fits {
				t.Errorf("pool %d with ports at %s: %v", i, path, err)
			}
		}
		for i, c := range []ChildSpec{without, closed} {
			if err := validateNamedPool(path, &c); err != nil {
				t.Errorf("pool %d without ports at %s: %v", i, path, err)
			}
		}
	}
}

func TestAddressOfANamedPoolStandsForItsInstances(t *testing.T) {
	c := namedPool("tenants", Port{Name: "web", At: 8000})
	all := c.Addresses("shop/tenants")
	if len(all) != 1 || !all[0].IsOfPool() {
		t.Fatalf("the pool has the addresses %+v", all)
	}
	pool := all[0]
	if a := pool.OfInstance("shop/tenants/acme"); a.ID() != "shop/tenants/acme:web" || a.IsOfPool() || a.Pool != "shop/tenants" {
		t.Errorf("an instance has the address %+v", a)
	}
	for _, path := range []string{"acme", "shop/others/acme", "shop/tenants/1", "shop/tenants/acme/x"} {
		if a := pool.OfInstance(path); a.Path != pool.Path {
			t.Errorf("%s gets the address %s", path, a.ID())
		}
	}
	if a := (Address{Path: "shop/web"}).OfInstance("shop/web/acme"); a.Path != "shop/web" || new(Address).IsOfPool() {
		t.Errorf("an address without a pool counts as the address of a pool: %+v", a)
	}
}

func TestNamedPoolCannotStartFirst(t *testing.T) {
	c := namedPool("tenants")
	if got := c.StartFirstConflict(false); got != "named" {
		t.Errorf("the conflict is %q", got)
	}
}

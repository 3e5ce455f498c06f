package tree

import "testing"

// TestPrerequisites: what a node must have differs for each thing that it may lack.
func TestPrerequisites(t *testing.T) {
	plain := Program{Argv: []string{"redis-server", "--port", "0"}}
	seen := map[Prerequisites]string{plain.Prerequisites(): "nothing"}
	for name, change := range map[string]func(*Program){
		"program":      func(p *Program) { p.Argv = []string{"other"} },
		"PATH":         func(p *Program) { p.Env = map[string]string{"PATH": "/opt/bin"} },
		"dir":          func(p *Program) { p.Dir = "/srv" },
		"env_file":     func(p *Program) { p.EnvFile = "env" },
		"user":         func(p *Program) { p.User = "redis" },
		"group":        func(p *Program) { p.Group = "redis" },
		"capabilities": func(p *Program) { p.Capabilities = &Only{} },
		"writes":       func(p *Program) { p.Writes = &Only{} },
		"listen":       func(p *Program) { p.Ports = []Port{{Listen: 6379}} },
		"uses":         func(p *Program) { p.Uses = map[string]string{"DB": "shop/db"} },
		"before_start": func(p *Program) { p.BeforeStart = []Hook{{Argv: []string{"migrate"}}} },
		"limits":       func(p *Program) { p.Resources = &Resources{Memory: 1, Required: true} },
		"one folder":   func(p *Program) { p.Writes = &Only{List: []string{"/srv"}} },
	} {
		p := plain
		change(&p)
		if same, twice := seen[p.Prerequisites()]; twice {
			t.Errorf("%s and %s ask for the same", name, same)
		}
		seen[p.Prerequisites()] = name
	}
	other := plain
	other.Argv = []string{"redis-server", "--port", "6379"}
	other.Resources = &Resources{Memory: 1}
	if other.Prerequisites() != plain.Prerequisites() {
		t.Error("arguments, and limits that are not required, are no prerequisites")
	}
}

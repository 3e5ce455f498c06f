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
	if other.Prerequisites() != plain.Prerequisites() {
		t.Error("arguments of a program are no prerequisites")
	}
}

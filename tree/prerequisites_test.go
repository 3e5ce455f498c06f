package tree

import "testing"

// TestPrerequisites: what a node must have differs for each thing that it may lack.
func TestPrerequisites(t *testing.T) {
	plain := Program{Argv: []string{"redis-server", "--port", "0"}}
	seen := map[Prerequisites]string{plain.Prerequisites(): "nothing", {}: "a function"}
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
		"image":        func(p *Program) { p.Container = &Container{} },
		"only image":   func(p *Program) { p.Container, p.Argv = &Container{}, nil },
		"digest":       func(p *Program) { p.Container = &Container{Folders: []Files{{Digest: "a"}}} },
		"entrypoint":   func(p *Program) { p.Container = &Container{Entrypoint: &Only{List: []string{"sh"}}} },
		"host network": func(p *Program) { p.Container = &Container{HostNetwork: true} },
		"mount":        func(p *Program) { p.Container = &Container{Mounts: []Mount{{Files: Files{Digest: "b"}}}} },
		"host mount":   func(p *Program) { p.Container = &Container{Mounts: []Mount{{Host: "/srv"}}} },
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

package tree

import "strings"

// This file is about programs that a node cannot even start, for want of the program, its user or
// its folder.

// Prerequisites are what a node must have to start a process. Programs with the same ones can
// start on the same nodes. The zero value is that of a function, which needs a label instead.
type Prerequisites struct {
	Program string `json:"program,omitempty"`
	Path    string `json:"path,omitempty"` // PATH, if the child has one of its own
	Dir     string `json:"dir,omitempty"`
	EnvFile string `json:"env_file,omitempty"` // one a line
	User    string `json:"user,omitempty"`
	Group   string `json:"group,omitempty"`
	// Writes are the folders that it may change, one a line. They must exist, and the kernel must be
	// able to enforce that.
	Writes string `json:"writes,omitempty"`
	// Capabilities: they are limited, which only root can do.
	Capabilities bool `json:"capabilities,omitempty"`
	// Ports are those that no other program may have, one a line: of Listens, and of Uses.
	Ports string `json:"ports,omitempty"`
	// Hook is the first program of before_start.
	Hook string `json:"hook,omitempty"`
	// Limits are those that the node must be able to enforce.
	Limits Resources `json:"limits,omitzero"`
}

// Prerequisites returns what a node must have to start the program.
func (p *Program) Prerequisites() Prerequisites {
	if len(p.Argv) == 0 {
		return Prerequisites{}
	}
	of := Prerequisites{
		Program: p.Argv[0], Path: p.Env["PATH"], Dir: p.Dir, EnvFile: strings.Join(p.EnvFiles(), "\n"),
		User: p.User, Group: p.Group, Capabilities: p.Capabilities != nil,
	}
	of.Ports = strings.Join(append(p.Listens(), p.Used()...), "\n")
	if len(p.BeforeStart) > 0 {
		of.Hook = p.BeforeStart[0].Argv[0]
	}
	if p.Writes != nil {
		of.Writes = "\n" + strings.Join(p.Writes.List, "\n") // an empty list asks something of the kernel, too
	}
	if p.Resources != nil && p.Resources.Required {
		of.Limits = *p.Resources
	}
	return of
}

// Nowhere is a ChildEvent with Unfit of a child that no other node can start either. So it is a
// crash like any other. Others says so, if there are other nodes; it may be a message.
type Nowhere struct {
	ChildEvent
	Others string `json:"others,omitempty"`
}

func (Nowhere) input() {}

package tree

import "strings"

// This file is about programs that a node cannot even start, because the program, its user or its folder
// is missing.

// Prerequisites are what a node must have to start a process. Programs with equal Prerequisites can
// start on the same nodes. A function has the zero value, and needs a label instead.
type Prerequisites struct {
	Program string `json:"program,omitempty"`
	Path    string `json:"path,omitempty"` // PATH, if the child has one of its own
	Dir     string `json:"dir,omitempty"`
	EnvFile string `json:"env_file,omitempty"` // one per line
	User    string `json:"user,omitempty"`
	Group   string `json:"group,omitempty"`
	// Writes are the folders that the process may change, one per line. They must exist, and the kernel
	// must be able to enforce the restriction.
	Writes string `json:"writes,omitempty"`
	// Capabilities is set if the capabilities of the process are restricted, which only root can do.
	Capabilities bool `json:"capabilities,omitempty"`
	// Ports lists, one per line, the results of Program.Listens and Program.Used. No other program may
	// occupy these ports.
	Ports string `json:"ports,omitempty"`
	// Hook is the first program of before_start.
	Hook string `json:"hook,omitempty"`
	// Files lists the architecture and the digest of each of Program.ShippedFolders, one per line. The node must have
	// the folders for its architecture, or room for them.
	Files string `json:"files,omitempty"`
	// Container is set if the node needs a container runtime. Program, Dir, EnvFile, User, Group and Hook are then
	// inside the image, and Program may be empty. Network is set if the container also needs a network of its own.
	Container bool `json:"container,omitempty"`
	Network   bool `json:"network,omitempty"`
	// HostPaths are the folders and files of the machine that a container mounts, one per line.
	HostPaths string `json:"host_paths,omitempty"`
	// Limits are the resource limits that the node must be able to enforce.
	Limits Resources `json:"limits,omitzero"`
}

// Prerequisites returns what a node must have to start the program.
func (p *Program) Prerequisites() Prerequisites {
	if len(p.Argv) == 0 && p.Container == nil {
		return Prerequisites{}
	}
	of := Prerequisites{
		Path: p.Env["PATH"], Dir: p.Dir, EnvFile: strings.Join(p.EnvFiles(), "\n"),
		User: p.User, Group: p.Group, Capabilities: p.Capabilities != nil, Files: p.filesPrerequisite(),
		Container: p.Container != nil, Network: p.HasOwnNetwork(), HostPaths: strings.Join(p.Container.HostPaths(), "\n"),
	}
	if command := p.Command(); len(command) > 0 {
		of.Program = command[0]
	}
	of.Ports = strings.Join(append(p.Listens(), p.Used()...), "\n")
	if len(p.BeforeStart) > 0 {
		of.Hook = p.BeforeStart[0].Argv[0]
	}
	if p.Writes != nil {
		of.Writes = "\n" + strings.Join(p.Writes.List, "\n") // even an empty list needs support from the kernel
	}
	if p.Resources != nil && p.Resources.Required {
		of.Limits = *p.Resources
	}
	return of
}

// Nowhere is a ChildEvent with Unfit for a child that no other node can start either. It is treated as a
// crash like any other. If the cluster has other nodes, Others explains that they cannot start the
// child; it may be a message.
type Nowhere struct {
	ChildEvent
	Others string `json:"others,omitempty"`
}

func (Nowhere) isInput() {}

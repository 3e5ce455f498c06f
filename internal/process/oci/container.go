package oci

import (
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/tree"
)

// Container says how a program runs from an image. A value is never modified once it is shared. The keeper stores it
// for the next agent, so the field names must not change.
type Container struct {
	// Entrypoint replaces the entry point and the command of the image if SetsEntrypoint is true.
	Entrypoint     []string `json:",omitempty"`
	SetsEntrypoint bool     `json:",omitempty"`
	// Mounts has the shipped files, the volumes and the folders of the machine that the container gets.
	Mounts []Mount `json:",omitempty"`
	// Scratch lists folders that must exist and be writable, but need not outlive the run.
	Scratch []string `json:",omitempty"`
	// EmptyScratch has the paths in Scratch that hide what the image has there.
	EmptyScratch map[string]tree.EmptyFolder `json:",omitempty"`
	// ReadOnly keeps the container from changing its image, outside Scratch and the image's volumes.
	ReadOnly bool `json:",omitempty"`
	// UnsetEnv names variables of the image that the processes do not get.
	UnsetEnv []string `json:",omitempty"`
	// ScratchContent has the shipped folders that are copied into some of the Scratch folders. With a shipped file, the
	// path in Scratch is a copy of that file.
	ScratchContent []Mount `json:",omitempty"`
	HostNetwork    bool    `json:",omitempty"`
	Hostname       string
	// DefaultHostname is the name that follows from the path of the child. If it is empty, that name is Hostname.
	DefaultHostname string `json:",omitempty"`
	// Hosts is the content of /etc/hosts.
	Hosts string `json:",omitempty"`
	// Init starts the program as the child of the node's init program.
	Init bool `json:",omitempty"`
	// SignalsFirst sends the stop signal only to the first process.
	SignalsFirst bool `json:",omitempty"`
	// CapabilitiesForRoot is as in Process.
	CapabilitiesForRoot bool `json:",omitempty"`
	// SecretAccess has the owner and the mode of some files in SecretsPath, by name.
	SecretAccess map[string]tree.FileAccess `json:",omitempty"`
	// Aliases maps further host names to IP addresses or to the paths of children, for the name server.
	Aliases map[string]string `json:",omitempty"`
	// Access says which ports of other trees the container uses.
	Access *netmap.Access `json:",omitempty"`

	// Child is set for a hook, a health check or an exec command. It is the key of the child for which the command runs.
	Child string `json:",omitempty"`
	// Joins says that the command runs in the container of Child. Otherwise it gets a container of its own.
	Joins bool `json:",omitempty"`
}

// Mount is a folder or a file of the machine that appears inside a container.
type Mount struct {
	Source   string
	Path     string
	ReadOnly bool `json:",omitempty"`
	// Subfolder, if set, is the folder inside Source that appears instead of Source.
	Subfolder string `json:",omitempty"`
	// IsVolume is true if Source is the folder of a volume.
	IsVolume bool `json:",omitempty"`
	// NoCopy is as in tree.Volume.
	NoCopy bool `json:",omitempty"`
	// OfMachine is true unless Source is in the node's store.
	OfMachine bool `json:",omitempty"`

	isScratch bool // the node has made Source for this run
}

// ForCommand returns the Container for a command that runs for a child. c may be nil, and then the result is nil too.
func (c *Container) ForCommand(child string, joins bool) *Container {
	if c == nil {
		return nil
	}
	command := *c
	command.Child, command.Joins = child, joins
	command.Entrypoint, command.SetsEntrypoint = nil, true
	command.Init, command.SignalsFirst = false, false
	if joins {
		command.Hosts, command.Aliases, command.Access = "", nil, nil
	}
	return &command
}

// NeedsNetwork reports whether a network must be created for the container. c may be nil.
func (c *Container) NeedsNetwork() bool { return c != nil && !c.HostNetwork && !c.Joins }

// The paths at which a container finds what the node gives it.
const (
	SecretsPath = "/run/secrets"
	NotifyPath  = "/run/selfware/notify"
	InitPath    = "/dev/init"
)

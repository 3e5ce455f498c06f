package simproc

import (
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/tree"
)

// This file has the methods of agent.Processes that the simulation ignores.

// SetStop does nothing: a simulated process keeps the grace of its start.
func (*Table) SetStop(tree.Ref, *tree.Program) {}

// SetPaused does nothing: pauses of health checks are not simulated.
func (*Table) SetPaused(tree.Ref, bool) {}

// SetLogAge does nothing: a simulated process has no log.
func (*Table) SetLogAge(tree.Ref, time.Duration) {}

// SetHosts does nothing: a simulated process has no container.
func (*Table) SetHosts(tree.Ref, string) {}

// UpdateFolders does nothing: a simulated start does not wait for volumes.
func (*Table) UpdateFolders(tree.Ref, *claim.Folders) {}

// Renew does nothing: a simulated process reads no secrets.
func (*Table) Renew(agent.Launch) {}

// Hurry does nothing: a simulated process has no hooks.
func (*Table) Hurry(tree.Ref, time.Duration) {}

// ReloadFiles does nothing: the table watches no files.
func (*Table) ReloadFiles(tree.Ref) {}

// Retain does nothing: the table keeps nothing from one process to the next.
func (*Table) Retain(func(path string) bool) {}

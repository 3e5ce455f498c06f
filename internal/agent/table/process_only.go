package table

import (
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/tree"
)

// This file has the methods of agent.Processes that concern only processes.

// SetLogAge does nothing, because a function has no log of its own.
func (*Table) SetLogAge(tree.Ref, time.Duration) {}

// SetHosts does nothing, because a function has no container.
func (*Table) SetHosts(tree.Ref, string) {}

// UpdateFolders does nothing, because a function has no volumes.
func (*Table) UpdateFolders(tree.Ref, *claim.Folders) {}

// Renew does nothing. A function gets new secrets when it starts again.
func (*Table) Renew(agent.Launch) {}

// Hurry does nothing, because a function has no stop hooks. Config.IsLeaseFailing shortens its grace period.
func (*Table) Hurry(tree.Ref, time.Duration) {}

// ReloadFiles does nothing, because the table watches no files.
func (*Table) ReloadFiles(tree.Ref) {}

// MarkAsleep does nothing, because a function never sleeps.
func (*Table) MarkAsleep(tree.Ref, bool) {}

// Retain does nothing, because the table keeps nothing from one run of a function to the next.
func (*Table) Retain(func(path string) bool) {}

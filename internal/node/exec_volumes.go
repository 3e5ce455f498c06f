package node

import (
	"fmt"
	"slices"
	"sync"

	"github.com/selfware/selfware/internal/wire/claim"
	"github.com/selfware/selfware/internal/wire/execstream"
	"github.com/selfware/selfware/internal/wire/notice"
)

// volumeCommands lists the commands of `exec --new` on this node. Unlike other commands, they do not exit with their
// child, so moves, restores and conversions wait for them. They do not outlive the agent.
type volumeCommands struct {
	mu  sync.Mutex
	all []*volumeCommand
}

// volumeCommand is listed from before its start until it has exited or is closed.
type volumeCommand struct {
	execstream.Process
	list        *volumeCommands
	volumes     []claim.Volume
	description string // guarded by list.mu
}

// trackCommand lists a command and calls start. line is the part of its command line that other users may see.
func (l *volumeCommands) trackCommand(
	line string, volumes []claim.Volume, start func() (execstream.Process, error),
) (execstream.Process, error) {
	c := &volumeCommand{list: l, volumes: volumes, description: "`" + line + "`"}
	l.mu.Lock()
	l.all = append(l.all, c)
	l.mu.Unlock()
	process, err := start()
	if err != nil {
		l.forgetCommand(c)
		return nil, err
	}
	pid := process.PID()
	l.mu.Lock()
	defer l.mu.Unlock()
	c.Process = process
	c.description += fmt.Sprintf(" (process %d)", pid)
	return c, nil
}

func (l *volumeCommands) forgetCommand(c *volumeCommand) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = slices.DeleteFunc(l.all, func(other *volumeCommand) bool { return other == c })
}

// Wait implements execstream.Process. A client that sleeps may keep its connection open long after the exit.
func (c *volumeCommand) Wait() execstream.Exit {
	defer c.list.forgetCommand(c)
	return c.Process.Wait()
}

// Close implements execstream.Process.
func (c *volumeCommand) Close() {
	c.Process.Close()
	c.list.forgetCommand(c)
}

// listNotices returns a notice for each volume of each command, the oldest command first.
func (l *volumeCommands) listNotices() (all []notice.Notice) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.all {
		for _, v := range c.volumes {
			all = append(all, notice.Notice{Kind: notice.VolumeInUse, Subject: v.Name, Detail: c.description})
		}
	}
	return all
}

func (l *volumeCommands) listVolumes() (names []string) {
	for _, n := range l.listNotices() {
		names = append(names, n.Subject)
	}
	return names
}

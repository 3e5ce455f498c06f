package runner

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"syscall"

	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/wire/execstream"
)

// This file runs the commands of `selfware-node exec`. Such a command is a proc of kindProbe: it has no log, no
// note and no events, and a runner of any version that adopts it kills it.

// execSession is a command that Exec has started. It implements execstream.Process.
type execSession struct {
	r        *Runner
	proc     *proc
	terminal *execstream.Terminal // nil = pipes
	// childSpec is set if the command has a new container. Its volumes belong to the user of that child.
	childSpec *Spec

	started chan struct{} // closed when the program is running
	ended   chan struct{} // closed when end is set
	closed  chan struct{} // closed by Close
	end     Event         // the last event of proc

	// Guarded by Runner.mu:
	streams    execStreams // set before the fork
	child      *proc       // nil if the command has a new container
	childEnded bool        // the command was killed because its child has exited
}

// Exec starts a command with the user, folder, environment, secrets and limits of a running child, as for a hook.
// child is the Spec of that child; its Secrets are not used, because the command gets those that the child has.
// Exec returns when the program is running. The command is killed when the child or this process exits. The caller
// must close the result.
//
// With command.NewContainer, the child need not be running. The command gets a container with the Secrets of child, and
// claims the volumes as the child would. So the child cannot run meanwhile, unless all its volumes are shared.
func (r *Runner) Exec(ctx context.Context, child Spec, command execstream.Command) (execstream.Process, error) {
	c, err := r.queueExecCommand(&child, command)
	if err != nil {
		return nil, err
	}
	select {
	case <-c.started:
		return c, nil
	case <-c.ended:
		if c.end.Kind != Failed {
			return c, nil
		}
		err = errors.New(c.end.Err)
	case <-ctx.Done():
		err = ctx.Err()
	case <-r.quit:
		err = ErrClosed
	}
	c.Close()
	return nil, err
}

func (r *Runner) queueExecCommand(child *Spec, command execstream.Command) (*execSession, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	owner := r.byKey[child.Key]
	switch {
	case r.closed:
		return nil, ErrClosed
	case command.NewContainer && child.Container == nil:
		return nil, errors.New("it has no image")
	case command.NewContainer:
		return r.queueExecSession(newContainerSpec(child, command), command, child), nil
	case owner == nil || owner.pid == 0 || owner.hasEnded() || owner.container.runtimeRuns:
		return nil, errors.New("it is not running")
	}
	spec := execSpec(child, command)
	spec.Env = append(spec.Env, envMainPID+"="+owner.pidForCommands())
	if owner.secrets.hasFolder {
		dir, err := r.secretsFolder(owner.key)
		if err != nil {
			return nil, err
		}
		spec.Secrets.Env = r.loadSecretEnv(owner)
		if len(child.Secrets.Files) > 0 {
			spec.Env = append(spec.Env, child.credentialsVariable(dir))
		}
	}
	c := r.queueExecSession(spec, command, nil)
	c.child = owner
	owner.end.execs = append(slices.DeleteFunc(owner.end.execs, (*proc).hasEnded), c.proc)
	return c, nil
}

// queueExecSession queues the process of a command. Under mu.
func (r *Runner) queueExecSession(spec *Spec, command execstream.Command, childSpec *Spec) *execSession {
	// The BootTime keeps the key apart from those of an earlier runner's commands.
	p := newProc(probeKeyPrefix+"exec "+strconv.FormatUint(r.nextID, 10)+" at "+BootTime().String(), spec.Name, spec)
	p.output.exec = &execSession{
		r: r, proc: p, terminal: command.Terminal, childSpec: childSpec,
		started: make(chan struct{}), ended: make(chan struct{}), closed: make(chan struct{}),
	}
	r.registerAndQueue(p)
	return p.output.exec
}

// newContainerSpec returns the Spec that runs a command in a new container of child.
func newContainerSpec(child *Spec, command execstream.Command) *Spec {
	s := execSpec(child, command)
	s.Secrets, s.Exclusive, s.Container = child.Secrets, false, child.Container.ForCommand("", false)
	_, err := oci.FindInit()
	s.Container.Init = err == nil // as process 1, most commands would ignore Ctrl-C
	return s
}

// hasNewContainer reports whether p is a command that has a container of its own.
func (p *proc) hasNewContainer() bool {
	return p.output.exec != nil && p.output.exec.childSpec != nil
}

// execSpec returns the Spec that runs a command like a hook of child, but without secrets.
func execSpec(child *Spec, command execstream.Command) *Spec {
	s := specForCommand(child, command.Argv)
	s.Secrets, s.Container = Secrets{}, child.Container.ForCommand(child.Key, true)
	s.Env, s.followsStart = slices.Clone(s.Env), !command.NewContainer
	if command.User != "" {
		s.User, s.Group = command.User, command.Group
	}
	if t := command.Terminal; t != nil && t.Type != "" {
		s.Env = append(s.Env, "TERM="+t.Type)
	}
	return s
}

// killExecCommands kills the commands that Exec has started for child, which has exited. Under mu.
func (r *Runner) killExecCommands(child *proc) {
	for _, p := range child.end.execs {
		if !p.hasEnded() && !p.stop.requested {
			p.output.exec.childEnded = true
			r.killProc(p)
		}
	}
	child.end.execs = nil
}

// recordEnd stores the last event of the command. Under Runner.mu.
func (c *execSession) recordEnd(end Event) {
	c.end = end
	c.streams.stopWaitingForOutput()
	close(c.ended)
}

// PID implements execstream.Process.
func (c *execSession) PID() int {
	c.r.mu.Lock()
	defer c.r.mu.Unlock()
	return c.proc.pid
}

// Signal implements execstream.Process.
func (c *execSession) Signal(sig syscall.Signal) {
	c.r.mu.Lock()
	defer c.r.mu.Unlock()
	c.r.signalGroup(c.proc, wire.Signal, sig)
}

// Wait implements execstream.Process.
func (c *execSession) Wait() execstream.Exit {
	const signalBase = 128 // as in a shell
	select {
	case <-c.ended:
	case <-c.closed:
		return execstream.Exit{Code: signalBase + int(syscall.SIGKILL), Reason: "its connection has ended"}
	}
	if c.end.Signal == "" {
		return execstream.Exit{Code: c.end.Code}
	}
	c.r.mu.Lock()
	defer c.r.mu.Unlock()
	exit := execstream.Exit{Code: signalBase + int(wire.SignalNumber(c.end.Signal))}
	switch {
	case c.end.Fenced:
		exit.Reason = c.proc.name + " is exclusive, and the lease of its node has expired"
	case c.end.OutOfMemory:
		exit.Reason = c.end.Err
	case c.childEnded, c.wasKilledWithContainer():
		exit.Reason = c.proc.name + " has exited"
	}
	return exit
}

// wasKilledWithContainer reports whether the kernel has killed the command because the first process of its container was
// exiting. The exit of that process is reported only after the exit of the command. Under Runner.mu.
func (c *execSession) wasKilledWithContainer() bool {
	return c.end.Signal == "SIGKILL" && c.child != nil && c.child.isStoppingOrEnded()
}

// Close implements execstream.Process.
func (c *execSession) Close() {
	c.r.mu.Lock()
	defer c.r.mu.Unlock()
	if c.isClosed() {
		return
	}
	close(c.closed)
	if !c.proc.stop.requested {
		c.r.killProc(c.proc)
	}
	c.streams.close()
}

func (c *execSession) isClosed() bool {
	select {
	case <-c.closed:
		return true
	default:
		return false
	}
}

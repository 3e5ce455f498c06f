package agent

import (
	"cmp"
	"context"
	"errors"
	"strconv"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// specRequest asks the goroutine of Run to call build, which may use the agent's state.
type specRequest struct {
	build  func() (runner.Spec, error)
	answer chan specAnswer // capacity 1
}

type specAnswer struct {
	spec runner.Spec
	err  error
}

// RunningSpec returns the Spec of a running child, for runner.Runner.Exec. The Spec is built again from the child's
// order, because an earlier agent may have started the child. Any goroutine may call RunningSpec.
func (a *Agent) RunningSpec(ctx context.Context, ref tree.Ref) (runner.Spec, error) {
	return a.requestSpec(ctx, func() (runner.Spec, error) { return a.buildRunningSpec(ref) })
}

// SpecOfOrder is RunningSpec for a child that is not running, and for which the agent need not have an order.
func (a *Agent) SpecOfOrder(ctx context.Context, in tree.Order, secrets []link.Secret) (runner.Spec, error) {
	o := &order{epoch: in.Epoch, program: in.Program, instance: in.Instance, sharedUses: in.SharedUses, secrets: make(map[string][]byte)}
	for _, s := range secrets {
		o.secrets[s.Name] = s.Value
	}
	return a.requestSpec(ctx, func() (runner.Spec, error) { return a.buildSpecForCommand(in.Ref, o) })
}

func (a *Agent) requestSpec(ctx context.Context, build func() (runner.Spec, error)) (runner.Spec, error) {
	request := specRequest{build, make(chan specAnswer, 1)}
	select {
	case a.specRequests <- request:
		answer := <-request.answer
		return answer.spec, answer.err
	case <-ctx.Done():
		return runner.Spec{}, ctx.Err()
	}
}

func (a *Agent) buildRunningSpec(ref tree.Ref) (runner.Spec, error) {
	e := a.table.children[ref.Path]
	if e == nil || e.findLife(ref.Epoch) == nil {
		return runner.Spec{}, errors.New("it is not running")
	}
	o := e.findOrder(ref.Epoch)
	switch {
	case e.findLife(ref.Epoch).stopping || o != nil && o.halt:
		return runner.Spec{}, errors.New("it is stopping")
	case o == nil || o.program == nil:
		return runner.Spec{}, errors.New("its node has just started, and has no orders from the leader yet; try again in a moment")
	}
	return a.buildSpecForCommand(ref, o)
}

func (a *Agent) buildSpecForCommand(ref tree.Ref, o *order) (runner.Spec, error) {
	values, err := a.cfg.Ports.Variables(ref, o.program)
	if err != nil {
		return runner.Spec{}, err
	}
	if o.program.Container != nil {
		addMissingPortVariables(values, o.program)
	}
	how := newLaunch(ref, o)
	if err := a.expandVariables(o, values, &how); err != nil {
		return runner.Spec{}, err
	}
	return runnerSpecOf(how), nil
}

// addMissingPortVariables sets the variables for the ports of a container that is not running.
func addMissingPortVariables(values tree.Variables, p *tree.Program) {
	for _, port := range p.Ports {
		values[port.Variable()] = cmp.Or(values[port.Variable()], strconv.Itoa(cmp.Or(port.Inside, port.Listen, port.At)))
		if !p.HasPortFromEnv() {
			values[tree.EnvPort] = cmp.Or(values[tree.EnvPort], values[port.Variable()])
		}
	}
}

package agent

import (
	"context"
	"errors"

	"github.com/selfware/selfware/runner"
	"github.com/selfware/selfware/tree"
)

// specRequest asks the goroutine of Run for the result of RunningSpec.
type specRequest struct {
	ref    tree.Ref
	answer chan specAnswer // capacity 1
}

type specAnswer struct {
	spec runner.Spec
	err  error
}

// RunningSpec returns the Spec of a running child, for runner.Runner.Exec. The Spec is built again from the child's
// order, because an earlier agent may have started the child. Any goroutine may call RunningSpec.
func (a *Agent) RunningSpec(ctx context.Context, ref tree.Ref) (runner.Spec, error) {
	request := specRequest{ref, make(chan specAnswer, 1)}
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
	var values tree.Variables
	var err error
	if a.opt.portVariables != nil {
		if values, err = a.opt.portVariables.Variables(ref, o.program); err != nil {
			return runner.Spec{}, err
		}
	}
	how := newLaunch(ref, o)
	if err := a.expandVariables(o, values, &how); err != nil {
		return runner.Spec{}, err
	}
	return runnerSpecOf(how), nil
}

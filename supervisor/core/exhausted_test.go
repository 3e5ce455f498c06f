package core

import (
	"strings"
	"testing"
)

const exhaustibleTree = `t
  g supervisor max=0 on_exhausted=give_up
    a run=1
    b on_exhausted=10s retry_max=1m`

func TestChangeBelowASupervisorThatHasGivenUpStartsIt(t *testing.T) {
	for name, c := range map[string]struct{ old, new, want string }{
		"a program changes":      {"run=1", "run=2", "false"},
		"only retry_max changes": {"retry_max=1m", "retry_max=2m", "true"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlayerAt(t, retryMaxLevel, exhaustibleTree, "boot", "crash t/g/a", "settle")
			p.edit(strings.Replace(exhaustibleTree, c.old, c.new, 1))
			p.expect(c.want, p.tree.nodes.byPath["t/g"].hasGivenUp())
		})
	}
}

func TestWithoutRetryMaxClearsItOnlyInTheCopy(t *testing.T) {
	p := newPlayerAt(t, retryMaxLevel, exhaustibleTree, "start")
	original := p.inspect("t/g/b").Spec()
	cleared := p.tree.withoutRetryMax(original).OnExhausted
	p.expect("10s 0s 1m0s", cleared.RetryAfter, cleared.RetryMax, original.OnExhausted.RetryMax)
}

package core

import (
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about the readiness of running workers, which nodes report. A worker *serves* if it
// is up and ready. Readiness never restarts a worker. It only decides when others may be restarted (admission.go).

// readiness is the last change in the readiness of a life. It is replaced, never modified.
type readiness struct {
	// NotReady is why the readiness check fails. It is empty if the life is ready again.
	NotReady string        `json:"not_ready,omitempty"`
	Since    time.Duration `json:"since"`
	// IsUnhealthy is set if NotReady is why the node is stopping the life (unhealthy.go).
	IsUnhealthy bool `json:"unhealthy,omitempty" level:"7"`
}

// isServing reports whether the life is up and ready.
func (l *life) isServing() bool {
	return l.Phase == tree.PhaseRunning && (l.Readiness == nil || l.Readiness.NotReady == "")
}

// isUnheard reports whether n has a life on a node that is suspect or lost. What the tree knows of that life may be outdated.
func (env *stepEnv) isUnheard(n *node) bool {
	if env.oldRulesLackSuspicion() {
		return false
	}
	return env.unheard[n.life.Node]
}

// waitsForUnheardNode reports whether n has no life now, and can get one only on a node that is lost.
func (env *stepEnv) waitsForUnheardNode(n *node) bool {
	if env.oldRulesLackSuspicion() {
		return false
	}
	return n.life.Node == "" && (n.hasVolumes() || n.spec.Stays) && env.unheard[n.life.Last]
}

// isInService reports whether others may rely on n: it serves, and its node still answers.
func (env *stepEnv) isInService(n *node) bool { return n.life.isServing() && !env.isUnheard(n) }

// servingSince returns the time since which a life that serves has done so without a break.
func (l *life) servingSince() time.Duration {
	if l.Readiness != nil {
		return l.Readiness.Since
	}
	return l.Since
}

// onReadiness records that the running worker n is not ready, or is ready again if notReady is empty.
func (sv *supervision) onReadiness(n *node, notReady string) error {
	l := n.life
	if l.isServing() == (notReady == "") {
		return tree.ErrStale
	}
	l.Readiness = &readiness{NotReady: notReady, Since: sv.at.Time}
	sv.setLife(n, l)
	return nil
}

// ServingSince returns the earliest time since which a worker at or below path has been up and ready. It returns
// false if no worker there is.
func (t *Tree) ServingSince(path string) (since time.Duration, serves bool) {
	if top := t.nodes.byPath[path]; top != nil {
		top.walk(func(n *node) {
			if l := &n.life; n.isWorker() && l.isServing() && (!serves || l.servingSince() < since) {
				since, serves = l.servingSince(), true
			}
		})
	}
	return since, serves
}

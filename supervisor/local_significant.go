package supervisor

import "github.com/selfware/selfware/tree"

// WithAutoShutdown ends the supervisor when significant children (Child.Significant) have ended
// by themselves and for good: AutoAny with the first of them, AutoAll with the last. The other
// children are stopped. Handle.Wait of the outermost supervisor returns nil then. A nested
// supervisor has ended normally: it is finished if it is transient or temporary, and restarts if
// it is permanent, which is the default.
func (b *Builder) WithAutoShutdown(a tree.AutoShutdown) *Builder {
	b.spec.AutoShutdown = a
	return b
}

// onTreeFinished is called when the outermost supervisor ends with its significant children. The tree
// stops all other children, and then the supervisor ends.
func (l *eventLoop) onTreeFinished() { l.closing = true }

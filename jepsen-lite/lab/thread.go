package lab

import (
	"os"
	"os/exec"
	"runtime"

	"github.com/selfware/selfware/jepsen-lite/vswitch"
)

// forkThread is the one OS thread that starts all processes of a lab. The kernel sends the parent-death
// signal when the thread that forked a process exits. With this thread, the nodes die when the tester is
// killed, and not when some other thread exits.
type forkThread struct {
	calls chan func()
	home  *vswitch.Namespace // nil without root
}

func newForkThread() *forkThread {
	t := &forkThread{calls: make(chan func())}
	if os.Getuid() == 0 {
		t.home, _ = vswitch.OpenNamespace(os.Getpid())
	}
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread exits with the goroutine
		for f := range t.calls {
			f()
		}
	}()
	return t
}

// startCommand starts cmd in ns, or in the tester's namespace if ns is nil.
func (t *forkThread) startCommand(cmd *exec.Cmd, ns *vswitch.Namespace) (err error) {
	done := make(chan struct{})
	t.calls <- func() {
		defer close(done)
		if err = dropRaisedPriority(); err != nil {
			return
		}
		if ns == nil {
			err = cmd.Start()
			return
		}
		if err = ns.Enter(); err != nil {
			return
		}
		err = cmd.Start()
		if back := t.home.Enter(); back != nil {
			panic(back) // every later process would be in the wrong network
		}
	}
	<-done
	return err
}

// close makes the thread exit, which kills all nodes that it started.
func (t *forkThread) close() {
	close(t.calls)
	if t.home != nil {
		t.home.Close()
	}
}

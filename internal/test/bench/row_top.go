package bench

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/process/pty"
)

// watchWithTop is the part of row (p) in which `top` shows its first screen while connected to a
// follower.
func (f *fleet) watchWithTop(ctx context.Context, voters []*host, paths []string, alone churn) error {
	person, program, err := pty.Open(132, 50)
	if err != nil {
		return err
	}
	defer person.Close()
	p := &proc{cmd: exec.Command(f.binary, "top", "--api", apiURL(voters[1].Nodes[0].Bind)), done: make(chan struct{})}
	p.cmd.Stdin, p.cmd.Stdout, p.cmd.Stderr, p.cmd.Env = program, program, program, []string{"TERM=xterm"}
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	if err := cmp.Or(p.start(), program.Close()); err != nil {
		return err
	}
	var screen bytes.Buffer
	var reader sync.WaitGroup
	reader.Go(func() { _, _ = screen.ReadFrom(person) }) // fails when top has exited

	err = sleepOrCancel(ctx, time.Second)
	var watched churn
	began := monotonicNow()
	err = cmp.Or(err, watched.measure(ctx, voters[0], voters[1], paths))
	took := monotonicNow() - began
	p.kill()
	reader.Wait()
	if err != nil {
		return err
	}
	if frames := bytes.Count(screen.Bytes(), fmt.Appendf(nil, " of %d up", len(paths))); frames < int(took.Seconds()/2) {
		return fmt.Errorf("top has drawn only %d screens in %v: %.300q", frames, took, screen.Bytes())
	}
	f.addResult(Result{
		Row: "p", What: "top: processor time of its node", Unit: "% of a core", Floor: unwatchedFloor,
		Bare: summarize([]float64{alone.cpu}), Ours: summarize([]float64{watched.cpu}), goal: goal{stat: byMedian, maxRatio: nearFloor},
	})
	return nil
}

package runner

import (
	"context"
	"net"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/network/sockets"
)

func TestProgramThatIgnoresItsPort(t *testing.T) {
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer lis.Close()
	r, p := new(Runner), &proc{pid: os.Getpid()}
	if err := r.waitForListeners(t.Context(), p, []sockets.Port{{Network: "tcp", Number: lis.Addr().(*net.TCPAddr).Port}}); err != nil {
		t.Error(err)
	}
	late, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if err := r.waitForListeners(late, p, []sockets.Port{{Network: "tcp"}}); err == nil || !strings.Contains(err.Error(), "but on 127.0.0.1:") {
		t.Error(err)
	}
}

func TestLongWaitForPortIsExplained(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, p := new(Runner), &proc{pid: os.Getpid()}
		startupFailure := func() string {
			synctest.Wait()
			r.mu.Lock()
			defer r.mu.Unlock()
			var status Process
			p.fillHealthStatus(&status)
			return status.StartupFailure
		}
		ctx, cancel := context.WithTimeout(t.Context(), firstStartupExplanation+2*time.Second)
		defer cancel()
		failed := make(chan error)
		go func() { failed <- r.waitForListeners(ctx, p, []sockets.Port{{Network: "tcp"}}) }()
		atFirst := startupFailure()
		time.Sleep(firstStartupExplanation + time.Second)
		later := startupFailure()
		if err := <-failed; atFirst != "" || !strings.HasPrefix(later, "it does not listen on its port") || startupFailure() != "" {
			t.Errorf("at first %q, later %q, and after the error %q: %q", atFirst, later, err, startupFailure())
		}
	})
}

func TestFirstCheckWaitsForAPortOrItsDelay(t *testing.T) {
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer lis.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ports := []sockets.Port{{Network: "tcp"}, {Network: "tcp", Number: lis.Addr().(*net.TCPAddr).Port}}
	new(Runner).delayFirstCheck(ctx, new(proc), &Spec{Probe: &Probe{Delay: time.Hour, DelayPorts: ports}}, time.Now())
	if ctx.Err() != nil {
		t.Error("a listener has not ended the delay")
	}
	synctest.Test(t, func(t *testing.T) {
		forkedAt := time.Now().Add(-5 * time.Second) // as after an upgrade of the agent
		new(Runner).delayFirstCheck(t.Context(), new(proc), &Spec{Probe: &Probe{Delay: 20 * time.Second}}, forkedAt)
		if got := time.Since(forkedAt); got != 20*time.Second {
			t.Errorf("the first check would run after %v", got)
		}
	})
}

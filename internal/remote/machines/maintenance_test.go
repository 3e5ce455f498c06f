package machines

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/remote/ssh"
)

func TestUpgradeContinues(t *testing.T) {
	var c Cluster
	interruptAtEachStep(t, func(ctx context.Context, f *fakeCluster) error {
		c = f.setUpByHand(3)
		return f.operator.Upgrade(ctx, c, false)
	}, func(t *testing.T, f *fakeCluster) {
		wantSuccess(t, f.operator.Upgrade(t.Context(), c, false))
		f.wantChanges("h2 upload, h2 install, h3 upload, h3 install, h1 upload, h1 install, h2 upgrade")
	})
}

func TestUpgradeWithHold(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		wantSuccess(t, f.operator.Upgrade(t.Context(), f.setUpByHand(1), true))
		f.wantChanges("h1 upload, h1 install")
		wantNoText(t, f.output.String(), "restarted")
	})
}

func TestUpgradeRefusesOldReleases(t *testing.T) {
	for want, prepare := range map[string]func(*fakeCluster){
		"node web3 runs version 0.7":        func(f *fakeCluster) { f.machines[2].build.Level, f.level = 6, 6 },
		"node web1 runs version 0.1 or 0.2": func(f *fakeCluster) { f.machines[0].build.Level, f.level = 0, 0 },
		"the cluster is at level 6":         func(f *fakeCluster) { f.level = 6 },
	} {
		withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
			c := f.setUpByHand(3)
			prepare(f)
			wantText(t, fmt.Sprint(f.operator.Upgrade(t.Context(), c, false)), want, "upgrade --finish")
			f.wantChanges("")
		})
	}
}

func TestRebootContinues(t *testing.T) {
	var c Cluster
	options := RebootOptions{IfNeeded: true, MayPause: true}
	interruptAtEachStep(t, func(ctx context.Context, f *fakeCluster) error {
		c, f.volumes = f.setUpByHand(3), []apitype.Volume{{Name: "shop/files", Node: "web3"}}
		f.machines[0].extraFacts, f.machines[2].extraFacts = "reboot-required=yes", "reboot-required=yes"
		return f.operator.Reboot(ctx, c, options)
	}, func(t *testing.T, f *fakeCluster) {
		wantSuccess(t, f.operator.Reboot(t.Context(), c, options))
		wantText(t, strings.Join(f.changes, ", "), "h3 pause-node, h3 reboot, h3 resume-node, h1 drain", "h1 drain, h1 reboot, h1 undrain")
		for i, boots := range []int{1, 0, 1} {
			if m := f.machines[i]; m.boots != boots || m.drained || m.paused || m.marker != "" {
				t.Errorf("after %q, the machine is %+v", f.changes, m)
			}
		}
		if time.Now().Before(f.protectedAt) {
			t.Error("the command has succeeded before the mirror is protected")
		}
	})
}

// failureCase is a fault, the error that it must cause, and all changes that may happen.
type failureCase struct {
	want, changes string
	fault         func(*fakeCluster)
}

func testFailures(t *testing.T, cases []failureCase, operation func(*Operator, context.Context, Cluster) error) {
	cases = append(cases, failureCase{"node web3 is lost", "", func(f *fakeCluster) { f.machines[2].downUntil = time.Now().Add(time.Hour) }})
	for _, c := range cases {
		t.Run(c.want, func(t *testing.T) {
			withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
				cluster := f.setUpByHand(3)
				c.fault(f)
				wantText(t, fmt.Sprint(operation(f.operator, t.Context(), cluster)), c.want)
				f.wantChanges(c.changes)
			})
		})
	}
}

func TestUpgradeStops(t *testing.T) {
	testFailures(t, []failureCase{
		{"the agent exited", "h2 upload", func(f *fakeCluster) { f.replaceStep("h2 install", errors.New("the agent exited")) }},
		{"does not run the new binary", "h2 upload", func(f *fakeCluster) { f.replaceStep("h2 install", nil) }},
		{"shop/db is not protected", "h2 upload", func(f *fakeCluster) { f.protectedAt = time.Now().Add(time.Hour) }},
		{"skipped web3", "h2 upload, h2 install, h1 upload, h1 install", func(f *fakeCluster) { f.replaceStep("h3 inspect", errUnreachable) }},
		{"reboot of web3 is not finished", "", func(f *fakeCluster) { f.machines[2].drained, f.machines[2].marker = true, "0" }},
	}, func(o *Operator, ctx context.Context, c Cluster) error { return o.Upgrade(ctx, c, false) })
}

const childrenStay = "node web2 is draining, but these children cannot move and keep running there:"

func TestRebootDoesNotPauseAfterAFailedDrain(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		f.replaceStep("h2 drain", errors.New("selfware-node: shop/web failed on web3\n  "+childrenStay))
		wantText(t, fmt.Sprint(f.operator.Reboot(t.Context(), f.setUpByHand(3), RebootOptions{MayPause: true})), "shop/web failed")
		wantText(t, f.output.String(), "those that cannot are down")
		f.wantChanges("")
	})
}

func TestRebootStops(t *testing.T) {
	const first, undone = "h2 drain, h2 reboot, h2 undrain", "h2 drain, h2 undrain"
	testFailures(t, []failureCase{
		{"10m0s (--timeout): the machine is not back", "h2 drain, h2 reboot", func(f *fakeCluster) {
			f.beforeStep("h2 reboot", func() { f.replaceStep("h2 check", errUnreachable) })
		}},
		{"6.8.0-90, lacks DRBD", "h2 packages", func(f *fakeCluster) { f.machines[1].extraFacts = "modules=extra\nloses-drbd=6.8.0-90" }},
		{"has not rebooted", "h2 drain", func(f *fakeCluster) { f.replaceStep("h2 reboot", nil) }},
		{"inhibited", undone, func(f *fakeCluster) { f.replaceStep("h2 reboot", &ssh.Error{Code: 1, Stderr: "inhibited"}) }},
		{"cannot begin: node web2 is draining", "", func(f *fakeCluster) { f.machines[1].drained = true }},
		{"node web3 is draining", undone, func(f *fakeCluster) { f.beforeStep("h2 drain", func() { f.machines[2].drained = true }) }},
		{"shop/files has no mirror", "", func(f *fakeCluster) { f.volumes = []apitype.Volume{{Name: "shop/files", Node: "web1"}} }},
		{"Add --pause", "", func(f *fakeCluster) { f.replaceStep("h2 drain", errors.New("selfware-node: "+childrenStay)) }},
		{"skipped web3", first + ", h1 drain, h1 reboot, h1 undrain", func(f *fakeCluster) { f.replaceStep("h3 inspect", errUnreachable) }},
		{"shop/db is not protected", first, func(f *fakeCluster) {
			f.beforeStep("h2 undrain", func() { f.protectedAt = time.Now().Add(time.Hour) })
		}},
		{"shop/web is not ready again", first, func(f *fakeCluster) {
			f.trees = []apitype.TreeStatus{{Children: []apitype.ChildStatus{{Path: "shop/web", Status: "running"}}}}
			f.beforeStep("h2 reboot", func() { f.trees[0].Children[0].Status = "backoff" })
		}},
	}, func(o *Operator, ctx context.Context, c Cluster) error { return o.Reboot(ctx, c, RebootOptions{}) })
}

func TestSecondRunNamesTheBrokenChild(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		c := f.setUpByHand(3)
		f.trees = []apitype.TreeStatus{{Children: []apitype.ChildStatus{{Path: "shop/web", Status: "running"}, {Path: "shop/old", Status: "stopped"}}}}
		web := &f.trees[0].Children[0]
		f.beforeStep("h2 install", func() { web.Status = "backoff" })
		wantText(t, fmt.Sprint(f.operator.Upgrade(t.Context(), c, false)), "shop/web is not ready again")
		f.operator.Confirm = func() error {
			wantText(t, f.output.String(), "not ready: shop/web (")
			f.output.Reset()
			return nil
		}
		wantText(t, fmt.Sprint(f.operator.Upgrade(t.Context(), c, false)), "upgrade: the level stays on hold")
		wantSuccess(t, f.operator.Reboot(t.Context(), c, RebootOptions{}))
		web.Status = "running"
		web.Budget.Used = 1
		f.intercept = func(string) (bool, error) { web.Since = time.Now(); return false, nil }
		wantText(t, fmt.Sprint(f.operator.Upgrade(t.Context(), c, false)), "shop/web (just restarted)")
		wantNoText(t, fmt.Sprint(f.changes), "upgrade")
		f.beforeStep("h2 inspect", func() { web.Since = time.Now() })
		wantSuccess(t, f.operator.Upgrade(t.Context(), c, false))
		wantText(t, fmt.Sprint(f.changes), "upgrade")
	})
}

func TestRebootStaysBelowTheLimitOfUFW(t *testing.T) {
	withFakeMachines(t, func(t *testing.T, f *fakeCluster) {
		f.operator.PollInterval = 3 * time.Second
		var checks []time.Time
		f.intercept = func(step string) (bool, error) {
			if step == "h1 check" {
				checks = append(checks, time.Now())
			}
			return step == "h1 reboot", nil
		}
		wantText(t, fmt.Sprint(f.operator.Reboot(t.Context(), f.setUpByHand(1), RebootOptions{MayPause: true})), "has not rebooted")
		for i, sixth := range checks[5:] {
			if span := sixth.Sub(checks[i]); span <= 30*time.Second {
				t.Fatalf("six connections within %v", span)
			}
		}
	})
}

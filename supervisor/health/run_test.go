package health

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestWorst(t *testing.T) {
	order := []HealthStatus{Healthy(), Degraded("slow"), Unhealthy("a", Warning), Unhealthy("b", Critical), Unhealthy("c", Fatal)}
	for i, a := range order {
		for j, b := range order {
			if got := Worst(a, b); got != order[max(i, j)] {
				t.Errorf("Worst(%v, %v) is %v", a, b, got)
			}
		}
	}
	if got := Worst(order[2], Unhealthy("first", ""), order[3]); got.Reason != "first" {
		t.Errorf("a status without a severity must count as Critical, and the first must win: got %v", got)
	}
	if !Worst().IsHealthy() {
		t.Errorf("Worst() is %v", Worst())
	}
}

func TestConfigRun(t *testing.T) {
	for _, c := range []struct {
		severity Severity
		took     time.Duration
		want     string // "" if Run returns nil
		isFatal  bool
	}{
		{Warning, 65 * time.Second, "", false},
		{"", 30 * time.Second, "Unhealthy (Critical): gone", false},
		{Fatal, 30 * time.Second, "Unhealthy (Fatal): gone", true},
		{"fatal", 30 * time.Second, "Unhealthy (fatal): gone", true},
	} {
		synctest.Test(t, func(t *testing.T) {
			changes := 0
			config := &Config{
				Check:    Func("db", func(context.Context) error { return errors.New("gone") }),
				Severity: c.severity, OnChange: func(HealthStatus) { changes++ },
			}
			for run := 1; run <= 2; run++ { // each run begins as Healthy
				ctx, cancel := context.WithTimeout(t.Context(), 65*time.Second)
				began := time.Now()
				got, _ := errors.AsType[unhealthyError](config.Run(ctx))
				cancel()
				isRight := got == unhealthyError{} && c.want == "" || got.Error() == c.want
				if !isRight || got.Fatal() != c.isFatal || time.Since(began) != c.took || changes != run {
					t.Errorf("%+v: got %v after %v and %d changes", c, got, time.Since(began), changes)
				}
			}
		})
	}
	if new(Config).Run(t.Context()) == nil {
		t.Error("a Config without a Check runs")
	}
}

func TestConfigRunWaitsForALateCheckOnlyForItsTimeout(t *testing.T) {
	for late, want := range map[time.Duration]time.Duration{1500 * time.Millisecond: 11500 * time.Millisecond, time.Hour: 12 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			config := &Config{Check: Func("db", func(context.Context) error { time.Sleep(late); return nil }), FailureThreshold: 1}
			if err := config.Run(t.Context()); err == nil || time.Since(began) != want {
				t.Errorf("got %v after %v, want an error after %v", err, time.Since(began), want)
			}
			time.Sleep(late)
		})
	}
}

package supervisor

import (
	"testing"
	"time"
)

func TestExponentialBackoffWithoutMaxHasTheDefault(t *testing.T) {
	for base, want := range map[time.Duration][3]time.Duration{
		20 * time.Second: {20 * time.Second, 40 * time.Second, time.Minute},
		time.Hour:        {time.Hour, time.Hour, time.Hour},
	} {
		policy := RestartPolicy{MaxRestarts: 3, MaxSeconds: 24 * time.Hour, Backoff: Backoff{Kind: Exponential, Base: base}}
		sup, err := New("t").WithRestartPolicy(policy).AddChild("a", newDiary().worker("a")).Build()
		if err != nil {
			t.Fatal(err)
		}
		b := sup.Spec().RestartPolicy.Backoff
		if got := [3]time.Duration{b.Duration(0), b.Duration(1), b.Duration(2)}; got != want {
			t.Errorf("with a Base of %v, the delays are %v, want %v", base, got, want)
		}
	}
}

package cluster

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/tree"
)

func TestALimitOfTheStateIsCountedOnce(t *testing.T) {
	inLab(t, func(l *lab) {
		n := l.leaderWithKeys()
		var err error
		before, value := metrics.LimitSecrets.Times(), bytes.Repeat([]byte("x"), tree.MaxSecret)
		for i := 0; err == nil && i <= fsm.MaxSecrets; i++ {
			_, err = n.SetSecret(l.t.Context(), fsm.Command{By: "ann"}, fmt.Sprint("shop/s", i), value)
		}
		if times := metrics.LimitSecrets.Times() - before; times != 1 {
			t.Errorf("counted %d times: %v", times, err)
		}
	})
}

package cluster

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/metrics"
	"github.com/selfware/selfware/tree"
)

func TestALimitOfTheStateIsCountedOnce(t *testing.T) {
	inLab(t, func(l *lab) {
		l.withKeys()
		n := l.three()[0]
		l.until("there are keys", func() (there bool) {
			n.Machine().View(func(v fsm.View) { there = v.Keys().State > 0 })
			return there
		})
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

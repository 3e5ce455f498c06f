package api

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
)

// TestAdminsOvertakeTheLine: however many others wait for their turn, only one is ahead of an administrator.
func TestAdminsOvertakeTheLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		line, classes := newTurnQueue(), newShares(1)
		done, _ := line.waitForTurn(t.Context())
		var order []*share
		for _, sh := range append(slices.Repeat([]*share{classes.limited}, 10), classes.admin) {
			go func() {
				done, _ := line.waitForTurn(context.WithValue(t.Context(), shareKey{}, sh))
				order = append(order, sh)
				done()
			}()
			synctest.Wait()
		}
		done()
		synctest.Wait()
		if place := slices.Index(order, classes.admin); place != 1 {
			t.Errorf("%d others came before the administrator", place)
		}
	})
}

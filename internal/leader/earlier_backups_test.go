package leader

import (
	"context"
	"errors"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestWaitingInstancesOfAPoolShareOneListing(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	// Without a slot, no listing begins.
	leader := &term{ctx: ctx, searches: backupSearches{waiting: make(map[listingKey]*sharedListing)}}
	pool, other := &tree.Backup{To: "/backups"}, &tree.Backup{To: "/elsewhere"}
	first := leader.joinListing("saas/data/acme", pool)
	if leader.joinListing("saas/data/bolt", pool) != first {
		t.Error("two instances of one pool need two runs of restic")
	}
	if leader.joinListing("saas/db", other) == first || leader.joinListing("shop/data/acme", pool) == first {
		t.Error("another repository or another tree gets the listing of the pool")
	}
	cancel()
	leader.wg.Wait()
	<-first.done
	if !errors.Is(first.err, context.Canceled) {
		t.Errorf("after the end of the term, the listing has the error %v", first.err)
	}
}

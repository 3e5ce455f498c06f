package link

import (
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// TestWhatIsAlwaysSent: the value of a secret and the rest of a back-off are not in the digest.
func TestWhatIsAlwaysSent(t *testing.T) {
	full := func() Down {
		return Down{Full: true, Orders: []Order{
			{Program: &tree.Program{Func: "plain"}},
			{Program: &tree.Program{SecretEnv: map[string]string{"KEY": "shop/key"}}},
			{Program: &tree.Program{Func: "later"}, Delay: time.Second},
		}}
	}
	first, again, change := full(), full(), full()
	first.Abridge(nil)
	held := []uint64{first.Orders[0].Digest, first.Orders[1].Digest, first.Orders[2].Digest}
	if again.Abridge(held); len(again.Orders) != 2 || len(again.Kept) != 1 || again.Kept[0] != held[0] {
		t.Errorf("in a new session: %+v", again)
	}
	change.Full = false
	if change.Abridge(held); len(change.Orders) != 3 {
		t.Errorf("later in that session: %+v", change)
	}
}

package drbd

import (
	"os"
	"testing"
	"time"
)

func TestWhenAFreezeIsEnded(t *testing.T) {
	const began = 100
	for name, tt := range map[string]struct{ attended, leaseEnd, want time.Duration }{
		"the lease ends":               {101, 102, 102},
		"a long lease ends":            {110, 116, 116},
		"there is no lease":            {103, 0, 105},
		"the lease has ended earlier":  {103, 90, 105},
		"the agent only renews leases": {101, 140, 131},
	} {
		if got := rescueTime(began*time.Second, tt.attended*time.Second, tt.leaseEnd*time.Second); got != tt.want*time.Second {
			t.Errorf("%s: the rescue is at %v, want %v", name, got, tt.want*time.Second)
		}
	}
}

func TestAnyWriteEndsTheCurrentMark(t *testing.T) {
	d := Device{Dir: t.TempDir()}
	for range 2 {
		if err := os.WriteFile(d.metadataPath(), []byte("x"), 0o600); err != nil || d.IsMarkedCurrent() {
			t.Fatalf("the copy is marked after a write (%v)", err)
		}
		if err := markCurrent(t.Context(), backingDevice{file: d.metadataPath()}); err != nil || !d.IsMarkedCurrent() {
			t.Fatalf("the copy is not marked (%v)", err)
		}
	}
}

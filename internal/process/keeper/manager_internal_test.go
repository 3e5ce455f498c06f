package keeper

import (
	"slices"
	"strconv"
	"testing"
)

// TestManagerThatHangs: what a service manager does not take costs no memory, and it still hears
// all that counts.
func TestManagerThatHangs(t *testing.T) {
	m := &manager{wake: make(chan struct{}, 1)} // nobody sends
	m.notifyReloading()
	for i := range 1000 {
		m.notifyReady()
		m.setStatus(strconv.Itoa(i))
	}
	m.notifyStopping()
	m.notifyReady()
	var got []string
	for _, n := range m.pending[1:] {
		got = append(got, n.name+n.value)
	}
	if want := []string{"READY=1", "STATUS=999", "STOPPING=1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

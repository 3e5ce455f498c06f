package mux

import (
	"errors"
	"testing"

	"github.com/selfware/selfware/internal/base/keys"
)

// Worker nodes fetch files, and can be the home of a volume. The join token is not enough.
func TestWhoReachesAStore(t *testing.T) {
	k, workerKey := newKeyed(t, "server"), made(keys.NewNodeKey())
	worker := keys.WorkerID(workerKey.Public())
	k.state[worker] = &member{key: workerKey}
	for from, to := range map[string]string{"server": worker, worker: "server"} {
		m, addr := k.port(to)
		stores := m.Listener(Store)
		dialer := Dialer{Self: ident(from), TLS: k.tls(k.state[from].key, from)}
		near, err := dialer.DialNode(t.Context(), to, addr, Store)
		if err != nil {
			t.Fatalf("from %s to %s: %v", from, to, err)
		}
		far := made(stores.Accept()).(*Conn)
		if far.Peer() != from || far.ByToken() {
			t.Errorf("%s sees %s, by token: %v", to, far.Peer(), far.ByToken())
		}
		near.Close()
		far.Close()

		newcomer := Dialer{Self: ident("new"), TLS: new(TLS)}
		if _, err := newcomer.DialPurpose(t.Context(), addr, Store); !errors.Is(err, ErrNoService) {
			t.Errorf("with only the token, to %s: %v", to, err)
		}
	}
}

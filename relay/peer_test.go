package relay

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A crowd that one tunnel serves in good time needs no handshakes.
func TestBacklogMakesNoHandshakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, only := &peer{ctx: t.Context(), idle: make(chan *tunnel, 1)}, new(tunnel)
		p.keep(only)
		var clients sync.WaitGroup
		for i := range maxFresh {
			clients.Go(func() {
				if p.tunnel(t.Context()) != only {
					t.Errorf("client %d has dialled", i)
					return
				}
				time.AfterFunc(time.Millisecond, func() { p.keep(only) })
			})
			synctest.Wait()
		}
		clients.Wait()
	})
}

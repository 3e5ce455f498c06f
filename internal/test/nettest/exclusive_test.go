package nettest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/poll"
)

// succession records which runs of an exclusive child its clients have heard.
type succession struct {
	mu     sync.Mutex
	newest greeting
	broken error
}

func (h *succession) read() (greeting, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.newest, h.broken
}

// record takes an answer, and the newest answer that any client had when the question was sent.
func (h *succession) record(client host, answer, known greeting) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if answer.epoch < known.epoch {
		h.broken = fmt.Errorf("P19: %s has heard %+v after another client had heard %+v", client.name, answer, known)
	}
	if answer.epoch > h.newest.epoch {
		h.newest = answer
	}
}

// keepAsking asks on one connection for as long as that works, and then on the next.
func (h *succession) keepAsking(ctx context.Context, client host, address string) {
	var conn net.Conn
	for pace := time.Tick(10 * time.Millisecond); ctx.Err() == nil; <-pace {
		if conn == nil {
			conn, _ = client.withTimeout(shortWait).dial("tcp", address)
			continue
		}
		known, _ := h.read()
		if answer, err := greetAgain(conn, 3*shortWait); err == nil {
			h.record(client, answer, known)
		} else {
			conn.Close()
			conn = nil
		}
	}
}

// TestExclusiveContainerHasNoBackDoor is P13 and P19. The node of an exclusive container is cut off, together with one client.
func TestExclusiveContainerHasNoBackDoor(t *testing.T) {
	needSuite(t)
	runOnSite(t, 3, func(s *site) {
		s.applyWitnesses("shop", "id: db, exclusive: true, nodes: [n3], "+declare, "id: far, nodes: [n1]", "id: near, nodes: [n3]")
		far, near := s.findContainer("shop/far"), s.findContainer("shop/near")
		s.waitForGreeting(far, joinPort("near", undeclaredPort), near)
		s.requireOnlyDeclaredPort(far, near)

		var heard succession
		var clients sync.WaitGroup
		t.Cleanup(clients.Wait)
		for _, client := range []host{far, near} {
			for _, address := range []string{"db:7000", "db:7001", "tasks.db:7000"} {
				clients.Go(func() { heard.keepAsking(t.Context(), client, address) })
			}
		}
		s.waitForRun(&heard, func(g greeting) bool { return g.node == "n3" })
		s.Settled()
		s.runShell(visitor, "ip link set n3 nomaster")
		s.waitForRun(&heard, func(g greeting) bool { return g.node != "n3" })
		s.runShell(visitor, "ip link set n3 master lan")
		s.Settled()
		s.waitUntilRunning("shop")
		s.requireOnlyDeclaredPort(far)
		_, err := heard.read()
		check(t, err)
	})
}

// waitForRun waits until the newest answer is wanted. Meanwhile it checks that shop/db never has two processes.
func (s *site) waitForRun(heard *succession, isWanted func(greeting) bool) {
	s.T.Helper()
	poll.Until(s.T, "an answer of the exclusive container", func() bool {
		newest, err := heard.read()
		check(s.T, err)
		epochs := make(map[string]bool)
		for _, p := range s.Processes() {
			if p.Path == "shop/db" {
				epochs[p.Epoch] = true
			}
		}
		if len(epochs) > 1 {
			s.T.Fatalf("P13: shop/db runs with the epochs %v", epochs)
		}
		return isWanted(newest)
	})
}

func (s *site) requireOnlyDeclaredPort(clients ...host) {
	s.T.Helper()
	db := s.findContainer("shop/db")
	for _, client := range clients {
		s.waitForGreeting(client, joinPort("db", declaredPort), db)
		for _, address := range []string{joinPort("db", undeclaredPort), joinPort(db.addr, declaredPort), joinPort(db.addr, undeclaredPort)} {
			s.requireUnreachable("P19", route{client: client, address: address})
			poll.Wait(s.T, "a refusal at "+address, func() string {
				if _, err := client.withTimeout(shortWait).greet("tcp", address); !errors.Is(err, syscall.ECONNREFUSED) {
					return fmt.Sprint(client.name, " gets ", err)
				}
				return ""
			})
		}
	}
}

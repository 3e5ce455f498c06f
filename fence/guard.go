package fence

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// ErrStale means that a newer run of the child has taken over. A program that gets this error must exit,
// and must not retry.
var ErrStale = errors.New("a newer run of the child has taken over")

// StaleError says which tokens were compared. It wraps ErrStale.
type StaleError struct {
	Token, Newest Token
}

func (e *StaleError) Error() string {
	return fmt.Sprintf("refused the token %v: %v, with %v", e.Token, ErrStale, e.Newest)
}

// Unwrap returns ErrStale.
func (e *StaleError) Unwrap() error { return ErrStale }

// Store stores the greatest token seen so far. Keep it in the same place as the data that it protects.
type Store interface {
	// Load returns the stored token, or the zero Token if there is none yet.
	Load(ctx context.Context) (Token, error)
	// Swap replaces old with next if old is still the stored token, and reports whether it did. The new
	// token must be durable when Swap returns.
	Swap(ctx context.Context, old, next Token) (bool, error)
}

// Guard refuses tokens that are older than the newest one it has seen. It is safe for concurrent
// use, and several guards may use one store.
type Guard struct{ store Store }

// New returns a guard that keeps the newest token in store.
func New(store Store) *Guard { return &Guard{store: store} }

// Check stores the token if it is the newest, and returns a *StaleError if there is a newer token. If
// Check returns nil, the caller must finish its write before any other token can be checked: see
// "Compare and write in one step" in the package comment.
func (g *Guard) Check(ctx context.Context, t Token) error {
	for ctx.Err() == nil {
		newest, err := g.store.Load(ctx)
		switch {
		case err != nil:
			return fmt.Errorf("cannot check a fencing token: %w", err)
		case newest.Newer(t):
			return &StaleError{Token: t, Newest: newest}
		case newest == t:
			return nil
		}
		done, err := g.store.Swap(ctx, newest, t)
		if err != nil {
			return fmt.Errorf("cannot remember a fencing token: %w", err)
		}
		if done {
			return nil
		}
		// Another guard has stored a greater token meanwhile. Tokens only grow, so this loop ends.
	}
	return ctx.Err()
}

// Memory is a Store in memory. The zero value is ready to use. Memory is enough for resources that do
// not outlive the process, such as a server's open connections.
type Memory struct {
	mu     sync.Mutex
	newest Token
}

// Load implements Store.
func (m *Memory) Load(context.Context) (Token, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.newest, nil
}

// Swap implements Store.
func (m *Memory) Swap(_ context.Context, old, next Token) (bool, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.newest != old {
		return false, nil
	}
	m.newest = next
	return true, nil
}

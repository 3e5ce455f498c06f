package web

import (
	"context"
	"reflect"
	"sync"
	"time"

	"github.com/selfware/selfware/tree"
)

// fetchTimeout limits how long a page waits for data from other nodes.
const fetchTimeout = 2 * time.Second

// fetchCache holds data that a frame gets from other nodes. Only the first rendering waits for the data, so that an
// unreachable node does not delay the updates of the rest of the page.
type fetchCache[T any] struct {
	mu       sync.Mutex
	began    time.Time // of the last fetch
	fetching bool
	fetcher  sync.WaitGroup
	value    T
	err      error
}

// get returns the result of the last fetch, and starts another in the background if that result is older than maxAge.
func (c *fetchCache[T]) get(ctx context.Context, maxAge time.Duration, fetch func(context.Context) (T, error)) (T, error) {
	fetchInTime := func() (T, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), fetchTimeout) // other viewers share the result
		defer cancel()
		return fetch(ctx)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.began.IsZero():
		c.value, c.err = fetchInTime()
		c.began = time.Now()
	case !c.fetching && time.Since(c.began) > maxAge-beat/2:
		c.fetching, c.began = true, time.Now()
		c.fetcher.Go(func() {
			value, err := fetchInTime()
			c.mu.Lock()
			defer c.mu.Unlock()
			c.value, c.err, c.fetching = value, err, false
		})
	}
	return c.value, c.err
}

// specCache holds what a frame has computed from tree files. The frame's lock guards it.
type specCache[T any] struct {
	specs []tree.Spec
	value T
}

// get calls compute if the specs have changed. Unchanged specs share their children, so comparing them is quick.
func (c *specCache[T]) get(specs []tree.Spec, compute func() T) T {
	if !reflect.DeepEqual(c.specs, specs) {
		c.specs, c.value = specs, compute()
	}
	return c.value
}

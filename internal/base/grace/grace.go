package grace

import (
	"context"
	"time"
)

// Key is the key of a Limit among the values of a context.
type Key struct{}

// Limit says how long a function may take to return.
type Limit struct {
	// Left returns the remaining time, as far as it is known now.
	Left func() time.Duration
	// Lease ends shortly before the function's lease expires, which may be sooner than Left has said.
	Lease context.Context
}

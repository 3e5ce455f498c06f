package breaker_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/selfware/selfware/supervisor/breaker"
)

// After five failures in a row, the breaker refuses calls for half a minute.
func ExampleCircuitBreaker_Call() {
	b, err := breaker.New(breaker.DefaultConfig())
	if err != nil {
		fmt.Println(err)
		return
	}
	calls := 0
	for range 7 {
		err = b.Call(context.Background(), func(context.Context) error {
			calls++
			return errors.New("no answer")
		})
	}
	fmt.Println(errors.Is(err, breaker.ErrCircuitOpen), b.State())
	m := b.Metrics()
	fmt.Println(calls, "calls were made,", m.Closed.Failure, "failed and", m.Open.Refused, "were refused")
	// Output:
	// true open
	// 5 calls were made, 5 failed and 2 were refused
}

// A Circuit has no clock and no lock. Its caller passes in each result and the time.
func ExampleCircuit_Step() {
	cfg := breaker.DefaultConfig()
	c, _ := breaker.Circuit{}.Step(cfg, breaker.Tripped{}, 0)
	fmt.Println(c.State)
	c, answer := c.Step(cfg, breaker.Asked{ID: 1}, cfg.ResetTimeout)
	fmt.Println(c.State, answer.Admitted)
	c, _ = c.Step(cfg, breaker.Ended{Ticket: answer.Ticket, Outcome: breaker.Failure}, cfg.ResetTimeout)
	fmt.Println(c.State)
	// Output:
	// open
	// half_open true
	// open
}

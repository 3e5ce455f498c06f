package supervisor_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/selfware/selfware/supervisor"
	"github.com/selfware/selfware/supervisor/breaker"
	"github.com/selfware/selfware/supervisor/health"
)

// A component is restarted when its health check has failed three times in a row.
func ExampleChild_check() {
	consumer := supervisor.ComponentFunc(clock)
	ping := func(context.Context) error { return errors.New("the queue does not answer") }
	sup, err := supervisor.New("shop").
		Add(supervisor.Child{
			ID:        "consumer",
			Component: consumer,
			Check:     &health.Config{Check: health.Func("queue", ping), Interval: 5 * time.Second},
		}).
		Build()
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(sup.Run(context.Background()))
}

// A circuit breaker keeps a component from calling a service that is down.
func Example_circuitBreaker() {
	ctx := context.Background()
	sendMail := func(context.Context) error { return errors.New("no answer") }
	mailServer, err := breaker.New(breaker.DefaultConfig())
	if err != nil {
		log.Fatal(err)
	}
	for range 6 {
		err = mailServer.Call(ctx, sendMail)
		if errors.Is(err, breaker.ErrCircuitOpen) {
			fmt.Println("the mail server is down; try again later")
		}
	}
	// Output:
	// the mail server is down; try again later
}

// A goroutine cannot be killed. So the program exits when a component is stuck, and its service manager restarts it.
func Example_exitWhenStuck() {
	sup, err := supervisor.New("shop").
		WithEvents(func(e supervisor.Entry) {
			if e.Event != nil && e.Event.Type == supervisor.EventStuck {
				log.Fatalf("%s is stuck", e.Event.Path)
			}
		}).
		AddChild("clock", supervisor.ComponentFunc(clock)).
		Build()
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(sup.Run(context.Background()))
}

package health_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/selfware/selfware/supervisor/health"
)

// Any function can be a health check. The monitor reports a change when the number of equal
// results in a row reaches the threshold.
func ExampleHealthMonitor() {
	ctx, cancel := context.WithCancel(context.Background())
	asked := 0
	m, err := health.NewMonitor(health.Config{
		Check: health.Func("queue", func(context.Context) error {
			if asked++; asked < 5 {
				return errors.New("312 letters wait")
			}
			return nil
		}),
		Interval: time.Millisecond, FailureThreshold: 3, SuccessThreshold: 2,
		OnChange: func(now health.HealthStatus) {
			fmt.Println(now, "after", asked)
			if now.IsHealthy() {
				cancel()
			}
		},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(m.Run(ctx))
	// Output:
	// Unhealthy (Critical): 312 letters wait after 3
	// Healthy after 6
	// <nil>
}

// A heartbeat is a passive health check. It fails unless the watched code reports in time.
func ExampleHeartbeat() {
	h := health.NewHeartbeat(time.Minute)
	fmt.Println(h.Check(context.Background()))
	h.Beat()
	fmt.Println(h.Check(context.Background()))
	// Output:
	// Unhealthy (Critical): no heartbeat came
	// Healthy
}

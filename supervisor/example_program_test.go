package supervisor_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/selfware/selfware/supervisor"
)

// web accepts jobs. When it is stopped, it first answers the requests in progress.
func web(addr string, jobs chan<- string) supervisor.ComponentFunc {
	return func(ctx context.Context) error {
		l, err := net.Listen("tcp", addr)
		if err != nil {
			return err // the supervisor starts it again
		}
		supervisor.Ready(ctx)
		srv := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			jobs <- r.URL.Path
			fmt.Fprintln(w, "a mail is on its way")
		})}
		failed := make(chan error, 1)
		go func() { failed <- srv.Serve(l) }()
		select {
		case err := <-failed:
			return err
		case <-ctx.Done():
		}
		ctx, cancel := supervisor.WithGrace(ctx)
		defer cancel()
		return srv.Shutdown(ctx)
	}
}

// mail runs the jobs. It is stopped after web, so it can empty the queue before it returns.
func mail(jobs <-chan string) supervisor.ComponentFunc {
	return func(ctx context.Context) error {
		for {
			select {
			case job := <-jobs:
				fmt.Println("mail for", job)
			case <-ctx.Done():
				for len(jobs) > 0 {
					fmt.Println("mail for", <-jobs)
				}
				return nil
			}
		}
	}
}

// clock does something each minute.
func clock(ctx context.Context) error {
	t := time.NewTicker(time.Minute)
	defer t.Stop()
	for {
		select {
		case <-t.C:
			fmt.Println("another minute")
		case <-ctx.Done():
			return nil
		}
	}
}

// One supervisor runs a web server, the consumer of a queue and a ticker. SIGTERM stops them
// gracefully, in reverse order. A second signal ends the program at once.
func Example() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // from then on, a signal ends the program

	const addr = "127.0.71.1:8080"
	jobs := make(chan string, 100)
	sup, err := supervisor.New("shop").
		WithStrategy(supervisor.RestForOne). // each child depends on the children before it
		WithStopTimeout(20*time.Second).
		AddChild("mail", mail(jobs)).
		AddChild("clock", supervisor.ComponentFunc(clock)).
		Add(supervisor.Child{ID: "web", Ready: true, Component: web(addr, jobs)}).
		Build()
	if err != nil {
		fmt.Println(err)
		return
	}
	h, err := sup.Start(ctx) // or sup.Run(ctx), which also waits
	if err != nil {
		fmt.Println(err)
		return
	}
	if err := h.Ready(ctx); err != nil {
		fmt.Println(err)
		return
	}
	if r, err := http.Get("http://" + addr + "/ann"); err == nil {
		r.Body.Close()
	}
	if p, err := os.FindProcess(os.Getpid()); err == nil {
		_ = p.Signal(syscall.SIGTERM) // as systemd or Kubernetes do
	}
	fmt.Println(h.Wait())
	// Output:
	// mail for /ann
	// <nil>
}

package main

import (
	"context"
	"crypto/rand"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"syscall"
	"time"
)

var (
	process = rand.Text()[:6]
	version = os.Getenv("VERSION")
	monitor = http.Client{Transport: &http.Transport{
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("unix", "/opt/shop/monitor")
		},
	}}
)

func main() {
	if os.Args[1] == "check" {
		checkHealth()
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	reportEvent("starts")
	switch os.Args[1] {
	case "web":
		runWeb(ctx)
	case "db":
		runDatabase(ctx)
	case "worker":
		<-ctx.Done()
	case "side":
		if os.Getenv("SIDE") == "fails" {
			log.Fatal("there is no certificate to renew")
		}
		<-ctx.Done()
	case "migrate":
		runMigration(ctx)
	case "console":
		workWhileHeld(ctx, "works")
	}
}

// reportEvent sends an event to the monitor, and reports whether the monitor wants the process to go on working.
func reportEvent(event string) (isHeld bool) {
	resp, err := monitor.PostForm("http://monitor/", url.Values{
		"child": {os.Getenv("SELFWARE_CHILD")}, "node": {os.Getenv("SELFWARE_NODE")},
		"role": {os.Args[1]}, "process": {process}, "version": {version}, "event": {event},
	})
	if err != nil {
		log.Fatal(err)
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusAccepted
}

func workWhileHeld(ctx context.Context, event string) {
	for reportEvent(event) || event == "hangs" {
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			reportEvent("stops")
			log.Fatal("interrupted")
		}
	}
}

func runMigration(ctx context.Context) {
	log.Print("migrating to version ", version)
	if os.Getenv("MIGRATION") == "hangs" {
		workWhileHeld(ctx, "hangs")
	}
	workWhileHeld(ctx, "works")
	if os.Getenv("MIGRATION") == "fails" {
		reportEvent("fails")
		log.Fatal("the migration has a mistake")
	}
	if _, err := askDatabase(http.MethodPut, "schema", nil); err != nil {
		reportEvent("fails")
		log.Fatal(err)
	}
	reportEvent("succeeds")
}

func serveUntilStopped(ctx context.Context, address string) {
	reportEvent("listens")
	server := http.Server{Addr: address}
	stopped := make(chan error)
	context.AfterFunc(ctx, func() {
		reportEvent("stops")
		stopped <- server.Shutdown(context.Background())
	})
	if err := server.ListenAndServe(); err != http.ErrServerClosed {
		log.Fatal(err)
	}
	if err := <-stopped; err != nil {
		log.Fatal(err)
	}
}

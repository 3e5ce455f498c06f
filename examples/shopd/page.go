package main

import (
	"context"
	_ "embed"
	"flag"
	"html/template"
	"io"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"
)

//go:embed page.html
var pageHTML string

// maxAttempts is how often the page tries a request to the api. A request in flight fails when the api
// exits, but the next request waits for the api's replacement.
const maxAttempts = 5

// newPageHandler returns a handler that shows the stats from the api.
func newPageHandler(apiURL string) http.Handler {
	view := template.Must(template.New("page").Parse(pageHTML))
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) {
		s, err := requestStats("GET", apiURL)
		for n := 1; err != nil && n < maxAttempts && r.Context().Err() == nil; n++ {
			s, err = requestStats("GET", apiURL)
		}
		if err != nil {
			http.Error(w, "the api is unreachable: "+err.Error(), http.StatusBadGateway)
			return
		}
		w.Header().Set("Cache-Control", "no-store")
		_ = view.Execute(w, map[string]any{ // fails only if the visitor has disconnected
			"Done": s.Done, "Child": childName("page"), "Node": os.Getenv("SELFWARE_NODE"), "Visitor": r.Header.Get("X-Forwarded-For"),
		})
	})
	return mux
}

func runPage(flags *flag.FlagSet, args []string, out io.Writer) error {
	addr := flags.String("listen", pageAddr, "address to listen on")
	apiAt := flags.String("api", apiAddr, "address of the api")
	if err := parseFlags(flags, args); err != nil {
		return err
	}
	stopped, release := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer release()
	l, err := listenWithRetry(*addr)
	if err != nil {
		return err
	}
	printStartLine(out, "page", "http://"+l.Addr().String()+" over the api at "+*apiAt)
	server := &http.Server{Handler: newPageHandler("http://" + *apiAt), ReadHeaderTimeout: 10 * time.Second}
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(l) }()
	select {
	case err := <-ended:
		return err
	case <-stopped.Done():
		return server.Shutdown(context.Background()) // limited by the child's grace period
	}
}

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

// attempts is how often the page asks the api. A request that is under way ends with the program that
// serves it; the next one waits for that program's successor.
const attempts = 5

// page shows what the api knows.
func page(apiURL string) http.Handler {
	view := template.Must(template.New("page").Parse(pageHTML))
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) {
		s, err := ask("GET", apiURL)
		for n := 1; err != nil && n < attempts && r.Context().Err() == nil; n++ {
			s, err = ask("GET", apiURL)
		}
		if err != nil {
			http.Error(w, "the api is away: "+err.Error(), http.StatusBadGateway)
			return
		}
		w.Header().Set("Cache-Control", "no-store")
		_ = view.Execute(w, map[string]any{ // it fails only if the visitor has left
			"Done": s.Done, "Child": name("page"), "Node": os.Getenv("SELFWARE_NODE"), "Visitor": r.Header.Get("X-Forwarded-For"),
		})
	})
	return mux
}

func runPage(flags *flag.FlagSet, args []string, out io.Writer) error {
	addr := flags.String("listen", pageAddr, "address to listen on")
	apiAt := flags.String("api", apiAddr, "address of the api")
	if err := parse(flags, args); err != nil {
		return err
	}
	stopped, release := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer release()
	l, err := listen(*addr)
	if err != nil {
		return err
	}
	hello(out, "page", "http://"+l.Addr().String()+" over the api at "+*apiAt)
	server := &http.Server{Handler: page("http://" + *apiAt), ReadHeaderTimeout: 10 * time.Second}
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(l) }()
	select {
	case err := <-ended:
		return err
	case <-stopped.Done():
		return server.Shutdown(context.Background()) // the child's grace bounds it
	}
}

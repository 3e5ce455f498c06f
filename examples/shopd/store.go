package main

import (
	"encoding/json"
	"flag"
	"io"
	"net/http"
	"sync"
)

// stats is the whole state of the store.
type stats struct {
	Taken int `json:"taken"` // jobs handed out by this run of the store
	Done  int `json:"done"`
}

// store hands out numbered jobs. It keeps its counts only in memory, so that a restart of the store is
// visible.
type store struct {
	mu sync.Mutex
	stats
}

func (s *store) updateAndReply(w http.ResponseWriter, f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
	writeJSON(w, s.stats)
}

func (s *store) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /stats", func(w http.ResponseWriter, _ *http.Request) { s.updateAndReply(w, func() {}) })
	mux.HandleFunc("POST /take", func(w http.ResponseWriter, _ *http.Request) { s.updateAndReply(w, func() { s.Taken++ }) })
	mux.HandleFunc("POST /done", func(w http.ResponseWriter, _ *http.Request) { s.updateAndReply(w, func() { s.Done++ }) })
	return mux
}

// writeJSON writes v as the response. It ignores errors, since they cannot be reported to the client
// once the response has begun.
func writeJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(v)
}

func runStore(flags *flag.FlagSet, args []string, out io.Writer) error {
	addr := flags.String("listen", storeAddr, "address to listen on")
	if err := parseFlags(flags, args); err != nil {
		return err
	}
	l, err := listenWithRetry(*addr)
	if err != nil {
		return err
	}
	printStartLine(out, "store", "listening on "+l.Addr().String())
	return http.Serve(l, new(store).handler())
}

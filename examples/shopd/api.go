package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"time"
)

// client sends all requests between the parts of the shop. Its timeout is longer than a node holds a
// connection while it waits for a child.
var client = &http.Client{Timeout: 20 * time.Second}

// requestStats sends a request to another part of the shop and returns the stats in the response.
func requestStats(method, url string) (stats, error) {
	var s stats
	req, err := http.NewRequest(method, url, nil)
	if err != nil {
		return s, err
	}
	resp, err := client.Do(req)
	if err != nil {
		return s, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return s, fmt.Errorf("cannot %s %s: %s", method, url, resp.Status)
	}
	err = json.NewDecoder(io.LimitReader(resp.Body, 1<<16)).Decode(&s)
	return s, err
}

// newAPIHandler returns a handler that forwards requests to the store.
func newAPIHandler(storeURL string) http.Handler {
	pass := func(method, path string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			s, err := requestStats(method, storeURL+path)
			if err != nil {
				http.Error(w, "the store is unreachable: "+err.Error(), http.StatusBadGateway)
				return
			}
			writeJSON(w, s)
		}
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", pass("GET", "/stats"))
	mux.HandleFunc("GET /healthz", pass("GET", "/stats"))
	mux.HandleFunc("POST /jobs/take", pass("POST", "/take"))
	mux.HandleFunc("POST /jobs/done", pass("POST", "/done"))
	return mux
}

func runAPI(flags *flag.FlagSet, args []string, out io.Writer) error {
	addr := flags.String("listen", apiAddr, "address to listen on")
	storeAt := flags.String("store", storeAddr, "address of the store")
	if err := parseFlags(flags, args); err != nil {
		return err
	}
	l, err := listenWithRetry(*addr)
	if err != nil {
		return err
	}
	printStartLine(out, "api", "http://"+l.Addr().String()+" over the store at "+*storeAt)
	ended := make(chan error, 1)
	go func() { ended <- http.Serve(l, newAPIHandler("http://"+*storeAt)) }()
	return watchStore("http://"+*storeAt+"/stats", dependencyTimeout, ended)
}

// watchStore polls url. It returns an error when url has not answered for the duration of timeout, or
// when the server has stopped. The process then exits.
func watchStore(url string, timeout time.Duration, ended <-chan error) error {
	tick := time.NewTicker(timeout / 20)
	defer tick.Stop()
	for seen := time.Now(); ; {
		_, err := requestStats("GET", url)
		if err == nil {
			seen = time.Now()
		} else if time.Since(seen) > timeout {
			return fmt.Errorf("cannot go on without the store: %w", err)
		}
		select {
		case err := <-ended:
			return err
		case <-tick.C:
		}
	}
}

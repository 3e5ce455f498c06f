package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"
)

const uploadsFolder folder = "/media"

func runWeb(ctx context.Context) {
	var delay time.Duration
	switch os.Getenv("WEB") {
	case "crashes":
		log.Fatal("this version has a mistake")
	case "hangs":
		delay = time.Hour
	case "slow":
		delay = 4 * time.Second
	}
	select {
	case <-time.After(delay):
	case <-ctx.Done():
		return
	}
	http.HandleFunc("GET /", servePage)
	http.HandleFunc("GET /health", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("PUT /db/{path...}", forwardToDatabase)
	http.HandleFunc("DELETE /db/{path...}", forwardToDatabase)
	uploadsFolder.handleFiles()
	serveUntilStopped(ctx, ":8000")
}

// checkHealth is the health check of web. Like most health checks, it does not notice pages with errors.
func checkHealth() {
	resp, err := http.Get("http://127.0.0.1:8000/health")
	if err != nil {
		log.Fatal(err)
	}
	resp.Body.Close()
}

// servePage answers with everything that this process runs with, and with all the data that it can read.
func servePage(w http.ResponseWriter, _ *http.Request) {
	stored, err := askDatabase(http.MethodGet, "", nil)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	if os.Getenv("WEB") == "errors" {
		http.Error(w, "this page has a mistake", http.StatusInternalServerError)
		return
	}
	secret, _ := os.ReadFile("/run/secrets/key") // the test notices a missing secret
	page := struct {
		Process, Version, Setting, Secret string
		Files                             map[string]string
		Database                          json.RawMessage
	}{process, version, os.Getenv("SETTING"), string(secret), uploadsFolder.readFiles(), stored}
	_ = json.NewEncoder(w).Encode(page) // the visitor may have left
}

func forwardToDatabase(w http.ResponseWriter, r *http.Request) {
	_, err := askDatabase(r.Method, r.PathValue("path"), r.Body)
	reportConflict(w, err)
}

func askDatabase(method, path string, body io.Reader) ([]byte, error) {
	req, err := http.NewRequest(method, "http://db:5432/"+path, body)
	if err != nil {
		return nil, err
	}
	req.Close = true
	client := http.Client{Timeout: time.Minute}
	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the database answers: %s", answer)
	}
	return answer, err
}

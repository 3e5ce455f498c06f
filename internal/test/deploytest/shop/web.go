package main

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

const uploadsFolder = "/media"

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
	http.HandleFunc("PUT /{name...}", storeUpload)
	serveUntilStopped(ctx, ":8000", http.DefaultServeMux)
}

// servePage answers with everything that this process runs with, and with the uploads that it can read.
func servePage(w http.ResponseWriter, _ *http.Request) {
	if err := askDatabase(http.MethodGet); err != nil {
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
		Uploads                           []string
	}{process, version, os.Getenv("SETTING"), string(secret), listUploads()}
	_ = json.NewEncoder(w).Encode(page) // the visitor may have left
}

// listUploads returns the files that have the content of an upload, which is its own name.
func listUploads() (names []string) {
	folder := os.DirFS(uploadsFolder)
	_ = fs.WalkDir(folder, ".", func(name string, _ fs.DirEntry, _ error) error {
		if content, err := fs.ReadFile(folder, name); err == nil && string(content) == name {
			names = append(names, name)
		}
		return nil
	})
	return names
}

func storeUpload(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("name")
	file := filepath.Join(uploadsFolder, name)
	err := os.MkdirAll(filepath.Dir(file), 0o755)
	if err == nil {
		err = os.WriteFile(file, []byte(name), 0o644)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusConflict) // a 5xx status would roll a deploy back
	}
}

func askDatabase(method string) error {
	req, err := http.NewRequest(method, "http://db:5432/", nil)
	if err != nil {
		return err
	}
	req.Close = true
	client := http.Client{Timeout: time.Minute}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New("the database has no schema")
	}
	return nil
}

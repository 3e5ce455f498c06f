package daemontest

import (
	"bytes"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"
)

// repositoryServer keeps a repository of restic in memory. It speaks version 1 of restic's REST protocol.
type repositoryServer struct {
	mu    sync.Mutex
	files map[string][]byte // by the path of their URL
}

// serveRepository starts a repositoryServer outside the site's machines, and returns its address as restic writes it.
func (s *site) serveRepository() string {
	listener, err := net.Listen("tcp", visitor+":0")
	if err != nil {
		s.T.Fatal(err)
	}
	server := &http.Server{Handler: &repositoryServer{files: make(map[string][]byte)}}
	s.T.Cleanup(func() { server.Close() })
	go server.Serve(listener)
	return "rest:http://" + listener.Addr().String() + "/"
}

func (s *repositoryServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	path := r.URL.Path
	s.mu.Lock()
	content, exists := s.files[path]
	switch {
	case path == "/": // restic creates the repository
		exists = true
	case r.Method == http.MethodPost:
		s.files[path], exists = body, true
	case r.Method == http.MethodDelete:
		delete(s.files, path)
	case strings.HasSuffix(path, "/"):
		content, exists = s.listFolderLocked(path), true
	}
	s.mu.Unlock()
	switch {
	case !exists:
		http.NotFound(w, r)
	case r.Method == http.MethodGet || r.Method == http.MethodHead:
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(content))
	}
}

// listFolderLocked returns the names of the files in a folder, as JSON.
func (s *repositoryServer) listFolderLocked(folder string) []byte {
	names := []string{}
	for path := range s.files {
		if name, isInside := strings.CutPrefix(path, folder); isInside {
			names = append(names, name)
		}
	}
	list, _ := json.Marshal(names) // strings always encode
	return list
}

package restserver

import (
	"bytes"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
)

// Fault is how the server fails. No fault changes the files that the server has.
type Fault int

const (
	None         Fault = iota
	Hang               // it never answers
	Slow               // each upload takes slowUpload
	Full               // it refuses data
	Missing            // it finds no file
	Unauthorized       // it refuses the login
	AppendOnly         // it deletes only locks
	Damaged            // it changes a byte of all data that it sends
	LostData           // it finds no data
)

const slowUpload = 30 * time.Second

// Server serves one repository.
type Server struct {
	// Address is written as restic expects it.
	Address string

	mu    sync.Mutex
	fault Fault
	files map[string][]byte // by the path of their URL
}

// Start starts a server on an IP address, until the test ends.
func Start(t testing.TB, ip string) *Server {
	listener, err := net.Listen("tcp", ip+":0")
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{Address: "rest:http://" + listener.Addr().String() + "/", files: make(map[string][]byte)}
	server := &http.Server{Handler: s}
	t.Cleanup(func() { server.Close() })
	go server.Serve(listener)
	return s
}

// Set sets the fault for the next requests.
func (s *Server) Set(fault Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fault = fault
}

// Put writes a file.
func (s *Server) Put(path string, content []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.files[path] = content
}

// Erase deletes all files.
func (s *Server) Erase() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.files)
}

// ServeHTTP answers a request of restic.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	s.mu.Lock()
	fault := s.fault
	s.mu.Unlock()
	isData, isUpload := strings.HasPrefix(r.URL.Path, "/data/"), r.Method == http.MethodPost
	switch {
	case err != nil:
		http.Error(w, err.Error(), http.StatusBadRequest)
	case fault == Hang:
		<-r.Context().Done()
	case fault == Slow && isUpload && !wait.Sleep(r.Context(), slowUpload):
	case fault == Full && isData && isUpload:
		w.WriteHeader(http.StatusInsufficientStorage)
	case fault == LostData && r.URL.Path == "/data/":
		io.WriteString(w, "[]")
	case fault == Missing, fault == LostData && isData:
		http.NotFound(w, r)
	case fault == Unauthorized:
		w.WriteHeader(http.StatusUnauthorized)
	case fault == AppendOnly && r.Method == http.MethodDelete && !strings.HasPrefix(r.URL.Path, "/locks/"):
		w.WriteHeader(http.StatusForbidden)
	default:
		s.serveFile(w, r, body, fault == Damaged && isData)
	}
}

func (s *Server) serveFile(w http.ResponseWriter, r *http.Request, body []byte, isDamaged bool) {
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
	case isDamaged && exists:
		content = append([]byte{^content[0]}, content[1:]...)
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
func (s *Server) listFolderLocked(folder string) []byte {
	names := []string{}
	for path := range s.files {
		if name, isInside := strings.CutPrefix(path, folder); isInside {
			names = append(names, name)
		}
	}
	list, _ := json.Marshal(names) // strings always encode
	return list
}

package witness

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/selfware/selfware/jepsen-lite/history"
)

// valuesDir is a folder next to the tester's socket. It plays the part of storage that all nodes share.
const valuesDir = "values"

// serviceTime is how long a request takes, so that faults hit some requests in flight.
const serviceTime = 5 * time.Millisecond

// registerServer serves a register on $PORT. Each process starts with the value that the newest process
// saved, and answers from memory. It refuses no request: only the relays keep clients away from a
// process that has been replaced.
type registerServer struct {
	file string

	mu    sync.Mutex
	state history.Reply
}

// startRegisterServer starts a server that runs until the process exits.
func startRegisterServer(dir string, born history.Beat) error {
	s := &registerServer{
		file:  filepath.Join(dir, fmt.Sprintf("%020d-%020d.value", born.Generation, born.Epoch)),
		state: history.Reply{Generation: born.Generation, Epoch: born.Epoch},
	}
	var value []byte
	earlier, err := filepath.Glob(filepath.Join(dir, "*.value"))
	if len(earlier) > 0 {
		value, err = os.ReadFile(earlier[len(earlier)-1])
	}
	if err != nil {
		return err
	}
	if _, err := s.handleRequest(history.Request{Kind: history.Write, Value: string(value)}); err != nil {
		return err
	}
	lis, err := net.Listen("tcp", "127.0.0.1:"+os.Getenv("PORT"))
	if err != nil {
		return err
	}
	go func() {
		for conn, err := lis.Accept(); err == nil; conn, err = lis.Accept() {
			go s.serveConn(conn)
		}
	}()
	return nil
}

func (s *registerServer) serveConn(conn net.Conn) {
	defer conn.Close()
	for requests := json.NewDecoder(conn); ; {
		var q history.Request
		if requests.Decode(&q) != nil {
			return
		}
		time.Sleep(serviceTime)
		reply, err := s.handleRequest(q)
		if err != nil || json.NewEncoder(conn).Encode(reply) != nil {
			return
		}
	}
}

func (s *registerServer) handleRequest(q history.Request) (history.Reply, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if q.Kind == history.Write {
		if err := os.WriteFile(s.file+".new", []byte(q.Value), 0o644); err != nil {
			return s.state, err
		}
		if err := os.Rename(s.file+".new", s.file); err != nil {
			return s.state, err
		}
		s.state.Value = q.Value
	}
	s.state.Said = history.Now()
	return s.state, nil
}

// makeValuesDir creates an empty valuesDir in place, in which children of any user may write.
func makeValuesDir(place string) error {
	dir := filepath.Join(place, valuesDir)
	return errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o777), os.Chmod(dir, 0o777))
}

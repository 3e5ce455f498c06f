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

// valuesDir is beside the tester's socket. It stands for a directory that all nodes share.
const valuesDir = "values"

// serviceTime is how long a request takes, so that faults meet some.
const serviceTime = 5 * time.Millisecond

// server is a register on $PORT. Each process begins with the value that the latest one has saved, and answers from
// memory. It refuses nobody: only the relays keep clients from one that has been replaced.
type server struct {
	file string

	mu    sync.Mutex
	state history.Reply
}

// serve starts one, which lasts as long as the process.
func serve(dir string, me history.Beat) error {
	s := &server{
		file:  filepath.Join(dir, fmt.Sprintf("%020d-%020d.value", me.Generation, me.Epoch)),
		state: history.Reply{Generation: me.Generation, Epoch: me.Epoch},
	}
	var value []byte
	earlier, err := filepath.Glob(filepath.Join(dir, "*.value"))
	if len(earlier) > 0 {
		value, err = os.ReadFile(earlier[len(earlier)-1])
	}
	if err != nil {
		return err
	}
	if _, err := s.do(history.Request{Kind: history.Write, Value: string(value)}); err != nil {
		return err
	}
	lis, err := net.Listen("tcp", "127.0.0.1:"+os.Getenv("PORT"))
	if err != nil {
		return err
	}
	go func() {
		for conn, err := lis.Accept(); err == nil; conn, err = lis.Accept() {
			go s.answer(conn)
		}
	}()
	return nil
}

func (s *server) answer(conn net.Conn) {
	defer conn.Close()
	for requests := json.NewDecoder(conn); ; {
		var q history.Request
		if requests.Decode(&q) != nil {
			return
		}
		time.Sleep(serviceTime)
		reply, err := s.do(q)
		if err != nil || json.NewEncoder(conn).Encode(reply) != nil {
			return
		}
	}
}

func (s *server) do(q history.Request) (history.Reply, error) {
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

// makeValuesDir makes an empty one, in which children of any user may write.
func makeValuesDir(place string) error {
	dir := filepath.Join(place, valuesDir)
	return errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o777), os.Chmod(dir, 0o777))
}

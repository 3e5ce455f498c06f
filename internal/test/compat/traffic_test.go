package compat

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/poll"
)

// echoServerArg, as the first argument, makes the test binary a program with a port. The program
// answers each line with the value of $PASSWORD and that line.
const echoServerArg = "echo-server"

func init() {
	if len(os.Args) != 3 || os.Args[1] != echoServerArg {
		return
	}
	listener, err := net.Listen("tcp", os.Args[2])
	for err == nil {
		var conn net.Conn
		if conn, err = listener.Accept(); err == nil {
			go echoLines(conn)
		}
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

func echoLines(conn net.Conn) {
	defer conn.Close()
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		fmt.Fprintln(conn, os.Getenv("PASSWORD"), lines.Text())
	}
}

// requestEcho sends one request on a connection to an echo server, and checks the answer.
func requestEcho(conn net.Conn) error {
	request := fmt.Sprint(time.Now().UnixNano())
	if err := conn.SetDeadline(time.Now().Add(poll.Deadline)); err != nil {
		return err
	}
	if _, err := fmt.Fprintln(conn, request); err != nil {
		return err
	}
	answer, err := bufio.NewReader(conn).ReadString('\n')
	if want := password + " " + request + "\n"; err == nil && answer != want {
		return fmt.Errorf("the answer from %s is %q, want %q", conn.RemoteAddr(), answer, want)
	}
	return err
}

// dialEcho returns a connection on which an echo server has answered once.
func dialEcho(address string) (net.Conn, error) {
	conn, err := net.DialTimeout("tcp", address, poll.Deadline)
	if err != nil {
		return nil, err
	}
	if err := requestEcho(conn); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// target is an address, with a function that sends one request to it and checks the answer.
type target struct {
	address string
	request func() error
}

func echoTargets(addresses []string) (targets []target) {
	for _, address := range addresses {
		targets = append(targets, target{address, func() error {
			conn, err := dialEcho(address)
			if err == nil {
				conn.Close()
			}
			return err
		}})
	}
	return targets
}

// traffic is a client for each of some targets. Each client sends one request after the other,
// on a new connection, and never repeats a request that has failed.
type traffic struct {
	targets  []target
	answered []atomic.Int64 // by the index of the target

	mu     sync.Mutex
	failed []string
}

// startTraffic starts the clients. They stop when the test ends.
func startTraffic(t *testing.T, targets []target) *traffic {
	tr := &traffic{targets: targets, answered: make([]atomic.Int64, len(targets))}
	var clients sync.WaitGroup
	t.Cleanup(clients.Wait)
	for i := range targets {
		clients.Go(func() {
			pace := time.NewTicker(slowInShortForm(20 * time.Millisecond))
			defer pace.Stop()
			for ; t.Context().Err() == nil; <-pace.C {
				tr.request(i)
			}
		})
	}
	return tr
}

func (tr *traffic) request(i int) {
	err := tr.targets[i].request()
	if err == nil {
		tr.answered[i].Add(1)
		return
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.failed = append(tr.failed, fmt.Sprintf("%s %s: %v", time.Now().Format(time.StampMilli), tr.targets[i].address, err))
}

// counts returns how many requests each address has answered.
func (tr *traffic) counts() []int64 {
	counts := make([]int64, len(tr.answered))
	for i := range counts {
		counts[i] = tr.answered[i].Load()
	}
	return counts
}

// err describes the first requests that have failed. It is nil if none has.
func (tr *traffic) err() error {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if len(tr.failed) == 0 {
		return nil
	}
	return fmt.Errorf("%d requests through ports have failed:\n%s", len(tr.failed), strings.Join(tr.failed[:min(len(tr.failed), 10)], "\n"))
}

package e2e

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"
)

// portServerWord makes the test binary a program with a port. To each connection and each datagram it says its
// node and who asks, in a line. Then it sends back what it gets. At SIGTERM it serves those that it has accepted.
const portServerWord = "port-server"

func init() {
	if len(os.Args) != 3 || os.Args[1] != portServerWord {
		return
	}
	greeting := func(from net.Addr) []byte {
		host, _, _ := net.SplitHostPort(from.String())
		return fmt.Appendln(nil, os.Getenv("SELFWARE_NODE"), host)
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	lis, err := net.Listen("tcp", os.Args[2])
	packets, other := net.ListenPacket("udp", os.Args[2])
	if err != nil || other != nil {
		panic(fmt.Sprint(err, other))
	}
	go func() { <-stop; lis.Close() }()
	go func() {
		for buf := make([]byte, 64<<10); ; {
			n, from, _ := packets.ReadFrom(buf)
			packets.WriteTo(append(greeting(from), buf[:n]...), from)
		}
	}()
	var open sync.WaitGroup
	for conn, err := lis.Accept(); err == nil; conn, err = lis.Accept() {
		open.Go(func() {
			defer conn.Close()
			conn.Write(greeting(conn.RemoteAddr()))
			io.Copy(struct{ io.Writer }{conn}, struct{ io.Reader }{conn})
		})
	}
	open.Wait()
	os.Exit(0)
}

// greeted connects to such a program, and returns its first line.
func greeted(addr string) (conn net.Conn, line string, err error) { return greetedOver("tcp", addr) }

func greetedOver(network, addr string) (conn net.Conn, line string, err error) {
	if conn, err = net.Dial(network, addr); err != nil {
		return nil, "", err
	}
	conn.SetDeadline(time.Now().Add(2 * time.Minute))
	if line, err = bufio.NewReader(conn).ReadString('\n'); err != nil {
		conn.Close()
	}
	return conn, strings.TrimSpace(line), err
}

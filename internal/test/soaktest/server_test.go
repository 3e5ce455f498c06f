package soaktest

import (
	"fmt"
	"net"
	"os"
	"os/signal"
	"syscall"
)

// serverArgument makes the test binary the program behind the port.
const serverArgument = "soak-server"

// serveVersion answers each connection with the shipped file "version", and logs it. It returns at SIGTERM.
func serveVersion() error {
	version, err := os.ReadFile("version")
	if err != nil {
		return err
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	listener, err := net.Listen("tcp", "127.0.0.1:"+os.Getenv("PORT"))
	if err != nil {
		return err
	}
	go func() {
		<-stop
		listener.Close()
	}()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return nil
		}
		fmt.Println("connection from", conn.RemoteAddr())
		_, _ = conn.Write(version) // the client counts its failures
		conn.Close()
	}
}

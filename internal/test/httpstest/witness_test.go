package httpstest

import (
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// witnessWord makes the test binary a web application. It ignores graceful shutdown: SIGTERM kills it at once.
const witnessWord = "witness"

// witnessPage opens a WebSocket, and reports what happens to it.
const witnessPage = `<!doctype html><script>
const socket = new WebSocket("wss://" + location.host + "/socket")
const report = what => fetch("/note?" + what, {method: "POST"})
socket.onmessage = () => report("message-over-" + performance.getEntriesByType("navigation")[0].nextHopProtocol)
socket.onclose = () => report("closed")
</script>`

// runWitness serves on $PORT. It keeps its notes in the folder $SHARED, and fails while that folder has the file "outage".
func runWitness() {
	shared, revision := os.Getenv("SHARED"), os.Getenv("REVISION")
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		switch _, err := os.Stat(filepath.Join(shared, "outage")); {
		case err == nil || strings.HasPrefix(revision, "broken"):
			http.Error(w, "cannot connect to the database", http.StatusInternalServerError)
		case r.URL.Path == "/" || r.URL.Path == "/app-"+revision+".js":
			fmt.Fprint(w, revision)
		default:
			http.NotFound(w, r)
		}
	})
	http.HandleFunc("POST /note", func(_ http.ResponseWriter, r *http.Request) {
		f, err := os.OpenFile(filepath.Join(shared, "notes"), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
		if err != nil {
			panic(err)
		}
		fmt.Fprintln(f, r.URL.RawQuery)
		f.Close()
		io.Copy(io.Discard, r.Body)
		<-time.After(150 * time.Millisecond) // longer than the drain of a port without a URL
	})
	http.HandleFunc("/name", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, os.Getenv("SELFWARE_INSTANCE")) })
	http.HandleFunc("/page", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, witnessPage) })
	http.HandleFunc("/socket", serveWebSocket)
	http.HandleFunc("/echo", serveEcho)
	http.HandleFunc("/wait", func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
	much := make([]byte, 160<<10)
	http.HandleFunc("/much", func(w http.ResponseWriter, r *http.Request) { w.Write(much) })
	var handler http.Handler = http.DefaultServeMux
	if backend := os.Getenv("BACKEND"); backend != "" {
		handler = httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: backend})
	}
	panic(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), handler))
}

// serveWebSocket sends a short message five times a second.
func serveWebSocket(w http.ResponseWriter, r *http.Request) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer conn.Close()
	accept := sha1.Sum([]byte(r.Header.Get("Sec-WebSocket-Key") + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"))
	_, err = fmt.Fprintf(conn, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: %s\r\n\r\n",
		base64.StdEncoding.EncodeToString(accept[:]))
	for ; err == nil; _, err = conn.Write([]byte("\x81\x02hi")) {
		<-time.After(200 * time.Millisecond)
	}
}

// serveEcho upgrades a connection, and sends back what it receives.
func serveEcho(w http.ResponseWriter, _ *http.Request) {
	conn, in, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer conn.Close()
	io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: echo\r\nConnection: Upgrade\r\n\r\n")
	for b, err := in.ReadByte(); err == nil; b, err = in.ReadByte() {
		conn.Write([]byte{b})
	}
}

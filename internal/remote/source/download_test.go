package source

import (
	"crypto/sha256"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/remote/download"
	"github.com/selfware/selfware/tree"
)

// serveWith starts a server, and returns a source whose URL has the word "secret" in its user, password and query.
func serveWith(t *testing.T, name string, content []byte, handler http.HandlerFunc) tree.Files {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	address := strings.Replace(server.URL, "://", "://secret-user:secret@", 1) + "/" + name + "?token=secret"
	return tree.Files{URL: address, SHA256: fmt.Sprintf("%x", sha256.Sum256(content))}
}

func serve(t *testing.T, name string, content []byte) tree.Files {
	return serveWith(t, name, content, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", strconv.Itoa(len(content)))
		w.Write(content)
	})
}

func expectDownloadError(t *testing.T, f tree.Files, lim limits, want string) {
	t.Helper()
	_, err := tryOpen(t, f, Options{}, lim)
	expectError(t, err, want)
	if err != nil && (strings.Contains(err.Error(), "secret") || strings.Contains(err.Error(), "\x1b")) {
		t.Errorf("the error shows a secret or a control character: %q", err)
	}
}

func TestDownloadSendsCredentialsOnlyToItsOwnServer(t *testing.T) {
	content := []byte("program")
	mirror := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Referer() != "" || r.Header.Get("Authorization") != "" {
			t.Errorf("the second server got %v", r.Header)
		}
		w.Write(content)
	}))
	defer mirror.Close()
	f := serveWith(t, "v1/my%20api", content, func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "secret" || r.FormValue("token") != "secret" {
			t.Errorf("the first server got %v %v", r.URL, r.Header)
		}
		http.Redirect(w, r, mirror.URL+"/blob", http.StatusFound)
	})
	var progress [2]int64
	s, err := tryOpen(t, f, Options{Progress: func(done, total int64) { progress = [2]int64{done, total} }}, defaultLimits())
	must(t, err)
	expectFiles(t, s, "my api*")
	if progress != [2]int64{7, 7} {
		t.Errorf("the last progress was %v", progress)
	}
}

// Some servers label a .tar.gz with Content-Encoding: gzip. The checksum is still that of the compressed file.
func TestContentEncodingIsNotUndone(t *testing.T) {
	content := gzipped(t, makeTar(t, file("a", "a")))
	f := serveWith(t, "a.tar.gz", content, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Encoding", "gzip")
		w.Write(content)
	})
	s, err := tryOpen(t, f, Options{}, defaultLimits())
	must(t, err)
	expectFiles(t, s, "a")
}

func TestChecksumIsCheckedBeforeUnpacking(t *testing.T) {
	f := serve(t, "a.tar", makeTar(t, file("../a", "a")))
	actual := f.SHA256
	f.SHA256 = strings.Repeat("0", 64)
	expectDownloadError(t, f, defaultLimits(), "has the checksum "+actual+", but the tree file says "+f.SHA256)
	f.SHA256 = ""
	expectDownloadError(t, f, defaultLimits(), "needs its checksum")
}

func TestFailedDownloads(t *testing.T) {
	small := defaultLimits()
	small.maxBytes, small.patience.Pause = 1<<20, 0
	for want, handler := range map[string]http.HandlerFunc{
		"the server answers 404 Not Found": http.NotFound,
		"redirects more than 10 times":     func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, r.RequestURI, http.StatusFound) },
		"redirects to an invalid URL": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", "/%zz?token=secret")
			w.WriteHeader(http.StatusFound)
		},
		"closed before the end of the file": func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Length", "10") },
		"it is larger than 1.0 MiB":         func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Length", "2000000") },
		"download it: it is larger":         func(w http.ResponseWriter, _ *http.Request) { w.Write(make([]byte, 2<<20)) },
		"not valid HTTP": func(w http.ResponseWriter, r *http.Request) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			fmt.Fprintf(conn, "%s\r\n\r\n", r.RequestURI)
			conn.Close()
		},
	} {
		expectDownloadError(t, serveWith(t, "a", nil, handler), small, want)
	}
}

func TestUntrustedCertificateIsRefused(t *testing.T) {
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	expectDownloadError(t, tree.Files{URL: server.URL + "/a?secret", SHA256: "0"}, defaultLimits(), "on Linux name its file in SSL_CERT_FILE")
}

func TestDownloadThatBreaksOffIsResumed(t *testing.T) {
	f := serveWith(t, "api", []byte("program"), func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Range") == "bytes=3-" {
			http.ServeContent(w, r, "", time.Time{}, strings.NewReader("program"))
			return
		}
		w.Header().Set("Content-Length", "7")
		io.WriteString(w, "pro")
	})
	s, err := tryOpen(t, f, Options{}, defaultLimits())
	must(t, err)
	expectFiles(t, s, "api*")
}

func TestServerThatStopsSendingTimesOut(t *testing.T) {
	lim := defaultLimits()
	lim.patience = download.Policy{StallTimeout: 50 * time.Millisecond}
	for _, sendsHeader := range []bool{false, true} {
		f := serveWith(t, "a", nil, func(w http.ResponseWriter, r *http.Request) {
			if sendsHeader {
				http.NewResponseController(w).Flush()
			}
			<-r.Context().Done()
		})
		expectDownloadError(t, f, lim, "the server has sent nothing for")
	}
}

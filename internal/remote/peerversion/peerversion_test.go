package peerversion

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
)

func serveVersion(t *testing.T, answer http.HandlerFunc) string {
	server := httptest.NewServer(answer)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestOnlyOldNodesAreRefused(t *testing.T) {
	answerOfLevel := func(level int) string { return fmt.Sprintf(`{"version":"0.1.0","schema":1,"level":%d}`, level) }
	for body, want := range map[string]string{
		`{"version":"042555e","schema":1}`:       "version 0.1",
		answerOfLevel(release.PreviousLevel - 1): "version " + release.Name(release.PreviousLevel-1),
		answerOfLevel(release.PreviousLevel):     "",
		answerOfLevel(release.Level):             "",
		`{"version":"of another program"}`:       "",
		`<html>`:                                 "",
	} {
		addr := serveVersion(t, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, body) })
		err := Check(t.Context(), new(net.Dialer), []string{addr})
		if _, isTooOld := errors.AsType[*release.TooOldError](err); isTooOld != (want != "") || isTooOld && !strings.Contains(err.Error(), addr+" runs "+want) {
			t.Errorf("%s: got %v, want %q", body, err, want)
		}
	}
}

func TestNodeThatHangsHidesNoOther(t *testing.T) {
	hangs := serveVersion(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	old := serveVersion(t, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, `{"schema":1,"level":3}`) })
	if err := Check(t.Context(), new(net.Dialer), []string{hangs, old}); err == nil || !strings.Contains(err.Error(), old) {
		t.Errorf("got %v", err)
	}
}

func TestAPIAddrs(t *testing.T) {
	if got := APIAddrs([]string{"10.0.0.1:7401", "", "[::1]:81"}); !slices.Equal(got, []string{"10.0.0.1:7402", "[::1]:82"}) {
		t.Errorf("got %q", got)
	}
}

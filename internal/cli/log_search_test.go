package cli

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/fakeapi"
	"github.com/selfware/selfware/tree"
)

// serveScatteredLog answers for a child that runs on n1 and has also written on n2. Its decisions no longer
// name n2, n3 is lost, n4 fails, and n5 has been removed.
func serveScatteredLog(w http.ResponseWriter, r *http.Request) {
	out, query := json.NewEncoder(w), r.URL.Query()
	fail := func(status int, code string) {
		w.WriteHeader(status)
		_ = out.Encode(apitype.Problem{Status: status, Code: code, Detail: code})
	}
	switch {
	case r.URL.Path == "/v1/nodes":
		_ = out.Encode([]apitype.NodeStatus{{Name: "n1"}, {Name: "n2"}, {Name: "n3", Status: "lost"}, {Name: "n4"}})
	case r.URL.Path == "/v1/why" && query.Get("path") == "mill/removed":
		fail(http.StatusNotFound, apitype.CodeNotFound)
	case r.URL.Path == "/v1/why":
		_ = out.Encode(apitype.Why{Child: apitype.ChildStatus{Node: "n1"}, Decisions: []tree.Decision{{Path: "mill/a", Node: "n5"}}})
	case query.Get("node") == "n4":
		fail(http.StatusInternalServerError, apitype.CodeInternal)
	default:
		for _, second := range map[string]string{"": "14", "n1": "14", "n2": "23"}[query.Get("node")] {
			_ = out.Encode(apitype.LogLine{Stream: "stdout", Text: string(second), Time: time.Unix(int64(second), 0)})
		}
	}
}

func TestLogsSearchAllNodes(t *testing.T) {
	t.Parallel()
	srv := fakeapi.NewServer(serveScatteredLog)
	defer srv.Close()
	for _, c := range []struct{ args, out, warning string }{
		{"mill/a --since 1h", "1\n2\n3\n4\n", "could not ask node n3: it is unreachable"},
		{"mill/a --grep . -n 3", "2\n3\n4\n", "could not ask node n4: internal"},
		{"mill/removed --grep .", "1\n2\n3\n4\n", "could not ask node n3"},
		{"mill/a", "1\n4\n", "could not ask node n5: it is no longer in the cluster"},
	} {
		r := runBinary(t, t.TempDir(), "", strings.Fields("logs "+c.args+" --api "+srv.Listener.Addr().String())...)
		if r.code != 0 || r.out != c.out || !strings.Contains(r.err, c.warning) {
			t.Errorf("logs %s: %+v", c.args, r)
		}
	}
}

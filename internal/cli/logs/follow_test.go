package logs

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/fakeapi"
	"github.com/selfware/selfware/tree"
)

// serveRemovedWorker is the API of a cluster in which mill/once has run on n2 since the command began, and is gone again. Its
// second node, n3, is lost.
func serveRemovedWorker(w http.ResponseWriter, r *http.Request) {
	out := json.NewEncoder(w)
	refuse := func(status int, code string) {
		w.WriteHeader(status)
		_ = out.Encode(apitype.Problem{Status: status, Code: code, Detail: code})
	}
	switch {
	case r.URL.Path == "/v1/trees":
		_ = out.Encode([]apitype.TreeStatus{{Name: "mill", Children: []apitype.ChildStatus{{Path: "mill/pending"}}}})
	case r.URL.Path == "/v1/events":
		_ = out.Encode([]apitype.Event{{Index: 4}})
	case r.URL.Path == "/v1/events/stream":
		for i, path := range []string{"other/web", "mill/once"} {
			e, _ := json.Marshal(apitype.Event{Index: uint64(5 + i), Path: path, Node: "n2", At: time.Now(), Decision: &tree.Decision{Epoch: 5}})
			fmt.Fprintf(w, "id: %d.0\ndata: %s\n\n", 5+i, e)
		}
	case r.URL.Path == "/v1/nodes":
		io.WriteString(w, `[{"name": "n2"}, {"name": "n3", "status": "lost"}]`)
	case r.URL.Path == "/v1/why" && r.FormValue("path") == "mill/pending":
		_ = out.Encode(apitype.Why{Decisions: make([]tree.Decision, 1)})
	case r.FormValue("node") == "n2":
		_ = out.Encode(apitype.LogLine{Stream: "stdout", Text: "output of " + r.FormValue("path"), Time: time.Now(), Epoch: 5})
	default:
		refuse(http.StatusNotFound, apitype.CodeNotFound)
	}
}

// cancellingWriter ends the command at its first output.
type cancellingWriter struct {
	strings.Builder
	cancel func()
}

func (w *cancellingWriter) Write(p []byte) (int, error) {
	w.cancel()
	return w.Builder.Write(p)
}

func TestFollowedTreeIncludesAWorkerThatIsGoneAgain(t *testing.T) {
	srv := fakeapi.NewServer(serveRemovedWorker)
	defer srv.Close()
	cl, err := client.New(client.Config{API: srv.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	stdout, stderr := &cancellingWriter{cancel: cancel}, new(strings.Builder)
	c := cli.NewContext(&cli.App{ErrWriter: stderr}, new(flag.FlagSet), nil)
	c.Context = ctx
	opt, output := client.LogOptions{Follow: true, Tail: -1, Details: true}, newBatchedOutput(stdout, cancel)
	_ = logReader{c, cl, opt, newLogPrinter(c, opt, output)}.followLogs([]string{"mill"}, []string{"mill"}) // it ends only with ctx
	if err := output.flush(); err != nil || stdout.String() != "output of mill/once\n" {
		t.Errorf("stdout is %q: %v", stdout.String(), err)
	}
	if want := "warning: lines of mill/once may be missing: could not ask node n3: it is unreachable\n"; stderr.String() != want {
		t.Errorf("stderr is %q, want %q", stderr.String(), want)
	}
}

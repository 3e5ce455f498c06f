package await

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/fakeapi"
	"github.com/selfware/selfware/view"
)

func TestWaitPrintsEachProblemOnce(t *testing.T) {
	files := map[string]string{
		"/v1/trees/shop/spec": "name: shop\nchildren: [{id: a, run: x, uses: {DB: data/db}}, {id: b, image: b, hosts: {mx: mail/mx}}]",
		"/v1/trees/data/spec": "name: data\nafter: net\nchildren: [{id: db, run: x, uses: {SHOP: shop/a}}]",
	}
	server := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/spec") {
			_, _ = w.Write([]byte(files[r.URL.Path]))
			return
		}
		_ = json.NewEncoder(w).Encode(view.Overview{Problems: []view.Problem{
			{ID: "a", Severity: view.Act, Path: "shop/db", Output: []string{"wrong hunter2"}},
			{ID: "b", Severity: view.Watch, Node: "n1", Headline: "n1 is degraded"},
			{ID: "c", Severity: view.Note, Kind: view.Updating, Path: "shop", Cause: "exit code 3"},
			{ID: "d", Severity: view.Act, Path: "blog/web", Node: "n1", Headline: "unrelated"},
			{ID: "e", Severity: view.Watch, Path: "net/vpn", Headline: "no tunnel"},
			{ID: "f", Severity: view.Watch, Path: "mail/mx", Headline: "no mail"},
		}})
	})
	defer server.Close()
	cl, err := client.New(client.Config{API: server.Listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	var out strings.Builder
	s := newWaitProblems(&out, cl, []string{"shop"}, []string{"PW=hunter2"})
	for i, want := range []string{`^.*\n.*n1 is degraded\n$`, `wrong \$\(PW\)\n$`, `^$`, `^.*\n.*\n.*exit code 3\n.*no tunnel\n.*no mail\n$`} {
		out.Reset()
		s.printNew(t.Context(), s.began.Add(time.Duration(i)*10*time.Second))
		if !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("call %d prints %q", i, &out)
		}
	}

	out.Reset()
	s = newWaitProblems(&out, cl, []string{"shop"}, nil)
	for done := range 9 {
		now := s.began.Add(time.Duration(done) * 10 * time.Second)
		s.recordProgress(apitype.TreeStatus{Name: "shop", Rollout: &apitype.Rollout{Status: "updating", Done: done}}, now)
		s.printNew(t.Context(), now)
	}
	if strings.Contains(out.String(), "no tunnel") {
		t.Errorf("an update that advances prints the problems of other trees:\n%s", &out)
	}
}

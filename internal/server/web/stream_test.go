package web_test

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/server/web"
	"github.com/selfware/selfware/internal/test/webtest"
)

func TestViewersShareTheWorkAndGetOnlyChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := webtest.New(t, nil, webtest.Shop, webtest.Pay)
		d, answers := web.New(c), make([]*httptest.ResponseRecorder, 50)
		ctx, cancel := context.WithTimeout(t.Context(), 5500*time.Millisecond)
		defer cancel()
		var viewers sync.WaitGroup
		for i := range answers {
			answers[i] = httptest.NewRecorder()
			who := web.Viewer{Rights: access.Rights{Role: []access.Role{access.View, access.Admin}[i%2]}}
			viewers.Go(func() {
				d.Serve(answers[i], httptest.NewRequestWithContext(ctx, "GET", "/ui/live?page=/ui/", nil), who)
			})
		}
		time.Sleep(2100 * time.Millisecond)
		c.BadConfig()
		viewers.Wait()
		if got := c.Looks.Load(); got != 2*(6+1) {
			t.Errorf("the page was computed %d times; want once a second and once for the change, for each of two roles", got)
		}
		retries := map[string]bool{}
		for i, a := range answers {
			messages, changes := strings.Split(a.Body.String(), "data: "), 0
			retries[messages[0]] = true
			for _, m := range messages[1:] {
				var u web.Update
				if err := json.Unmarshal([]byte(m), &u); err != nil {
					t.Fatal(err)
				}
				changes += min(1, len(u.Blocks))
			}
			if output := strings.Contains(a.Body.String(), "permission denied"); changes != 2 || output != (i%2 == 1) {
				t.Fatalf("viewer %d got %d messages with blocks; the output: %v", i, changes, output)
			}
		}
		if len(retries) < 10 {
			t.Errorf("all would return at once: %v", retries)
		}
	})
}

func TestLocalPagesAreOnlyForTheirOwnSite(t *testing.T) {
	node := webtest.New(t, nil, webtest.Shop).Serve(webtest.Operator)
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go web.ServeLocal(t.Context(), lis, web.Proxy(func(r *http.Request) (*http.Response, error) { return http.Get(node + r.URL.RequestURI()) }))
	base := "http://" + lis.Addr().String()
	fetch(t, base+"/ui/", nil, "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Dest", "document").says(http.StatusOK, "All right")
	fetch(t, base+"/ui/", nil, "Sec-Fetch-Site", "same-site", "Sec-Fetch-Dest", "script").says(http.StatusForbidden)
	fetch(t, base+"/ui/", nil, "Host", "other.example").says(http.StatusForbidden)
	fetch(t, base+"/ui/", nil, "Via", "1.1 proxy").says(http.StatusForbidden)
	fetch(t, base+"/ui/do/stop", url.Values{}, "Origin", "http://127.0.0.1:1").says(http.StatusForbidden)
	fetch(t, base+"/v1/status", nil).says(http.StatusForbidden)
	for _, query := range []string{"", "page=/v1/status", strings.Repeat("page=/ui/&", 17)} {
		fetch(t, base+"/ui/live?"+query, nil).says(http.StatusBadRequest)
	}
}

package proxy

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/internal/base/site"
)

func TestErasureTakesOnlyTheRequestsOfItsInstance(t *testing.T) {
	route := routeTo("shop/t", "http://"+site.NameVariable+".saas.test")
	route.Allow = []string{"10.0.0.0/8"}
	s := startServer(t, site.Table{Routes: []site.Route{route}})
	const start = "2020-01-01T00:00:00Z 10.0.0.1 GET acme.saas.test "
	earlier := start + "/secret-without-epoch shop/t/acme 200 1 1\n" + start + "/kept shop/t/acme2 200 1 1 5\n" +
		start + "/secret-cut-off shop/t/acme 20" + start + "/joined shop/web 200 1 1 99\n" + start + "/secret-earlier shop/t/arco 200 1 1 19\n"
	if err := os.WriteFile(s.log.file+earlierSuffix, []byte(earlier), 0o600); err != nil {
		t.Fatal(err)
	}
	// The present instance of acme is erased. arco has signed up again after its erasure.
	erasure := Erasure{"shop/t/acme": testEpoch + 1, "shop/t/arco": testEpoch}
	const rounds = 20
	sendRequests := func() {
		for i := range rounds {
			from := []string{"10.0.0.1", "192.0.2.1"}[i%2] // the second address reaches no instance
			send(s, from, "GET /secret HTTP/1.1|Host: acme.saas.test")
			send(s, from, fmt.Sprintf("GET /kept-%d HTTP/1.1|Host: arco.saas.test", i))
		}
	}
	sendRequests()
	var wg sync.WaitGroup
	wg.Go(sendRequests)
	s.StopLogging(erasure)
	if err := EraseRequests(s.log.file, erasure); err != nil {
		t.Error(err)
	}
	wg.Wait()
	sendRequests()

	if found := s.log.search(&site.LogQuery{Path: "shop", Last: MaxLogLines}); len(found) != 3*rounds+1 {
		t.Errorf("P45: %d requests are left, want %d", len(found), 3*rounds+1)
	}
	for _, name := range []string{s.log.file, s.log.file + earlierSuffix} {
		if text, err := os.ReadFile(name); err != nil || strings.Contains(string(text), "secret") {
			t.Errorf("P45: %s has erased requests (%v):\n%s", name, err, text)
		}
	}
}

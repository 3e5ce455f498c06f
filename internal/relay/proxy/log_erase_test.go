package proxy

import (
	"fmt"
	"os"
	"path/filepath"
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

func TestErasureAllocatesNothingForOtherLines(t *testing.T) {
	const lines = 5000
	const other = "2020-01-01T00:00:00Z 10.0.0.1 GET bolt.saas.test /shop/t/acme shop/t/bolt 200 1 1 5\n"
	file := filepath.Join(t.TempDir(), "requests.log")
	long := strings.Repeat("x", 1<<20) + " shop/t/acme 200"
	const unfinished = "2020-01-01T00:00:00Z 10.0.0.1 GET acme.saas.test / shop/t/acme 2"
	for _, erasure := range []Erasure{{"shop/t/acme": 9}, {"shop/t/acme": 9, "blog/t/acme": 9}} {
		if err := os.WriteFile(file, []byte(strings.Repeat(other, lines)+long+"\n"+unfinished), 0o600); err != nil {
			t.Fatal(err)
		}
		var err error
		if allocations := testing.AllocsPerRun(1, func() { err = EraseRequests(file, erasure) }); err != nil || allocations > lines/10 {
			t.Errorf("%v: %.0f allocations for %d lines (%v)", erasure, allocations, lines, err)
		}
		want := strings.Repeat(other, lines) + strings.Repeat(" ", len(long)) + "\n" + unfinished
		if got, err := os.ReadFile(file); err != nil || string(got) != want {
			t.Errorf("P45: %v must blank only the long line (%v)", erasure, err)
		}
	}
}

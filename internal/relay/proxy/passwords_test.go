package proxy

import (
	"encoding/base64"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay/share"
)

func TestPortAsksForPassword(t *testing.T) {
	table := site.Table{Routes: []site.Route{routeTo("shop/web", "http://shop.test"), routeTo("shop/admin", "http://shop.test/admin"), routeTo("shop/admin", "https://shop.test/safe")}}
	table.Routes[1].BasicAuth, table.Routes[2].BasicAuth = "shop/users", "shop/users"
	s := startServer(t, table)
	setPassword := func(password string) {
		hash, _ := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
		s.SetSites(&table, map[string]site.KeyPair{"shop/users": append([]byte("staff:"), hash...)})
	}
	expect := func(path, login, want string) {
		t.Helper()
		request := "GET " + path + " HTTP/1.1|Host: shop.test|X-Forwarded-User: root|Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte(login))
		expectParts(t, path+" as "+login, send(s, "192.0.2.1", request), want)
	}
	expect("/admin", "staff:old", "503 Service")
	setPassword("old")
	expect("/admin", "staff:old", "200 OK|X-Forwarded-User: staff\r|!root|!Authorization")
	for _, login := range []string{"", "staff:", "staff:other", "other:old"} {
		expect("/admin", login, `401 Unauthorized|Basic realm="shop.test/admin"`)
	}
	expect("/ADMIN;x", "", "401 Unauthorized")
	expect("/safe", "", "308 Permanent")
	expect("/SAFE", "", "308 Permanent")
	expect("/", "staff:other", "200 OK|Authorization|!root")
	setPassword("new")
	expect("/admin", "staff:old", "401 Unauthorized")
	expect("/admin", "staff:new", "200 OK")
	s.passwords.runInTurn(t.Context(), share.Holder{}, func() { expect("/admin", "staff:new", "200 OK") }) // it needs no turn
}

func TestGuessingStarvesNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const checkTime = 100 * time.Millisecond
		var q passwordQueue
		var checks atomic.Int64
		ask := func(site string, client byte) bool {
			holder := share.Holder{Site: site, Client: share.ClientOf(netip.AddrFrom4([4]byte{192, 0, 2, client}))}
			return q.runInTurn(t.Context(), holder, func() { checks.Add(1); <-time.After(checkTime) })
		}
		var guessing sync.WaitGroup
		for i := range 1000 {
			guessing.Go(func() { ask("shop", byte(i%2)) })
		}
		began := time.Now()
		pass(0)
		if !ask("shop", 9) || !ask("blog", 9) || time.Since(began) > time.Second {
			t.Errorf("other users have waited for %v", time.Since(began))
		}
		guessing.Wait()
		if busy := time.Duration(checks.Load()-1) * checkTime; busy > maxPasswordWait/4 || time.Since(began) > maxPasswordWait+checkTime {
			t.Errorf("the checks have taken %v of %v", busy, time.Since(began))
		}
	})
}

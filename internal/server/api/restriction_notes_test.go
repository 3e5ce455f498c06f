package api

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/wire/applynote"
)

func TestPasswordsWithoutHTTPSAreNamed(t *testing.T) {
	root := site.Route{Secure: true, Host: "shop.test"}
	admin := site.URL{Secure: true, Host: "shop.test", Path: "/admin"}
	withPassword := site.Route{URL: admin, BasicAuth: "shop/users"}
	plain := site.Route{Host: "shop.test", BasicAuth: "shop/users"}
	for _, c := range []struct {
		current, next []site.Route
		want          string
	}{
		{[]site.Route{root, withPassword}, []site.Route{withPassword, root}, ""},
		{nil, []site.Route{plain}, "the passwords for shop.test travel unencrypted, because its url has http://"},
		{[]site.Route{plain}, []site.Route{plain}, ""},
	} {
		if got := strings.Join(applynote.Texts(listPlainPasswords(c.current, c.next)), "; "); got != c.want {
			t.Errorf("from %v to %v: got %q, want %q", c.current, c.next, got, c.want)
		}
	}
}

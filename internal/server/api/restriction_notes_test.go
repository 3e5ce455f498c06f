package api

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/model/applynote"
)

func TestOpenedURLsAreNamed(t *testing.T) {
	root := site.Route{Secure: true, Host: "shop.test"}
	admin := site.URL{Secure: true, Host: "shop.test", Path: "/admin"}
	withPassword, withAllow := site.Route{URL: admin, BasicAuth: "shop/users"}, site.Route{URL: admin, Allow: []string{"10.0.0.1"}}
	plain := site.Route{Host: "shop.test", BasicAuth: "shop/users"}
	for _, c := range []struct {
		current, next []site.Route
		want          string
	}{
		{[]site.Route{root, withPassword}, []site.Route{withPassword, root}, ""},
		{[]site.Route{root, withPassword}, nil, ""},
		{[]site.Route{root, withPassword}, []site.Route{root}, "shop.test/admin no longer asks for a password"},
		{[]site.Route{withAllow}, []site.Route{withPassword}, "shop.test/admin is no longer restricted to the addresses in allow"},
		{nil, []site.Route{plain}, "the passwords for shop.test travel unencrypted, because its url has http://"},
		{[]site.Route{plain}, []site.Route{plain}, ""},
	} {
		if got := strings.Join(applynote.Texts(compareRestrictions(c.current, c.next)), "; "); got != c.want {
			t.Errorf("from %v to %v: got %q, want %q", c.current, c.next, got, c.want)
		}
	}
}

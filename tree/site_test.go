package tree

import (
	"reflect"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/base/site"
)

func TestValidateSites(t *testing.T) {
	const badPort, badSecret = `the settings of its port "http"`, "does not belong to this tree"
	for name, c := range map[string]struct {
		want   string
		change func(*ChildSpec, *Site)
	}{
		"one URL": {"", func(*ChildSpec, *Site) {}},
		"all keys": {"", func(_ *ChildSpec, s *Site) {
			s.RedirectFrom, s.Certificate, s.Allow = []string{"www.a.test"}, "shop/tls", slices.Repeat([]string{"10.0.0.0/8"}, site.MaxListed)
		}},
		"no URL":          {badPort, func(_ *ChildSpec, s *Site) { s.URLs = nil }},
		"bad URL":         {badPort, func(_ *ChildSpec, s *Site) { s.URLs = []string{"http://"} }},
		"URL in capitals": {badPort, func(_ *ChildSpec, s *Site) { s.URLs = []string{"http://A.test"} }},
		"empty host":      {badPort, func(_ *ChildSpec, s *Site) { s.RedirectFrom = []string{""} }},
		"capital host":    {badPort, func(_ *ChildSpec, s *Site) { s.RedirectFrom = []string{"B.test"} }},
		"bad network":     {badPort, func(_ *ChildSpec, s *Site) { s.Allow = []string{"lan"} }},
		"long list":       {badPort, func(_ *ChildSpec, s *Site) { s.Allow = slices.Repeat([]string{"10.0.0.1"}, site.MaxListed+1) }},
		"no ports":        {badPort, func(c *ChildSpec, _ *Site) { c.Program.Ports = nil }},
		"another port":    {badPort, func(c *ChildSpec, _ *Site) { c.Program.Ports[0].Name = "admin" }},
		"proxy":           {badPort, func(c *ChildSpec, _ *Site) { c.Program.Ports[0].Proxy = true }},
		"each":            {badPort, func(c *ChildSpec, _ *Site) { c.Program.Ports[0].Each = true }},
		"UDP":             {badPort, func(c *ChildSpec, _ *Site) { c.Program.Ports[0].Protocol = ProtocolUDP }},
		"bad secret":      {badSecret, func(_ *ChildSpec, s *Site) { s.Certificate = "shop/a b" }},
		"foreign users":   {badSecret, func(_ *ChildSpec, s *Site) { s.BasicAuth = "blog/users" }},
		"negative time":   {badPort, func(_ *ChildSpec, s *Site) { s.ResponseTimeout = -1 }},
		"foreign secret":  {badSecret, func(_ *ChildSpec, s *Site) { s.Certificate = "blog/tls" }},
	} {
		t.Run(name, func(t *testing.T) {
			checkWorker(t, c.want, func(w *ChildSpec) {
				w.Program.Ports, w.Sites = []Port{{Name: "http", At: 8000}}, []Site{{Port: "http", URLs: []string{"https://a.test"}}}
				c.change(w, &w.Sites[0])
			})
		})
	}
}

func TestRoutesOfASpec(t *testing.T) {
	s := nestedSpec(ChildSpec{ID: "web", Sites: []Site{
		{Port: "http", URLs: []string{"https://a.test/shop", "http://b.test"}, RedirectFrom: []string{"c.test", "d.test"}},
		{Port: "none", RedirectFrom: []string{"e.test"}},
	}})
	const address, first = "shop/inner/web:http", "https://a.test/shop"
	want := []site.Route{
		{Secure: true, Host: "a.test", Path: "/shop", Address: address},
		{Host: "b.test", Address: address},
		{Secure: true, Host: "c.test", Address: address, RedirectTo: first},
		{Secure: true, Host: "d.test", Address: address, RedirectTo: first},
	}
	if got := s.Routes(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestValidateMaxErrors(t *testing.T) {
	for limit, want := range map[int]string{NoErrorLimit - 1: "max_errors", NoErrorLimit: "", 99: "", 100: "max_errors"} {
		s := good()
		s.Update = &UpdatePolicy{Parallel: 1, Deadline: DefaultUpdateTime, MaxErrors: limit}
		checkSpec(t, s, want)
	}
}

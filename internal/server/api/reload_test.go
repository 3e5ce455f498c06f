package api_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/spec"
)

const hooked = `name: shop
children:
  - {id: web, run: ./web, reload: SIGHUP, replicas: 3}
  - {id: web2, run: ./web, before_start: [{run: ./a, timeout: 5s}, {run: ./b}], before_stop: {run: ./c, timeout: 2s}}
`

// TestReloadGoesToTheNodeOfTheChild: any node can be asked, and the one with the child reloads it, once.
func TestReloadGoesToTheNodeOfTheChild(t *testing.T) {
	var reloads atomic.Int32
	w := newWorld(t, 3, func(c *setup) {
		c.Reload = func(_ context.Context, path string) (string, error) {
			if reloads.Add(1); path == "shop/web/2" {
				return "", errors.New("bad line")
			}
			return "done", nil
		}
	})
	c := w.nodes[0].client(t)
	must(c.Apply(t.Context(), "shop", hooked, "ann"))(t)
	w.start("shop/web/1", w.nodes[1], 41)
	w.start("shop/web/2", w.nodes[0], 42)
	want := []apitype.Reloadable{{Path: "shop/web/1", Runs: true}, {Path: "shop/web/2", Runs: true}, {Path: "shop/web/3"}}
	if got := must(c.Reloadable(t.Context(), "shop"))(t); !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
	for _, m := range w.nodes {
		if got := must(m.client(t).Reload(t.Context(), "shop/web/1"))(t); got.Message != "shop/web/1 is reloaded on n2: done" {
			t.Errorf("got %q", got.Message)
		}
	}
	for _, a := range []struct{ path, code, say string }{
		{"shop/web/2", apitype.CodeRefused, "cannot reload shop/web/2: bad line"},
		{"shop/web/3", apitype.CodeRefused, "it does not run"},
		{"shop/web2", apitype.CodeRefused, "does not say how"},
		{"shop/web", apitype.CodeBadRequest, "is a supervisor"},
		{"shop/none", apitype.CodeNotFound, "shop/none"},
	} {
		_, err := w.nodes[2].client(t).Reload(t.Context(), a.path)
		wantCode(t, err, a.code, a.say)
	}
	if n := reloads.Load(); n != 4 {
		t.Errorf("%d reloads", n)
	}
}

func TestExplainCountsHooks(t *testing.T) {
	all := must(api.Explain("lan", must(spec.Parse("shop.yaml", []byte(hooked)))(t), "shop"))(t).Children
	plain, with := all[0], all[3]
	if more := with.Gaps[0].Longest - plain.Gaps[0].Longest; more.Seconds() != 65 || with.Gaps[4].Longest != 0 {
		t.Errorf("%v more, in %+v", more, with.Gaps)
	}
	if !strings.HasSuffix(with.Note, "a stop may take 12s with its hooks") || plain.Note != "" {
		t.Errorf("notes: %q, %q", with.Note, plain.Note)
	}
}

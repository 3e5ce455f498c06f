package api_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/server/api"
)

func TestLimitsOfWorkerTokens(t *testing.T) {
	w := closedWorld(t, 1)
	for _, tt := range []struct {
		labels, size int
		key          string
		ok           bool
	}{{32, 256, "k", true}, {33, 8, "k", false}, {1, 257, "k", false}, {1, 32, "selfware:", false}} {
		terms := apitype.WorkerTerms{Labels: map[string]string{}}
		for i := range tt.labels {
			key := fmt.Sprint(tt.key, i)
			terms.Labels[key] = strings.Repeat("v", tt.size-len(key))
		}
		res := w.nodes[0].getAsRoot(t, "POST", "/v1/worker-tokens", string(must(json.Marshal(terms))(t)))
		if body := read(t, res); strings.Contains(body, "sw2-") != tt.ok {
			t.Errorf("%+v: %d %.200s", tt, res.StatusCode, body)
		}
	}
}

// authors are keys that note who changes them.
type authors struct {
	api.Keys
	by chan string
}

func (a authors) Rotate(_ context.Context, by string) error          { a.by <- by; return nil }
func (a authors) SetLock(_ context.Context, _ bool, by string) error { a.by <- by; return nil }
func (a authors) SetRecovery(_ context.Context, _ []byte, _ bool, by string) error {
	a.by <- by
	return nil
}

// TestNobodyChangesKeysUnderAnotherName, nor secrets.
func TestNobodyChangesKeysUnderAnotherName(t *testing.T) {
	a := authors{by: make(chan string, 1)}
	w := closedWorld(t, 1, func(c *setup) {
		c.Keys = a
		c.SetSecret = func(_ context.Context, cmd fsm.Command, _ string, _ []byte) (fsm.Result, error) {
			a.by <- cmd.By
			return fsm.Result{}, nil
		}
	})
	ask, bob := w.nodes[0].tls(t), w.grant(access.Grant{Name: "bob", Role: access.Admin})
	for _, route := range []string{"POST /v1/rotate", "PUT /v1/lock", "DELETE /v1/lock", "POST /v1/recovery", "PUT /v1/secrets/shop/db"} {
		method, path, _ := strings.Cut(route, " ")
		if code, body := ask(method, path, `{"public":"AAAA"}`, bob, header(apitype.HeaderBy, "ann")); code != 200 {
			t.Fatalf("%s: %d %s", route, code, body)
		}
		if by := <-a.by; by != "bob (ann)" {
			t.Errorf("%s is recorded as %q", route, by)
		}
	}
}

package client

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// TestEmptyNamesAreNotSent, because a node of the previous release does not refuse them.
func TestEmptyNamesAreNotSent(t *testing.T) {
	c := serve(t, func(_ http.ResponseWriter, r *http.Request) { t.Errorf("the node has received %s %s", r.Method, r.URL) })
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	for i, err := range []error{
		errorOf(c.Leave(ctx, "")), errorOf(c.Spec(ctx, " ")), errorOf(c.RemoveVolume(ctx, "shop/")), errorOf(c.Why(ctx, "")),
		errorOf(c.Verb(ctx, "stop", "shop/", "")), errorOf(c.Verb(ctx, "move", "shop/a", " ")), errorOf(c.DeleteAll(ctx, []string{"shop", ""})),
		errorOf(c.PromoteVolume(ctx, "shop/data", "")), errorOf(c.Connect(ctx, "shop/a:")), errorOf(c.RemoveInstances(ctx, "shop/a", "")),
		c.Logs(ctx, "", LogOptions{Follow: true}, nil),
	} {
		p, ok := errors.AsType[*apitype.Problem](err)
		if !ok || p.Code != apitype.CodeBadRequest || !strings.Contains(p.Detail, "empty") {
			t.Errorf("call %d: %v", i, err)
		}
	}
}

func TestRequestsWithoutEmptyNamesAreSent(t *testing.T) {
	c := serve(t, say("null"))
	ctx := t.Context()
	if err := errors.Join(
		errorOf(c.Children(ctx, apitype.ChildQuery{})), errorOf(c.Usage(ctx, "")), errorOf(c.Backups(ctx, "", true)),
		errorOf(c.Requests(ctx, "shop", "", time.Time{}, 1)), errorOf(c.Says(ctx, "", "n1")), errorOf(c.Transfer(ctx, "")),
		errorOf(c.Ungrant(ctx, "@ops")),
	); err != nil {
		t.Error(err)
	}
}

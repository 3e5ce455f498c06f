package api_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
)

// vault encrypts as little as a fake can, and notes what it was given.
type vault struct {
	w      *world
	values []string
	ids    []string
}

func (v *vault) set(ctx context.Context, cmd fsm.Command, name string, value []byte) (fsm.Result, error) {
	v.values, v.ids = append(v.values, string(value)), append(v.ids, cmd.Request)
	cmd.Type, cmd.Secret = fsm.TypeSecret, &fsm.SecretChange{Name: name, Data: []byte("sealed")}
	return v.w.leads().Submit(ctx, cmd)
}

// TestSecretRoutes: a secret can be set through any node; its name is listed, with who uses it. A secret in use
// stays.
func TestSecretRoutes(t *testing.T) {
	v := &vault{}
	w := newWorld(t, 2, func(c *setup) { c.SetSecret = v.set })
	v.w = w
	c := w.nodes[1].client(t)
	const file = "name: shop\nchildren: [{id: api, run: ./api, secrets: {db: shop/web/db}}]"
	_, err := c.Apply(t.Context(), "shop", file, "ann")
	wantCode(t, err, apitype.CodeRefused, "selfware-node secret set shop/web/db")
	if done := must(c.SetSecret(t.Context(), "shop/web/db", []byte("a\x00\n")))(t); !strings.HasPrefix(done.Message, "secret shop/web/db is set") {
		t.Errorf("%+v", done)
	}
	must(c.SetSecret(t.Context(), "shop/other", []byte("b")))(t)
	must(c.Apply(t.Context(), "shop", file, "ann"))(t)
	all := must(c.Secrets(t.Context()))(t)
	if len(all) != 2 || all[0].Name != "shop/other" || len(all[0].Users) != 0 || !slices.Equal(all[1].Users, []string{"shop/api"}) || all[1].Version == 0 {
		t.Errorf("%+v", all)
	}
	if !slices.Equal(v.values, []string{"a\x00\n", "b"}) {
		t.Errorf("set: %q", v.values)
	}
	_, err = c.RemoveSecret(t.Context(), "shop/web/db")
	wantCode(t, err, apitype.CodeRefused, "is used by shop/api")
	must(c.RemoveSecret(t.Context(), "shop/other"))(t)
	_, err = c.RemoveSecret(t.Context(), "shop/other")
	wantCode(t, err, apitype.CodeRefused, `no secret "shop/other"`)
}

// TestIDOfASecretTellsNothing: the state keeps the ids of requests, which have a hash of what was asked for.
// For a secret, that would give a short value away.
func TestIDOfASecretTellsNothing(t *testing.T) {
	v := &vault{}
	w := newWorld(t, 1, func(c *setup) { c.SetSecret = v.set })
	v.w = w
	for _, value := range []string{"1234", "1235"} {
		r, err := http.NewRequest(http.MethodPut, w.nodes[0].web.URL+"/v1/secrets/shop/pin", strings.NewReader(value))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set(apitype.HeaderKey, "mine")
		resp, err := http.DefaultClient.Do(r)
		if err != nil || resp.StatusCode != http.StatusOK {
			t.Fatal(resp, err)
		}
		resp.Body.Close()
	}
	if len(v.ids) != 2 || v.ids[0] != v.ids[1] {
		t.Errorf("the ids are %q", v.ids)
	}
}

// TestSetSeveralSecrets checks the answer, and that the request id depends on the names but not on the
// values.
func TestSetSeveralSecrets(t *testing.T) {
	var ids []string
	w := newWorld(t, 1, func(c *setup) {
		c.SetSecrets = func(_ context.Context, cmd fsm.Command, _ map[string][]byte) (fsm.Result, error) {
			ids = append(ids, cmd.Request)
			return fsm.Result{Unchanged: []string{"shop/user"}}, nil
		}
	})
	c := w.nodes[0].client(t).Once("mine")
	done := must(c.SetSecrets(t.Context(), map[string][]byte{"shop/user": {1}, "shop/pin": {2}}))(t)
	if done.Message != "secret shop/pin is set; secret shop/user is unchanged" || !slices.Equal(done.Unchanged, []string{"shop/user"}) {
		t.Errorf("%+v", done)
	}
	must(c.SetSecrets(t.Context(), map[string][]byte{"shop/user": {1}, "shop/pin": {3}}))(t)
	done = must(c.SetSecrets(t.Context(), map[string][]byte{"shop/user": {1}}))(t)
	if done.Message != "secret shop/user is unchanged; nothing restarts" {
		t.Errorf("%+v", done)
	}
	if ids[0] != ids[1] || ids[0] == ids[2] {
		t.Errorf("the ids are %q", ids)
	}
	_, err := c.SetSecrets(t.Context(), map[string][]byte{"shop/user": {1}, "pin": {2}})
	wantCode(t, err, apitype.CodeBadRequest, `"pin" is not a valid name`)
}

package api_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/test/poll"
)

func shopWithVolumes(replicas int, volume string) string {
	return fmt.Sprintf("name: shop\nupdate: none\nchildren: [{id: db, run: a, user: shop, replicas: %d, volumes: [%s]}]", replicas, volume)
}

// grantShop closes the API, and returns a function that sends requests with a token for the tree shop.
func (w *world) grantShop(role access.Role) func(method, path, body string) (int, string) {
	w.commit(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}})
	token := w.grant(access.Grant{Name: "shop-" + role.String(), Role: role, Tree: "shop", As: "shop"})
	ask := w.nodes[len(w.nodes)-1].tls(w.t)
	return func(method, path, body string) (int, string) { return ask(method, path, body, token) }
}

func TestEveryWayToGetVolumesHasAShare(t *testing.T) {
	w := newFilesWorld(t, 2)
	admin, operator := w.grantShop(access.Admin), w.grantShop(access.Operate)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWithVolumes(1, "old"))})
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWithVolumes(101, "data"))})
	if code, body := admin("PUT", "/v1/trees/shop", strings.Replace(shopWithVolumes(101, "data"), "run: a", "run: b", 1)); code != 200 {
		t.Errorf("an update of a tree above its share: %d %s", code, body)
	}
	before, more := w.lastIndex(), shopWithVolumes(102, "data")
	for _, c := range []struct {
		ask                func(method, path, body string) (int, string)
		method, path, body string
	}{
		{admin, "PUT", "/v1/trees/shop", more},
		{admin, "POST", "/v1/plan", more},
		{admin, "POST", "/v1/trees", fmt.Sprintf(`{"apply":[%q]}`, more)},
		{admin, "PUT", "/v1/volumes/shop/new", "an archive"},
		{operator, "POST", "/v1/scale", `{"path":"shop/db","size":102}`},
		{operator, "POST", "/v1/rollout/revert", `{"path":"shop","version":1}`},
	} {
		if code, body := c.ask(c.method, c.path, c.body); code != 403 || !strings.Contains(body, "102 volumes") {
			t.Errorf("%s %s: %d %s", c.method, c.path, code, body)
		}
	}
	if w.lastIndex() != before {
		t.Error("something has changed")
	}
}

func TestVolumesOfADeletedTreeCount(t *testing.T) {
	w := newWorld(t, 1)
	ask := w.grantShop(access.Admin)
	for _, name := range []string{"shop/old", "shopping/other"} {
		w.must(fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeImport, Volumes: []string{name}, Node: "n1"}})
	}
	w.must(fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: 1}})
	if code, body := ask("PUT", "/v1/trees/shop", shopWithVolumes(100, "data")); code != 403 || !strings.Contains(body, "101 volumes") {
		t.Errorf("beside an unused volume: %d %s", code, body)
	}
	w.must(fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeRemove, Volumes: []string{"shop/old"}}})
	if code, body := ask("PUT", "/v1/trees/shop", shopWithVolumes(100, "data")); code != 200 {
		t.Errorf("after its removal: %d %s", code, body)
	}
}

// TestConcurrentSecretsStayWithinTheShare encrypts the values, so that it also checks how their size is counted.
func TestConcurrentSecretsStayWithinTheShare(t *testing.T) {
	var w *world
	w = newWorld(t, 2, func(c *setup) {
		c.SetSecret = func(ctx context.Context, cmd fsm.Command, name string, value []byte) (fsm.Result, error) {
			data, err := make(keys.StateKey, 32).Seal(name, value)
			if err != nil {
				return fsm.Result{}, err
			}
			cmd.Type, cmd.Secret = fsm.TypeSecret, &fsm.SecretChange{Name: name, Data: data}
			return w.leads().Submit(ctx, cmd)
		}
		c.SetSecrets = func(context.Context, fsm.Command, map[string][]byte) (fsm.Result, error) { return fsm.Result{}, nil }
	})
	ask := w.grantShop(access.Admin)
	var accepted atomic.Int32
	var requests sync.WaitGroup
	for i := range 32 {
		requests.Go(func() {
			if code, _ := ask("PUT", fmt.Sprint("/v1/secrets/shop/", i), strings.Repeat("x", 64<<10)); code == 200 {
				accepted.Add(1)
			}
		})
	}
	requests.Wait()
	if got := accepted.Load(); got != 16 {
		t.Errorf("%d secrets of 64 KiB were accepted, want 16", got)
	}
	if code, body := ask("POST", "/v1/secrets", `{"values":{"shop/a":"YQ=="}}`); code != 403 || !strings.Contains(body, "1048577 bytes") {
		t.Errorf("one more byte: %d %s", code, body)
	}
}

func TestOneTreeLeavesStreamsToOthers(t *testing.T) {
	m := worldOfRoles(t, func(c *setup) { c.MaxStreams = 4 }).nodes[0]
	for i, c := range []struct {
		credential string
		want       int
	}{{"tenant", 200}, {"tenant", 200}, {"tenant", 503}, {"viewer", 200}, {"viewer", 200}, {"viewer", 503}} {
		conn := rawRequest(t, m.addr, requestHead("GET /v1/events/stream", c.credential, 0))
		if line := answered(conn, poll.Deadline); !strings.Contains(line, http.StatusText(c.want)) {
			t.Errorf("stream %d, of %s: got %q, want %d", i+1, c.credential, line, c.want)
		}
	}
}

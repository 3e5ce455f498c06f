package api_test

import (
	"context"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

func TestOnlyAdminsCompareEncryptedValues(t *testing.T) {
	for role, want := range map[access.Role]string{access.Operate: "count as changed", access.Admin: `"changes":[]`} {
		w := newWorld(t, 1, func(c *setup) {
			c.EncryptValues = func(_ context.Context, file *tree.Spec) ([]fsm.SecretChange, error) {
				file.ReplaceValuesToEncrypt(func(_, _ string) string { return "shop/@stored" })
				return nil, nil
			}
		})
		const file = "name: shop\nchildren: [{id: web, run: web, user: shop, env: {DB: {encrypt: hunter2}}}]"
		stored := parsed(t, strings.Replace(file, "encrypt: hunter2", "encrypted: shop/@stored", 1))
		w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: stored, Encrypted: []fsm.SecretChange{{Name: "shop/@stored", Data: []byte("sealed")}}})
		ask := w.grantShop(role)
		if code, body := ask("POST", "/v1/plan", file); code != 200 || !strings.Contains(body, want) || strings.Contains(body, "hunter2") {
			t.Errorf("the plan of %v: %d %s", role, code, body)
		}
		if _, body := ask("GET", "/v1/secrets", ""); strings.Contains(body, "stored") {
			t.Errorf("the value is listed as a secret: %s", body)
		}
	}
}

package api_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
)

func TestPurgeNeedsAnAdminAndAConfirmation(t *testing.T) {
	const purge = `{"path":"shop/tenants","remove":["a","earlier"],"purge":true}`
	w := newWorld(t, 1)
	operator, admin := w.grantShop(access.Operate), w.grantShop(access.Admin)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, shopWithTenants(2, "log: {to: journal}"))})
	w.must(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "shop/tenants", Add: []string{"a", "b"}}})
	if code, body := operator("POST", "/v1/instances", purge); code != 403 {
		t.Errorf("as an operator: %d %s", code, body)
	}
	if code, body := admin("POST", "/v1/instances", `{"path":"shop/tenants","add":["c"],"purge":true}`); code != 400 {
		t.Errorf("without names to remove: %d %s", code, body)
	}
	var refusal apitype.Problem
	code, body := admin("POST", "/v1/instances", purge)
	if err := json.Unmarshal([]byte(body), &refusal); err != nil || code != 409 || !strings.Contains(body, "data_erased") {
		t.Fatalf("P41: without a confirmation: %d %s", code, body)
	}
	confirmed := "/v1/instances?confirm=" + refusal.Confirm
	if code, body := admin("POST", confirmed, strings.Replace(purge, `"a"`, `"b"`, 1)); code != 409 {
		t.Errorf("with the confirmation for another name: %d %s", code, body)
	}
	if code, body := admin("POST", confirmed, purge); code != 200 || !strings.Contains(body, "to the journal") {
		t.Errorf("with a confirmation: %d %s", code, body)
	}
	if code, body := operator("GET", "/v1/erasures", ""); code != 200 || !strings.Contains(body, `"paths":["shop/tenants/a","shop/tenants/earlier"]`) {
		t.Errorf("the erasures: %d %s", code, body)
	}
}

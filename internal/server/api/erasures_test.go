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

func TestPurgeNamesOtherPoolsWithTheName(t *testing.T) {
	const purge = `{"path":"shop/tenants","remove":["fern"],"purge":true}`
	w := newWorld(t, 1)
	admin := w.grantShop(access.Admin)
	w.must(fsm.Command{Type: fsm.TypeApplyTree, Tree: parsed(t, `name: shop
children:
  - {id: tenants, pool: {named: true, max: 2, template: {run: a, user: shop}}}
  - {id: cache, pool: {named: true, max: 2, template: {run: a, user: shop}}}
  - {id: db, pool: {named: true, max: 2, template: {run: a, user: shop, volumes: [data]}}}
  - {id: mail, pool: {named: true, max: 2, template: {run: a, user: shop}}}`)})
	for _, instance := range [][2]string{{"tenants", "fern"}, {"cache", "fern"}, {"mail", "oak"}} {
		w.must(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "shop/" + instance[0], Add: instance[1:]}})
	}
	w.addVolume("shop/data/fern", "n1") // of a name that shop/db no longer has
	var refusal apitype.Problem
	_, body := admin("POST", "/v1/instances", purge)
	if err := json.Unmarshal([]byte(body), &refusal); err != nil || !strings.Contains(body, "but not shop/cache/fern and shop/db/fern:") {
		t.Errorf("the question: %s", body)
	}
	if _, body := admin("POST", "/v1/instances?confirm="+refusal.Confirm, purge); !strings.Contains(body, `"same_names":["shop/cache/fern","shop/db/fern"]`) {
		t.Errorf("the answer: %s", body)
	}
}

package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func checkRefusedAsEmpty(t *testing.T, method, uri, body string) {
	t.Helper()
	res := get(t, strings.ToUpper(method), uri, body)
	defer res.Body.Close()
	if res.StatusCode != http.StatusBadRequest {
		t.Errorf("%s %s %s: %s", method, uri, body, res.Status)
	} else if answer := read(t, res); !strings.Contains(answer, "is empty") && !strings.Contains(answer, "has an empty part") {
		t.Errorf("%s %s %s: %s", method, uri, body, answer)
	}
}

// TestEveryRouteRefusesEmptyNamesInItsURL takes each text in a URL for a name, unless it is listed here.
func TestEveryRouteRefusesEmptyNamesInItsURL(t *testing.T) {
	notNames := []string{"since", "base", "against", "stream", "grep", "filter", "sort", "subfolder", "message", "variables", "confirm"}
	sentByVersion09 := []string{"/v1/backups?volume=", "/v1/children?path=", "/v1/children?node=", "/v1/requests?node=", "/v1/usage?path="}
	base := shopWorld(t, 1).nodes[0].web.URL
	var doc struct {
		Paths map[string]map[string]struct {
			Parameters []struct {
				Name, In string
				Schema   struct{ Type json.RawMessage }
			}
		}
	}
	if err := json.Unmarshal([]byte(read(t, get(t, "GET", base+"/openapi.json", ""))), &doc); err != nil || len(doc.Paths) == 0 {
		t.Fatalf("%d routes, %v", len(doc.Paths), err)
	}
	fill := func(route string) string { return regexp.MustCompile(`{\w+}`).ReplaceAllString(route, "1") }
	for route, operations := range doc.Paths {
		for method, op := range operations {
			for _, p := range op.Parameters {
				for _, empty := range []string{"", " "} {
					withQuery := fill(route) + "?" + url.Values{p.Name: {empty}}.Encode()
					switch {
					case p.In == "path":
						checkRefusedAsEmpty(t, method, base+fill(strings.Replace(route, "{"+p.Name+"}", url.PathEscape(empty), 1)), "")
					case p.In == "query" && string(p.Schema.Type) == `"string"` && !slices.Contains(notNames, p.Name) && !slices.Contains(sentByVersion09, withQuery):
						checkRefusedAsEmpty(t, method, base+withQuery, "")
					}
				}
			}
		}
	}
	for _, uri := range []string{"/v1/volumes/shop%2F", "/v1/secrets/shop/", "/v1/backups/shop%2Fdata@", "/v1/runs?path=shop/"} {
		checkRefusedAsEmpty(t, "DELETE", base+uri, "")
	}
	res := get(t, "GET", base+"/v1/children?path=&node=", "")
	if answer := read(t, res); !strings.Contains(answer, "shop/store") {
		t.Errorf("the request of version 0.9 gets %s: %s", res.Status, answer)
	}
}

func TestEmptyNamesInBodiesAreRefused(t *testing.T) {
	base := shopWorld(t, 1).nodes[0].web.URL
	for _, request := range []string{
		`POST /v1/stop {"path":%q}`, `POST /v1/move {"path":"shop/store","to":%q}`, `POST /v1/move {"path":"shop/store","To":%q}`,
		`POST /v1/rebalance {"path":%q}`, `POST /v1/raft/transfer {"to":%q}`, `POST /v1/trees {"delete":["shop",%q]}`,
		`POST /v1/nodes/n1/leave {"lose":[%q]}`, `POST /v1/instances {"path":"shop/a","remove":[%q]}`, `POST /v1/secrets {"values":{%q:"YQ=="}}`,
		`PUT /v1/access/ann {"role":"view","tree":%q}`, `POST /v1/exec {"path":"shop/store","epoch":1,"command":["id"],"user":%q}`,
		`POST /v1/dry-run {"operation":"move","target":"shop/store","to":%q}`, `POST /v1/rollout/revert {"path":"shop/%s"}`,
	} {
		words := strings.Fields(request)
		for _, empty := range []string{"", " "} {
			checkRefusedAsEmpty(t, words[0], base+words[1], fmt.Sprintf(words[2], empty))
		}
	}
}

func TestTheValueOfASecretHasNoNames(t *testing.T) {
	v := &vault{}
	w := newWorld(t, 1, func(c *setup) { c.SetSecret = v.set })
	v.w = w
	res := get(t, "PUT", w.nodes[0].web.URL+"/v1/secrets/shop/settings", `{"path":""}`)
	if answer := read(t, res); res.StatusCode != http.StatusOK {
		t.Errorf("%s: %s", res.Status, answer)
	}
}

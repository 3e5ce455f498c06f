package api_test

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"
)

// malformed are values that no parameter accepts, or that name nothing.
var malformed = []string{"shop/../pay", "/shop", "shop/", "shop//store", ".", "shop/\x00", "\xff", "-1", "shop/" + strings.Repeat("x", 300)}

// TestLogsRefuseAMalformedPath, also when the request names the node, so that the path is not looked up in a tree.
func TestLogsRefuseAMalformedPath(t *testing.T) {
	w := shopWorld(t, 2)
	for _, path := range []string{"shop/../pay", "/shop", "shop/", "shop//store", ".", "shop/\x00", "\xff", "shop/" + strings.Repeat("x", 300), strings.Repeat("a/", 3000) + "a"} {
		for _, node := range []string{"n1", "n2"} {
			res := get(t, "GET", w.nodes[0].web.URL+"/v1/logs?"+url.Values{"node": {node}, "path": {path}}.Encode(), "")
			if body := read(t, res); res.StatusCode != 400 {
				t.Errorf("%.40q on %s: %s %.200s", path, node, res.Status, body)
			}
		}
	}
}

// TestMalformedParametersAreNoServerErrors tries each parameter of each route.
func TestMalformedParametersAreNoServerErrors(t *testing.T) {
	w := newFilesWorld(t, 1)
	w.createKeys()
	w.must(applyShop(t))
	w.start("shop/store", w.nodes[0], 42)
	base := w.nodes[0].web.URL
	var doc struct {
		Paths map[string]map[string]struct{ Parameters []struct{ Name, In string } }
	}
	if err := json.Unmarshal([]byte(read(t, get(t, "GET", base+"/openapi.json", ""))), &doc); err != nil {
		t.Fatal(err)
	}
	try := func(method, uri, body string) {
		res := get(t, strings.ToUpper(method), base+uri, body)
		defer res.Body.Close() // unread, because it may be a stream
		if res.StatusCode >= 500 {
			t.Errorf("%s %.100s with %.100q: %s %.200s", method, uri, body, res.Status, read(t, res))
		}
	}
	for route, operations := range doc.Paths {
		for method, op := range operations {
			for _, value := range malformed {
				if method != "get" {
					try(method, values.Replace(route), string(must(json.Marshal(map[string]string{"path": value}))(t)))
				}
				for _, p := range op.Parameters {
					switch p.In {
					case "path":
						try(method, strings.Replace(route, "{"+p.Name+"}", url.PathEscape(value), 1), "")
					case "query":
						try(method, values.Replace(route)+"?"+url.Values{p.Name: {value}}.Encode(), "")
					}
				}
			}
		}
	}
}

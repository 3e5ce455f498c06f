package spec

import (
	"fmt"
	"strings"
	"testing"
)

func TestNamedPoolRefusesWhatMixesItsInstances(t *testing.T) {
	withURL := func(url string) string { return "ports: {http: {at: 8080, url: '" + url + "'}}" }
	for _, c := range []struct{ pool, template, sibling, want string }{
		{"", `env: {NAME: "$(SELFWARE_INSTANCE)"}`, "", ""},
		{"size: 1,", "", "", "a named pool has no size"},
		{"restart_policy: {scope: supervisor},", "", "", "cannot have scope: supervisor"},
		{"update: {order: start_first},", "", "", "named"},
		{"", "rebalance: true", "", "cannot have rebalance"},
		{"", "ports: {http: 8080}", "{id: b, run: b, uses: {A: a}}", ""},
		{"", "image: a, expose: true, ports: {dns: {listen: 53, protocol: udp}}", "{id: b, image: b, uses: {A: a}}", ""},
		{"", "ports: {http: {at: 8080, publish: 80}}", "", "or a proxy that has the pool in uses"},
		{"", "ports: {http: {at: 8080, url: 'https://a.example.com'}}", "", "write https://$(SELFWARE_INSTANCE).a.example.com"},
		{"", withURL("https://*.example.com"), "", "write https://$(SELFWARE_INSTANCE).example.com"},
		{"", withURL("https://$(SELFWARE_INSTANCE).example.com/app"), "", ""},
		{"", withURL("https://shop-$(SELFWARE_INSTANCE).example.com"), "", "as the whole first label"},
		{"", withURL("https://app.$(SELFWARE_INSTANCE).example.com"), "", "as the whole first label"},
		{"", withURL("https://example.com/$(SELFWARE_INSTANCE)"), "", "as the whole first label"},
		{"", withURL("https://$(SELFWARE_INSTANCE)"), "", "as the whole first label"},
		{"", withURL("https://$(NAME).example.com"), "", "its only variable can be"},
		{"", withURL("https://$(SELFWARE_INSTANCE)." + strings.Repeat("example.", 26) + "com"), "", "no room for a name of 48"},
		{"", "ports: {http: {at: 8080, url: 'https://$(SELFWARE_INSTANCE).a.test', redirect_from: b.test}}", "", "leave redirect_from out"},
		{"", "", "{id: b, run: b, replicas: 2, " + withURL("https://$(SELFWARE_INSTANCE).a.test") + "}", "only the url of a named pool"},
		{"", "ports: {http: {at: 8080, each: true}}", "", "cannot have each"},
		{"", "ports: {http: {at: 8080, listen: 3000}}", "", "listen on $(PORT)"},
		{"", "ports: {dns: {at: 53, protocol: udp}}", "{id: b, run: b, uses: {A: a}}", "reach the named pool"},
		{"", "ports: {http: 8080}", "{id: b, image: b, network: host, uses: {A: a}}", "reach the named pool"},
		{"", "", "{id: b.c, pool: {named: true, template: {run: b, ports: {http: 8080}}}}", "part of host names"},
		{"", "", "{id: B, pool: {named: true, template: {run: b, ports: {http: 8080}}}}", "part of host names"},
		{"", "restart_type: transient", "{id: b, run: b, starts_after: {a: finished}}", "cannot wait until the named pool"},
	} {
		file := fmt.Sprintf("name: saas\nchildren: [{id: a, pool: {named: true, %s template: {run: a, %s}}}, %s]", c.pool, c.template, c.sibling)
		if _, err := Parse("saas.yaml", []byte(file)); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", file, err, c.want)
		}
	}
}

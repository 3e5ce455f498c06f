package monitortest

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/need"
)

func (l *stack) prometheusAddr() string { return l.Block.IP(100) + ":9090" }

func TestRules(t *testing.T) { run(t, "", "promtool", "test", "rules", "testdata/rules.yaml") }

// startPrometheus uses the shipped files, with other addresses and shorter intervals.
func (l *stack) startPrometheus() {
	l.write("selfware.token", l.do("", "access", "add", "prometheus", "--role", "view", "--print"))
	l.write("selfware-ca.pem", l.do("", "access", "ca"))
	l.write("selfware.rules.yaml", l.read("../../../deploy/prometheus/selfware.rules.yaml"))
	config := strings.NewReplacer("10.0.0.1", l.Nodes[0].IP, "10.0.0.2", l.Nodes[1].IP, "15s", "2s").Replace(l.read("../../../deploy/prometheus/prometheus.yml"))
	l.serve("prometheus", "--config.file", l.write("prometheus.yml", config), "--storage.tsdb.path", "tsdb",
		"--web.listen-address", l.prometheusAddr(), "--enable-feature", "exemplar-storage")
}

// has waits until a query has a result that is a number.
func (l *stack) has(query string) {
	l.T.Helper()
	l.await("data", func() string {
		var answer struct{ Data struct{ Result []any } }
		err := lab.Get("http://"+l.prometheusAddr()+"/api/v1/query?query="+url.QueryEscape("("+query+") > -Inf"), &answer)
		if len(answer.Data.Result) > 0 {
			return "data"
		}
		return fmt.Sprint("none for ", query, ": ", err)
	})
}

func (l *stack) boardHasData(cluster string) {
	var board struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal([]byte(l.read("../../../deploy/grafana/selfware.json")), &board); err != nil || len(board.Panels) == 0 {
		l.T.Fatal("the board has no panels: ", err)
	}
	for _, p := range board.Panels {
		for _, target := range p.Targets {
			l.has(strings.NewReplacer("$cluster", cluster, "$__rate_interval", "5m").Replace(target.Expr))
		}
	}
}

// requestSite gives the metrics of URLs a value. The node itself answers the request, with a redirect to HTTPS.
func (l *stack) requestSite() {
	l.do("", "urls", "set", "--ports", "7080,7443")
	l.do("{name: site, children: [{id: web, run: [sleep, '600'], ports: {http: {at: 7081, url: 'https://site.test'}}}]}", "apply", "-")
	run(l.T, "", "curl", "-sf", "--retry", "60", "--retry-delay", "1", "--retry-all-errors", "-H", "Host: site.test", "http://"+l.Nodes[1].IP+":7080/")
}

func TestPrometheus(t *testing.T) {
	need.Program(t, "busybox")
	l := newLab(t)
	worker := l.Nodes[3]
	l.CLI("join", l.Nodes[0].IP, "--token", l.do("", "token", "--worker"), "--data", worker.Dir, "--name", worker.Name, "--bind", worker.IP, "--no-run")
	l.Start(worker)
	l.startPrometheus()
	l.has(`sum(up) == 5`)
	l.do("{name: shop, children: [{id: api, run: [sleep, '600'], each_node: true}]}", "apply", "-")
	l.do(pay, "apply", "-")
	l.do("{name: chores, children: [{id: backup, run: 'true', schedule: every 5s}]}", "apply", "-")
	l.do("{name: saas, children: [{id: tenants, pool: {named: true, template: {run: [sleep, '600']}}}]}", "apply", "-")
	l.do("{name: notes, children: [{id: web, run: [busybox, httpd, -f, -p, '127.0.0.1:$(PORT)'], idle: 1s, ports: {http: {at: '"+l.Block.IP(101)+":7082'}}}]}", "apply", "-")
	l.has(`count(count by (instance) (selfware_child_memory_bytes{tree="shop"} > 0)) == 4 and sum(selfware_leads) == 1`)
	l.do("", "pause", "shop")
	l.requestSite()

	status := l.Wait("a status", func(apitype.Status) string { return "" })
	l.boardHasData(status.Cluster.ID)
	for _, f := range metrics.All() {
		if f != metrics.ChildThrottled && f != metrics.ChildMemoryLimit && f != metrics.UnmeasuredCPU && f != metrics.VolumeProtected { // these take limits, 2,000 children or DRBD
			l.has(`{__name__=~"` + f.Name + `(_count)?"}`)
		}
	}
	l.has(`ALERTS{alertname="SelfwareActNow",kind="tree_failed",tree="pay"}`)
	var exemplars struct{ Data []any }
	if err := lab.Get("http://"+l.prometheusAddr()+"/api/v1/query_exemplars?query=selfware_restarts_total", &exemplars); len(exemplars.Data) == 0 {
		t.Error("no exemplar: ", err)
	}
	var used []apitype.NodeUsage
	if err := lab.Get(l.Nodes[1].API()+"/v1/usage?path=shop&node=n4", &used); len(used) != 1 || len(used[0].Children) != 1 {
		t.Errorf("usage of the worker node: %+v, %v", used, err)
	}
	for _, page := range []metrics.Page{metrics.NodePage, metrics.ClusterPage} {
		run(t, run(t, "", "curl", "-sf", l.Nodes[0].API()+string(page))+"\n", "promtool", "check", "metrics")
	}

	// It is the credential that lets Prometheus in, not its account on this machine.
	l.do("", "access", "remove", "prometheus")
	l.has(`sum(up) == 0`)
	l.write("selfware.token", l.do("", "access", "add", "prometheus", "--role", "view", "--print"))

	l.Kill(l.Nodes[0])
	l.has(`selfware_quorum_margin == 0`)
	l.has(`sum(min_over_time(selfware_restarts_total{tree="pay",cause="crash"}[4s])) == 1 and sum(resets(selfware_restarts_total[1h])) == 0`)
	l.Kill(l.Nodes[2])
	l.has(`selfware_quorum_margin == -1`)
	l.has(`ALERTS{alertname="SelfwareUnwatched",reason="no_leader"}`)
	for line := range strings.Lines(l.read(l.LogFile(l.Nodes[0]))) {
		if !json.Valid([]byte(line)) {
			t.Errorf("a line of the log is no JSON: %s", line)
		}
	}
}

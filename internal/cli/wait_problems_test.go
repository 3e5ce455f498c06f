package cli

import (
	"net/http"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/poll"
)

func (l live) waitForText(t *testing.T, line, text string) {
	t.Helper()
	poll.Until(t, text, func() bool { return strings.Contains(l.run(t, line), text) })
}

func TestFailuresShowTheirOutput(t *testing.T) {
	t.Parallel()
	const head = "edition: 2\nname: shop\nupdate: {auto_revert: true, min_ready: 1ms}\nchildren:\n- {id: db, run: sleep 999}\n"
	l := startLive(t, map[string]string{
		"good.yaml": head + "- {id: web, replicas: 1, run: sleep 999}",
		"bad.yaml": head + `- {id: web, replicas: 1, min_uptime: 1m, env: {PW: {encrypt: hunter2}}, update: {order: start_first, auto_revert: true, min_ready: 1ms},
    run: [sh, -c, 'echo KeyError: $PW; seq 9; exit 1']}`,
		"sick.yaml": "name: sick\nchildren: [{id: db, run: sleep 999, readiness: {exec: [sh, -c, 'echo no response; exit 2'], failure_threshold: 1}}]",
	})
	l.run(t, "apply good.yaml --wait --stable-for 0s")
	l.expect(t, "apply bad.yaml --wait", 1, `KeyError: \$\(PW\)`)
	for _, args := range []string{"shop", "web --grep Key", "shop/web --node n1", "shop shop/web --since 1h"} {
		if out := l.run(t, "logs "+args); strings.Count(out, "KeyError") != 1 || !strings.Contains(out, "shop/web/2") {
			t.Errorf("logs %s prints\n%s", args, out)
		}
	}
	l.waitForText(t, "status", "output: KeyError")
	l.run(t, "apply sick.yaml")
	l.waitForText(t, "why sick/db", "a failed health check wrote: no response")
}

func TestAdviceRenewsAnExpiringToken(t *testing.T) {
	t.Parallel()
	l := startLive(t, nil)
	const add = "access add ci --role admin --tree shop --as shop --url shop.test --for "
	token := strings.TrimSpace(l.run(t, add+"336h0m2s --print")) // only a lifetime above two weeks gives a warning
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, l.Nodes[0].API()+"/v1/trees", nil)
	request.Header.Set("Authorization", "Bearer "+token)
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	answer.Body.Close()
	l.waitForText(t, "status", add+"14d --print")
	l.run(t, add+"14d --print")
	poll.Until(t, "no warning", func() bool { return !strings.Contains(l.run(t, "status"), "expires") })
}

package notify

import (
	"fmt"
	"maps"
	"net/url"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

const (
	// Alertmanager ends an alert that is not repeated within its validity.
	repeatEvery = time.Minute
	validity    = 5 * repeatEvery
	// slackAlerts is how many alerts one message for Slack spells out.
	slackAlerts = 15
)

func (r Receiver) message(alerts []Alert, now time.Time) any {
	switch r.Format {
	case Alertmanager:
		return r.forAlertmanager(alerts, now)
	case Slack:
		return r.forSlack(alerts)
	}
	return r.forJSON(alerts)
}

// link returns the page of the dashboard that an alert is about.
func (r Receiver) link(a *Alert) string {
	if r.Dashboard == "" {
		return ""
	}
	page := "ui/"
	if strings.Contains(a.Path, "/") {
		page = "ui/c/" + a.Path
	} else if a.Path != "" {
		page = "ui/t/" + a.Path
	}
	link, _ := url.JoinPath(r.Dashboard, page) // Validate has parsed it
	return link
}

func (r Receiver) forJSON(alerts []Alert) any {
	type entry struct {
		Status string `json:"status"`
		Alert
		Link string `json:"link,omitempty"`
	}
	list := make([]entry, len(alerts))
	for i, a := range alerts {
		if list[i] = (entry{"firing", a, r.link(&a)}); !a.Ended.IsZero() {
			list[i].Status = "resolved"
		}
	}
	return map[string]any{"cluster": r.Cluster, "problems": list}
}

func (r Receiver) forAlertmanager(alerts []Alert, now time.Time) (list []map[string]any) {
	for _, a := range alerts {
		ends := a.Ended
		if ends.IsZero() {
			ends = now.Add(validity)
		}
		if ends.Before(a.Since) { // by the clock of another leader; it would be refused
			a.Since = ends
		}
		one := map[string]any{
			"labels": withoutEmpty(map[string]string{
				"alertname": "SelfwareProblem", "severity": "page", "cluster": r.Cluster, "id": a.ID, "kind": a.Kind,
				"tree": tree.TreeName(a.Path), "path": a.Path, "node": a.Node,
			}),
			"annotations": withoutEmpty(map[string]string{"summary": a.Headline, "description": a.Cause, "command": a.Command}),
			"startsAt":    a.Since, "endsAt": ends,
		}
		if r.Dashboard != "" {
			one["generatorURL"] = r.link(&a)
		}
		list = append(list, one)
	}
	return list
}

func withoutEmpty(m map[string]string) map[string]string {
	maps.DeleteFunc(m, func(_, value string) bool { return value == "" })
	return m
}

// slackEscapes keeps a text from becoming a mention, a link with another caption, or a line of its own.
var slackEscapes = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\n", " ")

func (r Receiver) forSlack(alerts []Alert) any {
	lines := []string{"selfware cluster " + r.Cluster}
	for _, a := range alerts[:min(len(alerts), slackAlerts)] {
		if !a.Ended.IsZero() {
			lines = append(lines, fmt.Sprintf("● Resolved after %v: %s", max(0, a.Ended.Sub(a.Since)).Round(time.Second), a.Headline))
			continue
		}
		lines = append(lines, "✖ "+a.Headline)
		for _, more := range []string{a.Cause, a.Command, r.link(&a)} {
			if more != "" {
				lines = append(lines, "    "+more)
			}
		}
	}
	if rest := len(alerts) - slackAlerts; rest > 0 {
		lines = append(lines, fmt.Sprintf("and %d more: selfware-node status", rest))
	}
	for i := range lines {
		lines[i] = slackEscapes.Replace(lines[i])
	}
	return map[string]any{"text": strings.Join(lines, "\n"), "mrkdwn": false, "unfurl_links": false}
}

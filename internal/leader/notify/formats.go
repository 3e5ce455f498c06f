package notify

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"strings"
	"time"

	"github.com/selfware/selfware/tree"
)

const (
	// Alertmanager resolves an alert that is not repeated within alertValidity.
	repeatEvery   = time.Minute
	alertValidity = 5 * repeatEvery
	// maxSlackAlerts is how many alerts one Slack message lists in full.
	maxSlackAlerts = 15
	// maxTextBody limits a message in plain text, before moreAlertsLine. ntfy turns a body into an attachment if it has
	// 4,096 bytes or more, or is not UTF-8.
	maxTextBody    = 4000
	moreAlertsLine = "and %d more: selfware-node status"
)

func (r Receiver) encodeBody(alerts []Alert, now time.Time) (body []byte, contentType string, err error) {
	if r.Format == plainText {
		return []byte(r.buildText(alerts)), "text/plain; charset=utf-8", nil
	}
	body, err = json.Marshal(r.buildPayload(alerts, now))
	return body, "application/json", err
}

func (r Receiver) buildPayload(alerts []Alert, now time.Time) any {
	switch r.Format {
	case Alertmanager:
		return r.buildAlertmanagerPayload(alerts, now)
	case Slack:
		return r.buildSlackPayload(alerts)
	}
	return r.buildJSONPayload(alerts)
}

// dashboardLink returns the URL of the dashboard page for an alert, or "" if no dashboard is configured.
func (r Receiver) dashboardLink(a *Alert) string {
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

func (r Receiver) buildJSONPayload(alerts []Alert) any {
	type entry struct {
		Status string `json:"status"`
		Alert
		Link string `json:"link,omitempty"`
	}
	list := make([]entry, len(alerts))
	for i, a := range alerts {
		list[i] = entry{"firing", a, r.dashboardLink(&a)}
		if !a.Ended.IsZero() {
			list[i].Status = "resolved"
		}
	}
	return map[string]any{"cluster": r.Cluster, "problems": list}
}

func (r Receiver) buildAlertmanagerPayload(alerts []Alert, now time.Time) (list []map[string]any) {
	for _, a := range alerts {
		ends := a.Ended
		if ends.IsZero() {
			ends = now.Add(alertValidity)
		}
		if ends.Before(a.Since) { // Since came from another leader's clock; Alertmanager would refuse the alert
			a.Since = ends
		}
		one := map[string]any{
			"labels": deleteEmptyValues(map[string]string{
				"alertname": "SelfwareProblem", "severity": "page", "cluster": r.Cluster, "id": a.ID, "kind": a.Kind,
				"tree": tree.TreeName(a.Path), "path": a.Path, "node": a.Node,
			}),
			"annotations": deleteEmptyValues(map[string]string{"summary": a.Headline, "description": a.Cause, "command": a.Command}),
			"startsAt":    a.Since, "endsAt": ends,
		}
		if r.Dashboard != "" {
			one["generatorURL"] = r.dashboardLink(&a)
		}
		list = append(list, one)
	}
	return list
}

func deleteEmptyValues(m map[string]string) map[string]string {
	maps.DeleteFunc(m, func(_, value string) bool { return value == "" })
	return m
}

// slackEscapes prevents a text from injecting a mention, a disguised link or an extra line.
var slackEscapes = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\n", " ")

func (r Receiver) buildSlackPayload(alerts []Alert) any {
	lines := []string{"selfware cluster " + r.Cluster}
	for _, a := range alerts[:min(len(alerts), maxSlackAlerts)] {
		lines = append(lines, r.describeAlert(&a)...)
	}
	if rest := len(alerts) - maxSlackAlerts; rest > 0 {
		lines = append(lines, fmt.Sprintf(moreAlertsLine, rest))
	}
	for i := range lines {
		lines[i] = slackEscapes.Replace(lines[i])
	}
	return map[string]any{"text": strings.Join(lines, "\n"), "mrkdwn": false, "unfurl_links": false}
}

// describeAlert returns the lines of an alert for people. The first line has the headline.
func (r Receiver) describeAlert(a *Alert) []string {
	if !a.Ended.IsZero() {
		return []string{fmt.Sprintf("● Resolved after %v: %s", max(0, a.Ended.Sub(a.Since)).Round(time.Second), a.Headline)}
	}
	lines := []string{"✖ " + a.Headline}
	for _, more := range []string{a.Cause, a.Command, r.dashboardLink(a)} {
		if more != "" {
			lines = append(lines, "    "+more)
		}
	}
	return lines
}

// buildText returns a message in plain text. It names the cluster last, because a phone shows only the first lines.
// If the message would be too long, it has only the headlines that fit.
func (r Receiver) buildText(alerts []Alert) string {
	footer := "selfware cluster " + r.Cluster
	var full, headlines strings.Builder
	omitted := len(alerts)
	for _, a := range alerts {
		for i, line := range r.describeAlert(&a) {
			line = strings.ToValidUTF8(strings.ReplaceAll(line, "\n", " "), "?") + "\n"
			full.WriteString(line)
			if i == 0 && headlines.Len()+len(line)+len(footer) <= maxTextBody {
				headlines.WriteString(line)
				omitted--
			}
		}
	}
	if full.Len()+len(footer) <= maxTextBody {
		return full.String() + footer
	}
	if omitted > 0 {
		fmt.Fprintf(&headlines, moreAlertsLine+"\n", omitted)
	}
	return headlines.String() + footer
}

package admin

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/leader/notify"
)

// NotifyCommand returns the command notify.
func NotifyCommand() *command.Command {
	return &command.Command{
		Name: "notify", Usage: "send alerts about serious problems to Slack, ntfy, Alertmanager or another webhook",
		Group: command.Troubleshoot,
		Subcommands: []*command.Command{
			{
				Name: "set", Usage: "set the webhook that receives alerts; its URL is read from standard input",
				Description: "   An alert is sent when a critical problem begins, and when it is resolved. The same goes for a lost\n" +
					"   node, an unprotected mirror, a failed or overdue backup, and a nearly full volume or disk, after a minute.\n" +
					"   The new webhook replaces the previous webhook, and receives the current problems.\n\n" +
					"   At a terminal, the command prompts for the URL. The URL is stored encrypted, and other commands show\n" +
					"   only its host.",
				Completions: []command.Completion{{Flag: "format", Words: []string{"alertmanager", "json", "slack", "text"}}},
				Examples:    []command.Example{{Args: "notify set --format slack < webhook-url.txt", Purpose: "Send alerts to a Slack channel"}},
				Flags: []cli.Flag{
					&cli.StringFlag{Name: "format", Usage: "`FORMAT` of the alerts: alertmanager, slack, json, or text for ntfy (required)"},
					&cli.StringFlag{Name: "dashboard", Usage: "base `URL` of the dashboard, without /ui/, for the links in alerts"},
				},
				Action: connect.WithClientPrintingResult(setNotify),
			},
			{
				Name: "heartbeat", Usage: "request a URL every minute; the URL is read from standard input",
				Description: "   The leader requests the URL while the cluster has a quorum. Use a service that alerts you when the\n" +
					"   requests stop. The heartbeat needs no webhook. Its URL is stored encrypted.",
				Examples: []command.Example{{Args: "notify heartbeat < heartbeat-url.txt", Purpose: "Let an outside service notice when the whole cluster is gone"}},
				Flags:    []cli.Flag{&cli.BoolFlag{Name: "remove", Usage: "stop the heartbeat, and delete its URL"}},
				Action:   connect.WithClientPrintingResult(changeHeartbeat),
			},
			{
				Name: "show", Usage: "show where alerts and the heartbeat are sent, and whether delivery works",
				IsReadOnly: true,
				Examples:   []command.Example{{Args: "notify show", Purpose: "Check whether alerts are being delivered"}},
				Flags:      []cli.Flag{flags.JSON()}, Action: connect.WithClient(showNotify),
			},
			{
				Name: "test", Usage: "send a test alert",
				Examples: []command.Example{{Args: "notify test", Purpose: "Send a test alert to the webhook"}},
				Action: connect.WithClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (apitype.Done, error) {
					return cl.TestNotify(ctx)
				}),
			},
			{
				Name: "remove", Usage: "stop sending alerts, and delete the webhook URL",
				Examples: []command.Example{{Args: "notify remove", Purpose: "Turn alerts off"}},
				Action: connect.WithClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (apitype.Done, error) {
					return cl.RemoveNotify(ctx)
				}),
			},
		},
	}
}

func setNotify(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
	if c.String("format") == "" {
		return apitype.Done{}, exit.Usagef("--format is missing: choose alertmanager, slack, json or text")
	}
	if err := notify.CheckFormat(c.String("format")); err != nil {
		return apitype.Done{}, exit.Usagef("%v", err)
	}
	url, err := readSecretURL(c, "Webhook")
	if err != nil {
		return apitype.Done{}, err
	}
	return cl.SetNotify(ctx, apitype.Notify{URL: url, Format: c.String("format"), Dashboard: c.String("dashboard")})
}

func changeHeartbeat(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
	if c.Bool("remove") {
		return cl.RemoveHeartbeat(ctx)
	}
	url, err := readSecretURL(c, "Heartbeat")
	if err != nil {
		return apitype.Done{}, err
	}
	return cl.SetHeartbeat(ctx, apitype.Heartbeat{URL: url})
}

func readSecretURL(c *cli.Context, purpose string) (url string, err error) {
	if console.IsTerminal(os.Stdin) {
		url, err = console.PromptWithoutEcho(c, purpose+" URL (not shown): ")
	} else {
		url, err = fileio.ReadText(c, "-", 64<<10)
	}
	url = strings.TrimSpace(url)
	if err == nil && url == "" {
		err = exit.Usagef("there is no URL on standard input: nothing was changed")
	}
	return url, err
}

func showNotify(c *cli.Context, cl *client.Client) error {
	st, err := cl.Notify(c.Context)
	switch {
	case err != nil:
		return err
	case c.Bool("json"):
		return console.PrintJSON(c, st)
	}
	receiver := "Alerts are off. To set a webhook, see `selfware-node notify set --help`."
	if st.Format != "" {
		receiver = fmt.Sprintf("receiver   %s\nformat     %s\ndashboard  %s\nwaiting    %d\nerror      %s",
			cmp.Or(st.Origin, "-"), st.Format, cmp.Or(st.Dashboard, "-"), st.Waiting, cmp.Or(st.Error, "-"))
	}
	_, err = fmt.Fprintf(c.App.Writer, "%s\n%s", receiver, describeHeartbeat(st.Heartbeat))
	return err
}

func describeHeartbeat(h *apitype.HeartbeatStatus) string {
	if h == nil {
		return ""
	}
	delivered := "not yet by this leader"
	if !h.LastSuccess.IsZero() {
		delivered = h.LastSuccess.Local().Format(time.DateTime)
	}
	return fmt.Sprintf("\nheartbeat  %s\ndelivered  %s\nerror      %s\n", cmp.Or(h.Origin, "-"), delivered, cmp.Or(h.Error, "-"))
}

package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/notify"
)

func notifyCommand() *cli.Command {
	return &cli.Command{
		Name: "notify", Usage: "send alerts about critical problems to Slack, Alertmanager or another webhook",
		Subcommands: []*cli.Command{
			{
				Name: "set", Usage: "set the webhook that receives alerts; its URL is read from standard input",
				Description: "   An alert is sent when a critical problem begins, and when it is resolved. The new webhook replaces the\n" +
					"   previous webhook, and receives the current problems immediately.\n\n" +
					"   At a terminal, the command prompts for the URL. The URL is stored encrypted, and other commands show\n" +
					"   only its host.",
				Flags: []cli.Flag{
					&cli.StringFlag{Name: "format", Usage: "`FORMAT` of the alerts: alertmanager, slack or json (required)"},
					&cli.StringFlag{Name: "dashboard", Usage: "base `URL` of the dashboard, without /ui/, for the links in alerts"},
				},
				Action: withClientPrintingResult(setNotify),
			},
			{Name: "show", Usage: "show where alerts are sent, and whether delivery works", Flags: []cli.Flag{jsonFlag()}, Action: withClient(showNotify)},
			{
				Name: "test", Usage: "send a test alert",
				Action: withClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (apitype.Done, error) {
					return cl.TestNotify(ctx)
				}),
			},
			{
				Name: "remove", Usage: "stop sending alerts, and delete the webhook URL",
				Action: withClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (apitype.Done, error) {
					return cl.RemoveNotify(ctx)
				}),
			},
		},
	}
}

func setNotify(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
	if c.String("format") == "" {
		return apitype.Done{}, usagef("--format is missing: choose alertmanager, slack or json")
	}
	if err := notify.CheckFormat(c.String("format")); err != nil {
		return apitype.Done{}, usageError{err.Error()}
	}
	url, err := readReceiverURL(c)
	if err != nil {
		return apitype.Done{}, err
	}
	url = strings.TrimSpace(url)
	if url == "" {
		return apitype.Done{}, usagef("there is no URL on standard input: nothing was changed")
	}
	return cl.SetNotify(ctx, apitype.Notify{URL: url, Format: c.String("format"), Dashboard: c.String("dashboard")})
}

func readReceiverURL(c *cli.Context) (string, error) {
	if isTerminal(os.Stdin) {
		return promptWithoutEcho(c, "Webhook URL (not shown): ")
	}
	text, err := readFile(c, "-", 64<<10)
	return stripBOMAndUTF16(string(text)), err
}

func showNotify(c *cli.Context, cl *client.Client) error {
	st, err := cl.Notify(c.Context)
	switch {
	case err != nil:
		return err
	case c.Bool("json"):
		return printJSON(c, st)
	case st.Format == "":
		_, err = fmt.Fprintln(c.App.Writer, "Alerts are off. To set a webhook, see `selfware-node notify set --help`.")
		return err
	}
	_, err = fmt.Fprintf(c.App.Writer, "receiver   %s\nformat     %s\ndashboard  %s\nwaiting    %d\nerror      %s\n",
		cmp.Or(st.Origin, "-"), st.Format, cmp.Or(st.Dashboard, "-"), st.Waiting, cmp.Or(st.Error, "-"))
	return err
}

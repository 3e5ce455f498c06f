package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/notify"
)

func notifyCommand() *cli.Command {
	return &cli.Command{
		Name: "notify", Usage: "post a message when a problem to act on begins and ends", Category: catRaft,
		Subcommands: []*cli.Command{
			{
				Name: "set", Usage: "say where to post; the URL is read from standard input",
				Description: "   The URL is a secret: it is stored encrypted, and no command shows more than its host. At a terminal\n" +
					"   you are asked for it. It replaces the receiver before, and gets the problems that there are now.",
				Flags: []cli.Flag{
					&cli.StringFlag{Name: "format", Usage: "`FORMAT` that the receiver takes: alertmanager, slack or json"},
					&cli.StringFlag{Name: "dashboard", Usage: "`URL` at which people open the dashboard, without /ui/; messages link to its pages"},
				},
				Action: withClientPrintingResult(setNotify),
			},
			{Name: "show", Usage: "show where problems are posted, and whether that works", Flags: []cli.Flag{jsonFlag()}, Action: withClient(showNotify)},
			{
				Name: "test", Usage: "have the leader post a test message",
				Action: withClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (api.Done, error) {
					return cl.TestNotify(ctx)
				}),
			},
			{
				Name: "remove", Usage: "post no more, and forget the URL",
				Action: withClientPrintingResult(func(ctx context.Context, _ *cli.Context, cl *client.Client) (api.Done, error) {
					return cl.RemoveNotify(ctx)
				}),
			},
		},
	}
}

func setNotify(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error) {
	if c.String("format") == "" {
		return api.Done{}, usagef("say what the receiver takes: --format alertmanager, slack or json")
	}
	if err := notify.CheckFormat(c.String("format")); err != nil {
		return api.Done{}, usageError{err.Error()}
	}
	url, err := readReceiverURL(c)
	if err != nil {
		return api.Done{}, err
	}
	url = strings.TrimSpace(url)
	if url == "" {
		return api.Done{}, usagef("there is no URL on standard input: nothing was changed")
	}
	return cl.SetNotify(ctx, api.Notify{URL: url, Format: c.String("format"), Dashboard: c.String("dashboard")})
}

func readReceiverURL(c *cli.Context) (string, error) {
	if isTerminal(os.Stdin) {
		return promptWithoutEcho(c, "URL of the receiver (not shown): ")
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
		_, err = fmt.Fprintln(c.App.Writer, "problems are posted nowhere; set a receiver: selfware-node notify set --help")
		return err
	}
	_, err = fmt.Fprintf(c.App.Writer, "receiver   %s\nformat     %s\ndashboard  %s\nwaiting    %d\nerror      %s\n",
		cmp.Or(st.Origin, "-"), st.Format, cmp.Or(st.Dashboard, "-"), st.Waiting, cmp.Or(st.Error, "-"))
	return err
}

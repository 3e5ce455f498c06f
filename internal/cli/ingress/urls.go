package ingress

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
)

// maxRootSize is the API's limit for the root certificate of an ACME server.
const maxRootSize = 16 << 10

// URLsCommand returns the command urls.
func URLsCommand() *command.Command {
	return &command.Command{
		Name: "urls", Usage: "list the URLs of all trees, with their certificates and requests",
		Group: command.ConnectToPrograms, IsReadOnly: true, IsList: true,
		Description: "   A port gets a URL with the key `url` in its tree file. The figures are those of the last minute.",
		Examples:    []command.Example{{Args: "urls", Purpose: "List all URLs, with their certificates"}},
		Flags:       []cli.Flag{flags.JSON()}, Action: connect.WithClient(listURLs),
		Subcommands: []*command.Command{
			{
				Name: "set", Usage: "change the settings for all URLs",
				AllowsEmptyFlags: true,
				Description: "   Settings that you leave out stay as they are. An empty value, such as --nodes '', restores the default.\n" +
					"   A new --acme replaces the automatic certificates, and resets --acme-internal and --eab-key-id.",
				Examples: []command.Example{
					{Args: "urls set --email ops@example.com", Purpose: "Give the CA a contact address"},
					{Args: "urls set --trust 10.0.0.2 --proxy-protocol", Purpose: "Get the addresses of clients from a load balancer"},
				},
				Flags: []cli.Flag{
					&cli.StringFlag{Name: "acme", Usage: "order certificates from the CA with this directory `URL`, or use the private CA for all names: private", DefaultText: "Let's Encrypt"},
					&cli.StringFlag{Name: "acme-root", Usage: "also trust the root certificate in this `FILE` for connections to the CA"},
					&cli.BoolFlag{Name: "acme-internal", Usage: "use the CA of --acme also for names below .internal, .home.arpa and .test; turn it off with --acme-internal=false", DisableDefaultText: true},
					&cli.StringFlag{Name: "eab-key-id", Usage: "use the key with this `ID` for external account binding at the CA of --acme"},
					&cli.StringFlag{Name: "eab-key-file", Usage: "read the HMAC key for external account binding from this `FILE`, or from standard input with -"},
					&cli.StringFlag{Name: "email", Usage: "give the CA this contact `ADDRESS`"},
					&cli.StringFlag{Name: "trust", Usage: "keep the X-Forwarded headers of proxies in these networks (`CIDR`, separated by commas)"},
					&cli.BoolFlag{Name: "proxy-protocol", Usage: "expect a header of the PROXY protocol from the trusted proxies; turn it off with --proxy-protocol=false", DisableDefaultText: true},
					&cli.StringFlag{Name: "nodes", Usage: "accept requests only on nodes with this `LABEL=VALUE`", DefaultText: "all except worker nodes"},
					&cli.StringFlag{Name: "ports", Usage: "listen on these two `PORTS`, for HTTP and HTTPS", DefaultText: "80,443"},
				},
				Action: connect.WithClientPrintingResult(setURLSettings),
			},
			{
				Name: "renew", Usage: "order a new certificate for a host now", ArgsUsage: "HOST",
				Description: "   Certificates are renewed automatically. Use this after you have fixed the reason why an order failed.\n" +
					"   Let's Encrypt allows 5 failures an hour, and 5 certificates a week for the same name.",
				Examples: []command.Example{{Args: "urls renew shop.example.com", Purpose: "Order the certificate again, after fixing its DNS record"}},
				Action: connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
					return cl.RenewCertificate(ctx, c.Args().First())
				}),
			},
			{
				Name: "ca", Usage: "print the certificate of the private CA, for browsers and curl",
				IsReadOnly: true,
				Examples:   []command.Example{{Args: "urls ca > sites-ca.pem", Purpose: "Save the certificate, to import it into a browser"}},
				Action:     connect.WithClient(printPrivateCA),
			},
		},
	}
}

func listURLs(c *cli.Context, cl *client.Client) error {
	all, err := cl.URLs(c.Context)
	switch {
	case err != nil:
		return err
	case c.Bool("json"):
		return console.PrintJSON(c, all)
	}
	show.URLs(c.App.Writer, all, time.Now(), console.Style())
	return nil
}

func printPrivateCA(c *cli.Context, cl *client.Client) error {
	all, err := cl.URLs(c.Context)
	if err != nil {
		return err
	}
	if all.PrivateCA == "" {
		return errors.New("the cluster has no private CA yet; it creates one for the first url with a name such as https://shop.localhost or https://wiki.internal")
	}
	_, err = io.WriteString(c.App.Writer, all.PrivateCA)
	return err
}

func setURLSettings(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
	if !slices.ContainsFunc([]string{"acme", "acme-root", "acme-internal", "eab-key-id", "eab-key-file", "email", "trust", "proxy-protocol", "nodes", "ports"}, c.IsSet) {
		return apitype.Done{}, exit.Usagef("there is no setting to change: give a flag, such as --email ADDRESS")
	}
	all, err := cl.URLs(ctx)
	if err != nil {
		return apitype.Done{}, err
	}
	if err := applySettingFlags(c, &all.Settings); err != nil {
		return apitype.Done{}, err
	}
	if err := all.Settings.Validate(); err != nil {
		return apitype.Done{}, exit.Usagef("cannot change the settings: %v", err)
	}
	key, err := readEABKey(c, c.String("eab-key-file"))
	if err != nil {
		return apitype.Done{}, err
	}
	return cl.SetURLSettingsWithKey(ctx, all.Settings, key)
}

func applySettingFlags(c *cli.Context, s *site.Settings) (err error) {
	for flag, setting := range map[string]*string{"email": &s.Email, "nodes": &s.Nodes} {
		if c.IsSet(flag) {
			*setting = c.String(flag)
		}
	}
	if c.IsSet("trust") {
		s.Trust = strings.Fields(strings.ReplaceAll(c.String("trust"), ",", " "))
	}
	if c.IsSet("proxy-protocol") {
		s.ProxyProtocol = c.Bool("proxy-protocol")
	}
	if c.IsSet("ports") {
		if s.HTTPPort, s.HTTPSPort, err = parseSitePorts(c.String("ports")); err != nil {
			return err
		}
	}
	return applyCAFlags(c, s)
}

func applyCAFlags(c *cli.Context, s *site.Settings) (err error) {
	if c.IsSet("acme") && c.String("acme") != s.ACME {
		s.ACME = c.String("acme")
		s.ACMEInternal = false // the new CA may be public, and must not learn internal names
		s.EABKeyID = ""
	}
	if c.IsSet("acme-internal") {
		s.ACMEInternal = c.Bool("acme-internal")
	}
	if c.IsSet("eab-key-id") {
		s.EABKeyID = c.String("eab-key-id")
	}
	if c.IsSet("acme-root") {
		s.ACMERoot, err = readRootCertificate(c.String("acme-root"))
	}
	return err
}

func readEABKey(c *cli.Context, file string) (key string, err error) {
	if file == "" {
		return "", nil
	}
	if _, err := os.Stat(file); err != nil && file != "-" { // leave out the file name, which may be the key
		return "", exit.Usagef("cannot read --eab-key-file: %v; give the name of a file that contains the key, never the key itself", errors.Unwrap(err))
	}
	if file == "-" && console.IsTerminal(os.Stdin) {
		key, err = console.PromptWithoutEcho(c, "HMAC key: ")
	} else {
		key, err = fileio.ReadText(c, file, 4<<10)
	}
	key = strings.TrimSpace(key)
	if err == nil && key == "" {
		err = exit.Usagef("cannot use --eab-key-file: it is empty")
	}
	return key, err
}

func parseSitePorts(text string) (plain, secure int, err error) {
	if text == "" {
		return 0, 0, nil
	}
	first, second, _ := strings.Cut(text, ",")
	plain, _ = strconv.Atoi(first)
	secure, _ = strconv.Atoi(second)
	if min(plain, secure) < 1 {
		return 0, 0, exit.Usagef("cannot use --ports %q: write the port for HTTP and the port for HTTPS, such as 80,443", text)
	}
	return plain, secure, nil
}

func readRootCertificate(file string) (string, error) {
	if file == "" {
		return "", nil
	}
	f, err := os.Open(file)
	if err != nil {
		return "", fmt.Errorf("cannot read --acme-root: %w", err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxRootSize+1))
	if err != nil {
		return "", fmt.Errorf("cannot read --acme-root: %w", err)
	}
	if len(text) == 0 || len(text) > maxRootSize {
		return "", exit.Usagef("cannot use --acme-root %s: it must have one certificate in PEM format, of at most %d KiB", file, maxRootSize>>10)
	}
	return string(text), nil
}

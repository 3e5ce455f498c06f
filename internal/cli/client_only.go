//go:build !linux || clientonly

package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/cli/bundle"
	"github.com/selfware/selfware/internal/cli/simulate"
)

// This file replaces everything that needs a node on this machine. The tag clientonly selects it on Linux too, so that
// tests can run the client that macOS gets.

var errNeedsLinux = errors.New("nodes need Linux, and this build of selfware-node is only a client")

// refuseWithoutNode returns the error for a command that works only on the machine of a node.
func refuseWithoutNode(command string) error {
	return fmt.Errorf("cannot use `%s` here: %w; run the command on a Linux machine", command, errNeedsLinux)
}

func nodeCommands(*app) (commands []*cli.Command) {
	for _, name := range []string{"init", "join", "run", "dev", "replay", "recover", "bench"} {
		commands = append(commands, &cli.Command{
			Name: name, Usage: needsLinux, SkipFlagParsing: true,
			Action: func(*cli.Context) error { return refuseWithoutNode(name) },
		})
	}
	return commands
}

func printJoinToken(*cli.Context) error {
	return fmt.Errorf("%w, or add --worker", refuseWithoutNode("token"))
}
func upgradeNode(*cli.Context) error     { return refuseWithoutNode("upgrade") }
func allowNewStore(*cli.Context) error   { return refuseWithoutNode("volumes create-store") }
func restartOutdated(*cli.Context) error { return refuseWithoutNode("restart --outdated") }

func examineBeforeJoin(*cli.Context) (diagnosis, error) {
	return diagnosis{}, refuseWithoutNode("doctor --before-join")
}

// errPagesNeedLinux refuses to serve pages, since other accounts of this machine could then use the user's login.
var errPagesNeedLinux = errors.New("cannot serve the dashboard here: it must check which account opens it, and that needs Linux")

func serveDashboard(*cli.Context, *client.Client) error {
	return fmt.Errorf("%w; use `selfware-node top`, or open https://NODE:7402/ui/login", errPagesNeedLinux)
}

func serveSimulation(*cli.Context, simulate.Config) error {
	return fmt.Errorf("%w; leave out --serve", errPagesNeedLinux)
}

const canRunNodes = false

const howToChooseNode = "log in (selfware-node login --help), or give --api URL (or SELFWARE_API)"

const defaultGossipPort = 0 // only doctor --before-join would use it

type nodeSettings struct{ ID, Name, ClusterID string }

func refuseDataDir(dir string) error {
	return fmt.Errorf("cannot use the data dir %s: %w; %s", dir, errNeedsLinux, howToChooseNode)
}

func loadNodeSettings(dir string) (nodeSettings, error) { return nodeSettings{}, refuseDataDir(dir) }
func findLocalSocket(dir string) (string, error)        { return "", refuseDataDir(dir) }
func explainSocketError(_ string, err error) error      { return err }

func (s inspectionTarget) runLocalChecks(context.Context) []doctor.Finding {
	return []doctor.Finding{doctor.Found(doctor.Act, "node", "%v", refuseDataDir(s.dir))}
}

func (s inspectionTarget) bundleConfigFromDataDir(cfg bundle.Config) (bundle.Config, error) {
	return cfg, refuseDataDir(s.dir)
}

func maybeRunHelperProcess() {}

func maybeResumeKeeper(context.Context, *signalHandler) (upgraded bool, err error) { return false, nil }

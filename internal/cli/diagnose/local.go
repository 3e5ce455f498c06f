//go:build linux && !clientonly

package diagnose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/base/journal"
	"github.com/selfware/selfware/internal/cli/bundle"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/knock"
	"github.com/selfware/selfware/internal/cli/replay"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/server/api"
)

// defaultGossipPort is the default of the flag --port.
const defaultGossipPort = node.GossipPort

func (s inspectionTarget) runLocalChecks(ctx context.Context) []doctor.Finding {
	r := node.ExamineDir(ctx, s.dir, s.settings)
	r.Node = s.nodes[0]
	switch p := new(apitype.Problem); {
	case errors.As(s.connectErr, new(*net.OpError)):
		stopped := doctor.Found(doctor.Act, "node", "%v", datadir.ExplainNotRunning(s.dir, errors.New("its socket is closed")))
		r.Findings = append(r.Findings, cmp.Or(node.WhyStopped(ctx, s.dir, s.settings), stopped))
	case s.settings.Worker() && errors.As(s.connectErr, &p) && p.Code == apitype.CodeUnauthorized:
		r.Findings = append(r.Findings, doctor.Found(doctor.Note, "node", "a worker node has no information about the rest of the cluster").Mend("run this on a full node too"))
	default:
		r.Findings = append(r.Findings, doctor.Found(doctor.Act, "node", "%v", s.connectErr))
	}
	return doctor.Compare([]doctor.Report{r})
}

func examineBeforeJoin(c *cli.Context) (d diagnosis, err error) {
	who := knock.Candidate{
		Machine: node.Machine(cmp.Or(c.String("data"), os.Getenv(flags.EnvData), datadir.Default)), Version: c.App.Version,
		Port: uint16(c.Int("port")), Token: cmp.Or(c.String("token"), os.Getenv(flags.EnvToken)),
	}
	who.Bind, err = netip.ParseAddr(cmp.Or(c.String("bind"), "::"))
	switch {
	case err != nil:
		return d, exit.Usagef("cannot use --bind %q: give an IP address of this machine", c.String("bind"))
	case c.Int("port") < 1 || c.Int("port") > 65532:
		return d, exit.Usagef("cannot use --port %d: it must be between 1 and 65532", c.Int("port"))
	case c.String("api") != "":
		return d, exit.Usagef("cannot use --api with --before-join, which checks only this machine")
	case c.IsSet("token") && c.IsSet("token-file"):
		return d, exit.Usagef("cannot use --token and --token-file together")
	case c.IsSet("token-file"):
		who.Token, err = fileio.WaitForToken(c.Context, c.String("token-file"), 0, func(string) {})
		if err != nil {
			return d, err
		}
	}
	who.Worker = access.IsWorkerToken(who.Token)
	if who.Worker {
		who.Token = "" // a worker token is not valid on the cluster port
	}
	d.Findings, err = knock.Examine(c.Context, who, c.String("before-join"))
	return d, err
}

func (s inspectionTarget) bundleConfigFromDataDir(cfg bundle.Config, version string) (bundle.Config, error) {
	if len(cfg.Children) > 0 {
		return cfg, fmt.Errorf("cannot use --logs while the node does not answer: the output of its children is in %s", filepath.Join(s.dir, "logs"))
	}
	fmt.Fprintf(cfg.Progress, "cannot get the cluster state from the node, so reading it from %s\n", s.dir)
	cfg.Origin = fmt.Sprintf("Created by selfware %s from the data dir of %s. It shows the last state that this node stored, which may be out of date.", version, s.nodes[0])
	cfg.State = func() (bundle.State, error) {
		m, err := replay.LastState(s.dir)
		return api.Stored{Machine: m}, err
	}
	cfg.Details = func(ctx context.Context, _ string, _ bool) (d doctor.NodeDetails, err error) {
		m := node.Machine(s.dir)
		d.System = m.System()
		if m.Unit() == "" {
			d.LogError = "it is available only from a running node or from the systemd journal"
		} else if d.Log, err = journal.OfUnit(ctx, m.Unit()); err != nil {
			d.LogError = err.Error()
		}
		return d, nil
	}
	return cfg, nil
}

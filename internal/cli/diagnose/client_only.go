//go:build !linux || clientonly

package diagnose

import (
	"context"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/cli/bundle"
	"github.com/selfware/selfware/internal/cli/datadir"
)

const defaultGossipPort = 0 // only doctor --before-join would use it

func examineBeforeJoin(*cli.Context) (diagnosis, error) {
	return diagnosis{}, datadir.RefuseCommand("doctor --before-join")
}

func (s inspectionTarget) runLocalChecks(context.Context) []doctor.Finding {
	return []doctor.Finding{doctor.Found(doctor.Act, "node", "%v", datadir.Refuse(s.dir))}
}

func (s inspectionTarget) bundleConfigFromDataDir(cfg bundle.Config, _ string) (bundle.Config, error) {
	return cfg, datadir.Refuse(s.dir)
}

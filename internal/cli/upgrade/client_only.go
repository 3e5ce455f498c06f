//go:build !linux || clientonly

package upgrade

import (
	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/datadir"
)

func upgradeNode(*cli.Context) error { return datadir.RefuseCommand("upgrade") }

// RestartOutdated always fails in this build.
func RestartOutdated(*cli.Context) error { return datadir.RefuseCommand("restart --outdated") }

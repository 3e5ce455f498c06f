//go:build !linux || clientonly

package volumes

import (
	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/datadir"
)

func allowNewStore(*cli.Context) error { return datadir.RefuseCommand("volumes create-store") }

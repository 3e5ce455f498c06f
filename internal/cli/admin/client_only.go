//go:build !linux || clientonly

package admin

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/datadir"
)

func printJoinToken(*cli.Context) error {
	return fmt.Errorf("%w, or add --worker", datadir.RefuseCommand("token"))
}

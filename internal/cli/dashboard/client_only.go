//go:build !linux || clientonly

package dashboard

import (
	"errors"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/simulate"
)

// errPagesNeedLinux refuses to serve pages, since other accounts of this machine could then use the user's login.
var errPagesNeedLinux = errors.New("cannot serve the dashboard here: it must check which account opens it, and that needs Linux")

func serveDashboard(*cli.Context, *client.Client) error {
	return fmt.Errorf("%w; use `selfware-node top`, or open https://NODE:7402/ui/login", errPagesNeedLinux)
}

// ServeSimulation always fails in this build.
func ServeSimulation(*cli.Context, simulate.Config) error {
	return fmt.Errorf("%w; leave out --serve", errPagesNeedLinux)
}

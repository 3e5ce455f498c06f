package auth

import (
	"cmp"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// DialCommand is what a client runs through SSH to reach the API of this machine's node. It takes no address, so that a
// key which is restricted to it can reach nothing else.
func DialCommand() *command.Command {
	return &command.Command{
		Name: ssh.DialCommand, Hidden: true,
		Action: func(c *cli.Context) error {
			dir := cmp.Or(c.String("data"), os.Getenv(flags.EnvData), datadir.Default)
			return ssh.ServeTunnel(c.Context, ssh.TunnelSocket(filepath.Join("/run", filepath.Base(dir))), os.Stdin, os.Stdout)
		},
	}
}

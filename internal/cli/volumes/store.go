//go:build linux && !clientonly

package volumes

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/storage/store/host"
)

func allowNewStore(c *cli.Context) error {
	dir, err := datadir.Find(c)
	if err != nil {
		return err
	}
	settings, err := node.Load(dir)
	if err != nil {
		return err
	}
	store := host.Dir(dir, settings.Store)
	if err := host.AllowNewStore(dir, store); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "The node will create an empty store in %s as soon as it needs one.\n", store)
	return nil
}

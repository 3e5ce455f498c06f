package logins

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// Config returns the configuration of a client that begins with the node that answered last. If the login is saved,
// the client records a change of that node, and a new CA. If it cannot, the next command tries again.
func (l *Login) Config() client.Config {
	cfg, addresses := l.Account.Config(), l.Addresses
	if len(l.Machines) > 0 {
		cfg.Dial, addresses = dialDestination, destinationsOf(l.Machines)
	}
	first := 0
	if f, err := Find(l.Cluster); err == nil {
		last, _ := readSmallFile(f.lastAddressPath())
		first = max(0, slices.Index(addresses, string(last)))
		cfg.Switched = func(address string) { _ = replaceFile(f.lastAddressPath(), []byte(address), time.Now()) }
	}
	if len(addresses) > 0 {
		cfg.API, cfg.Addresses = addresses[first], slices.Concat(addresses[first+1:], addresses[:first])
	}
	cfg.NewCA = func(ca []byte) {
		// Another command may have changed or removed the login since this one has loaded it.
		if saved, err := Load(l.Cluster); err == nil && saved.Credential == l.Credential {
			saved.CA = string(ca)
			_ = saved.Update()
		}
	}
	return cfg
}

func destinationsOf(machines []Machine) (all []string) {
	for _, m := range machines {
		all = append(all, m.SSH.String())
	}
	return all
}

func dialDestination(ctx context.Context, destination string) (net.Conn, error) {
	host, err := ssh.Parse(destination)
	if err != nil {
		return nil, err
	}
	return host.Dial(ctx)
}

// Connect makes a client of this login find a node that answers. Many requests have time limits that are too short to
// log in with SSH, or to get past a dead machine.
func (l *Login) Connect(ctx context.Context, cl *client.Client) error {
	if len(l.Machines) == 0 && len(l.Addresses) < 2 {
		return nil
	}
	_, err := cl.Health(ctx)
	if errors.Is(err, context.DeadlineExceeded) && len(l.Machines) > 1 {
		_, err = cl.Health(ctx) // continues with the machines for which no time was left
	}
	// Without SSH, commands handle an unreachable cluster themselves, and some wait for it. With SSH the user would
	// have to answer its questions again.
	if err == nil || len(l.Machines) == 0 || errors.As(err, new(*apitype.Problem)) {
		return nil
	}
	return fmt.Errorf("%w\nIf the cluster has other machines now, name them with `%s --via USER@HOST`", err, cmdline.Format("login", l.Label()))
}

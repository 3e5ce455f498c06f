package logins

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// Redeem exchanges a login token for a login, which it does not save. It connects through the machines if there are
// any, and otherwise to the addresses in the token.
func Redeem(ctx context.Context, token access.Login, machines []Machine) (*Login, error) {
	if len(machines) == 0 {
		account, err := client.Login(ctx, token)
		return &Login{Account: account}, err
	}
	token.Addresses = destinationsOf(machines)
	account, err := client.LoginThrough(ctx, token, dialDestination)
	account.Addresses = nil // Machines replaces them
	return &Login{Account: account, Machines: machines}, err
}

// Create gives this user the role admin, as root on the first of the machines where that works. It returns a login
// through all the machines, which it does not save.
func Create(ctx context.Context, machines []Machine) (*Login, error) {
	var errs []error
	name := newGrantName()
	for _, m := range machines {
		token, err := requestToken(ctx, m.SSH, name)
		if err == nil {
			return Redeem(ctx, token, machines)
		}
		errs = append(errs, err)
	}
	return nil, fmt.Errorf("cannot create a login: %w", cmp.Or(errors.Join(errs...), errors.New("no machine was given")))
}

func requestToken(ctx context.Context, host ssh.Host, name string) (access.Login, error) {
	conn, err := host.Dial(ctx) // a grant that cannot be used would stay behind
	if err != nil {
		return access.Login{}, fmt.Errorf("%s: %w", host, err)
	}
	conn.Close()
	out, err := host.Run(ctx, ssh.Command{Script: `selfware-node access add --role admin -- "$1"`, Args: []string{name}, Root: true})
	if err != nil {
		return access.Login{}, err
	}
	for _, word := range slices.Backward(strings.Fields(out)) {
		if token, err := access.ParseLogin(word); err == nil {
			return token, nil
		}
	}
	return access.Login{}, fmt.Errorf("%s: `selfware-node access add` printed no login token", host)
}

// newGrantName returns a name such as ann@laptop-k3x7. It has a random part because a grant replaces any other grant of
// the same name, which would log out a colleague whose user and machine have the same names.
func newGrantName() string {
	simplify := func(name string) string {
		return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return !textutil.IsAlphanumeric(r) }), "-")
	}
	host, _ := os.Hostname()
	host, _, _ = strings.Cut(host, ".")
	return fmt.Sprintf("%.24s@%.24s-%.4s", cmp.Or(simplify(os.Getenv("USER")), "admin"), simplify(host), strings.ToLower(rand.Text()))
}

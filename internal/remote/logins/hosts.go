package logins

import (
	"context"
	"errors"
	"fmt"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
)

// TryMachines connects once to each machine, and calls logIn with those that answer. The login that it returns keeps
// the other machines too, at the end of its list, and warnings says what is wrong with each.
func TryMachines(ctx context.Context, machines []Machine, logIn func([]Machine) (*Login, error)) (l *Login, warnings []error, err error) {
	var working, failed []Machine
	for _, m := range machines { // one at a time, because ssh may ask about each host key
		conn, err := m.SSH.Dial(ctx)
		if err != nil {
			failed = append(failed, m)
			warnings = append(warnings, fmt.Errorf("%s: %w", m.SSH, err))
			continue
		}
		conn.Close()
		working = append(working, m)
	}
	if len(working) == 0 && len(failed) > 0 {
		return nil, nil, fmt.Errorf("cannot log in: %w", errors.Join(warnings...))
	}
	if l, err = logIn(working); err != nil {
		return nil, warnings, err
	}
	for _, m := range working {
		if err := l.checkNodeOf(ctx, m); err != nil {
			warnings = append(warnings, fmt.Errorf("%s: %w", m.SSH, err))
		}
	}
	l.Machines = append(working, failed...)
	return l, warnings, nil
}

// checkNodeOf returns an error if the machine's node hangs, or belongs to another cluster.
func (l *Login) checkNodeOf(ctx context.Context, m Machine) error {
	cl, err := client.New(client.Config{API: m.SSH.String(), Dial: dialDestination, CA: []byte(l.CA), Credential: l.Credential})
	if err != nil {
		return err
	}
	defer cl.Close()
	if _, err := cl.Health(ctx); !errors.As(err, new(*apitype.Problem)) {
		return err
	}
	return nil
}

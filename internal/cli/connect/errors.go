package connect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"strings"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/problems/grantterms"
	"github.com/selfware/selfware/internal/remote/logins"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// explainExpiredLogin returns an error that says how to log in again, if err means that the login
// is no longer valid. Otherwise it returns nil.
func explainExpiredLogin(a *logins.Login, err error) error {
	var p *apitype.Problem
	if a == nil || !errors.Is(err, client.ErrForeign) && (!errors.As(err, &p) || p.Status != http.StatusUnauthorized) {
		return nil
	}
	again, isComplete := grantterms.Terms{Role: a.Role, Tree: a.Tree}.Command(a.Name), false
	if p != nil && len(p.Errors) > 0 && p.Errors[0].Location == "header.Authorization" {
		// A node cannot tell a login with --for from a token if the grant was created below level 7.
		again, isComplete = show.Clean(strings.Replace(p.Errors[0].Hint, " --print", "", 1)), true
		err = errors.New(p.Errors[0].Message)
	}
	via := ""
	var destinations []string
	for _, m := range a.Machines {
		via = cmp.Or(via, ", with") + " --via " + cmdline.Quote(m.SSH.String())
		destinations = append(destinations, ssh.Scheme+m.SSH.String())
	}
	advice := fmt.Sprintf("ask an admin to run\n  %s\nand then run the login command that it prints%s", again, via)
	if !isComplete {
		advice += ". The admin must add the other limits that your access had, such as --for"
	}
	if len(destinations) > 0 && a.Role == "admin" && a.Tree == "" {
		advice = fmt.Sprintf("with root or sudo on the machines, log in again with `login ssh://HOST`:\n  %s\nOtherwise, %s", cmdline.Format("login", destinations...), advice)
	}
	return fmt.Errorf("your login to the cluster %s is no longer valid (%w); %s", show.Clean(a.Label()), err, advice)
}

// IsNotFound reports whether a node has answered that something does not exist.
func IsNotFound(err error) bool {
	var p *apitype.Problem
	return errors.As(err, &p) && p.Code == apitype.CodeNotFound
}

// IsRefused reports whether the cluster has refused a request.
func IsRefused(err error) bool {
	var p *apitype.Problem
	return errors.As(err, &p) && p.Code == apitype.CodeRefused
}

// ExplainError adds advice to the error of a request.
func ExplainError(c *cli.Context, err error) error {
	if err == nil || errors.As(err, new(signals.InterruptedError)) {
		return err
	}
	var p *apitype.Problem
	t, _ := FindTarget(c)
	switch ended := explainExpiredLogin(t.Login, err); {
	case ended != nil:
		return ended
	case errors.As(err, &p):
		return ProblemToError(p)
	case c.Context.Err() != nil:
		return context.Cause(c.Context)
	case t.Login != nil:
		return err // the error already names the addresses
	}
	var dial *net.OpError
	switch {
	case !errors.As(err, &dial):
		return err // not about the connection, but about a file or an answer
	case t.Data != "":
		return datadir.ExplainSocketError(t.Data, err)
	case errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED):
		return fmt.Errorf("no node answers at %s: is it running, and is that its API address? (%w)", t.API, err)
	}
	return err
}

// ProblemToError returns an error with all details of a node's refusal.
func ProblemToError(p *apitype.Problem) error {
	text := p.Detail
	for _, m := range p.Errors {
		if strings.Contains(text, m.Message) {
			continue
		}
		text += "\n"
		if m.Line > 0 {
			text += fmt.Sprintf("%d:%d: ", m.Line, m.Column)
		}
		text += m.Message
		if m.Hint != "" {
			text += "; " + m.Hint
		}
	}
	if p.Code == apitype.CodeNotFound {
		return NotFoundError{errors.New(text)}
	}
	return errors.New(text)
}

// NotFoundError says that something which the command line names does not exist.
type NotFoundError struct{ error }

// NotFoundf returns a NotFoundError with a formatted message.
func NotFoundf(format string, args ...any) error { return NotFoundError{fmt.Errorf(format, args...)} }

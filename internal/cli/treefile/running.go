package treefile

import (
	"context"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// FetchRunning returns the current revision of a tree, or an empty spec if there is no such tree.
func FetchRunning(ctx context.Context, cl *client.Client, name string) (tree.Spec, error) {
	text, err := cl.Spec(ctx, name)
	switch {
	case connect.IsNotFound(err):
		return tree.Spec{}, nil
	case err != nil:
		return tree.Spec{}, err
	}
	return spec.ParseStored("the running tree "+name, []byte(text))
}

// FetchIsProject reports whether a running tree was deployed from a Compose file.
func FetchIsProject(ctx context.Context, cl *client.Client, name string) (bool, error) {
	status, err := cl.Tree(ctx, name)
	return status.Compose, err
}

// Fetch returns the current file of a tree, parsed.
func Fetch(ctx context.Context, cl *client.Client, name string) (tree.Spec, error) {
	text, err := cl.Spec(ctx, name)
	if err != nil {
		return tree.Spec{}, err
	}
	return spec.ParseStored(name, []byte(text))
}

package client

import (
	"context"
	"net/url"
	"strconv"

	"github.com/selfware/selfware/api/apitype"
)

// WithMessage returns a client whose Apply and ApplyAll store a message of at most 512 characters with
// the revisions that they create.
func (c *Client) WithMessage(message string) *Client {
	copy := *c
	copy.message = message
	return &copy
}

// Diff compares two revisions of a tree file. If to is 0, it is the current revision. If from is 0, it is
// the revision before to.
func (c *Client) Diff(ctx context.Context, name string, from, to int) (apitype.RevisionDiff, error) {
	q := url.Values{}
	if from != 0 {
		q.Set("from", strconv.Itoa(from))
	}
	if to != 0 {
		q.Set("to", strconv.Itoa(to))
	}
	return getJSON[apitype.RevisionDiff](ctx, c, "/v1/trees/"+url.PathEscape(name)+"/diff", q)
}

// WithoutSiteCheck returns a client whose Apply and ApplyAll start an update that is not judged by the answers of its sites.
func (c *Client) WithoutSiteCheck() *Client {
	copy := *c
	copy.skipSiteCheck = true
	return &copy
}

// ForCompose returns a client whose Apply says that the tree file was converted from a Compose project.
func (c *Client) ForCompose() *Client {
	copy := *c
	copy.isCompose = true
	return &copy
}

// WithVariables returns a client whose Apply stores the names of the variables that had values in the Compose project.
func (c *Client) WithVariables(names []string) *Client {
	copy := *c
	copy.variables = names
	return &copy
}

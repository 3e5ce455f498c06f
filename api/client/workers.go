package client

import (
	"context"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api"
)

// WorkerToken makes a token with which machines join as worker nodes.
func (c *Client) WorkerToken(ctx context.Context, terms api.WorkerTerms) (api.WorkerToken, error) {
	return post[api.WorkerToken](ctx, c, "/v1/worker-tokens", terms)
}

// Enroll asks the API at addr to take a worker node with this name and public key. The secret of the token is
// sent only to a node of the CA that the token names. It can be repeated.
func Enroll(ctx context.Context, addr string, token access.WorkerToken, name string, public []byte) (api.Enrolled, error) {
	ca, err := findCA(ctx, access.Login{Addresses: []string{addr}, CA: token.CA})
	if err != nil {
		return api.Enrolled{}, err
	}
	c, err := New(Config{API: addr, CA: []byte(ca)})
	if err != nil {
		return api.Enrolled{}, err
	}
	defer c.Close()
	return post[api.Enrolled](ctx, c, "/v1/enroll", api.Enrollment{Secret: token.Secret[:], Name: name, Public: public})
}

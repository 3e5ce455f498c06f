package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/selfware/selfware/api/apitype"
)

// Secrets lists the names of all secrets. No request returns their values.
func (c *Client) Secrets(ctx context.Context) ([]apitype.Secret, error) {
	return getJSON[[]apitype.Secret](ctx, c, "/v1/secrets", nil)
}

// SetSecret gives a secret a new value, of 64 KiB at most.
func (c *Client) SetSecret(ctx context.Context, name string, value []byte) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{
		method: http.MethodPut, path: "/v1/secrets/" + url.PathEscape(name), body: value, contentType: "application/octet-stream",
	})
}

// SetSecrets sets several secrets in one step: all of them, or none. A child that uses several of them
// restarts once.
func (c *Client) SetSecrets(ctx context.Context, values map[string][]byte) (apitype.Done, error) {
	return postJSON[apitype.Done](ctx, c, "/v1/secrets", apitype.SecretValues{Values: values})
}

// RemoveSecret removes a secret that nobody uses.
func (c *Client) RemoveSecret(ctx context.Context, name string) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/secrets/" + url.PathEscape(name)})
}

// RestoreWithSecrets restores the backup of another cluster together with its decrypted secrets.
func (c *Client) RestoreWithSecrets(ctx context.Context, restore apitype.Restore) (apitype.Done, error) {
	if _, err := apitype.OpenSnapshot(restore.Snapshot); err != nil {
		return apitype.Done{}, err
	}
	r := request{method: http.MethodPost, path: "/v1/raft/restore", slow: true, keyless: true}
	r.setJSONBody(restore)
	return callJSON[apitype.Done](ctx, c, r)
}

// SetLock turns the lock on or off. While it is on, the key to the secrets is kept off all disks.
func (c *Client) SetLock(ctx context.Context, on bool) (apitype.Done, error) {
	r := request{method: http.MethodDelete, path: "/v1/lock", keyless: true}
	if on {
		r.method = http.MethodPut
	}
	return callJSON[apitype.Done](ctx, c, r)
}

// Unlock opens the locked keys with the recovery code.
func (c *Client) Unlock(ctx context.Context, code string) (apitype.Done, error) {
	return postJSON[apitype.Done](ctx, c, "/v1/unlock", map[string]string{"code": code})
}

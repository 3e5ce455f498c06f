package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/site"
)

// URLs returns the URLs of the cluster, with their certificates and the settings.
func (c *Client) URLs(ctx context.Context) (apitype.URLs, error) {
	return getJSON[apitype.URLs](ctx, c, "/v1/urls", nil)
}

// SetURLSettings replaces the settings for all URLs. Pass a changed copy of apitype.URLs.Settings.
func (c *Client) SetURLSettings(ctx context.Context, settings apitype.URLSettings) (apitype.Done, error) {
	return c.SetURLSettingsWithKey(ctx, settings, "")
}

// SetURLSettingsWithKey is like SetURLSettings, and also sets the key for external account binding, unless eabKey is empty.
func (c *Client) SetURLSettingsWithKey(ctx context.Context, settings apitype.URLSettings, eabKey string) (apitype.Done, error) {
	r := request{method: http.MethodPut, path: "/v1/urls/settings"}
	r.setJSONBody(site.SettingsRequest{Settings: settings, EABKey: eabKey})
	return callJSON[apitype.Done](ctx, c, r)
}

// RenewCertificate makes the cluster order a new certificate for a host now.
func (c *Client) RenewCertificate(ctx context.Context, host string) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodPost, path: "/v1/certificates/" + url.PathEscape(host) + "/renew"})
}

// Requests returns the last requests that the children at or below path have received after since, the oldest first. If
// node is not empty, it returns only those that this node has accepted.
func (c *Client) Requests(ctx context.Context, path, node string, since time.Time, last int) ([]apitype.SiteRequest, error) {
	query := omitIfEmpty(url.Values{"path": {path}, "node": {node}, "last": {strconv.Itoa(last)}}, "node")
	if !since.IsZero() {
		query.Set("since", since.UTC().Format(time.RFC3339Nano))
	}
	return getJSON[[]apitype.SiteRequest](ctx, c, "/v1/requests", query)
}

package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// The formats of messages.
const (
	Alertmanager = "alertmanager"
	Slack        = "slack"
	JSON         = "json"
)

const (
	maxURLLength = 2048
	postTimeout  = 10 * time.Second
	// maxRetryAfter limits how long a receiver can delay the next post.
	maxRetryAfter = 10 * time.Minute
)

// Receiver is the endpoint to which a cluster posts its alerts.
type Receiver struct {
	URL, Format string
	Dashboard   string // the address to which messages link; if empty, they have no links
	Cluster     string
}

// CheckFormat returns an error unless format is Alertmanager, Slack or JSON.
func CheckFormat(format string) error {
	if format != Alertmanager && format != Slack && format != JSON {
		return fmt.Errorf("cannot use the format %.64q: choose alertmanager, slack or json", format)
	}
	return nil
}

// Validate returns the first mistake in r.
func (r Receiver) Validate() error {
	if _, err := parseURL(r.URL); err != nil {
		return fmt.Errorf("cannot use the URL: %w", err)
	}
	if u, err := parseURL(r.Dashboard); r.Dashboard != "" && (err != nil || u.User != nil || strings.ContainsAny(r.Dashboard, "?#")) {
		return errors.New("cannot use the address of the dashboard: write one such as https://n1.example.com:7402, without a password or a query")
	}
	return CheckFormat(r.Format)
}

func parseURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	isWebURL := err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != ""
	if !isWebURL || len(text) > maxURLLength || strings.Contains(text, " ") {
		return nil, fmt.Errorf("it must begin with http:// or https:// and a host, and have no spaces and at most %d bytes", maxURLLength)
	}
	if port, err := strconv.ParseUint(u.Port(), 10, 16); u.Port() != "" && (err != nil || port == 0) {
		return nil, errors.New("its port must be from 1 to 65535")
	}
	return u, nil
}

// Origin returns the scheme and the host of the URL.
func (r Receiver) Origin() string {
	u, err := parseURL(r.URL)
	if err != nil {
		return ""
	}
	return u.Scheme + "://" + u.Host
}

var client = &http.Client{
	Timeout:       postTimeout,
	Transport:     &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, MaxResponseHeaderBytes: 64 << 10},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// Post sends alerts in one request.
func (r Receiver) Post(ctx context.Context, alerts []Alert, now time.Time) error {
	u, err := parseURL(r.URL)
	if err != nil {
		return err
	}
	if r.Format == Alertmanager && strings.Trim(u.Path, "/") == "" {
		u.Path = "/api/v2/alerts"
	}
	body, err := json.Marshal(r.buildPayload(alerts, now))
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, u.String(), bytes.NewReader(body))
	if err != nil {
		return r.redactError(err)
	}
	req.Header = http.Header{"Content-Type": {"application/json"}, "User-Agent": {"selfware"}}
	res, err := client.Do(req)
	if err != nil {
		return r.redactError(err)
	}
	res.Body.Close()
	switch res.StatusCode / 100 {
	case 2:
		return nil
	case 3:
		return fmt.Errorf("cannot post to %s: it answers with a redirect, which is not followed; set the final URL", r.Origin())
	}
	err = fmt.Errorf("cannot post to %s: it answers %d %s", r.Origin(), res.StatusCode, http.StatusText(res.StatusCode))
	return &refusedError{err, parseRetryAfter(res.Header.Get("Retry-After"), now)}
}

// refusedError is a response with an error status. retryAfter is the delay that the receiver asks for,
// if any.
type refusedError struct {
	error
	retryAfter time.Duration
}

// parseRetryAfter reads a number of seconds or a date. It returns at most maxRetryAfter, and 0 for any other text.
func parseRetryAfter(header string, now time.Time) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return min(time.Duration(seconds)*time.Second, maxRetryAfter)
	}
	if at, err := http.ParseTime(header); err == nil {
		return min(max(at.Sub(now), 0), maxRetryAfter)
	}
	return 0
}

// redactError rewrites an error from net/http so that it is safe to show. Such errors quote the secret
// URL, and responses that could not be parsed.
func (r Receiver) redactError(err error) error {
	if e, is := errors.AsType[net.Error](err); is && e.Timeout() {
		return fmt.Errorf("cannot post to %s: no answer within %v", r.Origin(), postTimeout)
	}
	if e, is := errors.AsType[*url.Error](err); is {
		err = e.Err
	}
	why, _, _ := strings.Cut(err.Error(), ` "`)
	return fmt.Errorf("cannot post to %s: %s", r.Origin(), why)
}

package notify

import (
	"bytes"
	"context"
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
	plainText    = "text"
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

// CheckFormat returns an error unless format is alertmanager, slack, json or text.
func CheckFormat(format string) error {
	if format != Alertmanager && format != Slack && format != JSON && format != plainText {
		return fmt.Errorf("cannot use the format %.64q: choose alertmanager, slack, json or text", format)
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
	body, contentType, err := r.encodeBody(alerts, now)
	if err != nil {
		return err
	}
	if err := sendRequest(ctx, http.MethodPost, u.String(), contentType, body, now); err != nil {
		return fmt.Errorf("cannot post to %s: %w", r.Origin(), err)
	}
	return nil
}

// Ping requests the URL with GET, as a heartbeat.
func (r Receiver) Ping(ctx context.Context) error {
	if err := sendRequest(ctx, http.MethodGet, r.URL, "", nil, time.Now()); err != nil {
		return fmt.Errorf("cannot request %s: %w", r.Origin(), err)
	}
	return nil
}

// sendRequest returns an error unless the answer has a 2xx status. The error does not contain the URL.
func sendRequest(ctx context.Context, method, secretURL, contentType string, body []byte, now time.Time) error {
	req, err := http.NewRequestWithContext(ctx, method, secretURL, bytes.NewReader(body))
	if err != nil {
		return redactError(err)
	}
	req.Header.Set("User-Agent", "selfware")
	if contentType != "" {
		req.Header.Set("Content-Type", contentType)
	}
	res, err := client.Do(req)
	if err != nil {
		return redactError(err)
	}
	res.Body.Close()
	switch res.StatusCode / 100 {
	case 2:
		return nil
	case 3:
		return errors.New("it answers with a redirect, which is not followed; set the final URL")
	}
	err = fmt.Errorf("it answers %d %s", res.StatusCode, http.StatusText(res.StatusCode))
	return &refusedError{err, res.StatusCode, parseRetryAfter(res.Header.Get("Retry-After"), now)}
}

// refusedError is a response with an error status. retryAfter is the delay that the receiver asks for,
// if any.
type refusedError struct {
	error
	status     int
	retryAfter time.Duration
}

// isContentRejected reports whether a post has failed in a way that a shorter post may avoid.
func isContentRejected(err error) bool {
	refused, is := errors.AsType[*refusedError](err)
	return is && (refused.status == http.StatusBadRequest || refused.status == http.StatusRequestEntityTooLarge)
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
func redactError(err error) error {
	if e, is := errors.AsType[net.Error](err); is && e.Timeout() {
		return fmt.Errorf("no answer within %v", postTimeout)
	}
	if e, is := errors.AsType[*url.Error](err); is {
		err = e.Err
	}
	why, _, _ := strings.Cut(err.Error(), ` "`)
	return errors.New(why)
}

package peerversion

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/release"
)

const (
	// timeout limits a whole check. A machine that is off delays the caller by this much.
	timeout        = 2 * time.Second
	maxAnswerBytes = 4 << 10
)

// Check asks all API addresses at once, and returns a *release.TooOldError for the first that has a node that is too old.
func Check(ctx context.Context, dialer *net.Dialer, apiAddrs []string) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	transport := &http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	errs := make([]error, len(apiAddrs))
	var asking sync.WaitGroup
	for i, addr := range apiAddrs {
		asking.Go(func() {
			if level, isNode := askLevel(ctx, transport, addr); isNode && level < release.PreviousLevel {
				errs[i] = &release.TooOldError{Who: "the node at " + addr, Level: level}
			}
		})
	}
	asking.Wait()
	return cmp.Or(errs...)
}

// askLevel returns the newest level that the node at addr knows. isNode is false if no node answers there.
func askLevel(ctx context.Context, transport *http.Transport, addr string) (level int, isNode bool) {
	res, err := requestVersion(ctx, transport, "https://"+addr)
	if err != nil { // a node without keys has no certificate
		res, err = requestVersion(ctx, transport, "http://"+addr)
	}
	if err != nil {
		return 0, false
	}
	defer res.Body.Close()
	var v apitype.Version
	err = json.NewDecoder(io.LimitReader(res.Body, maxAnswerBytes)).Decode(&v)
	return v.Level, err == nil && res.StatusCode == http.StatusOK && v.Schema > 0
}

func requestVersion(ctx context.Context, transport *http.Transport, base string) (*http.Response, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/v1/version", nil)
	if err != nil {
		return nil, err
	}
	r.Host = "localhost" // a node accepts only the host names that it knows
	return transport.RoundTrip(r)
}

// APIAddrs returns the API addresses of the nodes with these cluster addresses. The API's port follows the cluster port.
func APIAddrs(clusterAddrs []string) (addrs []string) {
	for _, addr := range clusterAddrs {
		host, port, _ := net.SplitHostPort(addr)
		if number, err := strconv.Atoi(port); err == nil {
			addrs = append(addrs, net.JoinHostPort(host, strconv.Itoa(number+1)))
		}
	}
	return addrs
}

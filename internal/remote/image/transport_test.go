package image

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
)

// offlineTransport answers every request without using the network.
type offlineTransport struct{}

func (offlineTransport) RoundTrip(*http.Request) (*http.Response, error) {
	return httptest.NewRecorder().Result(), nil
}

func isSent(t *testing.T, transport registryTransport, address string) bool {
	t.Helper()
	transport.next = offlineTransport{}
	req := httptest.NewRequest(http.MethodGet, address, nil)
	req.Header.Set("Authorization", "Bearer secret")
	response, err := transport.RoundTrip(req)
	if err == nil {
		check(t, response.Body.Close())
	}
	return err == nil
}

func TestCredentialsNeedTLS(t *testing.T) {
	for address, allowed := range map[string]bool{"http://example.com/v2/": false, "https://example.com/v2/": true, "http://localhost:5000/v2/": true} {
		if isSent(t, registryTransport{loggedIn: true}, address) != allowed || !isSent(t, registryTransport{}, address) {
			t.Errorf("%s: want a login to be sent: %t, and an anonymous token always", address, allowed)
		}
	}
}

func TestWhereARegistryMaySendItsClient(t *testing.T) {
	for _, c := range []struct {
		registry, destination string
		allowed               bool
	}{
		{"10.0.0.1", "10.0.0.2", true},
		{"10.0.0.1", "[fd12::1]", true},
		{"100.64.0.1", "192.168.0.2", true},
		{"127.0.0.1", "127.0.0.2", true},
		{"127.0.0.1", "172.17.0.2", true},
		{"192.0.2.1", "192.0.2.2", true},
		{"192.0.2.1", "storage.example.com", true},
		{"192.0.2.1", "10.0.0.2", false},
		{"192.0.2.1", "[::ffff:10.0.0.2]", false},
		{"192.0.2.1", "0xa.2", false},
		{"10.0.0.1", "127.0.0.1", false},
		{"10.0.0.1", "0.0.0.0", false},
		{"127.0.0.1", "169.254.169.254", false},
		{"127.0.0.1", "[fe80::1]", false},
		{"10.0.0.1", "[fd00:ec2::254]", false},
	} {
		transport := registryTransport{hostname: "registry.example.com", lookUpHost: func(context.Context, string, string) ([]netip.Addr, error) {
			return []netip.Addr{netip.MustParseAddr(c.registry)}, nil
		}}
		if isSent(t, transport, "https://"+c.destination+"/token") != c.allowed {
			t.Errorf("from %s to %s: want a request: %t", c.registry, c.destination, c.allowed)
		}
	}
	// This is only the check that precedes a connection. Nothing is dialled.
	expectError(t, refuseMetadataAddress("tcp", "169.254.169.254:80", nil), "is never contacted")
	check(t, refuseMetadataAddress("tcp", "10.0.0.2:80", nil))
}

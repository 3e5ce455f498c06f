package client

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
)

// Access lists who may use the API.
func (c *Client) Access(ctx context.Context) (apitype.Grants, error) {
	return getJSON[apitype.Grants](ctx, c, "/v1/access", nil)
}

// Grant gives a person or a program access to the API, or changes their rights. The answer contains a
// secret that cannot be retrieved again.
func (c *Client) Grant(ctx context.Context, name string, ask apitype.Grant) (apitype.Granted, error) {
	r := request{method: http.MethodPut, path: "/v1/access/" + url.PathEscape(name), keyless: true}
	r.setJSONBody(ask)
	return callJSON[apitype.Granted](ctx, c, r)
}

// Ungrant revokes the access of a person or a program.
func (c *Client) Ungrant(ctx context.Context, name string) (apitype.Done, error) {
	return callJSON[apitype.Done](ctx, c, request{method: http.MethodDelete, path: "/v1/access/" + url.PathEscape(name)})
}

// Account holds what a client needs to use the API from another machine. It contains a secret.
type Account struct {
	Cluster   string   `json:"cluster"` // its id
	Addresses []string `json:"addresses"`
	CA        string   `json:"ca"` // as Config.CA
	// Credential is the secret. Name, Role and Tree describe the grant that it belongs to.
	Credential string `json:"credential"`
	Name       string `json:"name"`
	Role       string `json:"role"`
	Tree       string `json:"tree,omitempty"`
}

// Config returns the configuration of a client for the account.
func (a Account) Config() Config {
	c := Config{CA: []byte(a.CA), Credential: a.Credential}
	if len(a.Addresses) > 0 {
		c.API, c.Addresses = a.Addresses[0], a.Addresses[1:]
	}
	return c
}

// maxLogins is how often a login is sent if the connection breaks.
const maxLogins = 3

// Login exchanges an invitation for an account. Only the caller knows the credential: the cluster
// receives its hash.
func Login(ctx context.Context, word access.Login) (Account, error) {
	return LoginThrough(ctx, word, nil)
}

// LoginThrough is like Login, but connects to the addresses of the token with dial; see Config.Dial.
func LoginThrough(ctx context.Context, word access.Login, dial func(ctx context.Context, address string) (net.Conn, error)) (Account, error) {
	random := make([]byte, sha256.Size)
	rand.Read(random)
	a := Account{Addresses: word.Addresses, Credential: access.Credential(random)}
	ca, answered, err := fetchCA(ctx, word, dial)
	if err != nil {
		return a, err
	}
	a.CA = ca
	cfg := a.Config()
	cfg.Credential, cfg.Dial = "", dial // the cluster does not know the credential yet
	c, err := New(cfg)
	if err != nil {
		return a, err
	}
	defer c.Close()
	c.nodes.tryFirst(answered)
	ask := apitype.Login{Invitation: word.InvitationText(), Hash: hex.EncodeToString(access.Hash(a.Credential))}
	var got apitype.LoggedIn
	for range maxLogins {
		if got, err = postJSON[apitype.LoggedIn](ctx, c.Once(ask.Hash), "/v1/login", ask); !Uncertain(err) {
			break
		}
	}
	if err != nil {
		return a, err
	}
	a.Cluster, a.Name, a.Role, a.Tree = got.Cluster, got.Name, got.Role, got.Tree
	for _, addr := range got.Addresses {
		known := func(other string) bool { return apiURL(other, true) == apiURL(addr, true) }
		if len(a.Addresses) < access.MaxAddresses && !slices.ContainsFunc(a.Addresses, known) {
			a.Addresses = append(a.Addresses, addr)
		}
	}
	return a, nil
}

// fetchCA asks the nodes for the CA certificate, which must match the hash in the login token. It also returns the
// index of the address that has answered. dial may be nil.
func fetchCA(ctx context.Context, token access.Login, dial dialFunc) (ca string, answered int, err error) {
	ctx, cancel := context.WithTimeout(ctx, slowTimeout)
	defer cancel()
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, DialContext: (&net.Dialer{Timeout: dialTimeout}).DialContext,
		DisableKeepAlives: true, TLSHandshakeTimeout: dialTimeout,
		// Nothing secret is sent, and the hash tells which certificate is the right one.
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
	}
	cfg := Account{Addresses: token.Addresses}.Config()
	cfg.Dial = dial
	nodes := newNodeList(cfg, true)
	if dial != nil {
		nodes.useDialFunc(transport, dial)
	}
	var errs []error
	for i, addr := range token.Addresses {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, nodes.urls[i]+"/v1/health", nil)
		if err != nil {
			return "", 0, fmt.Errorf("cannot use %q as the address of a node", addr)
		}
		res, err := transport.RoundTrip(req)
		if err != nil {
			errs = append(errs, fmt.Errorf("cannot reach the node at %s: %w", addr, err))
			continue
		}
		res.Body.Close()
		for _, cert := range res.TLS.PeerCertificates {
			if sha256.Sum256(cert.Raw) == token.CA {
				return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw})), i, nil
			}
		}
		errs = append(errs, fmt.Errorf("cannot log in at %s: %w", addr, ErrForeign))
	}
	return "", 0, errors.Join(errs...)
}

// Trust lets a worker node get the secrets, volumes and backups of any child.
func (c *Client) Trust(ctx context.Context, node string) (apitype.Done, error) {
	return postJSON[apitype.Done](ctx, c, "/v1/nodes/"+url.PathEscape(node)+"/trust", nil)
}

// Untrust lets a worker node get secrets, volumes and backups only for children that ask for it.
func (c *Client) Untrust(ctx context.Context, node string) (apitype.Done, error) {
	return postJSON[apitype.Done](ctx, c, "/v1/nodes/"+url.PathEscape(node)+"/untrust", nil)
}

// WorkerToken makes a token with which machines join as worker nodes.
func (c *Client) WorkerToken(ctx context.Context, terms apitype.WorkerTerms) (apitype.WorkerToken, error) {
	return postJSON[apitype.WorkerToken](ctx, c, "/v1/worker-tokens", terms)
}

// Enroll asks the API at addr to add a worker node with this name and public key. The secret of the
// token is sent only to a node whose CA the token names. It is safe to call Enroll again.
func Enroll(ctx context.Context, addr string, token access.WorkerToken, name string, public []byte) (apitype.Enrolled, error) {
	ca, _, err := fetchCA(ctx, access.Login{Addresses: []string{addr}, CA: token.CA}, nil)
	if err != nil {
		return apitype.Enrolled{}, err
	}
	c, err := New(Config{API: addr, CA: []byte(ca)})
	if err != nil {
		return apitype.Enrolled{}, err
	}
	defer c.Close()
	return postJSON[apitype.Enrolled](ctx, c, "/v1/enroll", apitype.Enrollment{Secret: token.Secret[:], Name: name, Public: public})
}

package compat

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// webServerArg, as the first argument, makes the test binary a web server. It answers with the URL that was requested.
const webServerArg = "web-server"

func init() {
	if len(os.Args) != 3 || os.Args[1] != webServerArg {
		return
	}
	fmt.Fprintln(os.Stderr, http.ListenAndServe(os.Args[2], http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "%s://%s%s", r.Header.Get("X-Forwarded-Proto"), r.Host, r.URL.Path)
	})))
	os.Exit(1)
}

// siteTree is the format of a tree file. It takes the test binary, its first argument, an IP address for the port, and further
// keys of the child.
const siteTree = `name: site
children:
  - {id: web, run: [%q, %s, "127.0.0.1:$(PORT)"], env: MARK, ports: {http: {at: "%s:17405", url: "https://shop.test"}}, %s}
`

// startSite applies siteTree, and returns a target for each node. A request to it fails unless the node serves the URL
// with the first certificate that the site has had.
func startSite(c *lab.Cluster, testBinary, keys string) (targets []target) {
	c.T.Helper()
	c.CLI("urls", "set", "--acme", "private", "--ports", "17480,17443", "--data", c.Nodes[0].Dir)
	c.Apply(fmt.Sprintf(siteTree, testBinary, webServerArg, c.Block.IP(100), keys))
	const host, page = "shop.test", "https://shop.test/word"
	first := waitForPage(c, c.Nodes[0].IP+":17443", host, page)
	for _, p := range c.Nodes {
		address := p.IP + ":17443"
		waitForPage(c, address, host, page)
		targets = append(targets, target{address, func() error {
			served, err := requestPage(address, host, page)
			if err == nil && !served.Equal(first) {
				return errors.New("the certificate was replaced")
			}
			return err
		}})
	}
	return targets
}

// waitForPage repeats requestPage until it succeeds.
func waitForPage(c *lab.Cluster, address, host, want string) (served *x509.Certificate) {
	c.T.Helper()
	poll.NoError(c.T, host+" at "+address, func() (err error) {
		served, err = requestPage(address, host, want)
		return err
	})
	return served
}

// requestPage requests https://HOST/word on a new connection to an address, and checks the answer. It returns the
// certificate, of which it has checked only the name.
func requestPage(address, host, want string) (*x509.Certificate, error) {
	request, err := http.NewRequest(http.MethodGet, "https://"+address+"/word", nil)
	if err != nil {
		return nil, err
	}
	request.Host = host
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{ServerName: host, InsecureSkipVerify: true}}
	response, err := (&http.Client{Timeout: poll.Deadline, Transport: transport}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if body, err := io.ReadAll(response.Body); err != nil || string(body) != want {
		return nil, fmt.Errorf("the answer is %s, %q (%v), want %q", response.Status, body, err, want)
	}
	served := response.TLS.PeerCertificates[0]
	return served, served.VerifyHostname(host)
}

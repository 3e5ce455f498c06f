package cli

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/test/poll"
)

// office is an API that lets one person in.
type office struct {
	ca         string
	address    string // over TLS
	invitation string
	hash       atomic.Value // of the credential
}

func (o *office) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer := func(status int, v any) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		json.NewEncoder(w).Encode(v)
	}
	bearer, _ := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	switch r.Method + " " + r.URL.Path {
	case "GET /v1/health":
		answer(200, apitype.Health{Status: "ok"})
	case "PUT /v1/access/ann":
		answer(200, apitype.Granted{Name: "ann", CA: o.ca, Addresses: []string{"127.0.0.1:1", o.address}, Invitation: o.invitation, Within: "1h0m0s"})
	case "POST /v1/login":
		var ask apitype.Login
		json.NewDecoder(r.Body).Decode(&ask)
		if r.TLS == nil || ask.Invitation != o.invitation || !o.hash.CompareAndSwap("", ask.Hash) {
			return
		}
		answer(200, apitype.LoggedIn{Name: "ann", Role: "operate", Tree: "shop", Cluster: "c-1", Addresses: []string{o.address}})
	case "GET /v1/nodes":
		if r.TLS == nil || hex.EncodeToString(access.Hash(bearer)) != o.hash.Load() {
			answer(401, apitype.Problem{Status: 401, Code: "unauthorized", Detail: "this credential has ended"})
			return
		}
		answer(200, []apitype.NodeStatus{{Name: "n1", Status: "alive"}})
	default:
		answer(404, apitype.Problem{Status: 404, Code: apitype.CodeNotFound, Detail: "nothing at " + r.URL.Path})
	}
}

// openOffice serves the office in clear, for its admin, and over TLS.
func openOffice(t *testing.T) (o *office, inClear string) {
	t.Helper()
	ca, err := keys.NewCA("c-1")
	if err != nil {
		t.Fatal(err)
	}
	key, err := keys.NewNodeKey()
	if err != nil {
		t.Fatal(err)
	}
	cert, err := ca.ForAPI(key.Public(), []string{"n1"}, nil, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	o = &office{ca: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Certificate()})), invitation: strings.Repeat("5a", 32)}
	o.hash.Store("")
	srv := httptest.NewUnstartedServer(o)
	srv.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert, ca.Certificate()}, PrivateKey: key.Signer()}}}
	srv.StartTLS()
	t.Cleanup(srv.Close)
	o.address = srv.Listener.Addr().String()
	plain := httptest.NewServer(o)
	t.Cleanup(plain.Close)
	return o, plain.URL
}

// TestLogin: from an empty home to the cluster with one command, and back.
func TestLogin(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("XDG_CONFIG_HOME", "")
	o, admin := openOffice(t)
	run := func(code int, want, stdin, line string) string {
		t.Helper()
		r := runBinary(t, home, stdin, strings.Fields(line)...)
		if r.code != code || !strings.Contains(r.out+r.err, want) {
			t.Fatalf("%s: exit code %d, want %d and %q\n%s%s", line, r.code, code, want, r.out, r.err)
		}
		return r.out
	}
	run(2, "no node given", "", "nodes")
	run(1, "there is no login", "", "logout")
	run(2, "--role is missing: give ann the role view, operate or admin", "", "access add ann --api "+admin)
	run(2, `cannot use --role "boss"`, "", "access add ann --role boss --api "+admin)
	said := run(0, "ann has the role operate for the tree shop. To log in, run this on the machine of ann within 1h:\n  selfware-node login swl1-", "", "access add ann --role operate --tree shop --api "+admin)
	login := regexp.MustCompile("swl1-[a-z2-7]+").FindString(said)
	run(2, "damaged", "", "login "+login[:len(login)-3])
	run(2, "must begin with swl1-", "\n", "login")
	run(0, "You are ann in the cluster c-1, with the role operate for the tree shop.", login+"\n", "login")
	run(0, "n1    alive", "", "nodes")
	run(0, o.ca, "", "access ca")
	run(0, "n1    alive", "", "nodes") // the login that there was still holds

	file := filepath.Join(home, ".config", "selfware", "c-1.json")
	if st, err := os.Stat(file); err != nil || st.Mode() != 0o600 {
		t.Errorf("%v, %v", st, err)
	}
	if err := os.WriteFile(filepath.Join(filepath.Dir(file), "c-2.json"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	run(1, "cannot use the login in", "", "nodes")
	run(0, "now use the cluster c-1", "", "login c-1")
	run(1, "connection refused", "", "nodes --api 127.0.0.1:1") // a flag comes first

	o.hash.Store("")
	run(1, "ask an admin to run\n    selfware-node access add ann --role operate --tree shop\n", "", "nodes")
	run(0, "selfware-node access remove ann", "", "logout")
	run(0, "damaged login "+filepath.Join(filepath.Dir(file), "c-2.json"), "", "logout")
	run(2, "no node given", "", "nodes")
}

// TestAccessOfRealNodes: what `access add` prints lets a person and a program in, over TLS, and nobody after
// `access remove`.
func TestAccessOfRealNodes(t *testing.T) {
	l := startLive(t, map[string]string{"home/x": ""})
	t.Setenv("XDG_CONFIG_HOME", filepath.Join(l.dir, "home"))
	away := func(code int, want, line string) {
		t.Helper()
		if r := runBinary(t, l.dir, "", strings.Fields(line)...); r.code != code || !strings.Contains(r.out+r.err, want) {
			t.Errorf("%s: exit code %d, want %d and %q\n%s%s", line, r.code, code, want, r.out, r.err)
		}
	}
	login := regexp.MustCompile("selfware-node (login .*)\n").FindStringSubmatch(l.run(t, "access add ann --role view"))
	if login == nil {
		t.Fatal("no login is printed")
	}
	away(0, "You are ann", login[1])
	away(0, "leader", "status")
	if out := l.run(t, "access add bob --role admin --tree shop --as www --local"); !strings.Contains(out, "admin for the tree shop, whose programs must run as the user www") {
		t.Errorf("access add does not name the tree and the user: %s", out)
	}
	away(1, "has the role view here, but this requires", "stop shop")
	away(1, "this login token is not valid", login[1])
	l.run(t, "rotate")
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM([]byte(l.run(t, "access ca"))) {
		t.Fatal("no certificate is printed")
	}
	token := strings.TrimSpace(l.run(t, "access add ci --role operate --for 90d --print"))
	ask, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+l.Nodes[0].IP+":7402/v1/status", nil)
	if err != nil {
		t.Fatal(err)
	}
	ask.Header.Set("Authorization", "Bearer "+token)
	// As curl does: with the address and the dates in the certificate.
	program := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}}}
	defer program.CloseIdleConnections()
	var res *http.Response
	poll.NoError(t, "the new certificate of the node", func() (err error) {
		res, err = program.Do(ask)
		return err
	})
	res.Body.Close()
	if res.StatusCode != http.StatusOK {
		t.Errorf("a program gets %s", res.Status)
	}
	away(0, "leader", "status") // the new keys follow from those that the login knows, and it learns them
	if is, want := runBinary(t, l.dir, "", "access", "ca").out, l.run(t, "access ca"); is == "" || !strings.HasPrefix(want, is) {
		t.Errorf("the login has the CA\n%s, not\n%s", is, want)
	}
	l.run(t, "access remove ann")
	away(1, "ask an admin to run\n    selfware-node access add ann --role view", "status")
	if list := l.run(t, "access list"); !strings.Contains(list, "ci") || strings.Contains(list, "ann") || strings.Contains(list, token) {
		t.Errorf("access list:\n%s", list)
	}
}

// TestProgram: a program on another machine has its credential and the CA in variables.
func TestProgram(t *testing.T) {
	o, _ := openOffice(t)
	o.hash.Store(hex.EncodeToString(access.Hash("swc1-x")))
	file := filepath.Join(t.TempDir(), "ca.pem")
	t.Setenv(flags.EnvCredential, "swc1-x")
	t.Setenv(flags.EnvCA, file)
	if _, err := connect.NewClient(connect.Target{API: o.address}); err == nil || !strings.Contains(err.Error(), "SELFWARE_CA") {
		t.Errorf("without the file: %v", err)
	}
	if err := os.WriteFile(file, []byte(o.ca), 0o600); err != nil {
		t.Fatal(err)
	}
	cl, err := connect.NewClient(connect.Target{API: o.address})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	if _, err := cl.Nodes(t.Context()); err != nil {
		t.Error(err)
	}
}

package cloudtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// The floating address in the example's tree files, and the token that the mock accepts.
const (
	Address = "203.0.113.10"
	Token   = "token-of-the-mock"
)

// Account is the state of a Mock.
type Account struct {
	Servers    []string // public addresses; the id of a server is its index plus 1
	Holder     int      // id of the server that has the address, or 0
	ActionTime time.Duration
	// OnAssigned, if set, is called when an action has changed Holder.
	OnAssigned func(server int)

	Locked, Revoked, ReadOnly, RateLimited, Hangs, Garbled bool
	// ActionsFail accepts actions, which then change nothing.
	ActionsFail bool
	// NeedsUnassign refuses to assign an address that another server has.
	NeedsUnassign bool

	Requests, Actions int
}

// Mock serves Hetzner's API below /v1, and DigitalOcean's below /v2. Each page of servers has one entry.
type Mock struct {
	mu      sync.Mutex
	account Account
}

// Change calls change with the account.
func (m *Mock) Change(change func(*Account)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(&m.account)
}

// Account returns a copy of the account.
func (m *Mock) Account() (current Account) {
	m.Change(func(a *Account) { current = *a })
	return current
}

// ServeHTTP implements http.Handler.
func (m *Mock) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if m.Account().Hangs && r.Method == http.MethodGet {
		<-r.Context().Done()
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	a := &m.account
	a.Requests++
	switch {
	case a.Garbled:
		fmt.Fprint(w, "<html>")
	case a.RateLimited:
		if !isHetzner(r) {
			w.Header().Set("Retry-After", "1")
		}
		writeError(w, r, http.StatusTooManyRequests, "rate_limit_exceeded", "too_many_requests")
	case a.Revoked || r.Header.Get("Authorization") != "Bearer "+Token:
		writeError(w, r, http.StatusUnauthorized, "unauthorized", "unauthorized")
	case r.Method == http.MethodGet:
		a.serveRead(w, r)
	case a.ReadOnly:
		writeError(w, r, http.StatusForbidden, "token_readonly", "forbidden")
	default:
		m.beginAction(w, r)
	}
}

func isHetzner(r *http.Request) bool { return strings.HasPrefix(r.URL.Path, "/v1/") }

// writeError repeats the token in its message, so that a test notices if the script logs it.
func writeError(w http.ResponseWriter, r *http.Request, status int, hetznerCode, digitalOceanID string) {
	w.WriteHeader(status)
	if isHetzner(r) {
		fmt.Fprintf(w, `{"error": {"code": %q, "message": %q, "details": null}}`, hetznerCode, r.Header.Get("Authorization"))
	} else {
		fmt.Fprintf(w, `{"id": %q, "message": %q}`, digitalOceanID, r.Header.Get("Authorization"))
	}
}

func (a *Account) serveRead(w http.ResponseWriter, r *http.Request) {
	page, _ := strconv.Atoi(r.URL.Query().Get("page"))
	page = min(max(page, 1), len(a.Servers))
	nextPage, links, server, droplet := "null", "{}", "null", "null"
	if page < len(a.Servers) {
		nextPage, links = strconv.Itoa(page+1), fmt.Sprintf(`{"pages": {"next": "http://%s/v2/droplets?page=%d"}}`, r.Host, page+1)
	}
	if a.Holder != 0 {
		server, droplet = strconv.Itoa(a.Holder), fmt.Sprintf(`{"id": %d}`, a.Holder)
	}
	switch r.URL.Path {
	case "/v1/servers":
		fmt.Fprintf(w, `{"servers": [{"id": %d, "public_net": {"ipv4": {"ip": %q}}}], "meta": {"pagination": {"next_page": %s}}}`, page, a.Servers[page-1], nextPage)
	case "/v1/floating_ips":
		fmt.Fprintf(w, `{"floating_ips": [{"id": 7, "ip": %q, "type": "ipv4", "server": %s}], "meta": {"pagination": {"next_page": null}}}`, Address, server)
	case "/v2/droplets":
		fmt.Fprintf(w, `{"droplets": [{"id": %d, "networks": {"v4": [{"ip_address": %q, "type": "public"}]}}], "links": %s}`, page, a.Servers[page-1], links)
	case "/v2/reserved_ips/" + Address:
		fmt.Fprintf(w, `{"reserved_ip": {"ip": %q, "droplet": %s, "locked": %t}}`, Address, droplet, a.Locked)
	default:
		writeError(w, r, http.StatusNotFound, "not_found", "not_found")
	}
}

// parseAction returns the server that should get the address, which is 0 for an action that unassigns it.
func parseAction(r *http.Request) (server int, isValid bool) {
	var body struct {
		Type    string
		Server  int
		Droplet int `json:"droplet_id"`
	}
	if r.Method != http.MethodPost || r.Header.Get("Content-Type") != "application/json" || json.NewDecoder(r.Body).Decode(&body) != nil {
		return 0, false
	}
	switch r.URL.Path {
	case "/v1/floating_ips/7/actions/assign":
		return body.Server, body.Server != 0
	case "/v2/reserved_ips/" + Address + "/actions":
		return body.Droplet, body.Type == "assign" && body.Droplet != 0 || body.Type == "unassign"
	}
	return 0, r.URL.Path == "/v1/floating_ips/7/actions/unassign"
}

func (m *Mock) beginAction(w http.ResponseWriter, r *http.Request) {
	a := &m.account
	switch server, isValid := parseAction(r); {
	case !isValid:
		writeError(w, r, http.StatusBadRequest, "invalid_input", "bad_request")
	case a.Locked && isHetzner(r):
		writeError(w, r, http.StatusLocked, "locked", "")
	case a.Locked, server == a.Holder, a.NeedsUnassign && server != 0 && a.Holder != 0:
		writeError(w, r, http.StatusUnprocessableEntity, "floating_ip_assigned", "unprocessable_entity")
	default:
		a.Locked = true
		a.Actions++
		time.AfterFunc(a.ActionTime, func() { m.Change(func(a *Account) { a.finishAction(server) }) })
		status := "in-progress"
		if isHetzner(r) {
			status = "running"
		}
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, `{"action": {"id": %d, "status": %q}}`, a.Actions, status)
	}
}

func (a *Account) finishAction(server int) {
	a.Locked = false
	if a.ActionsFail {
		return
	}
	a.Holder = server
	if a.OnAssigned != nil {
		a.OnAssigned(server)
	}
}

// CopyScript copies claim.py, and replaces the providers' URLs by the URL of a mock. It also sets the given constants.
func CopyScript(t *testing.T, from, to, mockURL string, constants ...string) {
	t.Helper()
	source, err := os.ReadFile(from)
	if err != nil {
		t.Fatal(err)
	}
	const start = "if __name__ =="
	text := strings.NewReplacer("https://api.hetzner.cloud", mockURL, "https://api.digitalocean.com", mockURL,
		start, strings.Join(constants, "\n")+"\n"+start).Replace(string(source))
	if strings.Contains(text, "https://") {
		t.Fatalf("%s has a URL that does not lead to the mock", from)
	}
	if err := os.WriteFile(to, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
}

package bench

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/site"
)

// This file has the service that the rows about idle share: a named pool in which each customer has a host, and sleeps.

const (
	customerTree = "saas"
	customerPool = customerTree + "/customers"
	// customerIdle is the key idle of the customers.
	customerIdle = time.Second
	// sleepPoll is how often the benchmark counts the processes of the customers.
	sleepPoll = 100 * time.Millisecond
)

// customerService is a cluster with a pool of customers.
type customerService struct {
	*realCluster
	// pages is the folder that busybox serves. Its name is in the command line of each customer's process.
	pages string
	// signups has a token for the tree, and a connection to the first node.
	signups *client.Client
	visitor *siteClient
	// portKey is the key at or listen of the pool's port.
	portKey string
}

// withCustomerService starts a new cluster that serves URLs and has a wildcard certificate. Its pool is left to measure.
func (l *lab) withCustomerService(ctx context.Context, nodes int, measure func(*customerService) error) error {
	return l.withEmptyCluster(gossip.DefaultProfile, func(c *realCluster) error {
		if err := c.growTo(ctx, nodes); err != nil {
			return err
		}
		s := &customerService{realCluster: c, pages: filepath.Join(c.dir, "customer-pages"), visitor: newVisitor(), portKey: "at: 8080"}
		defer s.visitor.CloseIdleConnections()
		if err := cmp.Or(s.writePages(), s.prepareURLs(ctx)); err != nil {
			return err
		}
		token, err := c.nodes[0].client.Grant(ctx, "signup", apitype.Grant{Role: access.Operate.String(), Tree: customerTree, Print: true})
		if err != nil {
			return err
		}
		if s.signups, err = client.New(client.Config{API: c.nodes[0].ip, CA: []byte(token.CA), Credential: token.Credential}); err != nil {
			return err
		}
		defer s.signups.Close()
		return measure(s)
	})
}

// newVisitor returns a client whose connections serve all customers, because they share a certificate.
func newVisitor() *siteClient {
	c := newSiteClient()
	c.TLSClientConfig.ServerName = hostOfCustomer(customerName(0))
	return c
}

func (s *customerService) writePages() error {
	if err := os.Mkdir(s.pages, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(s.pages, "index.html"), []byte(strings.Repeat("x", pageBytes)), 0o644)
}

func (s *customerService) prepareURLs(ctx context.Context) error {
	admin, file := s.nodes[0].client, filepath.Join(s.dir, "wildcard.pem")
	if _, err := admin.SetURLSettings(ctx, site.Settings{ACME: site.PrivateCA, HTTPPort: sitePort - 1, HTTPSPort: sitePort}); err != nil {
		return err
	}
	if err := writeCertificate(file, "*."+siteHost); err != nil {
		return err
	}
	pair, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	_, err = admin.SetSecret(ctx, customerTree+"/tls", pair)
	return err
}

// httpdArgv returns the command with which busybox serves the pages at an address.
func (s *customerService) httpdArgv(busybox, addr string) []string {
	return []string{busybox, "httpd", "-f", "-p", addr, "-h", s.pages}
}

// httpdKey returns the key with which a customer runs busybox.
func (s *customerService) httpdKey(busybox, addr string) string {
	return "run: ['" + strings.Join(s.httpdArgv(busybox, addr), "', '") + "']"
}

// applyPool applies the tree with a pool for so many customers. keys has the program, and further keys of the template.
func (s *customerService) applyPool(ctx context.Context, customers int, keys string) error {
	const file = "name: %s\nchildren:\n  - id: %s\n    pool:\n      named: true\n      max: %d\n" +
		"      template: {%s, idle: %v, min_uptime: 0s, ports: {http: {%s, url: 'https://%s', certificate: %[1]s/tls}}}\n"
	text := fmt.Sprintf(file, customerTree, filepath.Base(customerPool), customers, keys, customerIdle, s.portKey, hostOfCustomer("$(SELFWARE_INSTANCE)"))
	return s.applyFile(ctx, s.nodes[0].dir, text, nil)
}

// customerName returns names that do not sort in the order of their numbers, so that sign-ups hit all parts of a pool.
func customerName(number int) string { return fmt.Sprintf("c%02d-%d", number%100, number) }

func hostOfCustomer(name string) string { return name + "." + siteHost }

// signUp adds the customers with the numbers from first to end-1, and waits until the last of them serves its page.
func (s *customerService) signUp(ctx context.Context, first, end int) error {
	var names []string
	for number := first; number < end; number++ {
		names = append(names, customerName(number))
	}
	if _, err := s.signups.AddInstances(ctx, customerPool, names...); err != nil {
		return err
	}
	return retryUntilReady(ctx, func() error { return s.visit(ctx, end-1) })
}

// visit requests the page of a customer through the first node.
func (s *customerService) visit(ctx context.Context, number int) error {
	return s.visitor.requestPageOf(ctx, http.MethodGet, s.nodes[0].siteAddr(), hostOfCustomer(customerName(number)), "")
}

// waitUntilAsleep waits until no more than awake customers have a process. It fails if none falls asleep within readyTimeout.
func (s *customerService) waitUntilAsleep(ctx context.Context, awake int) error {
	for last, since := 0, monotonicNow(); ; {
		count := len(findProcessesWith(s.pages))
		switch {
		case count <= awake:
			return nil
		case count != last:
			last, since = count, monotonicNow()
		case monotonicNow()-since > readyTimeout:
			return fmt.Errorf("%d customers do not fall asleep", count)
		}
		if err := sleepOrCancel(ctx, sleepPoll); err != nil {
			return err
		}
	}
}

// findProcessesWith returns the processes that have a text in their command lines.
func findProcessesWith(text string) (pids []int) {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range files {
		line, _ := os.ReadFile(file) // the process may have exited
		if pid, err := strconv.Atoi(strings.Split(file, "/")[2]); err == nil && strings.Contains(string(line), text) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// listNodeProcesses returns all processes of each node, including its relay and its store.
func (s *customerService) listNodeProcesses() (nodes []route, err error) {
	for _, m := range s.nodes {
		pids, err := m.ownPIDs()
		if err != nil {
			return nil, err
		}
		pids = append(pids, findProcessesWith(m.dir+"/")...)
		slices.Sort(pids)
		nodes = append(nodes, route{pids: slices.Compact(pids)})
	}
	return nodes, nil
}

package nameserver

import (
	"net"
	"slices"
	"sync"
	"time"

	"github.com/miekg/dns"
)

const (
	// maxForwarded is how many queries may wait for the machine's name servers at a time.
	maxForwarded = 1024
	// serverTimeout is short enough to try a second server before a client gives up, usually after 5 s.
	serverTimeout = 2 * time.Second
	// rereadInterval is how long the list of the machine's name servers counts as current.
	rereadInterval = time.Second
)

// upstreams passes queries to the machine's name servers.
type upstreams struct {
	resolvConf string
	port       string
	slots      chan struct{}

	mu       sync.Mutex
	servers  []string
	readAt   time.Time
	timedOut string // the server that has failed last, which is tried after the others
}

func newUpstreams(resolvConf string) *upstreams {
	return &upstreams{resolvConf: resolvConf, port: "53", slots: make(chan struct{}, maxForwarded)}
}

// listServers returns the addresses of the name servers, in the order in which they should be tried.
func (u *upstreams) listServers() []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	if time.Since(u.readAt) >= rereadInterval {
		u.servers, u.readAt = []string{"127.0.0.1"}, time.Now() // the default of the C library
		if config, err := dns.ClientConfigFromFile(u.resolvConf); err == nil && len(config.Servers) > 0 {
			u.servers = config.Servers
		}
	}
	if i := slices.Index(u.servers, u.timedOut); i >= 0 {
		return slices.Concat(u.servers[:i], u.servers[i+1:], u.servers[i:i+1])
	}
	return u.servers
}

// forward returns the first useful answer to a query. network is "udp" or "tcp".
func (u *upstreams) forward(network string, query *dns.Msg) *dns.Msg {
	reply := new(dns.Msg).SetRcode(query, dns.RcodeServerFailure)
	select {
	case u.slots <- struct{}{}:
		defer func() { <-u.slots }()
	default:
		return reply
	}
	servers := u.listServers()
	for i, server := range servers {
		client := dns.Client{Net: network, Timeout: serverTimeout, UDPSize: dns.DefaultMsgSize}
		if i == len(servers)-1 {
			client.Timeout *= 2 // a slow answer is better than none
		}
		answer, _, err := client.Exchange(query, net.JoinHostPort(server, u.port))
		if err != nil {
			u.noteTimeout(server)
			continue
		}
		reply = answer
		if answer.Rcode != dns.RcodeServerFailure && answer.Rcode != dns.RcodeRefused {
			break
		}
	}
	return reply
}

func (u *upstreams) noteTimeout(server string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.timedOut = server
}

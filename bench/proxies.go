package bench

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// This file starts the proxies that relays are compared with.

// The ways from a client to the server.
const (
	direct     = "direct"
	oneRelay   = "one relay"
	twoRelays  = "two relays"
	oneHAProxy = "one HAProxy"
	twoClear   = "two HAProxies in clear"
	twoTLS     = "two HAProxies with TLS"
	proxyd     = "systemd-socket-proxyd"
	copier     = "io.Copy both ways"
)

// way is where a client connects, and the processes that carry its bytes.
type way struct {
	name, addr string
	pids       []int
}

// processorTime is what those processes have used.
func (w way) processorTime() (sum time.Duration) {
	for _, pid := range w.pids {
		var ts unix.Timespec
		_ = unix.ClockGettime(int32(^pid<<3|2), &ts) // the id that clock_getcpuclockid gives
		sum += time.Duration(ts.Nano())
	}
	return sum
}

// proxies are those in front of one server. After an error no more are started.
type proxies struct {
	*service
	ways  []way
	procs []*proc
	err   error
}

// withWays measures the ways to a server on a new cluster. The first three are direct, oneRelay and twoRelays;
// more adds others.
func (s *service) withWays(ctx context.Context, more func(*proxies), measure func([]way) error) error {
	server, err1 := answers(ctx, s.nodes[0].published())
	near, err2 := s.nodes[0].relay()
	far, err3 := s.nodes[1].relay()
	p := &proxies{service: s, err: cmp.Or(err1, err2, err3), ways: []way{
		{direct, server.addr(), nil}, {oneRelay, s.nodes[0].published(), []int{near}}, {twoRelays, s.nodes[1].published(), []int{far, near}},
	}}
	more(p)
	for _, proc := range p.procs {
		defer proc.kill()
	}
	if p.err != nil {
		return p.err
	}
	for _, w := range p.ways {
		if _, err := answers(ctx, w.addr); err != nil {
			return fmt.Errorf("cannot use %s: %w; %s", w.name, err, tail(p.log()))
		}
	}
	return measure(p.ways)
}

func (p *proxies) log() string { return filepath.Join(p.dir, "proxies.log") }

// nextAddr is where the next proxy is to listen.
func (p *proxies) nextAddr() string { return fmt.Sprint(p.spareIP(), ":", servicePort+1+len(p.procs)) }

// before starts a proxy in front of a way.
func (p *proxies) before(behind way, name string, argv ...string) way {
	w := way{name: name, addr: p.nextAddr()}
	if p.err != nil {
		return w
	}
	var started *proc
	if started, p.err = start(p.log(), argv...); p.err == nil {
		p.procs, w.pids = append(p.procs, started), append([]int{started.pid()}, behind.pids...)
	}
	return w
}

// installed returns the path of a program; if there is none, it says so.
func (l *lab) installed(name, debianPackage string) string {
	for _, dir := range []string{"", "/usr/sbin", "/usr/lib/systemd", "/lib/systemd"} {
		if path, err := exec.LookPath(filepath.Join(dir, name)); err == nil {
			return path
		}
	}
	l.say("%s is not installed (apt-get install %s): going on without that comparison", name, debianPackage)
	return ""
}

// addPeers adds those that are installed.
func (l *lab) addPeers(p *proxies) {
	server := p.ways[0]
	if program := l.installed("haproxy", "haproxy"); program != "" {
		cert := filepath.Join(p.dir, "haproxy.pem")
		p.err = cmp.Or(p.err, writeCertificate(cert))
		tls := fmt.Sprintf("ssl crt %q ca-file %[1]q verify required ssl-min-ver TLSv1.3 ciphersuites TLS_AES_128_GCM_SHA256", cert)
		one, gate := p.haproxy(program, server, oneHAProxy, "", ""), p.haproxy(program, server, "", tls, "")
		p.ways = append(p.ways, one, p.haproxy(program, one, twoClear, "", ""), p.haproxy(program, gate, twoTLS, "", tls))
	}
	if program, activate := l.installed(proxyd, "systemd"), l.installed("systemd-socket-activate", "systemd"); program != "" && activate != "" {
		p.ways = append(p.ways, p.before(server, proxyd, activate, "--listen", p.nextAddr(), program, server.addr))
	}
}

const haproxyConfig = `global
  maxconn 512
listen bench
  mode tcp
  option splice-auto
  timeout connect 5s
  timeout client 1m
  timeout server 1m
  bind %s %s
  server behind %s %s
`

func (p *proxies) haproxy(program string, behind way, name, bindOptions, serverOptions string) way {
	file := filepath.Join(p.dir, fmt.Sprintf("haproxy%d.cfg", len(p.procs)))
	p.err = cmp.Or(p.err, os.WriteFile(file, fmt.Appendf(nil, haproxyConfig, p.nextAddr(), bindOptions, behind.addr, serverOptions), 0o600))
	return p.before(behind, name, program, "-db", "-f", file)
}

// writeCertificate writes one that has signed itself, and its key.
func writeCertificate(path string) error {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return err
	}
	self := &x509.Certificate{Subject: pkix.Name{CommonName: "bench"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)}
	cert, err1 := x509.CreateCertificate(rand.Reader, self, self, public, private)
	key, err2 := x509.MarshalPKCS8PrivateKey(private)
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	return cmp.Or(err1, err2, os.WriteFile(path, text, 0o600))
}

func (p *proxies) addCopier() {
	p.ways = append(p.ways, p.before(p.ways[0], copier, p.self, hidden, roleCopier, p.nextAddr(), p.ways[0].addr))
}

// runCopier is the shortest proxy that one would write in Go.
func runCopier(listen, behind string) error {
	lis, err := net.Listen("tcp", listen)
	if err != nil {
		return err
	}
	return acceptAll(lis, func(client net.Conn) {
		server, err := net.Dial("tcp", behind)
		if err != nil {
			return
		}
		var sending sync.WaitGroup
		defer sending.Wait()
		sending.Go(func() {
			_, _ = io.Copy(server, client)
			server.Close()
		})
		_, _ = io.Copy(client, server)
	})
}

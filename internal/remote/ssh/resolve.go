package ssh

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"
)

// These limit connecting, unless the user's configuration has a ConnectTimeout.
const (
	directTimeout = 8 * time.Second
	proxyTimeout  = 20 * time.Second
)

// configs has the result of readConfig for each Host.
var configs sync.Map

// readConfig returns the user's settings for the host, with keys in lower case. It is empty if ssh cannot print them.
func (h Host) readConfig(ctx context.Context) map[string]string {
	if config, ok := configs.Load(h); ok {
		return config.(map[string]string)
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	output := &tailBuffer{limit: maxBanner}
	cmd := h.newPlainProcess(ctx, []string{"-G"})
	cmd.Stdout = output
	if cmd.Run() != nil {
		return nil
	}
	config := make(map[string]string)
	for line := range strings.Lines(string(output.data)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		config[key] = value
	}
	configs.Store(h, config)
	return config
}

func (h Host) connectTimeout(ctx context.Context) time.Duration {
	config := h.readConfig(ctx)
	if own, _ := time.ParseDuration(config["connecttimeout"] + "s"); own > 0 {
		return own
	}
	if config["proxycommand"] != "" || config["proxyjump"] != "" {
		return proxyTimeout
	}
	return directTimeout
}

// Resolve returns the addresses of the host, which may be an alias in ssh's configuration. It returns nil if this
// machine cannot resolve the name, as may happen behind a jump host.
func (h Host) Resolve(ctx context.Context) []netip.Addr {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	name := cmp.Or(h.readConfig(ctx)["hostname"], h.name)
	addresses, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", name)
	for i, address := range addresses {
		addresses[i] = address.Unmap()
	}
	return addresses
}

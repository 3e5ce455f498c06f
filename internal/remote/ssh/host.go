package ssh

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
)

// Scheme may stand before a destination.
const Scheme = "ssh://"

// Host is a valid SSH destination. Hosts can be compared with ==.
type Host struct {
	user, name, port string // ssh's configuration chooses the user and the port if they are empty
}

// Parse reads a destination of the form [ssh://][USER@]HOST[:PORT]. HOST is a name, an alias from ssh's configuration
// or an IP address. An IPv6 address needs brackets if a port follows.
func Parse(destination string) (Host, error) {
	h, err := splitDestination(destination)
	if err != nil {
		return Host{}, fmt.Errorf("cannot use %q as an SSH destination: %w; write [USER@]HOST[:PORT]", destination, err)
	}
	return h, nil
}

func splitDestination(text string) (h Host, err error) {
	if rest, ok := strings.CutPrefix(text, Scheme); ok {
		text = strings.TrimSuffix(rest, "/")
	}
	if user, rest, found := strings.CutLast(text, "@"); found {
		h.user, text = user, rest
		if !isPlainName(strings.ReplaceAll(h.user, "@", ".")) { // directory services have users like ann@example.com
			return h, errors.New("the user name is not valid")
		}
	}
	h.name = text
	if name, port, err := net.SplitHostPort(text); err == nil {
		number, err := strconv.ParseUint(port, 10, 16)
		if err != nil || number == 0 {
			return h, errors.New("the port must be a number from 1 to 65535")
		}
		h.name, h.port = name, strconv.FormatUint(number, 10)
	} else if strings.HasPrefix(text, "[") && strings.HasSuffix(text, "]") {
		h.name = text[1 : len(text)-1]
	}
	ip, err := netip.ParseAddr(h.name)
	isAddress := err == nil && (ip.Zone() == "" || isPlainName(ip.Zone()))
	if !isAddress && !isPlainName(h.name) {
		return h, errors.New("the host is neither a name nor an IP address")
	}
	return h, nil
}

// isPlainName reports whether a name is no option and means nothing to a shell. ssh puts the names of the user and the
// host into a ProxyCommand without quotes.
func isPlainName(name string) bool {
	isSpecial := func(r rune) bool { return !textutil.IsAlphanumeric(r) && !strings.ContainsRune("._-", r) }
	return name != "" && len(name) <= 255 && name[0] != '-' && !strings.ContainsFunc(name, isSpecial)
}

// Name returns the host's name or address, without user, port and brackets.
func (h Host) Name() string { return h.name }

// String returns the destination in a form that Parse accepts.
func (h Host) String() string {
	text := h.name
	if h.port != "" {
		text = net.JoinHostPort(h.name, h.port)
	}
	if h.user != "" {
		text = h.user + "@" + text
	}
	return text
}

// MarshalText implements encoding.TextMarshaler.
func (h Host) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler. It validates the destination as Parse does.
func (h *Host) UnmarshalText(text []byte) (err error) {
	*h, err = Parse(string(text))
	return err
}

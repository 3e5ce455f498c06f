package netns

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/netmap"
)

func TestServicesKeepTheirAddressesWhenHashesCollide(t *testing.T) {
	var paths []string
	for i := range 4096 { // about a hundred of their hashes collide
		paths = append(paths, fmt.Sprint("shop/c", i))
	}
	before := Services{}.For("cluster", paths[2048:])
	after, seen := before.For("cluster", paths), make(map[netip.Addr]bool)
	for path, ip := range after {
		if old, had := before[path]; had && old != ip || seen[ip] || !netmap.ServiceRange.Contains(ip) {
			t.Fatalf("%s has %s, and had %s", path, ip, old)
		}
		seen[ip] = true
	}
	if left := after.For("cluster", paths[:1]); len(after) != len(paths) || len(left) != 1 {
		t.Errorf("%d addresses for %d children, and %d for one", len(after), len(paths), len(left))
	}
}

func TestHostsFile(t *testing.T) {
	services := make(Services)
	for i, path := range []string{"shop/a/db", "shop/b/db", "shop/b/api", "shop/queue/2", "shop2/other", "data/pg"} {
		services[path] = netip.AddrFrom4([4]byte{198, 18, 0, byte(i + 1)})
	}
	extra := map[string]string{"pg": "data/pg", "mail": "192.0.2.7", "gone": "shop/gone"}
	got := services.HostsFile("shop/b/api/1", "api-1", netmap.Self, extra)
	want := "169.254.1.3\tapi-1\n192.0.2.7\tmail\n198.18.0.6\tpg\n198.18.0.3\tapi\n198.18.0.2\tdb\n198.18.0.4\tqueue-2\n"
	if _, rest, _ := strings.Cut(got, "ip6-loopback\n"); rest != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestResolvConf(t *testing.T) {
	for machine, want := range map[string]string{
		"# note\nnameserver 127.0.0.53\noptions edns0\nsearch example.com\n": "options edns0\nsearch example.com\n",
		"nameserver 192.0.2.1\r\ndomain lan\r\noptions ndots:2":              "domain lan\noptions ndots:2\n",
		"nameserver ::1\nsearch .\n":                                         "",
	} {
		if got := ResolvConf(machine); got != "nameserver 127.0.0.11\noptions ndots:0\n"+want {
			t.Errorf("%q became %q, want %q", machine, got, want)
		}
	}
}

func TestEnterRefusesALinkWhoseNamespaceHasChanged(t *testing.T) {
	link := filepath.Join(t.TempDir(), "link")
	if err := os.Symlink("/proc/self/ns/net 1", link); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{link, link + "-missing"} {
		if err := Enter(path, func() error { return nil }); !errors.Is(err, unix.ECONNREFUSED) {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// runc 1.1.11 and later read /proc/PID/uid_map if the path of a user namespace begins with /proc/PID.
func TestPathOfANamespaceDoesNotLookLikeThatOfAProcess(t *testing.T) {
	namespaces, err := OfProcess(os.Getpid())
	if err != nil {
		t.Fatal(err)
	}
	defer namespaces.Close()
	path, _ := namespaces.Paths()
	if _, err := fmt.Sscanf(path, "/proc/%d", new(int)); err == nil {
		t.Errorf("runc would find a pid in %s", path)
	}
	if target, err := os.Readlink(path); !strings.HasPrefix(target, "user:") {
		t.Errorf("%s leads to %q: %v", path, target, err)
	}
}

func TestOwnNamesLeadToTheContainersAddress(t *testing.T) {
	services := Services{"shop/api": netip.MustParseAddr("198.18.0.1")}
	hosts := services.HostsFile("shop/api", "api", netmap.Self, map[string]string{"shop_api": "shop/api"})
	if got := WithOwnAddress(hosts, netip.MustParseAddr("10.208.0.2")); !strings.HasSuffix(got, "loopback\n10.208.0.2\tapi\n10.208.0.2\tshop_api\n") {
		t.Errorf("got\n%s", got)
	}
	if got := WithOwnAddress(hosts, netip.Addr{}); got != hosts {
		t.Errorf("a container without an address got\n%s", got)
	}
}

func TestLinkHasTheAddressOfItsContainer(t *testing.T) {
	link := filepath.Join(t.TempDir(), "link")
	for _, want := range []netip.Addr{netip.MustParseAddr("10.208.0.2"), {}} {
		if err := WriteLink(link, os.Getpid(), want); err != nil || AddressOf(link) != want {
			t.Errorf("got %v, %v; want %v", AddressOf(link), err, want)
		}
	}
}

package share

import "net/netip"

// Holder says for whom a place is held.
type Holder struct {
	// Site is empty for a connection that has not named a site. All of those count as one site.
	Site string
	// Client is invalid for a load balancer, which is not one client.
	Client netip.Prefix
}

// ClientOf returns the addresses that count as one client. A single machine can use a whole /64 of IPv6.
func ClientOf(ip netip.Addr) netip.Prefix {
	network, _ := ip.Prefix(min(ip.BitLen(), 64)) // an invalid address gives an invalid prefix
	return network
}

// Blame says who had to give way.
type Blame struct {
	Holder
	// IsClient is true if the client is the cause rather than the site.
	IsClient bool
}

// Tally counts what each site and each client holds. The zero value is ready to use.
type Tally struct {
	sites   map[string]int
	clients map[netip.Prefix]int
}

// Add adds an amount, which may be negative, to the site and the client of h.
func (t *Tally) Add(h Holder, amount int) {
	if t.sites == nil {
		t.sites = make(map[string]int)
		t.clients = make(map[netip.Prefix]int)
	}
	addOrDelete(t.sites, h.Site, amount)
	if h.Client.IsValid() {
		addOrDelete(t.clients, h.Client, amount)
	}
}

func addOrDelete[K comparable](counts map[K]int, key K, amount int) {
	if sum := counts[key] + amount; sum == 0 {
		delete(counts, key)
	} else {
		counts[key] = sum
	}
}

// WeightOf returns what the site and the client of h hold together.
func (t *Tally) WeightOf(h Holder) int { return t.sites[h.Site] + t.clients[h.Client] }

// BlameOf blames the client if it holds more than an eighth of what the site holds.
func (t *Tally) BlameOf(h Holder) Blame {
	return Blame{Holder: h, IsClient: 8*t.clients[h.Client] > t.sites[h.Site]}
}

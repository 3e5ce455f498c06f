package access

import (
	"net/netip"
	"strings"
	"testing"
	"time"
)

// TestGrants: which ones make sense.
func TestGrants(t *testing.T) {
	for name, g := range map[string]Grant{
		"":                                {Name: "ann", Role: View},
		"is no name":                      {Name: "a b", Role: View},
		"letters, digits":                 {Name: strings.Repeat("a", maxNameLength+1), Role: View},
		"unknown role":                    {Name: "ann"},
		"programs run as":                 {Name: "ci", Role: Admin, Tree: "shop"},
		"needs a tree":                    {Name: "ci", Role: Admin, As: "shop"},
		"is no address and no network":    {Name: "mon", Role: View, From: "here"},
		"an address may view at most":     {Name: "mon", Role: Operate, From: "10.0.0.9"},
		"times must not be negative":      {Name: "ann", Role: View, Until: -1},
		"letters, digits, or any of -_.@": {Name: "ann\n", Role: View},
	} {
		err := g.Validate()
		if name == "" && err != nil || name != "" && (err == nil || !strings.Contains(err.Error(), name)) {
			t.Errorf("%q: %v", name, err)
		}
	}
}

// TestGrantEnds at its time, or when it was not used for too long.
func TestGrantEnds(t *testing.T) {
	for _, c := range []struct {
		g    Grant
		now  time.Duration
		over bool
	}{
		{Grant{}, 1e18, false}, {Grant{Until: 10}, 9, false}, {Grant{Until: 10}, 10, true},
		{Grant{Idle: 5, Used: 10}, 14, false}, {Grant{Idle: 5, Used: 10}, 15, true},
	} {
		if c.g.Ended(c.now) != c.over {
			t.Errorf("%+v at %d", c.g, c.now)
		}
	}
}

// TestCovers: an address, or all of a network, also in IPv6's clothes.
func TestCovers(t *testing.T) {
	for from, want := range map[string]bool{"": false, "10.0.0.9": true, "10.0.0.0/24": true, "10.0.1.0/24": false, "::/0": false} {
		g := Grant{From: from}
		if g.covers(netip.MustParseAddr("::ffff:10.0.0.9")) != want {
			t.Errorf("%q covers it: %v", from, !want)
		}
	}
}

// TestNoHashIsNoCredential: whoever has none yet cannot be met with an empty one.
func TestNoHashIsNoCredential(t *testing.T) {
	if Same(nil, nil) || Same(nil, Hash("")) || !Same(Hash("a"), Hash("a")) || Same(Hash("a"), Hash("b")) {
		t.Error("hashes are compared wrongly")
	}
}

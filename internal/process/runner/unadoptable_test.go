package runner

import (
	"encoding/json"
	"net/netip"
	"slices"
	"testing"

	"github.com/selfware/selfware/internal/model/netmap"
	"github.com/selfware/selfware/internal/process/keeper/wire"
	"github.com/selfware/selfware/internal/process/oci"
)

func TestOnlyContainersOfOldVersionsAreUnadoptable(t *testing.T) {
	names := namesOf("shop/new", &oci.Container{Access: netmap.NewAccess("shop/new", nil, nil)})
	current, err := json.Marshal(note{Container: containerNote{Bundle: "b", Addr: netip.MustParseAddr("10.208.0.2"), Names: names}})
	if err != nil {
		t.Fatal(err)
	}
	k := new(Keeper)
	for key, text := range map[string]string{
		"a":                  `{"Name": "shop/0.3", "Container": {"Bundle": "b", "Network": "+network 0123"}}`,
		"b":                  `{"Name": "shop/0.3-host", "Container": {"Bundle": "b"}}`,
		"c":                  `{"Name": "shop/0.4", "Container": {"Bundle": "b", "Addr": "10.208.0.2", "Names": {"Known": true}}}`,
		"d":                  `{"Name": "shop/0.4-host", "Container": {"Bundle": "b", "Names": {"Known": true}}}`,
		"e":                  `{"Name": "shop/process"}`,
		"f":                  string(current),
		probeKeyPrefix + "g": `{"Name": "shop/check", "Container": {"Bundle": "b", "Inside": "a"}}`,
	} {
		k.procs = append(k.procs, &wire.Message{Key: key, Note: []byte(text)})
	}
	if got, want := k.ListUnadoptable(), []string{"shop/0.3", "shop/0.3-host", "shop/0.4"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

package await

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

func TestDeploySaysWhyAVolumeIsNotCreated(t *testing.T) {
	server := fakeapi.NewServer(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode([]apitype.Volume{
			{Name: "blog/data", User: "blog/db", Node: "n1", Status: "creating", Fault: "no space"},
			{Name: "shop/data", User: "shop/db", Node: "n1", Status: "creating", Fault: "no space"},
			{Name: "shop/logs", User: "shop/db", Node: "n1", Status: "creating"},
		})
	})
	defer server.Close()
	cl, err := client.New(client.Config{API: server.Listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	var out strings.Builder
	s := newSlowStarts(&out, cl)
	for range 2 {
		clear(s.askedAt)
		s.explainWaits(t.Context(), apitype.TreeStatus{Name: "shop", Children: []apitype.ChildStatus{{Path: "shop/db", Status: "starting"}}})
	}
	if want := "  the volume shop/data cannot be created on n1: no space\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

package cli

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/fakeapi"
)

func TestLeaveGivesUpNoDataUnnoticed(t *testing.T) {
	server := fakeapi.NewServer(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/v1/status":
			fmt.Fprint(w, `{"nodes": [{"name": "n1", "status": "alive"}, {"id": "id-2", "name": "n2", "status": "draining"},
				{"name": "n3", "status": "lost"}, {"name": "n4", "status": "alive"}, {"name": "n5", "status": "suspect"}]}`)
		case r.URL.Path == "/v1/problems":
			fmt.Fprint(w, `{"problems": [{"kind": "replaced_data_kept", "node": "n4"},
				{"kind": "stranded_data_kept", "node": "n2", "headline": "n2 keeps shop/data", "remedies": [{"command": "rm -r /copy"}]}]}`)
		case r.Method == http.MethodGet:
			fmt.Fprint(w, "null")
		default:
			fmt.Fprint(w, `{"message": "Done"}`)
		}
	})
	defer server.Close()
	const unneeded, needed, refused = "no longer needed", "Copy what you need", "rm -r /copy"
	for args, want := range map[string]string{
		"n1": unneeded, "n1 --lose shop/data": needed, "n3": needed, "n4": needed, "n5": needed,
		"n2": refused, "id-2 --yes": refused, "n2 --lose shop/data": refused, "n2 --stolen": "Do not trust that data",
	} {
		r := runBinary(t, ".", "", append([]string{"leave", "--api", server.URL}, strings.Fields(args)...)...)
		hasLeft, isUnneeded := strings.Contains(r.out, "Done"), strings.Contains(r.out, unneeded)
		if !strings.Contains(r.out+r.err, want) || hasLeft == (want == refused) || isUnneeded != (want == unneeded) {
			t.Errorf("leave %s: got %+v, want %q", args, r, want)
		}
	}
}

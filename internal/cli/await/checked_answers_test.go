package await

import (
	"io"
	"net/http"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

func TestOnlyAWorkerWithAURLRestartsASite(t *testing.T) {
	server := fakeapi.NewServer(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"urls": [{"path": "shop/web"}]}`)
	})
	defer server.Close()
	cl, err := client.New(client.Config{API: server.Listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	shop := apitype.TreeStatus{Children: []apitype.ChildStatus{{Path: "shop/web/1", Epoch: 5 << 16}, {Path: "shop/webhooks", Epoch: 9 << 16}}}
	for index, want := range map[uint64]bool{5: true, 9: false} {
		if got := hasRestartedSite(t.Context(), cl, shop, index); got != want {
			t.Errorf("since the index %d: got %v, want %v", index, got, want)
		}
	}
}

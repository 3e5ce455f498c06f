package node

import (
	"net/http"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/ownnode"
)

// TestOnlyTheGoClientOfAnEmbeddingProgramIsAdmin checks that the rights come from the socket. A TCP connection gives none, even
// if a proxy in the same process opens it.
func TestOnlyTheGoClientOfAnEmbeddingProgramIsAdmin(t *testing.T) {
	n := newLab(t, nil).nodes[0]
	applyWith := func(overTCP *http.Client) error {
		api, err := client.New(client.Config{API: n.Self().API, HTTP: overTCP})
		if err != nil {
			t.Fatal(err)
		}
		defer api.Close()
		_, err = api.Apply(t.Context(), "post", "{name: post, children: [{id: mail, func: mailer}]}", "")
		return err
	}
	if err := applyWith(nil); err != nil {
		t.Errorf("the program cannot apply a tree: %v", err)
	}
	if err := applyWith(&http.Client{Transport: new(http.Transport)}); err == nil || !strings.Contains(err.Error(), Socket(n.dir)) {
		t.Errorf("over TCP: %v", err)
	}
	if err := n.Close(); err != nil || ownnode.Socket(n.Self().API) != "" {
		t.Errorf("the closed node is still listed, or failed: %v", err)
	}
}

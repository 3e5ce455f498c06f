package dependency

import (
	"math/rand/v2"
	"testing"

	"github.com/selfware/selfware/internal/test/seed"
)

// reachability is the naive reference: reaches[a][b] says whether a is b or needs b, directly or not.
func reachability(g Graph) (reaches [][]bool) {
	for v, needs := range g {
		reaches = append(reaches, make([]bool, len(g)))
		reaches[v][v] = true
		for _, needed := range needs {
			reaches[v][needed] = true
		}
	}
	for via := range g {
		for a := range g {
			for b := range g {
				reaches[a][b] = reaches[a][b] || reaches[a][via] && reaches[via][b]
			}
		}
	}
	return reaches
}

func TestSearchesAgreeWithTheReference(t *testing.T) {
	r := rand.New(rand.NewPCG(seed.For(t), 0))
	for range 2000 {
		g := make(Graph, 1+r.IntN(8))
		var clients []int
		for v := range g {
			for range r.IntN(3) {
				g[v] = append(g[v], r.IntN(len(g)))
			}
			if r.IntN(2) == 0 {
				clients = append(clients, v)
			}
		}
		reaches, component, found := reachability(g), g.Components(), g.FindClients(clients)
		for v := range g {
			for other := range g {
				if isCycle := reaches[v][other] && reaches[other][v]; isCycle != (component[v] == component[other]) {
					t.Fatalf("%v has the components %v", g, component)
				}
			}
			want := NoClient
			for _, client := range clients {
				if reaches[client][v] && !reaches[v][client] {
					want = client
				}
			}
			if found[v] != want {
				t.Fatalf("in %v with the clients %v, vertex %d has the client %d, want %d", g, clients, v, found[v], want)
			}
		}
	}
}

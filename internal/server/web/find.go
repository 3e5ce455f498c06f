package web

import (
	"net/http"
	"strings"

	"github.com/selfware/selfware/fsm"
)

const (
	findPath = "/ui/find"
	maxFound = 20
)

// searchResult holds the nodes, trees and children whose names contain all words of a search.
type searchResult struct {
	Query string
	Hits  []hit
	More  int
	words []string
}

type hit struct {
	link
	What string
}

func (f *searchResult) addIfMatches(name, what string, url func(string) string) {
	lower := strings.ToLower(name)
	for _, word := range f.words {
		if !strings.Contains(lower, word) {
			return
		}
	}
	switch {
	case name == f.Query:
		f.Hits = append([]hit{{link{Text: name, URL: url(name)}, what}}, f.Hits...)
	case len(f.Hits) < maxFound:
		f.Hits = append(f.Hits, hit{link{Text: name, URL: url(name)}, what})
	default:
		f.More++
	}
}

func (d *Dashboard) serveSearch(w http.ResponseWriter, r *http.Request, who Viewer) {
	f := searchResult{Query: truncateUTF8(strings.TrimSpace(r.URL.Query().Get("q")), maxSearch)}
	f.words = strings.Fields(strings.ToLower(f.Query))
	d.source.Moment().Machine.View(func(v fsm.View) {
		trees := (&page{v: v, rights: who.Rights}).treeNames()
		for _, name := range trees {
			f.addIfMatches(name, "tree", pathURL)
		}
		for _, n := range v.Nodes() {
			if !n.Forgotten && !n.Succeeded {
				f.addIfMatches(n.Name, "node", nodeURL)
			}
		}
		for _, name := range trees {
			for c := range v.Tree(name).Inspect() {
				switch {
				case f.Query == "" || c.Path() == name:
				case c.Worker():
					f.addIfMatches(c.Path(), string(c.Phase()), pathURL)
				default:
					f.addIfMatches(c.Path(), "supervisor", pathURL)
				}
			}
		}
	})
	if r.URL.Query().Has("open") && len(f.Hits) > 0 && (len(f.Hits) == 1 || f.Hits[0].Text == f.Query) {
		http.Redirect(w, r, f.Hits[0].URL, http.StatusSeeOther)
		return
	}
	sendDialogPage(w, r, http.StatusOK, "Find", "find", f)
}

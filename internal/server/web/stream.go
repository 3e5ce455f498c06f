package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html/template"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	// maxPages is how many pages one stream keeps up to date: those of all tabs of a browser.
	maxPages = 16
	// writeTimeout is how long a browser has to take a message.
	writeTimeout = 15 * time.Second
)

// Update is a message of the stream. At least one is sent each second, so that a page knows that its
// node is reachable.
type Update struct {
	Page   string                   `json:"page"`
	Index  uint64                   `json:"index"` // of the last log entry that the page has
	Now    string                   `json:"now"`
	Title  string                   `json:"title"`
	Order  []string                 `json:"order"`
	Blocks map[string]template.HTML `json:"blocks"` // those that have changed
}

func (p *rendering) encodeUpdate(page string, previous []block) []byte {
	u := Update{Page: page, Index: p.index, Now: p.Now, Title: p.Title, Blocks: make(map[string]template.HTML)}
	for _, b := range p.Blocks {
		u.Order = append(u.Order, b.ID)
		if b.HTML != blockByID(previous, b.ID).HTML {
			u.Blocks[b.ID] = b.HTML
		}
	}
	out := bytes.NewBufferString("data: ")
	enc := json.NewEncoder(out)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(u) // strings, to memory
	return append(out.Bytes(), '\n')
}

func requestedPages(r *http.Request) (pages []*url.URL, ok bool) {
	for _, text := range r.URL.Query()["page"] {
		u, err := url.ParseRequestURI(text)
		if err != nil || !strings.HasPrefix(text, Root) {
			return nil, false
		}
		pages = append(pages, u)
	}
	return pages, len(pages) > 0 && len(pages) <= maxPages
}

// streamUpdates sends the changes of some pages, until the browser disconnects or the viewer's rights
// change.
func (d *Dashboard) streamUpdates(w http.ResponseWriter, r *http.Request, who Viewer) {
	pages, ok := requestedPages(r)
	if !ok {
		Refuse(w, r, Refusal{Status: http.StatusBadRequest, Headline: fmt.Sprintf("A stream takes 1 to %d pages, such as ?page=/ui/", maxPages)})
		return
	}
	frames, sent := make([]*frame, len(pages)), make([]*rendering, len(pages))
	for i, u := range pages {
		frames[i], sent[i] = d.acquireFrame(u, who), &rendering{}
		defer d.releaseFrame(frames[i])
	}
	setHeaders(w.Header(), "text/event-stream", "no-store")
	w.Header().Set("X-Accel-Buffering", "no")
	fmt.Fprintf(w, "retry: %d\n\n", 500+rand.N(2500)) // so that not all viewers return at once
	rc := http.NewResponseController(w)
	for who.Unchanged == nil || who.Unchanged() {
		_ = rc.SetWriteDeadline(time.Now().Add(writeTimeout))
		for i, f := range frames {
			p := f.currentRendering(r.Context())
			switch p.serial {
			case sent[i].serial:
			case sent[i].serial + 1:
				_, _ = w.Write(p.change()) // Flush has the error
			default:
				_, _ = w.Write(p.encodeUpdate(f.uri, sent[i].Blocks))
			}
			sent[i] = p
		}
		if rc.Flush() != nil {
			return
		}
		select {
		case <-time.After(beat - time.Since(d.began)%beat):
		case <-r.Context().Done():
			return
		}
	}
}

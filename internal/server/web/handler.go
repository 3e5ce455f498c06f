package web

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

// Paths that the callers of this package know.
const (
	Root      = "/ui/"
	LivePath  = "/ui/live"
	LoginPath = "/ui/login"
)

// Policy is the Content-Security-Policy of all pages.
const Policy = "default-src 'self'; img-src 'none'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// MaxForm is the maximum size of a form, in bytes.
const MaxForm = 64 << 10

// Dashboard serves the pages of a Source.
type Dashboard struct {
	source Source
	began  time.Time
	mu     sync.Mutex
	frames map[frameKey]*frame // the pages that currently have viewers
}

// New returns the dashboard of a source.
func New(source Source) *Dashboard {
	return &Dashboard{source: source, began: time.Now(), frames: make(map[frameKey]*frame)}
}

// Wants reports whether a request is for the dashboard. That includes a browser's request for /, which
// is redirected.
func Wants(r *http.Request) bool {
	path := r.URL.Path
	return strings.HasPrefix(path, Root) || path == "/ui" || path == "/" && strings.Contains(r.Header.Get("Accept"), "text/html")
}

// CrossSite reports whether another site has made the browser send a request. Other sites may only link
// to a page, as an alert does.
func CrossSite(r *http.Request) bool {
	site := r.Header.Get("Sec-Fetch-Site")
	embedded := (site == "cross-site" || site == "same-site") && r.Header.Get("Sec-Fetch-Dest") != "document"
	return embedded || new(http.CrossOriginProtection).Check(r) != nil
}

// Serve answers a viewer's request. The caller must already have called ServeStatic, and checked the
// host name and CrossSite.
func (d *Dashboard) Serve(w http.ResponseWriter, r *http.Request, who Viewer) {
	operation, acts := strings.CutPrefix(r.URL.Path, actionPath)
	switch {
	case acts && r.Method == http.MethodPost:
		d.performAction(w, r, who, operation)
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		w.Header().Set("Allow", "GET, HEAD")
		Refuse(w, r, Refusal{Status: http.StatusMethodNotAllowed, Headline: "This page can only be read"})
	case acts:
		d.serveDialog(w, r, who, operation)
	case !strings.HasPrefix(r.URL.Path, Root):
		http.Redirect(w, r, Root, http.StatusSeeOther)
	case r.URL.Path == LivePath:
		d.streamUpdates(w, r, who)
	case r.URL.Path == findPath:
		d.serveSearch(w, r, who)
	case r.URL.Path == "/ui/keys":
		sendDialogPage(w, r, http.StatusOK, "Keys", "keys", nil)
	default:
		f := d.acquireFrame(r.URL, who)
		defer d.releaseFrame(f)
		p := f.currentRendering(r.Context())
		sendPage(w, r, p.Status, document{Live: r.URL.RequestURI(), Title: p.Title, Now: p.Now, Top: p.Blocks[0].HTML, Blocks: p.Blocks[1:]})
	}
}

// Refusal is an error page. It says why the request was refused, and what to do.
type Refusal struct {
	Status         int
	Headline, Text string
	Steps          []Step
	// Login shows a field for a login token. Again, if set, is the URL of a link to try again.
	Login bool
	Again string
	// NeedsHTTPS says why there is no field for a login token.
	NeedsHTTPS bool
}

// Step is advice with its command.
type Step struct{ Text, Command string }

// Refuse answers with a refusal.
func Refuse(w http.ResponseWriter, r *http.Request, why Refusal) {
	why.Text = withFullStop(why.Text)
	sendDialogPage(w, r, why.Status, why.Headline, "refusal", why)
}

// sendDialogPage sends a page that the script shows as a dialog.
func sendDialogPage(w http.ResponseWriter, r *http.Request, status int, title, template string, data any) {
	sendPage(w, r, status, document{Title: title + " · selfware", Blocks: []block{{HTML: renderTemplate(template, data)}}})
}

func sendPage(w http.ResponseWriter, r *http.Request, status int, doc document) {
	doc.Version = staticVersion()
	setHeaders(w.Header(), "text/html", "no-store")
	writeResponse(w, r, status, string(renderTemplate("document", doc)))
}

func setHeaders(h http.Header, contentType, cache string) {
	h.Set("Content-Type", contentType+"; charset=utf-8")
	h.Set("Cache-Control", cache)
	h.Set("Content-Security-Policy", Policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
}

// A compressor needs almost a megabyte, so only one answer is compressed at a time.
var (
	compressing sync.Mutex
	compressors = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}
)

func gzipString(text string) string {
	compressing.Lock()
	defer compressing.Unlock()
	z := compressors.Get().(*gzip.Writer)
	defer compressors.Put(z)
	var out strings.Builder
	z.Reset(&out)
	_, _ = io.WriteString(z, text) // to memory
	_ = z.Close()
	return out.String()
}

func writeResponse(w http.ResponseWriter, r *http.Request, status int, body string) {
	w.Header().Set("Vary", "Accept-Encoding")
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		w.Header().Set("Content-Encoding", "gzip")
		body = gzipString(body)
	}
	w.WriteHeader(status)
	_, _ = io.WriteString(w, body) // an error means that the browser is gone
}

// link is a link with its text.
type link struct {
	Text, URL string
	Current   bool
}

// pathURL returns the page of a tree, a supervisor or a worker.
func pathURL(path string) string {
	if strings.Contains(path, "/") {
		return (&url.URL{Path: "/ui/c/" + path}).EscapedPath()
	}
	return "/ui/t/" + url.PathEscape(path)
}

func nodeURL(name string) string { return "/ui/n/" + url.PathEscape(name) }

// withQuery appends pairs of keys and values to a path. It skips empty values.
func withQuery(path string, pairs ...string) string {
	q := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			q.Set(pairs[i], pairs[i+1])
		}
	}
	return strings.TrimSuffix(path+"?"+q.Encode(), "?")
}

package web

import (
	"bytes"
	"embed"
	"fmt"
	"hash/crc32"
	"html/template"
	"net/http"
	"strings"
	"sync"
	"unicode"

	"github.com/selfware/selfware/internal/base/textutil"
)

var (
	//go:embed templates
	templateFiles embed.FS
	//go:embed static/app.css
	styleSheet string
	//go:embed static/app.js
	script string
)

// staticVersion is part of the URLs of the style sheet and the script, so that browsers may cache them
// forever.
var staticVersion = sync.OnceValue(func() string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(styleSheet+script))) })

// ServeStatic answers a request for the style sheet or the script, which need no rights. It returns
// false for other requests.
func ServeStatic(w http.ResponseWriter, r *http.Request) (served bool) {
	contentType, body, cache := "text/css", styleSheet, "no-store"
	if r.URL.Path == "/ui/app.js" {
		contentType, body = "text/javascript", script
	} else if r.URL.Path != "/ui/app.css" {
		return false
	}
	if r.URL.RawQuery == staticVersion() {
		cache = "max-age=31536000, immutable"
	}
	setHeaders(w.Header(), contentType, cache)
	writeResponse(w, r, http.StatusOK, body)
	return true
}

// document is the data of a whole page.
type document struct {
	Title, Version string
	Live           string // the page to ask the stream for; empty if it does not change
	Now            string
	Top            template.HTML
	Blocks         []block
}

// block is a part of a page. Its ID is that of its element, and the name of its template.
type block struct {
	ID   string
	Data any
	HTML template.HTML
}

// templates are parsed when the first page is asked for.
var templates struct {
	once sync.Once
	all  *template.Template
}

var buffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

func renderTemplate(name string, data any) template.HTML {
	templates.once.Do(func() {
		funcs := template.FuncMap{"row": renderRow, "number": textutil.Number, "split": strings.Split, "pathURL": pathURL, "nodeURL": nodeURL}
		templates.all = template.Must(template.New("").Funcs(funcs).ParseFS(templateFiles, "templates/*.html"))
	})
	out := buffers.Get().(*bytes.Buffer)
	defer buffers.Put(out)
	out.Reset()
	if err := templates.all.ExecuteTemplate(out, name, data); err != nil {
		panic(fmt.Sprintf("web: a template does not fit its data: %v", err))
	}
	return template.HTML(escapeControlChars(out.String()))
}

// maxRowBytes limits the markup that renderRow remembers.
const maxRowBytes = 384 << 10

type rowKey struct {
	template string
	data     any
}

var renderedRows struct {
	sync.Mutex
	html  map[rowKey]template.HTML
	bytes int
}

// renderRow is renderTemplate with a cache; data must be comparable. Templates are slow, and when a list
// changes, most of its rows do not.
func renderRow(name string, data any) template.HTML {
	key, c := rowKey{name, data}, &renderedRows
	c.Lock()
	html, known := c.html[key]
	c.Unlock()
	if known {
		return html
	}
	html = renderTemplate(name, data)
	c.Lock()
	defer c.Unlock()
	c.bytes += len(html)
	if c.html == nil || c.bytes > maxRowBytes {
		c.html, c.bytes = make(map[rowKey]template.HTML), len(html)
	}
	c.html[key] = html
	return html
}

// escapeControlChars replaces control characters, including those that change the direction of text,
// with escape sequences.
func escapeControlChars(text string) string {
	hidden := func(r rune) bool {
		if r < ' ' {
			return r != '\n' && r != '\t'
		}
		return r > '~' && (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r))
	}
	if !strings.ContainsFunc(text, hidden) {
		return text
	}
	var out strings.Builder
	for _, r := range text {
		if hidden(r) {
			out.WriteString(strings.Trim(fmt.Sprintf("%+q", r), "'"))
		} else {
			out.WriteRune(r)
		}
	}
	return out.String()
}

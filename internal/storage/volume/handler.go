package volume

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/bulkio"
)

// Prefix begins the paths of all requests that Manager.Handler serves.
const Prefix = "/volumes/"

// planTimeout is how long a request waits for the plan that announces it.
const planTimeout = 10 * time.Second

// Caller is the authenticated sender of a request.
type Caller struct {
	Node   string // its id
	Worker bool   // whether it is a worker node
}

// Handler returns the handler for the paths below Prefix. identify says who sent a request. Worker nodes may neither
// import nor export, and only the target of a move may read its volumes.
func (m *Manager) Handler(identify func(*http.Request) Caller) http.Handler {
	mux := http.NewServeMux()
	route := func(pattern string, forWorkers bool, serve func(http.ResponseWriter, request) error) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			query := r.URL.Query()
			req := request{Request: r, caller: identify(r), volume: query.Get("volume"), final: query.Get("final") == "true"}
			req.generation, _ = strconv.ParseUint(query.Get("generation"), 10, 64)
			respond := func() {
				if err := serve(w, req); err != nil {
					http.Error(w, err.Error(), statusOf(r.Context(), err))
				}
			}
			switch {
			case req.generation == 0:
				http.Error(w, "the request names no generation", http.StatusBadRequest)
			case req.caller.Worker && !forWorkers:
				http.Error(w, "a worker node may not import or export volumes", http.StatusForbidden)
			case req.final:
				respond()
			default:
				m.cfg.InBackground(respond)
			}
		})
	}
	route("POST "+Prefix+"import", false, m.serveImport)
	route("GET "+Prefix+"export", false, m.serveExport)
	route("GET "+Prefix+"owner", false, m.serveOwner)
	route("POST "+ExportBackupPath, false, m.serveBackupExport)
	route("POST "+SnapshotsPath, false, m.serveSnapshots)
	route("POST "+EraseSnapshotsPath, false, m.serveSnapshotErasure)
	route("POST "+Prefix+"manifest", true, m.serveManifest)
	route("POST "+Prefix+"blocks", true, m.serveBlocks)
	return mux
}

// request is a request with its common parameters.
type request struct {
	*http.Request
	caller     Caller
	volume     string
	generation uint64
	// final is set for the requests of the last pass of a move.
	final bool
}

// errNotPlanned means that this node's plan does not have the transfer, or not yet.
var errNotPlanned = errors.New("the node knows of no such transfer")

// statusOf returns 409 for a refusal, and 503 if another attempt may succeed.
func statusOf(ctx context.Context, err error) int {
	if errors.Is(err, errNotPlanned) || ctx.Err() != nil {
		return http.StatusServiceUnavailable
	}
	return http.StatusConflict
}

// callStore sends a request to the Handler of another store, and returns the body of a successful response.
func callStore(ctx context.Context, client *http.Client, method, address string, body io.Reader) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, method, address, body)
	if err != nil {
		return nil, err
	}
	resp, err := client.Do(req)
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // the address means nothing to a user
	}
	if err != nil {
		return nil, err
	}
	if resp.StatusCode == http.StatusOK {
		return resp.Body, nil
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(resp.Body, maxErrorSize))
	why := strings.TrimSpace(string(text))
	if why == "" {
		why = "the store answered " + resp.Status
	}
	if resp.StatusCode < http.StatusInternalServerError {
		return nil, refusal(why)
	}
	return nil, errors.New(why)
}

func addressOf(base, operation, name string, generation uint64) string {
	return fmt.Sprintf("%s%s%s?generation=%d&volume=%s", base, Prefix, operation, generation, url.QueryEscape(name))
}

// Import sends a tar archive, plain or compressed with gzip, to the target of the import with this generation. base is
// the URL of that node's store, without a path. Import returns nil when the transfer is Ready; it is not committed yet.
func Import(ctx context.Context, client *http.Client, base string, generation uint64, archive io.Reader) error {
	body, err := callStore(ctx, client, http.MethodPost, addressOf(base, "import", "", generation), bulkio.Body(io.NopCloser(archive)))
	if err != nil {
		return err
	}
	return body.Close()
}

// Export returns a tar archive of a generation of a volume. base is the URL of the store of its home, without a path.
// The reader returns io.EOF only if the archive is complete. If the volume is unused, no worker starts on it until the
// archive has been sent or the reader is closed. Otherwise its users are frozen for maxPause at most; 0 refuses that.
func Export(ctx context.Context, client *http.Client, base, name string, generation uint64, maxPause time.Duration) (io.ReadCloser, error) {
	body, err := callStore(ctx, client, http.MethodGet, addressOf(base, "export", name, generation)+"&max_pause="+url.QueryEscape(maxPause.String()), nil)
	if err != nil {
		return nil, err
	}
	return &frameReader{ReadCloser: body}, nil
}

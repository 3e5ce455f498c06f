package bundle

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

const privacyPolicy = `A bundle never contains keys, tokens, credentials, secret values, snapshots, the raft log or the content of env files.
These are replaced by their length in bytes, such as ‹12›: env values, arguments, URLs, the output of programs, and
every word in reasons and node logs that is not a number, a name or part of selfware's own messages.
It does contain labels, addresses, and the names of nodes, children, programs, files, users, variables and secrets.
The folder logs exists only if --logs was given, and is NOT filtered.
`

// Bundle holds the files of a support bundle.
type Bundle struct {
	made time.Time

	mu      sync.Mutex
	files   map[string][]byte
	missing []string
}

func (b *Bundle) addFile(name, text string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if text != "" {
		b.files[name] = []byte(text)
	}
}

func (b *Bundle) addJSON(name string, v any) {
	text, _ := json.MarshalIndent(v, "", " ") // these types are made for JSON
	b.addFile(name, string(text)+"\n")
}

// noteIfMissing records that something is missing from the bundle if err is not nil. It reports whether
// err is not nil.
func (b *Bundle) noteIfMissing(what string, err error) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil {
		b.missing = append(b.missing, what+": "+err.Error())
	}
	return err != nil
}

// Missing lists what could not be collected, and why.
func (b *Bundle) Missing() []string { return slices.Sorted(slices.Values(b.missing)) }

func (b *Bundle) formatManifest() string {
	var m strings.Builder
	fmt.Fprintf(&m, "%s\nMissing:\n  %s\n\nFiles:\n", privacyPolicy, cmp.Or(strings.Join(b.Missing(), "\n  "), "nothing"))
	for _, name := range slices.Sorted(maps.Keys(b.files)) {
		fmt.Fprintf(&m, "%10d  %s\n", len(b.files[name]), name)
	}
	return m.String()
}

// Name returns the name of the top-level folder in the archive.
func (b *Bundle) Name() string { return "selfware-bundle-" + b.made.UTC().Format("20060102-150405") }

// Pack writes the bundle as a .tar.gz archive.
func (b *Bundle) Pack(w io.Writer) error {
	zipped, _ := gzip.NewWriterLevel(w, gzip.BestSpeed)
	archive := tar.NewWriter(zipped)
	for _, name := range slices.Sorted(maps.Keys(b.files)) {
		head := tar.Header{Name: b.Name() + "/" + name, Mode: 0o600, Size: int64(len(b.files[name])), ModTime: b.made.Truncate(time.Second)}
		if err := archive.WriteHeader(&head); err != nil {
			return err
		}
		if _, err := archive.Write(b.files[name]); err != nil {
			return err
		}
	}
	return cmp.Or(archive.Close(), zipped.Close())
}

package image

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/download"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/layout"
)

// Image is an image for one architecture. Reader.ReadBlock returns its content.
type Image struct {
	Manifest *folder.Manifest
	// Digest identifies the Manifest. It is not the digest that a registry has for the image.
	Digest string
	Config layout.Config
	// Warnings are sentences for the user.
	Warnings []string
	// HealthCheck is not part of the Manifest. Its Test is empty if the image has none.
	HealthCheck HealthCheck
}

// HealthCheck is the HEALTHCHECK of an image.
type HealthCheck struct {
	Test []string `json:",omitempty"`
	// A number that is 0 stands for the default.
	Interval, Timeout, StartPeriod, StartInterval time.Duration `json:",omitempty"`
	Retries                                       int           `json:",omitempty"`
}

// configFile is the configuration of an image. The library's type for the health check lacks StartInterval.
type configFile struct {
	v1.ConfigFile
	Config struct {
		v1.Config
		Healthcheck HealthCheck
	} `json:"config"`
}

// Reader reads images. It resolves each name once, and reads each layer once, even if several images have it.
// ReadBlock may be called concurrently, but not during another method.
type Reader struct {
	// DaemonNames maps names of images in Docker, with their tags, to the names that are read in their place.
	DaemonNames map[string]string
	// Manifests may be nil.
	Manifests ManifestCache

	progress func(waitingFor string)
	policy   download.Policy
	spool    *spool
	entries  entryLog
	archives []*os.File
	sources  map[sourceKey][]*variant
	resolved map[string]*resolvedName
	layers   map[v1.Hash]extent // the parts of entries, by the digest of the layer without compression
	// versions has the version of each source that has been identified, or "" if it has none; see Identify.
	versions map[sourceKey]string
}

// sourceKey identifies what an image's name refers to. archive is the path of an archive, or "".
type sourceKey struct{ text, archive string }

// variant is the image that a name offers for one platform.
type variant struct {
	platform v1.Platform
	open     func() (*contents, error)
	image    *Image // nil until it has been read
}

// contents are the parts of an image.
type contents struct {
	config       configFile
	configDigest v1.Hash // zero if it is not known
	blobs        []blob  // the layers
	// explain turns an error from reading a blob into a message for the user.
	explain func(error) error
}

// NewReader returns a Reader that calls progress with what it is waiting for. The caller must call Close.
func NewReader(progress func(waitingFor string)) *Reader {
	return &Reader{
		progress: progress, policy: download.DefaultPolicy(), spool: newSpool(), resolved: make(map[string]*resolvedName),
		sources: make(map[sourceKey][]*variant), layers: make(map[v1.Hash]extent), versions: make(map[sourceKey]string),
	}
}

// Read returns the image that text names, for an architecture as in GOARCH. The path of an archive starts at dir. If the image
// exists only for other platforms, the error is a *PlatformError. All calls must have the same context.
func (r *Reader) Read(ctx context.Context, text, dir, arch string) (*Image, error) {
	variants, err := r.listVariants(ctx, text, dir)
	if err != nil {
		return nil, err
	}
	v, err := chooseVariant(variants, arch)
	if err != nil {
		return nil, err
	}
	if v.image == nil {
		v.image, err = r.readVariant(ctx, v, Name(text)+" for "+arch)
	}
	return v.image, err
}

// ReadBlock returns the verified block with a hash, from any image that has been read. It may use buf.
func (r *Reader) ReadBlock(hash folder.Hash, buf []byte) ([]byte, error) {
	return r.spool.readBlock(hash, buf)
}

// Close releases the content of all images.
func (r *Reader) Close() error {
	errs := []error{r.spool.close(), r.entries.close()}
	for _, file := range r.archives {
		errs = append(errs, file.Close())
	}
	return errors.Join(errs...)
}

func (r *Reader) resolveReference(text, dir string) (reference, error) {
	ref, err := parseReference(text, dir)
	ref.daemon = cmp.Or(r.DaemonNames[ref.daemon], ref.daemon)
	return ref, err
}

func (r *Reader) listVariants(ctx context.Context, text, dir string) ([]*variant, error) {
	ref, err := r.resolveReference(text, dir)
	if err != nil {
		return nil, err
	}
	key := sourceKey{text, ref.archive}
	variants, known := r.sources[key]
	if known {
		return variants, nil
	}
	r.progress("the image " + Name(text))
	showBytes := func(done int64) { r.progress("the image " + Name(text) + ": " + textutil.Bytes(done)) }
	switch {
	case ref.registry != nil:
		variants, err = r.resolveInRegistry(ctx, text, ref.registry).listVariants()
	case ref.archive != "":
		variants, err = r.listArchiveVariants(ctx, ref, showBytes)
	default:
		variants, err = r.listDaemonVariants(ctx, ref.daemon, showBytes)
	}
	if err != nil {
		return nil, err
	}
	if r.versions[key] != "" && r.versions[key] != readVersion(ctx, ref) {
		r.versions[key] = "" // it was replaced, so the variants may be of either version
	}
	r.sources[key] = variants
	return variants, nil
}

func (r *Reader) readVariant(ctx context.Context, v *variant, name string) (*Image, error) {
	c, err := v.open()
	if err != nil {
		return nil, err
	}
	diffIDs := c.config.RootFS.DiffIDs
	if len(diffIDs) != len(c.blobs) {
		return nil, fmt.Errorf("the image has %d layers, but its configuration lists %d; build it again", len(c.blobs), len(diffIDs))
	}
	config := convertConfig(c.config.Config.Config)
	if encoded, _ := json.Marshal(config); len(encoded) > folder.MaxImageConfigBytes {
		return nil, errSettingsTooLarge
	}
	if err := checkLimitsInAdvance(ctx, c.blobs); err != nil {
		return nil, err
	}
	var used usedLimits
	for i, b := range c.blobs {
		err := r.fetchLayer(ctx, b, diffIDs[i], &used, func(done int64) {
			r.progress(fmt.Sprintf("layer %d of %d of %s: %s of %s", i+1, len(c.blobs), name, textutil.Bytes(done), textutil.Bytes(b.size)))
		})
		if err != nil {
			return nil, fmt.Errorf("layer %d of %d: %w", i+1, len(c.blobs), c.explain(err))
		}
	}
	layers := make([]layer, len(diffIDs))
	for i, diffID := range diffIDs {
		if layers[i], err = r.loadEntries(r.layers[diffID]); err != nil {
			return nil, err
		}
	}
	read, err := r.assembleImage(layers, config)
	if err == nil {
		read.HealthCheck = c.config.healthCheck()
	}
	return read, err
}

// fetchLayer puts a layer into r.layers, unless it is there already, and adds it to used.
func (r *Reader) fetchLayer(ctx context.Context, b blob, diffID v1.Hash, used *usedLimits, progress func(done int64)) error {
	if known, found := r.layers[diffID]; found {
		return r.entries.visitLayer(known, func(e *loggedEntry) error { return used.countEntry(&e.Entry) })
	}
	if b.digest == diffID {
		b.digest = v1.Hash{} // the layer is not compressed, and readLayer verifies the same digest
	}
	content, err := b.openVerified()
	if err != nil {
		return err
	}
	defer content.Close()
	entries, err := r.readLayer(ctx, newBoundedReader(ctx, content, progress), diffID, used)
	if err == nil {
		r.layers[diffID] = entries
	}
	return err
}

func (r *Reader) assembleImage(layers []layer, config layout.Config) (*Image, error) {
	root, err := mergeLayers(layers)
	if err != nil {
		return nil, err
	}
	warnings := resetLargeOwners(root)
	encoded, err := json.Marshal(config)
	if err != nil {
		return nil, err
	}
	configFile, err := r.spool.addFile(folder.Entry{Path: layout.ConfigFile, Kind: folder.File, Mode: folder.ModeReadOnly, Size: int64(len(encoded))}, bytes.NewReader(encoded))
	if err != nil {
		return nil, err
	}
	r.spool.registerBlocks(configFile)
	m := &folder.Manifest{Entries: append([]folder.Entry{{Path: ".", Kind: folder.Dir, Mode: layout.FolderMode}, configFile.Entry}, root...)}
	if err := m.CheckImage(); err != nil {
		return nil, err
	}
	return &Image{Manifest: m, Digest: m.Digest(), Config: config, Warnings: warnings}, nil
}

// resetLargeOwners gives root the entries whose user or group a container cannot have. Such an entry loses its setuid or setgid
// bit, which would now give root's rights.
func resetLargeOwners(entries []folder.Entry) (warnings []string) {
	const setuid, setgid = 0o4000, 0o2000
	count, example := 0, ""
	for i := range entries {
		e := &entries[i]
		if e.UID < layout.IDCount && e.GID < layout.IDCount {
			continue
		}
		if e.UID >= layout.IDCount {
			e.UID, e.Mode = 0, e.Mode&^setuid
		}
		if e.GID >= layout.IDCount {
			e.GID, e.Mode = 0, e.Mode&^setgid
		}
		if count == 0 {
			example = strings.TrimPrefix(e.Path, layout.RootFolder)
		}
		count++
	}
	if count == 0 {
		return nil
	}
	return []string{fmt.Sprintf("containers have no user or group above %d, so root replaces such an owner of %s, such as %q",
		layout.IDCount-1, textutil.Count(count, "file", "files"), example)}
}

// healthCheck returns the HEALTHCHECK of the image. As under Docker, the image's SHELL has no effect on it.
func (c *configFile) healthCheck() HealthCheck {
	if len(c.Config.Healthcheck.Test) < 2 {
		return HealthCheck{}
	}
	return c.Config.Healthcheck
}

func convertConfig(c v1.Config) layout.Config {
	config := layout.Config{User: c.User, Env: c.Env, Entrypoint: c.Entrypoint, Cmd: c.Cmd, WorkingDir: c.WorkingDir, StopSignal: c.StopSignal}
	for text := range c.ExposedPorts {
		number, protocol, _ := strings.Cut(strings.ToLower(text), "/")
		protocol = cmp.Or(protocol, "tcp")
		if port, err := strconv.ParseUint(number, 10, 16); err == nil && port > 0 {
			config.ExposedPorts = append(config.ExposedPorts, fmt.Sprintf("%d/%s", port, protocol))
		}
	}
	for volume := range c.Volumes {
		if cleaned := path.Join("/", volume); cleaned != "/" {
			config.Volumes = append(config.Volumes, cleaned)
		}
	}
	slices.Sort(config.ExposedPorts)
	slices.Sort(config.Volumes)
	config.ExposedPorts, config.Volumes = slices.Compact(config.ExposedPorts), slices.Compact(config.Volumes)
	return config
}

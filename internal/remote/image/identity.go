package image

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"time"

	"golang.org/x/sys/unix"
)

// This file recognizes an image without reading its layers.
//
// An image in Docker, and a compressed archive, would have to be read in full just to find their configuration. So each has
// a version instead: the image's id, or the status of the file. Other archives and layouts are identified by their
// configuration, which lists the digests of the layers. An image in a registry is identified by its manifest.

// identityFormat must be raised whenever Read gives an image another digest than before, or a cache must keep more of its result.
const identityFormat = 3

// A write changes the times of a file only if the file system's clock has advanced since the previous write. These are
// generous limits for one step of that clock, on file systems with and without fractions of a second.
const (
	fineClockStep   = 50 * time.Millisecond
	coarseClockStep = 2 * time.Second
)

// Identify returns 64 hex digits that stay the same for as long as Read would return the same image. It returns "" if it
// cannot tell or finds an error, which Read then reports. The arguments are those of Read.
//
// An image may be replaced at any time. So the identity belongs to the result of Read only if Identify returns it both
// before and after that call.
func (r *Reader) Identify(ctx context.Context, text, dir, arch string) string {
	ref, err := r.resolveReference(text, dir)
	if err != nil {
		return ""
	}
	var description string
	switch {
	case ref.registry != nil:
		description = r.RegistryVersion(ctx, text, dir)
	case ref.daemon != "" || isCompressedArchive(ref.archive):
		description = r.versionOf(ctx, sourceKey{text, ref.archive}, ref)
	default:
		description = r.describeConfig(ctx, text, dir, arch)
	}
	if description == "" {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendln(nil, identityFormat, arch, description)))
}

// InspectDaemonImages asks Docker about all its images among texts at once. That only makes Identify faster.
func (r *Reader) InspectDaemonImages(ctx context.Context, texts []string) {
	var keys []sourceKey
	var names []string
	for _, text := range texts {
		key := sourceKey{text: text}
		_, isKnown := r.versions[key]
		if ref, err := r.resolveReference(text, ""); err == nil && ref.daemon != "" && !isKnown {
			keys, names = append(keys, key), append(names, ref.daemon)
		}
	}
	if len(names) == 0 {
		return
	}
	for i, id := range readDaemonIDs(ctx, names...) {
		r.versions[keys[i]] = id
	}
}

// versionOf returns the version that a source had when it was first asked for, or "".
func (r *Reader) versionOf(ctx context.Context, key sourceKey, ref reference) string {
	if _, isKnown := r.versions[key]; !isKnown {
		r.versions[key] = readVersion(ctx, ref)
	}
	return r.versions[key]
}

// readVersion returns the present version of an image in Docker or of an archive, or "".
func readVersion(ctx context.Context, ref reference) string {
	if ref.daemon != "" {
		if ids := readDaemonIDs(ctx, ref.daemon); ids != nil {
			return ids[0]
		}
		return ""
	}
	var stat unix.Stat_t
	if unix.Stat(ref.archive, &stat) != nil {
		return ""
	}
	changed, step := time.Unix(stat.Ctim.Unix()), fineClockStep
	if changed.Nanosecond() == 0 {
		step = coarseClockStep
	}
	if time.Since(changed) < step {
		return ""
	}
	return fmt.Sprintln("file", stat.Dev, stat.Ino, stat.Size, stat.Mtim.Nano(), stat.Ctim.Nano(), ref.prefix, ref.tag)
}

// readDaemonIDs returns the id of each of these images in Docker, or nil.
func readDaemonIDs(ctx context.Context, names ...string) (ids []string) {
	inspect := exec.CommandContext(ctx, "docker", append([]string{"image", "inspect"}, names...)...)
	inspect.WaitDelay = time.Second
	output, err := inspect.Output()
	var images []struct{ ID string }
	if err != nil || json.Unmarshal(output, &images) != nil || len(images) != len(names) {
		return nil
	}
	for _, image := range images {
		ids = append(ids, image.ID)
	}
	return ids
}

func isCompressedArchive(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	plain, compressed, err := decompress(file)
	if err == nil {
		plain.Close()
	}
	return compressed
}

// describeConfig returns all that Read uses of an image's configuration, or "".
func (r *Reader) describeConfig(ctx context.Context, text, dir, arch string) string {
	variants, err := r.listVariants(ctx, text, dir)
	if err != nil {
		return ""
	}
	v, err := chooseVariant(variants, arch)
	if err != nil {
		return ""
	}
	c, err := v.open()
	if err != nil {
		return ""
	}
	settings, _ := json.Marshal(convertConfig(c.config.Config.Config)) // it has only strings
	return fmt.Sprintln("config", c.config.RootFS.DiffIDs, string(settings), fmt.Sprintf("%#v", c.config.healthCheck()))
}

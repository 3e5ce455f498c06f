package image

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// checkNotAFile refuses a name without a prefix that is probably not meant for a registry. Most of these names are valid
// there, and would reveal a path to a server, or run whatever image somebody has published under that name.
func checkNotAFile(text, dir string) error {
	const forms = "write " + archivePrefix + "FILE, " + ociArchivePrefix + "FILE or " + layoutPrefix + "FOLDER"
	// These are transports of podman and skopeo.
	transport, _, hasColon := strings.Cut(text, ":")
	isTransport := hasColon && slices.Contains([]string{"dir", "containers-storage", "ostree", "sif", "tarball", "file"}, transport)
	switch {
	case strings.HasPrefix(text, "docker://"):
		return errors.New("the name of an image in a registry has no prefix; leave out docker://")
	case strings.Contains(text, "://"):
		return errors.New("the name cannot be a URL; for a registry write HOST/NAME:TAG, and for an image on this machine " + forms)
	case isTransport && !beginsWithHostAndPort(text):
		return fmt.Errorf("the prefix %s: is not supported; convert the image with `skopeo copy`, and %s", transport, forms)
	case beginsLikePath(text):
		return fmt.Errorf("the name looks like a path, so no registry is asked for it; write %s", suggestPrefix(text, dir))
	case isArchiveName(text, dir) && !beginsWithRegistry(text, dir):
		return fmt.Errorf("the name looks like a file, so no registry is asked for it; write %s, or begin the name with its registry, such as docker.io/",
			suggestPrefix(text, dir))
	}
	return nil
}

// beginsLikePath reports whether text begins as only a path does, such as ./app, /srv/app, ~/app or C:/app.
func beginsLikePath(text string) bool {
	first, _, hasSlash := strings.Cut(text, "/")
	return strings.IndexAny(text, "./~") == 0 || hasSlash && strings.HasSuffix(first, ":") && !strings.Contains(text, "://")
}

func hasArchiveExtension(name string) bool {
	extensions := []string{".tar", ".tgz", ".tbz", ".tbz2", ".txz", ".tzst", ".gz", ".bz2", ".xz", ".zst", ".zstd", ".zip", ".oci", ".sif"}
	return slices.Contains(extensions, strings.ToLower(filepath.Ext(name)))
}

// isArchiveName reports whether text has the form ARCHIVE or ARCHIVE:TAG. USER/app.tar:TAG may well be in a registry, so it
// counts only if the file exists.
func isArchiveName(text, dir string) bool {
	file, _, _ := strings.Cut(text, ":")
	return hasArchiveExtension(text) || hasArchiveExtension(file) && (!strings.Contains(file, "/") || pathExists(resolvePath(file, dir)))
}

// beginsWithRegistry reports whether the first name in text is a host, and not a folder such as release-1.2.
func beginsWithRegistry(text, dir string) bool {
	host, _, hasSlash := strings.Cut(text, "/")
	if !hasSlash || pathExists(resolvePath(host, dir)) {
		return beginsWithHostAndPort(text)
	}
	dot := strings.LastIndexByte(host, '.')
	hasDomain := dot > 0 && len(host)-dot > 2 && !strings.ContainsAny(host[dot:], "0123456789_-:") && !hasArchiveExtension(host)
	return hasDomain || host == "localhost" || isIPAddress(hostnameOf(host)) || beginsWithHostAndPort(text)
}

// beginsWithHostAndPort reports whether text has the form HOST:PORT/NAME.
func beginsWithHostAndPort(text string) bool {
	first, rest, _ := strings.Cut(text, "/")
	host, port, _ := strings.Cut(first, ":")
	_, err := strconv.ParseUint(port, 10, 16)
	return err == nil && host != "" && rest != ""
}

// suggestPrefix returns the name by which the file or the folder at a path can be read.
func suggestPrefix(path, dir string) string {
	if strings.HasPrefix(path, "~") {
		return archivePrefix + "PATH, with the full path in place of ~"
	}
	if info, err := os.Stat(resolvePath(path, dir)); err == nil && info.IsDir() {
		return layoutPrefix + Name(path)
	}
	return archivePrefix + Name(path)
}

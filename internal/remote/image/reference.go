package image

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
)

const (
	archivePrefix    = "docker-archive:"
	daemonPrefix     = "docker-daemon:"
	ociArchivePrefix = "oci-archive:"
	layoutPrefix     = "oci:"
)

// reference says where an image is. Exactly one of registry, archive and daemon is set.
type reference struct {
	registry name.Reference
	daemon   string
	// archive is the path of a file or of an OCI layout. tag chooses one of its images, and may be empty. prefix is what
	// the name has before the path.
	archive, tag, prefix string
}

// IsInRegistry reports whether text lacks the prefix of an archive, of an OCI layout or of Docker's daemon.
func IsInRegistry(text string) bool {
	return findArchivePrefix(text) == "" && !strings.HasPrefix(text, daemonPrefix)
}

// findArchivePrefix returns the prefix with which text names an archive or an OCI layout, or "".
func findArchivePrefix(text string) string {
	for _, prefix := range []string{archivePrefix, ociArchivePrefix, layoutPrefix} {
		// oci:5000/app is an image in the registry on the host oci.
		if strings.HasPrefix(text, prefix) && (prefix == archivePrefix || !beginsWithHostAndPort(text)) {
			return prefix
		}
	}
	return ""
}

// Name returns the text of an image for messages, without a password that was written before the host.
func Name(text string) string {
	at := strings.LastIndexByte(text, '@')
	if IsInRegistry(text) && !beginsLikePath(text) && at >= 0 {
		if strings.HasPrefix(text[at:], "@sha") && !strings.Contains(text[at:], "/") {
			at = strings.LastIndexByte(text[:at], '@')
		}
		text = text[at+1:]
	}
	if quoted := strconv.Quote(text); quoted != `"`+text+`"` {
		return quoted
	}
	return text
}

// CheckLocally returns an error if text is not a valid name, or names an archive that does not exist. It uses neither the
// network nor Docker. dir is as for Reader.Read.
func CheckLocally(text, dir string) error {
	ref, err := parseReference(text, dir)
	if err != nil || ref.archive == "" {
		return err
	}
	return checkArchiveExists(ref.archive)
}

func parseReference(text, dir string) (reference, error) {
	if prefix := findArchivePrefix(text); prefix != "" {
		return parseArchiveReference(prefix, text[len(prefix):], dir)
	}
	rest, inDaemon := strings.CutPrefix(text, daemonPrefix)
	if !inDaemon {
		if err := checkNotAFile(text, dir); err != nil {
			return reference{}, err
		}
	}
	parsed, err := name.ParseReference(rest)
	if err != nil || strings.HasPrefix(rest, "-") {
		return reference{}, errors.New("the name is invalid; write [HOST/]NAME[:TAG][@sha256:DIGEST] with NAME in lower case, such as postgres:16")
	}
	if !inDaemon {
		return reference{registry: parsed}, nil
	}
	if !strings.Contains(rest[strings.LastIndexByte(rest, '/')+1:], ":") {
		rest += ":" + name.DefaultTag // without a tag, docker saves all images of that name
	}
	return reference{daemon: rest}, nil
}

// parseArchiveReference parses PATH[:NAME]. Both may have colons, so the path is the shortest that exists.
func parseArchiveReference(prefix, text, dir string) (reference, error) {
	path, tag, hasTag := strings.Cut(text, ":")
	for end := range len(text) + 1 {
		if end > 0 && (end == len(text) || text[end] == ':') && pathExists(resolvePath(text[:end], dir)) {
			path = text[:end]
			tag, hasTag = strings.CutPrefix(text[end:], ":")
			break
		}
	}
	switch {
	case path == "":
		return reference{}, fmt.Errorf("the path is missing; write %sPATH", prefix)
	case hasTag && (tag == "" || strings.ContainsAny(tag, " \t")):
		return reference{}, fmt.Errorf("%q is not the name of an image; write %sFILE:NAME:TAG", tag, prefix)
	case strings.HasPrefix(path, "~") && !pathExists(resolvePath(path, dir)):
		return reference{}, errors.New("~ does not stand for a home folder here; write the full path, or a path that is relative to the tree file")
	}
	return reference{archive: resolvePath(path, dir), tag: tag, prefix: prefix}, nil
}

func resolvePath(path, dir string) string {
	if filepath.IsAbs(path) || dir == "" {
		return path
	}
	return dir + "/" + path // Join would resolve ".." wrongly if dir is a link
}

func pathExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// fullTagName adds the default registry and the default tag to a name. It returns "" if the name is invalid.
func fullTagName(text string) string {
	tag, err := name.NewTag(text)
	if err != nil {
		return ""
	}
	return tag.Name()
}

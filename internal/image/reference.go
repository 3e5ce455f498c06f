package image

import (
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
)

const (
	archivePrefix = "docker-archive:"
	daemonPrefix  = "docker-daemon:"
)

// reference says where an image is. Exactly one of registry, archive and daemon is set.
type reference struct {
	registry name.Reference
	daemon   string
	// archive is the path of a file. tag chooses one of its images, and may be empty.
	archive, tag string
}

// IsInRegistry reports whether text names an image in a registry, and not in an archive or in Docker's daemon.
func IsInRegistry(text string) bool {
	return !strings.HasPrefix(text, archivePrefix) && !strings.HasPrefix(text, daemonPrefix)
}

// Name returns the text of an image for messages, without a password that was written before the host.
func Name(text string) string {
	at := strings.LastIndexByte(text, '@')
	if IsInRegistry(text) && at >= 0 {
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
	if rest, found := strings.CutPrefix(text, archivePrefix); found {
		return parseArchiveReference(rest, dir)
	}
	rest, inDaemon := strings.CutPrefix(text, daemonPrefix)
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

func parseArchiveReference(text, dir string) (reference, error) {
	path, tag, hasTag := strings.Cut(text, ":")
	switch {
	case path == "":
		return reference{}, fmt.Errorf("the path is missing; write %sapp.tar", archivePrefix)
	case hasTag && fullTagName(tag) == "":
		return reference{}, fmt.Errorf("%q is not the name of an image; write %sFILE:NAME:TAG", tag, archivePrefix)
	case !filepath.IsAbs(path) && dir != "":
		path = dir + "/" + path // Join would resolve ".." wrongly if dir is a link
	}
	return reference{archive: path, tag: tag}, nil
}

// fullTagName adds the default registry and the default tag to a name. It returns "" if the name is invalid.
func fullTagName(text string) string {
	tag, err := name.NewTag(text)
	if err != nil {
		return ""
	}
	return tag.Name()
}

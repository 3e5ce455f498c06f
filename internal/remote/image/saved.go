package image

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

const (
	// manifestMember lists the images in the output of `docker save`, and indexMember those of an OCI archive or layout.
	// Docker 25 and later write both.
	manifestMember = "manifest.json"
	indexMember    = "index.json"
	// maxSavedImages limits the manifests that are read to find an image.
	maxSavedImages = 1000
)

var errTooManyImages = limitError("its archive has " + strconv.Itoa(maxSavedImages) + " manifests or more; choose an image by its name, or save it alone")

// savedImages is the content of an archive or of an OCI layout. It implements repository.
type savedImages struct {
	findMember func(name string) (blob, error)
	ref        reference
}

// dockerEntry is an image in manifestMember. Config and Layers are the names of members.
type dockerEntry struct {
	Config           string
	RepoTags, Layers []string
}

// listVariants returns the image that s.ref chooses, for each of its platforms.
func (s savedImages) listVariants() ([]*variant, error) {
	_, indexErr := s.findMember(indexMember)
	list, listErr := s.findMember(manifestMember)
	switch {
	case indexErr == nil && (listErr != nil || s.ref.prefix != archivePrefix):
		return s.listOCIVariants()
	case listErr != nil:
		return nil, fmt.Errorf("the archive has neither %s nor %s; write it with `docker save`, and not with `docker export`", manifestMember, indexMember)
	}
	var all []dockerEntry
	if err := readDocument(list, &all); err != nil {
		return nil, explainArchiveError(err)
	}
	if len(all) == 0 && indexErr == nil {
		return s.listOCIVariants()
	}
	return s.listDockerVariants(all)
}

func (s savedImages) listDockerVariants(all []dockerEntry) (variants []*variant, err error) {
	names := make([][]string, len(all))
	for i, entry := range all {
		names[i] = entry.RepoTags
	}
	chosen, err := s.matchNames(names)
	switch {
	case err != nil:
		return nil, err
	case s.ref.tag == "" && len(all) > 1 && (len(names[0]) == 0 || !haveSameNames(names, chosen)):
		return nil, s.ambiguityError(names, chosen)
	case len(chosen) >= maxSavedImages:
		return nil, errTooManyImages
	}
	for _, i := range chosen {
		open := func() (*contents, error) { return s.readDockerContents(all[i]) }
		c, err := open()
		if err != nil {
			return nil, err
		}
		variants = append(variants, &variant{platform: c.platform(), open: open})
	}
	if len(chosen) > 0 {
		variants = append(variants, s.listSiblings(all[chosen[0]])...)
	}
	return variants, nil
}

func (s savedImages) readDockerContents(entry dockerEntry) (*contents, error) {
	c := &contents{explain: explainArchiveError}
	config, err := s.findMember(entry.Config)
	if err == nil {
		config.digest, _ = v1.NewHash(strings.Replace(strings.TrimPrefix(entry.Config, "blobs/"), "/", ":", 1)) // zero for other names
		err = readDocument(config, &c.config)
	}
	if err != nil {
		return nil, explainArchiveError(err)
	}
	c.configDigest = config.digest
	for _, name := range entry.Layers {
		member, err := s.findMember(name)
		if err != nil {
			return nil, explainArchiveError(err)
		}
		c.blobs = append(c.blobs, member)
	}
	return c, nil
}

// listSiblings returns the images for all platforms, if entry is a part of an image for several platforms. Docker lists only
// one platform in manifestMember, and the others only in an index. That platform can be used even if the index is damaged.
func (s savedImages) listSiblings(entry dockerEntry) []*variant {
	top, err := s.readIndex()
	if err != nil {
		return nil
	}
	walker := s.newWalker()
	for _, index := range top.Manifests {
		if !index.MediaType.IsIndex() {
			continue
		}
		siblings, _ := walker.listEntries([]v1.Descriptor{index})
		for _, v := range siblings {
			if c, err := v.open(); err == nil && blobMember(c.configDigest) == entry.Config {
				return siblings
			}
		}
	}
	return nil
}

// listOCIVariants returns the image that s.ref chooses from indexMember. Several entries there are one image if they have
// the same name and different platforms, or the same digest.
func (s savedImages) listOCIVariants() (variants []*variant, err error) {
	top, err := s.readIndex()
	if err != nil {
		return nil, explainArchiveError(err)
	}
	names := make([][]string, len(top.Manifests))
	for i, entry := range top.Manifests {
		// containerd and buildx put the whole name in the first annotation, and only the tag in the second.
		both := []string{entry.Annotations["io.containerd.image.name"], entry.Annotations["org.opencontainers.image.ref.name"]}
		names[i] = slices.DeleteFunc(slices.Compact(both), func(name string) bool { return name == "" })
	}
	chosen, err := s.matchNames(names)
	if err != nil {
		return nil, err
	}
	walker, seen, overlaps := s.newWalker(), make(map[v1.Hash]bool), false
	var images []int
	for _, i := range chosen {
		if seen[top.Manifests[i].Digest] {
			continue
		}
		seen[top.Manifests[i].Digest] = true
		found, err := walker.listEntries(top.Manifests[i : i+1])
		if err != nil {
			return nil, err
		}
		if len(found) > 0 {
			overlaps = overlaps || sharePlatform(variants, found)
			images, variants = append(images, i), append(variants, found...)
		} else if walker.firstMissing != nil && len(names[i]) > 0 {
			images = append(images, i) // another image must not be taken for a damaged one
		}
	}
	switch {
	case walker.lookupsLeft == 0:
		return nil, errTooManyImages
	case overlaps || !haveSameNames(names, images):
		return nil, s.ambiguityError(names, images)
	case len(variants) == 0 && walker.firstMissing != nil:
		return nil, walker.firstMissing
	}
	return variants, nil
}

func sharePlatform(some, others []*variant) bool {
	return slices.ContainsFunc(some, func(v *variant) bool {
		return slices.ContainsFunc(others, func(other *variant) bool { return v.platform.Equals(other.platform) })
	})
}

// matchNames returns the positions of the images that s.ref chooses. names has the names of each image.
func (s savedImages) matchNames(names [][]string) (chosen []int, err error) {
	tag, fullTag := s.ref.tag, fullTagName(s.ref.tag)
	isExact := func(name string) bool { return name == tag || fullTag != "" && fullTagName(name) == fullTag }
	// podman puts localhost/ before the names of the images that it builds.
	isFromPodman := func(name string) bool { return isExact(strings.TrimPrefix(name, "localhost/")) }
	for _, test := range []func(string) bool{isExact, isFromPodman} {
		for i := range names {
			if tag == "" || tag == "@"+strconv.Itoa(i) || slices.ContainsFunc(names[i], test) {
				chosen = append(chosen, i)
			}
		}
		if tag == "" || len(chosen) > 0 {
			return chosen, nil
		}
	}
	all := make([]int, len(names))
	for i := range all {
		all[i] = i
	}
	return nil, fmt.Errorf("the archive has no image %q; use one of the names %.200q", tag, listChoices(names, all))
}

func haveSameNames(names [][]string, images []int) bool {
	return !slices.ContainsFunc(images, func(i int) bool { return !slices.Equal(names[i], names[images[0]]) })
}

func (s savedImages) ambiguityError(names [][]string, images []int) error {
	form := s.ref.prefix + "PATH:NAME"
	if s.ref.prefix == archivePrefix {
		form = archivePrefix + "FILE:NAME:TAG"
	}
	return fmt.Errorf("the archive has %d images, with the names %.200q; choose one with %s", len(images), listChoices(names, images), form)
}

// listChoices returns the first names of some images. An image without a name of its own is listed by its position.
func listChoices(names [][]string, images []int) (choices []string) {
	const maxChoices = 20
	for _, i := range images[:min(len(images), maxChoices)] {
		if len(names[i]) == 0 || slices.Contains(choices, names[i][0]) {
			choices = append(choices, "@"+strconv.Itoa(i))
		} else {
			choices = append(choices, names[i]...)
		}
	}
	return choices[:min(len(choices), maxChoices)]
}

func (s savedImages) newWalker() *indexWalker {
	return &indexWalker{repository: s, mayBePartial: true, lookupsLeft: maxSavedImages}
}

func (s savedImages) readIndex() (*manifest, error) {
	member, err := s.findMember(indexMember)
	if err != nil {
		return nil, err
	}
	m := new(manifest)
	return m, readDocument(member, m)
}

func blobMember(digest v1.Hash) string { return "blobs/" + digest.Algorithm + "/" + digest.Hex }

func (s savedImages) findBlob(entry v1.Descriptor) (blob, error) {
	if entry.Digest == (v1.Hash{}) {
		return blob{}, errors.New("an entry of an index has no digest")
	}
	member, err := s.findMember(blobMember(entry.Digest))
	if err != nil {
		return blob{}, err
	}
	if member.size != entry.Size {
		return blob{}, fmt.Errorf("the file %q has %d bytes, but should have %d", blobMember(entry.Digest), member.size, entry.Size)
	}
	member.digest = entry.Digest
	return member, nil
}

func (s savedImages) readManifest(entry v1.Descriptor) (*manifest, error) {
	member, err := s.findBlob(entry)
	if err != nil {
		return nil, err
	}
	m := new(manifest)
	return m, readDocument(member, m)
}

func (savedImages) explainError(err error) error { return explainArchiveError(err) }

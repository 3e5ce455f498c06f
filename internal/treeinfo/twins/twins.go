package twins

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/tree"
)

// HaveSameImage reports whether two programs have an image with the same name or the same content. Services that are
// built alike have images with different names.
//
// Two tags of one repository also count if both programs have a volume at the same path. The members of a cluster may get
// a new version one by one, but some teams keep unrelated programs in one repository.
func HaveSameImage(a, b *tree.Program) bool {
	x, y := a.Container, b.Container
	switch {
	case x == nil || y == nil:
		return false
	case x.Image == y.Image, len(x.Folders) > 0 && slices.Equal(x.Folders, y.Folders):
		return true
	}
	return repositoryOf(x.Image) == repositoryOf(y.Image) && haveVolumeAtSamePath(a, b)
}

// repositoryOf removes the tag and the digest from the name of an image. It returns the name of a file unchanged.
func repositoryOf(image string) string {
	if isFile(image) {
		return image
	}
	image, _, _ = strings.Cut(strings.TrimPrefix(image, "docker-daemon:"), "@")
	if colon := strings.LastIndexByte(image, ':'); colon > strings.LastIndexByte(image, '/') {
		return image[:colon]
	}
	return image
}

func isFile(image string) bool {
	transport, _, _ := strings.Cut(image, ":")
	return slices.Contains([]string{"docker-archive", "oci-archive", "oci"}, transport)
}

func haveVolumeAtSamePath(a, b *tree.Program) bool {
	return slices.ContainsFunc(a.Volumes, func(own tree.Volume) bool {
		return slices.ContainsFunc(b.Volumes, func(other tree.Volume) bool { return own.Path == other.Path })
	})
}

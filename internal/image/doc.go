// Package image reads container images on the machine that applies a tree file. It turns each image into the manifest
// of a folder with the layout of package layout.
//
// An image is named in one of these ways:
//
//	postgres:16                           in a registry; the name may end with @sha256:DIGEST
//	docker-archive:app.tar                a file that `docker save` wrote, which may be compressed
//	docker-archive:all.tar:app:dev        one of several images in such a file
//	docker-daemon:app:dev                 the output of `docker save app:dev`
//
// # Guarantees
//
// The digest of the manifest depends only on the content of the image, and not on its source or its compression. Each
// layer is verified against the digest in the image's configuration. The layers are merged in memory, and their content
// is kept in one temporary file without a name. So no path in an image can reach a file of this machine, nothing is left
// behind after a crash, and root's rights are not needed. Errors never contain credentials.
//
// # Faults
//
//   - An image exceeds the limits of a folder: an error, as soon as the layers that have been read exceed them.
//   - A registry sends nothing for a minute, or a layer is damaged: an error.
//   - A registry is busy: the request is tried three times.
package image

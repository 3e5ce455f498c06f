// Package image reads container images on the machine that applies a tree file. It turns each image into the manifest
// of a folder with the layout of package layout.
//
// An image is named in one of these ways:
//
//	postgres:16                           in a registry; the name may end with @sha256:DIGEST
//	docker-archive:app.tar                a file that `docker save` wrote, which may be compressed
//	docker-archive:all.tar:app:dev        one of several images in such a file
//	oci-archive:app.tar[:NAME]            an OCI archive, which may be compressed
//	oci:build/app[:NAME]                  a folder with an OCI layout
//	docker-daemon:app:dev                 the output of `docker save app:dev`
//
// A name that looks like a file, but has none of these prefixes, is refused.
//
// [Reader.Identify] recognizes an image without reading its layers.
//
// # Guarantees
//
// The digest of the manifest depends only on the content of the image, and not on its source or its compression. Each
// layer is verified against the digest in the image's configuration, and each blob against the digest by which it is listed.
// The layers are merged in memory, and their content is kept in a temporary file without a name. So no path in an image can
// reach a file of this machine, nothing is left behind after a crash, and root's rights are not needed. Errors never contain
// credentials. A registry cannot send this machine to a link-local address or to the metadata service of a cloud.
//
// # Faults
//
//   - An image exceeds a limit: an error, as soon as a stated size or the headers that have been read show it. Until then,
//     the entries of its layers are kept on disk.
//   - A layer is damaged, or the certificate of a registry is not accepted: an error.
//   - A registry is busy or sends nothing, or a download breaks off: see package download.
package image

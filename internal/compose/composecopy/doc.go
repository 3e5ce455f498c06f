// Package composecopy reads the data of a Compose project as tar archives, one for each volume of its tree.
//
// It reads folders and files itself (archive.go). It reads Docker's volumes through the docker command, so it needs
// neither root nor a local daemon for those (containers.go, docker.go). It changes none of the project's data.
//
// # Faults
//
// [Find] fails while a container of the project runs, if Docker has data that it cannot reach or that no volume stands for,
// and if a folder cannot be read. So the usual faults show before anything is copied. After a later fault, the archive ends
// without its end marker, and no node accepts it.
package composecopy

// Package upload brings the `files`, images and `mounts` of tree files into a cluster. It runs on the machine that applies
// them, and uses only the cluster's API.
//
// Prepare reads each source once, and replaces paths and URLs by digests. Deploy.Submit then sends the blocks that the
// leader lacks, waits until the nodes have fetched the folders, and applies the trees. Apply does all this for one tree.
// For trees without files, nothing but the apply is sent.
//
// # Images
//
// An image becomes one folder for each architecture of the nodes. An image in a registry is pinned: while the current
// revision has its name, Prepare reuses those folders and reads their settings from the cluster, unless Options.Pull is
// set. Prepare checks each child against its image, and adds the image's stop signal and exposed ports to the tree.
//
// An image on this machine is not pinned, and neither is one in File.PulledImages. But a cache in Options.CacheDir, or the key
// image_info of the current revision, remembers the digest that it had when it was last read. If the image is unchanged and
// the current revision has that digest, it is treated like a pinned image. Its layers are then read only if the cluster asks
// for blocks after all. A registry is asked for the digest of a name with HEAD, which does not count as a pull.
//
// # Guarantees
//
// No tree is applied before all folders of all trees are in the cluster. No path or URL is sent to the cluster. The
// content of files is never held in memory.
//
// # Faults
//
//   - A source is missing, invalid or has private files, or the caller lacks the rights: an error, and nothing is uploaded.
//   - A file changes during the upload, or too few nodes have room: an error, and nothing is applied.
//   - The leader changes or a connection breaks: the upload continues with the blocks that are still missing. It gives
//     up after a minute without progress.
//   - The command is interrupted: nothing is applied, and the next upload sends only what is missing.
package upload

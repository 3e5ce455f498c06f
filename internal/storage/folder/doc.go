// Package folder describes folders by manifests, and copies them block by block.
//
// A [Manifest] lists the entries of a folder and the SHA-256 of each 64 KiB block of its files. An [Index] numbers
// those blocks, and a [BlockSet] is a set of such numbers. A folder is shipped like this:
//
//  1. The sender calls [Scan] and sends [Manifest.Encode]. If the receiver has an earlier version of the folder,
//     [Manifest.EncodeAbridged] is shorter.
//  2. The receiver calls [Decode] and [NewWriter], takes what it can from older folders with [Writer.LinkFrom] and
//     [Writer.CopyFrom], and answers with [Writer.Missing].
//  3. The sender calls [Reader.Send], and the receiver passes each block from a [Decoder] to [Writer.Put]. This may
//     be repeated in batches.
//  4. The receiver calls [Writer.Finish].
//
// # Images
//
// A folder may also be a container image; see [Manifest.CheckImage] and package layout. A Writer gives an image its
// owners, modes and capabilities if [CanSetOwners] allows that, and never follows its links. Only root and the containers'
// root can enter the folder, finished or not.
//
// # Guarantees
//
// A folder that a Writer has put at its final name is complete, verified and on disk (P22). A manifest
// or a stream from the network cannot cause a write outside the folder or an unbounded allocation. File contents
// are never held in memory: a block costs about 50 bytes. File names in errors are quoted.
//
// # Faults
//
//   - A file changes while it is scanned or sent, or a stored file is damaged: a [ChangedError] names the file.
//   - A block arrives damaged: [ErrBadStream]. The block is not written, and the blocks before it are kept.
//   - A stream ends early: [io.ErrUnexpectedEOF]. The blocks that arrived are kept.
//   - The process is killed or the power fails: the next Writer hashes what the disk has, and keeps what is right.
//   - The process is killed just after the rename: the folder is complete, but a power cut could still undo the
//     rename. Sync the parent before telling others about a folder that was found at startup.
//   - The disk is full: [IsNoSpace] is true of the error. The partial folder stays, so the copy can be resumed.
//   - The disk refuses a write, even for a moment: Finish fails, and deletes the partial folder.
package folder

// Package source turns the `files` of a tree file into a manifest and its blocks. It runs on the machine that
// applies the file, so no node ever reads a path, contacts a server or unpacks an archive.
//
// A folder is read where it is. A single file or a download is first put into a private temporary folder, which
// [Source.Close] removes.
//
// [Source.CheckPrivateFiles] finds the files of a local folder that must not be shipped by accident.
//
// # Guarantees
//
//   - Nothing looks inside a download before its checksum has been verified.
//   - An archive cannot write outside the temporary folder or through a link.
//   - No error or warning has the user name, the password or the query of a URL. File names in them are quoted.
//   - The digest depends on neither the umask nor modification times. An archive has the same digest as the folder
//     that it was made from.
//
// # Faults
//
// Each of these makes [Open] fail and remove its temporary files:
//
//   - The folder is missing or has no files, an ignore file is invalid, or a link leads out of the folder.
//   - The server answers with an error, keeps breaking off or sending nothing (see package download), or sends a file
//     with another checksum.
//   - An archive is damaged, has a name with ".." or an absolute name, or lists one name as two kinds of entry.
//   - A download exceeds a limit on its size, its entries or its expansion, or the disk has no room for it.
//
// A file that changes after Open makes Source.Blocks fail with a [folder.ChangedError].
package source

// Package composedata decides how to import the volumes, folders and files that the services of a Compose project
// mount. `import` writes the resulting [Plan] as a tree file, and `volumes import --compose` copies the data by it.
//
// It guarantees that no data is left behind or split:
//
//   - Whatever a service may have written is data, and gets a volume. What git tracks, and single configuration files,
//     are shipped. In doubt, a path is data (classify.go).
//   - Code that git tracks is shipped, and folders such as tmp and log inside it are writable (writable.go).
//   - [NewRepeatable] looks only at the commit and at the running tree, and asks in doubt (repeatable.go).
//   - Tracked files in a folder that the user makes writable are copied there, and hide nothing (first_content.go).
//   - A database that would lose the files beside it is refused (writable_files.go). Log folders are reported (logs.go).
//   - Every service that mounts some data, or a folder around it, gets the same volume (mounts.go).
//   - The name of a volume depends only on the mounts that use it, and is the name that version 0.3 gave it (names.go).
//
// The package reads the names of files, .gitignore, the index of git, and the first bytes of mounted files. It writes and runs
// nothing.
//
// # Faults
//
// A folder that may not be read counts as data. An index that cannot be read counts as empty, so its files are data too.
// For [New], only such a database and a mistake in x-selfware-volumes are errors.
package composedata

// Package compose reads the files of a Docker Compose project into a [Project]. It knows nothing about tree
// files.
//
// It finds and combines the files as `docker compose up` does:
//
//  1. .env is read. It can choose the files and the profiles (load.go, variables.go).
//  2. Each file is parsed, and its variables are replaced (document.go).
//  3. The file's includes are added, and its services get what they extend (references.go).
//  4. The file is merged into the files before it (merge.go).
//  5. The merged services are decoded (service.go, ports.go, mounts.go).
//
// Every value keeps its file and line. The package reads only local files, and limits the total work, so
// aliases, variables and includes cannot multiply a small input.
//
// # Faults
//
// A file that cannot be read or parsed is an error. A fault in one service is reported in [Service.Err].
// Where the rest of the project still makes sense, as with a variable that is not set, the fault is listed
// in [Project.Problems].
package compose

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
// It does not use compose-spec/compose-go, whose initialization every process of a node would pay for. With that loader
// at v2.16.2, the stripped binary has 35.5 MiB instead of 33.1. Initialization allocates 3.3 MiB in 38,200 objects instead
// of 1.1 MiB in 11,600, and takes 28 ms instead of 11 (GODEBUG=inittrace=1, best of 21 runs on two busy AMD EPYC cores).
//
// # Faults
//
// A file that cannot be read or parsed is an error. A fault in one service is reported in [Service.Err].
// Where the rest of the project still makes sense, as with a variable that is not set, the fault is listed
// in [Project.Problems].
package compose

// Package oci prepares what runc or crun needs to run a program from an image, and removes it afterwards. It starts no
// process: the keeper forks the runtime, and becomes the program's parent when the runtime has exited.
//
// Each run has a [Bundle] with two folders. The folder in memory has the runtime's configuration, which may contain
// secrets. The folder in the store has the files that the program writes outside its volumes.
//
// # Guarantees
//
//   - A container has its own user, mount, PID, IPC, UTS and cgroup namespaces. Its root is not the machine's root. It
//     has the default seccomp profile, capabilities and masked paths of Docker.
//   - Paths and links inside an image never lead to a file of the machine.
//   - The image is never changed, and every run starts from the image.
//   - The root file system is mounted on the machine only while the runtime starts the container.
//
// # Faults
//
//   - The agent is killed: the next agent removes the bundles that no process uses ([Place.FindUnused]).
//   - The disk is full: the program's writes fail. A run that starts then gets a small tmpfs instead of the folder in
//     the store.
package oci

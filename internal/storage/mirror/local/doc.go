// Package local makes the mirrored volumes of a node follow the leader's plan. It runs in the agent, with one goroutine
// for each image. Package steps decides, and package drbd acts.
//
// The devices, the mounts and the tunnel belong to the kernel, so they outlive the agent and the keeper. Work that can
// wait for a frozen device runs as an operation beside the goroutine, which must stay free to end the freeze.
//
// # Layout
//
//	STORE/mirrors/ID/image      the ext4 file system, which is mounted in place of the volume's folder on the home
//	STORE/mirrors/ID/metadata   DRBD's bitmap and activity log
//	STORE/mirrors/ID/state      which volume the image belongs to, its minor number and its pair
//	STORE/mirrors/ID/plain/     the folder that a conversion to a plain volume builds
//	STORE/mirrors/kept/ID/      the previous copy of a node that has become the standby again
//	STORE/mirrors/.probe        a file whose writes show that the disk works
//
// # Faults
//
//   - The agent is killed: the next agent goes on from the state of the devices. A freeze lasts until then, or
//     until the guard of package drbd ends it.
//   - There is no leader: nothing changes. A home that has lost its standby stays frozen until its lease ends.
//   - A conversion is interrupted: it begins again, unless its copy was complete. A complete copy may have been committed.
//   - The standby has no room, or its disk keeps failing: it refuses its role, and the leader chooses another node.
//   - The disk hangs: the node tells the leader, and changes no device until the disk answers.
package local

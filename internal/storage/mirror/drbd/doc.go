// Package drbd has all commands with which a node controls DRBD 8.4, its loop devices and its file systems. It uses no
// configuration file. When the kernel loses a peer, the device stays frozen until Resume or GiveUp.
//
//	program → ext4 → DRBD → device mapper → loop device → image file
//	                   └─ WireGuard → DRBD → device mapper → loop device → image file
//
// # Guarantees
//
//   - Every write is on both disks when it completes, and DRBD never receives a flush. DRBD does not wait for the peer's
//     flush, and a flush that is under way when the connection closes never completes. So each image has the attribute
//     "synchronous updates", the device has no write cache, and ext4 sends no barriers. Attach and Mount refuse to go
//     on otherwise.
//   - A device connects only with the fencing policy that freezes it when the connection is lost.
//   - GiveUp frees all processes that wait for a frozen device, and none of them sees such a write succeed.
//   - If a freeze outlasts the node's lease, the guard frees them in the same way, and marks the copy as current. That
//     process runs before a device connects, and outlives the node.
//   - Each method may be interrupted, and called again.
package drbd

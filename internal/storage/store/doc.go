// Package store keeps the shipped files, images and volumes of one node. A [Store] follows the leader's plan: it fetches
// the folders that the node lacks from other nodes, serves them, and deletes what is no longer referenced. On the leader
// it also receives uploads. Volumes are left to package volume. A [Client] calls a store over HTTP.
//
// # Layout
//
//	STORE/format, STORE/lock      the version of this layout; the file that the running store locks
//	STORE/files/TREE/HEX/         a complete folder; see [FilesPath]
//	STORE/files/TREE/HEX.RANDOM/  a copy that is being deleted, or that was replaced while a process used it
//	STORE/files/TREE/HEX.unowned/ a complete image without its owners, in a store that cannot set them
//	STORE/manifests/TREE/HEX      the manifest of a complete or partial folder
//	STORE/partial/TREE/HEX/       a folder that is being uploaded or fetched
//	STORE/damaged/TREE/HEX        marks a complete folder that must be rebuilt, and says why
//
// # Guarantees
//
//   - A folder gets its final name, and is reported, only when it is complete, verified and synced. It loses that name
//     before any of its files is deleted.
//   - A complete folder is deleted only if no process uses it, and the plan lists it at most as a prefetch. An unlisted
//     folder goes when a plan arrives after [KeepTime], or earlier if another folder would leave less than a fifth of the
//     disk free. An upload that no plan has listed yet stays for all of KeepTime, unless it is refused. A prefetched folder
//     goes if another folder does not fit. The time is counted in memory, so a restart only delays an expiry.
//   - An image at [FilesPath] has its owners.
//   - An image shares unchanged files with other images of its tree by hard links. So do shipped folders, unless they are
//     small or the node's children could write to them. A file is verified before it is linked.
//   - Trees share no folder and no block. An upload reveals nothing about another tree, except with [Client.ReadingAllTrees].
//   - A worker node may read only the folders for which the plan lists it. It may not send plans or uploads.
//   - Uploads and fetches leave 5 % of the disk's bytes and inodes, and at least 1 GiB, free.
//   - An urgent fetch has the normal priority, on the node that fetches and on its source. So have plans and reports. Other
//     fetches, uploads and deletions go through [Config.InBackground].
//   - The content of files is streamed, and manifests are in memory only while they are used and for a few seconds more.
//
// # Faults
//
//   - The store or the machine stops: an upload or a fetch resumes with the blocks that are on the disk.
//   - A source is unreachable, stalls for 15 seconds or sends a wrong block: the next source is asked for the rest. After
//     the last source the report says why, and the store tries again within 15 seconds.
//   - A stored block is damaged: the store notices when it reads the block, and stops reporting the folder. It builds a
//     new copy from the good blocks and from its sources or an upload, and then exchanges the two. Until then children
//     can still start from the damaged folder.
//   - Somebody deletes a folder: the store notices when the next plan arrives, and fetches the folder again.
//   - A store that ran without root now runs as root: its images count as damaged, and are rebuilt from their own blocks.
//   - A folder does not fit: the upload fails with [ErrNoSpace], or the report says so. Its partial folder is deleted.
//   - An upload is abandoned: its partial folder is deleted after [KeepTime].
//   - There is no leader: no complete folder expires, and fetches go on.
package store

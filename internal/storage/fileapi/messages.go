package fileapi

import (
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/tree"
)

// MaxListedChanges limits the entries of each kind in FilesPreview.Changes.
const MaxListedChanges = 100

// TreeFiles is what a command must know before it uploads the files of a tree.
type TreeFiles struct {
	Architectures map[string]string `json:"architectures" doc:"The architecture of each reachable node, by its name"`
	Current       []CurrentFiles    `json:"current" doc:"The folders of the current revision; empty if there is no such tree"`
	// Level is for the command of version 0.9, which converts a Compose project as for version 0.8 without it.
	Level int `json:"level,omitempty" doc:"The level of the cluster"`
}

// CurrentFiles is a folder in the current revision of a tree.
type CurrentFiles struct {
	Path    string `json:"path" doc:"The child that uses the folder"`
	Arch    string `json:"arch,omitempty"`
	Digest  string `json:"digest"`
	SHA256  string `json:"sha256,omitempty" doc:"The checksum of the download that the folder came from"`
	Image   string `json:"image,omitempty" doc:"If the folder is an unpacked image: its name in the tree file"`
	Mount   string `json:"mount,omitempty" doc:"If the folder is mounted into a container: the path there"`
	File    string `json:"file,omitempty" doc:"If only one file of the folder is mounted: its name"`
	Present bool   `json:"present" doc:"Whether a reachable node has the folder"`

	FirstContent bool `json:"first_content,omitempty" doc:"The folder is copied to the path in mount, and not mounted"`

	ImageInfo tree.ImageInfo `json:"image_info,omitzero" doc:"If the folder is an unpacked image: the key image_info of its child"`
}

// MissingBlocks is the answer to the beginning of an upload.
type MissingBlocks struct {
	Complete bool            `json:"complete" doc:"The leader has the whole folder, so the upload need not be finished"`
	Blocks   folder.BlockSet `json:"blocks" doc:"The blocks to send"`
}

// WantedBlocks is a request for blocks of a folder.
type WantedBlocks struct {
	Blocks folder.BlockSet `json:"blocks"`
}

// FilesPreview says what the upload of a folder would send, and how the folder differs from an earlier folder.
type FilesPreview struct {
	Bytes   int64        `json:"bytes" doc:"The size of the blocks to send, before compression"`
	Added   int          `json:"added"`
	Changed int          `json:"changed"`
	Removed int          `json:"removed"`
	Changes []FileChange `json:"changes" doc:"The first 100 files of each kind"`
}

// FileChange is a file or a link that differs between two folders.
type FileChange struct {
	Kind string `json:"kind" enum:"add,change,remove"`
	Path string `json:"path"`
}

// FilesToStage names uploaded folders that nodes should fetch. Exactly one field is set.
type FilesToStage struct {
	File    string   `json:"file,omitempty" doc:"The tree file that is about to be applied. The voters and the nodes that will need its folders fetch them"`
	Digests []string `json:"digests,omitempty" maxItems:"50000" doc:"Folders that the voters should fetch, before a restore"`
}

// StageProgress says how far the nodes have come with staged folders.
type StageProgress struct {
	Ready bool           `json:"ready" doc:"Whether the tree can be applied now"`
	Nodes []FetchingNode `json:"nodes" doc:"The nodes that should have the folders"`
}

// FetchingNode is the progress of one node.
type FetchingNode struct {
	Name    string `json:"name"`
	Missing int    `json:"missing" doc:"The number of folders that the node lacks"`
	Done    int64  `json:"done" doc:"The bytes of those folders that it has fetched"`
	Total   int64  `json:"total" doc:"The bytes to fetch, as far as they are known"`
	Failed  string `json:"failed,omitempty" doc:"Why the node cannot fetch them"`
}

// RoomRequest describes a deploy before its upload.
type RoomRequest struct {
	// File is the tree file, and Folders are the folders to upload, in their order.
	File    string      `json:"file"`
	Folders []NewFolder `json:"folders"`
}

// NewFolder is a folder that is about to be uploaded.
type NewFolder struct {
	Digest string `json:"digest"`
	// Base is the digest of the folder that this one replaces, or "".
	Base string `json:"base,omitempty"`
	// Bytes and Inodes are what the folder takes if it shares no file.
	Bytes  int64 `json:"bytes"`
	Inodes int64 `json:"inodes"`
	// Manifest is the encoded manifest, from which a store computes what the folder really needs. It may be empty.
	Manifest []byte `json:"manifest,omitempty"`
}

// RoomAnswer says what a deploy costs.
type RoomAnswer struct {
	Short   []string `json:"short,omitempty" doc:"The nodes on which room is short"`
	Dropped []int    `json:"dropped,omitempty" doc:"The revisions that are given up"`
}

// VolumeOwner describes a folder of a shared volume, as its node finds it now.
type VolumeOwner struct {
	UID          uint32 `json:"uid" doc:"The owner of the folder, as the machine sees it"`
	Name         string `json:"name,omitempty" doc:"The name of that user on the machine"`
	Empty        bool   `json:"empty,omitempty" doc:"The folder has no files"`
	Unused       bool   `json:"unused,omitempty" doc:"No writer has started on the folder since it was created or imported"`
	KnowsWriters bool   `json:"knows_writers,omitempty" doc:"The node has recorded the user of each writer"`
}

// Package layout says what an unpacked container image looks like in a node's store. The command that reads an image,
// the store and the runner all rely on it. The layout is stored data, so it must not change.
//
// An image is a folder with two entries: [RootFolder] has the merged layers, and [ConfigFile] has a [Config] as JSON.
// The manifest has the owners that the image states. On disk, [FirstID] is added to each of them.
//
// The package also has the addresses and the names of ports that `import` and `apply` choose for a container.
package layout

// Package claim describes the folders of a node's store that one process uses: its shipped files and its volumes.
// The agent makes the description from an order, the runner keeps it with the process, and package host checks it
// against the disk. The package has only data types, so that the runner need not know the store.
package claim

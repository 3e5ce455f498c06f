// Package watcher is a process that outlives a killed keeper, and begins to kill what the kernel
// leaves of its children.
//
// The keeper executes its own binary with Word as the first argument. That process waits in the
// init function of this package, since Go initializes packages that import little before others:
// without the rest of the program it needs much less memory of its own. When the keeper has ended,
// init returns, and main goes on to keeper.MaybeAnswer. The watcher locks the whole binary into memory
// first, so that it gets there without reading from a disk.
//
// For the same reason Early is here.
//
// # Faults and their outcome
//
// The watcher is killed: the keeper starts another one. Both are killed at once: the next keeper on
// the same data dir kills what is left.
//
// # How it is tested
//
// The tests of package keeper kill keepers.
package watcher

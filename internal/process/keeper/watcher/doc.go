// Package watcher is a process that outlives a killed keeper, and begins to kill those of the keeper's
// processes that the kernel leaves running. Until then it kills exclusive children whose lease has expired, if the
// keeper does not (package leaseguard).
//
// The keeper executes its own binary with Word as the first argument. That process waits in the init
// function of this package. Go initializes packages with few imports before others, so the rest of the
// program is not initialized yet, and the watcher needs much less memory of its own. When the keeper has
// exited, init returns, and main continues with keeper.MaybeAnswer. The watcher first locks the whole
// binary into memory, so that it gets there without reading from a disk.
//
// Early is in this package because it too must be initialized early.
//
// # Faults and their outcome
//
// The watcher is killed: the keeper starts another one. Both are killed at once: the agent kills the
// exclusive children, and the next keeper on the same data dir kills what is left.
//
// # How it is tested
//
// The tests of package keeper kill keepers.
package watcher

// Package volumestatus describes the volumes in the replicated state: where each volume is, whether it is available,
// which transfer it is part of, and which workers use it. The API, the dashboard, the list of problems and the plans of
// the stores all read this description, and choose their own words for it.
//
// The package is pure. It knows nothing that only the stores report, such as a missing folder or an unusable store.
//
// Package fsm has its own rule for when a worker may be placed, because that rule decides the stored state and must
// never change within a level. A test compares the two.
package volumestatus

// Package peerversion finds running nodes that are too old to be in one cluster with this version.
//
// It asks their API, which tells its version to anybody in every release, with or without a leader. A node that does not
// answer in time counts as stopped. The answer is not authenticated, so it can only cause a refusal, and grants nothing.
package peerversion

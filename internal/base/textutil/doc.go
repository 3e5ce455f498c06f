// Package textutil formats counts, lists, durations and URLs for messages, and measures how similar two
// names are. It is pure.
//
// Do not use it for a sentence that is stored in the replicated state: a change here would change
// stored bytes.
package textutil

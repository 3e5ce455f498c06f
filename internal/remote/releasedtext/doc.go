// Package releasedtext reads facts for which a node of version 0.9 sends only a phrase, and later nodes also send a field.
// The command of version 0.9 reads the same phrases from today's nodes, so their wording must not change.
package releasedtext

// Package releasedtext reads the phrases for which released nodes send no code or field. Released commands read the same
// phrases from newer nodes, so their wording can no longer change.
package releasedtext

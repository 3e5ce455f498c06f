// Package oldnode recognizes the answers with which a node of an older version refuses a request that it does not know.
// Those answers have no code of their own, so the package reads their text, which can no longer change.
package oldnode

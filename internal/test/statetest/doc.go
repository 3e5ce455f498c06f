// Package statetest feeds a replicated state from tests that need one to look at.
package statetest

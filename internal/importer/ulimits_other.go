//go:build !linux

package importer

// fixedHardLimit ignores the limits of this machine, since no node runs on it.
func fixedHardLimit(string) uint64 { return unlimited }

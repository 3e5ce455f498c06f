//go:build !linux

package linux

import "os"

// startWriteback does nothing, because only Linux has a call for it.
func startWriteback(*os.File) {}

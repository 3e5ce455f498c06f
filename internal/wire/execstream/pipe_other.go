//go:build !linux

package execstream

import "os"

// GrowInputPipe does nothing, because only Linux lets a program change the size of a pipe.
func GrowInputPipe(*os.File) {}

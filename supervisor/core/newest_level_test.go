package core_test

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor/core"
)

// The tests inside the package cannot import fsm, because fsm imports the package.
func init() { core.NewestLevel = fsm.MaxLevel }

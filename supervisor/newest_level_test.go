package supervisor_test

import (
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/supervisor"
)

// The tests inside the package cannot import fsm, because fsm imports the package.
func init() { supervisor.NewestLevel = fsm.MaxLevel }

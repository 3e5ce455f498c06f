package show

import "github.com/selfware/selfware/internal/test/seed"

func init() { seed.SetForRapid() }

package core

import "github.com/selfware/selfware/internal/test/seed"

func init() { seed.SetForRapid() }

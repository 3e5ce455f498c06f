package importer

import "github.com/selfware/selfware/internal/test/seed"

func init() { seed.SetForRapid() }

package source

import (
	"fmt"

	"github.com/selfware/selfware/internal/base/textutil"
)

// secretWarnings returns a warning if a single file or a download looks secret. The user has asked for exactly these files,
// and no ignore file applies to them, so they are not refused.
func (s *Source) secretWarnings() []string {
	var paths []string
	for _, e := range s.listOwnEntries() {
		if s.judgeFile(e) != notSecret {
			paths = append(paths, e.Path)
		}
	}
	if len(paths) == 0 {
		return nil
	}
	return []string{quoteSome(paths) + " may contain secrets. Shipped files are not encrypted, and every account of a node can read them. " +
		"To give a program a secret, use `secrets` or an encrypted value of `env`."}
}

// specialFileWarnings returns a warning if any devices, sockets or pipes were left out.
func specialFileWarnings(paths []string) []string {
	if len(paths) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("left out %s, because devices, sockets and pipes cannot be shipped.", quoteSome(paths))}
}

// quoteSome lists the first few paths in quotes, and counts the rest.
func quoteSome(paths []string) string {
	const maxNamed = 3
	var parts []string
	for _, p := range paths[:min(len(paths), maxNamed)] {
		parts = append(parts, fmt.Sprintf("%.200q", p))
	}
	if len(paths) > maxNamed {
		parts = append(parts, fmt.Sprintf("%d more", len(paths)-maxNamed))
	}
	return textutil.AndList(parts)
}

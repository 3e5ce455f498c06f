package composedeploy

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/base/textutil"
)

// This file has warnings that are no risky changes, so they never refuse a deploy or ask about it.

// WarnOfByteOrderMarks returns a warning for each secret whose file begins with a byte order mark.
func (p *Project) WarnOfByteOrderMarks() (warnings []string) {
	for _, s := range p.Secrets {
		if s.File == "" {
			continue
		}
		value, _ := readSmallFile(s.File) // ReadSecrets reports the error
		warning := fmt.Sprintf("the file %s of the secret %s begins with a byte order mark, which is stored with the value; "+
			"if it is a password, save it as UTF-8 without the mark", s.File, s.Name)
		if textutil.HasByteOrderMark(value) && !slices.Contains(warnings, warning) {
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

package envfile

import (
	"fmt"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/syntax/composeenv"
)

// usualName matches the names that an error may show. What else stands before an = may be a part of a secret.
var usualName = lazyregexp.New(`^[A-Za-z_][\w.-]{0,63}$`)

// ParseEither returns the KEY=VALUE entries of a file whose format is not known. It refuses the file if a value depends on
// the program that it was written for.
func ParseEither(data []byte) (env []string, _ error) {
	const maxNamed = 10
	entries, err := parsePlainEntries(data)
	if err != nil {
		return nil, fmt.Errorf("%w; if the file was written for Docker Compose, set `env_format: compose`", err)
	}
	var unclear []string
	for _, e := range entries {
		env = append(env, e.variable)
		if !e.hasOneReading() {
			unclear = append(unclear, e.describePosition())
		}
	}
	if len(unclear) == 0 {
		return env, nil
	}
	if more := len(unclear) - maxNamed; more > 0 {
		unclear = append(unclear[:maxNamed], fmt.Sprintf("%d more", more))
	}
	return nil, fmt.Errorf("%s: set `env_format: plain` to take $, # and \\ as they are written, or `env_format: compose` for ${NAME} "+
		"and comments; systemd and Compose read such a value differently", textutil.AndList(unclear))
}

// hasOneReading reports whether systemd, Compose and the format plain give the entry the same value.
func (e plainEntry) hasOneReading() bool {
	_, written, _ := strings.Cut(e.source, "=")
	isQuoted := strings.IndexAny(strings.TrimSpace(written), `"'`) == 0
	if !isQuoted && strings.Contains(written, `\`) { // only systemd removes it
		return false
	}
	unset := composeenv.FromMap(nil) // any $NAME then makes a difference
	read, err := composeenv.Parse(e.source, unset, unset)
	return err == nil && len(read) == 1 && read[0].Name+"="+read[0].Value == e.variable
}

// describePosition says where the entry is, without its value.
func (e plainEntry) describePosition() string {
	if name, _, _ := strings.Cut(e.variable, "="); usualName().MatchString(name) {
		return fmt.Sprintf("%s in line %d", name, e.line)
	}
	return fmt.Sprintf("line %d", e.line)
}

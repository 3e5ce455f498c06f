package source

import (
	"bytes"
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/selfware/selfware/internal/shipping/folder"
	"github.com/selfware/selfware/internal/textutil"
)

// Only files with a size in this range are searched for a private key.
const (
	minKeyFileBytes = 100
	maxKeyFileBytes = 32 << 10
)

var (
	keyFileNames      = []string{"id_rsa", "id_dsa", "id_ecdsa", "id_ecdsa_sk", "id_ed25519", "id_ed25519_sk"}
	keyFileExtensions = []string{".key", ".p12", ".pfx", ".ppk"}
	// envTemplateExtensions mark files such as .env.example, which by convention have no secrets.
	envTemplateExtensions = []string{".example", ".sample", ".template", ".dist"}
)

// privateKeyPattern matches the start of a private key in PEM, also inside a JSON string. It needs some of the key's
// data, so that it does not match a program that merely mentions the header.
var privateKeyPattern = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`-----BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----(\s|\\r|\\n)+([A-Za-z0-9+/]{40}|Proc-Type:|Version:|Comment:)`)
})

// secretWarnings returns one warning for all .env files in the source, and one for all private keys.
func (s *Source) secretWarnings(ctx context.Context, howToOmit string) (warnings []string, _ error) {
	m, blocks := s.Manifest, s.Blocks
	var envFiles, keys []string
	buf := make([]byte, maxKeyFileBytes)
	for i := range m.Entries {
		switch e := &m.Entries[i]; {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case e.Kind != folder.File || e.Size == 0:
		case IsEnvFile(path.Base(e.Path)):
			envFiles = append(envFiles, e.Path)
		case slices.Contains(keyFileNames, path.Base(e.Path)) || slices.Contains(keyFileExtensions, path.Ext(e.Path)):
			keys = append(keys, e.Path)
		case e.Size >= minKeyFileBytes && e.Size <= maxKeyFileBytes:
			content, err := blocks.ReadBlock(blocks.Index().Number(i, 0), buf)
			if err != nil {
				return nil, err
			}
			if bytes.Contains(content, []byte("PRIVATE KEY")) && privateKeyPattern().Match(content) {
				keys = append(keys, e.Path)
			}
		}
	}
	advice := "Shipped files are not encrypted on the nodes, and are not private to the child. " +
		"Store each secret with `selfware-node secret set`, pass it with `secrets` or `env`, and " + howToOmit + "."
	if len(envFiles) > 0 && !s.omitsEnvWarning {
		warnings = append(warnings, fmt.Sprintf("%s may contain secrets. %s", quoteSome(envFiles), advice))
	}
	if len(keys) > 0 {
		warnings = append(warnings, fmt.Sprintf("%s may contain a private key. %s", quoteSome(keys), advice))
	}
	return warnings, nil
}

// IsEnvFile reports whether a file with this name usually holds variables with secrets.
func IsEnvFile(name string) bool {
	return strings.HasSuffix(name, ".env") || strings.HasPrefix(name, ".env.") && !slices.Contains(envTemplateExtensions, path.Ext(name))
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

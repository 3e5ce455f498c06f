package importer

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strconv"
	"syscall"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/wire/layout"
	"github.com/selfware/selfware/tree"
)

// convertSecrets gives the child a secret of the tree for each secret of the service.
func (s *composeService) convertSecrets() {
	from := s.takeSetting("secrets")
	for _, secret := range s.Secrets {
		dir, file := path.Split(secret.Target)
		if dir != compose.SecretsDir+"/" {
			s.c.warnOfSkipped("secrets", describeComposeItem("secrets", secret.Name, secret.From), "a secret can only appear directly in "+compose.SecretsDir+"; remove its target, and give the program that path")
			continue
		}
		name := s.p.treeName() + "/" + toIdentifier(secret.Name)
		s.c.setKey("secrets."+file, s.formatSecretFile(name, secret), from)
		s.addFlatSecret(name, secret)
		switch {
		case secret.File != "":
			s.p.addStep("Set a secret: selfware-node secret set %s < %s", name, cmdline.Quote(s.p.pathFromTreeFile(secret.File)))
		case secret.Variable != "":
			s.p.addStep("Set a secret to the value of %s: selfware-node secret set %s", secret.Variable, name)
		default:
			s.p.addStep("Set a secret: selfware-node secret set %s", name)
		}
	}
}

// formatSecretFile returns the value of a file in secrets, with the owner and the mode that the service asks for. Docker
// mounts the file of a secret as it is, so a private key keeps the owner and the mode that programs insist on.
func (s *composeService) formatSecretFile(name string, secret compose.FileGrant) string {
	owner, group := secret.From.Get("uid").Text, secret.From.Get("gid").Text
	mode := parseFileMode(secret.From.Get("mode").Text)
	if v := secret.From.Get("mode"); mode == 0 && v.Text != "" {
		s.c.refuseKey("secrets.mode", v, "it is not used; write permissions that let someone read the file, such as 0400")
	}
	switch info, err := os.Stat(secret.File); {
	case err != nil || mode != 0 || !isClosedPrivateKey(secret.File, info):
	case s.p.isFlat(): // the owner and the mode differ between checkouts
		s.c.addWarning("every user in the container can read the private key %s; give it a mode and a uid in the service's secrets", secret.Name)
	default:
		mode = uint64(info.Mode().Perm())
		if uid := info.Sys().(*syscall.Stat_t).Uid; uid != 0 && uid < layout.IDCount {
			owner = cmp.Or(owner, fmt.Sprint(uid))
		}
	}
	value := ""
	for _, key := range [][2]string{{"owner", owner}, {"group", group}} {
		if key[1] != "" {
			value += ", " + key[0] + ": " + yamlQuote(key[1])
		}
	}
	if mode != 0 {
		value += fmt.Sprintf(", mode: %03o", mode)
	}
	if value == "" {
		return yamlQuote(name)
	}
	return "{secret: " + yamlQuote(name) + value + "}"
}

// parseFileMode reads 0440, 0o440, and 288, which is the same in decimal. It returns 0 for anything else.
func parseFileMode(text string) uint64 {
	mode, err := strconv.ParseUint(text, 0, 32)
	if octal, notOctal := strconv.ParseUint(text, 8, 32); notOctal == nil && octal >= 0o400 { // "400" is meant as 0400
		mode, err = octal, nil
	}
	if err != nil || mode > 0o777 {
		return 0
	}
	return mode
}

func isClosedPrivateKey(file string, info fs.FileInfo) bool {
	if !info.Mode().IsRegular() || info.Mode()&0o044 != 0 || info.Size() > tree.MaxSecret {
		return false
	}
	text, _ := os.ReadFile(file) // if this user cannot read it, the file gets the usual mode
	return bytes.Contains(text, []byte("PRIVATE KEY-----"))
}

package source

import (
	"bytes"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/storage/folder"
)

// This file recognizes env files and private keys, and the files of other people's code, whose keys are for tests.

// secrecy says why a file looks secret. The values are phrases for messages.
type secrecy string

const (
	notSecret    secrecy = ""
	envFile      secrecy = "is an env file"
	privateKey   secrecy = "contains a private key"
	namedLikeKey secrecy = "is named like a private key"
	ownerOnly    secrecy = "can be read only by its owner"
)

// Only files with a size in this range are searched for a private key.
const (
	minKeyFileBytes = 100
	maxKeyFileBytes = 32 << 10
)

var (
	keyFileNames      = []string{"id_rsa", "id_dsa", "id_ecdsa", "id_ecdsa_sk", "id_ed25519", "id_ed25519_sk"}
	keyFileExtensions = []string{".key", ".p12", ".pfx", ".ppk"}
	// envTemplateWords end names such as .env.example and sample.env, which by convention have no secrets.
	envTemplateWords = []string{"example", "sample", "template", "dist"}
	// dependencyFolders have one folder for each library.
	dependencyFolders = []string{"node_modules", "bower_components", "vendor", "third_party", "site-packages", "dist-packages", "gems", "deps"}
)

// privateKeyPattern matches the start of a private key in PEM, also inside a JSON string. It needs some of the key's
// data, so that it does not match a program that merely mentions the header.
var privateKeyPattern = lazyregexp.New(`-----BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----(\s|\\r|\\n)+([A-Za-z0-9+/]{40}|Proc-Type:|Version:|Comment:)`)

// judgeFile says whether the name or the content of a file looks secret.
func (s *Source) judgeFile(e *folder.Entry) secrecy {
	if e.Kind != folder.File || e.Size == 0 {
		return notSecret
	}
	var content []byte
	if e.Size >= minKeyFileBytes && e.Size <= maxKeyFileBytes {
		content = s.readFile(e)
	}
	mentionsKey := bytes.Contains(content, []byte("PRIVATE KEY"))
	switch name := strings.ToLower(path.Base(e.Path)); {
	case mentionsKey && privateKeyPattern().Match(content):
		return privateKey
	case isEnvFileName(name):
		return envFile
	case !mentionsKey && bytes.HasPrefix(content, []byte("-----BEGIN ")): // a public key or a certificate
	case slices.Contains(keyFileNames, name), slices.Contains(keyFileExtensions, path.Ext(name)):
		return namedLikeKey
	}
	return notSecret
}

// readFile returns the content of a file. If the file cannot be read, its upload fails too, and reports why.
func (s *Source) readFile(e *folder.Entry) []byte {
	f, err := os.OpenFile(filepath.Join(s.Dir, e.Path), os.O_RDONLY|syscall.O_NONBLOCK, 0) // it may have become a pipe
	if err != nil {
		return nil
	}
	defer f.Close()
	content := make([]byte, e.Size)
	n, _ := io.ReadFull(f, content)
	return content[:n]
}

// isEnvFileName reports whether a file with this name usually holds variables with secrets.
func isEnvFileName(name string) bool {
	stem, endsInEnv := strings.CutSuffix(name, ".env")
	isEnv := endsInEnv || name == ".envrc" || strings.HasPrefix(name, ".env") && strings.IndexAny(name[len(".env"):], ".-_~") == 0
	return isEnv && !slices.Contains(envTemplateWords, stem[strings.LastIndexAny(stem, ".-_")+1:])
}

// listOwnEntries returns the files and links of the source that are not part of a dependency.
func (s *Source) listOwnEntries() (own []*folder.Entry) {
	installed := s.listFilesOfPip()
	for i := range s.Manifest.Entries {
		e := &s.Manifest.Entries[i]
		aboveLibrary := path.Dir(path.Dir(path.Join(filepath.Base(s.Dir), e.Path)))
		if e.Kind != folder.Dir && !installed[e.Path] && !hasFolderNamed(aboveLibrary, dependencyFolders) {
			own = append(own, e)
		}
	}
	return own
}

// listFilesOfPip returns the files that pip has installed. With --target, their folder can have any name.
func (s *Source) listFilesOfPip() map[string]bool {
	const maxRecordBytes = 16 << 20
	installed := make(map[string]bool)
	for i := range s.Manifest.Entries {
		e := &s.Manifest.Entries[i]
		if !strings.HasSuffix(e.Path, ".dist-info/RECORD") || e.Size > maxRecordBytes {
			continue
		}
		for line := range strings.Lines(string(s.readFile(e))) {
			name, _, _ := strings.Cut(line, ",")
			installed[path.Join(e.Path, "../..", name)] = true
		}
	}
	return installed
}

// hasFolderNamed reports whether an element of the path dir is one of names.
func hasFolderNamed(dir string, names []string) bool {
	return slices.ContainsFunc(strings.Split(dir, "/"), func(part string) bool { return slices.Contains(names, part) })
}

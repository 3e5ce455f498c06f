package image

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/selfware/selfware/internal/test/poll"
)

func TestIdentityChangesWithAnArchive(t *testing.T) {
	dir := t.TempDir()
	identify := func(name string) (identity string) {
		poll.Until(t, "the identity of "+name, func() bool {
			identity = newTestReader(t).Identify(t.Context(), archivePrefix+name, dir, "amd64")
			return identity != ""
		})
		return identity
	}
	seen := make(map[string]bool)
	for _, version := range []struct{ user, files string }{{"a", "a=1"}, {"b", "a=1"}, {"a", "a=2"}} {
		saved := saveImage(t, newImage(t, "linux/amd64", v1.Config{User: version.user}, newLayer(t, version.files)), false)
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		_, err := w.Write(saved)
		check(t, errors.Join(err, w.Close()))
		writeFile(t, dir, "app.tar", saved)
		writeFile(t, dir, "copy.tar", saved)
		writeFile(t, dir, "app.tgz", packed.Bytes())
		plain, compressed := identify("app.tar"), identify("app.tgz")
		if seen[plain] || seen[compressed] || plain != identify("copy.tar") || compressed != identify("app.tgz") {
			t.Errorf("%+v has the identities %s and %s", version, plain, compressed)
		}
		seen[plain], seen[compressed] = true, true
	}
	for _, text := range []string{archivePrefix + "none.tar", archivePrefix + "app.tar:other:1", "Not Valid"} {
		if identity := newTestReader(t).Identify(t.Context(), text, dir, "amd64"); identity != "" {
			t.Errorf("%s has the identity %s", text, identity)
		}
	}
}

func TestImageThatIsReplacedWhileItIsReadHasNoIdentity(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, dir, "app.tar", saveImage(t, newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=1")), false))
	writeFile(t, dir, "id", []byte(`[{"Id": "sha256:1"}]`))
	writeFile(t, dir, "docker", fmt.Appendf(nil, `#!/bin/sh
cd '%s'
[ "$1" = save ] || exec cat id
echo '[{"Id": "sha256:2"}]' >id
cat app.tar
`, dir))
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	for _, isReplaced := range []bool{true, false} {
		r := newTestReader(t)
		before := r.Identify(t.Context(), "docker-daemon:app", "", "amd64")
		_, err := r.Read(t.Context(), "docker-daemon:app", "", "amd64")
		check(t, err)
		if after := r.Identify(t.Context(), "docker-daemon:app", "", "amd64"); before == "" || (after != before) != isReplaced {
			t.Errorf("the identity was %q, and is %q; replaced: %v", before, after, isReplaced)
		}
	}
}

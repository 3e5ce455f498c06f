package source

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const keyHeader = "-----BEGIN EC PRIVATE" + " KEY-----"

var (
	keyData = strings.Repeat("QUJD", 30)
	pemKey  = keyHeader + "\n" + keyData
)

// listRefused returns the paths that CheckPrivateFiles names. Git tracks the files with "tracked" in their paths.
func listRefused(t *testing.T, dir string, opts Options) string {
	t.Helper()
	s := mustOpenPath(t, dir, opts)
	err := s.CheckPrivateFiles(t.Context(), func(name string) bool { return strings.Contains(name[len(s.Dir):], "tracked") }, nil)
	if len(s.Warnings) > 0 {
		t.Errorf("there are warnings: %q", s.Warnings)
	}
	if err == nil {
		return ""
	}
	var paths []string
	for _, match := range regexp.MustCompile(`(?m)^  /(.*) (is an|is named|contains|can be) `).FindAllStringSubmatch(err.Error(), -1) {
		paths = append(paths, match[1])
	}
	expectError(t, err, "`/"+paths[0]+"` leaves the file out, and `!/"+paths[0]+"` ships it")
	return strings.Join(paths, " ")
}

func TestPrivateFilesAreRefusedUntilAnIgnoreFileNamesThem(t *testing.T) {
	for name, content := range map[string]string{
		"sub/.env": "A=1", ".env.production": "A=1", ".env-live": "A=1", ".env~": "A=1", ".envrc": "A=1", "example.com.env": "A=1", "LIVE.ENV": "A=1",
		"id_ed25519": "x", "config/master.key": "x", "vendor/.env": "A=1", "test/key.pem": pemKey, "tracked.pem": pemKey,
		"both.pem":     "-----BEGIN CERTIFICATE-----\n" + keyData + "\n" + keyHeader + "\r\n" + keyData,
		"account.json": `{"private_key": "` + keyHeader + `\n` + keyData,
		"[id]/a*.env":  "A=1", "new\nline\x1b.env": "A=1", "ends in a space ": pemKey, "#ä.env": "A=1",
	} {
		dir := makeFolder(t, map[string]string{name: content, "index.html": "x"})
		line := listRefused(t, dir, Options{})
		if line == "" {
			t.Errorf("%q is shipped", name)
			continue
		}
		for prefix, isShipped := range map[string]bool{"/": false, "!/": true} {
			must(t, os.WriteFile(filepath.Join(dir, ignoreFile), []byte(prefix+line+"\n"), 0o644))
			_, found := mustOpenPath(t, dir, Options{}).Manifest.Find(name)
			if got := listRefused(t, dir, Options{}); got != "" || found != isShipped {
				t.Errorf("with the line %q, %q is refused, and shipped is %v", prefix+line, got, found)
			}
		}
	}
}

func TestHarmlessFilesAreShipped(t *testing.T) {
	dir := makeFolder(t, map[string]string{
		".env.example": "A=1", ".env.prod-sample": "A=1", "example.env": "A=1", ".env": "", ".environment": "x", "id_ed25519.pub": "x",
		"cert.pem": "-----BEGIN CERTIFICATE-----\n" + keyData, "apt.key": "-----BEGIN PGP PUBLIC KEY BLOCK-----\n" + keyData,
		"parser.js": `const header = "` + keyHeader + `"; // ` + keyData, "tracked/.env": "A=1", "tracked.key": "x", "spec/tracked.pem": pemKey,
		"node_modules/a/.env": "A=1", "api/vendor/a/b/key.pem": pemKey, "lib/web/test.key": pemKey, "lib/web-1.dist-info/RECORD": "web/test.key,sha256=x,1\r\n",
	})
	for _, top := range []string{dir, dir + "/node_modules"} {
		if got := listRefused(t, top, Options{}); got != "" {
			t.Errorf("%s is refused", got)
		}
	}
}

func TestWildcardsAndLinksHideNoPrivateFile(t *testing.T) {
	dir := makeFolder(t, map[string]string{
		ignoreFile: "/*\n!/dist\n!/dist/**\n!*.json", "dist/.env": "A=1", "key.json": pemKey,
		"dist/app/.env": "-> ../settings", "dist/settings": "A=1",
	})
	if got, want := listRefused(t, dir, Options{}), "dist/.env dist/settings key.json"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFilesThatOnlyTheirOwnerMayRead(t *testing.T) {
	const allFiles = "app/a app/b app/tracked app/sub/c app/sub/d"
	for _, c := range []struct{ closed, ignored, want string }{
		{"app/a app/tracked", "", "a"},
		{"app app/a", "", "a"},
		{"shop.yaml app/a", "", "a"},
		{"app/a", "!a", ""},
		{"app/sub app/sub/c", "", "sub"},
		{"app/sub app/sub/c", "!/sub", ""},
		{allFiles, "", "a b sub/c sub/d"},
		{allFiles + " app app/sub", "", ""},
		{allFiles + " shop.yaml", "", ""},
		{"app app/a app/b app/sub app/sub/c", "", ""},
	} {
		files := map[string]string{"shop.yaml": "x", "app/" + ignoreFile: c.ignored}
		for name := range strings.FieldsSeq(allFiles) {
			files[name] = "x"
		}
		dir := makeFolder(t, files)
		for name := range strings.FieldsSeq(c.closed) {
			must(t, os.Chmod(filepath.Join(dir, name), 0o700))
		}
		if got := listRefused(t, dir+"/app", Options{TreeFile: dir + "/shop.yaml"}); got != c.want {
			t.Errorf("with %s closed, got %q, want %q", c.closed, got, c.want)
		}
	}
}

func TestNamedFileIsShippedWithAWarning(t *testing.T) {
	s := mustOpenPath(t, makeFolder(t, map[string]string{"tls.pem": pemKey})+"/tls.pem", Options{})
	must(t, s.CheckPrivateFiles(t.Context(), func(string) bool { return false }, nil))
	if got := strings.Join(s.Warnings, "\n"); !strings.Contains(got, `"tls.pem" may contain secrets`) {
		t.Errorf("got %q", got)
	}
}

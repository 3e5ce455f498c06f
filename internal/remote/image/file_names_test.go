package image

import (
	"os"
	"path/filepath"
	"testing"
)

func TestFileNamesAreNotTakenForRegistries(t *testing.T) {
	dir := t.TempDir()
	check(t, os.Mkdir(filepath.Join(dir, "images.out"), 0o755))
	check(t, os.Mkdir(filepath.Join(dir, "nginx"), 0o755))
	writeFile(t, dir, "nginx/app.tar", nil)
	for text, want := range map[string]string{
		"./app.tar": "write docker-archive:./app.tar", "/x/app": "write docker-archive:/x/app", "../x": "write docker-archive:../x",
		"./nginx": "write oci:./nginx", "~/x": "in place of ~", "C:/images/app": "looks like a path", ".": "looks like a path",
		"app.tar": "write docker-archive:app.tar", "app.tar.gz": "looks like a file", "build/app.tar.zst": "looks like a file",
		"app.tar:1": "looks like a file", "app:1.0.tar": "looks like a file", "nginx/app.tar:1": "looks like a file",
		"release-1.2/app.tgz": "looks like a file", "images.out/app.tar": "looks like a file",
		"dir:x": "dir: is not supported", "containers-storage:app": "is not supported", "docker://nginx:1": "leave out docker://",
		"https://example.com/app.tar": "cannot be a URL", "oci-archive:gone.tar": "there is no file", "oci:gone:1": "there is no file",
		"oci:nginx": "nor a folder with an index.json", "oci:": "the path is missing", "docker-archive:~/app.tar": "write the full path",
	} {
		expectError(t, CheckLocally(text, dir), want)
	}
	for _, text := range []string{
		"nginx", "docker:dind", "oci:5000/app:1", "dir:5000/app", "oci-archive:443/app", "localhost:5000/app.tar", "example.com/app.tar",
		"example.com/app:1.tar", "docker.io/me/app.tar", "me/app.tar:1", "10.0.0.1/app.tar", "me/tar", "[::1]:5000/app.tar",
	} {
		ref, err := parseReference(text, dir)
		if err != nil || ref.registry == nil || !IsInRegistry(text) {
			t.Errorf("%s is not taken for a name in a registry: %v", text, err)
		}
	}
}

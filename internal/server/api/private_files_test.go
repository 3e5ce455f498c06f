package api_test

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/spec"
)

func TestEveryShippedFolderIsCheckedForPrivateFiles(t *testing.T) {
	w := newImageWorld(t)
	shop := "name: shop\nchildren:\n  - {id: api, files: ./build, run: sleep 9}\n  - {id: web, image: 'docker-archive:" + imageWithVersion(t, "1").Archive(t, "web:1") +
		"', volumes: {media: /media}, first_content: {/media: ./media}, mounts: {/code: ./code, /etc/live.env: ./live.env}}\n"
	folders := []string{"build", "media", "code"}
	for _, dir := range folders {
		w.write(dir+"/main", []byte("1"))
		w.write(dir+"/"+dir+".env", []byte("A=hunter2"))
	}
	w.write("live.env", []byte("A=hunter2"))
	_, _, err := w.apply(shop, upload.Options{})
	if err == nil || strings.Contains(err.Error(), "hunter2") || strings.Contains(err.Error(), "live.env") {
		t.Fatalf("got the error %v", err)
	}
	warnings := strings.Join(upload.LocalWarnings(t.Context(), w.file(shop).Path, must(spec.Parse("", []byte(shop)))(t)), "\n")
	for _, dir := range folders {
		line := "!/" + dir + ".env"
		if !strings.Contains(err.Error(), line) || !strings.Contains(warnings, line) {
			t.Errorf("%s is missing from the error or the warnings:\n%v\n%s", line, err, warnings)
		}
		w.write(dir+"/.selfwareignore", []byte(line))
	}
	w.mustApply(shop)
}

package bundle

import (
	"strings"
	"testing"
)

func TestBundleShowsDigestsAndVolumesButNoURL(t *testing.T) {
	checksum := strings.Repeat("ab", 32)
	text := `name: shop
children:
  - {id: a, run: ./a, volumes: pgdata, files: {digest: "sha256:` + checksum + `"}}
  - {id: b, run: ./b, files: {url: "https://example.com/b?token=hunter2", sha256: ` + checksum + `}}`
	clean, ok := newFilter().redactTreeFile("shop.yaml", text)
	got := string(clean)
	if !ok || !strings.Contains(got, "sha256:"+checksum) || !strings.Contains(got, "[pgdata]") || strings.Contains(got, "hunter2") {
		t.Errorf("got %v:\n%s", ok, got)
	}
}

func TestBundleShowsTheImageButNoArgumentOfItsEntrypoint(t *testing.T) {
	text := `{name: shop, children: [{id: a, image: "redis:7", entrypoint: [redis-server, --requirepass, hunter2],
  mounts: {/etc/a: {url: "https://example.com/a?token=hunter2", sha256: ` + strings.Repeat("ab", 32) + `}}}, {id: b, image: app}]}`
	clean, ok := newFilter().redactTreeFile("shop.yaml", text)
	got := string(clean)
	if !ok || !strings.Contains(got, "redis:7") || !strings.Contains(got, "redis-server, --requirepass") || strings.Contains(got, "hunter2") {
		t.Errorf("got %v:\n%s", ok, got)
	}
}

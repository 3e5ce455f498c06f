package spec

import (
	"fmt"
	"strings"
	"testing"
)

func TestErrorsHaveNoSecretOfAURL(t *testing.T) {
	for _, files := range []string{
		`"https://me:secret@example.com/a"`,
		`{amd64: "https://example.com/a?secret"}`,
		`{url: "https://me:secret@example.com/a"}`,
		`{url: "https://me:secret@example.com:port/a"}`,
		`{url: "s3://bucket/a?secret"}`,
	} {
		_, err := Parse("shop.yaml", []byte("name: shop\nchildren: [{id: a, run: ./a, files: "+files+"}]"))
		if all := fmt.Sprintf("%#v", err); err == nil || strings.Contains(all, "secret") {
			t.Errorf("%s: got %s", files, all)
		}
	}
}

func TestFormatWritesOnlyTheDigestOfResolvedFiles(t *testing.T) {
	checksum, digest := strings.Repeat("a", 64), "sha256:"+strings.Repeat("b", 64)
	s := parseAndRoundTrip(t, `{name: shop, children: [{id: a, run: ./a, files: {arm64: ./arm, amd64: {url: "https://example.com/a", sha256: `+checksum+`}}}]}`)
	files := s.Children[0].Program.Files
	files[0].Digest, files[1].Digest = digest, digest
	want := fmt.Sprintf("files: {amd64: {digest: %q, sha256: %s}, arm64: {digest: %[1]q}}\n", digest, checksum)
	got := string(Format(s))
	if !strings.HasSuffix(got, want) {
		t.Errorf("got\n%swant %s", got, want)
	}
	parseAndRoundTrip(t, got)
}

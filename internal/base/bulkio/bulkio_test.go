package bulkio

import (
	"bytes"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
)

// TestRequestIsSentInLargeChunks fails if net/http no longer uses the WriteTo of a body.
func TestRequestIsSentInLargeChunks(t *testing.T) {
	piece := strings.Repeat("x", BufferSize)
	r, err := http.NewRequest(http.MethodPut, "http://node/", Body(io.NopCloser(strings.NewReader(piece+"end"))))
	if err != nil {
		t.Fatal(err)
	}
	var sent bytes.Buffer
	if err := r.Write(&sent); err != nil {
		t.Fatal(err)
	}
	if want := "\r\n\r\n" + strconv.FormatInt(BufferSize, 16) + "\r\n" + piece + "\r\n3\r\nend\r\n0\r\n\r\n"; !strings.HasSuffix(sent.String(), want) {
		t.Errorf("the request begins with %.200q", sent.String())
	}
}

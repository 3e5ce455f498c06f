package health

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestResultHasNoPassword(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	c := HTTP{URL: strings.Replace(server.URL, "//", "//ann:hunter2@", 1) + "/health?token=hunter2"}
	for range 2 {
		if text := fmt.Sprint(c.Name(), c.Check(t.Context())); strings.Contains(text, "hunter2") || strings.Count(text, "ann:") != 2 {
			t.Error(text)
		}
		server.Close()
	}
}

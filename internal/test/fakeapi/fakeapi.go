package fakeapi

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strconv"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/release"
)

// NewServer starts a server for [Handler]. The caller must close it.
func NewServer(answer http.HandlerFunc) *httptest.Server { return httptest.NewServer(Handler(answer)) }

// Handler tells its version like a node of this release, and passes all other requests to answer.
func Handler(answer http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(apitype.HeaderLevel, strconv.Itoa(release.Level))
		if r.URL.Path != "/v1/version" {
			answer(w, r)
			return
		}
		_ = json.NewEncoder(w).Encode(apitype.Version{Version: "fake", Go: runtime.Version(), Level: release.Level}) // the client may have left
	}
}

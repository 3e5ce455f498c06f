package image

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
)

func formatLogins(address, password string) string {
	return fmt.Sprintf(`{"auths": {%q: {"auth": %q}}}`, address, base64.StdEncoding.EncodeToString([]byte("me:"+password)))
}

func TestLoginFromEnv(t *testing.T) {
	registry := newTestRegistry(t)
	text := registry.push(t, "app:1", newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=1")))
	registry.intercept(func(w http.ResponseWriter, req *http.Request) bool {
		_, password, _ := req.BasicAuth()
		if password != "right-secret" {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
		}
		return password != "right-secret"
	})
	right, wrong := formatLogins(registry.host, "right-secret"), formatLogins(registry.host, "wrong-secret")
	dir := t.TempDir()
	t.Setenv("REGISTRY_AUTH_FILE", dir+"/auth.json") // Podman's file
	for _, c := range []struct{ stored, variable, want string }{
		{"", right, "<nil>"},
		{"", wrong, "refuses the login in DOCKER_AUTH_CONFIG"},
		{"", formatLogins("other.example.com", "right-secret"), "needs a login"},
		{"", `{"auths": "secret"}`, "DOCKER_AUTH_CONFIG is not used, because it is invalid"},
		{wrong, right, "<nil>"},
	} {
		if c.stored != "" {
			writeFile(t, dir, "auth.json", []byte(c.stored))
		}
		t.Setenv(loginVariable, c.variable)
		_, err := newTestReader(t).Read(t.Context(), text, "", "amd64")
		if got := fmt.Sprint(err); !strings.Contains(got, c.want) || strings.Contains(got, "secret") {
			t.Errorf("with %s and the stored %q: got %s, want %s", c.variable, c.stored, got, c.want)
		}
	}
}

func TestAddressesInLoginVariable(t *testing.T) {
	for address, host := range map[string]string{
		"https://index.docker.io/v1/": name.DefaultRegistry, "docker.io": name.DefaultRegistry, "http://example.com:5000": "example.com:5000",
	} {
		t.Setenv(loginVariable, formatLogins(address, "secret"))
		registry, err := name.NewRegistry(host)
		check(t, err)
		if login, err := readLoginFromEnv(registry); err != nil || login == nil || login.Password != "secret" {
			t.Errorf("%s: got %v, %v", address, login, err)
		}
	}
}

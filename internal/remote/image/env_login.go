package image

import (
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
)

// loginVariable has the logins of a CI job, in the format of Docker's config.json. go-containerregistry reads it only if
// there is such a file too.
const loginVariable = "DOCKER_AUTH_CONFIG"

// errInvalidLoginVariable does not say what is wrong, because that would quote a password.
var errInvalidLoginVariable = errors.New(loginVariable + ` is not used, because it is invalid; write {"auths": {"REGISTRY": {"auth": "USER:PASSWORD in base64"}}}`)

// readLoginFromEnv returns the login that loginVariable has for a registry, or nil.
func readLoginFromEnv(registry name.Registry) (*authn.AuthConfig, error) {
	text := os.Getenv(loginVariable)
	if text == "" {
		return nil, nil
	}
	var config struct{ Auths map[string]authn.AuthConfig }
	if json.Unmarshal([]byte(text), &config) != nil {
		return nil, errInvalidLoginVariable
	}
	for address, login := range config.Auths {
		// An address may be a URL, such as https://index.docker.io/v1/.
		host, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(address, "https://"), "http://"), "/")
		named, err := name.NewRegistry(host, name.StrictValidation)
		if err == nil && named.RegistryStr() == registry.RegistryStr() {
			return &login, nil
		}
	}
	return nil, nil
}

// mayNeedOtherLogin reports whether a registry could answer differently to another user. Some hide private images, and
// some limit the downloads of anonymous users.
func mayNeedOtherLogin(err error) bool {
	switch statusOf(err) {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusTooManyRequests:
		return true
	}
	return false
}

// hasSamePassword reports whether a stored login has the user and the password of another login.
func hasSamePassword(stored authn.Authenticator, other *authn.AuthConfig) bool {
	config, err := stored.Authorization()
	return err == nil && config.Username == other.Username && config.Password == other.Password
}

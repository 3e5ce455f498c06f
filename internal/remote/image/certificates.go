package image

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"

	"github.com/selfware/selfware/internal/remote/download"
)

const dockerCertificateDir = "/etc/docker/certs.d"

// listCertificateDirs returns the folders in which Docker and podman look for certificates. Each has a folder for each host.
func listCertificateDirs() []string {
	dirs := []string{dockerCertificateDir, "/etc/containers/certs.d"}
	if home, err := os.UserHomeDir(); err == nil {
		dirs = append(dirs, home+"/.docker/certs.d", home+"/.config/docker/certs.d", home+"/.config/containers/certs.d")
	}
	return dirs
}

// loadCertificates returns the TLS settings for a server of a registry. As in Docker, the registry's certificates also
// apply to its other servers. Files that cannot be used are left out, because they often belong to root and are not needed.
func loadCertificates(dirs []string, registry, server string) (config *tls.Config, unusable []error) {
	if registry == name.DefaultRegistry {
		registry = "docker.io"
	}
	config = new(tls.Config)
	for _, host := range slices.Compact([]string{server, registry}) {
		if host == "." || host == ".." {
			continue
		}
		for _, dir := range dirs {
			dir = filepath.Join(dir, host)
			files, err := os.ReadDir(dir)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				unusable = append(unusable, fmt.Errorf("cannot read %q: %w", dir, withoutPath(err)))
			}
			for _, file := range files {
				path := filepath.Join(dir, file.Name())
				if err := addCertificate(config, path); err != nil {
					unusable = append(unusable, fmt.Errorf("cannot use %q: %w", path, err))
				}
			}
		}
	}
	return config, unusable
}

// addCertificate adds the CAs in a file NAME.crt, or the client certificate in NAME.cert and NAME.key.
func addCertificate(config *tls.Config, path string) error {
	switch filepath.Ext(path) {
	case ".crt":
		text, err := os.ReadFile(path)
		if err != nil {
			return withoutPath(err)
		}
		if config.RootCAs == nil {
			if config.RootCAs, err = x509.SystemCertPool(); err != nil {
				config.RootCAs = x509.NewCertPool()
			}
		}
		if !config.RootCAs.AppendCertsFromPEM(text) {
			return errors.New("it has no certificate in the PEM format")
		}
	case ".cert":
		pair, err := tls.LoadX509KeyPair(path, strings.TrimSuffix(path, ".cert")+".key")
		if err != nil {
			return fmt.Errorf("it is no client certificate with a readable .key file: %w", withoutPath(err))
		}
		config.Certificates = append(config.Certificates, pair)
	}
	return nil
}

// explainTLSError adds where the certificates for a registry belong. unusable is the error of such a file, or nil.
func explainTLSError(err *download.TLSError, unusable error) error {
	dir, advice := filepath.Join(dockerCertificateDir, err.Host), ""
	switch {
	case err.IsUnknownAuthority():
		advice = ". You can also save it as " + dir + "/ca.crt"
	case err.NeedsClientCertificate():
		advice = "; save the certificate as " + dir + "/client.cert, and its key as client.key"
	default:
		return err
	}
	if unusable != nil {
		advice += " (" + unusable.Error() + ")"
	}
	return fmt.Errorf("%w%s", err, advice)
}

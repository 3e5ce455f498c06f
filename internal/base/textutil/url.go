package textutil

import "net/url"

// PublicURL returns a URL without its user name, password, query and fragment, any of which may hold a token.
func PublicURL(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return "(an invalid URL)"
	}
	return u.Scheme + "://" + u.Host + u.EscapedPath()
}

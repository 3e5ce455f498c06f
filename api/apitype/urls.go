package apitype

import (
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

// URLSettings are the settings for all URLs of a cluster.
type URLSettings = site.Settings

// SiteRequest is an entry of the log of requests to URLs.
type SiteRequest = site.Request

// URLs lists the URLs of a cluster, with the settings for all of them.
type URLs struct {
	Settings  URLSettings `json:"settings"`
	PrivateCA string      `json:"private_ca,omitempty" doc:"The certificate of the private CA in PEM format, once a host has needed it"`
	URLs      []URL       `json:"urls"`
}

// URL is one value of the port keys url and redirect_from.
type URL struct {
	URL         string       `json:"url" example:"https://shop.example.com"`
	Link        string       `json:"link" doc:"The URL with the port on which the nodes listen, unless that is the default"`
	Path        string       `json:"path" doc:"The child that serves it" example:"shop/web"`
	Port        string       `json:"port" doc:"The name of the child's port"`
	RedirectTo  string       `json:"redirect_to,omitempty"`
	Certificate *Certificate `json:"certificate,omitempty" doc:"Absent for a URL without HTTPS. With per_name, the certificate that needs attention first"`
	Down        bool         `json:"down,omitempty" doc:"No instance of the child is ready, so requests wait or fail"`

	Names   int           `json:"names,omitempty" doc:"How many names the named pool behind the URL has"`
	PerName bool          `json:"per_name,omitempty" doc:"Each name needs a certificate of its own"`
	Pending []Certificate `json:"pending,omitempty" doc:"With per_name: the certificates that do not exist yet, or whose last order has failed"`

	Requests int64         `json:"requests" doc:"Answers of all nodes in the last minute"`
	Errors   int64         `json:"errors" doc:"How many of them got a 5xx status, or no answer from a program that hangs"`
	P95      time.Duration `json:"p95" doc:"Nanoseconds within which 95 % of them began, estimated from a histogram"`
}

// Certificate is the state of the certificate of a host.
type Certificate struct {
	Host        string    `json:"host,omitempty" doc:"The host of the URL, or of one of its names"`
	Secret      string    `json:"secret,omitempty" doc:"The secret that has the user's own certificate"`
	Issuer      string    `json:"issuer,omitempty" doc:"The directory URL of the CA, or private"`
	Expires     time.Time `json:"expires,omitzero" doc:"Absent while there is no certificate"`
	RenewAt     time.Time `json:"renew_at,omitzero"`
	Error       string    `json:"error,omitempty" doc:"Why the last order has failed"`
	NextAttempt time.Time `json:"next_attempt,omitzero" doc:"When the order is repeated if it does not succeed"`
}

package apitype

import (
	"time"

	"github.com/selfware/selfware/internal/wire/link"
)

// Grant is a request to give a person or a program access to the API.
type Grant struct {
	Role  string `json:"role" enum:"view,operate,admin" doc:"The role to grant"`
	Tree  string `json:"tree,omitempty" maxLength:"64" doc:"Restrict the access to this tree"`
	As    string `json:"as,omitempty" maxLength:"64" doc:"With the role admin for one tree: the user that all programs of the tree must run as" example:"shop"`
	Hosts string `json:"hosts,omitempty" maxLength:"8192" doc:"With the role admin for one tree: the host names that its URLs may use, separated by commas" example:"*.shop.example.com"`
	Local bool   `json:"local,omitempty" doc:"Grant the role to the Unix account with this name on the nodes' machines. It needs no credential there"`
	From  string `json:"from,omitempty" maxLength:"64" doc:"Grant the role to all requests from this address or network, without a credential. The highest role allowed is view" example:"10.0.0.9"`
	For   string `json:"for,omitempty" maxLength:"32" doc:"When the access expires. By default, a login expires after 30 days without use, and other access never expires" example:"2160h"`
	Print bool   `json:"print,omitempty" doc:"For a program: answer with a credential instead of a login token"`
}

// Granted is the answer to a Grant. Its invitation or credential cannot be retrieved again.
type Granted struct {
	Name    string `json:"name"`
	Message string `json:"message"`
	Cluster string `json:"cluster"`
	// Invitation can be exchanged for a credential once. It expires after the duration Within.
	Invitation string   `json:"invitation,omitempty"`
	Within     string   `json:"within,omitempty" example:"1h0m0s"`
	Credential string   `json:"credential,omitempty"`
	CA         string   `json:"ca,omitempty" doc:"Certificates of the cluster's CA, in PEM"`
	Addresses  []string `json:"addresses" doc:"The API of each node"`
}

// Grants lists everyone who may use the API.
type Grants struct {
	// Closed is always true. Without it, `access list --json` of version 0.9 would report that the API is open.
	Closed    bool          `json:"closed"`
	CA        string        `json:"ca,omitempty" doc:"Certificates of the cluster's CA, in PEM"`
	Addresses []string      `json:"addresses" doc:"The API of each node"`
	Grants    []GrantStatus `json:"grants"`
}

// GrantStatus describes one person or program that may use the API.
type GrantStatus struct {
	Name  string `json:"name"`
	Role  string `json:"role"`
	Tree  string `json:"tree,omitempty"`
	As    string `json:"as,omitempty"`
	Hosts string `json:"hosts,omitempty"`
	Local bool   `json:"local,omitempty"`
	From  string `json:"from,omitempty"`
	By    string `json:"by,omitempty"`
	// Invited is true while the invitation is valid and has not been used.
	Invited bool `json:"invited,omitempty"`
	// Until is roughly when the grant expires; using it may postpone that. Used is its last use,
	// accurate to a day.
	Until time.Time `json:"until,omitzero"`
	Used  time.Time `json:"used,omitzero"`
	// Renewal is the request that grants the same access again.
	Renewal Grant `json:"renewal,omitzero" doc:"The request that grants the same access again"`
}

// Login is a request to exchange an invitation for a credential. The caller generates the credential and
// sends only its hash.
type Login struct {
	Invitation string `json:"invitation" minLength:"1" maxLength:"256"`
	Hash       string `json:"hash" minLength:"64" maxLength:"64" pattern:"^[0-9a-f]*$" doc:"SHA-256 of the credential, in hexadecimal"`
}

// LoggedIn is the answer to a Login.
type LoggedIn struct {
	Name      string   `json:"name"`
	Role      string   `json:"role"`
	Tree      string   `json:"tree,omitempty"`
	Cluster   string   `json:"cluster"`
	Addresses []string `json:"addresses"`
}

// WorkerTerms are the options of a token for worker nodes.
type WorkerTerms struct {
	Labels  map[string]string `json:"labels,omitempty" maxProperties:"32" doc:"Labels of the nodes that join with it"`
	For     string            `json:"for,omitempty" maxLength:"32" doc:"When the token expires. By default it is valid until the next rotate or lock" example:"1h"`
	Once    bool              `json:"once,omitempty" doc:"Only one node can join with it"`
	Trusted bool              `json:"trusted,omitempty" doc:"The nodes that join with it can get the secrets, volumes and backups of any child"`
}

// WorkerToken is a token for worker nodes. It cannot be retrieved again.
type WorkerToken struct {
	Token string `json:"token"`
}

// Enrollment is the request of a machine to become a worker node.
type Enrollment struct {
	Secret []byte `json:"secret" maxLength:"64" doc:"The secret in the token, in base64"`
	Name   string `json:"name" pattern:"^[A-Za-z0-9_.-]{1,48}$"`
	Public []byte `json:"public" maxLength:"512" doc:"The key of the node, on P-256 (SPKI, DER), in base64"`
}

// Enrolled is the answer to an Enrollment.
type Enrolled struct {
	Cluster string    `json:"cluster"`
	Profile string    `json:"profile"`
	Keys    link.Keys `json:"keys"`
}

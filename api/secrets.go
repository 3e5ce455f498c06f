package api

import (
	"context"
	"net/http"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// Secret describes a secret of a tree. No request returns its value.
type Secret struct {
	Name    string   `json:"name"`
	Version uint64   `json:"version" doc:"Log index of its last change"`
	Users   []string `json:"users" doc:"Workers that use it"`
}

// SecretNamed is the input of a write to a secret.
type SecretNamed struct {
	Written
	Name string `path:"name" maxLength:"256" doc:"Name of the secret: the name of its tree, a slash, and an id"`
}

type secretValue struct {
	SecretNamed
	RawBody []byte `contentType:"application/octet-stream" required:"true" doc:"The value, at most 64 KiB"`
}

func (s *Server) addSecretRoutes() {
	addRoute(s, read, access.View, newGetOperation("secrets", "/v1/secrets", "secrets", "List the names of all secrets, and the workers that use them"), s.getSecrets)
	const muxPath, documentedPath = secretsPath + "{name...}", secretsPath + "{name}"
	addRoute(s, write, access.Admin, newOperation(http.MethodPut, "set-secret", muxPath, "secrets", "Set the value of a secret; the workers that use it restart, or receive their on_secret signal"), s.setSecret)
	addRoute(s, write, access.Admin, newOperation(http.MethodDelete, "remove-secret", muxPath, "secrets", "Remove a secret that is not in use"), s.removeSecret)
	s.renameOpenAPIPath(muxPath, documentedPath)
}

// secretsPath is the path prefix of requests whose body is a secret.
const secretsPath = "/v1/secrets/"

func (s *Server) getSecrets(ctx context.Context, in *Asked) (*answer[[]Secret], error) {
	return answerRead(ctx, s, *in, func(p *stateReader) ([]Secret, error) {
		all := []Secret{}
		for _, x := range p.v.Secrets() {
			if !in.mayShow(x.Name) {
				continue
			}
			one := Secret{Name: x.Name, Version: x.Version, Users: []string{}}
			if t := p.v.Tree(tree.TreeName(x.Name)); t != nil {
				one.Users = append(one.Users, t.SecretUsers(x.Name)...)
			}
			all = append(all, one)
		}
		return all, nil
	})
}

func (s *Server) setSecret(ctx context.Context, in *secretValue) (*answer[Done], error) {
	r, err := s.cfg.SetSecret(ctx, fsm.Command{Request: in.Key, By: in.recordedAuthor(ctx)}, in.Name, in.RawBody)
	if err != nil {
		return nil, err
	}
	return &answer[Done]{r.Index, Done{Index: r.Index, Message: s.describeResult(r, "secret "+in.Name+" is set")}}, nil
}

func (s *Server) removeSecret(ctx context.Context, in *SecretNamed) (*answer[Done], error) {
	cmd := fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: in.Name}}
	return s.submitCommand(ctx, in.Written, cmd, "secret "+in.Name+" is removed")
}

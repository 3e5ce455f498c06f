package api

import (
	"context"
	"net/http"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// Secret is a secret of a tree. Nothing returns its value.
type Secret struct {
	Name    string   `json:"name"`
	Version uint64   `json:"version" doc:"Log index of its last change"`
	Users   []string `json:"users" doc:"Workers that use it"`
}

// SecretNamed is the input of a write to a secret.
type SecretNamed struct {
	Written
	Name string `path:"name" maxLength:"256" doc:"Name of the secret: that of its tree, a slash, and an id"`
}

type secretValue struct {
	SecretNamed
	RawBody []byte `contentType:"application/octet-stream" required:"true" doc:"The value, at most 64 KiB"`
}

func (s *Server) secretRoutes() {
	add(s, read, access.View, get("secrets", "/v1/secrets", "secrets", "The names of all secrets, and who uses them"), s.getSecrets)
	const taken, told = secretsPath + "{name...}", secretsPath + "{name}"
	add(s, write, access.Admin, op(http.MethodPut, "set-secret", taken, "secrets", "Give a secret a new value; those that use it restart, or get their signal"), s.setSecret)
	add(s, write, access.Admin, op(http.MethodDelete, "remove-secret", taken, "secrets", "Remove a secret that nobody uses"), s.removeSecret)
	s.tell(taken, told)
}

// secretsPath begins the paths of requests whose bodies nobody else may see.
const secretsPath = "/v1/secrets/"

func (s *Server) getSecrets(ctx context.Context, in *Asked) (*answer[[]Secret], error) {
	return look(ctx, s, *in, func(p *picture) ([]Secret, error) {
		all := []Secret{}
		for _, x := range p.v.Secrets() {
			if !in.shows(x.Name) {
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
	r, err := s.cfg.SetSecret(ctx, fsm.Command{Request: in.Key, By: in.author(ctx)}, in.Name, in.RawBody)
	if err != nil {
		return nil, err
	}
	return &answer[Done]{r.Index, Done{Index: r.Index, Message: s.message(r, "secret "+in.Name+" has a new value")}}, nil
}

func (s *Server) removeSecret(ctx context.Context, in *SecretNamed) (*answer[Done], error) {
	cmd := fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: in.Name}}
	return s.submit(ctx, in.Written, cmd, "secret "+in.Name+" is removed")
}

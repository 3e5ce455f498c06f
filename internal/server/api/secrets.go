package api

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// SecretNamed is the input of a write to a secret.
type SecretNamed struct {
	Written
	Name string `path:"name" maxLength:"256" doc:"Name of the secret: the name of its tree, a slash, and an id"`
}

type secretValue struct {
	SecretNamed
	RawBody []byte `contentType:"application/octet-stream" required:"true" doc:"The value, at most 64 KiB"`
}

type secretValuesInput struct {
	Written
	Body apitype.SecretValues
}

func (s *Server) getSecrets(ctx context.Context, in *Asked) (*answer[[]apitype.Secret], error) {
	return s.answerRead(ctx, *in, func(p *stateReader) ([]apitype.Secret, error) {
		all := []apitype.Secret{}
		for _, x := range p.v.Secrets() {
			if !in.mayShow(x.Name) || tree.IsEncryptedName(x.Name) {
				continue
			}
			one := apitype.Secret{Name: x.Name, Version: x.Version, Users: []string{}}
			if t := p.v.Tree(tree.TreeName(x.Name)); t != nil {
				one.Users = append(one.Users, t.SecretUsers(x.Name)...)
				for _, r := range t.Routes() {
					if r.UsesSecret(x.Name) && !slices.Contains(one.Users, r.Child()) {
						one.Users = append(one.Users, r.Child())
					}
				}
			}
			one.Users = append(one.Users, p.v.BackupsUsingSecret(x.Name)...)
			all = append(all, one)
		}
		return all, nil
	})
}

func (s *Server) setSecret(ctx context.Context, in *secretValue) (*answer[apitype.Done], error) {
	cmd := fsm.Command{Request: in.Key, By: in.recordedAuthor(ctx)}
	if err := s.prepareSitesForSecrets(ctx, &cmd, map[string][]byte{in.Name: in.RawBody}); err != nil {
		return nil, err
	}
	r, err := s.commitWithinShares(ctx, secretsChange(map[string][]byte{in.Name: in.RawBody}), func(ctx context.Context) (fsm.Result, error) {
		return s.cluster.SetSecret(ctx, cmd, in.Name, in.RawBody)
	})
	if err != nil {
		return nil, err
	}
	return s.answerSecretsSet(r, []string{in.Name}), nil
}

func (s *Server) setSecrets(ctx context.Context, in *secretValuesInput) (*answer[apitype.Done], error) {
	names := sortedKeys(in.Body.Values)
	for _, name := range names {
		if err := tree.CheckSecret(name); err != nil {
			return nil, badRequest("%v", err)
		}
	}
	// The request id does not cover the body, but requests for different secrets must have different ids.
	sum := sha256.Sum256([]byte(strings.Join(names, " ")))
	cmd := fsm.Command{Request: fmt.Sprintf("%s.%x", in.Key, sum[:8]), By: in.recordedAuthor(ctx)}
	if err := s.prepareSitesForSecrets(ctx, &cmd, in.Body.Values); err != nil {
		return nil, err
	}
	r, err := s.commitWithinShares(ctx, secretsChange(in.Body.Values), func(ctx context.Context) (fsm.Result, error) {
		return s.cluster.SetSecrets(ctx, cmd, in.Body.Values)
	})
	if err != nil {
		return nil, err
	}
	return s.answerSecretsSet(r, names), nil
}

// answerSecretsSet says which of the named secrets have a new value, and which are unchanged.
func (s *Server) answerSecretsSet(r fsm.Result, names []string) *answer[apitype.Done] {
	changed := slices.DeleteFunc(names, func(name string) bool { return slices.Contains(r.Unchanged, name) })
	var clauses []string
	if len(changed) > 0 {
		clauses = append(clauses, s.describeResult(r, describeSecrets(changed, "set")))
	}
	if len(r.Unchanged) > 0 {
		clauses = append(clauses, describeSecrets(r.Unchanged, "unchanged"))
	}
	if len(changed) == 0 {
		clauses = append(clauses, "nothing restarts")
	}
	return &answer[apitype.Done]{r.Index, apitype.Done{Index: r.Index, Message: strings.Join(clauses, "; "), Unchanged: r.Unchanged}}
}

// describeSecrets returns a clause such as "secrets shop/a and shop/b are set".
func describeSecrets(names []string, state string) string {
	if len(names) == 1 {
		return "secret " + names[0] + " is " + state
	}
	return "secrets " + textutil.AndList(names) + " are " + state
}

func (s *Server) removeSecret(ctx context.Context, in *SecretNamed) (*answer[apitype.Done], error) {
	cmd := fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: in.Name}}
	return s.submitCommand(ctx, in.Written, cmd, "secret "+in.Name+" is removed")
}

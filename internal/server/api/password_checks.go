package api

import (
	"fmt"
	"net/http"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/syntax/htpasswd"
	"github.com/selfware/selfware/tree"
)

// This file checks the secrets that the port key basic_auth names. The state machine cannot, because they are encrypted.

// checkPasswordFilesOf refuses a tree file whose basic_auth names a secret that is no password file.
func (s *Server) checkPasswordFilesOf(file *tree.Spec) error {
	for _, name := range site.PasswordFileNames(file.Routes()) {
		var sealed fsm.Sealed
		var exists bool
		s.cluster.Machine().View(func(v fsm.View) { sealed, exists = v.Secret(name) })
		if !exists { // the state machine refuses a missing secret
			continue
		}
		value, err := s.cluster.OpenValue(sealed)
		if err == nil {
			err = checkPasswordFile(name, value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkNewPasswordFiles checks the new values of the secrets that basic_auth names, or would name after a rollback.
func (s *Server) checkNewPasswordFiles(values map[string][]byte) error {
	var routes []site.Route
	s.cluster.Machine().View(func(v fsm.View) { routes = routesWithRollbacks(v) })
	for _, name := range site.PasswordFileNames(routes) {
		if value, isSet := values[name]; isSet {
			if err := checkPasswordFile(name, value); err != nil {
				return err
			}
		}
	}
	return nil
}

func checkPasswordFile(secret string, value []byte) error {
	if _, err := htpasswd.Parse(value); err != nil {
		return newProblem(http.StatusConflict, apitype.CodeRefused, fmt.Sprintf("cannot use the secret %s for basic_auth: %v", secret, err))
	}
	return nil
}

package importer

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/internal/remote/image"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// This file converts the HEALTHCHECK of an image. That happens after the project has been converted, when the image is read.

// replacesImageCheck reports whether the service replaces or disables the check of its image. A migration has no check.
func (s *composeService) replacesImageCheck() bool {
	own := s.Settings.Get("healthcheck")
	hasTest := own.Get("test").Text != "" || len(own.Get("test").Items) > 0
	return hasTest || own.Get("disable").IsTrue() || s.mustFinish || slices.ContainsFunc([]string{"readiness", "notify"}, s.hasOwnKey)
}

// adjustsImageCheck reports whether the keys of a healthcheck without a test apply to the check of the image.
func (s *composeService) adjustsImageCheck() bool {
	isWait := func(on compose.Dependency) bool {
		return on.Service == s.Name && on.Condition == compose.ConditionHealthy
	}
	return s.p.isFlat() && !s.replacesImageCheck() &&
		slices.ContainsFunc(s.p.Services, func(other *compose.Service) bool { return slices.ContainsFunc(other.Dependencies, isWait) })
}

// allowImageCheck adds the service to Project.ImageChecks, unless it replaces or disables the check of its image.
func (s *composeService) allowImageCheck() {
	if s.replacesImageCheck() {
		return
	}
	if s.p.flat.ImageChecks == nil {
		s.p.flat.ImageChecks = make(map[string]composedeploy.CheckConverter)
	}
	s.p.flat.ImageChecks[s.c.id] = s.convertImageCheck
}

// convertImageCheck converts a check as if a service had it as its healthcheck.
func (s *composeService) convertImageCheck(check image.HealthCheck) (*tree.Program, error) {
	settings := &compose.Value{IsMap: true, Items: []*compose.Value{mergeImageCheck(s.Settings.Get("healthcheck"), check)}}
	example := &composeService{Service: &compose.Service{Settings: settings}, section: sectionFromCompose("", settings), p: s.p, c: &child{id: s.c.id}}
	example.c.setKey("image", "image", nil)
	example.convertHealthcheck()
	if s.extension().Get("expand").Text != "ports" {
		example.c.escapeVariables()
	}
	parsed, err := spec.Parse("", []byte((&draft{name: "example", children: []*child{example.c}}).render().String()))
	if refused, isRefused := errors.AsType[spec.Errors](err); isRefused {
		return nil, errors.New(refused[0].Msg) // its position is in no file of the user
	} else if err != nil {
		return nil, err
	}
	if parsed.Children[0].Program.Readiness == nil {
		return nil, errors.New("it begins with neither CMD nor CMD-SHELL")
	}
	return parsed.Children[0].Program, nil
}

// mergeImageCheck returns the key healthcheck with the test of an image. As under Docker, the service's own numbers replace
// those of the image, unless they are 0.
func mergeImageCheck(own *compose.Value, check image.HealthCheck) *compose.Value {
	test := &compose.Value{Key: "test", IsList: true}
	for _, word := range check.Test {
		test.Items = append(test.Items, &compose.Value{Text: word})
	}
	merged := &compose.Value{Key: own.Key, IsMap: true, Items: []*compose.Value{test}}
	for key, ofImage := range map[string]time.Duration{"interval": check.Interval, "timeout": check.Timeout, "start_period": check.StartPeriod, "start_interval": check.StartInterval} {
		if given, _ := parseSeconds(own.Get(key).Text); given > 0 {
			merged.Items = append(merged.Items, own.Get(key))
		} else if ofImage > 0 {
			merged.Items = append(merged.Items, &compose.Value{Key: key, Text: formatDuration(ofImage)})
		}
	}
	if given, _ := parseCount(own.Get("retries").Text); given > 0 {
		merged.Items = append(merged.Items, own.Get("retries"))
	} else if check.Retries > 0 {
		merged.Items = append(merged.Items, &compose.Value{Key: "retries", Text: strconv.Itoa(check.Retries)})
	}
	return merged
}

package api

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/sitestatus"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/relay"
)

// This file lists the cluster's URLs, and has the other routes about them.

const urlHealthPath = "/v1/urls/health"

type renewInput struct {
	Written
	Host string `path:"host" maxLength:"253" doc:"A host name of a URL" example:"shop.example.com"`
}

func (s *Server) getURLHealth(ctx context.Context, _ *struct{}) (*bareStatus, error) {
	if s.cfg.Relay != nil {
		usage, _ := s.cfg.Relay.Ask(ctx, relay.Request{Sites: &site.Query{Health: true}}) // after an error there is no report
		if report := usage[""].Sites; report != nil && !report.Unhealthy {
			return &bareStatus{http.StatusOK}, nil
		}
	}
	return &bareStatus{http.StatusServiceUnavailable}, nil
}

func (s *Server) getURLs(ctx context.Context, in *Asked) (*answer[apitype.URLs], error) {
	traffic := s.monitoring.sumTraffic(ctx, site.Query{Tree: in.tree})
	return s.answerRead(ctx, *in, func(p *stateReader) (apitype.URLs, error) {
		stored := p.v.Sites()
		out := apitype.URLs{Settings: stored.Settings, PrivateCA: stored.CA.Public, URLs: []apitype.URL{}}
		for _, st := range sitestatus.List(p.v, in.tree, traffic) {
			out.URLs = append(out.URLs, describeURL(&st))
		}
		return out, nil
	})
}

func describeURL(st *sitestatus.Status) apitype.URL {
	recent := &st.Traffic.Recent
	out := apitype.URL{
		URL: st.String(), Link: st.Link, Path: st.Child(), Port: strings.TrimPrefix(st.Address, st.Child()+":"), RedirectTo: st.RedirectTo,
		Down: st.IsDown, Requests: recent.Requests, Errors: recent.Errors, P95: recent.Latencies.Quantile(0.95),
		Names: st.Names, PerName: st.IsPerName,
	}
	if st.Certificate != nil {
		out.Certificate = new(describeURLCertificate(st.Certificate))
	}
	for _, c := range st.Pending {
		out.Pending = append(out.Pending, describeURLCertificate(c))
	}
	return out
}

func describeURLCertificate(c *sitestatus.Certificate) apitype.Certificate {
	return apitype.Certificate{Host: c.Host, Secret: c.Secret, Issuer: c.Issuer, Expires: c.NotAfter, RenewAt: c.RenewAt, Error: c.Error, NextAttempt: c.NextAttemptAt}
}

func (s *Server) renewCertificate(ctx context.Context, in *renewInput) (*answer[apitype.Done], error) {
	if err := s.cluster.Verify(ctx); err != nil {
		return nil, err
	}
	host, _ := site.HostOfRequest(in.Host)
	var name string
	var hostsOfNames map[string][]string
	s.cluster.Machine().View(func(v fsm.View) { name, hostsOfNames = site.CertificateNames(v.Routes())[host], v.HostsOfNames() })
	_, isPerName := hostsOfNames[host]
	switch {
	case isPerName:
		return nil, badRequest("each name below %s has a certificate of its own; give the host of one name, such as %s", host, site.HostOfName(host, "acme"))
	case slices.Contains(hostsOfNames[site.WildcardOf(host)], host):
	case name == "":
		return nil, notFound("no url with HTTPS has the host %q; `selfware-node urls` lists them", in.Host)
	case site.IsSecret(name):
		return nil, badRequest("the cluster cannot renew the certificate of %s, because it is your own; store a new one with `selfware-node secret set %s`", host, name)
	}
	cmd := fsm.Command{Type: fsm.TypeSites, Sites: &fsm.SitesChange{Renew: host}}
	done, err := s.submitCommand(ctx, in.Written, cmd, "a new certificate for "+host+" is being ordered; `selfware-node urls` shows the result")
	if err == nil {
		s.recordAction(ctx, in.Written, fsm.AuditRenew, host)
	}
	return done, err
}

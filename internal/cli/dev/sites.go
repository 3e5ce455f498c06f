package dev

import (
	"context"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/cli/show"
)

// The nodes of dev serve URLs on these ports, which need no root.
const (
	httpPort  = 7080
	httpsPort = 7443
)

// setSitePorts gives a cluster that has no ports for sites yet those of dev.
func (d *devCluster) setSitePorts(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	cl := d.members[0].client
	if all, err := cl.URLs(ctx); err == nil && all.Settings.HTTPSPort == 0 {
		all.Settings.HTTPPort, all.Settings.HTTPSPort = httpPort, httpsPort
		_, _ = cl.SetURLSettings(ctx, all.Settings)
	}
}

// describeURLs says at which URLs a visitor can open the trees, or returns "".
func (d *devCluster) describeURLs(urls []apitype.URL) string {
	var links []string
	pools, hint := "", ""
	for _, u := range urls {
		switch {
		case u.RedirectTo != "":
		case show.IsLinkOfPool(u.Link):
			pools += show.DescribeLinks(u.Path, []string{u.Link}) + "\n"
		default:
			links = append(links, u.Link)
		}
		if u.Certificate != nil && u.Certificate.Issuer == site.PrivateCA {
			hint = "Browsers warn about its private CA, unless you import the output of: " + d.cfg.Called + " --data " + d.dir + " urls ca\n"
		}
	}
	if len(links) == 0 {
		return pools + hint
	}
	return "Open " + show.Clean(strings.Join(links, ", ")) + "\n" + pools + hint
}

package await

import (
	"context"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
)

// This file is the last part of instances add --wait: visitors can use a name only once its host has a certificate.

// missingCertificate is a certificate that a URL needs for one of the awaited names, or for all of them.
type missingCertificate struct {
	url *apitype.URL
	apitype.Certificate
}

// listMissingCertificates returns the certificates that the instances at the paths lack. The paths are sorted.
func listMissingCertificates(urls []apitype.URL, pool string, paths []string, now time.Time) (missing []missingCertificate) {
	for i := range urls {
		u := &urls[i]
		if u.Path != pool || u.Certificate == nil {
			continue
		}
		if !u.PerName && u.Certificate.Secret == "" && now.After(u.Certificate.Expires) {
			missing = append(missing, missingCertificate{u, *u.Certificate})
		}
		for _, c := range u.Pending {
			if _, isAwaited := slices.BinarySearch(paths, pool+"/"+site.NameInHost(c.Host)); isAwaited && now.After(c.Expires) {
				missing = append(missing, missingCertificate{u, c})
			}
		}
	}
	return missing
}

// awaitCertificates waits until added instances have their certificates. It fails as soon as an order has failed, and at the
// deadline. Without --timeout, each new certificate moves the deadline.
func (a *addedInstances) awaitCertificates(c *cli.Context) error {
	const answerTime = 10 * time.Second
	waiting := progress.Begin(c.Context, "the certificates")
	defer waiting.End()
	deadline, fewest := a.began.Add(c.Duration("timeout")), -1
	for {
		ctx, cancel := context.WithTimeout(c.Context, answerTime)
		all, err := a.cl.URLs(ctx)
		cancel()
		missing := listMissingCertificates(all.URLs, path.Dir(a.paths[0]), a.paths, time.Now())
		if !c.IsSet("timeout") && (fewest < 0 || err == nil && len(missing) < fewest) {
			deadline, fewest = time.Now().Add(c.Duration("timeout")), len(missing)
		}
		failed := slices.IndexFunc(missing, func(m missingCertificate) bool { return m.Error != "" })
		isOver := time.Now().After(deadline) || c.Context.Err() != nil
		switch {
		case isRefusedRead(err), err != nil && isOver:
			return fmt.Errorf("cannot tell whether the new hosts have certificates: %w", err)
		case err != nil:
		case len(missing) == 0:
			return nil
		case failed >= 0:
			m := &missing[failed]
			return fmt.Errorf("the instances run, but %s no certificate yet, and the cluster keeps trying\n%s",
				textutil.Count(len(missing), "host has", "hosts have"), show.CertificateFault(m.url, &m.Certificate, time.Now()))
		case isOver:
			return fmt.Errorf("the instances run, but %s has no certificate yet; `selfware-node urls` shows when it has one", show.Clean(missing[0].Host))
		}
		wait.Sleep(c.Context, PollInterval)
	}
}

package secrets

import (
	"fmt"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/tree"
)

// This file lists what must be changed when somebody may have had the key to the secrets. It never prints a value.

// AdviseReplacing prints advice with the names of all secrets, if there are any.
func AdviseReplacing(c *cli.Context, cl *client.Client, advice string) error {
	secrets, err := cl.Secrets(c.Context)
	if err != nil || len(secrets) == 0 {
		return err
	}
	var names []string
	for _, s := range secrets {
		names = append(names, s.Name)
	}
	fmt.Fprintf(c.App.Writer, "%s with `selfware-node secret set SECRET`: %s\n", advice, show.Clean(strings.Join(names, ", ")))
	fmt.Fprintln(c.App.Writer, "If a Compose project supplies a secret, change it in the project instead, because `apply` sets it again.")
	return nil
}

// AdviseReplacingOtherValues prints the credentials that are no longer, or never were, named secrets. exposure says what may
// have happened to them. A failed request only gives a warning, because the command has done its work.
func AdviseReplacingOtherValues(c *cli.Context, cl *client.Client, exposure string) {
	fmt.Fprintf(c.App.Writer, "Secrets that were removed lately, and the previous values of secrets, %s. Revoke any that still work.\n", exposure)
	for _, source := range []struct {
		what     string
		describe func(*cli.Context, *client.Client, string) ([]string, error)
	}{
		{"the encrypted values of all trees", describeEncryptedValues},
		{"the URLs for alerts and for the heartbeat", describeMonitoringURLs},
		{"the key for external account binding", describeBindingKey},
	} {
		lines, err := source.describe(c, cl, exposure)
		for _, line := range lines {
			fmt.Fprintln(c.App.Writer, show.Clean(line))
		}
		if err != nil {
			fmt.Fprintf(c.App.ErrWriter, "warning: cannot look up %s, which must be changed too: %v\n", source.what, connect.ExplainError(c, err))
		}
	}
}

// describeEncryptedValues names each child that has encrypted values, with their variables.
func describeEncryptedValues(c *cli.Context, cl *client.Client, exposure string) (lines []string, err error) {
	trees, err := cl.Trees(c.Context)
	if err != nil {
		return nil, err
	}
	hasRepository, hasVariables := false, false
	for _, t := range trees {
		running, fetchErr := treefile.FetchRunning(c.Context, cl, t.Name)
		if fetchErr != nil {
			err = fetchErr
		}
		hasRepository = hasRepository || hasBackupRepository(running.Children)
		children := describeEncryptedVariables(running)
		switch {
		case len(children) > 0:
			lines, hasVariables = append(lines, children...), true
		case t.HasEncrypted && fetchErr == nil:
			lines = append(lines, "  "+t.Name+": only in previous revisions")
		case t.HasEncrypted:
			lines = append(lines, "  "+t.Name)
		}
	}
	if len(lines) > 0 {
		lines = slices.Insert(lines, 0, "The encrypted values of these trees "+exposure+". Change each password in the system that accepts it, "+
			"then in .env or in the tree file, and apply the tree again:")
	}
	if hasVariables {
		lines = append(lines, "These are the names of the variables in the tree. In a Compose project, their values may have other names in .env, "+
			"and "+risk.ComposeArgumentPrefix+"N stands for a word of a command. Change every password that these services take from .env.")
	}
	if hasRepository {
		lines = append(lines, "The password of each backup repository "+exposure+". A new password does not change restic's master key, "+
			"so use a new repository: change backup.to together with RESTIC_PASSWORD, and revoke the old login of the storage. "+
			"`restic copy` brings the old snapshots along.")
	}
	return lines, err
}

// describeEncryptedVariables returns a line for each child that has encrypted values, with the names of their variables.
func describeEncryptedVariables(t tree.Spec) (lines []string) {
	t.EachProgram(func(path string, p *tree.Program) {
		var variables []string
		for variable, name := range p.SecretEnv {
			if tree.IsEncryptedName(name) {
				variables = append(variables, variable)
			}
		}
		if len(variables) > 0 {
			slices.Sort(variables)
			lines = append(lines, "  "+path+": "+strings.Join(variables, ", "))
		}
	})
	return lines
}

func hasBackupRepository(children []tree.ChildSpec) bool {
	return slices.ContainsFunc(children, func(c tree.ChildSpec) bool {
		return c.Backup != nil && c.Backup.To != "" || hasBackupRepository(c.Children)
	})
}

func describeMonitoringURLs(c *cli.Context, cl *client.Client, exposure string) (lines []string, err error) {
	st, err := cl.Notify(c.Context)
	if err != nil {
		return nil, err
	}
	if st.Format != "" {
		flags := []string{"--format=" + st.Format}
		if st.Dashboard != "" {
			flags = append(flags, "--dashboard="+st.Dashboard)
		}
		lines = append(lines, fmt.Sprintf("The URL of the webhook for alerts %s. Revoke it, and give a new URL to `%s`.",
			exposure, cmdline.FormatWithFlags("notify set", nil, flags...)))
	}
	if st.Heartbeat != nil {
		lines = append(lines, "The URL of the heartbeat "+exposure+". Revoke it, and give a new URL to `selfware-node notify heartbeat`.")
	}
	return lines, nil
}

func describeBindingKey(c *cli.Context, cl *client.Client, exposure string) ([]string, error) {
	urls, err := cl.URLs(c.Context)
	if err != nil || urls.Settings.EABKeyID == "" {
		return nil, err
	}
	return []string{fmt.Sprintf("The key %s for external account binding %s. Revoke it at your CA, and set a new key with "+
		"`selfware-node urls set --eab-key-id ID --eab-key-file FILE`.", urls.Settings.EABKeyID, exposure)}, nil
}

package main

import (
	"fmt"
	"maps"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
)

// This file restores the secrets of another cluster along with its saved state. The secrets are
// decrypted here with the recovery code and then set again, so the code never leaves this process.

func recoveryCodeFileFlag() cli.Flag {
	return &cli.StringFlag{Name: "recovery-code-file", Usage: "`FILE` with the recovery code of the saved cluster (- is standard input), for its secrets"}
}

// warnIfSecretsUnrecoverable warns if the secrets in a saved state could not be decrypted after the loss
// of all nodes.
func warnIfSecretsUnrecoverable(c *cli.Context, sealed []byte) {
	state, err := api.OpenSnapshot(sealed)
	if err != nil {
		return
	}
	if saved, err := api.DescribeSnapshot(state); err == nil && len(saved.Secrets) > 0 && !saved.Recoverable {
		fmt.Fprintln(c.App.ErrWriter, "In another cluster its secrets cannot be restored: take a recovery code with `selfware-node recovery-code`, and save again.")
	}
}

// decryptSavedSecrets decrypts the secrets in a saved state. It is called before anything is restored,
// and returns nil without --recovery-code-file.
func decryptSavedSecrets(c *cli.Context, state []byte) (map[string][]byte, error) {
	if c.String("recovery-code-file") == "" {
		return nil, nil
	}
	code, err := readRecoveryCode(c)
	if err != nil {
		return nil, err
	}
	return api.SavedSecrets(state, code)
}

// restoreSecrets sets the secrets that were saved in another cluster, or prints which secrets are now
// missing.
func restoreSecrets(c *cli.Context, cl *client.Client, saved api.Saved, secrets map[string][]byte) error {
	for _, name := range slices.Sorted(maps.Keys(secrets)) {
		if _, err := cl.SetSecret(c.Context, name, secrets[name]); err != nil {
			return fmt.Errorf("the state is restored, but not the secret %s: %w; restore it again", name, err)
		}
	}
	if len(secrets) > 0 || len(saved.Secrets) == 0 {
		return nil
	}
	now, err := cl.Status(c.Context)
	if err != nil || now.Cluster.ID == saved.ClusterID {
		return err
	}
	fmt.Fprintf(c.App.ErrWriter, "These secrets are not restored, and what needs them waits: %s. Restore again with --recovery-code-file, or set them with `selfware-node secret set SECRET`.\n", shortList(saved.Secrets))
	return nil
}

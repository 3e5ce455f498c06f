package cluster

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// encryptedIDLength gives the name of an encrypted value 60 random bits.
const encryptedIDLength = 12

// assignment is a variable with its value.
type assignment struct{ variable, value string }

// EncryptValues replaces the Program.EncryptEnv of a spec by names, and returns the new values for Command.Encrypted. A
// variable that has had the same value in a stored revision of the tree keeps its name, so its workers do not restart.
// Different variables never share a name, which would show that their values are equal.
//
// The result tells whether a guess of a value is right. Use it only for callers who may apply the tree.
func (n *Node) EncryptValues(ctx context.Context, spec *tree.Spec) ([]fsm.SecretChange, error) {
	if n.Leads() { // any node may compute a plan
		if err := n.awaitFirstKeys(ctx); err != nil {
			return nil, err
		}
	}
	names, err := n.openEncrypted(spec.Name)
	if err != nil {
		return nil, err
	}
	added := make(map[string][]byte)
	spec.ReplaceValuesToEncrypt(func(variable, value string) string {
		a := assignment{variable, value}
		if names[a] == "" {
			names[a] = tree.EncryptedName(spec.Name, strings.ToLower(rand.Text()[:encryptedIDLength]))
			added[names[a]] = []byte(value)
		}
		return names[a]
	})
	n.sealSlot <- struct{}{}
	defer func() { <-n.sealSlot }()
	return n.sealSecrets(added)
}

// openEncrypted returns the names of the encrypted values of a tree. The names in its current revision take precedence.
func (n *Node) openEncrypted(treeName string) (map[assignment]string, error) {
	var sealed []fsm.Sealed
	variables := make(map[string]string) // by name
	n.rep.m.View(func(v fsm.View) {
		t := v.Tree(treeName)
		if t == nil {
			return
		}
		t.EachEncrypted(func(variable, name string) {
			if x, found := v.Secret(name); found && variables[name] == "" {
				sealed, variables[name] = append(sealed, x), variable
			}
		})
	})
	open, err := n.UnsealSecrets(sealed)
	names := make(map[assignment]string, len(open))
	for _, x := range slices.Backward(open) {
		names[assignment{variables[x.Name], string(x.Value)}] = x.Name
	}
	return names, err
}

// checkValuesEncrypted refuses a command with values that EncryptValues has not replaced. The log would drop them.
func checkValuesEncrypted(cmd *fsm.Command) error {
	for _, c := range append([]fsm.Command{*cmd}, cmd.Batch...) {
		if c.Tree != nil && c.Tree.HasValuesToEncrypt() {
			return fmt.Errorf("%w: the tree %s has values to encrypt; apply it through the API", tree.ErrRefused, c.Tree.Name)
		}
	}
	return nil
}

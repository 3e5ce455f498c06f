package tunnel

import (
	"path/filepath"
	"testing"
)

func TestOnlyThePairHasTheSecret(t *testing.T) {
	dir := t.TempDir()
	secretOf := func(own, peer string, pair uint64) string {
		ownKey, err := LoadKey(filepath.Join(dir, own))
		if err != nil {
			t.Fatal(err)
		}
		peerKey, _ := LoadKey(filepath.Join(dir, peer))
		secret, err := ownKey.SharedSecret(peerKey.Public(), 1, pair)
		if err != nil {
			t.Fatal(err)
		}
		return secret
	}
	secret := secretOf("a", "b", 1)
	if secretOf("b", "a", 1) != secret {
		t.Error("the two nodes have different secrets")
	}
	if secretOf("c", "a", 1) == secret || secretOf("b", "a", 2) == secret {
		t.Error("another node or another pair has the same secret")
	}
}

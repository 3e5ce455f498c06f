package tree

import (
	"maps"
	"testing"
)

func TestReplaceValuesToEncrypt(t *testing.T) {
	p := &Program{EncryptEnv: map[string]string{"A": "one", "B": "two"}}
	s := nestedSpec(ChildSpec{ID: "web", Program: p}, ChildSpec{ID: "db", Program: &Program{}})
	if !s.HasValuesToEncrypt() {
		t.Error("the values were not found")
	}
	s.ReplaceValuesToEncrypt(func(_, value string) string { return EncryptedName("shop", value) })
	if !maps.Equal(p.SecretEnv, map[string]string{"A": "shop/@one", "B": "shop/@two"}) || s.HasValuesToEncrypt() {
		t.Errorf("SecretEnv is %v, and EncryptEnv is %v", p.SecretEnv, p.EncryptEnv)
	}
}

func TestEncryptedValuesRestartNothing(t *testing.T) {
	p := &Program{SecretEnv: map[string]string{"A": "shop/@one", "B": "shop/key"}}
	if got := p.Restarting([]Secret{{Name: "shop/@one", Version: 9}, {Name: "shop/key", Version: 2}}); got != 2 {
		t.Errorf("the program restarts for version %d, want 2", got)
	}
}

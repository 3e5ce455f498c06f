package problems

import (
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
)

func TestPathsOfOtherTreesAreHidden(t *testing.T) {
	w := newWorld(t)
	w.do("apply {name: vault, children: [{id: db, run: x, ports: {sql: 9100}}, {id: ledger, run: x}]}")
	w.do("apply {name: shop, children: [{id: web, run: x, uses: {DB: vault/db}}]}")
	for sentence, want := range map[string]string{
		"it belongs to vault/ledger:http.":                "it belongs to a child of another tree.",
		"vault/ledger/2: it is here":                      "a child of another tree: it is here",
		"shop/web waits for vault/db:sql":                 "shop/web waits for vault/db:sql",
		`it wrote "no \"vault/key\"" beside vault/ledger`: `it wrote "no \"vault/key\"" beside a child of another tree`,
		"the vault is in /vault/data and bin/vault":       "the vault is in /vault/data and bin/vault",
	} {
		w.M.View(func(v fsm.View) {
			if got, all := naming.NamesFor(v, "shop").Text(sentence), naming.NamesFor(v, "").Text(sentence); got != want || all != sentence {
				t.Errorf("%q became %q for shop, and %q for all trees", sentence, got, all)
			}
		})
	}
}

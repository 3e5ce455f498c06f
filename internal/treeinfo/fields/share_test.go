package fields_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/treeinfo/fields"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

func shopWith(t *testing.T, children ...string) *tree.Spec {
	t.Helper()
	file, err := spec.Parse("shop.yaml", []byte("name: shop\nchildren: [{"+strings.Join(children, "}, {")+"}]"))
	if err != nil {
		t.Fatal(err)
	}
	return &file
}

// shareCase has a part of the refusal in want, or "" if the change is allowed.
type shareCase struct {
	has    fields.Holdings
	change fields.Change
	want   string
}

func checkShareCases(t *testing.T, cases map[string]shareCase) {
	t.Helper()
	for name, c := range cases {
		if got := c.has.CheckShares(c.change); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func nodes(count int) (all []tree.Member) {
	for i := range count {
		all = append(all, tree.Member{ID: fmt.Sprint(i), Name: fmt.Sprint("n", i)})
	}
	return all
}

func TestSharesOfAFile(t *testing.T) {
	type has = fields.Holdings
	apply := func(children ...string) fields.Change { return fields.Change{File: shopWith(t, children...)} }
	scale := func(path string, size int) fields.Change {
		return fields.Change{Scale: &fields.Scale{Path: path, Size: size}}
	}
	scaled := has{
		File:   shopWith(t, "id: a, run: a, replicas: 1", "id: b, run: b, replicas: 1"),
		Scaled: []tree.Scaled{{Path: "shop/a", Size: 400, File: 1, Replicas: true}},
	}
	const ports = ", ports: {a: {at: 8000, each: true}}"
	large := has{File: shopWith(t, "id: a, run: a, replicas: 600"+ports)}
	var onEachNode []string
	for i := range 21 {
		onEachNode = append(onEachNode, fmt.Sprintf("id: a%d, run: a, each_node: true", i))
	}
	checkShareCases(t, map[string]shareCase{
		"all workers":             {has{}, apply("id: a, run: a, replicas: 500"), ""},
		"one more worker":         {has{}, apply("id: a, run: a, replicas: 500", "id: b, run: b"), "501 workers"},
		"a pool":                  {has{}, apply("id: a, pool: {max: 501, template: {run: a}}"), "501 workers"},
		"names above max":         {has{Names: map[string][]string{"shop/a": {"x", "y"}}}, apply("id: a, pool: {named: true, max: 1, template: {run: a}}", "id: b, run: b, replicas: 499"), "501 workers"},
		"addresses":               {has{}, apply("id: a, run: a, replicas: 257" + ports), "addresses"},
		"each_node":               {has{Nodes: nodes(1000)}, apply(onEachNode...), "21021 children"},
		"large programs":          {has{}, apply("id: a, replicas: 500, run: " + strings.Repeat("a", 40_000)), "16 MiB"},
		"children that stop":      {has{Leaving: 2001}, apply("id: a, run: a"), "still stopping"},
		"a scale to the share":    {scaled, scale("shop/b", 100), ""},
		"a scale beyond it":       {scaled, scale("shop/b", 101), "501 workers"},
		"a file beside a scale":   {scaled, apply("id: a, run: a, replicas: 1", "id: b, run: b, replicas: 101"), "501 workers"},
		"a file undoes a scale":   {scaled, apply("id: a, run: a, replicas: 2", "id: b, run: b, replicas: 101"), ""},
		"a large tree is updated": {large, apply("id: b, run: b, replicas: 600" + ports), ""},
		"a large tree grows":      {large, apply("id: a, run: a, replicas: 601" + ports), "601 workers"},
		"an approved file":        {has{}, fields.Change{File: large.File, IsApproved: true}, ""},
	})
}

func TestShareOfVolumes(t *testing.T) {
	type has = fields.Holdings
	type change = fields.Change
	file := func(replicas int, volumes string) *tree.Spec {
		return shopWith(t, fmt.Sprintf("id: a, run: a, replicas: %d, volumes: [%s]", replicas, volumes))
	}
	scale := func(size int) change { return change{Scale: &fields.Scale{Path: "shop/a", Size: size}} }
	pool, full, large := shopWith(t, "id: a, pool: {size: 1, max: 200, template: {run: a, volumes: [v]}}"), file(50, "v, w"), file(150, "v")
	checkShareCases(t, map[string]shareCase{
		"the whole share":          {has{Volumes: []string{"shop/v", "shop/w/50"}}, change{File: full}, ""},
		"more instances":           {has{}, change{File: file(51, "v, w")}, "102 volumes"},
		"an unused volume":         {has{Volumes: []string{"shop/old"}}, change{File: full}, "101 volumes"},
		"other names":              {has{File: full}, change{File: file(1, "x")}, "101 volumes"},
		"a rollback may follow":    {has{File: file(1, "v"), Rollback: full}, change{Import: "shop/x"}, "101 volumes"},
		"a scale and a rollback":   {has{File: file(1, ""), Rollback: file(1, "v")}, scale(101), "101 volumes"},
		"a scale":                  {has{File: full}, scale(51), "102 volumes"},
		"a pool that is small":     {has{}, change{File: pool}, ""},
		"a pool that grows":        {has{File: pool}, scale(101), "101 volumes"},
		"each_node":                {has{Nodes: nodes(51)}, change{File: shopWith(t, "id: a, run: a, each_node: true, volumes: [v, w]")}, "102 volumes"},
		"an import":                {has{File: full}, change{Import: "shop/x"}, "101 volumes"},
		"an approved file":         {has{File: full}, change{File: file(1, "x"), IsApproved: true}, "101 volumes"},
		"a large tree is updated":  {has{File: large}, change{File: file(149, "v")}, ""},
		"a large tree is restored": {has{File: large}, change{Import: "shop/v/7"}, ""},
		"a large tree grows":       {has{File: large}, scale(151), "151 volumes"},
	})
}

func TestShareOfSecrets(t *testing.T) {
	secrets := func(count, size int) fields.Holdings {
		has := fields.Holdings{Secrets: make(map[string]int)}
		for i := range count {
			has.Secrets[fmt.Sprint("shop/", i)] = size
		}
		return has
	}
	set := func(name string, size int) fields.Change { return fields.Change{Secrets: map[string]int{name: size}} }
	checkShareCases(t, map[string]shareCase{
		"the last secret":             {secrets(99, 1), set("shop/new", 1), ""},
		"one more":                    {secrets(100, 1), set("shop/new", 1), "101 secrets"},
		"a new value among too many":  {secrets(200, 1), set("shop/0", 100), ""},
		"the last bytes":              {secrets(15, 64<<10), set("shop/new", 64<<10), ""},
		"one more byte":               {secrets(16, 64<<10), set("shop/new", 1), "1 MiB"},
		"a new value among too large": {secrets(20, 64<<10), set("shop/0", 64<<10), ""},
	})
}

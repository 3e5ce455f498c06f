package importer

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

func TestAdviceLeadsToANewVolume(t *testing.T) {
	const old = "db: {image: 'postgres:17', volumes: ['data:/var/lib/postgresql/data']}"
	for _, test := range []struct{ before, after string }{
		{old, "db: {image: 'postgres:18', volumes: ['data18:/var/lib/postgresql']}"},
		{old, "store: {image: 'postgres:17', volumes: ['other:/var/lib/postgresql/data']}"},
		{"db: {image: 'postgres:17'}", "store: {image: 'postgres:17'}"},
		{"db: {image: 'postgres:17'}", "db: {image: 'postgres:17', volumes: ['other:/var/lib/postgresql/data']}"},
		{"a: {image: x, volumes: ['a:/a', 'b:/b']}, c: {image: x, volumes: ['c:/c']}", "a: {image: x}, c: {image: x, volumes: ['d:/c']}"},
	} {
		var running tree.Spec
		var volumes []apitype.Volume
		apply := func(services, advice string) error {
			dir := writeProject(t, map[string]string{compose.ClusterFile: "name: shop\n" + advice})
			options := composedeploy.Options{FetchRunning: func(string) (tree.Spec, error) { return running, nil }}
			p, err := ConvertProject(filepath.Join(dir, "compose.yaml"), []byte("services: {"+services+"}"), options)
			if err != nil {
				t.Fatal(err)
			}
			if err := p.CheckVolumes(func() ([]apitype.Volume, error) { return volumes, nil }); err != nil {
				return err
			}
			running = p.Tree
			for _, v := range p.Data.Volumes {
				volumes = append(volumes, apitype.Volume{Name: "shop/" + v.Name})
			}
			return nil
		}
		if err := apply(test.before, ""); err != nil {
			t.Fatal(err)
		}
		refusal := apply(test.after, "")
		if refusal == nil {
			t.Fatalf("%+v is not refused", test)
		}
		keep, advice, _ := strings.Cut(refusal.Error(), "to start empty")
		if before := running; !strings.Contains(keep, "SERVICE") {
			if err := apply(test.after, strings.Split(keep, "`")[1]); err != nil {
				t.Errorf("%+v cannot keep its data: %v", test, err)
			}
			running = before
		}
		for _, settings := range []string{strings.Split(advice, "`")[1], ""} {
			if err := apply(test.after, settings); err != nil {
				t.Errorf("%+v with %q: %v", test, settings, err)
			}
		}
	}
}

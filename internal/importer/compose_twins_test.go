package importer

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/compose/composedeploy"
)

func TestAdviceForTwins(t *testing.T) {
	const first, oneAtATime = "ports: ['81:81'], volumes: ['a:/d']", "\nx-selfware: {update: {per_child: false}}"
	dir := writeFlatProject(t)
	convert := func(keys, others, top string) *composedeploy.Project {
		text := imageCase{keys: keys, others: others}.composeFile() + top
		p, err := ConvertProject(dir+"/compose.yaml", []byte(text), composedeploy.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	for _, c := range []struct{ keys, others, top, want string }{
		{first, "b: {image: app, volumes: ['b:/d']}", "", "per_child"},
		{"volumes: ['a:/d']", "b: {image: app, volumes: ['b:/d']}, c: {image: app, volumes: ['c:/d']}", "", "per_child"},
		{first, "b: {image: 'app:2', volumes: ['b:/d']}", "", "per_child"},
		{first + ", build: .", "b: {build: ., volumes: ['b:/d']}", "", "per_child"},
		{first, "b: {image: app, volumes: ['b:/d']}", oneAtATime, ""},
		{first + ", build: .", "b: {build: ui, volumes: ['b:/d']}", "", "start_first"},
		{first, "b: {image: other, volumes: ['b:/d']}", "", "start_first"},
		{first, "b: {image: app, volumes: ['a:/d']}", "", "start_first"},
		{first, "b: {image: app}", "", "start_first"},
		{first, "b: {image: app, volumes: ['b:/d'], x-selfware: {schedule: '@daily'}}", "", "start_first"},
	} {
		p := convert(c.keys, c.others, c.top)
		notes := strings.Join(p.DescribePauses(), "\n")
		for _, advice := range []string{"per_child", "start_first"} {
			if count := strings.Count(notes, advice); count > 1 || (count == 1) != (advice == c.want) {
				t.Errorf("%+v: got the notes:\n%s", c, notes)
			}
		}
		if repeated := p.DescribeNewPauses(p.Tree); len(repeated) > 0 {
			t.Errorf("%+v: the next deploy repeats %q", c, repeated)
		}
	}
	alone, joined := convert(first, "", ""), convert(first, "b: {image: app, volumes: ['b:/d']}", "")
	if notes := joined.DescribeNewPauses(alone.Tree); len(notes) != 1 || !strings.HasPrefix(notes[0], "a and b have the same image") {
		t.Errorf("a new twin gets the notes %q", notes)
	}
}

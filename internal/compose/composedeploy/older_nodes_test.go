package composedeploy

import "testing"

func TestAdviceOfVersion07NamesKeysOfCompose(t *testing.T) {
	const pause = "port 80 will pause, because shop/web stops before its new version starts, and requests fail after waiting 40s"
	for _, c := range []struct{ text, want string }{
		{pause + ": to avoid that, give it `replicas: 1` if two of its processes may run at once; next", pause + "; next"},
		{pause + ": to avoid that, give it `update: {parallel: 1}`", pause + ": to avoid that, give it `x-selfware: {update: {parallel: 1}}`"},
		{`add backup: {schedule: "@daily"} to its child`, "add `x-selfware: {backup: {schedule: \"@daily\"}}` to its service"},
		{`add backup: {schedule: "@daily"} to their children`, "add `x-selfware: {backup: {schedule: \"@daily\"}}` to their services"},
	} {
		if got := RewriteAdviceOfOlderNode(c.text); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

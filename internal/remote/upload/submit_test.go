package upload

import (
	"encoding/json/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
)

// The leader receives a file with digests, so its line numbers would mislead the user.
func TestMistakesThatOnlyTheLeaderFinds(t *testing.T) {
	problem := &apitype.Problem{
		Status: http.StatusBadRequest, Code: apitype.CodeBadRequest, Detail: "line 17: unknown key",
		Errors: []apitype.Mistake{{Path: "shop/web", Message: "unknown key", Hint: "remove it", Line: 17}},
	}
	leader := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", problem.ContentType(""))
		w.WriteHeader(problem.Status)
		if err := json.MarshalWrite(w, problem); err != nil {
			t.Error(err)
		}
	}))
	defer leader.Close()
	cl, err := client.New(client.Config{API: leader.URL})
	if err != nil {
		t.Fatal(err)
	}
	d := &Deploy{client: cl, trees: []*treeFile{{File: File{Text: "name: shop"}, uses: []folderUse{{path: "shop/web"}}}}}
	_, err = d.Plans(t.Context())
	if err == nil {
		t.Fatal("the plan succeeded")
	}
	for _, want := range []string{"another version than this command", "shop/web: unknown key", "remove it", "finish the upgrade"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q lacks %q", err, want)
		}
	}
	if strings.Contains(err.Error(), "17") {
		t.Errorf("%q has the leader's line number", err)
	}
}

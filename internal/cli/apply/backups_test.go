package apply

import (
	"net/http"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

func TestApplyWarnsIfItCannotAskForEarlierBackups(t *testing.T) {
	for status, wantWarning := range map[int]bool{http.StatusOK: false, http.StatusInternalServerError: true} {
		server := fakeapi.NewServer(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			w.Write([]byte("{}"))
		})
		defer server.Close()
		cl, err := client.New(client.Config{API: server.URL})
		if err != nil {
			t.Fatal(err)
		}
		var printed strings.Builder
		reportEarlierBackups(cli.NewContext(&cli.App{ErrWriter: &printed}, nil, nil), cl, []string{"shop"}, []string{"backup: {}"})
		if strings.Contains(printed.String(), "selfware-node status") != wantWarning {
			t.Errorf("after the status %d, apply printed %q", status, &printed)
		}
	}
}

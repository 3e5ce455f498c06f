package await

import (
	"errors"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestWaitWithoutLeaderSaysThatTheDeployContinues(t *testing.T) {
	noLeader := &apitype.Problem{Code: apitype.CodeNoLeader, Detail: "the cluster has no leader at the moment; nothing was done. If this persists, look"}
	err := explainLostContact(noLeader, "the deploy of shop continues")
	want := "the deploy of shop continues, but this command cannot follow it: the cluster has no leader at the moment. If this persists, look"
	if !errors.Is(err, noLeader) || !strings.Contains(err.Error(), want) {
		t.Errorf("got %q, want %q", err, want)
	}
	deposed := &apitype.Problem{Code: apitype.CodeUncertain, Detail: "the leader n2 did not answer; send it again (waited 10s)"}
	want = "the deploy of shop continues, but this command cannot follow it: the leader n2 did not answer"
	if err := explainLostContact(deposed, "the deploy of shop continues"); err.Error() != want {
		t.Errorf("got %q, want %q", err, want)
	}
	if err := explainLostContact(errors.New("it was rolled back"), "the deploy of shop continues"); err.Error() != "it was rolled back" {
		t.Errorf("a failed deploy gives %q", err)
	}
}

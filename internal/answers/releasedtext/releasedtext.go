package releasedtext

import (
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/view"
)

// SaysSupervisorGaveUp reports whether the reason of a child says that it is down only because a supervisor has given up.
func SaysSupervisorGaveUp(reason string) bool { return strings.HasPrefix(reason, view.StoppedSince) }

// OmitCheckFirstAdvice removes from the text of an error the advice to check before the request is sent again.
func OmitCheckFirstAdvice(text string) string {
	text, _, _ = strings.Cut(text, "; "+textutil.CheckFirstAdvice)
	return text
}

// OmitNothingWasDone removes from the text of an error the statement that its request had no effect.
func OmitNothingWasDone(text string) string {
	return strings.Replace(text, "; "+textutil.NothingWasDone, "", 1)
}

package textutil

import "strings"

// OutputQuote comes before the quoted output of a program in a reason. Reasons are stored, and the output is hidden from
// viewers by searching for this phrase. So it must never change.
const OutputQuote = ", and wrote "

// CheckFirstAdvice ends the error of a request whose result is unknown.
const CheckFirstAdvice = "it may or may not have been done; check before you send it again"

// OmitCheckFirstAdvice removes CheckFirstAdvice from the error of a request that may safely be sent again.
func OmitCheckFirstAdvice(text string) string {
	text, _, _ = strings.Cut(text, "; "+CheckFirstAdvice)
	return text
}

// NothingWasDone is in the error of a request that had no effect.
const NothingWasDone = "nothing was done"

// SendAgainAdvice is in the error of a request that may safely be repeated.
const SendAgainAdvice = "send it again"

// OmitAdviceToRepeat removes NothingWasDone and SendAgainAdvice from the error of a read, for a command that has made its change already.
func OmitAdviceToRepeat(text string) string {
	return strings.NewReplacer("; "+NothingWasDone, "", "; "+SendAgainAdvice, "").Replace(text)
}

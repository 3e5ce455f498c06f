package textutil

// OutputQuote comes before the quoted output of a program in a reason. Reasons are stored, and the output is hidden from
// viewers by searching for this phrase. So it must never change.
const OutputQuote = ", and wrote "

// CheckFirstAdvice ends the error of a request whose result is unknown. A client that may safely repeat the request
// removes it, also from the answers of older nodes. So it must never change.
const CheckFirstAdvice = "it may or may not have been done; check before you send it again"

// NothingWasDone is in the error of a request that had no effect. A command that has made its change already removes it from
// the error of a later read, also from the answers of older nodes. So it must never change.
const NothingWasDone = "nothing was done"

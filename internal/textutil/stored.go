package textutil

// OutputQuote comes before the quoted output of a program in a reason. Reasons are stored, and the output is hidden from
// viewers by searching for this phrase. So it must never change.
const OutputQuote = ", and wrote "

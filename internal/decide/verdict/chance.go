package verdict

import (
	"math"

	"github.com/selfware/selfware/internal/base/site"
)

// chanceOf returns the probability that updated gets at least its number of all errors, if it is no worse than reference.
// This is Fisher's exact test, which also holds for very few answers.
func chanceOf(updated, reference site.Counts) (sum float64) {
	if updated.ErrorShare() <= reference.ErrorShare() {
		return 1
	}
	all := updated.Plus(reference)
	ways := logBinomial(all.Requests, all.Errors)
	for errors := updated.Errors; errors <= min(all.Errors, updated.Requests); errors++ {
		term := math.Exp(logBinomial(updated.Requests, errors) + logBinomial(reference.Requests, all.Errors-errors) - ways)
		sum += term
		if term <= sum/1e6 {
			break
		}
	}
	return sum
}

func logBinomial(n, k int64) float64 { return logFactorial(n) - logFactorial(k) - logFactorial(n-k) }

func logFactorial(n int64) float64 {
	value, _ := math.Lgamma(float64(n + 1))
	return value
}

// exceedsBy reports whether the share of errors in updated is higher than in reference by more than limit.
func exceedsBy(limit float64, updated, reference site.Counts) bool {
	return updated.ErrorShare() > reference.ErrorShare()+limit
}

// Package sample is what the tests of internal/test/mutation mutate.
package sample

// Sum adds up; a list without anything would need no case of its own.
func Sum(list []int) (sum int, why string) {
	if len(list) == 0 {
		return 0, ""
	}
	i := 0
	for i < len(list) {
		sum += list[i]
		i++
	}
	if sum > 9 {
		why = "it is large"
	}
	return sum, why
}

// Unused is not tested.
func Unused(n int) int {
	n += 2
	return n
}

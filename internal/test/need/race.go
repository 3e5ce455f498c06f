//go:build race

package need

// HasRaceDetector says whether the tests run under the race detector.
const HasRaceDetector = true

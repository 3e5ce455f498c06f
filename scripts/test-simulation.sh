#!/bin/sh
# Runs all tests of the simulation on the runtime that repeats a run exactly, and prints what they
# simulated. It first runs two seeds twice, to check that a run does repeat.
set -e
"${GO:-go}" run ./internal/test/simtest/overlay -seeds 2 -runs 2
"${GO:-go}" run ./internal/test/simtest/overlay -tests . -runs 1

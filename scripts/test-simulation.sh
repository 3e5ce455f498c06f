#!/bin/sh
# Runs all tests of the simulation on the runtime that repeats a run exactly, and prints what they
# simulated. It first runs two seeds twice, to check that a run does repeat.
#
# The tests of cluster and gossip run on that runtime too. raft and memberlist draw their own random
# numbers, so a seed in the test is not enough.
set -e
overlay() { "${GO:-go}" run ./internal/test/simtest/overlay "$@"; }
overlay -seeds 2 -runs 2
overlay -tests . -runs 1
overlay -tests . -runs 1 -package cluster
overlay -tests . -runs 1 -package gossip

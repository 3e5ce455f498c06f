// Package seed chooses the seed of tests that use random input. The seed is fixed, so that the same
// commit gives the same result. SELFWARE_SEED=N sets another seed, and SELFWARE_SEED=fresh draws one,
// as "make soak" does.
package seed

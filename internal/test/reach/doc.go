// Package reach fails a test with random input that has never reached its main assertion. Such a test would pass
// whatever the code does. With -v, each counter prints its count.
package reach

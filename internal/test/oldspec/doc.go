// Package oldspec builds trees with OTP's defaults, as version 0.8 stored them for a file without "edition: 2". Clusters keep
// running such trees, and tests of escalation are shorter with them.
package oldspec

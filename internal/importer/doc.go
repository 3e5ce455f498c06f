// Package importer turns the files of other process managers into tree files: systemd, supervisord,
// Procfile, compose, pm2 and cron.
//
// It guarantees two things, whatever the format:
//
//   - Nothing is lost silently. A file is read into sections of settings, from which a converter takes
//     the settings that it understands. Every remaining setting becomes a comment (section.go).
//   - The result is valid. Each child goes through [spec.Parse], and a value that is refused there
//     becomes a comment with the reason (validate.go).
//
// It reads what the other tool would read with the file: drop-ins, includes, .env, the environment
// and the accounts of this machine. For Compose it also looks at the mounted folders.
// It writes and runs nothing.
//
// [ConvertProject] uses the same converter for a Compose project that is applied directly. Nobody reads comments
// there, so what cannot work is an error (compose_flat.go).
//
// # Faults
//
// A file with a syntax error, or without a program that can run, is an error. A program whose command,
// user or time zone cannot be carried over is left out, because running it without that setting could do
// harm.
package importer

// Package importer turns the files of other process managers into tree files: systemd, supervisord, Procfile, compose, pm2 and
// cron. It keeps the names that releases have exported, and forwards them to internal/importer, which has the code.
package importer

package importer

import (
	"cmp"

	"github.com/selfware/selfware/internal/compose"
)

// This file converts what only an entry of jobs has. Package compose lists the jobs among the services.

// convertTriggers gives a job its schedule. A job without one is started only by run-job.
func (s *composeService) convertTriggers() {
	from, triggers := s.takeSetting("triggers"), s.Settings.Get("triggers")
	if !s.IsJob {
		if from != nil {
			s.c.refuseKey("triggers", triggers, "only a job has this key; move the service to jobs")
		}
		return
	}
	s.dropRestartPolicy()
	s.c.setKey("schedule", manualSchedule, from)
	schedules := listValues(triggers.Get("schedule"))
	switch {
	case len(triggers.Items) == 0:
		s.c.refuseKey("triggers", s.Settings, "the job would never run; add `triggers: {schedule: [CRON]}` or `triggers: {manual: true}`")
	case len(schedules) > 1:
		s.c.refuseKey("triggers.schedule", schedules[1], "a job has only one schedule; for each further one, add a job that extends this job")
	}
	if len(schedules) == 0 {
		return
	}
	first := schedules[0]
	s.c.setKey("schedule", yamlQuote(cmp.Or(first.Text, first.Get("cron").Text)), from)
	if zone := first.Get("timezone").Text; zone != "" {
		s.c.setKey("time_zone", yamlQuote(zone), from)
	}
	if first.Get("concurrency").Text == "queue" {
		s.c.setKey("overlap", "queue", from)
	}
	if first.Get("missed_fires").Text == "skip" {
		s.c.setKey("missed", "skip", from)
	}
}

// dropRestartPolicy removes Compose's policy from a job, because it is for a program that keeps running.
func (s *composeService) dropRestartPolicy() {
	for _, key := range []string{"restart_type", "max_restarts", "on_exhausted"} {
		s.c.setKey(key, "", nil)
	}
}

// refuseDependencyOnJob refuses an entry of depends_on that names a job.
func (s *composeService) refuseDependencyOnJob(on compose.Dependency) {
	s.c.refuseKey(on.From.Key, on.From, "nothing can wait for the job "+toIdentifier(on.Service)+"; "+useMigration)
}

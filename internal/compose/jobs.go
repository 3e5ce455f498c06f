package compose

import (
	"maps"
	"slices"
)

// Jobs and services share their names and most of their keys. So each document's jobs are moved among its services, and are then
// extended, included and merged like them.

// moveJobsToServices returns a document whose key services also has its jobs.
func moveJobsToServices(document *Value) *Value {
	jobs, services := document.Get("jobs"), document.Get("services")
	if jobs.IsMap && len(jobs.Items) > 0 {
		if !services.IsMap {
			services = &Value{Key: services.Key, IsMap: true, File: jobs.File, Line: jobs.Line}
		}
		document = document.withItem(services.withItems(slices.Concat(services.Items, jobs.Items)))
	}
	return document.withoutKey("jobs")
}

// adoptJobs is moveJobsToServices for a document that is merged into the project. It records which names belong to jobs, and
// passes a tag of the key jobs on to each of them.
func (l *loader) adoptJobs(document *Value) *Value {
	jobs := document.Get("jobs")
	if !jobs.IsMap && !jobs.IsNull && jobs.tag != tagReset {
		l.addProblem(jobs.labelWithPosition("jobs"), "it must be a map")
		return document.withoutKey("jobs")
	}
	for _, kind := range []*Value{document.Get("services"), jobs} {
		for _, v := range kind.Items {
			if wasJob, isKnown := l.isJob[v.Key]; isKnown && wasJob != (kind == jobs) {
				l.addProblem(v.labelWithPosition(v.Key), "a job and a service cannot have the same name; remove or rename one")
			}
			l.isJob[v.Key] = kind == jobs
		}
	}
	if jobs.tag == "" {
		return moveJobsToServices(document)
	}
	replaced := &Value{Key: jobs.Key, IsMap: true, File: jobs.File, Line: jobs.Line}
	for _, name := range slices.Sorted(maps.Keys(l.isJob)) {
		job := *jobs.Get(name)
		job.tag = jobs.tag
		if job.IsNull {
			job.tag = tagReset
		}
		if l.isJob[name] && l.countWork(workPerVisit*len(jobs.Items)+workPerValue) {
			replaced.Items = append(replaced.Items, &job)
		}
	}
	return moveJobsToServices(document.withItem(replaced))
}

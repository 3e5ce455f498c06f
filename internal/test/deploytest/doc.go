// Package deploytest searches for faults between the features of Compose deploys. It draws histories of what a team
// does to a project, and plays each on three real nodes in a network namespace, through the command line and HTTP.
// docs/internals/testing.md has the rules, and says how to run it.
//
// A history is a list of steps, such as "commit uploads=named; backup; drain web". Any list is valid: a step that is
// not possible, such as a restore without a backup, does nothing. The steps are:
//
//	project CHOICE...      choose the project; only before the first commit
//	commit CHANGE...       commit, and deploy with --safe; accept listed risks, and repair a failure
//	rollback               return to the previous revision that worked
//	scale to=N             change the number of instances of web
//	secret                 set a new value
//	console                leave a command of exec --new running
//	staging                deploy a second tree, from the backup if there is one; or purge that tree
//	backup                 back up the uploads and the database
//	restore web|db         restore the volume of a service
//	drain web|db           drain the node of a service, and undrain it
//	lose web|db [restore]  kill that node, perhaps follow the advice to restore, and start it again
//	reboot web|db          stop that node with SIGTERM, and start it again
//	restart web|db|all     restart a service, or web, db and the worker
//	stop SERVICE           stop web, db, worker or side; most later steps first start web and db again
//	start                  start all stopped services
//	upgrade [from=N]       upgrade each node, beginning with node N, and turn on the new level
//	upgrade hold           upgrade each node, but keep the level until the next step "upgrade"
//
// The choices of a project are, with the default first:
//
//	site=url|port            web has a URL, or only a published port
//	side=none|works|fails    a service that nothing needs; it may crash at each start
//	health=off|on            web has a health check
//	database=named|folder    db keeps SQLite in a volume of Compose, or in a data folder with tracked files
//	revert=on|off            auto_revert
//
// The changes of a commit are:
//
//	code, setting, db, url           a new image, a variable of the application or the database, another host name
//	back                             return to an older commit
//	uploads=none|named|folder|own    no volume, a volume of Compose, a data folder, a volume in x-selfware
//	track=logo.png|avatars/0.png|2   add a file to the folder of the uploads; 2 is also the name of an upload
//	data=app.db-wal|trade-journal    add the log of a developer's database, or an ordinary file, to the data folder
//	worker=shares|apart              whether the worker mounts the uploads
//	backups=on|off                   whether the uploads have backups
//	replicas=none|1|2|3
//	order=none|start_first|stop_first
//	web=crashes|hangs|errors|slow
//	migration=fails|hangs|slow
//	side=reruns                      also change a side service that fails, so that it fails during the update
//	meanwhile=commit|rollback|scale  what a colleague does during a slow migration
//	meanwhile=loss                   kill the node of a slow migration, and start it again
//
// With the word "late" in a commit or a loss, the team notices an outage only after 90 s. With "fix" in a commit, it
// deploys the correction without first rolling back a halted update.
// With "old" in any step, it uses the previous version's command.
//
// After each step, the application rewrites, empties and deletes files in its volumes, including tracked files.
//
// # Busy machines
//
// Most verdicts rest on the order of events. A slow migration and a console last until the site answers, so a site that
// waits for them stays down for much longer than a slow restart takes, and one generous limit tells the two apart.
package deploytest

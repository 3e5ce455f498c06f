// Package expand replaces $(NAME) in a program that has tree.Program.ExpandEnv. NAME is a variable of
// env, ports or uses. The values of env may refer to each other, and to secrets.
//
// The value of a secret never appears in the expanded program, because the runner stores the commands of
// hooks and health checks with the process. An argument gets a placeholder instead, which [FillSecrets]
// replaces just before the fork.
package expand

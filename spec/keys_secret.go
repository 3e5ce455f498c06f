package spec

import (
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// envValue is the value of an environment variable: a literal text, the name of a secret, a text to encrypt, or the name of
// an encrypted value. At most one field is set.
type envValue struct{ text, secret, encrypt, encrypted string }

var secretTable = table[envValue]{name: "the value", doc: "The value of a secret. Others of the same user can read the environment of a program: prefer `secrets`.",
	entries: []entry[envValue]{secretNameEntry(true)}}

func secretNameEntry(required bool) entry[envValue] {
	return bind(entry[envValue]{name: "secret", required: required, field: "Program.SecretEnv", doc: "Name of the secret. It begins with the name of the tree.", examples: []any{"shop/db"}},
		omitZero(secretKind()), "", func(v *envValue) *string { return &v.secret })
}

// secretEntries returns the keys that give a program secrets as files.
func secretEntries() []entry[draft] {
	return []entry[draft]{
		secretFilesEntry(),
		bind(entry[draft]{name: "on_secret", workerOnly: true, restarts: true, field: "Program.OnSecret", examples: []any{"SIGHUP"},
			doc: "Signal that tells the program that a file of `secrets` has a new value. Without it the program restarts, as after a change of the tree file."},
			omitZero(signalKind("such as SIGHUP or USR1")), "", func(d *draft) *string { return &d.program.OnSecret }),
	}
}

// secretFile is the value of a file in secrets.
type secretFile struct {
	secret string
	tree.FileAccess
}

var secretFileTable = table[secretFile]{name: "secrets", doc: "A file of `secrets` with an owner or a mode of its own. It needs `image`.",
	entries: []entry[secretFile]{
		bind(entry[secretFile]{name: "secret", required: true, field: "Program.Secrets", doc: "Name of the secret. It begins with the name of the tree.", examples: []any{"shop/key"}},
			secretKind(), "", func(f *secretFile) *string { return &f.secret }),
		bind(entry[secretFile]{name: "owner", field: "FileAccess.Owner", doc: "Name or number of the user in the image who owns the file. The default is the user of the program.", examples: []any{"postgres"}},
			omitZero(textKind()), "", func(f *secretFile) *string { return &f.Owner }),
		bind(entry[secretFile]{name: "group", field: "FileAccess.Group", doc: "Name or number of the file's group in the image. The default is the group of the owner.", examples: []any{"ssl-cert"}},
			omitZero(textKind()), "", func(f *secretFile) *string { return &f.Group }),
		bind(entry[secretFile]{name: "mode", field: "FileAccess.Mode", doc: "Permissions of the file, in octal digits. The default is 444.", examples: []any{"400"}},
			fileModeKind(), 0, func(f *secretFile) *int { return &f.Mode }),
	}}

// secretFilesEntry returns the key secrets, which sets Program.Secrets and Container.SecretAccess.
func secretFilesEntry() entry[draft] {
	files := dictKind("a map of files, such as {db: shop/db}", secretFileKind(), func(name string) string {
		if !tree.ValidID(name) {
			return "\"" + textutil.Shorten(name, maxQuoted) + "\" cannot be the name of the file"
		}
		return ""
	})
	return bind(entry[draft]{name: "secrets", workerOnly: true, restarts: true, field: "Program.Secrets", examples: []any{map[string]any{"db": "shop/db"}},
		doc: "Files with secrets, and the name of the secret for each. The program finds them in the folder CREDENTIALS_DIRECTORY, as from systemd; only its user can read them. " +
			"They are in memory (tmpfs), on no disk. Set them with `selfware-node secret set NAME`. With `image`, a file can have an owner and a mode: `{key: {secret: shop/key, mode: 400}}`."},
		files, nil, func(d *draft) *map[string]secretFile { return &d.secretFiles })
}

// secretFileKind accepts the name of a secret, or a map with the keys of secretFileTable.
func secretFileKind() kind[secretFile] {
	name, long := secretKind(), secretFileTable.asKind()
	return kind[secretFile]{
		schema: map[string]any{"anyOf": []any{name.schema, long.schema}},
		read: func(r *reader, n *node) (secretFile, bool) {
			if n.typ == mapValue {
				return long.read(r, n)
			}
			secret, ok := name.read(r, n)
			return secretFile{secret: secret}, ok
		},
		write: func(f secretFile) string {
			if f.FileAccess == (tree.FileAccess{}) {
				return name.write(f.secret)
			}
			return long.write(f)
		},
	}
}

// fileModeKind accepts permissions that let someone read a file.
func fileModeKind() kind[int] {
	k := umaskKind()
	read := k.read
	k.read = func(r *reader, n *node) (int, bool) {
		mode, ok := read(r, n)
		if ok && mode&0o444 == 0 {
			r.addMustBeError(n, "a mode that lets someone read the file", "such as 400")
			return 0, false
		}
		return mode, ok
	}
	return omitZero(k)
}

// resolveSecretFiles splits the key secrets of the worker n into Program.Secrets and Container.SecretAccess.
// secretFilesOf does the reverse.
func resolveSecretFiles(r *reader, n *node, d *draft) {
	_, hasImage := n.get("image")
	for _, name := range slices.Sorted(maps.Keys(d.secretFiles)) {
		file := d.secretFiles[name]
		if d.program.Secrets == nil {
			d.program.Secrets = make(map[string]string)
		}
		d.program.Secrets[name] = file.secret
		switch {
		case file.FileAccess == tree.FileAccess{}:
		case !hasImage:
			r.addError(d.nodeFor("secrets"), "write "+name+": "+file.secret+"; the file then belongs to the program's user, with mode 400",
				"secrets.%s: owner, group and mode are for containers, and %s has no image", name, r.owner)
		case d.container.SecretAccess == nil:
			d.container.SecretAccess = map[string]tree.FileAccess{name: file.FileAccess}
		default:
			d.container.SecretAccess[name] = file.FileAccess
		}
	}
}

func secretFilesOf(p *tree.Program) map[string]secretFile {
	if len(p.Secrets) == 0 {
		return nil
	}
	files := make(map[string]secretFile, len(p.Secrets))
	for name, secret := range p.Secrets { // order-free: a copy
		file := secretFile{secret: secret}
		if p.Container != nil {
			file.FileAccess = p.Container.SecretAccess[name]
		}
		files[name] = file
	}
	return files
}

// secretKind accepts the name of a secret.
func secretKind() kind[string] {
	k := textKind()
	k.schema = map[string]any{"type": "string", "maxLength": tree.MaxSecretName, "pattern": `^[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+)+$`}
	k.read = func(r *reader, n *node) (string, bool) {
		s, ok := readText(r, n)
		if ok && tree.CheckSecret(s) != nil {
			r.addMustBeError(n, "the name of a secret", "begin with the name of the tree, such as shop/db")
			return "", false
		}
		return s, ok
	}
	return k
}

func envKind() kind[map[string]envValue] { return variablesKind(secretTable.asKind()) }

// variablesKind accepts variables whose values are texts, or maps that secret reads.
func variablesKind(secret kind[envValue]) kind[map[string]envValue] {
	text := scalarKind()
	schema := maps.Clone(secret.schema)
	schema["type"] = append(slices.Clone(text.schema["type"].([]any)), "object")
	return dictKind("a map of variables, such as {PORT: 8080}", kind[envValue]{
		schema: schema,
		read: func(r *reader, n *node) (envValue, bool) {
			if n.typ == mapValue {
				return secret.read(r, n)
			}
			s, ok := text.read(r, n)
			return envValue{text: s}, ok
		},
		write: func(v envValue) string {
			if v != (envValue{text: v.text}) {
				return secret.write(v)
			}
			return text.write(v.text)
		},
	}, func(name string) string {
		if name == "" || strings.ContainsAny(name, "=\x00") {
			return "\"" + textutil.Shorten(name, maxQuoted) + "\" cannot be the name of a variable"
		}
		return ""
	})
}

// setEnv splits env into p.Env, p.SecretEnv and p.EncryptEnv. envOf does the reverse.
func setEnv(p *tree.Program, env map[string]envValue) {
	p.Env, p.SecretEnv, p.EncryptEnv = nil, nil, nil
	for name, v := range env { // order-free: each by itself
		into := &p.Env
		value := v.text
		switch {
		case v.secret != "":
			into, value = &p.SecretEnv, v.secret
		case v.encrypted != "":
			into, value = &p.SecretEnv, v.encrypted
		case v.encrypt != "":
			into, value = &p.EncryptEnv, v.encrypt
		}
		if *into == nil {
			*into = make(map[string]string)
		}
		(*into)[name] = value
	}
}

func envOf(p *tree.Program) map[string]envValue {
	env := make(map[string]envValue, len(p.Env)+len(p.SecretEnv))
	for name, text := range p.Env { // order-free: a copy
		env[name] = envValue{text: text}
	}
	for name, secret := range p.SecretEnv { // order-free: a copy
		env[name] = envValue{secret: secret}
		if tree.IsEncryptedName(secret) {
			env[name] = envValue{encrypted: secret}
		}
	}
	for name, text := range p.EncryptEnv { // order-free: a copy
		env[name] = envValue{encrypt: text}
	}
	return env
}

// checkSecrets checks that a program uses only secrets of its own tree, and has on_secret only together
// with secrets.
func (c *checker) checkSecrets(d *draft) {
	p := d.program
	setEnv(&p, d.env)
	for _, key := range []string{"secrets", "env"} {
		at := d.nodeFor(key)
		for _, pair := range at.pairs {
			value, name := pair.value, p.Secrets[pair.key.text]
			if key == "env" {
				name = p.SecretEnv[pair.key.text]
			}
			switch {
			case name == "" || tree.TreeName(name) == c.tree:
			case tree.IsEncryptedName(name):
				c.addError(value, "write {encrypt: VALUE}", "env.%s: only the tree %s can use the encrypted value %q", textutil.Shorten(pair.key.text, maxQuoted), tree.TreeName(name), name)
			default:
				c.addError(value, "write "+c.tree+"/"+name[strings.LastIndexByte(name, '/')+1:], "%s.%s: %q is a secret of tree %s, not of %s",
					key, textutil.Shorten(pair.key.text, maxQuoted), textutil.Shorten(name, maxQuoted), textutil.Shorten(tree.TreeName(name), maxQuoted), c.tree)
			}
		}
	}
	if p.OnSecret != "" && len(p.Secrets) == 0 {
		c.addError(d.nodeFor("on_secret"), "leave it out: a program restarts when a variable changes", "on_secret has no effect without secrets")
	}
}

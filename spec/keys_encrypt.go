package spec

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// Limits of the values that one tree file asks to encrypt. A variable with the same value in several workers counts once.
const (
	maxValuesToEncrypt = 1000
	maxBytesToEncrypt  = 256 << 10
)

var envValueTable = table[envValue]{name: "the value", doc: "A value that the cluster keeps encrypted. Give exactly one of the keys. Others of the same user can read the environment of a program: prefer `secrets`.",
	entries: []entry[envValue]{
		secretNameEntry(false),
		bind(entry[envValue]{name: "encrypt", field: "Program.EncryptEnv", examples: []any{"postgres://shop:PASSWORD@db/shop"},
			doc: "The value itself, in which nothing is expanded. `apply` stores it encrypted. It belongs to the revision, so a rollback restores the previous value."},
			omitZero(scalarKind()), "", func(v *envValue) *string { return &v.encrypt }),
		bind(entry[envValue]{name: "encrypted", field: "Program.SecretEnv", examples: []any{"shop/@k3x7q2mf4a6b"},
			doc: "The random name that takes the place of `encrypt` in the stored file. It can be applied to the same tree while a stored revision has it."},
			omitZero(checkedTextKind("the name of an encrypted value", func(name string) string {
				if !tree.IsEncryptedName(name) {
					return "to give the value itself, write encrypt instead of encrypted"
				}
				return ""
			})), "", func(v *envValue) *string { return &v.encrypted }),
	}}

// workerEnvKind is like envKind, but also accepts encrypt and encrypted.
func workerEnvKind() kind[map[string]envValue] {
	long := envValueTable.asKind()
	read := long.read
	long.schema = maps.Clone(long.schema)
	long.schema["minProperties"], long.schema["maxProperties"] = 1, 1
	long.read = func(r *reader, n *node) (envValue, bool) {
		v, ok := read(r, n)
		switch {
		case ok && len(n.pairs) != 1:
			r.addError(n, "such as {secret: shop/db}", "%s needs exactly one of secret, encrypt and encrypted", r.key)
		case len(v.encrypt) > tree.MaxSecret:
			r.addError(n, "ship it as a file", "%s has %d bytes, and an encrypted value can have %d", r.key, len(v.encrypt), tree.MaxSecret)
		default:
			return v, ok
		}
		return v, false
	}
	return variablesKind(long)
}

// valuesToEncrypt counts the different values of a file.
type valuesToEncrypt struct {
	seen  map[[2]string]bool // variable and value
	bytes int
}

func (v *valuesToEncrypt) exceedLimits() bool {
	return len(v.seen) > maxValuesToEncrypt || v.bytes > maxBytesToEncrypt
}

// countValuesToEncrypt reports the variable with which the file exceeds the limits.
func (c *checker) countValuesToEncrypt(d *draft) {
	all := &c.toEncrypt
	for _, name := range slices.Sorted(maps.Keys(d.env)) {
		value := d.env[name].encrypt
		if value == "" || all.exceedLimits() || all.seen[[2]string{name, value}] {
			continue
		}
		if all.seen == nil {
			all.seen = make(map[[2]string]bool)
		}
		all.seen[[2]string{name, value}] = true
		all.bytes += len(value)
		if all.exceedLimits() {
			c.addError(d.nodeFor("env"), "use secrets or files for some of them", "with env.%s, the tree has more than %d encrypted values, or more than %d KiB of them",
				textutil.Shorten(name, maxQuoted), maxValuesToEncrypt, maxBytesToEncrypt>>10)
		}
	}
}

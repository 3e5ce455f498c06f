package keys

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base32"
	"errors"
	"fmt"
	"strings"
)

const (
	recoveryPrefix = "swr1-"
	recoverySum    = 3 // bytes of checksum: with them the code fills its last letter
	recoveryGroup  = 4 // letters between dashes
)

var (
	recoveryCoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
	// readAs undoes what people do to a code on paper. The alphabet lacks the digits 0, 1 and 8.
	readAs = strings.NewReplacer("-", "", "0", "o", "1", "l", "8", "b")
)

// NewRecovery makes a recovery code, and the public key (SPKI, DER) for StateKey.EnvelopeFor. Nobody
// but the holder of the code can open that envelope.
func NewRecovery() (code string, public []byte) {
	k, err := NewNodeKey()
	var raw []byte
	if err == nil {
		raw, err = k.private.Bytes()
	}
	if err != nil {
		panic(fmt.Sprintf("cannot make a recovery code: %v", err)) // there is no input that could be wrong
	}
	var b strings.Builder
	for i, letter := range recoveryCoding.EncodeToString(append(raw, checksum(raw)...)) {
		if i > 0 && i%recoveryGroup == 0 {
			b.WriteByte('-')
		}
		b.WriteRune(letter)
	}
	return recoveryPrefix + b.String(), k.public
}

// OpenRecovery returns the state key from the envelope for a recovery code. Case, dashes and space in
// the code do not matter.
func OpenRecovery(code string, envelope []byte) (StateKey, error) {
	word := strings.ToLower(strings.Join(strings.Fields(code), ""))
	letters, ok := strings.CutPrefix(word, recoveryPrefix)
	if !ok {
		return nil, fmt.Errorf("not a recovery code: it must begin with %q", recoveryPrefix)
	}
	raw, err := recoveryCoding.DecodeString(readAs.Replace(letters))
	n := len(raw) - recoverySum
	if err != nil || n < 1 || subtle.ConstantTimeCompare(checksum(raw[:n]), raw[n:]) != 1 {
		return nil, errors.New("the recovery code has a typing error, or is not complete")
	}
	private, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), raw[:n])
	if err != nil {
		return nil, errors.New("not a recovery code, although its checksum is right")
	}
	key, err := open(private, envelope)
	if err != nil {
		return nil, errors.New("this recovery code is for another key: that of another cluster, or of another time")
	}
	return key, nil
}

func checksum(raw []byte) []byte {
	sum := sha256.Sum256(raw)
	return sum[:recoverySum]
}

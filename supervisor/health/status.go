package health

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
)

// Kind is the kind of a HealthStatus.
type Kind int

// The zero Kind is KindHealthy.
const (
	KindHealthy Kind = iota
	KindDegraded
	KindUnhealthy
)

var kindNames = [...]string{"Healthy", "Degraded", "Unhealthy"}

// String returns the name as in JSON.
func (k Kind) String() string {
	if k < 0 || int(k) >= len(kindNames) {
		return fmt.Sprintf("Kind(%d)", int(k))
	}
	return kindNames[k]
}

// Severity says how bad it is that something is Unhealthy.
type Severity string

const (
	// Warning is only recorded.
	Warning Severity = "Warning"
	// Critical counts as a crash.
	Critical Severity = "Critical"
	// Fatal cannot be repaired by a restart, so it is escalated at once.
	Fatal Severity = "Fatal"
)

// ParseSeverity reads the name of a severity, in upper or lower case.
func ParseSeverity(name string) (Severity, error) {
	for _, s := range []Severity{Warning, Critical, Fatal} {
		if strings.EqualFold(name, string(s)) {
			return s, nil
		}
	}
	return "", fmt.Errorf("cannot use severity %q: it is none of Warning, Critical and Fatal", name)
}

// HealthStatus is one of Healthy, Degraded{reason} and Unhealthy{reason, severity}. This is its
// JSON: "Healthy", {"Degraded":{"reason":"slow"}},
// {"Unhealthy":{"reason":"gone","severity":"Critical"}}.
type HealthStatus struct {
	Kind     Kind
	Reason   string   // for Degraded and Unhealthy
	Severity Severity // for Unhealthy
}

// Healthy returns the status of something that works.
func Healthy() HealthStatus { return HealthStatus{} }

// Degraded returns the status of something that works, but not well.
func Degraded(reason string) HealthStatus {
	return HealthStatus{Kind: KindDegraded, Reason: reason}
}

// Unhealthy returns the status of something that does not work.
func Unhealthy(reason string, s Severity) HealthStatus {
	return HealthStatus{Kind: KindUnhealthy, Reason: reason, Severity: s}
}

// IsHealthy reports whether the status is Healthy.
func (s HealthStatus) IsHealthy() bool { return s.Kind == KindHealthy }

// Worst returns the worst of the statuses, or the first of several that are equally bad. From best to worst, the order
// is Healthy, Degraded, and Unhealthy with Warning, Critical and Fatal. Without any status, the result is Healthy.
func Worst(statuses ...HealthStatus) HealthStatus {
	worst := Healthy()
	for _, s := range statuses {
		if s.rank() > worst.rank() {
			worst = s
		}
	}
	return worst
}

// statusRank says how bad a status is.
type statusRank int

const (
	rankHealthy statusRank = iota
	rankDegraded
	rankWarning
	rankCritical
	rankFatal
)

// rank returns how bad s is. As in a monitor, an Unhealthy status without a severity is Critical.
func (s HealthStatus) rank() statusRank {
	switch {
	case s.Kind == KindHealthy:
		return rankHealthy
	case s.Kind == KindDegraded:
		return rankDegraded
	case strings.EqualFold(string(s.Severity), string(Warning)): // Config.Validate accepts any case
		return rankWarning
	case strings.EqualFold(string(s.Severity), string(Fatal)):
		return rankFatal
	}
	return rankCritical
}

// String returns the status as one line.
func (s HealthStatus) String() string {
	switch s.Kind {
	case KindHealthy:
		return s.Kind.String()
	case KindUnhealthy:
		return fmt.Sprintf("%s (%s): %s", s.Kind, s.Severity, s.Reason)
	}
	return fmt.Sprintf("%s: %s", s.Kind, s.Reason)
}

// The fields of the JSON form. They are pointers, so that missing fields can be detected.
type (
	degradedJSON struct {
		Reason *string `json:"reason"`
	}
	unhealthyJSON struct {
		Reason   *string   `json:"reason"`
		Severity *Severity `json:"severity"`
	}
)

// MarshalJSON writes the form shown in the comment of the type.
func (s HealthStatus) MarshalJSON() ([]byte, error) {
	switch s.Kind {
	case KindHealthy:
		return json.Marshal(s.Kind.String())
	case KindDegraded:
		return json.Marshal(map[string]degradedJSON{s.Kind.String(): {&s.Reason}})
	case KindUnhealthy:
		if _, err := ParseSeverity(string(s.Severity)); err != nil {
			return nil, err
		}
		return json.Marshal(map[string]unhealthyJSON{s.Kind.String(): {&s.Reason, &s.Severity}})
	}
	return nil, fmt.Errorf("cannot write a health status of %v", s.Kind)
}

// UnmarshalJSON reads only what MarshalJSON writes.
func (s *HealthStatus) UnmarshalJSON(text []byte) error {
	var name string
	if json.Unmarshal(text, &name) == nil {
		if name != KindHealthy.String() {
			return fmt.Errorf("cannot read health status %q", name)
		}
		*s = Healthy()
		return nil
	}
	var tagged struct {
		Degraded  *degradedJSON
		Unhealthy *unhealthyJSON
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&tagged); err != nil {
		return fmt.Errorf("cannot read a health status: %w", err)
	}
	switch u := tagged.Unhealthy; {
	case tagged.Degraded != nil && u == nil && tagged.Degraded.Reason != nil:
		*s = Degraded(*tagged.Degraded.Reason)
		return nil
	case u != nil && tagged.Degraded == nil && u.Reason != nil && u.Severity != nil:
		severity, err := ParseSeverity(string(*u.Severity))
		*s = Unhealthy(*u.Reason, severity)
		return err
	}
	return fmt.Errorf("cannot read a health status of %s", truncateToOneLine(string(text)))
}

// maxQuotedBytes is the maximum number of bytes of outside text that a reason quotes.
const maxQuotedBytes = 256

// truncateToOneLine prepares outside text for use in a reason: one line of valid UTF-8, cut after
// maxQuotedBytes.
func truncateToOneLine(text string) string {
	cut := len(text) > maxQuotedBytes
	if cut {
		text = text[:maxQuotedBytes]
	}
	text = strings.Join(strings.Fields(strings.ToValidUTF8(text, "")), " ")
	if cut {
		text += "..."
	}
	return text
}

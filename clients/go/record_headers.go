package malote

import (
	"encoding/json"
	"maps"
)

const recordHeadersMember = "maloterecordheaders"

// RecordHeaders adds headers to the Kafka record under their exact names, such as tenant-id. The database refuses a
// reserved name.
func RecordHeaders(headers map[string]string) PublishOption {
	return func(p *publication) {
		if p.recordHeaders == nil {
			p.recordHeaders = map[string]string{}
		}
		maps.Copy(p.recordHeaders, headers)
	}
}

// RecordHeaders returns a copy of the Kafka record's own headers. Events that the handler publishes do not inherit them.
func (m Metadata) RecordHeaders() map[string]string {
	return readRecordHeaders(m.member(recordHeadersMember))
}

// readRecordHeaders ignores whatever is malformed.
func readRecordHeaders(text string) map[string]string {
	var members map[string]any
	_ = json.Unmarshal([]byte(text), &members)
	headers := make(map[string]string, len(members))
	for name, member := range members {
		if value, ok := member.(string); ok {
			headers[name] = value
		}
	}
	return headers
}

package malote

import (
	"cmp"
	"encoding/json"

	"malote.invalid/malote/internal/payload"
)

// Bytes makes an event whose payload malote does not parse, such as Avro or Protobuf. Embed it as the only field:
//
//	type Scanned struct{ malote.Bytes }
//
//	func (Scanned) MessageType() string { return "parcel.scanned.v1" }
//
// The type's schema is empty, and it cannot be a saga's command, reply or signal.
type Bytes struct {
	// Key is the ordering key.
	Key  string
	Data []byte
	// ContentType is a media type, such as application/x-protobuf. An event that was sent without one has application/json.
	ContentType string
}

// MessageKey returns b.Key.
func (b Bytes) MessageKey() string { return b.Key }

func (b Bytes) bytes() Bytes          { return b }
func (b *Bytes) setBytes(value Bytes) { *b = value }

type bytesMessage interface{ bytes() Bytes }
type bytesReceiver interface{ setBytes(Bytes) }

const onlyEvents = "%T embeds Bytes, but commands, replies and a saga's messages must be JSON"

func requireJSON(messages ...any) {
	for _, message := range messages {
		_, isBytes := message.(bytesMessage)
		require(!isBytes, onlyEvents, message)
	}
}

// decode sets a message to the event's payload, or rejects the event.
func (e *cloudEvent) decode(codec *payload.Codec, into any) error {
	if receiver, ok := into.(bytesReceiver); ok {
		b, err := e.asBytes()
		receiver.setBytes(b)
		return err
	}
	if e.Binary != nil && !json.Valid(e.Binary) { // JSON with a wrong content type is read
		return Reject("the payload is not JSON; to receive its bytes, embed malote.Bytes in the message's type")
	}
	if err := codec.Decode(e.payload(), into); err != nil {
		return Reject("invalid payload: " + err.Error())
	}
	return nil
}

func (e *cloudEvent) asBytes() (Bytes, error) {
	if e.Data != nil {
		return Bytes{}, Reject("the sidecar did not send the payload as bytes; update its declaration file")
	}
	return Bytes{e.Key, e.Binary, cmp.Or(e.ContentType, "application/json")}, nil
}

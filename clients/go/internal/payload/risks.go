package payload

import (
	"bytes"
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
)

const (
	opaque   = "has no exported fields, so its content is lost; export them, or use a string"
	promoted = "embeds a type whose encoding drops the other fields; give the embedded field a name"
)

// Risks describes the parts of the type that may not read back.
func (c *Codec) Risks() []string { return c.risks("", nil) }

func (c *Codec) risks(path string, outer []*Codec) (risks []string) {
	if slices.Contains(outer, c) {
		return nil
	}
	outer = append(outer, c)
	if risk := c.risk(); risk != "" && (risk != opaque || path != "") {
		risks = append(risks, describe(path, risk))
	}
	if c.kind == "pointer" {
		risks = append(risks, c.elem.risks(path, outer)...)
	} else if c.elem != nil {
		risks = append(risks, c.elem.risks(path+"[]", outer)...)
	}
	for _, f := range c.fields {
		risks = append(risks, f.codec.risks(path+"."+f.name, outer)...)
	}
	return risks
}

func (c *Codec) risk() string {
	switch t := c.goType; {
	case t.Kind() == reflect.Interface && t.NumMethod() > 0:
		return "is an interface with methods, which cannot be decoded; use a concrete type"
	case c.isOwn && isWriteOnly(t), c.kind == "map" && isWriteOnly(t.Key()):
		return "has its own encoding, but no decoding; add UnmarshalJSON or UnmarshalText"
	case c.isOwn && len(besideEncoder(t)) > 0:
		return promoted
	case c.kind == "map" && encodes(reflect.PointerTo(t.Elem())) && !encodes(t.Elem()):
		return "has values whose encoding needs a pointer; use a map of pointers"
	case c.isOpaque():
		return opaque
	case c.kind == "object":
		for _, f := range reflect.VisibleFields(t) {
			switch tag := f.Tag.Get("json"); {
			case f.IsExported() || tag == "-":
			case f.Anonymous && f.Type.Kind() == reflect.Pointer:
				return "embeds a pointer to the unexported " + f.Name + ", which cannot be decoded; embed its value"
			case !f.Anonymous && tag != "":
				return "omits the field " + f.Name + " despite its tag; export it"
			}
		}
	}
	return ""
}

func encodes(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[json.Marshaler]()) || t.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// isWriteOnly is no reason to refuse a value, because its consumers may have another type for it.
func isWriteOnly(t reflect.Type) bool {
	return (encodes(t) || encodes(reflect.PointerTo(t))) && !implements[json.Unmarshaler](t) && !implements[encoding.TextUnmarshaler](t)
}

func (c *Codec) isOpaque() bool {
	return c.kind == "object" && len(c.fields) == 0 && c.goType.Size() > 0 &&
		!slices.ContainsFunc(reflect.VisibleFields(c.goType), reflect.StructField.IsExported)
}

// besideEncoder returns the other fields of a struct that is encoded as one of its embedded fields, such as a time.Time.
func besideEncoder(t reflect.Type) (others []int) {
	if t.Kind() != reflect.Struct {
		return nil
	}
	var embedded reflect.Type
	for i := range t.NumField() {
		if f := t.Field(i); f.Anonymous && encodes(reflect.PointerTo(f.Type)) {
			embedded = f.Type
		} else if f.IsExported() && f.Tag.Get("json") != "-" {
			others = append(others, i)
		}
	}
	if embedded == nil || others == nil {
		return nil
	}
	if zero := zeroJSON(t); zero == nil || !bytes.Equal(zero, zeroJSON(embedded)) {
		return nil
	}
	return others
}

func zeroJSON(t reflect.Type) []byte {
	defer func() { _ = recover() }() // a marshaler need not expect a zero value
	data, _ := json.Marshal(reflect.New(t).Interface())
	return data
}

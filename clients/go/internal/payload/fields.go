package payload

import (
	"encoding"
	"reflect"
	"slices"
)

// A Field describes a struct's field to a saga.
type Field struct {
	Name       string
	Kind       string // a JSON Schema type, or "any"
	IsOptional bool   // it may be absent or null
	IsNullable bool   // its Go type can hold null
	NeedsNull  bool   // encoding/json writes null for it, instead of omitting it
}

// Fields returns the fields of a struct. It returns false for any other type, and for one with its own encoding.
func (c *Codec) Fields() (fields []Field, ok bool) {
	for _, f := range c.fields {
		needsNull := !f.omittable && f.codec.holdsNull()
		fields = append(fields, Field{f.name, f.codec.jsonType(), f.omittable || needsNull, f.codec.holdsNull(), needsNull})
	}
	return fields, c.kind == "object"
}

// HasNestedFields reports whether a field of the struct leads to a struct with fields, or with its own encoding.
func (c *Codec) HasNestedFields() bool {
	return slices.ContainsFunc(c.fields, func(f field) bool {
		var seen []*Codec
		inner := f.codec
		for inner.elem != nil && !slices.Contains(seen, inner) {
			seen, inner = append(seen, inner), inner.elem
		}
		isOpaqueStruct := inner.kind == "" && inner.goType.Kind() == reflect.Struct
		return len(inner.fields) > 0 || isOpaqueStruct
	})
}

func (c *Codec) jsonType() string {
	switch c.kind {
	case "pointer":
		return c.elem.jsonType()
	case "map":
		return "object"
	case "":
		return "any"
	}
	return c.kind
}

// OmitsZero reports whether that path leads to a boolean, number or string whose field omits its zero value.
func (c *Codec) OmitsZero(path []string) bool {
	switch {
	case len(path) == 0 || c.isOwn:
		return false
	case c.kind == "pointer":
		return c.elem.OmitsZero(path)
	case c.elem != nil:
		return c.elem.OmitsZero(path[1:])
	}
	for _, f := range c.fields {
		if f.name == path[0] {
			isScalar := !f.codec.isOwn && slices.Contains([]string{"boolean", "integer", "number", "string"}, f.codec.kind)
			return f.omittable && isScalar || f.codec.OmitsZero(path[1:])
		}
	}
	return false
}

// Parts describes the collection at that path: whether it is an "array" or an "object", and the type of its items or
// keys. The kind is "any" if the type does not tell, and "" if there is no collection.
func (c *Codec) Parts(path []string) (kind string, part reflect.Type) {
	switch {
	case c.kind == "":
		return "any", nil
	case c.kind == "pointer":
		return c.elem.Parts(path)
	case len(path) > 0 && c.elem != nil:
		return c.elem.Parts(path[1:])
	case len(path) > 0:
		if i := slices.IndexFunc(c.fields, func(f field) bool { return f.name == path[0] }); i >= 0 {
			return c.fields[i].codec.Parts(path[1:])
		}
	case c.kind == "array":
		return "array", c.goType.Elem()
	case c.kind == "map" && (c.goType.Key().Kind() == reflect.String || implements[encoding.TextUnmarshaler](c.goType.Key())):
		return "object", c.goType.Key()
	case c.kind == "map" || c.kind == "object":
		return "object", reflect.TypeFor[string]()
	}
	return "", nil
}

package payload

import "reflect"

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

// OmittedZero returns the zero value of the boolean, number or string at that path, if its field omits that value.
// Otherwise it returns nil.
func (c *Codec) OmittedZero(path []string) any {
	switch {
	case len(path) == 0 || c.isOwn:
		return nil
	case c.kind == "pointer":
		return c.elem.OmittedZero(path)
	case c.elem != nil:
		return c.elem.OmittedZero(path[1:])
	}
	for _, f := range c.fields {
		if f.name != path[0] {
			continue
		}
		if len(path) > 1 || !f.omittable || f.codec.isOwn {
			return f.codec.OmittedZero(path[1:])
		}
		if f.codec.kind == "string" && f.codec.goType.Kind() != reflect.String {
			return nil // the option "string" gives it another text
		}
		return map[string]any{"boolean": false, "integer": 0.0, "number": 0.0, "string": ""}[f.codec.kind]
	}
	return nil
}

// Package payload derives a type's JSON Schema and its validation from one description, so that they agree.
package payload

import (
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"
)

// A Codec describes the JSON that encoding/json uses for a type.
type Codec struct {
	goType reflect.Type
	kind   string // a JSON Schema type, "pointer", "map", or "" for any value
	format string
	isOwn  bool // the type has its own encoding
	elem   *Codec
	fields []field
}

type field struct {
	name      string
	codec     *Codec
	depth     int
	omittable bool
	index     []int
	options   []string
}

// A Direction selects the payloads that a schema describes: those that Decode accepts, or that Encode returns.
type Direction int

// The directions.
const (
	Read Direction = iota
	Written
)

func (f field) isRequired(direction Direction) bool {
	return !f.omittable && (direction == Written || f.codec.kind != "pointer")
}

var codecs sync.Map

// For fails if JSON cannot represent t.
func For(t reflect.Type) (*Codec, error) {
	if codec, ok := codecs.Load(t); ok {
		return codec.(*Codec), nil
	}
	b := builder{seen: map[reflect.Type]*Codec{}}
	codec := b.build(t)
	if b.err == nil {
		codecs.Store(t, codec)
	}
	return codec, b.err
}

type builder struct {
	seen map[reflect.Type]*Codec
	err  error
}

func implements[I any](t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[I]())
}

func (b *builder) build(t reflect.Type) *Codec {
	if c := b.seen[t]; c != nil {
		return c
	}
	c := &Codec{goType: t}
	b.seen[t] = c
	switch kind, zero := t.Kind(), reflect.Zero(t); {
	case kind == reflect.Pointer:
		c.kind, c.elem = "pointer", b.build(t.Elem())
	case kind == reflect.Interface:
	case t == reflect.TypeFor[time.Time]():
		c.kind, c.format, c.isOwn = "string", "date-time", true
	case implements[json.Marshaler](t) || implements[json.Unmarshaler](t):
		c.isOwn = true
	case implements[encoding.TextMarshaler](t) || implements[encoding.TextUnmarshaler](t),
		kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8 && !b.build(t.Elem()).isOwn:
		c.kind, c.isOwn = "string", true
	case zero.CanFloat() || t == reflect.TypeFor[json.Number]():
		c.kind = "number"
	case zero.CanInt():
		c.kind, c.format = "integer", fmt.Sprint("int", t.Bits())
	case zero.CanUint():
		c.kind, c.format = "integer", fmt.Sprint("uint", t.Bits())
	case kind == reflect.String:
		c.kind = "string"
	case kind == reflect.Bool:
		c.kind = "boolean"
	case kind == reflect.Slice || kind == reflect.Array:
		c.kind, c.elem = "array", b.build(t.Elem())
	case kind == reflect.Map:
		c.kind, c.elem = "map", b.build(t.Elem())
	case kind == reflect.Struct:
		c.kind, c.fields = "object", b.visible(b.fields([]reflect.Type{t}, nil, false))
	default:
		b.err = fmt.Errorf("JSON cannot represent %v", t)
	}
	return c
}

// fields lists those of the last struct, which is embedded in the ones before it.
func (b *builder) fields(structs []reflect.Type, outer []int, omittable bool) (fields []field) {
	t := structs[len(structs)-1]
	for i := range t.NumField() {
		f, index := t.Field(i), append(slices.Clip(outer), i)
		tag, target := strings.Split(f.Tag.Get("json"), ","), f.Type
		if target.Kind() == reflect.Pointer {
			target = target.Elem()
		}
		has := func(option string) bool { return slices.Contains(tag[1:], option) }
		switch isEmbedded := f.Anonymous && target.Kind() == reflect.Struct; {
		case f.Tag.Get("json") == "-" || !f.IsExported() && !isEmbedded:
		case !isEmbedded || tag[0] != "":
			codec := b.build(f.Type)
			if has("string") {
				codec = codec.quoted()
			}
			fields = append(fields, field{cmp.Or(tag[0], f.Name), codec, len(structs), omittable || has("omitempty") || has("omitzero"), index, tag[1:]})
		case !slices.Contains(structs, target):
			fields = append(fields, b.fields(append(structs, target), index, omittable || target != f.Type)...)
		}
	}
	return fields
}

// visible keeps the outermost field of each name. encoding/json would silently drop an ambiguous one.
func (b *builder) visible(fields []field) (kept []field) {
	slices.SortStableFunc(fields, func(x, y field) int { return x.depth - y.depth })
	for _, f := range fields {
		if i := slices.IndexFunc(kept, func(outer field) bool { return outer.name == f.name }); i < 0 {
			kept = append(kept, f)
		} else if kept[i].depth == f.depth {
			b.err = fmt.Errorf("two fields have the name %q", f.name)
		}
	}
	return kept
}

// quoted applies the tag option "string".
func (c *Codec) quoted() *Codec {
	switch c.kind {
	case "pointer":
		return &Codec{goType: c.goType, kind: c.kind, elem: c.elem.quoted()}
	case "integer", "number", "boolean":
		return &Codec{goType: c.goType, kind: "string"}
	}
	return c
}

// Schema allows added fields. Where a type contains itself, it allows any value.
func (c *Codec) Schema(direction Direction) map[string]any {
	return c.schema(direction, nil, func(*Codec) map[string]any { return map[string]any{} })
}

// RecursiveSchema is Schema(Read), but with a reference where a type contains itself.
func (c *Codec) RecursiveSchema() map[string]any {
	var recursive []*Codec
	refer := func(c *Codec) map[string]any {
		if !slices.Contains(recursive, c) {
			recursive = append(recursive, c)
		}
		return map[string]any{"$ref": fmt.Sprint("#/$defs/type", slices.Index(recursive, c))}
	}
	root, definitions := c.schema(Read, nil, refer), map[string]any{}
	for i := 0; i < len(recursive); i++ { // a definition may add others
		definitions[fmt.Sprint("type", i)] = recursive[i].schema(Read, nil, refer)
		root["$defs"] = definitions
	}
	return root
}

func (c *Codec) schema(direction Direction, outer []*Codec, refer func(*Codec) map[string]any) map[string]any {
	if c.kind == "" {
		return map[string]any{}
	}
	if slices.Contains(outer, c) {
		return refer(c)
	}
	outer = append(outer, c)
	schema := map[string]any{"type": c.kind}
	if c.format != "" {
		schema["format"] = c.format
	}
	switch c.kind {
	case "pointer":
		return nullable(c.elem.schema(direction, outer, refer))
	case "map":
		schema["type"], schema["additionalProperties"] = "object", c.elem.schema(direction, outer, refer)
	case "array":
		schema["items"] = c.elem.schema(direction, outer, refer)
		if c.goType.Kind() == reflect.Array {
			schema["minItems"], schema["maxItems"] = c.goType.Len(), c.goType.Len()
		}
	case "object":
		properties, required := map[string]any{}, []string{}
		for _, f := range c.fields {
			property := f.codec.schema(direction, outer, refer)
			if f.isRequired(direction) {
				required = append(required, f.name)
			} else if direction == Read {
				property = nullable(property)
			} else if f.codec.kind == "pointer" && f.depth == 1 {
				property = f.codec.elem.schema(direction, outer, refer) // nil is omitted
			}
			properties[f.name] = property
		}
		schema["properties"], schema["required"] = properties, required
	}
	return schema
}

func nullable(schema map[string]any) map[string]any {
	if kind, ok := schema["type"].(string); ok {
		schema["type"] = []string{kind, "null"}
	}
	return schema
}

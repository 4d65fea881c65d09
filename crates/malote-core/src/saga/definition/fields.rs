//! Lists the field names of a type, for operators who write its JSON by hand.

use serde::{
    Deserialize, Deserializer,
    de::{Error as _, Visitor, value::Error},
    forward_to_deserialize_any,
};

/// A struct's field names as serde reads them. Empty for other types, and if a field is flattened.
pub(in crate::saga) fn of<'de, T: Deserialize<'de>>() -> &'static [&'static str] {
    let mut fields = Fields(&[]);
    // this always fails, but a struct passes its field names first
    let _ = T::deserialize(&mut fields);
    fields.0
}

struct Fields(&'static [&'static str]);

impl<'de> Deserializer<'de> for &mut Fields {
    type Error = Error;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        _: V,
    ) -> Result<V::Value, Error> {
        self.0 = fields;
        Err(Error::custom("asked"))
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(Error::custom("no struct"))
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option unit unit_struct seq tuple
        tuple_struct map enum identifier ignored_any
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn fields_are_known_by_the_names_that_json_has() {
        #[derive(serde::Deserialize)]
        #[allow(dead_code)]
        struct Paid {
            order: String,
            #[serde(rename = "amountCents")]
            amount: Option<u64>,
        }
        #[derive(serde::Deserialize)]
        #[allow(dead_code)]
        struct Wrapped(Paid);
        for fields in [super::of::<Paid>(), super::of::<Wrapped>()] {
            assert_eq!(fields, ["order", "amountCents"]);
        }
        assert!(super::of::<Vec<Paid>>().is_empty() && super::of::<()>().is_empty());
    }
}

//! Text that people send and others read.

use regex_syntax::hir::{Class, ClassUnicode, HirKind};
use std::sync::LazyLock;

static IGNORABLE: LazyLock<Property> = LazyLock::new(|| Property::named("Default_Ignorable_Code_Point"));
static JOINER: LazyLock<Property> = LazyLock::new(|| Property::named("Join_Control"));
static SELECTOR: LazyLock<Property> = LazyLock::new(|| Property::named("Variation_Selector"));

/// The characters that have a Unicode property. The tables are those of `regex-syntax`, which logging needs anyway.
struct Property(ClassUnicode);

impl Property {
    fn named(name: &str) -> Self {
        match regex_syntax::parse(&format!(r"\p{{{name}}}")).map(|hir| hir.into_kind()) {
            Ok(HirKind::Class(Class::Unicode(class))) => Self(class),
            _ => unreachable!("{name} is a Unicode property"),
        }
    }

    fn has(&self, c: char) -> bool {
        self.0.iter().any(|range| (range.start()..=range.end()).contains(&c))
    }
}

/// The first invisible character, as `U+202E`: a control, direction or zero-width character. With them two names can look
/// the same, or a line of a log can be forged.
///
/// A joiner or a variation selector is part of how a name is written where it follows a character that it shapes, as
/// in Persian, Hindi and emoji.
pub fn first_invisible(text: &str) -> Option<String> {
    let mut before = ' ';
    let is_refused = |c: &char| {
        let before = std::mem::replace(&mut before, *c);
        // Latin, Greek and Cyrillic letters look the same with one behind them
        let is_shaped = before >= '\u{590}' && !is_invisible(before);
        let shapes = match JOINER.has(*c) {
            true => is_shaped || SELECTOR.has(before),
            false => is_shaped && SELECTOR.has(*c),
        };
        is_invisible(*c) && !shapes
    };
    text.chars().find(is_refused).map(|c| format!("U+{:04X}", u32::from(c)))
}

fn is_invisible(c: char) -> bool {
    let is_mark = matches!(c, '\u{2028}' | '\u{2029}' | '\u{fff9}'..='\u{fffb}'); // of lines, and of notes between them
    c.is_control() || is_mark || IGNORABLE.has(c)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_written_as_their_scripts_have_them() {
        for fine in ["علی\u{200c}رضا", "क्\u{200d}ष", "👩\u{200d}🚀", "❤\u{fe0f}\u{200d}🔥", "Ana Müller", "王小明"]
        {
            assert_eq!(first_invisible(fine), None, "{fine}");
        }
        for (bad, code) in [
            ("al\u{200c}ice", "U+200C"),
            ("\u{200d}علی", "U+200D"),
            ("علی\u{200c}\u{200c}رضا", "U+200C"),
            ("a\u{fe0f}", "U+FE0F"),
            ("علی\u{202e}", "U+202E"),
            ("a\u{2028}b", "U+2028"),
            ("\u{3164}", "U+3164"),
        ] {
            assert_eq!(first_invisible(bad).as_deref(), Some(code), "{bad:?}");
        }
    }
}

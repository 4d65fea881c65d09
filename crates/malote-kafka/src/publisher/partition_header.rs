//! Reads the partition that a record header names, such as `kafka_replyPartition`.

use malote_core::{Envelope, wire};

/// The error says why the header names none of the topic's `count` partitions.
pub(super) fn partition(event: &Envelope, name: &str, count: u32) -> Result<i32, String> {
    let mut number = None;
    wire::header_bytes(event, |header, value| {
        if header == name {
            number = parse(value);
        }
    });
    let number =
        number.ok_or_else(|| format!("its record header {name} is missing, or is not the number of a partition"))?;
    match u32::try_from(number) {
        Ok(partition) if partition < count => Ok(number),
        _ => Err(format!("its header {name} names none of the {count} partitions of {}", event.topic)),
    }
}

/// NestJS writes a decimal number, and Spring Kafka four bytes. Those begin with a zero for any real partition.
fn parse(value: &[u8]) -> Option<i32> {
    match value {
        [0, ..] => Some(i32::from_be_bytes(value.try_into().ok()?)),
        _ => str::from_utf8(value).ok()?.parse().ok(),
    }
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn a_partition_is_read_in_either_form() {
        for number in 0..=i32::from(u16::MAX) {
            assert_eq!([parse(number.to_string().as_bytes()), parse(&number.to_be_bytes())], [Some(number); 2]);
        }
        for value in [&b""[..], b"one", b"1.0", b"\0", b"\0\0\0\0\x01", b"\xff"] {
            assert_eq!(parse(value), None, "{value:?}");
        }
    }
}

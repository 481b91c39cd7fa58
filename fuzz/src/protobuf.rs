//! Writes protobuf fields, for the seeds of records whose types are private.

pub(crate) fn number(tag: u8, value: u64) -> Vec<u8> {
    [varint(u64::from(tag) << 3), varint(value)].concat()
}

pub(crate) fn field(tag: u8, value: impl AsRef<[u8]>) -> Vec<u8> {
    [varint(u64::from(tag) << 3 | 2), delimited(value)].concat()
}

/// Puts the length before `value`.
pub(crate) fn delimited(value: impl AsRef<[u8]>) -> Vec<u8> {
    [&varint(value.as_ref().len() as u64), value.as_ref()].concat()
}

fn varint(value: u64) -> Vec<u8> {
    match value >> 7 {
        0 => vec![value as u8],
        rest => [vec![value as u8 | 0x80], varint(rest)].concat(),
    }
}

//! Converts parameters and results to and from JSON.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use ts_rs::TS;
use zeroize::Zeroize as _;

use crate::error::{Error, ErrorCode, invalid};

/// The parameters of a command that has none.
#[derive(Serialize, Deserialize, TS)]
pub(crate) struct NoParameters {}

pub(crate) fn encode(value: impl Serialize) -> Result<Value, Error> {
    serde_json::to_value(value).map_err(|_| ErrorCode::Internal.into())
}

/// Reads a result or an error, and skips the fields that a newer holder has added.
pub(crate) fn decode<T: DeserializeOwned>(value: Value) -> Result<T, Error> {
    T::deserialize(value).map_err(malformed)
}

/// Reads the parameters of a call. Absent ones are an empty object.
///
/// A parameter is known if it is still there after `T` has been encoded again, so `T` must not skip
/// fields when it is serialised. Unlike serde's `deny_unknown_fields`, that needs no attribute on
/// each type, and works with `flatten`.
///
/// # Errors
///
/// `invalid-request`, with the reason `params` if one is missing or has the wrong type, and
/// `unknownParameter` with its `name` if `T` lacks one.
pub fn read_parameters<T: Serialize + DeserializeOwned>(params: Value) -> Result<T, Error> {
    let given = Erased(if params.is_null() { json!({}) } else { params });
    let parameters = T::deserialize(&given.0).map_err(malformed)?;
    let known = Erased(encode(&parameters)?);
    match first_unknown(&given.0, &known.0) {
        None => Ok(parameters),
        Some(path) => {
            let name = path.strip_prefix('.').unwrap_or(&path);
            Err(invalid("unknownParameter").with_word("name", name))
        }
    }
}

fn malformed(error: serde_json::Error) -> Error {
    invalid("params").with_word("system", error)
}

/// Returns the path, such as `.items[0].size`, of a field that is in `given` but not in `known`.
fn first_unknown(given: &Value, known: &Value) -> Option<String> {
    match (given, known) {
        (Value::Object(given), _) => given.iter().find_map(|(name, value)| {
            let rest = known
                .get(name)
                .map_or(Some(String::new()), |known| first_unknown(value, known))?;
            Some(format!(".{name}{rest}"))
        }),
        (Value::Array(given), Value::Array(known)) => {
            let mut pairs = given.iter().zip(known).enumerate();
            pairs.find_map(|(index, (given, known))| {
                Some(format!("[{index}]{}", first_unknown(given, known)?))
            })
        }
        _ => None,
    }
}

/// Parameters whose texts are erased from memory when they are dropped, as one may be a passphrase.
struct Erased(Value);

impl Drop for Erased {
    fn drop(&mut self) {
        let fields = self.0.as_object_mut().into_iter().flatten();
        for (_, value) in fields {
            if let Value::String(text) = value {
                text.zeroize();
            }
        }
    }
}

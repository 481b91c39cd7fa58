//! Converts parameters and results to and from JSON.

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::error::{Error, ErrorCode, invalid};

pub(crate) fn encode(value: impl Serialize) -> Result<Value, Error> {
    serde_json::to_value(value).map_err(|_| ErrorCode::Internal.into())
}

/// Absent parameters are an empty object.
pub(crate) fn decode<T: DeserializeOwned>(value: Value) -> Result<T, Error> {
    let decoded = match value {
        Value::Null => T::deserialize(value).or_else(|_| T::deserialize(json!({}))),
        value => T::deserialize(value),
    };
    decoded.map_err(|error| invalid("params").with_word("system", error))
}

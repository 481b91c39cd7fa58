//! Why a request to the bucket fails.

use std::error::Error;
use std::io;

use hyper::StatusCode;
use object_store::client::HttpError;
use tokio_rustls::rustls;

/// Why a bucket can't be used. It never repeats the service's words, which name objects and keys.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum BucketError {
    /// The `AWS_` variables contradict each other or are incomplete.
    #[error("the bucket's AWS_ variables are incomplete or invalid")]
    Settings,
    /// The service refuses the credentials.
    #[error("the bucket refuses the credentials")]
    Forbidden,
    /// The service has no such bucket.
    #[error("the bucket doesn't exist")]
    NotFound,
    /// The service doesn't answer.
    #[error("the bucket can't be reached")]
    Unreachable,
    /// No keys are set, and the cloud's role provides none.
    #[error("there are no credentials for the bucket")]
    NoCredentials,
    /// The credentials lack `s3:PutObject`.
    #[error("the bucket denies permission to put objects")]
    PutDenied,
    /// The credentials lack `s3:GetObject`.
    #[error("the bucket denies permission to get objects")]
    GetDenied,
    /// The credentials lack `s3:ListBucket`.
    #[error("the bucket denies permission to list objects")]
    ListDenied,
    /// The credentials lack `s3:DeleteObject`.
    #[error("the bucket denies permission to delete objects")]
    DeleteDenied,
    /// The service redirects, or expects a signature for another region.
    #[error("the bucket is in another region or at another endpoint")]
    Region,
    /// The service refuses the time of the signature.
    #[error("this machine's clock differs too much from the bucket's")]
    Clock,
    /// The certificate isn't trusted, or the endpoint doesn't speak TLS.
    #[error("the TLS handshake with the bucket fails")]
    Tls,
    /// Any other error response, or one that isn't S3.
    #[error("the bucket's service answers with an error")]
    Service,
}

/// The kinds of request, each of which needs its own permission.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
pub(super) enum Operation {
    Put,
    Get,
    List,
    Delete,
}

impl BucketError {
    /// The causes that `object_store` doesn't tell apart, by S3's error codes.
    pub(super) fn of_response(status: StatusCode, body: &[u8]) -> Option<Self> {
        if status.is_redirection() {
            return Some(Self::Region);
        }
        let (_, rest) = str::from_utf8(body).ok()?.split_once("<Code>")?;
        match rest.split_once('<')?.0 {
            "NoSuchBucket" => Some(Self::NotFound),
            "InvalidAccessKeyId" | "SignatureDoesNotMatch" | "ExpiredToken" | "InvalidToken" => {
                Some(Self::Forbidden)
            }
            "AuthorizationHeaderMalformed" => Some(Self::Region),
            "RequestTimeTooSkewed" => Some(Self::Clock),
            _ => None,
        }
    }

    pub(super) fn of_request(operation: Operation, error: &object_store::Error) -> Self {
        use object_store::Error::{NotFound, PermissionDenied, Unauthenticated};
        if let Some(known) = cause::<Self>(error) {
            return *known;
        }
        match (error, operation) {
            (NotFound { .. }, _) => Self::NotFound,
            (Unauthenticated { .. }, _) => Self::Forbidden,
            (PermissionDenied { .. }, Operation::Put) => Self::PutDenied,
            (PermissionDenied { .. }, Operation::Get) => Self::GetDenied,
            (PermissionDenied { .. }, Operation::List) => Self::ListDenied,
            (PermissionDenied { .. }, Operation::Delete) => Self::DeleteDenied,
            _ if cause::<rustls::Error>(error).is_some() => Self::Tls,
            _ if cause::<HttpError>(error).is_some() => Self::Unreachable,
            _ => Self::Service,
        }
    }
}

/// The first error of type `E` in a chain.
fn cause<'a, E: Error + 'static>(error: &'a (dyn Error + 'static)) -> Option<&'a E> {
    // The `source` of an I/O error skips the error that it wraps.
    error
        .downcast_ref()
        .or_else(|| match error.downcast_ref::<io::Error>() {
            Some(error) => cause(error.get_ref()?),
            None => cause(error.source()?),
        })
}

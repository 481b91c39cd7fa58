//! TLS for web ports and proxies, with the certificates that the system trusts.
//!
//! There is deliberately no option to skip verification, because users would leave it on. Put a
//! private CA or a self-signed certificate into the system's store or `SSL_CERT_FILE` instead.

use std::io;
use std::sync::Arc;

use tokio::sync::OnceCell;
use tokio::task::spawn_blocking;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::client::danger::{
    HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier,
};
use tokio_rustls::rustls::client::{WebPkiServerVerifier, verify_server_name};
use tokio_rustls::rustls::crypto::aws_lc_rs;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};

use super::{LinkFailure, Stream};

/// The DER encoding of the object identifier of a common name, 2.5.4.3.
const COMMON_NAME: [u8; 5] = [0x06, 0x03, 0x55, 0x04, 0x03];

/// Starts TLS with `host` on `stream`.
pub(crate) async fn connect(
    host: &str,
    stream: Box<dyn Stream>,
) -> Result<Box<dyn Stream>, LinkFailure> {
    let name = ServerName::try_from(host.to_owned()).map_err(|_| LinkFailure::NameNotFound)?;
    let secured = TlsConnector::from(config().await?)
        .connect(name, stream)
        .await;
    Ok(Box::new(secured.map_err(|error| failure(&error))?))
}

/// Loads the system's certificates, which can take seconds on a busy computer. Call this before a
/// timeout starts, so that a slow certificate store isn't reported as a server that doesn't answer.
pub(super) async fn load_certificates() {
    // `connect` reports a failure.
    let _ = config().await;
}

/// Returns the shared client configuration, which is built on first use.
async fn config() -> Result<Arc<ClientConfig>, LinkFailure> {
    static CONFIG: OnceCell<Arc<ClientConfig>> = OnceCell::const_new();
    let build = async || {
        let built = spawn_blocking(build_config).await;
        built.unwrap_or(Err(LinkFailure::Certificate))
    };
    CONFIG.get_or_try_init(build).await.cloned()
}

fn build_config() -> Result<Arc<ClientConfig>, LinkFailure> {
    // Unreadable entries in the system's store are skipped, and the others are still trusted.
    let verifier = Verifier::new(rustls_native_certs::load_native_certs().certs)?;
    let config = ClientConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .map_err(|_| LinkFailure::Certificate)?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier))
        .with_no_client_auth();
    Ok(Arc::new(config))
}

/// Classifies a handshake error: an untrusted certificate, another TLS error, or an I/O error.
fn failure(error: &io::Error) -> LinkFailure {
    match error.get_ref().and_then(|cause| cause.downcast_ref()) {
        Some(Error::InvalidCertificate(_) | Error::NoCertificatesPresented) => {
            LinkFailure::Certificate
        }
        Some(_) => LinkFailure::SomethingElse,
        None => LinkFailure::Lost,
    }
}

/// Verifies like webpki, but also accepts a server certificate that is itself in the trust store.
///
/// `openssl req -x509` marks a certificate as an authority and gives it only a common name. curl
/// accepts that from a server, and webpki accepts neither.
#[derive(Debug)]
struct Verifier {
    web_pki: Arc<WebPkiServerVerifier>,
    trusted: Vec<CertificateDer<'static>>,
}

impl Verifier {
    fn new(trusted: Vec<CertificateDer<'static>>) -> Result<Self, LinkFailure> {
        let mut roots = RootCertStore::empty();
        let (added, _) = roots.add_parsable_certificates(trusted.iter().cloned());
        tracing::debug!(added, "certificates that the system trusts");
        let provider = Arc::new(aws_lc_rs::default_provider());
        let web_pki = WebPkiServerVerifier::builder_with_provider(roots.into(), provider).build();
        let web_pki = web_pki.map_err(|_| LinkFailure::Certificate)?;
        Ok(Self { web_pki, trusted })
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let web_pki = &self.web_pki;
        match web_pki.verify_server_cert(certificate, intermediates, name, ocsp, now) {
            // webpki checks the validity period before it raises these errors, so only the name
            // remains to be checked.
            Err(error) if is_waived(&error) && self.trusted.contains(certificate) => {
                verify_own_name(certificate, name).map(|()| ServerCertVerified::assertion())
            }
            verified => verified,
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.web_pki
            .verify_tls12_signature(message, certificate, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.web_pki
            .verify_tls13_signature(message, certificate, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.web_pki.supported_verify_schemes()
    }
}

/// Whether `error` is tolerated for a server certificate that is itself in the trust store.
fn is_waived(error: &Error) -> bool {
    match error {
        Error::InvalidCertificate(CertificateError::Other(cause)) => {
            matches!(
                cause.0.downcast_ref(),
                Some(webpki::Error::CaUsedAsEndEntity)
            )
        }
        error => has_no_alternative_names(error),
    }
}

fn has_no_alternative_names(error: &Error) -> bool {
    matches!(
        error,
        Error::InvalidCertificate(CertificateError::NotValidForNameContext { presented, .. })
            if presented.is_empty()
    )
}

/// Checks `name` against the subject alternative names, or the common name if there are none.
fn verify_own_name(certificate: &CertificateDer<'_>, name: &ServerName<'_>) -> Result<(), Error> {
    verify_server_name(&ParsedCertificate::try_from(certificate)?, name).or_else(|error| {
        let parsed = webpki::EndEntityCert::try_from(certificate).ok();
        let common_name = parsed.as_ref().and_then(|one| common_name(one.subject()));
        let is_named = |found: &[u8]| found.eq_ignore_ascii_case(name.to_str().as_bytes());
        match has_no_alternative_names(&error) && common_name.is_some_and(is_named) {
            true => Ok(()),
            false => Err(error),
        }
    })
}

/// The common name in a DER subject. It has at most 64 characters, so its length is one byte.
fn common_name(subject: &[u8]) -> Option<&[u8]> {
    let mut windows = subject.windows(COMMON_NAME.len());
    let start = windows.position(|window| window == COMMON_NAME)? + COMMON_NAME.len();
    let [_string_type, length, rest @ ..] = subject.get(start..)? else {
        return None;
    };
    rest.get(..usize::from(*length))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio_rustls::rustls::pki_types::pem::PemObject as _;

    use super::*;

    /// From `openssl req -x509 -subj /CN=relay.example`, valid from 2026 to 2126.
    const COMMON_NAME_ONLY: &str = include_str!("certificates/common_name.pem");
    /// The same with `-addext subjectAltName=DNS:other.example,IP:192.0.2.7`.
    const ALTERNATIVE_NAMES: &str = include_str!("certificates/alternative_names.pem");

    fn accepts(trusted: &str, presented: &str, host: &str, year: u64) -> bool {
        let read = |pem: &str| CertificateDer::from_pem_slice(pem.as_bytes()).unwrap();
        let now = UnixTime::since_unix_epoch(Duration::from_hours((year - 1970) * 8_766));
        let name = ServerName::try_from(host).unwrap();
        let verifier = Verifier::new(vec![read(trusted)]).unwrap();
        let verified = verifier.verify_server_cert(&read(presented), &[], &name, &[], now);
        verified.is_ok()
    }

    #[test]
    fn trusted_self_signed_certificate_is_accepted_for_its_names_only() {
        for (pem, host, expected) in [
            (COMMON_NAME_ONLY, "Relay.example", true),
            (COMMON_NAME_ONLY, "other.example", false),
            (ALTERNATIVE_NAMES, "other.example", true),
            (ALTERNATIVE_NAMES, "192.0.2.7", true),
            (ALTERNATIVE_NAMES, "relay.example", false),
        ] {
            assert_eq!(accepts(pem, pem, host, 2030), expected, "{host}");
        }
    }

    #[test]
    fn self_signed_certificate_is_refused_if_untrusted_or_out_of_date() {
        let (pem, host) = (COMMON_NAME_ONLY, "relay.example");
        assert!(!accepts(ALTERNATIVE_NAMES, pem, host, 2030));
        assert!(!accepts(pem, pem, host, 2020));
        assert!(!accepts(pem, pem, host, 2130));
    }
}

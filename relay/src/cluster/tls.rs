//! TLS to the database and to the bucket.

use std::sync::Arc;

use tokio_rustls::rustls::client::danger::{
    HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier,
};
use tokio_rustls::rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use tokio_rustls::rustls::crypto::{self, WebPkiSupportedAlgorithms, ring};
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{
    ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};

use crate::config::{Dsn, Verification};
use crate::database_error::DatabaseError;

/// Checks as much as the DSN asks for. Reads files.
pub(super) fn for_database(dsn: &Dsn) -> Result<ClientConfig, DatabaseError> {
    let certificates = match (&dsn.root_certificates, dsn.verification) {
        (_, Verification::Nothing) => Vec::new(),
        (None, _) => rustls_native_certs::load_native_certs().certs,
        (Some(path), _) => CertificateDer::pem_file_iter(path)
            .and_then(Iterator::collect)
            .ok()
            .filter(|found: &Vec<_>| !found.is_empty())
            .ok_or(DatabaseError::RootCertificate)?,
    };
    client(certificates, dsn.verification).map_err(|_| DatabaseError::Tls)
}

/// Checks the issuer and the host against the system's roots. Reads files.
pub(super) fn for_bucket() -> Result<ClientConfig, Error> {
    let certificates = rustls_native_certs::load_native_certs().certs;
    client(certificates, Verification::IssuerAndHost)
}

fn client(
    certificates: Vec<CertificateDer<'static>>,
    verification: Verification,
) -> Result<ClientConfig, Error> {
    let (provider, mut roots) = (ring::default_provider(), RootCertStore::empty());
    roots.add_parsable_certificates(certificates);
    let verifier = Verifier {
        roots,
        verification,
        algorithms: provider.signature_verification_algorithms,
    };
    let builder = ClientConfig::builder_with_provider(Arc::new(provider));
    let builder = builder.with_safe_default_protocol_versions()?.dangerous();
    let builder = builder.with_custom_certificate_verifier(Arc::new(verifier));
    Ok(builder.with_no_client_auth())
}

#[derive(Debug)]
struct Verifier {
    roots: RootCertStore,
    verification: Verification,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.verification != Verification::Nothing {
            let parsed = ParsedCertificate::try_from(certificate)?;
            let (roots, all) = (&self.roots, self.algorithms.all);
            verify_server_cert_signed_by_trust_anchor(&parsed, roots, intermediates, now, all)?;
            if self.verification == Verification::IssuerAndHost {
                verify_server_name(&parsed, name)?;
            }
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        crypto::verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        crypto::verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

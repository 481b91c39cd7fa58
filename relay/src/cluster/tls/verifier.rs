//! Checks a server's certificate.
//!
//! The Web PKI's rules apply. With roots that the operator supplies, there are two more from libpq:
//! a self-signed certificate may be its own root, and the common name counts if there are no
//! alternative names.

use tokio_rustls::rustls::client::danger::{
    HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier,
};
use tokio_rustls::rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use tokio_rustls::rustls::crypto::{self, WebPkiSupportedAlgorithms, aws_lc_rs};
use tokio_rustls::rustls::pki_types::{
    CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime,
};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{
    CertificateError, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};
use x509_cert::der::oid::db::rfc4519::COMMON_NAME;
use x509_cert::der::oid::db::rfc5280::ID_KP_SERVER_AUTH;
use x509_cert::der::{Decode as _, Encode as _};
use x509_cert::ext::pkix::{BasicConstraints, ExtendedKeyUsage, NameConstraints, SubjectAltName};
use x509_cert::{Certificate, TbsCertificate};

use crate::config::Verification;

#[derive(Debug)]
pub(super) struct Verifier {
    public_roots: RootCertStore,
    own_roots: Vec<CertificateDer<'static>>,
    verification: Verification,
    algorithms: WebPkiSupportedAlgorithms,
}

impl Verifier {
    /// Accepts any certificate whose key the server holds.
    pub(super) fn without_roots() -> Self {
        Self {
            public_roots: RootCertStore::empty(),
            own_roots: Vec::new(),
            verification: Verification::Nothing,
            algorithms: aws_lc_rs::default_provider().signature_verification_algorithms,
        }
    }

    /// Always checks the host, because anybody can get a certificate from these roots.
    pub(super) fn with_public_roots(roots: Vec<CertificateDer<'static>>) -> Self {
        let mut public_roots = RootCertStore::empty();
        public_roots.add_parsable_certificates(roots);
        Self {
            public_roots,
            verification: Verification::IssuerAndHost,
            ..Self::without_roots()
        }
    }

    /// Checks at least the issuer, as libpq does whenever it has roots.
    pub(super) fn with_roots(own_roots: Vec<CertificateDer<'static>>, asked: Verification) -> Self {
        Self {
            own_roots,
            verification: asked.max(Verification::Issuer),
            ..Self::without_roots()
        }
    }

    fn verify_issuer(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), Error> {
        // webpki ignores the dates of a root, and OpenSSL doesn't.
        let own = self.own_roots.iter();
        let own = own.filter(|root| parse(root).is_none_or(|root| is_current(&root, now)));
        if own.clone().any(|root| root == certificate) && is_self_signed_server(certificate) {
            return Ok(());
        }
        let mut roots = self.public_roots.clone();
        roots.add_parsable_certificates(own.filter(|root| may_issue(root)).cloned());
        let (parsed, all) = (certificate.try_into()?, self.algorithms.all);
        verify_server_cert_signed_by_trust_anchor(&parsed, &roots, intermediates, now, all)
    }

    fn verify_host(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
    ) -> Result<(), Error> {
        // webpki applies an issuer's name constraints to alternative names only.
        let mut issuers = self.own_roots.iter().chain(intermediates).map(parse);
        let is_unconstrained =
            |one: TbsCertificate| one.get_extension::<NameConstraints>() == Ok(None);
        if !self.own_roots.is_empty()
            && parse(certificate).is_some_and(|one| has_only_common_name(&one, name))
            && issuers.all(|issuer| issuer.is_some_and(is_unconstrained))
        {
            return Ok(());
        }
        verify_server_name(&certificate.try_into()?, name)
    }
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
        if self.verification >= Verification::Issuer {
            self.verify_issuer(certificate, intermediates, now)?;
        }
        if self.verification == Verification::IssuerAndHost {
            self.verify_host(certificate, intermediates, name)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        // rustls has no function that takes a bare key for TLS 1.2.
        let key = public_key(certificate)?;
        let key = webpki::RawPublicKeyEntity::try_from(&key);
        let key = key.map_err(|_| CertificateError::BadEncoding)?;
        let schemes = self.algorithms.mapping.iter();
        schemes
            .filter(|(scheme, _)| *scheme == signed.scheme)
            .flat_map(|(_, algorithms)| *algorithms)
            .find_map(|one| key.verify_signature(*one, message, signed.signature()).ok())
            .map(|()| HandshakeSignatureValid::assertion())
            .ok_or(CertificateError::BadSignature.into())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = public_key(certificate)?;
        crypto::verify_tls13_signature_with_raw_key(message, &key, signed, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// The key of a certificate, also of X.509 version 1, which webpki doesn't parse.
pub(super) fn public_key(
    certificate: &CertificateDer<'_>,
) -> Result<SubjectPublicKeyInfoDer<'static>, Error> {
    match ParsedCertificate::try_from(certificate) {
        Ok(parsed) => Ok(parsed.subject_public_key_info()),
        Err(error) => parse(certificate)
            .and_then(|one| one.subject_public_key_info().to_der().ok())
            .map(Into::into)
            .ok_or(error),
    }
}

fn parse(certificate: &CertificateDer<'_>) -> Option<TbsCertificate> {
    let certificate = Certificate::from_der(certificate).ok()?;
    Some(certificate.tbs_certificate().clone())
}

fn is_current(certificate: &TbsCertificate, now: UnixTime) -> bool {
    let dates = certificate.validity();
    let [start, end] = [dates.not_before, dates.not_after].map(|one| one.to_unix_duration());
    (start.as_secs()..=end.as_secs()).contains(&now.as_secs())
}

/// webpki lets every root issue certificates, even one that is marked `CA:FALSE`.
fn may_issue(root: &CertificateDer<'_>) -> bool {
    let constraints = parse(root).and_then(|root| root.get_extension::<BasicConstraints>().ok()?);
    constraints.is_none_or(|(_, constraints)| constraints.ca)
}

fn is_self_signed_server(certificate: &CertificateDer<'_>) -> bool {
    let is_for_servers = |(_, usage): (_, ExtendedKeyUsage)| usage.0.contains(&ID_KP_SERVER_AUTH);
    parse(certificate).is_some_and(|one| {
        one.issuer() == one.subject()
            && one
                .get_extension()
                .is_ok_and(|usage| usage.is_none_or(is_for_servers))
    })
}

fn has_only_common_name(certificate: &TbsCertificate, name: &ServerName<'_>) -> bool {
    let mut attributes = certificate.subject().iter();
    let common_name = attributes.find(|attribute| attribute.oid == COMMON_NAME);
    let common_name = common_name.map(|attribute| attribute.value.value());
    certificate.get_extension::<SubjectAltName>() == Ok(None)
        && common_name.is_some_and(|found| found.eq_ignore_ascii_case(name.to_str().as_bytes()))
}

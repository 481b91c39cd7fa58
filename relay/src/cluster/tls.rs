//! TLS to the database and to the bucket.

mod verifier;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use tokio_postgres::config::{SslMode, SslNegotiation};
use tokio_rustls::rustls::crypto::aws_lc_rs;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio_rustls::rustls::version::{TLS12, TLS13};
use tokio_rustls::rustls::{ClientConfig, DEFAULT_VERSIONS, Error, SupportedProtocolVersion};

use self::verifier::{Verifier, public_key};
use super::libpq_files::{default_file, read_key};
use crate::config::{ClusterConfig, Dsn, Verification};
use crate::store::database_error::DatabaseError;

/// Reads the certificates and the key that connecting to the database would, without connecting.
///
/// # Errors
///
/// Which of them can't be used.
pub fn check_tls_files(config: &ClusterConfig) -> Result<(), DatabaseError> {
    let mut servers = config.dsn.servers.iter();
    servers.try_for_each(|server| for_database(&config.dsn, server).map(drop))
}

/// Checks as much as the DSN and libpq's default files ask for. Reads files.
pub(super) fn for_database(
    dsn: &Dsn,
    server: &tokio_postgres::Config,
) -> Result<ClientConfig, DatabaseError> {
    let (verifier, identity) = match server.get_ssl_mode() {
        SslMode::Disable => (Verifier::without_roots(), None),
        _ => (verifier(dsn)?, identity(dsn)?),
    };
    let mut versions = Vec::from_iter(dsn.tls.allows_tls13.then_some(&TLS13));
    versions.extend(dsn.tls.allows_tls12.then_some(&TLS12));
    let mut config = client(verifier, &versions).map_err(|_| DatabaseError::Tls)?;
    config.enable_sni = dsn.tls.sends_server_name;
    if server.get_ssl_negotiation() == SslNegotiation::Direct {
        config.alpn_protocols = vec![b"postgresql".to_vec()];
    }
    if let Some(identity) = identity {
        config.client_auth_cert_resolver = Arc::new(SingleCertAndKey::from(identity));
    }
    Ok(config)
}

/// Checks the issuer and the host against the roots in `bundle`, or else the system's. Returns
/// `None` if the bundle can't be read.
pub(super) fn for_bucket(bundle: Option<&Path>) -> Option<ClientConfig> {
    let verifier = match bundle {
        Some(path) => Verifier::with_roots(certificates(path)?, Verification::IssuerAndHost),
        None => Verifier::with_public_roots(rustls_native_certs::load_native_certs().certs),
    };
    client(verifier, DEFAULT_VERSIONS).ok()
}

fn verifier(dsn: &Dsn) -> Result<Verifier, DatabaseError> {
    let options = &dsn.tls;
    let file = options.root_file.clone();
    let file = file.or_else(|| default_file(dsn, "root.crt"));
    match file.filter(|_| !options.uses_system_roots) {
        Some(_) if default_file(dsn, "root.crl").is_some() => Err(DatabaseError::RevocationList),
        Some(path) => {
            let roots = certificates(&path).ok_or(DatabaseError::RootCertificate)?;
            Ok(Verifier::with_roots(roots, options.verification))
        }
        None if options.verification == Verification::Nothing => Ok(Verifier::without_roots()),
        None => {
            let roots = rustls_native_certs::load_native_certs().certs;
            Ok(Verifier::with_public_roots(roots))
        }
    }
}

/// The client certificate and its key, if there is one.
fn identity(dsn: &Dsn) -> Result<Option<CertifiedKey>, DatabaseError> {
    let file = |given: &Option<PathBuf>, name| given.clone().or_else(|| default_file(dsn, name));
    let load = |path: PathBuf| {
        let chain = certificates(&path)?;
        let key = read_key(&file(&dsn.tls.key_file, "postgresql.key")?)?;
        let key = PrivateKeyDer::from_pem_slice(&key).ok()?;
        let key = aws_lc_rs::sign::any_supported_type(&key).ok()?;
        // `CertifiedKey::keys_match` would refuse X.509 version 1.
        let is_pair = key.public_key()? == public_key(chain.first()?).ok()?;
        is_pair.then(|| CertifiedKey::new(chain, key))
    };
    file(&dsn.tls.certificate_file, "postgresql.crt")
        .filter(|_| dsn.tls.sends_certificate)
        .map(|path| load(path).ok_or(DatabaseError::ClientCertificate))
        .transpose()
}

fn certificates(path: &Path) -> Option<Vec<CertificateDer<'static>>> {
    let found = CertificateDer::pem_file_iter(path).and_then(Iterator::collect);
    found.ok().filter(|found: &Vec<_>| !found.is_empty())
}

fn client(
    verifier: Verifier,
    versions: &[&'static SupportedProtocolVersion],
) -> Result<ClientConfig, Error> {
    let builder = ClientConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()));
    let builder = builder.with_protocol_versions(versions)?.dangerous();
    let builder = builder.with_custom_certificate_verifier(Arc::new(verifier));
    Ok(builder.with_no_client_auth())
}

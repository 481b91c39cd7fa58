//! TLS with the operator's certificate. The certificate and key files are reloaded when they
//! change, so that a renewal needs no restart. Their contents never appear in logs or errors.

use std::fs;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::crypto::aws_lc_rs;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::config::TlsFiles;
use crate::os::{lock, text_file};
use crate::start_error::CertificateError;

/// How often the files are looked at.
pub(super) const RELOAD_INTERVAL: Duration = Duration::from_secs(60);

/// Whether the two files can be used, without opening a port.
///
/// # Errors
///
/// Tells which of them can't, and why.
pub fn check_certificate(files: &TlsFiles) -> Result<(), CertificateError> {
    read(files).map(drop)
}

type Moments = [Option<SystemTime>; 2];

/// The certificate in use.
pub(super) struct Tls {
    files: TlsFiles,
    current: Mutex<(Arc<ServerConfig>, Moments)>,
}

impl Tls {
    /// Reads the files.
    pub(super) fn open(files: TlsFiles) -> Result<Self, CertificateError> {
        let moments = moments(&files);
        let current = Mutex::new((Arc::new(read(&files)?), moments));
        Ok(Self { files, current })
    }

    pub(super) fn acceptor(&self) -> TlsAcceptor {
        let current = lock(&self.current);
        TlsAcceptor::from(Arc::clone(&current.0))
    }

    /// Reads the files again if they have changed; goes on with what it has if they are of no
    /// use, such as halfway through a renewal.
    pub(super) fn renew(&self) {
        let moments = moments(&self.files);
        if moments == lock(&self.current).1 {
            return;
        }
        match read(&self.files) {
            Ok(config) => {
                *lock(&self.current) = (Arc::new(config), moments);
                tracing::info!("the certificate of the web port was renewed");
            }
            Err(error) => {
                tracing::warn!(%error, "the web port's certificate can't be reloaded; keeping the old one")
            }
        }
    }
}

fn moments(files: &TlsFiles) -> Moments {
    let moment = |path: &Path| fs::metadata(path).and_then(|file| file.modified()).ok();
    [moment(&files.cert), moment(&files.key)]
}

fn read(files: &TlsFiles) -> Result<ServerConfig, CertificateError> {
    let pem = |path| fs::File::open(path).and_then(text_file::read_pem);
    let chain = pem(&files.cert).map_err(|error| CertificateError::CertUnreadable(error.kind()))?;
    let chain = CertificateDer::pem_slice_iter(chain.as_bytes())
        .collect::<Result<Vec<_>, _>>()
        .map_err(|_| CertificateError::NoCert)?;
    if chain.is_empty() {
        return Err(CertificateError::NoCert);
    }
    let key = pem(&files.key).map_err(|error| CertificateError::KeyUnreadable(error.kind()))?;
    let key = PrivateKeyDer::from_pem_slice(key.as_bytes()).map_err(|_| CertificateError::NoKey)?;
    let mut config = ServerConfig::builder_with_provider(Arc::new(aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .map_err(|_| CertificateError::NoPair)?
        .with_no_client_auth()
        .with_single_cert(chain, key)
        .map_err(|_| CertificateError::NoPair)?;
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    Ok(config)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST: [&str; 2] = [
        include_str!("../../../tests/certificate/cert.pem"),
        include_str!("../../../tests/certificate/key.pem"),
    ];
    const SECOND: [&str; 2] = [
        include_str!("../../../tests/certificate/renewed_cert.pem"),
        include_str!("../../../tests/certificate/renewed_key.pem"),
    ];

    /// Writes both files, at a moment that no earlier ones have.
    fn write(files: &TlsFiles, texts: [&str; 2], second: u64) {
        let moment = SystemTime::UNIX_EPOCH + Duration::from_secs(1_700_000_000 + second);
        for (path, text) in [(&files.cert, texts[0]), (&files.key, texts[1])] {
            fs::write(path, text).unwrap();
            let file = fs::File::options().write(true).open(path).unwrap();
            file.set_modified(moment).unwrap();
        }
    }

    #[test]
    fn a_renewed_certificate_is_taken_and_half_of_one_is_not() {
        let folder = tempfile::tempdir().unwrap();
        let files = TlsFiles {
            cert: folder.path().join("cert.pem"),
            key: folder.path().join("key.pem"),
        };
        write(&files, FIRST, 0);
        assert_eq!(check_certificate(&files), Ok(()));
        let tls = Tls::open(files.clone()).unwrap();
        let in_use = || Arc::as_ptr(tls.acceptor().config());
        let first = in_use();
        tls.renew();
        assert_eq!(in_use(), first, "nothing has changed");
        write(&files, [SECOND[0], FIRST[1]], 60);
        tls.renew();
        assert_eq!(in_use(), first, "halfway through a renewal");
        assert_eq!(check_certificate(&files), Err(CertificateError::NoPair));
        write(&files, SECOND, 120);
        tls.renew();
        assert_ne!(in_use(), first);
        fs::remove_file(&files.key).unwrap();
        let second = in_use();
        tls.renew();
        assert_eq!(in_use(), second);
    }
}

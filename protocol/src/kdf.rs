//! Key derivation with HKDF-SHA256 (RFC 5869).

use hkdf::Hkdf;
use sha2::Sha256;
use zeroize::Zeroizing;

/// Derives `N` bytes from `secret`. The parts of `info` are concatenated.
pub(crate) fn hkdf<const N: usize>(
    salt: Option<&[u8]>,
    secret: &[u8],
    info: &[&[u8]],
) -> Zeroizing<[u8; N]> {
    let mut output = Zeroizing::new([0; N]);
    let expanded = Hkdf::<Sha256>::new(salt, secret).expand_multi_info(info, output.as_mut_slice());
    debug_assert!(expanded.is_ok(), "HKDF gives up to 8,160 bytes");
    output
}

//! Checks the wrapper against X-Wing's published vectors and against Python's `cryptography`.

use std::io::{Read as _, Seek as _};
use std::process::Command;

use hpke::kem::XWing;
use hpke::{Deserializable, Kem as _};
use rand_core::{Infallible, TryCryptoRng, TryRng};
use sealpost_engine::system_rng;
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets};
use sealpost_protocol::limit::{BODY_BYTES_MAX, KEY_BYTES, WRAPPER_HINT_BYTES};
use sealpost_protocol::wrapper::{Prekey, PrekeySecret, Wrapper, Wrapping, wrap};
use sealpost_testkit::skip;
use sealpost_tests::fixtures::program::workspace_folder;
use serde_json::{Value, json};

/// `scripts/setup` installs `cryptography` for this interpreter.
const PYTHON: &str = "target/hpke-peer/bin/python";

/// The file is `spec/test-vectors.json` of
/// <https://github.com/dconnolly/draft-connolly-cfrg-xwing-kem>, and not part of this repository.
#[test]
fn published_x_wing_vectors_match() {
    let Some(path) = std::env::var_os("SEALPOST_XWING_VECTORS") else {
        skip::even_if_required("SEALPOST_XWING_VECTORS doesn't name X-Wing's test-vectors.json");
        return;
    };
    let vectors: Vec<Value> = serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
    assert!(!vectors.is_empty());
    let DeviceKeys { noise, signing } = DeviceSecrets::generate(&mut system_rng()).keys();
    for vector in vectors {
        let [seed, sk, pk, eseed, ct, ss] = ["seed", "sk", "pk", "eseed", "ct", "ss"]
            .map(|name| hex::decode(vector[name].as_str().unwrap()).unwrap());
        let secret = PrekeySecret::generate(&mut Replay(&seed));
        assert_eq!(sk, *secret.to_bytes());
        assert_eq!(pk, secret.public().as_bytes());

        let prekey = Prekey::from_bytes(&pk).unwrap();
        // The content key is drawn before the randomness of the encapsulation.
        let random = [&[0; KEY_BYTES][..], &eseed].concat();
        let wrapped = wrap(b"hello", &prekey, &noise, &signing, &mut Replay(&random)).unwrap();
        let blob = wrapped.whole();
        assert!(wrapped.split().0.to_bytes()[WRAPPER_HINT_BYTES..].starts_with(&ct));
        let opened = Wrapper::parse(&blob)
            .unwrap()
            .open(&secret, &noise, &signing);
        assert_eq!(*opened.unwrap(), b"hello");

        // A wrapper never exposes the shared secret, so this asks the library beneath it.
        let key = Deserializable::from_bytes(&sk).unwrap();
        let enc = Deserializable::from_bytes(&ct).unwrap();
        assert_eq!(ss, XWing::decap(&key, None, &enc).unwrap().0.as_slice());
    }
}

#[test]
fn python_opens_whole_and_split_wrappers() {
    if !workspace_folder().join(PYTHON).exists() {
        skip::because("scripts/setup hasn't installed Python's cryptography");
        return;
    }
    let device = DeviceSecrets::generate(&mut system_rng());
    let author = device.keys().signing;
    let recipient = DeviceSecrets::generate(&mut system_rng()).keys().noise;
    let secret = PrekeySecret::generate(&mut system_rng());
    let mut wrapping =
        Wrapping::new(secret.public(), &recipient, &author, &mut system_rng()).unwrap();
    for body in [b"hello".to_vec(), vec![b'x'; BODY_BYTES_MAX]] {
        let sealing = Sealing {
            author: &device.signing,
            recipient: &recipient,
            sequence: 1,
            timestamp_ms: 1,
            tag: MessageTag::Sync,
            body: &body,
        };
        let envelope = seal(&sealing, &mut system_rng()).unwrap();
        let wrapped = wrapping.wrap(&envelope).unwrap();
        let mut inputs = json!({
            "seed": hex::encode(secret.to_bytes()),
            "recipient": hex::encode(recipient.as_bytes()),
            "author": hex::encode(author.as_bytes()),
            "blob": hex::encode(wrapped.whole()),
        });
        assert_eq!(open_in_python(&inputs), envelope);

        let (encapsulation, blob) = wrapped.split();
        inputs["blob"] = hex::encode(blob).into();
        inputs["encapsulation"] = hex::encode(encapsulation.to_bytes()).into();
        assert_eq!(open_in_python(&inputs), envelope);
    }
}

fn open_in_python(inputs: &Value) -> Vec<u8> {
    let mut file = tempfile::tempfile().unwrap();
    serde_json::to_writer(&file, inputs).unwrap();
    file.rewind().unwrap();
    let output = Command::new(workspace_folder().join(PYTHON))
        .arg(workspace_folder().join("tests/hpke/open_wrapper.py"))
        .stdin(file)
        .output()
        .unwrap();
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{errors}");
    output.stdout
}

/// An RNG that returns the bytes of a vector.
struct Replay<'a>(&'a [u8]);

impl TryRng for Replay<'_> {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        rand_core::utils::next_word_via_fill(self)
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        rand_core::utils::next_word_via_fill(self)
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        self.0
            .read_exact(bytes)
            .expect("the vector has enough bytes");
        Ok(())
    }
}

impl TryCryptoRng for Replay<'_> {}

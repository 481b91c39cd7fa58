//! `check-config`: reports whether `run` would accept the configuration.

use sealpost_relay::cluster::check_tls_files;
use sealpost_relay::{check_certificate, effective_toml};

use super::arguments::Place;
use super::explanation::Explanation;
use super::setup::Setup;
use super::{bucket, cluster, escape, key, print, shown, store_choice};

/// Reads everything `run` reads, and starts and makes nothing.
pub(crate) fn check(place: &Place) -> Result<(), Explanation> {
    let setup = Setup::load_for_any_user(place)?;
    store_choice::check_not_moved(&setup)?;
    setup.config.check()?;
    let web = setup.config.web.as_ref();
    if let Some(tls) = web.and_then(|web| web.tls.as_ref()) {
        check_certificate(tls).map_err(Explanation::certificate)?;
    }
    if let Some(config) = &setup.cluster {
        let what = "The database's TLS files can't be used.";
        check_tls_files(config).map_err(|error| cluster::explain_database(&setup, what, error))?;
    }
    key::check(&setup)?;
    setup.sources.warn();
    bucket::check_variables(&setup)?;
    let source = match &setup.config_path {
        Some(path) => format!("The configuration in {} can be used.", shown(path)),
        None => "No configuration file; the environment and the defaults can be used.".to_owned(),
    };
    print(source)?;
    let settings = effective_toml(
        setup.cluster.as_ref(),
        &setup.config,
        &setup.options,
        &setup.key_path,
    );
    let lines = setup.sources.annotate(settings.trim_end());
    let lines: Vec<String> = lines.iter().map(|line| escape(line)).collect();
    print(format!("It comes to:\n\n{}", lines.join("\n")))?;
    if setup.options.access.is_none() {
        print(
            "\n# access is empty, so the relay is open until `sealpost-relay make-private` is run.",
        )?;
    }
    if setup.config.dev_mode {
        print("\nDevelopment mode is on.")?;
    }
    if setup.config.reset_store {
        print("\nA store that is too old to migrate will be emptied.")?;
    }
    Ok(())
}

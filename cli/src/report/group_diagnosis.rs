//! What `doctor` prints about a whole group.

use sealpost_client::view::{GroupDiagnosis, Outage, RelayDiagnosis, RelayTestCommand};
use serde::Serialize;
use serde_json::{Value, json};

use super::names;
use crate::failure::Failure;

#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct GroupDiagnosisReport {
    relays: Vec<TestedRelay>,
    silent: Vec<String>,
    outages: Vec<Outage>,
}

#[derive(Clone, PartialEq, Serialize)]
struct TestedRelay {
    name: String,
    key: String,
    cause: Option<String>,
    commands: Vec<RelayTestCommand>,
    reached_by: Vec<String>,
    missed_by: Vec<String>,
    #[serde(skip)]
    failure: Option<Failure>,
}

impl GroupDiagnosisReport {
    /// Whether a relay fails for some computer, or the loss of one would cut a computer off.
    pub(crate) fn has_warnings(&self) -> bool {
        let fails = |relay: &TestedRelay| relay.cause.is_some() || !relay.missed_by.is_empty();
        let splits = |outage: &Outage| !outage.cut_off.is_empty() || outage.talking.len() > 1;
        self.relays.iter().any(fails) || self.outages.iter().any(splits)
    }

    pub(super) fn text_fields(&self) -> Value {
        let outages = self.outages.iter().map(|outage| {
            let talking = outage.talking.iter().map(|set| set.join(", "));
            json!({
                "off": outage.off,
                "talking": Vec::from_iter(talking).join("; "),
                "sets": outage.talking.len(),
                "cut_off": names(&outage.cut_off),
                "certain": outage.is_certain,
            })
        });
        json!({
            "relays": Vec::from_iter(self.relays.iter().map(TestedRelay::text_fields)),
            "silent_names": names(&self.silent),
            "outages": Vec::from_iter(outages),
        })
    }
}

impl TestedRelay {
    fn text_fields(&self) -> Value {
        json!({
            "name": self.name,
            "reached_by": names(&self.reached_by),
            "missed_by": names(&self.missed_by),
            "cause": self.failure.as_ref().map(Failure::cause),
            "action": self.failure.as_ref().map(Failure::action),
            "commands": self.commands,
        })
    }
}

impl From<GroupDiagnosis> for GroupDiagnosisReport {
    fn from(diagnosis: GroupDiagnosis) -> Self {
        Self {
            relays: diagnosis.relays.into_iter().map(Into::into).collect(),
            silent: diagnosis.silent,
            outages: diagnosis.outages,
        }
    }
}

impl From<RelayDiagnosis> for TestedRelay {
    fn from(tested: RelayDiagnosis) -> Self {
        let RelayDiagnosis { relay, cause, .. } = tested;
        let failure = cause.as_ref().map(Failure::from);
        let (cause, commands) = cause.map(|cause| (cause.code, cause.all_commands)).unzip();
        Self {
            failure: failure.map(|failure| failure.with("name", relay.name.clone())),
            name: relay.name,
            key: relay.key,
            cause,
            commands: commands.unwrap_or_default(),
            reached_by: tested.reached_by,
            missed_by: tested.missed_by,
        }
    }
}

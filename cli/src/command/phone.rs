//! `phone`: the phones that the app or the daemon serves.

mod pairing;

use sealpost_client::Error;
use sealpost_client::rpc::Connection;
use sealpost_client::view::{self, AppView, PhoneDoor, PhoneSettingsView, PhoneSharingView};
use serde_json::{Value, json};

use crate::arguments::{
    Phone, PhoneAddress, PhoneNotify, PhoneOpen, PhoneRename, PhoneShare, PhoneUnpair, PushHosts,
};
use crate::failure::{Exit, Failure};
use crate::input;
use crate::invocation::{Invocation, pick};
use crate::output::Output;
use crate::question::Question;
use crate::report::{PhoneReport, Report};

const UNPAIR: Question = Question {
    id: "unpair-phone",
    ..Question::new("unpair")
};

/// A connection to the app or the daemon.
#[derive(Clone, Copy)]
struct Phones<'a> {
    api: &'a Connection,
    output: Output,
}

pub(super) async fn run(cli: &Invocation, command: &Phone) -> Result<(), Failure> {
    let (phones, settings) = Phones::connect(cli).await?;
    match command {
        Phone::Pair(args) => pairing::run(phones, args).await,
        Phone::Open(args) => phones.open(args).await,
        Phone::Rename(args) => phones.rename(args).await,
        Phone::List => phones.list(&settings).await,
        Phone::Share(args) => phones.share(args).await,
        Phone::Unpair(args) => phones.unpair(args).await,
        Phone::Address(args) => phones.address(args).await,
        Phone::Notify(args) => phones.notify(args).await,
        Phone::PushHosts(args) => phones.push_hosts(args).await,
    }
}

impl<'a> Phones<'a> {
    /// Connects, and returns the settings as they are before the command.
    async fn connect(cli: &'a Invocation) -> Result<(Self, PhoneSettingsView), Failure> {
        let (api, output) = (cli.api().await?, cli.output);
        // This call fails if only a command holds the profile.
        let settings = api.phone_settings().await?;
        Ok((Self { api, output }, settings))
    }

    async fn list(self, settings: &PhoneSettingsView) -> Result<(), Failure> {
        let state = self.api.state().await?;
        let (all, phones) = (reports(&state, settings)?, state.phones);
        let has_front_end = settings.https_address.is_some();
        let needs_port = phones
            .phones
            .iter()
            .any(|phone| has_front_end || phone.server.is_none());
        self.output.print_all(all.into_iter().map(Report::Phone))?;
        match (phones.failure, phones.door) {
            (Some(error), _) => self.output.warn(&error.into(), "plain"),
            (None, PhoneDoor::Off | PhoneDoor::RelayOff) if needs_port => {
                self.output.note("phones-off", &Value::Null);
            }
            (None, _) => {}
        }
        Ok(())
    }

    async fn open(self, args: &PhoneOpen) -> Result<(), Failure> {
        let phones = match &args.phone {
            Some(wanted) => vec![self.find(wanted).await?],
            None => self.all().await?,
        };
        let mut is_any_shown = false;
        for page in self.api.phone_pages().await? {
            let there = phones.iter().filter(|one| page.phones.contains(&one.phone));
            let names = Vec::from_iter(there.map(|one| one.name.clone()));
            if names.is_empty() {
                continue;
            }
            if !args.no_qr {
                self.output.draw(&page.url)?;
            }
            let url = page.url;
            self.output.print(Report::PhonePage { url, names })?;
            is_any_shown = true;
        }
        match is_any_shown {
            true => Ok(()),
            false => Err(Failure::new("phone-page-none", Exit::Input)),
        }
    }

    async fn rename(self, args: &PhoneRename) -> Result<(), Failure> {
        let id = self.find(&args.phone).await?.phone;
        let rename = view::RenamePhone {
            phone: id.clone(),
            name: args.name.clone(),
        };
        self.api.rename_phone(rename).await?;
        self.output.print(Report::Phone(self.find(&id).await?))
    }

    async fn share(self, args: &PhoneShare) -> Result<(), Failure> {
        let id = self.find(&args.phone).await?.phone;
        let groups = match (args.all, args.none) {
            (true, _) => self.api.list_groups().await?,
            (_, true) => Vec::new(),
            _ => self.group_ids(&args.groups).await?,
        };
        let choice = view::SetPhoneSharing {
            phone: Some(id.clone()),
            sharing: PhoneSharingView {
                groups,
                later: args.all,
            },
        };
        self.api.set_phone_sharing(choice).await?;
        self.output.print(Report::Phone(self.find(&id).await?))
    }

    async fn unpair(self, args: &PhoneUnpair) -> Result<(), Failure> {
        let found = self.find(&args.phone).await?;
        let (phone, name) = (found.phone.clone(), found.name.clone());
        if !args.yes {
            self.output.print(Report::Phone(found))?;
        }
        UNPAIR.confirm(args.yes, &mut None, self.output).await?;
        let target = view::OfPhone {
            phone: phone.clone(),
        };
        self.api.unpair_phone(target).await?;
        self.output.print(Report::PhoneUnpaired { phone, name })
    }

    async fn address(self, args: &PhoneAddress) -> Result<(), Failure> {
        if args.off || args.url.is_some() {
            self.set_address(args.url.clone()).await?;
        }
        if let Some(port) = args.listen.port {
            self.set_port(port).await?;
        }
        let port = self.api.state().await?.phones.port;
        self.output.print(Report::PhoneAddress {
            url: self.api.phone_settings().await?.https_address,
            port: (port != 0).then_some(port),
        })
    }

    async fn notify(self, args: &PhoneNotify) -> Result<(), Failure> {
        let PhoneReport { phone, name, .. } = self.find(&args.phone).await?;
        if args.no_ntfy || args.ntfy.is_some() {
            let url = args.ntfy.as_deref().map(input::message).transpose()?;
            let topic = view::SetPhoneNtfy {
                phone: phone.clone(),
                url: url.map(|url| url.trim().into()),
            };
            self.api.set_phone_ntfy(topic).await?;
        }
        if args.test {
            let target = view::OfPhone {
                phone: phone.clone(),
            };
            if let Err(error) = self.api.test_phone_notification(target).await {
                self.note_answers(&phone).await;
                return Err(error.into());
            }
        }
        self.output.print(Report::Phone(self.find(&phone).await?))?;
        let tested = args.test.then_some(Report::PhoneNotified { phone, name });
        self.output.print_all(tested)
    }

    /// Prints what the services answered. Errors are logged, so they can't carry that text.
    async fn note_answers(self, phone: &str) {
        let Ok(found) = self.find(phone).await else {
            return;
        };
        for (code, answer) in [
            ("push-answer", found.push_answer),
            ("ntfy-answer", found.ntfy_answer),
        ] {
            if let Some(answer) = answer {
                self.output.note(code, &json!({ "answer": answer }));
            }
        }
    }

    async fn push_hosts(self, args: &PushHosts) -> Result<(), Failure> {
        if args.default || !args.hosts.is_empty() {
            let hosts = (!args.default).then(|| args.hosts.clone());
            self.api
                .set_push_hosts(view::SetPushHosts { hosts })
                .await?;
        }
        let hosts = self.api.phone_settings().await?.push_hosts;
        self.output.print(Report::PushHosts { hosts })
    }

    async fn set_address(self, url: Option<String>) -> Result<(), Failure> {
        let address = view::SetPhoneAddress { url };
        Ok(self.api.set_phone_address(address).await?)
    }

    async fn set_port(self, port: u16) -> Result<(), Failure> {
        let port = view::SetPhonePort { port };
        Ok(self.api.set_phone_port(port).await?)
    }

    async fn all(self) -> Result<Vec<PhoneReport>, Error> {
        reports(&self.api.state().await?, &self.api.phone_settings().await?)
    }

    async fn find(self, wanted: &str) -> Result<PhoneReport, Failure> {
        let all = self.all().await?;
        pick(all, Some(wanted), |one| (&one.phone, &one.name)).map_err(|count| match count {
            0 => Failure::new("phone-unknown", Exit::Input),
            _ => Failure::new("phone-ambiguous", Exit::Input).with("count", count),
        })
    }

    async fn group_ids(self, names: &[String]) -> Result<Vec<String>, Error> {
        let mut ids = Vec::new();
        for name in names {
            let name = Some(name.clone());
            ids.push(self.api.find_group(view::FindGroup { name }).await?);
        }
        Ok(ids)
    }
}

fn reports(state: &AppView, settings: &PhoneSettingsView) -> Result<Vec<PhoneReport>, Error> {
    // Any failure but the port's means that the phones can't be read, not that there are none.
    if state.phones.door != PhoneDoor::Failed
        && let Some(error) = &state.phones.failure
    {
        return Err(error.clone());
    }
    let report = |phone| PhoneReport::new(phone, &state.groups, settings);
    Ok(state.phones.phones.iter().cloned().map(report).collect())
}

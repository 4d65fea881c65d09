//! `malote consumer give-up`.

use super::steps::{Abort, Effect, Options};
use crate::{
    input::clock,
    output::{CommandError, Exit, count},
    shared::{confirm::not_blank, consumer_state::Consumer, consumers::exact_type},
};
use malote::{Class, inspect::Filter};
use malote_core::{
    Release,
    internal::{
        routing::{GiveUp, Releases},
        text::age,
    },
};
use serde_json::json;

/// Stop waiting for a handler that was rolled back or removed, and free its keys
///
/// The type's parked messages become dead letters that do not hold their keys, and so do further ones. Without this command,
/// that happens after an hour. It ends when a process with the handler runs again; then redrive the dead letters.
///
/// Select those dead letters with `--class unhandled`. After a rollback, messages also stop becoming dead letters when
/// you deploy a release whose set of handled types differs from that of every earlier release. If you remove a
/// command's handler, the command becomes a dead letter whenever a saga sends it.
///
/// An event that is already parked when you remove its handler becomes a dead letter, unless the new release converts
/// the event to a newer version of its type. A service may have one process that only publishes, and another that runs
/// the handlers. If only the publishing process is running, malote assumes that the handlers were removed.
///
/// Moving a command back to its former service needs `malote consumer seek`. Suppose that you moved a command from
/// `mail` to `billing`, and ran `give-up --skip` for it in `mail`. At 10:00 you deploy the handler in `mail` again,
/// without a seek. Commands that were sent before 10:00, and that `mail` has not read yet, become dead letters in
/// `mail`, because `billing` may have executed them. The sagas that sent those commands are not told of the dead
/// letters. Discard the commands that `billing` has executed, and redrive the rest.
///
/// In that example, `mail` executes every command that is sent after 10:00. That includes a command that `billing` has
/// already executed, if the saga sends it again. So before you deploy `mail`, stop `billing` and wait for its replies
/// to reach the sagas. If the services' clocks differ, extend the wait by the difference between the clocks. If you
/// retired `mail` instead of running `give-up`, `mail` may also execute the commands that were sent before 10:00.
#[derive(clap::Args)]
pub struct Args {
    /// Consumer name, which is its service's name
    #[arg(value_parser = not_blank)]
    consumer: String,
    /// Event or command type
    #[arg(long = "type", value_name = "TYPE", value_parser = exact_type)]
    kind: String,
    /// Skip further messages instead, because the handler is gone for good or has moved to another service
    #[arg(long)]
    skip: bool,
    #[command(flatten)]
    options: Options,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let names = [self.consumer.as_str()];
        self.options.run("consumer give-up", &names, async |consumer: &Consumer<'_>| self.give_up(consumer).await).await
    }

    async fn give_up(&self, consumer: &Consumer<'_>) -> Result<Effect, Abort> {
        let (name, kind) = (consumer.name, &*self.kind);
        let stored = consumer.store.stored_releases(Some(name)).await?;
        let releases = Releases::of(&stored, name);
        let mut effect = self.preview(consumer, releases).await?;
        if self.options.confirm(&effect, &format!("give up the handler of {kind} in {name}"))? {
            let (audit, choice) = (self.options.action.act()?, if self.skip { GiveUp::Skip } else { GiveUp::Dead });
            let handling = Vec::from_iter(releases.iter().filter(|of| of.handles(kind)));
            consumer.operator().give_up(&audit, name, &handling, kind, choice).await?;
            // a process that still has the releases cached would park the messages again
            tokio::time::sleep(clock::timing().release_cache * 2).await;
            if self.skip {
                consumer.operator().forget_missed_types(name, kind).await?;
            }
            let class = Some(Class::Unhandled.as_str().to_owned());
            let filter = Filter { by: Some(name.to_owned()), kind: Some(kind.to_owned()), class, ..Filter::default() };
            effect.details["keys"] = consumer.operator().retry_now(&audit, &filter, false).await?.done.into();
        }
        Ok(effect)
    }

    async fn preview(&self, consumer: &Consumer<'_>, releases: Releases<'_>) -> Result<Effect, Abort> {
        let (name, kind) = (consumer.name, &*self.kind);
        let Some(with) = releases.last(|of| of.handles(kind)) else {
            return Err(Abort::Refused(format!("no known release of {name} handles {kind}; see `malote status`")));
        };
        let silent = with.release.silent;
        let without = releases.last(|of| !of.handles(kind));
        let Some(without) = without.filter(|of| of.release.silent < silent + Release::AT_WORK) else {
            return Err(Abort::Refused(format!("{name} still has the handler; deploy the release without it first")));
        };
        let unhandled = consumer.inspect.unhandled().await?;
        let keys = unhandled.iter().find(|of| of.consumer == name && of.kind == kind).map_or(0, |of| of.keys);
        let further = if self.skip { "are skipped" } else { "become dead letters too" };
        let mut text = format!(
            "{name} stops waiting for a handler of {kind}, which last ran {} ago.\n\
             The parked messages become dead letters, which frees {}. Further ones {further}.",
            age(silent.as_secs_f64()),
            count(keys, "key"),
        );
        if without.commands.is_none() {
            text += "\nIts processes run malote 0.4 or earlier, and ignore this until they are upgraded.";
        }
        Ok(Effect { text, details: json!({ "type": kind, "skip": self.skip, "keys": keys }) })
    }
}

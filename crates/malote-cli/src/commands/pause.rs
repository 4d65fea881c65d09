//! `malote pause` and `malote resume`.

use crate::{
    connect::database::DatabaseArgs,
    output::{self, CommandError, Exit, plain},
    shared::{
        confirm::{ActionArgs, action_failed, not_blank},
        consumers::{self, TypeAction, exact_type},
    },
};
use malote_console::acts::control::Switch;
use malote_core::internal::{Limits, TypeChange};
use serde_json::json;

#[derive(clap::Args)]
pub struct Args {
    /// Consumer name, which is its service's name [default: the only selected service]
    #[arg(value_parser = not_blank)]
    consumer: Option<String>,
    /// Only this event or command type
    #[arg(long = "type", value_name = "TYPE", value_parser = exact_type)]
    kind: Option<String>,
    /// Accept a type that the consumer has neither subscribed to by name nor received
    #[arg(long, requires = "kind")]
    force: bool,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

impl Args {
    pub async fn run(&self, switch: Switch) -> Result<Exit, CommandError> {
        let consumer = self.consumer.as_deref();
        if let Some(kind) = &self.kind {
            let change = if switch == Switch::Pause { TypeChange::Set(Limits::PAUSED) } else { TypeChange::Resume };
            return TypeAction { consumer, kind, change, force: self.force }.run(&self.action, &self.database).await;
        }
        let Some((service, consumer)) = consumers::find(&self.database, consumer).await? else {
            return Ok(Exit::Refused);
        };
        let (audit, dry) = (self.action.act()?, self.action.is_dry());
        let apply = async |dry| {
            let changed = switch.apply(service.store.inspect(), &audit, &consumer, dry).await;
            changed.map_err(|error| action_failed(&self.database, &service.name, &error))
        };
        let mut changes = apply(true).await?;
        if changes && !dry {
            if let Some(refused) = self.action.confirm(switch.effect(), &format!("{} {consumer}", switch.verb()))? {
                return Ok(refused);
            }
            changes = apply(false).await?;
        }
        if switch == Switch::Resume && !dry {
            consumers::note_remaining(&service, &consumer, None).await;
        }
        service.store.close().await;
        if self.action.is_json() {
            output::json(&json!({
                "act": switch.verb(), "dry_run": dry, "done": u8::from(changes), "refused": [],
                "service": service.name, "consumer": consumer,
            }))?;
        } else {
            let result = match changes {
                true => format!("{}{}", if dry { "would be " } else { "" }, switch.done()),
                false => switch.unchanged().to_owned(),
            };
            output::tell(&format!("consumer {} {result}\n", plain(&consumer)))?;
        }
        Ok(Exit::Fine)
    }
}

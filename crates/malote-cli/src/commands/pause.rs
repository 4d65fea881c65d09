//! `malote pause` and `malote resume`.

use crate::{
    connect::database::{DatabaseArgs, Service},
    output::{self, CommandError, Exit, plain, say},
    shared::confirm::{ActionArgs, action_failed, not_blank},
};
use malote_console::acts::control::{self, Switch};
use serde_json::json;

#[derive(clap::Args)]
pub struct Args {
    /// Consumer name, which is its service's name [default: the only selected service]
    #[arg(value_parser = not_blank)]
    consumer: Option<String>,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

impl Args {
    pub async fn run(&self, switch: Switch) -> Result<Exit, CommandError> {
        let Some((service, consumer)) = self.find().await? else { return Ok(Exit::Refused) };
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

    /// Finds the consumer and its service. A mistyped name must not seem to pause anything.
    async fn find(&self) -> Result<Option<(Service, String)>, CommandError> {
        let mut services = self.database.services().await?;
        // during a repair, other services' databases may be down
        if services.iter().any(|(name, _)| Some(name) == self.consumer.as_ref()) {
            services.retain(|(name, _)| Some(name) == self.consumer.as_ref());
        }
        let (mut found, mut known) = (Vec::new(), Vec::new());
        for service in self.database.open_these(services).await? {
            let consumers = control::consumers(&service.name, service.store.inspect()).await;
            let mut consumers = consumers.map_err(|error| service.failure(&error))?;
            known.extend(consumers.iter().cloned());
            consumers.retain(|name| self.consumer.as_ref().is_none_or(|wanted| wanted == name));
            found.extend(consumers.pop_first().map(|consumer| (service, consumer)));
        }
        let names = known.join(", ");
        match &self.consumer {
            None if known.len() > 1 => Err(CommandError(format!("specify a consumer: {names}"))),
            Some(name) if found.len() > 1 => {
                Err(CommandError::new(name, "several services have this consumer; add --service"))
            }
            Some(name) if found.is_empty() => {
                say(&format!("malote: unknown consumer {name:?}; available: {names}"));
                Ok(None)
            }
            _ => Ok(found.pop()),
        }
    }
}

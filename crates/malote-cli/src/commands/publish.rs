//! `malote publish`: sends a test event. It bypasses the outboxes, which accept only what their services declare.

use crate::{
    connect::{
        database::DatabaseArgs,
        sources::{self, Services},
        transport,
    },
    output::{CommandError, Exit, json, plain_lines, quoted, say, tell},
    settings,
    topology::declared::covers,
};
use malote::{Envelope, EventType, Message, Sealer, SystemClock, Transport, chain, topology::Topology};
use malote_core::{Report, internal::pattern};
use serde::de::IgnoredAny;
use std::{
    collections::BTreeSet,
    io::{self, Read as _},
    sync::Arc,
};

const SOURCE: &str = "malote-publish";
/// Above the limit of an event, so that a truncated payload is refused.
const MAX_INPUT_BYTES: u64 = 2 << 20;

/// Publish a test event
///
/// Sends the event directly to the transport, on the topic that the declarations give its type, and names its consumers. If there
/// are none, it publishes nothing and exits with 3, unless --topic is given.
///
/// The payload is not checked against the type's schema. The event passes through no outbox, so `malote verify` cannot
/// check that it was delivered, and `malote replay` cannot publish it again.
#[derive(clap::Args)]
pub struct Args {
    /// The event type, such as order.placed.v1
    #[arg(value_name = "TYPE")]
    kind: String,
    /// The payload, or - for standard input
    #[arg(value_name = "JSON")]
    payload: String,
    /// The ordering key [default: the event's ID]
    #[arg(long)]
    key: Option<String>,
    /// The topic [default: the declared one]
    #[arg(long, value_name = "NAME")]
    topic: Option<String>,
    /// The transport [default: that of malote dev, or of malote.toml]
    #[arg(long, value_name = "URL", env = "MALOTE_TRANSPORT", hide_env_values = true)]
    transport: Option<String>,
    /// Publish to a transport other than that of a running malote dev
    #[arg(long)]
    yes: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let (file, option) = (settings::get()?, self.transport.as_deref().filter(|url| !url.is_empty()));
        let missing = || CommandError("there is no transport; start `malote dev`, or pass --transport".into());
        file.transport(option)?.ok_or_else(missing)?;
        if !self.yes && (option.is_some() || file.dev_directory.is_none()) {
            return refuse("this is not the transport of a running `malote dev`; add --yes to publish there");
        }
        let topology = Box::pin(topology(&self.kind)).await?;
        let event = match self.topic.clone().map_or_else(|| topic(&topology, &self.kind), Ok) {
            Ok(topic) => EventType { name: self.kind.clone(), topic },
            Err(why) => return refuse(&why),
        };
        let consumers = subscriptions(&topology).filter(|(_, own)| covers(own, &event)).map(|(service, _)| service);
        let consumers = Vec::from_iter(BTreeSet::from_iter(consumers));
        let mut envelope = self.envelope(event)?;
        if let Some(section) = file.topics.get(&envelope.topic) {
            section.record_format().add_headers(&mut envelope);
        }
        let transport = transport::open_existing(option).await?.ok_or_else(missing)?;
        send(&*transport, envelope.clone()).await.map_err(|why| CommandError::new("publishing", why))?;
        let Envelope { id, kind, topic, key, .. } = envelope;
        if self.json {
            json(&serde_json::json!({"id": id, "type": kind, "topic": topic, "key": key, "consumers": consumers}))?;
        } else if consumers.is_empty() {
            tell(&plain_lines(&format!("Published {kind} on topic {topic}, but no known service consumes it.")))?;
        } else {
            let consumers = consumers.join(", ");
            tell(&plain_lines(&format!("Published {kind} for {consumers}.\n  malote show {}", quoted(&key))))?;
        }
        Ok(Exit::Fine)
    }

    fn envelope(&self, EventType { name: kind, topic }: EventType) -> Result<Envelope, CommandError> {
        let payload = match self.payload.as_str() {
            "-" => io::read_to_string(io::stdin().take(MAX_INPUT_BYTES)),
            text => Ok(text.to_owned()),
        };
        let payload = payload.map_err(|error| CommandError::new("standard input", error))?.into();
        let key = self.key.clone().unwrap_or_else(|| uuid::Uuid::nil().to_string());
        let message = Message { kind, topic, key, content_type: "application/json".into(), payload };
        let sealed = Sealer::new(SOURCE, Arc::new(SystemClock)).seal(message);
        let envelope = sealed.map_err(|error| CommandError(error.to_string()))?;
        serde_json::from_slice::<IgnoredAny>(&envelope.payload).map_err(|error| {
            CommandError(format!(r#"the payload is not JSON: {error}; quote it, as in '{{"name": "Ada"}}'"#))
        })?;
        Ok(Envelope { key: self.key.clone().unwrap_or_else(|| envelope.id.to_string()), ..envelope })
    }
}

fn refuse(why: &str) -> Result<Exit, CommandError> {
    say(&format!("malote: not published: {why}"));
    Ok(Exit::Refused)
}

/// The files' declarations. If nobody consumes the type there, also the stored ones, which keep their patterns.
async fn topology(kind: &str) -> Result<Topology, CommandError> {
    let mut topology = sources::topology()?;
    if topics(&topology, kind).is_empty()
        && let Ok(Services { list, opened }) = Services::of(&DatabaseArgs::at(None, None)).await
    {
        for mut stored in sources::with_declarations(Topology::default(), &list).await.services {
            // a removed handler stays in the database for a while
            let is_listed = topology.services.iter().any(|service| service.name == stored.name);
            stored.routes.retain(|route| !is_listed || pattern::is_pattern(&route.consumes.name));
            topology.services.push(stored);
        }
        opened.close().await;
    }
    Ok(topology)
}

fn subscriptions(topology: &Topology) -> impl Iterator<Item = (&str, &EventType)> {
    topology.services.iter().flat_map(|of| of.routes.iter().map(|route| (of.name.as_str(), &route.consumes)))
}

/// The topics on which a type has consumers. A pattern counts only where the type is declared, if it is anywhere.
fn topics<'a>(topology: &'a Topology, kind: &str) -> Vec<&'a str> {
    let consumed = || subscriptions(topology).map(|(_, own)| own);
    let all = topology.services.iter().flat_map(|of| of.all_emitted()).chain(consumed());
    let declared = BTreeSet::from_iter(all.filter(|own| own.name == kind).map(|own| own.topic.as_str()));
    let read = consumed().filter(|own| pattern::matches(&own.name, kind)).map(|own| own.topic.as_str());
    BTreeSet::from_iter(read.filter(|topic| declared.is_empty() || declared.contains(topic))).into_iter().collect()
}

fn topic(topology: &Topology, kind: &str) -> Result<String, String> {
    match topics(topology, kind)[..] {
        [topic] => Ok(topic.to_owned()),
        [] => {
            let consumed = subscriptions(topology).map(|(_, own)| &own.name);
            let nearest = consumed.min_by_key(|name| strsim::osa_distance(name, kind));
            let hint = nearest.map(|name| format!(" (the closest consumed type is {name})")).unwrap_or_default();
            Err(format!("no service consumes {kind}{hint}; add --topic to publish it anyway"))
        }
        ref all => Err(format!("{kind} is consumed from the topics {}; choose one with --topic", all.join(", "))),
    }
}

async fn send(transport: &dyn Transport, envelope: Envelope) -> Result<(), String> {
    transport.ensure(std::slice::from_ref(&envelope.topic)).await.map_err(|error| chain(&error))?;
    let mut publisher = transport.publisher().await.map_err(|error| chain(&error))?;
    let reports = publisher.send(vec![envelope]).await.map_err(|error| chain(&error))?;
    reports.await.into_iter().try_for_each(|report| match report {
        Report::Stored => Ok(()),
        Report::Refused(why) => Err(why),
        Report::Unknown(why) => Err(format!("the event may or may not be stored: {why}")),
    })
}

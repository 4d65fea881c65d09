//! `malote console`: flows, failures, relays and acts in the browser.

use crate::{
    CommandError, Exit, confirm,
    database::DatabaseArgs,
    files,
    out::{print, say},
    relay,
    sources::{self, IndexArgs, Services},
    when,
};
use axum::http::HeaderName;
use ipnet::IpNet;
use malote::{shutdown_signal, telemetry};
use malote_console::{
    access::{Access, Proxies, User},
    index::follow,
    pages::{self, Console, Masks, TraceUrl},
};
use std::{collections::BTreeSet, env, fmt::Display, net::IpAddr, path::PathBuf, time::Duration};
use tokio_util::sync::CancellationToken;

/// Show flows, failures, relays and acts as pages in the browser, until Ctrl-C
///
/// Without --act or --users the pages only look, and answer this machine alone.
///
/// With a transport it checks the broker, and keeps an index of what is published, without payloads, so that flows can be found after the
/// outboxes have forgotten them. Several processes may keep one index.
#[derive(clap::Args)]
pub struct Args {
    /// Where the pages are; others can only reach them with --users [default: 127.0.0.1:8070, or a free port]
    #[arg(long, value_name = "ADDRESS")]
    http: Option<String>,
    /// Where events are read: kafka://host:port[,host:port], or embedded:PATH
    #[arg(long, value_name = "URL", env = "MALOTE_TRANSPORT", hide_env_values = true)]
    transport: Option<String>,
    /// How long the index keeps events
    #[arg(long, value_name = "AGE", default_value = "30d", value_parser = when::age)]
    keep: Duration,
    /// Link each flow to its trace, by a URL in which {trace} stands for the trace id
    #[arg(long, value_name = "URL", env = "MALOTE_TRACE_URL", hide_env_values = true)]
    trace_url: Option<String>,
    /// The time between two background verifications (see malote verify); 0 turns them off
    #[arg(long, value_name = "AGE", default_value = "10m", value_parser = when::age)]
    verify_every: Duration,
    #[command(flatten)]
    index: IndexArgs,
    #[command(flatten)]
    access_options: AccessArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

/// Who may use the pages, and for what.
#[derive(clap::Args)]
#[command(next_help_heading = "Who may use the pages")]
struct AccessArgs {
    /// Print an address with a token in it: whoever opens it may act, under your login name
    #[arg(long, conflicts_with_all = ["users", "proxy"])]
    act: bool,
    /// A list of people, a line each: NAME RIGHTS TOKEN
    ///
    /// RIGHTS is view, payload, act or administer, or several with commas between them. TOKEN is what they log in with, or
    /// sha256: and its hash. People whom only a proxy knows have none, and the name * stands for all others that it knows.
    /// Without a file, MALOTE_CONSOLE_USERS may hold the lines themselves, with ; between them.
    #[arg(long, value_name = "FILE")]
    users: Option<PathBuf>,
    /// Addresses or networks of reverse proxies that say who somebody is, by --proxy-header
    #[arg(long, value_name = "ADDRESS", value_delimiter = ',', value_parser = network)]
    proxy: Vec<IpNet>,
    /// The header in which they say it. They have to remove what a client has sent in it
    #[arg(long, value_name = "NAME", default_value = "x-forwarded-user")]
    proxy_header: HeaderName,
    /// Names by which the pages are asked for, such as console.example.org; by any other they do not answer [default: any name
    /// with --users, otherwise only localhost and 127.0.0.1]
    ///
    /// Needed where a proxy is on this machine: without it, a site whose name leads here could have a browser on this machine
    /// claim to be the proxy.
    #[arg(long, value_name = "NAME", value_delimiter = ',', value_parser = host)]
    allowed_host: Vec<String>,
    /// Fields of payloads that nobody gets to see: card for each of this name, customer.name for those in a customer
    /// [default: what usually holds passwords, tokens, cards, accounts and persons]
    #[arg(long, value_name = "PATH,…")]
    mask: Option<String>,
}

/// The variable with a list of people.
const USERS: &str = "MALOTE_CONSOLE_USERS";

/// One address is a network, too.
fn network(text: &str) -> Result<IpNet, String> {
    let one = text.parse::<IpAddr>().map(IpNet::from);
    one.or_else(|_| text.parse()).map_err(|_| "an address such as 10.0.0.7 or 10.0.0.0/8 is expected".to_owned())
}

/// A host, and no URL: it would never be what a browser says.
fn host(text: &str) -> Result<String, String> {
    let is_host = !text.is_empty() && !text.contains(|c: char| c == '/' || c.is_whitespace());
    is_host.then(|| text.to_owned()).ok_or_else(|| "a name such as console.example.org is expected".to_owned())
}

impl AccessArgs {
    /// Who may do what; and the token of whoever has started the console, where they want to act.
    fn access(&self) -> Result<(Access, Option<String>), CommandError> {
        let list = env::var_os(USERS).map(|list| list.to_string_lossy().into_owned());
        if self.act {
            if list.is_some() {
                return Err(CommandError::new(
                    "--act",
                    format!("it is for one person alone, and {USERS} lists several"),
                ));
            }
            let (access, token) = Access::inviting(&confirm::actor(None)?);
            return Ok((access, Some(token)));
        }
        let users = match (&self.users, list) {
            (Some(file), _) => {
                let list = files::text(file).map_err(|error| CommandError::new(file.display(), error))?;
                listed(file.display(), &list)?
            }
            (None, Some(list)) => listed(USERS, &list)?,
            (None, None) => Vec::new(),
        };
        let proxies = Proxies { header: self.proxy_header.clone(), from: self.proxy.clone() };
        match (users.is_empty(), self.proxy.is_empty()) {
            (true, true) => Ok((Access::open(), None)),
            (true, false) => Err(CommandError::new("--proxy", "--users says what those may do whom the proxy knows")),
            (false, _) => Ok((Access::listed(users, Some(proxies)), None)),
        }
    }
}

/// Those on a list. An empty one may be a secret that did not arrive, and must not open the pages.
fn listed(database: impl Display, list: &str) -> Result<Vec<User>, CommandError> {
    match User::read(list) {
        Ok(users) if users.is_empty() => Err(CommandError::new(database, "nobody is listed")),
        read => read.map_err(|error| CommandError::new(database, error)),
    }
}

impl Args {
    pub async fn run(self) -> Result<Exit, CommandError> {
        let (access, token) = self.access_options.access()?;
        let access = access.at_hosts(self.access_options.allowed_host.clone());
        let trace_url = self.trace_url.as_deref().filter(|url| !url.is_empty()).map(str::parse::<TraceUrl>);
        let trace_url = trace_url.transpose().map_err(|why| CommandError::new("--trace-url", why))?;
        let _telemetry = telemetry::init("malote-console");
        let (topology, transport) = (sources::topology()?, relay::transport(self.transport.as_deref()).await?);
        let index = if transport.is_some() { Some(self.index.make()?) } else { self.index.find()? };
        let Services { list, opened } = Services::of(&self.database).await?;
        let address = self.http.as_deref();
        let listener = pages::listen(address, &access).await;
        let listener = listener.map_err(|error| CommandError::new(address.unwrap_or(pages::HTTP), error))?;
        let at = listener.local_addr().map_err(|error| CommandError::new("--http", error))?;
        let stop = CancellationToken::new();
        let (verifier, verified) = crate::verify::verifier(&self.database, transport.clone()).await?;
        let verification = (!self.verify_every.is_zero()).then(|| verifier.spawn(self.verify_every, stop.clone()));
        let topics: BTreeSet<String> =
            topology.services.iter().flat_map(|of| of.topics().into_iter().chain(of.emitted_topics())).collect();
        let indexing = index.clone().zip(transport.clone()).filter(|_| !topics.is_empty()).map(|(index, transport)| {
            tokio::spawn(follow(index, transport, topics.into_iter().collect(), self.keep, stop.clone()))
        });
        if index.is_none() {
            say("malote: there is no index of events; --transport URL makes one");
        } else if indexing.is_none() && self.transport.is_some() {
            say("malote: no flow document says which topics there are, so no events are read (see malote map --help)");
        }
        print(&format!("The console is at http://{at}. Ctrl-C stops it.\n"))?;
        if let Some(token) = token {
            print(&format!("To act there, open http://{at}/login?token={token}\n"))?;
        }
        let database = self.database;
        let (unfiltered, _) = database.unfiltered().await?;
        let command = Box::new(move |arguments: &str, service: Option<&str>| match arguments {
            // --service would select a publisher, and leave out the events that the service consumes
            "verify" => unfiltered.command(arguments, None),
            _ => database.command(arguments, service),
        });
        let masks = self.access_options.mask.as_deref().map(Masks::read).unwrap_or_default();
        let console = Console::new(list, index, topology, access)
            .with_command(command)
            .with_transport(transport)
            .with_masks(masks)
            .with_verification(verification)
            .with_trace_url(trace_url);
        let serving = tokio::spawn(pages::serve(listener, console, stop.clone()));
        shutdown_signal().await;
        stop.cancel();
        let _ = serving.await;
        if let Some(indexing) = indexing {
            let _ = indexing.await;
        }
        opened.close().await;
        verified.close().await;
        Ok(Exit::Fine)
    }
}

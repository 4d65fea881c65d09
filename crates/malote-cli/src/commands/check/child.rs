//! `malote check -- COMMAND`: takes a declaration from an application that runs only for that.

use super::{Args, declarations, report::Section};
use crate::{
    input::files::Current,
    output::CommandError,
    settings::{self, Settings, declaration::Declared, declaration_file::changes, sidecar},
    shared::child::{self, Child, Endpoint, Signals},
};
use std::time::Duration;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// The command may have to compile the application.
const STARTUP: Duration = Duration::from_secs(300);

/// Returns the service's name; `None` without a command.
pub async fn check(args: &Args, section: &mut Section) -> Result<Option<String>, CommandError> {
    if args.application.is_empty() {
        return Ok(None);
    }
    let file = settings::load()?;
    let served = fetch(args, &file).await?;
    let name = served.name.clone();
    if !file.has_declaration(&name) {
        section.checked.push(format!("{name}: read from the application"));
        if !args.against.is_empty() {
            section.skip(format!("earlier declarations of {name}: --against needs a committed declaration file"), true);
        }
        settings::replace(file.with_served(served));
    } else if let Some(Declared { file: Some(path), json, .. }) = file.declared(&name).read_declaration(&Current)? {
        let changes = Vec::from_iter(changes(&json, &served.json).iter().map(ToString::to_string));
        declarations::report(&declarations::relative(&file, &path), &changes, section);
    }
    Ok(Some(name))
}

async fn fetch(args: &Args, file: &Settings) -> Result<Declared, CommandError> {
    let options = sidecar::Settings { to: args.to.clone(), secrets: args.secrets.clone(), ..Default::default() };
    let name = file.services.keys().next().filter(|_| file.services.len() == 1).map(String::as_str);
    // not the endpoint of a running `malote dev`
    let options = settings::load_file()?.unchecked_sidecar_of(name.unwrap_or_default(), &options)?;
    let endpoint = Endpoint::new(&options)?;
    let mut command = endpoint.command(&args.application)?;
    // standard output is for the report
    command.stdout(std::io::stderr());
    let (options, stop, mut served) = (endpoint.over(options), CancellationToken::new(), None);
    let read = Box::pin(async {
        let late = |_| CommandError(format!("the application has not listened on $PORT within {STARTUP:?}"));
        let read = timeout(STARTUP, stop.run_until_cancelled(child::declaration(file, name, &options)));
        served = read.await.map_err(late)?.transpose()?;
        Ok(())
    });
    let mut signals = Signals::listen()?;
    let code = Child::spawn(command)?.supervise(&mut signals, &stop, read).await?;
    // tokio never restores a signal's default action
    tokio::spawn(async move {
        signals.stop().await;
        std::process::exit(130)
    });
    served.ok_or_else(|| {
        CommandError(format!("the application exited with code {code} before it served its declaration"))
    })
}

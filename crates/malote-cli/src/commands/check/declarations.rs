//! Whether the files that the other checks read describe the applications.

use super::{Args, report::Section};
use crate::{
    output::CommandError,
    settings::{self, Settings},
    topology::Documents,
};
use std::path::Path;

/// `compared` is the service that has run as a child process.
pub async fn check(
    args: &Args,
    documents: &Documents,
    compared: Option<&str>,
    section: &mut Section,
) -> Result<(), CommandError> {
    let settings = settings::get()?;
    let services = Vec::from_iter(settings.services.iter().filter(|_| documents.settings.is_some()));
    let with_file = Vec::from_iter(
        services.iter().filter(|(name, service)| service.declaration.is_some() && Some(name.as_str()) != compared),
    );
    if args.to.is_some() && with_file.len() + usize::from(compared.is_some()) > 1 {
        let why = "applies to one service, but several have a declaration file; set `to` for each sidecar instead";
        return Err(CommandError::new("--to (or MALOTE_TO)", why));
    }
    let mut without_endpoint = Vec::new();
    for (name, service) in with_file {
        let file = relative(settings, service.declaration.as_deref().unwrap_or(Path::new("")));
        match args.to.is_some() || service.sidecar.as_ref().is_some_and(|sidecar| sidecar.to.is_some()) {
            true => compare(args, settings, name, &file, section).await,
            false => without_endpoint.push(name.to_string()),
        }
    }
    let flows = Vec::from_iter(documents.flows.iter().map(|file| relative(settings, file)));
    let listed = services.iter().filter(|(_, service)| service.lists_types()).map(|(name, _)| name.to_string());
    for (names, why) in [
        (without_endpoint, "no endpoint is known; start each application, and set `sidecar.to` or --to"),
        (flows, "compare each flow document with `Runtime::map()` in a test"),
        (listed.collect(), "lists in malote.toml cannot be compared with it; use a declaration file"),
    ] {
        section.not_checked.extend((!names.is_empty()).then(|| format!("the code of {}: {why}", names.join(", "))));
    }
    Ok(())
}

#[cfg(not(files_only))]
pub fn report(file: &str, changes: &[String], section: &mut Section) {
    match changes {
        [] => section.checked.push(format!("{file} is current")),
        _ => section.errors.push(format!("{file} is out of date; run `malote declaration`\n{}", changes.join("\n"))),
    }
}

pub fn relative(settings: &Settings, file: &Path) -> String {
    file.strip_prefix(settings.folder()).unwrap_or(file).display().to_string()
}

#[cfg(not(files_only))]
async fn compare(args: &Args, settings: &Settings, name: &str, file: &str, section: &mut Section) {
    use crate::{
        input::clock,
        settings::sidecar,
        sidecar::{application::Application, declaration::Comparison},
    };
    const TIMEOUT: std::time::Duration = std::time::Duration::from_secs(10);

    let unknown = |why: CommandError| format!("whether {file} is current: {why}");
    let running = async {
        let options = sidecar::Settings { to: args.to.clone(), secrets: args.secrets.clone(), ..Default::default() };
        let application = Application::new(&settings.sidecar_of(name, &options)?, clock::timeout(TIMEOUT))?;
        application.declaration_hash().await.map_err(|why| CommandError::new(name, why)).map(|_| application)
    };
    let application = match running.await {
        Ok(application) => application,
        Err(why) => return section.skip(unknown(why), args.to.is_some()),
    };
    match Comparison::fetch(settings, name, &application).await {
        Ok(Comparison { changes, .. }) => report(file, &changes, section),
        Err(why) => section.unreadable.push(unknown(why)),
    }
}

#[cfg(files_only)]
async fn compare(args: &Args, _: &Settings, _: &str, file: &str, section: &mut Section) {
    section.skip(format!("whether {file} is current: this demo build cannot ask an application"), args.to.is_some());
}

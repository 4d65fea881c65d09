//! The example programs as processes.

use crate::{Backend, Client, Database, Edge, Fault, orders, payments, polyglot, program};
use malote_testkit::{fleet::Fleet, wait::wait_until};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    process::Command,
    sync::{Arc, Mutex},
};
use tempfile::TempDir;

const HOUR_MS: &str = "3600000";

/// No timeout fires and no lease expires, unless the test sets a short one.
const DEFAULTS: &[(&str, &str)] = &[
    ("MALOTE_LEASE_MS", HOUR_MS),
    ("MALOTE_REQUEST_MS", HOUR_MS),
    ("MALOTE_PAYMENT_DEADLINE_MS", HOUR_MS),
    ("MALOTE_ANSWER_MS", HOUR_MS),
    ("MALOTE_PAYMENT_ANSWER_MS", HOUR_MS),
    ("MALOTE_PROVIDER_MS", HOUR_MS),
    ("MALOTE_RESERVATION_MS", HOUR_MS),
    ("MALOTE_HTTP", "127.0.0.1:0"),
    ("RUST_LOG", "info"),
];

/// Settings under which the work of a killed process is soon taken over.
///
/// On a slow machine a live process loses these leases too. That is one more fault, so a test that uses them may assert
/// only what holds under any faults.
pub const SHORT_LEASES: &[(&str, &str)] = &[("MALOTE_LEASE_MS", "1000"), ("MALOTE_KAFKA_SESSION_MS", "3000")];

/// Processes on a backend. They are killed when this is dropped, and a failing test prints the ends of their logs.
///
/// A process has a role: one service (`ledger`), all services of an example (`payments`, `orders`), `provider` or
/// `demo`. The role is also its name; replicas are `ledger-2`, `ledger-3` and so on.
pub struct System {
    // first, so that the processes end before what they use
    pub(crate) fleet: Fleet,
    /// The role of each process in `fleet`.
    roles: Vec<String>,
    /// The services that have been started.
    services: BTreeSet<&'static str>,
    settings: Vec<(String, String)>,
    /// The further variables of each application's current release.
    releases: Arc<Mutex<BTreeMap<&'static str, Variables>>>,
    /// The databases and the transport.
    pub backend: Backend,
    _logs: TempDir,
}

type Variables = Vec<(&'static str, String)>;

/// What a role runs.
struct Role {
    program: &'static str,
    argument: Option<&'static str>,
    services: Vec<&'static str>,
}

impl Role {
    fn named(role: &str) -> Self {
        if let Some(service) = role.strip_suffix(polyglot::SIDECAR) {
            return Self { program: "malote", argument: Some("sidecar"), services: Self::named(service).services };
        }
        for (program, services) in [("payments", payments::SERVICES), ("orders", orders::SERVICES)] {
            if role == program {
                return Self { program, argument: Some("all"), services: services.to_vec() };
            }
            if let Some(&service) = services.iter().find(|service| **service == role) {
                return Self { program, argument: Some(service), services: vec![service] };
            }
        }
        match role {
            "demo" => {
                Self { program: "demo", argument: None, services: [payments::SERVICES, orders::SERVICES].concat() }
            }
            "provider" => Self { program: "provider", argument: None, services: Vec::new() },
            _ => panic!("there is no role {role}"),
        }
    }
}

impl System {
    /// A system without processes. `settings` are environment variables; an empty one has the program's own default.
    pub fn new(backend: Backend, settings: &[(&str, &str)]) -> Self {
        let logs = tempfile::tempdir().expect("a folder");
        let settings = settings.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())).collect();
        let fleet = Fleet::new(logs.path());
        let (roles, services, releases) = Default::default();
        Self { fleet, roles, services, settings, releases, backend, _logs: logs }
    }

    /// A system with a ready process for each of `roles`.
    pub async fn start(backend: Backend, roles: &[&str], settings: &[(&str, &str)]) -> Self {
        let mut system = Self::new(backend, settings);
        system.add(roles).await;
        system
    }

    /// Starts a process for each of `roles`, and waits until they are ready. Repeat a role for replicas.
    pub async fn add(&mut self, roles: &[&str]) {
        let names: Vec<_> = roles.iter().map(|role| self.spawn(role)).collect();
        for name in names {
            self.fleet.ready(self.index(&name)).await;
        }
    }

    /// Starts a process without waiting for it, and returns its name. Start `provider` before the order services.
    pub fn spawn(&mut self, role: &str) -> String {
        let Role { program, argument, .. } = Role::named(role);
        let name = self.register(role);
        let mut settings = self.environment();
        // with a static identity a restart moves no partitions; a test that sets the variable gets dynamic members instead
        if settings.extract_if(.., |(variable, _)| variable == "MALOTE_KAFKA_INSTANCE").count() == 0 {
            settings.push(("MALOTE_KAFKA_INSTANCE".into(), name.clone()));
        }
        let (ready, http) = if role == "provider" { ("/health", "PROVIDER_HTTP") } else { ("/ready", "MALOTE_HTTP") };
        self.fleet.add(&name, ready, move |address| {
            let mut command = command(program, &settings);
            command.args(argument).env(http, address);
            command
        });
        name
    }

    /// Starts the application of each service from `examples/polyglot`, with a sidecar, and waits until they are ready. The
    /// application has the service as its role.
    pub async fn add_polyglot(&mut self, services: &[&'static str], options: &'static [&'static str]) {
        self.add_applications(polyglot::POLYGLOT, services, &[]).await;
        self.add_sidecars(&polyglot::POLYGLOT.folder(), services, options).await;
    }

    /// The same for `examples/purchase`. Needs the role `provider`, and the setting `MALOTE_APPROVAL_MS`.
    pub async fn add_purchase(&mut self, options: &'static [&'static str]) {
        let (settings, project) = (BTreeMap::from_iter(self.environment()), self.backend.path("purchase"));
        let variables = [
            ("PROVIDER_URL", settings["MALOTE_PROVIDER"].clone()),
            ("REPLY_WITHIN", format!("{}ms", settings["MALOTE_ANSWER_MS"])),
            ("APPROVAL_WITHIN", format!("{}ms", settings["MALOTE_APPROVAL_MS"])),
        ];
        self.add_applications(polyglot::PURCHASE, orders::SERVICES, &variables).await;
        // the deadlines are part of the declaration
        polyglot::PURCHASE.copy_project(&project);
        self.write_declaration("order");
        self.add_sidecars(&project, orders::SERVICES, options).await;
    }

    fn write_declaration(&self, service: &str) {
        let mut declare = command("malote", &[]);
        declare.args(["declaration", "--service", service, "--to", &self.endpoint(service)]);
        declare.current_dir(self.backend.path("purchase")).envs([polyglot::SECRET]);
        let output = declare.output().expect("it runs");
        assert!(output.status.success(), "{output:?}");
    }

    /// Stops a service of the purchase for a deploy: its sidecar gracefully, and then its application.
    pub async fn stop_release(&mut self, service: &str) {
        self.stop_process(&format!("{service}{}", polyglot::SIDECAR), "TERM").await;
        self.inject(Fault::Kill(service));
    }

    /// Starts its application with these further variables, and its sidecar with the declaration that results.
    pub async fn start_release(&mut self, service: &'static str, variables: Vec<(&'static str, String)>) {
        self.releases.lock().expect("no panic").insert(service, variables);
        self.restart(service).await;
        self.write_declaration(service);
        self.restart(&format!("{service}{}", polyglot::SIDECAR)).await;
    }

    async fn add_applications(
        &mut self,
        example: polyglot::Example,
        services: &[&'static str],
        variables: &[(&'static str, String)],
    ) {
        for &service in services {
            let (name, database, variables) =
                (self.register(service), self.backend.location(service), variables.to_vec());
            let releases = self.releases.clone();
            self.fleet.add(name, "/health", move |address| {
                let mut command = example.application(service, &database, address);
                let release = releases.lock().expect("no panic").get(service).cloned();
                command.envs(variables.clone()).envs(release.unwrap_or_default());
                command
            });
        }
        self.until_last_ready(services.len()).await;
    }

    async fn add_sidecars(&mut self, project: &Path, services: &[&'static str], options: &'static [&'static str]) {
        for &service in services {
            let (to, project) = (self.endpoint(service), project.to_owned());
            let (name, mut settings) = (self.register(&format!("{service}{}", polyglot::SIDECAR)), self.environment());
            settings.push(("MALOTE_STORE".into(), self.backend.location(service)));
            // a sidecar takes Kafka's settings from the URL
            let kafka = self.backend.transport.as_ref().filter(|url| url.starts_with("kafka://"));
            let session = self.settings.iter().rfind(|(name, _)| name == "MALOTE_KAFKA_SESSION_MS");
            if let Some((url, (_, session))) = kafka.zip(session) {
                settings.push(("MALOTE_TRANSPORT".into(), format!("{url}?session.timeout.ms={session}")));
            }
            self.fleet.add(name, "/ready", move |address| {
                let mut command = command("malote", &settings);
                command.args(["sidecar", "--service", service, "--to", &to, "--http", address]).args(options);
                command.current_dir(&project).envs([polyglot::SECRET]);
                command
            });
        }
        self.until_last_ready(services.len()).await;
    }

    fn endpoint(&self, application: &str) -> String {
        format!("{}/events", self.fleet.base(self.index(application)))
    }

    async fn until_last_ready(&self, processes: usize) {
        for at in self.fleet.size() - processes..self.fleet.size() {
            self.fleet.ready(at).await;
        }
    }

    /// Creates the databases of the next process, and returns its name.
    fn register(&mut self, role: &str) -> String {
        for service in Role::named(role).services {
            if self.services.insert(service) {
                self.backend.create_database(service);
            }
        }
        self.roles.push(role.to_owned());
        match self.roles.iter().filter(|other| *other == role).count() {
            1 => role.to_owned(),
            replicas => format!("{role}-{replicas}"),
        }
    }

    /// A program of the workspace with this system's settings, for a test that runs it to its end.
    pub fn command(&self, program: &str) -> Command {
        command(program, &self.environment())
    }

    /// Of two settings with one name, the later one counts.
    fn environment(&self) -> Vec<(String, String)> {
        let mut all: Vec<_> = DEFAULTS.iter().map(|&(name, value)| (name, value.to_owned())).collect();
        all.extend(self.backend.settings());
        all.push(("PROVIDER_BOOK", self.backend.path("provider.db").display().to_string()));
        let provider = self.roles.iter().position(|role| role == "provider").filter(|at| *at < self.fleet.size());
        all.extend(provider.map(|at| ("MALOTE_PROVIDER", self.fleet.base(at))));
        all.into_iter().map(|(name, value)| (name.to_owned(), value)).chain(self.settings.clone()).collect()
    }

    /// The names of the processes, in the order of their first start.
    pub fn processes(&self) -> Vec<String> {
        (0..self.fleet.size()).map(|at| self.fleet.name(at).to_owned()).collect()
    }

    /// The role of a process.
    pub fn role(&self, process: &str) -> &str {
        &self.roles[self.index(process)]
    }

    pub(crate) fn index(&self, process: &str) -> usize {
        let found = (0..self.fleet.size()).find(|at| self.fleet.name(*at) == process);
        found.unwrap_or_else(|| panic!("there is no process {process} among {:?}", self.processes()))
    }

    /// A client of a process. Its address stays the same over restarts.
    pub fn client(&self, process: &str) -> Client {
        Client::new(self.fleet.base(self.index(process)))
    }

    /// All processes that run a service, or have it as their role.
    pub fn edge(&self, service: &str) -> Edge {
        let serves = |role: &str| role == service || Role::named(role).services.contains(&service);
        let processes = self
            .processes()
            .into_iter()
            .filter(|process| serves(self.role(process)) && !self.role(process).ends_with(polyglot::SIDECAR));
        Edge::new(processes.map(|process| self.client(&process)).collect())
    }

    /// Connects to a service's database.
    pub async fn db(&self, service: &str) -> Database {
        self.backend.db(service).await
    }

    /// The standard output of a process so far.
    pub fn stdout(&self, process: &str) -> String {
        self.fleet.stdout(self.index(process))
    }

    /// The log of a process so far.
    pub fn stderr(&self, process: &str) -> String {
        self.fleet.stderr(self.index(process))
    }

    /// Whether a process is alive.
    pub fn is_running(&self, process: &str) -> bool {
        self.fleet.exit_status(self.index(process)).is_none()
    }

    /// Starts a stopped or killed process again, and waits until it is ready.
    pub async fn restart(&mut self, process: &str) {
        assert!(!self.is_running(process), "{process} is still running");
        self.fleet.restart(self.index(process));
        self.fleet.ready(self.index(process)).await;
    }

    /// Starts a killed process again, without waiting until it is ready.
    pub async fn revive(&mut self, process: &str) {
        self.expire_claims(process).await;
        self.fleet.restart(self.index(process));
    }

    /// Expires the claims in the databases of a killed process: on idempotency keys, and on parked messages. Claims
    /// outlast the time limit of their work, and a limit short enough to wait for would stop a slow machine.
    pub(crate) async fn expire_claims(&self, process: &str) {
        let now = if self.backend.is_postgres() { "malote.clock()" } else { "(SELECT now FROM malote.clock)" };
        let expire = format!(
            "UPDATE malote.idempotency SET lease_until = {now} WHERE done_at IS NULL;
             UPDATE malote.lane SET due_at = {now} WHERE due_at > {now}"
        );
        for service in Role::named(self.role(process)).services {
            self.db(service).await.execute(&expire).await.expect("the claims expire");
        }
    }

    /// Sends a process a signal (`TERM`, `INT`), and waits until it has exited with success.
    pub async fn stop_process(&self, process: &str, signal: &str) {
        self.fleet.signal(self.index(process), signal);
        self.until_exit(process).await;
    }

    /// Stops all processes gracefully; each must exit with success.
    pub async fn stop(self) {
        let processes = self.processes();
        processes.iter().for_each(|process| self.fleet.signal(self.index(process), "TERM"));
        for process in &processes {
            self.until_exit(process).await;
        }
    }

    async fn until_exit(&self, process: &str) {
        let status = async || self.fleet.exit_status(self.index(process));
        let status = wait_until(&format!("{process} exits"), status, Option::is_some).await;
        assert!(status.is_some_and(|status| status.success()), "{process} has ended with {status:?}");
    }

    /// The differences between the topics and the outboxes of all services, which must be idle.
    pub(crate) async fn topic_violations(&self, topics: &checker::topics::Topics) -> Vec<String> {
        let services = Vec::from_iter(self.services.iter().copied());
        topics.check(&self.backend.databases(), &services).await.expect("the databases are there")
    }
}

impl Drop for System {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}", self.fleet.logs());
        }
    }
}

/// The program inherits no settings from whoever runs the tests, except the switch of a mutant.
pub(crate) fn command(name: &str, settings: &[(String, String)]) -> Command {
    let mut command = Command::new(program(name));
    for (name, _) in std::env::vars() {
        if (name.starts_with("MALOTE_") || name.starts_with("OTEL_")) && name != "MALOTE_PLANTED" {
            command.env_remove(name);
        }
    }
    command.envs(settings.iter().map(|(name, value)| (name, value)));
    command
}

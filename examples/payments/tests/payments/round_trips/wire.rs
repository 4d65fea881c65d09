//! A proxy that records the round trips of PostgreSQL's wire protocol.

use std::{
    collections::HashMap,
    fmt, io,
    sync::{Arc, Mutex},
};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
};

/// Who is connected to which database.
#[derive(Clone, Copy, Default, PartialEq)]
pub struct Link {
    pub service: &'static str,
    pub to_log: bool,
}

/// What a client sends until the server responds, and that response. Pipelined statements are one round trip.
#[derive(Clone, Default)]
pub struct Trip {
    pub link: Link,
    /// A logical time, from [`Trace::tick`].
    pub start: u64,
    /// When the last message of the response arrived.
    pub end: Option<u64>,
    /// The `start` of the first round trip of its transaction.
    pub transaction: u64,
    pub ends_transaction: bool,
    /// How many statements the server has completed, including BEGIN and COMMIT.
    pub statements: usize,
    pub sql: String,
    pub sent: String,
    pub received: String,
}

impl fmt::Debug for Trip {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let database = if self.link.to_log { "log" } else { "store" };
        let sql = if self.sql.is_empty() { "(ping or connection start)" } else { self.sql.trim_end() };
        write!(f, "{:7} {database:5} {sql:.120}", self.link.service)
    }
}

/// The round trips of all connections, in the order of their starts.
#[derive(Default)]
pub struct Trace {
    pub trips: Vec<Trip>,
    clock: u64,
}

impl Trace {
    fn tick(&mut self) -> u64 {
        self.clock += 1;
        self.clock
    }
}

/// Starts a proxy to a port on loopback, and returns its own port. It ends with the runtime.
pub async fn record(link: Link, server: u16, trace: Arc<Mutex<Trace>>) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            tokio::spawn(forward(link, client, server, trace.clone()));
        }
    });
    port
}

async fn forward(link: Link, mut client: TcpStream, server: u16, trace: Arc<Mutex<Trace>>) -> io::Result<()> {
    let mut server = TcpStream::connect(("127.0.0.1", server)).await?;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let mut session = Session { link, ..Session::default() };
    // the startup message has no type byte, so it gets a dummy
    let (mut requests, mut responses) = (vec![0_u8], Vec::<u8>::new());
    loop {
        requests.reserve(1 << 16);
        responses.reserve(1 << 16);
        let (count, is_request) = tokio::select! {
            count = client.read_buf(&mut requests) => (count?, true),
            count = server.read_buf(&mut responses) => (count?, false),
        };
        if count == 0 {
            return Ok(());
        }
        let (buffer, to) = if is_request { (&mut requests, &mut server) } else { (&mut responses, &mut client) };
        let chunk = buffer[buffer.len() - count..].to_vec();
        // recorded before it is forwarded, so a cause always precedes its effect in the trace
        while let Some((kind, body)) = take_message(buffer) {
            let observe = if is_request { Session::request } else { Session::response };
            observe(&mut session, &mut trace.lock().unwrap(), kind, &body);
        }
        to.write_all(&chunk).await?;
    }
}

/// Removes the first message if it is complete, and returns its type and body.
fn take_message(buffer: &mut Vec<u8>) -> Option<(u8, String)> {
    let end = 1 + u32::from_be_bytes(buffer.get(1..5)?.try_into().ok()?) as usize;
    let message = (buffer[0], String::from_utf8_lossy(buffer.get(5..end)?).into_owned());
    buffer.drain(..end);
    Some(message)
}

#[derive(Default)]
struct Session {
    link: Link,
    /// The index of its latest round trip.
    latest: Option<usize>,
    prepared: HashMap<String, String>,
}

impl Session {
    fn request(&mut self, trace: &mut Trace, kind: u8, body: &str) {
        let start = trace.tick();
        let latest = self.latest.map(|index| &trace.trips[index]);
        if latest.is_none_or(|trip| trip.end.is_some()) {
            let transaction = latest.filter(|trip| !trip.ends_transaction).map_or(start, |trip| trip.transaction);
            self.latest = Some(trace.trips.len());
            trace.trips.push(Trip { link: self.link, start, transaction, ..Trip::default() });
        }
        let trip = &mut trace.trips[self.latest.unwrap()];
        trip.sent.push_str(body);
        let fields: Vec<&str> = body.splitn(3, '\0').collect();
        match kind {
            b'Q' => trip.sql.push_str(&one_line(fields[0])),
            b'B' => trip.sql.push_str(&self.prepared[fields[1]]),
            b'P' => {
                self.prepared.insert(fields[0].to_owned(), one_line(fields[1]));
                trip.sql.push_str("(prepare) ");
            }
            _ => {}
        }
    }

    fn response(&mut self, trace: &mut Trace, kind: u8, body: &str) {
        // a notification responds to no request
        let Some(index) = self.latest.filter(|_| kind != b'A') else { return };
        let end = trace.tick();
        let trip = &mut trace.trips[index];
        trip.end = Some(end);
        trip.received.push_str(body);
        // CommandComplete, or PortalSuspended if the client limits the rows
        trip.statements += usize::from(matches!(kind, b'C' | b's'));
        trip.ends_transaction = kind == b'Z' && body == "I";
    }
}

fn one_line(sql: &str) -> String {
    let code = sql.lines().filter_map(|line| line.split("--").next());
    code.flat_map(str::split_whitespace).flat_map(|word| [word, " "]).collect()
}

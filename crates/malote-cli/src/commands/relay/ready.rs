//! `malote relay ready`: a health check for containers that have no HTTP client.

use crate::{
    input::clock,
    output::{CommandError, Exit, say},
    settings,
};
use std::{io, time::Duration};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};

/// The longest answer that is read.
const MAX_RESPONSE: u64 = 64 << 10;

/// Check whether a running relay is ready; exits with 0 if it is, otherwise with 1
#[derive(clap::Args)]
pub struct Args {
    /// The relay's HTTP address [default: 127.0.0.1:9464]
    #[arg(long, value_name = "ADDRESS", env = "MALOTE_HTTP")]
    http: Option<String>,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let address = settings::get()?.http(self.http.as_deref(), None);
        let asked = tokio::time::timeout(clock::timeout(Duration::from_secs(5)), get_ready(address)).await;
        let answer = asked.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()));
        let why = match answer {
            Ok(answer) if answer.starts_with("HTTP/1.1 200 ") => return Ok(Exit::Fine),
            Ok(answer) => answer.split_once("\r\n\r\n").map_or(answer.clone(), |(_, body)| body.to_owned()),
            Err(error) => error.to_string(),
        };
        say(&format!("malote: {address}: {why}"));
        Ok(Exit::Wrong)
    }
}

async fn get_ready(address: &str) -> io::Result<String> {
    let mut stream = TcpStream::connect(address).await?;
    stream.write_all(format!("GET /ready HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n").as_bytes()).await?;
    let mut answer = Vec::new();
    stream.take(MAX_RESPONSE).read_to_end(&mut answer).await?;
    Ok(String::from_utf8_lossy(&answer).into_owned())
}

//! A proxy to PostgreSQL that stalls, or breaks at a COMMIT, on request.

use crate::common::{Fixture, TestStore};
use malote::postgres::Postgres;
use std::{
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicU8, Ordering},
    },
};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
    sync::watch,
};

/// When the connection breaks, once. 0 stands for never.
#[derive(Clone, Copy, Debug)]
#[repr(u8)]
pub enum Break {
    /// The next COMMIT is carried over, and its answer is not.
    BehindCommit = 1,
    /// The next COMMIT is not carried over.
    BeforeCommit = 2,
    /// The next COMMIT gets no response, and its connection stays open, as on a primary that hangs.
    Hang = 3,
}

#[derive(Clone)]
pub struct Proxy {
    pub address: SocketAddr,
    /// While it is true nothing is carried over.
    pub stalled: watch::Sender<bool>,
    /// Set when the client has given up on a COMMIT that hangs.
    pub abandoned: watch::Sender<bool>,
    breaks: Arc<AtomicU8>,
}

/// An empty store, reached directly and through a proxy.
pub struct Proxied {
    pub direct: Postgres,
    pub proxied: Postgres,
    pub proxy: Proxy,
}

impl Fixture for Proxied {
    async fn create() -> Option<Self> {
        let (direct, url) = Postgres::shared("proxied").await?;
        let (_, after_user) = url.split_once('@').expect("a user");
        let (server, _) = after_user.split_once('/').expect("a database");
        let proxy = Proxy::to(server.to_owned()).await;
        let proxied = Postgres::connect(&url.replace(server, &proxy.address.to_string())).await.unwrap();
        Some(Self { direct, proxied, proxy })
    }
}

impl Proxy {
    /// A proxy to `server`, such as `127.0.0.1:5432`.
    async fn to(server: String) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let proxy = Self {
            address,
            stalled: watch::Sender::new(false),
            abandoned: watch::Sender::new(false),
            breaks: Arc::default(),
        };
        let shared = proxy.clone();
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(carry(client, server.clone(), shared.clone()));
            }
        });
        proxy
    }

    pub fn breaks(&self, when: Break) {
        self.breaks.store(when as u8, Ordering::SeqCst);
    }
}

async fn carry(client: TcpStream, server: String, Proxy { stalled, abandoned, breaks, .. }: Proxy) {
    let mut stalled = stalled.subscribe();
    let Ok(server) = TcpStream::connect(server).await else { return };
    let (mut from_client, mut to_client) = client.into_split();
    let (mut from_server, mut to_server) = server.into_split();
    let (mut asked, mut answered) = (vec![0; 65_536], vec![0; 65_536]);
    loop {
        tokio::select! {
            read = from_client.read(&mut asked) => {
                let Ok(length @ 1..) = read else { return };
                if stalled.wait_for(|stalled| !stalled).await.is_err() {
                    return;
                }
                let message = &asked[..length];
                let commits = message.windows(6).any(|text| text == b"COMMIT");
                let breaking = if commits { breaks.swap(0, Ordering::SeqCst) } else { 0 };
                if breaking == Break::Hang as u8 {
                    drop((from_server, to_server));
                    let _ = from_client.read(&mut asked).await;
                    abandoned.send_replace(true);
                    return;
                }
                if breaking == Break::BeforeCommit as u8 || to_server.write_all(message).await.is_err() {
                    return;
                }
                if breaking == Break::BehindCommit as u8 {
                    // it has been done when the server says so, which nobody hears
                    let _ = from_server.read(&mut answered).await;
                    return;
                }
            }
            read = from_server.read(&mut answered) => {
                let Ok(length @ 1..) = read else { return };
                if to_client.write_all(&answered[..length]).await.is_err() {
                    return;
                }
            }
        }
    }
}

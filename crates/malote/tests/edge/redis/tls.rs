//! A Redis that accepts only TLS.

use crate::common::{Fixture, wait_until};
use crate::fixture::{EdgeFixture, PAY};
use malote::{edge::Redis, sqlite::Sqlite};
use malote_testkit::servers;
use redis::{AsyncCommands, aio::MultiplexedConnection};
use std::process::Command;

struct TlsRedis {
    server: servers::Redis,
    /// Opened before the plain port was closed.
    admin: MultiplexedConnection,
    folder: tempfile::TempDir,
}

impl Fixture for TlsRedis {
    async fn create() -> Option<Self> {
        let (server, folder) = (servers::Redis::start_or_skip()?, tempfile::tempdir().unwrap());
        let signed = "-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1";
        for (name, options) in [("ca", ""), ("other-ca", ""), ("server", signed), ("client", signed)] {
            let arguments = format!(
                "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN={name} -keyout {name}.key \
                 -out {name}.pem {options}"
            );
            let made = Command::new("openssl").args(arguments.split_whitespace()).current_dir(&folder).output();
            assert!(made.as_ref().is_ok_and(|made| made.status.success()), "{made:?}");
        }
        let admin = redis::Client::open(server.url()).unwrap().get_multiplexed_async_connection().await.unwrap();
        let mut redis = Self { server, admin, folder };
        let (cert, key, ca) = (redis.file("server.pem"), redis.file("server.key"), redis.file("ca.pem"));
        redis.configure(&["tls-cert-file", &cert, "tls-key-file", &key, "tls-ca-cert-file", &ca]).await;
        redis.configure(&["port", "0", "tls-auth-clients", "no"]).await;
        redis.configure(&["tls-port", &redis.server.port().to_string()]).await;
        Some(redis)
    }
}

impl TlsRedis {
    fn file(&self, name: &str) -> String {
        self.folder.path().join(name).display().to_string()
    }

    async fn configure(&mut self, settings: &[&str]) {
        redis::cmd("CONFIG").arg("SET").arg(settings).exec_async(&mut self.admin).await.unwrap();
    }

    /// Repeats a payment until Redis holds its response.
    async fn assert_caches(&mut self, parameters: &str) {
        self.admin.flushall::<()>().await.unwrap();
        let url = format!("rediss://127.0.0.1:{}?{parameters}", self.server.port());
        let bank: EdgeFixture<Sqlite> = super::behind_redis(&url).await.unwrap();
        let copies = async || {
            assert_eq!(bank.pay("k", PAY).await.status, 202);
            self.admin.clone().keys::<_, Vec<String>>("*").await.unwrap().len()
        };
        wait_until("Redis holds the response", copies, |copies| *copies == 1).await;
    }
}

#[tokio::test]
async fn responses_are_cached_over_tls_with_and_without_a_client_certificate() {
    let Some(mut redis) = TlsRedis::create().await else { return };
    let ca = format!("ssl_cert_reqs=required&ssl_ca_certs={}", redis.file("ca.pem"));
    redis.assert_caches(&ca).await;
    redis.configure(&["tls-auth-clients", "yes"]).await;
    let (cert, key) = (redis.file("client.pem"), redis.file("client.key"));
    redis.assert_caches(&format!("{ca}&ssl_certfile={cert}&ssl_keyfile={key}")).await;
}

#[tokio::test]
async fn a_certificate_of_another_issuer_or_host_is_rejected_and_logged() {
    let Some(redis) = TlsRedis::create().await else { return };
    let (port, ca, other_ca) = (redis.server.port(), redis.file("ca.pem"), redis.file("other-ca.pem"));
    for (url, why) in [
        (format!("rediss://127.0.0.1:{port}"), "UnknownIssuer"),
        (format!("rediss://127.0.0.1:{port}?ssl_ca_certs={other_ca}"), "UnknownIssuer"),
        (format!("rediss://localhost:{port}?ssl_ca_certs={ca}"), "not valid for name"),
    ] {
        let file = tempfile::NamedTempFile::new().unwrap();
        let log = tracing_subscriber::fmt().with_writer(file.reopen().unwrap()).finish();
        let _log = tracing::subscriber::set_default(log);
        let _cache = Redis::new(&url).unwrap();
        let log = async || std::fs::read_to_string(&file).unwrap();
        let log = wait_until("the failure is logged", log, |log| log.contains("cannot connect to Redis")).await;
        assert!(log.contains(why), "{url}: {log}");
    }
}

#[tokio::test]
async fn no_tls_setting_in_a_url_is_ignored() {
    let not_pem = format!("rediss://127.0.0.1?ssl_ca_certs={}/Cargo.toml", env!("CARGO_MANIFEST_DIR"));
    let half = not_pem.replace("ssl_ca_certs", "ssl_keyfile");
    for (url, hint) in [
        ("redis://127.0.0.1?ssl=true", "rediss://"),
        ("redis://127.0.0.1?SSL_CA_CERTS=ca.pem", "rediss://"),
        ("rediss://127.0.0.1/#insecure", "always verified"),
        ("rediss://127.0.0.1?ssl_cert_reqs=none", "always verified"),
        ("rediss://127.0.0.1?canary=ca.pem", "unsupported parameter"),
        ("rediss://127.0.0.1?ssl_ca_certs=missing.pem", "cannot read ssl_ca_certs missing.pem"),
        (&not_pem, "no PEM certificate"),
        (&half, "needs both"),
        ("rediss://user:canary@127.0.0.1/x", "database"),
    ] {
        let Err(error) = Redis::new(url) else { panic!("{url} is accepted") };
        assert!(error.to_string().contains(hint) && !format!("{error:?}").contains("canary"), "{url}: {error}");
    }
}

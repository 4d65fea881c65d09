//! Notices over a real channel: what goes out, under which key, and what happens when it is refused.

use axum::{
    Json, Router,
    http::{HeaderMap, StatusCode},
    routing::post,
};
use malote_testkit::wait::wait_until;
use serde_json::Value;
use std::sync::{Arc, Mutex};
use system_tests::{
    Backend, System,
    payments::{APPROVE_ALL, assert_consistent},
};
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
    net::{TcpListener, TcpStream},
};

/// The key and the body of each call.
type Calls = Arc<Mutex<Vec<(String, Value)>>>;

/// A webhook that answers with these statuses in turn, and then always with the last; its calls and its address.
async fn webhook(statuses: &'static [u16]) -> (Calls, String) {
    let calls = Calls::default();
    let recorded = calls.clone();
    let receive = async move |headers: HeaderMap, Json(notice): Json<Value>| {
        let mut calls = recorded.lock().expect("whole");
        let status = statuses[calls.len().min(statuses.len() - 1)];
        calls.push((headers["idempotency-key"].to_str().expect("text").to_owned(), notice));
        (StatusCode::from_u16(status).expect("a status"), [("location", "/notices")])
    };
    // a GET that a redirect leads to succeeds, and is no notice
    let routes = Router::new().route("/notices", post(receive).get(async || StatusCode::OK));
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = format!("http://{}/notices", listener.local_addr().expect("an address"));
    tokio::spawn(async move { axum::serve(listener, routes).await });
    (calls, address)
}

#[tokio::test]
async fn a_webhook_that_fails_for_a_while_is_called_again_under_the_same_key() {
    let (calls, address) = webhook(&[503, 429, 301, 204]).await;
    let system = System::start(Backend::files(), &["payments"], &[("MALOTE_WEBHOOK", &address)]).await;
    let id = system.client("payments").pay(999_999_999, "carol", "bob").await;
    assert_consistent(&system, std::slice::from_ref(&id)).await;
    let calls = calls.lock().expect("whole").clone();
    assert_eq!(calls.len(), 4);
    assert!(calls.iter().all(|call| *call == calls[0]), "{calls:?}");
    assert_eq!(calls[0].1["payment"], id);
    let keys = system.db("notification").await.texts("SELECT key FROM notifications").await;
    assert_eq!(keys.iter().map(|key| format!("\"{key}\"")).collect::<Vec<_>>(), [calls[0].0.clone()]);
}

#[tokio::test]
async fn a_webhook_that_refuses_is_not_called_again_and_the_notice_is_a_dead_letter() {
    let (calls, address) = webhook(&[400, 204]).await;
    let system = System::start(Backend::files(), &["payments"], &[("MALOTE_WEBHOOK", &address)]).await;
    system.client("payments").pay(999_999_999, "carol", "bob").await;
    let db = system.db("notification").await;
    let dead = async || db.texts("SELECT reason FROM malote.dead").await;
    let reason = wait_until("it is a dead letter", dead, |dead| !dead.is_empty()).await.remove(0);
    assert!(reason.contains("400") && !reason.contains(&address), "{reason}");
    // the next one goes out
    let next = system.client("payments").pay(999_999_999, "carol", "bob").await;
    let calls =
        wait_until("the next notice is sent", async || calls.lock().expect("whole").clone(), |calls| calls.len() >= 2)
            .await;
    assert_eq!(calls[1].1["payment"], next);
}

/// Takes mails as a mail server does; what came as data.
async fn mail_server() -> (Arc<Mutex<Vec<String>>>, String) {
    let mails = Arc::new(Mutex::new(Vec::new()));
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = listener.local_addr().expect("an address").to_string();
    let kept = mails.clone();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(take_mail(stream, kept.clone()));
        }
    });
    (mails, address)
}

async fn take_mail(stream: TcpStream, mails: Arc<Mutex<Vec<String>>>) -> std::io::Result<()> {
    let (read, mut write) = stream.into_split();
    let mut lines = BufReader::new(read).lines();
    write.write_all(b"220 here\r\n").await?;
    while let Some(line) = lines.next_line().await? {
        let answer: &[u8] = match line.split([' ', ':']).next().unwrap_or_default() {
            "DATA" => {
                write.write_all(b"354 go on\r\n").await?;
                let mut mail = String::new();
                while let Some(line) = lines.next_line().await?.filter(|line| line != ".") {
                    mail.push_str(&line);
                    mail.push('\n');
                }
                mails.lock().expect("whole").push(mail);
                b"250 taken\r\n"
            }
            "QUIT" => b"221 bye\r\n",
            _ => b"250 fine\r\n",
        };
        write.write_all(answer).await?;
    }
    Ok(())
}

#[tokio::test]
async fn a_mail_carries_the_key_as_its_message_id() {
    let (mails, address) = mail_server().await;
    let settings = [APPROVE_ALL, ("MALOTE_SMTP", &address), ("MALOTE_MAIL_TO", "carol@localhost")];
    let system = System::start(Backend::files(), &["payments"], &settings).await;
    let id = system.client("payments").pay(999_999_999, "carol", "bob").await;
    assert_consistent(&system, std::slice::from_ref(&id)).await;
    let mails = mails.lock().expect("whole").clone();
    let key = system.db("notification").await.texts("SELECT key FROM notifications").await.remove(0);
    assert_eq!(mails.len(), 1);
    let text = mails[0].replace("=\n", "");
    assert!(text.contains("Payment not made") && text.contains("INSUFFICIENT_FUNDS"), "{text}");
    for expected in [&*format!("Message-ID: <{key}@"), "To: carol@localhost", "9999999.99 from carol to bob", &id] {
        assert!(text.contains(expected), "{expected} is not in {text}");
    }
}

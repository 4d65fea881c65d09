//! The notification service: sends a notice when a payment has ended, and records it.
//!
//! Sending is an effect: it runs with no transaction open and may be repeated when the process dies
//! before it has written down that it was done. So it carries a key that stays the same.

use super::{Db, Tx};
use crate::{
    channel::{Channel, Notice},
    contracts::{PaymentFailed, PaymentRejected, PaymentSettled},
};
use malote::{Event, IdempotencyKey, Outcome, Service, Transport, with};
use std::sync::Arc;

/// It emits nothing, so nothing of its own is relayed.
pub fn service(db: Db, transport: Arc<dyn Transport>, channel: Channel) -> Service<Db> {
    complete(Service::new("notification", db, transport).effect(with(channel.clone(), settled), record), channel)
}

/// Adds all but the effect of settlements, of which `batches/` has its own.
pub fn complete(service: Service<Db>, channel: Channel) -> Service<Db> {
    service.effect(with(channel.clone(), rejected), record).effect(with(channel, failed), record).without_relay()
}

/// A notice that was sent, and the name of its channel.
pub type Sent = (Notice, &'static str);

/// Sends the notice of a settlement.
pub async fn settled(PaymentSettled(payment): PaymentSettled, key: IdempotencyKey, channel: &Channel) -> Outcome<Sent> {
    send(Notice::new(key, PaymentSettled::TYPE, &payment, "settled", None), channel).await
}

async fn rejected(event: PaymentRejected, key: IdempotencyKey, channel: &Channel) -> Outcome<Sent> {
    let PaymentRejected { payment, reason } = event;
    send(Notice::new(key, PaymentRejected::TYPE, &payment, "rejected", Some(&reason)), channel).await
}

async fn failed(event: PaymentFailed, key: IdempotencyKey, channel: &Channel) -> Outcome<Sent> {
    let PaymentFailed { payment, reason } = event;
    send(Notice::new(key, PaymentFailed::TYPE, &payment, "not made", Some(&reason)), channel).await
}

async fn send(notice: Notice, channel: &Channel) -> Outcome<Sent> {
    let channel_name = channel.send(&notice).await?;
    Ok((notice, channel_name))
}

async fn record((notice, channel_name): Sent, tx: &mut Tx) -> Outcome {
    sqlx::query(
        "INSERT INTO notifications (key, payment_id, event, channel, body) VALUES ($1, $2, $3, $4, $5)
         ON CONFLICT DO NOTHING",
    )
    .bind(notice.key.0)
    .bind(notice.payment.to_string())
    .bind(notice.event)
    .bind(channel_name)
    .bind(notice.body)
    .execute(&mut *tx)
    .await?;
    Ok(())
}

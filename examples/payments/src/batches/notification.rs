//! Records many notices at once.

use super::column;
use crate::postgres::notification::Sent;
use malote::{Outcome, postgres::Tx};

pub(super) async fn record(sent: &[Sent], tx: &mut Tx) -> Outcome {
    sqlx::query(
        "INSERT INTO notifications (key, payment_id, event, channel, body)
         SELECT unnest($1), unnest($2), unnest($3), unnest($4), unnest($5) ON CONFLICT DO NOTHING",
    )
    .bind(column(sent, |(notice, _)| &*notice.key.0))
    .bind(column(sent, |(notice, _)| notice.payment.to_string()))
    .bind(column(sent, |(notice, _)| notice.event))
    .bind(column(sent, |(_, channel)| *channel))
    .bind(column(sent, |(notice, _)| &*notice.body))
    .execute(&mut *tx)
    .await?;
    Ok(())
}

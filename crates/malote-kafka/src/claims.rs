//! Carries a process's claim in the client ID of its group member. Reading it needs only the permission to describe the group,
//! which `Read` implies.

use crate::{KafkaShared, config::clients::LIBRARY_SESSION, lock, log::LoggingContext};
use malote_core::{
    BoxFuture, TransportError,
    internal::identity::{Claim, ClaimRegistry, Roster, TransportIdentity},
};
use rdkafka::{admin::AdminClient, error::KafkaResult};
use std::{collections::HashMap, sync::Mutex, time::Duration};

const QUERY_TIMEOUT: Duration = Duration::from_secs(3);
/// How many of a store's groups are searched for claims.
const MAX_GROUPS: usize = 16;
const MAX_DESCRIPTION: usize = 200;
const SESSION: &str = "+session-ms:";

#[derive(Default)]
pub(crate) struct Claims {
    by_group: Mutex<HashMap<String, Claim>>,
    /// Cached, because rdkafka leaks the string at each call.
    cluster_id: Mutex<Option<String>>,
}

impl Claims {
    /// The client ID for a new member of this group.
    pub(crate) fn client_id(&self, group: &str) -> Option<String> {
        lock(&self.by_group).get(group).map(encode)
    }

    /// Call it for each new member or publisher, which may follow the replacement of the cluster.
    pub(crate) fn forget_cluster(&self) {
        lock(&self.cluster_id).take();
    }
}

impl ClaimRegistry for KafkaShared {
    fn identity(&self) -> BoxFuture<'_, Result<Option<TransportIdentity>, TransportError>> {
        Box::pin(async {
            let mut id = lock(&self.claims.cluster_id).clone();
            if id.is_none() {
                id = self
                    .ask("reading the cluster ID", |admin| Ok(admin.inner().fetch_cluster_id(QUERY_TIMEOUT)))
                    .await?;
                lock(&self.claims.cluster_id).clone_from(&id);
            }
            let admin = self.config.admin();
            let brokers = admin.get("bootstrap.servers").unwrap_or_default();
            Ok(id.map(|id| TransportIdentity { description: format!("the Kafka cluster {id} at {brokers}"), id }))
        })
    }

    fn renew<'a>(
        &'a self,
        claim: &'a Claim,
        groups: &'a [String],
        _lease: Duration,
    ) -> BoxFuture<'a, Result<Roster, TransportError>> {
        let own = claim.consumes.then_some(&claim.service);
        let groups = own.into_iter().chain(groups.iter().filter(|group| Some(*group) != own));
        let groups = Vec::from_iter(groups.take(MAX_GROUPS).cloned());
        Box::pin(async move {
            let claims = self.ask("listing the members of consumer groups", move |admin| list(admin, &groups)).await?;
            let transport = self.identity().await?;
            let unchecked = self.obstacle(claim).or(transport.is_none().then_some("the brokers report no cluster ID"));
            Ok(Roster { claims, transport, unchecked: unchecked.map(str::to_owned) })
        })
    }

    fn announce<'a>(&'a self, claim: &'a Claim, lease: Duration) -> BoxFuture<'a, Result<(), TransportError>> {
        let mut by_group = lock(&self.claims.by_group);
        by_group.retain(|_, other| other.id != claim.id);
        if claim.is_active && !lease.is_zero() && self.obstacle(claim).is_none() {
            by_group.insert(claim.service.clone(), Claim { age: self.config.session_timeout(), ..claim.clone() });
        }
        Box::pin(std::future::ready(Ok(())))
    }

    fn is_membership(&self) -> bool {
        true
    }
}

impl KafkaShared {
    /// Why no member can carry the claim. Quotas may depend on a configured client ID, and a static member outlives its process.
    fn obstacle(&self, claim: &Claim) -> Option<&'static str> {
        if !claim.consumes {
            return Some("on Kafka, a process that only publishes cannot claim its database");
        }
        let is_set = ["client.id", "group.instance.id"].iter().any(|key| self.config.setting(key).is_some());
        is_set.then_some("on Kafka, a consumer with client.id or group.instance.id cannot claim its database")
    }

    async fn ask<T: Send + 'static>(
        &self,
        doing: &str,
        request: impl FnOnce(&AdminClient<LoggingContext>) -> KafkaResult<T> + Send + 'static,
    ) -> Result<T, TransportError> {
        let admin = self.topics.admin().await?;
        let answer = tokio::task::spawn_blocking(move || request(&admin)).await;
        answer.map_err(|e| TransportError::transient(doing, e))?.map_err(|e| TransportError::transient(doing, e))
    }
}

/// Blocks, until its timeout if a broker is down.
fn list(admin: &AdminClient<LoggingContext>, groups: &[String]) -> KafkaResult<Vec<Claim>> {
    let mut claims = Vec::new();
    for name in groups {
        for group in admin.inner().fetch_group_list(Some(name), QUERY_TIMEOUT)?.groups() {
            claims.extend(group.members().iter().filter_map(|member| decode(name, member.client_id())));
        }
    }
    claims.sort_by_key(|claim| claim.id);
    Ok(claims)
}

/// Has no spaces, which would shift the columns of Kafka's tools.
///
/// The broker shows no heartbeats, so a claim's age is its member's session timeout. 0.4.0 reads that as part of the database.
fn encode(Claim { id, store, instance, term, database, age, .. }: &Claim) -> String {
    let printable = |c: char| if c.is_ascii_graphic() { c } else { '+' };
    let database: String = database.chars().take(MAX_DESCRIPTION).map(printable).collect();
    format!("malote.claim-{id:x}-{store:x}-{instance:x}-{term:x}-{database}{SESSION}{}", age.as_millis())
}

fn decode(group: &str, client_id: &str) -> Option<Claim> {
    let mut fields = client_id.strip_prefix("malote.claim-")?.splitn(5, '-');
    let mut number = || Some(u64::from_str_radix(fields.next()?, 16).ok()?.cast_signed());
    let (id, store, instance, term) = (number()?, number()?, number()?, number()?);
    let rest = fields.next()?;
    let session = |(database, millis)| Some((database, Duration::from_millis(str::parse(millis).ok()?)));
    let (database, age) = rest.rsplit_once(SESSION).and_then(session).unwrap_or((rest, LIBRARY_SESSION));
    Some(Claim {
        id,
        service: group.to_owned(),
        consumes: true,
        store,
        instance,
        term,
        is_active: true,
        database: database.replace('+', " "),
        age,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_claim_survives_encoding_and_other_client_ids_are_no_claims() {
        let mut random = fastrand::Rng::with_seed(1);
        for _ in 0..1000 {
            let [id, store, instance, term] = [(); 4].map(|()| random.i64(..) >> random.u32(..64));
            let database = (0..random.usize(..30)).filter_map(|_| random.choice(['a', '-', ' ', ':', '/'])).collect();
            let claim = Claim {
                id,
                service: "g".into(),
                consumes: true,
                store,
                instance,
                term,
                is_active: true,
                database,
                age: Duration::from_millis(random.u64(..)),
            };
            assert_eq!(decode("g", &encode(&claim)), Some(claim));
        }
        assert_eq!(decode("g", "malote.claim-1-2-3-4-of+0.4.0").unwrap().age, LIBRARY_SESSION);
        for other in ["", "malote", "malote-ledger", "malote-1b4e28ba-2fa1-11d2-883f-0016d3cca427", "malote.claim-1-2"]
        {
            assert_eq!(decode("g", other), None);
        }
    }
}

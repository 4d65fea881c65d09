//! Decides whether a process may run beside the processes of other databases.

use super::{Claim, Hold, Problem, StoreIdentity};
use crate::finding::Kind;
use std::time::{Duration, Instant};

/// How many former instances a process remembers.
const MAX_FORMER: usize = 16;
/// A larger lead in terms comes from a takeover, which sets the term to the time in milliseconds. A failover adds one.
const MAX_FAILOVER_LEAD: i64 = 1000;

/// One process's claim, and what it has seen of its rivals.
pub struct Claimant {
    /// The current claim.
    pub claim: Claim,
    /// How long a rival must keep running to confirm a conflict.
    grace: Duration,
    /// Whether a takeover can announce itself, and wait for its rivals to stop.
    can_evict: bool,
    /// Instances that this process has seen replaced. Its peers may not have noticed yet.
    former: Vec<i64>,
    /// The store's takeover request, as last read.
    takeover: Option<i64>,
    /// Whether that request applies. It ends when a later one wins.
    is_forced: bool,
    conflict: Option<Conflict>,
    /// Kept in memory too, because refreshing a copy erases its stored hold.
    hold: Option<Hold>,
    /// The instance to which this process last yielded.
    yielded_to: Option<i64>,
}

struct Conflict {
    rival: Claim,
    since: Instant,
    /// Whether the rival has renewed its claim after the grace period, or has taken over.
    is_confirmed: bool,
}

impl Claimant {
    /// Creates an inactive claimant.
    pub fn new(claim: Claim, grace: Duration, can_evict: bool) -> Self {
        Self {
            claim,
            grace,
            can_evict,
            former: Vec::new(),
            takeover: None,
            is_forced: false,
            conflict: None,
            hold: None,
            yielded_to: None,
        }
    }

    /// Follows the store. If the instance changes under an active process, the new one succeeds the old one.
    pub fn observe(&mut self, store: &StoreIdentity) {
        let claim = &mut self.claim;
        if claim.is_active && claim.instance != store.instance {
            self.former.insert(0, claim.instance);
            self.former.truncate(MAX_FORMER);
            claim.term = claim.term.saturating_add(1);
        }
        let is_forced = store.takeover.is_some() && (self.is_forced || store.takeover != self.takeover);
        let is_detached = claim.store != store.id;
        if is_detached || (is_forced && !self.is_forced) {
            self.conflict = None;
        }
        let is_on_winner = self.yielded_to == Some(store.instance);
        self.hold.take_if(|hold| is_forced || is_on_winner || (is_detached && hold.is_copy));
        (claim.store, claim.instance) = (store.id, store.instance);
        claim.term = claim.term.max(store.takeover.filter(|_| is_forced).unwrap_or(0));
        (self.takeover, self.is_forced) = (store.takeover, is_forced);
    }

    /// Records a failed check. A transport that was down may have prolonged the claim of a dead process.
    pub fn interrupt(&mut self) {
        self.conflict.take_if(|conflict| !conflict.is_confirmed);
    }

    /// Updates the claim, and returns why the process must wait. `holds` are the store's holds on this transport.
    pub fn decide(&mut self, claims: &[Claim], holds: &[Hold], now: Instant) -> Option<Problem> {
        let allied_term = self.allies(claims).map(|ally| ally.term).max();
        self.claim.term = self.claim.term.max(allied_term.unwrap_or(0));
        let holds = Vec::from_iter(holds.iter().cloned().chain(self.hold.take()));
        if let Some(rival) = self.winner(claims) {
            let is_copy = rival.store == self.claim.store;
            let new = Hold { transport: String::new(), rival: rival.database.clone(), is_copy };
            self.hold = self.record_conflict(rival, now).then_some(new).or_else(|| holds.first().cloned());
            (self.is_forced, self.yielded_to) = (false, Some(rival.instance));
            (self.claim.is_active, self.claim.term) = (false, 0);
            self.former.clear();
            let problem = self.problem().filter(|problem| problem.is(Kind::IdentityConflict) || holds.is_empty());
            return problem.or_else(|| holds.first().map(|hold| self.held_by(hold)));
        }
        if self.is_forced {
            let must_evict = self.can_evict && (!self.claim.is_active || self.conflict.is_some());
            let rival = self.rivals(claims).next().filter(|_| must_evict);
            if let Some(rival) = rival.filter(|rival| !self.record_conflict(rival, now)) {
                self.claim.is_active = true;
                let summary =
                    format!("{} is taking over, and waits for {} to stop", self.claim.database, rival.database);
                return Some(Problem::new(Kind::IdentityPending, summary));
            }
        } else if let Some(hold) = holds.iter().find(|hold| !self.is_overruled(hold, claims)) {
            (self.conflict, self.hold) = (None, Some(hold.clone()));
            return Some(self.held_by(hold));
        }
        (self.claim.is_active, self.conflict) = (true, None);
        // outranks a process that has started unchecked
        self.claim.term = self.claim.term.max(1);
        None
    }

    /// The hold to store for a confirmed conflict, so that it outlasts the rival's processes and this one.
    pub fn hold(&self, transport: &str) -> Option<Hold> {
        let hold = self.hold.clone().filter(|_| !self.claim.is_active)?;
        Some(Hold { transport: transport.to_owned(), ..hold })
    }

    /// Describes a stored hold.
    pub fn held_by(&self, hold: &Hold) -> Problem {
        let Claim { service, database, .. } = &self.claim;
        let summary = format!("{service:?} is held back on {database}: it has conflicted with {}", hold.rival);
        Problem::new(Kind::IdentityConflict, summary)
    }

    /// Whether this database is the active one already. A failover may have carried the hold to it.
    fn is_overruled(&self, hold: &Hold, claims: &[Claim]) -> bool {
        let own = &self.claim;
        let is_peer = |ally: &Claim| ally.term > 0 && (hold.is_copy || shares_group(own, ally));
        (own.is_active && own.term > 0) || self.allies(claims).any(is_peer)
    }

    /// Returns the rival to which this process must yield. A newcomer yields to every rival.
    pub fn winner<'c>(&self, claims: &'c [Claim]) -> Option<&'c Claim> {
        let own = &self.claim;
        let term = self.allies(claims).map(|ally| ally.term).fold(own.term, i64::max);
        self.rivals(claims).find(|rival| {
            let holds = |ally: &Claim| !shares_group(own, rival) || shares_group(own, ally);
            let is_incumbent = self.is_forced || self.allies(claims).any(holds);
            !is_incumbent || (rival.term, rival.instance) > (term, own.instance)
        })
    }

    /// Reports another database that waits for this one's identity.
    pub fn contender(&self, claims: &[Claim]) -> Option<Problem> {
        let other = claims.iter().find(|other| !other.is_active && self.competes_with(other))?;
        Some(Problem::new(Kind::IdentityContested, describe(other, &self.claim)))
    }

    fn allies<'c>(&self, claims: &'c [Claim]) -> impl Iterator<Item = &'c Claim> {
        let own = &self.claim;
        claims.iter().filter(|it| it.is_active && it.instance == own.instance && (own.is_active || it.id != own.id))
    }

    fn rivals<'c>(&self, claims: &'c [Claim]) -> impl Iterator<Item = &'c Claim> {
        claims.iter().filter(|other| other.is_active && self.competes_with(other))
    }

    fn competes_with(&self, other: &Claim) -> bool {
        let own = &self.claim;
        let is_superseded = other.id == own.id || (self.former.contains(&other.instance) && other.term < own.term);
        other.instance != own.instance && !is_superseded && (other.store == own.store || shares_group(own, other))
    }

    /// Returns whether the conflict is confirmed.
    fn record_conflict(&mut self, rival: &Claim, now: Instant) -> bool {
        let since = self.conflict.as_ref().map_or(now, |conflict| conflict.since);
        let own = &self.claim;
        let is_replaced = own.is_active && own.term > 0 && rival.term.saturating_sub(own.term) > MAX_FAILOVER_LEAD;
        let is_confirmed = is_replaced || now.saturating_duration_since(since).saturating_sub(rival.age) >= self.grace;
        self.conflict = Some(Conflict { rival: rival.clone(), since, is_confirmed });
        is_confirmed
    }

    /// An unconfirmed rival with the same store ID may be a process that was killed before a restore or a restart.
    fn problem(&self) -> Option<Problem> {
        let Conflict { rival, is_confirmed, .. } = self.conflict.as_ref()?;
        let is_certain = *is_confirmed || rival.store != self.claim.store;
        let kind = if is_certain { Kind::IdentityConflict } else { Kind::IdentityPending };
        Some(Problem::new(kind, describe(&self.claim, rival)))
    }
}

fn shares_group(a: &Claim, b: &Claim) -> bool {
    a.consumes && b.consumes && a.service == b.service
}

fn describe(held: &Claim, active: &Claim) -> String {
    let cause = match held.store == active.store {
        true => format!("it has the same store ID as {}, where {:?} is active", active.database, active.service),
        false => format!("{} consumes under the same name", active.database),
    };
    format!("{:?} is held back on {}: {cause}", held.service, held.database)
}

//! The guests. Each repeats a request until a container accepts it.

use super::provider::POOR;
use checker::trips::Booking;
use serde_json::json;
use system_tests::Edge;
use tokio::task::JoinSet;

/// A longer trip waits for its approval.
const NIGHTS_WITHOUT_APPROVAL: i64 = 5;

pub struct Guests {
    edge: Edge,
    pub bookings: Vec<Booking>,
    visits: JoinSet<()>,
}

impl Guests {
    pub fn new(edge: Edge) -> Self {
        Self { edge, bookings: Vec::new(), visits: JoinSet::new() }
    }

    /// A booking that completes without an approval.
    pub fn next(&self) -> Booking {
        let number = self.bookings.len();
        Booking { id: format!("t{number}"), guest: format!("guest{number}"), nights: 2, ..Booking::default() }
    }

    /// A booking of any kind.
    pub fn draw(&self, dice: &mut fastrand::Rng) -> Booking {
        let plain = Booking { tours: (0..dice.u8(..3)).map(|tour| format!("tour{tour}")).collect(), ..self.next() };
        match dice.u8(..8) {
            0 => Booking { nights: 31, ..plain },
            1 => Booking { guest: format!("{}{POOR}", plain.guest), is_turned_down: true, ..plain },
            2 => Booking { nights: 9, is_turned_down: true, ..plain },
            3 => Booking { nights: 9, ..plain },
            _ => plain,
        }
    }

    /// Places it in the background, and returns its index.
    pub fn place(&mut self, booking: Booking) -> usize {
        self.bookings.push(booking);
        self.repeat(self.bookings.len() - 1);
        self.bookings.len() - 1
    }

    /// The same, without its approval or rejection.
    pub fn place_undecided(&mut self, booking: Booking) -> usize {
        self.bookings.push(booking);
        self.send(self.bookings.len() - 1, false);
        self.bookings.len() - 1
    }

    /// Sends a booking's requests once more, as after a restore.
    pub fn repeat(&mut self, index: usize) {
        self.send(index, true);
    }

    fn send(&mut self, index: usize, is_decided: bool) {
        let (edge, Booking { id, guest, nights, tours, is_turned_down, .. }) =
            (self.edge.clone(), self.bookings[index].clone());
        self.visits.spawn(async move {
            let trip = json!({"id": id, "guest": guest, "nights": nights, "tours": tours});
            edge.post("/trips", None, &trip.to_string(), &[200]).await;
            if is_decided && nights > NIGHTS_WITHOUT_APPROVAL {
                let decision = if is_turned_down { "reject" } else { "approve" };
                edge.post(&format!("/trips/{id}/{decision}"), None, "", &[200]).await;
            }
        });
    }

    /// Cancels it in the background, as soon as it exists.
    pub fn cancel(&mut self, index: usize, is_in_time: bool) {
        let (edge, booking) = (self.edge.clone(), &mut self.bookings[index]);
        let path = format!("/trips/{}/cancel", booking.id);
        booking.cancelled_in_time = Some(is_in_time);
        self.visits.spawn(async move { drop(edge.post(&path, None, "", &[200]).await) });
    }

    /// How many still wait for a response.
    pub fn unserved(&mut self) -> usize {
        while let Some(visit) = self.visits.try_join_next() {
            visit.expect("no panic");
        }
        self.visits.len()
    }
}

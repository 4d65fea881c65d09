//! Services in a row, and an arc for the events between each two: forwards above, backwards below.

use super::sanitize;
use maud::{Markup, html};

/// From one service to the next, and the size of its box.
const PITCH: i64 = 230;
const WIDTH: i64 = 132;
const HEIGHT: i64 = 44;
/// How much higher an arc is for each service that it passes.
const RISE: i64 = 32;
/// The longest name in a box, in characters.
const NAME: usize = 14;

/// What goes from one service to another, by their places in the row.
pub(super) struct Edge {
    pub from: usize,
    pub to: usize,
    pub class: &'static str,
    pub label: String,
}

impl Edge {
    /// Negative for one that leads back.
    fn span(&self) -> i64 {
        self.to as i64 - self.from as i64
    }
}

pub(super) fn draw(services: &[&str], edges: &[Edge]) -> Markup {
    let room = |side: i64| HEIGHT + RISE * edges.iter().map(|edge| edge.span() * side).fold(0, i64::max);
    let (width, above, below) = (services.len() as i64 * PITCH, room(1), room(-1));
    html! {
        svg.graph width=(width) viewBox=(format!("0 -{above} {width} {}", above + below)) aria-hidden="true" {
            @for edge in edges { (arc(edge)) }
            // after all arcs, so that none crosses a label
            @for edge in edges.iter().filter(|edge| !edge.label.is_empty()) { (label(edge)) }
            @for (n, service) in services.iter().enumerate() {
                @let name = sanitize(service);
                rect.node x=(middle(n) - WIDTH / 2) y=(-HEIGHT / 2) width=(WIDTH) height=(HEIGHT) rx="10" {}
                text.middle.name x=(middle(n)) y="5" {
                    (name.chars().take(NAME).collect::<String>()) @if name.chars().count() > NAME { "…" }
                }
            }
        }
    }
}

fn middle(place: usize) -> i64 {
    place as i64 * PITCH + PITCH / 2
}

fn arc(edge: &Edge) -> Markup {
    let (span, sign) = (edge.span(), edge.span().signum());
    // short arcs begin nearer to the box's corner, so that long ones pass over them
    let inset = sign * (60 - 16 * span.abs()).max(4);
    let (from, to, y) = (middle(edge.from) + inset, middle(edge.to) - inset, -sign * HEIGHT / 2);
    let (top, bend) = (y - span * RISE, sign * 18);
    let line = format!(
        "M{from} {y}V{}q0 {} {bend} {}H{}q{bend} 0 {bend} {bend}V{}",
        top + bend,
        -bend,
        -bend,
        to - bend,
        y - sign * 8
    );
    html! {
        path.arc.(edge.class) d=(line) {}
        path.tip.(edge.class) d=(format!("M{to} {y}l-5 {}h10z", -sign * 10)) {}
    }
}

fn label(edge: &Edge) -> Markup {
    let x = middle(edge.from).midpoint(middle(edge.to));
    let y = -edge.span().signum() * HEIGHT / 2 - edge.span() * RISE;
    let width = edge.label.chars().count() as i64 * 6 + 18;
    html! {
        rect.tag.(edge.class) x=(x - width / 2) y=(y - 10) width=(width) height="20" rx="10" {}
        text.middle.(edge.class) x=(x) y=(y + 4) { (edge.label) }
    }
}

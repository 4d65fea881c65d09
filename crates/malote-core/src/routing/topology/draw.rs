//! Renders a topology as text, Mermaid or Graphviz.

use super::{ServiceTopology, Topology};
use crate::event::{EventType, Reaction};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write as _,
};

impl Topology {
    /// The topology as lines of text: consumes → service → emits.
    pub fn text(&self) -> String {
        let rows: Vec<[String; 3]> = self.rows().collect();
        let width = |column: usize| rows.iter().map(|r| r[column].chars().count()).max().unwrap_or(0);
        let (first, second) = (width(0), width(1));
        rows.iter().fold(String::new(), |mut out, [from, service, to]| {
            let _ = writeln!(out, "{from:first$}  →  {service:second$}  →  {to}");
            out
        })
    }

    fn rows(&self) -> impl Iterator<Item = [String; 3]> + '_ {
        self.services.iter().flat_map(|service| {
            let names = |events: &[EventType]| match events {
                [] => "(nothing)".to_owned(),
                some => some.iter().map(|e| e.name.as_str()).collect::<Vec<_>>().join(" | "),
            };
            let edge =
                (!service.emits.is_empty()).then(|| ["(edge)".to_owned(), service.name.clone(), names(&service.emits)]);
            let routes = service.routes.iter().map(move |route| {
                let effect = if route.by == Reaction::Effect { " (effect)" } else { "" };
                [route.consumes.name.clone(), format!("{}{effect}", service.name), names(&route.emits)]
            });
            edge.into_iter().chain(routes)
        })
    }

    /// The events between each pair of services, and unconsumed ones, in service order.
    fn arrows(&self) -> Arrows<'_> {
        let mut arrows = Arrows::new();
        for (from, service) in self.services.iter().enumerate() {
            for event in service.all_emitted() {
                let consumes =
                    |service: &ServiceTopology| service.routes.iter().any(|route| route.consumes.name == event.name);
                let to = (0..self.services.len()).filter(|to| consumes(&self.services[*to])).map(Some);
                let to: Vec<_> = to.collect();
                for to in if to.is_empty() { vec![None] } else { to } {
                    arrows.entry((from, to)).or_default().insert(&event.name);
                }
            }
        }
        arrows
    }

    /// The topology as a Mermaid flowchart.
    pub fn mermaid(&self) -> String {
        let mut out = "flowchart LR\n".to_owned();
        let nodes: Vec<_> = self.services.iter().enumerate().map(|(at, service)| node(&service.name, at)).collect();
        for (node, service) in nodes.iter().zip(&self.services) {
            let _ = writeln!(out, "  {node}[\"{}\"]", label(&service.name));
        }
        for ((from, to), events) in self.arrows() {
            let (from_node, text) = (&nodes[from], lines(&events, "<br/>"));
            let _ = match to {
                Some(to) => writeln!(out, "  {from_node} -->|\"{text}\"| {}", nodes[to]),
                None => writeln!(out, "  {from_node} -.->|\"{text}\"| nobody{from}([nobody])"),
            };
        }
        out
    }

    /// The topology as a Graphviz digraph.
    pub fn dot(&self) -> String {
        let mut out = "digraph flow {\n  rankdir=LR; nodesep=0.4; node [shape=box]; edge [fontsize=11];\n".to_owned();
        for service in &self.services {
            let _ = writeln!(out, "  \"{}\";", label(&service.name));
        }
        for ((from, to), events) in self.arrows() {
            let (from_name, text) = (label(&self.services[from].name), lines(&events, "\\n"));
            let _ = match to {
                Some(to) => {
                    writeln!(out, "  \"{from_name}\" -> \"{}\" [label=\"{text}\"];", label(&self.services[to].name))
                }
                None => writeln!(
                    out,
                    "  nobody{from} [label=nobody, shape=plaintext];\n  \"{from_name}\" -> nobody{from} [label=\"{text}\", style=dashed];"
                ),
            };
        }
        out + "}\n"
    }
}

/// The events on each arrow, by the indexes of the services at its ends.
type Arrows<'f> = BTreeMap<(usize, Option<usize>), BTreeSet<&'f str>>;

/// A Mermaid identifier for a service. Keywords and names that had to be changed get the suffix `at`, to stay unique.
fn node(name: &str, at: usize) -> String {
    const KEYWORDS: [&str; 9] =
        ["end", "graph", "subgraph", "flowchart", "style", "class", "click", "default", "direction"];
    let plain: String = name.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '_' }).collect();
    let is_free = plain == name && !KEYWORDS.contains(&name);
    if is_free { plain } else { format!("{plain}_{at}") }
}

/// Joins names with the line break `next`.
fn lines(names: &BTreeSet<&str>, next: &str) -> String {
    names.iter().map(|name| label(name)).collect::<Vec<_>>().join(next)
}

/// Makes a name safe inside a quoted label.
fn label(name: &str) -> String {
    name.chars().filter(|c| !c.is_control() && !matches!(c, '"' | '\\' | '<' | '>' | '`')).collect()
}

//! How rate, waits and memory grow with the load and with a backlog: PostgreSQL to Kafka, and back into a database.

mod draw;
mod point;

use crate::{
    Fallible,
    fixtures::{BenchStore, Topic, migrated, write},
    page,
};
use draw::{Line, Panel, Scale};
use malote_testkit::servers;
pub use point::{Point, measure as point};
use serde::{Deserialize, Serialize};

/// Events a second; ends where they are no longer kept up with.
const LOADS: [i64; 9] = [100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000];
const BACKLOGS: [i64; 5] = [10_000, 30_000, 100_000, 300_000, 1_000_000];

#[derive(Default, Serialize, Deserialize)]
pub struct Charts {
    load: Vec<Point>,
    backlog: Vec<Point>,
}

pub async fn measure() -> Fallible<()> {
    // what a wait is, the database itself knows
    let server = servers::Postgres::builder().fsync(true).setting("track_commit_timestamp", "on").start()?;
    let node = servers::Kafka::start()?;
    let topic = Topic::on(node.bootstrap()).await?;
    let database = |name| server.create_database(&servers::unique(name));
    let mut charts = Charts::default();
    for rate in LOADS {
        let (asker, worker) = (database("asker")?, database("worker")?);
        let point = Point::in_child(["load", &rate.to_string(), &topic.bootstrap, &asker, &worker]).await?;
        let keeps_up = point.rate > 0.9 * rate as f64;
        charts.load.push(point);
        if !keeps_up {
            break;
        }
    }
    for rows in BACKLOGS {
        let url = database("asker")?;
        let store = migrated(&url).await?;
        write(&store, rows, 1_000).await?;
        store.execute("ANALYZE").await?;
        charts.backlog.push(Point::in_child(["backlog", &rows.to_string(), &topic.bootstrap, &url]).await?);
    }
    page::keep("charts", &charts)
}

impl Charts {
    /// The name of each picture, and the picture.
    pub fn draw(&self) -> [(&'static str, String); 2] {
        let load = [
            panel("events a second", Scale::Log, &self.load, &[("", |point| point.rate)]),
            panel(
                "ms from commit to effect:",
                Scale::Log,
                &self.load,
                &[("99 %", |point| point.p99), ("half", |point| point.p50)],
            ),
            panel(MEMORY, Scale::FromZero, &self.load, &[("", |point| point.memory)]),
        ];
        let backlog = [
            panel("events a second", Scale::FromZero, &self.backlog, &[("", |point| point.rate)]),
            panel(
                "seconds until on Kafka:",
                Scale::Log,
                &self.backlog,
                &[("99 %", |point| point.p99 / 1000.0), ("half", |point| point.p50 / 1000.0)],
            ),
            panel(MEMORY, Scale::FromZero, &self.backlog, &[("", |point| point.memory)]),
        ];
        [
            ("load", draw::svg("events a second that are written", &load)),
            ("backlog", draw::svg("events that wait when the relay starts", &backlog)),
        ]
    }
}

const MEMORY: &str = "memory of the process, MiB";

/// What a line is called, and what it shows of a point.
type Of = (&'static str, fn(&Point) -> f64);

fn panel(title: &'static str, scale: Scale, points: &[Point], lines: &[Of]) -> Panel {
    let line = |&(name, value): &Of| {
        let points = points.iter().map(|point| (point.load as f64, value(point))).collect();
        Line { name, points }
    };
    Panel { title, scale, lines: lines.iter().map(line).collect() }
}

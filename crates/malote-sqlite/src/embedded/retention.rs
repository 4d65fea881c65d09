//! Deletes old records in bounded batches, except those that a group still needs.

use super::{log, writer::LogTx};
use crate::sql;
use malote_core::internal::log::is_console_group;
use serde_json::Value;
use std::time::Duration;

/// Records that are removed at once. After a full load there may be more.
pub(super) const BATCH: u64 = 1_000;

/// Removes some records that are older than `keep` and that every group has acknowledged. Consoles do not count,
/// and their groups expire.
pub(super) fn retain(open: &LogTx<'_>, keep: Duration) -> rusqlite::Result<u64> {
    let keep = i64::try_from(keep.as_millis()).unwrap_or(i64::MAX);
    let consoles = console_groups(open)?;
    let mut statement = open.connection.prepare_cached(sql::embedded("list_acknowledged_offsets"))?;
    let floors = statement.query_map([&consoles], |row| Ok((row.get(0)?, row.get(1)?)))?;
    let floors = floors.collect::<rusqlite::Result<Vec<(i64, i64)>>>()?;
    let mut removed = 0;
    for (partition, floor) in floors {
        let range = (log::at(partition, 0), log::at(partition, floor), keep, (BATCH - removed).cast_signed());
        removed += open.run(sql::embedded("remove_records"), range)? as u64;
    }
    open.run(sql::embedded("remove_expired_groups"), [&consoles])?;
    Ok(removed)
}

/// Returns their IDs as a JSON array.
fn console_groups(open: &LogTx<'_>) -> rusqlite::Result<String> {
    let mut statement = open.connection.prepare_cached(sql::embedded("list_groups"))?;
    let groups = statement.query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?;
    let groups = groups.collect::<rusqlite::Result<Vec<(i64, String)>>>()?;
    Ok(Value::from_iter(groups.iter().filter(|(_, name)| is_console_group(name)).map(|(id, _)| *id)).to_string())
}

#[cfg(test)]
mod tests {
    use rusqlite::{Connection, StatementStatus};

    /// Whoever writes waits for it.
    #[test]
    fn a_look_takes_no_longer_the_more_there_is() {
        let steps = |records: i64| {
            let log = Connection::open_in_memory().unwrap();
            log.execute_batch(include_str!("../../sql/embedded/schema/tables.sql")).unwrap();
            let fill = "WITH n (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM n LIMIT ?1)
                        INSERT INTO record (at, written_at, headers) SELECT n, now, '' FROM n, log_clock";
            log.execute(fill, [records]).unwrap();
            let mut remove = log.prepare(crate::sql::embedded("remove_records")).unwrap();
            assert_eq!(remove.execute((0, i64::MAX, 3_600_000, 100)).unwrap(), 0, "all are young");
            remove.get_status(StatementStatus::VmStep)
        };
        assert_eq!(steps(20_000), steps(200));
    }
}

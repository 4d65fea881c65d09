//! The dead letters of an act, a step at a time.

use super::{super::Sqlite, acts::STEP, list};
use malote_core::{
    StoreError,
    inspect::{DeadRow, Filter},
};
use std::collections::{BTreeSet, btree_set};

/// Goes through the letters that a filter chooses, the oldest first.
pub(super) struct Letters {
    filter: Filter,
    /// The numbers that are still to be asked for. With all of them in each statement, an act would take quadratic time.
    ids: Option<btree_set::IntoIter<i64>>,
    above: i64,
}

impl Letters {
    pub fn of(filter: &Filter) -> Self {
        let mut filter = filter.clone();
        let ids = filter.ids.take().map(|ids| BTreeSet::from_iter(ids).into_iter());
        Self { filter, ids, above: 0 }
    }

    /// The next ones; empty at the end.
    pub async fn next(&mut self, store: &Sqlite) -> Result<Vec<DeadRow>, StoreError> {
        loop {
            self.filter.ids = self.ids.as_mut().map(|ids| ids.take(STEP as usize).collect());
            let rows = list::dead(store, &self.filter, self.above, STEP).await?;
            self.above = rows.last().map_or(self.above, |row| row.id);
            if !rows.is_empty() || self.ids.as_ref().is_none_or(|ids| ids.len() == 0) {
                return Ok(rows);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::WriterKind;

    #[tokio::test]
    async fn each_step_asks_for_its_own_numbers_and_a_gap_ends_nothing() {
        let folder = tempfile::tempdir().unwrap();
        let store = Sqlite::open(folder.path().join("shop.db").to_str().unwrap()).await.unwrap();
        store.migrate().await.unwrap();
        let fill = "INSERT INTO malote_dead (id, by, what, topic, reason, attempts, record_headers, first_at, last_at)
                    WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000)
                    SELECT i, 'consumer shop', i, 't', 'no', 1, '[]', 1, 1 FROM n WHERE i NOT BETWEEN 251 AND 700";
        let mut tx = store.lock(WriterKind::Request).await.unwrap();
        sqlx::query(fill).execute(&mut *tx).await.unwrap();
        tx.commit("filling", || ()).await.unwrap();

        let ids = Some((2..1000).rev().chain([5]).collect());
        let (mut letters, mut found) = (Letters::of(&Filter { ids, ..Filter::default() }), Vec::new());
        while let rows @ [_, ..] = &letters.next(&store).await.unwrap()[..] {
            assert!(letters.filter.ids.as_ref().unwrap().len() <= STEP as usize);
            found.extend(rows.iter().map(|row| row.id));
        }
        assert_eq!(found, (2..=250).chain(701..1000).collect::<Vec<_>>());
    }
}

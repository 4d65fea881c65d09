//! Stored offsets.

use malote_core::{
    ServiceStore,
    internal::{OffsetClaim, OffsetSave},
};

/// For malote's own stores only. Other stores lack these operations, and skip their tests.
#[doc(hidden)]
pub async fn internal_operations_are_supported(store: impl ServiceStore) {
    assert!(store.internal().is_some());
}

/// A claim needs the row that it expects, and a save needs its owner's row at or beyond the last save.
#[doc(hidden)]
pub async fn offsets_advance_only_for_their_owner(store: impl ServiceStore) {
    let Some(store) = store.internal() else { return };
    let claim = async |owner, offset, expected| {
        let claim = |partition| OffsetClaim { topic: "t".into(), partition, topic_id: None, offset, expected };
        store.claim_offsets("c", owner, &[claim(0), claim(1)]).await.expect("claimed").len()
    };
    let save = async |owner, offset, saved| {
        let saves = [OffsetSave { topic: "t".into(), partition: 1, offset, saved }];
        store.save_offsets("c", owner, &saves).await.expect("saved") == [("t".to_owned(), 1)]
    };
    let rows = async || {
        let mut rows = store.offsets("c").await.expect("listed");
        rows.sort_by_key(|row| row.partition);
        assert!(rows.iter().all(|row| row.same_server), "{rows:?}");
        rows.iter().map(|row| (row.owner, row.offset)).collect::<Vec<_>>()
    };
    assert!(!save(i64::MIN, 5, 0).await, "there is no row");
    assert_eq!(claim(i64::MIN, 3, None).await, 2);
    assert_eq!(claim(2, 0, None).await, 0, "there are rows");
    assert!(save(i64::MIN, 9, 3).await && save(i64::MIN, 7, 3).await);
    assert!(!save(i64::MIN, 20, 10).await, "the row has gone back");
    assert!(!save(2, 20, 9).await, "the row is another's");
    assert_eq!(claim(2, 1, Some((i64::MIN, 3))).await, 1, "one row has advanced since");
    assert_eq!(rows().await, [(2, 1), (i64::MIN, 9)]);
    assert_eq!(store.offsets("another").await.expect("listed"), []);
}

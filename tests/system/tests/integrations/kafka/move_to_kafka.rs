//! The move from the PostgreSQL log to Kafka.

mod own_broker {
    use crate::moves::move_from_log;
    use malote_testkit::servers;

    #[tokio::test(flavor = "multi_thread")]
    async fn no_event_is_lost_repeated_or_reordered() {
        let (Some(broker), Some(log_url)) = (servers::Kafka::start_or_skip(), servers::fresh_database("log")) else {
            return;
        };
        // the same topic names, and another partition count, so that keys change partitions
        let kafka = malote::connect_transport(&format!("kafka://{}?partitions=3", broker.bootstrap())).await.unwrap();
        Box::pin(move_from_log(&log_url, kafka)).await;
    }
}

//! Traces and metrics, as a real OTLP receiver gets them.

use malote_testkit::wait::wait_until;
use opentelemetry_proto::tonic::{
    collector::{
        metrics::v1::{
            ExportMetricsServiceRequest, ExportMetricsServiceResponse,
            metrics_service_server::{MetricsService, MetricsServiceServer},
        },
        trace::v1::{
            ExportTraceServiceRequest, ExportTraceServiceResponse,
            trace_service_server::{TraceService, TraceServiceServer},
        },
    },
    metrics::v1::{Metric, metric::Data, number_data_point::Value as Number},
    trace::v1::Span,
};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex},
};
use system_tests::{
    Backend, System,
    payments::{APPROVE_ALL, body},
};
use tonic::{
    Request, Response, Status,
    transport::{Server, server::TcpIncoming},
};

#[derive(Clone, Default)]
struct Receiver {
    spans: Arc<Mutex<Vec<Span>>>,
    /// Each with its resource.
    metrics: Arc<Mutex<Vec<(String, Metric)>>>,
}

#[tonic::async_trait]
impl TraceService for Receiver {
    async fn export(
        &self,
        request: Request<ExportTraceServiceRequest>,
    ) -> Result<Response<ExportTraceServiceResponse>, Status> {
        let spans = request.into_inner().resource_spans.into_iter().flat_map(|r| r.scope_spans).flat_map(|s| s.spans);
        self.spans.lock().unwrap().extend(spans);
        Ok(Response::new(ExportTraceServiceResponse::default()))
    }
}

#[tonic::async_trait]
impl MetricsService for Receiver {
    async fn export(
        &self,
        request: Request<ExportMetricsServiceRequest>,
    ) -> Result<Response<ExportMetricsServiceResponse>, Status> {
        for batch in request.into_inner().resource_metrics {
            let resource = format!("{:?}", batch.resource);
            let metrics = batch.scope_metrics.into_iter().flat_map(|scope| scope.metrics);
            self.metrics.lock().unwrap().extend(metrics.map(|metric| (resource.clone(), metric)));
        }
        Ok(Response::new(ExportMetricsServiceResponse::default()))
    }
}

impl Receiver {
    /// A receiver, and all services exporting to it.
    async fn with_services() -> (Self, System) {
        let (receiver, listener) = (Self::default(), tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap());
        let endpoint = format!("http://{}", listener.local_addr().unwrap());
        let server = Server::builder().add_service(TraceServiceServer::new(receiver.clone()));
        let server = server.add_service(MetricsServiceServer::new(receiver.clone()));
        tokio::spawn(server.serve_with_incoming(TcpIncoming::from(listener)));
        let settings = [
            APPROVE_ALL,
            ("OTEL_EXPORTER_OTLP_ENDPOINT", &endpoint),
            ("OTEL_BSP_SCHEDULE_DELAY", "100"),
            ("OTEL_METRIC_EXPORT_INTERVAL", "100"),
        ];
        (receiver, System::start(Backend::files(), &["payments"], &settings).await)
    }

    /// The spans of the trace to which the span of this name belongs, by name.
    fn trace_of(&self, name: &str) -> HashMap<String, Vec<Span>> {
        let spans = self.spans.lock().unwrap();
        let Some(root) = spans.iter().find(|s| s.name == name) else { return HashMap::new() };
        let mut trace: HashMap<String, Vec<Span>> = HashMap::new();
        for span in spans.iter().filter(|s| s.trace_id == root.trace_id) {
            trace.entry(span.name.clone()).or_default().push(span.clone());
        }
        trace
    }

    /// The latest metric of this name.
    fn latest(&self, name: &str) -> Option<Metric> {
        self.metrics.lock().unwrap().iter().map(|(_, metric)| metric).rfind(|metric| metric.name == name).cloned()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_trace_crosses_every_hop() {
    let (receiver, system) = Receiver::with_services().await;
    let client = system.client("payments");
    let headers =
        [("idempotency-key", "1"), ("traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01")];
    let answer = client.send(reqwest::Method::POST, "/payment", &headers, &body(1500, "alice", "bob")).await;
    assert_eq!(answer.status, 202);
    let hops = [
        "POST /payment",
        "create payment.received.v1",
        "send payment.received.v1",
        "process payment.received.v1",
        "create payment.approved.v1",
        "send payment.approved.v1",
        "process payment.approved.v1",
        "create payment.settled.v1",
        "send payment.settled.v1",
        "process payment.settled.v1",
    ];
    let spans = async || {
        let trace = receiver.trace_of("POST /payment");
        hops.map(|hop| (hop, trace.get(hop).map_or(0, Vec::len)))
    };
    // two services handle the last event
    wait_until("every hop is in the trace", spans, |spans| spans.iter().all(|hop| hop.1 > 0) && spans[9].1 >= 2).await;
    let trace = receiver.trace_of("POST /payment");
    let root = &trace["POST /payment"][0];
    assert_eq!(hex(&root.trace_id), "0af7651916cd43dd8448eb211c80319c", "it continues the caller's trace");
    assert_eq!(hex(&root.parent_span_id), "b7ad6b7169203331");
    // each hop is the child of the one before
    for pair in hops.windows(2) {
        let (parent, child) = (&trace[pair[0]], &trace[pair[1]]);
        let linked = child.iter().all(|c| parent.iter().any(|p| p.span_id == c.parent_span_id));
        assert!(linked, "{} is not under {}", pair[1], pair[0]);
    }
    for hop in &hops[1..] {
        let of_span = &trace[*hop][0].attributes;
        assert!(of_span.iter().any(|attribute| attribute.key == "messaging.system"), "{hop}: {of_span:?}");
    }
    let kinds: Vec<_> = hops[..4].iter().map(|hop| trace[*hop][0].kind).collect();
    assert_eq!(kinds, [2, 4, 3, 5], "server, producer, client, consumer");
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|b| format!("{b:02x}")).collect()
}

/// The sum of a counter's series.
fn total(metric: &Metric) -> i64 {
    let Some(Data::Sum(sum)) = &metric.data else { panic!("{metric:?} is no counter") };
    assert!(sum.is_monotonic, "{metric:?}");
    let values = sum.data_points.iter().map(|point| match point.value {
        Some(Number::AsInt(value)) => value,
        _ => panic!("{metric:?} counts no whole things"),
    });
    values.sum()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_same_metrics_go_out_by_otlp() {
    let (receiver, system) = Receiver::with_services().await;
    let client = system.client("payments");
    let id = client.pay(1500, "alice", "bob").await;
    client.ended_payment(&id).await;
    // received, approved, settled twice
    let consumed = async || receiver.latest("malote_consumed_total").map(|metric| total(&metric));
    wait_until("what was handled is counted", consumed, |total| *total >= Some(4)).await;
    let names = [
        "messaging.process.duration",
        "messaging.client.sent.messages",
        "messaging.client.consumed.messages",
        "malote_build_info",
    ];
    let missing = async || Vec::from_iter(names.into_iter().filter(|name| receiver.latest(name).is_none()));
    wait_until("the other metrics are exported", missing, Vec::is_empty).await;
    let gauges = async || match receiver.latest("malote_outbox_oldest_age_seconds").and_then(|lag| lag.data) {
        Some(Data::Gauge(gauge)) => gauge.data_points.len(),
        _ => 0,
    };
    wait_until("each service has reported its lag", gauges, |gauges| *gauges == 4).await;
    let duration = receiver.latest("messaging.process.duration").expect("was exported");
    assert_eq!(duration.unit, "s");
    let Some(Data::Histogram(histogram)) = &duration.data else { panic!("{duration:?}") };
    assert_eq!(histogram.data_points[0].explicit_bounds.len(), 14, "{duration:?}");
    let lag = receiver.latest("malote_outbox_oldest_age_seconds").expect("was exported");
    assert!(lag.description.starts_with("Age of the oldest row"), "{lag:?}");
    let received = receiver.metrics.lock().unwrap().clone();
    assert!(received.iter().all(|(resource, _)| resource.contains("payments")), "the resource names the service");
    assert!(received.iter().all(|(_, metric)| !format!("{metric:?}").contains(&id)), "a payment's id was exported");
    // and they are rendered all the same
    let text = client.get("/metrics").await.text;
    assert!(text.contains("malote_consumed_total{consumer=\"ledger\"} 1\n"), "{text}");
}

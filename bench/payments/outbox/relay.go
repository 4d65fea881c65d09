package outbox

import (
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"

	"malote.dev/bench/payments/must"
)

// Relay publishes the outbox to Kafka.
type Relay struct {
	pollInterval  time.Duration
	batchSize     int
	markPublished string
	wakeUps       chan struct{}
}

// PollingRelay polls every 5 ms, and ignores Wake.
func PollingRelay() Relay {
	return Relay{5 * time.Millisecond, 100, `UPDATE outbox SET published_at = now() WHERE id = ANY($1)`, nil}
}

// WakingRelay reads the outbox after each Wake, and otherwise every 50 ms. Its update has a generic plan that uses the index.
func WakingRelay(batchSize int) Relay {
	return Relay{50 * time.Millisecond, batchSize, `UPDATE outbox SET published_at = now()
		FROM (SELECT unnest($1::text[])::uuid AS id LIMIT (SELECT cardinality($1::text[]))) AS sent WHERE outbox.id = sent.id`,
		make(chan struct{}, 1)}
}

// Wake reports a commit that wrote to the outbox.
func (r Relay) Wake() {
	select {
	case r.wakeUps <- struct{}{}:
	default:
	}
}

// Run never returns. It pauses after each batch that was not full.
func (r Relay) Run(db *pgxpool.Pool, producer *kgo.Client) {
	for {
		if isFull := r.publishBatch(db, producer); !isFull {
			select {
			case <-r.wakeUps:
			case <-time.After(r.pollInterval):
			}
		}
	}
}

func (r Relay) publishBatch(db *pgxpool.Pool, producer *kgo.Client) (isFull bool) {
	var ids []string
	must.Do(pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, `SELECT id, aggregate_id, event_type, payload FROM outbox WHERE published_at IS NULL
			ORDER BY created_at FOR UPDATE SKIP LOCKED LIMIT `+strconv.Itoa(r.batchSize))
		records, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*kgo.Record, error) {
			var id, key string
			var record kgo.Record
			err := row.Scan(&id, &key, &record.Topic, &record.Value)
			record.Key, record.Headers = []byte(key), []kgo.RecordHeader{{Key: "id", Value: []byte(id)}}
			ids = append(ids, id)
			return &record, err
		})
		if err != nil || len(records) == 0 {
			return err
		}
		if err = producer.ProduceSync(ctx, records...).FirstErr(); err == nil {
			_, err = tx.Exec(ctx, r.markPublished, ids)
		}
		return err
	}))
	return len(ids) == r.batchSize
}

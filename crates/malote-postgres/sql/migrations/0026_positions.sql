-- A redriven message is not newer than the dead letters behind it. `passed` still counts it, because earlier releases rely on
-- that. The latest unbroken run of redriven messages took `passed` from `redriven_from` to `redriven_to`, and `redriven_n` is
-- the highest `n` of any redriven message that was counted.
ALTER TABLE malote.lane ADD COLUMN redriven_from bigint NOT NULL DEFAULT 0;
ALTER TABLE malote.lane ADD COLUMN redriven_to bigint NOT NULL DEFAULT 0;
ALTER TABLE malote.lane ADD COLUMN redriven_n bigint;

-- A dead letter's position is its first id. It keeps it, as `n`, if it fails again after a redrive.
CREATE INDEX dead_position ON malote.dead ((coalesce(n + 4611686018427387904, id)));

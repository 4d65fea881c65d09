-- A dead letter's position is its first id. It keeps it, as `n`, if it fails again after a redrive.
CREATE INDEX malote_dead_position ON malote_dead ((coalesce(n + 4611686018427387904, id)));

-- A redriven message is not newer than the dead letters behind it. `passed` still counts it, because earlier releases rely on
-- that. The latest unbroken run of redriven messages took `passed` from `redriven_from` to `redriven_to`, and `redriven_n` is
-- the highest `n` of any redriven message that was counted.
ALTER TABLE malote_lane ADD COLUMN redriven_from INTEGER NOT NULL DEFAULT 0;
ALTER TABLE malote_lane ADD COLUMN redriven_to INTEGER NOT NULL DEFAULT 0;
ALTER TABLE malote_lane ADD COLUMN redriven_n INTEGER;

-- A key's dead letters in order, and those that have failed again. The expressions differ from those of the other indexes, so
-- that the planner cannot prefer one without the key.
CREATE INDEX malote_dead_key_order ON malote_dead (key, (coalesce(n, id - 4611686018427387904)));
CREATE INDEX malote_dead_again ON malote_dead (key, (-id)) WHERE n IS NOT NULL;

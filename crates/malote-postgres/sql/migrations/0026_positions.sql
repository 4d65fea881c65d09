-- A redriven message is not newer than the dead letters behind it. `passed` still counts it, because earlier releases rely on
-- that. The latest unbroken run of redriven messages took `passed` from `redriven_from` to `redriven_to`, and `redriven_n` is
-- the highest `n` of any redriven message that was counted.
ALTER TABLE malote.lane ADD COLUMN redriven_from bigint NOT NULL DEFAULT 0;
ALTER TABLE malote.lane ADD COLUMN redriven_to bigint NOT NULL DEFAULT 0;
ALTER TABLE malote.lane ADD COLUMN redriven_n bigint;

-- A dead letter's position is its first id. It keeps it, as `n`, if it fails again after a redrive.
CREATE INDEX dead_position ON malote.dead ((coalesce(n + 4611686018427387904, id)));

-- A key's dead letters in order, and those that have failed again. The expressions differ from those of the other indexes, so
-- that the planner cannot prefer one that needs a scan or a sort.
CREATE INDEX dead_key_order ON malote.dead (right(key, 200), (coalesce(n, id - 4611686018427387904)));
CREATE INDEX dead_again ON malote.dead (right(key, 200), (-id)) WHERE n IS NOT NULL;

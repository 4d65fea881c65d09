import { bigint, pgTable } from "drizzle-orm/pg-core";

export const orders = pgTable("orders", { id: bigint({ mode: "number" }).primaryKey() });

import { PrismaPg } from "@prisma/adapter-pg";
import { defineConfig } from "prisma/config";

// Selects the WebAssembly engine, so that the test downloads no native one. The recipe itself needs no setting.
export default defineConfig({
  experimental: { adapter: true },
  engine: "js",
  adapter: async () => new PrismaPg({ connectionString: process.env.DATABASE_URL }),
});

const { readFileSync } = require("node:fs");

exports.up = (knex) => knex.raw(readFileSync(`${__dirname}/0001_malote.sql`, "utf8"));
exports.down = () => Promise.reject(new Error("malote's migrations cannot be reverted"));

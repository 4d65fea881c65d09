#!/usr/bin/env node
// The `malote` command of the npm package: runs the binary of this platform's package.
const { spawn } = require("node:child_process");
const { constants } = require("node:os");

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  console.error(`malote: ${message}`);
  process.exit(1);
}

/** @returns {string} */
function findBinary() {
  const name = `malote-cli-${process.platform}-${process.arch}`;
  try {
    return require.resolve(`${name}/malote`);
  } catch {
    return fail(`the package ${name} is not installed. malote runs on Linux and macOS; on Windows, use WSL`);
  }
}

const child = spawn(findBinary(), process.argv.slice(2), { stdio: "inherit" });
// A terminal sends these to the child too, and a second one would abort its shutdown.
const FROM_KEYS = ["SIGINT", "SIGQUIT"];
// Without a listener, SIGUSR1 would open Node's debugger.
for (const signal of /** @type {const} */ (["SIGINT", "SIGQUIT", "SIGTERM", "SIGHUP", "SIGUSR1", "SIGUSR2"])) {
  process.on(signal, () => {
    if (!(FROM_KEYS.includes(signal) && process.stdin.isTTY)) child.kill(signal);
  });
}
child.on("error", (error) => fail(`cannot start the binary: ${error.message}`));
child.on("exit", (code, signal) => process.exit(signal ? 128 + constants.signals[signal] : code));

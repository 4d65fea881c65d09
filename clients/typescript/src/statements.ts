// Finds the statements in an SQL text that end a transaction.

const TOKEN =
  /--.*|\/\*|e'(?:[^'\\]+|\\[^]|'')*'?|'[^']*'|"[^"]*"|(\$(?:[\p{L}_][\p{L}\w]*)?\$)[^]*?\1|[\p{L}\w][\p{L}\w$]*|;/giu;
const ROLLBACK = /^(abort|rollback(?! (\w+ )?to ))\s/;
const COMMIT = /^(commit|end|prepare transaction) /;

export function endsTransaction(sql: string): boolean {
  if (!/\b(abort|rollback|commit|end|prepare)\b/i.test(sql)) return false;
  return statements(sql).some((one) => ROLLBACK.test(one) || COMMIT.test(one));
}

/** What follows the rollback would commit alone, or begin a transaction that passes for the first. */
export function continuesAfterRollback(sql: string): boolean {
  if (!/\b(abort|rollback)\b/i.test(sql)) return false;
  return statements(sql).some((one, i, all) => ROLLBACK.test(one) && (i < all.length - 1 || one.includes("and chain")));
}

/** Returns each statement's keywords and names, each in lower case and followed by a space. */
function statements(sql: string): string[] {
  const tokens = new RegExp(TOKEN);
  let words = "";
  for (let token; (token = tokens.exec(sql)?.[0]);) {
    if (token === "/*") tokens.lastIndex = endOfComment(sql, tokens.lastIndex);
    else if (token === ";") words += token;
    else if (/^\w+$/.test(token)) words += `${token.toLowerCase()} `;
  }
  const outsideFunctions = words.replace(/begin atomic .*?;end /g, "");
  return outsideFunctions.split(";").filter(Boolean);
}

/** Comments nest. */
function endOfComment(sql: string, start: number): number {
  let depth = 1;
  for (const { 0: mark, index } of sql.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === "/*" ? 1 : -1;
    if (depth === 0) return start + index + 2;
  }
  return sql.length;
}

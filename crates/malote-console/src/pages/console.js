// Pages work without this. It copies commands, jumps to the search by "/", and keeps an open page fresh.
"use strict";

const addCopyButtons = () => {
  for (const pre of document.querySelectorAll(".acts pre")) {
    const button = document.createElement("button");
    button.type = "button";
    button.textContent = "Copy";
    button.addEventListener("click", async () => {
      // browsers offer the clipboard over HTTPS and on localhost only
      if (!navigator.clipboard) return getSelection().selectAllChildren(pre);
      await navigator.clipboard.writeText(pre.textContent);
      button.textContent = "Copied";
      setTimeout(() => (button.textContent = "Copy"), 1500);
    });
    pre.after(button);
  }
};

const isInUse = () => {
  const main = document.getElementById("main");
  const isTyped = [...main.querySelectorAll("input, textarea")].some((field) => field.value !== field.defaultValue);
  const isChosen = main.querySelector("option:checked:not([selected]), input:checked");
  const isScrolled = [...main.querySelectorAll(".wide")].some((table) => table.scrollLeft > 0);
  // a form that acts is about what somebody has seen, and a click on what is replaced meanwhile would be lost
  const stays = main.querySelector("[open], form[method=post], a:hover, button:hover, summary:hover, :focus-visible, select:focus");
  return document.hidden || String(getSelection()) || stays || isTyped || isChosen || isScrolled;
};

const RUNNING = "#progress.running";

const refresh = async () => {
  const progress = document.querySelector(RUNNING);
  if (isInUse() && !progress) return;
  const answer = await fetch(location.href, { signal: AbortSignal.timeout(20000) }).catch(() => null);
  const html = answer?.ok ? await answer.text().catch(() => "") : "";
  const fresh = new DOMParser().parseFromString(html, "text/html");
  // a proxy may answer with its own login page
  const isOurs = fresh.getElementById("stale");
  // old numbers must not pass for current ones
  document.getElementById("stale").textContent = isOurs ? "" : "This page could not be updated. Reload it.";
  // only the bar is replaced, so that no click on Stop is lost
  if (progress && fresh.querySelector(RUNNING)) return progress.replaceWith(fresh.querySelector(RUNNING));
  if (!isOurs || (isInUse() && !progress)) return;
  for (const part of ["main", "footer"]) document.querySelector(part).replaceWith(fresh.querySelector(part));
  addCopyButtons();
};

addEventListener("keydown", (event) => {
  const isTyping = event.target.matches("input, textarea, select");
  if (event.key !== "/" || event.ctrlKey || event.metaKey || event.altKey || isTyping) return;
  event.preventDefault();
  document.getElementById("q").select();
});

// pressed twice, a button would act twice
addEventListener("submit", ({ target, submitter }) => {
  if (target.method === "post") setTimeout(() => (submitter.disabled = true));
});

// one request at a time, and fewer if they are slow: counting a large incident loads the databases
const keepFresh = (lastMillis = 0) => {
  const delay = document.querySelector(RUNNING) ? 1000 : Math.min(Math.max(5000, 5 * lastMillis), 20000);
  const due = performance.now() + delay;
  setTimeout(() => refresh().finally(() => keepFresh(performance.now() - due)), delay);
};

addCopyButtons();
keepFresh();

// Keeps a page up to date by server-sent events from its own address, and says how old it is.
"use strict";
const live = document.getElementById("live"), age = document.getElementById("age"), stale = document.getElementById("stale");
const staleSeconds = 4;
let shownAt = performance.now(), failure = "", events = null, isOpen = false, isPressed = false;

const isSelected = () => !getSelection().isCollapsed && live.contains(getSelection().anchorNode);

// Without their durations, which change with each update.
const noticesOf = root => [...root.querySelectorAll(".notice")].map(notice => notice.textContent).join().replace(/(\d[\d.]* ?[dhms])+\b/g, "");

// A row is known by its first link, because other rows may come and go before it.
const keyOf = node => node.nodeType !== Node.ELEMENT_NODE ? node.nodeName
  : node.cloneNode().outerHTML + (node.nodeName === "TR" ? node.querySelector("a")?.getAttribute("href") : "");

// Replaces only what has changed. So a table keeps its place while it is scrolled, and a link keeps the focus.
function patch(shown, next) {
  const olds = new Map();
  for (const node of shown.childNodes) {
    const key = keyOf(node);
    (olds.get(key) ?? olds.set(key, []).get(key)).push(node);
  }
  const pairs = [...next.childNodes].map(node => [olds.get(keyOf(node))?.shift(), node]);
  [...olds.values()].flat().forEach(node => node.remove());
  let place = shown.firstChild;
  for (const [old, node] of pairs) {
    if (old === place) place = place.nextSibling;
    else shown.insertBefore(old ?? node, place);
    if (old?.nodeType === Node.ELEMENT_NODE) patch(old, node);
    else if (old && old.data !== node.data) old.data = node.data;
  }
}

// An element loses the focus when it is moved. If it is gone, its table gets the focus, and never the action of another row.
function keepFocus(change) {
  const focused = document.activeElement;
  const places = live.contains(focused) ? [focused, focused.closest(".scroll"), live] : [];
  change();
  places.find(place => place?.isConnected)?.focus({ preventScroll: true });
}

function show(html) {
  const next = Object.assign(document.createElement("template"), { innerHTML: html }).content;
  failure = "";

  // An update could undo a selection, or swallow a click. But it must not wait if the group's health has changed.
  if ((isPressed || isSelected()) && noticesOf(next) === noticesOf(live)) return;
  keepFocus(() => patch(live, next));
  shownAt = performance.now();
  tell();
}

function tell() {
  const seconds = Math.floor((performance.now() - shownAt) / 1000);
  const state = live.querySelector(".source")?.dataset.state ?? "unavailable";
  age.textContent = seconds < 2 ? state : state === "live" ? `${seconds} s old` : `${state}, read ${seconds} s ago`;
  const reason = failure || (isSelected() ? "It is paused while text is selected." : "Waiting for a response.");
  const warning = seconds >= staleSeconds ? `This view is out of date. ${reason}` : "";
  if (stale.textContent !== warning) stale.textContent = warning;
  stale.hidden = !warning;
}

// A browser has few connections to one host, so a hidden tab gives up its own. A stream that was refused does not begin again by itself.
function connect() {
  if (document.hidden) return events?.close();
  if (events && events.readyState !== EventSource.CLOSED) return;
  [events, isOpen] = [new EventSource(location.href), false];
  events.addEventListener("view", event => show(JSON.parse(event.data)));
  events.addEventListener("failed", event => failure = JSON.parse(event.data));
  events.addEventListener("open", () => isOpen = true);

  // The server ends each stream after a while, which the browser reports as an error. Only a failed attempt to connect is one.
  events.addEventListener("error", () => {
    if (!isOpen) failure = "The console's server does not respond, or you have been signed out.";
    isOpen = false;
  });
}

// A second click would cancel the first request, and its result would never be shown.
document.querySelector("form.confirm")?.addEventListener("submit", event => event.target.querySelector("button").disabled = true);

if (live) {
  addEventListener("pointerdown", event => isPressed = event.button === 0);
  for (const end of ["pointerup", "pointercancel", "blur"]) addEventListener(end, () => isPressed = false);
  document.addEventListener("visibilitychange", connect);
  setInterval(connect, 3000);
  setInterval(tell, 500);
  connect();
  tell();
}

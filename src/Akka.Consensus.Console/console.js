// Keeps a page up to date by server-sent events from its own address, and says how old it is.
"use strict";
const live = document.getElementById("live"), age = document.getElementById("age"), stale = document.getElementById("stale");
const staleSeconds = 4;
let shownAt = performance.now(), failure = "", events = null, isPressed = false;

const isSelected = () => !getSelection().isCollapsed && live.contains(getSelection().anchorNode);
const noticesOf = root => [...root.querySelectorAll(".notice")].map(notice => notice.textContent).join();

// Replaces only what has changed. So a table keeps its place while it is scrolled, and a link keeps the focus.
function patch(shown, next) {
  const [olds, news] = [[...shown.childNodes], [...next.childNodes]];
  news.forEach((node, i) => {
    if (!olds[i]) shown.append(node);
    else if (olds[i].cloneNode().isEqualNode(node.cloneNode())) patch(olds[i], node);
    else olds[i].replaceWith(node);
  });
  olds.slice(news.length).forEach(node => node.remove());
}

function show(html) {
  const next = Object.assign(document.createElement("template"), { innerHTML: html }).content;
  failure = "";

  // An update could undo a selection, or swallow a click. But it must not wait if the group's health has changed.
  if ((isPressed || isSelected()) && noticesOf(next) === noticesOf(live)) return;
  patch(live, next);
  shownAt = performance.now();
  tell();
}

function tell() {
  const seconds = Math.floor((performance.now() - shownAt) / 1000);
  age.textContent = seconds < 2 ? "live" : `${seconds} s old`;
  const reason = failure || (isSelected() ? "It is paused while text is selected." : "Waiting for a response.");
  const warning = seconds >= staleSeconds ? `This view is out of date. ${reason}` : "";
  if (stale.textContent !== warning) stale.textContent = warning;
  stale.hidden = !warning;
}

// A browser has few connections to one host, so a hidden tab gives up its own. A stream that was refused does not begin again by itself.
function connect() {
  if (document.hidden) return events?.close();
  if (events && events.readyState !== EventSource.CLOSED) return;
  events = new EventSource(location.href);
  events.addEventListener("view", event => show(JSON.parse(event.data)));
  events.addEventListener("failed", event => failure = JSON.parse(event.data));
  events.addEventListener("error", () => failure = "The console's server does not respond, or you have been signed out.");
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

// Keeps a page up to date by server-sent events from its own address, and says how old it is.
"use strict";
const live = document.getElementById("live"), age = document.getElementById("age"), stale = document.getElementById("stale");
const staleSeconds = 4;
let shownAt = performance.now(), failure = "", events = null, isPressed = false;

// Replacing the content would undo a selection, or swallow a click.
const isHeld = () => isPressed || (!getSelection().isCollapsed && live.contains(getSelection().anchorNode));

function show(html) {
  if (isHeld()) return;
  const focused = live.contains(document.activeElement) ? document.activeElement : null;
  const keyOf = element => element.getAttribute("href") ?? element.getAttribute("aria-label");
  const scrolled = new Map([...live.querySelectorAll(".scroll")].map(region => [keyOf(region), region.scrollLeft]));
  live.innerHTML = html;
  for (const region of live.querySelectorAll(".scroll")) region.scrollLeft = scrolled.get(keyOf(region)) ?? 0;
  if (focused) [...live.querySelectorAll("a, .scroll")].find(element => keyOf(element) === keyOf(focused))?.focus({ preventScroll: true });
  shownAt = performance.now();
  failure = "";
  tell();
}

function tell() {
  const seconds = Math.floor((performance.now() - shownAt) / 1000);
  age.textContent = seconds < 2 ? "live" : `${seconds} s old${isHeld() ? ", paused while text is selected" : ""}`;
  const warning = seconds >= staleSeconds && !isHeld() ? `This view is out of date. ${failure || "Waiting for a response."}` : "";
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

if (live) {
  addEventListener("pointerdown", event => isPressed = event.button === 0);
  for (const end of ["pointerup", "pointercancel", "blur"]) addEventListener(end, () => isPressed = false);
  document.addEventListener("visibilitychange", connect);
  setInterval(connect, 3000);
  setInterval(tell, 500);
  connect();
  tell();
}

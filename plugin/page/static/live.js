// Loads each element that has data-part from the server, and keeps it up to date. The server writes all
// HTML. This script only changes what differs, so the focus and a selected text stay.

/** The least pause between two loads of a part, in milliseconds. */
const interval = 1000;
/** The pause while the server itself still waits for an answer. */
const shortInterval = 250;
/** A slow part pauses this many times as long as it took, so that it leaves the producer alone. */
const restFactor = 5;
/** The server counts as lost if it takes longer for an empty answer. A part has no limit, because a count can take minutes. */
const aliveTimeout = 4000;

/** @param {number} milliseconds */
const sleep = (milliseconds) => new Promise((wake) => setTimeout(wake, milliseconds));

/**
 * Returns the children by a name that stays from load to load. An element is named by its data-key, or
 * else by its count. A text is named after the element before it, so that it leaves with that row.
 * @param {Node} parent
 * @returns {Map<string, ChildNode>}
 */
function childrenOf(parent) {
  /** @type {Map<string, ChildNode>} */
  const children = new Map();
  /** @type {Map<string, number>} */
  const seen = new Map();
  let element = "";
  for (const node of parent.childNodes) {
    const kind = `${node.nodeName} ${node instanceof Element ? node.getAttribute("data-key") : element}`;
    const count = (seen.get(kind) ?? 0) + 1;
    seen.set(kind, count);
    children.set(`${count} ${kind}`, node);
    if (node instanceof Element) element = `${count} ${kind}`;
  }
  return children;
}

/**
 * Makes the children of a node equal to those of another, which it may take.
 * @param {Node} shown
 * @param {Node} wanted
 */
function updateChildren(shown, wanted) {
  const before = childrenOf(shown);
  const after = childrenOf(wanted);
  for (const [name, node] of before) {
    if (!after.has(name)) node.remove();
  }
  let place = shown.firstChild;
  for (const [name, node] of after) {
    const kept = before.get(name);
    if (kept) update(kept, node);
    if (kept && kept === place) place = kept.nextSibling;
    else shown.insertBefore(kept ?? node, place);
  }
}

/**
 * @param {Node} shown
 * @param {Node} wanted
 */
function update(shown, wanted) {
  if (shown.isEqualNode(wanted)) return;
  if (!(shown instanceof Element && wanted instanceof Element)) {
    shown.nodeValue = wanted.nodeValue;
    return;
  }
  for (const name of shown.getAttributeNames()) {
    if (!wanted.hasAttribute(name)) shown.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) {
    if (shown.getAttribute(name) !== value) shown.setAttribute(name, value);
  }
  updateChildren(shown, wanted);
}

/**
 * Loads a part once. It throws if the server does not answer.
 * @param {HTMLElement} part
 */
async function load(part) {
  const answer = await fetch(part.dataset.part ?? "");
  if (!answer.ok) throw new Error(`the server answered ${answer.status}`);
  const next = document.createElement("template");
  next.innerHTML = await answer.text();
  const focused = document.activeElement;
  updateChildren(part, next.content);
  // A row that has moved loses the focus.
  if (focused instanceof HTMLElement && focused !== document.activeElement) focused.focus({ preventScroll: true });
}

/**
 * The elements whose last request has failed.
 * @type {Set<HTMLElement>}
 */
const unanswered = new Set();

/**
 * Shows the banner while any element has no answer.
 * @param {HTMLElement} element
 * @param {boolean} answered
 */
function noteAnswer(element, answered) {
  if (answered) unanswered.delete(element);
  else unanswered.add(element);
  document.getElementById("lost")?.toggleAttribute("hidden", unanswered.size === 0);
  document.body.classList.toggle("stale", unanswered.size > 0);
}

/** Notices a server that accepts connections and does not answer, as a suspended process does. */
async function followServer() {
  for (;;) {
    noteAnswer(document.body, await fetch("alive", { signal: AbortSignal.timeout(aliveTimeout) }).then((answer) => answer.ok, () => false));
    await sleep(interval);
  }
}

/**
 * Loads a part repeatedly. With data-once, it stops after the first answer that is no error. data-interval is a longer pause.
 * @param {HTMLElement} part
 */
async function follow(part) {
  const details = part.closest("details");
  if (details && !details.open) await new Promise((opened) => details.addEventListener("toggle", opened, { once: true }));
  let tookBefore = Infinity;
  for (;;) {
    const began = performance.now();
    const loaded = await load(part).then(() => true, () => false);
    noteAnswer(part, loaded);
    const failed = !loaded || part.querySelector(":scope > [role=alert]") !== null;
    if (!failed && "once" in part.dataset) break;
    const took = failed ? 0 : performance.now() - began;
    const rest = restFactor * Math.min(took, tookBefore); // one slow answer may have been a stall
    tookBefore = took;
    await sleep(!failed && part.querySelector(".loading") ? shortInterval : Math.max(failed ? interval : Number(part.dataset.interval ?? interval), rest));
  }
  // Only the browser knows from which list a confirmation was opened.
  if (document.referrer.startsWith(`${location.origin}/`)) part.querySelector("[data-back]")?.setAttribute("href", document.referrer);
  /** @type {HTMLElement | null} */ (part.querySelector("[data-focus]"))?.focus();
}

document.addEventListener("submit", (event) => {
  if (event.target instanceof HTMLFormElement && event.target.method === "post") {
    // A second click must not send a change twice.
    for (const button of event.target.querySelectorAll("button")) button.disabled = true;
    // The browser's Back button must not lead to a confirmation that is used up.
    history.replaceState(null, "", event.target.querySelector("[data-back]")?.getAttribute("href"));
  }
});

// A confirmation that the Back button restores would have an old count.
window.addEventListener("pageshow", (event) => {
  if (event.persisted) location.reload();
});

// The outcome of a change is shown once, and not again after a reload.
const address = new URL(location.href);
if (address.searchParams.has("done")) {
  for (const name of ["done", "change", "count", "skipped"]) address.searchParams.delete(name);
  history.replaceState(null, "", address);
}

for (const part of document.querySelectorAll("[data-part]")) {
  if (part instanceof HTMLElement) follow(part);
}
followServer();

// What fills the database: a treemap that one can descend into, and the same in tables.

import { age, bar, byId, el, render, table } from "./dom.js";
import { bytes, count, duration, number } from "./format.js";
import { layout } from "./treemap.js";

const REFRESH_MILLIS = 5000;
const RETRY_MILLIS = 1500;
const FIRST_ROWS = 6;
const HUES = 8;
const TOP = { id: "", name: "All keys" };

/** The parts that were opened, each with the last level that the node has sent for it. */
let path = [TOP];
let notice = "";
let inView = false;
let allRows = false;
let dueAt = 0;
let request;

const size = (part) => part.live + part.old;
const identity = (part) => part.id || part.prefix;

function nameOf(part, { named, total }) {
  if (!named) return part.id ? `prefix ${part.id.slice(0, 4)}` : "a key";
  if (part.resource && !total.resource && part.id) return [part.resource, part.namespace].filter(Boolean).join(" in ");
  if (part.namespace && !total.namespace && part.id) return part.namespace;
  return part.prefix.slice(total.prefix.length) || part.prefix;
}

function described(parts, level) {
  return parts.map((part) => ({ ...part, name: nameOf(part, level), size: size(part) }));
}

/** The largest first. A part keeps the colour that it got first, also when it overtakes another. */
function partsOf(place) {
  place.hues ??= new Map();
  const parts = described(place.level.parts, place.level).sort((a, b) => b.size - a.size);
  parts.forEach((part, index) => {
    part.hue = place.hues.get(identity(part)) ?? `hue-${index % HUES}`;
  });
  place.hues = new Map(parts.filter(identity).map((part) => [identity(part), part.hue]));
  return parts;
}

function others(parts) {
  const sum = (field) => parts.reduce((total, part) => total + part[field], 0);
  const rest = { name: "all others", keys: sum("keys"), live: sum("live"), old: sum("old") };
  return size(rest) > 0 ? [{ ...rest, size: size(rest) }] : [];
}

function percent(part, total) {
  const share = (size(part) / size(total)) * 100;
  return share < 1 ? "< 1 %" : `${Math.round(share)} %`;
}

function figures(part) {
  return `${count(part.keys, "key")}, ${bytes(part.live)} live, ${bytes(part.old)} of old revisions`;
}

function opener(part, kind) {
  return { id: `${kind}-${part.id}`, type: "button", onclick: () => go([...path, { id: part.id, name: part.name }]) };
}

function tile({ item: part, width, height, style }, total) {
  const amount = width >= 150 ? `${bytes(part.size)} · ${percent(part, total)}` : bytes(part.size);
  // Speech input needs a label that contains the visible text.
  const words = `${part.name} ${amount}: ${figures(part)}`;
  const large = width >= 190 && height >= 130;
  return el(
    part.id ? "button" : "div",
    {
      ...(part.id ? opener(part, "tile") : { role: "img" }),
      class: `tile ${part.hue ?? ""} ${large ? "large" : ""}`,
      style,
      title: [part.prefix, words].filter(Boolean).join("\n"),
      "aria-label": words,
    },
    el("span", { class: "old", style: { height: `${(part.old / part.size) * 100}%` } }),
    width >= 44 && [
      height >= 28 && el("strong", {}, part.name),
      height >= 48 && width >= 76 && el("span", {}, ` ${amount}`),
      height >= 68 && width >= 92 && part.id !== "" && el("small", {}, ` ${count(part.keys, "key")}`),
    ],
  );
}

/** Parts that would be too small to hit join the rest; the table has them all. */
function tiles([parts, { total, rest }, width, height]) {
  if (size(total) === 0) return el("p", {}, "There are no keys here.");
  const least = (size(total) * 30 ** 2) / (width * height);
  const shown = parts.filter((part) => part.size >= least);
  return layout([...shown, ...others([...parts.slice(shown.length), rest])], width, height).map((each) =>
    tile(each, total),
  );
}

function nameCell(part, kind) {
  const attributes = { class: `part ${part.hue ?? ""}`, title: part.prefix || undefined };
  return el(part.id ? "button" : "span", { ...attributes, ...(part.id && opener(part, kind)) }, part.name);
}

function sizeTable(title, parts) {
  const row = (part) => [nameCell(part, "large"), number(part.keys), bytes(part.live), bytes(part.old)];
  return parts.length > 0 && table([title, "Keys", "Live", "Old"], parts.map(row));
}

function busyTable([parts, seconds]) {
  const most = Math.max(...parts.map((part) => part.writes));
  const row = (part) => [
    nameCell(part, "busy"),
    el("div", { class: "rate" }, bar(["used", part.writes / most]), number(part.writes)),
    `${bytes(part.growth)}/s`,
  ];
  if (seconds === 0) return el("p", { class: "muted" }, "Writes have not been measured yet.");
  if (parts.length === 0) return el("p", { class: "muted" }, `Nothing was written here in ${duration(seconds)}.`);
  return table([`Busiest in ${duration(seconds)}`, "Writes/s", "Growth"], parts.map(row));
}

function drawTables(parts, { level, hues }) {
  const first = (rows) => (allRows ? rows : rows.slice(0, FIRST_ROWS));
  const busy = described(level.busiest, level).map((part) => ({ ...part, hue: hues.get(identity(part)) }));
  const namespaces = level.namespaces.map((part) => ({ ...part, name: part.namespace }));
  const largest = [...parts, ...others([level.rest])];
  render("largest", first(largest), (rows) => sizeTable("Largest", rows));
  render("busiest", [first(busy), level.watchedSeconds], busyTable);
  render("namespaces", allRows ? namespaces : [], (rows) => sizeTable("Namespace", rows));
  byId("all-parts").hidden = Math.max(largest.length, busy.length) <= FIRST_ROWS && namespaces.length === 0;
  byId("all-parts").textContent = allRows ? "Show less" : `Show more${namespaces.length > 0 ? ", and namespaces" : ""}`;
}

function crumb(name, index) {
  const current = index === path.length - 1 ? "location" : undefined;
  const onclick = () => go(path.slice(0, index + 1));
  return el("li", {}, el("button", { id: `crumb-${index}`, type: "button", "aria-current": current, onclick }, name));
}

function draw() {
  const place = path.at(-1);
  const { level } = place;
  const names = path.map((each) => each.name);
  render("crumbs", names, () => names.map(crumb));
  render("usage-notice", notice, (text) => text);
  // The former level stays until the next one is there, so that the page does not jump.
  byId("usage").inert = !level;
  byId("usage").hidden = !TOP.level;
  render("usage-total", [level?.time, level && figures(level.total)], ([time, words]) =>
    level ? [words, "; counted ", age(time), !level.named && ". Names are hidden."] : !notice && "Counting the keys…",
  );
  if (!level) return;
  const parts = partsOf(place);
  const { clientWidth, clientHeight } = byId("treemap");
  render("treemap", [parts, { total: level.total, rest: level.rest }, clientWidth, clientHeight], tiles);
  drawTables(parts, place);
}

async function load() {
  request?.abort();
  request = new AbortController();
  const { signal } = request;
  const place = path.at(-1);
  dueAt = Infinity;
  const answer = await fetch(`usage?${place.id}`, { signal }).catch(() => undefined);
  const level = answer?.ok ? await answer.json().catch(() => undefined) : undefined;
  if (signal.aborted) return;
  dueAt = Date.now() + (level?.total ? REFRESH_MILLIS : RETRY_MILLIS);
  notice = level ? (level.notice ?? "") : "This node does not answer.";
  if (level?.total) place.level = level;
  // A node that was restarted has forgotten the IDs.
  if (answer?.status === 404 && place !== TOP) go([TOP]);
  else draw();
}

/** The focus goes to the part that was left, or else to the name of the new level. */
function go(next) {
  const focused = byId("usage-section").contains(document.activeElement);
  const left = path[next.length];
  path = next;
  notice = "";
  draw();
  if (focused) (byId(`tile-${left?.id}`) ?? byId(`crumb-${path.length - 1}`)).focus();
  load();
}

/** The node counts only for somebody who looks at the result. */
export function refreshUsage() {
  if (inView && Date.now() >= dueAt) load();
}

byId("usage-section").addEventListener("keydown", (event) => {
  if (event.key === "Escape" && path.length > 1) go(path.slice(0, -1));
});
byId("all-parts").addEventListener("click", () => {
  allRows = !allRows;
  draw();
});
new ResizeObserver(draw).observe(byId("treemap"));
new IntersectionObserver((entries) => {
  inView = entries.at(-1).isIntersecting;
  if (inView) draw();
  refreshUsage();
}).observe(byId("usage-section"));

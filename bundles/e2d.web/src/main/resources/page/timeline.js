// The last day: lanes of what happened, charts of etcd's figures, and the table of events.

import { showCharts } from "./charts.js";
import { byId, el, render, table } from "./dom.js";
import { bytes, count, dateTime, millis, now, number } from "./format.js";

/** A node adds a point at least once a minute, so it did not run during a longer gap. */
const GAP_MILLIS = 150_000;
const FIRST_ROWS = 10;
const KIND_LABELS = new Map([
  ["ailment", "problem"],
  ["order", "command"],
]);

let history;
let allRows = false;
let printing = false;

function backupEvent(backup) {
  return {
    time: millis(backup.time),
    node: "",
    kind: "backup",
    text: `revision ${number(backup.revision)}, ${bytes(backup.storedSize)}`,
    detail: backup.id,
    outcome: backup.problem || (backup.verified ? "verified" : "not verified"),
  };
}

/** After a restart a node records the leader again. */
function withoutRepetitions(events) {
  let last = "";
  return events.filter((event) => {
    if (event.kind !== "leader") return true;
    const repeated = last === `${event.text} ${event.detail}`;
    last = `${event.text} ${event.detail}`;
    return !repeated;
  });
}

/** The periods of which this node knows nothing: long pauses, and the time before each start of e2d. */
function gaps({ points, events }) {
  const starts = events.filter((event) => event.kind === "start").map((event) => event.time);
  const states = events.filter((event) => event.kind === "state");
  const own = [...points, ...states].map((each) => each.time).sort((a, b) => a - b);
  return own
    .slice(1)
    .map((to, index) => ({ from: own[index], to, kind: "gap", title: "This node was down" }))
    .filter(({ from, to }) => to - from > GAP_MILLIS || starts.some((start) => from < start && start <= to));
}

function lane(name, summary, marks, [begin, end]) {
  const percent = (time) => ((Math.min(end, Math.max(begin, time)) - begin) / (end - begin)) * 100;
  const mark = ({ from, to, kind, title, label }) =>
    el(
      "span",
      { class: kind, title, style: { left: `${percent(from)}%`, width: `${percent(to) - percent(from)}%` } },
      label && el("span", {}, label),
    );
  return el(
    "div",
    { class: "lane" },
    el("span", { "aria-hidden": "true" }, name),
    el(
      "div",
      { role: "img", "aria-label": `${name}: ${summary}; they are listed under Events` },
      marks.filter((each) => each.to >= begin).map(mark),
    ),
  );
}

function lanes(events, unknown, range) {
  const of = (kind) => events.filter((event) => event.kind === kind);
  const within = (kind) => of(kind).filter((event) => event.time >= range[0]).length;
  const title = (event) => `${dateTime(event.time)} ${event.node} ${event.text}`;
  const periods = (kind, style) =>
    of(kind).map((event, index, all) => ({
      from: event.time,
      to: all[index + 1]?.time ?? range[1],
      title: title(event),
      ...style(event),
    }));
  const ticks = (kind) =>
    of(kind).map((event) => ({ from: event.time, to: event.time, kind: "tick", title: title(event) }));
  const states = periods("state", (event) => ({ kind: `period ${event.outcome}`, label: event.text.split(":")[0] }));
  const leaders = periods("leader", (event) => ({ kind: "period", label: event.text }));
  return [
    lane("State", count(within("state"), "change"), [...states, ...unknown], range),
    lane("Leader", count(within("leader"), "change"), [...leaders, ...unknown], range),
    lane("Problems", number(within("ailment")), ticks("ailment"), range),
    lane("Healing", number(within("healing")), ticks("healing"), range),
    lane("Decisions", number(within("decision")), ticks("decision"), range),
    lane("Commands", number(within("order")), ticks("order"), range),
    lane("Deletions", number(within("deletion")), ticks("deletion"), range),
    lane("Backups", number(within("backup")), ticks("backup"), range),
  ];
}

function row(event) {
  const text = event.kind === "leader" ? `${event.text} leads the cluster` : event.text;
  const outcome = event.kind === "state" ? "" : event.outcome;
  return [
    dateTime(event.time),
    ["ailment", "healing", "decision", "order"].includes(event.kind) ? event.node : "",
    KIND_LABELS.get(event.kind) ?? event.kind,
    [text, outcome && ` → ${outcome}`, event.detail && el("p", { class: "muted" }, event.detail)],
  ];
}

function showEvents(events, begin) {
  const kind = byId("kind").value;
  const wanted = events
    .filter((event) => event.time >= begin && (kind ? event.kind === kind : event.kind !== "backup"))
    .reverse();
  const rows = allRows || printing ? wanted : wanted.slice(0, FIRST_ROWS);
  render("events", rows, () =>
    rows.length === 0
      ? el("p", {}, "No events in this period.")
      : table(["Time, UTC", "Node", "Type", "Event"], rows.map(row)),
  );
  byId("more").hidden = wanted.length <= FIRST_ROWS;
  byId("more").textContent = allRows ? `Show the last ${FIRST_ROWS}` : `Show all ${wanted.length}`;
}

function draw() {
  if (!history) return;
  const end = now();
  const first = Math.min(history.points[0]?.time ?? end, history.events[0]?.time ?? end, end - 60_000);
  const range = [Math.max(first, end - Number(byId("range").value) * 1000), end];
  const events = withoutRepetitions(
    [...history.events, ...history.backups.map(backupEvent)].sort((a, b) => a.time - b.time),
  );
  byId("lanes").replaceChildren(...lanes(events, gaps(history), range));
  showCharts(history.points, gaps(history), range);
  showEvents(events, range[0]);
}

export function showHistory(next) {
  history = next;
  draw();
}

byId("range").addEventListener("change", draw);
byId("kind").addEventListener("change", draw);
byId("more").addEventListener("click", () => {
  allRows = !allRows;
  draw();
});
addEventListener("resize", draw);

// A report has all events and all facts.
for (const type of ["beforeprint", "afterprint"]) {
  addEventListener(type, () => {
    printing = type === "beforeprint";
    document.querySelector("details").open = printing;
    draw();
  });
}

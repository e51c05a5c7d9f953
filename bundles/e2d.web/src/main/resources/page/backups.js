// The backups, their calendar, and the command that restores a point in time.

import { age, byId, command, el, render, terms } from "./dom.js";
import { bytes, count, dateTime, day, duration, millis, now, number, timeOfDay } from "./format.js";

const DAY = 86_400_000;
const WEEKS = 5;
const WEEKDAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

const hasSuspectChanges = (backup) => backup.problem?.startsWith("has changes that may be wrong: ");
const isUnusable = (backup) => backup.problem && !hasSuspectChanges(backup);

/** Newest first. */
let backups = [];
let companion;
let summary;
let restorable;
let traffic;
/** The second store, if there is one. */
let secondary;
let dataDir;
/** Up to where the node that records the changes has stored them; empty if none does. */
let reach = "";
let picked = false;

function promise(summary) {
  return summary.promise === 0
    ? "none: backups are taken only on demand"
    : `a backup is late if a write has waited ${duration(summary.promise)} for it`;
}

function lastTest({ backups, restorable, flag }) {
  const tested = backups.filter((backup) => backup.drilled).sort((a, b) => millis(b.drilled) - millis(a.drilled))[0];
  if (!tested && restorable?.testTime) return ["passed ", age(restorable.testTime)];
  return tested
    ? ["passed ", age(tested.drilled), `, with the backup of ${dateTime(tested.time)}`]
    : ["none of these backups has been tested: ", el("code", {}, `e2d snapshot drill${flag}`)];
}

function anySecond({ restorable }) {
  return (
    restorable?.fromTime &&
    `any point in time from ${dateTime(restorable.fromTime)} to ${dateTime(restorable.toTime)} UTC`
  );
}

function restoreTime({ restorable, flag }) {
  if (!restorable) return "";
  if (!restorable.testTime) return `not measured yet: run e2d snapshot drill${flag}, or set snapshot.drillInterval`;
  const changes = restorable.changesSize > 0 ? ` with ${bytes(restorable.changesSize)} of changes` : "";
  const time = duration(Math.max(1, restorable.restoreMillis / 1000));
  return `about ${time}${changes}, scaled from the restore test of ${dateTime(restorable.testTime)}`;
}

function lastDay({ traffic }) {
  if (!traffic) return "";
  const parts = [
    `${bytes(traffic.uploaded)} uploaded, ${bytes(traffic.downloaded)} downloaded, ${count(traffic.requests, "request")}`,
    traffic.sinceTime && `complete only since ${dateTime(traffic.sinceTime)}`,
    traffic.missing.length > 0 && `without ${traffic.missing.join(", ")}`,
  ];
  return parts.filter(Boolean).join("; ");
}

function describe(store) {
  const { summary, restorable, reach } = store;
  if (!summary) return el("p", { class: "bad" }, "No backups are configured: set snapshot.file.");
  if (!summary.read) return el("p", {}, `Reading ${summary.url}…`);
  return terms([
    ["Restorable", anySecond(store)],
    [
      restorable?.fromTime ? "Last full backup" : "Newest verified",
      summary.verified
        ? [`${dateTime(summary.verified)} UTC, `, age(summary.verified)]
        : el("span", { class: "bad" }, "none"),
    ],
    ["Schedule", promise(summary)],
    ["Last failure", summary.failure && el("span", { class: "bad" }, summary.failure)],
    ["Unreadable", summary.unreadable && el("span", { class: "bad" }, summary.unreadable)],
    ["Incremental backups", reach],
    ["Next", summary.next && [age(summary.next), " at the latest"]],
    ["Restore test", lastTest(store)],
    ["Restore time", restoreTime(store)],
    ["Store", summary.url],
    ["Last 24 hours", lastDay(store)],
  ]);
}

function showStore(id, store, title) {
  const outlook = [anySecond(store), restoreTime(store), lastDay(store)];
  const tests = store.backups.map((backup) => backup.drilled);
  render(id, [store.summary ?? null, store.reach, outlook, tests, title], () => [
    title && el("h3", {}, title),
    describe(store),
  ]);
}

function showSummary() {
  showStore("backups", { summary, restorable, traffic, reach, backups, flag: "" }, secondary && "First store");
  byId("secondary").hidden = !secondary;
  if (!secondary) return;
  const its = secondary.backups;
  const store = { ...secondary, summary: its, reach: its.reach, backups: [], flag: " --url secondary" };
  showStore("secondary", store, "Second store");
}

function ofDay(date) {
  return backups.filter((backup) => day(backup.time) === date);
}

/** The picker has whole seconds, and a backup counts from the first one after it. */
function secondAfter(backup) {
  return dateTime(Math.ceil(millis(backup.time) / 1000) * 1000).replace(" ", "T");
}

function pick(value) {
  picked = true;
  byId("at").value = value;
  showRestore();
}

function cell(time, chosen) {
  const date = day(time);
  const all = ofDay(date);
  const dayOfMonth = el("span", {}, String(Number(date.slice(8))));
  if (all.length === 0) return el("td", { class: "muted" }, time <= now() && dayOfMonth);
  const tested = all.some((backup) => backup.drilled);
  const damaged = all.some(isUnusable);
  const label = [
    date,
    count(all.length, "backup"),
    tested && "restore test passed",
    damaged && "one cannot be restored",
  ];
  return el(
    "td",
    {},
    el(
      "button",
      {
        id: `day-${date}`,
        type: "button",
        "aria-pressed": String(date === chosen),
        onclick: () => pick(secondAfter(all[0])),
      },
      dayOfMonth,
      el("small", {}, `${all.length}×${tested ? " ✓" : ""}${damaged ? " !" : ""}`),
      el("span", { class: "unseen" }, ` ${label.filter(Boolean).join(", ")}`),
    ),
  );
}

function calendar(chosen) {
  const today = Math.floor(now() / DAY) * DAY;
  const first = today - (((new Date(today).getUTCDay() + 6) % 7) + (WEEKS - 1) * 7) * DAY;
  const older = backups.filter((backup) => millis(backup.time) < first).length;
  const week = (_, index) =>
    el(
      "tr",
      {},
      WEEKDAYS.map((_name, weekday) => cell(first + (index * 7 + weekday) * DAY, chosen)),
    );
  return [
    el(
      "table",
      { class: "calendar" },
      el("caption", {}, `${day(first)} to ${day(today)}`),
      el(
        "thead",
        {},
        el(
          "tr",
          {},
          WEEKDAYS.map((name) => el("th", { scope: "col" }, name)),
        ),
      ),
      el("tbody", {}, Array.from({ length: WEEKS }, week)),
    ),
    el(
      "p",
      { class: "muted" },
      "✓ restore test passed, ! cannot be restored",
      older > 0 && `; ${count(older, "older backup")} since ${day(backups.at(-1).time)}`,
    ),
  ];
}

function shellWord(text) {
  return /^[\w./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

function commands(at, base) {
  if (Number.isNaN(at)) return el("p", {}, "Pick a day, or type a date and a time.");
  if (at > now() + 1000) return el("p", { class: "bad" }, "That time is in the future.");
  if (!base) return el("p", { class: "bad" }, "No usable backup exists at or before that time.");
  const time = `--at ${dateTime(at).replace(" ", "T")}Z`;
  const source = `From the backup of ${dateTime(base.time)}, with any stored changes up to that time.`;
  if (companion) {
    return [
      el("p", {}, `${source} This writes a snapshot file, and changes nothing in the cluster:`),
      command("copy-restore", `e2d snapshot export ${time} --file snapshot.db`),
    ];
  }
  const line = `e2d restore ${time}`;
  return [
    el("p", {}, `${source} This shows the plan for the whole cluster, and changes nothing yet:`),
    command("copy-restore", line),
    el("p", {}, "This restores it to a separate directory, and leaves the cluster unchanged:"),
    command("copy-unpack", `${line} --to ${shellWord(`${dataDir}/alone`)}`),
  ];
}

function option(backup) {
  const remarks = [
    `revision ${number(backup.revision)}`,
    bytes(backup.storedSize),
    backup.drilled && "tested",
    backup.diverged && "diverged",
    hasSuspectChanges(backup) && "later changes may be wrong",
    isUnusable(backup) ? "unusable" : !backup.verified && "not verified",
  ];
  return el(
    "option",
    { value: secondAfter(backup) },
    `${timeOfDay(backup.time)}, ${remarks.filter(Boolean).join(", ")}`,
  );
}

function showRestore() {
  byId("restore").hidden = !summary || backups.length === 0;
  if (byId("restore").hidden) return;
  // A backup from the future was made by a clock that was ahead.
  const last = backups.find((backup) => millis(backup.time) <= now()) ?? backups[0];
  const latest = Math.max(millis(last.time), millis(restorable?.toTime) || 0);
  if (!picked) byId("at").value = secondAfter({ time: latest });
  const at = millis(`${byId("at").value}Z`);
  const base = backups.find((backup) => millis(backup.time) <= at && !isUnusable(backup) && !backup.diverged);
  const chosen = day(at);
  render("calendar", [backups, chosen, day(now())], () => calendar(chosen));
  render("backup", ofDay(chosen), (all) => all.map(option));
  byId("backup").value = base ? secondAfter(base) : "";
  const outdated = Boolean(summary.failure || summary.unreadable);
  render("restore-commands", [at, base?.id, outdated], () => [
    outdated &&
      el(
        "p",
        { class: "bad" },
        "The store has a problem, so it may hold later writes than this page knows of. Repair it before you choose a time.",
      ),
    commands(at, base),
  ]);
}

export function showBackups(details, directory) {
  dataDir = directory;
  companion = details.companion;
  summary = details.backups;
  restorable = details.restorable;
  traffic = details.traffic;
  secondary = details.secondary;
  const recorder = details.nodes.find((node) => node.report.reach);
  reach = summary?.reach || (recorder?.report.reach ?? "");
  showSummary();
  showRestore();
}

export function showCalendar(all) {
  backups = all.filter((backup) => !Number.isNaN(millis(backup.time))).sort((a, b) => millis(b.time) - millis(a.time));
  showSummary();
  showRestore();
}

byId("backup").addEventListener("change", (event) => pick(event.target.value));
byId("at").addEventListener("input", () => {
  picked = true;
  showRestore();
});

// The mass deletions, each with the command that brings its keys back.

import { age, byId, command, el, render } from "./dom.js";
import { count, dateTime, day, millis, timeOfDay } from "./format.js";

/** The events of the undeletes that have succeeded on any node. */
let undeletes = [];
let deletions = [];

function undeleted({ scope, name, to }) {
  const flag = scope === "all" ? "--all" : `--${scope}=${name.slice(1, -1)}`;
  return undeletes.find((event) => event.time >= millis(to) - 1000 && event.text.split(/[ «»]/).includes(flag));
}

/** The node sends the command between « and ». If it hides it, "e2d deletions" prints it. */
function remedy(deletion) {
  if (!deletion.command) return el("p", { class: "muted" }, "The cluster has been restored since.");
  if (deletion.undone) return el("p", { class: "good" }, `Undeleted at ${dateTime(deletion.undone)} UTC.`);
  const line = deletion.command === "«hidden»" ? "e2d deletions" : deletion.command.slice(1, -1);
  return command(`copy-undelete-${deletion.index}`, line);
}

function item(deletion) {
  const { keys, scope, name, from, to, ended } = deletion;
  const end = day(from) === day(to) ? timeOfDay(to) : dateTime(to);
  return el(
    "li",
    { class: ended ? "degraded" : "waiting" },
    el(
      "div",
      {},
      el(
        "strong",
        {},
        count(keys, "key"),
        scope !== "all" && ` of the ${scope} ${name}`,
        ended ? " deleted" : " deleted so far",
      ),
      el("p", {}, `${dateTime(from)} to ${end} UTC, `, age(to)),
    ),
    remedy(deletion),
  );
}

function draw() {
  const all = deletions.map((deletion, index) => ({ ...deletion, index, undone: undeleted(deletion)?.time }));
  byId("deletions-section").hidden = all.length === 0;
  render("deletions", all, () => all.map(item));
}

export function showDeletions(next) {
  deletions = next;
  draw();
}

export function noteUndeletes(events) {
  undeletes = events.filter(
    (event) => event.kind === "order" && event.outcome === "done" && event.text.startsWith("undelete"),
  );
  draw();
}

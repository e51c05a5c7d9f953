// The mass deletions, each with the command that brings its keys back.

import { age, byId, command, el, render } from "./dom.js";
import { count, dateTime, day, timeOfDay } from "./format.js";

/** The node sends the command between « and ». If it hides it, "e2d deletions" prints it. */
function remedy(deletion) {
  if (!deletion.command) return el("p", { class: "muted" }, "The cluster has been restored since.");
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
      el("strong", {}, count(keys, "key"), scope !== "all" && ` of the ${scope} ${name}`, !ended && ", so far"),
      el("p", {}, `${dateTime(from)} to ${end} UTC, `, age(to)),
    ),
    remedy(deletion),
  );
}

export function showDeletions(deletions) {
  byId("deletions-section").hidden = deletions.length === 0;
  render("deletions", deletions, () => deletions.map((deletion, index) => item({ ...deletion, index })));
}

// Keeps the connection to the node, and hands what it sends to the parts of the page.

import { showBackups, showCalendar } from "./backups.js";
import { noteUndeletes, showDeletions } from "./deletions.js";
import { age, bar, byId, command, el, list, refreshAges, render, table, terms } from "./dom.js";
import { count, dateTime, day, duration, now, sentence, setNodeTime } from "./format.js";
import { showMembers } from "./members.js";
import { showHistory } from "./timeline.js";
import { refreshUsage } from "./usage.js";

const SILENCE_MILLIS = 4000;
const RETRY_MILLIS = 1000;
const HISTORY_MILLIS = 2000;

let stream;
let connectedAt = 0;
let heardAt = Date.now();
let lastNodeTime;
let wantedHistory = "";
let shownHistory = "";
let historyAt = 0;

function showHeadline({ headline, since, details }) {
  byId("headline").className = headline.level;
  render("sentence", headline.text, (text) => text);
  const { writes, data, rpo } = details?.assessment ?? {};
  render("assessment", [writes, data, rpo], () =>
    terms([
      ["Writes", writes],
      ["Data", data],
      ["RPO", rpo],
    ]),
  );
  render("advice", [headline, since], () => [
    el("p", {}, `Since ${dateTime(since)} UTC, `, age(since), ". ", headline.help),
    headline.command && [
      headline.where && el("p", {}, `On ${headline.where}:`),
      command("copy-advice", headline.command),
    ],
  ]);
  document.title = `${headline.text} · e2d`;
}

function showProgress(nodes) {
  const running = nodes
    .filter((node) => node.heard)
    .flatMap((node) => node.report.restores.map((restore) => ({ node: node.name, ...restore })));
  const row = (each) => [
    each.node,
    [each.summary, each.aside && ", without changing the cluster", bar(["used", each.percent / 100])],
  ];
  byId("progress-section").hidden = running.length === 0;
  render("progress", running, () => terms(running.map(row)));
}

function showPlan(plan) {
  const { facts, ...decision } = plan;
  render("plan", decision, () =>
    terms([
      ["Next step", plan.step || (plan.waitingFor.length > 0 ? "wait" : "nothing to do")],
      ["Why", plan.reason],
      ["Waiting for", list(plan.waitingFor)],
      ["Refuses", list(plan.refused)],
      ["Situation", plan.situation > 0 && `${plan.situation} under "Automatic behaviour" in the manual`],
    ]),
  );
  render("facts", facts, () => facts.map((fact) => el("li", {}, fact)));
}

function showStandby(standby) {
  byId("standby-section").hidden = !standby;
  if (!standby) return;
  const follows = standby.role === "STANDBY";
  const lag = `${count(standby.revisionsBehind, "revision")}, ${duration(standby.secondsBehind)}`;
  render("standby", standby, () =>
    terms([
      ["This cluster", standby.summary],
      [follows ? "Replicates from" : "Other cluster", standby.store],
      ["Lag", follows && standby.revision > 0 && lag],
      ["Problem", standby.problem && el("span", { class: "bad" }, standby.problem)],
    ]),
  );
}

function showCertificates(nodes, clients) {
  const all = nodes.flatMap((node) =>
    node.report.certificates.map((certificate) => ({ node: node.name, ...certificate })),
  );
  all.push(...clients.map((client) => ({ node: "none", use: "client", ...client })));
  const row = (each) => [
    each.node,
    each.name ? el("p", {}, `${each.use} ${each.name}`) : each.use,
    [
      each.notAfter && [day(each.notAfter), ", ", age(each.notAfter)],
      each.problem && el("p", { class: "bad" }, each.problem),
    ],
    each.renewal ? day(each.renewal) : "manual",
  ];
  render("certificates", all, () =>
    all.length === 0
      ? el("p", {}, "No TLS is configured.")
      : table(["Node", "Use", "Expires", "Renewal"], all.map(row)),
  );
}

function showVersions(version, { nodes, etcdProgram, upgrade, companion }) {
  const running = nodes.filter((node) => node.etcd).map((node) => [node.name, node.etcd.version]);
  const versions = [...new Set(running.map(([, each]) => each))];
  const names = (wanted) =>
    running
      .filter(([, each]) => each === wanted)
      .map(([name]) => name)
      .join(", ");
  const upgrades = versions.length > 0 && !companion;
  render("versions", [version, running, etcdProgram, upgrade], () =>
    terms([
      ["etcd", versions.map((each) => `${each} on ${names(each)}`).join("; ") || "no member answers"],
      ["Next upgrade", upgrades && (upgrade ? sentence(upgrade) : "No upgrade is known to be needed.")],
      ["This node", `e2d ${version}${etcdProgram && `, with etcd ${etcdProgram}`}`],
    ]),
  );
}

function show(overview) {
  const details = overview.details;
  showHeadline(overview);
  byId("details").hidden = !details;
  if (!details) return;
  render(
    "origin",
    [details.cluster, details.node],
    ([cluster, node]) => `${cluster ? `Cluster ${cluster}` : "No cluster"}, seen from ${node}`,
  );
  showProgress(details.nodes);
  showMembers(details);
  showPlan(details.plan);
  showDeletions(overview.deletions);
  showStandby(details.standby);
  showBackups(details, overview.dataDir);
  showCertificates(details.nodes, overview.clients);
  showVersions(overview.version, details);
  wantedHistory = overview.history;
  loadHistory();
}

async function loadHistory() {
  const wanted = wantedHistory;
  if (wanted === shownHistory || Date.now() - historyAt < HISTORY_MILLIS) return;
  historyAt = Date.now();
  const answer = await fetch("history").catch(() => undefined);
  const history = answer?.ok && (await answer.json().catch(() => undefined));
  if (history) {
    shownHistory = wanted;
    showHistory(history);
    noteUndeletes(history.events);
    showCalendar(history.backups);
  }
}

function showOffline(text) {
  document.body.classList.toggle("offline", text !== "");
  render("offline", text, () => text);
}

async function explainSilence() {
  const answer = await fetch("events", { method: "HEAD", signal: AbortSignal.timeout(500) }).catch(() => undefined);
  if (Date.now() - heardAt < SILENCE_MILLIS) return;
  const why =
    answer?.status === 401
      ? "The link has expired; e2d page prints a new one."
      : answer?.ok
        ? "This node sends no updates: it may be starting, too many pages may be open on it, or a proxy may be buffering the updates."
        : "This node does not answer. Its etcd may still serve clients; every other node has this page too.";
  showOffline(lastNodeTime ? `${why} What you see is from ${dateTime(lastNodeTime)} UTC.` : why);
  document.title = "No connection · e2d";
}

function connect() {
  stream?.close();
  connectedAt = Date.now();
  stream = new EventSource("events");
  stream.addEventListener("time", (event) => {
    heardAt = Date.now();
    lastNodeTime = Number(event.data);
    setNodeTime(lastNodeTime);
    showOffline("");
    byId("clock").textContent = `${dateTime(now())} UTC`;
  });
  stream.addEventListener("message", (event) => show(JSON.parse(event.data)));
  // The node ends each stream after some time; one that failed at once is left to tick.
  stream.addEventListener("error", () => (Date.now() - connectedAt > RETRY_MILLIS * 2 ? connect() : stream.close()));
}

function tick() {
  if (document.hidden) return;
  const silent = Date.now() - heardAt > SILENCE_MILLIS;
  if (stream.readyState === EventSource.CLOSED || (silent && Date.now() - connectedAt > SILENCE_MILLIS)) connect();
  if (silent) {
    explainSilence();
  } else {
    refreshAges();
    refreshUsage();
    loadHistory();
  }
}

// Browsers keep at most six connections to a host, so hidden tabs give theirs up.
document.addEventListener("visibilitychange", () => {
  if (document.hidden) {
    stream.close();
  } else {
    heardAt = Date.now();
    if (lastNodeTime) showOffline(`Reconnecting. What you see is from ${dateTime(lastNodeTime)} UTC.`);
    connect();
  }
});

connect();
setInterval(tick, RETRY_MILLIS);

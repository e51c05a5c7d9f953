// Times and figures as text. All times are in UTC and by the node's clock, like those of its logs.

let clockOffset = 0;

export function setNodeTime(millis) {
  clockOffset = millis - Date.now();
}

export function now() {
  return Date.now() + clockOffset;
}

/** Takes milliseconds or ISO-8601; gives NaN for anything else. */
export function millis(time) {
  return new Date(time).getTime();
}

export function dateTime(time) {
  return Number.isNaN(millis(time)) ? "unknown" : new Date(time).toISOString().slice(0, 19).replace("T", " ");
}

export function day(time) {
  return dateTime(time).slice(0, 10);
}

export function timeOfDay(time) {
  return dateTime(time).slice(11);
}

export function duration(seconds) {
  const whole = Math.max(0, Math.round(seconds));
  if (whole < 120) return `${whole} s`;
  if (whole < 7200) return `${Math.floor(whole / 60)} min`;
  if (whole < 172800) return `${Math.floor(whole / 3600)} h`;
  return `${Math.floor(whole / 86400)} days`;
}

export function relative(time) {
  const seconds = (now() - millis(time)) / 1000;
  if (Number.isNaN(seconds)) return "unknown";
  return seconds < -1 ? `in ${duration(-seconds)}` : `${duration(seconds)} ago`;
}

export function number(value) {
  return value.toLocaleString("en", { maximumFractionDigits: value < 10 ? 2 : value < 100 ? 1 : 0 });
}

export function count(value, noun) {
  return `${number(value)} ${noun}${value === 1 ? "" : "s"}`;
}

export function bytes(value) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${number(value / 1024 ** power)} ${units[power]}`;
}

export function latency(value) {
  return `${number(value)} ms`;
}

export function sentence(line) {
  return `${line.charAt(0).toUpperCase()}${line.slice(1)}.`;
}

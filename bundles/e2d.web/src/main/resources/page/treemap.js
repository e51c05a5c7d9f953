// Lays out a squarified treemap, as described by Bruls, Huizing and van Wijk.

const sum = (items) => items.reduce((total, item) => total + item.size, 0);

/** How far from a square the worst tile is, if these items share a strip along one side. */
function worstRatio(strip, side, scale) {
  const thickness = (sum(strip) * scale) / side;
  const ratios = strip.map((item) => (item.size * scale) / thickness ** 2);
  return Math.max(...ratios.map((ratio) => Math.max(ratio, 1 / ratio)));
}

/**
 * Divides a rectangle among items by their "size", and keeps their order. It works best if the largest come first.
 * Each tile has its item, its size in pixels, and its place in percent, which also fits when the page is printed.
 */
export function layout(items, width, height) {
  const left = width > 0 && height > 0 ? items.filter((item) => item.size > 0) : [];
  const scale = (width * height) / sum(left);
  const free = { x: 0, y: 0, width, height };
  const tiles = [];
  while (left.length > 0) {
    const [along, side, across, depth] =
      free.width > free.height ? ["y", "height", "x", "width"] : ["x", "width", "y", "height"];
    const ratio = (length) => worstRatio(left.slice(0, length), free[side], scale);
    let length = 1;
    while (length < left.length && ratio(length + 1) <= ratio(length)) length++;
    const strip = left.splice(0, length);
    const thickness = (sum(strip) * scale) / free[side];
    let at = free[along];
    for (const item of strip) {
      const extent = (item.size * scale) / thickness;
      tiles.push({ item, [along]: at, [side]: extent, [across]: free[across], [depth]: thickness });
      at += extent;
    }
    free[across] += thickness;
    free[depth] -= thickness;
  }
  const percent = (part, whole) => `${(part / whole) * 100}%`;
  return tiles.map((tile) => ({
    ...tile,
    style: {
      left: percent(tile.x, width),
      top: percent(tile.y, height),
      width: percent(tile.width, width),
      height: percent(tile.height, height),
    },
  }));
}

// Draws the fleet map, a grid with one cell per node, from the JSON in #fleet-cells (see FleetMap.java). Each namespace
// is drawn on a canvas from a few cached sprites, because thousands of DOM elements would take seconds to render.
const STATES = { r: 'ready', j: 'joining', u: 'unready', s: 'suspected', f: 'failed', o: 'offline' };

const number = (value) => value.toLocaleString('en').replaceAll(',', '\u202f');

// A cluster that would need more than MAX_ROWS rows in one column of the map gets the map's full width instead.
const MAX_ROWS = 8;
const COLUMN_WIDTH = 150; // The minimum, in pixels, as in overview.css.
const groups = new Map(); // Maps a namespace's name to its DOM element, canvas, cells and cell positions.
let drawnJson = ''; // The JSON text from which the map was most recently drawn.
let size = 12; // The size of a cell, in pixels.
let readyColor; // Ready nodes turn gray while the gateway's state may be outdated.
let sprites = new Map();
const rowHeight = () => Math.round(size * 0.87); // Round to whole pixels, so that the rows are evenly spaced.

// Decodes "R4+3f" to [{ id: 0, letter: 'R' }, …]. The ids are meaningful only if hasIds is true in the JSON.
function decode(text) {
  const cells = [];
  let id = -1;
  for (const [, skipped, letter, count] of text.matchAll(/(?:\+(\d+))?([a-zA-Z])(\d*)/g)) {
    id += Number(skipped ?? 0);
    for (let i = Number(count || 1); i > 0; i--) cells.push({ id: ++id, letter });
  }
  return cells;
}

// Assigns each cell a position in the grid. If the node ids are nearly consecutive, unused ids are left as gaps, so
// that a node keeps its position when other nodes join or leave.
function place(cells, hasIds) {
  const first = cells[0].id;
  const span = cells.at(-1).id - first + 1;
  const isDense = hasIds && span <= 2 * cells.length + 8;
  const places = new Array(isDense ? span : cells.length);
  cells.forEach((cell, i) => { places[isDense ? cell.id - first : i] = cell; });
  return places;
}

function describe(cells, perCell) {
  const parts = Object.entries(STATES)
    .map(([letter, state]) => [cells.filter((cell) => cell.letter.toLowerCase() === letter).length, state])
    .filter(([count]) => count > 0)
    .map(([count, state]) => `${count} ${state}`);
  const leader = cells.find((cell) => cell.letter !== cell.letter.toLowerCase());
  return `${perCell > 1 ? `cells of ${perCell} nodes: ` : ''}${parts.join(', ')}; ${leader ? 'has a leader' : 'no leader'}`;
}

// The legend defines the shape and the color of each state, in a box of 12 by 12 units around the origin.
const symbol = (state) => document.querySelector(`#fleet-legend .${state} path`);

function sprite(letter) {
  const cached = sprites.get(letter);
  if (cached) return cached;
  const scale = devicePixelRatio;
  const canvas = document.createElement('canvas');
  canvas.width = canvas.height = Math.ceil(size * scale);
  const context = canvas.getContext('2d');
  context.scale(scale, scale);
  const center = size / 2;
  if (letter === ' ') {
    context.fillStyle = getComputedStyle(document.getElementById('fleet')).borderTopColor;
    context.fillRect(center - 1, center - 1, 2, 2);
  } else {
    const shape = symbol(letter === 'R' ? 'leader' : STATES[letter.toLowerCase()]);
    const style = getComputedStyle(shape);
    const path = new Path2D(shape.getAttribute('d'));
    context.translate(center, center);
    context.scale(size / 11.5, size / 11.5);
    context.fillStyle = context.strokeStyle = style.color;
    context.lineWidth = parseFloat(style.strokeWidth);
    if (style.fill === 'none') context.stroke(path);
    else context.fill(path);
  }
  sprites.set(letter, canvas);
  return canvas;
}

function paint(group) {
  const { canvas, places } = group;
  const width = group.element.clientWidth;
  group.columns = Math.max(1, Math.floor((width - size / 2) / size));
  const rows = Math.ceil(places.length / group.columns);
  const height = (rows - 1) * rowHeight() + size + 1;
  canvas.width = width * devicePixelRatio;
  canvas.height = height * devicePixelRatio;
  canvas.style.width = `${width}px`;
  canvas.style.height = `${height}px`;
  const context = canvas.getContext('2d');
  for (let i = 0; i < places.length; i++) {
    const row = Math.floor(i / group.columns);
    const x = (i % group.columns) * size + (row % 2) * (size / 2);
    const image = sprite(places[i]?.letter ?? ' ');
    context.drawImage(image, Math.round(x * devicePixelRatio), Math.round(row * rowHeight() * devicePixelRatio));
  }
}

function cellAt(group, event) {
  const row = Math.floor(event.offsetY / rowHeight());
  const column = Math.floor((event.offsetX - (row % 2) * (size / 2)) / size);
  return column < 0 || column >= group.columns ? undefined : group.places[row * group.columns + column];
}

function showHoveredCell(name, event) {
  const group = groups.get(name);
  const cell = cellAt(group, event);
  group.canvas.classList.toggle('pointed', cell !== undefined);
  const state = cell && `${STATES[cell.letter.toLowerCase()]}${cell.letter !== cell.letter.toLowerCase() ? ', leader' : ''}`;
  const machine = cell && group.names[cell.id];
  const subject = group.hasIds && cell ? `node ${cell.id}${machine ? ` (${machine})` : ''} of ${name}` : name;
  document.getElementById('fleet-at').textContent = cell ? `${subject}: ${state}` : '';
}

function openCell(name, event) {
  const group = groups.get(name);
  const cell = cellAt(group, event);
  if (cell) location.assign(`/search?q=${name}${group.hasIds ? `/${cell.id}` : ''}`);
}

function create(name) {
  const element = document.createElement('li');
  element.dataset.namespace = name;
  const link = document.createElement('a');
  link.href = `/namespaces/${name}`;
  link.id = `fleet-${name}`;
  link.className = 'clip';
  link.title = link.textContent = name;
  const count = document.createElement('span');
  count.className = 'num';
  const text = document.createElement('span');
  text.className = 'sr';
  const canvas = document.createElement('canvas');
  canvas.setAttribute('aria-hidden', 'true');
  canvas.addEventListener('pointermove', (event) => showHoveredCell(name, event));
  canvas.addEventListener('pointerleave', () => { document.getElementById('fleet-at').textContent = ''; });
  canvas.addEventListener('click', (event) => openCell(name, event));
  element.append(link, count, text, canvas);
  return { element, canvas, count, text, cells: undefined };
}

const sizeFor = (cells) => (cells <= 400 ? 16 : cells <= 1_000 ? 12 : cells <= 4_000 ? 9 : 7);

function draw(redrawAll) {
  const list = document.getElementById('fleet');
  const source = document.getElementById('fleet-cells')?.textContent;
  if (!list || !source || (source === drawnJson && !redrawAll)) return;
  drawnJson = source;
  const fleet = JSON.parse(source);
  redrawAll ||= readyColor !== getComputedStyle(symbol('ready')).color;
  readyColor = getComputedStyle(symbol('ready')).color;
  // On a namespace's page, the map is in a narrow column, so use the cell size of a map with six times the nodes.
  const newSize = sizeFor(fleet.cells * (document.querySelector('.fleet.single') ? 6 : 1));
  const isResized = size !== newSize;
  if (redrawAll || isResized) {
    size = newSize;
    sprites = new Map();
  }
  const names = new Set(fleet.groups.map((group) => group.name));
  for (const [name, group] of groups) {
    if (!names.has(name)) {
      group.element.remove();
      groups.delete(name);
    }
  }
  const focused = document.activeElement;
  const changed = [];
  fleet.groups.forEach(({ name, health, muted, ready, expected, names, cells: text }, i) => {
    const group = groups.get(name) ?? create(name);
    groups.set(name, group);
    if (list.children[i] !== group.element) list.insertBefore(group.element, list.children[i] ?? null);
    if (group.cells !== text || redrawAll || isResized) {
      const cells = decode(text);
      group.cells = text;
      group.hasIds = fleet.hasIds;
      group.places = place(cells, fleet.hasIds);
      group.description = describe(cells, fleet.nodesPerCell);
      group.element.dataset.size = cells.length > MAX_ROWS * Math.floor(COLUMN_WIDTH / size) ? 'full' : 'usual';
      changed.push(group);
    }
    group.names = names;
    group.element.dataset.health = health;
    group.element.classList.toggle('is-muted', muted);
    const state = muted ? `${health}, muted` : health;
    group.count.textContent = `${number(ready)}/${number(expected)}`;
    group.count.title = `${state}, ${ready} of ${expected} ready`;
    group.text.textContent = `${state}: ${group.description}`;
  });
  changed.forEach(paint); // Paint only after all namespaces are laid out, so that their widths are final.
  if (focused !== document.activeElement && focused.isConnected) focused.focus();
  const more = document.getElementById('fleet-more');
  more.hidden = fleet.more === 0;
  more.firstElementChild.textContent = `${number(fleet.more)} more namespaces`;
}

let width = 0;
new ResizeObserver(([{ contentRect }]) => {
  if (contentRect.width !== width) {
    width = contentRect.width;
    draw(true);
  }
}).observe(document.getElementById('content'));
document.addEventListener('refreshed', () => draw(document.getElementById('fleet')?.childElementCount === 0));
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => draw(true));
new MutationObserver(() => draw(true)).observe(document.documentElement, { attributeFilter: ['data-theme'] });

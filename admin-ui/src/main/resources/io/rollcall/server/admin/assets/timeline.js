// Shows the figures of the moment that the user selects on a cluster's timeline, with the pointer or the arrow keys.
// The texts are the titles of the bands that the server has drawn. Positions are percentages of the time axis.
const NEAR = 0.5; // A band this close counts as selected if none is hit, so that narrow ones can be read.
let selectedTime; // Unlike a position, a time stays valid when a refresh moves the axis.

const plot = () => document.getElementById('timeline-plot');
const percent = (element, attribute) => parseFloat(element.getAttribute(attribute));
const edges = (band) => [percent(band, 'x'), percent(band, 'x') + percent(band, 'width')];

function axis() {
  const { start, end } = plot().dataset;
  return { start: Number(start), perPercent: (end - start) / 100 };
}

function textAt(lane, position) {
  const within = (margin) => (band) => edges(band)[0] - margin <= position && position <= edges(band)[1] + margin;
  const bands = [...lane.querySelectorAll('.band')];
  const title = (bands.findLast(within(0)) ?? bands.findLast(within(NEAR)))?.querySelector('title').textContent;
  return title && lane.dataset.name ? `${lane.dataset.name}: ${title}` : title;
}

function selectedPosition() {
  const { start, perPercent } = axis();
  return Math.max(0, Math.min(100, (selectedTime - start) / perPercent));
}

function select(position) {
  const { start, perPercent } = axis();
  selectedTime = start + position * perPercent;
  const time = `${new Date(selectedTime).toISOString().slice(11, 19)} UTC`;
  const lanes = [...plot().querySelectorAll('.area, .bands')];
  const text = [time, ...lanes.map((lane) => textAt(lane, position))].filter(Boolean).join(' · ');
  document.getElementById('timeline-readout').textContent = text;
  plot().setAttribute('aria-valuenow', Math.round(position));
  plot().setAttribute('aria-valuetext', text);
  for (const attribute of ['x1', 'x2']) plot().querySelector('.cursor line').setAttribute(attribute, `${position}%`);
}

// Returns the middle of each period in which no lane changes.
function stops() {
  const all = [0, 100, ...[...plot().querySelectorAll('.band')].flatMap(edges)].map((edge) => Math.round(10 * edge));
  const sorted = [...new Set(all)].sort((a, b) => a - b);
  return sorted.slice(1).map((edge, i) => (sorted[i] + edge) / 20);
}

for (const name of ['pointermove', 'pointerdown']) {
  document.addEventListener(name, ({ target, clientX }) => {
    if (!plot()?.contains(target)) return;
    const { left, width } = plot().getBoundingClientRect();
    select((100 * (clientX - left)) / width);
  });
}
document.addEventListener('focusin', ({ target }) => {
  if (target === plot() && selectedTime === undefined) select(stops().at(-1));
});
document.addEventListener('keydown', (event) => {
  if (event.target !== plot() || event.altKey || event.ctrlKey || event.metaKey) return;
  const all = stops();
  const position = selectedPosition();
  const next = {
    ArrowLeft: all.findLast((stop) => stop < position - 0.01) ?? all[0],
    ArrowRight: all.find((stop) => stop > position + 0.01) ?? all.at(-1),
    Home: all[0],
    End: all.at(-1),
  }[event.key];
  if (next === undefined) return;
  event.preventDefault();
  select(next);
});
document.addEventListener('refreshed', () => {
  if (plot() && selectedTime !== undefined) select(selectedPosition());
});

// The pages are complete without this script. It keeps them up to date, shows times in the
// viewer's zone, draws the strips, and opens dialogs in place. All markup comes from the server's
// templates; what is written here is written as text.

const $ = (selector, root = document) => root.querySelector(selector);
const all = (selector, root = document) => [...root.querySelectorAll(selector)];

const RESOLVED_FOR = 30_000; // a problem that is over stays in its place
const HIDDEN_FOR = 30_000; // a hidden tab stays up to date
const SILENT_FOR = 5_000;  // without a message, the node or a tab counts as gone
const MAX_PAGES = 16;      // of one stream

// Times. The browser's clock is never asked what time it is: it may be wrong.

const minute = {hour: '2-digit', minute: '2-digit', hourCycle: 'h23'};
const formats = {
  minute,
  second: {...minute, second: '2-digit'},
  day: {...minute, day: 'numeric', month: 'short'},
  zone: {...minute, timeZoneName: 'short'},
  exact: {...minute, second: '2-digit', timeZoneName: 'short'},
  full: {...minute, second: '2-digit', day: 'numeric', month: 'short', year: 'numeric', timeZoneName: 'short'},
};
const formatters = {};
let serverNow = document.body.dataset.now;

function clock(iso, format) {
  formatters[format] ??= new Intl.DateTimeFormat('en-GB', formats[format]);
  return formatters[format].format(new Date(iso));
}

function localize(root) {
  for (const el of all('[data-format]', root)) el.textContent = clock(el.dateTime ?? el.dataset.at, el.dataset.format);
  return root;
}

function parse(html) {
  const template = document.createElement('template');
  template.innerHTML = html;
  return localize(template.content);
}

// Strips: a cell for each child, column by column. "12u1a" is twelve that are up and one with a critical problem.

function drawStrip(canvas) {
  const runs = [...canvas.dataset.cells.matchAll(/(\d+)(\D)/g)];
  const width = canvas.width = Math.round(canvas.clientWidth * devicePixelRatio);
  const height = canvas.height = Math.round(canvas.clientHeight * devicePixelRatio);
  const margin = Math.round(3 * devicePixelRatio), room = height - 2 * margin, most = Number(canvas.dataset.most);
  let size = Math.round(10 * devicePixelRatio);
  while (size > 1 && Math.floor(width / size) * Math.floor(room / size) < most) size--;
  const rows = Math.ceil(most / Math.floor(width / size)), rowHeight = Math.min(size, room / rows), side = Math.max(1, size - 1);
  const pen = canvas.getContext('2d'), style = getComputedStyle(canvas);
  for (const [letter, colour] of [['u', 'up'], ['s', 'line'], ['o', 'ink'], ['w', 'watch'], ['a', 'act']]) {
    pen.fillStyle = style.getPropertyValue(`--${colour}`);
    let next = 0;
    for (const [, count, kind] of runs) {
      const first = next;
      next += Number(count);
      for (let i = first; kind === letter && i < next; i++) {
        const x = Math.floor(i / rows) * size, y = margin + i % rows * rowHeight;
        if (kind === 'a' || kind === 'w') pen.fillRect(x, 0, Math.max(side, margin), rows * rowHeight + (kind === 'a' ? 2 : 1) * margin);
        else pen.fillRect(x, y, side, size > 2 ? side : size);
        if (kind === 'o' && side > 2) pen.clearRect(x + 1, y + 1, side - 2, side - 2);
      }
    }
  }
}

const drawStrips = root => all('canvas', root).forEach(drawStrip);

// Updates. Text changes in place; what is under the focus, a selection or the pointer does not move.

const pending = new Map(); // id -> markup of a block that is not fully shown yet
let pointed = null;
let postponed = false;

const isSelected = node => !getSelection().isCollapsed && getSelection().containsNode(node, true);
const inUse = node => node.contains(document.activeElement) || node.contains(pointed) || node.contains(opener) || isSelected(node);

function unlessInUse(node, change) {
  if (inUse(node)) postponed = true;
  else change();
}

function morph(old, fresh) {
  if (old.isEqualNode(fresh)) return;
  if (old.nodeType !== Node.ELEMENT_NODE || old.nodeName !== fresh.nodeName || old.matches('a') && old.getAttribute('href') !== fresh.getAttribute('href')) {
    return unlessInUse(old, () => old.replaceWith(fresh));
  }
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const {name, value} of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  if (old.dataset.list === 'feed') return unlessInUse(old, () => morphList(old, fresh));
  if ('list' in old.dataset) return morphList(old, fresh);
  const had = [...old.childNodes], wanted = [...fresh.childNodes];
  wanted.forEach((node, i) => had[i] ? morph(had[i], node) : old.append(node));
  for (const node of had.slice(wanted.length)) unlessInUse(node, () => node.remove());
}

// morphList matches rows by their keys. A list in use keeps its order, and new rows go to its end.
function morphList(list, fresh) {
  const held = inUse(list), gone = new Map([...list.children].map(row => [row.dataset.key, row]));
  const rows = [...fresh.children].map(row => {
    const old = gone.get(row.dataset.key);
    gone.delete(row.dataset.key);
    if (old && held && old.matches('.minor') !== row.matches('.minor')) {
      row.classList.toggle('minor'); // its size stays, too
      postponed = true;
    }
    if (old) morph(old, row);
    return old ?? row;
  });
  for (const row of gone.values()) {
    if ('problem' in row.dataset && showResolved(row, rows)) postponed = true;
    else if (row.matches('.calm')) row.remove(); // "all right" is never left standing beside a problem
    else unlessInUse(list, () => row.remove());
  }
  let at = list.firstElementChild;
  for (const row of rows) {
    const urgent = row.parentNode !== list && 'problem' in row.dataset; // it goes above what is resolved
    while (at && !urgent && gone.has(at.dataset.key)) at = at.nextElementSibling;
    if (row === at) at = at.nextElementSibling;
    else if (!held) list.insertBefore(row, at);
    else {
      postponed = true;
      if (row.parentNode !== list) list.append(row);
    }
  }
}

// showResolved marks a problem that has left the list, and tells whether it is to stay. It may have
// become part of a worse one, of the same tree or node or of the whole cluster: then nothing is resolved.
function showResolved(row, rows) {
  if (rows.some(({dataset}) => dataset.problem === row.dataset.problem || dataset.problem === '*')) {
    row.classList.add('resolved');
    $('.since', row).textContent = 'no longer listed';
    return false;
  }
  if (!row.dataset.resolved) {
    row.dataset.resolved = performance.now();
    row.classList.add('resolved');
    $('.shape', row).setAttribute('class', 'shape');
    $('.shape', row).setAttribute('aria-label', 'resolved');
    $('use', row).setAttribute('href', '#s-up');
    $('.since', row).textContent = `resolved ${clock(serverNow, 'second')}`;
    $('.since', row).hidden = false;
  }
  return performance.now() - row.dataset.resolved < RESOLVED_FOR;
}

// When a child moves, its chip glides from the card of its previous node to the card of its new node.

const cardsOfChips = block => new Map(all('.placed .chip', block).map(chip => [chip.dataset.key, chip.closest('article')]));

function animateMoves(block, cardsBefore) {
  if (matchMedia('(prefers-reduced-motion: reduce)').matches) return;
  for (const chip of all('.placed .moved', block)) {
    const origin = all('.departed .chip', block).find(other => other.dataset.key === chip.dataset.key);
    if (!origin || cardsBefore.get(chip.dataset.key) === chip.closest('article')) continue;
    const from = origin.getBoundingClientRect(), to = chip.getBoundingClientRect();
    chip.animate({translate: [`${from.x - to.x}px ${from.y - to.y}px`, '0 0']}, {duration: 700, easing: 'ease-in-out'});
  }
}

function showPending() {
  for (const [id, html] of pending) {
    const block = document.getElementById(id);
    postponed = false;
    if (block) {
      const before = cardsOfChips(block);
      morph(block, parse(html).firstElementChild);
      animateMoves(block, before);
      drawStrips(block);
    }
    if (!postponed) pending.delete(id);
  }
}

function receive({now, title, order, blocks}) {
  [heard, serverNow, document.title] = [performance.now(), now, title];
  showCut(false);
  for (const block of all('main > [id]')) if (!order.includes(block.id)) block.remove();
  order.forEach((id, i) => {
    if (!(id in blocks)) return;
    if (!document.getElementById(id)) $('main').insertBefore(parse(blocks[id]), all('main > [id]')[i - 1] ?? null);
    pending.set(id, blocks[id]);
  });
  showPending();
}

function showCut(cut) {
  if (cut && $('#cut').hidden) {
    $('#cut time').textContent = clock(serverNow, 'second');
    document.title = '▲ no answer · selfware';
  }
  $('#cut').hidden = !cut;
  document.body.classList.toggle('cut', cut);
}

// One stream for all tabs, since a browser opens only six connections to a host. The tab with the
// lowest id holds it. Web Locks would choose that tab, but pages over plain HTTP do not have them.

const page = document.body.dataset.live;
const channel = new BroadcastChannel('selfware');
const tabs = new Map(); // id -> {page, seen}
let me = null; // the id of this tab, while it takes part
let stream = null, streamFor = '', electing = 0, hiding = 0;
let heard = performance.now();

function join() {
  if (me) return;
  me = `${Date.now()}.${Math.random()}`;
  heard = performance.now();
  channel.postMessage({tab: me, page, hello: true});
  electIn(150);
}

function leave() {
  if (me) channel.postMessage({tab: me});
  me = null;
  tabs.clear();
  elect();
}

function electIn(delay) {
  clearTimeout(electing);
  electing = setTimeout(elect, delay);
}

// elect opens the stream again for each new tab, which so gets all of its blocks.
function elect() {
  const ids = [me, ...tabs.keys()].sort(), wanted = me && ids[0] === me ? ids.join() : '';
  if (wanted === streamFor) return;
  stream?.close();
  [stream, streamFor] = [null, wanted];
  if (!wanted) return;
  const pages = [...new Set(ids.reverse().map(id => tabs.get(id)?.page ?? page))].slice(0, MAX_PAGES);
  stream = new EventSource(`/ui/live?${new URLSearchParams(pages.map(p => ['page', p]))}`);
  stream.onmessage = ({data}) => {
    const update = JSON.parse(data);
    channel.postMessage({update});
    if (update.page === page) receive(update);
  };
}

function onTabMessage({data}) {
  if (!me) return;
  if (data.update) return data.update.page === page && receive(data.update);
  const count = tabs.size;
  if (data.page) tabs.set(data.tab, {page: data.page, seen: performance.now()});
  else tabs.delete(data.tab);
  if (data.hello) channel.postMessage({tab: me, page});
  if (tabs.size !== count) electIn(50);
}

function everySecond() {
  if (!me) return;
  channel.postMessage({tab: me, page});
  for (const [id, {seen}] of tabs) if (performance.now() - seen > SILENT_FOR) tabs.delete(id);
  const silent = performance.now() - heard > SILENT_FOR;
  // A browser gives up after a refusal, and waits long on a dead connection. Not all return at once.
  if (stream && (silent || stream.readyState === EventSource.CLOSED) && Math.random() < .2) streamFor = 'again';
  elect();
  if (silent) showCut(true);
  showPending();
}

function onVisibility() {
  clearTimeout(hiding);
  if (document.hidden) hiding = setTimeout(() => { leave(); document.title = 'selfware'; }, HIDDEN_FOR);
  else join();
}

// Dialogs: each is a page of its own, whose sheet is shown over this one.

const dialog = $('dialog');
let opener = null, asked = 0, sending = false;

// fetchSheet returns null if it was overtaken by another request.
async function fetchSheet(url, options) {
  const mine = ++asked;
  const sheet = await fetch(url, options).then(answer => answer.text()).then(html => $('#sheet', parse(html)), () => null);
  if (mine !== asked) return null;
  return sheet ?? $('#no-answer').content.firstElementChild.cloneNode(true);
}

async function openDialog(url, options) {
  const sheet = await fetchSheet(url, options);
  if (!sheet) return;
  if (!dialog.open && document.activeElement !== document.body) opener = document.activeElement;
  dialog.replaceChildren(sheet);
  if (!dialog.open) dialog.showModal();
  $('[autofocus]', dialog)?.focus();
}

const asking = new Set(); // the forms that wait for an answer
const choicesOf = form => all('[data-asks]', form).map(field => `${field.value} ${field.checked}`).join();

// onInput shows what follows from a field that has changed: a new dry run, or what is found. A dry run
// of a large tree is slower than typing, so a form sends one request at a time.
async function onInput({target}) {
  const form = target.form;
  if (!('asks' in target.dataset) || asking.has(form)) return;
  asking.add(form);
  const choices = choicesOf(form), sheet = await fetchSheet(`${form.action}?${new URLSearchParams(new FormData(form))}`);
  asking.delete(form);
  if (!sheet) return;
  for (const part of all('[data-follows]', sheet)) document.getElementById(part.id)?.replaceWith(part);
  if (choicesOf(form) !== choices) await onInput({target});
}

async function onSubmit(event) {
  const form = event.target;
  if (form.method !== 'post' || !form.matches('.ask')) return;
  event.preventDefault();
  if (event.submitter?.value !== 'yes') return dialog.close();
  if (sending) return;
  sending = true;
  await openDialog(form.action, {method: 'POST', body: new URLSearchParams([...new FormData(form), ['answer', 'yes']])});
  sending = false;
}

function onClick(event) {
  const link = event.target.closest('a');
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  if ('close' in link.dataset && dialog.open) dialog.close();
  else if ('dialog' in link.dataset && !$('main #sheet')) openDialog(link.href);
  else return;
  event.preventDefault();
}

// Keys. None of them changes anything.

function step(by) {
  const rows = all('[data-key]', dialog.open ? dialog : document).filter(row => $('a', row));
  const next = rows[rows.findLastIndex(row => row.contains(document.activeElement)) + by];
  (next ? $('a', next) : by < 0 && dialog.open ? $('input', dialog) : null)?.focus();
}

const keys = {
  '/': () => $('#top [href="/ui/find"]')?.click(),
  '?': () => $('#top [href="/ui/keys"]')?.click(),
  '.': () => $('main .button')?.focus(),
  j: () => step(1),
  k: () => step(-1),
  h: () => location.assign('/ui/'),
  t: () => location.assign('/ui/time'),
};

function onKey(event) {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (dialog.open && $('#found') && ['ArrowDown', 'ArrowUp'].includes(event.key)) step(event.key === 'ArrowDown' ? 1 : -1);
  else if (!dialog.open && !event.target.matches('input, select') && keys[event.key]) keys[event.key]();
  else return;
  event.preventDefault();
}

localize(document);
drawStrips();
addEventListener('resize', () => drawStrips());
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => drawStrips());
addEventListener('pointerover', event => { pointed = event.pointerType === 'mouse' ? event.target : null; });
addEventListener('pointerout', () => { pointed = null; });
addEventListener('click', onClick);
addEventListener('keydown', onKey);
addEventListener('input', onInput);
dialog.addEventListener('submit', onSubmit);
dialog.addEventListener('close', () => { if (!dialog.open) opener = null; });
if (page) {
  channel.onmessage = onTabMessage;
  document.addEventListener('visibilitychange', onVisibility);
  addEventListener('pagehide', leave);
  addEventListener('pageshow', join);
  setInterval(everySecond, 1000);
  join();
  onVisibility();
}

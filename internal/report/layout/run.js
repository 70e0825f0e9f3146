// Answers questions about a run. The data are pageData of calls.go.
const $ = selector => document.querySelector(selector)
const all = selector => [...document.querySelectorAll(selector)]
const make = (tag, textContent = '', className = '') => Object.assign(document.createElement(tag), {textContent, className})
const clamp = (x, low, high) => Math.min(high, Math.max(low, x))
const least = (list, by) => list.reduce((best, x) => best && by(best) <= by(x) ? best : x, null)
const distinct = list => [...new Set(list)].sort(new Intl.Collator('en', {numeric: true}).compare)

const packed = Uint8Array.from(atob($('#data').textContent.replaceAll('-', '+').replaceAll('_', '/')), c => c.charCodeAt())
const data = await new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream('deflate'))).json()
const stories = data.Stories ?? [], strips = data.Strips ?? [], calls = unpack(data.Calls)
const area = $('#area'), tip = $('#tip'), brush = $('#brush')
const logLines = all('#log tr:not(.told, .edge)')
const lulls = data.Axis.Lulls ?? []
// The position of a time on the axis, which shortens the lulls. See figure.Axis.
const place = t => lulls.reduce((at, [a, b]) => at - clamp(t - a, 0, b - a) * (1 - data.Axis.Gap / (b - a)), t)
const timeOf = at => lulls.reduce((t, [a, b]) => t + clamp(at - place(a), 0, data.Axis.Gap) * ((b - a) / data.Axis.Gap - 1), at)
const span = () => place(to) - place(from)
let story, cursor, logMoment, shown = [], from = 0, to = data.End

// A call owns the time of its client until the next one. For an application, each request on each node takes the place of a client.
function unpack(c) {
  const last = new Map()
  let t = 0
  return (c.Gap ?? []).map((gap, i) => {
    t += gap / 10
    const client = c.Line?.[i] ?? (data.Clients ? c.Process[i] % data.Clients : c.Process[i]), before = last.get(client)
    if (before) before.end = Math.min(before.end, t)
    last.set(client, {
      t, client, took: c.Took[i] / 10, process: c.Process[i], keys: c.Key[i].split('\t'), text: c.Text[i], id: c.Wrong[i],
      kind: c.Wrong[i] >= 0 ? 'wrong' : c.Answered[i] ? 'right' : 'none', strip: strips.find(s => s.Client == client),
      outcome: c.Outcome?.[i],
      end: Math.min(data.End, data.Windows.find(w => t <= w[1])?.[1] ?? t, data.Axis.Lulls?.find(l => t <= l[0])?.[0] ?? data.End),
    })
    return last.get(client)
  })
}

// Links the neighbours of the story, among those that the filter on a key shows.
function linkStories() {
  const key = $('#key')?.value
  const among = stories.filter(s => s == story || !key || s.Keys?.includes(key)), at = among.indexOf(story)
  $('#previous').href = '#' + among.at(Math.max(at, 0) - 1).ID
  $('#next').href = '#' + among[(at + 1) % among.length].ID
  const worst = stories.find(s => s.IsWorst && s.Name == story?.Name && s != story)
  Object.assign($('#worst'), {hidden: !worst, href: '#' + worst?.ID})
}

// The story of the operation or of the finding that the address names: #4375 or #lost%20update.
function tell() {
  const first = stories.find(s => s.ID == data.First)
  story = stories.find(s => '#' + s.ID == location.hash) ?? [first, ...stories].find(s => s && '#' + encodeURI(s.Name) == location.hash) ?? first
  const at = stories.indexOf(story)
  linkStories()
  if (!story) return // the page begins with a crash
  $('h1').textContent = story.Title + '.'
  $('.lede')?.replaceChildren(story.Lede + '.')
  $('#why').textContent = story.Why
  $('#which').textContent = data.Wrong > stories.length
    ? `Anomaly ${at + 1} of ${stories.length} shown (${data.Wrong.toLocaleString('en')} in total)`
    : `Anomaly ${at + 1} of ${stories.length}`
  $('#rows').replaceChildren(...story.Rows.map(r => {
    const row = make('li', '', r.Kind + (r.Bad ? ' bad' : '')), bar = make('i')
    bar.style = `left:${r.Left}%;width:${r.Width}%`
    row.append(make('time', r.Time), make('span', r.Text), make('div'))
    if (r.Error) row.children[1].append(make('small', 'error: ' + r.Error))
    row.lastChild.append(bar)
    return row
  }))
  for (const part of all('.first')) part.hidden = story.ID != data.First
  all('#wrong tbody tr').forEach((row, i) => { row.ariaCurrent = i == at })
  if ($('#log')) tellInLog()
  if (area) story.At < from || story.At > to ? zoom(0, data.End) : draw()
}

function tellInLog() {
  for (const row of all('#log .told')) row.remove()
  for (const r of story.Rows.filter(r => r.Time && !($('#log .edge') && r.Kind.startsWith('fault')))) {
    const row = make('tr', '', r.Bad ? 'told bad' : 'told')
    row.append(make('td', r.Time), make('td'), make('td', r.Text))
    $('#log tbody').insertBefore(row, lineAfter(parseFloat(r.Time)))
  }
  scrollLog(story.ID == data.First && $('.first-quoted') || ($('#log .bad') ?? $('#log .told')))
}
const lineAfter = seconds => all('#log tr').find(row => !(parseFloat(row.cells[0].textContent) <= seconds)) ?? null

// Centres a row of the log. If the filters hide the row, it centres the next visible one.
function scrollLog(row) {
  if (!row) return
  logMoment = row
  while (row?.classList.contains('unmatched')) row = row.nextElementSibling
  $('#log').scrollTop = row ? row.offsetTop - $('#log').clientHeight / 2 : $('#log').scrollHeight
}

// Hides the log lines that do not match the filters. The rows of the timeline stay.
function filterLog() {
  const node = $('#log-node').value, text = $('#log-text').value.toLowerCase()
  let count = 0
  for (const line of logLines) {
    const matches = (!node || line.cells[1].textContent == node) && line.cells[2].textContent.toLowerCase().includes(text)
    line.classList.toggle('unmatched', !matches)
    if (matches) count++
  }
  const total = logLines.length + (logLines.length == 1 ? ' line' : ' lines')
  $('#log-clear').hidden = !node && !text
  if (!node && !text) $('#log-count').textContent = total
  else if (count) $('#log-count').textContent = `${count} of ${total}`
  else $('#log-count').textContent = `No match in the ${total} on this page. The complete logs may have one.`
  scrollLog(logMoment)
}

function clearLogFilters() {
  $('#log-node').value = ''
  $('#log-text').value = ''
  $('#log-text').focus()
  filterLog()
}

// Places in the two pictures, which are 1000 wide.
const X = t => (place(t) - place(from)) / span() * 1000
const Y = call => call.took < 0 ? 0 : 101 * (1 - clamp(Math.log(call.took / data.Low) / Math.log(data.High / data.Low), 0, 1))
const box = (x, y, w, h) => `M${x} ${y}h${w}v${h}h${-w}z`

function draw() {
  const key = $('#key').value, client = $('#client').value
  const closer = key || client || from > 0 || to < data.End, whole = data.Windows.some(w => w[0] <= from && to <= w[1])
  const fine = key || client || closer && whole
  shown = calls.filter(c => (!key || c.keys.includes(key)) && (!client || c.client == client) && c.end >= from && c.t < to)
  drawCalls(fine ? shown : [])
  for (const g of all('.coarse')) g.style.display = fine ? 'none' : ''
  for (const g of all('.moves')) g.setAttribute('transform', `translate(${X(0)} 0) scale(${place(data.End) / span()} 1)`)
  for (const lanes of all('.lanes')) lanes.setAttribute('style', `--start:${place(from)};--end:${place(to)}`)
  drawTicks()
  $('#all').hidden = !closer
  if (stories.length) linkStories()
  $('#hint').textContent = closer && !whole
    ? 'This report includes only some of the operations in this range. See history.jsonl for all of them.'
    : 'Drag across the chart to zoom in.'
  const x = story ? X(story.At) : -1
  Object.assign($('#mark'), {hidden: x < 0 || x > 1000, style: `left:${x / 10}%`, className: x > 500 ? 'mark late' : 'mark'})
}

function drawCalls(some) {
  const patience = 300 + (data.Allowance ?? 0), dot = 3000 / area.clientWidth
  const bars = {none: '', delayed: '', right: '', wrong: ''}, dots = {...bars}
  for (const c of some) {
    dots[c.kind] += box(X(c.t), Y(c), dot, 3)
    if (!c.strip) continue
    const [called, answered, end] = [c.t, c.took > patience ? Math.min(c.t + c.took, c.end) : c.t, c.end].map(t => clamp(X(t), -9, 1009))
    if (c.outcome) {
      bars['is-' + c.outcome] = (bars['is-' + c.outcome] ?? '') + box(called, c.strip.Y, Math.max(end - called, 0.2), c.strip.H)
      continue
    }
    bars[c.kind == 'none' ? 'none' : 'delayed'] += box(called, c.strip.Y, answered - called, c.strip.H)
    bars[c.kind] += box(answered, c.strip.Y, Math.max(end - answered, 0.2), c.strip.H)
  }
  for (const [picture, paths] of [['#strips', bars], ['#took', dots]]) {
    for (const path of all(picture + ' .fine path')) path.setAttribute('d', paths[path.classList[0]] ?? paths.wrong)
  }
}

function drawTicks() {
  const room = span() * 90 / area.clientWidth, ticks = []
  const step = [1, 2, 5, 10].map(m => m * 10 ** Math.floor(Math.log10(room))).find(s => s >= room)
  let last = -Infinity
  for (let t = Math.ceil(from / step) * step; place(t) < place(to) - room * 0.6; t += step) {
    if (lulls.some(([a, b]) => a < t && t < b) || place(t) - last < room * 0.99) continue
    last = place(t)
    ticks.push(Object.assign(make('span', +(t / 1000).toFixed(4) + ' s'), {style: `left:${X(t) / 10}%`}))
  }
  $('.ticks').replaceChildren(...ticks)
}

function zoom(a, b) {
  from = clamp(a, 0, data.End - 1)
  to = clamp(b, from + 1, data.End)
  draw()
  point(shown.includes(cursor) ? cursor : null)
}

function showEverything() {
  $('#key').value = $('#client').value = ''
  zoom(0, data.End)
}

// The distance from the top of the area to the clients' lines, which are below the band of leaders.
const stripsTop = () => ($('#strips') ?? area).getBoundingClientRect().top - area.getBoundingClientRect().top

// Says what a call was; nothing for null.
function point(call, top = stripsTop() + (call?.strip?.Y ?? 0)) {
  cursor = call
  tip.hidden = !call
  if (!call) return
  const who = [...call.keys, call.strip?.Node]
  if (!call.outcome) who.push('client ' + call.client, call.process != call.client && 'process ' + call.process)
  tip.replaceChildren(make('b', call.text), make('span', who.filter(Boolean).join(', ')),
    make('span', `at ${(call.t / 1000).toFixed(3)} s, ` + (call.took < 0 ? 'never completed' : `latency ${call.took || 'under 0.1'} ms`)))
  if (call.kind == 'wrong') tip.append(make('span', hasStory(call) ? 'anomaly: click to see its timeline' : 'anomaly', 'bad'))
  tip.style = `top:${top + 16}px;left:${clamp(X(call.t) / 1000 * area.clientWidth + 10, 0, area.clientWidth - tip.offsetWidth)}px`
}
const hasStory = call => stories.some(s => s.ID == call.id)

function choose(call) {
  if (call && hasStory(call)) location.hash = call.id
  else if (call) scrollLog(lineAfter(call.t / 1000))
}

const timeAt = x => timeOf(place(from) + x / area.clientWidth * span())

// The call at a place of the area, in pixels.
function under(x, y) {
  const below = y + area.getBoundingClientRect().top - $('#took').getBoundingClientRect().top
  const beside = t => X(t) / 1000 * area.clientWidth - x
  if (below >= 0) {
    const far = c => Math.hypot(beside(c.t), Y(c) - below)
    return least(shown.filter(c => far(c) < 20), far)
  }
  const down = y - stripsTop()
  if ($('.lanes') && down < 0) return null
  const strip = least(strips, s => Math.abs(s.Y + s.H / 2 - down)), own = shown.filter(c => c.strip == strip)
  const far = c => Math.max(beside(c.t), -beside(c.end), 0)
  return least(own.filter(c => c.kind == 'wrong' && far(c) < 4), far) ?? own.findLast(c => !far(c)) // a wrong answer is easily missed
}

function followPointer() {
  let pressed = null
  const spot = e => {
    const {left, top, width} = area.getBoundingClientRect()
    return [clamp(e.clientX - left, 0, width), e.clientY - top]
  }
  const dragged = x => pressed !== null && Math.abs(x - pressed) >= 6
  area.onpointerdown = e => {
    pressed = spot(e)[0]
    area.setPointerCapture(e.pointerId)
  }
  area.onpointermove = e => {
    const [x, y] = spot(e)
    point(dragged(x) ? null : under(x, y), y)
    Object.assign(brush, {hidden: !dragged(x), style: `left:${Math.min(pressed, x)}px;width:${Math.abs(x - pressed)}px`})
  }
  area.onpointerup = e => {
    const [x, y] = spot(e)
    if (dragged(x)) return zoom(timeAt(Math.min(pressed, x)), timeAt(Math.max(pressed, x)))
    point(under(x, y), y)
    choose(cursor)
  }
  area.onlostpointercapture = () => { pressed = null; brush.hidden = true }
  area.onpointerleave = e => { if (e.pointerType == 'mouse') point(null) }
}

function followKeys() {
  const help = 'Use the arrow keys to move between operations, Enter to select, + and - to zoom, and Esc to reset the view.'
  Object.assign(area, {tabIndex: 0, role: 'application', ariaLabel: help, onblur: () => point(null)})
  area.onfocus = () => { if (area.matches(':focus-visible')) $('#hint').textContent = help }
  area.onkeydown = e => {
    const call = cursor ?? shown.find(c => c.id == story?.ID) ?? shown[0], middle = call?.t ?? (from + to) / 2
    const on = step => shown.filter(c => c.strip == strips[strips.indexOf(call.strip) + step])
    const along = step => point(on(0)[on(0).indexOf(call) + step] ?? call)
    const across = step => point(least(on(step), c => Math.abs(c.t - middle)) ?? call)
    const scale = by => zoom(middle - (to - from) * by / 2, middle + (to - from) * by / 2)
    const action = {
      ArrowLeft: () => along(-1), ArrowRight: () => along(1), ArrowUp: () => across(-1), ArrowDown: () => across(1),
      Enter: () => choose(call), Escape: showEverything, '+': () => scale(0.5), '-': () => scale(2),
    }[e.key]
    if (!action || e.ctrlKey || e.metaKey || e.altKey) return
    e.preventDefault()
    action()
  }
}

// Shows the timeline and the logs of the grid's cell that the address names: #cell-2-1.
function showMoment() {
  const moment = all('.moment').find(m => '#' + m.id == location.hash)?.dataset
  for (const name of all('#requests b')) name.ariaCurrent = moment ? name.textContent == moment.request : null
  if (!moment) return
  $('#key').value = $('#client').value = ''
  zoom(+moment.from, +moment.to)

  const edge = least(all('#log .edge'), row => Math.abs(1000 * parseFloat(row.cells[0].textContent) - moment.at))
  if (!edge) return
  logMoment = edge
  $('#log').closest('details').open = true
  $('#log').scrollTop = lineAfter(moment.at / 1000 - 1).offsetTop // many logs have only whole seconds
}

for (const part of all('.scripted')) part.hidden = false
if (area) {
  for (const key of distinct(calls.flatMap(c => c.keys).filter(Boolean))) $('#key').add(new Option(key, key))
  for (const client of distinct(calls.map(c => c.client))) {
    const strip = strips.find(s => s.Client == client)
    $('#client').add(new Option(strip?.Node ? `${strip.Request ?? client} on ${strip.Node}` : client, client))
  }
  if ($('#requests')) $('#key').parentNode.hidden = $('#key').length == 1
  $('#key').onchange = $('#client').onchange = window.onresize = () => zoom(from, to)
  $('#all').onclick = showEverything
  followPointer()
  followKeys()
  draw()
}
if ($('#log')) {
  for (const node of distinct(logLines.map(line => line.cells[1].textContent))) $('#log-node').add(new Option(node, node))
  $('#log-node').onchange = filterLog
  $('#log-text').oninput = filterLog
  $('#log-clear').onclick = clearLogFilters
  logMoment = $('.first-quoted')
  all('.changes a').forEach(link => {
    const service = link.parentNode.previousSibling.textContent
    link.onclick = () => scrollLog(all('#log .quoted').find(row => service.startsWith(row.cells[1].textContent.replace('…', ''))))
  })
  filterLog()
}
window.onhashchange = () => {
  showMoment()
  if (!stories.length || $(':target')) return
  tell()
  $($('#spread') && location.hash ? '.story' : 'h1').scrollIntoView({block: 'nearest'})
}
if (stories.length) tell()
if ($('#spread') && stories.length == 1 && story) $('.story nav').hidden = true
showMoment()

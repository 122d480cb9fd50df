// Draws the parts of a paper by Nghị định 30/2020/NĐ-CP. The text comes as data and is never read as markup.
#let d = json(bytes(sys.inputs.data))
#let form = d.layout != "letter"
#let wide = d.layout == "wide"
#let bold(it) = text(weight: "bold", it)
#let lines(them) = them.map(l => [#l]).join(linebreak())

#set document(title: d.title + if d.about != "" { ": " + d.about }, author: d.issuer, date: auto)
#set page(
  paper: "a4",
  flipped: wide,
  margin: if wide { (top: 18mm, bottom: 17mm, left: 20mm, right: 15mm) }
    else if form { (top: 18mm, bottom: 18mm, left: 25mm, right: 15mm) }
    else { (top: 20mm, bottom: 20mm, left: 30mm, right: 15mm) },
  header-ascent: 6mm,
  header: if not form { context {
    let n = counter(page).get().first()
    if n > 1 { align(center, text(size: 13pt, str(n))) }
  } },
  footer-descent: 4mm,
  footer: context {
    set text(size: 8.5pt)
    set par(first-line-indent: 0pt, justify: false, leading: 0.45em)
    line(length: 100%, stroke: 0.4pt)
    v(-8pt)
    grid(columns: (1fr, auto), column-gutter: 6mm, d.proof,
      if form [Trang #counter(page).get().first()/#counter(page).final().first()])
  },
)
#set text(font: "Liberation Serif", size: 13pt, lang: "vi", region: "vn", hyphenate: false, fallback: false, overhang: false)
// Days and numbers of papers stay on one line.
#show regex("\d+(/\d+)+|\d+/\p{Lu}[\p{L}-]{0,20}"): it => box(it)
#let running = (justify: true, leading: 0.62em, spacing: 0.62em + 6pt, first-line-indent: (amount: 10mm, all: true))
#set par(..running)
#set table(stroke: 0.5pt + black, inset: (x: if wide { 0.8mm } else { 1.3mm }, y: if wide { 0.9mm } else { 0.9mm }))
#set table.cell(breakable: false)
#show table: set par(justify: false, first-line-indent: 0pt, leading: 0.12em, spacing: 0.25em)
#show table: set text(top-edge: "ascender", bottom-edge: "descender")

#let ruled(it, part) = context {
  stack(spacing: 4.2pt, it, line(length: measure(it).width * part, stroke: 0.6pt))
}
#let head() = {
  set par(first-line-indent: 0pt, justify: false, spacing: 0.5em, leading: 0.5em)
  set align(center)
  let issuer = block(text(size: 12pt, weight: "bold", upper(d.issuer)))
  grid(columns: (43%, 1fr), row-gutter: 3mm, column-gutter: 2mm,
    {
      if d.over != "" { block(below: 5pt, text(size: 12pt, upper(d.over))) }
      block(above: 5pt, below: 4.2pt, issuer)
      line(length: 22mm, stroke: 0.6pt)
    },
    stack(spacing: 5pt,
      text(size: 12pt, weight: "bold")[CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM],
      ruled(text(size: 13pt, weight: "bold")[Độc lập - Tự do - Hạnh phúc], 100%)),
    text(size: 13pt, d.number),
    text(size: 13pt, style: "italic", d.place))
}
#let title() = {
  set par(first-line-indent: 0pt, justify: false, leading: 0.5em, spacing: 0.5em)
  set align(center)
  block(above: 7mm, below: 0pt, text(size: 14pt, weight: "bold", upper(d.title)))
  if d.about != "" {
    block(above: 8pt, below: 0pt, width: 92%, bold(d.about))
    block(above: 6pt, below: 0pt, line(length: 28mm, stroke: 0.6pt))
  }
  for l in d.under { block(above: 7pt, below: 0pt, text(size: 12pt, style: "italic", l)) }
  block(above: 0pt, below: 0pt, height: 3.5mm)
}
#let sign(s, size: 13pt, room: 20mm) = {
  set par(first-line-indent: 0pt, justify: false, leading: 0.45em, spacing: 0.45em)
  set align(center)
  for l in s.lines { block(above: 0pt, below: 6.5pt, text(size: size, weight: "bold", upper(l))) }
  if s.how != "" { text(size: 11pt, style: "italic", s.how) }
  v(room)
  text(size: size, weight: "bold", s.name)
}
#let receivers(them) = {
  set par(first-line-indent: 0pt, justify: false, leading: 0.45em, spacing: 0.45em)
  text(size: 12pt, weight: "bold", style: "italic")[Nơi nhận:]
  set text(size: 11pt)
  for r in them { block(above: 5pt, below: 0pt, "- " + r) }
}

#let cell(c, row, down: none) = table.cell(
  colspan: c.across,
  rowspan: if down == none { c.down } else { down },
  align: (left: left, center: center, right: right).at(c.align) + horizon,
  ..if row.group { (fill: luma(238)) },
  text(weight: if c.bold { "bold" } else { "regular" }, style: if c.italic { "italic" } else { "normal" }, c.text))
// `beside` are the cells that begin each line of the row.
#let row(r, columns, size, beside: ((), ())) = {
  let under = r.under.len() > 0
  let cells = beside.first() + r.cells.enumerate().map(((i, c)) => cell(c, r, down: if under and i == 0 { 2 }))
  // The first cell covers both, so no page ends between a row and what is said of it.
  if under { cells += beside.last() + (table.cell(colspan: columns - 1, inset: (left: 3mm, top: 0.4mm, bottom: 1.1mm), stroke: (top: none),
    text(size: size - 0.5pt, style: "italic", lines(r.under))),) }
  if r.group { (table.header(level: 2, repeat: false, ..cells),) } else { cells }
}
// `tail` stays on a page with the last two rows: it is a row without lines, and a cell without width covers all three.
#let tabular(t, tail: none) = {
  let n = t.widths.len()
  let size = t.size * 1pt
  let unseen(down) = if tail == none { () } else {
    (table.cell(rowspan: down, inset: 0pt, stroke: none)[],)
  }
  let last = if tail == none { () } else { t.rows.slice(calc.max(t.rows.len() - 2, 0)) }
  while last.any(r => r.group) { last = last.slice(1) }
  let down = last.map(r => if r.under.len() > 0 { 2 } else { 1 }).sum(default: 0) + 1
  set text(size: size)
  block(breakable: not t.together, width: 100%, table(
    columns: unseen(1).map(_ => 0pt) + t.widths.map(w => if w == none { 1fr } else { w * 1mm }),
    ..if t.head.len() > 0 { (table.header(repeat: true, ..t.head.map(r => unseen(1) + r.cells.map(c => cell(c, r))).flatten()),) },
    ..t.rows.slice(0, t.rows.len() - last.len()).map(r => row(r, n, size, beside: (unseen(1), unseen(1)))).flatten(),
    ..last.enumerate().map(((i, r)) => row(r, n, size, beside: (if i == 0 { unseen(down) } else { () }, ()))).flatten(),
    ..if tail != none { (table.cell(colspan: n, inset: (x: 0pt, top: 4mm, bottom: 0pt), stroke: none, {
      set text(size: 13pt, top-edge: "cap-height", bottom-edge: "baseline")
      set par(..running)
      tail
    }),) }))
}
#let ballot(b) = {
  set par(first-line-indent: 0pt, justify: false)
  set text(size: 11.5pt)
  let square = box(width: 3.6mm, height: 3.6mm, stroke: 0.8pt, baseline: 0.5mm)
  block(breakable: false, stroke: 0.8pt, width: 100%, inset: 3mm, above: 5mm, {
    [#bold(b.title) #emph(b.how)]
    v(1mm)
    grid(columns: (1fr, 1fr), row-gutter: 3mm, ..b.choices.map(c => [#square #h(1.5mm) #c]))
    v(2mm)
    [Lý do: #box(width: 1fr, repeat[.])]
    v(1mm)
    grid(columns: (1fr, 70mm), [Họ và tên: #box(width: 1fr, repeat[.])], align(center)[Ký tên])
    v(9mm)
  })
}

#let parts = (
  heading: p => if form {
    block(above: 3.6mm, below: 1.8mm, sticky: true, text(size: 12pt, bold(p.text)))
  } else {
    block(above: 0.62em + 6pt, below: 0.62em + 3pt, sticky: true, inset: (left: 10mm), bold(p.text))
  },
  centred: p => block(above: 4.5mm, below: 4.5mm, sticky: true, width: 100%, {
    set par(first-line-indent: 0pt, justify: false)
    align(center, bold(p.text))
  }),
  paragraph: p => par({
    if p.lead != "" { bold(p.lead); [ ] }
    if p.italic { emph(p.text) } else { p.text }
  }),
  table: tabular,
  notes: p => {
    set par(first-line-indent: 0pt, justify: false, leading: 0.45em)
    set text(size: 11pt, style: if p.italic { "italic" } else { "normal" })
    set align((left: left, center: center, right: right).at(p.align))
    for l in p.lines { block(above: 5pt, below: 5pt, l) }
  },
  annex: p => {
    // An annex counts its own pages. Only an update ahead of the break is seen by the next page's header.
    counter(page).update(0)
    pagebreak()
    set par(first-line-indent: 0pt, justify: false, spacing: 0.5em)
    align(center, { bold(lines(p.lines)); if p.note != "" { linebreak(); emph(p.note) } })
    v(2mm)
  },
  signatures: p => block(breakable: false, above: 5mm, width: 100%,
    grid(columns: (1fr,) * p.signs.len(), column-gutter: 3mm, ..p.signs.map(s => sign(s, size: 12pt, room: if wide { 15mm } else { 20mm })))),
  closing: p => block(breakable: false, width: 100%, {
    par(p.last)
    v(3mm)
    grid(columns: (44%, 1fr), column-gutter: 3mm, receivers(p.receivers), sign(p.sign))
  }),
  receivers: p => block(breakable: false, above: 4mm, receivers(p.receivers)),
  ballot: ballot,
)

#head()
#title()
#if d.to.len() > 0 {
  set par(first-line-indent: 0pt)
  align(center, [Kính gửi: #d.to.join("; ").])
  v(1mm)
}
// No page has a signature nearly alone.
#let drawn(from, to) = for p in d.parts.slice(from, to) { parts.at(p.kind)(p) }
#let done = 0
#for (first, last) in d.signed_ends {
  drawn(done, first)
  if d.parts.at(first).kind == "table" { tabular(d.parts.at(first), tail: drawn(first + 1, last + 1)) }
  else { block(breakable: false, width: 100%, drawn(first, last + 1)) }
  done = last + 1
}
#drawn(done, d.parts.len())

package layout

import "slices"

// Table writes names with columns of values. A name that is too long gets a line of its own.
func (p *Printer) Table(head, rows [][]string) { p.GroupedTable(head, rows, nil) }

// GroupedTable is [Printer.Table] with a heading before some rows, by their index.
func (p *Printer) GroupedTable(head, rows [][]string, headings map[int]string) {
	all := slices.Concat(head, rows)
	widths := make([]int, len(head[0]))
	for _, row := range all {
		for i, cell := range row {
			widths[i] = max(widths[i], Width(cell)+2)
		}
	}
	room := p.Width
	for _, width := range widths[1:] {
		room -= width
	}
	for i := 1; i < len(widths) && room < widths[0]; i++ { // one space between columns is better than a name on a line of its own
		widths[i]--
		room++
	}
	widths[0] = max(min(widths[0], room), 0)

	for i, row := range all {
		if heading := headings[i-len(head)]; heading != "" {
			p.Line(p.Style.Bold(heading))
		}
		line := "  " + row[0]
		if Width(line) > widths[0] {
			p.Line(Clip(line, p.Width))
			line = ""
		}
		line = Pad(line, widths[0])
		for column, cell := range row[1:] {
			line += PadLeft(cell, widths[column+1])
		}
		line = Clip(line, p.Width)
		if i < len(head) {
			line = p.Style.Dim(line)
		}
		p.Line(line)
	}
}

// Where the items of a long list or grid stand, under a heading for each month. All items have the
// same height, so nothing is measured. Sizes are in CSS pixels. Pure.

export interface Shape {
  columns: number;
  rowHeight: number;
  headingHeight: number;
}

export interface Month {
  ms: number;
  /** The index of its first item. */
  first: number;
  count: number;
  top: number;
  height: number;
}

export class Layout {
  readonly months: Month[] = [];
  readonly height: number = 0;
  readonly shape: Shape;
  readonly #count: number;

  constructor(items: { monthMs: number }[], shape: Shape) {
    this.shape = shape;
    this.#count = items.length;
    for (const [first, { monthMs: ms }] of items.entries()) {
      const last = this.months.at(-1);
      if (last?.ms === ms) last.count += 1;
      else this.months.push({ ms, first, count: 1, top: 0, height: 0 });
    }
    for (const month of this.months) {
      month.top = this.height;
      month.height = shape.headingHeight + Math.ceil(month.count / shape.columns) * shape.rowHeight;
      this.height += month.height;
    }
  }

  topOf(index: number): number {
    const { columns, rowHeight, headingHeight } = this.shape;
    const month = this.#monthOf(index);
    return month ? month.top + headingHeight + Math.floor((index - month.first) / columns) * rowHeight : 0;
  }

  /** The item in `column` of the row at `top`, or the nearest one in that month. */
  indexAt(top: number, column = 0): number {
    const { columns, rowHeight, headingHeight } = this.shape;
    const month = this.months.findLast((one) => one.top <= top) ?? this.months[0];
    if (month === undefined) return 0;
    const lastRow = Math.ceil(month.count / columns) - 1;
    const row = Math.min(lastRow, Math.max(0, Math.floor((top - month.top - headingHeight) / rowHeight)));
    return month.first + Math.min(month.count - 1, row * columns + column);
  }

  /** The items in the rows between `top` and `bottom`. */
  between(top: number, bottom: number): number[] {
    const [first, last] = [this.indexAt(top), this.indexAt(bottom, this.shape.columns - 1)];
    return this.#count === 0 ? [] : Array.from({ length: last - first + 1 }, (_, offset) => first + offset);
  }

  /** The item that is `rows` rows below one, or above it if negative, in the same column. */
  below(index: number, rows: number): number {
    const { columns } = this.shape;
    const column = (index - (this.#monthOf(index)?.first ?? 0)) % columns;
    let at = index;
    for (let step = 0; step < Math.abs(rows); step += 1) {
      const top = this.topOf(at);
      const next = rows < 0 ? this.indexAt(top) - 1 : this.indexAt(top, columns - 1) + 1;
      if (next < 0 || next >= this.#count) break;
      at = this.indexAt(this.topOf(next), column);
    }
    return at;
  }

  #monthOf(index: number): Month | undefined {
    return this.months.findLast(({ first }) => first <= index);
  }
}

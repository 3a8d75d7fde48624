/** Finds the group of an entry. Three numbers per group keep a long log small in memory. */

export interface LogRuns {
  /** Group i has the entries from firsts[i] on, starts at places[i] and takes sectors[i]. */
  readonly firsts: readonly number[];
  readonly places: readonly number[];
  readonly sectors: readonly number[];
}

const NOTHING: LogRuns = { firsts: [], places: [], sectors: [] };

export class LogIndex implements LogRuns {
  readonly firsts: number[];
  readonly places: number[];
  readonly sectors: number[];
  sectorCount = 0;

  constructor({ firsts, places, sectors }: LogRuns = NOTHING) {
    this.firsts = firsts.slice();
    this.places = places.slice();
    this.sectors = sectors.slice();
    for (const count of sectors) this.sectorCount += count;
  }

  /** The group at `place` replaces the log from `first` on. */
  add(first: number, place: number, sectors: number): void {
    while ((this.firsts.at(-1) ?? 0) >= first) {
      this.firsts.pop();
      this.places.pop();
      this.sectorCount -= this.sectors.pop() ?? 0;
    }
    this.firsts.push(first);
    this.places.push(place);
    this.sectors.push(sectors);
    this.sectorCount += sectors;
  }

  /** The number of the group that has the entry; -1 = it comes before them all. */
  find(index: number): number {
    let low = 0;
    let high = this.firsts.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.firsts[middle] ?? 0) <= index) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  dropBefore(place: number): void {
    const count = this.places.findLastIndex((own) => own < place) + 1;
    this.firsts.splice(0, count);
    this.places.splice(0, count);
    for (const sectors of this.sectors.splice(0, count)) this.sectorCount -= sectors;
  }

  slice(from: number, count: number): LogRuns {
    const to = from + count;
    const { firsts, places, sectors } = this;
    return {
      firsts: firsts.slice(from, to),
      places: places.slice(from, to),
      sectors: sectors.slice(from, to),
    };
  }
}

/** Where groups are written to: one at a time, each durable when its promise resolves (P1). Runs on the main loop, and waits for nothing there. */
import { close, constants, open, openSync, write } from "node:fs";
import { promisify } from "node:util";
import { StorageError } from "./errors.ts";
import { segmentPath } from "./files.ts";
import { encodeGroup, type Group, groupBytes } from "./log-group.ts";
import { SECTOR_BYTES, sectorsFor, toSectors } from "./log-sectors.ts";
import { type NewSegment, placeOf } from "./segment-files.ts";
import { SEGMENT_BYTES, segmentBytesFor } from "./segment-writer.ts";

/** A write has reached the disk when it returns. */
const FOR_GROUPS = constants.O_RDWR | constants.O_DSYNC;
const openLater = promisify(open);

/** Makes a segment of at least so many bytes, somewhere else. */
export type MakeSegment = (number: number, bytes: number) => Promise<NewSegment>;

export class GroupWriter {
  /** The place behind the newest group. */
  end: number;
  private readonly dbPath: string;
  private readonly makeSegment: MakeSegment;
  private segment: NewSegment;
  private fd: number;
  private sector: number;
  /** Made in good time. */
  private following: Promise<NewSegment> | undefined;

  /** The next group goes into `segment`, and the log ends at `end`. */
  constructor(dbPath: string, segment: NewSegment, end: number, makeSegment: MakeSegment) {
    this.dbPath = dbPath;
    this.makeSegment = makeSegment;
    this.segment = segment;
    this.fd = openSync(segmentPath(dbPath, segment.number), FOR_GROUPS);
    this.end = end;
    this.sector = Math.max(1, end - placeOf(segment.number, 0));
  }

  /** Resolves with the group's place. */
  async write(group: Group): Promise<number> {
    const bytes = groupBytes(group.entries);
    const sectors = sectorsFor(bytes);
    if (this.sector + sectors > this.segment.sectors) await this.turnOver(bytes);
    const { segment, sector } = this;
    await this.writeAt(sector, toSectors(encodeGroup(group), sector, segment.salt));
    this.sector += sectors;
    this.end = placeOf(segment.number, this.sector);
    if (this.sector * 2 > segment.sectors && this.following === undefined) {
      this.following = this.makeSegment(segment.number + 1, SEGMENT_BYTES);
      // Whoever needs it hears of it.
      this.following.catch(() => {});
    }
    return placeOf(segment.number, sector);
  }

  /** All in it is on disk already. */
  close(): void {
    close(this.fd, () => {});
  }

  private async turnOver(payloadBytes: number): Promise<void> {
    const bytes = segmentBytesFor(payloadBytes);
    const { number } = this.segment;
    let next = await (this.following ??
      this.makeSegment(number + 1, Math.max(SEGMENT_BYTES, bytes)));
    if (next.sectors * SECTOR_BYTES < bytes) next = await this.makeSegment(next.number + 1, bytes);
    this.following = undefined;
    const fd = await openLater(segmentPath(this.dbPath, next.number), FOR_GROUPS);
    this.close();
    this.fd = fd;
    this.segment = next;
    this.sector = 1;
  }

  private writeAt(sector: number, bytes: Uint8Array): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    write(this.fd, bytes, 0, bytes.byteLength, sector * SECTOR_BYTES, (cause, written) => {
      if (cause === null && written === bytes.byteLength) {
        resolve();
        return;
      }
      const why = cause ?? new Error(`only ${written} of ${bytes.byteLength} bytes were written`);
      const path = segmentPath(this.dbPath, this.segment.number);
      reject(StorageError.from(why, path, "writing the log"));
    });
    return promise;
  }
}

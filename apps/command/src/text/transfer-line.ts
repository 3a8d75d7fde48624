// How far a transfer has got, on one line of a terminal. Scripts and short transfers get none.
import type { FileProgress } from "@parley/client/files";
import { size } from "./format.ts";

const REDRAW_MS = 250;
const NOTE_MS = 5_000;
const ERASE = "\r\x1b[K";

export async function withTransferLine<T>(
  label: string,
  work: (show: (progress: FileProgress) => void) => Promise<T>,
): Promise<T> {
  const { stderr } = process;
  const startMs = performance.now();
  let drawnMs = startMs;
  try {
    return await work((progress) => {
      if (!stderr.isTTY || performance.now() - drawnMs < REDRAW_MS) return;
      drawnMs = performance.now();
      stderr.write(`${ERASE}${label}: ${progressText(progress)}`);
    });
  } finally {
    if (drawnMs > startMs) stderr.write(ERASE);
  }
}

/** For the terminal chat, whose last line is the input. */
export function noteProgress(out: { note(text: string): void }) {
  let notedMs = performance.now();
  return (progress: FileProgress) => {
    if (!process.stdout.isTTY || performance.now() - notedMs < NOTE_MS) return;
    notedMs = performance.now();
    out.note(progressText(progress));
  };
}

function progressText({ done, size: all }: FileProgress): string {
  return `${Math.floor((100 * done) / all)}% of ${size(all)}`;
}

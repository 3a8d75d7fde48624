// How far a transfer has got, on one line of a terminal. Scripts and short transfers get none.
import type { FileProgress } from "@parley/client/files";
import { size } from "./format.ts";

const REDRAW_MS = 250;
const ERASE = "\r\x1b[K";

export async function withTransferLine<T>(
  label: string,
  work: (show: (progress: FileProgress) => void) => Promise<T>,
): Promise<T> {
  const { stderr } = process;
  const startMs = performance.now();
  let drawnMs = startMs;
  try {
    return await work(({ done, size: all }) => {
      if (!stderr.isTTY || performance.now() - drawnMs < REDRAW_MS) return;
      drawnMs = performance.now();
      stderr.write(`${ERASE}${label}: ${Math.floor((100 * done) / all)}% of ${size(all)}`);
    });
  } finally {
    if (drawnMs > startMs) stderr.write(ERASE);
  }
}

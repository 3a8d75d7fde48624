// A lazy import fails while the page's node is down.

const RETRY_MS = 1_000;

/** Retries forever, because React never retries a failed lazy component. */
export async function retryImport<Part>(load: () => Promise<Part>): Promise<Part> {
  for (;;) {
    try {
      return await load();
    } catch {
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}

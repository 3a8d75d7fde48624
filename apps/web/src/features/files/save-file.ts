import { type Attachment, LIMITS, type ParleyClient } from "@parley/client/browser";
import { downloadStream, type StreamOptions } from "@parley/client/files";

export async function saveFile(client: ParleyClient, file: Attachment, options: StreamOptions) {
  const offer = (href: string, target = "") =>
    Object.assign(document.createElement("a"), { href, target, download: file.name }).click();
  if (file.size > LIMITS.clusterFileBytesMax) {
    const link = await (await import("./on-demand/save-large.ts")).saveLarge(client, file, options);
    // A refusal from another node must not replace the page.
    if (link !== undefined) offer(link, "_blank");
    return;
  }
  // The browser keeps blobs outside the page's memory.
  const parts: Blob[] = [];
  for await (const bytes of downloadStream(client, file, options)) parts.push(new Blob([bytes]));
  // The generic type keeps the browser from interpreting the file.
  const url = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  offer(url);
  // The browser has what it needs once the click was handled.
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

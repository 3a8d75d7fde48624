// Saves a file that is too large for the page's memory.
import type { Attachment, ParleyClient } from "@parley/client/browser";
import { downloadStream, type StreamOptions } from "@parley/client/files";
import { linkTo } from "./link.ts";

type Picker = (options: { suggestedName: string }) => Promise<FileSystemFileHandle>;

/** Where pages can't write files, it resolves with an address for the browser's own download. */
export async function saveLarge(
  client: ParleyClient,
  file: Attachment,
  options: StreamOptions,
): Promise<string | undefined> {
  let target: FileSystemWritableFileStream | undefined;
  try {
    const picked = await (window as { showSaveFilePicker?: Picker }).showSaveFilePicker?.({
      suggestedName: file.name,
    });
    target = await picked?.createWritable();
  } catch (cause) {
    if (cause instanceof DOMException && cause.name === "AbortError") return undefined;
  }
  if (target === undefined) return `${await linkTo(client, file)}?save`;
  try {
    for await (const bytes of downloadStream(client, file, options)) await target.write(bytes);
    await target.close();
    return undefined;
  } catch (cause) {
    await target.abort();
    throw cause;
  }
}

import type { Attachment, ParleyClient } from "@parley/client/browser";

/** At the node that has just answered, since the one that served the page may be gone. */
export async function linkTo(client: ParleyClient, { fileId }: Attachment): Promise<string> {
  const { path } = await client.call("getFileLink", { fileId });
  return new URL(path, client.state.address || location.origin).href;
}

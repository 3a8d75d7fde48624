import type { SetRetentionRequest } from "@parley/protocol";
import type { ParleyClient } from "../client.ts";

/** What would be deleted at once after this `setRetention`. */
export async function expiringAfter(
  client: Pick<ParleyClient, "call">,
  change: Partial<SetRetentionRequest>,
): Promise<{ messages: number; fileBytes: number }> {
  const sum = { messages: 0, fileBytes: 0 };
  let pageToken = "";
  do {
    const page = await client.call("previewRetention", { ...change, pageToken });
    sum.messages += page.messages;
    sum.fileBytes += page.fileBytes;
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
  return sum;
}

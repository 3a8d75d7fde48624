// Downloads a file or its preview, and shows it if it is a picture.

import type { Attachment } from "@parley/client/browser";
import { type ComponentProps, useEffect, useState } from "react";
import type { Use, whyNotShown } from "../../chat/pictures.ts";
import { sayProblem } from "../../text/problem-text.ts";
import { useChat } from "../../ui/chat-context.ts";
import { retryImport } from "../../ui/retry-import.ts";

export type PictureState =
  | { readonly kind: "waiting"; readonly percent: number }
  | { readonly kind: "shown"; readonly image: ComponentProps<"img"> }
  /** Not a supported picture, whatever its name. */
  | { readonly kind: "none"; readonly why: ReturnType<typeof whyNotShown> }
  | { readonly kind: "failed"; readonly problem: string };

export const WHY_NOT_SHOWN = {
  heic: "files.heic",
  large: "files.large",
  tooLarge: "files.tooLarge",
  noPicture: "files.noPicture",
} as const;

const WAITING: PictureState = { kind: "waiting", percent: 0 };

/** "nothing" skips the download. */
export function usePicture(file: Attachment, what: Use | "nothing"): PictureState {
  const { client } = useChat();
  const [state, setState] = useState(WAITING);
  // biome-ignore lint/correctness/useExhaustiveDependencies: files are immutable
  useEffect(() => {
    if (what === "nothing") return;
    const abort = new AbortController();
    const { signal } = abort;
    let url = "";
    const set = (next: PictureState) => !signal.aborted && setState(next);
    const load = async () => {
      const { downloadFile, downloadPreview } = await retryImport(
        () => import("@parley/client/files"),
      );
      const onProgress = ({ done }: { done: number }) =>
        set({ kind: "waiting", percent: Math.round((done / file.size) * 100) });
      const bytes =
        what === "preview"
          ? await downloadPreview(client, file, { signal })
          : await downloadFile(client, file, { signal, onProgress });
      const { pictureOf, whyNotShown } = await retryImport(() => import("../../chat/pictures.ts"));
      const picture = pictureOf(bytes, what);
      if (signal.aborted) return;
      if (picture === undefined) return set({ kind: "none", why: whyNotShown(bytes) });
      url = URL.createObjectURL(new Blob([bytes], { type: picture.mediaType }));
      // Only the header was checked. The rest may be broken.
      const onError = () => set({ kind: "none", why: "noPicture" });
      set({ kind: "shown", image: { src: url, decoding: "async", onError } });
    };
    setState(WAITING);
    load().catch((cause: unknown) =>
      sayProblem(cause, (problem) => set({ kind: "failed", problem })),
    );
    return () => {
      abort.abort();
      if (url !== "") URL.revokeObjectURL(url);
    };
  }, [client, file.fileId, what]);
  return state;
}

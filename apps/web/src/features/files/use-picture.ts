// Downloads a file or its preview, and shows it if it is a picture.

import type { Attachment } from "@parley/client/browser";
import { type ComponentProps, useEffect, useState } from "react";
import { isHopeless, keepLoading } from "../../chat/network.ts";
import type { Use, whyNotShown } from "../../chat/pictures.ts";
import { sayProblem } from "../../text/problem-text.ts";
import { useChat } from "../../ui/chat-context.ts";
import { retryImport } from "../../ui/retry-import.ts";

export type PictureState =
  | { readonly kind: "waiting"; readonly percent: number }
  | { readonly kind: "shown"; readonly image: ComponentProps<"img"> }
  /** Not a supported picture, whatever its name. */
  | { readonly kind: "none"; readonly why: ReturnType<typeof whyNotShown> }
  /** It is tried again when the connection is back. There is no `retry` if that is hopeless. */
  | { readonly kind: "failed"; readonly problem: string; readonly retry: (() => void) | undefined };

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
  const [retries, setRetries] = useState(0);
  // biome-ignore lint/correctness/useExhaustiveDependencies: files are immutable
  useEffect(() => {
    if (what === "nothing") return;
    let url = "";
    const load = async (signal: AbortSignal) => {
      const set = (next: PictureState) => !signal.aborted && setState(next);
      set(WAITING);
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
      const className = picture.mediaType === "image/jpeg" ? undefined : "see-through";
      set({ kind: "shown", image: { src: url, className, decoding: "async", onError } });
    };
    const stop = keepLoading(load, (cause, signal) => {
      const retry = isHopeless(cause) ? undefined : () => setRetries(retries + 1);
      sayProblem(
        cause,
        (problem) => signal.aborted || setState({ kind: "failed", problem, retry }),
      );
    });
    return () => {
      stop();
      if (url !== "") URL.revokeObjectURL(url);
    };
  }, [client, file.fileId, what, retries]);
  return state;
}

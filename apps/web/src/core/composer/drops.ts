// Unless a dropped file is handled, the browser navigates to it.
import { type RefObject, useEffect, useEffectEvent } from "react";

function hasFiles({ dataTransfer }: DragEvent): boolean {
  return dataTransfer?.types.includes("Files") ?? false;
}

/** Takes files dropped anywhere on the field's room or thread. */
export function useDroppedFiles(
  field: RefObject<HTMLElement | null>,
  onFiles: (files: FileList | null) => void,
): void {
  const take = useEffectEvent(onFiles);
  useEffect(() => {
    const area = field.current?.closest("section, aside");
    if (!(area instanceof HTMLElement)) return;
    const listening = new AbortController();
    const { signal } = listening;
    const onDrag = (event: DragEvent) => {
      if (!hasFiles(event)) return;
      event.preventDefault();
      area.toggleAttribute("data-dropping", event.type === "dragover");
      if (event.type !== "drop") return;
      take(event.dataTransfer?.files ?? null);
      field.current?.focus();
    };
    for (const kind of ["dragover", "dragleave", "drop"] as const) {
      area.addEventListener(kind, onDrag, { signal });
    }
    return () => listening.abort();
  }, [field]);
}

/** Ignores files dropped elsewhere. */
export function refuseOtherDrops(): void {
  for (const kind of ["dragover", "drop"] as const) {
    window.addEventListener(kind, (event) => {
      if (event.defaultPrevented || !hasFiles(event)) return;
      event.preventDefault();
      if (event.dataTransfer !== null) event.dataTransfer.dropEffect = "none";
    });
  }
}

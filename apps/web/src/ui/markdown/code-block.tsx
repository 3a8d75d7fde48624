// Fenced code, in colours once its language's grammar is there; until then, and without one, as it was written.
import { memo, useMemo } from "react";
import { useLoaded } from "../common/hooks.ts";

let highlight: typeof import("./highlight.ts") | undefined;

interface CodeBlockProps {
  readonly code: string;
  /** As it stands behind the fence; empty = none. */
  readonly language: string;
}

export const CodeBlock = memo(function CodeBlock({ code, language }: CodeBlockProps) {
  const { value: loaded = highlight } = useLoaded(async () => {
    if (language !== "") highlight ??= await import("./highlight.ts");
    return highlight;
  }, language);
  const pieces = useMemo(() => loaded?.piecesOf(language, code), [loaded, language, code]);
  return (
    <pre>
      <code>
        {pieces === undefined
          ? code
          : pieces.map(({ text, kind }, at) =>
              kind === "" ? (
                text
              ) : (
                // biome-ignore lint/suspicious/noArrayIndexKey: a piece is its place in the code, which does not change
                <span key={at} className={kind}>
                  {text}
                </span>
              ),
            )}
      </code>
    </pre>
  );
});

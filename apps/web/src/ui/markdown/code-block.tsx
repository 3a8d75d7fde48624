// Fenced code. It is plain until the grammars load, or if they fail to.
import { memo, useMemo } from "react";
import { useLoaded } from "../common/hooks.ts";

let highlight: typeof import("./highlight.ts") | undefined;

interface CodeBlockProps {
  readonly code: string;
  /** As written after the fence. May be empty. */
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
                // biome-ignore lint/suspicious/noArrayIndexKey: pieces never move
                <span key={at} className={kind}>
                  {text}
                </span>
              ),
            )}
      </code>
    </pre>
  );
});

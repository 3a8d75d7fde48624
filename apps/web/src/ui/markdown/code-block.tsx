// Fenced code. It is plain until a worker has coloured it, or if that fails. The grammars are
// large, and some take quadratic time on odd input, which must not hold up the page (P11).
import { setNewest } from "@parley/client/browser";
import { useEffect, useMemo, useState } from "react";
import { t } from "../../text/texts.ts";
import { isCopied } from "../copy-button.tsx";
import { useLoaded } from "../hooks.ts";
import { IconButton } from "../icon.tsx";
import { memo } from "../in-language.tsx";
import type { Piece } from "./highlight.ts";

type Pieces = readonly Piece[] | undefined;

const SAID_MS = 2_500;
/** So many blocks keep their colours when they scroll back into view. */
const KEPT_MAX = 200;
const kept = new Map<string, Pieces>();
/** The worker answers in order. */
const waiting: ((pieces: Pieces) => void)[] = [];
let worker: Worker | undefined;

function startWorker(): Worker {
  const started = new Worker(new URL("./highlight-worker.ts", import.meta.url));
  started.onmessage = ({ data }) => waiting.shift()?.(data ?? undefined);
  started.onerror = () => {
    started.terminate();
    worker = undefined;
    for (const resolve of waiting.splice(0)) resolve(undefined);
  };
  return started;
}

async function highlight(language: string, code: string, key: string) {
  worker ??= startWorker();
  worker.postMessage([language, code]);
  const pieces = await new Promise<Pieces>((resolve) => waiting.push(resolve));
  if (pieces !== undefined) setNewest(kept, key, pieces, KEPT_MAX);
  return { key, pieces };
}

interface CodeBlockProps {
  readonly code: string;
  /** As written after the fence. May be empty. */
  readonly language: string;
}

export const CodeBlock = memo(function CodeBlock({ code, language }: CodeBlockProps) {
  const key = `${language}\n${code}`;
  const known = useMemo(() => kept.get(key), [key]);
  const { value } = useLoaded(
    async () => (known || language === "" ? undefined : highlight(language, code, key)),
    key,
  );
  const pieces = known ?? (value?.key === key ? value.pieces : undefined);
  return (
    <div className="code">
      <pre>
        <code className={language ? `language-${language}` : undefined}>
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
      <CopyCode code={code} />
    </div>
  );
});

function CopyCode({ code }: { readonly code: string }) {
  const [isDone, setIsDone] = useState<boolean>();
  useEffect(() => {
    if (isDone === undefined) return;
    const timer = setTimeout(setIsDone, SAID_MS, undefined);
    return () => clearTimeout(timer);
  }, [isDone]);
  return (
    <span className="copy-code">
      {isDone !== undefined && (
        <small role="status">{t(isDone ? "copy.done" : "copy.failed")}</small>
      )}
      <IconButton
        icon={isDone ? "check" : "copy"}
        label={t("copy.code")}
        onClick={() => isCopied(code).then(setIsDone)}
      />
    </span>
  );
}

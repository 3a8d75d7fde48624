import { useEffect, useRef, useState } from "react";
import { sayProblem } from "../text/problem-text.ts";

const GAP_MS = 150;

/**
 * Calls `ask` for new text, at most once per `GAP_MS`. `whenFound` waits for the answer to the
 * current text, which is undefined after an error. It never resolves if the text changes first.
 */
export function useWhileTyping<T>(text: string, ask: (signal: AbortSignal) => Promise<T>) {
  const [value, setValue] = useState<T>();
  const [problem, setProblem] = useState("");
  const dueMs = useRef(0);
  const answer = useRef(new Promise<T | undefined>(() => {}));
  // biome-ignore lint/correctness/useExhaustiveDependencies: only new text is a new question
  useEffect(() => {
    const stopping = new AbortController();
    let timer: ReturnType<typeof setTimeout>;
    answer.current = new Promise((resolve) => {
      const settle = (found: T | undefined, why = "") => {
        if (stopping.signal.aborted) return;
        setValue(found);
        setProblem(why);
        resolve(found);
      };
      const fail = (cause: unknown) => sayProblem(cause, (why) => settle(undefined, why));
      timer = setTimeout(() => {
        if (text !== "") dueMs.current = performance.now() + GAP_MS;
        ask(stopping.signal).then(settle, fail);
      }, dueMs.current - performance.now());
    });
    return () => {
      clearTimeout(timer);
      stopping.abort();
    };
  }, [text]);
  return { value, setValue, problem, whenFound: () => answer.current };
}

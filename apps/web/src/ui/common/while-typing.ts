import { useEffect, useRef, useState } from "react";
import { sayProblem } from "../../text/problem-text.ts";

const TYPING_PAUSE_MS = 150;

/**
 * Calls `ask` after a pause in typing. `whenFound` waits for the answer to the current text, which
 * is undefined after an error. It never resolves if the text changes first.
 */
export function useWhileTyping<T>(text: string, ask: (signal: AbortSignal) => Promise<T>) {
  const [value, setValue] = useState<T>();
  const [problem, setProblem] = useState("");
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
      timer = setTimeout(() => ask(stopping.signal).then(settle, fail), TYPING_PAUSE_MS);
    });
    return () => {
      clearTimeout(timer);
      stopping.abort();
    };
  }, [text]);
  return { value, setValue, problem, whenFound: () => answer.current };
}

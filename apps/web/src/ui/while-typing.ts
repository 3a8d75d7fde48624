import { useEffect, useRef, useState } from "react";
import { keepLoading } from "../chat/network.ts";
import { sayProblem } from "../text/problem-text.ts";

const GAP_MS = 150;

/**
 * Calls `ask` for new text, at most once per `GAP_MS`. `whenFound` waits for the answer to the
 * current text, which is undefined after an error. It never resolves if the text changes first.
 * A question that failed is asked again when the connection is back.
 */
export function useWhileTyping<T>(text: string, ask: (signal: AbortSignal) => Promise<T>) {
  const [value, setValue] = useState<T>();
  const [problem, setProblem] = useState("");
  const dueMs = useRef(0);
  const answer = useRef(new Promise<T | undefined>(() => {}));
  // biome-ignore lint/correctness/useExhaustiveDependencies: only new text is a new question
  useEffect(() => {
    let stop = () => {};
    answer.current = new Promise((resolve) => {
      const settle = (signal: AbortSignal, found?: T, why = "") => {
        if (signal.aborted) return;
        setValue(found);
        setProblem(why);
        resolve(found);
        answer.current = Promise.resolve(found);
      };
      const timer = setTimeout(() => {
        if (text !== "") dueMs.current = performance.now() + GAP_MS;
        stop = keepLoading(
          async (signal) => settle(signal, await ask(signal)),
          (cause, signal) => sayProblem(cause, (why) => settle(signal, undefined, why)),
        );
      }, dueMs.current - performance.now());
      stop = () => clearTimeout(timer);
    });
    return () => stop();
  }, [text]);
  return { value, setValue, problem, whenFound: () => answer.current };
}

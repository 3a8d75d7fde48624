// Single keys of the terminal, for breaking a dev cluster by hand.

const KEYS = {
  k: "kill",
  p: "togglePause",
  c: "toggleCut",
  r: "restart",
  s: "status",
  h: "help",
  "?": "help",
  q: "quit",
  "\u0003": "quit", // Ctrl-C
} as const;
type Key = keyof typeof KEYS;

export type KeyActions = Record<(typeof KEYS)[Key], () => void> & { select(id: number): void };

export function handleKey(key: string, actions: KeyActions): void {
  if (/^[1-9]$/.test(key)) actions.select(Number(key));
  else if (key in KEYS) actions[KEYS[key as Key]]();
}

/** Listens until the returned function is called, which gives the terminal back as it was. */
export function listenToKeys(input: NodeJS.ReadStream, actions: KeyActions): () => void {
  const onData = (text: string) => {
    for (const key of text) handleKey(key, actions);
  };
  input.setRawMode(true).setEncoding("utf8").on("data", onData).resume();
  return () => input.off("data", onData).setRawMode(false).pause();
}

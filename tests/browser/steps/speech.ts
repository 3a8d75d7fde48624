// What the page gives a screen reader, without running one.
import type { Page } from "playwright-core";

/**
 * Returns a function that lists what the page has spoken since this call. The lines are in a closed
 * shadow root, which only the browser's tools can enter.
 */
export async function recordSpeech(page: Page): Promise<() => Promise<string[]>> {
  const tools = await page.context().newCDPSession(page);
  const expression = 'document.querySelector("body > [aria-live=polite]")';
  const { result } = await tools.send("Runtime.evaluate", { expression });
  const host = { objectId: result.objectId ?? "", pierce: true };
  const [root] = (await tools.send("DOM.describeNode", host)).node.shadowRoots ?? [];
  const { object } = await tools.send("DOM.resolveNode", {
    backendNodeId: root?.backendNodeId ?? 0,
  });
  const objectId = object.objectId ?? "";
  await tools.send("Runtime.callFunctionOn", { objectId, functionDeclaration: `${keepLines}` });
  return async () => {
    const lines: string[] = await page.evaluate("spokenLines");
    // Names come between marks for their direction.
    return lines.map((line) => line.replace(/\p{Cf}/gu, "").trim());
  };
}

function keepLines(this: ShadowRoot): void {
  const spokenLines: string[] = [];
  Object.assign(globalThis, { spokenLines });
  new MutationObserver((changes) => {
    const added = changes.flatMap(({ addedNodes }) => [...addedNodes]);
    // Announcements that come together share a node, with a sentence each.
    spokenLines.push(...added.flatMap(({ textContent }) => textContent?.split(".\n") ?? []));
  }).observe(this, { childList: true });
}

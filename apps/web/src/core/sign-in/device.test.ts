import { expect, test } from "vitest";
import { deviceName } from "./device.ts";

const KIT = "AppleWebKit/537.36 (KHTML, like Gecko)";
const CHROME = `${KIT} Chrome/140.0.0.0 Safari/537.36`;
const MAC = `(Macintosh; Intel Mac OS X 10_15_7) ${KIT} Version/18.0 Safari/605.1.15`;

test.each([
  ["Edge on Windows", `(Windows NT 10.0; Win64; x64) ${CHROME} Edg/140.0.0.0`, 0],
  ["Chrome on Android", `(Linux; Android 10; K) ${CHROME}`, 5],
  ["Chrome on ChromeOS", `(X11; CrOS x86_64 14541.0.0) ${CHROME}`, 0],
  ["Firefox on Linux", "(X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0", 0],
  ["Firefox on iPhone", `(iPhone; CPU iPhone OS 18_0 like Mac OS X) ${KIT} FxiOS/140.0`, 5],
  ["Safari on macOS", MAC, 0],
  ["Safari on iPad", MAC, 5],
  ["Browser", "", 0],
])("%s", (name, agent, maxTouchPoints) => {
  expect(deviceName({ userAgent: `Mozilla/5.0 ${agent}`, maxTouchPoints })).toBe(name);
});

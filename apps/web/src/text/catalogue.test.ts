import { renderToStaticMarkup } from "react-dom/server";
import { expect, onTestFinished, test } from "vitest";
import { catalogue } from "./catalogue.ts";
import { setLocale } from "./locale.ts";

const { t, rich } = catalogue({
  "panel.title": "About {room}",
  "room.members": "{count, plural, one {# member} other {# members}}",
  "invite.toRoom": "{maker} invited you to #{room}.",
  "composer.answering": "Replying to {author}: {excerpt}",
});

test("slots are filled in, and numbers have the form of their plural", () => {
  expect(t("panel.title", { room: "lobby" })).toBe("About lobby");
  expect(t("room.members", { count: 1 })).toBe("1 member");
  expect(t("room.members", { count: 1200 })).toBe("1,200 members");
});

test.each([
  ["Über {room}", "Über lobby"],
  ["Über {raum}", "About lobby"],
  ["Über {room", "About lobby"],
])("the translation %s gives %s", (own, shown) => {
  setLocale("de", { "panel.title": own });
  onTestFinished(() => setLocale("en", {}));
  expect(t("panel.title", { room: "lobby" })).toBe(shown);
});

test("what is filled in is never read as a pattern", () => {
  expect(t("panel.title", { room: "{room} {count}" })).toBe("About {room} {count}");
});

test("a name from right to left turns nothing of the words around it", () => {
  const room = "ירושלים 2026!";
  expect(t("panel.title", { room })).toBe(`About \u2068${room}\u2069`);
  expect(t("invite.toRoom", { maker: "יעל", room: "lobby" })).toBe(
    "\u2068יעל\u2069 invited you to #lobby.",
  );
});

test("elements stand where their slots are", () => {
  const said = rich("composer.answering", { author: "ann", excerpt: "<b>" });
  expect(renderToStaticMarkup(said)).toBe("Replying to ann: &lt;b&gt;");
});

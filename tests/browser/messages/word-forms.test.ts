// Word forms and the order of hits, in each language of the page.
import { type Language, TAGS } from "@parley/languages";
import { catalogueOf } from "@parley/languages/read";
import { expect, test } from "vitest";
import { hasNoViolations, TOUCH_PHONE } from "../chromium.ts";
import { optionsFor } from "../language-options.ts";
import { stageForFile } from "../stage.ts";
import { listPanel, searchEntry } from "../steps/search.ts";

const stage = stageForFile();

const WORDS: Record<Language, [typed: string, later: string, marked?: string]> = {
  en: ["invoices", "invoiced"],
  de: ["Vertrag", "Mietverträge"],
  es: ["pagar", "pagamos"],
  fr: ["journal", "journaux"],
  pl: ["faktura", "fakturę"],
  "pt-BR": ["mensagem", "mensagens"],
  ar: ["فاتورة", "الفاتورة"],
  ja: ["食べる", "食べた"],
  "zh-Hans": ["发票", "请把这个月的发票寄来", "发票"],
};

for (const language of TAGS) {
  test(
    `${language}: other forms are marked, and the best hit can come first`,
    optionsFor(language),
    async () => {
      const [typed, later, marked = later] = WORDS[language];
      const isTouch = TAGS.indexOf(language) % 2 === 0;
      const client = await stage.client(`finder-${language.toLowerCase()}`);
      const roomId = await stage.enter(client, "words");
      for (const text of [typed, later]) await client.send(roomId, text);
      const device = { ...(isTouch ? TOUCH_PHONE : {}), locale: language };
      const { page } = await stage.browserOf(client, { device });
      if (isTouch) {
        await searchEntry(page).tap();
        await page.getByRole("combobox").fill(typed);
        await page.getByRole("option", { name: typed }).tap();
      } else {
        await page.keyboard.press("Control+Shift+F");
        await listPanel(page).getByRole("combobox").pressSequentially(typed);
      }
      const hits = listPanel(page).getByRole("option");
      await expect.poll(() => hits.locator("mark").allTextContents()).toEqual([marked, typed]);
      for (const [key, place] of [
        ["search.relevant", 1],
        ["search.newest", 0],
      ] as const) {
        const button = page.getByRole("button", {
          name: catalogueOf(language)[key] ?? key,
          exact: true,
        });
        await (isTouch ? button.tap() : button.press("Enter"));
        await hits.nth(place).filter({ hasText: later }).waitFor();
        expect(await button.getAttribute("aria-pressed")).toBe("true");
      }
      if (language === "de" || language === "ar") await hasNoViolations(page);
    },
  );
}

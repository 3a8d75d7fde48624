// The search field and its results. The manual's text is fetched when the field is first used.
import { type Hit, type Search, searchIn } from "./search.ts";

const EXCERPT_LENGTH = 150;
const BEFORE_MATCH = 40;

let loading: Promise<Search | undefined> | undefined;

/** Undefined after a failure. The next key tries again. */
function load(): Promise<Search | undefined> {
  loading ??= fetch("/help/search.json")
    .then(async (response) => searchIn(await response.json()))
    .catch(() => (loading = undefined));
  return loading;
}

export function setUpSearch(): void {
  const box = document.querySelector<HTMLElement>("[role=search]");
  const [field, results] = [box?.querySelector("input"), box?.querySelector("div")];
  const [status, list] = [results?.querySelector("p"), results?.querySelector("ol")];
  if (!box || !field || !results || !status || !list) return;

  const show = async () => {
    results.hidden = field.value.trim() === "";
    status.textContent ||= "Searching…";
    const search = await load();
    const hits = search?.(field.value) ?? [];
    status.textContent = search ? countOf(hits) : "The search didn't load. Check your connection.";
    list.replaceChildren(...hits.map(itemOf));
    results.scrollTop = 0;
  };
  field.addEventListener("focus", show);
  field.addEventListener("input", show);
  box.addEventListener("keydown", async (event) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.isComposing) return;
    if (step !== undefined) {
      event.preventDefault();
      const stops: Element[] = [field, ...list.querySelectorAll("a")];
      (stops[stops.indexOf(event.target as Element) + step] as HTMLElement | undefined)?.focus();
    } else if (event.key === "Escape") {
      field.focus();
      results.hidden = true;
    } else if (event.key === "Enter" && event.target === field) {
      await show();
      list.querySelector("a")?.click();
    }
  });
  // A result may lead to another place on this same page.
  list.addEventListener("click", () => (results.hidden = true));
  for (const kind of ["pointerdown", "focusin"]) {
    addEventListener(kind, ({ target }) => (results.hidden ||= !box.contains(target as Node)));
  }
  addEventListener("keydown", (event) => {
    const isAsked = event.ctrlKey || event.metaKey ? event.key === "k" : event.key === "/";
    if (!isAsked || event.target === field) return;
    event.preventDefault();
    field.focus();
    field.select();
  });
}

function countOf({ length }: readonly Hit[]): string {
  if (length === 0) return "Nothing found. Try other words.";
  return length === 1 ? "1 result" : `${length} best results`;
}

function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

function itemOf(hit: Hit): HTMLLIElement {
  const title = element("b", hit.heading ? `${hit.page} › ${hit.heading}` : hit.page);
  const link = element("a", title, element("small", ...excerptOf(hit)));
  link.href = hit.url;
  return element("li", link);
}

/** The text around the first match, with the matching words marked. */
function excerptOf({ text, terms }: Hit): readonly (Node | string)[] {
  const words = new RegExp(`(?<![\\p{L}\\p{N}])((?:${terms.join("|")})s?)(?![\\p{L}\\p{N}])`, "iu");
  const start = text.lastIndexOf(" ", text.search(words) - BEFORE_MATCH) + 1;
  const end = start + EXCERPT_LENGTH;
  const excerpt = (start > 0 ? "…" : "") + text.slice(start, end) + (end < text.length ? "…" : "");
  return excerpt.split(words).map((part, at) => (at % 2 === 1 ? element("mark", part) : part));
}

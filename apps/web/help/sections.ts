// Cuts a rendered page at its headings. The search lists these sections.

export interface Section {
  readonly url: string;
  readonly page: string;
  /** Empty for the text under the page's title. */
  readonly heading: string;
  readonly text: string;
}

export interface Heading {
  readonly level: number;
  readonly id: string;
  /** Without tags, but still escaped. */
  readonly html: string;
  /** The HTML from here to the next heading. */
  readonly body: string;
}

const ENTITIES: Readonly<Record<string, string>> = {
  "&amp;": "&",
  "&lt;": "<",
  "&gt;": ">",
  "&quot;": '"',
  "&#x27;": "'",
};

const withoutTags = (html: string) => html.replace(/<[^>]*>/g, "");

export function headingsOf(html: string): readonly Heading[] {
  const all = html.matchAll(/<h(\d) id="([^"]*)">(.*?)<\/h\1>(.*?)(?=<h\d id=|<\/article>|$)/gs);
  return [...all].map(([, level, id = "", inner = "", body = ""]) => ({
    level: Number(level),
    id,
    html: withoutTags(inner),
    body,
  }));
}

export function sectionsOf(url: string, html: string): readonly Section[] {
  const headings = headingsOf(html);
  const page = textOf(headings[0]?.html ?? "");
  return headings.map(({ level, id, html, body }) => ({
    url: level === 1 ? url : `${url}#${id}`,
    page,
    heading: level === 1 ? "" : textOf(html),
    text: textOf(body.replace(/<thead>.*?<\/thead>/gs, "").replace(/<\/td>\s*<td/g, " · <td")),
  }));
}

function textOf(html: string): string {
  return withoutTags(html)
    .replace(/&#?\w+;/g, (entity) => ENTITIES[entity] ?? entity)
    .replace(/\s+/g, " ")
    .trim();
}

// The import of 0.5.0 changed numbers and signs in some of Mattermost's posts: `1) yes`, `3) no`
// became `1. yes`, `2. no`. A repeated import replaces the words of such posts, and of cards
// (`hasAttachments`). Others might get worse, as a later export can lack a channel that they name.

// The pattern's alternatives, in their order, with an example of each:
// - a backslash or a bar: `C:\a\.ssh`, `a | b`
// - underscores: `__init__.py`, `a_{i}`
// - colons that may enclose an emoji's name: `fe80::a:1`, `example.org/:x:/r`
// - spaced or repeated stars: `* * * * *`, `****1234****`
// - a line break in HTML: `<br>`
// - stars within a word, or before an extension: `2*3*4`, `*.txt`
// - a star that begins a pattern: `job */5`
// - columns, parted by a tab or by three spaces
// - a link's definition: `[1]: https://example.org`
// - a title of a link or of code: `[a](https://example.org "title")`, "```js title"
// - at the start of a line, a number, a plus or a comparison: `3) no`, `+ 5`, `>=5`
// - a line that has only a mark: `-`, `#`

/** Signs that may pass for Markdown. The changelog has it too. It takes linear time (P11). */
export const MAYBE_CHANGED: RegExp =
  /[\\|]|__|_\{|::|\/:\w+:|\* \*|\*{4}|<br|[^\s*]\*+[^\s*]|\*\.\w|\s\*[,;/]|\t|\S {3}|\]:|\]\([^\s()]+ |```[^\s`]+ |^[ \t>*-]*(\d+[.)]|\+|>[=\d]|[-*#>] *$)/im;

export function mayHaveChangedIn050(text: string, hasAttachments: boolean): boolean {
  return hasAttachments || MAYBE_CHANGED.test(text);
}

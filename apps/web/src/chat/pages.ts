/** Loads a list from its start, up to `pagesMax` pages. */
export async function loadPages<Page extends { readonly nextPageToken: string }>(
  pagesMax: number,
  ask: (pageToken: string) => Promise<Page>,
): Promise<Page[]> {
  const pages: Page[] = [];
  while (pages.length < pagesMax && pages.at(-1)?.nextPageToken !== "") {
    pages.push(await ask(pages.at(-1)?.nextPageToken ?? ""));
  }
  return pages;
}

// The tables of full-text search in the chat file; what they hold stands in index-table.ts.

export const SEARCH_OBJECTS = [
  {
    // Texts come as ASCII, or as the words that words.ts makes of them. FTS5 merges in proportion
    // to what it flushes, so small pages and a small buffer keep its pauses short.
    name: "search_words",
    sql: `CREATE VIRTUAL TABLE search_words USING fts5(
        body, tags, content = '', columnsize = 0, tokenize = 'ascii'
      );
      INSERT INTO search_words (search_words, rank)
      VALUES ('secure-delete', 1), ('automerge', 8), ('pgsz', 1000), ('hashsize', 400000)`,
  },
  {
    name: "search_changed",
    sql: `CREATE TABLE search_changed (
      id INTEGER PRIMARY KEY,
      body TEXT NOT NULL,
      tags TEXT NOT NULL
    ) STRICT`,
  },
] as const;

/** The index of older programs, which they make anew when they find none. */
export const OLDER_INDEX = "search_index";

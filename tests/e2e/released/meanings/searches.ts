// A search means the messages that it finds in a fixed chat.
import * as fc from "fast-check";
import { isAtLeast, RELEASE_0_5_0 } from "../../../harness/program-before.ts";
import type { Fields } from "../../../harness/stranger.ts";
import { modulesOf } from "../sources.ts";
import { type Input, joined, oneOf, type Reader, repeated } from "./compare.ts";
import { readInBatches, type Team, withTeam } from "./team.ts";
import { readThere, type TimedInput, typedSomewhere } from "./times.ts";

const word = oneOf(
  "deploy|deployed|green|Green|lee|today|on|is|thread|OR|AND|NOT|5|v1.2|e-mail",
  "café|cafe|Müller|Mueller|don't|dont|東京|東京都|привет",
);
const sign = fc.constantFrom(..."-+!~#@*^=<>.,:?/\\|&()'\"“”_");
const dayFilter = joined(
  oneOf("before|after|on|On|during"),
  ":",
  oneOf('2021-03-01|2021-03-02|"2021-03-03"|2021-03-28|2021-02-30|2021-03|today|yesterday'),
);
const filter = fc.oneof(
  joined(oneOf("from:|from:@|From:|to:"), oneOf('ada|bob|bob.lee|Zoë|me|Tom|Bob Green|"Tom Lee"')),
  joined(oneOf("in:|in:#"), oneOf("lobby|Archive|nowhere")),
  joined(oneOf("has:|has:|is:"), oneOf("link|file|mention|reaction|pin|thread|")),
  dayFilter,
);
const term = fc.oneof(
  word,
  word,
  joined(sign, word),
  joined(sign, fc.oneof(word, filter)),
  joined(word, fc.oneof(sign, joined(sign, word))),
  joined(oneOf("d|de|gre|caf"), oneOf("|*")),
  fc.oneof(joined('"', repeated(word, " ", 2), '"'), joined("“", word, " ", word, "”")),
  filter,
  filter,
);

/** 40 messages, so that one page holds all hits. The imported ones have fixed dates. */
async function writeChat({ client, usernames, roomId }: Team): Promise<void> {
  const words = fc.array(
    fc.oneof({ arbitrary: word, weight: 20 }, oneOf("@bob|https://example.org")),
    { minLength: 8, maxLength: 14 },
  );
  const bodies = (await fc.sample(fc.noBias(words), { seed: 1, numRuns: 40 })).map(
    (some, at) => `m${at} ${some.join(" ")}`,
  );
  const ids = [...usernames.keys()];
  const room = { key: "slack:C1", name: "archive", visibility: 1 };
  const { room_id } = await client.chat("ImportRoom", room);
  const members = ids.map((account_id) => ({ account_id, role: 1 }));
  await client.chat("ImportMembers", { room_id, members });
  const messages = bodies.slice(0, 32).map((body, at) => ({
    room_id,
    body,
    key: `1.${at}`,
    thread_key: at % 7 === 6 ? "1.0" : "",
    author_id: ids[at % ids.length],
    sent_at_ms: Date.UTC(2021, 2, 1, 3 * at),
    pinned: at % 5 === 0,
    reactions: at % 3 === 0 ? [{ emoji: "👍", count: 1, account_ids: [ids[0]] }] : [],
  }));
  await client.chat("ImportMessages", { messages });
  for (const [at, body] of bodies.slice(32).entries()) {
    await client.chat("Send", { room_id: roomId, body, client_message_id: `m${at}` });
  }
}

function namesOfHits({ hits }: Fields): string {
  return (hits as { message: { body: string } }[])
    .map(({ message }) => message.body.split(" ")[0])
    .join();
}

interface Search extends Input {
  readonly lenient: boolean;
  readonly no_exclusions?: boolean;
}

/** Word forms and relevance are left out, since any release may improve them. */
export const searches: Reader<Search> = {
  name: "searches",
  cases: 1_200,
  inputs(release) {
    const search = { text: repeated(term, " ", 3), lenient: fc.boolean() };
    if (!isAtLeast(release, RELEASE_0_5_0)) return fc.record(search);
    return fc.record({ ...search, no_exclusions: fc.constantFrom(false, false, true) });
  },
  read: (inputs, release) =>
    withTeam(release, async (team) => {
      await writeChat(team);
      return await readInBatches(inputs, ({ text: query, ...flags }) =>
        team.client.chat("Search", { query, ...flags, page_size: 50 }).then(namesOfHits),
      );
    }),
};

/** The page and the terminal rewrite a search's days before they send it. */
export const localDays: Reader<TimedInput> = {
  name: "days in a search",
  cases: 500,
  inputs: () => typedSomewhere(repeated(fc.oneof(dayFilter, term), " ", 3)),
  read(inputs, release) {
    const { searchLocalDays } = modulesOf(release)("@parley/client");
    const echo = async ({ query }: Fields) => ({ sent: query, hits: [], nextPageToken: "" });
    return readThere(inputs, async (text) => (await searchLocalDays(echo, text)).sent);
  },
};

// The Slack workspace that the company had before. Its exports differ in what they include.
import type { Entry } from "@parley/slack/import";
import type { Company, Person } from "./company.ts";

export const SLACK_BOT = "jira";

const ROOMS = [
  { list: "channels", id: "C1", names: ["boss", "tom", "lea", "kim", "nina", SLACK_BOT] },
  { list: "groups", id: "G1", names: ["kim", "nina", SLACK_BOT] },
  { list: "groups", id: "G2", names: ["nina", "lea", "rob"] },
  { list: "dms", id: "D1", names: ["nina", "rob"] },
  { list: "dms", id: "D2", names: ["kim", SLACK_BOT] },
] as const;

export const slackId = (name: string): string => `U${name.toUpperCase()}`;

export function entryOf(path: string, bytes: Uint8Array): Entry {
  return { path, size: bytes.length, open: async () => ReadableStream.from([bytes]) };
}

export class Workspace {
  /** The account that each person's history went to last. */
  readonly accountIds = new Map<Person, number>();
  /** Those whose account was deactivated or deleted here, when the owner last undid the imports. */
  readonly leavers = new Set<Person>();
  readonly #company: Company;
  readonly #rooms;

  constructor(company: Company) {
    this.#company = company;
    this.#rooms = ROOMS.map(({ list, id, names }) => {
      const people = company.people.filter(({ name }) => names.some((one) => one === name));
      const newMarker = () => company.audiences.newImported(people, list === "channels");
      const members = names.map(slackId);
      const name = list === "dms" ? id : newMarker();
      const message = {
        type: "message",
        user: members[0],
        ts: "1600000000.000100",
        text: newMarker(),
      };
      return { list, fields: { id, name, members }, message };
    });
  }

  /** Slack's standard export has only public channels. */
  export({ isFull }: { isFull: boolean }): Entry[] {
    const rooms = this.#rooms.filter(({ list }) => isFull || list === "channels");
    const users = this.#company.people.map(({ name, work, isContractor }) => ({
      id: slackId(name),
      name,
      is_restricted: isContractor,
      profile: { email: work },
    }));
    const file = (path: string, content: unknown) =>
      entryOf(`${path}.json`, Buffer.from(JSON.stringify(content)));
    return [
      file("users", [...users, { id: slackId(SLACK_BOT), name: SLACK_BOT, is_bot: true }]),
      ...[...Map.groupBy(rooms, ({ list }) => list)].map(([list, some]) =>
        file(
          list,
          some.map(({ fields }) => fields),
        ),
      ),
      ...rooms.map(({ fields, message }) => file(`${fields.name}/2020-09-13`, [message])),
    ];
  }
}

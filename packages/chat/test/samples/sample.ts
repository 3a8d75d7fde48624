// What the tests of all operations must be told about each one. A subject's file holds its samples,
// and `index.ts` does not compile while one is missing.
import type { OPERATIONS, OperationName, RequestOf } from "@parley/protocol";
import type * as fc from "fast-check";
import type { CommandName, CommandOf } from "../../src/framework/operation.ts";
import type { Place, SCOPES } from "../support/permission-fixture.ts";
import type { ByRole, InRoom } from "./permissions.ts";

/** A request in the permission fixture, and what each kind of person gets for it. */
export type Call<Request> = {
  /** For the reference, if the call shows one use of the operation: "who may …". */
  readonly when?: string;
  /** `me` is the caller's username. Left out, the request is empty. */
  readonly request?: (place: Place, me: string) => Partial<Request>;
} & ({ readonly inRoom: InRoom } | { readonly byRole: ByRole });

export interface OperationSample<Request> {
  /** For the tests of permissions, errors and sessions. The reference shows who may call. */
  readonly calls: readonly [Call<Request>, ...Call<Request>[]];
  /** What a bot's token must have. Left out, no bot may call the operation. */
  readonly scope?: "any" | (typeof SCOPES)[number];
}

export type SharedWith =
  /** The members of its room, once it stands in a message or in the room's details. */
  | "room"
  /** The person whom the request's `accountId` names. */
  | "addressee"
  /** The bot that the request names, or the bots of its room. */
  | "app"
  | "admins"
  | "everybody";

interface WriteSample {
  /** Who gets the texts of a request besides its caller. The access stories fail if others do. */
  readonly sharedWith?: SharedWith;
}

export interface CommandSample<Command> {
  /** Random values of its fields, for the random logs. */
  readonly command: { readonly [Field in keyof Command]: fc.Arbitrary<unknown> };
  /** How often those logs have it. The default is 1. */
  readonly weight?: number;
}

type WriteName = {
  [N in OperationName]: (typeof OPERATIONS)[N]["kind"] extends "write" ? N : never;
}[OperationName];

/** `Command.bot` is in the released contract by mistake. It has no rules, and no log has it. */
type Name = Exclude<OperationName | CommandName, "bot">;

/** By the name of an operation or a command. Most writes are both. */
export type Samples = {
  readonly [N in Name]: (N extends OperationName ? OperationSample<RequestOf<N>> : unknown) &
    (N extends WriteName ? WriteSample : unknown) &
    (N extends CommandName ? CommandSample<CommandOf<N>> : unknown);
};

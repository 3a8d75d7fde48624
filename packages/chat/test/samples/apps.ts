import {
  AppManifest,
  Card,
  CardButton,
  CardPart,
  CardPartKind,
  LIMITS,
  messageOf,
  ViewContent,
} from "@parley/protocol";
import * as fc from "fast-check";
import { authorizationUrl } from "../support/oauth-client.ts";
import { SECRET, UNKNOWN } from "../support/permission-fixture.ts";
import { type Situations, withLimitsReached } from "../support/refusals.ts";
import { tokenHash } from "../world.ts";
import {
  accountId,
  botId,
  clientId,
  dueAtMs,
  laterId,
  requestId,
  roomId,
  seq,
  text,
  threadRootSeq,
  token,
} from "./fields.ts";
import {
  ADMINS,
  EVERYBODY,
  everybodyGets,
  ONLY_BOTS,
  OWNER,
  ROOM_ADMINS,
  ROOM_AND_INSTANCE_ADMINS,
  ROOM_READERS,
  ROOM_WRITERS,
} from "./permissions.ts";
import type { Samples } from "./sample.ts";

const MANIFESTS = [
  [],
  ["app_mention", "channel_created", "member_left_channel", "team_join", "channel_left"],
].map((events) => messageOf(AppManifest, { events, hasHome: true }));
const dialect = fc.constantFrom(undefined, undefined, undefined, 2 as const);
const eventNumber = fc.integer({ min: 3_400, max: 4_000 });
/** None, one with a sender, and one that is cut off. */
const card = fc.constantFrom([], [10, 1, 97], [10, 9]).map((bytes) => Uint8Array.from(bytes));

const BUTTONS = messageOf(CardPart, {
  kind: CardPartKind.CARD_PART_KIND_BUTTONS,
  buttons: [messageOf(CardButton, { label: "Go", action: "go" })],
});

const codeHash = fc.constantFrom(600, 601).map(tokenHash);
const newTokens = { familyHash: codeHash, refreshTokenHash: codeHash, accessTokenHash: token };

export const samples = {
  checkAuthorization: {
    calls: [{ byRole: EVERYBODY, request: () => ({ url: authorizationUrl() }) }],
  },
  authorizeAssistant: {
    calls: [{ byRole: EVERYBODY, request: () => ({ url: authorizationUrl(), secret: SECRET }) }],
    command: {
      codeHash,
      clientIdHash: token,
      redirectUriHash: token,
      verifierHash: token,
      resource: text("https://chat.example.org/mcp"),
      name: text("Helper"),
      destination: text("helper.example.org"),
      scopes: fc.constantFrom(undefined, { privateRooms: true, conversations: false, write: true }),
    },
  },
  redeemAuthorizationCode: { command: { codeHash, ...newTokens } },
  rotateRefreshToken: { command: { spentTokenHash: codeHash, ...newTokens } },
  revokeAuthorization: { command: { assistantId: botId, isReuse: fc.boolean() } },
  connectApp: { command: {} },
  acknowledgeAppEvents: {
    command: {
      botId,
      number: fc.oneof(fc.constant(0), eventNumber),
      settled: fc.array(eventNumber, { maxLength: 3 }),
      ignored: fc.array(eventNumber, { maxLength: 1 }),
    },
  },
  listApps: { calls: [{ byRole: EVERYBODY }] },
  useApp: {
    calls: [
      {
        when: "open the Home of an app that has none",
        byRole: everybodyGets("ACTION_NOT_FOUND"),
        request: ({ botId }) => ({ use: 1, botId }),
      },
    ],
    sharedWith: "app",
  },
  adoptBot: {
    calls: [
      {
        when: "adopt a bot whose maker is still here",
        byRole: OWNER,
        request: ({ botId }) => ({ botId }),
      },
    ],
    command: { botId, requestId },
  },
  keepWebhook: {
    calls: [
      {
        when: "keep a token that is no webhook",
        byRole: {
          ...OWNER,
          member: "SESSION_NOT_FOUND",
          admin: "SESSION_NOT_FOUND",
          owner: "SESSION_NOT_FOUND",
        },
        request: ({ botId }) => ({ tokenId: botId + 1 }),
      },
    ],
    command: { tokenId: botId, requestId },
  },
  createBotToken: {
    calls: [
      {
        when: "give a token to a bot that somebody else made",
        byRole: OWNER,
        request: ({ botId }) => ({ botId, kind: 1, secret: SECRET }),
      },
    ],
    command: {
      botId,
      kind: fc.constantFrom(0, 1, 2, 3),
      tokenHash: token,
      scopes: fc.constantFrom([], [1, 2], [9], [20]),
      clientSecretId: fc.oneof({ weight: 4, arbitrary: fc.constant(undefined) }, botId),
      roomId: fc.oneof(fc.constant(0), roomId),
    },
  },
  revokeBotToken: {
    calls: [
      {
        when: "revoke a token, unless it is of a room's webhook",
        byRole: ADMINS,
        request: ({ botId }) => ({ tokenId: botId + 1 }),
      },
    ],
    command: { tokenId: botId, requestId },
  },
  createBot: {
    calls: [{ byRole: ADMINS, request: () => ({ name: "newcomer" }) }],
    command: {
      username: text("bot", "bob"),
      usernameKey: text("bot", "bob"),
      displayName: text("Bot"),
      dialect,
      sealKey: token,
    },
  },
  createWebhook: {
    calls: [{ inRoom: ROOM_ADMINS, request: ({ roomId }) => ({ roomId, secret: "w".repeat(22) }) }],
    command: {
      roomId,
      displayName: text("CI"),
      stem: text("ci"),
      dialect,
      tokenHash: token,
      sealKey: token,
    },
  },
  updateBot: {
    calls: [
      {
        when: "change a bot that is not a room's webhook",
        byRole: ADMINS,
        request: ({ botId }) => ({ botId, displayName: "Robot" }),
      },
    ],
    command: {
      botId,
      displayName: fc.option(text("Robot"), { nil: undefined }),
      commands: fc.constantFrom(undefined, { commands: [{ name: "go", about: "" }] }),
      requestUrl: fc.constantFrom(undefined, "", "https://a.test/"),
      signingSecret: fc.constantFrom("", "a-secret-that-is-long-enough"),
      mattermost: fc.constantFrom(undefined, undefined, undefined, {
        usesGet: false,
        triggerWords: ["*"],
        sendsJson: true,
      }),
      strictOrder: fc.constantFrom(undefined, true, false),
      manifest: fc.constantFrom(undefined, undefined, ...MANIFESTS),
      otherUrls: fc.constantFrom(undefined, undefined, {
        urls: [{ use: "/go", url: "https://b.test/" }],
      }),
    },
  },
  deleteBot: {
    calls: [
      {
        when: "delete a bot that is not a room's webhook",
        byRole: ADMINS,
        request: ({ botId }) => ({ botId }),
      },
    ],
    command: { botId, requestId },
  },
  listBots: {
    calls: [
      {
        when: "list a room's webhooks",
        inRoom: {
          ...ROOM_AND_INSTANCE_ADMINS,
          stranger: "PERMISSION_DENIED",
          blocked: "PERMISSION_DENIED",
          moderator: "PERMISSION_DENIED",
        },
        request: ({ roomId }) => ({ roomId }),
      },
      { when: "list all bots", byRole: ADMINS },
    ],
  },
  listRoomBots: {
    calls: [
      {
        inRoom: { ...ROOM_READERS, guest: "PERMISSION_DENIED" },
        request: ({ roomId }) => ({ roomId }),
      },
    ],
  },
  authorizeApp: {
    calls: [
      {
        when: "install an app that has no redirect URL",
        byRole: { ...OWNER, owner: "BAD_REDIRECT" },
        request: ({ botId }) => ({ botId }),
      },
    ],
  },
  listCommands: { calls: [{ byRole: EVERYBODY, request: ({ roomId }) => ({ roomId }) }] },
  runCommand: {
    calls: [
      {
        inRoom: {
          ...ROOM_WRITERS,
          stranger: "ROOM_NOT_FOUND",
          banned: "ROOM_NOT_FOUND",
          member: { public: "APP_UNAVAILABLE", private: "ACTION_NOT_FOUND" },
          admin: { public: "APP_UNAVAILABLE", private: "ACTION_NOT_FOUND" },
          owner: { public: "APP_UNAVAILABLE", private: "ACTION_NOT_FOUND" },
          blocked: "ACTION_NOT_FOUND",
          guest: { public: "APP_UNAVAILABLE", private: "ACTION_NOT_FOUND" },
          moderator: "ROOM_NOT_FOUND",
        },
        request: ({ roomId }) => ({ roomId, name: "go" }),
      },
    ],
    sharedWith: "app",
  },
  click: {
    calls: [
      {
        inRoom: {
          ...ROOM_WRITERS,
          stranger: "ROOM_NOT_FOUND",
          banned: "ROOM_NOT_FOUND",
          member: "ACTION_NOT_FOUND",
          admin: "ACTION_NOT_FOUND",
          owner: "ACTION_NOT_FOUND",
          blocked: "ACTION_NOT_FOUND",
          guest: "ACTION_NOT_FOUND",
          moderator: "ROOM_NOT_FOUND",
        },
        request: ({ roomId }) => ({ roomId, seq: 2, action: "go" }),
      },
    ],
    sharedWith: "app",
  },
  post: {
    calls: [
      {
        byRole: ONLY_BOTS,
        request: ({ roomId }) => ({ roomId, body: "hi", clientMessageId: "hi" }),
      },
    ],
    scope: "write",
    command: {
      roomId,
      body: text("beep"),
      card,
      clientMessageId: clientId,
      threadRootSeq,
      clientFileIds: fc.constant([]),
      mentionIds: fc.array(accountId, { maxLength: 2 }),
      mentionsRoom: fc.boolean(),
      source: text("", "{}"),
    },
    sharedWith: "room",
  },
  schedulePost: {
    calls: [{ byRole: ONLY_BOTS, request: ({ roomId }) => ({ roomId, body: "hi", dueAtMs: 1 }) }],
    scope: "write",
    command: {
      dueAtMs,
      roomId,
      body: text("beep"),
      card,
      threadRootSeq,
      source: text("", "{}"),
      mentionIds: fc.array(accountId, { maxLength: 2 }),
      mentionsRoom: fc.boolean(),
    },
    sharedWith: "room",
  },
  updatePost: {
    calls: [{ byRole: ONLY_BOTS, request: ({ roomId }) => ({ roomId, seq: 2, body: "hi" }) }],
    scope: "write",
    command: {
      roomId,
      seq,
      body: text("boop"),
      card,
      source: text("", "{}"),
      version: fc.constantFrom(undefined, 0, 1),
    },
    sharedWith: "room",
  },
  postEphemeral: {
    calls: [{ byRole: ONLY_BOTS, request: ({ roomId }) => ({ roomId, accountId: 2, body: "hi" }) }],
    scope: "write",
    sharedWith: "addressee",
  },
  showView: {
    calls: [{ byRole: ONLY_BOTS, request: () => ({ step: 4, accountId: 2 }) }],
    scope: "write",
    command: {
      step: fc.constantFrom(0, 1, 1, 2, 3, 4),
      accountId,
      viewId: laterId,
      version: fc.nat(1),
      triggerRevision: fc.constantFrom(0, 1_000_000),
      externalId: text("", "a"),
      viewExternalId: text("", "a"),
      source: text("{}"),
      content: fc.constant(new Uint8Array()),
    },
    sharedWith: "addressee",
  },
  closeView: { command: { viewId: laterId, all: fc.boolean() } },
} satisfies Partial<Samples>;

export const situations: Situations = {
  async "an app shows views, and is away"({ smallWorld }) {
    const { world, roomId, asRoot, asAnn, root, ann, by, tries } = await smallWorld();
    const botId = (await asRoot("createBot", { name: "robot" })).account?.id ?? 0;
    await asRoot("createBotToken", { botId, kind: 1, secret: SECRET });
    const shortcuts = [
      { id: "go", name: "Go", about: "", ofMessages: false },
      { id: "quote", name: "Quote", about: "", ofMessages: true },
    ];
    await asRoot("updateBot", { botId, manifest: messageOf(AppManifest, { shortcuts }) });
    const [asBot, bot] = [by({ token: `xoxb-${SECRET}` }), tries({ token: `xoxb-${SECRET}` })];
    await root("authorizeApp", { botId });
    await root("authorizeApp", { botId: UNKNOWN });
    await bot("authorizeApp", { botId });
    const shortcut = { use: 2 as const, botId, shortcutId: "go" };
    await root("useApp", shortcut);
    for (const joiner of [asBot, asAnn]) await joiner("joinRoom", { roomId });
    await asRoot("muteMember", { roomId, username: "ann", muted: true });
    await ann("useApp", { ...shortcut, shortcutId: "quote", roomId, seq: 1 });
    let trigger = "";
    const { bots } = world.service;
    bots.link(bots.answering(botId), 1, {
      interaction: async (interaction) => {
        ({ trigger } = interaction);
        return { staysOpen: true };
      },
      event: async () => {},
      probe: async () => {},
      end() {},
    });
    await asRoot("useApp", shortcut);
    const content = messageOf(ViewContent, { submit: "Send" });
    const viewId = (await asBot("showView", { step: 1, trigger, content })).place?.id ?? 0;
    await bot("showView", { step: 1, trigger });
    await bot("showView", { step: 3, viewId, version: 1 });
    await bot("showView", { step: 3, viewId: UNKNOWN });
    await bot("showView", { step: 4, accountId: UNKNOWN });
    await root("useApp", { use: 5, viewId: UNKNOWN });
    await root("useApp", { use: 3, viewId });
    for (let top = viewId, count = 0; count < LIMITS.modalsMax; count += 1) {
      await asRoot("useApp", { use: 5, viewId: top });
      const push = { step: 2 as const, trigger, content };
      if (count === LIMITS.modalsMax - 1) await bot("showView", push);
      else top = (await asBot("showView", push)).place?.id ?? 0;
    }
  },
  async "a bot is kept out, muted or blocked, or has all the tokens it may"({ smallWorld }) {
    const { world, roomId, asRoot, asAnn, root, by, tries } = await smallWorld();
    const botId = (await asRoot("createBot", { name: "robot" })).account?.id ?? 0;
    await asRoot("createBotToken", { botId, kind: 1, secret: SECRET });
    await root("createBotToken", { botId, kind: 3, secret: SECRET, roomId });
    const [asBot, bot] = [by({ token: `xoxb-${SECRET}` }), tries({ token: `xoxb-${SECRET}` })];
    const annId = (await asAnn("getAccount", {})).account?.id ?? 0;
    const postIn = async (id: number, more = {}) => {
      const post = { roomId: id, body: "a", clientMessageId: `${world.log.lastIndex}`, ...more };
      await bot("post", post);
      await bot("schedulePost", { dueAtMs: Math.floor(world.clock.wallMs()) + 1e9, ...post });
      await bot("updatePost", { seq: 1, ...post });
      await bot("postEphemeral", { accountId: annId, ...post });
    };
    await postIn(UNKNOWN);
    await postIn(roomId);
    await asBot("joinRoom", { roomId });
    await postIn(roomId, { threadRootSeq: UNKNOWN, seq: UNKNOWN });
    await postIn(roomId, { clientFileIds: ["unknown"] });
    const own = await asBot("post", { roomId, body: "own", clientMessageId: "own" });
    await bot("updatePost", { roomId, seq: own.message?.seq ?? 0, body: "b", version: 1 });
    const card = messageOf(Card, { sections: [{ framed: false, colour: "", parts: [BUTTONS] }] });
    const soon = { roomId, body: "a", dueAtMs: Math.floor(world.clock.wallMs()) + 1e9 };
    await withLimitsReached(() => bot("schedulePost", soon));
    const { message } = await asBot("post", { roomId, card, clientMessageId: "card" });
    await root("click", { roomId, seq: message?.seq ?? 0, action: "go" });
    await asRoot("muteMember", { roomId, username: "robot", muted: true });
    await postIn(roomId);
    await asRoot("removeMember", { roomId, username: "robot", ban: true });
    await postIn(roomId);
    const directId = (await asBot("openDirect", { username: "ann" })).room?.id ?? 0;
    await postIn(directId);
    await asAnn("block", { username: "robot", blocked: true });
    await postIn(directId);
    await asAnn("deleteAccount", { password: "ann-password" });
    await postIn(directId);
    for (let n = 0; n < LIMITS.botTokensMax; n += 1) {
      await root("createBotToken", { botId, kind: 1, secret: SECRET + n });
    }
    await withLimitsReached(() => root("createBot", { name: "another" }));
    // A webhook's name ends with its id.
    await world.register(`ci-${world.log.lastIndex + 2}`);
    await root("createWebhook", { roomId, name: "CI", secret: SECRET });
  },
  async "a person consents while assistants are off, or with too many"({ smallWorld }) {
    const { asRoot, root } = await smallWorld();
    const consent = { url: authorizationUrl(), secret: SECRET };
    await root("checkAuthorization", consent);
    await root("authorizeAssistant", consent);
    await asRoot("setAssistantsAllowed", { allowed: true });
    await withLimitsReached(() => root("authorizeAssistant", consent));
  },
  async "the owner has too many bots to adopt another"({ smallWorld }) {
    const { asRoot, asAnn, root } = await smallWorld();
    await asRoot("setAccountRole", { username: "ann", role: 3 });
    const botId = (await asAnn("createBot", { name: "robot" })).account?.id ?? 0;
    await withLimitsReached(() => root("adoptBot", { botId }));
  },
};

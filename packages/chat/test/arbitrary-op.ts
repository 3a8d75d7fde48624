// Random operations. Ids and names come from small pools, so most hit something. Some are absurd.
import { AppManifest, ImportedMessage, LIMITS, messageOf, SendCommand } from "@parley/protocol";
import fc from "fast-check";
import type { Op } from "../src/operation.ts";
import { STATE_VERSION } from "../src/state-version.ts";
import { SUBSCRIPTION } from "./stories.ts";
import { HOUR_MS, START_MS, TTL_MS, tokenHash } from "./world.ts";

/** Ids are log indices, so small numbers name what the log has made. */
export const someId = fc.oneof(
  { weight: 20, arbitrary: fc.integer({ min: 1, max: 14 }) },
  { weight: 1, arbitrary: fc.constantFrom(0, 999, 2 ** 32, Number.MAX_SAFE_INTEGER) },
);
/** Mostly the prologue's people, and its bot. */
export const accountId = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom(1, 2, 3, 4, 1, 2, 3, 4, 34) },
  someId,
);
const roomId = fc.oneof({ weight: 8, arbitrary: fc.integer({ min: 5, max: 9 }) }, someId);
const seq = fc.oneof({ weight: 8, arbitrary: fc.integer({ min: 0, max: 6 }) }, someId);
/** Often a thread of the first messages, which the prologue sent. */
const threadRootSeq = fc.oneof(
  { weight: 5, arbitrary: fc.constant(0) },
  { weight: 5, arbitrary: fc.constantFrom(1, 2) },
  seq,
);
const absurdText = fc.constantFrom(
  "",
  "\0",
  "__proto__",
  "a".repeat(20_000),
  "\ud800",
  "\u202e",
  "‮x",
);
export const text = (...usual: string[]) =>
  fc.oneof(
    { weight: 12, arbitrary: fc.constantFrom(...usual) },
    { weight: 1, arbitrary: absurdText },
  );
const token = fc.integer({ min: 0, max: 20 }).map(tokenHash);
const inviteSecret = fc.integer({ min: 500, max: 501 }).map(tokenHash);
const maybeInvite = fc.oneof(
  { weight: 3, arbitrary: fc.constant(new Uint8Array(0)) },
  { weight: 2, arbitrary: inviteSecret },
);
const clientId = text("m1", "m2", "m3", "m4", "m5", "constructor");
const zeros = (...sizes: number[]) => fc.constantFrom(...sizes.map((size) => new Uint8Array(size)));
const clientFileId = text("f1", "f2", "f3", "f4");
const dueAtMs = fc.constantFrom(START_MS, START_MS + 500, START_MS + HOUR_MS, 0);
/** Mostly what the prologue has left for later. */
const laterId = fc.oneof({ weight: 6, arbitrary: fc.integer({ min: 31, max: 33 }) }, someId);

/** Mostly what the prologue has made last: a bot, its token and a message with a link. */
const MANIFESTS = [[], ["app_mention", "channel_created", "member_left_channel", "team_join"]].map(
  (events) => messageOf(AppManifest, { events, hasHome: true }),
);
const eventNumber = fc.integer({ min: 3_400, max: 4_000 });
const botId = fc.oneof({ weight: 6, arbitrary: fc.integer({ min: 34, max: 40 }) }, someId);
/** None, one with a sender, and one that is cut off. */
const card = fc.constantFrom([], [10, 1, 97], [10, 9]).map((bytes) => Uint8Array.from(bytes));

export const op: fc.Arbitrary<Op> = fc.oneof(
  {
    weight: 2,
    arbitrary: fc.record({
      $case: fc.constant("register" as const),
      value: fc.record({
        username: text("anna", "bob", "carol", "dave", "__proto__", "cop", "\u0441\u043e\u0440"),
        usernameKey: text("anna", "bob", "carol", "dave", "__proto__", "cop", "\u0441\u043e\u0440"),
        displayName: text("Anna", "Bob"),
        passwordHash: text("phc"),
        tokenHash: token,
        tokenTtlMs: fc.constantFrom(TTL_MS, 1, 0, Number.MAX_SAFE_INTEGER),
        device: text("terminal", ""),
        notOwner: fc.boolean(),
        inviteOnlyByDefault: fc.oneof({ weight: 4, arbitrary: fc.constant(false) }, fc.boolean()),
        inviteHash: maybeInvite,
      }),
    }),
  },
  { weight: 2, arbitrary: op1("setRegistration", { mode: fc.constantFrom(0, 1, 2, 3) }) },
  op1("setAccountFileQuota", { bytes: fc.constantFrom(2 ** 23, 0) }),
  op1("beginUpload", {
    clientFileId,
    name: text("b.txt", "c"),
    size: fc.constantFrom(4, 0, 2 ** 30),
    folder: text("", "a"),
  }),
  op1("uploadPiece", {
    fileId: fc.nat(40),
    offset: fc.constantFrom(0, 4),
    size: fc.constant(4),
    data: zeros(4, 0),
    pieceSha256: zeros(0, 32),
    hashBefore: zeros(0),
    hashAfter: zeros(32),
    preview: zeros(0),
  }),
  op1("cancelUpload", { clientFileId }),
  op1("moveFile", {
    fileId: fc.nat(40),
    folder: text("a", "b"),
    copied: fc.boolean(),
    pieceSha256s: fc.array(zeros(32), { maxLength: 1 }),
  }),
  op1("sweepFiles", { abandonedIds: fc.array(fc.nat(40)), removedIds: fc.array(fc.nat(40)) }),
  op1("setFileQuota", { bytes: fc.constantFrom(2 ** 23, 2 ** 50, 2 ** 23 - 1, 0) }),
  {
    weight: 2,
    arbitrary: fc.record({
      $case: fc.constant("createSession" as const),
      value: fc.record({
        tokenHash: token,
        tokenTtlMs: fc.constantFrom(TTL_MS, HOUR_MS),
        device: text("terminal"),
        credentialsRevision: accountId,
        isAbsolute: fc.boolean(),
      }),
    }),
  },
  op1("renewSessions", {
    sessionIds: fc.array(accountId, { maxLength: 3 }),
    idleMs: fc.constantFrom(TTL_MS, HOUR_MS, 0),
    lifeMsMax: fc.constantFrom(TTL_MS + HOUR_MS, 2 * TTL_MS, Number.MAX_SAFE_INTEGER),
  }),
  op1("endSession", { sessionId: someId }),
  op1("setPassword", {
    passwordHash: text("phc2"),
    keepSessionId: someId,
    credentialsRevision: fc.oneof(accountId, fc.constant(0)),
    targetAccountId: fc.oneof(accountId, fc.constant(0)),
  }),
  op1("createPasswordLink", {
    accountId,
    secretHash: inviteSecret,
    ttlMs: fc.constantFrom(0, 1, HOUR_MS, Number.MAX_SAFE_INTEGER),
  }),
  op1("usePasswordLink", { secretHash: inviteSecret, passwordHash: text("phc3") }),
  op1("createAccount", {
    username: text("bob", "erin"),
    usernameKey: text("bob", "erin"),
    displayName: text("Erin"),
    secretHash: fc.oneof(inviteSecret, token),
    ttlMs: fc.constantFrom(1, HOUR_MS, Number.MAX_SAFE_INTEGER),
    renewLink: fc.boolean(),
  }),
  op1("setAccountActive", { accountId, active: fc.boolean() }),
  op1("transferOwnership", { accountId }),
  op1("deleteAccount", { credentialsRevision: accountId }),
  op1("updateProfile", { displayName: text("A", "B") }),
  op1("createRoom", {
    name: text("One", "Two"),
    nameKey: text("one", "room 0", "room 1"),
    visibility: fc.constantFrom(0, 1, 2, 3, 7 as never),
    topic: text("", "talk"),
  }),
  op1("updateRoom", {
    roomId,
    name: text("Three", "One"),
    nameKey: text("three", "one"),
    topic: text("", "more"),
    visibility: fc.constantFrom(0, 1, 2, 3),
    history: fc.constantFrom(0, 1, 2, 3 as never),
    clearTopic: fc.boolean(),
  }),
  op1("deleteRoom", { roomId }),
  { weight: 3, arbitrary: op1("joinRoom", { roomId, inviteHash: maybeInvite }) },
  {
    weight: 4,
    arbitrary: op1("createInvite", {
      roomId: fc.oneof({ weight: 6, arbitrary: roomId }, fc.constant(0)),
      secretHash: fc.oneof({ weight: 9, arbitrary: inviteSecret }, fc.constant(new Uint8Array(31))),
      ttlMs: fc.constantFrom(0, 500, HOUR_MS, Number.MAX_SAFE_INTEGER),
      usesMax: fc.constantFrom(0, 1, 2, 100_001),
      guest: fc.constantFrom(undefined, undefined, true),
    }),
  },
  op1("revokeInvite", { inviteId: someId }),
  op1("leaveRoom", { roomId }),
  { weight: 2, arbitrary: op1("inviteMember", { roomId, accountId }) },
  { weight: 2, arbitrary: op1("removeMember", { roomId, accountId, ban: fc.boolean() }) },
  op1("setRole", { roomId, accountId, role: fc.constantFrom(0, 1, 2, 3, -1) }),
  op1("openDirect", { accountId }),
  op1("openGroup", {
    accountIds: fc.oneof(fc.subarray([1, 2, 3, 4], { minLength: 3 }), fc.array(accountId)),
  }),
  op1("setAvatar", {
    data: fc.uint8Array({ maxLength: 2 }),
    accountId: fc.oneof(fc.constant(0), accountId),
    mediaType: text("image/png"),
  }),
  op1("setProfileDetails", {
    jobTitle: fc.constantFrom(undefined, "", "Cook"),
    timeZone: fc.constantFrom(undefined, "Europe/Oslo", "no zone"),
    timeHidden: fc.constantFrom(undefined, true, false),
    language: fc.constantFrom(undefined, undefined, "", "pt-BR", "../en"),
    requestId: fc.constant(""),
  }),
  op1("setStatus", {
    emoji: text("", "🌴"),
    text: text("", "away"),
    durationMs: fc.constantFrom(0, 1, HOUR_MS, Number.MAX_SAFE_INTEGER),
    requestId: fc.constant(""),
  }),
  op1("saveMessage", { roomId, seq, saved: fc.boolean(), requestId: fc.constant("") }),
  op1("closeConversation", { roomId, seq, requestId: fc.constant("") }),
  op1("updateSidebar", {
    quietHidden: fc.option(fc.boolean(), { nil: undefined }),
    roomsFolded: fc.option(fc.boolean(), { nil: undefined }),
    requestId: fc.constant(""),
  }),
  op1("setAway", { away: fc.boolean(), requestId: fc.constant("") }),
  op1("saveSection", {
    sectionId: fc.oneof(fc.constant(0), fc.nat(60)),
    name: fc.constantFrom(undefined, "", "Work"),
    folded: fc.constantFrom(undefined, true),
    position: fc.constantFrom(undefined, 0, 99),
    addRoomIds: fc.array(roomId, { maxLength: 2 }),
    removeRoomIds: fc.array(roomId, { maxLength: 1 }),
    requestId: fc.constant(""),
  }),
  op1("deleteSection", { sectionId: fc.nat(60), requestId: fc.constant("") }),
  op1("saveDraft", {
    roomId,
    threadRootSeq: fc.nat(2),
    text: text("", "half a", "\0"),
    replyToSeq: fc.nat(2),
    deviceId: text("desk", "phone"),
    baseRevision: fc.oneof(fc.constant(0), fc.nat(60)),
    requestId: fc.constant(""),
  }),
  op1("setPush", { sessionId: accountId, subscription: fc.constantFrom(undefined, SUBSCRIPTION) }),
  op1("recordPushes", {
    results: fc.array(
      fc.record({
        sessionId: accountId,
        messageId: fc.nat(200),
        failed: fc.boolean(),
        gone: fc.boolean(),
        isNotice: fc.boolean(),
      }),
      { maxLength: 3 },
    ),
  }),
  op1("advanceJobCursor", {
    job: text("mail", "hooks"),
    revision: someId,
    lanes: fc.array(fc.record({ lane: accountId, revision: someId }), { maxLength: 3 }),
  }),
  op1("putClusterRecord", {
    key: fc.integer({ min: 0, max: 2 }),
    expectedRevision: fc.oneof(fc.constant(0), someId),
    value: text("", "{}"),
  }),
  op1("beginEpoch", {
    afterRevision: someId,
    clusterId: text("", "old"),
    backTo: text("2027-01-31T09:00:00.000Z"),
    recovered: fc.boolean(),
    trial: fc.boolean(),
    // After it, hardly any command of the log has a sign-in.
    endSignIns: fc.nat(9).map((tenth) => tenth === 5),
    revokeTokens: fc.boolean(),
    dropOverdue: fc.boolean(),
  }),
  op1("addReminder", { dueAtMs, text: text("", "Call"), roomId, seq, requestId: fc.constant("") }),
  op1("scheduleMessage", {
    dueAtMs,
    send: fc
      .record({ roomId, body: text("soon"), threadRootSeq, clientMessageId: clientId })
      .map((fields) => messageOf(SendCommand, fields)),
  }),
  op1("rescheduleLater", { id: laterId, dueAtMs, requestId: fc.constant("") }),
  op1("editScheduled", {
    id: laterId,
    body: text("", "sooner"),
    mentionIds: fc.array(accountId, { maxLength: 2 }),
    mentionsRoom: fc.boolean(),
  }),
  op1("sendScheduled", { id: laterId, requestId: fc.constant("") }),
  op1("removeLater", { id: laterId, requestId: fc.constant("") }),
  { weight: 3, arbitrary: op1("fireLater", { id: laterId }) },
  op1("markActivityRead", { noticeIds: fc.array(fc.nat(80), { maxLength: 51, size: "max" }) }),
  op1("markSeen", {
    roomId,
    seqs: fc.array(fc.nat(12), { maxLength: 4 }),
    seen: fc.boolean(),
    requestId: fc.constant(""),
  }),
  op1("block", { accountId, blocked: fc.boolean() }),
  {
    weight: 8,
    arbitrary: op1("send", {
      roomId,
      body: text("hello", "how are you?", "x".repeat(300)),
      clientMessageId: clientId,
      replyToSeq: fc.oneof({ weight: 3, arbitrary: fc.constant(0) }, seq),
      afterClientMessageId: fc.oneof({ weight: 3, arbitrary: fc.constant("") }, clientId),
      mentionIds: fc.oneof(
        { weight: 3, arbitrary: fc.constant([]) },
        { weight: 3, arbitrary: fc.array(accountId, { maxLength: 4 }) },
        { weight: 1, arbitrary: fc.constant(Array(51).fill(1)) },
      ),
      mentionsRoom: fc.oneof({ weight: 4, arbitrary: fc.constant(false) }, fc.boolean()),
      threadRootSeq,
      clientFileIds: fc.oneof(
        { weight: 4, arbitrary: fc.constant([]) },
        { weight: 1, arbitrary: fc.uniqueArray(clientFileId, { maxLength: 3 }) },
        { weight: 1, arbitrary: fc.constant(["f1", "f1"]) },
      ),
    }),
  },
  {
    weight: 5,
    arbitrary: op1("upload", {
      clientFileId,
      name: text("a picture.png", "b.txt"),
      size: fc.oneof(fc.constant(4), fc.constantFrom(8, 0, LIMITS.fileBytesMax + 1)),
      sha256: fc.oneof(
        fc.constant(new Uint8Array(32)),
        fc.constantFrom(new Uint8Array(32).fill(1), new Uint8Array(3)),
      ),
      offset: fc.oneof(fc.constant(0), fc.constantFrom(4, 8, 3)),
      data: fc.oneof(
        fc.uint8Array({ minLength: 4, maxLength: 4 }),
        fc.uint8Array({ minLength: 0, maxLength: 8 }),
      ),
      preview: fc.uint8Array({ minLength: 0, maxLength: 2 }),
    }),
  },
  {
    weight: 3,
    arbitrary: op1("delete", {
      roomId,
      seqs: fc.oneof(
        seq.map((one) => [one]),
        fc.array(seq, { maxLength: 4 }),
      ),
    }),
  },
  {
    weight: 3,
    arbitrary: op1("edit", {
      roomId,
      seq,
      body: text("hello again", "better"),
      expectedVersion: fc.oneof({ weight: 6, arbitrary: fc.constantFrom(0, 1) }, fc.nat()),
      removedFileIds: fc.oneof({ weight: 3, arbitrary: fc.constant([]) }, fc.tuple(someId)),
      allowEmptyBody: fc.constantFrom(false, false, false, true),
    }),
  },
  {
    weight: 4,
    arbitrary: op1("react", { roomId, seq, emoji: text("+1", "\u2764\ufe0f"), add: fc.boolean() }),
  },
  { weight: 3, arbitrary: op1("pin", { roomId, seq, pinned: fc.boolean() }) },
  op1("setPinning", { roomId, membersPin: fc.boolean(), requestId: fc.constant("") }),
  { weight: 2, arbitrary: op1("markThreadUnread", { roomId, seq }) },
  { weight: 2, arbitrary: op1("followThread", { roomId, seq, follow: fc.boolean() }) },
  {
    weight: 2,
    arbitrary: op1("setRoomPreference", {
      roomId,
      starred: fc.option(fc.boolean(), { nil: undefined }),
      muted: fc.option(fc.boolean(), { nil: undefined }),
      markedSeq: fc.option(seq, { nil: undefined }),
    }),
  },
  {
    weight: 6,
    arbitrary: op1("muteMember", {
      roomId,
      accountId,
      muted: fc.oneof(fc.constant(true), fc.boolean()),
      durationMs: fc.constantFrom(0, 1, 60_000),
    }),
  },
  op1("setNotifications", {
    level: fc.constantFrom(undefined, 0, 1, 4, 5),
    keywords: fc.array(text("hello", "outage"), { maxLength: 2 }),
    clearKeywords: fc.boolean(),
    quietHours: fc.constantFrom(
      undefined,
      { startMinute: 1_320, endMinute: 420, timeZone: "Europe/Berlin" },
      { startMinute: 0, endMinute: 1_440, timeZone: "" },
    ),
    clearQuietHours: fc.boolean(),
    quietDays: fc.constantFrom(
      undefined,
      { days: [6, 7], timeZone: "Europe/Berlin" },
      { days: [], timeZone: "" },
      { days: [7, 6], timeZone: "Europe/Berlin" },
    ),
    pausedUntilMs: fc.constantFrom(undefined, 0, Number.MAX_SAFE_INTEGER),
    requestId: fc.constant(""),
  }),
  {
    weight: 2,
    arbitrary: op1("setRoomNotifications", {
      roomId,
      level: fc.constantFrom(0, 1, 2, 3, 4, 5),
      requestId: fc.constant(""),
    }),
  },
  op1("createBot", {
    username: text("bot", "bob"),
    usernameKey: text("bot", "bob"),
    displayName: text("Bot"),
    sealKey: token,
  }),
  op1("createWebhook", {
    roomId,
    displayName: text("CI"),
    stem: text("ci"),
    tokenHash: token,
    sealKey: token,
  }),
  op1("createBotToken", {
    botId,
    kind: fc.constantFrom(0, 1, 2, 3),
    tokenHash: token,
    scopes: fc.constantFrom([], [1, 2], [9], [20]),
    roomId: fc.oneof(fc.constant(0), roomId),
  }),
  op1("revokeBotToken", { tokenId: botId, requestId: fc.constant("") }),
  op1("updateBot", {
    botId,
    displayName: fc.option(text("Robot"), { nil: undefined }),
    commands: fc.constantFrom(undefined, { commands: [{ name: "go", about: "" }] }),
    requestUrl: fc.constantFrom(undefined, "", "https://a.test/"),
    signingSecret: fc.constantFrom("", "s".repeat(22)),
    strictOrder: fc.constantFrom(undefined, true, false),
    manifest: fc.constantFrom(undefined, undefined, ...MANIFESTS),
    otherUrls: fc.constantFrom(undefined, undefined, {
      urls: [{ use: "/go", url: "https://b.test/" }],
    }),
  }),
  op1("deleteBot", { botId, requestId: fc.constant("") }),
  op1("adoptBot", { botId, requestId: fc.constant("") }),
  op1("keepWebhook", { tokenId: botId, requestId: fc.constant("") }),
  op1("connectApp", {}),
  op1("acknowledgeAppEvents", {
    botId,
    number: fc.oneof(fc.constant(0), eventNumber),
    settled: fc.array(eventNumber, { maxLength: 3 }),
    ignored: fc.array(eventNumber, { maxLength: 1 }),
  }),
  op1("post", {
    roomId,
    body: text("beep"),
    card,
    clientMessageId: clientId,
    threadRootSeq,
    clientFileIds: fc.constant([]),
    mentionIds: fc.array(accountId, { maxLength: 2 }),
    mentionsRoom: fc.boolean(),
    source: text("", "{}"),
  }),
  op1("schedulePost", {
    ...{ dueAtMs, roomId, body: text("beep"), card, threadRootSeq, source: text("", "{}") },
    ...{ mentionIds: fc.array(accountId, { maxLength: 2 }), mentionsRoom: fc.boolean() },
  }),
  op1("showView", {
    ...{ step: fc.constantFrom(0, 1, 1, 2, 3, 4), accountId, viewId: laterId, version: fc.nat(1) },
    triggerRevision: fc.constantFrom(0, 1_000_000),
    ...{ externalId: text("", "a"), viewExternalId: text("", "a"), source: text("{}") },
    content: fc.constant(new Uint8Array()),
  }),
  op1("closeView", { viewId: laterId, all: fc.boolean() }),
  op1("updatePost", {
    roomId,
    seq,
    body: text("boop"),
    card,
    source: text("", "{}"),
    version: fc.constantFrom(undefined, 0, 1),
  }),
  op1("setLinkPreviews", { enabled: fc.boolean(), requestId: fc.constant("") }),
  op1("removeLinkPreviews", { roomId, seq, requestId: fc.constant("") }),
  op1("addLinkPicture", {
    messageId: botId,
    size: fc.constantFrom(1, 2),
    sha256: inviteSecret,
    offset: fc.nat(1),
    data: fc.constant(new Uint8Array(1)),
  }),
  op1("addLinkPreview", {
    messageId: botId,
    url: text("https://a.test/"),
    title: text("A"),
    description: text("", "B"),
    sha256: maybeInvite,
  }),
  { weight: 14, arbitrary: fc.oneof(...companyOps(), ...movingOps()) },
  op1("setReadReceipts", { shown: fc.boolean() }),
  op1("raiseStateVersion", {
    stateVersion: fc.oneof(fc.constant(STATE_VERSION), fc.constantFrom(0, 1, 19)),
  }),
  { weight: 3, arbitrary: op1("markRead", { roomId, seq, threadRootSeq }) },
);

function companyOps(): fc.Arbitrary<Op>[] {
  const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 });
  const [flag, choice, requestId] = [fc.boolean(), maybe(fc.boolean()), fc.constant("")];
  const [name, email] = [text("anna", "crew", "eve"), text("a@x.org", "b@x.org", "")];
  const [word, people] = [text("one", "two"), fc.array(accountId, { maxLength: 3 })];
  /** None, or what the log has made since the prologue. */
  const madeId = fc.oneof(fc.constant(0), fc.integer({ min: 38, max: 50 }));
  const identity = fc.record({ issuer: text("https://id.test"), subject: word, objectId: word });
  const signIn = { tokenHash: token, tokenTtlMs: fc.constant(TTL_MS), device: text("") };
  const names = { username: name, usernameKey: name };
  const group = { groupId: madeId, name, nameKey: name, add: people, remove: people };
  const code = text("222222222222");
  return [
    op1("setAccountRole", { accountId, role: fc.constantFrom(1, 2, 3, 3, 4) }),
    op1("renameAccount", { accountId, ...names, displayName: text("", "Eve") }),
    op1("removeAccount", { accountId }),
    op1("resetAccess", { accountId, secondFactor: flag, provider: flag }),
    op1("makeOwner", { accountId, secretHash: token, operator: text("(ops)") }),
    op1("recordAct", { action: word, actorId: accountId, actor: word, accountId, detail: word }),
    op1("updateTeam", {
      name: maybe(word),
      passwordsOff: choice,
      factorRule: maybe(fc.nat(4)),
      language: fc.constantFrom(undefined, undefined, "de"),
      requestId,
    }),
    op1("setRetention", {
      roomId: fc.oneof(fc.constant(0), roomId),
      keepMs: maybe(fc.constantFrom(0, 5_000)),
      hold: choice,
      requestId,
    }),
    op1("expireMessages", { roomId }),
    op1("sweep", {}),
    op1("addEmoji", { name: text("ship", "!"), data: token, mediaType: text("image/png") }),
    op1("removeEmoji", { name: text("ship"), requestId }),
    op1("setRoomRules", {
      roomId,
      archived: choice,
      announcements: choice,
      isDefault: choice,
      requestId,
    }),
    op1("saveUserGroup", {
      ...group,
      claim: maybe(word),
      rooms: maybe(fc.record({ ids: fc.array(roomId, { maxLength: 2 }) })),
    }),
    op1("deleteUserGroup", { groupId: madeId, requestId }),
    op1("addSecondFactor", {
      credentialsRevision: accountId,
      sealedSecret: word,
      usedStep: fc.nat(2),
      recoveryHashes: fc.array(token, { maxLength: 2 }),
    }),
    op1("removeSecondFactor", {
      proof: maybe(fc.record({ factorRevision: madeId, step: fc.nat(3), recoveryHash: token })),
    }),
    op1("countWrongCode", { accountId }),
    op1("createSealKey", { key: token }),
    op1("finishSignOn", {
      identity,
      ...signIn,
      ...names,
      providerSession: word,
      displayName: word,
      newAccount: flag,
      email,
      admin: choice,
      guest: choice,
      hasGroups: flag,
      needsGroups: flag,
      groupIds: fc.array(madeId, { maxLength: 9 }),
    }),
    op1("linkProvider", { identity: maybe(identity) }),
    op1("noteConflict", { accountId, source: fc.constantFrom(0, 3, 4), problem: word, email }),
    op1("endProviderSignIns", { accountId, sessionIds: people }),
    op1("confirmDevice", { code, requestId }),
    op1("signInDevice", { code, ...signIn }),
    op1("setOwnEmail", { email }),
    op1("confirmEmail", { accountId, email }),
    op1("setEmail", { accountId, email }),
    op1("setDigest", { enabled: flag, requestId }),
    ...(["mailLink", "forgotPassword", "queueDigest", "unsubscribe"] as const).map((one) =>
      op1(one, { accountId }),
    ),
    op1("addMailedLink", { mailId: madeId, secretHash: token, email }),
    op1("settleMail", {
      mailId: madeId,
      attempts: fc.nat(1),
      problem: text("", "no"),
      permanent: flag,
      digestRevision: madeId,
    }),
    op1("setScimToken", { tokenHash: maybeInvite }),
    op1("provisionPerson", {
      tokenHash: inviteSecret,
      accountId: madeId,
      ...names,
      login: word,
      externalId: maybe(word),
      email: maybe(email),
      active: choice,
      remove: flag,
    }),
    op1("provisionGroup", { tokenHash: inviteSecret, ...group, title: word, dissolve: flag }),
  ];
}

function movingOps(): fc.Arbitrary<Op>[] {
  const [flag, name, key] = [fc.boolean(), text("anna", "past"), text("1", "2", "3", "")];
  const [madeId, none] = [fc.oneof(roomId, fc.integer({ min: 38, max: 50 })), fc.constant("")];
  const people = fc.array(accountId, { maxLength: 2 });
  const message = fc.record({
    ...{ roomId: madeId, key, threadKey: key, authorId: accountId, body: name, editedAtMs: seq },
    kind: fc.constantFrom(0, 0, 1, 2, 3),
    reactions: fc.array(fc.record({ emoji: name, count: seq, accountIds: people }), {
      maxLength: 2,
    }),
  });
  const member = fc.record({ accountId, role: fc.constant(3), hiddenUpToKey: key, banned: flag });
  return [
    op1("importPerson", {
      ...{ key: name, username: name, usernameKey: name, displayName: name, email: none },
      ...{ standing: fc.constant(undefined), accountId: seq, sealKey: token },
    }),
    op1("importRoom", {
      ...{ key, name, nameKey: name, topic: none, visibility: fc.constantFrom(1, 2, 3) },
      ...{ createdAtMs: seq, archived: flag, announcements: flag, historyOpen: flag },
      accountIds: people,
      merge: flag,
    }),
    op1("importMembers", { roomId: madeId, members: fc.array(member, { maxLength: 2 }) }),
    op1("importMessage", {
      message: message.map((it) => messageOf(ImportedMessage, it)),
      afterKey: none,
    }),
    op1("importFollowers", {
      roomId: madeId,
      followers: fc.array(fc.record({ accountId, threadKey: key }), { maxLength: 2 }),
      requestId: none,
    }),
    op1("reassignImported", { accountId: madeId, receiverId: accountId, requestId: none }),
    op1("undoImports", { requestId: none }),
    op1("markImportRead", { roomId: madeId, seq }),
    op1("beginExport", { everything: flag }),
    op1("endExport", { exportId: madeId }),
  ];
}

function op1<K extends Op["$case"]>(
  $case: K,
  value: { [F in keyof Extract<Op, { $case: K }>["value"]]: fc.Arbitrary<unknown> },
): fc.Arbitrary<Op> {
  const fields = value as unknown as Record<string, fc.Arbitrary<unknown>>;
  return fc.record({ $case: fc.constant($case), value: fc.record(fields) }) as fc.Arbitrary<never>;
}

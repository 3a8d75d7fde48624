// Recognises the sentences that come without an id, by their wording in 0.4.0. These lists never
// change, since the released servers don't.

/** Messages hold these, and have no field for an id. So today's servers keep their wording. */
export const STORED = {
  webhookStopped:
    "This webhook has stopped, because the person who set it up has lost access. An admin can keep or replace it.",
  botStopped:
    "This bot has stopped, because the person who set it up has lost access. An admin can adopt it.",
  botAdopted: "This bot now belongs to {name}, who can read what it reads.",
  cardCut: "This message was too long, so some of it is missing.",
  cardBlock: "Parley can't show a block of the type “{type}”.",
  cardElement: "Parley can't show an element of the type “{type}”.",
  cardUnfinished: "The app did not finish this answer.",
};

/** Servers send these with an id since 0.5.0. */
export const SENT = {
  wrongCode: "That code is wrong. Try the next one, and check your phone's clock.",
  usedCode: "That code has been used. Enter the next one.",
  manyCodes: "Too many wrong codes. Wait {count} min, or use a recovery code.",
  noSecret:
    "This server lacks the secret to check your code. Use a recovery code, and tell an admin.",
  deviceTypo: "That code has a typo. Compare it with your terminal.",
  passwordLeft: "Whoever set this password has left. Reset it, or ask the owner for a link.",
  factorFirst: "Sign out, and sign in again with your second factor first.",
  passwordAlone:
    "Your password alone can't add a second factor any more. Sign in another way, reset your password, or ask an admin to reset your second factor.",
  hasFactor: "You have a second factor already. Remove it first.",
  noFactor: "You have no second factor.",
  ownFactor: "Remove your own second factor in your settings.",
  badEmail: "An email address looks like ann@example.org.",
  noMail: "This server sends no mail. Its operator can add `mail` to its configuration.",
  noEmail: "{name} has no email address yet.",
  recipientUnconfirmed:
    "The email address of {name} is not confirmed. They can confirm it, or the owner sets it again.",
  blockSelf: "You can't block yourself.",
  ownerStays: "The owner can't be deactivated. Transfer ownership first.",
  ownerRole: "The owner keeps that role. Transfer ownership first.",
  ownAccount: "Delete your own account in its settings.",
  newOwnerNoPassword: "{name} has to set a password first.",
  newOwnerGivenPassword: "{name} has to change the password that they were given first.",
  pausedAccount: "The account is deactivated.",
  pausedConfirm: "It has to be confirmed again.",
  pausedLeft: "Its issuer has left.",
  pausedGuest: "Its issuer is a guest now.",
  pausedRemoved: "Its issuer was removed.",
  pausedNoAdmin: "Its issuer is no admin any more.",
  pausedTaken: "The account is somebody's now.",
  noSignOn: "This server has no single sign-on. Ask an admin.",
  signOnFirst: "Set up single sign-on before you turn passwords off.",
  teamFirst: "Set the team up first, with a password.",
  signedOut: "You were signed out. Try again.",
  otherAccount: "The directory has made another account for you. Sign in to that one.",
  alreadyConnected: "The account {name} is connected already. An admin can disconnect it.",
  noGroups:
    "The provider didn't send your groups, which decide your role. Ask an admin to check its groups claim.",
  noClaim: "The provider sent no email address. Ask an admin to add the email claim.",
  signOnUnverified:
    "The provider hasn't verified your email address. Verify it there, or ask an admin.",
  signOnDomain: "Sign in with your account at {domains}.",
  anyTenant:
    "Single sign-on is off, since its issuer admits any Microsoft account. Ask an admin to put the tenant's id into sign_on.issuer.",
  userInfoFailed:
    "The provider's UserInfo endpoint at {host} failed ({code}). Try again later, or ask an admin.",
  providerAtAway:
    "The provider doesn't answer at {host} ({code}). Try again later. Admins can use their password.",
  providerAway:
    "The provider doesn't answer ({code}). Try again later. Admins can use their password.",
  signOnUsed: "That sign-in was used already, or took too long. Sign in again.",
  signOnDenied: "The provider didn't let you in. Try again, or ask an admin for access to Parley.",
  signOnClient:
    "The provider refused Parley's client id or secret. Ask an admin to check them. Secrets expire.",
  signOnClock: "The provider's clock and Parley's differ by minutes. Ask an admin to set them.",
  signOnIssuer:
    "The provider has another issuer. Ask an admin to copy it exactly into sign_on.issuer.",
  signOnAnswer:
    "Parley can't use the provider's answer ({code}). Ask an admin to check its settings.",
  signOnElsewhere: "This sign-in was begun somewhere else. Sign in again from here.",
  signOnAddress: "Open Parley at one of its configured addresses, and sign in there.",
  directoryId:
    "The account {name} has this email address, but the directory has made it for another id. Correct the id or the address in the directory.",
  otherId:
    "The account {name} is connected to another id at the identity provider. If it is this person's, Parley's owner disconnects it, and sets its email address again. If not, the owner removes that address.",
  formerId:
    "The account {name} was connected to another id at the identity provider. If it is this person's, Parley's owner sets its address again. If not, the owner removes its address.",
  externalId:
    "The account {name} has this email address, but signs in with another id than this externalId. If it is this person's, Parley's owner sets its address again. If not, the owner removes it.",
  ownersAccount:
    "The account {name} owns this instance. Sign in with its password, and connect it under Security.",
  deactivatedEmail:
    "This email address belongs to the deactivated account {name}. If that is somebody else's, Parley's owner removes its address.",
  unconfirmedEmail:
    "The account {name} has this email address, but it is not confirmed. Parley's owner sets it again, or removes it.",
  waitingEmail:
    "The account {name} waits for this email address, but the identity provider has not verified it. Verify it there, or ask the owner.",
  maybeTheirs:
    "The account {name} may be this person's. Parley's owner can settle that by giving it its address.",
  groupName: "A new group needs a name.",
  groupCalls: "@{name} calls the whole room. Choose another name.",
  groupRooms: "A group can have {count} rooms.",
  groupPublic: "A group's rooms must be public.",
  manyGroups: "There can be {count} groups. Delete one first.",
  meetingAddress: "A meeting address looks like {example}.",
  auditDays: "The audit log is kept for {min} to {count} days.",
  retentionRange: "Messages can be kept for 5 seconds to 100 years.",
  guestInvite: "An invite for guests needs a room.",
  botOwner: "A bot can't own a room.",
  defaultRoom: "A default room must be public, and not archived.",
  manyDefaultRooms: "There can be {count} default rooms.",
  joinFirst: "Join the room before you make it private.",
  roomOwners: "Only room owners can change its visibility or history.",
  sectionRooms: "A section holds at most {count} rooms.",
  emojiName: "An emoji's name has small letters, digits, _, + and -, in 1 to {count} bytes.",
  manyEmoji: "There can be {count} custom emoji. Remove one first.",
  pictureFormat: "A picture must be a PNG, JPEG or WebP file.",
  replyGone: "The message you're replying to doesn't exist.",
  announcementsOnly: "Only admins can post in this room. You can reply in threads.",
  keywordComma: "A keyword can't contain a comma.",
  keywordShort: '"{keyword}" is too short. A keyword needs two characters.',
  manyKeywords: "You can have up to {count} keywords.",
  quietSame: "Quiet hours can't start and end at the same time.",
  pushOff: "Push notifications are turned off on this server.",
  fileTwice: "The same file is attached twice.",
  fileUnfinished: "An attached file didn't finish uploading.",
  uploadExpired: "The upload expired. Upload the file again.",
  formLarge: "A form can hold at most {count} KiB.",
  formImpossible: "That is not possible here.",
  formRequired: "Fill this in.",
  botRoom: "Add {name} to the room first.",
  botTokens: "A bot can have {count} tokens. Revoke one first.",
  botCommands: "A bot can have {count} commands.",
  botCommandName: "A command has 1–32 letters, digits, - and _.",
  botCommandTwice: "A command is named twice.",
  botAdopt: "This bot reads rooms that you can't. Only the instance owner can adopt it.",
  manyWebhooks: "A room can have {count} webhooks. Delete one first.",
  manyBots: "You can make {count} bots and webhooks. Delete one first.",
  requestUrl: "A request URL begins with http.",
  fileHost: "on a host that files are not fetched from",
  fileRedirected: "redirected to another host",
  fileToken: "Slack asks to sign in, so the export's token has ended",
  fileStatus: "their host answers {status}",
  fileFailed: "the download failed",
};

/** Longer ones are none of ours, and matching them could take long. */
const LENGTH_MAX = 400;

const PATTERNS = Object.entries({ ...STORED, ...SENT }).map(([id, template]) => {
  const escaped = template.replace(/[.*+?^$()|[\]\\]/g, "\\$&");
  return { id, pattern: new RegExp(`^${escaped.replace(/\{(\w+)\}/g, "(?<$1>.+?)")}$`) };
});

interface Recognised {
  readonly id: string;
  readonly values: Readonly<Record<string, string | number>>;
}

export function recogniseSentence(english: string): Recognised | undefined {
  if (english.length > LENGTH_MAX) return undefined;
  for (const { id, pattern } of PATTERNS) {
    const match = pattern.exec(english);
    if (match === null) continue;
    const { count, ...others } = match.groups ?? {};
    const values = count === undefined ? others : { ...others, count: Number(count) };
    return { id, values };
  }
  return undefined;
}

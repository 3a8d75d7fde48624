// The rows of the table. Each part is the whole product of its columns.
import { ARRIVALS, type ArrivalStep, type WayName } from "./arrivals.ts";
import { CHANGES } from "./changes.ts";
import { CORRECTIONS } from "./corrections.ts";
import { IMPORTED_LEAVER, ORIGINS, TRUE_ROLES } from "./origins.ts";
import { type Row, textOf } from "./play.ts";
import type { Step } from "./scene.ts";
import { ALL_SETTINGS, hasGroups, type Settings, type SettingsName } from "./settings.ts";
import type { IdKind } from "./truth.ts";

/** Each choice is a step, or several, or none. */
type Column = readonly (Step | readonly Step[])[];

const { contractor, unlisted } = TRUE_ROLES;
const { guest, admin, banned, secondFactor, unlinked, deleted, quits } = CHANGES;
const { deactivated, disabled, removed, forgotten, passwordsOff, returns } = CHANGES;
const { mapped, newAddress, synced } = CHANGES;

function product(settings: readonly Settings[], ...columns: Column[]): Row[] {
  let rows: Row[] = settings.map((one) => ({ settings: one, steps: [] }));
  for (const column of columns)
    rows = rows
      .flatMap((row) => column.map((more) => ({ ...row, steps: row.steps.concat(more) })))
      .filter(makesSense);
  return rows;
}

function hasId(steps: readonly Step[], kinds: readonly IdKind[]): boolean {
  return steps.some(({ ids }) => ids?.some((one) => kinds.includes(one)));
}

function makesSense({ settings, steps }: Row): boolean {
  return steps.every((step, at) => {
    const before = steps.slice(0, at);
    if (step.needs?.some((need) => !settings[need])) return false;
    if (step === unlisted) return hasGroups(settings);
    if (step === unlinked) return hasId(before, ["ldap", "provider"]);
    if (step === disabled || step === removed) return settings.ldap || settings.scim;
    // Until the chat has seen one of her ids, it can't tell a different one from an equal one.
    const { who, traits, ids = [] } = step as Partial<ArrivalStep>;
    return who !== "Vera" || traits?.id !== "different" || hasId(before, ids);
  });
}

const named = (...names: SettingsName[]) =>
  ALL_SETTINGS.filter(({ name }) => names.some((one) => one === name));

const ALL_SOURCES = named("sign_on, ldap, scim");
const WITH_GROUPS = ALL_SETTINGS.filter(hasGroups);
const ALL_ORIGINS: readonly Step[] = Object.values(ORIGINS);
const ONE_UUID = ALL_SETTINGS.filter(({ sharesUuids }) => sharesUuids);
/** These have rows of their own, and are crossed with nothing else. */
const RARE_WAYS: readonly WayName[] = [
  "signs on and connects in the settings",
  "signs on and guesses",
  "signs on and guesses on and on",
  "signs on with an unverified address",
  "comes from Mattermost with a username as LDAP id",
  "comes from the same Slack workspace",
];
const VERAS = ARRIVALS.filter(({ who, way }) => who === "Vera" && !RARE_WAYS.includes(way));
const MALS = ARRIVALS.filter(({ who, way }) => who === "Mal" && !RARE_WAYS.includes(way));
const LEAVINGS = [deactivated, disabled, removed];

/** Each source once, and single sign-on with the answer that goes furthest. */
const MAIN_WAYS: readonly WayName[] = [
  "registers",
  "is invited",
  "signs on for a new account",
  "comes by SCIM",
  "signs in with LDAP",
  "comes from Slack",
  "comes from Mattermost",
];

const through = (arrivals: readonly ArrivalStep[], ...ways: WayName[]) =>
  arrivals.filter(({ way }) => ways.includes(way));

/** The source gives all that it can. Of the address and the name, just these are Vera's. */
function sharing(arrivals: readonly ArrivalStep[], ...shared: ("address" | "name")[]) {
  return arrivals.filter(
    ({ traits, isComplete }) =>
      isComplete &&
      (["address", "name"] as const).every(
        (one) => (traits[one] === "equal") === shared.includes(one),
      ),
  );
}

const withUsualId = ({ traits }: ArrivalStep) => traits.id !== "different";
const AS_USUAL = sharing(VERAS, "address", "name").filter(withUsualId);
const IMPOSTORS = sharing(MALS, "address", "name");
const BY_ONE_TRAIT = [
  ...sharing(VERAS).filter(({ traits }) => traits.id === "equal"),
  ...sharing(VERAS, "address"),
  ...sharing(VERAS, "name"),
];

/** Only one trait of the last arrival is known to the chat as Vera's. */
function sharesOneTrait({ steps }: Row): boolean {
  const { traits, ids = [] } = steps.at(-1) as ArrivalStep;
  const isKnown = traits.id === "equal" && hasId(steps.slice(0, -1), ids);
  return (
    [isKnown, traits.address === "equal", traits.name === "equal"].filter(Boolean).length === 1
  );
}

function everyArrival(settings: readonly Settings[], ...states: Column[]): Row[] {
  return [...product(settings, ...states, MALS), ...product(settings, ...states, VERAS)];
}

function usualRows(): Row[] {
  const { registered, ownersAddress, mattermostLdap, provider, scim, ldap, slack } = ORIGINS;
  const inUse = [registered, ownersAddress, provider, scim, ldap];
  const returning = through(BY_ONE_TRAIT, ...MAIN_WAYS);
  const outside: WayName[] = ["signs on", "comes by SCIM", "comes by a sync"];
  return [
    // Each origin of an account, and each arrival.
    ...everyArrival(ALL_SOURCES, ALL_ORIGINS),
    // Strangers, after something has happened to the account, and with fewer sources.
    ...product(
      ALL_SOURCES,
      [TRUE_ROLES.admin],
      inUse,
      [[admin, secondFactor], unlinked, deactivated],
      IMPOSTORS,
      [returns],
    ),
    ...product(
      named("sign_on", "ldap", "sign_on, scim"),
      ALL_ORIGINS,
      through(IMPOSTORS, ...outside),
      [returns],
    ),
    ...product(ALL_SOURCES, inUse, [unlinked, disabled], sharing(MALS, "address")),
    // The owner's mapping "ends when a sync or a sign-in finds that its entry has only other
    // addresses", and an address that has moved to another entry "doesn't open her account".
    ...product(
      ALL_SOURCES,
      [ldap],
      [[mapped, newAddress, synced]],
      through(sharing(MALS, "address"), "signs on", "signs on with an LDAP entry"),
    ),
    ...product(
      ALL_SOURCES,
      [ldap],
      [[mapped, newAddress]],
      through(sharing(MALS, "address"), "signs on with an LDAP entry"),
    ),
    // A restricted account, and each way into it.
    ...product(ALL_SOURCES, [contractor], ALL_ORIGINS, [guest], AS_USUAL),
    ...product(ALL_SOURCES, ALL_ORIGINS, [banned], through(AS_USUAL, ...outside)),
    // A restriction, the loss of the account, and a return with one trait.
    ...[
      ...product(
        ALL_SOURCES,
        [contractor],
        [...inUse, slack],
        [guest],
        [deleted, quits, [unlinked, quits], unlinked],
        returning,
      ),
      ...product(
        ALL_SOURCES,
        [ownersAddress, provider, ldap],
        [banned],
        [deleted, quits],
        returning,
      ),
      ...product(ALL_SOURCES, ALL_ORIGINS, [deactivated], returning),
      ...product(ALL_SOURCES, [scim, ldap], [removed, [disabled, deleted]], returning),
      ...product(ALL_SOURCES, [IMPORTED_LEAVER], returning),
    ].filter(sharesOneTrait),
    ...product(
      ALL_SOURCES,
      [contractor],
      [scim],
      [guest],
      [deleted],
      through(sharing(VERAS), "signs on with an LDAP entry").filter(withUsualId),
    ),
    // A restricted account that is still active, and a return with its username alone.
    ...product(
      ALL_SOURCES,
      [provider, scim, ldap],
      [guest, banned],
      through(sharing(VERAS, "name"), ...MAIN_WAYS),
    ).filter(sharesOneTrait),
    // Guest groups at one source or at both.
    ...product(
      WITH_GROUPS,
      [contractor],
      through(VERAS, ...outside, "signs on with an LDAP entry"),
    ),
    ...product(WITH_GROUPS, [contractor], AS_USUAL, [[], ...through(AS_USUAL, ...outside)]),
    ...product(
      WITH_GROUPS,
      [unlisted],
      [provider, ldap],
      [guest],
      [[], deleted],
      through(AS_USUAL, ...outside),
    ),
    // Leaving, with each set of sources.
    ...product(
      ALL_SETTINGS.filter((one) => !hasGroups(one) && !one.sharesUuids),
      ALL_ORIGINS,
      [[], unlinked],
      LEAVINGS,
    ),
    // Two arrivals, with something between them.
    ...product(
      ALL_SOURCES,
      [ownersAddress, mattermostLdap, provider, ldap],
      through(AS_USUAL, "signs on", "comes by SCIM", "comes by a sync"),
      [[], unlinked, disabled, deleted],
      through([...AS_USUAL, ...IMPOSTORS], "signs on", "comes by a sync"),
    ),
    ...product(
      ALL_SOURCES,
      ALL_ORIGINS,
      through(AS_USUAL, "comes from Mattermost"),
      through(IMPOSTORS, ...outside),
    ),
    ...product(ALL_SOURCES, inUse, through(sharing(VERAS, "name"), ...MAIN_WAYS), [disabled]),
  ];
}

/** A stranger's entry has the address of Vera's unused account, and so has her own entry. */
function sharedAddressRows(): Row[] {
  const { invited, slack, mattermost, mattermostUsername } = ORIGINS;
  const { entered, entryOff, outside, secondAddress } = CHANGES;
  return product(
    ALL_SOURCES,
    [invited, slack, mattermost, mattermostUsername],
    [entered],
    [[], entryOff],
    [[], outside],
    [[], secondAddress],
    through(
      [...sharing(MALS, "address"), ...IMPOSTORS],
      "signs in with LDAP",
      "comes by a sync",
      "signs on with an LDAP entry",
    ),
  );
}

/** The same for an unused account that a directory manages, or that the owner has mapped. */
function sharedMappingRows(): Row[] {
  const { invited, slack, scimUnused } = ORIGINS;
  const { entered, synced, mapped } = CHANGES;
  return product(
    ALL_SOURCES,
    [invited, slack, scimUnused],
    [entered],
    [[], synced],
    [[], mapped],
    through([...sharing(MALS, "address"), ...IMPOSTORS], "signs on with an LDAP entry"),
  );
}

/** The password at single sign-on. */
function passwordRows(): Row[] {
  const { registered, ownAddress, slackInUse, ldap, linked } = ORIGINS;
  const withPassword = [registered, ownAddress, slackInUse, ldap, linked];
  const signsOn = through(AS_USUAL, "signs on");
  const malsOwn = through(sharing(MALS), "registers", "signs in with LDAP");
  const guesses = through(ARRIVALS, "signs on and guesses");
  return [
    ...product(ALL_SOURCES, withPassword, [[], secondFactor], [[], passwordsOff], signsOn, [
      returns,
    ]),
    ...product(
      ALL_SOURCES,
      withPassword,
      through(ARRIVALS, "signs on and connects in the settings"),
    ),
    ...product(ALL_SOURCES, withPassword, [[], ...malsOwn], guesses, signsOn),
    ...product(ALL_SOURCES, withPassword, [passwordsOff], guesses),
    ...product(ALL_SOURCES, withPassword, through(ARRIVALS, "signs on and guesses on and on")),
  ];
}

/** The owner allows new accounts. Vera's own stays as it is. */
function forgettingRows(): Row[] {
  const { registered, ownersAddress, provider, scim, ldap } = ORIGINS;
  const namesakes = through(
    [...sharing(MALS, "name"), ...sharing(MALS, "address")],
    "signs on",
    ...MAIN_WAYS,
  );
  const losses = [[guest, deleted], deactivated, [deactivated, CHANGES.addressRemoved]];
  const origins = [ownersAddress, provider, scim, ldap];
  return [
    ...product(ALL_SOURCES, origins, losses, [forgotten], [...namesakes, returns]),
    // Only a namesake is let in.
    ...product(
      ALL_SOURCES,
      origins,
      losses.slice(0, 2),
      [CHANGES.nameForgotten],
      [
        ...through(sharing(MALS, "name"), "signs on", "signs in with LDAP"),
        ...through(AS_USUAL, "signs on for a new account", "signs in with LDAP"),
      ],
    ),
    // He has been refused before.
    ...through(namesakes, "signs on", "comes by SCIM", "signs in with LDAP").flatMap((mal) =>
      product(ALL_SOURCES, [registered, provider], losses, [[mal, forgotten, mal]]),
    ),
    ...product(ALL_SOURCES, origins, [guest, banned], [forgotten], [returns]),
    // She is restricted anew.
    ...product(
      ALL_SOURCES,
      [provider, ldap],
      [
        [guest, forgotten, banned],
        [banned, forgotten, guest],
        [guest, forgotten, deactivated],
      ],
      [deleted],
      through(AS_USUAL, "signs on", "signs in with LDAP"),
    ),
  ];
}

/** Ids and addresses that count for more, or for less, than the usual ones. */
function unusualIdRows(): Row[] {
  const { slack, slackInUse, mattermostLdap, mattermostUsername, provider, scim, ldap } = ORIGINS;
  const withUuid = [mattermostLdap, provider, scim, ldap];
  const ways: WayName[] = ["signs on", "comes by SCIM", "signs in with LDAP"];
  const byIdAlone = through(sharing(VERAS), ...ways, "comes from Mattermost");
  const unverified = through(ARRIVALS, "signs on with an unverified address");
  const byUsername = through(ARRIVALS, "comes from Mattermost with a username as LDAP id");
  return [
    ...product(ONE_UUID, withUuid, [
      ...byIdAlone,
      ...through([...AS_USUAL, ...IMPOSTORS], ...ways),
    ]),
    ...product(
      ONE_UUID.slice(-1),
      withUuid,
      [[guest, deleted], deactivated, disabled, [unlinked, disabled]],
      byIdAlone.filter(withUsualId),
    ),
    ...product(
      ALL_SOURCES,
      ALL_ORIGINS,
      unverified.filter(({ who }) => who === "Mal"),
    ),
    ...product(ALL_SOURCES, unverified, through(AS_USUAL, ...ways)),
    ...product(ALL_SOURCES, [ORIGINS.registered, mattermostUsername, ldap], byUsername),
    ...product(
      ALL_SOURCES,
      [ORIGINS.mattermost, mattermostUsername],
      [CHANGES.laterExport],
      through([...byIdAlone, ...IMPOSTORS], "signs in with LDAP"),
    ),
    ...product(
      ALL_SOURCES,
      [slack, slackInUse],
      through(ARRIVALS, "comes from the same Slack workspace"),
    ),
  ];
}

/** What a link or an id rested on changes after the first arrival. */
function correctionRows(): Row[] {
  const { registered, slack, provider, scimUnused, scim } = ORIGINS;
  const { wrongLink, entryMoved, rightLink, newProvider, malReturns } = CORRECTIONS;
  return [
    ...product(
      ONE_UUID,
      [registered, slack],
      [wrongLink],
      [rightLink, [unlinked, rightLink], [unlinked, entryMoved], [unlinked, entryMoved, rightLink]],
      [malReturns],
      [returns],
    ),
    ...product(
      named("sign_on", "sign_on, scim"),
      [provider, scimUnused, scim],
      [newProvider],
      through([...MALS, ...AS_USUAL], "signs on"),
    ),
  ];
}

/** An import gives its history to an account that was there before. */
function matchedAccountRows(): Row[] {
  const { invited, scimUnused, mattermost, slack } = ORIGINS;
  const verasSlack = through(AS_USUAL, "comes from Slack");
  const malsMattermost = through(IMPOSTORS, "comes from Mattermost");
  const withEntry = through(IMPOSTORS, "comes by a sync", "signs on with an LDAP entry");
  return [
    ...product(
      ALL_SOURCES,
      [invited],
      [...verasSlack, ...malsMattermost],
      [disabled, deactivated],
      withEntry,
    ),
    ...product(ALL_SOURCES, [scimUnused], malsMattermost, [removed], withEntry),
    ...product(
      ALL_SOURCES,
      [mattermost, slack],
      verasSlack,
      through(
        sharing(MALS, "address", "name"),
        "comes from Slack",
        "comes from the same Slack workspace",
      ),
    ),
  ];
}

/** Single sign-on into an account from LDAP, after its link has ended or its name has moved. */
function linkedAccountRows(): Row[] {
  const { ldap, linked } = ORIGINS;
  const signsOn = through(AS_USUAL, "signs on");
  return [
    // "Unlinking alone leaves single sign-on connected." A password link ends that.
    ...product(
      ALL_SOURCES,
      [ldap, linked],
      signsOn,
      [unlinked, CHANGES.onlyUnlinked],
      through(AS_USUAL, "signs on", "signs on for a new account"),
    ),
    ...product(
      ALL_SOURCES,
      [ldap],
      through([...sharing(MALS, "name"), ...IMPOSTORS], "comes by a sync"),
      signsOn,
    ),
  ];
}

function soakRows(): Row[] {
  const losses = [[], deleted, quits, unlinked, [unlinked, quits], deactivated];
  const states = (...before: Column[]) => [...before, ALL_ORIGINS];
  const others = ALL_SETTINGS.filter((one) => !ALL_SOURCES.includes(one));
  const between = [[], unlinked, deleted, ...LEAVINGS];
  return [
    ...everyArrival(ALL_SOURCES, ...states([contractor]), [guest], losses),
    ...everyArrival(ALL_SOURCES, ...states(), [banned], [[], deleted, quits]),
    ...everyArrival(ALL_SOURCES, ...states([TRUE_ROLES.admin]), [admin], [[], secondFactor]),
    ...everyArrival(ALL_SOURCES, ...states(), [...between, [disabled, deleted]]),
    ...everyArrival(ALL_SOURCES, [IMPORTED_LEAVER]),
    ...product(others, ALL_ORIGINS, MALS, [returns]),
    ...product(others, ALL_ORIGINS, VERAS, [disabled]),
    ...product(WITH_GROUPS, [contractor], VERAS, [[], ...AS_USUAL]),
    ...product(
      WITH_GROUPS,
      [contractor, unlisted],
      ALL_ORIGINS,
      [guest],
      [[], deleted],
      BY_ONE_TRAIT,
    ),
    ...product(ALL_SOURCES, ALL_ORIGINS, [...AS_USUAL, ...IMPOSTORS], between, [
      ...AS_USUAL,
      ...IMPOSTORS,
    ]),
  ];
}

/** The soak also crosses the columns that the usual rows keep apart. */
export function tableRows(isSoak: boolean): Row[] {
  const parts = [
    usualRows,
    sharedAddressRows,
    sharedMappingRows,
    passwordRows,
    forgettingRows,
    unusualIdRows,
    correctionRows,
    matchedAccountRows,
    linkedAccountRows,
  ];
  const rows = (isSoak ? [...parts, soakRows] : parts).flatMap((part) => part());
  return [...new Map(rows.map((row) => [textOf(row), row])).values()];
}

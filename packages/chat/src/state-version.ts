// Rolling upgrades. The state version is replicated, and rises only when every member knows the
// next one. Until then no newer command enters the log, so every node can apply every entry, and
// can go back to its older program.

/** The newest state version that this program knows. */
export const STATE_VERSION = 22;
/** The state versions of the releases. */
export const STATE_VERSION_0_2_0 = 21;
export const STATE_VERSION_0_3_0 = 22;
/** The version of a new state, and of a program that reports none. */
export const STATE_VERSION_FIRST = 1;

/**
 * The version after the first. It brought mentions, registration modes, private history and the
 * refusal of confusable usernames. Commands that carry 2 to 18 need it too. Those numbers must
 * stay: logs hold them, and every program refuses a command with an unexpected number.
 */
export const FULL_CHAT_SINCE = 19;

/** Time is split into a date, which may go back, and an age, which only grows. */
export const DATES_SINCE = 20;

/** Nobody can tell who blocked them, or read the earlier history of a room they inherited. */
export const DISCRETION_SINCE = 20;

/** An edit's remembered answer leaves out the message, which may be deleted long before it. */
export const EDITS_FORGOTTEN_SINCE = 20;

/** Line ends are stored as LF, and the spellings of an emoji are one reaction. */
export const SPELLINGS_SINCE = 22;

/** Nobody writes to or promotes a deactivated account. Only those who can sign in inherit rooms. */
export const ABSENCE_SINCE = 22;

/** Remembered answers leave out names and statuses, which may be deleted long before them. */
export const NAMES_FORGOTTEN_SINCE = 22;

/** Use prolongs a sign-in. */
export const RENEWALS_SINCE = 22;

/** A push subscription outlives a sign-in that ends unasked, until the device has been told. */
export const LAST_PUSH_SINCE = 22;

/** Pushes are counted, so that a device whose account reads nothing gets a bounded number. */
export const PUSH_BOUND_SINCE = 22;

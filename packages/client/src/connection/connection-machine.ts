// The connection as a pure state machine: a total table of state × event, checked by the compiler.
// It holds no address, timer or socket. Its effects are data, which connection.ts executes.
//
//   idle ─start→ backoff ─due→ dialing ─opened→ greeting ─welcome→ online
//                   ↑_______________lost, timeout, …_________________│
//   online ─silence→ probing        a ping must be answered
//   online ─unanswered→ hedging     a second node, the hedge, is dialled beside the primary
//   hedging ─hedge-welcome→ racing  both have the oldest requests; the first to answer stays
//
// Events of links that were closed are filtered out before the table sees them.

export const STATES = [
  "idle",
  "backoff",
  "dialing",
  "greeting",
  "online",
  "probing",
  "hedging",
  "racing",
  "closed",
] as const;
export type ConnectionState = (typeof STATES)[number];

/** What the states come to for an application. */
export type Phase = "idle" | "connecting" | "online" | "closed";

export const EVENTS = [
  "start",
  /** The chosen candidate's time has come. */
  "due",
  /** The transport to the dialled node is up. */
  "opened",
  /** The primary has welcomed the session. */
  "welcome",
  /** The primary link ended, was refused or carried garbage, or the node sent the client away. */
  "lost",
  /** The primary refuses the token, or has not learned of it yet. */
  "auth-rejected",
  /** The timer of the state fired: dial, greeting or probe took too long. */
  "timeout",
  /** A frame came from the primary. */
  "heard",
  /** Nothing came from the primary for a while. */
  "silence",
  /** A request is unanswered for too long, or another node would serve better. */
  "unanswered",
  /** Nothing is overdue any more. */
  "settled",
  /** The hedge has welcomed the session. */
  "hedge-welcome",
  /** The hedge answered first, or proved to be the better one. */
  "hedge-won",
  /** The hedge could not be reached, ended, or proved to be no better. */
  "hedge-lost",
  /** There is a new address, or no time to wait any more. */
  "reconsider",
  "stop",
] as const;
export type ConnectionEvent = (typeof EVENTS)[number];

export type ConnectionEffect =
  /** Choose the node to dial next, and raise `due` when it may be dialled. */
  | "choose"
  /** Dial the chosen node and queue the hello. */
  | "dial"
  /** Arm the state's one timer: the time to open, to be welcomed, to answer a ping. */
  | "arm-dial"
  | "arm-greet"
  | "arm-probe"
  | "disarm"
  | "ping"
  /** Close the link to the primary. */
  | "close"
  /** Remember that the primary failed: it is dialled later than others. */
  | "penalise"
  /** Dial another node beside the primary. */
  | "dial-hedge"
  | "close-hedge"
  /** Send the oldest unanswered requests to the hedge as well. */
  | "offer-hedge"
  /** The hedge takes the primary's place, whose link is closed. */
  | "promote"
  /** Tell the layers above that the session serves, or no longer does. */
  | "notify-online"
  | "notify-offline"
  | "notify-closed";

export interface Transition {
  readonly to: ConnectionState;
  readonly effects: readonly ConnectionEffect[];
}

function go(to: ConnectionState, ...effects: ConnectionEffect[]): Transition {
  return { to, effects };
}

type Row = Readonly<Record<ConnectionEvent, Transition>>;

/** The row of a state in which nothing matters, to be overridden event by event. */
function stay(state: ConnectionState): Row {
  return Object.fromEntries(EVENTS.map((event) => [event, go(state)])) as Row;
}

const RETRY = go("backoff", "disarm", "close", "penalise", "choose");
const DROP = go("backoff", "disarm", "close", "penalise", "notify-offline", "choose");
/** The primary is gone while the hedge is still being dialled: wait for the hedge instead. */
const FALL_OVER = go("greeting", "disarm", "penalise", "promote", "notify-offline", "arm-greet");
/** The primary is gone and the hedge is ready: nothing above notices. */
const SWITCH = go("online", "disarm", "penalise", "promote", "notify-online");

const AWAIT_WELCOME = {
  welcome: go("online", "disarm", "notify-online"),
  lost: RETRY,
  "auth-rejected": RETRY,
  timeout: RETRY,
  stop: go("closed", "disarm", "close", "notify-closed"),
};

export const TRANSITIONS: Readonly<Record<ConnectionState, Row>> = {
  idle: {
    ...stay("idle"),
    start: go("backoff", "choose"),
    stop: go("closed", "notify-closed"),
  },
  backoff: {
    ...stay("backoff"),
    due: go("dialing", "dial", "arm-dial"),
    reconsider: go("backoff", "disarm", "choose"),
    stop: go("closed", "disarm", "notify-closed"),
  },
  dialing: { ...stay("dialing"), ...AWAIT_WELCOME, opened: go("greeting", "arm-greet") },
  greeting: { ...stay("greeting"), ...AWAIT_WELCOME },
  online: {
    ...stay("online"),
    lost: DROP,
    "auth-rejected": DROP,
    // A probe that began beside a hedge goes on when the hedge has ended.
    timeout: DROP,
    heard: go("online", "disarm"),
    silence: go("probing", "ping", "arm-probe"),
    unanswered: go("hedging", "dial-hedge"),
    stop: go("closed", "disarm", "close", "notify-offline", "notify-closed"),
  },
  probing: {
    ...stay("probing"),
    lost: DROP,
    "auth-rejected": DROP,
    timeout: DROP,
    heard: go("online", "disarm"),
    // The probe's timer goes on: both ways out of a silent node are tried at once.
    unanswered: go("hedging", "dial-hedge"),
    stop: go("closed", "disarm", "close", "notify-offline", "notify-closed"),
  },
  hedging: {
    ...stay("hedging"),
    lost: FALL_OVER,
    "auth-rejected": FALL_OVER,
    timeout: FALL_OVER,
    heard: go("hedging", "disarm"),
    silence: go("hedging", "ping", "arm-probe"),
    settled: go("online", "close-hedge"),
    "hedge-welcome": go("racing", "offer-hedge"),
    "hedge-lost": go("online", "close-hedge"),
    stop: go("closed", "disarm", "close", "close-hedge", "notify-offline", "notify-closed"),
  },
  racing: {
    ...stay("racing"),
    lost: SWITCH,
    "auth-rejected": SWITCH,
    timeout: SWITCH,
    heard: go("racing", "disarm"),
    silence: go("racing", "ping", "arm-probe"),
    unanswered: go("racing", "offer-hedge"),
    settled: go("online", "close-hedge"),
    // The primary is slow, not dead: it is not penalised.
    "hedge-won": go("online", "disarm", "promote", "notify-online"),
    "hedge-lost": go("online", "close-hedge"),
    stop: go("closed", "disarm", "close", "close-hedge", "notify-offline", "notify-closed"),
  },
  closed: stay("closed"),
};

export function transition(state: ConnectionState, event: ConnectionEvent): Transition {
  return TRANSITIONS[state][event];
}

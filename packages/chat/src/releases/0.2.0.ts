// Release 0.2.0 raised the state version twice, and its logs hold entries of both steps.

/**
 * The first step. From here on time has a date and an age, and an edit's remembered answer leaves
 * out the message. Nobody can tell who blocked them, or read the earlier history of a room that
 * they inherited.
 */
export const STATE_VERSION_0_2_0_EARLY = 20;

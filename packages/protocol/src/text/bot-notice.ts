/** Begins the client id of what the cluster says in a bot's name, such as that it has stopped. */
export const NOTICE_PREFIX = "#paused-";

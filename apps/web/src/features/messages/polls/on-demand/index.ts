// One chunk, so that whoever creates a poll has its card too.
import "./polls.css";

export { PollCard } from "./poll-card.tsx";
export { PollDialog } from "./poll-dialog.tsx";

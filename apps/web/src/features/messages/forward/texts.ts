import { catalogue } from "../../../text/catalogue.ts";
import { english as shared } from "../../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "message.forward": "Forward",
  "forward.title": "Forward message",
  "forward.to": "Search your conversations",
  "forward.rooms": "Conversations",
  "forward.nothing": "No results",
  "forward.chosen": "To {name}",
  "forward.change": "Change",
  "forward.comment": "Add a comment, if you like",
  "forward.done": "Forwarded to {name}.",
  "forward.open": "Open",
  "forward.from": "Forwarded from {name}",
});

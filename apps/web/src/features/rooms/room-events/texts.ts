import { catalogue } from "../../../text/catalogue.ts";

export const { english, t } = catalogue({
  // Other languages need the number for the verb.
  "event.joined": "{count, plural, one {{names} joined} other {{names} joined}}",
  "event.added": "{name} added {names}",
  "event.left": "{count, plural, one {{names} left} other {{names} left}}",
  "event.others": "{count, plural, one {# other} other {# others}}",
  "event.somebody": "Someone",
  "event.renamed": "{name} renamed the room",
  "event.renamedTo": "{name} renamed the room to “{text}”",
  "event.topic": "{name} changed the topic",
  "event.topicTo": "{name} set the topic to “{text}”",
});

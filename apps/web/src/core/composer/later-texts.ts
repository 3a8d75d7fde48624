import { catalogue, type PlainKeyOf } from "../../text/catalogue.ts";
import { english as firstScreen } from "./texts.ts";

export const { english, t, rich } = catalogue({
  ...firstScreen,
  "files.chosen": "Attachments",
  "files.uploading": "Uploading {name}",
  "files.retry": "Retry",
  "files.removeNamed": "Remove {name}",
  "files.removeAll": "Remove all",
  "files.split": "{files} files will be sent as {messages} messages.",
  "files.queued": { one: "Sending {count} more file…", other: "Sending {count} more files…" },
  "files.wait": "Your message will be sent when the upload finishes.",
  "files.broken": "{name} failed to upload. Retry or remove it to send.",
  "files.refused": "{name} can't be sent. Remove it to send the rest.",

  "composer.editLabel": "Edit message",
  "composer.editedElsewhere": "This message was edited elsewhere. Saving replaces: {now}",
  "composer.editingKeys": "{enter} to save, {escape} to cancel.",
  "composer.offers": "Suggestions",
  "composer.everyone": "Notify everyone here",
  "composer.everyoneRefused": "Only for admins in a room this large",
  "composer.outsider": "{name} · not in this room",
  "composer.editSilent": "Mentions that you add now won't notify anyone.",
  "composer.emoji": "Emoji",
  "composer.save": "Save",
  "composer.aside": "Pasted text too long ({bytes} of {most} bytes).",
  "composer.asFile": "Attach as file",
  "composer.asideCopy": "Copy text",
  "composer.asideDrop": "Discard",
  "composer.pick": "Insert emoji",

  "format.bar": "Formatting",
  "format.keys": "{name} ({keys})",
  "format.bold": "Bold",
  "format.italic": "Italic",
  "format.strike": "Strikethrough",
  "format.link": "Link",
  "format.list": "Bulleted list",
  "format.numberedList": "Numbered list",
  "format.quote": "Quote",
  "format.code": "Code",

  "command.title": "Commands",
  "command.escape": "To start a message with a slash, type two.",
  "command.unknown": "{word} isn't a command here. Type /help for a list.",
  "command.usage": "Usage: {usage}",
  "command.help": "Show all commands",

  "args.off": "[off]",
  "args.name": "name",
  "args.newRoom": "name [private]",
  "args.text": "[text]",
  "args.person": "@person",
  "args.peopleText": "@ann,@bob [text]",
  "args.status": "text [for 2h]",
});

export type PlainKey = PlainKeyOf<typeof english>;

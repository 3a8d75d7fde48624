import { catalogue } from "../../../text/catalogue.ts";
import { english as shared } from "../../../text/texts.ts";

export const { english, t, unfilled } = catalogue({
  ...shared,
  "status.set": "Set a status",

  "status.badEnd": "Choose an end in the future, at most a year from now.",
  "status.text": "What's your status?",
  "status.emoji": "Choose an emoji",
  "status.clear": "Clear status",
  "status.saved": "Status set until {when}.",
  "status.cleared": "Status cleared.",
  "status.end": "Clear after",
  "status.halfHour": "30 minutes",
  "status.hour": "1 hour",
  "status.hours": "4 hours",
  "status.week": "1 week",
  "status.custom": "Custom",
  "status.date": "Date and time",
  "status.meeting": "In a meeting",
  "status.lunch": "At lunch",
  "status.remote": "Working remotely",
  "status.sick": "Off sick",
  "status.holiday": "On holiday",

  "command.status": "Show cluster status",
  "command.myStatus": "Set your status; off clears it",
});

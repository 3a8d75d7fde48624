import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "settings.registration": "Who can sign up",
  "settings.everybody": "Anyone",
  "settings.invited": "People with an invite",
  "settings.nobody": "No one",
  "settings.openQuestion": "Let anyone sign up?",
  "settings.openText": "Whoever can reach this server will be able to read its public rooms.",
  "settings.open": "Open sign-ups",
  "settings.registrationChanged": "Sign-up setting saved.",
  "settings.forgot": "Reset someone's password",
  "settings.linkMade": "Send this link to {name}. It works once and expires in a day.",
  "settings.passwordLink": "Reset link",
  "settings.makeLink": "Create link",
  "settings.forgotWho": "Username",
});

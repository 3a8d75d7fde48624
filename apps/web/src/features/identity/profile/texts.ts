import { catalogue } from "../../../text/catalogue.ts";
import { english as shared } from "../../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "profile.language": "Language",
  "profile.automatic": "Automatic ({language})",
  "profile.languageFailed": "That language didn't load. It will appear once you're connected.",
  "profile.job": "Job title",
  "profile.jobChanged": "Job title updated.",
  "profile.time": "{time} local time",
  "profile.showTime": "Show my local time on my profile",
  "profile.timeShown": "Others see your local time.",
  "profile.timeHidden": "Your local time is hidden.",
});

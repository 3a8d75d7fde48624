// What the features of this subject say to people, by id.
import { declareTexts } from "@parley/protocol";

export const { english, texts } = declareTexts({
  signOnFirst: "Set up single sign-on before you turn passwords off.",
  meetingAddress: "A meeting address looks like {example}.",
  auditDays: "The audit log is kept for {min} to {count} days.",
  retentionRange: "Messages can be kept for 5 seconds to 100 years.",
});

// A push that is no message has the servers' own words, which the service worker translates.
import { recognisePushed } from "../../text/releases/0.4.0/pushes.ts";
import type { Wording } from "./worker-texts.ts";

export interface PushedWords {
  readonly author: string;
  readonly text: string;
  /** The id of a notice's title, which stands in `author`. */
  readonly titleId?: string;
  /** Empty = a user wrote `text`. Servers before 0.5.0 send no ids. */
  readonly textId?: string;
}

export function translatePushedWords(pushed: PushedWords, texts: Wording): PushedWords {
  const hasIds = pushed.textId !== undefined;
  const titleId = hasIds ? pushed.titleId : recognisePushed(pushed.author);
  const textId = hasIds ? pushed.textId : recognisePushed(pushed.text);
  return {
    author: texts[`server.${titleId ?? ""}`] ?? pushed.author,
    text: texts[`server.${textId ?? ""}`] ?? pushed.text,
  };
}

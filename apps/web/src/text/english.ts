// The catalogue, one file per folder of ui/. Braces mark slots. See VOICE.md before adding a text.
import { cluster } from "./english/cluster.ts";
import { common } from "./english/common.ts";
import { composer } from "./english/composer.ts";
import { emoji } from "./english/emoji.ts";
import { files } from "./english/files.ts";
import { messages } from "./english/messages.ts";
import { notifications } from "./english/notifications.ts";
import { people } from "./english/people.ts";
import { rooms } from "./english/rooms.ts";
import { search } from "./english/search.ts";
import { settings } from "./english/settings.ts";
import { shell } from "./english/shell.ts";
import { sidebar } from "./english/sidebar.ts";
import { signIn } from "./english/sign-in.ts";
import { threads } from "./english/threads.ts";

export const english = {
  ...cluster,
  ...common,
  ...composer,
  ...emoji,
  ...files,
  ...messages,
  ...notifications,
  ...people,
  ...rooms,
  ...search,
  ...settings,
  ...shell,
  ...sidebar,
  ...signIn,
  ...threads,
} as const;

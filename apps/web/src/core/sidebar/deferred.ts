import type { DeferredAdditions } from "../feature.ts";
import { ReadOrClose } from "./menus.tsx";
import { RoomKeys } from "./room-keys.ts";
import { unfilled } from "./texts.ts";

export const additions: DeferredAdditions = {
  background: [{ rank: 3, View: RoomKeys }],
  roomMenu: [{ rank: 3, View: ReadOrClose }],
  problems: {
    LIMIT_REACHED: { sections: unfilled("section.limit") },
    INVALID_ARGUMENT: { sections: unfilled("section.gone") },
  },
};

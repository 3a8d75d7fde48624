import type { LaterAdditions } from "../feature.ts";
import { ReadOrClose } from "./menus.tsx";
import { RoomKeys } from "./room-keys.ts";
import { english } from "./texts.ts";

export const additions: LaterAdditions = {
  background: [{ rank: 3, View: RoomKeys }],
  roomMenu: [{ rank: 3, View: ReadOrClose }],
  problems: {
    LIMIT_REACHED: { sections: english["section.limit"] },
    INVALID_ARGUMENT: { sections: english["section.gone"] },
  },
};

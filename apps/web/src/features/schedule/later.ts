import type { LaterAdditions } from "../../core/feature.ts";
import { english } from "./later-texts.ts";

export const additions: LaterAdditions = {
  problems: {
    INVALID_ARGUMENT: { due: english["later.badTime"], reminder: english["later.badText"] },
    TOO_LARGE: { reminder: english["later.longText"] },
    LIMIT_REACHED: { later: english["later.limit"] },
  },
};

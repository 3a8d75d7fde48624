import type { LaterAdditions } from "../../core/feature.ts";
import { PasswordReset, Registration } from "./administration-settings.tsx";

export const additions: LaterAdditions = {
  settings: [
    { rank: 130, group: "administration", View: Registration },
    { rank: 140, group: "administration", View: PasswordReset },
  ],
};

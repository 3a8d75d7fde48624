import type { IconName } from "../../../ui/icon.tsx";

export const POLL: IconName = { name: "poll", outline: "M6 20v-9M12 20V4M18 20v-6" };

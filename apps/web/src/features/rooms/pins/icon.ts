import type { IconName } from "../../../ui/icon.tsx";

export const PIN: IconName = {
  name: "pin",
  outline: "M8.5 3.5h7L14.5 10l3 3.5v1.5h-11v-1.5l3-3.5zM12 15v6",
};

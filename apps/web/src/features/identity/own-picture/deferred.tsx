import type { DeferredAdditions, SettingProps } from "../../../core/feature.ts";
import { useIsUpgraded } from "../../../releases/0.1.0.ts";
import { partOnDemand } from "../../../ui/lazy.tsx";
import { unfilled } from "./texts.ts";

const OwnPicture = partOnDemand(
  async () => (await import("./on-demand/own-picture.tsx")).OwnPicture,
);

export const additions: DeferredAdditions = {
  settings: [{ rank: 10, group: "profile", View: PictureSetting }],
  problems: {
    INVALID_ARGUMENT: { avatar: unfilled("picture.format") },
    TOO_LARGE: { avatar_pixels: unfilled("picture.pixelLimit") },
  },
};

function PictureSetting(props: SettingProps) {
  return useIsUpgraded() && <OwnPicture {...props} />;
}

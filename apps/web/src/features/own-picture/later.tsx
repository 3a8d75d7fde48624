import type { LaterAdditions, SettingProps } from "../../core/feature.ts";
import { useIsUpgraded } from "../../releases/0.1.0.ts";
import { english } from "./later-texts.ts";
import { OwnPicture } from "./own-picture.tsx";

export const additions: LaterAdditions = {
  settings: [{ rank: 10, group: "profile", View: PictureSetting }],
  problems: {
    INVALID_ARGUMENT: { avatar: english["picture.format"] },
    TOO_LARGE: { avatar_pixels: english["picture.pixelLimit"] },
  },
};

function PictureSetting(props: SettingProps) {
  return useIsUpgraded() && <OwnPicture {...props} />;
}

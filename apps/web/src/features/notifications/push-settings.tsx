import { useSyncExternalStore } from "react";
import { Switch } from "../../ui/form.tsx";
import { HelpLink } from "../../ui/help.tsx";
import { useStore } from "../../ui/hooks.ts";
import { Alert } from "../../ui/parts.tsx";
import { choosePush, notifySettings, pushChoice } from "./notify-choice.ts";
import { type PushState, pushStatus } from "./push.ts";
import { t } from "./texts.ts";

export const pushProblemTexts = (): Partial<Record<PushState, string>> => ({
  unsaved: t("push.unsaved"),
  failing: t("push.failing"),
  blocked: t("push.blocked"),
  refused: t("push.refused"),
});

export function PushSettings() {
  const state = useStore(pushStatus);
  const isOn = useSyncExternalStore(notifySettings.subscribe, pushChoice) === true;
  const isUnavailable = state === "unavailable";
  const problem = pushProblemTexts()[state];
  return (
    <>
      {(isOn || state !== "unknown") && (
        <div>
          <Switch
            label={t("push.switch")}
            checked={isOn && !isUnavailable}
            disabled={isUnavailable}
            onChange={({ target }) => choosePush(target.checked)}
          />
          <small>{t(isUnavailable ? "push.unavailable" : "push.hint")}</small>
        </div>
      )}
      {problem && (
        <Alert text={problem}>
          {(state === "failing" || state === "refused") && (
            <HelpLink to="/help/operating/push#problems" />
          )}
        </Alert>
      )}
    </>
  );
}

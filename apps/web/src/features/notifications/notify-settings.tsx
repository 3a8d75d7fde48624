import type { Notify } from "@parley/client/browser";
import { useState } from "react";
import { Choice } from "../../ui/form.tsx";
import { momentName } from "../../ui/format.ts";
import { useStore } from "../../ui/hooks.ts";
import { Alert, Button } from "../../ui/parts.tsx";
import { t } from "./later-texts.ts";
import {
  canNotify,
  chooseNotify,
  keepQuiet,
  notifyChoice,
  QUIET_ALWAYS,
  type Quiet,
  quietUntil,
} from "./notify-choice.ts";
import { PushSettings } from "./push-settings.tsx";

const LEVELS = [
  ["none", t("settings.notifyNone")],
  ["mentions", t("settings.notifyMentions")],
  ["all", t("settings.notifyAll")],
] as const;

export function NotifyChoice() {
  const [choice, setChoice] = useState(notifyChoice);
  const [isRefused, setRefused] = useState<boolean>();
  // Safari on iOS has `standalone`, and notifies only once the page is installed.
  const needsInstall = globalThis.isSecureContext && Reflect.get(navigator, "standalone") === false;
  if (!canNotify()) return needsInstall ? <p className="notice">{t("push.install")}</p> : null;
  const choose = async (wanted: Notify) => {
    const granted = await chooseNotify(wanted);
    setChoice(granted);
    setRefused(granted !== wanted);
  };
  return (
    <>
      <Choice label={t("settings.notify")} value={choice} options={LEVELS} onChange={choose} />
      {choice !== "none" && Notification.permission !== "granted" && (
        <div className="line">
          <small>{t("notify.needed")}</small>
          <Button label={t("notify.allow")} onClick={() => choose(choice)} />
        </div>
      )}
      {choice !== "none" && Notification.permission === "granted" && <PushSettings />}
      {isRefused && <Alert text={t("settings.notifyRefused")} />}
    </>
  );
}

const PAUSES = [
  ["off", t("settings.quietOff")],
  ["hour", t("settings.quietHour")],
  ["morning", t("settings.quietMorning")],
  ["always", t("settings.quietAlways")],
] as const;

export function QuietChoice() {
  const untilMs = useStore(quietUntil);
  if (!canNotify()) return null;
  const value = untilMs === 0 ? "off" : untilMs === QUIET_ALWAYS ? "always" : "on";
  const until = () => t("settings.quietUntil", { when: momentName(untilMs, Date.now()) });
  return (
    <Choice<Quiet | "on" | "off">
      label={t("settings.quiet")}
      value={value}
      options={value === "on" ? [["on", until()], ...PAUSES] : PAUSES}
      onChange={(pause) => pause !== "on" && keepQuiet(pause === "off" ? undefined : pause)}
    />
  );
}

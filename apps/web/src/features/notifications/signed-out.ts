import { useEffect } from "react";
import { forgetNotifications } from "./notified.ts";
import { notifyChoice, quietUntil } from "./notify-choice.ts";
import { forgetOwnPush } from "./shared-cookie.ts";

/** Ends notifications and pushes. Every way of losing a sign-in leads to where this is mounted. */
export function SignedOut({ notice }: { readonly notice: string }) {
  useEffect(() => {
    const mustTell = notice !== "" && notifyChoice() !== "none" && !quietUntil.getSnapshot();
    forgetNotifications(mustTell).catch(() => {});
  }, [notice]);
  useEffect(forgetOwnPush, []);
  return null;
}

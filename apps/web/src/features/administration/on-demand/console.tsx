// The admins' console. Each screen has an address, and loads its data when it is opened.

import type { FC } from "react";
import { useIsUpgraded } from "../../../releases/0.2.0.ts";
import { useIsSurelyUpgraded } from "../../../releases/0.3.0.ts";
import { useAdministers, useClient, useOwnAccount } from "../../../ui/chat-context.ts";
import type { Run } from "../../../ui/hooks.ts";
import { partOnDemand } from "../../../ui/lazy.tsx";
import { Status } from "../../../ui/parts.tsx";
import { useRoute } from "../../../ui/route.ts";
import { toast, toastProblem } from "../../../ui/toast.tsx";
import { Audit } from "./audit.tsx";
import { TeamEmoji } from "./emoji.tsx";
import { Groups } from "./groups.tsx";
import { Overview } from "./overview.tsx";
import { linkToScreen, type ScreenProps } from "./parts.tsx";
import { People } from "./people.tsx";
import { PersonPage } from "./person-page.tsx";
import { Rooms } from "./rooms.tsx";
import { Integrations, Storage, TeamSettings } from "./settings.tsx";
import { SignInSettings } from "./sign-in-settings.tsx";
import { t } from "./texts.ts";

const SlackImport = partOnDemand(
  async () => (await import("./slack-import/screen.tsx")).SlackImportScreen,
);

const screenTexts = (): readonly (readonly [
  name: string,
  title: string,
  View: FC<ScreenProps>,
])[] => [
  ["", t("console.overview"), Overview],
  ["people", t("console.people"), People],
  ["groups", t("console.groups"), Groups],
  ["rooms", t("console.rooms"), Rooms],
  ["emoji", t("console.emoji"), TeamEmoji],
  ["team", t("options.team"), TeamSettings],
  ["sign-in", t("options.signIn"), SignInSettings],
  ["storage", t("options.storage"), Storage],
  ["integrations", t("options.integrations"), Integrations],
  ["import", t("console.import"), SlackImport],
  ["audit-log", t("console.audit"), Audit],
];

/** Tables are long, so outcomes are toasts. */
const run: Run = async (work, done) => {
  try {
    await work();
    if (done) toast({ text: done });
    return true;
  } catch (cause) {
    toastProblem(cause);
    return false;
  }
};

/** On a phone the links are a strip that scrolls. */
const bringIntoView = (link: HTMLElement | null) =>
  link?.scrollIntoView({ block: "nearest", inline: "center" });

export function Console() {
  const isAdmin = useAdministers();
  const isKnown = useClient(({ account }) => account !== undefined);
  const isUpgraded = useIsUpgraded();
  const [isOwner, isNewest] = [useOwnAccount(({ owner }) => owner), useIsSurelyUpgraded()];
  // Servers of 0.2.0 have only the choice of who can sign up.
  const known = screenTexts().filter(([name]) => isUpgraded || name === "sign-in");
  const screens = known.filter(([name]) => name !== "import" || (isOwner && isNewest));
  const [asked = "", id] = useRoute().screen?.split("/") ?? [];
  const [open, , View] = screens.find(([name]) => name === asked) ?? screens[0] ?? [];
  return (
    <section className="view">
      <header>
        <h1>{t("console.title")}</h1>
      </header>
      {isAdmin && View ? (
        <div className="console">
          <div className="screens">
            {screens.map(([name, title]) => (
              <a
                key={name}
                className="switch"
                aria-current={name === open && "page"}
                ref={name === open ? bringIntoView : undefined}
                {...linkToScreen(name)}
              >
                {title}
              </a>
            ))}
          </div>
          <div key={`${open}/${id}`} className="screen">
            {open === "people" && id ? (
              <PersonPage accountId={Number(id)} run={run} />
            ) : (
              <View run={run} />
            )}
          </div>
        </div>
      ) : (
        <Status className="empty" text={isKnown ? t("console.forAdmins") : t("app.loading")} />
      )}
    </section>
  );
}

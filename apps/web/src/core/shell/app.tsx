import type { ParleyError } from "@parley/client/browser";
import { type PropsWithChildren, useCallback, useEffect, useState } from "react";
import { Chat } from "../../chat/chat.ts";
import {
  hasUnstoredDraft,
  type SavedSignIn,
  SIGN_IN,
  savedSignIn,
  saveSignIn,
} from "../../chat/local-storage.ts";
import { followStateVersion } from "../../chat/state-version.ts";
import { sayProblem } from "../../text/problem-text.ts";
import { DialogBoundary } from "../../ui/boundary.tsx";
import { ChatContext } from "../../ui/chat-context.ts";
import { useWindowEvent } from "../../ui/hooks.ts";
import { lazyPart, partOnDemand } from "../../ui/lazy.tsx";
import { Status } from "../../ui/parts.tsx";
import { forgetLink, goTo, inviteInAddress, passwordLinkInAddress } from "../../ui/route.ts";
import { installedFeatures } from "../additions.tsx";
import { Shell } from "./shell.tsx";
import { t } from "./texts.ts";

const SignInPage = lazyPart(async () => (await import("../sign-in/sign-in-page.tsx")).SignInPage);
const Reset = partOnDemand(
  async () => (await import("../password-link/on-demand/password-page.tsx")).PasswordPage,
);
const Invited = partOnDemand(
  async () => (await import("../rooms/on-demand/invite-dialog.tsx")).InviteDialog,
);
const SignOn = partOnDemand(
  async () => (await import("../sign-in/on-demand/sign-on-page.tsx")).SignOnPage,
);

export function App() {
  const [signIn, setSignIn] = useState(savedSignIn);
  const [notice, setNotice] = useState("");
  // Another tab signed in or out, or cleared the storage.
  useWindowEvent("storage", ({ key }) => [SIGN_IN, null].includes(key) && setSignIn(savedSignIn()));
  const [invite, setInvite] = useState(inviteInAddress);
  const [passwordLink, setPasswordLink] = useState(passwordLinkInAddress);
  const [isSigningOn, setSigningOn] = useState(location.pathname === "/sign-on");
  const linkDone = () => {
    forgetLink();
    setInvite(undefined);
    setPasswordLink(undefined);
  };
  const onSignedIn = (fresh: SavedSignIn, roomId = 0) => {
    saveSignIn(fresh);
    setNotice("");
    setSignIn(fresh);
    if (roomId === 0) return;
    linkDone();
    goTo(roomId);
  };
  const onSignedOut = useCallback((why: string) => {
    setNotice(why);
    setSignIn(undefined);
  }, []);
  if (isSigningOn) return <SignOn onSignedIn={onSignedIn} onClose={() => setSigningOn(false)} />;
  // A reset link wins even if someone else is signed in.
  if (passwordLink)
    return <Reset secret={passwordLink} onSignedIn={onSignedIn} onClose={linkDone} />;
  if (!signIn) return <SignInPage notice={notice} invite={invite} onSignedIn={onSignedIn} />;
  return (
    <SignedIn key={signIn.token} signIn={signIn} onSignedOut={onSignedOut}>
      <DialogBoundary onClose={linkDone}>
        {invite !== undefined && <Invited secret={invite} onClose={linkDone} />}
      </DialogBoundary>
    </SignedIn>
  );
}

interface SignedInProps extends PropsWithChildren {
  readonly signIn: SavedSignIn;
  readonly onSignedOut: (why: string) => void;
}

function SignedIn({ signIn, onSignedOut, children }: SignedInProps) {
  const [chat, setChat] = useState<Chat>();
  const [outboxProblem, setOutboxProblem] = useState<ParleyError>();
  const [problem, setProblem] = useState("");
  useEffect(() => {
    let isGone = false;
    const opening = Chat.open(signIn, {
      onStart: (started) => {
        followStateVersion(started.client);
        for (const { onChat } of installedFeatures()) onChat?.(started);
      },
      onSignedOut: (why) => !isGone && onSignedOut(why),
      onDurability: (now) => !isGone && setOutboxProblem(now),
    });
    opening.then(
      (opened) => !isGone && setChat(opened),
      (cause: unknown) => sayProblem(cause, (text) => !isGone && setProblem(text)),
    );
    return () => {
      isGone = true;
      opening.then((opened) => opened.close()).catch(() => {});
    };
  }, [signIn, onSignedOut]);
  // Ask before closing a tab that holds the only copy of something.
  useWindowEvent("beforeunload", (event) => {
    const hasUnsent = outboxProblem !== undefined && chat?.outbox.getSnapshot().length !== 0;
    if (hasUnsent || hasUnstoredDraft() || chat?.mustStayOpen === true) event.preventDefault();
  });
  if (problem !== "") {
    return (
      <main className="sign-in">
        <div>
          <h1>{t("app.cantOpen")}</h1>
          <p role="alert">{problem}</p>
        </div>
      </main>
    );
  }
  if (chat === undefined) return <Status className="opening" text={t("app.loading")} />;
  return (
    <ChatContext value={chat}>
      <Shell
        outboxProblem={outboxProblem}
        onSignOut={() => chat.signOut().then(() => onSignedOut(""))}
      />
      {children}
    </ChatContext>
  );
}

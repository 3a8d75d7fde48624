// Signs in with a password, and asks for a second factor if the servers do.

import type { ParleyClient, ParleyError } from "@parley/client/browser";
import { type ReactNode, useState } from "react";
import type { SavedSignIn } from "../../chat/local-storage.ts";
import { partOnDemand } from "../../ui/lazy.tsx";
import { logIn } from "./visitor.tsx";

const SecondStep = partOnDemand(
  async () => (await import("./on-demand/second-step.tsx")).SecondStep,
);

/** While there is a `secondStep`, show it in place of the form. */
export function usePasswordSignIn(onSignedIn: (signIn: SavedSignIn) => void) {
  const [secondStep, setSecondStep] = useState<ReactNode>();
  const signIn = (client: ParleyClient, username: string, password: string) =>
    logIn(client, username, password).then(onSignedIn, (error: ParleyError) => {
      const hasFactor = error.reason === "CODE_REQUIRED";
      if (!hasFactor && error.reason !== "SECOND_FACTOR_REQUIRED") throw error;
      const props = { client, username, password, hasFactor, onSignedIn };
      setSecondStep(<SecondStep {...props} onClose={() => setSecondStep(undefined)} />);
    });
  return { signIn, secondStep };
}
